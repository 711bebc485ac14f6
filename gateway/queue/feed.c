/*
 * feed.c - changes of the ledger become messages, in the order of the log, each at least once.
 *
 * Of several gateways one publishes: the one that has the last message of the queue "position",
 * which says up to where all is published. The broker gives that to one connection at a time, and
 * to the next when it ends (docs/internals/decisions.md, 26).
 *
 *     receive the position -> watch from there -> publish changes -> publish the new position ->
 *     all of that is confirmed -> the old position is acknowledged when the new one has come
 *
 * What can fail: the broker is lost: the old position comes again, to somebody, and with it all
 * that was not confirmed. The cluster does not answer: nothing happens until it does. Changes that
 * are still to be published are no longer kept: the log says so, and it goes on with those that
 * are.
 */
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#include "base/limits.h"
#include "daemon/log.h"
#include "news.h"
#include "worker.h"

#define POSITION_TYPE "position"

struct feed {
    struct worker *worker;
    struct broker *broker;
    hf_watch *watch;
    char *position;        /* up to where all is published, and confirmed; "": nothing ever was */
    char *awaited;         /* that one or an earlier one, which has not come back yet; NULL: none */
    struct buffer reached; /* what has been published since, but not confirmed: up to here */
    uint64_t published;    /* so many changes */
    struct news news;
};

/* ---- the position ---- */

static bool publish_position(struct feed *feed, const char *position, const char *id,
                             struct error *error)
{
    const struct broker_post post = {.exchange = "",
                                     .key = feed->worker->options->position_queue,
                                     .type = POSITION_TYPE,
                                     .id = id,
                                     .content_type = "text/plain",
                                     .body = bytes_of_string(position)};
    return broker_publish(feed->broker, &post, error);
}

static char *text_of(const struct broker_message *message)
{
    struct buffer text = {0};
    buffer_append_bytes(&text, buffer_bytes(&message->body));
    buffer_append(&text, "", 1);
    return (char *)text.data;
}

/* Waits for the next one, and takes it for the position. `is_marked`: it has that id. */
static bool take_position(struct feed *feed, const char *id, bool *is_marked, struct error *error)
{
    struct broker_message *message;
    enum broker_outcome outcome;
    do {
        outcome = broker_receive(feed->broker, BROKER_LOOK_MS, &message, error);
    } while (outcome == BROKER_NOTHING && !worker_is_ending(feed->worker));
    if (outcome == BROKER_DONE) {
        free(feed->position);
        feed->position = text_of(message);
        *is_marked = strcmp(message->id, id) == 0;
        broker_message_free(message);
    }
    return outcome == BROKER_DONE;
}

/* The first that comes is the oldest. There are others where a gateway has died between a position
 * and its acknowledgement, or where several began at the same time.
 *
 * "From now on" holds only if no real position follows it, or what has changed since that one would
 * be passed over. A mark of our own shows where the queue ends. */
static bool receive_position(struct feed *feed, struct error *error)
{
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    char mark[64];
    snprintf(mark, sizeof mark, "mark-%lld.%09ld-%d", (long long)now.tv_sec, now.tv_nsec, getpid());
    bool is_marked = false;
    bool goes_on = take_position(feed, mark, &is_marked, error);
    if (!goes_on || *feed->position != '\0') {
        return goes_on;
    }
    goes_on = publish_position(feed, "", mark, error) &&
              worker_confirm(feed->worker, feed->broker, NULL, error);
    while (goes_on && *feed->position == '\0' && !is_marked) {
        goes_on = take_position(feed, mark, &is_marked, error);
    }
    if (goes_on && *feed->position != '\0') {
        /* It is published again: a broker keeps the last message longest, and that is the mark. */
        buffer_append(&feed->reached, feed->position, strlen(feed->position) + 1);
    }
    return goes_on;
}

static bool is_position(const struct broker_message *message, const char *position)
{
    return position != NULL && bytes_equal(buffer_bytes(&message->body), bytes_of_string(position));
}

/* When a position has come back that is confirmed, those before it have done their work. While
 * changes flow the newest one never has: there is a newer one by then. */
static bool let_go_of_old(struct feed *feed, struct error *error)
{
    struct broker_message *message;
    enum broker_outcome outcome;
    while ((outcome = broker_receive(feed->broker, 0, &message, error)) == BROKER_DONE) {
        bool is_confirmed =
            is_position(message, feed->position) || is_position(message, feed->awaited);
        uint64_t before = message->number - 1;
        broker_message_free(message);
        if (is_confirmed) {
            free(feed->awaited);
            feed->awaited = NULL;
        }
        if (is_confirmed && before > 0 && !broker_acknowledge(feed->broker, before, error)) {
            return false;
        }
    }
    return outcome == BROKER_NOTHING;
}

/* ---- changes ---- */

/* The log has to say it: somebody who follows the changes must compare. */
static void tell_gap(const struct feed *feed, const char *why)
{
    log_error("changes are missing", LOG_TEXT("position", feed->position), LOG_TEXT("message", why),
              LOG_TEXT("next", "it goes on with the oldest change that is kept"));
}

static bool open_watch(struct feed *feed, bool from_oldest, struct error *error)
{
    hf_watch_options options = HF_WATCH_OPTIONS;
    options.position = from_oldest ? NULL : feed->position;
    options.from_oldest = from_oldest;
    hf_watch_close(feed->watch);
    feed->watch = hf_watch_open(feed->worker->client, &options);
    if (feed->watch == NULL && !from_oldest) {
        tell_gap(feed, hf_last_error());
        return open_watch(feed, true, error);
    }
    return feed->watch != NULL || error_set(error, "changes can't be read: %s", hf_last_error());
}

static bool take_event(struct feed *feed, const hf_event *event, struct error *error)
{
    bool is_first = *feed->position == '\0' && feed->reached.len == 0;
    if (event->change == NULL && (!is_first || *event->position == '\0')) {
        return true;
    }
    buffer_clear(&feed->reached);
    buffer_append(&feed->reached, event->position, strlen(event->position) + 1);
    if (event->change == NULL) {
        return true;
    }
    const struct queue_options *options = feed->worker->options;
    news_of_change(&feed->news, event, options->cloud_events);
    const struct broker_post post = news_post(&feed->news, options->exchange);
    feed->published++;
    return broker_publish(feed->broker, &post, error);
}

/* The stream has ended: it can't go on from the position, or no node can serve it. */
static bool begin_anew(struct feed *feed, const hf_event *event, struct error *error)
{
    bool is_useless = event->verdict == HF_OUT_OF_RANGE || event->verdict == HF_INVALID_ARGUMENT;
    if (is_useless) {
        tell_gap(feed, event->message);
    } else {
        log_warning("changes can't be read", LOG_TEXT("message", event->message));
        worker_pause(feed->worker, BROKER_PAUSE_MAX_MS);
    }
    return open_watch(feed, is_useless, error);
}

/* Waits for a change, and publishes what has come beside it. */
static bool publish_changes(struct feed *feed, struct error *error)
{
    bool has_more = true;
    bool goes_on = true;
    for (int i = 0; i < FEED_BATCH && goes_on && has_more; i++) {
        hf_event *event;
        hf_verdict verdict = hf_watch_next(feed->watch, i == 0 ? BROKER_LOOK_MS : 1, &event);
        has_more = verdict == HF_OK && event->op != 0;
        if (verdict == HF_OK) {
            goes_on = take_event(feed, event, error);
        } else if (verdict != HF_UNREACHABLE) {
            goes_on = begin_anew(feed, event, error);
        }
        hf_free(event);
    }
    return goes_on;
}

/* All that was published so far is so for good. */
static bool keep_position(struct feed *feed, struct error *error)
{
    if (feed->reached.len == 0) {
        return true;
    }
    const char *reached = (const char *)feed->reached.data;
    if (!publish_position(feed, reached, reached, error) ||
        !worker_confirm(feed->worker, feed->broker, NULL, error)) {
        return false;
    }
    worker_count(feed->worker, feed->published, 0);
    feed->published = 0;
    free(feed->position);
    feed->position = memory_strdup(reached);
    feed->awaited = feed->awaited != NULL ? feed->awaited : memory_strdup(reached);
    buffer_clear(&feed->reached);
    return true;
}

/* ---- the whole ---- */

static bool open_broker(struct feed *feed, struct error *error)
{
    const struct queue_options *options = feed->worker->options;
    const struct broker_use use = {
        .exchange = options->exchange, .stream = BROKER_CHANGES, .queue = options->position_queue};
    feed->broker = broker_open(options->broker, &use, error);
    if (feed->broker == NULL) {
        return false;
    }
    worker_connected(feed->worker);
    /* Nobody has ever published: from now on. Whoever does the same now adds a second such message,
     * behind the first. */
    return !broker_queue_was_idle(feed->broker) ||
           (publish_position(feed, "", "", error) &&
            worker_confirm(feed->worker, feed->broker, NULL, error));
}

bool feed_serve(struct worker *worker, struct error *error)
{
    struct feed feed = {.worker = worker};
    bool goes_on = open_broker(&feed, error) && receive_position(&feed, error);
    bool is_told = false;
    goes_on = goes_on && open_watch(&feed, false, error);
    while (goes_on && !worker_is_ending(worker)) {
        goes_on = publish_changes(&feed, error) && keep_position(&feed, error) &&
                  let_go_of_old(&feed, error);
        if (goes_on && !is_told && *feed.position != '\0') {
            log_info("publishing changes", LOG_TEXT("to", worker->options->exchange),
                     LOG_TEXT("position", feed.position));
            is_told = true;
        }
    }
    hf_watch_close(feed.watch);
    broker_close(feed.broker);
    free(feed.position);
    free(feed.awaited);
    buffer_free(&feed.reached);
    news_free(&feed.news);
    return goes_on || worker_is_ending(worker);
}
