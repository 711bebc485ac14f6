/*
 * cutoffs.c - CompleteImport, and the lookup of cutoffs.
 *
 * A feed is an imported list of the quantities on hand at a stated time. A cutoff records that a
 * feed listed every stock level of a warehouse, or all those with a certain SKU prefix. Any stock
 * level that the feed did not list had 0 units at the time of the feed (cutoffs.h). Each warehouse
 * has one record that lists its cutoffs, the newest first.
 */
#include "commands/stock/cutoffs.h"

#include "commands/command.h"
#include "commands/stock/adjustments.h"
#include "commands/stock/imports.h"
#include "records/store_access.h"

struct cutoffs_slot {
    struct hash128 hash;
    uint32_t count;
    struct cutoff items[LIMIT_CUTOFFS];
};

/* Returns NULL if the warehouse has no cutoffs. In that case no slot is cached, because slots are
 * large. */
static struct cutoffs_slot *load_cutoffs(struct ledger *ledger, const struct ledger_key *key)
{
    struct bytes value;
    if (!ledger_get(ledger, key, &value)) {
        return NULL;
    }
    struct cache_entry entry = record_cache_entry(&ledger->cache, key, sizeof(struct cutoffs_slot));
    struct cutoffs_slot *slot = entry.slot;
    if (entry.is_new) {
        value = record_cache_copy(&ledger->cache, value);
        slot->hash = ledger_record_hash(key, value);
        slot->count = cutoffs_record_decode(value, slot->items, &ledger->error);
    }
    return slot;
}

static bool is_in_force(struct ledger *ledger, const struct cutoff *cutoff)
{
    struct import_slot import;
    ledger_touch(ledger, 1);
    ledger_load_import(ledger, import_tag(cutoff->import_id), &import);
    return import.found && !import.record.is_undone && !import.record.is_purging;
}

/* ---- the row of a stock level that a feed left out ---- */

/* Returns whether the ledger must add a feed row with 0 units for this stock level. It does so only
 * for levels that did not exist when the cutoff was booked. For the levels that did exist, the
 * client that imported the feed sends those rows. */
static bool needs_zero_row(const struct ledger *ledger, const struct cutoff *cutoff,
                           const struct stock_slot *level)
{
    int64_t booked_ms = time_from_stored(&ledger->times, cutoff->booked_ms);
    return bytes_begin_with(level->key.sku, cutoff->sku_prefix) &&
           (!level->found || level->record.created_ms > booked_ms);
}

const struct cutoff *ledger_find_cutoff(struct ledger *ledger, const struct stock_slot *level,
                                        int64_t time_ms, int64_t ignored_import)
{
    struct ledger_key key;
    const struct cutoffs_slot *cutoffs =
        load_cutoffs(ledger, ledger_key_warehouse(&key, LEDGER_KIND_CUTOFF, level->key.warehouse));
    for (uint32_t i = 0; cutoffs != NULL && i < cutoffs->count; i++) {
        const struct cutoff *cutoff = &cutoffs->items[i];
        if (time_from_stored(&ledger->times, cutoff->as_of_ms) >= time_ms &&
            needs_zero_row(ledger, cutoff, level) &&
            import_tag(cutoff->import_id) != ignored_import && is_in_force(ledger, cutoff)) {
            return cutoff;
        }
    }
    return NULL;
}

void ledger_observe_cutoff(struct ledger *ledger, struct stock_slot *level, int64_t time_ms)
{
    /* A cutoff does not apply once a stocktake, a feed or a SetStock has reported the quantity. */
    if (level->found && stock_newest_observed_ms(&level->record) != NEVER_OBSERVED_MS) {
        return;
    }
    const struct cutoff *cutoff = ledger_find_cutoff(ledger, level, time_ms, 0);
    if (cutoff == NULL) {
        return;
    }
    int64_t as_of_ms = time_from_stored(&ledger->times, cutoff->as_of_ms);
    /* The feed may have listed the stock level, in a row that awaits approval. */
    if (ledger_pending_observation_ms(ledger, level->key) >= as_of_ms) {
        return;
    }
    const struct ledger_command row = {.kind = LEDGER_SET_STOCK,
                                       .reason = BYTES_LITERAL("COMPLETE_FEED"),
                                       .sku = level->key.sku,
                                       .warehouse = level->key.warehouse,
                                       .as_of_ms = as_of_ms,
                                       .import_id = cutoff->import_id};
    /* If the row is refused, the stock level stays as if no feed had left it out. */
    struct ledger_result unreported = {0};
    /* ledger->sent is the client's command that is being executed. Clear it during this call, so
     * that the SetStock uses row.as_of_ms instead of a time from that command. */
    const struct ledger_command *sent = ledger->sent;
    ledger->sent = NULL;
    ledger_set_stock(ledger, &row, NULL, &unreported);
    ledger->sent = sent;
}

/* ---- CompleteImport ---- */

struct cutoff_list {
    uint32_t count;
    uint32_t with_prefix; /* the cutoffs that have the command's prefix */
    struct cutoff items[LIMIT_CUTOFFS + 1];
};

/* Appends the cutoff, unless it has `prefix` and the list already has the maximum for that prefix.
 * Older cutoffs of a prefix matter only if the imports of the newer ones are undone, so a few are
 * enough. */
static void append(struct cutoff_list *list, const struct cutoff *cutoff, struct bytes prefix)
{
    bool has_prefix = bytes_equal(cutoff->sku_prefix, prefix);
    if (!has_prefix || list->with_prefix++ < LIMIT_CUTOFFS_PER_PREFIX) {
        list->items[list->count++] = *cutoff;
    }
}

/* Fills `list` with `added` and the stored cutoffs that are still in force, the newest first. */
static void merge(struct ledger *ledger, const struct cutoffs_slot *stored,
                  const struct cutoff *added, struct cutoff_list *list)
{
    bool is_added = false;
    for (uint32_t i = 0; stored != NULL && i < stored->count; i++) {
        const struct cutoff *cutoff = &stored->items[i];
        if (!is_added && cutoff->as_of_ms <= added->as_of_ms) {
            append(list, added, added->sku_prefix);
            is_added = true;
        }
        bool is_duplicate = bytes_equal(cutoff->import_id, added->import_id) &&
                            bytes_equal(cutoff->sku_prefix, added->sku_prefix);
        if (!is_duplicate && is_in_force(ledger, cutoff)) {
            append(list, cutoff, added->sku_prefix);
        }
    }
    if (!is_added) {
        append(list, added, added->sku_prefix);
    }
}

/* Returns the index of the cutoff to drop from a full list.
 *
 * Dropping the oldest cutoff would let a user who is limited to one SKU prefix evict the cutoffs of
 * all other users. Instead, the cutoffs are grouped by the first byte of their prefix. The largest
 * group is then divided by the second byte, and so on, until all its members have the same prefix.
 * The oldest cutoff of that group is chosen. */
static uint32_t choose_dropped(const struct cutoff_list *list)
{
    struct bytes stem = {NULL, 0};
    for (;;) {
        /* sizes[0] counts the prefixes that equal `stem`. sizes[1 + b] counts those in which `stem`
         * is followed by the byte b. */
        uint32_t sizes[1 + UINT8_MAX + 1] = {0};
        uint32_t largest = 0;
        uint32_t oldest = 0;
        for (uint32_t i = 0; i < list->count; i++) {
            struct bytes prefix = list->items[i].sku_prefix;
            if (!bytes_begin_with(prefix, stem)) {
                continue;
            }
            uint32_t size = ++sizes[prefix.len == stem.len ? 0 : 1 + prefix.data[stem.len]];
            if (size >= largest) {
                largest = size;
                oldest = i;
            }
        }
        if (list->items[oldest].sku_prefix.len == stem.len) {
            return oldest;
        }
        stem = bytes_of(list->items[oldest].sku_prefix.data, stem.len + 1);
    }
}

static void drop_excess(struct cutoff_list *list)
{
    if (list->count <= LIMIT_CUTOFFS) {
        return;
    }
    for (uint32_t i = choose_dropped(list); i < LIMIT_CUTOFFS; i++) {
        list->items[i] = list->items[i + 1];
    }
    list->count = LIMIT_CUTOFFS;
}

void ledger_execute_complete_import(struct ledger *ledger, const struct ledger_command *command,
                                    struct ledger_result *result)
{
    struct ledger_key key;
    result->verdict =
        ledger_import_of(ledger, command).is_undone ? LEDGER_IMPORT_UNDONE : LEDGER_OK;
    if (!ledger_should_apply(ledger, result)) {
        return;
    }
    ledger_key_warehouse(&key, LEDGER_KIND_CUTOFF, ledger_warehouse(command->warehouse));
    const struct cutoffs_slot *stored = load_cutoffs(ledger, &key);
    const struct cutoff added = {
        .as_of_ms = time_to_stored(&ledger->times, ledger_time_or_now(ledger, command->as_of_ms)),
        .booked_ms = time_to_stored(&ledger->times, ledger_now_ms(ledger)),
        .sku_prefix = command->sku_prefix,
        .import_id = command->import_id};
    struct cutoff_list *list = record_cache_allocate(&ledger->cache, sizeof *list);
    list->count = 0;
    list->with_prefix = 0;
    merge(ledger, stored, &added, list);
    drop_excess(list);
    ledger_begin_import(ledger, import_tag(command->import_id));

    struct buffer *value = ledger_encode_buffer(ledger);
    cutoffs_record_encode(value, list->items, list->count);
    ledger_put(ledger, &key, stored != NULL ? &stored->hash : NULL, buffer_bytes(value), NULL);
}
