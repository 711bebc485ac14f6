/*
 * item_subcommands.c - `holdfast item put|get|search`.
 */
#include "cli/subcommand.h"
#include "output/render.h"

/* A text option that also accepts an empty value, which clears the field. */
#define FIELD_OPTION(name, target, value, help_text)                                               \
    OPTION_ROW(OPTION_ANY_TEXT, const char **, name, target, .value_name = (value),                \
               .max = LIMIT_TEXT_BYTES, .help = (help_text))

static bool check_put(struct cli *cli)
{
    return request.name != NULL || request.barcode != NULL ||
           cli_fail(cli, EXIT_CODE_USAGE, "nothing to change: specify --name or --barcode");
}

const struct subcommand item_put_subcommand = {
    .name = "item put",
    .title = "Set the name or barcode of a SKU",
    .operands = "SKU",
    .summary = "Set the name or barcode of a SKU, for all warehouses.",
    .details = "An omitted field is not changed, and an empty value clears it. An item without a "
               "name and a barcode is removed.",
    .examples = "holdfast item put TEAPOT --name 'Red teapot' --barcode 4006381333931\n",
    .options =
        OPTIONS(FIELD_OPTION("name", &request.name, "NAME", "Name of the item"),
                FIELD_OPTION("barcode", &request.barcode, "CODE", "Barcode, such as an EAN")),
    .id = {"the SKU", &request.command.sku},
    .check = check_put,
    .sends = HF_PUT_ITEM,
};

/* '?' hides a column while it is empty, and '~' wraps it (see table.h). */
static const char *const headings[] = {"SKU", "?BARCODE", "~NAME", NULL};

static void tabulate_item(struct table *table, const hf_v1_item *item)
{
    table_text(table, item->sku);
    table_text(table, item->barcode);
    table_text(table, item->name);
}

/* ---- get ---- */

static hf_v1_get_item_request get = {.size = sizeof get};

static void run_get(struct cli *cli)
{
    hf_v1_get_item_response *reply;
    hf_verdict verdict =
        CLI_CALL(cli, hf_v1_get_item(cli->client, &get, &cli->reading.options, &reply));
    if (!reply_accept(cli, verdict, reply)) {
        /* reply_accept has reported the error. */
    } else if (cli->output != OUTPUT_TABLE) {
        PRINT_JSON(render_get_item_response, reply);
    } else if (verdict == HF_OK) {
        struct table table;
        table_begin(&table, stdout, headings);
        tabulate_item(&table, reply->item);
        table_end(&table);
    } else {
        cli_fail(cli, EXIT_CODE_REFUSED,
                 "%s: the SKU has no name and no barcode; to set them, use holdfast item put",
                 hf_verdict_name(verdict));
    }
    hf_free(reply);
}

const struct subcommand item_get_subcommand = {
    .name = "item get",
    .title = "Show the name and barcode of a SKU",
    .operands = "SKU",
    .summary = "Show the name and barcode of a SKU. Exits with status 1 if it has neither.",
    .examples = "holdfast item get TEAPOT\n",
    .id = {"the SKU", &get.sku},
    .reads = true,
    .run = run_get,
};

/* ---- search ---- */

static hf_v1_search_items_request search = {.size = sizeof search, .page_size = LIMIT_PAGE_ROWS};

static hf_verdict fetch_items(struct cli *cli, const char *token, void *page)
{
    struct buffer query = {0};
    for (int i = 0; i < cli->arguments.operand_count; i++) {
        buffer_printf(&query, "%s%s", i > 0 ? " " : "", cli->arguments.operands[i]);
    }
    buffer_append(&query, "", 1);
    search.query = (const char *)query.data;
    search.page_token = token;
    hf_verdict verdict = hf_v1_search_items(cli->client, &search, &cli->reading.options, page);
    buffer_free(&query);
    return verdict;
}

static void print_item(struct table *table, const void *page, size_t at)
{
    const hf_v1_search_items_response *found = page;
    if (table != NULL) {
        tabulate_item(table, found->items[at]);
    } else {
        PRINT_JSON(render_item, found->items[at]);
    }
}

const struct subcommand item_search_subcommand = {
    .name = "item search",
    .title = "Find items by name or barcode",
    .operands = "[WORD]...",
    .summary = "Find items by name or barcode. Each WORD must match the start of a word, ignoring "
               "case. Without words and options, list all items.",
    .examples = "holdfast item search red tea\n"
                "holdfast item search --barcode 4006381333931\n",
    .options = OPTIONS(
        ID_OPTION("barcode", &search.barcode, "CODE", "Only items with exactly this barcode"),
        ID_OPTION("sku-prefix", &search.sku_prefix, "TEXT", "Only SKUs with this prefix")),
    .reads = true,
    .list = &(const struct listing){fetch_items, headings, print_item, NULL},
};
