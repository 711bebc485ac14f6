/*
 * clock_faults.c - see clock_faults.h.
 */
#include "clock_faults.h"

static void step_clock(struct sim_node *node, int64_t jump_ms)
{
    trace_note(&node->world->trace, node->number, TRACE_CLOCK_JUMP, (uint64_t)jump_ms);
    checks_wall_is_set(node->checks, node->number);
    node->clock.wall_offset_ms += jump_ms;
}

static void step_back(void *owner, void *node, uint64_t jump_ms)
{
    (void)owner;
    step_clock(node, -(int64_t)jump_ms);
}

void clock_faults_spread_jump(struct faults *faults, const struct sim_node *node, int64_t jump_ms,
                              uint64_t us)
{
    struct random aside = faults->world->random; /* leaves the other draws of a seed as they are */
    size_t count = faults->plan->node_count;
    if (!sim_random_chance(&aside, 400)) {
        return;
    }
    size_t wrong = (size_t)sim_random_between(&aside, (count / 2) + 1, count);
    bool is_corrected = sim_random_chance(&aside, 800);
    world_count(faults->world, STAT_MAJORITY_JUMPS);
    for (size_t i = 0; i < wrong; i++) {
        struct sim_node *each = &faults->nodes[(node->number + i) % count];
        if (each != node) {
            step_clock(each, jump_ms);
        }
        if (is_corrected) {
            world_after(faults->world, us + (CLOCK_ASK_MS * UINT64_C(1000)), step_back, faults,
                        each, (uint64_t)jump_ms);
        }
    }
}
