/*
 * watch_filter.h - validates the filter in a WatchRequest, and matches events against it.
 *
 * A stock change is matched in two steps. watch_wants_stock needs only the SKU and warehouse. The
 * change's history row has to be read only for the second step, watch_wants_change.
 */
#ifndef NODE_WATCH_FILTER_H
#define NODE_WATCH_FILTER_H

#include "holdfast/v1/ledger.pb-c.h"
#include "ledger/ledger.h"

/* Validates the request. An EXPIRING event warns that an order's hold (reservation) is about to
 * expire. *expiring_lead_ms is set to how long in advance the request wants that warning, or to 0
 * for no warnings. Returns false and sets `error` if the request must fail with
 * INVALID_ARGUMENT. */
[[nodiscard]] bool watch_filter_check(const Holdfast__V1__WatchRequest *request,
                                      int64_t *expiring_lead_ms, struct error *error);

bool watch_wants_stock(const Holdfast__V1__WatchRequest *request, struct bytes sku,
                       uint32_t warehouse);
/* Returns true if the request wants this change. The change must already have passed
 * watch_wants_stock. */
bool watch_wants_change(const Holdfast__V1__WatchRequest *request, enum history_op op,
                        struct bytes order_id);
/* Returns true if the request wants an EXPIRING event for this order. */
bool watch_wants_hold(const Holdfast__V1__WatchRequest *request, struct bytes order_id,
                      const struct order_record *order);

#endif
