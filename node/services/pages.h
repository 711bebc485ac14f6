/*
 * pages.h - the files that a node carries in itself, as its server has them for browsers: each
 * where it stands in the sources, but for those that people type the address of. And /metrics.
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
