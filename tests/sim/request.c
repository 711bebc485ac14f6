/*
 * request.c - a weighted choice of what order services might send.
 *
 * Orders are numbered, and a client draws one out of a window that moves on with what it has asked:
 * so orders are reserved, deducted and released by several clients at once, and new ones come.
 */
#include "request.h"

#include <inttypes.h>
#include <stdio.h>

#include "base/limits.h"
#include "flash_sale.h"
#include "grocery.h"
#include "moves.h"
#include "shelf.h"

static const char *const skus[] = {"A", "AA", "B", "b", "widget", "Widget"};

/* Remarks differ in length, so that batches and segments end anywhere. */
static const char remark[LIMIT_TEXT_BYTES + 1] =
    "a remark of a length that is drawn, so that no two batches of the log need have the same "
    "number of bytes, nor sectors that begin at the same place in them; the longest one is as long "
    "as it may be";

static struct bytes draw_sku(struct random *random, const struct plan *plan)
{
    return bytes_of_string(skus[sim_random_below(random, plan->sku_count)]);
}

static uint32_t draw_warehouse(struct random *random, const struct plan *plan)
{
    /* 0 reads as 1 */
    return (uint32_t)sim_random_below(random, plan->warehouse_count + 1);
}

static struct bytes draw_order(struct request *request, size_t place, struct random *random,
                               const struct plan *plan, uint64_t total)
{
    uint64_t number = total / 3 + sim_random_below(random, plan->order_count);
    snprintf(request->order_ids[place], sizeof request->order_ids[place], "o%" PRIu64, number);
    return bytes_of_string(request->order_ids[place]);
}

static void draw_lines(struct request *request, size_t place, struct random *random,
                       const struct plan *plan, int64_t most)
{
    struct ledger_command *command = &request->commands[place];
    command->line_count = (uint32_t)sim_random_between(random, 1, REQUEST_LINES);
    for (uint32_t i = 0; i < command->line_count; i++) {
        request->lines[place][i].sku = draw_sku(random, plan);
        request->lines[place][i].warehouse = draw_warehouse(random, plan);
        request->lines[place][i].quantity = (int64_t)sim_random_between(random, 1, (uint64_t)most);
    }
    command->lines = request->lines[place];
}

static void draw_reserve(struct request *request, size_t place, struct random *random,
                         const struct plan *plan)
{
    struct ledger_command *command = &request->commands[place];
    command->kind = LEDGER_RESERVE;
    draw_lines(request, place, random, plan, 4);
    command->mode =
        sim_random_chance(random, 200) ? LEDGER_RESERVE_ADD_LINES : LEDGER_RESERVE_WHOLE;
    command->has_ttl = sim_random_chance(random, 700);
    if (command->has_ttl) {
        command->ttl_ms = (int64_t)sim_random_between(random, 1, (uint64_t)plan->longest_ttl_ms);
    }
}

static void draw_order_command(struct request *request, size_t place, enum request_kind kind,
                               struct random *random, const struct plan *plan, uint64_t total)
{
    struct ledger_command *command = &request->commands[place];
    command->order_id = draw_order(request, place, random, plan, total);
    if (kind == REQUEST_RESERVE) {
        draw_reserve(request, place, random, plan);
        return;
    }
    command->kind = kind == REQUEST_DEDUCT ? LEDGER_DEDUCT : LEDGER_RELEASE;
    if (sim_random_chance(random, 400)) {
        draw_lines(request, place, random, plan, 2);
        if (kind == REQUEST_RELEASE && total % 3 == 0) {
            command->kind = LEDGER_RETURN_ORDER; /* seeds go on to mean what they did */
        }
    }
    if (kind == REQUEST_DEDUCT) {
        command->final = sim_random_chance(random, 250);
        command->reacquire = sim_random_chance(random, 250);
    }
}

static void draw_stock_command(struct request *request, size_t place, enum request_kind kind,
                               struct random *random, const struct plan *plan)
{
    struct ledger_command *command = &request->commands[place];
    command->sku = draw_sku(random, plan);
    command->warehouse = draw_warehouse(random, plan);
    if (kind == REQUEST_SET_STOCK) {
        command->kind = LEDGER_SET_STOCK;
        command->quantity = (int64_t)sim_random_below(random, 60);
    } else {
        command->kind = LEDGER_ADJUST_STOCK;
        command->quantity = (int64_t)sim_random_between(random, 1, 40);
        if (sim_random_chance(random, 400)) {
            command->quantity = -command->quantity;
        }
        command->reason = BYTES_LITERAL("COUNTED");
    }
    command->has_expected_version = sim_random_chance(random, 200);
    if (command->has_expected_version) {
        command->expected_version = sim_random_below(random, 8);
    }
}

/* A count that all clients share, as the people of a warehouse do: whoever comes opens it, submits
 * a SKU, or posts one. */
static void count_stock(struct request *request, size_t place, uint64_t number)
{
    struct ledger_command *command = &request->commands[place];
    static const enum ledger_command_kind steps[] = {LEDGER_OPEN_COUNT, LEDGER_SUBMIT_COUNT,
                                                     LEDGER_SUBMIT_COUNT, LEDGER_POST_COUNT};
    enum ledger_command_kind kind = number % 50 == 49 ? LEDGER_CANCEL_COUNT : steps[number % 4];
    bool has_line = kind == LEDGER_SUBMIT_COUNT || kind == LEDGER_POST_COUNT;
    int64_t counted = kind == LEDGER_SUBMIT_COUNT ? (int64_t)(number % 50) : 0;
    request->lines[place][0] = (struct ledger_line){command->sku, 0, counted};
    snprintf(request->replaced_ids[place], sizeof request->replaced_ids[place], "c%" PRIu64,
             number / 50);
    *command = (struct ledger_command){
        .kind = kind,
        .count_id = bytes_of_string(request->replaced_ids[place]),
        .lines = has_line ? request->lines[place] : NULL,
        .line_count = has_line,
    };
}

/* Some of what is asked for is now within it, now beyond. */
static void change_settings(struct ledger_command *command, uint64_t number)
{
    *command = (struct ledger_command){
        .kind = LEDGER_CHANGE_SETTINGS,
        .has_most_lines = true,
        .settings.most_lines = 1 + (int64_t)(number % 5),
        .has_largest_adjustment = number % 3 == 0,
        .settings.largest_adjustment = (int64_t)(number % 50),
        .has_larger_adjustments_wait = number % 3 == 0,
        .settings.larger_adjustments_wait = number % 2 == 0,
        .has_longest_ttl = number % 3 == 1,
        .settings.longest_ttl = 1800000 + (int64_t)(number % 7) * 3600000,
        .has_request_retention = number % 3 == 2,
        .settings.request_retention = (int64_t)(2 + number % 40) * 3600000,
        .has_history_retention = number % 2 == 0,
        .settings.history_retention = 3600000,
        .has_reserve_failed_events = true,
        .settings.reserve_failed_events = number / 16 % 2 == 0,
    };
}

/* Three users, who share two tokens. */
static void change_users(struct request *request, struct ledger_command *command,
                         enum ledger_role role, uint64_t number)
{
    static const char *const names[] = {"ann", "bob", "web-shop"};
    static const char *const hashes[] = {
        "9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08",
        "60303ae22b998861bce3b28f33eec1be758a213c86c93c076dbe9f558c11c752"};
    static const enum ledger_command_kind kinds[] = {LEDGER_SET_USER, LEDGER_ADD_TOKEN,
                                                     LEDGER_REMOVE_TOKEN, LEDGER_ADD_TOKEN,
                                                     LEDGER_REMOVE_USER};
    const struct ledger_grant grant = {.role = role, .warehouse = 1};
    struct buffer room = {.data = request->grants, .capacity = sizeof request->grants};
    *command = (struct ledger_command){.kind = kinds[number % 5],
                                       .user = bytes_of_string(names[number / 5 % 3])};
    if (command->kind == LEDGER_SET_USER) {
        ledger_grant_write(&room, &grant);
        command->grants = (struct ledger_grants){1, buffer_bytes(&room)};
    } else if (command->kind != LEDGER_REMOVE_USER) {
        command->token_hash = bytes_of_string(hashes[number / 15 % 2]);
    }
}

/* A command on a stock becomes another one on it. Nothing is drawn: seeds go on to mean what they
 * did. */
static void care_for_stock(struct request *request, size_t place, const struct plan *plan,
                           uint64_t total)
{
    struct ledger_command *command = &request->commands[place];
    if (total % 9 == 2 || total % 9 == 5) {
        moves_ship(request, place, total / 4);
        return;
    }
    command->force = command->kind == LEDGER_SET_STOCK && total % 7 == 0;
    if (total % 9 == 3) { /* what is scarce is promised */
        *command = (struct ledger_command){.kind = LEDGER_SET_POLICY,
                                           .sku = command->sku,
                                           .warehouse = command->warehouse,
                                           .has_backorder_limit = true,
                                           .backorder_limit = (int64_t)(total / 9 % 200)};
        return;
    }
    if (total % 9 == 6 && total / 9 % 3 == 0) { /* what waits for a second person, perhaps */
        *command = (struct ledger_command){.kind = total % 81 == 6 ? LEDGER_REJECT_ADJUSTMENT
                                                                   : LEDGER_APPROVE_ADJUSTMENT,
                                           .adjustment = 1 + total / 27 % 20};
        return;
    }
    if (total % 9 != 0) {
        return;
    }
    if (total / 9 % 3 == 2) {
        count_stock(request, place, total / 27);
        return;
    }
    if (total % 9 == 0 && total / 9 % 4 == 1) {
        request->lines[place][0] =
            (struct ledger_line){command->sku, command->warehouse, 1 + (int64_t)(total / 9 % 5)};
        *command = (struct ledger_command){
            .kind = LEDGER_TRANSFER,
            .lines = request->lines[place],
            .line_count = 1,
            .to_warehouse = 1 + ledger_warehouse(command->warehouse) % 3,
        };
        return;
    }
    if (total % 135 == 0) {
        *command = (struct ledger_command){
            .kind = LEDGER_PUT_ITEM,
            .sku = command->sku,
            .has_name = true,
            .name = bytes_of_string(total / 135 % 2 == 0 ? "Green tea" : "Red teapot"),
        };
        return;
    }
    if (total % 27 == 0) { /* mostly it takes holds */
        *command = (struct ledger_command){
            .kind = LEDGER_PUT_WAREHOUSE,
            .warehouse = command->warehouse,
            .has_enabled = true,
            .enabled = total / 27 % 3 != 0,
        };
        return;
    }
    if (total / 9 % 16 == 6) {
        change_settings(command, total / 9);
        return;
    }
    if (total / 9 % 32 == 10) {
        change_users(request, command, plan->has_erp ? LEDGER_ROLE_RECORD : LEDGER_ROLE_SELL,
                     total / 9 / 32);
        return;
    }
    if (total / 9 % 8 == 7) {
        *command = (struct ledger_command){
            .kind = LEDGER_RETIRE_SKU, .sku = command->sku, .warehouse = command->warehouse};
        return;
    }
    *command = (struct ledger_command){
        .kind = LEDGER_SET_POLICY,
        .sku = command->sku,
        .warehouse = command->warehouse,
        .has_safety_stock = true,
        .safety_stock = (int64_t)(total / 9 % 4),
        .has_low_stock_threshold = true,
        .low_stock_threshold = (int64_t)(total / 7 % 5),
    };
}

/* Mostly an id of its own; now and then one that this client has used before. */
static struct bytes draw_request_id(struct request *request, size_t place, struct random *random,
                                    const struct request_origin *origin)
{
    uint64_t number = origin->made;
    if (sim_random_chance(random, 30)) {
        number -= sim_random_below(random, number < 20 ? number + 1 : 20);
    }
    snprintf(request->request_ids[place], sizeof request->request_ids[place],
             "r%zu-%" PRIu64 "-%zu", origin->client, number, place);
    return bytes_of_string(request->request_ids[place]);
}

/* Whose place the order takes, and where its lines may come from. */
static void give_places(struct request *request, size_t place, const struct plan *plan,
                        uint64_t number)
{
    struct ledger_command *command = &request->commands[place];
    if (number % 5 == 0) {
        snprintf(request->replaced_ids[place], sizeof request->replaced_ids[place], "o%" PRIu64,
                 number / 3 + number % plan->order_count);
        struct bytes other = bytes_of_string(request->replaced_ids[place]);
        command->replaces = bytes_equal(other, command->order_id) ? bytes_of(NULL, 0) : other;
    }
    if (number % 7 == 0) {
        command->sources = (struct ledger_sources){2, {2, 1}};
        command->split = number % 2 == 0;
        for (uint32_t i = 0; i < command->line_count; i++) {
            request->lines[place][i].warehouse = 0;
        }
    }
}

/* What came to the ledger later takes the place of some of the other commands. Nothing is drawn for
 * it, so that a seed goes on to make the same storms. */
static void take_later_form(struct request *request, size_t place, const struct plan *plan,
                            uint64_t number)
{
    struct ledger_command *command = &request->commands[place];
    bool has_id = command->request_id.len != 0;
    if (command->kind == LEDGER_RESERVE) {
        if (number % 4 == 0 && has_id) {
            command->mode = LEDGER_RESERVE_SET_LINES;
        } else if (number % 4 == 1) {
            command->kind = LEDGER_DEDUCT_NOW;
            command->mode = LEDGER_RESERVE_WHOLE;
            command->has_ttl = false;
            command->ttl_ms = 0;
        }
        command->allow_backorder = command->kind == LEDGER_RESERVE && number % 3 != 1;
        give_places(request, place, plan, number);
    } else if (command->kind == LEDGER_RELEASE && has_id && number % 3 == 1) {
        command->kind = command->line_count == 0 ? LEDGER_CANCEL : LEDGER_EXTEND;
        command->line_count = 0;
        command->lines = NULL;
        command->has_ttl = command->kind == LEDGER_EXTEND;
        if (command->has_ttl) {
            command->ttl_ms = 1 + (int64_t)(number * 7919 % (uint64_t)plan->longest_ttl_ms);
        }
    }
}

static void draw_command(struct request *request, size_t place, enum request_kind kind,
                         struct random *random, const struct plan *plan,
                         const struct request_origin *origin, int64_t requested_at_ms)
{
    struct ledger_command *command = &request->commands[place];
    *command = (struct ledger_command){0};
    request->firsts[place] = 0;
    if (kind == REQUEST_SET_STOCK || kind == REQUEST_ADJUST_STOCK) {
        draw_stock_command(request, place, kind, random, plan);
        care_for_stock(request, place, plan, origin->total);
    } else {
        draw_order_command(request, place, kind, random, plan, origin->total);
    }
    if (plan->has_flash_sale) {
        flash_sale_rewrite(request, place, random, origin);
    }
    if (plan->has_erp) {
        shelf_rewrite(request, place, random, origin);
    }
    if (plan->has_lots) {
        grocery_rewrite(request, place, random, origin);
    }
    if (ledger_command_needs_request_id(command) || plan->held_up_permille != 0 ||
        sim_random_chance(random, 200)) {
        command->request_id = draw_request_id(request, place, random, origin);
    }
    command->requested_at_ms = requested_at_ms;
    command->actor = bytes_of_string(request->actor);
    command->remark = bytes_of(remark, (size_t)sim_random_below(random, strlen(remark) + 1));
    if (!command->confirm) {
        take_later_form(request, place, plan, origin->total + place);
    }
    if (plan->has_erp) {
        shelf_add_options(command, random, origin);
        command->lasting_id = command->kind == LEDGER_RETURN_ORDER && origin->total % 2 == 0;
        /* The index is 0, which only a stock level that does not exist has. */
        command->has_expected_last_index =
            (command->kind == LEDGER_SET_STOCK || command->kind == LEDGER_SET_POLICY) &&
            origin->total % 17 == 0;
    }
    /* Below ledger version 8, these two make the command malformed. */
    command->reactivate = command->kind == LEDGER_SET_STOCK && origin->total % 3 == 0;
    command->reuse_id = command->from_outside && origin->total % 3 == 0;
    if (plan->has_flash_sale) {
        flash_sale_add_options(request, place, random, origin);
    }
    if (plan->has_lots) {
        grocery_add_lots(request, place, random);
    }
}

static void draw_read(struct request *request, enum request_kind kind, struct random *random,
                      const struct plan *plan, uint64_t total)
{
    request->consistency =
        sim_random_chance(random, plan->stale_permille) ? READ_STALE : READ_LINEARIZABLE;
    request->has_floor = sim_random_chance(random, plan->floor_permille);
    if (kind == REQUEST_READ_ORDER) {
        request->id = draw_order(request, 0, random, plan, total);
        request->warehouse = 0;
    } else {
        request->id = draw_sku(random, plan);
        request->warehouse = 1 + (uint32_t)sim_random_below(random, plan->warehouse_count);
    }
}

void request_draw(struct request *request, struct random *random, const struct plan *plan,
                  const struct request_origin *origin)
{
    enum request_kind kind =
        (enum request_kind)plan_choose(random, plan->request_weights, REQUEST_KINDS);
    request->is_read = kind == REQUEST_READ || kind == REQUEST_READ_ORDER;
    request->is_sum = false;
    request->count = 0;
    if (request->is_read) {
        draw_read(request, kind, random, plan, origin->total);
        if (origin->total % 3 == 0) {
            moves_pool(request, origin);
        }
        return;
    }
    snprintf(request->actor, sizeof request->actor, "client %zu", origin->client);
    /* Some services don't say when a request was made. */
    int64_t requested_at_ms = sim_random_chance(random, 800) ? origin->wall_ms : 0;
    request->count = 1;
    if (sim_random_chance(random, plan->batch_permille)) {
        request->count = (size_t)sim_random_between(random, 2, plan->batch_most);
    }
    for (size_t i = 0; i < request->count; i++) {
        if (i > 0) {
            /* Of the kinds that are commands: reads come last. */
            kind = (enum request_kind)plan_choose(random, plan->request_weights, REQUEST_READ);
        }
        draw_command(request, i, kind, random, plan, origin, requested_at_ms);
    }
    if (origin->total % 8 == 3) {
        moves_pool(request, origin);
    }
}

void request_sent_before(struct request *request)
{
    for (size_t i = 0; i < request->count; i++) {
        request->commands[i].resent = true;
    }
}

void request_probe(struct request *request, uint64_t number)
{
    request->is_read = false;
    request->count = 1;
    request->firsts[0] = 0;
    snprintf(request->request_ids[0], sizeof request->request_ids[0], "probe-%" PRIu64, number);
    request->commands[0] = (struct ledger_command){
        .kind = LEDGER_RELEASE,
        .order_id = bytes_of_string(request->request_ids[0]),
        .actor = BYTES_LITERAL("probe"),
    };
}

void request_raise(struct request *request, unsigned version)
{
    request->is_read = false;
    request->count = 1;
    request->firsts[0] = 0;
    request->commands[0] =
        (struct ledger_command){.kind = LEDGER_RAISE_VERSION, .version = (uint16_t)version};
}
