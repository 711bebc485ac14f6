/* ports.c - a nemesis that blocks the leader's client port, while its peer port keeps working. */
#include <inttypes.h>
#include <stdlib.h>

#include "nemesis_helpers.h"

struct block {
    uint32_t id;
    uint64_t packets_before;
};

static bool start(struct nemesis_context *context, void **state, struct buffer *value,
                  struct error *)
{
    struct block *block = memory_zalloc(sizeof *block);
    *block = (struct block){nemesis_members_leader_first(context).ids[0],
                            network_count(context->network).blocked};
    *state = block;
    network_block_port(context->network, block->id, NODES_CLIENT_PORT);
    nemesis_write_host(value, context, block->id);
    return true;
}

static bool stop(struct nemesis_context *context, void *state, struct buffer *value, struct error *)
{
    struct block *block = state;
    network_block_port(context->network, block->id, 0);
    buffer_printf(value, "{:packets %" PRIu64 "}",
                  network_count(context->network).blocked - block->packets_before);
    free(block);
    return true;
}

const struct nemesis nemesis_client_port = {
    .name = "client-port",
    .kind = "client-port",
    .help = "a firewall drops all packets to the leader's client port",
    .min_nodes = 3,
    .start = start,
    .stop = stop,
};
