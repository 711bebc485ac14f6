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
    struct bytes metadata; /* the expected one */
    int64_t unusual_change[MAX_SHELVES];
    int64_t lost_in_transit[MAX_SHELVES];
    bool has_lot_row[MAX_SHELVES];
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
    reading->has_lot_row[at] |= row->op == HISTORY_LOT;
    if (row->op == HISTORY_LOST) {
        reading->lost_in_transit[at] = row->requested;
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

/* An observation is unusual if it changes the sellable units by enough, and an adjustment or a mark
 * if it lowers them by enough. Orders and transfers never are, except for units lost in transit.
 * Imports, and lots that are blocked in the same log entry, are left to tests/model. */
static void check_unusual(const struct reading *reading, const struct ledger_command *command,
                          const struct shelf *shelf, const struct stock_record *before,
                          const struct stock_record *after)
{
    const struct plan *plan = &reading->shop->plan;
    size_t at = shelf_index(reading->shop, shelf);
    bool is_observation = command->kind == LEDGER_SET_STOCK && command->import_id.len == 0;
    bool is_movement = command->kind == LEDGER_ADJUST_STOCK || command->kind == LEDGER_MARK_STOCK;
    bool is_receipt = command->kind == LEDGER_ADJUST_STOCK && command->quantity > 0;
    bool is_document = (command->order_id.len | command->transfer_id.len) != 0;
    int64_t change = stock_sellable(after) - stock_sellable(before);
    bool is_unusual = (is_observation || (is_movement && !is_receipt && change < 0)) &&
                      before->version != 0 && is_large(plan, change, before->on_hand);
    int64_t expected = is_unusual ? change : 0;
    int64_t reported = reading->unusual_change[at];
    int64_t lost = reading->lost_in_transit[at];
    if (reported != 0 && is_large(plan, lost, before->on_hand + lost)) {
        expected = -lost; /* the row does not show whether the units were sellable */
    }
    if ((is_observation || is_movement || is_document) && !reading->has_lot_row[at] &&
        reported != expected) {
        story_fail(reading->shop->story,
                   SHELF_FORMAT
                   " went from %" PRId64 " to %" PRId64
                   " sellable units, but the history reports an unusual change of %" PRId64,
                   SHELF_ARGUMENTS(shelf), stock_sellable(before), stock_sellable(after), reported);
    }
}

void subscriber_follow(struct subscriber *subscriber, struct shop *shop,
                       const struct request *request, const struct reply *reply,
                       const struct book *before, const struct book *after)
{
    const struct ledger_command *command = &request->command;
    struct reading reading = {
        .subscriber = subscriber, .shop = shop, .metadata = command->metadata};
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
        if (shop->story->ledger_version >= 6) {
            check_unusual(&reading, command, shelf, &before->levels[at], &after->levels[at]);
        }
    }
}
