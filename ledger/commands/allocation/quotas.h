/*
 * quotas.h - keeps a stock level's quotas in step with its orders and with time.
 *
 * The quotas are in a record of their own. The stock record has only their number, and the sum of
 * what their channels have yet to take, from which readers compute `available`.
 *
 * A quota starts and ends by the calendar. The sweep updates that sum, and writes the event. A
 * sweep has a limit, so the checks of an order compare the times themselves.
 *
 * Ledger time can be set back across a start or end, which the sweep must then reverse. A table
 * therefore has up to two QUOTA_DUE rows: one for its next change, and one for its last.
 */
#ifndef LEDGER_COMMANDS_ALLOCATION_QUOTAS_H
#define LEDGER_COMMANDS_ALLOCATION_QUOTAS_H

#include "commands/stock/stock.h"
#include "ledger/allocation.h"

struct quota_slot {
    bool found;
    struct hash128 hash; /* valid if `found` */
    /* The times of its two QUOTA_DUE rows, or 0 if it lacks one. */
    int64_t due_ms;
    int64_t past_row_ms;
    struct quota_table table;
};

/* Converts the time of a past change to the time of its row, and back. Those rows follow all rows
 * of future changes, the latest change first. */
static inline int64_t quota_mirrored_ms(int64_t time_ms)
{
    return time_ms == 0 ? 0 : LIMIT_DUE_MS + 1 - time_ms;
}

struct quota_slot *ledger_load_quotas(struct ledger *ledger, struct stock_key level);
/* Returns the channel's quota, whether or not it is active, or NULL if there is none. */
struct quota *quota_table_find(struct quota_table *table, struct bytes channel);
/* Evaluates the quotas as of now, and saves them. The stock level's next history row applies the
 * resulting change of `available`, so the caller must write one (stock_slot.quota_change). */
void ledger_save_quotas(struct ledger *ledger, struct quota_slot *quotas, struct stock_slot *level);

/* Like ledger_check_line_hold, for a stock level that has quotas. `channel` is the order's, and may
 * be empty. `channel_held` is the part of own.held that the channel holds already. */
void ledger_check_line_in_quotas(struct ledger *ledger, struct summed_line *line,
                                 struct bytes channel, struct own_units own, int64_t channel_held);
/* Counts a change of the units that an order line holds or has bought. Like ledger_save_quotas, it
 * needs a history row afterwards. */
void ledger_count_in_quota(struct ledger *ledger, struct bytes channel, struct order_line *line,
                           int64_t change);

/* Sets ledger->first_quota_ms and last_quota_ms from the store. */
void ledger_load_quota_due(struct ledger *ledger);
/* Returns the time from which the sweep has work, which may be too early. */
static inline int64_t ledger_quotas_due_ms(const struct ledger *ledger)
{
    int64_t now_ms = ledger_now_ms(ledger);
    return ledger->last_quota_ms > now_ms ? now_ms : ledger->first_quota_ms;
}
/* Applies the starts and ends that are due, in at most LIMIT_SWEPT_QUOTA_LEVELS stock levels. */
void ledger_sweep_quotas(struct ledger *ledger);

#endif
