/*
 * partly_shipped.h - cancels an order of which a part has shipped.
 *
 * From ledger version 7 on, the ledger refuses that Cancel, and the gateway releases the rest
 * instead.
 */
#ifndef GATEWAY_PARTLY_SHIPPED_H
#define GATEWAY_PARTLY_SHIPPED_H

#include <holdfast/holdfast.h>

/* Cancel has no other conflict. */
static inline bool partly_shipped_is_refusal(const hf_command *command, const hf_result *result)
{
    return command->kind == HF_CANCEL && result->verdict == HF_ORDER_CONFLICT;
}

/* Releases what the order of the refused Cancel still holds, and logs that. Returns HF_OK also if
 * the order is closed already. It blocks, and a negative verdict is an error of the client library.
 */
hf_verdict partly_shipped_release(hf_client *client, const hf_call_options *options,
                                  const char *cause, const hf_request *cancel);

#endif
