/*
 * tracer.c - encodes spans into one buffer as they arrive. The buffer is exported once per second,
 * or as soon as it reaches TARGET_TRACE_BYTES. At most one export request is in flight.
 *
 * Spans that the collector does not accept are dropped and counted.
 */
#include "trace/tracer.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <time.h>

#include "base/limits.h"
#include "base/metrics_text.h"
#include "base/random.h"
#include "daemon/log.h"
#include "proto/otlp.pb-c.h"
#include "rpc/client.h"
#include "rpc/protobuf_wire.h"

#define EXPORT_PATH       "/opentelemetry.proto.collector.trace.v1.TraceService/Export"
#define EXPORT_TIMEOUT_MS 5000
#define EXPORT_EVERY_MS   1000
/* Timeout of the final export at shutdown. */
#define LAST_EXPORT_MS 1000
/* Sampling compares random numbers of this many bits, which is the precision of a double. */
#define SAMPLE_BITS 53

/* Field numbers of the OTLP messages that are encoded by hand. */
enum {
    EXPORT_REQUEST_RESOURCE_SPANS = 1,
    RESOURCE_SPANS_RESOURCE = 1,
    RESOURCE_SPANS_SCOPE_SPANS = 2,
    SCOPE_SPANS_SCOPE = 1,
    SCOPE_SPANS_SPANS = 2,
};

struct tracer {
    uv_loop_t *loop;
    struct buffer resource; /* the encoded Resource that describes this process */
    struct buffer scope;
    char *collector; /* NULL if tracing is disabled */
    /* A call is sampled if a random number of SAMPLE_BITS bits is below this. */
    uint64_t sample_threshold;
    struct random random;
    struct random ids[2]; /* one generator for each 64-bit half of a trace id */

    struct rpc_client *client;
    uv_timer_t timer;     /* runs while spans are queued */
    struct buffer queued; /* queued spans, each encoded as a field of ScopeSpans */
    uint64_t queued_count;
    uint64_t exporting_count; /* spans in the request in flight; 0 if there is none */
    bool is_failing;          /* the last export failed, and that has been logged */
    uint64_t sent;
    uint64_t dropped;

    bool is_closing;
    void (*closed)(void *context);
    void *closed_context;
};

/* ---- encoding ---- */

/* Appends the tag and length of a length-delimited protobuf field. */
static void put_field_header(struct buffer *out, uint32_t id, size_t len)
{
    uint8_t *at = buffer_reserve(out, (size_t)2 * VARINT_BYTES);
    size_t used = write_varint(at, (uint64_t)id << 3 | WIRE_BYTES);
    out->len += used + write_varint(at + used, len);
}

static void put_message(struct buffer *out, uint32_t id, const ProtobufCMessage *message)
{
    size_t len = protobuf_c_message_get_packed_size(message);
    put_field_header(out, id, len);
    out->len += protobuf_c_message_pack(message, buffer_reserve(out, len));
}

static char *drop_const(const char *text)
{
    return (char *)(uintptr_t)text; /* protobuf-c's fields lack const, but it only reads them */
}

struct packed_attributes {
    Otlp__KeyValue pairs[MAX_TRACE_ATTRIBUTES];
    Otlp__Value values[MAX_TRACE_ATTRIBUTES];
    Otlp__KeyValue *list[MAX_TRACE_ATTRIBUTES];
};

static void fill_attributes(struct packed_attributes *packed,
                            const struct trace_attribute *attributes, size_t count)
{
    assert(count <= MAX_TRACE_ATTRIBUTES);
    for (size_t i = 0; i < count; i++) {
        Otlp__Value *value = &packed->values[i];
        otlp__value__init(value);
        if (attributes[i].text != NULL) {
            value->value_case = OTLP__VALUE__VALUE_STRING_VALUE;
            value->string_value = drop_const(attributes[i].text);
        } else {
            value->value_case = OTLP__VALUE__VALUE_INT_VALUE;
            value->int_value = attributes[i].number;
        }
        otlp__key_value__init(&packed->pairs[i]);
        packed->pairs[i].key = drop_const(attributes[i].name);
        packed->pairs[i].value = value;
        packed->list[i] = &packed->pairs[i];
    }
}

static void pack_process(struct tracer *tracer, const char *service, const char *instance)
{
    const struct trace_attribute attributes[] = {
        {.name = "service.name", .text = service},
        {.name = "service.version", .text = HOLDFAST_VERSION},
        {.name = "service.instance.id", .text = instance},
    };
    struct packed_attributes packed;
    size_t count = sizeof attributes / sizeof attributes[0];
    Otlp__Resource resource = OTLP__RESOURCE__INIT;
    Otlp__Scope scope = OTLP__SCOPE__INIT;
    fill_attributes(&packed, attributes, count);
    resource.n_attributes = count;
    resource.attributes = packed.list;
    put_message(&tracer->resource, RESOURCE_SPANS_RESOURCE, &resource.base);
    scope.name = drop_const("holdfast");
    scope.version = drop_const(HOLDFAST_VERSION);
    put_message(&tracer->scope, SCOPE_SPANS_SCOPE, &scope.base);
}

static void pack_span(struct buffer *out, const struct trace_span *span)
{
    struct packed_attributes packed;
    struct trace_context context = span->context;
    Otlp__Span message = OTLP__SPAN__INIT;
    Otlp__Status status = OTLP__STATUS__INIT;
    fill_attributes(&packed, span->attributes, span->attribute_count);
    message.trace_id = (ProtobufCBinaryData){TRACE_ID_BYTES, context.trace_id};
    message.span_id = (ProtobufCBinaryData){TRACE_SPAN_BYTES, context.span_id};
    if (span->parent != NULL) {
        message.parent_span_id =
            (ProtobufCBinaryData){TRACE_SPAN_BYTES, (uint8_t *)(uintptr_t)span->parent};
    }
    message.name = drop_const(span->name);
    message.kind = (Otlp__Span__Kind)span->kind;
    message.start_time_unix_nano = span->began_ns;
    message.end_time_unix_nano = span->ended_ns;
    message.n_attributes = span->attribute_count;
    message.attributes = packed.list;
    if (span->failure != NULL) {
        status.code = OTLP__STATUS__CODE__ERROR;
        status.message = drop_const(span->failure);
        message.status = &status;
    }
    put_message(out, SCOPE_SPANS_SPANS, &message.base);
}

/* Builds an ExportRequest with all queued spans. Its parts are already encoded, so only the two
 * enclosing field headers are added: ResourceSpans { resource, ScopeSpans { scope, spans } }.
 * `head` is the header of ScopeSpans, whose size counts toward the outer length. */
static struct buffer pack_request(const struct tracer *tracer)
{
    struct buffer head = {0};
    struct buffer request = {0};
    put_field_header(&head, RESOURCE_SPANS_SCOPE_SPANS, tracer->scope.len + tracer->queued.len);
    put_field_header(&request, EXPORT_REQUEST_RESOURCE_SPANS,
                     tracer->resource.len + head.len + tracer->scope.len + tracer->queued.len);
    buffer_append_bytes(&request, buffer_bytes(&tracer->resource));
    buffer_append_bytes(&request, buffer_bytes(&head));
    buffer_append_bytes(&request, buffer_bytes(&tracer->scope));
    buffer_append_bytes(&request, buffer_bytes(&tracer->queued));
    buffer_free(&head);
    return request;
}

/* ---- the collector ---- */

static void finish_closing(struct tracer *tracer);
static void on_timer(uv_timer_t *timer);

/* Logs a message when exports start to fail, and when they recover. */
static void log_collector_status(struct tracer *tracer, const struct rpc_outcome *outcome)
{
    bool is_failing = outcome->status != RPC_OK;
    if (is_failing == tracer->is_failing) {
        return;
    }
    tracer->is_failing = is_failing;
    if (is_failing) {
        log_warning(
            "traces", LOG_TEXT("collector", tracer->collector),
            LOG_TEXT(
                "message",
                "cannot export spans to the --trace-to collector; dropping them until it recovers"),
            LOG_TEXT("reason", outcome->message));
    } else {
        log_info("traces", LOG_TEXT("collector", tracer->collector),
                 LOG_TEXT("message", "the collector is accepting spans again"));
    }
}

/* Returns the number of spans that the collector reports as rejected, capped at `max_count`. */
static uint64_t count_rejected(struct bytes reply, uint64_t max_count)
{
    Otlp__ExportResponse *response = otlp__export_response__unpack(NULL, reply.len, reply.data);
    uint64_t rejected = 0;
    if (response != NULL && response->partial_success != NULL &&
        response->partial_success->rejected_spans > 0) {
        rejected = (uint64_t)response->partial_success->rejected_spans;
    }
    if (response != NULL) {
        otlp__export_response__free_unpacked(response, NULL);
    }
    return rejected < max_count ? rejected : max_count;
}

static void schedule_export(struct tracer *tracer)
{
    if (!tracer->is_closing && tracer->queued_count > 0 &&
        !uv_is_active((uv_handle_t *)&tracer->timer)) {
        uv_timer_start(&tracer->timer, on_timer, EXPORT_EVERY_MS, 0);
    }
}

static void on_outcome(void *context, const struct rpc_outcome *outcome)
{
    struct tracer *tracer = context;
    uint64_t count = tracer->exporting_count;
    uint64_t lost = outcome->status == RPC_OK ? count_rejected(outcome->body, count) : count;
    tracer->exporting_count = 0;
    tracer->sent += count - lost;
    tracer->dropped += lost;
    if (outcome->status != RPC_CANCELLED) { /* RPC_CANCELLED means that we cancelled the export */
        log_collector_status(tracer, outcome);
    }
    schedule_export(tracer);
    /* Finish closing from the timer, because the RPC client cannot be closed from its own
     * callback. */
    if (tracer->is_closing) {
        uv_timer_start(&tracer->timer, on_timer, 0, 0);
    }
}

static void export(struct tracer *tracer, uint64_t timeout_ms)
{
    if (tracer->exporting_count > 0 || tracer->queued_count == 0 || tracer->client == NULL) {
        return;
    }
    struct buffer request = pack_request(tracer);
    tracer->exporting_count = tracer->queued_count;
    tracer->queued_count = 0;
    buffer_clear(&tracer->queued);
    uv_timer_stop(&tracer->timer);
    (void)rpc_client_call(tracer->client, EXPORT_PATH, buffer_bytes(&request),
                          uv_now(tracer->loop) + timeout_ms, NULL, 0, on_outcome, tracer);
    buffer_free(&request);
}

static void on_timer(uv_timer_t *timer)
{
    struct tracer *tracer = timer->data;
    if (tracer->is_closing) {
        finish_closing(tracer);
    } else {
        export(tracer, EXPORT_TIMEOUT_MS);
    }
}

void tracer_add(struct tracer *tracer, const struct trace_span *span)
{
    if (tracer->collector == NULL || tracer->is_closing ||
        tracer->queued.len > LIMIT_TRACE_WAITING_BYTES) {
        tracer->dropped++;
        return;
    }
    pack_span(&tracer->queued, span);
    tracer->queued_count++;
    if (tracer->queued.len >= TARGET_TRACE_BYTES) {
        export(tracer, EXPORT_TIMEOUT_MS);
    }
    schedule_export(tracer);
}

uint64_t trace_wall_offset_ns(void)
{
    struct timespec now = {0};
    (void)clock_gettime(CLOCK_REALTIME, &now); /* cannot fail */
    return (uint64_t)now.tv_sec * 1000000000 + (uint64_t)now.tv_nsec - uv_hrtime();
}

void tracer_drop(struct tracer *tracer)
{
    tracer->dropped++;
}

/* ---- sampling ---- */

static void make_id(struct tracer *tracer, uint8_t *out, size_t size)
{
    for (size_t at = 0; at < size; at += sizeof(uint64_t)) {
        uint64_t part = 0;
        while (part == 0) { /* an id must not be zero */
            part = random_next(&tracer->ids[at / sizeof part]);
        }
        memcpy(out + at, &part, sizeof part);
    }
}

bool tracer_is_on(const struct tracer *tracer)
{
    return tracer->collector != NULL;
}

bool tracer_begin(struct tracer *tracer, struct bytes parent, struct trace_context *context,
                  uint8_t parent_span_id_out[TRACE_SPAN_BYTES])
{
    if (parent.len > 0 && trace_context_parse(parent, context)) {
        memcpy(parent_span_id_out, context->span_id, TRACE_SPAN_BYTES);
    } else {
        uint64_t draw = random_next(&tracer->random) >> (64 - SAMPLE_BITS);
        context->is_sampled = draw < tracer->sample_threshold;
        if (context->is_sampled) {
            memset(parent_span_id_out, 0, TRACE_SPAN_BYTES);
            make_id(tracer, context->trace_id, TRACE_ID_BYTES);
        }
    }
    if (context->is_sampled) {
        make_id(tracer, context->span_id, TRACE_SPAN_BYTES);
    }
    return context->is_sampled;
}

struct trace_context tracer_span(struct tracer *tracer, const struct trace_context *trace)
{
    struct trace_context context = *trace;
    make_id(tracer, context.span_id, TRACE_SPAN_BYTES);
    return context;
}

/* ---- lifecycle ---- */

/* Ids must be random but need not be secret. The generators are therefore seeded once from the
 * system, and a span needs no system call. */
struct tracer *tracer_open(uv_loop_t *loop, const char *service, const char *instance)
{
    struct tracer *tracer = memory_zalloc(sizeof *tracer);
    uint64_t seeds[3];
    while (getrandom(seeds, sizeof seeds, 0) != sizeof seeds) {
        /* Retry: a signal can interrupt the call. */
    }
    tracer->loop = loop;
    tracer->random = random_sequence(seeds[0], 0);
    tracer->ids[0] = random_sequence(seeds[1], 1);
    tracer->ids[1] = random_sequence(seeds[2], 2);
    pack_process(tracer, service, instance);
    uv_timer_init(loop, &tracer->timer);
    tracer->timer.data = tracer;
    return tracer;
}

void tracer_set(struct tracer *tracer, const char *collector, double sample_fraction)
{
    tracer->sample_threshold = (uint64_t)(sample_fraction * (double)(UINT64_C(1) << SAMPLE_BITS));
    if (collector != NULL && tracer->collector != NULL &&
        strcmp(collector, tracer->collector) == 0) {
        return;
    }
    struct rpc_client *old_client = tracer->client;
    tracer->client = NULL;
    tracer->is_failing = false;
    free(tracer->collector);
    tracer->collector = NULL;
    if (old_client != NULL) {
        rpc_client_close(old_client, NULL, NULL);
    }
    if (collector != NULL) {
        const struct rpc_client_config config = {.address = collector};
        struct error error;
        tracer->client = rpc_client_open(tracer->loop, &config, &error);
        assert(tracer->client != NULL && "the caller must validate the collector address");
        tracer->collector = memory_strdup(collector);
    }
}

static void on_closed(uv_handle_t *handle)
{
    struct tracer *tracer = handle->data;
    tracer->closed(tracer->closed_context);
}

static void finish_closing(struct tracer *tracer)
{
    if (!tracer->is_closing || tracer->exporting_count > 0 ||
        uv_is_closing((uv_handle_t *)&tracer->timer)) {
        return;
    }
    if (tracer->client != NULL) {
        rpc_client_close(tracer->client, NULL, NULL);
        tracer->client = NULL;
    }
    uv_close((uv_handle_t *)&tracer->timer, on_closed);
}

void tracer_close(struct tracer *tracer, void (*closed)(void *context), void *context)
{
    tracer->is_closing = true;
    tracer->closed = closed;
    tracer->closed_context = context;
    if (!tracer->is_failing) {
        export(tracer, LAST_EXPORT_MS);
    }
    finish_closing(tracer);
}

void tracer_free(struct tracer *tracer)
{
    free(tracer->collector);
    buffer_free(&tracer->resource);
    buffer_free(&tracer->scope);
    buffer_free(&tracer->queued);
    free(tracer);
}

void tracer_write_metrics(const struct tracer *tracer, struct metrics_text *text)
{
    metric_counter(text, "holdfast_trace_spans_sent_total", "Spans accepted by the collector.",
                   tracer->sent);
    metric_counter(text, "holdfast_trace_spans_dropped_total",
                   "Spans dropped because the collector was slow or unreachable.", tracer->dropped);
}
