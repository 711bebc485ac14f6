/*
 * membership.c - membership changes (rule 11, chapter 4). Rule numbers refer to
 * docs/internals/replication.md. Chapters and sections refer to the Raft dissertation.
 *
 * Each change affects one server. The other servers keep their order, because libraft looks up a
 * server's replication progress by its position in the list.
 *
 * Only a leader that has applied its barrier accepts a change, and only if all earlier changes are
 * committed. The barrier is the entry that a leader submits first in its term. The barrier is
 * required because a leader must commit an entry of its own term before it changes the membership
 * (rule 10; section 4.1, as corrected in 2015). The new configuration is derived from the latest
 * one and is submitted like any other entry. It takes effect as soon as it is in the log.
 *
 * A refused change has no effect, and returns a message that is meant for the operator.
 */
#include <assert.h>
#include <inttypes.h>
#include <string.h>

#include "base/planted.h"
#include "configuration.h"
#include "replica_internal.h"

/* Returns the position of the member with this id, or `count` if there is none. */
static size_t find_id(const struct replica_member *members, size_t count, uint64_t id)
{
    size_t i = 0;
    while (i < count && members[i].id != id) {
        i++;
    }
    return i;
}

static bool add_standby(struct replica_member *members, size_t *count,
                        const struct replica_change *change, struct error *why)
{
    if (change->id == 0 || change->address == NULL) {
        return error_set(why, "a new member needs an id above 0 and an address");
    }
    if (find_id(members, *count, change->id) < *count) {
        return error_set(why, "node %" PRIu64 " is already a member", change->id);
    }
    for (size_t i = 0; i < *count; i++) {
        if (strcmp(members[i].address, change->address) == 0) {
            return error_set(why, "%s is already the address of node %" PRIu64, change->address,
                             members[i].id);
        }
    }
    if (*count == LIMIT_NODES) {
        return error_set(why, "the cluster already has the maximum of %d members", LIMIT_NODES);
    }
    members[(*count)++] = (struct replica_member){change->id, REPLICA_STANDBY, change->address};
    return true;
}

static bool promote(const struct replica *replica, struct replica_member *members, size_t count,
                    const struct replica_change *change, struct error *why)
{
    size_t i = find_id(members, count, change->id);
    if (i == count) {
        return error_set(why, "node %" PRIu64 " is not a member; add it first", change->id);
    }
    if (members[i].role == REPLICA_VOTER) {
        return error_set(why, "node %" PRIu64 " is already a voter", change->id);
    }
    /* A voter that is far behind could stall commits until it catches up (section 4.2.1). */
    uint64_t match = replica_match_index(replica, change->id);
    if (replica->last_index - match > LIMIT_PROMOTION_LAG) {
        return error_set(why,
                         "node %" PRIu64 " is %" PRIu64
                         " entries behind (maximum: %d); try again when it has caught up",
                         change->id, replica->last_index - match, LIMIT_PROMOTION_LAG);
    }
    /* Even a small lag requires a full snapshot if the missing entries have been trimmed. */
    if (match + 1 < replica->first_index) {
        return error_set(why,
                         "node %" PRIu64 " needs a snapshot for the entries up to %" PRIu64
                         "; try again when it has received one",
                         change->id, replica->first_index - 1);
    }
    members[i].role = REPLICA_VOTER;
    return true;
}

static bool remove_member(const struct replica *replica, struct replica_member *members,
                          size_t *count, const struct replica_change *change, struct error *why)
{
    size_t i = find_id(members, *count, change->id);
    if (i == *count) {
        return error_set(why, "node %" PRIu64 " is not a member", change->id);
    }
    if (change->id == replica->id) {
        return error_set(why, "node %" PRIu64 " is the leader; transfer leadership first",
                         change->id);
    }
    memmove(&members[i], &members[i + 1], (*count - i - 1) * sizeof members[0]);
    (*count)--;
    return true;
}

static bool may_change(const struct replica *replica, struct error *why)
{
    if (!replica_can_submit(replica) ||
        (!replica_barrier_is_applied(replica) && !PLANTED(CHANGE_BEFORE_BARRIER))) {
        return error_set(why, "this node is not the leader, or was only just elected");
    }
    /* A change is in progress if libraft has an uncommitted configuration, or if one has not been
     * reported to libraft as committed yet (change_count). */
    if ((replica->raft.configuration_uncommitted_index != 0 || replica->change_count > 0) &&
        !PLANTED(CHANGE_BEFORE_CHANGE)) {
        return error_set(why, "another membership change is in progress; wait for it to finish");
    }
    return true;
}

/* Encodes the configuration that results from the change. Returns false if the change is
 * refused. */
static bool make_configuration(const struct replica *replica, const struct replica_change *change,
                               struct buffer *out, struct error *why)
{
    struct replica_member members[LIMIT_NODES];
    size_t count = replica_members(replica, members, LIMIT_NODES);
    switch (change->kind) {
    case REPLICA_ADD_STANDBY:
        if (!add_standby(members, &count, change, why)) {
            return false;
        }
        break;
    case REPLICA_PROMOTE:
        if (!promote(replica, members, count, change, why)) {
            return false;
        }
        break;
    case REPLICA_REMOVE:
        if (!remove_member(replica, members, &count, change, why)) {
            return false;
        }
        break;
    }
    return configuration_encode(members, count, out, why);
}

bool replica_change_members(struct replica *replica, const struct replica_change *change,
                            uint64_t now_ms, bool *accepted, struct error *why, struct error *error)
{
    struct buffer encoded = {0};
    *accepted = may_change(replica, why) && make_configuration(replica, change, &encoded, why);
    if (!*accepted) {
        buffer_free(&encoded);
        return true;
    }
    uint64_t index;
    return replica_submit_call(replica, entry_new_take(ENTRY_CHANGE, &encoded), now_ms, &index,
                               error);
}
