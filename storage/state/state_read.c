/*
 * state_read.c - point reads and ordered scans.
 *
 * An "overlay" is a set of in-memory changes that take precedence over RocksDB's files. The pending
 * changes form one overlay, and each memtable is another.
 *
 * A get searches the in-memory changes, newest first, and then asks RocksDB for a pinned value,
 * which avoids a copy. A scan merges RocksDB's iterator with the sorted changes of each overlay, in
 * either direction. If several sources have a key, the newest one wins. Reads can fail on a disk
 * error or a wrong block checksum.
 */
#include "state_read.h"

#include <assert.h>
#include <errno.h>

#include "file_deletions.h"
#include "state_options.h"

/* Returns advice for the operator, and sets the error kind. Both are derived from RocksDB's
 * message, because the C API has no error codes. A missing table file counts as damage. Disk errors
 * are checked first, because they can also cause reports of corruption. */
static const char *advice_of(const char *message, enum error_kind *kind)
{
    *kind = ERROR_OTHER;
    if (strstr(message, strerror(EIO)) != NULL) {
        return error_disk_advice(EIO);
    }
    if (strstr(message, strerror(EROFS)) != NULL) {
        return error_disk_advice(EROFS);
    }
    if (strstr(message, strerror(ENOSPC)) != NULL) {
        return error_disk_advice(ENOSPC);
    }
    bool lost = strncmp(message, "Corruption", strlen("Corruption")) == 0 ||
                strstr(message, strerror(ENOENT)) != NULL;
    *kind = lost ? ERROR_DAMAGED : ERROR_OTHER;
    return lost ? "; " ADVICE_STATE_LOST : "";
}

bool state_fail(struct error *error, const char *path, const char *what, char *message)
{
    enum error_kind kind;
    const char *advice = advice_of(message, &kind);
    error_refuse(error, kind, "the state database %s cannot be %s: %s%s", path, what, message,
                 advice);
    rocksdb_free(message);
    return false;
}

void state_reader_open(struct state_reader *reader, rocksdb_t *db, const char *path,
                       const struct memory_layers *layers)
{
    *reader = (struct state_reader){
        .db = db,
        .options = state_read_options_new(),
        .path = path,
        .layers = *layers,
    };
    /* Scans must bypass the prefix Bloom filters, which only know whole keys. */
    rocksdb_readoptions_set_total_order_seek(reader->options, 1);
}

void state_reader_release(struct state_reader *reader)
{
    if (reader->pinned != NULL) {
        rocksdb_pinnableslice_destroy(reader->pinned);
        reader->pinned = NULL;
    }
}

static void drop_history_iterator(struct state_reader *reader)
{
    if (reader->history_iterator != NULL) {
        file_deletions_destroy_iterator(reader->history_iterator);
        reader->history_iterator = NULL;
    }
}

void state_reader_close(struct state_reader *reader)
{
    state_reader_release(reader);
    drop_history_iterator(reader);
    rocksdb_readoptions_destroy(reader->options);
    buffer_free(&reader->key);
    buffer_free(&reader->bound);
}

static void set_key(struct buffer *out, uint8_t kind, struct bytes key)
{
    buffer_clear(out);
    buffer_append(out, &kind, 1);
    buffer_append_bytes(out, key);
}

static enum overlay_found find_change(const struct memory_layers *layers,
                                      const struct overlay_key *hashed, struct bytes *value)
{
    enum overlay_found found = OVERLAY_UNCHANGED;
    if (layers->pending != NULL) {
        found = overlay_find(layers->pending, hashed, OVERLAY_NEWEST, value);
    }
    if (found == OVERLAY_UNCHANGED && layers->hot != NULL) {
        found = hot_records_find(layers->hot, hashed, value);
    }
    if (found == OVERLAY_UNCHANGED && layers->memtables != NULL) {
        found = memtables_find(layers->memtables, layers->view, hashed, value);
    }
    return found;
}

bool state_reader_has_in_memory(const struct state_reader *reader, uint8_t kind, struct bytes key)
{
    struct bytes value;
    const struct overlay_key hashed = overlay_key_of(kind, key);
    return find_change(&reader->layers, &hashed, &value) != OVERLAY_UNCHANGED;
}

enum sequential_result state_reader_cache_stock(struct state_reader *reader, struct bytes key)
{
    struct bytes value;
    if (!slowness_begin(reader->attempt)) {
        return SEQUENTIAL_UNKNOWN;
    }
    set_key(&reader->key, LEDGER_KIND_STOCK, key);
    enum sequential_result result =
        sequential_gets_find(reader->layers.sequential, buffer_bytes(&reader->key), &value);
    slowness_update(reader->attempt);
    if (result == SEQUENTIAL_UNKNOWN) {
        return result;
    }
    const struct overlay_key hashed = overlay_key_of(LEDGER_KIND_STOCK, key);
    if (result == SEQUENTIAL_FOUND) {
        hot_records_put(reader->layers.hot, &hashed, value);
    } else {
        hot_records_put_absent(reader->layers.hot, &hashed);
    }
    return result;
}

/* Looks up reader->key. */
static enum store_result get_from_files(struct state_reader *reader, struct bytes *value,
                                        struct error *error)
{
    if (reader->layers.sequential != NULL) {
        enum sequential_result result =
            sequential_gets_find(reader->layers.sequential, buffer_bytes(&reader->key), value);
        if (result != SEQUENTIAL_UNKNOWN) {
            return result == SEQUENTIAL_FOUND ? STORE_FOUND : STORE_ABSENT;
        }
    }
    char *message = NULL;
    reader->pinned = rocksdb_get_pinned(reader->db, reader->options, (char *)reader->key.data,
                                        reader->key.len, &message);
    if (message != NULL) {
        state_fail(error, reader->path, "read", message);
        return STORE_ERROR;
    }
    if (reader->pinned == NULL) {
        return STORE_ABSENT;
    }
    size_t len;
    const char *data = rocksdb_pinnableslice_value(reader->pinned, &len);
    *value = bytes_of(data, len);
    return STORE_FOUND;
}

enum store_result state_reader_get(struct state_reader *reader, uint8_t kind, struct bytes key,
                                   struct bytes *value, struct error *error)
{
    if (reader->attempt != NULL && reader->attempt->gave_up) {
        slowness_give_up(reader->attempt, error);
        return STORE_ERROR;
    }
    const struct overlay_key hashed = overlay_key_of(kind, key);
    enum overlay_found change = find_change(&reader->layers, &hashed, value);
    if (change != OVERLAY_UNCHANGED) {
        return change == OVERLAY_PUT ? STORE_FOUND : STORE_ABSENT;
    }
    if (reader->layers.ids != NULL && id_filter_is_absent(reader->layers.ids, &hashed)) {
        return STORE_ABSENT;
    }
    if (reader->trial != NULL && kind == LEDGER_KIND_STOCK) {
        prefetch_add(reader->trial, kind, key);
        reader->has_trial_missed = true;
        return STORE_ABSENT;
    }
    if (!slowness_begin(reader->attempt)) {
        slowness_give_up(reader->attempt, error);
        return STORE_ERROR;
    }
    /* Copy the key before releasing the last value, because the key may point into that value. */
    set_key(&reader->key, kind, key);
    state_reader_release(reader);
    enum store_result result = get_from_files(reader, value, error);
    slowness_update(reader->attempt);
    if (result == STORE_FOUND && reader->layers.hot != NULL) {
        /* Use the copy of the key, because the caller's may have been released above. */
        const struct overlay_key copied = {
            hashed.hash, bytes_of(reader->key.data + 1, reader->key.len - 1), kind};
        hot_records_put(reader->layers.hot, &copied, *value);
        if (kind == LEDGER_KIND_STOCK) {
            reader->stock_misses++;
        }
    }
    return result;
}

/* ---- scans ---- */

/* Changes are fetched in batches. The first batch is small, because many scans need few records. */
#define FIRST_FETCH  8u
#define SECOND_FETCH 64u
/* Each fetch searches every sorted run of a memtable, so a long scan of a view takes more at once.
 */
#define MAX_FETCH 256u
/* History scans may share one iterator. It is recreated after this many scans, because an open
 * iterator keeps RocksDB from deleting files that compaction has made obsolete. */
#define SCANS_PER_ITERATOR 64u
/* A scan in an attempt reads the clock once for this many records from the files. */
#define RECORDS_PER_UPDATE 8u
/* The maximum number of overlays in a scan: the pending overlay and the memtables. */
#define SOURCES (1 + STATE_WRITE_BUFFERS)

/* A scan's position in one overlay, with the current batch of changes. */
struct source {
    struct overlay_range range;
    size_t at;
    size_t count;
    /* The number of records requested in the last fetch. If `count` is lower, no more follow. */
    size_t requested;
    struct overlay_record records[MAX_FETCH];
};

/* The state of one scan. `back` is true if the scan runs in descending key order. */
struct walk {
    const struct memory_layers *layers;
    const struct state_range *range;
    rocksdb_iterator_t *iterator; /* NULL if records from the files come from `cursor` */
    struct read_ahead_cursor cursor;
    struct state_attempt *attempt;
    unsigned file_records; /* the number that the scan has passed */
    bool is_slow;          /* the scan was cut short, and must fail */
    bool back;
    bool has_change;
    struct overlay_record change; /* the next change, if has_change is set */
    size_t source_count;
    struct source sources[SOURCES]; /* newest first */
};

static struct bytes record_key(const struct overlay_record *record)
{
    return bytes_of(record->kind_and_key.data + 1, record->kind_and_key.len - 1);
}

/* Fetches the next batch of source `index`. The pending overlay, if there is one, is source 0, and
 * the memtables follow it. */
static void fetch(const struct walk *walk, size_t index, struct source *source, size_t limit)
{
    const struct memory_layers *layers = walk->layers;
    bool has_pending = layers->pending != NULL;
    source->at = 0;
    source->requested = limit;
    if (has_pending && index == 0) {
        source->count = overlay_fetch(layers->pending, &source->range, source->records, limit);
    } else {
        size_t memtable = has_pending ? index - 1 : index;
        source->count = memtables_fetch(layers->memtables, layers->view, memtable, &source->range,
                                        source->records, limit);
    }
}

/* Returns the next change of a source, fetching another batch if necessary. Returns NULL at the
 * end. */
static const struct overlay_record *peek_change(struct walk *walk, size_t index)
{
    struct source *source = &walk->sources[index];
    /* A full batch is used up, so more changes may follow. Continue beyond its last key. */
    if (source->at == source->count && source->count == source->requested) {
        struct bytes last = record_key(&source->records[source->count - 1]);
        if (walk->back && last.len == 0) {
            return NULL; /* no key sorts before the empty key */
        }
        if (walk->back) {
            source->range.to = last;
        } else {
            source->range.from = last;
        }
        source->range.after_from = !walk->back;
        bool is_long = walk->layers->pending == NULL && source->requested > FIRST_FETCH;
        fetch(walk, index, source, is_long ? MAX_FETCH : SECOND_FETCH);
    }
    return source->at < source->count ? &source->records[source->at] : NULL;
}

/* Returns whether the scan visits the key of `a` strictly before that of `b`. */
static bool comes_before(const struct walk *walk, const struct overlay_record *a,
                         const struct overlay_record *b)
{
    int order = bytes_compare(a->kind_and_key, b->kind_and_key);
    return walk->back ? order > 0 : order < 0;
}

/* Sets walk->change to the newest change of the next key, and skips older changes of that key. */
static void advance_change(struct walk *walk)
{
    /* The sources are ordered newest first, so of several changes of one key, the newest is
     * chosen. */
    const struct overlay_record *best = NULL;
    for (size_t i = 0; i < walk->source_count; i++) {
        const struct overlay_record *record = peek_change(walk, i);
        if (record != NULL && (best == NULL || comes_before(walk, record, best))) {
            best = record;
        }
    }
    walk->has_change = best != NULL;
    if (best == NULL) {
        return;
    }
    walk->change = *best;
    for (size_t i = 0; i < walk->source_count; i++) {
        struct source *source = &walk->sources[i];
        const struct overlay_record *next = &source->records[source->at];
        if (source->at < source->count &&
            (next == best || bytes_equal(next->kind_and_key, walk->change.kind_and_key))) {
            source->at++;
        }
    }
}

static void begin_changes(struct walk *walk, const struct memory_layers *layers,
                          const struct state_range *range)
{
    walk->layers = layers;
    walk->back = range->back;
    walk->source_count = layers->pending != NULL ? 1 : 0;
    if (layers->memtables != NULL) {
        walk->source_count += layers->view->count;
    }
    for (size_t i = 0; i < walk->source_count; i++) {
        walk->sources[i].range = (struct overlay_range){
            .kind = range->kind,
            .from = range->from,
            .to = range->to,
            .back = range->back,
            .epoch = OVERLAY_NEWEST,
        };
        fetch(walk, i, &walk->sources[i], FIRST_FETCH);
    }
    advance_change(walk);
}

/* Copies the iterator's position into walk->cursor, so that each record costs one call for its
 * validity and one for its key. */
static void read_iterator(struct walk *walk)
{
    struct read_ahead_cursor *cursor = &walk->cursor;
    cursor->is_valid = rocksdb_iter_valid(walk->iterator);
    if (cursor->is_valid) {
        cursor->key.data = (const uint8_t *)rocksdb_iter_key(walk->iterator, &cursor->key.len);
    }
}

static bool has_file_record(const struct walk *walk)
{
    return walk->cursor.is_valid;
}

/* Returns the key of the current record from the files, without its kind byte. */
static struct bytes file_key(const struct walk *walk)
{
    struct bytes key = walk->cursor.key;
    assert(key.len > 0);
    return bytes_of(key.data + 1, key.len - 1);
}

static struct bytes file_value(const struct walk *walk)
{
    struct bytes value = walk->cursor.value;
    if (walk->iterator != NULL) {
        value.data = (const uint8_t *)rocksdb_iter_value(walk->iterator, &value.len);
    }
    return value;
}

static void advance_file_record(struct walk *walk)
{
    if (++walk->file_records % RECORDS_PER_UPDATE == 0 && !slowness_update(walk->attempt)) {
        walk->is_slow = true;
        return;
    }
    if (walk->iterator == NULL) {
        read_ahead_next(&walk->cursor);
        return;
    }
    if (walk->back) {
        rocksdb_iter_prev(walk->iterator);
    } else {
        rocksdb_iter_next(walk->iterator);
    }
    read_iterator(walk);
}

/* Compares the next change with the next record from the files. The result is negative if the
 * change comes first, 0 if it replaces the record, and positive if the record comes first. */
static int compare_next(const struct walk *walk)
{
    if (!walk->has_change) {
        return 1;
    }
    if (!has_file_record(walk)) {
        return -1;
    }
    int order = bytes_compare(record_key(&walk->change), file_key(walk));
    return walk->back ? -order : order;
}

/* Visits the changes and the records from the files in key order, until both are exhausted or the
 * visitor returns false. */
static void merge(struct walk *walk, store_visit visit, void *context)
{
    while (!walk->is_slow && (walk->has_change || has_file_record(walk))) {
        int order = compare_next(walk);
        if (order > 0) {
            if (!visit(context, file_key(walk), file_value(walk))) {
                /* Stop without advancing the iterator, which might have to skip many tombstones. */
                return;
            }
            advance_file_record(walk);
            continue;
        }
        if (!walk->change.removed &&
            !visit(context, record_key(&walk->change), walk->change.value)) {
            return;
        }
        if (order == 0) {
            advance_file_record(walk);
        }
        advance_change(walk);
    }
}

/* Continues the scan at each key that the visitor asks for. A seek would clear the iterator's
 * error, so none follows once the iterator has ended. */
static void merge_after_seeks(struct walk *walk, store_visit visit, void *context)
{
    struct state_range rest = *walk->range;
    struct buffer target = {0};
    while (rest.seek->len != 0) {
        set_key(&target, rest.kind, *rest.seek);
        rest.seek->len = 0;
        rest.from = bytes_of(target.data + 1, target.len - 1);
        if (walk->has_change && bytes_compare(record_key(&walk->change), rest.from) < 0) {
            begin_changes(walk, walk->layers, &rest);
        }
        if (has_file_record(walk) && bytes_compare(file_key(walk), rest.from) < 0) {
            rocksdb_iter_seek(walk->iterator, (char *)target.data, target.len);
            read_iterator(walk);
            walk->is_slow = !slowness_update(walk->attempt);
        }
        merge(walk, visit, context);
    }
    buffer_free(&target);
}

/* Scans from reader->key to reader->bound with a RocksDB iterator. Returns RocksDB's error message,
 * or NULL on success. */
static char *merge_with_iterator(struct state_reader *reader, struct walk *walk, store_visit visit,
                                 void *context)
{
    rocksdb_readoptions_t *options = reader->options;
    rocksdb_readoptions_set_iterate_lower_bound(options, (char *)reader->key.data, reader->key.len);
    rocksdb_readoptions_set_iterate_upper_bound(options, (char *)reader->bound.data,
                                                reader->bound.len);
    walk->cursor = (struct read_ahead_cursor){0};
    bool is_shared = reader->is_frozen && !walk->back && reader->key.data[0] == LEDGER_KIND_HISTORY;
    if (is_shared && reader->history_iterator != NULL) {
        /* The saved iterator can be reused for a new range. It keeps pointers to the bounds in
         * `options`, and rereads the bounds on every seek. */
        walk->iterator = reader->history_iterator;
        reader->history_iterator = NULL;
    } else {
        walk->iterator = rocksdb_create_iterator(reader->db, options);
    }
    if (walk->back) {
        rocksdb_iter_seek_to_last(walk->iterator); /* the last key below the upper bound */
    } else {
        rocksdb_iter_seek(walk->iterator, (char *)reader->key.data, reader->key.len);
    }
    read_iterator(walk);
    merge(walk, visit, context);
    if (walk->range->seek != NULL) {
        merge_after_seeks(walk, visit, context);
    }
    char *message = NULL;
    rocksdb_iter_get_error(walk->iterator, &message);
    if (is_shared && message == NULL && ++reader->history_scans % SCANS_PER_ITERATOR != 0) {
        reader->history_iterator = walk->iterator;
    } else {
        file_deletions_destroy_iterator(walk->iterator);
    }
    rocksdb_readoptions_set_iterate_lower_bound(options, NULL, 0);
    rocksdb_readoptions_set_iterate_upper_bound(options, NULL, 0);
    return message;
}

/* Like merge_with_iterator, but uses the read-ahead cache. */
static char *merge_with_cursor(const struct state_reader *reader, struct walk *walk,
                               store_visit visit, void *context)
{
    walk->iterator = NULL;
    read_ahead_seek(reader->layers.ahead, buffer_bytes(&reader->key), buffer_bytes(&reader->bound),
                    &walk->cursor);
    merge(walk, visit, context);
    return walk->cursor.failure;
}

bool state_reader_scan(struct state_reader *reader, const struct state_range *range,
                       store_visit visit, void *context, struct error *error)
{
    assert(range->kind < UINT8_MAX);
    if (range->to.len > 0 && bytes_compare(range->from, range->to) >= 0) {
        return true; /* RocksDB does not define an iterator whose bounds are reversed */
    }
    set_key(&reader->key, range->kind, range->from);
    /* An empty `to` means no upper bound, so the scan ends where the next kind begins. */
    if (range->to.len > 0) {
        set_key(&reader->bound, range->kind, range->to);
    } else {
        set_key(&reader->bound, (uint8_t)(range->kind + 1), bytes_of(NULL, 0));
    }
    /* Use the copied bounds, because the caller's may point into the value that is released
     * below. */
    struct state_range copied = *range;
    copied.from = bytes_of(reader->key.data + 1, reader->key.len - 1);
    copied.to =
        range->to.len > 0 ? bytes_of(reader->bound.data + 1, reader->bound.len - 1) : range->to;
    state_reader_release(reader);
    /* Drop the shared history iterator unless it is likely to be reused soon, because it pins
     * files. Reports alternate between stock levels and history, so those two kinds keep it. A scan
     * of another kind, as in an audit, may not be followed by a history scan for minutes. */
    if (range->kind != LEDGER_KIND_HISTORY && range->kind != LEDGER_KIND_STOCK) {
        drop_history_iterator(reader);
    }
    if (!slowness_begin(reader->attempt)) {
        return slowness_give_up(reader->attempt, error);
    }
    struct walk walk; /* too large to be zeroed for each scan */
    walk.range = &copied;
    walk.attempt = reader->attempt;
    walk.file_records = 0;
    walk.is_slow = false;
    begin_changes(&walk, &reader->layers, &copied);
    bool reads_ahead = reader->layers.ahead != NULL && !range->back && range->seek == NULL &&
                       read_ahead_has_kind(range->kind);
    char *message = reads_ahead ? merge_with_cursor(reader, &walk, visit, context)
                                : merge_with_iterator(reader, &walk, visit, context);
    slowness_update(reader->attempt);
    if (message != NULL) {
        return state_fail(error, reader->path, "read", message);
    }
    return !walk.is_slow || slowness_give_up(reader->attempt, error);
}
