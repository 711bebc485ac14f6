/*
 * view_query.c - runs a query in the thread pool, with its own arenas.
 *
 * The call can fail with these statuses:
 * - RESOURCE_EXHAUSTED: the maximum number of long reads is already running.
 * - Any status of read_outcome_send.
 * - CANCELLED: the client stopped waiting, so the read was aborted.
 * - UNAVAILABLE: the node is stopping, or its state is damaged. Damage also halts the core.
 */
#include "view_query.h"

#include <stdlib.h>

#include "core/core.h"
#include "requests/read_outcome.h"
#include "view_breaks.h"

struct view_query {
    struct view_read read; /* must be the first member */
    struct requests *requests;
    struct rpc_call *call; /* NULL if the query only refreshes a cached report */
    const struct query *query;
    struct caller *scoped_caller; /* if set, limits the reply to what this caller may read */
    struct report_use report;     /* the query's handle on the report cache */
    struct page_keys page_keys;   /* a copy, because the loop changes the original */
    struct buffer request;
    struct buffer reply;
    struct arena arena;   /* for the decoded request */
    struct arena replies; /* for the reply, before it is encoded */
    int64_t ledger_now_ms;
    bool is_stale; /* a stale read, whose reply reports age_ms */
    uint64_t age_ms;
    bool is_cancelled;
    enum query_outcome outcome; /* valid if read.ok is set */
    uint32_t lookups;
};

static void view_query_free(struct view_query *running, const struct core *core)
{
    report_use_end(&running->report, core_now_ms(core));
    caller_release(running->scoped_caller);
    buffer_free(&running->request);
    buffer_free(&running->reply);
    arena_free(&running->arena);
    arena_free(&running->replies);
    free(running);
}

static bool run(struct view_read *read, struct ledger *ledger)
{
    struct view_query *running = (struct view_query *)read;
    struct view_breaks throttle;
    view_breaks_begin(&throttle, read);
    const struct query_state state = {
        .ledger = ledger,
        .applied_index = read->applied_index,
        .now_ms = running->ledger_now_ms,
        .age_ms = running->is_stale ? &running->age_ms : NULL,
        .breaks = read->kind == VIEW_LONG_READ ? &throttle.breaks : NULL,
        .lookups = &running->lookups,
        .scoped_caller = running->scoped_caller,
        .page_keys = &running->page_keys,
        .report = &running->report.source,
    };
    running->outcome =
        read_outcome_run(running->query, &running->arena, &running->replies, &state,
                         buffer_bytes(&running->request), &running->reply, &read->error);
    return running->outcome != QUERY_FAILED;
}

static void answer(struct view_query *running)
{
    const struct view_read *read = &running->read;
    if (read->ok) {
        read_outcome_send(running->requests, running->call, running->outcome, &running->reply,
                          running->lookups, &read->error);
    } else if (running->is_cancelled) {
        rpc_call_fail(running->call, RPC_CANCELLED, "cancelled before completion");
    } else if (read->error.kind == ERROR_DAMAGED) {
        rpc_call_fail(running->call, RPC_UNAVAILABLE,
                      "this node cannot read its state; try another node");
    } else {
        rpc_call_fail(running->call, RPC_UNAVAILABLE, "this node is stopping; try another node");
    }
}

static void ended(struct view_read *read)
{
    struct view_query *running = (struct view_query *)read;
    if (running->call != NULL) {
        answer(running);
    }
    view_query_free(running, read->core);
}

static void cancelled(void *context, struct rpc_call *)
{
    struct view_query *running = context;
    running->is_cancelled = true;
    atomic_store(&running->read.stop, true);
}

void view_query_start(struct requests *requests, struct rpc_call *call, const struct query *query,
                      struct buffer *request, const uint64_t *age_ms, struct caller *scoped_caller,
                      const struct report_use *report)
{
    struct view_query *running = memory_zalloc(sizeof *running);
    struct error error;
    struct core *core = requests->core;
    running->requests = requests;
    bool is_cached_summary = call != NULL && report->is_summary && report->source.cached != NULL;
    running->read.kind =
        query_needs_view(query) && !is_cached_summary ? VIEW_LONG_READ : VIEW_SLOW_READ;
    running->read.run = run;
    running->read.ended = ended;
    running->call = call;
    running->query = query;
    running->report = *report;
    running->scoped_caller = scoped_caller != NULL ? caller_retain(scoped_caller) : NULL;
    running->page_keys = requests->peers->page_keys;
    running->request = *request;
    running->ledger_now_ms = core_ledger_now_ms(core);
    running->is_stale = age_ms != NULL;
    running->age_ms = age_ms != NULL ? *age_ms : 0;
    *request = (struct buffer){0};
    arena_init(&running->arena, LIMIT_DECODE_BYTES);
    arena_init(&running->replies, LIMIT_REPLY_ARENA_BYTES);
    if (view_read_start(&running->read, core, &error)) {
        if (call != NULL) {
            rpc_call_set_cancelled(call, cancelled, running);
        }
        return;
    }
    if (call != NULL) {
        rpc_call_fail(call, RPC_RESOURCE_EXHAUSTED, "%s; try again later, or use another node",
                      error.text);
    }
    view_query_free(running, core);
}
