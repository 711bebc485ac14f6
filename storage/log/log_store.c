/*
 * log_store.c - appends to the log and reads from it. log_batch.h defines the layout, and
 * log_recovery.c opens the log.
 *
 * Invariants:
 * - The index contains only synced batches, and only zeros follow the tail.
 * - An indexed batch is never overwritten. A reader therefore needs no lock during I/O, and returns
 *   the entries that were current when the read began.
 * - Segment numbers are never reused, and a batch leaves the index before its segment is removed. A
 *   reader that finds a segment missing can therefore see in the index that it was trimmed.
 * - Trimming never removes the segment with the last batch. The appending thread has that file
 *   open, and the next start needs the end of the checksum chain.
 *
 * An append encodes the records into a reused buffer, calls pwrite and fdatasync once each, and
 * then makes the batch visible to readers. If the batch does not fit, the next segment is first
 * created, allocated and synced, as is its directory entry.
 *
 * A sync costs twice as much if a block is written for the first time, because the file system must
 * also update its metadata. Some writes therefore append zeros after the batch, to initialize the
 * blocks for later batches.
 *
 * If any of these system calls fails, the disk's contents are unknown: a failed fdatasync may have
 * dropped the pages. The store then rejects all further operations. The node must stop, and
 * recovery validates the files at the next start.
 */
#include "storage/log_store.h"

#include <assert.h>
#include <inttypes.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>

#include "base/limits.h"
#include "base/planted.h"
#include "log_batch.h"
#include "log_recovery.h"

/* Zeros are written ahead in units of this fraction of a segment: 256 KiB by default. */
#define ZERO_AHEAD_DIVISOR 256u

struct log_store {
    const struct file_system *files;
    char *directory;
    uint64_t cluster_id;
    uint64_t segment_bytes;

    /* Used only by the appending thread. */
    struct log_tail tail;
    struct file *file; /* the tail segment; NULL if there is none yet */
    uint64_t file_bytes;
    uint64_t written_bytes; /* end of the data and zeros written to `file` since it was opened */
    struct buffer batch;
    /* `begun` is true once it is durably recorded that the log has held an entry. The callback
     * `begin` makes that record (see mark_begun). */
    bool begun;
    bool (*begin)(void *context, struct error *error);
    void *begin_context;

    pthread_mutex_t lock; /* guards `index`, `damage` and `end` */
    struct log_index index;
    struct log_damage damage;
    struct log_end end;

    pthread_mutex_t removal_lock; /* serializes trims and resets; taken before `lock` */
    /* The lowest existing segment, or tail.segment + 1 if there is none. */
    _Atomic uint64_t first_segment;

    atomic_bool failed;
    _Atomic uint64_t sealed_segment; /* a segment that takes no more appends; 0 if none */
    _Atomic uint64_t first_index;
    _Atomic uint64_t last_index;
    _Atomic uint64_t disk_bytes;
};

/* Makes the store reject further operations. Always returns false. */
static bool mark_failed(struct log_store *store)
{
    atomic_store(&store->failed, true);
    return false;
}

static bool report_earlier_failure(struct log_store *store, struct error *error)
{
    return error_refuse(error, ERROR_BROKEN,
                        "%s: the log is not writable after an earlier failure; stop the node",
                        store->directory);
}

static bool open_tail(struct log_store *store, struct error *error)
{
    if (store->tail.segment == 0) {
        return true;
    }
    char *path = log_segment_path(store->directory, store->tail.segment);
    store->file = store->files->open(store->files->context, path, false, error);
    free(path);
    return store->file != NULL && store->files->size(store->file, &store->file_bytes, error);
}

/* Records durably that the log has held an entry, so that a later start treats an empty log as
 * lost. */
static bool mark_begun(struct log_store *store, struct error *error)
{
    if (!store->begun && store->begin != NULL && !store->begin(store->begin_context, error)) {
        return false;
    }
    store->begun = true;
    return true;
}

static void publish_range(struct log_store *store)
{
    atomic_store(&store->first_index, log_index_first(&store->index));
    atomic_store(&store->last_index, log_index_last(&store->index));
}

struct log_store *log_store_open(const struct log_store_options *options, log_store_visit visit,
                                 void *context, struct error *dropped, struct error *error)
{
    struct error ignored;
    struct log_recovered recovered;
    assert(options->snapshot_index == 0 || options->snapshot_term > 0);
    if (!log_recover(options, visit, context, &recovered, dropped != NULL ? dropped : &ignored,
                     error)) {
        log_index_free(&recovered.index);
        return NULL;
    }
    struct log_store *store = memory_zalloc(sizeof *store);
    store->files = options->files;
    store->directory = memory_strdup(options->directory);
    store->cluster_id = options->cluster_id;
    store->segment_bytes = options->segment_bytes != 0 ? options->segment_bytes : LOG_SEGMENT_BYTES;
    assert(store->segment_bytes <= LIMIT_LOG_SEGMENT_BYTES);
    store->begun = options->begun;
    store->begin = options->begin;
    store->begin_context = options->begin_context;
    store->tail = recovered.tail;
    store->index = recovered.index;
    store->end = recovered.end;
    store->first_segment = recovered.first_segment;
    atomic_init(&store->failed, false);
    atomic_init(&store->first_index, 0);
    atomic_init(&store->last_index, 0);
    atomic_init(&store->disk_bytes, recovered.disk_bytes);
    publish_range(store);
    int result = pthread_mutex_init(&store->lock, NULL);
    assert(result == 0);
    result = pthread_mutex_init(&store->removal_lock, NULL);
    assert(result == 0);
    /* The log can have entries while `begun` is still false, if the node stopped right after it
     * synced the first batch. */
    if (!open_tail(store, error) || (store->index.count > 0 && !mark_begun(store, error))) {
        log_store_close(store);
        return NULL;
    }
    return store;
}

void log_store_close(struct log_store *store)
{
    if (store->file != NULL) {
        store->files->close(store->file);
    }
    int result = pthread_mutex_destroy(&store->lock);
    assert(result == 0);
    result = pthread_mutex_destroy(&store->removal_lock);
    assert(result == 0);
    log_index_free(&store->index);
    buffer_free(&store->batch);
    free(store->directory);
    free(store);
}

/* ---- appending ---- */

/* Creates the next segment, and makes the file and its directory entry durable before any batch is
 * written to it. */
static bool roll_segment(struct log_store *store, size_t min_bytes, struct error *error)
{
    const struct file_system *files = store->files;
    if (store->file != NULL) {
        files->close(store->file);
        store->file = NULL;
    }
    uint64_t size = store->segment_bytes > min_bytes ? store->segment_bytes : min_bytes;
    char *path = log_segment_path(store->directory, store->tail.segment + 1);
    store->file = files->open(files->context, path, true, error);
    free(path);
    if (store->file == NULL || !files->allocate(store->file, size, error) ||
        !files->sync(store->file, error) ||
        !(PLANTED(SEGMENT_NAME_NOT_SYNCED) ||
          files->sync_directory(files->context, store->directory, error))) {
        return false;
    }
    store->tail.segment++;
    assert(store->tail.segment <= UINT32_MAX); /* unreachable even with the smallest segments */
    store->tail.offset = 0;
    store->file_bytes = size;
    store->written_bytes = 0;
    atomic_fetch_add(&store->disk_bytes, size);
    return true;
}

/* Encodes as many records as fit in one batch, and returns their number. */
static size_t encode_batch(struct buffer *batch, const struct log_record *records, size_t count)
{
    log_batch_begin(batch);
    size_t taken = 0;
    while (taken < count) {
        if (taken > 0 &&
            log_batch_length_with(batch, records[taken].data.len) > LIMIT_LOG_BATCH_BYTES) {
            break;
        }
        assert(records[taken].index == records[0].index + taken);
        log_batch_add(batch, &records[taken]);
        taken++;
    }
    return taken;
}

/* Writes the batch. If it reaches blocks that have not been written yet, zeros are written after it
 * to initialize the next blocks. */
static bool write_batch(struct log_store *store, struct error *error)
{
    struct buffer *batch = &store->batch;
    uint64_t end = store->tail.offset + batch->len;
    if (end > store->written_bytes) {
        uint64_t left = store->file_bytes - end;
        uint64_t part = store->segment_bytes / ZERO_AHEAD_DIVISOR;
        size_t zeros = (size_t)(left < part ? left : part);
        memset(buffer_reserve(batch, zeros), 0, zeros);
        batch->len += zeros;
        store->written_bytes = end + zeros;
    }
    return store->files->write(store->file, store->tail.offset, batch->data, batch->len, error);
}

/* Makes a durable batch visible to readers, and advances the tail. */
static void publish_batch(struct log_store *store, const struct log_batch_header *header,
                          const struct log_record *last)
{
    const struct log_place place = {
        .first_index = header->first_index,
        .count = header->count,
        .segment = (uint32_t)store->tail.segment,
        .offset = (uint32_t)store->tail.offset,
        .length = header->length,
        .crc = header->crc,
    };
    pthread_mutex_lock(&store->lock);
    log_index_put(&store->index, &place);
    store->end = (struct log_end){last->index, last->term, header->number};
    publish_range(store);
    pthread_mutex_unlock(&store->lock);
    store->tail.offset += header->length;
    store->tail.next_number++;
    store->tail.crc = header->crc;
}

bool log_store_append(struct log_store *store, const struct log_record *records, size_t count,
                      struct error *error)
{
    assert(count > 0 && records[0].index > 0);
    assert(records[0].index <= log_store_last_index(store) + 1);
    /* Entries that a snapshot covers are never replaced. */
    assert(records[0].index >= log_store_first_index(store));
    if (atomic_load(&store->failed)) {
        return report_earlier_failure(store, error);
    }
    while (count > 0) {
        size_t taken = encode_batch(&store->batch, records, count);
        size_t length = log_batch_length(&store->batch);
        bool needs_new_segment = store->file == NULL ||
                                 store->file_bytes - store->tail.offset < length ||
                                 store->tail.segment == atomic_load(&store->sealed_segment);
        if (needs_new_segment && !roll_segment(store, length, error)) {
            return mark_failed(store);
        }
        struct log_batch_header header = {
            .cluster_id = store->cluster_id,
            .segment = store->tail.segment,
            .number = store->tail.next_number,
            .first_index = records[0].index,
            .count = (uint32_t)taken,
            .previous_crc = store->tail.crc,
        };
        log_batch_seal(&store->batch, &header);
        bool durable = write_batch(store, error) &&
                       (PLANTED(LOG_NOT_SYNCED) || store->files->sync(store->file, error));
        durable = durable && mark_begun(store, error);
        if (!durable && !PLANTED(FAILED_WRITE_IGNORED)) {
            return mark_failed(store);
        }
        publish_batch(store, &header, &records[taken - 1]);
        records += taken;
        count -= taken;
    }
    return true;
}

/* ---- reading ---- */

struct log_read {
    struct log_store *store;
    uint64_t next_index;
    size_t max_count;
    size_t max_bytes;
    struct log_record *records;
    size_t count;
    size_t bytes;
    uint64_t open_segment;
    struct file *file;
};

/* Copies the locations of the batches to read, because the index may change once the lock is
 * released. Returns their number. */
static size_t copy_places(struct log_read *log_read, struct log_place *places, size_t *total_bytes)
{
    struct log_store *store = log_read->store;
    size_t count = 0;
    *total_bytes = 0;
    pthread_mutex_lock(&store->lock);
    const struct log_place *place = log_index_find(&store->index, log_read->next_index);
    const struct log_place *end = store->index.places + store->index.count;
    while (place != NULL && place < end && count < LIMIT_LOG_READ_BATCHES) {
        /* Always take the first batch. Stop at a later one if the earlier batches already hold
         * max_count of the wanted entries, or if it would exceed max_bytes. */
        bool enough =
            count > 0 && (place->first_index - log_read->next_index >= log_read->max_count ||
                          *total_bytes + place->length > log_read->max_bytes);
        if (enough) {
            break;
        }
        places[count++] = *place;
        *total_bytes += place->length;
        place++;
    }
    pthread_mutex_unlock(&store->lock);
    return count;
}

static void note_damage(struct log_store *store, const struct log_place *place)
{
    pthread_mutex_lock(&store->lock);
    store->damage = (struct log_damage){place->segment, place->first_index + place->count - 1};
    pthread_mutex_unlock(&store->lock);
}

static bool read_batch(struct log_read *log_read, const struct log_place *place, uint8_t *memory,
                       struct log_batch_header *header, struct error *error)
{
    const struct file_system *files = log_read->store->files;
    char *path = log_segment_path(log_read->store->directory, place->segment);
    if (log_read->file == NULL || log_read->open_segment != place->segment) {
        if (log_read->file != NULL) {
            files->close(log_read->file);
        }
        log_read->file = files->open(files->context, path, false, error);
        log_read->open_segment = place->segment;
    }
    size_t got;
    bool read = log_read->file != NULL &&
                files->read(log_read->file, place->offset, memory, place->length, &got, error);
    if (read) {
        enum log_batch_status status = log_batch_read(bytes_of(memory, got), place->offset, header);
        /* The batch on disk may have more entries than the index records (place->count). A
         * truncation lowers the count in the index, but does not rewrite the batch. */
        if (status != LOG_BATCH_VALID || header->crc != place->crc ||
            header->first_index != place->first_index || header->count < place->count) {
            note_damage(log_read->store, place);
            read = error_refuse(error, ERROR_DAMAGED,
                                "%s is damaged at offset %u: the batch with entry %" PRIu64
                                " differs from what was written; " ADVICE_NODE_LOST,
                                path, place->offset, place->first_index);
        }
    } else if (log_read->file == NULL &&
               log_segment_is_missing(files, log_read->store->directory, place->segment)) {
        note_damage(log_read->store, place);
        error_refuse(error, ERROR_DAMAGED, "%s is missing; " ADVICE_NODE_LOST, path);
    }
    free(path);
    return read;
}

/* Collects the requested records from one batch. Returns false when a limit has been reached. */
static bool collect_records(struct log_read *log_read, const struct log_place *place,
                            struct log_batch_entries *entries)
{
    struct log_record record;
    uint64_t end = place->first_index + place->count;
    while (entries->next_index < end && log_batch_next(entries, &record)) {
        if (record.index < log_read->next_index) {
            continue;
        }
        if (log_read->count == log_read->max_count ||
            (log_read->count > 0 && log_read->bytes + record.data.len > log_read->max_bytes)) {
            return false;
        }
        log_read->records[log_read->count++] = record;
        log_read->bytes += record.data.len;
        log_read->next_index++;
    }
    return true;
}

static bool read_batches(struct log_read *log_read, const struct log_place *places, size_t count,
                         uint8_t *memory, struct error *error)
{
    for (size_t i = 0; i < count; i++) {
        struct log_batch_header header;
        if (!read_batch(log_read, &places[i], memory, &header, error)) {
            return false;
        }
        struct log_batch_entries entries =
            log_batch_entries_of(bytes_of(memory, places[i].length), &header);
        if (!collect_records(log_read, &places[i], &entries)) {
            break;
        }
        if (entries.failed) {
            return error_set(error,
                             "%s: the batch with entry %" PRIu64
                             " has fewer entries than its header declares",
                             log_read->store->directory, places[i].first_index);
        }
        memory += places[i].length;
    }
    return true;
}

/* Returns true if the entry is in the log, and sets the error otherwise. */
static bool check_index(struct log_store *store, uint64_t index, struct error *error)
{
    pthread_mutex_lock(&store->lock);
    bool is_present = log_index_find(&store->index, index) != NULL;
    uint64_t first = log_index_first(&store->index);
    uint64_t last = log_index_last(&store->index);
    pthread_mutex_unlock(&store->lock);
    return is_present ||
           error_set(error,
                     "%s: entry %" PRIu64 " is not in the log, which begins at %" PRIu64
                     " and ends at %" PRIu64,
                     store->directory, index, first, last);
}

size_t log_store_read(struct log_store *store, uint64_t first_index, size_t max_count,
                      size_t max_bytes, struct log_record *records, struct buffer *memory,
                      struct error *error)
{
    assert(max_count > 0);
    if (atomic_load(&store->failed)) {
        report_earlier_failure(store, error);
        return 0;
    }
    struct log_read log_read = {
        .store = store,
        .next_index = first_index,
        .max_count = max_count,
        .max_bytes = max_bytes,
        .records = records,
    };
    struct log_place places[LIMIT_LOG_READ_BATCHES];
    size_t total_bytes;
    size_t count = copy_places(&log_read, places, &total_bytes);
    while (count == 0) {
        if (!check_index(store, first_index, error)) {
            return 0;
        }
        /* The entry was appended between the two lookups above, so look it up again. */
        count = copy_places(&log_read, places, &total_bytes);
    }
    buffer_clear(memory);
    bool read = read_batches(&log_read, places, count, buffer_reserve(memory, total_bytes), error);
    memory->len = total_bytes;
    if (log_read.file != NULL) {
        store->files->close(log_read.file);
    }
    if (!read) {
        /* If the segment was trimmed during the read, report that instead of the read error. */
        check_index(store, first_index, error);
        return 0;
    }
    return log_read.count;
}

/* ---- removing ---- */

/* Updates the index for a trim, by dropping all batches before the first segment to keep. That
 * segment holds entry up_to_index + 1, or the last entry if the log ends earlier. Returns the
 * segment's number, or 0 if there is nothing to trim. */
static uint64_t drop_trimmed_batches(struct log_store *store, uint64_t up_to_index)
{
    struct log_index *index = &store->index;
    uint64_t segment = 0;
    pthread_mutex_lock(&store->lock);
    if (index->count > 0 && up_to_index >= log_index_first(index)) {
        uint64_t last = log_index_last(index);
        uint64_t first_kept_entry = up_to_index < last ? up_to_index + 1 : last;
        uint32_t first_kept = log_index_find(index, first_kept_entry)->segment;
        log_index_drop(index, first_kept);
        publish_range(store);
        segment = first_kept;
    }
    pthread_mutex_unlock(&store->lock);
    return segment;
}

bool log_store_trim(struct log_store *store, uint64_t up_to_index, struct error *error)
{
    if (atomic_load(&store->failed)) {
        return report_earlier_failure(store, error);
    }
    pthread_mutex_lock(&store->removal_lock);
    uint64_t segment = drop_trimmed_batches(store, up_to_index);
    bool trimmed = true;
    /* Remove the oldest segment first, so that a crash leaves no gap. */
    for (uint64_t each = store->first_segment; trimmed && each < segment; each++) {
        uint64_t bytes;
        trimmed = log_segments_trim(store->files, store->directory, each, each, &bytes, error);
        if (bytes == 0) {
            bytes = store->segment_bytes; /* the file was missing, so its size is an estimate */
        }
        uint64_t total = atomic_load(&store->disk_bytes);
        atomic_fetch_sub(&store->disk_bytes, bytes < total ? bytes : total);
    }
    if (segment > store->first_segment) {
        store->first_segment = segment;
    }
    pthread_mutex_unlock(&store->removal_lock);
    return trimmed || mark_failed(store);
}

bool log_store_reset(struct log_store *store, uint64_t index, struct error *error)
{
    if (atomic_load(&store->failed)) {
        return report_earlier_failure(store, error);
    }
    assert(index + 1 >= log_store_first_index(store)); /* the first index never decreases */
    pthread_mutex_lock(&store->removal_lock);
    pthread_mutex_lock(&store->lock);
    log_index_begin(&store->index, index + 1);
    store->end = (struct log_end){0};
    publish_range(store);
    pthread_mutex_unlock(&store->lock);
    if (store->file != NULL) {
        store->files->close(store->file);
        store->file = NULL;
    }
    bool reset = true;
    if (store->first_segment <= store->tail.segment) {
        /* A reset discards a log that a snapshot has replaced. Remove the newest segment first, so
         * that any log left by a crash still begins before the snapshot. Recovery can then detect
         * that this log does not continue the snapshot. */
        reset = log_segments_remove(store->files, store->directory, store->tail.segment,
                                    store->first_segment, error);
    }
    store->first_segment = store->tail.segment + 1;
    store->begun = false;
    atomic_store(&store->disk_bytes, 0);
    pthread_mutex_unlock(&store->removal_lock);
    return reset || mark_failed(store);
}

/* ---- damaged segments ---- */

void log_store_seal(struct log_store *store, uint64_t segment)
{
    atomic_store(&store->sealed_segment, segment);
}

/* Returns the number of batches in this segment and all earlier ones. */
static size_t count_batches_up_to(const struct log_index *index, uint64_t segment)
{
    size_t low = 0;
    size_t high = index->count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (index->places[middle].segment <= segment) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

bool log_store_locate_segment(struct log_store *store, uint64_t segment, uint64_t *next_index)
{
    const struct log_index *index = &store->index;
    pthread_mutex_lock(&store->lock);
    size_t first_later = count_batches_up_to(index, segment);
    *next_index = first_later < index->count ? index->places[first_later].first_index : 0;
    bool found = index->count > 0 && segment >= atomic_load(&store->first_segment) &&
                 segment <= index->places[index->count - 1].segment;
    pthread_mutex_unlock(&store->lock);
    return found;
}

struct log_damage log_store_damage(struct log_store *store)
{
    pthread_mutex_lock(&store->lock);
    struct log_damage damage = store->damage;
    pthread_mutex_unlock(&store->lock);
    return damage;
}

/* ---- queries ---- */

bool log_store_next_segment(struct log_store *store, uint64_t from,
                            struct log_segment_extent *extent)
{
    const struct log_index *index = &store->index;
    pthread_mutex_lock(&store->lock);
    bool found = index->count > 0 && from <= index->places[index->count - 1].segment;
    if (found) {
        /* `number` is the segment to describe. `last` is the last indexed batch in that segment
         * or an earlier one. If `last` is in an earlier segment, all batches of segment `number`
         * have been superseded, and written_bytes is 0. */
        uint64_t number = from > index->places[0].segment ? from : index->places[0].segment;
        size_t count = count_batches_up_to(index, number);
        const struct log_place *last = &index->places[count - 1];
        *extent = (struct log_segment_extent){
            .number = number,
            .written_bytes = last->segment == number ? (uint64_t)last->offset + last->length : 0,
            .is_last = count == index->count,
        };
    }
    pthread_mutex_unlock(&store->lock);
    return found;
}

char *log_store_segment_path(const struct log_store *store, uint64_t number)
{
    return log_segment_path(store->directory, number);
}

bool log_store_is_trimmed(const struct log_store *store, uint64_t index)
{
    return index < log_store_first_index(store);
}

uint64_t log_store_first_index(const struct log_store *store)
{
    return atomic_load(&store->first_index);
}

uint64_t log_store_last_index(const struct log_store *store)
{
    return atomic_load(&store->last_index);
}

struct log_end log_store_end(struct log_store *store)
{
    pthread_mutex_lock(&store->lock);
    struct log_end end = store->end;
    pthread_mutex_unlock(&store->lock);
    return end;
}

uint64_t log_store_disk_bytes(const struct log_store *store)
{
    return atomic_load(&store->disk_bytes);
}
