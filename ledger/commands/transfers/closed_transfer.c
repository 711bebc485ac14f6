/* closed_transfer.c - see closed_transfer.h. */
#include "commands/transfers/closed_transfer.h"

#include "records/store_access.h"

/* Returns false if no closed transfer has the id. The record is valid until the next store read. */
static bool read_closed_transfer(struct ledger *ledger, struct bytes id,
                                 struct transfer_record *transfer)
{
    struct ledger_key key;
    struct bytes value;
    ledger_key_of(&key, LEDGER_KIND_CLOSED_TRANSFER, id);
    return ledger_get(ledger, &key, &value) &&
           transfer_record_decode(value, transfer, &ledger->decoded_transfer_lines, &ledger->error);
}

/* Returns whether the transfer is a supplier's delivery to `warehouse` that has received units. */
static bool has_delivered(const struct transfer_record *transfer, uint32_t warehouse)
{
    if (!transfer->from_outside || transfer->to_warehouse != warehouse) {
        return false;
    }
    for (uint32_t i = 0; i < transfer->line_count; i++) {
        if (transfer->lines[i].received > 0) {
            return true;
        }
    }
    return false;
}

static bool is_retained(const struct ledger *ledger, struct earlier_delivery delivery)
{
    return delivery.purge_ms > ledger_retention_now_ms(ledger);
}

static void carry_delivery(const struct ledger *ledger, const struct transfer_record *next,
                           struct earlier_delivery delivery, struct buffer *list)
{
    if (is_retained(ledger, delivery) && !has_delivered(next, delivery.warehouse)) {
        earlier_delivery_write(list, delivery);
    }
}

/* Returns the earlier_deliveries of `next`, which replaces `previous`. The record cache owns them.
 */
static struct bytes carry_deliveries(struct ledger *ledger, const struct transfer_record *previous,
                                     const struct transfer_record *next)
{
    struct buffer *list = ledger_encode_buffer(ledger);
    struct earlier_delivery delivery;
    if (has_delivered(previous, previous->to_warehouse)) {
        delivery = (struct earlier_delivery){previous->to_warehouse, previous->purge_ms};
        carry_delivery(ledger, next, delivery, list);
    }
    for (struct reader in = reader_of(previous->earlier_deliveries);
         list->len < EARLIER_DELIVERIES_MAX_BYTES && earlier_delivery_next(&in, &delivery);) {
        carry_delivery(ledger, next, delivery, list);
    }
    return record_cache_copy(&ledger->cache, buffer_bytes(list));
}

void ledger_store_closed_transfer(struct ledger *ledger, struct bytes id,
                                  struct transfer_record *transfer)
{
    struct transfer_record previous;
    struct ledger_key key;
    if (read_closed_transfer(ledger, id, &previous)) {
        if (ledger_has(ledger, FEATURE_UNIQUE_DELIVERIES)) {
            transfer->earlier_deliveries = carry_deliveries(ledger, &previous, transfer);
        }
        ledger_key_purge(&key, previous.purge_ms, LEDGER_KIND_CLOSED_TRANSFER, id);
        ledger_remove_row(ledger, &key);
    }
    transfer->closed_ms = ledger_now_ms(ledger);
    transfer->purge_ms = ledger_retention_now_ms(ledger) + ledger->state.settings.order_retention;
    struct buffer *encoded = ledger_encode_buffer(ledger);
    stored_transfer_encode(&ledger->times, encoded, transfer);
    ledger_key_of(&key, LEDGER_KIND_CLOSED_TRANSFER, id);
    ledger_overwrite(ledger, &key, buffer_bytes(encoded));
    ledger_schedule_purge(ledger, LEDGER_KIND_CLOSED_TRANSFER, id, transfer->purge_ms);
}

bool ledger_repeats_delivery(struct ledger *ledger, const struct ledger_command *command)
{
    const uint32_t warehouse = ledger_warehouse(command->to_warehouse);
    struct transfer_record closed;
    struct earlier_delivery delivery;
    if (!command->from_outside || command->reuse_id ||
        !read_closed_transfer(ledger, command->transfer_id, &closed)) {
        return false;
    }
    if (ledger_has(ledger, FEATURE_UNIQUE_DELIVERIES)) {
        ledger_touch(ledger, closed.line_count);
    }
    for (struct reader in = reader_of(closed.earlier_deliveries);
         earlier_delivery_next(&in, &delivery);) {
        if (delivery.warehouse == warehouse && is_retained(ledger, delivery)) {
            return true;
        }
    }
    return has_delivered(&closed, warehouse);
}
