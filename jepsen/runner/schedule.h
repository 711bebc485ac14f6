/*
 * schedule.h - the fault schedule of a run, which is derived from the run's seed.
 *
 * A nemesis injects one type of fault. A schedule alternates between quiet periods and storms. A
 * storm consists of one or more nemeses of different kinds, each with its own start and stop time.
 * Consecutive storms are grouped into chapters. Each chapter has its own limits for the number of
 * concurrent faults, the length of storms, and the length of quiet periods.
 *
 * Nemeses are drawn from a bag that is refilled only when it is empty, so each runs once before any
 * runs twice. In a campaign (a series of runs), each run starts with the nemeses that have run
 * least often so far.
 *
 * A run with all nemeses is too short to draw each of them. Unless some must come first, it
 * therefore begins with the opening: a fixed series of short faults, of which the first leaves the
 * leader in a minority. The others are left out if they would end after the first third of the run.
 *
 * schedule_make asserts these invariants:
 * - Acts are sorted by time, and none is after the end of the run.
 * - Every fault that starts is stopped, and does not start again before that.
 * - Two faults of the same kind never overlap. A fault that can lose synced data (nemesis.destroys)
 *   overlaps no other, and starts immediately after a health check.
 * - Every storm is followed by a health check.
 *
 * The times are planned times. A long wait for a healthy cluster delays all later acts.
 */
#ifndef JEPSEN_SCHEDULE_H
#define JEPSEN_SCHEDULE_H

#include "nemesis.h"

/* An act is one step of a schedule, such as starting or stopping a fault. */
enum act_kind {
    ACT_HEALTH,  /* wait for a healthy cluster; no fault is active */
    ACT_DIGESTS, /* compare the nodes' states; no fault is active */
    ACT_START,
    ACT_STOP
};

struct act {
    int64_t at_ms;
    enum act_kind kind;
    const struct nemesis *nemesis; /* for ACT_START and ACT_STOP */
    struct random random;          /* for ACT_START: the fault's own random sequence */
    bool is_opening;               /* for ACT_START: the fault is part of the opening */
};

struct schedule {
    struct act *acts;
    uint32_t count;
    uint32_t capacity;
};

struct schedule_choice {
    const struct nemesis *const *among; /* distinct nemeses to choose from; may be empty */
    uint32_t count;
    /* Nemeses to schedule before the others. Any that are not in `among` are ignored. */
    const struct nemesis *const *first;
    uint32_t first_count;
    bool is_all; /* true if `among` was selected as "all", which allows the opening */
};

/* Builds the schedule for a run that lasts time_ms. */
void schedule_make(struct schedule *schedule, const struct schedule_choice *choice, uint64_t seed,
                   int64_t time_ms);
void schedule_free(struct schedule *schedule);
/* Finds the nemeses in `among` that have run less often than some other, according to
 * `fault_counts`. Stores them in `least_run`, which must have space for `count` entries, and
 * returns their number. */
uint32_t schedule_least_run(const struct nemesis *const *among, const uint32_t *fault_counts,
                            uint32_t count, const struct nemesis **least_run);
/* Returns a description of the first violated invariant, or NULL if the schedule is valid. */
const char *schedule_violation(const struct schedule *schedule, int64_t time_ms);

#endif
