/*
 * nodes_status.c - queries the nodes' status through the client library. The queries come from the
 * operator's host, a network namespace into which no faults are injected.
 *
 * The library opens its connections on its own thread, which inherits the network namespace of the
 * thread that opened the client. A client is therefore opened by a temporary thread that has
 * entered the operator's host. After that, any thread can use the client.
 *
 * A node that does not respond within CALL_TIMEOUT_MS is treated as having no status.
 */
#include <assert.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "base/limits.h"
#include "clock.h"
#include "nodes_internal.h"

#define CALL_TIMEOUT_MS  1000
#define POLL_INTERVAL_MS 50 /* polling interval while waiting for the cluster */

/* ---- endpoints ---- */

/* Returns a new comma-separated list of endpoints. The caller must hold the mutex. */
static char *format_endpoints(const struct nodes *nodes)
{
    struct buffer text = {0};
    uint32_t count = 0;
    /* Start with the newest nodes, in case there are more than a client accepts. */
    for (uint32_t id = nodes->last; id >= 1 && count < LIMIT_CLIENT_GIVEN_ENDPOINTS; id--) {
        if (nodes->nodes[id].process_state != NODE_GONE &&
            nodes->nodes[id].process_state != NODE_ABSENT) {
            buffer_printf(&text, "%s%s", count > 0 ? "," : "", nodes->nodes[id].endpoint);
            count++;
        }
    }
    buffer_append(&text, "", 1);
    return (char *)text.data;
}

const char *nodes_endpoints(struct nodes *nodes)
{
    pthread_mutex_lock(&nodes->mutex);
    if (nodes->endpoints == NULL) {
        nodes->endpoints = format_endpoints(nodes);
        /* Other threads may still use the earlier lists, so every list is kept until
         * nodes_close. */
        nodes->endpoint_lists =
            memory_realloc(nodes->endpoint_lists,
                           (nodes->endpoint_list_count + 1) * sizeof *nodes->endpoint_lists);
        nodes->endpoint_lists[nodes->endpoint_list_count++] = nodes->endpoints;
    }
    const char *endpoints = nodes->endpoints;
    pthread_mutex_unlock(&nodes->mutex);
    return endpoints;
}

uint32_t nodes_nth_member(struct nodes *nodes, uint32_t n)
{
    uint32_t ids[NODES_MAX];
    uint32_t count = 0;
    pthread_mutex_lock(&nodes->mutex);
    for (uint32_t id = 1; id <= nodes->last; id++) {
        if (nodes->nodes[id].process_state != NODE_GONE &&
            nodes->nodes[id].process_state != NODE_ABSENT) {
            ids[count++] = id;
        }
    }
    pthread_mutex_unlock(&nodes->mutex);
    assert(count > 0);
    return ids[n % count];
}

void nodes_set_joining(struct nodes *nodes, uint32_t id)
{
    atomic_store(&nodes->joining, id);
}

uint32_t nodes_joining(const struct nodes *nodes)
{
    return atomic_load(&nodes->joining);
}

/* ---- clients ---- */

struct open_request {
    struct nodes *nodes;
    const char *endpoints;
    hf_client *client;
    struct error *error;
};

static void *open_on_operator_host(void *argument)
{
    struct open_request *open_request = argument;
    hf_options options;
    hf_options_init(&options);
    options.endpoints = open_request->endpoints;
    if (network_enter(open_request->nodes->network, open_request->nodes->operator_host,
                      open_request->error)) {
        open_request->client = hf_client_open_tls(&options, open_request->nodes->tls);
        if (open_request->client == NULL) {
            error_set(open_request->error, "can't open a client: %s", hf_last_error());
        }
    }
    return NULL;
}

hf_client *nodes_open_client(struct nodes *nodes, const char *endpoints, struct error *error)
{
    struct open_request open_request = {nodes, endpoints, NULL, error};
    pthread_t thread;
    int code = pthread_create(&thread, NULL, open_on_operator_host, &open_request);
    if (code != 0) {
        error_set(error, "can't start a thread: %s", strerror(code));
        return NULL;
    }
    pthread_join(thread, NULL);
    return open_request.client;
}

hf_client *nodes_operator(struct nodes *nodes, struct error *error)
{
    const char *endpoints = nodes_endpoints(nodes);
    if (nodes->operator_client == NULL || strcmp(endpoints, nodes->operator_endpoints) != 0) {
        hf_client_close(nodes->operator_client);
        free(nodes->operator_endpoints);
        nodes->operator_endpoints = memory_strdup(endpoints);
        nodes->operator_client = nodes_open_client(nodes, endpoints, error);
    }
    return nodes->operator_client;
}

/* ---- status queries ---- */

/* Returns a node's status, or NULL if it does not respond. Free the result with hf_free. */
static hf_status *get_status(struct nodes *nodes, uint32_t id)
{
    const hf_call_options options = {.timeout_ms = CALL_TIMEOUT_MS,
                                     .attempt_timeout_ms = CALL_TIMEOUT_MS};
    hf_status *status;
    if (hf_get_status(nodes->status_client, nodes_of(nodes, id)->endpoint, &options, &status) ==
        HF_OK) {
        return status;
    }
    hf_free(status);
    return NULL;
}

/* Stores the ids of the nodes last known to be running, and returns their number. Does not check
 * for processes that have exited. */
static uint32_t running_ids(struct nodes *nodes, uint32_t *ids)
{
    uint32_t count = 0;
    pthread_mutex_lock(&nodes->mutex);
    for (uint32_t id = 1; id <= nodes->last; id++) {
        if (nodes->nodes[id].process_state == NODE_RUNNING) {
            ids[count++] = id;
        }
    }
    pthread_mutex_unlock(&nodes->mutex);
    return count;
}

/* Caches the cluster id, because a joining node needs it even while no other node responds. */
static void cache_cluster_id(struct nodes *nodes, const hf_status *status)
{
    if (nodes->cluster_id[0] == '\0') {
        snprintf(nodes->cluster_id, sizeof nodes->cluster_id, "%s", status->cluster_id);
    }
}

bool nodes_learn_cluster_id(struct nodes *nodes, struct error *error)
{
    uint32_t ids[NODES_MAX];
    uint32_t count = running_ids(nodes, ids);
    for (uint32_t i = 0; i < count && nodes->cluster_id[0] == '\0'; i++) {
        hf_status *status = get_status(nodes, ids[i]);
        if (status != NULL) {
            cache_cluster_id(nodes, status);
        }
        hf_free(status);
    }
    return nodes->cluster_id[0] != '\0' ||
           error_set(error, "no running node reports the cluster id");
}

/* Returns the status of the leader with the highest term, or NULL if there is no leader. */
static hf_status *get_leader_status(struct nodes *nodes)
{
    uint32_t ids[NODES_MAX];
    uint32_t count = running_ids(nodes, ids);
    hf_status *leader = NULL;
    for (uint32_t i = 0; i < count; i++) {
        hf_status *status = get_status(nodes, ids[i]);
        if (status != NULL && status->state == HF_SERVER_LEADER &&
            (leader == NULL || status->term > leader->term)) {
            hf_free(leader);
            leader = status;
        } else {
            hf_free(status);
        }
    }
    return leader;
}

uint32_t nodes_leader(struct nodes *nodes)
{
    hf_status *leader = get_leader_status(nodes);
    uint32_t id = leader != NULL ? (uint32_t)leader->node_id : 0;
    hf_free(leader);
    return id;
}

uint64_t nodes_applied_index(struct nodes *nodes, uint32_t id)
{
    hf_status *status = get_status(nodes, id);
    uint64_t index = status != NULL ? status->applied_index : 0;
    hf_free(status);
    return index;
}

static bool is_voter(const hf_status *leader, uint32_t id)
{
    for (size_t i = 0; i < leader->member_count; i++) {
        if (leader->members[i].node_id == id) {
            return leader->members[i].role == HF_ROLE_VOTER;
        }
    }
    return false;
}

static bool is_node_healthy(struct nodes *nodes, uint32_t id, const hf_status *leader,
                            struct error *error)
{
    if (!is_voter(leader, id)) {
        return error_set(error, "node %u is not a voter", id);
    }
    hf_status *status = get_status(nodes, id);
    bool ok = true;
    if (status == NULL) {
        ok = error_set(error, "node %u does not answer", id);
    } else if (status->damage_count > 0) {
        ok = error_set(error, "node %u has damage: %s; %s", id, status->damage[0].message,
                       status->repair);
    } else if (status->applied_index < leader->commit_index) {
        ok = error_set(error, "node %u has applied %" PRIu64 " of %" PRIu64, id,
                       status->applied_index, leader->commit_index);
    } else if (status->leader_id != leader->node_id || status->fetching != NULL) {
        ok = error_set(error, "node %u %s", id,
                       status->fetching != NULL ? "is receiving a snapshot"
                                                : "follows another leader");
    } else if (status->refuses[0] != '\0') {
        ok = error_set(error, "node %u refuses commands: %s", id, status->refuses);
    }
    hf_free(status);
    return ok;
}

static bool is_healthy(struct nodes *nodes, struct error *error)
{
    for (uint32_t id = 1; id <= nodes->last; id++) {
        enum node_process_state process_state = nodes_state(nodes, id);
        if (process_state != NODE_GONE && process_state != NODE_RUNNING) {
            return error_set(error, "node %u does not run%s", id,
                             process_state == NODE_PAUSED ? ", but is paused" : "");
        }
    }
    hf_status *leader = get_leader_status(nodes);
    if (leader == NULL) {
        return error_set(error, "there is no leader");
    }
    cache_cluster_id(nodes, leader);
    bool ok = true;
    for (uint32_t id = 1; id <= nodes->last && ok; id++) {
        if (nodes_state(nodes, id) != NODE_GONE) {
            ok = is_node_healthy(nodes, id, leader, error);
        }
    }
    hf_free(leader);
    return ok;
}

bool nodes_wait_healthy(struct nodes *nodes, uint32_t timeout_ms, struct error *error)
{
    int64_t deadline_ms = clock_now_ms() + timeout_ms;
    while (!is_healthy(nodes, error)) {
        if (clock_now_ms() >= deadline_ms) {
            return error_wrap(error, "the cluster is not healthy after %u ms", timeout_ms);
        }
        (void)poll(NULL, 0, POLL_INTERVAL_MS);
    }
    return true;
}

bool nodes_raise_ledger(struct nodes *nodes, uint32_t version, uint32_t timeout_ms,
                        struct error *error)
{
    int64_t until_ms = clock_now_ms() + timeout_ms;
    hf_client *client = nodes_operator(nodes, error);
    while (client != NULL) {
        hf_upgrade *upgrade;
        /* Version 0 asks for the highest version that all nodes support. */
        hf_verdict verdict = hf_raise_ledger_version(client, 0, NULL, &upgrade);
        bool is_raised = verdict == HF_OK && upgrade->ledger_version >= version;
        if (!is_raised) {
            error_set(error, "the ledger cannot be upgraded to version %u: %.300s", version,
                      verdict == HF_OK ? "the nodes do not support that version"
                                       : upgrade->message);
        }
        hf_free(upgrade);
        if (is_raised || clock_now_ms() > until_ms) {
            return is_raised;
        }
        (void)poll(NULL, 0, POLL_INTERVAL_MS);
    }
    return false;
}
