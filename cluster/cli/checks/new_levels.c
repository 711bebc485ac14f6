/* new_levels.c - see new_levels.h. */
#include "new_levels.h"

#include <holdfast/messages.h>
#include <inttypes.h>
#include <stdio.h>

#include "cli/pages.h"

#define WAREHOUSES_SHOWN 5

static void add_number(struct id_table *numbers, uint32_t warehouse)
{
    char text[16];
    snprintf(text, sizeof text, "%" PRIu32, warehouse);
    id_table_add(numbers, bytes_of_string(text));
}

void new_levels_add(struct new_levels *levels, uint32_t warehouse)
{
    if (warehouse > 1 && !levels->are_registered) {
        add_number(&levels->warehouses, warehouse);
    }
}

/* Returns false if the list cannot be read, or is empty. */
static bool read_registered(struct cli *cli, struct id_table *registered)
{
    bool is_read = false;
    for (struct pages pages = pages_of(NULL, NULL); pages_next(&pages);) {
        hf_warehouse_list *page;
        hf_verdict verdict = CLI_CALL(
            cli, hf_list_warehouses(cli->client, LIMIT_PAGE_ROWS, pages.token, NULL, &page));
        is_read = pages_accept(&pages, verdict, page);
        for (size_t i = 0; is_read && i < page->count; i++) {
            add_number(registered, page->items[i].warehouse);
        }
    }
    return is_read && registered->count > 0;
}

static void warn_about_unregistered(struct cli *cli, const struct id_table *warehouses,
                                    const struct id_table *registered)
{
    size_t count = 0;
    for (uint32_t i = 0; i < warehouses->count; i++) {
        const char *number = id_table_text(warehouses, i);
        uint32_t unused;
        if (!id_table_find(registered, bytes_of_string(number), &unused) &&
            ++count <= WAREHOUSES_SHOWN) {
            cli_note(cli,
                     "warning: warehouse %s is not registered, but gets a new stock level. If the "
                     "number is right, run: holdfast warehouse put %s --name NAME",
                     number, number);
        }
    }
    if (count > WAREHOUSES_SHOWN) {
        cli_note(cli, "warning: this applies to %zu warehouses in all", count);
    }
}

void new_levels_report(struct new_levels *levels, struct cli *cli)
{
    struct id_table registered = {0};
    stdout_flush();
    bool is_answering = cli->exit_code == EXIT_CODE_DONE || cli->exit_code == EXIT_CODE_REFUSED;
    if (levels->warehouses.count > 0 && is_answering && cli->output == OUTPUT_TABLE &&
        read_registered(cli, &registered)) {
        warn_about_unregistered(cli, &levels->warehouses, &registered);
    }
    id_table_free(&registered);
    id_table_free(&levels->warehouses);
}

/* ---- one command ---- */

static bool is_created_by(const hf_stock *stock, const hf_result *result)
{
    return stock->created_at_ms == stock->updated_at_ms && stock->last_index == result->log_index;
}

/* Collects the SKUs of the command's lines, or else those of its whole order or transfer. */
static void find_skus(struct cli *cli, const hf_request *request, struct id_table *skus)
{
    const hf_command *command = &request->command;
    if (command->line_count > 0) {
        for (size_t i = 0; i < command->line_count; i++) {
            id_table_add(skus, bytes_of_string(command->lines[i].sku));
        }
    } else if (command->order_id != NULL) {
        hf_order *order;
        hf_verdict verdict =
            CLI_CALL(cli, hf_get_order(cli->client, command->order_id, NULL, &order));
        for (size_t i = 0; verdict == HF_OK && i < order->line_count; i++) {
            id_table_add(skus, bytes_of_string(order->lines[i].sku));
        }
        hf_free(order);
    } else {
        const hf_v1_get_transfer_request get = {
            .size = sizeof get, .transfer_id = request->transfer_id, .closed = true};
        hf_v1_get_transfer_response *reply;
        hf_verdict verdict = CLI_CALL(cli, hf_v1_get_transfer(cli->client, &get, NULL, &reply));
        for (size_t i = 0; verdict == HF_OK && i < reply->transfer->progress_count; i++) {
            id_table_add(skus, bytes_of_string(reply->transfer->progress[i]->sku));
        }
        hf_free(reply);
    }
}

/* Adds the stock levels among `keys` that the command created. Callers pass only as many keys as
 * fit one read, which is enough because all stock levels of a mistyped warehouse are new. */
static void add_created(struct new_levels *levels, struct cli *cli, const hf_result *result,
                        const hf_stock_key *keys, size_t count)
{
    hf_stock_list *list = NULL;
    if (count > 0 && CLI_CALL(cli, hf_get_stocks(cli->client, keys, count, NULL, &list)) >= 0) {
        for (size_t i = 0; i < list->count; i++) {
            if (list->items[i].verdict == HF_OK && is_created_by(&list->items[i].stock, result)) {
                new_levels_add(levels, list->items[i].stock.warehouse);
            }
        }
    }
    hf_free(list);
}

static void add_destination(struct new_levels *levels, struct cli *cli, const hf_request *request,
                            const hf_result *result, uint32_t warehouse)
{
    struct id_table skus = {0};
    hf_stock_key keys[LIMIT_PAGE_ROWS];
    uint32_t count = 0;
    find_skus(cli, request, &skus);
    for (; count < skus.count && count < LIMIT_PAGE_ROWS; count++) {
        keys[count] = (hf_stock_key){id_table_text(&skus, count), warehouse};
    }
    add_created(levels, cli, result, keys, count);
    id_table_free(&skus);
}

/* With --force, a line creates the stock level that it takes units from. */
static void add_forced_lines(struct new_levels *levels, struct cli *cli, const hf_command *command,
                             const hf_result *result)
{
    hf_stock_key keys[LIMIT_PAGE_ROWS];
    size_t count = 0;
    for (size_t i = 0; i < command->line_count && count < LIMIT_PAGE_ROWS; i++) {
        if (command->lines[i].warehouse > 1) {
            keys[count++] = (hf_stock_key){command->lines[i].sku, command->lines[i].warehouse};
        }
    }
    add_created(levels, cli, result, keys, count);
}

void warn_about_new_levels(struct cli *cli, const hf_request *request, const hf_result *result)
{
    struct new_levels levels = {0};
    uint32_t destination = request->has_destination ? request->destination : request->to_warehouse;
    if (result->verdict != HF_OK || result->replayed || cli->output != OUTPUT_TABLE) {
        return;
    }
    stdout_flush();
    if (result->stock != NULL && is_created_by(result->stock, result)) {
        new_levels_add(&levels, result->stock->warehouse);
    } else if (destination > 1) {
        add_destination(&levels, cli, request, result, destination);
    }
    if (request->force) {
        add_forced_lines(&levels, cli, &request->command, result);
    }
    new_levels_report(&levels, cli);
}
