/*
 * table_header.h - finds the header of a table: the first line that fits one of the caller's
 * layouts, with any of the separators.
 *
 * It examines the beginning of a text and does no I/O. Errors begin with "line N: " and show what
 * was found.
 */
#ifndef CLUSTER_TABLE_HEADER_H
#define CLUSTER_TABLE_HEADER_H

#include "csv.h"
#include "table_columns.h"

struct table_header {
    uint64_t line; /* from 1 */
    size_t offset; /* of that line in the text */
    char separator;
    size_t width; /* cells up to the last that has a name */
    struct layout_match match;
};

/* `layouts` ends with NULL. On failure, the header is that of the nearest miss. */
bool table_header_find(struct bytes text, const struct table_layout *const *layouts,
                       const struct column_choices *choices, struct table_header *header,
                       struct error *error);
/* For a text that begins with its first row. `names` is a comma-separated list. */
bool table_header_make(const char *names, struct bytes text,
                       const struct table_layout *const *layouts,
                       const struct column_choices *choices, struct table_header *header,
                       struct error *error);
/* For JSON lines, whose first object serves as the header. */
bool table_header_of_object(struct column_names names, struct bytes line,
                            const struct table_layout *const *layouts,
                            const struct column_choices *choices, struct table_header *header,
                            struct error *error);

#endif
