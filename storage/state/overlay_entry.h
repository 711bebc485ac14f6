/*
 * overlay_entry.h - an overlay's representation of a changed record, shared by overlay.c and
 * overlay_order.c.
 *
 * An overlay holds changes to records in memory. It divides the changes into numbered epochs, so
 * that a reader can see the records as they were at the end of an earlier epoch (overlay.h).
 */
#ifndef STORAGE_OVERLAY_ENTRY_H
#define STORAGE_OVERLAY_ENTRY_H

#include "base/bytes.h"

/* A record's value in one epoch, linked to its earlier versions. */
struct overlay_version {
    const uint8_t *value;
    const struct overlay_version *older;
    uint32_t value_len;
    uint32_t epoch;
    bool removed;
};

struct overlay_entry {
    struct overlay_version current;
    uint64_t hash;
    uint32_t value_capacity; /* size of the value buffer of `current` */
    uint32_t key_len;        /* includes the kind byte */
    uint8_t kind_and_key[];
};

static inline struct bytes overlay_entry_key(const struct overlay_entry *entry)
{
    return bytes_of(entry->kind_and_key + 1, entry->key_len - 1);
}

/* Prefetches three cache lines, which cover a typical entry with its key and value. */
static inline void overlay_entry_prefetch(const struct overlay_entry *entry)
{
    const size_t cache_line = 64;
    for (size_t line = 0; line < 3; line++) {
        __builtin_prefetch((const void *)((uintptr_t)entry + line * cache_line));
    }
}

#endif
