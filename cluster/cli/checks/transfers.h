/* transfers.h - checks the commands for transfers before they are sent. */
#ifndef CLUSTER_CHECKS_TRANSFERS_H
#define CLUSTER_CHECKS_TRANSFERS_H

#include "subject.h"

/* Objects to a cancellation with the reason LOST that would restock the units. */
void check_lost_reason(struct subject *subject);

/* Objects to the shipment and the first receipt of a transfer if an earlier one with the same id
 * and destination was received, because it may have been entered twice. */
void check_reused_transfer_id(struct subject *subject);

#endif
