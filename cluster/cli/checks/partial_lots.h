/*
 * partial_lots.h - checks the lots of a command that has no lines.
 *
 * Lots do not select units. `order return O --lot L1=1` would return the whole order, one unit of
 * which is of lot L1, although the user probably means only that unit.
 */
#ifndef CLUSTER_PARTIAL_LOTS_H
#define CLUSTER_PARTIAL_LOTS_H

#include "subject.h"

/* Objects if the quantities of the lots cover only a part of a SKU. */
void check_partial_lots(struct subject *subject);

#endif
