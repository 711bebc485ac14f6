/*
 * command_lines.c - see command_lines.h.
 */
#include "commands/command_lines.h"

#include <assert.h>

#include "base/phrases.h"
#include "commands/stock/stock.h"

struct line_set *ledger_command_lines(struct ledger *ledger, const struct ledger_command *command)
{
    line_set_sum(&ledger->lines, command->lines, command->line_count);
    return &ledger->lines;
}

void ledger_load_stocks(struct ledger *ledger, struct line_set *lines)
{
    for (uint32_t i = 0; i < lines->count; i++) {
        lines->items[i].stock = ledger_load_stock(ledger, STOCK_KEY_OF(&lines->items[i]));
    }
}

void ledger_force_lines(const struct ledger_command *command, struct line_set *lines, bool is_hold)
{
    for (uint32_t i = 0; command->force && i < lines->count; i++) {
        struct summed_line *line = &lines->items[i];
        if (line->reason == LEDGER_INSUFFICIENT_STOCK || line->reason == LEDGER_SKU_NOT_FOUND ||
            line->reason == LEDGER_WAREHOUSE_DISABLED) {
            const struct stock_record *stock = &line->stock->record;
            line->reason = LEDGER_VERDICT_UNSPECIFIED;
            /* A forced line can still overflow. A hold adds to `reserved`. Removing units that are
             * not in stock adds to the shortfall, the amount by which the stock is below zero. */
            line_check_capacity(line, LIMIT_QUANTITY -
                                          (is_hold ? stock->reserved : stock->observed.shortfall));
        }
    }
}

void ledger_add_failed_line(struct ledger *ledger, struct ledger_result *result,
                            struct ledger_failed_line line)
{
    struct failed_lines *failed = &ledger->failed;
    assert(line.reason != LEDGER_VERDICT_UNSPECIFIED && line.reason != LEDGER_OK);
    failed->items = array_grow(failed->items, &failed->capacity, result->failed_line_count + 1,
                               sizeof *failed->items);
    failed->items[result->failed_line_count++] = line;
    result->failed_lines = failed->items;
}

/* Returns why units that are on hand are not available to the line, or NULL. */
static const char *shortage_message(const struct summed_line *line)
{
    const struct stock_record *stock = line->stock != NULL ? &line->stock->record : NULL;
    /* Blame the lots if some are blocked or close to expiry. If quotas also apply, blame the lots
     * only if the line is within its cap and would lack stock even without the quotas. */
    if (stock != NULL && (stock->blocked != 0 || stock->short_dated != 0) &&
        (!line->is_subject_to_quotas ||
         (!line->is_over_cap && line->quantity > stock_free(stock)))) {
        return "not enough stock is available: " PHRASE_LOTS_WITHHELD
               " recalled, expired or close to expiry; to see them, run: holdfast lot list";
    }
    return line->is_subject_to_quotas
               ? "not enough stock is available: quotas or a cap limit what this request can take; "
                 "to see them, run: " PHRASE_LIST_QUOTAS
               : NULL;
}

enum ledger_verdict ledger_lines_verdict(struct ledger *ledger, struct line_set *lines,
                                         struct ledger_result *result)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < lines->count; i++) {
        count += lines->items[i].reason != LEDGER_VERDICT_UNSPECIFIED;
    }
    if (count == 0) {
        return LEDGER_OK;
    }
    line_set_sort_by_appearance(lines);
    result->failed_line_count = 0;
    for (uint32_t i = 0; i < lines->count; i++) {
        const struct summed_line *line = &lines->items[i];
        if (line->reason != LEDGER_VERDICT_UNSPECIFIED) {
            ledger_add_failed_line(ledger, result,
                                   (struct ledger_failed_line){line->sku, line->warehouse,
                                                               line->quantity, line->available,
                                                               line->reason});
        }
        if (line->reason == LEDGER_INSUFFICIENT_STOCK && result->message == NULL) {
            result->message = shortage_message(line);
        }
    }
    assert(result->failed_line_count == count);
    return result->failed_lines[0].reason;
}
