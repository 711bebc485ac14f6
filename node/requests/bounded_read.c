/* bounded_read.c - see bounded_read.h. */
#include "bounded_read.h"

#include <assert.h>
#include <inttypes.h>

#include "access/credentials.h"
#include "core/core.h"

/* Half of the clients' shortest attempt, so that they receive the reason for a failure. */
#define CATCH_UP_MS 250

struct bounded_read bounded_read_begin(const struct core *core, uint64_t max_age_ms,
                                       struct state_read *read)
{
    assert(max_age_ms > 0 && !core_is_fenced(core));
    uint64_t now_ms = core_now_ms(core);
    uint64_t age_ms;
    /* The comparison is strict, because the clock is rounded down to milliseconds. */
    if (replica_state_age(core_replica(core), now_ms, &age_ms) && age_ms < max_age_ms) {
        read->consistency = READ_STALE;
        return (struct bounded_read){.max_age_ms = max_age_ms, .as_of_ms = now_ms - age_ms};
    }
    read->consistency = READ_LINEARIZABLE;
    read->until_ms = now_ms + CATCH_UP_MS;
    read->round_times_out = true;
    return (struct bounded_read){.max_age_ms = max_age_ms, .as_of_ms = now_ms};
}

uint64_t bounded_read_age_ms(const struct bounded_read *bounded, uint64_t now_ms)
{
    /* Both numbers are upper bounds on the age at the read's arrival. */
    uint64_t age_ms = now_ms - bounded->as_of_ms;
    return age_ms < bounded->max_age_ms ? age_ms : bounded->max_age_ms;
}

void bounded_read_allow_caching(const struct bounded_read *bounded, const struct requests *requests,
                                struct rpc_call *call, uint64_t age_ms)
{
    if (age_ms >= bounded->max_age_ms) {
        return;
    }
    struct credential credential;
    credential_read(call, &credential);
    /* A client certificate may have been needed to connect, even if it names no user. */
    bool is_public = credential.kind == CREDENTIAL_NONE && rpc_call_subject(call) == NULL;
    rpc_call_allow_caching(call, core_now_ms(requests->core) + bounded->max_age_ms - age_ms,
                           is_public);
}

void bounded_read_refuse(const struct bounded_read *bounded, struct rpc_call *call)
{
    rpc_call_fail(call, RPC_UNAVAILABLE,
                  "this node's state may be older than max_age (%" PRIu64 " ms), and it cannot "
                  "catch up with a leader; try another node, or a larger max_age",
                  bounded->max_age_ms);
}
