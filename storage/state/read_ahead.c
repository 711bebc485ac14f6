/*
 * read_ahead.c - caches the next records of the ledger's queues, to save RocksDB seeks. A queue is
 * a range of records that is read in key order, such as the holds that are due to expire. The cache
 * consists of a few windows. Each window holds consecutive records of one kind, starting at some
 * key. A seek outside all windows replaces the least recently used one.
 */
#include "read_ahead.h"

#include <assert.h>
#include <stdlib.h>

#include "base/codec.h"
#include "file_deletions.h"
#include "ledger/store.h"
#include "state_options.h"

/* Number of windows: one for each queue of the ledger, and some for readers of the change feed. */
#define WINDOWS        12
#define WINDOW_BYTES   (32u << 10)
#define WINDOW_RECORDS 256u
/*
 * Windows on the expiry queue are smaller, because they are costly to fill. Most holds end before
 * they expire, which deletes their records from the queue. RocksDB must therefore skip many
 * tombstones between two live records.
 */
#define WINDOW_EXPIRY_RECORDS 32u

struct read_ahead_window {
    struct buffer from;    /* start key; empty if the window is unused */
    struct buffer end;     /* exclusive upper bound of its records */
    struct buffer records; /* length-prefixed keys and values */
    /* The offset of each record in `records`. */
    uint32_t starts[WINDOW_RECORDS];
    size_t count;
    bool is_last; /* the database has no later record before `end` */
    uint64_t last_used;
};

struct read_ahead {
    rocksdb_t *db;
    rocksdb_readoptions_t *options;
    uint64_t seeks;
    struct read_ahead_window windows[WINDOWS];
};

struct read_ahead *read_ahead_new(rocksdb_t *db)
{
    struct read_ahead *ahead = memory_zalloc(sizeof *ahead);
    ahead->db = db;
    ahead->options = state_read_options_new();
    rocksdb_readoptions_set_total_order_seek(ahead->options, 1);
    return ahead;
}

void read_ahead_free(struct read_ahead *ahead)
{
    for (size_t i = 0; i < WINDOWS; i++) {
        buffer_free(&ahead->windows[i].from);
        buffer_free(&ahead->windows[i].end);
        buffer_free(&ahead->windows[i].records);
    }
    rocksdb_readoptions_destroy(ahead->options);
    free(ahead);
}

void read_ahead_invalidate(struct read_ahead *ahead)
{
    for (size_t i = 0; i < WINDOWS; i++) {
        buffer_clear(&ahead->windows[i].from);
    }
}

bool read_ahead_has_kind(uint8_t kind)
{
    return kind == LEDGER_KIND_EXPIRY || kind == LEDGER_KIND_PURGE || kind == LEDGER_KIND_CHANGES ||
           kind == LEDGER_KIND_QUOTA_DUE || kind == LEDGER_KIND_LOT_DUE;
}

/* ---- windows ---- */

static struct reader record_at(const struct read_ahead_window *window, size_t place)
{
    size_t start = window->starts[place];
    return reader_of(bytes_of(window->records.data + start, window->records.len - start));
}

static struct bytes key_at(const struct read_ahead_window *window, size_t place)
{
    struct reader record = record_at(window, place);
    return read_bytes32(&record);
}

/* Returns whether the window can serve a scan from `key` to `end`. */
static bool covers(const struct read_ahead_window *window, struct bytes key, struct bytes end)
{
    return window->from.len > 0 && window->from.data[0] == key.data[0] &&
           bytes_compare(end, buffer_bytes(&window->end)) <= 0 &&
           bytes_compare(buffer_bytes(&window->from), key) <= 0 &&
           (window->is_last || bytes_compare(key, key_at(window, window->count - 1)) <= 0);
}

static void copy_record(struct read_ahead_window *window, const rocksdb_iterator_t *iterator)
{
    size_t len;
    window->starts[window->count++] = (uint32_t)window->records.len;
    const char *data = rocksdb_iter_key(iterator, &len);
    write_bytes32(&window->records, bytes_of(data, len));
    data = rocksdb_iter_value(iterator, &len);
    write_bytes32(&window->records, bytes_of(data, len));
}

/* Fills the cursor's window, starting at window->from. After a failure, the window is empty and
 * marked unused. */
static void fill(struct read_ahead_cursor *cursor)
{
    struct read_ahead *ahead = cursor->owner;
    struct read_ahead_window *window = cursor->window;
    uint8_t kind = window->from.data[0];
    size_t limit = kind == LEDGER_KIND_EXPIRY ? WINDOW_EXPIRY_RECORDS : WINDOW_RECORDS;
    /* Beyond the end lies another queue, which may begin with any number of tombstones. */
    rocksdb_readoptions_set_iterate_upper_bound(ahead->options, (const char *)window->end.data,
                                                window->end.len);
    rocksdb_iterator_t *iterator = rocksdb_create_iterator(ahead->db, ahead->options);
    rocksdb_iter_seek(iterator, (const char *)window->from.data, window->from.len);
    buffer_clear(&window->records);
    window->count = 0;
    /* Read at least two records, however large, because the first may repeat the last record of the
     * previous window. */
    while (rocksdb_iter_valid(iterator) && window->count < limit &&
           (window->records.len < WINDOW_BYTES || window->count < 2)) {
        copy_record(window, iterator);
        rocksdb_iter_next(iterator);
    }
    window->is_last = !rocksdb_iter_valid(iterator);
    rocksdb_iter_get_error(iterator, &cursor->failure);
    file_deletions_destroy_iterator(iterator);
    rocksdb_readoptions_set_iterate_upper_bound(ahead->options, NULL, 0);
    if (cursor->failure != NULL) {
        buffer_clear(&window->from);
        window->count = 0;
    }
}

/* ---- cursors ---- */

static void move_cursor(struct read_ahead_cursor *cursor, size_t place)
{
    cursor->place = place;
    cursor->is_valid = place < cursor->window->count;
    if (cursor->is_valid) {
        struct reader record = record_at(cursor->window, place);
        cursor->key = read_bytes32(&record);
        cursor->value = read_bytes32(&record);
        cursor->is_valid = bytes_compare(cursor->key, cursor->end) < 0;
    }
}

/* Returns the position of the first record whose key is not less than `key`. */
static size_t count_below(const struct read_ahead_window *window, struct bytes key)
{
    size_t low = 0;
    size_t high = window->count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (bytes_compare(key_at(window, middle), key) < 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

void read_ahead_seek(struct read_ahead *ahead, struct bytes from, struct bytes end,
                     struct read_ahead_cursor *cursor)
{
    assert(from.len > 0 && read_ahead_has_kind(from.data[0]));
    struct read_ahead_window *oldest = &ahead->windows[0];
    *cursor = (struct read_ahead_cursor){.owner = ahead, .end = end};
    for (size_t i = 0; i < WINDOWS && cursor->window == NULL; i++) {
        struct read_ahead_window *window = &ahead->windows[i];
        if (window->last_used < oldest->last_used) {
            oldest = window;
        }
        if (covers(window, from, end)) {
            cursor->window = window;
        }
    }
    if (cursor->window == NULL) {
        cursor->window = oldest;
        buffer_clear(&oldest->from);
        buffer_append_bytes(&oldest->from, from);
        buffer_clear(&oldest->end);
        buffer_append_bytes(&oldest->end, end);
        fill(cursor);
    }
    cursor->window->last_used = ++ahead->seeks;
    move_cursor(cursor, count_below(cursor->window, from));
}

void read_ahead_next(struct read_ahead_cursor *cursor)
{
    assert(cursor->is_valid);
    struct read_ahead_window *window = cursor->window;
    if (cursor->place + 1 < window->count || window->is_last) {
        move_cursor(cursor, cursor->place + 1);
        return;
    }
    /* Refill the window. Start at the current key rather than after it, because the next scan may
     * begin at that key again. */
    buffer_clear(&window->from);
    buffer_append_bytes(&window->from, cursor->key);
    fill(cursor);
    bool has_current =
        window->count > 0 && bytes_equal(key_at(window, 0), buffer_bytes(&window->from));
    move_cursor(cursor, has_current ? 1 : 0); /* skip the record that was already visited */
}
