/*
 * baskets.c - orders with channels, purchase limits, several SKUs, `fill` and pools.
 */
#include "episodes/episodes.h"

/* Purchase limits end at the multiples of this number of steps. */
enum { LIMIT_PERIOD_STEPS = 25 };

/* ---- terms ---- */

static void add_limit(struct shop *shop, struct episode *order, struct request *request,
                      struct purchase_limit limit)
{
    int64_t period_ms = LIMIT_PERIOD_STEPS * shop->plan.step_ms;
    limit.until_ms = (shop->now_ms / period_ms + 1) * period_ms;
    limit.maximum += chance(order, 15) ? draw(order, -1, 2) : 0;
    request->limits[request->limit_count++] = limit;
}

void add_terms(struct shop *shop, struct episode *order, struct request *request)
{
    static const char *const basket_keys[CUSTOMERS] = {"ann", "bob"};
    static const char *const sku_keys[CUSTOMERS][MAX_SKUS] = {{"ann-1", "ann-2", "ann-3"},
                                                              {"bob-1", "bob-2", "bob-3"}};
    if (!shop_has_trait(shop, ALLOCATION)) {
        return;
    }
    if (chance(order, 75)) {
        request->command.channel = channel_name(order->channel);
    }
    if (chance(order, 35)) {
        const char *key = sku_keys[order->customer][shelf_index(shop, order->shelf) / WAREHOUSES];
        add_limit(shop, order, request,
                  (struct purchase_limit){.key = bytes_of_string(key),
                                          .sku = order->shelf->sku,
                                          .maximum = shop->plan.purchase_limit});
    }
    if (chance(order, 35)) {
        add_limit(shop, order, request,
                  (struct purchase_limit){.key = bytes_of_string(basket_keys[order->customer]),
                                          .maximum = 2 * shop->plan.purchase_limit});
    }
}

/* ---- baskets ---- */

static bool can_be_partial(const struct ledger_command *command)
{
    return !command->allow_backorder && command->mode == LEDGER_RESERVE_WHOLE && !command->force &&
           command->occurred_at_ms == 0;
}

void make_basket(struct shop *shop, struct episode *order, struct request *request)
{
    struct ledger_command *command = &request->command;
    if (!shop_has_trait(shop, ALLOCATION)) {
        return;
    }
    for (const struct shelf *shelf = shop->shelves; shelf < shelves_end(shop); shelf++) {
        if (shelf != order->shelf && shelf->warehouse == order->shelf->warehouse &&
            chance(order, 50)) {
            add_line(request, shelf, draw(order, 1, 6));
            request->lines[command->line_count - 1].warehouse = request->lines[0].warehouse;
            request->site = NULL;
        }
    }
    if (can_be_partial(command)) {
        command->fill = (enum ledger_fill)draw(order, LEDGER_FILL_ALL, LEDGER_FILL_UNITS);
    }
    if (command->sources.count != 0 && chance(order, 50)) {
        command->near = draw_position(order);
    }
    if (command->sources.count != 0 && chance(order, 70)) {
        command->sources = (struct ledger_sources){0};
        command->pool = pool_name((uint32_t)draw(order, 0, POOLS - 1));
    }
}

/* Completes a Reserve or DeductNow whose other options are set. */
static void complete_basket(struct shop *shop, struct episode *order, struct request *request)
{
    if (chance(order, 50)) {
        let_ledger_choose_warehouse(order, request);
    }
    make_basket(shop, order, request);
    add_terms(shop, order, request);
}

static struct request hold_request(struct shop *shop, struct episode *order)
{
    struct request request = order_request(LEDGER_RESERVE, order, draw(order, 1, 8));
    request.command.has_ttl = true;
    request.command.ttl_ms = draw(order, 1, 8) * shop->plan.step_ms;
    request.command.allow_backorder = shop->plan.has_backorders && chance(order, 30);
    return request;
}

/* The stock and the pool may have changed since the original. */
static void retry_basket(struct shop *shop, struct job *job)
{
    job->request.command.resent = true;
    shop->story->totals->duplicates++;
    const struct reply reply = shop_send(shop, &job->request);
    if (reply.verdict != LEDGER_OK || !reply.replayed) {
        story_fail(shop->story, "the retry of a basket was not replayed: %s",
                   ledger_verdict_name(reply.verdict));
    }
}

/* A basket that holds units until it expires. */
void fill_basket(struct shop *shop, struct episode *order)
{
    struct request request = hold_request(shop, order);
    complete_basket(shop, order, &request);
    int64_t retry_ms = shop->now_ms + draw(order, 1, 10) * shop->plan.step_ms;
    if (shop_send(shop, &request).verdict == LEDGER_OK && chance(order, 40)) {
        shop_schedule(shop, retry_ms, &(struct job){.run = retry_basket, .request = request});
    }
}

/* ---- greedy buyers, who send random steps of an order ---- */

static int64_t draw_past_time(const struct shop *shop, struct episode *order)
{
    return chance(order, 60) ? 0 : draw(order, START_MS - 10 * MINUTE_MS, shop->now_ms);
}

static struct request new_order(struct shop *shop, struct episode *order)
{
    struct request request = hold_request(shop, order);
    if (chance(order, 35)) {
        request = order_request(LEDGER_DEDUCT_NOW, order, request.lines[0].quantity);
        request.command.occurred_at_ms = draw_past_time(shop, order);
    } else if (chance(order, 20)) {
        request.command.confirm = true;
        request.command.has_ttl = false;
    }
    complete_basket(shop, order, &request);
    return request;
}

/* The successor may name another channel, which is refused unless the order had none. */
static struct request successor(struct shop *shop, struct episode *order)
{
    order->uses_second_id = true;
    if (chance(order, 40)) {
        order->channel = (uint32_t)draw(order, 0, CHANNELS - 1);
    }
    struct request request = new_order(shop, order);
    request.command.replaces = bytes_of_string(order->id);
    return request;
}

static struct request edit(struct shop *shop, struct episode *order)
{
    struct request request = hold_request(shop, order);
    request.command.mode = chance(order, 70) ? LEDGER_RESERVE_SET_LINES : LEDGER_RESERVE_ADD_LINES;
    if (order->uses_second_id && chance(order, 30)) {
        request.command.replaces = bytes_of_string(order->id);
    }
    complete_basket(shop, order, &request);
    return request;
}

static struct request later_step(struct shop *shop, struct episode *order)
{
    static const enum ledger_command_kind kinds[] = {
        LEDGER_CONFIRM, LEDGER_DEDUCT,       LEDGER_DEDUCT, LEDGER_RELEASE,
        LEDGER_RELEASE, LEDGER_RETURN_ORDER, LEDGER_CANCEL};
    enum ledger_command_kind kind = kinds[draw(order, 0, sizeof kinds / sizeof kinds[0] - 1)];
    bool has_line = kind != LEDGER_CONFIRM && kind != LEDGER_CANCEL && chance(order, 40);
    struct request request = order_request(kind, order, has_line ? draw(order, 1, 3) : 0);
    struct ledger_command *command = &request.command;
    command->reacquire = kind == LEDGER_CONFIRM || kind == LEDGER_DEDUCT;
    command->final = kind == LEDGER_DEDUCT && chance(order, 20);
    command->occurred_at_ms = kind != LEDGER_CONFIRM ? draw_past_time(shop, order) : 0;
    if (kind == LEDGER_RETURN_ORDER && !order->uses_second_id && chance(order, 40)) {
        command->hold_again = bytes_of_string(order->second_id);
        command->occurred_at_ms = 0; /* it would need `force` */
    }
    return request;
}

static bool ask_with_lots(struct shop *shop, struct episode *order, struct request request)
{
    if (request.command.kind == LEDGER_RESERVE) {
        add_pins(shop, order, &request);
    } else {
        invent_lots(shop, order, &request, maximum(request.lines[0].quantity, 1));
    }
    return ask(shop, request);
}

static void continue_greedily(struct shop *shop, struct episode *order)
{
    bool used_second_id = order->uses_second_id;
    struct request request;
    if (!used_second_id && chance(order, 20)) {
        request = successor(shop, order);
    } else if (chance(order, 35)) {
        request = edit(shop, order);
    } else {
        request = later_step(shop, order);
    }
    bool is_accepted = ask_with_lots(shop, order, request);
    bool has_successor = (request.command.replaces.len | request.command.hold_again.len) != 0;
    order->uses_second_id = used_second_id || (is_accepted && has_successor);
    if (chance(order, 75)) {
        shop_continue(shop, order, 4, continue_greedily);
    }
}

void buy_greedily(struct shop *shop, struct episode *order)
{
    if (ask_with_lots(shop, order, new_order(shop, order))) {
        shop_continue(shop, order, 4, continue_greedily);
    } else if (chance(order, 60)) {
        shop_continue(shop, order, 4, buy_greedily);
    }
}
