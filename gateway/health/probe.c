/* probe.c - see probe.h. */
#include "health/probe.h"

#include "order_scope.h"

#define PROBE_SKU "holdfast-gateway"

static void on_stock(void *user, hf_stock_list *list)
{
    struct probe *probe = user;
    if (list->verdict == HF_DENIED) {
        probe->reads_order = true;
    } else {
        probe->request.done(probe->request.context, list->verdict, list->message);
    }
    hf_free(list);
    probe->is_in_flight = false;
}

static void read_order(void *user)
{
    struct probe *probe = user;
    const struct probe_request *request = &probe->request;
    hf_order *order;
    hf_verdict verdict = hf_get_order(request->client, PROBE_ORDER, &request->options, &order);
    request->done(request->context, verdict > 0 ? HF_OK : verdict, order->message);
    hf_free(order);
    probe->is_in_flight = false;
}

void probe_start(struct probe *probe, const struct probe_request *request)
{
    if (probe->is_in_flight) {
        return;
    }
    probe_join(probe);
    probe->request = *request;
    probe->is_in_flight = true;
    bool has_started;
    if (probe->reads_order) {
        has_started = uv_thread_create(&probe->thread, read_order, probe) == 0;
        probe->has_thread = has_started;
    } else {
        const hf_stock_key key = {PROBE_SKU, 0};
        has_started =
            hf_submit_get_stocks(request->client, &key, 1, &request->options, on_stock, probe) == 0;
    }
    if (!has_started) {
        probe->is_in_flight = false;
    }
}

void probe_join(struct probe *probe)
{
    if (probe->has_thread) {
        uv_thread_join(&probe->thread);
        probe->has_thread = false;
    }
}
