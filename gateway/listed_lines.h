/*
 * listed_lines.h - compares the lines that a call or an event lists with its order. The functions
 * use no I/O.
 *
 * Lines are compared by SKU, because requests often do not name the warehouses. A listed quantity
 * of 0 stands for all units of the SKU.
 */
#ifndef GATEWAY_LISTED_LINES_H
#define GATEWAY_LISTED_LINES_H

#include <holdfast/holdfast.h>

struct listed_lines {
    hf_line *items;
    size_t count;
};

/* One line for each SKU that differs. `requested` is the listed quantity, `available` the order's,
 * and `warehouse` is 0. The SKUs point into the listed lines or the order. The caller frees
 * `lines`. */
struct line_differences {
    hf_failed_line *lines;
    size_t count;
};

/* Selects the units of an order's line that a comparison counts. */
typedef int64_t (*line_units)(const hf_order_line *line);
int64_t units_ordered(const hf_order_line *line);
int64_t units_held(const hf_order_line *line);
int64_t units_held_or_sold(const hf_order_line *line);
int64_t units_not_released(const hf_order_line *line); /* includes expired units */

/* Adds up the units of a SKU over all warehouses. */
int64_t order_units(const hf_order *order, const char *sku, line_units units);
/* `warehouse` is 0 for any. */
bool order_has_line(const hf_order *order, const char *sku, uint32_t warehouse);

/* Sorts the lines by SKU, and combines those of one SKU. */
void listed_lines_merge(struct listed_lines *listed);
/* Returns true if the order has such units of any listed SKU. */
bool listed_lines_overlap(struct listed_lines listed, const hf_order *order, line_units units);
/* Returns the SKUs of which the order has more such units than the merged lines list. */
struct line_differences listed_lines_omitted(struct listed_lines listed, const hf_order *order,
                                             line_units units);
/* Returns the SKUs of which the merged lines list more units than the order has. */
struct line_differences listed_lines_missing(struct listed_lines listed, const hf_order *order);

/* Returns the listed part of the order as lines for a command, and sets *is_whole if that part is
 * the whole order. Units come from the listed warehouse first. The result depends only on what was
 * ordered, so a retry gets the same lines. The caller frees `items`. */
struct listed_lines listed_lines_select(struct listed_lines listed, const hf_order *order,
                                        bool *is_whole);

/* Logs `lines differ`, with the first SKU that differs. */
void listed_lines_report(const char *cause, const char *order_id, const hf_failed_line *first,
                         const char *message);

#endif
