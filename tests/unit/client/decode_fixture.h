/*
 * decode_fixture.h - for the tests of decode.h: replies as bytes, and values that stand in many.
 */
#ifndef TESTS_DECODE_FIXTURE_H
#define TESTS_DECODE_FIXTURE_H

#include "codec/decode.h"
#include "holdfast/v1/ledger.pb-c.h"

/* Why the last decode failed. */
extern struct error decode_error;

struct buffer packed(const ProtobufCMessage *message);
/* Decodes the message with the shape; the bytes are gone when it returns, as they are on the wire.
 */
hf_verdict decode(const struct reply_shape *shape, void *object, const ProtobufCMessage *message);
Google__Protobuf__Timestamp timestamp(int64_t seconds, int32_t nanos);
Holdfast__V1__Stock some_stock(char *sku);
void assert_some_stock(const hf_stock *stock, const char *sku);

#define SOME_AGE_MS 61003
Google__Protobuf__Duration some_age(void);

#endif
