/*
 * replica_peer_test.c - one replica against what a network may bring: older terms, late replies
 * (rule 5), pre-votes of nodes that disagree (rule 6), malformed messages and senders outside the
 * configuration (rule 15).
 */
#include "replica_fixture.h"

/* ---- rule 5 ---- */

static void appends_of_older_terms_are_answered_by_us(void **state)
{
    (void)state;
    struct fixture *fixture = fixture_new();
    fixture_start_follower(fixture, 3, 5);
    const uint64_t prevs[] = {0, 1};
    for (size_t i = 0; i < 2; i++) {
        struct peer_message append = fixture_append(3, prevs[i], prevs[i], 1);
        assert_true(fixture_receive(fixture, 2, append));
        const struct peer_message *reply =
            fixture_sent_last(fixture, 2, PEER_APPEND_ENTRIES_RESULT);
        assert_non_null(reply);
        assert_int_equal(reply->sent_term, 3); /* so that the old leader hears it */
        assert_int_equal(reply->append_entries_result.term, 5);
        assert_int_equal(reply->append_entries_result.rejected, 1);
        assert_int_equal(reply->append_entries_result.last_log_index, 0);
    }
    assert_int_equal(fixture->leader_id, 0);
    assert_int_equal(fixture->term, 5);
    fixture_free(fixture);
}

static void a_leader_behind_steps_down(void **state)
{
    (void)state;
    struct fixture *fixture = fixture_new();
    fixture_start_leader(fixture, 3, 1);
    struct peer_message rejection = fixture_append_rejection(2, 1, 0);
    rejection.append_entries_result.term = 3;
    assert_true(fixture_receive(fixture, 2, rejection));
    assert_int_equal(fixture->state, REPLICA_FOLLOWER);
    assert_int_equal(fixture->term, 3);
    fixture_free(fixture);
}

/* The question was asked in another term: what the peer had then says nothing about now. */
static void replies_of_other_terms_commit_nothing(void **state)
{
    (void)state;
    struct fixture *fixture = fixture_new();
    fixture_start_leader(fixture, 3, 1);
    uint64_t index = fixture_submit(fixture, "x");
    assert_true(fixture_sync_all(fixture));
    struct peer_message late = fixture_append_success(2, index);
    late.sent_term = 1;
    assert_true(fixture_receive(fixture, 2, late));
    struct replica_status status;
    replica_status_get(fixture->replica, &status);
    assert_int_equal(status.commit_index, index - 1);
    assert_true(fixture_receive(fixture, 2, fixture_append_success(2, index)));
    replica_status_get(fixture->replica, &status);
    assert_int_equal(status.commit_index, index);
    fixture_free(fixture);
}

static void replies_from_before_the_connection_do_not_count(void **state)
{
    (void)state;
    struct fixture *fixture = fixture_new();
    fixture_start_leader(fixture, 3, 1);
    uint64_t index = fixture_submit(fixture, "x");
    assert_true(fixture_sync_all(fixture));
    replica_peer_connected(fixture->replica, 2);
    assert_true(fixture_receive(fixture, 2, fixture_append_success(2, index)));
    assert_int_equal(replica_match_index(fixture->replica, 2), index - 1);
    assert_true(fixture_tick(fixture)); /* asks again */
    assert_true(fixture_receive(fixture, 2, fixture_append_success(2, index)));
    assert_int_equal(replica_match_index(fixture->replica, 2), index);
    fixture_free(fixture);
}

/* A late answer to an election that another has won: libraft takes the term from it before it looks
 * at its own state, and a follower would leave its healthy leader. */
static void a_follower_ignores_late_vote_results(void **state)
{
    (void)state;
    struct fixture *fixture = fixture_new();
    fixture_start_follower(fixture, 3, 4);
    assert_true(fixture_tick(fixture));
    assert_true(fixture_receive(fixture, 2, fixture_vote_result(4, 5, true, true)));
    assert_int_equal(fixture->state, REPLICA_CANDIDATE);
    assert_int_equal(fixture->term, 5);
    assert_true(fixture_receive(fixture, 2, fixture_append(5, 1, 1, 1)));
    assert_int_equal(fixture->state, REPLICA_FOLLOWER);
    /* Whether libraft falls for it hangs on a byte of a heap address (it reads candidate_state of a
     * follower), so look at whether it is asked at all. */
    const uint64_t last_step_ms = fixture->replica->raft.now;
    fixture->now_ms += 10;
    assert_true(fixture_receive(fixture, 3, fixture_vote_result(5, 6, false, false)));
    assert_int_equal(fixture->replica->raft.now, last_step_ms);
    assert_int_equal(fixture->term, 5);
    assert_int_equal(fixture->state, REPLICA_FOLLOWER);
    assert_int_equal(fixture->leader_id, 2);
    fixture_free(fixture);
}

/* A rejection that was overtaken by a success. libraft, probing a follower that has just been
 * silent, would set next_index below match_index and from then on send it nothing but heartbeats.
 */
static void a_late_rejection_does_not_starve_a_follower(void **state)
{
    (void)state;
    struct fixture *fixture = fixture_new();
    fixture_start_leader(fixture, 3, 1);
    uint64_t index = fixture_submit(fixture, "x");
    assert_true(fixture_sync_all(fixture));
    assert_true(fixture_receive(fixture, 2, fixture_append_success(2, index)));
    assert_true(fixture_receive(fixture, 3, fixture_append_success(2, index)));
    /* 3 is silent for a while: libraft probes it. */
    for (int i = 0; i < 4; i++) {
        assert_true(fixture_tick(fixture));
        assert_true(fixture_receive(fixture, 2, fixture_append_success(2, index)));
    }
    assert_int_equal(fixture->state, REPLICA_LEADER);
    assert_true(fixture_receive(fixture, 3, fixture_append_rejection(2, index, 1)));
    struct peer_message echo = fixture_append_success(2, index);
    index = fixture_submit(fixture, "y");
    fixture_forget(fixture);
    for (int i = 0; i < 4; i++) {
        echo.append_entries_result.clock.echo_ms = ++fixture->now_ms;
        assert_true(fixture_receive(fixture, 3, echo));
        assert_true(fixture_tick(fixture));
        assert_true(fixture_receive(fixture, 2, fixture_append_success(2, index)));
    }
    const struct peer_message *append = fixture_sent_last(fixture, 3, PEER_APPEND_ENTRIES);
    assert_non_null(append);
    assert_int_equal(append->append_entries.entry_count, 1);
    assert_int_equal(append->append_entries.entries[0]->index, index);
    fixture_free(fixture);
}

static void vote_replies_echo_the_askers_term(void **state)
{
    (void)state;
    struct fixture *fixture = fixture_new();
    fixture_start_follower(fixture, 3, 4);
    assert_true(fixture_receive(fixture, 2, fixture_vote(8, 2, 1, 1, true)));
    const struct peer_message *reply = fixture_sent_last(fixture, 2, PEER_REQUEST_VOTE_RESULT);
    assert_non_null(reply);
    assert_true(reply->request_vote_result.vote_granted);
    assert_int_equal(reply->sent_term, 7);
    fixture_free(fixture);
}

/* ---- rule 6 ---- */

/* Two of three are alive: one with a high term and a short log, one with a low term and a long log.
 * Their messages to each other are carried by hand. */
static void carry(struct fixture *from, struct fixture *to, uint64_t from_id, uint64_t to_id)
{
    struct fixture_sent sent[64];
    size_t count = 0;
    for (size_t i = 0; i < from->sent_count; i++) {
        if (from->sent[i].peer_id == to_id && count < 64) {
            sent[count++] = from->sent[i];
        } else {
            peer_message_free(&from->sent[i].message);
        }
    }
    from->sent_count = 0;
    to->now_ms = from->now_ms > to->now_ms ? from->now_ms : to->now_ms;
    for (size_t i = 0; i < count; i++) {
        assert_true(fixture_receive(to, from_id, sent[i].message));
    }
}

static void two_that_disagree_elect_a_leader(void **state)
{
    (void)state;
    struct fixture *ahead = fixture_new();
    struct fixture *behind = fixture_new();
    fixture_found(ahead, 3);
    fixture_found(behind, 3);
    fixture_disk_append(ahead, 1, ENTRY_COMMAND, BYTES_LITERAL("x"));
    fixture_disk_append(behind, 1, ENTRY_COMMAND, BYTES_LITERAL("x"));
    fixture_disk_append(behind, 3, ENTRY_COMMAND, BYTES_LITERAL("y"));
    ahead->term = 50;
    behind->term = 3;
    assert_true(fixture_start(ahead, 1, 3));
    assert_true(fixture_start(behind, 2, 3));
    for (int i = 0; i < 100 && behind->state != REPLICA_LEADER; i++) {
        bool first = replica_next_ms(ahead->replica) < replica_next_ms(behind->replica);
        assert_true(fixture_tick(first ? ahead : behind));
        for (int k = 0; k < 4; k++) {
            carry(ahead, behind, 1, 2);
            carry(behind, ahead, 2, 1);
        }
    }
    assert_int_equal(behind->state, REPLICA_LEADER);
    assert_true(behind->term > 50);
    fixture_free(ahead);
    fixture_free(behind);
}

/* ---- rule 15 ---- */

static void malformed_messages_are_ignored(void **state)
{
    (void)state;
    struct fixture *fixture = fixture_new();
    fixture_start_follower(fixture, 3, 1);
    struct peer_message append = fixture_append(2, 1, 1, 9);
    fixture_append_entry(&append, 2, ENTRY_COMMAND, BYTES_LITERAL("x"));
    append.append_entries.entries[0]->index = 5;
    assert_true(fixture_receive(fixture, 2, append));
    append = fixture_append(2, 1, 1, 9);
    fixture_append_entry(&append, 2, ENTRY_CHANGE, BYTES_LITERAL("no configuration"));
    assert_true(fixture_receive(fixture, 2, append));
    assert_true(fixture_receive(fixture, 2, fixture_append(UINT64_MAX, 1, 1, 1)));
    assert_true(fixture_receive(fixture, 2, fixture_vote(2, 3, 9, 1, false)));
    assert_true(
        fixture_receive(fixture, 2, (struct peer_message){.type = (enum peer_message_type)99}));
    assert_int_equal(fixture->term, 1);
    assert_int_equal(fixture->sent_count, 0);
    assert_int_equal(fixture->write_count, 0);
    struct replica_status status;
    replica_status_get(fixture->replica, &status);
    assert_int_equal(status.refused_count, 5);
    fixture_free(fixture);
}

static void nobody_and_itself_are_ignored(void **state)
{
    (void)state;
    struct fixture *fixture = fixture_new();
    fixture_start_follower(fixture, 3, 1);
    const uint64_t senders[] = {0, 1}; /* 1 is the replica itself */
    for (size_t i = 0; i < 2; i++) {
        assert_true(fixture_receive(fixture, senders[i], fixture_append(9, 1, 1, 1)));
        assert_true(fixture_receive(fixture, senders[i], fixture_vote(9, senders[i], 9, 1, false)));
        replica_peer_connected(fixture->replica, senders[i]);
    }
    assert_int_equal(fixture->term, 1);
    assert_int_equal(fixture->leader_id, 0);
    assert_int_equal(fixture->sent_count, 0);
    fixture_free(fixture);
}

/* A configuration that this replica has not received yet may have made it a member, and leader. */
static void a_leader_outside_the_configuration_is_followed(void **state)
{
    (void)state;
    struct fixture *fixture = fixture_new();
    fixture_start_follower(fixture, 3, 1);
    struct peer_message append = fixture_append(2, 1, 1, 1);
    fixture_append_entry(&append, 2, ENTRY_COMMAND, BYTES_LITERAL("x"));
    assert_true(fixture_receive(fixture, 7, append));
    assert_int_equal(fixture->term, 2);
    assert_int_equal(fixture->leader_id, 7);
    assert_true(fixture_sync_all(fixture));
    assert_non_null(fixture_sent_last(fixture, 7, PEER_APPEND_ENTRIES_RESULT));
    /* However many come by, there is room for the next. */
    for (uint64_t id = 100; id < 100 + 3 * LIMIT_PEERS_KNOWN; id++) {
        assert_true(fixture_receive(fixture, id, fixture_vote(1, id, 1, 1, true)));
    }
    fixture_free(fixture);
}

/* libraft only asserts that there is no other leader in our term, and would overwrite its own
 * state. */
static void a_second_leader_of_our_term_is_ignored(void **state)
{
    (void)state;
    struct fixture *fixture = fixture_new();
    fixture_start_leader(fixture, 3, 1);
    struct peer_message append = fixture_append(2, 1, 1, 9);
    fixture_append_entry(&append, 2, ENTRY_COMMAND, BYTES_LITERAL("x"));
    assert_true(fixture_receive(fixture, 2, append));
    assert_int_equal(fixture->state, REPLICA_LEADER);
    assert_int_equal(fixture->sent_count, 0);
    assert_int_equal(fixture->replica->raft.leader_state.promotee_id, 0);
    uint64_t index = fixture_submit(fixture, "y");
    assert_true(fixture_sync_all(fixture));
    assert_true(fixture_receive(fixture, 3, fixture_append_success(2, index)));
    assert_int_equal(fixture->applied_index, index);
    fixture_free(fixture);
}

static void only_the_leader_may_hand_over(void **state)
{
    (void)state;
    struct fixture *fixture = fixture_new();
    fixture_start_follower(fixture, 3, 4);
    assert_true(fixture_receive(fixture, 2, fixture_append(4, 1, 1, 1)));
    struct peer_message now = {
        .type = PEER_TIMEOUT_NOW,
        .sent_term = 4,
        .timeout_now = {.term = 4, .last_log_index = 1, .last_log_term = 1},
    };
    assert_true(fixture_receive(fixture, 3, now));
    assert_int_equal(fixture->state, REPLICA_FOLLOWER);
    now.sent_term = 9;
    now.timeout_now.term = 9;
    assert_true(fixture_receive(fixture, 2, now));
    assert_int_equal(fixture->state, REPLICA_FOLLOWER);
    assert_int_equal(fixture->term, 4);
    now.sent_term = 4;
    now.timeout_now.term = 4;
    assert_true(fixture_receive(fixture, 2, now));
    assert_int_equal(fixture->state, REPLICA_CANDIDATE);
    assert_int_equal(fixture->term, 5);
    fixture_free(fixture);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(appends_of_older_terms_are_answered_by_us),
        cmocka_unit_test(a_leader_behind_steps_down),
        cmocka_unit_test(replies_of_other_terms_commit_nothing),
        cmocka_unit_test(replies_from_before_the_connection_do_not_count),
        cmocka_unit_test(a_follower_ignores_late_vote_results),
        cmocka_unit_test(a_late_rejection_does_not_starve_a_follower),
        cmocka_unit_test(vote_replies_echo_the_askers_term),
        cmocka_unit_test(two_that_disagree_elect_a_leader),
        cmocka_unit_test(malformed_messages_are_ignored),
        cmocka_unit_test(nobody_and_itself_are_ignored),
        cmocka_unit_test(a_leader_outside_the_configuration_is_followed),
        cmocka_unit_test(a_second_leader_of_our_term_is_ignored),
        cmocka_unit_test(only_the_leader_may_hand_over),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
