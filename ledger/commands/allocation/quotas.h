/*
 * quotas.h - keeps a stock level's quotas in step with its orders and with time.
 *
 * A quota sets units aside for one sales channel. A stock level's quotas are stored in a separate
 * record, the quota table. The stock record has only quota_count and quota_remaining, the total
 * units that the channels have yet to take. Readers compute `available` from quota_remaining.
 *
 * A quota may have a start time and an end time. Each start or end is called a "transition". When a
 * transition is due, ledger_sweep_quotas updates quota_remaining and writes a history row. The
 * sweep does limited work per log entry, so it can lag. The checks of an order therefore compare
 * each quota's start and end with the current time, and do not rely on the sweep.
 *
 * If ledger time is set back to before an applied transition, the sweep must reverse that
 * transition. A table therefore has up to two QUOTA_DUE index rows: one for its next transition,
 * and one for its most recent transition.
 */
#ifndef LEDGER_COMMANDS_ALLOCATION_QUOTAS_H
#define LEDGER_COMMANDS_ALLOCATION_QUOTAS_H

#include "commands/stock/stock.h"
#include "ledger/allocation.h"

struct quota_slot {
    bool found;
    struct hash128 hash; /* valid if `found` */
    /* The times in the keys of the table's QUOTA_DUE rows: due_ms for the next transition, and
     * past_row_ms for the most recent one (see quota_mirrored_ms). 0 means that there is no row. */
    int64_t due_ms;
    int64_t past_row_ms;
    struct quota_table table;
};

/* Converts the time of a past transition to the time in the key of its QUOTA_DUE row, or the
 * reverse. The time is "mirrored" by subtracting it from the maximum. Past transitions then sort
 * after all future ones, with the most recent first. */
static inline int64_t quota_mirrored_ms(int64_t time_ms)
{
    return time_ms == 0 ? 0 : LIMIT_DUE_MS + 1 - time_ms;
}

struct quota_slot *ledger_load_quotas(struct ledger *ledger, struct stock_key level);
/* Returns the channel's quota, whether or not it is active, or NULL if there is none. */
struct quota *quota_table_find(struct quota_table *table, struct bytes channel);
/* Evaluates the quotas as of now, and saves them. The resulting change of quota_remaining is only
 * noted in level->quota_change. It takes effect on `available` with the stock level's next history
 * row, so the caller must write one. */
void ledger_save_quotas(struct ledger *ledger, struct quota_slot *quotas, struct stock_slot *level);

/* Checks whether the line's units can be held. This is the variant of ledger_check_line_hold for a
 * stock level that has quotas. `channel` is the order's channel, and may be empty. own.held is the
 * number of units in the existing hold that the line replaces, and `channel_held` is how many of
 * those are held for the same channel. */
void ledger_check_line_in_quotas(struct ledger *ledger, struct summed_line *line,
                                 struct bytes channel, struct own_units own, int64_t channel_held);
/* Adds `change` to the used units of the channel's quota. Call it when the units that an order line
 * holds or has bought change. As with ledger_save_quotas, the caller must then write a history row.
 * Set `stays_used` for returned units that are not restocked: they no longer count for the line,
 * but the quota does not get them back. */
void ledger_count_in_quota(struct ledger *ledger, struct bytes channel, struct order_line *line,
                           int64_t change, bool stays_used);

/* Sets ledger->first_quota_ms and last_quota_ms from the store. */
void ledger_load_quota_due(struct ledger *ledger);
/* Returns a lower bound for the time at which ledger_sweep_quotas next has work. */
static inline int64_t ledger_quotas_due_ms(const struct ledger *ledger)
{
    int64_t now_ms = ledger_now_ms(ledger);
    return ledger->last_quota_ms > now_ms ? now_ms : ledger->first_quota_ms;
}
/* Applies the starts and ends that are due, in at most LIMIT_SWEPT_QUOTA_LEVELS stock levels. */
void ledger_sweep_quotas(struct ledger *ledger);

#endif
