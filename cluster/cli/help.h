/*
 * help.h - what a verb's syntax looks like to a person: usage, help, the default of an option.
 */
#ifndef CLUSTER_HELP_H
#define CLUSTER_HELP_H

#include "arguments.h"

/* "usage: holdfast stock set SKU N [option]..." */
void help_usage(const struct command_syntax *syntax, struct buffer *out);
/* That, and what the verb and its options do, in lines of 80 columns. */
void help_verb(const struct command_syntax *syntax, struct buffer *out);

/* "64", "30m": what the option's target holds while nobody says otherwise; nothing for a flag and
 * where that is 0, which stands for "not said". */
void help_default(const struct command_option *option, struct buffer *out);

#endif
