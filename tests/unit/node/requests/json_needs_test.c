/*
 * json_needs_test.c - a stock is not emptied by a key that is missing, nor an order released by a
 * list that a program has found empty.
 */
#include "cmocka_test.h"

#include <string.h>

#include "holdfast/v1/ledger.pb-c.h"
#include "requests/json_needs.h"

static void assert_needed(const ProtobufCMessageDescriptor *type, const char *json,
                          const char *expected)
{
    struct buffer message = {0};
    struct error error = {.text = "no error"};
    assert_false(message_from_json_checked(type, &(struct json_rules){.needs = json_needs},
                                           bytes_of_string(json), &message, &error));
    assert_string_equal(error.text, expected);
    buffer_free(&message);
}

static void absence_is_not_zero(void **state)
{
    (void)state;
    assert_needed(&holdfast__v1__set_stock_request__descriptor, "{\"sku\": \"TEAPOT\"}",
                  "onHand: this field is required; set it even if its value is 0");
    assert_needed(
        &holdfast__v1__execute_request__descriptor,
        "{\"commands\": [{\"set_stock\": {\"sku\": \"TEAPOT\"}}]}",
        "commands[0].set_stock.onHand: this field is required; set it even if its value is 0");
    assert_needed(
        &holdfast__v1__submit_count_request__descriptor,
        "{\"count_id\": \"c\", \"lines\": [{\"sku\": \"A\", \"quantity\": 0}, {\"sku\": \"B\"}]}",
        "lines[1].quantity: this field is required; set it even if its value is 0");
    assert_needed(&holdfast__v1__set_stock_request__descriptor,
                  "{\"sku\": \"A\", \"onHand\": 5, \"lots\": [{\"lot\": \"L1\"}]}",
                  "lots[0].quantity: this field is required; set it even if its value is 0");
    assert_needed(&holdfast__v1__submit_count_request__descriptor,
                  "{\"lots\": [{\"lot\": \"L1\"}]}",
                  "lots[0].quantity: this field is required; set it even if its value is 0");
}

static void an_empty_list_is_not_all(void **state)
{
    (void)state;
    static const char refused[] = "lines: must not be empty; to select all, omit it (a return sets "
                                  "all instead), or skip the request to select none";
    static const ProtobufCMessageDescriptor *const types[] = {
        &holdfast__v1__release_request__descriptor,
        &holdfast__v1__deduct_request__descriptor,
        &holdfast__v1__return_order_request__descriptor,
        &holdfast__v1__receive_transfer_request__descriptor,
        &holdfast__v1__open_count_request__descriptor,
        &holdfast__v1__post_count_request__descriptor,
    };
    for (size_t i = 0; i < sizeof types / sizeof types[0]; i++) {
        struct buffer message = {0};
        struct error error = {.text = "no error"};
        assert_needed(types[i], "{\"lines\": []}", refused);
        assert_true(message_from_json_checked(types[i], &(struct json_rules){.needs = json_needs},
                                              BYTES_LITERAL("{}"), &message, &error));
        assert_true(message_from_json_checked(types[i], &(struct json_rules){.needs = json_needs},
                                              BYTES_LITERAL("{\"lines\": [{\"sku\": \"A\"}]}"),
                                              &message, &error));
        buffer_free(&message);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(absence_is_not_zero),
        cmocka_unit_test(an_empty_list_is_not_all),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
