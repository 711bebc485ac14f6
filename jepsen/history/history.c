/*
 * history.c - builds a history by pairing invocations with their completions.
 *
 * An invocation creates an operation. The next completion from the same process must have the same
 * function, and supplies the response. A sequence of events that no client could have recorded
 * makes the whole history fail to load.
 */
#include "history.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

/* Values in history.running for a process that has no pending operation. */
#define PROCESS_IDLE  0
#define PROCESS_ENDED UINT32_MAX /* ended by an :info event (unknown outcome) */

static void *list_reserve(void *items, uint32_t *capacity, uint32_t count, uint32_t more,
                          size_t size)
{
    if (count + more > *capacity) {
        uint32_t wanted = *capacity < 64 ? 64 : *capacity + *capacity / 2;
        *capacity = wanted > count + more ? wanted : count + more;
        return memory_realloc(items, *capacity * size);
    }
    return items;
}
/* Ensures that the list has capacity for `more` additional items. */
#define LIST_RESERVE(list, more)                                                                   \
    ((list)->items = list_reserve((list)->items, &(list)->capacity, (list)->count, (more),         \
                                  sizeof *(list)->items))
#define LIST_ADD(list, ...) (LIST_RESERVE(list, 1), (list)->items[(list)->count++] = (__VA_ARGS__))

struct history *history_new(void)
{
    return memory_zalloc(sizeof(struct history));
}

void history_free(struct history *history)
{
    if (history == NULL) {
        return;
    }
    free(history->operations.items);
    free(history->faults.items);
    free(history->lines.items);
    free(history->stocks.items);
    free(history->order_lines.items);
    free(history->failed.items);
    free(history->rows.items);
    free(history->terms.items);
    free(history->running.items);
    free(history->event_operations.items);
    id_table_free(&history->texts);
    id_table_free(&history->stock_names);
    id_table_free(&history->processes);
    free(history);
}

/* ---- names ---- */

static uint32_t intern_text(struct history *history, struct bytes text)
{
    return text.len != 0 ? id_table_add(&history->texts, text) : NAME_NONE;
}

/* Returns the index of a stock level in history.stock_names, and adds the level if it is new. The
 * key in that table is the four bytes of the warehouse number, followed by the SKU. */
static uint32_t intern_stock(struct history *history, struct bytes sku, uint32_t warehouse)
{
    uint8_t key[sizeof warehouse + UINT8_MAX + 1];
    uint32_t warehouse_number = warehouse == 0 ? 1 : warehouse;
    size_t len = sku.len < UINT8_MAX ? sku.len : UINT8_MAX; /* the API's limit on SKU length */
    memcpy(key, &warehouse_number, sizeof warehouse_number);
    memcpy(key + sizeof warehouse_number, sku.data, len);
    return id_table_add(&history->stock_names, bytes_of(key, sizeof warehouse_number + len));
}

struct bytes history_sku(const struct history *history, uint32_t stock)
{
    struct bytes key = id_table_bytes(&history->stock_names, stock);
    return bytes_of(key.data + sizeof(uint32_t), key.len - sizeof(uint32_t));
}

uint32_t history_warehouse(const struct history *history, uint32_t stock)
{
    uint32_t warehouse;
    memcpy(&warehouse, id_table_bytes(&history->stock_names, stock).data, sizeof warehouse);
    return warehouse;
}

/* Returns the process's entry in history.running. The pointer is valid until the next call. */
static uint32_t *running_of(struct history *history, uint32_t process)
{
    uint32_t at = id_table_add(&history->processes, bytes_of(&process, sizeof process));
    if (at == history->running.count) {
        LIST_ADD(&history->running, PROCESS_IDLE);
    }
    return &history->running.items[at];
}

/* ---- invocations ---- */

static uint32_t count_warehouses(const struct event *event)
{
    bool has_destination = function_has_destination(event->function) && event->to_warehouse != 0;
    return event->source_count + (has_destination ? 1u : 0u);
}

/* Appends the request's lines, followed by one copy of them for each source or destination
 * warehouse. */
static void add_request_lines(struct history *history, const struct event *event)
{
    const uint32_t *places = event->source_count > 0 ? event->sources : &event->to_warehouse;
    uint32_t count = count_warehouses(event);
    for (uint32_t i = 0; i < event->line_count; i++) {
        const struct event_line *line = &event->lines[i];
        /* A line refers to the first source until the response reports which one the ledger
         * chose. */
        uint32_t warehouse = event->source_count > 0 ? event->sources[0] : line->warehouse;
        LIST_ADD(&history->lines, (struct history_line){intern_stock(history, line->sku, warehouse),
                                                        line->quantity});
    }
    for (uint32_t position = 0; position < count; position++) {
        for (uint32_t i = 0; i < event->line_count; i++) {
            const struct event_line *line = &event->lines[i];
            LIST_ADD(&history->lines,
                     (struct history_line){intern_stock(history, line->sku, places[position]),
                                           line->quantity});
        }
    }
}

/* Records the sales channel and the purchase limit of the operation that is being added, if any. */
static void add_terms(struct history *history, const struct event_terms *terms)
{
    if (terms->channel.len == 0 && terms->limit_key.len == 0) {
        return;
    }
    struct history_terms added = {.operation = history->operations.count, .limit = terms->limit};
    added.channel = intern_text(history, terms->channel);
    added.limit_key = intern_text(history, terms->limit_key);
    LIST_ADD(&history->terms, added);
}

static int64_t numeric_argument(const struct event *event)
{
    switch (event->function) {
    case FUNCTION_RESERVE:
    case FUNCTION_EXTEND:
        return event->ttl_ms;
    case FUNCTION_SET_STOCK:
    case FUNCTION_ADJUST_STOCK:
        return (int64_t)event->expected_version;
    case FUNCTION_PUT_WAREHOUSE:
        return event->to_warehouse;
    case FUNCTION_CHANGE_SETTINGS:
        return event->setting;
    case FUNCTION_PUT_QUOTA:
        return event->priority;
    case FUNCTION_READ_DIGEST:
        return event->node;
    default:
        return event->max_age_ms != 0 ? event->max_age_ms : (int64_t)event->min_index;
    }
}

static bool add_invocation(struct history *history, const struct event *event, struct error *error)
{
    uint32_t *running = running_of(history, event->process);
    if (*running != PROCESS_IDLE) {
        return error_set(error,
                         *running == PROCESS_ENDED
                             ? "process %" PRIu32 " continues after an :info event"
                             : "process %" PRIu32 " invokes an operation while another is pending",
                         event->process);
    }
    if (history->operations.count == HISTORY_OPERATIONS) {
        return error_set(error, "more than %" PRIu32 " operations", HISTORY_OPERATIONS);
    }
    /* Source and destination warehouses are recorded only in the copies of the lines that
     * add_request_lines makes. A command without lines would lose them. */
    if (count_warehouses(event) != 0 && event->line_count == 0) {
        return error_set(error, "a command with :to or :sources needs :lines");
    }
    /* Store the index + 1, because 0 is PROCESS_IDLE. */
    *running = history->operations.count + 1;
    struct operation operation = {
        .invoked_ns = event->time_ns,
        .completed_ns = HISTORY_NEVER_NS,
        .number = event->at_ms != 0 ? event->at_ms : numeric_argument(event),
        .invoked = history->events,
        .completed = HISTORY_NEVER,
        .process = event->process,
        .order = intern_text(history, event->order),
        .other = intern_text(history, event->other),
        .request = intern_text(history, event->request),
        .batch = intern_text(history, event->batch),
        .note = NAME_NONE,
        .asked = history->lines.count,
        .asked_count = (uint16_t)event->line_count,
        .function = (uint8_t)event->function,
        .outcome = OUTCOME_UNKNOWN,
        .attempts = 1,
        .places = (uint8_t)count_warehouses(event),
        .split = event->split,
        .from_outside = event->from_outside,
        .disabled = event->disabled,
        .stale = event->stale,
        .has_max_age = event->max_age_ms != 0,
        .add_lines = event->add_lines,
        .set_lines = event->set_lines,
        .final = event->final,
        .reacquire = event->reacquire,
        .has_expected_version = event->has_expected_version,
        .allow_backorder = event->allow_backorder,
        .strict = event->strict,
        .resumed = event->resumed,
        .has_time = event->at_ms != 0,
        .confirm = event->confirm,
        .split_lines = event->split_lines,
        .net_of_confirmed = event->net_of_confirmed,
        .net_of_unsellable = event->net_of_unsellable,
        .force = event->force,
        .dry_run = event->dry_run,
        /* The masks fit the conditions into their 3-bit fields. */
        .from_condition = event->from_condition & 7u,
        .condition = event->condition & 7u,
    };
    add_request_lines(history, event);
    add_terms(history, &event->terms);
    LIST_ADD(&history->event_operations, history->operations.count);
    LIST_ADD(&history->operations, operation);
    return true;
}

/* ---- completions ---- */

static void add_stocks(struct history *history, struct operation *operation,
                       const struct event *event)
{
    operation->answered = history->stocks.count;
    operation->answered_count = event->stock_count;
    for (uint32_t i = 0; i < event->stock_count; i++) {
        const struct event_stock *stock = &event->stocks[i];
        uint32_t name = operation_is_command(operation)
                            ? operation_stock(history, operation)
                            : intern_stock(history, stock->sku, stock->warehouse);
        LIST_ADD(&history->stocks,
                 (struct history_stock){name, stock->found, stock->on_hand, stock->reserved,
                                        stock->version, stock->incoming, stock->safety_stock,
                                        stock->retired, stock->backordered, stock->confirmed,
                                        stock->damaged, stock->inspection, stock->shortfall});
    }
}

static void add_order_lines(struct history *history, struct operation *operation,
                            const struct event *event)
{
    operation->answered = history->order_lines.count;
    operation->answered_count = event->order_line_count;
    for (uint32_t i = 0; i < event->order_line_count; i++) {
        const struct event_order_line *line = &event->order_lines[i];
        LIST_ADD(&history->order_lines,
                 (struct history_order_line){intern_stock(history, line->sku, line->warehouse),
                                             line->reserved, line->deducted, line->released,
                                             line->expired, line->returned, line->backordered});
    }
}

static void add_failed(struct history *history, struct operation *operation,
                       const struct event *event)
{
    operation->answered = history->failed.count;
    operation->answered_count = event->failed_count;
    for (uint32_t i = 0; i < event->failed_count; i++) {
        const struct event_failed_line *line = &event->failed[i];
        LIST_ADD(&history->failed,
                 (struct history_failed_line){intern_stock(history, line->sku, line->warehouse),
                                              line->reason, line->requested, line->available});
    }
}

static void add_rows(struct history *history, struct operation *operation,
                     const struct event *event)
{
    operation->answered = history->rows.count;
    operation->answered_count = event->row_count;
    for (uint32_t i = 0; i < event->row_count; i++) {
        const struct event_row *row = &event->rows[i];
        uint32_t stock = event->function == FUNCTION_READ_EVENTS
                             ? intern_stock(history, row->sku, row->warehouse)
                             : operation_stock(history, operation);
        LIST_ADD(&history->rows, (struct history_row){row->log_index, row->sub, (uint32_t)row->op,
                                                      row->on_hand_change, row->reserved_change,
                                                      row->backordered_change,
                                                      intern_text(history, row->order), stock});
    }
}

/* If the response reports the warehouse that the ledger chose for every line, updates the lines to
 * refer to those warehouses. */
static void apply_chosen_sources(struct history *history, struct operation *operation,
                                 const struct event *event)
{
    operation->placed =
        operation_is_sourced(operation) && event->placed_count == operation->asked_count;
    for (uint32_t i = 0; operation->placed && i < event->placed_count; i++) {
        uint32_t line = operation->asked + i;
        struct bytes sku = history_sku(history, history->lines.items[line].stock);
        uint32_t stock = intern_stock(history, sku, event->placed[i]);
        history->lines.items[line].stock = stock;
    }
}

static void add_answer(struct history *history, struct operation *operation,
                       const struct event *event)
{
    int64_t reported_ms = event->age_ms + event->held_ms; /* at most one is nonzero */
    operation->verdict = (uint8_t)event->verdict;
    operation->replayed = event->replayed;
    operation->existed = event->existed;
    operation->log_index = event->log_index;
    operation->log_position = event->log_position;
    operation->state = (uint8_t)event->state;
    if (event->function == FUNCTION_UNDO_IMPORT) {
        operation->number = event->correction;
    }
    operation->age_ms = reported_ms < (int64_t)UINT32_MAX ? (uint32_t)reported_ms : UINT32_MAX;
    switch (event->function) {
    case FUNCTION_SET_STOCK:
    case FUNCTION_ADJUST_STOCK:
    case FUNCTION_SET_POLICY:
    case FUNCTION_RETIRE_SKU:
    case FUNCTION_READ_STOCK:
        add_stocks(history, operation, event);
        break;
    case FUNCTION_READ_ORDER:
        add_order_lines(history, operation, event);
        break;
    case FUNCTION_READ_HISTORY:
    case FUNCTION_READ_EVENTS:
        add_rows(history, operation, event);
        break;
    case FUNCTION_READ_DIGEST:
        operation->note = intern_text(history, event->digest);
        break;
    case FUNCTION_READ_ITEM:
        operation->note = intern_text(history, event->name);
        break;
    default:
        add_failed(history, operation, event);
        apply_chosen_sources(history, operation, event);
        break;
    }
}

static enum operation_outcome outcome_of(const struct event *event)
{
    if (event->verdict != 0) {
        return event->type == EVENT_FAIL ? OUTCOME_REFUSED : OUTCOME_OK;
    }
    return event->type == EVENT_FAIL ? OUTCOME_FAILED : OUTCOME_UNKNOWN;
}

static bool add_completion(struct history *history, const struct event *event, struct error *error)
{
    uint32_t *running = running_of(history, event->process);
    if (*running == PROCESS_IDLE || *running == PROCESS_ENDED) {
        return error_set(error,
                         "process %" PRIu32 " completes an operation that it has not invoked",
                         event->process);
    }
    uint32_t position = *running - 1;
    struct operation *operation = &history->operations.items[position];
    if (operation->function != event->function) {
        return error_set(error, "process %" PRIu32 " completes :%s, but has invoked :%s",
                         event->process, event_function_name(event->function),
                         event_function_name((enum event_function)operation->function));
    }
    *running = event->type == EVENT_INFO ? PROCESS_ENDED : PROCESS_IDLE;
    operation->completed = history->events;
    operation->completed_ns = event->time_ns;
    operation->outcome = (uint8_t)outcome_of(event);
    operation->attempts = event->attempts < UINT8_MAX ? (uint8_t)event->attempts : UINT8_MAX;
    if (operation->attempts == 0) {
        operation->attempts = 1;
    }
    if (event->verdict != 0) {
        add_answer(history, operation, event);
    } else {
        operation->note = intern_text(history, event->error);
    }
    LIST_ADD(&history->event_operations, position);
    return true;
}

/* Appends the next event. Events are numbered by their position, and event->index is ignored.
 * Returns false if the event cannot follow the earlier ones:
 * - it completes an operation that was not invoked;
 * - it is an invocation by a process that has a pending operation or has ended with an :info event;
 * - its time is earlier than that of the previous event. */
static bool add_event(struct history *history, const struct event *event, struct error *error)
{
    if (event->time_ns < history->end_ns) {
        return error_set(error, "time goes backward from %" PRId64 " to %" PRId64, history->end_ns,
                         event->time_ns);
    }
    if (event->function == FUNCTION_FAULT) {
        LIST_ADD(&history->faults, (struct fault_event){event->time_ns, history->events,
                                                        id_table_add(&history->texts, event->fault),
                                                        intern_text(history, event->fault_value)});
        LIST_ADD(&history->event_operations, NAME_NONE);
    } else if (event->type == EVENT_INVOKE) {
        if (!add_invocation(history, event, error)) {
            return false;
        }
    } else if (!add_completion(history, event, error)) {
        return false;
    }
    history->events++;
    history->end_ns = event->time_ns;
    return true;
}

/* ---- files ---- */

/* Returns whether the line is empty or an EDN comment. */
static bool is_blank(struct bytes line)
{
    return line.len == 0 || line.data[0] == ';' || (line.len == 1 && line.data[0] == '\r');
}

struct history *history_parse(struct bytes text, const char *name, struct error *error)
{
    struct history *history = history_new();
    struct event_reader reader = {.lines = {0}};
    uint64_t number = 0;
    bool ok = true;
    for (size_t at = 0; at < text.len && ok;) {
        struct event event;
        const uint8_t *end = memchr(text.data + at, '\n', text.len - at);
        if (end == NULL) {
            history->torn = true;
            break;
        }
        struct bytes line = bytes_of(text.data + at, (size_t)(end - text.data) - at);
        at += line.len + 1;
        number++;
        if (line.len > EVENT_TEXT) {
            ok = error_set(error, "a line of %zu bytes is too long", line.len);
        } else if (!is_blank(line)) {
            ok = event_read(&reader, line, &event, error) && add_event(history, &event, error);
        }
    }
    event_reader_free(&reader);
    if (!ok) {
        error_wrap(error, "%s, line %" PRIu64, name, number);
        history_free(history);
        return NULL;
    }
    return history;
}

struct history *history_load(const char *path, struct error *error)
{
    struct history *history = NULL;
    struct stat stat;
    int file = open(path, O_RDONLY | O_CLOEXEC);
    if (file < 0 || fstat(file, &stat) != 0) {
        error_set(error, "%s: can't be read: %s", path, strerror(errno));
    } else if (stat.st_size == 0) {
        history = history_new();
    } else {
        void *text = mmap(NULL, (size_t)stat.st_size, PROT_READ, MAP_PRIVATE, file, 0);
        if (text == MAP_FAILED) {
            error_set(error, "%s: can't be mapped: %s", path, strerror(errno));
        } else {
            history = history_parse(bytes_of(text, (size_t)stat.st_size), path, error);
            munmap(text, (size_t)stat.st_size);
        }
    }
    if (file >= 0) {
        close(file);
    }
    return history;
}

int64_t operation_quantity(const struct history *history, const struct operation *operation)
{
    return history->lines.items[operation->asked].quantity;
}

uint32_t operation_stock(const struct history *history, const struct operation *operation)
{
    return history->lines.items[operation->asked].stock;
}

uint32_t operation_stock_at(const struct history *history, const struct operation *operation,
                            uint32_t position, uint32_t line)
{
    assert(position < operation->places && line < operation->asked_count);
    /* The request's own lines come first, followed by one copy for each warehouse. */
    uint32_t line_offset = (position + 1) * operation->asked_count + line;
    return history->lines.items[operation->asked + line_offset].stock;
}

bool operation_failed_on(const struct history *history, const struct operation *operation,
                         uint32_t stock)
{
    for (uint32_t i = 0; i < operation->answered_count; i++) {
        if (history->failed.items[operation->answered + i].stock == stock) {
            return true;
        }
    }
    return false;
}
