/*
 * stock_levels.c - names the rows of a stock list in messages, and looks up their stock levels
 * in the ledger. See stock_list.h.
 */
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "import_send.h"
#include "output/table.h"
#include "stock_list.h"

void stock_list_add_error(const struct stock_list *list, const struct import *import,
                          struct line_errors *line_errors, size_t row, const char *format, ...)
{
    hf_stock_key key = stock_list_key(list, row);
    struct buffer name = {0};
    struct error rest;
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(rest.text, sizeof rest.text, format, arguments);
    va_end(arguments);
    append_name(&name, bytes_of_string(key.sku));
    if (key.warehouse != 1) {
        buffer_printf(&name, " in warehouse %" PRIu32, key.warehouse);
    }
    import_add_error(import, line_errors, stock_list_row(list, row)->line, "%.*s %s", (int)name.len,
                     (const char *)name.data, rest.text);
    buffer_free(&name);
}

void stock_list_set_quantity(const struct stock_list *list, const struct stock_row *row,
                             struct buffer *named, hf_request *request)
{
    const struct lot_totals totals = lot_rows_totals(&list->lots, row->lots);
    /* Unassigned units are those in no lot. Their number is negative if the lots add up to more
     * than on_hand, which a SetStock cannot express. In that case, send the sum of the lots.
     * restore_conditions subtracts the excess later. */
    request->command.quantity = totals.unassigned < 0 ? totals.in_lots : row->on_hand;
    request->by_lot = list->lots.columns.is_by_lot;
    lot_rows_append(&list->lots, row->lots, named);
    request_set_lots(request, named);
}

struct hash128 stock_list_make_set(const struct stock_list *list, size_t number, bool create_only,
                                   struct buffer *named, hf_request *request)
{
    const struct stock_row *row = stock_list_row(list, number);
    hf_stock_key key = stock_list_key(list, number);
    bool checks_version = !create_only && row->version >= 0;
    request->command = (hf_command){
        .kind = HF_SET_STOCK,
        .sku = key.sku,
        .warehouse = key.warehouse,
        .has_expected_version = create_only || checks_version,
        .expected_version = checks_version ? (uint64_t)row->version : 0,
        .reason = IMPORT_REASON,
    };
    stock_list_set_quantity(list, row, named, request);
    /* restore_conditions marks the units of a new stock level. */
    request->has_damaged = !create_only && row->states_damaged;
    request->damaged = request->has_damaged ? row->damaged : 0;
    request->has_inspection = !create_only && row->states_inspection;
    request->inspection = request->has_inspection ? row->inspection : 0;
    request->reactivate = row->reactivates;
    /* The content's hash omits the column retired. Clearing it must not be a retry of an edit that
     * left the stock level retired. */
    uint64_t mode = create_only ? 1 : row->reactivates ? 2 : 0;
    const uint64_t parts[] = {list->content.low, list->content.high, mode};
    return hash128_of_pair(bytes_of(parts, sizeof parts),
                           bytes_of_string(stock_list_key_text(list, number)));
}

bool stock_list_look_up(const struct stock_list *list, struct cli *cli, const bool *wanted,
                        level_visitor visit, void *user)
{
    hf_stock_key *keys = memory_alloc(LIMIT_QUERY_ITEMS * sizeof *keys);
    bool good = true;
    for (size_t first = 0; good && first < stock_list_count(list); first += LIMIT_QUERY_ITEMS) {
        size_t count = 0;
        bool is_wanted = wanted == NULL;
        for (; count < LIMIT_QUERY_ITEMS && first + count < stock_list_count(list); count++) {
            keys[count] = stock_list_key(list, first + count);
            is_wanted = is_wanted || wanted[first + count];
        }
        if (!is_wanted) {
            continue;
        }
        hf_stock_list *levels;
        hf_verdict verdict = CLI_CALL(cli, hf_get_stocks(cli->client, keys, count, NULL, &levels));
        if (verdict != HF_OK) {
            cli_fail_call(cli, verdict, levels->message, NULL);
        }
        good = verdict == HF_OK && visit(user, first, levels);
        hf_free(levels);
    }
    free(keys);
    return good;
}

static bool read_shortfalls(struct stock_list *list, struct cli *cli, const size_t *rows,
                            size_t count)
{
    hf_stock_key *keys = memory_alloc(count * sizeof *keys);
    hf_stock_list *levels;
    for (size_t i = 0; i < count; i++) {
        keys[i] = stock_list_key(list, rows[i]);
    }
    hf_verdict verdict = CLI_CALL(cli, hf_get_stocks(cli->client, keys, count, NULL, &levels));
    if (verdict != HF_OK) {
        cli_fail_call(cli, verdict, levels->message, NULL);
    }
    for (size_t i = 0; verdict == HF_OK && i < count; i++) {
        if (levels->items[i].verdict == HF_OK) {
            stock_list_row(list, rows[i])->shortfall = hf_stock_message_at(levels, i)->shortfall;
        }
    }
    hf_free(levels);
    free(keys);
    return verdict == HF_OK;
}

bool stock_list_read_shortfalls(struct stock_list *list, struct cli *cli, size_t first, size_t end)
{
    size_t *rows = memory_alloc(LIMIT_QUERY_ITEMS * sizeof *rows);
    bool good = true;
    for (size_t row = first; good && row < end;) {
        size_t count = 0;
        for (; count < LIMIT_QUERY_ITEMS && row < end; row++) {
            if (stock_list_row(list, row)->on_hand <= 0) {
                rows[count++] = row;
            }
        }
        good = count == 0 || read_shortfalls(list, cli, rows, count);
    }
    free(rows);
    return good;
}
