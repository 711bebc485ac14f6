/*
 * order_rules.h - the life of one order, written from the rules (ledger/verdict_cases.md, ledger
 * version 2): what a command makes of it, and what that asks of and does to stocks. A naive model
 * for checkers; it shares nothing with ledger/ but the words.
 *
 * A transfer that takes some time has such a life, too (transfer_rules.c): it is `shipped` while
 * something of it is on its way, and its lines have what that is.
 *
 * Stocks are elsewhere: a command whose answer depends on them is judged as if they sufficed, and
 * the effects tell what they must have (`need`). Who holds the stocks looks, and throws the new
 * state away if one does not suffice.
 */
#ifndef JEPSEN_ORDER_RULES_H
#define JEPSEN_ORDER_RULES_H

#include "history.h"

/* By which they go; a cluster whose ledger is of an earlier one is judged wrongly. */
#define ORDER_RULES_VERSION 2

/* Of one order; with more, checkers say unknown. */
#define ORDER_LINES    64
#define ORDER_REQUESTS 32

struct order_line_state {
    uint32_t stock;
    uint32_t to; /* of a transfer: the stock that the units go to */
    int64_t reserved;
    int64_t deducted;
    int64_t released;
    int64_t expired;
    int64_t returned; /* of the deducted units */
    /* Of those that were released or expired: by the act that closed the order. A late payment can
     * have them. */
    int64_t last;
};

struct order_state {
    uint8_t state; /* hf_order_state; NONE: never seen; closed: the act that did it */
    bool tombstone;
    bool shipped;
    bool from_outside; /* a transfer: its lines come from no stock */
    uint8_t line_count;
    uint8_t request_count;
    struct order_line_state lines[ORDER_LINES]; /* in the order in which they came */
    /* Those of a Reserve or DeductNow that was granted, and may come again: it is the same request
     * then. */
    uint32_t requests[ORDER_REQUESTS];
};

/* On one stock; a command has one for each that it touches. */
struct order_effect {
    uint32_t stock;
    int64_t on_hand;
    int64_t reserved;
    int64_t need;     /* available before it */
    int64_t incoming; /* on the way to it */
};

struct order_effects {
    uint32_t count;
    struct order_effect items[2 * ORDER_LINES]; /* an edit drops some, and adds others; a transfer
                                                   has two ends */
};

struct order_answer {
    int verdict; /* hf_verdict */
    bool replayed;
    bool existed;
    bool on_stock; /* OK only if the stocks have what is needed */
    /* A Reserve that is OK and holds nothing new, or an Extend: `replayed`, unless its ttl has
     * prolonged the hold. Which of the two it is, ledger time says, and nobody here knows. */
    bool may_prolong;
    bool is_first; /* the first time that this request is granted */
    uint8_t state; /* hf_order_state, as answers tell it */
};

/* Would the ledger have said so, in this regard? */
static inline bool order_answer_repeats(const struct order_answer *answer,
                                        const struct operation *command)
{
    return answer->replayed == command->replayed || (answer->may_prolong && answer->is_first);
}

/* The same of `existed`, which only some answers tell; of a batch that is refused none does. */
static inline bool order_answer_existed(const struct order_answer *answer,
                                        const struct operation *command)
{
    return (command->function != FUNCTION_RELEASE && command->function != FUNCTION_CANCEL) ||
           (command->batch != NAME_NONE && command->verdict != HF_OK) ||
           answer->existed == command->existed;
}

/* What the command makes of the order. Refused: nothing changes. False: more lines than fit. */
bool order_apply(struct order_state *order, const struct history *history,
                 const struct operation *command, struct order_answer *answer,
                 struct order_effects *effects);
/* The same where the ledger was to choose where the lines come from, and nobody was told: one of
 * the ways, from 0 on. */
bool order_apply_way(struct order_state *order, const struct history *history,
                     const struct operation *command, uint32_t way, struct order_answer *answer,
                     struct order_effects *effects);
#define ORDER_WAYS 64
/* How many there are; 0: more than ORDER_WAYS. */
uint32_t order_ways(const struct operation *command);
/* What the command makes of the other order that it names: one that it replaces, or that holds
 * again what comes back. */
bool order_apply_other(struct order_state *order, const struct history *history,
                       const struct operation *command, struct order_answer *answer,
                       struct order_effects *effects);
/* What the command makes of the transfer that it names. */
bool transfer_apply(struct order_state *transfer, const struct history *history,
                    const struct operation *command, struct order_answer *answer,
                    struct order_effects *effects);
/* The order is active: its time is over. */
void order_expire(struct order_state *order, struct order_effects *effects);
/* Is the order, as it was read, this one? */
bool order_matches(const struct order_state *order, const struct history *history,
                   const struct operation *read);
/* Units of the stock that it holds. */
int64_t order_holds(const struct order_state *order, uint32_t stock);
/* What has become of the order, as answers and reads tell it. */
uint8_t order_shown_state(const struct order_state *order);
bool order_states_equal(const struct order_state *a, const struct order_state *b);
void order_copy(struct order_state *to, const struct order_state *from);

/* Does only a request id tell this command's repetition from a second one? */
static inline bool command_needs_request(const struct operation *command)
{
    enum event_function function = (enum event_function)command->function;
    return function_is_stock_command(function) || function_is_count(function) ||
           function_is_transfer(function) || function == FUNCTION_CHANGE_SETTINGS ||
           function == FUNCTION_PUT_WAREHOUSE || function == FUNCTION_RETURN_ORDER ||
           function == FUNCTION_CANCEL || function == FUNCTION_EXTEND || command->set_lines ||
           command->batch != NAME_NONE ||
           ((function == FUNCTION_DEDUCT || function == FUNCTION_RELEASE) &&
            command->asked_count > 0);
}
/* Can it be OK, `replayed`, though this request is new: there was nothing left to do? */
static inline bool command_may_find_done(const struct operation *command)
{
    return command->function == FUNCTION_CANCEL || command->function == FUNCTION_EXTEND ||
           command->set_lines ||
           (command->batch != NAME_NONE &&
            function_is_order_command((enum event_function)command->function));
}
/* A refusal that is not of the place it has: an earlier attempt of the same call was given it, and
 * the ledger has kept it. */
static inline bool command_repeats_refusal(const struct operation *command)
{
    return command->replayed && command->verdict != HF_OK && command->attempts > 1 &&
           !command_needs_request(command);
}
/* The same but for who asks, and when. */
bool commands_equal(const struct history *history, const struct operation *a,
                    const struct operation *b);

#endif
