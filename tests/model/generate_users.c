/*
 * generate_users.c - a few users, who share a few tokens. See generator.h.
 */
#include "generator.h"

static void give_grants(struct generator *g, struct ledger_command *command)
{
    struct buffer room = {.data = g->grants, .capacity = sizeof g->grants};
    uint32_t count = below(g, 4);
    for (uint32_t i = 0; i < count; i++) {
        struct ledger_grant grant = {.role = (enum ledger_role)(1 + below(g, 7))};
        if (grant.role < LEDGER_ROLE_ADMIN || grant.role >= LEDGER_ROLE_RECORD || chance(g, 20)) {
            grant.warehouse = below(g, 3);
            grant.sku_prefix = chance(g, 300) ? generator_sku(below(g, 3)) : bytes_of(NULL, 0);
        }
        ledger_grant_write(&room, &grant);
    }
    command->grants = (struct ledger_grants){count, buffer_bytes(&room)};
}

static void give_limits(struct generator *g, struct ledger_command *command)
{
    struct buffer room = {.data = g->limits, .capacity = sizeof g->limits};
    uint32_t count = chance(g, 700) ? 0 : 1 + below(g, 2);
    for (uint32_t i = 0; i < count; i++) {
        struct ledger_limit limit = {
            .method = i == 0 || chance(g, 50) ? bytes_of(NULL, 0) : BYTES_LITERAL("Reserve"),
            .per_second = below(g, 5) * 100,
            .at_once = 1 + below(g, 10),
        };
        ledger_limit_write(&room, &limit);
    }
    command->limits = (struct ledger_limits){count, buffer_bytes(&room)};
}

/* Of each beginning there are two: people would take one for the other. */
static struct bytes some_hash(struct generator *g)
{
    static const char *const beginnings[] = {
        "01234567cdef0123456789abcdef0123456789abcdef0123456789abcdef012",
        "11234567cdef0123456789abcdef0123456789abcdef0123456789abcdef012",
        "21234567cdef0123456789abcdef0123456789abcdef0123456789abcdef012",
        "31234567cdef0123456789abcdef0123456789abcdef0123456789abcdef012",
        "41234567cdef0123456789abcdef0123456789abcdef0123456789abcdef012",
        "51234567cdef0123456789abcdef0123456789abcdef0123456789abcdef012",
    };
    const char *beginning = beginnings[below(g, 6)];
    return generator_text(g, beginning, below(g, 2));
}

void generator_user_command(struct generator *g, struct ledger_command *command)
{
    command->kind = chance(g, 300)   ? LEDGER_SET_USER
                    : chance(g, 80)  ? LEDGER_REMOVE_USER
                    : chance(g, 800) ? LEDGER_ADD_TOKEN
                                     : LEDGER_REMOVE_TOKEN;
    command->user = generator_text(g, "user", below(g, 3));
    if (command->kind == LEDGER_SET_USER) {
        give_grants(g, command);
        give_limits(g, command);
    } else if (command->kind != LEDGER_REMOVE_USER) {
        command->token_hash = some_hash(g);
    }
    if (command->kind == LEDGER_REMOVE_TOKEN && chance(g, 700)) {
        command->token_hash.len = 8;
    }
    command->has_ttl = command->kind == LEDGER_ADD_TOKEN && chance(g, 400);
    if (command->has_ttl) {
        command->ttl_ms = 1 + (int64_t)sim_random_below(&g->random, (uint64_t)g->shape.ttl_ms);
        generator_note_moment(g, g->ledger_ms + command->ttl_ms, false);
    }
}
