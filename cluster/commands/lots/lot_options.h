/*
 * lot_options.h - the options --lot, --expires, --scan, --by-lot and --expires-after. subcommand.c
 * adds them to every subcommand that sends a ledger command in which lots can be specified.
 */
#ifndef CLUSTER_LOT_OPTIONS_H
#define CLUSTER_LOT_OPTIONS_H

#include "cli/cli.h"

/* Returns the options for a kind of command, or NULL if it cannot name lots. */
const struct command_option *lot_options_of(hf_command_kind kind);

/* Returns true if --lot or --scan was given. */
bool lot_options_are_given(void);

/* Sets the lots of the global `request`, whose SKU, quantity and lines must already be set. Returns
 * false after reporting a problem. */
bool lot_options_apply(struct cli *cli);

/* Parses the value of --expires. Sets *date to the date as YYYY-MM-DD, and *ends_at_ms to the end
 * of that day in local time. For "none", *date is "" and *ends_at_ms is 0. Returns false after
 * reporting a usage error. */
bool parse_expires_option(struct cli *cli, const char *text, const char **date,
                          int64_t *ends_at_ms);

/* Checks the length and encoding of a lot's id. Returns false after reporting a usage error. */
bool check_lot_id(struct cli *cli, const char *lot);

#endif
