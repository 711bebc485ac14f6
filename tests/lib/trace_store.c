/*
 * trace_store.c - a second store has the keys that were removed. A scan of the first is followed by
 * one of these, over the same range, as far as the visitor went.
 */
#include "trace_store.h"

void trace_store_open(struct trace_store *traces)
{
    *traces = (struct trace_store){.removed = memory_store_new()};
}

void trace_store_close(struct trace_store *traces)
{
    memory_store_free(traces->removed);
}

static enum store_result trace_get(void *store, enum ledger_kind kind, struct bytes key,
                                   struct bytes *value, struct error *error)
{
    const struct trace_store *traces = store;
    return traces->inner.ops->get(traces->inner.store, kind, key, value, error);
}

/* The trace first: the key may be a view of what the store has shown. */
static bool trace_put(void *store, enum ledger_kind kind, struct bytes key, struct bytes value,
                      struct error *error)
{
    const struct trace_store *traces = store;
    memory_store_set(traces->removed, kind, key, NULL);
    return traces->inner.ops->put(traces->inner.store, kind, key, value, error);
}

static bool trace_remove(void *store, enum ledger_kind kind, struct bytes key, struct error *error)
{
    const struct trace_store *traces = store;
    const struct bytes nothing = {NULL, 0};
    memory_store_set(traces->removed, kind, key, &nothing);
    return traces->inner.ops->remove(traces->inner.store, kind, key, error);
}

struct visited {
    store_visit visit;
    void *context;
    struct buffer last;
    bool ended; /* by the visitor */
};

static bool visit_record(void *context, struct bytes key, struct bytes value)
{
    struct visited *visited = context;
    buffer_clear(&visited->last);
    buffer_append_bytes(&visited->last, key);
    visited->ended = !visited->visit(visited->context, key, value);
    return !visited->ended;
}

static bool count_trace(void *context, struct bytes key, struct bytes value)
{
    (void)key;
    (void)value;
    ++*(uint64_t *)context;
    return true;
}

static bool scan(struct trace_store *traces, bool back, enum ledger_kind kind, struct bytes from,
                 struct bytes to, store_visit visit, void *context, struct error *error)
{
    const struct ledger_store *inner = &traces->inner;
    const struct ledger_store removed = memory_store_interface(traces->removed);
    struct visited visited = {.visit = visit, .context = context};
    bool read = (back ? inner->ops->scan_back : inner->ops->scan)(inner->store, kind, from, to,
                                                                  visit_record, &visited, error);
    struct bytes last = buffer_bytes(&visited.last);
    read = read && removed.ops->scan(removed.store, kind, back && visited.ended ? last : from,
                                     !back && visited.ended ? last : to, count_trace,
                                     &traces->passed, error);
    buffer_free(&visited.last);
    return read;
}

static bool trace_scan(void *store, enum ledger_kind kind, struct bytes from, struct bytes to,
                       store_visit visit, void *context, struct error *error)
{
    return scan(store, false, kind, from, to, visit, context, error);
}

static bool trace_scan_back(void *store, enum ledger_kind kind, struct bytes from, struct bytes to,
                            store_visit visit, void *context, struct error *error)
{
    return scan(store, true, kind, from, to, visit, context, error);
}

struct ledger_store trace_store_wrap(void *context, struct ledger_store inner)
{
    static const struct store_ops ops = {trace_get,       trace_put, trace_remove, trace_scan,
                                         trace_scan_back, NULL,      NULL};
    struct trace_store *traces = context;
    traces->inner = inner;
    return (struct ledger_store){&ops, traces};
}
