/*
 * timeline.c - renders a history as an HTML timeline.
 *
 * Time runs downward, with one row for each event that is shown. The layout therefore shows the
 * order of events, and idle time takes no space. The actual times appear in the tooltips.
 */
#include "timeline.h"

#include <inttypes.h>
#include <stdlib.h>

#include "faults.h"
#include "plot.h"

#define ROW_HEIGHT      19 /* this size and the next two are in pixels */
#define COLUMN_WIDTH    190
#define NEMESIS_WIDTH   150
#define MAX_FAULT_LINKS 200 /* maximum number of links to faults */

struct row {
    uint32_t event;
    uint32_t operation; /* NAME_NONE for a fault event */
};

struct timeline {
    struct buffer *out;
    const struct history *history;
    const struct analysis *analysis;
    bool *shown;      /* per operation: true if it is drawn */
    bool *in_finding; /* per operation: true if a checker's finding refers to it */
    uint32_t *row_of; /* row of each event that is shown */
    uint32_t row_count;
    uint32_t *column_of; /* column of each operation that is shown */
    uint32_t column_count;
};

/* ---- selection and layout ---- */

/* Selects an operation to be shown, and decrements *remaining. Does nothing if the operation is
 * already selected. */
static void select_operation(struct timeline *timeline, uint32_t operation, uint32_t *remaining)
{
    if (!timeline->shown[operation]) {
        timeline->shown[operation] = true;
        (*remaining)--;
    }
}

static void select_around(struct timeline *timeline, uint32_t operation, uint32_t *remaining)
{
    uint32_t count = timeline->history->operations.count;
    uint32_t from = operation > TIMELINE_AROUND ? operation - TIMELINE_AROUND : 0;
    uint32_t until = operation + TIMELINE_AROUND < count ? operation + TIMELINE_AROUND : count - 1;
    for (uint32_t i = from; i <= until && *remaining > 0; i++) {
        select_operation(timeline, i, remaining);
    }
}

/* Selects the operations around each fault event. `remaining` points to the number of operations
 * that may still be selected. */
static void select_around_faults(struct timeline *timeline, uint32_t *remaining)
{
    const struct history *history = timeline->history;
    for (uint32_t i = 0; *remaining > 0 && i < history->faults.count; i++) {
        /* A fault event has no operation (NAME_NONE), so use the next event that has one. */
        uint32_t event = history->faults.items[i].event;
        while (event < history->events && history->event_operations.items[event] == NAME_NONE) {
            event++;
        }
        if (event < history->events) {
            select_around(timeline, history->event_operations.items[event], remaining);
        }
    }
}

/* Selects up to TIMELINE_MAX operations to show. Those around the checkers' findings come first,
 * then those around faults, and then the first ones of the run. */
static void select_operations(struct timeline *timeline)
{
    const struct history *history = timeline->history;
    uint32_t remaining = TIMELINE_MAX;
    for (uint32_t i = 0; i < timeline->analysis->count; i++) {
        const struct check *check = &timeline->analysis->checks[i];
        for (uint32_t k = 0; k < check->reason_count; k++) {
            for (uint32_t n = 0; n < check->reasons[k].count; n++) {
                timeline->in_finding[check->reasons[k].operations[n]] = true;
                select_around(timeline, check->reasons[k].operations[n], &remaining);
            }
        }
    }
    select_around_faults(timeline, &remaining);
    for (uint32_t i = 0; i < history->operations.count && i < TIMELINE_FIRST && remaining > 0;
         i++) {
        select_operation(timeline, i, &remaining);
    }
}

static void assign_rows(struct timeline *timeline)
{
    const struct history *history = timeline->history;
    for (uint32_t event = 0; event < history->events; event++) {
        uint32_t at = history->event_operations.items[event];
        timeline->row_of[event] = timeline->row_count;
        bool is_fault = at == NAME_NONE;
        if (is_fault || timeline->shown[at]) {
            timeline->row_count++;
        }
    }
}

/* Assigns a column to each process. The column is reused after the last shown operation of that
 * process has completed. */
static void assign_columns(struct timeline *timeline)
{
    const struct history *history = timeline->history;
    /* columns[p] is the column of process p, or UINT32_MAX if it has none yet. last[p] is its last
     * shown operation. taken[c] is true while column c is in use. */
    uint32_t *columns = memory_alloc((history->processes.count + 1u) * sizeof *columns);
    uint32_t *last = memory_zalloc((history->processes.count + 1u) * sizeof *last);
    bool *taken = memory_zalloc((history->processes.count + 1u) * sizeof *taken);
    memset(columns, 0xff, (history->processes.count + 1u) * sizeof *columns);
    for (uint32_t i = 0; i < history->operations.count; i++) {
        uint32_t process = history->operations.items[i].process;
        /* Process ids may have gaps, so the arrays are indexed by the position in
         * history->processes. */
        uint32_t number = names_find(&history->processes, bytes_of(&process, sizeof process));
        if (timeline->shown[i]) {
            last[number] = i;
        }
    }
    for (uint32_t event = 0; event < history->events; event++) {
        uint32_t at = history->event_operations.items[event];
        if (at == NAME_NONE || !timeline->shown[at]) {
            continue;
        }
        const struct operation *operation = &history->operations.items[at];
        uint32_t number = names_find(&history->processes,
                                     bytes_of(&operation->process, sizeof operation->process));
        if (operation->invoked == event) {
            if (columns[number] == UINT32_MAX) {
                uint32_t column = 0;
                while (taken[column]) {
                    column++;
                }
                taken[column] = true;
                columns[number] = column;
                timeline->column_count =
                    column >= timeline->column_count ? column + 1 : timeline->column_count;
            }
            timeline->column_of[at] = columns[number];
        } else if (last[number] == at) {
            taken[columns[number]] = false;
        }
    }
    free(columns);
    free(last);
    free(taken);
}

/* ---- writing ---- */

static void write_head(struct timeline *timeline, const char *title)
{
    struct buffer *out = timeline->out;
    buffer_printf(out,
                  "<!DOCTYPE html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">\n<title>");
    plot_escape(out, bytes_of_string(title));
    buffer_printf(
        out,
        "</title>\n<style>\n"
        "body{font:12px/1.35 DejaVu Sans,Helvetica,Arial,sans-serif;margin:16px;color:#222;"
        "background:#fff}\n"
        "h1{font-size:18px;margin:0 0 8px}\n"
        "table{border-collapse:collapse;margin:8px 0 16px}\n"
        "td,th{text-align:left;padding:3px 12px 3px 0;vertical-align:top;border-bottom:1px solid "
        "#e5e5e5}\n"
        "a{color:#1a5fb4}\n"
        ".v-valid{color:#1b7f4d}.v-invalid{color:#c01c28;font-weight:bold}"
        ".v-unknown{color:#a05a00;font-weight:bold}.v-skipped{color:#888}\n"
        "#t{position:relative}\n"
        "#t div{position:absolute;box-sizing:border-box;overflow:hidden;white-space:nowrap;"
        "text-overflow:ellipsis;padding:0 4px;border-radius:2px;border:1px solid #fff;"
        "font-size:11px}\n"
        ".ok{background:#bcd8f5}.refused{background:#dfe3e7}.failed{background:#f6bcd2}"
        ".unknown{background:#ffd89b}\n"
        "#t .named{border:2px solid #c01c28;z-index:1}\n"
        "#t div:target{outline:3px solid #c01c28}\n"
        ".fault{background:#7b5ea7;color:#fff}\n"
        ".gap{color:#888;border-top:1px dashed #bbb!important;border-radius:0!important}\n"
        ".key span{padding:2px 8px;margin-right:6px;border-radius:2px}\n"
        "</style></head><body>\n<h1>");
    plot_escape(out, bytes_of_string(title));
    buffer_printf(
        out, "</h1>\n<p class=\"key\"><span class=\"ok\">ok</span><span class=\"refused\">fail: "
             "refused</span><span class=\"failed\">fail: not executed</span><span "
             "class=\"unknown\">info: outcome unknown</span><span class=\"fault\">nemesis</span> "
             "time runs down, one row per event; hover for details</p>\n");
}

static void write_reasons(struct timeline *timeline)
{
    struct buffer *out = timeline->out;
    buffer_printf(out, "<table><tr><th>checker</th><th>verdict</th><th>reasons</th></tr>\n");
    for (uint32_t i = 0; i < timeline->analysis->count; i++) {
        const struct check *check = &timeline->analysis->checks[i];
        const char *verdict = check_verdict_name(check->verdict);
        buffer_printf(out, "<tr><td>%s</td><td class=\"v-%s\">%s</td><td>", check->name, verdict,
                      verdict);
        for (uint32_t k = 0; k < check->reason_count; k++) {
            plot_escape(out, bytes_of_string(check->reasons[k].text));
            for (uint32_t n = 0; n < check->reasons[k].count; n++) {
                uint32_t at = check->reasons[k].operations[n];
                buffer_printf(out, " <a href=\"#o%" PRIu32 "\">[%" PRIu32 "]</a>", at,
                              timeline->history->operations.items[at].invoked);
            }
            buffer_printf(out, "<br>");
        }
        if (check->found > check->reason_count) {
            buffer_printf(out, "and %" PRIu64 " more", check->found - check->reason_count);
        }
        buffer_printf(out, "</td></tr>\n");
    }
    buffer_printf(out, "</table>\n");
}

/* Writes a list of links to the faults, so that the reader can jump to them. */
static void write_fault_links(struct timeline *timeline)
{
    struct buffer *out = timeline->out;
    uint32_t count;
    struct fault_window *windows = fault_windows(timeline->history, &count);
    uint32_t at = 0;
    buffer_printf(out, count > 0 ? "<p>" : "");
    for (uint32_t i = 0; i < count && i < MAX_FAULT_LINKS; i++) {
        /* Find the fault event that starts this window. Its index is the link's target. */
        while (timeline->history->faults.items[at].time_ns < windows[i].from_ns) {
            at++;
        }
        buffer_printf(out, "<a href=\"#f%" PRIu32 "\">%.1f s ", at,
                      (double)windows[i].from_ns / 1e9);
        plot_escape(out, windows[i].name);
        buffer_printf(out, "</a> &nbsp; ");
    }
    if (count > MAX_FAULT_LINKS) {
        buffer_printf(out, "and %" PRIu32 " more", count - MAX_FAULT_LINKS);
    }
    buffer_printf(out, count > 0 ? "</p>\n" : "");
    free(windows);
}

static const char *class_of(const struct operation *operation)
{
    static const char *const names[] = {
        [OUTCOME_OK] = "ok",
        [OUTCOME_REFUSED] = "refused",
        [OUTCOME_FAILED] = "failed",
        [OUTCOME_UNKNOWN] = "unknown",
    };
    return names[operation->outcome];
}

static void write_operation(struct timeline *timeline, uint32_t at)
{
    const struct history *history = timeline->history;
    const struct operation *operation = &history->operations.items[at];
    struct buffer text = {0};
    uint32_t top = timeline->row_of[operation->invoked];
    uint32_t end = operation->completed != HISTORY_NEVER ? timeline->row_of[operation->completed]
                                                         : timeline->row_count;
    buffer_printf(timeline->out,
                  "<div id=\"o%" PRIu32 "\" class=\"%s%s\" style=\"top:%" PRIu32 "px;left:%" PRIu32
                  "px;width:%dpx;height:%" PRIu32 "px\" title=\"",
                  at, class_of(operation), timeline->in_finding[at] ? " named" : "",
                  top * ROW_HEIGHT, NEMESIS_WIDTH + timeline->column_of[at] * COLUMN_WIDTH,
                  COLUMN_WIDTH - 4, (end > top ? end - top + 1 : 1) * ROW_HEIGHT - 3);
    history_write_invocation(&text, history, at);
    history_write_completion(&text, history, at);
    size_t tooltip_len = text.len < 1500 ? text.len : 1500;
    buffer_printf(timeline->out, "process %" PRIu32 ", %.3f ms at %.3f s&#10;", operation->process,
                  operation->completed != HISTORY_NEVER
                      ? (double)(operation->completed_ns - operation->invoked_ns) / 1e6
                      : 0,
                  (double)operation->invoked_ns / 1e9);
    plot_escape(timeline->out, bytes_of(text.data, tooltip_len));
    buffer_printf(timeline->out, "\">");
    buffer_clear(&text);
    history_describe_request(&text, history, at);
    plot_escape(timeline->out, bytes_of(text.data, text.len < 120 ? text.len : 120));
    buffer_printf(timeline->out, "<br>");
    buffer_clear(&text);
    history_describe_answer(&text, history, at);
    plot_escape(timeline->out, bytes_of(text.data, text.len < 120 ? text.len : 120));
    buffer_printf(timeline->out, "</div>\n");
    buffer_free(&text);
}

static void write_faults(struct timeline *timeline)
{
    const struct history *history = timeline->history;
    for (uint32_t i = 0; i < history->faults.count; i++) {
        const struct fault_event *fault = &history->faults.items[i];
        buffer_printf(timeline->out,
                      "<div id=\"f%" PRIu32 "\" class=\"fault\" style=\"top:%" PRIu32
                      "px;left:0;width:%dpx;height:%dpx\" title=\"%.3f s ",
                      i, timeline->row_of[fault->event] * ROW_HEIGHT, NEMESIS_WIDTH - 6,
                      ROW_HEIGHT - 1, (double)fault->time_ns / 1e9);
        if (fault->value != NAME_NONE) {
            plot_escape(timeline->out, id_table_bytes(&history->texts, fault->value));
        }
        buffer_printf(timeline->out, "\">");
        plot_escape(timeline->out, id_table_bytes(&history->texts, fault->fault));
        buffer_printf(timeline->out, "</div>\n");
    }
}

/* Marks each range of omitted operations with a line that states their number. */
static void write_gaps(struct timeline *timeline)
{
    const struct history *history = timeline->history;
    uint32_t missing = 0;
    /* The extra iteration at the end marks a gap after the last shown operation. */
    for (uint32_t i = 0; i <= history->operations.count; i++) {
        bool shown = i < history->operations.count && timeline->shown[i];
        if (i < history->operations.count && !shown) {
            missing++;
            continue;
        }
        if (missing > 0) {
            uint32_t row = shown ? timeline->row_of[history->operations.items[i].invoked]
                                 : timeline->row_count;
            buffer_printf(timeline->out,
                          "<div class=\"gap\" style=\"top:%" PRIu32 "px;left:%dpx;width:%" PRIu32
                          "px\">%" PRIu32 " operations are not shown</div>\n",
                          row * ROW_HEIGHT, NEMESIS_WIDTH,
                          timeline->column_count * COLUMN_WIDTH + 260, missing);
        }
        missing = 0;
    }
}

void timeline_write(struct buffer *out, const struct history *history,
                    const struct analysis *analysis, const char *title)
{
    uint32_t operations = history->operations.count + 1u;
    struct timeline timeline = {
        .out = out,
        .history = history,
        .analysis = analysis,
        .shown = memory_zalloc(operations * sizeof(bool)),
        .in_finding = memory_zalloc(operations * sizeof(bool)),
        .row_of = memory_zalloc((history->events + 1u) * sizeof(uint32_t)),
        .column_of = memory_zalloc(operations * sizeof(uint32_t)),
    };
    select_operations(&timeline);
    assign_rows(&timeline);
    assign_columns(&timeline);
    write_head(&timeline, title);
    write_reasons(&timeline);
    write_fault_links(&timeline);
    buffer_printf(out, "<div id=\"t\" style=\"height:%" PRIu32 "px;width:%" PRIu32 "px\">\n",
                  (timeline.row_count + 2) * ROW_HEIGHT,
                  NEMESIS_WIDTH + timeline.column_count * COLUMN_WIDTH);
    write_faults(&timeline);
    write_gaps(&timeline);
    for (uint32_t i = 0; i < history->operations.count; i++) {
        if (timeline.shown[i]) {
            write_operation(&timeline, i);
        }
    }
    buffer_printf(out, "</div></body></html>\n");
    free(timeline.shown);
    free(timeline.in_finding);
    free(timeline.row_of);
    free(timeline.column_of);
}
