/*
 * check_stale.c - checks that each read is as fresh as its consistency level promises.
 *
 * The check uses only log indexes and times.
 * - A linearizable read must include everything that any client had seen before the read was
 *   invoked.
 * - A stale read reports the age of its data, `age_ms`. It must include every command that was
 *   acknowledged at least that long before the read was invoked. The node measures the age when it
 *   serves the read, which is after the invocation, so this check is lenient.
 * - A read with max_age is a stale read. Neither its reported age nor its real age may be greater.
 * - A read with min_index must be served at that log index or later.
 */
#include <inttypes.h>
#include <stdlib.h>

#include "check.h"
#include "log_order.h"

static const struct operation *operation_at(const struct history *history, uint32_t at)
{
    return &history->operations.items[at];
}

/* Returns whether this checker covers the operation. It covers the reads that were answered with a
 * log position (has_key). Change-feed reads are excluded, because they arrive at the consumer's
 * pace. check_events.c covers them. */
static bool is_read(const struct operation *operation)
{
    return !operation_is_command(operation) && has_key(operation) &&
           operation->function != FUNCTION_READ_EVENTS;
}

/* Returns a command that was acknowledged at least `age_ms` before the read was invoked, but that
 * the read lacks. Returns NAME_NONE if there is none. */
static uint32_t missed_command(const struct history *history, const struct log_progress *progress,
                               const struct operation *read, int64_t age_ms)
{
    uint32_t last = log_progress_before(history, progress, read->invoked_ns - age_ms * 1000000);
    return last != NAME_NONE && read->log_index < operation_at(history, last)->log_index
               ? last
               : NAME_NONE;
}

/* Returns false if the read `at` violates its max_age, which is in `number`. */
static bool check_max_age(struct check *check, const struct history *history, uint32_t at,
                          const struct log_progress *progress, const struct check_options *options)
{
    const struct operation *read = operation_at(history, at);
    uint32_t missed = missed_command(history, progress, read, read->number + options->age_slack_ms);
    if (missed != NAME_NONE) {
        check_invalid(check, CHECK_NAMES(at, missed),
                      "a read is older than its max_age of %" PRId64 " ms", read->number);
        return false;
    }
    if (read->age_ms > read->number) {
        check_invalid(check, CHECK_NAMES(at),
                      "a read with a max_age of %" PRId64 " ms reports an age of %" PRIu32 " ms",
                      read->number, read->age_ms);
        return false;
    }
    return true;
}

/* Checks the read `at`. Of the operations that had completed when it was invoked, `newest` has the
 * highest log index. It is NAME_NONE if there are none. */
static void check_read(struct check *check, const struct history *history, uint32_t at,
                       uint32_t newest, const struct log_progress *progress,
                       const struct check_options *options)
{
    const struct operation *read = operation_at(history, at);
    if (!read->has_max_age && read->log_index < (uint64_t)read->number) { /* min_index */
        check_invalid(check, CHECK_NAMES(at),
                      "answered at %" PRIu64 ", though at least %" PRId64 " was asked for",
                      read->log_index, read->number);
    }
    if (!read->stale) {
        if (newest != NAME_NONE && read->log_index < operation_at(history, newest)->log_index) {
            check_invalid(check, CHECK_NAMES(at, newest),
                          "a linearizable read is older than an earlier response");
        }
        return;
    }
    uint32_t last_acknowledged =
        missed_command(history, progress, read, read->age_ms + options->age_slack_ms);
    if (last_acknowledged != NAME_NONE) {
        check_invalid(check, CHECK_NAMES(at, last_acknowledged),
                      "a stale read says that it is at most %" PRIu32
                      " ms old, but lacks what was acknowledged %" PRId64 " ms before it",
                      read->age_ms,
                      (read->invoked_ns - operation_at(history, last_acknowledged)->completed_ns) /
                          1000000);
    }
}

void check_stale(struct check *check, const struct history *history,
                 const struct check_options *options)
{
    uint32_t newest = NAME_NONE; /* the completed operation with the highest log index so far */
    /* The value of `newest` when each operation was invoked. */
    uint32_t *newest_at = memory_alloc((history->operations.count + 1u) * sizeof *newest_at);
    struct log_progress progress = log_progress(history);
    int64_t linearizable = 0;
    int64_t stale = 0;
    int64_t bounded = 0;
    int64_t too_old = 0;
    int64_t max_age_ms = 0;
    for (uint32_t event = 0; event < history->events; event++) {
        uint32_t at = history->event_operations.items[event];
        if (at == NAME_NONE) {
            continue;
        }
        const struct operation *operation = operation_at(history, at);
        /* Each operation has two events. The code after this block handles the completion. */
        if (operation->invoked == event) {
            newest_at[at] = newest;
            continue;
        }
        if (has_key(operation) &&
            (newest == NAME_NONE ||
             operation->log_index > operation_at(history, newest)->log_index)) {
            newest = at;
        }
        if (is_read(operation)) {
            check_mark_examined(check);
            if (operation->stale) {
                stale++;
            } else {
                linearizable++;
            }
            if (operation->stale && operation->age_ms > max_age_ms) {
                max_age_ms = operation->age_ms;
            }
            if (operation->has_max_age) {
                bounded++;
                too_old += !check_max_age(check, history, at, &progress, options);
            }
            check_read(check, history, at, newest_at[at], &progress, options);
        }
    }
    check_add_fact(check, "linearizable-reads", linearizable);
    check_add_fact(check, "stale-reads", stale);
    check_add_fact(check, "bounded-reads", bounded);
    check_add_fact(check, "beyond-max-age", too_old);
    check_add_fact(check, "oldest-ms", max_age_ms);
    free(newest_at);
    free(progress.operations);
}
