/*
 * abc_by_value.h - writes the report of `holdfast report abc --costs`, which ranks SKUs by value
 * and divides them into the classes A, B and C.
 */
#ifndef CLUSTER_ABC_BY_VALUE_H
#define CLUSTER_ABC_BY_VALUE_H

#include "abc_ranking.h"

/* Writes the report, with one row per SKU. The command-line options in the global report_options
 * select the rows. Returns false after reporting an error.
 *
 * Passing a `listed` that is not NULL has two effects:
 * - The SKU of each written row is added to `listed`, if that SKU has a stock level.
 * - The default row limit of terminal output does not apply. */
bool abc_by_value_show(struct cli *cli, const struct cost_file *source, struct id_table *listed);

#endif
