/*
 * repair.c - finds a member whose state can replace this node's damaged one, and rewrites a damaged
 * manifest slot.
 *
 * A member offers a copy of its state as a checkpoint. Creating one costs the member a flush and a
 * full read, so members are asked one at a time. The node keeps asking a member that is preparing a
 * checkpoint, or whose copy is ahead of the local log. It moves to the next member after a refusal,
 * a timeout or a failed fetch.
 *
 * Each request keeps the member's checkpoint alive, which postpones that member's snapshots. A node
 * without disk space for the copy therefore stops asking until it has the space.
 */
#include <inttypes.h>
#include <stdio.h>

#include "base/planted.h"
#include "core/core_private.h"
#include "repair_internal.h"

/* A member is skipped for the current round after this many unanswered requests. */
#define MAX_UNANSWERED 3
/* Interval between requests to a member that answers. */
#define POLL_MS 100
/* Sets how long to pause if the copy does not fit on the disk. The pause is this factor times
 * config.checkpoint_kept_ms, the time for which an unused checkpoint is kept. The node then asks
 * again, in case the state has shrunk. */
#define FULL_DISK_PAUSE_FACTOR 30
/* Maximum length of the list of members' answers in a status message. The limit leaves space for
 * the advice that follows the list. */
#define MAX_REASONS_BYTES 240

#define MIB (UINT64_C(1) << 20)

bool repair_may_offer_state(const struct core *core)
{
    return !damage_is_in_state_files(core) ||
           (PLANTED(DAMAGED_STATE_OFFERED) && !core_is_halted(core));
}

bool repair_awaits_copy(const struct core *core)
{
    if (!damage_is_mismatch(core)) {
        return damage_is_in_state_files(core);
    }
    const struct repair_census census = repair_census_of(core);
    return !core->repair.is_active || census.damaged < census.members;
}

bool repair_accepts_mismatch(const struct core *core)
{
    return core->repair.is_last_resort && core_is_halted(core);
}

/* Returns the lowest applied index that a copy may have. Entries up to the snapshot may have been
 * trimmed from the log, so the copy must include them. */
static uint64_t min_index(const struct core *core)
{
    struct replica_status status;
    replica_status_get(core->replica, &status);
    return status.snapshot_index > 0 && !PLANTED(REPAIR_TOO_OLD) ? status.snapshot_index : 1;
}

/* Logs the status when it changes. */
static void set_status(struct core *core, const struct error *status)
{
    if (strcmp(core->damages.status.text, status->text) != 0) {
        core->damages.status = *status;
        core->env.warn(core->env.context, "repair", status->text);
    }
}

/* ---- answers ---- */

static const char *describe_answer(enum repair_answer answer)
{
    switch (answer) {
    case REPAIR_DAMAGED:
        return "is also damaged";
    case REPAIR_MISMATCH:
        return "has wrong records";
    case REPAIR_BEHIND:
        return "is behind";
    case REPAIR_INVALID:
        return "sent an invalid answer";
    case REPAIR_OFFER:
    case REPAIR_PREPARING:
        return "has no matching copy";
    case REPAIR_NO_ANSWER:
        break;
    }
    return "does not respond";
}

static void report_no_source(struct core *core)
{
    struct replica_member members[LIMIT_NODES];
    size_t count = replica_members(core->replica, members, LIMIT_NODES);
    struct buffer reasons = {0};
    struct error status;
    for (size_t i = 0; i < count; i++) {
        if (members[i].id != core->config.id) {
            buffer_printf(&reasons, "%snode %" PRIu64 " %s", reasons.len > 0 ? ", " : "",
                          members[i].id, describe_answer(repair_answer_of(core, members[i].id)));
        }
    }
    if (damage_is_mismatch(core) && reasons.len > 0) {
        error_set(&status,
                  "the records cannot be repaired yet: no member has a sound copy (%.*s). This "
                  "node keeps serving. Start the other members and the repair continues; if none "
                  "is sound, run `holdfast cluster verify` to see what is wrong",
                  bytes_shown_len(buffer_bytes(&reasons), MAX_REASONS_BYTES),
                  (const char *)reasons.data);
    } else if (reasons.len == 0) {
        error_set(&status, "the state cannot be repaired, because this node is the only member. "
                           "Nothing has been discarded. Restore a backup (holdfastd --restore)");
    } else {
        error_set(&status,
                  "the state cannot be repaired yet: no healthy member has applied entry %" PRIu64
                  " (%.*s). Nothing has been discarded. Start the other members and the "
                  "repair continues; if none is healthy, restore a backup (holdfastd --restore)",
                  min_index(core), bytes_shown_len(buffer_bytes(&reasons), MAX_REASONS_BYTES),
                  (const char *)reasons.data);
    }
    buffer_free(&reasons);
    set_status(core, &status);
}

/* Starts fetching an offered copy, or waits until this node has committed the copy's last entry.
 * Returns false if the offer is unusable. */
static bool handle_offer(struct core *core, uint64_t peer_id, const struct repair_reply *reply)
{
    struct error error;
    struct error status;
    enum replica_fit fit;
    if (!replica_check_copy(core->replica, &reply->copy, &fit, &error)) {
        core_fail(core, &error);
        return false;
    }
    if (fit == REPLICA_COPY_UNUSABLE) {
        return false;
    }
    core->repair.round_had_offer = true;
    if (fit == REPLICA_COPY_IS_AHEAD) {
        error_set(&status,
                  "node %" PRIu64 " has a copy of the state at entry %" PRIu64
                  "; waiting until this node has committed that entry",
                  peer_id, reply->copy.index);
    } else {
        error_set(&status,
                  "replacing the damaged state with a copy at entry %" PRIu64 " from node %" PRIu64,
                  reply->copy.index, peer_id);
        core->repair.is_asking = false;
        fetching_repair(core->fetching, peer_id, &reply->copy, reply->checkpoint);
    }
    set_status(core, &status);
    return true;
}

void repair_handle_reply(struct core *core, uint64_t peer_id, const struct repair_reply *reply)
{
    struct repair *repair = &core->repair;
    if (reply->is_probe) {
        repair_note_answer(core, peer_id, reply->answer, true);
        return;
    }
    if (!repair->is_asking || peer_id != repair->asked_id || !fetching_is_idle(core->fetching) ||
        damage_find(core, DAMAGE_STATE) == NULL) {
        return;
    }
    repair_note_answer(core, peer_id, reply->answer, false);
    repair->unanswered = 0;
    repair->next_ask_ms = core_now_ms(core) + POLL_MS;
    bool is_useful = reply->answer == REPAIR_PREPARING;
    if (reply->answer == REPAIR_OFFER) {
        is_useful = handle_offer(core, peer_id, reply);
    }
    /* Give up on this member. The next call of repair_upkeep asks another member without delay. */
    if (!is_useful) {
        repair->is_asking = false;
        repair->next_ask_ms = 0;
    }
}

void repair_note_full_disk(struct core *core, uint64_t free_bytes, uint64_t missing_bytes)
{
    struct error status;
    core->repair.needed_bytes = free_bytes + missing_bytes;
    core->repair.next_ask_ms =
        core_now_ms(core) + FULL_DISK_PAUSE_FACTOR * core->config.checkpoint_kept_ms;
    error_set(&status,
              "the repair is paused: not enough disk space for a copy of the state. Free %" PRIu64
              " MiB more on the file system of %s, and the repair continues",
              (missing_bytes + MIB - 1) / MIB, core->config.data);
    set_status(core, &status);
}

static void resume_if_space_freed(struct core *core)
{
    struct repair *repair = &core->repair;
    uint64_t free_bytes;
    if (repair->needed_bytes != 0 && disk_watch_free_bytes(core->disk_watch, &free_bytes) &&
        free_bytes >= repair->needed_bytes) {
        repair->needed_bytes = 0;
        repair->next_ask_ms = 0;
    }
}

/* ---- requests ---- */

/* Returns the lowest id above `after` of a member that is worth asking, or 0 if there is none. */
static uint64_t next_member(const struct core *core, uint64_t after)
{
    struct replica_member members[LIMIT_NODES];
    size_t count = replica_members(core->replica, members, LIMIT_NODES);
    uint64_t next = 0;
    for (size_t i = 0; i < count; i++) {
        uint64_t id = members[i].id;
        bool is_skipped =
            id == core->config.id || (repair_distrusts(core, id) && !repair_accepts_mismatch(core));
        if (!is_skipped && id > after && (next == 0 || id < next)) {
            next = id;
        }
    }
    return next;
}

/* Sends the next request for a copy: to the current member again, or to the next member if this
 * node has given up on the current one. A round asks each member in the order of their ids. */
static void request_next_copy(struct core *core)
{
    struct repair *repair = &core->repair;
    if (repair->is_asking && repair->unanswered == MAX_UNANSWERED) {
        repair_note_answer(core, repair->asked_id, REPAIR_NO_ANSWER, false);
        repair->is_asking = false;
    }
    if (!repair->is_asking) {
        repair->asked_id = next_member(core, repair->asked_id);
        repair->is_asking = repair->asked_id != 0;
        repair->unanswered = 0;
    }
    repair->next_ask_ms = core_now_ms(core) + core->config.checkpoint_ask_ms;
    if (repair->is_asking) {
        repair->unanswered++;
        repair_request_copy(core, repair->asked_id, min_index(core));
        return;
    }
    /* No member is left, so the round is over. asked_id is now 0, which starts the next round. */
    if (!repair->round_had_offer) {
        const struct repair_census census = repair_census_of(core);
        repair->is_last_resort = core_is_halted(core) && census.mismatched > 0 && census.sound == 0;
        report_no_source(core);
    }
    repair->round_had_offer = false;
}

static void begin_repair(struct core *core)
{
    struct repair *repair = &core->repair;
    repair->is_active = true;
    repair->asked_id = 0;
    repair->is_asking = false;
    repair->round_had_offer = false;
    repair->next_ask_ms = 0;
    memset(repair->peers, 0, sizeof repair->peers);
    repair->needed_bytes = 0;
    repair->next_probe_ms = 0;
    error_set(&core->damages.status, "looking for a member with an undamaged state");
}

static void end_repair(struct core *core)
{
    core->repair.is_active = false;
    core->repair.is_asking = false;
    core->repair.is_last_resort = false;
    core->damages.status.text[0] = '\0';
    core->env.warn(core->env.context, "repaired", "the state has been repaired");
}

static void repair_manifest(struct core *core)
{
    const struct damage *damage = damage_find(core, DAMAGE_MANIFEST_SLOT);
    struct error error;
    if (damage == NULL) {
        return;
    }
    if (!data_directory_repair_manifest(core->directory, damage->number, &error)) {
        core_fail(core, &error);
        return;
    }
    damage_clear(core, DAMAGE_MANIFEST_SLOT);
    core->env.warn(core->env.context, "repaired", "the damaged manifest slot has been rewritten");
}

void repair_upkeep(struct core *core)
{
    struct repair *repair = &core->repair;
    bool is_damaged = damage_find(core, DAMAGE_STATE) != NULL;
    if (is_damaged && !repair->is_active) {
        begin_repair(core);
    } else if (!is_damaged && repair->is_active) {
        end_repair(core);
    }
    if (!fetching_is_staged(core->fetching)) {
        repair->staged_ms = 0;
    }
    if (is_damaged && fetching_is_idle(core->fetching)) {
        resume_if_space_freed(core);
        if (core_now_ms(core) >= repair->next_ask_ms) {
            repair->needed_bytes = 0;
            request_next_copy(core);
        }
    }
    if (is_damaged) {
        repair_probe_peers(core);
        repair_leader_upkeep(core);
    }
    repair_log_upkeep(core);
    repair_manifest(core);
}
