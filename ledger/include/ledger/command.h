/*
 * command.h - what the ledger can be told to do, the form it takes in a log entry, and the rules of
 * form that need no state.
 *
 * An entry is {header, commands}. Commands have a fixed binary layout of our own, not protobuf:
 * three replicas decode each one, and a layout that can't carry an unknown field can't be read
 * differently by an older node (docs/internals/decisions.md, 1).
 *
 * Ownership: a decoded command views the entry's bytes; its `lines` array is owned by the struct
 * ledger_command_lines that was passed in. Threads: none. Errors: a decode that fails leaves why in
 * the error and nothing usable in the output.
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

enum ledger_command_kind {
#define X(number, NAME, ...) LEDGER_##NAME = (number),
    LEDGER_COMMANDS(X)
#undef X
};
/* The kind of a command of which this program does not know the number, a field or a choice: it is
 * of a later ledger version than its entry, and so malformed. */
#define LEDGER_OF_LATER_VERSION ((enum ledger_command_kind)0)
/* What clients may send has a number below this one; from here on they are the cluster's own. */
#define LEDGER_CLIENT_KINDS LEDGER_REGISTER_NODE

static inline bool ledger_is_on_count(enum ledger_command_kind kind)
{
    return kind >= LEDGER_OPEN_COUNT && kind <= LEDGER_CANCEL_COUNT;
}

static inline bool ledger_decides_adjustment(enum ledger_command_kind kind)
{
    return kind == LEDGER_APPROVE_ADJUSTMENT || kind == LEDGER_REJECT_ADJUSTMENT;
}

enum ledger_reserve_mode {
    LEDGER_RESERVE_WHOLE = 0,
    LEDGER_RESERVE_ADD_LINES = 1,
    LEDGER_RESERVE_SET_LINES = 2,
};

enum ledger_condition {
    LEDGER_CONDITION_UNSPECIFIED = 0,
    LEDGER_SELLABLE = 1,
    LEDGER_DAMAGED = 2,
    LEDGER_INSPECTION = 3,
};

struct ledger_line {
    struct bytes sku;
    uint32_t warehouse; /* 0 reads as 1: ledger_warehouse */
    int64_t quantity;
};

/* The warehouse that is meant where none is named (domain: ids begin with 1). */
static inline uint32_t ledger_warehouse(uint32_t named)
{
    return named != 0 ? named : 1;
}

/* Warehouses to choose from, the best one first. */
struct ledger_sources {
    uint32_t count;
    uint32_t warehouses[LIMIT_SOURCES];
};

/* Commands one after the other, as in an entry. */
struct ledger_commands {
    uint32_t count;
    struct bytes encoded;
};

/* One flat struct for all kinds: fields that a kind does not use are zero. */
struct ledger_command {
    enum ledger_command_kind kind;
    /* every kind */
    struct bytes request_id; /* empty: none */
    bool resent; /* an earlier attempt, under this id, may have been executed, or may be yet */
    int64_t requested_at_ms; /* Unix time; 0: not given */
    struct bytes actor;
    bool authenticated; /* the actor is the authenticated user, and owns the request id (version 4)
                         */
    struct bytes reason;
    struct bytes remark;
    struct bytes trace_id;
    /* SetStock, AdjustStock, SetPolicy, RetireSku */
    struct bytes sku;
    uint32_t warehouse;
    int64_t quantity; /* on_hand, or the change */
    bool has_expected_version;
    uint64_t expected_version;
    /* those on orders; lines: transfers, too */
    struct bytes order_id;
    const struct ledger_line *lines;
    uint32_t line_count;
    bool has_ttl;
    int64_t ttl_ms;
    enum ledger_reserve_mode mode;
    bool final;
    bool reacquire;
    struct bytes replaces;         /* Reserve, DeductNow: another order's id */
    struct ledger_sources sources; /* for lines that name no warehouse */
    bool split;       /* where no source has all of these lines: each from the first that has it */
    bool split_lines; /* a line may come from several sources */
    bool confirm;     /* Reserve; ReturnOrder with hold_again */
    bool allow_backorder;    /* Reserve: what is not there may be promised */
    struct bytes hold_again; /* ReturnOrder: a new order's id */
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
    /* Transfer, ShipTransfer: the lines name where they are */
    uint32_t to_warehouse;
    /* ShipTransfer, ReceiveTransfer, CancelTransfer */
    struct bytes transfer_id;
    bool from_outside;      /* the lines come from none of our warehouses, and name none */
    int64_t expected_at_ms; /* 0: not said */
    bool lost;              /* CancelTransfer: write the units off */
    /* MarkStock, ReturnOrder, ReceiveTransfer */
    bool discard;
    bool has_destination;
    uint32_t destination;
    enum ledger_condition from_condition;
    enum ledger_condition condition;
    /* OpenCount, SubmitCount, PostCount, CancelCount: the lines name no warehouse */
    struct bytes count_id;
    bool strict;
    int64_t counted_at_ms; /* 0: now */
    bool add;              /* more of what has been counted already */
    /* SetStock: even if orders hold more */
    bool force;
    /* ApproveAdjustment, RejectAdjustment: which of those that wait */
    uint64_t adjustment;
    /* SetStock, AdjustStock: who has approved it, once it has waited. Never in a log. */
    struct bytes approved_by;
    int64_t pending_since_ms; /* an approved AdjustStock: when it occurred. Never in a log. */
    /* SetStock; the id: SetPolicy and UndoImport, too */
    int64_t as_of_ms; /* 0: now */
    bool net_of_confirmed;
    bool net_of_unsellable;
    struct bytes import_id;
    /* those that move units */
    int64_t occurred_at_ms; /* 0: now */
    /* SetUser, RemoveUser, AddToken, RemoveToken */
    struct bytes user;
    struct ledger_grants grants;
    struct ledger_limits limits;
    struct bytes token_hash; /* RemoveToken: its first digits suffice */
    /* [Fields] in proto/methods.toml, by name: x, x_ms for a time, has_x if it is optional */
    LEDGER_GENERATED_MEMBERS
    /* Batch */
    struct ledger_commands commands; /* without request ids and times of their own */
    /* RegisterNode */
    uint64_t node_id;
    uint64_t incarnation;
    /* RaiseVersion */
    uint16_t version;
    /* ChangeSettings: those that it names */
#define X(name, ...) bool has_##name;
    LEDGER_SETTINGS(X)
#undef X
    struct ledger_settings settings;
};

/* A feed row is a SetStock of an import that says when it was observed. */
static inline bool ledger_is_feed_row(const struct ledger_command *command)
{
    return command->as_of_ms != 0 && command->import_id.len != 0;
}

/* The rules of form: ids, texts, quantities, line counts, request ids where they are needed. True
 * if the ledger may judge the command; else why not, in words that name the field. Admission calls
 * it to refuse with INVALID_ARGUMENT; apply calls it again (MALFORMED_COMMAND).
 * `*form` (may be NULL) tells more. */
struct ledger_command_form {
    enum ledger_verdict verdict; /* OK, OVERFLOW or MALFORMED_COMMAND */
    unsigned since;              /* see ledger_command_since; not of a malformed one */
};
bool ledger_command_check(const struct ledger_command *command, struct ledger_command_form *form,
                          struct error *error);
/* The same for one that stands in a batch: it has no identity of its own. A sum that overflows is
 * good here: the command is refused for it when its turn comes. */
bool ledger_member_check(const struct ledger_command *command, struct error *error);
/* The same rules for what reads name: an id, and the lines of a check. */
bool ledger_id_check(const char *field, struct bytes id, struct error *error);
bool ledger_text_check(const char *field, struct bytes text, struct error *error);
bool ledger_lines_check(const struct ledger_line *lines, uint32_t count, struct error *error);
/* Is the command one that is told from its repetition by its request id alone? (The others are by
 * the order's state.) */
bool ledger_command_needs_request_id(const struct ledger_command *command);

/* How much there is to do, in lines: those that it names, and at least one; of a batch all of them.
 */
uint32_t ledger_command_weight(const struct ledger_command *command);

/* The ledger version since which a command like this one exists, with all its fields and choices:
 * below it the command must not enter the log, and is malformed where it stands there. `fields` are
 * those that it has. */
unsigned ledger_command_since(const struct ledger_command *command, ledger_field_set fields);
/* Of these fields, those that the command has. */
ledger_field_set ledger_command_fields(const struct ledger_command *command,
                                       ledger_field_set among);
#define LEDGER_SINCE_LATER (UINT16_MAX + 1u) /* than any version */
/* Of a value of a field that is a CHOICE. */
unsigned ledger_choice_since(unsigned field_number, unsigned value);

/* The layout of the header and the commands. ledger_entry_begin writes the second one only if the
 * header needs it. */
#define LEDGER_ENTRY_FORMAT        1
#define LEDGER_ENTRY_FORMAT_CLOCKS 2
/* Meaning of the commands: the newest that this program knows, and the one that a new ledger begins
 * with. Raised by a log command only, once every node knows it. */
#define LEDGER_VERSION       5
#define LEDGER_VERSION_FIRST 1
/* The first version in which a command may be `authenticated`. */
#define LEDGER_VERSION_REQUEST_OWNERS 4
/* The first version that tells jumps of time from elapsed time (commands/admin/ledger_time.h). */
#define LEDGER_VERSION_CLOCKS 5

/* What the leader knows about the clocks. All 0 below LEDGER_VERSION_CLOCKS. */
struct ledger_entry_clocks {
    /* By how much ledger time was set back in total, as the leader knew or wants it. time_ms plus
     * this never decreases. If it exceeds the state's total, the entry sets ledger time back. */
    int64_t rewound_ms;
    int64_t wall_offset_ms; /* the voters' clocks minus time_ms, if that is a step; otherwise 0 */
    bool is_confirmed;      /* the credit is a step that an operator has confirmed */
};

struct ledger_entry_header {
    uint16_t format;
    uint16_t ledger_version;
    int64_t time_ms;          /* ledger time, Unix milliseconds */
    int64_t outage_credit_ms; /* time without a leader that does not count against holds */
    uint32_t count;           /* commands that follow */
    struct ledger_entry_clocks clocks;
};

/* Building an entry in an empty buffer: the header first (its count is written as 0); then
 * commands; then the count. Commands must have passed ledger_command_check, or at least have texts
 * below 64 KiB and a known kind: asserted. */
void ledger_entry_begin(struct buffer *out, const struct ledger_entry_header *header);
/* Appends commands that ledger_command_encode made earlier (on admission). */
void ledger_entry_append_encoded(struct buffer *out, struct bytes encoded);
void ledger_entry_finish(struct buffer *out, uint32_t count);
/* Appends one command to an entry, or to a buffer for ledger_entry_append_encoded. */
void ledger_command_encode(struct buffer *out, const struct ledger_command *command);

/* Room for one command's lines, reused from command to command. Zero-initialise; free with
 * ledger_command_lines_free. */
struct ledger_command_lines {
    struct ledger_line *items;
    uint32_t capacity;
};
void ledger_command_lines_free(struct ledger_command_lines *lines);

struct ledger_entry_reader {
    struct ledger_entry_header header;
    struct bytes rest;
    uint32_t read;
};
bool ledger_entry_open(struct ledger_entry_reader *reader, struct bytes entry, struct error *error);
/* False: none of its commands registers a node, which takes a fraction of reading them. */
bool ledger_entry_may_register(const struct ledger_entry_reader *reader);
/* The same for the commands of a batch. */
struct ledger_entry_reader ledger_batch_open(const struct ledger_commands *commands);
/* The next command. False with an empty error text at the end; false with a text when the entry is
 * damaged. */
bool ledger_entry_next(struct ledger_entry_reader *reader, struct ledger_command *command,
                       struct ledger_command_lines *lines, struct error *error);

#endif
