/*
 * event.h - one event of a history, as a client or the nemesis recorded it, and its text format.
 *
 * As in Jepsen, a history is a sequence of events. A process invokes an operation, and the
 * operation later completes with one of three types:
 *
 *   ok     The operation took effect, and the event holds the response.
 *   fail   The operation certainly had no effect. If the ledger refused it, the event has a
 *          verdict and a log position. If it was never executed, the event has an error.
 *   info   The outcome is unknown, for example after a timeout or a broken connection. The
 *          operation may take effect at any later time. The process ends, and its client
 *          continues under a new process number.
 *
 * Faults are info events of the process :nemesis. The nemesis records one event before it injects a
 * fault and one after. An event's "function" (:f) names its kind of operation. For a fault event,
 * it can be any keyword. "start-X" and "stop-X" delimit the time window of fault X, and "finish-X"
 * extends that window (see faults.h). Any other keyword is a one-off action.
 *
 * The text format is one EDN map per line, with Jepsen's keys (:type :f :value :process :time
 * :index :error). event_write.c writes it, and event_read.c parses it. For example:
 *
 *   {:type :invoke, :f :reserve, :value {:order "o-1", :lines [["A" 2]]}, :process 3,
 *    :time 12, :index 17}
 *   {:type :ok, :f :reserve, :value {:order "o-1", :verdict :ok, :log-index 9,
 *    :log-position 0, :state :active}, :process 3, :time 3456, :index 18}
 *
 * A stock level is written as its SKU, "A", or as [SKU warehouse] if the warehouse is not 1.
 *
 * Each command of an atomic Execute is a separate operation with its own process. The invocations
 * of all the commands are recorded first, and then their completions.
 *
 * README.md in this folder lists the fields of every function.
 *
 * Ownership: struct event owns no memory. An event from event_read is valid until the next call
 * with the same reader.
 */
#ifndef JEPSEN_EVENT_H
#define JEPSEN_EVENT_H

#include <holdfast/holdfast.h>

#include "base/bytes.h"
#include "base/error.h"
#include "edn.h"

#define EVENT_NEMESIS   UINT32_MAX          /* process number of the nemesis */
#define EVENT_PROCESSES (UINT32_MAX - 1)    /* client process numbers are below this */
#define EVENT_LINES     1024                /* maximum lines or stock levels per operation */
#define EVENT_PLACES    16                  /* maximum source warehouses per command */
#define EVENT_ROWS      1000000             /* maximum history rows per read */
#define EVENT_TEXT      (UINT32_C(1) << 28) /* maximum length of a text line, in bytes */

enum event_type { EVENT_INVOKE, EVENT_OK, EVENT_FAIL, EVENT_INFO };

/* The order matters: the function_is_ helpers below test ranges of these values. */
enum event_function {
    FUNCTION_SET_STOCK,
    FUNCTION_ADJUST_STOCK,
    FUNCTION_SET_POLICY, /* sets the safety stock */
    FUNCTION_RETIRE_SKU,
    FUNCTION_RESERVE,
    FUNCTION_DEDUCT,
    FUNCTION_RELEASE,
    FUNCTION_DEDUCT_NOW,
    FUNCTION_CANCEL,
    FUNCTION_EXTEND,
    FUNCTION_RETURN_ORDER,
    FUNCTION_TRANSFER,      /* immediate transfer between warehouses */
    FUNCTION_SHIP_TRANSFER, /* starts a transfer that is received or cancelled later */
    FUNCTION_RECEIVE_TRANSFER,
    FUNCTION_CANCEL_TRANSFER,
    FUNCTION_OPEN_COUNT, /* starts a stock count in warehouse 1 */
    FUNCTION_SUBMIT_COUNT,
    FUNCTION_POST_COUNT,
    FUNCTION_CANCEL_COUNT,
    FUNCTION_PUT_WAREHOUSE,   /* enables or disables new holds in a warehouse */
    FUNCTION_CHANGE_SETTINGS, /* changes one setting */
    FUNCTION_PUT_QUOTA,       /* a quota without start, end, cap or borrowing (check_sale.c) */
    /* Only check_shelf.c checks this function and the next four. */
    FUNCTION_CONFIRM,
    FUNCTION_MARK_STOCK,
    FUNCTION_UNDO_IMPORT,
    FUNCTION_COMPLETE_IMPORT, /* its one line has the SKU prefix and the warehouse */
    FUNCTION_PUT_ITEM,        /* its request id is also used as the item's new name */
    FUNCTION_READ_STOCK,      /* reads one or more stock levels at one log index */
    FUNCTION_CHECK_STOCK,     /* checks whether quantities are available */
    FUNCTION_READ_ORDER,
    FUNCTION_READ_ITEM,
    FUNCTION_READ_HISTORY, /* reads all history rows of one stock level */
    FUNCTION_READ_EVENTS,  /* changes that a consumer received since its previous read */
    FUNCTION_READ_DIGEST,  /* reads the digest of one node's state */
    FUNCTION_FAULT,        /* an event of the nemesis */
    FUNCTION_COUNT         /* the number of functions, not a stock count */
};

/* The condition of units before or after a command. */
enum event_condition {
    CONDITION_NONE,
    CONDITION_SELLABLE,
    CONDITION_DAMAGED,
    CONDITION_INSPECTION,
    CONDITION_DISCARDED, /* thrown away, or lost in transit */
    CONDITION_COUNT
};

/* Returns true for a command, which has its own log position, and false for a read or a fault. */
static inline bool function_is_command(enum event_function function)
{
    return function < FUNCTION_READ_STOCK;
}
static inline bool function_is_stock_command(enum event_function function)
{
    return function <= FUNCTION_RETIRE_SKU;
}
static inline bool function_is_order_command(enum event_function function)
{
    return function >= FUNCTION_RESERVE && function <= FUNCTION_RETURN_ORDER;
}

static inline bool function_is_transfer(enum event_function function)
{
    return function >= FUNCTION_TRANSFER && function <= FUNCTION_CANCEL_TRANSFER;
}

/* Returns whether `to_warehouse` is the destination of the function's lines. */
static inline bool function_has_destination(enum event_function function)
{
    return function_is_transfer(function) || function == FUNCTION_RETURN_ORDER;
}

static inline bool function_is_count(enum event_function function)
{
    return function >= FUNCTION_OPEN_COUNT && function <= FUNCTION_CANCEL_COUNT;
}

/* Returns whether the function's lines list only stock levels, without quantities. */
static inline bool function_lines_lack_quantities(enum event_function function)
{
    return function == FUNCTION_READ_STOCK || function == FUNCTION_OPEN_COUNT ||
           function == FUNCTION_POST_COUNT;
}

static inline bool function_returns_rows(enum event_function function)
{
    return function == FUNCTION_READ_HISTORY || function == FUNCTION_READ_EVENTS;
}

/* Returns whether the function can create an order. */
static inline bool function_makes_order(enum event_function function)
{
    return function == FUNCTION_RESERVE || function == FUNCTION_DEDUCT_NOW;
}

/* These functions return the EDN keyword for a value, without the colon, such as "reserve" or
 * "insufficient-stock". The strings are static. An unknown value gives "unrecognised". */
const char *event_type_name(enum event_type type);
const char *event_function_name(enum event_function function);
const char *event_verdict_name(int verdict);
const char *event_state_name(hf_order_state state);
const char *event_history_op_name(hf_history_op op);
const char *event_condition_name(int condition);
/* Returns the EDN key under which event.order is stored for this function: "order", "transfer",
 * "count", "setting", "consumer", "import", "item" or "channel". */
const char *event_name_key(enum event_function function);

struct event_line {
    struct bytes sku;
    uint32_t warehouse; /* 0 means 1 */
    /* The new on-hand quantity for SetStock, the change for AdjustStock, the safety stock for
     * SetPolicy, and otherwise the line's or quota's quantity. 0 if the function takes no quantity.
     */
    int64_t quantity;
};

struct event_stock {
    struct bytes sku;
    uint32_t warehouse;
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

struct event_order_line {
    struct bytes sku;
    uint32_t warehouse;
    int64_t reserved;
    int64_t deducted;
    int64_t released;
    int64_t expired;
    int64_t returned;
    int64_t backordered; /* open units that are promised but not yet in stock */
};

struct event_failed_line {
    struct bytes sku;
    uint32_t warehouse;
    int64_t requested;
    int64_t available;
    int reason; /* hf_verdict */
};

struct event_row {
    uint64_t log_index;
    uint32_t sub; /* orders the rows that have the same log index */
    hf_history_op op;
    int64_t on_hand_change;
    int64_t reserved_change;
    struct bytes order; /* id of the order, transfer or count; empty if none */
    int64_t backordered_change;
    struct bytes sku; /* READ_EVENTS only: the row's SKU */
    uint32_t warehouse;
};

/* The sales channel and the purchase limit of an order. The limit applies to all lines, and lasts
 * longer than the run. */
struct event_terms {
    struct bytes channel;   /* empty if none */
    struct bytes limit_key; /* empty if none */
    int64_t limit;
};

struct event {
    enum event_type type;
    enum event_function function;
    uint32_t process;
    int64_t time_ns;    /* monotonic time since the start of the run */
    uint64_t index;     /* position in the history, counted from 0 */
    struct bytes error; /* why there is no response; empty if there is one */

    /* ---- fields of fault events ---- */

    struct bytes fault;       /* for example "start-partition" */
    struct bytes fault_value; /* EDN text, written verbatim; empty means nil */

    /* ---- request fields, set in invocations ---- */

    /* Id of the order or other subject (see event_name_key). Completions repeat it, so that a text
     * search for the id finds them too. */
    struct bytes order;
    struct bytes request; /* request id; empty if none */
    struct bytes batch;   /* id of the enclosing atomic Execute; empty if none */
    /* A second order. For a ReturnOrder, it is the new order that holds the returned units.
     * Otherwise it is the order that `order` replaces. */
    struct bytes other;
    const struct event_line *lines; /* SetStock and AdjustStock have exactly one */
    uint32_t line_count;
    int64_t ttl_ms; /* Reserve, Extend; 0 selects the ledger's default */
    /* A request flag without a comment copies the hf_request or hf_command field of the same name.
     */
    bool add_lines;
    bool set_lines;
    bool final;
    bool reacquire;
    bool has_expected_version;
    uint64_t expected_version;
    /* Reserve, DeductNow: warehouses from which the ledger chooses the source of each line. */
    const uint32_t *sources;
    uint32_t source_count;
    bool split;
    bool split_lines;
    /* The destination of a Transfer, ShipTransfer or ReturnOrder, or the warehouse that
     * PutWarehouse changes. */
    uint32_t to_warehouse;
    bool disabled; /* PutWarehouse: the warehouse accepts no new holds */
    bool from_outside;
    bool allow_backorder; /* Reserve only */
    bool strict;          /* OpenCount only */
    int64_t setting;      /* ChangeSettings: the new value */
    bool resumed;         /* READ_EVENTS: a new stream resumed at the consumer's position */
    bool stale;           /* reads only */
    uint64_t min_index;
    uint32_t max_age_ms; /* the bound of a stale read, or 0; excludes min_index */
    /* The time of a backdated command (as_of or occurred_at) in Unix milliseconds, or 0. A
     * command cannot have both a time and an expected version. */
    int64_t at_ms;
    bool confirm;          /* Reserve only */
    bool net_of_confirmed; /* SetStock only */
    bool net_of_unsellable;
    bool force;
    bool dry_run;                        /* UndoImport only */
    enum event_condition from_condition; /* MarkStock only */
    /* The new condition, for MarkStock, ReturnOrder, ReceiveTransfer and CancelTransfer. */
    enum event_condition condition;
    uint32_t node;            /* READ_DIGEST only */
    struct event_terms terms; /* Reserve, DeductNow */
    int64_t priority;         /* PutQuota only */

    /* ---- response fields, set in completions that have a response ---- */

    int verdict; /* a positive hf_verdict, or 0 if there was no response */
    bool replayed;
    bool existed;          /* Release and Cancel only */
    uint64_t log_index;    /* index of the command, or index at which the read was served */
    uint32_t log_position; /* commands only */
    hf_order_state state;
    uint32_t attempts;  /* number of times the client sent the request; 0 means 1 */
    int64_t age_ms;     /* stale reads only */
    int64_t held_ms;    /* Reserve, Extend: remaining duration of the hold; 0 if not reported */
    int64_t correction; /* UndoImport: the sum of its changes of on_hand */
    /* For a command with sources: the warehouse that the ledger chose for each line. Set only if
     * the response reports all of them. */
    const uint32_t *placed;
    uint32_t placed_count;
    const struct event_stock *stocks; /* READ_STOCK: all that were read; commands: at most one */
    uint32_t stock_count;
    const struct event_order_line *order_lines; /* READ_ORDER only */
    uint32_t order_line_count;
    const struct event_failed_line *failed; /* order commands and CHECK_STOCK */
    uint32_t failed_count;
    const struct event_row *rows; /* READ_HISTORY and READ_EVENTS */
    uint32_t row_count;
    struct bytes digest; /* READ_DIGEST: 32 hexadecimal digits */
    struct bytes name;   /* READ_ITEM only */
};

/* Appends the event as one line of EDN, including the newline. */
void event_write(struct buffer *out, const struct event *event);
/* Appends `text` as a quoted and escaped EDN string. */
void event_write_string(struct buffer *out, struct bytes text);

/* A parser for lines of a history. It owns the memory of the last event that it returned.
 * Zero-initialize it before use, and release it with event_reader_free. */
struct event_reader {
    struct edn edn;
    struct buffer lines; /* this buffer and the following ones back the event's arrays */
    struct buffer stocks;
    struct buffer order_lines;
    struct buffer failed;
    struct buffer rows;
    struct buffer warehouses;
};
/* Parses one line. Returns false and sets `error` if the line is not a valid event. Unknown keys
 * are ignored. */
[[nodiscard]] bool event_read(struct event_reader *reader, struct bytes line, struct event *event,
                              struct error *error);
void event_reader_free(struct event_reader *reader);

#endif
