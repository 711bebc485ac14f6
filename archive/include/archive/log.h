/*
 * log.h - committed log entries in an archive, stored in compressed segments.
 *
 * Errors are reported as described in store.h.
 */
#ifndef ARCHIVE_LOG_H
#define ARCHIVE_LOG_H

#include "archive/catalog.h"
#include "base/hash.h"

/* The maximum size of a segment's entries before compression. */
#define ARCHIVE_SEGMENT_BYTES (32u << 20)

struct archive_entry {
    uint64_t index;
    uint64_t term;
    uint8_t type;          /* enum entry_type (raft/entry.h) */
    int64_t time_ms;       /* ledger time after this entry */
    bool has_digest;       /* true for about one entry per second */
    struct hash128 digest; /* digest of the source node's state after this entry */
    struct bytes data;
};

/* Returns true if the entry contains commands. Entries that only record an election or advance
 * ledger time contain none. */
bool archive_entry_has_commands(const struct archive_entry *entry);

/* Identifies a log entry. Each segment stores the link of the preceding entry, so that a reader can
 * verify that the log is continuous. */
struct archive_link {
    uint64_t index; /* 0 if there is no entry */
    uint64_t term;
    uint32_t crc; /* CRC-32C of the entry's data */
};

struct archive_link archive_link_of(const struct archive_entry *entry);
bool archive_link_equal(struct archive_link a, struct archive_link b);

/* Receives one entry, which is valid only during the call. To stop reading, the callback sets
 * `error` and returns false. */
typedef bool (*archive_visit_entry)(void *context, const struct archive_entry *entry,
                                    struct error *error);

/* Visits the entries after the point's base backup, up to the point, in order and once each.
 * Verifies that each segment continues the previous one. If a segment is damaged or missing, tries
 * every other copy of its entries. Safe to call while an archiver is running. */
[[nodiscard]] bool archive_log_read(struct archive_store *store, const struct archive_point *point,
                                    archive_visit_entry visit, void *context, struct error *error);

/* Like archive_log_read, for the entries from first_index to last_index. The range may be empty. */
[[nodiscard]] bool archive_log_read_range(struct archive_store *store,
                                          const struct archive_timeline *timeline,
                                          uint64_t first_index, uint64_t last_index,
                                          archive_visit_entry visit, void *context,
                                          struct error *error);

/* Visits the entries of one segment. Before the first visit, sets *previous to the entry that
 * precedes the segment. */
[[nodiscard]] bool archive_segment_read(struct archive_store *store, uint64_t timeline,
                                        const struct archive_segment *segment,
                                        struct archive_link *previous, archive_visit_entry visit,
                                        void *context, struct error *error);

/* ---- writing ---- */

/* Consecutive entries that will become a segment. Zero-initialize it, then call
 * archive_batch_reset. */
struct archive_batch {
    struct archive_link previous;
    struct archive_link last; /* equals `previous` while the batch is empty */
    uint64_t first_index;
    int64_t last_ms;
    size_t count;
    struct buffer entries;
};

/* Empties the batch. Its first entry will follow `previous`. If previous.index is 0, the batch
 * starts a new run of consecutive entries. */
void archive_batch_reset(struct archive_batch *batch, struct archive_link previous);
void archive_batch_add(struct archive_batch *batch, const struct archive_entry *entry);
/* Appends the entries of `next`, which must directly follow those of `batch`. */
void archive_batch_append(struct archive_batch *batch, const struct archive_batch *next);
/* Stores a non-empty batch as a segment, and fills in `segment`. */
[[nodiscard]] bool archive_batch_put(struct archive_store *store, uint64_t timeline,
                                     uint64_t writer, const struct archive_batch *batch,
                                     struct archive_segment *segment, struct error *error);
void archive_batch_free(struct archive_batch *batch);

#endif
