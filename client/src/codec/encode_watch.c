/* encode_watch.c - validates hf_watch_options and encodes them as a WatchRequest. */
#include <stdlib.h>

#include "base/limits.h"
#include "encode.h"
#include "holdfast/v1/ledger.pb-c.h"

static void pack(struct buffer *out, const Holdfast__V1__WatchRequest *request)
{
    size_t size = holdfast__v1__watch_request__get_packed_size(request);
    out->len += holdfast__v1__watch_request__pack(request, buffer_reserve(out, size));
}

static bool check_array(const char *name, const void *items, size_t count, struct error *error)
{
    if (count > LIMIT_WATCHED) {
        return error_set(error, "%zu %s; the maximum is %d", count, name, LIMIT_WATCHED);
    }
    return count == 0 || items != NULL || error_set(error, "%s is NULL", name);
}

static bool check(const hf_watch_options *options, struct error *error)
{
    if (options->size != sizeof(*options)) { /* the struct has the same size in all releases */
        return error_set(error, "the options' size is %zu; initialize them with HF_WATCH_OPTIONS",
                         options->size);
    }
    if (!check_array("skus", options->skus, options->sku_count, error) ||
        !check_array("warehouses", options->warehouses, options->warehouse_count, error) ||
        !check_array("ops", options->ops, options->op_count, error)) {
        return false;
    }
    for (size_t i = 0; i < options->sku_count; i++) {
        if (options->skus[i] == NULL) {
            return error_set(error, "skus[%zu] is NULL", i);
        }
    }
    if (options->expiring_ahead_ms < 0) {
        return error_set(error, "expiring_ahead_ms is negative");
    }
    return !options->from_oldest || options->position == NULL || options->position[0] == '\0' ||
           error_set(error, "position and from_oldest are mutually exclusive");
}

bool encode_watch(struct buffer *out, const hf_watch_options *options, struct error *error)
{
    Google__Protobuf__Duration ahead = GOOGLE__PROTOBUF__DURATION__INIT;
    Holdfast__V1__WatchRequest request = HOLDFAST__V1__WATCH_REQUEST__INIT;
    Holdfast__V1__HistoryRow__Op ops[LIMIT_WATCHED];
    if (!check(options, error)) {
        return false;
    }
    for (size_t i = 0; i < options->op_count; i++) {
        ops[i] = (Holdfast__V1__HistoryRow__Op)options->ops[i];
    }
    /* The casts only remove const, which protobuf-c's fields lack. Packing changes nothing. */
    request.skus = (char **)(uintptr_t)options->skus;
    request.n_skus = options->sku_count;
    request.sku_prefix = (char *)options->sku_prefix;
    request.warehouses = (uint32_t *)options->warehouses;
    request.n_warehouses = options->warehouse_count;
    request.ops = ops;
    request.n_ops = options->op_count;
    request.order_id = (char *)options->order_id;
    if (options->expiring_ahead_ms != 0) {
        ahead.seconds = options->expiring_ahead_ms / 1000;
        ahead.nanos = (int32_t)(options->expiring_ahead_ms % 1000) * 1000000;
        request.expiring_ahead = &ahead;
    }
    pack(out, &request);
    return true;
}

/* Appends a second WatchRequest that has only the start position. Protobuf merges concatenated
 * messages, so the node reads the two as one request. */
void encode_watch_from(struct buffer *out, const char *position, bool from_oldest)
{
    Holdfast__V1__WatchRequest request = HOLDFAST__V1__WATCH_REQUEST__INIT;
    request.position = (char *)position;
    /* from_oldest applies only until the stream has a position from which to resume. */
    request.from_oldest = from_oldest && position[0] == '\0';
    pack(out, &request);
}
