/*
 * orders.c - sales, orders and returns.
 *
 * The episode's `units` are those that the customer still expects. If confirmed_ms is set, the
 * order is paid, and an ERP may subtract them from its figures.
 */
#include "episodes/episodes.h"

static episode_step fulfill_order;

static void note_sale(struct shop *shop, struct episode *order, int64_t units)
{
    order->sold_units += units;
    order->has_sold = true;
    if (shop->hooks.sold != NULL) {
        shop->hooks.sold(shop, order->shelf, units);
    }
}

/* ---- returns ---- */

/* A parcel could not be delivered, and its units are kept for a second attempt. */
static void hold_again(struct shop *shop, struct episode *order)
{
    int64_t units = order->sold_units;
    struct request request = order_request(LEDGER_RETURN_ORDER, order, units);
    request.command.hold_again = bytes_of_string(order->second_id);
    move_units(shop, order, order->shelf, GOOD, units, "failed delivery");
    note_sale(shop, order, -units);
    if (!shop_has_trait(shop, REACTIONS) || order->reports_finished != order->reports_made) {
        report_movement(shop, order, request); /* the hold then expires */
        return;
    }
    request.command.force = request.command.confirm = true;
    scan_lots(shop, order, &request);
    report_deliver(shop, &(struct job){.run = report_deliver, .request = request});
    order->uses_second_id = true;
    order->confirmed_ms = shop->now_ms;
    order->units = units;
    shop_continue(shop, order, 15, fulfill_order);
}

static void return_goods(struct shop *shop, struct episode *order)
{
    if (shop_has_version(shop, 5) && !order->uses_second_id && chance(order, 15)) {
        hold_again(shop, order);
        return;
    }
    bool may_cancel = shop_has_version(shop, 8) ? order->confirmed_ms == 0
                                                : !order->has_refund || !shop_has_version(shop, 7);
    if (chance(order, 20) && may_cancel) {
        move_units(shop, order, order->shelf, GOOD, order->sold_units, "cancellation");
        note_sale(shop, order, -order->sold_units);
        report_movement(shop, order, order_request(LEDGER_CANCEL, order, 0));
        return;
    }
    int64_t units = draw(order, 1, order->sold_units);
    struct shelf *shelf = order->shelf;
    struct request request = order_request(LEDGER_RETURN_ORDER, order, units);
    if (shop_has_version(shop, 4) && chance(order, 25)) {
        shelf = shelf_neighbor(shop, shelf);
        request.command.has_destination = true;
        request.command.destination = shelf->warehouse;
        request.site = shelf;
    }
    unpack_units(shop, order, shelf, units, &request.command);
    order->sold_units -= units;
    if (shop->hooks.sold != NULL) {
        shop->hooks.sold(shop, shelf, -units);
    }
    report_movement(shop, order, request);
    if (order->sold_units != 0 && chance(order, 40)) {
        shop_continue(shop, order, 10, return_goods);
    }
}

static void maybe_return(struct shop *shop, struct episode *order)
{
    bool has_shipped = order->sold_units != 0 && order->confirmed_ms != 0 && !order->uses_second_id;
    if (has_shipped && order->reports_finished == order->reports_made &&
        shop_has_version(shop, 7)) {
        /* A clerk cancels the order too late. Its units are with the customer. */
        (void)ask(shop, order_request(LEDGER_CANCEL, order, 0));
    }
    if (order->sold_units != 0 && chance(order, 40)) {
        shop_continue(shop, order, 20, return_goods);
    }
}

/* ---- sales without a hold ---- */

void sell_at_till(struct shop *shop, struct episode *sale)
{
    int64_t units = take_units(shop, sale, chance(sale, 15) ? 15 : 3, "sale");
    if (units != 0) {
        note_sale(shop, sale, units);
        struct request request = order_request(LEDGER_DEDUCT_NOW, sale, units);
        add_terms(shop, sale, &request);
        report_movement(shop, sale, request);
        maybe_return(shop, sale);
    }
}

/* The units never left, so the cancellation has the time of the sale. */
static void void_sale(struct shop *shop, struct episode *sale)
{
    struct request cancel = order_request(LEDGER_CANCEL, sale, 0);
    cancel.command.occurred_at_ms = sale->noted_ms;
    cancel.command.remark = BYTES_LITERAL("entered by mistake");
    report(shop, sale, cancel);
}

static void note_void_sale(struct shop *shop, const struct shelf *shelf, int64_t units)
{
    if (shop->hooks.sold != NULL) {
        shop->hooks.sold(shop, shelf, units);
        shop->hooks.sold(shop, shelf, -units);
    }
}

void sell_by_mistake(struct shop *shop, struct episode *sale)
{
    struct request request = order_request(LEDGER_DEDUCT_NOW, sale, draw(sale, 1, 8));
    add_terms(shop, sale, &request);
    request.command.force = true;
    request.command.occurred_at_ms = sale->noted_ms = shop->now_ms;
    sale->moved = draw_parcel(shop, &sale->picking, request.lines[0].quantity);
    scan_lots(shop, sale, &request);
    note_void_sale(shop, sale->shelf, request.lines[0].quantity);
    report(shop, sale, request);
    shop_continue(shop, sale, 10, void_sale);
}

/* With TRUE_LOTS, the picker must find exactly the lots that the reply lists. */
static bool can_pick(const struct shop *shop, const struct shelf *shelf, const struct reply *reply)
{
    size_t at = shelf_index(shop, shelf);
    bool has_lots = parcel_total(reply->taken[at]) == reply->placed[at];
    for (uint32_t lot = FIRST_LOT; lot < LOT_COUNT; lot++) {
        has_lots &= reply->taken[at].units[lot] <= shelf->lots[GOOD].units[lot];
    }
    return shop_has_trait(shop, TRUE_LOTS) ? has_lots : reply->placed[at] <= shelf->units[GOOD];
}

/* The ledger chooses the shelves. If the units are not really there, the sale is voided. */
void sell_online(struct shop *shop, struct episode *sale)
{
    struct request request = order_request(LEDGER_DEDUCT_NOW, sale, draw(sale, 1, 6));
    let_ledger_choose_warehouse(sale, &request);
    make_basket(shop, sale, &request);
    add_terms(shop, sale, &request);
    request.command.requested_at_ms = shop->now_ms;
    request.command.trace_id = BYTES_LITERAL("trace");
    const struct reply reply = shop_send(shop, &request);
    if (reply.verdict != LEDGER_OK) {
        return;
    }
    bool is_present = true;
    for (struct shelf *shelf = shop->shelves; shelf < shelves_end(shop); shelf++) {
        is_present &= can_pick(shop, shelf, &reply);
    }
    for (struct shelf *shelf = shop->shelves; shelf < shelves_end(shop); shelf++) {
        int64_t units = reply.placed[shelf_index(shop, shelf)];
        if (units != 0 && is_present) {
            sale->shelf = shelf;
            const struct parcel choice = shop_has_trait(shop, TRUE_LOTS)
                                             ? reply.taken[shelf_index(shop, shelf)]
                                             : shelf->lots[GOOD];
            take_parcel(shop, sale, shelf, GOOD, pick_from(choice, &sale->picking, units),
                        "online sale");
            note_sale(shop, sale, units);
        } else if (units != 0) {
            note_void_sale(shop, shelf, units);
        }
    }
    if (!is_present) {
        request = order_request(LEDGER_CANCEL, sale, 0);
        request.site = NULL;
        send_or_fail(shop, request);
    }
}

/* ---- fulfillment ---- */

static void refund(struct shop *shop, struct episode *order)
{
    int64_t units = chance(order, 30) ? draw(order, 1, order->units) : 0;
    bool cancels = units == 0 && order->sold_units == 0 && chance(order, 50);
    if (units == 0 && order->sold_units != 0 && order->reports_finished == order->reports_made &&
        shop_has_version(shop, 7)) {
        /* A clerk first cancels the partly shipped order. Unless the ledger refuses that, it
         * restocks units that are not on the shelf. */
        (void)ask(shop, order_request(LEDGER_CANCEL, order, 0));
    }
    order->has_refund = true;
    order->units -= units != 0 ? units : order->units;
    story_note(shop->story, "%s is refunded; units still expected: %" PRId64, order->id,
               order->units);
    report_movement(shop, order,
                    order_request(cancels ? LEDGER_CANCEL : LEDGER_RELEASE, order, units));
}

/* The shop releases the order, and only then learns that the parcel has left. */
static void release_shipped_order(struct shop *shop, struct episode *order)
{
    send_or_fail(shop, order_request(chance(order, 50) ? LEDGER_RELEASE : LEDGER_CANCEL, order, 0));
    order->reports_finished++;
    maybe_return(shop, order);
}

static void ship_unnoticed(struct shop *shop, struct episode *order)
{
    struct request deduct = order_request(LEDGER_DEDUCT, order, 0);
    deduct.command.force = true;
    scan_lots(shop, order, &deduct);
    deduct.command.reacquire = chance(order, 50);
    deduct.command.occurred_at_ms = shop->now_ms;
    order->reports_made++; /* the release */
    report(shop, order, deduct);
    shop_continue(shop, order, 10, release_shipped_order);
}

/* The customer collects the units at a till, which replaces the order with a sale. */
static struct request collect_in_store(struct episode *order, int64_t units)
{
    order->uses_second_id = true;
    struct request sale = order_request(LEDGER_DEDUCT_NOW, order, units);
    sale.command.replaces = bytes_of_string(order->id);
    order->units = 0;
    return sale;
}

/* Returns false if the episode has already scheduled its next step. */
static bool ship(struct shop *shop, struct episode *order)
{
    bool is_first_step = order->reports_made == 0 && !order->uses_second_id;
    int64_t units = chance(order, 30) ? draw(order, 1, order->units) : order->units;
    units = minimum(units, order->shelf->units[GOOD]);
    move_units(shop, order, order->shelf, GOOD, -units, "shipment");
    note_sale(shop, order, units);
    order->units -= units;
    if (is_first_step && order->units == 0 && shop_has_version(shop, 5) && chance(order, 15)) {
        ship_unnoticed(shop, order);
        return false;
    }
    struct request request =
        order_request(LEDGER_DEDUCT, order, order->units != 0 || chance(order, 30) ? units : 0);
    if (is_first_step && chance(order, 15)) {
        request = collect_in_store(order, units);
        add_terms(shop, order, &request);
    } else if (order->units != 0 && chance(order, 40)) {
        request.command.final = true;
        order->units = 0;
    }
    report_movement(shop, order, request);
    return true;
}

static void fulfill_order(struct shop *shop, struct episode *order)
{
    if (order->shelf->units[GOOD] == 0 || chance(order, 25)) {
        refund(shop, order);
    } else if (!ship(shop, order)) {
        return;
    }
    if (order->units != 0) {
        shop_continue(shop, order, 10, fulfill_order);
    } else {
        maybe_return(shop, order);
    }
}

static void accept_payment(struct shop *shop, struct episode *order)
{
    order->confirmed_ms = shop->now_ms;
    shop_continue(shop, order, 15, fulfill_order);
}

/* ---- holds ---- */

static struct request reserve_request(struct shop *shop, struct episode *order)
{
    order->units = draw(order, 1, 4);
    struct request reserve = order_request(LEDGER_RESERVE, order, order->units);
    reserve.command.allow_backorder = shop->plan.has_backorders && chance(order, 70);
    add_terms(shop, order, &reserve);
    return reserve;
}

void order_on_marketplace(struct shop *shop, struct episode *order)
{
    struct request reserve = reserve_request(shop, order);
    reserve.command.confirm = reserve.command.force = true;
    send_or_fail(shop, reserve);
    accept_payment(shop, order);
}

/* The customer pays, unless the shop cannot confirm the order. */
static void check_out(struct shop *shop, struct episode *cart)
{
    struct request request = order_request(LEDGER_CONFIRM, cart, 0);
    request.command.reacquire = chance(cart, 70);
    if (chance(cart, 25)) {
        cart->uses_second_id = true;
        request = reserve_request(shop, cart);
        request.command.replaces = bytes_of_string(cart->id);
        request.command.confirm = true;
        add_pins(shop, cart, &request);
    }
    if (chance(cart, 85) && ask(shop, request)) {
        accept_payment(shop, cart);
        return;
    }
    cart->uses_second_id = false;
    request = order_request(LEDGER_RELEASE, cart, 0);
    request.command.unless_confirmed = true;
    send_or_fail(shop, request);
}

static void edit_cart(struct shop *shop, struct episode *cart)
{
    int64_t units = cart->units;
    struct request request = reserve_request(shop, cart);
    request.command.mode = LEDGER_RESERVE_SET_LINES;
    add_pins(shop, cart, &request);
    if (!ask(shop, request)) {
        cart->units = units;
    }
    request = order_request(LEDGER_EXTEND, cart, 0);
    request.command.has_ttl = true;
    request.command.ttl_ms = 5 * shop->plan.step_ms;
    (void)ask(shop, request);
    shop_continue(shop, cart, 8, check_out);
}

void fill_cart(struct shop *shop, struct episode *cart)
{
    struct request reserve = reserve_request(shop, cart);
    bool pays_at_once = chance(cart, 30) || !shop_has_version(shop, 5);
    reserve.command.confirm = pays_at_once;
    /* Ledger version 3 cannot confirm, so the hold must last until the parcel leaves. */
    reserve.command.has_ttl = !pays_at_once || !shop_has_version(shop, 4);
    reserve.command.ttl_ms = (pays_at_once ? 1000 : draw(cart, 1, 10)) * shop->plan.step_ms;
    if (shop_has_trait(shop, ALLOCATION) && !reserve.command.allow_backorder && chance(cart, 30)) {
        reserve.command.fill = LEDGER_FILL_UNITS;
    }
    add_pins(shop, cart, &reserve);
    const struct reply reply = shop_send(shop, &reserve);
    if (reply.verdict != LEDGER_OK) {
        return;
    }
    if (reserve.command.fill != LEDGER_FILL_ALL) {
        cart->units = reply.placed[shelf_index(shop, cart->shelf)];
    }
    if (pays_at_once) {
        accept_payment(shop, cart);
    } else {
        shop_continue(shop, cart, 5, chance(cart, 30) ? edit_cart : check_out);
    }
}

/* A cart that holds units until it expires. */
void browse(struct shop *shop, struct episode *cart)
{
    struct request reserve = reserve_request(shop, cart);
    if (chance(cart, 50)) {
        let_ledger_choose_warehouse(cart, &reserve);
    }
    reserve.command.mode = chance(cart, 50) ? LEDGER_RESERVE_ADD_LINES : LEDGER_RESERVE_WHOLE;
    add_pins(shop, cart, &reserve);
    (void)ask(shop, reserve);
}
