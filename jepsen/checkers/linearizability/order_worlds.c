/*
 * order_worlds.c - maintains the possible states of an order, and merges their effects on stock
 * levels (see order_worlds.h). Each possible state, with the effects that led to it, is a "world".
 */
#include "order_worlds.h"

void order_world_copy(struct world *to, const struct world *from)
{
    order_copy(&to->order, &from->order);
    to->used = from->used;
    to->kept = from->kept;
    to->done = from->done;
    to->refused = from->refused;
    to->expires_ns = from->expires_ns;
    to->due_ns = from->due_ns;
    to->effects = from->effects;
}

/* Compares the lists of effects that start at the nodes `a` and `b`. Worlds share the older parts
 * of their lists, so the comparison ends at the first common node. */
static bool same_effects(const struct orders *orders, uint32_t a, uint32_t b)
{
    while (a != b) {
        if (a == NO_NODE || b == NO_NODE) {
            return false;
        }
        const struct witness_effect *one = &orders->nodes.items[a].effect;
        const struct witness_effect *other = &orders->nodes.items[b].effect;
        if (one->operation != other->operation || one->stock != other->stock ||
            one->on_hand != other->on_hand || one->reserved != other->reserved ||
            one->incoming != other->incoming || one->from != other->from ||
            one->until != other->until) {
            return false;
        }
        a = orders->nodes.items[a].next;
        b = orders->nodes.items[b].next;
    }
    return true;
}

static bool is_known(const struct orders *orders, const struct world *world)
{
    for (uint32_t i = 0; i < orders->count; i++) {
        const struct world *other = &orders->worlds[i];
        if (other->used == world->used && other->kept == world->kept &&
            other->done == world->done && other->refused == world->refused &&
            other->expires_ns == world->expires_ns &&
            order_states_equal(&other->order, &world->order) &&
            same_effects(orders, other->effects, world->effects)) {
            return true;
        }
    }
    return false;
}

void orders_add_world(struct orders *orders, const struct world *world)
{
    if (is_known(orders, world)) {
        return;
    }
    if (orders->count == ORDER_WORLDS) {
        orders->dropped = true;
        return;
    }
    order_world_copy(&orders->worlds[orders->count++], world);
}

void orders_add_effects(struct orders *orders, struct world *world,
                        const struct order_effects *effects, uint32_t operation, uint64_t from,
                        uint64_t until, bool expiry)
{
    for (uint32_t i = 0; i < effects->count; i++) {
        const struct order_effect *effect = &effects->items[i];
        if (orders->nodes.count == orders->nodes.capacity) {
            orders->nodes.capacity = orders->nodes.capacity * 2 + 64;
            orders->nodes.items = memory_realloc(
                orders->nodes.items, orders->nodes.capacity * sizeof *orders->nodes.items);
        }
        /* Put the new node at the head of the world's list. */
        orders->nodes.items[orders->nodes.count] = (struct node){world->effects,
                                                                 {.from = from,
                                                                  .until = until,
                                                                  .on_hand = effect->on_hand,
                                                                  .reserved = effect->reserved,
                                                                  .need = effect->need,
                                                                  .incoming = effect->incoming,
                                                                  .due_ns = world->due_ns,
                                                                  .stock = effect->stock,
                                                                  .operation = operation,
                                                                  .order = orders->name,
                                                                  .kind = EFFECT_ADD,
                                                                  .sure = true,
                                                                  .expiry = expiry}};
        world->effects = orders->nodes.count++;
    }
}

/* ---- merging the effects of all worlds ---- */

static struct witness_effect *find_effect(struct witness *witness, uint32_t first,
                                          const struct witness_effect *effect)
{
    for (uint32_t i = first; i < witness->effects.count; i++) {
        struct witness_effect *other = &witness->effects.items[i];
        if (other->operation == effect->operation && other->stock == effect->stock &&
            other->on_hand == effect->on_hand && other->reserved == effect->reserved &&
            other->incoming == effect->incoming && other->expiry == effect->expiry &&
            other->need == effect->need) {
            return other;
        }
    }
    return NULL;
}

static bool world_has(const struct orders *orders, const struct world *world,
                      const struct witness_effect *effect)
{
    for (uint32_t at = world->effects; at != NO_NODE; at = orders->nodes.items[at].next) {
        const struct witness_effect *other = &orders->nodes.items[at].effect;
        if (other->operation == effect->operation && other->stock == effect->stock &&
            other->on_hand == effect->on_hand && other->reserved == effect->reserved &&
            other->incoming == effect->incoming && other->expiry == effect->expiry) {
            return true;
        }
    }
    return false;
}

void orders_merge_effects(struct orders *orders)
{
    struct witness *witness = orders->witness;
    uint32_t first = witness->effects.count;
    for (uint32_t i = 0; i < orders->count; i++) {
        for (uint32_t at = orders->worlds[i].effects; at != NO_NODE;
             at = orders->nodes.items[at].next) {
            const struct witness_effect *effect = &orders->nodes.items[at].effect;
            struct witness_effect *known =
                orders->count > 1 ? find_effect(witness, first, effect) : NULL;
            if (known == NULL) {
                witness_add_effect(witness, *effect);
                continue;
            }
            /* Another world has the same effect. Widen its range of log positions to cover both. */
            if (effect->from < known->from) {
                known->from = effect->from;
            }
            if (effect->until > known->until) {
                known->until = effect->until;
            }
        }
    }
    if (orders->count <= 1) {
        return; /* with a single world, every effect is certain */
    }
    /* An effect is certain (`sure`) only if every world has it. */
    for (uint32_t i = first; i < witness->effects.count; i++) {
        struct witness_effect *effect = &witness->effects.items[i];
        for (uint32_t k = 0; k < orders->count; k++) {
            effect->sure &= world_has(orders, &orders->worlds[k], effect);
        }
    }
}
