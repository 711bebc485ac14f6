/*
 * shipment.c - transfers that take some time: ShipTransfer, ReceiveTransfer, CancelTransfer.
 *
 * The happy path: units leave where the lines name them and are on their way, counted as `incoming`
 * by the stock that they go to; they are received, all at once or bit by bit, and are on hand
 * there. A delivery from outside leaves no stock of ours: it is expected, and then received the
 * same way. What does not come is cancelled: it is back where it was, or expected no more.
 *
 * A transfer has a record while something of it is on its way, and none before or after; rows of
 * the history name it. Refusals: a transfer of this id is on its way, or none is; then by line, as
 * transfer.c, or because more is received than is on its way.
 */
#include "machine.h"

#include <assert.h>

#include "base/limits.h"
#include "base/planted.h"

static bool load_transfer(struct ledger *ledger, struct bytes id, struct error *error)
{
    struct transfer_slot *transfer = &ledger->transfer;
    struct ledger_key key;
    ledger_key_transfer(&key, id);
    struct bytes value;
    transfer->record = (struct transfer_record){0};
    if (!ledger_load(ledger, &key, &value, &transfer->found, error)) {
        return false;
    }
    if (!transfer->found) {
        return true;
    }
    buffer_clear(&transfer->bytes); /* the view ends at the next call of the store */
    buffer_append_bytes(&transfer->bytes, value);
    value = buffer_bytes(&transfer->bytes);
    transfer->hash = ledger_record_hash(&key, value);
    return transfer_record_decode(value, &transfer->record, &transfer->lines, error) &&
           ledger_touch(ledger, transfer->record.line_count, error);
}

/* Without the lines that have nothing left; without any of them it is over. */
static bool save_transfer(struct ledger *ledger, struct bytes id, struct error *error)
{
    struct transfer_slot *transfer = &ledger->transfer;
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
        return ledger_remove(ledger, &key, transfer->hash, error);
    }
    struct buffer *value = ledger_value(ledger);
    transfer_record_encode(value, &transfer->record);
    return ledger_put(ledger, &key, transfer->found ? &transfer->hash : NULL, buffer_bytes(value),
                      NULL, error);
}

/* The stock that it goes to, with so many more on their way. To be saved. */
static bool load_target(struct ledger *ledger, struct bytes sku, uint32_t warehouse,
                        int64_t incoming, struct stock_slot *stock, struct error *error)
{
    if (!ledger_load_stock(ledger, sku, warehouse, stock, error)) {
        return false;
    }
    stock->record.incoming += incoming;
    return ledger_expect(ledger, sku, warehouse, ledger->transfer.record.expected_ms, incoming,
                         error);
}

/* Units are on their way to the stock, or not any more. It comes into being with the first. */
static bool expect(struct ledger *ledger, const struct ledger_command *command, struct bytes sku,
                   uint32_t warehouse, int64_t change, struct error *error)
{
    struct stock_slot stock;
    struct stock_change none = {
        .op = HISTORY_TRANSFER_IN, .order_id = command->transfer_id, .command = command};
    if (!load_target(ledger, sku, warehouse, change, &stock, error)) {
        return false;
    }
    return stock.found ? ledger_save_stock(ledger, sku, warehouse, &stock, error)
                       : ledger_change_stock(ledger, sku, warehouse, &stock, &none, error);
}

static bool is_on_its_way(const struct ledger *ledger, struct ledger_result *result)
{
    if (!ledger->transfer.found) {
        result->verdict = LEDGER_TRANSFER_STATE;
        result->words = "no transfer with this id is in transit";
    }
    return ledger->transfer.found;
}

/* ---- ShipTransfer ---- */

static bool ship_line(struct ledger *ledger, const struct ledger_command *command, uint32_t i,
                      struct error *error)
{
    const struct summed_line *line = &ledger->lines.items[i];
    struct stock_change leaves = {.op = HISTORY_TRANSFER_OUT,
                                  .on_hand = -line->quantity,
                                  .order_id = command->transfer_id,
                                  .command = command};
    ledger->transfer.lines.items[i] =
        (struct transfer_line){line->sku, line->warehouse, line->quantity};
    return (command->from_outside ||
            ledger_change_stock(ledger, line->sku, line->warehouse, &ledger->stocks.items[i],
                                &leaves, error)) &&
           expect(ledger, command, line->sku, ledger_warehouse(command->to_warehouse),
                  line->quantity, error);
}

bool ledger_ship_transfer(struct ledger *ledger, const struct ledger_command *command,
                          struct ledger_result *result, struct error *error)
{
    struct transfer_slot *transfer = &ledger->transfer;
    uint32_t to = ledger_warehouse(command->to_warehouse);
    if (!load_transfer(ledger, command->transfer_id, error)) {
        return false;
    }
    if (transfer->found) {
        result->verdict = LEDGER_ALREADY_EXISTS;
        result->words = "a transfer with this id is already in transit";
        return true;
    }
    line_set_sum(&ledger->lines, command->lines, command->line_count);
    if (!ledger_touch(ledger, ledger->lines.count, error) ||
        !ledger_check_way(ledger, to, command->from_outside, error)) {
        return false;
    }
    if (ledger_refuse_lines(ledger, result)) {
        return true;
    }
    uint32_t count = ledger->lines.count;
    transfer->lines.items = array_grow(transfer->lines.items, &transfer->lines.capacity, count,
                                       sizeof *transfer->lines.items);
    transfer->record = (struct transfer_record){
        .to_warehouse = to,
        .from_outside = command->from_outside,
        .created_ms = ledger_now_ms(ledger),
        .expected_ms = command->expected_at_ms,
        .actor = command->actor,
        .reason = command->reason,
        .line_count = count,
    };
    for (uint32_t i = 0; i < count; i++) {
        if (!ship_line(ledger, command, i, error)) {
            return false;
        }
    }
    result->verdict = LEDGER_OK;
    return save_transfer(ledger, command->transfer_id, error);
}

/* ---- ReceiveTransfer ---- */

/* What the command names, or all that is on its way, into ledger->lines. */
static void sum_lines(struct ledger *ledger, const struct ledger_command *command)
{
    const struct transfer_record *transfer = &ledger->transfer.record;
    if (command->line_count > 0) {
        line_set_sum(&ledger->lines, command->lines, command->line_count);
        return;
    }
    line_set_start(&ledger->lines, transfer->line_count);
    for (uint32_t i = 0; i < transfer->line_count; i++) {
        const struct transfer_line *line = &transfer->lines[i];
        line_set_add(&ledger->lines, line->sku, line->warehouse, line->quantity);
    }
}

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

static bool check_receipt(struct ledger *ledger, struct error *error)
{
    int64_t arriving = 0;
    uint32_t at = 0;
    for (uint32_t i = 0; i < ledger->lines.count; i++) {
        struct summed_line *line = &ledger->lines.items[i];
        const struct transfer_line *of = find_line(&ledger->transfer, &at, line);
        int64_t most = of != NULL ? of->quantity : 0;
        struct stock_slot stock;
        arriving = i > 0 && bytes_equal(line->sku, line[-1].sku) ? arriving : 0;
        if (line->quantity > most) {
            line->reason = LEDGER_QUANTITY_EXCEEDS_OPEN;
            line->available = most;
            continue;
        }
        if (!ledger_load_stock(ledger, line->sku, ledger->transfer.record.to_warehouse, &stock,
                               error)) {
            return false;
        }
        ledger_check_room(line, &stock, &arriving);
    }
    return true;
}

static bool receive_line(struct ledger *ledger, const struct ledger_command *command,
                         const struct summed_line *line, struct transfer_line *of,
                         struct error *error)
{
    int64_t arrived = PLANTED(TRANSFER_STAYS_ON_ITS_WAY) ? 0 : line->quantity;
    uint32_t to = ledger->transfer.record.to_warehouse;
    struct stock_change arrives = {.op = HISTORY_TRANSFER_IN,
                                   .on_hand = line->quantity,
                                   .order_id = command->transfer_id,
                                   .command = command};
    struct stock_slot stock;
    of->quantity -= arrived;
    return load_target(ledger, line->sku, to, -arrived, &stock, error) &&
           ledger_change_stock(ledger, line->sku, to, &stock, &arrives, error);
}

bool ledger_receive_transfer(struct ledger *ledger, const struct ledger_command *command,
                             struct ledger_result *result, struct error *error)
{
    uint32_t at = 0;
    if (!load_transfer(ledger, command->transfer_id, error)) {
        return false;
    }
    if (!is_on_its_way(ledger, result)) {
        return true;
    }
    sum_lines(ledger, command);
    if (!check_receipt(ledger, error)) {
        return false;
    }
    if (ledger_refuse_lines(ledger, result)) {
        if (result->verdict == LEDGER_QUANTITY_EXCEEDS_OPEN) {
            result->words = "a line receives more units than are in transit";
        }
        return true;
    }
    for (uint32_t i = 0; i < ledger->lines.count; i++) {
        const struct summed_line *line = &ledger->lines.items[i];
        struct transfer_line *of = find_line(&ledger->transfer, &at, line);
        assert(of != NULL);
        if (!receive_line(ledger, command, line, of, error)) {
            return false;
        }
    }
    result->verdict = LEDGER_OK;
    return save_transfer(ledger, command->transfer_id, error);
}

/* ---- CancelTransfer ---- */

/* Is there still room where it came from? */
static bool check_return(struct ledger *ledger, struct error *error)
{
    ledger_prepare_stocks(ledger);
    for (uint32_t i = 0; i < ledger->lines.count; i++) {
        struct summed_line *line = &ledger->lines.items[i];
        struct stock_slot *stock = &ledger->stocks.items[i];
        int64_t arriving = 0;
        if (!ledger_load_stock(ledger, line->sku, line->warehouse, stock, error)) {
            return false;
        }
        ledger_check_room(line, stock, &arriving);
    }
    return true;
}

static bool return_line(struct ledger *ledger, const struct ledger_command *command, uint32_t i,
                        struct error *error)
{
    const struct summed_line *line = &ledger->lines.items[i];
    struct stock_change back = {.op = HISTORY_TRANSFER_IN,
                                .on_hand = line->quantity,
                                .order_id = command->transfer_id,
                                .command = command};
    ledger->transfer.lines.items[i].quantity = 0;
    return (ledger->transfer.record.from_outside ||
            ledger_change_stock(ledger, line->sku, line->warehouse, &ledger->stocks.items[i], &back,
                                error)) &&
           expect(ledger, command, line->sku, ledger->transfer.record.to_warehouse, -line->quantity,
                  error);
}

bool ledger_cancel_transfer(struct ledger *ledger, const struct ledger_command *command,
                            struct ledger_result *result, struct error *error)
{
    if (!load_transfer(ledger, command->transfer_id, error)) {
        return false;
    }
    if (!is_on_its_way(ledger, result)) {
        return true;
    }
    sum_lines(ledger, command);
    if (!ledger->transfer.record.from_outside && !check_return(ledger, error)) {
        return false;
    }
    if (ledger_refuse_lines(ledger, result)) {
        return true;
    }
    for (uint32_t i = 0; i < ledger->lines.count; i++) {
        if (!return_line(ledger, command, i, error)) {
            return false;
        }
    }
    result->verdict = LEDGER_OK;
    return save_transfer(ledger, command->transfer_id, error);
}

OLD_STYLE_COMMAND(ship_transfer)
OLD_STYLE_COMMAND(receive_transfer)
OLD_STYLE_COMMAND(cancel_transfer)
