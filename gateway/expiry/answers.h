/*
 * answers.h - remembers, in the ledger, that the order service has let a hold expire.
 *
 * The record is the stored verdict of an atomic batch that changes nothing: an Extend by 1 ms. A
 * lookup sends the same batch with OUTDATED_REQUEST_MS, so it gets either that verdict or
 * REQUEST_EXPIRED. The ledger stores this refusal too. A hold therefore has a series of request
 * ids, and both functions skip those that lookups have used up.
 *
 * Threads: any. The functions block.
 */
#ifndef GATEWAY_EXPIRY_ANSWERS_H
#define GATEWAY_EXPIRY_ANSWERS_H

#include <holdfast/holdfast.h>

#include "base/error.h"

/* Records the answer for the hold as `order` describes it. Returns the verdict of the Extend, which
 * is HF_OK if the hold has not ended yet. A negative verdict is a failure, and sets `why`.
 *
 * Nothing is recorded if all ids are used up. That needs an expired hold, and only repeats its
 * question, because late_payment_decline prevents the sale. */
hf_verdict answers_record(hf_client *client, const hf_call_options *options, const hf_order *order,
                          struct error *why);

/* Sets *is_answered for an expired order. A negative verdict is a failure, and sets `why`. */
hf_verdict answers_look_up(hf_client *client, const hf_call_options *options, const hf_order *order,
                           bool *is_answered, struct error *why);

#endif
