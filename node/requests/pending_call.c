/*
 * pending_call.c - turns the core's results and failures into RPC replies. Each result is encoded
 * as soon as it arrives, because it points into the ledger's memory.
 *
 * A call can fail with:
 * - RESOURCE_EXHAUSTED if the queue is full or disk space is low
 * - UNAVAILABLE if it was definitely not executed
 * - UNKNOWN if its outcome is unknown
 * - DEADLINE_EXCEEDED if a read's log index was not applied in time
 * - CANCELLED if the client cancelled it
 * - INVALID_ARGUMENT if the ledger rejects a page token
 *
 * If the state cannot be read, the core halts or the process terminates (core/repair/damage.h).
 */
#include "pending_call.h"

#include <inttypes.h>
#include <stdlib.h>

#include "bounded_read.h"
#include "query/view_query.h"
#include "read_outcome.h"
#include "result_reply.h"
#include "telemetry/call_trace.h"
#include "upcoming_rules.h"

static void refuse_full(struct rpc_call *call)
{
    rpc_call_fail(call, RPC_RESOURCE_EXHAUSTED,
                  "too many pending requests; nothing was executed, try again later");
}

void pending_call_refuse_unaccepted(const struct requests *requests, struct rpc_call *call)
{
    if (core_has_usable_state(requests->core)) {
        refuse_full(call);
    } else {
        peers_refuse_call(requests->peers, call, "");
    }
}

static void fail_cancelled(struct rpc_call *call)
{
    rpc_call_fail(call, RPC_CANCELLED, "cancelled before it was executed");
}

/* ---- commands ---- */

struct pending_command {
    struct proposal proposal; /* must be first: the callbacks cast it to this struct */
    struct requests *requests;
    struct rpc_call *call;
    enum pending_shape shape;
    struct claims claims;
    struct buffer reply;
    struct buffer descriptions; /* see struct admitted */
    struct reader undelivered;  /* the descriptions of the results that are still to come */
};

static void pending_command_free(struct pending_command *pending)
{
    claims_release(&pending->claims);
    buffer_free(&pending->descriptions);
    buffer_free(&pending->reply);
    free(pending);
}

/* Returns a smaller copy of a result, for use in an oversized Execute reply. It keeps only the
 * first failed line. The lists of placed and of backordered lines are each kept only if they have
 * exactly one line. A longer list is omitted, because a partial list would be misleading. */
static struct ledger_result shorten(const struct ledger_result *result)
{
    struct ledger_result shortened = *result;
    shortened.lots.len = 0;
    shortened.ended_limits.len = 0; /* the message still warns */
    shortened.failed_line_count = result->failed_line_count > 0 ? 1 : 0;
    shortened.placed_line_count = result->placed_line_count == 1 ? 1 : 0;
    shortened.backordered_line_count = result->backordered_line_count == 1 ? 1 : 0;
    return shortened;
}

static void command_result(struct proposal *proposal, const struct ledger_result *result)
{
    struct pending_command *pending = (struct pending_command *)proposal;
    struct arena *arena = &pending->requests->replies;
    struct buffer *reply = &pending->reply;
    if (result->setting_changes.len != 0) {
        access_audit_settings(pending->requests->access, pending->call, result->setting_changes);
    }
    if (pending->descriptions.len != 0) {
        upcoming_count(pending->requests->upcoming_totals, &pending->undelivered, result);
    }
    arena_reset(arena);
    if (pending->shape == PENDING_SINGLE) {
        result_reply_pack(reply, arena, result);
        return;
    }
    size_t before = reply->len;
    result_reply_pack_item(reply, arena, result);
    /* The reply has grown too large, so replace the result just written with its short form. */
    if (reply->len > LIMIT_BATCH_REPLY_LINES_BYTES) {
        const struct ledger_result shortened = shorten(result);
        reply->len = before;
        result_reply_pack_item(reply, arena, &shortened);
    }
}

static void command_applied(struct proposal *proposal)
{
    struct pending_command *pending = (struct pending_command *)proposal;
    rpc_call_reply_take(pending->call, &pending->reply);
    pending_command_free(pending);
}

static const char *unknown_outcome_cause(const struct core *core)
{
    if (core_is_abandoned(core)) {
        return "this node stopped";
    }
    return core_leads(core) ? "the leader's state was found damaged" : "leadership was lost";
}

static void command_failed(struct proposal *proposal, enum proposal_failure failure)
{
    struct pending_command *pending = (struct pending_command *)proposal;
    switch (failure) {
    case PROPOSAL_NOT_EXECUTED:
        peers_refuse_call(pending->requests->peers, pending->call, "");
        break;
    case PROPOSAL_OUTCOME_UNKNOWN:
        rpc_call_fail(pending->call, RPC_UNKNOWN,
                      "%s after the command was proposed: its outcome is unknown. Retry only with "
                      "the same order id or request id",
                      unknown_outcome_cause(pending->requests->core));
        break;
    case PROPOSAL_CANCELLED:
        fail_cancelled(pending->call);
        break;
    case PROPOSAL_VERSION_RAISED:
        rpc_call_fail(pending->call, RPC_UNAVAILABLE,
                      "the ledger version is being raised; nothing was executed, try again");
        break;
    }
    pending_command_free(pending);
}

/* ---- traced commands ---- */

static struct call_trace *trace_of(struct proposal *proposal)
{
    return rpc_call_trace(((struct pending_command *)proposal)->call);
}

static void traced_reached(struct proposal *proposal, enum proposal_stage stage)
{
    call_trace_step(trace_of(proposal), stage == PROPOSAL_SUBMITTED ? "commit" : "apply");
}

static void traced_result(struct proposal *proposal, const struct ledger_result *result)
{
    call_trace_result(trace_of(proposal), result);
    command_result(proposal, result);
}

void pending_call_propose(struct requests *requests, struct rpc_call *call,
                          struct admitted *admitted, enum pending_shape shape,
                          struct claims *claims)
{
    static const struct proposal_ops ops = {
        .result = command_result,
        .applied = command_applied,
        .failed = command_failed,
    };
    static const struct proposal_ops traced_ops = {
        .result = traced_result,
        .applied = command_applied,
        .failed = command_failed,
        .reached = traced_reached,
    };
    struct call_trace *trace = rpc_call_trace(call);
    if (trace != NULL) {
        call_trace_step(trace, "wait");
    }
    uint64_t deadline_ms = rpc_call_deadline_ms(call);
    struct pending_command *pending = memory_zalloc(sizeof *pending);
    *pending = (struct pending_command){
        .proposal = {.ops = trace != NULL ? &traced_ops : &ops,
                     .data = admitted->encoded,
                     .command_count = admitted->command_count,
                     .line_count = admitted->line_count,
                     .caller = admitted->queue_key,
                     .may_use_reserve = !admitted->needs_disk_reserve,
                     .has_reservation = admitted->has_reservation,
                     .last_version =
                         admitted->has_dropped_override ? LEDGER_VERSION_OVERRIDES - 1 : 0,
                     .deadline_ms = deadline_ms != UINT64_MAX ? deadline_ms : 0},
        .requests = requests,
        .call = call,
        .shape = shape,
        .claims = *claims,
        .descriptions = admitted->descriptions,
        .undelivered = reader_of(buffer_bytes(&admitted->descriptions)),
    };
    *claims = (struct claims){0};
    admitted->encoded = (struct buffer){0};
    admitted->descriptions = (struct buffer){0};
    /* The caller has just checked that this node is the leader. */
    if (core_propose(requests->core, &pending->proposal)) {
        requests_flag_on_cancel(call, &pending->proposal.cancelled);
        return;
    }
    pending_call_refuse_unaccepted(requests, call);
    buffer_free(&pending->proposal.data);
    pending_command_free(pending);
}

/* ---- commands that wait for a new leader to catch up ---- */

/* A deferred command waits in the read queue, as if it were a linearizable read. The read becomes
 * ready once the leader has applied all committed entries. `resume` then handles the command as if
 * it had just arrived. */
struct deferred_command {
    struct state_read read; /* must be first: the callbacks cast it to this struct */
    struct requests *requests;
    struct rpc_call *call;
    rpc_handler resume;
    void *context;
    struct buffer message;
};

static void deferred_command_free(struct deferred_command *deferred)
{
    buffer_free(&deferred->message);
    free(deferred);
}

static bool deferred_resume(struct state_read *read, struct error *)
{
    struct deferred_command *deferred = (struct deferred_command *)read;
    const struct core *core = deferred->requests->core;
    rpc_call_set_cancelled(deferred->call, NULL, NULL);
    /* Reject the command if the node lost and regained the leadership while it waited. */
    if (core_leads(core) && !core_is_caught_up_leader(core)) {
        peers_refuse_call(deferred->requests->peers, deferred->call, "");
    } else {
        deferred->resume(deferred->context, deferred->call, buffer_bytes(&deferred->message));
    }
    deferred_command_free(deferred);
    return true;
}

void pending_call_fail_deferred(const struct requests *requests, struct rpc_call *call,
                                enum read_failure failure)
{
    if (failure == READ_CANCELLED) {
        fail_cancelled(call);
    } else {
        peers_refuse_call(requests->peers, call, "");
    }
}

static void deferred_failed(struct state_read *read, enum read_failure failure)
{
    struct deferred_command *deferred = (struct deferred_command *)read;
    pending_call_fail_deferred(deferred->requests, deferred->call, failure);
    deferred_command_free(deferred);
}

void pending_call_wait_for_catch_up(struct requests *requests, struct rpc_call *call,
                                    struct bytes message, rpc_handler resume, void *context)
{
    static const struct state_read_ops ops = {.answer = deferred_resume, .failed = deferred_failed};
    struct deferred_command *deferred = memory_zalloc(sizeof *deferred);
    *deferred = (struct deferred_command){.read = {.ops = &ops, .bytes = message.len},
                                          .requests = requests,
                                          .call = call,
                                          .resume = resume,
                                          .context = context};
    buffer_append_bytes(&deferred->message, message);
    if (core_read(requests->core, &deferred->read)) {
        requests_flag_on_cancel(call, &deferred->read.cancelled);
        return;
    }
    pending_call_refuse_unaccepted(requests, call);
    deferred_command_free(deferred);
}

/* ---- reads ---- */

/* How long a read waits for a log index if the call has no deadline. */
#define INDEX_WAIT_MS 10000

struct pending_read {
    struct state_read read; /* must be first: the callbacks cast it to this struct */
    struct requests *requests;
    struct rpc_call *call;
    const struct query *query;
    struct bounded_read bounded;
    unsigned failed_trials;
    bool is_slow; /* it was given up on the event loop */
    uint32_t lookups;
    struct buffer request;
    struct buffer reply;
};

static void pending_read_free(struct pending_read *pending)
{
    buffer_free(&pending->request);
    buffer_free(&pending->reply);
    free(pending);
}

/* Authenticates the caller against the state that will answer the read, because its roles may have
 * changed while the read waited. If access is denied, fails the call and returns false. Sets
 * *scoped_caller to the caller if it may read only some stock levels, and otherwise to NULL. */
static bool authenticate_read(const struct pending_read *pending, struct caller **scoped_caller)
{
    const struct caller *caller;
    if (!access_caller(pending->requests->access, pending->call, &caller)) {
        return false;
    }
    bool is_scoped = caller != NULL && !caller_may_all(caller, NEED_READ);
    *scoped_caller = is_scoped ? rpc_call_caller(pending->call) : NULL;
    return true;
}

static void trace_read_step(const struct pending_read *pending, const char *name)
{
    struct call_trace *trace = rpc_call_trace(pending->call);
    if (trace != NULL) {
        call_trace_step(trace, name);
    }
}

/* Computes the age of the state for a stale read. Returns false if it is unknown. */
static bool find_stale_age(const struct requests *requests, uint64_t *age_ms)
{
    const struct core *core = requests->core;
    if (!core_is_fenced(core)) {
        return core_state_age(core, age_ms);
    }
    /* A fenced node belongs to a cluster that was replaced, and has no contact with a leader. The
     * age of its state is measured from the last applied entry or from the fencing, whichever was
     * earlier. The time of the entry alone is not enough: if the node is its cluster's only voter,
     * it applies a new entry each time it starts. That entry would make the state look fresh. */
    int64_t applied_ms = core_facts(core)->time_ms;
    int64_t now_ms = core_wall_ms(core);
    int64_t fenced_ms = requests->peers->fence.fenced_ms;
    int64_t since_ms = applied_ms < fenced_ms ? applied_ms : fenced_ms;
    *age_ms = now_ms > since_ms ? (uint64_t)(now_ms - since_ms) : 0;
    return applied_ms != 0;
}

static enum query_outcome run_on_loop(struct pending_read *pending, const uint64_t *age_ms,
                                      const struct caller *scoped_caller,
                                      struct report_source *report, struct error *error)
{
    struct requests *requests = pending->requests;
    const struct query_state state = {
        .ledger = core_ledger(requests->core),
        .applied_index = core_applied_index(requests->core),
        .now_ms = core_ledger_now_ms(requests->core),
        .age_ms = age_ms,
        .scoped_caller = scoped_caller,
        .page_keys = &requests->peers->page_keys,
        .report = report,
        .lookups = &pending->lookups,
        .hot_reads = hot_skus_sample(requests->hot_reads) ? requests->hot_reads : NULL,
    };
    return read_outcome_run(pending->query, &requests->arena, &requests->replies, &state,
                            buffer_bytes(&pending->request), &pending->reply, error);
}

/* Returns false only if the state could not be read. */
static bool send_outcome(struct pending_read *pending, enum query_outcome outcome,
                         const struct error *error)
{
    read_outcome_send(pending->requests, pending->call, outcome, &pending->reply, pending->lookups,
                      error);
    return outcome != QUERY_FAILED;
}

/* Passes a slow read to the thread pool and frees it, or lets it wait for a view. */
static void move_to_view(struct pending_read *pending, const uint64_t *age_ms,
                         struct caller *scoped_caller, struct report_use use)
{
    struct requests *requests = pending->requests;
    requests->slow_reads += !pending->is_slow;
    pending->is_slow = true;
    buffer_free(&pending->reply);
    if (!view_read_can_start(requests->core, VIEW_SLOW_READ)) {
        report_use_end(&use, core_now_ms(requests->core));
        reads_await_view(core_reads(requests->core), &pending->read, VIEW_SLOW_READ);
        return;
    }
    bounded_read_allow_caching(&pending->bounded, requests, pending->call,
                               age_ms != NULL ? *age_ms : 0);
    view_query_start(requests, pending->call, pending->query, &pending->request, age_ms,
                     scoped_caller, &use);
    pending_read_free(pending);
}

/* Starts the read in the thread pool, unless a cached summary answers it. Frees the read, unless it
 * waits for a view. Returns false only if the state could not be read. */
static bool answer_long_read(struct pending_read *pending, const uint64_t *age_ms,
                             struct caller *scoped_caller, struct error *error)
{
    struct requests *requests = pending->requests;
    struct core *core = requests->core;
    const ProtobufCMessageDescriptor *type;
    const void *request = query_read_request(pending->query, &requests->arena,
                                             buffer_bytes(&pending->request), &type);
    if (!access_authorize_read(requests->access, pending->call, scoped_caller, type, request)) {
        pending_read_free(pending);
        return true;
    }
    struct report_moment now = {.now_ms = core_now_ms(core),
                                .state_age_ms = age_ms != NULL ? *age_ms : 0,
                                .state_generation = core_state_generation(core)};
    if (pending->bounded.max_age_ms != 0) { /* the cache needs the age now, not that on arrival */
        now.state_age_ms = now.now_ms - pending->bounded.as_of_ms;
    }
    arena_reset(&requests->replies);
    struct report_use use = report_use_begin(requests->reports, request, &requests->replies, now);
    if (use.source.cached != NULL && age_ms != NULL) {
        age_ms = &use.age_ms;
    }
    bounded_read_allow_caching(&pending->bounded, requests, pending->call, use.age_ms);
    if (!use.is_summary || use.source.cached == NULL) {
        view_query_start(requests, pending->call, pending->query, &pending->request, age_ms,
                         scoped_caller, &use);
        pending_read_free(pending);
        return true;
    }
    struct state_attempt attempt = {0}; /* the reply looks up the name of each row's item */
    core_begin_attempt(core, &attempt);
    enum query_outcome outcome =
        run_on_loop(pending, &use.age_ms, scoped_caller, &use.source, error);
    if (!core_end_attempt(core, &attempt)) {
        move_to_view(pending, &use.age_ms, scoped_caller, use);
        return true;
    }
    bool ok = send_outcome(pending, outcome, error);
    /* Refresh the cached summary in the background if that is due. At most LIMIT_VIEW_READS reads
     * can run in the pool, so leave at least one of those slots free for a client. */
    if (ok && view_reads_running(core, VIEW_LONG_READ) + 1 < LIMIT_VIEW_READS &&
        report_use_begin_refresh(&use)) {
        view_query_start(requests, NULL, pending->query, &pending->request, NULL, NULL, &use);
    } else {
        report_use_end(&use, now.now_ms);
    }
    pending_read_free(pending);
    return ok;
}

/* Answers and frees the read, unless it must wait for the disk. Returns false only if the state
 * could not be read. */
static bool answer_or_suspend(struct pending_read *pending, const uint64_t *age_ms,
                              struct caller *scoped_caller, struct error *error)
{
    struct core *core = pending->requests->core;
    struct state_attempt attempt = {0};
    struct read_prefetch *prefetch = &pending->requests->prefetch;
    bool is_trial =
        pending->failed_trials < READ_PREFETCH_TRIALS && query_allows_trial(pending->query);
    read_prefetch_take_results(prefetch);
    if (is_trial) {
        read_prefetch_begin_trial(prefetch);
    }
    core_begin_attempt(core, &attempt);
    enum query_outcome outcome = run_on_loop(pending, age_ms, scoped_caller, NULL, error);
    bool is_slow = !core_end_attempt(core, &attempt);
    if (is_trial && !read_prefetch_end_trial(prefetch, &pending->read)) {
        pending->failed_trials++;
        buffer_free(&pending->reply);
        return is_slow || outcome != QUERY_FAILED;
    }
    if (is_slow) {
        move_to_view(pending, age_ms, scoped_caller, (struct report_use){0});
        return true;
    }
    bounded_read_allow_caching(&pending->bounded, pending->requests, pending->call,
                               age_ms != NULL ? *age_ms : 0);
    bool ok = send_outcome(pending, outcome, error);
    pending_read_free(pending);
    return ok;
}

/* Answers a read once the state is fresh enough. Returns false only if the state could not be
 * read. A call that fails for any other reason still returns true. */
static bool read_answer(struct state_read *read, struct error *error)
{
    struct pending_read *pending = (struct pending_read *)read;
    struct requests *requests = pending->requests;
    bool stale = read->consistency == READ_STALE;
    bool is_bounded = pending->bounded.max_age_ms != 0;
    trace_read_step(pending, "read");
    uint64_t age_ms = 0;
    if (is_bounded) {
        age_ms = bounded_read_age_ms(&pending->bounded, core_now_ms(requests->core));
    } else if (stale && !find_stale_age(requests, &age_ms)) {
        rpc_call_fail(pending->call, RPC_UNAVAILABLE,
                      "this node has had no contact with a leader since it started, so the age of "
                      "its state is unknown; try again later or use another node");
        pending_read_free(pending);
        return true;
    }
    struct caller *scoped_caller;
    if (!authenticate_read(pending, &scoped_caller)) {
        pending_read_free(pending);
        return true;
    }
    const uint64_t *age = stale || is_bounded ? &age_ms : NULL;
    if (query_needs_view(pending->query)) {
        return answer_long_read(pending, age, scoped_caller, error);
    }
    if (pending->is_slow) {
        move_to_view(pending, age, scoped_caller, (struct report_use){0});
        return true;
    }
    return answer_or_suspend(pending, age, scoped_caller, error);
}

static void read_failed(struct state_read *read, enum read_failure failure)
{
    struct pending_read *pending = (struct pending_read *)read;
    if (read->round_times_out && failure != READ_CANCELLED) {
        bounded_read_refuse(&pending->bounded, pending->call);
        pending_read_free(pending);
        return;
    }
    switch (failure) {
    case READ_UNANSWERED:
        peers_refuse_call(pending->requests->peers, pending->call, "");
        break;
    case READ_CANCELLED:
        fail_cancelled(pending->call);
        break;
    case READ_INDEX_TIMEOUT:
        rpc_call_fail(pending->call,
                      rpc_call_deadline_ms(pending->call) != UINT64_MAX ? RPC_DEADLINE_EXCEEDED
                                                                        : RPC_UNAVAILABLE,
                      "timed out waiting for log index %" PRIu64 "; this node has applied %" PRIu64,
                      read->index, core_applied_index(pending->requests->core));
        break;
    }
    pending_read_free(pending);
}

/*
 * Returns the time at which a read stops waiting for its log index, or 0 for no limit beyond the
 * call's deadline.
 *
 * If the client specified `min_index`, that index may never be reached. The wait then ends shortly
 * before the deadline, while the client can still receive the reason. Otherwise the read waits for
 * an index that is already committed, and that this node will eventually apply.
 */
static uint64_t index_wait_end_ms(const struct requests *requests, const struct rpc_call *call,
                                  uint64_t min_index)
{
    uint64_t now_ms = core_now_ms(requests->core);
    uint64_t deadline_ms = rpc_call_deadline_ms(call);
    if (deadline_ms == UINT64_MAX) {
        return now_ms + INDEX_WAIT_MS;
    }
    if (min_index == 0) {
        return 0;
    }
    uint64_t left_ms = deadline_ms > now_ms ? deadline_ms - now_ms : 0;
    /* End early by an eighth of the remaining time, plus CORE_UPKEEP_MS because timeouts are
     * checked only that often. Omit the margin if it would take half of the time or more. */
    uint64_t margin_ms = left_ms / 8 + CORE_UPKEEP_MS;
    return now_ms + (left_ms > 2 * margin_ms ? left_ms - margin_ms : left_ms);
}

void pending_call_read(struct requests *requests, struct rpc_call *call, const struct query *query,
                       const struct query_freshness *freshness, struct bytes request)
{
    static const struct state_read_ops ops = {.answer = read_answer, .failed = read_failed};
    struct pending_read *pending = memory_zalloc(sizeof *pending);
    *pending = (struct pending_read){
        .read = {.ops = &ops,
                 .consistency = freshness->consistency,
                 .min_index = freshness->min_index,
                 .until_ms = index_wait_end_ms(requests, call, freshness->min_index),
                 .bytes = request.len},
        .requests = requests,
        .call = call,
        .query = query,
    };
    if (freshness->max_age_ms != 0) {
        pending->bounded =
            bounded_read_begin(requests->core, freshness->max_age_ms, &pending->read);
    }
    buffer_append_bytes(&pending->request, request);
    trace_read_step(pending, "confirm");
    if (core_read(requests->core, &pending->read)) {
        requests_flag_on_cancel(call, &pending->read.cancelled);
        return;
    }
    if (pending->read.round_times_out) { /* no leader is known */
        bounded_read_refuse(&pending->bounded, call);
    } else {
        pending_call_refuse_unaccepted(requests, call);
    }
    pending_read_free(pending);
}

/* ---- load shedding before decoding ---- */

static bool refuse_if_full(struct rpc_call *call, bool is_full)
{
    if (is_full) {
        refuse_full(call);
    }
    return is_full;
}

bool pending_call_refused_for_disk(struct requests *requests, struct rpc_call *call)
{
    struct error why;
    if (!disk_watch_refuses(core_disk_watch(requests->core), &why)) {
        return false;
    }
    rpc_call_fail(call, RPC_RESOURCE_EXHAUSTED, "%s; nothing was executed", why.text);
    return true;
}

bool pending_call_shed_command(struct requests *requests, struct rpc_call *call,
                               size_t message_bytes, uint32_t queue_key, bool may_be_exempt)
{
    if (core_is_fenced(requests->core)) {
        peers_refuse_call(requests->peers, call, "");
        return true;
    }
    /* Revocations and settings are accepted even if disk space is low. `may_be_exempt` is true if
     * this call could be such a command. */
    if (!may_be_exempt && pending_call_refused_for_disk(requests, call)) {
        return true;
    }
    return refuse_if_full(
        call, proposer_is_full(core_proposer(requests->core), queue_key, message_bytes));
}

bool pending_call_shed_read(struct requests *requests, struct rpc_call *call, size_t message_bytes)
{
    return refuse_if_full(call, reads_is_full(core_reads(requests->core), message_bytes));
}
