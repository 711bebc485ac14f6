/*
 * entry_codec.c - the encoding of a log entry: a header, followed by commands. All integers are
 * little-endian. A text or id is a u16 length followed by the bytes.
 *
 * The header:
 *
 *   format u16, ledger version u16, time_ms i64, outage_credit_ms i64, count u32
 *   in format 2 also: rewound_ms i64, wall_offset_ms i64, is_confirmed u8
 *
 * Every command starts with:
 *
 *   kind u8, flags u8, request_id, requested_at i64, actor, reason, remark, trace_id
 *
 * The fixed fields come next. They are the fields that the command had in ledger version 1, and are
 * written whether or not they are set. Commands that are not listed here have none.
 *
 *   SetStock, AdjustStock     sku, warehouse u32, quantity i64, expected_version u64
 *   Reserve, Deduct, Release  order_id, ttl_ms i64, mode u8, line count u32,
 *                             then for each line: sku, warehouse u32, quantity i64
 *   RegisterNode              node_id u64, incarnation u64
 *   RaiseVersion              version u16
 *
 * If FLAG_FIELDS is set, the numbered fields follow. They are all other fields that are set
 * (command_table.h):
 *
 *   total length u32, then for each field in ascending order: number u8, value
 *
 * The reader uses the total length to skip a command with an unknown kind, field or enum value. The
 * skipped command is refused as malformed. This cannot make replicas diverge:
 * - A node applies an entry only if it supports the entry's ledger version
 *   (ledger_check_entry_version).
 * - A command that the node does not know must therefore need a later version than the entry's.
 * - A newer release knows the command, but also refuses it as malformed, because the entry's
 *   version is too low.
 *
 * Reading fails with an error if the bytes are truncated, too long, invalid or in a newer format.
 * The commands themselves are validated in command.c.
 */
#include "entry_codec.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>

#include "base/codec.h"
#include "base/limits.h"
#include "base/planted.h"
#include "commands/lines.h"

enum {
    HEADER_COUNT_AT = 20, /* offset in the header */
    HEADER_BYTES = 24,
};

enum {
    FLAG_EXPECTED_VERSION = 1,
    FLAG_TTL = 2,
    FLAG_FINAL = 4,
    FLAG_REACQUIRE = 8,
    FLAG_RESENT = 16,
    FLAG_FIELDS = 32,
    FLAG_AUTHENTICATED = 64,
    FLAG_LACKS_STOCK_ROLE = 128,
    FLAG_LASTING_ID =
        1, /* only for kinds without fixed fields, to which the lowest four never apply */
    CLIENT_FLAGS = FLAG_FIELDS | FLAG_RESENT | FLAG_AUTHENTICATED | FLAG_LACKS_STOCK_ROLE,
};

void ledger_entry_begin(struct buffer *out, const struct ledger_entry_header *header)
{
    assert(out->len == 0);
    const struct ledger_entry_clocks *clocks = &header->clocks;
    bool has_clocks = (clocks->rewound_ms | clocks->wall_offset_ms) != 0 || clocks->is_confirmed;
    uint16_t format = has_clocks ? LEDGER_ENTRY_FORMAT_CLOCKS : header->format;
    write_u16(out, format);
    write_u16(out, header->ledger_version);
    write_i64(out, header->time_ms);
    write_i64(out, header->outage_credit_ms);
    write_u32(out, 0);
    assert(out->len == HEADER_BYTES);
    if (format == LEDGER_ENTRY_FORMAT_CLOCKS) {
        write_i64(out, clocks->rewound_ms);
        write_i64(out, clocks->wall_offset_ms);
        write_u8(out, clocks->is_confirmed);
    }
}

void ledger_entry_finish(struct buffer *out, uint32_t count)
{
    assert(out->len >= HEADER_BYTES);
    /* Overwrite the count that ledger_entry_begin wrote, through a 4-byte view of the header. */
    struct buffer view = {.data = out->data + HEADER_COUNT_AT, .capacity = 4};
    write_u32(&view, count);
}

void ledger_entry_append_encoded(struct buffer *out, struct bytes encoded)
{
    buffer_append_bytes(out, encoded);
}

/* ---- fixed fields ---- */

/* Returns true if the kind stores its version 1 fields at fixed positions. */
static bool has_fixed_fields(enum ledger_command_kind kind)
{
    return (kind >= LEDGER_SET_STOCK && kind <= LEDGER_RELEASE) || kind == LEDGER_REGISTER_NODE ||
           kind == LEDGER_RAISE_VERSION;
}

static int fixed_field_flags(const struct ledger_command *command)
{
    return (command->has_expected_version ? FLAG_EXPECTED_VERSION : 0) |
           (command->has_ttl ? FLAG_TTL : 0) | (command->final ? FLAG_FINAL : 0) |
           (command->reacquire ? FLAG_REACQUIRE : 0);
}

static int allowed_flags(enum ledger_command_kind kind)
{
    switch (kind) {
    case LEDGER_SET_STOCK:
    case LEDGER_ADJUST_STOCK:
        return CLIENT_FLAGS | FLAG_EXPECTED_VERSION;
    case LEDGER_RESERVE:
        return CLIENT_FLAGS | FLAG_TTL;
    case LEDGER_DEDUCT:
        return CLIENT_FLAGS | FLAG_FINAL | FLAG_REACQUIRE;
    case LEDGER_RETURN_ORDER:
    case LEDGER_BATCH:
        return CLIENT_FLAGS | FLAG_LASTING_ID;
    case LEDGER_REGISTER_NODE:
    case LEDGER_RAISE_VERSION:
        return 0;
    default:
        return CLIENT_FLAGS;
    }
}

static void write_lines(struct buffer *out, const struct ledger_command *command)
{
    write_u32(out, command->line_count);
    for (uint32_t i = 0; i < command->line_count; i++) {
        write_bytes16(out, command->lines[i].sku);
        write_u32(out, command->lines[i].warehouse);
        write_i64(out, command->lines[i].quantity);
    }
}

static void write_fixed_fields(struct buffer *out, const struct ledger_command *command)
{
    switch (command->kind) {
    case LEDGER_SET_STOCK:
    case LEDGER_ADJUST_STOCK:
        write_bytes16(out, command->sku);
        write_u32(out, command->warehouse);
        write_i64(out, command->quantity);
        write_u64(out, command->expected_version);
        return;
    case LEDGER_RESERVE:
    case LEDGER_DEDUCT:
    case LEDGER_RELEASE:
        write_bytes16(out, command->order_id);
        write_i64(out, command->ttl_ms);
        write_u8(out, (uint8_t)command->mode);
        write_lines(out, command);
        return;
    case LEDGER_REGISTER_NODE:
        write_u64(out, command->node_id);
        write_u64(out, command->incarnation);
        return;
    case LEDGER_RAISE_VERSION:
        write_u16(out, command->version);
        return;
    default:
        return;
    }
}

/* ---- numbered fields ---- */

static void write_sources(struct buffer *out, const struct ledger_sources *sources)
{
    assert(sources->count <= LIMIT_SOURCES);
    write_u8(out, (uint8_t)sources->count);
    for (uint32_t i = 0; i < sources->count; i++) {
        write_u32(out, ledger_warehouse(sources->warehouses[i]));
    }
}

static void write_value(struct buffer *out, const struct ledger_command *command,
                        const struct ledger_field *field)
{
    const void *value = (const char *)command + field->offset;
    switch (field->type) {
    case FIELD_NONE:
        return;
    case FIELD_ID:
    case FIELD_TEXT:
    case FIELD_PURCHASE_LIMITS:
    case FIELD_WAREHOUSES:
        write_bytes16(out, *(const struct bytes *)value);
        return;
    case FIELD_LOTS:
        write_bytes32(out, command->lots);
        return;
    case FIELD_WAREHOUSE:
        write_u32(out, *(const uint32_t *)value);
        return;
    case FIELD_QUANTITY:
    case FIELD_CHANGE:
    case FIELD_TIME:
    case FIELD_DURATION:
    case FIELD_SETTING:
    case FIELD_SETTING_MS:
        write_i64(out, *(const int64_t *)value);
        return;
    case FIELD_NUMBER:
        write_u64(out, *(const uint64_t *)value);
        return;
    case FIELD_VERSION:
        write_u16(out, *(const uint16_t *)value);
        return;
    case FIELD_FLAG:
        return; /* the field's presence means true */
    case FIELD_SWITCH:
        write_u8(out, *(const bool *)value);
        return;
    case FIELD_CHOICE:
        write_u8(out, (uint8_t)*(const unsigned *)value);
        return;
    case FIELD_LINES:
        write_lines(out, command);
        return;
    case FIELD_SOURCES:
        write_sources(out, &command->sources);
        return;
    case FIELD_COMMANDS:
        write_u32(out, command->commands.count);
        write_bytes32(out, command->commands.encoded);
        return;
    case FIELD_GRANTS:
        write_u8(out, (uint8_t)command->grants.count);
        write_bytes16(out, command->grants.encoded);
        return;
    case FIELD_LIMITS:
        write_u8(out, (uint8_t)command->limits.count);
        write_bytes16(out, command->limits.encoded);
        return;
    }
}

void ledger_command_write_fields(struct buffer *out, const struct ledger_command *command,
                                 ledger_field_set fields)
{
    for (; fields != 0; fields &= fields - 1) {
        unsigned number = ledger_first_field(fields);
        write_u8(out, (uint8_t)number);
        write_value(out, command, &ledger_fields[number]);
    }
}

/* Returns the command's numbered fields: all fields that are set, except the fixed ones. */
ledger_field_set ledger_command_later_fields(const struct ledger_command *command)
{
    const struct ledger_command_row *row = ledger_command_row(command->kind);
    assert(row != NULL);
    ledger_field_set fields = row->fields;
    if (has_fixed_fields(command->kind)) {
        fields &= ~row->versions[0].fields;
    }
    return ledger_command_fields(command, fields);
}

void ledger_command_encode(struct buffer *out, const struct ledger_command *command)
{
    bool has_fixed = has_fixed_fields(command->kind);
    ledger_field_set fields = ledger_command_later_fields(command);
    int flags = (command->resent ? FLAG_RESENT : 0) |
                (command->authenticated ? FLAG_AUTHENTICATED : 0) |
                (command->lacks_stock_role ? FLAG_LACKS_STOCK_ROLE : 0) |
                (has_fixed             ? fixed_field_flags(command)
                 : command->lasting_id ? FLAG_LASTING_ID
                                       : 0) |
                (!has_fixed || fields != 0 ? FLAG_FIELDS : 0);
    assert((flags & ~allowed_flags(command->kind)) == 0);
    write_u8(out, (uint8_t)command->kind);
    write_u8(out, (uint8_t)flags);
    write_bytes16(out, command->request_id);
    write_i64(out, command->requested_at_ms);
    write_bytes16(out, command->actor);
    write_bytes16(out, command->reason);
    write_bytes16(out, command->remark);
    write_bytes16(out, command->trace_id);
    write_fixed_fields(out, command);
    if ((flags & FLAG_FIELDS) != 0) {
        size_t length_at = out->len;
        write_u32(out, 0);
        ledger_command_write_fields(out, command, fields);
        /* Overwrite the placeholder with the length of the fields that follow it. */
        struct buffer view = {.data = out->data + length_at, .capacity = 4};
        write_u32(&view, (uint32_t)(out->len - length_at - 4));
    }
}

void ledger_command_lines_free(struct ledger_command_lines *lines)
{
    free(lines->items);
    *lines = (struct ledger_command_lines){0};
}

/* Reads the clock fields of format 2. Returns false if they are invalid. header->time_ms must
 * already be validated. */
static bool read_clocks(struct reader *in, struct ledger_entry_header *header)
{
    struct ledger_entry_clocks *clocks = &header->clocks;
    clocks->rewound_ms = read_i64(in);
    clocks->wall_offset_ms = read_i64(in);
    uint8_t is_confirmed = read_u8(in);
    clocks->is_confirmed = is_confirmed == 1;
    return !in->failed && is_confirmed <= 1 && clocks->rewound_ms >= 0 &&
           clocks->rewound_ms <= LIMIT_TIME_MS - header->time_ms &&
           clocks->wall_offset_ms >= -LIMIT_TIME_MS && clocks->wall_offset_ms <= LIMIT_TIME_MS;
}

bool ledger_entry_open(struct ledger_entry_reader *reader, struct bytes entry, struct error *error)
{
    struct reader in = reader_of(entry);
    struct ledger_entry_header *header = &reader->header;
    *reader = (struct ledger_entry_reader){0};
    header->format = read_u16(&in);
    header->ledger_version = read_u16(&in);
    header->time_ms = read_i64(&in);
    header->outage_credit_ms = read_i64(&in);
    header->count = read_u32(&in);
    if (in.failed) {
        return error_set(error, "the entry is damaged: its header is truncated at %zu bytes",
                         entry.len);
    }
    if (header->format == 0 || header->ledger_version == 0) {
        return error_set(error, "the entry is damaged: format %u, ledger version %u",
                         header->format, header->ledger_version);
    }
    if (header->format > LEDGER_ENTRY_FORMAT_CLOCKS) {
        return error_refuse(error, ERROR_NEWER,
                            "the entry was written by a newer release (format %u, supported: %d): "
                            "upgrade this node",
                            header->format, LEDGER_ENTRY_FORMAT_CLOCKS);
    }
    if (header->time_ms < 0 || header->time_ms > LIMIT_TIME_MS || header->outage_credit_ms < 0 ||
        header->outage_credit_ms > LIMIT_TIME_MS) {
        return error_set(error,
                         "the entry is damaged: time %" PRId64 " ms, outage credit %" PRId64 " ms",
                         header->time_ms, header->outage_credit_ms);
    }
    if (header->format == LEDGER_ENTRY_FORMAT_CLOCKS && !read_clocks(&in, header)) {
        return error_set(error, "the entry is damaged: its clock fields are truncated or invalid");
    }
    reader->rest = bytes_of(in.next, reader_left(&in));
    if (header->count > reader->rest.len / LEDGER_COMMAND_MIN_BYTES) {
        return error_set(error,
                         "the entry is damaged: %zu bytes are too few for %" PRIu32 " commands",
                         reader->rest.len, header->count);
    }
    return true;
}

/* Searches the raw bytes for the start of a RegisterNode: its kind byte, followed by a flags byte
 * of 0. Other data may contain the same two bytes, so false positives are possible. */
bool ledger_entry_may_register(const struct ledger_entry_reader *reader)
{
    const uint8_t *end = reader->rest.data + reader->rest.len;
    for (const uint8_t *at = reader->rest.data; end - at > 1; at++) {
        at = memchr(at, LEDGER_REGISTER_NODE, (size_t)(end - at) - 1);
        if (at == NULL || at[1] == 0) {
            return at != NULL;
        }
    }
    return false;
}

/* ---- reading commands ---- */

static void read_lines(struct reader *in, struct ledger_command *command,
                       struct ledger_command_lines *line_buffer)
{
    uint32_t count = read_u32(in);
    if (in->failed || count > reader_left(in) / LEDGER_LINE_MIN_BYTES) {
        in->failed = true; /* never allocate more lines than the input can hold */
        return;
    }
    line_buffer->items =
        array_grow(line_buffer->items, &line_buffer->capacity, count, sizeof *line_buffer->items);
    for (uint32_t i = 0; i < count; i++) {
        line_buffer->items[i].sku = read_bytes16(in);
        line_buffer->items[i].warehouse = read_u32(in);
        line_buffer->items[i].quantity = read_i64(in);
    }
    command->lines = line_buffer->items;
    command->line_count = count;
}

/* Reads the enum field `number`. If this release does not know the value, marks the command as
 * belonging to a later ledger version. */
static void read_choice(struct reader *in, struct ledger_command *command, unsigned number)
{
    unsigned value = read_u8(in);
    *(unsigned *)(void *)((char *)command + ledger_fields[number].offset) = value;
    if (value != 0 && ledger_choice_since(number, value) == LEDGER_SINCE_LATER) {
        command->kind = LEDGER_OF_LATER_VERSION;
    }
}

static void read_fixed_fields(struct reader *in, struct ledger_command *command,
                              struct ledger_command_lines *line_buffer)
{
    switch (command->kind) {
    case LEDGER_SET_STOCK:
    case LEDGER_ADJUST_STOCK:
        command->sku = read_bytes16(in);
        command->warehouse = read_u32(in);
        command->quantity = read_i64(in);
        command->expected_version = read_u64(in);
        return;
    case LEDGER_RESERVE:
    case LEDGER_DEDUCT:
    case LEDGER_RELEASE:
        command->order_id = read_bytes16(in);
        command->ttl_ms = read_i64(in);
        read_choice(in, command, LEDGER_FIELD_mode);
        read_lines(in, command, line_buffer);
        return;
    case LEDGER_REGISTER_NODE:
        command->node_id = read_u64(in);
        command->incarnation = read_u64(in);
        return;
    case LEDGER_RAISE_VERSION:
        command->version = read_u16(in);
        return;
    default:
        return;
    }
}

static void read_sources(struct reader *in, struct ledger_sources *sources)
{
    uint32_t count = read_u8(in);
    in->failed = in->failed || count > LIMIT_SOURCES;
    for (uint32_t i = 0; !in->failed && i < count; i++) {
        sources->warehouses[i] = read_u32(in);
        sources->count++;
    }
}

static bool read_switch(struct reader *in)
{
    uint8_t value = read_u8(in);
    in->failed = in->failed || value > 1;
    return value == 1;
}

static void read_value(struct reader *in, struct ledger_command *command, unsigned number,
                       struct ledger_command_lines *line_buffer)
{
    const struct ledger_field *field = &ledger_fields[number];
    void *value = (char *)command + field->offset;
    /* has_offset is the offset of the field's has_<name> flag, or 0 if there is no such flag. */
    if (field->has_offset != 0) {
        *(bool *)((char *)command + field->has_offset) = true;
    }
    switch (field->type) {
    case FIELD_NONE:
        return;
    case FIELD_ID:
    case FIELD_TEXT:
    case FIELD_PURCHASE_LIMITS:
    case FIELD_WAREHOUSES:
        *(struct bytes *)value = read_bytes16(in);
        return;
    case FIELD_LOTS:
        command->lots = read_bytes32(in);
        return;
    case FIELD_WAREHOUSE:
        *(uint32_t *)value = read_u32(in);
        return;
    case FIELD_QUANTITY:
    case FIELD_CHANGE:
    case FIELD_TIME:
    case FIELD_DURATION:
    case FIELD_SETTING:
    case FIELD_SETTING_MS:
        *(int64_t *)value = read_i64(in);
        return;
    case FIELD_NUMBER:
        *(uint64_t *)value = read_u64(in);
        return;
    case FIELD_VERSION:
        *(uint16_t *)value = read_u16(in);
        return;
    case FIELD_FLAG:
        *(bool *)value = true;
        return;
    case FIELD_SWITCH:
        *(bool *)value = read_switch(in);
        return;
    case FIELD_CHOICE:
        read_choice(in, command, number);
        return;
    case FIELD_LINES:
        read_lines(in, command, line_buffer);
        return;
    case FIELD_SOURCES:
        read_sources(in, &command->sources);
        return;
    case FIELD_COMMANDS:
        command->commands.count = read_u32(in);
        command->commands.encoded = read_bytes32(in);
        in->failed = in->failed || command->commands.count >
                                       command->commands.encoded.len / LEDGER_COMMAND_MIN_BYTES;
        return;
    case FIELD_GRANTS:
        command->grants.count = read_u8(in);
        command->grants.encoded = read_bytes16(in);
        return;
    case FIELD_LIMITS:
        command->limits.count = read_u8(in);
        command->limits.encoded = read_bytes16(in);
        return;
    }
}

static void read_fields(struct reader *in, struct ledger_command *command,
                        struct ledger_command_lines *line_buffer)
{
    struct reader fields = reader_of(read_bytes32(in));
    const struct ledger_command_row *row = ledger_command_row(command->kind);
    ledger_field_set expected = row != NULL ? row->fields : 0;
    while (command->kind != LEDGER_OF_LATER_VERSION && reader_left(&fields) > 0) {
        unsigned number = read_u8(&fields);
        if (number >= LEDGER_FIELD_COUNT || (expected & LEDGER_FIELD_BIT(number)) == 0) {
            command->kind = LEDGER_OF_LATER_VERSION; /* unknown or out of order */
            return;
        }
        /* Fields must be in ascending order. Clear this field's bit and all lower bits. */
        expected &= -(LEDGER_FIELD_BIT(number) << 1);
        read_value(&fields, command, number, line_buffer);
    }
    in->failed = in->failed || fields.failed;
}

static void read_command(struct reader *in, struct ledger_command *command, int flags,
                         struct ledger_command_lines *line_buffer)
{
    if (has_fixed_fields(command->kind)) {
        command->has_expected_version = (flags & FLAG_EXPECTED_VERSION) != 0;
    } else {
        command->lasting_id = (flags & FLAG_LASTING_ID) != 0;
    }
    command->has_ttl = (flags & FLAG_TTL) != 0;
    command->final = (flags & FLAG_FINAL) != 0;
    command->reacquire = (flags & FLAG_REACQUIRE) != 0;
    command->resent = (flags & FLAG_RESENT) != 0 && !PLANTED(RESENT_FORGOTTEN);
    command->authenticated = (flags & FLAG_AUTHENTICATED) != 0;
    command->lacks_stock_role = (flags & FLAG_LACKS_STOCK_ROLE) != 0;
    command->request_id = read_bytes16(in);
    command->requested_at_ms = read_i64(in);
    command->actor = read_bytes16(in);
    command->reason = read_bytes16(in);
    command->remark = read_bytes16(in);
    command->trace_id = read_bytes16(in);
    read_fixed_fields(in, command, line_buffer);
    if ((flags & FLAG_FIELDS) != 0) {
        read_fields(in, command, line_buffer);
    }
}

struct ledger_entry_reader ledger_batch_open(const struct ledger_commands *commands)
{
    return (struct ledger_entry_reader){.header = {.count = commands->count},
                                        .rest = commands->encoded};
}

bool ledger_entry_next(struct ledger_entry_reader *reader, struct ledger_command *command,
                       struct ledger_command_lines *lines, struct error *error)
{
    error->text[0] = '\0';
    if (reader->read == reader->header.count) {
        if (reader->rest.len != 0) {
            error_set(error, "the entry is damaged: %zu bytes after its %" PRIu32 " commands",
                      reader->rest.len, reader->header.count);
        }
        return false;
    }
    struct reader in = reader_of(reader->rest);
    *command = (struct ledger_command){0};
    uint8_t kind = read_u8(&in);
    uint8_t flags = read_u8(&in);
    /* Every command has fixed fields, numbered fields or both. */
    bool has_any_fields =
        has_fixed_fields((enum ledger_command_kind)kind) || (flags & FLAG_FIELDS) != 0;
    if (!in.failed &&
        (!has_any_fields || (flags & ~allowed_flags((enum ledger_command_kind)kind)) != 0)) {
        return error_set(
            error, "the entry is damaged: command %" PRIu32 " of %" PRIu32 " has kind %u, flags %u",
            reader->read + 1, reader->header.count, kind, flags);
    }
    command->kind =
        ledger_command_row(kind) != NULL ? (enum ledger_command_kind)kind : LEDGER_OF_LATER_VERSION;
    read_command(&in, command, flags, lines);
    if (in.failed) {
        return error_set(error,
                         "the entry is damaged: command %" PRIu32 " of %" PRIu32
                         " is truncated or invalid",
                         reader->read + 1, reader->header.count);
    }
    reader->rest = bytes_of(in.next, reader_left(&in));
    reader->read++;
    return true;
}

bool ledger_command_decode(struct bytes encoded, struct ledger_command *command,
                           struct ledger_command_lines *lines, struct error *error)
{
    struct ledger_entry_reader reader = ledger_batch_open(&(struct ledger_commands){1, encoded});
    return ledger_entry_next(&reader, command, lines, error) &&
           (ledger_command_row(command->kind) != NULL || error_set(error, "unknown command"));
}
