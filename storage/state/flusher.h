/*
 * flusher.h - the thread that writes recent changes into the state database: each part (recent.h)
 * as one sorted file that RocksDB takes over as it is.
 *
 * A file holds the applied index as well, so the database stands at it, or at the one before:
 * taking a file over is atomic, and survives a crash once it is done.
 *
 * Errors: the first one ends the flushing for good, and is told by recent_check and all who wait.
 * Ownership: database, options, path, changes and merging must outlive it.
 */
#ifndef STORAGE_FLUSHER_H
#define STORAGE_FLUSHER_H

#include <rocksdb/c.h>

#include "id_filter.h"
#include "merging.h"
#include "recent.h"

struct flusher;

/* `options` are those of the database; `ids` is told what is written, and may be NULL. Removes what
 * a crash has left of a file. NULL: the disk fails, or there is no thread to be had. */
struct flusher *flusher_start(rocksdb_t *db, const rocksdb_options_t *options, const char *path,
                              struct recent *recent, struct id_filter *ids, struct merging *merging,
                              struct error *error);
void flusher_stop(struct flusher *flusher);

/* Where the disk fails as RocksDB notes down that it has taken a file over, it removes the file
 * again, but the note may have reached the disk: then the database can't be opened without it. Ours
 * is still there. `words` are why it can't be opened; true: the file is back, try again. */
bool flusher_give_back(const char *path, const char *words);

#endif
