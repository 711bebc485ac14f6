/*
 * choose.c - finds the base backup and the log entries needed to restore a target.
 *
 * The default target is the end of the current timeline. If the end cannot be restored,
 * archive_choose fails instead of choosing an earlier point, because only the operator may decide
 * to lose data.
 */
#include <inttypes.h>
#include <stdio.h>

#include "archive/catalog.h"

#define MAX_NAMED_DIVERGENCES 4 /* as many as fit in an error message */

/* Combines two tests into -1 (before the range), 0 (inside) or 1 (after). If ledger time was set
 * back, a range can end at an earlier time than it began. A target time can then pass both tests,
 * and counts as inside the range. */
static int comparison_result(bool is_before, bool is_after)
{
    if (is_before == is_after) {
        return 0;
    }
    return is_before ? -1 : 1;
}

/* Returns a negative number if the target is before the range, 0 if it is inside, and a positive
 * number if it is after. */
static int compare_with_range(const struct archive_target *target,
                              const struct archive_range *range)
{
    if (target->time_ms != 0) {
        bool is_after = target->time_ms > range->last_ms;
        bool is_before = target->time_ms < range->first_ms;
        return comparison_result(is_before, is_after);
    }
    bool is_after = target->index > range->last_index;
    bool is_before = target->index < range->first_index;
    return comparison_result(is_before, is_after);
}

/* Finds the latest range that contains the target, and the latest base backup at or before the
 * target. Returns false if no range contains it. */
static bool choose_in_timeline(const struct archive_timeline *timeline,
                               const struct archive_target *target, struct archive_point *point)
{
    for (size_t i = timeline->range_count; i-- > 0;) {
        const struct archive_range *range = &timeline->ranges[i];
        if (compare_with_range(target, range) != 0) {
            continue;
        }
        *point = (struct archive_point){
            .timeline = timeline,
            .base = &timeline->bases[timeline->base_count - 1],
            .last_index = target->time_ms != 0 ? range->last_index : target->index,
            .until_ms = target->time_ms,
        };
        /* The loop terminates, because the range's first base backup is at or before the target. */
        while (point->base->index > point->last_index ||
               (target->time_ms != 0 && point->base->time_ms > target->time_ms)) {
            point->base--;
        }
        return true;
    }
    return false;
}

/* Sets an error that explains why the timeline cannot restore the target, and returns false. */
static bool refuse_target(const struct archive_timeline *timeline,
                          const struct archive_target *target, struct error *error)
{
    char wanted[64];
    char time[ARCHIVE_TIME_TEXT_BYTES];
    if (timeline->range_count == 0) {
        return error_refuse(error, ERROR_ARGUMENT,
                            "timeline %016" PRIx64 " has no complete base backup, so it cannot be "
                            "restored; `holdfast archive list` shows the other timelines",
                            timeline->id);
    }
    if (target->time_ms != 0) {
        archive_time_text(target->time_ms, wanted);
    } else {
        snprintf(wanted, sizeof wanted, "index %" PRIu64, target->index);
    }
    const struct archive_range *range = &timeline->ranges[timeline->range_count - 1];
    while (range > timeline->ranges && compare_with_range(target, range) < 0) {
        range--;
    }
    if (compare_with_range(target, range) < 0) {
        return error_refuse(error, ERROR_ARGUMENT,
                            "%s is before the start of the archive: timeline %016" PRIx64
                            " can be restored from %s (index %" PRIu64 ")",
                            wanted, timeline->id, archive_time_text(range->first_ms, time),
                            range->first_index);
    }
    archive_time_text(range->last_ms, time);
    if (range->gap_last_index == 0 || target->index > timeline->last_index) {
        return error_refuse(error, ERROR_ARGUMENT,
                            "%s is after the end of the archive: timeline %016" PRIx64
                            " can be restored up to %s (index %" PRIu64 ")",
                            wanted, timeline->id, time, range->last_index);
    }
    return error_refuse(
        error, range->is_log_missing ? ERROR_DAMAGED : ERROR_ARGUMENT,
        "%s cannot be restored: timeline %016" PRIx64 " has a gap from index %" PRIu64
        " to %" PRIu64 ", because %s. The last point before the gap is %s; to "
        "restore it, use --until %" PRIu64,
        wanted, timeline->id, range->last_index + 1, range->gap_last_index,
        range->is_log_missing ? "a log segment is missing" : "the archiver fell behind", time,
        range->last_index);
}

/* Returns the latest timeline that begins at or before the target, or else the oldest timeline. */
static const struct archive_timeline *nearest_timeline(const struct archive_catalog *catalog,
                                                       const struct archive_target *target)
{
    const struct archive_timeline *found = archive_current_timeline(catalog);
    for (size_t i = catalog->timeline_count; i-- > 0;) {
        if (catalog->timelines[i].range_count > 0 && !catalog->timelines[i].is_abandoned) {
            found = &catalog->timelines[i];
            if (compare_with_range(target, &found->ranges[0]) >= 0) {
                break;
            }
        }
    }
    return found;
}

bool archive_require_timeline(const struct archive_catalog *catalog, uint64_t id,
                              struct error *error)
{
    return archive_catalog_find(catalog, id) != NULL ||
           error_refuse(error, ERROR_ARGUMENT,
                        "the archive has no timeline %016" PRIx64
                        "; `holdfast archive list` shows its timelines",
                        id);
}

static bool refuse_diverged(const struct archive_catalog *catalog, struct error *error)
{
    struct buffer list = {0};
    size_t count = 0;
    for (size_t i = 0; i < catalog->timeline_count; i++) {
        const struct archive_timeline *timeline = &catalog->timelines[i];
        if (timeline->diverges_from == 0) {
            continue;
        }
        count++;
        if (count <= MAX_NAMED_DIVERGENCES) {
            buffer_printf(&list, "%s%016" PRIx64 " took commands after %016" PRIx64 " was created",
                          count > 1 ? "; " : "", timeline->id, timeline->diverges_from);
        }
    }
    error_refuse(
        error, ERROR_PRECONDITION,
        "the archive's timelines have diverged: %.*s%s. Compare them with `holdfast archive "
        "list`. Then choose one with --timeline, or mark each that is out of service with "
        "`holdfast archive abandon DEST TIMELINE`",
        (int)list.len, (const char *)list.data, count > MAX_NAMED_DIVERGENCES ? "; and more" : "");
    buffer_free(&list);
    return false;
}

bool archive_require_default(const struct archive_catalog *catalog, struct error *error)
{
    const struct archive_timeline *current = archive_current_timeline(catalog);
    if (current == NULL) {
        return error_refuse(error, ERROR_ARGUMENT,
                            catalog->timeline_count == 0
                                ? "the archive is empty: it has no base backup yet"
                                : "all timelines are abandoned: choose one with --timeline");
    }
    for (const struct archive_timeline *timeline = catalog->timelines; timeline < current;
         timeline++) {
        if (timeline->sequence == 0 && !timeline->is_abandoned && timeline->last_index != 0) {
            return error_refuse(
                error, ERROR_DAMAGED,
                "timeline %016" PRIx64 " has lost its origin object, so the latest "
                "timeline is unknown. Restore with --timeline. To repair the archive, "
                "restart the archiver if it archives that timeline; otherwise replace "
                "the object from a copy, or abandon the timeline",
                timeline->id);
        }
    }
    return !archive_has_diverged(catalog) || refuse_diverged(catalog, error);
}

bool archive_choose(const struct archive_catalog *catalog, const struct archive_target *target,
                    struct archive_point *point, struct error *error)
{
    const struct archive_timeline *named = NULL;
    if (target->timeline != 0) {
        if (!archive_require_timeline(catalog, target->timeline, error)) {
            return false;
        }
        named = archive_catalog_find(catalog, target->timeline);
    } else if (!archive_require_default(catalog, error)) {
        return false;
    }
    struct archive_target wanted = *target;
    if (wanted.index == 0 && wanted.time_ms == 0) {
        if (named == NULL) {
            named = archive_current_timeline(catalog);
        }
        wanted.index = named->last_index;
    }
    if (named != NULL) {
        return choose_in_timeline(named, &wanted, point) || refuse_target(named, &wanted, error);
    }
    for (size_t i = catalog->timeline_count; i-- > 0;) {
        const struct archive_timeline *timeline = &catalog->timelines[i];
        if (timeline->is_abandoned || timeline->range_count == 0) {
            continue;
        }
        if (choose_in_timeline(timeline, &wanted, point)) {
            return true;
        }
        /* The index is in a gap of this timeline. Do not fall back to an earlier timeline, which
         * would have a different entry at that index. */
        if (wanted.index > timeline->ranges[0].first_index &&
            wanted.index <= timeline->last_index) {
            return refuse_target(timeline, &wanted, error);
        }
    }
    return refuse_target(nearest_timeline(catalog, &wanted), &wanted, error);
}

bool archive_point_use_earlier_base(struct archive_point *point)
{
    const struct archive_timeline *timeline = point->timeline;
    if (point->base == timeline->bases) {
        return false;
    }
    /* Check that the segments cover every entry from the previous base backup to the current
     * one. */
    uint64_t reached = point->base[-1].index;
    for (size_t i = 0; i < timeline->segment_count && reached < point->base->index; i++) {
        const struct archive_segment *segment = &timeline->segments[i];
        if (segment->first_index <= reached + 1 && segment->last_index > reached) {
            reached = segment->last_index;
        }
    }
    if (reached < point->base->index) {
        return false;
    }
    point->base--;
    return true;
}
