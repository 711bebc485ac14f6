/*
 * status_table.h - the table that `holdfast cluster status` prints, with one row per node. By
 * default it has the most important columns and is 80 characters wide. --wide adds the other
 * columns.
 */
#ifndef CLUSTER_STATUS_TABLE_H
#define CLUSTER_STATUS_TABLE_H

#include "every_node.h"

/* Prints the table to standard output. At least one node must have answered. */
void status_table_print(const struct nodes *nodes);

#endif
