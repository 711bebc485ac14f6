/*
 * watch_stream.c - the loop thread's side of a change-feed stream. See watch.h.
 *
 * The stream is opened on a random node. If that node ends the stream or stays silent for too long,
 * the stream is reopened on another node, after the last event that was received.
 *
 * The stream ends permanently if the application closes the watch or the client. It also ends on an
 * error that every node would return, such as an invalid request or a position from which it cannot
 * resume. A stream that was being served is reopened once after a denial, because the client's
 * token may have been rotated.
 */
#include "watch.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/limits.h"
#include "codec/method.h"
#include "dispatch.h"
#include "guest.h"
#include "holdfast/v1/ledger.pb-c.h"
#include "rpc/client.h"

/* A node sends a message at least every WATCH_QUIET_MS. A node that is silent for SILENCE_MS is
 * considered unreachable. */
#define SILENCE_MS (UINT64_C(5) * WATCH_QUIET_MS)
/* The initial arena size for an event and its strings. */
#define EVENT_ARENA_BYTES 768

static void attempt(struct hf_watch *watch);

static void set_timer(struct hf_watch *watch, uint64_t ms);

/* ---- ending the stream ---- */

void watch_release(struct hf_watch *watch)
{
    if (atomic_fetch_sub(&watch->references, 1) > 1) {
        return;
    }
    for (; watch->count > 0; watch->count--) {
        object_free(watch->events[watch->first]);
        watch->first = (watch->first + 1) % WATCH_AHEAD;
    }
    pthread_cond_destroy(&watch->changed);
    pthread_mutex_destroy(&watch->lock);
    buffer_free(&watch->request);
    buffer_free(&watch->position);
    guest_release(watch->guest);
    free(watch->consumed_position);
    free(watch);
}

static void on_timer_closed(uv_handle_t *timer)
{
    watch_release(timer->data);
}

static void end(struct hf_watch *watch, hf_verdict verdict, const char *reason)
{
    watch->state = STREAM_ENDED;
    if (watch->call != NULL) {
        rpc_client_cancel(watch->call); /* calls on_done before it returns */
    }
    TAILQ_REMOVE(background_streams(watch->background), &watch->stream, link);
    uv_close((uv_handle_t *)&watch->timer, on_timer_closed);
    pthread_mutex_lock(&watch->lock);
    /* The application thread stops using the client once it sees has_ended, so the client may be
     * freed before the watch. */
    watch->has_ended = true;
    watch->verdict = verdict;
    error_set(&watch->reason, "%s", reason);
    pthread_cond_signal(&watch->changed);
    pthread_mutex_unlock(&watch->lock);
}

static void on_client_closing(void *watch)
{
    end(watch, HF_CLOSED, hf_verdict_text(HF_CLOSED));
}

/* ---- events ---- */

/* Returns the number of additional events that fit in the buffer, and counts them as requested. */
static size_t claim_free_slots(struct hf_watch *watch)
{
    pthread_mutex_lock(&watch->lock);
    size_t more = WATCH_AHEAD - watch->count - watch->requested;
    watch->requested += more;
    pthread_mutex_unlock(&watch->lock);
    return more;
}

static void on_message(void *context, struct rpc_request *request, struct bytes message)
{
    struct hf_watch *watch = context;
    struct error error;
    hf_event *event = object_new(sizeof(*event), EVENT_ARENA_BYTES);
    if (!decode_event(event, message, &error)) {
        object_free(event);
        rpc_client_cancel(request); /* on_done then retries on another node */
        return;
    }
    buffer_clear(&watch->position);
    buffer_append(&watch->position, event->position, strlen(event->position) + 1);
    watch->last_message_ms = uv_now(watch->timer.loop);
    watch->may_reauthenticate = true;
    if (watch->attempts > 0) {
        endpoints_answered(&background_dispatch(watch->background)->connections.endpoints,
                           watch->endpoint);
        watch->attempts = 0;
    }
    pthread_mutex_lock(&watch->lock);
    assert(watch->count < WATCH_AHEAD && watch->requested > 0);
    watch->events[(watch->first + watch->count) % WATCH_AHEAD] = event;
    watch->count++;
    watch->requested--;
    watch->has_received = true;
    pthread_cond_signal(&watch->changed);
    pthread_mutex_unlock(&watch->lock);
}

/* ---- attempts ---- */

/* Records why an attempt ended, and schedules the next one. wait_ms is the delay that the node
 * asked for, or 0. */
static void schedule_retry(struct hf_watch *watch, uint32_t wait_ms, const char *node_address,
                           const char *cause)
{
    struct dispatch *dispatch = background_dispatch(watch->background);
    pthread_mutex_lock(&watch->lock);
    watch->has_received = false;
    error_set(&watch->reason, "%s: %s", node_address, cause);
    pthread_mutex_unlock(&watch->lock);
    watch->state = STREAM_PAUSING;
    watch->attempts++;
    /* A stream has no deadline, so the time that is left is UINT64_MAX. */
    set_timer(watch, retry_pause_ms(dispatch->backoff, watch->attempts, wait_ms, UINT64_MAX,
                                    random_next(&dispatch->random)));
}

static void on_done(void *context, const struct rpc_outcome *outcome)
{
    struct hf_watch *watch = context;
    struct dispatch *dispatch = background_dispatch(watch->background);
    struct attempt_end last =
        retry_classify(outcome->status, outcome->answered, outcome->never_sent);
    const char *node_address = dispatch->connections.endpoints.items[watch->endpoint].address;
    const char *cause =
        outcome->message[0] != '\0' ? outcome->message : rpc_status_text(outcome->status);
    watch->call = NULL;
    /* The end of the stream counts as a failure of the node, except in three cases:
     * - This client ended the stream (STREAM_ENDED).
     * - The node refused the request with a permanent error (ATTEMPT_REFUSED).
     * - The reader is too slow, or the node has too many streams (ATTEMPT_OVERLOADED). */
    bool has_failed = watch->state != STREAM_ENDED && last.class != ATTEMPT_REFUSED &&
                      last.class != ATTEMPT_OVERLOADED;
    if (watch->state != STREAM_ENDED) {
        hints_learn(&dispatch->hints, watch->endpoint, outcome, has_failed);
    }
    if (has_failed) {
        endpoints_failed(&dispatch->connections.endpoints, watch->endpoint, watch->attempt_began_ms,
                         uv_now(dispatch->loop));
    }
    endpoints_end(&dispatch->connections.endpoints, watch->endpoint);
    if (watch->state == STREAM_ENDED) {
        return;
    }
    if (last.class == ATTEMPT_REFUSED && last.refusal == HF_DENIED && watch->may_reauthenticate) {
        watch->may_reauthenticate = false;
        schedule_retry(watch, 0, node_address, cause);
    } else if (last.class == ATTEMPT_REFUSED) {
        end(watch, outcome->status == RPC_OUT_OF_RANGE ? HF_OUT_OF_RANGE : last.refusal, cause);
    } else {
        bool is_overloaded = last.class == ATTEMPT_OVERLOADED;
        schedule_retry(watch, is_overloaded ? rpc_outcome_retry_delay_ms(outcome) : 0, node_address,
                       cause);
    }
}

static void attempt(struct hf_watch *watch)
{
    struct dispatch *dispatch = background_dispatch(watch->background);
    struct buffer message = {0};
    struct rpc_metadata metadata[GUEST_METADATA + HINTS_METADATA];
    size_t metadata_count =
        guest_metadata(watch->guest, dispatch->connections.authorization, metadata);
    pthread_mutex_lock(&watch->lock);
    watch->requested = 0; /* events requested from the previous attempt will not arrive */
    pthread_mutex_unlock(&watch->lock);
    size_t free_slots = claim_free_slots(watch);
    if (free_slots == 0) {
        watch->state = STREAM_BUFFER_FULL;
        return;
    }
    uint64_t now_ms = uv_now(dispatch->loop);
    watch->state = STREAM_READING;
    watch->attempt_began_ms = now_ms;
    watch->last_message_ms = now_ms;
    watch->endpoint = endpoints_choose_any(&dispatch->connections.endpoints,
                                           random_next(&dispatch->random), now_ms);
    endpoints_begin(&dispatch->connections.endpoints, watch->endpoint, now_ms);
    metadata_count += hints_metadata(&dispatch->hints, watch->endpoint, metadata + metadata_count);
    buffer_append_bytes(&message, buffer_bytes(&watch->request));
    encode_watch_from(&message, (const char *)watch->position.data, watch->from_oldest);
    watch->call = rpc_client_call_stream(
        dispatch->connections.endpoints.items[watch->endpoint].connection, METHOD_PATH(watch),
        buffer_bytes(&message), UINT64_MAX, metadata, metadata_count, on_message, on_done, watch);
    rpc_client_want(watch->call, free_slots);
    buffer_free(&message);
    set_timer(watch, SILENCE_MS);
}

static void on_timer(uv_timer_t *timer)
{
    struct hf_watch *watch = timer->data;
    if (watch->state == STREAM_PAUSING) {
        attempt(watch);
    } else if (watch->state == STREAM_READING) {
        uint64_t silent_ms = uv_now(timer->loop) - watch->last_message_ms;
        pthread_mutex_lock(&watch->lock);
        bool expects_events = watch->requested > 0;
        pthread_mutex_unlock(&watch->lock);
        /* A silent node has failed only if events were requested from it. Canceling the call makes
         * on_done retry on another node. */
        if (expects_events && silent_ms >= SILENCE_MS) {
            rpc_client_cancel(watch->call);
        } else {
            set_timer(watch, expects_events ? SILENCE_MS - silent_ms : SILENCE_MS);
        }
    }
}

static void set_timer(struct hf_watch *watch, uint64_t ms)
{
    int rc = uv_timer_start(&watch->timer, on_timer, ms, 0);
    assert(rc == 0);
}

/* ---- the watch's task ---- */

static size_t count_streams(const struct background_streams *streams)
{
    const struct background_stream *each;
    size_t count = 0;
    TAILQ_FOREACH(each, streams, link)
    {
        count++;
    }
    return count;
}

static void begin(struct hf_watch *watch)
{
    struct background_streams *streams = background_streams(watch->background);
    int rc = uv_timer_init(background_dispatch(watch->background)->loop, &watch->timer);
    assert(rc == 0);
    watch->timer.data = watch;
    /* The stream's reference, which is released when its timer is closed. */
    atomic_fetch_add(&watch->references, 1);
    watch->stream = (struct background_stream){.close = on_client_closing, .context = watch};
    TAILQ_INSERT_TAIL(streams, &watch->stream, link);
    if (count_streams(streams) > LIMIT_CLIENT_WATCHES) {
        end(watch, HF_OVERLOADED, "too many open streams on this client; open another client");
    } else {
        attempt(watch);
    }
}

void watch_stream_run(struct task *task)
{
    struct hf_watch *watch = (struct hf_watch *)task;
    pthread_mutex_lock(&watch->lock);
    watch->is_task_queued = false;
    bool is_closed = watch->is_closed;
    pthread_mutex_unlock(&watch->lock);
    /* The branches below start a new stream, end a stream that the application has closed, and
     * request more events if buffer space has become free. No branch applies to a watch that was
     * closed while STREAM_NEW, because it has no stream to end. */
    if (watch->state == STREAM_NEW && !is_closed) {
        begin(watch);
    } else if (watch->state != STREAM_NEW && watch->state != STREAM_ENDED && is_closed) {
        end(watch, HF_CLOSED, hf_verdict_text(HF_CLOSED));
    } else if (watch->state == STREAM_BUFFER_FULL) {
        attempt(watch);
    } else if (watch->state == STREAM_READING) {
        size_t more = claim_free_slots(watch);
        if (more > 0) {
            rpc_client_want(watch->call, more);
        }
    }
    watch_release(watch); /* the task's reference */
}
