/*
 * net_figures.c - the units of confirmed orders that the sender of a net figure has subtracted,
 * from ledger version 5 on. The model reads every row since the sender's last known order.
 */
#include "state.h"

/* The backordered units of the orders that were confirmed by until_ms, as they are now. */
static int64_t known_backorders(struct model *model, const struct stock *stock, int64_t until_ms)
{
    int64_t units = 0;
    for (uint32_t i = 0; i < model->orders.count; i++) {
        const struct order_record *order = state_order_now(&model->orders.items[i]);
        const struct order_line *line =
            order != NULL ? state_order_line(order, (struct order_line *)order->lines, stock->sku,
                                             stock->warehouse)
                          : NULL;
        if (line != NULL && line->backordered > 0) {
            model->worked_lines += order->line_count;
            units +=
                order->confirmed_ms != 0 && order->confirmed_ms <= until_ms ? line->backordered : 0;
        }
    }
    return units;
}

struct tally {
    int64_t time_ms;
    int64_t until_ms;
    bool has_backorders;
    int64_t units;
    uint64_t index;
    int64_t freed; /* by known orders in the entry `index`; a replacing order may take these */
};

static void add_row(struct tally *tally, const struct history_record *row)
{
    const struct moved by = observations_change(row);
    /* A row of version 4 has no confirmation time. */
    if (row->confirmed_ms != 0 ? row->confirmed_ms > tally->until_ms : by.confirmed >= 0) {
        return;
    }
    int64_t backordered = tally->has_backorders ? by.backordered : 0;
    int64_t change = by.confirmed + backordered;
    tally->units -= backordered; /* the tally began with today's backorders */
    tally->freed = row->index == tally->index ? tally->freed : 0;
    tally->index = row->index;
    if (row->occurred_ms != 0) {
        tally->units += row->occurred_ms <= tally->time_ms ? change : 0;
        return;
    }
    if (tally->until_ms == tally->time_ms || row->time_ms > tally->time_ms) {
        return;
    }
    if (row->op != HISTORY_COVER) { /* the sender cannot know what an edit has added */
        change = lesser(change, tally->freed);
        tally->freed -= row->op != HISTORY_DEDUCT ? change : 0;
    }
    tally->units += change;
}

bool net_figures_orders(struct model *model, const struct stock *stock,
                        const struct sighting *sighting, int64_t *units)
{
    struct tally tally = {.time_ms = sighting->time_ms,
                          .until_ms = sighting->orders_until_ms != 0 ? sighting->orders_until_ms
                                                                     : sighting->time_ms};
    uint32_t first;
    *units = 0;
    if (!observations_first_after(model, stock, tally.until_ms, sighting->from, &first)) {
        return false;
    }
    if (first == 0) {
        return true; /* the stock level did not exist yet */
    }
    const struct stock_record *then = &stock->changes.items[first - 1].after;
    tally.has_backorders = (sighting->net_of & NET_OF_BACKORDERED) != 0 && then->backordered != 0;
    if (then->confirmed == 0 && !tally.has_backorders) {
        return true;
    }
    tally.units = then->confirmed +
                  (tally.has_backorders ? known_backorders(model, stock, tally.until_ms) : 0);
    if (!observations_look_back(stock, observations_position(model, stock, first),
                                &model->worked_lines)) {
        return false;
    }
    for (uint32_t i = first; i < stock->changes.count; i++) {
        const struct history_record *row = &stock->changes.items[i].row;
        if (row->op != 0) {
            model->worked_lines += tally.has_backorders || (tally.until_ms < tally.time_ms &&
                                                            row->time_ms <= tally.time_ms);
            add_row(&tally, row);
        }
    }
    *units = greater(tally.units, 0);
    return true;
}
