/*
 * cluster_status.c - `holdfast cluster status`: shows the status of every node. It queries the
 * given endpoints, and then any other members that those endpoints list.
 *
 * Standard output has a headline, followed by a row for each node. The headline gives the leader,
 * whether writes are accepted, and the software version. Warnings go to standard error. The exit
 * status is 0 if at least one node answers.
 */
#include <inttypes.h>
#include <stdio.h>

#include "cli/subcommand.h"
#include "every_node.h"
#include "leadership.h"
#include "output/render.h"
#include "output/table.h"
#include "split_brain.h"
#include "status_table.h"

/* The default timeout of a status request. */
#define STATUS_TIMEOUT_MS 3000

static void print_json(const struct nodes *nodes)
{
    struct buffer line = {0};
    for (size_t i = 0; i < nodes->count; i++) {
        const struct node_answer *answer = &nodes->items[i];
        struct json json = json_into(&line);
        if (answer->status != NULL) {
            render_status(&json, answer->endpoint, answer->status);
        } else {
            json_object_begin(&json);
            json_field_text(&json, "endpoint", "");
            json_field_text(&json, "error", "its client address is unknown");
            json_field_uint(&json, "node_id", answer->node_id);
            json_object_end(&json);
        }
        cli_print_line(&line);
    }
    buffer_free(&line);
}

/* ---- the headline ---- */

/* Appends the nodes' software versions, without duplicates. */
static void append_versions(struct buffer *line, const struct nodes *nodes)
{
    const char *before = " Version ";
    for (size_t i = 0; i < nodes->count; i++) {
        /* Print this node's version unless an earlier node that answered has the same one. */
        bool is_new = node_answered(&nodes->items[i]);
        for (size_t k = 0; k < i && is_new; k++) {
            is_new = !node_answered(&nodes->items[k]) ||
                     strcmp(nodes->items[k].status->version, nodes->items[i].status->version) != 0;
        }
        if (is_new) {
            buffer_printf(line, "%s", before);
            append_printable(line, bytes_of_string(nodes->items[i].status->version));
            before = ", ";
        }
    }
    buffer_printf(line, ".");
}

static void print_headline(const struct nodes *nodes)
{
    struct buffer line = {0};
    leadership_append(&line, nodes);
    buffer_printf(&line, ".");
    append_versions(&line, nodes);
    cli_print_line(&line);
    buffer_free(&line);
}

/* ---- warnings ---- */

/* Reports why a node did not answer, and when it last contacted the leader. */
static void report_unreachable(struct cli *cli, const struct nodes *nodes,
                               const struct node_answer *answer)
{
    const hf_status *leader = nodes_leader(nodes);
    const hf_member *member =
        leader != NULL && answer->node_id != 0 ? member_of(leader, answer->node_id) : NULL;
    char node_name[LIMIT_ADDRESS_BYTES + 32];
    char last_contact[64] = "";
    if (answer->node_id != 0) {
        snprintf(node_name, sizeof node_name, "node %" PRIu64 " (%s)", answer->node_id,
                 answer->endpoint);
    } else {
        snprintf(node_name, sizeof node_name, "%s", answer->endpoint);
    }
    if (member != NULL && member->heard) {
        snprintf(last_contact, sizeof last_contact,
                 "; last contact with the leader %" PRIu64 ".%" PRIu64 " s ago",
                 member->last_contact_ms / 1000, member->last_contact_ms / 100 % 10);
    } else if (member != NULL) {
        snprintf(last_contact, sizeof last_contact, "; it has not contacted the leader");
    }
    cli_fail_node(cli, node_name, answer->status->verdict, answer->status->message, last_contact);
}

/* Reports a member that could not be queried because its client address is unknown. */
static void report_unknown_address(struct cli *cli, const struct nodes *nodes, uint64_t node_id)
{
    const hf_status *leader = nodes_leader(nodes);
    const hf_member *member = leader != NULL ? member_of(leader, node_id) : NULL;
    bool has_no_contact = member != NULL && !member->heard;
    cli_fail(cli, EXIT_CODE_UNREACHED, "cannot query node %" PRIu64 ": %s", node_id,
             has_no_contact ? "it has not contacted the cluster yet; check that it is running"
                            : "its client address is unknown");
}

/* Prints "<before>node <id><after>: <text>" to standard error, unless `text` is empty. */
static void warn(const struct node_answer *answer, const char *before, const char *after,
                 const char *text)
{
    struct buffer line = {0};
    if (text[0] != '\0') {
        buffer_printf(&line, "%snode %" PRIu64 "%s: ", before, answer->node_id, after);
        append_printable(&line, bytes_of_string(text));
        fprintf(stderr, "%.*s\n", (int)line.len, (const char *)line.data);
    }
    buffer_free(&line);
}

/* Prints a message about the whole cluster, which every node reports, unless it is empty. */
static void report_once(const char *text)
{
    struct buffer line = {0};
    if (text[0] != '\0') {
        append_printable(&line, bytes_of_string(text));
        fprintf(stderr, "%.*s\n", (int)line.len, (const char *)line.data);
    }
    buffer_free(&line);
}

/* Returns true if a majority of the voters answers without damage, or if one of them leads. */
static bool has_quorum(const struct nodes *nodes)
{
    const hf_status *most_current = nodes_most_current(nodes);
    size_t voters = 0;
    size_t sound = 0;
    for (size_t i = 0; i < most_current->member_count; i++) {
        if (most_current->members[i].role == HF_ROLE_VOTER) {
            const hf_status *status = nodes_status_of(nodes, most_current->members[i].node_id);
            voters++;
            sound += status != NULL && status->damage_count == 0;
        }
    }
    return nodes_leader(nodes) != NULL || sound * 2 > voters;
}

static void warn_of_damage(const struct nodes *nodes, const struct node_answer *answer)
{
    const hf_status *status = answer->status;
    for (size_t i = 0; i < status->damage_count; i++) {
        warn(answer, "DAMAGE: ", "", status->damage[i].message);
    }
    /* A node without a leader advises on a recovery. That is wrong if it is only cut off. */
    if (!has_quorum(nodes)) {
        warn(answer, "repair: ", "", status->repair);
    } else if (status->damage_count > 0) {
        bool is_cut_off = strstr(status->repair, "--force-new-cluster") != NULL;
        warn(answer, "repair: ", "",
             is_cut_off ? "the other voters have a quorum; check this node's network"
                        : status->repair);
    }
}

static void report_node_problems(struct cli *cli, const struct nodes *nodes)
{
    for (size_t i = 0; i < nodes->count; i++) {
        const struct node_answer *answer = &nodes->items[i];
        if (node_answered(answer)) {
            warn(answer, "", " refuses commands", answer->status->refuses);
            warn(answer, "warning: ", "", answer->status->clock_warning);
            warn(answer, "ALARM: ", "", answer->status->digest_alarm);
            warn(answer, "ALARM: ", "", answer->status->disk_stall);
            warn(answer, "ALARM: ", "", answer->status->command_stall);
            warn(answer, "warning: ", "", answer->status->unreachable_ports);
            warn(answer, "ALARM: ", " reports", answer->status->duplicate_node);
            warn(answer, "ALARM: ", "", answer->status->possible_loss);
            warn_of_damage(nodes, answer);
            if (answer->status->history_waits && answer->status->state == HF_SERVER_LEADER) {
                warn(answer, "warning: ", "",
                     "history past its retention period is kept until it is exported; run: "
                     "holdfast export history --done FILE");
            }
        } else if (answer->status != NULL) {
            report_unreachable(cli, nodes, answer);
        } else {
            report_unknown_address(cli, nodes, answer->node_id);
        }
    }
}

/* Warns of an even number of voters. The usual cause is a node that was added but never
 * promoted. */
static void warn_of_even_voters(const struct nodes *nodes)
{
    const hf_status *most_current = nodes_most_current(nodes);
    size_t voters = 0;
    uint64_t standby = 0;
    for (size_t i = 0; i < most_current->member_count; i++) {
        if (most_current->members[i].role == HF_ROLE_VOTER) {
            voters++;
        } else if (!nodes_is_remote(nodes, most_current->members[i].node_id)) {
            standby = most_current->members[i].node_id;
        }
    }
    if (is_non_member(most_current) || voters == 0 || voters % 2 != 0) {
        return;
    }
    if (voters == 2) {
        fprintf(stderr, "warning: the cluster has 2 voters and stops if either fails. ");
    } else {
        fprintf(stderr,
                "warning: the cluster has %zu voters, but tolerates only as many failures as a "
                "cluster of %zu. ",
                voters, voters - 1);
    }
    if (standby != 0) {
        fprintf(stderr, "Promote a standby: holdfast cluster promote %" PRIu64 "\n", standby);
    } else {
        fprintf(stderr, "Add a node and promote it.\n");
    }
}

static void suggest_upgrade(const struct nodes *nodes)
{
    const hf_status *leader = nodes_leader(nodes);
    if (leader != NULL && leader->ledger_version_ready > leader->ledger_version) {
        fprintf(stderr,
                "all members support ledger version %" PRIu32 " (current: %" PRIu32
                "). Raising it cannot be undone. Upgrade the gateways, the archiver and the backup "
                "machine first, then run: holdfast cluster upgrade --to %" PRIu32 "\n",
                leader->ledger_version_ready, leader->ledger_version, leader->ledger_version_ready);
    }
}

static void print_status(struct cli *cli, const struct endpoints *endpoints, struct nodes *nodes)
{
    nodes_mark_waiting_to_join(nodes, cli->client, (uint32_t)cli->timeout_ms);
    bool any_answered = nodes_most_current(nodes) != NULL;
    bool any_waiting_to_join = false;
    for (size_t i = 0; i < nodes->count; i++) {
        any_waiting_to_join |= nodes->items[i].is_waiting;
    }
    if (cli->output == OUTPUT_JSON) {
        print_json(nodes);
    } else if (any_answered) {
        print_headline(nodes);
        status_table_print(nodes);
    }
    stdout_flush();
    report_node_problems(cli, nodes);
    if (any_answered) {
        report_once(nodes_most_current(nodes)->step_down);
        report_once(nodes_most_current(nodes)->read_only);
        (void)split_brain_print(nodes, "warning: ");
        warn_of_even_voters(nodes);
        suggest_upgrade(nodes);
        /* Unreachable nodes are not a failure if at least one node answered. */
        if (cli->exit_code == EXIT_CODE_UNREACHED) {
            cli->exit_code = EXIT_CODE_DONE;
        }
    } else if (cli->exit_code == EXIT_CODE_UNREACHED && !any_waiting_to_join) {
        cli_fail_all_nodes(cli, endpoints);
    }
}

static void run_status(struct cli *cli)
{
    nodes_run(cli, print_status);
}

const struct subcommand cluster_status_subcommand = {
    .name = "cluster status",
    .title = "Show the status of every node",
    .summary = "Show the status of every endpoint and cluster member. Exits with status 3 only "
               "if no node responds.",
    .details = "The first line shows the leader, whether writes are accepted, and the software "
               "version. Warnings go to standard error: unreachable nodes, nodes that refuse "
               "commands, clock skew, diverged state and damaged files.\n\n"
               "LAG is the number of committed entries that a node has not applied yet. DISK "
               "FREE is the free space on its file system. --wide adds TERM, COMMIT and APPLIED "
               "(the node's Raft term and indexes), LOG (entries in the log), LOG SIZE (their "
               "size on disk), LAST CONTACT (time since the last contact with the leader), "
               "VERSION (the node's release and the highest ledger version that it supports) and "
               "CLUSTER (the cluster id, which a new node needs to join).",
    .examples = "holdfast cluster status --wide\n",
    .timeout_ms = STATUS_TIMEOUT_MS,
    .run = run_status,
};
