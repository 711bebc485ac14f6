/*
 * export.h - what the verbs of `holdfast export` share: where the rows go, and how they are asked
 * for. Each verb reads its own pages, and writes them as rows of its own columns.
 */
#ifndef CLUSTER_EXPORT_H
#define CLUSTER_EXPORT_H

#include "cli/reading.h"
#include "files/output_file.h"
#include "files/sheet.h"

struct export
{
    struct verb verb;
    struct reading reading;
    bool as_json;
    struct output_file file; /* .file is NULL: standard output */
    struct sheet sheet;
    int64_t rows;
    bool is_unneeded;     /* there is nothing to write, and the file stays as it was */
    bool with_retired;    /* stocks that lists leave out */
    uint64_t first_index; /* that the first page was read at */
    /* Once all of it is written and safe; may be NULL. */
    void (*finished)(struct export *export);
    void *user; /* the verb's own */
};

/* Runs the verb: `write` reads all there is and writes it to export->sheet. `own` are two options
 * of its own, for `user`, of which the second may be OPTION_END; with *needs_file the output must
 * be a file. All three may be NULL. */
int export_run(struct command_syntax *syntax, const struct command_option *own, void *user,
               const bool *needs_file, const char *const *columns,
               void (*write)(struct export *export), int argc, char **argv);

/* Has `take` look at each page of stocks, until it returns false. */
void export_read_stocks(struct export *export,
                        bool (*take)(struct export *export, const hf_stock_list *page));

void export_show_progress(const struct export *export);
/* A reader that has closed the pipe has seen enough, and a disk that is full takes no more. */
bool export_can_write(const struct export *export);

#endif
