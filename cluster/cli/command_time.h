/*
 * command_time.h - parses --occurred-at and --as-of into the request of a subcommand.
 *
 * --occurred-at is the time of a movement, such as a sale or a delivery. --as-of is the time of an
 * observation: a quantity that was counted or reported, and that includes all earlier movements.
 *
 * A date without a time of day does not say whether a movement came before or after an observation
 * on the same day. These functions therefore choose the time of day that cannot overstate the
 * stock, and print their choice:
 *
 * - Units that leave, or stop being sellable, do so at the end of the day, or now if it is today.
 * - Units that arrive, become sellable or are released do so at the start of the day.
 * - An observation is made at the start of the day, so that the day's sales are subtracted from it.
 *
 * In two cases no choice is safe, so the command is refused until it has a time of day:
 *
 * - an immediate transfer to a stock level that has an observation on that day;
 * - an observation of a stock level that received units on that day.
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

/* Prints time_ms to stderr if `text` is a date without a time of day, so that the user sees which
 * time was chosen. `text` may be NULL. */
void moment_report_date(const struct cli *cli, const char *option, const char *text,
                        int64_t time_ms);

#endif
