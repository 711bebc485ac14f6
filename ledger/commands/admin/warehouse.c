/*
 * warehouse.c - PutWarehouse: what a warehouse is called, and whether it takes new holds.
 *
 * What a command does not name stays as it is; a warehouse that is new takes holds unless it says
 * otherwise. Nothing is refused. One that is disabled has a row of its own besides its record: so
 * whoever holds units asks for that alone, and where there is no such row for nothing.
 *
 *   warehouse  enabled u8, created, updated i64, last_index u64, name, address, contact, kind
 */
#include "machine.h"
#include "records/record_parts.h"

/* ---- its record ---- */

void warehouse_record_encode(struct buffer *out, const struct warehouse_record *warehouse)
{
    write_u8(out, RECORD_FORMAT);
    write_u8(out, warehouse->enabled);
    write_i64(out, warehouse->created_ms);
    write_i64(out, warehouse->updated_ms);
    write_u64(out, warehouse->last_index);
    write_bytes16(out, warehouse->name);
    write_bytes16(out, warehouse->address);
    write_bytes16(out, warehouse->contact);
    write_bytes16(out, warehouse->kind);
}

bool warehouse_record_decode(struct bytes value, struct warehouse_record *warehouse,
                             struct error *error)
{
    struct reader in = reader_of(value);
    if (!read_format(&in, "warehouse", error)) {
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
    return read_end(&in, "warehouse", error);
}

/* ---- does it take new holds? ---- */

static bool find_any(void *context, struct bytes key, struct bytes value)
{
    (void)key;
    (void)value;
    *(bool *)context = true;
    return false;
}

bool ledger_load_disabled(struct ledger *ledger, struct error *error)
{
    ledger->has_disabled_warehouse = false;
    return ledger->store.ops->scan(ledger->store.store, LEDGER_KIND_DISABLED, bytes_of(NULL, 0),
                                   bytes_of(NULL, 0), find_any, &ledger->has_disabled_warehouse,
                                   error);
}

bool ledger_is_disabled(struct ledger *ledger, uint32_t warehouse, bool *disabled,
                        struct error *error)
{
    struct ledger_key row;
    ledger_key_warehouse(&row, LEDGER_KIND_DISABLED, warehouse);
    struct bytes value;
    return ledger_load(ledger, &row, &value, disabled, error);
}

static bool switch_holds(struct ledger *ledger, uint32_t warehouse, bool enabled,
                         struct error *error)
{
    struct ledger_key row;
    ledger_key_warehouse(&row, LEDGER_KIND_DISABLED, warehouse);
    if (enabled) {
        return ledger_remove_row(ledger, &row, error) && ledger_load_disabled(ledger, error);
    }
    ledger->has_disabled_warehouse = true;
    return ledger_put_row(ledger, &row, error);
}

/* ---- the command ---- */

/* The field becomes what is named. */
static bool take(bool named, struct bytes value, struct bytes *field)
{
    bool changes = named && !bytes_equal(value, *field);
    if (changes) {
        *field = value;
    }
    return changes;
}

bool ledger_put_warehouse(struct ledger *ledger, const struct ledger_command *command,
                          struct ledger_result *result, struct error *error)
{
    uint32_t number = ledger_warehouse(command->warehouse);
    struct ledger_key key;
    ledger_key_warehouse(&key, LEDGER_KIND_WAREHOUSE, number);
    struct warehouse_record warehouse = {.enabled = true, .created_ms = ledger_now_ms(ledger)};
    struct hash128 before = {0};
    struct bytes value;
    bool found;
    if (!ledger_load(ledger, &key, &value, &found, error)) {
        return false;
    }
    if (found) {
        before = ledger_record_hash(&key, value);
        if (!warehouse_record_decode(value, &warehouse, error)) {
            return false;
        }
    }
    bool switched = command->has_enabled && command->enabled != warehouse.enabled;
    bool changes = !found || switched;
    changes |= take(command->has_name, command->name, &warehouse.name);
    changes |= take(command->has_address, command->address, &warehouse.address);
    changes |= take(command->has_contact, command->contact, &warehouse.contact);
    changes |= take(command->has_kind, command->warehouse_kind, &warehouse.kind);
    result->verdict = LEDGER_OK;
    if (!changes) {
        return true;
    }
    warehouse.enabled ^= switched;
    warehouse.updated_ms = ledger_now_ms(ledger);
    warehouse.last_index = ledger->index;
    /* Encoded while what was read still stands. */
    struct buffer *encoded = ledger_value(ledger);
    warehouse_record_encode(encoded, &warehouse);
    return ledger_put(ledger, &key, found ? &before : NULL, buffer_bytes(encoded), NULL, error) &&
           (!switched || switch_holds(ledger, number, warehouse.enabled, error));
}

OLD_STYLE_COMMAND(put_warehouse)
