/*
 * cluster_snapshot.c - `holdfast cluster snapshot`: makes each endpoint take a snapshot immediately
 * and truncate its log.
 *
 * The table has a row for each endpoint that succeeded. If any endpoint fails, the reason goes to
 * standard error and the exit status is 3.
 */
#include <stdio.h>

#include "base/limits.h"
#include "cli/subcommand.h"
#include "output/render.h"
#include "output/table.h"

/* A leading '>' aligns the column to the right. */
static const char *const snapshot_headings[] = {"ENDPOINT", ">NODE", ">SNAPSHOT", NULL};

static void print_snapshot(const struct cli *cli, const char *endpoint, const hf_snapshot *snapshot,
                           struct table *table)
{
    if (cli->output == OUTPUT_JSON) {
        PRINT_JSON(render_snapshot, endpoint, snapshot);
    } else if (snapshot->verdict == HF_OK) {
        table_text(table, endpoint);
        table_uint(table, snapshot->node_id);
        table_uint(table, snapshot->snapshot_index);
    }
}

static void snapshot_all(struct cli *cli, const struct endpoints *endpoints)
{
    struct table table;
    size_t taken = 0;
    table_begin(&table, stdout, snapshot_headings);
    for (size_t i = 0; i < endpoints->count; i++) {
        hf_snapshot *snapshot;
        hf_verdict verdict =
            CLI_CALL(cli, hf_take_snapshot(cli->client, endpoints->each[i], NULL, &snapshot));
        print_snapshot(cli, endpoints->each[i], snapshot, &table);
        if (verdict == HF_OK) {
            taken++;
        } else {
            cli_fail_node(cli, endpoints->each[i], verdict, snapshot->message, "");
        }
        hf_free(snapshot);
    }
    if (cli->output == OUTPUT_TABLE && taken > 0) {
        table_flush(&table);
    }
    table_free(&table);
}

static void run_snapshot(struct cli *cli)
{
    struct endpoints endpoints;
    if (!cli_split_endpoints(cli, &endpoints)) {
        return;
    }
    if (cli_open(cli)) {
        snapshot_all(cli, &endpoints);
    }
    endpoints_free(&endpoints);
}

const struct subcommand cluster_snapshot_subcommand = {
    .name = "cluster snapshot",
    .title = "Take a snapshot on each endpoint",
    .summary = "Take a snapshot on each endpoint now and truncate its log. Exits with status 3 "
               "if any endpoint fails.",
    .details =
        "Nodes take snapshots automatically. Use this command to shorten the log immediately.",
    .examples = "holdfast cluster snapshot --endpoints db1.example.com:7070\n",
    /* Longer than the node's own timeout for a snapshot, so that the user sees the node's error. */
    .timeout_ms = 60000,
    .run = run_snapshot,
};
