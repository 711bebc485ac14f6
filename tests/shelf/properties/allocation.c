/*
 * allocation.c - each channel and customer gets the units that quotas and purchase limits allow,
 * and no more unless the order is forced.
 *
 * The stories have all honest episodes, and greedy buyers (episodes/baskets.c). Each command is
 * checked against the story's own book, as it was before the command and as it is afterwards.
 */
#include <stdlib.h>

#include "properties/allocation_book.h"
#include "properties/allocation_events.h"

enum { PURPOSE_ALLOCATION = 1900 };

#define TEXT(bytes) (int)(bytes).len, (const char *)(bytes).data

struct auditor {
    struct book before;
    struct book after;
    struct subscriber subscriber;
};

/* ---- what an order may take ---- */

static void check_other_shares(struct shop *shop, const struct shelf *shelf, uint32_t channel,
                               const struct division *before, const struct division *after)
{
    const struct book *book = &((const struct auditor *)shop->hooks.context)->after;
    const struct booked_quota *quotas = book->quotas[shelf_index(shop, shelf)];
    bool borrows = book_is_active(book, &quotas[channel]) && quotas[channel].borrow;
    for (uint32_t other = 1; other < CHANNELS; other++) {
        if (other == channel || after->shares[other] >= before->shares[other]) {
            continue;
        }
        shop->story->totals->borrowings++;
        if (!borrows || quotas[other].priority >= quotas[channel].priority) {
            story_fail(shop->story,
                       "an order has lowered the share of %.*s in " SHELF_FORMAT " from %" PRId64
                       " to %" PRId64,
                       TEXT(channel_name(other)), SHELF_ARGUMENTS(shelf), before->shares[other],
                       after->shares[other]);
        }
    }
}

static int64_t kept_by_all(const struct division *division)
{
    int64_t units = 0;
    for (uint32_t channel = 0; channel < CHANNELS; channel++) {
        units += division->kept[channel];
    }
    return units;
}

/* A sale of short-dated units does not lower `available`, which never included them. */
static int64_t sold_short_dated_units(const struct auditor *auditor, size_t shelf)
{
    return maximum(
        auditor->before.levels[shelf].short_dated - auditor->after.levels[shelf].short_dated, 0);
}

static void check_takings(struct shop *shop, const struct request *request,
                          const struct shelf *shelf, uint32_t channel)
{
    const struct ledger_command *command = &request->command;
    const struct auditor *auditor = shop->hooks.context;
    size_t at = shelf_index(shop, shelf);
    const struct booked_quota *quota = &auditor->after.quotas[at][channel];
    const struct division before = book_divide(&auditor->before, at);
    const struct division after = book_divide(&auditor->after, at);
    /* Restocked units are credited to the quota, even if they only make up for missing ones. A
     * backdated return of unsellable units can mark units that a count took for sellable. */
    bool is_return = command->kind == LEDGER_RETURN_ORDER || command->kind == LEDGER_CANCEL;
    bool is_backdated = command->occurred_at_ms != 0;
    bool gives_back = (is_return && (book_restocks(command, shelf) || is_backdated)) ||
                      (command->kind == LEDGER_RELEASE && is_backdated);
    if (!gives_back) {
        check_other_shares(shop, shelf, channel, &before, &after);
    }
    int64_t gain = after.kept[channel] - before.kept[channel];
    if (book_is_active(&auditor->after, quota) && quota->cap &&
        gain > maximum(quota->quantity - before.used[channel], 0)) {
        story_fail(shop->story,
                   "%.*s had used %" PRId64 " of its cap of %" PRId64 " in " SHELF_FORMAT
                   ", and took %" PRId64 " more",
                   TEXT(channel_name(channel)), before.used[channel], quota->quantity,
                   SHELF_ARGUMENTS(shelf), gain);
    }
    /* A late sale needs no stock if an observation already reflects it. */
    bool needs_stock =
        command->occurred_at_ms == 0 &&
        !(command->allow_backorder && auditor->before.levels[at].backorder_limit != 0);
    gain = kept_by_all(&after) - kept_by_all(&before);
    if (request->lots.shelf != NULL) { /* a sale can also name short-dated units */
        gain -= sold_short_dated_units(auditor, at);
    }
    if (needs_stock && gain > before.available[channel]) {
        story_fail(shop->story,
                   "an order has taken %" PRId64 " units of " SHELF_FORMAT ", but only %" PRId64
                   " were available to it",
                   gain, SHELF_ARGUMENTS(shelf), before.available[channel]);
    }
}

static void check_purchase_limits(struct shop *shop, const struct booked_order *order)
{
    struct auditor *auditor = shop->hooks.context;
    /* A limit that the command adds does not take away what the order already had. */
    struct booked_order *earlier = book_order(&auditor->before, order->id);
    if (earlier != NULL) {
        memcpy(earlier->limits, order->limits, sizeof earlier->limits);
    }
    for (size_t i = 0; i < MAX_REQUEST_LIMITS; i++) {
        const struct purchase_limit *limit = &order->limits[i];
        int64_t units = book_purchased(&auditor->after, limit);
        if (units > maximum(limit->maximum, book_purchased(&auditor->before, limit))) {
            story_fail(shop->story,
                       "%.*s has got %" PRId64 " units, but the purchase limit is %" PRId64,
                       TEXT(limit->key), units, limit->maximum);
        }
    }
}

/* ---- what a new order must get ---- */

/* The shelves that can supply a line, in order of preference. */
struct candidates {
    uint32_t count;
    size_t shelves[WAREHOUSES];
};

static struct candidates candidates_of(struct shop *shop, const struct ledger_command *command,
                                       const struct ledger_line *line)
{
    const struct auditor *auditor = shop->hooks.context;
    struct ledger_sources sources = {1, {line->warehouse}};
    struct candidates candidates = {0};
    if (line->warehouse == 0) {
        sources = book_sources(&auditor->before, command);
    }
    for (uint32_t i = 0; i < sources.count; i++) {
        for (size_t at = 0; at < shop->shelf_count; at++) {
            if (shelf_is_level(&shop->shelves[at], line->sku, sources.warehouses[i])) {
                candidates.shelves[candidates.count++] = at;
            }
        }
    }
    return candidates;
}

/* Returns how many more units of a line the order could get. */
static int64_t units_left(const struct book *book, const struct booked_order *order,
                          const struct candidates *candidates, bool is_divisible)
{
    int64_t units = 0;
    for (uint32_t i = 0; i < candidates->count; i++) {
        int64_t available = book_divide(book, candidates->shelves[i]).available[order->channel];
        units = is_divisible ? units + available : maximum(units, available);
    }
    for (size_t i = 0; i < MAX_REQUEST_LIMITS && candidates->count != 0; i++) {
        const struct purchase_limit *limit = &order->limits[i];
        if (book_limit_applies(book, limit, candidates->shelves[0])) {
            units = minimum(units, limit->maximum - book_purchased(book, limit));
        }
    }
    return units;
}

/* A single line comes from the first candidate that has all its units. */
static void check_preference(struct shop *shop, const struct booked_order *order,
                             const struct candidates *candidates, int64_t asked, int64_t granted)
{
    const struct auditor *auditor = shop->hooks.context;
    for (uint32_t i = 0; i < candidates->count; i++) {
        size_t at = candidates->shelves[i];
        if (book_divide(&auditor->before, at).available[order->channel] < asked) {
            continue;
        }
        if (order->lines[at].open + order->lines[at].sold != granted) {
            story_fail(shop->story,
                       "the order was not placed in " SHELF_FORMAT ", the first choice",
                       SHELF_ARGUMENTS(&shop->shelves[at]));
        }
        return;
    }
}

static void check_line(struct shop *shop, const struct ledger_command *command,
                       const struct ledger_line *line, const struct booked_order *order,
                       bool is_accepted)
{
    const struct auditor *auditor = shop->hooks.context;
    const struct candidates candidates = candidates_of(shop, command, line);
    int64_t granted = 0;
    int64_t from_candidates = 0;
    for (size_t at = 0; at < shop->shelf_count; at++) {
        granted += bytes_equal(shop->shelves[at].sku, line->sku)
                       ? order->lines[at].open + order->lines[at].sold
                       : 0;
    }
    for (uint32_t i = 0; i < candidates.count; i++) {
        from_candidates +=
            order->lines[candidates.shelves[i]].open + order->lines[candidates.shelves[i]].sold;
    }
    bool takes_any = command->fill == LEDGER_FILL_UNITS;
    bool may_be_dropped = granted == 0 && (command->fill == LEDGER_FILL_LINES || !is_accepted);
    bool may_be_short = granted < line->quantity && (takes_any || may_be_dropped);
    if (granted != from_candidates || (granted != line->quantity && !may_be_short)) {
        story_fail(shop->story,
                   "an order for %" PRId64 " of %.*s got %" PRId64 ", of which %" PRId64
                   " are in the right warehouses",
                   line->quantity, TEXT(line->sku), granted, from_candidates);
    }
    shop->story->totals->partial_grants += is_accepted && may_be_short;
    int64_t left =
        units_left(&auditor->after, order, &candidates, takes_any || command->split_lines);
    for (uint32_t i = 0; i < candidates.count; i++) {
        left -= sold_short_dated_units(auditor, candidates.shelves[i]);
    }
    bool stands_alone = command->fill != LEDGER_FILL_ALL || command->line_count == 1;
    if (may_be_short && stands_alone && left >= (takes_any ? 1 : line->quantity)) {
        story_fail(shop->story,
                   "an order for %" PRId64 " of %.*s got %" PRId64 ", and could have had %" PRId64
                   " more",
                   line->quantity, TEXT(line->sku), granted, left);
    }
    if (command->line_count == 1 && command->replaces.len == 0) {
        /* An order that takes any quantity is placed like an order for what it is granted. */
        check_preference(shop, order, &candidates, takes_any ? granted : line->quantity, granted);
    }
}

static bool is_refused_for_units(const struct reply *reply)
{
    bool has_failed_line = false;
    for (size_t at = 0; at < MAX_SHELVES; at++) {
        has_failed_line |= reply->is_short[at] || reply->is_limited[at];
    }
    return has_failed_line || reply->verdict == LEDGER_SKU_NOT_FOUND ||
           reply->verdict == LEDGER_WAREHOUSE_DISABLED ||
           reply->verdict == LEDGER_WAREHOUSE_NOT_FOUND;
}

/* Each line of a story's order has another SKU. */
static void check_new_order(struct shop *shop, const struct request *request,
                            const struct reply *reply)
{
    struct auditor *auditor = shop->hooks.context;
    bool is_accepted = reply->verdict == LEDGER_OK;
    bool asks_for_lots = request->lots.shelf != NULL || request->command.expires_after.len != 0;
    if (!is_accepted && (asks_for_lots || !is_refused_for_units(reply))) {
        return;
    }
    const struct booked_order order = book_terms(&auditor->after, request);
    for (uint32_t i = 0; i < request->command.line_count; i++) {
        check_line(shop, &request->command, &request->lines[i], &order, is_accepted);
    }
}

/* ---- what the ledger shows ---- */

static void expect(struct shop *shop, const struct shelf *shelf, const char *what, uint32_t channel,
                   int64_t in_ledger, int64_t in_story)
{
    if (in_ledger != in_story) {
        story_fail(shop->story,
                   SHELF_FORMAT ", %s of channel '%.*s': the ledger has %" PRId64
                                ", the story %" PRId64,
                   SHELF_ARGUMENTS(shelf), what, TEXT(channel_name(channel)), in_ledger, in_story);
    }
}

/* Returns the units that CheckStock reports as available to the channel. */
static int64_t check_stock(struct shop *shop, const struct shelf *shelf, uint32_t channel)
{
    const struct ledger_line line = {shelf->sku, shelf->warehouse, LIMIT_QUANTITY};
    const struct ledger_command reserve = {
        .kind = LEDGER_RESERVE, .lines = &line, .line_count = 1, .channel = channel_name(channel)};
    struct ledger_result result;
    struct error error;
    if (!ledger_check_stock(shop->ledger, &reserve, &result, &error)) {
        story_fail(shop->story, "CheckStock failed: %s", error.text);
        return 0;
    }
    return result.failed_line_count != 0 ? result.failed_lines[0].available : line.quantity;
}

static int64_t get_availability(struct shop *shop, const struct shelf *shelf, uint32_t channel)
{
    const struct pool_record warehouse = {1, {shelf->warehouse}};
    struct availability_query query = {.warehouses = &warehouse, .channel = channel_name(channel)};
    struct error error;
    int64_t units;
    bool is_known;
    if (!ledger_get_availability(shop->ledger, &query, shelf->sku, &units, &is_known, &error)) {
        story_fail(shop->story, "GetAvailability failed: %s", error.text);
    }
    return units;
}

static void compare_quotas(struct shop *shop, const struct shelf *shelf,
                           const struct stock_record *level, const struct division *division)
{
    const struct quota_table table = shop_quotas(shop, shelf);
    const struct quota_shares shown =
        quota_table_divide(&table, stock_available_without_quotas(level), shop->now_ms);
    int64_t sum = stock_available_if_enabled(level);
    for (uint32_t i = 0; i < table.count; i++) {
        uint32_t channel = channel_number(quota_channel(&table.quotas[i]));
        expect(shop, shelf, "used units", channel, table.quotas[i].used, division->used[channel]);
        expect(shop, shelf, "share", channel, shown.shares[i], division->shares[channel]);
        sum += shown.shares[i];
    }
    expect(shop, shelf, "all shares plus the units", NO_CHANNEL, sum, division->without_quotas);
    for (uint32_t channel = 0; channel < CHANNELS; channel++) {
        expect(shop, shelf, "GetAvailability", channel, get_availability(shop, shelf, channel),
               division->available[channel]);
        expect(shop, shelf, "CheckStock", channel, check_stock(shop, shelf, channel),
               division->available[channel]);
    }
    if ((level->backorder_limit | level->backordered) != 0) {
        story_fail(shop->story, SHELF_FORMAT " has both quotas and backorders",
                   SHELF_ARGUMENTS(shelf));
    }
}

static void compare_level(struct shop *shop, const struct book *book, const struct shelf *shelf)
{
    size_t at = shelf_index(shop, shelf);
    const struct stock_record *level = &book->levels[at];
    const struct division division = book_divide(book, at);
    int64_t quota_count = 0;
    for (uint32_t channel = 0; channel < CHANNELS; channel++) {
        quota_count += book->quotas[at][channel].campaign != 0;
    }
    shop->story->totals->compared++;
    if (level->reserved + level->backordered != division.open ||
        level->quota_count != quota_count) {
        story_fail(shop->story,
                   SHELF_FORMAT " (open units, quotas): the ledger has %" PRId64 ", %" PRId64
                                "; the story %" PRId64 ", %" PRId64,
                   SHELF_ARGUMENTS(shelf), level->reserved + level->backordered, level->quota_count,
                   division.open, quota_count);
    }
    expect(shop, shelf, "available units", NO_CHANNEL, stock_available(level),
           division.available[NO_CHANNEL]);
    if (quota_count != 0) {
        compare_quotas(shop, shelf, level, &division);
    }
}

/* ---- following the story ---- */

static bool before_command(struct shop *shop, const struct request *request,
                           struct ledger_command *command)
{
    struct auditor *auditor = shop->hooks.context;
    (void)request;
    (void)command;
    book_refresh(&auditor->after, shop);
    auditor->before = auditor->after;
    return true;
}

static void check_order_command(struct shop *shop, const struct request *request,
                                const struct reply *reply)
{
    struct auditor *auditor = shop->hooks.context;
    const struct ledger_command *command = &request->command;
    const struct booked_order *order = book_order(&auditor->after, command->order_id);
    shop->story->totals->limit_refusals += reply->verdict == LEDGER_LIMIT_EXCEEDED;
    if (order != NULL && reply->verdict == LEDGER_OK && !command->force) {
        for (const struct shelf *shelf = shop->shelves; shelf < shelves_end(shop); shelf++) {
            check_takings(shop, request, shelf, order->channel);
        }
        check_purchase_limits(shop, order);
    }
    bool creates = command->kind == LEDGER_RESERVE || command->kind == LEDGER_DEDUCT_NOW;
    if (creates && book_order(&auditor->before, command->order_id) == NULL) {
        check_new_order(shop, request, reply);
    }
}

static void check_quota_refusal(struct shop *shop, const struct shelf *shelf)
{
    const struct auditor *auditor = shop->hooks.context;
    const struct stock_record *level = &auditor->before.levels[shelf_index(shop, shelf)];
    if (level->version != 0 && (level->backorder_limit | level->backordered) == 0) {
        story_fail(shop->story, "a quota for " SHELF_FORMAT " was refused", SHELF_ARGUMENTS(shelf));
    }
}

static void after_command(struct shop *shop, const struct request *request,
                          const struct reply *reply)
{
    struct auditor *auditor = shop->hooks.context;
    if (reply->verdict == LEDGER_OK && !reply->replayed) {
        book_enter(&auditor->after, request, reply);
    }
    book_refresh(&auditor->after, shop);
    if (request->command.order_id.len != 0 && !reply->replayed) {
        check_order_command(shop, request, reply);
    }
    if (request->command.kind == LEDGER_PUT_QUOTA && reply->verdict != LEDGER_OK) {
        check_quota_refusal(shop, request->site);
    }
    for (const struct shelf *shelf = shop->shelves; shelf < shelves_end(shop); shelf++) {
        compare_level(shop, &auditor->after, shelf);
    }
    subscriber_follow(&auditor->subscriber, shop, request, reply, &auditor->before,
                      &auditor->after);
}

/* Gives most shelves their quotas early, so that many orders meet them. */
static void start_campaigns(struct shop *shop, struct random *random)
{
    for (uint32_t at = 0; at < shop->shelf_count; at++) {
        struct episode *campaign = shop_new_episode(shop, shop->plan.episode_count + at);
        if (random_percent(random, 70) && campaign != NULL) {
            campaign->shelf = &shop->shelves[at];
            shop_continue(shop, campaign, 4, run_campaign);
        }
    }
}

void check_allocation(struct story *story)
{
    struct random random = story_random(story, PURPOSE_ALLOCATION);
    struct plan plan = plan_draw(story, ALLOCATION | GREEDY_BUYERS | REACTIONS | FEEDS |
                                            MANUAL_OBSERVATIONS | UNDONE_IMPORTS);
    plan.sku_count = (uint32_t)random_between(&random, 1, MAX_SKUS);
    plan.usual_units = random_between(&random, 5, 30);
    struct auditor *auditor = memory_zalloc(sizeof *auditor);
    struct shop *shop = shop_open(story, plan);
    auditor->after.shop = shop;
    shop->hooks =
        (struct shop_hooks){.before = before_command, .after = after_command, .context = auditor};
    watch_dates(shop);
    episodes_start(shop);
    start_campaigns(shop, &random);
    shop_run(shop);
    shop_close(shop);
    free(auditor);
}
