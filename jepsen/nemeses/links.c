/*
 * links.c - nemeses (fault injectors) that degrade network links by delaying, reordering,
 * duplicating, dropping or rate-limiting packets.
 *
 * Most faults affect all links of some or all nodes, in both directions and including the links to
 * clients. links-late affects only the packets from clients to some nodes. Only partitions.c cuts
 * links completely. A cut link stays cut when a fault in this file starts or stops. `stop` records
 * how many packets were affected in each way.
 *
 * These nemeses cannot fail.
 */
#include "nemesis_helpers.h"

#include <inttypes.h>
#include <stdlib.h>

/* The state of a link fault. */
struct bad_links {
    bool affected[NETWORK_HOSTS + 1];
    bool is_from_clients; /* true if only packets from clients to the affected hosts are hit */
    uint32_t ticks;       /* ticks so far, for a fault that turns on and off */
    struct network_fault fault;
    struct network_counts before;
};

/* Sets the link's fault. The link's current `cut` flag is kept, because partitions.c controls
 * it. To clear a fault, callers pass {.cut = false}, which is simply an all-zero struct. */
static void set_link(struct nemesis_context *context, uint32_t from, uint32_t to,
                     struct network_fault fault)
{
    fault.cut = network_fault_of(context->network, from, to).cut;
    network_set_fault(context->network, from, to, fault);
}

static bool is_affected(const struct bad_links *links, uint32_t from, uint32_t to, bool is_client)
{
    if (links->is_from_clients) {
        return is_client && links->affected[to];
    }
    return from != to && (links->affected[from] || links->affected[to]);
}

static void set_links(struct nemesis_context *context, const struct bad_links *links,
                      struct network_fault fault)
{
    /* List the client hosts first and then the nodes, so that an index below client_count is a
     * client. */
    struct host_list hosts = nemesis_client_hosts(context);
    uint32_t client_count = hosts.count;
    for (uint32_t id = 1; id <= nodes_last(context->nodes); id++) {
        hosts.ids[hosts.count++] = id;
    }
    for (uint32_t i = 0; i < hosts.count; i++) {
        for (uint32_t k = 0; k < hosts.count; k++) {
            uint32_t from = hosts.ids[i];
            uint32_t to = hosts.ids[k];
            if (is_affected(links, from, to, i < client_count)) {
                set_link(context, from, to, fault);
            }
        }
    }
}

static bool apply_fault(struct nemesis_context *context, struct host_list nodes,
                        bool is_from_clients, struct network_fault fault, void **state,
                        struct buffer *value)
{
    struct bad_links *links = memory_zalloc(sizeof *links);
    links->is_from_clients = is_from_clients;
    for (uint32_t i = 0; i < nodes.count; i++) {
        links->affected[nodes.ids[i]] = true;
    }
    links->fault = fault;
    links->before = network_count(context->network);
    set_links(context, links, fault);
    buffer_printf(value, "{:links-of ");
    nemesis_write_hosts(value, context, &nodes);
    buffer_printf(value,
                  " :delay-ms %u :jitter-ms %u :loss-permille %u :duplicate-permille %u"
                  " :bytes-per-second %" PRIu64 "}",
                  fault.delay_ms, fault.jitter_ms, fault.loss_permille, fault.duplicate_permille,
                  fault.bytes_per_second);
    *state = links;
    return true;
}

/* Applies the fault to all members or, half of the time, to a random number of them. */
static bool start(struct nemesis_context *context, struct network_fault fault, void **state,
                  struct buffer *value)
{
    struct host_list nodes = nemesis_members(context);
    nemesis_shuffle(context, &nodes);
    if (nemesis_draw(context, 2) == 0) {
        nodes.count = 1 + nemesis_draw(context, nodes.count);
    }
    return apply_fault(context, nodes, false, fault, state, value);
}

static bool stop(struct nemesis_context *context, void *state, struct buffer *value, struct error *)
{
    struct bad_links *links = state;
    struct network_counts now = network_count(context->network);
    buffer_printf(
        value,
        "{:delayed %" PRIu64 " :lost %" PRIu64 " :duplicated %" PRIu64 " :overflowed %" PRIu64 "}",
        now.delayed - links->before.delayed, now.lost - links->before.lost,
        now.duplicated - links->before.duplicated, now.overflowed - links->before.overflowed);
    set_links(context, links, (struct network_fault){.cut = false});
    free(links);
    return true;
}

/* One form slows a single follower. The others then commit at full speed, so writes overtake any
 * stale read on that follower. Its round trip is longer than the heartbeat interval, so it also
 * repeats its requests and receives late answers. */
static bool start_slow(struct nemesis_context *context, void **state, struct buffer *value,
                       struct error *)
{
    struct network_fault fault = {.jitter_ms = nemesis_draw(context, 50)};
    if (context->is_opening || nemesis_draw(context, 3) == 0) {
        struct host_list nodes = nemesis_members_leader_first(context);
        struct host_list follower = {.ids = {nodes.ids[nodes.count - 1]}, .count = 1};
        fault.delay_ms = 150 + nemesis_draw(context, 50);
        return apply_fault(context, follower, false, fault, state, value);
    }
    fault.delay_ms = 10 + nemesis_draw(context, 190);
    return start(context, fault, state, value);
}

static bool start_lossy(struct nemesis_context *context, void **state, struct buffer *value,
                        struct error *)
{
    return start(context, (struct network_fault){.loss_permille = 10 + nemesis_draw(context, 190)},
                 state, value);
}

static bool start_reordering(struct nemesis_context *context, void **state, struct buffer *value,
                             struct error *)
{
    return start(context,
                 (struct network_fault){.jitter_ms = 5 + nemesis_draw(context, 95),
                                        .duplicate_permille = 10 + nemesis_draw(context, 300)},
                 state, value);
}

static bool start_rate_limited(struct nemesis_context *context, void **state, struct buffer *value,
                               struct error *)
{
    return start(
        context,
        (struct network_fault){.bytes_per_second = 20000 + 1000 * nemesis_draw(context, 180)},
        state, value);
}

/*
 * links-late delays client requests for longer than the library's attempt timeout. A request
 * then reaches its node after the client has retried elsewhere and received a response. Up to
 * about half of the nodes are affected. The leader is always among them, because a client that
 * knows the leader sends to no other node.
 *
 * The fault turns on and off, so that connections can recover in between. Without that, a
 * connection would stay stalled. A request would then arrive together with its own cancellation,
 * and would not test late delivery.
 */
#define LATE_TICKS 6 /* length of each on and off phase, in ticks */

static bool start_late(struct nemesis_context *context, void **state, struct buffer *value,
                       struct error *)
{
    struct host_list nodes = nemesis_members_leader_first(context);
    nodes.count = 1 + nemesis_draw(context, (nodes.count + 1) / 2);
    return apply_fault(context, nodes, true,
                       (struct network_fault){.delay_ms = 1000 + nemesis_draw(context, 2000)},
                       state, value);
}

static bool tick_late(struct nemesis_context *context, void *state, struct error *)
{
    struct bad_links *links = state;
    if (++links->ticks % LATE_TICKS == 0) {
        /* The fault is on in the even phases, starting with phase 0. */
        bool is_late = links->ticks / LATE_TICKS % 2 == 0;
        set_links(context, links, is_late ? links->fault : (struct network_fault){.cut = false});
    }
    return true;
}

#define KIND "links"

const struct nemesis nemesis_links_slow = {
    .name = "links-slow",
    .kind = KIND,
    .help = "packets are delayed by 10 to 200 ms each way, plus up to 50 ms of jitter",
    .start = start_slow,
    .stop = stop,
};
const struct nemesis nemesis_links_lossy = {
    .name = "links-lossy",
    .kind = KIND,
    .help = "1 to 20 percent of packets are lost",
    .start = start_lossy,
    .stop = stop,
};
const struct nemesis nemesis_links_untidy = {
    .name = "links-untidy",
    .kind = KIND,
    .help = "packets are reordered, and up to a third are duplicated",
    .start = start_reordering,
    .stop = stop,
};
const struct nemesis nemesis_links_late = {
    .name = "links-late",
    .kind = KIND,
    .help = "client requests to some nodes are intermittently delayed by 1 to 3 s, and time out",
    .start = start_late,
    .stop = stop,
    .tick = tick_late,
};
const struct nemesis nemesis_links_narrow = {
    .name = "links-narrow",
    .kind = KIND,
    .help = "links are limited to between 20 and 200 kB per second",
    .start = start_rate_limited,
    .stop = stop,
};
