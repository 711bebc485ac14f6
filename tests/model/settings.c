/*
 * settings.c - the numbers of the rules may change, and the history of stocks ends by age.
 */
#include <stdlib.h>

#include "base/limits.h"
#include "state.h"

static const int64_t hour_ms = 3600000;
static const int64_t day_ms = 24 * 3600000;

/* ---- ChangeSettings ---- */

static bool within(bool named, int64_t value, int64_t least, int64_t most)
{
    return !named || (value >= least && value <= most);
}

bool settings_form_is_good(const struct ledger_command *command)
{
    const struct ledger_settings *s = &command->settings;
    return within(command->has_default_ttl, s->default_ttl, 1000, 366 * day_ms) &&
           within(command->has_longest_ttl, s->longest_ttl, 1000, 366 * day_ms) &&
           within(command->has_longest_hold, s->longest_hold, 1000, 366 * day_ms) &&
           within(command->has_largest_adjustment, s->largest_adjustment, 0, LIMIT_QUANTITY) &&
           within(command->has_larger_adjustments_wait, s->larger_adjustments_wait, 0, 1) &&
           within(command->has_most_lines, s->most_lines, 1, LIMIT_LINES) &&
           within(command->has_request_retention, s->request_retention, 2 * hour_ms, 90 * day_ms) &&
           within(command->has_order_retention, s->order_retention, day_ms, 3660 * day_ms) &&
           (s->history_retention == 0 || within(command->has_history_retention,
                                                s->history_retention, hour_ms, 36600 * day_ms)) &&
           within(command->has_history_awaits_export, s->history_awaits_export, 0, 1) &&
           within(command->has_history_exported, s->history_exported, 0, LIMIT_QUANTITY) &&
           within(command->has_reserve_failed_events, s->reserve_failed_events, 0, 1) &&
           within(command->has_read_only, s->read_only, 0, 1) &&
           within(command->has_keep_missing_marks, s->keep_missing_marks, 0, 1) &&
           within(command->has_larger_deliveries_wait, s->larger_deliveries_wait, 0, 1) &&
           within(command->has_unusual_units, s->unusual_units, 0, LIMIT_QUANTITY) &&
           within(command->has_unusual_percent, s->unusual_percent, 0, 1000);
}

static struct ledger_settings named_of(const struct ledger_command *command,
                                       struct ledger_settings settings)
{
#define X(name, ...) settings.name = command->has_##name ? command->settings.name : settings.name;
    LEDGER_SETTINGS(X)
#undef X
    return settings;
}

bool settings_same(const struct ledger_command *a, const struct ledger_command *b)
{
    const struct ledger_settings none = {0};
    struct ledger_settings of_a = named_of(a, none);
    struct ledger_settings of_b = named_of(b, none);
    bool same = memcmp(&of_a, &of_b, sizeof of_a) == 0;
#define X(name, ...) same = same && a->has_##name == b->has_##name;
    LEDGER_SETTINGS(X)
#undef X
    return same;
}

void settings_change(struct model *model, const struct ledger_command *command,
                     struct ledger_result *result)
{
    struct ledger_settings wanted = named_of(command, model->settings);
    if (memcmp(&wanted, &model->settings, sizeof wanted) == 0) {
        result->verdict = LEDGER_OK;
    } else if (wanted.default_ttl > wanted.longest_ttl ||
               wanted.longest_ttl > wanted.longest_hold ||
               wanted.request_retention > wanted.order_retention ||
               (uint64_t)wanted.history_exported > model->last_index) {
        result->verdict = LEDGER_LIMIT_EXCEEDED;
    } else {
        if (wanted.request_retention != model->settings.request_retention) {
            uint32_t count = model->eras_of_requests.count;
            int64_t life_ms = model->settings.request_retention;
            bool follows_closely =
                count > 0 &&
                times_elapsed(model, model->eras_of_requests.items[count - 1].until_ms + 1) <=
                    life_ms;
            *array_add(&model->eras_of_requests) =
                (struct request_era){model->time_ms, life_ms, follows_closely};
        }
        model->settings = wanted;
        result->verdict = LEDGER_OK;
    }
}

/* What was made until the `count`th change of the retention, or an hour after it, is told by the
 * number of before; or by a smaller one that held before that, if it may still matter. */
static int64_t told_until_change(const struct model *model, uint32_t count)
{
    const struct request_era *era = &model->eras_of_requests.items[count - 1];
    int64_t told_ms = era->retention_ms;
    if (era->follows_closely) {
        int64_t before_ms = told_until_change(model, count - 1);
        told_ms = before_ms < told_ms ? before_ms : told_ms;
    }
    return told_ms;
}

int64_t settings_request_retention(const struct model *model, int64_t requested_at_ms)
{
    uint32_t count = model->eras_of_requests.count;
    int64_t now_ms = model->settings.request_retention;
    if (count == 0 ||
        requested_at_ms > model->eras_of_requests.items[count - 1].until_ms + hour_ms) {
        return now_ms;
    }
    int64_t then_ms = told_until_change(model, count);
    return then_ms < now_ms ? then_ms : now_ms;
}

/* ---- history ---- */

/* A row has got its place: 256 of them end a page of the order, and so does an entry that finds 16
 * or more on it. */
void settings_note_row(struct model *model, const struct stock *stock)
{
    *array_add(&model->ordered) =
        stock == NULL ? (struct ordered_row){NONE, model->switches.count - 1}
                      : (struct ordered_row){(uint32_t)(stock - model->stocks.items),
                                             stock->changes.count - 1};
    if (model->ordered.count - model->paged == 256) {
        settings_end_page(model, 1);
    }
}

void settings_end_page(struct model *model, uint32_t least)
{
    if (model->ordered.count - model->paged >= least) {
        model->paged = model->ordered.count;
        *array_add(&model->pages) = model->paged;
    }
}

static struct change *row_at(const struct model *model, uint32_t place)
{
    const struct ordered_row *row = &model->ordered.items[place];
    return row->stock == NONE ? &model->switches.items[row->change].change
                              : &model->stocks.items[row->stock].changes.items[row->change];
}

static bool may_end(const struct model *model, int64_t time_ms, uint64_t index)
{
    return model->settings.history_retention != 0 &&
           times_elapsed(model, time_ms) > model->settings.history_retention &&
           (model->settings.history_awaits_export == 0 ||
            index <= (uint64_t)model->settings.history_exported);
}

void settings_end_history(struct model *model, uint32_t left)
{
    bool some = false;
    if (model->has_unordered) {
        old_changes_place(model);
        return;
    }
    while (model->pages_gone + 1 < model->pages.count) { /* the newest page stays */
        uint32_t end = model->pages.items[model->pages_gone];
        const struct history_record *last = &row_at(model, end - 1)->row;
        uint32_t count = end - model->rows_ended + 1;
        if (!may_end(model, last->time_ms, last->index) || (some && count > left)) {
            return;
        }
        left -= count < left ? count : left;
        some = true;
        for (; model->rows_ended < end; model->rows_ended++) {
            row_at(model, model->rows_ended)->is_gone = true;
            model->gone_rows++;
        }
        model->pages_gone++;
        model->gone_until_ms = last->time_ms;
    }
}

int64_t settings_next_due_ms(const struct model *model)
{
    if (model->has_unordered) {
        return old_changes_due_ms(model);
    }
    if (model->settings.history_retention == 0 || model->settings.history_awaits_export != 0 ||
        model->pages_gone + 1 >= model->pages.count) {
        return INT64_MAX;
    }
    uint32_t end = model->pages.items[model->pages_gone];
    return model->time_ms - times_elapsed(model, row_at(model, end - 1)->row.time_ms) +
           model->settings.history_retention + 1;
}
