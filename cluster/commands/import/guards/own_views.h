/*
 * own_views.h - recognizes Holdfast's reports and the console's lists of lots. They look like stock
 * lists, but omit lots, add up warehouses, or do not show which rows were edited.
 */
#ifndef CLUSTER_OWN_VIEWS_H
#define CLUSTER_OWN_VIEWS_H

#include "files/table_file.h"

/* Returns false if the header has all typical columns of such a view, and none is ignored. */
[[nodiscard]] bool own_views_check(const struct table_file *file,
                                   const struct column_choices *choices, struct error *error);

#endif
