/*
 * reports.c - how reports reach the ledger: late, some of them twice, and some only after a
 * manager's approval. A refused movement is sent again a few times, because it may have overtaken a
 * report that it depends on. If it is refused for good, its stock levels are excused until they are
 * observed again. A refused observation excuses nothing.
 */
#include "shop.h"

#include <inttypes.h>

enum { ATTEMPTS = 4 };

static void excuse(struct shelf *shelf, int64_t until_ms, bool has_marks)
{
    if (shelf != NULL) {
        shelf->unknown_ms = until_ms > shelf->unknown_ms ? until_ms : shelf->unknown_ms;
        shelf->marks_unknown |= has_marks;
    }
}

static void finish(const struct job *job)
{
    if (!job->is_observation) {
        job->shelf->movements_in_flight--;
        if (job->other != NULL) {
            job->other->movements_in_flight--;
        }
    }
}

static void accept_observation(struct shop *shop, const struct job *job,
                               const struct stock_record *before)
{
    struct shelf *shelf = job->shelf;
    struct stock_record after = shop_stock_level(shop, shelf);
    bool is_feed = job->command->import_id.len != 0;
    if (is_feed && after.on_hand == before->on_hand) {
        shelf->agreed_ms = job->true_ms > shelf->agreed_ms ? job->true_ms : shelf->agreed_ms;
    } else {
        shelf->observed_ms = job->true_ms > shelf->observed_ms ? job->true_ms : shelf->observed_ms;
        shelf->agreed_ms = is_feed ? shelf->agreed_ms : 0;
    }
}

static void give_up(struct shop *shop, const struct job *job)
{
    int64_t until_ms = job->true_ms;
    if (job->adjustment != 0) {
        struct ledger_command reject = {.kind = LEDGER_REJECT_ADJUSTMENT,
                                        .adjustment = job->adjustment,
                                        .actor = BYTES_LITERAL("manager")};
        shop_send(shop, job->shelf, &reject);
    }
    if (job->command->kind == LEDGER_DEDUCT) { /* the order has left, so a clerk closes it */
        struct ledger_command release = {.kind = LEDGER_RELEASE,
                                         .order_id = job->command->order_id};
        shop_send(shop, job->shelf, &release);
        until_ms = shop->now_ms;
    }
    if (!job->is_observation) {
        excuse(job->shelf, until_ms, job->command->condition != 0);
        excuse(job->other, until_ms, false);
    }
    finish(job);
}

static void handle_refusal(struct shop *shop, struct job *job)
{
    const struct shelf *shelf = job->shelf;
    bool is_only_a_quantity = job->is_observation || job->command->kind == LEDGER_ADJUST_STOCK;
    if (is_only_a_quantity &&
        (shelf->observed_ms > job->true_ms || shelf->agreed_ms > job->true_ms)) {
        shop->totals->superseded++;
        give_up(shop, job);
        return;
    }
    shop->totals->retried += job->refusals == 0;
    if (++job->refusals == ATTEMPTS || job->is_observation) {
        shop->totals->refused++;
        give_up(shop, job);
        return;
    }
    shop_schedule(shop, shop_draw(shop, shop->delay_ms, 2 * shop->delay_ms), *job);
}

static void deliver_duplicate(struct shop *shop, struct job *job)
{
    job->command->resent = true;
    shop->totals->duplicates++;
    shop_send(shop, job->shelf, job->command);
}

void report_deliver(struct shop *shop, struct job *job)
{
    struct ledger_command approve = {.kind = LEDGER_APPROVE_ADJUSTMENT,
                                     .adjustment = job->adjustment,
                                     .actor = BYTES_LITERAL("manager")};
    struct ledger_command command = job->adjustment != 0 ? approve : *job->command;
    struct stock_record before = shop_stock_level(shop, job->shelf);
    struct reply reply = shop_send(shop, job->shelf, &command);
    if (job->other != NULL) {
        shop_note(shop, job->other, "    %s: %s", ledger_command_row(command.kind)->name,
                  ledger_verdict_name(reply.verdict));
    }
    if (reply.verdict != LEDGER_OK && reply.verdict != LEDGER_AWAITS_APPROVAL) {
        handle_refusal(shop, job);
        return;
    }
    if (shop_chance(shop, 10)) {
        shop_schedule(shop, shop_draw(shop, 0, 30 * MINUTE_MS),
                      (struct job){deliver_duplicate, job->shelf,
                                   .command = command_pool_add(shop->pool, &command)});
    }
    if (reply.verdict == LEDGER_AWAITS_APPROVAL) {
        job->adjustment = reply.adjustment;
        shop_schedule(shop, shop_delay(shop), *job);
        return;
    }
    shop->totals->approvals += job->adjustment != 0;
    if (job->is_observation) {
        accept_observation(shop, job, &before);
    } else if (job->adjustment != 0 && job->true_ms < job->shelf->agreed_ms) {
        job->shelf->agreed_ms = 0;
    }
    finish(job);
}

static void send_later(struct shop *shop, struct job job, struct ledger_command *command,
                       int64_t after_ms)
{
    command->actor = BYTES_LITERAL("clerk");
    job.run = report_deliver;
    job.command = command_pool_add(shop->pool, command);
    job.true_ms = shop->now_ms;
    shop->totals->reports++;
    shop_schedule(shop, after_ms, job);
}

void report_movement(struct shop *shop, struct shelf *shelf, struct shelf *other,
                     struct ledger_command command)
{
    int64_t delay_ms = shop_delay(shop);
    command.occurred_at_ms = shop->has_version_4 ? shop->now_ms : 0;
    shelf->movements_in_flight++;
    if (other != NULL) {
        other->movements_in_flight++;
    }
    send_later(shop, (struct job){.shelf = shelf, .other = other}, &command, delay_ms);
}

void report_observation(struct shop *shop, struct shelf *shelf, struct ledger_command command,
                        int64_t after_ms)
{
    command.kind = LEDGER_SET_STOCK;
    command.sku = shelf->sku;
    command.warehouse = shelf->warehouse;
    command.as_of_ms = shop->has_version_4 ? shop->now_ms : 0;
    command.force = !shop->has_version_4;
    shop_note(shop, shelf, "%s observes %" PRId64, command.import_id.len != 0 ? "feed" : "clerk",
              command.quantity);
    send_later(shop, (struct job){.shelf = shelf, .is_observation = true}, &command, after_ms);
}
