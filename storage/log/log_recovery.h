/* log_recovery.h - verifies the log's files at startup, and prepares the log for appending. */
#ifndef STORAGE_LOG_RECOVERY_H
#define STORAGE_LOG_RECOVERY_H

#include "log_index.h"
#include "log_segments.h"
#include "storage/log_store.h"

/* Where the next batch will be written, and the values that link it to the previous batch. A batch
 * is a group of log entries that are written together. */
struct log_tail {
    uint64_t segment; /* number of the last segment; 0 if there is none yet */
    uint64_t offset;
    uint64_t next_number; /* number of the next batch; 1, 2, ... across all segments */
    uint32_t crc;         /* checksum of the previous batch */
};

struct log_recovered {
    struct log_index index; /* the caller frees it, even after a failure */
    struct log_tail tail;
    struct log_end end;
    uint64_t first_segment; /* lowest segment number; tail.segment + 1 if the log is empty */
    uint64_t disk_bytes;
};

/*
 * Reads and verifies every segment, and checks that the log continues the snapshot. Passes each
 * record to `visit`, which may be NULL (see log_store.h).
 *
 * Discards the last batch if it is torn (partly written). Discards the whole log if the snapshot
 * supersedes it. *dropped receives a message about what was discarded, or an empty message if
 * nothing was. On success, the log is synced and only zeros follow its tail.
 */
[[nodiscard]] bool log_recover(const struct log_store_options *options, log_store_visit visit,
                               void *context, struct log_recovered *recovered,
                               struct error *dropped, struct error *error);

#endif
