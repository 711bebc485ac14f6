/* recovery_advice_test.c - which of two branched logs a new cluster should start from. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "recovery/recovery_advice.h"

static struct compared_log voter(uint64_t id, uint64_t last_index, uint64_t last_term)
{
    return (struct compared_log){
        .id = id,
        .is_voter = true,
        .is_reachable = last_index != 0,
        .reported_ms = 1,
        .report = {.last_index = last_index, .last_term = last_term, .is_compared = true},
        .common_index = 10,
    };
}

/* Two of five voters survive. Node 1 has more entries, and node 2 a later term. */
static void assert_advice(bool is_second_reverted, const char *expected)
{
    struct log_comparison comparison = {
        .own = voter(1, 30, 2),
        .others = {voter(2, 15, 3), voter(3, 0, 0), voter(4, 0, 0), voter(5, 0, 0)},
        .other_count = 4,
    };
    struct recovery_advice advice;
    comparison.others[0].report.has_loss = is_second_reverted;
    recovery_advise(&comparison, 0, false, &advice);
    assert_null(advice.successor);
    assert_non_null(strstr(advice.text, "Node 1 has entries 11 to 30, which node 2 lacks"));
    assert_non_null(strstr(advice.text, "Node 2 has entries 11 to 15, which node 1 lacks"));
    assert_non_null(strstr(advice.text, expected));
}

static void a_deposed_leaders_uncommitted_entries_do_not_win(void **state)
{
    (void)state;
    assert_advice(false, "NEWDIR on node 2");
}

static void the_term_of_an_older_copy_does_not_win(void **state)
{
    (void)state;
    assert_advice(true, "NEWDIR on node 1");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_deposed_leaders_uncommitted_entries_do_not_win),
        cmocka_unit_test(the_term_of_an_older_copy_does_not_win),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
