/* node_health.c - decides the status of each health service, and publishes it. */
#include "fatal.h"
#include "node_internal.h"

/* Returns true if this node may report SERVING for the health service "quorum". A voter always
 * may.
 *
 * A standby (a non-voting member) may do so only if the cluster can afford to lose a voter.
 * Kubernetes may evict any one pod, including a voter, while all pods are ready. A standby that is
 * not ready prevents that eviction. */
static bool counts_for_quorum(const struct node *node)
{
    struct replica_member members[LIMIT_NODES];
    size_t count = replica_members(core_replica(node->core), members, LIMIT_NODES);
    size_t voters = 0;
    bool is_voter = false;
    for (size_t i = 0; i < count; i++) {
        if (members[i].role == REPLICA_VOTER) {
            voters++;
            is_voter |= members[i].id == node->options->id;
        }
    }
    /* Three voters are the fewest that keep a majority after losing one. */
    return is_voter || voters >= 3;
}

/* Returns true if a command that is sent to this serving node would be executed. */
static bool takes_commands(const struct node *node)
{
    return core_leads(node->core)
               ? core_executes_commands(node->core)
               : !core_facts(node->core)->is_read_only && port_probes_leader_serves(&node->probes);
}

/* The age of the state is known from the moment at which the node first catches up with a leader.
 * It stays known, so lag under load cannot make the health status flap. */
static bool is_follower_ready(const struct node *node)
{
    uint64_t age_ms;
    return core_state_age(node->core, &age_ms) && forwarder_leader(node->peers.forwarder) != NULL;
}

void node_publish_health(struct node *node, bool serving)
{
    node->metrics.takes_commands = serving && takes_commands(node);
    node->reported.counts_for_quorum = serving && counts_for_quorum(node);
    rpc_server_set_serving(node->server, "", serving);
    rpc_server_set_serving(node->server, "holdfast.v1.Ledger", serving);
    rpc_server_set_serving(node->server, "commands", node->metrics.takes_commands);
    rpc_server_set_serving(node->server, "quorum", node->reported.counts_for_quorum);
}

/* Updates the health status, and logs any change. A node is SERVING only if it can answer with
 * normal latency. In particular, load balancers and rolling restarts must not rely on a node that
 * is still replaying its log after a restart. */
void node_update_health(struct node *node)
{
    /* A joining node has no ledger until it has received a snapshot. */
    bool has_ledger = core_applied_index(node->core) > 0;
    bool serving = has_ledger && core_can_serve(node->core) && !fence_is_set(&node->peers.fence) &&
                   node->siblings.state == SIBLING_CHECK_PASSED &&
                   (core_leads(node->core) || is_follower_ready(node));
    if (node->stopping.state != STOPPING_NONE) {
        return;
    }
    /* Even if the overall status is unchanged, the status of "commands" or "quorum" may have
     * changed. */
    if (serving == node->metrics.is_serving) {
        if (serving && (node->metrics.takes_commands != takes_commands(node) ||
                        node->reported.counts_for_quorum != counts_for_quorum(node))) {
            node_publish_health(node, serving);
        }
        return;
    }
    uint64_t now = node_now_ms();
    log_info(serving ? "serving" : "not-serving", LOG_NUMBER("term", core_term(node->core)),
             LOG_NUMBER("leader", core_leader_id(node->core)),
             LOG_NUMBER("applied", core_applied_index(node->core)),
             LOG_NUMBER("after_ms", now - node->reported.serving_since_ms));
    node->metrics.is_serving = serving;
    node->reported.serving_since_ms = now;
    node_publish_health(node, serving);
}
