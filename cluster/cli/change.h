/*
 * change.h - the verbs that change something: one command, sent, and its result shown.
 */
#ifndef CLUSTER_CHANGE_H
#define CLUSTER_CHANGE_H

#include "output/render.h"
#include "verb.h"

/* What any command may say about itself. A verb that takes these may stand in a line of `holdfast
 * batch`, which keeps a copy of its request: of another array than lines, sources and grants, too
 * (batch.c). */
#define CHANGE_OPTIONS 4
#define CHANGE_OPTION_TABLE(command)                                                               \
    {.kind = OPTION_TEXT,                                                                          \
     .name = "actor",                                                                              \
     .target = &(command).actor,                                                                   \
     .value_name = "NAME",                                                                         \
     .max = LIMIT_TEXT_BYTES,                                                                      \
     .help = "Actor to record in the history (default: $HOLDFAST_ACTOR, then $USER)"},             \
        {.kind = OPTION_TEXT,                                                                      \
         .name = "reason",                                                                         \
         .target = &(command).reason,                                                              \
         .value_name = "REASON",                                                                   \
         .max = LIMIT_TEXT_BYTES,                                                                  \
         .help = "Reason to record, such as RECEIVE, ADJUST, DAMAGE or RETURN"},                   \
        {.kind = OPTION_TEXT,                                                                      \
         .name = "remark",                                                                         \
         .target = &(command).remark,                                                              \
         .value_name = "TEXT",                                                                     \
         .max = LIMIT_TEXT_BYTES,                                                                  \
         .help = "Free-text note to record"},                                                      \
        {.kind = OPTION_TEXT,                                                                      \
         .name = "trace-id",                                                                       \
         .target = &(command).trace_id,                                                            \
         .value_name = "ID",                                                                       \
         .max = LIMIT_TEXT_BYTES,                                                                  \
         .help = "Trace id to record"}

/* The operands from `first` on as lines, in `warehouse` where they name none (0: the first). One
 * array to free; NULL after a wrong one, which has been said, and where there is none (*count
 * tells). */
hf_line *lines_of_operands(struct verb *verb, int first, int64_t warehouse, size_t *count);

/* Sends the command under --request-id and prints its result; sets the verb's exit code. */
void change_run(struct verb *verb, const hf_command *command);
/* What the ledger has answered, and the exit code. */
void change_show(struct verb *verb, const hf_request *request, const hf_result *result);
/* Sends the request, and shows the result. True: it was a PostCount, and lines are left for another
 * one. */
bool change_run_request(struct verb *verb, hf_request *request);

/* What became of it, as people read it: the verdict's line without its end; the lines that failed;
 * where those are that the ledger has placed. */
void change_append_outcome(struct buffer *line, const hf_request *request, const hf_result *result,
                           const struct result_parts *parts);
void change_print_failed_lines(const hf_result *result);
void change_print_order_lines(const struct result_parts *parts);

#endif
