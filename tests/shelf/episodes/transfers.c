/*
 * transfers.c - transfers between the warehouses, and deliveries from suppliers. The episode's
 * shelf is the source, or the destination of a delivery, and its `units` are in transit.
 */
#include "episodes/episodes.h"

static void receive(struct shop *shop, struct episode *transfer)
{
    struct shelf *shelf =
        transfer->is_from_outside ? transfer->shelf : shelf_neighbor(shop, transfer->shelf);
    int64_t units = chance(transfer, 35) ? draw(transfer, 1, transfer->units) : transfer->units;
    transfer->units -= units;
    struct request request =
        transfer_request(LEDGER_RECEIVE_TRANSFER, transfer,
                         transfer->units != 0 || chance(transfer, 50) ? units : 0);
    request.site = shelf;
    if (shop_has_version(shop, 4) && chance(transfer, 15)) { /* the truck was redirected */
        shelf = shelf_neighbor(shop, shelf);
        request.command.has_destination = true;
        request.command.destination = shelf->warehouse;
        request.site = NULL;
    }
    unpack_units(shop, transfer, shelf, units, &request.command);
    report_movement(shop, transfer, request);
}

static void end_journey(struct shop *shop, struct episode *transfer);

static struct request delivery_request(const struct episode *delivery, int64_t units)
{
    struct request request = transfer_request(LEDGER_SHIP_TRANSFER, delivery, units);
    request.command.from_outside = true;
    request.command.to_warehouse = delivery->shelf->warehouse;
    return request;
}

/* After a delivery was received, the supplier sends an installment, or a clerk enters the delivery
 * again. Unless the ledger refuses the latter, it books units that never came. */
static void reuse_delivery_id(struct shop *shop, struct episode *delivery)
{
    int64_t units = draw(delivery, 1, shop->plan.usual_units);
    struct request request = delivery_request(delivery, units);
    if (chance(delivery, 50)) {
        delivery->units = units;
        request.command.reuse_id = true;
        report_movement(shop, delivery, request);
        shop_continue(shop, delivery, 15, end_journey);
    } else if (delivery->reports_finished == delivery->reports_made) {
        (void)ask(shop, request);
        (void)ask(shop, transfer_request(LEDGER_RECEIVE_TRANSFER, delivery, 0));
    }
}

static void end_journey(struct shop *shop, struct episode *transfer)
{
    if (chance(transfer, 75)) {
        receive(shop, transfer);
        if (transfer->units != 0) {
            shop_continue(shop, transfer, 10, end_journey);
        } else if (transfer->is_from_outside && shop_has_version(shop, 7) && chance(transfer, 40)) {
            shop_continue(shop, transfer, 10, reuse_delivery_id);
        }
        return;
    }
    struct request cancel = transfer_request(LEDGER_CANCEL_TRANSFER, transfer, 0);
    cancel.command.lost = shop_has_version(shop, 4) && chance(transfer, 50);
    if (!cancel.command.lost && !transfer->is_from_outside) {
        move_units(shop, transfer, transfer->shelf, transfer->pile, transfer->units, "recall");
    }
    transfer->units = 0;
    report_movement(shop, transfer, cancel);
}

void transfer_goods(struct shop *shop, struct episode *transfer)
{
    struct shelf *destination = shelf_neighbor(shop, transfer->shelf);
    enum pile pile = (enum pile)draw(transfer, GOOD, INSPECTION);
    transfer->pile = shop_has_version(shop, 5) && transfer->shelf->units[pile] != 0 ? pile : GOOD;
    int64_t units = take_units(shop, transfer, chance(transfer, 25) ? 15 : 4, "transfer");
    if (units == 0) {
        return;
    }
    bool is_immediate = chance(transfer, 35);
    struct request request =
        transfer_request(is_immediate ? LEDGER_TRANSFER : LEDGER_SHIP_TRANSFER, transfer, units);
    request.command.to_warehouse = destination->warehouse;
    if (transfer->pile != GOOD) {
        request.command.from_condition = condition_of(transfer->pile);
    }
    if (is_immediate) {
        move_units(shop, transfer, destination, transfer->pile, units, "transfer");
        request.site = NULL;
    } else {
        transfer->units = units;
        shop_continue(shop, transfer, 15, end_journey);
    }
    report_movement(shop, transfer, request);
}

void order_from_supplier(struct shop *shop, struct episode *delivery)
{
    delivery->is_from_outside = true;
    delivery->units = draw(delivery, 1, shop->plan.usual_units);
    struct request request = delivery_request(delivery, delivery->units);
    request.command.expected_at_ms = shop->now_ms + 10 * shop->plan.step_ms;
    report_movement(shop, delivery, request);
    shop_continue(shop, delivery, 15, end_journey);
}
