/* help.h - formats the usage line and the help text of a subcommand. */
#ifndef CLUSTER_HELP_H
#define CLUSTER_HELP_H

#include "arguments.h"

/* Appends the usage line, such as "usage: holdfast stock set SKU N [option]...". */
void help_usage(const struct command_syntax *syntax, struct buffer *out);
/* Appends the full help: usage, description, examples and options, wrapped at 80 columns. */
void help_subcommand(const struct command_syntax *syntax, struct buffer *out);

/* Appends the options that every subcommand accepts. */
void help_global_options(const struct command_syntax *syntax, struct buffer *out);

/*
 * Appends the option's default, such as "64" or "30m". The default is read from the variable that
 * the option sets. Appends nothing for a flag, or for the value 0, which means "not set".
 */
void help_default(const struct command_option *option, struct buffer *out);

#endif
