/*
 * unblocking.c - with approvals on, one user cannot put a single blocked unit on sale by ending a
 * recall, by moving it to another warehouse, or by a false sale that the next feed corrects.
 *
 * Nobody approves anything. Every request is within the limit, and is sent at once.
 */
#include "episodes/episodes.h"

enum { APPROVAL_LIMIT = 10 };

static void compare_available(struct shop *shop, const struct shelf *shelf)
{
    const struct stock_record stock = shop_stock_level(shop, shelf);
    int64_t good = shelf->units[GOOD] - blocked_units(shop, shelf);
    shop->story->totals->compared++;
    if (stock_available(&stock) > good) {
        story_fail(shop->story,
                   SHELF_FORMAT " has %" PRId64 " good units, but %" PRId64 " are available",
                   SHELF_ARGUMENTS(shelf), good, stock_available(&stock));
    }
}

/* Returns a few units of one blocked lot, or none. */
static struct parcel pick_blocked(struct shop *shop, struct episode *episode)
{
    struct parcel parcel = {0};
    episode->lot = (uint32_t)draw(episode, FIRST_LOT, FRESH_LOT);
    if (is_blocked(shop, episode->shelf, episode->lot)) {
        parcel.units[episode->lot] = minimum(draw(episode, 1, APPROVAL_LIMIT),
                                             episode->shelf->lots[GOOD].units[episode->lot]);
    }
    return parcel;
}

static bool force(struct shop *shop, const struct episode *episode, struct request request,
                  struct parcel parcel)
{
    request.command.force = true;
    name_lots(&request, episode->shelf, parcel);
    return ask(shop, request);
}

/* The lot is recalled before its delivery, which may be the first of its SKU. */
static void end_recall_alone(struct shop *shop, struct episode *episode)
{
    struct shelf *shelf = episode->shelf;
    uint32_t lot = (uint32_t)draw(episode, FIRST_LOT, FRESH_LOT);
    set_recalled(shop, shelf, lot, true);
    shop->story->totals->limit_refusals +=
        !ask(shop,
             (struct request){
                 .command = {.kind = LEDGER_UNBLOCK_LOT, .sku = shelf->sku, .lot = lot_name(lot)}});
    episode->away.units[lot] = APPROVAL_LIMIT;
    if (force(shop, episode, level_request(LEDGER_ADJUST_STOCK, shelf, APPROVAL_LIMIT),
              episode->away)) {
        move_units(shop, episode, shelf, GOOD, APPROVAL_LIMIT, "receipt");
    }
    compare_available(shop, shelf);
}

static void sell_before_feed(struct shop *shop, struct episode *sale)
{
    const struct parcel parcel = pick_blocked(shop, sale);
    if (parcel_total(parcel) == 0 ||
        !force(shop, sale, order_request(LEDGER_DEDUCT_NOW, sale, parcel_total(parcel)), parcel)) {
        return;
    }
    struct request row = level_request(LEDGER_SET_STOCK, sale->shelf, shelf_total(sale->shelf));
    row.command.as_of_ms = shop->now_ms;
    row.command.import_id = bytes_of_string(sale->id);
    send_or_fail(shop, row);
    compare_available(shop, sale->shelf);
}

static void move_to_shorter_shelf_life(struct shop *shop, struct episode *move)
{
    const struct shelf *other = shelf_neighbor(shop, move->shelf);
    const struct parcel parcel = pick_blocked(shop, move);
    int64_t units = parcel_total(parcel);
    bool has_moved = false;
    if (units == 0 || is_blocked(shop, other, move->lot)) {
        return;
    }
    if (chance(move, 50)) {
        struct request transfer = transfer_request(LEDGER_TRANSFER, move, units);
        transfer.command.to_warehouse = other->warehouse;
        has_moved = force(shop, move, transfer, parcel);
    } else if (force(shop, move, order_request(LEDGER_DEDUCT_NOW, move, units), parcel)) {
        struct request back = order_request(LEDGER_RETURN_ORDER, move, units);
        back.command.has_destination = true;
        back.command.destination = other->warehouse;
        take_parcel(shop, move, move->shelf, GOOD, parcel, "sale");
        has_moved = ask(shop, back);
    }
    if (has_moved) {
        story_fail(shop->story,
                   "one user has put %" PRId64 " blocked units on sale in " SHELF_FORMAT, units,
                   SHELF_ARGUMENTS(other));
    }
}

void check_unblocking(struct story *story)
{
    static episode_step *const steps[] = {end_recall_alone, sell_before_feed, sell_before_feed,
                                          move_to_shorter_shelf_life, move_to_shorter_shelf_life};
    struct plan plan = plan_draw(story, 0);
    plan.traits = LOTS | TRUE_LOTS;
    plan.approval_limit = APPROVAL_LIMIT;
    struct shop *shop = shop_open(story, plan);
    for (uint32_t i = 0; i < plan.episode_count; i++) {
        struct episode *episode = shop_new_episode(shop, i);
        if (episode != NULL) {
            shop_continue(shop, episode, 30,
                          steps[draw(episode, 0, sizeof steps / sizeof *steps - 1)]);
        }
    }
    watch_dates(shop);
    shop_run(shop);
    shop_close(shop);
}
