/*
 * purchase_limits.c - see purchase_limits.h.
 *
 * A purchase limit caps the units that several orders may take together. A counter tracks those
 * units. Limits with the same key and end time (until_ms) share one counter.
 */
#include "commands/allocation/purchase_limits.h"

#include <assert.h>

#include "records/store_access.h"

struct counter_slot {
    bool found;
    struct hash128 hash;          /* valid if `found` */
    const struct ledger_key *key; /* in the cache */
    int64_t until_ms;
    struct purchase_counter record;
    int64_t planned; /* the counter's value if the command being checked is applied */
};

static bool has_ended(const struct ledger *ledger, const struct purchase_limit *limit)
{
    return limit->until_ms <= ledger_now_ms(ledger);
}

static struct counter_slot *load_counter(struct ledger *ledger, const struct purchase_limit *limit)
{
    struct ledger_key key;
    struct bytes value;
    ledger_key_purchase_counter(&key, limit->until_ms, limit->key);
    struct cache_entry entry =
        record_cache_entry(&ledger->cache, &key, sizeof(struct counter_slot));
    struct counter_slot *slot = entry.slot;
    if (entry.is_new) {
        ledger_touch(ledger, 1);
        slot->key = entry.key;
        slot->until_ms = limit->until_ms;
        slot->found = ledger_get_copy(ledger, &key, &value, &slot->hash) &&
                      purchase_counter_decode(value, &slot->record, &ledger->error);
    }
    return slot;
}

/* Schedules the counter's purge for the end of its limit. The end is converted from ledger time to
 * retention time, the clock that purges use. */
static void schedule_purge(struct ledger *ledger, struct counter_slot *slot)
{
    slot->record.purge_ms =
        ledger_retention_now_ms(ledger) + (slot->until_ms - ledger_now_ms(ledger));
    ledger_schedule_purge(ledger, LEDGER_KIND_PURCHASE_COUNTER, ledger_key_bytes(slot->key),
                          slot->record.purge_ms);
}

static void save_counter(struct ledger *ledger, struct counter_slot *slot)
{
    if (!slot->found) {
        schedule_purge(ledger, slot);
    }
    struct buffer *value = ledger_encode_buffer(ledger);
    purchase_counter_encode(value, &slot->record);
    ledger_put(ledger, slot->key, slot->found ? &slot->hash : NULL, buffer_bytes(value),
               &slot->hash);
    slot->found = true;
}

/* ---- lists of limits ---- */

static bool has_limit(struct bytes list, const struct purchase_limit *wanted)
{
    struct reader in = reader_of(list);
    struct purchase_limit limit;
    while (purchase_limit_next(&in, &limit)) {
        if (limit.until_ms == wanted->until_ms && bytes_equal(limit.key, wanted->key) &&
            bytes_equal(limit.sku, wanted->sku)) {
            return true;
        }
    }
    return false;
}

/* Appends the limits of `list` to `out`. Skips a limit that has ended or is also in `except`. */
static void write_current_limits(const struct ledger *ledger, struct buffer *out, struct bytes list,
                                 struct bytes except)
{
    struct reader in = reader_of(list);
    struct purchase_limit limit;
    while (purchase_limit_next(&in, &limit)) {
        if (!has_ended(ledger, &limit) && !has_limit(except, &limit)) {
            purchase_limit_write(out, &limit);
        }
    }
}

struct bytes ledger_merge_purchase_limits(struct ledger *ledger, struct bytes older,
                                          struct bytes newer)
{
    if (older.len == 0 || newer.len == 0) {
        return older.len == 0 ? newer : older;
    }
    struct buffer *merged = ledger_encode_buffer(ledger);
    write_current_limits(ledger, merged, older, newer);
    write_current_limits(ledger, merged, newer, bytes_of(NULL, 0));
    return record_cache_copy(&ledger->cache, buffer_bytes(merged));
}

struct bytes ledger_current_purchase_limits(struct ledger *ledger, struct bytes limits)
{
    struct buffer *current = ledger_encode_buffer(ledger);
    write_current_limits(ledger, current, limits, bytes_of(NULL, 0));
    return current->len == limits.len ? limits
                                      : record_cache_copy(&ledger->cache, buffer_bytes(current));
}

static bool covers_a_line(const struct purchase_limit *limit, const struct ledger_command *command)
{
    for (uint32_t i = 0; i < command->line_count; i++) {
        if (limit->sku.len == 0 || bytes_equal(limit->sku, command->lines[i].sku)) {
            return true;
        }
    }
    return false;
}

void ledger_report_ended_limits(struct ledger *ledger, const struct ledger_command *command,
                                struct ledger_result *result)
{
    if (!ledger_has(ledger, FEATURE_ENDED_LIMITS_IGNORED)) {
        return;
    }
    struct buffer *ended = ledger_encode_buffer(ledger);
    struct purchase_limit limit;
    for (struct reader in = reader_of(command->purchase_limits);
         purchase_limit_next(&in, &limit);) {
        if (has_ended(ledger, &limit) && covers_a_line(&limit, command)) {
            purchase_limit_write(ended, &limit);
        }
    }
    if (ended->len != 0) {
        result->ended_limits = record_cache_copy(&ledger->cache, buffer_bytes(ended));
    }
    /* A warning about lots comes first, because no other field of the result carries it. */
    if (ended->len != 0 && result->message == NULL) {
        result->message = "`until` of a purchase limit is in the past, so the limit no longer "
                          "applies (if the sale is still open, check the time zone)";
    }
}

/* The counters that apply to one SKU, according to a list of limits. If several limits share a
 * counter, the counter is listed once, with the lowest of their maximums. */
struct sku_counters {
    uint32_t count;
    struct counter_slot *slots[LIMIT_PURCHASE_LIMITS_PER_SKU];
    int64_t maximums[LIMIT_PURCHASE_LIMITS_PER_SKU];
};

/* Returns the position of the slot, or counters->count if it is not among them. */
static uint32_t position_of(const struct sku_counters *counters, const struct counter_slot *slot)
{
    uint32_t at = 0;
    while (at < counters->count && counters->slots[at] != slot) {
        at++;
    }
    return at;
}

static struct sku_counters counters_of(struct ledger *ledger, struct bytes limits, struct bytes sku)
{
    struct sku_counters counters = {0};
    struct reader in = reader_of(limits);
    struct purchase_limit limit;
    while (purchase_limit_next(&in, &limit)) {
        if (has_ended(ledger, &limit) || (limit.sku.len != 0 && !bytes_equal(limit.sku, sku))) {
            continue;
        }
        struct counter_slot *slot = load_counter(ledger, &limit);
        uint32_t at = position_of(&counters, slot);
        if (at == counters.count) {
            assert(at < LIMIT_PURCHASE_LIMITS_PER_SKU); /* see purchase_limits_check */
            counters.slots[at] = slot;
            counters.maximums[at] = limit.maximum;
            counters.count++;
        }
        counters.maximums[at] = smaller(counters.maximums[at], limit.maximum);
    }
    return counters;
}

/* ---- counting and checking ---- */

void ledger_count_purchase(struct ledger *ledger, struct bytes limits, struct bytes except,
                           struct bytes sku, int64_t change)
{
    const struct sku_counters counters = counters_of(ledger, limits, sku);
    const struct sku_counters skipped = counters_of(ledger, except, sku);
    for (uint32_t i = 0; i < counters.count; i++) {
        struct counter_slot *slot = counters.slots[i];
        if (position_of(&skipped, slot) == skipped.count) {
            slot->record.units = clamp(slot->record.units + change, 0, LIMIT_QUANTITY);
            save_counter(ledger, slot);
        }
    }
}

void ledger_begin_purchase_check(struct ledger *ledger, struct bytes limits)
{
    struct reader in = reader_of(limits);
    struct purchase_limit limit;
    while (purchase_limit_next(&in, &limit)) {
        if (!has_ended(ledger, &limit)) {
            struct counter_slot *slot = load_counter(ledger, &limit);
            slot->planned = slot->record.units;
        }
    }
}

void ledger_plan_purchase(struct ledger *ledger, struct bytes limits, struct bytes sku,
                          int64_t change)
{
    const struct sku_counters counters = counters_of(ledger, limits, sku);
    for (uint32_t i = 0; i < counters.count; i++) {
        struct counter_slot *slot = counters.slots[i];
        slot->planned = clamp(slot->planned + change, 0, LIMIT_QUANTITY);
    }
}

int64_t ledger_purchase_allowance(struct ledger *ledger, struct bytes limits, struct bytes sku)
{
    const struct sku_counters counters = counters_of(ledger, limits, sku);
    int64_t allowance = INT64_MAX;
    for (uint32_t i = 0; i < counters.count; i++) {
        const struct counter_slot *slot = counters.slots[i];
        /* A counter that already exceeds its maximum may keep its stored value, but not grow. */
        int64_t ceiling = larger(counters.maximums[i], slot->record.units);
        allowance = smaller(allowance, larger(ceiling - slot->planned, 0));
    }
    return allowance;
}

bool ledger_purchase_plan_fits(struct ledger *ledger, struct bytes limits)
{
    struct reader in = reader_of(limits);
    struct purchase_limit limit;
    while (purchase_limit_next(&in, &limit)) {
        const struct counter_slot *slot =
            has_ended(ledger, &limit) ? NULL : load_counter(ledger, &limit);
        if (slot != NULL && slot->planned > larger(limit.maximum, slot->record.units)) {
            return false;
        }
    }
    return true;
}

/* ---- purging ---- */

void ledger_purge_purchase_counter(struct ledger *ledger, int64_t when_ms, struct bytes id,
                                   int64_t *bytes_left)
{
    struct purchase_counter counter;
    struct ledger_key key;
    struct bytes value;
    ledger_key_of(&key, LEDGER_KIND_PURCHASE_COUNTER, id);
    if (!ledger_get(ledger, &key, &value) ||
        !purchase_counter_decode(value, &counter, &ledger->error) || counter.purge_ms != when_ms) {
        ledger_inconsistent(ledger, "a purge row does not match the end of a purchase limit");
        return;
    }
    *bytes_left -= (int64_t)value.len;
    if (*bytes_left < 0) {
        return;
    }
    struct reader in = reader_of(id);
    struct counter_slot slot = {.found = true,
                                .hash = ledger_record_hash(&key, value),
                                .key = &key,
                                .until_ms = (int64_t)read_u64_be(&in),
                                .record = counter};
    struct ledger_key row;
    ledger_remove_row(ledger, ledger_key_purge(&row, when_ms, LEDGER_KIND_PURCHASE_COUNTER, id));
    if (slot.until_ms <= ledger_now_ms(ledger)) {
        ledger_remove(ledger, &key, slot.hash);
    } else {
        /* The limit has not ended yet: ledger time was wrongly ahead when the purge was scheduled,
         * so the purge came too early. Schedule it again. */
        schedule_purge(ledger, &slot);
        save_counter(ledger, &slot);
    }
}
