/*
 * archive_prune.c - `holdfast archive prune DEST --keep TIME`: removes old data from an archive,
 * and exits. The age of the data is measured with this machine's wall clock.
 *
 * The archiver also prunes, but its own downtime does not count toward the age of the data. After
 * an outage the archive therefore reaches further back than the period set with --keep. This
 * command removes that surplus.
 */
#include "archive/prune.h"
#include "cli/subcommand.h"
#include "open_archive.h"
#include "output/readable.h"
#include "output/table.h"
#include "trial_restore.h"

#define MAX_KEEP_MS (36500 * INT64_C(86400000))

static int64_t keep_ms;
static struct trial_restore trial;

static void put_result(struct json *json, const struct archive_pruned *pruned)
{
    json_object_begin(json);
    json_field_uint(json, "base_backups", pruned->bases);
    json_field_uint(json, "log_segments", pruned->segments);
    json_field_uint(json, "chunks", pruned->chunks);
    json_object_end(json);
}

/* Checks that a base backup can be restored before older ones are removed. A restore that had to
 * fall back to an earlier base backup does not count. */
static bool try_restore(void *context, const struct archive_point *point, struct error *error)
{
    return trial_restore_run(context, point, error) &&
           trial_restore_used_base(context, point, error);
}

static void prune(struct cli *cli, struct archive_store *store,
                  const struct archive_catalog *catalog)
{
    const struct archive_retention retention = {.keep_ms = keep_ms,
                                                .now_ms = clock_wall_ms(),
                                                .try_restore =
                                                    trial.is_skipped ? NULL : try_restore,
                                                .context = &trial};
    struct archive_pruned pruned;
    struct error error;
    char time[ARCHIVE_TIME_TEXT_BYTES];
    trial.cli = cli;
    if (!archive_prune(store, catalog, &retention, &pruned, &error)) {
        fail_with_archive_error(cli, &error);
    } else if (cli->output == OUTPUT_JSON) {
        PRINT_JSON(put_result, &pruned);
    } else {
        printf(
            "Pruned %zu base %s and %zu log %s. What is needed from %s on was kept.\n",
            pruned.bases, readable_plural(pruned.bases, "backup", "backups"), pruned.segments,
            readable_plural(pruned.segments, "segment", "segments"),
            archive_time_text(retention.now_ms > keep_ms ? retention.now_ms - keep_ms : 0, time));
    }
}

static void run_prune(struct cli *cli)
{
    if (keep_ms == 0) {
        cli_fail(cli, EXIT_CODE_USAGE, "--keep is required, for example --keep 30d");
    } else {
        with_archive(cli, prune);
    }
}

const struct subcommand archive_prune_subcommand = {
    .name = "archive prune",
    .title = "Prune an archive by this machine's clock",
    .operands = "DEST",
    .summary =
        "Remove data that is not needed to restore any time within the --keep period. Age is "
        "measured by this machine's clock, so check that clock first. No cluster is needed.",
    .details =
        "The archiver counts only the time during which it runs, so it keeps more after an "
        "outage. This command prunes every timeline at once, but never its last point. It "
        "first verifies and restores the oldest base backup that stays, and prunes nothing if that "
        "fails.",
    .examples = "holdfast archive prune /mnt/backup/holdfast --keep 30d\n",
    .options = OPTIONS(
        DURATION_OPTION("keep", &keep_ms, 1000, MAX_KEEP_MS,
                        "How far back a restore must reach (required)", .needs_unit = true),
        TRIAL_RESTORE_OPTIONS(trial, "Prune without a trial restore, relying on checksums")),
    .run = run_prune,
};
