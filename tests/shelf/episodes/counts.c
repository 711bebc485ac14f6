/*
 * counts.c - observations by people: SetStock, and counts.
 */
#include "episodes/episodes.h"

void set_by_hand(struct shop *shop, struct episode *episode)
{
    const struct shelf *shelf = episode->shelf;
    struct request request = level_request(LEDGER_SET_STOCK, shelf, shelf_total(shelf));
    struct ledger_command *command = &request.command;
    command->quantity = stated_figure(shop, episode, command->quantity);
    if (chance(episode, 30) && command->quantity >= shelf_total(shelf)) {
        state_marks(command, shelf->units);
    }
    if (observes_lots(shop, episode)) {
        state_lots(&request, shelf, observed_lots(shop, episode, shelf, command->quantity));
    }
    command->force = true;
    command->reactivate = chance(episode, 70);
    if (chance(episode, 75)) {
        command->as_of_ms = stated_time(shop, episode);
        report(shop, episode, request);
        return;
    }
    command->has_expected_version = true;
    command->expected_version = shop_stock_level(shop, shelf).version;
    report_deliver(shop, &(struct job){.run = report_deliver,
                                       .episode = episode,
                                       .request = request,
                                       .arrival = episode->arrival});
}

static void correct_mistake(struct shop *shop, struct episode *episode)
{
    recount(shop, episode->shelf);
}

void set_by_mistake(struct shop *shop, struct episode *episode)
{
    struct request request = level_request(LEDGER_SET_STOCK, episode->shelf, draw(episode, 0, 40));
    request.command.as_of_ms = shop->now_ms;
    if (observes_lots(shop, episode)) {
        state_lots(&request, episode->shelf,
                   draw_parcel(shop, &episode->picking, request.command.quantity));
    }
    report(shop, episode, request);
    shop_continue(shop, episode, 10, correct_mistake);
}

/* ---- counts ---- */

/* Returns whether the report of a movement that occurred by time_ms has yet to arrive. */
static bool has_outstanding_movements(const struct shop *shop, int64_t time_ms)
{
    for (const struct job *job = shop->jobs; job != NULL; job = job->next) {
        const struct ledger_command *command = &job->request.command;
        if ((command->occurred_at_ms != 0 && command->occurred_at_ms <= time_ms) ||
            (job->adjustment != 0 && command->kind != LEDGER_SET_STOCK)) {
            return true;
        }
    }
    return false;
}

/* A count with a stale line is cancelled. */
static void deliver_count_step(struct shop *shop, struct job *job)
{
    struct episode *count = job->episode;
    const struct ledger_command *command = &job->request.command;
    if (report_must_wait(shop, job)) {
        return;
    }
    /* The ledger can tell whether units moved between the two rooms' visits only from reports. */
    if (command->add && has_outstanding_movements(shop, command->counted_at_ms)) {
        report_postpone(shop, job);
        return;
    }
    const struct reply reply =
        count->is_abandoned ? (struct reply){.verdict = LEDGER_OK} : shop_send(shop, &job->request);
    enum ledger_verdict verdict = reply.verdict;
    recount_if_sale_doubted(shop, count->shelf, &reply);
    if (verdict == LEDGER_COUNT_STALE) {
        count->is_abandoned = true;
        send_or_fail(shop, count_request(LEDGER_CANCEL_COUNT, count, -1));
    } else if (verdict != LEDGER_OK) {
        story_fail(shop->story, "a report (%s) was refused with %s",
                   ledger_command_row(command->kind)->name, ledger_verdict_name(verdict));
    }
    report_finish(job);
}

/* The back room has the lots that were not in the first room. If units have moved since, the ledger
 * refuses the line, whatever its lots are. */
static struct parcel counted_lots(struct shop *shop, struct episode *count, int64_t figure,
                                  bool is_back_room)
{
    if (is_back_room && figure == parcel_total(count->uncounted)) {
        return count->uncounted;
    }
    const struct parcel found = observed_lots(shop, count, count->shelf, figure);
    count->uncounted = shelf_lots(count->shelf);
    parcel_add(&count->uncounted, found, -1);
    return found;
}

static void submit(struct shop *shop, struct episode *count, int64_t units, bool add)
{
    struct request request =
        count_request(LEDGER_SUBMIT_COUNT, count, stated_figure(shop, count, units));
    request.command.counted_at_ms = shop->now_ms;
    request.command.add = add;
    if (count->is_by_lot) {
        state_lots(&request, count->shelf,
                   counted_lots(shop, count, request.lines[0].quantity, add));
    }
    report_with(shop, count, &(struct job){.run = deliver_count_step, .request = request});
}

static void post(struct shop *shop, struct episode *count)
{
    struct request request = count_request(LEDGER_POST_COUNT, count, chance(count, 30) ? 0 : -1);
    request.command.actor = BYTES_LITERAL("manager");
    report_with(shop, count, &(struct job){.run = deliver_count_step, .request = request});
}

static void count_back_room(struct shop *shop, struct episode *count)
{
    submit(shop, count, count->shelf->in_back_room, true);
    post(shop, count);
}

static void count_units(struct shop *shop, struct episode *count)
{
    const struct shelf *shelf = count->shelf;
    if (shop_has_trait(shop, REACTIONS) && shop_has_version(shop, 4) && chance(count, 30)) {
        submit(shop, count, shelf_total(shelf) - shelf->in_back_room, false);
        shop_continue(shop, count, 3, count_back_room);
        return;
    }
    submit(shop, count, shelf_total(shelf), false);
    post(shop, count);
}

void count_shelf(struct shop *shop, struct episode *count)
{
    if (count->shelf->is_new) { /* a count lists only the stock levels that exist */
        return;
    }
    bool is_partial = chance(count, 50) || shop->plan.works_by_prefix;
    struct request open = count_request(LEDGER_OPEN_COUNT, count, is_partial ? 0 : -1);
    open.command.strict = shop_has_trait(shop, REACTIONS) && chance(count, 15);
    count->is_by_lot = observes_lots(shop, count);
    send_or_fail(shop, open);
    shop_continue(shop, count, 5, count_units);
}
