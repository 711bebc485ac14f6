/*
 * waiting.c - what is not there may be promised: up to a stock's limit, to orders that ask for it.
 * Whoever has waited longest for a stock gets what becomes free of it, however that comes about.
 *
 * Nobody keeps a queue here: a line that waits knows since when, and the first one is looked for
 * among all orders.
 */
#include <assert.h>

#include "lots.h"
#include "state.h"

struct part waiting_part(const struct order_line *line)
{
    int64_t open = line->reserved - line->deducted - line->released - line->expired;
    return (struct part){open - line->backordered, line->backordered};
}

/* ---- promises ---- */

enum ledger_verdict waiting_judge(const struct model *model, const struct want *want,
                                  struct part own, int64_t *available, int64_t *lacking)
{
    enum ledger_verdict reason = stocks_judge_hold(model, want, own, available);
    *lacking = 0;
    if (reason == LEDGER_OK) {
        return reason;
    }
    /* What it waits for already it may go on to wait for; more, if the stock may promise more. */
    int64_t most = own.waiting + places_freed(model, want->sku, want->warehouse).waiting;
    if (reason == LEDGER_INSUFFICIENT_STOCK) {
        const struct stock_record *now =
            state_stock_now(state_stock(model, want->sku, want->warehouse));
        int64_t missing =
            model_version(model) >= 5 ? greater(now->reserved - conditions_sellable(now), 0) : 0;
        most += greater(now->backorder_limit - now->backordered - missing, 0);
    }
    if (want->quantity > *available + most) {
        *available += most;
        return reason;
    }
    *lacking = want->quantity - *available;
    return LEDGER_OK;
}

void waiting_note(struct model *model, const struct want *want, struct part own, int64_t lacking)
{
    if (lacking == 0) {
        return;
    }
    struct promise *promise = array_add(&model->promises);
    *promise = (struct promise){.sku = want->sku, .warehouse = want->warehouse, .units = lacking};
    const struct order_line *other = places_other_line(model, want->sku, want->warehouse);
    if (own.waiting == 0 && other != NULL && lacking <= other->backordered) {
        promise->waits_index = other->waits_index;
        promise->waits_sub = other->waits_sub;
    }
}

const struct promise *waiting_promise_of(const struct model *model, const struct order_line *line)
{
    for (uint32_t i = 0; i < model->promises.count; i++) {
        const struct promise *promise = &model->promises.items[i];
        if (promise->warehouse == line->warehouse && bytes_equal(promise->sku, line->sku)) {
            return promise;
        }
    }
    return NULL;
}

void waiting_begin(struct model *model, const struct ledger_command *command,
                   struct order_line *line, int64_t units, const struct promise *place)
{
    struct moved by = {.backordered = units};
    bool takes_over = place != NULL && place->waits_index != 0;
    line->backordered += units;
    line->waits_index = takes_over ? place->waits_index : model->last_index;
    line->waits_sub = takes_over ? place->waits_sub : model->sub;
    state_move(model, line->sku, line->warehouse, HISTORY_BACKORDER, by, command->order_id,
               command);
}

void waiting_show(struct model *model, const struct ledger_command *command,
                  struct ledger_result *result)
{
    const struct order_record *order = state_order_now(state_order(model, command->order_id));
    bool is_told = command->allow_backorder || command->kind == LEDGER_CONFIRM ||
                   (command->mode == LEDGER_RESERVE_SET_LINES && model_version(model) >= 4);
    if (!is_told || result->verdict != LEDGER_OK) {
        return;
    }
    model->backordered.count = 0;
    for (uint32_t i = 0; i < order->line_count; i++) {
        const struct order_line *line = &order->lines[i];
        if (line->backordered > 0) {
            *array_add(&model->backordered) =
                (struct ledger_line){line->sku, line->warehouse, line->backordered};
        }
    }
    result->backordered_lines = model->backordered.items;
    result->backordered_line_count = model->backordered.count;
}

/* ---- what comes ---- */

/* Units for those who wait. */
static int64_t units_for_them(const struct stock *stock)
{
    const struct stock_record *now = state_stock_now(stock);
    int64_t rest = greater(conditions_holdable(now) - now->reserved - now->safety_stock, 0);
    return rest < now->backordered ? rest : now->backordered;
}

static int compare_stocks(const struct stock *a, const struct stock *b)
{
    return state_compare_keys(a->sku, a->warehouse, b->sku, b->warehouse);
}

/* The first by SKU and warehouse that has some, after this one; NULL: of all. */
static const struct stock *next_stock(const struct model *model, const struct stock *before)
{
    const struct stock *first = NULL;
    for (uint32_t i = 0; i < model->stocks.count; i++) {
        const struct stock *stock = &model->stocks.items[i];
        if (units_for_them(stock) > 0 && (before == NULL || compare_stocks(stock, before) > 0) &&
            (first == NULL || compare_stocks(stock, first) < 0)) {
            first = stock;
        }
    }
    return first;
}

static const struct order_line *line_of(const struct order *order, const struct stock *stock)
{
    const struct order_record *now = state_order_now(order);
    const struct order_line *line =
        now != NULL && now->state == ORDER_ACTIVE
            ? state_order_line(now, (struct order_line *)now->lines, stock->sku, stock->warehouse)
            : NULL;
    return line != NULL && line->backordered > 0 ? line : NULL;
}

static const struct order *who_waits_longest(const struct model *model, const struct stock *stock)
{
    const struct order *first = NULL;
    const struct order_line *its = NULL;
    for (uint32_t i = 0; i < model->orders.count; i++) {
        const struct order_line *line = line_of(&model->orders.items[i], stock);
        if (line != NULL &&
            (its == NULL || line->waits_index < its->waits_index ||
             (line->waits_index == its->waits_index && line->waits_sub < its->waits_sub))) {
            first = &model->orders.items[i];
            its = line;
        }
    }
    assert(first != NULL);
    return first;
}

static void give(struct model *model, const struct stock *stock, struct bytes order_id)
{
    const struct order_record *order = state_order_now(state_order(model, order_id));
    struct order_version *version = state_change_order(model, order_id, order->line_count);
    struct order_line *line =
        state_order_line(&version->record, version->lines, stock->sku, stock->warehouse);
    int64_t units = units_for_them(stock);
    units = units < line->backordered ? units : line->backordered;
    struct moved by = {.reserved = units, .backordered = -units};
    line->backordered -= units;
    rules_count_held(model, line, units);
    state_move(model, line->sku, line->warehouse, HISTORY_COVER, by, order_id, NULL);
}

/* Of all who are first for one of the stocks, up to the last. */
static const struct order *who_waits_longest_of_all(const struct model *model,
                                                    const struct stock *last,
                                                    const struct stock **its_stock)
{
    const struct order *first = NULL;
    const struct order_line *its = NULL;
    for (const struct stock *stock = next_stock(model, NULL);
         stock != NULL && compare_stocks(stock, last) <= 0; stock = next_stock(model, stock)) {
        const struct order *order = who_waits_longest(model, stock);
        const struct order_line *line = line_of(order, stock);
        if (its == NULL || line->waits_index < its->waits_index ||
            (line->waits_index == its->waits_index && line->waits_sub < its->waits_sub)) {
            first = order;
            *its_stock = stock;
            its = line;
        }
    }
    return first;
}

/* The units may be in lots that the sweep has yet to block. */
static bool has_fresh_units(struct model *model, const struct stock *stock, uint64_t *work)
{
    lots_refresh(model, LEVEL_OF(stock), NULL);
    *work += units_for_them(stock) > 0 ? 0 : 4;
    return units_for_them(stock) > 0;
}

/* An entry looks at so many stocks that have something, by SKU and warehouse. Who waits longest is
 * given what he is first for, line by line. A line that is given something is 4 lines' work, and 16
 * lines of an order are one: an entry has room for so many, and does what it has begun in time. */
void waiting_serve(struct model *model)
{
    const uint64_t room = model->entry_lines;
    uint64_t work = 0;
    const struct stock *last = next_stock(model, NULL);
    for (uint64_t i = 1; last != NULL && i < room / 4 + 2; i++) {
        const struct stock *next = next_stock(model, last);
        if (next == NULL) {
            break;
        }
        last = next;
    }
    while (work < room && next_stock(model, NULL) != NULL) {
        const struct stock *oldest = NULL;
        const struct order *order = who_waits_longest_of_all(model, last, &oldest);
        if (!has_fresh_units(model, oldest, &work)) {
            continue;
        }
        uint32_t count = state_order_now(order)->line_count;
        bool is_served = false;
        work += count / 16;
        for (uint32_t i = 0; i < count && !(is_served && work >= room); i++) {
            const struct order_line line = state_order_now(order)->lines[i];
            const struct stock *stock = state_stock(model, line.sku, line.warehouse);
            if (line.backordered > 0 && units_for_them(stock) > 0 &&
                compare_stocks(stock, last) <= 0 && has_fresh_units(model, stock, &work) &&
                who_waits_longest(model, stock) == order) {
                give(model, stock, order->id);
                work += 4;
                is_served = true;
            }
        }
    }
    model->is_behind = next_stock(model, NULL) != NULL;
}

void waiting_count(const struct model *model, struct model_counts *counts)
{
    for (uint32_t i = 0; i < model->stocks.count; i++) {
        counts->stocks_to_cover += units_for_them(&model->stocks.items[i]) > 0;
    }
    for (uint32_t i = 0; i < model->orders.count; i++) {
        const struct order_record *order = state_order_now(&model->orders.items[i]);
        for (uint32_t k = 0; order != NULL && k < order->line_count; k++) {
            counts->waiting_lines += order->lines[k].backordered > 0;
        }
    }
}
