/*
 * stock_levels.c - sorts the rows of a stock list, names them in messages, and looks up their stock
 * levels in the ledger. See stock_list.h.
 */
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "import_send.h"
#include "output/table.h"
#include "stock_list.h"

struct sort_key {
    const char *sku;
    uint32_t warehouse;
    uint32_t row;
};

static int compare_sort_keys(const void *left, const void *right)
{
    const struct sort_key *a = left;
    const struct sort_key *b = right;
    int order = strcmp(a->sku, b->sku);
    return order != 0 ? order : (a->warehouse > b->warehouse) - (a->warehouse < b->warehouse);
}

/* Moves row order[i].row to position i, cycle by cycle, so that no second array is needed. */
static void permute(struct stock_row *rows, struct sort_key *order, uint32_t count)
{
    for (uint32_t start = 0; start < count; start++) {
        const struct stock_row first = rows[start];
        for (uint32_t at = start; order[at].row != at;) {
            uint32_t from = order[at].row;
            rows[at] = from == start ? first : rows[from];
            order[at].row = at;
            at = from;
        }
    }
}

void stock_list_sort(struct stock_list *list)
{
    uint32_t count = list->keys.count;
    if (count <= SENDING_CALL_COMMANDS) {
        return;
    }
    struct sort_key *order = memory_alloc(count * sizeof *order);
    for (uint32_t row = 0; row < count; row++) {
        hf_stock_key key = stock_list_key(list, row);
        order[row] = (struct sort_key){key.sku, key.warehouse, row};
    }
    qsort(order, count, sizeof *order, compare_sort_keys);
    struct id_table sorted = {0};
    for (uint32_t i = 0; i < count; i++) {
        id_table_add(&sorted, bytes_of_string(id_table_text(&list->keys, order[i].row)));
    }
    id_table_free(&list->keys);
    list->keys = sorted;
    permute(list->rows, order, count);
    list->is_sorted = true;
    free(order);
}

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
    import_add_error(import, line_errors, list->rows[row].line, "%.*s %s", (int)name.len,
                     (const char *)name.data, rest.text);
    buffer_free(&name);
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
            list->rows[rows[i]].shortfall = hf_stock_message_at(levels, i)->shortfall;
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
            if (list->rows[row].on_hand <= 0) {
                rows[count++] = row;
            }
        }
        good = count == 0 || read_shortfalls(list, cli, rows, count);
    }
    free(rows);
    return good;
}
