/*
 * maintain.c - creating and pruning an archive, and the record of its last check.
 *
 * Pruning removes manifests first, then segments, then chunks, so that an interruption never leaves
 * a base backup that is listed but incomplete.
 */
#include "archive/maintain.h"

#include "archive/base.h"
#include "backend.h"
#include "names.h"

/* A listing is not atomic. One that overlaps both the writing of a merged segment and the removal
 * of its parts could miss them all, so the parts stay this long. */
#define MERGED_PARTS_KEPT_MS (INT64_C(10) * 60 * 1000)
/* Chunks without a manifest may belong to a base backup that another archiver is uploading. */
#define UNFINISHED_KEPT_MS (INT64_C(24) * 60 * 60 * 1000)

/* ---- creating ---- */

static bool refuse_foreign(void *context, const struct archive_object *object, struct error *error)
{
    static const char *const ours[] = {NAME_MARKER, FOLDER_TIMELINES, FOLDER_CHUNKS, FOLDER_CHECKS,
                                       FOLDER_TEMPORARY};
    for (size_t i = 0; i < sizeof ours / sizeof ours[0]; i++) {
        if (strncmp(object->name, ours[i], strlen(ours[i])) == 0) {
            return true;
        }
    }
    return error_refuse(error, ERROR_PRECONDITION,
                        "%s is not an archive and is not empty (it contains %s): use an empty "
                        "directory or prefix",
                        archive_store_name(context), object->name);
}

bool archive_create(struct archive_store *store, struct error *error)
{
    if (store->ops->prepare != NULL && !store->ops->prepare(store, error)) {
        return false;
    }
    struct buffer content = {0};
    bool exists = archive_store_get(store, NAME_MARKER, &content, error);
    buffer_free(&content);
    return exists || (error->kind == ERROR_DAMAGED &&
                      archive_store_list(store, "", refuse_foreign, store, error) &&
                      archive_store_put(store, NAME_MARKER, BYTES_LITERAL(MARKER_CONTENT), error));
}

bool archive_timeline_create(struct archive_store *store, const struct archive_timeline *timeline,
                             struct error *error)
{
    object_name name;
    return archive_store_put(store, name_of_origin(timeline, name), BYTES_LITERAL(""), error);
}

/* ---- pruning ---- */

struct pruning {
    struct archive_store *store;
    int64_t now_ms;
    int64_t cutoff_ms; /* every later time stays restorable */
    struct archive_chunks chunks;
    struct archive_pruned *pruned;
};

/* The latest base backup at or before the cutoff is needed to restore the cutoff itself. */
static size_t first_kept_base(const struct pruning *pruning,
                              const struct archive_timeline *timeline)
{
    size_t first = 0;
    while (first + 1 < timeline->base_count &&
           timeline->bases[first + 1].time_ms <= pruning->cutoff_ms &&
           timeline->bases[first + 1].taken_ms <= pruning->cutoff_ms) {
        first++;
    }
    return first;
}

static bool mark_chunks(struct pruning *pruning, uint64_t timeline, const struct archive_base *base,
                        struct error *error)
{
    struct archive_manifest manifest;
    bool complete = archive_manifest_load(pruning->store, timeline, base, &manifest, error);
    for (size_t i = 0; complete && i < manifest.file_count; i++) {
        const struct archive_file *file = &manifest.files[i];
        complete = archive_chunks_have(&pruning->chunks, file, error);
        for (size_t chunk = 0; complete && chunk < archive_chunk_count(file->size); chunk++) {
            archive_chunks_find(&pruning->chunks, file->chunks[chunk])->is_marked = true;
        }
    }
    archive_manifest_free(&manifest);
    object_name name;
    return complete || error_wrap(error, "base backup %s", name_of_base(timeline, base, name));
}

static bool discard(void *context, struct bytes data, struct error *error)
{
    const struct archive_store *store = context;
    (void)data;
    return store->cancelled == NULL || !atomic_load(store->cancelled) ||
           error_set(error, "reading it was cancelled");
}

/* Base backups share chunks without reading them, so they inherit damage that keeps the size. */
static bool read_base(struct archive_store *store, uint64_t timeline,
                      const struct archive_base *base, struct error *error)
{
    object_name name;
    struct archive_manifest manifest;
    bool is_intact = archive_manifest_load(store, timeline, base, &manifest, error) &&
                     archive_base_read(store, &manifest, discard, store, error);
    archive_manifest_free(&manifest);
    return is_intact || error_wrap(error, "base backup %s", name_of_base(timeline, base, name));
}

static bool prune_segments(struct pruning *pruning, const struct archive_timeline *timeline,
                           uint64_t kept_from, struct error *error)
{
    object_name name;
    const struct archive_segment *cover = NULL; /* reaches furthest among the earlier ones */
    for (size_t i = 0; i < timeline->segment_count; i++) {
        const struct archive_segment *segment = &timeline->segments[i];
        bool is_covered = cover != NULL && cover->last_index >= segment->last_index;
        bool is_duplicate = is_covered && cover->last_ms < pruning->now_ms - MERGED_PARTS_KEPT_MS;
        cover = is_covered ? cover : segment;
        if (segment->last_index >= kept_from && !is_duplicate) {
            continue;
        }
        if (!archive_store_remove(pruning->store, name_of_segment(timeline->id, segment, name),
                                  error)) {
            return false;
        }
        pruning->pruned->segments++;
    }
    return true;
}

/* The last entry in the log is kept, because the archiver continues from it. */
static uint64_t first_kept_index(const struct archive_timeline *timeline, size_t first_base)
{
    uint64_t last = 0;
    for (size_t i = 0; i < timeline->segment_count; i++) {
        last = timeline->segments[i].last_index > last ? timeline->segments[i].last_index : last;
    }
    uint64_t base = timeline->base_count > 0 ? timeline->bases[first_base].index : 0;
    return base < last ? base : last;
}

static bool prune_timeline(struct pruning *pruning, const struct archive_timeline *timeline,
                           struct error *error)
{
    object_name name;
    size_t first = first_kept_base(pruning, timeline);
    for (size_t i = 0; i < first; i++) {
        if (!archive_store_remove(pruning->store,
                                  name_of_base(timeline->id, &timeline->bases[i], name), error)) {
            return false;
        }
        pruning->pruned->bases++;
    }
    return prune_segments(pruning, timeline, first_kept_index(timeline, first), error);
}

static bool is_abandoned(const struct pruning *pruning, int64_t written_ms)
{
    return written_ms <= pruning->cutoff_ms || written_ms < pruning->now_ms - UNFINISHED_KEPT_MS;
}

static bool prune_chunks(struct pruning *pruning, struct error *error)
{
    object_name name;
    for (size_t i = 0; i < pruning->chunks.count; i++) {
        const struct archive_chunk *chunk = &pruning->chunks.items[i];
        if (chunk->is_marked || !is_abandoned(pruning, chunk->written_ms)) {
            continue;
        }
        if (!archive_store_remove(pruning->store, name_of_chunk(chunk->hash, name), error)) {
            return false;
        }
        pruning->pruned->chunks++;
    }
    return true;
}

static bool prune_temporary(void *context, const struct archive_object *object, struct error *error)
{
    const struct pruning *pruning = context;
    return object->written_ms >= pruning->now_ms - UNFINISHED_KEPT_MS ||
           !is_temporary_name(object->name) ||
           archive_store_remove(pruning->store, object->name, error);
}

bool archive_prune(struct archive_store *store, const struct archive_catalog *catalog,
                   int64_t now_ms, int64_t keep_ms, struct archive_pruned *pruned,
                   struct error *error)
{
    struct pruning pruning = {.store = store,
                              .now_ms = now_ms,
                              .cutoff_ms = keep_ms != 0 ? now_ms - keep_ms : INT64_MIN,
                              .pruned = pruned};
    *pruned = (struct archive_pruned){0};
    bool ok = archive_chunks_list(store, &pruning.chunks, error);
    for (size_t i = 0; ok && i < catalog->timeline_count; i++) {
        const struct archive_timeline *timeline = &catalog->timelines[i];
        size_t first = first_kept_base(&pruning, timeline);
        for (size_t base = first; ok && base < timeline->base_count; base++) {
            ok = mark_chunks(&pruning, timeline->id, &timeline->bases[base], error);
        }
        ok = ok && (first == 0 || read_base(store, timeline->id, &timeline->bases[first], error));
    }
    for (size_t i = 0; ok && i < catalog->timeline_count; i++) {
        ok = prune_timeline(&pruning, &catalog->timelines[i], error);
    }
    ok = ok && prune_chunks(&pruning, error) &&
         archive_store_list(store, FOLDER_TEMPORARY, prune_temporary, &pruning, error);
    archive_chunks_free(&pruning.chunks);
    return ok;
}

/* ---- the last check ---- */

struct checks {
    struct archive_store *store;
    int64_t time_ms;
};

static bool remove_earlier(void *context, const struct archive_object *object, struct error *error)
{
    const struct checks *checks = context;
    int64_t time_ms;
    return !parse_check(object->name, &time_ms) || time_ms >= checks->time_ms ||
           archive_store_remove(checks->store, object->name, error);
}

bool archive_check_record(struct archive_store *store, int64_t now_ms, struct error *error)
{
    object_name name;
    struct checks checks = {store, now_ms};
    return archive_store_put(store, name_of_check(now_ms, name), BYTES_LITERAL(""), error) &&
           archive_store_list(store, FOLDER_CHECKS, remove_earlier, &checks, error);
}

static bool note_latest(void *context, const struct archive_object *object, struct error *error)
{
    int64_t *latest_ms = context;
    int64_t time_ms;
    (void)error;
    if (parse_check(object->name, &time_ms) && time_ms > *latest_ms) {
        *latest_ms = time_ms;
    }
    return true;
}

bool archive_check_time(struct archive_store *store, int64_t *time_ms, struct error *error)
{
    *time_ms = 0;
    return archive_store_list(store, FOLDER_CHECKS, note_latest, time_ms, error);
}
