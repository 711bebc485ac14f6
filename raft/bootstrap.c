/*
 * bootstrap.c - entry 1 of the log, which lists the cluster's initial members.
 *
 * Raft assumes that entries with the same index and term are identical, and entry 1 always has term
 * 1. Nodes that were configured with different initial members must therefore never form a cluster.
 * To ensure this, the cluster id is a hash of entry 1 ("rule 0" in other files), and nodes with
 * different cluster ids refuse each other's connections.
 *
 * The members are sorted by id, so every node encodes the same list to the same bytes.
 */
#include <stdio.h>
#include <stdlib.h>

#include "base/hash.h"
#include "configuration.h"

static int compare_ids(const void *left, const void *right)
{
    uint64_t a = ((const struct replica_member *)left)->id;
    uint64_t b = ((const struct replica_member *)right)->id;
    return (a > b) - (a < b);
}

uint64_t replica_cluster_id(struct bytes bootstrap)
{
    return hash128_of(bootstrap).low;
}

bool replica_address_in(struct bytes configuration, uint64_t id,
                        char address[LIMIT_ADDRESS_BYTES + 1])
{
    struct raft_configuration decoded;
    struct error error;
    bool found = false;
    if (!configuration_is_valid(configuration, &error) ||
        !configuration_decode(configuration, &decoded, &error)) {
        return false;
    }
    for (unsigned i = 0; i < decoded.n; i++) {
        if (decoded.servers[i].id == id) {
            snprintf(address, LIMIT_ADDRESS_BYTES + 1, "%s", decoded.servers[i].address);
            found = true;
        }
    }
    raft_configuration_close(&decoded);
    return found;
}

bool replica_bootstrap_entry(const struct replica_member *members, size_t count, struct buffer *out,
                             uint64_t *cluster_id, struct error *error)
{
    size_t begin = out->len;
    struct replica_member *sorted = memory_copy(members, count * sizeof *members);
    qsort(sorted, count, sizeof *sorted, compare_ids);
    bool encoded = configuration_encode(sorted, count, out, error);
    free(sorted);
    if (encoded) {
        *cluster_id = replica_cluster_id(bytes_of(out->data + begin, out->len - begin));
    }
    return encoded;
}

size_t replica_count_members(struct bytes configuration)
{
    struct raft_configuration decoded;
    struct error ignored;
    if (!configuration_is_valid(configuration, &ignored) ||
        !configuration_decode(configuration, &decoded, &ignored)) {
        return 0;
    }
    size_t count = decoded.n;
    raft_configuration_close(&decoded);
    return count;
}
