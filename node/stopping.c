/*
 * stopping.c - the hand-over before the end.
 *
 * The happy path: the core takes the request, commands wait, the other node has everything and is
 * elected; this one follows it and knows where its clients connect, so that it can forward what
 * still comes while it drains. The others don't know that it drains, and may elect it all the same:
 * then it hands over again.
 *
 * What can fail: the core refuses (this node was elected a moment ago, or the best voter lacks too
 * much: it is asked again at the next turn), or the other one does not take over in time. Then the
 * others elect as they would without us.
 */
#include "stopping.h"

#include "fatal.h"

static void hand_over(struct stopping *stopping, struct core *core)
{
    struct replica_status status;
    struct error why;
    struct error error;
    bool accepted;
    replica_status_get(core->replica, &status);
    if (status.transferring_to == 0) {
        node_must("replication", core_transfer_leadership(core, 0, &accepted, &why, &error),
                  &error);
        replica_status_get(core->replica, &status);
    }
    if (status.transferring_to != 0 && status.transferring_to != stopping->to) {
        log_info("handing-over", LOG_NUMBER("to", status.transferring_to),
                 LOG_NUMBER("term", status.term));
    }
    stopping->to = status.transferring_to;
}

static size_t other_voters(const struct core *core)
{
    struct replica_member members[LIMIT_NODES];
    size_t count = replica_members(core->replica, members, LIMIT_NODES);
    size_t voters = 0;
    for (size_t i = 0; i < count; i++) {
        voters += members[i].role == REPLICA_VOTER && members[i].id != core->config.id;
    }
    return voters;
}

bool stopping_begin(struct stopping *stopping, struct core *core)
{
    if (!core_leads(core) || other_voters(core) == 0) {
        return false;
    }
    stopping->state = STOPPING_HANDING_OVER;
    stopping->until_ms = core_now_ms(core) +
                         (uint64_t)STOPPING_HAND_OVER_TIMEOUTS * core->config.election_timeout_ms;
    hand_over(stopping, core);
    return true;
}

bool stopping_look(struct stopping *stopping, struct core *core)
{
    if (core_now_ms(core) >= stopping->until_ms) {
        log_warning("handing-over",
                    LOG_TEXT("message", "the leadership transfer timed out; the other nodes will "
                                        "elect a leader after this node stops"));
        return true;
    }
    if (core_leads(core)) {
        hand_over(stopping, core);
        return false;
    }
    return core->leader_id != 0;
}

void stopping_pass_on(struct stopping *stopping, struct core *core)
{
    if (core_leads(core) && stopping->to == 0) {
        hand_over(stopping, core);
    }
}
