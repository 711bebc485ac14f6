/*
 * stock_worlds.h - the possible states of one stock level during the witness checker's replay.
 *
 * An effect is a change to the stock level, and a key is a log position. An effect is "open" while
 * the replay is inside the range of keys in which the effect may have taken place. A "world" is one
 * state that agrees with all responses so far, together with the set of open effects that have been
 * applied ("placed") in it. witness_stocks.c explains the replay.
 *
 * The numbers of worlds, open effects and combinations to try are limited. If a limit forces the
 * replay to skip a possibility, `dropped` is set. A failed replay then proves nothing. This header
 * is internal to stock_worlds.c and witness_stocks.c, and its functions are not thread-safe.
 */
#ifndef JEPSEN_STOCK_WORLDS_H
#define JEPSEN_STOCK_WORLDS_H

#include "stock_rules.h"
#include "witness/witness.h"

#define STOCK_WORLDS 256 /* maximum worlds per stock level */
#define STOCK_OPEN   256 /* maximum effects that are open at the same time */
#define STOCK_GROUPS 24  /* maximum groups of interchangeable open effects */

/* A replay can assume that holds expire in the order of their due times, whatever their quantities.
 * That leaves fewer combinations to try. This enum selects the expiries for which the replay makes
 * the assumption: all, only those that certainly took place (witness_effect.sure), or none. */
enum in_order { IN_ORDER_ALL, IN_ORDER_SURE, IN_ORDER_NONE };

/* Limits on one replay of a stock level:
 * - `tries` limits the combinations of open effects that are tried for one response.
 * - `total_tries` limits the combinations for the whole replay.
 * - If the smallest combination that explains a response has n effects, no combination of more than
 *   n + `max_extra_effects` is tried. */
struct effort {
    enum in_order expiries;
    uint32_t tries;
    uint32_t max_extra_effects;
    uint64_t total_tries;
};

struct world {
    struct stock_state stock;
    uint64_t placed[STOCK_OPEN / 64]; /* bit set of the open effects applied, by slot */
    /* Number of pairs of expiries applied in the opposite order of their due times. */
    uint32_t inversions;
};

/* The kinds of step in a replay:
 * - STEP_OPEN and STEP_CLOSE begin and end the range of an effect whose exact key is unknown.
 * - STEP_FACT compares the worlds with a response.
 * - STEP_RELEASE applies an effect that only frees units, and STEP_APPLY applies any other effect
 *   that certainly took place.
 * - STEP_MAYBE applies an effect that took place either at this key or never.
 * Steps with the same key run in the order of the enum. STEP_RELEASE precedes STEP_APPLY so that a
 * command can take the units that it releases, as when one order replaces another. */
enum step_kind { STEP_CLOSE, STEP_FACT, STEP_RELEASE, STEP_APPLY, STEP_MAYBE, STEP_OPEN };

struct step {
    uint64_t key;
    uint32_t stock;
    uint32_t place; /* index into witness->facts or stocks->effects */
    enum step_kind kind;
};

struct effect_group {
    uint32_t count;
    uint32_t slots[STOCK_OPEN]; /* interchangeable open effects, earliest deadline first */
};

/* The state of the replay. It handles one stock level at a time, and has `count` worlds. */
struct stocks {
    struct witness *witness;
    const struct history *history;
    const struct witness_effect *effects; /* the effects that are being replayed */
    struct world worlds[STOCK_WORLDS];
    struct world next[STOCK_WORLDS]; /* the worlds that survive the current step */
    uint32_t count;
    uint32_t next_count;
    bool dropped;
    uint32_t open[STOCK_OPEN]; /* slot -> effect index + 1, or 0 if the slot is free */
    uint32_t open_count;
    uint32_t open_commands; /* open effects of kind EFFECT_COMMAND */
    const struct step *step;
    /* Scratch space of stocks_explain. */
    struct effect_group effect_group[STOCK_GROUPS];
    uint32_t group_count;
    uint32_t chosen[STOCK_GROUPS];              /* group -> number of its effects being tried */
    uint32_t found[STOCK_WORLDS][STOCK_GROUPS]; /* values of `chosen` that explained the step */
    uint32_t found_count;
    uint32_t tries;
    uint64_t total_tries;
    const struct effort *effort;
};

bool world_is_placed(const struct world *world, uint32_t slot);
void world_set_placed(struct world *world, uint32_t slot, bool placed);
/* Adds the effect's changes to the world's stock level, without checking them. */
void world_add(struct world *world, const struct witness_effect *effect);

const struct witness_effect *stocks_effect_in(const struct stocks *stocks, uint32_t slot);
/* Applies the open effect in `slot` to the world. Returns false if it cannot take place there. */
bool stocks_place(const struct stocks *stocks, struct world *world, uint32_t slot);
/* Applies the current step to the world. Returns whether the world is consistent with the step. */
bool stocks_apply_step(const struct stocks *stocks, struct world *world);
/* Adds the world to those that remain after the current step, unless an equal one is there. */
void stocks_keep_world(struct stocks *stocks, const struct world *world);
/* Finds the minimal sets of open effects that make `from` consistent with the current step, and
 * keeps the resulting worlds. */
void stocks_explain(struct stocks *stocks, const struct world *from);

#endif
