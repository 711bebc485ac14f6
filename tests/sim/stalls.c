/*
 * stalls.c - logs and states that hang, and slow disks. In a storm, any of them stalls at any time.
 * In a quiet cluster, a drill checks that commands are answered within a bound.
 */
#include <inttypes.h>

#include "cluster_internal.h"

#define MAX_STALL_US UINT64_C(6000000)
#define SLOW_SYNC_US UINT64_C(2000000)
/* The election timeouts that a failover may take after the stall timeout, including split votes. */
#define FAILOVER_TIMEOUTS 12
#define SLOW_COMMANDS     3
#define STALLED_US        (UINT64_C(1000) * REPLICA_STALLED_TIMEOUTS * REPLICA_STALL_MS)
/* Enough for some followers to need a snapshot. */
#define MAX_MISSED_COMMANDS 100
/* Time for a restarted node to connect and to report its fitness. */
#define RETURN_US UINT64_C(1000000)

/* The next entry is applied in the pool, and hangs there. */
static void stall_state(struct sim_node *node, uint64_t until_us)
{
    node->state_stalled_until_us = until_us;
    if (node->is_up) {
        node->core.applier.heavy_expected++;
    }
}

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
    if (sim_random_chance(&world->random, 300)) {
        stall_state(node, world->now_us + us);
    } else {
        node->stalled_until_us = world->now_us + us;
    }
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

static void drill_stalled_state(struct cluster *cluster, struct sim_node *node)
{
    struct world *world = &cluster->world;
    /* A leader may have stepped down in the storm. */
    world_run_until(world, world->now_us + UINT64_C(1000) * STEP_DOWN_GAP_MS);
    cluster_wait_settled(cluster);
    stall_state(node, UINT64_MAX);
    wait_for_answer(cluster, STALLED_US + failover_us(cluster));
    world_run_until(world, world->now_us + MAX_STALL_US);
    if (world->failed) {
        return;
    }
    if (core_can_serve(&node->core)) {
        world_fail(world, CHECK_STALL, "n%zu is healthy with a stalled state", node->number + 1);
    } else if (sim_node_hand_over(cluster_leader(cluster), node->number + 1)) {
        world_fail(world, CHECK_STALL, "leadership is transferred to the stalled n%zu",
                   node->number + 1);
    }
}

/* The leader's log stalls while the quorum needs it. Then the absent followers return, behind. */
static void drill_lagging_followers(struct cluster *cluster, struct sim_node *leader)
{
    struct world *world = &cluster->world;
    size_t count = cluster->plan.node_count;
    size_t absent = count - (count / 2 + 1);
    for (size_t i = 1; i <= absent; i++) {
        struct sim_node *node = &cluster->nodes[(leader->number + i) % count];
        node->is_held_down = true;
        sim_node_end(node, SIM_KILLED);
    }
    for (uint64_t i = sim_random_between(&world->random, 1, MAX_MISSED_COMMANDS); i > 0; i--) {
        wait_for_answer(cluster, failover_us(cluster));
    }
    leader->stalled_until_us = UINT64_MAX;
    cluster->majority_serves = false;
    (void)cluster_serves(cluster); /* sends the command that hangs */
    world_run_until(world, world->now_us + MAX_STALL_US);
    for (size_t i = 1; i <= absent && !world->failed; i++) {
        struct sim_node *node = &cluster->nodes[(leader->number + i) % count];
        node->is_held_down = false;
        sim_node_start(node);
    }
    wait_for_answer(cluster, RETURN_US + failover_us(cluster));
}

/* All followers but one have the whole log without having applied it, and are not stalled yet. */
static void drill_planned_transfer(struct cluster *cluster, struct sim_node *leader)
{
    struct world *world = &cluster->world;
    size_t count = cluster->plan.node_count;
    size_t offset = (size_t)sim_random_between(&world->random, 1, count - 1);
    struct sim_node *current = &cluster->nodes[(leader->number + offset) % count];
    for (size_t i = 0; i < count; i++) {
        if (i != leader->number && i != current->number) {
            stall_state(&cluster->nodes[i], UINT64_MAX);
        }
    }
    wait_for_answer(cluster, failover_us(cluster));
    world_run_until(world, world->now_us + STALLED_US / 2);
    if (world->failed) {
        return;
    }
    struct replica_status status = {0};
    if (sim_node_hand_over(leader, 0)) {
        replica_status_get(leader->core.replica, &status);
    }
    if (status.transferring_to != current->number + 1) {
        world_fail(world, CHECK_TRANSFER,
                   "n%zu transfers leadership to n%" PRIu64 ", although only n%zu is current",
                   leader->number + 1, status.transferring_to, current->number + 1);
    }
    wait_for_answer(cluster, failover_us(cluster));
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
    switch (sim_random_below(&world->random, 8)) {
    case 0:
        drill_stalled_disk(cluster, leader);
        break;
    case 1:
        drill_stalled_disk(cluster, &cluster->nodes[(leader->number + 1) % count]);
        break;
    case 2:
        drill_slow_leader(cluster, leader);
        break;
    case 3:
        drill_stalled_state(cluster, leader);
        break;
    case 4:
        drill_stalled_state(cluster, &cluster->nodes[(leader->number + 1) % count]);
        break;
    case 5:
        drill_lagging_followers(cluster, leader);
        break;
    case 6:
        drill_planned_transfer(cluster, leader);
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
