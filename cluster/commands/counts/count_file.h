/*
 * count_file.h - submits the counted quantities in a file, which has a SKU and a quantity in each
 * row.
 */
#ifndef CLUSTER_COUNT_FILE_H
#define CLUSTER_COUNT_FILE_H

#include "commands/import/table_input.h"

struct counted_file {
    struct cli *cli;
    struct table_input *input; /* already set up with table_input_begin */
    const char *count_id;
    /* If true, adds to the quantities that were already submitted, instead of replacing them. */
    bool add;
    const hf_command *command; /* the common fields of all commands, such as actor and reason */
};

/* Reads the file, submits its rows, reports the outcome and sets the exit code. */
void count_file_submit(const struct counted_file *file);

#endif
