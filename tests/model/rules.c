/*
 * rules.c - what each command does to stocks and orders: the decisions of the ledger, case by case,
 * in the order in which they are to be made. A command that is refused has changed nothing when the
 * refusal is found, for nothing is changed before the last check.
 *
 * form.c has sorted the command's lines by SKU and warehouse; refusals list them by appearance.
 */
#include <assert.h>
#include <stdlib.h>

#include "base/limits.h"
#include "lots.h"
#include "state.h"

/* ---- stock ---- */

void rules_show_stock(const struct model *model, const struct ledger_command *command,
                      struct ledger_result *result)
{
    const struct stock *stock =
        state_stock(model, command->sku, ledger_warehouse(command->warehouse));
    if (stock != NULL) {
        result->has_stock = true;
        result->stock_sku = stock->sku;
        result->stock_warehouse = stock->warehouse;
        result->stock = *state_stock_now(stock);
    }
}

static bool is_refused_for_size(const struct model *model, const struct ledger_command *command,
                                int64_t change)
{
    return model->settings.larger_adjustments_wait == 0 && command->approved_by.len == 0 &&
           adjustments_is_too_large(model, change);
}

/* Everything else has been judged. OK: it is done now. */
static enum ledger_verdict judge_size(struct model *model, const struct ledger_command *command,
                                      int64_t change)
{
    return command->approved_by.len != 0 || !adjustments_is_too_large(model, change)
               ? LEDGER_OK
               : adjustments_wait(model, command, command->sku,
                                  ledger_warehouse(command->warehouse), change);
}

/* All that can speak against it, but for its size. */
static enum ledger_verdict judge_sighting(struct model *model, const struct ledger_command *command,
                                          const struct stock *stock, struct sighting *sighting)
{
    const struct stock_record none = {0}; /* a missing stock has version 0 */
    const struct stock_record *now = stock != NULL ? state_stock_now(stock) : &none;
    if (command->has_expected_version && command->expected_version != now->version) {
        return command->expected_version == 0 ? LEDGER_ALREADY_EXISTS : LEDGER_VERSION_MISMATCH;
    }
    if (sighting->time_ms < stock_observed_ms(now) ||
        (sighting->is_feed && sighting->time_ms < stock_newest_observed_ms(now))) {
        return LEDGER_COUNT_STALE;
    }
    if (command->approved_by.len == 0) {
        if (!observations_know_since(model, stock, sighting->time_ms)) {
            return LEDGER_TIME_OUT_OF_RANGE;
        }
        sighting->difference =
            command->quantity - observations_expected(stock, sighting->time_ms,
                                                      observations_here(model), sighting->net_of);
    }
    return now->on_hand + sighting->difference > LIMIT_QUANTITY ||
                   sighting->difference < -LIMIT_QUANTITY
               ? LEDGER_OVERFLOW
               : LEDGER_OK;
}

static enum ledger_verdict set_stock(struct model *model, const struct ledger_command *command,
                                     struct sighting sighting, struct ledger_result *result)
{
    uint32_t warehouse = ledger_warehouse(command->warehouse);
    struct stock *stock = state_stock(model, command->sku, warehouse);
    struct stock_record now = stock != NULL ? *state_stock_now(stock) : (struct stock_record){0};
    sighting.net_of = observations_net_of(command);
    sighting.import = imports_tag(command);
    sighting.is_feed = sighting.import != 0 && command->as_of_ms != 0;
    result->existed = sighting.import != 0 && stock != NULL;
    if (imports_is_undone(model, command)) {
        return LEDGER_IMPORT_UNDONE;
    }
    if (model_version(model) >= 5) {
        return sightings_set_stock(model, command, sighting, result);
    }
    result->replayed =
        sighting.is_feed && command->approved_by.len == 0 && imports_has_row(model, command);
    enum ledger_verdict verdict =
        result->replayed ? LEDGER_OK : judge_sighting(model, command, stock, &sighting);
    if (verdict != LEDGER_OK || result->replayed) {
        return verdict;
    }
    int64_t change = now.on_hand + sighting.difference < 0 ? -now.on_hand : sighting.difference;
    if (is_refused_for_size(model, command, change)) {
        return LEDGER_LIMIT_EXCEEDED;
    }
    if (change != 0 && now.reserved > 0 && conditions_sellable(&now) + change < now.reserved &&
        !command->force && command->as_of_ms == 0) {
        return LEDGER_BELOW_RESERVED;
    }
    if (command->approved_by.len == 0 && adjustments_is_too_large(model, change)) {
        return adjustments_wait(model, command, command->sku, warehouse, sighting.difference);
    }
    if (sighting.import != 0) {
        imports_note_stock(model, command, &sighting, change != 0,
                           now.retired && !sighting.is_feed);
    }
    if (now.retired && !sighting.is_feed) {
        now.retired = false;
        result->revived = true;
        state_edit_stock(model, stock, &now, command, change != 0);
        if (change == 0) {
            state_tell_alarm(model, stock, command->order_id, command);
        }
    }
    observations_book(model, command->sku, warehouse, &sighting, command);
    result->correction = model_version(model) >= 4 ? change : 0;
    return LEDGER_OK;
}

static enum ledger_verdict adjust_stock(struct model *model, const struct ledger_command *command)
{
    uint32_t warehouse = ledger_warehouse(command->warehouse);
    const struct stock_record record = state_record(model, command->sku, warehouse);
    const struct stock_record *now = &record;
    if (now->version == 0 && !command->force) {
        return LEDGER_SKU_NOT_FOUND;
    }
    if (command->has_expected_version && command->expected_version != now->version) {
        return LEDGER_VERSION_MISMATCH;
    }
    if (is_refused_for_size(model, command, command->quantity)) {
        return LEDGER_LIMIT_EXCEEDED;
    }
    if (command->quantity > LIMIT_QUANTITY - now->on_hand ||
        (command->force && -command->quantity > LIMIT_QUANTITY - now->observed.shortfall)) {
        return LEDGER_OVERFLOW;
    }
    int64_t needed = -command->quantity -
                     lots_named_blocked(model, level_of_command(command), -command->quantity);
    if (needed > 0 && !command->force && conditions_sellable(now) - needed < now->reserved &&
        !observations_saw_leave(model, command, command->sku, warehouse, -command->quantity)) {
        return LEDGER_INSUFFICIENT_STOCK;
    }
    enum ledger_verdict verdict = judge_size(model, command, command->quantity);
    if (verdict != LEDGER_OK) {
        return verdict;
    }
    state_change_stock(model, command->sku, warehouse, HISTORY_ADJUST, command->quantity, 0,
                       command->order_id, command);
    return LEDGER_OK;
}

void rules_stock(struct model *model, const struct ledger_command *command,
                 struct ledger_result *result)
{
    bool is_past = command->as_of_ms != 0 && command->as_of_ms < model->time_ms;
    const struct sighting sighting = {.time_ms = is_past ? command->as_of_ms : model->time_ms,
                                      .from = observations_here(model)};
    rules_approved(model, command, &sighting, result);
}

void rules_approved(struct model *model, const struct ledger_command *command,
                    const struct sighting *sighting, struct ledger_result *result)
{
    result->verdict = command->kind == LEDGER_SET_STOCK
                          ? set_stock(model, command, *sighting, result)
                          : adjust_stock(model, command);
    if (result->verdict == LEDGER_AWAITS_APPROVAL) {
        result->adjustment = model->last_adjustment;
    }
    rules_show_stock(model, command, result);
}

/* ---- orders, what they have in common ---- */

void rules_fail_line(struct model *model, struct ledger_result *result, const struct want *want,
                     int64_t available, enum ledger_verdict reason)
{
    if (model->failed.count == 0) {
        result->verdict = reason;
    }
    *array_add(&model->failed) =
        (struct ledger_failed_line){want->sku, want->warehouse, want->quantity, available, reason};
}

/* By the act that closed it; but what has come back is told first. */
enum ledger_verdict rules_closed_verdict(const struct order_record *order)
{
    if (state_outcome(order, 2) == ORDER_RETURNED) {
        return LEDGER_ORDER_RETURNED;
    }
    switch (order->state) {
    case ORDER_DEDUCTED:
        return LEDGER_ORDER_DEDUCTED;
    case ORDER_RELEASED:
        return LEDGER_ORDER_RELEASED;
    case ORDER_EXPIRED:
        return LEDGER_ORDER_EXPIRED;
    case ORDER_RETURNED:
        return LEDGER_ORDER_RETURNED;
    case ORDER_STATE_NONE:
    case ORDER_ACTIVE:
        break;
    }
    assert(false && "the order is not closed");
    return LEDGER_VERDICT_UNSPECIFIED;
}

void rules_count_held(struct model *model, const struct order_line *line, int64_t change)
{
    struct stock *stock = state_stock(model, line->sku, line->warehouse);
    stock->held += change;
    if (model->has_savepoint) {
        *array_add(&model->deeds) =
            (struct deed){DEED_HELD, (uint32_t)(stock - model->stocks.items), change};
    }
}

static int64_t open_of(const struct order_line *line)
{
    return line->reserved - line->deducted - line->released - line->expired;
}

/* Of a replaced order's line: the confirmed units that a late DeductNow goes on to sell. */
static int64_t sold_late(const struct model *model, const struct ledger_command *command,
                         const struct order_line *line)
{
    bool is_sale = command != NULL && command->kind == LEDGER_DEDUCT_NOW;
    for (uint32_t i = 0; is_sale && i < model->wants.count; i++) {
        const struct want *want = &model->wants.items[i];
        if (want->warehouse == line->warehouse && bytes_equal(want->sku, line->sku)) {
            return confirm_sold_late(model, want);
        }
    }
    return 0;
}

void rules_give_back(struct model *model, struct order_version *version, struct bytes order_id,
                     enum history_op op, const struct ledger_command *command)
{
    for (uint32_t i = 0; i < version->record.line_count; i++) {
        struct order_line *line = &version->lines[i];
        int64_t open = open_of(line);
        if (open > 0) {
            struct part part = waiting_part(line);
            struct moved by = {.reserved = -part.held, .backordered = -part.waiting};
            by.stays_confirmed = sold_late(model, command, line);
            *(op == HISTORY_EXPIRE ? &line->expired : &line->released) += open;
            line->released_last = op == HISTORY_RELEASE ? open : 0;
            line->backordered = 0;
            terms_count(model, &version->record, line, -open);
            rules_count_held(model, line, -part.held);
            state_move(model, line->sku, line->warehouse, op, by, order_id, command);
            lots_fit_pins(model, line);
        }
    }
}

/* Only what the very end of a hold has given back can be had once more, and only if it was that. */
static void forget_last_release(struct order_version *version)
{
    for (uint32_t i = 0; i < version->record.line_count; i++) {
        version->lines[i].released_last = 0;
    }
}

void rules_settle(struct model *model, struct order_version *version, enum order_state act)
{
    struct order_record *order = &version->record;
    for (uint32_t i = 0; i < order->line_count; i++) {
        if (open_of(&order->lines[i]) > 0) {
            forget_last_release(version);
            return;
        }
    }
    if (order->state == ORDER_ACTIVE && (act != ORDER_RELEASED || model_version(model) < 2)) {
        forget_last_release(version);
    }
    if (order->state == ORDER_ACTIVE && model_version(model) >= 2) {
        order->expires_ms = order->expires_hold_ms + model->credits_ms; /* stands still from now */
        order->expires_ms = order->confirmed_ms != 0 ? ORDER_NEVER_EXPIRES_MS : order->expires_ms;
        order->expires_hold_ms = 0;
    }
    order->state = act;
    order->closed_ms = model->time_ms;
    order->purge_ms = order->tombstone ? times_request_purge_ms(model, model->sent)
                                       : times_order_purge_ms(model, order->created_ms);
    if (order->purge_ms < model->no_trimming_before_ms) {
        model->no_trimming_before_ms = order->purge_ms;
    }
}

void rules_settle_released(struct model *model, struct order_version *version,
                           const struct ledger_command *command)
{
    struct order_record *order = &version->record;
    rules_settle(model, version, ORDER_RELEASED);
    if (model_version(model) >= 5 && order->state != ORDER_ACTIVE && order->confirmed_ms != 0 &&
        movements_is_backdated(model, command)) {
        order->released_ms = command->occurred_at_ms;
    }
}

/* ---- Reserve ---- */

int64_t rules_had_of(const struct order_line *line)
{
    return open_of(line) + line->deducted - line->returned;
}

/* Leaves in model->wants the lines that are to be held anew, and counts them. False: it conflicts
 * with what the order has. What was given back is not the order's any more; what was paid still is.
 * Of each line that it has, it must have exactly as much as is wanted; and the whole order must be
 * wanted, if all is said to be. Who has not asked for promises is told of what is there alone. */
static bool fits_order(struct model *model, const struct order_record *order,
                       const struct ledger_command *command, struct ledger_result *result,
                       uint32_t *fresh)
{
    bool whole = command->mode == LEDGER_RESERVE_WHOLE;
    struct wants *wants = &model->wants;
    uint32_t named = 0; /* of the lines that the order still has something of */
    uint32_t all = 0;
    bool fits = true;
    *fresh = 0;
    for (uint32_t i = 0; i < order->line_count; i++) {
        all += rules_had_of(&order->lines[i]) > 0;
    }
    wants_sort_by_appearance(wants);
    for (uint32_t i = 0; i < wants->count; i++) {
        const struct want want = wants->items[i];
        const struct order_line *line =
            state_order_line(order, (struct order_line *)order->lines, want.sku, want.warehouse);
        int64_t units = line != NULL ? rules_had_of(line) : 0;
        int64_t hidden = line != NULL && !command->allow_backorder ? line->backordered : 0;
        if (line == NULL && !whole) {
            wants->items[(*fresh)++] = want;
        } else if (units - hidden < want.quantity) {
            rules_fail_line(model, result, &want, units - hidden, LEDGER_ORDER_CONFLICT);
            fits = false;
        } else {
            fits = fits && units == want.quantity && hidden == 0;
            named++;
        }
    }
    return fits && (!whole || named == all);
}

/* The same by version 1, which went by what was ordered, whatever had become of it. */
static bool fits_order_1(struct model *model, const struct order_record *order, bool whole,
                         uint32_t *fresh)
{
    struct wants *wants = &model->wants;
    bool fits = !whole || wants->count == order->line_count;
    *fresh = 0;
    for (uint32_t i = 0; i < wants->count; i++) {
        const struct want *want = &wants->items[i];
        const struct order_line *line =
            state_order_line(order, (struct order_line *)order->lines, want->sku, want->warehouse);
        if (line == NULL) {
            fits = fits && !whole;
            wants->items[(*fresh)++] = *want;
        } else {
            fits = fits && line->reserved == want->quantity;
        }
    }
    return fits;
}

/* Is the hold to end later than it does? Version 1 let it be. */
bool rules_ends_later(const struct model *model, const struct order_record *order,
                      const struct ledger_command *command)
{
    return model_version(model) >= 2 && command->has_ttl && model->confirmed_ms == 0 &&
           model->time_ms - model->credits_ms + command->ttl_ms > order->expires_hold_ms;
}

bool rules_is_held_too_long(const struct model *model, const struct order_record *order,
                            const struct ledger_command *command)
{
    return rules_ends_later(model, order, command) &&
           times_elapsed(model, order->created_ms) + command->ttl_ms > model->settings.longest_hold;
}

bool rules_is_ttl_too_long(const struct model *model, const struct ledger_command *command,
                           struct ledger_result *result)
{
    int64_t longest_ms =
        command->allow_backorder ? model->settings.longest_hold : model->settings.longest_ttl;
    if (!command->has_ttl || command->ttl_ms <= longest_ms) {
        return false;
    }
    result->verdict = LEDGER_LIMIT_EXCEEDED;
    return true;
}

bool rules_has_too_many_lines(const struct model *model, uint32_t count,
                              struct ledger_result *result)
{
    if (count <= model->settings.most_lines) {
        return false;
    }
    result->verdict = LEDGER_LIMIT_EXCEEDED;
    return true;
}

/* True if something is to be done for the order, which is open: lines to hold, left in
 * model->wants, or a later end. Otherwise `result` has the verdict. */
static bool adds_something(struct model *model, const struct order_record *order,
                           const struct ledger_command *command, bool is_repeat,
                           struct ledger_result *result)
{
    bool whole = command->mode == LEDGER_RESERVE_WHOLE;
    uint32_t fresh = 0;
    if (is_repeat) {
        /* a partial order is not topped up */
    } else if (model_version(model) < 2 ? !fits_order_1(model, order, whole, &fresh)
                                        : !fits_order(model, order, command, result, &fresh)) {
        result->verdict = LEDGER_ORDER_CONFLICT;
        return false;
    }
    model->wants.count = fresh;
    if (fresh > 0 && order->line_count + fresh > model->settings.most_lines) {
        result->verdict = LEDGER_LIMIT_EXCEEDED;
        return false;
    }
    if (fresh == 0 && model->confirmed_ms == order->confirmed_ms &&
        !rules_ends_later(model, order, command) && !places_has_other(model, command) &&
        !terms_change(model, order)) {
        result->verdict = LEDGER_OK;
        result->replayed = true;
        return false;
    }
    return true;
}

/* The units are missing only because an observation has already seen this sale. */
static bool has_left(const struct model *model, const struct want *want, enum ledger_verdict reason)
{
    const struct ledger_command sale = {.occurred_at_ms = model->occurred_at_ms};
    int64_t confirmed = confirm_sold_late(model, want);
    if (confirmed > 0) { /* an observation that is net of them has not seen them leave */
        const struct stock_record *now =
            state_stock_now(state_stock(model, want->sku, want->warehouse));
        int64_t confirmed_ms = state_order_now(state_order(model, model->replaced))->confirmed_ms;
        if (observations_omit_order(model, want, confirmed_ms) &&
            confirmed > conditions_sellable(now)) {
            return false;
        }
    }
    return reason == LEDGER_INSUFFICIENT_STOCK && want->quantity <= quotas_cap(model, want, 0) &&
           observations_saw_leave(model, &sale, want->sku, want->warehouse, want->quantity);
}

static void check_stock(struct model *model, bool to_be_sold, bool may_wait,
                        struct ledger_result *result)
{
    const struct part none = {0};
    bool is_paid = confirm_is_confirmed(model, model->replaced);
    wants_sort_by_appearance(&model->wants);
    for (uint32_t i = 0; i < model->wants.count; i++) {
        const struct want *want = &model->wants.items[i];
        int64_t available;
        int64_t lacking;
        enum ledger_verdict reason =
            confirm_judge(model, want, NULL, may_wait, &available, &lacking);
        reason = to_be_sold ? lots_allow_named(model, want, reason, available) : reason;
        if (reason == LEDGER_OK && to_be_sold &&
            places_other_line(model, want->sku, want->warehouse) != NULL &&
            confirm_shippable(model, want, is_paid) < want->quantity) {
            reason = LEDGER_INSUFFICIENT_STOCK; /* promised, and not there */
            available = confirm_shippable(model, want, is_paid);
        }
        reason = has_left(model, want, reason)
                     ? LEDGER_OK
                     : movements_force(model, want, !to_be_sold, reason, &available);
        if (reason != LEDGER_OK) {
            rules_fail_line(model, result, want, available, reason);
        }
        waiting_note(model, want, none, lacking);
    }
}

bool rules_all_available(struct model *model, const struct ledger_command *command,
                         struct ledger_result *result)
{
    do {
        check_stock(model, command->kind == LEDGER_DEDUCT_NOW, command->allow_backorder, result);
        terms_check_limits(model, command, result);
    } while (model->failed.count != 0 && terms_reduce(model, command));
    return model->failed.count == 0;
}

static int by_line_key(const void *left, const void *right)
{
    const struct order_line *a = left;
    const struct order_line *b = right;
    return state_compare_keys(a->sku, a->warehouse, b->sku, b->warehouse);
}

void rules_hold(struct model *model, const struct ledger_command *command,
                const struct order_record *old)
{
    uint32_t had = old != NULL ? old->line_count : 0;
    struct order_version *version =
        state_change_order(model, command->order_id, had + model->wants.count);
    struct order_record *order = &version->record;
    if (old != NULL && rules_ends_later(model, order, command)) { /* `old` may have moved */
        order->expires_hold_ms = model->time_ms - model->credits_ms + command->ttl_ms;
    }
    if (old == NULL) {
        int64_t ttl_ms = command->has_ttl ? command->ttl_ms : model->settings.default_ttl;
        order->state = ORDER_ACTIVE;
        order->terms = model->terms;
        order->created_ms = model->time_ms;
        order->expires_hold_ms = model->time_ms - model->credits_ms + ttl_ms;
        order->actor = state_text(model, command->actor);
        order->reason = state_text(model, command->reason);
        if (order->expires_hold_ms < model->no_expiry_before_hold_ms) {
            model->no_expiry_before_hold_ms = order->expires_hold_ms;
        }
        if (model->confirmed_ms != 0) {
            order->confirmed_ms = model->confirmed_ms;
            order->expires_hold_ms = times_confirmed_row(model, model->confirmed_ms);
        }
    }
    for (uint32_t i = 0; i < model->wants.count; i++) {
        const struct want *want = &model->wants.items[i];
        struct order_line *line = &version->lines[had + i];
        line->sku = state_text(model, want->sku);
        line->warehouse = want->warehouse;
        line->reserved = want->quantity;
    }
    qsort(version->lines + had, model->wants.count, sizeof *version->lines, by_line_key);
    for (uint32_t i = had; i < order->line_count; i++) {
        struct order_line *line = &version->lines[i];
        const struct promise *promise = waiting_promise_of(model, line);
        terms_count(model, order, line, line->reserved);
        int64_t held = line->reserved - (promise != NULL ? promise->units : 0);
        if (held > 0) {
            state_change_stock(model, line->sku, line->warehouse, HISTORY_RESERVE, 0, held,
                               command->order_id, command);
            rules_count_held(model, line, held);
        }
    }
    for (uint32_t i = had; i < order->line_count; i++) {
        const struct promise *promise = waiting_promise_of(model, &version->lines[i]);
        if (promise != NULL) {
            waiting_begin(model, command, &version->lines[i], promise->units, promise);
        }
    }
    qsort(version->lines, order->line_count, sizeof *version->lines, by_line_key);
    if (order->confirmed_ms != model->confirmed_ms) {
        confirm_order(model, command, version, model->confirmed_ms);
    }
}

void rules_show_hold(struct model *model, const struct ledger_command *command,
                     struct ledger_result *result)
{
    const struct order_record *order = state_order_now(state_order(model, command->order_id));
    if (order != NULL) {
        result->order_state = state_outcome(order, model_version(model));
        result->expires_at_ms = order->state != ORDER_ACTIVE ? 0
                                : order->confirmed_ms != 0
                                    ? ORDER_NEVER_EXPIRES_MS
                                    : order->expires_hold_ms + model->credits_ms;
        places_show(model, command, result);
        waiting_show(model, command, result);
        if (result->verdict == LEDGER_OK && model_version(model) >= 6) {
            result->ended_limits = terms_ended_limits(model, command);
        }
    }
}

static const struct wish *first_of(const struct model *model, struct bytes order_id)
{
    const struct order *order = state_order(model, order_id);
    return state_order_now(order) != NULL ? order->versions.items[order->versions.count - 1].first
                                          : NULL;
}

bool rules_repeats_first(struct model *model, const struct ledger_command *command,
                         struct ledger_result *result)
{
    const struct wish *first = first_of(model, command->order_id);
    if (first == NULL || model->in_batch || !bytes_equal(first->request_id, command->request_id)) {
        return false;
    }
    if (!requests_same(first, model->sent, &model->wants)) {
        if (command->authenticated && !bytes_equal(first->actor, command->actor)) {
            return false;
        }
        result->verdict = LEDGER_IDEMPOTENCY_MISMATCH;
        return true;
    }
    result->verdict = LEDGER_OK;
    result->replayed = true;
    rules_show_hold(model, command, result);
    return true;
}

bool rules_repeats_partial(struct model *model, const struct ledger_command *command)
{
    const struct wish *first = first_of(model, command->order_id);
    if (model_version(model) < 6 || command->fill == LEDGER_FILL_ALL || first == NULL ||
        !requests_same(first, model->sent, &model->wants)) {
        return false;
    }
    const struct order_record *order = state_order_now(state_order(model, command->order_id));
    for (uint32_t i = 0; i < order->line_count; i++) {
        const struct order_line *line = &order->lines[i];
        int64_t asked = 0;
        int64_t ordered = 0;
        for (uint32_t k = 0; k < command->line_count; k++) {
            asked += bytes_equal(command->lines[k].sku, line->sku) ? command->lines[k].quantity : 0;
        }
        for (uint32_t k = 0; k < order->line_count; k++) {
            ordered += bytes_equal(order->lines[k].sku, line->sku) ? order->lines[k].reserved : 0;
        }
        if (asked == 0 || ordered > asked ||
            (line->released | line->expired | line->returned | line->backordered) != 0) {
            return false;
        }
    }
    return true;
}

/* An order remembers the request that made it, from version 2 on. */
void rules_note_first(struct model *model, const struct ledger_command *command)
{
    struct order *order = state_order(model, command->order_id);
    struct order_version *version = &order->versions.items[order->versions.count - 1];
    if (command->request_id.len == 0 || model_version(model) < 2 || model->in_batch) {
        return; /* a batch remembers for itself */
    }
    wants_take(&model->wants, command->lines, command->line_count); /* as they were asked for */
    version->first = requests_note(model, model->sent);
    *array_add(&model->firsts) = (struct wish *)version->first;
    version->record.request.id = 1; /* as long as a hash, where bytes are counted */
}

static void reserve_more(struct model *model, const struct order_record *order,
                         const struct ledger_command *command, bool is_repeat,
                         struct ledger_result *result)
{
    if (order->state != ORDER_ACTIVE) {
        result->verdict = rules_closed_verdict(order);
    } else if (rules_is_held_too_long(model, order, command)) {
        result->verdict = LEDGER_LIMIT_EXCEEDED;
    } else if (command->mode == LEDGER_RESERVE_SET_LINES) {
        rules_set_lines(model, order, command, result);
    } else if (!adds_something(model, order, command, is_repeat, result)) {
        /* the verdict is there */
    } else if (!requests_in_time(model, command)) {
        result->verdict = LEDGER_REQUEST_EXPIRED;
    } else if (!places_refuse(model, command, result) &&
               !terms_refuse_old_units(model, command, result) &&
               rules_all_available(model, command, result)) {
        terms_apply(model, command);
        places_take(model, command, true);
        rules_hold(model, command, state_order_now(state_order(model, command->order_id)));
        result->verdict = LEDGER_OK;
    }
    /* Nothing else would tell its repetition once the order has changed again. */
    model->is_to_be_kept =
        result->verdict == LEDGER_OK && command->request_id.len != 0 && model_version(model) >= 2;
}

void rules_reserve(struct model *model, const struct ledger_command *command,
                   struct ledger_result *result)
{
    const struct order_record *order = state_order_now(state_order(model, command->order_id));
    if (rules_repeats_first(model, command, result)) {
        return;
    }
    if (rules_is_ttl_too_long(model, command, result)) {
        rules_show_hold(model, command, result);
        return;
    }
    places_look(model, command);
    if (!terms_resolve(model, command, result)) {
        rules_show_hold(model, command, result);
        return;
    }
    confirm_look(model, command);
    if (order != NULL && order->state == ORDER_ACTIVE &&
        order->confirmed_ms != model->confirmed_ms && command->mode != LEDGER_RESERVE_SET_LINES &&
        !command->force && !confirm_is_all_there(model, order, result)) {
        rules_show_hold(model, command, result);
        return;
    }
    const struct bytes pins = lots_replaced_pins(model, command);
    bool is_repeat = rules_repeats_partial(model, command);
    if (!is_repeat && !places_choose(model, command, result)) {
        /* the pool is refused */
    } else if (order != NULL) {
        reserve_more(model, order, command, is_repeat, result);
    } else if (!requests_in_time(model, command)) {
        result->verdict = LEDGER_REQUEST_EXPIRED;
    } else if (!places_refuse(model, command, result) &&
               !rules_has_too_many_lines(model, model->wants.count, result) &&
               rules_all_available(model, command, result)) {
        places_take(model, command, true);
        rules_hold(model, command, NULL);
        rules_note_first(model, command);
        result->verdict = LEDGER_OK;
    }
    if (pins.len != 0 && result->verdict == LEDGER_OK && !result->replayed) {
        lots_inherit_held_pins(model, command, pins);
    }
    lots_pin(model, command, result);
    rules_show_hold(model, command, result); /* refused or not */
}

/* Under a request id whose refusal may have been forgotten. */
static bool too_late_to_act(const struct model *model, const struct ledger_command *command)
{
    return command->request_id.len != 0 && !requests_in_time(model, command);
}

/* ---- Deduct ---- */

/* Units of the line that can be deducted: what is open; or what the hold had at its end, by time or
 * by a release, if it is taken again. */
static int64_t deductible(const struct order_line *line, bool reacquire)
{
    return reacquire ? line->expired + line->released_last : open_of(line);
}

struct rest {
    bool expired;
    bool released;
};

static struct rest rest_of(const struct order_record *order)
{
    struct rest rest = {0};
    for (uint32_t i = 0; order->state != ORDER_ACTIVE && i < order->line_count; i++) {
        rest.expired = rest.expired || order->lines[i].expired > 0;
        rest.released = rest.released || order->lines[i].released_last > 0;
    }
    return rest;
}

/* Without lines everything is meant that can be had. */
void rules_want_everything(struct model *model, const struct order_record *order, bool reacquire)
{
    struct wants *wants = &model->wants;
    wants->items = memory_realloc(wants->items, (order->line_count + 1) * sizeof *wants->items);
    wants->count = 0;
    for (uint32_t i = 0; i < order->line_count; i++) {
        const struct order_line *line = &order->lines[i];
        if (deductible(line, reacquire) > 0) {
            wants->items[wants->count++] =
                (struct want){line->sku, line->warehouse, deductible(line, reacquire), i};
        }
    }
}

/* If the shipment left before its confirmed order was released, the time of that release, which is
 * to be taken back; else 0. */
static int64_t mistaken_release(const struct model *model, const struct order_record *order,
                                const struct want *want)
{
    const struct stock_record now = state_record(model, want->sku, want->warehouse);
    int64_t left_ms = model->occurred_at_ms;
    int64_t released_ms = order->released_ms != 0
                              ? order->released_ms
                              : movements_after_observation(&now, order->closed_ms);
    bool is_mistaken = model_version(model) >= 5 && order->confirmed_ms != 0 && left_ms != 0 &&
                       left_ms < model->time_ms && left_ms < released_ms;
    return is_mistaken && now.reserved + want->quantity <= LIMIT_QUANTITY ? released_ms : 0;
}

/* If the hold is gone, what is free must suffice, else what is there, for orders may hold more.
 * What is only promised can't be sold. */
static enum ledger_verdict judge_sale(const struct model *model, const struct order_record *order,
                                      const struct order_line *line, const struct want *want,
                                      int64_t *available)
{
    const struct stock_record now = state_record(model, want->sku, want->warehouse);
    bool could_be_seen = !observations_omit_order(model, want, order->confirmed_ms);
    enum ledger_verdict reason;
    if (order->state != ORDER_ACTIVE) {
        reason = stocks_judge_hold(model, want, (struct part){0}, available);
        reason = lots_allow_named(model, want, reason, *available);
        could_be_seen =
            could_be_seen || mistaken_release(model, order, want) <= stock_basis_ms(&now);
    } else {
        int64_t held = waiting_part(line).held;
        int64_t present = conditions_sellable(&now) -
                          (order->confirmed_ms != 0 ? 0 : now.confirmed) +
                          lots_named_blocked(model, LEVEL_OF(want), want->quantity);
        *available = between(0, present, held);
        reason = want->quantity > *available ? LEDGER_INSUFFICIENT_STOCK : LEDGER_OK;
        could_be_seen = could_be_seen && want->quantity <= held;
    }
    return could_be_seen && has_left(model, want, reason)
               ? LEDGER_OK
               : movements_force(model, want, false, reason, available);
}

/* Does the order have what the command names? And does the stock, if it is to be sold? */
static bool all_deductible(struct model *model, const struct order_record *order, bool reacquire,
                           bool to_be_sold, struct ledger_result *result)
{
    wants_sort_by_appearance(&model->wants);
    for (uint32_t i = 0; i < model->wants.count; i++) {
        const struct want *want = &model->wants.items[i];
        const struct order_line *line =
            state_order_line(order, (struct order_line *)order->lines, want->sku, want->warehouse);
        int64_t available = line != NULL ? deductible(line, reacquire) : 0;
        enum ledger_verdict reason = want->quantity > available ? LEDGER_QUANTITY_EXCEEDS_OPEN
                                     : to_be_sold ? judge_sale(model, order, line, want, &available)
                                                  : LEDGER_OK;
        if (reason != LEDGER_OK) {
            rules_fail_line(model, result, want, available, reason);
        }
    }
    return model->failed.count == 0;
}

/* Opens the units of a closed order again. Returns how many of them are held now. */
static int64_t take_again(struct model *model, const struct order_record *order,
                          struct order_line *line, const struct want *want,
                          const struct ledger_command *command)
{
    if (line->expired > 0) {
        line->expired -= want->quantity;
    } else {
        line->released -= want->quantity;
        line->released_last -= want->quantity;
    }
    const struct moved by = {.reserved = want->quantity,
                             .occurred_ms = mistaken_release(model, order, want),
                             .more_follows = true,
                             .departure = &line->departure};
    if (by.occurred_ms == 0) {
        return 0;
    }
    rules_count_held(model, line, want->quantity);
    state_move(model, line->sku, line->warehouse, HISTORY_RESERVE, by, command->order_id, command);
    return want->quantity;
}

static void take(struct model *model, struct order_version *version, bool reacquire,
                 const struct ledger_command *command)
{
    struct order_record *order = &version->record;
    wants_sort_by_key(&model->wants);
    for (uint32_t i = 0; i < model->wants.count; i++) {
        const struct want *want = &model->wants.items[i];
        struct order_line *line =
            state_order_line(order, version->lines, want->sku, want->warehouse);
        terms_count(model, order, line, reacquire ? want->quantity : 0);
        int64_t held = reacquire ? take_again(model, order, line, want, command)
                                 : lesser(waiting_part(line).held, want->quantity);
        const struct moved by = {.on_hand = -want->quantity,
                                 .reserved = -held,
                                 .backordered = reacquire ? 0 : held - want->quantity,
                                 .line_lots = &line->lots};
        line->backordered += by.backordered;
        line->deducted += want->quantity;
        rules_count_held(model, line, -held);
        arrivals_depart(model,
                        (struct booking){line->sku, line->warehouse, HISTORY_DEDUCT, by,
                                         command->order_id, command},
                        &line->departure, line->deducted - want->quantity,
                        line->deducted - line->returned);
        lots_fit_pins(model, line);
    }
    if (reacquire && model_version(model) >= 5 && order->confirmed_ms != 0 &&
        order->released_ms == 0) {
        order->released_ms = order->closed_ms;
    }
}

bool rules_may_go_on(const struct model *model, const struct order_record *order,
                     const struct ledger_command *command, bool is_repeated,
                     struct ledger_result *result)
{
    /* Who asks for all and was granted it has left nothing that expires: what has expired since a
     * part was paid is still to be had. Version 1 took any whole Deduct for a repetition. */
    struct rest rest = rest_of(order);
    bool has_rest = rest.expired || rest.released;
    bool reacquires = command->reacquire || command->force;
    if (is_repeated && order->state == ORDER_DEDUCTED && (!has_rest || model_version(model) < 2)) {
        result->verdict = LEDGER_OK;
        result->replayed = true;
    } else if (reacquires && model_version(model) >= 4 &&
               (order->replaced_by.len != 0 || state_outcome(order, 4) == ORDER_RETURNED)) {
        result->verdict = rules_closed_verdict(order);
    } else if (order->state != ORDER_ACTIVE && !(has_rest && reacquires)) {
        result->verdict = rest.expired && model_version(model) >= 2 ? LEDGER_ORDER_EXPIRED
                          : rest.released                           ? LEDGER_ORDER_RELEASED
                                                                    : rules_closed_verdict(order);
    } else if (too_late_to_act(model, command)) {
        result->verdict = LEDGER_REQUEST_EXPIRED;
    } else {
        return true;
    }
    return false;
}

void rules_deduct(struct model *model, const struct ledger_command *command,
                  struct ledger_result *result)
{
    const struct order_record *order = state_order_now(state_order(model, command->order_id));
    bool whole = command->line_count == 0;
    if (order == NULL) {
        result->verdict = LEDGER_ORDER_NOT_FOUND;
        return;
    }
    result->order_state = state_outcome(order, model_version(model));
    if (model_version(model) >= 7 && command->force && result->order_state == ORDER_RETURNED) {
        result->verdict = LEDGER_ORDER_RETURNED;
        return;
    }
    if (!rules_may_go_on(model, order, command, whole, result)) {
        return;
    }
    bool reacquire = order->state != ORDER_ACTIVE;
    if (whole) {
        rules_want_everything(model, order, reacquire);
    }
    if (reacquire) {
        terms_keep(model, command);
    }
    (void)all_deductible(model, order, reacquire, true, result);
    terms_check_limits(model, command, result);
    if (model->failed.count != 0) {
        return;
    }
    struct order_version *version = state_change_order(model, command->order_id, order->line_count);
    take(model, version, reacquire, command);
    if (command->final && !reacquire) {
        rules_give_back(model, version, command->order_id, HISTORY_RELEASE, command);
    }
    rules_settle(model, version, ORDER_DEDUCTED);
    result->verdict = LEDGER_OK;
    result->order_state = state_outcome(&version->record, model_version(model));
}

/* ---- Release ---- */

/* So that a Reserve which comes late can't make a hold that nobody would give back. */
void rules_leave_tombstone(struct model *model, struct bytes order_id,
                           const struct ledger_command *command)
{
    struct order_version *version = state_change_order(model, order_id, 0);
    version->record.tombstone = true;
    version->record.created_ms = model->time_ms;
    version->record.actor = state_text(model, command->actor);
    version->record.reason = state_text(model, command->reason);
    rules_settle(model, version, ORDER_RELEASED);
}

static void release_lines(struct model *model, const struct ledger_command *command,
                          struct order_version *version)
{
    wants_sort_by_key(&model->wants);
    for (uint32_t i = 0; i < model->wants.count; i++) {
        const struct want *want = &model->wants.items[i];
        struct order_line *line =
            state_order_line(&version->record, version->lines, want->sku, want->warehouse);
        int64_t promised = line->backordered;
        line->backordered = promised > want->quantity ? promised - want->quantity : 0;
        promised -= line->backordered; /* so much of it is given up, the rest is given back */
        struct moved by = {.reserved = promised - want->quantity, .backordered = -promised};
        line->released += want->quantity;
        line->released_last = want->quantity;
        terms_count(model, &version->record, line, -want->quantity);
        rules_count_held(model, line, by.reserved);
        state_move(model, line->sku, line->warehouse, HISTORY_RELEASE, by, command->order_id,
                   command);
        lots_fit_pins(model, line);
    }
}

void rules_release(struct model *model, const struct ledger_command *command,
                   struct ledger_result *result)
{
    const struct order_record *order = state_order_now(state_order(model, command->order_id));
    bool whole = command->line_count == 0;
    if (order == NULL && !whole) {
        result->verdict = LEDGER_ORDER_NOT_FOUND;
        return;
    }
    result->order_state =
        order != NULL ? state_outcome(order, model_version(model)) : ORDER_STATE_NONE;
    result->existed = order != NULL && !order->tombstone;
    if ((order == NULL || order->state == ORDER_ACTIVE) && too_late_to_act(model, command)) {
        result->verdict = LEDGER_REQUEST_EXPIRED;
        return;
    }
    if (order == NULL) {
        rules_leave_tombstone(model, command->order_id, command);
        result->verdict = LEDGER_OK;
        result->order_state = ORDER_RELEASED;
        return;
    }
    if (whole && (order->state == ORDER_RELEASED || order->state == ORDER_EXPIRED)) {
        result->verdict = LEDGER_OK;
        result->replayed = true;
        return;
    }
    if (order->state != ORDER_ACTIVE) {
        result->verdict = rules_closed_verdict(order);
        return;
    }
    if (command->unless_confirmed && order->confirmed_ms != 0) {
        result->verdict = LEDGER_ORDER_CONFLICT;
        return;
    }
    if (!all_deductible(model, order, false, false, result)) {
        return;
    }
    struct order_version *version = state_change_order(model, command->order_id, order->line_count);
    if (whole) {
        rules_give_back(model, version, command->order_id, HISTORY_RELEASE, command);
    } else {
        release_lines(model, command, version);
    }
    rules_settle_released(model, version, command);
    result->verdict = LEDGER_OK;
    result->order_state = state_outcome(&version->record, model_version(model));
}
