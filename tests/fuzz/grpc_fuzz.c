/*
 * grpc_fuzz.c - gRPC's wire format above HTTP/2: messages are the same in whatever pieces they
 * come, and what we write in headers is read as it was meant.
 *
 * The first byte of an input says how large the pieces are.
 */
#include <stdlib.h>

#include "protocols/grpc_framing.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

#define LIMIT_BYTES 1000

/* ---- messages ---- */

/* What the bytes begin with, judged at a glance. */
static enum grpc_progress judge(struct bytes data, struct bytes *message)
{
    if (data.len > 0 && data.data[0] != 0) {
        return data.data[0] == 1 ? GRPC_MESSAGE_COMPRESSED : GRPC_MESSAGE_BAD_FLAG;
    }
    if (data.len < GRPC_PREFIX_BYTES) {
        return GRPC_MESSAGE_INCOMPLETE;
    }
    uint32_t len;
    memcpy(&len, data.data + 1, sizeof len);
    len = be32toh(len);
    size_t left = data.len - GRPC_PREFIX_BYTES;
    *message = bytes_of(data.data + GRPC_PREFIX_BYTES, left < len ? left : len);
    return len > LIMIT_BYTES ? GRPC_MESSAGE_TOO_LARGE
           : left < len      ? GRPC_MESSAGE_INCOMPLETE
           : left > len      ? GRPC_MESSAGE_EXTRA_DATA
                             : GRPC_MESSAGE_COMPLETE;
}

/* A unary call's, which is the only one. */
static void take_one(struct bytes data, size_t piece)
{
    struct grpc_message_reader reader = {0};
    struct bytes message = {0};
    enum grpc_progress expected = judge(data, &message);
    enum grpc_progress found = GRPC_MESSAGE_INCOMPLETE;
    for (size_t at = 0; at < data.len && found <= GRPC_MESSAGE_COMPLETE; at += piece) {
        size_t left = data.len - at;
        found = grpc_message_reader_feed(
            &reader, bytes_of(data.data + at, left < piece ? left : piece), LIMIT_BYTES);
    }
    if (found != expected ||
        (found <= GRPC_MESSAGE_COMPLETE && !bytes_equal(buffer_bytes(&reader.body), message))) {
        abort();
    }
    buffer_free(&reader.body);
}

/* A stream's, one after the other, fed as far as each goes. */
static void take_all(struct bytes data)
{
    struct grpc_message_reader reader = {0};
    enum grpc_progress found = GRPC_MESSAGE_INCOMPLETE;
    for (struct bytes left = data; left.len > 0 && found == GRPC_MESSAGE_INCOMPLETE;) {
        struct bytes message = {0};
        enum grpc_progress expected = judge(left, &message);
        bool begins = grpc_begins_with_message(left);
        do {
            size_t missing = grpc_message_reader_missing(&reader);
            size_t len = left.len < missing ? left.len : missing;
            found = grpc_message_reader_feed(&reader, bytes_of(left.data, len), LIMIT_BYTES);
            left = bytes_of(left.data + len, left.len - len);
        } while (found == GRPC_MESSAGE_INCOMPLETE && left.len > 0);
        bool is_good = found == GRPC_MESSAGE_COMPLETE;
        if (found != (expected == GRPC_MESSAGE_EXTRA_DATA ? GRPC_MESSAGE_COMPLETE : expected) ||
            (is_good && !bytes_equal(buffer_bytes(&reader.body), message)) ||
            (is_good && !begins)) {
            abort();
        }
        if (is_good) {
            grpc_message_reader_reset(&reader);
            found = GRPC_MESSAGE_INCOMPLETE;
        }
    }
    buffer_free(&reader.body);
}

/* ---- headers ---- */

static void take_timeout(struct bytes text)
{
    char again[GRPC_TIMEOUT_TEXT_BYTES];
    uint64_t ms;
    uint64_t ms_again;
    if (!grpc_timeout_parse(text, &ms)) {
        return;
    }
    grpc_timeout_format(ms, again);
    /* A call may end too early, by the last digit's unit, and never too late. */
    if (!grpc_timeout_parse(bytes_of_string(again), &ms_again) || ms_again > ms ||
        ms - ms_again >= 3600000 || (ms <= 99999999 && ms_again != ms)) {
        abort();
    }
}

static void take_words(struct bytes text)
{
    struct buffer encoded = {0};
    struct buffer decoded = {0};
    grpc_percent_encode(&encoded, text);
    for (size_t i = 0; i < encoded.len; i++) {
        if (encoded.data[i] < 0x20 || encoded.data[i] > 0x7e) {
            abort();
        }
    }
    grpc_percent_decode(&decoded, buffer_bytes(&encoded));
    if (!bytes_equal(buffer_bytes(&decoded), text)) {
        abort();
    }
    buffer_clear(&decoded);
    grpc_percent_decode(&decoded, text); /* somebody else's, which may be broken */
    if (decoded.len > text.len) {
        abort();
    }
    buffer_free(&encoded);
    buffer_free(&decoded);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (size < 2) {
        return -1;
    }
    /* A copy that ends where it ends: what is read beyond it is seen. */
    struct bytes input = bytes_of(memory_copy(data + 1, size - 1), size - 1);
    take_one(input, SIZE_MAX / 2);
    take_one(input, data[0] % 64 + 1u);
    take_all(input);
    take_timeout(input);
    take_words(input);
    (void)grpc_content_type_matches(input);
    free((void *)(uintptr_t)input.data);
    return 0;
}
