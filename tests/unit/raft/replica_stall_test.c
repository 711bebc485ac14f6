/*
 * replica_stall_test.c - a replica whose disk is stalled or slow (rule 17).
 */
#include "replica_fixture.h"

#define TERM    2
#define STEP_MS 50

/* Lets time pass. Nodes 2 and 3 keep acknowledging these indexes; 0 means silence. */
static void run_for(struct fixture *fixture, uint64_t ms, uint64_t second, uint64_t third)
{
    for (uint64_t passed = 0; passed < ms; passed += STEP_MS) {
        fixture->now_ms += STEP_MS;
        assert_true(second == 0 ||
                    fixture_receive(fixture, 2, fixture_append_success(TERM, second)));
        assert_true(third == 0 || fixture_receive(fixture, 3, fixture_append_success(TERM, third)));
        assert_true(replica_tick(fixture->replica, fixture->now_ms, &fixture->error));
    }
}

static int start_stalled_leader(void **state)
{
    struct fixture *fixture = fixture_new();
    fixture_start_leader(fixture, 3, TERM - 1);
    fixture_submit(fixture, "x");
    *state = fixture;
    return 0;
}

static int free_fixture(void **state)
{
    fixture_free(*state);
    return 0;
}

static void resign(struct fixture *fixture)
{
    uint64_t last = fixture->log_last;
    run_for(fixture, REPLICA_STALL_MS, last, last);
    assert_true(replica_can_submit(fixture->replica));
    run_for(fixture, STEP_MS, last, last);
    assert_false(replica_can_submit(fixture->replica));
    fixture_forget(fixture);
    run_for(fixture, UINT64_C(2) * DEFAULT_ELECTION_TIMEOUT_MS, last, last);
    assert_int_equal(fixture->state, REPLICA_FOLLOWER);
    assert_int_equal(fixture->sent_count, 0);
    assert_int_equal(replica_resignations(fixture->replica), 1);
}

static void the_term_is_not_stored_until_the_stall_ends(void **state)
{
    struct fixture *fixture = *state;
    uint64_t last = fixture->log_last;
    resign(fixture);
    assert_true(fixture_receive(fixture, 2, fixture_vote(TERM + 1, 2, last, TERM, false)));
    assert_true(fixture_receive(fixture, 2, fixture_append(TERM + 1, last, TERM, last)));
    assert_int_equal(fixture->term, TERM);
    assert_true(fixture_sync_all(fixture));
    assert_true(fixture_receive(fixture, 2, fixture_append(TERM + 1, last, TERM, last)));
    assert_int_equal(fixture->leader_id, 2);
}

static void a_resigned_leader_votes_and_campaigns_last(void **state)
{
    struct fixture *fixture = *state;
    uint64_t last = fixture->log_last;
    resign(fixture);
    assert_true(fixture_sync_all(fixture));
    assert_true(fixture_receive(fixture, 2, fixture_append(TERM + 1, last, TERM, last)));
    run_for(fixture, UINT64_C(4) * DEFAULT_ELECTION_TIMEOUT_MS, 0, 0);
    assert_int_equal(fixture->state, REPLICA_FOLLOWER);
    assert_true(fixture_receive(fixture, 3, fixture_vote(TERM + 2, 3, last, TERM, false)));
    assert_int_equal(fixture->vote, 3);
    run_for(fixture, UINT64_C(4) * DEFAULT_ELECTION_TIMEOUT_MS, 0, 0);
    assert_int_equal(fixture->state, REPLICA_CANDIDATE);
}

static void a_leader_that_the_quorum_needs_stays_and_reports(void **state)
{
    struct fixture *fixture = *state;
    run_for(fixture, 2000, fixture->log_last, 0);
    assert_int_equal(replica_stalled_ms(fixture->replica), 0);
    run_for(fixture, 18000, fixture->log_last, 0);
    assert_int_equal(replica_stalled_ms(fixture->replica), 20000);
    assert_true(replica_can_submit(fixture->replica));
    /* The third node returns. Its absence does not make the leader wait four times as long. */
    run_for(fixture, 11000, fixture->log_last, fixture->log_last);
    assert_int_equal(fixture->state, REPLICA_FOLLOWER);
}

static void a_leader_stays_if_its_followers_are_slow_too(void **state)
{
    struct fixture *fixture = *state;
    uint64_t last = fixture->log_last;
    run_for(fixture, 2000, last - 1, last - 1);
    run_for(fixture, 4000, last, last);
    assert_true(replica_can_submit(fixture->replica));
}

static void a_leader_stays_if_its_followers_stall_one_entry_later(void **state)
{
    struct fixture *fixture = *state;
    uint64_t last = fixture_submit(fixture, "y");
    run_for(fixture, 20000, last - 1, last - 1);
    assert_true(replica_can_submit(fixture->replica));
    /* The shared disk recovers, and the followers happen to finish first. */
    run_for(fixture, 500, last, last);
    assert_true(replica_can_submit(fixture->replica));
}

static void set_fit_quorum(struct fixture *fixture, uint64_t write_ms)
{
    replica_set_fitness(fixture->replica, &(struct replica_fitness){.has_fit_quorum = true,
                                                                    .quorum_write_ms = write_ms});
}

static void a_stalled_leader_resigns_for_a_fit_quorum_that_is_behind(void **state)
{
    struct fixture *fixture = *state;
    set_fit_quorum(fixture, 1);
    run_for(fixture, 2950, fixture->log_last, 0);
    assert_true(replica_can_submit(fixture->replica));
    run_for(fixture, STEP_MS, fixture->log_last, 0);
    assert_int_equal(replica_resignations(fixture->replica), 1);
}

static void a_quorum_must_stay_fit_for_a_stall_timeout(void **state)
{
    struct fixture *fixture = *state;
    run_for(fixture, 20000, fixture->log_last, 0);
    set_fit_quorum(fixture, 20000);
    run_for(fixture, REPLICA_STALL_MS - STEP_MS, fixture->log_last, 0);
    assert_true(replica_can_submit(fixture->replica));
    run_for(fixture, STEP_MS, fixture->log_last, 0);
    assert_int_equal(replica_resignations(fixture->replica), 1);
}

static void a_stalled_leader_stays_if_the_fit_quorum_is_slow_too(void **state)
{
    struct fixture *fixture = *state;
    set_fit_quorum(fixture, 2000);
    run_for(fixture, 8000, fixture->log_last, 0);
    assert_true(replica_can_submit(fixture->replica));
    assert_true(fixture_sync_all(fixture));
    assert_int_equal(replica_write_ms(fixture->replica), 8000);
}

static void a_stalled_state_refuses_a_transfer_and_campaigns_last(void **state)
{
    (void)state;
    struct fixture *fixture = fixture_new();
    fixture_found(fixture, 3);
    fixture->term = 1;
    assert_true(fixture_start(fixture, 1, 3));
    assert_true(fixture_receive(fixture, 2, fixture_append(TERM, 1, 1, 1)));
    replica_set_fitness(fixture->replica, &(struct replica_fitness){.is_state_stalled = true});
    const struct peer_message transfer = {
        .type = PEER_TIMEOUT_NOW, .sent_term = TERM, .timeout_now = {TERM, 1, 1}};
    assert_true(fixture_receive(fixture, 2, transfer));
    run_for(fixture, UINT64_C(4) * DEFAULT_ELECTION_TIMEOUT_MS, 0, 0);
    assert_int_equal(fixture->state, REPLICA_FOLLOWER);
    run_for(fixture, UINT64_C(2) * DEFAULT_ELECTION_TIMEOUT_MS, 0, 0);
    assert_int_equal(fixture->state, REPLICA_CANDIDATE);
    fixture_free(fixture);
}

int main(void)
{
#define stalled(test) cmocka_unit_test_setup_teardown(test, start_stalled_leader, free_fixture)
    const struct CMUnitTest tests[] = {
        stalled(the_term_is_not_stored_until_the_stall_ends),
        stalled(a_resigned_leader_votes_and_campaigns_last),
        stalled(a_leader_that_the_quorum_needs_stays_and_reports),
        stalled(a_leader_stays_if_its_followers_are_slow_too),
        stalled(a_leader_stays_if_its_followers_stall_one_entry_later),
        stalled(a_stalled_leader_resigns_for_a_fit_quorum_that_is_behind),
        stalled(a_quorum_must_stay_fit_for_a_stall_timeout),
        stalled(a_stalled_leader_stays_if_the_fit_quorum_is_slow_too),
        cmocka_unit_test(a_stalled_state_refuses_a_transfer_and_campaigns_last),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
