/*
 * history.h - the history of a run in memory.
 *
 * A history holds the client operations and the nemesis events. Each operation combines an
 * invocation with its completion. The history is built from the events in history.edn, and the
 * checkers only read it.
 *
 * Checkers take real-time order from the event numbers (`invoked` and `completed`). If A's
 * completion has a lower number than B's invocation, then A returned before B started. Timestamps
 * are used only for durations, reports and plots.
 *
 * Memory: 96 bytes per operation, plus one record for each of its lines, stock levels and rows.
 * Each distinct string is stored once.
 * Ownership: the history owns all of its memory.
 * Threads: one thread builds the history. After that, any number of threads may read it.
 */
#ifndef JEPSEN_HISTORY_H
#define JEPSEN_HISTORY_H

#include "event.h"

#include "base/id_table.h"

/* In place of the number of a text or an operation, if there is none. */
#define NAME_NONE UINT32_MAX

/* Returns the number of the text, or NAME_NONE if the table lacks it. */
static inline uint32_t names_find(const struct id_table *names, struct bytes text)
{
    uint32_t number;
    return id_table_find(names, text, &number) ? number : NAME_NONE;
}

#define HISTORY_NEVER      UINT32_MAX /* event number of an event that never occurred */
#define HISTORY_NEVER_NS   INT64_MAX
#define HISTORY_OPERATIONS UINT32_C(1000000000)

/* The outcome of an operation, as far as its client knows. */
enum operation_outcome {
    OUTCOME_OK,      /* the command took effect, or the read got a response */
    OUTCOME_REFUSED, /* the ledger refused the command and changed nothing */
    OUTCOME_FAILED,  /* no response, and certainly not executed */
    OUTCOME_UNKNOWN  /* completed with Jepsen's :info, or never completed */
};

struct operation {
    int64_t invoked_ns;
    int64_t completed_ns; /* HISTORY_NEVER_NS if it never completed */
    uint64_t log_index;   /* set only if there is a response */
    /* The numeric argument of the request. It is at_ms if has_time is set, and otherwise depends on
     * the function:
     * - Reserve, Extend: ttl_ms
     * - SetStock, AdjustStock: the expected version
     * - PutWarehouse: the warehouse
     * - ChangeSettings: the new value
     * - PutQuota: the priority
     * - UndoImport: not an argument, but the correction from the response
     * - READ_DIGEST: the node
     * - other reads: max_age_ms if has_max_age is set, and otherwise min_index */
    int64_t number;
    uint32_t log_position;
    uint32_t invoked;   /* event number of the invocation */
    uint32_t completed; /* event number of the completion, or HISTORY_NEVER */
    uint32_t process;
    /* Id of the order or other subject (see event_name_key). This member and the next four are
     * indexes into history.texts, or NAME_NONE. */
    uint32_t order;
    uint32_t other;   /* the replaced order, or the new order that holds returned units */
    uint32_t request; /* request id */
    uint32_t batch;   /* id of the enclosing atomic Execute */
    uint32_t note;    /* error message, digest or item name */
    uint32_t asked;   /* index in history.lines of the first of `asked_count` request lines */
    /* Index of the first response item. Depending on `function`, the items are in history.stocks,
     * history.order_lines, history.failed or history.rows. */
    uint32_t answered;
    uint32_t answered_count;
    uint32_t age_ms; /* age of a stale read; for Reserve and Extend, the hold's remaining time */
    uint16_t asked_count;
    uint8_t function; /* enum event_function */
    uint8_t outcome;  /* enum operation_outcome */
    uint8_t verdict;  /* hf_verdict of the response, or 0 if there is none */
    uint8_t state;    /* hf_order_state in the response */
    uint8_t attempts; /* number of times it was sent, capped at 255 */
    /* The number of "places", which are the command's source or destination warehouses (see
     * operation_stock_at). */
    uint8_t places;
    bool replayed : 1;
    bool existed : 1;
    bool stale : 1;
    bool has_max_age : 1;
    bool add_lines : 1;
    bool set_lines : 1;
    bool final : 1;
    bool reacquire : 1;
    bool has_expected_version : 1;
    bool split : 1;
    bool placed : 1; /* the lines refer to the source warehouses that the ledger chose */
    bool from_outside : 1;
    bool disabled : 1; /* PutWarehouse only */
    bool allow_backorder : 1;
    bool strict : 1;  /* OpenCount only */
    bool resumed : 1; /* READ_EVENTS only */
    bool has_time : 1;
    bool confirm : 1;
    bool split_lines : 1;
    bool net_of_confirmed : 1;
    bool net_of_unsellable : 1;
    bool force : 1;
    bool dry_run : 1;
    unsigned from_condition : 3; /* enum event_condition */
    unsigned condition : 3;
};
static_assert(sizeof(struct operation) <= 96, "a history of a million operations must stay small");

static inline bool operation_answered(const struct operation *operation)
{
    return operation->outcome == OUTCOME_OK || operation->outcome == OUTCOME_REFUSED;
}
static inline bool operation_is_command(const struct operation *operation)
{
    return function_is_command((enum event_function)operation->function);
}
/* Returns whether the operation is "indeterminate": a command that may have taken effect at a log
 * position that no response reports. This applies if its outcome is unknown, or if it was sent more
 * than once. */
static inline bool operation_is_indeterminate(const struct operation *operation)
{
    return operation_is_command(operation) &&
           (operation->outcome == OUTCOME_UNKNOWN ||
            (operation_answered(operation) && operation->attempts > 1));
}

/* In the following structs, `stock` identifies a stock level by its index in
 * history.stock_names. */
struct history_line {
    uint32_t stock;
    int64_t quantity;
};
struct history_stock {
    uint32_t stock;
    bool found;
    int64_t on_hand;
    int64_t reserved;
    uint64_t version;
    int64_t incoming;
    int64_t safety_stock;
    bool retired;
    int64_t backordered;
    int64_t confirmed;
    int64_t damaged;
    int64_t inspection;
    int64_t shortfall;
};
struct history_order_line {
    uint32_t stock;
    int64_t reserved;
    int64_t deducted;
    int64_t released;
    int64_t expired;
    int64_t returned;
    int64_t backordered;
};
struct history_failed_line {
    uint32_t stock;
    int reason;
    int64_t requested;
    int64_t available;
};
struct history_row {
    uint64_t log_index;
    uint32_t sub; /* orders the rows that have the same log index */
    uint32_t op;  /* hf_history_op */
    int64_t on_hand_change;
    int64_t reserved_change;
    int64_t backordered_change;
    uint32_t order; /* id of the order, transfer or count, or NAME_NONE */
    uint32_t stock;
};

/* The sales channel and purchase limit of an operation. Few operations have them, so they are
 * stored outside struct operation. */
struct history_terms {
    uint32_t operation;
    uint32_t channel; /* this member and the next are indexes into history.texts, or NAME_NONE */
    uint32_t limit_key;
    int64_t limit;
};

/* One event of the nemesis. */
struct fault_event {
    int64_t time_ns;
    uint32_t event;
    uint32_t fault; /* index in history.texts of a name such as "start-partition" */
    uint32_t value; /* index in history.texts of the EDN value; NAME_NONE means nil */
};

#define HISTORY_LIST(type)                                                                         \
    struct {                                                                                       \
        type *items;                                                                               \
        uint32_t count;                                                                            \
        uint32_t capacity;                                                                         \
    }

struct history {
    HISTORY_LIST(struct operation) operations; /* in invocation order */
    HISTORY_LIST(struct fault_event) faults;
    HISTORY_LIST(struct history_line) lines;
    HISTORY_LIST(struct history_stock) stocks;
    HISTORY_LIST(struct history_order_line) order_lines;
    HISTORY_LIST(struct history_failed_line) failed;
    HISTORY_LIST(struct history_row) rows;
    HISTORY_LIST(struct history_terms) terms; /* sorted by operation */
    /* For each entry of `processes`: the index + 1 of its pending operation, or PROCESS_IDLE or
     * PROCESS_ENDED (see history.c). */
    HISTORY_LIST(uint32_t) running;
    HISTORY_LIST(uint32_t) event_operations; /* event -> operation; NAME_NONE for a fault */
    struct id_table texts;
    struct id_table stock_names; /* stock levels; each name is the warehouse followed by the SKU */
    struct id_table processes;
    uint32_t events;
    int64_t end_ns; /* time of the last event */
    bool torn; /* the file ended in mid-line because the run died; all complete lines were loaded */
};

struct history *history_new(void);
void history_free(struct history *history); /* accepts NULL */

/* Loads history.edn, which has one event per line. Skips empty lines and lines that start with a
 * semicolon. An unterminated last line is skipped too, and sets `torn`. On failure, returns NULL
 * with an error that names the file and the line. */
struct history *history_load(const char *path, struct error *error);
/* Parses a history from memory, like history_load. `name` appears in error messages. */
struct history *history_parse(struct bytes text, const char *name, struct error *error);

/* ---- accessors ---- */

struct bytes history_sku(const struct history *history, uint32_t stock);
uint32_t history_warehouse(const struct history *history, uint32_t stock);
static inline uint32_t history_stock_count(const struct history *history)
{
    return history->stock_names.count;
}

/* Returns the quantity of the operation's first line, such as the new on-hand quantity of a
 * SetStock or the change of an AdjustStock. */
int64_t operation_quantity(const struct history *history, const struct operation *operation);
uint32_t operation_stock(const struct history *history, const struct operation *operation);
/* A command can name extra warehouses, its "places": the destination of a transfer or return, or
 * the sources of an order. Returns the stock level that has the SKU of line `line` and is in the
 * place with index `place`. */
uint32_t operation_stock_at(const struct history *history, const struct operation *operation,
                            uint32_t place, uint32_t line);
/* Returns whether the ledger chooses the source warehouses of the command's lines. If the
 * response reports that choice, the lines refer to the chosen warehouses. Otherwise they refer
 * to the first source, as do the failed lines of a refusal. */
static inline bool operation_is_sourced(const struct operation *operation)
{
    return operation->places > 0 && function_makes_order((enum event_function)operation->function);
}

/* Returns whether the response lists this stock level among its failed lines. */
bool operation_failed_on(const struct history *history, const struct operation *operation,
                         uint32_t stock);

/* These functions append the operation's invocation or completion in the format of history.edn.
 * history_write_completion appends nothing if the operation never completed. */
void history_write_invocation(struct buffer *out, const struct history *history,
                              uint32_t operation);
void history_write_completion(struct buffer *out, const struct history *history,
                              uint32_t operation);
/* Appends all events in their original order. */
void history_write(struct buffer *out, const struct history *history);

/* Appends a description for a checker's report: "reserve o-1 A=2 (event 17: ok at 9/0)". */
void history_describe(struct buffer *out, const struct history *history, uint32_t operation);
/* These functions describe only the request ("reserve o-1 A=2") or only the response ("ok at 9/0,
 * active"). */
void history_describe_request(struct buffer *out, const struct history *history,
                              uint32_t operation);
void history_describe_answer(struct buffer *out, const struct history *history, uint32_t operation);

#endif
