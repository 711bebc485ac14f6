/* movement_output.c - see movement_output.h. */
#include "movement_output.h"

#include "output/readable.h"

#define X(name, heading) {#name, heading},
static const struct report_column figure_columns[] = {MOVEMENT_FIGURES(X)};
#undef X
#define X(name, heading) {#name "_value", ">VALUE"},
static const struct report_column value_columns[] = {MOVEMENT_FIGURES(X)};
#undef X
static const struct report_column reason_columns[] = {
    {"reason", "REASON"}, {"added", ">ADDED"}, {"removed", ">REMOVED"}, {"adjustments", ">NET"}};

static const struct report_column cut_off_columns[] = {
    {"final", nullptr}, {"late_added", nullptr}, {"late_removed", nullptr}};

static struct report_column *append_columns(struct report_column *end,
                                            const struct report_column *columns, size_t count)
{
    memcpy(end, columns, count * sizeof *columns);
    return end + count;
}

void movement_columns(struct movement_layout layout,
                      struct report_column columns[REPORT_MAX_COLUMNS + 1])
{
    struct report_column *end = columns;
    *end++ = (struct report_column){"sku", "SKU"};
    *end++ = (struct report_column){"warehouse", ">WH"};
    end = layout.by_reason
              ? append_columns(end, reason_columns, sizeof reason_columns / sizeof *reason_columns)
              : append_columns(end, figure_columns, FIGURE_COUNT);
    if (layout.has_costs && !layout.is_table) {
        *end++ = (struct report_column){"unit_cost", NULL};
    }
    if (layout.has_costs && layout.by_reason) {
        *end++ = value_columns[FIGURE_adjustments];
    } else if (layout.has_costs) {
        end = layout.is_table ? append_columns(end, &value_columns[FIGURE_closing], 1)
                              : append_columns(end, value_columns, FIGURE_COUNT);
    }
    if (!layout.is_table && !layout.by_reason) {
        *end++ = (struct report_column){"estimated", NULL};
    }
    if (!layout.is_table) {
        *end++ = (struct report_column){"name", NULL};
    }
    if (!layout.is_table && !layout.by_reason) {
        end =
            append_columns(end, cut_off_columns, sizeof cut_off_columns / sizeof *cut_off_columns);
    }
    if (!layout.by_reason) {
        *end++ = (struct report_column){"lost_in_transit", "?>LOST IN TRANSIT"};
    }
    if (!layout.is_table && !layout.by_reason && layout.has_costs) {
        *end++ = (struct report_column){"lost_in_transit_value", nullptr};
    }
    *end = (struct report_column){NULL, NULL};
}

static void write_value(struct report_output *output, bool is_known, signed_money value)
{
    char text[MONEY_TEXT_BYTES];
    if (is_known) {
        report_decimal(output, signed_money_text(value, text));
    } else {
        report_none(output);
    }
}

static void write_unit_cost(struct report_output *output, const struct movement_subject *subject)
{
    if (output->table == NULL) {
        const money *cost = subject->unit_cost;
        write_value(output, cost != NULL, cost != NULL ? (signed_money)*cost : 0);
    }
}

static void write_change(struct report_output *output, int64_t units)
{
    if (output->table != NULL) {
        table_change(output->table, units);
    } else {
        report_int(output, units);
    }
}

/* A table marks an estimated quantity with "~". */
static void write_quantity(struct report_output *output, int64_t units, bool is_estimated)
{
    if (output->table != NULL && is_estimated) {
        char text[READABLE_BYTES + 1] = "~";
        readable_number(units, text + 1);
        report_text(output, text);
    } else {
        report_int(output, units);
    }
}

void movement_write_line(struct report_output *output, struct movement_layout layout,
                         const struct movement_subject *subject, const struct movement_line *line)
{
    report_text(output, subject->sku);
    report_warehouse(output, subject->warehouse);
    write_quantity(output, line->units[FIGURE_opening], line->estimated_levels > 0);
    for (int i = FIGURE_opening + 1; i < FIGURE_closing; i++) {
        write_change(output, line->units[i]);
    }
    write_quantity(output, line->units[FIGURE_closing], line->estimated_levels > 0);
    if (layout.has_costs) {
        write_unit_cost(output, subject);
        for (int i = layout.is_table ? FIGURE_closing : 0; i < FIGURE_COUNT; i++) {
            write_value(output, subject->has_values, line->values[i]);
        }
    }
    if (layout.is_table) {
        if (line->lost != 0) {
            report_int(output, line->lost);
        } else {
            report_none(output);
        }
        return;
    }
    report_int(output, (int64_t)line->estimated_levels);
    report_text(output, subject->name);
    report_int(output, line->is_final);
    report_int(output, line->late_added);
    report_int(output, line->late_removed);
    report_int(output, line->lost);
    if (layout.has_costs) {
        write_value(output, subject->has_values, line->lost_value);
    }
}

void movement_write_values(struct report_output *output, const struct movement_line *totals)
{
    report_text(output, "(value)");
    report_none(output);
    for (int i = 0; i < FIGURE_COUNT; i++) {
        bool is_quantity = i == FIGURE_opening || i == FIGURE_closing;
        write_value(output, is_quantity || totals->values[i] != 0, totals->values[i]);
    }
    report_none(output);
    write_value(output, totals->lost_value != 0, totals->lost_value);
}

void movement_write_reason(struct report_output *output, struct movement_layout layout,
                           const struct movement_subject *subject, const char *reason,
                           const struct reason_line *line)
{
    report_text(output, subject->sku);
    report_warehouse(output, subject->warehouse);
    report_text(output, reason);
    write_change(output, line->added);
    write_change(output, line->removed);
    write_change(output, line->added + line->removed);
    if (layout.has_costs) {
        write_unit_cost(output, subject);
        write_value(output, subject->has_values, line->value);
    }
    if (!layout.is_table) {
        report_text(output, subject->name);
    }
}
