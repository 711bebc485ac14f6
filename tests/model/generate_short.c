/*
 * generate_short.c - a shop where goods are missing: orders hold a part of what they want and wait
 * for the rest, and then people find less than that. Each order goes that way, and chance draws the
 * numbers: left to itself it seldom gets there.
 */
#include "generator.h"

enum { UNITS = 8 };

static const struct bytes skus[] = {{(const uint8_t *)"A", 1}, {(const uint8_t *)"B", 1}};
enum { SKUS = sizeof skus / sizeof skus[0] };

/* An entry of its own, with lines of some of the SKUs, or without any. */
static void add(struct generator *g, struct sequence *sequence, struct ledger_command command,
                unsigned lines_chance)
{
    struct ledger_line lines[SKUS];
    uint32_t count = 0;
    for (uint32_t i = 0; i < SKUS; i++) {
        if (chance(g, lines_chance)) {
            int64_t units = command.kind == LEDGER_POST_COUNT     ? 0
                            : command.kind == LEDGER_SUBMIT_COUNT ? below(g, 3)
                                                                  : 1 + below(g, UNITS);
            lines[count++] = (struct ledger_line){skus[i], 0, units};
        }
    }
    sequence_entry_add(generator_next_entry(g, sequence),
                       command_pool_add_with_lines(g->pool, &command, lines, count));
}

static void change_stocks(struct generator *g, struct sequence *sequence, uint32_t round)
{
    for (uint32_t i = 0; i < SKUS; i++) {
        add(g, sequence,
            (struct ledger_command){.kind = LEDGER_SET_STOCK,
                                    .request_id = generator_text(g, "set", round * SKUS + i),
                                    .sku = skus[i],
                                    .quantity = below(g, UNITS),
                                    .force = true},
            0);
    }
}

/* What is posted is posted once more, as by who has heard no answer. */
static void count_stocks(struct generator *g, struct sequence *sequence, uint32_t round)
{
    struct ledger_command command = {.kind = LEDGER_OPEN_COUNT,
                                     .request_id = generator_text(g, "open", round),
                                     .count_id = generator_text(g, "o", round)};
    add(g, sequence, command, 0);
    command.kind = LEDGER_SUBMIT_COUNT;
    command.request_id = generator_text(g, "submit", round);
    add(g, sequence, command, 1000);
    command.kind = LEDGER_POST_COUNT;
    command.request_id = generator_text(g, "post", round);
    unsigned lines_chance = chance(g, 300) ? 1000 : 0;
    add(g, sequence, command, lines_chance);
    add(g, sequence, command, lines_chance);
}

static void allow_backorders(struct generator *g, struct sequence *sequence)
{
    for (uint32_t i = 0; i < SKUS; i++) {
        add(g, sequence,
            (struct ledger_command){.kind = LEDGER_SET_POLICY,
                                    .request_id = generator_text(g, "policy", i),
                                    .sku = skus[i],
                                    .has_backorder_limit = true,
                                    .backorder_limit = UNITS * 4},
            0);
    }
}

void generator_make_short(struct generator *g, struct sequence *sequence, uint32_t commands)
{
    const struct ledger_command raise = {.kind = LEDGER_RAISE_VERSION, .version = LEDGER_VERSION};
    g->shape = (struct shape){.step_ms = 1000, .reopen_chance = 50};
    add(g, sequence, raise, 0);
    change_stocks(g, sequence, 0);
    allow_backorders(g, sequence);
    for (uint32_t round = 1; sequence->count < commands / 4; round++) { /* one an entry is slow */
        add(g, sequence,
            (struct ledger_command){.kind = LEDGER_RESERVE,
                                    .order_id = generator_text(g, "o", round),
                                    .allow_backorder = true},
            1000);
        (chance(g, 500) ? change_stocks : count_stocks)(g, sequence, round);
        uint32_t other = round - below(g, round < 3 ? round : 3);
        struct ledger_command pay = {.kind = chance(g, 500) ? LEDGER_CONFIRM : LEDGER_RESERVE,
                                     .order_id = generator_text(g, "o", round - below(g, 2))};
        if (pay.kind == LEDGER_RESERVE) { /* an edit, which may take the place of another order */
            pay.request_id = generator_text(g, "edit", round);
            pay.mode = LEDGER_RESERVE_SET_LINES;
            pay.confirm = chance(g, 500);
            pay.replaces = chance(g, 300) ? generator_text(g, "o", other) : pay.replaces;
        }
        add(g, sequence, pay, pay.kind == LEDGER_RESERVE ? 800 : 0);
        struct ledger_command end = {.kind = LEDGER_DEDUCT,
                                     .request_id = generator_text(g, "sell", round),
                                     .order_id = generator_text(g, "o", other)};
        add(g, sequence, end, chance(g, 500) ? 500 : 0);
        end.kind = LEDGER_RELEASE;
        end.request_id = generator_text(g, "release", round);
        end.order_id = generator_text(g, "o", round > 2 ? round - 2 : round);
        add(g, sequence, end, 0);
    }
}
