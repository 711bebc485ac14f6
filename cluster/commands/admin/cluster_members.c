/*
 * cluster_members.c - `holdfast cluster add`, `promote`, `remove` and `transfer-leader`: change the
 * cluster's membership and leader.
 *
 * The client library finds the leader and retries each change until it gets a reply. This file adds
 * the steps that an operator would otherwise do by hand: waiting for a standby to catch up,
 * transferring leadership before the leader is removed, and choosing the new leader.
 *
 * Exit status:
 * - 0: the change was made, or was already in effect. The output says which.
 * - 1: the cluster refused the change, or a standby did not catch up in time.
 * - 3: the cluster is unreachable.
 * - 4: the outcome is unknown. It is safe to run the command again.
 */
#include "cluster_members.h"

#include <inttypes.h>
#include <stdio.h>
#include <time.h>

#include "base/limits.h"
#include "base/shell.h"
#include "cli/subcommand.h"
#include "every_node.h"
#include "output/readable.h"
#include "output/render.h"

/* The interval between status polls while a standby catches up. */
#define POLL_INTERVAL_MS 200
/* After this many polls, the command prints what it is waiting for. */
#define POLLS_BEFORE_NOTICE 10
/* The timeout of a status request. It is short so that a hung node does not delay the poll. */
#define POLL_TIMEOUT_MS 1000
/* Before a promotion, the command asks the standby for two things that the leader does not know:
 * whether it is remote (at another site), and whether it is still applying entries. The standby's
 * client port may be unreachable from here, so the standby is promoted anyway after this many
 * unanswered polls. */
#define MAX_UNANSWERED_POLLS 5
/* The largest lag, in entries, at which a standby counts as caught up. The leader refuses a
 * promotion if the lag exceeds LIMIT_PROMOTION_LAG. Using half of that leaves a margin for the lag
 * to grow before the request arrives. */
#define MAX_LAG_ENTRIES (LIMIT_PROMOTION_LAG / 2)
/* The most entries that a caught-up standby may still have to apply. The number is small because
 * one entry of an import takes tens of milliseconds to apply. */
#define MAX_UNAPPLIED_ENTRIES 50
/* The maximum number of retries of a refused promotion. The leader may briefly refuse a standby
 * that looks ready, because the standby's data directory is not registered yet or another
 * membership change is in progress. */
#define PROMOTION_RETRIES 25
/* A removal is retried because the node may become the leader between the poll and the request. */
#define REMOVAL_ATTEMPTS 3

static uint64_t now_ms(void)
{
    return clock_now_ns() / 1000000;
}

bool members_read_id(struct cli *cli, uint64_t *id)
{
    struct error error;
    int64_t number;
    if (!parse_number("the node id", cli->arguments.operands[0], 1, UINT32_MAX, &number, &error)) {
        return cli_usage_error(cli, error.text);
    }
    *id = (uint64_t)number;
    return true;
}

void members_fail(struct cli *cli, hf_verdict verdict, const char *message)
{
    if (verdict == HF_OUTCOME_UNKNOWN || verdict == HF_CLOSED) {
        cli_fail(cli, EXIT_CODE_OUTCOME_UNKNOWN,
                 "%s; to get the result, run the same command again (it is safe to retry)",
                 verdict == HF_CLOSED ? "interrupted" : message);
    } else {
        cli_fail_call(cli, verdict, message, NULL);
    }
}

static bool poll_nodes(struct cli *cli, struct nodes *nodes)
{
    struct endpoints endpoints;
    if (!cli_split_endpoints(cli, &endpoints)) {
        return false;
    }
    uint32_t timeout_ms =
        cli->timeout_ms < POLL_TIMEOUT_MS ? (uint32_t)cli->timeout_ms : POLL_TIMEOUT_MS;
    nodes_ask(nodes, cli->client, &endpoints, timeout_ms);
    endpoints_free(&endpoints);
    return true;
}

static size_t count_voters(const hf_membership *membership)
{
    size_t voters = 0;
    for (size_t i = 0; i < membership->member_count; i++) {
        voters += membership->members[i].role == HF_ROLE_VOTER;
    }
    return voters;
}

void members_print_json(const hf_membership *membership)
{
    PRINT_JSON(render_membership, membership);
}

/* ---- add ---- */

static void print_added(const hf_membership *membership, uint64_t id, const char *peer_address)
{
    const char *role = "";
    for (size_t i = 0; i < membership->member_count; i++) {
        if (membership->members[i].node_id == id) {
            role = hf_member_role_name(membership->members[i].role);
        }
    }
    printf("node %" PRIu64 " is%s a member: %s\n", id, membership->unchanged ? " already" : "",
           role);
    printf("start it with an empty data directory:\n"
           "  holdfastd --id %" PRIu64
           " --data DIR --cluster-id %s --peer-address %s --client-address HOST:PORT%s%s\n"
           "then promote it to a voter:\n"
           "  holdfast cluster promote %" PRIu64 "\n",
           id, membership->cluster_id, shell_word(peer_address).text,
           membership->shared_options[0] != '\0' ? " " : "", membership->shared_options, id);
}

/* The value of --node: the client address of a node that runs with --join and has no data yet. */
static const char *new_node_address;

static void run_add(struct cli *cli)
{
    uint64_t id = 0;
    if (!members_read_id(cli, &id) || !cli_connect(cli)) {
        return;
    }
    const char *peer_address = cli->arguments.operands[1];
    if (new_node_address != NULL) {
        members_add_empty(cli, id, peer_address, new_node_address);
    } else {
        hf_membership *membership;
        hf_verdict verdict =
            CLI_CALL(cli, hf_add_server(cli->client, id, peer_address, NULL, &membership));
        if (verdict != HF_OK) {
            members_fail(cli, verdict, membership->message);
        } else if (cli->output == OUTPUT_JSON) {
            members_print_json(membership);
        } else {
            print_added(membership, id, peer_address);
        }
        hf_free(membership);
    }
}

const struct subcommand cluster_add_subcommand = {
    .name = "cluster add",
    .title = "Add a node as a standby",
    .operands = "ID PEER_ADDRESS",
    .summary =
        "Add a node as a standby (non-voting member). Without --node, prints the command that "
        "starts the node. PEER_ADDRESS is the address at which the other nodes reach it.",
    .examples = "holdfast cluster add 4 db4.example.com:7071\n",
    .options = OPTIONS(
        TEXT_OPTION("node", &new_node_address, "HOST:PORT", LIMIT_ADDRESS_BYTES,
                    "Client address of the new node, if it is already running with --join")),
    .run = run_add,
};

/* ---- promote ---- */

enum standby {
    STANDBY_READY,
    STANDBY_BEHIND,
    STANDBY_NO_CONTACT,
    STANDBY_NO_LEADER,
    NOT_A_STANDBY
};

/* Classifies the standby from the leader's status, and stores its lag in `*lag`. Returns
 * STANDBY_NO_LEADER if no leader answered. Returns NOT_A_STANDBY if the node is already a voter or
 * is not a member; the leader's reply to the promotion distinguishes these two cases. */
static enum standby classify_standby(const struct nodes *nodes, uint64_t id, uint64_t *lag)
{
    const hf_status *leader = nodes_leader(nodes);
    if (leader == NULL) {
        return STANDBY_NO_LEADER;
    }
    const hf_member *member = member_of(leader, id);
    if (member == NULL || member->role == HF_ROLE_VOTER) {
        return NOT_A_STANDBY;
    }
    *lag = leader->last_index > member->match_index ? leader->last_index - member->match_index : 0;
    if (!member->heard || !member->connected) {
        return STANDBY_NO_CONTACT;
    }
    /* If the leader's log no longer has the missing entries, the standby needs a whole snapshot,
     * however small its lag is. */
    bool needs_snapshot = member->match_index + 1 < leader->log_first_index;
    bool is_close = member->match_index > 0 && *lag <= MAX_LAG_ENTRIES && !needs_snapshot;
    return is_close ? STANDBY_READY : STANDBY_BEHIND;
}

struct apply_progress {
    uint64_t goal; /* the commit index at the previous poll; 0 before the first poll */
    /* The entries up to `goal` that the standby had not applied when it last answered. */
    uint64_t unapplied;
};

/* Returns true if the standby has too many entries left to apply. Such a backlog can build up
 * because a node stores entries much faster than it applies them. If the node then became the
 * leader, it could not answer requests until it had applied the backlog.
 *
 * Only the standby itself reports its applied index. If the standby has never answered, this
 * function returns false. */
static bool is_still_applying(struct apply_progress *apply_progress, const struct nodes *nodes,
                              uint64_t id)
{
    const hf_status *standby_status = nodes_status_of(nodes, id);
    uint64_t committed = nodes_leader(nodes)->commit_index;
    /* Measure against the commit index of the previous poll, so that entries committed since then
     * do not count as a backlog. */
    uint64_t goal = apply_progress->goal != 0 ? apply_progress->goal : committed;
    if (standby_status != NULL) {
        apply_progress->unapplied =
            goal > standby_status->applied_index ? goal - standby_status->applied_index : 0;
    }
    apply_progress->goal = committed;
    return apply_progress->unapplied > MAX_UNAPPLIED_ENTRIES;
}

static void report_not_ready(struct cli *cli, uint64_t id, enum standby standby, uint64_t lag)
{
    char entries[READABLE_BYTES];
    switch (standby) {
    case STANDBY_NO_CONTACT:
        cli_fail(cli, EXIT_CODE_REFUSED,
                 "node %" PRIu64 " has not contacted the leader; check that it is running at the "
                 "peer address it was added with",
                 id);
        break;
    case STANDBY_BEHIND:
        cli_fail(
            cli, EXIT_CODE_REFUSED,
            "node %" PRIu64 " is still %s %s behind; try again later, or use a longer --timeout",
            id, readable_number((int64_t)lag, entries), readable_plural(lag, "entry", "entries"));
        break;
    case STANDBY_NO_LEADER:
    case STANDBY_READY:
    case NOT_A_STANDBY:
        cli_fail(cli, EXIT_CODE_UNREACHED, "cannot reach a leader; see: holdfast cluster status");
        break;
    }
}

/* Prints what the command is waiting for, because the wait can last for the whole --timeout. */
static void report_waiting(uint64_t id, enum standby standby)
{
    if (standby == STANDBY_NO_CONTACT) {
        fprintf(stderr,
                "holdfast cluster promote: waiting for node %" PRIu64
                " to contact the leader; check that it is running at the peer address it was added "
                "with\n",
                id);
    } else if (standby == STANDBY_NO_LEADER) {
        fputs("holdfast cluster promote: waiting for a leader; see: holdfast cluster status\n",
              stderr);
    }
}

void members_pause(void)
{
    const struct timespec pause = {.tv_nsec = POLL_INTERVAL_MS * 1000000L};
    nanosleep(&pause, NULL);
}

/* Polls until the standby has caught up. If the node is not a standby, returns true at once with
 * `*is_standby` false. Returns false after reporting an error, such as a timeout or a remote
 * standby. */
static bool wait_until_caught_up(struct cli *cli, uint64_t id, uint64_t end_ms, bool *is_standby)
{
    uint64_t lag = 0;
    struct apply_progress apply_progress = {0};
    unsigned unanswered = 0;
    for (unsigned polls = 1;; polls++) {
        struct nodes nodes;
        if (!poll_nodes(cli, &nodes)) {
            return false;
        }
        enum standby standby = classify_standby(&nodes, id, &lag);
        bool has_answered = nodes_status_of(&nodes, id) != NULL;
        bool is_remote = standby != NOT_A_STANDBY && nodes_is_remote(&nodes, id);
        if ((standby == STANDBY_READY || standby == STANDBY_BEHIND) &&
            is_still_applying(&apply_progress, &nodes, id)) {
            standby = STANDBY_BEHIND;
            if (apply_progress.unapplied > lag) {
                lag = apply_progress.unapplied;
            }
        }
        nodes_free(&nodes);
        if (is_remote) {
            progress_clear();
            cli_fail(cli, EXIT_CODE_REFUSED,
                     "node %" PRIu64 " is a remote standby, and as a voter it could slow "
                     "every write. To promote it, restart it without --remote",
                     id);
            return false;
        }
        if (standby == STANDBY_READY && !has_answered) {
            /* The leader considers the standby ready, but the standby itself has not answered. Give
             * it up to MAX_UNANSWERED_POLLS polls. Stop waiting earlier if the deadline is less
             * than four poll timeouts away. The standby is then promoted without its answer. */
            unanswered++;
            if (unanswered < MAX_UNANSWERED_POLLS &&
                now_ms() + UINT64_C(4) * POLL_TIMEOUT_MS <= end_ms) {
                members_pause();
                continue;
            }
        }
        if (standby == STANDBY_READY || standby == NOT_A_STANDBY) {
            progress_clear();
            *is_standby = standby == STANDBY_READY;
            return true;
        }
        if (now_ms() + POLL_INTERVAL_MS > end_ms) {
            progress_clear();
            report_not_ready(cli, id, standby, lag);
            return false;
        }
        if (standby == STANDBY_BEHIND) {
            char entries[READABLE_BYTES];
            progress_line("node %" PRIu64 " is %s %s behind", id,
                          readable_number((int64_t)lag, entries),
                          readable_plural(lag, "entry", "entries"));
        } else if (polls == POLLS_BEFORE_NOTICE) {
            report_waiting(id, standby);
        }
        members_pause();
    }
}

/* Requests the promotion, and returns true if the command is finished. In that case the result or
 * the error has been printed. Returns false if the caller should retry: the leader refused, and
 * `may_retry` is set. Nothing is printed then. */
static bool promote(struct cli *cli, uint64_t id, bool may_retry)
{
    hf_membership *membership;
    hf_verdict verdict = CLI_CALL(cli, hf_promote_server(cli->client, id, NULL, &membership));
    if (verdict == HF_REFUSED && may_retry) {
        hf_free(membership);
        return false;
    }
    if (verdict != HF_OK) {
        members_fail(cli, verdict, membership->message);
    } else if (cli->output == OUTPUT_JSON) {
        members_print_json(membership);
    } else {
        printf("node %" PRIu64 " is%s a voter (voters: %zu)\n", id,
               membership->unchanged ? " already" : "", count_voters(membership));
    }
    hf_free(membership);
    return true;
}

void members_promote(struct cli *cli, uint64_t id)
{
    uint64_t end_ms = now_ms() + (uint64_t)cli->timeout_ms;
    bool is_standby;
    for (unsigned refusals = 0; wait_until_caught_up(cli, id, end_ms, &is_standby); refusals++) {
        bool may_retry =
            is_standby && refusals < PROMOTION_RETRIES && now_ms() + POLL_INTERVAL_MS <= end_ms;
        if (promote(cli, id, may_retry)) {
            return;
        }
        members_pause();
    }
}

static bool no_wait;

static void run_promote(struct cli *cli)
{
    uint64_t id = 0;
    if (members_read_id(cli, &id) && cli_connect(cli)) {
        if (no_wait) {
            promote(cli, id, false);
        } else {
            members_promote(cli, id);
        }
    }
}

const struct subcommand cluster_promote_subcommand = {
    .name = "cluster promote",
    .title = "Promote a standby to a voter",
    .operands = "ID",
    .summary = "Promote a standby to a voter once it has caught up.",
    .details =
        "Waits up to --timeout until the node has received and applied nearly all of the log. "
        "It then retries for about five seconds if the node is not "
        "registered yet or another membership change is in progress.",
    .examples = "holdfast cluster promote 4\n",
    .options = OPTIONS(
        FLAG_OPTION("no-wait", &no_wait, "Try once, without waiting for the node to catch up")),
    /* Catching up may require a whole snapshot, so use the longest timeout that a call can have. */
    .timeout_ms = LIMIT_DEADLINE_MS,
    .run = run_promote,
};

/* ---- transfer-leader ---- */

static void print_leader(struct cli *cli, const hf_leadership *leadership)
{
    if (cli->output == OUTPUT_JSON) {
        PRINT_JSON(render_hf_leadership, leadership);
    } else {
        printf("node %" PRIu64 " is%s the leader (term %" PRIu64 ")\n", leadership->leader_id,
               leadership->unchanged ? " already" : "", leadership->term);
    }
}

/* Returns the best successor to `leader`, or 0. Warns if that node did not answer, because the
 * leader's status does not show how much a follower has applied. */
static uint64_t choose_successor(const struct nodes *nodes, const hf_status *leader)
{
    uint64_t id = nodes_best_voter(nodes, leader);
    if (id != 0 && nodes_status_of(nodes, id) == NULL) {
        fprintf(stderr,
                "warning: node %" PRIu64 " was chosen as the next leader, but is unreachable from "
                "here, so it may be lagging or unable to serve. To choose another voter, run: "
                "holdfast cluster transfer-leader ID\n",
                id);
    }
    return id;
}

/* Chooses the new leader if the operator named none. The choice is made here so that the request
 * can name a node. A request that names none is unsafe to retry, because the retry could transfer
 * leadership a second time. Stores 0 in `*to` if no candidate is known. The current leader then
 * chooses its successor, or explains why it cannot. */
static bool choose_leader(struct cli *cli, uint64_t *to)
{
    struct nodes nodes;
    if (!poll_nodes(cli, &nodes)) {
        return false;
    }
    const hf_status *leader = nodes_leader(&nodes);
    *to = leader != NULL ? choose_successor(&nodes, leader) : 0;
    nodes_free(&nodes);
    return true;
}

static void run_transfer_leader(struct cli *cli)
{
    uint64_t to = 0;
    bool is_named = cli->arguments.operand_count > 0;
    if (is_named && !members_read_id(cli, &to)) {
        return;
    }
    if (cli_connect(cli) && (is_named || choose_leader(cli, &to))) {
        hf_leadership *leadership;
        hf_verdict verdict =
            CLI_CALL(cli, hf_transfer_leadership(cli->client, to, NULL, &leadership));
        if (verdict != HF_OK) {
            members_fail(cli, verdict, leadership->message);
        } else {
            print_leader(cli, leadership);
        }
        hf_free(leadership);
    }
}

const struct subcommand cluster_transfer_leader_subcommand = {
    .name = "cluster transfer-leader",
    .title = "Transfer leadership to another node",
    .operands = "[ID]",
    .summary = "Transfer leadership to voter ID, or to the most up-to-date voter.",
    .examples = "holdfast cluster transfer-leader 2\n",
    .run = run_transfer_leader,
};

/* ---- remove ---- */

/* If node `id` is the leader, transfers leadership to another voter. Returns false after reporting
 * an error. */
static bool transfer_leadership_from(struct cli *cli, uint64_t id)
{
    struct nodes nodes;
    if (!poll_nodes(cli, &nodes)) {
        return false;
    }
    const hf_status *leader = nodes_leader(&nodes);
    bool is_leader = leader != NULL && leader->node_id == id;
    uint64_t to = is_leader ? choose_successor(&nodes, leader) : 0;
    nodes_free(&nodes);
    if (!is_leader) {
        return true;
    }
    hf_leadership *leadership;
    hf_verdict verdict = CLI_CALL(cli, hf_transfer_leadership(cli->client, to, NULL, &leadership));
    if (verdict != HF_OK) {
        members_fail(cli, verdict, leadership->message);
    } else {
        fprintf(stderr, "transferred leadership from node %" PRIu64 " to node %" PRIu64 "\n", id,
                leadership->leader_id);
    }
    hf_free(leadership);
    return verdict == HF_OK;
}

static void print_removed(struct cli *cli, const hf_membership *membership, uint64_t id)
{
    if (cli->output == OUTPUT_JSON) {
        members_print_json(membership);
    } else if (membership->unchanged) {
        printf("node %" PRIu64 " is not a member\n", id);
    } else {
        size_t voters = count_voters(membership);
        printf("node %" PRIu64 " was removed; %zu %s left. Stop it if it is still running. A "
               "replacement node needs a new id.\n",
               id, voters, readable_plural(voters, "voter is", "voters are"));
    }
}

/* Polls the nodes, and returns true if node `id` is the leader. */
static bool poll_is_leader(struct cli *cli, uint64_t id)
{
    struct nodes nodes = {0};
    const hf_status *leader = poll_nodes(cli, &nodes) ? nodes_leader(&nodes) : NULL;
    bool is_leader = leader != NULL && leader->node_id == id;
    nodes_free(&nodes);
    return is_leader;
}

/* Removes the node, after transferring leadership away from it if necessary. Retries if the removal
 * is refused because the node has become the leader in the meantime. */
static void remove_node(struct cli *cli, uint64_t id)
{
    for (int attempt = 1; transfer_leadership_from(cli, id); attempt++) {
        hf_membership *membership;
        hf_verdict verdict = CLI_CALL(cli, hf_remove_server(cli->client, id, NULL, &membership));
        bool is_leader = false;
        if (verdict == HF_REFUSED && attempt < REMOVAL_ATTEMPTS) {
            is_leader = poll_is_leader(cli, id);
        }
        if (verdict == HF_OK) {
            print_removed(cli, membership, id);
        } else if (!is_leader) {
            members_fail(cli, verdict, membership->message);
        }
        hf_free(membership);
        if (!is_leader) {
            return;
        }
    }
}

static void run_remove(struct cli *cli)
{
    uint64_t id = 0;
    if (members_read_id(cli, &id) && cli_connect(cli)) {
        remove_node(cli, id);
    }
}

const struct subcommand cluster_remove_subcommand = {
    .name = "cluster remove",
    .title = "Remove a node from the cluster",
    .operands = "ID",
    .summary =
        "Remove a node from the cluster. If it is the leader, leadership is transferred first.",
    .examples = "holdfast cluster remove 3\n",
    .run = run_remove,
};
