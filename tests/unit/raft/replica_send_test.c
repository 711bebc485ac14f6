/*
 * replica_send_test.c - the entries and frames that a leader sends to a slow follower (rule 14).
 */
#include "replica_fixture.h"

#define TERM        2
#define PROMPT      2 /* the follower that keeps the quorum */
#define SLOW        3
#define ENTRY_BYTES (REPLICA_FRAME_BYTES / 2)
#define WINDOW      (LIMIT_APPEND_ITERATION_BYTES / ENTRY_BYTES) /* in entries */
#define BACKLOG     (UINT64_C(3) * WINDOW)

/* Returns the number of entries that were sent to the slow follower since the last call. */
static size_t take_sent(struct fixture *fixture)
{
    size_t count = 0;
    for (size_t i = 0; i < fixture->sent_count; i++) {
        const struct fixture_sent *sent = &fixture->sent[i];
        if (sent->peer_id == SLOW && sent->message.type == PEER_APPEND_ENTRIES) {
            count += sent->message.append_entries.entry_count;
        }
    }
    fixture_forget(fixture);
    return count;
}

static void heartbeat(struct fixture *fixture)
{
    assert_true(fixture_sync_all(fixture));
    assert_true(fixture_receive(fixture, PROMPT, fixture_append_success(TERM, fixture->log_last)));
    assert_true(fixture_tick(fixture));
    assert_non_null(fixture_sent_last(fixture, SLOW, PEER_APPEND_ENTRIES));
}

static void reply(struct fixture *fixture, struct peer_message result, uint64_t echo_ms)
{
    result.append_entries_result.clock.echo_ms = echo_ms;
    assert_true(fixture_receive(fixture, SLOW, result));
}

static void win_election(struct fixture *fixture, uint64_t term)
{
    assert_true(fixture_tick(fixture));
    assert_true(fixture_receive(fixture, PROMPT, fixture_vote_result(term - 1, term, true, true)));
    assert_true(fixture_receive(fixture, PROMPT, fixture_vote_result(term, term, true, false)));
    assert_int_equal(fixture->state, REPLICA_LEADER);
    fixture_forget(fixture);
}

/* The leader has just learned that the slow follower has no entry after last_index. */
static struct fixture *with_backlog(uint64_t last_index)
{
    static uint8_t data[ENTRY_BYTES];
    struct fixture *fixture = fixture_new();
    fixture_found(fixture, 3);
    while (fixture->log_last < BACKLOG) {
        fixture_disk_append(fixture, 1, ENTRY_COMMAND, bytes_of(data, sizeof data));
    }
    fixture->term = 1;
    fixture->applied_index = BACKLOG;
    assert_true(fixture_start(fixture, 1, 3));
    win_election(fixture, TERM);
    fixture->reads = 0;
    reply(fixture, fixture_append_rejection(TERM, BACKLOG, last_index), fixture->now_ms);
    return fixture;
}

/* The last entry is in transit, and libraft probes the slow follower because it is silent. */
static struct fixture *with_silent_follower(void)
{
    struct fixture *fixture = fixture_new();
    fixture_start_leader(fixture, 3, 1);
    fixture_forget(fixture);
    fixture_submit(fixture, "first");
    for (int i = 0; i < 4; i++) {
        heartbeat(fixture);
    }
    assert_int_equal(take_sent(fixture), 1);
    return fixture;
}

static void reads_are_split_into_small_frames(void **state)
{
    (void)state;
    struct fixture *fixture = with_backlog(1);
    assert_int_equal(fixture->reads, LIMIT_APPEND_ITERATION_BYTES / LIMIT_APPEND_BYTES);
    assert_int_equal(fixture->sent_count, WINDOW / 2);
    for (size_t i = 0; i < fixture->sent_count; i++) {
        assert_int_equal(fixture->sent[i].message.append_entries.prev_log_index, 1 + 2 * i);
        assert_int_equal(fixture->sent[i].message.append_entries.entry_count, 2);
    }
    fixture_free(fixture);
}

static void probes_are_empty_until_a_later_time_is_echoed(void **state)
{
    (void)state;
    struct fixture *fixture = with_backlog(1);
    assert_int_equal(take_sent(fixture), WINDOW);
    reply(fixture, fixture_append_success(TERM, 0), fixture->now_ms);
    heartbeat(fixture);
    const struct peer_message *probe = fixture_sent_last(fixture, SLOW, PEER_APPEND_ENTRIES);
    assert_int_equal(probe->append_entries.prev_log_index, 1);
    assert_int_equal(take_sent(fixture), 0);
    /* The probe arrives, so the entries before it were lost. */
    reply(fixture, fixture_append_success(TERM, 1), fixture->now_ms);
    assert_int_equal(take_sent(fixture), WINDOW);
    fixture_free(fixture);
}

static void nothing_is_sent_after_a_gap(void **state)
{
    (void)state;
    struct fixture *fixture = with_backlog(1);
    assert_int_equal(take_sent(fixture), WINDOW);
    reply(fixture, fixture_append_success(TERM, 3), fixture->now_ms);
    uint64_t index = fixture_submit(fixture, "new");
    reply(fixture, fixture_append_success(TERM, 1 + WINDOW), fixture->now_ms);
    assert_int_equal(take_sent(fixture), 0);
    reply(fixture, fixture_append_rejection(TERM, index - 1, 1 + WINDOW), fixture->now_ms);
    assert_int_equal(take_sent(fixture), WINDOW);
    fixture_free(fixture);
}

/* A former leader has entries that nobody else has, and rejects one probe for each. */
static void the_search_for_a_common_entry_sends_single_frames(void **state)
{
    (void)state;
    struct fixture *fixture = with_backlog(10);
    for (uint64_t index = 10; index > 6; index--) {
        assert_int_equal(take_sent(fixture), 2);
        reply(fixture, fixture_append_rejection(TERM, index, index - 1), fixture->now_ms);
    }
    assert_int_equal(take_sent(fixture), 2);
    reply(fixture, fixture_append_success(TERM, 8), fixture->now_ms);
    assert_int_equal(take_sent(fixture), WINDOW);
    fixture_free(fixture);
}

static void a_new_connection_has_nothing_in_transit(void **state)
{
    (void)state;
    struct fixture *fixture = with_silent_follower();
    replica_peer_connected(fixture->replica, SLOW);
    heartbeat(fixture);
    assert_int_equal(take_sent(fixture), 1);
    fixture_free(fixture);
}

static void a_new_term_has_nothing_in_transit(void **state)
{
    (void)state;
    struct fixture *fixture = with_backlog(1);
    uint64_t last_index = fixture->log_last;
    assert_true(fixture_sync_all(fixture));
    assert_true(fixture_receive(fixture, PROMPT, fixture_append(TERM + 1, last_index, TERM, 0)));
    win_election(fixture, TERM + 2);
    reply(fixture, fixture_append_rejection(TERM + 2, last_index, 1), 0);
    assert_int_equal(take_sent(fixture), WINDOW);
    fixture_free(fixture);
}

/* Otherwise a commit that needs a distant voter would take a second round trip. */
static void a_new_entry_does_not_wait_for_those_in_transit(void **state)
{
    (void)state;
    struct fixture *fixture = with_silent_follower();
    uint64_t index = fixture_submit(fixture, "second");
    heartbeat(fixture);
    assert_int_equal(fixture_sent_count(fixture, SLOW, PEER_APPEND_ENTRIES), 2);
    const struct peer_message *append = fixture_sent_last(fixture, SLOW, PEER_APPEND_ENTRIES);
    assert_int_equal(append->append_entries.prev_log_index, index - 1);
    assert_int_equal(append->append_entries.prev_log_term, TERM);
    assert_int_equal(take_sent(fixture), 1);
    fixture_free(fixture);
}

static void new_entries_do_not_postpone_the_repeat_of_a_lost_one(void **state)
{
    (void)state;
    struct fixture *fixture = with_silent_follower();
    uint64_t lost = fixture->log_last;
    fixture_submit(fixture, "second");
    heartbeat(fixture);
    assert_int_equal(take_sent(fixture), 1);
    reply(fixture, fixture_append_rejection(TERM, lost, lost - 1), fixture->now_ms - 1);
    fixture_submit(fixture, "third");
    heartbeat(fixture);
    assert_int_equal(take_sent(fixture), 0);
    reply(fixture, fixture_append_success(TERM, lost - 1), fixture->now_ms);
    heartbeat(fixture);
    assert_int_equal(take_sent(fixture), 3);
    fixture_free(fixture);
}

/* Otherwise a follower that drops appends would get one of them every two heartbeats. */
static void a_rejection_of_the_last_append_lets_it_be_repeated(void **state)
{
    (void)state;
    struct fixture *fixture = with_silent_follower();
    uint64_t lost = fixture->log_last;
    fixture_submit(fixture, "second");
    heartbeat(fixture);
    assert_int_equal(take_sent(fixture), 1);
    reply(fixture, fixture_append_rejection(TERM, lost, lost - 1), fixture->now_ms);
    heartbeat(fixture);
    assert_int_equal(take_sent(fixture), 2);
    fixture_free(fixture);
}

/* A follower with a slow disk echoes the first frames before it can acknowledge them. */
static void an_earlier_rejection_does_not_repeat_entries_in_transit(void **state)
{
    (void)state;
    struct fixture *fixture = with_backlog(1);
    assert_int_equal(take_sent(fixture), WINDOW);
    heartbeat(fixture);
    uint64_t probed_ms = fixture->now_ms;
    heartbeat(fixture);
    reply(fixture, fixture_append_success(TERM, 1), probed_ms);
    assert_int_equal(take_sent(fixture), WINDOW);
    reply(fixture, fixture_append_rejection(TERM, BACKLOG, 1), probed_ms);
    reply(fixture, fixture_append_success(TERM, 1), fixture->now_ms);
    heartbeat(fixture);
    assert_int_equal(take_sent(fixture), 0);
    fixture_free(fixture);
}

/* ---- a distant follower, under steady traffic ---- */

#define STEP_MS  5
#define DELAY_MS 150 /* toward the follower */
#define IN_LINK  4096

struct sent_append {
    uint64_t sent_ms;
    uint64_t prev_index;
    size_t count;
};

struct distant {
    struct fixture *fixture;
    struct sent_append link[IN_LINK];
    size_t sent;
    size_t received;
    uint64_t last_index;
    bool is_down;
};

static void carry_appends(struct distant *follower)
{
    struct fixture *fixture = follower->fixture;
    for (size_t i = 0; i < fixture->sent_count && !follower->is_down; i++) {
        const struct peer_message *message = &fixture->sent[i].message;
        if (fixture->sent[i].peer_id == SLOW && message->type == PEER_APPEND_ENTRIES) {
            assert_true(follower->sent - follower->received < IN_LINK);
            follower->link[follower->sent++ % IN_LINK] =
                (struct sent_append){fixture->now_ms, message->append_entries.prev_log_index,
                                     message->append_entries.entry_count};
        }
    }
    fixture_forget(fixture);
}

static void receive_appends(struct distant *follower)
{
    for (; follower->received < follower->sent; follower->received++) {
        struct sent_append append = follower->link[follower->received % IN_LINK];
        if (append.sent_ms + DELAY_MS > follower->fixture->now_ms) {
            return;
        }
        struct peer_message result =
            fixture_append_rejection(TERM, append.prev_index, follower->last_index);
        if (append.prev_index <= follower->last_index) {
            uint64_t end = append.prev_index + append.count;
            follower->last_index = end > follower->last_index ? end : follower->last_index;
            result = fixture_append_success(TERM, end);
        }
        reply(follower->fixture, result, append.sent_ms);
    }
}

/* Submits an entry in each step. Returns the follower's mean lag, in entries. */
static uint64_t run_traffic(struct distant *follower, uint64_t ms)
{
    struct fixture *fixture = follower->fixture;
    static char text[8000]; /* 1.6 MB a second, so that a backlog needs several frames */
    memset(text, 'x', sizeof text - 1);
    uint64_t lag = 0;
    for (uint64_t step = 0; step < ms / STEP_MS; step++) {
        fixture->now_ms += STEP_MS;
        fixture_submit(fixture, text);
        assert_true(fixture_sync_all(fixture));
        assert_true(
            fixture_receive(fixture, PROMPT, fixture_append_success(TERM, fixture->log_last)));
        if (replica_next_ms(fixture->replica) <= fixture->now_ms) {
            assert_true(fixture_tick(fixture));
        }
        receive_appends(follower);
        carry_appends(follower);
        lag += fixture->log_last - follower->last_index;
    }
    return lag / (ms / STEP_MS);
}

static void a_distant_follower_regains_its_lag_after_a_restart(void **state)
{
    (void)state;
    static struct distant follower;
    for (uint64_t down_ms = 100; down_ms <= 1600; down_ms *= 2) {
        follower = (struct distant){.fixture = fixture_new()};
        fixture_start_leader(follower.fixture, 3, 1);
        follower.last_index = follower.fixture->log_last;
        assert_in_range(run_traffic(&follower, 2000), 1, DELAY_MS / STEP_MS + 2);
        follower.is_down = true;
        follower.received = follower.sent;
        run_traffic(&follower, down_ms);
        follower.is_down = false;
        replica_peer_connected(follower.fixture->replica, SLOW);
        run_traffic(&follower, 3000);
        assert_in_range(run_traffic(&follower, 2000), 1, DELAY_MS / STEP_MS + 2);
        fixture_free(follower.fixture);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(reads_are_split_into_small_frames),
        cmocka_unit_test(probes_are_empty_until_a_later_time_is_echoed),
        cmocka_unit_test(nothing_is_sent_after_a_gap),
        cmocka_unit_test(the_search_for_a_common_entry_sends_single_frames),
        cmocka_unit_test(a_new_connection_has_nothing_in_transit),
        cmocka_unit_test(a_new_term_has_nothing_in_transit),
        cmocka_unit_test(a_new_entry_does_not_wait_for_those_in_transit),
        cmocka_unit_test(new_entries_do_not_postpone_the_repeat_of_a_lost_one),
        cmocka_unit_test(a_rejection_of_the_last_append_lets_it_be_repeated),
        cmocka_unit_test(an_earlier_rejection_does_not_repeat_entries_in_transit),
        cmocka_unit_test(a_distant_follower_regains_its_lag_after_a_restart),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
