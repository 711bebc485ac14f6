/*
 * hot_records.c - a cache of recently used records, split into shards. Each shard has two overlays
 * (in-memory hash tables, overlay.h), a young one and an old one. A record that is found in the old
 * overlay is copied to the young one. When the young overlay is full, the old one is emptied and
 * the two swap roles.
 *
 * A shard starts small, so a large cache costs nothing until it is used. The size of a shard is
 * limited, so that growing or emptying one does not stall the caller.
 */
#include "hot_records.h"

#include <stdlib.h>

struct shard {
    struct overlay *young;
    struct overlay *old;
};

struct hot_records {
    size_t bytes; /* size limit of one overlay */
    /* The only kind of record that this cache holds. */
    uint8_t kind;
    uint64_t last_prefetched_hash; /* hash of the last key passed to hot_records_prefetch */
    size_t shard_count;
    struct shard shards[];
};

struct hot_records *hot_records_new(uint8_t kind, size_t bytes)
{
    size_t count = (bytes + HOT_SHARD_BYTES - 1) / HOT_SHARD_BYTES;
    struct hot_records *hot = memory_zalloc(sizeof *hot + count * sizeof hot->shards[0]);
    *hot = (struct hot_records){.bytes = bytes / count, .kind = kind, .shard_count = count};
    for (size_t i = 0; i < count; i++) {
        hot->shards[i] = (struct shard){overlay_new(hot->bytes), overlay_new(hot->bytes)};
    }
    return hot;
}

void hot_records_free(struct hot_records *hot)
{
    for (size_t i = 0; i < hot->shard_count; i++) {
        overlay_free(hot->shards[i].young);
        overlay_free(hot->shards[i].old);
    }
    free(hot);
}

/* Selects the shard by bits 32 to 55 of the hash, which an overlay does not use. */
static struct shard *shard_of(struct hot_records *hot, uint64_t hash)
{
    uint64_t bits = (hash >> 32) & 0xffffff;
    /* Scale the 24 bits to the number of shards, without a division. */
    return &hot->shards[(bits * hot->shard_count) >> 24];
}

static bool is_full(const struct hot_records *hot, const struct shard *shard)
{
    return overlay_bytes(shard->young) >= hot->bytes;
}

/*
 * Returns the young overlay for this hash. If the young overlay is full, first empties the old one
 * and swaps the two. A call invalidates the values returned by hot_records_find.
 */
static struct overlay *writable_overlay(void *context, uint64_t hash)
{
    struct shard *shard = shard_of(context, hash);
    if (is_full(context, shard)) {
        overlay_reset(shard->old);
        *shard = (struct shard){.young = shard->old, .old = shard->young};
    }
    return shard->young;
}

enum overlay_found hot_records_find(struct hot_records *hot, const struct overlay_key *key,
                                    struct bytes *value)
{
    if (key->kind != hot->kind) {
        return OVERLAY_UNCHANGED;
    }
    struct shard *shard = shard_of(hot, key->hash);
    enum overlay_found found = overlay_find(shard->young, key, OVERLAY_NEWEST, value);
    /* OVERLAY_UNCHANGED means that the overlay does not have the key. */
    if (found == OVERLAY_UNCHANGED) {
        found = overlay_find(shard->old, key, OVERLAY_NEWEST, value);
        /* Copy the record to the young overlay, unless that overlay is full. Making space would
         * empty the old overlay, into which `value` points. */
        if (found == OVERLAY_PUT && !is_full(hot, shard)) {
            overlay_put(shard->young, key, *value);
        }
    }
    return found;
}

bool hot_records_prefetch(struct hot_records *hot, const struct overlay_key *key)
{
    if (key->kind != hot->kind) {
        return false;
    }
    overlay_prefetch_slot(shard_of(hot, key->hash)->young, key->hash);
    /*
     * Prefetching takes two steps, because a hash table slot must be read to locate its entry. The
     * previous call prefetched the slot of the previous key, so prefetch that key's entry now.
     */
    overlay_prefetch_entry(shard_of(hot, hot->last_prefetched_hash)->young,
                           hot->last_prefetched_hash);
    hot->last_prefetched_hash = key->hash;
    return true;
}

void hot_records_put(struct hot_records *hot, const struct overlay_key *key, struct bytes value)
{
    if (key->kind == hot->kind) {
        overlay_put(writable_overlay(hot, key->hash), key, value);
    }
}

void hot_records_put_absent(struct hot_records *hot, const struct overlay_key *key)
{
    if (key->kind == hot->kind) {
        overlay_remove(writable_overlay(hot, key->hash), key);
    }
}

void hot_records_commit(struct hot_records *hot, const struct overlay *changes)
{
    overlay_distribute(changes, hot->kind, writable_overlay, hot);
}

size_t hot_records_bytes(const struct hot_records *hot)
{
    size_t bytes = 0;
    for (size_t i = 0; i < hot->shard_count; i++) {
        bytes += overlay_bytes(hot->shards[i].young) + overlay_bytes(hot->shards[i].old);
    }
    return bytes;
}
