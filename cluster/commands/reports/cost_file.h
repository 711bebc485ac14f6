/* cost_file.h - the file of unit costs that --costs names. */
#ifndef CLUSTER_COST_FILE_H
#define CLUSTER_COST_FILE_H

#include "commands/import/table_input.h"
#include "unit_costs.h"

/* Initialize it with COST_FILE_DEFAULTS. */
struct cost_file {
    const char *path; /* NULL without --costs */
    struct table_input input;
    struct unit_costs costs;
};

#define COST_FILE_DEFAULTS {.input = TABLE_INPUT_DEFAULTS}

/* Reads the file, if there is one. Returns false after reporting an error. */
bool cost_file_read(struct cost_file *source, struct cli *cli);
/* Warns that a total leaves out this many stock levels, unless there are none. */
void cost_file_note_missing(const struct cost_file *source, struct cli *cli, uint64_t levels);
void cost_file_free(struct cost_file *source);

#endif
