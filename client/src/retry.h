/*
 * retry.h - the retry policy: whether a call is retried, how long it waits first, and which verdict
 * it gets if there is no reply. The functions are pure: they use no clock or I/O, and the caller
 * supplies random numbers.
 *
 * Invariants:
 * - A verdict reports a command as not executed only if every attempt was definitely not executed.
 * - A call is never retried after a reply or a permanent error.
 */
#ifndef CLIENT_RETRY_H
#define CLIENT_RETRY_H

#include <stdint.h>

#include "holdfast/holdfast.h"
#include "rpc/status.h"

/* The outcome of one attempt. */
enum attempt_class {
    ATTEMPT_ANSWERED,     /* the ledger's reply arrived */
    ATTEMPT_NOT_EXECUTED, /* not executed; another node may succeed */
    ATTEMPT_OVERLOADED,   /* not executed, because the cluster is overloaded */
    ATTEMPT_UNKNOWN,      /* may have been executed */
    ATTEMPT_REFUSED,      /* not executed, and retrying does not help */
};

struct attempt_end {
    enum attempt_class class;
    hf_verdict refusal;   /* ATTEMPT_REFUSED: the verdict to return */
    uint32_t wait_ms;     /* ATTEMPT_OVERLOADED: the delay that the node asked for, or 0 */
    bool ran_out_of_time; /* true if the attempt timed out without a specific error */
};

/* Classifies an attempt by its status. from_node is true if a node sent the status, and false if
 * the transport produced it. never_sent is true if the transport knows that no node executed the
 * request. */
struct attempt_end retry_classify(enum rpc_status status, bool from_node, bool never_sent);

/* Returns the verdict of a call that ends after the failed attempt `last`. may_have_executed is
 * true if any attempt, including the last, may have been executed. A read changes nothing, so it
 * never gets HF_OUTCOME_UNKNOWN. */
hf_verdict retry_end_verdict(struct attempt_end last, bool is_read, bool may_have_executed);

struct retry_backoff {
    uint32_t min_ms;
    uint32_t max_ms;
};

/* The minimum time that must be left for a call's last attempt. A shorter attempt would probably
 * time out, and a timeout makes the outcome unknown. If that attempt is skipped, the call may still
 * be able to report that the command was not executed. */
#define RETRY_LAST_ATTEMPT_MS 50

/*
 * Returns the pause after `attempts` attempts (at least 1), or 0 if too little time is left for
 * another attempt.
 *
 * The pause is min_ms * 2^(attempts-1), capped at max_ms, with random jitter between 50% and 100%.
 * If the node asked for a longer delay, the pause is wait_ms plus up to 25%. The pause is shortened
 * if necessary, so that the next attempt begins at least RETRY_LAST_ATTEMPT_MS before the deadline.
 */
uint64_t retry_pause_ms(struct retry_backoff backoff, uint32_t attempts, uint32_t wait_ms,
                        uint64_t left_ms, uint64_t random);

/* Returns the timeout of one attempt. This is chosen_ms if it is not 0, and otherwise a quarter of
 * the call's timeout, but at least 500 ms. The result never exceeds the call's timeout. */
uint32_t retry_attempt_timeout_ms(uint32_t timeout_ms, uint32_t chosen_ms);

#endif
