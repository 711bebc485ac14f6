/* What a broker sends is read as it was stored; half of it, or nonsense, is refused. */
#include "cmocka_test.h"

#include <stdlib.h>
#include <zlib.h>

#include "queue/rocketmq/rocketmq_message.h"

static void put(struct buffer *buffer, uint64_t value, int len)
{
    while (len-- > 0) {
        uint8_t byte = (uint8_t)(len < 8 ? value >> 8 * len : 0);
        buffer_append(buffer, &byte, 1);
    }
}

/* As a broker stores it: the 7th of its queue, from a host with an address of so many bytes. */
static void store(struct buffer *out, struct bytes body, uint32_t flags, int host_len)
{
    static const char properties[] = "TAGS\1OrderCreated\2id\1e-1\2";
    struct buffer message = {0};
    put(&message, 0xdaa320a7, 4);
    put(&message, 0, 4 + 4 + 4);
    put(&message, 7, 8);
    put(&message, 4711, 8);
    put(&message, flags, 4);
    for (int host = 0; host < 2; host++) {
        put(&message, 1, 8);
        put(&message, 0, host_len + 4);
    }
    put(&message, 0, 4 + 8);
    put(&message, body.len, 4);
    buffer_append_bytes(&message, body);
    put(&message, 6, 1);
    buffer_append(&message, "orders", 6);
    put(&message, sizeof properties - 1, 2);
    buffer_append(&message, properties, sizeof properties - 1);
    put(out, message.len + 4, 4);
    buffer_append_bytes(out, buffer_bytes(&message));
    buffer_free(&message);
}

static void assert_taken(struct bytes *rest, const char *body)
{
    struct rocketmq_stored stored;
    struct error error;
    assert_true(rocketmq_message_decode(rest, &stored, &error));
    assert_int_equal(stored.offset, 7);
    assert_true(bytes_equal(stored.topic, BYTES_LITERAL("orders")));
    assert_true(bytes_equal(buffer_bytes(&stored.body), bytes_of_string(body)));
    assert_true(
        bytes_equal(rocketmq_property(stored.properties, "TAGS"), BYTES_LITERAL("OrderCreated")));
    assert_true(bytes_equal(rocketmq_property(stored.properties, "id"), BYTES_LITERAL("e-1")));
    assert_int_equal(rocketmq_property(stored.properties, "i").len, 0);
    buffer_free(&stored.body);
}

static void messages_are_as_they_were_stored(void **state)
{
    (void)state;
    uint8_t packed[100];
    uLongf len = sizeof packed;
    struct buffer sent = {0};
    assert_int_equal(compress(packed, &len, (const Bytef *)"packed", 6), Z_OK);
    store(&sent, BYTES_LITERAL("plain"), 0, 4);
    store(&sent, bytes_of(packed, len), 0x1, 4);
    store(&sent, BYTES_LITERAL(""), 0x30, 16);
    struct bytes rest = buffer_bytes(&sent);
    assert_taken(&rest, "plain");
    assert_taken(&rest, "packed");
    assert_taken(&rest, "");
    assert_int_equal(rest.len, 0);
    buffer_free(&sent);
}

static void half_a_message_is_none(void **state)
{
    (void)state;
    struct buffer sent = {0};
    store(&sent, BYTES_LITERAL("plain"), 0, 4);
    for (size_t len = 1; len < sent.len; len++) {
        for (int claims_less = 0; claims_less < 2; claims_less++) {
            uint8_t *part = memory_copy(sent.data, len); /* its end is where a sanitizer sees it */
            struct bytes rest = bytes_of(part, len);
            struct rocketmq_stored stored;
            struct error error;
            if (claims_less && len >= 4) {
                part[3] = (uint8_t)len;
            }
            assert_false(rocketmq_message_decode(&rest, &stored, &error));
            free(part);
        }
    }
    buffer_free(&sent);
}

static void what_was_packed_otherwise_is_kept_as_it_is(void **state)
{
    (void)state;
    struct buffer sent = {0};
    struct rocketmq_stored stored;
    struct error error;
    store(&sent, BYTES_LITERAL("by zstd"), 0x201, 4);
    struct bytes rest = buffer_bytes(&sent);
    assert_true(rocketmq_message_decode(&rest, &stored, &error));
    assert_true(bytes_equal(buffer_bytes(&stored.body), BYTES_LITERAL("by zstd")));
    buffer_free(&stored.body);
    buffer_free(&sent);
}

int main(void)
{
    static const struct CMUnitTest tests[] = {
        cmocka_unit_test(messages_are_as_they_were_stored),
        cmocka_unit_test(half_a_message_is_none),
        cmocka_unit_test(what_was_packed_otherwise_is_kept_as_it_is),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
