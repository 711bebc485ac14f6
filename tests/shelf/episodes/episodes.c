/*
 * episodes.c - the table of episodes, and the helpers that they share. See episodes.h.
 */
#include "episodes/episodes.h"

#include <assert.h>

static const struct {
    episode_step *start;
    unsigned weight;
    unsigned traits;  /* that the story must have */
    uint16_t version; /* the first ledger version that can express it */
} kinds[] = {
    {sell_at_till, 12, 0, 3},
    {sell_online, 3, REACTIONS, 4},
    {sell_by_mistake, 3, 0, 5},
    {order_on_marketplace, 10, 0, 5},
    {fill_cart, 10, REACTIONS, 3},
    {browse, 3, 0, 5},
    {deliver_goods, 10, 0, 3},
    {break_goods, 4, 0, 3},
    {sort_goods, 14, 0, 4},
    {relabel_goods, 1, 0, 5},
    {adjust_by_mistake, 2, 0, 5},
    {steal_goods, 2, MANUAL_OBSERVATIONS, 3},
    {transfer_goods, 8, 0, 3},
    {order_from_supplier, 5, 0, 3},
    {set_by_hand, 5, MANUAL_OBSERVATIONS, 3},
    {set_by_mistake, 1, MANUAL_OBSERVATIONS | REACTIONS, 5},
    {count_shelf, 5, MANUAL_OBSERVATIONS, 3},
    {send_feed, 14, FEEDS, 3},
    {import_and_undo, 4, UNDONE_IMPORTS, 4},
    {change_policy, 2, 0, 5},
    {pause_warehouse, 1, 0, 5},
    {run_campaign, 14, ALLOCATION, 5},
    {rearrange_pools, 2, ALLOCATION, 5},
    {fill_basket, 8, ALLOCATION, 5},
    {buy_greedily, 40, ALLOCATION | GREEDY_BUYERS, 5},
    {recall_lot, 8, LOTS, 5},
    {change_dates, 8, CHANGING_DATES, 5},
};

enum { KINDS = sizeof kinds / sizeof kinds[0], PURPOSE_KINDS = 1100 };

/* Each story leaves out some kinds, so that the others meet more often. Returns the sum. */
static int64_t draw_weights(const struct shop *shop, int64_t weights[KINDS])
{
    struct random random = story_random(shop->story, PURPOSE_KINDS);
    int64_t sum = 0;
    for (size_t i = 0; i < KINDS; i++) {
        bool is_possible =
            (kinds[i].traits & ~shop->plan.traits) == 0 && shop_has_version(shop, kinds[i].version);
        bool is_wanted = random_percent(&random, 65) || kinds[i].start == deliver_goods;
        weights[i] = is_possible && is_wanted ? kinds[i].weight : 0;
        if (kinds[i].start == import_and_undo && is_possible && !shop_has_trait(shop, REACTIONS)) {
            weights[i] = 15; /* such a story is about the undo */
        }
        sum += weights[i];
    }
    return sum;
}

void episodes_start(struct shop *shop)
{
    int64_t weights[KINDS];
    int64_t sum = draw_weights(shop, weights);
    if (shop_has_trait(shop, ALLOCATION)) {
        open_pools(shop);
    }
    for (uint32_t i = 0; i < shop->plan.episode_count; i++) {
        struct episode *episode = shop_new_episode(shop, i);
        if (episode == NULL) {
            continue;
        }
        size_t kind = 0;
        for (int64_t left = draw(episode, 0, sum - 1); kind < KINDS - 1 && left >= weights[kind];) {
            left -= weights[kind++];
        }
        shop_continue(shop, episode, 30, kinds[kind].start);
    }
}

/* ---- false reports ---- */

int64_t stated_time(struct shop *shop, struct episode *episode)
{
    if (shop_has_trait(shop, FALSE_REPORTS) && chance(episode, 15)) {
        return shop->now_ms - SECOND_MS * draw(episode, 1, 20 * shop->plan.step_ms / SECOND_MS);
    }
    return shop->now_ms;
}

int64_t stated_figure(struct shop *shop, struct episode *episode, int64_t figure)
{
    if (shop_has_trait(shop, FALSE_REPORTS) && chance(episode, 40)) {
        return maximum(figure + draw(episode, -5, 5), 0);
    }
    return figure;
}

/* ---- shelves ---- */

static void move_parcel(struct shop *shop, struct episode *episode, struct shelf *shelf,
                        enum pile pile, int sign, const char *why)
{
    int64_t units = sign * parcel_total(episode->moved);
    parcel_add(&shelf->lots[pile], episode->moved, sign);
    shelf->units[pile] += units;
    if (pile != GOOD && shelf->first_marked_ms == 0) {
        shelf->first_marked_ms = shop->now_ms;
    }
    assert(shelf->units[pile] >= 0);
    if (shop->hooks.moved != NULL) {
        shop->hooks.moved(shop, shelf, pile, units);
    }
    int64_t in_back_room = shelf->in_back_room + (chance(episode, 50) ? units : 0);
    shelf->in_back_room = minimum(maximum(in_back_room, 0), shelf_total(shelf));
    story_note(shop->story,
               "at %.3f s, %s of %s, %+" PRId64 ": the shelf " SHELF_FORMAT " has %" PRId64
               " good, %" PRId64 " damaged, %" PRId64 " in inspection",
               (double)(shop->now_ms - START_MS) / SECOND_MS, why, episode->id, units,
               SHELF_ARGUMENTS(shelf), shelf->units[GOOD], shelf->units[DAMAGED],
               shelf->units[INSPECTION]);
}

void take_parcel(struct shop *shop, struct episode *episode, struct shelf *shelf, enum pile pile,
                 struct parcel parcel, const char *why)
{
    episode->moved = parcel;
    parcel_add(&episode->away, parcel, 1);
    move_parcel(shop, episode, shelf, pile, -1, why);
}

void move_units(struct shop *shop, struct episode *episode, struct shelf *shelf, enum pile pile,
                int64_t units, const char *why)
{
    if (units < 0) {
        take_parcel(shop, episode, shelf, pile,
                    pick_from(shelf->lots[pile], &episode->picking, -units), why);
    } else {
        episode->moved = unload(shop, episode, units);
        move_parcel(shop, episode, shelf, pile, 1, why);
    }
}

/* Before ledger version 5, a movement of units that orders hold cannot be recorded. */
static int64_t untouchable_units(const struct shop *shop, const struct episode *taker)
{
    int64_t units = 0;
    for (size_t i = 0; i < MAX_EPISODES && !shop_has_version(shop, 5); i++) {
        const struct episode *order = &shop->episodes[i];
        units += order->shelf == taker->shelf && order->confirmed_ms != 0 ? order->units : 0;
    }
    return taker->pile == GOOD ? units : 0;
}

int64_t take_units(struct shop *shop, struct episode *episode, int64_t max_units, const char *why)
{
    int64_t units = minimum(draw(episode, 1, max_units), episode->shelf->units[episode->pile] -
                                                             untouchable_units(shop, episode));
    if (units <= 0) {
        return 0;
    }
    move_units(shop, episode, episode->shelf, episode->pile, -units, why);
    return units;
}

void unpack_units(struct shop *shop, struct episode *episode, struct shelf *shelf, int64_t units,
                  struct ledger_command *command)
{
    enum pile pile = episode->pile;
    if (shop_has_version(shop, 4) && chance(episode, 10)) {
        command->discard = true;
        episode->moved = unload(shop, episode, units);
        return;
    }
    if (shop_has_version(shop, 4) && chance(episode, 40)) {
        pile = (enum pile)draw(episode, GOOD, INSPECTION);
        command->condition = condition_of(pile);
    }
    move_units(shop, episode, shelf, pile, units, "arrival");
}
