/* api_pages.h - the OpenAPI document of the services, and the page on which to try them. */
#ifndef GATEWAY_API_PAGES_H
#define GATEWAY_API_PAGES_H

#include "rpc/server.h"

#define API_PAGE_COUNT 6

void api_pages_fill(struct rpc_page pages[API_PAGE_COUNT]);

#endif
