/* change_text.h - describes the result of a command in one line of text. */
#ifndef CLUSTER_CHANGE_TEXT_H
#define CLUSTER_CHANGE_TEXT_H

#include "cli/cli.h"

/* Appends the verdict and a description of the outcome, without a newline. Print this text before
 * the tables of lines. */
void change_append_outcome(struct buffer *line, const hf_request *request, const hf_result *result,
                           const hf_v1_command_result *message);
/* Appends the ledger's message about a count submission, and replaces the names of API fields with
 * command-line options. If the quantities came from a file (`is_from_file`), "counted_at" is not
 * replaced, because it is also the name of the file's column. */
void change_append_count_message(struct buffer *line, const char *message, bool is_from_file);
/* Returns true if the message of a successful result is more than the standard text for HF_OK. */
bool change_has_note(const hf_result *result);

#endif
