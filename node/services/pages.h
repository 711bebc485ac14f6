/*
 * pages.h - the table of web pages that a node serves: the embedded files of the console and the
 * API explorer, and /metrics.
 *
 * A file's URL path is its path in the source tree, except for a few entry points that have short
 * URLs.
 */
#ifndef NODE_PAGES_H
#define NODE_PAGES_H

#include "rpc/server.h"

struct pages {
    struct rpc_page *list;
    size_t count;
};

struct pages pages_new(void (*make_metrics)(void *context, struct buffer *out));
void pages_free(struct pages *pages);

#endif
