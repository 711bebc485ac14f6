/* shortages.c - see shortages.h. */
#include "shortages.h"

#include "files/stock_keys.h"
#include "output/tabulate.h"

bool shortages_find(struct shortages *shortages, struct cli *cli, const hf_request *request,
                    const hf_result *result)
{
    const hf_command *command = &request->command;
    shortages->request = (hf_v1_check_stock_request){
        .size = sizeof shortages->request,
        .lines = command->lines,
        .lines_count = command->line_count,
        .replaces = request->replaces,
        .allow_backorder = request->allow_backorder,
        .sources = request->sources,
        .sources_count = request->source_count,
        .split = request->split || request->fill == HF_V1_FILL_LINES,
        .split_lines = request->split_lines || request->fill == HF_V1_FILL_UNITS,
        .channel = request->channel,
        .pool = request->pool,
        .near = request->near,
        .purchase_limits = request->purchase_limits,
        .purchase_limits_count = request->purchase_limits_count};
    hf_verdict verdict = result->verdict;
    bool lacks_stock = verdict == HF_INSUFFICIENT_STOCK || verdict == HF_SKU_NOT_FOUND ||
                       verdict == HF_WAREHOUSE_DISABLED || verdict == HF_LIMIT_EXCEEDED;
    if (!has_choice_of_warehouses(&shortages->request) || !lacks_stock || result->replayed ||
        result->failed_line_count == 0 || result->order_state != HF_STATE_NONE) {
        return false;
    }
    verdict = CLI_CALL(
        cli, hf_v1_check_stock(cli->client, &shortages->request, nullptr, &shortages->reply));
    if (verdict != HF_OK || shortages->reply->failed_lines_count == 0) {
        hf_free(shortages->reply);
        return false;
    }
    return true;
}

/* Returns the stock levels of the lines that name their warehouse. */
static struct id_table named_levels(const hf_v1_check_stock_request *request)
{
    struct id_table levels = {};
    for (size_t i = 0; i < request->lines_count; i++) {
        const hf_line *line = &request->lines[i];
        if (line->warehouse != 0) {
            stock_keys_add(&levels, bytes_of_string(line->sku), line->warehouse);
        }
    }
    return levels;
}

static bool is_certain(const struct id_table *named, const hf_v1_failed_line *line)
{
    uint32_t number;
    return line->reason == HF_LIMIT_EXCEEDED ||
           stock_keys_find(named, line->sku, line->warehouse, &number);
}

bool shortages_confirm(const struct shortages *shortages, const hf_v1_failed_line *line)
{
    struct id_table named = named_levels(&shortages->request);
    bool is_confirmed = is_certain(&named, line);
    id_table_free(&named);
    for (size_t i = 0; i < shortages->reply->shortages_count; i++) {
        is_confirmed =
            is_confirmed || (line->reason == HF_INSUFFICIENT_STOCK &&
                             strcmp(shortages->reply->shortages[i]->sku, line->sku) == 0);
    }
    return is_confirmed;
}

/* This is only a hint, so a failed call counts as a refusal. */
static bool is_available(struct cli *cli, const hf_v1_check_stock_request *request)
{
    hf_v1_check_stock_response *reply;
    hf_verdict verdict =
        CLI_CALL(cli, hf_v1_check_stock(cli->client, request, &cli->reading.options, &reply));
    bool available = verdict == HF_OK && reply->available;
    hf_free(reply);
    return available;
}

void shortages_describe(const struct shortages *shortages, struct cli *cli, struct buffer *line)
{
    hf_v1_check_stock_request request = shortages->request;
    const char *sources = request.pool != nullptr ? "the pool" : "--sources";
    if (shortages->reply->failed_lines[0]->reason == HF_LIMIT_EXCEEDED) {
        buffer_printf(line, "the order exceeds a limit");
    } else if (shortages->reply->shortages_count == 0) {
        bool is_split = request.split || request.split_lines;
        request.split = true;
        buffer_printf(line, "no warehouse in %s can fill all lines", sources);
        if (!is_split && is_available(cli, &request)) {
            buffer_printf(line, "; use --split to allow a different warehouse for each line");
        }
    } else if (request.split_lines) {
        buffer_printf(line, "the warehouses in %s together have too little stock", sources);
    } else {
        request.split_lines = true;
        buffer_printf(line,
                      "no warehouse in %s has enough stock (AVAILABLE is the most that one has)",
                      sources);
        if (is_available(cli, &request)) {
            buffer_printf(line, "; use --split-lines to divide a line among them");
        }
    }
}

static void end_table(struct table *table)
{
    if (table->cell_count > 0) {
        table_flush(table);
    }
    table_free(table);
}

void shortages_print(const struct shortages *shortages)
{
    static const char *const headings[] = {"SKU", ">REQUESTED", ">AVAILABLE", nullptr};
    const hf_v1_check_stock_response *reply = shortages->reply;
    struct id_table named = named_levels(&shortages->request);
    struct id_table limited = {};
    struct table table;
    table_begin(&table, stdout, failed_line_headings);
    for (size_t i = 0; i < reply->failed_lines_count; i++) {
        const hf_v1_failed_line *line = reply->failed_lines[i];
        if (is_certain(&named, line)) {
            tabulate_failed_line(&table, line);
        }
        if (line->reason == HF_LIMIT_EXCEEDED) {
            id_table_add(&limited, bytes_of_string(line->sku));
        }
    }
    end_table(&table);
    table_begin(&table, stdout, headings);
    for (size_t i = 0; i < reply->shortages_count; i++) {
        const hf_v1_shortage *shortage = reply->shortages[i];
        uint32_t number;
        if (!id_table_find(&limited, bytes_of_string(shortage->sku), &number)) {
            table_text(&table, shortage->sku);
            table_int(&table, shortage->requested);
            table_int(&table, shortage->available);
        }
    }
    end_table(&table);
    id_table_free(&named);
    id_table_free(&limited);
}
