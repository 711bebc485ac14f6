/*
 * window.c - barring losses and recalls, a hold that ships within the shipping window is covered,
 * whichever lots were picked for other orders.
 *
 * A step is a day, and nothing is late or forced. Pickers take any lot that may still be shipped,
 * for holds, sales at a till and transfers. They ask the ledger before the units leave.
 */
#include "episodes/episodes.h"

enum { PURPOSE_WINDOW = 1950, LAST_START_DAY = 50, MAX_HOLD_DAYS = 360 };

static struct parcel shippable_lots(struct shop *shop, const struct shelf *shelf)
{
    struct parcel lots = shelf->lots[GOOD];
    for (uint32_t lot = FIRST_LOT; lot < LOT_COUNT; lot++) {
        lots.units[lot] = is_blocked(shop, shelf, lot) ? 0 : lots.units[lot];
    }
    return lots;
}

/* Takes `units` from the lots in `choice`, if the ledger accepts that. */
static bool try_to_ship(struct shop *shop, struct episode *episode, struct request request,
                        struct parcel choice)
{
    int64_t units = request.lines[0].quantity;
    if (parcel_total(choice) < units) {
        return false;
    }
    const struct parcel picked = pick_from(choice, &episode->picking, units);
    name_lots(&request, episode->shelf, picked);
    if (!ask(shop, request)) {
        return false;
    }
    take_parcel(shop, episode, episode->shelf, GOOD, picked, "shipment");
    return true;
}

/* ---- holds ---- */

/* Returns the shippable units that no other order has pinned. */
static struct parcel lots_for(struct shop *shop, const struct episode *order, bool needs_own_pins)
{
    const struct booked_lots booked = shop_lots(shop, order->shelf);
    const struct order_line line = shop_order_line(shop, order);
    struct parcel lots = shippable_lots(shop, order->shelf);
    struct parcel own = {0};
    struct lot_units item;
    for (struct reader in = reader_of(line.lots); lot_units_next(&in, &item);) {
        own.units[lot_number(item.lot)] = item.pinned;
    }
    for (uint32_t lot = FIRST_LOT; lot < LOT_COUNT; lot++) {
        lots.units[lot] = maximum(lots.units[lot] - booked.pinned.units[lot] + own.units[lot], 0);
        if (needs_own_pins && lots.units[lot] < own.units[lot]) {
            story_fail(shop->story, "%s has lost the units that it had pinned", order->id);
        }
    }
    return lots;
}

/* noted_ms is the last time at which the order was not yet known to hold its units. */
static void ship_hold(struct shop *shop, struct episode *order)
{
    bool is_in_time = shop->now_ms <= order->noted_ms + order->shelf->shipping_window_ms;
    int64_t units = chance(order, 25) ? draw(order, 1, order->units) : order->units;
    const struct request deduct = order_request(LEDGER_DEDUCT, order, units);
    const struct parcel allowed = lots_for(shop, order, is_in_time);
    bool has_shipped = try_to_ship(shop, order, deduct, shippable_lots(shop, order->shelf)) ||
                       try_to_ship(shop, order, deduct, allowed);
    shop->story->totals->compared += is_in_time;
    order->units -= units;
    if (!has_shipped && is_in_time) {
        story_fail(shop->story, "%s cannot ship %" PRId64 " held units within the shipping window",
                   order->id, units);
    } else if (!has_shipped) {
        send_or_fail(shop, order_request(LEDGER_RELEASE, order, 0));
    } else if (order->units != 0) {
        shop_continue(shop, order, 2, ship_hold);
    }
}

static void await_units(struct shop *shop, struct episode *order)
{
    int64_t backordered = shop_order_line(shop, order).backordered;
    if (backordered == 0) {
        shop_continue(shop, order, order->shelf->shipping_window_ms / DAY_MS + 1, ship_hold);
    } else if (chance(order, 90)) {
        order->noted_ms = backordered == order->units ? shop->now_ms : order->noted_ms;
        shop_continue(shop, order, 2, await_units);
    } else {
        send_or_fail(shop, order_request(LEDGER_RELEASE, order, 0));
    }
}

static void place_hold(struct shop *shop, struct episode *order)
{
    order->units = draw(order, 1, 6);
    order->noted_ms = shop->now_ms;
    struct request reserve = order_request(LEDGER_RESERVE, order, order->units);
    reserve.command.confirm = chance(order, 50);
    reserve.command.has_ttl = !reserve.command.confirm;
    reserve.command.ttl_ms = MAX_HOLD_DAYS * DAY_MS;
    reserve.command.allow_backorder = shop->plan.has_backorders && chance(order, 50);
    reserve.command.channel = channel_name(order->channel);
    add_pins(shop, order, &reserve);
    if (ask(shop, reserve)) {
        await_units(shop, order);
    }
}

/* ---- other movements ---- */

static void sell_any_lot(struct shop *shop, struct episode *sale)
{
    struct request request = order_request(LEDGER_DEDUCT_NOW, sale, draw(sale, 1, 4));
    request.command.channel = channel_name(sale->channel);
    (void)try_to_ship(shop, sale, request, shippable_lots(shop, sale->shelf));
}

static void transfer_any_lot(struct shop *shop, struct episode *transfer)
{
    struct shelf *destination = shelf_neighbor(shop, transfer->shelf);
    int64_t units = draw(transfer, 1, 4);
    struct request request = transfer_request(LEDGER_TRANSFER, transfer, units);
    request.command.to_warehouse = destination->warehouse;
    if (try_to_ship(shop, transfer, request, transfer->shelf->lots[GOOD])) {
        move_units(shop, transfer, destination, GOOD, units, "transfer");
    }
}

void check_window(struct story *story)
{
    static episode_step *const starts[] = {place_hold,      place_hold,    place_hold,
                                           deliver_goods,   deliver_goods, sell_any_lot,
                                           transfer_any_lot};
    struct random random = story_random(story, PURPOSE_WINDOW);
    struct plan plan = plan_draw(story, LOTS | TRUE_LOTS);
    plan.step_ms = DAY_MS;
    plan.max_delay = plan.approval_limit = 0;
    plan.sku_count = 1;
    plan.episode_count = MAX_EPISODES;
    plan.usual_units = random_between(&random, 5, 20);
    struct shop *shop = shop_open(story, plan);
    send_or_fail(
        shop, (struct request){.command = {.kind = LEDGER_CHANGE_SETTINGS,
                                           .has_longest_ttl = true,
                                           .has_longest_hold = true,
                                           .settings = {.longest_ttl = MAX_HOLD_DAYS * DAY_MS,
                                                        .longest_hold = MAX_HOLD_DAYS * DAY_MS}}});
    for (uint32_t i = 0; i < plan.episode_count; i++) {
        struct episode *episode = shop_new_episode(shop, i);
        if (episode != NULL) {
            episode_step *start = starts[draw(episode, 0, sizeof starts / sizeof starts[0] - 1)];
            bool is_campaign = shop_has_trait(shop, ALLOCATION) && chance(episode, 5);
            shop_continue(shop, episode, LAST_START_DAY, is_campaign ? run_campaign : start);
        }
    }
    shop_run(shop);
    shop_close(shop);
}
