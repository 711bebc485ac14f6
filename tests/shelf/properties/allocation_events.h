/*
 * allocation_events.h - a subscriber that knows the stock only from the change feed.
 *
 * After each command, it must have the right `available` for every shelf. The command's rows must
 * also have its metadata, and report an unusual adjustment.
 */
#ifndef TESTS_SHELF_PROPERTIES_ALLOCATION_EVENTS_H
#define TESTS_SHELF_PROPERTIES_ALLOCATION_EVENTS_H

#include "properties/allocation_book.h"

enum { MAX_ADJUSTMENTS = 512 };

/* Zero-initialize it. */
struct subscriber {
    struct ledger_position position;
    int64_t available[MAX_SHELVES]; /* if the warehouse is enabled */
    bool is_disabled[WAREHOUSES + 1];
    struct bytes pending_metadata[MAX_ADJUSTMENTS]; /* by the number of the adjustment */
};

/* Reads and checks the rows of the command that changed the book from `before` to `after`. */
void subscriber_follow(struct subscriber *subscriber, struct shop *shop,
                       const struct request *request, const struct reply *reply,
                       const struct book *before, const struct book *after);

#endif
