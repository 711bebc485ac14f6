/*
 * warnings.h - explains results that are correct, but often not what the user meant. Each warning
 * says what happened, and names the command that was probably intended.
 *
 * A mistake that would put units on sale is not a matter for a warning: checks/review.h stops it.
 *
 * Warnings go to stderr, and never change the exit code. Some need an extra read after the command.
 * Most of those are left out if that read fails. Of the warnings about results, JSON output and
 * replays get only those about unverified stock levels, without which an OK would hide that units
 * may still be on sale.
 */
#ifndef CLUSTER_WARNINGS_H
#define CLUSTER_WARNINGS_H

#include "cli.h"

/* Warns about option values that may have been misread. */
void warn_about_options(const struct cli *cli);
/* Warns if a duration has the form 6m. `name` is that of the option or setting. */
void warn_about_minutes(const struct cli *cli, const char *name, const char *duration);

void warn_about_result(struct cli *cli, const hf_request *request, const hf_result *result,
                       const hf_v1_command_result *message);

#endif
