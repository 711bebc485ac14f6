/*
 * held_units.h - sums, for each stock level, the units that are reserved ("held") in the system
 * that is being imported. Some stock lists give only available quantities. With --held, the import
 * adds the held units to those quantities to get the units on hand.
 *
 * Ownership: struct held_units owns its tables until held_units_free.
 */
#ifndef CLUSTER_HELD_UNITS_H
#define CLUSTER_HELD_UNITS_H

#include "files/stock_keys.h"
#include "import.h"

struct held_stock {
    uint64_t line; /* the file line of the first order that holds this stock level */
    int64_t units;
    bool is_listed; /* true if the stock list has a row for it */
};

struct held_units {
    const char *name;     /* the name of the holds file, for messages */
    struct id_table keys; /* the stock levels (stock_keys.h), in the order of `stocks` */
    struct held_stock *stocks;
    size_t capacity;
};

/* Reads a file of open holds (hold_list.h) and sums their units. Expired holds are included,
 * because the other system has not yet returned their units to stock. With --confirm, only the
 * orders that an import of the file would hold are included. On failure, adds the errors
 * to `line_errors` and returns false, with nothing left to free. */
bool held_units_read(struct held_units *held, const struct import *import, const char *path,
                     struct line_errors *line_errors);
/* Records that the stock list has a row for this stock level, and returns the level's held units.
 * Further calls for the same level return 0. */
int64_t held_units_mark_listed(struct held_units *held, struct bytes sku, uint32_t warehouse);
/* Adds an error for each stock level that has held units but was never passed to
 * held_units_mark_listed. */
void held_units_check(const struct held_units *held, struct line_errors *line_errors);
void held_units_free(struct held_units *held);

#endif
