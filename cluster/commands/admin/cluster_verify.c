/*
 * cluster_verify.c - `holdfast cluster verify`: makes all members verify their whole state at the
 * same log index, in parallel and online, and compares the results.
 *
 * The command gets the members and their addresses from the endpoints, and measures how fast the
 * leader's log grows. It then picks a target index slightly ahead of the log, so that no member has
 * passed the index when the request arrives. Each member recomputes its digest from its records.
 * That digest is compared with the member's stored digest and with the digests of the other
 * members. Each member's violations are reported too.
 *
 * If a member has already passed the target index, all members are asked again at a later index,
 * unless a problem has already been found.
 *
 * Without a leader, the log cannot advance to a target index. Each member then verifies at its
 * current index, and only members at the same index are compared.
 *
 * Exit status:
 * - 1: a member failed verification, or members differ. This takes precedence over 3.
 * - 3: a member was not checked, because it was unreachable or did not reach the index.
 */
#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "base/limits.h"
#include "cli/subcommand.h"
#include "every_node.h"
#include "leadership.h"
#include "output/readable.h"
#include "output/render.h"
#include "output/table.h"
#include "split_brain.h"

/* The timeout of a status request, which may go to a node that is down. */
#define STATUS_TIMEOUT_MS 5000
/* The interval over which the growth of the leader's log is measured. */
#define SAMPLE_MS 100
/* The target index is ahead of the leader's log by AHEAD_ENTRIES, plus the expected growth during
 * AHEAD_MS. This gives the requests time to reach the nodes. The distance is capped, because an
 * idle leader writes at most LIMIT_AUDIT_ENTRIES empty entries to reach the index. */
#define AHEAD_MS          500
#define AHEAD_ENTRIES     64
#define AHEAD_MARGIN      24 /* keeps the distance a little below the leader's limit */
#define AHEAD_ENTRIES_MAX (LIMIT_AUDIT_ENTRIES - AHEAD_MARGIN)
/* Each attempt doubles the distance to the target index. */
#define ATTEMPTS 4
/* The default and maximum of --timeout. One call lasts at most LIMIT_DEADLINE_MS, but the node
 * keeps verifying after that and is called again. */
#define MAX_TIMEOUT_MS       (INT64_C(7) * 24 * 3600 * 1000)
#define PROGRESS_INTERVAL_NS UINT64_C(1000000000)
/* A node may notice that a call has timed out this much earlier or later than the client does. */
#define DEADLINE_SLACK_MS 2000

struct verified_node {
    struct verify_run *run;
    uint64_t id;
    const char *endpoint; /* "" if unknown */
    hf_verdict verdict;
    hf_verification *answer; /* NULL if the node was not asked */
    bool is_checked;         /* the node answered, and its digest could be compared */
    bool is_wrong;           /* the node failed verification, or differs from other nodes */
    _Atomic bool is_verifying;
};

struct verify_run {
    struct cli *cli;
    struct nodes known; /* the status of every node that was discovered */
    struct verified_node nodes[LIMIT_NODES];
    size_t count;
    const char *leader;   /* the leader's endpoint; "" if there is no known leader */
    uint64_t at_index;    /* the target index; 0 to verify each node at its current index */
    struct ticker ticker; /* prints the progress line from its own thread */
    /* The ticker's thread owns these two while it runs. */
    uint64_t progress_read_ns;
    char progress[160];
};

static const char *const headings[] = {">NODE",   "ENDPOINT", ">INDEX",      "+DIGEST", ">STOCKS",
                                       ">ORDERS", ">HISTORY", ">VIOLATIONS", NULL};

/* ---- finding the members ---- */

static uint32_t status_timeout_ms(const struct cli *cli)
{
    return (uint32_t)(cli->timeout_ms < STATUS_TIMEOUT_MS ? cli->timeout_ms : STATUS_TIMEOUT_MS);
}

/* Reports each endpoint that did not answer and is not a known member. Unreachable members are
 * reported later, with the results. Returns true if any node answered. */
static bool report_unreachable_endpoints(struct verify_run *run)
{
    bool answered = false;
    for (size_t i = 0; i < run->known.count; i++) {
        const struct node_answer *answer = &run->known.items[i];
        answered = answered || node_answered(answer);
        if (!node_answered(answer) && answer->node_id == 0) {
            cli_fail_node(run->cli, answer->endpoint, answer->status->verdict,
                          answer->status->message, "");
        }
    }
    return answered;
}

static bool find_members(struct verify_run *run, const struct endpoints *endpoints)
{
    nodes_ask(&run->known, run->cli->client, endpoints, status_timeout_ms(run->cli));
    if (!report_unreachable_endpoints(run)) {
        if (run->cli->exit_code != EXIT_CODE_USAGE) {
            cli_fail_all_nodes(run->cli, endpoints);
        }
        return false;
    }
    const hf_status *most_current = nodes_most_current(&run->known);
    const hf_status *leader = nodes_leader(&run->known);
    if (is_non_member(most_current)) {
        struct buffer line = {0};
        leadership_append(&line, &run->known);
        cli_fail(run->cli, EXIT_CODE_UNREACHED, "cannot reach any member. %.*s", (int)line.len,
                 (const char *)line.data);
        buffer_free(&line);
        return false;
    }
    run->leader = leader != NULL ? nodes_endpoint_of(&run->known, leader->node_id) : "";
    for (size_t i = 0; i < most_current->member_count && i < LIMIT_NODES; i++) {
        uint64_t id = most_current->members[i].node_id;
        run->nodes[run->count++] = (struct verified_node){
            .run = run, .id = id, .endpoint = nodes_endpoint_of(&run->known, id)};
    }
    return true;
}

/* ---- choosing the target index ---- */

static bool read_last_index(const struct verify_run *run, uint64_t *last_index)
{
    const hf_call_options options = {.timeout_ms = status_timeout_ms(run->cli)};
    hf_status *status;
    bool ok = hf_get_status(run->cli->client, run->leader, &options, &status) == HF_OK &&
              status->state == HF_SERVER_LEADER;
    *last_index = ok ? status->last_index : 0;
    hf_free(status);
    return ok;
}

/* Sets run->at_index to the target index, or to 0 if no leader answers. `attempt` starts at 0, and
 * each attempt doubles the distance. */
static void choose_index(struct verify_run *run, unsigned attempt)
{
    const struct timespec interval = {.tv_nsec = SAMPLE_MS * 1000000L};
    uint64_t before;
    uint64_t last;
    run->at_index = 0;
    if (run->leader[0] == '\0' || !read_last_index(run, &before)) {
        return;
    }
    /* If a signal shortens the sleep, the growth is underestimated. At worst, this costs another
     * attempt. */
    nanosleep(&interval, NULL);
    if (read_last_index(run, &last)) {
        uint64_t grown = last > before ? last - before : 0;
        uint64_t ahead = (AHEAD_ENTRIES + grown * AHEAD_MS / SAMPLE_MS) << attempt;
        run->at_index = last + (ahead < AHEAD_ENTRIES_MAX ? ahead : AHEAD_ENTRIES_MAX);
    }
}

/* ---- progress ---- */

/* Updates the progress line with the node that has checked the fewest records. */
static void read_progress(void *user)
{
    struct verify_run *run = user;
    const hf_call_options options = {.timeout_ms = status_timeout_ms(run->cli)};
    uint64_t fewest = UINT64_MAX;
    if (clock_now_ns() - run->progress_read_ns < PROGRESS_INTERVAL_NS) {
        return;
    }
    run->ticker.target = NULL;
    for (size_t i = 0; i < run->count; i++) {
        const struct verified_node *node = &run->nodes[i];
        hf_status *status = NULL;
        if (node->is_verifying &&
            hf_get_status(run->cli->client, node->endpoint, &options, &status) == HF_OK &&
            status->files_to_verify > 0 && status->verified_records < fewest) {
            char records[READABLE_BYTES];
            fewest = status->verified_records;
            snprintf(run->progress, sizeof run->progress,
                     "(node %" PRIu64 ": %s records, %" PRIu64 " of %" PRIu64 " files)", node->id,
                     readable_number((int64_t)fewest, records), status->verified_files,
                     status->files_to_verify);
            run->ticker.target = run->progress;
        }
        hf_free(status);
    }
    run->progress_read_ns = clock_now_ns();
}

/* ---- running the verification ---- */

/* Makes one verification call and stores the reply in `node`. Returns the call's duration. */
static int64_t call_verify(struct verified_node *node, uint32_t timeout_ms)
{
    const hf_call_options options = {.timeout_ms = timeout_ms};
    const struct cli *cli = node->run->cli;
    uint64_t begun_ns = clock_now_ns();
    hf_free(node->answer);
    node->verdict =
        hf_verify_at(cli->client, node->endpoint, node->run->at_index, &options, &node->answer);
    return (int64_t)((clock_now_ns() - begun_ns) / 1000000);
}

/* Decides whether to repeat a call that ended without a result. The node must respond to a status
 * request. If the call failed before its deadline, for example because the connection was reset,
 * the node must also report that it is still verifying. */
static bool can_ask_again(const struct verified_node *node, bool has_timed_out)
{
    const struct cli *cli = node->run->cli;
    const hf_call_options options = {.timeout_ms = status_timeout_ms(cli)};
    hf_status *status;
    bool can_ask = hf_get_status(cli->client, node->endpoint, &options, &status) == HF_OK &&
                   (has_timed_out || status->files_to_verify > 0);
    hf_free(status);
    return can_ask;
}

/* Verifies one node. A verification can outlast a call, so the call is repeated until it returns a
 * result or --timeout has passed. */
static void verify_node(void *item)
{
    const struct timespec slack = {.tv_sec = DEADLINE_SLACK_MS / 1000};
    struct verified_node *node = item;
    int64_t left_ms = node->run->cli->timeout_ms;
    node->is_verifying = node->endpoint[0] != '\0';
    while (node->is_verifying) {
        int64_t call_ms = left_ms < LIMIT_DEADLINE_MS ? left_ms : LIMIT_DEADLINE_MS;
        /* Adding the slack accounts for the sleep below. It also makes a call that ended just
         * before its deadline count as timed out. */
        int64_t used_ms = call_verify(node, (uint32_t)call_ms) + DEADLINE_SLACK_MS;
        left_ms -= used_ms;
        if (node->verdict == HF_UNREACHABLE && left_ms > 0 &&
            can_ask_again(node, used_ms >= call_ms)) {
            nanosleep(&slack, NULL); /* gives the node time to drop the previous call */
        } else {
            node->is_verifying = false;
        }
    }
    node->run->ticker.done++;
}

/* Returns true if some node had already passed the target index, so that a later index is worth
 * trying. Such a node replies INVALID_ARGUMENT. That reply has no other cause, because the
 * index is the request's only argument. */
static bool any_is_past_target(const struct verify_run *run)
{
    for (size_t i = 0; i < run->count; i++) {
        if (run->nodes[i].answer != NULL && run->nodes[i].verdict == HF_INVALID_ARGUMENT) {
            return run->at_index != 0;
        }
    }
    return false;
}

/* ---- evaluating the results ---- */

static bool has_answered(const struct verified_node *node)
{
    return node->answer != NULL && node->verdict == HF_OK;
}

/* Returns true if the node's answer includes a digest and record counts. A node that is too damaged
 * to read its records answers only with violations. */
static bool has_read_records(const struct verified_node *node)
{
    return has_answered(node) &&
           (node->answer->applied_index != 0 || node->answer->violation_count == 0);
}

static bool fail_node(struct verified_node *node, const char *what, const char *detail)
{
    node->is_wrong = true;
    return cli_fail(node->run->cli, EXIT_CODE_REFUSED, "node %" PRIu64 " (%s): %s%s", node->id,
                    node->endpoint, what, detail);
}

/* Reports the problems of a single node: its violations, and a stored digest that does not match
 * its records. */
static void report_node_findings(struct verified_node *node)
{
    const hf_verification *found = node->answer;
    char detail[200];
    for (size_t i = 0; i < found->violation_text_count; i++) {
        fail_node(node, "violation: ", found->violations[i]);
    }
    if (strcmp(found->digest, found->recomputed_digest) != 0) {
        snprintf(detail, sizeof detail,
                 "its stored digest is %.40s, but its records hash to %.40s: the records were "
                 "lost, or modified outside the ledger",
                 found->digest, found->recomputed_digest);
        fail_node(node, "", detail);
    }
    if (!found->sound && !node->is_wrong) {
        snprintf(detail, sizeof detail, "%" PRIu64 " %s", found->violation_count,
                 readable_plural(found->violation_count, "violation", "violations"));
        fail_node(node, "", detail);
    }
}

static bool are_comparable(const struct verified_node *a, const struct verified_node *b)
{
    return has_read_records(a) && has_read_records(b) &&
           a->answer->applied_index == b->answer->applied_index;
}

static bool are_equal(const struct verified_node *a, const struct verified_node *b)
{
    return strcmp(a->answer->recomputed_digest, b->answer->recomputed_digest) == 0;
}

/* Returns true if any node failed verification or differs from another. The command must not retry
 * in that case. The node might repair itself before the next attempt, and the problem would then go
 * unreported. */
static bool has_failures(const struct verify_run *run)
{
    for (size_t i = 0; i < run->count; i++) {
        const struct verified_node *node = &run->nodes[i];
        if (has_answered(node) && !node->answer->sound) {
            return true;
        }
        for (size_t k = 0; k < i; k++) {
            if (are_comparable(node, &run->nodes[k]) && !are_equal(node, &run->nodes[k])) {
                return true;
            }
        }
    }
    return false;
}

/* Counts the nodes that were verified at the same index as `node`, and how many of those have the
 * same digest. Both counts include `node`. */
static void count_matching_digests(const struct verify_run *run, const struct verified_node *node,
                                   size_t *comparable, size_t *equal)
{
    *comparable = 0;
    *equal = 0;
    for (size_t i = 0; i < run->count; i++) {
        if (are_comparable(node, &run->nodes[i])) {
            *comparable += 1;
            *equal += are_equal(node, &run->nodes[i]);
        }
    }
}

static void report_difference(struct verified_node *node, const struct verified_node *other,
                              bool is_majority)
{
    const hf_verification *a = node->answer;
    const hf_verification *b = other->answer;
    char detail[440];
    snprintf(detail, sizeof detail,
             "at log index %" PRIu64 " its records (%" PRIu64 " %s, %" PRIu64 " %s, %" PRIu64
             " %s) have digest %.40s, but the records of %s (%" PRIu64 ", %" PRIu64 ", %" PRIu64
             ") have digest %.40s",
             a->applied_index, a->stocks, readable_plural(a->stocks, "stock level", "stock levels"),
             a->orders, readable_plural(a->orders, "order", "orders"), a->history_rows,
             readable_plural(a->history_rows, "history row", "history rows"), a->recomputed_digest,
             is_majority ? "the majority" : "another node", b->stocks, b->orders, b->history_rows,
             b->recomputed_digest);
    fail_node(node, "differs: ", detail);
}

/* Among the nodes with the same index as `node` but a different digest, returns one that has the
 * most common digest. Stores the number of nodes with that digest in `*group_size`. */
static const struct verified_node *find_largest_other_group(const struct verify_run *run,
                                                            const struct verified_node *node,
                                                            size_t *group_size)
{
    const struct verified_node *other = NULL;
    *group_size = 0;
    for (size_t i = 0; i < run->count; i++) {
        size_t comparable;
        size_t equal;
        if (!are_comparable(node, &run->nodes[i]) || are_equal(node, &run->nodes[i])) {
            continue;
        }
        count_matching_digests(run, &run->nodes[i], &comparable, &equal);
        if (equal > *group_size) {
            *group_size = equal;
            other = &run->nodes[i];
        }
    }
    return other;
}

/* Checks that nodes at the same index have the same digest. Reports each node that differs from the
 * majority. If no digest has a majority, reports all of these nodes. */
static void compare_digests(struct verify_run *run)
{
    for (size_t i = 0; i < run->count; i++) {
        struct verified_node *node = &run->nodes[i];
        size_t comparable;
        size_t equal;
        size_t group_size;
        if (!has_read_records(node)) {
            continue;
        }
        count_matching_digests(run, node, &comparable, &equal);
        /* A node counts as checked if another node was at the same index, or if it is the only
         * member. */
        node->is_checked = comparable > 1 || run->count == 1;
        /* This node's digest does not have a majority. */
        if (equal * 2 <= comparable) {
            const struct verified_node *other = find_largest_other_group(run, node, &group_size);
            assert(other != NULL); /* because equal < comparable */
            report_difference(node, other, group_size * 2 > comparable);
        }
    }
}

/* ---- output ---- */

static const char *reason_of(const struct verified_node *node)
{
    if (node->endpoint[0] == '\0') {
        return "it has not contacted the cluster yet, so its client address is unknown; check that "
               "it is running";
    }
    return node->answer->message;
}

static void report_no_answer(struct verified_node *node)
{
    const char *reason = reason_of(node);
    const char *cause = reason;
    int len = node->answer != NULL && node->verdict == HF_UNREACHABLE
                  ? cli_error_cause(reason, &cause)
                  : (int)strlen(reason);
    cli_fail(node->run->cli, EXIT_CODE_UNREACHED, "node %" PRIu64 " (%s): %.*s", node->id,
             node->endpoint[0] != '\0' ? node->endpoint : "address unknown", len, cause);
}

static void print_rows(struct verify_run *run)
{
    struct table table;
    table_begin(&table, stdout, headings);
    for (size_t i = 0; i < run->count; i++) {
        const struct verified_node *node = &run->nodes[i];
        if (run->cli->output == OUTPUT_JSON) {
            PRINT_JSON(render_verification, node->id, node->endpoint, node->answer,
                       has_answered(node) ? NULL : reason_of(node));
        } else if (has_read_records(node)) {
            table_uint(&table, node->id);
            table_text(&table, node->endpoint);
            table_uint(&table, node->answer->applied_index);
            table_text(&table, node->answer->recomputed_digest);
            table_int(&table, (int64_t)node->answer->stocks);
            table_int(&table, (int64_t)node->answer->orders);
            table_int(&table, (int64_t)node->answer->history_rows);
            table_int(&table, (int64_t)node->answer->violation_count);
        }
    }
    if (run->cli->output == OUTPUT_TABLE) {
        table_flush(&table);
    }
    table_free(&table);
}

static void list_ids(struct json *json, const char *key, const struct verify_run *run,
                     bool (*matches)(const struct verified_node *node))
{
    json_key(json, key);
    json_array_begin(json);
    for (size_t i = 0; i < run->count; i++) {
        if (matches(&run->nodes[i])) {
            json_put_uint(json, run->nodes[i].id);
        }
    }
    json_array_end(json);
}

static bool is_wrong(const struct verified_node *node)
{
    return node->is_wrong;
}

static bool is_unchecked(const struct verified_node *node)
{
    return !node->is_checked && !node->is_wrong;
}

static size_t count_of(const struct verify_run *run,
                       bool (*matches)(const struct verified_node *node))
{
    size_t count = 0;
    for (size_t i = 0; i < run->count; i++) {
        count += matches(&run->nodes[i]);
    }
    return count;
}

static void print_verdict(struct verify_run *run)
{
    struct cli *cli = run->cli;
    size_t wrong = count_of(run, is_wrong);
    size_t unchecked = count_of(run, is_unchecked);
    bool is_split = split_brain_print(&run->known, "holdfast cluster verify: ");
    bool has_failed = wrong > 0 || is_split;
    const char *verdict = "EQUAL";
    cli->exit_code = EXIT_CODE_DONE;
    if (has_failed) {
        verdict = "WRONG";
        cli->exit_code = EXIT_CODE_REFUSED;
    } else if (unchecked > 0) {
        verdict = "INCOMPLETE";
        cli->exit_code = EXIT_CODE_UNREACHED;
    }
    struct buffer line = {0};
    if (cli->output == OUTPUT_JSON) {
        struct json json = json_into(&line);
        json_object_begin(&json);
        json_field_text(&json, "verdict", verdict);
        json_field_uint(&json, "log_index", run->at_index);
        json_field_uint(&json, "nodes", run->count);
        list_ids(&json, "wrong", run, is_wrong);
        list_ids(&json, "unchecked", run, is_unchecked);
        if (is_split) {
            json_field_bool(&json, "split_brain", true);
        }
        json_object_end(&json);
    } else {
        char text[200];
        char at[64];
        if (run->at_index != 0) {
            snprintf(at, sizeof at, "at log index %" PRIu64, run->at_index);
        } else {
            snprintf(
                at, sizeof at, "at %s",
                readable_plural(run->count, "its current log index", "their current log indexes"));
        }
        snprintf(text, sizeof text, "%s: %zu %s %s: %zu consistent, %zu failed, %zu not checked",
                 verdict, run->count, readable_plural(run->count, "node", "nodes"), at,
                 run->count - wrong - unchecked, wrong, unchecked);
        buffer_printf(&line, "%s%s", text, is_split ? "; more than one cluster is running" : "");
    }
    cli_print_line(&line);
    buffer_free(&line);
}

static void report_results(struct verify_run *run)
{
    print_rows(run);
    stdout_flush();
    for (size_t i = 0; i < run->count; i++) {
        if (has_answered(&run->nodes[i])) {
            report_node_findings(&run->nodes[i]);
        } else {
            report_no_answer(&run->nodes[i]);
        }
    }
    compare_digests(run);
    if (run->at_index == 0) {
        fprintf(stderr, "holdfast cluster verify: no leader is known, so each node was checked at "
                        "its current log index; only nodes at the same index were compared\n");
    }
    print_verdict(run);
}

static void verify_all(struct cli *cli, const struct endpoints *endpoints)
{
    struct verify_run *run = memory_zalloc(sizeof *run);
    run->cli = cli;
    if (find_members(run, endpoints)) {
        unsigned attempt = 0;
        run->ticker.what = readable_plural(run->count, "node verified", "nodes verified");
        run->ticker.total = run->count;
        run->ticker.on_tick = read_progress;
        run->ticker.user = run;
        run->progress_read_ns = clock_now_ns();
        ticker_begin(&run->ticker);
        do {
            run->ticker.done = 0;
            choose_index(run, attempt++);
            run_in_parallel(verify_node, run->nodes, run->count, sizeof run->nodes[0]);
        } while (attempt < ATTEMPTS && any_is_past_target(run) && !has_failures(run));
        ticker_end(&run->ticker);
        report_results(run);
    }
    for (size_t i = 0; i < run->count; i++) {
        hf_free(run->nodes[i].answer);
    }
    nodes_free(&run->known);
    free(run);
}

static void run_verify(struct cli *cli)
{
    struct endpoints endpoints;
    if (!cli_split_endpoints(cli, &endpoints)) {
        return;
    }
    if (cli_open(cli)) {
        verify_all(cli, &endpoints);
    }
    endpoints_free(&endpoints);
}

const struct subcommand cluster_verify_subcommand = {
    .name = "cluster verify",
    .title = "Verify and compare the state of all nodes",
    .summary =
        "Verify the full state of every member at the same log index and compare the results. "
        "Exits with status 1 if a problem is found, or 3 if a node could not be checked.",
    .details =
        "Any endpoint is enough to find the members. Each member stays online while it "
        "recomputes its state digest, checks the ledger's invariants and verifies its file "
        "checksums. Nodes that fail are listed with the reason. The last line reports EQUAL, "
        "INCOMPLETE (no problem found, but some nodes were not checked) or WRONG. It is also WRONG "
        "if the endpoints belong to several clusters, or if a node is in contact with another "
        "running cluster of the same history.\n\n"
        "On an idle cluster, the leader writes a few empty entries to reach the target index. "
        "Without a leader, each node is checked at its current index, and only nodes at the "
        "same index are compared.\n\n"
        "Without --timeout, the command waits up to a week for nodes that keep responding. On a "
        "terminal, it shows how many records and files the slowest node has checked.",
    .examples = "holdfast cluster verify\n",
    .timeout_ms = MAX_TIMEOUT_MS,
    .run = run_verify,
};
