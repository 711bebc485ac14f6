/*
 * run_summary.c - prints the summary of a run: operation outcomes, traffic, coverage, faults,
 * recovery times, each checker's verdict, and the commands to repeat or recheck the run.
 */
#include "run_summary.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "coverage.h"
#include "faults.h"
#include "report.h"

/* Prints the number of operations with each outcome. The numbers come from the checker that is
 * named "enough". */
static void print_operations(const struct check *enough)
{
    static const char *const names[] = {"ok", "refused", "failed", "unknown"};
    int64_t all = check_fact(enough, "operations");
    int64_t ms = check_fact(enough, "milliseconds");
    printf("operations   %" PRId64 " in %.1f s", all, (double)ms / 1000);
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        int64_t count = check_fact(enough, names[i]);
        printf("%s %" PRId64 " %s (%.1f %%)", i == 0 ? ":" : ",", count, names[i],
               all > 0 ? 100.0 * (double)count / (double)all : 0.0);
    }
    printf("\n");
}

static void print_traffic(const struct client_traffic *traffic)
{
    printf("forwarded    %" PRIu64 " of %" PRIu64 " answered commands (%.1f %%)\n",
           traffic->forwarded, traffic->answered,
           traffic->answered > 0 ? 100.0 * (double)traffic->forwarded / (double)traffic->answered
                                 : 0.0);
    printf("batches      %" PRIu64 ", in which the client library combined commands\n",
           traffic->batches);
}

static void print_coverage(const struct history *history, const struct joining_reads *joining)
{
    struct coverage coverage = coverage_count(history);
    printf("duplicates   %" PRIu64 ": %" PRIu64 " in the log entry of their original, %" PRIu64
           " after a restart of all nodes\n",
           coverage.duplicates, coverage.duplicates_in_entry, coverage.duplicates_after_restart);
    printf("expiries     %" PRIu64 ": %" PRIu64 " during faults\n", coverage.expiries,
           coverage.expiries_during_faults);
    printf("joining      %" PRIu64 " reads from a joining member: %" PRIu64 " answered\n",
           joining->sent, joining->answered);
}

static bool has_same_name(const struct fault_window *one, const struct fault_window *other)
{
    return bytes_equal(one->name, other->name);
}

/* Prints the total number of faults, and then how often each occurred. Events without a
 * duration, such as :not-healthy, are listed too, but are not counted in the total. */
static void print_faults(const struct history *history)
{
    uint32_t count;
    struct fault_window *windows = fault_windows(history, &count);
    uint32_t faults = 0;
    const char *separator = ": ";
    for (uint32_t i = 0; i < count; i++) {
        if (!windows[i].moment) {
            faults++;
        }
    }
    printf("faults       %u", faults);
    /* Print each name once, at its first occurrence, with the number of windows that have it. */
    for (uint32_t i = 0; i < count; i++) {
        const struct bytes name = windows[i].name;
        uint32_t times = 0;
        bool already_printed = false;
        for (uint32_t k = 0; k < count; k++) {
            if (has_same_name(&windows[i], &windows[k])) {
                times++;
                already_printed = already_printed || k < i;
            }
        }
        if (!already_printed) {
            printf("%s%.*s", separator, (int)name.len, (const char *)name.data);
            if (times > 1) {
                printf(" x%u", times);
            }
            separator = ", ";
        }
    }
    printf("\n");
    free(windows);
}

static void print_recovery(const struct check *recovery)
{
    int64_t unevaluated = check_fact(recovery, "unjudged");
    if (check_fact(recovery, "faults") == 0) {
        return;
    }
    printf("recovery     %" PRId64 " times, median %" PRId64 " ms, longest %" PRId64 " ms",
           check_fact(recovery, "recoveries"), check_fact(recovery, "median-ms"),
           check_fact(recovery, "longest-ms"));
    if (unevaluated > 0) {
        printf("; faults not evaluated: %" PRId64, unevaluated);
    }
    printf("\n");
}

void summary_print(const struct run_options *options, const struct run_result *result,
                   const struct history *history, const struct analysis *analysis)
{
    struct buffer command_line = {0};
    chaos_options_write(&command_line, options->chaos, options->workload, options->seed);
    printf("\n");
    print_operations(analysis_find(analysis, "enough"));
    print_traffic(&result->traffic);
    print_coverage(history, &result->joining_reads);
    print_faults(history);
    printf("partitions   %" PRId64 " that dropped packets\n",
           check_fact(analysis_find(analysis, "enough"), "partitions"));
    print_recovery(analysis_find(analysis, "recovery"));
    printf("\n");
    report_print_checks(analysis);
    printf("\n");
    printf("store        %s\n", result->directory);
    printf("again        ./dev chaos %.*s\n", (int)command_line.len,
           (const char *)command_line.data);
    printf("recheck      ./dev recheck %s\n", result->directory);
    printf("%s%s\n", check_verdict_name(analysis->verdict),
           result->interrupted ? ", as far as it went: it was interrupted" : "");
    buffer_free(&command_line);
}
