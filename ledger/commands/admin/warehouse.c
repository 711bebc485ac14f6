/*
 * warehouse.c - PutWarehouse: sets a warehouse's name, geographic position and details, and whether
 * it accepts new holds.
 *
 * Fields that the command does not specify are unchanged. A new warehouse is enabled by default.
 * The command is never refused.
 *
 * A disabled warehouse has a marker row in addition to its record. A new hold can then check the
 * warehouse without reading the record. If no warehouse is disabled, even the lookup of the marker
 * is skipped.
 *
 * Record format:
 *
 *   enabled u8, created i64, updated i64, last_index u64, name, address, contact, kind
 *   format 2 then has the position
 */
#include "commands/admin/warehouse.h"

#include "commands/command.h"
#include "commands/stock/posting.h"
#include "records/record_parts.h"
#include "records/store_access.h"

/* ---- the record ---- */

#define POSITION_FORMAT 2

void warehouse_record_encode(struct buffer *out, const struct warehouse_record *warehouse)
{
    write_u8(out, warehouse->position.len != 0 ? POSITION_FORMAT : RECORD_FORMAT);
    write_u8(out, warehouse->enabled);
    write_i64(out, warehouse->created_ms);
    write_i64(out, warehouse->updated_ms);
    write_u64(out, warehouse->last_index);
    write_bytes16(out, warehouse->name);
    write_bytes16(out, warehouse->address);
    write_bytes16(out, warehouse->contact);
    write_bytes16(out, warehouse->kind);
    if (warehouse->position.len != 0) {
        write_bytes16(out, warehouse->position);
    }
}

bool warehouse_record_decode(struct bytes value, struct warehouse_record *warehouse,
                             struct error *error)
{
    struct reader in = reader_of(value);
    uint8_t format = read_format_up_to(&in, "warehouse", POSITION_FORMAT, error);
    if (format == 0) {
        return false;
    }
    warehouse->enabled = read_flag(&in);
    warehouse->created_ms = read_time(&in);
    warehouse->updated_ms = read_time(&in);
    warehouse->last_index = read_u64(&in);
    warehouse->name = read_bytes16(&in);
    warehouse->address = read_bytes16(&in);
    warehouse->contact = read_bytes16(&in);
    warehouse->kind = read_bytes16(&in);
    warehouse->position = bytes_of(NULL, 0);
    if (format == POSITION_FORMAT) {
        warehouse->position = read_bytes16(&in);
        in.failed = in.failed || warehouse->position.len == 0;
    }
    return read_end(&in, "warehouse", error);
}

/* ---- disabled warehouses ---- */

bool ledger_load_disabled(struct ledger *ledger, struct error *error)
{
    ledger->state.has_disabled_warehouse = ledger_has_any(ledger, LEDGER_KIND_DISABLED);
    return ledger_take_error(ledger, error);
}

bool ledger_is_disabled(struct ledger *ledger, uint32_t warehouse)
{
    if (!ledger->state.has_disabled_warehouse) {
        return false;
    }
    /* Unlike a get, a scan of this kind is served from memory. */
    struct ledger_key row;
    struct ledger_key found;
    ledger_key_warehouse(&row, LEDGER_KIND_DISABLED, warehouse);
    return ledger_find_first_key(ledger, &row, bytes_of(NULL, 0), &found) &&
           bytes_equal(ledger_key_bytes(&found), ledger_key_bytes(&row));
}

static void set_enabled(struct ledger *ledger, const struct ledger_command *command, bool enabled)
{
    uint32_t warehouse = ledger_warehouse(command->warehouse);
    struct ledger_key row;
    ledger_key_warehouse(&row, LEDGER_KIND_DISABLED, warehouse);
    if (enabled) {
        ledger_remove_row(ledger, &row);
    } else {
        ledger_put_row(ledger, &row);
    }
    /* After enabling this warehouse, look in the store for another one that is still disabled. */
    ledger->state.has_disabled_warehouse = !enabled || ledger_has_any(ledger, LEDGER_KIND_DISABLED);
    if (ledger_has(ledger, FEATURE_AVAILABILITY_HISTORY)) {
        ledger_record_warehouse(ledger, warehouse, enabled, command);
    }
}

/* ---- the command ---- */

/* Sets *field to `value` if `is_specified` is true. Returns whether the field changed. */
static bool update_field(bool is_specified, struct bytes value, struct bytes *field)
{
    bool changes = is_specified && !bytes_equal(value, *field);
    if (changes) {
        *field = value;
    }
    return changes;
}

static void apply(struct ledger *ledger, const struct ledger_command *command)
{
    uint32_t number = ledger_warehouse(command->warehouse);
    struct warehouse_record warehouse = {.enabled = true, .created_ms = ledger_now_ms(ledger)};
    struct ledger_key key;
    struct bytes value;
    ledger_key_warehouse(&key, LEDGER_KIND_WAREHOUSE, number);
    bool found = ledger_get(ledger, &key, &value) &&
                 warehouse_record_decode(value, &warehouse, &ledger->error);
    bool switched = command->has_enabled && command->enabled != warehouse.enabled;
    bool changes = !found || switched;
    changes |= update_field(command->has_name, command->name, &warehouse.name);
    changes |= update_field(command->has_address, command->address, &warehouse.address);
    changes |= update_field(command->has_contact, command->contact, &warehouse.contact);
    changes |= update_field(command->has_kind, command->warehouse_kind, &warehouse.kind);
    changes |= update_field(command->has_position, command->position, &warehouse.position);
    if (!changes) {
        return;
    }
    if (switched) {
        warehouse.enabled = command->enabled;
    }
    warehouse.updated_ms = ledger_now_ms(ledger);
    warehouse.last_index = ledger->index;
    struct buffer *encoded = ledger_encode_buffer(ledger);
    /* Encode now, because the next read of the store invalidates the record's strings. */
    warehouse_record_encode(encoded, &warehouse);
    ledger_overwrite(ledger, &key, buffer_bytes(encoded));
    if (switched) {
        set_enabled(ledger, command, warehouse.enabled);
    }
}

void ledger_execute_put_warehouse(struct ledger *ledger, const struct ledger_command *command,
                                  struct ledger_result *result)
{
    result->verdict = LEDGER_OK;
    apply(ledger, command);
}
