/*
 * archive_list.c - `holdfast archive list DEST`: lists the ranges that can be restored. Table
 * output has one row per range, and JSON output has one line per timeline.
 *
 * A timeline is the archived history of one cluster. A range is a part of it without gaps.
 */
#include <inttypes.h>

#include "cli/subcommand.h"
#include "open_archive.h"
#include "output/table.h"

static void put_range(struct json *json, const struct archive_range *range)
{
    json_object_begin(json);
    json_field_uint(json, "first_index", range->first_index);
    json_field_uint(json, "last_index", range->last_index);
    json_field_time(json, "first_time", range->first_ms);
    json_field_time(json, "last_time", range->last_ms);
    json_field_uint(json, "gap_last_index", range->gap_last_index);
    json_field_bool(json, "log_missing", range->is_log_missing);
    json_object_end(json);
}

static void put_base(struct json *json, const struct archive_base *base)
{
    json_object_begin(json);
    json_field_uint(json, "log_index", base->index);
    json_field_time(json, "taken_at", base->taken_ms);
    json_field_uint(json, "node_id", base->node_id);
    json_field_uint(json, "bytes", base->bytes);
    json_object_end(json);
}

static void put_timeline(struct json *json, const struct archive_timeline *timeline)
{
    char id[TIMELINE_TEXT_BYTES];
    json_object_begin(json);
    json_field_text(json, "timeline", timeline_text(timeline->id, id));
    json_field_text(json, "predecessor", timeline_text(timeline->predecessor, id));
    json_field_uint(json, "last_index", timeline->last_index);
    json_field_bool(json, "abandoned", timeline->is_abandoned);
    json_field_text(json, "diverges_from", timeline_text(timeline->diverges_from, id));
    json_key(json, "ranges");
    json_array_begin(json);
    for (size_t i = 0; i < timeline->range_count; i++) {
        put_range(json, &timeline->ranges[i]);
    }
    json_array_end(json);
    json_key(json, "base_backups");
    json_array_begin(json);
    for (size_t i = 0; i < timeline->base_count; i++) {
        put_base(json, &timeline->bases[i]);
    }
    json_array_end(json);
    json_object_end(json);
}

static void add_range(struct table *table, const struct archive_timeline *timeline,
                      const struct archive_range *range)
{
    char id[TIMELINE_TEXT_BYTES];
    char time[ARCHIVE_TIME_TEXT_BYTES];
    char origin[64] = "";
    char gap[96] = "";
    char state[64] = "";
    uint64_t bases = 0;
    for (size_t i = 0; i < timeline->base_count; i++) {
        uint64_t index = timeline->bases[i].index;
        if (index >= range->first_index && index <= range->last_index) {
            bases++;
        }
    }
    bool is_first_range = range == &timeline->ranges[0];
    if (timeline->predecessor != 0 && is_first_range) {
        snprintf(origin, sizeof origin, "restored from %s",
                 timeline_text(timeline->predecessor, id));
    }
    if (timeline->is_abandoned) {
        snprintf(state, sizeof state, "abandoned");
    } else if (timeline->diverges_from != 0) {
        snprintf(state, sizeof state, "diverges from %s",
                 timeline_text(timeline->diverges_from, id));
    }
    if (range->gap_last_index != 0) {
        snprintf(gap, sizeof gap, "then a gap up to index %" PRIu64 " (%s)", range->gap_last_index,
                 range->is_log_missing ? "a log segment is missing" : "the archiver fell behind");
    }
    table_text(table, timeline_text(timeline->id, id));
    table_text(table, archive_time_text(range->first_ms, time));
    table_text(table, archive_time_text(range->last_ms, time));
    table_uint(table, range->first_index);
    table_uint(table, range->last_index);
    table_uint(table, bases);
    table_texts(table, (const char *const[]){state, origin, gap, NULL});
}

static void list(struct cli *cli, struct archive_store *, const struct archive_catalog *catalog)
{
    /* In a heading, '>' aligns the column to the right, '?' hides it if it is empty, and '~' wraps
     * its text. */
    static const char *const headings[] = {"TIMELINE",    "FROM",   "UNTIL",  ">FIRST INDEX",
                                           ">LAST INDEX", ">BASES", "?~NOTE", NULL};
    const struct archive_timeline *timelines = catalog->timelines;
    struct table table;
    if (cli->output == OUTPUT_JSON) {
        for (size_t i = 0; i < catalog->timeline_count; i++) {
            PRINT_JSON(put_timeline, &timelines[i]);
        }
        return;
    }
    table_begin(&table, stdout, headings);
    for (size_t i = 0; i < catalog->timeline_count; i++) {
        for (size_t range = 0; range < timelines[i].range_count; range++) {
            add_range(&table, &timelines[i], &timelines[i].ranges[range]);
        }
    }
    table_end(&table);
    stdout_flush();
    for (size_t i = 0; i < catalog->timeline_count; i++) {
        if (timelines[i].range_count == 0) {
            cli_note(cli,
                     "timeline %016" PRIx64 " has no base backup yet, so it cannot be restored",
                     timelines[i].id);
        }
    }
}

static void run_list(struct cli *cli)
{
    with_archive(cli, list);
}

const struct subcommand archive_list_subcommand = {
    .name = "archive list",
    .title = "List the times that an archive can restore",
    .operands = "DEST",
    .summary = "List the ranges of time and log indexes that can be restored from an archive, "
               "oldest first. No cluster is needed.",
    .details = "Every restore starts a new timeline. `holdfastd --restore` uses the last one that "
               "is not abandoned, unless timelines have diverged. This command does not verify the "
               "objects; for that, run `holdfast archive check`.",
    .examples = "holdfast archive list /mnt/backup/holdfast\n",
    .run = run_list,
};
