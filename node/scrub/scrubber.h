/*
 * scrubber.h - scans the node's files in the background (disk_scan.h), so that damage is found
 * before a request or a new member needs the data.
 *
 * A pass is one scan of all files, done in small steps. --scrub-interval sets how often a pass
 * begins, and --scrub-rate limits the bytes that it reads per second. The position is saved in the
 * data directory every few seconds, and a restart resumes from it.
 *
 * An audit of the records (audit_schedule.h) follows each pass. One also follows a start and the
 * installation of another node's state, or a peer's request. Passes and audits never overlap: an
 * audit waits for a running pass, which is usually much shorter than the audit.
 *
 * Threads: event loop only.
 */
#ifndef NODE_SCRUB_SCRUBBER_H
#define NODE_SCRUB_SCRUBBER_H

#include "audit_schedule.h"
#include "disk_scan.h"

/* The scrubber's persistent state. Times are Unix milliseconds, and 0 means never. */
struct scrub_record {
    int64_t begun_ms;     /* start of the latest pass */
    int64_t completed_ms; /* the end of the last pass that could check every file */
    bool is_in_pass;
    bool has_skipped; /* the current pass could not check some file */
    struct scan_position position;
};

struct scrubber {
    struct disk_scan scan; /* must be the first member; scan.core is NULL between passes */
    struct pool_work save;
    struct audit_schedule audits;
    struct core *core;
    struct scrub_record record;
    uint64_t read_bytes; /* total since the node started */

    bool has_ended_pass; /* and its audit is not planned yet */
    bool is_busy;        /* a step or a save is running in the thread pool */
    /* Times on the monotonic clock. */
    uint64_t opened_ms;
    uint64_t step_begun_ms;
    uint64_t saved_ms;
    /* Size of the last step, which determines the delay before the next. */
    uint64_t last_step_bytes;

    struct buffer encoded; /* the record that is being saved */
    /* True if the last save succeeded. Otherwise `error` has the reason. */
    bool is_saved;
    struct error error;
};

void scrubber_open(struct scrubber *scrubber, struct core *core);
/* Frees the scrubber. No step, save or audit may be running in the thread pool. */
void scrubber_close(struct scrubber *scrubber);
/* Starts the next step if it is due. An interval of 0 pauses the scrubber. */
void scrubber_upkeep(struct scrubber *scrubber, uint64_t interval_ms, uint64_t rate_bytes);

#endif
