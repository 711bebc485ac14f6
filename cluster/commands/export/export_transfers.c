/*
 * export_transfers.c - `holdfast export transfers`: writes a row for each transfer line in transit.
 * A transfer line is one SKU and quantity in a transfer.
 *
 * If the ledger tracks lots, a transfer line is written as several rows: one for each lot, and one
 * for the units that belong to no lot.
 */
#include "cli/subcommand.h"
#include "export.h"

#define LINE_COLUMNS                                                                               \
    "transfer_id", "sku", "from_warehouse", "to_warehouse", "in_transit", "created_at",            \
        "expected_at", "actor", "reason", "log_index", "condition"

static const char *const plain_columns[] = {LINE_COLUMNS, NULL};
static const char *const lot_columns[] = {LINE_COLUMNS, "lot", NULL};

static const char *condition_name(hf_v1_condition condition)
{
    if (condition == HF_V1_CONDITION_DAMAGED) {
        return "DAMAGED";
    }
    return condition == HF_V1_CONDITION_INSPECTION ? "INSPECTION" : "SELLABLE";
}

static void write_row(struct export *export, const hf_v1_transfer_on_its_way *transfer,
                      const hf_v1_line *line, hf_v1_lot_units units)
{
    struct sheet *sheet = &export->sheet;
    sheet_text(sheet, transfer->transfer_id);
    sheet_text(sheet, line->sku);
    sheet_uint(sheet, transfer->from_outside ? 0 : line->warehouse);
    sheet_uint(sheet, transfer->to_warehouse);
    sheet_int(sheet, units.quantity);
    sheet_time(sheet, transfer->created_at_ms);
    sheet_time(sheet, transfer->expected_at_ms);
    sheet_text(sheet, transfer->actor);
    sheet_text(sheet, transfer->reason);
    sheet_uint(sheet, export->cli->reading.log_index);
    sheet_text(sheet, condition_name(transfer->condition));
    if (sheet->columns == lot_columns) {
        sheet_text(sheet, units.lot);
    }
    export->rows++;
}

/* Writes the rows of one transfer line. `shipped` lists the line's lots, or is NULL if there are
 * none. */
static bool write_line(struct export *export, const hf_v1_transfer_on_its_way *transfer,
                       const hf_v1_line *line, const hf_v1_transfer_progress *shipped)
{
    int64_t left = line->quantity;
    /* The ledger had no lots when the columns were chosen, so there is no column for them. */
    if (shipped != NULL && export->sheet.columns != lot_columns) {
        return export_refuse_new_lots(export->cli);
    }
    for (size_t i = 0; shipped != NULL && i < shipped->lots_count; i++) {
        hf_v1_lot_units units = *shipped->lots[i];
        units.quantity -= units.arrived;
        left -= units.quantity;
        if (units.quantity > 0) {
            write_row(export, transfer, line, units);
        }
    }
    if (left > 0) {
        write_row(export, transfer, line, (hf_v1_lot_units){.lot = "", .quantity = left});
    }
    return true;
}

static const hf_v1_transfer_progress *find_lots(const hf_v1_transfer_on_its_way *transfer,
                                                const hf_v1_line *line)
{
    for (size_t i = 0; i < transfer->progress_count; i++) {
        const hf_v1_transfer_progress *shipped = transfer->progress[i];
        if (shipped->lots_count > 0 && shipped->warehouse == line->warehouse &&
            strcmp(shipped->sku, line->sku) == 0) {
            return shipped;
        }
    }
    return NULL;
}

static bool write_lines(struct export *export, const hf_v1_transfer_on_its_way *transfer)
{
    bool good = true;
    for (size_t i = 0; good && i < transfer->lines_count; i++) {
        const hf_v1_line *line = transfer->lines[i];
        good = write_line(export, transfer, line, find_lots(transfer, line));
    }
    return good;
}

static void write_all(struct export *export)
{
    struct cli *cli = export->cli;
    struct pages pages = pages_of(cli, export->sheet.out);
    hf_v1_list_transfers_request list = {
        .size = sizeof list, .page_size = LIMIT_PAGE_ROWS, .with_lines = true};
    while (pages_next(&pages)) {
        hf_v1_list_transfers_response *page;
        list.page_token = pages.token;
        export_show_progress(export);
        hf_verdict verdict =
            CLI_CALL(cli, hf_v1_list_transfers(cli->client, &list, &cli->reading.options, &page));
        bool good = pages_accept(&pages, verdict, page);
        for (size_t i = 0; good && i < page->count; i++) {
            good = write_lines(export, page->items[i]);
        }
        pages.more = pages.more && good;
    }
}

static void run_export(struct cli *cli)
{
    bool has_lots;
    if (export_detect_lots(cli, &has_lots)) {
        export_run(cli, NULL, has_lots ? lot_columns : plain_columns, write_all);
    }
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
