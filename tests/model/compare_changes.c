/*
 * compare_changes.c - the order of all changes. The model has none: it puts the rows of all stocks
 * in order, and the ledger's list must be the same.
 */
#include <inttypes.h>
#include <stdlib.h>

#include "state.h"

struct change_walk {
    const struct named_row *rows;
    size_t count;
    size_t next;
    struct error *error;
    bool same;
};

static int by_place(const void *a, const void *b)
{
    const struct history_record *left = ((const struct named_row *)a)->row;
    const struct history_record *right = ((const struct named_row *)b)->row;
    if (left->index != right->index) {
        return left->index < right->index ? -1 : 1;
    }
    return (left->sub > right->sub) - (left->sub < right->sub);
}

static bool is_ordered(const struct model *model, const struct history_record *row)
{
    return model->version >= 2 && row->op != 0 && /* a silent one has no row */
           (!model->has_unordered || !old_changes_is_old(model, row));
}

struct named_row *state_order_rows(const struct model *model, size_t *count)
{
    size_t all = 1 + model->switches.count;
    for (uint32_t i = 0; i < model->stocks.count; i++) {
        all += model->stocks.items[i].changes.count;
    }
    struct named_row *rows = memory_alloc(all * sizeof *rows);
    *count = 0;
    for (uint32_t i = 0; i < model->stocks.count; i++) {
        const struct stock *stock = &model->stocks.items[i];
        for (uint32_t k = 0; k < stock->changes.count; k++) {
            if (is_ordered(model, &stock->changes.items[k].row) &&
                !stock->changes.items[k].is_gone) {
                rows[*count] =
                    (struct named_row){.stock = stock, .row = &stock->changes.items[k].row};
                ++*count;
            }
        }
    }
    for (uint32_t i = 0; i < model->switches.count; i++) {
        const struct warehouse_switch *each = &model->switches.items[i];
        if (!each->change.is_gone) {
            rows[(*count)++] = (struct named_row){NULL, &each->change.row, each->warehouse};
        }
    }
    qsort(rows, *count, sizeof *rows, by_place);
    return rows;
}

static bool is_named(const struct named_row *named, struct bytes sku, uint32_t warehouse)
{
    return named->stock == NULL
               ? bytes_equal(sku, WAREHOUSE_SKU) && named->warehouse == warehouse
               : bytes_equal(sku, named->stock->sku) && named->stock->warehouse == warehouse;
}

static bool walk_change(void *context, struct bytes sku, uint32_t warehouse,
                        const struct history_record *row)
{
    struct change_walk *walk = context;
    const struct named_row *expected = &walk->rows[walk->next];
    walk->same = walk->next < walk->count && is_named(expected, sku, warehouse) &&
                 expected->row->index == row->index && expected->row->sub == row->sub &&
                 expected->row->op == row->op &&
                 expected->row->on_hand_after == row->on_hand_after &&
                 expected->row->reserved_after == row->reserved_after;
    if (!walk->same) {
        error_set(walk->error, "change %zu of all is not expected: index %" PRIu64 ", sub %" PRIu32,
                  walk->next, row->index, row->sub);
    }
    walk->next++;
    return walk->same;
}

/* The oldest place that can be asked for. */
static bool is_first(struct ledger *ledger, const struct named_row *rows, size_t count,
                     struct error *error)
{
    struct ledger_position first;
    bool found;
    return ledger_first_change(ledger, &first, &found, error) &&
           ((found == (count > 0) &&
             (!found || (first.index == rows[0].row->index && first.sub == rows[0].row->sub))) ||
            error_set(error, "the first change is not index %" PRIu64 ", sub %" PRIu32, first.index,
                      first.sub));
}

bool model_compare_changes(const struct model *model, struct ledger *ledger, struct error *error)
{
    struct change_walk walk = {.error = error, .same = true};
    struct named_row *rows = state_order_rows(model, &walk.count);
    struct ledger_position at = {0, 0};
    size_t before;
    bool read;
    walk.rows = rows;
    do {
        before = walk.next;
        read = ledger_list_changes(ledger, &at, walk_change, &walk, error);
    } while (read && walk.same && walk.next > before);
    read = read && walk.same && is_first(ledger, rows, walk.count, error);
    free(rows);
    return read && walk.same &&
           (walk.next == walk.count ||
            error_set(error, "%zu changes are listed, there are %zu", walk.next, walk.count));
}
