/*
 * count_file.h - submits the counted quantities in a file, which has a SKU and a quantity in each
 * row.
 */
#ifndef CLUSTER_COUNT_FILE_H
#define CLUSTER_COUNT_FILE_H

#include "cli/cli.h"
#include "files/table_file.h"

struct counted_file {
    struct cli *cli;
    const char *path;
    const char *count_id;
    struct table_form form;
    int64_t counted_at_ms; /* the time for rows without their own; if 0, every row needs one */
    bool add;
    const hf_command *command; /* the common fields of all commands, such as actor and reason */
};

/* Reads the file, submits its rows, reports the outcome and sets the exit code. */
void count_file_submit(const struct counted_file *file);

#endif
