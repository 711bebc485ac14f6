/* Which entry of a follower waits for its answer, and for how long. */
#include "cmocka_test.h"

#include "answer_first.h"

static void test_an_entry_waits_until_the_answer_has_left(void **state)
{
    (void)state;
    struct answer_first answer = {0};
    assert_false(answer_first_defers(&answer, 9, 0));
    answer_first_writing(&answer, 10, 100);
    assert_false(answer_first_end_if_written(&answer));
    assert_true(answer_first_defers(&answer, 9, 100));
    answer_first_written(&answer);
    assert_true(answer_first_defers(&answer, 9, 100));
    assert_true(answer_first_end_if_written(&answer));
    assert_false(answer_first_defers(&answer, 9, 100));
    assert_false(answer_first_end_if_written(&answer));
}

static void test_catching_up_does_not_wait(void **state)
{
    (void)state;
    struct answer_first answer = {0};
    answer_first_writing(&answer, 10, 100);
    assert_false(answer_first_defers(&answer, 8, 100));
}

static void test_a_slow_disk_is_not_waited_for(void **state)
{
    (void)state;
    struct answer_first answer = {0};
    answer_first_writing(&answer, 10, 100);
    assert_true(answer_first_defers(&answer, 9, 100 + ANSWER_FIRST_MS - 1));
    answer_first_writing(&answer, 11, 100 + ANSWER_FIRST_MS);
    assert_false(answer_first_defers(&answer, 9, 100 + ANSWER_FIRST_MS));
    assert_false(answer_first_defers(&answer, 10, 100 + ANSWER_FIRST_MS));
}

static void test_a_leader_owes_no_answer(void **state)
{
    (void)state;
    struct answer_first answer = {0};
    answer_first_written(&answer);
    assert_false(answer_first_end_if_written(&answer));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_an_entry_waits_until_the_answer_has_left),
        cmocka_unit_test(test_catching_up_does_not_wait),
        cmocka_unit_test(test_a_slow_disk_is_not_waited_for),
        cmocka_unit_test(test_a_leader_owes_no_answer),
    };
    return cmocka_run_group_tests_name("answer_first", tests, NULL, NULL);
}
