/*
 * shedder.h - decides which of a caller's reservations an overloaded server refuses.
 *
 * An HTTP/1.1 caller that times out has to reconnect, and a long queue serves only calls that are
 * about to time out. A prompt refusal avoids both. But most callers do not say how long they wait,
 * so a long queue proves nothing: it may belong to a patient job. Shedding therefore needs
 * evidence, which is a streak of timeouts:
 * - The timeouts outnumber the answers for SHED_PROOF_MS. If nothing was answered during most of
 *   the first one's wait, the cause is probably a pause, and the streak must last
 *   SHED_PAUSE_PROOF_MS.
 * - New calls keep arriving meanwhile, so it is not the end of a burst.
 *
 * The mean wait of those calls is taken as the caller's timeout. The caller may then have as many
 * calls in flight as the server answers in the target wait. The target is a third of the timeout,
 * or up to two thirds if commits are slow: a call can wait for the commit before its own, so it
 * takes up to twice the lowest recent wait even without a queue. A call is also refused if a sixth
 * of the timeout has passed before the server reads it, or reads an earlier one.
 *
 * Shedding ends once no call has been refused, or has waited for half of the target, for
 * SHED_MEMORY_MS. It ends at the latest SHED_LINGER_MS after the last refusal.
 *
 * While a shedding server finds calls whose callers have left, it reads its newest input first.
 * Such a call costs almost as much as an order, so reading in order could find only such calls for
 * good.
 *
 * It does no I/O, and nothing can fail. `now_ms` must never decrease.
 */
#ifndef RPC_SHEDDER_H
#define RPC_SHEDDER_H

#include <stdint.h>

#define SHEDDERS            1024 /* the size of a server's table */
#define SHED_PROOF_MS       250
#define SHED_PAUSE_PROOF_MS 4000
#define SHED_MEMORY_MS      2000
#define SHED_LINGER_MS      6000
#define SHED_PERIOD_MS      30000 /* the lowest wait is that of this period and the previous one */

enum shedder_outcome {
    SHEDDER_ANSWERED,
    SHEDDER_REJECTED, /* answered with an error, possibly without a commit */
    SHEDDER_TIMED_OUT,
    SHEDDER_FAILED, /* an error that says nothing about the queue */
};

/* The state of one caller. A zeroed struct is ready for use. */
struct shedder {
    uint64_t key;
    uint64_t used_ms;
    uint32_t in_flight;
    uint64_t answered_ms;     /* the time of the last answer */
    uint64_t silence_from_ms; /* the last long interval between two answers */
    uint64_t silence_until_ms;
    struct {
        uint32_t timeouts; /* 0 if there is no streak */
        uint32_t answers;
        uint32_t arrivals;
        uint64_t total_wait_ms;
        uint64_t proven_ms; /* when it will have lasted long enough */
        uint64_t last_ms;
    } streak;
    struct {
        uint64_t period_end_ms;
        uint64_t current_ms;
        uint64_t previous_ms;
    } lowest; /* the waits of the fastest answers */
    /* The rest is valid before sheds_until_ms. */
    uint64_t sheds_until_ms;
    uint64_t refused_ms; /* the time of the last refusal, or of the proof */
    uint64_t timeout_ms;
    bool is_late;          /* the last answer took longer than the maximum target */
    double recent_answers; /* those of about the last target wait */
    double capacity;       /* the peak of recent_answers since the last slow call */
    double peak_capacity;  /* since the proof, or the last collapse */
};

/* Returns the caller's entry in a table of SHEDDERS entries, or NULL if there is no space for it.
 * The entry stays the caller's while it has calls in flight. */
struct shedder *shedder_find(struct shedder *table, uint64_t key, uint64_t now_ms);

/* Returns false if a new call must be refused. Otherwise it is in flight until shedder_finish.
 * `waited_ms` is the time since the request, or an older one that is still unread, reached this
 * machine. In the other functions, it is the request's own time. */
bool shedder_admit(struct shedder *shedder, uint64_t waited_ms, uint64_t now_ms);
void shedder_finish(struct shedder *shedder, enum shedder_outcome outcome, uint64_t waited_ms,
                    uint64_t now_ms);
/* Counts a call that timed out before the server read it. */
void shedder_count_missed(struct shedder *shedder, uint64_t waited_ms, uint64_t now_ms);

#endif
