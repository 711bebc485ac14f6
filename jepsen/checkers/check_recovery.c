/*
 * check_recovery.c - checks that the cluster responds to commands soon after faults end.
 *
 * Overlapping faults form a "storm", which ends when the last of them ends. The recovery time runs
 * from the end of a storm to the first response to a command that was invoked after the storm. A
 * recovery time above the limit (recovery_limit_ms) makes the history invalid.
 *
 * A measurement is cut short when the next fault starts, or when the clients stop sending commands
 * near the end of the run. If by then there is no response and the limit has not passed, the
 * storm's faults are counted as "unjudged". Faults that were never stopped are also unjudged. If
 * all faults are unjudged, the verdict is unknown.
 *
 * Some faults are followed by a cleanup step, whose event is named "finish-<fault>". No fault is
 * active during a cleanup, so a command must also get a response within the limit after the cleanup
 * starts.
 *
 * A stalled disk or a clone leaves a working quorum. If it is the only fault of its storm, commands
 * must also get responses while it lasts. So must they while the leader's client port is blocked,
 * unless an earlier fault may have used up the one step-down that a minute allows.
 *
 * The nemesis (the fault injector) records a :not-healthy event if the cluster did not become
 * healthy in time, for example because a node is down, is not a voter, or lags behind. That event
 * makes the history invalid even if commands got responses.
 */
#include <inttypes.h>
#include <stdlib.h>

#include "check.h"
#include "faults.h"

#define PROGRESS_LIMIT_NS INT64_C(5000000000)
#define STEP_DOWN_GAP_NS  INT64_C(60000000000)

struct recovery {
    struct check *check;
    const struct history *history;
    const struct fault_window *windows; /* the start and end of each fault */
    uint32_t window_count;
    int64_t limit_ns;
    int64_t commands_end_ns;  /* time of the last command event */
    int64_t *times_ns;        /* the measured recovery times */
    uint32_t measured;        /* number of elements in times_ns */
    uint32_t unjudged_faults; /* faults whose recovery could not be measured */
};

/* Returns the time of the last invocation or completion of a command. No response can be expected
 * after that time. */
static int64_t last_command_time(const struct history *history)
{
    int64_t until_ns = 0;
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct operation *operation = &history->operations.items[i];
        if (operation_is_command(operation)) {
            int64_t last_ns = operation->completed != HISTORY_NEVER ? operation->completed_ns
                                                                    : operation->invoked_ns;
            if (last_ns > until_ns) {
                until_ns = last_ns;
            }
        }
    }
    return until_ns;
}

/* Returns the end of the fault-free period that begins at `time_ns`. That is the start of the next
 * fault, or the end of the commands if that is earlier. */
static int64_t fault_free_until(const struct recovery *recovery, int64_t time_ns)
{
    int64_t until_ns = recovery->commands_end_ns;
    for (uint32_t i = 0; i < recovery->window_count; i++) {
        int64_t from_ns = recovery->windows[i].from_ns;
        if (from_ns > time_ns && from_ns < until_ns) {
            until_ns = from_ns;
        }
    }
    return until_ns;
}

/* Returns the command that got the earliest response, among those invoked between `time_ns` and
 * `limit_ns`. Returns NAME_NONE if there is none. Relies on the operations being in invocation
 * order. */
static uint32_t first_answered(const struct history *history, int64_t time_ns, int64_t limit_ns)
{
    uint32_t found = NAME_NONE;
    uint32_t low = 0;
    uint32_t high = history->operations.count;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (history->operations.items[middle].invoked_ns < time_ns) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    for (uint32_t i = low; i < history->operations.count; i++) {
        const struct operation *operation = &history->operations.items[i];
        /* Stop at the limit, or once operations start after the earliest response found so far. */
        if (operation->invoked_ns > limit_ns ||
            (found != NAME_NONE &&
             operation->invoked_ns > history->operations.items[found].completed_ns)) {
            break;
        }
        if (operation_is_command(operation) && operation_answered(operation) &&
            (found == NAME_NONE ||
             operation->completed_ns < history->operations.items[found].completed_ns)) {
            found = i;
        }
    }
    return found;
}

static void check_not_healthy(struct check *check, const struct fault_window *window)
{
    if (bytes_equal(window->name, BYTES_LITERAL("not-healthy"))) {
        check_mark_examined(check);
        check_invalid(check, CHECK_NAMES_NONE, "at %.1f s the cluster was not healthy again: %.*s",
                      (double)window->from_ns / 1e9, (int)window->value.len,
                      (const char *)window->value.data);
    }
}

/* Stores in `took_ns` the time from `time_ns` until the first response to a command, and returns
 * true. If the fault-free period ends without a response, stores the length of that period and
 * returns false. In both cases, a time above the limit is reported as a violation, with `name` and
 * `what` describing the fault event. */
static bool measure(struct recovery *recovery, int64_t time_ns, struct bytes name, const char *what,
                    int64_t *took_ns)
{
    int64_t fault_free_end_ns = fault_free_until(recovery, time_ns);
    uint32_t found = first_answered(recovery->history, time_ns, fault_free_end_ns);
    int64_t answered_ns =
        found != NAME_NONE ? recovery->history->operations.items[found].completed_ns : INT64_MAX;
    bool answered = answered_ns <= fault_free_end_ns;
    *took_ns = (answered ? answered_ns : fault_free_end_ns) - time_ns;
    if (*took_ns > recovery->limit_ns) {
        check_invalid(recovery->check, CHECK_NAMES(found),
                      "%.*s %s at %.1f s, and no command was answered within %.1f s", (int)name.len,
                      (const char *)name.data, what, (double)time_ns / 1e9,
                      (double)recovery->limit_ns / 1e9);
    }
    if (answered) {
        check_mark_examined(recovery->check);
    }
    return answered;
}

/* Returns the number of windows in the storm that starts with window `first`. Stores the window
 * that ends last in `last`. */
static uint32_t storm_of(const struct recovery *recovery, uint32_t first,
                         const struct fault_window **last)
{
    uint32_t next = first + 1;
    *last = &recovery->windows[first];
    while (next < recovery->window_count && recovery->windows[next].from_ns <= (*last)->until_ns) {
        if (recovery->windows[next].until_ns > (*last)->until_ns) {
            *last = &recovery->windows[next];
        }
        next++;
    }
    return next - first;
}

/* Checks the recovery from a storm of `faults` faults, of which `last` ended last. */
static void check_storm(struct recovery *recovery, const struct fault_window *last, uint32_t faults)
{
    int64_t took_ns = 0;
    /* The faults are unjudged if the storm never ended, or if the measurement was cut short within
     * the limit. If the limit has passed, measure() has already reported a violation. */
    if (!last->ended) {
        recovery->unjudged_faults += faults;
    } else if (measure(recovery, last->until_ns, last->name, "ended", &took_ns)) {
        recovery->times_ns[recovery->measured++] = took_ns;
    } else if (took_ns <= recovery->limit_ns) {
        recovery->unjudged_faults += faults;
    }
}

static bool must_progress(const struct recovery *recovery, const struct fault_window *window)
{
    if (!bytes_equal(window->name, BYTES_LITERAL("client-port"))) {
        return bytes_equal(window->name, BYTES_LITERAL("disk-stall")) ||
               bytes_equal(window->name, BYTES_LITERAL("clone"));
    }
    for (const struct fault_window *earlier = recovery->windows; earlier < window; earlier++) {
        if (!earlier->moment && earlier->until_ns > window->from_ns - STEP_DOWN_GAP_NS) {
            return false;
        }
    }
    return true;
}

static void check_progress(const struct recovery *recovery, const struct fault_window *window)
{
    const struct history *history = recovery->history;
    if (!must_progress(recovery, window)) {
        return;
    }
    int64_t from_ns = window->from_ns;
    int64_t limit_ns = from_ns + PROGRESS_LIMIT_NS;
    while (limit_ns <= window->until_ns && limit_ns <= recovery->commands_end_ns) {
        uint32_t found = first_answered(history, from_ns, limit_ns);
        if (found == NAME_NONE || history->operations.items[found].completed_ns > limit_ns) {
            check_invalid(recovery->check, CHECK_NAMES(found),
                          "during %.*s, no command was answered from %.1f s to %.1f s",
                          (int)window->name.len, (const char *)window->name.data,
                          (double)from_ns / 1e9, (double)limit_ns / 1e9);
            return;
        }
        from_ns = history->operations.items[found].completed_ns + 1;
        limit_ns = from_ns + PROGRESS_LIMIT_NS;
    }
}

/* Checks all storms. Returns the number of faults, not counting actions without a duration
 * (fault_window.moment). */
static uint32_t check_storms(struct recovery *recovery)
{
    uint32_t all = 0;
    for (uint32_t at = 0; at < recovery->window_count;) {
        const struct fault_window *last;
        uint32_t count = storm_of(recovery, at, &last);
        uint32_t faults = 0;
        for (uint32_t i = at; i < at + count; i++) {
            check_not_healthy(recovery->check, &recovery->windows[i]);
            if (!recovery->windows[i].moment) {
                faults++;
            }
        }
        if (faults == 1) {
            check_progress(recovery, last);
        }
        if (faults > 0) {
            check_storm(recovery, last, faults);
        }
        all += faults;
        at += count;
    }
    return all;
}

static void check_cleanups(struct recovery *recovery)
{
    const struct bytes prefix = BYTES_LITERAL("finish-");
    const struct history *history = recovery->history;
    for (uint32_t i = 0; i < history->faults.count; i++) {
        const struct fault_event *event = &history->faults.items[i];
        struct bytes keyword = id_table_bytes(&history->texts, event->fault);
        int64_t took_ns;
        if (keyword.len > prefix.len && memcmp(keyword.data, prefix.data, prefix.len) == 0) {
            (void)measure(recovery, event->time_ns, keyword, "was on", &took_ns);
        }
    }
}

static int by_duration(const void *left, const void *right)
{
    const int64_t *a = left;
    const int64_t *b = right;
    return *a < *b ? -1 : *a > *b;
}

void check_recovery(struct check *check, const struct history *history,
                    const struct check_options *options)
{
    uint32_t count;
    struct fault_window *windows = fault_windows(history, &count);
    struct recovery recovery = {
        .check = check,
        .history = history,
        .windows = windows,
        .window_count = count,
        .limit_ns = options->recovery_limit_ms * INT64_C(1000000),
        .commands_end_ns = last_command_time(history),
        .times_ns = memory_alloc((count + 1u) * sizeof(int64_t)),
    };
    uint32_t faults = check_storms(&recovery);
    check_cleanups(&recovery);
    if (check->verdict == CHECK_SKIPPED && faults > 0) {
        check_unknown(check, CHECK_NAMES_NONE,
                      "none of the %u faults can be evaluated: the next one began, or the commands "
                      "ended, within %.1f s and before one was answered",
                      faults, (double)recovery.limit_ns / 1e9);
    }
    qsort(recovery.times_ns, recovery.measured, sizeof *recovery.times_ns, by_duration);
    check_add_fact(check, "faults", faults);
    check_add_fact(check, "unjudged", recovery.unjudged_faults);
    check_add_fact(check, "recoveries", recovery.measured);
    if (recovery.measured > 0) {
        check_add_fact(check, "median-ms", recovery.times_ns[recovery.measured / 2] / 1000000);
        check_add_fact(check, "longest-ms", recovery.times_ns[recovery.measured - 1] / 1000000);
    }
    free(windows);
    free(recovery.times_ns);
}
