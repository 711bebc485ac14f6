/*
 * id_filter.h - which ids may be in the state database's files: those of orders and requests.
 *
 * Purpose: nearly each command asks for an id that nobody has used. RocksDB has a filter in each
 * file, and going from file to file costs a node a quarter of its time. This one is asked first,
 * and looks at one to three places.
 *
 * Invariant: an id that a file has is never said to be absent. The filter is made of the files when
 * the database is opened, by a thread of its own, and until then says nothing; the flusher adds
 * what it writes before RocksDB has it. Ids that are forgotten stay, and are counted: when they are
 * too many, it is made anew.
 *
 * Memory: `most_bytes`, twice while it is made anew; a state with more ids has no filter,
 * and is slower. Threads: `is_absent`, `expect` and `turn` are the owner's of the database, the
 * files are the flusher's. Errors: a file that can't be read ends the making; whoever reads it next
 * says why.
 */
#ifndef STORAGE_ID_FILTER_H
#define STORAGE_ID_FILTER_H

#include <rocksdb/c.h>

#include "overlay.h"

struct id_filter;

struct id_filter_options {
    rocksdb_t *db;       /* must outlive it */
    uint64_t first_keys; /* that the first part is for; each further one is for twice as many. So
                          * many may be forgotten in any case before it is made anew. */
    size_t most_bytes;
};

/* NULL: there is no thread to be had, and the state does without. */
struct id_filter *id_filter_start(const struct id_filter_options *options);
void id_filter_stop(struct id_filter *filter);

/* True: no file has the key. */
bool id_filter_is_absent(const struct id_filter *filter, const struct overlay_key *key);
/* That will be asked soon. */
void id_filter_expect(const struct id_filter *filter, const struct overlay_key *key);
/* Now and then: takes a filter that was made anew. */
void id_filter_turn(struct id_filter *filter);
/* The flusher tells each record that is about to be in a file between `begin_file` and `end_file`,
 * when RocksDB has it, or never will. */
void id_filter_begin_file(struct id_filter *filter);
#define ID_FILTER_ADDED 256u /* at once, at most */
void id_filter_add(struct id_filter *filter, const struct overlay_record *records, size_t count);
void id_filter_end_file(struct id_filter *filter);

#endif
