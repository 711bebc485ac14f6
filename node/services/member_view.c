/*
 * member_view.c - describes the cluster's members as this node sees them. A member's `connected`
 * field says whether this node has a connection to that member. Only the leader knows each member's
 * match index and time of last contact.
 */
#include "member_view.h"

#include <inttypes.h>
#include <stdio.h>

#include "core/membership/contacts.h"
#include "core/time/timekeeping.h"

const char *cluster_client_address(const struct peers *peers, uint64_t id)
{
    if (id == core_node_id(peers->core)) {
        return peers->options->advertise_client;
    }
    const char *address = id != 0 ? transport_client_address(peers->transport, id) : NULL;
    return address != NULL ? address : "";
}

bool cluster_is_remote(const struct peers *peers)
{
    if (!peers->options->remote) {
        return false;
    }
    struct replica_member members[LIMIT_NODES];
    size_t count = replica_members(core_replica(peers->core), members, LIMIT_NODES);
    for (size_t i = 0; i < count; i++) {
        if (members[i].id == core_node_id(peers->core) && members[i].role == REPLICA_VOTER) {
            return false;
        }
    }
    return true;
}

char *cluster_id_text(char text[CLUSTER_ID_TEXT_BYTES], uint64_t id)
{
    snprintf(text, CLUSTER_ID_TEXT_BYTES, "%016" PRIx64, id);
    return text;
}

char *digest_text(char text[DIGEST_TEXT_BYTES], struct hash128 digest)
{
    snprintf(text, DIGEST_TEXT_BYTES, "%016" PRIx64 "%016" PRIx64, digest.high, digest.low);
    return text;
}

static void fill_as_leader(const struct peers *peers, Holdfast__V1__Member *member)
{
    const struct core *core = peers->core;
    if (member->node_id == core_node_id(core)) {
        struct replica_status status;
        replica_status_get(core_replica(core), &status);
        member->match_index = status.durable_index;
        member->heard = true;
        return;
    }
    member->match_index = replica_match_index(core_replica(core), member->node_id);
    member->heard = contacts_age_ms(core_contacts(core), member->node_id, core_now_ms(core),
                                    &member->last_contact_ms);
}

void cluster_members_fill(const struct peers *peers, struct cluster_members *out)
{
    out->count = replica_members(core_replica(peers->core), out->members, LIMIT_NODES);
    for (size_t i = 0; i < out->count; i++) {
        const struct replica_member *from = &out->members[i];
        Holdfast__V1__Member *member = &out->messages[i];
        holdfast__v1__member__init(member);
        member->node_id = from->id;
        member->role = from->role == REPLICA_VOTER ? HOLDFAST__V1__MEMBER__ROLE__VOTER
                                                   : HOLDFAST__V1__MEMBER__ROLE__STANDBY;
        /* protobuf-c's strings are not const, but serializing does not modify them. */
        member->peer_address = (char *)(uintptr_t)from->address;
        member->client_address = (char *)(uintptr_t)cluster_client_address(peers, from->id);
        member->connected = from->id == core_node_id(peers->core) ||
                            transport_is_connected(peers->transport, from->id);
        if (core_leads(peers->core)) {
            fill_as_leader(peers, member);
        }
        if (core_clock_offset(peers->core, from->id, &member->clock_offset_ms)) {
            /* This protobuf oneof selector marks clock_offset_ms as present. */
            member->clock_case = HOLDFAST__V1__MEMBER__CLOCK_CLOCK_OFFSET_MS;
        }
        out->pointers[i] = member;
    }
}

bool cluster_allows_change(const struct peers *peers, const struct replica_change *change,
                           struct error *why)
{
    struct replica_member members[LIMIT_NODES];
    const struct contacts_view view = core_contacts_view(peers->core, members);
    return contacts_allow_change(core_contacts(peers->core), &view, change,
                                 replica_match_index(core_replica(peers->core), change->id), why);
}
