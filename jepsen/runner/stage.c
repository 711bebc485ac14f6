/*
 * stage.c - opens the network, the nodes and the load of a run, and closes them in reverse order.
 */
#include "stage.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "directory.h"

#define NODE_HOSTS        NODES_MAX /* one host per node id, because ids are never reused */
#define CLIENT_HOSTS_MAX  8
#define CLIENT_TIMEOUT_MS 3000
#define DISK_BYTES        (UINT64_C(1) << 30) /* the image is a sparse file */
/* The election timeout. The default of 300 ms is too short if all processes share two cores. */
#define ELECTION_MS 500
/* An attempt gets a fourth of its call's timeout. That of a forwarded client must outlast an
 * election and the grace period that a follower then gives to a silent former leader. */
#define FORWARDED_TIMEOUT_MS 12000

/* Each group of this many clients has one forwarded client, and at most one reader (stage.h). */
#define GROUP_CLIENTS   4
#define READER_PLACE    2
#define FORWARDED_PLACE 3

static bool enter(void *context, uint32_t host, struct error *error)
{
    const struct stage *stage = context;
    return network_enter(stage->network, host, error);
}

static struct load_role role_of(void *context, uint32_t client_number)
{
    const struct stage *stage = context;
    uint32_t place = client_number % GROUP_CLIENTS;
    if (place == READER_PLACE && stage->has_readers) {
        /* No partition cuts off the operator's host, so a reader also reaches an isolated node. */
        return (struct load_role){
            .host = network_host_count(stage->network), .ignores_hints = true, .only_reads = true};
    }
    /* Forwarded clients all have odd numbers, so they alternate by group. A successful retry would
     * hide a follower's false claim that a command was not executed. */
    bool is_forwarded = place == FORWARDED_PLACE;
    uint32_t turn = is_forwarded ? client_number / GROUP_CLIENTS : client_number;
    return (struct load_role){
        .host = stage->first_client_host + client_number % stage->client_host_count,
        .resends = turn % 2 == 1,
        .ignores_hints = is_forwarded,
        .timeout_ms = is_forwarded ? FORWARDED_TIMEOUT_MS : 0,
    };
}

/* Gives a client that ignores hints a single node (stage.h), and any other client all nodes. */
static const char *endpoints_of(void *context, uint32_t client_number)
{
    struct stage *stage = context;
    struct load_role role = role_of(stage, client_number);
    if (!role.ignores_hints) {
        return nodes_endpoints(stage->nodes);
    }
    uint32_t group = client_number / GROUP_CLIENTS;
    uint32_t joining = role.only_reads && group % 2 == 0 ? nodes_joining(stage->nodes) : 0;
    stage->readers[client_number].has_joining_node = joining != 0;
    return nodes_endpoint(stage->nodes,
                          joining != 0 ? joining : nodes_nth_member(stage->nodes, group));
}

static void count_reads(void *context, uint32_t client_number, uint64_t sent, uint64_t answered)
{
    struct stage *stage = context;
    if (stage->readers[client_number].has_joining_node) {
        stage->readers[client_number].joining_reads.sent += sent;
        stage->readers[client_number].joining_reads.answered += answered;
    }
}

struct joining_reads stage_joining_reads(const struct stage *stage)
{
    struct joining_reads total = {0};
    for (uint32_t i = 0; i < LOAD_CLIENTS; i++) {
        total.sent += stage->readers[i].joining_reads.sent;
        total.answered += stage->readers[i].joining_reads.answered;
    }
    return total;
}

static bool open_nodes(struct stage *stage, const struct stage_options *options,
                       struct error *error)
{
    const struct certificates *files = &stage->certificates;
    /* The first three flags make nodes take snapshots, trim logs and scrub disks several times a
     * minute. The remaining flags are for TLS. In a run without TLS, NULL replaces "--tls-ca" and
     * ends the list there. */
    const char *flags[] = {"--snapshot-log-entries",
                           "4000",
                           "--log-segment-bytes",
                           "1048576",
                           "--scrub-interval",
                           "2s",
                           "--access=off",
                           options->chaos->has_tls ? "--tls=require" : "--tls=off",
                           options->chaos->has_tls ? "--tls-ca" : NULL, /* NULL ends the list */
                           files->authority,
                           "--node-cert",
                           files->certificate,
                           "--node-key",
                           files->key,
                           "--client-certs",
                           "require",
                           NULL};
    struct nodes_options nodes_options = {
        .network = stage->network,
        .count = options->chaos->node_count,
        .directory = options->directory,
        .program = options->program,
        .planted = options->chaos->planted,
        .election_timeout_ms = ELECTION_MS,
        .disk_bytes = DISK_BYTES,
        .disk_faults_library = options->disk_faults,
        .faketime_library = options->faketime,
        .tls = options->chaos->has_tls ? &files->clients : NULL,
        .flags = flags,
    };
    stage->nodes = nodes_open(&nodes_options, error);
    for (uint32_t id = 1; stage->nodes != NULL && id <= nodes_options.count; id++) {
        if (!nodes_start(stage->nodes, id, error)) {
            return false;
        }
    }
    return stage->nodes != NULL;
}

bool stage_open(struct stage *stage, const struct stage_options *options, struct error *error)
{
    uint32_t clients = options->chaos->client_count;
    *stage = (struct stage){
        .first_client_host = NODE_HOSTS + 1,
        .client_host_count = clients < CLIENT_HOSTS_MAX ? clients : CLIENT_HOSTS_MAX,
        .has_readers = options->workload->read != NULL,
    };
    /* The extra host is the operator's. */
    stage->network = network_open(NODE_HOSTS + stage->client_host_count + 1, options->seed, error);
    if (stage->network == NULL ||
        (options->chaos->has_tls && !certificates_make(&stage->certificates, options->directory,
                                                       stage->network, NODE_HOSTS, error)) ||
        !open_nodes(stage, options, error)) {
        return false;
    }
    network_set_bandwidth(stage->network, 1, UINT64_C(1000000) / 8 * options->chaos->narrow_mbits);
    struct load_options load_options = {
        .workload = options->workload,
        .recorder = options->recorder,
        .endpoints = endpoints_of,
        .role = role_of,
        .enter = enter,
        .count_reads = count_reads,
        .context = stage,
        .client_count = clients,
        .rate = options->chaos->rate,
        .timeout_ms = CLIENT_TIMEOUT_MS,
        .tls = options->chaos->has_tls ? &stage->certificates.clients : NULL,
        .seed = options->seed,
    };
    stage->load = load_open(&load_options, error);
    return stage->load != NULL;
}

bool stage_end_nodes(struct stage *stage, struct error *error)
{
    bool all_stopped = true;
    for (uint32_t id = 1; id <= nodes_last(stage->nodes); id++) {
        struct error this_error;
        if (nodes_state(stage->nodes, id) == NODE_RUNNING &&
            !nodes_terminate(stage->nodes, id, &this_error) && all_stopped) {
            *error = this_error;
            all_stopped = false;
        }
    }
    return all_stopped;
}

void stage_close(struct stage *stage)
{
    load_close(stage->load);
    nodes_close(stage->nodes, true); /* true keeps the contents of the disks */
    network_close(stage->network);
}

bool stage_remove_disks(const char *directory, struct error *error)
{
    for (uint32_t id = 1; id <= NODES_MAX; id++) {
        char path[PATH_MAX + 16];
        snprintf(path, sizeof path, "%s/n%u", directory, id);
        if (access(path, F_OK) == 0 && !directory_remove(path, error)) {
            return false;
        }
    }
    return true;
}
