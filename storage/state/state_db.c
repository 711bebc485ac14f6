/*
 * state_db.c - opens the state database, and implements commits and checkpoints.
 *
 * Invariant: the database on disk always corresponds exactly to the applied index that it stores.
 * There is no write-ahead log, so a crash reverts to the last flushed file. Each such file holds an
 * applied index and the changes up to that index (flusher.h).
 *
 * Puts and removals collect in an overlay. A commit moves them to the memtables, which are flushed
 * some seconds later. Any disk operation can fail, and the failure of a background flush or
 * compaction is reported by a later call. Nothing is written after a failure. The node must stop,
 * and the log still has all changes.
 *
 * Each key begins with a kind byte. ledger/store.h defines the ledger's kinds, and applied_record.h
 * defines the one that this module uses.
 */
#include "storage/state_db.h"

#include <assert.h>
#include <errno.h>
#include <inttypes.h>
#include <libgen.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/statvfs.h>
#include <time.h>
#include <unistd.h>

#include "applied_record.h"
#include "base/codec.h"
#include "base/limits.h"
#include "compaction.h"
#include "file_deletions.h"
#include "flusher.h"
#include "lost_tables.h"
#include "prefetch.h"
#include "state_options.h"
#include "state_read.h"
#include "state_view.h"
#include "throttle.h"

/* Marks a disk failure in RocksDB's messages (Status::IOError). It appears at the beginning, or
 * after "Corruption: " if a table cannot be opened. */
#define IO_ERROR "IO error: "

/* Prefetching is enabled while commits average more than one stock cache miss each. The average
 * covers roughly the last MISS_WINDOW commits. */
#define MISS_WINDOW 256
/* An entry delays all later ones, and waking a thread takes as long as reading a few records. */
#define MIN_ENTRY_KEYS 4

struct state_db {
    char *path;
    rocksdb_t *db;
    rocksdb_options_t *options;
    struct overlay *pending; /* changes since the last commit */
    /* The cache of stock records. In a read-only database it is NULL, and so are `memtables`,
     * `ids`, `flusher` and `prefetch`. */
    struct hot_records *hot;
    struct memtables *memtables;
    struct id_filter *ids; /* also NULL if its thread could not be started */
    struct flusher *flusher;
    struct compaction *compaction;
    struct prefetch *prefetch[STATE_BATCHES];
    uint64_t recent_misses; /* count of stock cache misses; decays with each commit */
    /* This counter and the next may be read from any thread. */
    _Atomic uint64_t stock_misses;
    _Atomic uint64_t stock_prefetched;
    struct throttle throttle;
    struct state_reader reader;
    uint64_t applied_index;
    bool is_read_only;
    bool failed;
    atomic_uint views; /* open views, plus checkpoints in progress */
};

/* ---- opening ---- */

static bool read_is_empty(const struct state_reader *reader, bool *empty, struct error *error)
{
    rocksdb_iterator_t *iterator = rocksdb_create_iterator(reader->db, reader->options);
    rocksdb_iter_seek_to_first(iterator);
    *empty = !rocksdb_iter_valid(iterator);
    char *message = NULL;
    rocksdb_iter_get_error(iterator, &message);
    file_deletions_destroy_iterator(iterator);
    return message == NULL || state_fail(error, reader->path, "read", message);
}

/* Reads the stored applied index, which is 0 for a new database. Sets `is_foreign` if the database
 * has a newer format than this program supports. */
static bool read_applied_index(struct state_reader *reader, uint64_t *applied_index,
                               bool *is_foreign, struct error *error)
{
    struct bytes value;
    bool empty;
    *applied_index = 0;
    switch (state_reader_get(reader, APPLIED_INDEX_KIND, APPLIED_KEY, &value, error)) {
    case STORE_ERROR:
        return false;
    case STORE_ABSENT:
        if (!read_is_empty(reader, &empty, error)) {
            return false;
        }
        return empty || error_refuse(error, ERROR_DAMAGED,
                                     "the state database %s has records but no applied index: it "
                                     "is damaged or is not a node's database; " ADVICE_STATE_LOST,
                                     reader->path);
    case STORE_FOUND:
        break;
    }
    struct reader in = reader_of(value);
    uint32_t format = read_u32(&in);
    *is_foreign = !in.failed && format > STATE_FORMAT;
    if (*is_foreign) {
        return error_set(
            error,
            "the state database %s has format %" PRIu32
            ", but this program supports format %u; use the release that wrote it or a later one",
            reader->path, format, STATE_FORMAT);
    }
    *applied_index = read_u64(&in);
    if (!reader_finished(&in) || format == 0 || *applied_index == 0) {
        return error_refuse(
            error, ERROR_DAMAGED,
            "the state database %s has an unreadable applied index; " ADVICE_STATE_LOST,
            reader->path);
    }
    return true;
}

/* Removes RocksDB's info log. RocksDB creates one whenever it opens a database, even read-only, but
 * the file does not belong in a checkpoint or a copy. */
static void remove_info_log(const char *path)
{
    struct buffer log = {0};
    buffer_printf(&log, "%s/LOG", path);
    buffer_append(&log, "", 1);
    unlink((const char *)log.data); /* fails harmlessly in a read-only directory */
    buffer_free(&log);
}

static void free_db(struct state_db *db)
{
    if (db->flusher != NULL) {
        flusher_stop(db->flusher);
    }
    if (db->ids != NULL) {
        id_filter_stop(db->ids);
    }
    if (db->memtables != NULL) {
        for (size_t i = 0; i < STATE_BATCHES; i++) {
            prefetch_free(db->prefetch[i]);
        }
        sequential_gets_free(db->reader.layers.sequential);
        read_ahead_free(db->reader.layers.ahead);
        memtables_free(db->memtables);
        hot_records_free(db->hot);
    }
    if (db->db != NULL) {
        state_reader_close(&db->reader);
        rocksdb_close(db->db);
    }
    if (db->is_read_only) {
        remove_info_log(db->path);
    }
    rocksdb_options_destroy(db->options);
    compaction_free(db->compaction);
    overlay_free(db->pending);
    free(db->path);
    free(db);
}

/* Checks that the disk has space for one write buffer, which the node will soon need for a flush.
 * This must happen before RocksDB opens the database, because a failed write to its info log can
 * abort the process (see INFO_LOG_FATAL in state_options.c). */
static bool check_space(const char *path, size_t write_buffer_bytes, struct error *error)
{
    /* If RocksDB has yet to create the directory, check its parent. */
    struct buffer parent = {0};
    buffer_printf(&parent, "%s", path);
    buffer_append(&parent, "", 1);
    struct statvfs status;
    int result = statvfs(path, &status);
    if (result != 0 && errno == ENOENT) {
        result = statvfs(dirname((char *)parent.data), &status);
    }
    int code = errno;
    buffer_free(&parent);
    if (result != 0) {
        return error_set(error, "the state database %s cannot be opened: %s", path, strerror(code));
    }
    uint64_t available = (uint64_t)status.f_bavail * status.f_frsize;
    return available >= write_buffer_bytes ||
           error_set(error,
                     "the state database %s cannot be opened: its disk has %" PRIu64
                     " bytes free, but %zu are needed; free some disk space",
                     path, available, write_buffer_bytes);
}

/* Sets the error for a failed open, and frees `message`. `is_unusable` means that the files are
 * damaged or come from another release. A caller sets the pointer options->is_foreign only when it
 * opens a state that came from elsewhere. If such a state is unusable, the error gives no recovery
 * advice, because the node's own state is unaffected. */
static void report_open_failure(const struct state_db_options *options, bool is_unusable,
                                char *message, struct error *error)
{
    if (is_unusable && options->is_foreign != NULL) {
        error_set(error, "the state database %s cannot be opened: %s", options->path, message);
        rocksdb_free(message);
    } else {
        state_fail(error, options->path, "opened", message);
    }
}

void state_db_enter_thread(void)
{
    /* By default, RocksDB counts every operation, even key comparisons, in thread-local variables.
     * In a shared library, each access to them costs a function call. We never read the
     * counters. */
    rocksdb_set_perf_level(rocksdb_disable);
}

/* Makes RocksDB delete its empty write-ahead logs. RocksDB creates one at each start, and keeps it
 * until a later write has been flushed. This module ingests whole table files, and makes no
 * ordinary writes. To provide one, this function deletes a nonexistent key and flushes the
 * deletion. */
static bool drop_empty_logs(const struct state_db *db, struct error *error)
{
    /* No record has a key that is only this kind byte. */
    const char unused_key = APPLIED_INDEX_KIND;
    char *message = NULL;
    rocksdb_writeoptions_t *write = rocksdb_writeoptions_create();
    rocksdb_flushoptions_t *flush = rocksdb_flushoptions_create();
    rocksdb_writeoptions_disable_WAL(write, 1);
    rocksdb_delete(db->db, write, &unused_key, 1, &message);
    if (message == NULL) {
        rocksdb_flush(db->db, flush, &message); /* blocks until the flush is done */
    }
    rocksdb_flushoptions_destroy(flush);
    rocksdb_writeoptions_destroy(write);
    return message == NULL || state_fail(error, db->path, "written", message);
}

static size_t size_or(size_t given, size_t fallback)
{
    return given != 0 ? given : fallback;
}

static bool start_memtables(struct state_db *db, size_t write_buffer_bytes,
                            const struct state_db_options *options, struct error *error)
{
    db->memtables = memtables_new(write_buffer_bytes, options->node_id, db->applied_index);
    db->throttle.exempt_bytes = STATE_WRITE_BUFFERS * write_buffer_bytes;
    db->hot = hot_records_new(LEDGER_KIND_STOCK,
                              size_or(options->stock_cache_bytes, STATE_STOCK_CACHE_BYTES));
    for (size_t i = 0; i < STATE_BATCHES; i++) {
        db->prefetch[i] = prefetch_new(db->db);
    }
    db->reader.layers.ahead = read_ahead_new(db->db);
    db->reader.layers.sequential = sequential_gets_new(db->db, NULL);
    db->reader.layers.hot = db->hot;
    db->reader.layers.memtables = db->memtables;
    db->reader.layers.view = memtables_newest(db->memtables);
    const struct id_filter_options ids = {db->db, ID_FILTER_FIRST_KEYS,
                                          size_or(options->id_filter_bytes, LIMIT_ID_FILTER_BYTES)};
    db->ids = id_filter_start(&ids);
    db->reader.layers.ids = db->ids;
    db->flusher =
        flusher_start(db->db, db->options, db->path, db->memtables, db->ids, db->compaction, error);
    return db->flusher != NULL;
}

/* Must precede all iterators, which would keep the replaced files on the disk. A failure of the
 * compaction itself is reported by state_db_check. */
static bool compact_history(struct state_db *db, struct error *error)
{
    static const char kinds[] = {LEDGER_KIND_CHANGES, LEDGER_KIND_HISTORY};
    char *message = compaction_update_file_size(db->compaction, db->db, state_db_file_bytes(db));
    if (message != NULL) {
        return state_fail(error, db->path, "compacted", message);
    }
    compaction_set_backlog(db->compaction, THROTTLE_SLOWDOWN_FILES); /* no pauses */
    for (size_t i = 0; i < sizeof kinds; i++) {
        const char end = (char)(kinds[i] + 1);
        rocksdb_compact_range(db->db, &kinds[i], 1, &end, 1);
    }
    compaction_set_backlog(db->compaction, 0);
    return true;
}

struct state_db *state_db_open(const struct state_db_options *options, struct error *error)
{
    size_t write_buffer_bytes = size_or(options->write_buffer_bytes, STATE_WRITE_BUFFER_BYTES);
    bool unused_is_foreign;
    bool *is_foreign = options->is_foreign != NULL ? options->is_foreign : &unused_is_foreign;
    *is_foreign = false;
    if (!options->is_read_only && !check_space(options->path, write_buffer_bytes, error)) {
        return NULL;
    }
    state_db_enter_thread();
    struct state_db *db = memory_zalloc(sizeof *db);
    db->path = memory_strdup(options->path);
    db->is_read_only = options->is_read_only;
    db->pending = overlay_new(STATE_OVERLAY_KEPT_BYTES);
    atomic_init(&db->views, 0);
    db->options = state_options_new(options->node_id, write_buffer_bytes,
                                    size_or(options->block_cache_bytes, STATE_BLOCK_CACHE_BYTES));
    db->compaction = compaction_new(db->options, options->node_id);
    char *message = NULL;
    db->db = db->is_read_only ? rocksdb_open_for_read_only(db->options, db->path, 0, &message)
                              : rocksdb_open(db->options, db->path, &message);
    if (message != NULL && !db->is_read_only && flusher_restore_table(db->path, message)) {
        rocksdb_free(message);
        message = NULL;
        db->db = rocksdb_open(db->options, db->path, &message);
    }
    if (message != NULL) {
        db->db = NULL;
        /* If RocksDB reports no I/O error, it could read the files but could not interpret them.
         * is_foreign reports that case to the caller. */
        *is_foreign = strstr(message, IO_ERROR) == NULL;
        report_open_failure(options, *is_foreign, message, error);
        free_db(db);
        return NULL;
    }
    state_reader_open(&db->reader, db->db, db->path,
                      &(struct memory_layers){.pending = db->pending});
    bool ok = db->is_read_only || lost_tables_set_aside(db->db, options, error);
    *is_foreign = !ok && error->kind == ERROR_DAMAGED;
    ok = ok && read_applied_index(&db->reader, &db->applied_index, is_foreign, error);
    if (ok && !db->is_read_only) {
        ok = drop_empty_logs(db, error) &&
             (!options->compacts_history || compact_history(db, error)) &&
             start_memtables(db, write_buffer_bytes, options, error);
    }
    if (!ok) {
        free_db(db);
        return NULL;
    }
    return db;
}

bool state_db_close(struct state_db *db, struct error *error)
{
    assert(atomic_load(&db->views) == 0);
    /* Do not try to flush after a failure. The log has all the changes. */
    bool flushed = !db->failed && (db->is_read_only || memtables_flush(db->memtables, error));
    if (db->failed) {
        error_set(error, "the state database %s was not flushed because of an earlier failure",
                  db->path);
    }
    free_db(db);
    return flushed;
}

uint64_t state_db_file_bytes(const struct state_db *db)
{
    uint64_t bytes = 0;
    /* This property always exists. */
    (void)rocksdb_property_int(db->db, "rocksdb.total-sst-files-size", &bytes);
    return bytes;
}

uint64_t state_db_level0_bytes(const struct state_db *db)
{
    uint64_t bytes = 0;
    const rocksdb_livefiles_t *files = rocksdb_livefiles(db->db);
    for (int i = 0; i < rocksdb_livefiles_count(files); i++) {
        if (rocksdb_livefiles_level(files, i) == 0) {
            bytes += rocksdb_livefiles_size(files, i);
        }
    }
    rocksdb_livefiles_destroy(files);
    return bytes;
}

uint64_t state_db_compaction_pending_bytes(const struct state_db *db)
{
    uint64_t bytes = 0;
    /* This property always exists. */
    (void)rocksdb_property_int(db->db, "rocksdb.estimate-pending-compaction-bytes", &bytes);
    return bytes;
}

const char *state_db_path(const struct state_db *db)
{
    return db->path;
}

/* Parses the "rocksdb.sstables" property, because rocksdb_livefiles omits the sequence numbers. The
 * property has a line for each table: " NUMBER:SIZE[FIRST .. LAST][KEYS]", with the keys in
 * hexadecimal. FIRST and LAST are sequence numbers. `visit` receives NUMBER and LAST. */
void state_db_list_tables(const struct state_db *db, state_db_table_visit visit, void *context)
{
    char *text = rocksdb_property_value(db->db, "rocksdb.sstables");
    assert(text != NULL);
    char *rest = NULL;
    for (char *line = strtok_r(text, "\n", &rest); line != NULL;
         line = strtok_r(NULL, "\n", &rest)) {
        char *end;
        uint64_t number = strtoull(line, &end, 10);
        const char *range = strstr(end, " .. ");
        if (*end == ':' && range != NULL) {
            visit(context, number, strtoull(range + strlen(" .. "), NULL, 10));
        }
    }
    rocksdb_free(text);
}

uint64_t state_db_slowed_us(const struct state_db *db)
{
    return atomic_load(&db->throttle.slowed_us);
}

/* ---- the store ---- */

static bool report_earlier_failure(const struct state_db *db, struct error *error)
{
    return error_set(
        error, "the state database %s is not writable after an earlier failure; stop the node",
        db->path);
}

static enum store_result db_get(void *store, enum ledger_kind kind, struct bytes key,
                                struct bytes *value, struct error *error)
{
    struct state_db *db = store;
    return state_reader_get(&db->reader, (uint8_t)kind, key, value, error);
}

static bool db_put(void *store, enum ledger_kind kind, struct bytes key, struct bytes value,
                   struct error *)
{
    struct state_db *db = store;
    assert((uint8_t)kind != APPLIED_INDEX_KIND);
    const struct overlay_key hashed = overlay_key_of((uint8_t)kind, key);
    overlay_put(db->pending, &hashed, value);
    /* Release only after the put, because `key` and `value` may point into the last get's
     * result. */
    state_reader_release(&db->reader);
    return true;
}

static bool db_remove(void *store, enum ledger_kind kind, struct bytes key, struct error *)
{
    struct state_db *db = store;
    assert((uint8_t)kind != APPLIED_INDEX_KIND);
    const struct overlay_key hashed = overlay_key_of((uint8_t)kind, key);
    overlay_remove(db->pending, &hashed);
    state_reader_release(&db->reader);
    return true;
}

static bool db_scan(void *store, enum ledger_kind kind, struct bytes from, struct bytes to,
                    store_visit visit, void *context, struct error *error)
{
    struct state_db *db = store;
    const struct state_range range = {(uint8_t)kind, from, to, false, NULL};
    return state_reader_scan(&db->reader, &range, visit, context, error);
}

static bool db_scan_back(void *store, enum ledger_kind kind, struct bytes from, struct bytes to,
                         store_visit visit, void *context, struct error *error)
{
    struct state_db *db = store;
    const struct state_range range = {(uint8_t)kind, from, to, true, NULL};
    return state_reader_scan(&db->reader, &range, visit, context, error);
}

static bool db_scan_seeking(void *store, enum ledger_kind kind, struct bytes from, struct bytes to,
                            struct bytes *seek, store_visit visit, void *context,
                            struct error *error)
{
    struct state_db *db = store;
    const struct state_range range = {(uint8_t)kind, from, to, false, seek};
    return state_reader_scan(&db->reader, &range, visit, context, error);
}

static void db_prefetch(void *store, enum ledger_kind kind, struct bytes key)
{
    struct state_db *db = store;
    const struct overlay_key hashed = overlay_key_of((uint8_t)kind, key);
    /* hot_records_prefetch returns true for a stock level, which needs no other prefetching. */
    if (db->is_read_only || hot_records_prefetch(db->hot, &hashed)) {
        return;
    }
    memtables_prefetch(db->memtables, &hashed);
    if (db->ids != NULL) {
        id_filter_prefetch(db->ids, &hashed);
    }
}

struct ledger_store state_db_store(struct state_db *db)
{
    static const struct store_ops ops = {
        .get = db_get,
        .put = db_put,
        .remove = db_remove,
        .scan = db_scan,
        .scan_back = db_scan_back,
        .scan_seeking = db_scan_seeking,
        .prefetch = db_prefetch,
    };
    return (struct ledger_store){&ops, db};
}

static void count_misses(struct state_db *db)
{
    /* Exponential decay: subtract 1/MISS_WINDOW of the count, rounded up so that it reaches 0. */
    db->recent_misses -= (db->recent_misses + MISS_WINDOW - 1) / MISS_WINDOW;
    if (db->reader.stock_misses > 0) {
        db->recent_misses += db->reader.stock_misses;
        db->stock_misses += db->reader.stock_misses;
        db->reader.stock_misses = 0;
    }
}

bool state_db_commit(struct state_db *db, uint64_t applied_index, struct error *error)
{
    assert(applied_index > db->applied_index); /* each entry is applied only once */
    assert(db->reader.trial == NULL && db->reader.attempt == NULL);
    if (db->failed) {
        return report_earlier_failure(db, error);
    }
    state_reader_release(&db->reader);
    db->failed = !memtables_commit(db->memtables, db->pending, applied_index, error);
    if (memtables_has_dropped_table(db->memtables)) {
        sequential_gets_invalidate(db->reader.layers.sequential);
        read_ahead_invalidate(db->reader.layers.ahead);
        for (size_t i = 0; i < STATE_BATCHES; i++) {
            prefetch_invalidate(db->prefetch[i]);
        }
    }
    hot_records_commit(db->hot, db->pending);
    if (db->ids != NULL) {
        id_filter_switch(db->ids);
    }
    overlay_reset(db->pending);
    count_misses(db);
    if (!db->failed) {
        db->applied_index = applied_index;
        throttle_commit(&db->throttle, db->db, memtables_added_bytes(db->memtables));
        compaction_set_backlog(db->compaction, db->throttle.level0_files);
    }
    return !db->failed;
}

/* Returns the message of RocksDB's background error, which any write reports, even an empty one.
 * Returns NULL if the error has been cleared: RocksDB recovers from a full disk by itself once
 * space is available. */
static char *background_error(const struct state_db *db)
{
    char *message = NULL;
    rocksdb_writebatch_t *empty_batch = rocksdb_writebatch_create();
    rocksdb_writeoptions_t *options = rocksdb_writeoptions_create();
    rocksdb_writeoptions_disable_WAL(options, 1);
    rocksdb_write(db->db, options, empty_batch, &message);
    rocksdb_writeoptions_destroy(options);
    rocksdb_writebatch_destroy(empty_batch);
    return message;
}

bool state_db_check(struct state_db *db, struct error *error)
{
    uint64_t failures = 0;
    if (db->failed) {
        return report_earlier_failure(db, error);
    }
    if (!memtables_check(db->memtables, error)) {
        db->failed = true;
        return false;
    }
    if (rocksdb_property_int(db->db, "rocksdb.background-errors", &failures) != 0) {
        return error_set(error, "cannot get the status of the state database %s", db->path);
    }
    if (failures == 0) {
        struct timespec now;
        clock_gettime(CLOCK_REALTIME, &now);
        compaction_suggest_if_due(db->compaction, db->db, now.tv_sec);
        return true;
    }
    db->failed = true;
    char *message = background_error(db);
    return message != NULL
               ? state_fail(error, db->path, "flushed or compacted", message)
               : error_set(error,
                           "the state database %s failed to flush or compact its files for an "
                           "unknown reason; if the disk was full, " ADVICE_DISK_FULL
                           "; otherwise " ADVICE_DISK_FAILED,
                           db->path);
}

void state_db_set_attempt(struct state_db *db, struct state_attempt *attempt)
{
    db->reader.attempt = attempt;
}

void state_db_rollback(struct state_db *db)
{
    state_reader_release(&db->reader);
    overlay_reset(db->pending);
}

uint64_t state_db_applied_index(const struct state_db *db)
{
    return db->applied_index;
}

/* ---- prefetching ---- */

bool state_db_should_prefetch(const struct state_db *db)
{
    return db->recent_misses > MISS_WINDOW;
}

void state_db_prefetch_add(struct state_db *db, struct bytes key)
{
    if (state_reader_has_in_memory(&db->reader, LEDGER_KIND_STOCK, key)) {
        return;
    }
    enum sequential_result result = state_reader_cache_stock(&db->reader, key);
    if (result == SEQUENTIAL_UNKNOWN) {
        prefetch_add(db->prefetch[STATE_BATCH_ENTRY], LEDGER_KIND_STOCK, key);
    } else if (result == SEQUENTIAL_FOUND) {
        db->stock_prefetched++;
    }
}

void state_db_begin_trial(struct state_db *db, enum state_batch batch)
{
    db->reader.trial = db->prefetch[batch];
    db->reader.has_trial_missed = false;
}

bool state_db_end_trial(struct state_db *db)
{
    db->reader.trial = NULL;
    return !db->reader.has_trial_missed;
}

size_t state_db_prefetch_begin(struct state_db *db, enum state_batch batch)
{
    return prefetch_begin(db->prefetch[batch], batch == STATE_BATCH_ENTRY ? MIN_ENTRY_KEYS : 1);
}

void state_db_prefetch_run(struct state_db *db, enum state_batch batch, size_t part)
{
    prefetch_run(db->prefetch[batch], part);
}

/* No memtable has been dropped since the key was added, or the batch would be invalid. The value
 * from the files is therefore current, unless a memtable has a change of it. */
static void cache_prefetched(void *context, const struct overlay_key *key, struct bytes value,
                             bool is_absent)
{
    struct state_db *db = context;
    if (state_reader_has_in_memory(&db->reader, key->kind, key->key)) {
        return;
    }
    if (is_absent) {
        hot_records_put_absent(db->hot, key);
        return;
    }
    hot_records_put(db->hot, key, value);
    db->stock_prefetched++;
    db->recent_misses++; /* otherwise prefetching would switch itself off by preventing misses */
}

void state_db_prefetch_end(struct state_db *db, enum state_batch batch)
{
    prefetch_take(db->prefetch[batch], cache_prefetched, db);
}

uint64_t state_db_stock_misses(const struct state_db *db)
{
    return db->stock_misses;
}

uint64_t state_db_stock_prefetched(const struct state_db *db)
{
    return db->stock_prefetched;
}

/* ---- views ---- */

struct state_db_view *state_db_view_open(struct state_db *db)
{
    return state_view_open(&(struct state_view_source){
        .db = db->db,
        .path = db->path,
        .memtables = db->memtables,
        .read_only_index = db->is_read_only ? db->applied_index : 0,
        .views = &db->views,
    });
}

/* ---- checkpoints ---- */

static bool create_checkpoint(struct state_db *db, const char *path, struct error *error)
{
    char *message = NULL;
    rocksdb_checkpoint_t *checkpoint = rocksdb_checkpoint_object_create(db->db, &message);
    if (message != NULL) {
        return state_fail(error, db->path, "copied", message);
    }
    /* The log size threshold (0) is irrelevant, because there is no write-ahead log. */
    rocksdb_checkpoint_create(checkpoint, path, 0, &message);
    rocksdb_checkpoint_object_destroy(checkpoint);
    return message == NULL || state_fail(error, path, "created", message);
}

static bool make_checkpoint(struct state_db *db, const char *path, struct error *error)
{
    char *message = file_deletions_suspend(db->db);
    if (message != NULL) {
        return state_fail(error, db->path, "copied", message);
    }
    bool created = create_checkpoint(db, path, error);
    message = file_deletions_resume(db->db);
    if (created && message != NULL) {
        return state_fail(error, db->path, "copied", message);
    }
    rocksdb_free(message);
    return created;
}

/* Reads the applied index from the checkpoint itself, because commits continued while it was
 * created. */
static bool read_checkpoint_index(const struct state_db *db, const char *path,
                                  uint64_t *applied_index, struct error *error)
{
    char *message = NULL;
    rocksdb_t *copy = rocksdb_open_for_read_only(db->options, path, 0, &message);
    if (message != NULL) {
        return state_fail(error, path, "opened", message);
    }
    struct state_reader reader;
    state_reader_open(&reader, copy, path, &(struct memory_layers){0});
    bool is_foreign;
    bool read = read_applied_index(&reader, applied_index, &is_foreign, error);
    state_reader_close(&reader);
    rocksdb_close(copy);
    remove_info_log(path);
    return read;
}

bool state_db_checkpoint(struct state_db *db, const char *path, uint64_t *applied_index,
                         struct error *error)
{
    atomic_fetch_add(&db->views, 1);
    bool made = memtables_flush(db->memtables, error) && make_checkpoint(db, path, error) &&
                read_checkpoint_index(db, path, applied_index, error);
    atomic_fetch_sub(&db->views, 1);
    return made;
}
