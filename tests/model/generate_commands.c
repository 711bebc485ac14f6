/*
 * generate_commands.c - commands that nobody has sent yet: see generator.h.
 */
#include "generator.h"

#include <inttypes.h>
#include <stdio.h>

#include "base/limits.h"

static const int64_t hour_ms = 3600000;
static const int64_t day_ms = 86400000;

struct bytes generator_text(struct generator *g, const char *prefix, uint32_t number)
{
    char *room = g->texts[g->texts_used++ % TEXTS];
    int length = snprintf(room, TEXT_ROOM, "%s%" PRIu32, prefix, number);
    return bytes_of(room, (size_t)length);
}

/* Names that begin with one another or differ by case: byte for byte is not everybody's order. */
struct bytes generator_sku(uint32_t number)
{
    static const char *const skus[] = {"A", "AA", "B", "b", "A-1", "\xc3\x84", "a", "ZZZ"};
    return bytes_of_string(skus[number]);
}

static struct bytes some_sku(struct generator *g)
{
    return generator_sku(below(g, g->shape.skus));
}

struct bytes generator_order(struct generator *g)
{
    uint32_t number = below(g, g->shape.orders);
    return generator_text(g, "o", number);
}

/* Warehouse 0 and 1 are the same one. */
uint32_t generator_warehouse(struct generator *g)
{
    return below(g, g->shape.warehouses + 1);
}

/* So many, of a world's units. */
int64_t generator_units(const struct generator *g, uint32_t count)
{
    return count < LIMIT_QUANTITY / g->unit ? count * g->unit : LIMIT_QUANTITY;
}

void generator_note_moment(struct generator *g, int64_t moment_ms, bool hold)
{
    g->moments[g->moment_count++ % MOMENTS] =
        (struct moment){hold ? moment_ms - g->credits_ms : moment_ms, hold};
}

/* A Reserve that was sent not long ago; NULL if none is found. */
static const struct ledger_command *some_reserve(struct generator *g)
{
    uint32_t known = g->recent_count < RECENT ? g->recent_count : RECENT;
    uint32_t from = below(g, RECENT);
    for (uint32_t i = 0; i < known; i++) {
        const struct ledger_command *command = g->recent[(from + i) % known];
        if (command->kind == LEDGER_RESERVE && command->line_count <= LINES) {
            return command;
        }
    }
    return NULL;
}

/* Some lines of what was reserved, and as much of each or less. */
static void give_lines_of(struct generator *g, struct ledger_command *command,
                          const struct ledger_command *reserve)
{
    command->line_count = 0;
    for (uint32_t i = 0; i < reserve->line_count; i++) {
        int64_t most = reserve->lines[i].quantity;
        if (most < 1 || most > LIMIT_QUANTITY || chance(g, 400)) {
            continue;
        }
        struct ledger_line *line = &g->lines[command->line_count++];
        *line = reserve->lines[i];
        line->quantity = 1 + (int64_t)sim_random_below(&g->random, (uint64_t)most);
    }
    command->lines = g->lines;
}

static void give_lines(struct generator *g, struct ledger_command *command)
{
    command->line_count = 1 + below(g, g->shape.lines);
    for (uint32_t i = 0; i < command->line_count; i++) {
        g->lines[i].sku = some_sku(g);
        g->lines[i].warehouse = generator_warehouse(g);
        g->lines[i].quantity = generator_units(g, 1 + below(g, g->shape.quantity));
    }
    command->lines = g->lines;
}

/* When it was made: at the very edges of what is still taken as new, beyond them, or hardly ago. */
int64_t generator_requested_at(struct generator *g)
{
    int64_t old_ms = g->settings.request_retention - LEDGER_REQUEST_MARGIN_MS;
    int64_t edge = (int64_t)below(g, 3) - 1;
    switch (below(g, 6)) {
    case 0:
        return g->time_ms - old_ms + edge;
    case 1:
        return g->time_ms + LEDGER_REQUEST_MARGIN_MS + edge;
    case 2:
        return g->time_ms - (int64_t)below(g, 40) * hour_ms;
    case 3:
        return g->time_ms + (int64_t)below(g, 3) * hour_ms;
    default:
        return g->time_ms - (int64_t)below(g, 5000);
    }
}

static int64_t some_ttl(struct generator *g)
{
    if (chance(g, 30)) {
        return g->settings.longest_ttl - 1 + (int64_t)below(g, 3);
    }
    return 1 + (int64_t)sim_random_below(&g->random, (uint64_t)g->shape.ttl_ms);
}

void generator_dress(struct generator *g, struct ledger_command *command)
{
    uint32_t dress = below(g, 8);
    uint32_t number = below(g, 4);
    if (dress & 1) {
        command->actor = generator_text(g, "actor", number);
        command->authenticated =
            g->authenticates && number != 0 && command->kind < LEDGER_REGISTER_NODE;
    }
    if (dress & 2) {
        command->remark = generator_text(g, "remark", number);
    }
    if (dress & 4) {
        command->trace_id = generator_text(g, "trace", number);
    }
}

/* ---- commands ---- */

static void stock_command(struct generator *g, struct ledger_command *command)
{
    uint32_t most = g->shape.quantity * 12;
    command->kind = chance(g, 300) ? LEDGER_SET_STOCK : LEDGER_ADJUST_STOCK;
    command->sku = some_sku(g);
    command->warehouse = generator_warehouse(g);
    command->quantity = generator_units(g, below(g, most));
    if (chance(g, 4)) {
        command->quantity = LIMIT_QUANTITY - below(g, 3);
    }
    if (command->kind == LEDGER_ADJUST_STOCK) {
        if (chance(g, 400) || command->quantity == 0) {
            command->quantity = -1 - command->quantity / 2;
        }
        command->reason = generator_text(g, "reason", below(g, 3));
    } else if (chance(g, 200)) {
        command->reason = generator_text(g, "reason", below(g, 3));
    }
    command->force = command->kind == LEDGER_SET_STOCK && chance(g, 150);
    command->has_expected_version = chance(g, 250);
    if (command->has_expected_version) {
        command->expected_version = below(g, 10);
    }
}

static bool takes_lines(enum ledger_command_kind kind)
{
    return kind != LEDGER_CANCEL && kind != LEDGER_EXTEND && kind != LEDGER_CONFIRM;
}

/* Where the lines may come from, and whose place the order takes. */
static void give_places(struct generator *g, struct ledger_command *command)
{
    if (chance(g, 150)) {
        const struct ledger_command *reserve = some_reserve(g);
        command->replaces =
            reserve != NULL && chance(g, 800) ? reserve->order_id : generator_order(g);
    }
    if (chance(g, 200)) {
        command->sources.count = 1 + below(g, 3);
        for (uint32_t i = 0; i < command->sources.count; i++) {
            command->sources.warehouses[i] = generator_warehouse(g);
        }
        command->split = chance(g, 500);
        command->split_lines = g->authenticates && chance(g, 500);
    }
}

/* Mostly it takes holds: else little else would happen. */
static void warehouse_command(struct generator *g, struct ledger_command *command)
{
    command->kind = LEDGER_PUT_WAREHOUSE;
    command->warehouse = generator_warehouse(g);
    command->has_enabled = chance(g, 800);
    command->enabled = command->has_enabled && chance(g, 650);
    command->has_name = chance(g, 300);
    command->has_address = chance(g, 100);
    command->has_contact = chance(g, 100);
    command->has_kind = chance(g, 100);
    if (command->has_name && chance(g, 800)) {
        command->name = generator_text(g, "name", below(g, 3));
    }
    if (command->has_address) {
        command->address = generator_text(g, "address", below(g, 2));
    }
    if (command->has_contact) {
        command->contact = generator_text(g, "contact", below(g, 2));
    }
    if (command->has_kind) {
        command->warehouse_kind = generator_text(g, "kind", below(g, 2));
    }
}

/* Where the units of a return or a receipt go, and in what condition. */
static void give_condition(struct generator *g, struct ledger_command *command)
{
    if (!chance(g, g->authenticates ? 400 : 50)) { /* else the version is probably too low */
        return;
    }
    command->has_destination = chance(g, 400);
    command->destination = command->has_destination ? below(g, g->shape.warehouses + 2) : 0;
    command->discard = chance(g, 200);
    if (!command->discard || chance(g, 50)) {
        command->condition = (enum ledger_condition)below(g, 4);
    }
}

static void mark_command(struct generator *g, struct ledger_command *command)
{
    command->kind = LEDGER_MARK_STOCK;
    command->sku = some_sku(g);
    command->warehouse = generator_warehouse(g);
    command->quantity = generator_units(g, 1 + below(g, g->shape.quantity * 2));
    command->force = chance(g, 200);
    command->from_condition = (enum ledger_condition)below(g, 4);
    command->discard = chance(g, 200);
    if (!command->discard) {
        command->condition = (enum ledger_condition)(1 + below(g, 3));
    }
}

/* What was shipped not long ago; NULL if nothing is found. */
static const struct ledger_command *some_shipment(struct generator *g)
{
    uint32_t known = g->recent_count < RECENT ? g->recent_count : RECENT;
    uint32_t from = below(g, RECENT);
    for (uint32_t i = 0; i < known; i++) {
        const struct ledger_command *command = g->recent[(from + i) % known];
        if (command->kind == LEDGER_SHIP_TRANSFER && command->line_count <= LINES) {
            return command;
        }
    }
    return NULL;
}

static void transfer_command(struct generator *g, struct ledger_command *command);

static void shipment_command(struct generator *g, struct ledger_command *command)
{
    const struct ledger_command *shipped = chance(g, 700) ? some_shipment(g) : NULL;
    if (shipped != NULL) {
        command->kind = chance(g, 750) ? LEDGER_RECEIVE_TRANSFER : LEDGER_CANCEL_TRANSFER;
        command->transfer_id = shipped->transfer_id;
        if (command->kind == LEDGER_RECEIVE_TRANSFER && chance(g, 600)) {
            give_lines_of(g, command, shipped);
        }
        if (command->kind == LEDGER_RECEIVE_TRANSFER) {
            give_condition(g, command);
        } else {
            command->lost = chance(g, g->authenticates ? 400 : 50);
        }
        return;
    }
    uint32_t number = below(g, 20);
    transfer_command(g, command);
    command->kind = LEDGER_SHIP_TRANSFER;
    command->transfer_id = generator_text(g, "t", number);
    command->from_outside = chance(g, 300);
    for (uint32_t i = 0; command->from_outside && i < command->line_count; i++) {
        g->lines[i].warehouse = below(g, 2);
        if (chance(g, 10)) {
            g->lines[i].quantity = LIMIT_QUANTITY / 2;
        }
    }
    if (chance(g, 300)) {
        command->expected_at_ms = g->time_ms + below(g, 10) * day_ms;
    }
}

/* Mostly out of one warehouse: then the lines can all go. */
static void transfer_command(struct generator *g, struct ledger_command *command)
{
    command->kind = LEDGER_TRANSFER;
    command->to_warehouse = generator_warehouse(g);
    give_lines(g, command);
    if (chance(g, 850)) {
        uint32_t from = 1 + below(g, g->shape.warehouses + 1);
        from += from == ledger_warehouse(command->to_warehouse);
        for (uint32_t i = 0; i < command->line_count; i++) {
            g->lines[i].warehouse = from;
        }
    }
}

/* A count that was spoken of not long ago; NULL if none is found. */
static const struct ledger_command *some_count(struct generator *g)
{
    uint32_t known = g->recent_count < RECENT ? g->recent_count : RECENT;
    uint32_t from = below(g, RECENT);
    for (uint32_t i = 0; i < known; i++) {
        const struct ledger_command *command = g->recent[(from + i) % known];
        if (ledger_is_on_count(command->kind) && command->count_id.len != 0) {
            return command;
        }
    }
    return NULL;
}

/* Lines name SKUs alone, and what was submitted has quantities. Orders have the same ids. */
static void count_command(struct generator *g, struct ledger_command *command)
{
    const struct ledger_command *known = chance(g, 850) ? some_count(g) : NULL;
    uint32_t number = below(g, 20);
    command->kind = known == NULL    ? LEDGER_OPEN_COUNT
                    : chance(g, 600) ? LEDGER_SUBMIT_COUNT
                    : chance(g, 600) ? LEDGER_POST_COUNT
                                     : LEDGER_CANCEL_COUNT;
    command->count_id = known != NULL ? known->count_id : generator_text(g, "o", number);
    bool is_submitted = command->kind == LEDGER_SUBMIT_COUNT;
    if (command->kind == LEDGER_OPEN_COUNT) {
        command->warehouse = generator_warehouse(g);
        command->strict = chance(g, 300);
    }
    if (command->kind != LEDGER_CANCEL_COUNT && (is_submitted || chance(g, 400))) {
        give_lines(g, command);
    }
    for (uint32_t i = 0; i < command->line_count; i++) {
        g->lines[i].warehouse = 0;
        g->lines[i].quantity =
            is_submitted ? generator_units(g, below(g, g->shape.quantity * 12)) : 0;
    }
    if (is_submitted) {
        command->add = chance(g, 200);
        command->counted_at_ms =
            chance(g, 400) ? g->time_ms - (int64_t)below(g, (uint64_t)g->shape.step_ms * 4) : 0;
    }
}

/* Of a stock, beside its quantity. */
static void care_command(struct generator *g, struct ledger_command *command)
{
    if (chance(g, g->authenticates ? 150 : 10)) {
        mark_command(g, command);
        return;
    }
    if (chance(g, 300)) {
        count_command(g, command);
        return;
    }
    if (chance(g, 300)) {
        warehouse_command(g, command);
        return;
    }
    if (chance(g, 700)) {
        (chance(g, 300) ? transfer_command : shipment_command)(g, command);
        return;
    }
    command->kind = LEDGER_SET_POLICY;
    command->sku = some_sku(g);
    command->warehouse = generator_warehouse(g);
    if (chance(g, 200)) {
        command->kind = LEDGER_RETIRE_SKU;
        return;
    }
    command->has_low_stock_threshold = chance(g, 500);
    if (command->has_low_stock_threshold) {
        command->low_stock_threshold = generator_units(g, below(g, g->shape.quantity * 4));
    }
    command->has_backorder_limit = chance(g, 600);
    if (command->has_backorder_limit) {
        command->backorder_limit =
            chance(g, 20) ? LIMIT_QUANTITY : generator_units(g, below(g, g->shape.quantity * 16));
    }
    command->has_safety_stock = chance(g, 600);
    if (command->has_safety_stock) {
        command->safety_stock =
            chance(g, 20) ? LIMIT_QUANTITY : generator_units(g, below(g, g->shape.quantity * 4));
    }
}

/* About what the worlds need: so that what is asked for is now within a setting, now beyond. */
static void settings_command(struct generator *g, struct ledger_command *command)
{
    struct ledger_settings *s = &command->settings;
    command->kind = LEDGER_CHANGE_SETTINGS;
    s->default_ttl = 1000 + (int64_t)sim_random_below(&g->random, 4 * (uint64_t)g->shape.ttl_ms);
    s->longest_ttl = 1000 + (int64_t)sim_random_below(&g->random, 4 * (uint64_t)g->shape.ttl_ms);
    s->longest_hold = s->longest_ttl + below(g, 3) * day_ms;
    s->largest_adjustment = generator_units(g, below(g, g->shape.quantity * 12));
    s->larger_adjustments_wait = s->largest_adjustment % 2; /* they have to be few */
    s->most_lines = 1 + below(g, g->shape.lines);
    s->request_retention = 2 * hour_ms + below(g, 100) * hour_ms;
    s->order_retention = day_ms + below(g, 200) * day_ms;
    s->history_retention = chance(g, 200) ? 0 : hour_ms + below(g, 300) * hour_ms;
    s->history_awaits_export = chance(g, 300);
    s->history_exported = below(g, 2000);
    s->reserve_failed_events = chance(g, 700);
    s->read_only = chance(g, 500); /* which is nothing to the ledger itself */
    command->has_default_ttl = chance(g, 200);
    command->has_longest_ttl = chance(g, 150);
    command->has_longest_hold = chance(g, 150);
    command->has_largest_adjustment = chance(g, 100);
    command->has_larger_adjustments_wait = command->has_largest_adjustment;
    command->has_most_lines = chance(g, 50);
    command->has_request_retention = chance(g, 500);
    command->has_order_retention = chance(g, 150);
    command->has_history_retention = chance(g, 500);
    command->has_history_awaits_export = chance(g, 200);
    command->has_history_exported = chance(g, 300);
    command->has_reserve_failed_events = chance(g, 500);
    command->has_read_only = chance(g, 200);
    if (command->has_request_retention) { /* so that requests come at its edges */
        g->settings.request_retention = s->request_retention;
    }
    if (command->has_longest_ttl) {
        g->settings.longest_ttl = s->longest_ttl;
    }
    if (command->has_history_retention) {
        generator_note_moment(g, g->ledger_ms + s->history_retention, false);
    }
}

static void order_command(struct generator *g, struct ledger_command *command)
{
    command->kind = LEDGER_RESERVE;
    if (below(g, 100) >= g->shape.reserve_percent) {
        command->kind = chance(g, g->authenticates ? 150 : 10) ? LEDGER_CONFIRM
                        : chance(g, 500)                       ? LEDGER_DEDUCT
                        : chance(g, 400)                       ? LEDGER_RELEASE
                        : chance(g, 400)                       ? LEDGER_RETURN_ORDER
                        : chance(g, 400)                       ? LEDGER_DEDUCT_NOW
                        : chance(g, 500)                       ? LEDGER_CANCEL
                                                               : LEDGER_EXTEND;
    }
    command->order_id = generator_order(g);
    const struct ledger_command *reserve = chance(g, 700) ? some_reserve(g) : NULL;
    bool lines = chance(g, 500);
    if (command->kind == LEDGER_RESERVE || command->kind == LEDGER_DEDUCT_NOW) {
        give_lines(g, command);
        give_places(g, command);
    } else if (reserve != NULL) { /* an order that may be open */
        command->order_id = reserve->order_id;
        if (lines && takes_lines(command->kind)) {
            give_lines_of(g, command, reserve);
        }
    } else if (lines && takes_lines(command->kind)) {
        give_lines(g, command);
    }
    if (chance(g, 300)) {
        command->reason = generator_text(g, "reason", below(g, 3));
    }
    if (command->kind == LEDGER_RESERVE) {
        command->mode = chance(g, 350)   ? LEDGER_RESERVE_ADD_LINES
                        : chance(g, 300) ? LEDGER_RESERVE_SET_LINES
                                         : LEDGER_RESERVE_WHOLE;
        command->allow_backorder = chance(g, g->shape.backorder_chance);
        command->confirm = chance(g, g->authenticates ? 100 : 5);
    }
    if (command->kind == LEDGER_RESERVE || command->kind == LEDGER_EXTEND) {
        command->has_ttl = command->kind == LEDGER_EXTEND || chance(g, 800);
        if (command->has_ttl) {
            command->ttl_ms = some_ttl(g);
        }
    }
    if (command->kind == LEDGER_DEDUCT) {
        command->final = chance(g, 250);
        command->reacquire = chance(g, g->shape.reacquire_chance);
    }
    if (command->kind == LEDGER_CONFIRM) {
        command->reacquire = chance(g, g->shape.reacquire_chance);
    }
    if (command->kind == LEDGER_RETURN_ORDER && chance(g, 300)) {
        command->hold_again = generator_order(g);
        command->confirm = chance(g, 300);
    }
    if (command->kind == LEDGER_RETURN_ORDER && (command->hold_again.len == 0 || chance(g, 100))) {
        give_condition(g, command);
    }
}

void generator_fresh_command(struct generator *g, struct ledger_command *command)
{
    *command = (struct ledger_command){0};
    if (chance(g, 10)) {
        command->kind = LEDGER_REGISTER_NODE;
        command->node_id = 1 + below(g, 3);
        command->incarnation = 1 + below(g, 2);
        return;
    }
    if (chance(g, 3)) {
        command->kind = LEDGER_RAISE_VERSION;
        command->version = (uint16_t)(1 + below(g, SEQUENCE_VERSION_KNOWN));
        return;
    }
    if (chance(g, g->shape.settings_chance)) {
        settings_command(g, command);
    } else if (chance(g, g->shape.users_chance)) {
        generator_user_command(g, command);
    } else if (chance(g, g->shape.users_chance)) {
        generator_item_command(g, command);
    } else if (chance(g, g->shape.stock_chance)) {
        (chance(g, g->shape.care_chance) ? care_command : stock_command)(g, command);
    } else {
        order_command(g, command);
    }
    if (ledger_command_needs_request_id(command) || chance(g, 200)) {
        uint32_t number = below(g, g->shape.requests);
        command->request_id = generator_text(g, "r", number);
        command->resent = chance(g, 400);
        command->lasting_id = command->kind == LEDGER_RETURN_ORDER && number % 2 == 0 &&
                              (g->authenticates || number % 8 == 0);
    }
    if (chance(g, 150)) {
        command->requested_at_ms = generator_requested_at(g);
    }
    generator_dress(g, command);
    generator_report_late(g, command);
    generator_allocate(g, command, false);
}
