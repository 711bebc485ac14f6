/*
 * decode_fixture.c - see decode_fixture.h.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <string.h>

#include "decode_fixture.h"

struct error decode_error;

struct buffer packed(const ProtobufCMessage *message)
{
    struct buffer out = {0};
    size_t size = protobuf_c_message_get_packed_size(message);
    protobuf_c_message_pack(message, buffer_reserve(&out, size));
    out.len = size;
    return out;
}

hf_verdict decode(const struct reply_shape *shape, void *object, const ProtobufCMessage *message)
{
    struct buffer bytes = packed(message);
    hf_verdict verdict = decode_reply(shape, object, buffer_bytes(&bytes), 3, &decode_error);
    memset(bytes.data, 'z', bytes.len);
    buffer_free(&bytes);
    return verdict;
}

Google__Protobuf__Timestamp timestamp(int64_t seconds, int32_t nanos)
{
    Google__Protobuf__Timestamp value = GOOGLE__PROTOBUF__TIMESTAMP__INIT;
    value.seconds = seconds;
    value.nanos = nanos;
    return value;
}

Holdfast__V1__Stock some_stock(char *sku)
{
    Holdfast__V1__Stock stock = HOLDFAST__V1__STOCK__INIT;
    stock.sku = sku;
    stock.warehouse = 2;
    stock.on_hand = 10;
    stock.reserved = 4;
    stock.available = 6;
    stock.version = 8;
    stock.low_stock_threshold = 9;
    stock.last_index = 77;
    stock.safety_stock = 3;
    stock.backorder_limit = 12;
    stock.backordered = 11;
    return stock;
}

void assert_some_stock(const hf_stock *stock, const char *sku)
{
    assert_string_equal(stock->sku, sku);
    assert_int_equal(stock->warehouse, 2);
    assert_int_equal(stock->on_hand, 10);
    assert_int_equal(stock->reserved, 4);
    assert_int_equal(stock->available, 6);
    assert_int_equal(stock->version, 8);
    assert_int_equal(stock->low_stock_threshold, 9);
    assert_int_equal(stock->last_index, 77);
}

Google__Protobuf__Duration some_age(void)
{
    Google__Protobuf__Duration age = GOOGLE__PROTOBUF__DURATION__INIT;
    age.seconds = 61;
    age.nanos = 2000001; /* never younger than it was told */
    return age;
}
