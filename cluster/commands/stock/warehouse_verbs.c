/*
 * warehouse_verbs.c - `holdfast warehouse put|list`.
 */
#include <stdio.h>

#include "cli/change.h"
#include "cli/pages.h"
#include "cli/reading.h"
#include "output/render.h"
#include "output/tabulate.h"

static bool take_warehouse(struct verb *verb, uint32_t *warehouse)
{
    struct error error;
    int64_t number;
    if (!parse_number("the warehouse", verb->arguments.operands[0], 1, UINT32_MAX, &number,
                      &error)) {
        return verb_misused(verb, error.text);
    }
    *warehouse = (uint32_t)number;
    return true;
}

#define TEXT_OPTION(option, variable, value, words)                                                \
    {.kind = OPTION_ANY_TEXT,                                                                      \
     .name = (option),                                                                             \
     .target = &(variable),                                                                        \
     .value_name = (value),                                                                        \
     .max = LIMIT_TEXT_BYTES,                                                                      \
     .help = (words)}

int verb_warehouse_put(int argc, char **argv)
{
    struct verb verb = {0};
    hf_request request = HF_REQUEST(HF_PUT_WAREHOUSE);
    bool disable = false;
    const struct command_option options[] = {
        TEXT_OPTION("name", request.name, "NAME", "Name of the warehouse"),
        TEXT_OPTION("address", request.address, "ADDRESS", "Postal address"),
        TEXT_OPTION("contact", request.contact, "NAME", "Contact person"),
        TEXT_OPTION("kind", request.warehouse_kind, "KIND",
                    "Free-form type, such as STORE or RETURNS"),
        {.kind = OPTION_FLAG,
         .name = "enable",
         .target = &request.enabled,
         .help = "Allow new holds"},
        {.kind = OPTION_FLAG,
         .name = "disable",
         .target = &disable,
         .help = "Refuse new holds; existing holds remain valid"},
        CHANGE_OPTION_TABLE(request.command),
        {.kind = OPTION_END},
    };
    struct command_syntax syntax = {
        .verb = "warehouse put",
        .operands = "W",
        .summary = "Register or update warehouse W, or enable or disable new holds in it.",
        .details = "Omitted fields are not changed, and an empty value clears a field. A warehouse "
                   "can have stock without being registered.",
        .examples = "holdfast warehouse put 2 --name Berlin --kind STORE\n"
                    "holdfast warehouse put 2 --disable\n",
        .options = options,
        .operands_min = 1,
        .operands_max = 1,
    };
    if (!verb_begin(&verb, &syntax, argc, argv)) {
        return verb.exit_code;
    }
    request.has_enabled = request.enabled || disable;
    if (request.enabled && disable) {
        verb_misused(&verb, "--enable and --disable cannot be used together");
    } else if (take_warehouse(&verb, &request.command.warehouse)) {
        change_run_request(&verb, &request);
    }
    return verb_end(&verb);
}

/* ---- list ---- */

/* All of them, or this one. */
static void show_warehouses(struct verb *verb, uint32_t only, struct reading *reading)
{
    struct pages pages = pages_of(verb, reading, stdout);
    struct table table;
    hf_warehouse_list *page;
    table_begin(&table, stdout, warehouse_headings);
    while (pages_next(&pages)) {
        verb_wait(verb);
        hf_verdict verdict = verb_waited(
            verb, only != 0 ? hf_get_warehouse(verb->client, only, &reading->options, &page)
                            : hf_list_warehouses(verb->client, LIMIT_PAGE_ROWS, pages.token,
                                                 &reading->options, &page));
        if (PAGES_TAKE(&pages, verdict, page)) {
            PAGES_PRINT(&pages, &table, page, tabulate_warehouse, render_warehouse);
        } else if (verdict > 0) {
            verb_fail(verb, EXIT_CODE_REFUSED,
                      "%s: warehouse %u is not registered; it accepts holds by default",
                      hf_verdict_name(verdict), only);
        }
    }
    table_free(&table);
}

int verb_warehouse_list(int argc, char **argv)
{
    struct verb verb = {0};
    struct reading reading = {0};
    uint32_t only = 0;
    const struct command_option options[] = {
        READING_OPTION_TABLE(reading),
        {.kind = OPTION_END},
    };
    struct command_syntax syntax = {
        .verb = "warehouse list",
        .operands = "[W]",
        .summary = "List registered warehouses, or show warehouse W. Exits with status 1 if W is "
                   "not registered.",
        .examples = "holdfast warehouse list\n",
        .options = options,
        .operands_max = 1,
    };
    if (!verb_begin(&verb, &syntax, argc, argv)) {
        return verb.exit_code;
    }
    bool good = verb.arguments.operand_count == 0 || take_warehouse(&verb, &only);
    if (good && verb_connect(&verb)) {
        reading_begin(&reading);
        show_warehouses(&verb, only, &reading);
        reading_end(&verb, &reading);
    }
    return verb_end(&verb);
}
