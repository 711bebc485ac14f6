/*
 * overlay_entry.h - a changed record as an overlay keeps it: what overlay.c and its order share.
 */
#ifndef STORAGE_OVERLAY_ENTRY_H
#define STORAGE_OVERLAY_ENTRY_H

#include <stdbool.h>

#include "base/bytes.h"

/* What a record was before a later epoch changed it. */
struct overlay_version {
    const uint8_t *value;
    const struct overlay_version *older;
    uint32_t value_len;
    uint32_t epoch;
    bool removed;
};

struct overlay_entry {
    struct overlay_version now;
    uint64_t hash;
    uint32_t value_capacity; /* of the memory that now.value views */
    uint32_t key_len;        /* with the kind */
    uint8_t kind_and_key[];
};

static inline struct bytes overlay_entry_key(const struct overlay_entry *entry)
{
    return bytes_of(entry->kind_and_key + 1, entry->key_len - 1);
}

/* Has the processor fetch it, with as much of key and value as most have. */
static inline void overlay_entry_expect(const struct overlay_entry *entry)
{
    const size_t cache_line = 64;
    for (size_t line = 0; line < 3; line++) {
        __builtin_prefetch((const void *)((uintptr_t)entry + line * cache_line));
    }
}

#endif
