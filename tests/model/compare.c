/*
 * compare.c - the model's results and records against others', field by field; the first field
 * that differs is named with both values, the model's first.
 */
#include <inttypes.h>

#include "level_history.h"
#include "lots.h"
#include "state.h"

/* ---- fields ---- */

/* Each is false, with the difference in words, unless a and b are equal. */
static bool same_signed(const char *field, int64_t a, int64_t b, struct error *difference)
{
    return a == b ||
           error_set(difference, "%s: %" PRId64 " is expected, not %" PRId64, field, a, b);
}

static bool same_unsigned(const char *field, uint64_t a, uint64_t b, struct error *difference)
{
    return a == b ||
           error_set(difference, "%s: %" PRIu64 " is expected, not %" PRIu64, field, a, b);
}

static bool same_bytes(const char *field, struct bytes a, struct bytes b, struct error *difference)
{
    return bytes_equal(a, b) ||
           error_set(difference, "%s: \"%.*s\" is expected, not \"%.*s\"", field, (int)a.len,
                     (const char *)a.data, (int)b.len, (const char *)b.data);
}

static bool same_verdict(const char *field, enum ledger_verdict a, enum ledger_verdict b,
                         struct error *difference)
{
    return a == b || error_set(difference, "%s: %s is expected, not %s", field,
                               ledger_verdict_name(a), ledger_verdict_name(b));
}

/* ---- records ---- */

bool model_stock_record_equal(const struct stock_record *a, const struct stock_record *b,
                              struct error *difference)
{
    return same_signed("on_hand", a->on_hand, b->on_hand, difference) &&
           same_signed("reserved", a->reserved, b->reserved, difference) &&
           same_signed("low_stock_threshold", a->low_stock_threshold, b->low_stock_threshold,
                       difference) &&
           same_signed("incoming", a->incoming, b->incoming, difference) &&
           same_signed("retired", a->retired, b->retired, difference) &&
           same_signed("safety_stock", a->safety_stock, b->safety_stock, difference) &&
           same_signed("counted_ms", a->counted_ms, b->counted_ms, difference) &&
           same_unsigned("counted_version", a->counted_version, b->counted_version, difference) &&
           same_signed("backorder_limit", a->backorder_limit, b->backorder_limit, difference) &&
           same_signed("backordered", a->backordered, b->backordered, difference) &&
           same_signed("confirmed", a->confirmed, b->confirmed, difference) &&
           same_signed("damaged", a->damaged, b->damaged, difference) &&
           same_signed("inspection", a->inspection, b->inspection, difference) &&
           same_signed("quota_remaining", a->quota_remaining, b->quota_remaining, difference) &&
           same_signed("has_lots", a->has_lots, b->has_lots, difference) &&
           same_signed("in_lots", a->in_lots, b->in_lots, difference) &&
           same_signed("blocked", a->blocked, b->blocked, difference) &&
           same_signed("short_dated", a->short_dated, b->short_dated, difference) &&
           same_signed("min_shelf_life_ms", a->min_shelf_life_ms, b->min_shelf_life_ms,
                       difference) &&
           same_signed("shipping_window_ms", a->shipping_window_ms, b->shipping_window_ms,
                       difference) &&
           same_signed("lots_required", a->lots_required, b->lots_required, difference) &&
           same_signed("created_ms", a->created_ms, b->created_ms, difference) &&
           same_signed("observed", stock_observed_ms(a), stock_observed_ms(b), difference) &&
           same_signed("newest", stock_newest_observed_ms(a), stock_newest_observed_ms(b),
                       difference) &&
           same_signed("basis", stock_basis_ms(a), stock_basis_ms(b), difference) &&
           same_signed("shortfall", a->observed.shortfall, b->observed.shortfall, difference) &&
           same_unsigned("version", a->version, b->version, difference) &&
           same_signed("updated_ms", a->updated_ms, b->updated_ms, difference) &&
           same_unsigned("last_index", a->last_index, b->last_index, difference);
}

/* What a stock level remembers for later commands. A stored reply has none of it. */
static bool stock_memory_equal(const struct stock_record *a, const struct stock_record *b,
                               struct error *difference)
{
#define SAME(member) same_signed(#member, a->member, b->member, difference)
    bool same = SAME(quota_count) && SAME(observed.net_of) && SAME(observed.import) &&
                SAME(observed.orders_until_ms) && SAME(observed.stale_ms) &&
                SAME(observed.skipped_ms) && SAME(observed.assumed_ms) &&
                SAME(observed.restorable_marks) && SAME(observed.shortfall_offset_ms) &&
                SAME(observed.lots_ms) && SAME(observed.lots_booked_ms) &&
                SAME(observed.lots_counted_ms) && SAME(observed.lossy_lot_observations) &&
                SAME(observed.unnamed_units) && SAME(observed.omitted_units) &&
                SAME(observed.last_count_ms) && SAME(observed.overlap_units) &&
                SAME(observed.min_shelf_life_ms) && SAME(allowance.observed) &&
                SAME(allowance.used) && SAME(allowance.unexplained) &&
                SAME(allowance.unexplained_ms) && SAME(allowance.unexplained_since_ms);
    for (int i = 0; same && i < MARKS; i++) {
        same = SAME(observed.marks[i].hidden) && SAME(observed.marks[i].assumed) &&
               SAME(observed.marks[i].stated_ms);
    }
    return same;
#undef SAME
}

static bool departure_equal(const struct departure *a, const struct departure *b,
                            struct error *difference)
{
    return same_signed("first departure", a->first_ms, b->first_ms, difference) &&
           same_signed("last departure", a->last_ms, b->last_ms, difference) &&
           same_signed("unmatched", a->unmatched, b->unmatched, difference) &&
           same_signed("owed", a->owed, b->owed, difference) &&
           same_signed("owed since", a->owed_ms, b->owed_ms, difference) &&
           same_signed("owed by the last shipment", a->owed_last, b->owed_last, difference) &&
           same_signed("marked", a->marked, b->marked, difference);
}

static bool order_line_equal(const struct order_line *a, const struct order_line *b,
                             struct error *difference)
{
    return same_bytes("sku", a->sku, b->sku, difference) &&
           same_unsigned("warehouse", a->warehouse, b->warehouse, difference) &&
           same_signed("reserved", a->reserved, b->reserved, difference) &&
           same_signed("deducted", a->deducted, b->deducted, difference) &&
           same_signed("released", a->released, b->released, difference) &&
           same_signed("expired", a->expired, b->expired, difference) &&
           same_signed("returned", a->returned, b->returned, difference) &&
           same_signed("released_last", a->released_last, b->released_last, difference) &&
           same_signed("backordered", a->backordered, b->backordered, difference) &&
           departure_equal(&a->departure, &b->departure, difference) &&
           lots_equal(a->lots, b->lots, difference) &&
           same_signed("units in a quota", a->draw.units, b->draw.units, difference) &&
           same_signed("quota's index", a->draw.quota.index, b->draw.quota.index, difference) &&
           same_signed("quota's sub", a->draw.quota.sub, b->draw.quota.sub, difference) &&
           (a->backordered == 0 ||
            (same_unsigned("waits_index", a->waits_index, b->waits_index, difference) &&
             same_unsigned("waits_sub", a->waits_sub, b->waits_sub, difference)));
}

bool model_order_record_equal(const struct order_record *a, const struct order_record *b,
                              struct error *difference)
{
    if (!same_signed("state", a->state, b->state, difference) ||
        !same_signed("tombstone", a->tombstone, b->tombstone, difference) ||
        !same_signed("created_ms", a->created_ms, b->created_ms, difference) ||
        !same_signed("expires_hold_ms", a->expires_hold_ms, b->expires_hold_ms, difference) ||
        !same_signed("expires_ms", a->expires_ms, b->expires_ms, difference) ||
        !same_signed("closed_ms", a->closed_ms, b->closed_ms, difference) ||
        !same_signed("purge_ms", a->purge_ms, b->purge_ms, difference) ||
        !same_signed("confirmed_ms", a->confirmed_ms, b->confirmed_ms, difference) ||
        !same_signed("released_ms", a->released_ms, b->released_ms, difference) ||
        !same_bytes("channel", a->terms.channel, b->terms.channel, difference) ||
        !same_bytes("purchase limits", a->terms.limits, b->terms.limits, difference) ||
        !same_bytes("replaced_by", a->replaced_by, b->replaced_by, difference) ||
        !same_bytes("actor", a->actor, b->actor, difference) ||
        !same_bytes("reason", a->reason, b->reason, difference) ||
        !same_unsigned("line_count", a->line_count, b->line_count, difference)) {
        return false;
    }
    for (uint32_t i = 0; i < a->line_count; i++) {
        if (!order_line_equal(&a->lines[i], &b->lines[i], difference)) {
            return error_wrap(difference, "line %" PRIu32, i);
        }
    }
    return true;
}

static bool terms_equal(const struct net_terms *a, const struct net_terms *b,
                        struct error *difference)
{
    return same_signed("net_of", a->net_of, b->net_of, difference) &&
           same_signed("orders_until_ms", a->orders_until_ms, b->orders_until_ms, difference) &&
           same_signed("stated_ms", a->stated_ms[DAMAGED], b->stated_ms[DAMAGED], difference) &&
           same_signed("stated_ms", a->stated_ms[INSPECTION], b->stated_ms[INSPECTION],
                       difference) &&
           same_signed("assumed_units", a->assumed_units, b->assumed_units, difference) &&
           same_signed("assumed_ms", a->assumed_ms, b->assumed_ms, difference) &&
           same_signed("guesses", a->guesses, b->guesses, difference);
}

static bool history_row_equal(const struct history_record *a, const struct history_record *b,
                              struct error *difference)
{
    return same_unsigned("index", a->index, b->index, difference) &&
           same_unsigned("sub", a->sub, b->sub, difference) &&
           same_signed("op", a->op, b->op, difference) &&
           same_signed("on_hand_before", a->on_hand_before, b->on_hand_before, difference) &&
           same_signed("on_hand_after", a->on_hand_after, b->on_hand_after, difference) &&
           same_signed("reserved_before", a->reserved_before, b->reserved_before, difference) &&
           same_signed("reserved_after", a->reserved_after, b->reserved_after, difference) &&
           same_signed("backordered_before", a->backordered_before, b->backordered_before,
                       difference) &&
           same_signed("backordered_after", a->backordered_after, b->backordered_after,
                       difference) &&
           same_signed("confirmed_before", a->confirmed_before, b->confirmed_before, difference) &&
           same_signed("confirmed_after", a->confirmed_after, b->confirmed_after, difference) &&
           same_signed("damaged_before", a->damaged_before, b->damaged_before, difference) &&
           same_signed("damaged_after", a->damaged_after, b->damaged_after, difference) &&
           same_signed("inspection_before", a->inspection_before, b->inspection_before,
                       difference) &&
           same_signed("inspection_after", a->inspection_after, b->inspection_after, difference) &&
           same_signed("time_ms", a->time_ms, b->time_ms, difference) &&
           same_signed("occurred_ms", a->occurred_ms, b->occurred_ms, difference) &&
           same_signed("confirmed_ms", a->confirmed_ms, b->confirmed_ms, difference) &&
           same_signed("had_only_quota_units", a->had_only_quota_units, b->had_only_quota_units,
                       difference) &&
           same_signed("origin", a->origin, b->origin, difference) &&
           same_signed("is_stored", a->details.is_stored, b->details.is_stored, difference) &&
           same_signed("shortfall_before", a->details.shortfall_before, b->details.shortfall_before,
                       difference) &&
           same_signed("shortfall_after", a->details.shortfall_after, b->details.shortfall_after,
                       difference) &&
           same_signed("previous_basis_ms", a->details.previous_basis_ms,
                       b->details.previous_basis_ms, difference) &&
           same_signed("last_count_ms", a->details.last_count_ms, b->details.last_count_ms,
                       difference) &&
           same_signed("basis_ms", a->details.basis_ms, b->details.basis_ms, difference) &&
           terms_equal(&a->details.basis_terms, &b->details.basis_terms, difference) &&
           terms_equal(&a->details.terms, &b->details.terms, difference) &&
           same_signed("revision", a->details.revision, b->details.revision, difference) &&
           same_signed("withdrawn_ms", a->details.withdrawn_ms, b->details.withdrawn_ms,
                       difference) &&
           same_signed("report_ms", a->report_ms, b->report_ms, difference) &&
           same_signed("forced", a->forced, b->forced, difference) &&
           lots_equal(a->lots, b->lots, difference) &&
           same_signed("blocked_before", a->blocked_before, b->blocked_before, difference) &&
           same_signed("blocked_after", a->blocked_after, b->blocked_after, difference) &&
           same_signed("short_dated_before", a->short_dated_before, b->short_dated_before,
                       difference) &&
           same_signed("short_dated_after", a->short_dated_after, b->short_dated_after,
                       difference) &&
           same_bytes("metadata", a->metadata, b->metadata, difference) &&
           same_bytes("channel", a->channel, b->channel, difference) &&
           same_bytes("import_id", a->import_id, b->import_id, difference) &&
           same_bytes("order_id", a->order_id, b->order_id, difference) &&
           same_bytes("request_id", a->request_id, b->request_id, difference) &&
           same_bytes("actor", a->actor, b->actor, difference) &&
           same_bytes("reason", a->reason, b->reason, difference) &&
           same_bytes("remark", a->remark, b->remark, difference) &&
           same_bytes("trace_id", a->trace_id, b->trace_id, difference) &&
           same_bytes("approved_by", a->approved_by, b->approved_by, difference) &&
           same_bytes("asked_by", a->asked_by, b->asked_by, difference) &&
           same_signed("low_stock_threshold", a->low_stock_threshold, b->low_stock_threshold,
                       difference) &&
           same_signed("safety_stock", a->safety_stock, b->safety_stock, difference) &&
           same_signed("has_available", a->has_available, b->has_available, difference) &&
           same_signed("available_before", a->available_before, b->available_before, difference) &&
           same_signed("available_after", a->available_after, b->available_after, difference) &&
           same_signed("retired", a->retired, b->retired, difference) &&
           same_signed("warehouse_disabled", a->warehouse_disabled, b->warehouse_disabled,
                       difference) &&
           same_signed("crossed_zero", a->crossed_zero, b->crossed_zero, difference) &&
           same_signed("low_stock_threshold_before", a->low_stock_threshold_before,
                       b->low_stock_threshold_before, difference) &&
           same_signed("safety_stock_before", a->safety_stock_before, b->safety_stock_before,
                       difference) &&
           same_signed("backorder_limit_before", a->backorder_limit_before,
                       b->backorder_limit_before, difference) &&
           same_signed("backorder_limit", a->backorder_limit, b->backorder_limit, difference) &&
           same_signed("requested", a->requested, b->requested, difference) &&
           same_signed("available", a->available, b->available, difference);
}

/* ---- results ---- */

static bool failed_lines_equal(const struct ledger_failed_line *a, uint32_t a_count,
                               const struct ledger_failed_line *b, uint32_t b_count,
                               struct error *difference)
{
    if (!same_unsigned("failed_line_count", a_count, b_count, difference)) {
        return false;
    }
    for (uint32_t i = 0; i < a_count; i++) {
        if (!same_bytes("sku", a[i].sku, b[i].sku, difference) ||
            !same_unsigned("warehouse", a[i].warehouse, b[i].warehouse, difference) ||
            !same_signed("requested", a[i].requested, b[i].requested, difference) ||
            !same_signed("available", a[i].available, b[i].available, difference) ||
            !same_verdict("reason", a[i].reason, b[i].reason, difference)) {
            return error_wrap(difference, "failed line %" PRIu32, i);
        }
    }
    return true;
}

/* Those that are placed, or backordered. */
static bool order_lines_equal(const char *what, const struct ledger_line *a, uint32_t a_count,
                              const struct ledger_line *b, uint32_t b_count,
                              struct error *difference)
{
    if (!same_unsigned("count", a_count, b_count, difference)) {
        return error_wrap(difference, "%s lines", what);
    }
    for (uint32_t i = 0; i < a_count; i++) {
        if (!same_bytes("sku", a[i].sku, b[i].sku, difference) ||
            !same_unsigned("warehouse", a[i].warehouse, b[i].warehouse, difference) ||
            !same_signed("quantity", a[i].quantity, b[i].quantity, difference)) {
            return error_wrap(difference, "%s line %" PRIu32, what, i);
        }
    }
    return true;
}

bool model_result_equal(const struct ledger_result *a, const struct ledger_result *b,
                        struct error *difference)
{
    if (!same_verdict("verdict", a->verdict, b->verdict, difference) ||
        !same_signed("replayed", a->replayed, b->replayed, difference) ||
        !same_unsigned("log_index", a->log_index, b->log_index, difference) ||
        !same_unsigned("log_position", a->log_position, b->log_position, difference) ||
        !same_signed("order_state", a->order_state, b->order_state, difference) ||
        !same_signed("existed", a->existed, b->existed, difference) ||
        !same_signed("expires_at_ms", a->expires_at_ms, b->expires_at_ms, difference) ||
        !failed_lines_equal(a->failed_lines, a->failed_line_count, b->failed_lines,
                            b->failed_line_count, difference) ||
        !order_lines_equal("placed", a->placed_lines, a->placed_line_count, b->placed_lines,
                           b->placed_line_count, difference) ||
        !order_lines_equal("backordered", a->backordered_lines, a->backordered_line_count,
                           b->backordered_lines, b->backordered_line_count, difference) ||
        !same_signed("has_count", a->has_count, b->has_count, difference) ||
        !same_unsigned("count's lines", a->count.lines, b->count.lines, difference) ||
        !same_unsigned("counted", a->count.counted, b->count.counted, difference) ||
        !same_unsigned("posted", a->count.posted, b->count.posted, difference) ||
        !same_unsigned("adjustment", a->adjustment, b->adjustment, difference) ||
        !same_signed("correction", a->correction, b->correction, difference) ||
        !same_signed("removed_marks", a->removed_marks, b->removed_marks, difference) ||
        !same_signed("revived", a->revived, b->revived, difference) ||
        !lots_equal(a->lots, b->lots, difference) ||
        !same_bytes("ended_limits", a->ended_limits, b->ended_limits, difference) ||
        !same_signed("has_undo", a->has_undo, b->has_undo, difference) ||
        !same_unsigned("restored", a->undo.restored, b->undo.restored, difference) ||
        !same_unsigned("skipped", a->undo.skipped, b->undo.skipped, difference) ||
        !same_signed("done", a->undo.done, b->undo.done, difference) ||
        !same_signed("has_stock", a->has_stock, b->has_stock, difference)) {
        return false;
    }
    return !a->has_stock ||
           (same_bytes("stock_sku", a->stock_sku, b->stock_sku, difference) &&
            same_unsigned("stock_warehouse", a->stock_warehouse, b->stock_warehouse, difference) &&
            (model_stock_record_equal(&a->stock, &b->stock, difference) ||
             error_wrap(difference, "stock")));
}

/* ---- the ledger's records ---- */

static bool wrap_stock(struct error *error, const char *what, struct bytes sku, uint32_t warehouse)
{
    return error_wrap(error, "%s %.*s@%" PRIu32, what, (int)sku.len, (const char *)sku.data,
                      warehouse);
}

static bool is_disabled(const struct model *model, uint32_t number)
{
    const struct warehouse *warehouse = stocks_warehouse(model, number);
    return warehouse != NULL && !warehouse->record.enabled;
}

bool model_compare_stock(const struct model *model, struct ledger *ledger, struct bytes sku,
                         uint32_t warehouse, struct error *error)
{
    const struct stock *stock = state_stock(model, sku, ledger_warehouse(warehouse));
    struct stock_record record;
    bool found;
    if (!ledger_get_stock(ledger, sku, warehouse, &record, &found, error)) {
        return false;
    }
    bool same = same_signed("found", stock != NULL, found, error) &&
                (!found || (model_stock_record_equal(state_stock_now(stock), &record, error) &&
                            stock_memory_equal(state_stock_now(stock), &record, error) &&
                            same_signed("disabled", is_disabled(model, ledger_warehouse(warehouse)),
                                        record.disabled, error)));
    return same || wrap_stock(error, "stock", sku, ledger_warehouse(warehouse));
}

struct history_walk {
    const struct stock *stock; /* NULL: the model has none */
    uint32_t next;
    struct error *error;
    bool same;
};

/* Those that have no row, or none any more. */
static void pass_silent_changes(struct history_walk *walk)
{
    while (walk->stock != NULL && walk->next < walk->stock->changes.count &&
           (walk->stock->changes.items[walk->next].row.op == 0 ||
            walk->stock->changes.items[walk->next].is_gone)) {
        walk->next++;
    }
}

static bool walk_history(void *context, const struct history_record *row, struct bytes cursor)
{
    struct history_walk *walk = context;
    (void)cursor;
    pass_silent_changes(walk);
    if (walk->stock == NULL || walk->next == walk->stock->changes.count) {
        walk->same =
            error_set(walk->error, "a row that is not expected: index %" PRIu64 ", sub %" PRIu32,
                      row->index, row->sub);
    } else if (!history_row_equal(&walk->stock->changes.items[walk->next].row, row, walk->error)) {
        walk->same = error_wrap(walk->error, "row %" PRIu32, walk->next);
    }
    walk->next++;
    return walk->same;
}

bool model_compare_history(const struct model *model, struct ledger *ledger, struct bytes sku,
                           uint32_t warehouse, struct error *error)
{
    warehouse = ledger_warehouse(warehouse);
    struct history_walk walk = {state_stock(model, sku, warehouse), 0, error, true};
    if (!level_history_list(ledger, sku, warehouse, bytes_of(NULL, 0), walk_history, &walk,
                            error)) {
        return false;
    }
    uint32_t rows = walk.stock != NULL ? walk.stock->changes.count : 0;
    pass_silent_changes(&walk);
    return (walk.same && same_unsigned("rows", rows, walk.next, error)) ||
           wrap_stock(error, "history", sku, warehouse);
}

bool model_compare_order(const struct model *model, struct ledger *ledger, struct bytes order_id,
                         struct error *error)
{
    struct order_record expected;
    struct order_record record;
    bool exists = model_order_at(model, order_id, model->last_index, &expected);
    bool found;
    if (!ledger_get_order(ledger, order_id, &record, &found, error)) {
        return false;
    }
    return (same_signed("found", exists, found, error) &&
            (!found || model_order_record_equal(&expected, &record, error))) ||
           error_wrap(error, "order %.*s", (int)order_id.len, (const char *)order_id.data);
}

static bool compare_time(const struct model *model, struct ledger *ledger, struct error *error)
{
    return same_signed("ledger time", model->time_ms, ledger_time_ms(ledger), error) &&
           same_signed("credits", model->credits_ms, ledger_credits_ms(ledger), error);
}

bool model_compare_clock(const struct model *model, struct ledger *ledger, struct error *error)
{
    int64_t due_ms = model_next_due_ms(model);
    int64_t ledger_due_ms = ledger_next_due_ms(ledger);
    if (!compare_time(model, ledger, error)) {
        return false;
    }
    if (ledger_due_ms > due_ms) {
        return error_set(error, "next due: %" PRId64 " or earlier is expected, not %" PRId64,
                         due_ms, ledger_due_ms);
    }
    if (!same_unsigned("ledger version", model_version(model), ledger_version(ledger), error)) {
        return false;
    }
    for (uint32_t i = 0; i < model->nodes.count; i++) {
        uint64_t incarnation = 0;
        bool found;
        if (!ledger_node_incarnation(ledger, model->nodes.items[i].id, &incarnation, &found,
                                     error) ||
            !same_signed("node found", true, found, error) ||
            !same_unsigned("incarnation", model->nodes.items[i].incarnation, incarnation, error)) {
            return error_wrap(error, "node %" PRIu64, model->nodes.items[i].id);
        }
    }
    return true;
}

static bool compare_warehouses(const struct model *model, struct ledger *ledger,
                               struct error *error)
{
    for (uint32_t i = 0; i < model->warehouses.count; i++) {
        const struct warehouse *warehouse = &model->warehouses.items[i];
        const struct warehouse_record *a = &warehouse->record;
        struct warehouse_record b;
        bool found;
        if (!ledger_get_warehouse(ledger, warehouse->number, &b, &found, error)) {
            return false;
        }
        if (!same_signed("found", true, found, error) ||
            !same_signed("enabled", a->enabled, b.enabled, error) ||
            !same_signed("created_ms", a->created_ms, b.created_ms, error) ||
            !same_signed("updated_ms", a->updated_ms, b.updated_ms, error) ||
            !same_unsigned("last_index", a->last_index, b.last_index, error) ||
            !same_bytes("name", a->name, b.name, error) ||
            !same_bytes("address", a->address, b.address, error) ||
            !same_bytes("contact", a->contact, b.contact, error) ||
            !same_bytes("position", a->position, b.position, error) ||
            !same_bytes("kind", a->kind, b.kind, error)) {
            return error_wrap(error, "warehouse %" PRIu32, warehouse->number);
        }
    }
    return true;
}

static bool compare_settings(const struct model *model, struct ledger *ledger, struct error *error)
{
    struct settings_record now;
    struct ledger_settings expected = model->settings;
    if (!ledger_get_settings(ledger, &now, error)) {
        return false;
    }
    for (unsigned i = 0; i < LEDGER_SETTING_COUNT; i++) {
        if (!same_signed(ledger_setting_table[i].name, *ledger_setting_value(&expected, i),
                         *ledger_setting_value(&now.settings, i), error)) {
            return false;
        }
    }
    return true;
}

static bool compare_shipment(const struct shipment *shipment, struct ledger *ledger,
                             struct error *error)
{
    const struct transfer_record *a = &shipment->record;
    struct transfer_record b;
    bool found;
    uint32_t at = 0;
    if (!ledger_get_transfer(ledger, shipment->id, a->closed_ms != 0, &b, &found, error) ||
        !same_signed("found", true, found, error) ||
        !same_unsigned("to_warehouse", a->to_warehouse, b.to_warehouse, error) ||
        !same_signed("from_outside", a->from_outside, b.from_outside, error) ||
        !same_signed("created_ms", a->created_ms, b.created_ms, error) ||
        !same_signed("closed_ms", a->closed_ms, b.closed_ms, error) ||
        !same_signed("expected_ms", a->expected_ms, b.expected_ms, error) ||
        !same_signed("condition", a->condition, b.condition, error) ||
        !same_bytes("earlier_deliveries", a->earlier_deliveries, b.earlier_deliveries, error) ||
        !same_bytes("actor", a->actor, b.actor, error) ||
        !same_bytes("reason", a->reason, b.reason, error)) {
        return false;
    }
    for (uint32_t i = 0; i < shipment->lines.count; i++) {
        const struct transfer_line *line = &shipment->lines.items[i];
        if (at == b.line_count || !same_bytes("sku", line->sku, b.lines[at].sku, error) ||
            !same_unsigned("warehouse", line->warehouse, b.lines[at].warehouse, error) ||
            !same_signed("shipped", line->shipped, b.lines[at].shipped, error) ||
            !same_signed("received", line->received, b.lines[at].received, error) ||
            !departure_equal(&line->departure, &b.lines[at].departure, error) ||
            !lots_equal(line->lots, b.lines[at].lots, error) ||
            !same_signed("lost", line->lost, b.lines[at].lost, error) ||
            !same_signed("quantity", line->quantity, b.lines[at].quantity, error)) {
            return error_wrap(error, "line %" PRIu32, at);
        }
        at++;
    }
    return same_unsigned("line_count", at, b.line_count, error);
}

static bool compare_shipments(const struct model *model, struct ledger *ledger, struct error *error)
{
    for (uint32_t i = 0; i < model->shipments.count; i++) {
        const struct shipment *shipment = &model->shipments.items[i];
        if (!compare_shipment(shipment, ledger, error)) {
            return error_wrap(error, "transfer %.*s", (int)shipment->id.len,
                              (const char *)shipment->id.data);
        }
    }
    return true;
}

bool model_compare_check(const struct model *model, struct ledger *ledger,
                         const struct ledger_line *lines, uint32_t line_count, struct bytes channel,
                         struct error *error)
{
    struct model buyer = *model; /* a shallow copy, which is only read */
    struct ledger_result result;
    struct wants wants = {0};
    bool may_wait = line_count % 2 == 0; /* now as the one kind of Reserve, now as the other */
    const struct ledger_command reserve = {
        .lines = lines, .line_count = line_count, .allow_backorder = may_wait, .channel = channel};
    buyer.terms.channel = channel;
    bool same = ledger_check_stock(ledger, &reserve, &result, error);
    const struct ledger_failed_line *failed = result.failed_lines;
    uint32_t failed_count = result.failed_line_count;
    uint32_t next = 0;
    wants_take(&wants, lines, line_count);
    wants_sort_by_appearance(&wants);
    for (uint32_t i = 0; same && i < wants.count; i++) {
        const struct want *want = &wants.items[i];
        int64_t available;
        int64_t lacking;
        const struct part none = {0};
        enum ledger_verdict reason = may_wait
                                         ? waiting_judge(&buyer, want, none, &available, &lacking)
                                         : stocks_judge_hold(&buyer, want, none, &available);
        if (reason == LEDGER_OK) {
            continue;
        }
        struct ledger_failed_line expected = {want->sku, want->warehouse, want->quantity, available,
                                              reason};
        same = failed_lines_equal(&expected, 1, &failed[next], next < failed_count, error);
        next++;
    }
    same = same && same_unsigned("failed lines", next, failed_count, error);
    wants_free(&wants);
    return same || error_wrap(error, "check of %" PRIu32 " lines", line_count);
}

bool model_compare_touched(const struct model *model, struct ledger *ledger, struct error *error)
{
    for (uint32_t i = 0; i < model->touched_stocks.count; i++) {
        const struct stock *stock = &model->stocks.items[model->touched_stocks.items[i]];
        if (!model_compare_stock(model, ledger, stock->sku, stock->warehouse, error)) {
            return false;
        }
    }
    for (uint32_t i = 0; i < model->touched_orders.count; i++) {
        const struct order *order = &model->orders.items[model->touched_orders.items[i]];
        if (!model_compare_order(model, ledger, order->id, error)) {
            return false;
        }
    }
    return compare_time(model, ledger, error);
}

struct stock_walk {
    const struct model *model;
    const struct stock *last;
    uint64_t count;
    struct error *error;
    bool same;
};

static bool walk_stock(void *context, struct bytes sku, uint32_t warehouse,
                       const struct stock_record *record, struct bytes cursor)
{
    struct stock_walk *walk = context;
    const struct stock *stock = state_stock(walk->model, sku, warehouse);
    (void)cursor;
    walk->count++;
    if (walk->last != NULL &&
        state_compare_keys(walk->last->sku, walk->last->warehouse, sku, warehouse) >= 0) {
        error_set(walk->error, "listed behind one that sorts above it");
        walk->same = wrap_stock(walk->error, "stock", sku, warehouse);
    } else if (stock == NULL) {
        error_set(walk->error, "the ledger has it, the model does not");
        walk->same = wrap_stock(walk->error, "stock", sku, warehouse);
    } else if (!model_stock_record_equal(state_stock_now(stock), record, walk->error) ||
               !stock_memory_equal(state_stock_now(stock), record, walk->error) ||
               !same_signed("disabled", is_disabled(walk->model, warehouse), record->disabled,
                            walk->error)) {
        walk->same = wrap_stock(walk->error, "stock", sku, warehouse);
    }
    walk->last = stock;
    return walk->same;
}

bool model_compare_all(const struct model *model, struct ledger *ledger, struct error *error)
{
    struct stock_walk walk = {.model = model, .error = error, .same = true};
    if (!ledger_list_stock(ledger, bytes_of(NULL, 0), bytes_of(NULL, 0), walk_stock, &walk,
                           error) ||
        !walk.same || !same_unsigned("stocks", model->stocks.count, walk.count, error)) {
        return false;
    }
    for (uint32_t i = 0; i < model->stocks.count; i++) {
        const struct stock *stock = &model->stocks.items[i];
        if (!model_compare_history(model, ledger, stock->sku, stock->warehouse, error)) {
            return false;
        }
    }
    for (uint32_t i = 0; i < model->orders.count; i++) {
        if (!model_compare_order(model, ledger, model->orders.items[i].id, error)) {
            return false;
        }
    }
    return model_compare_changes(model, ledger, error) &&
           model_compare_sums(model, ledger, error) && model_compare_past(model, ledger, error) &&
           compare_settings(model, ledger, error) && compare_warehouses(model, ledger, error) &&
           compare_shipments(model, ledger, error) && compare_counts(model, ledger, error) &&
           adjustments_compare(model, ledger, error) && compare_users(model, ledger, error) &&
           compare_items(model, ledger, error) && compare_allocation(model, ledger, error) &&
           model_compare_clock(model, ledger, error);
}
