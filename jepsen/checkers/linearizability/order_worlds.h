/*
 * order_worlds.h - the possible states of one order during the witness checker's replay.
 *
 * The witness checker replays an order's commands in log order (see witness_orders.c). A log
 * position is called a "key". A command is "indeterminate" if it may have taken effect at a
 * position that no response reports, so the order can have several possible pasts.
 *
 * A "world" is one such past. It consists of the order's state, the indeterminate operations that
 * have taken effect, and the order's effects on stock levels.
 *
 * The number of worlds is limited. If one has to be discarded, `dropped` is set. A failed replay
 * then proves nothing.
 *
 * This header is internal to the witness checker, and its functions are not thread-safe.
 */
#ifndef JEPSEN_ORDER_WORLDS_H
#define JEPSEN_ORDER_WORLDS_H

#include "witness/witness.h"

#define ORDER_WORLDS 128 /* maximum worlds per order */
/* The maximum number of indeterminate operations per order. The same limit applies to the
 * order's request ids. */
#define ORDER_INDETERMINATE 60
#define NO_NODE             UINT32_MAX

/* Four members are bit sets. In `used` and `kept`, bit i stands for orders.indeterminate[i]. In
 * `done` and `refused`, bit i stands for orders.requests[i]. */
struct world {
    struct order_state order;
    uint64_t used; /* bit set of the indeterminate operations that have been executed */
    /* A bit set of the indeterminate operations that were refused, and whose refusal the ledger
     * stored in order to answer retries. */
    uint64_t kept;
    uint64_t done;      /* bit set of the request ids that were granted */
    uint64_t refused;   /* bit set of the request ids that were refused */
    int64_t expires_ns; /* earliest time at which the hold can expire */
    int64_t due_ns;     /* estimated time at which it expires */
    uint32_t effects;   /* newest effect, as the head of a linked list in orders.nodes */
};

/* An element of a linked list of effects. `next` is an index into orders.nodes, or NO_NODE. */
struct node {
    uint32_t next;
    struct witness_effect effect;
};

/* The state of the replay. It handles one order at a time, and has `count` worlds. */
struct orders {
    struct witness *witness;
    const struct history *history;
    struct world worlds[ORDER_WORLDS];
    struct world next[ORDER_WORLDS]; /* scratch space for computing the next set of worlds */
    uint32_t count;
    bool dropped;
    /* The order or transfer that is being replayed. */
    uint32_t name;           /* its id; NAME_NONE for an immediate transfer */
    const uint32_t *answers; /* its operations that have a response, sorted by key */
    uint32_t answer_count;
    const uint32_t *indeterminate;
    uint32_t indeterminate_count;
    uint32_t requests[ORDER_INDETERMINATE];
    uint32_t request_count;
    HISTORY_LIST(struct node) nodes;
};

/* Returns whether the current order is the command's second order (operation.other). A second order
 * is one that the command replaces, or a new order that holds returned units. */
static inline bool orders_is_second_order(const struct orders *orders,
                                          const struct operation *command)
{
    return command->other != NAME_NONE && command->other == orders->name &&
           command->order != orders->name;
}
/* Returns whether the verdict is a refusal caused by a stock level or its warehouse. */
bool orders_is_stock_refusal(int verdict);
/* Records the facts about stock levels that follow from the operation's response. The worlds must
 * already agree with that response. */
void orders_add_facts(struct orders *orders, uint32_t operation);
/* Replays the current order or transfer from start to end. */
void orders_replay(struct orders *orders);

void order_world_copy(struct world *to, const struct world *from);
/* Adds a copy of the world, unless an equal world exists. */
void orders_add_world(struct orders *orders, const struct world *world);
/* Appends the operation's effects to the world. They take place between the keys `from` and
 * `until`. `expiry` is true if they are caused by the expiry of the hold. */
void orders_add_effects(struct orders *orders, struct world *world,
                        const struct order_effects *effects, uint32_t operation, uint64_t from,
                        uint64_t until, bool expiry);
/* Passes the effects of all worlds to the witness. An effect is marked `sure` only if every world
 * has it. */
void orders_merge_effects(struct orders *orders);

#endif
