/*
 * witness.h - the parts of the witness checker among themselves. witness.c tells how it works.
 */
#ifndef JEPSEN_WITNESS_H
#define JEPSEN_WITNESS_H

#include "check.h"
#include "linearizability/order_rules.h"
#include "linearizability/stock_table.h"
#include "log_order.h"

/* How something acts on one stock. */
enum effect_kind {
    EFFECT_ADD,    /* on_hand and reserved change by so much, if `need` is available */
    EFFECT_COMMAND /* a SetStock, or an AdjustStock with an expected version: as the command says */
};

/* It takes place at one key, after `from` and before `until`; from == until: exactly there. */
struct witness_effect {
    uint64_t from;
    uint64_t until;
    int64_t on_hand;
    int64_t reserved;
    int64_t need;
    int64_t incoming;
    int64_t due_ns; /* of an expiry: when it was due, as far as can be guessed */
    uint32_t stock;
    uint32_t operation;
    uint32_t order; /* whose life it is of, order or transfer; NAME_NONE: none */
    enum effect_kind kind;
    bool sure; /* false: perhaps never */
    bool expiry;
};

/* What an answer tells of one stock. */
enum stock_fact {
    FACT_NEED,      /* it is there, and at least so much is available */
    FACT_AVAILABLE, /* exactly so much */
    FACT_LESS,      /* it is not there, or less than so much is available */
    FACT_MISSING,   /* it is not there, or retired */
    FACT_DISABLED,  /* its warehouse takes no new holds */
    FACT_SEEN,      /* a read: the stock is as history.stocks.items[number] */
    FACT_COMMAND    /* a command on the stock itself, with its answer */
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
    uint64_t *floors;   /* log_floors */
    int64_t *stamps_ns; /* of each operation: when it entered the log, a guess from below: the
                           latest invocation of all that the log has up to it */
    /* The largest key that was complete at each completion, in the order of time. */
    int64_t *times_ns;
    uint64_t *reached;
    uint32_t reached_count;
    HISTORY_LIST(struct witness_effect) effects;
    HISTORY_LIST(struct witness_fact) facts;
    /* Of each operation: it is a part of a batch that was refused, and whoever judged it had done
     * something before that is nowhere to be seen (witness_batches.c). */
    bool *entangled;
    uint64_t undecided; /* effects of which nobody knows the place */
    bool broken; /* an order is invalid or unknown: stocks that don't add up say nothing new */
};

void witness_add_effect(struct witness *witness, struct witness_effect effect);
void witness_add_fact(struct witness *witness, struct witness_fact fact);
/* The largest key that was complete before this time; KEY_NEVER: the history had ended. */
uint64_t witness_reached(const struct witness *witness, int64_t time_ns);
/* What a refused line tells of its stock, if the order held `held` units of it, which were there
 * for it besides what is available. */
void witness_add_failed_line(struct witness *witness, uint32_t operation,
                             const struct history_failed_line *line, int64_t held);

void witness_batches(struct witness *witness, const uint32_t *sorted, uint32_t count);
/* Every order and transfer by itself: answers against the model; effects and facts for stocks.
 * `sorted` has the answered operations by key. */
void witness_lives(struct witness *witness, const uint32_t *sorted, uint32_t count);
/* Commands on stocks themselves: which of them take effect, and which only repeat. */
void witness_requests(struct witness *witness, const uint32_t *sorted, uint32_t count);
/* The effects where the stocks' histories show those that no answer places; those that they don't
 * show are left out. Neither more nor less likely to be true; the caller frees. */
struct witness_effect *witness_effects_shown(const struct witness *witness, uint32_t *count);
/* Every stock by itself: facts against effects. */
void witness_stocks(struct witness *witness);

#endif
