/* refusals.c - the set of peers that have refused this node's connection (see refusals.h). The set
 * is an unsorted array. */
#include "refusals.h"

#include <assert.h>

static_assert(LIMIT_PEERS_KNOWN > LIMIT_NODES, "a full table must contain a non-member");

static bool contains(const struct refusals *refusals, uint64_t id)
{
    for (size_t i = 0; i < refusals->count; i++) {
        if (refusals->ids[i] == id) {
            return true;
        }
    }
    return false;
}

static bool is_member(uint64_t id, const struct replica_member *members, size_t member_count)
{
    for (size_t i = 0; i < member_count; i++) {
        if (members[i].id == id) {
            return true;
        }
    }
    return false;
}

void refusals_remove(struct refusals *refusals, uint64_t id)
{
    size_t kept = 0;
    for (size_t i = 0; i < refusals->count; i++) {
        if (refusals->ids[i] != id) {
            refusals->ids[kept++] = refusals->ids[i];
        }
    }
    refusals->count = kept;
}

void refusals_add(struct refusals *refusals, uint64_t id, const struct replica_member *members,
                  size_t member_count)
{
    assert(member_count <= LIMIT_NODES);
    if (contains(refusals, id)) {
        return;
    }
    if (refusals->count < LIMIT_PEERS_KNOWN) {
        refusals->ids[refusals->count++] = id;
        return;
    }
    /* The set is full, so replace the first id that is not a member. */
    size_t slot = 0;
    while (is_member(refusals->ids[slot], members, member_count)) {
        slot++;
        assert(slot < refusals->count); /* the table has more slots than there are members */
    }
    refusals->ids[slot] = id;
}

bool refusals_majority_remains(const struct refusals *refusals,
                               const struct replica_member *members, size_t member_count)
{
    size_t voters = 0;
    size_t refusing = 0;
    for (size_t i = 0; i < member_count; i++) {
        if (members[i].role == REPLICA_VOTER) {
            voters++;
            if (contains(refusals, members[i].id)) {
                refusing++;
            }
        }
    }
    return voters == 0 || voters - refusing >= voters / 2 + 1;
}
