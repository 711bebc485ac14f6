/*
 * compare_digests.c - reads the state digest of every node, with one thread per node. Digests are
 * comparable only at the same log index, so all nodes are asked for the digest at one target index.
 * That index is slightly beyond the highest applied index. All nodes normally respond within a
 * second or two.
 *
 * If a node's records violate the ledger's invariants, a :not-sound event is added to the history,
 * and the `digests` checker reports it as invalid. Comparing digests would not be enough, because
 * other nodes may have the same wrong records.
 */
#include "compare_digests.h"

#include <inttypes.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>

/* Distance from the highest applied index to the target index, in log entries. An idle cluster
 * still reaches the target, because the leader appends up to 1,024 empty entries to get there. */
#define TARGET_INDEX_DISTANCE 200

struct query {
    const struct digests_options *options;
    uint32_t node;
    uint64_t at_index;
    char endpoint[64];
    pthread_t thread;
    bool responded;
    bool failed;
    struct error error;
};

static void record_unsound(const struct query *query, const hf_verification *answer)
{
    struct buffer value = {0};
    const char *first = answer->violation_text_count > 0 ? answer->violations[0]
                                                         : "the digest does not match the records";
    buffer_printf(&value, "{:node \"n%u\" :violations %" PRIu64 " :first ", query->node,
                  answer->violation_count);
    event_write_string(&value, bytes_of_string(first));
    buffer_printf(&value, "}");
    recorder_add(query->options->recorder, (struct event){
                                               .type = EVENT_INFO,
                                               .function = FUNCTION_FAULT,
                                               .process = EVENT_NEMESIS,
                                               .fault = BYTES_LITERAL("not-sound"),
                                               .fault_value = buffer_bytes(&value),
                                           });
    buffer_free(&value);
}

static void *query_node(void *context)
{
    struct query *query = context;
    const struct digests_options *options = query->options;
    const hf_verification *answer = NULL;
    if (!network_enter(options->network, options->host, &query->error)) {
        query->failed = true;
        return NULL;
    }
    struct client_options client_options = {
        .recorder = options->recorder,
        .processes = options->processes,
        .handles = handles_open(),
        .handle = {.endpoints = query->endpoint,
                   .timeout_ms = options->timeout_ms,
                   .tls = options->tls},
        .seed = query->node,
    };
    struct client *client = client_open(&client_options, &query->error);
    query->failed = client == NULL;
    query->responded =
        client != NULL && client_read_digest(client, query->node, query->endpoint, query->at_index,
                                             options->timeout_ms, &answer) == CLIENT_OK;
    if (query->responded && answer != NULL && !answer->sound) {
        record_unsound(query, answer);
    }
    client_close(client);
    handles_close(client_options.handles);
    return NULL;
}

/* Returns the highest applied index that any node reports, or 0 if no node responds. */
static uint64_t find_applied(struct nodes *nodes, struct error *error)
{
    uint64_t applied = 0;
    hf_client *operator_client = nodes_operator(nodes, error);
    hf_call_options call = {.timeout_ms = 1000};
    for (uint32_t id = 1; operator_client != NULL && id <= nodes_last(nodes); id++) {
        hf_status *status = NULL;
        if (nodes_state(nodes, id) == NODE_RUNNING &&
            hf_get_status(operator_client, nodes_endpoint(nodes, id), &call, &status) == HF_OK &&
            status->applied_index > applied) {
            applied = status->applied_index;
        }
        hf_free(status);
    }
    return applied;
}

bool digests_read(const struct digests_options *options, uint32_t *responded, struct error *error)
{
    struct query *queries = memory_zalloc((NODES_MAX + 1) * sizeof *queries);
    uint32_t count = 0;
    bool ok = true;
    /* find_applied reports a failure only through `error`, which is tested at the end. */
    error->text[0] = '\0';
    uint64_t applied = find_applied(options->nodes, error);
    *responded = 0;
    for (uint32_t id = 1; ok && applied > 0 && id <= nodes_last(options->nodes); id++) {
        struct query *query = &queries[count];
        if (nodes_state(options->nodes, id) != NODE_RUNNING) {
            continue;
        }
        *query = (struct query){
            .options = options, .node = id, .at_index = applied + TARGET_INDEX_DISTANCE};
        snprintf(query->endpoint, sizeof query->endpoint, "%s", nodes_endpoint(options->nodes, id));
        int status = pthread_create(&query->thread, NULL, query_node, query);
        if (status != 0) {
            ok = error_set(error, "cannot start a thread to query node %u: %s", id,
                           strerror(status));
        } else {
            count++;
        }
    }
    for (uint32_t i = 0; i < count; i++) {
        pthread_join(queries[i].thread, NULL);
        if (queries[i].responded) {
            (*responded)++;
        }
        if (queries[i].failed && ok) {
            *error = queries[i].error;
            ok = false;
        }
    }
    free(queries);
    return ok && (error->text[0] == '\0');
}
