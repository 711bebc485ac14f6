/*
 * hints.c - follows leader hints: the leader addresses that nodes include in their replies. A
 * background probe first verifies that such an address belongs to the right cluster. See hints.h.
 *
 * No call waits for a probe. A failed probe only makes its endpoint suspect, which means that the
 * endpoint is avoided for a while.
 *
 * A "configured" endpoint is one that the application supplied. An endpoint that came from a hint
 * has an `identity`, which is the id that the node there is expected to have.
 */
#include "hints.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "codec/method.h"

#define PROBE_TIMEOUT_MS 3000

struct probe {
    struct hints *hints;
    size_t target;       /* the endpoint that is being verified */
    uint64_t generation; /* hints->generation when the probe began */
    uint64_t began_ms;
};

static struct endpoint *endpoint_at(struct hints *hints, size_t index)
{
    return &hints->connections->endpoints.items[index];
}

/* Returns the cluster id or node identity in a metadata field, or "" if the field is absent or
 * malformed. */
static const char *read_id(const struct rpc_outcome *outcome, const char *name, size_t max_len)
{
    const char *text = rpc_outcome_metadata(outcome, name);
    size_t len = text != NULL ? strspn(text, "0123456789abcdef.") : 0;
    return len >= CLUSTER_ID_DIGITS && len <= max_len && text[len] == '\0' ? text : "";
}

/* ---- probes ---- */

/* Returns false if the probe's result must be ignored, because the client is closing or the hints
 * were invalidated after the probe began. */
static bool is_current(const struct probe *probe)
{
    return !probe->hints->connections->closing && probe->generation == probe->hints->generation;
}

static void end_probe(struct probe *probe, bool is_verified)
{
    struct hints *hints = probe->hints;
    struct endpoints *endpoints = &hints->connections->endpoints;
    uint64_t now_ms = uv_now(hints->connections->loop);
    if (is_current(probe) && is_verified) {
        endpoint_at(hints, probe->target)->is_verified = true;
        endpoints_leader_named(endpoints, probe->target, now_ms);
    } else if (is_current(probe)) {
        endpoints_failed(endpoints, probe->target, probe->began_ms, now_ms);
    }
    endpoint_at(hints, probe->target)->is_probing = false;
    endpoints_end(endpoints, probe->target);
    free(probe);
}

static void on_health(void *context, const struct rpc_outcome *outcome)
{
    struct probe *probe = context;
    const struct endpoint *target = endpoint_at(probe->hints, probe->target);
    const char *cluster = read_id(outcome, RPC_CLUSTER, CLUSTER_ID_DIGITS);
    /* A configured endpoint only has to be reachable. An identity begins with a cluster id. */
    bool is_expected =
        target->origin == ENDPOINT_CONFIGURED ||
        (cluster[0] != '\0' && strncmp(target->identity, cluster, CLUSTER_ID_DIGITS) == 0);
    end_probe(probe, outcome->status == RPC_OK && is_expected);
}

static void probe_if_due(struct hints *hints, size_t target)
{
    struct endpoint *entry = endpoint_at(hints, target);
    uint64_t now_ms = uv_now(hints->connections->loop);
    if (entry->is_verified || entry->is_probing || endpoint_is_suspect(entry, now_ms)) {
        return;
    }
    struct probe *probe = memory_alloc(sizeof *probe);
    *probe = (struct probe){hints, target, hints->generation, now_ms};
    entry->is_probing = true;
    endpoints_begin(&hints->connections->endpoints, target, now_ms);
    struct rpc_metadata metadata[HINTS_METADATA];
    size_t count = hints_metadata(hints, target, metadata);
    rpc_client_call(entry->connection, HEALTH_CHECK, bytes_of(NULL, 0), now_ms + PROBE_TIMEOUT_MS,
                    metadata, count, on_health, probe);
}

/* ---- hints in replies ---- */

/* Marks all endpoints that came from hints as unverified. The results of running probes will be
 * ignored. */
static void invalidate_hints(struct hints *hints)
{
    hints->generation++;
    for (size_t i = 0; i < hints->connections->endpoints.count; i++) {
        struct endpoint *entry = endpoint_at(hints, i);
        if (entry->origin != ENDPOINT_CONFIGURED) {
            entry->is_verified = false;
            entry->identity[0] = '\0';
        }
    }
}

/* Returns true if `cluster` is retired, which means that another cluster has reported being its
 * replacement. This happens after a restore, for example. */
static bool is_retired(const struct hints *hints, const char *cluster)
{
    return cluster[0] != '\0' && strstr(hints->retired, cluster) != NULL;
}

/* Inserts the cluster id at the front of the retired list. If the list is full, the oldest id is
 * dropped. */
static void retire(struct hints *hints, const char *cluster)
{
    if (cluster[0] == '\0' || is_retired(hints, cluster)) {
        return;
    }
    /* Each id takes one slot: its digits, and then a comma or the final NUL. */
    size_t slot = CLUSTER_ID_DIGITS + 1;
    bool is_first = hints->retired[0] == '\0';
    memmove(hints->retired + slot, hints->retired, sizeof hints->retired - slot);
    memcpy(hints->retired, cluster, CLUSTER_ID_DIGITS);
    hints->retired[CLUSTER_ID_DIGITS] = is_first ? '\0' : ',';
    hints->retired[sizeof hints->retired - 1] = '\0';
}

static void follow_hint(struct hints *hints, const struct rpc_outcome *outcome)
{
    const char *address = rpc_outcome_metadata(outcome, RPC_LEADER);
    if (address == NULL || address[0] == '\0' || hints->are_ignored) {
        return;
    }
    /* The error is ignored. The hint is not essential, because followers forward calls. */
    struct error error;
    size_t index = connections_find_or_add(hints->connections, address, ENDPOINT_LEADER, &error);
    if (index == ENDPOINT_NONE || endpoint_at(hints, index)->is_probing) {
        return;
    }
    struct endpoint *entry = endpoint_at(hints, index);
    const char *identity = read_id(outcome, RPC_LEADER_ID, ENDPOINT_IDENTITY_BYTES);
    /* An address that is not configured stays verified only if the hint gives the same identity as
     * before. Otherwise, store the new identity for the next probe to check. */
    bool stays_verified = entry->is_verified && strcmp(identity, entry->identity) == 0;
    if (entry->origin != ENDPOINT_CONFIGURED && !stays_verified) {
        entry->is_verified = false;
        snprintf(entry->identity, sizeof entry->identity, "%s", identity);
    }
    endpoints_leader_named(&hints->connections->endpoints, index, uv_now(hints->connections->loop));
    probe_if_due(hints, index);
}

/* Probes the addresses from earlier hints. If all configured endpoints are down, no new hint will
 * arrive, so these addresses are the only way to reach the cluster. */
static void probe_earlier_hints(struct hints *hints, size_t failed)
{
    for (size_t i = 0; i < hints->connections->endpoints.count; i++) {
        if (i != failed && endpoint_at(hints, i)->identity[0] != '\0') {
            probe_if_due(hints, i);
        }
    }
}

void hints_learn(struct hints *hints, size_t index, const struct rpc_outcome *outcome,
                 bool has_failed)
{
    struct endpoint *entry = endpoint_at(hints, index);
    const char *cluster = read_id(outcome, RPC_CLUSTER, CLUSTER_ID_DIGITS);
    if (!endpoint_is_usable(entry) || is_retired(hints, cluster)) {
        /* Ignore the reply: the endpoint became unusable, or its cluster was retired, after this
         * attempt began. */
        return;
    }
    if (entry->origin == ENDPOINT_CONFIGURED) {
        entry->is_verified = true;
        /* Configured endpoints decide which cluster is the right one. If they report a new id, the
         * addresses from earlier hints may belong to the wrong cluster. */
        if (cluster[0] != '\0' && strcmp(cluster, hints->cluster) != 0) {
            memcpy(hints->cluster, cluster, sizeof hints->cluster);
            invalidate_hints(hints);
        }
    }
    retire(hints, read_id(outcome, RPC_PREDECESSOR, CLUSTER_ID_DIGITS));
    follow_hint(hints, outcome);
    if (has_failed) {
        /* An error without a cluster id might come from a server other than the expected node, so
         * the endpoint must be verified again. An error with a cluster id does come from that node,
         * for example during an election. */
        if (cluster[0] == '\0') {
            entry->is_verified = false;
        }
        probe_earlier_hints(hints, index);
    }
}

size_t hints_metadata(const struct hints *hints, size_t index, struct rpc_metadata *metadata)
{
    const struct endpoint *entry = &hints->connections->endpoints.items[index];
    size_t count = 0;
    if (entry->identity[0] != '\0') {
        metadata[count++] = (struct rpc_metadata){RPC_EXPECT, entry->identity};
    }
    if (hints->retired[0] != '\0') {
        metadata[count++] = (struct rpc_metadata){RPC_RETIRED, hints->retired};
    }
    return count;
}

void hints_ignore(struct hints *hints, bool ignore)
{
    if (ignore && !hints->are_ignored) {
        invalidate_hints(hints);
    }
    hints->are_ignored = ignore;
}
