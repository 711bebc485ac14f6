/*
 * state.c - the arrays of the model and how things in them are found.
 *
 * Nothing here knows a rule. What is written down is checked where it is cheap: a stock that falls
 * below zero here is a mistake of the model's own, and stops it.
 */
#include "state.h"

#include <assert.h>
#include <stdlib.h>

#include "base/hash.h"
#include "lots.h"

void *array_room(void *items, uint32_t *capacity, uint32_t count, size_t size)
{
    assert(count < NONE);
    if (count == *capacity) {
        *capacity = *capacity == 0 ? 4 : *capacity * 2;
        items = memory_realloc(items, *capacity * size);
    }
    memset((uint8_t *)items + count * size, 0, size);
    return items;
}

/* ---- names ---- */

/* Where the text stands in the table, or the empty place where it would. */
static uint32_t table_place(const struct model *model, struct bytes text)
{
    uint32_t mask = model->name_table_size - 1;
    uint32_t place = (uint32_t)hash128_of(text).low & mask;
    while (model->name_table[place] != 0 &&
           !bytes_equal(model->names.items[model->name_table[place] - 1].text, text)) {
        place = (place + 1) & mask;
    }
    return place;
}

/* At most half full, so that a free place is always near. */
static void table_grow(struct model *model)
{
    model->name_table_size = model->name_table_size == 0 ? 64 : model->name_table_size * 2;
    free(model->name_table);
    model->name_table = memory_zalloc(model->name_table_size * sizeof *model->name_table);
    for (uint32_t i = 0; i < model->names.count; i++) {
        model->name_table[table_place(model, model->names.items[i].text)] = i + 1;
    }
}

static struct name *find_name(const struct model *model, struct bytes text)
{
    uint32_t position = model->name_table[table_place(model, text)];
    return position != 0 ? &model->names.items[position - 1] : NULL;
}

static struct name *make_name(struct model *model, struct bytes text)
{
    struct name *name = find_name(model, text);
    if (name == NULL) {
        if ((model->names.count + 1) * 2 > model->name_table_size) {
            table_grow(model);
        }
        name = array_add(&model->names);
        *name =
            (struct name){bytes_of(memory_copy(text.data, text.len), text.len), NONE, NONE, NONE};
        model->name_table[table_place(model, name->text)] = model->names.count;
    }
    return name;
}

struct bytes state_text(struct model *model, struct bytes text)
{
    return make_name(model, text)->text;
}

int state_compare_keys(struct bytes sku_a, uint32_t warehouse_a, struct bytes sku_b,
                       uint32_t warehouse_b)
{
    int order = bytes_compare(sku_a, sku_b);
    return order != 0 ? order : (warehouse_a > warehouse_b) - (warehouse_a < warehouse_b);
}

/* ---- the whole ---- */

struct model *model_new(void)
{
    struct model *model = memory_zalloc(sizeof *model);
    model->settings = ledger_settings_default();
    model->entry_lines = LIMIT_ENTRY_LINES;
    model->no_expiry_before_hold_ms = INT64_MAX;
    model->no_trimming_before_ms = INT64_MAX;
    table_grow(model);
    *array_add(&model->eras) = (struct era){.version = 1};
    return model;
}

static void free_request(struct request *request)
{
    requests_free(request->asked);
    free(request->failed_lines);
}

void model_free(struct model *model)
{
    if (model == NULL) {
        return;
    }
    for (uint32_t i = 0; i < model->names.count; i++) {
        free((void *)model->names.items[i].text.data);
    }
    for (uint32_t i = 0; i < model->stocks.count; i++) {
        free(model->stocks.items[i].changes.items);
    }
    for (uint32_t i = 0; i < model->orders.count; i++) {
        struct order *order = &model->orders.items[i];
        for (uint32_t k = 0; k < order->versions.count; k++) {
            free(order->versions.items[k].lines);
        }
        free(order->versions.items);
    }
    for (uint32_t i = 0; i < model->requests.count; i++) {
        free_request(&model->requests.items[i]);
    }
    for (uint32_t i = 0; i < model->firsts.count; i++) {
        requests_free(model->firsts.items[i]);
    }
    free(model->firsts.items);
    free(model->eras.items);
    free(model->names.items);
    free(model->name_table);
    free(model->stocks.items);
    free(model->orders.items);
    free(model->requests.items);
    free(model->nodes.items);
    free(model->warehouses.items);
    free(model->switches.items);
    free(model->adjustments.items);
    free(model->imports.items);
    free(model->imported.items);
    free(model->cutoffs.items);
    free(model->quotas.items);
    free(model->counters.items);
    free(model->pools.items);
    free(model->lots.items);
    free(model->stocked_lots.items);
    free(model->lot_tasks.items);
    free(model->served_lines.items);
    free(model->used_counters.items);
    shipments_free(model);
    counts_forget(&model->countings);
    free(model->touched_stocks.items);
    free(model->touched_orders.items);
    wants_free(&model->wants);
    free(model->failed.items);
    free(model->placed.items);
    free(model->promises.items);
    free(model->backordered.items);
    free(model->deeds.items);
    free(model->eras_of_requests.items);
    free(model->jumps.items);
    free(model->rewinds.items);
    free(model->items.items);
    free(model->users.items);
    free(model->ordered.items);
    free(model->pages.items);
    free(model);
}

/* ---- stocks ---- */

struct stock *state_stock(const struct model *model, struct bytes sku, uint32_t warehouse)
{
    const struct name *name = find_name(model, sku);
    uint32_t position = name != NULL ? name->first_stock : NONE;
    while (position != NONE && model->stocks.items[position].warehouse != warehouse) {
        position = model->stocks.items[position].next_of_sku;
    }
    return position != NONE ? &model->stocks.items[position] : NULL;
}

const struct stock_record *state_stock_now(const struct stock *stock)
{
    return &stock->changes.items[stock->changes.count - 1].after;
}

bool state_is_retired_everywhere(struct model *model, struct bytes sku)
{
    const struct name *name = find_name(model, sku);
    uint32_t first = name != nullptr ? name->first_stock : NONE;
    uint64_t first_active = UINT64_MAX;
    for (uint32_t at = first; at != NONE; at = model->stocks.items[at].next_of_sku) {
        const struct stock *stock = &model->stocks.items[at];
        if (!state_stock_now(stock)->retired && stock->warehouse < first_active) {
            first_active = stock->warehouse;
        }
    }
    for (uint32_t at = first; at != NONE; at = model->stocks.items[at].next_of_sku) {
        model->worked_lines += model->stocks.items[at].warehouse <= first_active;
    }
    return first != NONE && first_active == UINT64_MAX;
}

struct stock_record state_record(const struct model *model, struct bytes sku, uint32_t warehouse)
{
    const struct stock *stock = state_stock(model, sku, warehouse);
    return stock != NULL ? *state_stock_now(stock) : (struct stock_record){0};
}

static struct stock *make_stock(struct model *model, struct bytes sku, uint32_t warehouse)
{
    struct stock *stock = state_stock(model, sku, warehouse);
    if (stock == NULL) {
        struct name *name = make_name(model, sku);
        stock = array_add(&model->stocks);
        stock->sku = name->text;
        stock->warehouse = warehouse;
        stock->next_of_sku = name->first_stock;
        name->first_stock = model->stocks.count - 1;
    }
    return stock;
}

static void touch_stock(struct model *model, struct stock *stock)
{
    if (stock->touched_index != model->last_index) {
        stock->touched_index = model->last_index;
        *array_add(&model->touched_stocks) = (uint32_t)(stock - model->stocks.items);
    }
}

/* What somebody has done to a stock, as a row after its last one. */
static struct history_record make_row(struct model *model, enum history_op op,
                                      const struct stock_record *now, struct bytes order_id,
                                      const struct ledger_command *command)
{
    static const struct ledger_command nobody;
    const struct ledger_command *who = command != NULL ? command : &nobody;
    return (struct history_record){
        .index = model->last_index,
        .sub = model->sub++,
        .op = op,
        .on_hand_before = now->on_hand,
        .on_hand_after = now->on_hand,
        .reserved_before = now->reserved,
        .reserved_after = now->reserved,
        .backordered_before = now->backordered,
        .backordered_after = now->backordered,
        .confirmed_before = now->confirmed,
        .confirmed_after = now->confirmed,
        .damaged_before = now->damaged,
        .damaged_after = now->damaged,
        .inspection_before = now->inspection,
        .inspection_after = now->inspection,
        .blocked_before = now->blocked,
        .blocked_after = now->blocked,
        .short_dated_before = now->short_dated,
        .short_dated_after = now->short_dated,
        .time_ms = model->time_ms,
        .order_id = state_text(model, order_id),
        /* an order's lines are told by the order, if all are meant */
        .request_id =
            form_needs_request_id(who) ? state_text(model, who->request_id) : (struct bytes){0},
        .actor = state_text(model, who->actor),
        .reason = state_text(model, who->reason),
        .remark = state_text(model, who->remark),
        .trace_id = state_text(model, who->trace_id),
        .approved_by = state_text(model, who->approved_by),
        .import_id = state_text(model, who->import_id),
        .metadata = state_text(model, who->metadata),
        .forced = who->force && model_version(model) >= 5,
        .origin = op != HISTORY_TRANSFER_IN || model_version(model) < 7 ? ORIGIN_UNKNOWN
                  : shipments_is_from_outside(model, order_id)          ? ORIGIN_OUTSIDE
                                                                        : ORIGIN_WAREHOUSE,
    };
}

static struct change *add_change(struct model *model, struct stock *stock)
{
    struct change before = stock->changes.count != 0
                               ? stock->changes.items[stock->changes.count - 1]
                               : (struct change){.told_low = false};
    struct change *change = array_add(&stock->changes);
    change->told_low = before.told_low;
    change->told_missing = before.told_missing;
    change->owes_retire_row = before.owes_retire_row;
    change->unusual = before.unusual;
    change->was_in_stock = before.was_in_stock;
    if (model->has_savepoint) {
        *array_add(&model->deeds) =
            (struct deed){DEED_CHANGE, (uint32_t)(stock - model->stocks.items), 0};
    }
    return change;
}

static int64_t for_sale(const struct stock_record *now)
{
    int64_t units = conditions_holdable(now) - now->reserved - now->safety_stock -
                    now->backordered - now->quota_remaining;
    return units < 0 || now->retired ? 0 : units;
}

/* The stock's last change has its row and its result: from version 4 on, the row says what was for
 * sale before and after it. */
static void add_availability(const struct model *model, struct stock *stock, bool more_follows)
{
    struct change *change = &stock->changes.items[stock->changes.count - 1];
    const struct change *before = stock->changes.count > 1 ? change - 1 : NULL;
    const struct warehouse *warehouse = stocks_warehouse(model, stock->warehouse);
    struct history_record *row = &change->row;
    if (!more_follows) {
        change->was_in_stock = for_sale(&change->after) > 0;
    }
    if (model_version(model) >= 4) {
        row->has_available = true;
        row->available_before = before != NULL ? for_sale(&before->after) : 0;
        row->available_after = for_sale(&change->after);
        row->retired = change->after.retired;
        row->warehouse_disabled = warehouse != NULL && !warehouse->record.enabled;
        row->crossed_zero = before != NULL && !row->warehouse_disabled &&
                            before->was_in_stock != change->was_in_stock;
    }
    if (model_version(model) >= 6 && before != NULL) {
        struct stock_record unprotected = before->after;
        unprotected.quota_remaining = 0;
        row->had_only_quota_units = row->available_before == 0 && for_sale(&unprotected) > 0;
    }
    if (model_version(model) >= 6 && history_op_is_of_order(row->op)) {
        row->channel = state_order_now(state_order(model, row->order_id))->terms.channel;
    }
}

static struct change *add_alarm(struct model *model, struct stock *stock, enum history_op op,
                                struct bytes order_id, const struct ledger_command *command)
{
    const struct stock_record now = *state_stock_now(stock);
    struct change *alarm = add_change(model, stock);
    alarm->after = now;
    alarm->row = make_row(model, op, &now, order_id, command);
    if (op == HISTORY_UNUSUAL) {
        alarm->row.requested = alarm->unusual;
        alarm->unusual = 0;
    } else if (op == HISTORY_RETIRE) {
        alarm->owes_retire_row = false;
    } else {
        alarm->row.low_stock_threshold = now.low_stock_threshold;
        alarm->row.safety_stock = now.safety_stock;
    }
    add_availability(model, stock, false);
    settings_note_row(model, stock);
    return alarm;
}

/* Low: somebody has named a threshold, and no more than that can still be sold. Who follows the
 * history hears of it once, and once when it is over. The same where units of orders are missing.
 */
void state_tell_alarm(struct model *model, struct stock *stock, struct bytes order_id,
                      const struct ledger_command *command)
{
    const struct stock_record now = *state_stock_now(stock);
    bool is_low =
        now.low_stock_threshold > 0 && for_sale(&now) <= now.low_stock_threshold && !now.retired;
    bool is_missing = conditions_sellable(&now) < now.reserved;
    struct change told = stock->changes.items[stock->changes.count - 1];
    if (told.owes_retire_row) {
        add_alarm(model, stock, HISTORY_RETIRE, (struct bytes){0}, command);
    }
    if (told.unusual != 0) {
        add_alarm(model, stock, HISTORY_UNUSUAL, order_id, command);
    }
    if (is_low != told.told_low) {
        add_alarm(model, stock, is_low ? HISTORY_LOW_STOCK : HISTORY_RECOVERED, order_id, command)
            ->told_low = is_low;
    }
    if (is_missing != told.told_missing) {
        add_alarm(model, stock, is_missing ? HISTORY_OVERCOMMITTED : HISTORY_MADE_GOOD, order_id,
                  command)
            ->told_missing = is_missing;
    }
}

static bool is_wanted(const struct model *model, struct bytes sku, uint32_t warehouse)
{
    for (uint32_t i = 0; i < model->wants.count; i++) {
        const struct want *want = &model->wants.items[i];
        if (want->warehouse == warehouse && bytes_equal(want->sku, sku)) {
            return true;
        }
    }
    return false;
}

void state_change_stock(struct model *model, struct bytes sku, uint32_t warehouse,
                        enum history_op op, int64_t on_hand_change, int64_t reserved_change,
                        struct bytes order_id, const struct ledger_command *command)
{
    struct moved by = {.on_hand = on_hand_change, .reserved = reserved_change};
    state_move(model, sku, warehouse, op, by, order_id, command);
}

void state_move(struct model *model, struct bytes sku, uint32_t warehouse, enum history_op op,
                struct moved by, struct bytes order_id, const struct ledger_command *command)
{
    if (by.reserved != 0 && confirm_is_confirmed(model, order_id)) {
        by.confirmed = by.reserved + by.stays_confirmed;
    }
    bool has_signed_stock = model_version(model) >= 5;
    if (has_signed_stock && by.confirmed_ms == 0 && (by.confirmed != 0 || by.backordered != 0)) {
        by.confirmed_ms = state_order_now(state_order(model, order_id))->confirmed_ms;
    }
    bool is_booked =
        has_signed_stock
            ? movements_book(model, &(struct booking){sku, warehouse, op, by, order_id, command})
            : observations_move_late(model, sku, warehouse, op, by, order_id, command);
    if (!is_booked) {
        state_write_row(model, sku, warehouse, op, by, order_id, command);
    }
}

/* Completes the stock's last change with its lots, whose balances are already stored. */
static void add_lots(struct model *model, struct stock *stock, struct moved by)
{
    struct change *change = &stock->changes.items[stock->changes.count - 1];
    struct history_record *row = &change->row;
    row->lots = by.lots;
    change->after.has_lots |= by.lots.len != 0 || change->after.observed.lots_ms != 0;
    if (change->after.has_lots != 0 &&
        (balance_has_units(by) || observations_corrects(row) || row->op == HISTORY_LOT ||
         row->op == HISTORY_TRANSFER_OUT)) {
        lots_settle(model, LEVEL_OF(stock));
        lots_sum(model, LEVEL_OF(stock), model->time_ms, &change->after);
        row->blocked_after = change->after.blocked;
        row->short_dated_after = change->after.short_dated;
    }
}

void state_write_row(struct model *model, struct bytes sku, uint32_t warehouse, enum history_op op,
                     struct moved by, struct bytes order_id, const struct ledger_command *command)
{
    bool begins_retired = model_version(model) >= 8 &&
                          state_stock(model, sku, warehouse) == nullptr && !command->reactivate &&
                          state_is_retired_everywhere(model, sku);
    struct stock *stock = make_stock(model, sku, warehouse);
    struct stock_record now = stock->changes.count != 0
                                  ? *state_stock_now(stock)
                                  : (struct stock_record){.created_ms = model->time_ms,
                                                          .retired = begins_retired,
                                                          .allowance = model->first_allowance};
    if (by.observed != NULL) {
        now.observed = *by.observed;
    } else if (stock->changes.count == 0 && model_version(model) >= 4) {
        now.observed.time_ms = NEVER_OBSERVED_MS;
    }
    if (by.allowance != NULL) {
        now.allowance = *by.allowance;
    }
    int64_t missing = -(conditions_unmarked(&now) + by.on_hand - by.damaged - by.inspection);
    if (missing > 0 && (op == HISTORY_SET || op == HISTORY_COUNT ||
                        op == HISTORY_CORRECTION)) { /* the marks shrink */
        int64_t damaged = missing < now.damaged + by.damaged ? missing : now.damaged + by.damaged;
        by.damaged -= damaged;
        by.inspection -= missing - damaged;
    }
    struct change *change = add_change(model, stock);
    change->owes_retire_row |= begins_retired;
    change->row = make_row(model, op, &now, order_id, command);
    change->row.occurred_ms = by.occurred_ms;
    change->row.confirmed_ms = by.confirmed_ms;
    if (model_version(model) >= 7) {
        change->row.details = by.details;
        change->row.details.last_count_ms =
            model_version(model) >= 8 && by.details.is_stored
                ? greater(by.details.last_count_ms, NEVER_OBSERVED_MS)
                : 0;
    }
    change->row.report_ms = model_version(model) >= 8 ? by.report_ms : 0;
    change->row.on_hand_after += by.on_hand;
    change->row.reserved_after += by.reserved;
    change->row.backordered_after += by.backordered;
    change->row.confirmed_after += by.confirmed;
    change->row.damaged_after += by.damaged;
    change->row.inspection_after += by.inspection;
    quotas_summarize(model, stock, &now);
    if (by.on_hand != 0 || now.version == 0) {
        now.version++;
    }
    now.on_hand += by.on_hand;
    now.reserved += by.reserved;
    now.backordered += by.backordered;
    now.confirmed += by.confirmed;
    now.damaged += by.damaged;
    now.inspection += by.inspection;
    now.updated_ms = model->time_ms;
    now.last_index = model->last_index;
    assert(now.on_hand >= 0 && now.reserved >= 0 && now.backordered >= 0); /* else: invariants.c */
    change->after = now;
    add_lots(model, stock, by);
    stock->on_hand_changes += by.on_hand;
    stock->reserved_changes += by.reserved;
    touch_stock(model, stock);
    if (model_version(model) >= 2) {
        settings_note_row(model, stock);
    }
    bool more_follows =
        by.more_follows || (model->holds_wants_next && is_wanted(model, sku, warehouse));
    unusual_judge_row(model, stock, command, more_follows);
    add_availability(model, stock, more_follows);
    if (!more_follows) {
        state_tell_alarm(model, stock, order_id, command);
    }
}

void state_note_stock(struct model *model, struct stock *stock, const struct stock_record *record)
{
    struct change *change = add_change(model, stock);
    change->row = (struct history_record){
        .index = model->last_index,
        .on_hand_before = record->on_hand,
        .on_hand_after = record->on_hand,
        .reserved_before = record->reserved,
        .reserved_after = record->reserved,
        .backordered_before = record->backordered,
        .backordered_after = record->backordered,
    };
    change->after = *record;
    change->after.updated_ms = model->time_ms;
    change->after.last_index = model->last_index;
    stock->silent_changes++;
    touch_stock(model, stock);
}

void state_note_quietly(struct model *model, struct stock *stock, const struct stock_record *record)
{
    state_note_stock(model, stock, record);
    stock->changes.items[stock->changes.count - 1].after = *record;
}

void state_edit_stock(struct model *model, struct stock *stock, const struct stock_record *record,
                      const struct ledger_command *command, bool more_follows)
{
    const struct stock_record was = *state_stock_now(stock);
    state_note_stock(model, stock, record);
    struct history_record *row = &stock->changes.items[stock->changes.count - 1].row;
    if (model_version(model) >= 4) {
        enum history_op op = record->retired ? HISTORY_RETIRE : HISTORY_REVIVE;
        *row = make_row(model, was.retired == record->retired ? HISTORY_POLICY : op, record,
                        (struct bytes){0}, command);
        stock->silent_changes--;
        settings_note_row(model, stock);
    }
    if (row->op == HISTORY_POLICY) {
        row->low_stock_threshold_before = was.low_stock_threshold;
        row->safety_stock_before = was.safety_stock;
        row->backorder_limit_before = was.backorder_limit;
        row->low_stock_threshold = record->low_stock_threshold;
        row->safety_stock = record->safety_stock;
        row->backorder_limit = record->backorder_limit;
    }
    add_availability(model, stock, more_follows);
}

void state_switch_warehouse(struct model *model, const struct ledger_command *command)
{
    const struct stock_record none = {0};
    enum history_op op = command->enabled ? HISTORY_WAREHOUSE_ENABLED : HISTORY_WAREHOUSE_DISABLED;
    if (model_version(model) >= 4) {
        struct warehouse_switch *added = array_add(&model->switches);
        added->warehouse = ledger_warehouse(command->warehouse);
        added->change =
            (struct change){.row = make_row(model, op, &none, (struct bytes){0}, command)};
        settings_note_row(model, NULL);
    }
}

/* ---- orders ---- */

struct order *state_order(const struct model *model, struct bytes order_id)
{
    const struct name *name = find_name(model, order_id);
    return name != NULL && name->order != NONE ? &model->orders.items[name->order] : NULL;
}

const struct order_record *state_order_now(const struct order *order)
{
    if (order == NULL || order->versions.count == 0) {
        return NULL;
    }
    const struct order_version *last = &order->versions.items[order->versions.count - 1];
    return last->present ? &last->record : NULL;
}

struct order_version *state_change_order(struct model *model, struct bytes order_id,
                                         uint32_t line_count)
{
    struct name *name = make_name(model, order_id);
    if (name->order == NONE) {
        name->order = model->orders.count;
        array_add(&model->orders)->id = name->text;
    }
    struct order *order = &model->orders.items[name->order];
    if (order->touched_index != model->last_index) {
        order->touched_index = model->last_index;
        *array_add(&model->touched_orders) = name->order;
    }
    const struct order_record *old = state_order_now(order);
    struct order_record record = old != NULL ? *old : (struct order_record){0};
    assert(line_count >= record.line_count);
    struct order_line *lines = memory_zalloc((line_count + 1) * sizeof *lines);
    if (record.line_count != 0) {
        memcpy(lines, record.lines, record.line_count * sizeof *lines);
    }
    struct order_version *version =
        order->versions.count != 0 ? &order->versions.items[order->versions.count - 1] : NULL;
    const struct wish *first = version != NULL && version->present ? version->first : NULL;
    if (model->has_savepoint) { /* what it was may come back */
        *array_add(&model->deeds) = (struct deed){DEED_ORDER, name->order, 0};
    }
    if (version == NULL || version->index != model->last_index || model->has_savepoint ||
        !version->present) {
        version = array_add(&order->versions);
    } else {
        free(version->lines);
    }
    record.lines = lines;
    record.line_count = line_count;
    *version = (struct order_version){model->last_index, true, record, lines, first};
    return version;
}

struct order_line *state_order_line(const struct order_record *order, struct order_line *lines,
                                    struct bytes sku, uint32_t warehouse)
{
    uint32_t from = 0;
    uint32_t to = order->line_count;
    while (from < to) {
        uint32_t middle = from + (to - from) / 2;
        int side = state_compare_keys(sku, warehouse, lines[middle].sku, lines[middle].warehouse);
        if (side == 0) {
            return &lines[middle];
        }
        if (side < 0) {
            to = middle;
        } else {
            from = middle + 1;
        }
    }
    return NULL;
}

/* ---- undoing ---- */

/* A stock that came into being with the change is gone: it is the last one. */
static void undo_change(struct model *model, struct stock *stock)
{
    const struct history_record *row = &stock->changes.items[--stock->changes.count].row;
    stock->silent_changes -= row->op == 0;
    stock->on_hand_changes -= row->on_hand_after - row->on_hand_before;
    stock->reserved_changes -= row->reserved_after - row->reserved_before;
    if (stock->changes.count == 0) {
        assert(stock == &model->stocks.items[model->stocks.count - 1]);
        find_name(model, stock->sku)->first_stock = stock->next_of_sku;
        free(stock->changes.items);
        *stock = (struct stock){0};
        model->stocks.count--;
        uint32_t kept = 0;
        for (uint32_t i = 0; i < model->touched_stocks.count; i++) {
            uint32_t position = model->touched_stocks.items[i];
            if (position < model->stocks.count) {
                model->touched_stocks.items[kept++] = position;
            }
        }
        model->touched_stocks.count = kept;
    }
}

void state_undo(struct model *model)
{
    while (model->deeds.count > 0) {
        const struct deed *deed = &model->deeds.items[--model->deeds.count];
        if (deed->kind == DEED_ORDER) {
            struct order *order = &model->orders.items[deed->position];
            free(order->versions.items[--order->versions.count].lines);
        } else if (deed->kind == DEED_REPLY) {
            model->requests.items[deed->position].reply.verdict = LEDGER_AWAITS_APPROVAL;
        } else if (deed->kind == DEED_HELD) {
            model->stocks.items[deed->position].held -= deed->held;
        } else {
            undo_change(model, &model->stocks.items[deed->position]);
        }
    }
}

/* ---- requests ---- */

struct request *state_request(const struct model *model, struct bytes request_id)
{
    const struct name *name = find_name(model, request_id);
    return name != NULL && name->request != NONE ? &model->requests.items[name->request] : NULL;
}

struct request *state_add_request(struct model *model, struct bytes request_id)
{
    struct name *name = make_name(model, request_id);
    assert(name->request == NONE);
    name->request = model->requests.count;
    struct request *request = array_add(&model->requests);
    request->id = name->text;
    return request;
}

/* The last one takes its place. */
void state_remove_request(struct model *model, uint32_t position)
{
    struct request *request = &model->requests.items[position];
    model->further_requests -= request->is_further;
    free_request(request);
    find_name(model, request->id)->request = NONE;
    model->requests.count--;
    if (position != model->requests.count) {
        *request = model->requests.items[model->requests.count];
        find_name(model, request->id)->request = position;
    }
}

/* ---- what it holds ---- */

uint64_t model_last_index(const struct model *model)
{
    return model->last_index;
}

unsigned model_version(const struct model *model)
{
    return model->version != 0 ? model->version : 1;
}

bool model_node_incarnation(const struct model *model, uint64_t node_id, uint64_t *incarnation)
{
    for (uint32_t i = 0; i < model->nodes.count; i++) {
        if (model->nodes.items[i].id == node_id) {
            *incarnation = model->nodes.items[i].incarnation;
            return true;
        }
    }
    return false;
}

bool model_stock_at(const struct model *model, struct bytes sku, uint32_t warehouse, uint64_t index,
                    struct stock_record *stock)
{
    const struct stock *found = state_stock(model, sku, ledger_warehouse(warehouse));
    for (uint32_t i = found != NULL ? found->changes.count : 0; i > 0; i--) {
        if (found->changes.items[i - 1].row.index <= index) {
            *stock = found->changes.items[i - 1].after;
            return true;
        }
    }
    return false;
}

/* By version 2 what was sold counts, and not what happened last; and what is over has its end in
 * ledger time. Before, it was the last act, and credits went on to be added. */
enum order_state state_outcome(const struct order_record *order, unsigned version)
{
    int64_t sold = 0;
    int64_t came_back = 0;
    for (uint32_t i = 0; i < order->line_count; i++) {
        sold += order->lines[i].deducted > 0;
        came_back +=
            order->lines[i].deducted > 0 && order->lines[i].returned == order->lines[i].deducted;
    }
    if (version < 2 || order->state == ORDER_ACTIVE || sold == 0) {
        return order->state;
    }
    return sold == came_back ? ORDER_RETURNED : ORDER_DEDUCTED;
}

struct order_record state_show_order(const struct order_record *order, const struct era *era)
{
    struct order_record shown = *order;
    bool moves = order->state == ORDER_ACTIVE || (era->version < 2 && !order->tombstone);
    if (order->confirmed_ms != 0) {
        shown.expires_ms = ORDER_NEVER_EXPIRES_MS;
    } else if (moves) {
        shown.expires_ms = order->expires_hold_ms + era->credits_ms;
    } else if (order->expires_ms == 0) {
        shown.expires_ms = order->expires_hold_ms; /* credits of then are forgotten: the least */
    }
    shown.state = state_outcome(order, era->version);
    return shown;
}

void state_note_era(struct model *model)
{
    const struct era *last = &model->eras.items[model->eras.count - 1];
    if (last->version != model_version(model) || last->credits_ms != model->credits_ms) {
        *array_add(&model->eras) =
            (struct era){model->last_index, model_version(model), model->credits_ms};
    }
}

static const struct era *era_at(const struct model *model, uint64_t index)
{
    uint32_t from = 0;
    uint32_t to = model->eras.count;
    while (to - from > 1) {
        uint32_t middle = from + (to - from) / 2;
        if (model->eras.items[middle].index <= index) {
            from = middle;
        } else {
            to = middle;
        }
    }
    return &model->eras.items[from];
}

bool model_order_at(const struct model *model, struct bytes order_id, uint64_t index,
                    struct order_record *order)
{
    const struct order *found = state_order(model, order_id);
    for (uint32_t i = found != NULL ? found->versions.count : 0; i > 0; i--) {
        const struct order_version *version = &found->versions.items[i - 1];
        if (version->index <= index) {
            *order = state_show_order(&version->record, era_at(model, index));
            return version->present;
        }
    }
    return false;
}

bool model_request(const struct model *model, struct bytes request_id,
                   struct request_record *request)
{
    const struct request *found = state_request(model, request_id);
    if (found != NULL) {
        *request = found->reply;
    }
    return found != NULL;
}

void model_list_requests(const struct model *model,
                         void (*visit)(void *context, struct bytes request_id), void *context)
{
    for (uint32_t i = 0; i < model->requests.count; i++) {
        visit(context, model->requests.items[i].id);
    }
}

struct model_counts model_count(const struct model *model)
{
    struct model_counts counts = {
        .stocks = model->stocks.count,
        .requests = model->requests.count,
        .aliases = model->further_requests,
        .nodes = model->nodes.count,
        .warehouses = model->warehouses.count,
        .counts = model->countings.count,
        .adjustments = model->adjustments.count,
        .users = model->users.count,
        .purchase_counters = model->counters.count,
        .pools = model->pools.count,
        .lots = model->lots.count,
        .lot_tasks = model->lot_tasks.count,
    };
    for (uint32_t i = 0; i < model->shipments.count; i++) {
        counts.transfers += model->shipments.items[i].record.closed_ms == 0;
        counts.closed_transfers += model->shipments.items[i].record.closed_ms != 0;
    }
    for (uint32_t i = 0; i < model->users.count; i++) {
        counts.tokens += model->users.items[i].token_count;
    }
    for (uint32_t i = 0; i < model->countings.count; i++) {
        counts.counted_lines += model->countings.items[i].lines.count;
    }
    for (uint32_t i = 0; i < model->stocks.count; i++) {
        counts.history_rows +=
            model->stocks.items[i].changes.count - model->stocks.items[i].silent_changes;
    }
    counts.history_rows += model->switches.count;
    counts.imports = model->imports.count;
    counts.imported_levels = model->imported.count;
    counts.cutoff_warehouses = cutoffs_count_warehouses(model);
    counts.history_rows -= model->gone_rows;
    waiting_count(model, &counts);
    for (uint32_t i = 0; i < model->warehouses.count; i++) {
        counts.disabled_warehouses += !model->warehouses.items[i].record.enabled;
    }
    for (uint32_t i = 0; i < model->orders.count; i++) {
        const struct order_record *order = state_order_now(&model->orders.items[i]);
        counts.orders += order != NULL;
        counts.open_orders += order != NULL && order->state == ORDER_ACTIVE;
        counts.closed_orders += order != NULL && order->state != ORDER_ACTIVE;
    }
    return counts;
}
