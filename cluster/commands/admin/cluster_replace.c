/*
 * cluster_replace.c - `holdfast cluster replace` and `cluster add --node`: make an empty node a
 * member of an existing cluster. A replacement has these steps:
 *
 *   prepare the empty node -> remove the old member -> add the new id -> commit -> promote
 *
 * Preparing stores a plan on the empty node, and committing makes the node start with that plan.
 * The plan includes the id of the old member. If a run is interrupted, the next run finds that id
 * in the plan, even if the old member has already been removed.
 */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "cli/subcommand.h"
#include "cluster_members.h"
#include "enroll.h"

/* Long enough for an election, if the lost node was the leader. */
#define LEADER_WAIT_MS 15000
/* A member counts as running if it has contacted the leader within this time. */
#define RECENT_CONTACT_MS 5000

/* ---- the cluster ---- */

/* Polls the nodes until one is the leader, and returns its status. Returns NULL after reporting an
 * error. The caller frees `nodes` in either case. */
static const hf_status *find_leader(struct cli *cli, const struct endpoints *endpoints,
                                    struct nodes *nodes)
{
    int64_t wait_ms = cli->timeout_ms < LEADER_WAIT_MS ? cli->timeout_ms : LEADER_WAIT_MS;
    uint64_t end_ns = clock_now_ns() + (uint64_t)wait_ms * 1000000;
    nodes_ask(nodes, cli->client, endpoints, ENROLL_QUERY_TIMEOUT_MS);
    while (nodes_leader(nodes) == NULL && clock_now_ns() < end_ns) {
        members_pause();
        nodes_free(nodes);
        nodes_ask(nodes, cli->client, endpoints, ENROLL_QUERY_TIMEOUT_MS);
    }
    if (nodes_leader(nodes) != NULL) {
        return nodes_leader(nodes);
    }
    for (size_t i = 0; i < nodes->count; i++) {
        const struct node_answer *answer = &nodes->items[i];
        if (answer->status != NULL && !node_answered(answer)) {
            cli_fail_node(cli, answer->endpoint, answer->status->verdict, answer->status->message,
                          "");
        }
    }
    cli_fail(cli, EXIT_CODE_UNREACHED,
             "nothing was changed: no leader was found. A majority of the voters must run with "
             "their data. If the majority is lost permanently, see --force-new-cluster and "
             "--restore in holdfastd(8)");
    return NULL;
}

static bool remove_member(struct cli *cli, uint64_t id)
{
    hf_membership *membership;
    hf_verdict verdict = CLI_CALL(cli, hf_remove_server(cli->client, id, NULL, &membership));
    if (verdict != HF_OK) {
        members_fail(cli, verdict, membership->message);
    }
    hf_free(membership);
    return verdict == HF_OK;
}

/* Adds a prepared node as a standby and starts it. `is_last_step` is true if no promotion follows.
 * JSON output shows only the final membership, so it is printed here only if this is the last
 * step. */
static bool add_prepared(struct cli *cli, const struct surveyed *node, bool is_last_step)
{
    const hf_enrollment *plan = node->answer;
    hf_membership *membership;
    hf_verdict verdict = CLI_CALL(
        cli, hf_add_server(cli->client, plan->node_id, plan->peer_address, NULL, &membership));
    if (verdict != HF_OK) {
        members_fail(cli, verdict, membership->message);
    }
    bool added = verdict == HF_OK && enroll_commit(cli, node);
    if (added && cli->output != OUTPUT_JSON) {
        printf("node %" PRIu64 " (%s) has joined as a standby", plan->node_id, node->endpoint);
        if (plan->replaces_node_id != 0) {
            printf(", in place of node %" PRIu64, plan->replaces_node_id);
        }
        printf("\n");
        stdout_flush();
    } else if (added && is_last_step) {
        members_print_json(membership);
    }
    hf_free(membership);
    return added;
}

/* ---- the empty node ---- */

static bool is_prepared_for(const hf_enrollment *answer, const hf_status *leader)
{
    return answer->state == HF_ENROLLMENT_PREPARED && !answer->founder &&
           strcmp(answer->cluster_id, leader->cluster_id) == 0;
}

/* Returns true if an interrupted run has already added the node, under the id in its plan. */
static bool is_added(const hf_enrollment *answer, const hf_status *leader)
{
    const hf_member *member =
        is_prepared_for(answer, leader) ? member_of(leader, answer->node_id) : NULL;
    return member != NULL && strcmp(member->peer_address, answer->peer_address) == 0;
}

static bool check_node_is_empty(struct cli *cli, const struct surveyed *node)
{
    const hf_enrollment *answer = node->answer;
    if (answer->verdict != HF_OK) {
        return enroll_fail(cli, node->endpoint, answer);
    }
    return answer->state != HF_ENROLLMENT_MEMBER ||
           cli_fail(cli, EXIT_CODE_REFUSED, "%s is not empty: it is node %" PRIu64 " of cluster %s",
                    node->endpoint, answer->node_id, answer->cluster_id);
}

/* Checks that no member other than `except_id` has the node's peer address. Returns false after
 * reporting an error. */
static bool check_address_free(struct cli *cli, const struct surveyed *node,
                               const hf_status *leader, uint64_t except_id)
{
    if (is_added(node->answer, leader)) {
        return true; /* the member with this address is the node itself */
    }
    for (size_t i = 0; i < leader->member_count; i++) {
        const hf_member *member = &leader->members[i];
        if (member->node_id != except_id &&
            strcmp(member->peer_address, node->answer->peer_address) == 0) {
            return cli_fail(cli, EXIT_CODE_REFUSED,
                            "%s has the peer address of node %" PRIu64
                            "; if that node has lost its data, run: holdfast cluster replace "
                            "%" PRIu64,
                            node->endpoint, member->node_id, member->node_id);
        }
    }
    return true;
}

/* ---- add --node ---- */

static void add_empty(struct cli *cli, const hf_status *leader, struct surveyed *node, uint64_t id,
                      const char *peer_address)
{
    hf_enrollment_plan plan = HF_ENROLLMENT_PLAN;
    plan.cluster_id = leader->cluster_id;
    plan.node_id = id;
    if (!check_node_is_empty(cli, node) || !check_address_free(cli, node, leader, 0)) {
        return;
    }
    if (strcmp(node->answer->peer_address, peer_address) != 0) {
        cli_fail(cli, EXIT_CODE_REFUSED, "%s has the peer address %s, not %s", node->endpoint,
                 node->answer->peer_address, peer_address);
    } else if (is_added(node->answer, leader) && node->answer->node_id != id) {
        cli_fail(cli, EXIT_CODE_REFUSED, "%s was already added as node %" PRIu64 "; use that id",
                 node->endpoint, node->answer->node_id);
    } else if (!is_added(node->answer, leader) && member_of(leader, id) != NULL) {
        cli_fail(cli, EXIT_CODE_REFUSED, "node %" PRIu64 " is already a member; use a new id", id);
    } else if (enroll_prepare(cli, node, &plan) && add_prepared(cli, node, true) &&
               cli->output != OUTPUT_JSON) {
        printf("to make it a voter, run:\n  holdfast cluster promote %" PRIu64 "\n", id);
    }
}

void members_add_empty(struct cli *cli, uint64_t id, const char *peer_address, const char *endpoint)
{
    struct endpoints endpoints;
    struct nodes nodes;
    struct survey survey = {0};
    if (!cli_split_endpoints(cli, &endpoints)) {
        return;
    }
    const hf_status *leader = find_leader(cli, &endpoints, &nodes);
    if (leader != NULL) {
        survey_add(&survey, endpoint);
        survey_ask(&survey, cli);
        add_empty(cli, leader, &survey.nodes[0], id, peer_address);
    }
    survey_free(&survey);
    nodes_free(&nodes);
    endpoints_free(&endpoints);
}

/* ---- replace ---- */

struct replacement {
    uint64_t id;
    const char *endpoint; /* the value of --node; NULL to search for the empty node */
    const hf_status *leader;
    const hf_enrollment *leader_enrollment;
    /* The member to replace. NULL if it is not a member, for example because an interrupted run has
     * removed it. */
    const hf_member *old;
};

static bool is_interrupted_replacement(const struct replacement *replacement,
                                       const hf_enrollment *answer)
{
    return is_prepared_for(answer, replacement->leader) &&
           answer->replaces_node_id == replacement->id;
}

/* Returns true if the node is empty and is meant to replace the member. Any one of these shows that
 * intent:
 * - An interrupted run prepared the node to replace this member.
 * - --node names the node.
 * - The node has the old member's peer address or client address. */
static bool is_replacement(const struct replacement *replacement, const struct surveyed *node)
{
    const hf_enrollment *answer = node->answer;
    const hf_member *old = replacement->old;
    if (answer->verdict != HF_OK || answer->state == HF_ENROLLMENT_MEMBER) {
        return false;
    }
    return is_interrupted_replacement(replacement, answer) ||
           (old != NULL && (replacement->endpoint != NULL ||
                            strcmp(answer->peer_address, old->peer_address) == 0 ||
                            strcmp(node->endpoint, old->client_address) == 0));
}

static void fail_not_found(struct cli *cli, const struct replacement *replacement,
                           const struct survey *survey)
{
    if (replacement->old == NULL) {
        cli_fail(cli, EXIT_CODE_REFUSED,
                 "node %" PRIu64 " is not a member. If its replacement is still a standby in "
                 "`holdfast cluster status`, finish with `holdfast cluster promote`",
                 replacement->id);
        return;
    }
    for (size_t i = 0; i < survey->count; i++) {
        if (survey->nodes[i].answer->verdict != HF_OK) {
            enroll_fail(cli, survey->nodes[i].endpoint, survey->nodes[i].answer);
        }
    }
    cli_fail(cli, EXIT_CODE_REFUSED,
             "no empty node was found to replace node %" PRIu64
             " (%s); nothing was changed. Start a node at that address with --join and an empty "
             "data directory, or specify another node with --node",
             replacement->id, replacement->old->peer_address);
}

/* Returns the empty node that will replace the member, or NULL after reporting an error. Without
 * --node, searches the old member's address, the leader's join list and the endpoints. */
static struct surveyed *find_empty(struct cli *cli, const struct replacement *replacement,
                                   const struct endpoints *endpoints, struct survey *survey)
{
    if (replacement->endpoint != NULL) {
        survey_add(survey, replacement->endpoint);
    } else {
        survey_add(survey, replacement->old != NULL ? replacement->old->client_address : "");
        for (size_t i = 0; i < replacement->leader_enrollment->join_count; i++) {
            survey_add(survey, replacement->leader_enrollment->join[i]);
        }
        for (size_t i = 0; i < endpoints->count; i++) {
            survey_add(survey, endpoints->each[i]);
        }
    }
    survey_ask(survey, cli);
    for (size_t i = 0; i < survey->count; i++) {
        if (is_replacement(replacement, &survey->nodes[i])) {
            return &survey->nodes[i];
        }
    }
    /* If --node names a node that is unreachable or not empty, check_node_is_empty reports that
     * more specific error. */
    if (replacement->endpoint == NULL || check_node_is_empty(cli, &survey->nodes[0])) {
        fail_not_found(cli, replacement, survey);
    }
    return NULL;
}

/* Refuses to replace a member that is connected to the leader and has contacted it recently. */
static bool check_old_is_down(struct cli *cli, const struct replacement *replacement)
{
    const hf_member *old = replacement->old;
    return old == NULL || !old->connected || !old->heard ||
           old->last_contact_ms >= RECENT_CONTACT_MS ||
           cli_fail(cli, EXIT_CODE_REFUSED,
                    "node %" PRIu64 " is running with its data; stop it before you replace it",
                    replacement->id);
}

static void replace_with(struct cli *cli, const struct replacement *replacement,
                         struct surveyed *node)
{
    const hf_status *leader = replacement->leader;
    hf_enrollment_plan plan = HF_ENROLLMENT_PLAN;
    plan.cluster_id = leader->cluster_id;
    /* Use the next free id, unless an interrupted run has already added the node under an id. */
    plan.node_id = is_added(node->answer, leader) ? node->answer->node_id
                                                  : replacement->leader_enrollment->next_node_id;
    plan.replaces_node_id = replacement->id;
    /* The new member takes the old one's role. If the old one is already removed, the stored plan
     * has that role. */
    plan.standby =
        replacement->old != NULL ? replacement->old->role != HF_ROLE_VOTER : node->answer->standby;
    if (plan.node_id == replacement->id) {
        /* The member to replace is this empty node itself: an earlier run added the node but never
         * started it. That member's id is about to be removed, so the node needs a new id. */
        plan.node_id = replacement->leader_enrollment->next_node_id;
    }
    if (!check_address_free(cli, node, leader, replacement->id) ||
        !enroll_prepare(cli, node, &plan) || !remove_member(cli, replacement->id) ||
        !add_prepared(cli, node, plan.standby)) {
        return;
    }
    if (plan.standby) {
        return; /* the replacement of a standby is not promoted */
    }
    members_promote(cli, plan.node_id);
    if (cli->exit_code != EXIT_CODE_DONE) {
        cli_note(cli, "to finish the replacement, run: holdfast cluster promote %" PRIu64,
                 plan.node_id);
    }
}

static void replace(struct cli *cli, struct replacement *replacement,
                    const struct endpoints *endpoints, const struct nodes *nodes)
{
    struct survey leader = {0};
    struct survey candidates = {0};
    survey_add(&leader, nodes_endpoint_of(nodes, replacement->leader->node_id));
    survey_ask(&leader, cli);
    replacement->leader_enrollment = leader.nodes[0].answer;
    replacement->old = member_of(replacement->leader, replacement->id);
    if (replacement->leader_enrollment->verdict != HF_OK) {
        enroll_fail(cli, leader.nodes[0].endpoint, replacement->leader_enrollment);
    } else if (check_old_is_down(cli, replacement)) {
        struct surveyed *node = find_empty(cli, replacement, endpoints, &candidates);
        if (node != NULL) {
            replace_with(cli, replacement, node);
        }
    }
    survey_free(&candidates);
    survey_free(&leader);
}

static struct replacement replacement;

static void run_replace(struct cli *cli)
{
    struct endpoints endpoints;
    if (members_read_id(cli, &replacement.id) && cli_connect(cli) &&
        cli_split_endpoints(cli, &endpoints)) {
        struct nodes nodes;
        replacement.leader = find_leader(cli, &endpoints, &nodes);
        if (replacement.leader != NULL) {
            replace(cli, &replacement, &endpoints, &nodes);
        }
        nodes_free(&nodes);
        endpoints_free(&endpoints);
    }
}

const struct subcommand cluster_replace_subcommand = {
    .name = "cluster replace",
    .title = "Replace a node that has lost its data",
    .operands = "ID",
    .summary = "Replace a member that has lost its data with the empty node that waits at its "
               "address.",
    .details =
        "The empty node must run with --join. The command removes member ID, adds the empty "
        "node under a new id, waits until it has caught up, and promotes it if ID was a voter. "
        "The old data directory cannot be used afterwards, so first check that the disk is "
        "lost and has not merely failed to mount. If the command is interrupted, run it "
        "again.\n\nIf access control is on, use the token in the nodes' admin-token file.",
    .examples = "holdfast cluster replace 3\n"
                "holdfast cluster replace 3 --node db4.example.com:7070\n",
    .options = OPTIONS(
        TEXT_OPTION("node", &replacement.endpoint, "HOST:PORT", LIMIT_ADDRESS_BYTES,
                    "Client address of the empty node, if it is not at the old node's address")),
    /* Catching up may require a whole snapshot. */
    .timeout_ms = LIMIT_DEADLINE_MS,
    .run = run_replace,
};
