/*
 * lost_tables.h - removes lost tables from the state database.
 *
 * If RocksDB 7.8 cannot read the first block of a file that it ingests, it reports success and
 * stores the table with an empty key range. No read finds the records of such a "lost table". None
 * may exist when a flush begins, because a second one would go to level 0. There it cannot be
 * removed, and it breaks every scan.
 */
#ifndef STORAGE_LOST_TABLES_H
#define STORAGE_LOST_TABLES_H

#include <rocksdb/c.h>

#include "storage/state_db.h"

/* Removes the lost tables. Fails with ERROR_DAMAGED if one cannot be removed. */
[[nodiscard]] bool lost_tables_remove(rocksdb_t *db, const char *path, struct error *error);

/* Removes the lost tables of a database that has just been opened, and warns of each. Such a table
 * may be the only copy of its records, so a node's own is first hard-linked beside the state: table
 * DATA/state.1/000012.sst as DATA/lost-state.1-000012.sst. */
[[nodiscard]] bool lost_tables_set_aside(rocksdb_t *db, const struct state_db_options *options,
                                         struct error *error);

#endif
