/*
 * lot.h - the records of lots, and the lists of lots that other records and commands contain.
 * docs/internals/lots.md explains the rules.
 *
 * Ownership: decoded ids point into the bytes that they were decoded from.
 */
#ifndef LEDGER_LOT_H
#define LEDGER_LOT_H

#include "base/codec.h"
#include "ledger/command.h"
#include "ledger/record.h"

/* ---- dates ---- */

/* The expiry date that is printed on the goods is stored as the number YYYYMMDD. 0 means that there
 * is no date. */
enum { LOT_DATE_MAX = 99981231, LOT_DATE_TEXT_BYTES = sizeof "YYYY-MM-DD" };

/* Parses YYYY-MM-DD. Empty text gives 0. The error names `field`. */
[[nodiscard]] bool lot_date_parse(const char *field, struct bytes text, int64_t *date,
                                  struct error *error);
/* Writes YYYY-MM-DD, or an empty string for 0. Returns `text`. */
const char *lot_date_format(int64_t date, char text[LOT_DATE_TEXT_BYTES]);
/* Returns the instant at which a lot with this date expires: given_ms, or if that is 0, the end of
 * the day in UTC. */
int64_t lot_expiry_ms(int64_t date, int64_t given_ms);
/* Checks that the date exists, and that given_ms is 0 or falls on that day in some time zone. */
[[nodiscard]] bool lot_expiry_check(int64_t date, int64_t given_ms, struct error *error);

/* ---- a lot, in all warehouses ---- */

struct lot_record {
    int64_t expires;    /* the printed date */
    int64_t expires_ms; /* 0 if the lot has no date */
    /* The start and the end of the last recall. unblocked_ms is 0 while the recall lasts. */
    int64_t recalled_ms;
    int64_t unblocked_ms;
    /* The start and the end of the previous recall. Backdated commands need them. */
    int64_t earlier_recalled_ms;
    int64_t earlier_unblocked_ms;
    /* Still older recalls are not stored. This is when the last of them ended, or 0. */
    int64_t forgotten_until_ms;
    /* 1 if a forced command created the lot before its receipt was reported. That receipt may
     * still supply a missing date. Before ledger version 8, only an undated lot is provisional. */
    int64_t is_provisional;
};

static inline bool lot_is_recalled(const struct lot_record *lot)
{
    return lot->recalled_ms != 0 && lot->unblocked_ms == 0;
}

/* Returns the time from which the lot has too little shelf life left to be shipped from this stock
 * level. Returns INT64_MAX if the lot has no date. */
static inline int64_t lot_shipping_ends_ms(const struct lot_record *lot,
                                           const struct stock_record *stock)
{
    return lot->expires_ms != 0 ? lot->expires_ms - stock->min_shelf_life_ms : INT64_MAX;
}

/* Returns the minimum shelf life to use for a movement at the past time time_ms. This is normally
 * the current setting.
 *
 * The exception arises if on_hand is based on a reported quantity that excluded unsellable units.
 * Which lots it excluded depends on the setting at the time of that report (stock_basis_ms). A
 * movement up to that time uses the same setting, so that both treat the same lots as
 * unsellable. */
static inline int64_t stock_past_shelf_life_ms(const struct stock_record *stock, int64_t time_ms)
{
    return (stock->observed.net_of & NET_OF_UNSELLABLE) != 0 && time_ms <= stock_basis_ms(stock)
               ? stock->observed.min_shelf_life_ms
               : stock->min_shelf_life_ms;
}

enum lot_state {
    LOT_AVAILABLE,
    LOT_SHORT_DATED, /* it can be shipped, but is not available for new holds */
    LOT_BLOCKED,     /* recalled, or past the minimum shelf life */
};

/* Returns the lot's state at time_ms, which must not be in the past. */
static inline enum lot_state lot_state_at(const struct lot_record *lot,
                                          const struct stock_record *stock, int64_t time_ms)
{
    int64_t left_ms = lot_shipping_ends_ms(lot, stock) - time_ms;
    if (lot_is_recalled(lot) || left_ms <= 0) {
        return LOT_BLOCKED;
    }
    return left_ms <= stock->shipping_window_ms ? LOT_SHORT_DATED : LOT_AVAILABLE;
}

void lot_record_encode(struct buffer *out, const struct lot_record *lot);
[[nodiscard]] bool lot_record_decode(struct bytes value, struct lot_record *lot,
                                     struct error *error);

/* ---- a lot in one stock level ---- */

struct lot_balance {
    struct bytes lot;
    int64_t quantity;
    int64_t marked; /* the part of `quantity` that is known to be damaged or in inspection */
    int64_t pinned; /* held for orders that asked for this lot; may exceed `quantity` */
    /* `deficit` is the number of units that were taken from this lot beyond its recorded quantity.
     * For example, shipping 5 units from a lot of 3 leaves a deficit of 2. deficit_ms is when such
     * an excess was last booked. Incoming units that are dated at or before deficit_ms reduce the
     * deficit first, and only the rest is added to `quantity`. */
    int64_t deficit;
    int64_t deficit_ms;
    int64_t stated_ms; /* when a stocktake or SetStock last reported the lot's quantity */
    /* When units of the lot first arrived. 0 if a stocktake or SetStock reported the lot first. */
    int64_t arrived_ms;
    /* `marked` is clamped between 0 and `quantity`. unsettled_marks is the amount that was cut off,
     * which is negative if `marked` would have been below 0. unsettled_ms is when that last
     * happened. A movement that is backdated to unsettled_ms or earlier adds the amount back to
     * `marked`. */
    int64_t unsettled_marks;
    int64_t unsettled_ms;
    int64_t has_guessed_marks; /* 1 if `marked` depends on lots that the ledger had to guess */
    /* Replaces a negative unsettled_marks from FEATURE_OWED_MARKS on. It cancels a movement's
     * marks only if they are backdated to unsettled_ms or earlier. Observations subtract it from
     * all marks of the lot. */
    int64_t owed_marks;
    /* When a movement last overruled an observation of this lot, which moved stated_ms back. */
    int64_t overruled_ms;
};

/* A LOT_TABLE record lists the balances in which `quantity` or `pinned` is nonzero. An EMPTY_LOT
 * record has the same format, and holds one balance in which both are 0. */
struct lot_table {
    int64_t due_ms;        /* when a date next changes the state of a lot; 0 if never */
    struct bytes balances; /* read them with lot_balance_next */
};

/* To encode a table, call lot_table_begin, and then lot_balance_write for each lot. */
void lot_table_begin(struct buffer *out, int64_t due_ms);
void lot_balance_write(struct buffer *out, const struct lot_balance *balance);
[[nodiscard]] bool lot_table_decode(struct bytes value, struct lot_table *table,
                                    struct error *error);
bool lot_balance_next(struct reader *in, struct lot_balance *balance);

/* ---- lists of lots ---- */

/*
 * One item of a list of lots. Each kind of list uses some of the members, and the others are 0:
 *
 *   command               sku, warehouse, quantity, expires, expires_ms (NamedLot in ledger.proto)
 *   history row           quantity and marked as signed changes, is_assumed
 *   result                like a history row, with sku and warehouse; `pinned` for a Reserve
 *   order, transfer line  quantity (the units that left), arrived, pinned, is_assumed, reported
 *   count line            quantity
 *
 * A list need not cover all units. The remaining units have no lot, and are called "unassigned".
 */
struct lot_units {
    struct bytes lot;
    struct bytes sku;
    int64_t warehouse;
    int64_t quantity;
    int64_t marked;
    int64_t pinned;
    int64_t arrived; /* returned or received */
    int64_t expires;
    int64_t expires_ms;
    int64_t is_assumed; /* 1 if the ledger chose the lot for any of the units */
    /* The units whose lot the client named, rather than the ledger. Excludes units that have been
     * returned or received. Set only if is_assumed is 1. */
    int64_t reported;
};

void lot_units_write(struct buffer *out, const struct lot_units *units);
/* Returns false at the end of the list. If the item is invalid, also sets in->failed. */
bool lot_units_next(struct reader *in, struct lot_units *units);
bool lot_list_is_valid(struct bytes list);

/* ---- validation of commands ---- */

[[nodiscard]] bool lot_id_check(struct bytes lot, struct error *error);
[[nodiscard]] bool named_lot_check(const struct lot_units *named, struct error *error);
/* Validates all fields that concern lots. It is a part of ledger_command_check. */
[[nodiscard]] bool ledger_lots_check(const struct ledger_command *command, struct error *error);

#endif
