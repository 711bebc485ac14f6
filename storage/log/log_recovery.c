/*
 * log_recovery.c - finds the valid batches at startup, and decides whether the log ends in a torn
 * write or in damage.
 *
 * Torn write or damage. A batch is a group of entries that are written together. Batches are
 * numbered across the whole log, and batch n + 1 is written only after batch n has been synced. Let
 * X be the first position, reading from the start, that does not hold a valid next batch. The log
 * is damaged at X in either of these cases:
 * - The batch at X was written completely but is invalid (log_batch.h).
 * - The header of a later batch follows X, in the same segment or a later one. The batch at X must
 *   have been synced before that header was written.
 *
 * A node with a damaged log must not start, because it may have acknowledged the lost entries. In
 * all other cases, the data at X looks like the write that was in progress when the node stopped,
 * and is dropped. Acknowledged batches that have been zeroed would look the same. Only the log
 * mark, a separate file that records a recent end of the log, can reveal such a loss (log_mark.h).
 *
 * Dropped bytes cannot reappear. Suppose that the torn batch has the number n. Its only header is
 * at X. The next batch to be written gets the number n again, and overwrites that header. No header
 * with a higher number exists. Recovery still zeroes and syncs the torn bytes before the log is
 * used, because the next recovery relies on every batch having been written over zeros. A crash
 * during the zeroing leaves a batch that still looks torn.
 *
 * The last batch is rewritten and synced. After a process crash, it may be complete in the page
 * cache but not on disk. After a failed sync, its pages may even be marked clean, so that another
 * sync would skip them. Callers treat every recovered entry as durable, so recovery must make it
 * durable. Only the last batch can be in this state, and overwriting it with identical bytes cannot
 * tear it.
 *
 * The start of the log. Segments that the manifest's snapshot covers may have been trimmed. The
 * first segment's number is then above 1, and the predecessor of the first batch is gone. Trimming
 * removes whole segments, oldest first, so the log may begin anywhere up to the snapshot's index +
 * 1. If it begins later, files are missing. This is checked after all segments have been read,
 * because a later batch may supersede the first entries.
 *
 * The log and the snapshot (Ongaro 2014, section 5.3). The log continues the snapshot if it holds
 * the snapshot's last entry with the same term, or begins right after that entry. Otherwise the
 * manifest's `log begun` flag (options->begun) decides. The flag records that the log has had
 * entries since it was created or a snapshot was installed.
 * - If the flag is clear, the node stopped after it installed a snapshot and before it reset the
 *   log. The log is obsolete and is removed, newest segment first. If a crash interrupts the
 *   removal, the remaining segments still begin before the snapshot, and cannot be mistaken for a
 *   log that continues the snapshot.
 * - If the flag is set, entries have been lost. The same is true if the flag is set and the log is
 *   empty.
 *
 * Recovery makes one pass. It lists the segments, checks that their numbers have no gap, follows
 * the checksum chain through them, and passes each record to the visitor. It then removes any
 * segments after the tail, which is the end of the last valid batch. Those segments were created
 * before a crash but hold no batch. Recovery fails on a read error, a gap, damage, another
 * cluster's log or a newer format. Nothing is changed on disk until everything has been read and
 * validated.
 */
#include "log_recovery.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>

#include "base/limits.h"
#include "base/planted.h"
#include "log_batch.h"

#define RECOVERY_ADVICE "do not delete any files; " ADVICE_NODE_LOST
/* Number of zeros that are written or compared at a time. */
#define ZERO_BYTES (1u << 16)
static const uint8_t zeros[ZERO_BYTES];

/* The position after the last valid batch, and the size of any torn batch at that position. */
struct chain_end {
    uint64_t segment;
    uint64_t offset;
    uint64_t torn_bytes; /* length up to the last nonzero byte */
};

struct recovery {
    const struct log_store_options *options;
    log_store_visit visit;
    void *visit_context;
    struct log_recovered *out;
    bool ended; /* the chain has ended, so later segments must be all zeros */
    struct chain_end end;
};

/* Checks that the segment numbers are consecutive. They must start at 1 unless there is a snapshot.
 * `segments` must not be empty. */
static bool check_numbers(const struct log_store_options *options,
                          const struct log_segments *segments, struct error *error)
{
    uint64_t expected = options->snapshot_index == 0 ? 1 : segments->numbers[0];
    for (size_t i = 0; i < segments->count; i++, expected++) {
        if (segments->numbers[i] != expected) {
            char *path = log_segment_path(options->directory, expected);
            error_refuse(error, ERROR_DAMAGED, "%s is missing, but the log has later segments: %s",
                         path, RECOVERY_ADVICE);
            free(path);
            return false;
        }
    }
    return true;
}

/* Reads a whole segment into memory. That takes 64 MiB by default, but only at startup. */
static bool read_segment(const struct log_store_options *options, const char *path,
                         struct buffer *content, struct error *error)
{
    const struct file_system *files = options->files;
    struct file *file = files->open(files->context, path, false, error);
    if (file == NULL) {
        return false;
    }
    uint64_t size;
    size_t got = 0;
    bool read = files->size(file, &size, error);
    if (read && size > LIMIT_LOG_SEGMENT_BYTES) {
        read = error_set(error, "%s is too large for a log segment (%" PRIu64 " bytes): %s", path,
                         size, RECOVERY_ADVICE);
    }
    if (read) {
        buffer_clear(content);
        read =
            files->read(file, 0, buffer_reserve(content, (size_t)size), (size_t)size, &got, error);
        content->len = got;
    }
    if (read && got < size) { /* the rest would be taken for a torn write, and overwritten */
        read = error_set(error, "%s ended after %zu of its %" PRIu64 " bytes; " ADVICE_DISK_FAILED,
                         path, got, size);
    }
    files->close(file);
    return read;
}

static bool fail_damaged(struct error *error, const char *path, uint64_t offset, const char *what)
{
    return error_refuse(error, ERROR_DAMAGED, "%s is damaged at offset %" PRIu64 ": %s; %s", path,
                        offset, what, RECOVERY_ADVICE);
}

static bool fail_damaged_mid_log(const struct recovery *recovery, const char *path, uint64_t offset,
                                 struct error *error)
{
    char *end_path = log_segment_path(recovery->options->directory, recovery->end.segment);
    error_refuse(error, ERROR_DAMAGED,
                 "%s is damaged at offset %" PRIu64
                 ": the batch is invalid, but the log continues in %s at offset %" PRIu64 "; %s",
                 end_path, recovery->end.offset, path, offset, RECOVERY_ADVICE);
    free(end_path);
    return false;
}

/* Starts the chain at the log's first batch. If earlier segments were trimmed, the batch number and
 * the previous checksum are taken from its header. */
static void begin_chain(struct recovery *recovery, const struct log_batch_header *header)
{
    struct log_tail *tail = &recovery->out->tail;
    if (header->segment > 1) {
        tail->next_number = header->number;
        tail->crc = header->previous_crc;
    }
    if (recovery->options->snapshot_index > 0) {
        log_index_begin(&recovery->out->index, header->first_index);
    }
}

/* Checks that a valid batch is the next one in the chain, and adds it to the index. */
static bool accept_batch(struct recovery *recovery, const char *path, uint64_t segment,
                         uint64_t offset, const struct log_batch_header *header,
                         struct error *error)
{
    struct log_tail *tail = &recovery->out->tail;
    if (header->cluster_id != recovery->options->cluster_id) {
        return error_set(error,
                         "%s belongs to another cluster (id %016" PRIx64
                         ", this node's is %016" PRIx64 "): check the data directory",
                         path, header->cluster_id, recovery->options->cluster_id);
    }
    if (header->segment != segment) {
        return fail_damaged(error, path, offset, "the batch belongs to another segment");
    }
    /* Segment 0 means that no batch has been accepted yet. */
    if (tail->segment == 0) {
        begin_chain(recovery, header);
    }
    if (offset == 0 && recovery->end.segment != 0 && header->number > tail->next_number) {
        /* Batch numbers are missing between the previous segment and this batch, which is the first
         * of its segment. The end of the previous segment has therefore been lost. */
        return fail_damaged_mid_log(recovery, path, offset, error);
    }
    if (header->number != tail->next_number || header->previous_crc != tail->crc) {
        return fail_damaged(error, path, offset, "the batch does not follow the previous one");
    }
    if (header->first_index > log_index_last(&recovery->out->index) + 1) {
        return fail_damaged(error, path, offset, "the batch skips entries");
    }
    const struct log_place place = {
        .first_index = header->first_index,
        .count = header->count,
        .segment = (uint32_t)segment,
        .offset = (uint32_t)offset,
        .length = header->length,
        .crc = header->crc,
    };
    log_index_put(&recovery->out->index, &place);
    tail->segment = segment;
    tail->offset = offset + header->length;
    tail->next_number++;
    tail->crc = header->crc;
    return true;
}

/* Passes the records of an accepted batch to the visitor. */
static bool visit_batch(const struct recovery *recovery, const char *path, uint64_t offset,
                        struct bytes batch, const struct log_batch_header *header,
                        struct error *error)
{
    struct log_batch_entries entries = log_batch_entries_of(batch, header);
    struct log_record record;
    while (log_batch_next(&entries, &record)) {
        recovery->out->end = (struct log_end){record.index, record.term, header->number};
        if (recovery->visit != NULL && !recovery->visit(recovery->visit_context, &record, error)) {
            return false;
        }
    }
    return !entries.failed || fail_damaged(error, path, offset,
                                           "the batch has fewer entries than its header declares");
}

/* Searches the rest of the segment, from the end of the chain, for the header of a later batch.
 * Finding one proves damage. Only the header's checksum is verified, because that batch may be
 * damaged too. */
static bool find_later_header(const struct recovery *recovery, struct bytes content,
                              uint64_t *offset)
{
    /* The trailing zeros cannot contain a header. */
    uint64_t written = recovery->end.offset + recovery->end.torn_bytes;
    for (uint64_t at = recovery->end.offset;
         at < written && at + LOG_BATCH_HEADER_BYTES <= content.len; at += LOG_BATCH_ALIGNMENT) {
        struct log_batch_header header;
        struct bytes here = bytes_of(content.data + at, content.len - at);
        if (log_batch_read_header(here, &header) == LOG_BATCH_VALID &&
            header.cluster_id == recovery->options->cluster_id &&
            header.number > recovery->out->tail.next_number) {
            *offset = at;
            return true;
        }
    }
    return false;
}

/* Returns the offset where the trailing zeros begin, but at least `from`. It compares in blocks,
 * because a new segment is mostly zeros. */
static size_t end_of_written(struct bytes content, size_t from)
{
    size_t end = content.len;
    while (end >= from + sizeof zeros &&
           memcmp(content.data + end - sizeof zeros, zeros, sizeof zeros) == 0) {
        end -= sizeof zeros;
    }
    while (end > from && content.data[end - 1] == 0) {
        end--;
    }
    return end;
}

/* Finds the first nonzero byte. Segments after the end of the chain must have none. */
static bool find_nonzero(struct bytes content, uint64_t *offset)
{
    size_t written = end_of_written(content, 0);
    for (size_t at = 0; at < written; at++) {
        if (content.data[at] != 0) {
            *offset = at;
            return true;
        }
    }
    return false;
}

/* Follows the chain through one segment, and records in recovery->end where it stops. */
static bool follow_chain(struct recovery *recovery, uint64_t segment, const char *path,
                         struct bytes content, struct error *error)
{
    uint64_t offset = 0;
    bool torn = false;
    while (!torn && offset < content.len) {
        struct log_batch_header header;
        struct bytes here = bytes_of(content.data + offset, content.len - offset);
        switch (log_batch_read(here, offset, &header)) {
        case LOG_BATCH_VALID:
            if (!accept_batch(recovery, path, segment, offset, &header, error) ||
                !visit_batch(recovery, path, offset, bytes_of(here.data, header.length), &header,
                             error)) {
                return false;
            }
            offset += header.length;
            break;
        case LOG_BATCH_TORN:
            /* If this is the first batch of a trimmed log, its number is not known yet.
             * find_later_header needs that number, so take it from the torn batch's header. */
            if (recovery->out->tail.next_number == 0) {
                recovery->out->tail.next_number = header.number; /* 0 if the header is torn too */
            }
            torn = true;
            break;
        case LOG_BATCH_DAMAGED:
            return fail_damaged(error, path, offset,
                                "checksum mismatch in a completely written batch");
        case LOG_BATCH_OTHER_FORMAT:
            return error_set(error,
                             "%s has a batch of format %u at offset %" PRIu64
                             ", but this program supports format %d; use the release that wrote it "
                             "or a later one",
                             path, header.format, offset, LOG_BATCH_FORMAT);
        }
    }
    recovery->end = (struct chain_end){segment, offset, end_of_written(content, offset) - offset};
    return true;
}

static bool recover_segment(struct recovery *recovery, uint64_t segment, const char *path,
                            struct bytes content, struct error *error)
{
    uint64_t later;
    if (recovery->ended) {
        return !find_nonzero(content, &later) || fail_damaged_mid_log(recovery, path, later, error);
    }
    if (!follow_chain(recovery, segment, path, content, error)) {
        return false;
    }
    if (find_later_header(recovery, content, &later)) {
        return fail_damaged_mid_log(recovery, path, later, error);
    }
    /* If only zeros follow the last batch, the segment may simply be full, and the chain may
     * continue in the next one. A torn batch or an empty segment ends the chain. */
    recovery->ended = recovery->end.torn_bytes > 0 || recovery->end.offset == 0;
    if (recovery->end.offset > 0) { /* a segment without a valid batch will be removed */
        recovery->out->disk_bytes += content.len;
    }
    return true;
}

static bool recover_segments(struct recovery *recovery, const struct log_segments *segments,
                             struct error *error)
{
    struct buffer content = {0};
    bool recovered = true;
    if (segments->count > 0 && segments->numbers[0] > 1) {
        recovery->out->tail.next_number = 0; /* not known until a batch is read */
    }
    for (size_t i = 0; recovered && i < segments->count; i++) {
        char *path = log_segment_path(recovery->options->directory, segments->numbers[i]);
        recovered =
            read_segment(recovery->options, path, &content, error) &&
            recover_segment(recovery, segments->numbers[i], path, buffer_bytes(&content), error);
        free(path);
    }
    buffer_free(&content);
    return recovered;
}

/* ---- the log and the snapshot ---- */

/* Rereads a valid batch from an open segment into a new buffer. The caller frees *batch, even after
 * a failure. */
static bool reread_batch(const struct recovery *recovery, struct file *file,
                         const struct log_place *place, uint8_t **batch,
                         struct log_batch_header *header, struct error *error)
{
    const struct file_system *files = recovery->options->files;
    size_t got;
    *batch = memory_alloc(place->length);
    if (!files->read(file, place->offset, *batch, place->length, &got, error)) {
        return false;
    }
    return (log_batch_read(bytes_of(*batch, got), place->offset, header) == LOG_BATCH_VALID &&
            header->crc == place->crc) ||
           error_set(error, "segment %u returned different data when read again; check the disk",
                     place->segment);
}

/* Reads the term of an entry, which must be in the log. */
static bool read_term(const struct recovery *recovery, uint64_t index, uint64_t *term,
                      struct error *error)
{
    const struct file_system *files = recovery->options->files;
    const struct log_place *place = log_index_find(&recovery->out->index, index);
    char *path = log_segment_path(recovery->options->directory, place->segment);
    struct file *file = files->open(files->context, path, false, error);
    free(path);
    if (file == NULL) {
        return false;
    }
    uint8_t *batch;
    struct log_batch_header header;
    bool found = reread_batch(recovery, file, place, &batch, &header, error);
    files->close(file);
    if (found) {
        struct log_batch_entries entries =
            log_batch_entries_of(bytes_of(batch, place->length), &header);
        struct log_record record = {0};
        bool has_more = true;
        while (has_more && record.index < index) {
            has_more = log_batch_next(&entries, &record);
        }
        *term = record.term;
        found = record.index == index || error_set(error,
                                                   "segment %u: the batch with entry %" PRIu64
                                                   " has fewer entries than its header declares",
                                                   place->segment, index);
    }
    free(batch);
    return found;
}

/* Reports that the log is empty although `begun` is set. */
static bool fail_empty_log(const struct log_store_options *options,
                           const struct log_segments *segments, struct error *error)
{
    if (segments->count == 0) {
        return error_set(error, "%s contains no segments, but the log previously had entries: %s",
                         options->directory, RECOVERY_ADVICE);
    }
    char *path = log_segment_path(options->directory, segments->numbers[0]);
    fail_damaged(error, path, 0, "the log is empty but previously had entries");
    free(path);
    return false;
}

/* Checks that the log continues the snapshot. Sets `is_superseded` and succeeds if the snapshot
 * supersedes the log, which may then be discarded. */
static bool check_against_snapshot(const struct recovery *recovery,
                                   const struct log_segments *segments, bool *is_superseded,
                                   struct error *error)
{
    const struct log_store_options *options = recovery->options;
    const struct log_index *index = &recovery->out->index;
    *is_superseded = false;
    /* The log has no valid batch. That is an error only if it is known to have had entries. */
    if (recovery->out->tail.segment == 0) {
        return !options->begun || fail_empty_log(options, segments, error);
    }
    uint64_t first = log_index_first(index);
    uint64_t last = log_index_last(index);
    if (first > options->snapshot_index + 1) {
        char *path = log_segment_path(options->directory, segments->numbers[0]);
        error_set(error,
                  "the first log segment %s begins at entry %" PRIu64
                  ", but the snapshot ends at entry %" PRIu64
                  ": the segments in between are missing; %s",
                  path, first, options->snapshot_index, RECOVERY_ADVICE);
        free(path);
        return false;
    }
    if (first == options->snapshot_index + 1) {
        return true;
    }
    /* Get the log's term at the snapshot's index. If the log ends before that index, the term stays
     * 0, which matches no snapshot. */
    uint64_t term = 0;
    if (last >= options->snapshot_index &&
        !read_term(recovery, options->snapshot_index, &term, error)) {
        return false;
    }
    if (term == options->snapshot_term) {
        return true;
    }
    *is_superseded = true;
    return !options->begun ||
           error_set(error,
                     "%s contains entries %" PRIu64 " to %" PRIu64
                     ", but not the snapshot's last entry (%" PRIu64 ", term %" PRIu64
                     "): the log is incomplete or belongs to another node; %s",
                     options->directory, first, last, options->snapshot_index,
                     options->snapshot_term, RECOVERY_ADVICE);
}

/* ---- updating the files ---- */

static bool write_zeros(const struct file_system *files, struct file *file, uint64_t offset,
                        uint64_t count, struct error *error)
{
    while (count > 0) {
        size_t part = count < sizeof zeros ? (size_t)count : sizeof zeros;
        if (!files->write(file, offset, zeros, part, error)) {
            return false;
        }
        offset += part;
        count -= part;
    }
    return true;
}

/* Overwrites the last batch with identical bytes, so that the next sync writes it to disk. */
static bool rewrite_last_batch(const struct recovery *recovery, struct file *file,
                               struct error *error)
{
    const struct file_system *files = recovery->options->files;
    const struct log_index *index = &recovery->out->index;
    const struct log_place *last = &index->places[index->count - 1];
    uint8_t *batch;
    struct log_batch_header header;
    bool rewritten = reread_batch(recovery, file, last, &batch, &header, error) &&
                     files->write(file, last->offset, batch, last->length, error);
    free(batch);
    return rewritten;
}

/* Makes the tail segment durable as it was read, with zeros after its last batch. */
static bool sync_tail(const struct recovery *recovery, struct error *error)
{
    const struct file_system *files = recovery->options->files;
    char *path = log_segment_path(recovery->options->directory, recovery->out->tail.segment);
    struct file *file = files->open(files->context, path, false, error);
    free(path);
    if (file == NULL) {
        return false;
    }
    bool ok = PLANTED(LAST_BATCH_NOT_REWRITTEN) || rewrite_last_batch(recovery, file, error);
    /* Zero a torn batch only if it is in this segment. A later segment is removed as a whole. */
    if (ok && !PLANTED(TORN_BATCH_NOT_ZEROED) && recovery->end.torn_bytes > 0 &&
        recovery->end.segment == recovery->out->tail.segment) {
        ok = write_zeros(files, file, recovery->end.offset, recovery->end.torn_bytes, error);
    }
    ok = ok && files->sync(file, error);
    files->close(file);
    return ok;
}

/* Makes the tail segment durable, and removes the later segments, which hold no valid batch. */
static bool sync_tail_and_remove_later(const struct recovery *recovery,
                                       const struct log_segments *segments, struct error *error)
{
    const struct log_store_options *options = recovery->options;
    uint64_t tail = recovery->out->tail.segment;
    if (tail != 0 && !sync_tail(recovery, error)) {
        return false;
    }
    if (segments->count > 0 && segments->numbers[segments->count - 1] > tail) {
        uint64_t newest = segments->numbers[segments->count - 1];
        uint64_t oldest_unused = tail != 0 ? tail + 1 : segments->numbers[0];
        if (!log_segments_remove(options->files, options->directory, newest, oldest_unused,
                                 error)) {
            return false;
        }
    }
    return options->files->sync_directory(options->files->context, options->directory, error);
}

/* Removes all segments. The log restarts after the snapshot. */
static bool discard_log(const struct recovery *recovery, const struct log_segments *segments,
                        struct error *error)
{
    struct log_recovered *out = recovery->out;
    const struct log_store_options *options = recovery->options;
    if (!log_segments_remove(options->files, options->directory,
                             segments->numbers[segments->count - 1], segments->numbers[0], error)) {
        return false;
    }
    log_index_begin(&out->index, options->snapshot_index + 1);
    out->tail = (struct log_tail){.next_number = 1};
    out->end = (struct log_end){0};
    out->disk_bytes = 0;
    return true;
}

static void report_torn(const struct recovery *recovery, struct error *dropped)
{
    char *path = log_segment_path(recovery->options->directory, recovery->end.segment);
    error_set(dropped,
              "%s: dropped a torn batch at offset %" PRIu64 ", after entry %" PRIu64
              "; this is normal if the node stopped while it was writing",
              path, recovery->end.offset, log_index_last(&recovery->out->index));
    free(path);
}

static void report_superseded(const struct recovery *recovery, struct error *dropped)
{
    error_set(dropped,
              "%s: dropped a log ending at entry %" PRIu64
              ", because the node stopped while installing a snapshot at entry %" PRIu64
              " that replaces it",
              recovery->options->directory, log_index_last(&recovery->out->index),
              recovery->options->snapshot_index);
}

static bool finish_recovery(const struct recovery *recovery, const struct log_segments *segments,
                            bool is_superseded, struct error *dropped, struct error *error)
{
    struct log_recovered *out = recovery->out;
    if (is_superseded) {
        report_superseded(recovery, dropped);
        return discard_log(recovery, segments, error);
    }
    /* If no valid batch was found, the log starts empty, right after the snapshot. */
    if (out->tail.segment == 0) {
        log_index_begin(&out->index, recovery->options->snapshot_index + 1);
        out->tail.next_number = 1;
    } else {
        out->first_segment = segments->numbers[0];
    }
    if (recovery->end.torn_bytes > 0) {
        report_torn(recovery, dropped);
    }
    return sync_tail_and_remove_later(recovery, segments, error);
}

bool log_recover(const struct log_store_options *options, log_store_visit visit, void *context,
                 struct log_recovered *recovered, struct error *dropped, struct error *error)
{
    *recovered = (struct log_recovered){.tail = {.next_number = 1}, .first_segment = 1};
    dropped->text[0] = '\0';
    struct recovery recovery = {
        .options = options, .visit = visit, .visit_context = context, .out = recovered};
    struct log_segments segments = {0};
    bool is_superseded;
    bool ok = log_segments_list(options->files, options->directory, &segments, error) &&
              (segments.count == 0 || check_numbers(options, &segments, error)) &&
              recover_segments(&recovery, &segments, error) &&
              check_against_snapshot(&recovery, &segments, &is_superseded, error) &&
              finish_recovery(&recovery, &segments, is_superseded, dropped, error);
    free(segments.numbers);
    return ok;
}

bool log_store_scan(const struct log_store_options *options, log_store_visit visit, void *context,
                    struct error *error)
{
    struct log_recovered recovered = {.tail = {.next_number = 1}, .first_segment = 1};
    struct recovery recovery = {
        .options = options, .visit = visit, .visit_context = context, .out = &recovered};
    struct log_segments segments = {0};
    bool ok = log_segments_list(options->files, options->directory, &segments, error) &&
              recover_segments(&recovery, &segments, error);
    free(segments.numbers);
    log_index_free(&recovered.index);
    return ok;
}

/* ---- damage that the snapshot covers ---- */

/* Sets *obsolete if the segments before this one are not needed. That is the case if this segment's
 * first batch begins at or before snapshot_index + 1. The snapshot then covers all entries before
 * that batch. Any other entries in the earlier segments are superseded by the batch. */
static bool makes_earlier_obsolete(const struct log_store_options *options, uint64_t segment,
                                   bool *obsolete, struct error *error)
{
    const struct file_system *files = options->files;
    uint8_t bytes[LOG_BATCH_HEADER_BYTES];
    struct log_batch_header header;
    size_t got = 0;
    char *path = log_segment_path(options->directory, segment);
    struct file *file = files->open(files->context, path, false, error);
    free(path);
    if (file == NULL) {
        return false;
    }
    bool read = files->read(file, 0, bytes, sizeof bytes, &got, error);
    files->close(file);
    *obsolete = read && got == sizeof bytes &&
                log_batch_read_header(bytes_of(bytes, got), &header) == LOG_BATCH_VALID &&
                header.first_index <= options->snapshot_index + 1;
    return read;
}

/* Returns true if these segments alone form a valid log that continues the snapshot. Changes
 * nothing on disk. */
static bool is_sound_log(const struct log_store_options *options,
                         const struct log_segments *segments, struct error *error)
{
    struct log_recovered recovered = {.tail = {.next_number = 1}};
    struct recovery recovery = {.options = options, .out = &recovered};
    bool is_superseded;
    bool is_sound = check_numbers(options, segments, error) &&
                    recover_segments(&recovery, segments, error) &&
                    check_against_snapshot(&recovery, segments, &is_superseded, error);
    log_index_free(&recovered.index);
    return is_sound;
}

/* Removes the segments before position first_kept in the list, if the rest form a sound log. */
static bool trim_before(const struct log_store_options *options,
                        const struct log_segments *segments, size_t first_kept, bool *trimmed,
                        struct error *error)
{
    const struct log_segments kept = {.numbers = segments->numbers + first_kept,
                                      .count = segments->count - first_kept};
    if (!is_sound_log(options, &kept, error)) {
        /* Damage in the kept segments only means that trimming cannot help. Any other error is a
         * failure. */
        return error->kind == ERROR_DAMAGED;
    }
    /* Remove the segments individually. A file may be missing, so their numbers may have gaps. */
    for (size_t i = 0; i < first_kept; i++) {
        if (!log_segments_remove(options->files, options->directory, segments->numbers[i],
                                 segments->numbers[i], error)) {
            return false;
        }
    }
    *trimmed = true;
    return true;
}

bool log_store_trim_damaged(const struct log_store_options *options, bool *trimmed,
                            struct error *error)
{
    *trimmed = false;
    /* If `begun` is clear, the log may be a leftover from before a snapshot install. */
    if (!options->begun || options->snapshot_index == 0) {
        return true;
    }
    struct log_segments segments = {0};
    bool ok = log_segments_list(options->files, options->directory, &segments, error);
    /* Search backward for the newest segment that makes all earlier ones obsolete. */
    bool found = false;
    size_t first_kept = segments.count;
    while (ok && !found && first_kept > 1) {
        first_kept--;
        ok = makes_earlier_obsolete(options, segments.numbers[first_kept], &found, error);
    }
    if (ok && found) {
        ok = trim_before(options, &segments, first_kept, trimmed, error);
    }
    free(segments.numbers);
    return ok;
}
