/* held_units.c - sums the units in a file of open holds by stock level. See held_units.h. */
#include "held_units.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/limits.h"
#include "hold_list.h"
#include "output/table.h"
#include "table_input.h"

/* Returns the entry for a stock level. Adds one with 0 units if the level is new. */
static struct held_stock *find_or_add(struct held_units *held, struct bytes sku, uint32_t warehouse)
{
    uint32_t previous_count = held->keys.count;
    uint32_t number = stock_keys_add(&held->keys, sku, warehouse);
    if (number == held->capacity) {
        held->capacity = held->capacity == 0 ? 1024 : held->capacity * 2;
        held->stocks = memory_realloc(held->stocks, held->capacity * sizeof *held->stocks);
    }
    if (number == previous_count) {
        held->stocks[number] = (struct held_stock){.units = 0};
    }
    return &held->stocks[number];
}

static void add_orders(struct held_units *held, const struct hold_list *list,
                       const struct import *import)
{
    struct noted_rows not_added = {0};
    for (uint32_t i = 0; i < list->ids.count; i++) {
        const struct held_order *order = &list->orders[i];
        if (import->confirm && (order->unknown_remainder != NULL ||
                                held_order_end_ms(order, import->now_ms) <= import->now_ms)) {
            noted_rows_add_line(&not_added, order->line);
            continue;
        }
        for (size_t k = 0; k < order->line_count; k++) {
            const hf_line *line = &list->lines[order->first_line + k];
            struct held_stock *stock =
                find_or_add(held, bytes_of_string(line->sku), line->warehouse);
            if (stock->units == 0) {
                stock->line = order->line;
            }
            /* Stop adding above the limit to avoid overflow. The exact sum is not needed then,
             * because importing the stock list refuses any sum above the limit. */
            if (stock->units <= LIMIT_QUANTITY) {
                stock->units += line->quantity;
            }
        }
    }
    noted_rows_report(&not_added, import,
                      "warning: the order is expired, partly fulfilled or partly refunded, so its "
                      "units are not added; add those that are still on the shelf with holdfast "
                      "stock adjust");
}

bool held_units_read(struct held_units *held, const struct import *import, const char *path,
                     struct line_errors *line_errors)
{
    struct import as_holds = *import;
    struct table_form form = *import->form;
    struct hold_list list;
    struct id_table headings = {0};
    as_holds.name = path;
    form.columns = NULL; /* these options apply only to the stock list */
    form.choices.map = NULL;
    form.sheet = NULL;
    form.headings = &headings;
    as_holds.form = &form;
    *held = (struct held_units){.name = path};
    struct table_file *file = table_input_open_path(
        &as_holds, path, import->confirm ? paid_order_layouts : hold_layouts, line_errors);
    if (file != NULL && hold_list_read(&list, &as_holds, file, line_errors)) {
        add_orders(held, &list, &as_holds);
        hold_list_free(&list);
    }
    table_file_close(file);
    id_table_free(&headings);
    return line_errors->count == 0;
}

int64_t held_units_mark_listed(struct held_units *held, struct bytes sku, uint32_t warehouse)
{
    struct held_stock *stock = find_or_add(held, sku, warehouse);
    bool is_first_row = !stock->is_listed;
    stock->is_listed = true;
    return is_first_row ? stock->units : 0;
}

void held_units_check(const struct held_units *held, struct line_errors *line_errors)
{
    for (uint32_t i = 0; i < held->keys.count; i++) {
        const struct held_stock *stock = &held->stocks[i];
        if (!stock->is_listed) {
            hf_stock_key key = stock_keys_at(&held->keys, i);
            struct buffer name = {0};
            struct error text;
            append_name(&name, bytes_of_string(key.sku));
            error_set(&text,
                      "%s: line %" PRIu64 ": an order holds %.*s in warehouse %" PRIu32
                      ", which is missing from the stock list; add it with its remaining quantity",
                      held->name, stock->line, (int)name.len, (const char *)name.data,
                      key.warehouse);
            line_errors_add(line_errors, stock->line, text.text);
            buffer_free(&name);
        }
    }
}

void held_units_free(struct held_units *held)
{
    id_table_free(&held->keys);
    free(held->stocks);
    *held = (struct held_units){.name = NULL};
}
