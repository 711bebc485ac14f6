/*
 * file_deletions.h - suspends RocksDB's deletion of obsolete files, so that a checkpoint cannot
 * hang.
 *
 * Destroying an iterator can make RocksDB search for obsolete files. A checkpoint waits for such a
 * search, but before RocksDB 10.9 it is not woken if the search finds nothing. It then sleeps until
 * the next flush or compaction. No iterator's search may therefore be running when it begins.
 *
 * Removing a lost table (lost_tables.h) searches in the same way. That is not covered, because it
 * happens only at startup, or in a flush whose failure stops the node.
 *
 * Threads: any.
 */
#ifndef STORAGE_FILE_DELETIONS_H
#define STORAGE_FILE_DELETIONS_H

#include <rocksdb/c.h>

/* Use this instead of rocksdb_iter_destroy. */
void file_deletions_destroy_iterator(rocksdb_iterator_t *iterator);

/* Prevents new searches, and waits for those of iterators to end. Calls may be nested. These two
 * functions return RocksDB's error message, or NULL. */
char *file_deletions_suspend(rocksdb_t *db);
char *file_deletions_resume(rocksdb_t *db);

#endif
