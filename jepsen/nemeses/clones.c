/*
 * clones.c - a nemesis that starts a copy of a running node at another address. It runs alone,
 * because a partition could hide the copy.
 */
#include "nemesis_helpers.h"

static bool start(struct nemesis_context *context, void **state, struct buffer *value,
                  struct error *error)
{
    uint32_t id = nemesis_members_leader_first(context).ids[nemesis_draw(context, 2)];
    *state = NULL;
    nemesis_write_host(value, context, id);
    return nodes_start_clone(context->nodes, id, error);
}

static bool stop(struct nemesis_context *context, void *, struct buffer *, struct error *error)
{
    return nodes_remove_clone(context->nodes, error);
}

const struct nemesis nemesis_clone = {
    .name = "clone",
    .kind = "clone",
    .help = "a copy of a running node starts at another address",
    .destroys = true,
    .min_nodes = 3,
    .start = start,
    .stop = stop,
};
