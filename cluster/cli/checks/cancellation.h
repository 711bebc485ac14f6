/* cancellation.h - checks the cancellation of an order before it is sent. */
#ifndef CLUSTER_CANCELLATION_H
#define CLUSTER_CANCELLATION_H

#include "subject.h"

/* Objects if the cancellation would restock units that have shipped, or that a later observation
 * may already have put back. */
void check_cancellation(struct subject *subject);

#endif
