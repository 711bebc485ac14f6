/*
 * decode_parts.c - see decode_parts.h.
 */
#include "decode_parts.h"

void *decode_unpack(struct scratch *scratch, const ProtobufCMessageDescriptor *descriptor,
                    struct bytes reply, struct error *error)
{
    arena_init(&scratch->arena, scratch->room, sizeof(scratch->room));
    ProtobufCAllocator allocator = arena_allocator(&scratch->arena);
    void *message = protobuf_c_message_unpack(descriptor, &allocator, reply.len, reply.data);
    if (message == NULL) {
        error_set(error, "the reply of %zu bytes is not a valid %s", reply.len, descriptor->name);
    }
    return message;
}

int64_t decode_timestamp_ms(const Google__Protobuf__Timestamp *timestamp)
{
    if (timestamp == NULL) {
        return 0;
    }
    int64_t ms;
    if (__builtin_mul_overflow(timestamp->seconds, 1000, &ms) ||
        __builtin_add_overflow(ms, timestamp->nanos / 1000000, &ms)) {
        return timestamp->seconds < 0 ? INT64_MIN : INT64_MAX;
    }
    return ms;
}

int64_t decode_duration_ms(const Google__Protobuf__Duration *duration)
{
    return duration != NULL ? duration->seconds * 1000 + (duration->nanos + 999999) / 1000000 : 0;
}

const char *decode_text(struct arena *arena, const char *text)
{
    return text == NULL || text[0] == '\0' ? "" : arena_copy_string(arena, text);
}

/* 0 and negative numbers are not sent. */
hf_verdict decode_verdict(int number, struct error *error)
{
    if (number <= 0) {
        error_set(error, "the reply has invalid verdict %d", number);
        return HF_VERDICT_UNSPECIFIED;
    }
    return (hf_verdict)number;
}

hf_stock decode_stock_of(struct arena *arena, const Holdfast__V1__Stock *stock)
{
    return (hf_stock){
        .sku = decode_text(arena, stock->sku),
        .warehouse = stock->warehouse,
        .on_hand = stock->on_hand,
        .reserved = stock->reserved,
        .available = stock->available,
        .version = stock->version,
        .low_stock_threshold = stock->low_stock_threshold,
        .created_at_ms = decode_timestamp_ms(stock->created_at),
        .updated_at_ms = decode_timestamp_ms(stock->updated_at),
        .last_index = stock->last_index,
    };
}

hf_stock_details decode_details_of(const Holdfast__V1__Stock *stock)
{
    return (hf_stock_details){.safety_stock = stock->safety_stock,
                              .retired = stock->retired,
                              .incoming = stock->incoming,
                              .overcommitted = stock->overcommitted,
                              .counted_at_ms = decode_timestamp_ms(stock->counted_at),
                              .backorder_limit = stock->backorder_limit,
                              .backordered = stock->backordered};
}

const hf_failed_line *decode_failed_lines(struct arena *arena,
                                          Holdfast__V1__FailedLine *const *lines, size_t count)
{
    hf_failed_line *items = arena_zalloc_array(arena, count, sizeof(*items));
    for (size_t i = 0; i < count; i++) {
        items[i] = (hf_failed_line){
            .sku = decode_text(arena, lines[i]->sku),
            .warehouse = lines[i]->warehouse,
            .requested = lines[i]->requested,
            .available = lines[i]->available,
            .reason = (hf_verdict)lines[i]->reason,
        };
    }
    return items;
}
