/*
 * cluster_upgrade.c - `holdfast cluster upgrade`: raises the ledger version, once every node runs a
 * release that supports the new version.
 *
 * If some nodes are not ready, the leader refuses and names them, and the exit status is 1. The
 * command is safe to repeat.
 */
#include <stdio.h>

#include "cli/subcommand.h"
#include "output/render.h"
#include "output/table.h"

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

static int64_t target_version;

static void run_upgrade(struct cli *cli)
{
    if (cli_connect(cli)) {
        hf_upgrade *upgrade;
        hf_verdict verdict = CLI_CALL(
            cli, hf_raise_ledger_version(cli->client, (uint32_t)target_version, NULL, &upgrade));
        if (verdict == HF_OK) {
            print_upgrade(cli, upgrade);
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
    .examples = "holdfast cluster upgrade\n",
    .options =
        OPTIONS(NUMBER_OPTION("to", &target_version, "N", 1, UINT16_MAX,
                              "Upgrade to this version instead of the newest supported one")),
    .run = run_upgrade,
};
