/*
 * flusher.h - the thread that flushes memtables (memtables.h) to the state database. Each flush
 * writes one sorted file, which RocksDB ingests.
 *
 * The file also contains the applied index. Ingestion is atomic and durable, so the database is
 * always at the index of either this file or the previous one.
 *
 * Errors: the first error stops all flushing. It is reported by memtables_check and by every call
 * that waits for the flusher.
 *
 * Ownership: all arguments of flusher_start, except `error`, must outlive the flusher.
 */
#ifndef STORAGE_FLUSHER_H
#define STORAGE_FLUSHER_H

#include <rocksdb/c.h>

#include "compaction.h"
#include "id_filter.h"
#include "memtables.h"

struct flusher;

/* Starts the thread, after removing any partial file left by a crash. `options` are the database's
 * options. The flushed ids are added to `ids`, which may be NULL. Returns NULL if the disk fails or
 * the thread cannot be created. */
struct flusher *flusher_start(rocksdb_t *db, const rocksdb_options_t *options, const char *path,
                              struct memtables *memtables, struct id_filter *ids,
                              struct compaction *compaction, struct error *error);
void flusher_stop(struct flusher *flusher);

/* Repairs a database that cannot be opened after a failed ingestion.
 *
 * RocksDB ingests a file by hard-linking it as a table and recording that table in the MANIFEST. If
 * the MANIFEST write fails, RocksDB removes the link. The MANIFEST record may still have reached
 * the disk, and then refers to a missing table. The file still exists under the name that the
 * flusher gave it, so this function recreates the link.
 *
 * `message` is RocksDB's error message from opening the database. Returns true if the table was
 * restored and opening should be retried. */
bool flusher_restore_table(const char *path, const char *message);

#endif
