/*
 * cluster_init.c - `holdfast cluster init`: creates a cluster from the empty nodes of a join list.
 * These initial members are called founders.
 *
 * The command works in two phases, each in the order of the list. First it prepares every node,
 * which makes the node store a plan for the cluster. Then it commits every node. The first node
 * chooses the cluster id and stores it, so a repeated run creates the same cluster.
 *
 * Once any node is a member, no node is prepared again: a later run only commits the nodes that
 * still hold the plan. A node that is empty at that point has lost its disk, and must not rejoin
 * under its old id.
 */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "cli/subcommand.h"
#include "cluster_members.h"
#include "enroll.h"
#include "output/json.h"

#define DEFAULT_TIMEOUT_MS 60000

/* ---- the founders ---- */

static bool has_join_list(const hf_enrollment *answer, const struct survey *founders)
{
    bool same = answer->join_count == founders->count;
    for (size_t i = 0; same && i < founders->count; i++) {
        same = strcmp(answer->join[i], founders->nodes[i].endpoint) == 0;
    }
    return same;
}

static bool fail_already_initialized(struct cli *cli, const struct surveyed *node)
{
    return cli_fail(cli, EXIT_CODE_REFUSED,
                    "the cluster is already initialized: %s is node %" PRIu64 " of cluster %s. To "
                    "bring back a node that has lost its data, run: holdfast cluster replace ID",
                    node->endpoint, node->answer->node_id, node->answer->cluster_id);
}

/* Fills `founders` from the join list of the first endpoint that answered. Returns false after
 * reporting an error. */
static bool take_join_list(struct cli *cli, const struct survey *seeds, struct survey *founders)
{
    for (size_t i = 0; i < seeds->count; i++) {
        const hf_enrollment *answer = seeds->nodes[i].answer;
        if (answer->verdict == HF_OK) {
            for (size_t k = 0; k < answer->join_count; k++) {
                survey_add(founders, answer->join[k]);
            }
            /* An empty node always has a join list, so a node without one is already a member. */
            return founders->count > 0 || fail_already_initialized(cli, &seeds->nodes[i]);
        }
    }
    for (size_t i = 0; i < seeds->count; i++) {
        enroll_fail(cli, seeds->nodes[i].endpoint, seeds->nodes[i].answer);
    }
    return false;
}

static bool find_founders(struct cli *cli, struct survey *founders)
{
    struct endpoints endpoints;
    struct survey seeds = {0};
    if (!cli_split_endpoints(cli, &endpoints)) {
        return false;
    }
    for (size_t i = 0; i < endpoints.count; i++) {
        survey_add(&seeds, endpoints.each[i]);
    }
    endpoints_free(&endpoints);
    survey_ask(&seeds, cli);
    bool found = take_join_list(cli, &seeds, founders);
    survey_free(&seeds);
    if (found) {
        survey_ask(founders, cli);
    }
    return found;
}

static bool check_all_answer(struct cli *cli, const struct survey *founders)
{
    bool all = true;
    for (size_t i = 0; i < founders->count; i++) {
        if (founders->nodes[i].answer->verdict != HF_OK) {
            all = enroll_fail(cli, founders->nodes[i].endpoint, founders->nodes[i].answer);
        }
    }
    return all || cli_fail(cli, cli->exit_code,
                           "nothing was changed: every node of the join list must answer, because "
                           "any of them may hold an existing cluster");
}

static bool check_configuration(struct cli *cli, const struct survey *founders)
{
    for (size_t i = 0; i < founders->count; i++) {
        const struct surveyed *node = &founders->nodes[i];
        if (!has_join_list(node->answer, founders)) {
            return cli_fail(cli, EXIT_CODE_REFUSED,
                            "%s has a different join list; give every node the same addresses in "
                            "the same order",
                            node->endpoint);
        }
        for (size_t k = 0; k < i; k++) {
            if (strcmp(founders->nodes[k].answer->peer_address, node->answer->peer_address) == 0) {
                return cli_fail(cli, EXIT_CODE_REFUSED,
                                "%s and %s both have the peer address %s; list each node once, "
                                "and give each its own advertise-peer",
                                founders->nodes[k].endpoint, node->endpoint,
                                node->answer->peer_address);
            }
        }
    }
    return true;
}

/* ---- the two phases ---- */

static bool prepare_all(struct cli *cli, struct survey *founders)
{
    /* Copy the addresses, because enroll_prepare frees each node's previous answer. */
    char addresses[NODES_MAX][LIMIT_ADDRESS_BYTES + 1];
    const char *peers[NODES_MAX];
    for (size_t i = 0; i < founders->count; i++) {
        snprintf(addresses[i], sizeof addresses[i], "%s", founders->nodes[i].answer->peer_address);
        peers[i] = addresses[i];
    }
    hf_enrollment_plan plan = HF_ENROLLMENT_PLAN;
    plan.founders = peers;
    plan.founder_count = founders->count;
    for (size_t i = 0; i < founders->count; i++) {
        plan.node_id = i + 1;
        if (!enroll_prepare(cli, &founders->nodes[i], &plan)) {
            return false;
        }
        /* The first node has chosen the cluster id, which the other nodes must use. */
        plan.cluster_id = founders->nodes[0].answer->cluster_id;
    }
    return true;
}

static bool awaits_commit(const hf_enrollment *answer, const char *cluster_id)
{
    return answer->state == HF_ENROLLMENT_PREPARED && answer->founder &&
           strcmp(answer->cluster_id, cluster_id) == 0;
}

static bool commit_all(struct cli *cli, const struct survey *founders, const char *cluster_id)
{
    for (size_t i = 0; i < founders->count; i++) {
        const struct surveyed *node = &founders->nodes[i];
        if (awaits_commit(node->answer, cluster_id) && !enroll_commit(cli, node)) {
            return false;
        }
    }
    return true;
}

/* Runs both phases, or resumes an interrupted run. Returns the cluster id, which points into
 * `founders`, or NULL after reporting an error. */
static const char *create_cluster(struct cli *cli, struct survey *founders)
{
    const struct surveyed *member = NULL;
    for (size_t i = 0; i < founders->count && member == NULL; i++) {
        if (founders->nodes[i].answer->state == HF_ENROLLMENT_MEMBER) {
            member = &founders->nodes[i];
        }
    }
    /* Prepare the nodes only if none of them is a member yet. */
    if (member == NULL && !(check_configuration(cli, founders) && prepare_all(cli, founders))) {
        return NULL;
    }
    const struct surveyed *id_source = member != NULL ? member : &founders->nodes[0];
    const char *cluster_id = id_source->answer->cluster_id;
    bool is_unfinished = false;
    for (size_t i = 0; i < founders->count; i++) {
        is_unfinished |= awaits_commit(founders->nodes[i].answer, cluster_id);
    }
    /* If there are members and no node is left to commit, an earlier run has completed. */
    if (member != NULL && !is_unfinished) {
        fail_already_initialized(cli, member);
        return NULL;
    }
    return commit_all(cli, founders, cluster_id) ? cluster_id : NULL;
}

/* ---- the result ---- */

/* Returns true if the cluster is ready, which means that any node accepts any command. Every
 * founder must follow the same leader, and must have reached the leader's ledger_version_ready.
 * That field is the newest ledger version that all members support, or 0 until the leader knows
 * that version. */
static bool is_ready(const struct nodes *nodes, size_t founder_count)
{
    const hf_status *leader = nodes_leader(nodes);
    bool ready = leader != NULL && leader->ledger_version_ready != 0;
    for (uint64_t id = 1; ready && id <= founder_count; id++) {
        const hf_status *status = nodes_status_of(nodes, id);
        ready = status != NULL && status->leader_id == leader->node_id &&
                status->ledger_version >= leader->ledger_version_ready;
    }
    return ready;
}

static bool wait_until_ready(struct cli *cli, const struct survey *founders, const char *cluster_id)
{
    struct endpoints endpoints = {.count = founders->count};
    for (size_t i = 0; i < founders->count; i++) {
        endpoints.each[i] = founders->nodes[i].endpoint;
    }
    uint64_t end_ns = clock_now_ns() + (uint64_t)cli->timeout_ms * 1000000;
    do {
        struct nodes nodes;
        members_pause();
        nodes_ask(&nodes, cli->client, &endpoints, ENROLL_QUERY_TIMEOUT_MS);
        bool ready = is_ready(&nodes, founders->count);
        nodes_free(&nodes);
        if (ready) {
            return true;
        }
    } while (clock_now_ns() < end_ns);
    return cli_fail(cli, EXIT_CODE_UNREACHED,
                    "cluster %s was created, but not all of its nodes are ready. Check that they "
                    "reach each other's peer addresses, and see: holdfast cluster status",
                    cluster_id);
}

static void print_created(const struct cli *cli, const struct survey *founders,
                          const char *cluster_id)
{
    struct buffer line = {0};
    if (cli->output != OUTPUT_JSON) {
        printf("initialized cluster %s\n", cluster_id);
    }
    for (size_t i = 0; i < founders->count; i++) {
        const struct surveyed *node = &founders->nodes[i];
        if (cli->output == OUTPUT_JSON) {
            struct json json = json_into(&line);
            json_object_begin(&json);
            json_field_text(&json, "cluster_id", cluster_id);
            json_field_uint(&json, "node_id", i + 1);
            json_field_text(&json, "endpoint", node->endpoint);
            json_field_text(&json, "peer_address", node->answer->peer_address);
            json_object_end(&json);
        } else {
            buffer_printf(&line, "  node %zu: %s", i + 1, node->endpoint);
        }
        cli_print_line(&line);
    }
    buffer_free(&line);
}

static void run_init(struct cli *cli)
{
    struct survey founders = {0};
    if (cli_open(cli) && find_founders(cli, &founders) && check_all_answer(cli, &founders)) {
        const char *cluster_id = create_cluster(cli, &founders);
        if (cluster_id != NULL && wait_until_ready(cli, &founders, cluster_id)) {
            print_created(cli, &founders, cluster_id);
        }
    }
    survey_free(&founders);
}

const struct subcommand cluster_init_subcommand = {
    .name = "cluster init",
    .title = "Initialize a new cluster from empty nodes",
    .summary = "Initialize a new cluster from empty nodes that were started with --join, and "
               "wait until it is ready.",
    .details =
        "Run it once for each cluster. The nodes are those in the join list of the first "
        "endpoint that answers, and get the ids 1, 2, ... in that order. The command changes "
        "nothing if one of them does not answer (exit 3) or already belongs to a cluster (exit "
        "1). If it is interrupted, run it again: it completes the same cluster.\n\nIf access "
        "control is on, use the token in the nodes' admin-token file.",
    .examples = "holdfast cluster init --endpoints db1.example.com:7070\n",
    .timeout_ms = DEFAULT_TIMEOUT_MS,
    .run = run_init,
};
