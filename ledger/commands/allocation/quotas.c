/*
 * quotas.c - see quotas.h.
 *
 * A quota sets units of a stock level aside for one sales channel, and may have a start and an end
 * time. A stock level has up to two QUOTA_DUE index rows. One is for the next start or end. The
 * other is for the most recent one, which must be reversed if ledger time is set back past it.
 *
 * The key of the second row holds a "mirrored" time (quota_mirrored_ms). Mirrored times are above
 * LIMIT_TIME_MS, and sort with the most recent first.
 */
#include "commands/allocation/quotas.h"

#include <assert.h>

#include "commands/stock/posting.h"
#include "records/store_access.h"

/* ---- the record ---- */

struct quota_slot *ledger_load_quotas(struct ledger *ledger, struct stock_key level)
{
    struct ledger_key key;
    struct bytes value;
    struct cache_entry entry = record_cache_entry(&ledger->cache, ledger_key_quotas(&key, level),
                                                  sizeof(struct quota_slot));
    struct quota_slot *slot = entry.slot;
    if (!entry.is_new || !ledger_get(ledger, &key, &value)) {
        return slot;
    }
    slot->found = quota_table_decode(value, &slot->table, &ledger->error);
    if (slot->found) {
        slot->hash = ledger_record_hash(&key, value);
        slot->due_ms = quota_table_next_change_ms(&slot->table);
        slot->past_row_ms = quota_mirrored_ms(quota_table_last_change_ms(&slot->table));
    } else {
        slot->table.count = 0;
    }
    return slot;
}

struct quota *quota_table_find(struct quota_table *table, struct bytes channel)
{
    for (uint32_t i = 0; i < table->count; i++) {
        if (bytes_equal(quota_channel(&table->quotas[i]), channel)) {
            return &table->quotas[i];
        }
    }
    return NULL;
}

/* Moves a QUOTA_DUE row from the time *row_ms to the time to_ms. A time of 0 means no row. */
static void move_row(struct ledger *ledger, struct stock_key level, int64_t *row_ms, int64_t to_ms)
{
    struct ledger_key row;
    if (*row_ms == to_ms) {
        return;
    }
    if (*row_ms != 0) {
        ledger_remove_row(ledger, ledger_key_quota_due(&row, *row_ms, level));
    }
    if (to_ms != 0) {
        ledger_put_row(ledger, ledger_key_quota_due(&row, to_ms, level));
    }
    *row_ms = to_ms;
}

static void update_due_rows(struct ledger *ledger, struct quota_slot *quotas,
                            struct stock_key level)
{
    int64_t next_ms = quota_table_next_change_ms(&quotas->table);
    int64_t last_ms = quota_table_last_change_ms(&quotas->table);
    move_row(ledger, level, &quotas->due_ms, next_ms);
    move_row(ledger, level, &quotas->past_row_ms, quota_mirrored_ms(last_ms));
    if (next_ms != 0) {
        ledger->first_quota_ms = smaller(ledger->first_quota_ms, next_ms);
    }
    ledger->last_quota_ms = larger(ledger->last_quota_ms, last_ms);
}

void ledger_save_quotas(struct ledger *ledger, struct quota_slot *quotas, struct stock_slot *level)
{
    struct quota_table *table = &quotas->table;
    struct ledger_key key;
    ledger_key_quotas(&key, level->key);
    table->evaluated_ms = ledger_now_ms(ledger);
    if (table->count != 0) {
        struct buffer *value = ledger_encode_buffer(ledger);
        quota_table_encode(value, table);
        ledger_put(ledger, &key, quotas->found ? &quotas->hash : NULL, buffer_bytes(value),
                   &quotas->hash);
    } else if (quotas->found) {
        ledger_remove(ledger, &key, quotas->hash);
    }
    quotas->found = table->count != 0;
    update_due_rows(ledger, quotas, level->key);
    level->record.quota_count = table->count;
    level->quota_change = quota_table_remaining(table) - level->record.quota_remaining;
}

/* ---- orders ---- */

void ledger_check_line_in_quotas(struct ledger *ledger, struct summed_line *line,
                                 struct bytes channel, struct own_units own, int64_t channel_held)
{
    const struct stock_record *stock = &line->stock->record;
    struct quota_table *table = &ledger_load_quotas(ledger, line->stock->key)->table;
    const struct quota *quota = quota_table_find(table, channel);
    int64_t now_ms = ledger_now_ms(ledger);
    int64_t units = stock_available_without_quotas(stock);
    const struct quota_shares divided = quota_table_divide(table, units, now_ms);
    int64_t available =
        quota != NULL ? divided.available[quota - table->quotas] : divided.public_units;
    /* This channel may not take `units - available` units, so ledger_check_line_hold must withhold
     * them. That function withholds `quota_remaining - own.unprotected` units. Choose
     * own.unprotected to make the two amounts equal. */
    own.unprotected = stock->quota_remaining - (units - available);
    ledger_check_line_hold(line, own);
    line->is_subject_to_quotas = true;

    if (quota == NULL || !quota->cap || !quota_is_active(quota, now_ms)) {
        return;
    }
    /* A capped channel may take no more than its quota. The check above does not fully enforce
     * that, because a line can get two kinds of units from outside the quota's share:
     * - units of a replaced order that had no channel
     * - units of a backdated sale that a count or SetStock already reflects
     * The cap must apply to those units too. */
    int64_t allowed = channel_held + quota_remaining(quota, now_ms);
    line->is_over_cap = line->quantity > allowed;
    if (line->is_over_cap && line->reason == LEDGER_VERDICT_UNSPECIFIED) {
        line->reason = LEDGER_INSUFFICIENT_STOCK;
    }
    line->available = smaller(line->available, allowed);
    if (line->is_over_cap && line->quantity <= own.held) {
        /* The order already holds these units, so ledger_check_line_hold returned without setting
         * line->available. */
        line->available = allowed;
    }
}

void ledger_count_in_quota(struct ledger *ledger, struct bytes channel, struct order_line *line,
                           int64_t change, bool stays_used)
{
    struct stock_slot *level = ledger_load_stock(ledger, STOCK_KEY_OF(line));
    struct quota_draw *draw = &line->draw;
    assert(channel.len != 0 && change != 0);
    struct quota_slot *quotas = NULL;
    struct quota *quota = NULL;
    if (level->record.quota_count != 0) {
        quotas = ledger_load_quotas(ledger, level->key);
        quota = quota_table_find(&quotas->table, channel);
    }
    if (quota == NULL || quota->id.index != draw->quota.index || quota->id.sub != draw->quota.sub) {
        *draw = (struct quota_draw){0}; /* forget any units taken from a quota that is gone */
    }
    if (quota == NULL || (change > 0 && !quota_is_active(quota, ledger_now_ms(ledger)))) {
        return;
    }
    /* A line cannot give back more units than it took from this quota. */
    int64_t counted = larger(change, -draw->units);
    if (counted == 0) {
        return;
    }
    draw->units += counted;
    draw->quota = draw->units != 0 ? quota->id : (struct row_link){0};
    if (!stays_used) {
        quota->used = clamp(quota->used + counted, 0, LIMIT_QUANTITY);
        ledger_save_quotas(ledger, quotas, level);
    }
}

/* ---- starts and ends ---- */

/* The result of find_row: the first QUOTA_DUE row at or after a given time. `level` points into
 * `key`. */
struct due_row {
    struct ledger_key key;
    int64_t time_ms; /* 0 if there is none */
    struct stock_key level;
};

static void find_row(struct ledger *ledger, int64_t from_ms, struct due_row *row)
{
    struct ledger_key from;
    ledger_key_due_from(&from, LEDGER_KIND_QUOTA_DUE, from_ms);
    row->time_ms = 0;
    if (ledger_find_first_key(ledger, &from, bytes_of(NULL, 0), &row->key) &&
        !ledger_key_read_level_due(ledger_key_bytes(&row->key), &row->time_ms, &row->level)) {
        ledger_inconsistent(ledger, "invalid key of a quota's start or end");
        row->time_ms = 0;
    }
}

/* Finds the row of the next start or end of any quota. On entry, ledger->first_quota_ms is a lower
 * bound for the row's time. On return, it is the exact time, or INT64_MAX if there is no such row.
 * Rows beyond LIMIT_TIME_MS do not qualify, because they belong to past starts and ends. */
static void find_next_change(struct ledger *ledger, struct due_row *row)
{
    find_row(ledger, ledger->first_quota_ms, row);
    bool is_future = row->time_ms != 0 && row->time_ms <= LIMIT_TIME_MS;
    ledger->first_quota_ms = is_future ? row->time_ms : INT64_MAX;
}

/* Finds the row of the latest start or end that has been applied. On entry, ledger->last_quota_ms
 * is an upper bound for the time of that start or end. On return, it is the exact time. */
static void find_last_change(struct ledger *ledger, struct due_row *row)
{
    find_row(ledger, quota_mirrored_ms(ledger->last_quota_ms), row);
    ledger->last_quota_ms = quota_mirrored_ms(row->time_ms);
}

void ledger_load_quota_due(struct ledger *ledger)
{
    struct due_row row;
    ledger->first_quota_ms = 0;
    ledger->last_quota_ms = 0;
    find_next_change(ledger, &row);
    if (row.time_ms != 0) {
        ledger->last_quota_ms = LIMIT_TIME_MS;
        find_last_change(ledger, &row);
    }
}

/* Finds a start or end that is due. If there is none, finds one that must be reversed, because
 * it was applied and ledger time was then set back to before it. Returns false if there is
 * neither. */
static bool find_due_row(struct ledger *ledger, struct due_row *row)
{
    int64_t now_ms = ledger_now_ms(ledger);
    if (ledger->first_quota_ms <= now_ms) {
        find_next_change(ledger, row);
        if (ledger->first_quota_ms <= now_ms) {
            return true;
        }
    }
    if (ledger->last_quota_ms <= now_ms) {
        return false;
    }
    find_last_change(ledger, row);
    return ledger->last_quota_ms > now_ms;
}

static void apply_due_change(struct ledger *ledger, const struct due_row *row)
{
    record_cache_clear(&ledger->cache);
    struct stock_slot *level = ledger_load_stock(ledger, row->level);
    struct quota_slot *quotas = ledger_load_quotas(ledger, row->level);
    if (!level->found || (row->time_ms != quotas->due_ms && row->time_ms != quotas->past_row_ms)) {
        ledger_inconsistent(ledger, "a start or end does not match the quotas of " STOCK_KEY_FORMAT,
                            STOCK_KEY_ARGUMENTS(row->level));
        return;
    }
    ledger_touch(ledger, 1);
    ledger_save_quotas(ledger, quotas, level);
    ledger_record_quota(ledger, level, NULL);
}

void ledger_sweep_quotas(struct ledger *ledger)
{
    for (uint32_t swept = 0; swept < LIMIT_SWEPT_QUOTA_LEVELS && !ledger_failed(ledger); swept++) {
        struct due_row row = {0};
        if (!find_due_row(ledger, &row)) {
            return;
        }
        apply_due_change(ledger, &row);
    }
}
