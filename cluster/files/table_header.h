/*
 * table_header.h - finds the line of a table that names its columns: the first one that has all
 * that are needed, with whichever separator makes it so.
 *
 * Pure: it looks at the beginning of a text. Errors: one line that begins with "line N: ", and
 * shows what was found.
 */
#ifndef CLUSTER_TABLE_HEADER_H
#define CLUSTER_TABLE_HEADER_H

#include "csv.h"

#define TABLE_COLUMNS_MOST 16
#define TABLE_NO_CELL      SIZE_MAX

/* Tables of them end with a name that is NULL. */
struct table_column {
    const char *name;
    bool optional;           /* the file may be without it */
    const char *const *also; /* other names, which count where this one is not there;
                                NULL-terminated, or NULL: it has none */
    bool is_ranked;          /* of several of these the first counts; else they are one too many */
    bool is_list;            /* objects may have a list there: it comes out as JSON */
};

/* Where the columns stand among the names of a header, or of a JSON object. */
struct column_places {
    size_t at[TABLE_COLUMNS_MOST];        /* TABLE_NO_CELL: nowhere */
    const char *name[TABLE_COLUMNS_MOST]; /* by which it was found, its own or another */
    size_t named;                         /* so many columns have a place */
    size_t needed;                        /* names up to the last that is not optional */
    bool is_missing;                      /* one that is needed has none */
    const char *twice;                    /* one that has two; NULL: none has */
};
struct column_places columns_find(const struct table_column *columns, const struct bytes *names,
                                  size_t count);

struct table_header {
    uint64_t line; /* from 1 */
    size_t offset; /* of that line in the text */
    char separator;
    size_t width; /* cells up to the last that has a name */
    struct column_places places;
};

/* On failure the header is that of the line which names most. */
bool table_header_find(struct bytes text, const struct table_column *columns,
                       struct table_header *header, struct error *error);
/* Of a text that begins with its first row, and has these names, with commas between. */
bool table_header_make(const char *names, struct bytes text, const struct table_column *columns,
                       struct table_header *header, struct error *error);

#endif
