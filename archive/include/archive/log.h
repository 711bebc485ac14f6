/*
 * log.h - committed log entries in an archive, stored in compressed segments.
 *
 * Errors: as in store.h.
 */
#ifndef ARCHIVE_LOG_H
#define ARCHIVE_LOG_H

#include "archive/catalog.h"
#include "base/hash.h"

/* Write a segment before its entries exceed this size. */
#define ARCHIVE_SEGMENT_BYTES (32u << 20)

struct archive_entry {
    uint64_t index;
    uint64_t term;
    uint8_t type;          /* enum entry_type (raft/entry.h) */
    int64_t time_ms;       /* ledger time after this entry */
    bool has_digest;       /* true for some entries: about one per second */
    struct hash128 digest; /* of the source node's state after this entry */
    struct bytes data;
};

/* False for the entries that a cluster writes to elect a leader or to let time pass. */
bool archive_entry_has_commands(const struct archive_entry *entry);

/* Identifies an entry, for checking that another one follows it. */
struct archive_link {
    uint64_t index; /* 0: none */
    uint64_t term;
    uint32_t crc; /* CRC-32C of its data */
};

struct archive_link archive_link_of(const struct archive_entry *entry);
bool archive_link_equal(struct archive_link a, struct archive_link b);

/* The entry is valid during the call. Returns false, with an error, to stop. */
typedef bool (*archive_visit_entry)(void *context, const struct archive_entry *entry,
                                    struct error *error);

/* Visits the entries after the point's base backup, up to the point, in order and once each.
 * Verifies that each segment continues the previous one. If a segment is damaged or gone, every
 * other copy of its entries is tried. An archiver may be running. */
bool archive_log_read(struct archive_store *store, const struct archive_point *point,
                      archive_visit_entry visit, void *context, struct error *error);

/* The same for the entries from first_index to last_index, which may be none. */
bool archive_log_read_range(struct archive_store *store, const struct archive_timeline *timeline,
                            uint64_t first_index, uint64_t last_index, archive_visit_entry visit,
                            void *context, struct error *error);

/* Visits the entries of one segment. *previous is set, before the first visit, to the entry that
 * the segment follows. */
bool archive_segment_read(struct archive_store *store, uint64_t timeline,
                          const struct archive_segment *segment, struct archive_link *previous,
                          archive_visit_entry visit, void *context, struct error *error);

/* ---- writing ---- */

/* Consecutive entries that will become a segment. Zero-initialize, then archive_batch_reset. */
struct archive_batch {
    struct archive_link previous;
    struct archive_link last; /* equals `previous` while the batch is empty */
    uint64_t first_index;
    int64_t last_ms;
    size_t count;
    struct buffer entries;
};

/* Empties the batch. Its first entry will follow `previous`, or start a run if that has index 0. */
void archive_batch_reset(struct archive_batch *batch, struct archive_link previous);
void archive_batch_add(struct archive_batch *batch, const struct archive_entry *entry);
/* Appends a batch that follows this one. */
void archive_batch_append(struct archive_batch *batch, const struct archive_batch *next);
/* Stores a batch that is not empty, and describes the new segment. */
bool archive_batch_put(struct archive_store *store, uint64_t timeline, uint64_t writer,
                       const struct archive_batch *batch, struct archive_segment *segment,
                       struct error *error);
void archive_batch_free(struct archive_batch *batch);

#endif
