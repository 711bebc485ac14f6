/*
 * feed.c - publishes the ledger's changes to the broker, in log order and at least once.
 *
 * Only one gateway publishes at a time. The feed position, up to which all changes have been
 * published, is stored as a message in the position queue. The broker delivers that message to one
 * connection at a time, and the gateway that holds it is the publisher. When its connection ends,
 * another gateway receives the message (docs/internals/decisions.md, 26).
 *
 * The publisher works as follows:
 * 1. Receive the position, and watch the ledger from there.
 * 2. Publish a batch of changes, followed by the new position.
 * 3. Wait until the broker has confirmed them all.
 * 4. When the new position is delivered back, acknowledge the old one. Continue at step 2.
 *
 * While there are no changes, the same position is republished periodically. The old copy can then
 * be acknowledged before the broker's consumer timeout or retention removes it.
 *
 * If the broker connection is lost, the old position is redelivered to some gateway, which
 * publishes the changes after it again. If the cluster is unreachable, the feed waits.
 *
 * In these cases, the feed reports a gap and continues from the oldest retained change:
 * - The position is lost.
 * - The changes after the position were purged.
 * - The ledger was restored from a backup.
 */
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#include "base/limits.h"
#include "daemon/log.h"
#include "outgoing.h"
#include "worker.h"

#define POSITION_TYPE "position"

/* How often an unchanged position is republished. The first interval is for brokers that expire
 * unacknowledged deliveries, and the second for brokers that only delete old messages. */
#define RENEW_DELIVERY_MS 1000
#define RENEW_RETAINED_MS 60000
#define PROBE_MS          5000  /* interval between probes; see wait_for_position */
#define MARKER_TIMEOUT_MS 30000 /* how long read_to_end waits for the next message */

struct feed {
    struct worker *worker;
    struct broker_topology topology;
    struct broker *broker;
    hf_watch *watch;
    char *position; /* the last confirmed position; "" if there is none yet */
    /* A confirmed position that the broker has not delivered back yet, or NULL. */
    char *awaited_position;
    /* The position of the last change that was published but not yet confirmed. */
    struct buffer pending_position;
    uint64_t published;   /* number of changes published but not yet confirmed */
    uint64_t stored_ms;   /* when a position was last confirmed */
    bool is_after_gap;    /* `position` is unusable, so watch from the oldest change */
    bool watch_responded; /* a node answered the last read of the watch */
    bool start_recorded;  /* "publishing changes" was logged */
    struct outgoing outgoing;
};

/* ---- the position ---- */

static bool publish_position(struct feed *feed, const char *position, const char *id,
                             struct error *error)
{
    const struct broker_outgoing_message outgoing_message = {
        .exchange = "",
        .key = feed->worker->options->position_queue,
        .type = POSITION_TYPE,
        .id = id,
        .content_type = "text/plain",
        .body = bytes_of_string(position)};
    return broker_publish(feed->broker, &outgoing_message, error);
}

static char *text_of(const struct broker_message *message)
{
    struct buffer text = {0};
    buffer_append_bytes(&text, buffer_bytes(&message->body));
    buffer_append(&text, "", 1);
    return (char *)text.data;
}

/* Records a confirmed position. The worker keeps a copy for later connections. */
static void set_position(struct feed *feed, const char *position)
{
    char *copy = memory_strdup(position);
    free(feed->position);
    feed->position = copy;
    feed->stored_ms = worker_now_ms();
    feed->is_after_gap = false;
    buffer_clear(&feed->worker->position);
    buffer_append(&feed->worker->position, copy, strlen(copy) + 1);
}

/*
 * Waits until this gateway becomes the active consumer of the position queue, and uses the oldest
 * message in that queue as the position.
 *
 * If the broker has lost the position message, nothing is delivered, and the wait would never end.
 * A waiting gateway therefore periodically publishes a probe, which is a message with an empty
 * position. If another gateway is the active consumer, that gateway discards the probe. Otherwise
 * the probe is delivered to this gateway, and ends the wait.
 */
static bool wait_for_position(struct feed *feed, struct error *error)
{
    uint64_t probed_ms = worker_now_ms();
    struct broker_message *message;
    enum broker_outcome outcome;
    while ((outcome = broker_receive(feed->broker, BROKER_POLL_MS, &message, error)) ==
           BROKER_TIMED_OUT) {
        if (worker_is_stopping(feed->worker)) {
            return false;
        }
        if (broker_expires_deliveries(feed->broker) && worker_now_ms() - probed_ms >= PROBE_MS) {
            if (!publish_position(feed, "", "probe", error) ||
                !worker_confirm(feed->worker, feed->broker, NULL, error)) {
                return false;
            }
            probed_ms = worker_now_ms();
        }
    }
    if (outcome == BROKER_DONE) {
        feed->position = text_of(message);
        broker_message_free(message);
    }
    return outcome == BROKER_DONE;
}

/* Consumes the position queue up to its current end. To recognize the end, this first publishes
 * a copy of feed->position with a unique message id, the marker. Sets *number to the marker's
 * message number. If feed->position is empty, it is replaced by the first non-empty position
 * that is consumed. */
static bool read_to_end(struct feed *feed, uint64_t *number, struct error *error)
{
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    char marker[64];
    snprintf(marker, sizeof marker, "mark-%lld.%09ld-%d", (long long)now.tv_sec, now.tv_nsec,
             getpid());
    if (!publish_position(feed, feed->position, marker, error) ||
        !worker_confirm(feed->worker, feed->broker, NULL, error)) {
        return false;
    }
    uint64_t received_ms = worker_now_ms();
    for (*number = 0; *number == 0;) {
        struct broker_message *message;
        enum broker_outcome outcome = broker_receive(feed->broker, BROKER_POLL_MS, &message, error);
        if (outcome == BROKER_LOST) {
            return false;
        }
        if (outcome == BROKER_DONE) {
            if (*feed->position == '\0') {
                free(feed->position);
                feed->position = text_of(message);
            }
            *number = strcmp(message->id, marker) == 0 ? message->number : 0;
            received_ms = worker_now_ms();
            broker_message_free(message);
        } else if (worker_is_stopping(feed->worker) ||
                   worker_now_ms() - received_ms > MARKER_TIMEOUT_MS) {
            return error_set(error, "a message sent to %s was not delivered", feed->topology.queue);
        }
    }
    return true;
}

/* Reports a gap in the feed. The report goes to the gateway's log, to the metrics and to the feed's
 * consumers, which may have to reconcile their data. The gap message is confirmed before the
 * position is replaced, so after a crash the gap is reported again. */
static bool report_gap(struct feed *feed, const char *why, struct error *error)
{
    const struct queue_options *options = feed->worker->options;
    log_error("changes are missing", LOG_TEXT("position", feed->position), LOG_TEXT("message", why),
              LOG_TEXT("next", "publishing continues from the oldest retained change"));
    worker_gap(feed->worker);
    feed->is_after_gap = true;
    outgoing_from_gap(&feed->outgoing, why, options->cloud_events);
    const struct broker_outgoing_message outgoing_message =
        outgoing_post(&feed->outgoing, options->exchange);
    return broker_publish(feed->broker, &outgoing_message, error) &&
           worker_confirm(feed->worker, feed->broker, NULL, error);
}

/* Handles a queue that contains no non-empty position. Either this is the first start, or the
 * broker has lost the position. */
static bool replace_missing_position(struct feed *feed, struct error *error)
{
    const struct buffer *remembered = &feed->worker->position;
    bool has_published = false;
    if (remembered->len > 0) {
        free(feed->position);
        feed->position = memory_strdup((const char *)remembered->data);
        log_warning("position restored", LOG_TEXT("position", feed->position),
                    LOG_TEXT("message", "the broker has lost the change feed position. Publishing "
                                        "resumes from the last position that this gateway saved"));
        return true;
    }
    if (!broker_has_published(feed->broker, &feed->topology, &has_published, error)) {
        return false;
    }
    if (has_published) {
        return report_gap(feed,
                          "the broker has lost the change feed position that was stored when "
                          "earlier changes were published",
                          error);
    }
    log_info("no stored position", LOG_TEXT("queue", feed->topology.queue),
             LOG_TEXT("message", "only changes made from now on are published"));
    return true;
}

/*
 * Becomes the publisher and determines the position to resume from.
 *
 * The queue holds several positions if a gateway crashed before an acknowledgement. The oldest
 * non-empty one is used. If all are empty, replace_missing_position decides where to start.
 *
 * A fresh copy of the position then replaces everything in the queue. This resets the broker's
 * redelivery count, and removes later positions whose changes were never confirmed.
 */
static bool become_publisher(struct feed *feed, struct error *error)
{
    uint64_t number = 0;
    if (!wait_for_position(feed, error)) {
        return false;
    }
    /* If the position is empty, first search the rest of the queue for a non-empty one. If there is
     * none, let replace_missing_position choose where to start. */
    if (*feed->position == '\0' && !read_to_end(feed, &number, error)) {
        return false;
    }
    if (*feed->position == '\0' && !replace_missing_position(feed, error)) {
        return false;
    }
    if (*feed->position == '\0') {
        return true;
    }
    /* Publish the fresh copy, and learn its message number. */
    if (!read_to_end(feed, &number, error)) {
        return false;
    }
    set_position(feed, feed->position);
    /* Acknowledge everything before the fresh copy, which must stay in the queue. */
    return broker_acknowledge(feed->broker, number - 1, error);
}

static bool is_position(const struct broker_message *message, const char *position)
{
    return position != NULL && bytes_equal(buffer_bytes(&message->body), bytes_of_string(position));
}

/* Acknowledges old positions. Once a confirmed position has been delivered back, all messages
 * before it are obsolete.
 *
 * Each delivery is compared with both `position` and `awaited_position`. Under steady load,
 * `position` has always moved on by the time its message is delivered, so it would never match.
 * `awaited_position` stays the same until its message arrives. */
static bool acknowledge_old_positions(struct feed *feed, struct error *error)
{
    struct broker_message *message;
    enum broker_outcome outcome;
    while ((outcome = broker_receive(feed->broker, 0, &message, error)) == BROKER_DONE) {
        bool is_confirmed =
            is_position(message, feed->position) || is_position(message, feed->awaited_position);
        uint64_t before = message->number - 1;
        broker_message_free(message);
        if (is_confirmed) {
            free(feed->awaited_position);
            feed->awaited_position = NULL;
        }
        if (is_confirmed && before > 0 && !broker_acknowledge(feed->broker, before, error)) {
            return false;
        }
    }
    return outcome == BROKER_TIMED_OUT;
}

/* ---- changes ---- */

static bool open_watch(struct feed *feed, struct error *error)
{
    hf_watch_options options = HF_WATCH_OPTIONS;
    options.position = feed->is_after_gap ? NULL : feed->position;
    options.from_oldest = feed->is_after_gap;
    hf_watch_close(feed->watch);
    feed->watch = hf_watch_open(feed->worker->client, &options);
    /* If the position is rejected, report_gap sets is_after_gap, so the second attempt starts at
     * the oldest change. */
    if (feed->watch == NULL && !feed->is_after_gap) {
        return report_gap(feed, hf_last_error(), error) && open_watch(feed, error);
    }
    return feed->watch != NULL ||
           error_set(error, "cannot read the change feed: %s", hf_last_error());
}

static bool handle_watch_event(struct feed *feed, const hf_event *event, struct error *error)
{
    /* A watch event that is not a change only reports the watch's position. That position is needed
     * only as a starting point, so it is ignored if the feed already has a usable position, whether
     * confirmed or pending. */
    bool needs_start_position =
        (*feed->position == '\0' || feed->is_after_gap) && feed->pending_position.len == 0;
    if (!outgoing_is_change(event) && (!needs_start_position || *event->position == '\0')) {
        return true;
    }
    buffer_clear(&feed->pending_position);
    buffer_append(&feed->pending_position, event->position, strlen(event->position) + 1);
    if (!outgoing_is_change(event)) {
        return true;
    }
    const struct queue_options *options = feed->worker->options;
    outgoing_from_change(&feed->outgoing, event, options->cloud_events);
    const struct broker_outgoing_message outgoing_message =
        outgoing_post(&feed->outgoing, options->exchange);
    feed->published++;
    return broker_publish(feed->broker, &outgoing_message, error);
}

/* Reopens the watch after its stream has ended. If the stream cannot resume from the position,
 * reports a gap first. After any other error, pauses first. */
static bool restart_watch(struct feed *feed, const hf_event *event, struct error *error)
{
    bool cannot_resume = event->verdict == HF_OUT_OF_RANGE || event->verdict == HF_INVALID_ARGUMENT;
    if (cannot_resume) {
        return report_gap(feed, event->message, error) && open_watch(feed, error);
    }
    log_warning("changes can't be read", LOG_TEXT("message", event->message));
    worker_pause(feed->worker, BROKER_PAUSE_MAX_MS);
    return open_watch(feed, error);
}

/* Waits briefly for a change, and publishes it along with any others that are ready, up to
 * FEED_BATCH. */
static bool publish_changes(struct feed *feed, struct error *error)
{
    bool has_more = true;
    bool ok = true;
    for (int i = 0; i < FEED_BATCH && ok && has_more; i++) {
        hf_event *event;
        /* After the first event, wait only 1 ms. A timeout of 0 would select the default. */
        hf_verdict verdict = hf_watch_next(feed->watch, i == 0 ? BROKER_POLL_MS : 1, &event);
        feed->watch_responded = verdict == HF_OK;
        has_more = verdict == HF_OK && outgoing_is_change(event);
        if (verdict == HF_OK) {
            ok = handle_watch_event(feed, event, error);
        } else if (verdict != HF_UNREACHABLE) {
            ok = restart_watch(feed, event, error);
        }
        hf_free(event);
    }
    return ok;
}

static bool is_renewal_due(const struct feed *feed)
{
    const uint64_t interval_ms =
        broker_expires_deliveries(feed->broker) ? RENEW_DELIVERY_MS : RENEW_RETAINED_MS;
    return *feed->position != '\0' && !feed->is_after_gap &&
           worker_now_ms() - feed->stored_ms >= interval_ms;
}

/* Publishes the position that was reached, or republishes the last one if renewal is due. Then
 * waits for the broker to confirm everything. */
static bool store_position(struct feed *feed, struct error *error)
{
    if (feed->pending_position.len == 0 && !is_renewal_due(feed)) {
        return true;
    }
    const char *pending_position =
        feed->pending_position.len > 0 ? (const char *)feed->pending_position.data : feed->position;
    if (!publish_position(feed, pending_position, pending_position, error) ||
        !worker_confirm(feed->worker, feed->broker, NULL, error)) {
        return false;
    }
    worker_count(feed->worker, (struct worker_counts){.done = feed->published});
    feed->published = 0;
    set_position(feed, pending_position);
    if (feed->awaited_position == NULL) {
        feed->awaited_position = memory_strdup(feed->position);
    }
    buffer_clear(&feed->pending_position);
    return true;
}

/* ---- main loop ---- */

static bool open_broker(struct feed *feed, struct error *error)
{
    const struct queue_options *options = feed->worker->options;
    feed->topology = (struct broker_topology){.exchange = options->exchange,
                                              .stream = BROKER_CHANGES,
                                              .queue = options->position_queue,
                                              .events = feed->worker->events,
                                              .position_queue = options->position_queue};
    feed->broker = broker_open(options->broker, &feed->topology, error);
    if (feed->broker == NULL) {
        return false;
    }
    worker_connected(feed->worker);
    /* Seed an idle queue with an empty position, so that one gateway receives a message and becomes
     * the publisher. */
    return !broker_queue_was_idle(feed->broker) ||
           (publish_position(feed, "", "", error) &&
            worker_confirm(feed->worker, feed->broker, NULL, error));
}

/* Records in the broker and in the log that publishing has begun. This runs after a non-empty
 * position has been stored. From then on, an empty queue means that the position was lost. */
static bool record_publishing_started(struct feed *feed, struct error *error)
{
    if (!broker_mark_published(feed->broker, &feed->topology, error)) {
        if (error->kind != ERROR_PRECONDITION) {
            return false;
        }
        log_warning("a lost position cannot be detected", LOG_TEXT("message", error->text));
    }
    log_info("publishing changes", LOG_TEXT("to", feed->topology.exchange),
             LOG_TEXT("position", feed->position));
    feed->start_recorded = true;
    return true;
}

static bool run_iteration(struct feed *feed, struct error *error)
{
    if (!publish_changes(feed, error) || !store_position(feed, error) ||
        !acknowledge_old_positions(feed, error)) {
        return false;
    }
    /* Report progress only if a node responded and the feed has a usable position. */
    if (!feed->watch_responded || *feed->position == '\0' || feed->is_after_gap) {
        return true;
    }
    worker_progress(feed->worker);
    return feed->start_recorded || record_publishing_started(feed, error);
}

bool feed_serve(struct worker *worker, struct error *error)
{
    struct feed feed = {.worker = worker};
    bool ok =
        open_broker(&feed, error) && become_publisher(&feed, error) && open_watch(&feed, error);
    while (ok && !worker_is_stopping(worker)) {
        ok = run_iteration(&feed, error);
    }
    hf_watch_close(feed.watch);
    broker_close(feed.broker);
    free(feed.position);
    free(feed.awaited_position);
    buffer_free(&feed.pending_position);
    outgoing_free(&feed.outgoing);
    return ok || worker_is_stopping(worker);
}
