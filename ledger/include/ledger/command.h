/*
 * command.h - the ledger's commands, their encoding in log entries, and the validation that needs
 * no state.
 *
 * An entry is a header followed by commands. Commands use a fixed binary layout instead of
 * protobuf, because every replica decodes each command, and because an older node must not silently
 * ignore an unknown field (docs/internals/decisions.md, 1).
 *
 * Ownership: a decoded command points into the entry's bytes. Its `lines` array belongs to the
 * struct ledger_command_lines that was passed in.
 * Threads: no shared state.
 * Errors: a failed decode sets the error, and its output must not be used.
 */
#ifndef LEDGER_COMMAND_H
#define LEDGER_COMMAND_H

#include "base/bytes.h"
#include "base/error.h"
#include "base/limits.h"
#include "ledger/command_table.h"
#include "ledger/settings.h"
#include "ledger/user.h"
#include "ledger/verdict.h"
#include "ledger/versions.h"

enum ledger_command_kind {
#define X(number, NAME, ...) LEDGER_##NAME = (number),
    LEDGER_COMMANDS(X)
#undef X
};
/* The kind given to a command with an unknown number, field or enum value. Such a command belongs
 * to a later ledger version than its entry, so it is malformed. */
#define LEDGER_OF_LATER_VERSION ((enum ledger_command_kind)0)
/* Clients may send only kinds below this value. The others are internal to the cluster. */
#define LEDGER_FIRST_INTERNAL_KIND LEDGER_REGISTER_NODE

/* Returns true for the commands that act on a count (stocktake). */
static inline bool ledger_is_on_count(enum ledger_command_kind kind)
{
    return kind >= LEDGER_OPEN_COUNT && kind <= LEDGER_CANCEL_COUNT;
}

static inline bool ledger_decides_adjustment(enum ledger_command_kind kind)
{
    return kind == LEDGER_APPROVE_ADJUSTMENT || kind == LEDGER_REJECT_ADJUSTMENT;
}

enum ledger_reserve_mode {
    LEDGER_RESERVE_WHOLE = 0,     /* the lines are the complete order */
    LEDGER_RESERVE_ADD_LINES = 1, /* the lines are added to the order */
    LEDGER_RESERVE_SET_LINES = 2, /* the lines replace the order's open units */
};

/* What to do if there is not enough stock for the whole order. */
enum ledger_fill {
    LEDGER_FILL_ALL = 0,   /* refuse the order */
    LEDGER_FILL_LINES = 1, /* grant the lines that are completely available */
    LEDGER_FILL_UNITS = 2, /* grant as many units as possible */
};

enum ledger_condition {
    LEDGER_CONDITION_UNSPECIFIED = 0,
    LEDGER_SELLABLE = 1,
    LEDGER_DAMAGED = 2,
    LEDGER_INSPECTION = 3,
};

struct ledger_line {
    struct bytes sku;
    uint32_t warehouse; /* 0 means 1; see ledger_warehouse */
    int64_t quantity;
};

/* Returns the warehouse number unchanged, or the default warehouse 1 if the number is 0. */
static inline uint32_t ledger_warehouse(uint32_t number)
{
    return number != 0 ? number : 1;
}

/* Warehouses to choose from, in order of preference. */
struct ledger_sources {
    uint32_t count;
    uint32_t warehouses[LIMIT_SOURCES];
};

/* A sequence of commands, encoded as in an entry. */
struct ledger_commands {
    uint32_t count;
    struct bytes encoded;
};

/* One flat struct for all kinds: fields that a kind does not use are zero. */
struct ledger_command {
    enum ledger_command_kind kind;
    /* every kind */
    struct bytes request_id; /* empty if none */
    bool resent;             /* an earlier attempt with this id may have run, or may still run */
    int64_t requested_at_ms; /* Unix time; 0 if not given */
    struct bytes actor;
    /* True if `actor` is an authenticated user. Another user can then use the same request id for a
     * different command. From ledger version 4 on. */
    bool authenticated;
    /* Set by the node if access control is on and the caller lacks the role `stock` for a stock
     * level that the command touches. From ledger version 5 on.
     *
     * For such a caller, the ledger always limits the units that backdated movements create or
     * destroy (commands/stock/limits.h). For example, a backdated sale subtracts nothing if a
     * stocktake already reflects it. Returning that sale still adds units. */
    bool lacks_stock_role;
    /* Set by the node on a ReturnOrder, or a batch with one: unless the command is refused, its
     * request id is kept for order_retention. From ledger version 7 on. */
    bool lasting_id;
    struct bytes reason;
    struct bytes remark;
    struct bytes trace_id;
    /* SetStock, AdjustStock, SetPolicy, RetireSku */
    struct bytes sku;
    uint32_t warehouse;
    int64_t quantity; /* SetStock: the new on_hand; AdjustStock: the change */
    bool has_expected_version;
    uint64_t expected_version;
    /* Order commands. Transfers also use `lines`. */
    struct bytes order_id;
    const struct ledger_line *lines;
    uint32_t line_count;
    bool has_ttl;
    int64_t ttl_ms;
    enum ledger_reserve_mode mode;
    bool final;     /* after a partial Deduct, release the rest of the order */
    bool reacquire; /* take the units of an expired or released hold again, if available */
    /* Reserve, DeductNow: the id of an order that this order replaces */
    struct bytes replaces;
    struct ledger_sources sources; /* candidates for lines that name no warehouse */
    /* If no single source can supply all of those lines, each line uses the first source that can
     * supply that line. */
    bool split;
    bool split_lines; /* a line may come from several sources */
    /* Reserve, or ReturnOrder with hold_again: confirm the order, so that its hold never expires */
    bool confirm;
    bool allow_backorder; /* Reserve: missing units may be backordered */
    /* Reserve, DeductNow */
    enum ledger_fill fill;
    struct bytes purchase_limits; /* a list, encoded as in allocation.h */
    /* PutPool */
    struct bytes warehouses; /* a u32 for each */
    /* ReturnOrder: the id of a new order that holds the returned units */
    struct bytes hold_again;
    /* SetPolicy */
    bool has_low_stock_threshold;
    int64_t low_stock_threshold;
    bool has_safety_stock;
    int64_t safety_stock;
    bool has_backorder_limit;
    int64_t backorder_limit;
    /* PutWarehouse */
    bool has_name;
    struct bytes name;
    bool has_address;
    struct bytes address;
    bool has_contact;
    struct bytes contact;
    bool has_kind;
    struct bytes warehouse_kind;
    bool has_enabled;
    bool enabled;
    /* Transfer, ShipTransfer. The lines name the source warehouses. */
    uint32_t to_warehouse;
    /* ShipTransfer, ReceiveTransfer, CancelTransfer */
    struct bytes transfer_id;
    bool from_outside;      /* the units come from a supplier, so the lines name no warehouse */
    int64_t expected_at_ms; /* 0 if unknown */
    bool lost;              /* CancelTransfer: write the units off */
    /* MarkStock, ReturnOrder, ReceiveTransfer */
    bool discard; /* write the units off */
    bool has_destination;
    uint32_t destination;
    enum ledger_condition from_condition;
    enum ledger_condition condition;
    /* OpenCount, SubmitCount, PostCount, CancelCount: the lines name no warehouse */
    struct bytes count_id;
    bool strict;           /* require a recount if stock changes after it was counted */
    int64_t counted_at_ms; /* 0 means now */
    bool add;              /* add to the quantities already counted */
    /* Record an event that has already happened, even if orders hold the units or the units are
     * missing. */
    bool force;
    /* ApproveAdjustment, RejectAdjustment: the number of the pending adjustment */
    uint64_t adjustment;
    /* These three are set only while a pending adjustment is executed, and are never in the log. */
    struct bytes approved_by;
    int64_t pending_since_ms; /* when the approved movement occurred */
    int64_t asked_ms;         /* when the approval was requested */
    /* SetStock. SetPolicy and UndoImport also use import_id. */
    int64_t as_of_ms;       /* 0 means now */
    bool net_of_confirmed;  /* `quantity` excludes the units of confirmed orders */
    bool net_of_unsellable; /* `quantity` excludes damaged, inspection and blocked units */
    struct bytes import_id;
    /* Commands that move units */
    int64_t occurred_at_ms; /* 0 means now */
    /* Movements, SetStock, SubmitCount, Reserve */
    struct bytes lots; /* a list, encoded as in lot.h */

    /* SetUser, RemoveUser, AddToken, RemoveToken */
    struct bytes user;
    struct ledger_grants grants;
    struct ledger_limits limits;
    struct bytes token_hash; /* RemoveToken accepts a prefix */
    /* Members generated from [Fields] in proto/methods.toml. A field x becomes x, or x_ms if it is
     * a time. An optional field also gets has_x. */
    LEDGER_GENERATED_MEMBERS
    /* Batch */
    /* The commands in the batch. They have no request_id or requested_at of their own. */
    struct ledger_commands commands;
    /* RegisterNode */
    uint64_t node_id;
    uint64_t incarnation;
    /* RaiseVersion */
    uint16_t version;
    /* ChangeSettings: the has_ members mark the settings to change */
#define X(name, ...) bool has_##name;
    LEDGER_SETTINGS(X)
#undef X
    struct ledger_settings settings;
};

/* Returns true for a row of an inventory feed from another system, which is a SetStock with both
 * as_of and an import id. This is unrelated to the change feed. */
static inline bool ledger_is_feed_row(const struct ledger_command *command)
{
    return command->as_of_ms != 0 && command->import_id.len != 0;
}

/* Returns true if the ledger chooses a warehouse for the lines that name none. */
static inline bool ledger_command_has_sources(const struct ledger_command *command)
{
    return (command->sources.count | command->pool.len) != 0;
}

/*
 * ledger_command_check validates a command's ids, texts, quantities, line count and required
 * request id. It returns true if the command is valid, and otherwise sets an error that names the
 * field. If `form` is not NULL, the function also fills in this struct.
 *
 * A node calls the function before a command enters the log (admission), and refuses an invalid
 * command with INVALID_ARGUMENT. ledger_apply repeats the check, and gives an invalid command the
 * verdict MALFORMED_COMMAND.
 */
struct ledger_command_form {
    enum ledger_verdict verdict; /* OK, OVERFLOW or MALFORMED_COMMAND */
    unsigned since;              /* see ledger_command_since; meaningless for a malformed command */
};
[[nodiscard]] bool ledger_command_check(const struct ledger_command *command,
                                        struct ledger_command_form *form, struct error *error);
/* Validates a command in a batch, which must not have its own request id. A command whose line
 * quantities overflow when summed passes this check, and is refused when the command is
 * executed. */
[[nodiscard]] bool ledger_batch_member_check(const struct ledger_command *command,
                                             struct error *error);
/* These functions apply the same validation to the ids, texts and lines of read requests. */
[[nodiscard]] bool ledger_id_check(const char *field, struct bytes id, struct error *error);
[[nodiscard]] bool ledger_text_check(const char *field, struct bytes text, struct error *error);
[[nodiscard]] bool ledger_lines_check(const struct ledger_line *lines, uint32_t count,
                                      struct error *error);
/* Returns true if only a request id can distinguish the command from its retry. Retries of other
 * commands are recognized from the order's state. */
bool ledger_command_needs_request_id(const struct ledger_command *command);

/* Returns the command's cost: its number of lines, but at least 1. A batch costs the sum of its
 * commands. */
uint32_t ledger_command_weight(const struct ledger_command *command);

/* Returns the first ledger version that supports the command with all its fields and enum values.
 * `fields` is the set of fields that are present in the command. At an earlier version, the command
 * must not enter the log, and is treated as malformed if it does. */
unsigned ledger_command_since(const struct ledger_command *command, ledger_field_set fields);
/* Returns the subset of `among` that is set in the command. */
ledger_field_set ledger_command_fields(const struct ledger_command *command,
                                       ledger_field_set among);
#define LEDGER_SINCE_LATER (UINT16_MAX + 1u) /* greater than any ledger version */
/* Returns the first ledger version in which an enum (CHOICE) field may have this value, or
 * LEDGER_SINCE_LATER if the value is unknown. */
unsigned ledger_choice_since(unsigned field_number, unsigned value);

/* Entry formats, which define the layout of the header and commands. ledger_entry_begin writes
 * format 2 only if the header needs it. */
#define LEDGER_ENTRY_FORMAT        1
#define LEDGER_ENTRY_FORMAT_CLOCKS 2

/* The leader's corrections for wrong clocks. Ledger time is the replicated clock, which the time_ms
 * of each entry sets. All members are 0 below LEDGER_VERSION_CLOCKS. */
struct ledger_entry_clocks {
    /* The total number of milliseconds by which ledger time has been set back, according to the
     * leader. The sum of time_ms and rewound_ms never decreases. If rewound_ms exceeds the total in
     * the ledger's state, the entry sets ledger time back. */
    int64_t rewound_ms;
    /* Normally 0. After a sudden change (step) of the voters' wall clocks, it is the voters' time
     * minus time_ms. */
    int64_t wall_offset_ms;
    /* True if the header's outage_credit_ms is a clock step that an operator confirmed as real
     * elapsed time. */
    bool is_confirmed;
};

struct ledger_entry_header {
    uint16_t format;
    uint16_t ledger_version;
    int64_t time_ms;          /* ledger time, Unix milliseconds */
    int64_t outage_credit_ms; /* time without a leader that does not count against holds */
    uint32_t count;           /* commands that follow */
    struct ledger_entry_clocks clocks;
};

/* Starts an entry in an empty buffer by writing the header, with a count of 0. Append the commands
 * next, and then call ledger_entry_finish. Each command must have a known kind and texts below 64
 * KiB, which ledger_command_check guarantees and the encoder asserts. */
void ledger_entry_begin(struct buffer *out, const struct ledger_entry_header *header);
/* Appends commands that ledger_command_encode encoded earlier, on admission. */
void ledger_entry_append_encoded(struct buffer *out, struct bytes encoded);
void ledger_entry_finish(struct buffer *out, uint32_t count);
/* Appends one command to an entry, or to a buffer for ledger_entry_append_encoded. */
void ledger_command_encode(struct buffer *out, const struct ledger_command *command);

/* A buffer for one command's lines, reused across commands. Zero-initialize it, and free it with
 * ledger_command_lines_free. */
struct ledger_command_lines {
    struct ledger_line *items;
    uint32_t capacity;
};
void ledger_command_lines_free(struct ledger_command_lines *lines);

struct ledger_entry_reader {
    struct ledger_entry_header header;
    struct bytes rest;
    uint32_t read; /* the number of commands read so far */
};
[[nodiscard]] bool ledger_entry_open(struct ledger_entry_reader *reader, struct bytes entry,
                                     struct error *error);
/* Returns false if the entry certainly has no RegisterNode. This is much faster than decoding the
 * commands. */
bool ledger_entry_may_register(const struct ledger_entry_reader *reader);
/* Returns a reader for the commands of a batch. */
struct ledger_entry_reader ledger_batch_open(const struct ledger_commands *commands);
/* Decodes one command that ledger_command_encode wrote. Returns false if it is damaged. */
[[nodiscard]] bool ledger_command_decode(struct bytes encoded, struct ledger_command *command,
                                         struct ledger_command_lines *lines, struct error *error);
/* Decodes the next command. Returns false with an empty error text at the end, or with a message if
 * the entry is damaged. */
[[nodiscard]] bool ledger_entry_next(struct ledger_entry_reader *reader,
                                     struct ledger_command *command,
                                     struct ledger_command_lines *lines, struct error *error);

#endif
