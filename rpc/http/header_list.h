/*
 * header_list.h - a list of HTTP headers in a single buffer. The buffer is reused between calls, so
 * no header needs its own allocation. Names and values are NUL-terminated, which is safe because
 * HTTP forbids NUL in them.
 */
#ifndef RPC_HEADER_LIST_H
#define RPC_HEADER_LIST_H

#include "base/bytes.h"

struct header_list {
    struct buffer text; /* a sequence of: name, NUL, value, NUL */
    size_t count;
};

void header_list_add(struct header_list *list, struct bytes name, struct bytes value);
/* Returns the first value with this name, or NULL. The value is valid until the list changes. */
const char *header_list_find(const struct header_list *list, const char *name);
void header_list_clear(struct header_list *list); /* keeps the memory */
void header_list_free(struct header_list *list);

/* An iterator over the headers. Usage:
 *   for (struct header_cursor at = {0}; header_list_next(list, &at);) { use at.name, at.value } */
struct header_cursor {
    struct bytes name;
    struct bytes value;
    size_t offset;
};
bool header_list_next(const struct header_list *list, struct header_cursor *at);

#endif
