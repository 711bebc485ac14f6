/*
 * archive_check.c - `holdfast archive check DEST`: verifies every object, and then runs holdfastd
 * to restore the end of the current timeline into a temporary directory. The restore is tried even
 * if objects are damaged, and both results are reported.
 *
 * An object is a file in the archive. A timeline is the archived history of one cluster. A point is
 * a position in a timeline to which the cluster can be restored.
 */
#include <inttypes.h>

#include "archive/maintain.h"
#include "cli/subcommand.h"
#include "open_archive.h"
#include "output/readable.h"
#include "output/table.h"
#include "trial_restore.h"

#define MAX_REPORTED 100

static struct trial_restore trial;
static const char *timeline_option;
static struct archive_target target;

struct check {
    struct cli *cli;
    struct archive_findings findings;
    struct archive_point point;
};

/* ---- the objects ---- */

static void report_damage(void *context, const char *message)
{
    const struct check *check = context;
    progress_clear();
    if (check->findings.damage_count <= MAX_REPORTED) {
        cli_note(check->cli, "%s", message);
    }
}

static void show_progress(void *, uint64_t bytes_read)
{
    char size[READABLE_BYTES];
    progress_line("%s verified", readable_size(bytes_read, size));
}

static bool verify_objects(struct check *check, struct archive_store *store,
                           const struct archive_catalog *catalog)
{
    struct error error;
    check->findings = (struct archive_findings){
        .damage = report_damage, .progress = show_progress, .context = check};
    bool is_read = archive_verify(store, catalog, &check->findings, &error);
    progress_clear();
    return is_read || fail_with_archive_error(check->cli, &error);
}

/* ---- the trial restore ---- */

static bool try_restore(struct check *check, struct error *error)
{
    struct error damage;
    if (!trial_restore_run(&trial, &check->point, error)) {
        return false;
    }
    /* If the restore had to fall back to an earlier base backup, the intended one is damaged.
     * Report that, unless verify_objects has already reported damage. */
    if (check->findings.damage_count == 0 &&
        !trial_restore_used_base(&trial, &check->point, &damage)) {
        check->findings.damage_count++;
        report_damage(check, damage.text);
    }
    return true;
}

/* ---- the result ---- */

static void put_result(struct json *json, const struct check *check, const char *timeline)
{
    json_object_begin(json);
    json_field_text(json, "timeline", timeline);
    json_field_uint(json, "log_index", check->point.last_index);
    json_field_uint(json, "bytes", check->findings.bytes_read);
    json_field_bool(json, "restored", !trial.is_skipped);
    json_field_uint(json, "problems", check->findings.damage_count);
    json_field_text(json, "digest", trial.summary.digest);
    json_object_end(json);
}

static void print_result(const struct check *check)
{
    const struct archive_timeline *timeline = check->point.timeline;
    char id[17];
    char size[READABLE_BYTES];
    char time[ARCHIVE_TIME_TEXT_BYTES];
    snprintf(id, sizeof id, "%016" PRIx64, timeline->id);
    if (check->cli->output == OUTPUT_JSON) {
        PRINT_JSON(put_result, check, id);
        return;
    }
    if (check->findings.damage_count == 0) {
        printf("All objects are intact (%s).\n", readable_size(check->findings.bytes_read, size));
    }
    printf("Timeline %s %s index %" PRIu64 " (%s).\n", id,
           trial.is_skipped ? "is complete up to" : "was restored and verified up to",
           check->point.last_index,
           archive_time_text(timeline->ranges[timeline->range_count - 1].last_ms, time));
}

/* Reports that the archive is damaged. `failure` is the reason why the latest point could not be
 * restored. It is NULL if the restore succeeded or was skipped. */
static void fail_damaged(const struct check *check, const struct error *failure)
{
    size_t count = check->findings.damage_count;
    const char *restore_outcome = "";
    if (failure != NULL) {
        cli_note(check->cli, "%s", failure->text);
        restore_outcome = ", and its latest point was not restored";
    } else if (!trial.is_skipped) {
        print_result(check);
        stdout_flush();
        restore_outcome = ", but its latest point was restored and verified";
    }
    cli_fail(check->cli, EXIT_CODE_REFUSED,
             "the archive is damaged (%zu %s)%s. Replace the damaged objects from a copy, or "
             "delete them and the base backups named above, and restart the archiver, which then "
             "takes a new base backup if it needs one",
             count, readable_plural(count, "problem", "problems"), restore_outcome);
}

static void check_archive(struct cli *cli, struct archive_store *store,
                          const struct archive_catalog *catalog)
{
    struct check check = {.cli = cli};
    struct error error;
    trial.cli = cli;
    if (!trial_restore_is_possible(&trial, &error)) {
        fail_with_archive_error(cli, &error);
        return;
    }
    if (target.timeline != 0 && !archive_require_timeline(catalog, target.timeline, &error)) {
        fail_with_archive_error(cli, &error);
        return;
    }
    if (!verify_objects(&check, store, catalog)) {
        return;
    }
    /* Choose the point to restore, and try it. If either step fails, `error` has the reason. */
    bool is_chosen = archive_choose(catalog, &target, &check.point, &error);
    bool has_passed = is_chosen && (trial.is_skipped || try_restore(&check, &error));
    if (check.findings.damage_count > 0) {
        fail_damaged(&check, has_passed ? NULL : &error);
        return;
    }
    if (!has_passed) {
        /* An ERROR_ARGUMENT from the trial restore is a usage error. All other failures count as a
         * failed check. */
        cli_fail(cli,
                 is_chosen && error.kind == ERROR_ARGUMENT ? EXIT_CODE_USAGE : EXIT_CODE_REFUSED,
                 "%s", error.text);
        return;
    }
    print_result(&check);
    if (!archive_check_record(store, clock_wall_ms(), &error)) {
        cli_note(cli, "warning: the archiver's metrics will not show this check: %s", error.text);
    }
}

static void run_check(struct cli *cli)
{
    if (timeline_option == NULL || parse_timeline(cli, timeline_option, &target.timeline)) {
        with_archive(cli, check_archive);
    }
}

const struct subcommand archive_check_subcommand = {
    .name = "archive check",
    .title = "Verify an archive and try to restore it",
    .operands = "DEST",
    .summary = "Verify the checksum and continuity of everything in an archive, then restore its "
               "latest point into a temporary directory. No cluster is needed.",
    .details = "The trial restore needs as much disk space as a node. A successful check is "
               "recorded in the archive, for the archiver's metrics. The exit status is 1 if the "
               "archive is damaged, its timelines have diverged or it cannot be restored, and 3 if "
               "it cannot be read. The latest point is tried even if objects are damaged.",
    .examples = "holdfast archive check /mnt/backup/holdfast\n",
    .options = OPTIONS(TEXT_OPTION("timeline", &timeline_option, "HEX", LIMIT_ID_BYTES,
                                   "The timeline to restore (default: the current one)"),
                       TRIAL_RESTORE_OPTIONS(trial, "Verify the objects only")),
    .run = run_check,
};
