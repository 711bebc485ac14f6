/*
 * archive_fuzz.c - an archive's manifests, segments and listings. Each is either refused or keeps
 * the promises of its reader.
 *
 * This file replaces archive/store.c, whose checksums would refuse every generated object.
 */
#include "archive_fuzz.h"

#include <stdio.h>
#include <stdlib.h>

#include "archive/base.h"
#include "archive/log.h"
#include "names.h"
#include "s3_xml.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* Every name but the marker's refers to the same object. */
struct archive_store {
    struct buffer object;
};

const char *archive_store_name(const struct archive_store *store)
{
    (void)store;
    return "fuzzed";
}

bool archive_store_get(struct archive_store *store, const char *name, struct buffer *content,
                       struct error *error)
{
    (void)error;
    buffer_clear(content);
    buffer_append_bytes(content, strcmp(name, NAME_MARKER) == 0 ? bytes_of_string(MARKER_CONTENT)
                                                                : buffer_bytes(&store->object));
    return true;
}

bool archive_store_put(struct archive_store *store, const char *name, struct bytes content,
                       struct error *error)
{
    (void)name;
    (void)error;
    buffer_clear(&store->object);
    buffer_append_bytes(&store->object, content);
    return true;
}

bool archive_store_list(struct archive_store *store, const char *folder, archive_visit_object visit,
                        void *context, struct error *error)
{
    struct s3_document document;
    (void)folder;
    return s3_xml_parse(buffer_bytes(&store->object), &document, visit, context, error);
}

static void require(bool condition, const char *promise)
{
    if (!condition) {
        (void)fprintf(stderr, "expected: %s\n", promise);
        abort();
    }
}

static void read_manifest(struct archive_store *store)
{
    struct archive_manifest manifest;
    struct error error;
    if (archive_manifest_load(store, 1, &(struct archive_base){.index = 1}, &manifest, &error)) {
        require(manifest.file_count > 0, "a manifest lists a file");
    } else {
        require(error.kind == ERROR_DAMAGED, "an invalid manifest is reported as damage");
    }
    archive_manifest_free(&manifest);
}

static bool count_entry(void *context, const struct archive_entry *entry, struct error *error)
{
    uint64_t *next_index = context;
    (void)error;
    require(archive_link_of(entry).index == (*next_index)++, "entries are consecutive");
    return true;
}

static void read_segment(struct archive_store *store)
{
    const struct archive_segment segment = {.first_index = FUZZED_FIRST_INDEX,
                                            .last_index = FUZZED_LAST_INDEX,
                                            .last_term = FUZZED_TERM,
                                            .is_start = true};
    struct archive_link previous;
    struct error error;
    uint64_t next_index = segment.first_index;
    bool is_read =
        archive_segment_read(store, 1, &segment, &previous, count_entry, &next_index, &error);
    require(next_index == (is_read ? segment.last_index + 1 : segment.first_index),
            "a segment yields all the entries in its name, or none");
}

static void read_entries(struct archive_store *store)
{
    struct archive_batch batch = {.count = 1};
    struct archive_segment segment;
    struct error error;
    buffer_append_bytes(&batch.entries, buffer_bytes(&store->object));
    require(archive_batch_put(store, 1, 1, &batch, &segment, &error), "the segment is stored");
    archive_batch_free(&batch);
    read_segment(store);
}

static void restore_to(const struct archive_catalog *catalog, uint64_t timeline, uint64_t index)
{
    const struct archive_target target = {.timeline = timeline, .index = index};
    struct archive_point point;
    struct error error;
    require(archive_choose(catalog, &target, &point, &error), "a listed point can be restored");
    require(point.base->index <= index && point.last_index == index,
            "a restore begins before its target and ends there");
}

static void read_listing(struct archive_store *store)
{
    struct archive_catalog catalog;
    struct error error;
    bool is_loaded = archive_catalog_load(store, &catalog, &error);
    for (size_t i = 0; is_loaded && i < catalog.timeline_count; i++) {
        const struct archive_timeline *timeline = &catalog.timelines[i];
        /* No cluster has the id 0, which in a target means "any timeline". */
        for (size_t k = 0; timeline->id != 0 && k < timeline->range_count; k++) {
            restore_to(&catalog, timeline->id, timeline->ranges[k].first_index);
            restore_to(&catalog, timeline->id, timeline->ranges[k].last_index);
        }
    }
    archive_catalog_free(&catalog);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static void (*const readers[ARCHIVE_INPUT_KINDS])(struct archive_store *store) = {
        [ARCHIVE_INPUT_MANIFEST] = read_manifest,
        [ARCHIVE_INPUT_SEGMENT] = read_segment,
        [ARCHIVE_INPUT_ENTRIES] = read_entries,
        [ARCHIVE_INPUT_LISTING] = read_listing,
    };
    if (size < 2) {
        return -1;
    }
    struct archive_store store = {0};
    buffer_append(&store.object, data + 1, size - 1);
    readers[data[0] % ARCHIVE_INPUT_KINDS](&store);
    buffer_free(&store.object);
    return 0;
}
