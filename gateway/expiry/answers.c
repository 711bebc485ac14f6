/* answers.c - see answers.h. */
#include "expiry/answers.h"

#include <inttypes.h>
#include <stdio.h>

#include "base/hash.h"
#include "batch_failure.h"
#include "expiry/deadline.h"
#include "expiry/late_payment.h"

#define IDS_PER_HOLD 16
/* An answer does not apply to a hold that was extended afterwards, so the id includes the expiry.
 * But a failover also postpones the expiry, and may be too short to count as a gap (catch_up.c).
 * The expiry is therefore rounded down to this period, and a lookup also tries the previous one. */
#define PERIOD_MS 3000

struct answer_key {
    const hf_order *order;
    int64_t period;
};

static hf_results *send_batch(hf_client *client, const hf_call_options *options,
                              struct answer_key key, int number, int64_t requested_at_ms)
{
    char times[48];
    char request_id[64];
    snprintf(times, sizeof times, "%" PRId64 " %" PRId64, key.order->created_at_ms, key.period);
    struct hash128 hash =
        hash128_of_pair(bytes_of_string(key.order->order_id), bytes_of_string(times));
    snprintf(request_id, sizeof request_id, "expiry-answer-%016" PRIx64 "%016" PRIx64 "-%d",
             hash.high, hash.low, number);

    hf_request request = HF_REQUEST(HF_EXTEND);
    request.command.order_id = key.order->order_id;
    request.command.ttl_ms = 1;
    hf_results *results;
    hf_verdict verdict =
        hf_execute_atomic(client, &request, 1, request_id, requested_at_ms, options, &results);
    (void)verdict; /* it is also in the results */
    return results;
}

/* Returns the verdict under the first id that no earlier lookup has used up. A retry of this call's
 * own lookup also counts as earlier, which only costs an id. The timeout applies to the whole
 * series. */
static hf_verdict send_series(hf_client *client, const hf_call_options *options,
                              struct answer_key key, int64_t requested_at_ms, struct error *why)
{
    hf_verdict verdict = HF_REQUEST_EXPIRED;
    bool is_used_up = true;
    const int64_t deadline_ms = expiry_monotonic_ms() + options->timeout_ms;
    for (int number = 0; is_used_up && number < IDS_PER_HOLD; number++) {
        const hf_call_options rest = {.timeout_ms = expiry_time_left_ms(deadline_ms)};
        hf_results *results = send_batch(client, &rest, key, number, requested_at_ms);
        verdict = results->verdict;
        is_used_up = verdict == HF_REQUEST_EXPIRED && results->items[0].replayed;
        if (verdict < 0) {
            error_set(why, "cannot access the record of the answer: %s",
                      batch_failure_message(results));
        }
        hf_free(results);
    }
    return verdict;
}

hf_verdict answers_record(hf_client *client, const hf_call_options *options, const hf_order *order,
                          struct error *why)
{
    const struct answer_key key = {order, order->expires_at_ms / PERIOD_MS};
    return send_series(client, options, key, HF_UNDATED, why);
}

hf_verdict answers_look_up(hf_client *client, const hf_call_options *options, const hf_order *order,
                           bool *is_answered, struct error *why)
{
    struct answer_key key = {order, order->expires_at_ms / PERIOD_MS};
    hf_verdict verdict = send_series(client, options, key, OUTDATED_REQUEST_MS, why);
    if (verdict == HF_REQUEST_EXPIRED) {
        key.period--;
        verdict = send_series(client, options, key, OUTDATED_REQUEST_MS, why);
    }
    *is_answered = verdict > 0 && verdict != HF_REQUEST_EXPIRED;
    return verdict;
}
