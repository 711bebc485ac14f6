/*
 * random_answers.c - the ledger behind random histories: commands go into its log, and what it says
 * becomes the completions that clients record.
 */
#include <assert.h>
#include <stdlib.h>

#include "random_world.h"
#include "state.h"

static void begin_completion(struct process *process, uint32_t part)
{
    const struct event *asked = &process->call.parts[part].event;
    process->told[part].event = (struct event){
        .type = EVENT_OK,
        .function = asked->function,
        .process = asked->process,
        .order = asked->order,
        .attempts = process->attempts,
    };
}

/* "A12": 12. The text has no closing NUL. */
static uint32_t number_in(struct bytes name)
{
    uint32_t number = 0;
    for (size_t i = 1; i < name.len; i++) {
        number = number * 10 + (uint32_t)(name.data[i] - '0');
    }
    return number;
}

/* Where the order has each of the lines, if it has them all. */
static void show_placed(struct told *told, const struct event *asked,
                        const struct ledger_result *result)
{
    uint32_t found = 0;
    for (uint32_t i = 0; i < asked->line_count && result->placed_line_count > 0; i++) {
        for (uint32_t k = 0; k < result->placed_line_count; k++) {
            if (bytes_equal(result->placed_lines[k].sku, asked->lines[i].sku)) {
                told->placed[found++] = result->placed_lines[k].warehouse;
                break;
            }
        }
    }
    told->event.placed = told->placed;
    told->event.placed_count = found == asked->line_count ? found : 0;
}

static void take_result(void *context, uint32_t position, const struct ledger_result *result)
{
    struct world *world = context;
    struct process *process = position < world->waiting_count ? world->waiting[position] : NULL;
    if (process == NULL) {
        return;
    }
    uint32_t part = process->told_count++;
    struct told *told = &process->told[part];
    struct event *event = &told->event;
    begin_completion(process, part);
    event->type = result->verdict == LEDGER_OK ? EVENT_OK : EVENT_FAIL;
    event->verdict = (int)result->verdict;
    event->replayed = result->replayed;
    event->existed = result->existed;
    event->log_index = result->log_index;
    event->log_position = result->log_position;
    event->state = (hf_order_state)result->order_state;
    event->held_ms = result->verdict == LEDGER_OK && result->expires_at_ms != 0
                         ? result->expires_at_ms - world->entry_ms
                         : 0;
    if (result->has_stock) {
        told->stocks[0] = (struct event_stock){.found = true,
                                               .on_hand = result->stock.on_hand,
                                               .reserved = result->stock.reserved,
                                               .version = result->stock.version,
                                               .incoming = result->stock.incoming,
                                               .safety_stock = result->stock.safety_stock,
                                               .retired = result->stock.retired,
                                               .backordered = result->stock.backordered};
        event->stocks = told->stocks;
        event->stock_count = 1;
    }
    for (uint32_t i = 0; i < result->failed_line_count; i++) {
        const struct ledger_failed_line *line = &result->failed_lines[i];
        uint32_t sku = number_in(line->sku);
        told->failed[i] =
            (struct event_failed_line){sku_text(world, sku), line->warehouse, line->requested,
                                       line->available, (int)line->reason};
    }
    event->failed = told->failed;
    event->failed_count = result->failed_line_count;
    show_placed(told, &process->call.parts[part].event, result);
}

static enum ledger_command_kind kind_of(enum event_function function)
{
    static const enum ledger_command_kind kinds[] = {
        [FUNCTION_SET_STOCK] = LEDGER_SET_STOCK,
        [FUNCTION_ADJUST_STOCK] = LEDGER_ADJUST_STOCK,
        [FUNCTION_SET_POLICY] = LEDGER_SET_POLICY,
        [FUNCTION_RETIRE_SKU] = LEDGER_RETIRE_SKU,
        [FUNCTION_PUT_WAREHOUSE] = LEDGER_PUT_WAREHOUSE,
        [FUNCTION_RESERVE] = LEDGER_RESERVE,
        [FUNCTION_DEDUCT] = LEDGER_DEDUCT,
        [FUNCTION_RELEASE] = LEDGER_RELEASE,
        [FUNCTION_DEDUCT_NOW] = LEDGER_DEDUCT_NOW,
        [FUNCTION_CANCEL] = LEDGER_CANCEL,
        [FUNCTION_EXTEND] = LEDGER_EXTEND,
        [FUNCTION_RETURN_ORDER] = LEDGER_RETURN_ORDER,
        [FUNCTION_TRANSFER] = LEDGER_TRANSFER,
        [FUNCTION_SHIP_TRANSFER] = LEDGER_SHIP_TRANSFER,
        [FUNCTION_RECEIVE_TRANSFER] = LEDGER_RECEIVE_TRANSFER,
        [FUNCTION_CANCEL_TRANSFER] = LEDGER_CANCEL_TRANSFER,
        [FUNCTION_OPEN_COUNT] = LEDGER_OPEN_COUNT,
        [FUNCTION_SUBMIT_COUNT] = LEDGER_SUBMIT_COUNT,
        [FUNCTION_POST_COUNT] = LEDGER_POST_COUNT,
        [FUNCTION_CANCEL_COUNT] = LEDGER_CANCEL_COUNT,
        [FUNCTION_CHANGE_SETTINGS] = LEDGER_CHANGE_SETTINGS,
    };
    return kinds[function];
}

static void name_setting(struct ledger_command *command, const struct event *event)
{
#define X(name, ...)                                                                               \
    command->has_##name = bytes_equal(event->order, BYTES_LITERAL(#name));                         \
    command->settings.name = command->has_##name ? event->setting : 0;
    LEDGER_SETTINGS(X)
#undef X
}

/* `request` empty: it is a part of a batch, which has the id. */
static void encode(struct buffer *out, const struct asked *asked, struct bytes request, bool resent)
{
    const struct event *event = &asked->event;
    struct ledger_line lines[LINES_MOST];
    bool on_stock = function_is_stock_command(event->function);
    bool moves = function_is_transfer(event->function);
    bool returns = event->function == FUNCTION_RETURN_ORDER;
    bool counts = function_is_count(event->function);
    bool of_order = function_is_order_command(event->function);
    struct ledger_command command = {
        .kind = kind_of(event->function),
        .request_id = request,
        .resent = resent,
        .order_id = of_order ? event->order : bytes_of(NULL, 0),
        .count_id = counts ? event->order : bytes_of(NULL, 0),
        .strict = event->strict,
        .allow_backorder = event->allow_backorder,
        .transfer_id = moves ? event->order : bytes_of(NULL, 0),
        .to_warehouse = moves ? event->to_warehouse : 0,
        .from_outside = event->from_outside,
        /* As in the workloads. The history records neither flag. */
        .reuse_id = event->from_outside,
        .reactivate = event->function == FUNCTION_SET_STOCK,
        .replaces = returns ? bytes_of(NULL, 0) : event->other,
        .hold_again = returns ? event->other : bytes_of(NULL, 0),
        .sources = {.count = event->source_count},
        .split = event->split,
        .lines = on_stock ? NULL : lines,
        .line_count = on_stock ? 0 : event->line_count,
        .has_ttl = event->ttl_ms != 0,
        .ttl_ms = event->ttl_ms,
        .mode = event->add_lines   ? LEDGER_RESERVE_ADD_LINES
                : event->set_lines ? LEDGER_RESERVE_SET_LINES
                                   : LEDGER_RESERVE_WHOLE,
        .final = event->final,
        .reacquire = event->reacquire,
        .has_expected_version = event->has_expected_version,
        .expected_version = event->expected_version,
    };
    for (uint32_t i = 0; i < event->line_count; i++) {
        lines[i] = (struct ledger_line){event->lines[i].sku, event->lines[i].warehouse,
                                        event->lines[i].quantity};
    }
    for (uint32_t i = 0; i < event->source_count; i++) {
        command.sources.warehouses[i] = event->sources[i];
    }
    if (on_stock) {
        command.sku = event->lines[0].sku;
        command.warehouse = event->lines[0].warehouse;
        command.quantity = event->lines[0].quantity;
        command.reason =
            event->function == FUNCTION_ADJUST_STOCK ? BYTES_LITERAL("ADJUST") : bytes_of(NULL, 0);
    }
    if (event->function == FUNCTION_CHANGE_SETTINGS) {
        name_setting(&command, event);
    }
    if (event->function == FUNCTION_SET_POLICY) {
        command.quantity = 0;
        command.has_backorder_limit = true;
        command.backorder_limit = 20;
        command.has_safety_stock = true;
        command.safety_stock = event->lines[0].quantity;
    }
    if (event->function == FUNCTION_PUT_WAREHOUSE) {
        command.warehouse = event->to_warehouse;
        command.has_enabled = true;
        command.enabled = !event->disabled;
    }
    ledger_command_encode(out, &command);
}

static void encode_call(struct buffer *entry, const struct call *call)
{
    const struct asked *first = &call->parts[0];
    struct buffer parts = {0};
    if (first->event.batch.len == 0) {
        struct bytes made = bytes_of_string(call->made);
        encode(entry, first, first->event.request.len != 0 ? first->event.request : made,
               call->resent);
        return;
    }
    for (uint32_t i = 0; i < call->count; i++) {
        encode(&parts, &call->parts[i], bytes_of(NULL, 0), false);
    }
    struct ledger_command batch = {.kind = LEDGER_BATCH,
                                   .request_id = first->event.batch,
                                   .resent = call->resent,
                                   .commands = {call->count, buffer_bytes(&parts)}};
    ledger_command_encode(entry, &batch);
    buffer_free(&parts);
}

static void begin_entry(struct world *world, struct buffer *entry)
{
    world->entry_ms = 1000000 + world->now_ns / 1000000;
    struct ledger_entry_header header = {
        .format = LEDGER_ENTRY_FORMAT,
        .ledger_version = LEDGER_VERSION_FIRST,
        .time_ms = world->entry_ms,
    };
    ledger_entry_begin(entry, &header);
}

static void apply(struct world *world, struct buffer *entry, uint32_t count)
{
    ledger_entry_finish(entry, count);
    bool applied =
        model_apply(world->model, world->log_index, buffer_bytes(entry), take_result, world);
    assert(applied);
    (void)applied;
    buffer_free(entry);
}

void random_commit(struct world *world, const struct call *const *calls, uint32_t count)
{
    struct buffer entry = {0};
    begin_entry(world, &entry);
    for (uint32_t i = 0; i < count; i++) {
        encode_call(&entry, calls[i]);
    }
    for (uint32_t i = 0; i < world->waiting_count; i++) {
        world->waiting[i]->told_count = 0;
    }
    world->log_index += 1 + below(world, 2); /* some entries are not the ledger's */
    apply(world, &entry, count);
}

void random_raise_version(struct world *world)
{
    const struct ledger_command raise = {.kind = LEDGER_RAISE_VERSION, .version = LEDGER_VERSION};
    struct buffer entry = {0};
    begin_entry(world, &entry);
    ledger_command_encode(&entry, &raise);
    world->log_index++;
    apply(world, &entry, 1);
}

/* ---- reads ---- */

static void read_order(struct world *world, struct process *process, uint64_t index)
{
    struct order_record order;
    struct told *told = &process->told[0];
    struct event *event = &told->event;
    if (!model_order_at(world->model, event->order, index, &order)) {
        event->verdict = HF_ORDER_NOT_FOUND;
        return;
    }
    event->verdict = HF_OK;
    event->state = (hf_order_state)order.state;
    for (uint32_t i = 0; i < order.line_count; i++) {
        const struct order_line *line = &order.lines[i];
        told->order_lines[i] = (struct event_order_line){
            line->sku,      line->warehouse, line->reserved, line->deducted,
            line->released, line->expired,   line->returned, line->backordered};
    }
    event->order_lines = told->order_lines;
    event->order_line_count = order.line_count;
}

static struct event_stock stock_at(struct world *world, const struct event_line *line,
                                   uint64_t index)
{
    struct stock_record record;
    if (!model_stock_at(world->model, line->sku, line->warehouse, index, &record)) {
        return (struct event_stock){.sku = line->sku, .warehouse = line->warehouse};
    }
    return (struct event_stock){.sku = line->sku,
                                .warehouse = line->warehouse,
                                .found = true,
                                .on_hand = record.on_hand,
                                .reserved = record.reserved,
                                .version = record.version,
                                .incoming = record.incoming,
                                .safety_stock = record.safety_stock,
                                .retired = record.retired,
                                .backordered = record.backordered};
}

static void read_stocks(struct world *world, struct process *process, uint64_t index)
{
    struct told *told = &process->told[0];
    struct event *event = &told->event;
    event->verdict = HF_OK;
    for (uint32_t i = 0; i < process->call.parts[0].event.line_count; i++) {
        told->stocks[i] = stock_at(world, &process->call.parts[0].lines[i], index);
    }
    event->stocks = told->stocks;
    event->stock_count = process->call.parts[0].event.line_count;
}

/* The model keeps every change of a stock. */
static void read_rows(struct world *world, struct process *process)
{
    struct told *told = &process->told[0];
    struct event *event = &told->event;
    const struct stock *stock = state_stock(world->model, process->call.parts[0].lines[0].sku,
                                            process->call.parts[0].lines[0].warehouse);
    event->verdict = stock != NULL ? HF_OK : HF_SKU_NOT_FOUND;
    buffer_clear(&world->rows);
    for (uint32_t i = 0; stock != NULL && i < stock->changes.count; i++) {
        const struct history_record *row = &stock->changes.items[i].row;
        if (row->op == 0) {
            continue; /* what is on its way has none */
        }
        struct event_row shown = {row->index,
                                  row->sub,
                                  (hf_history_op)row->op,
                                  row->on_hand_after - row->on_hand_before,
                                  row->reserved_after - row->reserved_before,
                                  row->order_id,
                                  row->backordered_after - row->backordered_before,
                                  {NULL, 0},
                                  0};
        buffer_append(&world->rows, &shown, sizeof shown);
        event->row_count++;
    }
    event->rows = (const struct event_row *)world->rows.data;
}

/* At the newest index, whatever was asked: the model knows warehouses as they are now. */
static void check_stocks(struct world *world, struct process *process)
{
    struct told *told = &process->told[0];
    struct event *event = &told->event;
    event->verdict = HF_OK;
    event->failed = told->failed;
    for (uint32_t i = 0; i < process->call.parts[0].event.line_count; i++) {
        const struct event_line *line = &process->call.parts[0].lines[i];
        int64_t quantity = 0;
        bool seen = false;
        for (uint32_t k = 0; k < process->call.parts[0].event.line_count; k++) {
            const struct event_line *other = &process->call.parts[0].lines[k];
            bool same = other->warehouse == line->warehouse && bytes_equal(other->sku, line->sku);
            quantity += same ? other->quantity : 0;
            seen |= same && k < i;
        }
        const struct want want = {line->sku, line->warehouse, quantity, 0};
        int64_t available = 0;
        int reason =
            seen ? HF_OK
                 : (int)stocks_judge_hold(world->model, &want, (struct part){0}, &available);
        if (reason == HF_OK) {
            continue;
        }
        told->failed[event->failed_count++] =
            (struct event_failed_line){line->sku, line->warehouse, quantity, available, reason};
        event->verdict = event->verdict == HF_OK ? reason : event->verdict;
    }
}

void random_answer_read(struct world *world, struct process *process)
{
    uint64_t index = world->log_index;
    begin_completion(process, 0);
    if (process->call.parts[0].event.stale && index > 3) {
        index -= below(world, 3);
        process->told[0].event.age_ms = 1000;
    }
    process->told[0].event.log_index = index;
    switch (process->call.parts[0].event.function) {
    case FUNCTION_READ_ORDER:
        read_order(world, process, index);
        break;
    case FUNCTION_READ_STOCK:
        read_stocks(world, process, index);
        break;
    case FUNCTION_READ_HISTORY:
        read_rows(world, process);
        break;
    default:
        process->told[0].event.log_index = world->log_index;
        check_stocks(world, process);
        break;
    }
}
