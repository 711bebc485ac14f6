/*
 * transfer.c - Transfer: units go from where the lines name them to one other warehouse, at once,
 * all lines or none.
 *
 * The happy path: each line's units are available; they leave on_hand there, and are on hand in
 * `to_warehouse`, whose stock comes into being where there is none. Both stocks get a row, one
 * after the other. Refusals name all lines that can't go: there is no such stock; less is
 * available; more would be on hand there than a stock can have.
 */
#include "machine.h"

#include "base/limits.h"

bool ledger_check_room(struct summed_line *line, const struct stock_slot *to, int64_t *arriving)
{
    int64_t room = LIMIT_QUANTITY - to->record.on_hand - *arriving;
    if (line->quantity > room) {
        line->reason = LEDGER_OVERFLOW;
        line->available = room > 0 ? room : 0;
        return false;
    }
    *arriving += line->quantity;
    return true;
}

bool ledger_check_way(struct ledger *ledger, uint32_t to, bool from_outside, struct error *error)
{
    int64_t arriving = 0;
    ledger_prepare_stocks(ledger);
    for (uint32_t i = 0; i < ledger->lines.count; i++) {
        struct summed_line *line = &ledger->lines.items[i];
        struct stock_slot *stock = &ledger->stocks.items[i];
        struct stock_slot target;
        if (!from_outside) {
            if (!ledger_load_stock(ledger, line->sku, line->warehouse, stock, error)) {
                return false;
            }
            ledger_judge_free(line, stock, (struct own_units){0});
        }
        if (!ledger_load_stock(ledger, line->sku, to, &target, error)) {
            return false;
        }
        if (i == 0 || !bytes_equal(line->sku, line[-1].sku)) {
            arriving = target.record.incoming; /* it comes, too */
        }
        if (line->reason == LEDGER_VERDICT_UNSPECIFIED) {
            ledger_check_room(line, &target, &arriving);
        }
    }
    return true;
}

static bool move_line(struct ledger *ledger, const struct ledger_command *command,
                      const struct summed_line *line, struct stock_slot *from, struct error *error)
{
    uint32_t to = ledger_warehouse(command->to_warehouse);
    struct stock_change leaves = {
        .op = HISTORY_TRANSFER_OUT, .on_hand = -line->quantity, .command = command};
    struct stock_change arrives = {
        .op = HISTORY_TRANSFER_IN, .on_hand = line->quantity, .command = command};
    struct stock_slot stock;
    return ledger_change_stock(ledger, line->sku, line->warehouse, from, &leaves, error) &&
           ledger_load_stock(ledger, line->sku, to, &stock, error) &&
           ledger_change_stock(ledger, line->sku, to, &stock, &arrives, error);
}

bool ledger_transfer(struct ledger *ledger, const struct ledger_command *command,
                     struct ledger_result *result, struct error *error)
{
    line_set_sum(&ledger->lines, command->lines, command->line_count);
    /* Each line has a stock at either end; the command's own have been counted. */
    if (!ledger_touch(ledger, ledger->lines.count, error) ||
        !ledger_check_way(ledger, ledger_warehouse(command->to_warehouse), false, error)) {
        return false;
    }
    if (ledger_refuse_lines(ledger, result)) {
        return true;
    }
    for (uint32_t i = 0; i < ledger->lines.count; i++) {
        if (!move_line(ledger, command, &ledger->lines.items[i], &ledger->stocks.items[i], error)) {
            return false;
        }
    }
    result->verdict = LEDGER_OK;
    return true;
}

OLD_STYLE_COMMAND(transfer)
