/*
 * plot_rate.c - plots the number of completed operations per second, by outcome.
 *
 * The final reads of a run cause a peak that is many times the normal rate. If the peak exceeds
 * three times the 90th percentile, the y axis ends at twice that percentile. Higher values are
 * clipped, and the title states the peak rate.
 */
#include <stdio.h>
#include <stdlib.h>

#include "plot.h"

#define OUTCOMES 4

/* Returns the number of time slices for a run of this length. */
static uint32_t slice_count(double seconds)
{
    if (seconds < 30) {
        return 60;
    }
    return seconds < 120 ? 120 : 200;
}

static uint32_t slice_of(const struct plot *plot, uint32_t slices, int64_t time_ns)
{
    double place = (double)time_ns / 1e9 / plot->seconds * slices;
    return place >= slices ? slices - 1 : (uint32_t)place;
}

static void draw_rate(struct plot *plot, const uint32_t *counts, uint32_t slices,
                      double slice_seconds, enum operation_outcome outcome)
{
    buffer_printf(plot->out,
                  "<path fill=\"none\" stroke=\"%s\" stroke-width=\"1.8\" "
                  "stroke-linejoin=\"round\" d=\"",
                  plot_outcome_colour(outcome));
    for (uint32_t i = 0; i < slices; i++) {
        buffer_printf(plot->out, "%s%.1f %.1f", i == 0 ? "M" : "L",
                      plot_x(plot, (i + 0.5) * slice_seconds),
                      plot_y(plot, counts[i] / slice_seconds));
    }
    buffer_printf(plot->out, "\"/>\n");
}

static int compare_counts(const void *left, const void *right)
{
    const uint32_t *a = left;
    const uint32_t *b = right;
    return *a < *b ? -1 : *a > *b;
}

/* Returns the upper end of the y axis, in operations per time slice. Stores the peak in
 * *highest. */
static double y_axis_max(const uint32_t *counts, uint32_t slices, uint32_t *highest)
{
    /* For each time slice, take the count of its most frequent outcome, which is the highest
     * curve. */
    uint32_t *sorted = memory_alloc(slices * sizeof *sorted);
    for (uint32_t i = 0; i < slices; i++) {
        sorted[i] = 0;
        for (uint32_t outcome = 0; outcome < OUTCOMES; outcome++) {
            uint32_t count = counts[outcome * slices + i];
            if (count > sorted[i]) {
                sorted[i] = count;
            }
        }
    }
    qsort(sorted, slices, sizeof *sorted, compare_counts);
    *highest = sorted[slices - 1];
    double p90 = sorted[slices * 9 / 10] > 0 ? sorted[slices * 9 / 10] : 1;
    free(sorted);
    if (*highest > 3 * p90) {
        return 2 * p90;
    }
    uint32_t peak = *highest > 0 ? *highest : 1;
    return peak * 1.05; /* leave a margin above the peak */
}

void plot_rate(struct buffer *out, const struct history *history)
{
    struct plot plot = {.seconds = history->end_ns > 0 ? (double)history->end_ns / 1e9 : 1};
    uint32_t slices = slice_count(plot.seconds);
    double slice_seconds = plot.seconds / slices;
    /* counts[outcome * slices + slice] is the number of operations that completed in that slice. */
    uint32_t *counts = memory_zalloc((size_t)OUTCOMES * slices * sizeof *counts);
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct operation *operation = &history->operations.items[i];
        if (operation->completed != HISTORY_NEVER) {
            counts[operation->outcome * slices +
                   slice_of(&plot, slices, operation->completed_ns)]++;
        }
    }
    char title[128] = "Completions per second, by outcome";
    uint32_t highest;
    double y_max = y_axis_max(counts, slices, &highest);
    if (y_max < highest) {
        snprintf(title, sizeof title,
                 "Completions per second, by outcome; the highest peak is %.0f",
                 highest / slice_seconds);
    }
    plot_begin(&plot, out, history, title, "operations per second", 0, y_max / slice_seconds,
               false);
    for (uint32_t i = 0; i < OUTCOMES; i++) {
        draw_rate(&plot, counts + (size_t)i * slices, slices, slice_seconds,
                  (enum operation_outcome)i);
        plot_legend(&plot, plot_outcome_colour((enum operation_outcome)i),
                    plot_outcome_name((enum operation_outcome)i));
    }
    plot_end(&plot);
    free(counts);
}
