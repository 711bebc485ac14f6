/*
 * jobs.c - runs jobs (job.h, jobs.h). A job is one call to a gateway service, from the decoded
 * request to the reply.
 *
 * jobs_begin decodes the request and runs the handler, directly for a non-blocking job, or in the
 * thread pool for a blocking job. The thread that completes the job also encodes the reply. The
 * event-loop thread then passes the reply to the server, in on_wake for a non-blocking job and in
 * end_blocking for a blocking job.
 *
 * jobs_begin rejects a call if its request is malformed, or if there are too many blocking jobs.
 */
#include "jobs.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

#include "base/derived_id.h"
#include "base/error.h"
#include "base/limits.h"
#include "batch_failure.h"
#include "caller_cache.h"
#include "client/private.h"
#include "daemon/log.h"
#include "event_time.h"
#include "expiry/late_call.h"
#include "failure_log.h"
#include "message_strings.h"
#include "operation_log.h"
#include "order_repeats.h"
#include "rpc/call_policy.h"
#include "traces.h"

/* A node answers a read with max_age from its own state. After this long, try another node. */
#define STALE_ATTEMPT_MS 1000
/* How often a read that may fall back is started again. Each attempt but the last ends after
 * LEADER_SILENCE_MS. */
#define READ_RESTARTS (GATEWAY_CALL_TIMEOUT_MS / LEADER_SILENCE_MS)
/* The maximum timeout of job_peek_order, and its reads in flight. */
#define PEEK_MS 500
#define PEEKS   16

static _Atomic unsigned peeks;

/* One allocation of job_alloc. All of them are freed with the job. */
struct memory {
    struct memory *next;
    max_align_t data[];
};

struct job {
    struct jobs *jobs;
    struct job *next; /* next in the list of completed jobs */
    struct rpc_call *call;
    hf_client *client; /* has the caller's identity if access control is on */
    const struct job_method *method;
    ProtobufCMessage *input;
    struct memory *memory;
    hf_call_options options;
    char trace_parent[TRACE_PARENT_BYTES + 1]; /* traceparent for the job's commands, or "" */
    uint64_t deadline_at_ms;                   /* deadline of the call, on uv_hrtime's clock */
    job_answer answer;                         /* the callback that was passed to job_send */
    job_stocks stocks;                         /* the callback that was passed to job_read */
    job_order order;                           /* the callback that was passed to job_peek_order */
    hf_request request;                        /* the request of job_send, without its lines */
    hf_results *results;                       /* its results */
    hf_result *second_result;                  /* of a payment that was sent again */
    job_answer next_step;                      /* the callback that was passed to job_continue */
    bool is_blocking;                          /* the job runs in the thread pool */
    _Atomic bool is_abandoned; /* the caller has left, so its command must not be retried */
    unsigned restarts;
    bool may_restart; /* this attempt is linearizable, and the next may fall back */
    uv_work_t blocking;
    uint64_t queued_at_ms; /* when the job was passed to the thread pool */
    uint64_t waited_ms;    /* how long it then waited for a thread */
    /* The outcome */
    bool is_answered;
    enum rpc_status status;
    int http_status; /* 0 for the default */
    struct buffer reply;
    const ProtobufCMessageDescriptor *reply_type; /* NULL for an empty reply */
    struct error failure;
};

/* ---- functions for handlers ---- */

const void *job_input(const struct job *job)
{
    return job->input;
}

const struct service_options *job_service_options(const struct job *job)
{
    return &job->jobs->owner.options;
}

const char *job_method_name(const struct job *job)
{
    return job->method->method->name;
}

static bool has_only_availability(const struct rpc_call *call)
{
    const struct cached_caller *caller = rpc_call_caller(call);
    return caller != NULL && caller->only_availability;
}

bool job_has_only_availability(const struct job *job)
{
    return has_only_availability(job->call);
}

const char *job_key(struct job *job)
{
    const char *key = rpc_call_metadata(job->call, "idempotency-key");
    return key != NULL && *key != '\0' ? job_text(job, "%s %s", job->method->method->name, key)
                                       : NULL;
}

void *job_alloc(struct job *job, size_t size)
{
    struct memory *memory = memory_zalloc(sizeof *memory + size);
    memory->next = job->memory;
    job->memory = memory;
    return memory->data;
}

char *job_text(struct job *job, const char *format, ...)
{
    assert(format != NULL); /* avoids a false gcc warning in sanitizer builds */
    va_list arguments;
    va_start(arguments, format);
    int len = vsnprintf(NULL, 0, format, arguments);
    va_end(arguments);
    assert(len >= 0);
    char *text = job_alloc(job, (size_t)len + 1);
    va_start(arguments, format);
    vsnprintf(text, (size_t)len + 1, format, arguments);
    va_end(arguments);
    return text;
}

hf_client *job_client(struct job *job)
{
    assert(job->is_blocking);
    return job->client;
}

static uint64_t clock_ms(void)
{
    return uv_hrtime() / 1000000;
}

/* Returns the options for the job's next call to the ledger. The timeout is the time left until the
 * deadline. It is recomputed each time, because a job may wait for a thread and make several
 * calls. */
const hf_call_options *job_options(struct job *job)
{
    uint64_t now_ms = clock_ms();
    /* After the deadline, use 1 ms, because 0 would select the default timeout. */
    job->options.timeout_ms =
        job->deadline_at_ms > now_ms ? (uint32_t)(job->deadline_at_ms - now_ms) : 1;
    if (job->may_restart && job->options.timeout_ms > LEADER_SILENCE_MS) {
        job->options.timeout_ms = LEADER_SILENCE_MS;
    }
    return &job->options;
}

/* ---- request ids ---- */

static struct hash128 hash_lines(const hf_command *command, struct hash128 hash)
{
    for (size_t i = 0; i < command->line_count; i++) {
        const hf_line *line = &command->lines[i];
        hash =
            derived_id_add_line(hash, bytes_of_string(line->sku), line->warehouse, line->quantity);
    }
    return hash;
}

static const char *derived_id(struct job *job, const hf_command *command, const char *prefix,
                              const char *seed)
{
    struct hash128 hash = hash_lines(
        command, hash128_of_pair(bytes_of_string(seed), bytes_of_string(command->order_id)));
    return job_text(job, "%s-%s", prefix, derived_id_digits(hash).text);
}

void job_set_request_id(struct job *job, hf_command *command, const char *operation)
{
    const char *key = job_key(job);
    command->trace_id = job->trace_parent[0] != '\0' ? job->trace_parent : NULL;
    if (key != NULL) {
        command->request_id = key;
    } else if (operation != NULL) {
        command->request_id = derived_id(job, command, operation, operation);
    } else {
        return;
    }
    /* The caller may be retrying, and the time of its first attempt is unknown. */
    command->requested_at_ms = HF_UNDATED;
}

void job_set_part_request_id(struct job *job, hf_command *command, const char *operation)
{
    const char *key = job_key(job);
    job_set_request_id(job, command, operation);
    if (key != NULL) {
        command->request_id = derived_id(job, command, job_text(job, "keyed-%s", operation), key);
    }
}

/* ---- completing jobs ---- */

static void run_handler(struct job *job);

static void log_operation(const struct job *job)
{
    const struct cached_caller *caller = rpc_call_caller(job->call);
    operation_log_call(&(struct logged_call){
        .method = job->method->method->name,
        .user = caller != NULL ? caller->name : "",
        .key = rpc_call_metadata(job->call, "idempotency-key"),
        .request = job->input,
        .status = job->status,
        .failure = job->failure.text,
        .reply_type = job->reply_type,
        .reply = buffer_bytes(&job->reply),
    });
}

/* Passes the job's reply or error to the RPC server, and frees the job. Runs on the event loop. */
static void deliver(struct job *job)
{
    struct jobs *jobs = job->jobs;
    if (job->may_restart && job->status == RPC_UNAVAILABLE && clock_ms() < job->deadline_at_ms) {
        job->restarts++;
        job->next = NULL;
        job->is_answered = false;
        job->status = RPC_OK;
        run_handler(job);
        return;
    }
    if (jobs->owner.options.log_operations && !job->method->method->reads) {
        log_operation(job);
    }
    if (job->status == RPC_OK) {
        bool has_asked_cluster = job->options.timeout_ms != 0; /* set by job_options */
        if (has_asked_cluster && job->options.consistency == HF_LINEARIZABLE) {
            leader_watch_answered(jobs->owner.leader, clock_ms());
        }
        if (job->http_status != 0) {
            rpc_call_set_http_status(job->call, job->http_status);
        }
        rpc_call_reply_take(job->call, &job->reply);
    } else {
        if (job->status == RPC_PERMISSION_DENIED || job->status == RPC_UNAUTHENTICATED) {
            jobs->owner.refused(jobs->owner.context, job->call, job->status, job->failure.text);
        }
        /* Do not count this error as overload of the gateway. If a node was overloaded, that node
         * has counted it. */
        rpc_call_set_not_overload(job->call);
        rpc_call_fail(job->call, job->status, "%s", job->failure.text);
    }
    buffer_free(&job->reply);
    hf_free(job->results);
    hf_free(job->second_result);
    protobuf_c_message_free_unpacked(job->input, NULL);
    for (struct memory *memory = job->memory; memory != NULL;) {
        struct memory *next = memory->next;
        free(memory);
        memory = next;
    }
    free(job);
    jobs->count--;
    jobs->owner.changed(jobs->owner.context);
}

static void begin_blocking(struct job *job);

static void on_wake(uv_async_t *wake)
{
    struct jobs *jobs = wake->data;
    uv_mutex_lock(&jobs->lock);
    struct job *job = jobs->first_answered;
    jobs->first_answered = NULL;
    uv_mutex_unlock(&jobs->lock);
    while (job != NULL) {
        struct job *next = job->next;
        if (job->is_answered) {
            deliver(job);
        } else {
            begin_blocking(job);
        }
        job = next;
    }
}

static void queue_for_loop(struct job *job)
{
    struct jobs *jobs = job->jobs;
    uv_mutex_lock(&jobs->lock);
    bool is_first = jobs->first_answered == NULL;
    if (is_first) {
        jobs->first_answered = job;
    } else {
        jobs->last_answered->next = job;
    }
    jobs->last_answered = job;
    if (is_first) {
        uv_async_send(&jobs->wake);
    }
    uv_mutex_unlock(&jobs->lock);
}

/* Marks the job as completed and queues it for the event loop. A blocking job is not queued,
 * because end_blocking delivers it once its handler has returned. */
static void finish(struct job *job)
{
    assert(!job->is_answered);
    job->is_answered = true;
    if (!job->is_blocking) {
        queue_for_loop(job);
    }
}

/* LIMIT_GATEWAY_POOL_CALLS does not apply here, because the call was already accepted. */
void job_continue(struct job *job, job_answer next)
{
    assert(!job->is_blocking);
    job->next_step = next;
    queue_for_loop(job);
}

void job_reply(struct job *job, const void *message)
{
    size_t size = protobuf_c_message_get_packed_size(message);
    protobuf_c_message_pack(message, buffer_reserve(&job->reply, size));
    job->reply.len = size;
    job->reply_type = ((const ProtobufCMessage *)message)->descriptor;
    finish(job);
}

void job_set_http_status(struct job *job, int http_status)
{
    job->http_status = http_status;
}

void job_reply_empty(struct job *job)
{
    finish(job);
}

void job_fail(struct job *job, enum rpc_status status, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(job->failure.text, sizeof job->failure.text, format, arguments);
    va_end(arguments);
    job->status = status;
    finish(job);
}

/* ---- calling the ledger ---- */

void job_log_warnings(const struct job *job, const hf_results *results)
{
    for (size_t i = 0; i < results->count; i++) {
        const hf_result *result = &results->items[i];
        for (size_t k = 0; result->verdict == HF_OK && k < result->failed_line_count; k++) {
            const hf_failed_line *line = &result->failed_lines[k];
            log_warning("returned units were not restocked",
                        LOG_TEXT("method", job->method->method->name), LOG_TEXT("sku", line->sku),
                        LOG_NUMBER("warehouse", line->warehouse),
                        LOG_NUMBER("returned", (uint64_t)line->requested),
                        LOG_NUMBER("restocked", (uint64_t)line->available));
        }
    }
}

static hf_result send_again(struct job *job, hf_request request)
{
    hf_free(job->second_result);
    const char *key = job_key(job);
    if (key != NULL) { /* the ledger has stored the refusal under the key */
        struct hash128 hash = hash128_of(bytes_of_string(key));
        request.command.request_id =
            job_text(job, "late-call-%016llx%016llx", (unsigned long long)hash.high,
                     (unsigned long long)hash.low);
    }
    hf_verdict verdict =
        hf_call_request(job->client, &request, job_options(job), &job->second_result);
    (void)verdict; /* it is also in the result */
    return order_repeat_resolve(job->client, job_options(job), &request.command,
                                job->second_result);
}

static hf_result resolve_late_payment(struct job *job, const hf_request *request, hf_result refusal)
{
    struct call_check check = {.order_id = request->command.order_id,
                               .deadline_ms = (int64_t)job->deadline_at_ms,
                               .waited_ms = (int64_t)job->waited_ms};
    for (size_t i = 0; i < request->command.line_count; i++) {
        check.units += request->command.lines[i].quantity;
    }
    enum late_call decision = late_call_decide(&job->jobs->owner.late_calls, job->client, check);
    if (decision == LATE_CALL_EXPIRED) {
        return refusal;
    }
    if (decision == LATE_CALL_REACQUIRED) {
        hf_result result = send_again(job, *request);
        /* A concurrent duplicate of the call may have left its own refusal under that id. */
        if (result.verdict != HF_ORDER_EXPIRED) {
            return result;
        }
    }
    refusal.verdict = HF_UNREACHABLE;
    refusal.replayed = decision == LATE_CALL_REACQUIRED;
    refusal.message = "cannot determine yet whether the order gets its units. Retry the call";
    refusal.failed_line_count = 0;
    return refusal;
}

hf_result job_resolve(struct job *job, const hf_request *request, const hf_result *result)
{
    const hf_command *command = &request->command;
    hf_result resolved = order_repeat_resolve(job_client(job), job_options(job), command, result);
    if (resolved.verdict == HF_ORDER_EXPIRED &&
        (command->kind == HF_DEDUCT || command->kind == HF_CONFIRM)) {
        resolved = resolve_late_payment(job, request, resolved);
    }
    failure_log(job->method->method->name, command, &resolved);
    return resolved;
}

static void answer_repeat(struct job *job, const hf_results *results)
{
    const hf_result resolved = job_resolve(job, &job->request, &results->items[0]);
    job->answer(job, &(hf_results){.verdict = resolved.verdict, .count = 1, .items = &resolved});
}

static void on_results(void *user, hf_results *results)
{
    struct job *job = user;
    job->results = results;
    if (results->verdict > 0) { /* a refusal, as in a sold-out sale, is an answer too */
        leader_watch_answered(job->jobs->owner.leader, clock_ms());
    }
    job_log_warnings(job, results);
    if (order_may_be_repeat(&job->request.command, &results->items[0])) {
        job_continue(job, answer_repeat);
    } else {
        failure_log(job->method->method->name, &job->request.command, &results->items[0]);
        job->answer(job, results);
    }
}

/* Fails the job and returns true if `sku` is empty. The ledger would refuse it too, but its message
 * says "SKU", a term that the shop's requests do not use. */
static bool refuse_empty_sku(struct job *job, const char *sku)
{
    bool is_empty = sku != NULL && *sku == '\0';
    if (is_empty) {
        job_fail(job, RPC_INVALID_ARGUMENT,
                 "the product id is missing. Check the name of the field in the request");
    }
    return is_empty;
}

static bool refuse_empty_skus(struct job *job, const hf_command *command)
{
    bool refused = refuse_empty_sku(job, command->sku);
    for (size_t i = 0; !refused && i < command->line_count; i++) {
        refused = refuse_empty_sku(job, command->lines[i].sku);
    }
    return refused;
}

bool job_apply_occurred_at(struct job *job, hf_request *request)
{
    const char *text = rpc_call_metadata(job->call, "occurred-at");
    struct error error;
    int64_t time_ms;
    if (text == NULL) {
        return true;
    }
    if (event_time_parse("the header occurred-at", text, &time_ms, &error)) {
        if (event_time_set(request, time_ms)) {
            return true;
        }
        error_set(&error, "the header occurred-at applies only to calls that set, add, remove, "
                          "sell, release or return stock");
    }
    job_fail(job, RPC_INVALID_ARGUMENT, "%s", error.text);
    return false;
}

/* A late reservation or sale takes stock for nobody, and a late SetStock overwrites a newer one.
 * Payments, releases, adjustments and reports of the past are right whenever they arrive. */
static enum rpc_call_policy policy_of(const hf_request *request)
{
    if (request->force || request->occurred_at_ms != 0 || request->as_of_ms != 0) {
        return RPC_POLICY_ESSENTIAL;
    }
    if (request->command.kind == HF_RESERVE || request->command.kind == HF_DEDUCT_NOW) {
        return RPC_POLICY_SHEDDABLE;
    }
    return request->command.kind == HF_SET_STOCK ? RPC_POLICY_DROPPABLE : RPC_POLICY_NONE;
}

static void on_caller_left(void *context, struct rpc_call *)
{
    ((struct job *)context)->is_abandoned = true;
}

/* Fails the job and returns false if its caller has left, or if it is shed. */
static bool apply_policy(struct job *job, const hf_request *request)
{
    enum rpc_call_policy policy = policy_of(request);
    struct rpc_denial refusal;
    if (!rpc_call_set_policy(job->call, policy, &refusal)) {
        job_fail(job, refusal.status, "%s", refusal.why.text);
        return false;
    }
    if (policy >= RPC_POLICY_DROPPABLE) {
        rpc_call_set_cancelled(job->call, on_caller_left, job);
    }
    return true;
}

void job_send(struct job *job, const hf_request *request, job_answer answer)
{
    hf_request copy = *request;
    const hf_command *command = &copy.command;
    assert(!job->is_blocking && job->results == NULL);
    /* Resolving these would need the lines, which do not outlive this call. */
    assert(command->line_count == 0 || (command->kind != HF_DEDUCT && command->kind != HF_RELEASE));
    if (job->trace_parent[0] != '\0') {
        copy.command.trace_id = job->trace_parent;
    }
    if (refuse_empty_skus(job, command) || !job_apply_occurred_at(job, &copy) ||
        !apply_policy(job, &copy)) {
        return;
    }
    job->answer = answer;
    job->request = copy;
    job->request.command.lines = NULL;
    job->request.command.line_count = 0;
    int refusal = client_submit_abandonable(job->client, &copy, job_options(job),
                                            &job->is_abandoned, on_results, job);
    if (refusal != 0) {
        job_refuse(job, (hf_verdict)refusal, hf_last_error());
    }
}

const hf_results *job_execute(struct job *job, hf_request *request)
{
    if (job->trace_parent[0] != '\0') {
        request->command.trace_id = job->trace_parent;
    }
    if (!job_apply_occurred_at(job, request)) {
        return NULL;
    }
    hf_free(job->results);
    hf_verdict verdict =
        hf_execute_requests(job_client(job), request, 1, job_options(job), &job->results);
    if (job->results->count == 0) {
        job_refuse(job, verdict, batch_failure_message(job->results));
        return NULL;
    }
    job_log_warnings(job, job->results);
    return job->results;
}

static void on_order(void *user, hf_order *order)
{
    struct job *job = user;
    peeks--;
    job->order(job, order != NULL && order->verdict == HF_OK ? order : NULL);
    hf_free(order);
}

void job_peek_order(struct job *job, const char *order_id, job_order answer)
{
    hf_call_options options = *job_options(job);
    options.timeout_ms = MIN(options.timeout_ms / 2 + 1, PEEK_MS);
    job->order = answer;
    const bool is_busy = ++peeks > PEEKS;
    if (job->is_blocking && !is_busy) {
        hf_order *order;
        (void)!hf_get_order(job->client, order_id, &options, &order);
        on_order(job, order);
    } else if (is_busy ||
               client_submit_get_order(job->client, order_id, &options, on_order, job) != 0) {
        on_order(job, NULL);
    }
}

static void on_stocks(void *user, hf_stock_list *list)
{
    struct job *job = user;
    if (list->verdict == HF_OK) {
        job->stocks(job, list);
    } else {
        job_refuse(job, list->verdict, list->message);
    }
    hf_free(list);
}

void job_read(struct job *job, const hf_stock_key *keys, size_t count, job_stocks answer)
{
    assert(!job->is_blocking);
    for (size_t i = 0; i < count; i++) {
        if (refuse_empty_sku(job, keys[i].sku)) {
            return;
        }
    }
    job->stocks = answer;
    int refusal = hf_submit_get_stocks(job->client, keys, count, job_options(job), on_stocks, job);
    if (refusal != 0) {
        job_refuse(job, (hf_verdict)refusal, hf_last_error());
    }
}

/* ---- starting jobs ---- */

/* Returns the caller's deadline, capped at GATEWAY_CALL_TIMEOUT_MS from now. */
static uint64_t deadline_of(const struct rpc_call *call)
{
    uint64_t latest_ms = clock_ms() + GATEWAY_CALL_TIMEOUT_MS;
    uint64_t deadline_ms = rpc_call_deadline_ms(call);
    return deadline_ms < latest_ms ? deadline_ms : latest_ms;
}

static void run_blocking(uv_work_t *work)
{
    struct job *job = work->data;
    job->waited_ms = clock_ms() - job->queued_at_ms;
    if (job->next_step != NULL) {
        job->next_step(job, job->results);
    } else {
        job->method->method->handler(job, job->input);
    }
    assert(job->is_answered);
}

static void end_blocking(uv_work_t *work, int status)
{
    struct job *job = work->data;
    (void)status; /* the work is never canceled */
    job->jobs->blocking--;
    deliver(job);
}

static void begin_blocking(struct job *job)
{
    struct jobs *jobs = job->jobs;
    jobs->blocking++;
    job->is_blocking = true;
    job->blocking.data = job;
    job->queued_at_ms = clock_ms();
    int status = uv_queue_work(jobs->owner.loop, &job->blocking, run_blocking, end_blocking);
    assert(status == 0);
    (void)status;
}

bool jobs_use_max_age(const struct jobs *jobs, const struct job_method *method)
{
    return method->method->may_be_stale && jobs->owner.options.read_max_age_ms != 0;
}

static void choose_consistency(struct job *job)
{
    const struct jobs_owner *owner = &job->jobs->owner;
    job->options = (hf_call_options){0};
    job->may_restart = false;
    if (!jobs_use_max_age(job->jobs, job->method)) {
        return;
    }
    if (!owner->options.is_max_age_fallback ||
        leader_watch_is_leaderless(owner->leader, clock_ms())) {
        job->options.consistency = hf_max_age((int64_t)owner->options.read_max_age_ms);
        job->options.attempt_timeout_ms = STALE_ATTEMPT_MS;
    } else {
        job->may_restart = job->restarts < READ_RESTARTS;
        job->options.attempt_timeout_ms = LEADER_SILENCE_MS / 2;
    }
}

static void run_handler(struct job *job)
{
    choose_consistency(job);
    if (job->is_blocking) {
        begin_blocking(job);
    } else {
        job->method->method->handler(job, job->input);
    }
}

void jobs_begin(struct jobs *jobs, struct rpc_call *call, const struct job_method *method,
                hf_client *client, struct bytes message)
{
    bool is_public = has_only_availability(call);
    bool is_blocking =
        method->method->is_blocking || (method->method->checks_availability && is_public);
    /* Payments use the same pool, so the public must not fill it. */
    unsigned limit = is_public ? LIMIT_GATEWAY_POOL_CALLS / 2 : LIMIT_GATEWAY_POOL_CALLS;
    if (is_blocking && jobs->blocking >= limit) {
        rpc_call_fail(call, RPC_RESOURCE_EXHAUSTED,
                      "too many queries in progress (limit: %u). Try again later", limit);
        return;
    }
    ProtobufCMessage *input =
        protobuf_c_message_unpack(method->input, NULL, message.len, message.data);
    if (input == NULL) {
        rpc_call_fail(call, RPC_INVALID_ARGUMENT, "the request is not a valid %s",
                      method->input->name);
        return;
    }
    const ProtobufCFieldDescriptor *nul_field = message_find_nul_string(method->input, message);
    if (nul_field != NULL) {
        protobuf_c_message_free_unpacked(input, NULL);
        rpc_call_fail(call, RPC_INVALID_ARGUMENT, "%s contains a NUL character", nul_field->name);
        return;
    }
    struct job *job = memory_zalloc(sizeof *job);
    job->jobs = jobs;
    job->call = call;
    job->client = client;
    (void)traces_parent(call, job->trace_parent);
    job->method = method;
    job->input = input;
    job->deadline_at_ms = deadline_of(call);
    job->is_blocking = is_blocking;
    jobs->count++;
    run_handler(job);
}

void jobs_open(struct jobs *jobs, const struct jobs_owner *owner)
{
    *jobs = (struct jobs){.owner = *owner};
    int status = uv_async_init(owner->loop, &jobs->wake, on_wake) + uv_mutex_init(&jobs->lock);
    assert(status == 0);
    (void)status;
    jobs->wake.data = jobs;
}

void jobs_close(struct jobs *jobs, uv_close_cb closed)
{
    assert(jobs->count == 0);
    uv_close((uv_handle_t *)&jobs->wake, closed);
    uv_mutex_destroy(&jobs->lock);
}
