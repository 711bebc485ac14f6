/*
 * verify.c - verifies a whole archive. A file that several base backups share is read only once.
 *
 * An archiver may prune concurrently, so a missing object counts as damage only if a reloaded
 * catalog still needs it.
 */
#include <inttypes.h>

#include "archive/base.h"
#include "archive/log.h"
#include "archive/maintain.h"
#include "names.h"

struct verification {
    struct archive_store *store;
    struct archive_findings *findings;
    struct archive_chunks chunks; /* a chunk is marked once its file is verified */
    struct archive_catalog reloaded;
};

static void count_bytes(void *context, uint64_t bytes)
{
    struct verification *run = context;
    run->findings->bytes_read += bytes;
    run->findings->progress(run->findings->context, run->findings->bytes_read);
}

static void report(struct verification *run, const struct error *damage)
{
    run->findings->damage_count++;
    run->findings->damage(run->findings->context, damage->text);
}

/* Returns true if the segment is no longer listed, either because it expired or because it was
 * merged into a longer one. */
static bool is_superseded(const struct archive_timeline *timeline,
                          const struct archive_segment *segment)
{
    bool is_covered = timeline->base_count > 0 && segment->last_index <= timeline->bases[0].index;
    for (size_t i = 0; i < timeline->segment_count; i++) {
        const struct archive_segment *other = &timeline->segments[i];
        if (other->first_index == segment->first_index &&
            other->last_index == segment->last_index && other->writer == segment->writer) {
            return false;
        }
        is_covered |=
            other->first_index <= segment->first_index && other->last_index >= segment->last_index;
    }
    return is_covered;
}

/* Returns true if `catalog` shows that the object was pruned. Exactly one of `base` and `segment`
 * is not NULL. */
static bool is_pruned(const struct archive_catalog *catalog, uint64_t id,
                      const struct archive_base *base, const struct archive_segment *segment)
{
    const struct archive_timeline *timeline = archive_catalog_find(catalog, id);
    if (timeline == NULL) {
        return false;
    }
    return base != NULL ? timeline->base_count > 0 && !archive_lists_base(timeline, base)
                        : is_superseded(timeline, segment);
}

/* Handles a failure to read `base` or `segment`. Reports it as damage unless the object was pruned
 * concurrently. Returns false if verification must stop because the destination cannot be read. */
static bool note_failure(struct verification *run, uint64_t id, const struct archive_base *base,
                         const struct archive_segment *segment, struct error *error)
{
    struct error damage = *error;
    if (damage.kind != ERROR_DAMAGED) {
        return false;
    }
    /* An earlier failure may already have reloaded the catalog. Check that copy first, to avoid
     * listing the archive again. */
    if (is_pruned(&run->reloaded, id, base, segment)) {
        return true;
    }
    archive_catalog_free(&run->reloaded);
    if (!archive_catalog_load(run->store, &run->reloaded, error)) {
        return false;
    }
    if (!is_pruned(&run->reloaded, id, base, segment)) {
        report(run, &damage);
    }
    return true;
}

/* ---- base backups ---- */

/* Marks the file's chunks if `should_mark` is set. Returns true if all of them were already marked.
 */
static bool mark_chunks(struct verification *run, const struct archive_file *file, bool should_mark)
{
    bool were_marked = true;
    for (size_t i = 0; i < archive_chunk_count(file->size); i++) {
        struct archive_chunk *chunk = archive_chunks_find(&run->chunks, file->chunks[i]);
        were_marked = were_marked && chunk->is_marked;
        chunk->is_marked |= should_mark;
    }
    return were_marked;
}

static bool verify_files(struct verification *run, struct archive_manifest *manifest,
                         struct error *error)
{
    for (size_t i = 0; i < manifest->file_count; i++) {
        if (!archive_chunks_require(&run->chunks, &manifest->files[i], error)) {
            return false;
        }
        manifest->files[i].is_verified = mark_chunks(run, &manifest->files[i], false);
    }
    bool is_intact = archive_base_verify(run->store, manifest, count_bytes, run, error);
    for (size_t i = 0; i < manifest->file_count; i++) {
        mark_chunks(run, &manifest->files[i], manifest->files[i].is_verified);
    }
    return is_intact;
}

static bool verify_base(struct verification *run, uint64_t id, const struct archive_base *base,
                        struct error *error)
{
    struct archive_manifest manifest;
    bool is_read = archive_manifest_load(run->store, id, base, &manifest, error) &&
                   verify_files(run, &manifest, error);
    archive_manifest_free(&manifest);
    if (!is_read) {
        object_name name;
        error_wrap(error, "base backup %s", name_of_base(id, base, name));
    }
    return is_read || note_failure(run, id, base, NULL, error);
}

/* ---- the log ---- */

struct chain {
    struct archive_link last; /* the entry with the highest index read so far */
    struct archive_link previous;
    uint64_t segment_last_index;
};

static bool check_entry(void *context, const struct archive_entry *entry, struct error *error)
{
    struct chain *chain = context;
    /* Check that this segment agrees with the earlier segments about the entry chain->last. If the
     * segments overlap, this segment has its own copy of that entry. Otherwise the link at the
     * start of this segment identifies the entry. */
    struct archive_link link =
        entry->index == chain->last.index ? archive_link_of(entry) : chain->previous;
    if (link.index != 0 && link.index == chain->last.index &&
        !archive_link_equal(link, chain->last)) {
        return error_refuse(error, ERROR_DAMAGED,
                            "two log segments disagree about entry %" PRIu64
                            ": they are from different clusters",
                            link.index);
    }
    if (entry->index == chain->segment_last_index && entry->index > chain->last.index) {
        chain->last = archive_link_of(entry);
    }
    return true;
}

static bool verify_log(struct verification *run, const struct archive_timeline *timeline,
                       struct error *error)
{
    struct chain chain = {0};
    for (size_t i = 0; i < timeline->segment_count; i++) {
        const struct archive_segment *segment = &timeline->segments[i];
        chain.segment_last_index = segment->last_index;
        if (!archive_segment_read(run->store, timeline->id, segment, &chain.previous, check_entry,
                                  &chain, error) &&
            !note_failure(run, timeline->id, NULL, segment, error)) {
            return false;
        }
        count_bytes(run, segment->bytes);
    }
    return true;
}

static bool verify_timeline(struct verification *run, const struct archive_timeline *timeline,
                            struct error *error)
{
    for (size_t i = 0; i < timeline->range_count; i++) {
        const struct archive_range *range = &timeline->ranges[i];
        struct error damage;
        if (range->is_log_missing) {
            error_set(&damage,
                      "a log segment of timeline %016" PRIx64 " is missing: indexes %" PRIu64
                      " to %" PRIu64 " cannot be restored",
                      timeline->id, range->last_index + 1, range->gap_last_index);
            report(run, &damage);
        }
    }
    for (size_t i = 0; i < timeline->base_count; i++) {
        if (!verify_base(run, timeline->id, &timeline->bases[i], error)) {
            return false;
        }
    }
    return verify_log(run, timeline, error);
}

bool archive_verify(struct archive_store *store, const struct archive_catalog *catalog,
                    struct archive_findings *findings, struct error *error)
{
    struct verification run = {.store = store, .findings = findings};
    bool is_read = archive_chunks_list(store, &run.chunks, error);
    for (size_t i = 0; is_read && i < catalog->timeline_count; i++) {
        is_read = verify_timeline(&run, &catalog->timelines[i], error);
    }
    archive_catalog_free(&run.reloaded);
    archive_chunks_free(&run.chunks);
    return is_read;
}
