/*
 * background.h - the internals of a client: its background thread, which runs an event loop, and
 * the queue through which application threads pass calls to that thread.
 *
 *     application thread                       loop thread
 *     request_begin, encode
 *     request_wait -> post_call  --queue-->    on_wake -> dispatch_begin ... -> on_call_ended
 *          wait              <--semaphore--    wake_waiter
 *
 * Invariants:
 * - A call is queued only while the client is not closing. One lock protects both the queue and
 *   the `closing` flag. uv_async_send is called with that lock held. The loop therefore never
 *   receives a call after the loop has begun to close.
 * - hf_client_close waits for all threads that have called request_begin and have not yet queued
 *   their call. `preparing` counts these threads.
 * - A thread that waits for a reply touches only its own memory, so the client may be freed
 *   meanwhile.
 */
#ifndef CLIENT_BACKGROUND_H
#define CLIENT_BACKGROUND_H

#include <sys/queue.h>
#include <uv.h>

#include "client_call.h"
#include "codec/encode.h"

struct background;
struct guest;

/* A task that an application thread asks the loop thread to run. */
struct task {
    struct task *next;
    void (*run)(struct task *task);
};
/* Queues a task for the loop thread. Returns false if the client is closing, in which case the task
 * is not run. */
bool background_send(struct background *client, struct task *task);

/* An open stream of a client, used only on the loop thread. A closing client calls `close`, which
 * must remove the stream from the client's list. */
struct background_stream {
    TAILQ_ENTRY(background_stream) link;
    void (*close)(void *context);
    void *context;
};
TAILQ_HEAD(background_streams, background_stream);
struct background_streams *background_streams(struct background *client);
struct dispatch *background_dispatch(struct background *client);
/* Returns the client's default timeout and the id of its loop thread. */
void background_get_info(const struct background *client, uint32_t *timeout_ms,
                         uv_thread_t *thread);
/* Returns this thread's error buffer, which hf_last_error reads. */
struct error *background_last_error(void);

/* The public handle: either a regular client, or a delegated client from hf_client_for. */
struct hf_client {
    struct background *background;
    struct guest *guest; /* the delegated caller; NULL for a regular client */
};

/* The state of one public API call while the application thread prepares it. */
struct request {
    struct background *client;
    struct call *call;  /* NULL once the call is queued */
    void *object;       /* the reply object that the application receives, such as an hf_result */
    hf_verdict refusal; /* the reason why the call is not sent; HF_OK if there is none yet */
    bool preparing;     /* true while the request counts in the client's `preparing` */
    bool takes_read_options; /* true if the options may set consistency and min_log_index */
    struct error error;      /* the message for `refusal` */
};

/* Whether the caller blocks until the reply arrives, or receives it in a callback. */
enum request_mode { REQUEST_WAITS, REQUEST_SUBMITS };

/*
 * Begins a request, and allocates its reply object with about arena_bytes extra for strings and
 * arrays.
 *
 * Returns false if the request is refused: the client is NULL or closed, or this is a blocking call
 * from a callback. The caller must still call request_wait or request_submit, which reports the
 * refusal.
 */
bool request_begin(struct request *request, hf_client *client, enum request_mode mode,
                   const struct reply_shape *shape, size_t arena_bytes);
/* Returns the defaults for fields that a command omits. request_begin must have succeeded. */
struct encode_defaults request_defaults(const struct request *request);
/* Returns true after client_separate_reservations. request_begin must have succeeded. */
bool request_separates_reservations(const struct request *request);
/* Refuses the request with HF_INVALID_ARGUMENT if `good` is false. In that case, the caller must
 * already have stored the message in request->error. */
void request_check(struct request *request, bool good);
/* Directs the call to this endpoint only, with a single attempt. Refuses the request if `endpoint`
 * is NULL. The address is validated later, on the loop thread. */
void request_pin_endpoint(struct request *request, const char *endpoint);

/* Queues the call and waits for it to end. Stores a pointer to the reply object in *out. The object
 * is filled in for every verdict. If `out` is NULL, the object is freed. */
hf_verdict request_wait(struct request *request, const char *path, const hf_call_options *options,
                        void *out);

/* Queues the call without waiting, and returns 0. `callback` runs when the call ends. If the
 * request is refused, frees it, sets hf_last_error and returns a negative verdict. */
int request_submit(struct request *request, const char *path, const hf_call_options *options,
                   struct program_callback callback);

#endif
