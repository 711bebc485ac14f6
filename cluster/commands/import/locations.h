/*
 * locations.h - resolves a location in a file to a warehouse: through --location, as a warehouse
 * number, or by a name registered in the ledger. The cluster is not queried until a name occurs.
 */
#ifndef CLUSTER_LOCATIONS_H
#define CLUSTER_LOCATIONS_H

#include "cli/cli.h"
#include "files/id_table.h"
#include "files/table_file.h"

/* Initialize `cli` and `given`, and zero the other members. Free it with locations_free. */
struct locations {
    struct cli *cli;
    const char *given;     /* the value of --location, such as "North=1,South=2"; or NULL */
    const char *for_empty; /* the value of --empty-warehouse, or NULL */

    /* private */
    struct id_table seen;
    struct buffer warehouses; /* a uint32_t for each name in `seen` */
    bool assumed_first;       /* true if the first name was assumed to be warehouse 1 */
};

bool locations_check_options(const struct locations *locations, struct error *error);

/*
 * Resolves a location name from the file's current row. An unknown name gives an error of the kind
 * ERROR_BROKEN, which stops the reading.
 *
 * A shop platform's export names its location even if it has only one. A single location in such a
 * file is therefore warehouse 1 if no warehouse has a name, or if it is Magento's "default".
 */
bool locations_find(struct locations *locations, const struct table_file *file, struct bytes name,
                    uint32_t *warehouse, struct error *error);
/* Resolves the name or number in a column of the current row. An empty cell gives warehouse 0. */
bool locations_read(struct locations *locations, const struct table_file *file, size_t column,
                    uint32_t *warehouse, struct error *error);

/* Prints the warehouse that each name was resolved to, if the file had any names. */
void locations_report(const struct locations *locations);
void locations_free(struct locations *locations);

#endif
