/*
 * witness_stocks.c - replays each stock level, and checks it against the facts from the responses.
 *
 * An "effect" is a change that an operation makes to a stock level. A "fact" is what a response
 * shows about the stock level. A "key" is a position in the log.
 *
 * The replay keeps a set of possible states ("worlds", see stock_worlds.h). An effect with an exact
 * key is applied to every world, and a fact is compared with every world. An effect with an
 * interval of keys stays "open" during that interval. If a world contradicts a fact, open effects
 * are applied to explain the difference (see stock_worlds.c). An effect that is still open at the
 * end of its interval is applied there. A world has "placed" an open effect once it has applied it.
 *
 * An effect that overwrites a quantity, such as a SetStock with an unknown outcome, does not
 * commute with other effects, so it is tried at every step. If the replay fails after such an
 * effect, the verdict is unknown instead of invalid.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "linearizability/stock_worlds.h"

/* Search limits, from the cheapest to the most thorough. A replay that reaches a limit skips some
 * possibilities, and sets stocks->dropped. If that replay fails, it is repeated with the next
 * limits. The columns are expiries, tries, max_extra_effects and total_tries (see struct
 * effort). */
static const struct effort efforts[] = {
    {IN_ORDER_ALL, 2000, 2, 500000},
    {IN_ORDER_SURE, 2000, 2, 500000},
    {IN_ORDER_NONE, 2000, 2, 2000000},
    {IN_ORDER_NONE, 200000, UINT32_MAX, 10000000},
};
#define EFFORTS (sizeof efforts / sizeof *efforts)
/* Limits for the first replay, which takes the log positions of effects from the history rows. Few
 * effects are then open, so low limits are enough. If this replay fails, the stock level is
 * replayed without the rows, using `efforts`. */
static const struct effort with_rows_effort = {IN_ORDER_NONE, 2000, 2, 500000};

/* ---- steps ---- */

/* Adds the worlds in which open EFFECT_COMMAND effects took place before the current step. */
static void try_commands(struct stocks *stocks)
{
    for (uint32_t i = 0; i < stocks->count && stocks->count < STOCK_WORLDS; i++) {
        for (uint32_t slot = 0; slot < STOCK_OPEN && stocks->count < STOCK_WORLDS; slot++) {
            if (stocks->open[slot] == 0 || stocks_effect_in(stocks, slot)->kind != EFFECT_COMMAND ||
                world_is_placed(&stocks->worlds[i], slot)) {
                continue;
            }
            struct world world = stocks->worlds[i];
            if (stocks_place(stocks, &world, slot) &&
                !stock_states_equal(&world.stock, &stocks->worlds[i].stock)) {
                stocks->worlds[stocks->count++] = world;
            }
        }
    }
}

/* Frees the slot of an open effect that has been decided in every world. */
static void free_slot(struct stocks *stocks, uint32_t slot)
{
    if (stocks_effect_in(stocks, slot)->kind == EFFECT_COMMAND) {
        stocks->open_commands--;
    }
    stocks->open[slot] = 0;
    stocks->open_count--;
    for (uint32_t i = 0; i < stocks->count; i++) {
        world_set_placed(&stocks->worlds[i], slot, false);
    }
}

/* Frees the slots of the open effects that every world has placed. */
static void free_decided(struct stocks *stocks)
{
    for (uint32_t slot = 0; slot < STOCK_OPEN; slot++) {
        bool everywhere = stocks->open[slot] != 0;
        for (uint32_t i = 0; everywhere && i < stocks->count; i++) {
            everywhere = world_is_placed(&stocks->worlds[i], slot);
        }
        if (everywhere) {
            free_slot(stocks, slot);
        }
    }
}

static void adopt_next_worlds(struct stocks *stocks)
{
    memcpy(stocks->worlds, stocks->next, stocks->next_count * sizeof *stocks->next);
    stocks->count = stocks->next_count;
    if (stocks->open_count > 0) {
        free_decided(stocks);
    }
}

/* Merges worlds that have become equal. */
static void merge_equal_worlds(struct stocks *stocks)
{
    stocks->next_count = 0;
    for (uint32_t i = 0; i < stocks->count; i++) {
        stocks_keep_world(stocks, &stocks->worlds[i]);
    }
    adopt_next_worlds(stocks);
}

/* Returns the slot of an open effect, or STOCK_OPEN if it has none. A slot holds the effect's index
 * plus 1, or 0 if it is free. */
static uint32_t slot_of(const struct stocks *stocks, uint32_t effect)
{
    uint32_t slot = 0;
    while (slot < STOCK_OPEN && stocks->open[slot] != effect + 1) {
        slot++;
    }
    return slot;
}

/* Returns whether the current step is a SetStock, which hides earlier changes to the quantity. */
static bool is_set_stock_step(const struct stocks *stocks)
{
    if (stocks->step->kind != STEP_FACT) {
        return false;
    }
    const struct witness_fact *fact = &stocks->witness->facts.items[stocks->step->place];
    return fact->fact == FACT_COMMAND &&
           stocks->history->operations.items[fact->operation].function == FUNCTION_SET_STOCK;
}

/* Applies the current step to all worlds. Open effects are normally tried only in a world that
 * contradicts the step. Any other world can still place them later. Before a SetStock, however,
 * they are tried in every world, because the SetStock overwrites the quantity. An effect that took
 * place before the SetStock would never show up as a contradiction. */
static void step_all(struct stocks *stocks)
{
    bool overwrites = stocks->open_count > 0 && is_set_stock_step(stocks);
    stocks->next_count = 0;
    for (uint32_t i = 0; i < stocks->count; i++) {
        struct world world = stocks->worlds[i];
        bool agrees = stocks_apply_step(stocks, &world);
        if (agrees) {
            stocks_keep_world(stocks, &world);
        }
        if (overwrites || (!agrees && stocks->open_count > 0)) {
            stocks_explain(stocks, &stocks->worlds[i]);
        }
    }
}

/* Opens the effect of the current step. If no slot is free, the effect is dropped, as if it never
 * took place. Returns false if the dropped effect certainly took place (`sure`) before a known
 * key. */
static bool open_effect(struct stocks *stocks)
{
    const struct witness_effect *effect = &stocks->effects[stocks->step->place];
    /* Find a free slot, which holds 0. slot_of searches for its argument plus 1, and UINT32_MAX
     * + 1 wraps to 0. */
    uint32_t slot = slot_of(stocks, UINT32_MAX);
    if (slot == STOCK_OPEN) {
        stocks->dropped = true;
        return !effect->sure || effect->until == KEY_NEVER;
    }
    stocks->open[slot] = stocks->step->place + 1;
    stocks->open_count++;
    if (effect->kind == EFFECT_COMMAND) {
        stocks->open_commands++;
        stocks->dropped = true; /* a later mismatch is then unknown instead of invalid */
    }
    return true;
}

/* Handles the end of an open effect's interval. Each world that has not placed the effect places it
 * now. If the effect is not `sure`, the world is also kept without it. Returns false if no world
 * remains. */
static bool close_effect(struct stocks *stocks)
{
    uint32_t slot = slot_of(stocks, stocks->step->place);
    if (slot == STOCK_OPEN) {
        return true; /* the effect was already decided */
    }
    bool sure = stocks_effect_in(stocks, slot)->sure;
    stocks->next_count = 0;
    for (uint32_t i = 0; i < stocks->count; i++) {
        struct world world = stocks->worlds[i];
        if (!sure || world_is_placed(&world, slot)) {
            stocks_keep_world(stocks, &world);
        }
        if (world_is_placed(&world, slot)) {
            continue;
        }
        bool ok = stocks_place(stocks, &world, slot);
        if (ok && stock_is_sound(&world.stock)) {
            stocks_keep_world(stocks, &world);
        } else if (ok && sure) {
            /* The effect is certain but breaks an invariant, so other open effects must have
             * preceded it. */
            stocks_explain(stocks, &world);
        }
    }
    if (stocks->next_count == 0) {
        return false;
    }
    memcpy(stocks->worlds, stocks->next, stocks->next_count * sizeof *stocks->next);
    stocks->count = stocks->next_count;
    free_slot(stocks, slot);
    merge_equal_worlds(stocks);
    return true;
}

/* Splits every world in two: one without the current step's effect, and one with it. */
static void apply_optional_effect(struct stocks *stocks)
{
    const struct witness_effect *effect = &stocks->effects[stocks->step->place];
    stocks->next_count = 0;
    for (uint32_t i = 0; i < stocks->count; i++) {
        struct world world = stocks->worlds[i];
        stocks_keep_world(stocks, &world);
        world_add(&world, effect);
        stocks_keep_world(stocks, &world);
    }
    adopt_next_worlds(stocks);
}

static void describe_stock(char *text, size_t size, bool found, int64_t on_hand, int64_t reserved,
                           uint64_t version, int64_t incoming)
{
    char incoming_text[48] = "";
    if (incoming != 0) {
        snprintf(incoming_text, sizeof incoming_text, ", %" PRId64 " on the way", incoming);
    }
    if (found) {
        snprintf(text, size, "on hand %" PRId64 ", reserved %" PRId64 ", version %" PRIu64 "%s",
                 on_hand, reserved, version, incoming_text);
    } else {
        snprintf(text, size, "it does not exist");
    }
}

/* Describes the fact that the current step contradicts. Writes an empty string for other steps,
 * such as a command that could not be applied. */
static void describe_fact(const struct stocks *stocks, char *text, size_t size)
{
    const struct witness *witness = stocks->witness;
    const struct step *step = stocks->step;
    char seen[160];
    text[0] = '\0';
    if (step->kind != STEP_FACT) {
        return;
    }
    const struct witness_fact *fact = &witness->facts.items[step->place];
    if (fact->fact == FACT_SEEN) {
        const struct history_stock *stock = &stocks->history->stocks.items[fact->number];
        describe_stock(seen, sizeof seen, stock->found, stock->on_hand, stock->reserved,
                       stock->version, stock->incoming);
        snprintf(text, size, "; what was read: %s", seen);
    } else if (fact->fact == FACT_AVAILABLE) {
        snprintf(text, size, "; the refusal says %" PRId64 " available", fact->number);
    } else if (fact->fact == FACT_LESS) {
        snprintf(text, size, "; it was passed over for %" PRId64, fact->number);
    }
}

static void report_mismatch(const struct stocks *stocks)
{
    struct witness *witness = stocks->witness;
    const struct step *step = stocks->step;
    const struct stock_state *stock = &stocks->worlds[0].stock;
    uint32_t at = step->kind == STEP_FACT ? witness->facts.items[step->place].operation
                                          : stocks->effects[step->place].operation;
    struct bytes sku = history_sku(stocks->history, step->stock);
    char before[160];
    char seen[192];
    char place[16] = "";
    if (witness->broken) {
        return;
    }
    if (history_warehouse(stocks->history, step->stock) != 1) {
        snprintf(place, sizeof place, "@%" PRIu32, history_warehouse(stocks->history, step->stock));
    }
    describe_stock(before, sizeof before, stock->found, stock->on_hand, stock->reserved,
                   stock->version, stock->incoming);
    describe_fact(stocks, seen, sizeof seen);
    if (stocks->dropped) {
        check_unknown(witness->check, CHECK_NAMES(at),
                      "stock %.*s%s: too many effects with an unknown log position", (int)sku.len,
                      (const char *)sku.data, place);
    } else {
        check_invalid(
            witness->check, CHECK_NAMES(at),
            "stock %.*s%s does not add up: by the log before this, %s%s%s", (int)sku.len,
            (const char *)sku.data, place, before, seen,
            stocks->open_count > 0 ? ", and no operation with an unknown outcome explains it" : "");
    }
}

static bool take_step(struct stocks *stocks)
{
    if (stocks->open_commands > 0) {
        try_commands(stocks);
    }
    switch (stocks->step->kind) {
    case STEP_OPEN:
        return open_effect(stocks);
    case STEP_CLOSE:
        return close_effect(stocks);
    case STEP_MAYBE:
        apply_optional_effect(stocks);
        return true;
    case STEP_FACT:
    case STEP_RELEASE:
    case STEP_APPLY:
        break;
    }
    step_all(stocks);
    if (stocks->next_count == 0) {
        return false;
    }
    adopt_next_worlds(stocks);
    return true;
}

/* ---- replaying all stock levels ---- */

static int by_stock(const void *left, const void *right)
{
    const struct step *a = left;
    const struct step *b = right;
    if (a->stock != b->stock) {
        return a->stock < b->stock ? -1 : 1;
    }
    if (a->key != b->key) {
        return a->key < b->key ? -1 : 1;
    }
    if (a->kind != b->kind) {
        return a->kind < b->kind ? -1 : 1;
    }
    return a->place < b->place ? -1 : a->place > b->place;
}

static enum step_kind kind_of(const struct witness_effect *effect)
{
    /* `need` is the number of units that must be available for the effect to take place. */
    bool only_frees_units = effect->need == 0 && effect->reserved <= 0 && effect->on_hand >= 0;
    if (!effect->sure) {
        return STEP_MAYBE;
    }
    return only_frees_units ? STEP_RELEASE : STEP_APPLY;
}

static struct step *make_steps(const struct witness *witness, const struct witness_effect *effects,
                               uint32_t effect_count, uint32_t *count)
{
    struct step *steps =
        memory_alloc(((size_t)witness->facts.count + 2 * (size_t)effect_count + 1) * sizeof *steps);
    *count = 0;
    for (uint32_t i = 0; i < witness->facts.count; i++) {
        const struct witness_fact *fact = &witness->facts.items[i];
        steps[(*count)++] = (struct step){fact->key, fact->stock, i, STEP_FACT};
    }
    for (uint32_t i = 0; i < effect_count; i++) {
        const struct witness_effect *effect = &effects[i];
        if (effect->from == effect->until) {
            steps[(*count)++] = (struct step){effect->from, effect->stock, i, kind_of(effect)};
            continue;
        }
        steps[(*count)++] = (struct step){effect->from, effect->stock, i, STEP_OPEN};
        if (effect->until != KEY_NEVER) {
            steps[(*count)++] = (struct step){effect->until, effect->stock, i, STEP_CLOSE};
        }
    }
    qsort(steps, *count, sizeof *steps, by_stock);
    return steps;
}

static void begin_stock(struct stocks *stocks)
{
    stocks->worlds[0] = (struct world){.stock = {.found = false}};
    stocks->count = 1;
    stocks->dropped = false;
    stocks->open_count = 0;
    stocks->open_commands = 0;
    stocks->total_tries = 0;
    memset(stocks->open, 0, sizeof stocks->open);
}

/* Replays the steps of one stock level. Returns false if no world survives, and stocks->step is
 * then the step that failed. */
static bool replay_steps(struct stocks *stocks, const struct step *steps, uint32_t count,
                         const struct effort *effort)
{
    begin_stock(stocks);
    stocks->effort = effort;
    for (uint32_t i = 0; i < count; i++) {
        stocks->step = &steps[i];
        if (!take_step(stocks)) {
            return false;
        }
    }
    return true;
}

/* The steps of all stock levels, sorted by stock level. */
struct script {
    const struct witness_effect *effects;
    struct step *steps;
    uint32_t count;
    uint32_t first; /* the current stock level has the steps `first` to `end` - 1 */
    uint32_t end;
};

static struct script make_script(const struct witness *witness,
                                 const struct witness_effect *effects, uint32_t effect_count)
{
    struct script script = {.effects = effects};
    script.steps = make_steps(witness, effects, effect_count, &script.count);
    return script;
}

/* Selects the steps of `stock`. Must be called for every stock level, in ascending order. */
static void seek(struct script *script, uint32_t stock)
{
    script->first = script->end;
    while (script->end < script->count && script->steps[script->end].stock == stock) {
        script->end++;
    }
}

static bool replay(struct stocks *stocks, const struct script *script, const struct effort *effort)
{
    stocks->effects = script->effects;
    return replay_steps(stocks, script->steps + script->first, script->end - script->first, effort);
}

/* Replays a stock level from the responses alone, without history rows. Only this replay reports a
 * mismatch. */
static void replay_without_rows(struct stocks *stocks, const struct script *script)
{
    for (size_t i = 0; i < EFFORTS; i++) {
        if (replay(stocks, script, &efforts[i])) {
            return;
        }
        if (!stocks->dropped || stocks->witness->broken) {
            break;
        }
    }
    report_mismatch(stocks);
}

void witness_stocks(struct witness *witness)
{
    struct stocks *stocks = memory_zalloc(sizeof *stocks);
    uint32_t row_effect_count;
    struct witness_effect *row_effects = witness_effects_from_rows(witness, &row_effect_count);
    struct script with_rows = make_script(witness, row_effects, row_effect_count);
    struct script without_rows =
        make_script(witness, witness->effects.items, witness->effects.count);
    uint64_t seen = 0;
    uint64_t fallbacks = 0;
    stocks->witness = witness;
    stocks->history = witness->history;
    for (uint32_t stock = 0; stock < history_stock_count(witness->history); stock++) {
        seek(&with_rows, stock);
        seek(&without_rows, stock);
        if (without_rows.first == without_rows.end ||
            !stock_is_determined_by_commands(&witness->stocks[stock])) {
            continue;
        }
        seen++;
        if (!replay(stocks, &with_rows, &with_rows_effort)) {
            fallbacks++;
            replay_without_rows(stocks, &without_rows);
        }
    }
    check_add_fact(witness->check, "stocks", (int64_t)seen);
    check_add_fact(witness->check, "stocks-not-as-shown", (int64_t)fallbacks);
    free(with_rows.steps);
    free(without_rows.steps);
    free(row_effects);
    free(stocks);
}
