/* scan.c - `holdfast item scan`, and the functions of scan.h. */
#include "scan.h"

#include <time.h>

#include "cli/kept_text.h"
#include "cli/subcommand.h"
#include "output/render.h"

static bool parse_code(struct cli *cli, const char *text, struct scan *scan)
{
    struct error error;
    struct tm today;
    time_t now = (time_t)(clock_wall_ms() / 1000);
    gmtime_r(&now, &today);
    scan->sku = NULL;
    return gs1_parse(text, today.tm_year + 1900, &scan->code, &error) ||
           cli_fail(cli, EXIT_CODE_USAGE, "\"%.100s\": %s", text, error.text);
}

/* The first two items that have the scanned GTIN (Global Trade Item Number). Two are enough to show
 * that the GTIN is not unique. */
struct matches {
    const char *skus[2];
    size_t count;
};

static bool search_barcode(struct cli *cli, const char *barcode, struct matches *matches)
{
    hf_v1_search_items_request search = {.size = sizeof search, .barcode = barcode};
    struct pages pages = pages_of(cli, NULL);
    bool is_read = true;
    while (pages_next(&pages)) {
        hf_v1_search_items_response *page;
        search.page_token = pages.token;
        hf_verdict verdict =
            CLI_CALL(cli, hf_v1_search_items(cli->client, &search, &cli->reading.options, &page));
        is_read = pages_accept(&pages, verdict, page);
        for (size_t i = 0; is_read && i < page->count && matches->count < 2; i++) {
            matches->skus[matches->count++] = kept_text(page->items[i]->sku);
        }
        pages.more = pages.more && matches->count < 2;
    }
    return is_read;
}

/* Looks up the item with the scanned GTIN, and sets scan->sku. An item's stored barcode may omit
 * some of the GTIN's leading zeros, so each form is tried: 00123, 0123 and 123. */
static bool find_item(struct cli *cli, struct scan *scan)
{
    /* A subcommand that runs as part of a batch has a collector, and uses the batch's
     * connection. */
    struct cli *connection = cli->collector != NULL ? cli->collector->cli : cli;
    const char *gtin = scan->code.gtin;
    struct matches matches = {0};
    if (*gtin == '\0') {
        return true;
    }
    bool is_read = cli_connect(connection);
    for (size_t zeros = 0; is_read && zeros <= strspn(gtin, "0") && gtin[zeros] != '\0'; zeros++) {
        is_read = search_barcode(connection, gtin + zeros, &matches);
    }
    if (!is_read) {
        cli->exit_code = connection->exit_code;
        return false;
    }
    if (matches.count == 0) {
        return cli_fail(cli, EXIT_CODE_REFUSED,
                        "no item has the barcode %s; to set it, run: holdfast item put SKU "
                        "--barcode %s",
                        gtin, gtin);
    }
    if (matches.count > 1) {
        return cli_fail(cli, EXIT_CODE_REFUSED,
                        "both %s and %s have the barcode %s; change one with holdfast item put",
                        matches.skus[0], matches.skus[1], gtin);
    }
    scan->sku = matches.skus[0];
    return true;
}

const char *scan_date(const struct scan *scan)
{
    return *scan->code.expires != '\0' ? scan->code.expires : scan->code.best_before;
}

bool scan_lot(struct cli *cli, const char *text, struct scan *scan)
{
    if (!parse_code(cli, text, scan)) {
        return false;
    }
    if (*scan->code.lot == '\0') {
        return cli_fail(cli, EXIT_CODE_USAGE,
                        "\"%.100s\": the barcode has no lot; scan another one, or use --lot", text);
    }
    if (!find_item(cli, scan)) {
        return false;
    }
    const char *label = *scan->code.expires != '\0' ? "expires " : "best before ";
    cli_note(cli, "scanned lot %s%s%s, %s%s", scan->code.lot, scan->sku != NULL ? " of " : "",
             scan->sku != NULL ? scan->sku : "", *scan_date(scan) != '\0' ? label : "no date",
             scan_date(scan));
    return true;
}

/* ---- item scan ---- */

static void render_scan(struct json *json, const struct scan *scan)
{
    json_object_begin(json);
    json_field_text(json, "sku", scan->sku);
    json_field_text(json, "gtin", scan->code.gtin);
    json_field_text(json, "lot", scan->code.lot);
    json_field_text(json, "expires", scan->code.expires);
    json_field_text(json, "best_before", scan->code.best_before);
    json_object_end(json);
}

static void run_scan(struct cli *cli)
{
    static const char *const headings[] = {"SKU", "GTIN", "LOT", "EXPIRES", "?BEST BEFORE", NULL};
    struct scan scan;
    struct table table;
    /* The contents of the barcode are shown even if its item is unknown. */
    if (!parse_code(cli, cli->arguments.operands[0], &scan) ||
        (!find_item(cli, &scan) && cli->exit_code != EXIT_CODE_REFUSED)) {
        return;
    }
    if (cli->output == OUTPUT_JSON) {
        PRINT_JSON(render_scan, &scan);
        return;
    }
    table_begin(&table, stdout, headings);
    table_text(&table, scan.sku != NULL ? scan.sku : "");
    table_text(&table, scan.code.gtin);
    table_text(&table, scan.code.lot);
    table_text(&table, scan.code.expires);
    table_text(&table, scan.code.best_before);
    table_end(&table);
}

const struct subcommand item_scan_subcommand = {
    .name = "item scan",
    .title = "Show the item, lot and dates in a GS1 barcode",
    .operands = "CODE",
    .summary = "Show the item, lot and dates in a GS1 barcode. Exits with status 1 if its GTIN "
               "belongs to no item, or to several.",
    .details = "CODE is the text below the barcode, or what a scanner sends. The GTIN is compared "
               "with the barcodes of the items, ignoring leading zeros. Day 00 in a date means "
               "the last day of the month.",
    .examples = "holdfast item scan '(01)04006381333931(17)270331(10)L1'\n",
    .reads = true,
    .run = run_scan,
};
