/*
 * compaction.c - paces compaction by sleeping inside a compaction filter. The filter keeps every
 * record, and exists only because RocksDB makes no other callback during compaction. Compaction
 * also runs on a low-priority thread. If that cannot be arranged, RocksDB starts a thread at normal
 * priority.
 */
#include "compaction.h"

#include <assert.h>
#include <inttypes.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#include "applied_record.h"
#include "base/bytes.h"
#include "base/limits.h"
#include "stagger.h"
#include "storage/state_db.h"
#include "throttle.h"

/* With this nice value, compaction gets a seventh of a processor that it shares with a busy thread.
 * At the lowest priority, it would starve on a busy machine. */
#define COMPACTION_NICE 8

/* Compaction pauses for PAUSE_NS after every RECORDS_PER_PAUSE records, which take about 0.1 ms to
 * process. Compaction thus uses a third of a processor. Each level-0 file beyond
 * NORMAL_LEVEL0_FILES adds another RECORDS_PER_PAUSE records between pauses. Tombstones do not
 * count, because RocksDB does not pass them to the filter. */
#define RECORDS_PER_PAUSE   128u
#define PAUSE_NS            150000
#define NORMAL_LEVEL0_FILES 14u

/* One compaction reads at most this multiple of the target file size. The multiple is RocksDB's
 * default. RocksDB applies it only when it opens a database, so this file must set the limit
 * whenever the target size changes. */
#define FILES_PER_COMPACTION 25u

/* A file that compaction has written is compacted again, into the next level, if this many of
 * DELETION_WINDOW consecutive keys are tombstones. That selects the deleted parts of queues, which
 * slow scans down. A shorter run is not worth a rewrite. In particular, the purged history of each
 * best seller is a run of some thousands every day, and the files that hold those runs overlap the
 * whole history. */
#define DELETION_TRIGGER 30720u
#define DELETION_WINDOW  32768u

struct compaction {
    rocksdb_compactionfilter_t *filter;
    atomic_uint records_per_pause;
    uint64_t file_bytes; /* the target file size last set in RocksDB */
    int64_t due_s;       /* when the next suggestion is due; 0 before the first check */
    int64_t delay_s;     /* how long this node then waits */
};

/* ---- the thread ---- */

/* Starts RocksDB's compaction thread at low priority. A new thread inherits its creator's priority,
 * so this function first lowers its own. A thread cannot raise its priority again, which is why
 * this function runs on a temporary thread. */
static void *start_at_low_priority(void *argument)
{
    int priority = nice(COMPACTION_NICE); /* affects only this thread */
    (void)priority;                       /* a failure only makes requests slightly slower */
    rocksdb_env_t *environment = rocksdb_create_default_env();
    rocksdb_env_set_low_priority_background_threads(environment, 1);
    rocksdb_env_destroy(environment); /* frees only the handle; the threads keep running */
    return argument;
}

static void start_thread(void)
{
    pthread_t thread;
    if (pthread_create(&thread, NULL, start_at_low_priority, NULL) == 0) {
        pthread_join(thread, NULL);
    }
}

/* ---- pauses ---- */

unsigned compaction_records_per_pause(unsigned long level0_files)
{
    /* Compaction is so far behind that commits are being slowed down. 0 means no pauses. */
    if (level0_files >= THROTTLE_SLOWDOWN_FILES) {
        return 0;
    }
    unsigned beyond =
        level0_files > NORMAL_LEVEL0_FILES ? (unsigned)level0_files - NORMAL_LEVEL0_FILES : 0;
    return RECORDS_PER_PAUSE * (1 + beyond);
}

void compaction_set_backlog(struct compaction *compaction, unsigned long level0_files)
{
    atomic_store_explicit(&compaction->records_per_pause,
                          compaction_records_per_pause(level0_files), memory_order_relaxed);
}

/* NOLINTBEGIN(readability-non-const-parameter): RocksDB's signature */
static unsigned char keep_record(void *context, int level, const char *key, size_t key_len,
                                 const char *value, size_t value_len, char **new_value,
                                 size_t *new_len, unsigned char *is_changed)
/* NOLINTEND(readability-non-const-parameter) */
{
    static thread_local unsigned records; /* records since the last pause */
    struct compaction *compaction = context;
    (void)level, (void)key, (void)key_len, (void)value, (void)value_len;
    (void)new_value, (void)new_len, (void)is_changed;
    /* RocksDB has no callback for the start of its thread, so set the thread up here. Repeating
     * this after each pause is harmless. */
    if (records++ == 0) {
        state_db_enter_thread();
    }
    unsigned records_per_pause =
        atomic_load_explicit(&compaction->records_per_pause, memory_order_relaxed);
    if (records_per_pause != 0 && records >= records_per_pause) {
        nanosleep(&(struct timespec){.tv_nsec = PAUSE_NS}, NULL);
        records = 0;
    }
    return 0; /* keep the record */
}

static const char *filter_name(void *)
{
    return "holdfast.rests";
}

static void nothing_to_free(void *)
{
}

/* ---- suggested compactions ---- */

void compaction_suggest_if_due(struct compaction *compaction, rocksdb_t *db, int64_t now_s)
{
    if (compaction->due_s == 0 || compaction->due_s > now_s + COMPACTION_INTERVAL_S) {
        /* The node has started, or its clock was set back. */
        compaction->due_s = now_s + COMPACTION_INTERVAL_S;
    }
    if (now_s < compaction->due_s) {
        return;
    }
    if (throttle_level0_files(db) == 0) {
        compaction->due_s = now_s; /* all nodes may flush together, so the delay begins then */
        return;
    }
    if (now_s < compaction->due_s + compaction->delay_s) {
        return;
    }
    compaction->due_s = now_s - compaction->delay_s + COMPACTION_INTERVAL_S;
    /* Every flushed file has an applied index, so this range selects all of level 0. */
    const char first = APPLIED_INDEX_KIND;
    const char end = APPLIED_INDEX_KIND + 1;
    char *message = NULL;
    rocksdb_suggest_compact_range(db, &first, 1, &end, 1, &message);
    assert(message == NULL); /* it only marks files in memory */
}

/* ---- file size ---- */

uint64_t compaction_file_bytes(uint64_t state_bytes)
{
    /* Double the size until the state fits in half of the files that RocksDB may keep open. */
    uint64_t bytes = STATE_MIN_FILE_BYTES;
    while (bytes < STATE_MAX_FILE_BYTES && state_bytes / bytes > STATE_OPEN_FILES / 2) {
        bytes *= 2;
    }
    return bytes;
}

char *compaction_update_file_size(struct compaction *compaction, rocksdb_t *db,
                                  uint64_t state_bytes)
{
    uint64_t bytes = compaction_file_bytes(state_bytes);
    if (bytes <= compaction->file_bytes) {
        return NULL;
    }
    char file_size_text[24];
    char max_compaction_text[24];
    snprintf(file_size_text, sizeof file_size_text, "%" PRIu64, bytes);
    snprintf(max_compaction_text, sizeof max_compaction_text, "%" PRIu64,
             bytes * FILES_PER_COMPACTION);
    const char *const names[] = {"target_file_size_base", "max_compaction_bytes"};
    const char *const values[] = {file_size_text, max_compaction_text};
    char *message = NULL;
    rocksdb_set_options(db, 2, names, values, &message);
    compaction->file_bytes = bytes;
    return message;
}

/* ---- lifecycle ---- */

struct compaction *compaction_new(rocksdb_options_t *options, uint64_t node_id)
{
    struct compaction *compaction = memory_zalloc(sizeof *compaction);
    compaction->delay_s = (int64_t)stagger_offset(COMPACTION_STAGGER_S, node_id);
    compaction->filter =
        rocksdb_compactionfilter_create(compaction, nothing_to_free, keep_record, filter_name);
    rocksdb_options_set_compaction_filter(options, compaction->filter);
    compaction->file_bytes = STATE_MIN_FILE_BYTES;
    rocksdb_options_set_target_file_size_base(options, compaction->file_bytes);
    rocksdb_options_add_compact_on_deletion_collector_factory(options, DELETION_WINDOW,
                                                              DELETION_TRIGGER);
    start_thread();
    return compaction;
}

void compaction_free(struct compaction *compaction)
{
    rocksdb_compactionfilter_destroy(compaction->filter);
    free(compaction);
}
