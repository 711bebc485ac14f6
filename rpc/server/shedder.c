/* shedder.c - see shedder.h. */
#include "shedder.h"

#include <assert.h>
#include <stddef.h>
#include <sys/param.h>

#include "rpc/call_policy.h"

#define PROBES           8   /* table entries in which a caller can be */
#define SILENCE_MS       300 /* a longer time without answers or timeouts is a gap */
#define MIN_TIMEOUTS     16
#define TARGET_DIVISOR   3
#define SPARE_CALLS      8 /* allowed beyond the measured capacity, so that it can grow */
#define COLLAPSE_DIVISOR 4

struct shedder *shedder_find(struct shedder *table, uint64_t key, uint64_t now_ms)
{
    struct shedder *unused = NULL;
    for (size_t i = 0; i < PROBES; i++) {
        struct shedder *entry = &table[(key + i) % SHEDDERS];
        if (entry->key == key) {
            return entry;
        }
        bool is_idle = entry->used_ms == 0 || now_ms - entry->used_ms >= SHED_MEMORY_MS;
        if (unused == NULL && entry->in_flight == 0 && is_idle) {
            unused = entry;
        }
    }
    if (unused != NULL) {
        *unused = (struct shedder){.key = key};
    }
    return unused;
}

static bool is_shedding(const struct shedder *shedder, uint64_t now_ms)
{
    return now_ms < shedder->sheds_until_ms;
}

static void count_arrival(struct shedder *shedder, uint64_t now_ms)
{
    shedder->used_ms = now_ms;
    shedder->streak.arrivals++;
}

static uint64_t min_target_ms(const struct shedder *shedder)
{
    return shedder->timeout_ms / TARGET_DIVISOR;
}

static uint64_t max_target_ms(const struct shedder *shedder)
{
    return 2 * min_target_ms(shedder);
}

static uint64_t target_ms(const struct shedder *shedder)
{
    uint64_t commits_ms = 2 * MIN(shedder->lowest.current_ms, shedder->lowest.previous_ms);
    return MIN(MAX(commits_ms, min_target_ms(shedder)), max_target_ms(shedder));
}

/* The spare calls of many callers add up, so there are none while answers are late. */
static double max_in_flight(const struct shedder *shedder)
{
    return shedder->is_late ? MAX(shedder->capacity, SPARE_CALLS) : shedder->capacity + SPARE_CALLS;
}

static void keep_shedding(struct shedder *shedder, uint64_t now_ms)
{
    shedder->sheds_until_ms = MIN(now_ms + SHED_MEMORY_MS, shedder->refused_ms + SHED_LINGER_MS);
}

bool shedder_admit(struct shedder *shedder, uint64_t waited_ms, uint64_t now_ms)
{
    count_arrival(shedder, now_ms);
    if (is_shedding(shedder, now_ms) &&
        (shedder->in_flight >= max_in_flight(shedder) || waited_ms > min_target_ms(shedder) / 2)) {
        shedder->refused_ms = now_ms;
        keep_shedding(shedder, now_ms);
        return false;
    }
    shedder->in_flight++;
    return true;
}

/* Returns true if nothing was answered until the queue was empty, or if far less is answered than
 * before. Commits may then have become slower for good, as after a failover. */
static bool has_collapsed(const struct shedder *shedder, uint64_t now_ms)
{
    bool was_silent = now_ms - shedder->answered_ms > shedder->timeout_ms;
    return (was_silent && shedder->in_flight < SPARE_CALLS) ||
           shedder->capacity + SPARE_CALLS < shedder->peak_capacity / COLLAPSE_DIVISOR;
}

/* Shedding keeps a standing queue, which must not raise the lowest wait. */
static void measure_lowest_wait(struct shedder *shedder, uint64_t waited_ms, uint64_t now_ms)
{
    bool sheds = is_shedding(shedder, now_ms);
    if (sheds ? has_collapsed(shedder, now_ms) : now_ms >= shedder->lowest.period_end_ms) {
        bool is_recent = !sheds && now_ms < shedder->lowest.period_end_ms + SHED_PERIOD_MS;
        shedder->lowest.previous_ms = is_recent ? shedder->lowest.current_ms : waited_ms;
        shedder->lowest.current_ms = waited_ms;
        shedder->lowest.period_end_ms = now_ms + SHED_PERIOD_MS;
        shedder->peak_capacity = 0;
    }
    shedder->lowest.current_ms = MIN(shedder->lowest.current_ms, waited_ms);
}

/* Fast answers never lower the capacity, because they only show that there is little to do. */
static void measure_capacity(struct shedder *shedder, uint64_t waited_ms, uint64_t now_ms)
{
    double window_ms = (double)target_ms(shedder);
    shedder->recent_answers *= window_ms / (window_ms + (double)(now_ms - shedder->answered_ms));
    shedder->recent_answers++;
    if (waited_ms > target_ms(shedder) || shedder->recent_answers > shedder->capacity) {
        shedder->capacity = shedder->recent_answers;
    }
    shedder->is_late = waited_ms > max_target_ms(shedder);
    shedder->peak_capacity = MAX(shedder->peak_capacity, shedder->capacity);
}

static void count_answer(struct shedder *shedder, uint64_t waited_ms, uint64_t now_ms)
{
    if (is_shedding(shedder, now_ms)) {
        measure_capacity(shedder, waited_ms, now_ms);
        /* In a slight overload, the queue takes long to reach its limit again. */
        if (waited_ms > target_ms(shedder) / 2) {
            keep_shedding(shedder, now_ms);
        }
    }
    if (now_ms - shedder->answered_ms > SILENCE_MS) {
        shedder->silence_from_ms = shedder->answered_ms;
        shedder->silence_until_ms = now_ms;
    }
    shedder->answered_ms = now_ms;
    if (++shedder->streak.answers >= shedder->streak.timeouts) {
        shedder->streak.timeouts = 0;
    }
}

/* Returns true if a silence took more than half of the wait that has just ended. */
static bool waited_in_silence(const struct shedder *shedder, uint64_t waited_ms, uint64_t now_ms)
{
    uint64_t from_ms = MAX(shedder->silence_from_ms, now_ms - MIN(waited_ms, now_ms));
    return now_ms > shedder->answered_ms + waited_ms / 2 ||
           shedder->silence_until_ms > from_ms + waited_ms / 2;
}

static void begin_streak(struct shedder *shedder, uint64_t waited_ms, uint64_t now_ms)
{
    bool is_pause = waited_in_silence(shedder, waited_ms, now_ms);
    shedder->streak.timeouts = 0;
    shedder->streak.answers = 0;
    shedder->streak.arrivals = 0;
    shedder->streak.total_wait_ms = 0;
    shedder->streak.proven_ms = now_ms + (is_pause ? SHED_PAUSE_PROOF_MS : SHED_PROOF_MS);
}

static void count_timeout(struct shedder *shedder, uint64_t waited_ms, uint64_t now_ms)
{
    if (waited_ms < RPC_DEPARTURE_MS) {
        return;
    }
    if (shedder->streak.timeouts == 0 || now_ms - shedder->streak.last_ms > SILENCE_MS) {
        begin_streak(shedder, waited_ms, now_ms);
    }
    uint32_t timeouts = ++shedder->streak.timeouts;
    shedder->streak.total_wait_ms += waited_ms;
    shedder->streak.last_ms = now_ms;
    if (now_ms >= shedder->streak.proven_ms && timeouts >= MIN_TIMEOUTS &&
        shedder->streak.arrivals >= timeouts - timeouts / 4) {
        shedder->timeout_ms = shedder->streak.total_wait_ms / timeouts;
        shedder->refused_ms = now_ms;
        keep_shedding(shedder, now_ms);
        shedder->recent_answers = 0;
        shedder->capacity = shedder->peak_capacity = 0;
        shedder->streak.timeouts = 0;
    }
}

void shedder_finish(struct shedder *shedder, enum shedder_outcome outcome, uint64_t waited_ms,
                    uint64_t now_ms)
{
    assert(shedder->in_flight > 0);
    shedder->in_flight--;
    shedder->used_ms = now_ms;
    if (outcome == SHEDDER_ANSWERED) {
        measure_lowest_wait(shedder, waited_ms, now_ms);
    }
    if (outcome == SHEDDER_ANSWERED || outcome == SHEDDER_REJECTED) {
        count_answer(shedder, waited_ms, now_ms);
    } else if (outcome == SHEDDER_TIMED_OUT) {
        count_timeout(shedder, waited_ms, now_ms);
    }
}

void shedder_count_missed(struct shedder *shedder, uint64_t waited_ms, uint64_t now_ms)
{
    count_arrival(shedder, now_ms);
    count_timeout(shedder, waited_ms, now_ms);
}
