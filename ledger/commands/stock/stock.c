/*
 * stock.c - loads and saves stock levels, and checks whether a stock level has enough units for a
 * line of a command. See stock.h. A stock level is one SKU in one warehouse, and its "slot" is its
 * decoded copy in memory.
 */
#include "commands/stock/stock.h"

#include <assert.h>

#include "commands/admin/warehouse.h"
#include "commands/guard.h"
#include "commands/lots/lot_sweep.h"
#include "commands/orders/cover.h"
#include "records/store_access.h"

/* Reads a stock level into `slot`, which must be zeroed except for its key. Only a slot that
 * `may_change` gets the record's hash and alert state. */
static inline void read_stock(struct ledger *ledger, const struct ledger_key *key,
                              struct stock_slot *slot, bool may_change)
{
    struct bytes value;
    bool disabled =
        ledger->state.has_disabled_warehouse && ledger_is_disabled(ledger, slot->key.warehouse);
    slot->found = ledger_get(ledger, key, &value) &&
                  stored_stock_decode(&ledger->times, value, &slot->record, &ledger->error);
    if (!slot->found) { /* a failed decode may have set some fields */
        slot->record = (struct stock_record){0};
    }
    slot->record.disabled = disabled;
    if (slot->found && may_change) {
        slot->hash = ledger_record_hash(key, value);
        slot->is_low = stock_is_low(&slot->record);
        slot->is_overcommitted = stock_overcommitted(&slot->record) > 0;
        slot->in_stock = stock_available(&slot->record) > 0;
        slot->to_cover = stock_is_to_cover(&slot->record);
    }
}

/* Returns the cached slot, and reads it from the store on first use. If `refreshes_lots` is set and
 * a command is running (ledger->result is set), that first read also brings the level's lots up to
 * date. The guard records those writes, so that they can be rolled back (guard.h). */
static inline struct stock_slot *load_stock(struct ledger *ledger, struct stock_key level,
                                            bool refreshes_lots)
{
    struct ledger_key key;
    ledger_key_stock(&key, level);
    struct cache_entry entry = record_cache_entry(&ledger->cache, &key, sizeof(struct stock_slot));
    struct stock_slot *slot = entry.slot;
    if (entry.is_new) { /* the cache's copy of the key begins with the SKU */
        slot->key = (struct stock_key){bytes_of(ledger_key_bytes(entry.key).data, level.sku.len),
                                       level.warehouse};
        slot->record_key = entry.key;
        read_stock(ledger, &key, slot, true);
        if (slot->record.has_lots != 0 && refreshes_lots && ledger->result != NULL) {
            ledger_begin_guard(ledger);
            ledger_refresh_lots(ledger, slot, NULL);
            ledger_check_lot_budget(ledger);
        }
    }
    return slot;
}

struct stock_slot *ledger_load_stock(struct ledger *ledger, struct stock_key level)
{
    return load_stock(ledger, level, true);
}

struct stock_slot *ledger_load_stock_as_stored(struct ledger *ledger, struct stock_key level)
{
    return load_stock(ledger, level, false);
}

void ledger_read_stock(struct ledger *ledger, struct stock_key level, struct stock_slot *slot)
{
    struct ledger_key key;
    *slot = (struct stock_slot){.key = level};
    read_stock(ledger, ledger_key_stock(&key, level), slot, false);
}

void ledger_save_stock(struct ledger *ledger, struct stock_slot *slot)
{
    slot->record.updated_ms = ledger_now_ms(ledger);
    slot->record.last_index = ledger->index;
    ledger_save_stock_bookkeeping(ledger, slot);
}

void ledger_save_stock_bookkeeping(struct ledger *ledger, struct stock_slot *slot)
{
    assert(slot->record_key != NULL);
    struct buffer *value = ledger_encode_buffer(ledger);
    stored_stock_encode(&ledger->times, value, &slot->record);
    ledger_put(ledger, slot->record_key, slot->found ? &slot->hash : NULL, buffer_bytes(value),
               &slot->hash);
    slot->found = true;
    /* Maintain the index of stock levels that have free units with which to fill ("cover") their
     * backorders. */
    if (slot->to_cover != stock_is_to_cover(&slot->record)) {
        ledger_update_to_cover_row(ledger, slot);
    }
}

bool ledger_check_last_index(const struct ledger_command *command, const struct stock_slot *slot,
                             struct ledger_result *result)
{
    if (command->has_expected_last_index &&
        command->expected_last_index != slot->record.last_index) {
        result->message = "the stock level has changed since it was read; read it again, and use a "
                          "new request id";
        return false;
    }
    return true;
}

void ledger_note_counted(const struct ledger *ledger, struct stock_slot *slot, bool changes)
{
    assert(slot->found);
    if (ledger_has(ledger, FEATURE_EXTENDED_STOCK)) {
        slot->record.counted_ms = ledger_now_ms(ledger);
        /* If the command is about to change on_hand, store the version after that change. */
        slot->record.counted_version = slot->record.version + changes;
    }
}

void ledger_result_stock(struct ledger_result *result, const struct ledger_command *command,
                         const struct stock_slot *slot)
{
    result->has_stock = slot->found;
    result->stock_sku = command->sku;
    result->stock_warehouse = ledger_warehouse(command->warehouse);
    result->stock = slot->record;
}

/* ---- checks ---- */

void ledger_check_line_available(struct summed_line *line, int64_t available)
{
    assert(line->stock != NULL);
    line->available = line->stock->found && available > 0 ? available : 0;
    if (!line->stock->found) {
        line->reason = LEDGER_SKU_NOT_FOUND;
    } else if (line->quantity > available) {
        line->reason = LEDGER_INSUFFICIENT_STOCK;
    }
}

void ledger_check_line_replacing(struct summed_line *line, struct own_units own)
{
    assert(line->stock != NULL && own.held >= 0 && own.backordered >= 0);
    struct stock_record after_release = line->stock->record;
    after_release.reserved -= own.held;
    after_release.backordered -= own.backordered;
    /* Sales channel quotas withhold units from orders. `unprotected` is the part that this order
     * may take. */
    after_release.quota_remaining -= own.unprotected;
    ledger_check_line_available(line, stock_available_if_enabled(&after_release));
    if (after_release.retired) {
        line->reason = LEDGER_SKU_NOT_FOUND;
    }
}

void ledger_check_line_hold(struct summed_line *line, struct own_units own)
{
    if (line->quantity <= own.held) {
        return; /* the order already holds these units, and can always keep them */
    }
    ledger_check_line_replacing(line, own);
    if (line->stock->record.disabled && line->reason != LEDGER_SKU_NOT_FOUND) {
        line->available = 0;
        line->reason = LEDGER_WAREHOUSE_DISABLED;
    }
    line->available = line->available > own.held ? line->available : own.held;
}
