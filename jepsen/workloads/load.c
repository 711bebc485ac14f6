/*
 * load.c - runs the clients of a workload, with one thread per client.
 *
 * Each phase starts a thread for each of its clients. The thread enters the network namespace of
 * its client's host, opens its client if necessary, and does the work of the phase. The call that
 * ends the phase joins the threads, and reports the error of the first client that failed.
 *
 * The rate limit counts operations, and one step of a workload may make several. Each client is
 * allowed one operation per fixed interval. After n operations, it waits until n intervals have
 * passed since it started. A client that was stalled by a fault does not catch up, because that
 * would flood the cluster just as it recovers.
 *
 * The clients of one host start their steps at the same moments. At a moderate rate, their calls
 * would otherwise rarely meet in the library, and it would send few batches.
 */
#include "load.h"

#include <assert.h>
#include <errno.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#define FLUSH_NS INT64_C(1000000000)
/* A client that falls further behind its schedule than this does not catch up. */
#define STALL_NS       INT64_C(100000000)
#define CLIENT_STACK   ((size_t)1 << 20)
#define TIMEOUT_MS_MAX 600000

enum phase { PHASE_BEGIN, PHASE_STEPS, PHASE_END };

struct worker {
    struct load *load;
    uint32_t number;
    struct load_role role;
    pthread_t thread;
    _Atomic(struct client *) client;
    bool failed;
    struct error error;
};

struct load {
    struct load_options options;
    void *shared;
    struct handles *handles;
    atomic_uint processes;
    enum phase phase;
    uint32_t running; /* number of threads in the current phase */
    pthread_mutex_t lock;
    pthread_cond_t stopped; /* uses the monotonic clock */
    bool stop;
    atomic_bool stopping; /* copy of `stop` that can be read without the lock */
    struct worker workers[LOAD_CLIENTS];
};

/* ---- one client ---- */

/* Opens the worker's client, or updates its endpoints if it is already open. */
static bool open_client(struct worker *worker)
{
    const struct load_options *options = &worker->load->options;
    const char *endpoints = options->endpoints(options->context, worker->number);
    if (atomic_load(&worker->client) != NULL) {
        return client_set_endpoints(atomic_load(&worker->client), endpoints, &worker->error);
    }
    uint32_t timeout_ms =
        worker->role.timeout_ms != 0 ? worker->role.timeout_ms : options->timeout_ms;
    struct client_options client = {
        .recorder = options->recorder,
        .processes = &worker->load->processes,
        .handles = worker->load->handles,
        .handle = {.host = worker->role.host,
                   .endpoints = endpoints,
                   .timeout_ms = timeout_ms,
                   .tls = options->tls,
                   .resends = worker->role.resends,
                   .ignores_hints = worker->role.ignores_hints},
        /* The low 8 bits hold the client number, which is below LOAD_CLIENTS. */
        .seed = (options->seed << 8) + worker->number,
    };
    atomic_store(&worker->client, client_open(&client, &worker->error));
    return atomic_load(&worker->client) != NULL;
}

/* Sleeps until `time_ns` on the recorder's clock, or until the load is stopped. */
static void wait_until(struct load *load, int64_t time_ns)
{
    struct timespec until;
    int status = clock_gettime(CLOCK_MONOTONIC, &until);
    assert(status == 0);
    int64_t left_ns = time_ns - recorder_now_ns(load->options.recorder);
    int64_t at_ns = until.tv_nsec + (left_ns > 0 ? left_ns : 0);
    until.tv_sec += at_ns / 1000000000;
    until.tv_nsec = at_ns % 1000000000;
    pthread_mutex_lock(&load->lock);
    status = 0;
    while (!load->stop && status != ETIMEDOUT) {
        status = pthread_cond_timedwait(&load->stopped, &load->lock, &until);
        assert(status == 0 || status == ETIMEDOUT);
    }
    pthread_mutex_unlock(&load->lock);
}

/* Returns the lower of the requested rate and the workload's rate limit, or 0 if neither is set. */
static uint32_t rate_of(const struct load_options *options)
{
    uint32_t workload_rate = options->workload->rate;
    return options->rate == 0 || (workload_rate != 0 && workload_rate < options->rate)
               ? workload_rate
               : options->rate;
}

/* Returns the lowest number of a client on the worker's host. */
static uint32_t first_on_host(const struct worker *worker)
{
    uint32_t number = 0;
    while (worker->load->workers[number].role.host != worker->role.host) {
        number++;
    }
    return number;
}

static void run_read_step(const struct worker *worker, struct client *client)
{
    const struct load_options *options = &worker->load->options;
    uint64_t operations = client_operations(client);
    uint64_t responses = client_responses(client);
    options->workload->read(worker->load->shared, client);
    if (options->count_reads != NULL) {
        options->count_reads(options->context, worker->number,
                             client_operations(client) - operations,
                             client_responses(client) - responses);
    }
}

static bool run_steps(struct worker *worker)
{
    struct load *load = worker->load;
    const struct load_options *options = &load->options;
    struct client *client = atomic_load(&worker->client);
    uint32_t rate = rate_of(options);
    /* The time between two operations of one client. `rate` is the total over all clients. */
    int64_t interval_ns = rate > 0 ? INT64_C(1000000000) * options->client_count / rate : 0;
    /* Spread the first steps of the hosts over one interval. */
    int64_t due_ns = recorder_now_ns(options->recorder);
    if (interval_ns > 0) {
        due_ns += interval_ns - due_ns % interval_ns +
                  interval_ns * first_on_host(worker) / (int64_t)options->client_count;
    }
    int64_t flush_ns = 0;
    while (!atomic_load(&load->stopping)) {
        int64_t now_ns = recorder_now_ns(options->recorder);
        if (worker->number == 0 && now_ns >= flush_ns) {
            recorder_flush(options->recorder); /* recorder_close reports any failure */
            flush_ns = now_ns + FLUSH_NS;
        }
        if (now_ns < due_ns) {
            wait_until(load, due_ns);
            continue;
        }
        if (!open_client(worker)) {
            return false;
        }
        uint64_t before = client_operations(client);
        if (worker->role.only_reads) {
            run_read_step(worker, client);
        } else {
            options->workload->step(load->shared, client, worker->number);
        }
        due_ns += interval_ns * (int64_t)(client_operations(client) - before);
        now_ns = recorder_now_ns(options->recorder);
        if (interval_ns > 0 && due_ns < now_ns - STALL_NS) {
            /* Skip whole intervals, to stay in step with the other clients of the host. */
            due_ns = now_ns - (now_ns - due_ns) % interval_ns;
        }
    }
    return true;
}

static bool run_phase(struct worker *worker)
{
    struct load *load = worker->load;
    const struct load_options *options = &load->options;
    if ((options->enter != NULL &&
         !options->enter(options->context, worker->role.host, &worker->error)) ||
        !open_client(worker)) {
        return false;
    }
    struct client *client = atomic_load(&worker->client);
    switch (load->phase) {
    case PHASE_BEGIN:
        return options->workload->begin(load->shared, client, &worker->error);
    case PHASE_STEPS:
        return run_steps(worker);
    case PHASE_END:
        return options->workload->end(load->shared, client, worker->number, &worker->error);
    }
    return false;
}

static void *run_worker(void *context)
{
    struct worker *worker = context;
    worker->failed = !run_phase(worker);
    return NULL;
}

/* ---- phases ---- */

static bool join_phase(struct load *load, struct error *error)
{
    bool ok = true;
    for (uint32_t i = 0; i < load->running; i++) {
        struct worker *worker = &load->workers[i];
        int status = pthread_join(worker->thread, NULL);
        assert(status == 0);
        (void)status;
        if (worker->failed && ok) {
            ok = error_set(error, "client %u: %s", worker->number, worker->error.text);
        }
    }
    load->running = 0;
    return ok;
}

static void request_stop(struct load *load)
{
    pthread_mutex_lock(&load->lock);
    load->stop = true;
    atomic_store(&load->stopping, true);
    pthread_cond_broadcast(&load->stopped);
    pthread_mutex_unlock(&load->lock);
}

/* Starts `count` threads for the phase. If one cannot be created, stops the others and returns
 * false. */
static bool start_phase(struct load *load, enum phase phase, uint32_t count, struct error *error)
{
    assert(load->running == 0);
    load->phase = phase;
    load->stop = false;
    atomic_store(&load->stopping, false);
    pthread_attr_t attributes;
    int status = pthread_attr_init(&attributes);
    assert(status == 0);
    status = pthread_attr_setstacksize(&attributes, CLIENT_STACK);
    assert(status == 0);
    while (load->running < count && status == 0) {
        struct worker *worker = &load->workers[load->running];
        worker->failed = false;
        status = pthread_create(&worker->thread, &attributes, run_worker, worker);
        if (status == 0) {
            load->running++;
        }
    }
    pthread_attr_destroy(&attributes);
    if (status != 0) {
        struct error unused;
        uint32_t client_number = load->running; /* saved because join_phase resets `running` */
        request_stop(load);
        join_phase(load, &unused);
        return error_set(error, "cannot start a thread for client %u: %s", client_number,
                         strerror(status));
    }
    return true;
}

bool load_begin(struct load *load, struct error *error)
{
    return start_phase(load, PHASE_BEGIN, 1, error) && join_phase(load, error);
}

bool load_start(struct load *load, struct error *error)
{
    return start_phase(load, PHASE_STEPS, load->options.client_count, error);
}

bool load_stop(struct load *load, struct error *error)
{
    assert(load->phase == PHASE_STEPS);
    request_stop(load);
    return join_phase(load, error);
}

bool load_end(struct load *load, struct error *error)
{
    return start_phase(load, PHASE_END, load->options.client_count, error) &&
           join_phase(load, error);
}

/* ---- opening and closing ---- */

static bool check_options(const struct load_options *options, struct error *error)
{
    if (options->client_count < 1 || options->client_count > LOAD_CLIENTS) {
        return error_set(error, "%u clients; from 1 to %d", options->client_count, LOAD_CLIENTS);
    }
    if (options->timeout_ms < 1 || options->timeout_ms > TIMEOUT_MS_MAX) {
        return error_set(error, "a timeout of %u ms; from 1 to %d", options->timeout_ms,
                         TIMEOUT_MS_MAX);
    }
    return options->stock_count <= WORKLOAD_STOCKS ||
           error_set(error, "%u SKUs; at most %d", options->stock_count, WORKLOAD_STOCKS);
}

static void init_lock(struct load *load)
{
    pthread_condattr_t attributes;
    int status = pthread_condattr_init(&attributes);
    assert(status == 0);
    status = pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC);
    assert(status == 0);
    status = pthread_cond_init(&load->stopped, &attributes);
    assert(status == 0);
    pthread_condattr_destroy(&attributes);
    status = pthread_mutex_init(&load->lock, NULL);
    assert(status == 0);
    (void)status;
}

struct load *load_open(const struct load_options *options, struct error *error)
{
    if (!check_options(options, error)) {
        return NULL;
    }
    struct load *load = memory_zalloc(sizeof *load);
    load->options = *options;
    load->handles = handles_open();
    init_lock(load);
    for (uint32_t i = 0; i < options->client_count; i++) {
        load->workers[i].load = load;
        load->workers[i].number = i;
        load->workers[i].role = options->role(options->context, i);
        assert(!load->workers[i].role.only_reads || options->workload->read != NULL);
    }
    struct workload_options shape = {options->seed, options->client_count, options->stock_count,
                                     NULL};
    load->shared = options->workload->open(&shape);
    return load;
}

void load_close(struct load *load)
{
    if (load == NULL) {
        return;
    }
    assert(load->running == 0);
    load->options.workload->close(load->shared);
    for (uint32_t i = 0; i < load->options.client_count; i++) {
        client_close(atomic_load(&load->workers[i].client));
    }
    handles_close(load->handles);
    pthread_cond_destroy(&load->stopped);
    pthread_mutex_destroy(&load->lock);
    free(load);
}

uint64_t load_operations(const struct load *load)
{
    uint64_t operations = 0;
    for (uint32_t i = 0; i < load->options.client_count; i++) {
        const struct client *client = atomic_load(&load->workers[i].client);
        operations += client != NULL ? client_operations(client) : 0;
    }
    return operations;
}

struct client_traffic load_traffic(const struct load *load)
{
    return handles_traffic(load->handles);
}
