/*
 * register_node.c - RegisterNode: binds a node id to the first incarnation that registers under it.
 * An incarnation is a number that identifies one lifetime of a node's data directory.
 *
 * A node that returns with a different incarnation is refused. It has lost its disk, and with it
 * the votes and log entries that the cluster relies on.
 */
#include <stdlib.h>

#include "commands/command.h"
#include "records/store_access.h"

static bool load_node(struct ledger *ledger, uint64_t node_id, struct node_record *node)
{
    struct ledger_key key;
    struct bytes value;
    return ledger_get(ledger, ledger_key_node(&key, node_id), &value) &&
           node_record_decode(value, node, &ledger->error);
}

static enum ledger_verdict check(struct ledger *ledger, const struct ledger_command *command,
                                 struct ledger_result *result)
{
    struct node_record node;
    bool found = load_node(ledger, command->node_id, &node);
    if (found && node.incarnation != command->incarnation) {
        return LEDGER_ALREADY_EXISTS;
    }
    result->replayed = found;
    return LEDGER_OK;
}

static void apply(struct ledger *ledger, const struct ledger_command *command)
{
    const struct node_record node = {command->incarnation, ledger_now_ms(ledger)};
    struct ledger_key key;
    struct buffer *value = ledger_encode_buffer(ledger);
    node_record_encode(value, &node);
    ledger_put(ledger, ledger_key_node(&key, command->node_id), NULL, buffer_bytes(value), NULL);
    ledger->nodes_registered++;
}

void ledger_execute_register_node(struct ledger *ledger, const struct ledger_command *command,
                                  struct ledger_result *result)
{
    result->verdict = check(ledger, command, result);
    if (ledger_should_apply(ledger, result)) {
        apply(ledger, command);
    }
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
    if (!node_record_decode(value, &node, scan->error)) {
        scan->failed = true;
        return false;
    }
    if (!ledger_key_read_node(key, &node_id)) {
        scan->failed = true;
        return ledger_contradiction(scan->error, "invalid node key");
    }
    scan->visit(scan->context, node_id, node.incarnation);
    return true;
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
    *found = load_node(ledger, node_id, &node);
    *incarnation = node.incarnation;
    return ledger_take_error(ledger, error);
}

/* ---- clearing the registrations for a new cluster ---- */

struct node_hashes {
    uint64_t *ids;
    struct hash128 *hashes;
    size_t count;
};

static bool collect_node(void *context, struct bytes key, struct bytes value)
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

bool ledger_remove_node_registrations(struct ledger *ledger, struct error *error)
{
    /* A scan callback must not change the store, so collect the records first. Each record's hash
     * is needed to subtract the record from the state digest. */
    struct node_hashes nodes = {0};
    ledger_scan(ledger, LEDGER_KIND_NODE, bytes_of(NULL, 0), bytes_of(NULL, 0), collect_node,
                &nodes);
    for (size_t i = 0; i < nodes.count; i++) {
        struct ledger_key key;
        ledger_remove(ledger, ledger_key_node(&key, nodes.ids[i]), nodes.hashes[i]);
    }
    free(nodes.ids);
    free(nodes.hashes);
    if (nodes.count > 0) {
        ledger_store_digest(ledger);
    }
    return ledger_take_error(ledger, error);
}
