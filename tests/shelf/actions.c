/*
 * actions.c - what people and systems do to the shelves.
 *
 * Most of them act first and report later. The web shop and the person who marks units ask the
 * ledger first, and act only if it agrees. A thief reports nothing.
 */
#include "shop.h"

#include <assert.h>
#include <inttypes.h>

static const enum ledger_condition conditions[PILES] = {LEDGER_SELLABLE, LEDGER_DAMAGED,
                                                        LEDGER_INSPECTION};

/* ---- shelves ---- */

static void change(struct shop *shop, struct shelf *shelf, enum pile pile, int64_t units,
                   const char *why)
{
    shelf->units[pile] += units;
    assert(shelf->units[pile] >= 0);
    int64_t in_back_room = shelf->in_back_room + (shop_chance(shop, 50) ? units : 0);
    in_back_room = in_back_room > 0 ? in_back_room : 0;
    shelf->in_back_room = in_back_room < shelf_total(shelf) ? in_back_room : shelf_total(shelf);
    shop_note(shop, shelf, "%s %+" PRId64 "%s: shelf has %" PRId64, why, units,
              pile != GOOD ? " unsellable" : "", shelf_total(shelf));
}

/* Removes up to `most` good units that no paid order needs, and returns how many. */
static int64_t take(struct shop *shop, struct shelf *shelf, int64_t most, const char *why)
{
    int64_t spare = shelf->units[GOOD] - shelf->paid;
    if (spare <= 0) {
        return 0;
    }
    int64_t units = shop_draw(shop, 1, most < spare ? most : spare);
    change(shop, shelf, GOOD, -units, why);
    return units;
}

/* The same SKU in the next warehouse. */
static struct shelf *neighbor(struct shop *shop, const struct shelf *shelf)
{
    return &shop->shelves[(shelf - shop->shelves + SKUS) % SHELVES];
}

static struct ledger_line line_of(const struct shelf *shelf, int64_t units)
{
    return (struct ledger_line){
        .sku = shelf->sku, .warehouse = shelf->warehouse, .quantity = units};
}

static struct ledger_command with_line(struct ledger_command command,
                                       const struct ledger_line *line)
{
    command.lines = line;
    command.line_count = 1;
    return command;
}

static void later(struct shop *shop, int64_t most_minutes, struct job job)
{
    shop_schedule(shop, shop_draw(shop, 1, most_minutes * MINUTE_MS), job);
}

/* Goods arrive at a shelf in some condition, or are thrown away at the door. */
static void unpack(struct shop *shop, struct shelf *shelf, int64_t units,
                   struct ledger_command *report, const char *why)
{
    enum pile pile = GOOD;
    if (shop->has_version_4 && shop_chance(shop, 10)) {
        report->discard = true;
        return;
    }
    if (shop->has_version_4 && shop_chance(shop, 30)) {
        pile = shop_chance(shop, 50) ? DAMAGED : INSPECTION;
        report->condition = conditions[pile];
    }
    change(shop, shelf, pile, units, why);
}

/* ---- sales and returns ---- */

static void return_goods(struct shop *shop, struct job *sale)
{
    struct shelf *shelf = sale->shelf;
    struct ledger_line line = line_of(shelf, shop_draw(shop, 1, sale->quantity));
    struct ledger_command report = {.kind = LEDGER_RETURN_ORDER, .order_id = sale->id};
    if (shop->has_version_4 && shop_chance(shop, 25)) {
        shelf = neighbor(shop, shelf);
        report.has_destination = true;
    }
    unpack(shop, shelf, line.quantity, &report, "return");
    report.has_destination &= !report.discard;
    report.destination = report.has_destination ? shelf->warehouse : 0;
    report_movement(shop, shelf, NULL, with_line(report, &line));
}

static void maybe_return(struct shop *shop, struct job sale)
{
    if (shop_chance(shop, 20)) {
        sale.run = return_goods;
        later(shop, 40, sale);
    }
}

static void sell_at_till(struct shop *shop, struct shelf *shelf)
{
    struct ledger_line line = line_of(shelf, take(shop, shelf, 3, "sale"));
    if (line.quantity != 0) {
        struct ledger_command report = {.kind = LEDGER_DEDUCT_NOW, .order_id = shop_new_id(shop)};
        report_movement(shop, shelf, NULL, with_line(report, &line));
        maybe_return(
            shop, (struct job){.shelf = shelf, .id = report.order_id, .quantity = line.quantity});
    }
}

static void release_order(struct shop *shop, struct job *order)
{
    struct ledger_command release = {.kind = LEDGER_RELEASE, .order_id = order->id};
    shop_send(shop, order->shelf, &release);
}

static void ship_order(struct shop *shop, struct job *order)
{
    struct shelf *shelf = order->shelf;
    shelf->paid -= order->quantity;
    if (shelf->units[GOOD] < order->quantity || shop_chance(shop, 10)) {
        release_order(shop, order); /* refunded */
        return;
    }
    change(shop, shelf, GOOD, -order->quantity, "shipment");
    report_movement(shop, shelf, NULL,
                    (struct ledger_command){.kind = LEDGER_DEDUCT, .order_id = order->id});
    maybe_return(shop, *order);
}

static void accept_payment(struct shop *shop, struct job order)
{
    order.shelf->paid += order.quantity;
    order.run = ship_order;
    later(shop, 30, order);
}

static void pay_cart(struct shop *shop, struct job *order)
{
    struct ledger_command confirm = {.kind = LEDGER_CONFIRM, .order_id = order->id};
    if (shop_chance(shop, 80) &&
        (!shop->has_version_4 || shop_send(shop, order->shelf, &confirm).verdict == LEDGER_OK)) {
        accept_payment(shop, *order);
    } else {
        release_order(shop, order);
    }
}

static void order_online(struct shop *shop, struct shelf *shelf)
{
    struct ledger_line line = line_of(shelf, shop_draw(shop, 1, 3));
    struct job order = {pay_cart, shelf, .id = shop_new_id(shop), .quantity = line.quantity};
    struct ledger_command reserve =
        with_line((struct ledger_command){.kind = LEDGER_RESERVE, .order_id = order.id}, &line);
    reserve.confirm = shop->has_version_4 && shop_chance(shop, 50);
    reserve.has_ttl = !shop->has_version_4; /* the hold has to last until the parcel leaves */
    reserve.ttl_ms = reserve.has_ttl ? MINUTE_MS * 60 * 24 : 0;
    if (shop_send(shop, shelf, &reserve).verdict != LEDGER_OK) {
        return;
    }
    if (reserve.confirm) {
        accept_payment(shop, order);
    } else {
        later(shop, 5, order);
    }
}

/* ---- gains and losses ---- */

static void report_adjustment(struct shop *shop, struct shelf *shelf, int64_t units)
{
    report_movement(shop, shelf, NULL,
                    (struct ledger_command){.kind = LEDGER_ADJUST_STOCK,
                                            .sku = shelf->sku,
                                            .warehouse = shelf->warehouse,
                                            .quantity = units,
                                            .reason = BYTES_LITERAL("ADJUSTMENT")});
}

static void deliver(struct shop *shop, struct shelf *shelf)
{
    if (shelf->units[GOOD] < shop->usual_units) {
        int64_t units = shop_draw(shop, 1, 20);
        change(shop, shelf, GOOD, units, "delivery");
        report_adjustment(shop, shelf, units);
    }
}

static void break_goods(struct shop *shop, struct shelf *shelf)
{
    int64_t units = take(shop, shelf, shop_chance(shop, 25) ? 15 : 2, "breakage");
    if (units != 0) {
        report_adjustment(shop, shelf, -units);
    }
}

static void steal(struct shop *shop, struct shelf *shelf)
{
    if (take(shop, shelf, 3, "theft") != 0) {
        shelf->unknown_ms = shop->now_ms;
    }
}

static struct ledger_command mark_command(const struct shelf *shelf, enum pile from, enum pile to,
                                          int64_t units)
{
    return (struct ledger_command){.kind = LEDGER_MARK_STOCK,
                                   .sku = shelf->sku,
                                   .warehouse = shelf->warehouse,
                                   .quantity = units,
                                   .from_condition = conditions[from],
                                   .condition = conditions[to]};
}

/* Moves units to another pile, or throws unsellable ones away. */
static void sort_goods(struct shop *shop, struct shelf *shelf)
{
    enum pile from = (enum pile)shop_draw(shop, GOOD, INSPECTION);
    enum pile to = (enum pile)((from + shop_draw(shop, 1, 2)) % PILES);
    int64_t units = shop_draw(shop, 1, 2);
    if (!shop->has_version_4 || shelf->units[from] - (from == GOOD ? shelf->paid : 0) < units) {
        return;
    }
    struct ledger_command mark = mark_command(shelf, from, to, units);
    if (from != GOOD && shop_chance(shop, 50)) {
        mark.discard = true;
        mark.condition = 0;
    }
    if (shop_send(shop, shelf, &mark).verdict != LEDGER_OK) {
        return;
    }
    if (mark.discard) {
        change(shop, shelf, from, -units, "write-off");
    } else {
        shelf->units[from] -= units;
        shelf->units[to] += units;
    }
}

/* ---- transfers ---- */

static void give_up_transfer(struct shop *shop, struct job *transfer)
{
    report_movement(shop, transfer->shelf, NULL,
                    (struct ledger_command){
                        .kind = LEDGER_CANCEL_TRANSFER, .transfer_id = transfer->id, .lost = true});
}

static void end_journey(struct shop *shop, struct job *transfer)
{
    struct ledger_command report = {.kind = LEDGER_CANCEL_TRANSFER, .transfer_id = transfer->id};
    if (shop_chance(shop, 15)) {
        change(shop, transfer->shelf, GOOD, transfer->quantity, "transfer turned back");
        report_movement(shop, transfer->shelf, NULL, report);
        return;
    }
    int64_t lost =
        shop->has_version_4 && shop_chance(shop, 30) ? shop_draw(shop, 1, transfer->quantity) : 0;
    struct ledger_line line = line_of(transfer->shelf, transfer->quantity - lost);
    if (line.quantity != 0) {
        report.kind = LEDGER_RECEIVE_TRANSFER;
        unpack(shop, transfer->other, line.quantity, &report, "receipt");
        report_movement(shop, transfer->other, NULL, with_line(report, &line));
    }
    if (lost != 0) { /* people wait a while before they give up */
        transfer->run = give_up_transfer;
        shop_schedule(shop, shop_draw(shop, shop->delay_ms, 4 * shop->delay_ms), *transfer);
    }
}

static void transfer_goods(struct shop *shop, struct shelf *shelf)
{
    struct shelf *destination = neighbor(shop, shelf);
    struct ledger_line line = line_of(shelf, take(shop, shelf, 6, "transfer"));
    struct ledger_command report = with_line(
        (struct ledger_command){.kind = LEDGER_TRANSFER, .to_warehouse = destination->warehouse},
        &line);
    if (line.quantity == 0) {
        return;
    }
    if (shop_chance(shop, 30)) {
        change(shop, destination, GOOD, line.quantity, "transfer");
        report_movement(shop, shelf, destination, report);
        return;
    }
    report.kind = LEDGER_SHIP_TRANSFER;
    report.transfer_id = shop_new_id(shop);
    report_movement(shop, shelf, NULL, report);
    later(shop, 30,
          (struct job){end_journey, shelf, destination, report.transfer_id,
                       .quantity = line.quantity});
}

/* ---- counts ---- */

static void post_count(struct shop *shop, struct job *count)
{
    struct ledger_command post = {
        .kind = LEDGER_POST_COUNT, .count_id = count->id, .actor = BYTES_LITERAL("manager")};
    count->command = command_pool_add(shop->pool, &post);
    count->is_observation = true;
    shop->totals->reports++;
    report_deliver(shop, count);
}

/* Submits count->quantity as counted at this time. A count with a refused part is abandoned. */
static bool submit_count(struct shop *shop, const struct job *count, int64_t counted_ms, bool add)
{
    struct ledger_line line = {.sku = count->shelf->sku, .quantity = count->quantity};
    struct ledger_command submit = {.kind = LEDGER_SUBMIT_COUNT,
                                    .count_id = count->id,
                                    .counted_at_ms = counted_ms,
                                    .add = add,
                                    .actor = BYTES_LITERAL("clerk")};
    submit = with_line(submit, &line);
    return shop_send(shop, count->shelf, &submit).verdict == LEDGER_OK;
}

static void submit_whole_shelf(struct shop *shop, struct job *count)
{
    if (submit_count(shop, count, count->true_ms, false)) {
        count->run = post_count;
        shop_schedule(shop, shop_delay(shop), *count);
    } else {
        shop->totals->reports++;
        shop->totals->refused++;
    }
}

/* The ledger can tell whether units moved between the two visits only after their reports have
 * arrived, so the clerk waits for those. */
static void submit_back_room(struct shop *shop, struct job *count)
{
    if (count->shelf->movements_in_flight != 0) {
        shop_schedule(shop, MINUTE_MS, *count);
    } else if (submit_count(shop, count, count->second_visit_ms, true)) {
        post_count(shop, count);
    }
}

static void count_back_room(struct shop *shop, struct job *count)
{
    count->quantity = count->shelf->in_back_room;
    count->second_visit_ms = shop->now_ms;
    count->run = submit_back_room;
    shop_note(shop, count->shelf, "back room counted: %" PRId64, count->quantity);
    shop_schedule(shop, 0, *count);
}

static void count_shelf(struct shop *shop, struct job *count)
{
    const struct shelf *shelf = count->shelf;
    bool in_two_visits = shop->has_version_4 && shop_chance(shop, 25);
    count->true_ms = shop->now_ms;
    count->quantity = shelf_total(shelf) - (in_two_visits ? shelf->in_back_room : 0);
    shop_note(shop, count->shelf, "counted %" PRId64, count->quantity);
    if (!in_two_visits) {
        count->run = submit_whole_shelf;
        shop_schedule(shop, shop_delay(shop), *count);
    } else if (submit_count(shop, count, count->true_ms, false)) {
        count->run = count_back_room;
        later(shop, 3, *count);
    }
}

static void open_count(struct shop *shop, struct shelf *shelf)
{
    struct ledger_command open = {
        .kind = LEDGER_OPEN_COUNT, .count_id = shop_new_id(shop), .warehouse = shelf->warehouse};
    shop_send(shop, shelf, &open);
    later(shop, 5, (struct job){count_shelf, shelf, .id = open.count_id});
}

/* ---- observations ---- */

static void set_by_hand(struct shop *shop, struct shelf *shelf)
{
    report_observation(shop, shelf, (struct ledger_command){.quantity = shelf_total(shelf)},
                       shop_delay(shop));
}

/* The ERP exports the levels of one warehouse, and the file arrives later. */
static void send_feed(struct shop *shop, struct shelf *any)
{
    struct ledger_command row = {0};
    int64_t delay_ms = shop_delay(shop);
    if (shop->has_version_4) {
        row.import_id = shop_new_id(shop);
        row.net_of_confirmed = shop_chance(shop, 30);
        row.net_of_unsellable = shop_chance(shop, 30);
    }
    for (struct shelf *shelf = shop->shelves; shelf < shop->shelves + SHELVES; shelf++) {
        row.quantity = (row.net_of_unsellable ? shelf->units[GOOD] : shelf_total(shelf)) -
                       (row.net_of_confirmed ? shelf->paid : 0);
        if (shelf->warehouse == any->warehouse && row.quantity >= 0) {
            report_observation(shop, shelf, row, delay_ms);
        }
    }
}

static void undo_import(struct shop *shop, struct job *import)
{
    struct ledger_command undo = {.kind = LEDGER_UNDO_IMPORT, .import_id = import->id};
    shop_send(shop, import->shelf, &undo); /* one level needs one batch */
    shop->has_wrong_import = false;
}

/* Somebody imports a number that is too high, and takes it back later. */
static void import_wrong_file(struct shop *shop, struct shelf *shelf)
{
    if (!shop->has_version_4 || shop->has_wrong_import) {
        return;
    }
    struct stock_record stock = shop_stock_level(shop, shelf);
    struct ledger_command row = {.kind = LEDGER_SET_STOCK,
                                 .sku = shelf->sku,
                                 .warehouse = shelf->warehouse,
                                 .quantity = stock.on_hand + shop_draw(shop, 1, 5),
                                 .as_of_ms = shop->now_ms,
                                 .import_id = shop_new_id(shop)};
    shop_note(shop, shelf, "wrong import");
    shop_send(shop, shelf, &row);
    shop->has_wrong_import = true;
    later(shop, 15, (struct job){undo_import, shelf, .id = row.import_id});
}

void shop_take_stock(struct shop *shop, struct shelf *shelf)
{
    struct stock_record stock = shop_stock_level(shop, shelf);
    const int64_t marked[PILES] = {[DAMAGED] = stock.damaged, [INSPECTION] = stock.inspection};
    for (enum pile pile = DAMAGED; pile < PILES; pile++) {
        struct ledger_command clear = mark_command(shelf, pile, GOOD, marked[pile]);
        if (clear.quantity != 0) {
            shop_send(shop, shelf, &clear);
        }
    }
    set_by_hand(shop, shelf);
    shop_run_until(shop, INT64_MAX);
    for (enum pile pile = DAMAGED; pile < PILES; pile++) {
        struct ledger_command mark = mark_command(shelf, GOOD, pile, shelf->units[pile]);
        if (mark.quantity != 0) {
            shop_send(shop, shelf, &mark);
        }
    }
    shelf->marks_unknown = false;
}

void shop_act(struct shop *shop)
{
    static const struct {
        int64_t percent;
        void (*act)(struct shop *shop, struct shelf *shelf);
    } actions[] = {
        {22, sell_at_till}, {17, order_online}, {17, deliver},          {5, break_goods},
        {2, steal},         {10, sort_goods},   {10, transfer_goods},   {6, open_count},
        {3, set_by_hand},   {7, send_feed},     {1, import_wrong_file},
    };
    struct shelf *shelf = &shop->shelves[shop_draw(shop, 0, SHELVES - 1)];
    size_t chosen = 0;
    for (int64_t draw = shop_draw(shop, 0, 99); draw >= actions[chosen].percent; chosen++) {
        draw -= actions[chosen].percent;
    }
    shop->totals->actions++;
    actions[chosen].act(shop, shelf);
}
