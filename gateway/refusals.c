/*
 * refusals.c - converts ledger verdicts to gRPC errors.
 *
 * Insufficient stock maps to FAILED_PRECONDITION. Some services use RESOURCE_EXHAUSTED for it, but
 * common client interceptors retry that status automatically.
 */
#include <string.h>

#include "job.h"

/* Returns the gRPC status for a verdict other than HF_OK. */
static enum rpc_status status_of(hf_verdict verdict)
{
    switch (verdict) {
    case HF_SKU_NOT_FOUND:
    case HF_WAREHOUSE_NOT_FOUND:
    case HF_ORDER_NOT_FOUND:
        return RPC_NOT_FOUND;
    case HF_ALREADY_EXISTS:
        return RPC_ALREADY_EXISTS;
    case HF_MALFORMED_COMMAND:
    case HF_INVALID_ARGUMENT:
        return RPC_INVALID_ARGUMENT;
    case HF_UNREACHABLE:
        return RPC_UNAVAILABLE;
    case HF_OVERLOADED:
        return RPC_RESOURCE_EXHAUSTED;
    case HF_DENIED:
        return RPC_PERMISSION_DENIED;
    case HF_UNAUTHENTICATED:
        return RPC_UNAUTHENTICATED;
    case HF_UNSUPPORTED:
        return RPC_UNIMPLEMENTED;
    case HF_OUTCOME_UNKNOWN:
    case HF_CLOSED: /* the command may have been executed */
        return RPC_UNKNOWN;
    default:
        return RPC_FAILED_PRECONDITION;
    }
}

void job_refuse(struct job *job, hf_verdict verdict, const char *message)
{
    job_fail(job, status_of(verdict), "%s", message);
}

/* Returns the error message for a result. This is usually the ledger's own message, with two
 * exceptions:
 * - A pending adjustment gets a different text, because the ledger's message mentions settings
 *   that the shop's services do not know.
 * - An order conflict with failed lines (`is_order_conflict`) gets the verdict's generic text, to
 *   which the caller appends the lines. */
static const char *message_of(const hf_result *result, bool is_order_conflict)
{
    if (result->verdict == HF_AWAITS_APPROVAL) {
        return "the adjustment is pending: a change of this size requires approval by a second "
               "person. Do not send it again";
    }
    return is_order_conflict ? hf_verdict_text(result->verdict) : result->message;
}

/* For HF_ORDER_CONFLICT, `available` in a failed line is the quantity in the existing order. */
void job_refuse_result(struct job *job, const hf_result *result)
{
    struct buffer text = {0};
    bool is_order_conflict = result->verdict == HF_ORDER_CONFLICT && result->failed_line_count > 0;
    /* The lines belong to the problem, so they precede any advice, which may end in a command. */
    const char *message = message_of(result, is_order_conflict);
    const char *advice = strstr(message, "; ");
    advice = advice != NULL ? advice : "";
    buffer_append(&text, message, strlen(message) - strlen(advice));
    for (size_t i = 0; i < result->failed_line_count; i++) {
        const hf_failed_line *line = &result->failed_lines[i];
        buffer_printf(&text, "%s%s: %lld wanted, %lld %s", i == 0 ? ": " : "; ", line->sku,
                      (long long)line->requested, (long long)line->available,
                      is_order_conflict ? "in the order" : "available");
    }
    buffer_append(&text, advice, strlen(advice) + 1);
    job_refuse(job, result->verdict, (const char *)text.data);
    buffer_free(&text);
}
