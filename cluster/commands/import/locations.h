/*
 * locations.h - finds the warehouse that a cell names: by --location, by its number, or by the name
 * that it has in the ledger. The cluster is asked only when the first name occurs.
 */
#ifndef CLUSTER_LOCATIONS_H
#define CLUSTER_LOCATIONS_H

#include "cli/verb.h"
#include "files/id_table.h"
#include "files/table_file.h"

/* Zeroed but for the first two members. Free it with locations_free. */
struct locations {
    struct verb *verb;
    const char *given; /* "North=1,South=2"; NULL: none */

    /* private */
    struct id_table seen;
    struct buffer warehouses; /* uint32_t for each name seen */
    bool assumed_first;       /* the first name seen was taken for warehouse 1 */
};

bool locations_check_given(const char *given, struct error *error);

/* A name that occurs in the file's current row. A shop's export always names its location, so the
 * only one in such a file is warehouse 1 if no warehouse has a name, or if it is Magento's
 * "default". An unknown name ends the reading: the error is of the kind ERROR_BROKEN. */
bool locations_find(struct locations *locations, const struct table_file *file, struct bytes name,
                    uint32_t *warehouse, struct error *error);
/* The same for a column. An empty cell gives 0. */
bool locations_read(struct locations *locations, const struct table_file *file, size_t column,
                    uint32_t *warehouse, struct error *error);

/* Prints which name was which warehouse, if there were any names. */
void locations_report(const struct locations *locations);
void locations_free(struct locations *locations);

#endif
