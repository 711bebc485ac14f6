/* batch_failure.h - interprets a blocking call that failed. */
#ifndef GATEWAY_BATCH_FAILURE_H
#define GATEWAY_BATCH_FAILURE_H

#include "holdfast/holdfast.h"

/* Returns the error message of a failed batch, which is normally that of its first result. If the
 * client library rejected the batch without sending it, there are no results, and the library's
 * last error is returned. That string is valid only until this thread's next call to the
 * library. */
static inline const char *batch_failure_message(const hf_results *results)
{
    return results->count > 0 ? results->items[0].message : hf_last_error();
}

/* A node rejects a whole batch if it is too large or has one bad request. */
static inline bool batch_is_rejected(hf_verdict verdict)
{
    return verdict == HF_INVALID_ARGUMENT || verdict == HF_REFUSED;
}

/* A negative verdict is not a decision of the ledger but a client error, such as HF_UNREACHABLE. */
static inline bool batch_has_verdicts(const hf_results *results)
{
    for (size_t i = 0; i < results->count; i++) {
        if (results->items[i].verdict < 0) {
            return false;
        }
    }
    return results->count > 0;
}

#endif
