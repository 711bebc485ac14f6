/*
 * test_helpers.c - the explicit calls, the iterators and the test fixture, on a real node. The
 * environment variable HOLDFASTD names its program.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "holdfast/holdfast.h"

static const hf_line ONE[] = {{"TEAPOT", 1, 1}};
static const hf_call_options PATIENT = {.timeout_ms = 60000};

static hf_verdict set_on_hand(hf_client *client, const char *sku, int64_t on_hand)
{
    hf_request request = HF_REQUEST(HF_SET_STOCK);
    request.command.sku = sku;
    return hf_set_on_hand(client, &request, on_hand, &PATIENT, NULL);
}

static int setup(void **state)
{
    *state = hf_test_node_start(NULL);
    if (*state == NULL) {
        fail_msg("%s", hf_last_error());
    }
    HF_ASSERT_OK(set_on_hand(hf_test_node_client(*state), "TEAPOT", 10));
    return 0;
}

static int teardown(void **state)
{
    hf_test_node_stop(*state);
    return 0;
}

static hf_request for_order(hf_command_kind kind)
{
    hf_request request = HF_REQUEST(kind);
    request.command.order_id = "order";
    return request;
}

static void assert_stock(hf_client *client, int64_t on_hand, int64_t reserved)
{
    hf_stock_list *list;
    assert_true(hf_ok(hf_get_stock(client, "TEAPOT", 1, &PATIENT, &list)));
    assert_int_equal(list->items[0].stock.on_hand, on_hand);
    assert_int_equal(list->items[0].stock.reserved, reserved);
    hf_free(list);
}

static void assert_invalid(hf_verdict verdict, hf_result **result, const char *text)
{
    assert_int_equal(verdict, HF_INVALID_ARGUMENT);
    assert_non_null(strstr((*result)->message, text));
    hf_free(*result);
}

static void explicit_calls_select_some_lines_or_all(void **state)
{
    hf_client *client = hf_test_node_client(*state);
    const hf_request release = for_order(HF_RELEASE);
    const hf_request deduct = for_order(HF_DEDUCT);
    const hf_request refund = for_order(HF_RETURN_ORDER);
    HF_ASSERT_OK(hf_reserve(client, "order", &(hf_line){"TEAPOT", 1, 6}, 1, 0, NULL));
    HF_ASSERT_OK(hf_call_lines(client, &release, ONE, 1, &PATIENT, NULL));
    HF_ASSERT_OK(hf_call_lines(client, &deduct, ONE, 1, &PATIENT, NULL));
    assert_stock(client, 9, 4);
    HF_ASSERT_OK(hf_call_all(client, &deduct, &PATIENT, NULL));
    HF_ASSERT_OK(hf_call_lines(client, &refund, ONE, 1, &PATIENT, NULL));
    assert_stock(client, 6, 0);
    HF_ASSERT_OK(hf_call_all(client, &refund, &PATIENT, NULL));
    assert_stock(client, 10, 0);
}

static void explicit_calls_refuse_the_other_meaning(void **state)
{
    static const hf_command_kind kinds[] = {HF_DEDUCT,           HF_RELEASE,    HF_RETURN_ORDER,
                                            HF_RECEIVE_TRANSFER, HF_OPEN_COUNT, HF_POST_COUNT};
    hf_client *client = hf_test_node_client(*state);
    hf_result *result;
    for (size_t i = 0; i < sizeof kinds / sizeof kinds[0]; i++) {
        hf_request request = for_order(kinds[i]);
        assert_invalid(hf_call_lines(client, &request, ONE, 0, NULL, &result), &result, "empty");
        assert_invalid(hf_call_lines(client, &request, NULL, 1, NULL, &result), &result, "empty");
        request.command.lines = ONE; /* with a line_count that was forgotten */
        assert_invalid(hf_call_all(client, &request, NULL, &result), &result, "has lines");
    }
    hf_request request = for_order(HF_CANCEL);
    assert_invalid(hf_call_all(client, &request, NULL, &result), &result, "does not select lines");
    assert_invalid(hf_set_on_hand(client, &request, 1, NULL, &result), &result, "HF_SET_STOCK");
    assert_invalid(hf_call_all(client, NULL, NULL, &result), &result, "HF_REQUEST");
    request = (hf_request){.command = {.kind = HF_SET_STOCK, .sku = "TEAPOT", .quantity = 5}};
    assert_invalid(hf_set_on_hand(client, &request, 0, NULL, &result), &result, "HF_REQUEST");
    request.size = sizeof request;
    assert_invalid(hf_set_on_hand(client, &request, 0, NULL, &result), &result, "has a quantity");
    assert_stock(client, 10, 0);
}

static void an_unknown_sku_fails_a_batch(void **state)
{
    hf_client *client = hf_test_node_client(*state);
    const hf_stock_key keys[] = {{"TEAPOT", 1}, {"MUG", 1}};
    const char *const skus[] = {"TEAPOT", "MUG"};
    for (size_t count = 1; count <= 2; count++) {
        hf_stock_list *list;
        hf_stock_sums *sums;
        HF_ASSERT_OK(hf_get_stocks(client, keys, count, &PATIENT, &list));
        HF_ASSERT_OK(hf_sum_stock(client, skus, count, 0, &PATIENT, &sums));
        assert_int_equal(hf_stock_list_verdict(list), count == 1 ? HF_OK : HF_SKU_NOT_FOUND);
        assert_int_equal(hf_stock_sums_verdict(sums), count == 1 ? HF_OK : HF_SKU_NOT_FOUND);
        hf_free(list);
        hf_free(sums);
    }
    assert_false(hf_ok(HF_SKU_NOT_FOUND));
    assert_false(hf_ok(HF_OUTCOME_UNKNOWN));
}

struct visited {
    char initials[16];
    size_t count;
    size_t limit;
};

static bool note_stock(void *user, const hf_v1_stock *stock)
{
    struct visited *visited = user;
    visited->initials[visited->count++] = stock->sku[0];
    return visited->count < visited->limit;
}

static bool no_row(void *user, const hf_v1_history_row *row)
{
    (void)user, (void)row;
    fail();
    return false;
}

static void iterators_visit_all_pages(void **state)
{
    hf_client *client = hf_test_node_client(*state);
    for (char sku[] = "A"; sku[0] <= 'F'; sku[0]++) {
        HF_ASSERT_OK(set_on_hand(client, sku, 1));
    }
    hf_v1_list_stock_request request = {.size = sizeof request, .page_size = 3};
    const hf_call_options stale = {.timeout_ms = 60000, .consistency = HF_STALE};
    struct visited all = {.limit = 15};
    struct visited some = {.limit = 4};
    HF_ASSERT_OK(hf_v1_list_stock_iter(client, &request, &stale, note_stock, &all));
    HF_ASSERT_OK(hf_v1_list_stock_iter(client, &request, NULL, note_stock, &some));
    assert_string_equal(all.initials, "ABCDEFT");
    assert_string_equal(some.initials, "ABCD");

    hf_v1_list_history_request history = {.size = sizeof history, .sku = "MUG"};
    assert_int_equal(hf_v1_list_history_iter(client, &history, &PATIENT, no_row, NULL),
                     HF_SKU_NOT_FOUND);
    assert_string_equal(hf_last_error(), hf_verdict_text(HF_SKU_NOT_FOUND));
    assert_int_equal(hf_v1_list_history_iter(client, NULL, NULL, no_row, NULL),
                     HF_INVALID_ARGUMENT);
    assert_int_equal(hf_v1_list_history_iter(client, &history, NULL, NULL, NULL),
                     HF_INVALID_ARGUMENT);
    assert_string_equal(hf_last_error(), "visit is NULL");
}

static void nodes_are_independent_and_leave_nothing(void **state)
{
    char directory[] = "/tmp/holdfast-test-helpers-XXXXXX";
    assert_non_null(mkdtemp(directory));
    assert_int_equal(setenv("TMPDIR", directory, 1), 0);
    hf_test_node *other = hf_test_node_start((const char *const[]){"--memory", "300MiB", NULL});
    assert_int_equal(unsetenv("TMPDIR"), 0);
    assert_non_null(other);
    assert_string_not_equal(hf_test_node_address(other), hf_test_node_address(*state));
    assert_int_equal(hf_get_stock(hf_test_node_client(other), "TEAPOT", 1, &PATIENT, NULL),
                     HF_SKU_NOT_FOUND);
    assert_int_equal(rmdir(directory), -1);
    hf_test_node_stop(other);
    assert_int_equal(rmdir(directory), 0);
}

static void a_node_that_does_not_start_is_an_error(void **state)
{
    (void)state;
    assert_null(hf_test_node_start((const char *const[]){"--no-such-option", NULL}));
    assert_non_null(strstr(hf_last_error(), "exited with status 2"));
    assert_int_equal(setenv("HOLDFASTD", "./no/holdfastd", 1), 0); /* this test is the last */
    assert_null(hf_test_node_start(NULL));
    assert_non_null(strstr(hf_last_error(), "./no/holdfastd"));
    assert_int_equal(waitpid(-1, NULL, WNOHANG), -1);
    assert_int_equal(errno, ECHILD);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)
    const struct CMUnitTest tests[] = {
        TEST(explicit_calls_select_some_lines_or_all),
        TEST(explicit_calls_refuse_the_other_meaning),
        TEST(an_unknown_sku_fails_a_batch),
        TEST(iterators_visit_all_pages),
        TEST(nodes_are_independent_and_leave_nothing),
        cmocka_unit_test(a_node_that_does_not_start_is_an_error),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
