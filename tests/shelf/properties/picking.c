/*
 * picking.c - two properties of a shop whose pickers scan only sometimes. Its staff also mistype
 * lot names, throw blocked goods away without a report, and count without lots. Every report is
 * sent at once.
 *
 * picking: If pickers take unlabeled units first and then the earliest expiry, `available` never
 *          exceeds the good units on the shelf.
 * recount: Whatever pickers take, a correct count by lot makes every lot equal its shelf.
 */
#include <string.h>

#include "episodes/episodes.h"
#include "episodes/lots.h"

static int64_t good_units(struct shop *shop, const struct shelf *shelf)
{
    return shelf->units[GOOD] - blocked_units(shop, shelf);
}

/* ---- pickers ---- */

static int64_t picking_rank(struct shop *shop, const struct shelf *shelf, uint32_t lot)
{
    int64_t expires_ms = lot_of(shop, shelf, lot)->expires_ms;
    return lot != UNLABELED && expires_ms == 0 ? INT64_MAX : expires_ms;
}

static struct parcel pick_in_order(struct shop *shop, const struct shelf *shelf, int64_t units)
{
    struct parcel picked = {0};
    for (uint32_t lot = 0; lot < LOT_COUNT; lot++) {
        int64_t rank = picking_rank(shop, shelf, lot);
        int64_t wanted = is_blocked(shop, shelf, lot) ? 0 : units;
        for (uint32_t other = 0; other < LOT_COUNT; other++) {
            int64_t other_rank = picking_rank(shop, shelf, other);
            if ((other_rank < rank || (other_rank == rank && other < lot)) &&
                !is_blocked(shop, shelf, other)) {
                wanted -= shelf->lots[GOOD].units[other];
            }
        }
        picked.units[lot] = minimum(maximum(wanted, 0), shelf->lots[GOOD].units[lot]);
    }
    return picked;
}

static struct parcel pick(struct shop *shop, struct episode *episode)
{
    const struct shelf *shelf = episode->shelf;
    int64_t units = minimum(draw(episode, 1, shop->plan.usual_units), shelf->units[GOOD]);
    return shop_has_trait(shop, CARELESS_PICKERS)
               ? pick_from(shelf->lots[GOOD], &episode->picking, units)
               : pick_in_order(shop, shelf, units);
}

/* Takes the parcel from the shelf if the ledger accepts its departure. */
static bool depart(struct shop *shop, struct episode *episode, struct request request,
                   struct parcel parcel, unsigned scan_percent)
{
    request.command.force = shop_has_trait(shop, CARELESS_PICKERS);
    if (chance(episode, scan_percent)) {
        name_lots(&request, episode->shelf, parcel);
    }
    if (parcel_total(parcel) == 0 || !ask(shop, request)) {
        return false;
    }
    take_parcel(shop, episode, episode->shelf, GOOD, parcel, "pick");
    return true;
}

/* The sender sometimes has Caps Lock on, and notices that only if the ledger refuses. */
static void type_and_send(struct shop *shop, struct episode *episode, struct request request)
{
    struct request mistyped = request;
    mistyped.lots.is_mistyped = true;
    if (!chance(episode, 15) || !ask(shop, mistyped)) {
        send_or_fail(shop, request);
    }
}

/* ---- episodes ---- */

static void sell(struct shop *shop, struct episode *sale)
{
    const struct parcel parcel = pick(shop, sale);
    (void)depart(shop, sale, order_request(LEDGER_DEDUCT_NOW, sale, parcel_total(parcel)), parcel,
                 25);
}

static void receive(struct shop *shop, struct episode *episode, struct shelf *shelf,
                    struct request request)
{
    move_units(shop, episode, shelf, GOOD, parcel_total(episode->away), "receipt");
    name_lots(&request, shelf, episode->moved);
    type_and_send(shop, episode, request);
}

static void deliver(struct shop *shop, struct episode *delivery)
{
    int64_t units = draw(delivery, 1, shop->plan.usual_units);
    delivery->away = draw_parcel(shop, &delivery->picking, units);
    receive(shop, delivery, delivery->shelf,
            level_request(LEDGER_ADJUST_STOCK, delivery->shelf, units));
}

static void receive_transfer(struct shop *shop, struct episode *transfer)
{
    receive(shop, transfer, shelf_neighbor(shop, transfer->shelf),
            transfer_request(LEDGER_RECEIVE_TRANSFER, transfer, 0));
}

static void ship_transfer(struct shop *shop, struct episode *transfer)
{
    const struct parcel parcel = pick(shop, transfer);
    struct request request = transfer_request(LEDGER_SHIP_TRANSFER, transfer, parcel_total(parcel));
    request.command.to_warehouse = shelf_neighbor(shop, transfer->shelf)->warehouse;
    /* A receipt has no way to say that units are unlabeled. */
    if ((parcel.units[UNLABELED] == 0 || shop_has_trait(shop, CARELESS_PICKERS)) &&
        depart(shop, transfer, request, parcel, 25)) {
        shop_continue(shop, transfer, 5, receive_transfer);
    }
}

static void recall(struct shop *shop, struct episode *episode)
{
    set_recalled(shop, episode->shelf, (uint32_t)draw(episode, FIRST_LOT, FRESH_LOT), true);
}

static void bin_blocked_goods(struct shop *shop, struct episode *episode)
{
    struct parcel parcel = episode->shelf->lots[GOOD];
    for (uint32_t lot = 0; lot < LOT_COUNT; lot++) {
        parcel.units[lot] *= is_blocked(shop, episode->shelf, lot);
    }
    take_parcel(shop, episode, episode->shelf, GOOD, parcel, "binning");
}

static struct request counted_line(const struct episode *count)
{
    struct request request = count_request(LEDGER_SUBMIT_COUNT, count, shelf_total(count->shelf));
    if (count->is_by_lot) {
        state_lots(&request, count->shelf, shelf_lots(count->shelf));
        for (uint32_t lot = FIRST_LOT; lot < LOT_COUNT; lot++) {
            request.lots.is_listed[lot] = request.lots.parcel.units[lot] != 0;
        }
    }
    return request;
}

/* "If that lot is really gone, list it with 0 units." */
static void post_count(struct shop *shop, struct episode *count, struct request line)
{
    struct request post = count_request(LEDGER_POST_COUNT, count, -1);
    enum ledger_verdict verdict = shop_send(shop, &post).verdict;
    if (verdict == LEDGER_LOT_BLOCKED) {
        shop->story->totals->denials++;
        state_lots(&line, count->shelf, line.lots.parcel);
        send_or_fail(shop, line);
        send_or_fail(shop, count_request(LEDGER_POST_COUNT, count, -1));
    } else if (verdict != LEDGER_OK) {
        story_fail(shop->story, "a count was refused with %s", ledger_verdict_name(verdict));
    }
}

static void count_now(struct shop *shop, struct episode *count)
{
    count->is_by_lot = chance(count, 40);
    send_or_fail(shop, count_request(LEDGER_OPEN_COUNT, count, 0));
    type_and_send(shop, count, counted_line(count));
    post_count(shop, count, counted_line(count));
}

static struct shop *open_shop(struct story *story, unsigned traits)
{
    static episode_step *const steps[] = {
        sell,    sell,          sell,          sell,   deliver,           deliver,
        deliver, ship_transfer, ship_transfer, recall, bin_blocked_goods, count_now};
    struct plan plan = plan_draw(story, 0);
    plan.traits = LOTS | traits;
    plan.approval_limit = 0;
    struct shop *shop = shop_open(story, plan);
    for (const struct shelf *shelf = shop->shelves; shelf < shelves_end(shop); shelf++) {
        struct request opening = level_request(LEDGER_SET_STOCK, shelf, shelf_total(shelf));
        state_lots(&opening, shelf, shelf_lots(shelf));
        send_or_fail(shop, opening);
    }
    for (uint32_t i = 0; i < plan.episode_count; i++) {
        struct episode *episode = shop_new_episode(shop, i);
        if (episode != NULL) {
            shop_continue(shop, episode, 30,
                          steps[draw(episode, 0, sizeof steps / sizeof *steps - 1)]);
        }
    }
    return shop;
}

/* ---- picking ---- */

static void compare_available(struct shop *shop, const struct request *request,
                              const struct reply *reply)
{
    (void)request;
    (void)reply;
    for (const struct shelf *shelf = shop->shelves; shelf < shelves_end(shop); shelf++) {
        const struct stock_record stock = shop_stock_level(shop, shelf);
        shop->story->totals->compared++;
        if (stock_available(&stock) > good_units(shop, shelf)) {
            story_fail(shop->story,
                       SHELF_FORMAT " has %" PRId64 " good units, but %" PRId64 " are available",
                       SHELF_ARGUMENTS(shelf), good_units(shop, shelf), stock_available(&stock));
        }
    }
}

void check_picking(struct story *story)
{
    struct shop *shop = open_shop(story, 0);
    shop->hooks.after = compare_available;
    watch_dates(shop);
    shop_run(shop);
    shop_close(shop);
}

/* ---- recount ---- */

/* Sales go on until the count is posted. Their lots are knowable only if they are scanned, or if
 * they empty the shelf. */
static void count_during_sales(struct shop *shop, struct episode *count)
{
    const struct shelf *shelf = count->shelf;
    count->is_by_lot = true;
    struct request line = counted_line(count);
    line.command.counted_at_ms = shop->now_ms;
    send_or_fail(shop, count_request(LEDGER_OPEN_COUNT, count, 0));
    type_and_send(shop, count, line);
    shop->now_ms++;
    bool sells_out = blocked_units(shop, shelf) == 0 && chance(count, 30);
    struct parcel sold = sells_out ? shelf->lots[GOOD] : pick(shop, count);
    sold.units[UNLABELED] *= sells_out;
    (void)depart(shop, count, order_request(LEDGER_DEDUCT_NOW, count, parcel_total(sold)), sold,
                 sells_out ? 0 : 100);
    post_count(shop, count, line);
}

void check_recount(struct story *story)
{
    struct shop *shop = open_shop(story, CARELESS_PICKERS);
    shop_run(shop);
    for (uint32_t i = 0; i < shop->shelf_count; i++) {
        struct episode *count = shop_new_episode(shop, MAX_EPISODES - 1 - i);
        if (count == NULL) {
            continue;
        }
        count->shelf = &shop->shelves[i];
        count_during_sales(shop, count);
        const struct parcel booked = shop_lots(shop, count->shelf).quantity;
        const struct parcel real = shelf_lots(count->shelf);
        story->totals->compared++;
        if (memcmp(&booked, &real, sizeof real) != 0) {
            story_fail(story, "the lots of " SHELF_FORMAT " differ from the shelf after a count",
                       SHELF_ARGUMENTS(count->shelf));
        }
    }
    shop_close(shop);
}
