/*
 * replica_update_test.c - the replica does not depend on where libraft stores an update's entries.
 * Later versions of libraft return a copy, which the wrapper below imitates.
 */
#include "replica_fixture.h"

#include <string.h>

#define MAX_ENTRIES 8

/* NOLINTBEGIN(bugprone-reserved-identifier): the linker's --wrap chooses these names */
typeof(raft_step) __real_raft_step, __wrap_raft_step;

int __wrap_raft_step(struct raft *raft, struct raft_event *event, struct raft_update *update)
{
    static struct raft_entry copy[MAX_ENTRIES];
    int result = __real_raft_step(raft, event, update);
    if (result == 0 && (update->flags & RAFT_UPDATE_ENTRIES) != 0) {
        assert_in_range(update->entries.n, 1, MAX_ENTRIES);
        memcpy(copy, update->entries.batch, update->entries.n * sizeof copy[0]);
        update->entries.batch = copy;
    }
    return result;
}
/* NOLINTEND(bugprone-reserved-identifier) */

static void a_new_leader_writes_the_no_op_from_a_copied_update(void **state)
{
    (void)state;
    struct fixture *fixture = fixture_new();
    fixture_found(fixture, 3);
    fixture_disk_append(fixture, 1, ENTRY_COMMAND, BYTES_LITERAL("not committed"));
    fixture->term = 1;
    assert_true(fixture_start(fixture, 1, 3));
    assert_true(fixture_tick(fixture));
    assert_true(fixture_receive(fixture, 2, fixture_vote_result(1, 2, true, true)));
    assert_true(fixture_receive(fixture, 2, fixture_vote_result(2, 2, true, false)));
    assert_int_equal(fixture->state, REPLICA_LEADER);
    assert_int_equal(fixture->log_last, 4);
    assert_int_equal(fixture->log[3]->type, ENTRY_BARRIER);
    assert_int_equal(fixture->log[4]->type, ENTRY_COMMAND);
    fixture_free(fixture);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_new_leader_writes_the_no_op_from_a_copied_update),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
