/*
 * tail.h - an in-memory cache of the newest log entries. The replica sends and applies entries from
 * the tail. The tail also holds the only readable copy of entries that are not synced yet.
 *
 * Invariants: the entries are consecutive and end with the last entry of the log. Only durable
 * entries are evicted, so an evicted entry can be read from disk.
 */
#ifndef RAFT_TAIL_H
#define RAFT_TAIL_H

#include "raft/entry.h"

struct tail {
    struct entry **slots; /* ring buffer of references */
    size_t capacity;
    size_t head; /* slot of the oldest entry */
    size_t count;
    size_t bytes;
    uint64_t first_index; /* index of the first entry, or of the next one if the tail is empty */
    size_t max_entries;
    size_t max_bytes;
};

/* Initializes an empty tail. The first entry appended must have the index next_index. */
void tail_init(struct tail *tail, uint64_t next_index, size_t max_entries, size_t max_bytes);
void tail_free(struct tail *tail);

/* Appends the next entry and takes a reference to it. */
void tail_append(struct tail *tail, struct entry *entry);
/* Removes the entries from from_index on. The next entry appended must have that index. */
void tail_truncate(struct tail *tail, uint64_t from_index);
/* Returns a borrowed pointer to the entry, or NULL if the entry is not in the tail. */
struct entry *tail_get(const struct tail *tail, uint64_t index);
/* Evicts the oldest entries while the tail exceeds a limit, but keeps all entries after
 * durable_index. Returns the number of entries evicted. */
size_t tail_evict(struct tail *tail, uint64_t durable_index);

static inline uint64_t tail_next_index(const struct tail *tail)
{
    return tail->first_index + tail->count;
}

#endif
