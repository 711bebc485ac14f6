/* lot_warnings.c - see lot_warnings.h. If a lookup for a warning fails, the warning is silently
 * omitted. */
#include "lot_warnings.h"

#include "base/limits.h"
#include "base/phrases.h"
#include "booked_lots.h"
#include "cli/checks/recalled_lots.h"
#include "cli/hint.h"
#include "counted_marks.h"
#include "unverified.h"

/* The number of lots whose dates are looked up for one command. */
#define LOTS_CHECKED 5

static const hf_named_lot *find_named(const hf_request *request, const hf_v1_lot_units *units)
{
    for (size_t i = 0; i < request->lots_count; i++) {
        const hf_named_lot *named = &request->lots[i];
        if (strcmp(named->lot, units->lot) == 0 &&
            (named->sku == NULL || strcmp(named->sku, units->sku) == 0)) {
            return named;
        }
    }
    return NULL;
}

/* Warns if a SetStock emptied lots that it did not name. The user may have meant to set only the
 * named lots. */
static void warn_about_omitted_lots(struct cli *cli, const hf_request *request,
                                    const hf_v1_command_result *result)
{
    for (size_t i = 0; i < result->lots_count; i++) {
        if (result->lots[i]->quantity < 0 && find_named(request, result->lots[i]) == NULL) {
            cli_note(cli,
                     "warning: lots that you did not list, such as %s, were set to 0. If they are "
                     "still on the shelf, run stock set again with all lots",
                     result->lots[i]->lot);
            return;
        }
    }
}

/* Warns if a lot that received units has no expiry date, although other lots of the stock level
 * have one. A receipt creates an unknown lot automatically, so the user has probably mistyped the
 * lot's name or forgotten --expires. */
static void warn_if_undated(struct cli *cli, const hf_v1_lot_units *units)
{
    const hf_v1_list_lot_stock_request filter = {
        .size = sizeof filter, .sku = units->sku, .warehouse = units->warehouse};
    hf_v1_list_lot_stock_response *page;
    bool is_undated = false;
    bool has_dates = false;
    hf_verdict verdict = CLI_CALL(cli, hf_v1_list_lot_stock(cli->client, &filter, NULL, &page));
    for (size_t i = 0; verdict == HF_OK && i < page->count; i++) {
        if (page->items[i]->expires_at_ms != 0) {
            has_dates = true;
        } else if (strcmp(page->items[i]->lot, units->lot) == 0) {
            is_undated = true;
        }
    }
    hf_free(page);
    if (is_undated && has_dates) {
        cli_note(cli,
                 "warning: lot %s has no expiry date, unlike other lots of %s. Check its name, or "
                 "run: %s",
                 units->lot, units->sku,
                 hint_command("lot put", HINT_OPERANDS(units->sku, units->lot), "--expires DATE"));
    }
}

static void warn_if_like_recalled(struct cli *cli, const hf_v1_lot_units *units)
{
    hf_verdict verdict;
    struct error ignored;
    const char *recalled = find_recalled_lookalike(cli, units->sku, units->lot, &verdict, &ignored);
    if (recalled != NULL) {
        cli_note(cli,
                 "warning: lot %s resembles the recalled lot %s. If they are the same, run: %s",
                 units->lot, recalled,
                 hint_command("lot block", HINT_OPERANDS(units->sku, units->lot), NULL));
    }
}

/* Warns that a write-off without --lot removes sellable units. The user may have meant the blocked
 * ones. */
static void warn_about_write_off(struct cli *cli, const hf_request *request,
                                 const hf_v1_command_result *result)
{
    const hf_command *command = &request->command;
    bool removes_sellable =
        (command->kind == HF_ADJUST_STOCK && command->quantity < 0) ||
        (request->discard && request->from_condition == HF_V1_CONDITION_SELLABLE);
    if (removes_sellable && request->lots_count == 0 && result->stock->blocked > 0) {
        cli_note(cli,
                 "warning: without --lot, sellable units are removed before blocked ones. If you "
                 "meant the blocked units, add the removed ones back, and repeat this with --lot");
    }
}

/* Explains why a SetStock by lot left more units on hand than it stated. */
static void warn_about_kept_lots(struct cli *cli, const hf_request *request,
                                 const hf_v1_stock *stock)
{
    bool is_by_lot =
        request->command.kind == HF_SET_STOCK && (request->lots_count > 0 || request->by_lot);
    if (is_by_lot && request->as_of_ms == 0 && stock->on_hand > request->command.quantity) {
        cli_note(cli,
                 "warning: blocked lots that you did not list have kept their units. If they are "
                 "gone, list them as --lot LOT=0");
    }
}

/* Warns if the units that lots have gained may be blocked goods under another name. */
static void warn_about_gains(struct cli *cli, const hf_v1_command_result *result)
{
    size_t gains = 0;
    for (size_t i = 0; i < result->lots_count && gains < LOTS_CHECKED; i++) {
        if (result->lots[i]->quantity > 0) {
            warn_if_like_recalled(cli, result->lots[i]);
            gains++;
        }
    }
}

void warn_about_unverified_levels(struct cli *cli, const hf_request *request,
                                  const hf_v1_command_result *result)
{
    if (request->command.kind == HF_BLOCK_LOT) {
        note_warehouses_with_lot(cli, request->command.sku, request->lot, 0);
        note_unverified_in_recall(cli, request->command.sku, 0);
    }
    if (request->command.kind == HF_PUT_LOT && request->expires_at_ms != 0) {
        note_unverified_after_date_change(cli, request->command.sku, 0, request->expires_at_ms);
    }
    if (request->command.kind == HF_SET_POLICY && request->min_shelf_life_ms > 0 &&
        result->stock != NULL) {
        note_unverified_after_date_change(cli, request->command.sku, result->stock->warehouse, 0);
    }
}

void warn_about_lots(struct cli *cli, const hf_request *request, const hf_v1_command_result *result)
{
    size_t checked = 0;
    if (request->command.kind == HF_POST_COUNT && result->count != NULL &&
        (request->command.line_count != 0 || result->count->posted == result->count->counted)) {
        note_counted_marks(cli, request->count_id);
    }
    if (result->stock != NULL) {
        warn_about_write_off(cli, request, result);
        warn_about_kept_lots(cli, request, result->stock);
    }
    if (request->command.kind == HF_SET_STOCK && request->lots_count > 0 && !request->by_lot) {
        warn_about_omitted_lots(cli, request, result);
    }
    for (size_t i = 0; i < result->lots_count && checked < LOTS_CHECKED; i++) {
        const hf_named_lot *named = find_named(request, result->lots[i]);
        if (named != NULL && named->expires == NULL && result->lots[i]->quantity > 0) {
            warn_if_undated(cli, result->lots[i]);
            checked++;
        }
    }
    warn_about_gains(cli, result);
}

bool refusal_asks_for_lot_count(const char *message)
{
    return strstr(message, PHRASE_COUNT_LOTS_FIRST) != NULL;
}

void append_lot_advice(struct buffer *line, const hf_request *request,
                       const hf_v1_command_result *result)
{
    const hf_v1_stock *stock = result->stock;
    /* Find out whether any lots are blocked or expire too soon. If the result has no stock level,
     * only its message shows this. The message comes from ledger/commands/command_lines.c. */
    bool lots_are_withheld = stock != NULL ? stock->blocked > 0 || stock->short_dated > 0
                                           : strstr(result->message, PHRASE_LOTS_WITHHELD) != NULL;
    if (refusal_asks_for_lot_count(result->message)) {
        buffer_printf(line, "; to count by lot, use holdfast count open, count submit --lot and "
                            "count post");
        return;
    }
    if (result->verdict != HF_INSUFFICIENT_STOCK || !lots_are_withheld) {
        return;
    }
    if (request->lots_count > 0) {
        buffer_printf(line, "; check the names and quantities in --lot");
    } else if (request->command.order_id == NULL) {
        buffer_printf(line, "; to take blocked or short-dated units, name them with --lot");
    }
}
