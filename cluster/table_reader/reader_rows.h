/* reader_rows.h - reads the rows of a table, and writes them as members of a JSON object. */
#ifndef CLUSTER_READER_ROWS_H
#define CLUSTER_READER_ROWS_H

#include "commands/import/import.h"

/* Uses the reader for the file's kind. If the file is refused, adds to `errors` and writes no
 * rows. */
void reader_rows_write(struct json *json, const struct import *import, struct table_file *file,
                       struct line_errors *errors);

#endif
