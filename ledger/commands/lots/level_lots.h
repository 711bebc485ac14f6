/*
 * level_lots.h - loading, changing and saving the lots of one stock level.
 *
 * Dates and recalls are read from the lots' own records whenever a stock level is loaded, so a
 * command never acts on an outdated copy. The stock record stores only the totals.
 *
 * A unit is "marked" if it is damaged or in inspection. A lot is "blocked" if it is recalled,
 * expired or past its minimum shelf life. A lot has a "deficit" if more units were reported to
 * leave than it had: shipping 5 from a lot of 3 leaves a deficit of 2. An "observation" is a
 * SetStock or a physical count. docs/internals/lots.md explains the rules.
 */
#ifndef LEDGER_COMMANDS_LOTS_LEVEL_LOTS_H
#define LEDGER_COMMANDS_LOTS_LEVEL_LOTS_H

#include "ledger/lot.h"
#include "state.h"

struct level_lot {
    struct level_lot *next;
    struct lot_balance balance;
    /* A copy of the balance as it was loaded, kept only for a lot that was empty then. NULL for
     * other lots, and after a changed balance has been saved. */
    struct lot_balance *stored_empty;
    struct lot_record record;
    bool has_record;
    bool is_record_changed;
    bool is_balance_changed;
    bool has_lost_deficit; /* an observation cleared the deficit, but that is not saved yet */
    /* These are set while an observation is planned. is_stated is true if the observation sets this
     * lot's quantity. `planned` is the quantity that the lot will have. */
    bool is_stated;
    int64_t planned;
    int64_t missing_marks; /* marked units that the observation did not find */
};

struct level_lots {
    struct stock_slot *level;
    /* The lots in the stock level's LOT_TABLE record, and the empty lots that the command has
     * looked up. They are sorted by expiry and then by id, with undated lots last. */
    struct level_lot *first;
    bool found; /* the store has a LOT_TABLE record */
    struct hash128 hash;
    int64_t due_ms; /* when the lots must next be refreshed (the LOT_DUE row), or 0 */
};

/* Returns whether the lot exists. If not, *record is zeroed. */
bool ledger_read_lot(struct ledger *ledger, struct bytes sku, struct bytes lot,
                     struct lot_record *record);
void ledger_write_lot(struct ledger *ledger, struct bytes sku, struct bytes lot,
                      const struct lot_record *record);

/* Loads the stock level's lots. The result lives in the record cache. */
struct level_lots *ledger_load_lots(struct ledger *ledger, struct stock_slot *level);
/* Returns a lot of the stock level. An unknown lot is returned as empty. */
struct level_lot *level_lots_get(struct ledger *ledger, struct level_lots *lots, struct bytes id);
/* Sets the lot's expiry date to the one in `named`, and moves the lot to its new place in the list.
 * The lot must not have a date yet. */
void level_lots_set_date(struct level_lots *lots, struct level_lot *lot,
                         const struct lot_units *named);
/* Saves the changed balances and lot records. Refuses the command if there are too many lots. */
void ledger_save_lots(struct ledger *ledger, struct level_lots *lots);
/* Refuses the command because the stock level would have more than LIMIT_LEVEL_LOTS lots. */
void ledger_refuse_full_table(struct ledger *ledger, struct stock_key level);
/* Sets in_lots, blocked and short_dated in `stock` as of time_ms, which is now or later. */
void level_lots_set_totals(const struct level_lots *lots, int64_t time_ms,
                           struct stock_record *stock);

static inline int64_t lot_unmarked(const struct level_lot *lot)
{
    return lot->balance.quantity - lot->balance.marked;
}

static inline bool lot_is_blocked(const struct ledger *ledger, const struct level_lots *lots,
                                  const struct level_lot *lot)
{
    return lot_state_at(&lot->record, &lots->level->record, ledger_now_ms(ledger)) == LOT_BLOCKED;
}

/* Returns whether the lot was blocked at a past time. Only its last two recalls are known. */
bool lot_was_blocked_at(const struct level_lots *lots, const struct level_lot *lot,
                        int64_t time_ms);

/* Returns whether the lot has been blocked at any moment from time_ms until now. */
static inline bool lot_was_blocked_since(const struct ledger *ledger, const struct level_lots *lots,
                                         const struct level_lot *lot, int64_t time_ms)
{
    return lot_is_blocked(ledger, lots, lot) || lot->record.unblocked_ms > time_ms;
}

static inline bool lot_has_unsettled_marks(const struct lot_balance *balance)
{
    return balance->unsettled_marks != 0 || balance->owed_marks != 0;
}

/* Adds unsettled_marks back to `marked`. unsettled_marks is the amount that lot_balance_add cut off
 * to keep `marked` between 0 and the quantity. `marked` may leave that range again, so call
 * lot_balance_add afterwards. */
static inline void lot_balance_settle_marks(struct lot_balance *balance)
{
    balance->marked += balance->unsettled_marks;
    balance->unsettled_marks = 0;
}

/* Adds a signed change to the quantity. If the quantity would fall below 0, the missing units are
 * added to the deficit, with the time now_ms. `marked` is then clamped between 0 and the quantity,
 * and the amount that is cut off goes to unsettled_marks. */
void lot_balance_add(struct lot_balance *balance, int64_t change, int64_t now_ms);
/* Records that `units` units of an unknown lot are no longer marked. They may be in any lot, so
 * `marked` is lowered in every lot. The second function does this for one lot. */
void level_lots_forget_marks(struct level_lots *lots, int64_t units);
void lot_balance_forget_marks(struct lot_balance *balance, int64_t units);

#endif
