/*
 * faults.c - injects what a healthy node does not produce on demand. It wraps a few calls of the
 * real libholdfast; all other calls are not affected. Environment variables select the faults:
 *
 *   STAND_IN_FAULT=WHAT:N  command N (from 1) is not applied, and gets the verdict WHAT. REPLAYED
 *                          is OK for a duplicate. RETRIED is the same after a retry, and is applied
 *   STAND_IN_SHUFFLE       calls in flight complete out of order
 *   STAND_IN_SLOW=MS       a single command takes this long
 *   STAND_IN_NO_LOOKUPS    reads of an order, a transfer or the warehouses fail
 *   STAND_IN_PAGED         history pages have one row; the first is 1.234 s old, later ones less
 *   STAND_IN_PURGED=MS     history queries that begin before this time are incomplete
 *   STAND_IN_ARRIVAL=N     transfer t is received before (1) or after (2) the first call that lists
 *                          transfers, or before (3) or after (4) the second
 */
#include <holdfast/holdfast.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "base/bytes.h"

/* NOLINTBEGIN(bugprone-reserved-identifier): the linker's --wrap chooses these names */
#define WRAP(name) typeof(name) __real_##name, __wrap_##name
WRAP(hf_call_request);
WRAP(hf_client_close);
WRAP(hf_execute);
WRAP(hf_execute_requests);
WRAP(hf_find_history);
WRAP(hf_submit);
WRAP(hf_submit_requests);
WRAP(hf_list_warehouses);
WRAP(hf_v1_get_order);
WRAP(hf_v1_get_transfer);
WRAP(hf_v1_list_history);
WRAP(hf_v1_list_transfers);
WRAP(hf_v1_list_warehouses);

#define NO_FAULT SIZE_MAX

static int64_t number_in(const char *variable)
{
    const char *value = getenv(variable);
    return value != NULL ? strtoll(value, NULL, 10) : 0;
}

static bool fault_is(const char *name)
{
    const char *fault = getenv("STAND_IN_FAULT");
    return fault != NULL && strncmp(fault, name, strlen(name)) == 0 && fault[strlen(name)] == ':';
}

/* Counts the commands of a call. Returns the position of the faulty one, which is replaced by a
 * command that the ledger refuses. */
static size_t place_fault(hf_request *requests, size_t count)
{
    static atomic_size_t seen;
    const char *fault = getenv("STAND_IN_FAULT");
    const char *colon = fault != NULL ? strchr(fault, ':') : NULL;
    size_t at = colon != NULL ? strtoul(colon + 1, NULL, 10) - 1 - atomic_fetch_add(&seen, count)
                              : NO_FAULT;
    if (at < count && !fault_is("RETRIED")) {
        const char *request_id = requests[at].command.request_id;
        requests[at] = (hf_request)HF_REQUEST(HF_DEDUCT);
        requests[at].command.order_id = "no-such-order";
        requests[at].command.request_id = request_id != NULL ? request_id : "made-by-the-library";
    }
    return at < count ? at : NO_FAULT;
}

static void inject(hf_result *result)
{
    result->replayed = fault_is("REPLAYED") || fault_is("RETRIED");
    result->attempts = fault_is("RETRIED") ? 2 : 1;
    result->verdict = HF_OK;
    for (int verdict = HF_UNAUTHENTICATED; verdict < 64; verdict++) {
        result->verdict = fault_is(hf_verdict_name(verdict)) ? verdict : result->verdict;
    }
    result->may_have_executed = result->verdict == HF_OUTCOME_UNKNOWN;
    result->message =
        result->verdict < 0 ? "no node answered in time" : hf_verdict_text(result->verdict);
}

static void inject_at(hf_results *results, size_t at)
{
    if (at == NO_FAULT) {
        return;
    }
    inject((hf_result *)&results->items[at]);
    results->verdict = HF_OK;
    for (size_t i = 0; i < results->count && results->verdict == HF_OK; i++) {
        results->verdict = results->items[i].verdict;
    }
}

/* ---- commands that are waited for ---- */

static atomic_bool is_closed;

void __wrap_hf_client_close(hf_client *client)
{
    is_closed = true;
    __real_hf_client_close(client);
}

/* Waits. If the client is closed meanwhile, *out is the result of a call that was in flight. */
static bool is_closed_meanwhile(hf_client *client, hf_result **out)
{
    const hf_request invalid = HF_REQUEST(HF_DEDUCT); /* is not sent, but makes a result */
    bool has_result = __real_hf_call_request(client, &invalid, NULL, out) == HF_INVALID_ARGUMENT;
    for (int64_t ms = number_in("STAND_IN_SLOW"); has_result && ms > 0; ms -= 10) {
        nanosleep(&(struct timespec){.tv_nsec = 10000000}, NULL);
        if (is_closed) {
            (*out)->verdict = HF_CLOSED;
            (*out)->may_have_executed = true;
            (*out)->request_id = "made-by-the-library";
            return true;
        }
    }
    hf_free(*out);
    return false;
}

hf_verdict __wrap_hf_call_request(hf_client *client, const hf_request *request,
                                  const hf_call_options *options, hf_result **out)
{
    if (number_in("STAND_IN_SLOW") > 0 && is_closed_meanwhile(client, out)) {
        return HF_CLOSED;
    }
    hf_request sent = *request;
    size_t at = place_fault(&sent, 1);
    hf_verdict verdict = __real_hf_call_request(client, &sent, options, out);
    if (at == NO_FAULT) {
        return verdict;
    }
    inject(*out);
    return (*out)->verdict;
}

static hf_request *requests_of(const hf_command *commands, size_t count)
{
    hf_request *requests = memory_alloc(count * sizeof *requests);
    for (size_t i = 0; i < count; i++) {
        requests[i] = (hf_request){.size = sizeof *requests, .command = commands[i]};
    }
    return requests;
}

hf_verdict __wrap_hf_execute_requests(hf_client *client, const hf_request *requests, size_t count,
                                      const hf_call_options *options, hf_results **out)
{
    hf_request *sent = memory_copy(requests, count * sizeof *requests);
    size_t at = place_fault(sent, count);
    hf_verdict verdict = __real_hf_execute_requests(client, sent, count, options, out);
    free(sent);
    inject_at(*out, at);
    return at == NO_FAULT ? verdict : (*out)->verdict;
}

hf_verdict __wrap_hf_execute(hf_client *client, const hf_command *commands, size_t count,
                             const hf_call_options *options, hf_results **out)
{
    hf_request *requests = requests_of(commands, count);
    hf_verdict verdict = __wrap_hf_execute_requests(client, requests, count, options, out);
    free(requests);
    return verdict;
}

/* ---- commands with a callback ---- */

struct submission {
    hf_results_callback callback;
    void *user;
    size_t fault_at;
    hf_results *results;
};

static atomic_int in_flight;

static void deliver(struct submission *call)
{
    call->callback(call->user, call->results);
    free(call);
}

/* On the library's thread. To shuffle, a result is held back until after the next one. */
static void on_results(void *user, hf_results *results)
{
    static struct submission *held;
    struct submission *call = user;
    struct submission *earlier = held;
    call->results = results;
    inject_at(results, call->fault_at);
    held = --in_flight > 0 && earlier == NULL && getenv("STAND_IN_SHUFFLE") != NULL ? call : NULL;
    if (held == NULL) {
        deliver(call);
    }
    if (earlier != NULL) {
        deliver(earlier);
    }
}

int __wrap_hf_submit_requests(hf_client *client, const hf_request *requests, size_t count,
                              const hf_call_options *options, hf_results_callback callback,
                              void *user)
{
    hf_request *sent = memory_copy(requests, count * sizeof *requests);
    struct submission *call = memory_alloc(sizeof *call);
    *call = (struct submission){callback, user, place_fault(sent, count), NULL};
    in_flight++;
    int status = __real_hf_submit_requests(client, sent, count, options, on_results, call);
    if (status != 0) {
        in_flight--;
        free(call);
    }
    free(sent);
    return status;
}

int __wrap_hf_submit(hf_client *client, const hf_command *commands, size_t count,
                     const hf_call_options *options, hf_results_callback callback, void *user)
{
    hf_request *requests = requests_of(commands, count);
    int status = __wrap_hf_submit_requests(client, requests, count, options, callback, user);
    free(requests);
    return status;
}

/* ---- reads ---- */

hf_verdict __wrap_hf_find_history(hf_client *client, const hf_history_filter *filter,
                                  uint32_t page_size, const char *page_token,
                                  const hf_call_options *options, hf_history **out)
{
    bool is_paged = getenv("STAND_IN_PAGED") != NULL;
    hf_verdict verdict =
        __real_hf_find_history(client, filter, is_paged ? 1 : page_size, page_token, options, out);
    if (is_paged) {
        (*out)->age_ms = *page_token == '\0' ? 1234 : 617;
    }
    /* The history of one order and SKU is what makes up for an incomplete one. */
    if (filter->since_ms < number_in("STAND_IN_PURGED") &&
        (filter->order_id == NULL || filter->sku == NULL)) {
        (*out)->incomplete_until_ms = number_in("STAND_IN_PURGED");
    }
    return verdict;
}

hf_verdict __wrap_hf_v1_list_history(hf_client *client, const hf_v1_list_history_request *request,
                                     const hf_call_options *options,
                                     hf_v1_list_history_response **out)
{
    hf_verdict verdict = __real_hf_v1_list_history(client, request, options, out);
    if (request->since_ms < number_in("STAND_IN_PURGED")) {
        (*out)->incomplete_until_ms = number_in("STAND_IN_PURGED");
    }
    return verdict;
}

static void receive_if_due(hf_client *client)
{
    static int64_t step;
    if (++step == number_in("STAND_IN_ARRIVAL")) {
        hf_request receive = HF_REQUEST(HF_RECEIVE_TRANSFER);
        hf_result *result;
        receive.transfer_id = "t";
        if (__real_hf_call_request(client, &receive, NULL, &result) != HF_OK) {
            abort();
        }
        hf_free(result);
    }
}

hf_verdict __wrap_hf_v1_list_transfers(hf_client *client,
                                       const hf_v1_list_transfers_request *request,
                                       const hf_call_options *options,
                                       hf_v1_list_transfers_response **out)
{
    receive_if_due(client);
    hf_verdict verdict = __real_hf_v1_list_transfers(client, request, options, out);
    receive_if_due(client);
    return verdict;
}

/* With STAND_IN_NO_LOOKUPS, the read times out while it waits for a log index. */
static const hf_call_options *lookup_options(const hf_call_options *options)
{
    static const hf_call_options failing = {
        .timeout_ms = 50, .consistency = HF_STALE, .min_log_index = INT64_MAX};
    return getenv("STAND_IN_NO_LOOKUPS") != NULL ? &failing : options;
}

hf_verdict __wrap_hf_list_warehouses(hf_client *client, uint32_t size, const char *token,
                                     const hf_call_options *options, hf_warehouse_list **out)
{
    return __real_hf_list_warehouses(client, size, token, lookup_options(options), out);
}

hf_verdict __wrap_hf_v1_get_order(hf_client *client, const hf_v1_get_order_request *request,
                                  const hf_call_options *options, hf_v1_get_order_response **out)
{
    return __real_hf_v1_get_order(client, request, lookup_options(options), out);
}

hf_verdict __wrap_hf_v1_get_transfer(hf_client *client, const hf_v1_get_transfer_request *request,
                                     const hf_call_options *options,
                                     hf_v1_get_transfer_response **out)
{
    return __real_hf_v1_get_transfer(client, request, lookup_options(options), out);
}

hf_verdict __wrap_hf_v1_list_warehouses(hf_client *client,
                                        const hf_v1_list_warehouses_request *request,
                                        const hf_call_options *options,
                                        hf_v1_list_warehouses_response **out)
{
    return __real_hf_v1_list_warehouses(client, request, lookup_options(options), out);
}
/* NOLINTEND(bugprone-reserved-identifier) */
