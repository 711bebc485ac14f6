/*
 * places.c - what a command leaves to the ledger: from which warehouses its lines come, and whose
 * holds they take over.
 *
 * All lines without a warehouse come from the first source that could give them all; else, if they
 * may be split, each SKU from the first that could give all of it; else from the first of all,
 * where they are refused. What nobody has may be promised: then the same is tried once more, with
 * what each source may promise. Whatever an order has already stays where it is.
 */
#include <stdlib.h>

#include "state.h"

/* Of the SKU, what the lines ask for in the warehouse, if those that are open are to come from it.
 * Lines of an order that is there are no question any more, but for the open ones. */
static int64_t asked_there(const struct ledger_line *lines, uint32_t count, bool open_only,
                           struct bytes sku, uint32_t warehouse, uint32_t source)
{
    int64_t sum = 0;
    for (uint32_t i = 0; i < count; i++) {
        bool is_open = lines[i].warehouse == 0;
        uint32_t from = is_open ? source : lines[i].warehouse;
        if (from == warehouse && bytes_equal(lines[i].sku, sku) && (is_open || !open_only)) {
            sum += lines[i].quantity;
        }
    }
    return sum;
}

/* From version 5 on, a source supplies an ordinary sale only with units that are present. */
static enum ledger_verdict judge_source(const struct model *model, const struct want *want,
                                        const struct order_record *order, bool may_wait,
                                        int64_t *available)
{
    const struct ledger_command *command = model->sent;
    int64_t lacking;
    enum ledger_verdict reason = confirm_judge(model, want, order, may_wait, available, &lacking);
    bool ships_now = command->kind == LEDGER_DEDUCT_NOW && !command->force &&
                     command->occurred_at_ms == 0 && model->replaced.len != 0;
    int64_t supplied = reason == LEDGER_OK ? want->quantity : *available;
    if (model_version(model) < 5 || !ships_now || supplied <= 0) {
        return reason;
    }
    int64_t present = confirm_shippable(model, want, confirm_is_confirmed(model, model->replaced));
    if (present >= supplied) {
        return reason;
    }
    *available = present;
    return LEDGER_INSUFFICIENT_STOCK;
}

static bool could_give(const struct model *model, struct bytes sku, uint32_t warehouse,
                       int64_t quantity, bool may_wait)
{
    const struct want want = {sku, warehouse, quantity, 0};
    int64_t available;
    return judge_source(model, &want, NULL, may_wait, &available) == LEDGER_OK;
}

static bool could_give_all(const struct model *model, const struct ledger_line *lines,
                           uint32_t count, bool open_only, uint32_t source, bool may_wait)
{
    for (uint32_t i = 0; i < count; i++) {
        uint32_t from = lines[i].warehouse == 0 ? source : lines[i].warehouse;
        if ((lines[i].warehouse == 0 || !open_only) &&
            !could_give(model, lines[i].sku, from,
                        asked_there(lines, count, open_only, lines[i].sku, from, source),
                        may_wait)) {
            return false;
        }
    }
    return true;
}

static void give_all(struct ledger_line *lines, uint32_t count, uint32_t source)
{
    for (uint32_t i = 0; i < count; i++) {
        lines[i].warehouse = lines[i].warehouse == 0 ? source : lines[i].warehouse;
    }
}

/* Judged for all before any is moved. */
static void give_what_it_has(const struct model *model, struct ledger_line *lines, uint32_t count,
                             bool open_only, uint32_t source, bool may_wait)
{
    bool *gives = memory_zalloc(count + 1);
    for (uint32_t i = 0; i < count; i++) {
        gives[i] = lines[i].warehouse == 0 &&
                   could_give(model, lines[i].sku, source,
                              asked_there(lines, count, open_only, lines[i].sku, source, source),
                              may_wait);
    }
    for (uint32_t i = 0; i < count; i++) {
        lines[i].warehouse = gives[i] ? source : lines[i].warehouse;
    }
    free(gives);
}

static void stay_in_order(const struct order_record *order, struct ledger_line *lines,
                          uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        for (uint32_t k = 0; lines[i].warehouse == 0 && k < order->line_count; k++) {
            if (bytes_equal(order->lines[k].sku, lines[i].sku) &&
                rules_had_of(&order->lines[k]) > 0) {
                lines[i].warehouse = order->lines[k].warehouse;
            }
        }
    }
}

void places_look(struct model *model, const struct ledger_command *command)
{
    const struct order_record *other = state_order_now(state_order(model, command->replaces));
    model->worked_lines += other != NULL ? other->line_count : 0;
}

static void choose(const struct model *model, const struct ledger_command *command,
                   struct ledger_line *lines, uint32_t count, bool open_only, bool may_wait)
{
    const struct pool_record *sources = &model->sources;
    bool may_split = command->split || command->split_lines || command->fill != LEDGER_FILL_ALL;
    for (uint32_t i = 0; i < sources->count; i++) {
        uint32_t source = ledger_warehouse(sources->warehouses[i]);
        if (could_give_all(model, lines, count, open_only, source, may_wait)) {
            give_all(lines, count, source);
            return;
        }
    }
    for (uint32_t i = 0; may_split && i < sources->count; i++) {
        give_what_it_has(model, lines, count, open_only, ledger_warehouse(sources->warehouses[i]),
                         may_wait);
    }
}

/* With split_lines the sources are asked in rounds, each for as much as it can give. */
enum round { WHAT_THE_ORDER_HAS, WHAT_IS_THERE, WHAT_IS_PROMISED, THE_REST };

static int64_t given_in_round(const struct model *model, const struct ledger_command *command,
                              const struct order_record *order, const struct want *want,
                              enum round round)
{
    int64_t available;
    if (round == WHAT_THE_ORDER_HAS) {
        const struct order_line *line =
            state_order_line(order, (struct order_line *)order->lines, want->sku, want->warehouse);
        bool edits = command->mode == LEDGER_RESERVE_SET_LINES;
        return line == NULL ? 0
                            : rules_had_of(line) - (edits ? line->deducted - line->returned : 0);
    }
    enum ledger_verdict reason =
        judge_source(model, want, order, round == WHAT_IS_PROMISED, &available);
    return reason == LEDGER_OK || (round == THE_REST && reason == LEDGER_INSUFFICIENT_STOCK)
               ? want->quantity
               : available;
}

/* Of several open lines of one SKU, the last ones are served first. */
static uint32_t take_parts(const struct model *model, const struct ledger_command *command,
                           const struct order_record *order, struct ledger_line *lines,
                           uint32_t count, uint32_t source, enum round round)
{
    int64_t *parts = memory_zalloc((command->line_count + 1) * sizeof *parts);
    for (uint32_t i = 0; i < command->line_count; i++) {
        struct bytes sku = lines[i].sku;
        const struct want all = {sku, source, asked_there(lines, count, false, sku, source, source),
                                 0};
        if (lines[i].warehouse == 0) {
            int64_t others = all.quantity - asked_there(lines, i + 1, true, sku, source, source);
            parts[i] = given_in_round(model, command, order, &all, round) - others;
        }
    }
    for (uint32_t i = 0; i < command->line_count; i++) {
        if (parts[i] >= lines[i].quantity) {
            lines[i].warehouse = source;
        } else if (parts[i] > 0) {
            lines[count++] = (struct ledger_line){lines[i].sku, source, parts[i]};
            lines[i].quantity -= parts[i];
        }
    }
    free(parts);
    return count;
}

static uint32_t choose_parts(const struct model *model, const struct ledger_command *command,
                             const struct order_record *order, struct ledger_line *lines)
{
    uint32_t count = command->line_count;
    for (enum round round = order != NULL ? WHAT_THE_ORDER_HAS : WHAT_IS_THERE; round <= THE_REST;
         round++) {
        if (round == WHAT_IS_THERE) {
            choose(model, command, lines, count, order != NULL, false);
        }
        for (uint32_t i = 0;
             i < model->sources.count && (round != WHAT_IS_PROMISED || command->allow_backorder);
             i++) {
            count = take_parts(model, command, order, lines, count, model->sources.warehouses[i],
                               round);
        }
    }
    return count;
}

bool places_choose(struct model *model, const struct ledger_command *command,
                   struct ledger_result *result)
{
    const struct order_record *order = state_order_now(state_order(model, command->order_id));
    const struct pool_record *sources = &model->sources;
    uint32_t count = command->line_count;
    if (!ledger_command_has_sources(command)) {
        return true;
    }
    enum ledger_verdict verdict = pools_find_sources(model, command);
    if (verdict != LEDGER_OK) {
        result->verdict = verdict;
        return false;
    }
    model->worked_lines += count * sources->count;
    struct ledger_line *lines =
        memory_alloc((count * (1 + 4 * sources->count) + 1) * sizeof *lines);
    memcpy(lines, command->lines, count * sizeof *lines);
    if (command->fill == LEDGER_FILL_UNITS && order == NULL) {
        terms_reduce_to_allowances(model, command, lines);
    }
    if (command->split_lines || command->fill == LEDGER_FILL_UNITS) {
        count = choose_parts(model, command, order, lines);
    } else {
        if (order != NULL) {
            stay_in_order(order, lines, count);
        }
        choose(model, command, lines, count, order != NULL, false);
        if (command->allow_backorder) {
            choose(model, command, lines, count, order != NULL, true);
        }
    }
    give_all(lines, count, ledger_warehouse(sources->warehouses[0]));
    wants_take(&model->wants, lines, count);
    free(lines);
    return true;
}

void places_show(struct model *model, const struct ledger_command *command,
                 struct ledger_result *result)
{
    const struct order_record *order = state_order_now(state_order(model, command->order_id));
    bool is_listed = ledger_command_has_sources(command) || command->fill != LEDGER_FILL_ALL;
    if (!is_listed || result->verdict != LEDGER_OK) {
        return;
    }
    model->placed.count = 0;
    for (uint32_t i = 0; i < order->line_count; i++) {
        const struct order_line *line = &order->lines[i];
        if (rules_had_of(line) > 0) {
            *array_add(&model->placed) =
                (struct ledger_line){line->sku, line->warehouse, rules_had_of(line)};
        }
    }
    result->placed_lines = model->placed.items;
    result->placed_line_count = model->placed.count;
}

/* ---- the other order ---- */

const struct order_line *places_other_line(const struct model *model, struct bytes sku,
                                           uint32_t warehouse)
{
    const struct order_record *other = state_order_now(state_order(model, model->replaced));
    return other != NULL
               ? state_order_line(other, (struct order_line *)other->lines, sku, warehouse)
               : NULL;
}

struct part places_freed(const struct model *model, struct bytes sku, uint32_t warehouse)
{
    const struct order_line *line = places_other_line(model, sku, warehouse);
    return line != NULL ? waiting_part(line) : (struct part){0};
}

bool places_refuse(const struct model *model, const struct ledger_command *command,
                   struct ledger_result *result)
{
    const struct order_record *other = state_order_now(state_order(model, command->replaces));
    for (uint32_t i = 0; other != NULL && i < other->line_count; i++) {
        if (other->lines[i].deducted != 0) {
            result->verdict = LEDGER_ORDER_DEDUCTED;
            return true;
        }
    }
    return false;
}

bool places_has_other(const struct model *model, const struct ledger_command *command)
{
    const struct order_record *other = state_order_now(state_order(model, command->replaces));
    return command->replaces.len != 0 &&
           (other == NULL || other->state == ORDER_ACTIVE ||
            (model_version(model) >= 4 && other->replaced_by.len == 0));
}

void places_take(struct model *model, const struct ledger_command *command, bool holds_wants_next)
{
    const struct order_record *other = state_order_now(state_order(model, command->replaces));
    if (!places_has_other(model, command)) {
        return;
    }
    if (other == NULL) {
        rules_leave_tombstone(model, command->replaces, command);
    }
    struct order_version *version =
        state_change_order(model, command->replaces, other != NULL ? other->line_count : 0);
    if (model_version(model) >= 4) {
        version->record.replaced_by = state_text(model, command->order_id);
    }
    if (version->record.state != ORDER_ACTIVE) {
        return;
    }
    model->holds_wants_next = holds_wants_next;
    rules_give_back(model, version, command->replaces, HISTORY_RELEASE, command);
    model->holds_wants_next = false;
    rules_settle(model, version, ORDER_RELEASED);
}
