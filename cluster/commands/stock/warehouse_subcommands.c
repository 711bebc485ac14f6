/*
 * warehouse_subcommands.c - `holdfast warehouse put|list`.
 */
#include <stdio.h>

#include "cli/change.h"
#include "cli/subcommand.h"
#include "cli/warehouse_names.h"
#include "output/render.h"
#include "output/tabulate.h"

/* A text option that also accepts an empty value, which clears the field. */
#define FIELD_OPTION(name, target, value, help_text)                                               \
    OPTION_ROW(OPTION_ANY_TEXT, const char **, name, target, .value_name = (value),                \
               .max = LIMIT_TEXT_BYTES, .help = (help_text))

static bool disable;

static bool check_put(struct cli *cli)
{
    /* --enable sets request.enabled, and --disable leaves it false. With neither option, the field
     * is not sent. */
    request.has_enabled = request.enabled || disable;
    return resolve_warehouse(cli, "the warehouse", cli->arguments.operands[0], 1,
                             &request.command.warehouse);
}

const struct subcommand warehouse_put_subcommand = {
    .name = "warehouse put",
    .title = "Register, update, enable or disable a warehouse",
    .operands = "W",
    .summary = "Register or update warehouse W, or enable or disable new holds in it.",
    .details = "W is a number, or the name of a registered warehouse. Omitted fields are not "
               "changed, and an empty value clears a field. A warehouse "
               "can have stock without being registered.",
    .examples = "holdfast warehouse put 2 --name Berlin --kind STORE\n"
                "holdfast warehouse put 2 --position 52.52,13.405\n"
                "holdfast warehouse put 2 --disable\n",
    .options =
        OPTIONS(FIELD_OPTION("name", &request.name, "NAME", "Name of the warehouse"),
                FIELD_OPTION("address", &request.address, "ADDRESS", "Postal address"),
                FIELD_OPTION("contact", &request.contact, "NAME", "Contact person"),
                FIELD_OPTION("kind", &request.warehouse_kind, "KIND",
                             "Free-form type, such as STORE or RETURNS"),
                FIELD_OPTION("position", &request.position, "LAT,LON",
                             "Latitude and longitude in degrees, for orders with --near"),
                FLAG_OPTION("enable", &request.enabled, "Allow new holds", .excludes = "disable"),
                FLAG_OPTION("disable", &disable, "Refuse new holds; existing holds remain valid")),
    .check = check_put,
    .sends = HF_PUT_WAREHOUSE,
};

/* ---- list ---- */

static uint32_t selected_warehouse;

static bool check_list(struct cli *cli)
{
    return cli->arguments.operand_count == 0 ||
           resolve_warehouse(cli, "the warehouse", cli->arguments.operands[0], 1,
                             &selected_warehouse);
}

static hf_verdict fetch_warehouses(struct cli *cli, const char *token, void *page)
{
    const hf_v1_list_warehouses_request list = {
        .size = sizeof list, .page_size = LIMIT_PAGE_ROWS, .page_token = token};
    return hf_v1_list_warehouses(cli->client, &list, &cli->reading.options, page);
}

static void print_warehouse(struct table *table, const void *page, size_t at)
{
    const hf_v1_list_warehouses_response *list = page;
    if (table != NULL) {
        tabulate_warehouse(table, list->items[at]);
    } else {
        PRINT_JSON(render_warehouse, list->items[at]);
    }
}

static void show_selected_warehouse(struct cli *cli)
{
    const hf_v1_get_warehouse_request get = {.size = sizeof get, .warehouse = selected_warehouse};
    hf_v1_get_warehouse_response *reply;
    hf_verdict verdict =
        CLI_CALL(cli, hf_v1_get_warehouse(cli->client, &get, &cli->reading.options, &reply));
    if (verdict < 0) {
        cli_fail_call(cli, verdict, reply->message, NULL);
    } else if (verdict != HF_OK) {
        cli_fail(cli, EXIT_CODE_REFUSED,
                 "%s: warehouse %u is not registered; it accepts holds by default",
                 hf_verdict_name(verdict), selected_warehouse);
    } else if (cli->output == OUTPUT_JSON) {
        PRINT_JSON(render_warehouse, reply->warehouse);
    } else {
        struct table table;
        table_begin(&table, stdout, warehouse_headings);
        tabulate_warehouse(&table, reply->warehouse);
        table_end(&table);
    }
    if (verdict == HF_OK) {
        cli_record_reply(cli, reply->log_index, reply->age_ms);
    }
    hf_free(reply);
}

static void run_list(struct cli *cli)
{
    if (selected_warehouse != 0) {
        show_selected_warehouse(cli);
    } else {
        listing_print(
            cli, &(struct listing){fetch_warehouses, warehouse_headings, print_warehouse, NULL});
    }
}

const struct subcommand warehouse_list_subcommand = {
    .name = "warehouse list",
    .title = "List warehouses",
    .operands = "[W]",
    .summary = "List registered warehouses, or show warehouse W. Exits with status 1 if W is "
               "not registered.",
    .examples = "holdfast warehouse list\n",
    .check = check_list,
    .reads = true,
    .run = run_list,
};
