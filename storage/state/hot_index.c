/*
 * hot_index.c - shards with linear probing. A slot holds a position and a tag, which is the low
 * bits of the hash. The tag alone determines the home slot, so resizing reads no record.
 */
#include "hot_index.h"

#include <assert.h>
#include <stdlib.h>

#include "base/bytes.h"
#include "large_pages.h"

#define TAG_BITS      (64 - HOT_POSITION_BITS)
#define POSITION_MASK ((UINT64_C(1) << HOT_POSITION_BITS) - 1)
#define MIN_SLOTS     16u
/* Large enough for huge pages, and small enough to resize in a few milliseconds. */
#define MAX_SHARD_BYTES (4 * LARGE_PAGE_BYTES)

struct hot_shard {
    uint64_t *slots;
    uint32_t slot_count;
    uint32_t used;
};

struct hot_index {
    uint32_t max_slots; /* of one shard */
    size_t shard_count;
    struct hot_shard shards[];
};

static struct hot_shard new_shard(uint32_t slot_count)
{
    return (struct hot_shard){large_pages_alloc(slot_count * sizeof(uint64_t)), slot_count, 0};
}

static void free_shard(const struct hot_shard *shard)
{
    large_pages_free(shard->slots, shard->slot_count * sizeof(uint64_t));
}

struct hot_index *hot_index_new(size_t max_bytes)
{
    assert(max_bytes >= MIN_SLOTS * sizeof(uint64_t));
    size_t count = (max_bytes + MAX_SHARD_BYTES - 1) / MAX_SHARD_BYTES;
    struct hot_index *index = memory_zalloc(sizeof *index + count * sizeof index->shards[0]);
    index->max_slots = (uint32_t)(max_bytes / count / sizeof(uint64_t));
    index->shard_count = count;
    for (size_t i = 0; i < count; i++) {
        /* The shards fill at the same rate, so different sizes stagger their growth. */
        index->shards[i] = new_shard(MIN_SLOTS + (uint32_t)(i % MIN_SLOTS));
    }
    return index;
}

void hot_index_free(struct hot_index *index)
{
    for (size_t i = 0; i < index->shard_count; i++) {
        free_shard(&index->shards[i]);
    }
    free(index);
}

size_t hot_index_bytes(const struct hot_index *index)
{
    size_t slots = 0;
    for (size_t i = 0; i < index->shard_count; i++) {
        slots += index->shards[i].slot_count;
    }
    return slots * sizeof(uint64_t);
}

static uint32_t tag_of(uint64_t slot)
{
    return (uint32_t)(slot >> HOT_POSITION_BITS);
}

static uint32_t home_of(const struct hot_shard *shard, uint32_t tag)
{
    return (uint32_t)(((uint64_t)tag * shard->slot_count) >> TAG_BITS);
}

static uint32_t after(const struct hot_shard *shard, uint32_t at)
{
    return at + 1 < shard->slot_count ? at + 1 : 0;
}

static uint32_t distance(const struct hot_shard *shard, uint32_t from, uint32_t to)
{
    return to >= from ? to - from : to + shard->slot_count - from;
}

struct hot_search hot_index_search(struct hot_index *index, uint64_t hash)
{
    struct hot_shard *shard = &index->shards[((hash >> 32) * index->shard_count) >> 32];
    uint32_t tag = tag_of(hash << HOT_POSITION_BITS);
    uint32_t home = home_of(shard, tag);
    __builtin_prefetch(&shard->slots[home]);
    return (struct hot_search){shard, tag, home};
}

uint64_t hot_search_next(struct hot_search *search)
{
    for (uint64_t slot; (slot = search->shard->slots[search->next_slot]) != 0;) {
        search->next_slot = after(search->shard, search->next_slot);
        if (tag_of(slot) == search->tag) {
            return slot & POSITION_MASK;
        }
    }
    return 0;
}

static void insert(struct hot_shard *shard, uint64_t slot)
{
    uint32_t at = home_of(shard, tag_of(slot));
    while (shard->slots[at] != 0) {
        at = after(shard, at);
    }
    shard->slots[at] = slot;
    shard->used++;
}

/* Empties a slot, and moves back the later ones that a search could no longer reach. */
static void erase(struct hot_shard *shard, uint32_t hole)
{
    for (uint32_t at = after(shard, hole); shard->slots[at] != 0; at = after(shard, at)) {
        uint32_t home = home_of(shard, tag_of(shard->slots[at]));
        if (distance(shard, home, at) >= distance(shard, hole, at)) {
            shard->slots[hole] = shard->slots[at];
            hole = at;
        }
    }
    shard->slots[hole] = 0;
    shard->used--;
}

static void grow(struct hot_shard *shard, uint32_t max_slots)
{
    const struct hot_shard old = *shard;
    *shard = new_shard(2 * old.slot_count < max_slots ? 2 * old.slot_count : max_slots);
    for (uint32_t at = 0; at < old.slot_count; at++) {
        if (old.slots[at] != 0) {
            insert(shard, old.slots[at]);
        }
    }
    free_shard(&old);
}

/* Removes the first position at or after a slot, and returns it. */
static uint64_t evict(struct hot_shard *shard, uint32_t at)
{
    while (shard->slots[at] == 0) {
        at = after(shard, at);
    }
    uint64_t position = shard->slots[at] & POSITION_MASK;
    erase(shard, at);
    return position;
}

uint64_t hot_index_add(struct hot_index *index, uint64_t hash, uint64_t position)
{
    assert(position != 0 && position <= POSITION_MASK);
    const struct hot_search search = hot_index_search(index, hash);
    struct hot_shard *shard = search.shard;
    uint64_t evicted = 0;
    if (shard->used >= shard->slot_count / 2 && shard->slot_count < index->max_slots) {
        grow(shard, index->max_slots);
    } else if (shard->used >= shard->slot_count / 4 * 3) {
        evicted = evict(shard, search.next_slot);
    }
    insert(shard, hash << HOT_POSITION_BITS | position);
    return evicted;
}

void hot_index_remove(struct hot_index *index, uint64_t hash, uint64_t position)
{
    const struct hot_search search = hot_index_search(index, hash);
    uint32_t at = search.next_slot;
    while ((search.shard->slots[at] & POSITION_MASK) != position) {
        assert(search.shard->slots[at] != 0);
        at = after(search.shard, at);
    }
    erase(search.shard, at);
}
