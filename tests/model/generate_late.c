/*
 * generate_late.c - a shop whose reports arrive late: feeds, backdated movements, counts of several
 * shelves, approvals and undone imports, all on a few stock levels and within a few seconds, so
 * that they often overtake each other and often have the same time.
 */
#include "generator.h"

enum { SKUS = 3, STEP_MS = 1000 };

struct shop {
    struct generator *g;
    struct sequence_entry *entry;
    uint32_t round;
    uint32_t pending; /* about how many adjustments were requested */
};

static int64_t recently(struct shop *shop)
{
    struct generator *g = shop->g;
    int64_t steps = chance(g, 20) ? -(int64_t)below(g, 20) : below(g, chance(g, 100) ? 40 : 6);
    return chance(g, 250) ? 0 : g->ledger_ms - steps * STEP_MS;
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
    command->quantity = chance(g, 500) ? below(g, 4) : below(g, 16);
    command->as_of_ms = recently(shop);
    command->net_of_confirmed = chance(g, 150);
    command->net_of_unsellable = chance(g, 150);
    command->import_id = chance(g, 650) ? recent_id(shop, "import", 12) : bytes_of(NULL, 0);
    shop->pending += command->quantity > 10;
}

static void keep_stock(struct shop *shop, struct ledger_command *command, uint32_t what)
{
    struct generator *g = shop->g;
    command->sku = generator_sku(below(g, SKUS));
    command->warehouse = chance(g, 100) ? 2 : 1;
    if (what < 24) {
        observe(shop, command);
    } else if (what < 36) {
        command->kind = LEDGER_ADJUST_STOCK;
        command->quantity =
            (int64_t)(1 + below(g, chance(g, 200) ? 14 : 3)) * (chance(g, 500) ? 1 : -1);
        command->occurred_at_ms = recently(shop);
        shop->pending += command->quantity > 8;
    } else if (what < 41) {
        command->kind = LEDGER_MARK_STOCK;
        command->quantity = 1 + below(g, 2);
        command->from_condition = (enum ledger_condition)one_of(g, 0, 0, LEDGER_DAMAGED);
        command->discard = chance(g, 300);
        command->condition = command->discard ? 0 : (enum ledger_condition)(1 + below(g, 3));
        command->occurred_at_ms = recently(shop);
    } else if (what < 47) {
        command->kind = LEDGER_SET_POLICY;
        command->has_safety_stock = chance(g, 700);
        command->safety_stock = command->has_safety_stock ? below(g, 3) : 0;
        command->has_low_stock_threshold = chance(g, 400);
        command->low_stock_threshold = command->has_low_stock_threshold ? below(g, 4) : 0;
        command->import_id = chance(g, 750) ? recent_id(shop, "import", 12) : bytes_of(NULL, 0);
    } else {
        command->kind = LEDGER_RETIRE_SKU;
    }
}

static void trade(struct shop *shop, struct ledger_command *command)
{
    static const enum ledger_command_kind kinds[] = {
        LEDGER_RESERVE,    LEDGER_RESERVE,       LEDGER_DEDUCT,           LEDGER_DEDUCT,
        LEDGER_DEDUCT_NOW, LEDGER_DEDUCT_NOW,    LEDGER_RETURN_ORDER,     LEDGER_CANCEL,
        LEDGER_TRANSFER,   LEDGER_SHIP_TRANSFER, LEDGER_RECEIVE_TRANSFER, LEDGER_CANCEL_TRANSFER};
    struct generator *g = shop->g;
    uint32_t which = below(g, sizeof kinds / sizeof kinds[0]);
    enum ledger_command_kind kind = kinds[which];
    command->kind = kind;
    command->occurred_at_ms = kind != LEDGER_RESERVE ? recently(shop) : 0;
    command->confirm = kind == LEDGER_RESERVE && chance(g, 500);
    command->reacquire = kind == LEDGER_DEDUCT && chance(g, 500);
    if (which < 8) {
        command->order_id = recent_id(shop, "o", 8);
    } else if (kind != LEDGER_TRANSFER) {
        command->transfer_id = recent_id(shop, "t", 60);
    }
    if (kind == LEDGER_DEDUCT_NOW && shop->round % 2 == 0) {
        struct bytes cart = generator_text(g, "o", shop->round / 8 + shop->round / 2 % 2);
        command->replaces = bytes_equal(cart, command->order_id) ? bytes_of(NULL, 0) : cart;
    }
    if (kind == LEDGER_RETURN_ORDER || kind == LEDGER_RECEIVE_TRANSFER) {
        command->discard = chance(g, 150);
        command->condition = command->discard ? 0 : (enum ledger_condition)below(g, 4);
    }
    command->to_warehouse = kind == LEDGER_TRANSFER || kind == LEDGER_SHIP_TRANSFER ? 2 : 0;
    command->line_count =
        kind == LEDGER_RESERVE || kind == LEDGER_DEDUCT_NOW || command->to_warehouse != 0;
    g->lines[0] = (struct ledger_line){generator_sku(below(g, SKUS)), 0, 1 + below(g, 3)};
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
        g->lines[0].quantity = below(g, 10);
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
    uint32_t what = below(g, 100);
    if (what < 48) {
        keep_stock(shop, &command, what);
    } else if (what < 72) {
        trade(shop, &command);
    } else if (what < 89) {
        count(shop, &command);
    } else if (what < 96) {
        command.kind = chance(g, 900) ? LEDGER_APPROVE_ADJUSTMENT : LEDGER_REJECT_ADJUSTMENT;
        command.adjustment = 1 + shop->pending * (500 + below(g, 800)) / 1000;
    } else {
        command.kind = LEDGER_UNDO_IMPORT;
        command.import_id =
            generator_text(g, "import", shop->round / 12 + 1 - below(g, shop->round < 24 ? 2 : 4));
    }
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

void generator_make_late(struct generator *g, struct sequence *sequence, uint32_t commands)
{
    struct shop shop = {.g = g};
    const struct ledger_command *earlier = NULL;
    uint32_t raised_at =
        chance(g, 500) ? 0 : 200; /* so that counts and adjustments span the raise */
    shop.entry = sequence_add(sequence, 1, g->time_ms, 0);
    add(&shop, (struct ledger_command){.kind = LEDGER_RAISE_VERSION, .version = 3});
    add(&shop, (struct ledger_command){.kind = LEDGER_CHANGE_SETTINGS,
                                       .request_id = BYTES_LITERAL("settings"),
                                       .has_largest_adjustment = true,
                                       .has_larger_adjustments_wait = true,
                                       .has_history_retention = true,
                                       .settings = {.largest_adjustment = 8,
                                                    .larger_adjustments_wait = 1,
                                                    .history_retention = 86400000}});
    sequence->entry_lines = chance(g, 500) ? 12 : sequence->entry_lines;
    for (g->ledger_ms = g->time_ms; shop.round < commands; shop.round++) {
        if (chance(g, 600)) {
            g->ledger_ms += chance(g, 3) ? (1 + below(g, 8)) * INT64_C(86400000)
                                         : (int64_t)below(g, 3) * STEP_MS;
            shop.entry = sequence_add(sequence, sequence->count + 1, g->ledger_ms, 0);
            shop.entry->reopen = chance(g, 20);
        }
        if (shop.round == raised_at) {
            shop.entry = sequence_add(sequence, sequence->count + 1, g->ledger_ms, 0);
            add(&shop,
                (struct ledger_command){.kind = LEDGER_RAISE_VERSION, .version = LEDGER_VERSION});
        } else if (earlier != NULL && chance(g, 50)) {
            sequence_entry_add(shop.entry, earlier);
        } else if (chance(g, 40)) {
            add_batch(&shop);
        } else {
            const struct ledger_command *added = add(&shop, some_command(&shop));
            earlier = chance(g, 200) ? added : earlier;
        }
    }
}
