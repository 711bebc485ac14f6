/*
 * stock_worlds.c - applies effects to the possible states of a stock level (see stock_worlds.h).
 *
 * A "world" is one possible state. An "open" effect is a change that may or may not have
 * happened yet. To "place" an effect is to apply it in one world.
 *
 * If a world contradicts a response, open effects are placed immediately before that response to
 * explain it. Only minimal sets are placed, because any further effect can still be placed later.
 * Interchangeable effects form a group and are placed in the order of their deadlines, so the
 * search only has to choose how many to take from each group.
 *
 * If a limit is exceeded, the least likely possibilities are dropped and stocks->dropped is set.
 */
#include "stock_worlds.h"

bool world_is_placed(const struct world *world, uint32_t slot)
{
    return (world->placed[slot / 64] >> slot % 64 & 1) != 0;
}

void world_set_placed(struct world *world, uint32_t slot, bool placed)
{
    uint64_t bit = UINT64_C(1) << slot % 64;
    if (placed) {
        world->placed[slot / 64] |= bit;
    } else {
        world->placed[slot / 64] &= ~bit;
    }
}

/* ---- applying effects ---- */

/* Returns whether the effect can apply to the stock level. An effect that adds on-hand or incoming
 * units creates a missing stock level. */
static bool can_apply(const struct witness_effect *effect, const struct stock_state *stock)
{
    return stock->found || effect->on_hand > 0 || effect->incoming > 0;
}

void world_add(struct world *world, const struct witness_effect *effect)
{
    bool creates = !world->stock.found && can_apply(effect, &world->stock);
    world->stock.found |= creates;
    world->stock.on_hand += effect->on_hand;
    world->stock.reserved += effect->reserved;
    world->stock.incoming += effect->incoming;
    if (effect->on_hand != 0 || creates) {
        world->stock.version++;
    }
}

bool stocks_place(const struct stocks *stocks, struct world *world, uint32_t slot)
{
    const struct witness_effect *effect = &stocks->effects[stocks->open[slot] - 1];
    world_set_placed(world, slot, true);
    if (effect->kind == EFFECT_COMMAND) {
        return stock_run(&world->stock, stocks->history,
                         &stocks->history->operations.items[effect->operation]) == HF_OK;
    }
    world_add(world, effect);
    return world->stock.found;
}

/* Returns whether the command may have been refused because of the largest_adjustment setting.
 * check_settings.c checks those refusals. */
static bool may_exceed_setting(const struct stocks *stocks, const struct operation *command)
{
    return command->verdict == HF_LIMIT_EXCEEDED &&
           names_find(&stocks->history->texts, BYTES_LITERAL("largest_adjustment")) != NAME_NONE;
}

/* Runs the command `at` in the world, and returns whether the model reproduces its response.
 * Refusals that the model cannot check are accepted without running the command. */
static bool agrees_with_command(const struct stocks *stocks, struct world *world, uint32_t at)
{
    const struct operation *command = &stocks->history->operations.items[at];
    if (command->verdict == HF_REQUEST_EXPIRED || command->verdict == HF_BATCH_REFUSED ||
        stocks->witness->uncheckable[at] || may_exceed_setting(stocks, command)) {
        return true;
    }
    if (stock_run(&world->stock, stocks->history, command) != command->verdict) {
        return false;
    }
    return command->answered_count == 0 ||
           stock_matches_response(&world->stock, &stocks->history->stocks.items[command->answered]);
}

/* Returns the units that the operation `at` can take from the stock level.
 *
 * Three restrictions normally apply:
 * - Safety stock cannot be taken.
 * - Nothing can be taken from a retired stock level.
 * - Only a transfer can take units from a disabled warehouse.
 *
 * For the following commands, this function ignores the restrictions and returns all unreserved
 * units. That may be more than the ledger allows.
 * - An adjustment, which is exempt from the restrictions.
 * - A command that names a second order. Units taken over from that order are exempt.
 * - A Deduct. It is restricted only if the order's hold had ended, and this function cannot tell
 *   whether it had. */
static int64_t available_to(const struct stocks *stocks, const struct stock_state *stock,
                            uint32_t at)
{
    const struct operation *command = &stocks->history->operations.items[at];
    enum event_function function = (enum event_function)command->function;
    if (command->other != NAME_NONE || function == FUNCTION_DEDUCT ||
        function == FUNCTION_ADJUST_STOCK) {
        return stock_unreserved(stock);
    }
    bool closed = stock->retired || (stock->disabled && !function_is_transfer(function));
    return closed ? 0 : stock_available(stock);
}

bool stocks_apply_step(const struct stocks *stocks, struct world *world)
{
    const struct step *step = stocks->step;
    if (step->kind == STEP_APPLY || step->kind == STEP_RELEASE) {
        const struct witness_effect *effect = &stocks->effects[step->place];
        if (!can_apply(effect, &world->stock) ||
            (effect->need > 0 &&
             available_to(stocks, &world->stock, effect->operation) < effect->need)) {
            return false;
        }
        world_add(world, effect);
        return stock_is_sound(&world->stock);
    }
    if (step->kind != STEP_FACT) {
        return stock_is_sound(&world->stock);
    }
    const struct witness_fact *fact = &stocks->witness->facts.items[step->place];
    int64_t available = available_to(stocks, &world->stock, fact->operation);
    switch (fact->fact) {
    case FACT_NEED:
        return stock_is_sound(&world->stock) && world->stock.found && available >= fact->number;
    case FACT_AVAILABLE:
        return stock_is_sound(&world->stock) && stock_is_for_sale(&world->stock) &&
               stock_available(&world->stock) == fact->number;
    case FACT_LESS:
        return stock_is_sound(&world->stock) && (!world->stock.found || available < fact->number);
    case FACT_MISSING:
        return !stock_is_for_sale(&world->stock);
    case FACT_DISABLED:
        return stock_is_for_sale(&world->stock) && world->stock.disabled;
    case FACT_SEEN:
        return stock_is_sound(&world->stock) &&
               stock_matches_response(&world->stock, &stocks->history->stocks.items[fact->number]);
    case FACT_COMMAND:
        return stock_is_sound(&world->stock) && agrees_with_command(stocks, world, fact->operation);
    }
    return false;
}

/* ---- worlds ---- */

const struct witness_effect *stocks_effect_in(const struct stocks *stocks, uint32_t slot)
{
    return &stocks->effects[stocks->open[slot] - 1];
}

/* Counts the world's inversions. An inversion is a pair of open expiries that is out of order: one
 * expiry is placed, although the other was due earlier and is not placed. */
static uint32_t count_inversions(const struct stocks *stocks, const struct world *world)
{
    uint32_t inversions = 0;
    if (stocks->open_count == 0) {
        return 0;
    }
    for (uint32_t slot = 0; slot < STOCK_OPEN; slot++) {
        if (stocks->open[slot] == 0 || !stocks_effect_in(stocks, slot)->expiry ||
            !world_is_placed(world, slot)) {
            continue;
        }
        for (uint32_t other = 0; other < STOCK_OPEN; other++) {
            if (stocks->open[other] != 0 && stocks_effect_in(stocks, other)->expiry &&
                !world_is_placed(world, other) &&
                stocks_effect_in(stocks, other)->due_ns < stocks_effect_in(stocks, slot)->due_ns) {
                inversions++;
            }
        }
    }
    return inversions;
}

/* Handles a new world when stocks->next is full. The world with the most inversions is the least
 * likely, and is dropped. That may be the new world itself. */
static void drop_least_likely(struct stocks *stocks, const struct world *world)
{
    uint32_t worst = 0;
    stocks->dropped = true;
    for (uint32_t i = 1; i < STOCK_WORLDS; i++) {
        if (stocks->next[i].inversions > stocks->next[worst].inversions) {
            worst = i;
        }
    }
    if (world->inversions < stocks->next[worst].inversions) {
        stocks->next[worst] = *world;
    }
}

void stocks_keep_world(struct stocks *stocks, const struct world *world)
{
    for (uint32_t i = 0; i < stocks->next_count; i++) {
        const struct world *other = &stocks->next[i];
        if (stock_states_equal(&other->stock, &world->stock) &&
            memcmp(other->placed, world->placed, sizeof world->placed) == 0) {
            return;
        }
    }
    struct world kept = *world;
    kept.inversions = count_inversions(stocks, world);
    if (stocks->next_count == STOCK_WORLDS) {
        drop_least_likely(stocks, &kept);
        return;
    }
    stocks->next[stocks->next_count++] = kept;
}

/* ---- explaining a response with open effects ---- */

/* Returns whether the effect is an "ordered" expiry. Ordered expiries form one group, and are
 * placed only in order of due time. effort->expiries selects which expiries are ordered. */
static bool is_ordered_expiry(const struct stocks *stocks, const struct witness_effect *effect)
{
    enum in_order expiries = stocks->effort->expiries;
    return effect->expiry &&
           (expiries == IN_ORDER_ALL || (expiries == IN_ORDER_SURE && effect->sure));
}

static bool are_interchangeable(const struct stocks *stocks, const struct witness_effect *a,
                                const struct witness_effect *b)
{
    if (is_ordered_expiry(stocks, a) || is_ordered_expiry(stocks, b)) {
        return is_ordered_expiry(stocks, a) && is_ordered_expiry(stocks, b);
    }
    return a->kind == EFFECT_ADD && b->kind == EFFECT_ADD && a->on_hand == b->on_hand &&
           a->reserved == b->reserved && a->incoming == b->incoming && a->sure == b->sure;
}

/* Returns whether `a` should be placed after `b`. The two effects are in the same group. */
static bool comes_later(const struct stocks *stocks, const struct witness_effect *a,
                        const struct witness_effect *b)
{
    return is_ordered_expiry(stocks, a) ? a->due_ns > b->due_ns : a->until > b->until;
}

/* Adds the open effect in `slot` to its group, and creates the group if necessary. The final loop
 * is an insertion sort that keeps the most urgent effect first. */
static void add_to_group(struct stocks *stocks, uint32_t slot)
{
    const struct witness_effect *effect = stocks_effect_in(stocks, slot);
    uint32_t group = 0;
    while (group < stocks->group_count &&
           !are_interchangeable(
               stocks, stocks_effect_in(stocks, stocks->effect_group[group].slots[0]), effect)) {
        group++;
    }
    if (group == STOCK_GROUPS) {
        stocks->dropped = true;
        return;
    }
    if (group == stocks->group_count) {
        stocks->effect_group[group].count = 0;
        stocks->group_count++;
    }
    /* Ordered expiries are tried in only one sequence, so other possibilities are dropped. */
    stocks->dropped |= is_ordered_expiry(stocks, effect);
    struct effect_group *effect_group = &stocks->effect_group[group];
    uint32_t at = effect_group->count++;
    for (; at > 0 &&
           comes_later(stocks, stocks_effect_in(stocks, effect_group->slots[at - 1]), effect);
         at--) {
        effect_group->slots[at] = effect_group->slots[at - 1];
    }
    effect_group->slots[at] = slot;
}

static void group_open_effects(struct stocks *stocks, const struct world *world)
{
    stocks->group_count = 0;
    for (uint32_t slot = 0; slot < STOCK_OPEN; slot++) {
        if (stocks->open[slot] != 0 && !world_is_placed(world, slot)) {
            add_to_group(stocks, slot);
        }
    }
}

/* Returns whether the current choice of effects includes an explanation that was already found. */
static bool includes_known_explanation(const struct stocks *stocks)
{
    for (uint32_t i = 0; i < stocks->found_count; i++) {
        bool includes = true;
        for (uint32_t group = 0; group < stocks->group_count; group++) {
            includes &= stocks->chosen[group] >= stocks->found[i][group];
        }
        if (includes) {
            return true;
        }
    }
    return false;
}

/* Places the chosen effects of the kind `wanted`. Returns false if one of the effects cannot take
 * place. */
static bool place_chosen(const struct stocks *stocks, struct world *world, enum effect_kind wanted)
{
    for (uint32_t group = 0; group < stocks->group_count; group++) {
        const struct effect_group *effect_group = &stocks->effect_group[group];
        if (stocks_effect_in(stocks, effect_group->slots[0])->kind != wanted) {
            continue;
        }
        for (uint32_t i = 0; i < stocks->chosen[group]; i++) {
            if (!stocks_place(stocks, world, effect_group->slots[i])) {
                return false;
            }
        }
    }
    return true;
}

/* Tries the current choice, which takes the first stocks->chosen[g] effects of each group g. If
 * commands such as SetStock are open, two sequences are tried:
 * - the chosen commands, followed by the chosen additive effects (EFFECT_ADD);
 * - the additive effects, followed by the commands.
 * A command between two additive effects need not be tried, because that is equivalent to a
 * different choice. */
static void try_chosen(struct stocks *stocks, const struct world *from)
{
    static const enum effect_kind kinds[] = {EFFECT_COMMAND, EFFECT_ADD};
    bool found = false;
    stocks->tries++;
    stocks->total_tries++;
    if (includes_known_explanation(stocks)) {
        return;
    }
    int sequences = stocks->open_commands > 0 ? 2 : 1;
    for (int first = 0; first < sequences; first++) {
        struct world world = *from;
        if (place_chosen(stocks, &world, kinds[first]) &&
            place_chosen(stocks, &world, kinds[1 - first]) && stocks_apply_step(stocks, &world)) {
            stocks_keep_world(stocks, &world);
            found = true;
        }
    }
    if (found && stocks->found_count < STOCK_WORLDS) {
        memcpy(stocks->found[stocks->found_count++], stocks->chosen, sizeof stocks->chosen);
    }
}

/* Tries every way to choose `left` more effects from the groups numbered `group` and higher. */
static void choose(struct stocks *stocks, const struct world *from, uint32_t group, uint32_t left)
{
    if (stocks->tries >= stocks->effort->tries ||
        stocks->total_tries >= stocks->effort->total_tries) {
        stocks->dropped = true;
        return;
    }
    if (group + 1 == stocks->group_count) {
        if (left <= stocks->effect_group[group].count) {
            stocks->chosen[group] = left;
            try_chosen(stocks, from);
            stocks->chosen[group] = 0;
        }
        return;
    }
    for (uint32_t count = 0; count <= left && count <= stocks->effect_group[group].count; count++) {
        stocks->chosen[group] = count;
        choose(stocks, from, group + 1, left - count);
    }
    stocks->chosen[group] = 0;
}

void stocks_explain(struct stocks *stocks, const struct world *from)
{
    uint32_t open_total = 0;
    group_open_effects(stocks, from);
    if (stocks->group_count == 0) {
        return;
    }
    for (uint32_t group = 0; group < stocks->group_count; group++) {
        open_total += stocks->effect_group[group].count;
    }
    memset(stocks->chosen, 0, sizeof stocks->chosen);
    stocks->found_count = 0;
    stocks->tries = 0;
    /* Try sets of 1, 2, 3, ... effects. `last` is the largest size to try. Once an explanation
     * of size n is found, only sizes up to n + max_extra_effects are tried. If that skips any
     * size, `dropped` is set. */
    uint32_t last = open_total;
    for (uint32_t total = 1; total <= last && stocks->tries < stocks->effort->tries; total++) {
        choose(stocks, from, 0, total);
        if (stocks->found_count > 0 && last == open_total &&
            open_total - total > stocks->effort->max_extra_effects) {
            last = total + stocks->effort->max_extra_effects;
            stocks->dropped = true;
        }
    }
}
