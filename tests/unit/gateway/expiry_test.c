/* The parts of the expiry check that need no network: its schedule, its messages and its URL. */
#include "cmocka_test.h"

#include "expiry/messages.h"
#include "expiry/order_service.h"
#include "expiry/schedule.h"

#define MINUTE INT64_C(60000)
#define SEEDS  200

static hf_order hold_of(int64_t life_ms)
{
    return (hf_order){.order_id = "o-1", .state = HF_STATE_ACTIVE, .expires_at_ms = life_ms};
}

/* Returns how many of SEEDS gateways, each asking one minute ahead, find the order due. */
static int count_due(const hf_order *order, int64_t now_ms)
{
    int count = 0;
    for (uint64_t seed = 0; seed < SEEDS; seed++) {
        count += expiry_is_due(&(struct expiry_schedule){MINUTE, seed}, order, now_ms);
    }
    return count;
}

static void gateways_begin_at_different_times_in_the_first_quarter(void **state)
{
    (void)state;
    const hf_order order = hold_of(30 * MINUTE);
    assert_int_equal(count_due(&order, 29 * MINUTE - 1), 0);
    assert_in_range(count_due(&order, 29 * MINUTE + 7500), SEEDS / 4, SEEDS * 3 / 4);
    assert_int_equal(count_due(&order, 29 * MINUTE + 15000), SEEDS);
}

static void a_short_hold_is_due_in_the_second_half_of_its_life(void **state)
{
    (void)state;
    hf_order order = hold_of(40000);
    assert_int_equal(count_due(&order, 19999), 0);
    assert_int_equal(count_due(&order, 25000), SEEDS);
    order = hold_of(EXPIRY_SHORTEST_HOLD_MS - 1);
    assert_int_equal(count_due(&order, order.expires_at_ms), 0);
}

static void confirmed_and_closed_orders_are_not_due(void **state)
{
    (void)state;
    hf_order order = hold_of(HF_NEVER_EXPIRES_MS);
    assert_int_equal(count_due(&order, 30 * MINUTE), 0);
    order = hold_of(30 * MINUTE);
    order.state = HF_STATE_DEDUCTED;
    assert_int_equal(count_due(&order, 30 * MINUTE), 0);
}

static void the_last_third_is_reserved(void **state)
{
    (void)state;
    const struct expiry_schedule schedule = {MINUTE, 0};
    const hf_order order = hold_of(30 * MINUTE);
    assert_int_equal(expiry_time_to_ask_ms(&schedule, &order, 29 * MINUTE), 40000);
    assert_int_equal(expiry_time_to_ask_ms(&schedule, &order, 30 * MINUTE - 20000), 0);
}

static void the_question_escapes_ids_and_lists_open_units(void **state)
{
    (void)state;
    const hf_order_line lines[] = {
        {.sku = "A", .warehouse = 1, .reserved = 1, .deducted = 1},
        {.sku = "B\"", .warehouse = 2, .reserved = 5, .released = 2, .open = 3},
        {.sku = "C", .warehouse = 1, .reserved = 1, .open = 1},
    };
    const hf_order order = {.order_id = "a\"b\\c",
                            .created_at_ms = 86400005,
                            .expires_at_ms = 86400000 + 30 * MINUTE,
                            .lines = lines,
                            .line_count = 3};
    struct buffer text = {0};
    expiry_question_write(&text, &order, false);
    buffer_append(&text, "", 1);
    assert_string_equal((const char *)text.data,
                        "{\"order_id\":\"a\\\"b\\\\c\",\"created_at\":\"1970-01-02T00:00:00.005Z\","
                        "\"expires_at\":\"1970-01-02T00:30:00.000Z\",\"lines\":["
                        "{\"sku\":\"B\\\"\",\"warehouse\":2,\"quantity\":3},"
                        "{\"sku\":\"C\",\"warehouse\":1,\"quantity\":1}]}");
    buffer_free(&text);
}

static void valid_answers(void **state)
{
    (void)state;
    static const struct {
        const char *body;
        struct expiry_answer expected;
    } cases[] = {
        {"{\"action\":\"confirm\",\"order_id\":\"o-1\",\"other\":[1]}", {EXPIRY_CONFIRM, 0}},
        {"{\"action\":\"deduct\",\"ttl_seconds\":0,\"order_id\":null}", {EXPIRY_DEDUCT, 0}},
        {"{\"action\":\"extend\",\"ttl_seconds\":90}", {EXPIRY_EXTEND, 90000}},
        {"{\"action\":\"extend\",\"ttl_seconds\":null}", {EXPIRY_EXTEND, 0}},
        {" {\"action\":\"release\"}\n", {EXPIRY_RELEASE, 0}},
        {"{\"action\":\"expire\"}", {EXPIRY_EXPIRE, 0}},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct expiry_answer answer;
        struct error error;
        assert_true(expiry_answer_parse(bytes_of_string(cases[i].body), "o-1", &answer, &error));
        assert_int_equal(answer.action, cases[i].expected.action);
        assert_int_equal(answer.ttl_ms, cases[i].expected.ttl_ms);
    }
}

static void invalid_answers(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {NULL, "JSON"},
        {"release", "JSON"},
        {"[\"release\"]", "JSON"},
        {"{\"action\":\"release\"", "JSON"},
        {"{\"action\":\"release\"} x", "JSON"},
        {"{\"action\":\"confirm\",\"action\":\"release\"}", "JSON"},
        {"{\"action\":\"release\\u0000x\"}", "JSON"},
        {"{}", "action"},
        {"{\"action\":3}", "action"},
        {"{\"action\":\"released\"}", "action"},
        {"{\"action\":\"release\",\"order_id\":\"o-2\"}", "order_id"},
        {"{\"action\":\"extend\",\"ttl_seconds\":-1}", "ttl_seconds"},
        {"{\"action\":\"extend\",\"ttl_seconds\":\"5m\"}", "ttl_seconds"},
        {"{\"action\":\"extend\",\"ttl_seconds\":9223372036854775807}", "ttl_seconds"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct expiry_answer answer;
        struct error error;
        assert_false(expiry_answer_parse(bytes_of_string(cases[i][0]), "o-1", &answer, &error));
        assert_non_null(strstr(error.text, cases[i][1]));
    }
}

static void urls(void **state)
{
    (void)state;
    static const char *const invalid[] = {
        "orders/check",
        "ftp://orders/check",
        "http://",
        "http://:80/check",
        "http://orders/a b",
        "http://orders/{order_id}",
        "http://ann:secret@orders/check",
    };
    struct error error;
    assert_true(order_service_check_url("https://[::1]:8443/check?from=a@b", &error));
    for (size_t i = 0; i < sizeof invalid / sizeof *invalid; i++) {
        assert_false(order_service_check_url(invalid[i], &error));
        assert_null(strstr(error.text, "secret"));
    }
}

int main(void)
{
    static const struct CMUnitTest tests[] = {
        cmocka_unit_test(gateways_begin_at_different_times_in_the_first_quarter),
        cmocka_unit_test(a_short_hold_is_due_in_the_second_half_of_its_life),
        cmocka_unit_test(confirmed_and_closed_orders_are_not_due),
        cmocka_unit_test(the_last_third_is_reserved),
        cmocka_unit_test(the_question_escapes_ids_and_lists_open_units),
        cmocka_unit_test(valid_answers),
        cmocka_unit_test(invalid_answers),
        cmocka_unit_test(urls),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
