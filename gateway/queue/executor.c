/* executor.c - see executor.h. */
#include "executor_parts.h"

#include <stdlib.h>

#include "batch_failure.h"
#include "daemon/log.h"
#include "expiry/late_payment.h"
#include "failure_log.h"
#include "operation_log.h"
#include "order_repeats.h"
#include "refused_cancel.h"

/* A longer time between two runs is an outage, in which the missing event could not arrive. */
#define MAX_CLOCK_STEP_MS 1000
/* The maximum number of waiting orders that are looked up in one pass, before their last chance. */
#define LOOKUPS_PER_POLL 100
/* Time for a late check's pauses and calls to the ledger. */
#define LATE_CHECK_MARGIN_MS 2000

static bool creates_order(const struct delivery *delivery)
{
    hf_command_kind kind = delivery->event.request.command.kind;
    return kind == HF_RESERVE || kind == HF_DEDUCT_NOW;
}

/* Returns true if the ledger may answer with ORDER_NOT_FOUND. */
static bool needs_order(const struct delivery *delivery)
{
    const hf_command *command = &delivery->event.request.command;
    return command->kind == HF_DEDUCT || command->kind == HF_CONFIRM ||
           command->kind == HF_RETURN_ORDER ||
           (command->kind == HF_RELEASE && command->line_count > 0);
}

static void begin_wait(struct executor *executor, struct delivery *delivery)
{
    if (!delivery->has_waited) {
        delivery->has_waited = true;
        delivery->wait_ends_ms = executor->clock_ms + executor->worker->options->wait_ms;
    }
    delivery_set_order(delivery, NULL);
    waiting_add(&executor->waiting, delivery, executor->clock_ms);
}

/* Reads the order of an event that is not in a batch, or whose batch has been executed. Returns
 * false if it was interrupted. */
static bool check_early_again(struct executor *executor, struct delivery *delivery, bool *is_early)
{
    hf_order *order = executor_read_order(executor, delivery->event.subject);
    if (order == NULL) {
        return false;
    }
    delivery_set_order(delivery, order);
    comparison_begin(NULL, delivery);
    return comparison_check_early(executor, delivery, is_early);
}

/* ---- results ---- */

static bool execute_range(struct executor *executor, size_t first, size_t count);

static struct delivery *take(struct executor *executor, size_t at)
{
    struct delivery *delivery = executor->batch[at];
    executor->batch[at] = NULL;
    return delivery;
}

/* Takes ownership of the delivery. */
static void finish(struct executor *executor, struct delivery *delivery,
                   struct event_outcome outcome)
{
    const struct queue_options *options = executor->worker->options;
    const struct event *event = &delivery->event;
    outcome.missing = delivery->missing;
    failure_log(event->row->name, &event->request.command, &outcome.result);
    if (options->log_operations) {
        operation_log_event(event->row->name, &event->request.command, &outcome.result);
    }
    delivery->is_silent_refusal =
        !outgoing_from_result(&delivery->result, event, &outcome, options->cloud_events);
    deliveries_push(&executor->finished, delivery);
}

static bool resolve_repeat(struct executor *executor, const hf_command *command, hf_result *result)
{
    const hf_result original = *result;
    if (result->verdict == HF_ORDER_NOT_FOUND || !order_may_be_repeat(command, result)) {
        return true;
    }
    while (executor->keep_alive(executor->context)) {
        *result = order_repeat_resolve(executor->worker->client, &executor_call_options, command,
                                       &original);
        if (result->verdict > 0 || !executor_wait_for_cluster(executor, "cannot read an order")) {
            return result->verdict > 0;
        }
    }
    return false;
}

/* Returns true if the ledger lacked the order, or may have lacked a line of a release. */
static bool came_early(const struct delivery *delivery, const hf_result *result)
{
    bool lacks_line = false;
    for (size_t i = 0; i < result->failed_line_count; i++) {
        lacks_line = lacks_line || result->failed_lines[i].available == 0;
    }
    return result->verdict == HF_ORDER_NOT_FOUND ||
           (result->verdict == HF_QUANTITY_EXCEEDS_OPEN && lacks_line &&
            delivery->event.request.command.kind == HF_RELEASE);
}

/* Returns true if another delivery of the same message may have waited in vain. */
static bool may_have_failed(const struct delivery *delivery)
{
    return delivery->event.row->action->may_repeat && !delivery->message->is_first_delivery;
}

/* After a failure, the shop may send the event again under a new id. A redelivery of the failed
 * message must then fail too, unless a copy with the same id has succeeded. */
static bool agree_with_other_deliveries(struct executor *executor, const struct delivery *delivery,
                                        bool *has_failed)
{
    if (!delivery->event.row->action->may_repeat || !(*has_failed || may_have_failed(delivery))) {
        return true;
    }
    const bool was_failure = *has_failed;
    bool is_booked = false;
    if (!executor_record_wait_end(executor, delivery, has_failed) ||
        (*has_failed && !was_failure &&
         !executor_find_second_attempt(executor, delivery, &is_booked))) {
        return false;
    }
    *has_failed = *has_failed && !is_booked;
    return true;
}

static bool handle_early_event(struct executor *executor, size_t at, hf_result result)
{
    struct delivery *delivery = executor->batch[at];
    delivery->missed_order = true;
    if (!delivery->has_waited) {
        begin_wait(executor, take(executor, at));
        return true;
    }
    bool is_early;
    if (!check_early_again(executor, delivery, &is_early)) {
        return false;
    }
    if (is_early && !delivery->is_wait_over) {
        begin_wait(executor, take(executor, at));
        return true;
    }
    const bool lacks_line = is_early && delivery->comparison.order.verdict == HF_OK;
    /* A payment takes what is held. */
    bool has_failed =
        is_early && !(lacks_line && event_action_is_payment(delivery->event.row->action));
    if (!agree_with_other_deliveries(executor, delivery, &has_failed)) {
        return false;
    }
    if (!has_failed) {
        delivery->stage = STAGE_ORDER_FOUND;
        return execute_range(executor, at, 1);
    }
    if (lacks_line && result.verdict == HF_ORDER_NOT_FOUND) { /* that refusal is out of date */
        result.verdict = HF_QUANTITY_EXCEEDS_OPEN;
        result.message = "the order has no line for a product that the event lists";
    }
    finish(executor, take(executor, at),
           (struct event_outcome){.result = result, .is_provisional = true});
    return true;
}

/* Reacquires the units of an expired order. Returns the order as it is afterwards, or NULL if it
 * was interrupted. Frees `order`. */
static hf_order *reacquire(struct executor *executor, hf_order *order, struct error *why)
{
    bool ok = true;
    while (ok && late_payment_reacquire(executor->worker->client, &executor_call_options, order,
                                        true, why) < 0) {
        ok = executor_may_retry(executor, why->text);
    }
    hf_order *afterwards = ok ? executor_read_order(executor, order->order_id) : NULL;
    hf_free(order);
    return afterwards;
}

static void await_late_check(struct executor *executor, struct delivery *delivery)
{
    const struct worker *worker = executor->worker;
    /* Even without --events-wait, the check needs time to get its answers. */
    uint64_t wait_ms = late_orders_answer_ms(worker->late_orders) + LATE_CHECK_MARGIN_MS;
    wait_ms = wait_ms > worker->options->wait_ms ? wait_ms : worker->options->wait_ms;
    late_orders_add_payment(worker->late_orders, delivery->event.subject);
    delivery->awaits_late_check = true;
    delivery->had_late_check = true;
    delivery->has_waited = true;
    delivery->wait_ends_ms = executor->clock_ms + wait_ms;
    begin_wait(executor, delivery);
}

static bool handle_late_payment(struct executor *executor, size_t at, hf_result result)
{
    struct delivery *delivery = executor->batch[at];
    const struct event *event = &delivery->event;
    bool has_order_service = late_orders_covers(executor->worker->late_orders, event->subject);
    if (has_order_service && !delivery->had_late_check) {
        await_late_check(executor, take(executor, at));
        return true;
    }
    struct error why;
    error_set(&why, "%s came after the expiry, and %s", event->row->name,
              has_order_service ? "the late check did not restore the order"
                                : "there is neither an order service nor reacquire=yes");
    hf_order *order = executor_read_order(executor, event->subject);
    if (order != NULL && !has_order_service && event->row->reacquire &&
        late_payment_is_expired(order)) {
        order = reacquire(executor, order, &why);
    }
    if (order == NULL) {
        return false;
    }
    bool has_moved_on = order->verdict == HF_OK && !late_payment_is_expired(order);
    bool is_reported = delivery->is_late_check_done && late_payment_is_expired(order);
    hf_free(order);
    if (has_moved_on && delivery->stage != STAGE_REACQUIRED) {
        delivery->stage = STAGE_REACQUIRED;
        delivery_set_order(delivery, NULL);
        return execute_range(executor, at, 1);
    }
    if (!is_reported) {
        late_payment_report_loss(event->subject, why.text);
    }
    finish(executor, take(executor, at),
           (struct event_outcome){.result = result, .is_provisional = true});
    return true;
}

/* Reports a payment that a release has overtaken. An order that was confirmed before its release
 * was cancelled after its payment, which is no fault. Returns false if it was interrupted. */
static bool report_released_order(struct executor *executor, const struct event *event)
{
    hf_order *order = executor_read_order(executor, event->subject);
    if (order == NULL) {
        return false;
    }
    if (order->verdict != HF_OK || hf_order_message(order)->confirmed_at_ms == 0) {
        worker_count(executor->worker, (struct worker_counts){.paid_released = 1});
        log_warning(
            "released order paid", LOG_TEXT("cause", event->row->name),
            LOG_TEXT("order", event->subject),
            LOG_TEXT("message",
                     "the order was released before its payment event arrived, so it has no units. "
                     "Unless the shop has cancelled it, take its units again or refund it"));
    }
    hf_free(order);
    return true;
}

/* Lets the events that wait for this order resume, after a pause in which holds for its other
 * products may follow. */
static void note_new_lines(struct executor *executor, const char *order_id)
{
    struct waiting_order *order = waiting_find(&executor->waiting, order_id);
    if (order == NULL || order->deliveries.first->awaits_late_check) {
        return;
    }
    const struct event *event = &order->deliveries.first->event;
    order->is_ready = event->request.command.kind != HF_RELEASE;
    order->since_ms = executor->clock_ms;
    order->checked_ms = executor->clock_ms;
}

/* The later payments in the batch were compared as if this hold had succeeded. */
static void forget_refused_lines(struct executor *executor, size_t at)
{
    for (size_t i = at + 1; i < executor->batch_size; i++) {
        struct delivery *later = executor->batch[i];
        if (later->comparison.lines != NULL &&
            strcmp(later->event.subject, executor->batch[at]->event.subject) == 0) {
            delivery_set_order(later, NULL);
        }
    }
}

static bool handle_refused_cancel(struct executor *executor, size_t at, const hf_result *refusal)
{
    const struct event *event = &executor->batch[at]->event;
    const struct refused_cancel cancel = {.client = executor->worker->client,
                                          .options = &executor_call_options,
                                          .cause = event->row->name,
                                          .request = &event->request,
                                          .order_state = refusal->order_state};
    bool is_done = false;
    bool ok = executor->keep_alive(executor->context);
    while (ok && !is_done) {
        void *reply;
        const hf_result result = refused_cancel_complete(&cancel, &reply);
        is_done = result.verdict > 0;
        if (is_done) { /* a failure is not final, because the units can come back */
            finish(executor, take(executor, at),
                   (struct event_outcome){.result = result,
                                          .is_provisional = result.verdict != HF_OK});
        } else {
            ok = executor_may_retry(executor, result.message);
        }
        hf_free(reply);
    }
    return ok;
}

static bool handle_result(struct executor *executor, size_t at, hf_result result,
                          const hf_v1_command_result *details)
{
    struct delivery *delivery = executor->batch[at];
    const struct event *event = &delivery->event;
    if (delivery->stage == STAGE_FIRST && came_early(delivery, &result)) {
        return handle_early_event(executor, at, result);
    }
    if (creates_order(delivery) && result.verdict == HF_OK) {
        note_new_lines(executor, event->subject);
    } else if (creates_order(delivery)) {
        forget_refused_lines(executor, at);
    }
    if (cancel_is_refused(&event->request.command, &result)) {
        return handle_refused_cancel(executor, at, &result);
    }
    if (!resolve_repeat(executor, &event->request.command, &result)) {
        return false;
    }
    if (result.verdict == HF_ORDER_EXPIRED && event_action_is_payment(event->row->action)) {
        return handle_late_payment(executor, at, result);
    }
    if (result.verdict == HF_ORDER_RELEASED && event_action_is_payment(event->row->action) &&
        !report_released_order(executor, event)) {
        return false;
    }
    if (result.verdict == HF_OK && event_action_is_payment(event->row->action) &&
        !comparison_report_payment(executor, delivery)) {
        return false;
    }
    finish(executor, take(executor, at),
           (struct event_outcome){.result = result,
                                  .details = details,
                                  .is_provisional = result.verdict == HF_AWAITS_APPROVAL});
    return true;
}

static bool handle_results(struct executor *executor, size_t first, const hf_results *results)
{
    if (executor->logged_outage) {
        log_info("the cluster takes events again", LOG_NUMBER("events", results->count));
    }
    executor->logged_outage = false;
    executor->logged_refusal = false;
    leader_watch_answered(executor->worker->leader, worker_now_ms());
    for (size_t i = 0; i < results->count; i++) {
        if (!handle_result(executor, first + i, results->items[i],
                           hf_result_message_at(results, i))) {
            return false;
        }
    }
    return true;
}

/* ---- batches ---- */

static hf_verdict send_range(struct executor *executor, size_t first, size_t count,
                             hf_results **results)
{
    hf_client *client = executor->worker->client;
    hf_request *requests = executor->requests;
    for (size_t i = 0; i < count; i++) {
        requests[i] = delivery_request(executor->batch[first + i]);
    }
    return hf_execute_requests(client, requests, count, &executor_call_options, results);
}

/* Executes a part of the batch, and retries until the cluster answers. A rejected range is
 * executed in halves. */
static bool execute_range(struct executor *executor, size_t first, size_t count)
{
    bool is_done = count == 0;
    bool ok = true;
    while (!is_done && ok) {
        if (!executor->keep_alive(executor->context)) {
            return false;
        }
        hf_results *results;
        hf_verdict verdict = send_range(executor, first, count, &results);
        is_done = true;
        if (batch_is_rejected(verdict) && count > 1) {
            ok = execute_range(executor, first, count / 2) &&
                 execute_range(executor, first + count / 2, count - count / 2);
        } else if (verdict == HF_INVALID_ARGUMENT) {
            executor->batch[first]->dead_letter_reason =
                memory_strdup(batch_failure_message(results));
            deliveries_push(&executor->finished, take(executor, first));
        } else if (batch_has_verdicts(results)) {
            ok = handle_results(executor, first, results);
        } else {
            is_done = false;
            if (verdict == HF_REFUSED && !executor->logged_refusal) {
                executor->logged_refusal = true;
                executor->logged_outage = false; /* an earlier outage must not hide its advice */
            }
            ok = executor_wait_for_cluster(executor, batch_failure_message(results));
        }
        hf_free(results);
    }
    return ok;
}

static bool execute_batch(struct executor *executor)
{
    if (!execute_range(executor, 0, executor->batch_size)) {
        return false;
    }
    executor->batch_size = 0;
    return true;
}

/* ---- admission to the batch ---- */

static bool is_cancellation(const struct delivery *delivery)
{
    return delivery->event.request.command.kind == HF_CANCEL;
}

/* Returns true if the event is queued behind the waiting events of its order. */
static bool waits_its_turn(const struct executor *executor, const struct delivery *delivery)
{
    const char *order_id = delivery->event.request.command.order_id;
    return order_id != NULL && !creates_order(delivery) &&
           waiting_find(&executor->waiting, order_id) != NULL;
}

/* Returns true if `earlier` must be executed before `later` is considered: it may turn out to have
 * to wait, need a second command, or change the lines to compare. */
static bool depends_on(const struct delivery *later, const struct delivery *earlier)
{
    const bool may_depend = needs_order(earlier) ||
                            (is_cancellation(earlier) && needs_order(later)) ||
                            (is_cancellation(later) && later->has_lines);
    return may_depend && strcmp(earlier->event.subject, later->event.subject) == 0;
}

/* Lists the received events that can share the next batch, and returns their number. *length also
 * counts those between them that need no command now. */
static size_t plan_batch(const struct executor *executor, struct delivery **planned, size_t *length)
{
    size_t count = 0;
    *length = 0;
    for (struct delivery *each = executor->received.first; each != NULL && count < EVENT_BATCH;
         each = each->next, ++*length) {
        const hf_command *command = &each->event.request.command;
        if (command->kind == 0 || waits_its_turn(executor, each)) {
            continue;
        }
        for (size_t i = 0; command->order_id != NULL && !creates_order(each) && i < count; i++) {
            if (depends_on(each, planned[i])) {
                return count;
            }
        }
        planned[count++] = each;
    }
    return count;
}

static bool is_identified_return(const struct delivery *delivery)
{
    return delivery->event.request.command.kind == HF_RETURN_ORDER && delivery->event.has_own_id;
}

/* Asks the ledger for what the planned events need, for all of them at once. */
static bool prepare_batch(struct executor *executor, struct delivery **planned, size_t count)
{
    struct delivery *selected[EVENT_BATCH];
    size_t reads = 0;
    for (size_t i = 0; i < count; i++) {
        if (planned[i]->has_lines || is_identified_return(planned[i])) {
            selected[reads++] = planned[i];
        }
    }
    return executor->keep_alive(executor->context) &&
           executor_read_orders(executor, selected, reads);
}

/* The functions that admit an event take it from the front of `received`, and return false if they
 * were interrupted. */

static bool admit(struct executor *executor)
{
    executor->batch[executor->batch_size++] = deliveries_pop(&executor->received);
    return true;
}

static bool admit_cancellation(struct executor *executor, struct delivery *delivery)
{
    comparison_begin(NULL, delivery);
    struct line_differences omitted = comparison_omitted(delivery);
    if (omitted.count > 0) {
        const hf_result refusal = {
            .verdict = HF_ORDER_CONFLICT,
            .message = "the cancellation lists only a part of the order, so nothing was cancelled. "
                       "List all units or none, or use the action release or return. To cancel the "
                       "whole order regardless, set ignore-lines=yes in the --events file",
            .failed_lines = omitted.lines,
            .failed_line_count = omitted.count};
        comparison_report(executor, &delivery->event, omitted.lines, refusal.message);
        finish(executor, deliveries_pop(&executor->received),
               (struct event_outcome){.result = refusal, .is_provisional = true});
    }
    free(omitted.lines);
    return omitted.count > 0 || admit(executor);
}

static bool admit_payment(struct executor *executor, struct delivery *delivery)
{
    bool is_early = false;
    comparison_begin(executor, delivery);
    if (!delivery->is_wait_over && !comparison_check_early(executor, delivery, &is_early)) {
        return false;
    }
    if (is_early) {
        begin_wait(executor, deliveries_pop(&executor->received));
    }
    return is_early || admit(executor);
}

/* The ledger keeps the id of a successful return for longer than a refusal. If the return succeeded
 * under its second id, the first no longer leads there after a day. */
static bool admit_return(struct executor *executor, struct delivery *delivery)
{
    const hf_order *order = delivery->comparison.read;
    bool has_returns = false;
    bool is_booked = false;
    for (size_t i = 0; i < order->line_count; i++) {
        has_returns = has_returns || order->lines[i].returned > 0;
    }
    if (has_returns && !executor_find_second_attempt(executor, delivery, &is_booked)) {
        return false;
    }
    if (is_booked) {
        delivery->stage = STAGE_ORDER_FOUND;
    }
    return admit(executor);
}

static bool admit_first(struct executor *executor)
{
    struct delivery *delivery = executor->received.first;
    if (delivery->event.request.command.kind == 0) { /* unreadable, or its action is "ignore" */
        deliveries_push(&executor->finished, deliveries_pop(&executor->received));
        return true;
    }
    if (waits_its_turn(executor, delivery)) {
        begin_wait(executor, deliveries_pop(&executor->received));
        return true;
    }
    if (is_cancellation(delivery)) {
        return admit_cancellation(executor, delivery);
    }
    if (is_identified_return(delivery)) {
        return admit_return(executor, delivery);
    }
    return delivery->has_lines ? admit_payment(executor, delivery) : admit(executor);
}

static bool execute_received(struct executor *executor)
{
    bool ok = true;
    while (ok && executor->received.first != NULL) {
        struct delivery *planned[EVENT_BATCH];
        size_t length;
        const size_t count = plan_batch(executor, planned, &length);
        ok = prepare_batch(executor, planned, count);
        for (size_t i = 0; ok && i < length; i++) {
            ok = admit_first(executor);
        }
        ok = ok && execute_batch(executor);
    }
    return ok;
}

/* ---- waiting orders ---- */

/* Asks the ledger for the order, which a call or another gateway may have created or extended. */
static bool look_up(struct executor *executor, struct waiting_order *order)
{
    struct delivery *first = order->deliveries.first;
    bool is_early;
    if (!check_early_again(executor, first, &is_early)) {
        return false;
    }
    delivery_set_order(first, NULL);
    order->is_ready = !is_early;
    order->checked_ms = executor->clock_ms;
    return true;
}

static void end_wait(struct executor *executor, struct waiting_order *order)
{
    struct delivery *first = order->deliveries.first;
    if (order->is_ready && first->missed_order && !may_have_failed(first) &&
        first->stage == STAGE_FIRST) {
        first->stage = STAGE_ORDER_FOUND;
    }
    first->is_late_check_done = first->awaits_late_check && order->is_ready;
    first->awaits_late_check = false;
    for (struct delivery *each = first; !order->is_ready && each != NULL; each = each->next) {
        each->is_wait_over = true;
    }
    waiting_end(&executor->waiting, order, &executor->received);
}

/* The time in the queue of late checks does not count, so that a backlog fails no payment. */
static void poll_late_check(struct executor *executor, struct waiting_order *order,
                            uint64_t step_ms)
{
    struct delivery *first = order->deliveries.first;
    enum late_progress progress = late_orders_progress(executor->worker->late_orders, order->id);
    order->is_ready = progress == LATE_DONE;
    first->wait_ends_ms += progress == LATE_QUEUED ? step_ms : 0;
    if (order->is_ready || executor->clock_ms >= first->wait_ends_ms) {
        end_wait(executor, order);
    }
}

bool executor_is_full(const struct executor *executor)
{
    const struct waiting *waiting = &executor->waiting;
    return waiting_is_over_limit(waiting) && waiting->oldest->deliveries.first->awaits_late_check;
}

/* Moves the deliveries whose wait is over back to `received`. */
static bool end_waits(struct executor *executor)
{
    struct waiting *waiting = &executor->waiting;
    const uint64_t now_ms = executor->clock_ms;
    if (now_ms - executor->polled_ms < BROKER_POLL_MS / 2 && !waiting_is_over_limit(waiting)) {
        return true;
    }
    const uint64_t step_ms = now_ms - executor->polled_ms;
    executor->polled_ms = now_ms;
    int lookups = 0;
    struct waiting_order *newer;
    for (struct waiting_order *order = waiting->oldest; order != NULL; order = newer) {
        newer = order->newer;
        const struct delivery *first = order->deliveries.first;
        if (first->awaits_late_check) {
            poll_late_check(executor, order, step_ms);
            continue;
        }
        uint64_t age_ms = now_ms - order->since_ms;
        uint64_t pause_ms = now_ms - order->checked_ms;
        bool must_end = now_ms >= first->wait_ends_ms ||
                        (order == waiting->oldest && waiting_is_over_limit(waiting));
        if (!must_end && pause_ms < BROKER_POLL_MS) {
            continue;
        }
        /* The pauses between lookups grow with the age. */
        bool is_due = must_end || delivery_hold_is_ending(first) ||
                      (pause_ms >= age_ms / 4 && lookups < LOOKUPS_PER_POLL);
        if (is_due && !order->is_ready) {
            lookups++;
            if (!look_up(executor, order)) {
                return false;
            }
        }
        if (must_end || order->is_ready) {
            end_wait(executor, order);
        }
    }
    return true;
}

bool executor_run(struct executor *executor)
{
    uint64_t step_ms = worker_now_ms() - executor->last_run_ms;
    executor->last_run_ms += step_ms;
    executor->clock_ms += step_ms < MAX_CLOCK_STEP_MS ? step_ms : MAX_CLOCK_STEP_MS;
    bool ok = execute_received(executor) && end_waits(executor) && execute_received(executor);
    executor->worker->waiting_events = executor->waiting.events;
    return ok;
}

void executor_clear(struct executor *executor)
{
    for (size_t i = 0; i < executor->batch_size; i++) {
        if (executor->batch[i] != NULL) {
            deliveries_push(&executor->received, take(executor, i));
        }
    }
    executor->batch_size = 0;
    while (executor->waiting.oldest != NULL) {
        waiting_end(&executor->waiting, executor->waiting.oldest, &executor->received);
    }
    deliveries_clear(&executor->received);
    deliveries_clear(&executor->finished);
    executor->worker->waiting_events = 0;
}
