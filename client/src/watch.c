/*
 * watch.c - the application thread's side of a change-feed stream. See watch.h.
 *
 * hf_watch_open queues a task that starts the stream on the loop thread. hf_watch_next takes events
 * from the buffer, and queues the task again when half of the buffer is free. hf_watch_open fails
 * only for invalid arguments or a closed client. hf_watch_next reports all other errors.
 */
#include "watch.h"

#include <assert.h>
#include <stdlib.h>
#include <time.h>

#include "base/limits.h"
#include "guest.h"

/* Asks the loop thread to run watch_stream_run, which starts the stream, requests more events or
 * ends the stream, as needed. Does nothing if that task is already queued or the stream has ended.
 * The caller holds the lock.
 * Returns false if the client is closing, in which case the client ends the stream itself. */
static bool queue_task(struct hf_watch *watch)
{
    if (watch->has_ended || watch->is_task_queued) {
        return true;
    }
    atomic_fetch_add(&watch->references, 1); /* held by the task until it has run */
    watch->is_task_queued = background_send(watch->background, &watch->task);
    if (!watch->is_task_queued) {
        atomic_fetch_sub(&watch->references, 1); /* the application still holds its reference */
    }
    return watch->is_task_queued;
}

/* ---- open and close ---- */

static struct hf_watch *watch_new(hf_client *client)
{
    struct hf_watch *watch = memory_zalloc(sizeof(*watch));
    pthread_condattr_t clock;
    watch->task.run = watch_stream_run;
    watch->background = client != NULL ? client->background : NULL;
    watch->guest = client != NULL ? guest_retain(client->guest) : NULL;
    watch->consumed_position = memory_strdup("");
    atomic_init(&watch->references, 1);
    pthread_mutex_init(&watch->lock, NULL); /* none of these can fail on Linux */
    pthread_condattr_init(&clock);
    pthread_condattr_setclock(&clock, CLOCK_MONOTONIC);
    pthread_cond_init(&watch->changed, &clock);
    pthread_condattr_destroy(&clock);
    return watch;
}

static bool begin(struct hf_watch *watch, const hf_watch_options *options, struct error *error)
{
    const hf_watch_options from_now = HF_WATCH_OPTIONS;
    if (options == NULL) {
        options = &from_now;
    }
    if (watch->background == NULL) {
        return error_set(error, "client is NULL: hf_client_open failed or was not called");
    }
    background_get_info(watch->background, &watch->timeout_ms, &watch->client_thread);
    if (!encode_watch(&watch->request, options, error)) {
        return false;
    }
    const char *position = options->position != NULL ? options->position : "";
    buffer_append(&watch->position, position, strlen(position) + 1);
    watch->from_oldest = options->from_oldest;
    free(watch->consumed_position);
    watch->consumed_position = memory_strdup(position);
    pthread_mutex_lock(&watch->lock);
    bool begun = queue_task(watch);
    pthread_mutex_unlock(&watch->lock);
    return begun || error_set(error, "%s", hf_verdict_text(HF_CLOSED));
}

hf_watch *hf_watch_open(hf_client *client, const hf_watch_options *options)
{
    struct hf_watch *watch = watch_new(client);
    if (!begin(watch, options, background_last_error())) {
        watch_release(watch);
        return NULL;
    }
    return watch;
}

void hf_watch_close(hf_watch *watch)
{
    if (watch == NULL) {
        return;
    }
    pthread_mutex_lock(&watch->lock);
    assert(!watch->is_closed && "hf_watch_close twice");
    watch->is_closed = true;
    (void)queue_task(watch);
    pthread_mutex_unlock(&watch->lock);
    watch_release(watch);
}

/* ---- events ---- */

static struct timespec time_from_now(uint32_t ms)
{
    struct timespec until;
    clock_gettime(CLOCK_MONOTONIC, &until);
    until.tv_sec += ms / 1000;
    until.tv_nsec += (long)(ms % 1000) * 1000000;
    if (until.tv_nsec >= 1000000000) {
        until.tv_sec++;
        until.tv_nsec -= 1000000000;
    }
    return until;
}

/* Waits up to timeout_ms for the next event. Returns NULL on timeout, or if the stream has ended.
 * The caller holds the lock, which is released during the wait. */
static hf_event *take_event(struct hf_watch *watch, uint32_t timeout_ms)
{
    const struct timespec until = time_from_now(timeout_ms);
    int rc = 0;
    while (watch->count == 0 && !watch->has_ended && rc == 0) {
        rc = pthread_cond_timedwait(&watch->changed, &watch->lock, &until);
    }
    if (watch->count == 0) {
        return NULL;
    }
    hf_event *event = watch->events[watch->first];
    watch->first = (watch->first + 1) % WATCH_AHEAD;
    watch->count--;
    /* Ask for more events once at least half of the buffer is free. Events that were requested but
     * have not arrived yet count as using space. */
    if (watch->count + watch->requested <= WATCH_AHEAD / 2) {
        (void)queue_task(watch);
    }
    return event;
}

/* Returns an hf_event that has no change, only a verdict, a message and the last position. */
static hf_event *no_event(const struct hf_watch *watch, hf_verdict verdict, const char *message)
{
    hf_event *event = object_new(sizeof(*event), 0);
    event->verdict = verdict;
    event->message = arena_copy_string(object_arena(event), message);
    event->position = arena_copy_string(object_arena(event), watch->consumed_position);
    event->sku = "";
    event->age_ms = -1;
    return event;
}

static hf_event *next_event(struct hf_watch *watch, uint32_t timeout_ms)
{
    uv_thread_t self = uv_thread_self();
    pthread_mutex_lock(&watch->lock);
    if (!watch->has_ended && uv_thread_equal(&self, &watch->client_thread) != 0) {
        pthread_mutex_unlock(&watch->lock);
        return no_event(watch, HF_INVALID_ARGUMENT, "hf_watch_next in a callback would deadlock");
    }
    hf_event *event = take_event(watch, timeout_ms);
    if (event != NULL) {
        free(watch->consumed_position);
        watch->consumed_position = memory_strdup(event->position);
    } else if (watch->has_ended) {
        event = no_event(watch, watch->verdict, watch->reason.text);
    } else if (watch->has_received) {
        /* The wait timed out, but a node is serving the stream. */
        event = no_event(watch, HF_OK, "no event yet");
    } else {
        event =
            no_event(watch, HF_UNREACHABLE,
                     watch->reason.text[0] != '\0' ? watch->reason.text : "no node has responded");
    }
    pthread_mutex_unlock(&watch->lock);
    return event;
}

hf_verdict hf_watch_next(hf_watch *watch, uint32_t timeout_ms, hf_event **out)
{
    hf_event *event = next_event(watch, timeout_ms != 0 ? timeout_ms : watch->timeout_ms);
    hf_verdict verdict = event->verdict;
    if (out != NULL) {
        *out = event;
    } else {
        object_free(event);
    }
    return verdict;
}
