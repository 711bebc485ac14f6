/*
 * table_columns.h - matches the names in a header, or in a JSON object, to the columns that a
 * caller reads, and selects the layout that fits them best.
 *
 * Names are normalized before they are compared (see column_key), so "Order #", "order_no" and
 * "OrderNo." are equal. These functions do no I/O and keep no state.
 */
#ifndef CLUSTER_TABLE_COLUMNS_H
#define CLUSTER_TABLE_COLUMNS_H

#include "base/bytes.h"
#include "base/error.h"
#include "remedies.h"

#define TABLE_FILE_COLUMNS_MAX 28
#define TABLE_NO_CELL          SIZE_MAX
#define COLUMN_KEY_BYTES       128

#define COLUMN_NAMES(...) ((const char *const[]){__VA_ARGS__, NULL})

/* A column that the caller reads. An array of columns ends with a NULL `name`. The lists of
 * alternative names are NULL-terminated, and may be NULL. */
struct table_column {
    const char *name;     /* "" if this layout does not have the column */
    const char *map_name; /* a second name for the column in --map; may be NULL */
    bool optional;
    const char *const *also;   /* aliases, tried if `name` is absent; two matches are ambiguous */
    const char *const *ranked; /* further aliases, tried last; the first match is used */
    bool is_list;              /* true if the value in a JSON object may be an array */
    /* True for an optional column that never causes an error. If several cells match it, the first
     * is used. A nested JSON value counts as empty. The column does not affect the choice of
     * layout. */
    bool is_auxiliary;
    /* True if the caller accepts any value. The column is then checked for stray quotes like one
     * that is not read. */
    bool accepts_anything;
};

/* A supported file format, described by its set of columns. */
struct table_layout {
    /* The name in messages, such as "a stock list". NULL if the subcommand has no --map. */
    const char *name;
    const struct table_column *columns;
    int kind; /* among layouts of the same kind, the first that fits is chosen */
    /* Column names that identify the program that wrote the file. The layout is considered only if
     * the header has all of them. May be NULL. */
    const char *const *marks;
    bool is_own;      /* true if the file was written by `holdfast export` */
    bool is_fallback; /* chosen only if no other layout fits */
    /* If no layout fits, the error message suggests the closest one. True if this layout must never
     * be suggested. */
    bool is_unsuggested;
    bool is_unquoted; /* true if the writing program does not quote tab-separated values */
};

/* Returns true if the layout is the export format of a shop platform. Readers then allow for the
 * habits of such platforms, such as an apostrophe that protects leading zeros. */
static inline bool layout_is_platform(const struct table_layout *layout)
{
    return layout->marks != NULL && !layout->is_own;
}

/* Returns the index of the layout's column with this name, or TABLE_NO_CELL. `name` may be NULL. */
size_t layout_column(const struct table_layout *layout, const char *name);

/* The values of --map and --ignore. Each is NULL if the option was not given. */
struct column_choices {
    const char *map;    /* "sku=Reference #,on_hand=Qty" */
    const char *ignore; /* "Location,Status" */
};

struct column_names {
    const struct bytes *each;
    size_t count;
};

/* Where a layout's columns are in the file. A "column" is a value that the caller reads, and a
 * "cell" is a position in the file's header. `at` and `name` are indexed by column. */
struct column_places {
    /* With --map sku=A+B+C: the positions of B and C. */
    size_t sku_parts[4];
    size_t sku_part_count;
    size_t at[TABLE_FILE_COLUMNS_MAX]; /* each column's position, or TABLE_NO_CELL */
    /* For each column, the name or alias that matched. For a column given in --map, this is
     * table_column.name. */
    const char *name[TABLE_FILE_COLUMNS_MAX];
    /* The number of columns found, not counting auxiliary ones. */
    size_t named;
    /* The number of required or mapped columns not found. In a layout_match, SIZE_MAX means that no
     * layout was a candidate. */
    size_t lacking;
    size_t needed;                /* the number of cells up to the last required column */
    const char *duplicate_column; /* a column that matches two cells, or NULL */
    size_t duplicate_cells[2];
};

/* Normalizes a name into `key`, and returns `key`. Letters become lower case, spaces and
 * punctuation are removed, and '#' becomes "no". */
const char *column_key(struct bytes name, char key[COLUMN_KEY_BYTES]);
bool column_is_named(struct bytes name, const char *wanted);
/* Returns true if the name's key matches one of the NULL-terminated fnmatch patterns. */
bool column_matches(struct bytes name, const char *const *patterns);
bool column_is_ignored(const struct column_choices *choices, struct bytes name);
/* Returns true if `text` is an item of the comma-separated `list`. An item cannot contain a comma,
 * so commas in `text` are ignored: "a,b" matches the item "ab". `list` may be NULL. */
bool column_list_has(const char *list, struct bytes text);
/* Returns true if --map has an entry for `column`, and sets *heading to the column's name in the
 * file. */
bool column_is_mapped(const struct column_choices *choices, const char *column,
                      struct bytes *heading);

/* The list_merger (cli/arguments.h) of --map: a later entry for the same column wins. */
void column_map_merge(struct buffer *kept, const char *earlier, const char *later);

/* Checks the syntax of --map, and that at least one layout has all the mapped columns. `layouts` is
 * NULL-terminated. */
[[nodiscard]] bool column_choices_check(const struct column_choices *choices,
                                        const struct table_layout *const *layouts,
                                        struct error *error);

struct column_places columns_find(const struct table_column *columns,
                                  const struct column_choices *choices, struct column_names names);

struct layout_match {
    const struct table_layout *layout; /* the layout that fits, or else the closest one */
    struct column_places places;
    const struct table_layout *rival; /* a layout of another kind that also fits, or NULL */
    size_t own_cell;                  /* if `rival` is set, a cell that only `layout` reads */
    size_t rival_cell;                /* if `rival` is set, a cell that only `rival` reads */
};
struct layout_match layouts_match(const struct table_layout *const *layouts,
                                  const struct column_choices *choices, struct column_names names);
/* Returns false if the match is ambiguous, because it has a rival or a column matches two cells.
 * The error tells the user how to choose. */
[[nodiscard]] bool layout_match_check(const struct layout_match *match, struct column_names names,
                                      struct error *error);
/* Adds to `remedies` the --map or --ignore options that would supply the missing columns, or
 * resolve the ambiguity. */
void layout_match_offer(const struct layout_match *match, struct column_names names,
                        const struct column_choices *choices, struct remedies *remedies);

#endif
