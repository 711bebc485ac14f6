/*
 * unknown_names.h - tells a mistyped name from a correct but empty result.
 *
 * The names are found in the subcommand's declaration, so a new read needs no code for this: the
 * operands SKU and LOT, and the options --sku, --sku-prefix, --warehouse, --channel and --actor.
 */
#ifndef CLUSTER_UNKNOWN_NAMES_H
#define CLUSTER_UNKNOWN_NAMES_H

#include "cli/cli.h"

/* If a read succeeded but found nothing, warns about each name that the cluster does not know.
 * An actor only gets a hint. Does nothing for JSON output, and never changes the exit code. */
void warn_about_unknown_names(struct cli *cli);

#endif
