/*
 * scope.c - a scoped user can finish every task within the scope, and neither changes nor locks
 * anything outside it.
 *
 * Each request is sent by staff whose scope is one warehouse, or one SKU prefix, and passes through
 * the node's authorization. After some requests, the staff of the other scope try commands on the
 * same document. What they are allowed to do is executed, and the story goes on.
 *
 * A till sends the orders of a sales channel with a role that is limited to that channel. A rival,
 * whose roles cover all stock but another channel, must be denied every command on those orders.
 */
#include <ctype.h>

#include "access/scope.h"
#include "episodes/episodes.h"

enum { PURPOSE_SCOPE = 1600, SCOPES = 2 };

struct staff {
    struct caller *clerks[SCOPES];
    struct caller *tills[SCOPES][CHANNELS]; /* that of NO_CHANNEL serves all channels */
    struct caller *rivals[CHANNELS];
    struct caller *intruders[SCOPES];
    const struct caller *intruder; /* while an intruder sends commands */
    struct error denial;           /* of the current request, if it is an honest one */
    struct stock_record before[MAX_SHELVES];
    struct random random;
};

static size_t scope_of(const struct shop *shop, const struct shelf *shelf)
{
    return shop->plan.works_by_prefix ? shelf->sku.data[0] != 'A' : shelf->warehouse - 1;
}

static struct caller *new_caller(const struct plan *plan, size_t scope, bool has_stock_role,
                                 uint32_t channel)
{
    struct bytes prefix = bytes_of(&"AB"[scope], plan->works_by_prefix ? 1 : 0);
    uint32_t warehouse = plan->works_by_prefix ? 0 : (uint32_t)scope + 1;
    struct caller *caller = caller_new(BYTES_LITERAL("staff"));
    caller_grant_in_channel(caller, NEED_RECORD, prefix, warehouse, channel_name(channel));
    if (has_stock_role) {
        caller_grant(caller, NEED_STOCK, prefix, warehouse);
    }
    return caller;
}

/* Looks up the role of the command's method, such as SetStock for set_stock. */
static enum access_need need_of(enum ledger_command_kind kind)
{
    char path[80] = "/holdfast.v1.Ledger/";
    size_t len = strlen(path);
    const char *name = ledger_command_row(kind)->name;
    for (size_t i = 0; name[i] != '\0' && len < sizeof path - 1; i++) {
        if (name[i] != '_') {
            path[len++] = (char)(i == 0 || name[i - 1] == '_' ? toupper(name[i]) : name[i]);
        }
    }
    return access_need_of(path);
}

static bool authorize(struct shop *shop, const struct caller *caller,
                      struct ledger_command *command, struct error *error)
{
    struct scope_call call = {
        .caller = caller, .ledger = shop->ledger, .ledger_version = shop->story->ledger_version};
    command->lacks_stock_role = false;
    return scope_authorize(&call, need_of(command->kind), command, error) == SCOPE_WITHIN;
}

/* Returns the order's channel, or `otherwise` if the order was never created. */
static uint32_t channel_of_order(struct shop *shop, struct bytes id, uint32_t otherwise)
{
    struct order_record order;
    struct error error;
    bool found = false;
    if (!ledger_get_order(shop->ledger, id, &order, &found, &error)) {
        story_fail(shop->story, "reading an order failed: %s", error.text);
    }
    return found && !order.tombstone ? channel_number(order.terms.channel) : otherwise;
}

/* Returns NO_CHANNEL unless all orders that the command names belong to one channel. */
static uint32_t channel_of_command(struct shop *shop, const struct ledger_command *command)
{
    uint32_t channel = channel_of_order(shop, command->order_id, channel_number(command->channel));
    return channel_of_order(shop, command->replaces, channel) == channel ? channel : NO_CHANNEL;
}

/* An honest request is executed even if it is denied, to see whether it was needed. */
static bool before_command(struct shop *shop, const struct request *request,
                           struct ledger_command *command)
{
    struct staff *staff = shop->hooks.context;
    struct error error;
    for (uint32_t i = 0; i < shop->shelf_count; i++) {
        staff->before[i] = shop_stock_level(shop, &shop->shelves[i]);
    }
    staff->denial.text[0] = '\0';
    if (staff->intruder != NULL) {
        return authorize(shop, staff->intruder, command, &error);
    }
    if (request->site != NULL) {
        bool is_till = command->order_id.len != 0 && shop->plan.tills_lack_stock_role;
        size_t scope = scope_of(shop, request->site);
        const struct caller *caller =
            is_till ? staff->tills[scope][channel_of_command(shop, command)] : staff->clerks[scope];
        if (!authorize(shop, caller, command, &error)) {
            staff->denial = error;
        }
    }
    return true;
}

/* Any command may let the ledger cover backorders, which turns them into reserved units. */
static bool has_changed(struct shop *shop, const struct shelf *shelf)
{
    const struct staff *staff = shop->hooks.context;
    const struct stock_record *a = &staff->before[shelf_index(shop, shelf)];
    const struct stock_record b = shop_stock_level(shop, shelf);
    return signed_quantity(a) != signed_quantity(&b) || a->damaged != b.damaged ||
           a->inspection != b.inspection || a->incoming != b.incoming || a->retired != b.retired ||
           a->reserved + a->backordered != b.reserved + b.backordered || a->in_lots != b.in_lots ||
           a->blocked != b.blocked || a->quota_count != b.quota_count ||
           a->quota_remaining != b.quota_remaining || !stock_has_same_policies(a, &b);
}

/* ---- the intruder ---- */

static void try_command(struct shop *shop, struct request request)
{
    const struct staff *staff = shop->hooks.context;
    request.number = 0;
    request.command.actor = BYTES_LITERAL("intruder");
    shop->story->totals->denials += shop_send(shop, &request).verdict == LEDGER_VERDICT_UNSPECIFIED;
    for (struct shelf *shelf = shop->shelves; shelf < shelves_end(shop); shelf++) {
        if (staff->intruder == staff->intruders[scope_of(shop, shelf)]) {
            continue;
        }
        shop->story->totals->compared++;
        if (has_changed(shop, shelf)) {
            story_fail(shop->story, "%s has changed " SHELF_FORMAT ", which is outside the scope",
                       ledger_command_row(request.command.kind)->name, SHELF_ARGUMENTS(shelf));
        }
    }
}

static void expect_denial(struct shop *shop, struct request request)
{
    request.command.actor = BYTES_LITERAL("intruder");
    shop->story->totals->denials++;
    if (shop_send(shop, &request).verdict != LEDGER_VERDICT_UNSPECIFIED) {
        story_fail(shop->story, "%s was allowed outside the scope",
                   ledger_command_row(request.command.kind)->name);
    }
}

static struct request draw_order_command(struct shop *shop, struct bytes id,
                                         const struct shelf *theirs, const struct shelf *own)
{
    struct random *random = &((struct staff *)shop->hooks.context)->random;
    const struct ledger_command commands[] = {
        {.kind = LEDGER_RESERVE, .mode = LEDGER_RESERVE_ADD_LINES, .line_count = 1},
        {.kind = LEDGER_RESERVE, .mode = LEDGER_RESERVE_SET_LINES, .line_count = 1},
        {.kind = LEDGER_RESERVE, .confirm = true, .force = true, .line_count = 1},
        {.kind = LEDGER_DEDUCT_NOW, .replaces = id, .force = true, .line_count = 1},
        {.kind = LEDGER_DEDUCT, .final = true, .force = true, .line_count = 1},
        {.kind = LEDGER_DEDUCT},
        {.kind = LEDGER_RELEASE, .line_count = 1},
        {.kind = LEDGER_RELEASE},
        {.kind = LEDGER_CONFIRM, .reacquire = true},
        {.kind = LEDGER_CANCEL},
        {.kind = LEDGER_RETURN_ORDER, .line_count = 1},
        {.kind = LEDGER_RETURN_ORDER, .has_destination = true, .destination = own->warehouse},
    };
    struct request request = {
        .command = commands[sim_random_below(random, sizeof commands / sizeof commands[0])]};
    const struct shelf *shelf = random_percent(random, 70) ? own : theirs;
    request.lines[0] = (struct ledger_line){shelf->sku, shelf->warehouse, 1};
    request.command.order_id = request.command.replaces.len != 0 ? BYTES_LITERAL("stolen") : id;
    return request;
}

/* A pool may have warehouses outside the scope, and orders of any scope depend on it. */
static void try_pool(struct shop *shop, const struct shelf *own)
{
    struct random *random = &((struct staff *)shop->hooks.context)->random;
    struct request request = {
        .command = {.kind = LEDGER_RESERVE,
                    .order_id = BYTES_LITERAL("pooled"),
                    .mode = LEDGER_RESERVE_SET_LINES,
                    .split_lines = true,
                    .pool = pool_name((uint32_t)sim_random_below(random, POOLS)),
                    .line_count = 1},
        .lines = {{own->sku, 0, random_between(random, 1, 4)}}};
    try_command(shop, request);
    request = (struct request){
        .command = {.kind = random_percent(random, 50) ? LEDGER_PUT_POOL : LEDGER_REMOVE_POOL,
                    .pool = request.command.pool},
        .members = {1, {own->warehouse}}};
    expect_denial(shop, request);
}

/* A lot belongs to all warehouses, so a role for one of them does not cover it. */
static void try_lot(struct shop *shop, const struct shelf *theirs)
{
    static const enum ledger_command_kind kinds[] = {LEDGER_PUT_LOT, LEDGER_BLOCK_LOT,
                                                     LEDGER_UNBLOCK_LOT};
    struct random *random = &((struct staff *)shop->hooks.context)->random;
    expect_denial(
        shop,
        (struct request){
            .command = {.kind = kinds[sim_random_below(random, sizeof kinds / sizeof kinds[0])],
                        .sku = theirs->sku,
                        .lot = lot_name(FIRST_LOT)}});
}

static void try_transfer(struct shop *shop, const struct ledger_command *shipment)
{
    struct request request = {
        .command = {.kind = LEDGER_CANCEL_TRANSFER, .transfer_id = shipment->transfer_id}};
    try_command(shop, request);
    /* Otherwise the intruder works at the destination, and may receive the units. */
    if (shipment->from_outside || shop->plan.works_by_prefix) {
        request.command.kind = LEDGER_RECEIVE_TRANSFER;
        try_command(shop, request);
    }
}

/* The intruder submits no SKU of their own. By design, anyone may add such a line to a count. */
static void try_count(struct shop *shop, struct bytes id, const struct shelf *theirs,
                      const struct shelf *own)
{
    struct request request = {.command = {.kind = LEDGER_POST_COUNT, .count_id = id}};
    try_command(shop, request);
    request.command.kind = LEDGER_CANCEL_COUNT;
    try_command(shop, request);
    request.command.kind = LEDGER_SUBMIT_COUNT;
    request.command.line_count = 1;
    request.lines[0] = (struct ledger_line){theirs->sku, 0, 1};
    try_command(shop, request);
    request.lines[0].sku = own->sku;
    try_command(shop, request);
}

static void intrude(struct shop *shop, const struct request *request, const struct reply *reply,
                    const struct shelf *own)
{
    const struct ledger_command *command = &request->command;
    if (reply->verdict == LEDGER_AWAITS_APPROVAL && command->transfer_id.len == 0) {
        struct request decision = approval_request(request, reply->adjustment);
        try_command(shop, decision);
        decision.command.kind = LEDGER_REJECT_ADJUSTMENT;
        try_command(shop, decision);
    }
    if (reply->verdict != LEDGER_OK || command->resent || command->has_destination) {
        return;
    }
    if (command->order_id.len != 0) {
        try_command(shop, draw_order_command(shop, command->order_id, request->site, own));
    } else if (command->kind == LEDGER_SHIP_TRANSFER) {
        try_transfer(shop, command);
    } else if (command->count_id.len != 0) {
        try_count(shop, command->count_id, request->site, own);
    } else if (command->transfer_id.len == 0) {
        try_command(shop, *request);
    }
    if (request->lots.shelf != NULL) {
        try_lot(shop, request->site);
    }
    if (command->channel.len != 0) {
        try_pool(shop, own);
    }
    if (command->import_id.len != 0) {
        try_command(shop, (struct request){.command = {.kind = LEDGER_UNDO_IMPORT,
                                                       .import_id = command->import_id}});
    }
}

/* ---- the rival ---- */

/* The rival tries the order itself, a new order in its channel or in none, and its quota. */
static void compete(struct shop *shop, const struct request *honest)
{
    struct staff *staff = shop->hooks.context;
    struct bytes id = honest->command.order_id;
    uint32_t channel = channel_of_order(shop, id, CHANNELS);
    uint32_t rival = (uint32_t)random_between(&staff->random, 1, CHANNELS - 1);
    if (channel == CHANNELS || channel == rival) {
        return;
    }
    struct request on_order = draw_order_command(shop, id, honest->site, honest->site);
    if (on_order.command.kind == LEDGER_RESERVE || on_order.command.kind == LEDGER_DEDUCT_NOW) {
        on_order.command.channel = channel_name(rival);
    }
    struct request sale = {.command = {.kind = LEDGER_DEDUCT_NOW,
                                       .order_id = BYTES_LITERAL("rival"),
                                       .channel = channel_name(channel)}};
    add_line(&sale, honest->site, 1);
    struct request quota = level_request(LEDGER_PUT_QUOTA, honest->site, 0);
    quota.command.channel = channel_name(channel != NO_CHANNEL ? channel : rival);

    staff->intruder = staff->rivals[rival];
    expect_denial(shop, on_order);
    expect_denial(shop, sale);
    expect_denial(shop, quota);
    staff->intruder = NULL;
}

/* ---- honest requests ---- */

/* A duplicate, or the undo of an import that did nothing, is no task. */
static bool was_needed(struct shop *shop, const struct request *request, const struct reply *reply)
{
    bool has_effect = request->command.kind != LEDGER_UNDO_IMPORT;
    for (struct shelf *shelf = shop->shelves; shelf < shelves_end(shop); shelf++) {
        size_t at = shelf_index(shop, shelf);
        has_effect |= reply->placed[at] != 0 || reply->is_stale[at];
    }
    return has_effect && !request->command.resent;
}

static void after_command(struct shop *shop, const struct request *request,
                          const struct reply *reply)
{
    struct staff *staff = shop->hooks.context;
    if (staff->intruder != NULL || request->site == NULL) {
        return;
    }
    if (staff->denial.text[0] != '\0' && was_needed(shop, request, reply)) {
        story_fail(shop->story, "a task within the scope was denied: %s", staff->denial.text);
    }
    const struct shelf *own = &shop->shelves[sim_random_below(&staff->random, shop->shelf_count)];
    if (scope_of(shop, own) != scope_of(shop, request->site)) {
        staff->intruder = staff->intruders[scope_of(shop, own)];
        intrude(shop, request, reply, own);
        staff->intruder = NULL;
    } else if (request->command.order_id.len != 0 && shop_has_trait(shop, ALLOCATION)) {
        compete(shop, request);
    }
}

static void hire(struct staff *staff, const struct plan *plan)
{
    const struct bytes all_skus = bytes_of(NULL, 0);
    for (size_t i = 0; i < SCOPES; i++) {
        staff->clerks[i] = new_caller(plan, i, true, NO_CHANNEL);
        staff->intruders[i] = new_caller(plan, i, true, NO_CHANNEL);
        /* To take back the sale of another warehouse, they must be able to read its order. */
        caller_grant(staff->clerks[i], NEED_READ, all_skus, 0);
        for (uint32_t channel = 0; channel < CHANNELS; channel++) {
            staff->tills[i][channel] = new_caller(plan, i, false, channel);
            caller_grant(staff->tills[i][channel], NEED_READ, all_skus, 0);
        }
    }
    for (uint32_t channel = 1; channel < CHANNELS; channel++) {
        staff->rivals[channel] = caller_new(BYTES_LITERAL("rival"));
        caller_grant_in_channel(staff->rivals[channel], NEED_RECORD, all_skus, 0,
                                channel_name(channel));
        caller_grant_in_channel(staff->rivals[channel], NEED_STOCK, all_skus, 0,
                                channel_name(channel));
    }
}

static void dismiss(struct staff *staff)
{
    for (size_t i = 0; i < SCOPES; i++) {
        caller_release(staff->clerks[i]);
        caller_release(staff->intruders[i]);
        for (uint32_t channel = 0; channel < CHANNELS; channel++) {
            caller_release(staff->tills[i][channel]);
        }
    }
    for (uint32_t channel = 1; channel < CHANNELS; channel++) {
        caller_release(staff->rivals[channel]);
    }
}

void check_scope(struct story *story)
{
    struct staff staff = {.random = story_random(story, PURPOSE_SCOPE)};
    struct plan plan = plan_draw(story, REACTIONS | FEEDS | MANUAL_OBSERVATIONS | UNDONE_IMPORTS);
    plan.works_by_prefix = plan.sku_count > 1 && random_percent(&staff.random, 70);
    hire(&staff, &plan);
    struct shop *shop = shop_open(story, plan);
    /* A till cannot create a warehouse. */
    send_or_fail(shop, (struct request){.command = {.kind = LEDGER_PUT_WAREHOUSE, .warehouse = 2}});
    shop->hooks =
        (struct shop_hooks){.before = before_command, .after = after_command, .context = &staff};
    episodes_start(shop);
    shop_run(shop);
    shop_close(shop);
    dismiss(&staff);
}
