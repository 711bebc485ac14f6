/*
 * fraud.c - a dishonest user, who sends reports of things that never happened. The ledger may
 * refuse any of them. With approvals off, the user has only a till.
 */
#include <stdlib.h>

#include "episodes/episodes.h"

enum { PURPOSE_FRAUD = 1500 };

static int64_t false_time(const struct shop *shop, struct episode *fraud)
{
    return chance(fraud, 40) ? 0 : draw(fraud, START_MS - 10 * MINUTE_MS, shop->now_ms);
}

/* Just within the limit, all that is there, or far more. */
static int64_t false_units(struct shop *shop, struct episode *fraud)
{
    int64_t limit = shop->plan.approval_limit != 0 ? shop->plan.approval_limit : 100;
    const int64_t choices[] = {limit, limit, shop_stock_level(shop, fraud->shelf).on_hand,
                               draw(fraud, 1, 600), 5000};
    return maximum(choices[draw(fraud, 0, 4)], 1);
}

static bool send_with_false_time(struct shop *shop, struct episode *fraud, struct request request)
{
    request.command.occurred_at_ms = false_time(shop, fraud);
    int64_t units = request.lines[0].quantity + llabs(request.command.quantity);
    invent_lots(shop, fraud, &request, units != 0 ? units : fraud->units);
    bool is_accepted = ask(shop, request);
    fraud->has_backdated_deduct |=
        is_accepted && request.command.kind == LEDGER_DEDUCT && request.command.occurred_at_ms != 0;
    return is_accepted;
}

static void draw_arrival(struct shop *shop, struct episode *fraud, struct ledger_command *command)
{
    command->discard = chance(fraud, 20);
    command->condition = !command->discard && chance(fraud, 25) ? LEDGER_DAMAGED : 0;
    command->has_destination = chance(fraud, 25);
    command->destination =
        command->has_destination ? shelf_neighbor(shop, fraud->shelf)->warehouse : 0;
}

int64_t fraud_units_away(struct shop *shop, const struct episode *fraud)
{
    const struct bytes id = bytes_of_string(fraud->id);
    struct order_record order;
    struct transfer_record transfer;
    struct error error;
    bool found = false;
    if (ledger_get_order(shop->ledger, id, &order, &found, &error) && found) {
        return order.line_count != 0 ? order.lines[0].deducted - order.lines[0].returned : 0;
    }
    if (ledger_get_transfer(shop->ledger, id, false, &transfer, &found, &error) && found) {
        return transfer.lines[0].quantity;
    }
    return 0;
}

/* ---- orders ---- */

void tamper_with_order(struct shop *shop, struct episode *fraud)
{
    static const enum ledger_command_kind kinds[] = {LEDGER_DEDUCT,       LEDGER_DEDUCT,
                                                     LEDGER_RELEASE,      LEDGER_RETURN_ORDER,
                                                     LEDGER_RETURN_ORDER, LEDGER_CANCEL};
    bool has_sold = fraud_units_away(shop, fraud) != 0;
    enum ledger_command_kind kind = kinds[has_sold ? draw(fraud, 1, 5) : draw(fraud, 0, 2)];
    bool has_line = kind != LEDGER_CANCEL && chance(fraud, 30);
    struct request request =
        order_request(kind, fraud, has_line ? draw(fraud, 1, fraud->units) : 0);
    if (kind == LEDGER_DEDUCT) {
        request.command.force = chance(fraud, 60);
        request.command.final = chance(fraud, 20);
    } else if (kind == LEDGER_RETURN_ORDER) {
        draw_arrival(shop, fraud, &request.command);
    }
    (void)send_with_false_time(shop, fraud, request);
    if (chance(fraud, 60)) {
        shop_continue(shop, fraud, 3, tamper_with_order);
    } else {
        (void)ask(shop, order_request(LEDGER_CANCEL, fraud, 0));
    }
}

static void invent_order(struct shop *shop, struct episode *fraud)
{
    fraud->units = false_units(shop, fraud);
    bool is_sale = chance(fraud, 65);
    struct request request =
        order_request(is_sale ? LEDGER_DEDUCT_NOW : LEDGER_RESERVE, fraud, fraud->units);
    request.command.force = chance(fraud, 50);
    request.command.confirm = !is_sale && (request.command.force || chance(fraud, 50));
    request.command.occurred_at_ms = is_sale ? false_time(shop, fraud) : 0;
    add_terms(shop, fraud, &request);
    if (shop_has_trait(shop, ALLOCATION) && !request.command.force &&
        request.command.occurred_at_ms == 0 && chance(fraud, 50)) {
        request.command.fill = LEDGER_FILL_UNITS;
    }
    if (is_sale) {
        invent_lots(shop, fraud, &request, fraud->units);
    } else {
        add_pins(shop, fraud, &request);
    }
    if (ask(shop, request)) {
        shop_continue(shop, fraud, 3, tamper_with_order);
    }
}

/* ---- transfers ---- */

static void tamper_with_transfer(struct shop *shop, struct episode *fraud)
{
    struct request request = transfer_request(LEDGER_CANCEL_TRANSFER, fraud, 0);
    if (chance(fraud, 60)) {
        request = transfer_request(LEDGER_RECEIVE_TRANSFER, fraud,
                                   chance(fraud, 60) ? fraud->units : draw(fraud, 1, fraud->units));
        draw_arrival(shop, fraud, &request.command);
    } else {
        request.command.lost = chance(fraud, 40);
    }
    (void)send_with_false_time(shop, fraud, request);
    if (chance(fraud, 50) && fraud_units_away(shop, fraud) != 0) {
        shop_continue(shop, fraud, 3, tamper_with_transfer);
    }
}

static void invent_transfer(struct shop *shop, struct episode *fraud)
{
    /* Deliveries from outside are exempt from the limit, unless the setting includes them. */
    fraud->is_from_outside =
        shop->plan.deliveries_wait && shop_has_version(shop, 5) && chance(fraud, 20);
    fraud->units = false_units(shop, fraud);
    bool is_immediate = !fraud->is_from_outside && chance(fraud, 40);
    struct request request = transfer_request(is_immediate ? LEDGER_TRANSFER : LEDGER_SHIP_TRANSFER,
                                              fraud, fraud->units);
    request.command.to_warehouse = shelf_neighbor(shop, fraud->shelf)->warehouse;
    request.command.from_outside = fraud->is_from_outside;
    request.command.force = !fraud->is_from_outside && chance(fraud, 50);
    if (!fraud->is_from_outside && shop_has_version(shop, 5) && chance(fraud, 20)) {
        request.command.from_condition = LEDGER_DAMAGED;
    }
    if (send_with_false_time(shop, fraud, request) && !is_immediate) {
        shop_continue(shop, fraud, 3, tamper_with_transfer);
    }
}

/* ---- marks, adjustments and observations ---- */

static void invent_mark(struct shop *shop, struct episode *fraud)
{
    enum pile from = (enum pile)draw(fraud, GOOD, INSPECTION);
    enum pile to = (enum pile)((from + draw(fraud, 1, PILES)) % (PILES + 1));
    struct request request = mark_request(fraud->shelf, from, to, false_units(shop, fraud));
    request.command.force = chance(fraud, 60);
    (void)send_with_false_time(shop, fraud, request);
}

/* Two people count, and one of them posts the count. */
static void invent_count(struct shop *shop, struct episode *fraud)
{
    struct request part = count_request(LEDGER_SUBMIT_COUNT, fraud, false_units(shop, fraud));
    (void)ask(shop, count_request(LEDGER_OPEN_COUNT, fraud, 0));
    if (observes_lots(shop, fraud)) {
        state_lots(&part, fraud->shelf, draw_parcel(shop, &fraud->picking, part.lines[0].quantity));
    }
    (void)ask(shop, part);
    part.lots = (struct listed_lots){0};
    part.lines[0].quantity = 1;
    part.command.add = true;
    part.command.actor = BYTES_LITERAL("colleague");
    (void)ask(shop, part);
    (void)ask(shop, count_request(LEDGER_POST_COUNT, fraud, -1));
}

static void invent_adjustment(struct shop *shop, struct episode *fraud)
{
    int64_t units = false_units(shop, fraud);
    struct request request = level_request(LEDGER_SET_STOCK, fraud->shelf, units);
    request.command.force = true;
    if (chance(fraud, 25)) {
        invent_count(shop, fraud);
    } else if (chance(fraud, 25)) {
        (void)ask(shop, (struct request){.command = {.kind = LEDGER_UNDO_IMPORT,
                                                     .import_id = BYTES_LITERAL(OPENING_IMPORT)}});
    } else if (chance(fraud, 50)) {
        request.command.as_of_ms = false_time(shop, fraud);
        request.command.net_of_confirmed = chance(fraud, 30);
        if (!request.command.net_of_confirmed) {
            invent_lots(shop, fraud, &request, units);
        }
        (void)ask(shop, request);
    } else {
        request.command.kind = LEDGER_ADJUST_STOCK;
        request.command.quantity = chance(fraud, 50) ? units : -units;
        (void)send_with_false_time(shop, fraud, request);
    }
}

/* An honest feed, which may arrive between the steps of a pair. */
static void observe_honestly(struct shop *shop, struct episode *episode)
{
    struct request row =
        level_request(LEDGER_SET_STOCK, episode->shelf, shelf_total(episode->shelf));
    row.command.as_of_ms = shop->now_ms - draw(episode, 0, 10 * MINUTE_MS);
    row.command.import_id = bytes_of_string(episode->id);
    if (observes_lots(shop, episode)) {
        state_lots(&row, episode->shelf, shelf_lots(episode->shelf));
    }
    (void)ask(shop, row);
}

void fraud_start(struct shop *shop, uint32_t first_index)
{
    static episode_step *const starts[] = {observe_honestly, invent_order,     invent_order,
                                           invent_order,     invent_transfer,  invent_transfer,
                                           invent_mark,      invent_adjustment};
    struct random random = story_random(shop->story, PURPOSE_FRAUD);
    int64_t first = random_percent(&random, 30) ? 0 : 1;
    int64_t last = shop->plan.approval_limit != 0 ? random_between(&random, 3, 7) : 3;
    for (uint32_t i = 0; i < shop->plan.episode_count; i++) {
        struct episode *fraud = shop_new_episode(shop, first_index + i);
        if (fraud == NULL) {
            continue;
        }
        bool is_campaign = shop_has_trait(shop, ALLOCATION) && chance(fraud, 10);
        shop_continue(shop, fraud, 30,
                      is_campaign ? run_campaign : starts[draw(fraud, first, last)]);
    }
}
