/*
 * replaced.c - Reserve with `replaces`: a cart becomes an order. What the other order holds counts
 * as free for this one, and is released in the same step: nobody else gets it, and nobody is
 * blocked by a hold of his own.
 *
 * An order that was never seen is released as such, so that it can't come to hold anything when it
 * arrives late. One of which something was sold can't be replaced: it was paid for.
 */
#include "machine.h"

#include "base/planted.h"

static void swap_orders(struct ledger *ledger)
{
    struct order_slot order = ledger->order;
    ledger->order = ledger->replaced;
    ledger->replaced = order;
}

bool ledger_load_replaced(struct ledger *ledger, const struct ledger_command *command,
                          struct error *error)
{
    ledger->replaced.found = false;
    ledger->replaced.record = (struct order_record){0};
    if (command->replaces.len == 0) {
        return true;
    }
    swap_orders(ledger);
    bool loaded = ledger_load_order(ledger, command->replaces, error);
    swap_orders(ledger);
    return loaded;
}

bool ledger_has_replaced(const struct ledger *ledger, const struct ledger_command *command)
{
    return command->replaces.len != 0 &&
           (!ledger->replaced.found || ledger->replaced.record.state == ORDER_ACTIVE);
}

bool ledger_refuse_replaced(const struct ledger *ledger, const struct ledger_command *command,
                            struct ledger_result *result)
{
    const struct order_record *other = &ledger->replaced.record;
    for (uint32_t i = 0; command->replaces.len != 0 && i < other->line_count; i++) {
        if (other->lines[i].deducted > 0 && !PLANTED(SOLD_AND_REPLACED)) {
            result->verdict = LEDGER_ORDER_DEDUCTED;
            result->words = "the order to be replaced was already sold, in whole or in part";
            return true;
        }
    }
    return false;
}

struct own_units ledger_freed_units(struct ledger *ledger, uint32_t *at,
                                    const struct summed_line *line)
{
    if (ledger->replaced.record.line_count == 0) {
        return (struct own_units){0};
    }
    const struct order_line *of = ledger_order_line(&ledger->replaced, at, line);
    return of == NULL ? (struct own_units){0}
                      : (struct own_units){order_line_held(of), of->backordered};
}

/* They have changed, and their alarms may be still to come: what was told stays what it was. */
static bool load_stocks_again(struct ledger *ledger, struct error *error)
{
    for (uint32_t i = 0; i < ledger->lines.count; i++) {
        const struct summed_line *line = &ledger->lines.items[i];
        struct stock_slot *stock = &ledger->stocks.items[i];
        bool was_low = stock->is_low;
        bool was_overcommitted = stock->is_overcommitted;
        if (!ledger_load_stock(ledger, line->sku, line->warehouse, stock, error)) {
            return false;
        }
        stock->is_low = was_low;
        stock->is_overcommitted = was_overcommitted;
    }
    return true;
}

bool ledger_take_place(struct ledger *ledger, const struct ledger_command *command, bool more_comes,
                       struct error *error)
{
    if (!ledger_has_replaced(ledger, command)) {
        return true;
    }
    swap_orders(ledger);
    bool released = !ledger->order.found
                        ? ledger_leave_tombstone(ledger, command->replaces, command, error)
                        : ledger_give_back_open(ledger, command->replaces, HISTORY_RELEASE, command,
                                                more_comes, error) &&
                              ledger_settle_order(ledger, command->replaces, ORDER_RELEASED, error);
    swap_orders(ledger);
    return released &&
           (more_comes ? load_stocks_again(ledger, error) : ledger_load_stocks(ledger, error));
}
