/*
 * goods.c - gains, losses and changes of condition within one warehouse, and the head office's
 * changes of policy.
 */
#include "episodes/episodes.h"

void deliver_goods(struct shop *shop, struct episode *episode)
{
    int64_t units = draw(episode, 1, shop->plan.usual_units);
    move_units(shop, episode, episode->shelf, GOOD, units, "delivery");
    report_movement(shop, episode, level_request(LEDGER_ADJUST_STOCK, episode->shelf, units));
}

void break_goods(struct shop *shop, struct episode *episode)
{
    int64_t units = take_units(shop, episode, chance(episode, 25) ? 15 : 2, "breakage");
    if (units != 0) {
        report_movement(shop, episode, level_request(LEDGER_ADJUST_STOCK, episode->shelf, -units));
    }
}

/* Moves units to another pile, or throws them away. */
void sort_goods(struct shop *shop, struct episode *episode)
{
    enum pile from = (enum pile)draw(episode, GOOD, INSPECTION);
    from = episode->shelf->units[from] != 0 ? from : GOOD;
    enum pile to = (enum pile)((from + draw(episode, 1, PILES)) % (PILES + 1));
    int64_t in_back_room = episode->shelf->in_back_room;
    episode->pile = from;
    int64_t units = take_units(shop, episode, chance(episode, 25) ? 15 : 3, "sorting");
    if (units == 0) {
        return;
    }
    if (to != PILES) {
        move_units(shop, episode, episode->shelf, to, units, "sorting");
        episode->shelf->in_back_room = in_back_room; /* the units stay in their room */
    }
    report_movement(shop, episode, mark_request(episode->shelf, from, to, units));
}

static void deliver_batch(struct shop *shop, struct job *job)
{
    struct ledger_command members[2] = {job->request.command, job->request.command};
    struct buffer encoded = {0};
    struct buffer lots = {0};
    encode_lots(shop, &job->request, &lots);
    members[0].lots = members[1].lots = buffer_bytes(&lots);
    members[1].sku = job->shelf->sku;
    members[1].quantity = -members[0].quantity;
    ledger_command_encode(&encoded, &members[0]);
    ledger_command_encode(&encoded, &members[1]);
    send_or_fail(shop, (struct request){.command = {.kind = LEDGER_BATCH,
                                                    .commands = {2, buffer_bytes(&encoded)}}});
    buffer_free(&encoded);
    buffer_free(&lots);
    report_finish(job);
}

/* Units had the label of another SKU. One atomic batch corrects both stock levels. It stays below
 * every approval limit, because a batch cannot wait. */
void relabel_goods(struct shop *shop, struct episode *episode)
{
    struct shelf *other =
        &shop->shelves[(shelf_index(shop, episode->shelf) + WAREHOUSES) % shop->shelf_count];
    int64_t units = other != episode->shelf ? take_units(shop, episode, 3, "relabeling") : 0;
    if (units == 0) {
        return;
    }
    move_units(shop, episode, other, GOOD, units, "relabeling");
    struct job job = {.run = deliver_batch,
                      .shelf = other,
                      .request = level_request(LEDGER_ADJUST_STOCK, episode->shelf, -units)};
    job.request.command.force = true;
    scan_lots(shop, episode, &job.request);
    job.request.command.occurred_at_ms = shop->now_ms;
    report_with(shop, episode, &job);
}

/* ---- mistakes ---- */

static void report_noted_adjustment(struct shop *shop, struct episode *episode, int64_t units)
{
    struct request request = level_request(LEDGER_ADJUST_STOCK, episode->shelf, units);
    request.command.force = true;
    request.command.occurred_at_ms = episode->noted_ms;
    scan_lots(shop, episode, &request);
    report(shop, episode, request);
}

static void reverse_adjustment(struct shop *shop, struct episode *episode)
{
    report_noted_adjustment(shop, episode, -episode->units);
}

/* The manager rejects a mistake that waits for approval. The clerk reverses any other. */
void adjust_by_mistake(struct shop *shop, struct episode *episode)
{
    episode->units = draw(episode, 1, 15);
    episode->moved = draw_parcel(shop, &episode->picking, episode->units);
    episode->units *= chance(episode, 50) ? 1 : -1;
    episode->noted_ms = shop->now_ms;
    if (shop->plan.approval_limit == 0 || episode->units <= shop->plan.approval_limit) {
        report_noted_adjustment(shop, episode, episode->units);
        shop_continue(shop, episode, 10, reverse_adjustment);
        return;
    }
    struct request request = level_request(LEDGER_ADJUST_STOCK, episode->shelf, episode->units);
    request.command.force = true;
    const struct reply reply = shop_send(shop, &request);
    if (reply.verdict != LEDGER_AWAITS_APPROVAL) {
        story_fail(shop->story, "an adjustment above the limit did not wait for approval");
        return;
    }
    request = approval_request(&request, reply.adjustment);
    request.command.kind = LEDGER_REJECT_ADJUSTMENT;
    send_or_fail(shop, request);
}

static void notice_theft(struct shop *shop, struct episode *episode)
{
    recount(shop, episode->shelf);
}

/* Nobody reports a theft. In a story of true reports, somebody notices it later. */
void steal_goods(struct shop *shop, struct episode *episode)
{
    bool is_noticed = shop_has_trait(shop, REACTIONS);
    if (!is_noticed && !shop_has_trait(shop, FALSE_REPORTS)) {
        return;
    }
    if (shop_has_version(shop, 5) && chance(episode, 30)) {
        episode->pile = (enum pile)draw(episode, DAMAGED, INSPECTION);
    }
    if (take_units(shop, episode, 3, "theft") == 0 || !is_noticed) {
        return;
    }
    episode->shelf->had_marked_units_stolen |= episode->pile != GOOD;
    if (shop->plan.max_delay == 0) {
        notice_theft(shop, episode);
    } else {
        shop_continue(shop, episode, 10, notice_theft);
    }
}

/* ---- policies, which must not keep a movement from being recorded ---- */

void change_policy(struct shop *shop, struct episode *episode)
{
    if (episode->shelf->is_new) {
        return;
    }
    bool retires = chance(episode, 30);
    struct request request =
        level_request(retires ? LEDGER_RETIRE_SKU : LEDGER_SET_POLICY, episode->shelf, 0);
    if (!retires) {
        request.command.has_safety_stock = request.command.has_low_stock_threshold = true;
        request.command.safety_stock = draw(episode, 0, 4);
        request.command.low_stock_threshold = draw(episode, 0, 4);
    }
    send_or_fail(shop, request);
}

static void enable_warehouse(struct shop *shop, const struct episode *episode, bool is_enabled)
{
    send_or_fail(shop, (struct request){.command = {.kind = LEDGER_PUT_WAREHOUSE,
                                                    .warehouse = episode->shelf->warehouse,
                                                    .has_enabled = true,
                                                    .enabled = is_enabled}});
}

static void resume_warehouse(struct shop *shop, struct episode *episode)
{
    enable_warehouse(shop, episode, true);
}

void pause_warehouse(struct shop *shop, struct episode *episode)
{
    enable_warehouse(shop, episode, false);
    shop_continue(shop, episode, 15, resume_warehouse);
}
