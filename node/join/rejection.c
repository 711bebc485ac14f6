/*
 * rejection.c - remembers that another member has rejected this node for having lost its data. The
 * member's message is stored in the data directory, as a note (a small file) named "rejected".
 */
#include "rejection.h"

#include <inttypes.h>

#include "fatal.h"

#define NOTE "rejected"

/* Returns true if a rejection from this peer is trusted. Once this node knows the cluster's
 * members, it trusts only them. Any other peer may belong to a second cluster with the same id,
 * created by nodes that lost their data. While this node knows no members, it has no data to lose,
 * so it trusts any peer. */
static bool is_trusted(const struct core *core, uint64_t peer_id)
{
    struct replica_member members[LIMIT_NODES];
    size_t count = replica_members(core_replica(core), members, LIMIT_NODES);
    bool is_member = false;
    for (size_t i = 0; i < count; i++) {
        is_member |= members[i].id == peer_id;
    }
    return is_member || count == 0;
}

void rejection_received(struct core *core, uint64_t peer_id, const char *reason)
{
    struct error error;
    if (core_is_abandoned(core) || !is_trusted(core, peer_id)) {
        return;
    }
    log_error("refused-by-peer", LOG_NUMBER("peer", peer_id), LOG_TEXT("reason", reason));
    node_must(
        "refused",
        data_directory_store_note(core_directory(core), NOTE, bytes_of_string(reason), &error),
        &error);
    log_fatal("refused", reason);
}

bool rejection_check(const struct core *core, struct error *error)
{
    struct buffer reason = {0};
    bool found;
    bool read = data_directory_load_note(core_directory(core), NOTE, &reason, &found, error);
    if (read && found) {
        error_set(error,
                  "a member has rejected node %" PRIu64 " as wiped (see %s/" NOTE
                  "), so it must not vote. Start it with its original data directory, or empty "
                  "this one, start it with --join, and run: holdfast cluster replace %" PRIu64,
                  core_node_id(core), core_config(core)->data, core_node_id(core));
    }
    buffer_free(&reason);
    return read && !found;
}
