/*
 * partitions.c - nemeses (fault injectors) that partition the network.
 *
 * A partition is a set of directed cuts between hosts. Most partitions divide the hosts into two
 * sides, and cut the links between the sides. A host that is on both sides keeps all of its links.
 * Client hosts are spread randomly over the sides, so that both sides receive requests.
 *
 * This file changes only the `cut` flag of a link. The other link faults belong to links.c. A
 * partition heals only the links that it cut. Nodes that join during a partition are not affected
 * by it.
 *
 * `stop` records how many packets the cuts dropped. These nemeses cannot fail.
 */
#include "nemesis_helpers.h"

#include <inttypes.h>
#include <stdlib.h>

struct partition {
    bool cut[NETWORK_HOSTS + 1][NETWORK_HOSTS + 1]; /* indexed by source and destination host */
    uint32_t count;
    /* The number of packets that the network had dropped at cut links when this partition began.
     * Only partitions cut links, and only one is active at a time, so any increase is due to
     * this one. */
    uint64_t cut_packets_at_start;
};

static struct partition *partition_new(struct nemesis_context *context)
{
    struct partition *partition = memory_zalloc(sizeof *partition);
    partition->cut_packets_at_start = network_count(context->network).cut;
    return partition;
}

static uint64_t packets_cut(struct nemesis_context *context, const struct partition *partition)
{
    return network_count(context->network).cut - partition->cut_packets_at_start;
}

static void set_cut(struct nemesis_context *context, uint32_t from, uint32_t to, bool cut)
{
    struct network_fault fault = network_fault_of(context->network, from, to);
    fault.cut = cut;
    network_set_fault(context->network, from, to, fault);
}

static void cut_link(struct nemesis_context *context, struct partition *partition, uint32_t from,
                     uint32_t to)
{
    if (!partition->cut[from][to]) {
        partition->cut[from][to] = true;
        partition->count++;
        set_cut(context, from, to, true);
    }
}

static void heal_all(struct nemesis_context *context, struct partition *partition)
{
    for (uint32_t from = 1; from <= NETWORK_HOSTS; from++) {
        for (uint32_t to = 1; to <= NETWORK_HOSTS; to++) {
            if (partition->cut[from][to]) {
                partition->cut[from][to] = false;
                set_cut(context, from, to, false);
            }
        }
    }
    partition->count = 0;
}

/* ---- sides ---- */

#define SIDE_ONE  1u
#define SIDE_TWO  2u
#define SIDE_BOTH 3u

struct sides {
    uint8_t of_host[NETWORK_HOSTS + 1]; /* each host's SIDE_ bits; 0 if it is unaffected */
};

static void assign_client_sides(struct nemesis_context *context, struct sides *sides)
{
    struct host_list clients = nemesis_client_hosts(context);
    uint32_t first = nemesis_draw(context, 2);
    nemesis_shuffle(context, &clients);
    for (uint32_t i = 0; i < clients.count; i++) {
        sides->of_host[clients.ids[i]] = (i + first) % 2 == 0 ? SIDE_ONE : SIDE_TWO;
    }
}

static void write_side(struct buffer *value, struct nemesis_context *context,
                       const struct sides *sides, uint32_t side)
{
    struct host_list hosts = {.count = 0};
    for (uint32_t host = 1; host <= NETWORK_HOSTS; host++) {
        if ((sides->of_host[host] & side) != 0) {
            hosts.ids[hosts.count++] = host;
        }
    }
    nemesis_write_hosts(value, context, &hosts);
}

/* Cuts the links from side one to side two, and also the reverse links if `both_directions` is
 * true. Returns the new partition. */
static void *cut_sides(struct nemesis_context *context, const struct sides *sides,
                       bool both_directions, struct buffer *value)
{
    struct partition *partition = partition_new(context);
    for (uint32_t from = 1; from <= NETWORK_HOSTS; from++) {
        for (uint32_t to = 1; to <= NETWORK_HOSTS; to++) {
            /* Two hosts are `apart` if each has a side and they share none. A link between two
             * client hosts is never cut. */
            bool clients = from >= context->first_client_host && to >= context->first_client_host;
            bool apart = sides->of_host[from] != 0 && sides->of_host[to] != 0 &&
                         (sides->of_host[from] & sides->of_host[to]) == 0;
            if (apart && !clients && (both_directions || sides->of_host[from] == SIDE_ONE)) {
                cut_link(context, partition, from, to);
            }
        }
    }
    buffer_printf(value, both_directions ? "{:sides [" : "{:from ");
    write_side(value, context, sides, SIDE_ONE);
    buffer_printf(value, both_directions ? " " : " :no-word-to ");
    write_side(value, context, sides, SIDE_TWO);
    buffer_printf(value, both_directions ? "]}" : "}");
    return partition;
}

/* Assigns the first `side_one_count` nodes to side one and the rest to side two. */
static struct sides split(const struct host_list *nodes, uint32_t side_one_count)
{
    struct sides sides = {{0}};
    for (uint32_t i = 0; i < nodes->count; i++) {
        sides.of_host[nodes->ids[i]] = i < side_one_count ? SIDE_ONE : SIDE_TWO;
    }
    return sides;
}

static struct host_list shuffled_members(struct nemesis_context *context)
{
    struct host_list nodes = nemesis_members(context);
    nemesis_shuffle(context, &nodes);
    return nodes;
}

static bool start_one(struct nemesis_context *context, void **state, struct buffer *value,
                      struct error *)
{
    struct host_list nodes = shuffled_members(context);
    struct sides sides = split(&nodes, 1);
    assign_client_sides(context, &sides);
    *state = cut_sides(context, &sides, true, value);
    return true;
}

/* Leaves the leader alone or in the largest minority. Only the latter exposes a quorum that is one
 * node too small. */
static bool start_leader(struct nemesis_context *context, void **state, struct buffer *value,
                         struct error *)
{
    struct host_list nodes = nemesis_members_leader_first(context);
    uint32_t minority = (nodes.count - 1) / 2;
    bool keeps_followers = minority > 1 && (context->is_opening || nemesis_draw(context, 2) == 0);
    struct sides sides = split(&nodes, keeps_followers ? minority : 1);
    assign_client_sides(context, &sides);
    *state = cut_sides(context, &sides, true, value);
    return true;
}

static bool start_halves(struct nemesis_context *context, void **state, struct buffer *value,
                         struct error *)
{
    struct host_list nodes = shuffled_members(context);
    struct sides sides = split(&nodes, nodes.count / 2);
    assign_client_sides(context, &sides);
    *state = cut_sides(context, &sides, true, value);
    return true;
}

/* Splits the cluster in two, except for one bridge node that can reach both sides. */
static bool start_bridge(struct nemesis_context *context, void **state, struct buffer *value,
                         struct error *)
{
    struct host_list nodes = shuffled_members(context);
    struct sides sides = split(&nodes, nodes.count / 2);
    sides.of_host[nodes.ids[nodes.count - 1]] = SIDE_BOTH;
    assign_client_sides(context, &sides);
    *state = cut_sides(context, &sides, true, value);
    return true;
}

/* Drops packets from one side to the other, but not in the reverse direction. Sometimes the leader
 * is on the smaller side, where it either cannot send or cannot receive. */
static bool start_one_way(struct nemesis_context *context, void **state, struct buffer *value,
                          struct error *)
{
    struct host_list nodes = nemesis_draw(context, 2) == 0 ? nemesis_members_leader_first(context)
                                                           : shuffled_members(context);
    /* Side one gets from one node up to half of the nodes. */
    uint32_t side_one_count = 1 + (nodes.count > 2 ? nemesis_draw(context, nodes.count / 2) : 0);
    struct sides sides = split(&nodes, side_one_count);
    assign_client_sides(context, &sides);
    if (nemesis_draw(context, 2) == 0) {
        /* Swap the two sides, which reverses the direction of the cut. */
        for (uint32_t host = 1; host <= NETWORK_HOSTS; host++) {
            if (sides.of_host[host] == SIDE_ONE) {
                sides.of_host[host] = SIDE_TWO;
            } else if (sides.of_host[host] == SIDE_TWO) {
                sides.of_host[host] = SIDE_ONE;
            }
        }
    }
    *state = cut_sides(context, &sides, false, value);
    return true;
}

/* Arranges the nodes in a ring, so that each node reaches a different majority. Three nodes form a
 * chain instead, whose ends cannot reach each other. */
static bool start_ring(struct nemesis_context *context, void **state, struct buffer *value,
                       struct error *)
{
    struct host_list nodes = shuffled_members(context);
    struct partition *partition = partition_new(context);
    /* Each node reaches this many neighbours in each direction. Together with the node itself,
     * that is the smallest odd number of nodes that is a majority: 3 of 5, or 5 of 7. */
    uint32_t reach = (nodes.count / 2 + 1) / 2;
    /* In a ring this small every node would reach all others, so cut one link. */
    if (2 * reach + 1 >= nodes.count && nodes.count > 1) {
        cut_link(context, partition, nodes.ids[0], nodes.ids[1]);
        cut_link(context, partition, nodes.ids[1], nodes.ids[0]);
    }
    /* Node i + k is k steps ahead and nodes.count - k steps behind. Cut the link to it if both
     * distances exceed `reach`. */
    for (uint32_t i = 0; i < nodes.count; i++) {
        for (uint32_t k = reach + 1; k + reach < nodes.count; k++) {
            cut_link(context, partition, nodes.ids[i], nodes.ids[(i + k) % nodes.count]);
        }
    }
    buffer_printf(value, "{:ring ");
    nemesis_write_hosts(value, context, &nodes);
    buffer_printf(value, " :cuts %u}", partition->count);
    *state = partition;
    return true;
}

static bool stop(struct nemesis_context *context, void *state, struct buffer *value, struct error *)
{
    struct partition *partition = state;
    buffer_printf(value, "{:mended %u :packets %" PRIu64 "}", partition->count,
                  packets_cut(context, partition));
    heal_all(context, partition);
    free(partition);
    return true;
}

/* ---- flapping: links are cut and restored repeatedly ---- */

struct flapping {
    struct partition partition;
    uint32_t flaps;
};

/* Heals the previous cuts. Then, with probability 2/3, cuts the links from one random node to
 * some of the others. Each such link is also cut in the reverse direction with probability 1/2. */
static bool flap(struct nemesis_context *context, void *state, struct error *)
{
    struct flapping *flapping = state;
    struct host_list nodes = shuffled_members(context);
    heal_all(context, &flapping->partition);
    if (nodes.count > 1 && nemesis_draw(context, 3) != 0) {
        uint32_t links = 1 + nemesis_draw(context, nodes.count - 1);
        for (uint32_t i = 0; i < links; i++) {
            cut_link(context, &flapping->partition, nodes.ids[0], nodes.ids[i + 1]);
            if (nemesis_draw(context, 2) == 0) {
                cut_link(context, &flapping->partition, nodes.ids[i + 1], nodes.ids[0]);
            }
        }
        flapping->flaps++;
    }
    return true;
}

static bool start_flapping(struct nemesis_context *context, void **state, struct buffer *value,
                           struct error *error)
{
    struct flapping *flapping = memory_zalloc(sizeof *flapping);
    flapping->partition.cut_packets_at_start = network_count(context->network).cut;
    buffer_printf(value, "{:every-ms %u}", NEMESIS_TICK_MS);
    *state = flapping;
    return flap(context, flapping, error);
}

static bool stop_flapping(struct nemesis_context *context, void *state, struct buffer *value,
                          struct error *)
{
    struct flapping *flapping = state;
    buffer_printf(value, "{:flaps %u :packets %" PRIu64 "}", flapping->flaps,
                  packets_cut(context, &flapping->partition));
    heal_all(context, &flapping->partition);
    free(flapping);
    return true;
}

#define KIND "partition"

const struct nemesis nemesis_partition_one = {
    .name = "partition-one",
    .kind = KIND,
    .help = "one node is cut off from the others",
    .min_nodes = 2,
    .start = start_one,
    .stop = stop,
};
const struct nemesis nemesis_partition_leader = {
    .name = "partition-leader",
    .kind = KIND,
    .help = "the leader is cut off from the majority",
    .min_nodes = 2,
    .start = start_leader,
    .stop = stop,
};
const struct nemesis nemesis_partition_halves = {
    .name = "partition-halves",
    .kind = KIND,
    .help = "a minority is partitioned from the majority",
    .min_nodes = 2,
    .start = start_halves,
    .stop = stop,
};
const struct nemesis nemesis_partition_bridge = {
    .name = "partition-bridge",
    .kind = KIND,
    .help = "the cluster splits in two, and only one node reaches both halves",
    .min_nodes = 3,
    .start = start_bridge,
    .stop = stop,
};
const struct nemesis nemesis_partition_majority_ring = {
    .name = "partition-majority-ring",
    .kind = KIND,
    .help = "each node reaches a different majority",
    .min_nodes = 3,
    .start = start_ring,
    .stop = stop,
};
const struct nemesis nemesis_partition_one_way = {
    .name = "partition-one-way",
    .kind = KIND,
    .help = "packets between two groups of nodes are dropped in one direction only",
    .min_nodes = 2,
    .start = start_one_way,
    .stop = stop,
};
const struct nemesis nemesis_links_flapping = {
    .name = "links-flapping",
    .kind = KIND,
    .help = "a node's links go down and up, several times a second",
    .min_nodes = 2,
    .start = start_flapping,
    .stop = stop_flapping,
    .tick = flap,
};
