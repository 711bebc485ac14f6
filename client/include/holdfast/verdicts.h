/*
 * verdicts.h - the verdicts that calls return. Include holdfast.h instead; its rules for values,
 * ownership and errors apply here too.
 */
#ifndef HF_VERDICTS_H
#define HF_VERDICTS_H

#include "base.h"

#ifdef __cplusplus
extern "C" {
#endif

typedef enum hf_verdict {
    /* Never returned and never sent. */
    HF_VERDICT_UNSPECIFIED = 0,

    /* Ledger verdicts. The values match Verdict in ledger.proto and never change. Treat an unlisted
     * value, from a newer node, as a refusal. */
    HF_OK = 1,
    HF_SKU_NOT_FOUND = 2,
    HF_WAREHOUSE_NOT_FOUND = 3,
    HF_WAREHOUSE_DISABLED = 4,
    HF_ALREADY_EXISTS = 5,
    HF_INSUFFICIENT_STOCK = 6,
    HF_VERSION_MISMATCH = 7,
    HF_BELOW_RESERVED = 8,
    HF_OVERFLOW = 9,
    HF_ORDER_NOT_FOUND = 10,
    HF_ORDER_CONFLICT = 11,
    HF_ORDER_EXPIRED = 12,
    HF_ORDER_RELEASED = 13,
    HF_ORDER_DEDUCTED = 14,
    HF_ORDER_RETURNED = 15,
    HF_QUANTITY_EXCEEDS_OPEN = 16,
    HF_COUNT_STALE = 17,
    HF_COUNT_CLOSED = 18,
    HF_TRANSFER_STATE = 19,
    HF_LIMIT_EXCEEDED = 20,
    HF_IDEMPOTENCY_MISMATCH = 21,
    HF_REQUEST_EXPIRED = 22,
    HF_MALFORMED_COMMAND = 23,
    HF_BATCH_REFUSED = 24,  /* hf_execute_atomic: another command was refused; nothing changed */
    HF_USER_NOT_FOUND = 25, /* the user does not exist, or has no such token */
    /* Nothing has changed yet. hf_result_adjustment returns the number of the pending
     * adjustment. */
    HF_AWAITS_APPROVAL = 26,
    HF_NOT_APPROVED = 27,         /* rejected, expired, or the approver is the requester */
    HF_ADJUSTMENT_NOT_FOUND = 28, /* no pending adjustment has this number */
    HF_TIME_OUT_OF_RANGE = 29,    /* as_of or occurred_at is in the future, or too far back */
    HF_IMPORT_UNDONE = 30,
    HF_IMPORT_NOT_FOUND = 31,
    HF_LOT_NOT_FOUND = 32,
    HF_LOT_BLOCKED = 33,  /* recalled, expired, or past the minimum shelf life */
    HF_LOT_REQUIRED = 34, /* the stock level has the policy lots_required */
    HF_LOT_CONFLICT = 35, /* the lots do not fit the lines, or a lot exists with another date */

    /* Errors. With all of these except HF_OUTCOME_UNKNOWN and HF_CLOSED, the command was not
     * executed. */

    /* No node accepted the command, or answered the read, before the deadline. */
    HF_UNREACHABLE = -1,
    /* The deadline passed, and an attempt may have been executed. Retry with the same request id to
     * get the result. */
    HF_OUTCOME_UNKNOWN = -2,
    /* An argument is invalid; `message` names it. Retrying does not help. */
    HF_INVALID_ARGUMENT = -3,
    /* The client was closed before a reply arrived. Check hf_result.may_have_executed. */
    HF_CLOSED = -4,
    /* This client has too many calls in flight, or the cluster stayed overloaded until the
     * deadline. With options.fail_when_overloaded, the first overloaded attempt returns this. */
    HF_OVERLOADED = -5,
    /* The client lacks the required credentials or permissions. */
    HF_DENIED = -6,
    /* The server does not support this call: it is older than this library, or not a Holdfast
     * node. */
    HF_UNSUPPORTED = -7,
    /* The cluster's state does not allow this: the membership or leadership change is not possible,
     * the ledger version is too low, or the ledger is read-only. `message` has the reason. */
    HF_REFUSED = -8,
    /* hf_watch_next: the stream cannot resume without a gap. `message` explains why, and where to
     * restart. */
    HF_OUT_OF_RANGE = -9,
    /* Authentication failed. Returned only by delegated clients (hf_client_for) and
     * hf_submit_identify; other calls return HF_DENIED. */
    HF_UNAUTHENTICATED = -10
} hf_verdict;

/* Returns a static name such as "INSUFFICIENT_STOCK", or "UNRECOGNISED" for an unlisted value. */
HF_API const char *hf_verdict_name(hf_verdict verdict);
/* Returns a static one-line description. */
HF_API const char *hf_verdict_text(hf_verdict verdict);

#ifdef __cplusplus
}
#endif

#endif
