/*
 * overlay.c - an open-addressing hash table whose entries are allocated from an arena (chunks.h).
 * Each kind of record also has a sorted index (overlay_order.h).
 *
 * Invariants: a key has at most one entry, and at most half of the slots are used. Entries never
 * move and are not deleted before a reset, because a removal is stored as a tombstone. Probing can
 * therefore stop at the first empty slot.
 *
 * One byte of each hash is stored in a separate array of tags. That array is small enough to stay
 * in the CPU cache, and a lookup of an absent key usually reads nothing else.
 *
 * Changes belong to numbered epochs. overlay_freeze ends the current epoch, and a reader can then
 * look up the versions as of that epoch while changes continue.
 *
 * A put of an existing key overwrites the value in place if it fits, so a thousand changes to one
 * stock level need memory for only one value. A value from an older epoch is never overwritten,
 * because a reader may be using it.
 */
#include "overlay.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "base/hash.h"
#include "chunks.h"
#include "large_pages.h"
#include "overlay_entry.h"
#include "overlay_order.h"

#define KINDS         256
#define INITIAL_SLOTS 1024u
/* The minimum size assumed for a change when a hash table is sized in advance. */
#define BYTES_PER_SLOT 64u
/* Smaller overlays use ordinary chunks, because one huge page could exceed their whole size. */
#define HUGE_PAGE_THRESHOLD_BYTES (4 * LARGE_PAGE_BYTES)

struct overlay {
    uint8_t *tags; /* 0 marks an empty slot */
    struct overlay_entry **entries;
    size_t slot_count; /* a power of two */
    size_t min_slots;
    size_t count;
    uint32_t epoch;
    bool has_changed;                    /* true if the current epoch has a change */
    struct overlay_order *orders[KINDS]; /* NULL until the first change of that kind */
    struct chunks memory;
};

/* Mixes the kind into the hash. The multiplier, 2^64 divided by the golden ratio, spreads it over
 * all bits. */
struct overlay_key overlay_key_of(uint8_t kind, struct bytes key)
{
    return (struct overlay_key){
        .hash = hash128_of(key).low ^ (uint64_t)kind * UINT64_C(0x9e3779b97f4a7c15),
        .key = key,
        .kind = kind,
    };
}

/* ---- the table ---- */

static size_t table_bytes(size_t slot_count)
{
    return slot_count * (sizeof(uint8_t) + sizeof(struct overlay_entry *));
}

/* Allocates the tags, followed by the entry pointers, in one block. */
static void allocate_slots(struct overlay *overlay, size_t count)
{
    overlay->slot_count = count;
    overlay->tags = large_pages_alloc(table_bytes(count));
    overlay->entries = (void *)(overlay->tags + count);
}

/* Returns a nonzero tag, taken from hash bits that do not determine the slot. */
static uint8_t tag_of(uint64_t hash)
{
    return (uint8_t)(hash >> 56 | 1);
}

static bool is_key(const struct overlay_entry *entry, const struct overlay_key *key)
{
    return entry->hash == key->hash && entry->key_len == key->key.len + 1 &&
           entry->kind_and_key[0] == key->kind && bytes_equal(overlay_entry_key(entry), key->key);
}

/* Returns the slot of the key's entry, or the empty slot where it would be inserted. */
static size_t slot_of(const struct overlay *overlay, const struct overlay_key *key)
{
    size_t mask = overlay->slot_count - 1;
    size_t at = (size_t)key->hash & mask;
    uint8_t tag = tag_of(key->hash);
    while (overlay->tags[at] != 0 &&
           !(overlay->tags[at] == tag && is_key(overlay->entries[at], key))) {
        at = (at + 1) & mask;
    }
    return at;
}

static void grow(struct overlay *overlay)
{
    uint8_t *old_tags = overlay->tags;
    struct overlay_entry **old_entries = overlay->entries;
    size_t old_count = overlay->slot_count;
    allocate_slots(overlay, old_count * 2);
    size_t mask = overlay->slot_count - 1;
    for (size_t i = 0; i < old_count; i++) {
        if (old_tags[i] != 0) {
            size_t at = (size_t)old_entries[i]->hash & mask;
            while (overlay->tags[at] != 0) {
                at = (at + 1) & mask;
            }
            overlay->tags[at] = old_tags[i];
            overlay->entries[at] = old_entries[i];
        }
    }
    large_pages_free(old_tags, table_bytes(old_count));
}

/* Allocates an entry with its key and first value adjacent, because a lookup reads both. */
static struct overlay_entry *new_entry(struct overlay *overlay, const struct overlay_key *key,
                                       struct bytes value)
{
    size_t key_len = key->key.len + 1;
    struct overlay_entry *entry =
        chunks_alloc(&overlay->memory, sizeof *entry + key_len + value.len);
    uint8_t *memory = entry->kind_and_key + key_len;
    *entry = (struct overlay_entry){
        .current = {.value = memory, .value_len = (uint32_t)value.len, .epoch = overlay->epoch},
        .hash = key->hash,
        .value_capacity = (uint32_t)value.len,
        .key_len = (uint32_t)key_len,
    };
    entry->kind_and_key[0] = key->kind;
    if (key->key.len > 0) {
        memcpy(entry->kind_and_key + 1, key->key.data, key->key.len);
    }
    if (value.len > 0) {
        memcpy(memory, value.data, value.len);
    }
    return entry;
}

/* Starts a new version of the entry, and preserves the current one for readers of its epoch. */
static void begin_version(struct overlay *overlay, struct overlay_entry *entry)
{
    struct overlay_version *older = chunks_alloc(&overlay->memory, sizeof *older);
    *older = entry->current;
    entry->current = (struct overlay_version){.older = older, .epoch = overlay->epoch};
    entry->value_capacity = 0;
}

static void set_value(struct overlay *overlay, struct overlay_entry *entry, struct bytes value)
{
    if (entry->value_capacity < value.len) {
        /* Leave spare capacity, because records with lines or texts vary slightly in length. */
        size_t capacity = value.len + value.len / 4;
        uint8_t *memory = chunks_alloc(&overlay->memory, capacity);
        memcpy(memory, value.data, value.len);
        entry->current.value = memory;
        entry->value_capacity = (uint32_t)capacity;
    } else if (value.len > 0) {
        memmove((uint8_t *)(uintptr_t)entry->current.value, value.data, value.len);
    }
    entry->current.value_len = (uint32_t)value.len;
}

static void apply_change(struct overlay *overlay, const struct overlay_key *key, struct bytes value,
                         bool removed)
{
    assert(key->key.len < UINT32_MAX && value.len < UINT32_MAX / 2);
    size_t slot = slot_of(overlay, key);
    struct overlay_entry *entry;
    if (overlay->tags[slot] == 0) {
        entry = new_entry(overlay, key, value);
        overlay->tags[slot] = tag_of(key->hash);
        overlay->entries[slot] = entry;
        if (overlay->orders[key->kind] == NULL) {
            overlay->orders[key->kind] = order_new();
        }
        order_add(overlay->orders[key->kind], entry);
        overlay->count++;
        if (overlay->count * 2 > overlay->slot_count) {
            grow(overlay);
        }
    } else {
        entry = overlay->entries[slot];
        if (entry->current.epoch != overlay->epoch) {
            begin_version(overlay, entry);
        }
        set_value(overlay, entry, value);
    }
    entry->current.removed = removed;
    overlay->has_changed = true;
}

/* ---- the interface ---- */

static struct overlay *new_overlay(size_t kept_bytes, size_t min_slots)
{
    struct overlay *overlay = memory_zalloc(sizeof *overlay);
    overlay->min_slots = min_slots;
    allocate_slots(overlay, min_slots);
    overlay->memory.kept_bytes = kept_bytes;
    overlay->epoch = 1;
    return overlay;
}

struct overlay *overlay_new(size_t kept_bytes)
{
    return new_overlay(kept_bytes, INITIAL_SLOTS);
}

struct overlay *overlay_new_large(size_t bytes)
{
    size_t slots = INITIAL_SLOTS;
    while (slots < bytes / BYTES_PER_SLOT) {
        slots *= 2;
    }
    struct overlay *overlay = new_overlay(bytes, slots);
    overlay->memory.are_large = bytes >= HUGE_PAGE_THRESHOLD_BYTES;
    return overlay;
}

void overlay_free(struct overlay *overlay)
{
    for (size_t kind = 0; kind < KINDS; kind++) {
        if (overlay->orders[kind] != NULL) {
            order_free(overlay->orders[kind]);
        }
    }
    chunks_free(&overlay->memory);
    large_pages_free(overlay->tags, table_bytes(overlay->slot_count));
    free(overlay);
}

void overlay_finish_sorting(struct overlay *overlay)
{
    for (size_t kind = 0; kind < KINDS; kind++) {
        if (overlay->orders[kind] != NULL) {
            order_sort_pending(overlay->orders[kind]);
        }
    }
}

void overlay_reset(struct overlay *overlay)
{
    if (overlay->count == 0) {
        return;
    }
    /* Shrink a mostly empty table, which an earlier, very large log entry may have grown. */
    if (overlay->count < overlay->slot_count / 16 && overlay->slot_count > overlay->min_slots) {
        large_pages_free(overlay->tags, table_bytes(overlay->slot_count));
        allocate_slots(overlay, overlay->min_slots);
    } else {
        memset(overlay->tags, 0, overlay->slot_count);
    }
    for (size_t kind = 0; kind < KINDS; kind++) {
        if (overlay->orders[kind] != NULL) {
            order_clear(overlay->orders[kind]);
        }
    }
    overlay->count = 0;
    overlay->epoch = 1;
    chunks_clear(&overlay->memory);
}

void overlay_put(struct overlay *overlay, const struct overlay_key *key, struct bytes value)
{
    apply_change(overlay, key, value, false);
}

void overlay_remove(struct overlay *overlay, const struct overlay_key *key)
{
    apply_change(overlay, key, bytes_of(NULL, 0), true);
}

void overlay_prefetch_tag(const struct overlay *overlay, uint64_t hash)
{
    __builtin_prefetch(&overlay->tags[(size_t)hash & (overlay->slot_count - 1)]);
}

static void overlay_prefetch_slot(const struct overlay *overlay, uint64_t hash)
{
    overlay_prefetch_tag(overlay, hash);
    __builtin_prefetch(&overlay->entries[(size_t)hash & (overlay->slot_count - 1)]);
}

static void overlay_prefetch_entry(const struct overlay *overlay, uint64_t hash)
{
    size_t mask = overlay->slot_count - 1;
    for (size_t at = (size_t)hash & mask; overlay->tags[at] != 0; at = (at + 1) & mask) {
        if (overlay->tags[at] == tag_of(hash)) {
            overlay_entry_prefetch(overlay->entries[at]);
            return;
        }
    }
}

static void copy_entry(struct overlay *overlay, const struct overlay_entry *entry)
{
    const struct overlay_key key = {entry->hash, overlay_entry_key(entry), entry->kind_and_key[0]};
    apply_change(overlay, &key, bytes_of(entry->current.value, entry->current.value_len),
                 entry->current.removed);
}

/* Copies the entries of a run, which is one array of the sorted index (overlay_order.h). Their
 * target slots are rarely in the CPU cache, so all of them are prefetched first. */
static void merge_run(struct overlay *overlay, const struct order_run *run)
{
    for (size_t i = 0; i < run->count; i++) {
        overlay_prefetch_slot(overlay, run->items[i].entry->hash);
    }
    for (size_t i = 0; i < run->count; i++) {
        overlay_prefetch_entry(overlay, run->items[i].entry->hash);
    }
    for (size_t i = 0; i < run->count; i++) {
        copy_entry(overlay, run->items[i].entry);
    }
}

/* Copies the entries of one kind, roughly in insertion order. Keys that begin with a timestamp then
 * arrive almost sorted. */
static void merge_kind(struct overlay *overlay, const struct overlay_order *from)
{
    if (from != NULL) {
        for (size_t i = 0; i < from->run_count; i++) {
            merge_run(overlay, &from->runs[i]);
        }
        merge_run(overlay, &from->unsorted);
    }
}

void overlay_merge(struct overlay *overlay, const struct overlay *from)
{
    for (size_t kind = 0; kind < KINDS; kind++) {
        merge_kind(overlay, from->orders[kind]);
    }
}

void overlay_visit(const struct overlay *from, uint8_t kind, overlay_visitor visit, void *context)
{
    const struct overlay_order *order = from->orders[kind];
    if (order == NULL) {
        return;
    }
    /* Visit each sorted run, and then the unsorted entries. */
    for (size_t i = 0; i <= order->run_count; i++) {
        const struct order_run *run = i < order->run_count ? &order->runs[i] : &order->unsorted;
        for (size_t k = 0; k < run->count; k++) {
            const struct overlay_entry *entry = run->items[k].entry;
            const struct overlay_key key = {entry->hash, overlay_entry_key(entry), kind};
            visit(context, &key, bytes_of(entry->current.value, entry->current.value_len),
                  entry->current.removed);
        }
    }
}

uint32_t overlay_freeze(struct overlay *overlay)
{
    /* Start a new epoch only after a change, so that a read-only workload cannot exhaust the epoch
     * numbers. Epoch 1 is ended even without a change, so that the result is never 0. */
    if (overlay->has_changed || overlay->epoch == 1) {
        assert(overlay->epoch < OVERLAY_NEWEST - 1);
        overlay->epoch++;
        overlay->has_changed = false;
    }
    return overlay->epoch - 1;
}

/* Returns the entry's version as of `epoch`, or NULL if the entry was created later. */
static const struct overlay_version *version_at(const struct overlay_entry *entry, uint32_t epoch)
{
    const struct overlay_version *version = &entry->current;
    while (version != NULL && version->epoch > epoch) {
        version = version->older;
    }
    return version;
}

enum overlay_found overlay_find(const struct overlay *overlay, const struct overlay_key *key,
                                uint32_t epoch, struct bytes *value)
{
    size_t slot = slot_of(overlay, key);
    const struct overlay_version *version =
        overlay->tags[slot] != 0 ? version_at(overlay->entries[slot], epoch) : NULL;
    if (version == NULL) {
        return OVERLAY_UNCHANGED;
    }
    *value = bytes_of(version->value, version->value_len);
    return version->removed ? OVERLAY_REMOVED : OVERLAY_PUT;
}

size_t overlay_count(const struct overlay *overlay)
{
    return overlay->count;
}

bool overlay_is_crowded(const struct overlay *overlay)
{
    size_t capacity = overlay->min_slots / 2;
    return overlay->count >= capacity - capacity / 16;
}

size_t overlay_bytes(const struct overlay *overlay)
{
    return overlay->memory.bytes + table_bytes(overlay->slot_count) +
           overlay->count * sizeof(struct order_item);
}

/* Narrows the range to the keys that follow this entry in scan order. */
static void narrow_range(struct overlay_range *range, const struct overlay_entry *entry)
{
    if (range->back) {
        range->to = overlay_entry_key(entry);
    } else {
        range->from = overlay_entry_key(entry);
        range->after_from = true;
    }
}

size_t overlay_fetch_some(struct overlay *overlay, struct overlay_range *range,
                          struct overlay_record *records, size_t limit, bool *more)
{
    struct overlay_order *order = overlay->orders[range->kind];
    *more = false;
    if (order == NULL) {
        return 0;
    }
    const struct order_range keys = {range->from, range->to, range->after_from, range->back};
    struct order_walk walk;
    order_walk_begin(&walk, order, &keys);
    size_t count = 0;
    size_t skipped = 0;
    while (count < limit) {
        const struct overlay_entry *entry = order_walk_next(&walk);
        if (entry == NULL) {
            break;
        }
        const struct overlay_version *version = version_at(entry, range->epoch);
        /* Return the entry if it existed at range->epoch and that version is newer than
         * since_epoch. */
        if (version != NULL && version->epoch > range->since_epoch) {
            records[count++] = (struct overlay_record){
                .kind_and_key = bytes_of(entry->kind_and_key, entry->key_len),
                .value = bytes_of(version->value, version->value_len),
                .removed = version->removed,
            };
            continue;
        }
        skipped++;
        /* After skipping many entries, return early with a narrowed range, so that the caller
         * can release its lock. Do not stop at an empty key: a backward scan would use that key as
         * `to`, and an empty `to` means no bound. */
        if (skipped == OVERLAY_MAX_SKIPPED && overlay_entry_key(entry).len > 0) {
            narrow_range(range, entry);
            *more = true;
            break;
        }
    }
    return count;
}

size_t overlay_fetch(struct overlay *overlay, const struct overlay_range *range,
                     struct overlay_record *records, size_t limit)
{
    struct overlay_range rest = *range;
    size_t count = 0;
    bool more = true;
    while (more && count < limit) {
        count += overlay_fetch_some(overlay, &rest, records + count, limit - count, &more);
    }
    return count;
}
