/*
 * locations.h - resolves a location in an imported file to a warehouse number. The location may be
 * a name that --location maps, a warehouse number, or a warehouse name that is registered in the
 * ledger. The cluster is queried only once the file contains a name.
 */
#ifndef CLUSTER_LOCATIONS_H
#define CLUSTER_LOCATIONS_H

#include "base/id_table.h"
#include "cli/cli.h"
#include "commands/import/guards/new_warehouses.h"
#include "files/line_errors.h"
#include "files/table_file.h"

/* Initialize `cli`, `given` and `for_empty`, and zero the other members. Free it with
 * locations_free. */
struct locations {
    struct cli *cli;
    const char *given;     /* the value of --location, such as "North=1,South=2"; or NULL */
    const char *for_empty; /* the value of --empty-warehouse, or NULL */
    uint32_t only;         /* the value of --warehouse, which all rows must be for; or 0 */
    struct new_warehouses created;

    /* private */
    struct id_table seen;     /* the location names that have occurred so far */
    struct buffer warehouses; /* a uint32_t for each name in `seen` */
    bool assumed_first;       /* true if the first name was assumed to be warehouse 1 */
    struct id_table unknown;  /* the names that match no warehouse */
    struct error why_unknown; /* the error for the first unknown name */
    uint64_t unknown_line;    /* the line of the first unknown name */
    bool has_named_row;       /* true if some row has a location or a warehouse number */
    bool has_unnamed_row;     /* true if some row has neither */
    /* The remaining members describe the file that is being read. */
    struct buffer above;      /* the latest warehouse cell that was not empty */
    uint64_t empty_line;      /* the first line with an empty warehouse cell, or 0 */
    bool has_warehouse;       /* true if some row has a warehouse */
    bool has_other_warehouse; /* true if some row is for a warehouse other than 1 */
    struct buffer
        zero;         /* the first spelling of warehouse 0, such as "00"; empty if there is none */
    bool has_nonzero; /* true if some row has a location other than that */
    bool has_one;     /* true if such a location is warehouse 1 */
};

/* Returns true if the file, or an option, has given some row a warehouse. */
bool locations_are_stated(const struct locations *locations);

/* Returns true if an option gives the warehouse of rows that name none. */
bool locations_have_default(const struct locations *locations);

/* The list_merger of --location: a later entry for the same name wins. */
void locations_merge(struct buffer *kept, const char *earlier, const char *later);
/* Validates the syntax of --location and --empty-warehouse. */
[[nodiscard]] bool locations_check_options(const struct locations *locations, struct error *error);

/*
 * Resolves a location name from the file's current row. An unknown name is not an error yet. It
 * gets a placeholder warehouse, and locations_end_file later reports all unknown names together.
 * The call fails if the registered names cannot be read, or if too many names are unknown. The
 * error then has the kind ERROR_BROKEN, which stops the reading of the file.
 *
 * Exports of shop platforms name a location even if the shop has only one. If such a file has a
 * single location, that location is taken as warehouse 1 in two cases: no warehouse in the ledger
 * has a name, or the location is Magento's "default".
 */
[[nodiscard]] bool locations_find(struct locations *locations, const struct table_file *file,
                                  struct bytes name, uint32_t *warehouse, struct error *error);
/* Resolves the name or number in a column of the current row. Without --empty-warehouse or
 * --warehouse, an empty cell gives warehouse 0. */
[[nodiscard]] bool locations_read(struct locations *locations, const struct table_file *file,
                                  size_t column, uint32_t *warehouse, struct error *error);
/* Like locations_read, for a row whose warehouse defaults to 1. Also records empty cells. If the
 * file has both an empty cell and a row for a warehouse other than 1, the empty cell is probably a
 * mistake, and locations_end_file reports it. */
[[nodiscard]] bool locations_read_level(struct locations *locations, const struct table_file *file,
                                        size_t column, uint32_t *warehouse, struct error *error);

/* Remembers the row's warehouse cell for `--empty-warehouse above`. Call this for every row, even a
 * skipped one, because the rows below may take their warehouse from it. */
void locations_enter_row(struct locations *locations, const struct table_file *file, size_t column);
/* Adds the errors about unknown names and empty cells, and about warehouse 0 beside others.
 * `name` is the name of the file. */
void locations_end_file(struct locations *locations, const struct table_file *file,
                        const char *name, struct line_errors *line_errors);

/* Call this after the last row. If --location was given but no row has a location, warns, or
 * returns false if the rows would go to a warehouse that no option mentions. */
[[nodiscard]] bool locations_check_used(const struct locations *locations,
                                        const struct table_file *file, struct error *error);

/* Returns true if the text is a name that --location maps, or the name of a registered
 * warehouse. */
bool locations_is_name(const struct locations *locations, const char *text, uint32_t *warehouse);
/* Searches the text for a whole word that locations_is_name accepts, and returns it. Names of
 * warehouse 1 are ignored. The result is empty if nothing is found. */
struct bytes locations_find_mention(const struct locations *locations, struct bytes text);

/* Prints the warehouse that each name was resolved to, if the file had any names. */
void locations_report(const struct locations *locations);
void locations_free(struct locations *locations);

#endif
