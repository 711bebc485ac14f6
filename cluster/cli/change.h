/*
 * change.h - the verbs that change something: one command, sent, and its result shown.
 */
#ifndef CLUSTER_CHANGE_H
#define CLUSTER_CHANGE_H

#include "output/render.h"
#include "verb.h"

/* What the ledger has answered, and the exit code. */
void change_show(struct verb *verb, const hf_request *request, const hf_result *result);
/* Sends the request under --request-id, and shows the result. True: it was a PostCount, and lines
 * are left for another one. */
bool change_run_request(struct verb *verb, hf_request *request);

/* What became of it, as people read it: the verdict's line without its end; the lines that failed;
 * where those are that the ledger has placed. */
void change_append_outcome(struct buffer *line, const hf_request *request, const hf_result *result,
                           const hf_v1_command_result *message);
void change_print_lines(const hf_v1_command_result *message);
/* Prints a table of lines, unless there are none. */
void change_print_line_table(const char *const *headings, const hf_v1_line *const *lines,
                             size_t count);
/* Appends the ledger's message about a count submission, with options in place of API fields. In a
 * file, counted_at is a column. */
void change_append_count_message(struct buffer *line, const char *message, bool is_from_file);
/* Whether a successful result has a message that says more than its verdict. */
bool change_has_note(const hf_result *result);

#endif
