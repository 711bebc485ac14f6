/*
 * overlay.h - changes that stand in front of the state database: what was put and removed, by
 * (kind, key).
 *
 * Purpose: gets and scans see changes before they are written, and a record is written once,
 * however often it changed. One overlay holds what a commit is going to make, larger ones what the
 * database does not have yet (recent.h).
 *
 * Epochs: overlay_freeze ends one. What the overlay held then can still be read, by its number,
 * while changes go on.
 *
 * Ownership: put copies key and value, which may be views of the overlay itself. What is shown of
 * the newest epoch is valid until the next change, what is shown of an older one until reset.
 * Memory: given back at reset, but for `kept_bytes` and the table. Threads: one changes it; others
 * may read older epochs beside it if a lock of the owner's keeps them apart from changes, and all
 * fetches from each other, until it is settled. The thread that changes it finds without that lock.
 */
#ifndef STORAGE_OVERLAY_H
#define STORAGE_OVERLAY_H

#include "base/bytes.h"

struct overlay;

struct overlay *overlay_new(size_t kept_bytes);
/* For as many changes as take so much: its table does not grow on the way. All of it is kept. */
struct overlay *overlay_new_large(size_t bytes);
void overlay_free(struct overlay *overlay);
/* No change comes any more: finds and fetches only read from now on, beside each other. */
void overlay_settle(struct overlay *overlay);
/* Forgets all changes. */
void overlay_reset(struct overlay *overlay);

/* A key with its hash, which is computed once for all overlays that are asked. */
struct overlay_key {
    uint64_t hash;
    struct bytes key;
    uint8_t kind;
};
struct overlay_key overlay_key_of(uint8_t kind, struct bytes key);

void overlay_put(struct overlay *overlay, const struct overlay_key *key, struct bytes value);
void overlay_remove(struct overlay *overlay, const struct overlay_key *key);
/* Makes the changes of `from`, too. */
void overlay_take_over(struct overlay *overlay, const struct overlay *from);
/* Makes each change of one kind in the overlay that `pick` returns for the hash of its key. */
void overlay_distribute(const struct overlay *from, uint8_t kind,
                        struct overlay *(*pick)(void *context, uint64_t hash), void *context);

#define OVERLAY_NEWEST UINT32_MAX
/* Returns the number of the epoch that ends; the first one is 1. Without a change since, the same
 * one again. */
uint32_t overlay_freeze(struct overlay *overlay);

enum overlay_found { OVERLAY_UNCHANGED, OVERLAY_PUT, OVERLAY_REMOVED };
enum overlay_found overlay_find(const struct overlay *overlay, const struct overlay_key *key,
                                uint32_t epoch, struct bytes *value);

/* Have the processor fetch what a find is going to read, while it does something else: for a key
 * that is likely not there; for one that is; and for that one again, when its place has come. */
void overlay_expect(const struct overlay *overlay, uint64_t hash);
void overlay_expect_place(const struct overlay *overlay, uint64_t hash);
void overlay_expect_entry(const struct overlay *overlay, uint64_t hash);

size_t overlay_count(const struct overlay *overlay);
/* The memory that the changes take. */
size_t overlay_bytes(const struct overlay *overlay);

/* One changed record. */
struct overlay_record {
    struct bytes kind_and_key; /* the kind byte, then the key: as the database has it */
    struct bytes value;
    bool removed;
};

struct overlay_range {
    uint8_t kind;
    struct bytes from; /* from <= key, or from < key */
    struct bytes to;   /* key < to, unless it is empty */
    bool after_from;
    bool back;            /* the last record first */
    uint32_t since_epoch; /* only what has changed after it; 0: all */
    uint32_t epoch;       /* as it was then, or OVERLAY_NEWEST */
};
/* The first `limit` records of the range, in its order; fewer: there are no more. */
size_t overlay_fetch(struct overlay *overlay, const struct overlay_range *range,
                     struct overlay_record *records, size_t limit);
/* The same, but it passes no more than OVERLAY_PASSED entries that are of other epochs, for whoever
 * keeps others waiting meanwhile: then *range is what is left of it, and *more is set. */
#define OVERLAY_PASSED 1024u
size_t overlay_fetch_some(struct overlay *overlay, struct overlay_range *range,
                          struct overlay_record *records, size_t limit, bool *more);

#endif
