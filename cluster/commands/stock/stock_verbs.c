/*
 * stock_verbs.c - `holdfast stock set|adjust|get|list|check`.
 *
 * Lists are read page by page to their end; each page is as the ledger stood when it was asked for,
 * and not older than the page before.
 */
#include <stdio.h>
#include <stdlib.h>

#include "base/limits.h"
#include "cli/change.h"
#include "cli/pages.h"
#include "cli/reading.h"
#include "output/render.h"
#include "output/tabulate.h"
#include "past_stocks.h"
#include "stock_verbs.h"
#include "warehouse.h"

bool take_sku(struct verb *verb, int operand, const char **sku)
{
    struct error error;
    *sku = verb->arguments.operands[operand];
    return check_id("the SKU", bytes_of_string(*sku), &error) || verb_misused(verb, error.text);
}

static bool take_quantity(struct verb *verb, int operand, int64_t min, int64_t *quantity)
{
    struct error error;
    return parse_number("the quantity", verb->arguments.operands[operand], min, LIMIT_QUANTITY,
                        quantity, &error) ||
           verb_misused(verb, error.text);
}

/* ---- set, adjust ---- */

/* "+7" sets no stock to 7: whoever writes it wants 7 more. */
static bool take_count(struct verb *verb, const char *sku, int64_t *quantity)
{
    const char *word = verb->arguments.operands[1];
    if ((*word == '+' || *word == '-') && word[1] != '\0') {
        return verb_fail(verb, EXIT_CODE_USAGE,
                         "%s is a relative change, but stock set takes the total on hand; use: "
                         "holdfast stock adjust %s %s --reason REASON",
                         word, sku, word);
    }
    return take_quantity(verb, 1, 0, quantity);
}

/* A new SKU "apple@2" is what its name says to a program, and mostly a slip of a person. False: it
 * has been said. */
static bool means_its_name(struct verb *verb, const hf_command *command)
{
    if (command->warehouse != 0 || !warehouse_seems_named(command->sku) || !verb_is_watched(verb)) {
        return true;
    }
    hf_stock_list *list;
    if (!verb_connect(verb)) {
        return false;
    }
    verb_wait(verb);
    hf_verdict verdict =
        verb_waited(verb, hf_get_stock(verb->client, command->sku, 0, NULL, &list));
    if (verdict == HF_SKU_NOT_FOUND) {
        struct buffer hint = {0};
        warehouse_append_hint(&hint, command->sku);
        verb_fail(verb, EXIT_CODE_USAGE,
                  "SKU %s not found%.*s; to create a SKU with that name, add --warehouse 1",
                  command->sku, (int)hint.len, (const char *)hint.data);
        buffer_free(&hint);
    } else if (verdict != HF_OK) {
        verb_fail_unanswered(verb, verdict, list->message, NULL);
    }
    hf_free(list);
    return verdict == HF_OK;
}

/* The two differ in their least quantity, and in what else they check of it. */
static int run_stock_change(struct command_syntax *syntax, hf_command_kind kind, int argc,
                            char **argv)
{
    struct verb verb = {0};
    hf_request request = HF_REQUEST(kind);
    hf_command *command = &request.command;
    int64_t warehouse = 0;
    int64_t version = 0;
    struct command_option options[CHANGE_OPTIONS + 4] = {
        WAREHOUSE_OPTION(warehouse, "Warehouse (default: 1)"),
        {.kind = OPTION_NUMBER,
         .name = "expected-version",
         .target = &version,
         .given = &command->has_expected_version,
         .value_name = "V",
         .min = 0,
         .max = INT64_MAX,
         .help = "Fail unless the stock level has this version; 0 means that it must not exist"},
        CHANGE_OPTION_TABLE(*command),
        {.kind = OPTION_END},
        {.kind = OPTION_END},
    };
    bool adjusts = kind == HF_ADJUST_STOCK;
    if (!adjusts) {
        options[CHANGE_OPTIONS + 2] = (struct command_option){
            .kind = OPTION_FLAG,
            .name = "force",
            .target = &request.force,
            .help = "Allow a quantity below the reserved units, leaving the stock overcommitted"};
    }
    syntax->options = options;
    if (!verb_begin(&verb, syntax, argc, argv)) {
        return verb.exit_code;
    }
    if (!take_sku(&verb, 0, &command->sku) ||
        !(adjusts ? take_quantity(&verb, 1, -LIMIT_QUANTITY, &command->quantity)
                  : take_count(&verb, command->sku, &command->quantity))) {
        return verb_end(&verb);
    }
    command->warehouse = (uint32_t)warehouse;
    command->expected_version = (uint64_t)version;
    if (adjusts && command->quantity == 0) {
        verb_misused(&verb, "the adjustment must not be 0");
    } else if (adjusts && command->reason == NULL) {
        verb_misused(&verb, "--reason is required, such as RECEIVE, ADJUST, DAMAGE or RETURN");
    } else if (adjusts || means_its_name(&verb, command)) {
        change_run_request(&verb, &request);
    }
    return verb_end(&verb);
}

int verb_stock_set(int argc, char **argv)
{
    struct command_syntax syntax = {
        .verb = "stock set",
        .operands = "SKU N",
        .summary = "Set the number of units on hand. Creates the stock level if it does not exist.",
        .examples = "holdfast stock set apple 100\n"
                    "holdfast stock set apple 40 --warehouse 2\n",
        .operands_min = 2,
        .operands_max = 2,
    };
    return run_stock_change(&syntax, HF_SET_STOCK, argc, argv);
}

int verb_stock_adjust(int argc, char **argv)
{
    struct command_syntax syntax = {
        .verb = "stock adjust",
        .operands = "SKU +N|-N",
        .summary = "Add units to a stock level, or remove units from it. Requires --reason.",
        .examples = "holdfast stock adjust apple +20 --reason RECEIVE\n"
                    "holdfast stock adjust apple -2 --reason DAMAGE --remark \"dropped crate\"\n",
        .operands_min = 2,
        .operands_max = 2,
    };
    return run_stock_change(&syntax, HF_ADJUST_STOCK, argc, argv);
}

/* ---- get ---- */

static void print_stocks_json(const hf_stock_list *list, bool with_age)
{
    struct buffer line = {0};
    for (size_t i = 0; i < list->count; i++) {
        struct json json = json_into(&line);
        render_stock_item(&json, &list->items[i], list, with_age);
        verb_print_line(&line);
    }
    buffer_free(&line);
}

void fail_missing_stock(struct verb *verb, const char *sku, hf_verdict verdict)
{
    struct buffer text = {0};
    append_name(&text, bytes_of_string(sku));
    buffer_printf(&text, ": %s: %s", hf_verdict_name(verdict), hf_verdict_text(verdict));
    if (warehouse_seems_named(sku)) {
        warehouse_append_hint(&text, sku);
    } else {
        buffer_printf(&text,
                      "; to search all warehouses, run: holdfast stock get SKU --all-warehouses");
    }
    verb_fail(verb, EXIT_CODE_REFUSED, "%.*s", (int)text.len, (const char *)text.data);
    buffer_free(&text);
}

static void print_stocks_table(struct verb *verb, const hf_stock_list *list)
{
    struct table table;
    size_t found = 0;
    table_begin(&table, stdout, stock_headings);
    for (size_t i = 0; i < list->count; i++) {
        if (list->items[i].verdict == HF_OK) {
            found++;
            tabulate_stock(&table, &list->items[i].stock, hf_stock_list_details(list, i));
        } else {
            fail_missing_stock(verb, list->items[i].stock.sku, list->items[i].verdict);
        }
    }
    if (found > 0) {
        table_flush(&table);
    }
    table_free(&table);
}

static void get_stocks(struct verb *verb, const hf_stock_key *keys, size_t count,
                       struct reading *reading)
{
    hf_stock_list *list;
    verb_wait(verb);
    hf_verdict verdict =
        verb_waited(verb, hf_get_stocks(verb->client, keys, count, &reading->options, &list));
    if (verdict < 0) {
        verb_fail_unanswered(verb, verdict, list->message, NULL);
        hf_free(list);
        return;
    }
    verb->exit_code = exit_code_of(verdict);
    for (size_t i = 0; i < list->count && verb->exit_code == EXIT_CODE_DONE; i++) {
        verb->exit_code = exit_code_of(list->items[i].verdict);
    }
    if (verb->output == OUTPUT_JSON) {
        print_stocks_json(list, reading->stale);
    } else {
        print_stocks_table(verb, list);
        reading_note(reading, list->log_index, list->age_ms);
        reading_end(verb, reading);
    }
    hf_free(list);
}

static void get_sums(struct verb *verb, const hf_stock_key *keys, size_t count,
                     struct reading *reading)
{
    const char **skus = memory_alloc(count * sizeof *skus);
    for (size_t i = 0; i < count; i++) {
        skus[i] = keys[i].sku;
    }
    show_stock_sums(verb, skus, count, 0, reading);
    free(skus);
}

int verb_stock_get(int argc, char **argv)
{
    struct verb verb = {0};
    int64_t warehouse = 0;
    bool all_warehouses = false;
    struct reading reading = {0};
    const char *at = NULL;
    int64_t at_ms;
    const struct command_option options[] = {
        WAREHOUSE_OPTION(warehouse, "Warehouse (default: 1)"),
        {.kind = OPTION_FLAG,
         .name = "all-warehouses",
         .target = &all_warehouses,
         .help = "Show every warehouse that has the SKU, and the total"},
        AT_OPTION(at),
        READING_OPTION_TABLE(reading),
        {.kind = OPTION_END},
    };
    struct command_syntax syntax = {
        .verb = "stock get",
        .operands = "SKU...",
        .summary = "Show stock levels, all read at the same log index. Exits with status 1 if one "
                   "is not found.",
        .examples = "holdfast stock get apple pear\n"
                    "holdfast stock get apple --all-warehouses\n",
        .options = options,
        .operands_min = 1,
        .operands_max = -1,
    };
    if (!verb_begin(&verb, &syntax, argc, argv)) {
        return verb.exit_code;
    }
    size_t count = (size_t)verb.arguments.operand_count;
    hf_stock_key *keys = memory_alloc(count * sizeof *keys);
    bool good = take_moment(&verb, "--at", at, MOMENT_PAST, &at_ms);
    for (size_t i = 0; good && i < count; i++) {
        keys[i].warehouse = (uint32_t)warehouse;
        good = take_sku(&verb, (int)i, &keys[i].sku);
    }
    if (good && all_warehouses && warehouse != 0) {
        good = verb_misused(&verb, "--warehouse and --all-warehouses cannot be used together");
    }
    if (good && all_warehouses && at != NULL) {
        good = verb_misused(&verb, "--all-warehouses cannot be used with --at; use --warehouse");
    }
    if (good && verb_connect(&verb)) {
        if (at != NULL) {
            show_past_stocks(&verb, at_ms, keys, count, NULL, &reading);
        } else {
            reading_begin(&reading);
            (all_warehouses ? get_sums : get_stocks)(&verb, keys, count, &reading);
        }
    }
    free(keys);
    return verb_end(&verb);
}

/* ---- list ---- */

static void print_stocks(struct verb *verb, const hf_stock_list *list, struct table *table)
{
    struct buffer line = {0};
    for (size_t i = 0; i < list->count; i++) {
        if (verb->output == OUTPUT_TABLE) {
            tabulate_stock(table, &list->items[i].stock, hf_stock_list_details(list, i));
            continue;
        }
        struct json json = json_into(&line);
        render_stock(&json, &list->items[i].stock, hf_stock_list_details(list, i));
        verb_print_line(&line);
    }
    if (verb->output == OUTPUT_TABLE) {
        table_flush(table);
    }
    buffer_free(&line);
}

static void list_stocks(struct verb *verb, const hf_stock_filter *filter, struct reading *reading)
{
    struct pages pages = pages_of(verb, reading, stdout);
    struct table table;
    hf_stock_list *page;
    table_begin(&table, stdout, stock_headings);
    reading_begin(reading);
    while (pages_next(&pages)) {
        verb_wait(verb);
        hf_verdict verdict =
            verb_waited(verb, hf_find_stock(verb->client, filter, LIMIT_PAGE_ROWS, pages.token,
                                            &reading->options, &page));
        if (PAGES_TAKE(&pages, verdict, page)) {
            print_stocks(verb, page, &table);
        }
    }
    reading_end(verb, reading); /* the rows say nothing of it, as JSON either */
    table_free(&table);
}

int verb_stock_list(int argc, char **argv)
{
    struct verb verb = {0};
    struct reading reading = {0};
    hf_stock_filter filter = HF_STOCK_FILTER;
    int64_t warehouse = 0;
    const char *at = NULL;
    int64_t at_ms;
    const struct command_option options[] = {
        {.kind = OPTION_FLAG,
         .name = "low",
         .target = &filter.low_only,
         .help = "Show only stock that is at or below its low-stock threshold, or sold out"},
        {.kind = OPTION_FLAG,
         .name = "overcommitted",
         .target = &filter.overcommitted_only,
         .help = "Show only stock with more units reserved than on hand"},
        {.kind = OPTION_TEXT,
         .name = "sku-prefix",
         .target = &filter.sku_prefix,
         .value_name = "TEXT",
         .max = LIMIT_ID_BYTES,
         .help = "Show only SKUs with this prefix"},
        WAREHOUSE_OPTION(warehouse, "Show only this warehouse (default: all)"),
        AT_OPTION(at),
        READING_OPTION_TABLE(reading),
        {.kind = OPTION_END},
    };
    struct command_syntax syntax = {
        .verb = "stock list",
        .operands = "",
        .summary = "List stock levels, sorted by SKU and warehouse.",
        .examples = "holdfast stock list --low\n"
                    "holdfast stock list --warehouse 2 --at yesterday\n",
        .options = options,
    };
    if (!verb_begin(&verb, &syntax, argc, argv)) {
        return verb.exit_code;
    }
    filter.warehouse = (uint32_t)warehouse;
    if (filter.low_only && filter.overcommitted_only) {
        verb_misused(&verb, "--low and --overcommitted cannot be used together");
    } else if ((filter.low_only || filter.overcommitted_only) && at != NULL) {
        verb_misused(&verb, "--low and --overcommitted cannot be used with --at");
    } else if (take_moment(&verb, "--at", at, MOMENT_PAST, &at_ms) && verb_connect(&verb)) {
        if (at != NULL) {
            show_past_stocks(&verb, at_ms, NULL, 0, &filter, &reading);
        } else {
            list_stocks(&verb, &filter, &reading);
        }
    }
    return verb_end(&verb);
}

/* ---- check ---- */

static void print_availability(const struct verb *verb, const hf_order_check *check,
                               const hf_availability *availability, bool with_age)
{
    if (verb->output == OUTPUT_JSON) {
        struct buffer line = {0};
        struct json json = json_into(&line);
        render_availability(&json, availability, with_age);
        verb_print_line(&line);
        buffer_free(&line);
        return;
    }
    if (availability->failed_line_count == 0) {
        puts(check->allow_backorder ? "all lines are available or can be backordered"
                                    : "all lines are available");
        return;
    }
    struct table table;
    table_begin(&table, stdout, failed_line_headings);
    for (size_t i = 0; i < availability->failed_line_count; i++) {
        tabulate_failed_line(&table, &availability->failed_lines[i]);
    }
    table_end(&table);
}

int verb_stock_check(int argc, char **argv)
{
    struct verb verb = {0};
    int64_t warehouse = 0;
    hf_order_check check = HF_ORDER_CHECK;
    struct reading reading = {0};
    const struct command_option options[] = {
        WAREHOUSE_OPTION(warehouse, "Warehouse for lines that do not name one (default: 1)"),
        {.kind = OPTION_TEXT,
         .name = "replaces",
         .target = &check.replaces,
         .value_name = "ORDER",
         .max = LIMIT_ID_BYTES,
         .help = "Count the units held by this order, such as a cart, as available"},
        {.kind = OPTION_FLAG,
         .name = "allow-backorder",
         .target = &check.allow_backorder,
         .help = "Count units that can be backordered as available"},
        READING_OPTION_TABLE(reading),
        {.kind = OPTION_END},
    };
    struct command_syntax syntax = {
        .verb = "stock check",
        .operands = "SKU=QTY[@WAREHOUSE]...",
        .summary = "Check whether all lines are available, at one log index, without reserving "
                   "them. Exits with status 1 if any line is not.",
        .examples = "holdfast stock check apple=3 pear=1@2\n",
        .options = options,
        .operands_min = 1,
        .operands_max = -1,
    };
    if (!verb_begin(&verb, &syntax, argc, argv)) {
        return verb.exit_code;
    }
    hf_line *lines = lines_of_operands(&verb, 0, warehouse, &check.line_count);
    check.lines = lines;
    if (lines != NULL && verb_connect(&verb)) {
        hf_availability *availability;
        reading_begin(&reading);
        verb_wait(&verb);
        hf_verdict verdict = verb_waited(
            &verb, hf_check_order(verb.client, &check, &reading.options, &availability));
        if (verdict < 0) {
            verb_fail_unanswered(&verb, verdict, availability->message, NULL);
        } else {
            verb.exit_code = exit_code_of(verdict);
            print_availability(&verb, &check, availability, reading.stale);
            if (verb.output == OUTPUT_TABLE) {
                reading_note(&reading, availability->log_index, availability->age_ms);
                reading_end(&verb, &reading);
            }
        }
        hf_free(availability);
    }
    free(lines);
    return verb_end(&verb);
}
