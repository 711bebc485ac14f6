/*
 * addresses.h - checks that the node can bind its listen addresses.
 *
 * The check runs before a new data directory is created, so that a start with a wrong address
 * leaves nothing behind. If another process takes an address after the check, the start itself
 * fails.
 */
#ifndef NODE_ADDRESSES_H
#define NODE_ADDRESSES_H

#include "options.h"

/* Returns false and sets `error` if an address cannot be bound. Resolves host names, which may
 * block. */
[[nodiscard]] bool addresses_are_free(const struct node_options *options, struct error *error);

#endif
