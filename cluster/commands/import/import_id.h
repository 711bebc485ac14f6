/*
 * import_id.h - the id of an import of stock levels, which `holdfast undo` takes. It is a hash of
 * the rows, so that an interrupted import resumes under the same id.
 */
#ifndef CLUSTER_IMPORT_ID_H
#define CLUSTER_IMPORT_ID_H

#include "base/hash.h"
#include "import.h"
#include "output/summary.h"

/* The ledger version that has import ids, feeds and undo. */
#define IMPORT_ID_VERSION 4
#define IMPORT_ID_BYTES   17

/* --request-id makes it another import. */
void import_id_make(const struct import *import, struct hash128 content, char id[IMPORT_ID_BYTES]);

/* Prints the figures, and then the id unless it is NULL. The last figure is the duration. A dry run
 * omits it and the id. */
void import_print_summary(const struct import *import, const struct figure *figures, size_t count,
                          const char *id);

#endif
