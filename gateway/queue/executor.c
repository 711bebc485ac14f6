/* executor.c - see executor.h. */
#include "executor.h"

#include <inttypes.h>
#include <stdio.h>

#include "base/hash.h"
#include "batch_failure.h"
#include "daemon/log.h"
#include "failure_log.h"
#include "order_repeats.h"

/* A longer time between two runs is an outage, in which the missing event could not arrive. */
#define MAX_CLOCK_STEP_MS 1000
/* The maximum number of waiting orders that are looked up in one pass, before their last chance. */
#define LOOKUPS_PER_POLL 100
/* An order that does not exist, and is therefore within every scope. */
#define PROBE_ORDER "holdfast-gateway-probe"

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
    if (delivery->missed_order && delivery->wait == WAIT_FOUND_ORDER) {
        struct hash128 hash = hash128_of(bytes_of_string(request.command.request_id));
        snprintf(delivery->second_id, sizeof delivery->second_id,
                 "waited:%016" PRIx64 "%016" PRIx64, hash.high, hash.low);
        request.command.request_id = delivery->second_id;
    }
    return request;
}

/* ---- results ---- */

static bool execute_range(struct executor *executor, size_t first, size_t count);

static struct delivery *take(struct executor *executor, size_t at)
{
    struct delivery *delivery = executor->batch[at];
    executor->batch[at] = NULL;
    return delivery;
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

static bool handle_result(struct executor *executor, size_t at, hf_result result,
                          const hf_v1_command_result *details)
{
    struct delivery *delivery = executor->batch[at];
    const struct event *event = &delivery->event;
    if (result.verdict == HF_ORDER_NOT_FOUND && !delivery->missed_order) {
        delivery->missed_order = true;
        if (delivery->wait == WAIT_NOT_BEGUN) {
            waiting_add(&executor->waiting, take(executor, at), executor->clock_ms);
            return true;
        }
        if (delivery->wait == WAIT_FOUND_ORDER) {
            return execute_range(executor, at, 1);
        }
    }
    struct waiting_order *order =
        creates_order(delivery) ? waiting_find(&executor->waiting, event->subject) : NULL;
    if (order != NULL && result.verdict == HF_OK) {
        /* Its events resume after a pause, because holds for its other products may follow. */
        order->exists = true;
        order->checked_ms = executor->clock_ms;
    }
    if (!resolve_repeat(executor, &event->request.command, &result)) {
        return false;
    }
    failure_log(event->row->name, &event->request.command, &result);
    delivery->is_silent_refusal = !outgoing_from_result(&delivery->result, event, &result, details,
                                                        executor->worker->options->cloud_events);
    deliveries_push(&executor->finished, take(executor, at));
    return true;
}

static bool handle_results(struct executor *executor, size_t first, const hf_results *results)
{
    if (executor->logged_outage) {
        log_info("the cluster takes events again", LOG_NUMBER("events", results->count));
    }
    executor->logged_outage = false;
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
    /* HF_REFUSED can also mean a read-only ledger, for which the event must wait unchanged. */
    bool is_unsupported = verdict == HF_INVALID_ARGUMENT ||
                          (verdict == HF_REFUSED &&
                           strstr(batch_failure_message(*results), "needs ledger version") != NULL);
    if (count == 1 && requests->unless_confirmed && is_unsupported) {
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

/* Returns true if the batch has an event of this order that may turn out to have to wait. */
static bool batch_may_miss(const struct executor *executor, const char *order_id)
{
    for (size_t i = 0; i < executor->batch_size; i++) {
        if (needs_order(executor->batch[i]) &&
            strcmp(executor->batch[i]->event.subject, order_id) == 0) {
            return true;
        }
    }
    return false;
}

static bool execute_received(struct executor *executor)
{
    while (executor->received.first != NULL) {
        const hf_command *command = &executor->received.first->event.request.command;
        bool keeps_its_turn = command->order_id != NULL && !creates_order(executor->received.first);
        bool ends_batch = executor->batch_size == EVENT_BATCH ||
                          (keeps_its_turn && batch_may_miss(executor, command->order_id));
        if (ends_batch && !execute_batch(executor)) {
            return false;
        }
        struct delivery *delivery = deliveries_pop(&executor->received);
        if (command->kind == 0) { /* the event is unreadable, or its action is "ignore" */
            deliveries_push(&executor->finished, delivery);
        } else if (keeps_its_turn && waiting_find(&executor->waiting, command->order_id) != NULL) {
            waiting_add(&executor->waiting, delivery, executor->clock_ms);
        } else {
            executor->batch[executor->batch_size++] = delivery;
        }
    }
    return execute_batch(executor);
}

/* ---- waiting orders ---- */

static hf_verdict read_order(const struct executor *executor, const char *order_id)
{
    hf_order *order;
    hf_verdict verdict = hf_get_order(executor->worker->client, order_id, &call_options, &order);
    hf_free(order);
    return verdict;
}

/* After a denial, tells an order that is partly outside the token's scope from a token that does
 * not work. The order is read again, because the token may have been renewed meanwhile. */
static bool is_out_of_scope(const struct executor *executor, const char *order_id)
{
    return read_order(executor, PROBE_ORDER) > 0 && read_order(executor, order_id) == HF_DENIED;
}

/* Asks the ledger for the order, which a call or another gateway may have created. */
static bool look_up(struct executor *executor, struct waiting_order *order)
{
    bool is_known = false;
    bool ok = true;
    while (!is_known && ok && executor->keep_alive(executor->context)) {
        hf_order *found;
        hf_verdict verdict =
            hf_get_order(executor->worker->client, order->id, &call_options, &found);
        order->exists =
            verdict == HF_OK || (verdict == HF_DENIED && is_out_of_scope(executor, order->id));
        order->checked_ms = executor->clock_ms;
        is_known = order->exists || verdict == HF_ORDER_NOT_FOUND;
        ok = is_known || wait_for_cluster(executor, found->message);
        hf_free(found);
    }
    return is_known;
}

/* Moves the deliveries whose wait is over back to `received`. */
static bool end_waits(struct executor *executor)
{
    struct waiting *waiting = &executor->waiting;
    const uint64_t now_ms = executor->clock_ms;
    if (now_ms - executor->polled_ms < BROKER_POLL_MS / 2 && !waiting_is_over_limit(waiting)) {
        return true;
    }
    executor->polled_ms = now_ms;
    int lookups = 0;
    struct waiting_order *newer;
    for (struct waiting_order *order = waiting->oldest; order != NULL; order = newer) {
        newer = order->newer;
        uint64_t age_ms = now_ms - order->since_ms;
        uint64_t pause_ms = now_ms - order->checked_ms;
        bool must_end =
            age_ms >= executor->worker->options->wait_ms || waiting_is_over_limit(waiting);
        if (!must_end && pause_ms < BROKER_POLL_MS) {
            continue;
        }
        /* The pauses between lookups grow with the age. */
        bool is_due =
            !order->exists && (must_end || (pause_ms >= age_ms / 4 && lookups < LOOKUPS_PER_POLL));
        lookups += is_due;
        if (is_due && !look_up(executor, order)) {
            return false;
        }
        if (must_end || order->exists) {
            waiting_end(waiting, order, &executor->received);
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
