/*
 * cluster_time.c - `holdfast cluster confirm-time`: sets the ledger's own clock (ledger time) to
 * the time of the voting nodes' clocks.
 */
#include <stdio.h>

#include "cli/subcommand.h"
#include "output/readable.h"
#include "output/render.h"
#include "output/table.h"

static void print_confirmation(const struct cli *cli, const hf_time_confirmation *confirmation)
{
    static const char *const headings[] = {"PREVIOUS TIME", "LEDGER TIME", "CHANGED", ">INDEX",
                                           NULL};
    if (cli->output == OUTPUT_JSON) {
        PRINT_JSON(render_hf_time_confirmation, confirmation);
        return;
    }
    struct table table;
    char time[READABLE_BYTES];
    table_begin(&table, stdout, headings);
    table_text(&table, readable_time(confirmation->previous_time_ms, time));
    table_text(&table, readable_time(confirmation->ledger_time_ms, time));
    table_text(&table, confirmation->unchanged ? "no" : "yes");
    table_uint(&table, confirmation->log_index);
    table_end(&table);
}

static bool force;

static void run_confirm_time(struct cli *cli)
{
    if (!cli_connect(cli)) {
        return;
    }
    hf_time_confirmation *confirmation;
    /* A time of 0 skips the comparison with this machine's clock. */
    hf_verdict verdict = CLI_CALL(
        cli, hf_confirm_time(cli->client, force ? 0 : clock_wall_ms(), NULL, &confirmation));
    if (verdict == HF_OK) {
        print_confirmation(cli, confirmation);
    } else if (verdict == HF_OUTCOME_UNKNOWN) {
        cli_fail(cli, EXIT_CODE_OUTCOME_UNKNOWN, "%s; run the same command again",
                 confirmation->message);
    } else {
        cli_fail_call(cli, verdict, confirmation->message, NULL);
    }
    hf_free(confirmation);
}

const struct subcommand cluster_confirm_time_subcommand = {
    .name = "cluster confirm-time",
    .title = "Set ledger time to the voters' clocks",
    .summary = "Confirm that the voters' clocks are right, and set ledger time to their time. "
               "Exits with status 1 if they disagree with each other or with this machine's clock.",
    .details = "Nothing changes if ledger time is within a minute of the clocks. A confirmed step "
               "forward counts toward retention periods, so records may be purged at once. Setting "
               "ledger time back corrects the times in the history.",
    .examples = "holdfast cluster confirm-time\n",
    .options = OPTIONS(FLAG_OPTION("force", &force, "Do not compare with this machine's clock")),
    .run = run_confirm_time,
};
