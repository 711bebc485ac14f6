/*
 * shelf.c - a workload that models a shop connected to an ERP system:
 * - Stock levels and movements are reported late and out of order.
 * - Orders are confirmed long before they ship.
 * - Returns and receipts arrive damaged, and goods are lost in transit.
 * - Tills and marketplaces sell units that the ledger does not have, and record that with
 *   `force`.
 * - A report can arrive after a complete feed (see below) although it is older than the feed.
 * - Wrong feeds are undone, often after a dry run, and items are renamed.
 *
 * An "observation" is a SetStock that reports the quantity at a given time. A "complete feed" is
 * an import that lists all stock under a SKU prefix, so any stock level that it omits had 0
 * units. A "split order" takes one line from two warehouses. To "mark" units is to set them
 * aside as damaged or under inspection.
 *
 * All clients share a few stock levels. Half of the SKUs are plentiful. The other half are
 * "scarce", and are often oversold. Each split order and each complete feed has a SKU of its own.
 * check_shelf.c lists the assumptions that the checker makes about this workload.
 *
 * Each client takes one order or transfer at a time through its stages, and retries each request
 * until it gets a response.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "shop.h"

enum {
    /* Initial quantity of each plentiful stock level. */
    PLENTIFUL_UNITS = 1000000,
    SCARCE_UNITS = 6,
    /*
     * Each client sends its complete feeds to its own warehouse. These warehouses are numbered from
     * here. The ledger remembers only the newest complete feeds of a warehouse. If clients shared a
     * warehouse, their feeds could displace the feed of a slow client.
     */
    FIRST_FEED_WAREHOUSE = 100,
    /* Reports are dated about this long before the newest ledger time in any response. The
     * client's own clock is not used: ledger time can lag behind it by any amount, and the ledger
     * replaces or refuses a time that is in its future. */
    LAG_MS = 10000,
    CART_TTL_MS = 1000,
    /* How often an unanswered request is retried at the end of the run. */
    END_ATTEMPTS = 20,
};

/* The stage that a task has reached. The order matters: send_request compares stages with `>=`. */
enum stage {
    IDLE,
    IN_CART,
    EXPIRED,
    PAID,
    RELEASED,
    SHIPPED,
    IN_TRANSIT,
    PARTLY_RECEIVED,
    MARKED,
    IMPORTED,
    PREVIEWED, /* the undo has had its dry run */
    /* The stages of a split order. From SPLIT on, its stock levels are read after each request. */
    ONE_SOURCE_STOCKED,
    BOTH_SOURCES_STOCKED,
    SPLIT,
    SPLIT_OBSERVED,
    SPLIT_CLOSED,
    /*
     * The stages after a complete feed was sent. The task's stock level is read after each request.
     */
    FEED_SENT,
    FEED_THEN_REPORT,
    FEED_THEN_UNDO,
    FEED_FINISHED,
};

/* The warehouses that a split order draws on, in order of preference. */
static const uint32_t sources[] = {2, 1};

/* The order, transfer or other task that one client is working on. */
struct task {
    enum stage stage;
    uint32_t number;
    char name[SHOP_NAME];
    hf_line line;
    bool is_scarce; /* the line's SKU is often oversold */
    hf_v1_condition condition;
    int64_t started_ms; /* the time of the task's MarkStock, complete feed or split order */
    bool is_unanswered; /* true if `request` must be sent again */
    enum stage next;    /* the stage to enter if `request` succeeds */
    hf_request request;
    char request_id[SHOP_NAME];
};

struct shelf {
    struct shop *shop;
    struct task *tasks;
    uint64_t seed;
    int64_t start_ms;              /* the time of the initial observations */
    atomic_int_fast64_t ledger_ms; /* the newest ledger time in any response */
    atomic_int_fast64_t next_ms;   /* next unused report time, relative to start_ms */
};

static void *shelf_open(const struct workload_options *options)
{
    static const struct shop_shape shape = {
        .stock_count = 6, .even = true, .max_lines = 1, .warehouses = 2, .max_open = 1};
    struct shelf *shelf = memory_zalloc(sizeof *shelf);
    shelf->shop = shop_open(&shape, options);
    shelf->tasks = memory_zalloc(options->client_count * sizeof *shelf->tasks);
    shelf->seed = options->seed;
    return shelf;
}

static void shelf_close(void *shared)
{
    struct shelf *shelf = shared;
    shop_close(shelf->shop);
    free(shelf->tasks);
    free(shelf);
}

/*
 * Returns a unique timestamp for a report. Timestamps are shuffled within blocks of 256 ms, so that
 * reports arrive out of order.
 *
 * Each call advances shelf->next_ms by 1 ms. If that counter is more than LAG_MS behind ledger
 * time, it first jumps forward. It does not outrun ledger time, because the workload is limited to
 * 800 requests per second, and makes no new ones during an outage.
 */
static int64_t next_report_time(struct shelf *shelf)
{
    int_fast64_t next_ms = atomic_load(&shelf->next_ms);
    int64_t elapsed_ms = atomic_load(&shelf->ledger_ms) - LAG_MS - shelf->start_ms;
    if (next_ms < elapsed_ms) {
        atomic_compare_exchange_strong(&shelf->next_ms, &next_ms, elapsed_ms);
    }
    next_ms = atomic_fetch_add(&shelf->next_ms, 1);
    /* Multiplying by an odd number, such as 167, permutes the offsets within a block of 256. */
    return shelf->start_ms + 1 + next_ms / 256 * 256 + next_ms * 167 % 256;
}

static bool is_scarce(uint32_t sku)
{
    return sku % 2 == 1;
}

/* Takes the ledger time from a response that includes a stock level. `result` may be NULL. */
static void note_ledger_time(struct shelf *shelf, const hf_result *result)
{
    int64_t time_ms = result != NULL && result->stock != NULL ? result->stock->updated_at_ms : 0;
    int_fast64_t newest_ms = atomic_load(&shelf->ledger_ms);
    while (newest_ms < time_ms &&
           !atomic_compare_exchange_weak(&shelf->ledger_ms, &newest_ms, time_ms)) {
    }
}

static bool create_stock(struct shelf *shelf, struct client *client, const hf_request *set,
                         struct error *error)
{
    const hf_result *result = NULL;
    if (client_request(client, set, &result) != CLIENT_OK || result->replayed) {
        return error_set(error, "cannot create the stock level of %s: %s", set->command.sku,
                         result != NULL ? result->message : "no answer");
    }
    note_ledger_time(shelf, result);
    return true;
}

static bool shelf_begin(void *shared, struct client *client, struct error *error)
{
    struct shelf *shelf = shared;
    /* This stock level is used only to learn the ledger time before the first report. */
    hf_request undated = HF_REQUEST(HF_SET_STOCK);
    undated.command.sku = shop_sku_prefix(shelf->shop);
    if (!create_stock(shelf, client, &undated, error)) {
        return false;
    }
    shelf->start_ms = atomic_load(&shelf->ledger_ms) - LAG_MS;
    /* Create each SKU (i / 2) in warehouses 1 and 2. */
    for (uint32_t i = 0; i < 2 * shop_stock_count(shelf->shop); i++) {
        hf_request set = HF_REQUEST(HF_SET_STOCK);
        set.command.sku = shop_sku(shelf->shop, i / 2);
        set.command.warehouse = 1 + i % 2;
        set.command.quantity = is_scarce(i / 2) ? SCARCE_UNITS : PLENTIFUL_UNITS;
        set.as_of_ms = shelf->start_ms;
        if (!create_stock(shelf, client, &set, error)) {
            return false;
        }
    }
    return true;
}

/* ---- requests ---- */

/* Initializes the task's next request. The task enters the stage `next` if the request succeeds. */
static hf_request *prepare(struct task *task, hf_command_kind kind, enum stage next)
{
    task->request = (hf_request)HF_REQUEST(kind);
    task->next = next;
    if (kind == HF_SHIP_TRANSFER || kind == HF_RECEIVE_TRANSFER || kind == HF_CANCEL_TRANSFER) {
        task->request.transfer_id = task->name;
    } else if (kind == HF_SET_STOCK || kind == HF_ADJUST_STOCK || kind == HF_MARK_STOCK) {
        task->request.command.sku = task->line.sku;
        task->request.command.warehouse = task->line.warehouse;
        task->request.command.quantity = task->line.quantity;
    } else if (kind == HF_UNDO_IMPORT) {
        task->request.import_id = task->name;
    } else if (kind == HF_COMPLETE_IMPORT) {
        task->request.import_id = task->name;
        task->request.sku_prefix = task->line.sku;
        task->request.command.warehouse = task->line.warehouse;
    } else if (kind == HF_PUT_ITEM) {
        task->request.command.sku = task->line.sku;
        task->request.name = task->request_id;
    } else {
        task->request.command.order_id = task->name;
    }
    return &task->request;
}

static hf_request *prepare_with_line(struct task *task, hf_command_kind kind, enum stage next)
{
    hf_request *request = prepare(task, kind, next);
    request->command.lines = &task->line;
    request->command.line_count = 1;
    return request;
}

/*
 * Picks the condition in which returned or received units arrive: discarded (draw 0), sellable (1),
 * damaged (2) or under inspection (3).
 *
 * A scarce SKU gets only the first two conditions, because the other two mark the units. The next
 * observation of a scarce SKU could report fewer units than are marked, and the ledger would then
 * unmark some.
 */
static void draw_condition(const struct task *task, struct random *random, hf_request *request)
{
    uint32_t draw = draw_below(random, task->is_scarce ? 2 : 4);
    request->discard = draw == 0;
    if (draw >= 2) {
        request->condition = draw == 2 ? HF_V1_CONDITION_DAMAGED : HF_V1_CONDITION_INSPECTION;
    }
}

/* Prepares an observation. Some are deliberately wrong. A wrong one is sent as an import, so
 * that the task can undo it later. */
static void start_observation(struct shelf *shelf, struct task *task, struct random *random)
{
    bool is_wrong = draw_permille(random, 280);
    hf_request *request = prepare(task, HF_SET_STOCK, is_wrong ? IMPORTED : IDLE);
    request->as_of_ms = next_report_time(shelf);
    request->net_of_unsellable = draw_permille(random, 300);
    if (is_wrong) {
        request->import_id = task->name;
        /* Use a quantity far from every other observation, so that it always causes a
         * correction. */
        request->command.quantity = PLENTIFUL_UNITS * (1 + request->as_of_ms - shelf->start_ms);
    } else if (task->is_scarce) {
        request->command.quantity = draw_below(random, SCARCE_UNITS);
    } else {
        request->command.quantity = PLENTIFUL_UNITS + draw_below(random, 1000);
    }
}

static void start_order(struct shelf *shelf, struct task *task, struct random *random)
{
    uint32_t draw = draw_below(random, 3);
    hf_request *request;
    if (draw == 0) {
        request = prepare_with_line(task, HF_RESERVE, PAID);
        request->confirm = true;
    } else if (draw == 1 || task->is_scarce) {
        request = prepare_with_line(task, HF_DEDUCT_NOW, SHIPPED);
        request->occurred_at_ms = next_report_time(shelf);
    } else {
        request = prepare_with_line(task, HF_RESERVE, IN_CART);
        request->command.ttl_ms = CART_TTL_MS;
    }
    request->force = task->is_scarce;
}

static void start_complete_feed(struct shelf *shelf, struct task *task)
{
    /* The name is both the SKU and the feed's SKU prefix. Append a "." so that the prefix
     * matches no later SKU of this client: "...-1" would match "...-10", but "...-1." does not. */
    snprintf(task->name, sizeof task->name, "%.*s.", SHOP_NAME - 2, task->request_id);
    task->line.sku = task->name;
    task->line.warehouse = FIRST_FEED_WAREHOUSE + (uint32_t)(task - shelf->tasks);
    task->started_ms = next_report_time(shelf);
    prepare(task, HF_COMPLETE_IMPORT, FEED_SENT)->as_of_ms = task->started_ms;
}

static void start_task(struct shelf *shelf, struct task *task, struct random *random)
{
    uint32_t draw = draw_below(random, 100);
    uint32_t sku = shop_draw_sku(shelf->shop, random);
    hf_request *request;
    task->line =
        (hf_line){shop_sku(shelf->shop, sku), 1 + draw_below(random, 2), 2 + draw_below(random, 8)};
    task->is_scarce = is_scarce(sku);
    snprintf(task->name, sizeof task->name, "%s", task->request_id);
    if (draw < 4) {
        prepare(task, HF_PUT_ITEM, IDLE);
    } else if (draw < 9) {
        /* Start a split order: stock its first source, with a new SKU. */
        task->line.sku = task->name;
        task->line.warehouse = sources[0];
        prepare(task, HF_SET_STOCK, ONE_SOURCE_STOCKED)->as_of_ms = next_report_time(shelf);
    } else if (draw < 14) {
        start_complete_feed(shelf, task);
    } else if (draw < 37) {
        start_observation(shelf, task, random);
    } else if (draw < 67) {
        start_order(shelf, task, random);
    } else if (draw < 82) {
        request = prepare_with_line(task, HF_SHIP_TRANSFER, IN_TRANSIT);
        request->to_warehouse = task->line.warehouse == 1 ? 2 : 1;
        request->occurred_at_ms = next_report_time(shelf);
        request->force = task->is_scarce;
    } else if (draw < 92 || task->is_scarce) {
        request = prepare(task, HF_ADJUST_STOCK, IDLE);
        request->command.quantity *= draw % 2 == 0 ? 1 : -1;
        request->command.reason = "ADJUSTMENT";
        request->occurred_at_ms = next_report_time(shelf);
        request->force = task->is_scarce && request->command.quantity < 0;
    } else {
        task->condition = draw % 2 == 0 ? HF_V1_CONDITION_DAMAGED : HF_V1_CONDITION_INSPECTION;
        request = prepare(task, HF_MARK_STOCK, MARKED);
        request->condition = task->condition;
        request->occurred_at_ms = task->started_ms = next_report_time(shelf);
    }
}

/* Prepares the next request after a complete feed. At most two requests follow the feed, in
 * either order: a report about the stock level that the feed omitted, and an undo of the feed.
 * The report is dated 1 ms before, at, or 1 ms after the feed. `is_last` means that one of the
 * two has already been sent. */
static void continue_complete_feed(struct task *task, struct random *random)
{
    bool is_last = task->stage != FEED_SENT;
    if (task->stage == FEED_THEN_REPORT || (!is_last && draw_permille(random, 250))) {
        prepare(task, HF_UNDO_IMPORT, is_last ? FEED_FINISHED : FEED_THEN_UNDO);
        return;
    }
    enum stage next = is_last || draw_permille(random, 500) ? FEED_FINISHED : FEED_THEN_REPORT;
    int64_t time_ms = task->started_ms - 1 + draw_below(random, 3);
    if (draw_permille(random, 500)) {
        prepare(task, HF_SET_STOCK, next)->as_of_ms = time_ms;
        return;
    }
    hf_request *request = prepare(task, HF_ADJUST_STOCK, next);
    request->command.quantity *= -1;
    request->command.reason = "ADJUSTMENT";
    request->occurred_at_ms = time_ms;
    request->force = true;
}

/*
 * Prepares the next request of a split order. The steps are to stock the second source, order
 * nearly all units of both sources, send an observation (a SetStock) for the first source, and ship
 * or release the order.
 */
static void continue_split(struct shelf *shelf, struct task *task, struct random *random)
{
    hf_request *request;
    switch (task->stage) {
    case ONE_SOURCE_STOCKED:
        request = prepare(task, HF_SET_STOCK, BOTH_SOURCES_STOCKED);
        request->command.warehouse = sources[1];
        request->command.quantity = 2 + draw_below(random, 8);
        request->as_of_ms = next_report_time(shelf);
        /* The order will ask for the units of both sources, less 0 to 3, and name no warehouse. */
        task->line.quantity += request->command.quantity - draw_below(random, 4);
        task->line.warehouse = 0;
        break;
    case BOTH_SOURCES_STOCKED:
        request = prepare_with_line(task, HF_RESERVE, SPLIT);
        request->sources = sources;
        request->source_count = 2;
        request->split_lines = true;
        request->confirm = true;
        break;
    case SPLIT:
        request = prepare(task, HF_SET_STOCK, SPLIT_OBSERVED);
        request->command.warehouse = sources[0];
        request->command.quantity = draw_below(random, 10);
        request->net_of_confirmed = true;
        /* The checker needs the order's report to be dated before this undated observation, even if
         * an outage delays that report by more than LAG_MS. */
        task->started_ms = next_report_time(shelf);
        break;
    default: /* SPLIT_OBSERVED */
        request = prepare(task, draw_permille(random, 500) ? HF_DEDUCT : HF_RELEASE, SPLIT_CLOSED);
        if (request->command.kind == HF_DEDUCT || draw_permille(random, 700)) {
            request->occurred_at_ms = task->started_ms;
        }
        break;
    }
}

static void continue_task(struct shelf *shelf, struct task *task, struct random *random)
{
    hf_request *request;
    switch (task->stage) {
    case IDLE:
    case SPLIT_CLOSED:
    case FEED_FINISHED:
        start_task(shelf, task, random);
        return;
    case ONE_SOURCE_STOCKED:
    case BOTH_SOURCES_STOCKED:
    case SPLIT:
    case SPLIT_OBSERVED:
        continue_split(shelf, task, random);
        return;
    case FEED_SENT:
    case FEED_THEN_REPORT:
    case FEED_THEN_UNDO:
        continue_complete_feed(task, random);
        return;
    case IMPORTED:
    case PREVIEWED:
        request = prepare(task, HF_UNDO_IMPORT, IDLE);
        if (task->stage == IMPORTED && draw_permille(random, 500)) {
            request->dry_run = true;
            task->next = PREVIEWED;
        }
        return;
    case IN_CART:
        prepare(task, HF_CONFIRM, PAID);
        return;
    case MARKED:
        request = prepare(task, HF_MARK_STOCK, IDLE);
        request->from_condition = task->condition;
        request->condition = HF_V1_CONDITION_SELLABLE;
        /*
         * The units must not be unmarked before they were marked. next_report_time might return an
         * earlier time, so reuse the time of the first MarkStock.
         */
        request->occurred_at_ms = task->started_ms;
        return;
    case PAID:
        if (draw_permille(random, 300)) {
            request = prepare(task, HF_RELEASE, draw_permille(random, 400) ? RELEASED : IDLE);
            break;
        }
        request = prepare(task, HF_DEDUCT, draw_permille(random, 500) ? SHIPPED : IDLE);
        request->force = task->is_scarce;
        break;
    case EXPIRED:
    case RELEASED: /* the order has no hold now, but its parcel was shipped anyway */
        request = prepare(task, HF_DEDUCT, draw_permille(random, 500) ? SHIPPED : IDLE);
        request->force = true;
        break;
    case SHIPPED:
        request = prepare_with_line(task, HF_RETURN_ORDER, IDLE);
        draw_condition(task, random, request);
        /* Return the units to warehouse 1 or 2, or name no destination (0). */
        request->destination = request->discard ? 0 : draw_below(random, 3);
        request->has_destination = request->destination != 0;
        break;
    case IN_TRANSIT:
        task->line.quantity /= 2;
        request = prepare_with_line(task, HF_RECEIVE_TRANSFER, PARTLY_RECEIVED);
        draw_condition(task, random, request);
        break;
    default: /* PARTLY_RECEIVED */
        request = prepare(task, HF_CANCEL_TRANSFER, IDLE);
        request->lost = draw_permille(random, 500);
        break;
    }
    request->occurred_at_ms = next_report_time(shelf);
}

static void send_request(struct shelf *shelf, struct task *task, struct client *client)
{
    const hf_result *result = NULL;
    enum client_outcome outcome = client_request(client, &task->request, &result);
    note_ledger_time(shelf, result);
    task->is_unanswered = outcome != CLIENT_OK && outcome != CLIENT_REFUSED;
    if (task->is_unanswered) {
        return;
    }
    /* A refusal normally ends the task. There are two exceptions. The stages of a complete feed
     * continue, because a report that is older than the feed may be refused. A refused Confirm
     * means that the cart has expired. */
    if (outcome == CLIENT_OK || task->next >= FEED_SENT) {
        task->stage = task->next;
    } else {
        task->stage = task->request.command.kind == HF_CONFIRM ? EXPIRED : IDLE;
    }
    if (task->stage >= FEED_SENT) {
        client_read_stock(client, &task->line, 1, NULL, NULL);
    } else if (task->stage >= SPLIT) {
        const hf_line levels[] = {{task->name, sources[0], 0}, {task->name, sources[1], 0}};
        client_read_stock(client, levels, 2, NULL, NULL);
    }
}

static void shelf_step(void *shared, struct client *client, uint32_t client_number)
{
    struct shelf *shelf = shared;
    struct task *task = &shelf->tasks[client_number];
    struct random *random = client_random(client);
    if (draw_permille(random, 200)) {
        shop_read_all_warehouses(shelf->shop, client, shop_draw_sku(shelf->shop, random));
        return;
    }
    if (draw_permille(random, 40)) {
        client_read_item(client, shop_sku(shelf->shop, shop_draw_sku(shelf->shop, random)));
        return;
    }
    if (!task->is_unanswered) {
        snprintf(task->request_id, sizeof task->request_id, "e%" PRIx64 "-%" PRIu32 "-%" PRIu32,
                 shelf->seed, client_number, ++task->number);
        continue_task(shelf, task, random);
        task->request.command.request_id = task->request_id;
    }
    send_request(shelf, task, client);
}

static bool shelf_end(void *shared, struct client *client, uint32_t client_number,
                      struct error *error)
{
    struct shelf *shelf = shared;
    struct task *task = &shelf->tasks[client_number];
    for (int i = 0; i < END_ATTEMPTS && task->is_unanswered; i++) {
        send_request(shelf, task, client);
    }
    return shop_read_final_stocks(shelf->shop, client, client_number, error);
}

/* Skips the checkers that do not model observation times or the condition of units. */
static void shelf_configure_checks(struct check_options *options)
{
    for (uint32_t i = 0; i < checker_count; i++) {
        checker_run run = checkers[i].run;
        if (run == check_witness || run == check_linearizable || run == check_acknowledged ||
            run == check_oversell || run == check_conservation || run == check_transfers ||
            run == check_rows) {
            options->skip |= UINT64_C(1) << i;
        }
    }
}

const struct workload workload_shelf = {
    .name = "shelf",
    .help = "late and forced reports, complete feeds, undo, split orders, damaged goods, items",
    .rate = 800,
    .open = shelf_open,
    .close = shelf_close,
    .begin = shelf_begin,
    .step = shelf_step,
    .end = shelf_end,
    .configure_checks = shelf_configure_checks,
};
