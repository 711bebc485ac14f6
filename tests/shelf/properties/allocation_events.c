/*
 * allocation_events.c - see allocation_events.h.
 */
#include "properties/allocation_events.h"

#include <assert.h>
#include <stdlib.h>

/* The rows of one command. */
struct reading {
    struct subscriber *subscriber;
    struct shop *shop;
    const struct reply *reply;
    struct bytes metadata; /* the expected one */
    int64_t unusual_change[MAX_SHELVES];
    int64_t large_write_off[MAX_SHELVES]; /* the change of the last one above both thresholds */
};

static bool is_large(const struct plan *plan, int64_t change, int64_t on_hand)
{
    return llabs(change) > plan->unusual_units &&
           100 * llabs(change) > plan->unusual_percent * on_hand;
}

static void read_shelf_row(struct reading *reading, const struct shelf *shelf,
                           const struct history_record *row)
{
    struct shop *shop = reading->shop;
    size_t at = shelf_index(shop, shelf);
    int64_t *available = &reading->subscriber->available[at];
    if (row->available_before != *available) {
        story_fail(shop->story,
                   "`available` of " SHELF_FORMAT " went from %" PRId64 " to %" PRId64
                   " without a history row",
                   SHELF_ARGUMENTS(shelf), *available, row->available_before);
    }
    *available = row->available_after;
    if (row->index != shop->log_index) {
        return; /* the opening stock */
    }
    /* A row without an actor is the ledger's own, such as an expiry. So is the rejection of an
     * adjustment that the command has superseded. */
    bool is_commanded = row->actor.len != 0 && row->op != HISTORY_REJECTED;
    if (!bytes_equal(row->metadata, is_commanded ? reading->metadata : bytes_of(NULL, 0))) {
        story_fail(shop->story,
                   "a history row of " SHELF_FORMAT " does not have its command's metadata",
                   SHELF_ARGUMENTS(shelf));
    }
    int64_t change = row->on_hand_after - row->on_hand_before;
    if (row->op == HISTORY_WRITE_OFF && is_large(&shop->plan, change, row->on_hand_before)) {
        reading->large_write_off[at] = change;
    }
    if (row->op == HISTORY_UNUSUAL) {
        reading->unusual_change[at] = row->requested;
    }
}

static bool read_row(void *context, struct bytes sku, uint32_t warehouse,
                     const struct history_record *row)
{
    struct reading *reading = context;
    if (row->op == HISTORY_WAREHOUSE_DISABLED || row->op == HISTORY_WAREHOUSE_ENABLED) {
        assert(warehouse <= WAREHOUSES);
        reading->subscriber->is_disabled[warehouse] = row->op == HISTORY_WAREHOUSE_DISABLED;
    }
    for (const struct shelf *shelf = reading->shop->shelves; shelf < shelves_end(reading->shop);
         shelf++) {
        if (shelf_is_level(shelf, sku, warehouse)) {
            read_shelf_row(reading, shelf, row);
        }
    }
    return true;
}

/* Orders and transfers are never unusual, unless they write off units: on request, or because a
 * return exceeds the allowance. An observation or adjustment is unusual if it changes on_hand by
 * enough. A late adjustment is not checked, because an observation may offset it. */
static void check_unusual(const struct reading *reading, const struct ledger_command *command,
                          const struct shelf *shelf, const struct stock_record *before,
                          const struct stock_record *after)
{
    const struct plan *plan = &reading->shop->plan;
    bool is_adjustment = command->kind == LEDGER_SET_STOCK ||
                         (command->kind == LEDGER_ADJUST_STOCK && command->occurred_at_ms == 0);
    bool is_document = (command->order_id.len | command->transfer_id.len) != 0;
    int64_t change = after->on_hand - before->on_hand;
    if (command->kind == LEDGER_ADJUST_STOCK) {
        change = signed_quantity(after) -
                 signed_quantity(before); /* it may cause or repay a shortfall */
    }
    bool is_unusual =
        is_adjustment && before->version != 0 && is_large(plan, change, before->on_hand);
    size_t at = shelf_index(reading->shop, shelf);
    int64_t expected = is_unusual ? change : 0;
    if (is_document && (command->discard || reading->reply->is_limited[at])) {
        expected = reading->large_write_off[at];
    }
    int64_t reported = reading->unusual_change[at];
    if ((is_adjustment || is_document) && reported != expected) {
        story_fail(reading->shop->story,
                   SHELF_FORMAT " went from %" PRId64 " to %" PRId64
                                " units, but the history reports an unusual change of %" PRId64,
                   SHELF_ARGUMENTS(shelf), before->on_hand, after->on_hand, reported);
    }
}

void subscriber_follow(struct subscriber *subscriber, struct shop *shop,
                       const struct request *request, const struct reply *reply,
                       const struct book *before, const struct book *after)
{
    const struct ledger_command *command = &request->command;
    struct reading reading = {
        .subscriber = subscriber, .shop = shop, .reply = reply, .metadata = command->metadata};
    assert(reply->adjustment < MAX_ADJUSTMENTS && command->adjustment < MAX_ADJUSTMENTS);
    if (command->kind == LEDGER_APPROVE_ADJUSTMENT) {
        reading.metadata = subscriber->pending_metadata[command->adjustment];
    } else if (reply->verdict == LEDGER_AWAITS_APPROVAL && !reply->replayed) {
        subscriber->pending_metadata[reply->adjustment] = command->metadata;
    }
    shop_read_changes(shop, &subscriber->position, read_row, &reading);
    for (const struct shelf *shelf = shop->shelves; shelf < shelves_end(shop); shelf++) {
        size_t at = shelf_index(shop, shelf);
        int64_t known = subscriber->is_disabled[shelf->warehouse] ? 0 : subscriber->available[at];
        int64_t available = book_divide(after, at).available[NO_CHANNEL];
        if (known != available) {
            story_fail(shop->story,
                       SHELF_FORMAT " has %" PRId64
                                    " available units, but its history ends with %" PRId64,
                       SHELF_ARGUMENTS(shelf), available, known);
        }
        check_unusual(&reading, command, shelf, &before->levels[at], &after->levels[at]);
    }
}
