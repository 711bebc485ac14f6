/*
 * SRV records: which endpoints an answer gives, and that no answer is read beyond its end.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/srv.h"

enum { TYPE_A = 1, TYPE_TXT = 16, TYPE_AAAA = 28, TYPE_SRV = 33 };

static void put_number(struct buffer *out, size_t number)
{
    buffer_append(out, (uint8_t[]){(uint8_t)(number >> 8), (uint8_t)number}, 2);
}

static void put_name(struct buffer *out, const char *name)
{
    while (*name != '\0') {
        uint8_t len = (uint8_t)strcspn(name, ".");
        buffer_append(out, &len, 1);
        buffer_append(out, name, len);
        name += len + (name[len] == '.');
    }
    buffer_append(out, "", 1);
}

/* With its question, and no record yet. */
static struct buffer new_answer(void)
{
    struct buffer out = {0};
    buffer_append(&out, "\0\1\x81\x80\0\1\0\0\0\0\0\0", 12);
    put_name(&out, "stock.shop");
    buffer_append(&out, "\0\x21\0\1", 4);
    return out;
}

/* `name` NULL: the question's, by a pointer. */
static void put_record(struct buffer *out, const char *name, unsigned type, struct bytes data)
{
    out->data[type == TYPE_SRV ? 7 : 11]++;
    if (name != NULL) {
        put_name(out, name);
    } else {
        put_number(out, 0xc00c);
    }
    put_number(out, type);
    buffer_append(out, "\0\1\0\0\0\0", 6);
    put_number(out, data.len);
    buffer_append_bytes(out, data);
}

static void put_node(struct buffer *out, unsigned priority, const char *host, unsigned port)
{
    struct buffer data = {0};
    put_number(&data, priority);
    put_number(&data, 1);
    put_number(&data, port);
    put_name(&data, host);
    put_record(out, NULL, TYPE_SRV, buffer_bytes(&data));
    buffer_free(&data);
}

static void assert_found(const struct buffer *answer, bool takes_addresses, const char *expected)
{
    struct srv_endpoints found;
    struct error error;
    assert_true(srv_read_answer(buffer_bytes(answer), takes_addresses, &found, &error));
    assert_string_equal(found.text, expected);
}

static struct buffer three_nodes(void)
{
    struct buffer answer = new_answer();
    put_node(&answer, 20, "c.shop", 7072);
    put_node(&answer, 10, "a.shop", 7070);
    put_node(&answer, 10, "b.shop", 7071);
    put_record(&answer, "a.shop", TYPE_TXT, BYTES_LITERAL("\3a=1"));
    put_record(&answer, "A.SHOP", TYPE_A, BYTES_LITERAL("\x0a\0\0\1"));
    put_record(&answer, "b.shop", TYPE_AAAA,
               BYTES_LITERAL("\x20\1\x0d\xb8\0\0\0\0\0\0\0\0\0\0\0\2"));
    put_record(&answer, "c.shop", TYPE_A, BYTES_LITERAL("\x0a\0\0"));
    return answer;
}

static void nodes_come_by_priority_as_names_or_addresses(void **state)
{
    (void)state;
    struct buffer answer = three_nodes();
    assert_found(&answer, false, "a.shop:7070,b.shop:7071,c.shop:7072");
    assert_found(&answer, true, "10.0.0.1:7070,[2001:db8::2]:7071,c.shop:7072");
    buffer_free(&answer);
}

static void what_is_no_node_is_left_out(void **state)
{
    (void)state;
    struct srv_endpoints found;
    struct error error;
    struct buffer answer = new_answer();
    put_node(&answer, 0, "", 7070);
    put_node(&answer, 0, "a.shop", 0);
    put_node(&answer, 0, "a:1,b.shop", 7070);
    put_record(&answer, NULL, TYPE_SRV, BYTES_LITERAL("\0\0\0\0\1\1"));
    assert_false(srv_read_answer(buffer_bytes(&answer), true, &found, &error));
    assert_string_equal(error.text, "the DNS response lists no nodes");
    put_record(&answer, NULL, TYPE_SRV, BYTES_LITERAL("\0\0\0\0\0\x50\1d\xc0\x0c"));
    assert_found(&answer, true, "d.stock.shop:80");
    buffer_free(&answer);
}

static void of_too_many_the_first_are_kept(void **state)
{
    (void)state;
    char host[LIMIT_HOST_BYTES + 1]; /* as long as one can be */
    struct buffer answer = new_answer();
    struct buffer expected = {0};
    memset(host, 'h', LIMIT_HOST_BYTES);
    host[63] = host[127] = host[191] = '.';
    host[LIMIT_HOST_BYTES] = '\0';
    for (unsigned i = 0; i < 40; i++) {
        unsigned priority = i * 7 % 40;
        put_node(&answer, priority, host, 60000 + priority);
    }
    for (unsigned i = 0; i < LIMIT_CLIENT_GIVEN_ENDPOINTS; i++) {
        buffer_printf(&expected, "%s%s:%u", i > 0 ? "," : "", host, 60000 + i);
    }
    buffer_append(&expected, "", 1);
    assert_found(&answer, false, (const char *)expected.data);
    buffer_free(&expected);
    buffer_free(&answer);
}

/* Each in memory of just its size, for sanitizers. */
static void a_damaged_answer_is_not_read_beyond_its_end(void **state)
{
    (void)state;
    struct srv_endpoints found;
    struct error error;
    struct buffer answer = three_nodes();
    for (size_t len = 1; len < answer.len; len++) {
        uint8_t *cut = memory_copy(answer.data, len);
        assert_false(srv_read_answer(bytes_of(cut, len), true, &found, &error));
        free(cut);
    }
    uint8_t *changed = memory_copy(answer.data, answer.len);
    for (size_t at = 0; at < answer.len; at++) {
        for (unsigned value = 0; value < 256; value += 3) {
            changed[at] = (uint8_t)value;
            if (srv_read_answer(bytes_of(changed, answer.len), true, &found, &error)) {
                assert_non_null(strchr(found.text, ':'));
            }
        }
        changed[at] = answer.data[at];
    }
    free(changed);
    buffer_free(&answer);
}

static void a_host_may_be_called_srv(void **state)
{
    (void)state;
    assert_false(srv_is_named("srv:7070"));
    assert_false(srv_is_named("srv:7070,other:7070"));
    assert_false(srv_is_named("srv1:7070"));
    assert_true(srv_is_named("srv:_holdfast._tcp.shop.example"));
    assert_true(srv_is_named("srv:1st.shop@10.0.0.2"));
}

static void nobody_is_asked_a_wrong_question(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {"srv:a.shop:7070", "no port"},
        {"srv:a.shop,b.shop", "one name"},
        {"srv:10.0.0.1", "one name"},
        {"srv:@127.0.0.1", "one name"},
        {"srv:a.shop@", "IPv4 address"},
        {"srv:a.shop@localhost", "IPv4 address"},
        {"srv:a.shop@[::1]:53", "IPv4 address"},
        {"srv:a.shop@127.0.0.1:0", "IPv4 address"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct srv_endpoints found;
        struct error error;
        assert_false(srv_look_up(cases[i][0], &found, &error));
        assert_int_equal(error.kind, ERROR_ARGUMENT);
        assert_non_null(strstr(error.text, cases[i][0]));
        assert_non_null(strstr(error.text, cases[i][1]));
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(nodes_come_by_priority_as_names_or_addresses),
        cmocka_unit_test(what_is_no_node_is_left_out),
        cmocka_unit_test(of_too_many_the_first_are_kept),
        cmocka_unit_test(a_damaged_answer_is_not_read_beyond_its_end),
        cmocka_unit_test(a_host_may_be_called_srv),
        cmocka_unit_test(nobody_is_asked_a_wrong_question),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
