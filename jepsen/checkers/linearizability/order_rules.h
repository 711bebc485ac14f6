/*
 * order_rules.h - a simple model of one order, for the checkers.
 *
 * The model computes how a command changes the order, how many units the command needs, and how it
 * changes stock levels. It is written from the specification (ledger/verdict_cases.md, ledger
 * version 2) and shares no code with ledger/.
 *
 * A shipped transfer is modelled with the same struct (see transfer_rules.c). The transfer's lines
 * store the units in transit. The `shipped` flag is set while any units are in transit.
 *
 * The model does not track stock levels. It evaluates each command as if there were enough stock,
 * and reports the required units in order_effect.need. If fewer units are available, the caller
 * discards the order's new state.
 */
#ifndef JEPSEN_ORDER_RULES_H
#define JEPSEN_ORDER_RULES_H

#include "history.h"

/* The ledger version that the model implements. Results for a cluster with an earlier ledger
 * version are wrong. */
#define ORDER_RULES_VERSION 2

/* Limits per order. If an order exceeds one, the checkers report unknown. */
#define ORDER_LINES    64
#define ORDER_REQUESTS 32

struct order_line_state {
    uint32_t stock;
    uint32_t to; /* transfers only: the destination stock level */
    int64_t reserved;
    int64_t deducted;
    int64_t released;
    int64_t expired;
    int64_t returned; /* deducted units that were returned */
    /* The units that the line held last, and that were released or expired when the order was
     * closed. A late payment (a Deduct with `reacquire`) can take them back. */
    int64_t last;
};

struct order_state {
    /* An hf_order_state. NONE means that the order does not exist. For a closed order, this
     * records how it was closed: DEDUCTED, RELEASED or EXPIRED. Responses may report a different
     * state (see order_reported_state). */
    uint8_t state;
    bool tombstone;    /* the id was released or cancelled before any order had it */
    bool shipped;      /* transfers only: units are in transit */
    bool from_outside; /* transfers only: the units come from outside the ledger */
    uint8_t line_count;
    uint8_t request_count;
    struct order_line_state lines[ORDER_LINES]; /* in the order in which they were added */
    /* The granted Reserve and DeductNow requests that may be retried. A retry of one is a
     * replay. */
    uint32_t requests[ORDER_REQUESTS];
};

/* A command's effect on one stock level. */
struct order_effect {
    uint32_t stock;
    int64_t on_hand;
    int64_t reserved;
    int64_t need;     /* units that must be available before the command */
    int64_t incoming; /* change of the units in transit to the stock level */
};

struct order_effects {
    uint32_t count;
    /* Twice ORDER_LINES, because an edit can replace every line, and a transfer changes a source
     * and a destination. */
    struct order_effect items[2 * ORDER_LINES];
};

/* The response that the model expects for a command. */
struct order_answer {
    int verdict; /* hf_verdict */
    bool replayed;
    bool existed; /* Release and Cancel only: the order existed */
    /* True if the verdict depends on stock. It is then OK only if each effect's stock level has at
     * least `need` units available. */
    bool on_stock;
    /* True if the model cannot predict `replayed`, so that either value is accepted. The ledger
     * reports a replay only if the command changed nothing. A TTL may or may not extend the hold,
     * depending on ledger time, which the model does not know. The flag is set for:
     * - an Extend;
     * - a Reserve that holds no new units, but has a TTL or replaces another order. */
    bool may_extend_hold;
    bool is_first; /* this request is granted for the first time */
    uint8_t state; /* the hf_order_state that a response would report */
};

/* Returns whether the command's `replayed` flag is consistent with the model's answer. */
static inline bool order_answer_matches_replayed(const struct order_answer *answer,
                                                 const struct operation *command)
{
    return answer->replayed == command->replayed || (answer->may_extend_hold && answer->is_first);
}

/* Returns whether the command's `existed` flag is consistent with the model's answer. Only
 * Release and Cancel report the flag. It is not compared for a refused command in a batch. */
static inline bool order_answer_matches_existed(const struct order_answer *answer,
                                                const struct operation *command)
{
    return (command->function != FUNCTION_RELEASE && command->function != FUNCTION_CANCEL) ||
           (command->batch != NAME_NONE && command->verdict != HF_OK) ||
           answer->existed == command->existed;
}

/* Applies the command to the order, and fills in the expected answer and the effects. A refused
 * command changes nothing. Returns false if the order would exceed the model's limits. */
bool order_apply(struct order_state *order, const struct history *history,
                 const struct operation *command, struct order_answer *answer,
                 struct order_effects *effects);
/* Works like order_apply, for a command whose source warehouses are unknown: the ledger chose
 * them, but no response reported them. `choice` selects one of the possibilities, and must be
 * less than order_source_choices(command). */
bool order_apply_choice(struct order_state *order, const struct history *history,
                        const struct operation *command, uint32_t choice,
                        struct order_answer *answer, struct order_effects *effects);
#define ORDER_SOURCE_CHOICES 64
/* Returns the number of possible choices of source warehouses, or 0 if it exceeds
 * ORDER_SOURCE_CHOICES. */
uint32_t order_source_choices(const struct operation *command);
/* Applies the command to its second order (operation.other). For a ReturnOrder, this is the new
 * order that holds the returned units. Otherwise it is the order that the command replaces. */
bool order_apply_other(struct order_state *order, const struct history *history,
                       const struct operation *command, struct order_answer *answer,
                       struct order_effects *effects);
/* Applies a transfer command to its transfer. Returns false if the transfer has too many lines. */
bool transfer_apply(struct order_state *transfer, const struct history *history,
                    const struct operation *command, struct order_answer *answer,
                    struct order_effects *effects);
/* Expires the order, which must be active. */
void order_expire(struct order_state *order, struct order_effects *effects);
/* Returns whether the result of `read` matches the order. */
bool order_matches(const struct order_state *order, const struct history *history,
                   const struct operation *read);
/* Returns the units of this stock level that the order holds. */
int64_t order_held_units(const struct order_state *order, uint32_t stock);
/* Returns the hf_order_state that responses and reads report for the order. */
uint8_t order_reported_state(const struct order_state *order);
bool order_states_equal(const struct order_state *a, const struct order_state *b);
void order_copy(struct order_state *to, const struct order_state *from);

/* Returns whether the ledger needs a request id to recognize a retry of this command. For the
 * other commands, the order's state shows that the work is already done. */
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
/* Returns whether the command can find that there is nothing left to do. The ledger then reports OK
 * with `replayed` set, even if the request id is new. */
static inline bool command_may_be_noop(const struct operation *command)
{
    return command->function == FUNCTION_CANCEL || command->function == FUNCTION_EXTEND ||
           command->set_lines ||
           (command->batch != NAME_NONE &&
            function_is_order_command((enum event_function)command->function));
}
/* Returns whether the response replays a refusal that the ledger stored for an earlier attempt of
 * the same call. Such a refusal was not decided at the log position that the response reports. */
static inline bool command_replays_refusal(const struct operation *command)
{
    return command->replayed && command->verdict != HF_OK && command->attempts > 1 &&
           !command_needs_request(command);
}
/* Returns whether two commands have the same content, regardless of client and time. */
bool commands_equal(const struct history *history, const struct operation *a,
                    const struct operation *b);

#endif
