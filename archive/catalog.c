/*
 * catalog.c - builds the catalog from a listing of the archive. Objects with unknown names are
 * ignored.
 *
 * Besides base backups and log segments, a timeline has two kinds of small object that matter here.
 * An origin identifies the timeline's cluster, and gives the timeline its sequence number. A step
 * marks a log entry at which an operator set ledger time back.
 */
#include "archive/catalog.h"

#include <stdio.h>
#include <time.h>

#include "arrays.h"
#include "names.h"

#define MAX_TIMELINES 4096

const char *archive_time_text(int64_t time_ms, char text[ARCHIVE_TIME_TEXT_BYTES])
{
    time_t seconds = (time_t)(time_ms / 1000);
    struct tm parts;
    size_t len = gmtime_r(&seconds, &parts) != NULL
                     ? strftime(text, ARCHIVE_TIME_TEXT_BYTES, "%Y-%m-%dT%H:%M:%S", &parts)
                     : 0;
    snprintf(text + len, ARCHIVE_TIME_TEXT_BYTES - len, ".%03uZ",
             (unsigned)((uint64_t)time_ms % 1000));
    return text;
}

const struct archive_timeline *archive_catalog_find(const struct archive_catalog *catalog,
                                                    uint64_t id)
{
    for (size_t i = catalog->timeline_count; i-- > 0;) {
        if (catalog->timelines[i].id == id) {
            return &catalog->timelines[i];
        }
    }
    return NULL;
}

bool archive_lists_base(const struct archive_timeline *timeline, const struct archive_base *base)
{
    for (size_t i = 0; i < timeline->base_count; i++) {
        if (timeline->bases[i].index == base->index &&
            timeline->bases[i].taken_ms == base->taken_ms) {
            return true;
        }
    }
    return false;
}

bool archive_has_diverged(const struct archive_catalog *catalog)
{
    for (size_t i = 0; i < catalog->timeline_count; i++) {
        if (catalog->timelines[i].diverges_from != 0) {
            return true;
        }
    }
    return false;
}

const struct archive_timeline *archive_current_timeline(const struct archive_catalog *catalog)
{
    for (size_t i = catalog->timeline_count; i-- > 0;) {
        if (!catalog->timelines[i].is_abandoned) {
            return &catalog->timelines[i];
        }
    }
    return NULL;
}

/* ---- the listing ---- */

struct loading {
    struct archive_store *store;
    struct archive_catalog *catalog;
    /* The result of the first listing, or NULL while the first listing is in progress. */
    const struct archive_catalog *earlier;
    size_t object_count;
};

static struct archive_timeline *find_or_add(struct archive_catalog *catalog, uint64_t id)
{
    const struct archive_timeline *found = archive_catalog_find(catalog, id);
    if (found != NULL) {
        /* The same element as `found`, but not const. */
        return &catalog->timelines[found - catalog->timelines];
    }
    catalog->timelines =
        array_grow(catalog->timelines, catalog->timeline_count, sizeof *catalog->timelines);
    catalog->timelines[catalog->timeline_count] = (struct archive_timeline){.id = id};
    return &catalog->timelines[catalog->timeline_count++];
}

static void raise_to(uint64_t *highest, uint64_t value)
{
    if (value > *highest) {
        *highest = value;
    }
}

/* archive_catalog_load may list the archive twice. During the second listing, returns true if a
 * segment that starts at first_index lies beyond the end of timeline `id` in the first listing. */
static bool is_beyond_first_listing(const struct loading *loading, uint64_t id,
                                    uint64_t first_index)
{
    if (loading->earlier == NULL) {
        return false;
    }
    const struct archive_timeline *timeline = archive_catalog_find(loading->earlier, id);
    return timeline == NULL || first_index > timeline->last_index;
}

/* Copies the fields of an origin object into the timeline. A timeline can have several origins if
 * several archivers started at the same time. The origin with the highest sequence wins, and the
 * highest creator id breaks a tie. */
static void add_origin(struct archive_timeline *timeline, const struct archive_timeline *origin)
{
    if (origin->sequence > timeline->sequence ||
        (origin->sequence == timeline->sequence && origin->creator > timeline->creator)) {
        timeline->sequence = origin->sequence;
        timeline->creator = origin->creator;
        timeline->predecessor = origin->predecessor;
        timeline->witness_node_id = origin->witness_node_id;
        timeline->witness_incarnation = origin->witness_incarnation;
    }
}

static bool add_object(void *context, const struct archive_object *object, struct error *error)
{
    struct loading *loading = context;
    struct archive_timeline origin;
    struct archive_segment segment;
    struct archive_base base;
    struct archive_step step;
    uint64_t id;
    if (++loading->object_count > MAX_LISTED_OBJECTS ||
        loading->catalog->timeline_count > MAX_TIMELINES) {
        return error_set(error, "%s has more than %u log segments or %d timelines",
                         archive_store_name(loading->store), MAX_LISTED_OBJECTS, MAX_TIMELINES);
    }
    if (parse_segment(object->name, &id, &segment) &&
        !is_beyond_first_listing(loading, id, segment.first_index)) {
        struct archive_timeline *timeline = find_or_add(loading->catalog, id);
        segment.bytes = object->size;
        timeline->segments =
            array_grow(timeline->segments, timeline->segment_count, sizeof segment);
        timeline->segments[timeline->segment_count++] = segment;
        raise_to(&timeline->last_index, segment.last_index);
    } else if (parse_base(object->name, &id, &base)) {
        struct archive_timeline *timeline = find_or_add(loading->catalog, id);
        timeline->bases = array_grow(timeline->bases, timeline->base_count, sizeof base);
        timeline->bases[timeline->base_count++] = base;
        raise_to(&timeline->last_index, base.index);
    } else if (parse_origin(object->name, &origin)) {
        add_origin(find_or_add(loading->catalog, origin.id), &origin);
    } else if (parse_step(object->name, &id, &step)) {
        struct archive_timeline *timeline = find_or_add(loading->catalog, id);
        timeline->steps = array_grow(timeline->steps, timeline->step_count, sizeof step);
        timeline->steps[timeline->step_count++] = step;
    } else if (parse_abandoned(object->name, &id)) {
        find_or_add(loading->catalog, id)->is_abandoned = true;
    } else if (parse_fork(object->name, &id)) {
        find_or_add(loading->catalog, id)->has_fork = true;
    }
    return true;
}

/* ---- ranges ---- */

static int compare_bases(const void *left, const void *right)
{
    const struct archive_base *a = left;
    const struct archive_base *b = right;
    return a->index != b->index ? compare_u64(a->index, b->index)
                                : compare_u64((uint64_t)a->taken_ms, (uint64_t)b->taken_ms);
}

/* Orders segments by first index, then longest first, then by writer. */
static int compare_segments(const void *left, const void *right)
{
    const struct archive_segment *a = left;
    const struct archive_segment *b = right;
    if (a->first_index != b->first_index) {
        return compare_u64(a->first_index, b->first_index);
    }
    return a->last_index != b->last_index ? compare_u64(b->last_index, a->last_index)
                                          : compare_u64(a->writer, b->writer);
}

/* Orders timelines by sequence. The last index only breaks ties, because a restored cluster can
 * start at a lower index than an abandoned timeline. */
static int compare_timelines(const void *left, const void *right)
{
    const struct archive_timeline *a = left;
    const struct archive_timeline *b = right;
    if (a->sequence != b->sequence) {
        return compare_u64(a->sequence, b->sequence);
    }
    return a->last_index != b->last_index ? compare_u64(a->last_index, b->last_index)
                                          : compare_u64(a->id, b->id);
}

static int compare_steps(const void *left, const void *right)
{
    return compare_u64(((const struct archive_step *)left)->index,
                       ((const struct archive_step *)right)->index);
}

/* Returns true if the timeline has a step with after < index <= up_to. */
static bool has_step(const struct archive_timeline *timeline, uint64_t after, uint64_t up_to)
{
    for (size_t i = 0; i < timeline->step_count; i++) {
        if (timeline->steps[i].index > after && timeline->steps[i].index <= up_to) {
            return true;
        }
    }
    return false;
}

static int compare_segment_ends(const void *left, const void *right)
{
    return compare_u64(((const struct archive_segment *)left)->last_index,
                       ((const struct archive_segment *)right)->last_index);
}

/* Reconstructs lost step objects from the segment names. The archiver stores a step's entry in a
 * segment of its own, so a step appears as a drop in time between consecutive indexes. If the time
 * drops within a longer segment, the step's position is unknown and lost_step_index is set. */
static void recover_lost_steps(struct archive_timeline *timeline)
{
    array_sort(timeline->segments, timeline->segment_count, sizeof *timeline->segments,
               compare_segment_ends);
    for (size_t i = 1; i < timeline->segment_count; i++) {
        const struct archive_segment *before = &timeline->segments[i - 1];
        const struct archive_segment *after = &timeline->segments[i];
        if (after->last_ms >= before->last_ms || after->last_index == before->last_index ||
            has_step(timeline, before->last_index, after->last_index)) {
            continue;
        }
        if (after->last_index > before->last_index + 1) {
            timeline->lost_step_index = after->last_index;
            continue;
        }
        timeline->steps =
            array_grow(timeline->steps, timeline->step_count, sizeof *timeline->steps);
        timeline->steps[timeline->step_count++] =
            (struct archive_step){after->last_index, before->last_ms, after->last_ms};
    }
}

/* Extends the range to include an entry, and updates range->last_ms. If ledger time was set back
 * within the range, only the entries since the last step (the last epoch) count for last_ms. */
static void extend_to_entry(const struct archive_timeline *timeline, struct archive_range *range,
                            uint64_t index, int64_t time_ms)
{
    bool is_in_later_epoch = has_step(timeline, range->last_index, index);
    bool is_in_earlier_epoch = has_step(timeline, index, range->last_index);
    if (is_in_later_epoch || (time_ms > range->last_ms && !is_in_earlier_epoch)) {
        range->last_ms = time_ms;
    }
    raise_to(&range->last_index, index);
}

/* Drops duplicate steps and steps outside the ranges. A step can lie outside the ranges because
 * step objects are never pruned, and because a step object is stored before its log entry. */
static void drop_steps_outside_ranges(struct archive_timeline *timeline)
{
    size_t kept = 0;
    for (size_t i = 0; timeline->range_count > 0 && i < timeline->step_count; i++) {
        uint64_t index = timeline->steps[i].index;
        if (index > timeline->ranges[0].first_index &&
            index <= timeline->ranges[timeline->range_count - 1].last_index &&
            (kept == 0 || timeline->steps[kept - 1].index != index)) {
            timeline->steps[kept++] = timeline->steps[i];
        }
    }
    timeline->step_count = kept;
}

/* Extends the range with consecutive segments, starting at position `next`. Returns the position of
 * the first segment that does not connect to the range. */
static size_t extend_with_segments(const struct archive_timeline *timeline, size_t next,
                                   struct archive_range *range)
{
    for (; next < timeline->segment_count; next++) {
        const struct archive_segment *segment = &timeline->segments[next];
        if (segment->first_index > range->last_index + 1) {
            range->is_log_missing = !segment->is_start;
            break;
        }
        if (segment->last_index > range->last_index) {
            extend_to_entry(timeline, range, segment->last_index, segment->last_ms);
        }
    }
    return next;
}

/* Builds the restorable ranges. A range starts at a base backup, and grows with each segment or
 * base backup that follows it without a gap. The bases and segments must be sorted. */
static void find_ranges(struct archive_timeline *timeline)
{
    size_t next_segment = 0;
    struct archive_range *range = NULL;
    timeline->ranges = memory_zalloc((timeline->base_count + 1) * sizeof *timeline->ranges);
    for (size_t i = 0; i < timeline->base_count; i++) {
        const struct archive_base *base = &timeline->bases[i];
        if (range != NULL && base->index <= range->last_index + 1) {
            extend_to_entry(timeline, range, base->index, base->time_ms);
            range->is_log_missing = false;
        } else {
            if (range != NULL) {
                range->gap_last_index = base->index - 1;
            }
            range = &timeline->ranges[timeline->range_count++];
            *range = (struct archive_range){.first_index = base->index,
                                            .last_index = base->index,
                                            .first_ms = base->time_ms,
                                            .last_ms = base->time_ms};
        }
        next_segment = extend_with_segments(timeline, next_segment, range);
    }
    if (range != NULL && range->last_index < timeline->last_index) {
        range->gap_last_index = timeline->last_index;
    }
}

/* Checks the archive's format marker. A restore does not need the marker, so a missing or damaged
 * one is tolerated if the archive has timelines. */
static bool check_marker(struct archive_store *store, bool has_timelines, struct error *error)
{
    struct buffer content = {0};
    bool is_read = archive_store_get(store, NAME_MARKER, &content, error);
    bool is_known = is_read && bytes_equal(buffer_bytes(&content), BYTES_LITERAL(MARKER_CONTENT));
    buffer_free(&content);
    if (is_read) {
        return is_known || error_refuse(error, ERROR_NEWER,
                                        "%s was written in a newer format: use a later release",
                                        archive_store_name(store));
    }
    return error->kind == ERROR_DAMAGED &&
           (has_timelines || error_refuse(error, ERROR_PRECONDITION, "%s is not a Holdfast archive",
                                          archive_store_name(store)));
}

static bool load(struct archive_store *store, const struct archive_catalog *earlier,
                 struct archive_catalog *catalog, struct error *error)
{
    struct loading loading = {.store = store, .catalog = catalog, .earlier = earlier};
    *catalog = (struct archive_catalog){0};
    if (!archive_store_list(store, FOLDER_TIMELINES, add_object, &loading, error) ||
        !check_marker(store, catalog->timeline_count > 0, error)) {
        return false;
    }
    for (size_t i = 0; i < catalog->timeline_count; i++) {
        struct archive_timeline *timeline = &catalog->timelines[i];
        array_sort(timeline->bases, timeline->base_count, sizeof *timeline->bases, compare_bases);
        recover_lost_steps(timeline);
        array_sort(timeline->segments, timeline->segment_count, sizeof *timeline->segments,
                   compare_segments);
        array_sort(timeline->steps, timeline->step_count, sizeof *timeline->steps, compare_steps);
        find_ranges(timeline);
        drop_steps_outside_ranges(timeline);
        raise_to(&catalog->last_index, timeline->last_index);
    }
    array_sort(catalog->timelines, catalog->timeline_count, sizeof *catalog->timelines,
               compare_timelines);
    return true;
}

static bool has_log_gap(const struct archive_catalog *catalog)
{
    for (size_t i = 0; i < catalog->timeline_count; i++) {
        const struct archive_timeline *timeline = &catalog->timelines[i];
        uint64_t reached = 0;
        for (size_t at = 0; at < timeline->segment_count; at++) {
            const struct archive_segment *segment = &timeline->segments[at];
            if (at > 0 && !segment->is_start && segment->first_index > reached + 1) {
                return true;
            }
            raise_to(&reached, segment->last_index);
        }
    }
    return false;
}

/* A listing can miss a segment that is written concurrently and still include the next one, which
 * looks like a hole in the log. If there is a hole, the archive is therefore listed again, ignoring
 * segments beyond the end of the first listing. Any hole that remains is real. */
bool archive_catalog_load(struct archive_store *store, struct archive_catalog *catalog,
                          struct error *error)
{
    bool loaded = load(store, NULL, catalog, error);
    if (loaded && has_log_gap(catalog)) {
        struct archive_catalog first = *catalog;
        loaded = load(store, &first, catalog, error);
        archive_catalog_free(&first);
    }
    return loaded;
}

void archive_catalog_free(struct archive_catalog *catalog)
{
    for (size_t i = 0; i < catalog->timeline_count; i++) {
        free(catalog->timelines[i].bases);
        free(catalog->timelines[i].segments);
        free(catalog->timelines[i].ranges);
        free(catalog->timelines[i].steps);
    }
    free(catalog->timelines);
    *catalog = (struct archive_catalog){0};
}
