/*
 * file_check.h - verifies the checksums of a node's files as they are on the disk, bypassing the
 * page cache and RocksDB's block cache.
 *
 * RocksDB's files are parsed here rather than by RocksDB. The C API of RocksDB cannot verify a
 * file. We could open a second database instance and iterate over its records, but that would pin a
 * checkpoint, decompress every block, and still skip the filters. The formats are stable, and
 * state_options.c selects a fixed version of the table format.
 *
 * A check keeps no state but an offset, so it can be paced, and resumed after a restart. Files may
 * be deleted while they are checked: the caller decides whether a damaged file is still in use.
 *
 * Threads: any; every call blocks on the disk. Nothing is written.
 */
#ifndef STORAGE_FILE_CHECK_H
#define STORAGE_FILE_CHECK_H

#include <stdint.h>

#include "base/error.h"

/* Do not renumber: the scrubber (the background task that runs these checks) stores a kind in its
 * position file. */
enum file_kind {
    FILE_KIND_MANIFEST = 0,       /* both slots of the node's manifest */
    FILE_KIND_LOG_SEGMENT = 1,    /* the Raft log */
    FILE_KIND_STATE_MANIFEST = 2, /* RocksDB's CURRENT, and the MANIFEST that it names */
    FILE_KIND_STATE_TABLE = 3,    /* an SST file */
};

enum check_result {
    CHECK_MORE,    /* sound so far; call again */
    CHECK_SOUND,   /* sound to its end */
    CHECK_DAMAGED, /* wrong bytes, an I/O error, or a missing file */
    CHECK_FAILED,  /* the check could not run, for example for lack of file descriptors */
};

struct file_check {
    enum file_kind kind;
    const char *path; /* for FILE_KIND_STATE_MANIFEST, the state's directory */
    /* For log segments only. Batches occupy the first written_bytes of the file. is_growing is true
     * if more batches may be appended during the check. */
    uint64_t written_bytes;
    bool is_growing;
    /* Only for tables of an open state database: the table's sequence number, from
     * state_db_list_tables. The check needs the expected number because an ingested table stores it
     * in eight bytes that no checksum covers. */
    bool has_last_sequence;
    uint64_t last_sequence;

    uint64_t offset;     /* start of the next step; 0 at first, then advanced by each step */
    uint64_t read_bytes; /* total bytes read by all steps */
};

/* Checks about max_bytes more of the file. The error is set for CHECK_DAMAGED and CHECK_FAILED, and
 * begins with the file's path. */
enum check_result file_check_step(struct file_check *check, uint64_t max_bytes,
                                  struct error *error);

/* Checks every file of a state database that is not open, such as a checkpoint. Stops at the first
 * file that is not sound. Never returns CHECK_MORE. */
enum check_result file_check_state(const char *directory, struct error *error);

#endif
