/*
 * stalls.c - disks whose log writes hang or take seconds. In a storm, any disk stalls at any time.
 * In a quiet cluster, a drill checks that commands are answered within a bound.
 */
#include <inttypes.h>

#include "cluster_internal.h"

#define MAX_STALL_US UINT64_C(6000000)
#define SLOW_SYNC_US UINT64_C(2000000)
/* The election timeouts that a failover may take after the stall timeout, including split votes. */
#define FAILOVER_TIMEOUTS 12
#define SLOW_COMMANDS     3

static void stall_a_disk(void *owner, void *object, uint64_t storm)
{
    struct cluster *cluster = owner;
    struct world *world = &cluster->world;
    (void)object;
    if (!cluster->faults.is_storm || storm != cluster->faults.storm) {
        world_was_idle(world);
        return;
    }
    struct sim_node *node = cluster_leader(cluster);
    if (node == NULL || sim_random_chance(&world->random, 500)) {
        node = &cluster->nodes[sim_random_below(&world->random, cluster->plan.node_count)];
    }
    uint64_t us = sim_random_between(&world->random, 1, MAX_STALL_US);
    trace_note(&world->trace, node->number, TRACE_DISK_SLOW, us);
    node->stalled_until_us = world->now_us + us;
    stalls_begin_storm(cluster);
}

void stalls_begin_storm(struct cluster *cluster)
{
    struct world *world = &cluster->world;
    if (cluster->plan.stall_gap_us > 0) {
        world_after(world, sim_random_between(&world->random, 1, 2 * cluster->plan.stall_gap_us),
                    stall_a_disk, cluster, NULL, cluster->faults.storm);
    }
}

static void wait_for_answer(struct cluster *cluster, uint64_t bound_us)
{
    struct world *world = &cluster->world;
    uint64_t deadline_us = world->now_us + bound_us;
    cluster->majority_serves = false;
    while (!world->failed && !cluster_serves(cluster)) {
        if (world->now_us > deadline_us) {
            world_fail(world, CHECK_STALL, "no command was answered within %" PRIu64 " ms",
                       bound_us / 1000);
        }
        world_run_until(world, world->now_us + SLICE_US);
    }
}

static uint64_t failover_us(const struct cluster *cluster)
{
    return UINT64_C(1000) *
           (REPLICA_STALL_MS + FAILOVER_TIMEOUTS * cluster->plan.election_timeout_ms);
}

static void slow_down(struct sim_node *node)
{
    node->disk_least_us = SLOW_SYNC_US;
    node->disk_most_us = 2 * SLOW_SYNC_US;
}

static void drill_stalled_disk(struct cluster *cluster, struct sim_node *node)
{
    struct world *world = &cluster->world;
    uint64_t term = node->stored_term;
    node->stalled_until_us = UINT64_MAX;
    wait_for_answer(cluster, failover_us(cluster));
    world_run_until(world, world->now_us + MAX_STALL_US);
    if (node->stored_term != term) {
        world_fail(world, CHECK_STALL, "n%zu stored a term on its stalled disk", node->number + 1);
    } else if (core_can_serve(&node->core)) {
        world_fail(world, CHECK_STALL, "n%zu is healthy with a stalled disk", node->number + 1);
    }
}

static void drill_slow_leader(struct cluster *cluster, struct sim_node *leader)
{
    slow_down(leader);
    for (unsigned i = 0; i < SLOW_COMMANDS; i++) {
        wait_for_answer(cluster, failover_us(cluster));
    }
    wait_for_answer(cluster, SLOW_SYNC_US / 2);
}

static void drill_slow_cluster(struct cluster *cluster, const struct sim_node *leader)
{
    uint64_t resignations = replica_resignations(leader->core.replica);
    for (size_t i = 0; i < cluster->plan.node_count; i++) {
        slow_down(&cluster->nodes[i]);
    }
    for (unsigned i = 0; i < SLOW_COMMANDS; i++) {
        wait_for_answer(cluster, 8 * SLOW_SYNC_US);
    }
    if (replica_resignations(leader->core.replica) != resignations) {
        world_fail(&cluster->world, CHECK_STALL, "n%zu resigned although all disks are slow",
                   leader->number + 1);
    }
}

void drill_stalls(struct cluster *cluster)
{
    struct world *world = &cluster->world;
    size_t count = cluster->plan.node_count;
    if (cluster->plan.stall_gap_us == 0 || count < 3) {
        return;
    }
    struct sim_node *leader = cluster_leader(cluster);
    switch (sim_random_below(&world->random, 4)) {
    case 0:
        drill_stalled_disk(cluster, leader);
        break;
    case 1:
        drill_stalled_disk(cluster, &cluster->nodes[(leader->number + 1) % count]);
        break;
    case 2:
        drill_slow_leader(cluster, leader);
        break;
    default:
        drill_slow_cluster(cluster, leader);
    }
    for (size_t i = 0; i < count; i++) {
        sim_node_mend(&cluster->nodes[i]);
    }
    /* Let the slow writes finish. The last one can still make the leader resign. */
    world_run_until(world, world->now_us + 2 * SLOW_SYNC_US + failover_us(cluster));
    cluster_wait_settled(cluster);
}
