/*
 * shop.c - the shop's opening, clock and jobs. See shop.h.
 */
#include "shop.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

#include "episodes/episodes.h"

enum {
    PURPOSE_PLAN = 1000,
    PURPOSE_OPENING,
    PURPOSE_LOTS,
    PURPOSE_PICKING = 500,
    PURPOSE_ARRIVALS = 2000
};

struct random story_random(const struct story *story, uint64_t purpose)
{
    return random_sequence(story->seed, purpose);
}

struct plan plan_draw(const struct story *story, unsigned traits)
{
    struct random random = story_random(story, PURPOSE_PLAN);
    struct plan plan = {.traits = traits, .step_ms = MINUTE_MS};
    /* Stories are short, because a later observation hides a wrong stock level. */
    plan.episode_count = (uint32_t)random_between(&random, 4, 40);
    plan.sku_count = random_percent(&random, 60) ? 1 : (uint32_t)random_between(&random, 2, 3);
    plan.usual_units = random_percent(&random, 60) ? 5 : 30;
    plan.approval_limit = random_percent(&random, 40) ? random_between(&random, 4, 12) : 0;
    plan.deliveries_wait = random_percent(&random, 50);
    plan.keeps_missing_marks = random_percent(&random, 30);
    plan.has_backorders = random_percent(&random, 40) && story->ledger_version >= 5;
    plan.tills_lack_stock_role = random_percent(&random, 50);
    plan.max_delay = random_percent(&random, 50) ? 5 : 30;
    plan.max_delay = story->is_punctual ? 0 : plan.max_delay;
    if (random_percent(&random, 50) && story->ledger_version >= 5) {
        plan.traits |= ALLOCATION;
    }
    plan.purchase_limit = random_between(&random, 2, 8);
    plan.unusual_units = random_between(&random, 1, 10);
    plan.unusual_percent = random_between(&random, 0, 100);
    if (random_percent(&random, 50) && story->ledger_version >= 5) {
        plan.traits |= LOTS;
    }
    if (random_percent(&random, 50) && (plan.traits & LOTS) != 0) {
        plan.traits |= TRUE_LOTS;
    }
    plan.min_shelf_life_ms = random_percent(&random, 50) ? 2 * DAY_MS : 0;
    return plan;
}

/* ---- jobs ---- */

void shop_schedule(struct shop *shop, int64_t due_ms, const struct job *job)
{
    assert(due_ms >= shop->now_ms);
    struct job **place = &shop->jobs;
    while (*place != NULL && (*place)->due_ms <= due_ms) {
        place = &(*place)->next;
    }
    struct job *copy = memory_copy(job, sizeof *job);
    copy->due_ms = due_ms;
    copy->next = *place;
    *place = copy;
}

int64_t shop_time_after(const struct shop *shop, int64_t after_ms, int64_t millisecond)
{
    int64_t earliest_ms = shop->now_ms + after_ms;
    int64_t time_ms = earliest_ms - earliest_ms % SECOND_MS + millisecond;
    return time_ms >= earliest_ms ? time_ms : time_ms + SECOND_MS;
}

static void run_step(struct shop *shop, struct job *job)
{
    shop->story->totals->actions += !shop->is_replay;
    job->step(shop, job->episode);
}

void shop_continue(struct shop *shop, struct episode *episode, int64_t max_steps,
                   episode_step *step)
{
    int64_t after_ms = random_between(&episode->random, SECOND_MS, max_steps * shop->plan.step_ms);
    shop_schedule(shop, shop_time_after(shop, after_ms, 2 * (int64_t)episode->index),
                  &(struct job){.run = run_step, .episode = episode, .step = step});
}

void shop_run(struct shop *shop)
{
    while (shop->jobs != NULL) {
        struct job *job = shop->jobs;
        shop->jobs = job->next;
        shop->now_ms = job->due_ms;
        if (shop->story->violation[0] == '\0') {
            job->run(shop, job);
        }
        free(job);
    }
    shop->now_ms += SECOND_MS;
}

struct episode *shop_new_episode(struct shop *shop, uint32_t index)
{
    assert(index < MAX_EPISODES);
    if ((shop->story->omitted_episodes >> index & 1) != 0) {
        return NULL;
    }
    struct episode *episode = &shop->episodes[index];
    episode->index = index;
    episode->random = story_random(shop->story, index);
    episode->picking = story_random(shop->story, PURPOSE_PICKING + index);
    episode->arrival = story_random(shop->story, PURPOSE_ARRIVALS + index +
                                                     shop->plan.arrival_seed * MAX_EPISODES);
    episode->shelf = &shop->shelves[sim_random_below(&episode->random, shop->shelf_count)];
    if (shop_has_trait(shop, ALLOCATION)) {
        episode->channel = (uint32_t)sim_random_below(&episode->random, CHANNELS);
        episode->customer = (uint32_t)sim_random_below(&episode->random, CUSTOMERS);
    }
    snprintf(episode->id, sizeof episode->id, "e%" PRIu8, (uint8_t)index);
    snprintf(episode->second_id, sizeof episode->second_id, "f%" PRIu8, (uint8_t)index);
    return episode;
}

struct shelf *shop_find_shelf(struct shop *shop, struct bytes sku, uint32_t warehouse)
{
    for (struct shelf *shelf = shop->shelves; shelf < shelves_end(shop); shelf++) {
        if (shelf_is_level(shelf, sku, warehouse)) {
            return shelf;
        }
    }
    return NULL;
}

/* ---- opening and closing ---- */

static void set_up(struct shop *shop, struct request request)
{
    struct reply reply = shop_send(shop, &request);
    if (reply.verdict != LEDGER_OK) {
        story_fail(shop->story, "opening the shop failed with %s",
                   ledger_verdict_name(reply.verdict));
    }
}

static void open_shelf(struct shop *shop, struct shelf *shelf, struct random *random)
{
    struct random picking = story_random(shop->story, PURPOSE_LOTS + shelf_index(shop, shelf));
    bool has_lots = shop_has_trait(shop, LOTS);
    if (has_lots && shelf->warehouse == 1) {
        open_lots(shop, shelf, &picking);
    }
    shelf->is_new = random_percent(random, 15) && shop_has_version(shop, 5);
    if (shelf->is_new) {
        return;
    }
    shelf->units[GOOD] = random_between(random, 0, shop->plan.usual_units);
    struct request set = level_request(LEDGER_SET_STOCK, shelf, shelf->units[GOOD]);
    if (random_percent(random, 50)) {
        set.command.as_of_ms = shop->now_ms;
        set.command.import_id = BYTES_LITERAL(OPENING_IMPORT);
    }
    shelf->lots[GOOD] = draw_parcel(shop, &picking, shelf->units[GOOD]);
    if (shop_has_trait(shop, TRUE_LOTS) || random_percent(&picking, 70)) {
        name_lots(&set, shelf, shelf->lots[GOOD]);
    }
    set_up(shop, set);
    if (has_lots && random_percent(&picking, 85)) {
        set_lot_policies(shop, shelf, &picking);
    }
    shelf->starts_with_lots = shop_stock_level(shop, shelf).has_lots != 0;
    if (shop->plan.has_backorders) {
        struct request policy = level_request(LEDGER_SET_POLICY, shelf, 0);
        policy.command.has_backorder_limit = true;
        policy.command.backorder_limit = 20;
        set_up(shop, policy);
    }
}

static void change_settings(struct shop *shop)
{
    const struct plan *plan = &shop->plan;
    bool has_approvals = plan->approval_limit != 0;
    bool has_alerts = shop_has_trait(shop, ALLOCATION);
    const struct ledger_command change = {.kind = LEDGER_CHANGE_SETTINGS,
                                          .has_largest_adjustment = has_approvals,
                                          .has_larger_adjustments_wait = has_approvals,
                                          .has_larger_deliveries_wait =
                                              has_approvals && plan->deliveries_wait,
                                          .has_keep_missing_marks = plan->keeps_missing_marks,
                                          .has_reserve_failed_events = true,
                                          .has_unusual_units = has_alerts,
                                          .has_unusual_percent = has_alerts,
                                          .settings = {.largest_adjustment = plan->approval_limit,
                                                       .larger_adjustments_wait = 1,
                                                       .larger_deliveries_wait = 1,
                                                       .keep_missing_marks = 1,
                                                       .reserve_failed_events = 1,
                                                       .unusual_units = plan->unusual_units,
                                                       .unusual_percent = plan->unusual_percent}};
    set_up(shop, (struct request){.command = change});
}

struct shop *shop_open(struct story *story, struct plan plan)
{
    static const char *const skus[MAX_SKUS] = {"A", "B", "AC"}; /* two share the prefix A */
    struct random random = story_random(story, PURPOSE_OPENING);
    struct error error;
    struct shop *shop = memory_zalloc(sizeof *shop);
    shop->story = story;
    shop->plan = plan;
    shop->now_ms = shop->script_ms = OPENING_MS;
    shop->shelf_count = plan.sku_count * WAREHOUSES;
    shop->store = memory_store_new();
    shop->ledger = ledger_open(memory_store_interface(shop->store), &error);
    assert(shop->ledger != NULL);
    story_note(story, "a new ledger");
    set_up(shop, (struct request){
                     .command = {.kind = LEDGER_RAISE_VERSION, .version = story->ledger_version}});
    for (uint32_t i = 0; i < shop->shelf_count; i++) {
        shop->shelves[i].sku = bytes_of_string(skus[i / WAREHOUSES]);
        shop->shelves[i].warehouse = 1 + i % WAREHOUSES;
    }
    for (uint32_t i = 0; i < shop->shelf_count; i++) {
        open_shelf(shop, &shop->shelves[i], &random);
    }
    change_settings(shop);
    return shop;
}

void shop_close(struct shop *shop)
{
    assert(shop->jobs == NULL);
    struct ledger_audit *audit = memory_alloc(sizeof *audit);
    struct error error;
    if (!ledger_audit_run(memory_store_interface(shop->store), audit, &error)) {
        story_fail(shop->story, "the audit failed: %s", error.text);
    } else if (audit->violation_count != 0) {
        story_fail(shop->story, "audit: %s", audit->violations[0]);
    }
    free(audit);
    ledger_close(shop->ledger);
    memory_store_free(shop->store);
    free(shop);
}
