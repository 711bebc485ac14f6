/* change.h - sends the command of a subcommand that changes the ledger, and prints its result. */
#ifndef CLUSTER_CHANGE_H
#define CLUSTER_CHANGE_H

#include "cli.h"
#include "output/render.h"

/* Prints the result of a command, and sets the exit code. */
void change_show(struct cli *cli, const hf_request *request, const hf_result *result);

struct change_outcome {
    bool is_applied; /* the verdict is OK, and the result is not a replay */
    /* True if the command must be sent again to finish its work: a count (stocktake) still has
     * lines to post, or an undo still has stock levels to restore. */
    bool is_unfinished;
};

/* Sends the request with the id from --request-id, and prints the result. */
struct change_outcome change_run_request(struct cli *cli, hf_request *request);

/* Appends the verdict and a description of the outcome, without a newline. Print this text before
 * calling change_print_lines. */
void change_append_outcome(struct buffer *line, const hf_request *request, const hf_result *result,
                           const hf_v1_command_result *message);
/* Prints tables of the order lines that failed, were assigned to a warehouse, or were
 * backordered. */
void change_print_lines(const hf_v1_command_result *message);
/* Prints a table of order lines, unless there are none. */
void change_print_line_table(const char *const *headings, const hf_v1_line *const *lines,
                             size_t count);
/* Appends the ledger's message about a count submission, and replaces the names of API fields with
 * command-line options. If the quantities came from a file (`is_from_file`), "counted_at" is not
 * replaced, because it is also the name of the file's column. */
void change_append_count_message(struct buffer *line, const char *message, bool is_from_file);
/* Returns true if the message of a successful result is more than the standard text for HF_OK. */
bool change_has_note(const hf_result *result);

#endif
