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
#include "raft/member_list.h"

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

void member_list_decode(struct bytes configuration, struct member_list *list)
{
    struct raft_configuration decoded;
    struct error ignored;
    list->count = 0;
    if (!configuration_is_valid(configuration, &ignored) ||
        !configuration_decode(configuration, &decoded, &ignored)) {
        return;
    }
    for (unsigned i = 0; i < decoded.n; i++) {
        struct listed_member *member = &list->items[list->count++];
        member->id = decoded.servers[i].id;
        member->is_voter = decoded.servers[i].role == RAFT_VOTER;
        snprintf(member->address, sizeof member->address, "%s", decoded.servers[i].address);
    }
    raft_configuration_close(&decoded);
}

const struct listed_member *member_list_find(const struct member_list *list, uint64_t id)
{
    for (size_t i = 0; i < list->count; i++) {
        if (list->items[i].id == id) {
            return &list->items[i];
        }
    }
    return NULL;
}

bool replica_address_in(struct bytes configuration, uint64_t id,
                        char address[LIMIT_ADDRESS_BYTES + 1])
{
    struct member_list list;
    member_list_decode(configuration, &list);
    const struct listed_member *member = member_list_find(&list, id);
    if (member != NULL) {
        snprintf(address, LIMIT_ADDRESS_BYTES + 1, "%s", member->address);
    }
    return member != NULL;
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
    struct member_list list;
    member_list_decode(configuration, &list);
    return list.count;
}
