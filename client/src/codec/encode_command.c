/*
 * encode_command.c - validates commands and encodes them as protobuf.
 *
 * The encoder is driven by two tables. The descriptors of ledger.proto give the fields of each kind
 * of command and their numbers. FIELDS gives the location of each field in hf_request. The tables
 * are joined by field name on first use. The rows of FIELDS for newer fields are generated.
 *
 * This file checks only what the node cannot: NULL pointers, counts that determine allocations, and
 * fields that the command's kind does not have, which would be lost silently. The node validates
 * everything else, such as lengths of ids, ranges of quantities and UTF-8, so that those rules
 * exist in one place. If a field is invalid, the node replies with INVALID_ARGUMENT and names the
 * field.
 */
#include "encode.h"

#include <assert.h>
#include <pthread.h>

#include "base/limits.h"
#include "base/probe.h"
#include "codecs.h"
#include "holdfast/v1/ledger.pb-c.h"
#include "method.h"
#include "request_id.h"

/* ---- field tables ---- */

enum value_type {
    VALUE_TEXT,     /* const char * */
    VALUE_ANY_TEXT, /* const char *; sent even if it is empty */
    VALUE_LINES,    /* const hf_line *, with line_count */
    VALUE_DURATION, /* int64_t in milliseconds: a duration or a timestamp */
    VALUE_FLAG,     /* bool, sent as 1 if true; the protobuf field is a bool or an enum */
    VALUE_U32,
    VALUE_U64,
    VALUE_I64,
    VALUE_OPTIONAL,      /* a has_* flag; optional_value returns the value */
    VALUE_OPTIONAL_TIME, /* like VALUE_OPTIONAL, for a duration or timestamp in ms */
    VALUE_ENUM_2,        /* bool, sent as 2 if true; the protobuf field is an enum */
    VALUE_SOURCES,       /* const uint32_t *, with source_count */
    /* hf_setting_value array, with setting_count; each element names the protobuf field that it
     * sets */
    VALUE_SETTINGS,
    VALUE_GRANTS, /* const hf_grant *, with grant_count */
    VALUE_LIMITS, /* const hf_call_limit *, with limit_count */
    /* A list whose row in FIELDS is generated. That row names the member of hf_request that holds
     * the list's length. put_list writes the elements. */
    VALUE_LIST,
};

/* The fields of a command. The columns are:
 * 1. the name in C and in error messages;
 * 2. the name in ledger.proto;
 * 3. another name that some kinds of command use in ledger.proto, or "";
 * 4. the type;
 * 5. the member of hf_request.
 *
 * add_lines and set_lines are the values 1 and 2 of the same protobuf enum field, `mode`.
 *
 * `settings` stands for all the setting fields of ChangeSettingsRequest. Its row names just one of
 * them, default_ttl, which is enough to match the row with that command. */
#define FIELDS(X)                                                                                  \
    X(order_id, "order_id", "", VALUE_TEXT, command.order_id)                                      \
    X(lines, "lines", "", VALUE_LINES, command.lines)                                              \
    X(ttl_ms, "ttl", "", VALUE_DURATION, command.ttl_ms)                                           \
    X(add_lines, "mode", "", VALUE_FLAG, command.add_lines)                                        \
    X(final, "final", "", VALUE_FLAG, command.final)                                               \
    X(reacquire, "reacquire", "", VALUE_FLAG, command.reacquire)                                   \
    X(sku, "sku", "", VALUE_TEXT, command.sku)                                                     \
    X(warehouse, "warehouse", "", VALUE_U32, command.warehouse)                                    \
    X(quantity, "on_hand", "change", VALUE_I64, command.quantity)                                  \
    X(has_expected_version, "expected_version", "", VALUE_OPTIONAL, command.has_expected_version)  \
    X(hold_again, "hold_again", "", VALUE_TEXT, hold_again)                                        \
    X(has_low_stock_threshold, "low_stock_threshold", "", VALUE_OPTIONAL, has_low_stock_threshold) \
    X(has_safety_stock, "safety_stock", "", VALUE_OPTIONAL, has_safety_stock)                      \
    X(name, "name", "", VALUE_ANY_TEXT, name)                                                      \
    X(address, "address", "", VALUE_ANY_TEXT, address)                                             \
    X(contact, "contact", "", VALUE_ANY_TEXT, contact)                                             \
    X(warehouse_kind, "kind", "", VALUE_ANY_TEXT, warehouse_kind)                                  \
    X(has_enabled, "enabled", "", VALUE_OPTIONAL, has_enabled)                                     \
    X(to_warehouse, "to_warehouse", "", VALUE_U32, to_warehouse)                                   \
    X(transfer_id, "transfer_id", "", VALUE_TEXT, transfer_id)                                     \
    X(from_outside, "from_outside", "", VALUE_FLAG, from_outside)                                  \
    X(expected_at_ms, "expected_at", "", VALUE_DURATION, expected_at_ms)                           \
    X(set_lines, "mode", "", VALUE_ENUM_2, set_lines)                                              \
    X(replaces, "replaces", "", VALUE_TEXT, replaces)                                              \
    X(sources, "sources", "", VALUE_SOURCES, sources)                                              \
    X(split, "split", "", VALUE_FLAG, split)                                                       \
    X(force, "force", "", VALUE_FLAG, force)                                                       \
    X(count_id, "count_id", "", VALUE_TEXT, count_id)                                              \
    X(strict, "strict", "", VALUE_FLAG, strict)                                                    \
    X(counted_at_ms, "counted_at", "", VALUE_DURATION, counted_at_ms)                              \
    X(add, "add", "", VALUE_FLAG, add)                                                             \
    X(settings, "default_ttl", "", VALUE_SETTINGS, settings)                                       \
    X(has_backorder_limit, "backorder_limit", "", VALUE_OPTIONAL, has_backorder_limit)             \
    X(allow_backorder, "allow_backorder", "", VALUE_FLAG, allow_backorder)                         \
    X(adjustment, "adjustment", "", VALUE_U64, adjustment)                                         \
    X(user, "user", "", VALUE_TEXT, user)                                                          \
    X(grants, "grants", "", VALUE_GRANTS, grants)                                                  \
    X(token_hash, "token_hash", "", VALUE_TEXT, token_hash)                                        \
    X(limits, "limits", "", VALUE_LIMITS, limits)                                                  \
    GENERATED_FIELDS(X)

enum field {
#define X(own, name, other, type, member) FIELD_##own,
    FIELDS(X)
#undef X
        FIELD_COUNT
};

/* A set of fields, with one bit for each. */
__extension__ typedef unsigned __int128 field_set;
static_assert(FIELD_COUNT <= 128, "a field set must have a bit for every field");

/* Returns the lowest field in `set`, which must not be empty. */
static size_t first_field(field_set set)
{
    uint64_t low = (uint64_t)set;
    return (size_t)(low != 0 ? __builtin_ctzll(low) : 64 + __builtin_ctzll((uint64_t)(set >> 64)));
}

static const struct {
    const char *c_name;
    const char *names[2];
    enum value_type type;
    size_t offset;
} fields[FIELD_COUNT] = {
#define X(own, name, other, type, member) {#own, {name, other}, type, offsetof(hf_request, member)},
    FIELDS(X)
#undef X
};

/* The numbers of the fields that every command has in ledger.proto. */
enum {
    NUMBER_REQUEST_ID = 11,
    NUMBER_REQUESTED_AT = 12,
    NUMBER_ACTOR = 13,
    NUMBER_REASON = 14,
    NUMBER_REMARK = 15,
    NUMBER_TRACE_ID = 16,
    NUMBER_RESENT = 17,
};

/* The number of ExecuteRequest.atomic. For request_id, requested_at and resent, ExecuteRequest uses
 * the same numbers as the commands above. */
enum { NUMBER_ATOMIC = 2 };

/* The size of `schemas`, which is indexed by hf_command_kind. Each kind equals the field number of
 * its command in the protobuf message Command. */
#define KINDS 64

struct command_schema {
    const char *name; /* such as "ReturnOrder"; NULL if there is no such kind */
    const char *path;
    uint32_t numbers[FIELD_COUNT]; /* protobuf field numbers; 0 if the kind lacks the field */
    field_set accepted;            /* the fields that may be set */
    field_set needed;              /* the fields that must be set */
};

static struct command_schema schemas[KINDS];

/* Returns the field's number in this request type, or 0 if the type has no such field. FIELDS has
 * columns for two protobuf names. `quantity` is the only field with a third name, so that name is
 * added here. */
static uint32_t field_number_in(const ProtobufCMessageDescriptor *request, size_t field)
{
    const char *const names[] = {fields[field].names[0], fields[field].names[1],
                                 field == FIELD_quantity ? "quantity" : ""};
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        const ProtobufCFieldDescriptor *found =
            protobuf_c_message_descriptor_get_field_by_name(request, names[i]);
        if (found != NULL) {
            return found->id;
        }
    }
    return 0;
}

/* Returns true if the generated table REQUIRED_FIELDS lists field `number` of this command. */
static bool is_required(const ProtobufCFieldDescriptor *command, uint32_t number)
{
    static const struct {
        uint32_t command;
        const char *field;
    } required[] = {
#define X(command, field) {command, field},
        REQUIRED_FIELDS(X)
#undef X
    };
    const char *name = protobuf_c_message_descriptor_get_field(command->descriptor, number)->name;
    for (size_t i = 0; i < sizeof required / sizeof required[0]; i++) {
        if (required[i].command == command->id && strcmp(required[i].field, name) == 0) {
            return true;
        }
    }
    return false;
}

static void build_schemas(void)
{
    const ProtobufCMessageDescriptor *commands = &holdfast__v1__command__descriptor;
    for (unsigned i = 0; i < commands->n_fields; i++) {
        assert(commands->fields[i].id < KINDS);
        struct command_schema *schema = &schemas[commands->fields[i].id];
        schema->name = method_name(commands->fields[i].descriptor);
        schema->path = method_path(commands->fields[i].descriptor);
        for (size_t field = 0; field < FIELD_COUNT; field++) {
            uint32_t number = field_number_in(commands->fields[i].descriptor, field);
            field_set bit = (field_set)1 << field;
            schema->numbers[field] = number;
            if (number != 0) {
                /* ChangeSettings must have at least one setting, although no single one is
                 * required. */
                bool is_needed =
                    field == FIELD_settings || is_required(&commands->fields[i], number);
                schema->accepted |= bit;
                if (is_needed) {
                    schema->needed |= bit;
                }
            }
        }
    }
}

static const struct command_schema *schema_of(hf_command_kind kind)
{
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, build_schemas);
    unsigned number = (unsigned)kind;
    return number < KINDS && schemas[number].name != NULL ? &schemas[number] : NULL;
}

/* ---- checks ---- */

static const void *value_of(const hf_request *request, size_t field)
{
    return (const char *)request + fields[field].offset;
}

/* For each type, tests whether a field is set. */
#define IS_VALUE_TEXT(value)          ((value) != NULL)
#define IS_VALUE_ANY_TEXT(value)      ((value) != NULL)
#define IS_VALUE_LINES(value)         (request->command.line_count > 0)
#define IS_VALUE_DURATION(value)      ((value) != 0)
#define IS_VALUE_FLAG(value)          (value)
#define IS_VALUE_U32(value)           ((value) != 0)
#define IS_VALUE_U64(value)           ((value) != 0)
#define IS_VALUE_I64(value)           ((value) != 0)
#define IS_VALUE_OPTIONAL(value)      (value)
#define IS_VALUE_OPTIONAL_TIME(value) (value)
#define IS_VALUE_ENUM_2(value)        (value)
#define IS_VALUE_SOURCES(value)       (request->source_count > 0)
#define IS_VALUE_SETTINGS(value)      (request->setting_count > 0)
#define IS_VALUE_GRANTS(value)        (request->grant_count > 0)
#define IS_VALUE_LIMITS(value)        (request->limit_count > 0)
#define IS_VALUE_LIST(value)          ((value) > 0)

/* Returns the fields that are set in the request. For speed, the macro expands to one inline test
 * per field instead of a loop over the table. For example:
 *     set |= (field_set)IS_VALUE_TEXT(request->command.order_id) << FIELD_order_id; */
static field_set fields_set(const hf_request *request)
{
    field_set set = 0;
#define X(own, name, other, type, member)                                                          \
    set |= (field_set)IS_##type(request->member) << FIELD_##own;
    FIELDS(X)
#undef X
    return set;
}

static const char *first_field_name(field_set set)
{
    return fields[first_field(set)].c_name;
}

bool encode_check_lines(const hf_line *lines, size_t count, struct error *error)
{
    if (count > LIMIT_LINES) {
        return error_set(error, "%zu lines; the maximum is %d", count, LIMIT_LINES);
    }
    if (count > 0 && lines == NULL) {
        return error_set(error, "lines is NULL, and line_count is %zu", count);
    }
    for (size_t i = 0; i < count; i++) {
        if (lines[i].sku == NULL) {
            return error_set(error, "lines[%zu].sku is NULL", i);
        }
    }
    return true;
}

/* Returns the field of ChangeSettingsRequest for a setting. Returns NULL if the name is unknown, or
 * is one of the fields that every command has. */
static const ProtobufCFieldDescriptor *setting_field(const char *name)
{
    const ProtobufCFieldDescriptor *field = protobuf_c_message_descriptor_get_field_by_name(
        &holdfast__v1__change_settings_request__descriptor, name);
    bool is_common = field != NULL && field->id >= NUMBER_REQUEST_ID && field->id <= NUMBER_RESENT;
    return is_common ? NULL : field;
}

static bool check_settings(const hf_request *request, struct error *error)
{
    for (size_t i = 0; i < request->setting_count; i++) {
        const char *name = request->settings != NULL ? request->settings[i].name : NULL;
        if (name == NULL) {
            return error_set(error, "settings[%zu] is NULL, and setting_count is %zu", i,
                             request->setting_count);
        }
        if (setting_field(name) == NULL) {
            return error_set(
                error, "unknown setting \"%.60s\"; hf_get_settings lists the valid names", name);
        }
    }
    return true;
}

/* Validates every list in the generated table GENERATED_LISTS. The macro expands to
 * `encode_check_list(...) && encode_check_list(...) && true`. */
static bool check_lists(const hf_request *request, struct error *error)
{
#define X(member, kind)                                                                            \
    encode_check_list(#member, request->member, request->member##_count, error) &&
    return GENERATED_LISTS(X) true;
#undef X
}

static bool check_command(const hf_request *request, struct error *error)
{
    const hf_command *command = &request->command;
    const struct command_schema *schema = schema_of(command->kind);
    if (schema == NULL) {
        return error_set(error, "unknown command kind %d", (int)command->kind);
    }
    field_set set = fields_set(request);
    if ((schema->needed & ~set) != 0) {
        return error_set(error, "%s needs %s", schema->name,
                         first_field_name(schema->needed & ~set));
    }
    if ((set & ~schema->accepted) != 0) {
        return error_set(error, "%s does not take %s", schema->name,
                         first_field_name(set & ~schema->accepted));
    }
    if (command->add_lines && request->set_lines) {
        return error_set(error, "add_lines and set_lines are mutually exclusive");
    }
    if (request->source_count > 0 && request->sources == NULL) {
        return error_set(error, "sources is NULL, and source_count is %zu", request->source_count);
    }
    if (request->source_count > LIMIT_SOURCES) {
        return error_set(error, "%zu sources; the maximum is %d", request->source_count,
                         LIMIT_SOURCES);
    }
    if (request->grant_count > 0 && request->grants == NULL) {
        return error_set(error, "grants is NULL, and grant_count is %zu", request->grant_count);
    }
    if (request->grant_count > LIMIT_GRANTS) {
        return error_set(error, "%zu grants; the maximum is %d", request->grant_count,
                         LIMIT_GRANTS);
    }
    if (request->limit_count > 0 && request->limits == NULL) {
        return error_set(error, "limits is NULL, and limit_count is %zu", request->limit_count);
    }
    if (command->request_id != NULL && command->request_id[0] == '\0') {
        return error_set(error, "request_id is empty; pass NULL to generate one");
    }
    return check_settings(request, error) && check_lists(request, error) &&
           encode_check_lines(command->lines, command->line_count, error);
}

/* ---- reading the application's commands ---- */

/* The size of the first released version of hf_request. No application has a smaller one. */
#define MIN_REQUEST_BYTES (offsetof(hf_request, hold_again) + sizeof(const char *))

static bool copy_request(const hf_request *given, hf_request *request, struct error *error)
{
    size_t size = given->size;
    if (size < MIN_REQUEST_BYTES) {
        return error_set(error, "size is %zu; initialize it with HF_REQUEST", size);
    }
    return encode_copy_sized(request, sizeof(*request), given, size, error);
}

/* Copies command `at` into this library's version of hf_request, whichever version the application
 * was built with. Returns false if the command's size is invalid or it sets an unsupported
 * field. */
static bool copy_command(const struct given_commands *given, size_t at, hf_request *request,
                         struct error *error)
{
    *request = (hf_request){.size = sizeof(*request)};
    if (given->commands != NULL) {
        request->command = given->commands[at];
        return true;
    }
    const char *first = (const char *)given->requests;
    const void *one = first + at * given->requests->size;
    return copy_request(one, request, error);
}

bool encode_check_commands(const struct given_commands *given, struct error *error)
{
    size_t line_count = 0;
    if (given->commands == NULL && given->requests == NULL) {
        return error_set(error, "command%s is NULL", given->count == 1 ? "" : "s");
    }
    if (given->count < 1 || given->count > LIMIT_BATCH_COMMANDS) {
        return error_set(error, "%zu commands given; expected 1 to %d", given->count,
                         LIMIT_BATCH_COMMANDS);
    }
    for (size_t i = 0; i < given->count; i++) {
        hf_request request;
        if (!copy_command(given, i, &request, error) || !check_command(&request, error)) {
            return given->count == 1 ? false : error_wrap(error, "commands[%zu]", i);
        }
        if (given->atomic &&
            (request.command.request_id != NULL || request.command.requested_at_ms != 0)) {
            return error_set(
                error,
                "commands[%zu] has a request_id or requested_at_ms of its own; in an atomic "
                "batch, set them only on the batch",
                i);
        }
        /* Cannot overflow: each count is at most LIMIT_LINES. */
        line_count += request.command.line_count;
    }
    return line_count <= LIMIT_LINES ||
           error_set(error, "the commands have %zu lines in total; the maximum is %d", line_count,
                     LIMIT_LINES);
}

hf_command_kind encode_single_kind(const struct given_commands *given)
{
    if (given->atomic || given->count > 1) {
        return 0;
    }
    return given->commands != NULL ? given->commands->kind : given->requests->command.kind;
}

const char *encode_commands_path(const struct given_commands *given)
{
    hf_command_kind kind = encode_single_kind(given);
    return kind == 0 ? METHOD_PATH(execute) : schema_of(kind)->path;
}

/* ---- request ids ---- */

static char *make_request_id(struct arena *id_arena, int64_t now_ms)
{
    char *id = arena_alloc(id_arena, REQUEST_ID_LENGTH + 1);
    request_id_make(id, now_ms);
    return id;
}

/* Stores the command's request id and time in `result`, and generates them if they are missing. A
 * command needs a request id even if its order id already prevents duplicates. The ledger records a
 * refusal under the request id, so that a delayed attempt cannot succeed later. */
static void assign_request_id(const hf_command *command, const struct encode_defaults *defaults,
                              hf_result *result, struct arena *id_arena)
{
    result->request_id = command->request_id != NULL
                             ? arena_copy_string(id_arena, command->request_id)
                             : make_request_id(id_arena, defaults->now_ms);
    result->requested_at_ms =
        command->requested_at_ms != 0 ? command->requested_at_ms : defaults->now_ms;
}

/* ---- protobuf (protobuf.dev, "Encoding") ---- */

static void put_settings(struct message *message, const hf_request *request)
{
    for (size_t i = 0; i < request->setting_count; i++) {
        const ProtobufCFieldDescriptor *field = setting_field(request->settings[i].name);
        int64_t value = request->settings[i].value;
        if (field->type == PROTOBUF_C_TYPE_MESSAGE) { /* a Duration */
            put_time(message, field->id, value);
        } else { /* written even if the value is 0 */
            put_head(message, field->id, WIRE_VARINT, (uint64_t)value);
        }
    }
}

/* The field numbers below are those of the grant and limit messages in ledger.proto. */
static void put_grants(struct message *message, uint32_t number, const hf_request *request)
{
    for (size_t i = 0; i < request->grant_count; i++) {
        size_t start_offset = begin_part(message, number);
        put_number(message, 1, (uint64_t)request->grants[i].role);
        put_text(message, 2, request->grants[i].sku_prefix);
        put_number(message, 3, request->grants[i].warehouse);
        if (request->grant_channels != NULL) {
            put_text(message, 4, request->grant_channels[i]);
        }
        end_part(message, start_offset);
    }
}

static void put_limits(struct message *message, uint32_t number, const hf_request *request)
{
    for (size_t i = 0; i < request->limit_count; i++) {
        size_t start_offset = begin_part(message, number);
        put_text(message, 1, request->limits[i].method);
        put_number(message, 2, request->limits[i].per_second);
        put_number(message, 3, request->limits[i].burst);
        put_number(message, 4, request->limits[i].at_once);
        end_part(message, start_offset);
    }
}

/* Returns the value that belongs to a has_* flag, such as safety_stock for has_safety_stock. */
static uint64_t optional_value(const hf_request *request, size_t field)
{
    switch (field) {
    case FIELD_has_low_stock_threshold:
        return (uint64_t)request->low_stock_threshold;
    case FIELD_has_safety_stock:
        return (uint64_t)request->safety_stock;
    case FIELD_has_backorder_limit:
        return (uint64_t)request->backorder_limit;
    case FIELD_has_enabled:
        return request->enabled;
#define X(member)                                                                                  \
    case FIELD_has_##member:                                                                       \
        return (uint64_t)request->member;
        GENERATED_OPTIONALS(X)
#undef X
    default:
        assert(field == FIELD_has_expected_version);
        return request->command.expected_version;
    }
}

static void put_list(struct message *message, uint32_t number, const hf_request *request,
                     size_t field)
{
#define X(member, kind)                                                                            \
    if (field == FIELD_##member) {                                                                 \
        put_##kind##s(message, number, request->member, request->member##_count);                  \
    }
    GENERATED_LISTS(X)
#undef X
}

static void put_field(struct message *message, uint32_t number, const hf_request *request,
                      size_t field)
{
    const void *value = value_of(request, field);
    switch (fields[field].type) {
    case VALUE_TEXT:
        put_text(message, number, *(const char *const *)value);
        return;
    case VALUE_ANY_TEXT:
        put_any_text(message, number, *(const char *const *)value);
        return;
    case VALUE_LINES:
        put_lines(message, number, request->command.lines, request->command.line_count);
        return;
    case VALUE_DURATION:
        put_time(message, number, *(const int64_t *)value);
        return;
    case VALUE_FLAG:
        put_number(message, number, *(const bool *)value);
        return;
    case VALUE_U32:
        put_number(message, number, *(const uint32_t *)value);
        return;
    case VALUE_U64:
        put_number(message, number, *(const uint64_t *)value);
        return;
    case VALUE_I64:
        put_number(message, number, (uint64_t)*(const int64_t *)value);
        return;
    case VALUE_ENUM_2:
        put_number(message, number, 2);
        return;
    case VALUE_SOURCES:
        put_u32s(message, number, request->sources, request->source_count);
        return;
    case VALUE_LIST:
        put_list(message, number, request, field);
        return;
    case VALUE_SETTINGS:
        put_settings(message, request);
        return;
    case VALUE_GRANTS:
        put_grants(message, number, request);
        return;
    case VALUE_LIMITS:
        put_limits(message, number, request);
        return;
    case VALUE_OPTIONAL_TIME:
        put_time(message, number, (int64_t)optional_value(request, field));
        return;
    case VALUE_OPTIONAL: /* written even if the value is 0 */
        put_head(message, number, WIRE_VARINT, optional_value(request, field));
        return;
    }
}

/* Writes the request id and time. Sets `resent` if the application supplied the id, because an
 * earlier call may have sent the same id. A probe is the exception (base/probe.h). */
static void put_request_id(struct message *message, const hf_result *result, bool is_given)
{
    put_text(message, NUMBER_REQUEST_ID, result->request_id);
    if (result->requested_at_ms != HF_UNDATED) {
        put_time(message, NUMBER_REQUESTED_AT, result->requested_at_ms);
    }
    put_number(message, NUMBER_RESENT, is_given && result->requested_at_ms != PROBE_TIME_MS);
}

/* Writes the fields of one command. `result` is NULL in an atomic batch, where only the batch has a
 * request id. */
static void put_command(struct message *message, const hf_request *request,
                        const struct encode_defaults *defaults, const hf_result *result)
{
    const hf_command *command = &request->command;
    const struct command_schema *schema = schema_of(command->kind);
    /* Visit the set bits from the lowest up. `set &= set - 1` clears the lowest one. */
    for (field_set set = fields_set(request); set != 0; set &= set - 1) {
        size_t field = first_field(set);
        put_field(message, schema->numbers[field], request, field);
    }
    if (result != NULL) {
        put_request_id(message, result, command->request_id != NULL);
    }
    put_text(message, NUMBER_ACTOR, command->actor != NULL ? command->actor : defaults->actor);
    put_text(message, NUMBER_REASON, command->reason);
    put_text(message, NUMBER_REMARK, command->remark);
    put_text(message, NUMBER_TRACE_ID, command->trace_id);
}

void encode_resent(struct buffer *out)
{
    struct message message = {out, 0};
    put_number(&message, NUMBER_RESENT, true);
}

/* The initial size of the request buffer: enough for a command with a few lines. */
#define TYPICAL_COMMAND_BYTES 256

bool encode_commands(struct buffer *out, const struct given_commands *given,
                     const struct encode_defaults *defaults, hf_result *results,
                     struct arena *id_arena, struct error *error)
{
    struct message message = {out, 0};
    if (!encode_check_commands(given, error)) {
        return false;
    }
    buffer_reserve(out, TYPICAL_COMMAND_BYTES);
    hf_result batch_result = {0};
    if (given->atomic) {
        const hf_command identity = {.request_id = given->request_id,
                                     .requested_at_ms = given->requested_at_ms};
        assign_request_id(&identity, defaults, &batch_result, id_arena);
    }
    for (size_t i = 0; i < given->count; i++) {
        hf_request request;
        bool accepted = copy_command(given, i, &request, error);
        assert(accepted);
        (void)accepted;
        if (given->atomic) {
            results[i].request_id = batch_result.request_id;
            results[i].requested_at_ms = batch_result.requested_at_ms;
        } else {
            assign_request_id(&request.command, defaults, &results[i], id_arena);
        }
        if (given->count == 1 && !given->atomic) {
            put_command(&message, &request, defaults, &results[i]);
            break;
        }
        /* In a batch, each request has two wrappers. The outer one is a Command message. The inner
         * one is the field of Command for this kind of request. */
        size_t command_began = begin_part(&message, 1); /* ExecuteRequest.commands */
        size_t member_began = begin_part(&message, (uint32_t)request.command.kind);
        put_command(&message, &request, defaults, given->atomic ? NULL : &results[i]);
        end_part(&message, member_began);
        end_part(&message, command_began);
    }
    if (given->atomic) {
        put_number(&message, NUMBER_ATOMIC, true);
        put_request_id(&message, &batch_result, given->request_id != NULL);
    }
    return message_fits(&message, error);
}
