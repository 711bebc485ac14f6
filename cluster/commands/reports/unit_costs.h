/*
 * unit_costs.h - the cost of one unit of each SKU, read from a file. Amounts are exact, in
 * millionths of the user's currency.
 */
#ifndef CLUSTER_UNIT_COSTS_H
#define CLUSTER_UNIT_COSTS_H

#include "commands/import/import.h"

__extension__ typedef unsigned __int128 money;
__extension__ typedef __int128 signed_money;

#define MONEY_TEXT_BYTES 48

/* A map from SKU to unit cost. Initialize it to zero. */
struct unit_costs {
    struct id_table skus;
    struct buffer costs; /* a uint64_t for each SKU */
};

extern const struct table_layout *const cost_layouts[];

/* Reads the costs, skipping rows without one. Fails if a cost is malformed, or a SKU has two
 * different costs. It then adds the errors to `line_errors`, and leaves nothing to free. */
bool unit_costs_read(struct unit_costs *costs, const struct import *import, struct table_file *file,
                     struct line_errors *line_errors);
bool unit_costs_find(const struct unit_costs *costs, const char *sku, money *cost);
void unit_costs_free(struct unit_costs *costs);

/* Formats an amount with two decimals, or more if needed to keep it exact. Returns a pointer into
 * `text`. */
const char *money_text(money amount, char text[MONEY_TEXT_BYTES]);
/* Like money_text, for the value of a signed number of units or a sum of such values. */
const char *signed_money_text(signed_money amount, char text[MONEY_TEXT_BYTES]);

#endif
