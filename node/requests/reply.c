/*
 * reply.c - builds the protobuf messages for stock levels, orders, transfers, counts (stocktakes)
 * and history. The messages that describe user accounts are built in reply_users.c.
 */
#include "reply.h"

#include "ledger/allocation.h"
#include "ledger/lot.h"
#include "reply_parts.h"
#include "rpc/protobuf_wire.h"

/* Serializes a message. The caller passes in the packed size, because computing it takes a pass
 * over the message. */
static void pack(struct buffer *out, const ProtobufCMessage *message, size_t size)
{
    uint8_t *at = buffer_reserve(out, size);
    if (size != 0) {
        out->len += protobuf_c_message_pack(message, at);
    }
}

void reply_pack(struct buffer *out, const ProtobufCMessage *message)
{
    pack(out, message, protobuf_c_message_get_packed_size(message));
}

static void put_varint(struct buffer *out, uint64_t value)
{
    out->len += write_varint(buffer_reserve(out, VARINT_BYTES), value);
}

void reply_pack_field(struct buffer *out, unsigned field_number, const ProtobufCMessage *message)
{
    size_t size = protobuf_c_message_get_packed_size(message);
    put_varint(out, (uint64_t)field_number << 3 | WIRE_BYTES);
    put_varint(out, size);
    pack(out, message, size);
}

Holdfast__V1__Line **reply_lines(struct arena *arena, const struct ledger_line *lines,
                                 uint32_t count)
{
    Holdfast__V1__Line **array = must_alloc(arena, count * sizeof *array);
    for (uint32_t i = 0; i < count; i++) {
        array[i] = NEW_MESSAGE(arena, line);
        array[i]->sku = copy_text(arena, lines[i].sku);
        array[i]->warehouse = lines[i].warehouse;
        array[i]->quantity = lines[i].quantity;
    }
    return array;
}

Holdfast__V1__FailedLine **
reply_failed_lines(struct arena *arena, const struct ledger_failed_line *lines, uint32_t count)
{
    Holdfast__V1__FailedLine **array = must_alloc(arena, count * sizeof *array);
    for (uint32_t i = 0; i < count; i++) {
        Holdfast__V1__FailedLine *line = NEW_MESSAGE(arena, failed_line);
        line->sku = copy_text(arena, lines[i].sku);
        line->warehouse = lines[i].warehouse;
        line->requested = lines[i].requested;
        line->available = lines[i].available;
        line->reason = (Holdfast__V1__Verdict)lines[i].reason;
        array[i] = line;
    }
    return array;
}

Holdfast__V1__LotUnits **reply_lots(struct arena *arena, struct bytes list, size_t *count)
{
    struct lot_units from;
    size_t capacity = 0;
    *count = 0;
    if (list.len == 0) {
        return NULL;
    }
    for (struct reader in = reader_of(list); lot_units_next(&in, &from);) {
        capacity++;
    }
    Holdfast__V1__LotUnits **array = must_alloc(arena, capacity * sizeof *array);
    for (struct reader in = reader_of(list); lot_units_next(&in, &from);) {
        Holdfast__V1__LotUnits *item = NEW_MESSAGE(arena, lot_units);
        item->lot = copy_text(arena, from.lot);
        item->sku = copy_text(arena, from.sku);
        item->warehouse = (uint32_t)from.warehouse;
        item->quantity = from.quantity;
        item->assumed = from.is_assumed != 0;
        item->pinned = from.pinned;
        item->arrived = from.arrived;
        item->marked = from.marked;
        array[(*count)++] = item;
    }
    return array;
}

/* Converts milliseconds to a Duration. Returns NULL for 0, which leaves the field unset. */
static Google__Protobuf__Duration *duration(struct arena *arena, int64_t ms)
{
    if (ms == 0) {
        return NULL;
    }
    Google__Protobuf__Duration *message = must_alloc(arena, sizeof *message);
    google__protobuf__duration__init(message);
    message->seconds = ms / 1000;
    message->nanos = (int32_t)(ms % 1000 * 1000000);
    return message;
}

static void add_lot_totals(struct arena *arena, Holdfast__V1__Stock *message,
                           const struct stock_record *stock)
{
    message->has_lots = true;
    message->blocked = stock->blocked;
    message->short_dated = stock->short_dated;
    message->unassigned = stock->on_hand - stock->in_lots;
    message->min_shelf_life = duration(arena, stock->min_shelf_life_ms);
    message->shipping_window = duration(arena, stock->shipping_window_ms);
    message->lots_required = stock->lots_required != 0;
}

Holdfast__V1__Stock *reply_stock(struct arena *arena, struct bytes sku, uint32_t warehouse,
                                 const struct stock_record *stock)
{
    Holdfast__V1__Stock *message = NEW_MESSAGE(arena, stock);
    message->sku = copy_text(arena, sku);
    message->warehouse = warehouse;
    message->available = stock_available(stock);
    message->version = stock->version;
    message->low_stock_threshold = stock->low_stock_threshold;
    message->created_at = timestamp(arena, stock->created_ms);
    message->updated_at = timestamp(arena, stock->updated_ms);
    message->last_index = stock->last_index;
    message->safety_stock = stock->safety_stock;
    message->retired = stock->retired;
    message->incoming = stock->incoming;
    message->overcommitted = stock_overcommitted(stock);
    message->counted_at = timestamp(arena, stock->counted_ms);
    int64_t observed_ms = stock_newest_observed_ms(stock);
    message->observed_at = timestamp(arena, observed_ms != NEVER_OBSERVED_MS ? observed_ms : 0);
    message->shortfall = stock->observed.shortfall;
    message->backorder_limit = stock->backorder_limit;
/* Copy each quantity that STOCK_QUANTITIES lists. */
#define X(name, unused) message->name = stock->name;
    STOCK_QUANTITIES(X, )
#undef X
    message->sellable = stock_sellable(stock);
    message->available_if_enabled = stock_available_if_enabled(stock);
    message->in_quotas = stock_available_without_quotas(stock) - message->available_if_enabled;
    if (stock->has_lots != 0) {
        add_lot_totals(arena, message, stock);
    }
    return message;
}

static Holdfast__V1__StockPlace *stock_place(struct arena *arena, struct bytes sku,
                                             const struct ledger_stock_place *place)
{
    Holdfast__V1__StockPlace *message = NEW_MESSAGE(arena, stock_place);
    message->stock = reply_stock(arena, sku, place->warehouse, &place->stock);
    message->disabled = place->disabled;
    message->arriving = place->arriving;
    message->overdue = place->overdue;
    message->undated = place->undated;
    message->promisable = place->promisable;
    message->n_arrivals = place->arrival_count;
    message->arrivals = must_alloc(arena, place->arrival_count * sizeof *message->arrivals);
    for (uint32_t i = 0; i < place->arrival_count; i++) {
        message->arrivals[i] = NEW_MESSAGE(arena, arrival);
        message->arrivals[i]->expected_at = timestamp(arena, place->arrivals[i].expected_ms);
        message->arrivals[i]->quantity = place->arrivals[i].quantity;
    }
    return message;
}

Holdfast__V1__StockSum *reply_stock_sum(struct arena *arena, struct bytes sku,
                                        const struct ledger_stock_sum *sum)
{
    Holdfast__V1__StockSum *message = NEW_MESSAGE(arena, stock_sum);
    message->verdict =
        sum->place_count > 0 ? HOLDFAST__V1__VERDICT__OK : HOLDFAST__V1__VERDICT__SKU_NOT_FOUND;
    message->sku = copy_text(arena, sku);
    message->on_hand = sum->on_hand;
    message->reserved = sum->reserved;
    message->available = sum->available;
    message->incoming = sum->incoming;
    message->arriving = sum->arriving;
    message->overdue = sum->overdue;
    message->undated = sum->undated;
    message->promisable = sum->promisable;
    message->n_places = sum->place_count;
    message->places = must_alloc(arena, sum->place_count * sizeof *message->places);
    for (uint32_t i = 0; i < sum->place_count; i++) {
        message->places[i] = stock_place(arena, sku, &sum->places[i]);
    }
    return message;
}

/* Adds two numbers, and caps the sum at INT64_MAX. `a` must not be negative. */
static int64_t saturated_sum(int64_t a, int64_t b)
{
    return b > INT64_MAX - a ? INT64_MAX : a + b;
}

static void add_progress(Holdfast__V1__TransferProgress *sum, const struct transfer_line *line)
{
    sum->shipped = saturated_sum(sum->shipped, line->shipped);
    sum->received = saturated_sum(sum->received, line->received);
    sum->lost = saturated_sum(sum->lost, line->lost);
    /* The cancelled units are those that are neither in transit (`quantity`), received nor lost. */
    sum->cancelled =
        saturated_sum(sum->cancelled, line->shipped - line->quantity - line->received - line->lost);
}

static void add_transfer_line(struct arena *arena, Holdfast__V1__TransferOnItsWay *message,
                              const struct transfer_line *from)
{
    Holdfast__V1__TransferProgress *progress = NEW_MESSAGE(arena, transfer_progress);
    progress->sku = copy_text(arena, from->sku);
    progress->warehouse = message->from_outside ? 0 : from->warehouse;
    add_progress(progress, from);
    progress->lots = reply_lots(arena, from->lots, &progress->n_lots);
    message->progress[message->n_progress++] = progress;
    if (from->quantity > 0) {
        Holdfast__V1__Line *line = NEW_MESSAGE(arena, line);
        line->sku = progress->sku;
        line->warehouse = progress->warehouse;
        line->quantity = from->quantity;
        message->lines[message->n_lines++] = line;
    }
}

Holdfast__V1__TransferOnItsWay *reply_transfer(struct arena *arena, struct bytes id,
                                               const struct transfer_record *transfer,
                                               bool with_lines)
{
    Holdfast__V1__TransferOnItsWay *message = NEW_MESSAGE(arena, transfer_on_its_way);
    message->transfer_id = copy_text(arena, id);
    message->to_warehouse = transfer->to_warehouse;
    message->from_outside = transfer->from_outside;
    message->created_at = timestamp(arena, transfer->created_ms);
    message->expected_at = timestamp(arena, transfer->expected_ms);
    message->actor = copy_text(arena, transfer->actor);
    message->reason = copy_text(arena, transfer->reason);
    message->closed_at = timestamp(arena, transfer->closed_ms);
    message->condition = (Holdfast__V1__Condition)transfer->condition;
    message->total = NEW_MESSAGE(arena, transfer_progress);
    size_t capacity = with_lines ? transfer->line_count : 0;
    message->lines = must_alloc(arena, capacity * sizeof *message->lines);
    message->progress = must_alloc(arena, capacity * sizeof *message->progress);
    for (uint32_t i = 0; i < transfer->line_count; i++) {
        if (transfer->lines[i].quantity > 0) {
            message->line_count++;
        }
        add_progress(message->total, &transfer->lines[i]);
        if (with_lines) {
            add_transfer_line(arena, message, &transfer->lines[i]);
        }
    }
    return message;
}

/* Adds the command's lots that belong to `level` to the message of a pending adjustment. Lots of
 * other stock levels are left out, because the client might lack permission to read them. */
static void add_waiting_lots(struct arena *arena, Holdfast__V1__WaitingAdjustment *message,
                             struct stock_key level, const struct ledger_command *command)
{
    enum { MAX_LOTS = 16 };
    struct buffer shown = {0};
    struct reader in = reader_of(command->lots);
    struct lot_units named;
    if (command->lot.len != 0) {
        lot_units_write(&shown, &(struct lot_units){.lot = command->lot});
    }
    for (int count = 0; count < MAX_LOTS && lot_units_next(&in, &named);) {
        if ((named.sku.len == 0 || bytes_equal(named.sku, level.sku)) &&
            (named.warehouse == 0 || named.warehouse == level.warehouse)) {
            lot_units_write(&shown,
                            &(struct lot_units){.lot = named.lot, .quantity = named.quantity});
            count++;
        }
    }
    message->lots = reply_lots(arena, buffer_bytes(&shown), &message->n_lots);
    buffer_free(&shown);
}

/* Fills in the fields that come from the command that awaits approval. */
static void add_waiting_command(struct arena *arena, Holdfast__V1__WaitingAdjustment *message,
                                const struct adjustment_record *adjustment)
{
    struct ledger_command_lines lines = {0};
    struct ledger_command command;
    struct error error;
    /* If the stored command cannot be decoded, leave its fields empty and still list the
     * adjustment. Reporting the damage is left to the state audit. */
    if (ledger_waiting_command(adjustment, &command, &lines, &error)) {
        message->command =
            copy_text(arena, bytes_of_string(ledger_command_row(command.kind)->name));
        message->transfer_id = copy_text(arena, command.transfer_id);
        message->import_id = copy_text(arena, command.import_id);
        if (command.kind == LEDGER_PUT_LOT) {
            message->expires = copy_text(arena, command.expires.len != 0 ? command.expires
                                                                         : BYTES_LITERAL("none"));
        }
        add_waiting_lots(arena, message, STOCK_KEY_OF(adjustment), &command);
    }
    ledger_command_lines_free(&lines);
}

Holdfast__V1__WaitingAdjustment *reply_adjustment(struct arena *arena, uint64_t number,
                                                  const struct adjustment_record *adjustment)
{
    Holdfast__V1__WaitingAdjustment *message = NEW_MESSAGE(arena, waiting_adjustment);
    message->adjustment = number;
    message->sku = copy_text(arena, adjustment->sku);
    message->warehouse = adjustment->warehouse;
    message->set = adjustment->is_set;
    message->change = adjustment->change;
    message->on_hand = adjustment->on_hand;
    message->actor = copy_text(arena, adjustment->actor);
    message->reason = copy_text(arena, adjustment->reason);
    message->remark = copy_text(arena, adjustment->remark);
    message->asked_at = timestamp(arena, adjustment->asked_ms);
    message->ends_at = timestamp(arena, adjustment->purge_ms);
    message->request_id = copy_text(arena, adjustment->request_id);
    message->force = adjustment->force;
    add_waiting_command(arena, message, adjustment);
    return message;
}

Holdfast__V1__Warehouse *reply_warehouse(struct arena *arena, uint32_t number,
                                         const struct warehouse_record *warehouse)
{
    Holdfast__V1__Warehouse *message = NEW_MESSAGE(arena, warehouse);
    message->warehouse = number;
    message->name = copy_text(arena, warehouse->name);
    message->address = copy_text(arena, warehouse->address);
    message->contact = copy_text(arena, warehouse->contact);
    message->kind = copy_text(arena, warehouse->kind);
    message->position = copy_text(arena, warehouse->position);
    message->enabled = warehouse->enabled;
    message->created_at = timestamp(arena, warehouse->created_ms);
    message->updated_at = timestamp(arena, warehouse->updated_ms);
    message->last_index = warehouse->last_index;
    return message;
}

static Holdfast__V1__CountTotals *count_totals(struct arena *arena,
                                               const struct count_totals *totals)
{
    Holdfast__V1__CountTotals *message = NEW_MESSAGE(arena, count_totals);
    message->lines = totals->lines;
    message->counted = totals->counted;
    message->posted = totals->posted;
    return message;
}

Holdfast__V1__Count *reply_count(struct arena *arena, struct bytes id,
                                 const struct count_record *count)
{
    Holdfast__V1__Count *message = NEW_MESSAGE(arena, count);
    message->count_id = copy_text(arena, id);
    message->warehouse = count->warehouse;
    message->state = (Holdfast__V1__Count__State)count->state;
    message->strict = count->strict;
    message->whole = count->whole;
    message->opened_at = timestamp(arena, count->opened_ms);
    message->closed_at = timestamp(arena, count->closed_ms);
    message->actor = copy_text(arena, count->actor);
    message->reason = copy_text(arena, count->reason);
    message->totals = count_totals(arena, &count->totals);
    return message;
}

Holdfast__V1__CountedLine *reply_counted(struct arena *arena, const struct ledger_counted *counted)
{
    const struct count_line *line = &counted->line;
    Holdfast__V1__CountedLine *message = NEW_MESSAGE(arena, counted_line);
    message->sku = copy_text(arena, counted->sku);
    message->on_hand = counted->stock.on_hand;
    message->reserved = counted->stock.reserved;
    if (line->is_counted) {
        message->expected = line->expected;
        message->counted = line->counted;
        message->difference = line->counted - line->expected;
        message->counted_at = timestamp(arena, line->counted_ms);
        message->actor = copy_text(arena, line->actor);
        message->posted = line->is_posted;
        message->stale = counted->is_stale;
        message->by_lot = line->is_by_lot;
        message->lots = reply_lots(arena, line->lots, &message->n_lots);
        message->lot_differences =
            reply_lots(arena, counted->lot_differences, &message->n_lot_differences);
    }
    return message;
}

static void add_purchase_limits(struct arena *arena, Holdfast__V1__Order *message,
                                struct bytes list)
{
    struct purchase_limit from;
    size_t count = 0;
    for (struct reader in = reader_of(list); purchase_limit_next(&in, &from);) {
        count++;
    }
    message->purchase_limits = must_alloc(arena, count * sizeof *message->purchase_limits);
    for (struct reader in = reader_of(list); purchase_limit_next(&in, &from);) {
        Holdfast__V1__PurchaseLimit *limit = NEW_MESSAGE(arena, purchase_limit);
        limit->key = copy_text(arena, from.key);
        limit->maximum = from.maximum;
        limit->until = timestamp(arena, from.until_ms);
        limit->sku = copy_text(arena, from.sku);
        message->purchase_limits[message->n_purchase_limits++] = limit;
    }
}

Holdfast__V1__Order *reply_order(struct arena *arena, struct bytes order_id,
                                 const struct order_record *order)
{
    Holdfast__V1__Order *message = NEW_MESSAGE(arena, order);
    message->order_id = copy_text(arena, order_id);
    message->state = (Holdfast__V1__Order__State)order->state;
    message->created_at = timestamp(arena, order->created_ms);
    message->closed_at = timestamp(arena, order->closed_ms);
    message->expires_at = timestamp(arena, order->expires_ms);
    message->confirmed_at = timestamp(arena, order->confirmed_ms);
    message->replaced_by = copy_text(arena, order->replaced_by);
    message->actor = copy_text(arena, order->actor);
    message->reason = copy_text(arena, order->reason);
    message->channel = copy_text(arena, order->terms.channel);
    add_purchase_limits(arena, message, order->terms.limits);
    message->n_lines = order->line_count;
    message->lines = must_alloc(arena, order->line_count * sizeof *message->lines);
    for (uint32_t i = 0; i < order->line_count; i++) {
        const struct order_line *from = &order->lines[i];
        Holdfast__V1__OrderLine *line = NEW_MESSAGE(arena, order_line);
        line->sku = copy_text(arena, from->sku);
        line->warehouse = from->warehouse;
        line->reserved = from->reserved;
        line->deducted = from->deducted;
        line->released = from->released;
        line->expired = from->expired;
        line->returned = from->returned;
        line->open = order_line_open(from);
        line->backordered = from->backordered;
        line->lots = reply_lots(arena, from->lots, &line->n_lots);
        if (from->backordered > 0) {
            line->backorder_index = from->waits_index;
            line->backorder_sub = from->waits_sub;
        }
        message->lines[i] = line;
    }
    return message;
}

/* Returns the stock level after the row's change. Only the members needed to compute `available`
 * and `overcommitted` are set. */
static struct stock_record stock_after(const struct history_record *row)
{
    struct stock_record stock = {.safety_stock = row->safety_stock,
                                 .blocked = row->blocked_after,
                                 .retired = row->retired,
                                 .disabled = row->warehouse_disabled};
    stock_set_quantities(&stock, history_after(row));
    return stock;
}

/* Returns the available quantity for an alert row, such as a low-stock alert. A row from before
 * ledger version 4 does not store that quantity. For such a row, it is computed from the other
 * quantities. The result is exact, because quotas, which would also reduce it, do not exist in
 * those versions. */
static int64_t available_at_alert(const struct history_record *row)
{
    if (row->has_available) {
        return row->warehouse_disabled ? 0 : row->available_after;
    }
    const struct stock_record stock = stock_after(row);
    return stock_available(&stock);
}

static void add_availability(Holdfast__V1__HistoryRow *message, const struct history_record *row)
{
    const struct stock_record stock = stock_after(row);
    bool is_alert = history_op_is_alarm(row->op) || row->op == HISTORY_UNUSUAL;
    message->available = is_alert ? available_at_alert(row) : row->available;
    message->overcommitted = row->op == HISTORY_OVERCOMMITTED ? stock_overcommitted(&stock) : 0;
    if (!row->has_available) {
        return;
    }
    /* These protobuf oneof selectors mark the two fields below as present, even if they are 0. */
    message->known_before_case = HOLDFAST__V1__HISTORY_ROW__KNOWN_BEFORE_AVAILABLE_BEFORE;
    message->known_after_case = HOLDFAST__V1__HISTORY_ROW__KNOWN_AFTER_AVAILABLE_AFTER;
    message->available_before = row->warehouse_disabled ? 0 : row->available_before;
    message->available_after = row->warehouse_disabled ? 0 : row->available_after;
    message->available_if_enabled = row->available_after;
/* For `damaged` and `inspection` (STOCK_MARKS), set the fields <name>_change and <name>_after. */
#define X(name, unused)                                                                            \
    message->name##_change = row->name##_after - row->name##_before;                               \
    message->name##_after = row->name##_after;
    STOCK_MARKS(X, )
#undef X
    message->low_stock_threshold_before = row->low_stock_threshold_before;
    message->safety_stock_before = row->safety_stock_before;
    message->backorder_limit_before = row->backorder_limit_before;
    message->backorder_limit = row->backorder_limit;
    message->blocked_change = row->blocked_after - row->blocked_before;
    message->blocked_after = row->blocked_after;
    message->short_dated_change = row->short_dated_after - row->short_dated_before;
    message->short_dated_after = row->short_dated_after;
}

Holdfast__V1__HistoryRow *reply_history(struct arena *arena, const struct history_record *row)
{
    Holdfast__V1__HistoryRow *message = NEW_MESSAGE(arena, history_row);
    message->log_index = row->index;
    message->sub = row->sub;
    message->op = (Holdfast__V1__HistoryRow__Op)row->op;
    message->on_hand_change = row->on_hand_after - row->on_hand_before;
    message->on_hand_before = row->on_hand_before;
    message->on_hand_after = row->on_hand_after;
    message->reserved_change = row->reserved_after - row->reserved_before;
    message->reserved_before = row->reserved_before;
    message->reserved_after = row->reserved_after;
    message->order_id = copy_text(arena, row->order_id);
    message->request_id = copy_text(arena, row->request_id);
    message->time = timestamp(arena, row->time_ms);
    message->actor = copy_text(arena, row->actor);
    message->reason = copy_text(arena, row->reason);
    message->remark = copy_text(arena, row->remark);
    message->trace_id = copy_text(arena, row->trace_id);
    message->low_stock_threshold = row->low_stock_threshold;
    message->safety_stock = row->safety_stock;
    message->requested = row->requested;
    add_availability(message, row);
    message->backordered_change = row->backordered_after - row->backordered_before;
    message->backordered_before = row->backordered_before;
    message->backordered_after = row->backordered_after;
    message->confirmed_before = row->confirmed_before;
    message->confirmed_after = row->confirmed_after;
    message->approved_by = copy_text(arena, row->approved_by);
    message->asked_by = copy_text(arena, row->asked_by);
    /* occurred_at is omitted (0) if it equals the row's time. */
    int64_t occurred_ms = history_stated_ms(row);
    message->occurred_at = timestamp(arena, occurred_ms != row->time_ms ? occurred_ms : 0);
    message->import_id = copy_text(arena, row->import_id);
    message->forced = row->forced;
    if (row->origin != ORIGIN_UNKNOWN) {
        message->known_origin_case = HOLDFAST__V1__HISTORY_ROW__KNOWN_ORIGIN_FROM_OUTSIDE;
        message->from_outside = row->origin == ORIGIN_OUTSIDE;
    }
    message->metadata = copy_text(arena, row->metadata);
    message->channel = copy_text(arena, row->channel);
    message->lots = reply_lots(arena, row->lots, &message->n_lots);
    return message;
}

static Holdfast__V1__WarehouseChange *warehouse_change(struct arena *arena,
                                                       const struct history_record *row)
{
    Holdfast__V1__WarehouseChange *message = NEW_MESSAGE(arena, warehouse_change);
    message->enabled = row->op == HISTORY_WAREHOUSE_ENABLED;
    message->log_index = row->index;
    message->time = timestamp(arena, row->time_ms);
    message->actor = copy_text(arena, row->actor);
    message->reason = copy_text(arena, row->reason);
    message->remark = copy_text(arena, row->remark);
    return message;
}

Holdfast__V1__WatchEvent *reply_event(struct arena *arena, struct bytes sku, uint32_t warehouse,
                                      const struct history_record *row)
{
    Holdfast__V1__WatchEvent *message = NEW_MESSAGE(arena, watch_event);
    message->warehouse = warehouse;
    if (history_op_is_of_warehouse(row->op)) {
        message->warehouse_change = warehouse_change(arena, row);
    } else {
        message->sku = copy_text(arena, sku);
        message->change = reply_history(arena, row);
    }
    return message;
}

Holdfast__V1__WatchEvent *reply_crossing(struct arena *arena, struct bytes sku, uint32_t warehouse,
                                         const struct history_record *row)
{
    /* Build a SOLD_OUT or BACK_IN_STOCK event, which is sent in addition to the row's own event.
     * The extra event reports every quantity as unchanged. Otherwise a consumer that adds up
     * changes would count the row twice. */
    struct history_record alert = {
        .index = row->index,
        .sub = row->sub,
        .time_ms = row->time_ms,
        .order_id = row->order_id,
        .request_id = row->request_id,
        .actor = row->actor,
        .reason = row->reason,
        .remark = row->remark,
        .trace_id = row->trace_id,
        .metadata = row->metadata,
        .has_available = true,
        .available = row->available_after,
        .available_before = row->available_after,
        .available_after = row->available_after,
        .blocked_before = row->blocked_after,
        .blocked_after = row->blocked_after,
        .short_dated_before = row->short_dated_after,
        .short_dated_after = row->short_dated_after,
    };
    history_set_quantities(&alert, history_after(row), history_after(row));
    Holdfast__V1__WatchEvent *message = reply_event(arena, sku, warehouse, &alert);
    message->change->op = row->available_after > 0 ? HOLDFAST__V1__HISTORY_ROW__OP__BACK_IN_STOCK
                                                   : HOLDFAST__V1__HISTORY_ROW__OP__SOLD_OUT;
    return message;
}

Holdfast__V1__WatchEvent *reply_expiring(struct arena *arena, struct bytes order_id,
                                         const struct order_record *order)
{
    struct order_record without_lines = *order;
    without_lines.line_count = 0;
    Holdfast__V1__WatchEvent *message = NEW_MESSAGE(arena, watch_event);
    message->expiring = reply_order(arena, order_id, &without_lines);
    return message;
}

Holdfast__V1__HistoryRow *reply_change(struct arena *arena, struct bytes sku, uint32_t warehouse,
                                       const struct history_record *row)
{
    Holdfast__V1__HistoryRow *message = reply_history(arena, row);
    message->sku = copy_text(arena, sku);
    message->warehouse = warehouse;
    return message;
}

/* Returns true for a row of an immediate transfer, which has no transfer id in order_id. Such a row
 * does not store the other warehouse of the transfer. */
bool reply_lacks_other_end(const Holdfast__V1__HistoryRow *row)
{
    return (row->op == HOLDFAST__V1__HISTORY_ROW__OP__TRANSFER_OUT ||
            row->op == HOLDFAST__V1__HISTORY_ROW__OP__TRANSFER_IN) &&
           row->order_id[0] == '\0';
}

bool reply_add_other_end(struct ledger *ledger, struct bytes sku, uint32_t warehouse,
                         Holdfast__V1__HistoryRow *row, struct error *error)
{
    const struct ledger_position at = {row->log_index, row->sub};
    bool is_inbound = row->op == HOLDFAST__V1__HISTORY_ROW__OP__TRANSFER_IN;
    return !reply_lacks_other_end(row) ||
           ledger_find_other_end(ledger, at, sku, warehouse, is_inbound, &row->other_warehouse,
                                 error);
}

Holdfast__V1__StockMovements *reply_sums(struct arena *arena, struct bytes sku, uint32_t warehouse,
                                         const struct ledger_kind_sum kinds[HISTORY_KINDS])
{
    Holdfast__V1__StockMovements *message = NEW_MESSAGE(arena, stock_movements);
    message->sku = copy_text(arena, sku);
    message->warehouse = warehouse;
    message->kinds = must_alloc(arena, HISTORY_KINDS * sizeof *message->kinds);
    for (int op = 0; op < HISTORY_KINDS; op++) {
        const struct ledger_kind_sum *sum = &kinds[op];
        if (sum->count == 0) {
            continue;
        }
        Holdfast__V1__KindSum *kind = NEW_MESSAGE(arena, kind_sum);
        kind->op = (Holdfast__V1__HistoryRow__Op)op;
        kind->count = sum->count;
        kind->units = sum->units;
        kind->smallest = sum->smallest;
        kind->largest = sum->largest;
        kind->mean = (double)sum->units / (double)sum->count;
        kind->on_hand_change = sum->on_hand_change;
        kind->reserved_change = sum->reserved_change;
        message->kinds[message->n_kinds++] = kind;
    }
    return message;
}

Holdfast__V1__PastStock *reply_past_stock(struct arena *arena, struct bytes sku, uint32_t warehouse,
                                          const struct ledger_past_stock *stock)
{
    Holdfast__V1__PastStock *message = NEW_MESSAGE(arena, past_stock);
    message->sku = copy_text(arena, sku);
    message->warehouse = warehouse;
    message->verdict =
        stock->found ? HOLDFAST__V1__VERDICT__OK : HOLDFAST__V1__VERDICT__SKU_NOT_FOUND;
    message->on_hand = stock->on_hand;
    message->reserved = stock->reserved;
    message->created_at = timestamp(arena, stock->created_ms);
    return message;
}
