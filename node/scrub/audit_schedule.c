/* audit_schedule.c - see audit_schedule.h. */
#include "audit_schedule.h"

#include <uv.h>

#include "daemon/log.h"
#include "storage/state_db.h"

/* An estimate of how much larger the records are than their compressed files. */
#define RECORD_BYTES_PER_FILE_BYTE 5
/* A pausing audit notices a cancellation or a new rate within this time. */
#define PAUSE_STEP_MS 10u

/* Returns one estimated duration of an audit for each member that precedes this node. If audits are
 * too long for that, they are spread evenly over the interval. */
static uint64_t stagger_ms(const struct core *core, uint64_t interval_ms, uint64_t rate_bytes)
{
    struct replica_member members[LIMIT_NODES];
    size_t count = replica_members(core_replica(core), members, LIMIT_NODES);
    uint64_t preceding = 0;
    for (size_t i = 0; i < count; i++) {
        preceding += members[i].id < core_node_id(core);
    }
    if (preceding == 0) {
        return 0;
    }
    uint64_t bytes =
        RECORD_BYTES_PER_FILE_BYTE * state_db_file_bytes(core_state_store(core)->state);
    uint64_t duration_ms = bytes * 1000 / rate_bytes;
    return preceding * (duration_ms < interval_ms / count ? duration_ms : interval_ms / count);
}

void audit_schedule_plan(struct audit_schedule *schedule, const struct core *core,
                         uint64_t interval_ms, uint64_t rate_bytes)
{
    schedule->planned_generation = core_state_generation(core);
    if (!schedule->is_planned) {
        schedule->is_planned = true;
        schedule->due_ms = core_now_ms(core) + stagger_ms(core, interval_ms, rate_bytes);
    }
}

/* Pauses for as long as `bytes` take at the rate. Lost time is never made up in a burst. */
static void pace(struct digest_audit *audit, size_t bytes)
{
    struct audit_schedule *schedule = (struct audit_schedule *)audit;
    atomic_fetch_add(&schedule->read_bytes, bytes);
    for (uint64_t paused_ms = 0; !atomic_load(&audit->is_cancelled); paused_ms += PAUSE_STEP_MS) {
        uint64_t pause_ms = (uint64_t)bytes * 1000 / atomic_load(&schedule->rate_bytes);
        if (pause_ms <= paused_ms) {
            break;
        }
        uv_sleep(pause_ms - paused_ms < PAUSE_STEP_MS ? (unsigned)(pause_ms - paused_ms)
                                                      : PAUSE_STEP_MS);
    }
}

static void on_ended(struct digest_audit *audit)
{
    struct audit_schedule *schedule = (struct audit_schedule *)audit;
    schedule->is_planned = !audit->ok && atomic_load(&audit->is_cancelled);
    if (audit->ok) {
        log_info("audited", LOG_NUMBER("index", audit->applied_index),
                 LOG_NUMBER("bytes", atomic_load(&schedule->read_bytes) - schedule->begun_bytes),
                 LOG_NUMBER("took_ms", core_now_ms(audit->core) - schedule->begun_ms),
                 LOG_TEXT("digest", digest_audit_matches(&audit->result) ? "matches" : "differs"));
    } else if (!schedule->is_planned) {
        error_wrap(&audit->error, "cannot audit the records");
        log_warning("scrub", LOG_TEXT("message", audit->error.text));
    }
}

bool audit_schedule_run(struct audit_schedule *schedule, struct core *core, uint64_t rate_bytes)
{
    atomic_store(&schedule->rate_bytes, rate_bytes);
    if (core_digest_audits(core)->running != NULL) {
        return true;
    }
    uint64_t now_ms = core_now_ms(core);
    if (!core_digest_audits(core)->is_requested &&
        !(schedule->is_planned && now_ms >= schedule->due_ms)) {
        return false;
    }
    schedule->audit.pace = pace;
    schedule->audit.ended = on_ended;
    schedule->begun_bytes = atomic_load(&schedule->read_bytes);
    schedule->begun_ms = now_ms;
    return digest_audit_start(&schedule->audit, core);
}
