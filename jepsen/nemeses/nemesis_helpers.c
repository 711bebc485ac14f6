/* nemesis_helpers.c - selects nodes and formats host names for the nemeses. No function here can
 * fail. */
#include "nemesis_helpers.h"

#include <assert.h>

uint32_t nemesis_draw(struct nemesis_context *context, uint32_t n)
{
    assert(n > 0);
    return (uint32_t)(random_next(&context->random) % n);
}

void nemesis_shuffle(struct nemesis_context *context, struct host_list *ids)
{
    for (uint32_t i = ids->count; i > 1; i--) {
        uint32_t at = nemesis_draw(context, i);
        uint32_t id = ids->ids[i - 1];
        ids->ids[i - 1] = ids->ids[at];
        ids->ids[at] = id;
    }
}

struct host_list nemesis_members(struct nemesis_context *context)
{
    struct host_list members = {.count = 0};
    for (uint32_t id = 1; id <= nodes_last(context->nodes); id++) {
        enum node_process_state process_state = nodes_state(context->nodes, id);
        if (process_state != NODE_ABSENT && process_state != NODE_GONE) {
            members.ids[members.count++] = id;
        }
    }
    return members;
}

struct host_list nemesis_nodes_in_state(struct nemesis_context *context,
                                        enum node_process_state process_state)
{
    struct host_list found = {.count = 0};
    for (uint32_t id = 1; id <= nodes_last(context->nodes); id++) {
        if (nodes_state(context->nodes, id) == process_state) {
            found.ids[found.count++] = id;
        }
    }
    return found;
}

struct host_list nemesis_members_leader_first(struct nemesis_context *context)
{
    struct host_list members = nemesis_members(context);
    uint32_t leader = nodes_leader(context->nodes);
    nemesis_shuffle(context, &members);
    for (uint32_t i = 1; i < members.count; i++) {
        if (members.ids[i] == leader) {
            members.ids[i] = members.ids[0];
            members.ids[0] = leader;
        }
    }
    return members;
}

struct host_list nemesis_client_hosts(struct nemesis_context *context)
{
    struct host_list hosts = {.count = context->client_host_count};
    for (uint32_t i = 0; i < hosts.count; i++) {
        hosts.ids[i] = context->first_client_host + i;
    }
    return hosts;
}

void nemesis_write_host(struct buffer *out, const struct nemesis_context *context, uint32_t host)
{
    bool client = host >= context->first_client_host;
    buffer_printf(out, "\"%c%u\"", client ? 'c' : 'n',
                  client ? host - context->first_client_host + 1 : host);
}

void nemesis_write_hosts(struct buffer *out, const struct nemesis_context *context,
                         const struct host_list *hosts)
{
    buffer_printf(out, "[");
    for (uint32_t i = 0; i < hosts->count; i++) {
        buffer_printf(out, "%s", i > 0 ? " " : "");
        nemesis_write_host(out, context, hosts->ids[i]);
    }
    buffer_printf(out, "]");
}
