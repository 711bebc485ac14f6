/* warehouse_names.h - resolves a warehouse that the user gives by number or by registered name. */
#ifndef CLUSTER_WAREHOUSE_NAMES_H
#define CLUSTER_WAREHOUSE_NAMES_H

#include "cli.h"

/*
 * Resolves a warehouse argument. Text that has only digits and punctuation is parsed as a number,
 * which must be at least `min`. Any other text is a name, and must match exactly one warehouse. If
 * no name matches exactly, ASCII case is ignored.
 *
 * The first lookup of a name connects to the cluster and reads the list of warehouses. `what` names
 * the argument in error messages. Returns false after reporting a problem.
 */
bool resolve_warehouse(struct cli *cli, const char *what, const char *text, uint32_t min,
                       uint32_t *warehouse);

/* Resolves a warehouse name that was read from an input file. On failure, sets `error` and returns
 * false, so that the caller can report the error. Only a failure to read the list of warehouses is
 * also printed here. */
[[nodiscard]] bool warehouse_find_name(struct cli *cli, const char *name, uint32_t *warehouse,
                                       struct error *error);
/* Returns true if `name` also matches a warehouse other than `warehouse`, ignoring case. Call this
 * only after a name has been looked up. */
bool warehouse_name_matches_other(const char *name, uint32_t warehouse);
/* Returns true if the list of warehouses has been read, and no warehouse has a name. */
bool warehouse_names_are_unused(void);

/* Returns true, and sets *warehouse, if `text` is the name of exactly one warehouse. Returns false,
 * without an error, for any other text or if the user lacks permission to list the warehouses.
 * Reports an error only if the cluster does not answer. */
bool warehouse_name_is_registered(struct cli *cli, const char *text, uint32_t *warehouse);
/* Returns the registered name with this index, and sets *warehouse. Returns NULL after the last
 * name, or if the names cannot be read (see warehouse_name_is_registered). */
const char *warehouse_name_at(struct cli *cli, size_t index, uint32_t *warehouse);

/* Makes the lookups use the names from warehouse_names_add, and never ask the cluster. */
void warehouse_names_preset(void);
void warehouse_names_add(uint32_t warehouse, const char *name);

/* Resolves a list such as "2,Berlin" into `warehouses`, which has `max` elements. */
bool resolve_warehouse_list(struct cli *cli, const char *what, const char *text,
                            uint32_t *warehouses, size_t max, size_t *count);

/* Validates SOURCES_OPTIONS, and sets request.sources from the value of --sources. */
bool resolve_sources(struct cli *cli);

extern const char *sources_option;
#define SOURCES_OPTIONS                                                                            \
    ID_OPTION("sources", &sources_option, "W,W",                                                   \
              "Candidate warehouses for lines that name none; the first that can supply all "      \
              "of those lines is used"),                                                           \
        ID_OPTION("pool", &request.pool, "NAME", "Use the warehouses of this pool as --sources",   \
                  .excludes = "sources"),                                                          \
        ID_OPTION("near", &request.near, "LAT,LON",                                                \
                  "Try the warehouse of --sources or --pool that is nearest to this position "     \
                  "first, and those without a position last"),                                     \
        FLAG_OPTION("split", &request.split,                                                       \
                    "If no warehouse in --sources or --pool can supply all lines, take each line " \
                    "from the first warehouse that can supply it"),                                \
        FLAG_OPTION("split-lines", &request.split_lines,                                           \
                    "Like --split, but divide a line among the warehouses if none has all of it")

#endif
