/* disk_scan.c - verifies the checksums of a node's files in small steps, and reports any damage. */
#include "disk_scan.h"

#include <assert.h>
#include <stdlib.h>

#define STEP_BYTES (UINT64_C(4) << 20)

bool disk_scan_is_finished(const struct disk_scan *scan)
{
    return scan->index == scan->plan.count;
}

static void move_to(struct disk_scan *scan, size_t index)
{
    free(scan->path);
    scan->path = NULL;
    scan->index = index;
    if (!disk_scan_is_finished(scan)) {
        const struct scan_target *target = &scan->plan.targets[index];
        scan->path = scan_plan_path(&scan->plan, scan->core, index);
        scan->check = (struct file_check){.kind = target->kind,
                                          .path = scan->path,
                                          .written_bytes = target->written_bytes,
                                          .is_growing = target->is_growing,
                                          .has_last_sequence = true,
                                          .last_sequence = target->last_sequence};
    }
}

static void resume(struct disk_scan *scan, const struct scan_position *from)
{
    move_to(scan, scan_plan_seek(&scan->plan, from->kind, from->number));
    /* Reuse the saved offset only if the scan resumes in the very same file. That never holds for
     * RocksDB's MANIFEST file, because the node writes a new one whenever it starts. */
    if (!disk_scan_is_finished(scan) && from->kind != FILE_KIND_STATE_MANIFEST &&
        scan->check.kind == from->kind && scan->plan.targets[scan->index].number == from->number) {
        scan->check.offset = from->offset;
    }
}

void disk_scan_begin(struct disk_scan *scan, struct core *core, const struct scan_position *from,
                     void (*on_step)(struct disk_scan *scan))
{
    *scan = (struct disk_scan){.core = core, .on_step = on_step};
    scan_plan_make(&scan->plan, core);
    if (from != NULL && from->state_generation == scan->plan.state_generation) {
        resume(scan, from);
    } else {
        move_to(scan, 0);
    }
}

void disk_scan_free(struct disk_scan *scan)
{
    scan_plan_free(&scan->plan);
    free(scan->path);
    *scan = (struct disk_scan){0};
}

struct scan_position disk_scan_position(const struct disk_scan *scan)
{
    const struct scan_target *target = &scan->plan.targets[scan->index];
    return (struct scan_position){scan->plan.state_generation, target->kind, target->number,
                                  scan->check.offset};
}

/* ---- a step ---- */

static void run_step(struct pool_work *work)
{
    struct disk_scan *scan = (struct disk_scan *)work;
    scan->check.read_bytes = 0;
    scan->result = file_check_step(&scan->check, STEP_BYTES, &scan->error);
    if (scan->result == CHECK_DAMAGED && scan->check.kind == FILE_KIND_MANIFEST) {
        /* Try again, because the read may have overlapped a write. The data directory's manifest is
         * the only file that is overwritten in place. */
        scan->result = file_check_step(&scan->check, STEP_BYTES, &scan->error);
    }
}

static void report_damage(struct disk_scan *scan)
{
    const struct scan_target *target = &scan->plan.targets[scan->index];
    enum damage_kind kind = DAMAGE_STATE;
    uint64_t number = scan->plan.state_generation;
    if (target->kind == FILE_KIND_MANIFEST) {
        kind = DAMAGE_MANIFEST_SLOT;
        number = scan->check.offset > 0 ? 1 : 0; /* which of the manifest's two slots */
    } else if (target->kind == FILE_KIND_LOG_SEGMENT) {
        kind = DAMAGE_LOG_SEGMENT;
        number = target->number;
    }
    damage_report(scan->core, kind, DAMAGE_BY_SCAN, number, scan->path, scan->error.text);
}

static void handle_result(struct disk_scan *scan)
{
    bool is_bad = scan->result == CHECK_DAMAGED || scan->result == CHECK_FAILED;
    /* A file that the node has stopped using may be gone or incomplete, which is not damage. */
    if (is_bad && !scan_plan_is_live(&scan->plan, scan->core, scan->index)) {
        scan->result = CHECK_SOUND;
    }
    if (scan->result == CHECK_DAMAGED) {
        scan->damaged_files++;
        report_damage(scan);
    }
    if (scan->result == CHECK_FAILED) {
        scan->unchecked_files++;
    }
    if (scan->result != CHECK_MORE) {
        move_to(scan, scan->index + 1);
    }
}

static void step_done(struct pool_work *work)
{
    struct disk_scan *scan = (struct disk_scan *)work;
    struct core *core = scan->core;
    scan->step_bytes = scan->check.read_bytes;
    scan->read_bytes += scan->step_bytes;
    if (core_is_working(core)) {
        handle_result(scan);
    } else {
        /* The core has stopped working, so discard the result and stay at this file. */
        scan->result = CHECK_MORE;
    }
    scan->on_step(scan);
    core_work_ended(core); /* may close the core */
}

bool disk_scan_step(struct disk_scan *scan, struct error *error)
{
    assert(!disk_scan_is_finished(scan));
    scan->work = (struct pool_work){run_step, step_done};
    return core_work_start(scan->core, &scan->work, error);
}
