/* segment_watch.c - see segment_watch.h. */
#include "segment_watch.h"

#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#define CHECK_INTERVAL_MS 5000

static void check(struct pool_work *work)
{
    struct segment_watch *watch = (struct segment_watch *)work;
    struct log_store *log = core_log(watch->core);
    struct log_segment_extent segment = {0};
    watch->missing = 0;
    while (log_store_next_segment(log, segment.number + 1, &segment)) {
        char *path = log_store_segment_path(log, segment.number);
        if (access(path, F_OK) != 0 && errno == ENOENT) {
            watch->missing = segment.number;
        }
        free(path);
    }
}

static void check_done(struct pool_work *work)
{
    struct segment_watch *watch = (struct segment_watch *)work;
    struct core *core = watch->core;
    struct log_segment_extent segment;
    watch->is_busy = false;
    /* The node itself may have trimmed the segment during the check. */
    if (core_is_working(core) && log_store_next_segment(core_log(core), watch->missing, &segment) &&
        segment.number == watch->missing) {
        struct error finding;
        char *path = log_store_segment_path(core_log(core), segment.number);
        error_set(&finding, "%s is missing; exclude the data directory from jobs that delete logs",
                  path);
        damage_report(core, DAMAGE_LOG_SEGMENT, DAMAGE_BY_SCAN, segment.number, path, finding.text);
        free(path);
    }
    core_work_ended(core);
}

void segment_watch_upkeep(struct segment_watch *watch, struct core *core)
{
    struct error refusal; /* the next check tries again */
    if (watch->is_busy || !core_is_working(core) || core_now_ms(core) < watch->due_ms) {
        return;
    }
    watch->work = (struct pool_work){check, check_done};
    watch->core = core;
    watch->due_ms = core_now_ms(core) + CHECK_INTERVAL_MS;
    watch->is_busy = core_work_start(core, &watch->work, &refusal);
}
