/*
 * partly_shipped.h - cancels an order of which a part has shipped.
 *
 * From ledger version 7 on, the ledger refuses that Cancel, and the gateway releases the rest
 * instead. This closes the order, so the ledger would accept a further Cancel, and restock the
 * shipped units. Before each Cancel, the gateway therefore looks for its own release.
 *
 * The functions block. A negative verdict is an error of the client library.
 */
#ifndef GATEWAY_PARTLY_SHIPPED_H
#define GATEWAY_PARTLY_SHIPPED_H

#include <holdfast/holdfast.h>

/* Cancel has no other conflict. */
static inline bool partly_shipped_is_refusal(const hf_command *command, const hf_result *result)
{
    return command->kind == HF_CANCEL && result->verdict == HF_ORDER_CONFLICT;
}

/* Releases what the order of the refused Cancel still holds, and logs that. Returns HF_OK also if a
 * gateway has done so before. */
hf_verdict partly_shipped_release(hf_client *client, const hf_call_options *options,
                                  const char *cause, const hf_request *cancel);

/* Sets *is_cancelled if partly_shipped_release has closed the order. `order` is a reply of
 * hf_get_order, with any verdict. */
hf_verdict partly_shipped_was_cancelled(hf_client *client, const hf_call_options *options,
                                        const hf_order *order, bool *is_cancelled);

#endif
