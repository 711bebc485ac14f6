/*
 * table_columns.h - matches the names in a header, or in a JSON object, to the columns that a
 * caller reads, and selects the layout that fits them best.
 *
 * Names are compared by their keys: "Order #", "order_no" and "OrderNo." are the same name.
 * No I/O and no state.
 */
#ifndef CLUSTER_TABLE_COLUMNS_H
#define CLUSTER_TABLE_COLUMNS_H

#include "base/bytes.h"
#include "base/error.h"

#define TABLE_COLUMNS_MOST 24
#define TABLE_NO_CELL      SIZE_MAX
#define COLUMN_KEY_BYTES   128

#define COLUMN_NAMES(...) ((const char *const[]){__VA_ARGS__, NULL})

/* Arrays of columns end with a NULL name. Lists of names end with NULL, or are NULL. */
struct table_column {
    const char *name; /* "": this layout lacks the column */
    bool optional;
    const char *const *also;   /* used if `name` is absent; two of them are ambiguous */
    const char *const *ranked; /* used if those are absent too; the first one wins */
    bool is_list;              /* a JSON object may have an array here */
};

/* One of the forms that a file may have. */
struct table_layout {
    const char *name; /* "a stock list"; NULL: the command has no --map */
    const struct table_column *columns;
    int kind;                 /* among the layouts of one kind, the first that fits wins */
    const char *const *marks; /* names that identify the program that wrote the file */
    bool is_own;              /* that program is holdfast export */
    bool is_fallback;         /* chosen only if no other layout fits */
    bool is_unquoted;         /* that program does not quote tab-separated values */
};

/* Is it the export of a shop platform, whose conventions then apply? */
static inline bool layout_is_platform(const struct table_layout *layout)
{
    return layout->marks != NULL && !layout->is_own;
}

/* What the user has said about the columns; NULL: nothing. */
struct column_choices {
    const char *map;    /* "sku=Reference #,on_hand=Qty" */
    const char *ignore; /* "Location,Status" */
};

struct column_names {
    const struct bytes *each;
    size_t count;
};

struct column_places {
    size_t at[TABLE_COLUMNS_MOST];        /* TABLE_NO_CELL: absent */
    const char *name[TABLE_COLUMNS_MOST]; /* the name that matched; its own if it was mapped */
    size_t named;                         /* number of columns found */
    size_t lacking;                       /* number of required or mapped columns not found */
    size_t needed;                        /* cells up to the last required column */
    const char *twice;                    /* a column that matches two cells; NULL: none */
    size_t twice_at[2];
};

/* Lowercase letters and digits, without spaces and punctuation; '#' is "no". */
const char *column_key(struct bytes name, char key[COLUMN_KEY_BYTES]);
bool column_is_named(struct bytes name, const char *wanted);
bool column_is_ignored(const struct column_choices *choices, struct bytes name);
/* *heading: the name in the file that --map gives for this column. */
bool column_is_mapped(const struct column_choices *choices, const char *column,
                      struct bytes *heading);

/* Checks the syntax of --map, and that some layout has all of its columns. `layouts` ends with
 * NULL. */
bool column_choices_check(const struct column_choices *choices,
                          const struct table_layout *const *layouts, struct error *error);

struct column_places columns_find(const struct table_column *columns,
                                  const struct column_choices *choices, struct column_names names);

struct layout_match {
    const struct table_layout *layout; /* the best fit, or else the nearest miss */
    struct column_places places;
    const struct table_layout *rival; /* a layout of another kind that fits equally well */
    size_t own_cell;                  /* with a rival: a cell that only `layout` reads */
    size_t rival_cell;                /* and one that only the rival reads */
};
struct layout_match layouts_match(const struct table_layout *const *layouts,
                                  const struct column_choices *choices, struct column_names names);
/* Fails, with the choices in the error, if the match has a rival or a column that is named twice.
 */
bool layout_match_check(const struct layout_match *match, struct column_names names,
                        struct error *error);

#endif
