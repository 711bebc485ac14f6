/* The forms of request ids that released gateways send. */
#include "cmocka_test.h"

#include "base/derived_id.h"

#define DIGITS "0123456789abcdef000000000000002a"

static void test_opaque_ids(void **)
{
    static const char *const opaque[] = {"event:" DIGITS, "waited:" DIGITS, "late:" DIGITS,
                                         "rollback-" DIGITS, "reback-" DIGITS};
    static const char *const others[] = {"", DIGITS, "event:rma-1", ("event:" DIGITS "0"),
                                         ("keyed-reback-" DIGITS)};
    for (size_t i = 0; i < sizeof opaque / sizeof *opaque; i++) {
        assert_true(derived_id_is_opaque(opaque[i]));
    }
    for (size_t i = 0; i < sizeof others / sizeof *others; i++) {
        assert_false(derived_id_is_opaque(others[i]));
    }
    const struct hash128 hash = {.high = 0x0123456789abcdef, .low = 42};
    assert_string_equal(derived_id_digits(hash).text, DIGITS);
}

static void test_the_hash_of_the_content(void **)
{
    const struct bytes sku = BYTES_LITERAL("MUG");
    const struct bytes lot = BYTES_LITERAL("L1");
    struct hash128 hash = derived_id_add_line((struct hash128){0}, sku, 2, 5);
    hash = derived_id_add_lot(hash, lot, sku, 2, 3);
    assert_true(hash128_equal(hash, hash128_add(hash128_of_pair(lot, BYTES_LITERAL("lot 2 3 MUG")),
                                                hash128_of_pair(sku, BYTES_LITERAL("2 5")))));
}

int main()
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_opaque_ids),
        cmocka_unit_test(test_the_hash_of_the_content),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
