/*
 * unit_costs.h - the cost of one unit of each SKU, read from a file. Amounts are exact, in
 * millionths of the user's currency.
 */
#ifndef CLUSTER_UNIT_COSTS_H
#define CLUSTER_UNIT_COSTS_H

#include "files/id_table.h"
#include "files/table_file.h"

__extension__ typedef unsigned __int128 money;

#define MONEY_TEXT_BYTES 48

/* A map from SKU to unit cost. Initialize it to zero. */
struct unit_costs {
    struct id_table skus;
    struct buffer costs; /* a uint64_t for each SKU */
};

/* Reads the costs from a file, skipping rows without a cost. Returns false if the file cannot be
 * read, a cost is malformed, or a SKU has two different costs. */
bool unit_costs_read(struct unit_costs *costs, const char *path, const struct table_form *form,
                     struct error *error);
bool unit_costs_find(const struct unit_costs *costs, const char *sku, money *cost);
void unit_costs_free(struct unit_costs *costs);

/* Formats an amount with two decimals, or more if needed to keep it exact. Returns a pointer into
 * `text`. */
const char *money_text(money amount, char text[MONEY_TEXT_BYTES]);

#endif
