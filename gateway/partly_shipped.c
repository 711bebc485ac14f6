/* partly_shipped.c - see partly_shipped.h. */
#include "partly_shipped.h"

#include "daemon/log.h"
#include "order_reads.h"

/* The reason of the release in the history. */
#define REASON "CANCEL_REST"

static hf_verdict find_release(hf_client *client, const hf_call_options *options,
                               const char *order_id, bool *is_found)
{
    const struct change_filter release = {.reason = REASON};
    return order_find_change(client, options, order_id, release, is_found);
}

hf_verdict partly_shipped_release(hf_client *client, const hf_call_options *options,
                                  const char *cause, const hf_request *cancel)
{
    const char *order_id = cancel->command.order_id;
    hf_request release = *cancel;
    release.command.kind = HF_RELEASE;
    release.command.reason = REASON;
    release.command.request_id = NULL; /* the order's state shows a duplicate */
    release.command.requested_at_ms = 0;
    hf_result *result;
    hf_verdict verdict = hf_call_request(client, &release, options, &result);
    if (verdict == HF_OK && !result->replayed) {
        log_warning("partly shipped order cancelled", LOG_TEXT("cause", cause),
                    LOG_TEXT("order", order_id),
                    LOG_TEXT("message", "the units that had not shipped were released. The shipped "
                                        "units stay sold; return them if they come back"));
    } else if (verdict > 0 && verdict != HF_OK) {
        bool is_released = false;
        hf_verdict read = find_release(client, options, order_id, &is_released);
        if (read < 0 || is_released) {
            verdict = read;
        }
    }
    hf_free(result);
    return verdict;
}

hf_verdict partly_shipped_was_cancelled(hf_client *client, const hf_call_options *options,
                                        const hf_order *order, bool *is_cancelled)
{
    bool has_released = false;
    bool has_sold = false;
    *is_cancelled = false;
    for (size_t i = 0; order->verdict == HF_OK && i < order->line_count; i++) {
        has_released = has_released || order->lines[i].released > 0;
        has_sold = has_sold || order->lines[i].deducted > order->lines[i].returned;
    }
    if (!has_released || !has_sold || order->state == HF_STATE_ACTIVE) {
        return HF_OK;
    }
    return find_release(client, options, order->order_id, is_cancelled);
}
