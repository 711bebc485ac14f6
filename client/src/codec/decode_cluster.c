/*
 * decode_cluster.c - decodes the replies of the Cluster service: single-node calls and changes to
 * the cluster.
 *
 * An empty message is valid protobuf, but must not be taken for a success. Each decoder therefore
 * checks a field that every real reply has.
 */
#include "decode.h"

#include "decode_parts.h"
#include "holdfast/v1/cluster.pb-c.h"

static const hf_member *members_of(struct arena *arena, Holdfast__V1__Member *const *members,
                                   size_t count)
{
    hf_member *items = arena_zalloc_array(arena, count, sizeof(*items));
    for (size_t i = 0; i < count; i++) {
        items[i] = (hf_member){
            .node_id = members[i]->node_id,
            .role = (hf_member_role)members[i]->role,
            .peer_address = arena_copy_string(arena, members[i]->peer_address),
            .client_address = arena_copy_string(arena, members[i]->client_address),
            .connected = members[i]->connected,
            .match_index = members[i]->match_index,
            .heard = members[i]->heard,
            .last_contact_ms = members[i]->last_contact_ms,
            .clock_is_known = members[i]->clock_case == HOLDFAST__V1__MEMBER__CLOCK_CLOCK_OFFSET_MS,
            .clock_offset_ms = members[i]->clock_offset_ms,
        };
    }
    return items;
}

/* ---- single-node calls ---- */

static void fill_status(hf_status *status, struct arena *arena,
                        const Holdfast__V1__StatusResponse *reply)
{
    status->cluster_id = decode_text(arena, reply->cluster_id);
    status->predecessor_cluster_id = decode_text(arena, reply->predecessor_cluster_id);
    status->branch_index = reply->branch_index;
    status->timeline_start_index = reply->timeline_start_index;
    status->remote = reply->remote;
    status->split_brain = decode_text(arena, reply->split_brain);
    status->disk_stall = decode_text(arena, reply->disk_stall);
    status->command_stall = decode_text(arena, reply->command_stall);
    status->unreachable_ports = decode_text(arena, reply->unreachable_ports);
    status->step_down = decode_text(arena, reply->step_down);
    status->duplicate_node = decode_text(arena, reply->duplicate_node);
    status->possible_loss = decode_text(arena, reply->possible_loss);
    status->fenced = reply->fenced;
    if (reply->verifying != NULL) {
        status->verified_records = reply->verifying->records_checked;
        status->verified_files = reply->verifying->files_checked;
        status->files_to_verify = reply->verifying->files;
    }
    status->node_id = reply->node_id;
    status->incarnation = decode_text(arena, reply->incarnation);
    status->version = decode_text(arena, reply->version);
    status->state = (hf_server_state)reply->state;
    status->term = reply->term;
    status->leader_id = reply->leader_id;
    status->leader_client_address = decode_text(arena, reply->leader_client_address);
    status->commit_index = reply->commit_index;
    status->applied_index = reply->applied_index;
    status->last_index = reply->last_index;
    status->digest = decode_text(arena, reply->digest);
    status->ledger_time_ms = decode_timestamp_ms(reply->ledger_time);
    status->transferring_to = reply->transferring_to;
    status->digest_compared_index = reply->digest_compared_index;
    status->digests_agree = reply->digests_agree;
    status->digest_alarm = decode_text(arena, reply->digest_alarm);
    status->removed_index = reply->removed_index;
    status->ledger_version = reply->ledger_version;
    status->ledger_version_known = reply->ledger_version_known;
    status->ledger_version_ready = reply->ledger_version_ready;
    status->history_waits = reply->history_waits;
    status->read_only = decode_text(arena, reply->read_only);
    status->clock_warning = decode_text(arena, reply->clock_warning);
    status->members = members_of(arena, reply->members, reply->n_members);
    status->member_count = reply->n_members;
    status->log_first_index = reply->log_first_index;
    status->log_bytes = reply->log_bytes;
    status->snapshot_index = reply->snapshot_index;
    status->snapshot_time_ms = decode_timestamp_ms(reply->snapshot_time);
    if (reply->fetching != NULL) {
        hf_fetching *fetching = arena_zalloc_array(arena, 1, sizeof(*fetching));
        *fetching = (hf_fetching){
            .from_node_id = reply->fetching->from_node_id,
            .snapshot_index = reply->fetching->snapshot_index,
            .bytes_done = reply->fetching->bytes_done,
            .bytes_total = reply->fetching->bytes_total,
            .installing = reply->fetching->installing,
        };
        status->fetching = fetching;
    }
    status->disk_free_bytes = reply->disk_free_bytes;
    status->disk_reserve_bytes = reply->disk_reserve_bytes;
    status->refuses = decode_text(arena, reply->refuses);
    hf_damage *damage = arena_zalloc_array(arena, reply->n_damage, sizeof(*damage));
    for (size_t i = 0; i < reply->n_damage; i++) {
        damage[i] = (hf_damage){
            .kind = decode_text(arena, reply->damage[i]->kind),
            .file = decode_text(arena, reply->damage[i]->file),
            .message = decode_text(arena, reply->damage[i]->message),
            .found_time_ms = decode_timestamp_ms(reply->damage[i]->found_time),
        };
    }
    status->damage = damage;
    status->damage_count = reply->n_damage;
    status->repair = decode_text(arena, reply->repair);
}

static hf_verdict decode_status(void *object, struct bytes reply, uint32_t attempts,
                                struct error *error)
{
    hf_status *status = object;
    struct scratch scratch;
    const Holdfast__V1__StatusResponse *message =
        decode_unpack(&scratch, &holdfast__v1__status_response__descriptor, reply, error);
    bool good = message != NULL;
    if (good && message->node_id == 0) { /* rejects an empty reply */
        good = error_set(error, "the reply has no node id");
    }
    if (good) {
        status->verdict = HF_OK;
        status->message = hf_verdict_text(HF_OK);
        status->attempts = attempts;
        fill_status(status, object_arena(object), message);
    }
    arena_free(&scratch.arena);
    return good ? HF_OK : HF_VERDICT_UNSPECIFIED;
}

static void fail_status(void *object, const struct reply_failure *failure)
{
    hf_status *status = object;
    status->verdict = failure->verdict;
    status->message = arena_copy_string(object_arena(object), failure->message);
    status->attempts = failure->attempts;
}

const struct reply_shape REPLY_STATUS = {.size = sizeof(hf_status),
                                         .is_read = true,
                                         .decode = decode_status,
                                         .set_failure = fail_status,
                                         .marks_resent = false};

static void fill_verification(hf_verification *verification, struct arena *arena,
                              const Holdfast__V1__VerifyResponse *reply)
{
    verification->applied_index = reply->applied_index;
    verification->digest = decode_text(arena, reply->digest);
    verification->recomputed_digest = decode_text(arena, reply->recomputed_digest);
    verification->stocks = reply->stocks;
    verification->orders = reply->orders;
    verification->history_rows = reply->history_rows;
    verification->violation_count = reply->violation_count;
    const char **violations = arena_zalloc_array(arena, reply->n_violations, sizeof(*violations));
    for (size_t i = 0; i < reply->n_violations; i++) {
        violations[i] = decode_text(arena, reply->violations[i]);
    }
    verification->violations = violations;
    verification->violation_text_count = reply->n_violations;
    verification->sound = reply->violation_count == 0 && reply->n_violations == 0 &&
                          strcmp(verification->digest, verification->recomputed_digest) == 0;
}

static hf_verdict decode_verification(void *object, struct bytes reply, uint32_t attempts,
                                      struct error *error)
{
    hf_verification *verification = object;
    struct scratch scratch;
    const Holdfast__V1__VerifyResponse *message =
        decode_unpack(&scratch, &holdfast__v1__verify_response__descriptor, reply, error);
    bool good = message != NULL;
    if (good && (message->digest[0] == '\0' || message->recomputed_digest[0] == '\0')) {
        /* Two empty digests would compare equal, and the node would be reported as sound. */
        good = error_set(error, "the reply has no digest");
    }
    if (good) {
        verification->verdict = HF_OK;
        verification->message = hf_verdict_text(HF_OK);
        verification->attempts = attempts;
        fill_verification(verification, object_arena(object), message);
    }
    arena_free(&scratch.arena);
    return good ? HF_OK : HF_VERDICT_UNSPECIFIED;
}

static void fail_verification(void *object, const struct reply_failure *failure)
{
    hf_verification *verification = object;
    verification->verdict = failure->verdict;
    verification->message = arena_copy_string(object_arena(object), failure->message);
    verification->attempts = failure->attempts;
}

const struct reply_shape REPLY_VERIFICATION = {.size = sizeof(hf_verification),
                                               .is_read = true,
                                               .decode = decode_verification,
                                               .set_failure = fail_verification,
                                               .marks_resent = false};

static hf_verdict decode_snapshot(void *object, struct bytes reply, uint32_t attempts,
                                  struct error *error)
{
    hf_snapshot *snapshot = object;
    struct scratch scratch;
    const Holdfast__V1__TakeSnapshotResponse *message =
        decode_unpack(&scratch, &holdfast__v1__take_snapshot_response__descriptor, reply, error);
    bool good = message != NULL;
    if (good && message->snapshot_index == 0) {
        good = error_set(error, "the reply has no snapshot index");
    }
    if (good) {
        snapshot->verdict = HF_OK;
        snapshot->message = hf_verdict_text(HF_OK);
        snapshot->attempts = attempts;
        snapshot->node_id = message->node_id;
        snapshot->snapshot_index = message->snapshot_index;
    }
    arena_free(&scratch.arena);
    return good ? HF_OK : HF_VERDICT_UNSPECIFIED;
}

static void fail_snapshot(void *object, const struct reply_failure *failure)
{
    hf_snapshot *snapshot = object;
    snapshot->verdict = failure->verdict;
    snapshot->message = arena_copy_string(object_arena(object), failure->message);
    snapshot->attempts = failure->attempts;
}

/* is_read is true although the call changes the node. Taking a second snapshot is harmless, so a
 * failed call need not be reported as HF_OUTCOME_UNKNOWN. */
const struct reply_shape REPLY_SNAPSHOT = {.size = sizeof(hf_snapshot),
                                           .is_read = true,
                                           .decode = decode_snapshot,
                                           .set_failure = fail_snapshot,
                                           .marks_resent = false};

static hf_verdict decode_fence(void *object, struct bytes reply, uint32_t attempts,
                               struct error *error)
{
    hf_fence *fence = object;
    struct scratch scratch;
    const Holdfast__V1__LiftFenceResponse *message =
        decode_unpack(&scratch, &holdfast__v1__lift_fence_response__descriptor, reply, error);
    bool good = message != NULL;
    if (good && message->node_id == 0) {
        good = error_set(error, "the reply has no node id");
    }
    if (good) {
        fence->verdict = HF_OK;
        fence->message = hf_verdict_text(HF_OK);
        fence->attempts = attempts;
        fence->node_id = message->node_id;
        fence->unchanged = message->unchanged;
    }
    arena_free(&scratch.arena);
    return good ? HF_OK : HF_VERDICT_UNSPECIFIED;
}

static void fail_fence(void *object, const struct reply_failure *failure)
{
    hf_fence *fence = object;
    fence->verdict = failure->verdict;
    fence->message = arena_copy_string(object_arena(object), failure->message);
    fence->attempts = failure->attempts;
}

/* Like a snapshot, lifting a fence is harmless to repeat, so is_read is true. */
const struct reply_shape REPLY_FENCE = {.size = sizeof(hf_fence),
                                        .is_read = true,
                                        .decode = decode_fence,
                                        .set_failure = fail_fence,
                                        .marks_resent = false};

/* ---- changes to the cluster ---- */

static hf_verdict decode_membership(void *object, struct bytes reply, uint32_t attempts,
                                    struct error *error)
{
    hf_membership *membership = object;
    struct arena *arena = object_arena(object);
    struct scratch scratch;
    const Holdfast__V1__ChangeMembersResponse *message =
        decode_unpack(&scratch, &holdfast__v1__change_members_response__descriptor, reply, error);
    bool good = message != NULL;
    if (good && message->n_members == 0) { /* rejects an empty reply */
        good = error_set(error, "the reply has no members");
    }
    if (good) {
        membership->verdict = HF_OK;
        membership->message = hf_verdict_text(HF_OK);
        membership->attempts = attempts;
        membership->log_index = message->log_index;
        membership->unchanged = message->unchanged;
        membership->cluster_id = arena_copy_string(arena, message->cluster_id);
        membership->members = members_of(arena, message->members, message->n_members);
        membership->member_count = message->n_members;
        membership->shared_options = arena_copy_string(arena, message->shared_options);
    }
    arena_free(&scratch.arena);
    return good ? HF_OK : HF_VERDICT_UNSPECIFIED;
}

static void fail_membership(void *object, const struct reply_failure *failure)
{
    hf_membership *membership = object;
    membership->verdict = failure->verdict;
    membership->may_have_executed = failure->may_have_executed;
    membership->message = arena_copy_string(object_arena(object), failure->message);
    membership->attempts = failure->attempts;
    membership->cluster_id = "";
    membership->shared_options = "";
}

const struct reply_shape REPLY_MEMBERSHIP = {.size = sizeof(hf_membership),
                                             .is_read = false,
                                             .decode = decode_membership,
                                             .set_failure = fail_membership,
                                             .marks_resent = false};

static hf_verdict decode_leadership(void *object, struct bytes reply, uint32_t attempts,
                                    struct error *error)
{
    hf_leadership *leadership = object;
    struct scratch scratch;
    const Holdfast__V1__TransferLeadershipResponse *message = decode_unpack(
        &scratch, &holdfast__v1__transfer_leadership_response__descriptor, reply, error);
    bool good = message != NULL;
    if (good && message->leader_id == 0) {
        good = error_set(error, "the reply has no leader id");
    }
    if (good) {
        leadership->verdict = HF_OK;
        leadership->message = hf_verdict_text(HF_OK);
        leadership->attempts = attempts;
        leadership->unchanged = message->unchanged;
        leadership->leader_id = message->leader_id;
        leadership->term = message->term;
        leadership->leader_client_address =
            arena_copy_string(object_arena(object), message->leader_client_address);
    }
    arena_free(&scratch.arena);
    return good ? HF_OK : HF_VERDICT_UNSPECIFIED;
}

static void fail_leadership(void *object, const struct reply_failure *failure)
{
    hf_leadership *leadership = object;
    leadership->verdict = failure->verdict;
    leadership->may_have_executed = failure->may_have_executed;
    leadership->message = arena_copy_string(object_arena(object), failure->message);
    leadership->attempts = failure->attempts;
    leadership->leader_client_address = "";
}

const struct reply_shape REPLY_LEADERSHIP = {.size = sizeof(hf_leadership),
                                             .is_read = false,
                                             .decode = decode_leadership,
                                             .set_failure = fail_leadership,
                                             .marks_resent = false};

static hf_verdict decode_upgrade(void *object, struct bytes reply, uint32_t attempts,
                                 struct error *error)
{
    hf_upgrade *upgrade = object;
    struct scratch scratch;
    const Holdfast__V1__RaiseLedgerVersionResponse *message = decode_unpack(
        &scratch, &holdfast__v1__raise_ledger_version_response__descriptor, reply, error);
    bool good = message != NULL;
    if (good && message->ledger_version == 0) {
        good = error_set(error, "the reply has no ledger version");
    }
    if (good) {
        upgrade->verdict = HF_OK;
        upgrade->message = hf_verdict_text(HF_OK);
        upgrade->attempts = attempts;
        upgrade->ledger_version = message->ledger_version;
        upgrade->unchanged = message->unchanged;
        upgrade->log_index = message->log_index;
    }
    arena_free(&scratch.arena);
    return good ? HF_OK : HF_VERDICT_UNSPECIFIED;
}

static void fail_upgrade(void *object, const struct reply_failure *failure)
{
    hf_upgrade *upgrade = object;
    upgrade->verdict = failure->verdict;
    upgrade->may_have_executed = failure->may_have_executed;
    upgrade->message = arena_copy_string(object_arena(object), failure->message);
    upgrade->attempts = failure->attempts;
}

const struct reply_shape REPLY_UPGRADE = {.size = sizeof(hf_upgrade),
                                          .is_read = false,
                                          .decode = decode_upgrade,
                                          .set_failure = fail_upgrade,
                                          .marks_resent = false};

static hf_verdict decode_time_confirmation(void *object, struct bytes reply, uint32_t attempts,
                                           struct error *error)
{
    hf_time_confirmation *confirmation = object;
    struct scratch scratch;
    const Holdfast__V1__ConfirmTimeResponse *message =
        decode_unpack(&scratch, &holdfast__v1__confirm_time_response__descriptor, reply, error);
    bool good = message != NULL;
    if (good && message->ledger_time == NULL) {
        good = error_set(error, "the reply has no ledger time");
    }
    if (good) {
        confirmation->verdict = HF_OK;
        confirmation->message = hf_verdict_text(HF_OK);
        confirmation->attempts = attempts;
        confirmation->previous_time_ms = decode_timestamp_ms(message->previous_time);
        confirmation->ledger_time_ms = decode_timestamp_ms(message->ledger_time);
        confirmation->unchanged = message->unchanged;
        confirmation->log_index = message->log_index;
    }
    arena_free(&scratch.arena);
    return good ? HF_OK : HF_VERDICT_UNSPECIFIED;
}

static void fail_time_confirmation(void *object, const struct reply_failure *failure)
{
    hf_time_confirmation *confirmation = object;
    confirmation->verdict = failure->verdict;
    confirmation->may_have_executed = failure->may_have_executed;
    confirmation->message = arena_copy_string(object_arena(object), failure->message);
    confirmation->attempts = failure->attempts;
}

const struct reply_shape REPLY_TIME_CONFIRMATION = {.size = sizeof(hf_time_confirmation),
                                                    .is_read = false,
                                                    .decode = decode_time_confirmation,
                                                    .set_failure = fail_time_confirmation,
                                                    .marks_resent = false};
