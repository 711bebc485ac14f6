/*
 * id_filter.c - detects that an order id or request id is not in the database's files. A "set" is a
 * growing series of Bloom filters, each twice as large as the previous one. All bits of a key are
 * in one block, which has the size of a cache line.
 *
 * There are up to two such sets of filters: the active set, which answers lookups, and the set that
 * is being built. The flusher adds its ids to both. The builder thread adds the ids that were in
 * the files when the build began. A build never begins during a flush. The owner thread both does
 * the lookups and switches to the new set (id_filter_switch), so a lookup never uses a set that has
 * been freed.
 *
 * Bits are set under the mutex but read without it, so they are atomic. A key whose bits are not
 * visible yet is still in the memtables, which are searched first. The memtables' mutex ensures
 * that the bits are visible before the key's memtable is dropped.
 */
#include "id_filter.h"

#include <assert.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <unistd.h>

#include "file_deletions.h"
#include "large_pages.h"
#include "ledger/store.h"
#include "state_options.h"
#include "storage/state_db.h"

#define BLOCK_WORDS       8u
#define WORD_BITS         64u
#define BLOCK_BITS        ((uint64_t)WORD_BITS * BLOCK_WORDS)
#define POSITION_BITS     9u /* enough to select one of the BLOCK_BITS */
#define PROBES_PER_KEY    6u
#define BITS_PER_KEY      10u
#define PARTS             16u
#define BUILD_BATCH_KEYS  1024u /* keys added between checks for whether to stop building */
#define PREFETCH_DISTANCE 8u    /* prefetch distance when adding keys */
/* Nice value of the builder thread. */
#define BUILDER_NICE 10

/* A series of Bloom filters ("parts") of increasing size. */
struct id_set {
    atomic_uint_fast64_t *parts[PARTS];
    uint64_t block_counts[PARTS];
    atomic_size_t part_count;
    uint64_t capacity_left; /* remaining capacity of the last part, in keys */
    uint64_t keys;
    uint64_t purged; /* ids purged since the build began */
    size_t bytes;
    atomic_bool has_overflowed; /* the memory limit was reached, so some keys are missing */
};

struct id_filter {
    struct id_filter_options options;
    pthread_t thread;
    pthread_mutex_t flush_lock; /* held during a flush; taken before `mutex` */
    /* The active set, or NULL before the first build. Only the owner thread replaces it, under the
     * mutex. */
    struct id_set *active;
    atomic_bool is_next_ready; /* `next_set` is complete and can become active */
    pthread_mutex_t mutex;     /* guards the members below, and all changes to the sets */
    pthread_cond_t changed;    /* wakes the builder thread */
    struct id_set *next_set;   /* the set being built, or waiting to become active */
    /* The previous active set, until the builder thread frees it. */
    struct id_set *retired;
    uint64_t next_initial_keys; /* number of keys in `next_set` when its build finished */
    uint64_t active_initial_keys;
    bool stopping;
};

/* ---- sets ---- */

static void clear_set(struct id_set *set)
{
    for (size_t i = 0; i < set->part_count; i++) {
        large_pages_free(set->parts[i], set->block_counts[i] * BLOCK_WORDS * sizeof(uint64_t));
    }
    set->part_count = 0;
}

static void free_set(struct id_set *set)
{
    if (set != NULL) {
        clear_set(set);
        free(set);
    }
}

/* Adds a part with twice the capacity of the previous one. Sets has_overflowed instead if there are
 * PARTS parts already, or if the remaining memory cannot hold first_keys keys. */
static void add_part(struct id_set *set, const struct id_filter_options *options)
{
    uint64_t keys = options->first_keys << set->part_count;
    uint64_t blocks = keys * BITS_PER_KEY / BLOCK_BITS + 1;
    uint64_t max_blocks = (options->max_bytes - set->bytes) / (BLOCK_WORDS * sizeof(uint64_t));
    if (blocks > max_blocks) { /* the last part gets the remaining memory */
        blocks = max_blocks;
        keys = blocks * BLOCK_BITS / BITS_PER_KEY;
    }
    size_t bytes = (size_t)blocks * BLOCK_WORDS * sizeof(uint64_t);
    if (set->part_count == PARTS || keys < options->first_keys) {
        set->has_overflowed = true;
        return;
    }
    set->block_counts[set->part_count] = blocks;
    set->parts[set->part_count] = large_pages_alloc(bytes);
    atomic_fetch_add(&set->part_count, 1); /* publishes the part to readers */
    set->bytes += bytes;
    set->capacity_left = keys;
}

/* Returns the key's block in one part. Multiplying and shifting scales the upper 32 bits of the
 * hash to the number of blocks, without a division. */
static atomic_uint_fast64_t *block_of(const struct id_set *set, size_t part, uint64_t hash)
{
    uint64_t block = ((hash >> 32) * set->block_counts[part]) >> 32;
    return set->parts[part] + block * BLOCK_WORDS;
}

/* Derives the positions of a key's bits within its block. Each position takes POSITION_BITS of the
 * result. Multiplying by 2^64 divided by the golden ratio mixes the hash, and the shift drops the
 * low bits, which are mixed least. */
static uint64_t bit_positions(uint64_t hash)
{
    return (hash * UINT64_C(0x9e3779b97f4a7c15)) >> 8;
}

static bool has_bits(const struct id_set *set, size_t part, uint64_t hash)
{
    const atomic_uint_fast64_t *block = block_of(set, part, hash);
    uint64_t positions = bit_positions(hash);
    for (unsigned i = 0; i < PROBES_PER_KEY; i++, positions >>= POSITION_BITS) {
        uint64_t bit = positions % BLOCK_BITS;
        uint64_t word = atomic_load_explicit(&block[bit / WORD_BITS], memory_order_relaxed);
        if ((word & (UINT64_C(1) << (bit % WORD_BITS))) == 0) {
            return false;
        }
    }
    return true;
}

static bool has_key(const struct id_set *set, uint64_t hash)
{
    size_t count = set->part_count;
    for (size_t i = 0; i < count; i++) {
        if (has_bits(set, i, hash)) {
            return true;
        }
    }
    return false;
}

/* Prefetches the blocks that has_key will read. */
static void prefetch_key(const struct id_set *set, uint64_t hash)
{
    size_t count = set->part_count;
    for (size_t i = 0; i < count; i++) {
        __builtin_prefetch(block_of(set, i, hash));
    }
}

static void set_bits(struct id_set *set, const struct id_filter_options *options, uint64_t hash)
{
    if (!set->has_overflowed && has_key(set, hash)) {
        return; /* already in the filter, as when an existing order is updated */
    }
    set->keys++;
    if (set->capacity_left == 0 && !set->has_overflowed) {
        add_part(set, options);
    }
    if (set->has_overflowed) {
        return;
    }
    set->capacity_left--;
    atomic_uint_fast64_t *block = block_of(set, set->part_count - 1, hash);
    uint64_t positions = bit_positions(hash);
    for (unsigned i = 0; i < PROBES_PER_KEY; i++, positions >>= POSITION_BITS) {
        uint64_t bit = positions % BLOCK_BITS;
        atomic_fetch_or_explicit(&block[bit / WORD_BITS], UINT64_C(1) << (bit % WORD_BITS),
                                 memory_order_relaxed);
    }
}

static void add_keys(struct id_set *set, const struct id_filter_options *options,
                     const uint64_t *hashes, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (i + PREFETCH_DISTANCE < count) {
            prefetch_key(set, hashes[i + PREFETCH_DISTANCE]);
        }
        set_bits(set, options, hashes[i]);
    }
}

static bool is_id(struct bytes kind_and_key)
{
    return kind_and_key.data[0] == LEDGER_KIND_ORDER || kind_and_key.data[0] == LEDGER_KIND_REQUEST;
}

static uint64_t hash_of(struct bytes kind_and_key)
{
    return overlay_key_of(kind_and_key.data[0],
                          bytes_of(kind_and_key.data + 1, kind_and_key.len - 1))
        .hash;
}

/* ---- building a set ---- */

/* Returns true if a new set should be built. The caller holds the mutex.
 *
 * A set is built if there is none yet. It is rebuilt after many ids have been purged from the
 * database, because a Bloom filter cannot remove them. If the set was built with N keys, it
 * tolerates first_keys + N purges. (first_keys is the capacity of a set's first part.) A set that
 * has overflowed is useless, so it tolerates only first_keys + N / 4. Growth alone is no reason to
 * rebuild, because the new set would hold the same keys. */
static bool needs_rebuild(const struct id_filter *filter)
{
    const struct id_set *active = filter->active;
    if (filter->next_set != NULL) {
        return false;
    }
    if (active == NULL) {
        return true;
    }
    uint64_t initial_keys = filter->active_initial_keys;
    uint64_t tolerated_purges = active->has_overflowed ? initial_keys / 4 : initial_keys;
    return active->purged > tolerated_purges + filter->options.first_keys;
}

/* Adds the next BUILD_BATCH_KEYS keys from the iterator. Returns false if there are no more keys,
 * the set has overflowed, or the filter is stopping. */
static bool add_key_batch(struct id_filter *filter, rocksdb_iterator_t *iterator)
{
    uint64_t hashes[BUILD_BATCH_KEYS];
    size_t count = 0;
    for (; count < BUILD_BATCH_KEYS && rocksdb_iter_valid(iterator); rocksdb_iter_next(iterator)) {
        size_t len;
        const char *key = rocksdb_iter_key(iterator, &len);
        hashes[count++] = hash_of(bytes_of(key, len));
    }
    pthread_mutex_lock(&filter->mutex);
    add_keys(filter->next_set, &filter->options, hashes, count);
    bool should_continue = !filter->stopping && !filter->next_set->has_overflowed;
    pthread_mutex_unlock(&filter->mutex);
    return should_continue && count == BUILD_BATCH_KEYS;
}

/* Adds all keys of one kind. Returns false on a read error. */
static bool add_kind(struct id_filter *filter, rocksdb_readoptions_t *options, uint8_t kind)
{
    const char from[] = {(char)kind};
    const char to[] = {(char)(kind + 1)};
    rocksdb_readoptions_set_iterate_upper_bound(options, to, sizeof to);
    rocksdb_iterator_t *iterator = rocksdb_create_iterator(filter->options.db, options);
    rocksdb_iter_seek(iterator, from, sizeof from);
    bool has_more = true;
    while (has_more) {
        has_more = add_key_batch(filter, iterator);
    }
    char *message = NULL;
    rocksdb_iter_get_error(iterator, &message);
    file_deletions_destroy_iterator(iterator);
    bool ok = message == NULL;
    rocksdb_free(message);
    return ok;
}

/* Builds a new set. The caller holds the mutex, which is released during the build. Returns false
 * on a read error, or if the filter is stopping. */
static bool build_set(struct id_filter *filter)
{
    /* Wait until no flush is running. The lock order requires releasing the mutex first. */
    pthread_mutex_unlock(&filter->mutex);
    pthread_mutex_lock(&filter->flush_lock);
    pthread_mutex_lock(&filter->mutex);
    filter->next_set = memory_zalloc(sizeof *filter->next_set);
    pthread_mutex_unlock(&filter->mutex);
    /* The snapshot contains all ids flushed so far. The flusher adds all later ones. */
    const rocksdb_snapshot_t *snapshot = rocksdb_create_snapshot(filter->options.db);
    pthread_mutex_unlock(&filter->flush_lock);

    rocksdb_readoptions_t *options = state_read_options_new();
    rocksdb_readoptions_set_snapshot(options, snapshot);
    rocksdb_readoptions_set_total_order_seek(options, 1);
    rocksdb_readoptions_set_fill_cache(options, 0);
    bool ok = add_kind(filter, options, LEDGER_KIND_ORDER) &&
              add_kind(filter, options, LEDGER_KIND_REQUEST);
    rocksdb_readoptions_destroy(options);
    rocksdb_release_snapshot(filter->options.db, snapshot);
    pthread_mutex_lock(&filter->mutex);
    if (filter->next_set->has_overflowed) {
        clear_set(filter->next_set); /* an overflowed set is never consulted */
    }
    return ok && !filter->stopping;
}

static void *thread_main(void *argument)
{
    struct id_filter *filter = argument;
    /* Run at low priority, because commands work without the filter. */
    setpriority(PRIO_PROCESS, (id_t)gettid(), BUILDER_NICE);
    state_db_enter_thread();
    pthread_mutex_lock(&filter->mutex);
    while (!filter->stopping) {
        free_set(filter->retired);
        filter->retired = NULL;
        if (!needs_rebuild(filter)) {
            pthread_cond_wait(&filter->changed, &filter->mutex);
        } else if (build_set(filter)) {
            filter->next_initial_keys = filter->next_set->keys;
            atomic_store(&filter->is_next_ready, true);
        } else {
            break;
        }
    }
    pthread_mutex_unlock(&filter->mutex);
    return NULL;
}

/* ---- the interface ---- */

static void free_filter(struct id_filter *filter)
{
    free_set(filter->active);
    free_set(filter->next_set);
    free_set(filter->retired);
    pthread_cond_destroy(&filter->changed);
    pthread_mutex_destroy(&filter->mutex);
    pthread_mutex_destroy(&filter->flush_lock);
    free(filter);
}

struct id_filter *id_filter_start(const struct id_filter_options *options)
{
    struct id_filter *filter = memory_zalloc(sizeof *filter);
    filter->options = *options;
    pthread_mutex_init(&filter->flush_lock, NULL);
    pthread_mutex_init(&filter->mutex, NULL);
    pthread_cond_init(&filter->changed, NULL);
    if (pthread_create(&filter->thread, NULL, thread_main, filter) != 0) {
        free_filter(filter);
        return NULL;
    }
    return filter;
}

void id_filter_stop(struct id_filter *filter)
{
    pthread_mutex_lock(&filter->mutex);
    filter->stopping = true;
    pthread_cond_signal(&filter->changed);
    pthread_mutex_unlock(&filter->mutex);
    pthread_join(filter->thread, NULL);
    free_filter(filter);
}

bool id_filter_is_absent(const struct id_filter *filter, const struct overlay_key *key)
{
    const struct id_set *set = filter->active;
    if (set == NULL || set->has_overflowed ||
        (key->kind != LEDGER_KIND_ORDER && key->kind != LEDGER_KIND_REQUEST)) {
        return false;
    }
    return !has_key(set, key->hash);
}

void id_filter_prefetch(const struct id_filter *filter, const struct overlay_key *key)
{
    if (filter->active != NULL && !filter->active->has_overflowed) {
        prefetch_key(filter->active, key->hash);
    }
}

void id_filter_switch(struct id_filter *filter)
{
    if (!atomic_load(&filter->is_next_ready)) {
        return;
    }
    pthread_mutex_lock(&filter->mutex);
    filter->retired = filter->active;
    filter->active = filter->next_set;
    filter->active_initial_keys = filter->next_initial_keys;
    filter->next_set = NULL;
    atomic_store(&filter->is_next_ready, false);
    pthread_cond_signal(&filter->changed); /* the builder thread frees the old set */
    pthread_mutex_unlock(&filter->mutex);
}

void id_filter_begin_file(struct id_filter *filter)
{
    pthread_mutex_lock(&filter->flush_lock);
}

void id_filter_add(struct id_filter *filter, const struct overlay_record *records, size_t count)
{
    uint64_t hashes[ID_FILTER_BATCH_RECORDS];
    size_t ids = 0;
    size_t purged = 0;
    assert(count <= ID_FILTER_BATCH_RECORDS);
    for (size_t i = 0; i < count; i++) {
        if (!is_id(records[i].kind_and_key)) {
            continue;
        }
        if (records[i].removed) {
            purged++;
        } else {
            hashes[ids++] = hash_of(records[i].kind_and_key);
        }
    }
    pthread_mutex_lock(&filter->mutex);
    struct id_set *sets[] = {filter->active, filter->next_set};
    for (size_t i = 0; i < 2; i++) {
        if (sets[i] != NULL) {
            add_keys(sets[i], &filter->options, hashes, ids);
            sets[i]->purged += purged;
        }
    }
    pthread_mutex_unlock(&filter->mutex);
}

void id_filter_end_file(struct id_filter *filter)
{
    pthread_mutex_unlock(&filter->flush_lock);
    pthread_mutex_lock(&filter->mutex);
    pthread_cond_signal(&filter->changed); /* a rebuild may be due */
    pthread_mutex_unlock(&filter->mutex);
}
