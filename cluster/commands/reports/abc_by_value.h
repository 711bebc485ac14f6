/* abc_by_value.h - writes the report of `holdfast report abc --costs`. */
#ifndef CLUSTER_ABC_BY_VALUE_H
#define CLUSTER_ABC_BY_VALUE_H

#include "abc_ranking.h"

/* Writes the rows that report_options select. If `listed` is not NULL, a table has all rows, and
 * each SKU that has a stock level is added to `listed`. Returns false after reporting an error. */
bool abc_by_value_show(struct cli *cli, const struct abc_costs *source, struct id_table *listed);

#endif
