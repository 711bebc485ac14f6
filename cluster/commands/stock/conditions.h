/*
 * conditions.h - the options that say where arriving units go, for returns and receipts.
 */
#ifndef CLUSTER_CONDITIONS_H
#define CLUSTER_CONDITIONS_H

#include "cli/subcommand.h"

extern const char *const condition_names[];
/* The index of --as in condition_names; -1 if it was not given. */
extern int condition_choice;
extern bool has_condition;

#define ARRIVAL_OPTIONS(default_warehouse)                                                         \
    WAREHOUSE_OPTION("to", &request.destination,                                                   \
                     "Warehouse that gets the units (default: " default_warehouse ")", .min = 1,   \
                     .given = &request.has_destination),                                           \
        CHOICE_OPTION("as", &condition_choice, "CONDITION", condition_names,                       \
                      "Condition of the units: sellable (the default), damaged or inspection",     \
                      .given = &has_condition),                                                    \
        FLAG_OPTION("discard", &request.discard, "Write the units off on arrival",                 \
                    .excludes = "as")

/* The `check` of a subcommand with ARRIVAL_OPTIONS. */
bool check_arrival(struct verb *verb);

#endif
