/*
 * order_edits.c - what can be done with an order beside holding, selling and giving back:
 * SET_LINES, DeductNow, Cancel, Extend.
 */
#include <assert.h>
#include <stdlib.h>

#include "base/limits.h"
#include "lots.h"
#include "state.h"

/* ---- SET_LINES ---- */

static const struct want *want_of(const struct wants *wants, const struct order_line *line)
{
    for (uint32_t i = 0; i < wants->count; i++) {
        if (state_compare_keys(wants->items[i].sku, wants->items[i].warehouse, line->sku,
                               line->warehouse) == 0) {
            return &wants->items[i];
        }
    }
    return NULL;
}

/* The order's own units are there for it, beside what is free. */
static bool could_be_held(struct model *model, const struct order_record *order,
                          const struct ledger_command *command, struct ledger_result *result)
{
    wants_sort_by_appearance(&model->wants);
    for (uint32_t i = 0; i < model->wants.count; i++) {
        const struct want *want = &model->wants.items[i];
        const struct order_line *line =
            state_order_line(order, (struct order_line *)order->lines, want->sku, want->warehouse);
        struct part own = line != NULL ? waiting_part(line) : (struct part){0};
        int64_t available;
        int64_t lacking = 0;
        enum ledger_verdict reason =
            confirm_judge(model, want, order, command->allow_backorder, &available, &lacking);
        reason = movements_force(model, want, true, reason, &available);
        int64_t gone = line != NULL ? line->deducted + line->released + line->expired : 0;
        if (want->quantity + gone > LIMIT_QUANTITY) {
            reason = LEDGER_OVERFLOW;
            available = LIMIT_QUANTITY - gone;
        }
        if (reason != LEDGER_OK) {
            rules_fail_line(model, result, want, available, reason);
        }
        waiting_note(model, want, own, lacking);
    }
    terms_check_limits(model, command, result);
    wants_sort_by_key(&model->wants);
    return model->failed.count == 0;
}

/* Lines that will be there: those that are wanted, and those that have a past. */
static uint32_t lines_afterwards(const struct model *model, const struct order_record *order)
{
    uint32_t count = model->wants.count;
    for (uint32_t i = 0; i < order->line_count; i++) {
        const struct order_line *line = &order->lines[i];
        bool has_past = line->deducted + line->released + line->expired > 0;
        count += has_past && want_of(&model->wants, line) == NULL;
    }
    return count;
}

/* Brings a line to what is wanted of it. True if it has changed. */
static bool edit_line(struct model *model, const struct ledger_command *command,
                      const struct order_record *order, struct order_line *line, int64_t wanted)
{
    const struct promise *promise = wanted > 0 ? waiting_promise_of(model, line) : NULL;
    int64_t waiting = promise != NULL ? promise->units : 0;
    struct part had = waiting_part(line);
    int64_t held = wanted - waiting - had.held;
    int64_t given_up = had.waiting > waiting ? had.waiting - waiting : 0;
    terms_count(model, order, line, wanted - had.held - had.waiting);
    line->reserved += wanted - had.held - had.waiting;
    line->backordered -= given_up;
    if (held != 0 || given_up != 0) {
        struct moved by = {.reserved = held, .backordered = -given_up};
        rules_count_held(model, line, held);
        state_move(model, line->sku, line->warehouse, held > 0 ? HISTORY_RESERVE : HISTORY_RELEASE,
                   by, command->order_id, command);
        lots_fit_pins(model, line);
    }
    if (waiting > had.waiting) {
        waiting_begin(model, command, line, waiting - had.waiting, NULL);
    }
    return held != 0 || waiting != had.waiting;
}

/* Brings the lines that the order has to what is wanted of them, and drops the empty ones. What is
 * left in model->wants is new. True if anything has changed. */
static bool edit_lines(struct model *model, const struct ledger_command *command)
{
    const struct order_record *order = state_order_now(state_order(model, command->order_id));
    struct order_version *version = state_change_order(model, command->order_id, order->line_count);
    uint32_t kept = 0;
    bool changed = false;
    for (uint32_t i = 0; i < version->record.line_count; i++) {
        struct order_line line = version->lines[i];
        const struct want *want = want_of(&model->wants, &line);
        changed |=
            edit_line(model, command, &version->record, &line, want != NULL ? want->quantity : 0);
        if (want != NULL) {
            uint32_t at = (uint32_t)(want - model->wants.items);
            model->wants.count--;
            memmove(&model->wants.items[at], &model->wants.items[at + 1],
                    (model->wants.count - at) * sizeof *want);
        }
        if (line.reserved > 0) {
            version->lines[kept++] = line;
        }
    }
    version->record.line_count = kept;
    return changed;
}

void rules_set_lines(struct model *model, const struct order_record *order,
                     const struct ledger_command *command, struct ledger_result *result)
{
    if (places_refuse(model, command, result) || terms_refuse_old_units(model, command, result)) {
        return;
    }
    uint32_t count = lines_afterwards(model, order);
    if (count > order->line_count && rules_has_too_many_lines(model, count, result)) {
        return;
    }
    if (!could_be_held(model, order, command, result)) {
        return;
    }
    bool changed = model->confirmed_ms != order->confirmed_ms ||
                   rules_ends_later(model, order, command) || places_has_other(model, command) ||
                   terms_change(model, order);
    terms_apply(model, command);
    places_take(model, command, false);
    changed = edit_lines(model, command) || changed || model->wants.count > 0;
    if (changed) {
        rules_hold(model, command, state_order_now(state_order(model, command->order_id)));
    }
    result->verdict = LEDGER_OK;
    result->replayed = !changed;
}

/* ---- DeductNow ---- */

/* Were exactly these units sold to the order, and are they still away? */
static bool was_sold_this(const struct model *model, const struct order_record *order)
{
    uint32_t away = 0;
    for (uint32_t i = 0; i < order->line_count; i++) {
        const struct want *want = want_of(&model->wants, &order->lines[i]);
        int64_t units = order->lines[i].deducted - order->lines[i].returned;
        away += units > 0;
        if ((want != NULL ? want->quantity : 0) != units) {
            return false;
        }
    }
    return away == model->wants.count;
}

static void sell_now(struct model *model, const struct ledger_command *command)
{
    int64_t *confirmed = memory_alloc(model->wants.count * sizeof *confirmed);
    wants_sort_by_key(&model->wants);
    for (uint32_t i = 0; i < model->wants.count; i++) {
        confirmed[i] = confirm_sold_late(model, &model->wants.items[i]);
    }
    const struct bytes pins = lots_replaced_pins(model, command);
    const struct order_record *cart = state_order_now(state_order(model, command->replaces));
    bool inherits = model_version(model) >= 8 && cart != nullptr && cart->state == ORDER_ACTIVE;
    int64_t confirmed_ms = inherits ? cart->confirmed_ms : 0;
    places_take(model, command, true);
    struct order_version *version =
        state_change_order(model, command->order_id, model->wants.count);
    struct order_record *order = &version->record;
    order->confirmed_ms = confirmed_ms;
    order->expires_ms = confirmed_ms != 0 ? ORDER_NEVER_EXPIRES_MS : 0;
    order->terms = model->terms;
    for (uint32_t i = 0; i < model->wants.count; i++) {
        const struct want *want = &model->wants.items[i];
        version->lines[i] = (struct order_line){.sku = state_text(model, want->sku),
                                                .warehouse = want->warehouse,
                                                .reserved = want->quantity,
                                                .deducted = want->quantity};
        terms_count(model, order, &version->lines[i], want->quantity);
        lots_inherit_pins(model, pins, &version->lines[i], want->quantity);
        struct moved by = {.on_hand = -want->quantity,
                           .confirmed = -confirmed[i],
                           .line_lots = &version->lines[i].lots};
        if (confirmed[i] != 0 && model_version(model) >= 5) {
            by.confirmed_ms = state_order_now(state_order(model, command->replaces))->confirmed_ms;
        }
        arrivals_depart(model,
                        (struct booking){want->sku, want->warehouse, HISTORY_DEDUCT, by,
                                         command->order_id, command},
                        &version->lines[i].departure, 0, want->quantity);
        lots_fit_pins(model, &version->lines[i]);
    }
    free(confirmed);
    order->state = ORDER_DEDUCTED;
    order->created_ms = model->time_ms;
    order->closed_ms = model->time_ms;
    order->purge_ms = model->retention_ms + model->settings.order_retention;
    order->actor = state_text(model, command->actor);
    order->reason = state_text(model, command->reason);
    if (order->purge_ms < model->no_trimming_before_ms) {
        model->no_trimming_before_ms = order->purge_ms;
    }
}

void rules_deduct_now(struct model *model, const struct ledger_command *command,
                      struct ledger_result *result)
{
    const struct order_record *order = state_order_now(state_order(model, command->order_id));
    if (rules_repeats_first(model, command, result)) {
        return;
    }
    if (order != NULL) {
        model->replaced = (struct bytes){0}; /* nothing is taken over */
        terms_keep(model, command);
        bool is_repeat = rules_repeats_partial(model, command);
        if (!is_repeat && !places_choose(model, command, result)) {
            rules_show_hold(model, command, result);
            return;
        }
        result->verdict = LEDGER_OK;
        if (order->state == ORDER_ACTIVE) {
            result->verdict = LEDGER_ORDER_CONFLICT;
        } else if (state_outcome(order, 2) != ORDER_DEDUCTED ||
                   !(is_repeat || was_sold_this(model, order))) {
            result->verdict = rules_closed_verdict(order);
        }
        result->replayed = result->verdict == LEDGER_OK;
        model->is_to_be_kept = result->replayed && command->request_id.len != 0;
        rules_show_hold(model, command, result);
    } else if (!requests_in_time(model, command)) {
        result->verdict = LEDGER_REQUEST_EXPIRED;
        return;
    } else {
        places_look(model, command);
        if (places_refuse(model, command, result) || !terms_resolve(model, command, result) ||
            !places_choose(model, command, result)) {
            return;
        }
        if (!rules_has_too_many_lines(model, model->wants.count, result) &&
            rules_all_available(model, command, result)) {
            sell_now(model, command);
            rules_note_first(model, command);
            result->verdict = LEDGER_OK;
            rules_show_hold(model, command, result);
        }
    }
}

/* ---- Cancel ---- */

void rules_cancel(struct model *model, const struct ledger_command *command,
                  struct ledger_result *result)
{
    const struct order_record *order = state_order_now(state_order(model, command->order_id));
    result->verdict = LEDGER_OK;
    result->order_state = ORDER_RELEASED;
    if (order == NULL) {
        rules_leave_tombstone(model, command->order_id, command);
        return;
    }
    result->existed = !order->tombstone;
    result->order_state = state_outcome(order, 2);
    rules_want_all_away(model, order);
    bool has_rest = order->state == ORDER_ACTIVE;
    for (uint32_t i = 0; i < order->line_count; i++) {
        has_rest = has_rest || order->lines[i].released_last > 0;
    }
    if (model_version(model) >= (has_rest ? 7 : 8) && order->confirmed_ms != 0 &&
        model->wants.count != 0) {
        result->verdict = LEDGER_ORDER_CONFLICT;
        return;
    }
    if (!rules_can_come_back(model, command, order, result)) {
        return;
    }
    if (order->state != ORDER_ACTIVE && model->wants.count == 0) {
        result->replayed = true;
        return;
    }
    struct order_version *version = state_change_order(model, command->order_id, order->line_count);
    rules_bring_back(model, command, version);
    if (version->record.state == ORDER_ACTIVE) {
        rules_give_back(model, version, command->order_id, HISTORY_RELEASE, command);
        rules_settle_released(model, version, command);
    }
    result->order_state = state_outcome(&version->record, 2);
}

/* ---- Extend ---- */

void rules_extend(struct model *model, const struct ledger_command *command,
                  struct ledger_result *result)
{
    const struct order_record *order = state_order_now(state_order(model, command->order_id));
    if (order == NULL) {
        result->verdict = LEDGER_ORDER_NOT_FOUND;
        return;
    }
    if (order->state != ORDER_ACTIVE) {
        result->verdict = rules_closed_verdict(order);
        result->order_state = state_outcome(order, 2);
        return;
    }
    bool waits = false;
    for (uint32_t i = 0; i < order->line_count; i++) {
        waits = waits || order->lines[i].backordered > 0;
    }
    bool is_long = command->ttl_ms > model->settings.longest_ttl && !waits;
    if (rules_is_held_too_long(model, order, command) ||
        (is_long && rules_ends_later(model, order, command))) {
        result->verdict = LEDGER_LIMIT_EXCEEDED;
    } else {
        result->verdict = LEDGER_OK;
        result->replayed = !rules_ends_later(model, order, command);
        if (!result->replayed) {
            state_change_order(model, command->order_id, order->line_count)
                ->record.expires_hold_ms = model->time_ms - model->credits_ms + command->ttl_ms;
        }
    }
    rules_show_hold(model, command, result);
}
