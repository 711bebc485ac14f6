/*
 * new_warehouses.c - see new_warehouses.h.
 */
#include "new_warehouses.h"

#include <inttypes.h>
#include <string.h>

#include "base/limits.h"
#include "cli/ordered_send.h"
#include "cli/pages.h"
#include "cli/warehouse_names.h"

enum { MAX_NEW_WAREHOUSES = 1000 };

static uint32_t find_highest_used(struct cli *cli)
{
    uint32_t highest = 0;
    for (struct pages pages = pages_of(cli, NULL); pages_next(&pages);) {
        hf_warehouse_list *page;
        hf_verdict verdict = CLI_CALL(
            cli, hf_list_warehouses(cli->client, LIMIT_PAGE_ROWS, pages.token, NULL, &page));
        if (pages_accept(&pages, verdict, page) && page->count != 0) {
            highest = page->items[page->count - 1].warehouse;
        }
    }
    if (cli->exit_code != EXIT_CODE_DONE) {
        return highest;
    }
    for (struct pages pages = pages_of(cli, NULL); pages_next(&pages);) {
        const hf_v1_list_stock_request all = {.size = sizeof all,
                                              .page_size = LIMIT_PAGE_ROWS,
                                              .page_token = pages.token,
                                              .retired_too = true};
        hf_v1_list_stock_response *page;
        hf_verdict verdict = CLI_CALL(cli, hf_v1_list_stock(cli->client, &all, NULL, &page));
        size_t count = pages_accept(&pages, verdict, page) ? page->count : 0;
        for (size_t i = 0; i < count; i++) {
            highest = page->items[i]->warehouse > highest ? page->items[i]->warehouse : highest;
        }
    }
    return highest;
}

bool new_warehouses_add(struct new_warehouses *list, struct cli *cli, const char *name,
                        uint32_t *warehouse, struct error *error)
{
    if (strlen(name) > LIMIT_TEXT_BYTES || !bytes_is_utf8(bytes_of_string(name))) {
        return error_set(error, "a warehouse's name must be at most %d bytes of UTF-8",
                         LIMIT_TEXT_BYTES);
    }
    if (list->names.count == 0 && cli->exit_code == EXIT_CODE_DONE) {
        list->highest_used = find_highest_used(cli);
    }
    if (list->names.count == MAX_NEW_WAREHOUSES ||
        list->names.count == UINT32_MAX - list->highest_used) {
        return error_set(error, "too many warehouses would be created; check that the right column "
                                "is read as the warehouse");
    }
    *warehouse = list->highest_used + 1 + id_table_add(&list->names, bytes_of_string(name));
    warehouse_names_add(*warehouse, name);
    return true;
}

struct creation {
    const struct new_warehouses *list;
    struct cli *cli;
};

static bool handle_result(void *user, size_t item, const hf_result *result)
{
    const struct creation *creation = user;
    if (result->verdict < 0) {
        cli_fail_call(creation->cli, result->verdict, result->message, result);
    } else if (result->verdict != HF_OK) {
        cli_fail(creation->cli, EXIT_CODE_REFUSED, "cannot create the warehouse %s: %s",
                 id_table_text(&creation->list->names, (uint32_t)item), result->message);
    }
    return result->verdict == HF_OK;
}

bool new_warehouses_create(const struct new_warehouses *list, struct cli *cli, bool is_dry_run)
{
    struct buffer puts = {};
    for (uint32_t i = 0; i < list->names.count && !is_dry_run; i++) {
        hf_request put = HF_REQUEST(HF_PUT_WAREHOUSE);
        put.command.warehouse = list->highest_used + 1 + i;
        put.name = id_table_text(&list->names, i);
        buffer_append(&puts, &put, sizeof put);
    }
    bool is_created = send_in_order(cli, &puts, handle_result, &(struct creation){list, cli});
    buffer_free(&puts);
    if (!is_created) {
        return false;
    }
    if (list->names.count != 0) {
        cli_note(cli, "warehouses %s: %" PRIu32, is_dry_run ? "to create" : "created",
                 list->names.count);
    }
    return true;
}
