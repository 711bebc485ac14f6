/*
 * plot.h - plots of a run over time, as self-contained SVG files. Each plot has labelled axes and a
 * legend. The periods with faults are shaded behind the curves. They are also drawn as labelled
 * bars below the plot, in one row (a "lane") for each kind of fault.
 *
 * The file size does not grow with the number of operations, because points that fall on the same
 * pixel are drawn only once.
 */
#ifndef JEPSEN_PLOT_H
#define JEPSEN_PLOT_H

#include "faults.h"
#include "history.h"

/* Maximum number of lanes. Any further kinds of fault share the last lane. */
#define PLOT_LANES 10

struct plot {
    struct buffer *out;
    const struct history *history;
    struct fault_window *windows;
    uint32_t window_count;
    struct bytes kinds[PLOT_LANES]; /* each lane's kind of fault, in order of appearance */
    uint32_t lanes;
    double seconds; /* upper end of the x axis */
    double y_min;   /* lower end of the y axis */
    double y_max;   /* upper end of the y axis */
    bool log;
    uint32_t legend; /* number of legend entries drawn so far */
};

/* Starts a plot by drawing the background, title, faults, axes and grid. The y axis ranges from
 * `y_min` to `y_max`, and is logarithmic if `log` is true. */
void plot_begin(struct plot *plot, struct buffer *out, const struct history *history,
                const char *title, const char *unit, double y_min, double y_max, bool log);
void plot_end(struct plot *plot);
/* These two functions convert data values to SVG coordinates. */
double plot_x(const struct plot *plot, double seconds);
double plot_y(const struct plot *plot, double value);
void plot_legend(struct plot *plot, const char *colour, const char *text);
/* Appends `text` to `out`, escaped for HTML and SVG. */
void plot_escape(struct buffer *out, struct bytes text);
const char *plot_outcome_colour(enum operation_outcome outcome);
const char *plot_outcome_name(enum operation_outcome outcome);

/* Plots each completed operation as a point by invocation time and latency, coloured by outcome. */
void plot_latency_raw(struct buffer *out, const struct history *history);
/* Plots the median, 95th percentile, 99th percentile and maximum latency of answered operations
 * over time. */
void plot_latency_quantiles(struct buffer *out, const struct history *history);
/* Plots the number of completed operations per second, by outcome. */
void plot_rate(struct buffer *out, const struct history *history);

#endif
