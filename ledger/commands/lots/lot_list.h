/*
 * lot_list.h - an editable list of lots and their units, with one item for each lot. Records store
 * such lists in encoded form.
 */
#ifndef LEDGER_COMMANDS_LOTS_LOT_LIST_H
#define LEDGER_COMMANDS_LOTS_LOT_LIST_H

#include "ledger/lot.h"
#include "state.h"

struct lot_list {
    uint32_t count;
    bool has_overflowed; /* more than LIMIT_LISTED_LOTS lots were added, and some are missing */
    /* The extra item is scratch space. lot_list_item returns it if the list is full. */
    struct lot_units items[LIMIT_LISTED_LOTS + 1];
};

static inline void lot_list_clear(struct lot_list *list)
{
    list->count = 0;
    list->has_overflowed = false;
}

/* Returns the units of one lot that were shipped for an order or transfer line, and have not been
 * returned or received yet. Counts only the units for which the client named the lot, not those for
 * which the ledger chose it. */
static inline int64_t lot_reported_away(const struct lot_units *shipped)
{
    return shipped->is_assumed != 0 ? shipped->reported : shipped->quantity - shipped->arrived;
}

void lot_list_decode(struct lot_list *list, struct bytes encoded);
/* Encodes the list. The ledger's record cache owns the result. Items without units are left out. */
struct bytes lot_list_encode(struct ledger *ledger, const struct lot_list *list);

/* Returns the lot's item, or NULL. */
struct lot_units *lot_list_find(struct lot_list *list, struct bytes lot);
/* Returns the lot's item, and appends an empty one if there is none. */
struct lot_units *lot_list_item(struct lot_list *list, struct bytes lot);
/* Adds the changes in a history row to the list. The ids of new lots are copied into the record
 * cache. Returns false if the list overflows. */
bool lot_list_add_row(struct ledger *ledger, struct lot_list *list,
                      const struct history_record *row);

/* Splits an encoded list of units that arrive in a warehouse. *encoded keeps the first `units`
 * units, and the rest is returned as a second list. For example, splitting {A: 3, B: 4} at 5 keeps
 * {A: 3, B: 2} and returns {B: 2}. */
struct bytes lot_list_split(struct ledger *ledger, struct bytes *encoded, int64_t units);
/* Returns the list with the sign of each change reversed. */
struct bytes lot_list_negate(struct ledger *ledger, struct bytes encoded);

/* Returns the maximum encoded size of an order or transfer line's list. The encoding grows as units
 * are shipped, and then returned or received. */
size_t lot_list_maximum_bytes(struct bytes encoded);

#endif
