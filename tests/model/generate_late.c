/*
 * generate_late.c - a shop whose reports arrive late: feeds, backdated movements, counts of several
 * shelves, approvals and undone imports, all on a few stock levels and within a few seconds, so
 * that they often overtake each other and often have the same time.
 *
 * Chance seldom finds a pending adjustment or an order that can be returned, so the shop asks a
 * model of its own.
 */
#include "generator.h"

#include "base/limits.h"
#include "model.h"

enum { SKUS = 3, STEP_MS = 1000 };

struct shop {
    struct generator *g;
    struct sequence_entry *entry;
    uint32_t round;
    struct model *books;    /* has applied all entries but the last */
    unsigned signed_chance; /* a command gets the options of version 5 */
};

static int64_t recently(struct shop *shop)
{
    struct generator *g = shop->g;
    int64_t steps = chance(g, 20) ? -(int64_t)below(g, 20) : below(g, chance(g, 100) ? 40 : 6);
    return chance(g, 250) ? 0 : g->time_ms - steps * STEP_MS;
}

/* Mostly a few units, and sometimes more than largest_adjustment. */
static int64_t some_units(struct generator *g)
{
    uint32_t most = chance(g, 200) ? 14 : 3;
    return generator_units(g, 1 + below(g, most));
}

/* Warehouse 3 is a new one again and again, so that there are stock levels without a past. */
static uint32_t warehouse_of(const struct shop *shop, uint32_t number)
{
    return number < 3 ? number : 3 + (shop->round / 60);
}

/* The ids of the last few rounds come up again and again. */
static struct bytes recent_id(struct shop *shop, const char *prefix, uint32_t rounds)
{
    return generator_text(shop->g, prefix, shop->round / rounds + below(shop->g, 3));
}

static void observe(struct shop *shop, struct ledger_command *command)
{
    struct generator *g = shop->g;
    command->kind = LEDGER_SET_STOCK;
    command->quantity = generator_units(g, chance(g, 500) ? below(g, 4) : below(g, 16));
    command->as_of_ms = recently(shop);
    command->net_of_confirmed = chance(g, 150);
    command->net_of_unsellable = chance(g, 150);
    command->import_id = chance(g, 650) ? recent_id(shop, "import", 20) : bytes_of(NULL, 0);
    struct stock_record stock;
    if (chance(g, 300) &&
        model_stock_at(shop->books, command->sku, command->warehouse, UINT64_MAX, &stock)) {
        command->quantity = stock.on_hand; /* most rows of a real feed change nothing */
    }
}

/* The books lack the current entry, so even the index that they have may be outdated. */
static void expect_last_index(const struct shop *shop, struct ledger_command *command)
{
    struct stock_record stock;
    bool exists = model_stock_at(shop->books, command->sku, command->warehouse, UINT64_MAX, &stock);
    command->has_expected_last_index = true;
    command->expected_last_index = exists && shop->round % 20 != 0 ? stock.last_index : 0;
}

static void keep_stock(struct shop *shop, struct ledger_command *command, uint32_t what)
{
    struct generator *g = shop->g;
    command->sku = generator_sku(below(g, SKUS));
    command->warehouse = warehouse_of(shop, chance(g, 250) ? 2 + below(g, 2) : 1);
    if (what < 22) {
        observe(shop, command);
    } else if (what < 31) {
        command->kind = LEDGER_ADJUST_STOCK;
        command->quantity = some_units(g);
        command->quantity *= chance(g, 500) ? 1 : -1;
        command->occurred_at_ms = recently(shop);

    } else if (what < 41) {
        command->kind = LEDGER_MARK_STOCK;
        command->quantity = some_units(g);
        command->from_condition = (enum ledger_condition)(chance(g, 500) ? 0 : 1 + below(g, 3));
        command->discard = command->from_condition != 0 && chance(g, 400);
        command->condition =
            command->discard ? 0 : (enum ledger_condition)((command->from_condition % 3) + 1);
        command->condition += command->from_condition == 0 ? 1 + below(g, 2) : 0;
        command->occurred_at_ms = recently(shop);
    } else if (what < 47) {
        command->kind = LEDGER_SET_POLICY;
        command->has_safety_stock = chance(g, 700);
        command->safety_stock = command->has_safety_stock ? below(g, 3) : 0;
        command->has_backorder_limit = chance(g, 400);
        command->backorder_limit =
            command->has_backorder_limit ? generator_units(g, below(g, 16)) : 0;
        command->has_low_stock_threshold = chance(g, 400);
        command->low_stock_threshold = command->has_low_stock_threshold ? below(g, 4) : 0;
        command->import_id = chance(g, 750) ? recent_id(shop, "import", 20) : bytes_of(NULL, 0);
    } else {
        command->kind = LEDGER_RETIRE_SKU;
    }
    if ((command->kind == LEDGER_SET_STOCK || command->kind == LEDGER_SET_POLICY) &&
        model_version(shop->books) >= 7 && shop->round % 5 == 0) {
        expect_last_index(shop, command);
    }
}

static void give_line(struct shop *shop, struct ledger_command *command, uint32_t warehouse)
{
    struct generator *g = shop->g;
    command->line_count = chance(g, 200) ? 2 : 1;
    for (uint32_t i = 0; i < command->line_count; i++) {
        g->lines[i] = (struct ledger_line){generator_sku(below(g, SKUS)), warehouse, 0};
        g->lines[i].quantity = some_units(g);
    }
}

static void give_destination(struct shop *shop, struct ledger_command *command)
{
    struct generator *g = shop->g;
    command->discard = chance(g, 150);
    command->condition = command->discard ? 0 : (enum ledger_condition)below(g, 4);
    command->has_destination = chance(g, 200);
    command->destination = command->has_destination ? warehouse_of(shop, 1 + below(g, 3)) : 0;
}

static bool suits(const struct shop *shop, enum ledger_command_kind kind, struct bytes order_id)
{
    struct order_record order;
    if (!model_order_at(shop->books, order_id, UINT64_MAX, &order)) {
        return kind == LEDGER_RESERVE || kind == LEDGER_DEDUCT_NOW;
    }
    if (order.state == ORDER_DEDUCTED) {
        return kind == LEDGER_RETURN_ORDER || kind == LEDGER_CANCEL;
    }
    if (order.state == ORDER_ACTIVE) {
        return kind != LEDGER_RETURN_ORDER && kind != LEDGER_DEDUCT_NOW;
    }
    return kind == LEDGER_DEDUCT && order.state != ORDER_RETURNED && !order.tombstone;
}

/* Mostly a recent order on which a command of this kind can act. */
static struct bytes order_for(struct shop *shop, enum ledger_command_kind kind)
{
    struct bytes order_id = {0};
    for (int i = 0; i < 5 && (i == 0 || !suits(shop, kind, order_id)); i++) {
        order_id = generator_text(shop->g, "o", (shop->round / 10) + below(shop->g, 5));
    }
    return order_id;
}

static void place_order(struct shop *shop, struct ledger_command *command)
{
    struct generator *g = shop->g;
    give_line(shop, command, chance(g, 100) ? warehouse_of(shop, 3) : 0);
    if (chance(g, 300)) {
        struct bytes cart = order_for(shop, LEDGER_RELEASE);
        command->replaces = bytes_equal(cart, command->order_id) ? bytes_of(NULL, 0) : cart;
    }
    if (command->kind == LEDGER_RESERVE) {
        command->confirm = chance(g, 700);
        command->allow_backorder = chance(g, 400);
        command->mode = chance(g, 250) ? LEDGER_RESERVE_SET_LINES : LEDGER_RESERVE_WHOLE;
    }
}

static void trade(struct shop *shop, struct ledger_command *command)
{
    static const enum ledger_command_kind kinds[] = {
        LEDGER_RESERVE, LEDGER_RESERVE, LEDGER_RESERVE,      LEDGER_CONFIRM,
        LEDGER_DEDUCT,  LEDGER_DEDUCT,  LEDGER_DEDUCT_NOW,   LEDGER_DEDUCT_NOW,
        LEDGER_RELEASE, LEDGER_CANCEL,  LEDGER_RETURN_ORDER, LEDGER_RETURN_ORDER};
    struct generator *g = shop->g;
    enum ledger_command_kind kind = kinds[below(g, sizeof kinds / sizeof kinds[0])];
    bool has_time = kind != LEDGER_RESERVE && kind != LEDGER_CONFIRM &&
                    (kind != LEDGER_RELEASE || chance(g, shop->signed_chance));
    command->kind = kind;
    command->order_id = order_for(shop, kind);
    command->occurred_at_ms = has_time ? recently(shop) : 0;
    command->reacquire = (kind == LEDGER_DEDUCT || kind == LEDGER_CONFIRM) && chance(g, 500);
    command->unless_confirmed = kind == LEDGER_RELEASE && has_time && shop->round % 4 == 0;
    command->final = kind == LEDGER_DEDUCT && chance(g, 200);
    if (kind == LEDGER_RESERVE || kind == LEDGER_DEDUCT_NOW) {
        place_order(shop, command);
    } else if (kind != LEDGER_CANCEL && kind != LEDGER_CONFIRM && chance(g, 250)) {
        g->lines[0] = (struct ledger_line){generator_sku(below(g, SKUS)), 0, g->unit};
        command->line_count = 1;
    }
    if (kind == LEDGER_RETURN_ORDER && chance(g, 250)) {
        command->hold_again = generator_text(g, "again", shop->round);
        command->occurred_at_ms *= chance(g, 300);
    } else if (kind == LEDGER_RETURN_ORDER) {
        give_destination(shop, command);
    }
}

static void transfer(struct shop *shop, struct ledger_command *command)
{
    static const enum ledger_command_kind kinds[] = {
        LEDGER_TRANSFER,         LEDGER_SHIP_TRANSFER,    LEDGER_SHIP_TRANSFER,
        LEDGER_RECEIVE_TRANSFER, LEDGER_RECEIVE_TRANSFER, LEDGER_CANCEL_TRANSFER};
    struct generator *g = shop->g;
    command->kind = kinds[below(g, sizeof kinds / sizeof kinds[0])];
    command->occurred_at_ms = recently(shop);
    if (command->kind != LEDGER_TRANSFER) {
        command->transfer_id = generator_text(g, "t", below(g, 3));
    }
    if (command->kind == LEDGER_CANCEL_TRANSFER) {
        command->lost = chance(g, 400);
    } else if (command->kind == LEDGER_RECEIVE_TRANSFER) {
        give_destination(shop, command);
        g->lines[0] = (struct ledger_line){generator_sku(below(g, SKUS)), 0, g->unit};
        command->line_count = chance(g, 250);
    } else {
        command->from_outside = command->kind == LEDGER_SHIP_TRANSFER && chance(g, 200);
        command->expected_at_ms =
            command->kind == LEDGER_SHIP_TRANSFER && chance(g, 300) ? g->ledger_ms + 3600000 : 0;
        bool is_outbound = !command->from_outside && chance(g, 700);
        uint32_t other = warehouse_of(shop, 2 + below(g, 2));
        command->to_warehouse = is_outbound ? other : 1;
        give_line(shop, command, is_outbound || command->from_outside ? 0 : other);
    }
}

static void count(struct shop *shop, struct ledger_command *command)
{
    struct generator *g = shop->g;
    uint32_t what = below(g, 10);
    command->kind = what < 2   ? LEDGER_OPEN_COUNT
                    : what < 7 ? LEDGER_SUBMIT_COUNT
                               : LEDGER_POST_COUNT;
    command->count_id = generator_text(g, "c", shop->round / 150 + chance(g, 200));
    command->strict = command->kind == LEDGER_OPEN_COUNT && chance(g, 100);
    command->line_count = command->kind != LEDGER_OPEN_COUNT;
    g->lines[0] = (struct ledger_line){generator_sku(below(g, SKUS)), 0, 0};
    if (command->kind == LEDGER_SUBMIT_COUNT) {
        g->lines[0].quantity = generator_units(g, below(g, 10));
        command->counted_at_ms = recently(shop);
        command->add = chance(g, 400);
    }
}

static struct ledger_command some_command(struct shop *shop)
{
    static const char *const people[] = {"tom", "Tom ", "mia", "bob"};
    struct generator *g = shop->g;
    struct ledger_command command = {.request_id = generator_text(g, "r", shop->round),
                                     .actor = bytes_of_string(people[below(g, 4)]),
                                     .reason = BYTES_LITERAL("because"),
                                     .lines = g->lines};
    uint32_t what = below(g, 130);
    if (what < 48) {
        keep_stock(shop, &command, what);
    } else if (what < 84) {
        trade(shop, &command);
    } else if (what < 99) {
        transfer(shop, &command);
    } else if (what < 114) {
        count(shop, &command);
    } else if (what < 123) {
        command.kind = chance(g, 900) ? LEDGER_APPROVE_ADJUSTMENT : LEDGER_REJECT_ADJUSTMENT;
        command.adjustment = model_pending_adjustment(shop->books, below(g, 3));
        command.adjustment += command.adjustment == 0 || chance(g, 100);
    } else if (what < 126 && chance(g, shop->signed_chance)) {
        generator_complete_import(g, &command);
        command.warehouse = warehouse_of(shop, command.warehouse < 2 ? 3 : command.warehouse);
        command.import_id = recent_id(shop, "import", 20);
        command.as_of_ms = recently(shop);
    } else {
        command.kind = LEDGER_UNDO_IMPORT;
        command.import_id = generator_text(
            g, "import", (shop->round / 20) + 1 - below(g, shop->round < 40 ? 2 : 4));
    }
    if (chance(g, shop->signed_chance)) {
        generator_add_signed_options(g, &command);
    }
    generator_allocate(g, &command, false);
    return command;
}

static const struct ledger_command *add(struct shop *shop, struct ledger_command command)
{
    const struct ledger_command *kept = command_pool_add(shop->g->pool, &command);
    sequence_entry_add(shop->entry, kept);
    return kept;
}

static void add_batch(struct shop *shop)
{
    struct buffer encoded = {0};
    uint32_t count = 0;
    while (count < 3) {
        struct ledger_command member = some_command(shop);
        member.request_id = bytes_of(NULL, 0);
        if (member.adjustment == 0) {
            ledger_command_encode(&encoded, &member);
            count++;
        }
    }
    add(shop, (struct ledger_command){.kind = LEDGER_BATCH,
                                      .request_id = generator_text(shop->g, "r", shop->round),
                                      .commands = {count, buffer_bytes(&encoded)}});
    buffer_free(&encoded);
}

/* A till sells what was never there, backdates the sale, and takes it back. An observation between
 * the two arrives before or after them. */
static void add_false_sale(struct shop *shop)
{
    struct generator *g = shop->g;
    struct ledger_line line = {generator_sku(below(g, SKUS)), 0, 0};
    line.quantity = generator_units(g, 1 + below(g, 40));
    struct ledger_command steps[] = {
        {.kind = LEDGER_DEDUCT_NOW,
         .lines = &line,
         .line_count = 1,
         .force = true,
         .occurred_at_ms = g->time_ms - 2},
        {.kind = LEDGER_RETURN_ORDER, .occurred_at_ms = recently(shop)},
        {.kind = LEDGER_SET_STOCK, .sku = line.sku, .as_of_ms = g->time_ms - 1},
    };
    steps[1].kind = chance(g, 500) ? LEDGER_CANCEL : steps[1].kind;
    steps[2].quantity = generator_units(g, below(g, 4));
    uint32_t first = chance(g, 500) ? 2 : 0;
    for (uint32_t i = 0; i < 3; i++) {
        struct ledger_command step = steps[(first + i) % 3];
        step.request_id = generator_text(g, "step", (3 * shop->round) + i);
        step.actor = BYTES_LITERAL("till");
        step.lacks_stock_role = step.kind != LEDGER_SET_STOCK;
        step.order_id =
            step.lacks_stock_role ? generator_text(g, "false", shop->round) : step.order_id;
        add(shop, step);
    }
}

static void next_entry(struct shop *shop, struct sequence *sequence)
{
    if (shop->entry != NULL) {
        struct buffer encoded = {0};
        sequence_entry_encode(shop->entry, &encoded);
        model_apply(shop->books, shop->entry->index, buffer_bytes(&encoded), NULL, NULL);
        buffer_free(&encoded);
    }
    shop->entry = shop->g->has_wrong_clocks
                      ? generator_next_entry(shop->g, sequence)
                      : sequence_add(sequence, sequence->count + 1, shop->g->ledger_ms, 0);
}

static void raise_version(struct shop *shop, struct sequence *sequence, uint16_t version)
{
    next_entry(shop, sequence);
    add(shop, (struct ledger_command){.kind = LEDGER_RAISE_VERSION, .version = version});
    shop->signed_chance = version >= 5 ? 700 : 30;
}

/* Approvals are on, or the limit refuses, or there is none. */
static void change_settings(struct shop *shop)
{
    struct generator *g = shop->g;
    struct ledger_command command = {.kind = LEDGER_CHANGE_SETTINGS,
                                     .request_id = generator_text(g, "settings", shop->round),
                                     .has_largest_adjustment = true,
                                     .has_larger_adjustments_wait = true,
                                     .has_history_retention = true,
                                     .settings.history_retention = 86400000};
    command.settings.larger_adjustments_wait = shop->round == 0 || chance(g, 550);
    if (command.settings.larger_adjustments_wait != 0 || chance(g, 200)) {
        command.settings.largest_adjustment = generator_units(g, one_of(g, 2, 8, 8));
    }
    if (shop->round != 0 && chance(g, shop->signed_chance)) {
        generator_add_signed_options(g, &command);
    }
    add(shop, command);
}

void generator_make_late(struct generator *g, struct sequence *sequence, uint32_t commands,
                         bool has_wrong_clocks, bool has_allocation)
{
    /* With 40 units, a few lines exceed the smallest allowance. With the last, levels overflow. */
    static const int64_t units[] = {1, 1, 40, 40, 40, LIMIT_QUANTITY / 16};
    struct shop shop = {.g = g, .books = model_new()};
    const struct ledger_command *earlier = NULL;
    /* Counts, adjustments, shortfalls and imports span the raises. */
    uint32_t version_4_at = chance(g, 500) ? 1 : 100;
    uint32_t version_5_at = version_4_at + one_of(g, 1, 200, 600);
    if (has_allocation) {
        version_5_at = version_4_at + 1;
    }
    g->unit = units[below(g, sizeof units / sizeof units[0])];
    g->shape.step_ms = STEP_MS;
    g->ledger_ms = g->time_ms;
    if (chance(g, 500)) {
        sequence->entry_lines = 12;
        model_bound_entries(shop.books, sequence->entry_lines);
    }
    raise_version(&shop, sequence, 3);
    for (; shop.round < commands; shop.round++) {
        g->has_wrong_clocks = has_wrong_clocks && shop.round > version_5_at;
        if (g->has_wrong_clocks) {
            if (chance(g, 200)) {
                next_entry(&shop, sequence);
            }
        } else if (chance(g, 600)) {
            g->ledger_ms += chance(g, 3) ? (1 + below(g, 8)) * INT64_C(86400000)
                                         : (int64_t)below(g, 3) * STEP_MS;
            g->time_ms = g->ledger_ms;
            next_entry(&shop, sequence);
            shop.entry->reopen = chance(g, 20);
        }
        if (has_allocation && shop.round == version_5_at + 1) {
            g->allocation.skus = SKUS;
            g->allocation.warehouses = 3;
            g->allocation.line_units = 3;
            g->allocation.level_units = 16;
            g->allocation.period_ms = INT64_C(60) * STEP_MS;
        }
        if (shop.round == version_4_at || shop.round == version_5_at) {
            raise_version(&shop, sequence, shop.round == version_4_at ? 4 : LEDGER_VERSION);
        } else if (shop.round % 170 == 0) {
            change_settings(&shop);
        } else if (earlier != NULL && chance(g, 50)) {
            sequence_entry_add(shop.entry, earlier);
        } else if (chance(g, shop.signed_chance / 50)) {
            add_false_sale(&shop);
        } else if (chance(g, 40)) {
            add_batch(&shop);
        } else {
            const struct ledger_command *added = add(&shop, some_command(&shop));
            earlier = chance(g, 200) ? added : earlier;
        }
    }
    model_free(shop.books);
}
