/* recovery_advice_test.c - which of several branched logs, if any, a new cluster should start from.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "recovery/recovery_advice.h"

#define UNRANKED "the logs are not ranked"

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
static struct log_comparison two_branches(uint64_t first_commands, uint64_t second_commands)
{
    struct log_comparison comparison = {
        .own = voter(1, 30, 2),
        .others = {voter(2, 15, 3), voter(3, 0, 0), voter(4, 0, 0), voter(5, 0, 0)},
        .other_count = 4,
    };
    comparison.others[0].own_commands = first_commands;
    comparison.others[0].their_commands = second_commands;
    comparison.own.report.has_all_commands = second_commands == 0;
    comparison.others[0].report.has_all_commands = first_commands == 0;
    comparison.others[0].report.has_loss = true;
    return comparison;
}

static void assert_advice(const struct log_comparison *comparison, const char *expected)
{
    struct recovery_advice advice;
    recovery_advise(comparison, 0, false, &advice);
    assert_null(advice.successor);
    if (strstr(advice.text, expected) == NULL) {
        fail_msg("\"%s\" is not in: %s", expected, advice.text);
    }
    assert_int_equal(strstr(advice.text, "NEWDIR") == NULL, strstr(advice.text, UNRANKED) != NULL);
}

static void without_a_loss_the_latest_term_wins(void **state)
{
    (void)state;
    struct log_comparison comparison = two_branches(20, 0);
    comparison.others[0].report.has_loss = false;
    assert_advice(&comparison, "NEWDIR on node 2");
}

static void the_only_branch_with_commands_wins_whatever_its_term_and_length(void **state)
{
    (void)state;
    struct log_comparison comparison = two_branches(20, 0);
    assert_advice(&comparison, "NEWDIR on node 1");
    comparison = two_branches(0, 1);
    assert_advice(&comparison, "NEWDIR --accept-damage on on node 2");
}

static void two_branches_with_commands_are_shown_but_not_ranked(void **state)
{
    (void)state;
    struct log_comparison comparison = two_branches(4, 1);
    assert_advice(&comparison, UNRANKED);
    assert_advice(&comparison, "11 to 30, which node 2 lacks (last term: 2, client commands: 4)");
    assert_advice(&comparison, "11 to 15, which node 1 lacks (last term: 3, client commands: 1)");
}

static void an_unknown_count_is_not_zero(void **state)
{
    (void)state;
    struct log_comparison comparison = two_branches(4, LOG_COMMANDS_UNKNOWN);
    assert_advice(&comparison, UNRANKED);
    assert_advice(&comparison, "client commands: unknown");
}

static void a_member_that_does_not_count_can_be_named(void **state)
{
    (void)state;
    struct log_comparison comparison = two_branches(0, LOG_COMMANDS_UNKNOWN);
    comparison.others[0].report.has_all_commands = false;
    assert_advice(&comparison, "on node 2");
    /* But not if a third branch has commands too. */
    comparison.others[1] = voter(3, 12, 4);
    comparison.others[1].their_commands = 1;
    assert_advice(&comparison, UNRANKED);
}

/* This node and node 2 have the same long branch without commands. Node 1 has 21 commands. */
static void a_conclusion_covers_only_the_members_that_its_sender_reaches(void **state)
{
    (void)state;
    struct log_comparison comparison = {
        .own = voter(3, 80, 3), .others = {voter(1, 30, 2), voter(2, 80, 3)}, .other_count = 2};
    struct log_report *first = &comparison.others[0].report;
    struct log_report *second = &comparison.others[1].report;
    comparison.own.report.has_loss = true;
    comparison.others[0].their_commands = 21;
    comparison.others[1].common_index = 80;
    first->has_all_commands = second->has_all_commands = second->is_complete = true;
    first->reached_ids[0] = second->reached_ids[0] = 3;
    assert_advice(&comparison, "NEWDIR on node 1");

    /* Both continue this node's log, and each may have commands that the other lacks. */
    comparison.own.report.last_index = comparison.others[1].common_index = 10;
    comparison.others[1].their_commands = 21;
    first->is_complete = true;
    assert_advice(&comparison, UNRANKED);

    /* Once they reach each other, they find that node 2 has everything. */
    struct recovery_advice advice;
    first->reached_ids[1] = 2;
    second->reached_ids[1] = 1;
    first->is_complete = false;
    recovery_advise(&comparison, 0, false, &advice);
    assert_ptr_equal(advice.successor, &comparison.others[1]);
}

/* Node 2 has this node's commands, and node 1 has only further entries without commands. */
static void a_log_is_elected_only_if_it_was_compared_with_all_longer_ones(void **state)
{
    (void)state;
    struct log_comparison comparison = {
        .own = voter(3, 10, 2), .others = {voter(1, 20, 3), voter(2, 30, 2)}, .other_count = 2};
    comparison.own.report.has_loss = true;
    comparison.others[1].report.is_complete = true;
    comparison.others[1].report.reached_ids[0] = 3;
    assert_advice(&comparison, "NEWDIR on node 2");
}

static void there_is_no_advice_while_a_member_is_counting(void **state)
{
    (void)state;
    struct log_comparison comparison = two_branches(4, 1);
    struct recovery_advice advice;
    comparison.others[0].report.awaits_counts = true;
    recovery_advise(&comparison, 0, false, &advice);
    assert_string_equal(advice.text, "");
}

static void an_accepted_loss_waits_for_a_member_that_was_reachable(void **state)
{
    (void)state;
    struct log_comparison comparison = {
        .own = voter(1, 10, 2), .others = {voter(2, 10, 2), voter(3, 0, 0)}, .other_count = 2};
    comparison.own.report.is_complete = true;
    struct recovery_advice advice;
    recovery_advise(&comparison, 2, true, &advice);
    assert_ptr_equal(advice.successor, &comparison.own);

    comparison.others[1].was_reachable = true;
    recovery_advise(&comparison, 2, true, &advice);
    assert_null(advice.successor);
    assert_non_null(strstr(advice.text, "waits for node 3"));
    assert_non_null(strstr(advice.text, "Node 3 is unreachable and may have later writes"));
    recovery_advise(&comparison, 2, false, &advice);
    assert_non_null(strstr(advice.text, "restart this node with --accept-log-loss 2"));
}

static void the_advice_to_accept_a_loss_gives_the_order_of_restarts(void **state)
{
    (void)state;
    struct log_comparison comparison = {
        .own = voter(1, 10, 2), .others = {voter(2, 20, 2), voter(3, 10, 2)}, .other_count = 2};
    struct log_report *longest = &comparison.others[0].report;
    longest->is_complete = true;
    longest->reached_ids[0] = 1;
    longest->reached_ids[1] = 3;
    struct recovery_advice advice;
    recovery_advise(&comparison, 2, false, &advice);
    assert_non_null(strstr(advice.text, "Restart one node at a time"));
    assert_null(strstr(advice.text, "Begin with"));

    longest->has_loss = true;
    recovery_advise(&comparison, 2, false, &advice);
    assert_non_null(strstr(advice.text, "Begin with node 2"));
}

static void the_conclusion_fits_in_the_largest_cluster(void **state)
{
    (void)state;
    struct log_comparison comparison = {.own = voter(UINT32_MAX, UINT64_MAX, UINT64_MAX),
                                        .other_count = LIMIT_NODES - 1};
    comparison.own.report.has_loss = true;
    for (size_t i = 0; i < comparison.other_count; i++) {
        struct compared_log *other = &comparison.others[i];
        *other = voter(UINT32_MAX - 1 - i, UINT64_MAX, UINT64_MAX);
        other->common_index = other->own_commands = other->their_commands = UINT64_MAX / 2;
    }
    assert_advice(&comparison, "\"Choosing a directory\"");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(without_a_loss_the_latest_term_wins),
        cmocka_unit_test(the_only_branch_with_commands_wins_whatever_its_term_and_length),
        cmocka_unit_test(two_branches_with_commands_are_shown_but_not_ranked),
        cmocka_unit_test(an_unknown_count_is_not_zero),
        cmocka_unit_test(a_member_that_does_not_count_can_be_named),
        cmocka_unit_test(a_conclusion_covers_only_the_members_that_its_sender_reaches),
        cmocka_unit_test(a_log_is_elected_only_if_it_was_compared_with_all_longer_ones),
        cmocka_unit_test(there_is_no_advice_while_a_member_is_counting),
        cmocka_unit_test(an_accepted_loss_waits_for_a_member_that_was_reachable),
        cmocka_unit_test(the_advice_to_accept_a_loss_gives_the_order_of_restarts),
        cmocka_unit_test(the_conclusion_fits_in_the_largest_cluster),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
