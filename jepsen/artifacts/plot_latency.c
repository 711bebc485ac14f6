/* plot_latency.c - plots the latency of operations. */
#include <math.h>
#include <stdlib.h>

#include "plot.h"

#define COLUMNS        860 /* COLUMNS and ROWS define a grid with at most one point per cell */
#define ROWS           360
#define MIN_LATENCY_MS 0.1
#define QUANTILES      4

static double latency_ms(const struct operation *operation)
{
    return (double)(operation->completed_ns - operation->invoked_ns) / 1e6;
}

/* Returns the highest latency in milliseconds, rounded up to 1, 10, 100 and so on. */
static double latency_ceiling_ms(const struct history *history)
{
    double y_max = 1;
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct operation *operation = &history->operations.items[i];
        while (operation->completed != HISTORY_NEVER && latency_ms(operation) > y_max) {
            y_max *= 10;
        }
    }
    return y_max;
}

/* Divides the range from 0 to 1 into `count` equal buckets, and returns the one that contains
 * `fraction`. */
static uint32_t bucket_index(double fraction, uint32_t count)
{
    double bucket = fraction * count;
    if (bucket < 0) {
        return 0;
    }
    return bucket >= count ? count - 1 : (uint32_t)bucket;
}

/* Draws the operations with this outcome, with at most one point per grid cell. */
static void draw_points(struct plot *plot, enum operation_outcome outcome)
{
    const struct history *history = plot->history;
    bool *drawn = memory_zalloc((size_t)COLUMNS * ROWS * sizeof *drawn);
    bool any = false;
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct operation *operation = &history->operations.items[i];
        if (operation->outcome != outcome || operation->completed == HISTORY_NEVER) {
            continue;
        }
        double seconds = (double)operation->invoked_ns / 1e9;
        double latency = latency_ms(operation);
        double x = plot_x(plot, seconds);
        double y = plot_y(plot, latency);
        uint32_t column = bucket_index(seconds / plot->seconds, COLUMNS);
        /* The argument is the point's distance from the top, as a fraction of the plot's height. */
        uint32_t row = bucket_index((y - plot_y(plot, plot->y_max)) /
                                        (plot_y(plot, plot->y_min) - plot_y(plot, plot->y_max)),
                                    ROWS);
        if (drawn[(size_t)row * COLUMNS + column]) {
            continue;
        }
        drawn[(size_t)row * COLUMNS + column] = true;
        if (!any) {
            buffer_printf(plot->out,
                          "<path fill=\"none\" stroke=\"%s\" stroke-width=\"2.4\" "
                          "stroke-linecap=\"round\" stroke-opacity=\"%s\" d=\"",
                          plot_outcome_colour(outcome),
                          outcome == OUTCOME_OK || outcome == OUTCOME_REFUSED ? "0.55" : "0.9");
            any = true;
        }
        /* A line of length 0 with round caps is drawn as a dot. */
        buffer_printf(plot->out, "M%.1f %.1fh0", x, y);
    }
    if (any) {
        buffer_printf(plot->out, "\"/>\n");
    }
    free(drawn);
}

void plot_latency_raw(struct buffer *out, const struct history *history)
{
    static const enum operation_outcome order[] = {OUTCOME_OK, OUTCOME_REFUSED, OUTCOME_FAILED,
                                                   OUTCOME_UNKNOWN};
    struct plot plot;
    plot_begin(&plot, out, history, "Latency of each operation", "milliseconds (log)",
               MIN_LATENCY_MS, latency_ceiling_ms(history), true);
    for (size_t i = 0; i < sizeof order / sizeof *order; i++) {
        draw_points(&plot, order[i]);
        plot_legend(&plot, plot_outcome_colour(order[i]), plot_outcome_name(order[i]));
    }
    plot_end(&plot);
}

/* ---- quantiles ---- */

struct sample {
    uint32_t slice; /* index of the time slice */
    float ms;
};

static int by_slice(const void *left, const void *right)
{
    const struct sample *a = left;
    const struct sample *b = right;
    if (a->slice != b->slice) {
        return a->slice < b->slice ? -1 : 1;
    }
    return a->ms < b->ms ? -1 : a->ms > b->ms;
}

static struct sample *take_samples(const struct plot *plot, uint32_t slices, uint32_t *count)
{
    const struct history *history = plot->history;
    struct sample *samples = memory_alloc((history->operations.count + 1u) * sizeof *samples);
    *count = 0;
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct operation *operation = &history->operations.items[i];
        if (operation_answered(operation)) {
            double seconds = (double)operation->invoked_ns / 1e9;
            samples[(*count)++] = (struct sample){bucket_index(seconds / plot->seconds, slices),
                                                  (float)latency_ms(operation)};
        }
    }
    qsort(samples, *count, sizeof *samples, by_slice);
    return samples;
}

/* Draws one quantile as a line. The line has a gap at each time slice without samples. */
static void draw_quantile(struct plot *plot, const struct sample *samples, uint32_t count,
                          uint32_t slices, double quantile, const char *colour)
{
    uint32_t last = UINT32_MAX; /* the previous slice that had samples */
    buffer_printf(plot->out,
                  "<path fill=\"none\" stroke=\"%s\" stroke-width=\"1.8\" "
                  "stroke-linejoin=\"round\" stroke-linecap=\"round\" d=\"",
                  colour);
    for (uint32_t i = 0; i < count;) {
        uint32_t end = i;
        while (end < count && samples[end].slice == samples[i].slice) {
            end++;
        }
        /* samples[i] to samples[end - 1] are one time slice, sorted by latency. Take the sample
         * nearest to the quantile, and draw it at the middle of the slice. */
        uint32_t at = i + (uint32_t)((double)(end - i - 1) * quantile + 0.5);
        double seconds = (samples[i].slice + 0.5) * plot->seconds / slices;
        /* In an SVG path, M starts a line and L continues it. "h0" makes a lone point visible. */
        bool joined = last != UINT32_MAX && samples[i].slice == last + 1;
        buffer_printf(plot->out, "%s%.1f %.1f%s", joined ? "L" : "M", plot_x(plot, seconds),
                      plot_y(plot, samples[at].ms), joined ? "" : "h0");
        last = samples[i].slice;
        i = end;
    }
    buffer_printf(plot->out, "\"/>\n");
}

/* Returns the number of time slices for a run of this length. */
static uint32_t slice_count(double seconds)
{
    if (seconds < 30) {
        return 60;
    }
    return seconds < 120 ? 120 : 200;
}

void plot_latency_quantiles(struct buffer *out, const struct history *history)
{
    static const struct {
        double quantile;
        const char *name;
        const char *colour;
    } lines[QUANTILES] = {{1, "longest", "#d81b60"},
                          {0.99, "99 %", "#f28e00"},
                          {0.95, "95 %", "#3b8f6b"},
                          {0.5, "median", "#2f7ed8"}};
    struct plot plot;
    uint32_t count;
    plot_begin(&plot, out, history, "Latency of answered operations, by time", "milliseconds (log)",
               MIN_LATENCY_MS, latency_ceiling_ms(history), true);
    uint32_t slices = slice_count(plot.seconds);
    struct sample *samples = take_samples(&plot, slices, &count);
    for (uint32_t i = 0; i < QUANTILES; i++) {
        if (count > 0) {
            draw_quantile(&plot, samples, count, slices, lines[i].quantile, lines[i].colour);
        }
        plot_legend(&plot, lines[i].colour, lines[i].name);
    }
    plot_end(&plot);
    free(samples);
}
