/* change_output.h - prints the result of a command, as text and tables or as JSON. */
#ifndef CLUSTER_CHANGE_OUTPUT_H
#define CLUSTER_CHANGE_OUTPUT_H

#include "cli/cli.h"

/* Prints the result of a command, and sets the exit code. */
void change_show(struct cli *cli, const hf_request *request, const hf_result *result);

/* Completes and prints `line` with the outcome. Then prints tables of the order lines that failed,
 * were assigned to a warehouse, or were backordered. */
void change_print_outcome(struct cli *cli, struct buffer *line, const hf_request *request,
                          const hf_result *result, const hf_v1_command_result *message);
void change_print_json(const hf_request *request, const hf_result *result,
                       const hf_v1_command_result *message);
/* Prints a table of order lines, unless there are none. */
void change_print_line_table(const char *const *headings, const hf_v1_line *const *lines,
                             size_t count);

#endif
