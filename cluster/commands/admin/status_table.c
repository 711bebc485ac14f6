/*
 * status_table.c - prints the table of `holdfast cluster status`. See status_table.h. Unknown
 * values are shown as a dash.
 */
#include "status_table.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "output/readable.h"
#include "output/table.h"

/* The data for one row: the node's own answer, and the cluster's view of that node. */
struct row {
    const struct node_answer *answer;
    const hf_status *status;    /* NULL if the node did not answer */
    const hf_status *authority; /* the status of the leader, or else of the most current node */
    const hf_member *member;    /* NULL if the node is not a member */
};

struct column {
    const char *heading;
    void (*tabulate)(struct table *table, const struct row *row);
    bool needs_status; /* show a dash if the node did not answer */
};

static void tabulate_id(struct table *table, const struct row *row)
{
    if (row->answer->node_id != 0) {
        table_uint(table, row->answer->node_id);
    } else {
        table_text(table, "?");
    }
}

static void tabulate_role(struct table *table, const struct row *row)
{
    bool is_member =
        row->member != NULL && (row->status == NULL || row->status->removed_index == 0);
    if (is_member && row->status != NULL && row->status->remote) {
        table_text(table, "REMOTE STANDBY");
    } else if (is_member) {
        table_text(table, hf_member_role_name(row->member->role));
    } else {
        table_text(table, row->answer->node_id != 0 ? "NON-MEMBER" : "-");
    }
}

/* Shows the node's Raft state, unless a more specific condition applies, such as receiving a
 * snapshot. */
static void tabulate_state(struct table *table, const struct row *row)
{
    char text[64];
    const hf_status *status = row->status;
    const hf_fetching *fetching = status != NULL ? status->fetching : NULL;
    if (status == NULL) {
        table_text(table, row->answer->is_waiting ? "WAITING TO JOIN" : "UNREACHABLE");
    } else if (status->removed_index != 0) {
        table_text(table, "REMOVED");
    } else if (status->fenced) {
        table_text(table, "FENCED");
    } else if (status->disk_stall[0] != '\0') {
        table_text(table, "DISK STALLED");
    } else if (status->state == HF_SERVER_LEADER && status->transferring_to != 0) {
        table_text(table, "STEPPING DOWN");
    } else if (fetching != NULL && fetching->installing) {
        table_text(table, "INSTALLING SNAPSHOT");
    } else if (fetching != NULL) {
        uint64_t percent =
            fetching->bytes_total != 0
                ? (uint64_t)(100.0 * (double)fetching->bytes_done / (double)fetching->bytes_total)
                : 0;
        snprintf(text, sizeof text, "RECEIVING SNAPSHOT %" PRIu64 "%%", percent);
        table_text(table, text);
    } else {
        table_text(table, hf_server_state_name(status->state));
    }
}

static void tabulate_term(struct table *table, const struct row *row)
{
    table_uint(table, row->status->term);
}

static void tabulate_commit(struct table *table, const struct row *row)
{
    table_uint(table, row->status->commit_index);
}

static void tabulate_applied(struct table *table, const struct row *row)
{
    table_uint(table, row->status->applied_index);
}

/* Shows the number of committed entries that the node has not applied. The nodes answer at slightly
 * different times, so this node may report a higher commit index than row->authority. The higher
 * one is used. */
static void tabulate_lag(struct table *table, const struct row *row)
{
    uint64_t commit = row->authority->commit_index > row->status->commit_index
                          ? row->authority->commit_index
                          : row->status->commit_index;
    table_int(table, (int64_t)(commit - row->status->applied_index));
}

/* Shows the number of entries in the node's log. */
static void tabulate_log(struct table *table, const struct row *row)
{
    uint64_t end = row->status->last_index + 1;
    uint64_t begin = row->status->log_first_index;
    table_int(table, end > begin ? (int64_t)(end - begin) : 0);
}

static void tabulate_log_size(struct table *table, const struct row *row)
{
    char text[READABLE_BYTES];
    table_text(table, readable_size(row->status->log_bytes, text));
}

static void tabulate_disk(struct table *table, const struct row *row)
{
    char text[READABLE_BYTES];
    uint64_t free_bytes = row->status->disk_free_bytes; /* 0 if not known yet */
    table_text(table, free_bytes != 0 ? readable_size(free_bytes, text) : "-");
}

/* Shows the time since the member last contacted the leader. */
static void tabulate_contact(struct table *table, const struct row *row)
{
    char text[32];
    const hf_member *member = row->member;
    bool known = member != NULL && member->heard && member->node_id != row->authority->node_id;
    snprintf(text, sizeof text, "%" PRIu64 " ms", known ? member->last_contact_ms : 0);
    table_text(table, known ? text : "-");
}

static void tabulate_version(struct table *table, const struct row *row)
{
    /* Releases can share a version number, and differ only in the ledger version. */
    char text[64];
    snprintf(text, sizeof text, "%.32s (ledger %" PRIu32 ")", row->status->version,
             row->status->ledger_version_known);
    table_text(table, text);
}

static void tabulate_cluster(struct table *table, const struct row *row)
{
    table_text(table, row->status->cluster_id);
}

static void tabulate_address(struct table *table, const struct row *row)
{
    table_text(table, row->answer->endpoint[0] != '\0' ? row->answer->endpoint : "unknown");
}

/* In a heading, '+' shows the column only with --wide, and '>' aligns it to the right. */
static const struct column columns[] = {
    {">NODE", tabulate_id, false},
    {"ROLE", tabulate_role, false},
    {"STATE", tabulate_state, false},
    {"+>TERM", tabulate_term, true},
    {"+>COMMIT", tabulate_commit, true},
    {"+>APPLIED", tabulate_applied, true},
    {">LAG", tabulate_lag, true},
    {"+>LOG", tabulate_log, true},
    {"+>LOG SIZE", tabulate_log_size, true},
    {">DISK FREE", tabulate_disk, true},
    {"+>LAST CONTACT", tabulate_contact, false},
    {"+VERSION", tabulate_version, true},
    {"+CLUSTER", tabulate_cluster, true},
    {"ADDRESS", tabulate_address, false},
};
#define COLUMN_COUNT (sizeof columns / sizeof *columns)

/* Orders nodes by id. Subtracting 1 wraps an unknown id (0) around, so that it sorts last. */
static int compare_ids(const void *a, const void *b)
{
    uint64_t left = (*(const struct node_answer *const *)a)->node_id - 1;
    uint64_t right = (*(const struct node_answer *const *)b)->node_id - 1;
    return (left > right) - (left < right);
}

static void tabulate_row(struct table *table, const struct row *row)
{
    for (size_t i = 0; i < COLUMN_COUNT; i++) {
        if (columns[i].needs_status && row->status == NULL) {
            table_text(table, "-");
        } else {
            columns[i].tabulate(table, row);
        }
    }
}

void status_table_print(const struct nodes *nodes)
{
    const char *headings[COLUMN_COUNT + 1];
    const struct node_answer *sorted[NODES_MAX];
    struct table table;
    for (size_t i = 0; i < COLUMN_COUNT; i++) {
        headings[i] = columns[i].heading;
    }
    headings[COLUMN_COUNT] = NULL;
    for (size_t i = 0; i < nodes->count; i++) {
        sorted[i] = &nodes->items[i];
    }
    qsort((void *)sorted, nodes->count, sizeof sorted[0], compare_ids);
    table_begin(&table, stdout, headings);
    for (size_t i = 0; i < nodes->count; i++) {
        const struct row row = {
            .answer = sorted[i],
            .status = node_answered(sorted[i]) ? sorted[i]->status : NULL,
            .authority = nodes_most_current(nodes),
            .member = sorted[i]->node_id != 0
                          ? member_of(nodes_most_current(nodes), sorted[i]->node_id)
                          : NULL,
        };
        tabulate_row(&table, &row);
    }
    table_end(&table);
}
