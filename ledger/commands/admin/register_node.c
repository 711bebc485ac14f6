/*
 * register_node.c - RegisterNode: the first incarnation registered under a node id stays. A node
 * that comes back with another one has lost its disk, and with it the promises that the cluster
 * counts on: it is refused.
 */
#include <stdlib.h>

#include "machine.h"

static bool load_node(struct ledger *ledger, uint64_t node_id, struct node_record *node,
                      bool *found, struct error *error)
{
    struct ledger_key key;
    ledger_key_node(&key, node_id);
    struct bytes value;
    if (!ledger_load(ledger, &key, &value, found, error)) {
        return false;
    }
    return !*found || node_record_decode(value, node, error);
}

bool ledger_register_node(struct ledger *ledger, const struct ledger_command *command,
                          struct ledger_result *result, struct error *error)
{
    struct node_record node = {0};
    bool found;
    if (!load_node(ledger, command->node_id, &node, &found, error)) {
        return false;
    }
    if (found) {
        bool same = node.incarnation == command->incarnation;
        result->verdict = same ? LEDGER_OK : LEDGER_ALREADY_EXISTS;
        result->replayed = same;
        return true;
    }
    result->verdict = LEDGER_OK;
    ledger->nodes_registered++;
    node = (struct node_record){command->incarnation, ledger_now_ms(ledger)};
    struct ledger_key key;
    ledger_key_node(&key, command->node_id);
    struct buffer *value = ledger_value(ledger);
    node_record_encode(value, &node);
    return ledger_put(ledger, &key, NULL, buffer_bytes(value), NULL, error);
}

struct node_scan {
    ledger_node_visit visit;
    void *context;
    struct error *error;
    bool failed;
};

static bool visit_node(void *context, struct bytes key, struct bytes value)
{
    struct node_scan *scan = context;
    struct node_record node;
    uint64_t node_id;
    scan->failed = !node_record_decode(value, &node, scan->error) ||
                   (!ledger_key_read_node(key, &node_id) &&
                    !ledger_contradiction(scan->error, "invalid node key"));
    if (!scan->failed) {
        scan->visit(scan->context, node_id, node.incarnation);
    }
    return !scan->failed;
}

bool ledger_list_nodes(struct ledger *ledger, ledger_node_visit visit, void *context,
                       struct error *error)
{
    struct node_scan scan = {.visit = visit, .context = context, .error = error};
    return ledger->store.ops->scan(ledger->store.store, LEDGER_KIND_NODE, bytes_of(NULL, 0),
                                   bytes_of(NULL, 0), visit_node, &scan, error) &&
           !scan.failed;
}

uint64_t ledger_nodes_registered(const struct ledger *ledger)
{
    return ledger->nodes_registered;
}

bool ledger_node_incarnation(struct ledger *ledger, uint64_t node_id, uint64_t *incarnation,
                             bool *found, struct error *error)
{
    struct node_record node = {0};
    if (!load_node(ledger, node_id, &node, found, error)) {
        return false;
    }
    *incarnation = node.incarnation;
    return true;
}

/* ---- another cluster ---- */

struct node_hashes {
    uint64_t *ids;
    struct hash128 *hashes;
    size_t count;
};

static bool note_node(void *context, struct bytes key, struct bytes value)
{
    struct node_hashes *nodes = context;
    uint64_t node_id;
    if (ledger_key_read_node(key, &node_id)) {
        struct ledger_key full;
        ledger_key_node(&full, node_id);
        nodes->ids = memory_realloc(nodes->ids, (nodes->count + 1) * sizeof *nodes->ids);
        nodes->hashes = memory_realloc(nodes->hashes, (nodes->count + 1) * sizeof *nodes->hashes);
        nodes->ids[nodes->count] = node_id;
        nodes->hashes[nodes->count++] = ledger_record_hash(&full, value);
    }
    return true;
}

bool ledger_forget_nodes(struct ledger *ledger, struct error *error)
{
    struct node_hashes nodes = {0};
    bool forgotten =
        ledger->store.ops->scan(ledger->store.store, LEDGER_KIND_NODE, bytes_of(NULL, 0),
                                bytes_of(NULL, 0), note_node, &nodes, error);
    for (size_t i = 0; forgotten && i < nodes.count; i++) {
        struct ledger_key key;
        ledger_key_node(&key, nodes.ids[i]);
        forgotten = ledger_remove(ledger, &key, nodes.hashes[i], error);
    }
    free(nodes.ids);
    free(nodes.hashes);
    return forgotten && (nodes.count == 0 || ledger_store_digest(ledger, error));
}

OLD_STYLE_COMMAND(register_node)
