/*
 * sweep_node.c - linked into holdfastd-sweep, a node whose small state has the shape of a large
 * one: many tables in several levels.
 *
 * SWEEP_HOURS_LATER sets its clock ahead. That time counts against the holds, so that they expire.
 *
 * Its scrubber scans no files. It runs one audit each time the file SWEEP_AUDIT_REQUEST appears.
 */
#include <rocksdb/c.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#include "build.h"
#include "core/core_private.h"
#include "core/time/ledger_clock.h"
#include "scrub/scrubber.h"
#include "state/id_filter.h"

enum { TABLE_BYTES = 5 << 10, BASE_LEVEL_BYTES = 36 << 10, LEVEL_MULTIPLIER = 2 };

/* NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp): the linker's names */
typeof(rocksdb_open) __real_rocksdb_open, __wrap_rocksdb_open;
typeof(rocksdb_release_snapshot) __real_rocksdb_release_snapshot, __wrap_rocksdb_release_snapshot;
typeof(id_filter_start) __real_id_filter_start, __wrap_id_filter_start;
typeof(build_wall_ms) __real_build_wall_ms, __wrap_build_wall_ms;
typeof(ledger_clock_begin_term) __real_ledger_clock_begin_term, __wrap_ledger_clock_begin_term;
typeof(scrubber_upkeep) __wrap_scrubber_upkeep;

static atomic_uint released_snapshots;

/* Prints each table's level and kind of record, so that the sweep can check the state's shape. */
static void print_tables(rocksdb_t *db)
{
    const rocksdb_livefiles_t *tables = rocksdb_livefiles(db);
    fputs("tables:", stderr);
    for (int i = 0; i < rocksdb_livefiles_count(tables); i++) {
        size_t len;
        const char *key = rocksdb_livefiles_smallestkey(tables, i, &len);
        fprintf(stderr, " %d%c", rocksdb_livefiles_level(tables, i), len > 0 ? key[0] : '?');
    }
    fputs("\n", stderr);
    rocksdb_livefiles_destroy(tables);
}

rocksdb_t *__wrap_rocksdb_open(const rocksdb_options_t *options, const char *path, char **message)
{
    rocksdb_options_t *small = (rocksdb_options_t *)(uintptr_t)options;
    rocksdb_options_set_target_file_size_base(small, TABLE_BYTES);
    rocksdb_options_set_max_bytes_for_level_base(small, BASE_LEVEL_BYTES);
    rocksdb_options_set_max_bytes_for_level_multiplier(small, LEVEL_MULTIPLIER);
    rocksdb_t *db = __real_rocksdb_open(small, path, message);
    if (*message == NULL) {
        print_tables(db);
    }
    return db;
}

void __wrap_rocksdb_release_snapshot(rocksdb_t *db, const rocksdb_snapshot_t *snapshot)
{
    __real_rocksdb_release_snapshot(db, snapshot);
    released_snapshots++;
}

/* Waits until the filter's thread has read the ids, so that its reads belong to the start. */
struct id_filter *__wrap_id_filter_start(const struct id_filter_options *options)
{
    unsigned before = released_snapshots;
    struct id_filter *filter = __real_id_filter_start(options);
    while (filter != NULL && released_snapshots == before) {
        nanosleep(&(struct timespec){.tv_nsec = 500000}, NULL);
    }
    return filter;
}

int64_t __wrap_build_wall_ms(void)
{
    const char *hours = getenv("SWEEP_HOURS_LATER");
    return __real_build_wall_ms() + (hours != NULL ? strtol(hours, NULL, 10) * 3600000 : 0);
}

struct ledger_stamp __wrap_ledger_clock_begin_term(struct ledger_clock *clock,
                                                   uint64_t monotonic_ms,
                                                   const struct wall_time *wall, int64_t applied_ms)
{
    struct ledger_stamp stamp =
        __real_ledger_clock_begin_term(clock, monotonic_ms, wall, applied_ms);
    stamp.credit_ms = 0;
    return stamp;
}

void __wrap_scrubber_upkeep(struct scrubber *scrubber, uint64_t interval_ms, uint64_t rate_bytes)
{
    const char *request = getenv("SWEEP_AUDIT_REQUEST");
    (void)interval_ms;
    scrubber->core->digest_audits.is_requested |= request != NULL && unlink(request) == 0;
    (void)audit_schedule_run(&scrubber->audits, scrubber->core, rate_bytes);
}
/* NOLINTEND(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp) */
