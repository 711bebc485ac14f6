/*
 * hello.c - validates a hello, the message with which a node identifies itself on a new connection.
 *
 * The checks are ordered to give the most useful error. The protocol version comes first, because
 * the other fields depend on it. The cluster id and the node ids follow. transport_admits
 * separately checks whether the node was removed from the cluster, and whether it has the expected
 * data directory (incarnation).
 */
#include "hello.h"

#include <inttypes.h>

#include "base/address.h"

bool hello_check(const struct hello *ours, const struct hello *theirs, struct error *why)
{
    if (theirs->protocol_version != ours->protocol_version) {
        return error_set(why,
                         "node %" PRIu64 " uses peer protocol %" PRIu32 ", but node %" PRIu64
                         " uses %" PRIu32 "; run releases with a common protocol version",
                         theirs->node_id, theirs->protocol_version, ours->node_id,
                         ours->protocol_version);
    }
    if (theirs->cluster_id != ours->cluster_id) {
        return error_set(why,
                         "node %" PRIu64 " belongs to cluster %016" PRIx64 ", node %" PRIu64
                         " to cluster %016" PRIx64
                         ": check --initial-cluster or --cluster-id on the misconfigured node; if "
                         "it was never a member, restart it with an empty directory",
                         theirs->node_id, theirs->cluster_id, ours->node_id, ours->cluster_id);
    }
    if (theirs->is_outdated) {
        return error_set(why,
                         "node %" PRIu64 " runs a release that is too old for node %" PRIu64
                         "; upgrade it. A rolling upgrade must start from the previous release",
                         theirs->node_id, ours->node_id);
    }
    if (theirs->node_id == 0) {
        return error_set(why, "a node without an id connected to node %" PRIu64, ours->node_id);
    }
    if (theirs->node_id == ours->node_id) {
        return error_set(why,
                         "node %" PRIu64
                         " received a connection from a node with the same id; give each node its "
                         "own id, and check that no peer address points back to it",
                         ours->node_id);
    }
    if (theirs->to_node_id != ours->node_id) {
        return error_set(why,
                         "node %" PRIu64 " dialed node %" PRIu64 " but reached node %" PRIu64
                         "; check the peer addresses",
                         theirs->node_id, theirs->to_node_id, ours->node_id);
    }
    if (theirs->purpose != HELLO_MESSAGES && theirs->purpose != HELLO_BULK) {
        return error_set(why,
                         "node %" PRIu64 " requested connection type %" PRIu32
                         ", which node %" PRIu64 " does not support; run compatible releases",
                         theirs->node_id, theirs->purpose, ours->node_id);
    }
    struct address address;
    struct error parse_error;
    if (theirs->client_address[0] != '\0' &&
        !address_parse(theirs->client_address, ADDRESS_TO_CONNECT, &address, &parse_error)) {
        return error_set(why, "node %" PRIu64 " advertises an invalid client address: %s",
                         theirs->node_id, parse_error.text);
    }
    if (theirs->peer_address[0] != '\0' &&
        !address_parse(theirs->peer_address, ADDRESS_TO_CONNECT, &address, &parse_error)) {
        return error_set(why, "node %" PRIu64 " advertises an invalid peer address: %s",
                         theirs->node_id, parse_error.text);
    }
    return true;
}

static bool has_ancestor(const struct hello *hello, uint64_t cluster_id)
{
    bool is_found = cluster_id == hello->predecessor_id;
    for (size_t i = 0; i < hello->ancestry.count; i++) {
        is_found |= cluster_id == hello->ancestry.cluster_ids[i];
    }
    return is_found && cluster_id != 0;
}

bool hello_is_successor(const struct hello *successor, const struct hello *ancestor)
{
    return successor->cluster_id != ancestor->cluster_id &&
           has_ancestor(successor, ancestor->cluster_id);
}

bool hello_is_related(const struct hello *ours, const struct hello *theirs)
{
    bool is_related =
        has_ancestor(ours, theirs->cluster_id) || has_ancestor(ours, theirs->predecessor_id);
    for (size_t i = 0; i < theirs->ancestry.count; i++) {
        is_related |= has_ancestor(ours, theirs->ancestry.cluster_ids[i]);
    }
    return is_related && theirs->cluster_id != ours->cluster_id;
}

bool hello_is_recovered_later(const struct hello *ours, const struct hello *theirs)
{
    return ours->ancestry.recovered_ms > 0 &&
           theirs->ancestry.recovered_ms > ours->ancestry.recovered_ms &&
           !has_ancestor(ours, theirs->cluster_id);
}

bool hello_is_older(const struct hello *hello, uint64_t session, uint64_t connection)
{
    return hello->session == session && hello->connection <= connection;
}
