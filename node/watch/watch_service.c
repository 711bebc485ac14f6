/*
 * watch_service.c - starts, schedules and ends Watch streams.
 *
 * A watch begins with a linearizable read. After that read, the state contains every change that
 * any node has reported, so a position beyond the end of the state must be invalid. The caller is
 * authorized against the same state.
 *
 * A running watch is in one of three lists: `reading` if it may have events to send, `waiting` if
 * it has caught up, and `full` if its stream's buffer is full.
 *
 * A call can fail with:
 * - OUT_OF_RANGE if the feed cannot be resumed from the position
 * - INVALID_ARGUMENT if the request is malformed
 * - FAILED_PRECONDITION if the ledger is at version 1, which has no change feed
 * - RESOURCE_EXHAUSTED if there are too many streams
 * - UNAVAILABLE if no leader is known, or if this node is stopping, removed, fenced, cut off from
 *   the cluster, or has a damaged state
 */
#include <inttypes.h>
#include <stdio.h>

#include "fatal.h"
#include "requests/message_check.h"
#include "requests/version_refusal.h"
#include "services/member_view.h"
#include "watch.h"
#include "watch_filter.h"
#include "watch_position.h"

/* How long a new watch waits for this node to apply the entries that were committed when the
 * request arrived. */
#define BEGIN_WAIT_MS 10000

/* ---- stream callbacks ---- */

static void on_stream_writable(void *context, struct rpc_call *)
{
    struct watch *watch = context;
    watch_move_to(watch, &watch->watches->reading);
}

static void on_cancelled(void *context, struct rpc_call *call)
{
    watch_free(context);
    rpc_call_end(call);
}

/* ---- the starting position ---- */

/* Fails the call with OUT_OF_RANGE and advice on how to resume. Always returns false. */
static bool refuse_position(const struct watch *watch, const char *why)
{
    const struct core *core = watch->requests->core;
    struct buffer advice = {0};
    watch_position_write_advice(&advice, core_cluster_id(core), core_ledger(core));
    rpc_call_fail(watch->call, RPC_OUT_OF_RANGE, "%s. %s", why, (const char *)advice.data);
    buffer_free(&advice);
    return false;
}

/* Refuses a position that is before the oldest available change. "Unplaced" changes are those
 * from ledger version 1 that have not been added to the change feed yet. */
static bool refuse_purged(const struct watch *watch)
{
    return refuse_position(watch, ledger_has_unplaced_changes(core_ledger(watch->requests->core))
                                      ? "The changes after this position are not available yet"
                                      : "The changes after this position have been purged");
}

/* Refuses a position from another cluster. This cluster may have been restored from that one. A
 * position from before the restore point would then still be usable. It is refused anyway, so that
 * the client learns about the restore. */
static bool refuse_other_timeline(const struct watch *watch, struct watch_position from,
                                  const struct ledger_position *oldest)
{
    const struct core *core = watch->requests->core;
    const struct ledger_timeline *timeline = core_timeline(core);
    const struct ledger_position first_lost = {timeline->branch_index + 1, 0};
    bool is_predecessor =
        timeline->id == core_cluster_id(core) && timeline->predecessor_id == from.cluster_id;
    struct buffer why = {0};
    buffer_printf(&why,
                  "The position belongs to cluster %016" PRIx64 ", but this is cluster %016" PRIx64,
                  from.cluster_id, core_cluster_id(core));
    if (is_predecessor) {
        buffer_printf(&why, ", which was restored from it at log index %" PRIu64,
                      timeline->branch_index);
    } else {
        buffer_printf(&why, ", for example after a restore");
    }
    /* The restore discarded all changes from first_lost on. The client has received a discarded
     * change if its position is after first_lost, or if the position is at first_lost and the
     * change there was already sent (change_sent). */
    bool has_lost_changes = ledger_position_is_before(first_lost, from.next) ||
                            (from.next.index == first_lost.index && from.change_sent);
    /* If the client has seen no discarded change and its position is still retained, offer it the
     * same position under this cluster's id. */
    if (is_predecessor && !has_lost_changes && !ledger_position_is_before(from.next, *oldest)) {
        buffer_printf(&why, ". No change before the position was lost. To continue, use position ");
        from.cluster_id = core_cluster_id(core);
        watch_position_write(&why, &from);
        rpc_call_fail(watch->call, RPC_OUT_OF_RANGE, "%s", (const char *)why.data);
    } else {
        buffer_append(&why, "", 1); /* the terminating NUL */
        refuse_position(watch, (const char *)why.data);
    }
    buffer_free(&why);
    return false;
}

/* Sets the watch's starting position. Returns false if the call has been answered with an error. */
static bool set_start_position(struct watch *watch, const struct ledger_position *oldest)
{
    const Holdfast__V1__WatchRequest *request = watch->request;
    const struct core *core = watch->requests->core;
    const struct ledger_position end = {core_applied_index(core) + 1, 0};
    struct watch_position from;
    struct error error;
    char reason[200];
    if (request->position[0] == '\0') {
        watch->next = request->from_oldest ? *oldest : end;
        watch->expiring = memory_strdup("");
        watch->examined = memory_strdup("");
        return true;
    }
    if (!watch_position_read(request->position, &from, &error)) {
        rpc_call_fail(watch->call, RPC_INVALID_ARGUMENT, "position: %s", error.text);
        return false;
    }
    if (from.cluster_id != core_cluster_id(core)) {
        return refuse_other_timeline(watch, from, oldest);
    }
    if (ledger_position_is_before(end, from.next)) {
        snprintf(reason, sizeof reason,
                 "The position is at log index %" PRIu64
                 ", but the last committed index is %" PRIu64,
                 from.next.index, end.index - 1);
        return refuse_position(watch, reason);
    }
    if (ledger_position_is_before(from.next, *oldest)) {
        return refuse_purged(watch);
    }
    watch->next = from.next;
    watch->change_sent = from.change_sent;
    watch->expiring = memory_strdup(from.expiring);
    watch->examined = memory_strdup(from.expiring);
    return true;
}

/* Refuses from_oldest while older changes are still being indexed, because the client would miss
 * them. Returns true if the call was refused. */
static bool refuse_if_unindexed(const struct watch *watch)
{
    if (!watch->request->from_oldest ||
        !ledger_has_unplaced_changes(core_ledger(watch->requests->core))) {
        return false;
    }
    rpc_call_fail(watch->call, RPC_FAILED_PRECONDITION,
                  "changes from before the upgrade to ledger version 2 are still being indexed: "
                  "try again in a few minutes, or watch from now");
    return true;
}

/* Refuses the call and returns true if the ledger version is too low for the change feed. */
static bool refuse_if_version_1(const struct requests *requests, struct rpc_call *call)
{
    if (core_ledger_version(requests->core) >= FEATURE_CHANGE_FEED) {
        return false;
    }
    if (core_can_serve(requests->core)) {
        struct error error;
        version_refuse(&error, "Watch", FEATURE_CHANGE_FEED, core_ledger_version(requests->core));
        rpc_call_fail(call, RPC_FAILED_PRECONDITION, "%s", error.text);
    } else {
        rpc_call_fail(call, RPC_UNAVAILABLE,
                      "this node is starting; try again later or use another node");
    }
    return true;
}

/* Authorizes the request against the current users. Returns false if the call has been answered
 * with an error. */
static bool is_authorized(struct requests *requests, struct rpc_call *call,
                          const Holdfast__V1__WatchRequest *request)
{
    const struct caller *caller;
    return access_caller(requests->access, call, &caller) &&
           access_authorize_read(requests->access, call, caller,
                                 &holdfast__v1__watch_request__descriptor, request);
}

static bool on_read_ready(struct state_read *read, struct error *)
{
    struct watch *watch = (struct watch *)read;
    struct watches *watches = watch->watches;
    struct ledger_position oldest = ledger_oldest_change(core_ledger(watch->requests->core));
    if (!is_authorized(watch->requests, watch->call, watch->request) ||
        refuse_if_version_1(watch->requests, watch->call) || refuse_if_unindexed(watch) ||
        !set_start_position(watch, &oldest) ||
        !rpc_call_stream(watch->call, on_stream_writable, watch)) {
        watch_free(watch);
        return true;
    }
    rpc_call_set_cancelled(watch->call, on_cancelled, watch);
    watches->count++;
    watch_move_to(watch, &watches->reading);
    return true;
}

static void on_read_failed(struct state_read *read, enum read_failure failure)
{
    struct watch *watch = (struct watch *)read;
    switch (failure) {
    case READ_UNANSWERED:
        peers_refuse_call(watch->requests->peers, watch->call, "");
        break;
    case READ_CANCELLED:
        rpc_call_fail(watch->call, RPC_CANCELLED, "cancelled before it started");
        break;
    case READ_INDEX_TIMEOUT:
        rpc_call_fail(watch->call, RPC_UNAVAILABLE,
                      "this node is behind and has applied only %" PRIu64 "; try another node",
                      core_applied_index(watch->requests->core));
        break;
    }
    watch_free(watch);
}

/* ---- the request ---- */

/* Decodes and validates the request. The result is allocated on the heap, because it lives as long
 * as the stream. Returns NULL if the call has been answered with an error. */
static Holdfast__V1__WatchRequest *decode(struct requests *requests, struct rpc_call *call,
                                          struct bytes message, int64_t *expiring_lead_ms)
{
    const struct caller *caller;
    struct error error;
    Holdfast__V1__WatchRequest *request = NULL;
    if (message_check(&holdfast__v1__watch_request__descriptor, message, &error)) {
        request = holdfast__v1__watch_request__unpack(NULL, message.len, message.data);
        if (request == NULL) {
            error_set(&error, "cannot decode WatchRequest");
        } else if (!watch_filter_check(request, expiring_lead_ms, &error)) {
            holdfast__v1__watch_request__free_unpacked(request, NULL);
            request = NULL;
        }
    }
    /* An authentication error takes precedence. In that case, access_caller fails the call. */
    if (request == NULL && access_caller(requests->access, call, &caller)) {
        rpc_call_fail(call, RPC_INVALID_ARGUMENT, "%s", error.text);
    }
    return request;
}

void watch_service_begin(void *context, struct rpc_call *call, struct bytes message)
{
    static const struct state_read_ops ops = {.answer = on_read_ready, .failed = on_read_failed};
    struct watches *watches = context;
    struct requests *requests = watches->requests;
    int64_t expiring_lead_ms;
    Holdfast__V1__WatchRequest *request = decode(requests, call, message, &expiring_lead_ms);
    if (request == NULL) {
        return;
    }
    struct watch *watch = memory_zalloc(sizeof *watch);
    *watch = (struct watch){
        .read = {.ops = &ops,
                 .until_ms = core_now_ms(requests->core) + BEGIN_WAIT_MS,
                 .bytes = message.len},
        .watches = watches,
        .requests = requests,
        .call = call,
        .request = request,
        .expiring_lead_ms = expiring_lead_ms,
    };
    if (!core_is_fenced(requests->core) && core_read(requests->core, &watch->read)) {
        requests_flag_on_cancel(call, &watch->read.cancelled);
    } else {
        on_read_failed(&watch->read, READ_UNANSWERED);
    }
}

/* ---- scheduling ---- */

/* Sends the watch's next events. Then moves the watch to the appropriate list, or ends it on an
 * error. */
static void feed(struct watch *watch)
{
    struct watches *watches = watch->watches;
    struct error error = {0};
    switch (watch_feed(watch, &error)) {
    case WATCH_HAS_MORE:
        watch_move_to(watch, &watches->reading);
        break;
    case WATCH_CAUGHT_UP:
        watch_move_to(watch, &watches->waiting);
        break;
    case WATCH_FULL:
        watch_move_to(watch, &watches->full);
        break;
    case WATCH_REFUSED:
        rpc_call_fail(watch->call, RPC_INVALID_ARGUMENT,
                      "position: invalid value; pass it exactly as Watch returned it");
        watch_free(watch);
        break;
    case WATCH_PURGED:
        refuse_purged(watch);
        watch_free(watch);
        break;
    case WATCH_FAILED:
        node_check_state_read(watch->requests->core, false, &error);
        rpc_call_fail(watch->call, RPC_UNAVAILABLE,
                      "this node cannot read its state; resume on another node");
        watch_free(watch);
        break;
    }
}

/* There is work if a watch has events to send, or if watches are waiting and a new entry has been
 * applied. Returns false while the thread pool is applying a large entry, because the state cannot
 * be read then. */
bool watch_service_has_work(const struct watches *watches)
{
    struct requests *requests = watches->requests;
    return watches->count > 0 && !applier_is_busy(core_applier(requests->core)) &&
           (!TAILQ_EMPTY(&watches->reading) ||
            (!TAILQ_EMPTY(&watches->waiting) &&
             watches->seen_index != core_applied_index(requests->core)));
}

void watch_service_run(struct watches *watches)
{
    struct requests *requests = watches->requests;
    if (!watch_service_has_work(watches)) {
        return;
    }
    if (watches->seen_index != core_applied_index(requests->core)) {
        watches->seen_index = core_applied_index(requests->core);
        while (!TAILQ_EMPTY(&watches->waiting)) {
            watch_move_to(TAILQ_FIRST(&watches->waiting), &watches->reading);
        }
    }
    uint64_t begun_ns = uv_hrtime();
    do {
        feed(TAILQ_FIRST(&watches->reading));
    } while (!TAILQ_EMPTY(&watches->reading) && !core_is_halted(requests->core) &&
             uv_hrtime() - begun_ns < UINT64_C(1000) * LOOP_WATCH_BUDGET_US);
}

/* ---- periodic checks ---- */

static void end_all(struct watch_list *list, const char *reason)
{
    struct watch *watch;
    while ((watch = TAILQ_FIRST(list)) != NULL) {
        rpc_call_fail(watch->call, RPC_UNAVAILABLE, "%s; resume on another node", reason);
        watch_free(watch);
    }
}

/* Ends the watches whose callers have lost a required role or whose tokens are no longer valid. */
static void end_unauthorized(struct requests *requests, struct watch_list *list)
{
    struct watch *next;
    for (struct watch *watch = TAILQ_FIRST(list); watch != NULL; watch = next) {
        next = TAILQ_NEXT(watch, link);
        /* If is_authorized returns false, it has already failed the call. */
        if (!access_is_current(requests->access, watch->call) &&
            !is_authorized(requests, watch->call, watch->request)) {
            watch_free(watch);
        }
    }
}

void watch_service_upkeep(struct watches *watches)
{
    struct requests *requests = watches->requests;
    uint64_t age_ms;
    const char *why = NULL;
    if (watches->count == 0) {
        return;
    }
    if (core_has_usable_state(requests->core)) { /* otherwise, they all end below */
        end_unauthorized(requests, &watches->reading);
        end_unauthorized(requests, &watches->waiting);
        end_unauthorized(requests, &watches->full);
    }
    if (core_removed_index(requests->core) != 0) {
        why = "this node is no longer a member of the cluster";
    } else if (core_is_fenced(requests->core)) {
        why = "this node is fenced, because another cluster has replaced its cluster";
    } else if (!core_has_usable_state(requests->core)) {
        why = "the state of this node is being repaired";
    } else if (!core_state_age(requests->core, &age_ms) ||
               age_ms > WATCH_PATIENCE_TIMEOUTS *
                            (uint64_t)core_config(requests->core)->election_timeout_ms) {
        why = "this node cannot confirm that it is up to date";
    }
    if (why != NULL) {
        end_all(&watches->reading, why);
        end_all(&watches->waiting, why);
        end_all(&watches->full, why);
        return;
    }
    uint64_t now_ms = core_now_ms(requests->core);
    struct watch *next;
    for (struct watch *watch = TAILQ_FIRST(&watches->waiting); watch != NULL; watch = next) {
        next = TAILQ_NEXT(watch, link);
        if (watch_is_due(watch, now_ms)) {
            watch_move_to(watch, &watches->reading);
        }
    }
}
