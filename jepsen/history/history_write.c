/* history_write.c - converts operations back into events, and describes them for reports. */
#include <inttypes.h>
#include <stdlib.h>

#include "history.h"

#define DESCRIBED_ITEMS_MAX 4 /* lines or stock levels that a description lists */

static struct bytes text_of(const struct history *history, uint32_t name)
{
    return name != NAME_NONE ? id_table_bytes(&history->texts, name) : bytes_of(NULL, 0);
}

/* Copies operation->number, whose meaning depends on the function, to the matching field of the
 * event. */
static void set_number(struct event *event, const struct operation *operation)
{
    if (operation->has_time) {
        event->at_ms = operation->number;
        return;
    }
    switch (event->function) {
    case FUNCTION_RESERVE:
    case FUNCTION_EXTEND:
        event->ttl_ms = operation->number;
        break;
    case FUNCTION_SET_STOCK:
    case FUNCTION_ADJUST_STOCK:
        event->expected_version = (uint64_t)operation->number;
        break;
    case FUNCTION_PUT_WAREHOUSE:
        event->to_warehouse = (uint32_t)operation->number;
        break;
    case FUNCTION_CHANGE_SETTINGS:
        event->setting = operation->number;
        break;
    case FUNCTION_PUT_QUOTA:
        event->priority = operation->number;
        break;
    case FUNCTION_READ_DIGEST:
        event->node = (uint32_t)operation->number;
        break;
    /* For an UndoImport, `number` belongs to the response (see fill_response). */
    case FUNCTION_UNDO_IMPORT:
        break;
    default:
        if (operation->has_max_age) {
            event->max_age_ms = (uint32_t)operation->number;
        } else {
            event->min_index = (uint64_t)operation->number;
        }
        break;
    }
}

/* Sets the event's destination or source warehouses. */
static void fill_warehouses(const struct history *history, const struct operation *operation,
                            struct event *event, uint32_t *sources)
{
    if (function_has_destination(event->function) && operation->places > 0) {
        event->to_warehouse =
            history_warehouse(history, operation_stock_at(history, operation, 0, 0));
        return;
    }
    for (uint32_t i = 0; i < operation->places; i++) {
        sources[i] = history_warehouse(history, operation_stock_at(history, operation, i, 0));
    }
    event->sources = sources;
    event->source_count = operation->places;
}

static int by_operation(const void *left, const void *right)
{
    const struct history_terms *a = left;
    const struct history_terms *b = right;
    return (a->operation > b->operation) - (a->operation < b->operation);
}

static struct event_terms terms_of(const struct history *history, uint32_t at)
{
    const struct history_terms key = {.operation = at};
    const struct history_terms *terms = NULL;
    if (history->terms.count > 0) {
        terms = bsearch(&key, history->terms.items, history->terms.count, sizeof key, by_operation);
    }
    if (terms == NULL) {
        return (struct event_terms){.limit = 0};
    }
    return (struct event_terms){text_of(history, terms->channel),
                                text_of(history, terms->limit_key), terms->limit};
}

void history_write_invocation(struct buffer *out, const struct history *history, uint32_t at)
{
    const struct operation *operation = &history->operations.items[at];
    struct event_line *lines = memory_zalloc((operation->asked_count + 1u) * sizeof *lines);
    for (uint32_t i = 0; i < operation->asked_count; i++) {
        const struct history_line *line = &history->lines.items[operation->asked + i];
        /* If the ledger chooses the warehouses, the request's lines name none. */
        uint32_t warehouse =
            operation_is_sourced(operation) ? 0 : history_warehouse(history, line->stock);
        lines[i] =
            (struct event_line){history_sku(history, line->stock), warehouse, line->quantity};
    }
    uint32_t sources[EVENT_PLACES];
    struct event event = {
        .type = EVENT_INVOKE,
        .function = (enum event_function)operation->function,
        .process = operation->process,
        .time_ns = operation->invoked_ns,
        .index = operation->invoked,
        .order = text_of(history, operation->order),
        .request = text_of(history, operation->request),
        .batch = text_of(history, operation->batch),
        .other = text_of(history, operation->other),
        .terms = terms_of(history, at),
        .lines = lines,
        .line_count = operation->asked_count,
        .add_lines = operation->add_lines,
        .set_lines = operation->set_lines,
        .final = operation->final,
        .reacquire = operation->reacquire,
        .has_expected_version = operation->has_expected_version,
        .split = operation->split,
        .from_outside = operation->from_outside,
        .disabled = operation->disabled,
        .allow_backorder = operation->allow_backorder,
        .strict = operation->strict,
        .resumed = operation->resumed,
        .confirm = operation->confirm,
        .split_lines = operation->split_lines,
        .net_of_confirmed = operation->net_of_confirmed,
        .net_of_unsellable = operation->net_of_unsellable,
        .force = operation->force,
        .dry_run = operation->dry_run,
        .from_condition = (enum event_condition)operation->from_condition,
        .condition = (enum event_condition)operation->condition,
        /* READ_EVENTS is always stale, so the flag is not written for it. */
        .stale = operation->stale && operation->function != FUNCTION_READ_EVENTS,
    };
    set_number(&event, operation);
    fill_warehouses(history, operation, &event, sources);
    event_write(out, &event);
    free(lines);
}

/* ---- responses: each function returns the array that it allocated, which the caller frees ---- */

static void *fill_stocks(const struct history *history, const struct operation *operation,
                         struct event *event)
{
    struct event_stock *stocks = memory_zalloc((operation->answered_count + 1u) * sizeof *stocks);
    for (uint32_t i = 0; i < operation->answered_count; i++) {
        const struct history_stock *stock = &history->stocks.items[operation->answered + i];
        stocks[i] = (struct event_stock){history_sku(history, stock->stock),
                                         history_warehouse(history, stock->stock),
                                         stock->found,
                                         stock->on_hand,
                                         stock->reserved,
                                         stock->version,
                                         stock->incoming,
                                         stock->safety_stock,
                                         stock->retired,
                                         stock->backordered,
                                         stock->confirmed,
                                         stock->damaged,
                                         stock->inspection,
                                         stock->shortfall};
    }
    event->stocks = stocks;
    event->stock_count = operation->answered_count;
    return stocks;
}

static void *fill_order_lines(const struct history *history, const struct operation *operation,
                              struct event *event)
{
    struct event_order_line *lines =
        memory_zalloc((operation->answered_count + 1u) * sizeof *lines);
    for (uint32_t i = 0; i < operation->answered_count; i++) {
        const struct history_order_line *line =
            &history->order_lines.items[operation->answered + i];
        lines[i] = (struct event_order_line){history_sku(history, line->stock),
                                             history_warehouse(history, line->stock),
                                             line->reserved,
                                             line->deducted,
                                             line->released,
                                             line->expired,
                                             line->returned,
                                             line->backordered};
    }
    event->order_lines = lines;
    event->order_line_count = operation->answered_count;
    return lines;
}

static void *fill_failed_lines(const struct history *history, const struct operation *operation,
                               struct event *event)
{
    struct event_failed_line *lines =
        memory_zalloc((operation->answered_count + 1u) * sizeof *lines);
    for (uint32_t i = 0; i < operation->answered_count; i++) {
        const struct history_failed_line *line = &history->failed.items[operation->answered + i];
        lines[i] = (struct event_failed_line){history_sku(history, line->stock),
                                              history_warehouse(history, line->stock),
                                              line->requested, line->available, line->reason};
    }
    event->failed = lines;
    event->failed_count = operation->answered_count;
    return lines;
}

static void *fill_rows(const struct history *history, const struct operation *operation,
                       struct event *event)
{
    struct event_row *rows = memory_zalloc((operation->answered_count + 1u) * sizeof *rows);
    for (uint32_t i = 0; i < operation->answered_count; i++) {
        const struct history_row *row = &history->rows.items[operation->answered + i];
        rows[i] = (struct event_row){row->log_index,
                                     row->sub,
                                     (hf_history_op)row->op,
                                     row->on_hand_change,
                                     row->reserved_change,
                                     text_of(history, row->order),
                                     row->backordered_change,
                                     history_sku(history, row->stock),
                                     history_warehouse(history, row->stock)};
    }
    event->rows = rows;
    event->row_count = operation->answered_count;
    return rows;
}

/* Sets the warehouses that the ledger chose for the lines. */
static uint32_t *fill_chosen_sources(const struct history *history,
                                     const struct operation *operation, struct event *event)
{
    uint32_t *placed = memory_alloc((operation->asked_count + 1u) * sizeof *placed);
    for (uint32_t i = 0; operation->placed && i < operation->asked_count; i++) {
        placed[i] = history_warehouse(history, history->lines.items[operation->asked + i].stock);
        event->placed_count = i + 1;
    }
    event->placed = placed;
    return placed;
}

static void *fill_response(const struct history *history, const struct operation *operation,
                           struct event *event)
{
    switch (event->function) {
    case FUNCTION_SET_STOCK:
    case FUNCTION_ADJUST_STOCK:
    case FUNCTION_SET_POLICY:
    case FUNCTION_RETIRE_SKU:
    case FUNCTION_READ_STOCK:
        return fill_stocks(history, operation, event);
    case FUNCTION_READ_ORDER:
        return fill_order_lines(history, operation, event);
    case FUNCTION_READ_HISTORY:
    case FUNCTION_READ_EVENTS:
        return fill_rows(history, operation, event);
    case FUNCTION_READ_DIGEST:
        event->node = (uint32_t)operation->number;
        event->digest = text_of(history, operation->note);
        return NULL;
    case FUNCTION_READ_ITEM:
        event->name = text_of(history, operation->note);
        return NULL;
    case FUNCTION_UNDO_IMPORT:
        event->correction = operation->number;
        return fill_failed_lines(history, operation, event);
    default:
        return fill_failed_lines(history, operation, event);
    }
}

static enum event_type type_of(const struct operation *operation)
{
    switch (operation->outcome) {
    case OUTCOME_OK:
        return EVENT_OK;
    case OUTCOME_REFUSED:
    case OUTCOME_FAILED:
        return EVENT_FAIL;
    default:
        return EVENT_INFO;
    }
}

void history_write_completion(struct buffer *out, const struct history *history, uint32_t at)
{
    const struct operation *operation = &history->operations.items[at];
    void *block = NULL;
    if (operation->completed == HISTORY_NEVER) {
        return;
    }
    struct event event = {
        .type = type_of(operation),
        .function = (enum event_function)operation->function,
        .process = operation->process,
        .time_ns = operation->completed_ns,
        .index = operation->completed,
        .order = text_of(history, operation->order),
        .verdict = operation->verdict,
        .replayed = operation->replayed,
        .existed = operation->existed,
        .log_index = operation->log_index,
        .log_position = operation->log_position,
        .state = (hf_order_state)operation->state,
        .attempts = operation->attempts,
        /* operation->age_ms holds the age of a read, or the held_ms of a command. */
        .age_ms = operation_is_command(operation) ? 0 : operation->age_ms,
        .held_ms = operation_is_command(operation) ? operation->age_ms : 0,
    };
    if (operation_answered(operation)) {
        block = fill_response(history, operation, &event);
    } else {
        event.error = text_of(history, operation->note);
        event.node = event.function == FUNCTION_READ_DIGEST ? (uint32_t)operation->number : 0;
    }
    uint32_t *placed = fill_chosen_sources(history, operation, &event);
    event_write(out, &event);
    free(placed);
    free(block);
}

static void write_fault(struct buffer *out, const struct history *history,
                        const struct fault_event *fault)
{
    struct event event = {
        .type = EVENT_INFO,
        .function = FUNCTION_FAULT,
        .process = EVENT_NEMESIS,
        .time_ns = fault->time_ns,
        .index = fault->event,
        .fault = id_table_bytes(&history->texts, fault->fault),
        .fault_value = text_of(history, fault->value),
    };
    event_write(out, &event);
}

void history_write(struct buffer *out, const struct history *history)
{
    uint32_t fault = 0;
    for (uint32_t event = 0; event < history->events; event++) {
        uint32_t at = history->event_operations.items[event];
        if (at == NAME_NONE) {
            write_fault(out, history, &history->faults.items[fault++]);
        } else if (history->operations.items[at].invoked == event) {
            history_write_invocation(out, history, at);
        } else {
            history_write_completion(out, history, at);
        }
    }
}

/* ---- descriptions for reports ---- */

static void describe_text(struct buffer *out, struct bytes text)
{
    buffer_printf(out, " %.*s", (int)text.len, (const char *)text.data);
}

static void describe_arguments(struct buffer *out, const struct history *history,
                               const struct operation *operation)
{
    if (operation->order != NAME_NONE) {
        describe_text(out, text_of(history, operation->order));
    }
    if (operation->other != NAME_NONE) {
        buffer_printf(out,
                      operation->function == FUNCTION_RETURN_ORDER ? " held-again" : " replacing");
        describe_text(out, text_of(history, operation->other));
    }
    if (operation->function == FUNCTION_PUT_WAREHOUSE) {
        buffer_printf(out, " %" PRId64 " %s", operation->number,
                      operation->disabled ? "disabled" : "enabled");
    }
    if (operation->function == FUNCTION_CHANGE_SETTINGS) {
        buffer_printf(out, "=%" PRId64, operation->number);
    }
    for (uint32_t i = 0; i < operation->asked_count; i++) {
        const struct history_line *line = &history->lines.items[operation->asked + i];
        if (i == DESCRIBED_ITEMS_MAX) {
            buffer_printf(out, " and %u more", operation->asked_count - i);
            break;
        }
        describe_text(out, history_sku(history, line->stock));
        if (history_warehouse(history, line->stock) != 1) {
            buffer_printf(out, "@%" PRIu32, history_warehouse(history, line->stock));
        }
        if (operation->function == FUNCTION_ADJUST_STOCK) {
            buffer_printf(out, "%+" PRId64, line->quantity);
        } else if (line->quantity != 0 || operation->function == FUNCTION_SET_STOCK ||
                   operation->function == FUNCTION_SUBMIT_COUNT) {
            buffer_printf(out, "=%" PRId64, line->quantity);
        }
    }
}

void history_describe_request(struct buffer *out, const struct history *history, uint32_t at)
{
    const struct operation *operation = &history->operations.items[at];
    buffer_printf(out, "%s", event_function_name((enum event_function)operation->function));
    describe_arguments(out, history, operation);
}

static void describe_outcome(struct buffer *out, const struct operation *operation)
{
    if (!operation_answered(operation)) {
        buffer_printf(out, "%s",
                      operation->outcome == OUTCOME_FAILED ? "not executed" : "outcome unknown");
        return;
    }
    buffer_printf(out, "%s%s at %" PRIu64, event_verdict_name(operation->verdict),
                  operation->replayed ? ", replayed" : "", operation->log_index);
    if (operation_is_command(operation)) {
        buffer_printf(out, "/%" PRIu32, operation->log_position);
    }
}

void history_describe_answer(struct buffer *out, const struct history *history, uint32_t at)
{
    const struct operation *operation = &history->operations.items[at];
    bool stocks = operation->function == FUNCTION_READ_STOCK ||
                  function_is_stock_command((enum event_function)operation->function);
    describe_outcome(out, operation);
    if (operation->state != HF_STATE_NONE) {
        buffer_printf(out, ", %s", event_state_name((hf_order_state)operation->state));
    }
    for (uint32_t i = 0; stocks && i < operation->answered_count && i < DESCRIBED_ITEMS_MAX; i++) {
        const struct history_stock *stock = &history->stocks.items[operation->answered + i];
        buffer_printf(out, ", %" PRId64 " on hand, %" PRId64 " held", stock->on_hand,
                      stock->reserved);
    }
    if (!operation_answered(operation) && operation->note != NAME_NONE) {
        describe_text(out, text_of(history, operation->note));
    }
}

void history_describe(struct buffer *out, const struct history *history, uint32_t at)
{
    history_describe_request(out, history, at);
    buffer_printf(out, " (event %" PRIu32 ": ", history->operations.items[at].invoked);
    describe_outcome(out, &history->operations.items[at]);
    buffer_printf(out, ")");
}
