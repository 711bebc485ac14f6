/*
 * test_token.c - what tokens look like, and their hashes.
 */
#include "cmocka_test.h"

#include <string.h>

#include "tls/token.h"

static void each_is_another_one(void **state)
{
    (void)state;
    char first[TOKEN_TEXT_BYTES];
    char second[TOKEN_TEXT_BYTES];
    static const char letters[] =
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
    for (unsigned i = 0; i < 1000; i++) { /* '+', '/' and '=' would have come by then */
        token_make(first);
        token_make(second);
        assert_int_equal(strlen(first), TOKEN_TEXT_BYTES - 1);
        assert_memory_equal(first, "hf_", 3);
        assert_int_equal(strspn(first + 3, letters), 43);
        assert_string_not_equal(first, second);
    }
}

static void a_hash_is_what_sha256sum_prints(void **state)
{
    (void)state;
    char hash[TOKEN_HASH_TEXT_BYTES];
    token_hash(BYTES_LITERAL("abc"), hash); /* FIPS 180-2, B.1 */
    assert_string_equal(hash, "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_is_another_one),
        cmocka_unit_test(a_hash_is_what_sha256sum_prints),
    };
    return cmocka_run_group_tests_name("tls/token", tests, NULL, NULL);
}
