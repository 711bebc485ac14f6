/*
 * entry_times.c - computes the ledger time after each log entry. Ledger time is the ledger's own
 * clock, which the timestamps of log entries advance. A "step" is an entry at which an operator set
 * that clock back.
 */
#include "entry_times.h"

/*
 * Returns the ledger time after `entry`. `log` is the node's reply that contains the entry. It
 * states the ledger time only for the node's last applied entry. For an earlier entry, the time is
 * derived from the timestamps. has_previous is true if the preceding entry was read too.
 */
static int64_t time_after(const struct entry_times *times, const hf_log *log,
                          const hf_log_entry *entry, uint64_t index, bool has_previous)
{
    bool has_stamp = entry->time_ms != 0;
    bool has_node_time_dropped = log->ledger_time_ms < times->last_ms;
    if (index == log->applied_index) {
        return log->ledger_time_ms;
    }
    /* An entry without a timestamp leaves ledger time unchanged. If the preceding entry was not
     * read, the node's current ledger time is the best estimate. */
    if (!has_stamp) {
        return has_previous ? times->last_ms : log->ledger_time_ms;
    }
    /* A lower timestamp normally leaves ledger time unchanged, because it may come from a new
     * leader with a slower clock. Ledger time goes back only if an operator set it back. Either of
     * two signs shows that:
     * - The timestamps drop within one term, that is, under the same leader.
     * - The ledger time that the node reports has dropped. */
    bool has_stamp_dropped =
        has_previous && entry->term == times->stamp_term && entry->time_ms < times->stamp_ms;
    bool is_set_back = has_stamp_dropped || has_node_time_dropped;
    if (is_set_back || entry->time_ms > times->last_ms) {
        return entry->time_ms;
    }
    return times->last_ms;
}

bool entry_times_is_step(const struct entry_times *times, const hf_log *log,
                         const hf_log_entry *entry, uint64_t index, bool has_previous)
{
    return time_after(times, log, entry, index, has_previous) < times->last_ms;
}

int64_t entry_times_next(struct entry_times *times, const hf_log *log, const hf_log_entry *entry,
                         uint64_t index, bool has_previous)
{
    const struct archive_step step = {.index = index,
                                      .from_ms = times->last_ms,
                                      .to_ms = time_after(times, log, entry, index, has_previous)};
    if (step.to_ms < step.from_ms) {
        buffer_append(&times->steps, &step, sizeof step);
    }
    if (entry->time_ms != 0) {
        times->stamp_ms = entry->time_ms;
        times->stamp_term = entry->term;
    }
    times->last_ms = step.to_ms;
    return times->last_ms;
}
