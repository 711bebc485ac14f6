/* core_slow_work_test.c - slow entries and reads leave the event loop, and none of them starves. */
#include "core_snapshot_world.h"

struct test_read {
    struct state_read read; /* must be the first member */
    struct core *core;
    bool needs_view;
    bool has_failed;
    uint64_t answered_at; /* the applied index, or 0 */
};

static bool answer(struct state_read *read, struct error *error)
{
    struct test_read *own = (struct test_read *)read;
    (void)error;
    if (own->needs_view && !view_read_can_start(own->core, VIEW_SLOW_READ)) {
        reads_await_view(own->core->reads, read, VIEW_SLOW_READ);
    } else {
        own->answered_at = core_applied_index(own->core);
    }
    return true;
}

static void failed(struct state_read *read, enum read_failure failure)
{
    (void)failure;
    ((struct test_read *)read)->has_failed = true;
}

static void ask(struct world_node *node, struct test_read *read, bool needs_view)
{
    static const struct state_read_ops ops = {.answer = answer, .failed = failed};
    *read = (struct test_read){.read = {.ops = &ops, .consistency = READ_STALE},
                               .core = &node->core,
                               .needs_view = needs_view};
    assert_true(core_read(&node->core, &read->read));
}

/* Returns a follower that has caught up. */
static struct world_node *start_cluster(struct world *world)
{
    for (uint64_t id = 1; id <= 3; id++) {
        assert_true(world_start(world, id));
    }
    world_write(world, 3);
    world_go(world, 1000);
    return &world->nodes[(world_leader(world) % 3) + 1];
}

static void slow_down_next_entry(const struct world_node *node)
{
    sim_state_give_up_at(
        sim_states_at(node->states, data_directory_state_path(node->core.directory)), 1);
}

static void only_the_slow_entry_goes_to_the_pool(void **state)
{
    (void)state;
    struct world *world = world_new(3);
    struct world_node *node = start_cluster(world);
    slow_down_next_entry(node);
    world_write(world, 1);
    WORLD_UNTIL(world, 1000, world_has_caught_up(world, node->id));
    assert_int_equal(node->core.applier.tally.slow_entries, 1);
    node->pool_is_shut = true;
    world_write(world, 1);
    WORLD_UNTIL(world, 1000, world_has_caught_up(world, node->id));
    node->pool_is_shut = false;
    world_free(world);
}

static void a_read_is_answered_between_two_slow_entries(void **state)
{
    (void)state;
    struct world *world = world_new(3);
    struct world_node *node = start_cluster(world);
    struct test_read read;
    uint64_t before = core_applied_index(&node->core);
    node->pool_is_shut = true;
    slow_down_next_entry(node);
    world_write(world, 3);
    ask(node, &read, false);
    world_go(world, 200);
    assert_int_equal(read.answered_at, 0);
    slow_down_next_entry(node);
    node->pool_is_shut = false;
    WORLD_UNTIL(world, 1000, world_has_caught_up(world, node->id));
    assert_int_equal(node->core.applier.tally.slow_entries, 2);
    assert_int_equal(read.answered_at, before + 1);
    world_free(world);
}

static bool run_view(struct view_read *read, struct ledger *ledger)
{
    /* The view has inherited the due times. */
    assert_int_equal(ledger_next_due_ms(ledger), read->core->applier.facts.next_due_ms);
    return true;
}

static void view_ended(struct view_read *read)
{
    assert_true(read->ok);
}

/* Takes every view for slow reads, and keeps that work out of the pool. */
static void take_views(struct world_node *node, struct view_read views[LIMIT_VIEW_READS])
{
    struct error error;
    for (int i = 0; i < LIMIT_VIEW_READS; i++) {
        views[i] = (struct view_read){.kind = VIEW_SLOW_READ, .run = run_view, .ended = view_ended};
        assert_true(view_read_start(&views[i], &node->core, &error));
        node->work_count--;
        views[i].work.run(&views[i].work);
    }
}

static void waiting_reads_count_and_can_fail(void **state)
{
    (void)state;
    struct world *world = world_new(3);
    struct world_node *node = start_cluster(world);
    struct view_read views[LIMIT_VIEW_READS];
    struct test_read reads[2];
    take_views(node, views);
    assert_true(view_read_can_start(&node->core, VIEW_LONG_READ));
    assert_true(view_read_can_start(&node->core, VIEW_SLOW_CHECK));
    ask(node, &reads[0], true);
    ask(node, &reads[1], true);
    world_go(world, 100);
    assert_int_equal(reads_waiting(node->core.reads), 2);
    reads[1].read.cancelled = true;
    WORLD_UNTIL(world, 100, reads[1].has_failed);
    assert_false(reads[0].has_failed);
    core_fail_pending(&node->core);
    assert_true(reads[0].has_failed);
    for (int i = 0; i < LIMIT_VIEW_READS; i++) {
        views[i].work.done(&views[i].work);
    }
    world_free(world);
}

static void a_snapshot_install_goes_before_waiting_reads(void **state)
{
    (void)state;
    struct world *world = world_with_one_behind();
    struct world_node *node = &world->nodes[3];
    struct view_read views[LIMIT_VIEW_READS];
    struct test_read read;
    world_start_3(world);
    WORLD_UNTIL(world, 10000, world->part_count > 3);
    take_views(node, views);
    ask(node, &read, true);
    WORLD_UNTIL(world, 10000, fetching_is_staged(node->core.fetching));
    for (int i = 0; i < LIMIT_VIEW_READS; i++) {
        world_go(world, 500);
        assert_int_equal(data_directory_generation(node->core.directory), 1);
        views[i].work.done(&views[i].work);
    }
    WORLD_UNTIL(world, 5000, read.answered_at != 0);
    assert_int_equal(data_directory_generation(node->core.directory), 2);
    world_free(world);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_the_slow_entry_goes_to_the_pool),
        cmocka_unit_test(a_read_is_answered_between_two_slow_entries),
        cmocka_unit_test(waiting_reads_count_and_can_fail),
        cmocka_unit_test(a_snapshot_install_goes_before_waiting_reads),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
