/*
 * compaction.h - paces RocksDB's compaction so that it barely affects request latency.
 *
 * The compaction thread runs at low priority and pauses after every few records. The more level-0
 * files there are, the less often it pauses. Compaction thus runs steadily, instead of occupying a
 * processor and the disk for seconds at a time.
 *
 * Compaction's output files are kept small, because a disk may stall while a large file is removed.
 * Their target size grows only as the state (the database) grows.
 *
 * Threads: the committing thread calls compaction_set_backlog and compaction_suggest_if_due, and
 * the thread that flushes memtables calls compaction_update_file_size.
 *
 * Ownership: this object must outlive every database that is opened with its options.
 */
#ifndef STORAGE_COMPACTION_H
#define STORAGE_COMPACTION_H

#include <rocksdb/c.h>
#include <stdint.h>

struct compaction;

/* Installs the pacing in `options`, and starts the process's compaction thread at low priority.
 * Call it before opening any database. Otherwise RocksDB starts that thread itself, at normal
 * priority. */
struct compaction *compaction_new(rocksdb_options_t *options, uint64_t node_id);
void compaction_free(struct compaction *compaction);

/* Adjusts the pauses to the current number of level-0 files. */
void compaction_set_backlog(struct compaction *compaction, unsigned long level0_files);
/* Returns the number of records between pauses for this number of level-0 files. 0 means no
 * pauses. */
unsigned compaction_records_per_pause(unsigned long level0_files);

/* Has RocksDB compact level 0 in the background, at most once in COMPACTION_INTERVAL_S. At a shop's
 * ordinary pace, RocksDB's own triggers would take weeks, during which scans step over every
 * deleted record. Each node first waits for its own share of COMPACTION_STAGGER_S (stagger.h). Call
 * it regularly, with the Unix time. */
#define COMPACTION_INTERVAL_S (INT64_C(4) * 3600)
#define COMPACTION_STAGGER_S  3600
void compaction_suggest_if_due(struct compaction *compaction, rocksdb_t *db, int64_t now_s);

/* Raises the size of compaction's output files to suit the state's size. Call it at startup and as
 * the state grows. Returns NULL, or RocksDB's error message if the option could not be stored. */
char *compaction_update_file_size(struct compaction *compaction, rocksdb_t *db,
                                  uint64_t state_bytes);
/* Returns the target file size for a state of state_bytes. */
uint64_t compaction_file_bytes(uint64_t state_bytes);

#endif
