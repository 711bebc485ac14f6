/*
 * shipment.c - transfers with a transit phase: ShipTransfer, ReceiveTransfer and CancelTransfer.
 *
 * Shipped units leave their source and count as `incoming` at the destination until they are
 * received, at once or in parts. A delivery from a supplier (`from_outside`) has no source
 * warehouse. Cancelling returns the units that are still in transit to their source, or writes them
 * off as lost.
 *
 * closed_transfer.c keeps closed transfers. History rows carry the transfer id.
 */
#include <assert.h>

#include "base/planted.h"
#include "commands/command.h"
#include "commands/command_lines.h"
#include "commands/guard.h"
#include "commands/lots/lot_list.h"
#include "commands/stock/arrival.h"
#include "commands/stock/retirement.h"
#include "commands/transfers/closed_transfer.h"
#include "commands/transfers/transfer.h"
#include "records/store_access.h"

struct shipment {
    struct ledger *ledger;
    const struct ledger_command *command;
    struct ledger_result *result;
    struct transfer_slot *transfer;
    struct line_set *lines;
};

static struct transfer_slot *load_transfer(struct ledger *ledger, struct bytes id)
{
    struct ledger_key key;
    struct bytes value;
    struct cache_entry entry = record_cache_entry(&ledger->cache, ledger_key_transfer(&key, id),
                                                  sizeof(struct transfer_slot));
    struct transfer_slot *transfer = entry.slot;
    struct transfer_record *record = &transfer->record;
    if (entry.is_new && ledger_get_copy(ledger, &key, &value, &transfer->hash) &&
        stored_transfer_decode(&ledger->times, value, record, &ledger->decoded_transfer_lines,
                               &ledger->error)) {
        size_t bytes = record->line_count * sizeof *transfer->lines;
        transfer->lines = record_cache_allocate(&ledger->cache, bytes);
        for (uint32_t i = 0; i < record->line_count; i++) {
            transfer->lines[i] = record->lines[i];
            if (transfer->lines[i].lots.len != 0) {
                /* A rule for lots may refuse the command midway, so prepare for a rollback. */
                ledger_begin_guard(ledger);
            }
        }
        record->lines = transfer->lines;
        transfer->found = true;
        ledger_touch(ledger, record->line_count);
    }
    return transfer;
}

/* Saves the transfer, or closes it if no units remain in transit. Before ledger version 4
 * (has_progress is false), finished lines are dropped, and a closed transfer is not kept. */
static void save_transfer(struct ledger *ledger, struct bytes id, struct transfer_slot *transfer)
{
    struct transfer_record *record = &transfer->record;
    struct ledger_key key;
    bool in_transit = false;
    uint32_t kept = 0;
    record->has_progress = ledger_has(ledger, FEATURE_TRANSFER_PROGRESS);
    for (uint32_t i = 0; i < record->line_count; i++) {
        in_transit = in_transit || transfer->lines[i].quantity > 0;
        if (record->has_progress || transfer->lines[i].quantity > 0) {
            transfer->lines[kept++] = transfer->lines[i];
        }
    }
    record->lines = transfer->lines;
    record->line_count = kept;
    ledger_key_transfer(&key, id);
    if (in_transit) {
        struct buffer *value = ledger_encode_buffer(ledger);
        stored_transfer_encode(&ledger->times, value, record);
        ledger_put(ledger, &key, transfer->found ? &transfer->hash : NULL, buffer_bytes(value),
                   &transfer->hash);
        transfer->found = true;
        return;
    }
    assert(transfer->found); /* a new transfer has units in transit */
    ledger_remove(ledger, &key, transfer->hash);
    transfer->found = false;
    if (record->has_progress) {
        ledger_store_closed_transfer(ledger, id, record);
    }
}

/* Builds the command's context. If the command has no lines, selects all units in transit. */
static struct shipment begin_shipment(struct ledger *ledger, const struct ledger_command *command,
                                      struct ledger_result *result)
{
    struct transfer_slot *transfer = load_transfer(ledger, command->transfer_id);
    struct line_set *lines = ledger_command_lines(ledger, command);
    if (lines->count == 0 && transfer->found) {
        line_set_start(lines, transfer->record.line_count);
        for (uint32_t i = 0; i < transfer->record.line_count; i++) {
            const struct transfer_line *line = &transfer->record.lines[i];
            if (line->quantity > 0) {
                line_set_add(lines, line->sku, line->warehouse, line->quantity);
            }
        }
    }
    return (struct shipment){ledger, command, result, transfer, lines};
}

/* Returns whether the transfer that the command refers to is in transit. If the command had to wait
 * for approval, asked_ms is when it was sent. A transfer that was created after that time merely
 * reuses the id, and does not count. */
static bool is_in_transit(const struct shipment *shipment)
{
    int64_t asked_ms = shipment->command->asked_ms;
    return shipment->transfer->found &&
           (asked_ms == 0 || shipment->transfer->record.created_ms <= asked_ms);
}

static enum ledger_verdict refuse_unknown(struct shipment *shipment)
{
    shipment->result->message = "no transfer with this id is in transit";
    return LEDGER_TRANSFER_STATE;
}

/* Builds a posting (a change of one stock level) that adds `units` to on_hand. */
static struct posting make_posting(const struct shipment *shipment, struct stock_key level,
                                   enum history_op op, int64_t units)
{
    return (struct posting){.stock = ledger_load_stock(shipment->ledger, level),
                            .op = op,
                            .change.on_hand = units,
                            .document = shipment->command->transfer_id,
                            .command = shipment->command};
}

/* Adds `units` of a transfer line to the stock in `warehouse`. Call it before subtracting them from
 * shipped->quantity. */
static void post_arrival(struct shipment *shipment, struct transfer_line *shipped,
                         uint32_t warehouse, int64_t units)
{
    const struct transfer_record *transfer = &shipment->transfer->record;
    struct arrival arrival = {.posting = make_posting(shipment,
                                                      (struct stock_key){shipped->sku, warehouse},
                                                      HISTORY_TRANSFER_IN, units),
                              .condition = shipment->command->condition};
    if (arrival.condition == LEDGER_CONDITION_UNSPECIFIED) {
        arrival.condition = (enum ledger_condition)transfer->condition;
    }
    arrival.posting.from_outside = transfer->from_outside;
    if (!transfer->from_outside) {
        legacy_inherit_retirement(shipment->ledger, shipment->command, STOCK_KEY_OF(shipped),
                                  warehouse);
        arrival.departure = &shipped->departure;
        arrival.source = STOCK_KEY_OF(shipped);
        arrival.away = shipped->quantity;
        arrival.posting.line_lots = &shipped->lots;
    }
    ledger_post_arrival(shipment->ledger, arrival);
}

/* Changes `incoming` at the destination. If the stock level does not exist, creates it and writes a
 * history row. */
static void change_incoming(struct shipment *shipment, struct bytes sku, int64_t incoming)
{
    struct ledger *ledger = shipment->ledger;
    const struct transfer_record *transfer = &shipment->transfer->record;
    const struct stock_key level = {sku, transfer->to_warehouse};
    struct stock_slot *target = ledger_load_stock(ledger, level);
    target->record.incoming += incoming;
    ledger_change_arrivals(ledger, level, transfer->expected_ms, incoming);
    if (target->found) {
        ledger_save_stock(ledger, target);
        return;
    }
    const struct posting creation = make_posting(
        shipment, level,
        ledger_has(ledger, FEATURE_AVAILABILITY_HISTORY) ? HISTORY_CREATE : HISTORY_TRANSFER_IN, 0);
    ledger_post(ledger, &creation);
}

/* ---- ShipTransfer ---- */

static enum ledger_verdict check_ship(struct shipment *shipment)
{
    struct ledger *ledger = shipment->ledger;
    if (shipment->transfer->found) {
        shipment->result->message = "a transfer with this id is already in transit";
        return LEDGER_ALREADY_EXISTS;
    }
    if (ledger_has(ledger, FEATURE_UNIQUE_DELIVERIES) &&
        ledger_repeats_delivery(ledger, shipment->command)) {
        shipment->result->message =
            "the warehouse has already received a delivery with this id; if this is a further "
            "installment, send it with reuse_id and a new request id";
        return LEDGER_ALREADY_EXISTS;
    }
    if (ledger_precedes(ledger, FEATURE_UNIQUE_DELIVERIES) &&
        ledger_repeats_delivery(ledger, shipment->command)) {
        ledger_note_upcoming(ledger, UPCOMING_DELIVERY);
    }
    return ledger_check_departure(ledger, shipment->command, shipment->lines, shipment->result);
}

static void apply_ship(struct shipment *shipment)
{
    const struct ledger_command *command = shipment->command;
    struct transfer_slot *transfer = shipment->transfer;
    uint32_t count = shipment->lines->count;
    size_t lot_bytes = 0;
    assert(!transfer->found && count > 0);
    transfer->lines =
        record_cache_allocate(&shipment->ledger->cache, count * sizeof *transfer->lines);
    transfer->record = (struct transfer_record){
        .to_warehouse = ledger_warehouse(command->to_warehouse),
        .from_outside = command->from_outside,
        .created_ms = ledger_now_ms(shipment->ledger),
        .expected_ms = command->expected_at_ms,
        .condition =
            command->from_condition > LEDGER_SELLABLE ? (uint8_t)command->from_condition : 0,
        .actor = command->actor,
        .reason = command->reason,
        .line_count = count,
    };
    for (uint32_t i = 0; i < count; i++) {
        const struct summed_line *line = &shipment->lines->items[i];
        transfer->lines[i] = (struct transfer_line){.sku = line->sku,
                                                    .warehouse = line->warehouse,
                                                    .quantity = line->quantity,
                                                    .shipped = line->quantity};
        if (!command->from_outside) {
            legacy_inherit_retirement(shipment->ledger, command, STOCK_KEY_OF(line),
                                      transfer->record.to_warehouse);
            transfer->lines[i].departure =
                ledger_post_departure(shipment->ledger, command, line, &transfer->lines[i].lots);
            lot_bytes += lot_list_maximum_bytes(transfer->lines[i].lots);
            ledger_change_lot_arrivals(shipment->ledger, &transfer->record, &transfer->lines[i], 1);
        }
        change_incoming(shipment, line->sku, line->quantity);
    }
    ledger_check_document_lots(shipment->ledger, lot_bytes);
    save_transfer(shipment->ledger, command->transfer_id, transfer);
}

void ledger_execute_ship_transfer(struct ledger *ledger, const struct ledger_command *command,
                                  struct ledger_result *result)
{
    struct shipment shipment = begin_shipment(ledger, command, result);
    result->verdict = check_ship(&shipment);
    if (ledger_should_apply(ledger, result)) {
        apply_ship(&shipment);
    }
}

/* ---- ReceiveTransfer ---- */

/* Returns the transfer's line for the same stock level, or NULL. The search starts at index *at and
 * advances it, so lines must be looked up in ascending order. */
static struct transfer_line *find_line(struct transfer_slot *transfer, uint32_t *at,
                                       const struct summed_line *line)
{
    for (; *at < transfer->record.line_count; ++*at) {
        struct transfer_line *candidate = &transfer->lines[*at];
        int compared = stock_compare(STOCK_KEY_OF(candidate), STOCK_KEY_OF(line));
        if (compared >= 0) {
            return compared == 0 ? candidate : NULL;
        }
    }
    return NULL;
}

static enum ledger_verdict check_receive(struct shipment *shipment)
{
    struct line_set *lines = shipment->lines;
    int64_t headroom = 0;
    uint32_t at = 0;
    uint32_t to = ledger_destination(shipment->command, shipment->transfer->record.to_warehouse);
    if (!is_in_transit(shipment)) {
        return refuse_unknown(shipment);
    }
    for (uint32_t i = 0; i < lines->count; i++) {
        struct summed_line *line = &lines->items[i];
        const struct transfer_line *shipped = find_line(shipment->transfer, &at, line);
        /* All lines of a SKU arrive in the same stock level, so they share one `headroom`. That is
         * the amount by which on_hand can still grow. */
        if (line_set_begins_sku(lines, i)) {
            const struct stock_key target = {line->sku, to};
            headroom = LIMIT_QUANTITY - ledger_load_stock(shipment->ledger, target)->record.on_hand;
        }
        line->available = shipped != NULL ? shipped->quantity : 0;
        if (line->quantity > line->available) {
            line->reason = LEDGER_QUANTITY_EXCEEDS_OPEN;
        }
        headroom = line_check_capacity(line, headroom);
    }
    enum ledger_verdict verdict = ledger_lines_verdict(shipment->ledger, lines, shipment->result);
    if (verdict == LEDGER_QUANTITY_EXCEEDS_OPEN) {
        shipment->result->message = "a line receives more units than are in transit";
    }
    return verdict;
}

static void apply_receive(struct shipment *shipment)
{
    uint32_t to = ledger_destination(shipment->command, shipment->transfer->record.to_warehouse);
    uint32_t at = 0;
    for (uint32_t i = 0; i < shipment->lines->count; i++) {
        const struct summed_line *line = &shipment->lines->items[i];
        struct transfer_line *shipped = find_line(shipment->transfer, &at, line);
        /* PLANTED is a deliberate bug, enabled only to verify that the tests detect it. */
        int64_t arrived = PLANTED(TRANSFER_STAYS_ON_ITS_WAY) ? 0 : line->quantity;
        assert(shipped != NULL && shipped->quantity >= line->quantity);
        change_incoming(shipment, line->sku, -arrived);
        ledger_change_lot_arrivals(shipment->ledger, &shipment->transfer->record, shipped, -1);
        post_arrival(shipment, shipped, to, line->quantity);
        shipped->quantity -= arrived;
        shipped->received += arrived;
        ledger_change_lot_arrivals(shipment->ledger, &shipment->transfer->record, shipped, 1);
    }
    save_transfer(shipment->ledger, shipment->command->transfer_id, shipment->transfer);
}

void ledger_execute_receive_transfer(struct ledger *ledger, const struct ledger_command *command,
                                     struct ledger_result *result)
{
    struct shipment shipment = begin_shipment(ledger, command, result);
    if (command->occurred_at_ms != 0 && ledger_has(ledger, FEATURE_RECEIPT_FOLLOWS_SHIPMENT)) {
        ledger_begin_guard(ledger); /* see check_receipt_time in stock/arrival.c */
    }
    result->verdict = check_receive(&shipment);
    if (ledger_should_apply(ledger, result)) {
        apply_receive(&shipment);
    }
}

/* ---- CancelTransfer ---- */

static enum ledger_verdict check_cancel(struct shipment *shipment)
{
    if (!is_in_transit(shipment)) {
        return refuse_unknown(shipment);
    }
    if (shipment->transfer->record.from_outside || shipment->command->lost) {
        return LEDGER_OK;
    }
    ledger_load_stocks(shipment->ledger, shipment->lines);
    for (uint32_t i = 0; i < shipment->lines->count; i++) {
        struct summed_line *line = &shipment->lines->items[i];
        line_check_capacity(line, LIMIT_QUANTITY - line->stock->record.on_hand);
    }
    return ledger_lines_verdict(shipment->ledger, shipment->lines, shipment->result);
}

static void apply_cancel(struct shipment *shipment)
{
    const struct transfer_record *transfer = &shipment->transfer->record;
    uint32_t at = 0;
    for (uint32_t i = 0; i < shipment->lines->count; i++) {
        const struct summed_line *line = &shipment->lines->items[i];
        struct transfer_line *shipped = find_line(shipment->transfer, &at, line);
        assert(shipped != NULL && shipped->quantity == line->quantity);
        ledger_change_lot_arrivals(shipment->ledger, transfer, shipped, -1);
        if (shipment->command->lost) {
            /* Record the loss at the source, or at the destination for a delivery from outside. */
            shipped->lost = line->quantity;
            const struct stock_key level = {
                line->sku, transfer->from_outside ? transfer->to_warehouse : line->warehouse};
            struct posting loss = make_posting(shipment, level, HISTORY_LOST, 0);
            loss.from_outside = transfer->from_outside;
            loss.report_ms = ledger_destroyed_ms(shipment->ledger, shipment->command,
                                                 shipped->departure.first_ms);
            ledger_record_lost(shipment->ledger, &loss, line->quantity, transfer->condition == 0);
            if (!transfer->from_outside) {
                ledger_count_destroyed(shipment->ledger, shipment->command, &shipped->departure,
                                       level, line->quantity);
            }
        } else if (!transfer->from_outside) {
            post_arrival(shipment, shipped, line->warehouse, line->quantity);
        }
        shipped->quantity = 0;
        change_incoming(shipment, line->sku, -line->quantity);
    }
    save_transfer(shipment->ledger, shipment->command->transfer_id, shipment->transfer);
}

void ledger_execute_cancel_transfer(struct ledger *ledger, const struct ledger_command *command,
                                    struct ledger_result *result)
{
    struct shipment shipment = begin_shipment(ledger, command, result);
    result->verdict = check_cancel(&shipment);
    if (ledger_should_apply(ledger, result)) {
        apply_cancel(&shipment);
    }
}
