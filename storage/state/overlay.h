/*
 * overlay.h - an in-memory table of puts and removals, keyed by kind and key, that takes precedence
 * over the state database.
 *
 * An overlay lets gets and scans see changes before they are written. It also saves writes: a
 * record that has changed many times is written only once. One overlay holds the uncommitted
 * changes, and larger ones serve as memtables (memtables.h).
 *
 * Epochs: overlay_freeze ends the current epoch. Readers can use the epoch's number to see the
 * overlay as it was at that time, while changes continue.
 *
 * Ownership: overlay_put copies the key and the value, which may point into the overlay itself. A
 * value from the newest epoch is valid until the next change. A value from an older epoch is valid
 * until overlay_reset.
 *
 * Memory: overlay_reset keeps the hash table, and up to kept_bytes (see overlay_new) of the memory
 * for entries. It frees the rest.
 *
 * Threads: one thread makes changes, and may call overlay_find without locking. Other threads may
 * read older epochs if the owner provides a lock. That lock must exclude changes during a read, and
 * must serialize all fetches. No lock is needed after overlay_finish_sorting.
 */
#ifndef STORAGE_OVERLAY_H
#define STORAGE_OVERLAY_H

#include "base/bytes.h"

struct overlay;

struct overlay *overlay_new(size_t kept_bytes);
/* Creates an overlay whose hash table is sized in advance for `bytes` of changes. overlay_reset
 * keeps that much memory. */
struct overlay *overlay_new_large(size_t bytes);
void overlay_free(struct overlay *overlay);
/* Finishes sorting after the last change. Finds and fetches then modify nothing, and may run
 * concurrently. */
void overlay_finish_sorting(struct overlay *overlay);
/* Discards all changes. */
void overlay_reset(struct overlay *overlay);

/* A key with its hash, so that a lookup in several overlays computes the hash only once. */
struct overlay_key {
    uint64_t hash;
    struct bytes key;
    uint8_t kind;
};
struct overlay_key overlay_key_of(uint8_t kind, struct bytes key);

void overlay_put(struct overlay *overlay, const struct overlay_key *key, struct bytes value);
void overlay_remove(struct overlay *overlay, const struct overlay_key *key);
/* Applies all changes in `from` to `overlay`. */
void overlay_merge(struct overlay *overlay, const struct overlay *from);
/* Visits the newest change of each record of one kind, in no particular order. */
typedef void (*overlay_visitor)(void *context, const struct overlay_key *key, struct bytes value,
                                bool removed);
void overlay_visit(const struct overlay *from, uint8_t kind, overlay_visitor visit, void *context);

#define OVERLAY_NEWEST UINT32_MAX
/* Ends the current epoch and returns its number, starting at 1. If nothing has changed since the
 * last call, returns the same number again. */
uint32_t overlay_freeze(struct overlay *overlay);

/* Looks up a key as of `epoch`, which may be OVERLAY_NEWEST. OVERLAY_UNCHANGED means that the
 * overlay has no change for the key, and *value is then not set. */
enum overlay_found { OVERLAY_UNCHANGED, OVERLAY_PUT, OVERLAY_REMOVED };
enum overlay_found overlay_find(const struct overlay *overlay, const struct overlay_key *key,
                                uint32_t epoch, struct bytes *value);

/* Prefetches into the CPU cache what overlay_find reads for a key that is probably absent. */
void overlay_prefetch_tag(const struct overlay *overlay, uint64_t hash);

size_t overlay_count(const struct overlay *overlay);
/* Returns true shortly before the hash table outgrows its initial size. Growing it rehashes every
 * entry at once. */
bool overlay_is_crowded(const struct overlay *overlay);
/* Returns the memory used by the changes and the hash table. */
size_t overlay_bytes(const struct overlay *overlay);

/* One changed record. */
struct overlay_record {
    struct bytes kind_and_key; /* the kind byte followed by the key, as stored in RocksDB */
    struct bytes value;
    bool removed;
};

struct overlay_range {
    uint8_t kind;
    struct bytes from; /* lower bound; inclusive unless after_from is set */
    struct bytes to;   /* exclusive upper bound; empty for none */
    bool after_from;
    bool back;            /* descending order */
    uint32_t since_epoch; /* only changes made after this epoch; 0 for all */
    uint32_t epoch;       /* the epoch to read, or OVERLAY_NEWEST */
};
/* Fetches the first `limit` records of the range and returns their number. A smaller number means
 * that the range is exhausted. */
size_t overlay_fetch(struct overlay *overlay, const struct overlay_range *range,
                     struct overlay_record *records, size_t limit);
/* overlay_fetch_some is like overlay_fetch, but bounds the time for which the caller holds a lock.
 * It stops after skipping OVERLAY_MAX_SKIPPED entries of other epochs. It then sets *more, and
 * narrows *range to the remaining keys. */
#define OVERLAY_MAX_SKIPPED 1024u
size_t overlay_fetch_some(struct overlay *overlay, struct overlay_range *range,
                          struct overlay_record *records, size_t limit, bool *more);

#endif
