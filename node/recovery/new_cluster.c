/*
 * new_cluster.c - see new_cluster.h. What can fail: a system without random bytes, an address that
 * no list of members can hold.
 */
#include "new_cluster.h"

#include <string.h>
#include <sys/random.h>

#include "raft/replica.h"

bool new_cluster_random(uint64_t *number, struct error *error)
{
    *number = 0;
    while (*number == 0) {
        if (getrandom(number, sizeof *number, 0) != sizeof *number) {
            return error_set(error, "cannot get random bytes from the system");
        }
    }
    return true;
}

bool new_cluster_snapshot(uint64_t node_id, const char *address, struct snapshot *snapshot,
                          struct error *error)
{
    const struct replica_member self = {node_id, REPLICA_VOTER, address};
    struct buffer configuration = {0};
    uint64_t unused;
    if (!replica_bootstrap_entry(&self, 1, &configuration, &unused, error)) {
        return false;
    }
    snapshot->configuration_index = snapshot->index;
    snapshot->configuration_len = (uint32_t)configuration.len;
    memcpy(snapshot->configuration, configuration.data, configuration.len);
    buffer_free(&configuration);
    return true;
}
