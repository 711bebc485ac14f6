/*
 * linearizable.c - checks linearizability by search, one stock level at a time.
 *
 * This checker ignores log positions, so its result holds even if the ledger reports false ones.
 *
 * A history is linearizable if the history of each independent object is. Each stock level is
 * therefore searched separately, together with its orders (see search.h). A stock level is not
 * independent if one of its orders ever names another stock level. Nor is it independent if it is
 * part of a transfer, an order replacement or a batch. Dependent stock levels are not searched, and
 * the number of their operations is reported as "left-out". If nothing remains to be searched, the
 * verdict is "skipped".
 *
 * An order that no command links to a stock level is searched on its own. A read of several stock
 * levels counts as one read of each. Stale reads are ignored, because they need not be
 * linearizable.
 *
 * All searches share one time limit, and the smallest run first. A search that does not finish in
 * time makes the verdict unknown.
 */
#include <inttypes.h>
#include <stdlib.h>

#include "clock.h"
#include "order_rules.h"
#include "search.h"
#include "stock_table.h"

/* A "part" is the input of one search. It holds the items of one stock level, or of one order that
 * has no stock level. A stock level's number is also the index of its part. */
struct part {
    uint32_t count;
    uint32_t capacity;
    struct search_item *items;
    bool left_out; /* the part cannot be searched on its own */
};

struct partition {
    const struct history *history;
    const struct check_options *options;
    /* One part per stock level, followed by one per string in history.texts. A part of the
     * second kind is used only if its string is the id of an order that has no stock level. */
    struct part *parts;
    uint32_t *stock_of; /* order -> its stock level, or NAME_NONE */
};

static struct search_item *add_item(struct partition *partition, uint32_t part_index,
                                    struct search_item item)
{
    struct part *part = &partition->parts[part_index];
    if (part->count == part->capacity) {
        part->capacity = part->capacity * 2 + 64;
        part->items = memory_realloc(part->items, part->capacity * sizeof *part->items);
    }
    part->items[part->count++] = item;
    return &part->items[part->count - 1];
}

/* ---- assigning orders to stock levels ---- */

/* Fills in stock_of. If an order names several stock levels, all of them are left out. */
static void find_stocks(struct partition *partition)
{
    const struct history *history = partition->history;
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct operation *operation = &history->operations.items[i];
        if (!function_is_order_command((enum event_function)operation->function)) {
            continue;
        }
        for (uint32_t k = 0; k < operation->asked_count; k++) {
            uint32_t stock = history->lines.items[operation->asked + k].stock;
            uint32_t *known = &partition->stock_of[operation->order];
            if (*known == NAME_NONE) {
                *known = stock;
            } else if (*known != stock) {
                partition->parts[stock].left_out = true;
                partition->parts[*known].left_out = true;
            }
        }
    }
}

/* Leaves out the part that contains the order. Does nothing if `order` is NAME_NONE. */
static void leave_out_order(struct partition *partition, uint32_t order)
{
    if (order != NAME_NONE) {
        uint32_t stock = partition->stock_of[order];
        uint32_t own_part = history_stock_count(partition->history) + order;
        partition->parts[stock != NAME_NONE ? stock : own_part].left_out = true;
    }
}

/* Excludes the stock levels that use features that the search does not model: safety stock,
 * retirement, disabled warehouses, backorders and counts. */
static void leave_out_unmodelled(struct partition *partition)
{
    const struct history *history = partition->history;
    struct stock_facts *stocks = stock_table(history);
    for (uint32_t stock = 0; stock < history_stock_count(history); stock++) {
        partition->parts[stock].left_out |= !stock_is_determined_by_commands(&stocks[stock]);
    }
    free(stocks);
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct operation *command = &history->operations.items[i];
        if (command->function == FUNCTION_SET_POLICY || command->function == FUNCTION_RETIRE_SKU) {
            partition->parts[operation_stock(history, command)].left_out = true;
        }
        if (command->function != FUNCTION_PUT_WAREHOUSE) {
            continue;
        }
        /* In a PutWarehouse, `number` is the warehouse. Leave out all of its stock levels. */
        for (uint32_t stock = 0; stock < history_stock_count(history); stock++) {
            partition->parts[stock].left_out |=
                history_warehouse(history, stock) == command->number;
        }
    }
}

/* Excludes the stock levels and orders that one command ties together. Such a command is in a
 * batch, names a second order (`other`), or lists source or destination warehouses (`places`). Must
 * run after find_stocks. */
static void leave_out_tied(struct partition *partition)
{
    const struct history *history = partition->history;
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct operation *command = &history->operations.items[i];
        if (command->batch == NAME_NONE && command->other == NAME_NONE && command->places == 0) {
            continue;
        }
        /* history.lines holds the command's lines, followed by a copy of them for each source or
         * destination warehouse (`places`). */
        uint32_t count = (command->places + 1u) * command->asked_count;
        for (uint32_t k = 0; k < count; k++) {
            partition->parts[history->lines.items[command->asked + k].stock].left_out = true;
        }
        if (!function_is_transfer((enum event_function)command->function)) {
            leave_out_order(partition, command->order);
            leave_out_order(partition, command->other);
        }
    }
}

/* ---- search items ---- */

/* Returns the first event after which the order can have expired, or HISTORY_NEVER. */
static uint32_t expiry_event(const struct partition *partition, const struct operation *reserve)
{
    const struct history *history = partition->history;
    const struct check_options *options = partition->options;
    /* In a Reserve, `number` is the TTL, or 0 for the default. */
    int64_t ttl_ms = reserve->number != 0 ? reserve->number : options->default_ttl_ms;
    int64_t time_ns = reserve->invoked_ns + (ttl_ms - options->expiry_slack_ms) * INT64_C(1000000);
    uint32_t low = reserve->invoked;
    uint32_t high = history->events;
    if (time_ns > history->end_ns) {
        return HISTORY_NEVER;
    }
    /* Binary search for the first event at or after time_ns. A fault event has no operation to take
     * a time from, so it is treated as occurring at time_ns. At worst, the result is too early. An
     * early result only permits more sequences, so it cannot cause a false violation. */
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        uint32_t at = history->event_operations.items[middle];
        int64_t event_ns = time_ns;
        if (at != NAME_NONE) {
            const struct operation *operation = &history->operations.items[at];
            event_ns =
                operation->invoked == middle ? operation->invoked_ns : operation->completed_ns;
        }
        if (event_ns < time_ns) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

/* Adds an optional attempt of the command with index `at`. The attempt may take effect at any time
 * after the command was invoked, or never. `before` is the item that the attempt must precede, or
 * NAME_NONE. */
static void add_optional_attempt(struct partition *partition, uint32_t at, uint32_t part_index,
                                 uint32_t before)
{
    const struct operation *command = &partition->history->operations.items[at];
    add_item(partition, part_index,
             (struct search_item){.kind = SEARCH_COMMAND,
                                  .operation = at,
                                  .begins = command->invoked,
                                  .ends = HISTORY_NEVER,
                                  .optional = true,
                                  .before = before});
}

/* Adds the items for the command `at`. A command is one client call, which may have been sent in
 * several attempts. Its response becomes a required item. An attempt without a response, or the
 * expiry of a hold, becomes an optional item. */
static void add_command(struct partition *partition, uint32_t at, uint32_t part_index)
{
    const struct operation *command = &partition->history->operations.items[at];
    bool needs_request_id = command_needs_request(command);
    /* The search does not model these refusals. */
    bool outside_model = command->verdict == HF_IDEMPOTENCY_MISMATCH ||
                         command->verdict == HF_REQUEST_EXPIRED ||
                         command->verdict == HF_LIMIT_EXCEEDED || command->verdict == HF_OVERFLOW;
    if (command->outcome == OUTCOME_FAILED) {
        return;
    }
    if (command->function == FUNCTION_EXTEND && command->outcome == OUTCOME_UNKNOWN) {
        /* An Extend only postpones an expiry, and the model never requires a hold to expire. No
         * response can therefore depend on whether this Extend took effect. */
        return;
    }
    if (command->function == FUNCTION_RESERVE &&
        expiry_event(partition, command) != HISTORY_NEVER) {
        add_item(partition, part_index,
                 (struct search_item){.kind = SEARCH_EXPIRE,
                                      .operation = at,
                                      .begins = expiry_event(partition, command),
                                      .ends = HISTORY_NEVER,
                                      .optional = true,
                                      .before = NAME_NONE});
    }
    if (command->outcome == OUTCOME_UNKNOWN) {
        add_optional_attempt(partition, at, part_index, NAME_NONE);
        return;
    }
    if (command_replays_refusal(command)) {
        return; /* no attempt of this command was granted */
    }
    /* Two kinds of response add no required item:
     * - A refusal that is outside the model.
     * - A replay of a request id, because the effect belongs to an earlier attempt. If this call
     *   was retried, the earlier attempt may belong to the same call, so an optional item is
     *   added. */
    if (outside_model || (needs_request_id && command->replayed)) {
        if (command->attempts > 1 && !outside_model) {
            add_optional_attempt(partition, at, part_index, NAME_NONE);
        }
        return;
    }
    uint32_t item_index = partition->parts[part_index].count;
    add_item(partition, part_index,
             (struct search_item){.kind = SEARCH_COMMAND,
                                  .operation = at,
                                  .begins = command->invoked,
                                  .ends = command->completed,
                                  .before = NAME_NONE});
    /* An earlier attempt of this call may have taken effect too, before the one that got the
     * response. */
    if (command->attempts > 1 && !needs_request_id) {
        add_optional_attempt(partition, at, part_index, item_index);
    }
}

static void add_read(struct partition *partition, uint32_t at, uint32_t part_index,
                     enum search_kind kind, int64_t number)
{
    const struct operation *read = &partition->history->operations.items[at];
    add_item(partition, part_index,
             (struct search_item){.kind = kind,
                                  .operation = at,
                                  .number = number,
                                  .begins = read->invoked,
                                  .ends = read->completed,
                                  .before = NAME_NONE});
}

/* Adds the items for a CheckStock. A failed line shows the exact units available, or that the stock
 * level is missing. Any other line shows that at least its quantity was available. */
static void add_stock_check(struct partition *partition, uint32_t at)
{
    const struct history *history = partition->history;
    const struct operation *check = &history->operations.items[at];
    for (uint32_t i = 0; i < check->answered_count; i++) {
        const struct history_failed_line *line = &history->failed.items[check->answered + i];
        add_read(partition, at, line->stock,
                 line->reason == HF_SKU_NOT_FOUND ? SEARCH_MISSING : SEARCH_EXACTLY,
                 line->available);
    }
    for (uint32_t i = 0; i < check->asked_count; i++) {
        const struct history_line *line = &history->lines.items[check->asked + i];
        if (!operation_failed_on(history, check, line->stock)) {
            add_read(partition, at, line->stock, SEARCH_NEED, line->quantity);
        }
    }
}

static void add_operation(struct partition *partition, uint32_t at)
{
    const struct history *history = partition->history;
    const struct operation *operation = &history->operations.items[at];
    enum event_function function = (enum event_function)operation->function;
    bool read = !function_is_command(function);
    if ((read && (operation->stale || !operation_answered(operation))) ||
        function_is_transfer(function) || function_is_count(function) ||
        function == FUNCTION_PUT_WAREHOUSE || function == FUNCTION_CHANGE_SETTINGS) {
        return;
    }
    if (operation->order != NAME_NONE) {
        uint32_t part_index = partition->stock_of[operation->order];
        if (part_index == NAME_NONE) {
            part_index = history_stock_count(history) + operation->order;
        }
        if (read) {
            add_read(partition, at, part_index, SEARCH_ORDER, 0);
        } else {
            add_command(partition, at, part_index);
        }
        return;
    }
    if (!read) {
        add_command(partition, at, operation_stock(history, operation));
    }
    if (function == FUNCTION_CHECK_STOCK) {
        add_stock_check(partition, at);
    }
    if (function != FUNCTION_READ_STOCK) {
        return;
    }
    for (uint32_t i = 0; i < operation->answered_count; i++) {
        uint32_t result = operation->answered + i;
        add_read(partition, at, history->stocks.items[result].stock, SEARCH_READ_STOCK, result);
    }
}

/* ---- running the searches ---- */

struct part_size {
    uint32_t count;
    uint32_t part_index;
};

static int by_count(const void *left, const void *right)
{
    const struct part_size *a = left;
    const struct part_size *b = right;
    if (a->count != b->count) {
        return a->count < b->count ? -1 : 1;
    }
    return a->part_index < b->part_index ? -1 : a->part_index > b->part_index;
}

static uint64_t search_part(struct check *check, const struct partition *partition,
                            uint32_t part_index, int64_t deadline_ns)
{
    struct search_report report;
    const struct part *part = &partition->parts[part_index];
    uint32_t stocks = history_stock_count(partition->history);
    struct bytes sku = part_index < stocks
                           ? history_sku(partition->history, part_index)
                           : id_table_bytes(&partition->history->texts, part_index - stocks);
    search_refine(partition->history, part->items, part->count);
    enum search_outcome outcome =
        search_run(partition->history, part->items, part->count, deadline_ns, &report);
    if (outcome == SEARCH_IMPOSSIBLE) {
        check_invalid(check, CHECK_NAMES(report.stuck),
                      "%.*s: no sequence of its %" PRIu32
                      " operations explains all responses; the longest valid sequence has %" PRIu32
                      " operations and cannot continue with this one",
                      (int)sku.len, (const char *)sku.data, part->count, report.furthest);
    } else if (outcome == SEARCH_GAVE_UP) {
        check_unknown(check, CHECK_NAMES(report.stuck),
                      "%.*s: not decided after %" PRIu64 " configurations, at %" PRIu32
                      " of %" PRIu32 " operations",
                      (int)sku.len, (const char *)sku.data, report.configurations, report.furthest,
                      part->count);
    }
    return report.configurations;
}

static void search_all(struct check *check, const struct partition *partition)
{
    uint32_t parts = history_stock_count(partition->history) + partition->history->texts.count;
    struct part_size *part_size = memory_alloc((parts + 1u) * sizeof *part_size);
    int64_t deadline_ns = clock_cpu_ns() + partition->options->search_limit_ms * INT64_C(1000000);
    uint32_t count = 0;
    uint64_t configurations = 0;
    int64_t operations = 0;
    int64_t left_out = 0;
    for (uint32_t part_index = 0; part_index < parts; part_index++) {
        const struct part *part = &partition->parts[part_index];
        if (part->left_out) {
            left_out += part->count;
        } else if (part->count > 0) {
            part_size[count++] = (struct part_size){part->count, part_index};
            operations += part->count;
        }
    }
    qsort(part_size, count, sizeof *part_size, by_count);
    for (uint32_t i = 0; i < count; i++) {
        check_mark_examined(check);
        configurations += search_part(check, partition, part_size[i].part_index, deadline_ns);
    }
    check_add_fact(check, "searches", count);
    check_add_fact(check, "operations", operations);
    check_add_fact(check, "left-out", left_out);
    check_add_fact(check, "configurations", (int64_t)configurations);
    free(part_size);
}

void check_linearizable(struct check *check, const struct history *history,
                        const struct check_options *options)
{
    size_t texts = history->texts.count + 1u;
    uint32_t parts = history_stock_count(history) + history->texts.count;
    struct partition partition = {
        .history = history,
        .options = options,
        .parts = memory_zalloc((parts + 1u) * sizeof(struct part)),
        .stock_of = memory_alloc(texts * sizeof(uint32_t)),
    };
    /* Set every element to NAME_NONE. */
    memset(partition.stock_of, 0xff, texts * sizeof *partition.stock_of);
    find_stocks(&partition);
    leave_out_tied(&partition);
    leave_out_unmodelled(&partition);
    for (uint32_t i = 0; i < history->operations.count; i++) {
        add_operation(&partition, i);
    }
    search_all(check, &partition);
    for (uint32_t i = 0; i < parts; i++) {
        free(partition.parts[i].items);
    }
    free(partition.parts);
    free(partition.stock_of);
}
