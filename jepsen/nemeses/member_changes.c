/*
 * member_changes.c - nemeses (fault injectors) that add and remove nodes, transfer leadership, and
 * take snapshots. A snapshot also trims the node's log.
 *
 * Membership changes proceed during other faults, as far as the cluster accepts them. `finish`
 * completes the remaining steps after all faults have stopped.
 *
 * A node's disk is normally wiped only after the node has been removed from the cluster, so no data
 * is lost. The nemesis "member-lost" wipes the disk of a current member, and therefore runs without
 * other faults.
 *
 * The run ends with an error if a disk or process cannot be created, or if the cluster does not
 * accept a change while there are no faults.
 */
#include "member_plan.h"

#include <poll.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/limits.h"
#include "clock.h"

#define TICK_BUDGET_MS 400 /* time that one tick may spend on membership changes */

/* The state of a nemesis that changes the membership. */
struct members {
    struct member_plan plan;
    /* The number of steps to attempt during the fault. The rest follow after it. */
    uint32_t steps_during_fault;
};

static struct members *members_new(void)
{
    return memory_zalloc(sizeof(struct members));
}

static bool tick(struct nemesis_context *context, void *state, struct error *error)
{
    struct members *members = state;
    return member_plan_advance(context, &members->plan, members->steps_during_fault, TICK_BUDGET_MS,
                               error);
}

static bool stop(struct nemesis_context *context, void *state, struct buffer *value, struct error *)
{
    struct members *members = state;
    members->steps_during_fault = members->plan.count;
    member_plan_write(value, context, &members->plan);
    return true;
}

static bool finish(struct nemesis_context *context, void *state, struct buffer *value,
                   struct error *error)
{
    struct members *members = state;
    bool ok = member_plan_finish(context, &members->plan, error);
    member_plan_write(value, context, &members->plan);
    free(members);
    return ok;
}

/* ---- replacing a node ---- */

#define LOG_GROWTH_WAIT_MS 20000
#define TRIM_TIMEOUT_MS    10000

/* Makes each node trim its log, so that a joining node needs a snapshot whichever node leads. A
 * trim keeps SNAPSHOT_TRAILING_ENTRIES, so this first waits for a longer log. A low rate may not
 * produce one in time, which is not an error. Stores the number of trimmed logs in *trimmed. */
static bool trim_logs(struct nemesis_context *context, const struct host_list *nodes,
                      uint32_t *trimmed, struct error *error)
{
    static const hf_call_options options = {.timeout_ms = TRIM_TIMEOUT_MS};
    hf_client *client = nodes_operator(context->nodes, error);
    if (client == NULL) {
        return false;
    }
    int64_t until_ms = clock_now_ms() + LOG_GROWTH_WAIT_MS;
    *trimmed = 0;
    for (uint32_t i = 0; i < nodes->count; i++) {
        const char *endpoint = nodes_endpoint(context->nodes, nodes->ids[i]);
        while (clock_now_ms() < until_ms &&
               nodes_applied_index(context->nodes, nodes->ids[i]) <= SNAPSHOT_TRAILING_ENTRIES) {
            (void)poll(NULL, 0, NEMESIS_TICK_MS);
        }
        hf_snapshot *snapshot;
        if (hf_take_snapshot(client, endpoint, &options, &snapshot) == HF_OK &&
            snapshot->snapshot_index > SNAPSHOT_TRAILING_ENTRIES) {
            (*trimmed)++;
        }
        hf_free(snapshot);
    }
    return true;
}

static bool start_replace(struct nemesis_context *context, void **state, struct buffer *value,
                          struct error *error)
{
    struct host_list nodes = nemesis_members(context);
    uint32_t id = nodes.ids[nemesis_draw(context, nodes.count)];
    bool joins_first = nemesis_draw(context, 2) == 0;
    uint32_t trimmed = 0;
    if (context->is_opening && !trim_logs(context, &nodes, &trimmed, error)) {
        return false;
    }
    struct members *members = members_new();
    *state = members;
    if (!member_plan_has_hosts(context, 1, value)) {
        return true;
    }
    if (joins_first) {
        member_plan_join(&members->plan);
    }
    member_plan_leave(&members->plan, id);
    if (!joins_first) {
        member_plan_join(&members->plan);
    }
    members->steps_during_fault = members->plan.count;
    buffer_printf(value, "{:leaves \"n%u\" :first %s :trimmed %u}", id,
                  joins_first ? ":join" : ":leave", trimmed);
    return true;
}

/* Wipes a node's disk while the node is still a member, and plans its replacement. */
static bool start_lost(struct nemesis_context *context, void **state, struct buffer *value,
                       struct error *error)
{
    struct members *members = members_new();
    struct host_list nodes = nemesis_members(context);
    uint32_t id = nodes.ids[nemesis_draw(context, nodes.count)];
    *state = members;
    if (!member_plan_has_hosts(context, 1, value)) {
        return true;
    }
    member_plan_leave(&members->plan, id);
    member_plan_join(&members->plan);
    members->steps_during_fault = members->plan.count;
    buffer_printf(value, "{:lost \"n%u\"}", id);
    return nodes_wipe(context->nodes, id, error);
}

/* ---- adding two nodes, then removing two ---- */

#define GROWTH 2

static bool start_grow(struct nemesis_context *context, void **state, struct buffer *value,
                       struct error *)
{
    struct members *members = members_new();
    struct host_list leaving = nemesis_members(context);
    nemesis_shuffle(context, &leaving);
    if (leaving.count > GROWTH) {
        leaving.count = GROWTH;
    }
    *state = members;
    if (!member_plan_has_hosts(context, leaving.count, value)) {
        return true;
    }
    for (uint32_t i = 0; i < leaving.count; i++) {
        member_plan_join(&members->plan);
    }
    for (uint32_t i = 0; i < leaving.count; i++) {
        member_plan_leave(&members->plan, leaving.ids[i]);
    }
    members->steps_during_fault = leaving.count; /* only the joins happen during the fault */
    buffer_printf(value, "{:join %u :will-leave ", leaving.count);
    nemesis_write_hosts(value, context, &leaving);
    buffer_printf(value, "}");
    return true;
}

/* ---- leadership transfers and snapshots ---- */

/* The state of a nemesis that repeats one request. A refused request is not an error. */
struct periodic {
    uint32_t ticks;
    uint32_t requested;
    uint32_t accepted;
};

#define CALL_TIMEOUT_MS 1000
#define REQUEST_TICKS   (1000 / NEMESIS_TICK_MS)

static bool start_periodic(struct nemesis_context *, void **state, struct buffer *, struct error *)
{
    *state = memory_zalloc(sizeof(struct periodic));
    return true;
}

static bool stop_periodic(struct nemesis_context *, void *state, struct buffer *value,
                          struct error *)
{
    struct periodic *periodic = state;
    buffer_printf(value, "{:asked %u :taken %u}", periodic->requested, periodic->accepted);
    free(periodic);
    return true;
}

/* Counts a tick. Returns true on the first tick and then once every REQUEST_TICKS. */
static bool is_request_due(struct periodic *periodic)
{
    return periodic->ticks++ % REQUEST_TICKS == 0;
}

static bool tick_leader(struct nemesis_context *context, void *state, struct error *error)
{
    static const hf_call_options options = {.timeout_ms = CALL_TIMEOUT_MS};
    struct periodic *periodic = state;
    struct host_list nodes = nemesis_nodes_in_state(context, NODE_RUNNING);
    if (nodes.count == 0 || !is_request_due(periodic)) {
        return true;
    }
    uint32_t drawn = nemesis_draw(context, nodes.count + 1); /* 0 lets the leader choose */
    hf_client *client = nodes_operator(context->nodes, error);
    if (client == NULL) {
        return false;
    }
    periodic->requested++;
    uint32_t target = drawn > 0 ? nodes.ids[drawn - 1] : 0;
    if (hf_transfer_leadership(client, target, &options, NULL) == HF_OK) {
        periodic->accepted++;
    }
    return true;
}

static bool tick_snapshot(struct nemesis_context *context, void *state, struct error *error)
{
    static const hf_call_options options = {.timeout_ms = CALL_TIMEOUT_MS};
    struct periodic *periodic = state;
    struct host_list nodes = nemesis_nodes_in_state(context, NODE_RUNNING);
    if (nodes.count == 0 || !is_request_due(periodic)) {
        return true;
    }
    uint32_t id = nodes.ids[nemesis_draw(context, nodes.count)];
    hf_client *client = nodes_operator(context->nodes, error);
    if (client == NULL) {
        return false;
    }
    periodic->requested++;
    if (hf_take_snapshot(client, nodes_endpoint(context->nodes, id), &options, NULL) == HF_OK) {
        periodic->accepted++;
    }
    return true;
}

#define KIND "member"

const struct nemesis nemesis_member_replace = {
    .name = "member-replace",
    .kind = KIND,
    .help = "a node leaves the cluster and another joins, in either order",
    .nodes_may_exit = true,
    .min_nodes = 3,
    .start = start_replace,
    .stop = stop,
    .tick = tick,
    .finish = finish,
};
const struct nemesis nemesis_member_grow = {
    .name = "member-grow",
    .kind = KIND,
    .help = "two nodes join, and then two of the original nodes leave",
    .nodes_may_exit = true,
    .start = start_grow,
    .stop = stop,
    .tick = tick,
    .finish = finish,
};
const struct nemesis nemesis_member_lost = {
    .name = "member-lost",
    .kind = KIND,
    .help = "a node's disk is lost with all its data; the node is replaced under a new id",
    .nodes_may_exit = true,
    .destroys = true,
    .min_nodes = 3,
    .start = start_lost,
    .stop = stop,
    .tick = tick,
    .finish = finish,
};
const struct nemesis nemesis_leader_transfer = {
    .name = "leader-transfer",
    .kind = "leader",
    .help = "leadership is transferred to a random node every second",
    .start = start_periodic,
    .stop = stop_periodic,
    .tick = tick_leader,
};
const struct nemesis nemesis_snapshots = {
    .name = "snapshots",
    .kind = "snapshot",
    .help = "a random node takes a snapshot and trims its log every second",
    .start = start_periodic,
    .stop = stop_periodic,
    .tick = tick_snapshot,
};
