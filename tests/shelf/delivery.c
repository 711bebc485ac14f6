/*
 * delivery.c - see delivery.h.
 */
#include "delivery.h"

#include "episodes/episodes.h"

/* Within each second, episodes act first. Recounts follow, and then reports arrive. */
enum { FIRST_RECOUNT_MS = 200, RECOUNT_TIMES = 250, ARRIVAL_MS = 500 };
/* A count may wait for approval, or be overtaken by other reports. */
enum { MAX_PLAIN_REFUSALS = 5 };

static bool is_punctual(const struct shop *shop, const struct episode *episode)
{
    return shop->plan.max_delay == 0 || episode == NULL ||
           (shop->story->punctual_episodes >> episode->index & 1) != 0;
}

static void schedule_arrival(struct shop *shop, struct job *job)
{
    if (shop->story->is_punctual) {
        shop_schedule(shop, shop->now_ms, job);
        return;
    }
    int64_t max_ms = shop->plan.max_delay * shop->plan.step_ms;
    max_ms *= random_percent(&job->arrival, 5) ? 4 : 1;
    int64_t delay_ms = random_between(&job->arrival, 0, max_ms);
    if (random_percent(&job->arrival, 20) || is_punctual(shop, job->episode)) {
        delay_ms = 0;
    }
    shop_schedule(shop, shop_time_after(shop, delay_ms, ARRIVAL_MS), job);
}

void report_postpone(struct shop *shop, struct job *job)
{
    shop_schedule(shop, shop_time_after(shop, shop->plan.step_ms, ARRIVAL_MS), job);
}

bool report_must_wait(struct shop *shop, struct job *job)
{
    bool must_wait = job->is_sequenced && job->sequence != job->episode->reports_finished;
    if (must_wait) {
        report_postpone(shop, job);
    }
    return must_wait;
}

void report_finish(struct job *job)
{
    if (job->is_sequenced) {
        job->episode->reports_finished++;
    }
}

/* ---- recounts ---- */

static void run_recount(struct shop *shop, struct job *job)
{
    job->request = level_request(LEDGER_SET_STOCK, job->shelf, shelf_total(job->shelf));
    job->request.command.as_of_ms = shop->now_ms;
    job->request.command.force = true;
    state_marks(&job->request.command, job->shelf->units);
    job->run = report_deliver;
    job->is_recount = true;
    if (shop_has_trait(shop, LOTS)) {
        state_lots(&job->request, job->shelf, shelf_lots(job->shelf));
    }
    report_deliver(shop, job);
}

void recount(struct shop *shop, struct shelf *shelf)
{
    int64_t millisecond = FIRST_RECOUNT_MS + shop->recount_count++ % RECOUNT_TIMES;
    shop_schedule(shop, shop_time_after(shop, 1, millisecond),
                  &(struct job){.run = run_recount, .shelf = shelf});
}

void recount_as_advised(struct shop *shop, struct shelf *shelf)
{
    shelf->was_recounted = true;
    recount(shop, shelf);
}

void recount_if_sale_doubted(struct shop *shop, const struct shelf *site, const struct reply *reply)
{
    if (reply->doubts_sale && !shop->plan.ignores_doubted_sales) {
        recount_as_advised(shop, &shop->shelves[shelf_index(shop, site)]);
    }
}

/* ---- replies ---- */

static void deliver_duplicate(struct shop *shop, struct job *job)
{
    job->request.command.resent = true;
    shop->story->totals->duplicates++;
    shop_send(shop, &job->request);
}

static void recount_failed_lines(struct shop *shop, const struct reply *reply)
{
    for (struct shelf *shelf = shop->shelves; shelf < shelves_end(shop); shelf++) {
        if (reply->is_stale[shelf_index(shop, shelf)]) {
            recount_as_advised(shop, shelf);
        }
    }
}

/* "Return them as damaged, and then write them off with MarkStock." */
static void return_and_write_off(struct shop *shop, struct job *job)
{
    struct ledger_command *command = &job->request.command;
    struct request write_off =
        mark_request(job->request.site, DAMAGED, PILES, job->request.lines[0].quantity);
    write_off.command.occurred_at_ms =
        command->occurred_at_ms != 0 ? command->occurred_at_ms : shop->now_ms;
    write_off.command.force = true;
    name_lots(&write_off, job->request.site, job->request.lots.parcel);
    command->discard = false;
    command->condition = LEDGER_DAMAGED;
    report_deliver(shop, job);
    report(shop, job->episode, write_off);
}

/* "Send it without lots, occurred_at or a condition, and then count the stock level." */
static void send_plainly(struct shop *shop, struct job *job)
{
    job->request.command.occurred_at_ms = 0;
    job->request.lots = (struct listed_lots){0};
    job->request.command.condition = LEDGER_CONDITION_UNSPECIFIED;
    job->needs_recount = true;
    report_deliver(shop, job);
}

/* "Count the stock level by lot, and send it again." That count includes the units, so another one
 * must follow. */
static void send_after_count(struct shop *shop, struct job *job)
{
    recount_as_advised(shop, &shop->shelves[shelf_index(shop, job->request.site)]);
    job->needs_recount = true;

    shop_schedule(
        shop,
        shop_time_after(shop, shop->plan.max_delay * shop->plan.step_ms + SECOND_MS, ARRIVAL_MS),
        job);
}

/* "The sale took units that were not sellable, so return them as damaged or for inspection." */
static void return_for_inspection(struct shop *shop, struct job *job)
{
    job->request.command.condition = LEDGER_INSPECTION;
    job->needs_recount = true;
    report_deliver(shop, job);
}

/* "Return them to the warehouse that sold them." Counts of both shelves stand for the transfer. */
static void return_to_source(struct shop *shop, struct job *job)
{
    struct request *request = &job->request;
    shop->story->totals->limit_refusals++;
    recount_as_advised(shop, &shop->shelves[shelf_index(shop, request->site)]);
    request->site = shelf_neighbor(shop, request->site);
    request->command.has_destination = false;
    request->command.destination = 0;
    request->number = 0;
    job->needs_recount = true;
    report_deliver(shop, job);
}

/* Returns false if the message of the refusal has no advice that applies. */
static bool follow_advice(struct shop *shop, struct job *job)
{
    const struct ledger_command *command = &job->request.command;
    if (command->kind == LEDGER_SET_STOCK && job->adjustment != 0) {
        /* Late sales and their returns have enlarged it: "observe the stock level again." */
        shop->story->totals->limit_refusals++;
        recount_as_advised(shop, &shop->shelves[shelf_index(shop, job->request.site)]);
        report_finish(job);
        return true;
    }
    bool is_plain = !command->discard && command->occurred_at_ms == 0 &&
                    command->condition <= LEDGER_SELLABLE && job->request.lots.shelf == NULL;
    if (command->order_id.len == 0 ||
        (is_plain && (!shop_has_trait(shop, LOTS) || job->plain_refusals == MAX_PLAIN_REFUSALS))) {
        return false;
    }
    shop->story->totals->limit_refusals++;
    job->request.number = 0;
    job->plain_refusals += is_plain;
    if (is_plain && command->has_destination && job->plain_refusals == 1) {
        return_for_inspection(shop, job);
    } else if (is_plain) {
        send_after_count(shop, job);
    } else if (command->discard) {
        return_and_write_off(shop, job);
    } else {
        send_plainly(shop, job);
    }
    return true;
}

/* Returns whether the report has lost its purpose, because of a newer observation or an undo. */
static bool is_obsolete(const struct job *job, enum ledger_verdict verdict)
{
    const struct ledger_command *command = &job->request.command;
    if (verdict == LEDGER_COUNT_STALE) {
        return command->kind == LEDGER_SET_STOCK ||
               (command->kind == LEDGER_ADJUST_STOCK && job->adjustment != 0);
    }
    return verdict == LEDGER_ADJUSTMENT_NOT_FOUND && command->import_id.len != 0;
}

static void handle_refusal(struct shop *shop, struct job *job, enum ledger_verdict verdict)
{
    if (verdict == LEDGER_LIMIT_EXCEEDED && shop->plan.approval_limit != 0 &&
        follow_advice(shop, job)) {
        return;
    }
    if (verdict == LEDGER_LOT_NOT_FOUND && !shop_has_trait(shop, TRUE_LOTS) &&
        job->request.command.kind == LEDGER_RETURN_ORDER) {
        /* The return is the first report that names the lot: "create it with: holdfast lot put". */
        announce_lot(shop, job->request.site, FRESH_LOT);
        job->request.number = 0;
        report_deliver(shop, job);
        return;
    }
    /* Before ledger version 5, the properties other than `truth` must fail for reasons of their
     * own. */
    bool is_tolerated = !shop_has_version(shop, 5) && !shop_has_trait(shop, REACTIONS);
    if (!is_obsolete(job, verdict) && !is_tolerated) {
        story_fail(shop->story, "a report (%s) was refused with %s",
                   ledger_command_row(job->request.command.kind)->name,
                   ledger_verdict_name(verdict));
    } else if (job->is_recount) {
        recount(shop, job->shelf);
    }
    report_finish(job);
}

void report_deliver(struct shop *shop, struct job *job)
{
    if (report_must_wait(shop, job)) {
        return;
    }
    struct request sent =
        job->adjustment != 0 ? approval_request(&job->request, job->adjustment) : job->request;
    const struct reply reply = shop_send(shop, &sent);
    if (reply.would_unblock && shop->plan.approval_limit != 0 && sent.command.has_destination) {
        return_to_source(shop, job);
        return;
    }
    if (reply.verdict != LEDGER_OK && reply.verdict != LEDGER_AWAITS_APPROVAL) {
        handle_refusal(shop, job, reply.verdict);
        return;
    }
    if (random_percent(&job->arrival, 10) && !is_punctual(shop, job->episode)) {
        schedule_arrival(shop, &(struct job){.run = deliver_duplicate,
                                             .episode = job->episode,
                                             .request = sent,
                                             .arrival = job->arrival});
    }
    if (reply.verdict == LEDGER_AWAITS_APPROVAL) {
        job->adjustment = reply.adjustment;
        schedule_arrival(shop, job);
        return;
    }
    shop->story->totals->approvals += job->adjustment != 0;
    recount_failed_lines(shop, &reply); /* a return that was not restocked in full */
    recount_if_sale_doubted(shop, job->request.site, &reply);
    if (reply.asks_for_lot_count || job->needs_recount) {
        recount_as_advised(shop, &shop->shelves[shelf_index(shop, job->request.site)]);
    }
    report_finish(job);
}

/* ---- new reports ---- */

static void enqueue(struct episode *episode, struct job *job)
{
    job->episode = episode;
    job->arrival = (struct random){random_next(&episode->arrival)};
    job->sequence = episode->reports_made++;
    job->is_sequenced = true;
}

void report_with(struct shop *shop, struct episode *episode, struct job *job)
{
    enqueue(episode, job);
    schedule_arrival(shop, job);
}

void report(struct shop *shop, struct episode *episode, struct request request)
{
    report_with(shop, episode, &(struct job){.run = report_deliver, .request = request});
}

static bool takes_force(const struct ledger_command *command)
{
    if (command->kind == LEDGER_RETURN_ORDER) {
        return command->hold_again.len != 0;
    }
    return (ledger_command_row(command->kind)->fields & LEDGER_FIELD_SET(force)) != 0 &&
           !command->from_outside;
}

void report_movement(struct shop *shop, struct episode *episode, struct request request)
{
    struct job job = {.run = report_deliver, .request = request};
    struct ledger_command *command = &job.request.command;
    command->force = takes_force(command);
    scan_lots(shop, episode, &job.request);
    command->occurred_at_ms = stated_time(shop, episode);
    /* Whether a receipt may precede its shipment depends on the order of the reports. */
    if (command->kind == LEDGER_SHIP_TRANSFER) {
        episode->noted_ms = command->occurred_at_ms;
    } else if (command->kind == LEDGER_RECEIVE_TRANSFER && !episode->is_from_outside &&
               shop_has_version(shop, 6)) {
        command->occurred_at_ms = maximum(command->occurred_at_ms, episode->noted_ms);
    }
    enqueue(episode, &job);
    /* A sender that is online reports at once, and omits the time. MarkStock needs the time, which
     * tells the ledger that the units have already been moved. */
    bool is_online = random_percent(&job.arrival, 20) &&
                     job.sequence == episode->reports_finished &&
                     command->occurred_at_ms == shop->now_ms;
    if (!is_online) {
        schedule_arrival(shop, &job);
        return;
    }
    if (command->kind == LEDGER_ADJUST_STOCK) {
        command->expected_version = shop_stock_level(shop, request.site).version;
        command->has_expected_version = true;
    }
    command->occurred_at_ms = command->kind == LEDGER_MARK_STOCK ? shop->now_ms : 0;
    report_deliver(shop, &job);
}
