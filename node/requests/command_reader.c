/*
 * command_reader.c - decodes the fields of a request directly into a struct ledger_command.
 *
 * Fields are matched by name: each field of a request in ledger.proto has a field of the same name
 * in ledger/command_table.h. The mapping is built once at startup, where a field without a
 * counterpart fails an assertion.
 */
#include "command_reader.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "base/limits.h"
#include "holdfast/v1/ledger.pb-c.h"
#include "ledger/allocation.h"
#include "ledger/lot.h"
#include "proto_time.h"

/* Maps each field of a request, in descriptor order, to its index in ledger_fields. */
struct field_map {
    const ProtobufCMessageDescriptor *descriptor; /* NULL if clients cannot send this kind */
    uint8_t ledger_indexes[LEDGER_FIELD_COUNT];
};

struct command_reader {
    struct field_map field_maps[LEDGER_FIRST_INTERNAL_KIND];
    struct ledger_command_lines line_buffer;
    struct buffer grants; /* encoded grants of the current command */
    struct buffer limits;
    struct buffer purchase_limits;
    struct buffer warehouses;
    struct buffer lots;
};

/* ---- mapping fields by name ---- */

/* Returns the index in ledger_fields of the field with this name. `candidates` has a bit set for
 * each index to search. Each round of the loop clears the lowest set bit. */
static unsigned find_field(ledger_field_set candidates, const char *name)
{
    for (; candidates != 0; candidates &= candidates - 1) {
        unsigned number = ledger_first_field(candidates);
        if (strcmp(ledger_fields[number].name, name) == 0) {
            return number;
        }
    }
    assert(false && "ledger.proto has a field that command_table.h does not have");
    return 0;
}

/*
 * Builds the map for one command kind. `member` is that kind's field in the Command message. The
 * protobuf field number of `member` equals the command kind, and the type of `member` is the
 * request message.
 */
static struct field_map make_field_map(const ProtobufCFieldDescriptor *member)
{
    const struct ledger_command_row *row = ledger_command_row(member->id);
    assert(member->id < LEDGER_FIRST_INTERNAL_KIND && row != NULL &&
           strcmp(row->name, member->name) == 0);
    struct field_map field_map = {.descriptor = member->descriptor};
    ledger_field_set unmatched = row->fields | LEDGER_COMMON_FIELDS;
    if (member->id == LEDGER_RETURN_ORDER) {
        unmatched |= LEDGER_FIELD_SET(all); /* `unlogged` in methods.toml */
    }
    for (unsigned i = 0; i < field_map.descriptor->n_fields; i++) {
        field_map.ledger_indexes[i] =
            (uint8_t)find_field(unmatched, field_map.descriptor->fields[i].name);
        unmatched &= ~LEDGER_FIELD_BIT(field_map.ledger_indexes[i]);
    }
    assert(unmatched == 0 && "command_table.h has a field that ledger.proto does not have");
    return field_map;
}

struct command_reader *command_reader_new(void)
{
    struct command_reader *reader = memory_zalloc(sizeof *reader);
    const ProtobufCMessageDescriptor *commands = &holdfast__v1__command__descriptor;
    for (unsigned i = 0; i < commands->n_fields; i++) {
        reader->field_maps[commands->fields[i].id] = make_field_map(&commands->fields[i]);
    }
    return reader;
}

void command_reader_free(struct command_reader *reader)
{
    ledger_command_lines_free(&reader->line_buffer);
    buffer_free(&reader->grants);
    buffer_free(&reader->limits);
    buffer_free(&reader->purchase_limits);
    buffer_free(&reader->warehouses);
    buffer_free(&reader->lots);
    free(reader);
}

const char *command_request_name(const struct command_reader *reader, unsigned kind)
{
    return reader->field_maps[kind].descriptor->short_name;
}

/* ---- fields ---- */

/* The command that is being read. */
struct decoding {
    struct command_reader *reader;
    const struct field_map *field_map;
    struct ledger_command *command;
    uint32_t purchase_limit_count;
    uint32_t lot_count;
};

/*
 * Reads one field of a Line. In this callback and those below, `value` holds a numeric field, and
 * `part` holds the bytes of a string or a nested message. The case labels are the field numbers in
 * ledger.proto.
 */
static bool read_line_field(void *context, struct message_reading *,
                            const ProtobufCFieldDescriptor *field, uint64_t value,
                            struct bytes part)
{
    struct ledger_line *line = context;
    switch (field->id) {
    case 1:
        line->sku = part;
        return true;
    case 2:
        line->warehouse = (uint32_t)value;
        return true;
    default:
        line->quantity = (int64_t)value;
        return true;
    }
}

static bool read_line(struct decoding *decoding, struct message_reading *reading,
                      const ProtobufCFieldDescriptor *field, struct bytes part)
{
    struct ledger_command_lines *line_buffer = &decoding->reader->line_buffer;
    uint32_t count = decoding->command->line_count;
    if (count == line_buffer->capacity) {
        line_buffer->capacity = count != 0 ? count * 2 : 16;
        line_buffer->items =
            memory_realloc(line_buffer->items, line_buffer->capacity * sizeof *line_buffer->items);
    }
    line_buffer->items[count] = (struct ledger_line){0};
    decoding->command->lines = line_buffer->items;
    decoding->command->line_count = count + 1;
    return message_read(reading, field->descriptor, part, read_line_field,
                        &line_buffer->items[count]);
}

/* The fields that Timestamp and Duration have in common. */
struct time_value {
    int64_t seconds;
    int32_t nanos;
};

static bool read_time_field(void *context, struct message_reading *,
                            const ProtobufCFieldDescriptor *field, uint64_t value, struct bytes)
{
    struct time_value *time_value = context;
    if (field->id == 1) {
        time_value->seconds = (int64_t)value;
    } else {
        time_value->nanos = (int32_t)value;
    }
    return true;
}

bool command_read_time(const struct ledger_field *to, struct message_reading *reading,
                       const ProtobufCFieldDescriptor *field, struct bytes part, int64_t *ms)
{
    struct time_value time_value = {0};
    if (!message_read(reading, field->descriptor, part, read_time_field, &time_value)) {
        return false;
    }
    if (to->type == FIELD_TIME) {
        return proto_time_from(time_value.seconds, time_value.nanos, to->name, ms, reading->error);
    }
    return proto_duration_from(time_value.seconds, time_value.nanos, to->name, ms, reading->error);
}

static bool add_source(struct ledger_sources *sources, uint32_t warehouse, struct error *error)
{
    if (sources->count == LIMIT_SOURCES) {
        return error_set(error, "sources has more than %d warehouses", LIMIT_SOURCES);
    }
    sources->warehouses[sources->count++] = warehouse;
    return true;
}

static bool read_grant_field(void *context, struct message_reading *,
                             const ProtobufCFieldDescriptor *field, uint64_t value,
                             struct bytes part)
{
    struct ledger_grant *grant = context;
    switch (field->id) {
    case 1:
        grant->role = (enum ledger_role)value;
        return true;
    case 2:
        grant->sku_prefix = part;
        return true;
    case 3:
        grant->warehouse = (uint32_t)value;
        return true;
    default:
        grant->channel = part;
        return true;
    }
}

static bool read_grant(struct decoding *decoding, struct message_reading *reading,
                       const ProtobufCFieldDescriptor *field, struct bytes part)
{
    struct ledger_grants *grants = &decoding->command->grants;
    struct buffer *encoded = &decoding->reader->grants;
    struct ledger_grant grant = {0};
    if (grants->count == LIMIT_GRANTS) {
        return error_set(reading->error, "there are more than %d grants", LIMIT_GRANTS);
    }
    if (!message_read(reading, field->descriptor, part, read_grant_field, &grant) ||
        !ledger_grant_check(&grant, reading->error)) {
        return error_wrap(reading->error, "grants[%u]", (unsigned)grants->count);
    }
    if (grants->count == 0) {
        buffer_clear(encoded);
    }
    ledger_grant_write(encoded, &grant);
    *grants = (struct ledger_grants){grants->count + 1, buffer_bytes(encoded)};
    return true;
}

static bool read_limit_field(void *context, struct message_reading *,
                             const ProtobufCFieldDescriptor *field, uint64_t value,
                             struct bytes part)
{
    struct ledger_limit *limit = context;
    switch (field->id) {
    case 1:
        limit->method = part;
        return true;
    case 2:
        limit->per_second = (uint32_t)value;
        return true;
    case 3:
        limit->burst = (uint32_t)value;
        return true;
    default:
        limit->at_once = (uint32_t)value;
        return true;
    }
}

/* Returns true if `name` is a method of the Ledger service, or is empty, which means all
 * methods. */
static bool check_method(struct bytes name, struct error *error)
{
    char text[METHOD_NAME_MAX_LEN + 1] = "";
    if (name.len == 0) {
        return true;
    }
    memcpy(text, name.data, name.len < sizeof text ? name.len : sizeof text - 1);
    return protobuf_c_service_descriptor_get_method_by_name(&holdfast__v1__ledger__descriptor,
                                                            text) != NULL ||
           error_set(error, "the ledger has no method %s", text);
}

static bool read_limit(struct decoding *decoding, struct message_reading *reading,
                       const ProtobufCFieldDescriptor *field, struct bytes part)
{
    struct ledger_limits *limits = &decoding->command->limits;
    struct buffer *encoded = &decoding->reader->limits;
    struct ledger_limit limit = {0};
    if (limits->count == LIMIT_CALL_LIMITS) {
        return error_set(reading->error, "there are more than %d limits", LIMIT_CALL_LIMITS);
    }
    if (!message_read(reading, field->descriptor, part, read_limit_field, &limit) ||
        !ledger_limit_check(&limit, reading->error) ||
        !check_method(limit.method, reading->error)) {
        return error_wrap(reading->error, "limits[%u]", (unsigned)limits->count);
    }
    if (limits->count == 0) {
        buffer_clear(encoded);
    }
    ledger_limit_write(encoded, &limit);
    *limits = (struct ledger_limits){limits->count + 1, buffer_bytes(encoded)};
    return true;
}

static bool read_purchase_limit_field(void *context, struct message_reading *reading,
                                      const ProtobufCFieldDescriptor *field, uint64_t value,
                                      struct bytes part)
{
    static const struct ledger_field until = {.name = "until", .type = FIELD_TIME};
    struct purchase_limit *limit = context;
    switch (field->id) {
    case 1:
        limit->key = part;
        return true;
    case 2:
        limit->maximum = (int64_t)value;
        return true;
    case 3:
        return command_read_time(&until, reading, field, part, &limit->until_ms);
    default:
        limit->sku = part;
        return true;
    }
}

static bool read_purchase_limit(struct decoding *decoding, struct message_reading *reading,
                                const ProtobufCFieldDescriptor *field, struct bytes part)
{
    struct buffer *encoded = &decoding->reader->purchase_limits;
    struct purchase_limit limit = {0};
    uint32_t count = decoding->purchase_limit_count++;
    if (count == LIMIT_PURCHASE_LIMITS) {
        return error_set(reading->error, "there are more than %d purchase_limits",
                         LIMIT_PURCHASE_LIMITS);
    }
    if (!message_read(reading, field->descriptor, part, read_purchase_limit_field, &limit) ||
        !purchase_limit_check(&limit, reading->error)) {
        return error_wrap(reading->error, "purchase_limits[%u]", (unsigned)count);
    }
    if (count == 0) {
        buffer_clear(encoded);
    }
    purchase_limit_write(encoded, &limit);
    decoding->command->purchase_limits = buffer_bytes(encoded);
    return true;
}

static bool read_lot_field(void *context, struct message_reading *reading,
                           const ProtobufCFieldDescriptor *field, uint64_t value, struct bytes part)
{
    struct lot_units *named = context;
    switch (field->id) {
    case 1:
        named->lot = part;
        return true;
    case 2:
        named->quantity = (int64_t)value;
        return true;
    case 3:
        named->sku = part;
        return true;
    case 4:
        named->warehouse = (uint32_t)value;
        return true;
    case 5:
        return lot_date_parse("expires", part, &named->expires, reading->error);
    default:
        return command_read_time(&ledger_fields[LEDGER_FIELD_expires_at], reading, field, part,
                                 &named->expires_ms);
    }
}

static bool read_lot(struct decoding *decoding, struct message_reading *reading,
                     const ProtobufCFieldDescriptor *field, struct bytes part)
{
    struct buffer *encoded = &decoding->reader->lots;
    struct lot_units named = {0};
    uint32_t count = decoding->lot_count++;
    if (count == LIMIT_COMMAND_LOTS) {
        return error_set(reading->error, "there are more than %d lots", LIMIT_COMMAND_LOTS);
    }
    if (!message_read(reading, field->descriptor, part, read_lot_field, &named) ||
        !named_lot_check(&named, reading->error)) {
        return error_wrap(reading->error, "lots[%u]", (unsigned)count);
    }
    if (count == 0) {
        buffer_clear(encoded);
    }
    lot_units_write(encoded, &named);
    decoding->command->lots = buffer_bytes(encoded);
    return true;
}

static bool add_warehouse(struct decoding *decoding, uint32_t warehouse, struct error *error)
{
    struct buffer *encoded = &decoding->reader->warehouses;
    size_t count = decoding->command->warehouses.len / sizeof warehouse;
    if (count == LIMIT_POOL_WAREHOUSES) {
        return error_set(error, "warehouses must list 1 to %d warehouses", LIMIT_POOL_WAREHOUSES);
    }
    if (count == 0) {
        buffer_clear(encoded);
    }
    write_u32(encoded, warehouse);
    decoding->command->warehouses = buffer_bytes(encoded);
    return true;
}

static bool read_field(void *context, struct message_reading *reading,
                       const ProtobufCFieldDescriptor *field, uint64_t value, struct bytes part)
{
    struct decoding *decoding = context;
    const struct field_map *field_map = decoding->field_map;
    /* `field` points into the descriptor's array, so the subtraction gives its position there. `to`
     * describes the member of the command that receives the value. */
    const struct ledger_field *to =
        &ledger_fields[field_map->ledger_indexes[field - field_map->descriptor->fields]];
    void *member = (char *)decoding->command + to->offset;
    /* An optional field also has a flag in the command that records its presence. */
    if (to->has_offset != 0) {
        *(bool *)((char *)decoding->command + to->has_offset) = true;
    }
    switch (to->type) {
    case FIELD_NONE:
        break;
    case FIELD_ID:
    case FIELD_TEXT:
        *(struct bytes *)member = part;
        return true;
    case FIELD_WAREHOUSE:
        *(uint32_t *)member = (uint32_t)value;
        return true;
    case FIELD_QUANTITY:
    case FIELD_CHANGE:
    case FIELD_SETTING:
        *(int64_t *)member = (int64_t)value;
        return true;
    case FIELD_NUMBER:
        *(uint64_t *)member = value;
        return true;
    case FIELD_VERSION:
        *(uint16_t *)member = (uint16_t)value;
        return true;
    case FIELD_FLAG:
    case FIELD_SWITCH:
        *(bool *)member = value != 0;
        return true;
    case FIELD_CHOICE:
        *(unsigned *)member = (unsigned)value;
        return true;
    case FIELD_TIME:
    case FIELD_DURATION:
    case FIELD_SETTING_MS:
        return command_read_time(to, reading, field, part, member);
    case FIELD_LINES:
        return read_line(decoding, reading, field, part);
    case FIELD_SOURCES:
        return add_source(member, (uint32_t)value, reading->error);
    case FIELD_GRANTS:
        return read_grant(decoding, reading, field, part);
    case FIELD_LIMITS:
        return read_limit(decoding, reading, field, part);
    case FIELD_PURCHASE_LIMITS:
        return read_purchase_limit(decoding, reading, field, part);
    case FIELD_LOTS:
        return read_lot(decoding, reading, field, part);
    case FIELD_WAREHOUSES:
        return add_warehouse(decoding, (uint32_t)value, reading->error);
    case FIELD_COMMANDS:
        break; /* only batches have this field, and admission_execute builds them */
    }
    return false;
}

bool command_read(struct command_reader *reader, struct message_reading *reading, unsigned kind,
                  struct bytes message, struct ledger_command *command)
{
    struct decoding decoding = {
        .reader = reader, .field_map = &reader->field_maps[kind], .command = command};
    assert(decoding.field_map->descriptor != NULL);
    *command = (struct ledger_command){.kind = (enum ledger_command_kind)kind};
    return message_read(reading, decoding.field_map->descriptor, message, read_field, &decoding);
}
