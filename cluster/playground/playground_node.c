/* playground_node.c - see playground_node.h. */
#include "playground_node.h"

#include <assert.h>
#include <errno.h>
#include <stdio.h>
#include <sys/stat.h>

#include "base/shell.h"

void playground_nodes_init(struct playground_node *nodes, const char *directory,
                           const struct playground_layout *layout)
{
    int count = layout->nodes;
    assert(count >= 1 && count <= PLAYGROUND_NODES);
    for (int i = 0; i < count; i++) {
        struct playground_node *node = &nodes[i];
        char title[24];
        char name[24];
        *node = (struct playground_node){.id = i + 1};
        snprintf(title, sizeof title, "node %d", node->id);
        snprintf(name, sizeof name, "node-%d", node->id);
        playground_process_init(&node->process, title, directory, name,
                                playground_path(directory, name, ""));
        int port = layout->port + i;
        snprintf(node->listen_address, sizeof node->listen_address, "%s:%d", layout->listen_host,
                 port);
        snprintf(node->client_address, sizeof node->client_address, PLAYGROUND_HOST ":%d", port);
        snprintf(node->peer_address, sizeof node->peer_address, PLAYGROUND_HOST ":%d",
                 port + count);
    }
}

void playground_endpoints(const struct playground_node *nodes, int count, struct buffer *out)
{
    for (int i = 0; i < count; i++) {
        buffer_printf(out, "%s%s", i > 0 ? "," : "", nodes[i].client_address);
    }
}

bool playground_node_prepare(const struct playground_node *node, const char *holdfastd,
                             struct bytes options, struct error *error)
{
    /* The path of the data directory also serves as the argument that identifies the process. */
    const char *data = node->process.identifying_arg;
    if (mkdir(data, 0700) != 0 && errno != EEXIST) {
        return error_set(error, "cannot create %s: %s", data, strerror(errno));
    }
    struct buffer command_line = {0};
    shell_append_quoted(&command_line, holdfastd);
    buffer_printf(&command_line, " --id %d --data ", node->id);
    shell_append_quoted(&command_line, data);
    buffer_printf(&command_line, " --client-address %s --peer-address %s", node->listen_address,
                  node->peer_address);
    if (strcmp(node->listen_address, node->client_address) != 0) {
        buffer_printf(&command_line, " --advertise-client %s", node->client_address);
    }
    buffer_append_bytes(&command_line, options);
    bool ok = playground_process_write_script(&node->process, buffer_bytes(&command_line), error);
    buffer_free(&command_line);
    return ok;
}
