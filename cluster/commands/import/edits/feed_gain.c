/* feed_gain.c - see feed_gain.h. */
#include "feed_gain.h"

static int64_t positive_part(int64_t number)
{
    return number > 0 ? number : 0;
}

/* Returns the minimum that --net-of adds to the row's quantity. */
static int64_t added_orders(const struct net_figure *net, const hf_v1_stock *stock,
                            const struct later_changes *later)
{
    bool has_unknown_orders =
        net->orders_until_ms != 0 && stock->updated_at_ms > net->orders_until_ms;
    return net->confirmed && !has_unknown_orders
               ? positive_part(stock->confirmed - later->confirmed)
               : 0;
}

static int64_t added_marks(int64_t stated, int64_t past)
{
    return stated != MARK_NOT_STATED ? stated - past : 0;
}

/* Returns the units that a stricter policy takes off sale. */
static int64_t withheld_by_policy(struct import_policy policy, const hf_v1_stock *stock)
{
    int64_t backorder_limit =
        policy.backorder_limit >= 0 ? policy.backorder_limit : stock->backorder_limit;
    return positive_part(policy.safety_stock - stock->safety_stock) +
           positive_part(stock->backorder_limit - backorder_limit);
}

bool feed_gain_is_certain(const struct import *import, const struct stock_row *row,
                          const hf_v1_stock *stock, const struct later_changes *later,
                          const struct lot_prediction *lots)
{
    int64_t past = stock->on_hand - stock->shortfall - later->total;
    int64_t gain = row->on_hand + added_orders(&import->net, stock, later) - past -
                   added_marks(row->damaged, stock->damaged - later->damaged) -
                   added_marks(row->inspection, stock->inspection - later->inspection) -
                   withheld_by_policy(row->policy, stock);
    if (lots->is_by_lot) {
        gain += lots->kept - lots->blocked + stock->blocked - positive_part(later->blocked);
    }
    return gain > 0;
}
