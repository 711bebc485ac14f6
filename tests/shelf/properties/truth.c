/*
 * truth.c - once all true reports have arrived and all approvals are granted, each stock level
 * equals its shelf. With approvals off, no movement is refused (delivery.c checks that).
 */
#include "episodes/episodes.h"

static void compare_with_shelf(struct shop *shop, const struct shelf *shelf)
{
    const struct stock_record stock = shop_stock_level(shop, shelf);
    if (shelf_total_is_unknown(shelf)) {
        shop->story->totals->not_compared++;
        return;
    }
    shop->story->totals->compared++;
    shop->story->totals->recounted += shelf->was_recounted;
    if (stock.on_hand != shelf_total(shelf) || stock.observed.shortfall != 0 ||
        stock.damaged != shelf->units[DAMAGED] || stock.inspection != shelf->units[INSPECTION]) {
        story_fail(shop->story,
                   SHELF_FORMAT " (on hand, damaged, inspection): the shelf has %" PRId64
                                ", %" PRId64 ", %" PRId64 "; the ledger has %" PRId64 ", %" PRId64
                                ", %" PRId64 " and a shortfall of %" PRId64,
                   SHELF_ARGUMENTS(shelf), shelf_total(shelf), shelf->units[DAMAGED],
                   shelf->units[INSPECTION], stock.on_hand, stock.damaged, stock.inspection,
                   stock.observed.shortfall);
    }
    if ((stock.reserved | stock.confirmed | stock.backordered | stock.incoming) != 0) {
        story_fail(shop->story, SHELF_FORMAT " has held or incoming units, but no open document",
                   SHELF_ARGUMENTS(shelf));
    }
}

void check_truth(struct story *story)
{
    const unsigned traits = REACTIONS | FEEDS | MANUAL_OBSERVATIONS | UNDONE_IMPORTS;
    struct plan plan = plan_draw(story, traits);
    if (story->ledger_version == 4) {
        /* These make version 4 refuse movements even if no report is late. */
        plan.traits &= ~(unsigned)UNDONE_IMPORTS;
        plan.approval_limit = 0;
    }
    struct shop *shop = shop_open(story, plan);
    episodes_start(shop);
    shop_run(shop);
    /* The abandoned carts expire. */
    shop->now_ms += 60 * MINUTE_MS;
    shop_tick(shop);
    for (struct shelf *shelf = shop->shelves; shelf < shelves_end(shop); shelf++) {
        compare_with_shelf(shop, shelf);
    }
    shop_close(shop);
}
