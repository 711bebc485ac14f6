/*
 * enrollment.c - stores the enrollment plan, and creates the data directory from it.
 *
 * The plan gives an empty node its node id and cluster id. A founder is one of the initial members
 * of a new cluster. It begins with a snapshot that lists the members and contains an empty state.
 * The cluster id is random, as after a restore.
 *
 * A cluster created with --initial-cluster does not enroll its initial members. It lists them in
 * log entry 1, and uses the hash of that entry as its id.
 */
#include "enrollment.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/address.h"
#include "build.h"
#include "config/identity.h"
#include "core/membership/upgrade.h"
#include "recovery/new_cluster.h"
#include "requests/reply.h"
#include "storage/data_directory.h"
#include "storage/empty_directory.h"
#include "storage/state_db.h"

/* Index of a founder's snapshot. Members that join later must receive this snapshot. libraft sends
 * a snapshot only if the leader does not know the term of the entry before those that it must send.
 * With a snapshot at index 1, the leader would know the term of entry 1, and would send only log
 * entries. */
#define FIRST_INDEX 2
#define FIRST_TERM  1

uint64_t enrollment_cluster_id(const char *text)
{
    const size_t digits = 16;
    bool is_valid = strlen(text) == digits && strspn(text, "0123456789abcdef") == digits;
    return is_valid ? strtoull(text, NULL, 16) : 0;
}

/* Encodes the founders as a Raft configuration. Their ids are 1, 2, ... in the order of the
 * list. */
static bool encode_founders(const enrollment_plan *plan, struct buffer *out, struct error *error)
{
    struct replica_member members[LIMIT_NODES];
    struct address address;
    uint64_t unused;
    if (plan->n_founders > LIMIT_NODES) {
        return error_set(error, "founders lists %zu nodes; the limit is %d", plan->n_founders,
                         LIMIT_NODES);
    }
    for (size_t i = 0; i < plan->n_founders; i++) {
        if (!address_parse(plan->founders[i], ADDRESS_TO_ADVERTISE, &address, error)) {
            return error_wrap(error, "founders");
        }
        members[i] = (struct replica_member){i + 1, REPLICA_VOTER, plan->founders[i]};
    }
    return replica_bootstrap_entry(members, plan->n_founders, out, &unused, error);
}

bool enrollment_check(const enrollment_plan *plan, const char *peer_address, struct error *error)
{
    bool may_choose_id = plan->n_founders > 0 && plan->node_id == 1;
    if (plan->node_id == 0 || plan->node_id > UINT32_MAX) {
        return error_set(error, "node_id is %" PRIu64 "; it must be from 1 to %u", plan->node_id,
                         UINT32_MAX);
    }
    if (enrollment_cluster_id(plan->cluster_id) == 0 &&
        !(may_choose_id && plan->cluster_id[0] == '\0')) {
        return error_set(error, "cluster_id must be 16 lower-case hexadecimal digits; only the "
                                "first founder may omit it");
    }
    if (plan->n_founders == 0) {
        return true;
    }
    struct buffer configuration = {0};
    bool is_valid = encode_founders(plan, &configuration, error);
    buffer_free(&configuration);
    if (!is_valid) {
        return false;
    }
    bool is_listed = plan->node_id <= plan->n_founders &&
                     strcmp(plan->founders[plan->node_id - 1], peer_address) == 0;
    return is_listed ||
           error_set(error,
                     "entry %" PRIu64
                     " of founders (counting from 1) must be this node's peer address, %s",
                     plan->node_id, peer_address);
}

/* ---- the stored plan ---- */

bool enrollment_load(const char *data, enrollment_plan **plan, struct error *error)
{
    struct buffer encoded_plan = {0};
    bool found;
    bool loaded = empty_directory_load_plan(data, &encoded_plan, &found, error);
    *plan = found ? holdfast__v1__prepare_enrollment_request__unpack(NULL, encoded_plan.len,
                                                                     encoded_plan.data)
                  : NULL;
    buffer_free(&encoded_plan);
    return loaded;
}

bool enrollment_store(const char *data, const enrollment_plan *plan, struct error *error)
{
    struct buffer encoded_plan = {0};
    reply_pack(&encoded_plan, &plan->base);
    bool stored = empty_directory_store_plan(data, buffer_bytes(&encoded_plan), error);
    buffer_free(&encoded_plan);
    return stored;
}

void enrollment_free(enrollment_plan *plan)
{
    if (plan != NULL) {
        holdfast__v1__prepare_enrollment_request__free_unpacked(plan, NULL);
    }
}

/* ---- commit: each step may be repeated after a crash ---- */

static bool create_state(const char *path, struct error *error)
{
    struct state_db *db = state_db_open(&(struct state_db_options){.path = path}, error);
    if (db == NULL) {
        return false;
    }
    struct error ignored; /* the first failure is the one to report */
    const struct state_store state = state_db_interface(db);
    bool created = state.ops->applied_index(state.state) >= FIRST_INDEX ||
                   state.ops->commit(state.state, FIRST_INDEX, error);
    return state.ops->close(state.state, created ? error : &ignored) && created;
}

static bool store_first_snapshot(struct data_directory *directory, const char *data,
                                 const enrollment_plan *plan, struct error *error)
{
    struct snapshot snapshot;
    struct buffer configuration = {0};
    data_directory_snapshot(directory, &snapshot);
    if (snapshot.index != 0) {
        return true;
    }
    if (!encode_founders(plan, &configuration, error)) {
        return false;
    }
    snapshot = (struct snapshot){.index = FIRST_INDEX,
                                 .term = FIRST_TERM,
                                 .configuration_index = FIRST_INDEX,
                                 .configuration_len = (uint32_t)configuration.len};
    assert(configuration.data != NULL && configuration.len <= sizeof snapshot.configuration);
    memcpy(snapshot.configuration, configuration.data, configuration.len);
    buffer_free(&configuration);
    return create_state(data_directory_state_path(directory), error) &&
           file_system_posix.sync_directory(file_system_posix.context, data, error) &&
           (data_directory_term(directory) >= FIRST_TERM ||
            data_directory_store_hard_state(directory, FIRST_TERM, 0, error)) &&
           data_directory_store_snapshot(directory, &snapshot, error);
}

bool enrollment_commit(const char *data, const enrollment_plan *plan, struct error *error)
{
    uint64_t random;
    if (!new_cluster_random(&random, error)) {
        return false;
    }
    const struct data_directory_options options = {
        .files = &file_system_posix,
        .path = data,
        .cluster_id = enrollment_cluster_id(plan->cluster_id),
        .node_id = plan->node_id,
        .new_incarnation = core_new_incarnation(random, build_ledger_version_known()),
    };
    struct data_directory *directory = data_directory_open(&options, error);
    if (directory == NULL) {
        return false;
    }
    /* The plan is removed before the node first votes, so that the plan can never be used to create
     * the same node a second time. */
    bool committed =
        (plan->n_founders == 0 || store_first_snapshot(directory, data, plan, error)) &&
        empty_directory_remove_plan(data, error);
    data_directory_close(directory);
    return committed;
}

bool enrollment_recover(const char *data, struct error *error)
{
    enrollment_plan *plan;
    bool recovered = enrollment_load(data, &plan, error);
    if (plan != NULL && !identity_has_manifest(data)) {
        /* The commit never began. Drop the plan, because the options define the node's identity. */
        recovered = empty_directory_remove_plan(data, error);
    } else if (plan != NULL) {
        recovered = enrollment_commit(data, plan, error);
    }
    enrollment_free(plan);
    return recovered;
}

Holdfast__V1__EnrollmentResponse enrollment_response(const struct node_options *options)
{
    Holdfast__V1__EnrollmentResponse response = HOLDFAST__V1__ENROLLMENT_RESPONSE__INIT;
    response.n_join = options->join_count;
    /* protobuf-c's strings are not const; packing does not change them */
    response.join = (char **)(uintptr_t)options->join_addresses;
    if (options->advertise_peer != NULL) {
        response.peer_address = options->advertise_peer;
    }
    return response;
}
