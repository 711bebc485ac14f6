/*
 * generate_lots.c - rewrites a finished world so that it has lots, and adds the commands on lots.
 * A model of its own tells it which lots exist. See generator.h.
 */
#include <time.h>

#include "base/limits.h"
#include "generator.h"
#include "model.h"

#define COUNT_OF(array) (sizeof(array) / sizeof((array)[0]))

enum { CURRENT_LOTS = 4, COMMANDS_PER_LOT = 70, NO_ENTRY_BOUND = 1 << 30 };

struct grocer {
    struct generator *g;
    struct sequence world;
    uint32_t position; /* in `world` */
    struct sequence *sequence;
    struct model *books; /* has applied all entries but the last */
    bool waits_for_sweep;
    bool is_large; /* one entry may not be enough for the sweep */
    unsigned naming_chance;
    unsigned flood_chance;
    uint32_t made;
    int64_t expiries_ms[CURRENT_LOTS];
    struct ledger_line last_line;
    struct buffer list;
    bool may_date;
};

/* ---- names and dates ---- */

/* Returns the time of a later entry, so that lots often expire in the millisecond of a command. */
static int64_t future_ms(struct grocer *grocer, uint32_t fraction)
{
    uint32_t at = grocer->position + below(grocer->g, 2 + (grocer->world.count / fraction));
    at = at < grocer->world.count ? at : grocer->world.count - 1;
    return grocer->world.entries[at].time_ms + below(grocer->g, 2);
}

static int64_t date_of(int64_t time_ms)
{
    struct tm day;
    gmtime_r(&(time_t){time_ms / 1000}, &day);
    return ((day.tm_year + 1900) * 10000) + ((day.tm_mon + 1) * 100) + day.tm_mday;
}

static struct bytes date_text(struct generator *g, int64_t date)
{
    static const char *const odd[] = {"1970-01-01", "9998-12-31", "2004-02-29", "2100-02-29",
                                      "1969-12-31", "9999-01-01", "2001-9-09",  "2001-13-01",
                                      "2001-09-00", "2001/09/09", "2OO1-09-09", "0000-00-00"};
    return bytes_of_string(chance(g, 40)
                               ? odd[below(g, COUNT_OF(odd))]
                               : lot_date_format(date, g->texts[g->texts_used++ % TEXTS]));
}

/* Returns one of the lots that suppliers deliver now, usually with the same date as before. */
static struct lot_units current_lot(struct grocer *grocer)
{
    struct generator *g = grocer->g;
    uint32_t number = (grocer->made / COMMANDS_PER_LOT) + below(g, CURRENT_LOTS);
    int64_t *expires_ms = &grocer->expiries_ms[number % CURRENT_LOTS];
    if (*expires_ms == 0) {
        *expires_ms = future_ms(grocer, 3);
    }
    static const char *const mistyped[] = {"l", "0L", " L", "L-", "0.l_"};
    const char *prefix = grocer->made % 19 == 0 ? mistyped[number % COUNT_OF(mistyped)] : "L";
    return (struct lot_units){.lot = generator_text(g, prefix, number),
                              .expires = number % 5 != 0 ? date_of(*expires_ms) : 0,
                              .expires_ms = number % 5 > 1 ? *expires_ms : 0};
}

/* Prefers a lot that the stock level has, and then returns its quantity too. */
static struct lot_units stocked_lot(struct grocer *grocer, struct ledger_line line)
{
    struct lot_balance balance;
    for (uint32_t i = below(grocer->g, 12); i > 0; i /= 2) {
        if (model_lot_in_stock(grocer->books, line.sku, line.warehouse, i - 1, &balance)) {
            return (struct lot_units){.lot = balance.lot, .quantity = balance.quantity};
        }
    }
    return (struct lot_units){.lot = current_lot(grocer).lot};
}

/* ---- lists ---- */

static void spoil(struct generator *g, struct lot_units *item)
{
    static const char long_id[] =
        "0123456789012345678901234567890123456789012345678901234567890123x";
    static const int64_t quantities[] = {-1, 0, LIMIT_QUANTITY, LIMIT_QUANTITY + 1, INT64_MIN};
    static const int64_t dates[] = {19700101, LOT_DATE_MAX, 20010229, 19691231, 99990101, 0};
    const struct bytes ids[] = {bytes_of(long_id, 0), bytes_of(long_id, LIMIT_LOT_BYTES),
                                bytes_of_string(long_id), bytes_of("a\0b", 3),
                                BYTES_LITERAL("\xff")};
    uint32_t what = below(g, 5);
    if (what == 0) {
        item->lot = ids[below(g, COUNT_OF(ids))];
    } else if (what == 1) {
        item->quantity = quantities[below(g, COUNT_OF(quantities))];
    } else if (what == 2) {
        item->expires = dates[below(g, COUNT_OF(dates))];
    } else if (what == 3) {
        item->sku = ids[below(g, COUNT_OF(ids))];
    } else {
        item->warehouse = one_of(g, 0, 2, UINT32_MAX);
    }
}

static void name(struct grocer *grocer, struct ledger_line line, struct lot_units item)
{
    item.sku = line.sku;
    item.warehouse = line.warehouse;
    if (chance(grocer->g, 15)) {
        spoil(grocer->g, &item);
    }
    if (!grocer->may_date) {
        item.expires = item.expires_ms = 0;
    }
    lot_units_write(&grocer->list, &item);
}

/* Names about as many lots as one of the limits allows, with one unit each. */
static int64_t flood(struct grocer *grocer, int64_t sign)
{
    static const uint32_t counts[] = {60,
                                      100,
                                      LIMIT_LEVEL_LOTS - CURRENT_LOTS,
                                      LIMIT_LEVEL_LOTS - CURRENT_LOTS,
                                      LIMIT_LEVEL_LOTS,
                                      LIMIT_LISTED_LOTS,
                                      LIMIT_COMMAND_LOTS};
    struct generator *g = grocer->g;
    uint32_t count = counts[below(g, COUNT_OF(counts))];
    uint32_t first = below(g, 3) * LIMIT_LEVEL_LOTS;
    count += below(g, 2);
    for (uint32_t i = 0; i < count; i++) {
        const struct lot_units item = {.lot = generator_text(g, "F", first + (i % 300)),
                                       .quantity = 1};
        lot_units_write(&grocer->list, &item);
    }
    return sign * count;
}

/* `label` is the line as the lots refer to it. */
static void name_line(struct grocer *grocer, const struct ledger_command *command,
                      struct ledger_line line, struct ledger_line label)
{
    struct generator *g = grocer->g;
    bool observes = command->kind == LEDGER_SET_STOCK || command->kind == LEDGER_SUBMIT_COUNT;
    bool receives = command->kind == LEDGER_RECEIVE_TRANSFER ||
                    (command->kind == LEDGER_ADJUST_STOCK && command->quantity > 0);
    int64_t left = line.quantity;
    for (uint32_t count = 1 + below(g, observes ? 4 : 2); count > 0 && left > 0; count--) {
        bool is_new = chance(g, receives ? 700 : observes ? 400 : 30);
        struct lot_units item = is_new ? current_lot(grocer) : stocked_lot(grocer, line);
        if (count == 1 && chance(g, 700)) {
            item.quantity = observes || chance(g, 300) ? left : 0;
        } else if (item.quantity == 0 || item.quantity > left || chance(g, 400)) {
            item.quantity = 1 + (int64_t)sim_random_below(&g->random, (uint64_t)left);
        }
        left -= item.quantity;
        name(grocer, label, item);
    }
}

/* Most rows of a real feed change nothing, but some leave a lot out. */
static void state_as_booked(struct grocer *grocer, struct ledger_command *command)
{
    struct lot_balance balance;
    command->quantity = chance(grocer->g, 200) ? generator_units(grocer->g, 1) : 0;
    for (uint32_t i = 0; i < 8; i++) {
        if (model_lot_in_stock(grocer->books, command->sku, command->warehouse, i, &balance) &&
            chance(grocer->g, 850)) {
            name(grocer, (struct ledger_line){0},
                 (struct lot_units){.lot = balance.lot, .quantity = balance.quantity});
            command->quantity += balance.quantity;
        }
    }
}

static void name_lines(struct grocer *grocer, const struct ledger_command *command)
{
    struct order_record order;
    for (uint32_t i = 0; i < command->line_count && i < LINES; i++) {
        const struct ledger_line line = command->lines[i];
        struct ledger_line label = {0};
        if (chance(grocer->g, command->line_count > 1 ? 970 : 300)) {
            label.sku = line.sku;
            label.warehouse = command->count_id.len == 0 ? ledger_warehouse(line.warehouse) : 0;
        }
        if (chance(grocer->g, i == 0 ? 1000 : 400)) {
            name_line(grocer, command, line, label);
        }
    }
    if (command->line_count != 0) {
        return;
    }
    if (model_order_at(grocer->books, command->order_id, UINT64_MAX, &order) &&
        order.line_count > 0) {
        const struct order_line *own = &order.lines[below(grocer->g, order.line_count)];
        const struct ledger_line line = {own->sku, own->warehouse, own->reserved};
        name_line(grocer, command, line, line);
    } else {
        name_line(grocer, command, (struct ledger_line){grocer->last_line.sku, 1, grocer->g->unit},
                  (struct ledger_line){0});
    }
}

/* ---- the world's commands ---- */

static bool takes(const struct ledger_command *command, ledger_field_set field)
{
    return (ledger_command_row(command->kind)->fields & field) != 0;
}

static bool excludes_lots(const struct ledger_command *command)
{
    return ledger_command_has_sources(command) || command->fill != LEDGER_FILL_ALL ||
           command->allow_backorder || command->from_outside || command->net_of_confirmed ||
           command->net_of_backordered || command->net_of_unsellable;
}

static void add_lots(struct grocer *grocer, struct ledger_command *command)
{
    struct generator *g = grocer->g;
    int64_t sign = command->quantity < 0 && command->quantity != INT64_MIN ? -1 : 1;
    bool is_supply = command->sku.len != 0 && sign > 0;
    if (!takes(command, LEDGER_FIELD_SET(lots)) ||
        !chance(g, excludes_lots(command) ? 10
                   : is_supply            ? 750
                                          : grocer->naming_chance)) {
        return;
    }
    buffer_clear(&grocer->list);
    command->by_lot = takes(command, LEDGER_FIELD_SET(by_lot)) && chance(g, 400);
    if (command->kind == LEDGER_RESERVE && chance(g, 300)) {
        command->expires_after = date_text(g, date_of(future_ms(grocer, 8) - 86400000));
    }
    if (command->sku.len != 0 && chance(g, grocer->flood_chance)) {
        command->quantity = flood(grocer, sign);
    } else if (command->kind == LEDGER_SET_STOCK && grocer->made > 30 && chance(g, 250)) {
        state_as_booked(grocer, command);
    } else if (command->sku.len != 0) {
        name_line(grocer, command,
                  (struct ledger_line){command->sku, command->warehouse, sign * command->quantity},
                  (struct ledger_line){0});
    } else if (command->expires_after.len == 0 || chance(g, 200)) {
        name_lines(grocer, command);
    }
    grocer->list.len -= grocer->list.len > 0 && chance(g, 3); /* a truncated list */
    command->lots = buffer_bytes(&grocer->list);
}

/* A date that a command gives to a provisional lot reaches its other stock levels only with the
 * sweep. */
static bool has_one_level_per_sku(const struct ledger_command *command)
{
    return command->kind != LEDGER_TRANSFER &&
           (command->line_count <= 1 || command->count_id.len != 0);
}

static struct ledger_command lot_command(struct grocer *grocer);

static void rewrite_members(struct grocer *grocer, struct ledger_command *batch)
{
    struct ledger_entry_reader reader = ledger_batch_open(&batch->commands);
    struct ledger_command_lines room = {0};
    struct ledger_command member;
    struct buffer members = {0};
    struct error damage;
    grocer->may_date = !grocer->waits_for_sweep;
    while (ledger_entry_next(&reader, &member, &room, &damage)) {
        add_lots(grocer, &member);
        if (!(grocer->is_large && grocer->waits_for_sweep) && chance(grocer->g, 150)) {
            member = lot_command(grocer);
        }
        ledger_command_encode(&members, &member);
    }
    batch->commands.encoded = command_pool_text(grocer->g->pool, buffer_bytes(&members));
    buffer_free(&members);
    ledger_command_lines_free(&room);
}

/* A retry usually has the lots of its first attempt. */
static bool repeat_lots(struct generator *g, struct ledger_command *command)
{
    for (uint32_t i = 0; i < RECENT && i < g->recent_count; i++) {
        const struct ledger_command *first = g->recent[i];
        if (first->kind == command->kind && bytes_equal(first->request_id, command->request_id) &&
            bytes_equal(first->order_id, command->order_id) &&
            first->line_count == command->line_count && chance(g, 800)) {
            command->lots = first->lots;
            command->by_lot = first->by_lot;
            command->expires_after = first->expires_after;
            command->commands = first->commands;
            return true;
        }
    }
    return false;
}

static void rewrite(struct grocer *grocer, struct ledger_command *command)
{
    struct generator *g = grocer->g;
    if (repeat_lots(g, command)) {
        return;
    }
    if (command->kind == LEDGER_BATCH) {
        rewrite_members(grocer, command);
    } else if (command->adjustment != 0) {
        uint64_t pending = model_pending_adjustment(grocer->books, below(g, 3));
        command->adjustment = pending != 0 ? pending : command->adjustment;
    } else {
        grocer->may_date = !grocer->waits_for_sweep || has_one_level_per_sku(command);
        add_lots(grocer, command);
    }
}

/* ---- additional commands ---- */

static int64_t some_period(struct grocer *grocer)
{
    static const int64_t odd[] = {0, 0, 0, -1, LIMIT_SHELF_LIFE_MS, LIMIT_SHELF_LIFE_MS + 1};
    if (chance(grocer->g, 200)) {
        return odd[below(grocer->g, COUNT_OF(odd))];
    }
    return future_ms(grocer, 8) - grocer->world.entries[grocer->position].time_ms;
}

static void set_policies(struct grocer *grocer, struct ledger_command *command)
{
    struct generator *g = grocer->g;
    command->kind = LEDGER_SET_POLICY;
    command->warehouse = grocer->last_line.warehouse;
    command->has_min_shelf_life = chance(g, 400);
    command->min_shelf_life_ms = command->has_min_shelf_life ? some_period(grocer) : 0;
    command->has_shipping_window = chance(g, 600);
    command->shipping_window_ms = command->has_shipping_window ? some_period(grocer) : 0;
    command->has_lots_required = chance(g, 700);
    command->lots_required = command->has_lots_required && chance(g, 100);
    command->has_safety_stock = chance(g, 100);
    command->import_id = chance(g, 20) ? BYTES_LITERAL("policies") : command->import_id;
}

static void put_lot(struct grocer *grocer, struct ledger_command *command)
{
    static const int64_t edges_ms[] = {(-38 * INT64_C(3600000)) - 1, 12 * INT64_C(3600000)};
    struct generator *g = grocer->g;
    struct lot_units lot = current_lot(grocer);
    command->kind = LEDGER_PUT_LOT;
    command->lot = chance(g, 500) ? lot.lot : command->lot;
    command->has_expires = chance(g, 900);
    if (lot.expires != 0 && chance(g, 100)) { /* the first and the last time zone */
        lot.expires_ms = lot_expiry_ms(lot.expires, 0) + edges_ms[below(g, 2)];
        lot.expires_ms += below(g, 2);
    }
    if (command->has_expires) {
        command->expires = date_text(g, lot.expires);
        command->expires_at_ms = lot.expires_ms;
    }
}

static struct ledger_command lot_command(struct grocer *grocer)
{
    struct generator *g = grocer->g;
    struct ledger_command command = {.sku = grocer->last_line.sku, .actor = BYTES_LITERAL("qa")};
    struct lot_units lot = stocked_lot(grocer, grocer->last_line);
    uint32_t what = below(g, 100);
    if (chance(g, 50)) {
        spoil(g, &lot);
    }
    if (what < 25) {
        set_policies(grocer, &command);
        return command;
    }
    command.kind = what < 45 ? LEDGER_BLOCK_LOT : LEDGER_UNBLOCK_LOT;
    command.lot = lot.lot;
    if (what >= 75) {
        put_lot(grocer, &command);
    }
    return command;
}

/* Expiry and recalls would otherwise leave little to sell. */
static struct ledger_command delivery(struct grocer *grocer)
{
    struct ledger_command command = {.kind = LEDGER_ADJUST_STOCK,
                                     .sku = grocer->last_line.sku,
                                     .warehouse = grocer->last_line.warehouse,
                                     .actor = BYTES_LITERAL("dock"),
                                     .reason = BYTES_LITERAL("RECEIVED")};
    struct generator *g = grocer->g;
    command.quantity = generator_units(g, 1 + below(g, 6 + (4 * (uint64_t)g->shape.quantity)));
    grocer->may_date = true;
    add_lots(grocer, &command);
    return command;
}

/* ---- entries ---- */

static struct sequence_entry *last_entry(const struct grocer *grocer)
{
    return &grocer->sequence->entries[grocer->sequence->count - 1];
}

static void end_entry(struct grocer *grocer)
{
    struct buffer encoded = {0};
    sequence_entry_encode(last_entry(grocer), &encoded);
    model_apply(grocer->books, last_entry(grocer)->index, buffer_bytes(&encoded), NULL, NULL);
    buffer_free(&encoded);
}

static struct sequence_entry *begin_entry(struct grocer *grocer)
{
    const struct sequence_entry *original = &grocer->world.entries[grocer->position];
    struct sequence_entry *entry = sequence_add(grocer->sequence, grocer->sequence->count + 1,
                                                original->time_ms, original->credit_ms);
    entry->clocks = original->clocks;
    entry->reopen = original->reopen;
    return entry;
}

/* Adds entries of the same time until the sweep has nothing left to do. */
static void wait_for_sweep(struct grocer *grocer)
{
    for (bool waits = grocer->waits_for_sweep; waits;
         waits = model_has_lots_to_sweep(grocer->books)) {
        end_entry(grocer);
        begin_entry(grocer)->credit_ms = 0;
    }
}

static void add(struct grocer *grocer, const struct ledger_command *command)
{
    struct generator *g = grocer->g;
    const struct ledger_command *kept = command_pool_add(g->pool, command);
    bool may_outdate = kept->adjustment != 0 || (grocer->is_large && kept->lot.len != 0);
    struct lot_units item;
    sequence_entry_add(last_entry(grocer), kept);
    g->recent[g->recent_count++ % RECENT] = kept;
    for (struct reader in = reader_of(kept->lots); lot_units_next(&in, &item);) {
        may_outdate = may_outdate || item.expires != 0;
    }
    if (may_outdate) {
        wait_for_sweep(grocer);
    }
    if (kept->line_count != 0) {
        grocer->last_line = kept->lines[0];
    } else if (kept->sku.len != 0 && kept->lot.len == 0) {
        grocer->last_line = (struct ledger_line){kept->sku, kept->warehouse, 0};
    }
}

static void add_with_lots(struct grocer *grocer, struct ledger_command command)
{
    struct generator *g = grocer->g;
    bool has_lots = chance(g, model_version(grocer->books) >= 5 ? 1000 : 20);
    if (has_lots) {
        rewrite(grocer, &command);
    }
    add(grocer, &command);
    if (has_lots && chance(g, 160)) {
        command = chance(g, 600) ? lot_command(grocer) : delivery(grocer);
        command.request_id = generator_text(g, "lot", grocer->made - below(g, 2));
        add(grocer, &command);
        if (chance(g, 50)) {
            add(grocer, &command);
        }
    }
    if (++grocer->made % COMMANDS_PER_LOT == 0) { /* a new lot replaces the oldest */
        grocer->expiries_ms[((grocer->made / COMMANDS_PER_LOT) - 1) % CURRENT_LOTS] = 0;
    }
}

void generator_add_lots(struct generator *g, struct sequence *sequence, bool has_many_levels,
                        bool is_for_model)
{
    struct grocer grocer = {.g = g,
                            .world = *sequence,
                            .sequence = sequence,
                            .books = model_new(),
                            .waits_for_sweep = is_for_model,
                            .last_line.sku = generator_sku(0)};
    grocer.naming_chance = one_of(g, 150, 400, 800);
    grocer.flood_chance = chance(g, 100) ? 100 : 0;
    grocer.is_large = has_many_levels || grocer.flood_chance != 0;
    g->recent_count = 0;
    *sequence =
        (struct sequence){.entry_lines = is_for_model ? NO_ENTRY_BOUND : sequence->entry_lines};
    model_bound_entries(grocer.books, NO_ENTRY_BOUND);
    for (; grocer.position < grocer.world.count; grocer.position++) {
        const struct sequence_entry *entry = &grocer.world.entries[grocer.position];
        begin_entry(&grocer);
        if (grocer.is_large ||
            (grocer.position > 0 && entry->clocks.rewound_ms != entry[-1].clocks.rewound_ms)) {
            wait_for_sweep(&grocer);
        }
        for (uint32_t i = 0; i < entry->count; i++) {
            add_with_lots(&grocer, *entry->commands[i]);
        }
        end_entry(&grocer);
    }
    sequence_free(&grocer.world);
    buffer_free(&grocer.list);
    model_free(grocer.books);
}
