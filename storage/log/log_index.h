/*
 * log_index.h - an in-memory index from log entries to their locations on disk. It has one struct
 * log_place for each batch, sorted by the Raft index of the batch's first entry. A batch is a group
 * of entries that were written together.
 *
 * Invariant: the first location begins at entry `before` + 1, and each further one begins where the
 * previous one ends. A batch that begins at or before the last entry supersedes all entries from
 * there on (Raft's truncation). A location may therefore cover only a prefix of its batch's
 * entries.
 *
 * Memory: 32 bytes per batch, regardless of the entries' size. The array shrinks when old batches
 * are dropped. Threads: the caller provides any locking.
 */
#ifndef STORAGE_LOG_INDEX_H
#define STORAGE_LOG_INDEX_H

#include <stddef.h>
#include <stdint.h>

/* The location of one batch on disk. */
struct log_place {
    uint64_t first_index;
    uint32_t count;
    uint32_t segment;
    uint32_t offset;
    uint32_t length;
    uint32_t crc; /* the batch's checksum, compared when the batch is read back */
};

/* A zeroed struct is an empty log that begins at index 1. */
struct log_index {
    struct log_place *places;
    size_t count;
    size_t capacity;
    uint64_t before; /* the Raft index just before the first entry; valid in an empty log too */
};

/* Removes all locations. The next entry will have the Raft index `first_index`. */
void log_index_begin(struct log_index *index, uint64_t first_index);
/* Adds a batch, superseding any entries from its first index on. The batch must not begin after the
 * last index + 1. If it begins before the first entry, it becomes the new start of the log. */
void log_index_put(struct log_index *index, const struct log_place *place);
/* Drops the locations in all segments before `segment`. */
void log_index_drop(struct log_index *index, uint32_t segment);
uint64_t log_index_first(const struct log_index *index); /* the next index if the log is empty */
uint64_t log_index_last(const struct log_index *index);  /* first index - 1 if the log is empty */
/* Returns the location of the batch that holds the entry, or NULL. The locations of later batches
 * follow it in the array. */
const struct log_place *log_index_find(const struct log_index *index, uint64_t entry_index);
void log_index_free(struct log_index *index);

#endif
