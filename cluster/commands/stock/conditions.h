/*
 * conditions.h - the options of returns, transfers and receipts that set the warehouse and the
 * condition of the units.
 */
#ifndef CLUSTER_CONDITIONS_H
#define CLUSTER_CONDITIONS_H

#include "cli/subcommand.h"

extern const char *const condition_names[];
/* The value of --as, as an index in condition_names; -1 if the option was not given. */
extern int condition_choice;
extern bool has_condition;
/* The same for --from. */
extern int from_choice;
extern bool has_from;

#define ARRIVAL_OPTIONS(default_warehouse, default_condition)                                      \
    WAREHOUSE_OPTION("to", &request.destination,                                                   \
                     "Warehouse that gets the units (default: " default_warehouse ")", .min = 1,   \
                     .given = &request.has_destination),                                           \
        CHOICE_OPTION(                                                                             \
            "as", &condition_choice, "CONDITION", condition_names,                                 \
            "Condition of the units: sellable, damaged or inspection (default: " default_condition \
            ")",                                                                                   \
            .given = &has_condition),                                                              \
        FLAG_OPTION("discard", &request.discard, "Write the units off on arrival",                 \
                    .excludes = "as")

/* Validates ARRIVAL_OPTIONS and sets request.condition. Use it as the subcommand's `check`. */
bool check_arrival(struct cli *cli);

/* The --from option. Any macro arguments are extra designated initializers for the option, such as
 * `.excludes = "from-outside"`. */
#define FROM_CONDITION_OPTION(...)                                                                 \
    CHOICE_OPTION("from", &from_choice, "CONDITION", condition_names,                              \
                  "Move units in this condition, which they keep: sellable (the default), "        \
                  "damaged or inspection",                                                         \
                  .given = &has_from, __VA_ARGS__)

/* Sets request.from_condition from FROM_CONDITION_OPTION. Use it as the subcommand's `check`. */
bool check_departure(struct cli *cli);

#endif
