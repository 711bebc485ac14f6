/*
 * call_times.c - a table of latency histograms, with a row for each method and a column for each
 * status and each verdict.
 */
#include "rpc/call_times.h"

#include <stdlib.h>

/* STATUSES is the number of status columns. The verdict columns follow them. An OK call with a
 * verdict is recorded under its verdict only. */
enum {
#define X(name, number, http, text) PLACE_OF_##name,
    RPC_STATUSES(X)
#undef X
        STATUSES
};

struct call_times {
    const char **paths; /* method paths */
    size_t method_count;
    size_t endings;
    struct durations *cells; /* indexed by method, then by status or verdict */
};

struct call_times *call_times_new(const struct rpc_method *methods, size_t count, size_t verdicts)
{
    struct call_times *times = memory_zalloc(sizeof *times);
    times->method_count = count;
    times->endings = STATUSES + verdicts;
    times->cells = memory_zalloc(count * times->endings * sizeof *times->cells);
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
    size_t ending = STATUSES + verdict;
    if (outcome->status != RPC_OK || verdict == 0 || ending >= times->endings) {
        ending = outcome->status;
    }
    durations_add(&times->cells[outcome->method * times->endings + ending],
                  1000 * (now_ms - outcome->received_ms));
}

void call_times_write_metrics(const struct call_times *times,
                              const char *(*verdict_name)(size_t verdict),
                              struct metrics_text *text)
{
    metric_begin(text, METRIC_HISTOGRAM, "holdfast_call_duration_seconds",
                 "Call latency, from receipt of the complete request to the reply.");
    for (size_t i = 0; i < times->method_count * times->endings; i++) {
        size_t ending = i % times->endings;
        bool has_verdict = ending >= STATUSES;
        if (durations_count(&times->cells[i]) == 0) {
            continue;
        }
        metric_label(text, "method", times->paths[i / times->endings] + 1);
        metric_label(text, "status",
                     rpc_status_name(has_verdict ? RPC_OK : (enum rpc_status)ending));
        metric_label(text, "verdict", has_verdict ? verdict_name(ending - STATUSES) : "");
        metric_durations(text, &times->cells[i]);
    }
}
