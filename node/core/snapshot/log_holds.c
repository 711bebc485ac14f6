/*
 * log_holds.c - a hold keeps log entries from being trimmed until an archiver has stored them
 * (log_holds.h). The limits on holds are checked only when a snapshot trims the log, so the log can
 * exceed those limits by the entries written between two snapshots.
 */
#include "log_holds.h"

#include <inttypes.h>

#include "core/core_private.h"

void log_holds_set(struct core *core, uint64_t holder, uint64_t first_index)
{
    struct log_hold *holds = core->log_holds.holds;
    /* Use the holder's own slot, or else the least recently renewed one. A free slot has a
     * renewed_ms of 0, so it is chosen before any slot that is in use. */
    struct log_hold *slot = &holds[0];
    for (size_t i = 0; i < LIMIT_LOG_HOLDS; i++) {
        if (holds[i].holder == holder) {
            slot = &holds[i];
            break;
        }
        if (holds[i].renewed_ms < slot->renewed_ms) {
            slot = &holds[i];
        }
    }
    *slot = (struct log_hold){holder, first_index, core_now_ms(core)};
}

/* Returns the reason why the hold must be dropped, or NULL if it may stay. */
static const char *reason_to_drop(const struct core *core, const struct log_hold *hold)
{
    uint64_t last_index = log_store_last_index(core->log);
    uint64_t total_entries = last_index + 1 - log_store_first_index(core->log);
    uint64_t held_entries = last_index + 1 - hold->first_index;
    if (disk_watch_is_low(core->disk_watch)) {
        return "the disk is nearly full";
    }
    if (damage_find(core, DAMAGE_LOG_SEGMENT) != NULL) {
        return "a log segment is damaged";
    }
    if (held_entries >= LIMIT_HELD_LOG_ENTRIES) {
        return "it is too many entries behind";
    }
    /* This is an estimate from the average entry size. It is exact once the entries before the hold
     * have been trimmed. */
    uint64_t held_bytes = log_store_disk_bytes(core->log) * held_entries / total_entries;
    return held_bytes >= core->config.held_log_bytes ? "the log has reached --held-log-bytes"
                                                     : NULL;
}

uint64_t log_holds_limit_trim(struct core *core, uint64_t up_to)
{
    uint64_t limit = up_to;
    for (size_t i = 0; i < LIMIT_LOG_HOLDS; i++) {
        struct log_hold *hold = &core->log_holds.holds[i];
        /* Skip a hold that this trim does not reach, and one whose first entry is already gone. The
         * second test also skips free slots, whose first_index is 0. */
        if (hold->first_index > up_to || hold->first_index < log_store_first_index(core->log)) {
            continue;
        }
        const char *reason = reason_to_drop(core, hold);
        if (reason == NULL) {
            if (hold->first_index - 1 < limit) {
                limit = hold->first_index - 1;
            }
            continue;
        }
        struct error message;
        error_set(&message,
                  "no longer retaining the log from entry %" PRIu64 " for an archiver, because %s; "
                  "check that `holdfast archive` is running and can reach its destination",
                  hold->first_index, reason);
        core->env.warn(core->env.context, "archiver_behind", message.text);
        *hold = (struct log_hold){0};
    }
    return limit;
}
