/* leading_options.h - global options before the subcommand: `holdfast -o json stock list`. */
#ifndef CLUSTER_LEADING_OPTIONS_H
#define CLUSTER_LEADING_OPTIONS_H

/* Returns how many of the first arguments are global options and their values. An option whose
 * value is missing is not counted. */
int leading_options_count(int argc, char *const *argv);

/* Moves the `words` arguments of the subcommand's name in front of the `count` before them. */
void leading_options_move(char **argv, int count, int words);

#endif
