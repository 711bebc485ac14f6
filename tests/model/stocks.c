/*
 * stocks.c - what is asked of stocks beside setting and adjusting them: how much is kept back from
 * sale, from how many units on a stock is low, what is not sold any more,
 * which warehouses take new holds, and what goes from
 * one to another.
 */
#include <stdlib.h>

#include "base/limits.h"
#include "lots.h"
#include "state.h"

static bool is_shipment(enum ledger_command_kind kind)
{
    return kind == LEDGER_SHIP_TRANSFER || kind == LEDGER_RECEIVE_TRANSFER ||
           kind == LEDGER_CANCEL_TRANSFER;
}

bool stocks_has(enum ledger_command_kind kind)
{
    return kind == LEDGER_SET_POLICY || kind == LEDGER_RETIRE_SKU || kind == LEDGER_TRANSFER ||
           kind == LEDGER_MARK_STOCK || kind == LEDGER_PUT_WAREHOUSE || is_shipment(kind) ||
           ledger_is_on_count(kind);
}

/* ---- form ---- */

static bool good_quantity(int64_t quantity)
{
    return quantity >= 0 && quantity <= LIMIT_QUANTITY;
}

static bool good_sku(struct bytes sku)
{
    return sku.len > 0 && sku.len <= LIMIT_ID_BYTES && memchr(sku.data, 0, sku.len) == NULL &&
           bytes_is_utf8(sku);
}

static bool good_text(bool named, struct bytes text)
{
    return !named || text.len == 0 || good_sku(text);
}

/* Its lines are those of the count's warehouse, and have quantities only if they were counted. */
static bool good_count(const struct ledger_command *command)
{
    bool counted = command->kind == LEDGER_SUBMIT_COUNT;
    bool good = good_sku(command->count_id) && form_lines_are_good(command) &&
                command->counted_at_ms >= 0 && command->counted_at_ms <= LIMIT_TIME_MS &&
                (command->line_count > 0 || !counted);
    for (uint32_t i = 0; good && i < command->line_count; i++) {
        good = command->lines[i].warehouse == 0 && (counted || command->lines[i].quantity == 0);
    }
    return good;
}

bool stocks_form_is_good(const struct ledger_command *command)
{
    if (ledger_is_on_count(command->kind)) {
        return good_count(command);
    }
    if (is_shipment(command->kind) && !good_sku(command->transfer_id)) {
        return false;
    }
    if (command->kind == LEDGER_RECEIVE_TRANSFER || command->kind == LEDGER_CANCEL_TRANSFER) {
        return form_lines_are_good(command);
    }
    if (command->kind == LEDGER_TRANSFER || command->kind == LEDGER_SHIP_TRANSFER) {
        bool moves = command->line_count > 0 && form_lines_are_good(command) &&
                     command->expected_at_ms >= 0 && command->expected_at_ms <= LIMIT_TIME_MS;
        for (uint32_t i = 0; moves && i < command->line_count; i++) {
            uint32_t from = ledger_warehouse(command->lines[i].warehouse);
            moves =
                command->from_outside ? from == 1 : from != ledger_warehouse(command->to_warehouse);
        }
        return moves;
    }
    if (command->kind == LEDGER_PUT_WAREHOUSE) {
        return good_text(command->has_name, command->name) &&
               good_text(command->has_address, command->address) &&
               good_text(command->has_contact, command->contact) &&
               good_text(command->has_kind, command->warehouse_kind);
    }
    return good_sku(command->sku) &&
           (!command->has_low_stock_threshold || good_quantity(command->low_stock_threshold)) &&
           (!command->has_safety_stock || good_quantity(command->safety_stock)) &&
           (!command->has_backorder_limit || good_quantity(command->backorder_limit));
}

/* ---- the same request? ---- */

struct ledger_command stocks_note(struct model *model, const struct ledger_command *command)
{
    struct ledger_command noted = *command;
    noted.sku = state_text(model, command->sku);
    noted.transfer_id = state_text(model, command->transfer_id);
    noted.import_id = state_text(model, command->import_id);
    noted.sku_prefix = state_text(model, command->sku_prefix);
    noted.count_id = state_text(model, command->count_id);
    noted.name = state_text(model, command->name);
    noted.barcode = state_text(model, command->barcode);
    noted.address = state_text(model, command->address);
    noted.contact = state_text(model, command->contact);
    noted.warehouse_kind = state_text(model, command->warehouse_kind);
    noted.user = state_text(model, command->user);
    noted.grants.encoded = state_text(model, command->grants.encoded);
    noted.limits.encoded = state_text(model, command->limits.encoded);
    noted.token_hash = state_text(model, command->token_hash);
    noted.lot = state_text(model, command->lot);
    noted.lots = state_text(model, command->lots);
    noted.expires = state_text(model, command->expires);
    noted.expires_after = state_text(model, command->expires_after);
    allocation_keep_texts(model, &noted);
    return noted;
}

static bool same_choice(bool has_a, int64_t a, bool has_b, int64_t b)
{
    return has_a == has_b && (!has_a || a == b);
}

static bool same_text(bool has_a, struct bytes a, bool has_b, struct bytes b)
{
    return has_a == has_b && (!has_a || bytes_equal(a, b));
}

bool stocks_same(const struct ledger_command *asked, const struct ledger_command *command)
{
    return bytes_equal(asked->count_id, command->count_id) && asked->strict == command->strict &&
           asked->counted_at_ms == command->counted_at_ms && asked->add == command->add &&
           bytes_equal(asked->transfer_id, command->transfer_id) &&
           asked->from_outside == command->from_outside &&
           asked->expected_at_ms == command->expected_at_ms &&
           bytes_equal(asked->sku, command->sku) &&
           ledger_warehouse(asked->warehouse) == ledger_warehouse(command->warehouse) &&
           ledger_warehouse(asked->to_warehouse) == ledger_warehouse(command->to_warehouse) &&
           same_choice(asked->has_low_stock_threshold, asked->low_stock_threshold,
                       command->has_low_stock_threshold, command->low_stock_threshold) &&
           same_choice(asked->has_safety_stock, asked->safety_stock, command->has_safety_stock,
                       command->safety_stock) &&
           same_choice(asked->has_backorder_limit, asked->backorder_limit,
                       command->has_backorder_limit, command->backorder_limit) &&
           same_text(asked->has_name, asked->name, command->has_name, command->name) &&
           same_text(asked->has_address, asked->address, command->has_address, command->address) &&
           same_text(asked->has_contact, asked->contact, command->has_contact, command->contact) &&
           same_text(asked->has_kind, asked->warehouse_kind, command->has_kind,
                     command->warehouse_kind) &&
           same_choice(asked->has_enabled, asked->enabled, command->has_enabled, command->enabled);
}

/* ---- the rules ---- */

const struct warehouse *stocks_warehouse(const struct model *model, uint32_t number)
{
    for (uint32_t i = 0; i < model->warehouses.count; i++) {
        if (model->warehouses.items[i].number == number) {
            return &model->warehouses.items[i];
        }
    }
    return NULL;
}

static int64_t free_of(const struct stock_record *now, struct part own)
{
    int64_t kept = now->reserved - own.held + now->backordered - own.waiting + now->safety_stock;
    return greater(conditions_holdable(now) - kept, 0);
}

static bool is_sold(const struct stock *stock)
{
    return stock != NULL && !state_stock_now(stock)->retired;
}

static enum ledger_verdict judge_without_cap(const struct model *model, const struct want *want,
                                             struct part own, int64_t *available)
{
    const struct stock *stock = state_stock(model, want->sku, want->warehouse);
    const struct warehouse *warehouse = stocks_warehouse(model, want->warehouse);
    struct part freed = places_freed(model, want->sku, want->warehouse);
    own.held += freed.held;
    own.waiting += freed.waiting;
    *available = own.held;
    if (want->quantity <= own.held) {
        return LEDGER_OK;
    }
    if (!is_sold(stock)) {
        return LEDGER_SKU_NOT_FOUND;
    }
    if (warehouse != NULL && !warehouse->record.enabled) {
        return LEDGER_WAREHOUSE_DISABLED;
    }
    int64_t more = greater(free_of(state_stock_now(stock), own) - own.held, 0);
    *available += quotas_available(model, stock, model->terms.channel, more);
    return want->quantity > *available ? LEDGER_INSUFFICIENT_STOCK : LEDGER_OK;
}

enum ledger_verdict stocks_judge_hold(const struct model *model, const struct want *want,
                                      struct part own, int64_t *available)
{
    enum ledger_verdict reason = judge_without_cap(model, want, own, available);
    *available = lesser(*available, quotas_cap(model, want, own.held));
    return reason == LEDGER_OK && want->quantity > *available ? LEDGER_INSUFFICIENT_STOCK : reason;
}

static enum ledger_verdict judge_source(const struct model *model,
                                        const struct ledger_command *command,
                                        const struct want *line, int64_t *available)
{
    const struct stock *stock = state_stock(model, line->sku, line->warehouse);
    bool is_unsellable = command->from_condition > LEDGER_SELLABLE;
    *available = 0;
    if (is_unsellable ? stock == NULL : !is_sold(stock)) {
        return LEDGER_SKU_NOT_FOUND;
    }
    const struct stock_record *now = state_stock_now(stock);
    int64_t public_units = greater(free_of(now, (struct part){0}) - now->quota_remaining, 0);
    *available = !is_unsellable                              ? public_units
                 : command->from_condition == LEDGER_DAMAGED ? now->damaged
                                                             : now->inspection;
    bool has_left = !is_unsellable && observations_saw_leave(model, command, line->sku,
                                                             line->warehouse, line->quantity);
    enum ledger_verdict reason =
        line->quantity > *available && !has_left ? LEDGER_INSUFFICIENT_STOCK : LEDGER_OK;
    return is_unsellable ? reason : lots_allow_named(model, line, reason, *available);
}

/* Why the units can't go. Lines of one SKU fill the target one after the other, in the order of
 * where they come from: `lines` are in that order. */
static enum ledger_verdict judge_move(const struct model *model,
                                      const struct ledger_command *command,
                                      const struct want *lines, const struct want *want,
                                      int64_t *available)
{
    const struct stock *target =
        state_stock(model, want->sku, ledger_warehouse(command->to_warehouse));
    const struct stock_record none = {0};
    const struct stock_record *there = target != NULL ? state_stock_now(target) : &none;
    int64_t room = LIMIT_QUANTITY - there->on_hand - there->incoming;
    for (const struct want *line = lines;; line++) {
        enum ledger_verdict reason = LEDGER_OK;
        if (!bytes_equal(line->sku, want->sku)) {
            continue;
        }
        if (!command->from_outside) {
            reason = movements_force(model, line, false,
                                     judge_source(model, command, line, available), available);
        }
        if (reason == LEDGER_OK && line->quantity > room) {
            reason = LEDGER_OVERFLOW;
            *available = room > 0 ? room : 0;
        } else if (reason == LEDGER_OK) {
            room -= line->quantity;
        }
        if (line->first == want->first) {
            return reason;
        }
    }
}

bool stocks_can_go(struct model *model, const struct ledger_command *command,
                   struct ledger_result *result)
{
    struct wants *wants = &model->wants;
    wants_sort_by_key(wants);
    struct want *lines = memory_copy(wants->items, wants->count * sizeof *lines);
    wants_sort_by_appearance(wants);
    for (uint32_t i = 0; i < wants->count; i++) {
        int64_t available;
        enum ledger_verdict reason =
            judge_move(model, command, lines, &wants->items[i], &available);
        if (reason != LEDGER_OK) {
            rules_fail_line(model, result, &wants->items[i], available, reason);
        }
    }
    free(lines);
    return model->failed.count == 0;
}

void stocks_inherit_retirement(struct model *model, const struct ledger_command *command,
                               struct bytes sku, uint32_t from, uint32_t to)
{
    if (model_version(model) == 7 && state_stock(model, sku, to) == nullptr &&
        state_record(model, sku, from).retired && state_is_retired_everywhere(model, sku)) {
        state_change_stock(model, sku, to, HISTORY_CREATE, 0, 0, command->transfer_id, command);
        struct stock_record retired = state_record(model, sku, to);
        retired.retired = true;
        state_edit_stock(model, state_stock(model, sku, to), &retired, command, false);
    }
}

static void transfer(struct model *model, const struct ledger_command *command,
                     struct ledger_result *result)
{
    model->worked_lines += model->wants.count; /* a stock at either end */
    if (!stocks_can_go(model, command, result)) {
        return;
    }
    wants_sort_by_key(&model->wants);
    for (uint32_t i = 0; i < model->wants.count; i++) {
        const struct want *want = &model->wants.items[i];
        struct departure departure = {0};
        struct bytes lots = NO_LOTS;
        stocks_inherit_retirement(model, command, want->sku, want->warehouse,
                                  ledger_warehouse(command->to_warehouse));
        conditions_send(model, command, want, &departure, &lots);
        arrivals_arrive(model,
                        (struct booking){.sku = want->sku,
                                         .warehouse = ledger_warehouse(command->to_warehouse),
                                         .op = HISTORY_TRANSFER_IN,
                                         .by.on_hand = want->quantity,
                                         .command = command},
                        command->from_condition,
                        &(struct origin){want->warehouse, &departure, want->quantity, &lots});
    }
    result->verdict = LEDGER_OK;
}

static void put_warehouse(struct model *model, const struct ledger_command *command,
                          struct ledger_result *result)
{
    uint32_t number = ledger_warehouse(command->warehouse);
    struct warehouse *warehouse = (struct warehouse *)stocks_warehouse(model, number);
    struct warehouse_record wanted = {.enabled = true, .created_ms = model->time_ms};
    bool is_new = warehouse == NULL;
    if (is_new) {
        warehouse = array_add(&model->warehouses);
        warehouse->number = number;
    } else {
        wanted = warehouse->record;
    }
    wanted.name = command->has_name ? state_text(model, command->name) : wanted.name;
    wanted.address = command->has_address ? state_text(model, command->address) : wanted.address;
    wanted.contact = command->has_contact ? state_text(model, command->contact) : wanted.contact;
    wanted.kind = command->has_kind ? state_text(model, command->warehouse_kind) : wanted.kind;
    wanted.position =
        command->has_position ? state_text(model, command->position) : wanted.position;
    wanted.enabled = command->has_enabled ? command->enabled : wanted.enabled;
    const struct warehouse_record *now = &warehouse->record;
    if (wanted.enabled != (is_new || now->enabled)) {
        state_switch_warehouse(model, command);
    }
    if (is_new || wanted.enabled != now->enabled || !bytes_equal(wanted.name, now->name) ||
        !bytes_equal(wanted.address, now->address) || !bytes_equal(wanted.contact, now->contact) ||
        !bytes_equal(wanted.kind, now->kind) || !bytes_equal(wanted.position, now->position)) {
        wanted.updated_ms = model->time_ms;
        wanted.last_index = model->last_index;
        warehouse->record = wanted;
    }
    result->verdict = LEDGER_OK;
}

/* A RetireSku, too: it is one more thing to be said of a stock. */
static void set_policy(struct model *model, const struct ledger_command *command,
                       struct ledger_result *result)
{
    struct stock *stock = state_stock(model, command->sku, ledger_warehouse(command->warehouse));
    if (stock == NULL) {
        result->verdict = LEDGER_SKU_NOT_FOUND;
        return;
    }
    if (imports_is_undone(model, command)) {
        result->verdict = LEDGER_IMPORT_UNDONE;
        return;
    }
    struct stock_record wanted = *state_stock_now(stock);
    struct stock_record before = wanted;
    if (command->has_expected_last_index && command->expected_last_index != before.last_index) {
        result->verdict = LEDGER_VERSION_MISMATCH;
        rules_show_stock(model, command, result);
        return;
    }
    if (command->has_backorder_limit && command->backorder_limit > 0 && before.quota_count > 0) {
        result->verdict = LEDGER_LIMIT_EXCEEDED;
        return;
    }
    if (command->kind == LEDGER_RETIRE_SKU) {
        wanted.retired = true;
    }
    if (command->has_low_stock_threshold) {
        wanted.low_stock_threshold = command->low_stock_threshold;
    }
    if (command->has_safety_stock) {
        wanted.safety_stock = command->safety_stock;
    }
    if (command->has_backorder_limit) {
        wanted.backorder_limit = command->backorder_limit;
    }
    imports_note_policies(model, command, before, &wanted);
    if (wanted.retired != before.retired || wanted.safety_stock != before.safety_stock ||
        wanted.backorder_limit != before.backorder_limit ||
        wanted.low_stock_threshold != before.low_stock_threshold) {
        state_edit_stock(model, stock, &wanted, command, false);
        state_tell_alarm(model, stock, (struct bytes){0}, command);
    } else if (memcmp(wanted.policy_import, before.policy_import, sizeof before.policy_import) !=
               0) {
        state_note_quietly(model, stock, &wanted);
    }
    lots_set_policies(model, command);
    result->verdict = LEDGER_OK;
    rules_show_stock(model, command, result);
}

void stocks_judge(struct model *model, const struct ledger_command *command,
                  struct ledger_result *result)
{
    if (is_shipment(command->kind)) {
        shipments_judge(model, command, result);
    } else if (command->kind == LEDGER_TRANSFER) {
        transfer(model, command, result);
    } else if (command->kind == LEDGER_MARK_STOCK) {
        conditions_mark(model, command, result);
    } else if (command->kind == LEDGER_PUT_WAREHOUSE) {
        put_warehouse(model, command, result);
    } else {
        set_policy(model, command, result);
    }
}
