/*
 * lot_list.h - a decoded list of lots that can be edited, with one item for each lot.
 */
#ifndef LEDGER_COMMANDS_LOTS_LOT_LIST_H
#define LEDGER_COMMANDS_LOTS_LOT_LIST_H

#include "ledger/lot.h"
#include "state.h"

struct lot_list {
    uint32_t count;
    bool has_overflowed; /* more than LIMIT_LISTED_LOTS lots were added, and some are missing */
    struct lot_units items[LIMIT_LISTED_LOTS + 1]; /* the last item absorbs an overflow */
};

static inline void lot_list_clear(struct lot_list *list)
{
    list->count = 0;
    list->has_overflowed = false;
}

/* For one lot of an order or transfer line, returns the units that have left and not arrived. Units
 * whose lot the ledger only assumed are excluded. */
static inline int64_t lot_reported_away(const struct lot_units *shipped)
{
    return shipped->is_assumed != 0 ? shipped->reported : shipped->quantity - shipped->arrived;
}

void lot_list_decode(struct lot_list *list, struct bytes encoded);
/* Returns the list's bytes in the record cache. Items without units are left out. */
struct bytes lot_list_encode(struct ledger *ledger, const struct lot_list *list);

/* Returns the lot's item, or NULL. */
struct lot_units *lot_list_find(struct lot_list *list, struct bytes lot);
/* Returns the lot's item, and appends an empty one if there is none. */
struct lot_units *lot_list_item(struct lot_list *list, struct bytes lot);
/* Adds the changes in a history row to the list. New ids are copied into the record cache. Returns
 * false if the list overflows. */
bool lot_list_add_row(struct ledger *ledger, struct lot_list *list,
                      const struct history_record *row);

/* Shortens the list of an arrival to its first `units` units, and returns the others. */
struct bytes lot_list_split(struct ledger *ledger, struct bytes *encoded, int64_t units);
/* Returns the list with the sign of each change reversed. */
struct bytes lot_list_negate(struct ledger *ledger, struct bytes encoded);

/* Returns the size that a line's list can reach once all its units have shipped and arrived. */
size_t lot_list_maximum_bytes(struct bytes encoded);

#endif
