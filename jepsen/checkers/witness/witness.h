/*
 * witness.h - internal interface of the witness checker. witness.c explains the algorithm.
 *
 * A "key" is a log position packed into 64 bits (see log_order.h). An "effect" is a change to a
 * stock level, and a "fact" is what a response shows about one.
 *
 * A key has "completed" once a client has received a response with that log position.
 */
#ifndef JEPSEN_WITNESS_H
#define JEPSEN_WITNESS_H

#include "check.h"
#include "linearizability/order_rules.h"
#include "linearizability/stock_table.h"
#include "log_order.h"

/* How an effect changes a stock level. */
enum effect_kind {
    EFFECT_ADD,    /* adds the effect's deltas, provided that `need` units are available */
    EFFECT_COMMAND /* runs the command, such as a SetStock or a conditional AdjustStock */
};

/* A change to one stock level. It takes place at some key after `from` and before `until`. If the
 * two are equal, it takes place at exactly that key. */
struct witness_effect {
    uint64_t from;
    uint64_t until;
    int64_t on_hand;
    int64_t reserved;
    int64_t need;
    int64_t incoming;
    int64_t due_ns; /* expiries only: the estimated due time */
    uint32_t stock;
    uint32_t operation;
    uint32_t order; /* the order or transfer that causes it, or NAME_NONE */
    enum effect_kind kind;
    bool sure; /* false if the effect may never take place */
    bool expiry;
};

/* What a response shows about one stock level. `number` is witness_fact.number. */
enum stock_fact {
    FACT_NEED,      /* it exists, and at least `number` units are available */
    FACT_AVAILABLE, /* exactly `number` units are available */
    FACT_LESS,      /* it does not exist, or fewer than `number` units are available */
    FACT_MISSING,   /* it does not exist, or is retired */
    FACT_DISABLED,  /* its warehouse accepts no new holds */
    FACT_SEEN,      /* a read returned history.stocks.items[number] */
    FACT_COMMAND    /* a stock or warehouse command, with its response */
};
struct witness_fact {
    uint64_t key;
    int64_t number;
    uint32_t stock;
    uint32_t operation;
    enum stock_fact fact;
};

struct witness {
    struct check *check;
    const struct history *history;
    const struct check_options *options;
    struct stock_facts *stocks;
    /* For each operation, a lower bound on its log position. This is the largest key that had
     * completed when the operation was invoked. */
    uint64_t *floors;
    /* For each operation, a lower bound on the time at which it entered the log. This is the latest
     * invocation time among the commands up to its log position. */
    int64_t *stamps_ns;
    /* The progress of the log over time: reached[i] became the largest completed key at
     * times_ns[i]. */
    int64_t *times_ns;
    uint64_t *reached;
    uint32_t reached_count;
    HISTORY_LIST(struct witness_effect) effects;
    HISTORY_LIST(struct witness_fact) facts;
    /* For each operation: whether it was refused within a batch, in a state that earlier commands
     * of the batch may have changed. That state was rolled back, so the refusal cannot be checked
     * (see witness_batches.c). */
    bool *uncheckable;
    uint64_t undecided; /* number of effects without an exact log position */
    /* Set once an order or request has failed its check. Mismatches in stock levels may then be
     * follow-on errors, and are not reported. */
    bool broken;
};

void witness_add_effect(struct witness *witness, struct witness_effect effect);
void witness_add_fact(struct witness *witness, struct witness_fact fact);
/* Returns the largest key that had completed before `time_ns`, or KEY_NEVER if that time is after
 * the end of the history. */
uint64_t witness_key_at_time(const struct witness *witness, int64_t time_ns);
/* Records, as a fact, what a failed line shows about its stock level. `held` is the number of units
 * that the order already held, which the response counts as available. */
void witness_add_failed_line(struct witness *witness, uint32_t operation,
                             const struct history_failed_line *line, int64_t held);

/* Fills in witness->uncheckable. */
void witness_batches(struct witness *witness, const uint32_t *sorted, uint32_t count);
/* Replays each order and transfer separately, and checks its responses against the model. Records
 * the resulting effects on stock levels and the facts about them. `sorted` lists the operations
 * that have a response, sorted by key. */
void witness_groups(struct witness *witness, const uint32_t *sorted, uint32_t count);
/* Checks that the calls with one request id take effect only once, and records the effects and
 * facts of stock and warehouse commands. */
void witness_requests(struct witness *witness, const uint32_t *sorted, uint32_t count);
/* Returns a copy of the effects, refined with the help of the ledger's history rows. An effect
 * without an exact position gets the position of its row. An uncertain effect is omitted if the
 * rows show that it did not take place. The result is only a hint, which the replay must verify.
 * The caller frees the array. */
struct witness_effect *witness_effects_from_rows(const struct witness *witness, uint32_t *count);
/* Replays each stock level separately, and checks the facts against the effects. */
void witness_stocks(struct witness *witness);

#endif
