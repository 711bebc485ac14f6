/*
 * watch_filter.h - what of the ledger's events a WatchRequest wants to see.
 *
 * A request is checked when it comes, and then asked about each event: first by the stock alone,
 * which costs no look into the state.
 */
#ifndef NODE_WATCH_FILTER_H
#define NODE_WATCH_FILTER_H

#include "holdfast/v1/ledger.pb-c.h"
#include "ledger/ledger.h"

/* False, and why: INVALID_ARGUMENT. *ahead_ms: of EXPIRING; 0: none is wanted. */
bool watch_filter_check(const Holdfast__V1__WatchRequest *request, int64_t *ahead_ms,
                        struct error *error);

bool watch_wants_stock(const Holdfast__V1__WatchRequest *request, struct bytes sku,
                       uint32_t warehouse);
/* Of such a stock. */
bool watch_wants_change(const Holdfast__V1__WatchRequest *request, enum history_op op,
                        struct bytes order_id);
/* As EXPIRING. */
bool watch_wants_hold(const Holdfast__V1__WatchRequest *request, struct bytes order_id,
                      const struct order_record *order);

#endif
