/*
 * episodes.h - what people and systems do to the shelves, and the helpers that they share.
 *
 * Most of them act first and report later. An episode may depend on a reply of the ledger only if
 * the story has the trait REACTIONS. Other stories can therefore be played again with different
 * delays, and the same things happen.
 */
#ifndef TESTS_SHELF_EPISODES_EPISODES_H
#define TESTS_SHELF_EPISODES_EPISODES_H

#include "delivery.h"
#include "episodes/lots.h"
#include "shop.h"

#define OPENING_IMPORT "opening"

/* Schedules the first step of each of the plan's episodes. */
void episodes_start(struct shop *shop);

/* ---- the first steps ---- */

episode_step sell_at_till, sell_online, sell_by_mistake, order_on_marketplace, fill_cart, browse;
episode_step deliver_goods, break_goods, sort_goods, relabel_goods, adjust_by_mistake, steal_goods;
episode_step transfer_goods, order_from_supplier;
episode_step set_by_hand, set_by_mistake, count_shelf, send_feed, import_and_undo;
episode_step change_policy, pause_warehouse;
episode_step run_campaign, rearrange_pools, fill_basket, buy_greedily;

/* ---- campaigns.c ---- */

enum { NO_CHANNEL = 0, CHANNELS = 4, CUSTOMERS = 2, POOLS = 2 };

/* The name of NO_CHANNEL is empty. */
struct bytes channel_name(uint32_t channel);
uint32_t channel_number(struct bytes name);
struct bytes pool_name(uint32_t pool);
/* Returns the latitude and longitude of a city. */
struct bytes draw_position(struct episode *episode);
/* Creates the pools, and gives the warehouses their positions. */
void open_pools(struct shop *shop);

/* ---- baskets.c ---- */

/* These functions change a Reserve or DeductNow that has a line for the episode's shelf. They do
 * nothing unless the story has the trait ALLOCATION. */

/* Adds the episode's channel and its customer's purchase limits. Some requests omit them. */
void add_terms(struct shop *shop, struct episode *order, struct request *request);
/* Sometimes adds lines for other SKUs, `fill` and `near`, and replaces `sources` with a pool. */
void make_basket(struct shop *shop, struct episode *order, struct request *request);

/* ---- fraud.c ---- */

/* Like episodes_start, for a dishonest user. The episodes are numbered from first_index on. */
void fraud_start(struct shop *shop, uint32_t first_index);
/* Sends false steps of the episode's order, which has `units` units. */
episode_step tamper_with_order;
/* Returns the units that the episode's order or transfer shows as sold or in transit. */
int64_t fraud_units_away(struct shop *shop, const struct episode *fraud);

/* ---- random choices ---- */

static inline int64_t draw(struct episode *episode, int64_t low, int64_t high)
{
    return random_between(&episode->random, low, high);
}

static inline bool chance(struct episode *episode, unsigned percent)
{
    return random_percent(&episode->random, percent);
}

/* These return the current time and the true figure, or sometimes wrong ones if the story has the
 * trait FALSE_REPORTS. */
int64_t stated_time(struct shop *shop, struct episode *episode);
int64_t stated_figure(struct shop *shop, struct episode *episode, int64_t figure);

/* ---- shelves ---- */

/* Removes these units from the shelf. */
void take_parcel(struct shop *shop, struct episode *episode, struct shelf *shelf, enum pile pile,
                 struct parcel parcel, const char *why);
/* Removes units of any lots if `units` is negative. Otherwise adds units, as `unload` gives them.
 */
void move_units(struct shop *shop, struct episode *episode, struct shelf *shelf, enum pile pile,
                int64_t units, const char *why);
/* Removes 1 to max_units units from the episode's shelf and pile, and returns their number. Returns
 * 0 if the pile is empty. */
int64_t take_units(struct shop *shop, struct episode *episode, int64_t max_units, const char *why);
/* Puts arriving units on a shelf in a random condition, or discards them, and sets the fields of
 * `command` that say so. Without those fields, the units would belong to the episode's pile. */
void unpack_units(struct shop *shop, struct episode *episode, struct shelf *shelf, int64_t units,
                  struct ledger_command *command);

/* ---- requests ---- */

enum ledger_condition condition_of(enum pile pile);
void add_line(struct request *request, const struct shelf *shelf, int64_t units);
void state_marks(struct ledger_command *command, const int64_t units[PILES]);
struct request level_request(enum ledger_command_kind kind, const struct shelf *shelf,
                             int64_t quantity);
/* If `to` is PILES, the units are written off. */
struct request mark_request(const struct shelf *shelf, enum pile from, enum pile to, int64_t units);
/* A command on the episode's order or transfer. It has a line for the episode's shelf, unless
 * `units` is 0. */
struct request order_request(enum ledger_command_kind kind, const struct episode *episode,
                             int64_t units);
struct request transfer_request(enum ledger_command_kind kind, const struct episode *episode,
                                int64_t units);
/* A command on the episode's count, with a line for the episode's shelf if `units` is at least 0.
 */
struct request count_request(enum ledger_command_kind kind, const struct episode *episode,
                             int64_t units);
/* Gives a Reserve or DeductNow with one line both warehouses as `sources`. */
void let_ledger_choose_warehouse(struct episode *order, struct request *request);
struct request approval_request(const struct request *pending, uint64_t adjustment);
/* Sends a request that the ledger has no reason to refuse. */
void send_or_fail(struct shop *shop, struct request request);
/* Sends a request that the ledger may refuse, and returns whether it was accepted. */
bool ask(struct shop *shop, struct request request);

#endif
