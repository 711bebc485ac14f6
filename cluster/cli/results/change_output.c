/* change_output.c - see change_output.h. */
#include "change_output.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "change_text.h"
#include "cli/checks/cancellation.h"
#include "cli/checks/new_levels.h"
#include "cli/warnings.h"
#include "commands/counts/count_missing.h"
#include "commands/stock/warehouse.h"
#include "output/partial_order.h"
#include "output/readable.h"
#include "output/render.h"
#include "output/tabulate.h"
#include "output/tabulate_lots.h"
#include "shortages.h"

/* Prints the stock levels that a transfer created in the destination warehouse, to reveal typos.
 * This is only a hint, so nothing is printed if the lookup fails. */
static void print_new_stocks(struct cli *cli, const hf_request *request, const hf_result *result)
{
    const hf_command *command = &request->command;
    hf_stock_list *list;
    hf_stock_key *keys = memory_alloc(command->line_count * sizeof *keys);
    for (size_t i = 0; i < command->line_count; i++) {
        keys[i] = (hf_stock_key){command->lines[i].sku, request->to_warehouse};
    }
    hf_verdict verdict =
        CLI_CALL(cli, hf_get_stocks(cli->client, keys, command->line_count, NULL, &list));
    struct buffer line = {0};
    for (size_t i = 0; verdict == HF_OK && i < list->count; i++) {
        const hf_stock_item *item = &list->items[i];
        /* The same test as in is_new_stock (change_text.c). */
        if (item->verdict == HF_OK && item->stock.version == 1 &&
            item->stock.created_at_ms == item->stock.updated_at_ms &&
            item->stock.last_index == result->log_index) {
            buffer_printf(&line, "new stock level in warehouse %" PRIu32 ": ",
                          item->stock.warehouse);
            append_name(&line, bytes_of_string(item->stock.sku));
            if (hf_stock_message_at(list, i)->retired) {
                buffer_printf(&line, " (retired, as in its other warehouses)");
            }
            cli_print_line(&line);
        }
    }
    buffer_free(&line);
    hf_free(list);
    free(keys);
}

/* Looks up and appends the number of SKUs that a stock count still has to cover. The command's
 * result omits this number if the count covers a whole warehouse. This is only a hint, so errors
 * are ignored. */
static void append_skus_to_count(struct buffer *line, struct cli *cli, const char *count_id)
{
    char number[READABLE_BYTES];
    struct missing_skus missing;
    struct error ignored;
    if (count_missing(cli, count_id, false, &missing, &ignored) == HF_OK) {
        buffer_printf(line, ", SKUs to count: %s", count_missing_text(&missing, number));
    }
}

/* Returns the failed line with the quantity from the request. The ledger leaves that out if it
 * refuses the line's lots. */
static hf_v1_failed_line complete_failed_line(const hf_request *request, hf_v1_failed_line line)
{
    const hf_command *command = &request->command;
    bool is_about_lots = line.reason == HF_LOT_NOT_FOUND || line.reason == HF_LOT_CONFLICT ||
                         line.reason == HF_LOT_REQUIRED || line.reason == HF_LOT_BLOCKED;
    if (!is_about_lots || line.requested != 0) {
        return line;
    }
    line.requested = command->sku != NULL ? llabs(command->quantity) : 0;
    for (size_t i = 0; i < command->line_count; i++) {
        const hf_line *given = &command->lines[i];
        /* Warehouse 0 is the default, the count's warehouse, or outside. */
        bool is_there =
            given->warehouse == line.warehouse ||
            (given->warehouse == 0 && (line.warehouse <= 1 || command->kind == HF_SUBMIT_COUNT));
        if (is_there && strcmp(given->sku, line.sku) == 0) {
            line.requested += given->quantity;
        }
    }
    return line;
}

void change_print_json(const hf_request *request, const hf_result *result,
                       const hf_v1_command_result *message)
{
    hf_v1_command_result shown = *message;
    hf_v1_failed_line line;
    const hf_v1_failed_line *lines[] = {&line};
    if (message->failed_lines_count == 1) { /* a refusal of lots has one line */
        line = complete_failed_line(request, *message->failed_lines[0]);
        shown.failed_lines = lines;
    }
    PRINT_JSON(render_result, result, &shown);
}

static void print_failed_lines(const hf_request *request, const hf_v1_command_result *result)
{
    struct table table;
    struct buffer hints = {0};
    if (result->failed_lines_count == 0) {
        return;
    }
    bool is_conflict = result->verdict == HF_ORDER_CONFLICT;
    table_begin(&table, stdout, is_conflict ? conflicting_line_headings : failed_line_headings);
    for (size_t i = 0; i < result->failed_lines_count; i++) {
        const hf_v1_failed_line line = complete_failed_line(request, *result->failed_lines[i]);
        tabulate_failed_line(&table, &line);
        if (line.reason == HF_SKU_NOT_FOUND) {
            warehouse_append_line_hint(&hints, line.sku, line.requested);
        }
    }
    table_end(&table);
    /* Each hint begins with "; ". Skip those two characters of the first one. */
    if (hints.len > 0) {
        printf("%.*s\n", (int)hints.len - 2, (const char *)hints.data + 2);
    }
    buffer_free(&hints);
}

void change_print_line_table(const char *const *headings, const hf_v1_line *const *lines,
                             size_t count)
{
    struct table table;
    if (count == 0) {
        return;
    }
    table_begin(&table, stdout, headings);
    for (size_t i = 0; i < count; i++) {
        tabulate_line(&table, lines[i]);
    }
    table_end(&table);
}

static void print_lines(const hf_request *request, const hf_v1_command_result *message)
{
    print_failed_lines(request, message);
    change_print_line_table(placed_line_headings, message->placed_lines,
                            message->placed_lines_count);
    change_print_line_table(backordered_line_headings, message->backordered_lines,
                            message->backordered_lines_count);
    print_result_lots(message);
}

/* The ledger's message is about its first failed line. It is kept only if that line is a cause, and
 * if it says more than the verdict. */
static void print_shortages(struct cli *cli, struct buffer *line, const hf_request *request,
                            const hf_result *result, const hf_v1_command_result *message,
                            const struct shortages *shortages)
{
    bool keeps_message = shortages_confirm(shortages, message->failed_lines[0]) &&
                         strcmp(result->message, hf_verdict_text(HF_INSUFFICIENT_STOCK)) != 0;
    hf_result shown = *result;
    hf_v1_command_result shown_message = *message;
    struct buffer cause = {};
    shortages_describe(shortages, cli, &cause);
    buffer_append(&cause, "", 1);
    shown.failed_line_count = 0;
    shown.message = shown_message.message =
        keeps_message ? result->message : (const char *)cause.data;
    change_append_outcome(line, request, &shown, &shown_message);
    if (keeps_message && result->verdict != HF_LIMIT_EXCEEDED) {
        buffer_printf(line, "; %s", (const char *)cause.data);
    }
    cli_print_line(line);
    shortages_print(shortages);
    buffer_free(&cause);
}

void change_print_outcome(struct cli *cli, struct buffer *line, const hf_request *request,
                          const hf_result *result, const hf_v1_command_result *message)
{
    struct shortages shortages;
    if (shortages_find(&shortages, cli, request, result)) {
        print_shortages(cli, line, request, result, message, &shortages);
        hf_free(shortages.reply);
        return;
    }
    change_append_outcome(line, request, result, message);
    if (request->command.kind == HF_CANCEL && result->verdict == HF_ORDER_CONFLICT) {
        int exit_code = cli->exit_code; /* a failed lookup does not change the outcome */
        cancellation_append_advice(line, cli, request, result);
        cli->exit_code = exit_code;
    }
    if (request->command.kind == HF_OPEN_COUNT && result->verdict == HF_OK &&
        message->count != NULL && message->count->lines == 0) {
        append_skus_to_count(line, cli, request->count_id);
    }
    cli_print_line(line);
    print_lines(request, message);
}

static void print_table(struct cli *cli, const hf_request *request, const hf_result *result)
{
    struct table table;
    struct buffer line = {0};
    const hf_v1_command_result *message = hf_result_message(result);
    change_print_outcome(cli, &line, request, result, message);
    buffer_free(&line);
    if (request->fill != HF_V1_FILL_ALL && message->placed_lines_count > 0) {
        print_dropped_units(&request->command, message);
    }
    if (result->stock != NULL) {
        table_begin(&table, stdout, stock_headings);
        tabulate_stock(&table, message->stock);
        table_end(&table);
    }
}

void change_show(struct cli *cli, const hf_request *request, const hf_result *result)
{
    bool may_create_stocks =
        request->command.kind == HF_TRANSFER || request->command.kind == HF_SHIP_TRANSFER;
    cli->exit_code = exit_code_of(result->verdict);
    if (cli->output == OUTPUT_JSON) {
        change_print_json(request, result, hf_result_message(result));
    } else {
        print_table(cli, request, result);
        if (may_create_stocks && result->verdict == HF_OK && !result->replayed) {
            print_new_stocks(cli, request, result);
        }
    }
    warn_about_new_levels(cli, request, result);
    warn_about_result(cli, request, result, hf_result_message(result));
}
