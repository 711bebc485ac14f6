/*
 * lots.c - if every movement names its true lot, then each lot equals its shelf once all reports
 * have arrived, and its trace shows every order that has some of its units.
 */
#include "episodes/episodes.h"
#include "ledger/lot_queries.h"

static void compare_lots(struct shop *shop, const struct shelf *shelf)
{
    const struct stock_record stock = shop_stock_level(shop, shelf);
    const struct parcel booked = shop_lots(shop, shelf).quantity;
    const struct parcel real = shelf_lots(shelf);
    int64_t sellable = shelf->units[GOOD] - blocked_units(shop, shelf);
    shop->story->totals->compared++;
    shop->story->totals->recounted += shelf->was_recounted;
    for (uint32_t lot = FIRST_LOT; lot < LOT_COUNT; lot++) {
        if (booked.units[lot] != real.units[lot]) {
            story_fail(shop->story,
                       "lot %" PRIu32 " of " SHELF_FORMAT ": the shelf has %" PRId64
                       ", the ledger %" PRId64,
                       lot, SHELF_ARGUMENTS(shelf), real.units[lot], booked.units[lot]);
        }
    }
    /* An unknown total may be too low, but never too high. */
    if (shelf_total_is_unknown(shelf)
            ? booked.units[UNLABELED] > 0 && !shelf->had_marked_units_stolen
            : booked.units[UNLABELED] != 0) {
        story_fail(shop->story, SHELF_FORMAT " has unassigned units", SHELF_ARGUMENTS(shelf));
    }
    /* A count does not show a theft of marked units if other units were marked meanwhile. */
    if ((stock_sellable(&stock) > sellable && !shelf->had_marked_units_stolen) ||
        (stock_sellable(&stock) < sellable && !shelf->has_unknown_marks)) {
        story_fail(shop->story,
                   SHELF_FORMAT " has %" PRId64 " sellable units, but the ledger shows %" PRId64,
                   SHELF_ARGUMENTS(shelf), sellable, stock_sellable(&stock));
    }
}

struct trace {
    const struct shop *shop;
    int64_t kept[MAX_EPISODES]; /* sold to the episode's orders, and not returned */
};

static bool read_row(void *context, struct bytes sku, uint32_t warehouse,
                     const struct history_record *row, struct bytes cursor)
{
    struct trace *trace = context;
    struct reader in = reader_of(row->lots);
    struct lot_units item;
    (void)sku;
    (void)warehouse;
    (void)cursor;
    if ((row->op != HISTORY_DEDUCT && row->op != HISTORY_RETURN) || !lot_units_next(&in, &item)) {
        return true;
    }
    for (size_t i = 0; i < MAX_EPISODES; i++) {
        const struct episode *order = &trace->shop->episodes[i];
        if (bytes_equal(row->order_id, bytes_of(order->id, strlen(order->id))) ||
            bytes_equal(row->order_id, bytes_of_string(order->second_id))) {
            trace->kept[i] -= item.quantity;
        }
    }
    return true;
}

/* Traces the lots of this name in all SKUs, because an order may have several. */
static void compare_trace(struct shop *shop, uint32_t lot)
{
    struct trace trace = {.shop = shop};
    struct buffer cursor = {0};
    struct error error;
    for (const struct shelf *shelf = shop->shelves; shelf < shelves_end(shop);
         shelf += WAREHOUSES) {
        const struct lot_filter filter = {.sku = shelf->sku, .lot = lot_name(lot)};
        if (!ledger_trace_lot(shop->ledger, &filter, bytes_of(NULL, 0), read_row, &trace, &cursor,
                              &error)) {
            story_fail(shop->story, "tracing a lot failed: %s", error.text);
        }
    }
    buffer_free(&cursor);
    for (size_t i = 0; i < MAX_EPISODES; i++) {
        const struct episode *order = &shop->episodes[i];
        int64_t kept = order->has_sold ? order->away.units[lot] : 0;
        if (trace.kept[i] != kept) {
            story_fail(shop->story,
                       "%s has %" PRId64 " units of lot %" PRIu32 ", but the trace shows %" PRId64,
                       order->id, kept, lot, trace.kept[i]);
        }
    }
}

void check_lots(struct story *story)
{
    const unsigned traits =
        LOTS | TRUE_LOTS | REACTIONS | FEEDS | MANUAL_OBSERVATIONS | UNDONE_IMPORTS;
    struct shop *shop = shop_open(story, plan_draw(story, traits));
    episodes_start(shop);
    shop_run(shop);
    shop_tick(shop);
    for (const struct shelf *shelf = shop->shelves; shelf < shelves_end(shop); shelf++) {
        compare_lots(shop, shelf);
    }
    for (uint32_t lot = FIRST_LOT; lot < LOT_COUNT; lot++) {
        compare_trace(shop, lot);
    }
    shop_close(shop);
}
