/*
 * backup.c - `holdfast backup DIR`: copies the whole ledger, as of one log index, from one node
 * while the cluster stays online.
 *
 * The command queries the status of all nodes and picks one, preferably not the leader. It
 * downloads that node's backup files in parts into DIR.part, runs holdfastd to verify the copy, and
 * renames it to DIR. DIR therefore exists only if every step succeeded.
 *
 * After a lost connection, a request is retried for up to BACKUP_RETRY_MS. If the node stays
 * unreachable or its copy is corrupt, the backup starts over with the next node.
 *
 * Exit status:
 * - 1: no copy passed verification.
 * - 2: a local error, such as an existing DIR, a full disk or a missing holdfastd.
 * - 3: no node provided a backup. The error of each node that was tried is printed.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "backup_check.h"
#include "backup_directory.h"
#include "backup_download.h"
#include "cli/subcommand.h"
#include "every_node.h"
#include "output/json.h"
#include "output/readable.h"
#include "output/table.h"
#include "playground/playground_program.h"

/* The timeout of a status request. */
#define STATUS_TIMEOUT_MS 5000

/* The error with which a node failed to provide a backup. */
struct node_failure {
    const char *endpoint;
    hf_verdict verdict;
    char *message;
};

struct backup_run {
    struct cli *cli;
    int64_t node_id;        /* the node selected by --node; 0 to choose automatically */
    char program[PATH_MAX]; /* path of the holdfastd that verifies the copy */
    struct backup_directory directory;
    struct nodes nodes;
    struct node_failure node_failures[NODES_MAX]; /* printed only if every node fails */
    size_t failure_count;
    bool has_corrupt_copy;
    hf_incremental_backup *begun; /* the backup on the node that was tried last */
    const hf_backup *backup;      /* points into `begun` */
    uint64_t bytes;               /* total size of the backup's files */
    uint64_t copied;              /* bytes downloaded so far */
    struct backup_summary summary;
};

enum copy_result {
    COPY_DONE,
    COPY_NODE_FAILED, /* this node failed, but another one may succeed */
    COPY_FAILED,      /* a fatal error, which has been reported */
};

/* ---- copying from one node ---- */

static enum copy_result fail_locally(struct backup_run *run, const struct error *error)
{
    cli_fail(run->cli, EXIT_CODE_USAGE, "%s", error->text);
    return COPY_FAILED;
}

static enum copy_result record_node_failure(struct backup_run *run, const struct node_answer *node,
                                            hf_verdict verdict, const char *message)
{
    run->node_failures[run->failure_count++] =
        (struct node_failure){node->endpoint, verdict, memory_strdup(message)};
    return COPY_NODE_FAILED;
}

static void show_progress(const struct backup_run *run)
{
    char copied[READABLE_BYTES];
    char total[READABLE_BYTES];
    progress_line("%s of %s copied from node %" PRIu64, readable_size(run->copied, copied),
                  readable_size(run->bytes, total), run->backup->node_id);
}

static enum copy_result copy_file(struct backup_run *run, const struct node_answer *node,
                                  struct backup_download *download, const hf_backup_file *file)
{
    struct error error;
    if (!backup_directory_begin(&run->directory, file->name, &error)) {
        return fail_locally(run, &error);
    }
    for (uint64_t offset = 0; offset < file->size;) {
        const hf_backup_part *part = backup_download_next(download);
        if (part->verdict != HF_OK) {
            return record_node_failure(run, node, part->verdict, part->message);
        }
        if (!backup_directory_write(&run->directory, bytes_of(part->data, part->size), &error)) {
            return fail_locally(run, &error);
        }
        offset += part->size;
        run->copied += part->size;
        show_progress(run);
    }
    return backup_directory_end(&run->directory, &error) ? COPY_DONE : fail_locally(run, &error);
}

static enum copy_result copy_files(struct backup_run *run, const struct node_answer *node)
{
    struct backup_download *download = backup_download_open(&(struct backup_source){
        .client = run->cli->client, .endpoint = node->endpoint, .backup = run->begun});
    enum copy_result outcome = COPY_DONE;
    for (size_t i = 0; outcome == COPY_DONE && i < run->backup->file_count; i++) {
        outcome = copy_file(run, node, download, &run->backup->files[i]);
    }
    backup_download_close(download);
    return outcome;
}

static enum copy_result copy_description(struct backup_run *run, const struct node_answer *node)
{
    const hf_call_options options = {.timeout_ms = BACKUP_RETRY_MS};
    struct error error;
    hf_backup_part *part = nullptr;
    enum copy_result outcome = COPY_DONE;
    hf_verdict verdict;
    uint64_t until_ns = 0;
    do {
        hf_free(part);
        verdict = hf_finish_backup(run->cli->client, node->endpoint, run->backup->backup_id,
                                   &options, &part);
    } while (backup_pause_for_retry(verdict, &until_ns));
    if (verdict != HF_OK) {
        outcome = record_node_failure(run, node, verdict, part->message);
    } else if (!backup_directory_describe(&run->directory, bytes_of(part->data, part->size),
                                          &error)) {
        outcome = fail_locally(run, &error);
    }
    hf_free(part);
    return outcome;
}

static enum copy_result copy_from(struct backup_run *run, const struct node_answer *node)
{
    struct error error;
    hf_free(run->begun);
    hf_verdict verdict = CLI_CALL(
        run->cli, hf_begin_incremental_backup(run->cli->client, node->endpoint, NULL, &run->begun));
    run->backup = &run->begun->backup;
    if (verdict == HF_CLOSED) {
        cli_fail_call(run->cli, verdict, run->backup->message, NULL);
        return COPY_FAILED;
    }
    if (verdict != HF_OK) {
        return record_node_failure(run, node, verdict, run->backup->message);
    }
    if (!backup_directory_clear(&run->directory, &error)) {
        return fail_locally(run, &error);
    }
    run->bytes = 0;
    run->copied = 0;
    for (size_t i = 0; i < run->backup->file_count; i++) {
        run->bytes += run->backup->files[i].size;
    }
    enum copy_result outcome = copy_files(run, node);
    if (outcome == COPY_DONE) {
        outcome = copy_description(run, node);
    }
    if (outcome != COPY_DONE) {
        const hf_call_options options = {.timeout_ms = STATUS_TIMEOUT_MS};
        /* Best effort: the node also drops an unused backup by itself. */
        (void)hf_abandon_backup(run->cli->client, node->endpoint, run->backup->backup_id, &options);
    }
    progress_clear();
    return outcome;
}

static enum copy_result check_copy(struct backup_run *run, const struct node_answer *node)
{
    struct error error;
    struct ticker ticker = {.what = "verifying the backup"};
    ticker_begin(&ticker);
    bool good = backup_check(run->program, run->directory.part, &run->summary, &error);
    ticker_end(&ticker);
    if (good) {
        /* Only the node's metric depends on this call. */
        const hf_call_options options = {.timeout_ms = STATUS_TIMEOUT_MS};
        (void)hf_confirm_backup(run->cli->client, node->endpoint, run->backup->backup_id, &options);
        return COPY_DONE;
    }
    if (error.kind != ERROR_DAMAGED) {
        cli_fail(run->cli, EXIT_CODE_REFUSED, "cannot verify the backup from node %" PRIu64 ": %s",
                 run->backup->node_id, error.text);
        return COPY_FAILED;
    }
    uint64_t supported = backup_supported_version(run->program);
    if (supported != 0 && supported < node->status->ledger_version) {
        cli_fail(run->cli, EXIT_CODE_REFUSED,
                 "cannot verify the backup: the cluster has ledger version %" PRIu32
                 ", but %s supports only %" PRIu64
                 ". Upgrade holdfast and holdfastd on this machine",
                 node->status->ledger_version, run->program, supported);
        return COPY_FAILED;
    }
    run->has_corrupt_copy = true;
    fprintf(stderr,
            "warning: the backup from node %" PRIu64
            " is corrupt and was discarded: %s. To check that node, run: holdfast cluster verify\n",
            run->backup->node_id, error.text);
    return COPY_NODE_FAILED;
}

/* ---- choosing a node ---- */

/* The cost of using a node as the backup source; lower is better. Standbys come first, then
 * followers, then the leader, because that order has the least effect on write latency. */
enum cost {
    COST_STANDBY,
    COST_FOLLOWER,
    COST_LEADER,
    COST_IMPAIRED, /* refuses commands, is receiving a snapshot or has damaged files */
    COST_NEVER_CHOSEN,
};

static enum cost cost_of(const struct backup_run *run, const hf_status *status)
{
    const hf_status *most_current = nodes_most_current(&run->nodes);
    const hf_member *member = member_of(most_current, status->node_id);
    if (member == NULL || (status->remote && run->node_id == 0)) {
        /* A remote standby (one at another site) refuses backups. It is tried only if --node
         * selects it, so that the user sees the node's own explanation. */
        return COST_NEVER_CHOSEN;
    }
    if (status->refuses[0] != '\0' || status->fetching != NULL || status->damage_count > 0) {
        return COST_IMPAIRED;
    }
    if (status->state == HF_SERVER_LEADER) {
        return COST_LEADER;
    }
    return member->role == HF_ROLE_VOTER ? COST_FOLLOWER : COST_STANDBY;
}

/* Returns the untried node with the lowest cost, and marks it as tried. On a tie, the node that is
 * listed first wins. Returns NULL if no node is left. */
static const struct node_answer *choose_node(struct backup_run *run, bool *was_tried)
{
    size_t best = NODES_MAX;
    enum cost best_cost = COST_NEVER_CHOSEN;
    for (size_t i = 0; i < run->nodes.count; i++) {
        const struct node_answer *node = &run->nodes.items[i];
        if (was_tried[i] || !node_answered(node) ||
            (run->node_id != 0 && node->status->node_id != (uint64_t)run->node_id)) {
            continue;
        }
        enum cost cost = cost_of(run, node->status);
        if (cost < best_cost) {
            best = i;
            best_cost = cost;
        }
    }
    if (best == NODES_MAX) {
        return NULL;
    }
    was_tried[best] = true;
    return &run->nodes.items[best];
}

static void report_node_failures(struct backup_run *run)
{
    for (size_t i = 0; i < run->failure_count; i++) {
        const struct node_failure *node_failure = &run->node_failures[i];
        cli_fail_node(run->cli, node_failure->endpoint, node_failure->verdict,
                      node_failure->message, "");
    }
    if (run->has_corrupt_copy) {
        cli_fail(run->cli, EXIT_CODE_REFUSED, "no node provided a valid backup");
        run->cli->exit_code = EXIT_CODE_REFUSED; /* takes precedence over unreachable nodes */
    } else if (run->failure_count == 0) {
        cli_fail(run->cli, EXIT_CODE_UNREACHED,
                 run->node_id != 0 ? "node %" PRId64 " is unreachable or is not a member"
                                   : "cannot reach any node; see: holdfast cluster status",
                 run->node_id);
    }
}

static bool copy_from_any(struct backup_run *run)
{
    bool was_tried[NODES_MAX] = {false};
    enum copy_result outcome = COPY_NODE_FAILED;
    const struct node_answer *node;
    while (outcome == COPY_NODE_FAILED && (node = choose_node(run, was_tried)) != NULL) {
        outcome = copy_from(run, node);
        if (outcome == COPY_DONE) {
            outcome = check_copy(run, node);
        }
    }
    if (outcome == COPY_NODE_FAILED) {
        report_node_failures(run);
    }
    while (run->failure_count > 0) {
        free(run->node_failures[--run->failure_count].message);
    }
    return outcome == COPY_DONE;
}

/* ---- the finished backup ---- */

static bool commit_backup(struct backup_run *run)
{
    struct error error;
    return backup_directory_commit(&run->directory, &error) ||
           cli_fail(run->cli, EXIT_CODE_USAGE, "%s", error.text);
}

static void print_json(const struct backup_run *run)
{
    struct buffer line = {0};
    struct json json = json_into(&line);
    json_object_begin(&json);
    json_field_text(&json, "directory", run->directory.path);
    json_field_text(&json, "cluster_id", run->backup->cluster_id);
    json_field_uint(&json, "node_id", run->backup->node_id);
    json_field_uint(&json, "log_index", run->backup->log_index);
    json_field_time(&json, "taken_at", run->backup->taken_at_ms);
    json_field_uint(&json, "bytes", run->bytes);
    json_field_uint(&json, "stocks", run->summary.stocks);
    json_field_uint(&json, "orders", run->summary.orders);
    json_field_uint(&json, "history_rows", run->summary.history_rows);
    json_field_text(&json, "digest", run->summary.digest);
    json_object_end(&json);
    cli_print_line(&line);
    buffer_free(&line);
}

static void print_summary(const struct backup_run *run)
{
    /* In a heading, '>' aligns the column to the right, and '+' shows it only with --wide. */
    static const char *const headings[] = {">NODE",   ">INDEX",   ">SIZE",   ">STOCKS",
                                           ">ORDERS", ">HISTORY", "+DIGEST", NULL};
    char size[READABLE_BYTES];
    struct table table;
    if (run->cli->output == OUTPUT_JSON) {
        print_json(run);
        return;
    }
    table_begin(&table, stdout, headings);
    table_uint(&table, run->backup->node_id);
    table_uint(&table, run->backup->log_index);
    table_text(&table, readable_size(run->bytes, size));
    table_int(&table, (int64_t)run->summary.stocks);
    table_int(&table, (int64_t)run->summary.orders);
    table_int(&table, (int64_t)run->summary.history_rows);
    table_text(&table, run->summary.digest);
    table_end(&table);
}

static void run_backup(struct backup_run *run)
{
    struct endpoints endpoints;
    struct error error;
    if (!backup_directory_open(&run->directory, run->cli->arguments.operands[0], &error)) {
        cli_fail(run->cli, EXIT_CODE_USAGE, "%s", error.text);
        return;
    }
    if (cli_connect(run->cli) && cli_split_endpoints(run->cli, &endpoints)) {
        nodes_ask(&run->nodes, run->cli->client, &endpoints, STATUS_TIMEOUT_MS);
        if (copy_from_any(run) && commit_backup(run)) {
            print_summary(run);
        }
        hf_free(run->begun);
        nodes_free(&run->nodes);
        endpoints_free(&endpoints);
    }
    backup_directory_close(&run->directory);
}

static struct backup_run run; /* static because it is large */
static const char *program;

static void start_backup(struct cli *cli)
{
    struct error error;
    run.cli = cli;
    if (playground_find_program(PLAYGROUND_HOLDFASTD, program, run.program, &error)) {
        run_backup(&run);
    } else {
        cli_fail(cli, EXIT_CODE_USAGE, "cannot verify backups: %s", error.text);
    }
}

const struct subcommand backup_subcommand = {
    .name = "backup",
    .title = "Write and verify a backup of the ledger",
    .operands = "DIR",
    .summary = "Write a consistent backup of the ledger to a new directory and verify it. The "
               "cluster stays online.",
    .details = "The backup contains every change acknowledged before it started. It is written "
               "to DIR.part and renamed to DIR once it is complete and verified. If "
               "verification fails, the next node is tried. The exit status is 1 if no copy is "
               "valid, 2 after a local error, and 3 if no node could provide a copy.\n\n"
               "Any endpoint is enough to find the other nodes. To verify a backup again, run "
               "`holdfastd --check-backup DIR`. To start a new cluster from it, see --restore "
               "in holdfastd(8).",
    .examples = "holdfast backup /var/backups/holdfast/monday\n",
    .options = OPTIONS(
        NUMBER_OPTION("node", &run.node_id, "ID", 1, UINT32_MAX,
                      "Node to copy from (default: a follower)"),
        TEXT_OPTION("holdfastd", &program, "PROGRAM", PATH_MAX,
                    "Path to holdfastd, which verifies the backup (default: next to this program, "
                    "then $PATH)")),
    /* The timeout is long, because the node must first flush its in-memory state to disk. */
    .timeout_ms = 60000,
    .run = start_backup,
};
