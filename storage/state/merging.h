/*
 * merging.h - has RocksDB merge the state's files so that calls hardly notice.
 *
 * Its thread has a low priority, and rests after every few records, the less the more files wait:
 * so it works all the time a little, where it would take a processor and the disk for seconds. And
 * its files are no larger than the state needs, for a disk may stand still while one is removed.
 *
 * Threads: `tell` is the committer's, `fit_files` the flusher's. Ownership: it must outlive every
 * database that is opened with its options.
 */
#ifndef STORAGE_MERGING_H
#define STORAGE_MERGING_H

#include <rocksdb/c.h>
#include <stdint.h>

struct merging;

/* Makes itself known to the options. Before a database is opened: that would start the thread, one
 * for the process, at normal priority. */
struct merging *merging_new(rocksdb_options_t *options);
void merging_free(struct merging *merging);

/* So many files that overlap wait for it now. */
void merging_tell(struct merging *merging, unsigned long young_files);
/* Records between two rests, with so many files; 0: it does not rest. */
unsigned merging_stretch(unsigned long young_files);

/* Sets the size of the files that merging makes: at a start, and as the state grows. NULL, or
 * RocksDB's words if it could not store the option. */
char *merging_fit_files(struct merging *merging, rocksdb_t *db, uint64_t state_bytes);
/* How large they are to be in a state of that size. */
uint64_t merging_file_bytes(uint64_t state_bytes);

#endif
