/*
 * order_worlds.h - of the witness of one order (witness_orders.c): what it may have been through,
 * and what all these worlds together say of stocks.
 *
 * Internal to the witness. Bounded: so many worlds; whatever is left out for it is remembered
 * (`dropped`), for then nothing is proven. Threads: one.
 */
#ifndef JEPSEN_ORDER_WORLDS_H
#define JEPSEN_ORDER_WORLDS_H

#include "witness/witness.h"

#define ORDER_WORLDS 128 /* of one order */
#define ORDER_HIDDEN 60  /* operations of one order without a known place, and request ids */
#define NO_NODE      UINT32_MAX

struct world {
    struct order_state order;
    uint64_t used;      /* hidden operations */
    uint64_t kept;      /* those of which an attempt was refused with what the last one was told */
    uint64_t done;      /* request ids that were executed, and granted */
    uint64_t refused;   /* request ids that were executed, and refused */
    int64_t expires_ns; /* not before */
    int64_t due_ns;     /* a guess */
    uint32_t effects;   /* the last of them, a node */
};

struct node {
    uint32_t next;
    struct witness_effect effect;
};

struct orders {
    struct witness *witness;
    const struct history *history;
    struct world worlds[ORDER_WORLDS];
    struct world next[ORDER_WORLDS];
    uint32_t count;
    bool dropped;
    /* of the order at hand, or the transfer */
    uint32_t name;           /* NAME_NONE: a transfer at once */
    const uint32_t *answers; /* by key */
    uint32_t answer_count;
    const uint32_t *hidden;
    uint32_t hidden_count;
    uint32_t requests[ORDER_HIDDEN];
    uint32_t request_count;
    HISTORY_LIST(struct node) nodes;
};

/* Does the command name the order at hand beside its own? */
static inline bool orders_name_beside(const struct orders *orders, const struct operation *command)
{
    return command->other != NAME_NONE && command->other == orders->name &&
           command->order != orders->name;
}
/* A verdict that stocks are the reason of. */
bool orders_is_on_stock(int verdict);
/* What the operation, which the worlds agree with, tells of stocks. */
void orders_add_facts(struct orders *orders, uint32_t operation);
/* The order at hand, from its beginning to its end. */
void orders_replay(struct orders *orders);

void order_world_copy(struct world *to, const struct world *from);
/* Unless there is one like it. */
void orders_add_world(struct orders *orders, const struct world *world);
/* What the operation does to stocks in this world. */
void orders_add_effects(struct orders *orders, struct world *world,
                        const struct order_effects *effects, uint32_t operation, uint64_t from,
                        uint64_t until, bool expiry);
/* To the witness. What the worlds have in common is sure; what only some have is not. */
void orders_tell_effects(struct orders *orders);

#endif
