/*
 * background.c - opens and closes a client, passes calls to its loop thread, and waits for them.
 * See background.h.
 *
 * hf_client_open fails if an option is invalid or resources are exhausted, and then frees
 * everything that it has allocated. Queuing a call fails if the client is closing or has too many
 * calls in flight.
 */
#include "background.h"

#include <assert.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/random.h>
#include <time.h>

#include "base/limits.h"
#include "base/srv.h"
#include "client/private.h"
#include "dispatch.h"
#include "guest.h"
#include "tls_files.h"

/* The state of a client. A delegated client (hf_client_for) is an extra handle that shares this
 * state, but makes its calls with another caller's credentials (handle->guest). */
struct background {
    hf_client public_handle; /* the handle that hf_client_open returns */
    /* Set when the client is opened, and read-only afterwards. */
    uint32_t timeout_ms;
    uint32_t attempt_timeout_ms;
    uint32_t max_waiting;
    bool no_resend;
    bool separates_reservations;
    bool allows_long_attempts;
    char *actor;
    struct tls_context *tls; /* NULL: plaintext */
    uv_thread_t thread;

    /* The number of calls in flight, and the total size of their requests. */
    atomic_uint calls;
    atomic_size_t request_bytes;
    atomic_uint delegated_clients; /* number of open delegated clients */

    /* Protects the members from here to `wake`. */
    pthread_mutex_t lock;
    pthread_cond_t none_preparing; /* signaled when `preparing` drops to 0 */
    /* The number of application threads that have begun a request and not yet queued it. */
    uint32_t preparing;
    bool closing;       /* true once no more calls are accepted */
    struct call *queue; /* calls for the loop thread, oldest first */
    struct call **queue_end;
    struct task *tasks;  /* tasks for the loop thread, newest first */
    char *authorization; /* new header value for the loop thread; NULL: no token */
    bool has_new_authorization;
    /* True if the client does not follow the nodes' hints about the leader's address. */
    bool ignores_hints;
    /* Wakes the loop thread. It is signaled only with the lock held, and never after the loop has
     * seen `closing`. */
    uv_async_t wake;

    /* Used only on the loop thread. */
    uv_loop_t loop;
    struct dispatch dispatch;
    struct background_streams streams;
};

/* A thread that is blocked on a call. The struct is on that thread's stack. */
struct waiter {
    /* Posted when the call ends. A semaphore is used because, unlike a condition variable, it needs
     * no mutex. */
    uv_sem_t ended;
    hf_verdict verdict;
};

static thread_local struct error last_error;

const char *hf_last_error(void)
{
    return last_error.text;
}

/* ---- the loop thread ---- */

/* Takes all queued calls and tasks, and applies changes to the token and to leader hints. Returns
 * the oldest call. */
static struct call *take_queue(struct background *client, struct task **tasks, bool *closing)
{
    pthread_mutex_lock(&client->lock);
    struct call *first = client->queue;
    *tasks = client->tasks;
    client->tasks = NULL;
    client->queue = NULL;
    client->queue_end = &client->queue;
    *closing = client->closing;
    hints_ignore(&client->dispatch.hints, client->ignores_hints);
    /* Install a new token before dispatching the calls that were made after it was set. */
    if (client->has_new_authorization) {
        free(client->dispatch.connections.authorization);
        client->dispatch.connections.authorization = client->authorization;
        client->authorization = NULL;
        client->has_new_authorization = false;
    }
    pthread_mutex_unlock(&client->lock);
    return first;
}

static void on_wake(uv_async_t *wake)
{
    struct background *client = wake->data;
    bool closing;
    struct task *task;
    struct call *call = take_queue(client, &task, &closing);
    while (call != NULL) {
        struct call *next = call->next;
        if (closing) {
            dispatch_end_closed(call);
        } else {
            dispatch_begin(&client->dispatch, call);
        }
        call = next;
    }
    if (!closing) {
        dispatch_flush(&client->dispatch);
    }
    while (task != NULL) {
        struct task *next = task->next;
        task->run(task);
        task = next;
    }
    if (closing) {
        while (!TAILQ_EMPTY(&client->streams)) {
            struct background_stream *stream = TAILQ_FIRST(&client->streams);
            stream->close(stream->context);
        }
        dispatch_close(&client->dispatch);
        uv_close((uv_handle_t *)wake, NULL);
    }
}

static void run_loop(void *context)
{
    struct background *client = context;
    int busy = uv_run(&client->loop, UV_RUN_DEFAULT); /* runs until every handle is closed */
    assert(busy == 0);
}

static void wake_waiter(struct waiter *waiter, hf_verdict verdict)
{
    waiter->verdict = verdict;
    uv_sem_post(&waiter->ended); /* the waiter's memory may be invalid after this */
}

static void invoke_callback(const struct program_callback *callback, void *object)
{
    if (callback->on_results != NULL) {
        callback->on_results(callback->user, object);
    } else if (callback->on_stocks != NULL) {
        callback->on_stocks(callback->user, object);
    } else if (callback->on_order != NULL) {
        callback->on_order(callback->user, object);
    } else if (callback->on_health != NULL) {
        callback->on_health(callback->user, object);
    } else if (callback->on_backup_part != NULL) {
        callback->on_backup_part(callback->user, object);
    } else {
        callback->on_identity(callback->user, object);
    }
}

/* Passes the reply object to the waiting thread or the callback, which then owns the object.
 *
 * The call is first subtracted from the calls in flight. An application that keeps exactly
 * max_waiting calls in flight can therefore start its next call without being refused. */
static void on_call_ended(struct call *call)
{
    struct background *client = call->owner;
    atomic_fetch_sub(&client->request_bytes, call->held_bytes);
    atomic_fetch_sub(&client->calls, 1);
    if (call->waiter != NULL) {
        wake_waiter(call->waiter, call->verdict);
    } else {
        invoke_callback(&call->callback, call->object);
    }
    call_free(call);
}

/* ---- tasks and streams ---- */

bool background_send(struct background *client, struct task *task)
{
    pthread_mutex_lock(&client->lock);
    bool closing = client->closing;
    if (!closing) {
        task->next = client->tasks;
        client->tasks = task;
        int rc = uv_async_send(&client->wake);
        assert(rc == 0);
    }
    pthread_mutex_unlock(&client->lock);
    return !closing;
}

struct background_streams *background_streams(struct background *client)
{
    return &client->streams;
}

struct dispatch *background_dispatch(struct background *client)
{
    return &client->dispatch;
}

void background_get_info(const struct background *client, uint32_t *timeout_ms, uv_thread_t *thread)
{
    *timeout_ms = client->timeout_ms;
    *thread = client->thread;
}

struct error *background_last_error(void)
{
    return &last_error;
}

/* ---- queuing calls ---- */

static uint64_t monotonic_ms(void)
{
    return uv_hrtime() / 1000000;
}

static int64_t unix_time_ms(void)
{
    struct timespec now;
    int rc = clock_gettime(CLOCK_REALTIME, &now);
    assert(rc == 0);
    return (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static bool refuse(struct request *request, hf_verdict verdict)
{
    request->refusal = verdict;
    return false;
}

/* Removes the request from the client's `preparing` count, unless that is already done. Do not use
 * the client afterwards: hf_client_close frees it once the count is 0. */
static void end_preparing(struct request *request)
{
    if (!request->preparing) {
        return;
    }
    struct background *client = request->client;
    pthread_mutex_lock(&client->lock);
    request->preparing = false;
    if (--client->preparing == 0) {
        pthread_cond_signal(&client->none_preparing);
    }
    pthread_mutex_unlock(&client->lock);
}

bool request_begin(struct request *request, hf_client *handle, enum request_mode mode,
                   const struct reply_shape *shape, size_t arena_bytes)
{
    struct background *client = handle != NULL ? handle->background : NULL;
    *request = (struct request){.client = client, .refusal = HF_OK};
    request->object = object_new(shape->size, arena_bytes);
    request->call = call_new(shape, request->object);
    if (client == NULL) {
        error_set(&request->error, "client is NULL: hf_client_open failed or was not called");
        return refuse(request, HF_CLOSED);
    }
    pthread_mutex_lock(&client->lock);
    bool closing = client->closing;
    request->preparing = !closing;
    if (!closing) {
        client->preparing++;
    }
    pthread_mutex_unlock(&client->lock);
    if (closing) {
        error_set(&request->error, "%s", hf_verdict_text(HF_CLOSED));
        return refuse(request, HF_CLOSED);
    }
    request->call->guest = guest_retain(handle->guest);
    uv_thread_t self = uv_thread_self();
    if (mode == REQUEST_WAITS && uv_thread_equal(&self, &client->thread) != 0) {
        error_set(&request->error, "a blocking call in a callback would deadlock; use "
                                   "hf_submit, or call from another thread");
        return refuse(request, HF_INVALID_ARGUMENT);
    }
    return true;
}

struct encode_defaults request_defaults(const struct request *request)
{
    assert(request->preparing);
    return (struct encode_defaults){.actor = request->client->actor, .now_ms = unix_time_ms()};
}

bool request_separates_reservations(const struct request *request)
{
    assert(request->preparing);
    return request->client->separates_reservations;
}

void request_check(struct request *request, bool good)
{
    if (!good && request->refusal == HF_OK) {
        refuse(request, HF_INVALID_ARGUMENT);
    }
}

void request_pin_endpoint(struct request *request, const char *endpoint)
{
    if (endpoint == NULL) {
        request_check(request, error_set(&request->error, "endpoint is NULL"));
        return;
    }
    request->call->only_endpoint = memory_strdup(endpoint);
}

static bool set_timeouts(struct request *request, const hf_call_options *options)
{
    const struct background *client = request->client;
    uint32_t timeout_ms = client->timeout_ms;
    uint32_t attempt_ms = client->attempt_timeout_ms;
    if (options != NULL && options->timeout_ms != 0) {
        timeout_ms = options->timeout_ms;
    }
    if (options != NULL && options->attempt_timeout_ms != 0) {
        attempt_ms = options->attempt_timeout_ms;
    }
    if (timeout_ms > LIMIT_DEADLINE_MS) {
        return error_set(&request->error, "timeout_ms is %u; the maximum is %d", timeout_ms,
                         LIMIT_DEADLINE_MS);
    }
    request->call->deadline_ms = monotonic_ms() + timeout_ms;
    /* A call to one endpoint makes a single attempt, which may use the whole timeout. */
    request->call->attempt_timeout_ms = request->call->only_endpoint != NULL
                                            ? timeout_ms
                                            : retry_attempt_timeout_ms(timeout_ms, attempt_ms);
    request->call->allows_long_attempts =
        client->allows_long_attempts && request->call->shape->marks_resent;
    return true;
}

/* Refuses read options on a call that would silently ignore them. */
static bool check_read_options(struct request *request, const hf_call_options *options)
{
    return options == NULL || request->takes_read_options ||
           (options->consistency == HF_LINEARIZABLE && options->min_log_index == 0) ||
           error_set(&request->error, "consistency and min_log_index apply only to ledger reads");
}

/* Reserves a slot among the calls in flight. Returns false if the limit on their number or their
 * total size would be exceeded. */
static bool reserve_slot(struct request *request)
{
    struct background *client = request->client;
    size_t len = request->call->request.len;
    if (atomic_fetch_add(&client->calls, 1) >= client->max_waiting) {
        atomic_fetch_sub(&client->calls, 1);
        return error_set(&request->error, "%u calls are already in flight (max_waiting)",
                         client->max_waiting);
    }
    request->call->held_bytes = len;
    if (atomic_fetch_add(&client->request_bytes, len) + len > LIMIT_CLIENT_CALL_BYTES) {
        atomic_fetch_sub(&client->request_bytes, len);
        atomic_fetch_sub(&client->calls, 1);
        return error_set(&request->error, "calls in flight already use %u bytes",
                         LIMIT_CLIENT_CALL_BYTES);
    }
    return true;
}

static void release_slot(struct request *request)
{
    atomic_fetch_sub(&request->client->request_bytes, request->call->held_bytes);
    atomic_fetch_sub(&request->client->calls, 1);
}

/* Appends the call to the queue, and wakes the loop thread if the queue was empty. Returns false if
 * the client is closing. */
static bool append_to_queue(struct request *request)
{
    struct background *client = request->client;
    pthread_mutex_lock(&client->lock);
    bool closing = client->closing;
    if (!closing) {
        struct call *call = request->call;
        bool was_empty = client->queue == NULL;
        call_enter(call, CALL_QUEUED);
        call->next = NULL;
        *client->queue_end = call;
        client->queue_end = &call->next;
        /* If the queue was not empty, an earlier call has already woken the loop. */
        if (was_empty) {
            int rc = uv_async_send(&client->wake);
            assert(rc == 0);
        }
    }
    request->preparing = false;
    if (--client->preparing == 0) {
        pthread_cond_signal(&client->none_preparing);
    }
    pthread_mutex_unlock(&client->lock);
    return !closing;
}

/* Passes the call to the loop thread, which then owns it. On failure, sets request->refusal and
 * returns false, and the caller still owns the call. */
static bool post_call(struct request *request, const char *path, const hf_call_options *options)
{
    if (request->refusal != HF_OK) {
        return false;
    }
    request->call->path = path;
    request->call->owner = request->client;
    request->call->ended = on_call_ended;
    if (request->client->no_resend && !request->call->shape->is_read) {
        request->call->at_most_once = true;
    }
    if (!set_timeouts(request, options) || !check_read_options(request, options)) {
        return refuse(request, HF_INVALID_ARGUMENT);
    }
    if (!reserve_slot(request)) {
        return refuse(request, HF_OVERLOADED);
    }
    if (!append_to_queue(request)) {
        release_slot(request);
        error_set(&request->error, "%s", hf_verdict_text(HF_CLOSED));
        return refuse(request, HF_CLOSED);
    }
    request->call = NULL;
    return true;
}

static hf_verdict wait_for_end(struct request *request, const char *path,
                               const hf_call_options *options)
{
    struct waiter waiter = {.verdict = HF_VERDICT_UNSPECIFIED};
    int rc = uv_sem_init(&waiter.ended, 0);
    assert(rc == 0); /* cannot fail: it only initializes a counter */
    struct call *call = request->call;
    call->waiter = &waiter;
    if (!post_call(request, path, options)) {
        uv_sem_destroy(&waiter.ended);
        end_preparing(request);
        /* Also report the message through hf_last_error, because a rejected batch may have no
         * result that could hold it. */
        last_error = request->error;
        decode_failure(
            call->shape, request->object,
            &(struct reply_failure){.verdict = request->refusal, .message = request->error.text});
        call_free(call);
        return request->refusal;
    }
    uv_sem_wait(&waiter.ended);
    uv_sem_destroy(&waiter.ended);
    return waiter.verdict;
}

hf_verdict request_wait(struct request *request, const char *path, const hf_call_options *options,
                        void *out)
{
    hf_verdict verdict = wait_for_end(request, path, options);
    if (out != NULL) {
        /* This is `*out = request->object`. It uses memcpy because the type of *out differs between
         * callers. */
        memcpy(out, &request->object, sizeof(request->object));
    } else {
        object_free(request->object);
    }
    return verdict;
}

int request_submit(struct request *request, const char *path, const hf_call_options *options,
                   struct program_callback callback)
{
    struct call *call = request->call;
    call->callback = callback;
    if (callback.on_results == NULL && callback.on_stocks == NULL && callback.on_identity == NULL &&
        callback.on_health == NULL && callback.on_order == NULL &&
        callback.on_backup_part == NULL && request->refusal == HF_OK) {
        error_set(&request->error, "callback is NULL");
        refuse(request, HF_INVALID_ARGUMENT);
    }
    if (!post_call(request, path, options)) {
        end_preparing(request);
        last_error = request->error;
        object_free(request->object);
        call_free(call);
        return (int)request->refusal;
    }
    return 0;
}

/* ---- opening, configuring and closing ---- */

void hf_options_init(hf_options *options)
{
    *options = (hf_options){
        .endpoints = DEFAULT_CLIENT_ADDRESS,
        .timeout_ms = DEFAULT_DEADLINE_MS,
        .backoff_min_ms = DEFAULT_BACKOFF_MIN_MS,
        .backoff_max_ms = DEFAULT_BACKOFF_MAX_MS,
        .max_waiting = LIMIT_CLIENT_CALLS,
    };
}

static bool check_options(const hf_options *options)
{
    if (options->endpoints == NULL) {
        return error_set(&last_error, "endpoints is NULL; expected \"host:port,...\"");
    }
    if (options->timeout_ms < 1 || options->timeout_ms > LIMIT_DEADLINE_MS) {
        return error_set(&last_error, "timeout_ms is %u; it must be 1 to %d", options->timeout_ms,
                         LIMIT_DEADLINE_MS);
    }
    if (options->backoff_min_ms < 1 || options->backoff_min_ms > options->backoff_max_ms ||
        options->backoff_max_ms > LIMIT_CLIENT_BACKOFF_MS) {
        return error_set(
            &last_error,
            "backoff_min_ms is %u and backoff_max_ms is %u; both must be 1 to %d, and the "
            "minimum must not exceed the maximum",
            options->backoff_min_ms, options->backoff_max_ms, LIMIT_CLIENT_BACKOFF_MS);
    }
    if (options->max_waiting < 1 || options->max_waiting > LIMIT_CLIENT_CALLS) {
        return error_set(&last_error, "max_waiting is %u; it must be 1 to %d", options->max_waiting,
                         LIMIT_CLIENT_CALLS);
    }
    return true;
}

static bool open_dispatch(struct background *client, const hf_options *options)
{
    uint64_t seed;
    ssize_t filled = getrandom(&seed, sizeof(seed), 0);
    assert(filled == (ssize_t)sizeof(seed));
    struct srv_endpoints found;
    bool is_srv = srv_is_named(options->endpoints);
    if (is_srv && !srv_look_up(options->endpoints, &found, &last_error)) {
        return false;
    }
    struct dispatch_config config = {
        .endpoints = is_srv ? found.text : options->endpoints,
        .backoff = {options->backoff_min_ms, options->backoff_max_ms},
        .fail_when_overloaded = options->fail_when_overloaded,
        .random = seed,
        .tls = client->tls,
    };
    return dispatch_open(&client->dispatch, &client->loop, &config, &last_error);
}

/* Starts the loop thread with all signals blocked. The application's signal handlers must run on
 * its own threads, and a write to a broken connection must not raise SIGPIPE. */
static bool start_thread(struct background *client)
{
    sigset_t all;
    sigset_t before;
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    int rc = uv_thread_create(&client->thread, run_loop, client);
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    return rc == 0 ||
           error_set(&last_error, "cannot start the background thread: %s", uv_strerror(rc));
}

static void close_loop(struct background *client)
{
    int rc = uv_loop_close(&client->loop);
    assert(rc == 0); /* every handle is closed */
}

static void free_client(struct background *client)
{
    pthread_cond_destroy(&client->none_preparing);
    pthread_mutex_destroy(&client->lock);
    tls_context_free(client->tls);
    free(client->authorization);
    free(client->dispatch.connections.authorization);
    free(client->actor);
    free(client);
}

hf_client *hf_client_open(const hf_options *options)
{
    return hf_client_open_tls(options, NULL);
}

hf_client *hf_client_open_tls(const hf_options *given, const hf_tls *tls)
{
    hf_options options;
    hf_options_init(&options);
    if (given != NULL) {
        options = *given;
    }
    last_error.text[0] = '\0';
    if (!check_options(&options)) {
        return NULL;
    }
    struct tls_context *context = NULL;
    if (tls != NULL) {
        context = tls_files_open(tls, &last_error);
        if (context == NULL) {
            return NULL;
        }
    }
    struct background *client = memory_zalloc(sizeof(*client));
    client->public_handle.background = client;
    client->timeout_ms = options.timeout_ms;
    client->attempt_timeout_ms = options.attempt_timeout_ms;
    client->max_waiting = options.max_waiting;
    client->no_resend = options.no_resend;
    client->actor = options.actor != NULL ? memory_strdup(options.actor) : NULL;
    client->tls = context;
    client->queue_end = &client->queue;
    TAILQ_INIT(&client->streams);
    /* With default attributes, these two calls cannot fail on Linux. */
    pthread_mutex_init(&client->lock, NULL);
    pthread_cond_init(&client->none_preparing, NULL);

    int rc = uv_loop_init(&client->loop);
    if (rc != 0) {
        error_set(&last_error, "cannot create the event loop: %s", uv_strerror(rc));
        goto err_after_lock;
    }
    rc = uv_async_init(&client->loop, &client->wake, on_wake);
    if (rc != 0) {
        error_set(&last_error, "cannot create the event loop's wakeup handle: %s", uv_strerror(rc));
        goto err_after_loop;
    }
    client->wake.data = client;
    if (!open_dispatch(client, &options)) {
        goto err_after_wake;
    }
    if (!start_thread(client)) {
        goto err_after_dispatch;
    }
    return &client->public_handle;

err_after_dispatch:
    dispatch_close(&client->dispatch);
err_after_wake:
    uv_close((uv_handle_t *)&client->wake, NULL);
    run_loop(client); /* lets the handles finish closing */
err_after_loop:
    close_loop(client);
err_after_lock:
    free_client(client);
    return NULL;
}

hf_verdict hf_client_set_token(hf_client *handle, const char *token)
{
    if (handle == NULL) {
        error_set(&last_error, "client is NULL: hf_client_open failed or was not called");
        return HF_CLOSED;
    }
    struct background *client = handle->background;
    char *authorization = NULL;
    last_error.text[0] = '\0';
    if (handle->guest != NULL) {
        error_set(&last_error, "cannot change the token of a delegated client; create "
                               "a new one with hf_client_for");
        return HF_INVALID_ARGUMENT;
    }
    if (token != NULL) {
        authorization = authorization_of(token, &last_error);
        if (authorization == NULL) {
            return HF_INVALID_ARGUMENT;
        }
    }
    pthread_mutex_lock(&client->lock);
    free(client->authorization);
    client->authorization = authorization;
    client->has_new_authorization = true;
    if (!client->closing) {
        uv_async_send(&client->wake); /* so that retries of calls in flight use the new token */
    }
    pthread_mutex_unlock(&client->lock);
    return HF_OK;
}

void hf_client_set_leader_hints(hf_client *handle, bool follow)
{
    if (handle == NULL) {
        return;
    }
    struct background *client = handle->background;
    pthread_mutex_lock(&client->lock);
    client->ignores_hints = !follow;
    if (!client->closing) {
        uv_async_send(&client->wake);
    }
    pthread_mutex_unlock(&client->lock);
}

void client_separate_reservations(hf_client *client)
{
    client->background->separates_reservations = true;
}

void client_allow_long_attempts(hf_client *client)
{
    client->background->allows_long_attempts = true;
}

void client_add_traffic(const hf_client *client, struct client_traffic *sum)
{
    const struct dispatch *dispatch = &client->background->dispatch;
    sum->answered += dispatch->answered_commands;
    sum->forwarded += dispatch->forwarded_commands;
    sum->batches += dispatch->command_batches;
}

hf_client *hf_client_for(hf_client *client, const hf_guest *guest)
{
    last_error.text[0] = '\0';
    if (client == NULL) {
        error_set(&last_error, "client is NULL: hf_client_open failed or was not called");
        return NULL;
    }
    struct guest *credentials = guest_new(guest, &last_error);
    if (credentials == NULL) {
        return NULL;
    }
    hf_client *delegated = memory_alloc(sizeof *delegated);
    *delegated = (hf_client){.background = client->background, .guest = credentials};
    atomic_fetch_add(&delegated->background->delegated_clients, 1);
    return delegated;
}

static void close_delegated(hf_client *client)
{
    atomic_fetch_sub(&client->background->delegated_clients, 1);
    guest_release(client->guest);
    free(client);
}

void hf_client_close(hf_client *handle)
{
    if (handle == NULL) {
        return;
    }
    if (handle->guest != NULL) {
        close_delegated(handle);
        return;
    }
    struct background *client = handle->background;
    assert(atomic_load(&client->delegated_clients) == 0 &&
           "delegated clients must be closed first");
    uv_thread_t self = uv_thread_self();
    assert(uv_thread_equal(&self, &client->thread) == 0 && "hf_client_close within a callback");

    pthread_mutex_lock(&client->lock);
    assert(!client->closing && "hf_client_close twice");
    client->closing = true;
    int rc = uv_async_send(&client->wake);
    assert(rc == 0);
    while (client->preparing > 0) {
        pthread_cond_wait(&client->none_preparing, &client->lock);
    }
    pthread_mutex_unlock(&client->lock);

    rc = uv_thread_join(&client->thread);
    assert(rc == 0);
    close_loop(client);
    assert(atomic_load(&client->calls) == 0);
    free_client(client);
}
