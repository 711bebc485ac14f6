/*
 * log_store.h - the Raft log on disk. The log consists of preallocated segment files that hold
 * batches of entries. Each batch takes one write and one sync, and its CRC-32C is chained to that
 * of the previous batch.
 *
 * A batch is written only after the previous one has been synced. Recovery relies on this:
 * - An invalid batch that is followed by another batch is corruption. Opening fails, and the error
 *   names the file, the offset and the remedy.
 * - An invalid last batch that could be a torn write is dropped and reported (see also log_mark.h).
 * - An invalid last batch that was written completely is corruption as well. log_batch.h explains
 *   how the last two cases are distinguished.
 *
 * Truncation is implicit, as in Raft: a batch that begins at or before the last index supersedes
 * all entries from its first index on. Nothing is overwritten on disk.
 *
 * The log need not begin at index 1. Segments that the manifest's snapshot covers
 * (data_directory.h) are trimmed. After a snapshot from another node is installed, the log restarts
 * right after it. The flag `begun` records that the log has held an entry. It distinguishes a new,
 * empty log from a log whose files were lost.
 *
 * Ownership: appended entries are written to disk before the call returns.
 *
 * Threads: only one thread may append and reset. Closing must not overlap with any other call. All
 * other functions, including log_store_trim, may be called from any thread. A read that races with
 * a trim either returns the entries or reports that they were trimmed.
 *
 * Memory: 32 bytes for each batch in the log.
 *
 * Errors: after a failed write, sync or removal, all later operations fail, including reads.
 */
#ifndef STORAGE_LOG_STORE_H
#define STORAGE_LOG_STORE_H

#include "base/bytes.h"
#include "base/error.h"
#include "storage/file.h"

struct log_store;

struct log_record {
    uint64_t index;
    uint64_t term;
    uint8_t type;
    struct bytes data;
};

struct log_store_options {
    const struct file_system *files;
    const char *directory;
    uint64_t cluster_id;
    uint64_t segment_bytes; /* size of new segments; 0 selects LOG_SEGMENT_BYTES */

    /* Values from the manifest: the last entry of the snapshot (0 if there is no snapshot), and
     * data_directory_log_begun. */
    uint64_t snapshot_index;
    uint64_t snapshot_term;
    bool begun;
    /* A callback that durably records that the log has held an entry, so that `begun` is true at
     * the next start. It is called only if `begun` is false, after the log's first entry is
     * durable and before that entry becomes visible. It runs in log_store_open or on the
     * appending thread. Returning false is fatal. If this is NULL, a lost log cannot be
     * distinguished from a new one. */
    bool (*begin)(void *context, struct error *error);
    void *begin_context;
};

/* Called for each record in the order of writing, so that startup reads the log only once. If an
 * index repeats, the log was truncated there: the new record supersedes all earlier records with
 * that index or a higher one. The visitor may also see records that do not end up in the log: only
 * the records between the opened log's first and last index are valid. record->data is valid only
 * during the call. */
typedef bool (*log_store_visit)(void *context, const struct log_record *record,
                                struct error *error);

/*
 * Opens and verifies the whole log, and passes its records to `visit`, which may be NULL. The
 * directory must exist.
 *
 * On success, the log is durable and continues the snapshot: its first index is at most
 * snapshot_index + 1, and its last index is at least snapshot_index. Opening may discard a torn
 * batch, or a whole log that a snapshot has superseded. *dropped then describes what was discarded.
 * If nothing was discarded, its message is empty. `dropped` may be NULL.
 */
struct log_store *log_store_open(const struct log_store_options *options, log_store_visit visit,
                                 void *context, struct error *dropped, struct error *error);
/* Passes the log's records to `visit` as log_store_open does, but changes nothing on disk. */
[[nodiscard]] bool log_store_scan(const struct log_store_options *options, log_store_visit visit,
                                  void *context, struct error *error);
void log_store_close(struct log_store *store);

/*
 * Truncates the log at records[0].index, appends the records and syncs them. They are durable when
 * this returns true.
 *
 * There must be at least one record. The indexes must be consecutive, and start between the log's
 * first index and its last index + 1. Each record may have up to LIMIT_ENTRY_BYTES. Records that
 * exceed LIMIT_LOG_BATCH_BYTES together are split into batches, each with its own write and sync.
 */
[[nodiscard]] bool log_store_append(struct log_store *store, const struct log_record *records,
                                    size_t count, struct error *error);
/*
 * Reads records starting at first_index, up to max_count records and max_bytes of data. It reads at
 * least one record, but may stop before those limits, so continue with the next index. The records'
 * data is stored in `memory`, which grows to at most max_bytes plus one batch.
 *
 * Returns the number of records. Returns 0 and sets the error if the index is not in the log (see
 * log_store_is_trimmed), or if the disk does not return the data that was written.
 */
size_t log_store_read(struct log_store *store, uint64_t first_index, size_t max_count,
                      size_t max_bytes, struct log_record *records, struct buffer *memory,
                      struct error *error);
/* Returns true if `index` is below the log's first index. Once true, this stays true. */
bool log_store_is_trimmed(const struct log_store *store, uint64_t index);

/* Removes the segments whose entries are all at or below up_to_index, which a stored snapshot must
 * cover. The remaining log begins at or below up_to_index + 1. The segment with the last entry is
 * always kept. This can be slow, because each removal is synced and throttled (log_segments.h). */
[[nodiscard]] bool log_store_trim(struct log_store *store, uint64_t up_to_index,
                                  struct error *error);
/* Removes all segments after a snapshot has been installed (data_directory_install). The log
 * continues at index + 1, and `begun` becomes false again. */
[[nodiscard]] bool log_store_reset(struct log_store *store, uint64_t index, struct error *error);

/* Describes a segment file for verification (file_check.h). */
struct log_segment_extent {
    uint64_t number;
    uint64_t written_bytes; /* end of the last batch that has not been superseded */
    bool is_last;           /* more batches may be appended to it */
};
/* Finds the first segment in use whose number is at least `from`. False if there is none. */
bool log_store_next_segment(struct log_store *store, uint64_t from,
                            struct log_segment_extent *extent);
/* Returns the path of a segment file. The caller frees it. */
char *log_store_segment_path(const struct log_store *store, uint64_t number);

/* ---- damaged segments ---- */

/* Tries to repair a log after log_store_open has failed with ERROR_DAMAGED. If all damage is in
 * segments that the snapshot covers, removes those segments and sets *trimmed, and the log can be
 * opened. Otherwise *trimmed is false and nothing changes. Returns false if the disk fails. */
[[nodiscard]] bool log_store_trim_damaged(const struct log_store_options *options, bool *trimmed,
                                          struct error *error);
/* Stops appending to this segment. The next append starts a new segment. A trim can then remove the
 * sealed segment. */
void log_store_seal(struct log_store *store, uint64_t segment);
/* Returns false if the log does not have this segment. Otherwise *next_index is the first entry in
 * a later segment, or 0 if there is none yet. */
bool log_store_locate_segment(struct log_store *store, uint64_t segment, uint64_t *next_index);
/* The batch that made the latest log_store_read fail with ERROR_DAMAGED. */
struct log_damage {
    uint64_t segment;
    uint64_t last_index;
};
struct log_damage log_store_damage(struct log_store *store);

uint64_t
log_store_first_index(const struct log_store *store); /* the next index if the log is empty */
uint64_t
log_store_last_index(const struct log_store *store); /* first index - 1 if the log is empty */
uint64_t log_store_disk_bytes(const struct log_store *store);

/* The last durable entry; all zeros if the log is empty. */
struct log_end {
    uint64_t index;
    uint64_t term;
    uint64_t batch; /* batch number; keeps increasing even after a truncation */
};
struct log_end log_store_end(struct log_store *store);

#endif
