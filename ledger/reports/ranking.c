/* ranking.c - top-N selection. Collects up to 2N rows, then sorts them and keeps the first N. */
#include "reports/ranking.h"

#include <assert.h>
#include <stdlib.h>

/* Orders by descending rank, then by id, then by warehouse. */
static int compare_keys(const struct report_key *a, const struct report_key *b)
{
    if (a->rank > b->rank || a->rank < b->rank) {
        return a->rank > b->rank ? -1 : 1;
    }
    int order = bytes_compare(report_key_id(a), report_key_id(b));
    return order != 0 ? order : (a->warehouse > b->warehouse) - (a->warehouse < b->warehouse);
}

static int compare_rows(const void *a, const void *b)
{
    return compare_keys(&((const struct report_row *)a)->key, &((const struct report_row *)b)->key);
}

static void sort_and_cut(struct ranking *ranking)
{
    struct report_rows *rows = &ranking->rows;
    if (rows->count > 0) {
        qsort(rows->items, rows->count, sizeof *rows->items, compare_rows);
    }
    ranking->is_full = rows->count >= ranking->size;
    if (ranking->is_full) {
        rows->count = ranking->size;
    }
}

void ranking_offer(struct ranking *ranking, double rank, struct bytes id, uint32_t warehouse,
                   const struct report_figures *figures)
{
    struct report_rows *rows = &ranking->rows;
    assert(ranking->size > 0 && id.len > 0 && id.len <= LIMIT_ID_BYTES);
    if (rows->items == NULL) {
        rows->items = memory_alloc(2 * (size_t)ranking->size * sizeof *rows->items);
    }
    /* Build the key in the next free slot. The row is kept only if the count is incremented
     * below. */
    struct report_row *row = &rows->items[rows->count];
    row->key.rank = rank;
    row->key.warehouse = warehouse;
    row->key.id_len = (uint8_t)id.len;
    memcpy(row->key.id, id.data, id.len);
    /* Skip a row that belongs to an earlier page. */
    if (ranking->after != NULL && compare_keys(&row->key, ranking->after) <= 0) {
        return;
    }
    ranking->offered++;
    if (ranking->is_full && compare_keys(&row->key, &rows->items[ranking->size - 1].key) > 0) {
        return;
    }
    row->abc_class = 0;
    row->figures = *figures;
    if (++rows->count == 2 * ranking->size) {
        sort_and_cut(ranking);
    }
}

struct report_rows ranking_finish(struct ranking *ranking)
{
    sort_and_cut(ranking);
    return ranking->rows;
}
