/*
 * plot.c - draws the parts that all plots share: the canvas, axes, legend and fault windows.
 *
 * A fault window is the period in which a fault was active. It is shaded in the plot area, and
 * drawn as a bar in a lane below it. Each kind of fault has its own lane. Sizes are in pixels.
 */
#include "plot.h"

#include <math.h>
#include <stdlib.h>

#define WIDTH           1000
#define LEFT            120
#define RIGHT           24
#define TOP             64
#define HEIGHT          360 /* height of the plot area */
#define AXIS_HEIGHT     52  /* space below the plot area for the x axis labels */
#define LANE_HEIGHT     18
#define CHAR_WIDTH      5.2 /* approximate width of a character in a lane's label */
#define PLOT_AREA_WIDTH (WIDTH - LEFT - RIGHT)
#define LEGEND_WIDTH    150
#define AXIS_SLACK      1.0001 /* keeps the tick at the end of an axis despite rounding errors */

const char *plot_outcome_colour(enum operation_outcome outcome)
{
    static const char *const colours[] = {
        [OUTCOME_OK] = "#2f7ed8",
        [OUTCOME_REFUSED] = "#8a949e",
        [OUTCOME_FAILED] = "#d81b60",
        [OUTCOME_UNKNOWN] = "#f28e00",
    };
    return colours[outcome];
}

const char *plot_outcome_name(enum operation_outcome outcome)
{
    static const char *const names[] = {
        [OUTCOME_OK] = "ok",
        [OUTCOME_REFUSED] = "fail (refused)",
        [OUTCOME_FAILED] = "fail (not executed)",
        [OUTCOME_UNKNOWN] = "info",
    };
    return names[outcome];
}

static const char *lane_colour(uint32_t lane)
{
    static const char *const colours[PLOT_LANES] = {"#7b5ea7", "#3b8f6b", "#b5602c", "#5a7aa8",
                                                    "#a8485e", "#7d7a2e", "#4a8f98", "#8a6d5a",
                                                    "#55606b", "#9c4fa0"};
    return colours[lane % PLOT_LANES];
}

void plot_escape(struct buffer *out, struct bytes text)
{
    for (size_t i = 0; i < text.len; i++) {
        switch (text.data[i]) {
        case '<':
            buffer_printf(out, "&lt;");
            break;
        case '>':
            buffer_printf(out, "&gt;");
            break;
        case '&':
            buffer_printf(out, "&amp;");
            break;
        case '"':
            buffer_printf(out, "&quot;");
            break;
        default:
            if (text.data[i] >= 0x20) { /* XML does not allow control characters */
                buffer_append(out, &text.data[i], 1);
            }
            break;
        }
    }
}

double plot_x(const struct plot *plot, double seconds)
{
    return LEFT + PLOT_AREA_WIDTH * (seconds / plot->seconds);
}

double plot_y(const struct plot *plot, double value)
{
    double fraction;
    if (plot->log) {
        double clamped = value < plot->y_min ? plot->y_min : value;
        fraction =
            (log10(clamped) - log10(plot->y_min)) / (log10(plot->y_max) - log10(plot->y_min));
    } else {
        fraction = (value - plot->y_min) / (plot->y_max - plot->y_min);
    }
    if (fraction > 1) {
        fraction = 1;
    }
    return TOP + HEIGHT * (1 - fraction);
}

/* Returns a tick step that divides `y_max` into about `parts` intervals. The step is 1, 2 or 5
 * times a power of ten. */
static double tick_step(double y_max, int parts)
{
    double rough = y_max / parts;
    double power = pow(10, floor(log10(rough)));
    double times = rough / power;
    if (times <= 1) {
        return power;
    }
    if (times <= 2) {
        return power * 2;
    }
    return times <= 5 ? power * 5 : power * 10;
}

/* ---- faults ---- */

/* Returns the lane for the window's kind of fault, or the next free lane if the kind is new. If all
 * lanes are taken, returns the last one. */
static uint32_t lane_of(const struct plot *plot, const struct fault_window *window)
{
    struct bytes kind = fault_kind(window);
    uint32_t lane = 0;
    while (lane < plot->lanes && !bytes_equal(plot->kinds[lane], kind)) {
        lane++;
    }
    return lane < PLOT_LANES ? lane : PLOT_LANES - 1;
}

static void make_lanes(struct plot *plot)
{
    for (uint32_t i = 0; i < plot->window_count; i++) {
        /* lane_of returns the next free lane only for a new kind of fault. */
        if (lane_of(plot, &plot->windows[i]) == plot->lanes) {
            plot->kinds[plot->lanes++] = fault_kind(&plot->windows[i]);
        }
    }
}

/* Labels a fault's bar with its name, if the label fits. The lane already shows the kind of fault,
 * so that prefix is omitted: "partition-halves" is labelled "halves". */
static void label_window(struct plot *plot, const struct fault_window *window, double from,
                         double width, int top)
{
    size_t kind = fault_kind(window).len;
    if (kind < window->name.len) {
        /* Skip the kind and the hyphen after it. */
        struct bytes rest = bytes_of(window->name.data + kind + 1, window->name.len - kind - 1);
        if (width > CHAR_WIDTH * (double)rest.len + 4) {
            buffer_printf(plot->out,
                          "<text x=\"%.1f\" y=\"%d\" text-anchor=\"middle\" font-size=\"9\" "
                          "fill=\"#fff\">",
                          from + width / 2, top + LANE_HEIGHT - 6);
            plot_escape(plot->out, rest);
            buffer_printf(plot->out, "</text>");
        }
    }
}

static void draw_faults(struct plot *plot)
{
    for (uint32_t i = 0; i < plot->window_count; i++) {
        const struct fault_window *window = &plot->windows[i];
        uint32_t lane = lane_of(plot, window);
        double from = plot_x(plot, (double)window->from_ns / 1e9);
        double width = plot_x(plot, (double)window->until_ns / 1e9) - from;
        const char *colour = lane_colour(lane);
        int top = TOP + HEIGHT + AXIS_HEIGHT + (int)lane * LANE_HEIGHT;
        if (width < 1.5) {
            width = 1.5; /* keep a brief fault visible */
        }
        buffer_printf(plot->out, "<g><title>");
        plot_escape(plot->out, window->name);
        buffer_printf(plot->out, " %.1f s to %.1f s ", (double)window->from_ns / 1e9,
                      (double)window->until_ns / 1e9);
        plot_escape(plot->out, window->value);
        buffer_printf(plot->out,
                      "</title>"
                      "<rect x=\"%.1f\" y=\"%d\" width=\"%.1f\" height=\"%d\" fill=\"%s\" "
                      "fill-opacity=\"0.12\"/>"
                      "<rect x=\"%.1f\" y=\"%d\" width=\"%.1f\" height=\"%d\" rx=\"2\" "
                      "fill=\"%s\"/>",
                      from, TOP, width, HEIGHT, colour, from, top + 2, width, LANE_HEIGHT - 4,
                      colour);
        label_window(plot, window, from, width, top);
        buffer_printf(plot->out, "</g>\n");
    }
}

static void label_lanes(struct plot *plot)
{
    for (uint32_t lane = 0; lane < plot->lanes; lane++) {
        struct bytes kind = plot->kinds[lane];
        buffer_printf(plot->out,
                      "<text x=\"%d\" y=\"%d\" text-anchor=\"end\" font-size=\"11\" "
                      "fill=\"%s\">",
                      LEFT - 6, TOP + HEIGHT + AXIS_HEIGHT + (int)lane * LANE_HEIGHT + 13,
                      lane_colour(lane));
        plot_escape(plot->out, bytes_of(kind.data, kind.len > 16 ? 16 : kind.len));
        buffer_printf(plot->out, "</text>\n");
    }
}

/* ---- axes ---- */

static void draw_x_axis(struct plot *plot)
{
    double step = tick_step(plot->seconds, 10);
    for (int i = 0; i * step <= plot->seconds * AXIS_SLACK; i++) {
        double at = i * step;
        double x = plot_x(plot, at);
        buffer_printf(plot->out,
                      "<path d=\"M%.1f %dv5\" stroke=\"#333\"/>"
                      "<text x=\"%.1f\" y=\"%d\" text-anchor=\"middle\">%g</text>\n",
                      x, TOP + HEIGHT, x, TOP + HEIGHT + 19, at);
    }
    buffer_printf(plot->out,
                  "<text x=\"%d\" y=\"%d\" text-anchor=\"middle\">seconds since the run "
                  "began</text>\n",
                  LEFT + PLOT_AREA_WIDTH / 2, TOP + HEIGHT + 38);
}

static void draw_y_tick(struct plot *plot, double value, bool is_labelled)
{
    double y = plot_y(plot, value);
    buffer_printf(plot->out, "<path d=\"M%d %.1fh%d\" stroke=\"#ddd\" stroke-width=\"%s\"/>", LEFT,
                  y, PLOT_AREA_WIDTH, is_labelled ? "1" : "0.5");
    if (is_labelled) {
        buffer_printf(plot->out, "<text x=\"%d\" y=\"%.1f\" text-anchor=\"end\">%g</text>",
                      LEFT - 8, y + 4, value);
    }
    buffer_printf(plot->out, "\n");
}

static void draw_y_axis(struct plot *plot, const char *unit)
{
    if (plot->log) {
        /* Label each power of ten, and draw unlabelled lines at 2 to 9 times that power. */
        for (int decade = 0;; decade++) {
            double power = plot->y_min * pow(10, decade);
            if (power > plot->y_max * AXIS_SLACK) {
                break;
            }
            draw_y_tick(plot, power, true);
            for (int i = 2; i < 10 && power * i < plot->y_max; i++) {
                draw_y_tick(plot, power * i, false);
            }
        }
    } else {
        double step = tick_step(plot->y_max, 6);
        for (int i = 0; i * step <= plot->y_max * AXIS_SLACK; i++) {
            draw_y_tick(plot, i * step, true);
        }
    }
    buffer_printf(plot->out,
                  "<text transform=\"translate(%d %d) rotate(-90)\" "
                  "text-anchor=\"middle\">%s</text>\n",
                  LEFT - 58, TOP + HEIGHT / 2, unit);
}

void plot_begin(struct plot *plot, struct buffer *out, const struct history *history,
                const char *title, const char *unit, double y_min, double y_max, bool log)
{
    *plot =
        (struct plot){.out = out, .history = history, .y_min = y_min, .y_max = y_max, .log = log};
    plot->windows = fault_windows(history, &plot->window_count);
    plot->seconds = history->end_ns > 0 ? (double)history->end_ns / 1e9 : 1;
    make_lanes(plot);
    int height = TOP + HEIGHT + AXIS_HEIGHT + (int)plot->lanes * LANE_HEIGHT + 12;
    buffer_printf(out,
                  "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %d %d\" width=\"%d\" "
                  "height=\"%d\" font-family=\"DejaVu Sans, Helvetica, Arial, sans-serif\" "
                  "font-size=\"12\" fill=\"#333\">\n"
                  "<rect width=\"%d\" height=\"%d\" fill=\"#fff\"/>\n"
                  "<text x=\"%d\" y=\"26\" font-size=\"16\" font-weight=\"bold\">%s</text>\n",
                  WIDTH, height, WIDTH, height, WIDTH, height, LEFT, title);
    draw_faults(plot);
    draw_y_axis(plot, unit);
    draw_x_axis(plot);
    label_lanes(plot);
}

void plot_legend(struct plot *plot, const char *colour, const char *text)
{
    int x = LEFT + (int)plot->legend++ * LEGEND_WIDTH;
    buffer_printf(plot->out,
                  "<rect x=\"%d\" y=\"40\" width=\"12\" height=\"12\" rx=\"2\" fill=\"%s\"/>"
                  "<text x=\"%d\" y=\"50\">%s</text>\n",
                  x, colour, x + 17, text);
}

void plot_end(struct plot *plot)
{
    buffer_printf(plot->out, "<path d=\"M%d %dv%dh%d\" fill=\"none\" stroke=\"#333\"/>\n</svg>\n",
                  LEFT, TOP, HEIGHT, PLOT_AREA_WIDTH);
    free(plot->windows);
}
