/*
 * hot_records.c - a ring of segments, each packed with records, and an index of their positions.
 *
 * New records are appended to the current segment, and a change overwrites its record if it fits.
 * When the segment is full, the next one is reclaimed. Its records that were used since the last
 * turn of the ring move to its front, and the others are evicted (the CLOCK algorithm).
 *
 * Segments are allocated a huge page at a time, so a large cache costs nothing until it is used.
 */
#include "hot_records.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "hot_index.h"
#include "large_pages.h"

#define SEGMENT_BYTES ((size_t)32 << 10)
/* Reclaiming a segment always frees this much. Larger records are not cached. */
#define MAX_RECORD_BYTES (SEGMENT_BYTES / 4)
/* Records are padded to this size, which also leaves most of them room to grow. */
#define UNIT_BYTES 16u
/* The index gets 1/INDEX_DIVISOR of the memory. With records of at least MIN_RECORD_BYTES, the ring
 * fills first. That matters because a full index evicts at random. */
#define MIN_RECORD_BYTES 96u
#define INDEX_DIVISOR    10u
#define CACHE_LINE_BYTES ((size_t)64)
/* A record is prefetched this many hints after its index slot, which must be read to locate it. */
#define PREFETCH_LAG 2u

enum record_state { RECORD_DEAD, RECORD_IDLE, RECORD_USED }; /* the index omits dead records */

struct record {
    uint16_t size; /* with the header and the padding */
    uint16_t key_len;
    uint16_t value_len;
    uint8_t state;
    bool is_absent;
    uint8_t key_and_value[];
};

struct hot_records {
    uint8_t kind;
    struct hot_index *index;
    uint8_t **pages;
    size_t page_count;
    uint16_t *filled; /* bytes in each segment */
    size_t segment_count;
    size_t segment; /* the one that is being filled */
    uint64_t hinted[PREFETCH_LAG];
    size_t hints;
};

struct hot_records *hot_records_new(uint8_t kind, size_t bytes)
{
    size_t ring_bytes = bytes - bytes / INDEX_DIVISOR;
    assert(ring_bytes >= SEGMENT_BYTES);
    struct hot_records *hot = memory_zalloc(sizeof *hot);
    hot->kind = kind;
    hot->index = hot_index_new(bytes / INDEX_DIVISOR);
    hot->pages = (uint8_t **)memory_alloc((ring_bytes / LARGE_PAGE_BYTES + 1) * sizeof *hot->pages);
    hot->segment_count = ring_bytes / SEGMENT_BYTES;
    hot->filled = memory_zalloc(hot->segment_count * sizeof *hot->filled);
    return hot;
}

static size_t page_bytes(const struct hot_records *hot, size_t page)
{
    size_t rest = hot->segment_count * SEGMENT_BYTES - page * LARGE_PAGE_BYTES;
    return rest < LARGE_PAGE_BYTES ? rest : LARGE_PAGE_BYTES;
}

void hot_records_free(struct hot_records *hot)
{
    for (size_t i = 0; i < hot->page_count; i++) {
        large_pages_free(hot->pages[i], page_bytes(hot, i));
    }
    hot_index_free(hot->index);
    free((void *)hot->pages);
    free(hot->filled);
    free(hot);
}

size_t hot_records_bytes(const struct hot_records *hot)
{
    size_t bytes = hot_index_bytes(hot->index);
    for (size_t i = 0; i < hot->page_count; i++) {
        bytes += page_bytes(hot, i);
    }
    return bytes;
}

/* ---- lookups ---- */

/* A position counts units from the start of the ring, beginning with 1. */
static uint64_t position_of(size_t segment, size_t offset)
{
    return 1 + (segment * SEGMENT_BYTES + offset) / UNIT_BYTES;
}

static struct record *record_at(const struct hot_records *hot, uint64_t position)
{
    size_t offset = (position - 1) * UNIT_BYTES;
    return (void *)(hot->pages[offset / LARGE_PAGE_BYTES] + offset % LARGE_PAGE_BYTES);
}

static struct bytes key_of(const struct record *record)
{
    return bytes_of(record->key_and_value, record->key_len);
}

static uint64_t find_position(const struct hot_records *hot, const struct overlay_key *key)
{
    struct hot_search search = hot_index_search(hot->index, key->hash);
    uint64_t position;
    do {
        position = hot_search_next(&search);
    } while (position != 0 && !bytes_equal(key_of(record_at(hot, position)), key->key));
    return position;
}

enum overlay_found hot_records_find(struct hot_records *hot, const struct overlay_key *key,
                                    struct bytes *value)
{
    uint64_t position = key->kind == hot->kind ? find_position(hot, key) : 0;
    if (position == 0) {
        return OVERLAY_UNCHANGED;
    }
    struct record *record = record_at(hot, position);
    record->state = RECORD_USED;
    *value = bytes_of(record->key_and_value + record->key_len, record->value_len);
    return record->is_absent ? OVERLAY_REMOVED : OVERLAY_PUT;
}

bool hot_records_prefetch(struct hot_records *hot, const struct overlay_key *key)
{
    if (key->kind != hot->kind) {
        return false;
    }
    (void)hot_index_search(hot->index, key->hash);
    uint64_t *earlier = &hot->hinted[hot->hints++ % PREFETCH_LAG];
    struct hot_search search = hot_index_search(hot->index, *earlier);
    uint64_t position = hot_search_next(&search);
    if (position != 0) {
        const char *start = (const char *)record_at(hot, position);
        __builtin_prefetch(start);
        __builtin_prefetch(start + CACHE_LINE_BYTES);
        __builtin_prefetch(start + 2 * CACHE_LINE_BYTES);
    }
    *earlier = key->hash;
    return true;
}

/* ---- changes ---- */

static void add_to_index(struct hot_records *hot, uint64_t hash, uint64_t position)
{
    uint64_t evicted = hot_index_add(hot->index, hash, position);
    if (evicted != 0) {
        record_at(hot, evicted)->state = RECORD_DEAD;
    }
}

static void reclaim(struct hot_records *hot, size_t segment)
{
    size_t kept = 0;
    for (size_t offset = 0; offset < hot->filled[segment];) {
        uint64_t position = position_of(segment, offset);
        struct record *record = record_at(hot, position);
        size_t size = record->size;
        offset += size;
        if (record->state == RECORD_DEAD) {
            continue;
        }
        uint64_t hash = overlay_key_of(hot->kind, key_of(record)).hash;
        hot_index_remove(hot->index, hash, position);
        if (record->state == RECORD_USED && kept + size <= SEGMENT_BYTES - MAX_RECORD_BYTES) {
            record->state = RECORD_IDLE;
            memmove(record_at(hot, position_of(segment, kept)), record, size);
            add_to_index(hot, hash, position_of(segment, kept));
            kept += size;
        }
    }
    hot->filled[segment] = (uint16_t)kept;
}

/* Appends a record that has a key, but no value yet. */
static struct record *append(struct hot_records *hot, const struct overlay_key *key, size_t size)
{
    if (hot->filled[hot->segment] + size > SEGMENT_BYTES) {
        hot->segment = (hot->segment + 1) % hot->segment_count;
        reclaim(hot, hot->segment);
    }
    if (hot->segment * SEGMENT_BYTES / LARGE_PAGE_BYTES == hot->page_count) {
        hot->pages[hot->page_count] = large_pages_alloc(page_bytes(hot, hot->page_count));
        hot->page_count++;
    }
    uint64_t position = position_of(hot->segment, hot->filled[hot->segment]);
    hot->filled[hot->segment] += (uint16_t)size;
    struct record *record = record_at(hot, position);
    *record = (struct record){
        .size = (uint16_t)size, .key_len = (uint16_t)key->key.len, .state = RECORD_IDLE};
    if (key->key.len > 0) {
        memcpy(record->key_and_value, key->key.data, key->key.len);
    }
    add_to_index(hot, key->hash, position);
    return record;
}

static void store(void *context, const struct overlay_key *key, struct bytes value, bool is_absent)
{
    struct hot_records *hot = context;
    if (key->kind != hot->kind) {
        return;
    }
    size_t size = sizeof(struct record) + key->key.len + value.len;
    uint64_t position = find_position(hot, key);
    struct record *record = position != 0 ? record_at(hot, position) : NULL;
    if (record != NULL && size > record->size) {
        hot_index_remove(hot->index, key->hash, position);
        record->state = RECORD_DEAD;
        record = NULL;
    }
    if (size > MAX_RECORD_BYTES) {
        return;
    }
    if (record == NULL) {
        size = size > MIN_RECORD_BYTES ? size : MIN_RECORD_BYTES;
        record = append(hot, key, (size + UNIT_BYTES - 1) / UNIT_BYTES * UNIT_BYTES);
    }
    record->is_absent = is_absent;
    record->value_len = (uint16_t)value.len;
    if (value.len > 0) {
        memcpy(record->key_and_value + record->key_len, value.data, value.len);
    }
}

void hot_records_put(struct hot_records *hot, const struct overlay_key *key, struct bytes value)
{
    store(hot, key, value, false);
}

void hot_records_put_absent(struct hot_records *hot, const struct overlay_key *key)
{
    store(hot, key, bytes_of(NULL, 0), true);
}

void hot_records_commit(struct hot_records *hot, const struct overlay *changes)
{
    overlay_visit(changes, hot->kind, store, hot);
}
