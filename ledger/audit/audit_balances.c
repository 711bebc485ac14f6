/*
 * audit_balances.c - compares records that are stored far apart, in bounded memory and without a
 * lookup for each record.
 *
 * Two rules are checked:
 * - The units in orders and transfers add up to the quantities of their stock levels.
 * - A record that will expire or be purged has a "due row", the index row that schedules this.
 *
 * The key of each stock level or due row is hashed. The hash selects one of AUDIT_BUCKETS buckets,
 * and also yields a pseudo-random weight. Each bucket has a running sum, called its balance.
 * - An order or transfer adds units * weight for each stock level that it refers to. The stock
 *   level subtracts its own units * weight.
 * - A record adds the weight of the due row that it should have. When the audit reads that row, it
 *   subtracts the weight.
 *
 * In a consistent state, every balance ends at 0. If one does not, the audit runs again, and checks
 * the records of the unbalanced buckets individually to identify the wrong ones.
 */
#include <inttypes.h>
#include <stdlib.h>

#include "audit_run.h"

static size_t bucket_of(struct hash128 hash)
{
    return hash.high % AUDIT_BUCKETS;
}

/* Selects the unbalanced buckets that the second run examines, and returns true if there are any.
 * To limit that run's memory, the selection stops once the buckets hold about AUDIT_SUSPECT_LEVELS
 * stock levels. */
bool audit_select_suspects(const struct audit_run *run, bool suspects[AUDIT_BUCKETS])
{
    uint64_t levels_per_bucket = run->audit->stocks / AUDIT_BUCKETS + 1;
    uint64_t levels = 0;
    for (size_t i = 0; i < AUDIT_BUCKETS; i++) {
        suspects[i] = run->balances[i] != 0 && levels < AUDIT_SUSPECT_LEVELS;
        levels += suspects[i] ? levels_per_bucket : 0;
    }
    return levels > 0;
}

/* ---- rows ---- */

/* Adds `factor` times the row's weight to its bucket, modulo 2^64. The weight is made odd, so
 * that it is never 0. */
static void add_row(struct audit_run *run, struct hash128 hash, uint64_t factor)
{
    run->balances[bucket_of(hash)] += factor * (hash.low | 1);
}

bool audit_due_row(struct audit_run *run, const struct ledger_key *row, const char *what,
                   struct bytes id, struct error *error)
{
    struct hash128 hash = hash128_of(bytes_of(row->data, row->len));
    add_row(run, hash, 1);
    return !run->suspects[bucket_of(hash)] || audit_row(run, row, what, id, error);
}

void audit_due_row_found(struct audit_run *run, struct bytes value)
{
    bool is_valid = bytes_equal(value, bytes_of(ledger_row_mark, sizeof ledger_row_mark)) ||
                    audit_is_order_summary(run, buffer_bytes(&run->full_key), value);
    /* audit_due_row adds the weight of each expected row once. A valid row subtracts it again,
     * because the factor UINT64_MAX is -1 modulo 2^64. An invalid row uses the factor 2, so that
     * its bucket ends up unbalanced. */
    add_row(run, hash128_of(buffer_bytes(&run->full_key)), is_valid ? UINT64_MAX : 2);
}

/* ---- stock levels ---- */

/* Returns the sum of the four quantities, each multiplied by its own odd weight. The function is
 * linear in `units`. If a level's orders and transfers add up to its quantities, their results
 * therefore add up to the level's result. */
static uint64_t weighted_sum(struct hash128 hash, struct level_units units)
{
    const uint64_t parts[] = {units.held, units.confirmed, units.backordered, units.incoming};
    uint64_t sum = 0;
    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++) {
        if (parts[i] != 0) {
            const uint64_t seed[] = {hash.low, hash.high, i};
            sum += parts[i] * (hash128_of(bytes_of(seed, sizeof seed)).low | 1);
        }
    }
    return sum;
}

void audit_level_found(struct audit_run *run, struct bytes key, const struct stock_record *stock)
{
    struct hash128 hash = hash128_of(key);
    const struct level_units units = {(uint64_t)stock->reserved, (uint64_t)stock->confirmed,
                                      (uint64_t)stock->backordered, (uint64_t)stock->incoming};
    audit_level_set_add(&run->level_set, hash);
    run->balances[bucket_of(hash)] -= weighted_sum(hash, units);
    if (run->suspects[bucket_of(hash)]) {
        run->levels = array_grow(run->levels, &run->level_capacity, run->level_count + 1,
                                 sizeof *run->levels);
        run->levels[run->level_count++] = (struct suspect_level){
            .key_offset = run->keys.len, .key_len = key.len, .stated = units};
        buffer_append_bytes(&run->keys, key);
    }
}

static struct bytes key_of(const struct audit_run *run, const struct suspect_level *level)
{
    return bytes_of(run->keys.data + level->key_offset, level->key_len);
}

static struct suspect_level *find_suspect(const struct audit_run *run, struct bytes key)
{
    uint32_t low = 0;
    for (uint32_t high = run->level_count; low < high;) {
        uint32_t middle = low + (high - low) / 2;
        int order = bytes_compare(key_of(run, &run->levels[middle]), key);
        if (order == 0) {
            return &run->levels[middle];
        }
        if (order < 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return NULL;
}

bool audit_refer_to_level(struct audit_run *run, struct stock_key level, struct level_units units)
{
    struct ledger_key stock;
    struct bytes key = ledger_key_bytes(ledger_key_stock(&stock, level));
    struct hash128 hash = hash128_of(key);
    run->balances[bucket_of(hash)] += weighted_sum(hash, units);
    struct suspect_level *suspect = run->suspects[bucket_of(hash)] ? find_suspect(run, key) : NULL;
    if (suspect != NULL) {
        suspect->summed.held += units.held;
        suspect->summed.confirmed += units.confirmed;
        suspect->summed.backordered += units.backordered;
        suspect->summed.incoming += units.incoming;
    }
    return audit_level_exists(run, key, hash);
}

static void compare(struct audit_run *run, struct bytes key, const char *name, uint64_t stated,
                    const char *source, uint64_t summed)
{
    struct stock_key level;
    if (stated != summed && ledger_key_read_stock(key, &level)) {
        audit_violation(run, "stock " STOCK_KEY_FORMAT ": %s %" PRIu64 ", %s %" PRIu64,
                        STOCK_KEY_ARGUMENTS(level), name, stated, source, summed);
    }
}

void audit_balances(struct audit_run *run)
{
    for (uint32_t i = 0; i < run->level_count; i++) {
        struct bytes key = key_of(run, &run->levels[i]);
        const struct level_units *stated = &run->levels[i].stated;
        const struct level_units *summed = &run->levels[i].summed;
        compare(run, key, "reserved", stated->held, "orders hold", summed->held);
        compare(run, key, "confirmed", stated->confirmed, "confirmed orders hold",
                summed->confirmed);
        compare(run, key, "backordered", stated->backordered, "backorders total",
                summed->backordered);
        compare(run, key, "incoming", stated->incoming, "transfers total", summed->incoming);
    }
    size_t unexamined = 0;
    for (size_t i = 0; i < AUDIT_BUCKETS; i++) {
        unexamined += run->balances[i] != 0 && !run->suspects[i];
    }
    if (unexamined > 0) {
        audit_violation(run,
                        "at least %zu more stock levels or index rows do not match the records "
                        "that refer to them",
                        unexamined);
    }
}
