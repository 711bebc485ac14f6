/* slow_check.c - see slow_check.h. */
#include "slow_check.h"

#include <stddef.h>
#include <stdlib.h>

#include "pending_call.h"

/* A check can stay slow if its records are evicted or compacted meanwhile. After this many runs in
 * the pool, it is no longer given up, which guarantees progress. */
enum { MAX_POOL_RUNS = 3 };

struct slow_check {
    struct state_read read; /* must be first: the callbacks cast it to this struct */
    struct view_read view;
    struct requests *requests;
    struct rpc_call *call;
    const struct caller *caller; /* the call's, for the pool */
    enum ledger_command_kind kind;
    struct buffer message;
    slow_check_handler handler;
    void *context;
    unsigned pool_runs;
};

static void slow_check_free(struct slow_check *check)
{
    buffer_free(&check->message);
    free(check);
}

static struct slow_check *check_of(struct view_read *view)
{
    return (struct slow_check *)(void *)((char *)view - offsetof(struct slow_check, view));
}

static void enqueue(struct slow_check *check)
{
    struct core *core = check->requests->core;
    if (!core_is_working(core)) {
        rpc_call_fail(check->call, RPC_UNAVAILABLE,
                      "this node is stopping; nothing was executed, try another node");
        slow_check_free(check);
    } else if (!core_read(core, &check->read)) {
        pending_call_refuse_unaccepted(check->requests, check->call);
        slow_check_free(check);
    }
}

/* Runs in the thread pool. */
static bool read_records(struct view_read *view, struct ledger *ledger)
{
    const struct slow_check *check = check_of(view);
    struct access_authorization authorization = {
        .access = check->requests->access,
        .scope = {.caller = check->caller,
                  .ledger = ledger,
                  .ledger_version = ledger_version(ledger)},
    };
    struct admitted admitted = {.ledger_version = ledger_version(ledger),
                                .actor = bytes_of_string(check->caller->name),
                                .authorize = access_authorize_command,
                                .authorization = &authorization};
    struct admission *admission = admission_new();
    struct error refusal; /* the check on the event loop finds it again */
    (void)admission_call(admission, check->kind, buffer_bytes(&check->message), &admitted,
                         &refusal);
    admission_free(admission);
    buffer_free(&admitted.encoded);
    return true;
}

static void read_records_ended(struct view_read *view)
{
    enqueue(check_of(view));
}

static void move_to_pool(struct slow_check *check)
{
    struct core *core = check->requests->core;
    struct error error;
    requests_flag_on_cancel(check->call, &check->read.cancelled);
    if (!view_read_can_start(core, VIEW_SLOW_CHECK)) {
        reads_await_view(core_reads(core), &check->read, VIEW_SLOW_CHECK);
        return;
    }
    check->pool_runs++;
    check->caller = rpc_call_caller(check->call);
    check->view = (struct view_read){
        .kind = VIEW_SLOW_CHECK, .run = read_records, .ended = read_records_ended};
    if (!view_read_start(&check->view, core, &error)) {
        rpc_call_fail(check->call, RPC_UNAVAILABLE, "%s; nothing was executed, try again",
                      error.text);
        slow_check_free(check);
    }
}

static void on_failed(struct state_read *read, enum read_failure failure)
{
    struct slow_check *check = (struct slow_check *)read;
    pending_call_fail_deferred(check->requests, check->call, failure);
    slow_check_free(check);
}

/* The first attempt shared its allowance with other calls, so the call gets one of its own before
 * it goes to the pool. */
static bool on_ready(struct state_read *read, struct error *)
{
    struct slow_check *check = (struct slow_check *)read;
    const struct core *core = check->requests->core;
    struct state_attempt attempt = {0};
    rpc_call_set_cancelled(check->call, NULL, NULL);
    if (core_leads(core) && !core_is_caught_up_leader(core)) { /* it was elected again meanwhile */
        on_failed(read, READ_UNANSWERED);
    } else if (check->handler(check->context, check->call, buffer_bytes(&check->message),
                              check->pool_runs < MAX_POOL_RUNS ? &attempt : NULL)) {
        slow_check_free(check);
    } else {
        move_to_pool(check);
    }
    return true;
}

void slow_check_start(struct requests *requests, struct rpc_call *call,
                      enum ledger_command_kind kind, struct bytes message,
                      slow_check_handler handler, void *context)
{
    static const struct state_read_ops ops = {.answer = on_ready, .failed = on_failed};
    struct slow_check *check = memory_alloc(sizeof *check);
    *check = (struct slow_check){
        .read = {.ops = &ops, .consistency = READ_STALE, .bytes = message.len},
        .requests = requests,
        .call = call,
        .kind = kind,
        .handler = handler,
        .context = context,
    };
    buffer_append_bytes(&check->message, message);
    requests->slow_checks++;
    requests_flag_on_cancel(call, &check->read.cancelled);
    enqueue(check);
}
