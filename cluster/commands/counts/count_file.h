/*
 * count_file.h - what people have counted, from a file: a SKU and how many there are on each line.
 */
#ifndef CLUSTER_COUNT_FILE_H
#define CLUSTER_COUNT_FILE_H

#include "cli/verb.h"
#include "files/table_file.h"

struct counted_file {
    struct verb *verb;
    const char *path;
    const char *count_id;
    struct table_form form;
    int64_t counted_at_ms; /* of lines that don't say when; 0: they must */
    bool add;
    const hf_command *command; /* what else each command says: actor, reason, ... */
};

/* Reads it, submits its lines, and says what has become of them; sets the verb's exit code. */
void count_file_submit(const struct counted_file *file);

#endif
