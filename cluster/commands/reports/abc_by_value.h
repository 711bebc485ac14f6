/* abc_by_value.h - writes the report of `holdfast report abc --costs`. */
#ifndef CLUSTER_ABC_BY_VALUE_H
#define CLUSTER_ABC_BY_VALUE_H

#include "abc_ranking.h"

/* Writes the rows that report_options select. Returns false after reporting an error.
 *
 * `listed` may be NULL. Otherwise it receives each written SKU that has a stock level, and a table
 * is not cut to its default number of rows. */
bool abc_by_value_show(struct cli *cli, const struct abc_costs *source, struct id_table *listed);

#endif
