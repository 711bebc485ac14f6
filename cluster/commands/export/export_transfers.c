/*
 * export_transfers.c - `holdfast export transfers`: writes a row for each transfer line in transit.
 * The list of transfers omits their lines, so each transfer is read separately.
 */
#include "cli/subcommand.h"
#include "export.h"

static const char *const columns[] = {"transfer_id", "sku",        "from_warehouse", "to_warehouse",
                                      "in_transit",  "created_at", "expected_at",    "actor",
                                      "reason",      "log_index",  "condition",      NULL};

static const char *condition_name(hf_v1_condition condition)
{
    if (condition == HF_V1_CONDITION_DAMAGED) {
        return "DAMAGED";
    }
    return condition == HF_V1_CONDITION_INSPECTION ? "INSPECTION" : "SELLABLE";
}

/* Writes the lines of a transfer, or nothing if it was closed after it was listed. Returns false
 * after reporting a failed call. */
static bool write_transfer(struct export *export, const char *id)
{
    struct cli *cli = export->cli;
    struct sheet *sheet = &export->sheet;
    const hf_v1_get_transfer_request get = {.size = sizeof get, .transfer_id = id};
    hf_v1_get_transfer_response *reply;
    hf_verdict verdict =
        CLI_CALL(cli, hf_v1_get_transfer(cli->client, &get, &cli->reading.options, &reply));
    if (verdict < 0) {
        cli_fail_call(cli, verdict, reply->message, NULL);
    }
    for (size_t i = 0; verdict == HF_OK && i < reply->transfer->lines_count; i++) {
        const hf_v1_transfer_on_its_way *transfer = reply->transfer;
        sheet_text(sheet, id);
        sheet_text(sheet, transfer->lines[i]->sku);
        sheet_uint(sheet, transfer->from_outside ? 0 : transfer->lines[i]->warehouse);
        sheet_uint(sheet, transfer->to_warehouse);
        sheet_int(sheet, transfer->lines[i]->quantity);
        sheet_time(sheet, transfer->created_at_ms);
        sheet_time(sheet, transfer->expected_at_ms);
        sheet_text(sheet, transfer->actor);
        sheet_text(sheet, transfer->reason);
        sheet_uint(sheet, reply->log_index);
        sheet_text(sheet, condition_name(transfer->condition));
        export->rows++;
    }
    hf_free(reply);
    /* A negative verdict is a failed call. A positive one is HF_OK or a refusal, such as for a
     * closed transfer. */
    return verdict > 0;
}

static void write_all(struct export *export)
{
    struct cli *cli = export->cli;
    struct pages pages = pages_of(cli, export->sheet.out);
    while (pages_next(&pages)) {
        hf_transfer_list *page;
        export_show_progress(export);
        hf_verdict verdict =
            CLI_CALL(cli, hf_list_transfers(cli->client, LIMIT_PAGE_ROWS, pages.token,
                                            &cli->reading.options, &page));
        bool good = pages_accept(&pages, verdict, page);
        for (size_t i = 0; good && i < page->count; i++) {
            good = write_transfer(export, page->items[i].transfer_id);
        }
        pages.more = pages.more && good;
    }
}

static void run_export(struct cli *cli)
{
    export_run(cli, NULL, columns, write_all);
}

const struct subcommand export_transfers_subcommand = {
    .name = "export transfers",
    .title = "Export the goods in transit",
    .operands = "[FILE]",
    .summary =
        "Export the lines of open transfers, sorted by transfer, to FILE or standard output.",
    .details = "The from_warehouse of a supplier delivery is 0. The file can be read by import. "
               "FILE is replaced only when the export is complete.",
    .examples = "holdfast export transfers transfers.csv\n",
    .options = OPTIONS(EXPORT_JSON_OPTION),
    .reads = true,
    .run = run_export,
};
