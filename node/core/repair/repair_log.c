/*
 * repair_log.c - removes a damaged log segment by taking a snapshot that covers it.
 *
 * Nothing is removed before the state has applied and flushed every entry of the segment. The log's
 * newest segment can never be removed. If that segment is the damaged one, it is sealed, so that
 * new entries go to a new segment. On an idle cluster, the leader is asked to append empty entries,
 * so that a new segment begins and a snapshot becomes possible.
 */
#include "base/planted.h"
#include "core/core_private.h"
#include "repair_internal.h"

/* Updates is_trimming and the repair status. If the state is being repaired too, the status
 * describes that repair and is left unchanged. */
static void set_trimming(struct core *core, bool is_trimming)
{
    core->repair.is_trimming = is_trimming;
    if (!core->repair.is_active) {
        error_set(&core->damages.status, "%s",
                  is_trimming ? "the damaged log segment is trimmed once the state has applied it "
                                "and newer entries exist; do not restart this node until then"
                              : "");
    }
}

void repair_log_upkeep(struct core *core)
{
    struct repair *repair = &core->repair;
    const struct damage *damage = damage_find(core, DAMAGE_LOG_SEGMENT);
    /* First index after the damaged segment, or 0 while no later segment exists. */
    uint64_t next_index = 0;
    if (damage != NULL && !log_store_locate_segment(core->log, damage->number, &next_index)) {
        damage_clear(core, DAMAGE_LOG_SEGMENT);
        core->env.warn(core->env.context, "repaired", "the damaged log segment has been trimmed");
        damage = NULL;
    }
    if (damage == NULL && !repair->is_trimming) {
        return;
    }
    /* Request the sealing and trimming of the segment. Once the damage is gone, this code runs one
     * last time, and passes 0 to withdraw both requests. */
    set_trimming(core, damage != NULL);
    log_store_seal(core->log, damage != NULL ? damage->number : 0);
    snapshots_must_trim(core->snapshots, damage != NULL ? next_index : 0);
    struct error error;
    if (PLANTED(SEGMENT_TRIMMED_EARLY) && damage != NULL &&
        !log_store_trim(core->log, next_index, &error)) {
        core_fail(core, &error);
    }

    struct replica_status status;
    replica_status_get(core->replica, &status);
    /* The segment can be trimmed only if a later segment exists, the applied index is past
     * next_index, and an entry has been applied since the last snapshot. If any of these is missing
     * and the whole log is already applied, only a new entry can help, so request one. */
    bool needs_entry = next_index == 0 || status.applied_index <= next_index ||
                       status.applied_index == status.snapshot_index;
    if (damage != NULL && needs_entry && status.applied_index == status.last_index &&
        core_now_ms(core) >= repair->next_entry_request_ms) {
        repair->next_entry_request_ms = core_now_ms(core) + core->config.checkpoint_ask_ms;
        repair_request_entry(core);
    }
}
