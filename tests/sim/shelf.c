/*
 * shelf.c - see shelf.h.
 */
#include "shelf.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* Mostly the last seconds; sometimes ahead of the ledger's clock, by little or by too much. */
static int64_t draw_time(struct random *random, const struct request_origin *origin)
{
    int64_t offset_ms =
        (int64_t)sim_random_below(random, sim_random_chance(random, 900) ? 3000 : 20000);
    return origin->wall_ms + (sim_random_chance(random, 100) ? offset_ms : -offset_ms);
}

static enum ledger_condition draw_condition(struct random *random)
{
    return (enum ledger_condition)sim_random_between(random, LEDGER_SELLABLE, LEDGER_INSPECTION);
}

/* All clients share the imports, of which a few are recent. */
static struct bytes draw_import(struct request *request, size_t place, struct random *random,
                                const struct request_origin *origin)
{
    snprintf(request->transfer_ids[place], sizeof request->transfer_ids[place], "i%" PRIu64,
             origin->total / 20 + sim_random_below(random, 3));
    return bytes_of_string(request->transfer_ids[place]);
}

static void observe(struct request *request, size_t place, struct random *random,
                    const struct request_origin *origin)
{
    struct ledger_command *command = &request->commands[place];
    if (sim_random_chance(random, 150)) {
        *command = (struct ledger_command){.kind = LEDGER_UNDO_IMPORT};
    } else if (sim_random_chance(random, 100)) {
        *command = (struct ledger_command){.kind = LEDGER_COMPLETE_IMPORT,
                                           .warehouse = command->warehouse};
        command->sku_prefix =
            sim_random_chance(random, 300) ? BYTES_LITERAL("A") : bytes_of(NULL, 0);
        command->as_of_ms = draw_time(random, origin);
    } else if (sim_random_chance(random, 800)) {
        command->has_expected_version = false;
        command->expected_version = 0;
        command->as_of_ms = draw_time(random, origin);
        command->net_of_confirmed = sim_random_chance(random, 250);
        command->net_of_unsellable = sim_random_chance(random, 250);
    }
    if (command->kind != LEDGER_SET_STOCK || sim_random_chance(random, 500)) {
        command->import_id = draw_import(request, place, random, origin);
    }
}

static void mark(struct ledger_command *command, struct random *random)
{
    *command = (struct ledger_command){
        .kind = LEDGER_MARK_STOCK, .sku = command->sku, .warehouse = command->warehouse};
    command->quantity = (int64_t)sim_random_between(random, 1, 8);
    command->from_condition = draw_condition(random);
    command->force = sim_random_chance(random, 200);
    command->discard = sim_random_chance(random, 250);
    if (!command->discard) {
        command->condition = (enum ledger_condition)(command->from_condition % 3 + 1);
    }
}

static void give_destination(struct ledger_command *command, struct random *random)
{
    command->discard = sim_random_chance(random, 200);
    if (!command->discard) {
        command->condition = draw_condition(random);
        command->has_destination = sim_random_chance(random, 300);
        command->destination = command->has_destination ? 2 : 0;
    }
}

/* Another recent order, or none if the draw is the command's own. */
static struct bytes draw_other_order(struct request *request, size_t place, struct random *random,
                                     const struct request_origin *origin)
{
    snprintf(request->replaced_ids[place], sizeof request->replaced_ids[place], "o%" PRIu64,
             origin->total / 3 + sim_random_below(random, 4));
    struct bytes other = bytes_of_string(request->replaced_ids[place]);
    return bytes_equal(other, request->commands[place].order_id) ? bytes_of(NULL, 0) : other;
}

/* A Reserve may be split, and may be confirmed or become a sale. */
static void order(struct request *request, size_t place, struct random *random,
                  const struct request_origin *origin)
{
    struct ledger_command *command = &request->commands[place];
    if (sim_random_chance(random, 250)) {
        command->sources = (struct ledger_sources){2, {2, 1}};
        command->split_lines = true;
        for (uint32_t i = 0; i < command->line_count; i++) {
            request->lines[place][i].warehouse = 0;
        }
        /* Often more than one source has. */
        request->lines[place][0].quantity = (int64_t)sim_random_between(random, 1, 60);
    }
    if (sim_random_chance(random, 400)) {
        return;
    }
    command->has_ttl = false;
    command->ttl_ms = 0;
    command->confirm = sim_random_chance(random, 650);
    if (!command->confirm) {
        command->kind = LEDGER_DEDUCT_NOW;
        command->mode = LEDGER_RESERVE_WHOLE;
    }
    if (sim_random_chance(random, command->confirm ? 200 : 600)) {
        command->replaces = draw_other_order(request, place, random, origin);
    }
}

static void put_item(struct ledger_command *command, struct random *random)
{
    static const char *const names[] = {"", "Green tea", "Red teapot, for tea"};
    static const char *const barcodes[] = {"", "4001", "4001-T"};
    *command =
        (struct ledger_command){.kind = LEDGER_PUT_ITEM, .sku = command->sku, .has_barcode = true};
    command->barcode = bytes_of_string(barcodes[sim_random_below(random, 3)]);
    command->has_name = sim_random_chance(random, 500);
    if (command->has_name) {
        command->name = bytes_of_string(names[sim_random_below(random, 3)]);
    }
}

/* Turns approvals on with a low limit, or off; or approves one of the first pending adjustments. */
static void supervise(struct ledger_command *command, struct random *random)
{
    if (sim_random_chance(random, 650)) {
        *command = (struct ledger_command){.kind = LEDGER_APPROVE_ADJUSTMENT};
        command->adjustment = sim_random_between(random, 1, 12);
        return;
    }
    *command = (struct ledger_command){.kind = LEDGER_CHANGE_SETTINGS,
                                       .has_largest_adjustment = true,
                                       .has_larger_adjustments_wait = true,
                                       .has_keep_missing_marks = true,
                                       .has_larger_deliveries_wait = true};
    if (sim_random_chance(random, 600)) {
        command->settings.larger_adjustments_wait = 1;
        command->settings.largest_adjustment = (int64_t)sim_random_between(random, 1, 6);
    }
    command->settings.keep_missing_marks = sim_random_chance(random, 500);
    command->settings.larger_deliveries_wait = sim_random_chance(random, 500);
}

static bool is_movement(enum ledger_command_kind kind)
{
    return kind == LEDGER_ADJUST_STOCK || kind == LEDGER_DEDUCT || kind == LEDGER_DEDUCT_NOW ||
           kind == LEDGER_RETURN_ORDER || kind == LEDGER_CANCEL || kind == LEDGER_TRANSFER ||
           kind == LEDGER_SHIP_TRANSFER || kind == LEDGER_RECEIVE_TRANSFER ||
           kind == LEDGER_CANCEL_TRANSFER || kind == LEDGER_MARK_STOCK || kind == LEDGER_RELEASE;
}

void shelf_rewrite(struct request *request, size_t place, struct random *random,
                   const struct request_origin *origin)
{
    struct ledger_command *command = &request->commands[place];
    enum ledger_command_kind kind = command->kind;
    if (sim_random_chance(random, 400)) {
        return;
    }
    if (kind == LEDGER_SET_STOCK) {
        observe(request, place, random, origin);
    } else if (kind == LEDGER_ADJUST_STOCK && sim_random_chance(random, 500)) {
        mark(command, random);
    } else if (kind == LEDGER_ADJUST_STOCK && sim_random_chance(random, 200)) {
        put_item(command, random);
    } else if (kind == LEDGER_ADJUST_STOCK && sim_random_chance(random, 600)) {
        supervise(command, random);
    } else if (kind == LEDGER_SET_POLICY) {
        command->import_id = draw_import(request, place, random, origin);
    } else if (kind == LEDGER_RESERVE) {
        order(request, place, random, origin);
    } else if (kind == LEDGER_RETURN_ORDER && sim_random_chance(random, 400)) {
        snprintf(request->replaced_ids[place], sizeof request->replaced_ids[place], "h%" PRIu64,
                 origin->total);
        command->hold_again = bytes_of_string(request->replaced_ids[place]);
        command->confirm = true;
        command->lines = NULL; /* the whole order, since random lines are rarely granted */
        command->line_count = 0;
        return; /* hold_again cannot have a time */
    } else if ((kind == LEDGER_DEDUCT || kind == LEDGER_RELEASE) &&
               sim_random_chance(random, 400)) {
        *command = (struct ledger_command){
            .kind = LEDGER_CONFIRM, .order_id = command->order_id, .reacquire = command->reacquire};
    } else if (kind == LEDGER_RETURN_ORDER || kind == LEDGER_RECEIVE_TRANSFER) {
        give_destination(command, random);
    } else if (kind == LEDGER_CANCEL_TRANSFER) {
        command->lost = true;
    }
    if (is_movement(command->kind) && sim_random_chance(random, 600)) {
        command->occurred_at_ms = draw_time(random, origin);
    }
}

/* ---- ledger version 5 ---- */

static void add_to_observation(struct ledger_command *command, struct random *random,
                               const struct request_origin *origin)
{
    command->net_of_backordered = sim_random_chance(random, 200);
    if (command->net_of_confirmed || command->net_of_backordered) {
        command->orders_until_ms = sim_random_chance(random, 500) ? draw_time(random, origin) : 0;
        command->quantity =
            sim_random_chance(random, 250) ? -1 - (command->quantity % 3) : command->quantity;
    }
    command->has_damaged = sim_random_chance(random, 150);
    command->damaged = command->has_damaged ? llabs(command->quantity) / 8 : 0;
    command->has_inspection = sim_random_chance(random, 100);
    command->inspection = command->has_inspection ? llabs(command->quantity) / 5 : 0;
}

static bool may_be_forced(const struct ledger_command *command)
{
    enum ledger_command_kind kind = command->kind;
    return kind == LEDGER_ADJUST_STOCK || kind == LEDGER_DEDUCT || kind == LEDGER_DEDUCT_NOW ||
           kind == LEDGER_TRANSFER || kind == LEDGER_SHIP_TRANSFER ||
           (kind == LEDGER_RESERVE && command->confirm) || command->hold_again.len != 0;
}

void shelf_add_options(struct ledger_command *command, struct random *random,
                       const struct request_origin *origin)
{
    if (command->kind == LEDGER_EXTEND) { /* it was drawn as a Release */
        command->occurred_at_ms = 0;
    }
    if (sim_random_chance(random, 400)) {
        return;
    }
    command->lacks_stock_role = command->order_id.len != 0 && sim_random_chance(random, 600);
    if (may_be_forced(command)) {
        command->force = sim_random_chance(random, 400);
    }
    if (command->kind == LEDGER_SET_STOCK) {
        add_to_observation(command, random, origin);
    } else if (command->kind == LEDGER_UNDO_IMPORT) {
        command->dry_run = sim_random_chance(random, 400);
    } else if ((command->kind == LEDGER_TRANSFER || command->kind == LEDGER_SHIP_TRANSFER) &&
               !command->from_outside && sim_random_chance(random, 400)) {
        command->from_condition = draw_condition(random);
        command->expected_at_ms = 0; /* unsellable units cannot be promised */
    }
}

/* ---- statistics ---- */

static enum stat version_5_stat(const struct ledger_command *command)
{
    if (command->kind == LEDGER_COMPLETE_IMPORT) {
        return STAT_COMPLETE_IMPORTS;
    }
    if (command->kind == LEDGER_APPROVE_ADJUSTMENT) {
        return STAT_APPROVALS;
    }
    if (command->dry_run) {
        return STAT_DRY_RUNS;
    }
    if (command->kind == LEDGER_SET_STOCK && command->quantity < 0) {
        return STAT_NEGATIVE_FIGURES;
    }
    if (command->orders_until_ms != 0) {
        return STAT_ORDERS_UNTIL;
    }
    if (command->has_damaged || command->has_inspection) {
        return STAT_STATED_MARKS;
    }
    if (command->from_condition > LEDGER_SELLABLE && command->kind != LEDGER_MARK_STOCK) {
        return STAT_MARKED_TRANSFERS;
    }
    if (command->kind == LEDGER_RELEASE && command->occurred_at_ms != 0) {
        return STAT_LATE_RELEASES;
    }
    if (command->lacks_stock_role &&
        (command->kind == LEDGER_RETURN_ORDER || command->kind == LEDGER_CANCEL)) {
        return STAT_TILL_RETURNS;
    }
    return command->force && may_be_forced(command) ? STAT_FORCED : STAT_COUNT;
}

enum stat shelf_stat(const struct ledger_command *command)
{
    if (version_5_stat(command) != STAT_COUNT) {
        return version_5_stat(command);
    }
    if (command->kind == LEDGER_MARK_STOCK) {
        return STAT_MARKS;
    }
    if (command->kind == LEDGER_UNDO_IMPORT) {
        return STAT_UNDOS;
    }
    if (command->kind == LEDGER_CONFIRM) {
        return STAT_CONFIRMATIONS;
    }
    if (command->has_barcode) {
        return STAT_ITEMS;
    }
    if (command->kind == LEDGER_SET_POLICY && command->import_id.len != 0) {
        return STAT_IMPORTED_POLICIES;
    }
    if (command->hold_again.len != 0 && command->confirm) {
        return STAT_HELD_RETURNS;
    }
    if (command->replaces.len != 0 && command->occurred_at_ms != 0) {
        return STAT_LATE_REPLACEMENTS;
    }
    if (command->split_lines) {
        return STAT_SPLIT_LINES;
    }
    if (command->net_of_confirmed || command->net_of_unsellable) {
        return STAT_NET_OBSERVATIONS;
    }
    if (command->lost) {
        return STAT_LOSSES;
    }
    if (command->discard || command->condition != LEDGER_CONDITION_UNSPECIFIED) {
        return STAT_DESTINATIONS;
    }
    if (command->as_of_ms != 0) {
        return STAT_OBSERVATIONS;
    }
    if (command->occurred_at_ms != 0) {
        return STAT_LATE_MOVEMENTS;
    }
    return command->lasting_id ? STAT_LASTING_RETURNS : STAT_COUNT;
}
