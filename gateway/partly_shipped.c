/* partly_shipped.c - see partly_shipped.h. */
#include "partly_shipped.h"

#include "daemon/log.h"

hf_verdict partly_shipped_release(hf_client *client, const hf_call_options *options,
                                  const char *cause, const hf_request *cancel)
{
    const char *order_id = cancel->command.order_id;
    hf_request release = *cancel;
    release.command.kind = HF_RELEASE;
    release.command.reason = "CANCEL_REST";
    release.command.request_id = NULL; /* the order's state shows a duplicate */
    release.command.requested_at_ms = 0;
    hf_result *result;
    hf_verdict verdict = hf_call_request(client, &release, options, &result);
    if (verdict == HF_OK && !result->replayed) {
        log_warning("partly shipped order cancelled", LOG_TEXT("cause", cause),
                    LOG_TEXT("order", order_id),
                    LOG_TEXT("message", "the units that had not shipped were released. The shipped "
                                        "units stay sold; return them if they come back"));
    }
    hf_free(result);
    return verdict == HF_ORDER_DEDUCTED || verdict == HF_ORDER_RETURNED ? HF_OK : verdict;
}
