/* state_view.h - opens a frozen view for state_db.c. storage/state_db.h has its other functions. */
#ifndef STORAGE_STATE_VIEW_H
#define STORAGE_STATE_VIEW_H

#include <rocksdb/c.h>
#include <stdatomic.h>

#include "memtables.h"

/* The parts of a database that a view uses. They must outlive it. */
struct state_view_source {
    rocksdb_t *db;
    const char *path;
    struct memtables *memtables; /* NULL for a read-only database */
    uint64_t read_only_index;    /* the applied index, if `memtables` is NULL */
    atomic_uint *views;          /* counts the view while it is open */
};

struct state_db_view *state_view_open(const struct state_view_source *source);

#endif
