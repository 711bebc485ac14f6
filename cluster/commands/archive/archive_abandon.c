/*
 * archive_abandon.c - `holdfast archive abandon DEST TIMELINE`: marks a timeline as out of service,
 * so that a restore does not use it by default. A timeline is the archived history of one cluster.
 * Every restore creates a new cluster, and so starts a new timeline.
 */
#include <inttypes.h>

#include "archive/divergence.h"
#include "cli/subcommand.h"
#include "open_archive.h"
#include "output/table.h"

static bool is_undo;
static uint64_t timeline_id;

static void put_result(struct json *json, const char *timeline, const char *current)
{
    json_object_begin(json);
    json_field_text(json, "timeline", timeline);
    json_field_bool(json, "abandoned", !is_undo);
    json_field_text(json, "default_timeline", current);
    json_object_end(json);
}

static void print_result(struct cli *cli, const struct archive_catalog *catalog)
{
    char id[TIMELINE_TEXT_BYTES];
    char current[TIMELINE_TEXT_BYTES] = "";
    struct error reason;
    timeline_text(timeline_id, id);
    if (archive_require_default(catalog, &reason)) {
        timeline_text(archive_current_timeline(catalog)->id, current);
    } else {
        cli_note(cli, "warning: %s", reason.text);
    }
    if (cli->output == OUTPUT_JSON) {
        PRINT_JSON(put_result, id, current);
        return;
    }
    printf("Timeline %s is %sabandoned.\n", id, is_undo ? "no longer " : "");
    if (current[0] != '\0') {
        printf("A restore uses timeline %s by default.\n", current);
    }
}

static void abandon(struct cli *cli, struct archive_store *store,
                    const struct archive_catalog *catalog)
{
    struct archive_catalog after = {0};
    struct error error;
    /* Set or remove the mark. Then reload the catalog, to report which timeline is now the
     * default. */
    if (archive_abandon(store, catalog, timeline_id, !is_undo, &error) &&
        archive_catalog_load(store, &after, &error) &&
        archive_divergence_find(store, &after, &error)) {
        print_result(cli, &after);
    } else {
        fail_with_archive_error(cli, &error);
    }
    archive_catalog_free(&after);
}

static void run_abandon(struct cli *cli)
{
    if (parse_timeline(cli, cli->arguments.operands[1], &timeline_id)) {
        with_archive(cli, abandon);
    }
}

const struct subcommand archive_abandon_subcommand = {
    .name = "archive abandon",
    .title = "Mark a timeline of an archive as out of service",
    .operands = "DEST TIMELINE",
    .summary =
        "Mark a timeline as abandoned, so that a restore never uses it by default. Use it if "
        "timelines have diverged, for example after a rehearsal was archived.",
    .details = "This command removes nothing and affects no cluster. `holdfastd --restore` still "
               "restores the timeline if --timeline names it. Once the timeline has been idle for "
               "the --keep period, the archiver prunes all but its last point.",
    .examples = "holdfast archive abandon /mnt/backup/holdfast 3f2a9c0d11aa22bb\n",
    .options = OPTIONS(FLAG_OPTION("undo", &is_undo, "Remove the mark")),
    .run = run_abandon,
};
