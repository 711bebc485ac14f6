/*
 * times.c - ledger time, and wrong clocks from version 5 on. The ledger converts stored times when
 * it reads them; the model rewrites everything when time is set back.
 */
#include <stdlib.h>

#include "base/limits.h"
#include "lots.h"
#include "state.h"

static const int64_t minute_ms = 60000;
static const int64_t hour_ms = 3600000;
static const int64_t week_ms = INT64_C(7) * 24 * 3600000;

static int64_t clamp(int64_t value, int64_t least, int64_t most)
{
    if (value < least) {
        return least;
    }
    return value > most ? most : value;
}

int64_t times_elapsed(const struct model *model, int64_t since_ms)
{
    int64_t elapsed_ms = model->time_ms - since_ms;
    for (uint32_t i = 0; i < model->jumps.count; i++) {
        const struct leap *jump = &model->jumps.items[i];
        elapsed_ms -= jump->counts ? 0 : jump->to_ms - clamp(since_ms, jump->from_ms, jump->to_ms);
    }
    return elapsed_ms;
}

static bool is_young(const struct model *model, int64_t age_ms)
{
    return model->is_born_empty && model->retention_ms <= model->born_ms + age_ms;
}

static int64_t wrong_since(const struct model *model, int64_t lead_ms)
{
    int64_t since_ms = is_young(model, week_ms) ? 2 : 0;
    for (uint32_t i = 0; i < model->jumps.count; i++) {
        const struct leap *jump = &model->jumps.items[i];
        if (jump->to_ms - jump->from_ms + minute_ms >= lead_ms &&
            times_elapsed(model, jump->to_ms) <= week_ms) {
            since_ms = jump->from_ms + 1;
        }
    }
    return since_ms;
}

/* The first time that an entry had after ledger time went wrong; 0 if that is not known. */
static int64_t first_wrong_stamp(const struct model *model, int64_t lead_ms)
{
    int64_t since_ms = wrong_since(model, lead_ms);
    for (uint32_t i = model->jumps.count; i > 0; i--) {
        const struct leap *jump = &model->jumps.items[i - 1];
        if (jump->from_ms + 1 == since_ms && jump->to_ms - jump->from_ms + minute_ms >= lead_ms) {
            return i == 1 && model->jumps.count == 32 ? 0 : jump->to_ms;
        }
    }
    return since_ms != 0 ? model->born_ms + model->delayed_ms - model->rewound_ms : 0;
}

/* ---- requests ---- */

static bool is_still_kept(const struct model *model, int64_t requested_at_ms, int64_t life_ms)
{
    return times_elapsed(model, requested_at_ms - hour_ms) <= life_ms;
}

static int64_t oldest_kept(const struct model *model, int64_t life_ms)
{
    int64_t too_old_ms = -LIMIT_TIME_MS;
    int64_t kept_ms = model->time_ms + hour_ms;
    while (kept_ms - too_old_ms > 1) {
        int64_t middle_ms = too_old_ms + ((kept_ms - too_old_ms) / 2);
        *(is_still_kept(model, middle_ms, life_ms) ? &kept_ms : &too_old_ms) = middle_ms;
    }
    return kept_ms;
}

static bool goes_by_clocks(const struct model *model)
{
    return model->wall_offset_ms < 0 && model->accepted_lead_ms != 0 &&
           -model->wall_offset_ms <= model->accepted_lead_ms + minute_ms;
}

bool times_request_is_new(const struct model *model, int64_t requested_at_ms)
{
    int64_t life_ms = settings_request_retention(model, requested_at_ms);
    int64_t wall_ms = model->time_ms + model->wall_offset_ms;
    bool fits_clocks = requested_at_ms <= wall_ms + hour_ms;
    if (requested_at_ms < model->oldest_request_ms) {
        return false;
    }
    if (requested_at_ms > model->time_ms + hour_ms) {
        return fits_clocks;
    }
    return is_still_kept(model, requested_at_ms, life_ms) ||
           (goes_by_clocks(model) && fits_clocks && wall_ms - requested_at_ms <= life_ms - hour_ms);
}

int64_t times_request_purge_ms(const struct model *model, const struct ledger_command *command)
{
    int64_t purge_ms = model->retention_ms + model->settings.request_retention;
    if (model->wall_offset_ms > 0) {
        purge_ms +=
            clamp(command->requested_at_ms - hour_ms - model->time_ms, 0, model->wall_offset_ms);
    }
    if (goes_by_clocks(model)) {
        int64_t wall_ms = model->time_ms + model->wall_offset_ms;
        purge_ms += clamp(command->requested_at_ms - hour_ms - wall_ms, 0, -model->wall_offset_ms);
    }
    return purge_ms;
}

bool times_outlasts_order(const struct model *model, const struct ledger_command *command)
{
    int64_t kept_ms = times_request_purge_ms(model, command) - model->retention_ms;
    return kept_ms > model->settings.order_retention && kept_ms > model->settings.request_retention;
}

int64_t times_order_purge_ms(const struct model *model, int64_t created_ms)
{
    bool is_delayed =
        created_ms <= model->delayed_at_ms && model->retention_ms < model->delayed_from_ms;
    return (is_delayed ? model->delayed_from_ms : model->retention_ms) +
           model->settings.order_retention;
}

static void delay(struct model *model, int64_t by_ms)
{
    by_ms = model->retention_ms > 2 ? clamp(by_ms, 0, model->retention_ms - 2) : 0;
    model->delayed_at_ms = model->time_ms;
    model->delayed_from_ms = clamp(model->retention_ms, model->delayed_from_ms, INT64_MAX);
    model->retention_ms -= by_ms;
    model->born_ms -= by_ms;
    model->delayed_ms += by_ms;
}

static void refuse_before(struct model *model, int64_t time_ms)
{
    model->oldest_request_ms = clamp(time_ms, model->oldest_request_ms, INT64_MAX);
}

static void take_offset(struct model *model, int64_t offset_ms)
{
    int64_t wall_ms = model->time_ms + offset_ms;
    int64_t life_ms = settings_request_retention(model, wall_ms);
    model->wall_offset_ms = offset_ms;
    if (offset_ms < 0 && model->accepted_lead_ms + offset_ms > 1000) {
        model->accepted_lead_ms = -offset_ms;
    }
    if (offset_ms >= 0 || goes_by_clocks(model)) {
        return;
    }
    if (is_young(model, life_ms)) {
        model->accepted_lead_ms = -offset_ms;
    } else if (is_still_kept(model, wall_ms, life_ms) && wrong_since(model, -offset_ms) != 0) {
        model->accepted_lead_ms = -offset_ms;
        refuse_before(model, oldest_kept(model, life_ms));
    }
    if (goes_by_clocks(model)) {
        delay(model, -offset_ms);
    }
}

/* ---- times in commands ---- */

static int64_t converted(const struct model *model, const struct ledger_command *command,
                         int64_t time_ms, bool is_movement)
{
    int64_t offset_ms = model->wall_offset_ms;
    int64_t wall_ms = model->time_ms + offset_ms;
    int64_t distance_ms = llabs(command->requested_at_ms - wall_ms);
    if (time_ms == 0 || time_ms > wall_ms + 10000) {
        return time_ms;
    }
    if (time_ms > model->time_ms + 10000) {
        if (command->requested_at_ms != 0 &&
            command->requested_at_ms < model->time_ms + (offset_ms / 2)) {
            return time_ms;
        }
        return is_movement ? model->time_ms : clamp(time_ms - offset_ms, 2, INT64_MAX);
    }
    bool has_clocks_time = command->requested_at_ms != 0
                               ? distance_ms < hour_ms && distance_ms < -offset_ms / 2
                               : offset_ms < 0 && wrong_since(model, -offset_ms) != 0;
    return has_clocks_time && time_ms >= wrong_since(model, -offset_ms) ? time_ms - offset_ms
                                                                        : time_ms;
}

struct ledger_command times_converted(const struct model *model,
                                      const struct ledger_command *command)
{
    struct ledger_command copy = *command;
    copy.as_of_ms = converted(model, command, command->as_of_ms, false);
    copy.orders_until_ms = converted(model, command, command->orders_until_ms, false);
    copy.counted_at_ms = converted(model, command, command->counted_at_ms, false);
    copy.occurred_at_ms = converted(model, command, command->occurred_at_ms, true);
    return copy;
}

/* ---- setting time back ---- */

static void fix(const struct leap *rewind, int64_t *time_ms)
{
    if (*time_ms >= rewind->kept_before_ms) {
        *time_ms = clamp(*time_ms - (rewind->to_ms - rewind->from_ms), rewind->from_ms, INT64_MAX);
    }
}

int64_t times_from_stored(const struct model *model, int64_t stored_ms)
{
    for (uint32_t i = 0; i < model->rewinds.count; i++) {
        fix(&model->rewinds.items[i], &stored_ms);
    }
    return stored_ms;
}

static void fix_observed(const struct leap *rewind, struct stock_observed *observed)
{
    fix(rewind, &observed->time_ms);
    fix(rewind, &observed->newest_ms);
    fix(rewind, &observed->basis_ms);
    fix(rewind, &observed->shortfall_ms);
    fix(rewind, &observed->orders_until_ms);
    fix(rewind, &observed->stale_ms);
    fix(rewind, &observed->skipped_ms);
    fix(rewind, &observed->assumed_ms);
    fix(rewind, &observed->last_count_ms);
    fix(rewind, &observed->lots_ms);
    fix(rewind, &observed->lots_booked_ms);
    fix(rewind, &observed->lots_counted_ms);
    fix(rewind, &observed->marks[DAMAGED].stated_ms);
    fix(rewind, &observed->marks[INSPECTION].stated_ms);
}

static void fix_departure(const struct leap *rewind, struct departure *departure)
{
    fix(rewind, &departure->first_ms);
    fix(rewind, &departure->last_ms);
    fix(rewind, &departure->owed_ms);
}

static void fix_stock(const struct leap *rewind, struct stock_record *stock)
{
    fix(rewind, &stock->created_ms);
    fix(rewind, &stock->updated_ms);
    fix(rewind, &stock->counted_ms);
    fix(rewind, &stock->allowance.unexplained_ms);
    fix(rewind, &stock->allowance.unexplained_since_ms);
    fix_observed(rewind, &stock->observed);
}

void model_convert_stored_stock(const struct model *model, struct stock_record *stock)
{
    for (uint32_t i = 0; i < model->rewinds.count; i++) {
        fix_stock(&model->rewinds.items[i], stock);
    }
}

static void fix_change(const struct leap *rewind, struct change *change)
{
    fix(rewind, &change->row.time_ms);
    fix(rewind, &change->row.occurred_ms);
    fix(rewind, &change->row.confirmed_ms);
    fix(rewind, &change->row.details.previous_basis_ms);
    fix(rewind, &change->row.details.last_count_ms);
    fix(rewind, &change->row.details.basis_ms);
    fix(rewind, &change->row.details.withdrawn_ms);
    struct net_terms *terms[] = {&change->row.details.basis_terms, &change->row.details.terms};
    for (int i = 0; i < 2; i++) {
        fix(rewind, &terms[i]->orders_until_ms);
        fix(rewind, &terms[i]->assumed_ms);
        fix(rewind, &terms[i]->stated_ms[DAMAGED]);
        fix(rewind, &terms[i]->stated_ms[INSPECTION]);
    }
    fix(rewind, &change->row.report_ms);
    fix_stock(rewind, &change->after);
}

static void fix_stocks(struct model *model, const struct leap *rewind)
{
    for (uint32_t i = 0; i < model->stocks.count; i++) {
        for (uint32_t k = 0; k < model->stocks.items[i].changes.count; k++) {
            fix_change(rewind, &model->stocks.items[i].changes.items[k]);
        }
    }
    for (uint32_t i = 0; i < model->switches.count; i++) {
        fix_change(rewind, &model->switches.items[i].change);
    }
    for (uint32_t i = 0; i < model->requests.count; i++) {
        fix_stock(rewind, &model->requests.items[i].reply.stock);
    }
    for (uint32_t i = 0; i < model->imported.count; i++) {
        fix(rewind, &model->imported.items[i].did.as_of_ms);
        fix(rewind, &model->imported.items[i].did.observed_ms);
        fix_observed(rewind, &model->imported.items[i].did.before);
        fix_observed(rewind, &model->imported.items[i].did.replaced.before);
    }
    for (uint32_t i = 0; i < model->cutoffs.count; i++) {
        fix(rewind, &model->cutoffs.items[i].cutoff.as_of_ms);
        fix(rewind, &model->cutoffs.items[i].cutoff.booked_ms);
    }
    for (uint32_t i = 0; i < model->adjustments.count; i++) {
        fix(rewind, &model->adjustments.items[i].record.asked_ms);
        fix(rewind, &model->adjustments.items[i].record.given_ms);
        fix(rewind, &model->adjustments.items[i].record.orders_until_ms);
    }
    for (uint32_t i = 0; i < model->countings.count; i++) {
        struct counting *counting = &model->countings.items[i];
        fix(rewind, &counting->record.opened_ms);
        fix(rewind, &counting->record.closed_ms);
        for (uint32_t k = 0; k < counting->lines.count; k++) {
            fix(rewind, &counting->lines.items[k].line.counted_ms);
            fix(rewind, &counting->lines.items[k].line.until_ms);
        }
    }
}

static void fix_orders(struct model *model, const struct leap *rewind)
{
    for (uint32_t i = 0; i < model->orders.count; i++) {
        for (uint32_t k = 0; k < model->orders.items[i].versions.count; k++) {
            struct order_version *version = &model->orders.items[i].versions.items[k];
            struct order_record *order = &version->record;
            for (uint32_t line = 0; line < order->line_count; line++) {
                fix_departure(rewind, &version->lines[line].departure);
            }
            fix(rewind, &order->released_ms);
            fix(rewind, &order->created_ms);
            fix(rewind, &order->closed_ms);
            fix(rewind, &order->confirmed_ms);
            if (order->confirmed_ms == 0) {
                fix(rewind, &order->expires_ms);
            }
        }
    }
    for (uint32_t i = 0; i < model->shipments.count; i++) {
        fix(rewind, &model->shipments.items[i].record.created_ms);
        fix(rewind, &model->shipments.items[i].record.closed_ms);
        for (uint32_t k = 0; k < model->shipments.items[i].lines.count; k++) {
            fix_departure(rewind, &model->shipments.items[i].lines.items[k].departure);
        }
    }
}

static void fix_lots(struct model *model, const struct leap *rewind)
{
    for (uint32_t i = 0; i < model->lots.count; i++) {
        fix(rewind, &model->lots.items[i].record.recalled_ms);
        fix(rewind, &model->lots.items[i].record.unblocked_ms);
        fix(rewind, &model->lots.items[i].record.earlier_recalled_ms);
        fix(rewind, &model->lots.items[i].record.earlier_unblocked_ms);
        fix(rewind, &model->lots.items[i].record.forgotten_until_ms);
    }
    for (uint32_t i = 0; i < model->stocked_lots.count; i++) {
        struct lot_balance *balance = &model->stocked_lots.items[i].balance;
        fix(rewind, &balance->deficit_ms);
        fix(rewind, &balance->stated_ms);
        fix(rewind, &balance->unsettled_ms);
        fix(rewind, &balance->arrived_ms);
        fix(rewind, &balance->overruled_ms);
    }
    lots_refresh_later(model, (struct bytes){0});
}

static void fix_users(struct model *model, const struct leap *rewind)
{
    for (uint32_t i = 0; i < model->users.count; i++) {
        struct user_record *user = &model->users.items[i];
        fix(rewind, &user->created_ms);
        fix(rewind, &user->updated_ms);
        for (uint32_t k = 0; k < user->token_count; k++) {
            fix(rewind, &user->tokens[k].added_ms);
            fix(rewind, &user->tokens[k].expires_ms);
        }
        model->users_changed = model->last_index;
    }
}

/* What was there at that time, by the rows before that position. */
static int64_t expected_before(const struct stock *stock, int64_t time_ms, struct row_link from)
{
    if (stock == NULL || from.index == 0) {
        return 0;
    }
    struct stock earlier = *stock;
    earlier.changes.count = 1;
    for (uint32_t i = 0; i < stock->changes.count; i++) {
        const struct history_record *row = &stock->changes.items[i].row;
        if (row->op != 0 && !observations_is_from(row, from)) {
            earlier.changes.count = i + 1;
        }
    }
    return observations_expected(&earlier, time_ms, from, 0);
}

/* A rewind can move an observation and a later sale to the same millisecond. Count lines keep
 * what they found, so this sums the change: -1 before, and +1 after. */
static void sum_blur(struct model *model, int64_t sign)
{
    for (uint32_t i = 0; i < model->countings.count; i++) {
        const struct counting *counting = &model->countings.items[i];
        for (uint32_t k = 0; k < counting->lines.count; k++) {
            struct counted_sku *known = &counting->lines.items[k];
            const struct stock *stock = state_stock(model, known->sku, counting->record.warehouse);
            known->blurred +=
                sign * expected_before(stock, known->line.counted_ms, known->line.from);
        }
    }
}

static void set_back(struct model *model, int64_t by_ms)
{
    int64_t to_ms = model->time_ms - by_ms;
    int64_t since_ms = wrong_since(model, by_ms);
    int64_t pivot_ms = since_ms != 0 && since_ms < to_ms ? since_ms : to_ms;
    const struct leap rewind = {.from_ms = pivot_ms,
                                .to_ms = pivot_ms + by_ms,
                                .kept_before_ms =
                                    clamp(first_wrong_stamp(model, by_ms), pivot_ms, to_ms)};
    int64_t life_ms = settings_request_retention(model, to_ms);
    take_offset(model, -by_ms);
    int64_t by_clocks_ms = goes_by_clocks(model) ? to_ms - life_ms + hour_ms : INT64_MAX;
    refuse_before(model, clamp(oldest_kept(model, life_ms), INT64_MIN, by_clocks_ms));
    model->oldest_request_ms = clamp(model->oldest_request_ms, 0, to_ms);
    if (!goes_by_clocks(model)) {
        delay(model, by_ms);
    }
    model->accepted_lead_ms = 0;
    fix(&rewind, &model->delayed_at_ms);
    sum_blur(model, -1);
    fix_stocks(model, &rewind);
    sum_blur(model, 1);
    fix_orders(model, &rewind);
    fix_lots(model, &rewind);
    fix_users(model, &rewind);
    for (uint32_t i = 0; i < model->jumps.count; i++) {
        fix(&rewind, &model->jumps.items[i].from_ms);
        fix(&rewind, &model->jumps.items[i].to_ms);
    }
    fix(&rewind, &model->gone_until_ms);
    fix(&rewind, &model->placed_ms);
    model->time_ms -= by_ms;
    model->credits_ms -= by_ms;
    model->rewound_ms += by_ms;
    *array_add(&model->rewinds) = rewind;
}

int64_t times_confirmed_row(const struct model *model, int64_t confirmed_ms)
{
    for (uint32_t i = model->rewinds.count; i > 0; i--) {
        const struct leap *rewind = &model->rewinds.items[i - 1];
        int64_t moved_ms = confirmed_ms + rewind->to_ms - rewind->from_ms;
        if (confirmed_ms >= rewind->from_ms && moved_ms >= rewind->kept_before_ms) {
            confirmed_ms = moved_ms;
        }
    }
    return ORDER_CONFIRMED_ROWS_MS + confirmed_ms;
}

/* ---- an entry ---- */

static void extend_tokens(struct model *model, int64_t size_ms)
{
    for (uint32_t i = 0; i < model->users.count; i++) {
        struct user_record *user = &model->users.items[i];
        for (uint32_t k = 0; k < user->token_count; k++) {
            if (user->tokens[k].expires_ms + size_ms > model->time_ms) {
                user->tokens[k].expires_ms += size_ms;
                model->users_changed = model->last_index;
            }
        }
    }
}

static void add_jump(struct model *model, int64_t size_ms, bool counts)
{
    if (model->jumps.count == 32) {
        struct leap *jumps = model->jumps.items;
        int64_t end_ms = jumps[1].to_ms;
        int64_t skipped_ms = end_ms - jumps[0].from_ms - times_elapsed(model, jumps[0].from_ms) +
                             times_elapsed(model, end_ms);
        memmove(jumps, jumps + 1, --model->jumps.count * sizeof *jumps);
        jumps[0] = (struct leap){.from_ms = end_ms - skipped_ms, .to_ms = end_ms};
        refuse_before(model, end_ms + hour_ms);
    }
    *array_add(&model->jumps) = (struct leap){
        .from_ms = model->time_ms - size_ms, .to_ms = model->time_ms, .counts = counts};
    if (!counts) {
        model->retention_ms -= size_ms;
        extend_tokens(model, size_ms);
    }
    if (counts && size_ms > model->settings.order_retention - model->settings.request_retention) {
        refuse_before(model, model->time_ms);
    }
}

/* A stamp never takes ledger time back. A credit counts up to the time that has passed, so that
 * hold time does not run back either; the first entry of all credits nothing. */
void times_move(struct model *model, const struct ledger_entry_header *header)
{
    const struct ledger_entry_clocks clocks =
        model_version(model) >= 5 ? header->clocks : (struct ledger_entry_clocks){0};
    int64_t rewind_ms = clocks.rewound_ms - model->rewound_ms;
    int64_t passed_ms = clamp(header->time_ms + rewind_ms - model->time_ms, 0, INT64_MAX);
    int64_t credit_ms = model->time_ms != 0 ? clamp(header->outage_credit_ms, 0, passed_ms) : 0;
    model->time_ms += passed_ms;
    model->retention_ms += passed_ms;
    model->credits_ms += credit_ms;
    if (model_version(model) >= 5 && credit_ms > minute_ms) {
        add_jump(model, credit_ms, clocks.is_confirmed);
    }
    if (rewind_ms > 0 && model->rewinds.count < 64 && model->time_ms - rewind_ms >= 2) {
        set_back(model, rewind_ms);
    }
    if (clocks.wall_offset_ms >= 0 && header->count != 0) {
        model->accepted_lead_ms = 0;
    }
    take_offset(model, clocks.wall_offset_ms);
}
