/* stock_list.c - appends rows to a stock list and frees it. stock_file/ reads the rows. */
#include "stock_list.h"

#include <stdlib.h>

#include "sorted_rows.h"

void stock_list_append(struct stock_list *list, uint32_t number, const struct stock_row *row)
{
    if (number == list->capacity) {
        list->capacity = list->capacity == 0 ? 4096 : list->capacity * 2;
        list->rows = memory_realloc(list->rows, list->capacity * sizeof *list->rows);
    }
    list->rows[number] = *row;
}

void stock_list_add(struct stock_list *list, struct bytes sku, uint32_t warehouse,
                    const struct stock_row *row)
{
    stock_list_append(list, stock_keys_add(&list->keys, sku, warehouse), row);
}

void stock_list_free(struct stock_list *list)
{
    sorted_rows_close(list->spilled);
    id_table_free(&list->keys);
    id_table_free(&list->skus);
    id_table_free(&list->skipped);
    lot_rows_free(&list->lots);
    item_list_free(&list->items);
    buffer_free(&list->exported);
    buffer_free(&list->bases);
    free(list->rows);
    *list = (struct stock_list){.rows = NULL};
}
