/*
 * check_events.c - checks that each change-feed consumer receives every change exactly once and in
 * log order, even if it is interrupted and resumes on another node.
 *
 * The events of each consumer are compared with the history rows of all stock levels. A history row
 * is the ledger's record of one change. check_record.c verifies those rows against the quantities
 * that clients read, so the events need no such check. Every consumer starts at the oldest change.
 *
 * A read of the feed may report an "age", which is the maximum lag of its stream. For example, with
 * an age of 2 s, the stream must have delivered every change that was acknowledged at least 2 s
 * before the read was invoked. A stream that reports no age may lag by any amount.
 */
#include <inttypes.h>
#include <stdlib.h>

#include "linearizability/stock_table.h"
#include "log_order.h"

struct read {
    uint32_t consumer;
    uint32_t operation;
};

struct events {
    struct check *check;
    const struct history *history;
    const struct check_options *options;
    struct stock_facts *stocks;
    struct log_progress progress;
    const struct history_row **rows; /* rows of all stock levels, in log order */
    uint32_t row_count;
    struct read *reads; /* sorted by consumer, then invocation */
    uint32_t read_count;
    /* State of the consumer that is being checked. */
    uint32_t next; /* index of the row that it should receive next */
    const struct history_row *last;
    bool failed;
    int64_t received;
    int64_t resumptions;
};

static const struct operation *operation_at(const struct events *events, uint32_t at)
{
    return &events->history->operations.items[at];
}

/* ---- expected events ---- */

static int compare_positions(const struct history_row *a, const struct history_row *b)
{
    if (a->log_index != b->log_index) {
        return a->log_index < b->log_index ? -1 : 1;
    }
    return a->sub < b->sub ? -1 : a->sub > b->sub;
}

static int by_position(const void *left, const void *right)
{
    return compare_positions(*(const struct history_row *const *)left,
                             *(const struct history_row *const *)right);
}

/* Collects the history rows of all stock levels, in log order. A stock level's `reading` is the
 * newest operation that read its rows. */
static void find_rows(struct events *events)
{
    const struct history *history = events->history;
    events->rows = memory_alloc((history->rows.count + 1u) * sizeof *events->rows);
    for (uint32_t stock = 0; stock < history_stock_count(history); stock++) {
        if (events->stocks[stock].reading == NAME_NONE) {
            continue;
        }
        const struct operation *reading = operation_at(events, events->stocks[stock].reading);
        for (uint32_t i = 0; i < reading->answered_count; i++) {
            events->rows[events->row_count++] = &history->rows.items[reading->answered + i];
        }
    }
    qsort(events->rows, events->row_count, sizeof *events->rows, by_position);
}

static int by_consumer(const void *left, const void *right)
{
    const struct read *a = left;
    const struct read *b = right;
    if (a->consumer != b->consumer) {
        return a->consumer < b->consumer ? -1 : 1;
    }
    return a->operation < b->operation ? -1 : a->operation > b->operation;
}

static void find_reads(struct events *events)
{
    const struct history *history = events->history;
    events->reads = memory_alloc((history->operations.count + 1u) * sizeof *events->reads);
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct operation *read = operation_at(events, i);
        if (read->function == FUNCTION_READ_EVENTS && read->outcome == OUTCOME_OK) {
            /* In a read of the change feed, `order` identifies the consumer. */
            events->reads[events->read_count++] = (struct read){read->order, i};
            if (read->resumed) {
                events->resumptions++;
            }
        }
    }
    qsort(events->reads, events->read_count, sizeof *events->reads, by_consumer);
}

/* ---- received events ---- */

/* Reports a violation and stops checking this consumer, because its later events would only produce
 * follow-on errors. */
static void report_violation(struct events *events, uint32_t at, const struct history_row *row,
                             const char *what)
{
    struct bytes sku = history_sku(events->history, row->stock);
    events->failed = true;
    check_invalid(events->check, CHECK_NAMES(at, events->stocks[row->stock].reading),
                  "%s: the %s of %.*s at %" PRIu64 "/%" PRIu32, what,
                  event_history_op_name((hf_history_op)row->op), (int)sku.len,
                  (const char *)sku.data, row->log_index, row->sub);
}

static bool is_same_change(const struct history_row *a, const struct history_row *b)
{
    return a->stock == b->stock && a->op == b->op && a->on_hand_change == b->on_hand_change &&
           a->reserved_change == b->reserved_change &&
           a->backordered_change == b->backordered_change && a->order == b->order;
}

static void check_event(struct events *events, uint32_t at, const struct history_row *event)
{
    const struct stock_facts *stock = &events->stocks[event->stock];
    const struct history_row *next =
        events->next < events->row_count ? events->rows[events->next] : NULL;
    /* Compare the position of the expected row with that of the event. If the row is earlier, the
     * consumer has missed it. If the row is later, the event matches no known row. That is a
     * violation only if the history of the event's stock level was read up to the event. */
    int compared = next != NULL ? compare_positions(next, event) : 1;
    if (events->last != NULL && compare_positions(events->last, event) >= 0) {
        report_violation(events, at, event, "duplicate or out-of-order event");
    } else if (compared < 0) {
        report_violation(events, at, next, "missing event");
    } else if (compared == 0) {
        events->next++;
        if (!is_same_change(next, event)) {
            report_violation(events, at, event, "event differs from its history row");
        }
    } else if (stock->reading != NAME_NONE &&
               event->log_index <= operation_at(events, stock->reading)->log_index) {
        report_violation(events, at, event, "event has no history row");
    }
    events->last = event;
    events->received++;
}

/* If the read reports an age, checks that the consumer has received all changes older than that. */
static void check_freshness(struct events *events, uint32_t at)
{
    const struct operation *read = operation_at(events, at);
    int64_t cutoff_ns =
        read->invoked_ns - (read->age_ms + events->options->age_slack_ms) * INT64_C(1000000);
    uint32_t last_acknowledged = log_progress_before(events->history, &events->progress, cutoff_ns);
    /* It is a violation if the next undelivered row had been acknowledged by the cutoff. */
    if (read->age_ms != 0 && last_acknowledged != NAME_NONE && events->next < events->row_count &&
        events->rows[events->next]->log_index <=
            operation_at(events, last_acknowledged)->log_index) {
        report_violation(events, at, events->rows[events->next],
                         "missing event older than the stream's reported age");
    }
}

static void check_consumer(struct events *events, uint32_t first, uint32_t end)
{
    events->next = 0;
    events->last = NULL;
    events->failed = false;
    for (uint32_t i = first; i < end && !events->failed; i++) {
        uint32_t at = events->reads[i].operation;
        const struct operation *read = operation_at(events, at);
        for (uint32_t k = 0; k < read->answered_count && !events->failed; k++) {
            check_event(events, at, &events->history->rows.items[read->answered + k]);
        }
        if (!events->failed) {
            check_freshness(events, at);
        }
    }
}

void check_events(struct check *check, const struct history *history,
                  const struct check_options *options)
{
    struct events events = {.check = check,
                            .history = history,
                            .options = options,
                            .stocks = stock_table(history),
                            .progress = log_progress(history)};
    int64_t consumers = 0;
    find_rows(&events);
    find_reads(&events);
    for (uint32_t first = 0; first < events.read_count; consumers++) {
        uint32_t end = first;
        while (end < events.read_count &&
               events.reads[end].consumer == events.reads[first].consumer) {
            end++;
        }
        check_mark_examined(check);
        check_consumer(&events, first, end);
        first = end;
    }
    check_add_fact(check, "consumers", consumers);
    check_add_fact(check, "told", events.received);
    check_add_fact(check, "resumptions", events.resumptions);
    free(events.stocks);
    free(events.progress.operations);
    free(events.rows);
    free(events.reads);
}
