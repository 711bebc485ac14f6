/*
 * command_time.h - parses --occurred-at and --as-of into the request of a subcommand.
 *
 * An observation includes the movements up to its time. A date without a time of day does not say
 * whether a movement came before or after an observation of the same day, so it is read in the
 * direction that cannot oversell, and the chosen time is printed:
 *
 * - Units that leave, or stop being sellable, do so at the end of the day, and at most now.
 * - Units that arrive, become sellable or are released do so at the start of the day.
 * - An observation is made at the start of the day, so that the day's sales are subtracted from it.
 *
 * Two commands can oversell in either direction: an immediate transfer to a stock level that was
 * observed on that day, and an observation of a stock level at which units arrived on that day.
 * They are refused, and need a time of day.
 *
 * Call these functions when the rest of the request is complete. `text` is NULL if the option was
 * not given. They return false after reporting an error.
 */
#ifndef CLUSTER_COMMAND_TIME_H
#define CLUSTER_COMMAND_TIME_H

#include "cli.h"

bool command_has_occurred_at(hf_command_kind kind);
bool parse_occurred_at(struct cli *cli, const char *text, hf_request *movement);
bool parse_as_of(struct cli *cli, const char *text, hf_request *set_stock);

#endif
