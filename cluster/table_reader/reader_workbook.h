/* reader_workbook.h - turns the rows that the console has posted into a workbook. table_reader.h
 * describes them. */
#ifndef CLUSTER_READER_WORKBOOK_H
#define CLUSTER_READER_WORKBOOK_H

#include <jansson.h>

#include "base/bytes.h"
#include "base/error.h"

/* Reads the rows from standard input, and appends the workbook to `out`. */
[[nodiscard]] bool reader_workbook_write(const json_t *summary, struct buffer *out,
                                         struct error *error);

#endif
