/*
 * state_options.h - how RocksDB keeps the state database's files.
 */
#ifndef STORAGE_STATE_OPTIONS_H
#define STORAGE_STATE_OPTIONS_H

#include <rocksdb/c.h>
#include <stdint.h>

/* `node_id`: turn.h. The caller's to destroy, once the database is closed. */
rocksdb_options_t *state_options_new(uint64_t node_id, size_t write_buffer_bytes,
                                     size_t block_cache_bytes);

#endif
