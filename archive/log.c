/*
 * log.c - writes and reads log segments, and reads a timeline's log across segments.
 *
 * Segment format (little-endian): the link to the previous entry (index u64, term u64, CRC u32),
 * the uncompressed length of the entries (u32), and the entries as one LZ4 block.
 *
 * Entry format: term (u64), time (i64), type (u8), has_digest (u8), the digest if present, and the
 * data (u32 length, then bytes). Indexes are not stored, because the segment's name contains them.
 */
#include "archive/log.h"

#include <inttypes.h>
#include <lz4.h>

#include "arrays.h"
#include "base/codec.h"
#include "names.h"

/* These constants repeat the stored format of log entries (raft/entry.h, ledger/entry_codec.c). */
#define TYPE_COMMANDS        1
#define COMMAND_COUNT_OFFSET 20

bool archive_entry_has_commands(const struct archive_entry *entry)
{
    struct reader in = reader_of(entry->data);
    read_raw(&in, COMMAND_COUNT_OFFSET);
    /* An entry that is too short to hold a command count is assumed to have commands. */
    return entry->type == TYPE_COMMANDS && (read_u32(&in) != 0 || in.failed);
}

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
    if (batch->count == 0) {
        batch->first_index = entry->index;
    }
    batch->count++;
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

/* Returns true if the entries decode completely, and agree with the last term and the first index
 * in the segment's name. */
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
    uint64_t timeline;
    uint64_t last_index;
    int64_t until_ms; /* 0 for no limit */
    archive_visit_entry visit;
    void *context;
    uint64_t next_index;
    struct archive_link last;     /* the last entry of the previous segment */
    struct archive_link previous; /* the link stored at the start of the current segment */
    struct archive_segment segment;
    bool has_visited; /* true once an entry of the current segment has been read */
    bool is_done;
    /* The segments that contain the entry next_index but could not be read. */
    struct archive_segment *unreadable;
    size_t unreadable_count;
};

static bool replay_entry(void *context, const struct archive_entry *entry, struct error *error)
{
    struct replay *replay = context;
    /* Check that this segment and the previous one agree about the previous segment's last entry.
     * If the segments overlap, this segment has its own copy of that entry. Otherwise the link at
     * the start of this segment identifies the entry. */
    struct archive_link link =
        entry->index == replay->last.index ? archive_link_of(entry) : replay->previous;
    replay->has_visited = true;
    if (link.index != 0 && link.index == replay->last.index &&
        !archive_link_equal(link, replay->last)) {
        return error_refuse(error, ERROR_DAMAGED,
                            "the log segments of timeline %016" PRIx64
                            " disagree about entry %" PRIu64 ": they are from different clusters",
                            replay->timeline, link.index);
    }
    if (entry->index == replay->segment.last_index) {
        replay->last = archive_link_of(entry);
    }
    /* Skip entries that were already visited, or that follow the end of the replay. */
    if (entry->index != replay->next_index || replay->is_done) {
        return true;
    }
    if (replay->until_ms != 0 && entry->time_ms > replay->until_ms) {
        replay->is_done = true;
        return true;
    }
    replay->is_done = replay->next_index == replay->last_index;
    replay->next_index++;
    return replay->visit(replay->context, entry, error);
}

static bool is_unreadable(const struct replay *replay, const struct archive_segment *segment)
{
    for (size_t i = 0; i < replay->unreadable_count; i++) {
        const struct archive_segment *other = &replay->unreadable[i];
        if (other->first_index == segment->first_index &&
            other->last_index == segment->last_index && other->writer == segment->writer) {
            return true;
        }
    }
    return false;
}

/* Returns the untried segment that contains next_index and has the highest last index, or NULL. The
 * search starts at *cursor, which is advanced past the segments that end before next_index. */
static const struct archive_segment *find_segment(const struct archive_timeline *timeline,
                                                  const struct replay *replay, size_t *cursor)
{
    const struct archive_segment *best = NULL;
    uint64_t index = replay->next_index;
    if (timeline == NULL) {
        return NULL;
    }
    while (*cursor < timeline->segment_count && timeline->segments[*cursor].last_index < index) {
        ++*cursor;
    }
    for (size_t i = *cursor;
         i < timeline->segment_count && timeline->segments[i].first_index <= index; i++) {
        const struct archive_segment *segment = &timeline->segments[i];
        uint64_t min_last_index = best != NULL ? best->last_index + 1 : index;
        if (segment->last_index >= min_last_index && !is_unreadable(replay, segment)) {
            best = segment;
        }
    }
    return best;
}

/* Replays one segment. Returns true on success, and also if the segment is damaged and another copy
 * should be tried. Returns false on any other failure. */
static bool try_segment(struct archive_store *store, struct replay *replay,
                        const struct archive_segment *segment, struct error *error)
{
    replay->segment = *segment;
    replay->has_visited = false;
    if (archive_segment_read(store, replay->timeline, segment, &replay->previous, replay_entry,
                             replay, error)) {
        replay->unreadable_count = 0;
        return true;
    }
    replay->unreadable = array_grow(replay->unreadable, replay->unreadable_count, sizeof *segment);
    replay->unreadable[replay->unreadable_count++] = *segment;
    return !replay->has_visited && error->kind == ERROR_DAMAGED;
}

static bool run_replay(struct archive_store *store, const struct archive_timeline *timeline,
                       struct replay *replay, struct error *error)
{
    struct archive_catalog reloaded = {0};
    size_t cursor = 0;
    bool ok = true;
    replay->timeline = timeline->id;
    replay->is_done = replay->next_index > replay->last_index;
    while (ok && !replay->is_done) {
        const struct archive_segment *segment = find_segment(timeline, replay, &cursor);
        if (segment == NULL && replay->unreadable_count == 0) {
            ok = error_refuse(error, ERROR_DAMAGED,
                              "the log segment with entry %" PRIu64 " is missing from %s",
                              replay->next_index, archive_store_name(store));
        } else if (segment == NULL) {
            /* No readable segment has the next entry. Reload the catalog, because an archiver may
             * have merged the segments since it was loaded. */
            const struct error damage = *error;
            archive_catalog_free(&reloaded);
            ok = archive_catalog_load(store, &reloaded, error);
            timeline = archive_catalog_find(&reloaded, replay->timeline);
            cursor = 0;
            if (ok && find_segment(timeline, replay, &cursor) == NULL) {
                *error = damage;
                ok = false;
            }
        } else {
            ok = try_segment(store, replay, segment, error);
        }
    }
    archive_catalog_free(&reloaded);
    free(replay->unreadable);
    return ok;
}

bool archive_log_read(struct archive_store *store, const struct archive_point *point,
                      archive_visit_entry visit, void *context, struct error *error)
{
    struct replay replay = {.next_index = point->base->index + 1,
                            .last_index = point->last_index,
                            .until_ms = point->until_ms,
                            .visit = visit,
                            .context = context};
    return run_replay(store, point->timeline, &replay, error);
}

bool archive_log_read_range(struct archive_store *store, const struct archive_timeline *timeline,
                            uint64_t first_index, uint64_t last_index, archive_visit_entry visit,
                            void *context, struct error *error)
{
    struct replay replay = {
        .next_index = first_index, .last_index = last_index, .visit = visit, .context = context};
    return run_replay(store, timeline, &replay, error);
}
