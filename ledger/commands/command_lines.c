/*
 * command_lines.c - see command_lines.h.
 */
#include "commands/command_lines.h"

#include <assert.h>

#include "commands/stock/stock.h"

struct line_set *ledger_command_lines(struct ledger *ledger, const struct ledger_command *command)
{
    line_set_sum(&ledger->lines, command->lines, command->line_count);
    return &ledger->lines;
}

struct stock_slot *ledger_stock_slots(struct ledger *ledger, const struct line_set *lines)
{
    struct stock_slots *stocks = &ledger->stocks;
    stocks->items =
        array_grow(stocks->items, &stocks->capacity, lines->count, sizeof *stocks->items);
    return stocks->items;
}

struct stock_slot *ledger_load_stocks(struct ledger *ledger, const struct line_set *lines)
{
    struct stock_slot *stocks = ledger_stock_slots(ledger, lines);
    for (uint32_t i = 0; i < lines->count; i++) {
        ledger_load_stock(ledger, lines->items[i].sku, lines->items[i].warehouse, &stocks[i]);
    }
    return stocks;
}

enum ledger_verdict ledger_lines_verdict(struct ledger *ledger, struct line_set *lines,
                                         struct ledger_result *result)
{
    struct failed_lines *failed = &ledger->failed;
    uint32_t count = 0;
    for (uint32_t i = 0; i < lines->count; i++) {
        count += lines->items[i].reason != LEDGER_VERDICT_UNSPECIFIED;
    }
    if (count == 0) {
        return LEDGER_OK;
    }
    line_set_sort_by_appearance(lines);
    failed->items = array_grow(failed->items, &failed->capacity, count, sizeof *failed->items);
    result->failed_line_count = 0;
    for (uint32_t i = 0; i < lines->count; i++) {
        const struct summed_line *line = &lines->items[i];
        if (line->reason != LEDGER_VERDICT_UNSPECIFIED) {
            failed->items[result->failed_line_count++] = (struct ledger_failed_line){
                line->sku, line->warehouse, line->quantity, line->available, line->reason};
        }
    }
    result->failed_lines = failed->items;
    assert(failed->items[0].reason != LEDGER_OK);
    return failed->items[0].reason;
}
