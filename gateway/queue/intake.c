/*
 * intake.c - consumes the shop's events and executes them as ledger commands.
 *
 * Each batch goes through these steps:
 * 1. Receive the messages that are ready.
 * 2. Execute their commands with one call to hf_execute_requests.
 * 3. Publish the result of each command, and wait for the broker's confirmation.
 * 4. Acknowledge the messages.
 *
 * If the gateway crashes before the last step, the broker redelivers the messages to another
 * gateway. That gateway sends the same commands with the same request ids, so it gets and publishes
 * the same results.
 *
 * Failures are handled as follows:
 * - A message that is unreadable or yields an invalid command goes to the dead-letter queue, with
 *   the reason.
 * - If the cluster is unreachable, the batch waits, and no further messages are consumed.
 * - If publishing fails, the batch is kept and retried here, because a broker may drop events that
 *   are redelivered too often.
 * - If the consuming connection is lost, the broker redelivers the whole batch.
 *
 * Consuming and publishing use separate connections, because a broker that is short of memory stops
 * reading from connections that publish.
 */
#include <assert.h>
#include <stdlib.h>

#include "base/limits.h"
#include "batch_failure.h"
#include "daemon/log.h"
#include "outgoing.h"
#include "worker.h"

struct intake {
    struct worker *worker;
    struct broker *source; /* the connection that consumes events */
    struct broker *target; /* the connection that publishes results and dead letters */
    /* The current batch: the received messages, and the events and requests parsed from them */
    struct broker_message *messages[EVENT_BATCH];
    size_t message_count;
    size_t bytes;
    struct event events[EVENT_BATCH];
    hf_request requests[EVENT_BATCH];
    const struct broker_message *event_messages[EVENT_BATCH]; /* the message of each event */
    size_t event_count;
    size_t dead_letter_count;        /* number of dead-lettered messages in the batch */
    struct error dead_letter_reason; /* the reason for the first of them */
    struct outgoing outgoing;
    bool logged_waiting;
};

/* ---- connections ---- */

/* Logs a denied topic, once per topic in the lifetime of the process. */
static void on_denied(void *context, const char *topic)
{
    /* The topics that were already logged, as consecutive NUL-terminated strings. */
    struct buffer *logged = &((struct worker *)context)->denied_topics;
    for (size_t at = 0; at < logged->len; at += strlen((const char *)logged->data + at) + 1) {
        if (strcmp((const char *)logged->data + at, topic) == 0) {
            return;
        }
    }
    buffer_append(logged, topic, strlen(topic) + 1);
    log_warning("topic is denied", LOG_TEXT("topic", topic),
                LOG_TEXT("message", "the broker denies access to this topic, so it is skipped. If "
                                    "the shop uses it, grant read access; if not, set its event to "
                                    "`ignore` in --events"));
}

static bool open_source(struct intake *intake, struct error *error)
{
    const struct queue_options *options = intake->worker->options;
    struct broker_binding bindings[LIMIT_EVENT_ROWS];
    const char *queues[LIMIT_EVENT_ROWS];
    struct broker_topology topology = {.queue = options->events_queue,
                                       .bindings = bindings,
                                       .queues = queues,
                                       .prefetch = 2 * EVENT_BATCH,
                                       .on_denied = on_denied,
                                       .context = intake->worker};
    for (size_t i = 0; i < options->events.count; i++) {
        const struct event_row *row = &options->events.items[i];
        if (row->queue != NULL) {
            queues[topology.queue_count++] = row->queue;
        } else if (row->action->kind != 0) { /* the action is not "ignore" */
            bindings[topology.binding_count++] = (struct broker_binding){
                options->events_exchange, row->key != NULL ? row->key : row->name};
        }
    }
    intake->source = broker_open(options->broker, &topology, error);
    return intake->source != NULL;
}

static bool open_target(struct intake *intake, struct error *error)
{
    const struct queue_options *options = intake->worker->options;
    const struct broker_topology topology = {.exchange = options->exchange,
                                             .stream = BROKER_ANSWERS,
                                             .publish_queue = options->dead_letter_queue};
    intake->target = broker_open(options->broker, &topology, error);
    return intake->target != NULL;
}

/* ---- receiving a batch ---- */

static void clear_events(struct intake *intake)
{
    for (size_t i = 0; i < intake->event_count; i++) {
        event_free(&intake->events[i]);
    }
    intake->event_count = 0;
    intake->dead_letter_count = 0;
}

static void clear_batch(struct intake *intake)
{
    if (intake->dead_letter_count > 0) {
        log_warning("events can't be read", LOG_NUMBER("count", intake->dead_letter_count),
                    LOG_TEXT("queue", intake->worker->options->dead_letter_queue),
                    LOG_TEXT("message", intake->dead_letter_reason.text));
    }
    clear_events(intake);
    for (size_t i = 0; i < intake->message_count; i++) {
        broker_message_free(intake->messages[i]);
    }
    intake->message_count = 0;
    intake->bytes = 0;
}

/* Waits briefly for a message, then adds those that have already arrived, up to the batch
 * limits. */
static bool receive_batch(struct intake *intake, struct error *error)
{
    enum broker_outcome outcome = BROKER_DONE;
    while (outcome == BROKER_DONE && intake->message_count < EVENT_BATCH &&
           intake->bytes < EVENT_BATCH_BYTES) {
        struct broker_message *message;
        int wait_ms = intake->message_count == 0 ? BROKER_POLL_MS : 0;
        outcome = broker_receive(intake->source, wait_ms, &message, error);
        if (outcome == BROKER_DONE) {
            intake->bytes += message->body.len;
            intake->messages[intake->message_count++] = message;
        }
    }
    return outcome != BROKER_LOST;
}

static bool dead_letter(struct intake *intake, const struct broker_message *message,
                        const char *why, struct error *error)
{
    if (intake->dead_letter_count++ == 0) {
        error_set(&intake->dead_letter_reason, "%s: %s", message->key, why);
    }
    return broker_dead_letter(intake->target, message, intake->worker->options->dead_letter_queue,
                              why, error);
}

static bool read_events(struct intake *intake, struct error *error)
{
    const struct event_rows *rows = &intake->worker->options->events;
    for (size_t i = 0; i < intake->message_count; i++) {
        const struct broker_message *message = intake->messages[i];
        const struct event_source source = {message->key, message->type, message->id};
        struct event *event = &intake->events[intake->event_count];
        struct error why;
        if (!event_read(event, rows, &source, buffer_bytes(&message->body), &why)) {
            if (!dead_letter(intake, message, why.text, error)) {
                return false;
            }
        } else if (event->row->action->kind == 0) { /* the action is "ignore" */
            event_free(event);
        } else {
            intake->event_messages[intake->event_count] = message;
            intake->requests[intake->event_count++] = event->request;
        }
    }
    return true;
}

/* ---- executing a batch ---- */

/* Returns true if the ledger decided every command. A negative value in `verdict` is not a
 * decision but a client error, such as HF_UNREACHABLE. */
static bool all_have_verdicts(const hf_results *results)
{
    for (size_t i = 0; i < results->count; i++) {
        if (results->items[i].verdict < 0) {
            return false;
        }
    }
    return results->count > 0;
}

static bool publish_results(struct intake *intake, size_t first, const hf_results *results,
                            struct error *error)
{
    const struct queue_options *options = intake->worker->options;
    for (size_t i = 0; i < results->count; i++) {
        if (outgoing_from_result(&intake->outgoing, &intake->events[first + i], results, i,
                                 options->cloud_events)) {
            const struct broker_outgoing_message post =
                outgoing_post(&intake->outgoing, options->exchange);
            if (!broker_publish(intake->target, &post, error)) {
                return false;
            }
        }
    }
    return true;
}

/* Pauses before the batch is retried, because the cluster is unreachable or the outcome is unknown.
 * Keeps both broker connections alive meanwhile. */
static bool wait_for_cluster(struct intake *intake, const hf_results *results, struct error *error)
{
    if (!intake->logged_waiting) {
        log_warning("events wait for the cluster",
                    LOG_TEXT("message", batch_failure_message(results)));
    }
    intake->logged_waiting = true;
    worker_pause(intake->worker, BROKER_POLL_MS);
    return broker_keep_alive(intake->source, error) && broker_keep_alive(intake->target, error);
}

static void log_cluster_recovered(struct intake *intake)
{
    if (intake->logged_waiting) {
        log_info("the cluster takes events again", LOG_NUMBER("events", intake->event_count));
    }
    intake->logged_waiting = false;
}

static bool execute_range(struct intake *intake, size_t first, size_t count, struct error *error);

/* Handles a range of requests that was rejected as invalid, because one request is malformed or the
 * range is too large. Executes each half separately, and dead-letters a single request that is
 * still invalid. */
static bool execute_halves(struct intake *intake, size_t first, size_t count, const char *why,
                           struct error *error)
{
    if (count == 1) {
        return dead_letter(intake, intake->event_messages[first], why, error);
    }
    size_t half = count / 2;
    return execute_range(intake, first, half, error) &&
           execute_range(intake, first + half, count - half, error);
}

/* Executes `count` requests, starting at `first`, and publishes their results. Retries until the
 * cluster answers. Returns false if a broker connection is lost or the gateway is stopping. */
static bool execute_range(struct intake *intake, size_t first, size_t count, struct error *error)
{
    const hf_call_options options = {.timeout_ms = EVENT_CALL_TIMEOUT_MS};
    bool is_done = count == 0;
    bool ok = true;
    while (!is_done && ok) {
        hf_results *results;
        hf_verdict verdict = hf_execute_requests(intake->worker->client, &intake->requests[first],
                                                 count, &options, &results);
        if (verdict == HF_INVALID_ARGUMENT) {
            ok = execute_halves(intake, first, count, batch_failure_message(results), error);
            is_done = true;
        } else if (all_have_verdicts(results)) {
            log_cluster_recovered(intake);
            ok = publish_results(intake, first, results, error);
            is_done = true;
        } else {
            ok = wait_for_cluster(intake, results, error) && !worker_is_stopping(intake->worker);
        }
        hf_free(results);
    }
    return ok;
}

/* ---- main loop ---- */

static bool try_batch(struct intake *intake, struct error *error)
{
    return read_events(intake, error) && execute_range(intake, 0, intake->event_count, error) &&
           worker_confirm(intake->worker, intake->target, intake->source, error);
}

/* Executes the batch and publishes its results. After a failure, reopens the publishing connection
 * and retries, for as long as the broker accepts new connections. */
static bool process_batch(struct intake *intake, struct error *error)
{
    bool has_failed = false;
    while (!try_batch(intake, error)) {
        clear_events(intake);
        if (worker_is_stopping(intake->worker)) {
            return false;
        }
        has_failed = true;
        worker_back_off(intake->worker, error);
        broker_close(intake->target);
        intake->target = NULL;
        if (worker_is_stopping(intake->worker) || !broker_keep_alive(intake->source, error) ||
            !open_target(intake, error)) {
            return false;
        }
    }
    if (has_failed) {
        worker_connected(intake->worker);
    }
    return true;
}

static bool run_iteration(struct intake *intake, struct error *error)
{
    if (!receive_batch(intake, error)) {
        return false;
    }
    if (intake->message_count == 0) {
        return broker_keep_alive(intake->target, error);
    }
    if (!process_batch(intake, error) ||
        !broker_acknowledge(intake->source, intake->messages[intake->message_count - 1]->number,
                            error)) {
        return false;
    }
    worker_count(intake->worker, intake->message_count, intake->dead_letter_count);
    return true;
}

bool intake_serve(struct worker *worker, struct error *error)
{
    struct intake *intake = memory_zalloc(sizeof *intake);
    intake->worker = worker;
    bool ok = open_target(intake, error) && open_source(intake, error);
    if (ok) {
        worker_connected(worker);
        log_info("ready for events", LOG_TEXT("queue", worker->options->events_queue),
                 LOG_TEXT("broker", worker->options->broker->text));
    }
    while (ok && !worker_is_stopping(worker)) {
        ok = run_iteration(intake, error);
        clear_batch(intake);
        if (ok) {
            worker_progress(worker);
        }
    }
    broker_close(intake->source);
    broker_close(intake->target);
    outgoing_free(&intake->outgoing);
    free(intake);
    return ok || worker_is_stopping(worker);
}
