/*
 * intake.c - consumes the shop's events and executes them as ledger commands.
 *
 * Each batch goes through these steps:
 * 1. Receive the messages that are ready.
 * 2. Execute their commands (executor.h).
 * 3. Publish the result of each command, and wait for the broker's confirmation.
 * 4. Acknowledge the messages, except those that wait for their order. On Kafka and RocketMQ, such
 * a message also delays the acknowledgement, but not the execution, of all later ones.
 *
 * If the gateway crashes before the last step, the broker redelivers the messages to another
 * gateway. That gateway sends the same commands with the same request ids, so it gets and publishes
 * the same results.
 *
 * Failures are handled as follows:
 * - A message that is unreadable or yields an invalid command goes to the dead-letter queue, with
 *   the reason.
 * - If the cluster is unreachable, the batch waits, and no further messages are consumed.
 * - If publishing fails, the results are kept and published again, because a broker may drop events
 * that are redelivered too often.
 * - If the consuming connection is lost, the broker redelivers the whole batch.
 *
 * Consuming and publishing use separate connections, because a broker that is short of memory stops
 * reading from connections that publish.
 */
#include <stdlib.h>

#include "base/limits.h"
#include "daemon/log.h"
#include "executor.h"
#include "expiry/late_payment.h"
#include "worker.h"

struct intake {
    struct worker *worker;
    struct broker *source; /* the connection that consumes events */
    struct broker *target; /* the connection that publishes results and dead letters, or NULL */
    struct error *error;   /* for keep_alive */
    struct executor executor;
    uint64_t received; /* the number of the newest message */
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

static void on_deleted(void *context, const char *topic, uint64_t count)
{
    worker_count(context, (struct worker_counts){.deleted = count});
    log_error("events were deleted", LOG_TEXT("topic", topic), LOG_NUMBER("count", count),
              LOG_TEXT("message", "the broker deleted these events before a gateway acknowledged "
                                  "them. Send them again, and raise the topic's retention"));
}

static void on_shortened(void *, const char *topic)
{
    log_error("queue was shortened", LOG_TEXT("topic", topic),
              LOG_TEXT("message", "a queue ends before the committed offset, because the broker "
                                  "has reset it or lost messages. If an event has no result, send "
                                  "it again"));
}

static void on_unmarked(void *, const char *message)
{
    log_warning("broker has no marker", LOG_TEXT("message", message));
}

static int64_t duplicate_window_ms(void *context)
{
    const struct worker *worker = context;
    const hf_call_options options = {.timeout_ms = EVENT_CALL_TIMEOUT_MS};
    int64_t window_ms = INT64_MAX;
    struct error error;
    if (late_payment_limit_window(worker->client, &options, &window_ms, &error)) {
        return window_ms;
    }
    /* Waiting for the cluster would give the queue time to grow to the old offset. */
    log_warning("assuming the minimum request_retention", LOG_TEXT("message", error.text));
    return BROKER_REREAD_MS;
}

static bool open_source(struct intake *intake, struct error *error)
{
    const struct queue_options *options = intake->worker->options;
    struct broker_topology topology = *intake->worker->events;
    topology.prefetch = 2 * EVENT_BATCH + WAITING_MAX_EVENTS;
    topology.on_denied = on_denied;
    topology.on_deleted = on_deleted;
    topology.on_shortened = on_shortened;
    topology.on_unmarked = on_unmarked;
    topology.results_exchange = options->exchange;
    topology.duplicate_window_ms = duplicate_window_ms;
    topology.progress = &intake->worker->read_progress;
    topology.context = intake->worker;
    intake->source = broker_open(options->broker, &topology, error);
    return intake->source != NULL;
}

static bool open_target(struct intake *intake, struct error *error)
{
    const struct queue_options *options = intake->worker->options;
    const struct broker_topology topology = {.exchange = options->exchange,
                                             .stream = BROKER_ANSWERS,
                                             .publish_queue = options->dead_letter_queue,
                                             .events = intake->worker->events,
                                             .position_queue = options->position_queue};
    intake->target = broker_open(options->broker, &topology, error);
    return intake->target != NULL;
}

static void close_target(struct intake *intake)
{
    broker_close(intake->target);
    intake->target = NULL;
}

/* Keeps both connections alive while events are executed. A lost publishing connection is reopened
 * when it is needed. */
static bool keep_alive(void *context)
{
    struct intake *intake = context;
    if (intake->target != NULL && !broker_keep_alive(intake->target, intake->error)) {
        close_target(intake);
    }
    return broker_keep_alive(intake->source, intake->error);
}

/* ---- the steps of a batch ---- */

/* Waits briefly for a message, then adds those that have already arrived, up to the batch
 * limits. */
static bool receive_batch(struct intake *intake, struct error *error)
{
    if (executor_is_full(&intake->executor)) {
        worker_pause(intake->worker, BROKER_POLL_MS);
        return broker_keep_alive(intake->source, error);
    }
    size_t bytes = 0;
    for (size_t count = 0; count < EVENT_BATCH && bytes < EVENT_BATCH_BYTES; count++) {
        struct broker_message *message;
        enum broker_outcome outcome =
            broker_receive(intake->source, count == 0 ? BROKER_POLL_MS : 0, &message, error);
        if (outcome != BROKER_DONE) {
            return outcome != BROKER_LOST;
        }
        bytes += message->body.len;
        intake->received = message->number;
        deliveries_push(&intake->executor.received,
                        delivery_new(message, &intake->worker->options->events));
    }
    return true;
}

static bool try_publishing(struct intake *intake, struct error *error)
{
    const struct queue_options *options = intake->worker->options;
    bool ok = true;
    for (const struct delivery *each = intake->executor.finished.first; ok && each != NULL;
         each = each->next) {
        if (each->dead_letter_reason != NULL) {
            ok = broker_dead_letter(intake->target, each->message, options->dead_letter_queue,
                                    each->dead_letter_reason, error);
        } else if (each->result.type != NULL) {
            const struct broker_outgoing_message post =
                outgoing_post(&each->result, options->exchange);
            ok = broker_publish(intake->target, &post, error);
        }
    }
    return ok && worker_confirm(intake->worker, intake->target, intake->source, error);
}

/* After a failure, reopens the publishing connection and retries, for as long as the broker accepts
 * new connections. */
static bool publish_finished(struct intake *intake, struct error *error)
{
    bool has_failed = false;
    while (!try_publishing(intake, error)) {
        if (worker_is_stopping(intake->worker)) {
            return false;
        }
        has_failed = true;
        worker_back_off(intake->worker, error);
        close_target(intake);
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

static bool acknowledge_finished(struct intake *intake, struct error *error)
{
    const struct waiting_order *oldest = intake->executor.waiting.oldest;
    uint64_t before_waiting =
        oldest != NULL ? oldest->deliveries.first->message->number - 1 : intake->received;
    if (!broker_acknowledges_singly(intake->source)) {
        return broker_acknowledge(intake->source, before_waiting, error);
    }
    uint64_t cumulative = 0;
    for (const struct delivery *each = intake->executor.finished.first; each != NULL;
         each = each->next) {
        uint64_t number = each->message->number;
        if (number <= before_waiting) {
            cumulative = number > cumulative ? number : cumulative;
        } else if (!broker_acknowledge_one(intake->source, number, error)) {
            return false;
        }
    }
    return cumulative == 0 || broker_acknowledge(intake->source, cumulative, error);
}

static void count_finished(struct intake *intake)
{
    struct worker_counts counts = {0};
    struct error first_reason;
    for (const struct delivery *each = intake->executor.finished.first; each != NULL;
         each = each->next) {
        counts.done++;
        counts.ignored += each->is_silent_refusal;
        if (each->dead_letter_reason != NULL && counts.unreadable++ == 0) {
            error_set(&first_reason, "%s: %s", each->message->key, each->dead_letter_reason);
        }
    }
    if (counts.unreadable > 0) {
        log_warning("events can't be read", LOG_NUMBER("count", counts.unreadable),
                    LOG_TEXT("queue", intake->worker->options->dead_letter_queue),
                    LOG_TEXT("message", first_reason.text));
    }
    worker_count(intake->worker, counts);
}

/* ---- main loop ---- */

static bool run_iteration(struct intake *intake, struct error *error)
{
    if (!receive_batch(intake, error) || !executor_run(&intake->executor) ||
        (intake->target == NULL && !open_target(intake, error))) {
        return false;
    }
    if (intake->executor.finished.first == NULL) {
        return broker_keep_alive(intake->target, error);
    }
    if (!publish_finished(intake, error) || !acknowledge_finished(intake, error)) {
        return false;
    }
    count_finished(intake);
    deliveries_clear(&intake->executor.finished);
    return true;
}

bool intake_serve(struct worker *worker, struct error *error)
{
    struct intake *intake = memory_zalloc(sizeof *intake);
    intake->worker = worker;
    intake->error = error;
    intake->executor.worker = worker;
    intake->executor.keep_alive = keep_alive;
    intake->executor.context = intake;
    bool ok = open_target(intake, error) && open_source(intake, error);
    if (ok) {
        worker_connected(worker);
        log_info("ready for events", LOG_TEXT("queue", worker->options->events_queue),
                 LOG_TEXT("broker", worker->options->broker->text));
    }
    while (ok && !worker_is_stopping(worker)) {
        ok = run_iteration(intake, error);
        if (ok) {
            worker_progress(worker);
        }
    }
    executor_clear(&intake->executor);
    broker_close(intake->source);
    broker_close(intake->target);
    free(intake);
    return ok || worker_is_stopping(worker);
}
