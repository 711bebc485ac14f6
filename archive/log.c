/*
 * log.c - segments, and reading a timeline's log across them.
 *
 * A segment, little-endian: the link to the previous entry (index u64, term u64, CRC u32), the
 * length of the entries u32, and the entries as one LZ4 block. An entry: term u64, time i64, type
 * u8, has-digest u8, the digest if it has one, and the data (u32 length). The segment's name gives
 * the indexes.
 */
#include "archive/log.h"

#include <inttypes.h>
#include <lz4.h>

#include "base/codec.h"
#include "names.h"

struct archive_link archive_link_of(const struct archive_entry *entry)
{
    return (struct archive_link){entry->index, entry->term,
                                 crc32c(0, entry->data.data, entry->data.len)};
}

bool archive_link_equal(struct archive_link a, struct archive_link b)
{
    return a.index == b.index && a.term == b.term && a.crc == b.crc;
}

/* ---- writing ---- */

void archive_batch_reset(struct archive_batch *batch, struct archive_link previous)
{
    buffer_clear(&batch->entries);
    *batch =
        (struct archive_batch){.previous = previous, .last = previous, .entries = batch->entries};
}

void archive_batch_add(struct archive_batch *batch, const struct archive_entry *entry)
{
    assert(batch->last.index == 0 || entry->index == batch->last.index + 1);
    write_u64(&batch->entries, entry->term);
    write_i64(&batch->entries, entry->time_ms);
    write_u8(&batch->entries, entry->type);
    write_u8(&batch->entries, entry->has_digest);
    if (entry->has_digest) {
        write_u64(&batch->entries, entry->digest.low);
        write_u64(&batch->entries, entry->digest.high);
    }
    write_bytes32(&batch->entries, entry->data);
    if (batch->count++ == 0) {
        batch->first_index = entry->index;
    }
    batch->last = archive_link_of(entry);
    batch->last_ms = entry->time_ms;
}

void archive_batch_append(struct archive_batch *batch, const struct archive_batch *next)
{
    assert(next->count > 0 && archive_link_equal(batch->last, next->previous));
    buffer_append_bytes(&batch->entries, buffer_bytes(&next->entries));
    if (batch->count == 0) {
        batch->first_index = next->first_index;
    }
    batch->count += next->count;
    batch->last = next->last;
    batch->last_ms = next->last_ms;
}

bool archive_batch_put(struct archive_store *store, uint64_t timeline, uint64_t writer,
                       const struct archive_batch *batch, struct archive_segment *segment,
                       struct error *error)
{
    assert(batch->count > 0 && batch->entries.len <= ARCHIVE_SEGMENT_BYTES);
    object_name name;
    struct buffer content = {0};
    write_u64(&content, batch->previous.index);
    write_u64(&content, batch->previous.term);
    write_u32(&content, batch->previous.crc);
    write_u32(&content, (uint32_t)batch->entries.len);
    int bound = LZ4_compressBound((int)batch->entries.len);
    int compressed = LZ4_compress_default((const char *)batch->entries.data,
                                          (char *)buffer_reserve(&content, (size_t)bound),
                                          (int)batch->entries.len, bound);
    assert(compressed > 0);
    content.len += (size_t)compressed;
    *segment = (struct archive_segment){
        .first_index = batch->first_index,
        .last_index = batch->last.index,
        .last_term = batch->last.term,
        .last_ms = batch->last_ms,
        .writer = writer,
        .is_start = batch->previous.index == 0,
        .bytes = content.len + ARCHIVE_TRAILER_BYTES,
    };
    bool stored = archive_store_put(store, name_of_segment(timeline, segment, name),
                                    buffer_bytes(&content), error);
    buffer_free(&content);
    return stored;
}

void archive_batch_free(struct archive_batch *batch)
{
    buffer_free(&batch->entries);
    *batch = (struct archive_batch){0};
}

/* ---- one segment ---- */

static bool decompress(struct bytes content, struct archive_link *previous, struct buffer *entries)
{
    struct reader in = reader_of(content);
    previous->index = read_u64(&in);
    previous->term = read_u64(&in);
    previous->crc = read_u32(&in);
    uint32_t len = read_u32(&in);
    if (in.failed || len == 0 || len > ARCHIVE_SEGMENT_BYTES) {
        return false;
    }
    int got = LZ4_decompress_safe((const char *)in.next, (char *)buffer_reserve(entries, len),
                                  (int)reader_left(&in), (int)len);
    entries->len = len;
    return got == (int)len;
}

static bool read_entry(struct reader *in, uint64_t index, struct archive_entry *entry)
{
    *entry = (struct archive_entry){.index = index};
    entry->term = read_u64(in);
    entry->time_ms = read_i64(in);
    entry->type = read_u8(in);
    entry->has_digest = read_u8(in) != 0;
    if (entry->has_digest) {
        entry->digest.low = read_u64(in);
        entry->digest.high = read_u64(in);
    }
    entry->data = read_bytes32(in);
    return !in->failed;
}

static bool matches_name(struct bytes entries, const struct archive_segment *segment,
                         struct archive_link previous)
{
    struct reader in = reader_of(entries);
    struct archive_entry entry = {0};
    uint64_t index = segment->first_index;
    while (index <= segment->last_index && read_entry(&in, index, &entry)) {
        index++;
    }
    return reader_finished(&in) && entry.term == segment->last_term &&
           previous.index == (segment->is_start ? 0 : segment->first_index - 1);
}

bool archive_segment_read(struct archive_store *store, uint64_t timeline,
                          const struct archive_segment *segment, struct archive_link *previous,
                          archive_visit_entry visit, void *context, struct error *error)
{
    object_name name;
    struct buffer content = {0};
    struct buffer entries = {0};
    bool is_read =
        archive_store_get(store, name_of_segment(timeline, segment, name), &content, error) &&
        ((decompress(buffer_bytes(&content), previous, &entries) &&
          matches_name(buffer_bytes(&entries), segment, *previous)) ||
         error_refuse(error, ERROR_DAMAGED, "%s/%s is not a valid log segment",
                      archive_store_name(store), name));
    buffer_free(&content);
    if (is_read) {
        struct reader in = reader_of(buffer_bytes(&entries));
        struct archive_entry entry;
        for (uint64_t index = segment->first_index; is_read && read_entry(&in, index, &entry);
             index++) {
            is_read = visit(context, &entry, error);
        }
    }
    buffer_free(&entries);
    return is_read;
}

/* ---- across segments ---- */

struct replay {
    const struct archive_point *point;
    archive_visit_entry visit;
    void *context;
    uint64_t next_index;
    struct archive_link last;     /* the last entry of the previous segment */
    struct archive_link previous; /* what the current segment says it follows */
    struct archive_segment segment;
    bool has_visited; /* an entry of the current segment */
    bool is_done;
};

static bool replay_entry(void *context, const struct archive_entry *entry, struct error *error)
{
    struct replay *replay = context;
    const struct archive_point *point = replay->point;
    struct archive_link link =
        entry->index == replay->last.index ? archive_link_of(entry) : replay->previous;
    replay->has_visited = true;
    if (link.index != 0 && link.index == replay->last.index &&
        !archive_link_equal(link, replay->last)) {
        return error_refuse(error, ERROR_DAMAGED,
                            "the log segments of timeline %016" PRIx64
                            " disagree about entry %" PRIu64 ": they are from different clusters",
                            point->timeline->id, link.index);
    }
    if (entry->index == replay->segment.last_index) {
        replay->last = archive_link_of(entry);
    }
    if (entry->index != replay->next_index || replay->is_done) {
        return true;
    }
    if (point->until_ms != 0 && entry->time_ms > point->until_ms) {
        replay->is_done = true;
        return true;
    }
    replay->is_done = replay->next_index++ == point->last_index;
    return replay->visit(replay->context, entry, error);
}

/* The segment that contains `index` and reaches furthest, or NULL. Searches from *cursor on, and
 * advances it past the segments that are of no use for later indexes. */
static const struct archive_segment *find_segment(const struct archive_timeline *timeline,
                                                  size_t *cursor, uint64_t index)
{
    const struct archive_segment *best = NULL;
    for (; timeline != NULL && *cursor < timeline->segment_count; ++*cursor) {
        const struct archive_segment *segment = &timeline->segments[*cursor];
        if (segment->first_index > index) {
            break;
        }
        if (segment->last_index >= (best != NULL ? best->last_index + 1 : index)) {
            best = segment;
        }
    }
    return best;
}

/* An archiver may have merged the unreadable segment into a longer one since the catalog was
 * loaded. Reloads the catalog, and returns the timeline if so. */
static const struct archive_timeline *find_merged(struct archive_store *store,
                                                  const struct replay *replay,
                                                  struct archive_catalog *catalog)
{
    struct error ignored; /* the caller reports the segment */
    size_t cursor = 0;
    archive_catalog_free(catalog);
    if (!archive_catalog_load(store, catalog, &ignored)) {
        return NULL;
    }
    const struct archive_timeline *timeline =
        archive_catalog_find(catalog, replay->point->timeline->id);
    const struct archive_segment *segment = find_segment(timeline, &cursor, replay->next_index);
    bool is_other = segment != NULL && (segment->first_index != replay->segment.first_index ||
                                        segment->last_index != replay->segment.last_index ||
                                        segment->writer != replay->segment.writer);
    return is_other ? timeline : NULL;
}

bool archive_log_read(struct archive_store *store, const struct archive_point *point,
                      archive_visit_entry visit, void *context, struct error *error)
{
    struct replay replay = {.point = point,
                            .visit = visit,
                            .context = context,
                            .next_index = point->base->index + 1,
                            .is_done = point->base->index >= point->last_index};
    struct archive_catalog reloaded = {0};
    const struct archive_timeline *timeline = point->timeline;
    size_t cursor = 0;
    while (timeline != NULL && !replay.is_done) {
        const struct archive_segment *segment = find_segment(timeline, &cursor, replay.next_index);
        if (segment == NULL) {
            error_refuse(error, ERROR_DAMAGED,
                         "the log segment with entry %" PRIu64 " is missing from %s",
                         replay.next_index, archive_store_name(store));
            timeline = NULL;
            break;
        }
        replay.segment = *segment;
        replay.has_visited = false;
        if (!archive_segment_read(store, timeline->id, segment, &replay.previous, replay_entry,
                                  &replay, error)) {
            bool is_unreadable = !replay.has_visited && error->kind == ERROR_DAMAGED;
            timeline = is_unreadable ? find_merged(store, &replay, &reloaded) : NULL;
            cursor = 0;
        }
    }
    bool is_read = timeline != NULL;
    archive_catalog_free(&reloaded);
    return is_read;
}
