/*
 * call_times.c - a table of latency histograms, with a row for each method and a column for each
 * status and each verdict. A status is a gRPC status code, and a verdict is the application's own
 * result code.
 */
#include "rpc/call_times.h"

#include <stdlib.h>

/* This enum exists only to count the statuses. Its last member, STATUS_COLUMNS, is the number of
 * status columns. The verdict columns follow the status columns. An OK call with a verdict is
 * recorded under its verdict only. */
enum {
#define X(name, number, http, text) PLACE_OF_##name,
    RPC_STATUSES(X)
#undef X
        STATUS_COLUMNS
};

struct call_times {
    const char **paths; /* method paths */
    size_t method_count;
    size_t column_count;
    struct durations *cells; /* indexed by method, then by status or verdict */
};

struct call_times *call_times_new(const struct rpc_method *methods, size_t count, size_t verdicts)
{
    struct call_times *times = memory_zalloc(sizeof *times);
    times->method_count = count;
    times->column_count = STATUS_COLUMNS + verdicts;
    times->cells = memory_zalloc(count * times->column_count * sizeof *times->cells);
    times->paths = memory_zalloc(count * sizeof *times->paths);
    for (size_t i = 0; i < count; i++) {
        times->paths[i] = methods[i].path;
    }
    return times;
}

void call_times_free(struct call_times *times)
{
    free(times->cells);
    free((void *)times->paths);
    free(times);
}

void call_times_add(struct call_times *times, const struct rpc_call_outcome *outcome,
                    size_t verdict, uint64_t now_ms)
{
    /* Verdict 0 means that the call has none. Such a call is recorded under its status, as is a
     * failed call or one with an unknown verdict. */
    size_t column = STATUS_COLUMNS + verdict;
    if (outcome->status != RPC_OK || verdict == 0 || column >= times->column_count) {
        column = outcome->status;
    }
    /* The histogram takes microseconds. */
    durations_add(&times->cells[outcome->method * times->column_count + column],
                  1000 * (now_ms - outcome->received_ms));
}

void call_times_write_metrics(const struct call_times *times,
                              const char *(*verdict_name)(size_t verdict),
                              struct metrics_text *text)
{
    metric_begin(text, METRIC_HISTOGRAM, "holdfast_call_duration_seconds",
                 "Call latency, from receipt of the complete request to the reply.");
    for (size_t i = 0; i < times->method_count * times->column_count; i++) {
        size_t column = i % times->column_count;
        bool has_verdict = column >= STATUS_COLUMNS;
        if (durations_count(&times->cells[i]) == 0) {
            continue;
        }
        /* The label is the path without its leading slash. */
        metric_label(text, "method", times->paths[i / times->column_count] + 1);
        metric_label(text, "status",
                     rpc_status_name(has_verdict ? RPC_OK : (enum rpc_status)column));
        metric_label(text, "verdict", has_verdict ? verdict_name(column - STATUS_COLUMNS) : "");
        metric_durations(text, &times->cells[i]);
    }
}
