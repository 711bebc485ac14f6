/* shedder.c - see shedder.h. */
#include "shedder.h"

#include <assert.h>
#include <stddef.h>
#include <sys/param.h>

#include "rpc/call_policy.h"

#define PROBES         8   /* table entries in which a caller can be */
#define SILENCE_MS     300 /* a longer time without answers or timeouts is a gap */
#define MIN_TIMEOUTS   16
#define TARGET_DIVISOR 3
#define SPARE_CALLS    8 /* allowed beyond the measured capacity, so that it can grow */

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

bool shedder_admit(struct shedder *shedder, uint64_t waited_ms, uint64_t now_ms)
{
    count_arrival(shedder, now_ms);
    if (is_shedding(shedder, now_ms) && (shedder->in_flight >= shedder->capacity + SPARE_CALLS ||
                                         waited_ms > shedder->target_ms / 2)) {
        shedder->sheds_until_ms = now_ms + SHED_MEMORY_MS;
        return false;
    }
    shedder->in_flight++;
    return true;
}

/* Fast answers never lower the capacity, because they only show that there is little to do. */
static void measure_capacity(struct shedder *shedder, uint64_t waited_ms, uint64_t now_ms)
{
    double target_ms = (double)shedder->target_ms;
    shedder->recent_answers *= target_ms / (target_ms + (double)(now_ms - shedder->answered_ms));
    shedder->recent_answers++;
    if (waited_ms > shedder->target_ms || shedder->recent_answers > shedder->capacity) {
        shedder->capacity = shedder->recent_answers;
    }
}

static void count_answer(struct shedder *shedder, uint64_t waited_ms, uint64_t now_ms)
{
    if (is_shedding(shedder, now_ms)) {
        measure_capacity(shedder, waited_ms, now_ms);
        /* In a slight overload, the queue takes long to reach its limit again. */
        if (waited_ms > shedder->target_ms / 2) {
            shedder->sheds_until_ms = now_ms + SHED_MEMORY_MS;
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
        shedder->target_ms = shedder->streak.total_wait_ms / timeouts / TARGET_DIVISOR;
        shedder->sheds_until_ms = now_ms + SHED_MEMORY_MS;
        shedder->recent_answers = 0;
        shedder->capacity = 0;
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
