/*
 * set_lines.c - Reserve with SET_LINES: an order is edited. Afterwards it holds exactly the lines
 * that are named, or nothing has changed. Only what is open changes: units that were sold stay with
 * the order, and what was released or has expired before stays told. A line of which nothing is
 * left is dropped.
 *
 * Units that the order holds already are its own: it can't be refused for them. With
 * `allow_backorder` the same goes for those that it waits for, and more may be promised; without it
 * all units must be there. Fewer units are first of all fewer to wait for.
 */
#include "machine.h"

#include "base/planted.h"

/* A line keeps what was sold of it and given back: with that it must still be a quantity. */
static void judge_past(struct summed_line *line, int64_t past)
{
    if (line->quantity > LIMIT_QUANTITY - past) {
        line->reason = LEDGER_OVERFLOW;
        line->available = LIMIT_QUANTITY - past;
    }
}

static bool judge_lines(struct ledger *ledger, bool may_wait, struct error *error)
{
    uint32_t at = 0;
    uint32_t freed = 0;
    if (!ledger_load_stocks(ledger, error)) {
        return false;
    }
    for (uint32_t i = 0; i < ledger->lines.count; i++) {
        struct summed_line *line = &ledger->lines.items[i];
        const struct stock_slot *stock = &ledger->stocks.items[i];
        const struct order_line *of = ledger_order_line(&ledger->order, &at, line);
        struct own_units own = ledger_freed_units(ledger, &freed, line);
        if (of != NULL) {
            own.held += order_line_held(of);
            own.waiting += of->backordered;
        }
        if (!ledger_judge_hold(ledger, line, stock, own, error)) {
            return false;
        }
        if (may_wait) {
            ledger_judge_wait(line, stock, own);
        }
        judge_past(line, of != NULL ? of->reserved - order_line_open(of) : 0);
    }
    return true;
}

const struct summed_line *ledger_wanted_line(const struct ledger *ledger, uint32_t *at,
                                             const struct order_line *line)
{
    static const struct summed_line nothing;
    const struct line_set *lines = &ledger->lines;
    while (*at < lines->count) {
        const struct summed_line *here = &lines->items[*at];
        int compared = stock_compare(here->sku, here->warehouse, line->sku, line->warehouse);
        if (compared >= 0) {
            return compared == 0 ? here : &nothing;
        }
        ++*at;
    }
    return &nothing;
}

/* Of a line that the order has: so many units more are held, and it waits for so many more. */
static bool change_line(struct ledger *ledger, const struct ledger_command *command,
                        struct order_line *line, int64_t held, int64_t waiting, struct error *error)
{
    struct bytes id = command->order_id;
    struct stock_slot stock;
    int64_t less = waiting < 0 ? -waiting : 0;
    struct stock_change change = {.op = held > 0 ? HISTORY_RESERVE : HISTORY_RELEASE,
                                  .reserved = held,
                                  .order_id = id,
                                  .command = command,
                                  .backordered = -less};
    line->reserved += held + waiting;
    return ledger_load_stock(ledger, line->sku, line->warehouse, &stock, error) &&
           ((held == 0 && less == 0) ||
            ledger_change_stock(ledger, line->sku, line->warehouse, &stock, &change, error)) &&
           ledger_wait_less(ledger, id, line, less, error) &&
           (waiting <= 0 || ledger_promise(ledger, id, command, line, &stock, waiting, error));
}

static bool change_lines(struct ledger *ledger, const struct ledger_command *command,
                         bool *has_changed, struct error *error)
{
    struct order_slot *order = &ledger->order;
    uint32_t at = 0;
    uint32_t kept = 0;
    for (uint32_t i = 0; i < order->record.line_count; i++) {
        struct order_line line = order->lines.items[i];
        const struct summed_line *want = ledger_wanted_line(ledger, &at, &line);
        int64_t held = want->quantity - want->backordered - order_line_held(&line);
        int64_t waiting = want->backordered - line.backordered;
        held = PLANTED(EDIT_GIVES_NOTHING_BACK) && held < 0 ? 0 : held;
        if (held != 0 || waiting != 0) {
            *has_changed = true;
            if (!change_line(ledger, command, &line, held, waiting, error)) {
                return false;
            }
        }
        if (line.reserved > 0) {
            order->lines.items[kept++] = line;
        }
    }
    order->record.line_count = kept;
    return true;
}

/* How many lines the order will have, with those of which something was sold. */
static uint32_t count_lines(struct ledger *ledger)
{
    const struct order_record *order = &ledger->order.record;
    uint32_t count = ledger->lines.count;
    uint32_t at = 0;
    for (uint32_t i = 0; i < order->line_count; i++) {
        const struct order_line *line = &order->lines[i];
        count += ledger_wanted_line(ledger, &at, line)->quantity == 0 &&
                 line->reserved > order_line_open(line);
    }
    return count;
}

bool ledger_set_lines(struct ledger *ledger, const struct ledger_command *command,
                      struct ledger_result *result, struct error *error)
{
    uint32_t count = count_lines(ledger);
    if (count > ledger->order.record.line_count &&
        ledger_refuse_many_lines(ledger, count, result)) {
        return true;
    }
    if (!judge_lines(ledger, command->allow_backorder, error)) {
        return false;
    }
    if (ledger_refuse_lines(ledger, result)) {
        return true;
    }
    bool has_changed = ledger_is_prolonged(ledger, command) || ledger_has_replaced(ledger, command);
    if (!ledger_take_place(ledger, command, false, error) ||
        !change_lines(ledger, command, &has_changed, error)) {
        return false;
    }
    ledger_drop_known_lines(ledger);
    result->verdict = LEDGER_OK;
    result->replayed = !has_changed && ledger->lines.count == 0;
    return result->replayed || (ledger_load_stocks(ledger, error) &&
                                ledger_hold(ledger, command->order_id, command, error));
}
