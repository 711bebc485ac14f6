/* batch_failure.h - the message of a blocking batch call that failed. */
#ifndef GATEWAY_BATCH_FAILURE_H
#define GATEWAY_BATCH_FAILURE_H

#include "holdfast/holdfast.h"

/* A batch has no results if the client library rejected it without sending it. The message is then
 * valid only until this thread's next call to the library. */
static inline const char *batch_failure_message(const hf_results *results)
{
    return results->count > 0 ? results->items[0].message : hf_last_error();
}

#endif
