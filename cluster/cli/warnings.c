/*
 * warnings.c - warns about results that are correct, but often not what the user meant. See
 * warnings.h.
 */
#include "warnings.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "base/shell.h"
#include "commands/lots/lot_warnings.h"
#include "hint.h"
#include "output/readable.h"
#include "output/table.h"

/* The maximum number of stock levels that get a warning of the same kind. */
#define LEVELS_SHOWN 5

/* An id or a SKU as it is printed. Each byte may be escaped as the 4 characters \xNN. The 3 extra
 * bytes are for two quotes and the NUL. */
struct name {
    char text[4 * LIMIT_ID_BYTES + 3];
};

static struct name name_of(const char *id)
{
    struct name name;
    struct buffer text = {0};
    append_name(&text, bytes_of_string(id));
    snprintf(name.text, sizeof name.text, "%.*s", (int)text.len, (const char *)text.data);
    buffer_free(&text);
    return name;
}

/* ---- options ---- */

void warn_about_minutes(const struct cli *cli, const char *name, const char *duration)
{
    if (strpbrk(duration, "123456789") != NULL &&
        strcmp(duration + strspn(duration, "0123456789 "), "m") == 0) {
        cli_note(cli, "warning: %s: the m in %s means minutes; for months, use days, such as 90d",
                 name, duration);
    }
}

void warn_about_options(const struct cli *cli)
{
    for (size_t i = 0; cli->syntax->options[i].kind != OPTION_END; i++) {
        const struct command_option *option = &cli->syntax->options[i];
        const struct given_value *given = &cli->arguments.values[i];
        char name[64];
        snprintf(name, sizeof name, "--%s", option->name);
        if (option->may_be_months && given->text != NULL) {
            warn_about_minutes(cli, name, given->text);
        }
    }
}

/* ---- order deduct ---- */

static const hf_order_line *find_hold_elsewhere(const hf_order *order, const hf_failed_line *line)
{
    for (size_t i = 0; i < order->line_count; i++) {
        const hf_order_line *held = &order->lines[i];
        if (held->open > 0 && held->warehouse != line->warehouse &&
            strcmp(held->sku, line->sku) == 0) {
            return held;
        }
    }
    return NULL;
}

/* Warns after a Deduct was refused because the user named warehouse A, but the order holds the SKU
 * in warehouse B. The ledger's message advises deducting from B. That advice is wrong if the parcel
 * really left from A. */
static void warn_about_other_warehouse(struct cli *cli, const char *order_id,
                                       const hf_failed_line *line)
{
    hf_order *order;
    hf_verdict verdict = CLI_CALL(cli, hf_get_order(cli->client, order_id, NULL, &order));
    const hf_order_line *held = verdict == HF_OK ? find_hold_elsewhere(order, line) : NULL;
    if (held != NULL) {
        bool holds_more = order->line_count > 1 || held->open > line->requested;
        char moved[LIMIT_ID_BYTES + 2 * READABLE_BYTES];
        snprintf(moved, sizeof moved, "%s=%" PRId64 "@%" PRIu32, line->sku, line->requested,
                 line->warehouse);
        cli_note(cli,
                 "warning: if the units left warehouse %" PRIu32 ", do not deduct them from "
                 "warehouse %" PRIu32 ". Move the hold%s, and then deduct again: %s",
                 line->warehouse, held->warehouse,
                 holds_more ? " (also list all other units that the order should keep)" : "",
                 hint_command("order reserve", HINT_OPERANDS(order_id, moved), "--set-lines"));
    }
    hf_free(order);
}

/* ---- stock adjust, stock set ---- */

static void warn_about_damage(struct cli *cli, const hf_command *command, const hf_result *result,
                              const hf_v1_stock *stock)
{
    bool is_for_damage = command->quantity < 0 && command->reason != NULL &&
                         strncasecmp(command->reason, "DAMAGE", strlen("DAMAGE")) == 0;
    if (!is_for_damage || stock->damaged == 0) {
        return;
    }
    int64_t units = -command->quantity < stock->damaged ? -command->quantity : stock->damaged;
    char quantity[READABLE_BYTES];
    snprintf(quantity, sizeof quantity, "%" PRId64, units);
    cli_note(cli,
             "warning: stock adjust removes sellable units, not the %" PRId64 " that are marked as "
             "damaged. To write those off instead, %srun: %s",
             stock->damaged, result->verdict == HF_OK ? "add the removed units back, and " : "",
             hint_command("stock mark", HINT_OPERANDS(stock->sku, quantity),
                          "--warehouse %" PRIu32 " --from damaged --discard", stock->warehouse));
}

static void warn_about_backorders(struct cli *cli, const hf_v1_stock *stock)
{
    /* The number of units that can still be backordered. */
    int64_t backorderable = stock->backorder_limit - stock->backordered - stock->overcommitted;
    if (stock->on_hand == 0 && backorderable > 0) {
        cli_note(cli,
                 "warning: the stock level is empty, but still accepts backorders (limit: %" PRId64
                 "). To stop selling it, run: %s",
                 stock->backorder_limit,
                 hint_command("stock policy", HINT_OPERANDS(stock->sku),
                              "--warehouse %" PRIu32 " --backorder-limit 0", stock->warehouse));
    }
}

/* ---- --force ---- */

static bool warn_if_short(struct cli *cli, const hf_v1_stock *stock)
{
    if (stock->shortfall > 0) {
        cli_note(cli,
                 "warning: %s in warehouse %" PRIu32 " has a shortfall of %" PRId64
                 ", because more units have left than were on hand. Record the missing delivery, "
                 "or count the stock level",
                 name_of(stock->sku).text, stock->warehouse, stock->shortfall);
    }
    if (stock->overcommitted > 0) {
        cli_note(cli,
                 "warning: %s in warehouse %" PRIu32 " is overcommitted by %" PRId64
                 ". To find the affected orders, run: holdfast order list --sku%s%s",
                 name_of(stock->sku).text, stock->warehouse, stock->overcommitted,
                 argument_is_option(stock->sku) ? "=" : " ", shell_word(stock->sku).text);
    }
    return stock->shortfall > 0 || stock->overcommitted > 0;
}

/* Stops after LEVELS_SHOWN warnings. */
static void warn_about_short_levels(struct cli *cli, const hf_stock_key *keys, size_t count)
{
    hf_stock_list *list;
    size_t shown = 0;
    if (count == 0) {
        return;
    }
    hf_verdict verdict = CLI_CALL(cli, hf_get_stocks(cli->client, keys, count, NULL, &list));
    for (size_t i = 0; verdict >= 0 && i < list->count; i++) {
        if (list->items[i].verdict != HF_OK || !warn_if_short(cli, hf_stock_message_at(list, i))) {
            continue;
        }
        shown++;
        if (shown == LEVELS_SHOWN && i + 1 < list->count) {
            cli_note(cli, "warning: this may apply to more of the command's stock levels");
            break;
        }
    }
    hf_free(list);
}

static void warn_about_forced_transfer(struct cli *cli, const hf_command *command)
{
    hf_stock_key *keys = memory_alloc(command->line_count * sizeof *keys);
    for (size_t i = 0; i < command->line_count; i++) {
        keys[i] = (hf_stock_key){command->lines[i].sku, command->lines[i].warehouse};
    }
    warn_about_short_levels(cli, keys, command->line_count);
    free(keys);
}

/* Warns about the order's stock levels that are short. The levels are taken from the stored order,
 * because the command may have no lines, or lines without a warehouse. */
static void warn_about_forced_order(struct cli *cli, const char *order_id)
{
    hf_order *order;
    if (CLI_CALL(cli, hf_get_order(cli->client, order_id, NULL, &order)) == HF_OK) {
        hf_stock_key *keys = memory_alloc((order->line_count + 1) * sizeof *keys);
        for (size_t i = 0; i < order->line_count; i++) {
            keys[i] = (hf_stock_key){order->lines[i].sku, order->lines[i].warehouse};
        }
        warn_about_short_levels(cli, keys, order->line_count);
        free(keys);
    }
    hf_free(order);
}

/* Warns if a forced order command or transfer left stock levels short. Other forced commands need
 * no warning, because their result already shows the stock level. */
static void warn_about_force(struct cli *cli, const hf_request *request)
{
    const hf_command *command = &request->command;
    if (command->order_id != NULL) {
        /* With --hold-again, the forced hold belongs to the new order that this option names. */
        warn_about_forced_order(cli, request->hold_again != NULL ? request->hold_again
                                                                 : command->order_id);
    } else if (command->line_count > 0 && !request->from_outside) {
        warn_about_forced_transfer(cli, command);
    }
}

/* ---- all commands ---- */

void warn_about_result(struct cli *cli, const hf_request *request, const hf_result *result,
                       const hf_v1_command_result *message)
{
    const hf_command *command = &request->command;
    stdout_flush();
    if (result->verdict == HF_OK) {
        warn_about_unverified_levels(cli, request, message);
    }
    if (cli->output != OUTPUT_TABLE || result->replayed) {
        return;
    }
    if (command->kind == HF_ADJUST_STOCK && message->stock != NULL) {
        warn_about_damage(cli, command, result, message->stock);
    }
    if (command->kind == HF_DEDUCT && result->verdict == HF_QUANTITY_EXCEEDS_OPEN &&
        result->failed_line_count > 0) {
        warn_about_other_warehouse(cli, command->order_id, &result->failed_lines[0]);
    }
    if (result->verdict != HF_OK) {
        return;
    }
    if (command->kind == HF_SET_STOCK && message->stock != NULL) {
        warn_about_backorders(cli, message->stock);
    }
    if (command->kind == HF_PUT_QUOTA && message->stock != NULL &&
        request->starts_at_ms > message->stock->updated_at_ms) {
        cli_note(cli, "the quota protects nothing until it starts, so any order can take its units "
                      "before then. To keep them for the channel, omit --from");
    }
    warn_about_lots(cli, request, message);
    if (request->force) {
        warn_about_force(cli, request);
    }
}
