/*
 * command_table.h - tables of the ledger's commands and fields, with one row for each. The tables
 * determine the bytes of log entries (entry_codec.c), the hash of a request (idempotency.c),
 * validation (command.c), dispatch (commands/dispatch.c) and decoding from protobuf
 * (node/requests/command_reader.c).
 *
 * The rows of the commands that clients send are generated from ledger.proto and
 * proto/methods.toml. All numbers are stored in logs and never change.
 */
#ifndef LEDGER_COMMAND_TABLE_H
#define LEDGER_COMMAND_TABLE_H

#include <stdint.h>

#include "ledger/command_list.h"

/*
 * The columns are:
 * - the command's number
 * - its name as in the message Command, in upper case and in lower case
 * - how a retry is recognized (enum ledger_identity)
 * - its required fields
 * - all its fields
 * - {version, fields} for each ledger version that added fields
 *
 * A command or one of its fields may require a newer ledger version than the cluster has. A node
 * refuses such a command before it enters the log. If the command is in the log anyway, every node
 * treats it as malformed.
 *
 * BATCH is an Execute call in atomic mode. Commands numbered 64 and higher come only from the
 * cluster itself.
 */
#define LEDGER_COMMANDS(X)                                                                         \
    LEDGER_CLIENT_COMMANDS(X)                                                                      \
    LEDGER_HANDWRITTEN_COMMAND(X, 22, BATCH, batch, BY_REQUEST, 2, LEDGER_FIELD_SET(commands))     \
    LEDGER_HANDWRITTEN_COMMAND(X, 64, REGISTER_NODE, register_node, BY_ORDER, 1,                   \
                               LEDGER_FIELD_SET(node_id) | LEDGER_FIELD_SET(incarnation))          \
    LEDGER_HANDWRITTEN_COMMAND(X, 65, RAISE_VERSION, raise_version, BY_ORDER, 1,                   \
                               LEDGER_FIELD_SET(version))
/* Expands to a row whose fields are all required, and were all added in the same version. */
#define LEDGER_HANDWRITTEN_COMMAND(X, number, NAME, name, identity, version, fields)               \
    X(number, NAME, name, identity, fields, fields, {version, fields})

/* Each row has a field's number, its name in ledger.proto, its type, and its member in struct
 * ledger_command. A MAYBE field is present if its has_<name> member is true. Any other field is
 * present if it is not 0 or empty. */
#define LEDGER_FIELDS(X, MAYBE)                                                                    \
    LEDGER_GENERATED_FIELDS(X, MAYBE) /* [Fields] in proto/methods.toml */                         \
    /* common to all commands */                                                                   \
    X(0, request_id, ID, request_id)                                                               \
    X(1, resent, FLAG, resent)                                                                     \
    X(2, requested_at, TIME, requested_at_ms)                                                      \
    X(3, actor, TEXT, actor)                                                                       \
    X(4, reason, TEXT, reason)                                                                     \
    X(5, remark, TEXT, remark)                                                                     \
    X(6, trace_id, TEXT, trace_id)                                                                 \
    /* specific to the commands that list them */                                                  \
    X(7, sku, ID, sku)                                                                             \
    X(8, warehouse, WAREHOUSE, warehouse)                                                          \
    X(9, on_hand, QUANTITY, quantity)                                                              \
    X(10, change, CHANGE, quantity)                                                                \
    MAYBE(11, expected_version, NUMBER, expected_version)                                          \
    X(12, order_id, ID, order_id)                                                                  \
    X(13, lines, LINES, lines)                                                                     \
    MAYBE(14, ttl, DURATION, ttl_ms)                                                               \
    X(15, mode, CHOICE, mode)                                                                      \
    X(16, final, FLAG, final)                                                                      \
    X(17, reacquire, FLAG, reacquire)                                                              \
    X(18, node_id, NUMBER, node_id)                                                                \
    X(19, incarnation, NUMBER, incarnation)                                                        \
    X(20, version, VERSION, version)                                                               \
    X(21, hold_again, ID, hold_again)                                                              \
    X(22, replaces, ID, replaces)                                                                  \
    X(23, sources, SOURCES, sources)                                                               \
    X(24, split, FLAG, split)                                                                      \
    X(25, commands, COMMANDS, commands)                                                            \
    MAYBE(26, low_stock_threshold, QUANTITY, low_stock_threshold)                                  \
    MAYBE(27, safety_stock, QUANTITY, safety_stock)                                                \
    MAYBE(28, name, TEXT, name)                                                                    \
    MAYBE(29, address, TEXT, address)                                                              \
    MAYBE(30, contact, TEXT, contact)                                                              \
    MAYBE(31, kind, TEXT, warehouse_kind)                                                          \
    MAYBE(32, enabled, SWITCH, enabled)                                                            \
    X(33, to_warehouse, WAREHOUSE, to_warehouse)                                                   \
    X(34, transfer_id, ID, transfer_id)                                                            \
    X(35, from_outside, FLAG, from_outside)                                                        \
    X(36, expected_at, TIME, expected_at_ms)                                                       \
    MAYBE(37, backorder_limit, QUANTITY, backorder_limit)                                          \
    X(64, confirm, FLAG, confirm)                                                                  \
    X(65, split_lines, FLAG, split_lines)                                                          \
    X(38, allow_backorder, FLAG, allow_backorder)                                                  \
    X(39, adjustment, NUMBER, adjustment)                                                          \
    X(41, count_id, ID, count_id)                                                                  \
    X(42, strict, FLAG, strict)                                                                    \
    X(43, counted_at, TIME, counted_at_ms)                                                         \
    X(44, add, FLAG, add)                                                                          \
    X(45, force, FLAG, force)                                                                      \
    X(88, quantity, QUANTITY, quantity)                                                            \
    X(89, from_condition, CHOICE, from_condition)                                                  \
    X(90, condition, CHOICE, condition)                                                            \
    X(91, discard, FLAG, discard)                                                                  \
    MAYBE(92, destination, WAREHOUSE, destination)                                                 \
    X(93, lost, FLAG, lost)                                                                        \
    X(104, fill, CHOICE, fill)                                                                     \
    X(105, purchase_limits, PURCHASE_LIMITS, purchase_limits)                                      \
    X(106, warehouses, WAREHOUSES, warehouses)                                                     \
    X(107, lots, LOTS, lots)                                                                       \
    /* ChangeSettings; the ranges are in settings.h */                                             \
    MAYBE(46, larger_adjustments_wait, SETTING, settings.larger_adjustments_wait)                  \
    MAYBE(47, default_ttl, SETTING_MS, settings.default_ttl)                                       \
    MAYBE(48, longest_ttl, SETTING_MS, settings.longest_ttl)                                       \
    MAYBE(49, longest_hold, SETTING_MS, settings.longest_hold)                                     \
    MAYBE(50, largest_adjustment, SETTING, settings.largest_adjustment)                            \
    MAYBE(51, most_lines, SETTING, settings.most_lines)                                            \
    MAYBE(52, request_retention, SETTING_MS, settings.request_retention)                           \
    MAYBE(53, order_retention, SETTING_MS, settings.order_retention)                               \
    MAYBE(54, history_retention, SETTING_MS, settings.history_retention)                           \
    MAYBE(55, history_awaits_export, SETTING, settings.history_awaits_export)                      \
    MAYBE(56, history_exported, SETTING, settings.history_exported)                                \
    MAYBE(57, reserve_failed_events, SETTING, settings.reserve_failed_events)                      \
    MAYBE(40, read_only, SETTING, settings.read_only)                                              \
    MAYBE(83, keep_missing_marks, SETTING, settings.keep_missing_marks)                            \
    MAYBE(84, larger_deliveries_wait, SETTING, settings.larger_deliveries_wait)                    \
    MAYBE(85, unusual_units, SETTING, settings.unusual_units)                                      \
    MAYBE(86, unusual_percent, SETTING, settings.unusual_percent)                                  \
    /* observations and movements */                                                               \
    X(72, as_of, TIME, as_of_ms)                                                                   \
    X(73, occurred_at, TIME, occurred_at_ms)                                                       \
    X(74, net_of_confirmed, FLAG, net_of_confirmed)                                                \
    X(75, net_of_unsellable, FLAG, net_of_unsellable)                                              \
    X(76, import_id, ID, import_id)                                                                \
    /* user commands */                                                                            \
    X(58, user, ID, user)                                                                          \
    X(59, grants, GRANTS, grants)                                                                  \
    X(60, token_hash, ID, token_hash)                                                              \
    X(61, limits, LIMITS, limits)

/* The values of CHOICE fields. Each row has the field, the value of its enum in ledger.proto, and
 * the ledger version that added the value. */
#define LEDGER_CHOICES(X)                                                                          \
    X(from_condition, 1, 4) /* SELLABLE */                                                         \
    X(from_condition, 2, 4) /* DAMAGED */                                                          \
    X(from_condition, 3, 4) /* INSPECTION */                                                       \
    X(condition, 1, 4)      /* SELLABLE */                                                         \
    X(condition, 2, 4)      /* DAMAGED */                                                          \
    X(condition, 3, 4)      /* INSPECTION */                                                       \
    X(fill, 1, 5)           /* FILL_LINES */                                                       \
    X(fill, 2, 5)           /* FILL_UNITS */                                                       \
    X(mode, 0, 1)           /* WHOLE */                                                            \
    X(mode, 1, 1)           /* ADD_LINES */                                                        \
    X(mode, 2, 2)           /* SET_LINES */

enum ledger_field_type {
    FIELD_NONE,      /* unused field number */
    FIELD_ID,        /* struct bytes: 1 to 255 bytes of UTF-8 without NUL */
    FIELD_TEXT,      /* struct bytes: like FIELD_ID, but may be empty */
    FIELD_WAREHOUSE, /* uint32_t; 0 means 1 */
    FIELD_QUANTITY,  /* int64_t, 0 to 2^53-1 */
    FIELD_CHANGE,    /* int64_t, -(2^53-1) to 2^53-1 */
    FIELD_NUMBER,    /* uint64_t */
    FIELD_VERSION,   /* uint16_t */
    FIELD_FLAG,      /* bool */
    FIELD_SWITCH,    /* optional bool, so false differs from absent */
    FIELD_CHOICE,    /* an enum; see LEDGER_CHOICES */
    FIELD_TIME,      /* int64_t, Unix milliseconds; a Timestamp in ledger.proto */
    FIELD_DURATION,  /* int64_t, milliseconds; a Duration */
    /* const struct ledger_line *, with the length in line_count */
    FIELD_LINES,
    FIELD_SOURCES,         /* struct ledger_sources */
    FIELD_COMMANDS,        /* struct ledger_commands */
    FIELD_GRANTS,          /* struct ledger_grants */
    FIELD_LIMITS,          /* struct ledger_limits */
    FIELD_PURCHASE_LIMITS, /* struct bytes: a list, encoded as in allocation.h */
    FIELD_WAREHOUSES,      /* struct bytes: a u32 for each warehouse */
    FIELD_LOTS,            /* struct bytes: a list, encoded as in lot.h */
    FIELD_SETTING,         /* int64_t, within the setting's range (settings.h) */
    FIELD_SETTING_MS       /* like FIELD_SETTING, in milliseconds; a Duration */
};

/* The rows may be in any order, and numbers may be unused. */
enum ledger_field_number {
#define X(number, name, type, member) LEDGER_FIELD_##name = (number),
    LEDGER_FIELDS(X, X)
#undef X
        LEDGER_FIELD_COUNT = 128
};

struct ledger_field {
    const char *name;
    enum ledger_field_type type;
    uint16_t offset;     /* in struct ledger_command */
    uint16_t has_offset; /* offset of its has_ member; 0 if it has none */
};
extern const struct ledger_field ledger_fields[LEDGER_FIELD_COUNT];

/* A set of fields: a bit for each number. */
__extension__ typedef unsigned __int128 ledger_field_set;
#define LEDGER_FIELD_BIT(number) ((ledger_field_set)1 << (number))
#define LEDGER_FIELD_SET(name)   LEDGER_FIELD_BIT(LEDGER_FIELD_##name)
#define LEDGER_COMMON_FIELDS     (LEDGER_FIELD_SET(sku) - 1) /* all fields numbered below sku */
#define LEDGER_ALL_FIELDS        (~(ledger_field_set)0)

/* Returns the lowest field number in `set`, which must not be empty. */
static inline unsigned ledger_first_field(ledger_field_set set)
{
    return (unsigned)((uint64_t)set != 0 ? __builtin_ctzll((uint64_t)set)
                                         : 64 + __builtin_ctzll((uint64_t)(set >> 64)));
}

/* How a retry of a command is recognized. */
enum ledger_identity {
    BY_ORDER,          /* by the order's state; a request id is optional */
    BY_REQUEST,        /* only by its request id */
    BY_ORDER_IF_WHOLE, /* like BY_ORDER if the command has no lines, else BY_REQUEST */
    /* Like BY_ORDER, but like BY_REQUEST if the command has SET_LINES or reacquire. A later command
     * can undo the effect of such a command, so the order's state does not identify a retry. */
    BY_ORDER_UNLESS_SET,
};

#define LEDGER_ROW_VERSIONS 6
struct ledger_command_row {
    const char *name; /* such as "set_stock"; NULL for an unused number */
    enum ledger_identity identity;
    /* The fields that the command must have. */
    ledger_field_set needed;
    ledger_field_set fields; /* from all versions, excluding the common fields */
    struct {
        uint16_t since; /* 0 ends the list */
        ledger_field_set fields;
    } versions[LEDGER_ROW_VERSIONS];
};

/* Returns the row for a command number from a log entry, or NULL if the number is unknown. */
const struct ledger_command_row *ledger_command_row(unsigned kind);

#endif
