/*
 * transfer_subcommands.c - `holdfast transfer ship|receive|cancel|list`: manages goods in transit.
 */
#include <stdio.h>
#include <stdlib.h>

#include "cli/change.h"
#include "cli/hint.h"
#include "cli/moment.h"
#include "cli/subcommand.h"
#include "conditions.h"
#include "output/readable.h"
#include "output/render.h"
#include "output/tabulate.h"
#include "output/tabulate_lots.h"
#include "warehouse.h"

/* The maximum number of outstanding lines shown after a partial receipt, about one screen. */
#define LINES_SHOWN 20

static void print_lines(const hf_v1_transfer_on_its_way *transfer, size_t max_lines)
{
    struct table table;
    table_begin(&table, stdout, transfer_line_headings);
    for (size_t i = 0; i < transfer->lines_count && i < max_lines; i++) {
        tabulate_transfer_line(&table, transfer->lines[i]);
    }
    table_end(&table);
}

/* Prints the outstanding lines of a transfer. This is only a courtesy, so errors are ignored. */
static void print_outstanding_lines(struct cli *cli, const char *transfer_id)
{
    hf_transfer_list *list;
    hf_verdict verdict = CLI_CALL(cli, hf_get_transfer(cli->client, transfer_id, NULL, &list));
    /* HF_TRANSFER_STATE means that nothing is in transit under this id. */
    if (verdict == HF_TRANSFER_STATE) {
        puts("the transfer is complete");
    } else if (verdict == HF_OK) {
        const hf_v1_transfer_on_its_way *transfer = hf_transfer_message_at(list, 0);
        print_lines(transfer, LINES_SHOWN);
        if (transfer->lines_count > LINES_SHOWN) {
            size_t more = transfer->lines_count - LINES_SHOWN;
            char number[READABLE_BYTES];
            struct buffer line = {0};
            buffer_printf(&line, "and %s more %s; to see them, run: %s",
                          readable_number((int64_t)more, number),
                          readable_plural(more, "line", "lines"),
                          hint_command("transfer list", HINT_OPERANDS(transfer_id), NULL));
            cli_print_line(&line);
            buffer_free(&line);
        }
    }
    hf_free(list);
}

const struct subcommand transfer_ship_subcommand = {
    .name = "transfer ship",
    .title = "Ship a transfer, or record an expected delivery",
    .operands = "TRANSFER SKU=QTY[@WAREHOUSE]...",
    .summary = "Ship units to another warehouse, or record an expected supplier delivery.",
    .details = "The units leave the source warehouse immediately. They count as incoming at "
               "the destination until you run transfer receive. The id of a delivery that the "
               "destination has already received is refused; for a further installment, add --yes.",
    .examples = "holdfast transfer ship truck-1 apple=20@1 --to 2\n"
                "holdfast transfer ship po-1001 apple=500 --to 1 --from-outside --expected 3d\n",
    .options =
        OPTIONS(WAREHOUSE_OPTION("to", &request.to_warehouse, "Destination warehouse (required)",
                                 .min = 1, .required = true),
                FLAG_OPTION("from-outside", &request.from_outside,
                            "Record a supplier delivery, which has no source warehouse"),
                FUTURE_OPTION("expected", &request.expected_at_ms,
                              "Expected arrival time, " MOMENT_FUTURE_HELP),
                FROM_CONDITION_OPTION(.excludes = "from-outside"),
                FORCE_DEPARTURE_OPTION("a shipment that has already left"),
                LINES_WAREHOUSE_OPTION("Source warehouse")),
    .id = {"the transfer id", &request.transfer_id},
    .lines = true,
    .check = check_departure,
    .sends = HF_SHIP_TRANSFER,
};

static void run_receive(struct cli *cli)
{
    change_run_request(cli, &request);
    if (cli->output == OUTPUT_TABLE && cli->collector == NULL && request.command.line_count > 0 &&
        cli->exit_code == EXIT_CODE_DONE) {
        print_outstanding_lines(cli, request.transfer_id);
    }
}

const struct subcommand transfer_receive_subcommand = {
    .name = "transfer receive",
    .title = "Receive all or part of a transfer",
    .operands = "TRANSFER [SKU=QTY[@WAREHOUSE]]...",
    .summary = "Receive a transfer: the given lines, or everything still in transit.",
    .details = "Each line names its source warehouse, except in a supplier delivery. After a "
               "partial receipt, the outstanding lines are shown. If they will never arrive, "
               "use transfer cancel.",
    .examples = "holdfast transfer receive truck-1\n"
                "holdfast transfer receive po-1001 apple=200\n"
                "holdfast transfer receive po-1001 apple=5 --as damaged\n",
    .options = OPTIONS(ARRIVAL_OPTIONS("the transfer's destination", "as they were shipped"),
                       LINES_WAREHOUSE_OPTION("Source warehouse")),
    .id = {"the transfer id", &request.transfer_id},
    .lines = true,
    .check = check_arrival,
    .sends = HF_RECEIVE_TRANSFER,
    .run = run_receive,
};

const struct subcommand transfer_cancel_subcommand = {
    .name = "transfer cancel",
    .title = "Cancel the rest of a transfer",
    .operands = "TRANSFER",
    .summary = "Cancel the rest of a transfer. Units not yet received go back to their source "
               "warehouse; for a supplier delivery, they are no longer expected.",
    .details = "If the units left the source and will never arrive, use --lost. Otherwise they are "
               "for sale there again.",
    .examples = "holdfast transfer cancel po-1001\n"
                "holdfast transfer cancel truck-1 --lost\n",
    .options = OPTIONS(
        FLAG_OPTION("lost", &request.lost, "Write the units off instead of returning them")),
    .id = {"the transfer id", &request.transfer_id},
    .sends = HF_CANCEL_TRANSFER,
};

/* ---- list ---- */

static const char *selected_id; /* the TRANSFER operand, or NULL to list all transfers */
static bool closed;

static hf_verdict fetch_transfers(struct cli *cli, const char *token, void *page)
{
    return selected_id != NULL
               ? hf_get_transfer(cli->client, selected_id, &cli->reading.options, page)
               : hf_list_transfers(cli->client, LIMIT_PAGE_ROWS, token, &cli->reading.options,
                                   page);
}

static void print_transfer(struct table *table, const void *page, size_t at)
{
    const hf_transfer_list *list = page;
    if (table == NULL) {
        PRINT_JSON(render_transfer_on_its_way, hf_transfer_message_at(list, at));
        return;
    }
    tabulate_transfer(table, hf_transfer_message_at(list, at));
    if (selected_id != NULL) {
        table_flush(table);
        print_lines(hf_transfer_message_at(list, at), SIZE_MAX);
        print_transfer_lots(hf_transfer_message_at(list, at));
    }
}

static void report_transfer_not_found(struct cli *cli, hf_verdict verdict)
{
    cli_fail(cli, EXIT_CODE_REFUSED, "%s: no open transfer has this id", hf_verdict_name(verdict));
}

/* ---- list --closed ---- */

static const char *const closed_headings[] = {"TRANSFER",    ">TO",        "CLOSED",
                                              ">SHIPPED",    ">RECEIVED",  "?>LOST",
                                              "?>CANCELLED", "?CONDITION", NULL};
static const char *const progress_headings[] = {
    "SKU", ">FROM WAREHOUSE", ">SHIPPED", ">RECEIVED", "?>LOST", "?>CANCELLED", NULL};

static void tabulate_progress(struct table *table, const hf_v1_transfer_progress *progress)
{
    table_int(table, progress->shipped);
    table_int(table, progress->received);
    table_nonzero(table, progress->lost);
    table_nonzero(table, progress->cancelled);
}

static void print_closed(struct table *table, const hf_v1_transfer_on_its_way *transfer)
{
    char time[READABLE_BYTES];
    if (table == NULL) {
        PRINT_JSON(render_transfer_on_its_way, transfer);
        return;
    }
    table_text(table, transfer->transfer_id);
    table_uint(table, transfer->to_warehouse);
    table_text(table, readable_local_time(transfer->closed_at_ms, time));
    tabulate_progress(table, transfer->total);
    tabulate_transfer_condition(table, transfer);
}

static hf_verdict fetch_closed(struct cli *cli, const char *token, void *page)
{
    const hf_v1_list_transfers_request list = {
        .size = sizeof list, .page_size = LIMIT_PAGE_ROWS, .page_token = token, .closed = true};
    return hf_v1_list_transfers(cli->client, &list, &cli->reading.options, page);
}

static void print_listed_closed(struct table *table, const void *page, size_t at)
{
    print_closed(table, ((const hf_v1_list_transfers_response *)page)->items[at]);
}

/* Prints two tables: the totals of a closed transfer, and then its lines. */
static void tabulate_closed_lines(const hf_v1_transfer_on_its_way *transfer)
{
    struct table table;
    table_begin(&table, stdout, closed_headings);
    print_closed(&table, transfer);
    table_end(&table);
    table_begin(&table, stdout, progress_headings);
    for (size_t i = 0; i < transfer->progress_count; i++) {
        tabulate_transfer_source(&table, transfer->progress[i]->sku,
                                 transfer->progress[i]->warehouse);
        tabulate_progress(&table, transfer->progress[i]);
    }
    table_end(&table);
    print_transfer_lots(transfer);
}

static void show_closed(struct cli *cli)
{
    const hf_v1_get_transfer_request get = {
        .size = sizeof get, .transfer_id = selected_id, .closed = true};
    hf_v1_get_transfer_response *reply;
    hf_verdict verdict =
        CLI_CALL(cli, hf_v1_get_transfer(cli->client, &get, &cli->reading.options, &reply));
    if (reply_accept(cli, verdict, reply) && verdict != HF_OK) {
        cli_fail(cli, EXIT_CODE_REFUSED, "%s: no closed transfer has this id",
                 hf_verdict_name(verdict));
    } else if (verdict == HF_OK && cli->output == OUTPUT_JSON) {
        print_closed(NULL, reply->transfer);
    } else if (verdict == HF_OK) {
        tabulate_closed_lines(reply->transfer);
    }
    hf_free(reply);
}

static void run_list(struct cli *cli)
{
    static const struct listing open_listing = {fetch_transfers, transfer_headings, print_transfer,
                                                report_transfer_not_found};
    static const struct listing closed_listing = {fetch_closed, closed_headings,
                                                  print_listed_closed, NULL};
    if (closed && selected_id != NULL) {
        show_closed(cli);
    } else {
        listing_print(cli, closed ? &closed_listing : &open_listing);
    }
}

const struct subcommand transfer_list_subcommand = {
    .name = "transfer list",
    .title = "List open or closed transfers",
    .operands = "[TRANSFER]",
    .summary = "List open transfers, or show one transfer with its lines. Exits with status 1 "
               "if no open transfer has that id.",
    .examples = "holdfast transfer list\n"
                "holdfast transfer list truck-1\n"
                "holdfast transfer list --closed\n",
    .options = OPTIONS(FLAG_OPTION(
        "closed", &closed,
        "Show closed transfers instead, with the units that were shipped, received and lost")),
    .id = {"the transfer id", &selected_id},
    .reads = true,
    .run = run_list,
};
