/*
 * line_errors.h - collects the errors in the lines of an input file. It counts all errors, and
 * keeps the messages of those with the lowest line numbers. Errors may be added in any order.
 */
#ifndef CLUSTER_LINE_ERRORS_H
#define CLUSTER_LINE_ERRORS_H

#include "base/bytes.h"
#include "base/error.h"
#include "cli/cli.h"
#include "remedies.h"

/* The number of messages that are kept, chosen to fit on one screen. */
#define LINE_ERRORS_SHOWN 20

struct line_errors {
    size_t count;
    const struct cli *printer; /* if set, the first messages are printed as they are added */
    bool is_partial;           /* true if the file was not read to its end */
    bool prints_all;           /* if true, line_errors_print omits no message */
    struct line_error {
        uint64_t line;
        char *text;
        struct remedies remedies;
    } first[LINE_ERRORS_SHOWN]; /* sorted by line */
    struct buffer further;      /* with prints_all, each struct line_error that is not in `first` */
};

/* Adds an error. `text` must already name the file and the line, as the errors of table_file.h
 * do. */
void line_errors_add(struct line_errors *line_errors, uint64_t line, const char *text);
/* Like line_errors_add, but also attaches remedies, which are command-line options that would let
 * the user continue. The remedies are moved out of `offered`, which may be NULL. */
void line_errors_add_with(struct line_errors *line_errors, uint64_t line, const char *text,
                          struct remedies *offered);
/* Like line_errors_add_with, for an error that the user must see, such as the reason why reading
 * stopped. If `printer` is set, the error is printed even after LINE_ERRORS_SHOWN others. */
void line_errors_add_major(struct line_errors *line_errors, uint64_t line, const char *text,
                           struct remedies *offered);
/* Prints the kept messages to stderr, unless they were already printed, followed by the number of
 * further errors. */
void line_errors_print(const struct cli *cli, const struct line_errors *line_errors);
void line_errors_free(struct line_errors *line_errors);

#endif
