/*
 * processes.c - nemeses that kill, restart or pause nodes.
 *
 * The state of each nemesis is the list of affected nodes. Another nemesis may act on these nodes
 * during the fault, so `stop` checks their current state. It starts killed nodes that are still
 * down, resumes paused nodes that are still paused, and ignores nodes that are gone.
 *
 * The run ends with an error if a process cannot be killed, paused or started.
 *
 * In each callback, `value` receives the EDN text that describes the event in the history.
 */
#include "nemesis_helpers.h"

#include <poll.h>
#include <stdlib.h>

/* How long a leader receives only client calls: before it is killed, and after it is resumed. The
 * first is shorter than the election timeout, so that the node still leads when it dies. */
#define BEFORE_KILL_MS  200
#define AFTER_RESUME_MS 500
/* How long a leader's replies to forwarded calls are lost before it is paused. */
#define BEFORE_PAUSE_MS 200

typedef bool (*node_action)(struct nodes *nodes, uint32_t id, struct error *error);

static bool apply_to_nodes(struct nemesis_context *context, struct host_list victims,
                           node_action action, void **state, struct buffer *value,
                           struct error *error)
{
    buffer_printf(value, "{:nodes ");
    nemesis_write_hosts(value, context, &victims);
    buffer_printf(value, "}");
    for (uint32_t i = 0; i < victims.count; i++) {
        if (!action(context->nodes, victims.ids[i], error)) {
            return false;
        }
    }
    *state = memory_copy(&victims, sizeof victims);
    return true;
}

/* Picks up to `max_count` random running nodes. Nodes that another nemesis has stopped are not
 * eligible. */
static struct host_list pick_running(struct nemesis_context *context, uint32_t max_count)
{
    struct host_list running = nemesis_nodes_in_state(context, NODE_RUNNING);
    nemesis_shuffle(context, &running);
    if (running.count > max_count) {
        running.count = max_count;
    }
    return running;
}

/* Picks the leader, or a random running node if no leader is running. */
static struct host_list pick_leader(struct nemesis_context *context)
{
    struct host_list found = {.count = 1};
    found.ids[0] = nodes_leader(context->nodes);
    if (found.ids[0] == 0 || nodes_state(context->nodes, found.ids[0]) != NODE_RUNNING) {
        found = pick_running(context, 1);
    }
    return found;
}

static struct host_list pick_majority(struct nemesis_context *context)
{
    return pick_running(context, nemesis_members(context).count / 2 + 1);
}

/* Drops the packets that peers send to these nodes, or ends that. Client calls still arrive. */
static void drop_peer_packets(struct nemesis_context *context, const struct host_list *nodes,
                              bool drop)
{
    for (uint32_t i = 0; i < nodes->count; i++) {
        network_allow_only_port(context->network, nodes->ids[i], drop ? NODES_CLIENT_PORT : 0);
    }
}

/* Drops these nodes' replies to the calls that their peers forward, or ends that. */
static void drop_forwarded_replies(struct nemesis_context *context, const struct host_list *nodes,
                                   bool drop)
{
    for (uint32_t i = 0; i < nodes->count; i++) {
        for (uint32_t peer = 1; peer <= nodes_last(context->nodes); peer++) {
            network_mute_port(context->network, nodes->ids[i], peer, drop ? NODES_CLIENT_PORT : 0);
        }
    }
}

/* ---- kill -9 ---- */

static bool kill_one(struct nemesis_context *context, void **state, struct buffer *value,
                     struct error *error)
{
    return apply_to_nodes(context, pick_running(context, 1), nodes_kill, state, value, error);
}

/* The leader first misses its followers' acknowledgements. It then dies with commands that take
 * effect but are never answered, which a kill at a random moment rarely achieves. */
static bool kill_leader(struct nemesis_context *context, void **state, struct buffer *value,
                        struct error *error)
{
    struct host_list leader = pick_leader(context);
    drop_peer_packets(context, &leader, true);
    (void)poll(NULL, 0, BEFORE_KILL_MS);
    bool ok = apply_to_nodes(context, leader, nodes_kill, state, value, error);
    drop_peer_packets(context, &leader, false);
    return ok;
}

static bool kill_majority(struct nemesis_context *context, void **state, struct buffer *value,
                          struct error *error)
{
    return apply_to_nodes(context, pick_majority(context), nodes_kill, state, value, error);
}

static bool kill_all(struct nemesis_context *context, void **state, struct buffer *value,
                     struct error *error)
{
    return apply_to_nodes(context, pick_running(context, NODES_MAX), nodes_kill, state, value,
                          error);
}

static bool restart_victims(struct nemesis_context *context, void *state, struct buffer *value,
                            struct error *error)
{
    struct host_list *victims = state;
    struct host_list started = {.count = 0};
    bool ok = true;
    for (uint32_t i = 0; ok && i < victims->count; i++) {
        if (nodes_state(context->nodes, victims->ids[i]) == NODE_DOWN) {
            ok = nodes_start(context->nodes, victims->ids[i], error);
            started.ids[started.count++] = victims->ids[i];
        }
    }
    buffer_printf(value, "{:started ");
    nemesis_write_hosts(value, context, &started);
    buffer_printf(value, "}");
    free(victims);
    return ok;
}

/* ---- SIGTERM ---- */

static bool terminate_all(struct nemesis_context *context, void **state, struct buffer *value,
                          struct error *error)
{
    return apply_to_nodes(context, pick_running(context, NODES_MAX), nodes_terminate, state, value,
                          error);
}

/* A rolling restart restarts one node at a time, as an operator would. It moves on to the next node
 * when the cluster is healthy again. Other faults may prevent that, so it also moves on after
 * ROLL_TICKS ticks. */
#define ROLL_HEALTH_WAIT_MS 20
#define ROLL_TICKS          15

struct rolling {
    struct host_list left; /* nodes still to restart, taken from the end of the list */
    uint32_t ticks;        /* ticks since the last restart */
    uint32_t restarted;
};

static bool restart_next_node(struct nemesis_context *context, void *state, struct error *error)
{
    struct rolling *rolling = state;
    struct error health_error;
    if (rolling->restarted > 0) {
        rolling->ticks++;
    }
    /* The first node is restarted at once. Each later one waits for a healthy cluster, but for
     * at most ROLL_TICKS. */
    bool should_wait = rolling->restarted > 0 && rolling->ticks < ROLL_TICKS;
    if (rolling->left.count == 0 ||
        (should_wait && !nodes_wait_healthy(context->nodes, ROLL_HEALTH_WAIT_MS, &health_error))) {
        return true;
    }
    uint32_t id = rolling->left.ids[--rolling->left.count];
    rolling->ticks = 0;
    rolling->restarted++;
    return nodes_state(context->nodes, id) != NODE_RUNNING ||
           (nodes_terminate(context->nodes, id, error) && nodes_start(context->nodes, id, error));
}

static bool start_rolling(struct nemesis_context *context, void **state, struct buffer *value,
                          struct error *error)
{
    struct rolling *rolling = memory_zalloc(sizeof *rolling);
    rolling->left = pick_running(context, NODES_MAX);
    buffer_printf(value, "{:nodes ");
    nemesis_write_hosts(value, context, &rolling->left);
    buffer_printf(value, "}");
    *state = rolling;
    return restart_next_node(context, rolling, error);
}

static bool stop_rolling(struct nemesis_context *, void *state, struct buffer *value,
                         struct error *)
{
    struct rolling *rolling = state;
    buffer_printf(value, "{:restarted %u}", rolling->restarted);
    free(rolling);
    return true;
}

/* ---- SIGSTOP ---- */

static bool pause_one(struct nemesis_context *context, void **state, struct buffer *value,
                      struct error *error)
{
    return apply_to_nodes(context, pick_running(context, 1), nodes_pause, state, value, error);
}

/* The leader first executes forwarded commands whose replies are lost. The followers must give up
 * on those without claiming that they were not executed. Unlike in kill_leader, the leader hears
 * its peers meanwhile, or it would step down as soon as it resumes.
 *
 * It misses their messages from the pause until shortly after it resumes. It would otherwise learn
 * of its successor before it handles the first client call. */
static bool pause_leader(struct nemesis_context *context, void **state, struct buffer *value,
                         struct error *error)
{
    struct host_list leader = pick_leader(context);
    drop_forwarded_replies(context, &leader, true);
    (void)poll(NULL, 0, BEFORE_PAUSE_MS);
    bool ok = apply_to_nodes(context, leader, nodes_pause, state, value, error);
    drop_forwarded_replies(context, &leader, ok);
    drop_peer_packets(context, &leader, ok);
    return ok;
}

static bool pause_majority(struct nemesis_context *context, void **state, struct buffer *value,
                           struct error *error)
{
    return apply_to_nodes(context, pick_majority(context), nodes_pause, state, value, error);
}

static bool resume_paused(struct nemesis_context *context, void *state, struct buffer *value,
                          struct error *error)
{
    struct host_list *victims = state;
    struct host_list resumed = {.count = 0};
    bool ok = true;
    for (uint32_t i = 0; ok && i < victims->count; i++) {
        if (nodes_state(context->nodes, victims->ids[i]) == NODE_PAUSED) {
            ok = nodes_resume(context->nodes, victims->ids[i], error);
            resumed.ids[resumed.count++] = victims->ids[i];
        }
    }
    buffer_printf(value, "{:resumed ");
    nemesis_write_hosts(value, context, &resumed);
    buffer_printf(value, "}");
    free(victims);
    return ok;
}

static bool resume_leader(struct nemesis_context *context, void *state, struct buffer *value,
                          struct error *error)
{
    struct host_list leader = *(struct host_list *)state;
    bool ok = resume_paused(context, state, value, error);
    (void)poll(NULL, 0, AFTER_RESUME_MS);
    drop_forwarded_replies(context, &leader, false);
    drop_peer_packets(context, &leader, false);
    return ok;
}

#define KIND "process"

const struct nemesis nemesis_kill_one = {
    .name = "kill-one",
    .kind = KIND,
    .help = "kill -9 of a node",
    .start = kill_one,
    .stop = restart_victims,
};
const struct nemesis nemesis_kill_leader = {
    .name = "kill-leader",
    .kind = KIND,
    .help = "kill -9 of the leader",
    .start = kill_leader,
    .stop = restart_victims,
};
const struct nemesis nemesis_kill_majority = {
    .name = "kill-majority",
    .kind = KIND,
    .help = "kill -9 of a majority",
    .start = kill_majority,
    .stop = restart_victims,
};
const struct nemesis nemesis_kill_all = {
    .name = "kill-all",
    .kind = KIND,
    .help = "kill -9 of all nodes",
    .start = kill_all,
    .stop = restart_victims,
};
const struct nemesis nemesis_restart_all = {
    .name = "restart-all",
    .kind = KIND,
    .help = "SIGTERM of all nodes, then a restart of all",
    .start = terminate_all,
    .stop = restart_victims,
};
const struct nemesis nemesis_restart_rolling = {
    .name = "restart-rolling",
    .kind = KIND,
    .help = "SIGTERM and start of one node after the other",
    .start = start_rolling,
    .stop = stop_rolling,
    .tick = restart_next_node,
};
const struct nemesis nemesis_pause_one = {
    .name = "pause-one",
    .kind = KIND,
    .help = "SIGSTOP of a node",
    .start = pause_one,
    .stop = resume_paused,
};
const struct nemesis nemesis_pause_leader = {
    .name = "pause-leader",
    .kind = KIND,
    .help = "SIGSTOP of the leader",
    .start = pause_leader,
    .stop = resume_leader,
};
const struct nemesis nemesis_pause_majority = {
    .name = "pause-majority",
    .kind = KIND,
    .help = "SIGSTOP of a majority",
    .start = pause_majority,
    .stop = resume_paused,
};
