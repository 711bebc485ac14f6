/*
 * prune.c - removes expired and duplicate objects. See archive/prune.h.
 *
 * Pruning removes manifests first, then segments, then chunks, so that an interruption never leaves
 * a base backup that is listed but incomplete.
 */
#include "archive/prune.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "archive/base.h"
#include "archive/log.h"
#include "names.h"

#define DAY_MS INT64_C(86400000)
/* How long small segments are kept after they were merged into one. A listing is not atomic, so if
 * they were removed at once, a concurrent listing could miss both them and the merged segment. */
#define MERGED_PARTS_KEPT_MS (INT64_C(10) * 60 * 1000)
/* How long a chunk without a manifest is kept. It may belong to a base backup that another archiver
 * is still uploading. */
#define UNFINISHED_KEPT_MS DAY_MS
/* How long a superseded timeline must go without writes before it is pruned. The period is long
 * because an idle cluster writes only base backups, by default one a day. */
#define SUPERSEDED_IDLE_MS (7 * DAY_MS)

struct pruning {
    struct archive_store *store;
    const struct archive_catalog *catalog;
    const struct archive_retention *retention;
    struct archive_chunks chunks;
    struct archive_pruned *pruned;
    /* Set if a damaged segment forced its duplicates to be kept. Pruning continues, and reports
     * this error at the end. */
    struct error damage;
};

/* The pruning plan for one timeline. */
struct plan {
    const struct archive_timeline *timeline;
    bool is_pruned;
    /* The latest expired base backup, which is kept and replaces the other expired ones. NULL if
     * there is none. */
    const struct archive_base *anchor;
    struct archive_point trial; /* the point for the trial restore; valid if anchor is set */
};

/* ---- ages ---- */

static int64_t age_of(const struct archive_retention *retention, const char *name, int64_t time_ms)
{
    return retention->ages != NULL ? archive_age_of(retention->ages, name)
                                   : retention->now_ms - time_ms;
}

static int64_t age_of_base(const struct archive_retention *retention, uint64_t timeline,
                           const struct archive_base *base)
{
    object_name name;
    return age_of(retention, name_of_base(timeline, base, name),
                  base->taken_ms > base->time_ms ? base->taken_ms : base->time_ms);
}

/* Returns the latest base backup that is at least min_age_ms old, or NULL. An idle cluster's base
 * backups all have the same index. Such ties are broken by age, because the times in their names
 * may be wrong. */
static const struct archive_base *latest_base(const struct archive_retention *retention,
                                              const struct archive_timeline *timeline,
                                              int64_t min_age_ms, int64_t *age_ms)
{
    const struct archive_base *latest = NULL;
    for (size_t i = 0; i < timeline->base_count; i++) {
        const struct archive_base *base = &timeline->bases[i];
        int64_t age = age_of_base(retention, timeline->id, base);
        if (age >= min_age_ms &&
            (latest == NULL || base->index > latest->index || age <= *age_ms)) {
            latest = base;
            *age_ms = age;
        }
    }
    return latest;
}

const struct archive_base *archive_latest_base(const struct archive_timeline *timeline,
                                               struct archive_ages *ages, int64_t *age_ms)
{
    assert(timeline->base_count > 0);
    return latest_base(&(struct archive_retention){.ages = ages}, timeline, 0, age_ms);
}

/* Returns the time since a segment or a base backup was last added to the timeline. */
static int64_t idle_ms(struct archive_ages *ages, const struct archive_timeline *timeline)
{
    /* To find out when the log last grew, look up a made-up name in the table of ages. The name
     * contains the log's last index, so its age restarts at 0 whenever the log grows. */
    object_name end;
    snprintf(end, sizeof end, "end of %016" PRIx64 " at %" PRIu64, timeline->id,
             timeline->last_index);
    int64_t log_ms = archive_age_of(ages, end);
    int64_t base_ms = log_ms;
    if (timeline->base_count > 0) {
        archive_latest_base(timeline, ages, &base_ms);
    }
    return base_ms < log_ms ? base_ms : log_ms;
}

/* ---- planning ---- */

/* Returns true if the timeline may be pruned. struct archive_retention states the rules. A timeline
 * is superseded if it precedes our own and no timelines have diverged. */
static bool may_prune(const struct pruning *pruning, const struct archive_timeline *timeline)
{
    const struct archive_retention *retention = pruning->retention;
    if (retention->ages == NULL || timeline->id == retention->timeline) {
        return true;
    }
    const struct archive_timeline *own =
        archive_catalog_find(pruning->catalog, retention->timeline);
    int64_t idle = idle_ms(retention->ages, timeline);
    if (own == NULL || own->is_abandoned || idle < retention->keep_ms) {
        return false;
    }
    if (timeline->is_abandoned) {
        return retention->keep_ms != 0;
    }
    return timeline->sequence != 0 && timeline->sequence < own->sequence &&
           !archive_has_diverged(pruning->catalog) && idle >= SUPERSEDED_IDLE_MS;
}

/* Returns the point for a trial restore of `base`. The point is the end of the segment that follows
 * `base`, because that segment contains a digest against which the restored state can be checked. A
 * restore starts from the last base backup at or before the point, so the result may refer to a
 * later base backup than `base`. */
static struct archive_point trial_point_for(const struct archive_timeline *timeline,
                                            const struct archive_base *base)
{
    struct archive_point point = {.timeline = timeline, .base = base, .last_index = base->index};
    for (size_t i = 0; i < timeline->segment_count && point.last_index == base->index; i++) {
        const struct archive_segment *segment = &timeline->segments[i];
        if (segment->first_index <= base->index + 1 && segment->last_index > base->index) {
            point.last_index = segment->last_index;
        }
    }
    while (point.base < &timeline->bases[timeline->base_count - 1] &&
           point.base[1].index <= point.last_index) {
        point.base++;
    }
    return point;
}

/* Plans the pruning of a timeline. The latest expired base backup is kept, because a restore needs
 * that backup to reach the start of the retention period. */
static struct plan plan_for(const struct pruning *pruning, const struct archive_timeline *timeline)
{
    int64_t keep_ms = pruning->retention->keep_ms;
    int64_t age_ms;
    const struct archive_base *anchor = latest_base(pruning->retention, timeline, keep_ms, &age_ms);
    struct plan plan = {.timeline = timeline, .is_pruned = may_prune(pruning, timeline)};
    if (plan.is_pruned && keep_ms != 0 && anchor != NULL) {
        plan.anchor = anchor;
        plan.trial = trial_point_for(timeline, anchor);
    }
    return plan;
}

static bool will_remove_base(const struct pruning *pruning, const struct plan *plan,
                             const struct archive_base *base)
{
    return plan->anchor != NULL && base != plan->anchor && base != plan->trial.base &&
           age_of_base(pruning->retention, plan->timeline->id, base) >= pruning->retention->keep_ms;
}

/* ---- verifying the base backups to keep ---- */

/* Checks that all chunks of a base backup exist, and marks them so that they are kept. If
 * `should_verify` is set, also downloads and verifies them. */
static bool check_kept_base(struct pruning *pruning, uint64_t timeline,
                            const struct archive_base *base, bool should_verify,
                            struct error *error)
{
    object_name name;
    struct archive_manifest manifest;
    bool is_intact = archive_manifest_load(pruning->store, timeline, base, &manifest, error);
    for (size_t i = 0; is_intact && i < manifest.file_count; i++) {
        const struct archive_file *file = &manifest.files[i];
        is_intact = archive_chunks_require(&pruning->chunks, file, error);
        for (size_t chunk = 0; is_intact && chunk < archive_chunk_count(file->size); chunk++) {
            archive_chunks_find(&pruning->chunks, file->chunks[chunk])->is_marked = true;
        }
    }
    is_intact = is_intact && (!should_verify ||
                              archive_base_verify(pruning->store, &manifest, NULL, NULL, error));
    archive_manifest_free(&manifest);
    return is_intact || error_wrap(error, "base backup %s", name_of_base(timeline, base, name));
}

/* Replaces an ERROR_DAMAGED by an ordinary error if the base backup is missing only because another
 * process has just pruned it. */
static void reclassify_if_pruned(struct archive_store *store, uint64_t id,
                                 const struct archive_base *base, struct error *error)
{
    struct archive_catalog fresh = {0};
    struct error ignored; /* the original error is reported instead */
    if (error->kind == ERROR_DAMAGED && archive_catalog_load(store, &fresh, &ignored)) {
        const struct archive_timeline *timeline = archive_catalog_find(&fresh, id);
        if (timeline != NULL && timeline->base_count > 0 && !archive_lists_base(timeline, base)) {
            error_set(error, "another process is pruning %s", archive_store_name(store));
        }
    }
    archive_catalog_free(&fresh);
}

static bool check_kept_bases(struct pruning *pruning, const struct plan *plan, struct error *error)
{
    const struct archive_timeline *timeline = plan->timeline;
    bool removes_any = false;
    for (size_t i = 0; i < timeline->base_count; i++) {
        removes_any |= will_remove_base(pruning, plan, &timeline->bases[i]);
    }
    for (size_t i = 0; i < timeline->base_count; i++) {
        const struct archive_base *base = &timeline->bases[i];
        if (!will_remove_base(pruning, plan, base) &&
            !check_kept_base(pruning, timeline->id, base, removes_any && base == plan->anchor,
                             error)) {
            reclassify_if_pruned(pruning->store, timeline->id, base, error);
            return false;
        }
    }
    const struct archive_retention *retention = pruning->retention;
    return !removes_any || retention->try_restore == NULL ||
           retention->try_restore(retention->context, &plan->trial, error);
}

/* ---- removing objects ---- */

/* Removes a base backup's manifest and marks its chunks as released. If the manifest is damaged,
 * its chunks are unknown, and are removed later like those of an interrupted upload. */
static bool remove_base(struct pruning *pruning, uint64_t timeline, const struct archive_base *base,
                        struct error *error)
{
    object_name name;
    struct archive_manifest manifest;
    bool is_loaded = archive_manifest_load(pruning->store, timeline, base, &manifest, error);
    for (size_t i = 0; is_loaded && i < manifest.file_count; i++) {
        const struct archive_file *file = &manifest.files[i];
        for (size_t at = 0; at < archive_chunk_count(file->size); at++) {
            struct archive_chunk *chunk = archive_chunks_find(&pruning->chunks, file->chunks[at]);
            if (chunk != NULL) {
                chunk->is_released = true;
            }
        }
    }
    archive_manifest_free(&manifest);
    bool is_removed =
        (is_loaded || error->kind == ERROR_DAMAGED) &&
        archive_store_remove(pruning->store, name_of_base(timeline, base, name), error);
    if (is_removed) {
        pruning->pruned->bases++;
    }
    return is_removed;
}

/* The segment with the highest last index seen so far. Segments that lie entirely within it are
 * duplicates. They can be removed once this covering segment is old enough and has been
 * verified. */
struct cover {
    const struct archive_segment *segment;
    bool is_checked;
    bool replaces_parts;
};

static bool ignore_entry(void *, const struct archive_entry *, struct error *)
{
    return true;
}

/* Sets cover->replaces_parts if the covering segment is old enough and intact. Damage is saved in
 * pruning->damage. Returns false only on other failures. */
static bool check_cover(struct pruning *pruning, uint64_t timeline, struct cover *cover,
                        struct error *error)
{
    object_name name;
    struct archive_link previous;
    cover->is_checked = true;
    if (age_of(pruning->retention, name_of_segment(timeline, cover->segment, name),
               cover->segment->last_ms) <= MERGED_PARTS_KEPT_MS) {
        return true;
    }
    cover->replaces_parts = archive_segment_read(pruning->store, timeline, cover->segment,
                                                 &previous, ignore_entry, NULL, error);
    if (!cover->replaces_parts && error->kind == ERROR_DAMAGED) {
        error_refuse(&pruning->damage, ERROR_DAMAGED,
                     "%s, so the other copies of its entries are kept; run: holdfast archive check",
                     error->text);
        return true;
    }
    return cover->replaces_parts;
}

/* Removes the segments that end before the index `kept_from`, and the duplicates among the rest. */
static bool prune_segments(struct pruning *pruning, const struct archive_timeline *timeline,
                           uint64_t kept_from, struct error *error)
{
    object_name name;
    struct cover cover = {0};
    for (size_t i = 0; i < timeline->segment_count; i++) {
        const struct archive_segment *segment = &timeline->segments[i];
        if (segment->last_index >= kept_from) {
            if (cover.segment == NULL || cover.segment->last_index < segment->last_index) {
                cover = (struct cover){.segment = segment};
            } else if (!cover.is_checked && !check_cover(pruning, timeline->id, &cover, error)) {
                return false;
            }
            if (!cover.replaces_parts) {
                continue;
            }
        }
        if (!archive_store_remove(pruning->store, name_of_segment(timeline->id, segment, name),
                                  error)) {
            return false;
        }
        pruning->pruned->segments++;
    }
    return true;
}

static bool prune_timeline(struct pruning *pruning, const struct plan *plan, struct error *error)
{
    const struct archive_timeline *timeline = plan->timeline;
    uint64_t first_base_index = 0;
    uint64_t log_end = 0;
    for (size_t i = timeline->base_count; i-- > 0;) {
        if (!will_remove_base(pruning, plan, &timeline->bases[i])) {
            first_base_index = timeline->bases[i].index;
        } else if (!remove_base(pruning, timeline->id, &timeline->bases[i], error)) {
            return false;
        }
    }
    for (size_t i = 0; i < timeline->segment_count; i++) {
        uint64_t last = timeline->segments[i].last_index;
        if (last > log_end) {
            log_end = last;
        }
    }
    /* Always keep the log's last entry, because the archiver resumes from it. */
    return prune_segments(pruning, timeline,
                          first_base_index < log_end ? first_base_index : log_end, error);
}

static bool prune_chunks(struct pruning *pruning, struct error *error)
{
    object_name name;
    for (size_t i = 0; i < pruning->chunks.count; i++) {
        const struct archive_chunk *chunk = &pruning->chunks.items[i];
        if (chunk->is_marked) {
            continue;
        }
        name_of_chunk(chunk->hash, name);
        if (!chunk->is_released &&
            age_of(pruning->retention, name, chunk->written_ms) <= UNFINISHED_KEPT_MS) {
            continue;
        }
        if (!archive_store_remove(pruning->store, name, error)) {
            return false;
        }
        pruning->pruned->chunks++;
    }
    return true;
}

static bool prune_temporary(void *context, const struct archive_object *object, struct error *error)
{
    const struct pruning *pruning = context;
    return !is_temporary_name(object->name) ||
           age_of(pruning->retention, object->name, object->written_ms) <= UNFINISHED_KEPT_MS ||
           archive_store_remove(pruning->store, object->name, error);
}

bool archive_prune(struct archive_store *store, const struct archive_catalog *catalog,
                   const struct archive_retention *retention, struct archive_pruned *pruned,
                   struct error *error)
{
    struct pruning pruning = {
        .store = store, .catalog = catalog, .retention = retention, .pruned = pruned};
    /* The spare element avoids an allocation of zero bytes for an empty archive. */
    struct plan *plans = memory_zalloc((catalog->timeline_count + 1) * sizeof *plans);
    *pruned = (struct archive_pruned){0};
    for (size_t i = 0; i < catalog->timeline_count; i++) {
        plans[i] = plan_for(&pruning, &catalog->timelines[i]);
    }
    bool ok = archive_chunks_list(store, &pruning.chunks, error);
    for (size_t i = 0; ok && i < catalog->timeline_count; i++) {
        ok = check_kept_bases(&pruning, &plans[i], error);
    }
    for (size_t i = 0; ok && i < catalog->timeline_count; i++) {
        ok = !plans[i].is_pruned || prune_timeline(&pruning, &plans[i], error);
    }
    ok = ok && prune_chunks(&pruning, error) &&
         archive_store_list(store, FOLDER_TEMPORARY, prune_temporary, &pruning, error);
    if (ok && retention->ages != NULL) {
        archive_ages_sweep(retention->ages);
    }
    if (ok && pruning.damage.kind == ERROR_DAMAGED) {
        *error = pruning.damage;
        ok = false;
    }
    archive_chunks_free(&pruning.chunks);
    free(plans);
    return ok;
}
