/*
 * held_units.h - how many units the open holds of another system have of each stock: what has to be
 * added where its stock list tells only what is left for sale.
 *
 * Ownership: it owns all of it until held_units_free.
 */
#ifndef CLUSTER_HELD_UNITS_H
#define CLUSTER_HELD_UNITS_H

#include "files/stock_keys.h"
#include "import.h"

struct held_stock {
    uint64_t line; /* of the file: the first order that has some */
    int64_t units;
    bool is_listed; /* somebody asked for it */
};

struct held_units {
    const char *name;     /* of their file, for people */
    struct id_table keys; /* stock_keys.h */
    struct held_stock *stocks;
    size_t capacity;
};

/* From a list of open holds (hold_list.h), those included that have ended: no other system has
 * given their units back yet. False: there are complaints, and nothing is left to free. */
bool held_units_read(struct held_units *held, const struct import *import, const char *path,
                     struct complaints *complaints);
/* Of one stock; 0 if it has none. */
int64_t held_units_of(struct held_units *held, struct bytes sku, uint32_t warehouse);
/* Complains of those that nobody asked for. */
void held_units_check(const struct held_units *held, struct complaints *complaints);
void held_units_free(struct held_units *held);

#endif
