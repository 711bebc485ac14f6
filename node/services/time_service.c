/*
 * time_service.c - the ConfirmTime handler, with which an operator tells the leader that the
 * voters' clocks are right.
 *
 * A confirmation can change ledger time. The new ledger time goes into the header of the leader's
 * next entry. To learn when that entry is applied, the handler proposes a command that changes
 * nothing: a raise of the ledger version to the current version.
 */
#include <assert.h>
#include <stdlib.h>

#include "core/membership/upgrade.h"
#include "core/time/timekeeping.h"
#include "handlers.h"
#include "holdfast/v1/cluster.pb-c.h"
#include "requests/pending_call.h"
#include "requests/proto_time.h"

struct confirm_call {
    struct proposal proposal; /* must be first: the callbacks cast it to this struct */
    struct requests *requests;
    struct rpc_call *call;
    struct time_change change;
    uint64_t log_index;
};

static void on_result(struct proposal *proposal, const struct ledger_result *result)
{
    ((struct confirm_call *)proposal)->log_index = result->log_index;
}

static void on_applied(struct proposal *proposal)
{
    struct confirm_call *confirm = (struct confirm_call *)proposal;
    Holdfast__V1__ConfirmTimeResponse response = HOLDFAST__V1__CONFIRM_TIME_RESPONSE__INIT;
    Google__Protobuf__Timestamp previous;
    Google__Protobuf__Timestamp now;
    response.previous_time = proto_time_to(&previous, confirm->change.from_ms);
    response.ledger_time = proto_time_to(&now, core_facts(confirm->requests->core)->time_ms);
    response.unchanged = confirm->change.to_ms == confirm->change.from_ms;
    response.log_index = confirm->log_index;
    requests_reply(confirm->call, &response.base);
    free(confirm);
}

static void on_failed(struct proposal *proposal, enum proposal_failure)
{
    struct confirm_call *confirm = (struct confirm_call *)proposal;
    /* The outcome is unknown after any failure. Even if this proposal was never submitted, another
     * entry may have carried the new time. */
    rpc_call_fail(confirm->call, RPC_UNKNOWN, "leadership was lost after the confirmation");
    free(confirm);
}

/* Confirms the time and proposes the no-op command. If that is refused, fails the call and returns
 * false. */
static bool propose(struct confirm_call *confirm, int64_t expected_ms)
{
    struct core *core = confirm->requests->core;
    struct error why;
    /* Refuse the call if the command cannot be queued. The argument 0 is the fair-queuing key of
     * the cluster's own commands. The argument `false` (may_revoke) keeps the disk space check
     * enabled, so the call is also refused if space is low. */
    if (pending_call_shed_command(confirm->requests, confirm->call, confirm->proposal.data.len, 0,
                                  false)) {
        return false;
    }
    if (!core_confirm_time(core, expected_ms, &confirm->change, &why)) {
        rpc_call_fail(confirm->call, RPC_FAILED_PRECONDITION, "%s", why.text);
        return false;
    }
    bool accepted = core_propose(core, &confirm->proposal);
    assert(accepted); /* pending_call_shed_command has checked every reason for a refusal */
    (void)accepted;
    return true;
}

void time_service_confirm(void *context, struct rpc_call *call, struct bytes message)
{
    static const struct proposal_ops ops = {
        .result = on_result, .applied = on_applied, .failed = on_failed};
    struct requests *requests = context;
    const Holdfast__V1__ConfirmTimeRequest *request =
        requests_decode(requests, call, &holdfast__v1__confirm_time_request__descriptor, message);
    if (request == NULL) {
        return;
    }
    const Google__Protobuf__Timestamp *expected = request->expected_time;
    int64_t expected_ms = 0;
    struct error error;
    if (expected != NULL && !proto_time_from(expected->seconds, expected->nanos, "expected_time",
                                             &expected_ms, &error)) {
        rpc_call_fail(call, RPC_INVALID_ARGUMENT, "%s", error.text);
        return;
    }
    if (!core_leads(requests->core) || !core_can_serve(requests->core)) {
        forwarder_add_hint(requests->peers->forwarder, call);
        peers_refuse_call(requests->peers, call, "");
        return;
    }
    struct confirm_call *confirm = memory_alloc(sizeof *confirm);
    *confirm = (struct confirm_call){.proposal = {.ops = &ops}, .requests = requests, .call = call};
    core_fill_raise_version(&confirm->proposal, core_ledger_version(requests->core));
    if (!propose(confirm, expected_ms)) {
        buffer_free(&confirm->proposal.data);
        free(confirm);
    }
}
