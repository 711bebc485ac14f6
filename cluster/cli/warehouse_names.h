/*
 * warehouse_names.h - a warehouse as people type it: its number, or the name that it is registered
 * with.
 */
#ifndef CLUSTER_WAREHOUSE_NAMES_H
#define CLUSTER_WAREHOUSE_NAMES_H

#include "verb.h"

/* Text of digits and punctuation is a number, at least `min`. Any other text is a name: it matches
 * exactly, or else regardless of ASCII case, and only one warehouse may match. The first name
 * connects and reads the list of warehouses. `what` names the argument in errors. Returns false
 * after it has reported a problem. */
bool take_warehouse(struct verb *verb, const char *what, const char *text, uint32_t min,
                    uint32_t *warehouse);

/* The same for a name in a file. It reports only a cluster that does not answer. */
bool warehouse_find_name(struct verb *verb, const char *name, uint32_t *warehouse,
                         struct error *error);
/* After a search by name: does it match a warehouse other than this one, regardless of case? */
bool warehouse_name_matches_other(const char *name, uint32_t warehouse);
/* After a search by name: is there no warehouse with a name? */
bool warehouse_names_are_unused(void);

/* Sets request.sources from the value of --sources, such as "2,Berlin". */
bool take_sources(struct verb *verb);

extern const char *sources_option;
#define SOURCES_OPTIONS                                                                            \
    ID_OPTION("sources", &sources_option, "W,W",                                                   \
              "Candidate warehouses for lines that name none; the first that can supply all "      \
              "of those lines is used"),                                                           \
        FLAG_OPTION("split", &request.split,                                                       \
                    "If no warehouse in --sources can supply all lines, take each line from the "  \
                    "first warehouse that can supply it",                                          \
                    .requires = "sources"),                                                        \
        FLAG_OPTION("split-lines", &request.split_lines,                                           \
                    "Like --split, but divide a line among the warehouses if none has all of it",  \
                    .requires = "sources")

#endif
