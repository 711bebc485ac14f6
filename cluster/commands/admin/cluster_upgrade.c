/*
 * cluster_upgrade.c - `holdfast cluster upgrade`: raises the ledger version, once every node runs a
 * release that supports the new version.
 *
 * If some nodes are not ready, the leader refuses and names them, and the exit status is 1. The
 * command is safe to repeat.
 */
#include <inttypes.h>
#include <stdio.h>

#include "cli/subcommand.h"
#include "every_node.h"
#include "output/render.h"
#include "output/table.h"

#define STATUS_TIMEOUT_MS 3000

static const char *const upgrade_headings[] = {">LEDGER VERSION", "CHANGED", ">INDEX", NULL};

static void print_upgrade(const struct cli *cli, const hf_upgrade *upgrade)
{
    if (cli->output == OUTPUT_JSON) {
        PRINT_JSON(render_hf_upgrade, upgrade);
        return;
    }
    struct table table;
    table_begin(&table, stdout, upgrade_headings);
    table_uint(&table, upgrade->ledger_version);
    table_text(&table, upgrade->unchanged ? "no" : "yes");
    table_uint(&table, upgrade->log_index);
    table_end(&table);
}

/* Names the members that keep the ledger at `version`, if another member supports a newer one. */
static void report_older_nodes(struct cli *cli, const struct nodes *nodes, uint32_t version)
{
    const hf_status *most_current = nodes_most_current(nodes);
    struct buffer older = {0};
    uint32_t newest = version;
    for (size_t i = 0; most_current != NULL && i < most_current->member_count; i++) {
        const hf_status *status = nodes_status_of(nodes, most_current->members[i].node_id);
        if (status != NULL && status->ledger_version_known <= version) {
            buffer_printf(&older, "%snode %" PRIu64 " supports %" PRIu32, older.len > 0 ? ", " : "",
                          status->node_id, status->ledger_version_known);
        } else if (status != NULL && status->ledger_version_known > newest) {
            newest = status->ledger_version_known;
        }
    }
    if (newest > version && older.len > 0) {
        cli_fail(cli, EXIT_CODE_REFUSED,
                 "not every member supports ledger version %" PRIu32 ": %.*s; upgrade them first",
                 newest, (int)older.len, (const char *)older.data);
    }
    buffer_free(&older);
}

static void explain_unchanged(struct cli *cli, uint32_t version)
{
    struct endpoints endpoints;
    struct nodes nodes;
    if (cli_split_endpoints(cli, &endpoints)) {
        nodes_ask(&nodes, cli->client, &endpoints, STATUS_TIMEOUT_MS);
        report_older_nodes(cli, &nodes, version);
        nodes_free(&nodes);
        endpoints_free(&endpoints);
    }
}

static int64_t target_version;

static void run_upgrade(struct cli *cli)
{
    if (cli_connect(cli)) {
        hf_upgrade *upgrade;
        hf_verdict verdict = CLI_CALL(
            cli, hf_raise_ledger_version(cli->client, (uint32_t)target_version, NULL, &upgrade));
        if (verdict == HF_OK) {
            print_upgrade(cli, upgrade);
            if (upgrade->unchanged && target_version == 0) {
                explain_unchanged(cli, upgrade->ledger_version);
            }
        } else if (verdict == HF_OUTCOME_UNKNOWN) {
            cli_fail(cli, EXIT_CODE_OUTCOME_UNKNOWN, "%s; run the same command again",
                     upgrade->message);
        } else {
            cli_fail_call(cli, verdict, upgrade->message, NULL);
        }
        hf_free(upgrade);
    }
}

const struct subcommand cluster_upgrade_subcommand = {
    .name = "cluster upgrade",
    .title = "Upgrade the ledger version",
    .summary = "Upgrade the ledger to the newest version that every node supports. Older "
               "releases cannot run afterwards. Exits with status 1 if a node is not ready.",
    .details =
        "The ledger version determines how commands are applied. If any member does not "
        "support the new version or has not reported its version, the upgrade is refused and "
        "those members are listed. A new cluster starts at the newest version automatically.",
    .examples = "holdfast cluster upgrade --to 8\n",
    .options =
        OPTIONS(NUMBER_OPTION("to", &target_version, "N", 1, UINT16_MAX,
                              "Upgrade to this version instead of the newest supported one")),
    .run = run_upgrade,
};
