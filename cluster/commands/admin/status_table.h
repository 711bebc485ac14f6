/*
 * status_table.h - the nodes of a cluster as rows: what a person looks at first, in 80 columns, or
 * with --wide everything that fits a row.
 */
#ifndef CLUSTER_STATUS_TABLE_H
#define CLUSTER_STATUS_TABLE_H

#include "every_node.h"

/* At least one node has answered. */
void status_table_print(const struct nodes *nodes);

#endif
