/* executor.c - see executor.h. */
#include "executor.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/hash.h"
#include "batch_failure.h"
#include "daemon/log.h"
#include "expiry/late_payment.h"
#include "failure_log.h"
#include "operation_log.h"
#include "order_repeats.h"
#include "order_scope.h"

/* A longer time between two runs is an outage, in which the missing event could not arrive. */
#define MAX_CLOCK_STEP_MS 1000
/* The maximum number of waiting orders that are looked up in one pass, before their last chance. */
#define LOOKUPS_PER_POLL 100
/* Time for a late check's pauses and calls to the ledger. */
#define LATE_CHECK_MARGIN_MS 2000

static const hf_call_options call_options = {.timeout_ms = EVENT_CALL_TIMEOUT_MS};

/* Pauses before a request is retried. Returns false if the gateway is stopping. */
static bool wait_for_cluster(struct executor *executor, const char *why)
{
    if (!executor->logged_outage) {
        log_warning("events wait for the cluster", LOG_TEXT("message", why));
    }
    executor->logged_outage = true;
    worker_pause(executor->worker, BROKER_POLL_MS);
    return !worker_is_stopping(executor->worker);
}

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

static hf_request request_of(struct delivery *delivery)
{
    hf_request request = delivery->event.request;
    if (delivery->stage != STAGE_FIRST) {
        struct hash128 hash = hash128_of(bytes_of_string(request.command.request_id));
        snprintf(delivery->stage_id, sizeof delivery->stage_id, "%s:%016" PRIx64 "%016" PRIx64,
                 delivery->stage == STAGE_ORDER_FOUND ? "waited" : "late", hash.high, hash.low);
        request.command.request_id = delivery->stage_id;
    }
    return request;
}

static void begin_wait(struct executor *executor, struct delivery *delivery)
{
    if (!delivery->has_waited) {
        delivery->has_waited = true;
        delivery->wait_ends_ms = executor->clock_ms + executor->worker->options->wait_ms;
    }
    waiting_add(&executor->waiting, delivery, executor->clock_ms);
}

/* ---- reading orders ---- */

/* Reads an order, and retries until the cluster answers. The verdict is HF_OK, HF_ORDER_NOT_FOUND,
 * HF_DENIED for an order outside the token's scope, or HF_INVALID_ARGUMENT for an invalid id.
 * Returns NULL if it was interrupted. */
static hf_order *read_order(struct executor *executor, const char *order_id)
{
    bool ok = true;
    while (ok && executor->keep_alive(executor->context)) {
        hf_order *order;
        hf_verdict verdict =
            hf_get_order(executor->worker->client, order_id, &call_options, &order);
        if (verdict > 0 || verdict == HF_INVALID_ARGUMENT ||
            (verdict == HF_DENIED &&
             order_is_out_of_scope(executor->worker->client, &call_options, order_id))) {
            return order;
        }
        ok = wait_for_cluster(executor, order->message);
        hf_free(order);
    }
    return NULL;
}

/* Returns false if the event would fail, or do too little, only because it came early. */
static bool is_ready_for(const struct event *event, const hf_order *order)
{
    return order->verdict == HF_OK ? !listed_lines_may_follow(event, order)
                                   : order->verdict != HF_ORDER_NOT_FOUND;
}

/* ---- results ---- */

static bool execute_range(struct executor *executor, size_t first, size_t count);

static struct delivery *take(struct executor *executor, size_t at)
{
    struct delivery *delivery = executor->batch[at];
    executor->batch[at] = NULL;
    return delivery;
}

static void report_mismatch(struct executor *executor, const struct event *event,
                            const hf_failed_line *first, const char *message)
{
    worker_count(executor->worker, (struct worker_counts){.mismatched = 1});
    log_warning("lines differ", LOG_TEXT("cause", event->row->name),
                LOG_TEXT("order", event->subject), LOG_TEXT("message", message),
                LOG_NUMBER("listed", first->requested), LOG_NUMBER("in_order", first->available),
                LOG_TEXT("sku", first->sku));
}

/* Takes ownership of the delivery. */
static void finish(struct executor *executor, struct delivery *delivery,
                   struct event_outcome outcome)
{
    const struct queue_options *options = executor->worker->options;
    const struct event *event = &delivery->event;
    outcome.missing = delivery->missing;
    if (outcome.result.verdict == HF_OK && outcome.missing.count > 0) {
        report_mismatch(executor, event, outcome.missing.lines,
                        "the payment lists units that the order does not have");
    }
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
        *result = order_repeat_resolve(executor->worker->client, &call_options, command, &original);
        if (result->verdict > 0 || !wait_for_cluster(executor, "cannot read an order")) {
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

static bool handle_early_event(struct executor *executor, size_t at, hf_result result)
{
    struct delivery *delivery = executor->batch[at];
    delivery->missed_order = true;
    if (!delivery->has_waited) {
        begin_wait(executor, take(executor, at));
        return true;
    }
    hf_order *order = read_order(executor, delivery->event.subject);
    if (order == NULL) {
        return false;
    }
    bool is_ready = is_ready_for(&delivery->event, order);
    bool exists = order->verdict == HF_OK;
    hf_free(order);
    if (is_ready) {
        delivery->stage = STAGE_ORDER_FOUND;
        return execute_range(executor, at, 1);
    }
    if (!delivery->is_wait_over) {
        begin_wait(executor, take(executor, at));
        return true;
    }
    if (exists && event_action_is_payment(delivery->event.row->action)) {
        delivery->stage = STAGE_ORDER_FOUND; /* it takes what is held */
        return execute_range(executor, at, 1);
    }
    if (exists && result.verdict == HF_ORDER_NOT_FOUND) { /* the stored refusal is out of date */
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
    while (ok &&
           late_payment_reacquire(executor->worker->client, &call_options, order, true, why) < 0) {
        ok = wait_for_cluster(executor, why->text) && executor->keep_alive(executor->context);
    }
    hf_order *afterwards = ok ? read_order(executor, order->order_id) : NULL;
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
    hf_order *order = read_order(executor, event->subject);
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
        return execute_range(executor, at, 1);
    }
    if (!is_reported) {
        late_payment_report_loss(event->subject, why.text);
    }
    finish(executor, take(executor, at),
           (struct event_outcome){.result = result, .is_provisional = true});
    return true;
}

/* Sets *is_reacquired, and retries until the cluster answers. Returns false if it was interrupted.
 */
static bool read_reacquisition(struct executor *executor, const hf_order *order,
                               bool *is_reacquired)
{
    while (late_payment_was_reacquired(executor->worker->client, &call_options, order,
                                       is_reacquired) < 0) {
        if (!wait_for_cluster(executor, "cannot read the history of an order") ||
            !executor->keep_alive(executor->context)) {
            return false;
        }
    }
    return true;
}

/* A release after the expiry changes nothing, so a reacquired order also gets units that the shop
 * has removed from it. Reports that if a successful payment does not list them. A late check may
 * have reacquired the order before the payment arrived. Returns false if it was interrupted. */
static bool report_unpaid_lines(struct executor *executor, struct delivery *delivery)
{
    struct event *event = &delivery->event;
    bool may_be_reacquired = delivery->stage == STAGE_REACQUIRED ||
                             late_orders_covers(executor->worker->late_orders, event->subject);
    if (!may_be_reacquired || !listed_lines_exist(event)) {
        return true;
    }
    hf_order *order = read_order(executor, event->subject);
    if (order == NULL) {
        return false;
    }
    struct line_differences omitted = listed_lines_omitted(event, order);
    bool is_reacquired = false;
    bool ok = omitted.count == 0 || read_reacquisition(executor, order, &is_reacquired);
    if (is_reacquired) {
        report_mismatch(executor, event, omitted.lines,
                        "the order was reacquired after its expiry, with units that the payment "
                        "does not list. Release or return those that were not paid");
    }
    free(omitted.lines);
    hf_free(order);
    return ok;
}

/* Reports a payment that a release has overtaken. An order that was confirmed before its release
 * was cancelled after its payment, which is no fault. Returns false if it was interrupted. */
static bool report_released_order(struct executor *executor, const struct event *event)
{
    hf_order *order = read_order(executor, event->subject);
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
    order->is_ready = event->request.command.kind != HF_RELEASE && event->listed.count == 0;
    order->since_ms = executor->clock_ms;
    order->checked_ms = executor->clock_ms;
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
        !report_unpaid_lines(executor, delivery)) {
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

/* A negative verdict is not a decision of the ledger but a client error, such as HF_UNREACHABLE. */
static bool all_have_verdicts(const hf_results *results)
{
    for (size_t i = 0; i < results->count; i++) {
        if (results->items[i].verdict < 0) {
            return false;
        }
    }
    return results->count > 0;
}

static hf_verdict send_range(struct executor *executor, size_t first, size_t count,
                             hf_results **results)
{
    hf_client *client = executor->worker->client;
    hf_request *requests = executor->requests;
    for (size_t i = 0; i < count; i++) {
        requests[i] = request_of(executor->batch[first + i]);
    }
    hf_verdict verdict = hf_execute_requests(client, requests, count, &call_options, results);
    if (count == 1 && requests->unless_confirmed &&
        failure_is_unsupported(verdict, batch_failure_message(*results))) {
        /* The flag needs ledger version 5, but the default events must work with every version. */
        hf_free(*results);
        requests->unless_confirmed = false;
        verdict = hf_execute_requests(client, requests, 1, &call_options, results);
    }
    return verdict;
}

/* Executes a part of the batch, and retries until the cluster answers. A node rejects a whole range
 * if it is too large or has one bad request, so a rejected range is executed in halves. */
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
        if ((verdict == HF_INVALID_ARGUMENT || verdict == HF_REFUSED) && count > 1) {
            ok = execute_range(executor, first, count / 2) &&
                 execute_range(executor, first + count / 2, count - count / 2);
        } else if (verdict == HF_INVALID_ARGUMENT) {
            executor->batch[first]->dead_letter_reason =
                memory_strdup(batch_failure_message(results));
            deliveries_push(&executor->finished, take(executor, first));
        } else if (all_have_verdicts(results)) {
            ok = handle_results(executor, first, results);
        } else {
            is_done = false;
            ok = wait_for_cluster(executor, batch_failure_message(results));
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

/* Returns true if the batch must be executed before this event is considered: it has an event of
 * the same order that may turn out to have to wait, or that may change the lines to compare. */
static bool depends_on_batch(const struct executor *executor, const struct event *event)
{
    for (size_t i = 0; i < executor->batch_size; i++) {
        const struct delivery *earlier = executor->batch[i];
        if ((needs_order(earlier) || event->listed.count > 0) &&
            strcmp(earlier->event.subject, event->subject) == 0) {
            return true;
        }
    }
    return false;
}

/* Returns false if the cancellation is refused. */
static bool check_cancellation(struct executor *executor, struct delivery *delivery,
                               const hf_order *order)
{
    struct line_differences omitted = listed_lines_omitted(&delivery->event, order);
    if (omitted.count > 0) {
        const hf_result refusal = {
            .verdict = HF_ORDER_CONFLICT,
            .message = "the cancellation lists only a part of the order, so nothing was cancelled. "
                       "List all units or none, or use the action release or return. To cancel the "
                       "whole order regardless, set ignore-lines=yes in the --events file",
            .failed_lines = omitted.lines,
            .failed_line_count = omitted.count};
        report_mismatch(executor, &delivery->event, omitted.lines, refusal.message);
        finish(executor, delivery,
               (struct event_outcome){.result = refusal, .is_provisional = true});
    }
    free(omitted.lines);
    return omitted.count == 0;
}

/* Returns false if the payment waits. */
static bool check_payment(struct executor *executor, struct delivery *delivery,
                          const hf_order *order)
{
    if (!is_ready_for(&delivery->event, order) && !delivery->is_wait_over) {
        begin_wait(executor, delivery);
        return false;
    }
    if (order->verdict == HF_OK) {
        free(delivery->missing.lines);
        delivery->missing = listed_lines_missing(&delivery->event, order);
    }
    return true;
}

/* Moves the first received event to the batch, unless its lines make it wait or fail. */
static bool compare_and_admit(struct executor *executor)
{
    hf_order *order = read_order(executor, executor->received.first->event.subject);
    if (order == NULL) {
        return false;
    }
    struct delivery *delivery = deliveries_pop(&executor->received);
    bool is_admitted = event_action_is_payment(delivery->event.row->action)
                           ? check_payment(executor, delivery, order)
                           : check_cancellation(executor, delivery, order);
    if (is_admitted) {
        executor->batch[executor->batch_size++] = delivery;
    }
    hf_free(order);
    return true;
}

static bool execute_received(struct executor *executor)
{
    struct deliveries *received = &executor->received;
    while (received->first != NULL) {
        const struct event *event = &received->first->event;
        const hf_command *command = &event->request.command;
        bool keeps_its_turn = command->order_id != NULL && !creates_order(received->first);
        bool ends_batch = executor->batch_size == EVENT_BATCH ||
                          (keeps_its_turn && depends_on_batch(executor, event));
        if (ends_batch && !execute_batch(executor)) {
            return false;
        }
        if (command->kind == 0) { /* the event is unreadable, or its action is "ignore" */
            deliveries_push(&executor->finished, deliveries_pop(received));
        } else if (keeps_its_turn && waiting_find(&executor->waiting, command->order_id) != NULL) {
            begin_wait(executor, deliveries_pop(received));
        } else if (event->listed.count == 0) {
            executor->batch[executor->batch_size++] = deliveries_pop(received);
        } else if (!compare_and_admit(executor)) {
            return false;
        }
    }
    return execute_batch(executor);
}

/* ---- waiting orders ---- */

/* Asks the ledger for the order, which a call or another gateway may have created or extended. */
static bool look_up(struct executor *executor, struct waiting_order *order)
{
    hf_order *found = read_order(executor, order->id);
    if (found == NULL) {
        return false;
    }
    order->is_ready = is_ready_for(&order->deliveries.first->event, found);
    order->checked_ms = executor->clock_ms;
    hf_free(found);
    return true;
}

static void end_wait(struct executor *executor, struct waiting_order *order)
{
    struct delivery *first = order->deliveries.first;
    if (order->is_ready && first->missed_order && first->stage == STAGE_FIRST) {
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
        bool is_due = must_end || (pause_ms >= age_ms / 4 && lookups < LOOKUPS_PER_POLL);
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
