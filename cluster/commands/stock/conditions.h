/*
 * conditions.h - command-line options for returns, transfers and receipts. They choose the
 * destination warehouse and the condition of the units: sellable, damaged or inspection.
 */
#ifndef CLUSTER_CONDITIONS_H
#define CLUSTER_CONDITIONS_H

#include "cli/subcommand.h"

extern const char *const condition_names[];
/* The value of --as, as an index in condition_names; -1 if the option was not given. */
extern int condition_choice;
extern bool has_condition; /* true if --as was given */
/* The value of --from, likewise as an index, and whether that option was given. */
extern int from_choice;
extern bool has_from;

/* The options --to, --as and --discard, for units that enter a warehouse. The arguments are string
 * literals that describe the defaults in the help. */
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
                  .choice_hint = "To name the source warehouse, use --warehouse W or SKU=QTY@W",   \
                  .given = &has_from, __VA_ARGS__)

/* Sets request.from_condition from FROM_CONDITION_OPTION. Use it as the subcommand's `check`. */
bool check_departure(struct cli *cli);

#endif
