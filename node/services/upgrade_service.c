/*
 * upgrade_service.c - the RaiseLedgerVersion handler.
 *
 * The leader checks the request against the versions that the members have reported
 * (core/membership/upgrade.h). It proposes the raise as an ordinary command, and answers once it
 * has applied that command.
 *
 * A call can fail with:
 * - UNAVAILABLE, with the leader's address, if this node is not the leader
 * - FAILED_PRECONDITION if the version is lower than the current one, or if some members do not
 *   support it, in which case the error lists them
 * - RESOURCE_EXHAUSTED if the queue is full or disk space is low
 * - UNAVAILABLE or UNKNOWN if leadership is lost, after which a retry is safe
 */
#include <assert.h>
#include <stdlib.h>

#include "core/membership/upgrade.h"
#include "handlers.h"
#include "holdfast/v1/cluster.pb-c.h"
#include "requests/pending_call.h"

struct raise_call {
    struct proposal proposal; /* must be first: the callbacks cast it to this struct */
    struct requests *requests;
    struct rpc_call *call;
    enum ledger_verdict verdict;
    bool unchanged;
    uint64_t log_index;
};

static void on_result(struct proposal *proposal, const struct ledger_result *result)
{
    struct raise_call *raise = (struct raise_call *)proposal;
    raise->verdict = result->verdict;
    raise->unchanged = result->replayed;
    raise->log_index = result->log_index;
}

static void on_applied(struct proposal *proposal)
{
    struct raise_call *raise = (struct raise_call *)proposal;
    unsigned version = core_ledger_version(raise->requests->core);
    if (raise->verdict == LEDGER_OK) {
        Holdfast__V1__RaiseLedgerVersionResponse response =
            HOLDFAST__V1__RAISE_LEDGER_VERSION_RESPONSE__INIT;
        response.ledger_version = version;
        response.unchanged = raise->unchanged;
        response.log_index = raise->log_index;
        requests_reply(raise->call, &response.base);
    } else { /* a concurrent call has already raised the version higher */
        rpc_call_fail(raise->call, RPC_FAILED_PRECONDITION,
                      "the ledger version is %u and cannot be lowered", version);
    }
    free(raise);
}

static void on_failed(struct proposal *proposal, enum proposal_failure failure)
{
    struct raise_call *raise = (struct raise_call *)proposal;
    switch (failure) {
    case PROPOSAL_VERSION_RAISED: /* a raise has no last_version */
    case PROPOSAL_NOT_EXECUTED:
        peers_refuse_call(raise->requests->peers, raise->call, "");
        break;
    case PROPOSAL_OUTCOME_UNKNOWN:
        rpc_call_fail(raise->call, RPC_UNKNOWN,
                      "leadership was lost after the proposal: try again");
        break;
    case PROPOSAL_CANCELLED:
        rpc_call_fail(raise->call, RPC_CANCELLED, "cancelled before it was executed");
        break;
    }
    free(raise);
}

static void propose(struct requests *requests, struct rpc_call *call, unsigned version)
{
    static const struct proposal_ops ops = {
        .result = on_result, .applied = on_applied, .failed = on_failed};
    struct raise_call *raise = memory_zalloc(sizeof *raise);
    raise->proposal.ops = &ops;
    raise->requests = requests;
    raise->call = call;
    core_fill_raise_version(&raise->proposal, version);
    /* Refuse the call if the queue is full or disk space is low. The argument 0 is the fair-queuing
     * key of the cluster's own commands. The argument `false` says that this command does not
     * revoke access, which would exempt it from the disk space check. */
    if (pending_call_shed_command(requests, call, raise->proposal.data.len, 0, false)) {
        buffer_free(&raise->proposal.data);
        free(raise);
        return;
    }
    bool accepted = core_propose(requests->core, &raise->proposal);
    assert(accepted); /* this node leads, and the other reasons for a refusal were just checked */
    requests_flag_on_cancel(call, &raise->proposal.cancelled);
}

/* Returns the default target version, which is the highest that all members support. If some
 * member's support is unknown, returns the highest version that this node supports.
 * core_may_raise_version then refuses that version, with an error that lists the members that are
 * not ready. */
static unsigned default_target_version(const struct core *core)
{
    unsigned known = core_version_supported_by_all(core);
    /* Every member supports the cluster's current version, so a lower result can only mean
     * "unknown". */
    return known >= core_ledger_version(core) ? known : core_config(core)->ledger_version_known;
}

void upgrade_service_raise(void *context, struct rpc_call *call, struct bytes message)
{
    struct requests *requests = context;
    struct error error;
    const Holdfast__V1__RaiseLedgerVersionRequest *request = requests_decode(
        requests, call, &holdfast__v1__raise_ledger_version_request__descriptor, message);
    if (request == NULL) {
        return;
    }
    unsigned version = request->to;
    if (version > UINT16_MAX) {
        rpc_call_fail(call, RPC_INVALID_ARGUMENT,
                      "the target version (`to`) is %u; the maximum is %u", version, UINT16_MAX);
    } else if (!core_leads(requests->core)) {
        forwarder_add_hint(requests->peers->forwarder, call);
        peers_refuse_call(requests->peers, call, "");
    } else {
        if (version == 0) {
            version = default_target_version(requests->core);
        }
        if (core_may_raise_version(requests->core, version, &error)) {
            propose(requests, call, version);
        } else {
            rpc_call_fail(call, RPC_FAILED_PRECONDITION, "%s", error.text);
        }
    }
}
