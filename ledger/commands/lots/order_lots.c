/*
 * order_lots.c - the limits on the lots of one order. See order_lots.h.
 */
#include "commands/lots/order_lots.h"

#include "commands/guard.h"
#include "commands/lots/lot_list.h"

static void keep_only_pins(struct ledger *ledger, struct order_line *line)
{
    struct lot_list list;
    lot_list_decode(&list, line->lots);
    for (uint32_t i = 0; i < list.count; i++) {
        struct lot_units *item = &list.items[i];
        line->departure.has_unlisted_lots |= item->quantity != 0;
        *item = (struct lot_units){.lot = item->lot, .pinned = item->pinned};
    }
    line->lots = lot_list_encode(ledger, &list);
}

void ledger_fit_order_lots(struct ledger *ledger, struct order_slot *order)
{
    size_t bytes = 0;
    for (uint32_t i = 0; i < order->record.line_count; i++) {
        bytes += lot_list_maximum_bytes(order->lines[i].lots);
    }
    if (order->found && ledger_has(ledger, FEATURE_BOUNDED_LOTS)) {
        for (uint32_t i = order->record.line_count; i > 0 && bytes > LIMIT_DOCUMENT_LOT_BYTES;
             i--) {
            struct order_line *line = &order->lines[i - 1];
            bytes -= lot_list_maximum_bytes(line->lots);
            keep_only_pins(ledger, line);
            bytes += lot_list_maximum_bytes(line->lots);
        }
    }
    ledger_check_document_lots(ledger, bytes);
}

static bool has_pins(const struct order_line *line)
{
    struct lot_units item;
    for (struct reader in = reader_of(line->lots); lot_units_next(&in, &item);) {
        if (item.pinned != 0) {
            return true;
        }
    }
    return false;
}

void ledger_check_pinned_lines(struct ledger *ledger, const struct order_slot *order)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < order->record.line_count; i++) {
        count += has_pins(&order->lines[i]);
    }
    if (count > LIMIT_PINNED_LINES && ledger_has(ledger, FEATURE_BOUNDED_LOTS)) {
        ledger_refuse(ledger, (struct ledger_failed_line){.reason = LEDGER_LIMIT_EXCEEDED},
                      "more than %d lines of the order would be pinned to lots; divide the order",
                      LIMIT_PINNED_LINES);
    }
}
