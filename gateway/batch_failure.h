/* batch_failure.h - the message of a blocking batch call that failed. */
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

#endif
