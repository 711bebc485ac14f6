/*
 * playground_probe.c - see playground_probe.h.
 *
 * Each node has its own client. A client that knew all nodes would retry at another node, and so
 * hide a node that is not ready. Tools such as curl call a single node and do not retry.
 */
#include "playground_probe.h"

bool playground_probe_open(struct playground_probe *probe, struct cli *cli,
                           const struct playground_node *nodes, int count)
{
    *probe = (struct playground_probe){.nodes = nodes, .count = count};
    for (int i = 0; i < count; i++) {
        /* Let cli_open create a client for this node alone, and then take it over. Leader hints are
         * disabled, so that the client is not redirected to another node. */
        cli->endpoints = nodes[i].client_address;
        if (!cli_open(cli)) {
            return false;
        }
        hf_client_set_leader_hints(cli->client, false);
        probe->clients[i] = cli->client;
        cli->client = NULL;
    }
    return true;
}

void playground_probe_close(struct playground_probe *probe)
{
    for (int i = 0; i < probe->count; i++) {
        hf_client_close(probe->clients[i]);
        probe->clients[i] = NULL;
    }
}

static bool check_reply(struct playground_probe *probe, int node, hf_verdict verdict,
                        const char *message)
{
    probe->is_denied = verdict == HF_DENIED;
    return verdict == HF_OK ||
           error_set(&probe->problem, "node %d: %s", probe->nodes[node].id, message);
}

static bool is_member(const hf_status *leader, int id)
{
    for (size_t i = 0; i < leader->member_count; i++) {
        if (leader->members[i].node_id == (uint64_t)id) {
            return true;
        }
    }
    return false;
}

static bool node_serves(struct playground_probe *probe, int node, const hf_status *status,
                        const hf_call_options *options)
{
    int id = probe->nodes[node].id;
    if (status->state != HF_SERVER_LEADER && status->leader_client_address[0] == '\0') {
        return error_set(&probe->problem, "node %d does not know the leader", id);
    }
    /* Read one stock level, to prove that the node can serve a linearizable read. */
    hf_stock_list *list;
    hf_verdict verdict = hf_list_stock(probe->clients[node], 1, NULL, options, &list);
    bool serves = check_reply(probe, node, verdict, list->message);
    hf_free(list);
    return serves;
}

bool playground_probe_is_ready(struct playground_probe *probe, bool is_new, uint32_t timeout_ms)
{
    const hf_call_options options = {.timeout_ms = timeout_ms};
    hf_status *statuses[PLAYGROUND_NODES] = {0};
    const hf_status *leader = NULL;
    bool ready = true;
    probe->answers = 0;
    for (int i = 0; ready && i < probe->count; i++) {
        hf_verdict verdict = hf_get_status(probe->clients[i], probe->nodes[i].client_address,
                                           &options, &statuses[i]);
        ready = check_reply(probe, i, verdict, statuses[i]->message);
        if (ready) {
            probe->answers++;
        }
        if (ready && statuses[i]->state == HF_SERVER_LEADER) {
            leader = statuses[i];
        }
    }
    probe->has_leader = leader != NULL;
    if (ready && leader == NULL) {
        error_set(&probe->problem, "no node has won an election");
        ready = false;
    }
    /* Skip nodes that are not members. A node that was removed from the cluster in an earlier run
     * never serves again. */
    for (int i = 0; ready && i < probe->count; i++) {
        ready =
            !is_member(leader, probe->nodes[i].id) || node_serves(probe, i, statuses[i], &options);
    }
    /* A new cluster starts at a low ledger version, and refuses the commands of later versions.
     * Wait until it has raised its version to the highest one that the nodes know. */
    for (int i = 0; ready && is_new && i < probe->count; i++) {
        ready = statuses[i]->ledger_version == statuses[i]->ledger_version_known ||
                error_set(&probe->problem, "node %d has not raised its ledger version",
                          probe->nodes[i].id);
    }
    for (int i = 0; i < probe->count; i++) {
        hf_free(statuses[i]);
    }
    return ready;
}
