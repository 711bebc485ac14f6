/*
 * return_ids.h - decides how long the request id of a return is kept.
 *
 * An id that names a return, such as its number, is kept for order_retention. The gateway, however,
 * derives an id from the content of an event or call that has none. A second, equal return gets the
 * same id, so such an id must expire like any other. Gateways do not mark these ids, so they
 * are recognized by their form (base/derived_id.h). The decision is logged with the command,
 * and is therefore not a ledger rule.
 */
#ifndef NODE_RETURN_IDS_H
#define NODE_RETURN_IDS_H

#include "ledger/command.h"

/* `command` is a ReturnOrder, or a batch that contains one. */
bool return_id_is_lasting(const struct ledger_command *command);

#endif
