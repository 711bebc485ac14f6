/*
 * command_table.h - every command of the ledger in one row, and every field that commands have in
 * one row. From these follow the bytes of log entries (entry_codec.c), the hash of a request
 * (repetition.c), the rules of form (command.c), what executes a command (ledger.c) and how it is
 * read from protobuf (node/requests/command_reader.c).
 *
 * A new command is a row here, its request in ledger.proto under the same names and number, and the
 * function that the row names. A new field is a row too, and F(its name) in the rows of the
 * commands that take it. All numbers stand in logs: forever.
 */
#ifndef LEDGER_COMMAND_TABLE_H
#define LEDGER_COMMAND_TABLE_H

#include <stdbool.h>
#include <stdint.h>

/* Number and name, as in Command's oneof in ledger.proto (BATCH is its ExecuteRequest); from 64 on
 * they are the cluster's own and never come from a client. The function ledger_<name> executes it.
 * What tells it from its repetition. The fields that it can't be without. Then, for each ledger
 * version that has given it some: {version, fields}. It exists from the first of these versions on,
 * and so does each field. Before the ledger is raised to it admission refuses the command; one that
 * stands in the log all the same is malformed, to every node alike. */
#define LEDGER_COMMANDS(X)                                                                         \
    X(1, SET_STOCK, set_stock, BY_REQUEST, F(sku),                                                 \
      {1, F(sku) | F(warehouse) | F(on_hand) | F(expected_version)}, {2, F(force)})                \
    X(2, ADJUST_STOCK, adjust_stock, BY_REQUEST, F(sku) | F(change) | F(reason),                   \
      {1, F(sku) | F(warehouse) | F(change) | F(expected_version)})                                \
    X(3, RESERVE, reserve, BY_ORDER_UNLESS_SET, F(order_id) | F(lines),                            \
      {1, F(order_id) | F(lines) | F(ttl) | F(mode)},                                              \
      {2, F(replaces) | F(sources) | F(split) | F(allow_backorder)})                               \
    X(4, DEDUCT, deduct, BY_ORDER_IF_WHOLE, F(order_id),                                           \
      {1, F(order_id) | F(lines) | F(final) | F(reacquire)})                                       \
    X(5, RELEASE, release, BY_ORDER_IF_WHOLE, F(order_id), {1, F(order_id) | F(lines)})            \
    /* What is sold of a stock, and when it is low. */                                             \
    X(6, SET_POLICY, set_policy, BY_REQUEST, F(sku),                                               \
      {2, F(sku) | F(warehouse) | F(low_stock_threshold) | F(safety_stock) | F(backorder_limit)})  \
    /* A stock leaves the range. */                                                                \
    X(7, RETIRE_SKU, retire_sku, BY_REQUEST, F(sku), {2, F(sku) | F(warehouse)})                   \
    X(8, DEDUCT_NOW, deduct_now, BY_ORDER, F(order_id) | F(lines),                                 \
      {2, F(order_id) | F(lines) | F(replaces) | F(sources) | F(split)})                           \
    X(9, CANCEL, cancel, BY_REQUEST, F(order_id), {2, F(order_id)})                                \
    X(10, EXTEND, extend, BY_REQUEST, F(order_id) | F(ttl), {2, F(order_id) | F(ttl)})             \
    X(11, RETURN_ORDER, return_order, BY_REQUEST, F(order_id),                                     \
      {2, F(order_id) | F(lines) | F(hold_again)})                                                 \
    /* What waits for a second person is done, or not (adjustments.c). */                          \
    X(30, APPROVE_ADJUSTMENT, approve_adjustment, BY_REQUEST, F(adjustment) | F(actor),            \
      {3, F(adjustment)})                                                                          \
    X(31, REJECT_ADJUSTMENT, reject_adjustment, BY_REQUEST, F(adjustment) | F(actor),              \
      {3, F(adjustment)})                                                                          \
    /* Units go from one warehouse to another. */                                                  \
    X(13, TRANSFER, transfer, BY_REQUEST, F(lines), {2, F(lines) | F(to_warehouse)})               \
    /* The same over some time; or a delivery that is expected from outside. */                    \
    X(14, SHIP_TRANSFER, ship_transfer, BY_REQUEST, F(transfer_id) | F(lines),                     \
      {2, F(transfer_id) | F(lines) | F(to_warehouse) | F(from_outside) | F(expected_at)})         \
    X(15, RECEIVE_TRANSFER, receive_transfer, BY_REQUEST, F(transfer_id),                          \
      {2, F(transfer_id) | F(lines)})                                                              \
    X(16, CANCEL_TRANSFER, cancel_transfer, BY_REQUEST, F(transfer_id), {2, F(transfer_id)})       \
    /* What a warehouse is called, and whether it takes new holds. */                              \
    X(17, PUT_WAREHOUSE, put_warehouse, BY_REQUEST, 0,                                             \
      {2, F(warehouse) | F(name) | F(address) | F(contact) | F(kind) | F(enabled)})                \
    /* Stocktaking: what people have counted is held against what should be there. */              \
    X(18, OPEN_COUNT, open_count, BY_REQUEST, F(count_id),                                         \
      {2, F(count_id) | F(warehouse) | F(lines) | F(strict)})                                      \
    X(19, SUBMIT_COUNT, submit_count, BY_REQUEST, F(count_id) | F(lines),                          \
      {2, F(count_id) | F(lines) | F(counted_at) | F(add)})                                        \
    X(20, POST_COUNT, post_count, BY_REQUEST, F(count_id), {2, F(count_id) | F(lines)})            \
    X(21, CANCEL_COUNT, cancel_count, BY_REQUEST, F(count_id), {2, F(count_id)})                   \
    /* Commands that are all done, or none (batch.c): an Execute that is atomic. */                \
    X(22, BATCH, batch, BY_REQUEST, F(commands), {2, F(commands)})                                 \
    /* The numbers of the rules (settings.h). */                                                   \
    X(23, CHANGE_SETTINGS, change_settings, BY_REQUEST, 0,                                         \
      {2, F(default_ttl) | F(longest_ttl) | F(longest_hold) | F(largest_adjustment) |              \
              F(most_lines) | F(request_retention) | F(order_retention) | F(history_retention) |   \
              F(history_awaits_export) | F(history_exported) | F(reserve_failed_events)},          \
      {3, F(larger_adjustments_wait) | F(read_only)})                                              \
    /* Who may do what (users.c). */                                                               \
    X(24, SET_USER, set_user, BY_REQUEST, F(user), {3, F(user) | F(grants) | F(limits)})           \
    X(25, REMOVE_USER, remove_user, BY_REQUEST, F(user), {3, F(user)})                             \
    X(26, ADD_TOKEN, add_token, BY_REQUEST, F(user) | F(token_hash),                               \
      {3, F(user) | F(token_hash) | F(ttl)})                                                       \
    X(27, REMOVE_TOKEN, remove_token, BY_REQUEST, F(user) | F(token_hash),                         \
      {3, F(user) | F(token_hash)})                                                                \
    /* A node's incarnation: the first one registered under an id stays (raft rule 0). */          \
    X(64, REGISTER_NODE, register_node, BY_ORDER, F(node_id) | F(incarnation),                     \
      {1, F(node_id) | F(incarnation)})                                                            \
    /* Of the ledger: what commands after it mean (version.c). */                                  \
    X(65, RAISE_VERSION, raise_version, BY_ORDER, F(version), {1, F(version)})

/* Number; name, as in ledger.proto; type; member of struct ledger_command. Those of MAYBE tell by a
 * member has_<name> whether they are there, the others by not being 0 or empty. */
#define LEDGER_FIELDS(X, MAYBE)                                                                    \
    /* of every command */                                                                         \
    X(0, request_id, ID, request_id)                                                               \
    X(1, resent, FLAG, resent)                                                                     \
    X(2, requested_at, TIME, requested_at_ms)                                                      \
    X(3, actor, TEXT, actor)                                                                       \
    X(4, reason, TEXT, reason)                                                                     \
    X(5, remark, TEXT, remark)                                                                     \
    X(6, trace_id, TEXT, trace_id)                                                                 \
    /* of those whose rows name them */                                                            \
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
    X(38, allow_backorder, FLAG, allow_backorder)                                                  \
    X(39, adjustment, NUMBER, adjustment)                                                          \
    X(41, count_id, ID, count_id)                                                                  \
    X(42, strict, FLAG, strict)                                                                    \
    X(43, counted_at, TIME, counted_at_ms)                                                         \
    X(44, add, FLAG, add)                                                                          \
    X(45, force, FLAG, force)                                                                      \
    /* of ChangeSettings; their bounds stand in settings.h */                                      \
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
    /* of commands on users */                                                                     \
    X(58, user, ID, user)                                                                          \
    X(59, grants, GRANTS, grants)                                                                  \
    X(60, token_hash, ID, token_hash)                                                              \
    X(61, limits, LIMITS, limits)

/* What a field that is a CHOICE may say: field; number, as in the field's enum in ledger.proto; the
 * ledger version since which it exists. */
#define LEDGER_CHOICES(X)                                                                          \
    X(mode, 0, 1) /* WHOLE */                                                                      \
    X(mode, 1, 1) /* ADD_LINES */                                                                  \
    X(mode, 2, 2) /* SET_LINES */

enum ledger_field_type {
    FIELD_NONE,      /* there is no field of this number */
    FIELD_ID,        /* struct bytes: 1 to 255 bytes of UTF-8 without NUL */
    FIELD_TEXT,      /* struct bytes: the same, or empty */
    FIELD_WAREHOUSE, /* uint32_t; 0 and 1 are the same one */
    FIELD_QUANTITY,  /* int64_t, 0 to 2^53-1 */
    FIELD_CHANGE,    /* int64_t, -(2^53-1) to 2^53-1 */
    FIELD_NUMBER,    /* uint64_t */
    FIELD_VERSION,   /* uint16_t */
    FIELD_FLAG,      /* bool */
    FIELD_SWITCH,    /* bool, of a field that may be absent: both values say something */
    FIELD_CHOICE,    /* an enum; see LEDGER_CHOICES */
    FIELD_TIME,      /* int64_t, Unix milliseconds; a Timestamp in ledger.proto */
    FIELD_DURATION,  /* int64_t, milliseconds, at least 1; a Duration */
    FIELD_LINES,     /* const struct ledger_line *; line_count has the number */
    FIELD_SOURCES,   /* struct ledger_sources */
    FIELD_COMMANDS,  /* struct ledger_commands */
    FIELD_GRANTS,    /* struct ledger_grants */
    FIELD_LIMITS,    /* struct ledger_limits */
    FIELD_SETTING,   /* int64_t, within its own bounds (settings.h) */
    FIELD_SETTING_MS /* the same in milliseconds; a Duration */
};

enum ledger_field_number {
#define X(number, name, type, member) LEDGER_FIELD_##name = (number),
    LEDGER_FIELDS(X, X)
#undef X
        LEDGER_FIELD_COUNT
};

struct ledger_field {
    const char *name;
    enum ledger_field_type type;
    uint16_t offset;     /* in struct ledger_command */
    uint16_t has_offset; /* of its has_ member; 0: it has none */
};
extern const struct ledger_field ledger_fields[LEDGER_FIELD_COUNT];

/* A set of fields: a bit for each number. */
typedef uint64_t ledger_field_set;
_Static_assert(LEDGER_FIELD_COUNT <= 64, "a set has room for every field");
#define LEDGER_FIELD_SET(name) (UINT64_C(1) << LEDGER_FIELD_##name)
#define LEDGER_COMMON_FIELDS   (LEDGER_FIELD_SET(sku) - 1)

/* What tells a command from its repetition. */
enum ledger_identity {
    BY_ORDER,            /* its order's state; a request id is welcome, and not needed */
    BY_REQUEST,          /* nothing but its request id */
    BY_ORDER_IF_WHOLE,   /* its order where it names no lines, else its request id */
    BY_ORDER_UNLESS_SET, /* its order, but with SET_LINES its request id: it can be undone */
};

#define LEDGER_ROW_VERSIONS 4
struct ledger_command_row {
    const char *name; /* "set_stock"; NULL: there is no such command */
    enum ledger_identity identity;
    ledger_field_set needed;
    struct {
        uint16_t since; /* 0: no more */
        ledger_field_set fields;
    } versions[LEDGER_ROW_VERSIONS];
};

/* By the number that stands in a log entry; NULL: this program knows no such command. */
const struct ledger_command_row *ledger_command_row(unsigned kind);
/* All that it takes, beside the common ones. */
ledger_field_set ledger_row_fields(const struct ledger_command_row *row);

#endif
