/*
 * import_policy.c - compares, prints and sends the stock policies of an import. A negative member
 * of struct import_policy means that the imported file does not specify that value.
 *
 * import_ledger_version returns 0 if no node answers. It does not report that failure, because the
 * import's next call to the cluster will.
 */
#include "import_policy.h"

#include <inttypes.h>
#include <time.h>

#include "base/limits.h"

/* A short timeout, so that an unresponsive node does not prevent querying the others. */
#define STATUS_TIMEOUT_MS 2000
/* The ledger version of a new cluster, until its leader raises it. */
#define INITIAL_VERSION 1
#define RAISE_WAIT_MS   (BOOTSTRAP_WAIT_MS + 1000)
#define RAISE_POLL_MS   20

struct import_policy import_policy_of(const hf_stock *stock, const hf_stock_details *details)
{
    return (struct import_policy){stock->low_stock_threshold, details->safety_stock,
                                  details->backorder_limit};
}

bool import_policy_is_specified(struct import_policy policy)
{
    return policy.low_stock_threshold >= 0 || policy.safety_stock >= 0 ||
           policy.backorder_limit >= 0;
}

bool import_policy_is_nonzero(struct import_policy policy)
{
    return policy.low_stock_threshold > 0 || policy.safety_stock > 0 || policy.backorder_limit > 0;
}

bool import_policy_is_met(struct import_policy wanted, struct import_policy present)
{
    return (wanted.low_stock_threshold < 0 ||
            wanted.low_stock_threshold == present.low_stock_threshold) &&
           (wanted.safety_stock < 0 || wanted.safety_stock == present.safety_stock) &&
           (wanted.backorder_limit < 0 || wanted.backorder_limit == present.backorder_limit);
}

void import_policy_append(struct buffer *out, struct import_policy wanted,
                          struct import_policy policy)
{
    const struct {
        const char *name;
        int64_t wanted;
        int64_t value;
    } parts[] = {
        {"low_stock_threshold", wanted.low_stock_threshold, policy.low_stock_threshold},
        {"safety_stock", wanted.safety_stock, policy.safety_stock},
        {"backorder_limit", wanted.backorder_limit, policy.backorder_limit},
    };
    const char *separator = "";
    for (size_t i = 0; i < sizeof parts / sizeof parts[0]; i++) {
        if (parts[i].wanted >= 0) {
            buffer_printf(out, "%s%s %" PRId64, separator, parts[i].name, parts[i].value);
            separator = " and ";
        }
    }
}

void import_policy_fill(struct import_policy policy, hf_request *request)
{
    request->has_low_stock_threshold = policy.low_stock_threshold >= 0;
    request->low_stock_threshold =
        request->has_low_stock_threshold ? policy.low_stock_threshold : 0;
    request->has_safety_stock = policy.safety_stock >= 0;
    request->safety_stock = request->has_safety_stock ? policy.safety_stock : 0;
    request->has_backorder_limit = policy.backorder_limit >= 0;
    request->backorder_limit = request->has_backorder_limit ? policy.backorder_limit : 0;
}

static unsigned reported_version(struct cli *cli, unsigned enough)
{
    struct endpoints endpoints;
    unsigned version = 0;
    const hf_call_options options = {.timeout_ms = STATUS_TIMEOUT_MS};
    if (!cli_split_endpoints(cli, &endpoints)) {
        return 0;
    }
    for (size_t i = 0; i < endpoints.count && version < enough; i++) {
        hf_status *status;
        if (hf_get_status(cli->client, endpoints.each[i], &options, &status) == HF_OK &&
            status->ledger_version > version) {
            version = status->ledger_version;
        }
        hf_free(status);
    }
    endpoints_free(&endpoints);
    return version;
}

/* Waits until the cluster has a leader. Returns false if it does not answer in time. */
static bool await_leader(struct cli *cli)
{
    hf_settings *settings;
    hf_verdict verdict = CLI_CALL(cli, hf_get_settings(cli->client, NULL, &settings));
    hf_free(settings);
    return verdict >= 0 || verdict == HF_DENIED;
}

unsigned import_ledger_version(struct cli *cli, unsigned enough)
{
    static bool has_waited; /* a cluster that stays at the initial version delays only one call */
    const struct timespec pause = {.tv_nsec = RAISE_POLL_MS * 1000000L};
    unsigned version = reported_version(cli, enough);
    if (version != INITIAL_VERSION || has_waited) {
        return version;
    }
    if (!await_leader(cli)) {
        return 0;
    }
    uint64_t until_ns = clock_now_ns() + RAISE_WAIT_MS * UINT64_C(1000000);
    while (version == INITIAL_VERSION && clock_now_ns() < until_ns) {
        nanosleep(&pause, NULL);
        version = reported_version(cli, enough);
    }
    has_waited = version == INITIAL_VERSION;
    return version;
}
