/*
 * log_mark.c - reads and writes the log's mark, a small file that records a recent end of the Raft
 * log, so that lost entries can be detected. Updates alternate between two slots (log_mark.h).
 */
#include "storage/log_mark.h"

#include <stdlib.h>
#include <string.h>

#include "base/codec.h"
#include "base/hash.h"
#include "base/planted.h"

#define FILE_NAME    "log-mark"
#define FORMAT       1u
#define SLOTS        2u
#define SLOT_BYTES   4096u
#define RECORD_BYTES 48u

struct log_mark {
    const struct file_system *files;
    struct file *file;
    uint64_t incarnation;
    uint64_t sequence; /* sequence of the latest record, which is in slot sequence % SLOTS */
    unsigned valid_slots;
};

static bool read_slot(struct log_mark *mark, uint64_t slot, struct log_end *found,
                      struct error *error)
{
    uint8_t record[RECORD_BYTES];
    size_t got;
    if (!mark->files->read(mark->file, slot * SLOT_BYTES, record, sizeof record, &got, error)) {
        return false;
    }
    struct reader in = reader_of(bytes_of(record, got));
    struct log_end end;
    uint32_t crc = read_u32(&in);
    uint32_t format = read_u32(&in);
    uint64_t incarnation = read_u64(&in);
    uint64_t sequence = read_u64(&in);
    end.index = read_u64(&in);
    end.term = read_u64(&in);
    end.batch = read_u64(&in);
    bool is_valid = !in.failed &&
                    crc == crc32c(0, record + sizeof crc, sizeof record - sizeof crc) &&
                    format == FORMAT && incarnation == mark->incarnation;
    if (is_valid) {
        mark->valid_slots++;
    }
    if (is_valid && sequence > mark->sequence) {
        mark->sequence = sequence;
        *found = end;
    }
    return true;
}

/* Writes and syncs the record with the current sequence number. */
static bool write_slot(struct log_mark *mark, struct log_end end, struct error *error)
{
    struct buffer body = {0};
    struct buffer record = {0};
    write_u32(&body, FORMAT);
    write_u64(&body, mark->incarnation);
    write_u64(&body, mark->sequence);
    write_u64(&body, end.index);
    write_u64(&body, end.term);
    write_u64(&body, end.batch);
    write_u32(&record, crc32c(0, body.data, body.len));
    buffer_append_bytes(&record, buffer_bytes(&body));
    bool stored = mark->files->write(mark->file, mark->sequence % SLOTS * SLOT_BYTES, record.data,
                                     record.len, error) &&
                  (PLANTED(MARK_NOT_SYNCED) || mark->files->sync(mark->file, error));
    buffer_free(&record);
    buffer_free(&body);
    return stored;
}

static struct log_mark *open_file(const struct file_system *files, const char *directory,
                                  uint64_t incarnation, bool create, struct log_end *found,
                                  struct error *error)
{
    struct log_mark *mark = memory_zalloc(sizeof *mark);
    struct buffer path = {0};
    buffer_printf(&path, "%s/" FILE_NAME, directory);
    buffer_append(&path, "", 1);
    mark->files = files;
    mark->incarnation = incarnation;
    mark->file = files->open(files->context, (const char *)path.data, create, error);
    buffer_free(&path);
    *found = (struct log_end){0};
    if (mark->file == NULL || !read_slot(mark, 0, found, error) ||
        !read_slot(mark, 1, found, error)) {
        log_mark_close(mark);
        return NULL;
    }
    return mark;
}

struct log_mark *log_mark_open(const struct file_system *files, const char *directory,
                               uint64_t incarnation, struct log_end *found, struct error *error)
{
    struct log_mark *mark = open_file(files, directory, incarnation, true, found, error);
    if (mark == NULL) {
        return NULL;
    }
    /* The previous run may have left its last record in the page cache only, so write that
     * record again. Syncing alone is not enough: after a failed sync, the page can be marked as
     * clean although it never reached the disk. Sequence 0 means that there is no record. */
    bool is_durable = (mark->sequence == 0 || write_slot(mark, *found, error)) &&
                      files->sync_directory(files->context, directory, error);
    if (!is_durable) {
        log_mark_close(mark);
        return NULL;
    }
    return mark;
}

static bool find_file(void *context, const char *name)
{
    bool *exists = context;
    *exists |= strcmp(name, FILE_NAME) == 0;
    return true;
}

bool log_mark_read(const struct file_system *files, const char *directory, uint64_t incarnation,
                   struct log_end *found, struct error *error)
{
    bool exists = false;
    *found = (struct log_end){0};
    if (!files->list(files->context, directory, find_file, &exists, error)) {
        return false;
    }
    if (!exists) {
        return true;
    }
    struct log_mark *mark = open_file(files, directory, incarnation, false, found, error);
    bool is_read = mark != NULL;
    log_mark_close(mark);
    return is_read;
}

void log_mark_close(struct log_mark *mark)
{
    if (mark != NULL && mark->file != NULL) {
        mark->files->close(mark->file);
    }
    free(mark);
}

bool log_mark_store(struct log_mark *mark, struct log_end end, struct error *error)
{
    mark->sequence++;
    return write_slot(mark, end, error);
}

uint64_t log_mark_sequence(const struct log_mark *mark)
{
    return mark->sequence;
}

unsigned log_mark_valid_slots(const struct log_mark *mark)
{
    return mark->valid_slots;
}

/* Compares the log's actual end with the end that the mark recorded. Entries were lost only if the
 * log has both an earlier last entry and a lower batch number. Either sign alone can be harmless:
 * - The last entry is earlier if Raft truncated the log and the mark is not updated yet. But a
 *   truncation writes a new batch, so the batch number is then higher.
 * - The batch number can be lower because numbering restarts in an empty log. An older release,
 *   which ignores the mark, may then have appended to that log.
 *
 * An empty log (end.batch == 0) never counts as a loss, because a snapshot must have replaced its
 * entries. If the log had lost all its entries instead, opening it would already have failed
 * (log_store_options.begun). */
bool log_mark_shows_loss(struct log_end marked, struct log_end end)
{
    bool is_behind = end.term != marked.term ? end.term < marked.term : end.index < marked.index;
    return end.batch != 0 && end.batch < marked.batch && is_behind;
}
