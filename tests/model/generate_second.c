/*
 * generate_second.c - a shop in which one person may change little alone: what is asked for waits,
 * and others approve it, reject it, or come too late. Left to itself chance seldom finds the number
 * of one that waits.
 */
#include "generator.h"

static const int64_t day_ms = 86400000;

enum { SKUS = 3, MOST_ALONE = 3 };

static void add(struct generator *g, struct sequence *sequence, struct ledger_command command)
{
    sequence_entry_add(generator_next_entry(g, sequence), command_pool_add(g->pool, &command));
}

static struct bytes some_person(struct generator *g)
{
    uint32_t number = below(g, 3);
    return generator_text(g, "person", number);
}

/* The same of one number whenever it is asked for, but for who asks: so it may be sent again. */
static void ask(struct generator *g, struct sequence *sequence, uint32_t number)
{
    struct ledger_command command = {.kind =
                                         number % 2 == 0 ? LEDGER_SET_STOCK : LEDGER_ADJUST_STOCK,
                                     .request_id = generator_text(g, "ask", number),
                                     .sku = generator_sku(number / 2 % SKUS),
                                     .quantity = number * 7 % 41,
                                     .force = number % 12 == 0,
                                     .reason = BYTES_LITERAL("because")};
    if (command.kind == LEDGER_ADJUST_STOCK && number % 8 == 1) {
        command.quantity = -command.quantity;
    }
    command.quantity += command.quantity == 0;
    command.actor = chance(g, 950) ? some_person(g) : bytes_of(NULL, 0);
    if (number % 3 == 0) { /* authenticated users, whose ids collide */
        command.authenticated = true;
        command.request_id = generator_text(g, "shared", number / 9);
    }
    add(g, sequence, command);
}

/* One of the last that wait, perhaps: about two of three that are asked for do. */
static void decide(struct generator *g, struct sequence *sequence, uint32_t round, uint32_t asked)
{
    uint32_t likely = asked * (600 + below(g, 200)) / 1000;
    struct ledger_command command = {
        .kind = chance(g, 800) ? LEDGER_APPROVE_ADJUSTMENT : LEDGER_REJECT_ADJUSTMENT,
        .request_id = generator_text(g, "decide", chance(g, 50) ? round / 2 : round),
        .adjustment = 1 + likely,
        .remark = generator_text(g, "remark", round),
    };
    command.actor = chance(g, 980) ? some_person(g) : bytes_of(NULL, 0);
    command.reason = chance(g, 500) ? generator_text(g, "reason", round) : bytes_of(NULL, 0);
    command.requested_at_ms = chance(g, 100) ? generator_requested_at(g) : 0;
    add(g, sequence, command);
}

static void order(struct generator *g, struct sequence *sequence, uint32_t round)
{
    struct ledger_line line = {generator_sku(below(g, SKUS)), 0, 1 + below(g, 6)};
    struct ledger_command command = {.kind = chance(g, 500) ? LEDGER_RESERVE : LEDGER_DEDUCT_NOW,
                                     .order_id = generator_text(g, "o", round)};
    sequence_entry_add(generator_next_entry(g, sequence),
                       command_pool_add_with_lines(g->pool, &command, &line, 1));
}

static void count(struct generator *g, struct sequence *sequence, uint32_t round)
{
    struct ledger_line line = {generator_sku(below(g, SKUS)), 0, 0};
    struct ledger_command command = {.kind = LEDGER_OPEN_COUNT,
                                     .request_id = generator_text(g, "open", round),
                                     .count_id = generator_text(g, "c", round)};
    add(g, sequence, command);
    command.kind = LEDGER_SUBMIT_COUNT;
    command.request_id = generator_text(g, "submit", round);
    command.actor = some_person(g);
    line.quantity = below(g, 30);
    sequence_entry_add(generator_next_entry(g, sequence),
                       command_pool_add_with_lines(g->pool, &command, &line, 1));
    command.kind = LEDGER_POST_COUNT;
    command.request_id = generator_text(g, "post", round);
    command.actor = some_person(g);
    add(g, sequence, command);
}

static void change_settings(struct generator *g, struct sequence *sequence, uint32_t round,
                            bool they_wait)
{
    struct ledger_command command = {
        .kind = LEDGER_CHANGE_SETTINGS,
        .request_id = generator_text(g, "settings", round),
        .has_largest_adjustment = true,
        .has_larger_adjustments_wait = true,
        .settings = {.largest_adjustment = MOST_ALONE, .larger_adjustments_wait = they_wait}};
    add(g, sequence, command);
}

void generator_make_second(struct generator *g, struct sequence *sequence, uint32_t commands)
{
    const struct ledger_command raise = {.kind = LEDGER_RAISE_VERSION, .version = LEDGER_VERSION};
    uint32_t asked = 0;
    g->shape = (struct shape){.step_ms = 1000, .reopen_chance = 50};
    add(g, sequence, raise);
    for (uint32_t i = 0; i < SKUS - 1; i++) { /* one is made by who is approved */
        ask(g, sequence, 2 * i);
    }
    change_settings(g, sequence, 0, true);
    for (uint32_t round = 1; sequence->count < commands / 2; round++) {
        uint32_t what = below(g, 100);
        if (what < 40) {
            ask(g, sequence, chance(g, 100) ? round / 2 + 100 : round + 100);
            asked++;
        } else if (what < 75) {
            decide(g, sequence, round, asked);
        } else if (what < 88) {
            order(g, sequence, round);
        } else if (what < 97) {
            count(g, sequence, round);
        } else if (what < 99) {
            g->time_ms += below(g, 8) * day_ms;
        } else {
            change_settings(g, sequence, 2 * round, false);
            ask(g, sequence, round + 100);
            change_settings(g, sequence, 2 * round + 1, true);
        }
    }
}
