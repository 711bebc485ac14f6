/*
 * refusals.c - what the ledger refuses, as gRPC has it. Lack of stock is FAILED_PRECONDITION:
 * RESOURCE_EXHAUSTED, which some take for it, is repeated by common interceptors.
 */
#include "job.h"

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
    case HF_CLOSED: /* it may have been executed */
        return RPC_UNKNOWN;
    default:
        return RPC_FAILED_PRECONDITION;
    }
}

void job_refuse(struct job *job, hf_verdict verdict, const char *message)
{
    job_fail(job, status_of(verdict), "%s", message);
}

/* The ledger's words speak of its settings, of which who calls a shop's service knows nothing. */
static const char *words_of(const hf_result *result, bool conflicts)
{
    return result->verdict == HF_AWAITS_APPROVAL
               ? "the adjustment is pending: a change of this size requires approval by a second "
                 "person. Do not send it again"
           : conflicts ? hf_verdict_text(result->verdict)
                       : result->message;
}

/* Of an order that has other lines, `available` is what it has. */
void job_refuse_result(struct job *job, const hf_result *result)
{
    struct buffer words = {0};
    bool conflicts = result->verdict == HF_ORDER_CONFLICT && result->failed_line_count > 0;
    buffer_printf(&words, "%s", words_of(result, conflicts));
    for (size_t i = 0; i < result->failed_line_count; i++) {
        const hf_failed_line *line = &result->failed_lines[i];
        buffer_printf(&words, "%s%s: %lld wanted, %lld %s", i == 0 ? ": " : "; ", line->sku,
                      (long long)line->requested, (long long)line->available,
                      conflicts ? "in the order" : "available");
    }
    buffer_append(&words, "", 1);
    job_refuse(job, result->verdict, (const char *)words.data);
    buffer_free(&words);
}
