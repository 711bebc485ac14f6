/*
 * grocery.c - see grocery.h. There are few lots, and only PutLot gives them dates. No command
 * therefore overtakes the sweep, which the model could not follow (tests/model/lots.h).
 */
#include "grocery.h"

#include <stdlib.h>
#include <time.h>

#include "ledger/lot.h"

enum { LONGEST_LIFE_MS = 8000, LONGEST_PERIOD_MS = 2000 };

static struct bytes draw_lot(struct random *random)
{
    static const char *const lots[] = {"L1", "L10", "l1", "L-1"};
    return bytes_of_string(lots[sim_random_below(random, 4)]);
}

static void put_lot(struct request *request, size_t place, int64_t expires_ms)
{
    struct ledger_command *command = &request->commands[place];
    char *text = (char *)request->lists[place];
    struct tm day;
    gmtime_r(&(time_t){expires_ms / 1000}, &day);
    command->kind = LEDGER_PUT_LOT;
    command->has_expires = true;
    command->expires = bytes_of(text, strftime(text, sizeof request->lists[place], "%F", &day));
    command->expires_at_ms = expires_ms;
}

static void set_policies(struct ledger_command *command, struct random *random)
{
    *command = (struct ledger_command){.kind = LEDGER_SET_POLICY,
                                       .sku = command->sku,
                                       .warehouse = command->warehouse,
                                       .has_min_shelf_life = true,
                                       .has_shipping_window = true,
                                       .has_lots_required = true};
    command->min_shelf_life_ms = (int64_t)sim_random_below(random, LONGEST_PERIOD_MS);
    command->shipping_window_ms = (int64_t)sim_random_below(random, LONGEST_PERIOD_MS);
    command->lots_required = sim_random_chance(random, 100);
}

void grocery_rewrite(struct request *request, size_t place, struct random *random,
                     const struct request_origin *origin)
{
    struct ledger_command *command = &request->commands[place];
    if (command->sku.len == 0 || sim_random_chance(random, 700)) {
        return;
    }
    uint64_t what = sim_random_below(random, 100);
    if (what < 15) {
        set_policies(command, random);
        return;
    }
    *command = (struct ledger_command){.kind = what < 28 ? LEDGER_BLOCK_LOT : LEDGER_UNBLOCK_LOT,
                                       .sku = command->sku,
                                       .lot = draw_lot(random)};
    if (what >= 55) {
        put_lot(request, place,
                origin->wall_ms + (int64_t)sim_random_below(random, LONGEST_LIFE_MS));
    }
}

static bool takes_lots(const struct ledger_command *command)
{
    return (ledger_command_row(command->kind)->fields & LEDGER_FIELD_SET(lots)) != 0 &&
           !ledger_command_has_sources(command) && !command->from_outside &&
           !command->net_of_confirmed && !command->net_of_backordered &&
           !command->net_of_unsellable;
}

void grocery_add_lots(struct request *request, size_t place, struct random *random)
{
    struct ledger_command *command = &request->commands[place];
    struct buffer list = {.data = request->lists[place], .capacity = sizeof request->lists[place]};
    struct lot_units item = {.quantity = llabs(command->quantity)};
    if (!takes_lots(command) || sim_random_chance(random, command->sku.len != 0 ? 250 : 600)) {
        return;
    }
    if (command->order_id.len != 0 &&
        command->line_count != 0) { /* few larger orders would succeed */
        command->allow_backorder = false;
        command->line_count = 1;
        request->lines[place][0].quantity = 1;
    }
    if (command->kind == LEDGER_RESERVE && sim_random_chance(random, 400)) {
        command->expires_after = BYTES_LITERAL("2001-01-01");
        return;
    }
    if (command->line_count != 0) {
        item.sku = command->lines[0].sku;
        item.warehouse = command->lines[0].warehouse;
        item.quantity = command->lines[0].quantity;
    }
    uint64_t count = item.quantity >= 2 ? sim_random_between(random, 1, 2) : 1;
    item.quantity /= (int64_t)count;
    for (uint64_t i = 0; i < count; i++) {
        item.lot = draw_lot(random);
        lot_units_write(&list, &item);
    }
    command->lots = buffer_bytes(&list);
}

enum stat grocery_stat(const struct ledger_command *command)
{
    if (command->kind == LEDGER_PUT_LOT || command->kind == LEDGER_BLOCK_LOT) {
        return command->kind == LEDGER_PUT_LOT ? STAT_DATED_LOTS : STAT_RECALLS;
    }
    if (command->lots.len == 0) {
        return STAT_COUNT;
    }
    if (command->kind == LEDGER_SET_STOCK || command->kind == LEDGER_SUBMIT_COUNT) {
        return STAT_LOT_OBSERVATIONS;
    }
    return command->kind == LEDGER_RESERVE ? STAT_PINS : STAT_LOT_MOVEMENTS;
}
