/*
 * stock_order.c - sorts the rows of a stock list, and finds them in memory or on disk. See
 * stock_list.h.
 *
 * A list that is too large for memory is "spilled": its rows are moved to disk in sorted runs. The
 * first spilled_count row numbers refer to rows on disk, and the others to rows in memory.
 */
#include <stdlib.h>

#include "import_send.h"
#include "sorted_rows.h"
#include "stock_list.h"

/* ---- sorting ---- */

struct sort_key {
    const char *sku;
    uint32_t warehouse;
    uint32_t row;
};

static int compare_sort_keys(const void *left, const void *right)
{
    const struct sort_key *a = left;
    const struct sort_key *b = right;
    return stock_keys_compare((hf_stock_key){.sku = a->sku, .warehouse = a->warehouse},
                              (hf_stock_key){.sku = b->sku, .warehouse = b->warehouse});
}

/* Rearranges `rows` so that position i receives the row that was at order[i].row. Follows each
 * cycle of the permutation, so that no second array is needed. Overwrites order[i].row. */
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

/* Returns the keys sorted by SKU and warehouse. The caller frees the result. */
static struct sort_key *make_sorted_keys(const struct id_table *keys)
{
    struct sort_key *order = memory_alloc(keys->count * sizeof *order);
    for (uint32_t row = 0; row < keys->count; row++) {
        hf_stock_key key = stock_keys_at(keys, row);
        order[row] = (struct sort_key){key.sku, key.warehouse, row};
    }
    qsort(order, keys->count, sizeof *order, compare_sort_keys);
    return order;
}

void stock_list_sort(struct stock_list *list)
{
    uint32_t count = list->keys.count;
    /* Sorting lets the nodes access their files sequentially. A list that is sent in one call is
     * left as it is. */
    if (count <= SENDING_CALL_COMMANDS) {
        return;
    }
    struct sort_key *order = make_sorted_keys(&list->keys);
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

/* Removes from list->skus the SKUs of the rows that have just been written to disk. They are no
 * longer needed in memory, because stock_list_covers_sku also searches the rows on disk. */
static void drop_spilled_skus(struct stock_list *list)
{
    bool *is_spilled = memory_zalloc(list->skus.count * sizeof *is_spilled);
    for (uint32_t row = 0; row < list->keys.count; row++) {
        uint32_t number;
        if (id_table_find(&list->skus, bytes_of_string(stock_keys_at(&list->keys, row).sku),
                          &number)) {
            is_spilled[number] = true;
        }
    }
    struct id_table kept = {0};
    for (uint32_t i = 0; i < list->skus.count; i++) {
        if (!is_spilled[i]) {
            id_table_add(&kept, bytes_of_string(id_table_text(&list->skus, i)));
        }
    }
    id_table_free(&list->skus);
    list->skus = kept;
    free(is_spilled);
}

bool stock_list_spill(struct stock_list *list, struct error *error)
{
    bool good;
    if (list->spilled == NULL) {
        list->spilled = sorted_rows_open(error);
        good = list->spilled != NULL;
    } else {
        good = sorted_rows_next_run(list->spilled, error);
    }
    if (!good) {
        return false;
    }
    struct sort_key *order = make_sorted_keys(&list->keys);
    for (uint32_t i = 0; good && i < list->keys.count; i++) {
        good = sorted_rows_append(list->spilled, id_table_text(&list->keys, order[i].row),
                                  &list->rows[order[i].row], error);
    }
    free(order);
    if (list->skus.count > 0) {
        drop_spilled_skus(list);
    }
    id_table_free(&list->keys);
    return good;
}

/* ---- finding rows ---- */

struct stock_row *stock_list_row(const struct stock_list *list, size_t row)
{
    return row < list->spilled_count ? sorted_rows_row(list->spilled, row)
                                     : &list->rows[row - list->spilled_count];
}

const char *stock_list_key_text(const struct stock_list *list, size_t row)
{
    return row < list->spilled_count
               ? sorted_rows_key(list->spilled, row)
               : id_table_text(&list->keys, (uint32_t)(row - list->spilled_count));
}

const struct stock_row *stock_list_find(const struct stock_list *list, const char *sku,
                                        uint32_t warehouse)
{
    if (list->spilled != NULL) {
        const hf_stock_key key = {.sku = sku, .warehouse = warehouse == 0 ? 1 : warehouse};
        size_t row = sorted_rows_seek(list->spilled, key);
        if (row < list->spilled_count && stock_keys_compare(stock_list_key(list, row), key) == 0) {
            return stock_list_row(list, row);
        }
    }
    uint32_t number;
    return stock_keys_find(&list->keys, sku, warehouse, &number) ? &list->rows[number] : NULL;
}

bool stock_list_covers_sku(const struct stock_list *list, const char *sku)
{
    if (list->spilled != NULL && list->rows_cover_skus) {
        size_t row = sorted_rows_seek(list->spilled, (hf_stock_key){.sku = sku, .warehouse = 0});
        if (row < list->spilled_count && strcmp(stock_list_key(list, row).sku, sku) == 0) {
            return true;
        }
    }
    uint32_t number;
    return id_table_find(&list->skus, bytes_of_string(sku), &number);
}
