/*
 * scan_plan.c - asks the log and the state for their files. Listing the directories would not work,
 * because they also contain files that are half written or obsolete.
 */
#include "scan_plan.h"

#include <inttypes.h>
#include <stdlib.h>

#include "storage/state_db.h"

static void add(struct scan_plan *plan, struct scan_target target)
{
    if (plan->count == plan->capacity) {
        plan->capacity = 2 * plan->capacity + 16;
        plan->targets = memory_realloc(plan->targets, plan->capacity * sizeof *plan->targets);
    }
    plan->targets[plan->count++] = target;
}

static void add_table(void *context, uint64_t number, uint64_t last_sequence)
{
    add(context, (struct scan_target){.kind = FILE_KIND_STATE_TABLE,
                                      .number = number,
                                      .last_sequence = last_sequence});
}

static int compare_targets(const void *left, const void *right)
{
    const struct scan_target *a = left;
    const struct scan_target *b = right;
    if (a->kind != b->kind) {
        return a->kind < b->kind ? -1 : 1;
    }
    return (a->number > b->number) - (a->number < b->number);
}

void scan_plan_make(struct scan_plan *plan, const struct core *core)
{
    *plan = (struct scan_plan){.state_generation = core_state_generation(core)};
    add(plan, (struct scan_target){.kind = FILE_KIND_MANIFEST});
    struct log_segment_extent segment = {0};
    while (log_store_next_segment(core_log(core), segment.number + 1, &segment)) {
        add(plan, (struct scan_target){.kind = FILE_KIND_LOG_SEGMENT,
                                       .number = segment.number,
                                       .written_bytes = segment.written_bytes,
                                       .is_growing = segment.is_last});
    }
    if (!core_is_halted(core)) {
        /* In holdfastd, the state is always a state_db. */
        const struct state_db *db = core_state_store(core)->state;
        plan->state_path = memory_strdup(state_db_path(db));
        add(plan, (struct scan_target){.kind = FILE_KIND_STATE_MANIFEST});
        state_db_list_tables(db, add_table, plan);
    }
    qsort(plan->targets, plan->count, sizeof *plan->targets, compare_targets);
}

void scan_plan_free(struct scan_plan *plan)
{
    free(plan->targets);
    free(plan->state_path);
    *plan = (struct scan_plan){0};
}

size_t scan_plan_seek(const struct scan_plan *plan, enum file_kind kind, uint64_t number)
{
    const struct scan_target wanted = {.kind = kind, .number = number};
    size_t index = 0;
    while (index < plan->count && compare_targets(&plan->targets[index], &wanted) < 0) {
        index++;
    }
    return index;
}

char *scan_plan_path(const struct scan_plan *plan, const struct core *core, size_t index)
{
    const struct scan_target *target = &plan->targets[index];
    struct buffer path = {0};
    switch (target->kind) {
    case FILE_KIND_MANIFEST:
        buffer_printf(&path, "%s/manifest", core_config(core)->data);
        break;
    case FILE_KIND_LOG_SEGMENT:
        return log_store_segment_path(core_log(core), target->number);
    case FILE_KIND_STATE_MANIFEST:
        /* For this kind, the check takes the state's directory. */
        return memory_strdup(plan->state_path);
    case FILE_KIND_STATE_TABLE:
        buffer_printf(&path, "%s/%06" PRIu64 ".sst", plan->state_path, target->number);
        break;
    }
    buffer_append(&path, "", 1);
    return (char *)path.data;
}

bool scan_plan_is_live(const struct scan_plan *plan, const struct core *core, size_t index)
{
    const struct scan_target *target = &plan->targets[index];
    if (scan_target_is_state(target) && plan->state_generation != core_state_generation(core)) {
        return false;
    }
    /* The file is still in use if a plan made now lists it too. */
    struct scan_plan now;
    scan_plan_make(&now, core);
    size_t found = scan_plan_seek(&now, target->kind, target->number);
    bool is_live = found < now.count && compare_targets(&now.targets[found], target) == 0;
    scan_plan_free(&now);
    return is_live;
}
