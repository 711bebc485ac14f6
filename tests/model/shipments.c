/*
 * shipments.c - what is on its way from one warehouse to another, or from outside to one.
 */
#include <stdlib.h>

#include "base/limits.h"
#include "state.h"

static struct shipment *find(struct model *model, struct bytes id, bool closed)
{
    for (uint32_t i = 0; i < model->shipments.count; i++) {
        if (bytes_equal(model->shipments.items[i].id, id) &&
            (model->shipments.items[i].record.closed_ms != 0) == closed) {
            return &model->shipments.items[i];
        }
    }
    return NULL;
}

void shipments_forget(struct shipments *copy)
{
    for (uint32_t i = 0; i < copy->count; i++) {
        free(copy->items[i].lines.items);
    }
    free(copy->items);
}

void shipments_free(struct model *model)
{
    shipments_forget(&model->shipments);
}

struct shipments shipments_copy(const struct model *model)
{
    struct shipments copy = {0};
    for (uint32_t i = 0; i < model->shipments.count; i++) {
        const struct shipment *from = &model->shipments.items[i];
        struct shipment *to = array_add(&copy);
        *to = *from;
        to->lines.items =
            memory_copy(from->lines.items, from->lines.count * sizeof *from->lines.items);
        to->lines.capacity = from->lines.count;
    }
    return copy;
}

void shipments_put_back(struct model *model, struct shipments *copy)
{
    shipments_free(model);
    model->shipments = *copy;
}

bool shipments_is_from_outside(struct model *model, struct bytes id)
{
    const struct shipment *shipment = find(model, id, false);
    return shipment != NULL && shipment->record.from_outside;
}

/* So many more are on their way to the stock. */
static void count_incoming(struct model *model, const struct ledger_command *command,
                           struct bytes sku, uint32_t warehouse, int64_t change)
{
    if (state_stock(model, sku, warehouse) == NULL) {
        enum history_op op = model_version(model) < 4 ? HISTORY_TRANSFER_IN : HISTORY_CREATE;
        state_change_stock(model, sku, warehouse, op, 0, 0, command->transfer_id, command);
    }
    struct stock *stock = state_stock(model, sku, warehouse);
    struct stock_record now = *state_stock_now(stock);
    now.incoming += change;
    state_note_stock(model, stock, &now);
}

static void ship(struct model *model, const struct ledger_command *command,
                 struct ledger_result *result)
{
    uint32_t to = ledger_warehouse(command->to_warehouse);
    model->worked_lines += model->wants.count;
    if (!stocks_can_go(model, command, result)) {
        return;
    }
    struct shipment *shipment = array_add(&model->shipments);
    shipment->id = state_text(model, command->transfer_id);
    shipment->record = (struct transfer_record){
        .to_warehouse = to,
        .from_outside = command->from_outside,
        .created_ms = model->time_ms,
        .expected_ms = command->expected_at_ms,
        .condition =
            command->from_condition > LEDGER_SELLABLE ? (uint8_t)command->from_condition : 0,
        .actor = state_text(model, command->actor),
        .reason = state_text(model, command->reason),
    };
    wants_sort_by_key(&model->wants);
    for (uint32_t i = 0; i < model->wants.count; i++) {
        const struct want *want = &model->wants.items[i];
        *array_add(&shipment->lines) = (struct transfer_line){.sku = state_text(model, want->sku),
                                                              .warehouse = want->warehouse,
                                                              .quantity = want->quantity,
                                                              .shipped = want->quantity};
        if (!command->from_outside) {
            stocks_inherit_retirement(model, command, want->sku, want->warehouse, to);
            conditions_send(model, command, want, &shipment->lines.items[i].departure,
                            &shipment->lines.items[i].lots);
        }
        count_incoming(model, command, want->sku, to, want->quantity);
    }
    result->verdict = LEDGER_OK;
}

static struct transfer_line *line_of(const struct shipment *shipment, const struct want *want)
{
    for (uint32_t i = 0; i < shipment->lines.count; i++) {
        struct transfer_line *line = &shipment->lines.items[i];
        if (line->warehouse == want->warehouse && bytes_equal(line->sku, want->sku)) {
            return line;
        }
    }
    return NULL;
}

static void want_all(struct model *model, const struct shipment *shipment)
{
    struct wants *wants = &model->wants;
    wants->items = memory_realloc(wants->items, (shipment->lines.count + 1) * sizeof *wants->items);
    wants->count = 0;
    for (uint32_t i = 0; i < shipment->lines.count; i++) {
        const struct transfer_line *line = &shipment->lines.items[i];
        if (line->quantity > 0) {
            wants->items[wants->count++] =
                (struct want){line->sku, line->warehouse, line->quantity, i};
        }
    }
}

static int64_t room_of(const struct model *model, struct bytes sku, uint32_t warehouse)
{
    const struct stock *stock = state_stock(model, sku, warehouse);
    return LIMIT_QUANTITY - (stock != NULL ? state_stock_now(stock)->on_hand : 0);
}

/* What a line finds: OK, or why not. `lines` are the wants by key: earlier ones fill the stock. */
static enum ledger_verdict judge_receipt(const struct model *model, const struct shipment *shipment,
                                         uint32_t to, const struct want *lines,
                                         const struct want *want, int64_t *available)
{
    int64_t room = -1;
    for (const struct want *line = lines;; line++) {
        if (!bytes_equal(line->sku, want->sku)) {
            continue;
        }
        const struct transfer_line *of = line_of(shipment, line);
        enum ledger_verdict reason = LEDGER_OK;
        *available = of != NULL ? of->quantity : 0;
        if (line->quantity > *available) {
            reason = LEDGER_QUANTITY_EXCEEDS_OPEN;
        } else {
            room = room < 0 ? room_of(model, line->sku, to) : room;
            if (line->quantity > room) {
                reason = LEDGER_OVERFLOW;
                *available = room;
            } else {
                room -= line->quantity;
            }
        }
        if (line->first == want->first) {
            return reason;
        }
    }
}

static void forget(struct model *model, struct shipment *shipment)
{
    free(shipment->lines.items);
    *shipment = model->shipments.items[--model->shipments.count];
}

void shipments_purge(struct model *model, struct bytes id)
{
    forget(model, find(model, id, true));
}

struct transfer_record shipments_record(const struct shipment *shipment)
{
    struct transfer_record record = shipment->record;
    record.has_progress = true;
    record.lines = shipment->lines.items;
    record.line_count = shipment->lines.count;
    return record;
}

/* Before version 4 nothing is known but what is still on its way. */
static void forget_progress(struct shipment *shipment)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < shipment->lines.count; i++) {
        struct transfer_line line = shipment->lines.items[i];
        line.shipped = line.quantity;
        line.received = 0;
        shipment->lines.items[kept] = line;
        kept += line.quantity > 0;
    }
    shipment->lines.count = kept;
}

static bool is_received_delivery(const struct shipment *shipment)
{
    int64_t receipts = 0;
    for (uint32_t i = 0; i < shipment->lines.count; i++) {
        receipts += shipment->lines.items[i].received != 0;
    }
    return receipts != 0 && shipment->record.from_outside;
}

/* The newest 1,000 received deliveries with the id are remembered until their own purge times. */
static void remember_deliveries(struct model *model, struct shipment *shipment,
                                const struct shipment *replaced)
{
    uint32_t own = is_received_delivery(shipment) ? shipment->record.to_warehouse : 0;
    struct reader older = reader_of(replaced->record.earlier_deliveries);
    struct earlier_delivery delivery = {replaced->record.to_warehouse, replaced->record.purge_ms};
    struct buffer list = {0};
    uint32_t count = 0;
    for (bool has_next = is_received_delivery(replaced) || earlier_delivery_next(&older, &delivery);
         has_next; has_next = earlier_delivery_next(&older, &delivery)) {
        if (delivery.warehouse != own && model->retention_ms < delivery.purge_ms &&
            count++ < 1000) {
            earlier_delivery_write(&list, delivery);
        }
    }
    shipment->record.earlier_deliveries = state_text(model, buffer_bytes(&list));
    buffer_free(&list);
}

static void close_if_over(struct model *model, struct shipment *shipment)
{
    if (model_version(model) < 4) {
        forget_progress(shipment);
    }
    for (uint32_t i = 0; i < shipment->lines.count; i++) {
        if (shipment->lines.items[i].quantity > 0) {
            return;
        }
    }
    struct shipment *replaced =
        model_version(model) < 4 ? shipment : find(model, shipment->id, true);
    if (model_version(model) >= 4) {
        shipment->record.closed_ms = model->time_ms;
        shipment->record.purge_ms = model->retention_ms + model->settings.order_retention;
        if (shipment->record.purge_ms < model->no_trimming_before_ms) {
            model->no_trimming_before_ms = shipment->record.purge_ms;
        }
    }
    if (replaced != NULL) {
        if (model_version(model) >= 8) {
            remember_deliveries(model, shipment, replaced);
        }
        forget(model, replaced);
    }
}

static struct origin origin_of(const struct shipment *shipment, const struct want *want)
{
    struct transfer_line *line = line_of(shipment, want);
    return (struct origin){line->warehouse, &line->departure, line->quantity, &line->lots};
}

/* The units keep the condition in which they were sent, unless the command names one. */
static void arrive(struct model *model, const struct ledger_command *command,
                   const struct shipment *shipment, const struct want *want, uint32_t warehouse)
{
    const struct origin origin = origin_of(shipment, want);
    if (!shipment->record.from_outside) {
        stocks_inherit_retirement(model, command, want->sku, want->warehouse, warehouse);
    }
    arrivals_arrive(model,
                    (struct booking){want->sku,
                                     warehouse,
                                     HISTORY_TRANSFER_IN,
                                     {.on_hand = want->quantity},
                                     command->transfer_id,
                                     command},
                    command->condition != 0 ? command->condition
                                            : (enum ledger_condition)shipment->record.condition,
                    shipment->record.from_outside ? NULL : &origin);
}

static void receive(struct model *model, const struct ledger_command *command,
                    struct shipment *shipment, struct ledger_result *result)
{
    struct wants *wants = &model->wants;
    uint32_t to = conditions_destination(command, shipment->record.to_warehouse);
    if (command->line_count == 0) {
        want_all(model, shipment);
    }
    wants_sort_by_key(wants);
    struct want *lines = memory_copy(wants->items, wants->count * sizeof *lines);
    wants_sort_by_appearance(wants);
    for (uint32_t i = 0; i < wants->count; i++) {
        int64_t available;
        enum ledger_verdict reason =
            judge_receipt(model, shipment, to, lines, &wants->items[i], &available);
        if (reason != LEDGER_OK) {
            rules_fail_line(model, result, &wants->items[i], available, reason);
        }
    }
    free(lines);
    if (model->failed.count != 0) {
        return;
    }
    wants_sort_by_key(wants);
    for (uint32_t i = 0; i < wants->count; i++) {
        const struct want *want = &wants->items[i];
        count_incoming(model, command, want->sku, shipment->record.to_warehouse, -want->quantity);
        arrive(model, command, shipment, want, to);
        line_of(shipment, want)->quantity -= want->quantity;
        line_of(shipment, want)->received += want->quantity;
    }
    close_if_over(model, shipment);
    result->verdict = LEDGER_OK;
}

static void lose(struct model *model, const struct ledger_command *command,
                 struct shipment *shipment, const struct want *want)
{
    bool outside = shipment->record.from_outside;
    bool was_sellable = shipment->record.condition == 0;
    uint32_t warehouse = outside ? shipment->record.to_warehouse : want->warehouse;
    state_change_stock(model, want->sku, warehouse, HISTORY_LOST, 0, 0, command->transfer_id,
                       command);
    struct stock *stock = state_stock(model, want->sku, warehouse);
    struct change *change = &stock->changes.items[stock->changes.count - 1];
    change->row.requested = want->quantity;
    if (model_version(model) >= 8) {
        change->row.origin = outside ? ORIGIN_OUTSIDE : ORIGIN_WAREHOUSE;
        change->row.report_ms =
            movements_destroyed_ms(model, command, line_of(shipment, want)->departure.first_ms);
    }
    if (model_version(model) >= 6 && was_sellable &&
        unusual_is_large(model, want->quantity, change->after.on_hand + want->quantity)) {
        change->unusual = -want->quantity;
        state_tell_alarm(model, stock, command->transfer_id, command);
    }
}

static void cancel(struct model *model, const struct ledger_command *command,
                   struct shipment *shipment, struct ledger_result *result)
{
    bool outside = shipment->record.from_outside;
    want_all(model, shipment);
    for (uint32_t i = 0; i < model->wants.count && !outside && !command->lost; i++) {
        const struct want *want = &model->wants.items[i];
        int64_t room = room_of(model, want->sku, want->warehouse);
        if (want->quantity > room) {
            rules_fail_line(model, result, want, room, LEDGER_OVERFLOW);
        }
    }
    if (model->failed.count != 0) {
        return;
    }
    for (uint32_t i = 0; i < model->wants.count; i++) {
        const struct want *want = &model->wants.items[i];
        if (command->lost) {
            lose(model, command, shipment, want);
            line_of(shipment, want)->lost = want->quantity;
        }
        if (!outside && command->lost) {
            const struct origin origin = origin_of(shipment, want);
            arrivals_destroy(model, command, want->sku, &origin, want->quantity);
        } else if (!outside) {
            arrive(model, command, shipment, want, want->warehouse);
        }
        count_incoming(model, command, want->sku, shipment->record.to_warehouse, -want->quantity);
        line_of(shipment, want)->quantity = 0;
    }
    close_if_over(model, shipment);
    result->verdict = LEDGER_OK;
}

static bool was_delivered(struct model *model, const struct ledger_command *command)
{
    const struct shipment *closed = find(model, command->transfer_id, true);
    if (model_version(model) < 8 || !command->from_outside || command->reuse_id ||
        closed == nullptr) {
        return false;
    }
    uint32_t to = ledger_warehouse(command->to_warehouse);
    bool was_received = is_received_delivery(closed) && closed->record.to_warehouse == to;
    struct reader older = reader_of(closed->record.earlier_deliveries);
    for (struct earlier_delivery delivery; earlier_delivery_next(&older, &delivery);) {
        was_received |= delivery.warehouse == to && model->retention_ms < delivery.purge_ms;
    }
    model->worked_lines += closed->lines.count;
    return was_received;
}

void shipments_judge(struct model *model, const struct ledger_command *command,
                     struct ledger_result *result)
{
    struct shipment *shipment = find(model, command->transfer_id, false);
    model->worked_lines += shipment != NULL ? shipment->lines.count : 0;
    if (command->kind == LEDGER_SHIP_TRANSFER) {
        if (shipment != NULL || was_delivered(model, command)) {
            result->verdict = LEDGER_ALREADY_EXISTS;
        } else {
            ship(model, command, result);
        }
    } else if (shipment == NULL ||
               (command->asked_ms != 0 && command->asked_ms < shipment->record.created_ms)) {
        result->verdict = LEDGER_TRANSFER_STATE;
    } else if (command->kind == LEDGER_RECEIVE_TRANSFER) {
        receive(model, command, shipment, result);
    } else {
        cancel(model, command, shipment, result);
    }
}
