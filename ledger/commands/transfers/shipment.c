/*
 * shipment.c - transfers that take time: ShipTransfer, ReceiveTransfer, CancelTransfer.
 *
 * Shipped units leave their source and count as `incoming` at the destination until they are
 * received, at once or in parts. A delivery from outside has no source. Cancelling returns the
 * units that are still in transit to their source.
 *
 * A transfer has a record while any of it is in transit. History rows carry its id.
 */
#include <assert.h>

#include "base/planted.h"
#include "commands/command.h"
#include "commands/command_lines.h"
#include "commands/stock/stock.h"
#include "commands/transfers/transfer.h"
#include "records/store_access.h"

struct shipment {
    struct ledger *ledger;
    const struct ledger_command *command;
    struct ledger_result *result;
    struct transfer_slot *transfer;
    struct line_set *lines;
    struct stock_slot *sources; /* parallel to lines */
};

static void load_transfer(struct ledger *ledger, struct bytes id, struct transfer_slot *transfer)
{
    struct ledger_key key;
    struct bytes value;
    transfer->record = (struct transfer_record){0};
    transfer->found = ledger_get(ledger, ledger_key_transfer(&key, id), &value);
    if (transfer->found) {
        buffer_clear(&transfer->bytes);
        buffer_append_bytes(&transfer->bytes, value);
        transfer->hash = ledger_record_hash(&key, value);
        transfer->found = transfer_record_decode(buffer_bytes(&transfer->bytes), &transfer->record,
                                                 &transfer->lines, &ledger->error);
        ledger_touch(ledger, transfer->record.line_count);
    }
}

/* Drops the lines that have nothing in transit, and the record with the last of them. */
static void save_transfer(struct ledger *ledger, struct bytes id, struct transfer_slot *transfer)
{
    struct ledger_key key;
    ledger_key_transfer(&key, id);
    uint32_t kept = 0;
    for (uint32_t i = 0; i < transfer->record.line_count; i++) {
        if (transfer->lines.items[i].quantity > 0) {
            transfer->lines.items[kept++] = transfer->lines.items[i];
        }
    }
    transfer->record.lines = transfer->lines.items;
    transfer->record.line_count = kept;
    if (kept == 0) {
        ledger_remove(ledger, &key, transfer->hash);
        return;
    }
    struct buffer *value = ledger_value(ledger);
    transfer_record_encode(value, &transfer->record);
    ledger_put(ledger, &key, transfer->found ? &transfer->hash : NULL, buffer_bytes(value), NULL);
}

/* The lines are those of the command or, if it has none, everything in transit. */
static struct shipment begin(struct ledger *ledger, const struct ledger_command *command,
                             struct ledger_result *result)
{
    struct transfer_slot *transfer = &ledger->transfer;
    struct line_set *lines = ledger_command_lines(ledger, command);
    load_transfer(ledger, command->transfer_id, transfer);
    if (lines->count == 0 && transfer->found) {
        line_set_start(lines, transfer->record.line_count);
        for (uint32_t i = 0; i < transfer->record.line_count; i++) {
            const struct transfer_line *line = &transfer->record.lines[i];
            line_set_add(lines, line->sku, line->warehouse, line->quantity);
        }
    }
    return (struct shipment){ledger,   command, result,
                             transfer, lines,   ledger_stock_slots(ledger, lines)};
}

static enum ledger_verdict refuse_unknown(struct shipment *shipment)
{
    shipment->result->words = "no transfer with this id is in transit";
    return LEDGER_TRANSFER_STATE;
}

static struct stock_change movement(const struct shipment *shipment, enum history_op op,
                                    int64_t on_hand)
{
    return (struct stock_change){.op = op,
                                 .on_hand = on_hand,
                                 .order_id = shipment->command->transfer_id,
                                 .command = shipment->command};
}

static void change_source(struct shipment *shipment, uint32_t i, enum history_op op, int64_t units)
{
    const struct summed_line *line = &shipment->lines->items[i];
    const struct stock_change change = movement(shipment, op, units);
    if (!shipment->transfer->record.from_outside) {
        ledger_change_stock(shipment->ledger, line->sku, line->warehouse, &shipment->sources[i],
                            &change);
    }
}

/* The first incoming units create the destination's stock level, with a history row. */
static void change_target(struct shipment *shipment, struct bytes sku, int64_t incoming,
                          int64_t received)
{
    struct ledger *ledger = shipment->ledger;
    const struct transfer_record *transfer = &shipment->transfer->record;
    const struct stock_change change = movement(shipment, HISTORY_TRANSFER_IN, received);
    struct stock_slot target;
    ledger_load_stock(ledger, sku, transfer->to_warehouse, &target);
    target.record.incoming += incoming;
    ledger_expect(ledger, sku, transfer->to_warehouse, transfer->expected_ms, incoming);
    if (target.found && received == 0) {
        ledger_save_stock(ledger, sku, transfer->to_warehouse, &target);
    } else {
        ledger_change_stock(ledger, sku, transfer->to_warehouse, &target, &change);
    }
}

/* ---- ShipTransfer ---- */

static enum ledger_verdict check_ship(struct shipment *shipment)
{
    if (shipment->transfer->found) {
        shipment->result->words = "a transfer with this id is already in transit";
        return LEDGER_ALREADY_EXISTS;
    }
    return ledger_check_departure(shipment->ledger, shipment->command, shipment->lines,
                                  shipment->sources, shipment->result);
}

static void apply_ship(struct shipment *shipment)
{
    const struct ledger_command *command = shipment->command;
    struct transfer_slot *transfer = shipment->transfer;
    uint32_t count = shipment->lines->count;
    assert(!transfer->found && count > 0);
    transfer->lines.items = array_grow(transfer->lines.items, &transfer->lines.capacity, count,
                                       sizeof *transfer->lines.items);
    transfer->record = (struct transfer_record){
        .to_warehouse = ledger_warehouse(command->to_warehouse),
        .from_outside = command->from_outside,
        .created_ms = ledger_now_ms(shipment->ledger),
        .expected_ms = command->expected_at_ms,
        .actor = command->actor,
        .reason = command->reason,
        .line_count = count,
    };
    for (uint32_t i = 0; i < count; i++) {
        const struct summed_line *line = &shipment->lines->items[i];
        transfer->lines.items[i] =
            (struct transfer_line){line->sku, line->warehouse, line->quantity};
        change_source(shipment, i, HISTORY_TRANSFER_OUT, -line->quantity);
        change_target(shipment, line->sku, line->quantity, 0);
    }
    save_transfer(shipment->ledger, command->transfer_id, transfer);
}

void ledger_execute_ship_transfer(struct ledger *ledger, const struct ledger_command *command,
                                  struct ledger_result *result)
{
    struct shipment shipment = begin(ledger, command, result);
    result->verdict = check_ship(&shipment);
    if (ledger_should_apply(ledger, result)) {
        apply_ship(&shipment);
    }
}

/* ---- ReceiveTransfer ---- */

/* The transfer's line, or NULL. Both lists are sorted and are walked together. */
static struct transfer_line *find_line(struct transfer_slot *transfer, uint32_t *at,
                                       const struct summed_line *line)
{
    for (; *at < transfer->record.line_count; ++*at) {
        struct transfer_line *here = &transfer->lines.items[*at];
        int compared = stock_compare(here->sku, here->warehouse, line->sku, line->warehouse);
        if (compared >= 0) {
            return compared == 0 ? here : NULL;
        }
    }
    return NULL;
}

static enum ledger_verdict check_receive(struct shipment *shipment)
{
    struct line_set *lines = shipment->lines;
    int64_t room = 0;
    uint32_t at = 0;
    if (!shipment->transfer->found) {
        return refuse_unknown(shipment);
    }
    for (uint32_t i = 0; i < lines->count; i++) {
        struct summed_line *line = &lines->items[i];
        const struct transfer_line *shipped = find_line(shipment->transfer, &at, line);
        if (line_set_begins_sku(lines, i)) {
            struct stock_slot target;
            ledger_load_stock(shipment->ledger, line->sku, shipment->transfer->record.to_warehouse,
                              &target);
            room = LIMIT_QUANTITY - target.record.on_hand;
        }
        line->available = shipped != NULL ? shipped->quantity : 0;
        if (line->quantity > line->available) {
            line->reason = LEDGER_QUANTITY_EXCEEDS_OPEN;
        }
        room = line_check_room(line, room);
    }
    enum ledger_verdict verdict = ledger_lines_verdict(shipment->ledger, lines, shipment->result);
    if (verdict == LEDGER_QUANTITY_EXCEEDS_OPEN) {
        shipment->result->words = "a line receives more units than are in transit";
    }
    return verdict;
}

static void apply_receive(struct shipment *shipment)
{
    uint32_t at = 0;
    for (uint32_t i = 0; i < shipment->lines->count; i++) {
        const struct summed_line *line = &shipment->lines->items[i];
        struct transfer_line *shipped = find_line(shipment->transfer, &at, line);
        int64_t arrived = PLANTED(TRANSFER_STAYS_ON_ITS_WAY) ? 0 : line->quantity;
        assert(shipped != NULL && shipped->quantity >= line->quantity);
        shipped->quantity -= arrived;
        change_target(shipment, line->sku, -arrived, line->quantity);
    }
    save_transfer(shipment->ledger, shipment->command->transfer_id, shipment->transfer);
}

void ledger_execute_receive_transfer(struct ledger *ledger, const struct ledger_command *command,
                                     struct ledger_result *result)
{
    struct shipment shipment = begin(ledger, command, result);
    result->verdict = check_receive(&shipment);
    if (ledger_should_apply(ledger, result)) {
        apply_receive(&shipment);
    }
}

/* ---- CancelTransfer ---- */

static enum ledger_verdict check_cancel(struct shipment *shipment)
{
    if (!shipment->transfer->found) {
        return refuse_unknown(shipment);
    }
    if (shipment->transfer->record.from_outside) {
        return LEDGER_OK;
    }
    shipment->sources = ledger_load_stocks(shipment->ledger, shipment->lines);
    for (uint32_t i = 0; i < shipment->lines->count; i++) {
        line_check_room(&shipment->lines->items[i],
                        LIMIT_QUANTITY - shipment->sources[i].record.on_hand);
    }
    return ledger_lines_verdict(shipment->ledger, shipment->lines, shipment->result);
}

static void apply_cancel(struct shipment *shipment)
{
    assert(shipment->lines->count == shipment->transfer->record.line_count);
    for (uint32_t i = 0; i < shipment->lines->count; i++) {
        const struct summed_line *line = &shipment->lines->items[i];
        shipment->transfer->lines.items[i].quantity = 0;
        change_source(shipment, i, HISTORY_TRANSFER_IN, line->quantity);
        change_target(shipment, line->sku, -line->quantity, 0);
    }
    save_transfer(shipment->ledger, shipment->command->transfer_id, shipment->transfer);
}

void ledger_execute_cancel_transfer(struct ledger *ledger, const struct ledger_command *command,
                                    struct ledger_result *result)
{
    struct shipment shipment = begin(ledger, command, result);
    result->verdict = check_cancel(&shipment);
    if (ledger_should_apply(ledger, result)) {
        apply_cancel(&shipment);
    }
}
