/*
 * feeds.c - an ERP exports the shelves of a warehouse, and an importer sends the file later. Some
 * imports are wrong, and are undone.
 */
#include "episodes/episodes.h"

/* ---- the importer ---- */

static void send_row(struct shop *shop, struct job *feed, struct shelf *shelf)
{
    const int64_t *figures = feed->figures[shelf_index(shop, shelf)];
    struct job row = {.run = report_deliver,
                      .episode = feed->episode,
                      .request = feed->request,
                      .arrival = {random_next(&feed->arrival)}};
    struct ledger_command *command = &row.request.command;
    row.request.site = shelf;
    shelf->has_net_figure |= command->net_of_unsellable;
    row.request.lots = feed->row_lots[shelf_index(shop, shelf)];
    command->kind = LEDGER_SET_STOCK;
    command->sku = shelf->sku;
    command->sku_prefix = bytes_of(NULL, 0);
    command->quantity = figures[GOOD];
    command->force = !shop_has_version(shop, 4);
    if (command->has_damaged) {
        state_marks(command, figures);
    }
    if (command->quantity >= 0 || shop_has_version(shop, 5)) {
        report_deliver(shop, &row);
    }
}

static bool covers(const struct ledger_command *feed, const struct shelf *shelf)
{
    return shelf->warehouse == feed->warehouse && bytes_begin_with(shelf->sku, feed->sku_prefix);
}

/* A complete feed omits empty shelves. The importer sends 0 for those that the ledger knows. */
static void import_file(struct shop *shop, struct job *job)
{
    const struct ledger_command *feed = &job->request.command;
    bool is_complete = feed->kind == LEDGER_COMPLETE_IMPORT;
    if (is_complete) {
        send_or_fail(shop, (struct request){.command = {.kind = LEDGER_COMPLETE_IMPORT,
                                                        .import_id = feed->import_id,
                                                        .warehouse = feed->warehouse,
                                                        .sku_prefix = feed->sku_prefix,
                                                        .as_of_ms = feed->as_of_ms},
                                            .site = job->request.site});
    }
    for (struct shelf *shelf = shop->shelves; shelf < shelves_end(shop); shelf++) {
        bool is_empty = job->is_empty[shelf_index(shop, shelf)];
        bool is_left_to_ledger =
            is_complete && is_empty && shop_stock_level(shop, shelf).version == 0;
        if (covers(feed, shelf) && !is_left_to_ledger) {
            send_row(shop, job, shelf);
        }
    }
    report_finish(job);
}

/* ---- the ERP ---- */

/* The ERP fetches its orders from the ledger, so it knows those that were confirmed by then. */
static int64_t paid_units(const struct shop *shop, const struct shelf *shelf, int64_t until_ms)
{
    int64_t units = 0;
    for (size_t i = 0; i < MAX_EPISODES; i++) {
        const struct episode *order = &shop->episodes[i];
        if (order->shelf == shelf && order->confirmed_ms != 0 && order->confirmed_ms <= until_ms) {
            units += order->units;
        }
    }
    return units;
}

/* A figure that leaves out blocked units is completed with the ledger's lots, so those must be
 * right. */
static bool may_omit_blocked_units(const struct shop *shop)
{
    return !shop_has_trait(shop, FALSE_REPORTS) &&
           (!shop_has_trait(shop, LOTS) || shop_has_trait(shop, TRUE_LOTS));
}

static struct ledger_command draw_format(struct shop *shop, struct episode *episode)
{
    struct ledger_command feed = {.kind = LEDGER_SET_STOCK,
                                  .warehouse = episode->shelf->warehouse,
                                  .import_id = bytes_of_string(episode->id),
                                  .as_of_ms = stated_time(shop, episode)};
    if (chance(episode, 40) || shop->plan.works_by_prefix) {
        feed.sku_prefix = bytes_of(episode->shelf->sku.data, 1);
    }
    if (!shop_has_version(shop, 4)) {
        return feed;
    }
    feed.by_lot = observes_lots(shop, episode);
    feed.net_of_confirmed = chance(episode, 40) && !feed.by_lot;
    /* Such a figure is completed with the marks, which only true reports determine in any order. */
    feed.net_of_unsellable = chance(episode, 30) && !feed.by_lot && may_omit_blocked_units(shop);
    if (!shop_has_version(shop, 5)) {
        return feed;
    }
    feed.kind = chance(episode, 30) ? LEDGER_COMPLETE_IMPORT : LEDGER_SET_STOCK;
    feed.has_damaged = chance(episode, 20);
    /* An ERP does not know which paid units the ledger has backordered, and subtracts them all. The
     * flag also makes the ledger take 0 literally. Without it, that depends on the reports so far.
     */
    feed.net_of_backordered =
        feed.net_of_confirmed && (shop->plan.has_backorders || shop_has_trait(shop, FALSE_REPORTS));
    if (feed.net_of_confirmed && chance(episode, 40)) {
        feed.orders_until_ms = feed.as_of_ms - draw(episode, 1, 10) * shop->plan.step_ms;
    }
    return feed;
}

/* Lists the lots of a row. Some files leave out the blocked lots. The units of each such lot are
 * either left out too, or reported without a lot. */
static void export_lots(struct shop *shop, struct episode *episode, struct job *job,
                        const struct shelf *shelf)
{
    int64_t *figure = &job->figures[shelf_index(shop, shelf)][GOOD];
    struct listed_lots *lots = &job->row_lots[shelf_index(shop, shelf)];
    /* A row without any lot is not an observation by lot unless the stock level has had lots. */
    bool lists_empty_lots = !may_omit_blocked_units(shop) || !shelf->starts_with_lots;
    bool omits_blocked = (shelf->starts_with_lots || !is_blocked(shop, shelf, FRESH_LOT)) &&
                         may_omit_blocked_units(shop) && !job->request.command.has_damaged &&
                         random_percent(&episode->picking, 50);
    *lots = (struct listed_lots){.shelf = shelf,
                                 .parcel = observed_lots(shop, episode, shelf, *figure)};
    for (uint32_t lot = FIRST_LOT; lot < LOT_COUNT; lot++) {
        if (omits_blocked && is_blocked(shop, shelf, lot)) {
            *figure -= random_percent(&episode->picking, 50) ? lots->parcel.units[lot] : 0;
        } else {
            lots->is_listed[lot] = lots->parcel.units[lot] != 0 || lists_empty_lots;
        }
    }
}

static struct job export_file(struct shop *shop, struct episode *episode, bool is_wrong)
{
    struct job job = {.run = import_file,
                      .request = {.command = draw_format(shop, episode), .site = episode->shelf}};
    const struct ledger_command *feed = &job.request.command;
    int64_t until_ms = feed->orders_until_ms != 0 ? feed->orders_until_ms : shop->now_ms;
    for (struct shelf *shelf = shop->shelves; shelf < shelves_end(shop); shelf++) {
        int64_t *figures = job.figures[shelf_index(shop, shelf)];
        figures[GOOD] = stated_figure(shop, episode, shelf->units[GOOD]);
        figures[DAMAGED] = shelf->units[DAMAGED];
        figures[INSPECTION] = shelf->units[INSPECTION];
        if (is_wrong) {
            figures[GOOD] = chance(episode, 30) ? 0 : draw(episode, 0, 2 * shop->plan.usual_units);
            figures[DAMAGED] = chance(episode, 70) ? 0 : draw(episode, 0, 3);
            figures[INSPECTION] = 0;
        }
        figures[GOOD] += feed->net_of_unsellable ? 0 : figures[DAMAGED] + figures[INSPECTION];
        figures[GOOD] -= feed->net_of_confirmed ? paid_units(shop, shelf, until_ms) : 0;
        int64_t blocked = feed->net_of_unsellable && !is_wrong ? blocked_units(shop, shelf) : 0;
        job.is_empty[shelf_index(shop, shelf)] =
            (figures[GOOD] | figures[DAMAGED] | figures[INSPECTION] | blocked) == 0;
        figures[GOOD] -= blocked;
        if (feed->by_lot) {
            export_lots(shop, episode, &job, shelf);
        }
    }
    return job;
}

void send_feed(struct shop *shop, struct episode *episode)
{
    struct job job = export_file(shop, episode, false);
    report_with(shop, episode, &job);
}

/* ---- undo ---- */

static struct request undo_request(const struct episode *import)
{
    return (struct request){
        .command = {.kind = LEDGER_UNDO_IMPORT, .import_id = bytes_of_string(import->id)},
        .site = import->shelf};
}

/* A dry run changes nothing, and lists what the undo then does. */
static struct reply try_undo(struct shop *shop, struct episode *import)
{
    struct request request = undo_request(import);
    request.command.dry_run = true;
    if (chance(import, 30)) { /* a cursor before the first stock level */
        request.command.sku = BYTES_LITERAL("0");
        request.command.warehouse = 2;
    }
    return shop_send(shop, &request);
}

static void check_dry_run(struct shop *shop, const struct reply *tried, const struct reply *done)
{
    for (size_t i = 0; i < MAX_SHELVES; i++) {
        if (tried->placed[i] != done->placed[i]) {
            story_fail(shop->story, "the dry run listed other corrections than the undo");
        }
    }
}

static void read_undo_reply(struct shop *shop, const struct reply *reply)
{
    for (struct shelf *shelf = shop->shelves; shelf < shelves_end(shop); shelf++) {
        size_t at = shelf_index(shop, shelf);
        const struct stock_record stock = shop_stock_level(shop, shelf);
        if (reply->placed[at] < 0 && stock_overcommitted(&stock) > 0 && !reply->is_short[at] &&
            !reply->is_stale[at]) {
            story_fail(shop->story,
                       "the undo left " SHELF_FORMAT " overcommitted, without naming it",
                       SHELF_ARGUMENTS(shelf));
        }
        shelf->was_skipped |= reply->is_limited[at] && stock.quota_count != 0;
        shelf->was_named |= reply->is_stale[at];
        if (reply->is_stale[at] && shop_has_trait(shop, REACTIONS)) {
            recount_as_advised(shop, shelf);
        }
    }
}

static void deliver_undo(struct shop *shop, struct job *job)
{
    if (report_must_wait(shop, job)) {
        return;
    }
    bool is_tried = shop_has_version(shop, 5) && chance(job->episode, 40);
    const struct reply tried = is_tried ? try_undo(shop, job->episode) : (struct reply){0};
    struct reply reply = shop_send(shop, &job->request);
    if (reply.verdict == LEDGER_AWAITS_APPROVAL) {
        struct request approval = approval_request(&job->request, reply.adjustment);
        reply = shop_send(shop, &approval);
        shop->story->totals->approvals++;
    }
    /* An import does not exist if all its rows were stale. */
    if (reply.verdict != LEDGER_OK && reply.verdict != LEDGER_IMPORT_NOT_FOUND) {
        story_fail(shop->story, "an undo was refused with %s", ledger_verdict_name(reply.verdict));
    }
    if (is_tried) {
        check_dry_run(shop, &tried, &reply);
    }
    read_undo_reply(shop, &reply);
    report_finish(job);
}

static void undo_import(struct shop *shop, struct episode *import)
{
    report_with(shop, import, &(struct job){.run = deliver_undo, .request = undo_request(import)});
}

void import_and_undo(struct shop *shop, struct episode *import)
{
    if (shop->plan.omits_undone_imports) {
        return;
    }
    struct job job = export_file(shop, import, chance(import, 70));
    report_with(shop, import, &job);
    if (!import->shelf->is_new && chance(import, 30)) {
        struct request policy = level_request(LEDGER_SET_POLICY, import->shelf, 0);
        policy.command.import_id = bytes_of_string(import->id);
        policy.command.has_safety_stock = true;
        policy.command.safety_stock = 5 + import->index % 2; /* imports often repeat a value */
        if (shop_has_trait(shop, ALLOCATION) && !import->shelf->had_backorders_stopped) {
            /* A limit of 0 makes way for quotas, which then keep the undo from restoring it. */
            import->shelf->had_backorders_stopped = policy.command.has_backorder_limit = true;
        }
        report(shop, import, policy);
    }
    shop_continue(shop, import, chance(import, 50) ? 3 : 30, undo_import);
}
