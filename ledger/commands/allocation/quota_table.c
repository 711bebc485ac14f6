/*
 * quota_table.c - how the quotas of a stock level divide its units. See ledger/allocation.h.
 *
 * A quota protects a number of units for one sales channel. The quota's "share" is the number of
 * units that it actually gets. Shares are not stored, but computed from the current stock. A
 * command that changes the stock, such as an import, an undo, a stocktake or a damage report,
 * therefore need not update any quota. If units disappear, the loss is taken first from the public
 * units, which no quota protects. It is then taken from the quotas, lowest priority first.
 */
#include <assert.h>

#include "base/planted.h"
#include "ledger/allocation.h"
#include "numbers.h"

int64_t quota_table_remaining(const struct quota_table *table)
{
    int64_t units = 0;
    for (uint32_t i = 0; i < table->count; i++) {
        units += quota_remaining(&table->quotas[i], table->evaluated_ms);
    }
    return smaller(units, LIMIT_QUANTITY);
}

int64_t quota_table_next_change_ms(const struct quota_table *table)
{
    int64_t next_ms = INT64_MAX;
    for (uint32_t i = 0; i < table->count; i++) {
        const struct quota *quota = &table->quotas[i];
        if (quota->starts_ms > table->evaluated_ms) {
            next_ms = smaller(next_ms, quota->starts_ms);
        }
        if (quota->ends_ms > table->evaluated_ms) {
            next_ms = smaller(next_ms, quota->ends_ms);
        }
    }
    return next_ms == INT64_MAX ? 0 : next_ms;
}

int64_t quota_table_last_change_ms(const struct quota_table *table)
{
    int64_t last_ms = 0;
    for (uint32_t i = 0; i < table->count; i++) {
        const struct quota *quota = &table->quotas[i];
        if (quota->starts_ms <= table->evaluated_ms) {
            last_ms = larger(last_ms, quota->starts_ms);
        }
        if (quota->ends_ms <= table->evaluated_ms) {
            last_ms = larger(last_ms, quota->ends_ms);
        }
    }
    return last_ms;
}

/* Returns the units that the quota at `position` may borrow. These are the shares of all quotas
 * with a lower priority. */
static int64_t lower_shares(const struct quota_table *table, const struct quota_shares *divided,
                            uint32_t position)
{
    int64_t units = 0;
    for (uint32_t i = position + 1; i < table->count; i++) {
        if (table->quotas[i].priority < table->quotas[position].priority) {
            units += divided->shares[i];
        }
    }
    return units;
}

struct quota_shares quota_table_divide(const struct quota_table *table, int64_t units,
                                       int64_t time_ms)
{
    /* First, each quota takes its share, in order of priority. The units left over are public.
     * Then each channel's available units are computed: its own share, plus the public units
     * unless it is capped, plus the shares of lower priorities if it may borrow. */
    struct quota_shares divided = {.public_units = units};
    assert(units >= 0);
    for (uint32_t i = 0; i < table->count; i++) {
        divided.shares[i] =
            smaller(quota_remaining(&table->quotas[i], time_ms), divided.public_units);
        divided.public_units -= divided.shares[i];
    }
    for (uint32_t i = 0; i < table->count; i++) {
        const struct quota *quota = &table->quotas[i];
        bool is_active = quota_is_active(quota, time_ms);
        divided.available[i] = divided.shares[i];
        if (!is_active || !quota->cap) {
            divided.available[i] += divided.public_units;
        }
        if (is_active && (quota->borrow || PLANTED(QUOTA_ALWAYS_BORROWS))) {
            divided.available[i] += lower_shares(table, &divided, i);
        }
        assert(divided.available[i] <= units);
    }
    return divided;
}
