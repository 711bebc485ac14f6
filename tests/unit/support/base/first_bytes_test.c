/*
 * First bytes: what every client begins with, cut anywhere; and answers that its program can read.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/first_bytes.h"

static void every_beginning_is_told_as_soon_as_it_can_be(void **state)
{
    (void)state;
    const struct {
        struct bytes input;
        size_t needed; /* of it */
        enum first_bytes spoken;
    } cases[] = {
        {BYTES_LITERAL("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"), 4, FIRST_BYTES_HTTP2},
        {BYTES_LITERAL("GET / HTTP/1.1\r\n\r\n"), 4, FIRST_BYTES_HTTP1},
        {BYTES_LITERAL("POST /holdfast.v1.Ledger/Reserve HTTP/1.1\r\n"), 5, FIRST_BYTES_HTTP1},
        {BYTES_LITERAL("PROPFIND / HTTP/1.1\r\n"), 9, FIRST_BYTES_HTTP1},
        {BYTES_LITERAL("PRIMES / HTTP/1.1\r\n"), 7, FIRST_BYTES_HTTP1},
        {BYTES_LITERAL("\x16\x03\x01"), 1, FIRST_BYTES_TLS},
        {BYTES_LITERAL("HfPr\1\2"), 2, FIRST_BYTES_OTHER},
        {BYTES_LITERAL("hello"), 1, FIRST_BYTES_OTHER},
        {BYTES_LITERAL(" GET"), 1, FIRST_BYTES_OTHER},
        {BYTES_LITERAL("AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA"), 21, FIRST_BYTES_OTHER},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        for (size_t len = 0; len <= cases[i].input.len; len++) {
            assert_int_equal(first_bytes_classify(bytes_of(cases[i].input.data, len)),
                             len < cases[i].needed ? FIRST_BYTES_TOO_FEW : cases[i].spoken);
        }
    }
}

static void refusals_speak_the_clients_protocol(void **state)
{
    (void)state;
    struct buffer out = {0};
    first_bytes_refuse(&out, BYTES_LITERAL("GET / HTTP/1.1\r\n"), "not here");
    assert_true(bytes_equal(buffer_bytes(&out),
                            BYTES_LITERAL("HTTP/1.1 505 HTTP Version Not Supported\r\n"
                                          "content-type: text/plain\r\ncontent-length: 9\r\n"
                                          "connection: close\r\n\r\nnot here\n")));
    buffer_clear(&out);
    first_bytes_refuse(&out, BYTES_LITERAL("HEAD / HTTP/1.1\r\n"), "not here"); /* no body */
    assert_memory_equal(out.data + out.len - 4, "\r\n\r\n", 4);
    buffer_clear(&out);
    first_bytes_refuse(&out, BYTES_LITERAL("PRI * HTTP/2.0\r\n"), "not here");
    assert_true(bytes_equal(buffer_bytes(&out),
                            BYTES_LITERAL("\0\0\0\4\0\0\0\0\0"
                                          "\0\0\x10\7\0\0\0\0\0\0\0\0\0\0\0\0\1not here")));
    buffer_clear(&out);
    first_bytes_refuse(&out, BYTES_LITERAL("\x16\3\1"), "not here");
    first_bytes_refuse(&out, BYTES_LITERAL("hello"), "not here");
    assert_int_equal(out.len, 0);
    buffer_free(&out);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_beginning_is_told_as_soon_as_it_can_be),
        cmocka_unit_test(refusals_speak_the_clients_protocol),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
