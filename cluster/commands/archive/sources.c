/*
 * sources.c - the thread that periodically asks all nodes, in parallel, for their log position. The
 * same call renews the archiver's request to retain the log (the log hold). Every node receives
 * that request, so that any node can become the source from which the archiver reads the log.
 *
 * The thread discovers members only from nodes of the archived cluster. If no node responds, it
 * keeps the previous list of members.
 */
#include <stdlib.h>

#include "archiver.h"
#include "cli/cli_token.h"

#define PROBE_INTERVAL_MS 1000

struct probe {
    struct archiver *archiver;
    struct source source;
    hf_log_hold hold;
    hf_log *log;       /* NULL if the node did not respond */
    hf_status *status; /* NULL if the node did not respond */
    bool is_denied;
};

static void probe_node(void *item)
{
    struct probe *probe = item;
    const hf_call_options options = {.timeout_ms = NODE_TIMEOUT_MS};
    hf_client *client = probe->archiver->cli->client;
    const char *endpoint = probe->source.endpoint;
    if (hf_read_log(client, endpoint, 0, &probe->hold, &options, &probe->log) != HF_OK ||
        hf_get_status(client, endpoint, &options, &probe->status) != HF_OK) {
        probe->is_denied = probe->log->verdict == HF_DENIED;
        hf_free(probe->log);
        hf_free(probe->status);
        probe->log = NULL;
        probe->status = NULL;
    }
}

static void add_source(struct sources *sources, const struct source *source)
{
    for (size_t i = 0; i < sources->count; i++) {
        if (strcmp(sources->items[i].endpoint, source->endpoint) == 0) {
            return;
        }
    }
    if (sources->count < NODES_MAX && source->endpoint[0] != '\0') {
        sources->items[sources->count++] = *source;
    }
}

static bool is_member(const hf_status *newest_status, const char *endpoint)
{
    for (size_t i = 0; i < newest_status->member_count; i++) {
        if (strcmp(newest_status->members[i].client_address, endpoint) == 0) {
            return true;
        }
    }
    return false;
}

/* Adds the members that are not sources yet. Their node_id stays 0 until they respond to a
 * probe. */
static void add_members(struct sources *sources, const hf_status *newest_status)
{
    for (size_t i = 0; i < newest_status->member_count; i++) {
        struct source source = {0};
        bool is_known = false;
        for (size_t other = 0; other < sources->count; other++) {
            is_known |= sources->items[other].node_id == newest_status->members[i].node_id;
        }
        snprintf(source.endpoint, sizeof source.endpoint, "%s",
                 newest_status->members[i].client_address);
        if (!is_known) {
            add_source(sources, &source);
        }
    }
}

enum rank { RANK_FOLLOWER, RANK_LEADER, RANK_NO_RESPONSE };

/* Returns a node's rank as a source, where lower is better. Followers come first, then the leader,
 * which has the most work, and then nodes that did not respond. */
static enum rank rank_of(const struct source *source)
{
    if (source->node_id == 0) {
        return RANK_NO_RESPONSE;
    }
    return source->is_leader ? RANK_LEADER : RANK_FOLLOWER;
}

/* Rebuilds the list of sources from the probes, ordered by rank. The membership comes from
 * `newest_status`, the status of the member with the highest commit index. A node that is not a
 * member is dropped, unless the user configured its endpoint. If no member responded, no node is
 * dropped. */
static void update_sources(struct archiver_state *state, struct probe *probes, size_t count)
{
    const hf_status *newest_status = NULL;
    state->has_successor = false;
    for (struct probe *probe = probes; probe < probes + count; probe++) {
        const hf_log *log = probe->log;
        bool is_ours =
            log != NULL && !is_other_cluster(&state->identity, state->run_last_index, log);
        /* A node of another cluster is treated like one that did not respond: its node_id is 0. */
        probe->source.node_id = is_ours ? log->node_id : 0;
        probe->source.is_leader = is_ours && probe->status->state == HF_SERVER_LEADER;
        /* A successor is a cluster that was restored from the archived one. It is recognized only
         * at an endpoint that the user configured, not at a discovered one. */
        state->has_successor |= log != NULL && probe->source.is_configured &&
                                descends_from(log, state->identity.timeline);
        if (is_ours && log->applied_index > state->cluster_index) {
            state->cluster_index = log->applied_index;
        }
        if (is_ours && !is_non_member(probe->status) &&
            (newest_status == NULL || probe->status->commit_index > newest_status->commit_index)) {
            newest_status = probe->status;
        }
    }
    state->sources.count = 0;
    for (enum rank rank = RANK_FOLLOWER; rank <= RANK_NO_RESPONSE; rank++) {
        for (const struct probe *probe = probes; probe < probes + count; probe++) {
            const struct source *source = &probe->source;
            if (rank_of(source) == rank && (source->is_configured || newest_status == NULL ||
                                            is_member(newest_status, source->endpoint))) {
                add_source(&state->sources, source);
            }
        }
    }
    if (newest_status != NULL) {
        add_members(&state->sources, newest_status);
    }
}

static void probe_all(struct archiver *archiver, struct probe *probes)
{
    struct archiver_state before;
    archiver_copy_state(archiver, &before);
    size_t count = before.sources.count;
    for (size_t i = 0; i < count; i++) {
        probes[i] = (struct probe){
            .archiver = archiver,
            .source = before.sources.items[i],
            .hold = {archiver_reader_id(archiver, &before.identity), before.run_last_index}};
    }
    run_in_parallel(probe_node, probes, count, sizeof *probes);
    update_sources(archiver_lock(archiver), probes, count);
    archiver_unlock(archiver);
    bool is_denied = false;
    for (size_t i = 0; i < count; i++) {
        is_denied |= probes[i].is_denied;
        hf_free(probes[i].log);
        hf_free(probes[i].status);
    }
    /* A node denied access. Reload the access token, in case the user has replaced it. */
    if (is_denied) {
        cli_reload_token(archiver->cli);
    }
}

void *sources_run(void *argument)
{
    struct archiver *archiver = argument;
    struct probe *probes = memory_alloc(NODES_MAX * sizeof *probes);
    do {
        probe_all(archiver, probes);
    } while (archiver_sleep_until(archiver, archiver_now_ms() + PROBE_INTERVAL_MS));
    free(probes);
    return NULL;
}
