/*
 * background.h - a client from the inside: the background thread with its loop, the queue by which
 * the program's threads hand calls over to it, and the way of a request through both.
 *
 *     program's thread                         loop's thread
 *     request_begin, encode
 *     request_wait -> hand_over  --queue-->    on_wake -> dispatch_begin ... -> on_call_ended
 *          wait              <--semaphore--    wake_waiter
 *
 * Invariants. A call is handed over only while the client is not closing; `closing` and the queue
 * change under one lock, and uv_async_send is called under it, so the loop never sees a call after
 * it has begun to close. hf_client_close waits until nobody is between request_begin and the
 * hand-over
 * (`inside`); whoever waits for an answer touches only memory of its own.
 */
#ifndef CLIENT_BACKGROUND_H
#define CLIENT_BACKGROUND_H

#include <sys/queue.h>
#include <uv.h>

#include "client_call.h"
#include "codec/encode.h"

struct background;
struct guest;

/* Something that a program's thread has the loop's thread do. */
struct errand {
    struct errand *next;
    void (*run)(struct errand *errand);
};
/* False: the client closes, and it is not run. */
bool background_send(struct background *client, struct errand *errand);

/* An open stream of a client; the loop's thread only. When the client closes, it calls `close`,
 * which must remove the stream from the list. */
struct background_stream {
    TAILQ_ENTRY(background_stream) link;
    void (*close)(void *context);
    void *context;
};
TAILQ_HEAD(background_streams, background_stream);
struct background_streams *background_streams(struct background *client);
struct dispatch *background_dispatch(struct background *client);
/* How long a call waits where nobody says, and the loop's thread. */
void background_describe(const struct background *client, uint32_t *timeout_ms,
                         uv_thread_t *thread);
/* What hf_last_error tells this thread. */
struct error *background_last_error(void);

/* What a program has: a client of its own, or one for a guest of that client's. */
struct hf_client {
    struct background *background;
    struct guest *guest; /* NULL: it calls for itself */
};

/* One public call while it is in the program's thread. */
struct request {
    struct background *client;
    struct call *call; /* NULL once handed over */
    void *object;
    hf_verdict refusal; /* HF_OK: none so far */
    bool inside;
    bool takes_freshness; /* its options may say how fresh the answer must be */
    struct error error;   /* the words of the refusal */
};

enum request_mode { REQUEST_WAITS, REQUEST_SUBMITS };

/* Begins a request for an object of the shape, with about room_bytes more for what it points to.
 * False: refused already (no client, closed, a blocking call within a callback); go on to
 * request_wait or request_submit all the same, they tell. */
bool request_begin(struct request *request, hf_client *client, enum request_mode mode,
                   const struct reply_shape *shape, size_t room_bytes);
/* What commands get where they do not say; only after request_begin was true. */
struct encode_defaults request_defaults(const struct request *request);
/* Refuses with HF_INVALID_ARGUMENT unless `good`; request->error has the words then. */
void request_check(struct request *request, bool good);
/* Of exactly this endpoint, which is checked where it is used; once. Refuses NULL. */
void request_ask_only(struct request *request, const char *endpoint);

/* Hands the call over and waits for its end. `out` is where the pointer to the object goes, which
 * is complete whatever the verdict; NULL: nobody wants the object, and it is freed. */
hf_verdict request_wait(struct request *request, const char *path, const hf_call_options *options,
                        void *out);

/* Hands the call over; and who is called back. 0, or the refusal, negative: then nothing is left,
 * and hf_last_error has the words. */
int request_submit(struct request *request, const char *path, const hf_call_options *options,
                   struct program_callback callback);

#endif
