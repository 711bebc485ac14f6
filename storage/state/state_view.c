/* state_view.c - a frozen view: a snapshot of RocksDB, and the memtables of the same commit. */
#include "state_view.h"

#include <stdlib.h>

#include "state_read.h"
#include "storage/state_db.h"

struct state_db_view {
    struct state_view_source source;
    const rocksdb_snapshot_t *snapshot;
    struct memtables_view memtables;
    struct state_reader reader;
};

static void release_state(struct state_db_view *view)
{
    rocksdb_release_snapshot(view->source.db, view->snapshot);
    if (view->source.memtables != NULL) {
        memtables_release(view->source.memtables, &view->memtables);
    }
}

/* Returns false if another thread committed meanwhile. That commit may already have been flushed,
 * which would make the snapshot newer than the memtables. */
static bool freeze_state(struct state_db_view *view)
{
    struct memtables *memtables = view->source.memtables;
    if (memtables != NULL) {
        memtables_freeze(memtables, &view->memtables);
    }
    view->snapshot = rocksdb_create_snapshot(view->source.db);
    return memtables == NULL || memtables_applied_index(memtables) == view->memtables.applied_index;
}

struct state_db_view *state_view_open(const struct state_view_source *source)
{
    struct state_db_view *view = memory_zalloc(sizeof *view);
    view->source = *source;
    while (!freeze_state(view)) {
        release_state(view);
    }
    const struct memory_layers layers = {
        .memtables = source->memtables,
        .view = &view->memtables,
        .sequential = sequential_gets_new(source->db, view->snapshot),
    };
    state_reader_open(&view->reader, source->db, source->path, &layers);
    rocksdb_readoptions_set_snapshot(view->reader.options, view->snapshot);
    view->reader.is_frozen = true;
    /* Views are used for long scans, which would evict useful blocks from the cache. */
    rocksdb_readoptions_set_fill_cache(view->reader.options, 0);
    atomic_fetch_add(source->views, 1);
    return view;
}

void state_db_view_close(struct state_db_view *view)
{
    atomic_uint *views = view->source.views;
    sequential_gets_free(view->reader.layers.sequential);
    state_reader_close(&view->reader);
    release_state(view);
    free(view);
    atomic_fetch_sub(views, 1);
}

void state_db_view_set_attempt(struct state_db_view *view, struct state_attempt *attempt)
{
    view->reader.attempt = attempt;
}

static enum store_result view_get(void *store, enum ledger_kind kind, struct bytes key,
                                  struct bytes *value, struct error *error)
{
    struct state_db_view *view = store;
    return state_reader_get(&view->reader, (uint8_t)kind, key, value, error);
}

static bool view_put(void *store, enum ledger_kind, struct bytes, struct bytes, struct error *error)
{
    const struct state_db_view *view = store;
    return error_set(error, "a view of the state database %s is read-only", view->source.path);
}

static bool view_remove(void *store, enum ledger_kind kind, struct bytes key, struct error *error)
{
    return view_put(store, kind, key, bytes_of(NULL, 0), error);
}

static bool view_scan(void *store, enum ledger_kind kind, struct bytes from, struct bytes to,
                      store_visit visit, void *context, struct error *error)
{
    struct state_db_view *view = store;
    const struct state_range range = {(uint8_t)kind, from, to, false, NULL};
    return state_reader_scan(&view->reader, &range, visit, context, error);
}

static bool view_scan_back(void *store, enum ledger_kind kind, struct bytes from, struct bytes to,
                           store_visit visit, void *context, struct error *error)
{
    struct state_db_view *view = store;
    const struct state_range range = {(uint8_t)kind, from, to, true, NULL};
    return state_reader_scan(&view->reader, &range, visit, context, error);
}

static bool view_scan_seeking(void *store, enum ledger_kind kind, struct bytes from,
                              struct bytes to, struct bytes *seek, store_visit visit, void *context,
                              struct error *error)
{
    struct state_db_view *view = store;
    const struct state_range range = {(uint8_t)kind, from, to, false, seek};
    return state_reader_scan(&view->reader, &range, visit, context, error);
}

struct ledger_store state_db_view_store(struct state_db_view *view)
{
    static const struct store_ops ops = {
        .get = view_get,
        .put = view_put,
        .remove = view_remove,
        .scan = view_scan,
        .scan_back = view_scan_back,
        .scan_seeking = view_scan_seeking,
    };
    return (struct ledger_store){&ops, view};
}

uint64_t state_db_view_applied_index(const struct state_db_view *view)
{
    return view->source.memtables != NULL ? view->memtables.applied_index
                                          : view->source.read_only_index;
}
