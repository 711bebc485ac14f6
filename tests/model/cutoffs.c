/*
 * cutoffs.c - complete feeds. A stock level that did not exist when such a feed arrived gets the
 * feed's row of 0 units as soon as an older report names it.
 */
#include "base/limits.h"
#include "state.h"

/* model->cutoffs holds the cutoffs of all warehouses in one list, the newest first. */
static void remove_at(struct model *model, uint32_t position)
{
    model->cutoffs.count--;
    for (uint32_t i = position; i < model->cutoffs.count; i++) {
        model->cutoffs.items[i] = model->cutoffs.items[i + 1];
    }
}

static bool is_in_force(struct model *model, const struct complete_feed *feed)
{
    const struct ledger_command named = {.import_id = feed->cutoff.import_id};
    const struct import *import = imports_find(model, imports_tag(&named));
    model->worked_lines++;
    return import != NULL && !import->is_undone;
}

static void drop_replaced(struct model *model, const struct complete_feed *added)
{
    for (uint32_t i = model->cutoffs.count; i > 0; i--) {
        const struct complete_feed *feed = &model->cutoffs.items[i - 1];
        bool is_same = bytes_equal(feed->cutoff.import_id, added->cutoff.import_id) &&
                       bytes_equal(feed->cutoff.sku_prefix, added->cutoff.sku_prefix);
        if (feed->warehouse == added->warehouse && (is_same || !is_in_force(model, feed))) {
            remove_at(model, i - 1);
        }
    }
}

/* Counts the cutoffs of the warehouse whose prefixes agree with `prefix` in their first `length`
 * bytes. A prefix that is shorter than that agrees only with itself. */
static uint32_t group_size(const struct model *model, uint32_t warehouse, struct bytes prefix,
                           size_t length)
{
    uint32_t size = 0;
    for (uint32_t i = 0; i < model->cutoffs.count; i++) {
        const struct complete_feed *feed = &model->cutoffs.items[i];
        size += feed->warehouse == warehouse &&
                (prefix.len < length
                     ? bytes_equal(feed->cutoff.sku_prefix, prefix)
                     : bytes_begin_with(feed->cutoff.sku_prefix, bytes_of(prefix.data, length)));
    }
    return size;
}

/* Follows the largest group of prefixes byte by byte, and drops the oldest cutoff at its end. */
static void drop_from_largest_group(struct model *model, uint32_t warehouse)
{
    struct bytes chosen = {NULL, 0};
    uint32_t position = 0;
    for (size_t length = 0; length <= chosen.len; length++) {
        const struct bytes stem = bytes_of(chosen.data, length);
        uint32_t largest = 0;
        for (uint32_t i = model->cutoffs.count; i > 0; i--) {
            const struct complete_feed *feed = &model->cutoffs.items[i - 1];
            struct bytes prefix = feed->cutoff.sku_prefix;
            if (feed->warehouse == warehouse && bytes_begin_with(prefix, stem) &&
                group_size(model, warehouse, prefix, length + 1) > largest) {
                largest = group_size(model, warehouse, prefix, length + 1);
                chosen = prefix;
                position = i - 1;
            }
        }
    }
    remove_at(model, position);
}

static void drop_excess(struct model *model, const struct complete_feed *added)
{
    uint32_t of_prefix = 0;
    for (uint32_t i = 0; i < model->cutoffs.count; i++) {
        const struct complete_feed *feed = &model->cutoffs.items[i];
        if (feed->warehouse == added->warehouse &&
            bytes_equal(feed->cutoff.sku_prefix, added->cutoff.sku_prefix) &&
            ++of_prefix > LIMIT_CUTOFFS_PER_PREFIX) {
            remove_at(model, i--);
        }
    }
    if (group_size(model, added->warehouse, added->cutoff.sku_prefix, 0) > LIMIT_CUTOFFS) {
        drop_from_largest_group(model, added->warehouse);
    }
}

void cutoffs_complete(struct model *model, const struct ledger_command *command,
                      struct ledger_result *result)
{
    if (imports_is_undone(model, command)) {
        result->verdict = LEDGER_IMPORT_UNDONE;
        return;
    }
    const struct complete_feed added = {
        .warehouse = ledger_warehouse(command->warehouse),
        .cutoff = {.as_of_ms = lesser(command->as_of_ms, model->time_ms),
                   .booked_ms = model->time_ms,
                   .sku_prefix = state_text(model, command->sku_prefix),
                   .import_id = state_text(model, command->import_id)}};
    drop_replaced(model, &added);
    struct complete_feed *at = array_add(&model->cutoffs);
    for (; at != model->cutoffs.items && at[-1].cutoff.as_of_ms <= added.cutoff.as_of_ms; at--) {
        *at = at[-1];
    }
    *at = added;
    drop_excess(model, &added);
    imports_begin(model, imports_tag(command));
    result->verdict = LEDGER_OK;
}

static void book_empty_row(struct model *model, struct bytes sku, struct complete_feed feed)
{
    const struct ledger_command row = {.kind = LEDGER_SET_STOCK,
                                       .sku = sku,
                                       .warehouse = feed.warehouse,
                                       .as_of_ms = feed.cutoff.as_of_ms,
                                       .import_id = feed.cutoff.import_id,
                                       .reason = BYTES_LITERAL("COMPLETE_FEED")};
    const struct ledger_command *sent = model->sent;
    bool holds_wants_next = model->holds_wants_next;
    struct ledger_result ignored = {0};
    model->sent = &row;
    model->holds_wants_next = false;
    rules_stock(model, &row, &ignored);
    model->sent = sent;
    model->holds_wants_next = holds_wants_next;
}

const struct complete_feed *cutoffs_find(struct model *model, struct bytes sku, uint32_t warehouse,
                                         int64_t time_ms, int64_t ignored_tag)
{
    const struct stock_record now = state_record(model, sku, warehouse);
    for (uint32_t i = 0; i < model->cutoffs.count; i++) {
        const struct complete_feed *feed = &model->cutoffs.items[i];
        const struct ledger_command named = {.import_id = feed->cutoff.import_id};
        bool existed = now.version != 0 && now.created_ms <= feed->cutoff.booked_ms;
        if (feed->warehouse == warehouse && feed->cutoff.as_of_ms >= time_ms && !existed &&
            bytes_begin_with(sku, feed->cutoff.sku_prefix) && imports_tag(&named) != ignored_tag &&
            is_in_force(model, feed)) {
            return feed;
        }
    }
    return NULL;
}

void cutoffs_apply(struct model *model, struct bytes sku, uint32_t warehouse, int64_t time_ms)
{
    const struct stock_record now = state_record(model, sku, warehouse);
    if (stock_newest_observed_ms(&now) > NEVER_OBSERVED_MS) {
        return;
    }
    const struct complete_feed *feed = cutoffs_find(model, sku, warehouse, time_ms, 0);
    /* The feed's own row may be waiting for approval. */
    if (feed != NULL &&
        adjustments_newest_observation(model, sku, warehouse) < feed->cutoff.as_of_ms) {
        book_empty_row(model, sku, *feed);
    }
}

uint64_t cutoffs_count_warehouses(const struct model *model)
{
    uint64_t count = 0;
    for (uint32_t i = 0; i < model->cutoffs.count; i++) {
        uint32_t first = 0;
        while (model->cutoffs.items[first].warehouse != model->cutoffs.items[i].warehouse) {
            first++;
        }
        count += first == i;
    }
    return count;
}
