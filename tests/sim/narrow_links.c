/*
 * narrow_links.c - a drill in which a follower catches up over a link with little bandwidth. Each
 * entry must travel about once, and lost frames must be repeated although commands keep arriving.
 */
#include <inttypes.h>

#include "cluster_internal.h"
#include "replica_internal.h"

#define MIN_COMMANDS   300
#define MAX_COMMANDS   600
#define COMMAND_GAP_US 500
#define QUEUE_BYTES    (1u << 20)
/* The time for reconnecting and for the first probes, and for the repeats after a loss. */
#define ALLOWANCE_TIMEOUTS      7
#define LOSS_ALLOWANCE_TIMEOUTS 40

struct drill {
    struct cluster *cluster;
    struct sim_node *leader;
    struct sim_node *follower;
    struct sim_net_link *link;
    uint64_t election_us;
    uint64_t start_index; /* the last entry before the drill */
};

static void count_answer(void *context, struct operation *operation)
{
    (void)operation;
    struct cluster *cluster = context;
    cluster->probes_answered++;
}

static bool all_are_answered(struct cluster *cluster)
{
    return cluster->probes_answered == cluster->probes;
}

static void send_command(const struct drill *drill)
{
    struct cluster *cluster = drill->cluster;
    cluster->probes++;
    request_probe(&cluster->probe, cluster->probes_made++);
    operation_ask(&cluster->clients.operations, &cluster->probe, drill->leader, false, count_answer,
                  cluster);
}

static void commit_backlog(const struct drill *drill)
{
    struct world *world = &drill->cluster->world;
    uint64_t count = sim_random_between(&world->random, MIN_COMMANDS, MAX_COMMANDS);
    for (uint64_t i = 0; i < count && !world->failed; i++) {
        send_command(drill);
        world_run_until(world, world->now_us + COMMAND_GAP_US);
    }
    cluster_wait(drill->cluster, all_are_answered);
}

/* Returns the size of the entries that the leader has written during the drill. */
static uint64_t backlog_bytes(const struct drill *drill)
{
    const struct replica *replica = drill->leader->core.replica;
    uint64_t bytes = 0;
    for (uint64_t index = drill->start_index + 1; index <= replica->last_index; index++) {
        bytes += tail_get(&replica->tail, index)->data.len;
    }
    return bytes;
}

/* Waits until the follower has applied what the leader has applied now. */
static void wait_for_follower(const struct drill *drill, uint64_t allowance_us, bool has_traffic)
{
    struct world *world = &drill->cluster->world;
    const struct sim_net_bottleneck *bottleneck = &drill->link->bottleneck;
    uint64_t goal = core_applied_index(&drill->leader->core);
    uint64_t link_us = 1000000 * backlog_bytes(drill) / bottleneck->bytes_per_second;
    uint64_t begin_us = world->now_us;
    while (!world->failed && core_applied_index(&drill->follower->core) < goal) {
        if (world->now_us - begin_us > 2 * link_us + allowance_us) {
            world_fail(world, CHECK_CATCH_UP,
                       "n%zu lacks entry %" PRIu64 " after %" PRIu64 " ms; the link needs %" PRIu64
                       " ms",
                       drill->follower->number + 1, goal, (world->now_us - begin_us) / 1000,
                       link_us / 1000);
        }
        if (has_traffic) {
            send_command(drill);
        }
        world_run_until(world, world->now_us + drill->election_us / 8);
    }
}

static void check_bytes(const struct drill *drill)
{
    const struct sim_net_bottleneck *bottleneck = &drill->link->bottleneck;
    if (2 * bottleneck->entry_bytes > 3 * backlog_bytes(drill)) {
        world_fail(&drill->cluster->world, CHECK_BANDWIDTH,
                   "n%zu was sent %" PRIu64 " bytes for a backlog of %" PRIu64,
                   drill->follower->number + 1, bottleneck->entry_bytes, backlog_bytes(drill));
    }
}

static void run_drill(const struct drill *drill)
{
    struct world *world = &drill->cluster->world;
    const struct replica_limits *limits = &drill->cluster->plan.replica_limits;
    bool restarts = sim_random_chance(&world->random, 500);
    bool loses_frames = sim_random_chance(&world->random, 500);
    bool has_traffic = sim_random_chance(&world->random, 500);
    uint64_t frames_per_timeout = sim_random_between(&world->random, 8, 16);
    drill->link->bottleneck = (struct sim_net_bottleneck){
        .bytes_per_second =
            1000000 * frames_per_timeout * limits->append_bytes / drill->election_us,
        .queue_bytes = loses_frames ? limits->append_iteration_bytes / 2 : QUEUE_BYTES,
    };
    if (restarts) {
        drill->follower->is_held_down = true;
        sim_node_end(drill->follower, SIM_KILLED);
    }
    commit_backlog(drill);
    drill->follower->is_held_down = false;
    sim_node_start(drill->follower);
    uint64_t timeouts = loses_frames ? LOSS_ALLOWANCE_TIMEOUTS : ALLOWANCE_TIMEOUTS;
    wait_for_follower(drill, timeouts * drill->election_us, has_traffic);
    if (!loses_frames) {
        check_bytes(drill);
    }
    cluster_wait(drill->cluster, all_are_answered);
    drill->link->bottleneck = (struct sim_net_bottleneck){0};
}

void drill_narrow_link(struct cluster *cluster)
{
    size_t count = cluster->plan.node_count;
    if (!cluster->plan.has_narrow_links || count < 3) {
        return;
    }
    struct sim_node *leader = cluster_leader(cluster);
    struct sim_node *follower = &cluster->nodes[(leader->number + 1) % count];
    run_drill(&(struct drill){
        .cluster = cluster,
        .leader = leader,
        .start_index = core_applied_index(&leader->core),
        .follower = follower,
        .link = &cluster->net.links[leader->number][follower->number],
        .election_us = UINT64_C(1000) * cluster->plan.election_timeout_ms,
    });
    cluster_wait_settled(cluster);
}
