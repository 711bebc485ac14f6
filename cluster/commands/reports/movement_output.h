/* movement_output.h - the columns and rows of `holdfast report movements`. */
#ifndef CLUSTER_MOVEMENT_OUTPUT_H
#define CLUSTER_MOVEMENT_OUTPUT_H

#include "report_output.h"
#include "unit_costs.h"

/* The members of MovementSummary that are quantities, with their table headings. */
#define MOVEMENT_FIGURES(X)                                                                        \
    X(opening, ">OPENING")                                                                         \
    X(deliveries, "?>DELIVERED")                                                                   \
    X(transfers_in, "?>IN")                                                                        \
    X(unknown_receipts, "?>RECEIVED")                                                              \
    X(transfers_out, "?>OUT")                                                                      \
    X(sales, "?>SOLD")                                                                             \
    X(returns, "?>RETURNED")                                                                       \
    X(write_offs, "?>WRITTEN OFF")                                                                 \
    X(adjustments, "?>ADJUSTED")                                                                   \
    X(counts, "?>COUNTS")                                                                          \
    X(sets, "?>SETS")                                                                              \
    X(offsets, "?>OFFSETS")                                                                        \
    X(closing, ">CLOSING")

enum movement_figure {
#define X(name, heading) FIGURE_##name,
    MOVEMENT_FIGURES(X)
#undef X
        FIGURE_COUNT
};

/* What a row is about: a stock level, or a total. */
struct movement_subject {
    const char *sku;
    uint32_t warehouse;
    const char *name;
    bool has_values;
    const money *unit_cost; /* NULL if there is none */
};

struct movement_line {
    int64_t units[FIGURE_COUNT];
    signed_money values[FIGURE_COUNT];
    uint64_t estimated_levels;
    bool is_final;
    /* These are not part of the sum. */
    int64_t late_added;
    int64_t late_removed;
    int64_t lost;
    signed_money lost_value;
};

struct reason_line {
    int64_t added;
    int64_t removed;
    signed_money value; /* of their sum */
};

struct movement_layout {
    bool is_table;
    bool by_reason;
    bool has_costs;
};

void movement_columns(struct movement_layout layout,
                      struct report_column columns[REPORT_MAX_COLUMNS + 1]);
void movement_write_line(struct report_output *output, struct movement_layout layout,
                         const struct movement_subject *subject, const struct movement_line *line);
/* Adds a row with each figure's value to a table, which otherwise has only the closing value. */
void movement_write_values(struct report_output *output, const struct movement_line *totals);
void movement_write_reason(struct report_output *output, struct movement_layout layout,
                           const struct movement_subject *subject, const char *reason,
                           const struct reason_line *line);

#endif
