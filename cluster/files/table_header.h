/*
 * table_header.h - finds the header line of a table file. The caller supplies layouts, which are
 * the sets of columns that it accepts. The header is the first line that fits one of the layouts,
 * when split at any supported separator.
 *
 * These functions examine the start of a text, and do no I/O. Errors begin with "line N: " and
 * quote the line.
 */
#ifndef CLUSTER_TABLE_HEADER_H
#define CLUSTER_TABLE_HEADER_H

#include "csv.h"
#include "table_columns.h"

struct table_header {
    uint64_t line; /* counted from 1 */
    size_t offset; /* the byte offset of the header in the text */
    char separator;
    size_t width; /* the number of cells up to the last non-empty one */
    struct layout_match match;
};

/* Finds the header in `text`. `layouts` is NULL-terminated. On failure, *header describes the line
 * that came closest. */
[[nodiscard]] bool table_header_find(struct bytes text, const struct table_layout *const *layouts,
                                     const struct column_choices *choices,
                                     struct table_header *header, struct error *error);
/* Builds a header from the comma-separated list `names`, for a text that has no header line. */
[[nodiscard]] bool table_header_make(const char *names, struct bytes text,
                                     const struct table_layout *const *layouts,
                                     const struct column_choices *choices,
                                     struct table_header *header, struct error *error);
/* Builds a header from the member names of the first object of a JSON Lines file. */
[[nodiscard]] bool table_header_of_object(struct column_names names, struct bytes line,
                                          const struct table_layout *const *layouts,
                                          const struct column_choices *choices,
                                          struct table_header *header, struct error *error);

#endif
