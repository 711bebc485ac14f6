/* Three overloaded cores: skipped reservations, and elections among followers with a backlog. */
#include "core_world.h"

#include "ledger/versions.h"

static struct core *core_of(struct world *world, uint64_t id)
{
    return &world->nodes[id].core;
}

static struct world *start_cluster(void)
{
    struct world *world = world_new(3);
    for (uint64_t id = 1; id <= 3; id++) {
        assert_true(world_start(world, id));
    }
    world_write(world, 3); /* sku-2 has two units */
    world_go(world, 1000);
    return world;
}

/* The node applies nothing until its pool is opened again. */
static void stop_applying(struct world *world, uint64_t id)
{
    core_of(world, id)->applier.heavy_expected = 1;
    world->nodes[id].pool_is_shut = true;
}

/* ---- skipped reservations ---- */

struct call {
    struct proposal proposal; /* must be first */
    enum ledger_verdict verdict;
    enum proposal_failure failure;
    bool is_applied;
    bool has_failed;
};

static void on_result(struct proposal *proposal, const struct ledger_result *result)
{
    ((struct call *)proposal)->verdict = result->verdict;
}

static void on_applied(struct proposal *proposal)
{
    ((struct call *)proposal)->is_applied = true;
}

static void on_failed(struct proposal *proposal, enum proposal_failure failure)
{
    ((struct call *)proposal)->has_failed = true;
    ((struct call *)proposal)->failure = failure;
}

static void propose_command(struct world *world, struct call *call,
                            const struct ledger_command *command, uint32_t lines,
                            uint64_t timeout_ms)
{
    static const struct proposal_ops ops = {on_result, on_applied, on_failed, NULL};
    *call = (struct call){.proposal = {.ops = &ops,
                                       .command_count = 1,
                                       .line_count = lines,
                                       .has_reservation = proposal_is_reservation(command),
                                       .deadline_ms = world->now_ms + timeout_ms}};
    ledger_command_encode(&call->proposal.data, command);
    assert_true(core_propose(core_of(world, world_leader(world)), &call->proposal));
}

/* Each call claims to fill a log entry, so that few calls make a queue. */
static void propose(struct world *world, struct call *call, enum ledger_command_kind kind,
                    const char *order_id, uint64_t timeout_ms)
{
    const struct ledger_line line = {.sku = BYTES_LITERAL("sku-2"), .warehouse = 1, .quantity = 1};
    const struct ledger_command command = {.kind = kind,
                                           .order_id = bytes_of_string(order_id),
                                           .lines = &line,
                                           .line_count = kind == LEDGER_RESERVE};
    propose_command(world, call, &command, TARGET_ENTRY_LINES, timeout_ms);
}

/* Leaves `reserve` in the queue, skipped, while the leader works through calls without an effect.
 */
static void make_skipped(struct world *world, struct call *reserve)
{
    static struct call others[400];
    struct call expired;
    uint64_t leader = world_leader(world);
    stop_applying(world, leader);
    for (size_t i = 0; i < sizeof others / sizeof *others; i++) {
        if (i == TARGET_INFLIGHT_ENTRIES) {
            propose(world, &expired, LEDGER_RESERVE, "expired", 1000);
            propose(world, reserve, LEDGER_RESERVE, "order", 2000);
        }
        propose(world, &others[i], LEDGER_DEDUCT, "unknown", 10000);
    }
    world_go(world, 1000);
    expired.proposal.cancelled = true;
    world->nodes[leader].pool_is_shut = false;
    WORLD_UNTIL(world, 100, proposer_overtakes(core_of(world, leader)->proposer) > 0);
    assert_true(expired.has_failed);
}

static int64_t reserved_units(struct world *world)
{
    struct stock_record stock;
    struct error error;
    bool found;
    assert_true(ledger_get_stock(core_of(world, world_leader(world))->applier.ledger,
                                 BYTES_LITERAL("sku-2"), 1, &stock, &found, &error));
    assert_true(found);
    return stock.reserved;
}

static void a_release_that_overtakes_its_reserve_leaves_no_hold(void **state)
{
    (void)state;
    struct world *world = start_cluster();
    struct call reserve;
    struct call release;
    make_skipped(world, &reserve);
    propose(world, &release, LEDGER_RELEASE, "order", 1000);
    WORLD_UNTIL(world, 1000, reserve.is_applied && release.is_applied);
    assert_int_equal(reserve.verdict, LEDGER_ORDER_RELEASED);
    assert_int_equal(reserved_units(world), 0);
    world_free(world);
}

static void a_cancelled_call_leaves_the_queue_while_it_is_skipped(void **state)
{
    (void)state;
    struct world *world = start_cluster();
    struct call reserve;
    make_skipped(world, &reserve);
    reserve.proposal.cancelled = true;
    WORLD_UNTIL(world, CORE_UPKEEP_MS, reserve.has_failed);
    assert_int_equal(reserve.failure, PROPOSAL_CANCELLED);
    assert_true(proposer_waiting(core_of(world, world_leader(world))->proposer) > 0);
    world_free(world);
}

static void a_skipped_call_is_retried_after_a_leadership_transfer(void **state)
{
    (void)state;
    struct world *world = start_cluster();
    uint64_t leader = world_leader(world);
    struct call reserve;
    struct error error;
    bool accepted;
    make_skipped(world, &reserve);
    assert_true(core_transfer_leadership(core_of(world, leader), 0, &accepted, &error, &error));
    WORLD_UNTIL(world, 500, reserve.has_failed && world_leader(world) != 0);
    assert_int_equal(reserve.failure, PROPOSAL_NOT_EXECUTED);
    assert_int_equal(reserved_units(world), 0);
    propose(world, &reserve, LEDGER_RESERVE, "order", 1000);
    WORLD_UNTIL(world, 500, reserve.is_applied);
    assert_int_equal(reserved_units(world), 1);
    world_free(world);
}

/* Sets a cart to that many units, or deducts it. The call counts with its true size. */
static void propose_cart(struct world *world, struct call *call, enum ledger_command_kind kind,
                         const char *request_id, int64_t units)
{
    const struct ledger_line line = {
        .sku = BYTES_LITERAL("sku-2"), .warehouse = 1, .quantity = units};
    const bool is_reserve = kind == LEDGER_RESERVE;
    const struct ledger_command command = {.kind = kind,
                                           .request_id = bytes_of_string(request_id),
                                           .order_id = BYTES_LITERAL("cart"),
                                           .mode = is_reserve ? LEDGER_RESERVE_SET_LINES : 0,
                                           .lines = &line,
                                           .line_count = is_reserve};
    propose_command(world, call, &command, 1, 2000);
}

/* The leader pauses for 1.6 s, and a reservation times out. A cart is set to one unit early in the
 * pause, and `second` follows at its end. Returns the units that are then reserved. */
static int64_t reserved_after_a_pause(enum ledger_command_kind second)
{
    struct world *world = start_cluster();
    uint64_t leader = world_leader(world);
    struct call submitted[TARGET_INFLIGHT_ENTRIES];
    struct call calls[2];
    const struct ledger_line line = {.sku = BYTES_LITERAL("sku-2"), .warehouse = 1, .quantity = 99};
    const struct ledger_command sold_out = {.kind = LEDGER_RESERVE,
                                            .order_id = BYTES_LITERAL("other"),
                                            .lines = &line,
                                            .line_count = 1};
    const struct ledger_command raise = {.kind = LEDGER_RAISE_VERSION, .version = LEDGER_VERSION};
    size_t open = 0;
    world_propose(world, leader, &raise, LEDGER_OK, &open);
    WORLD_UNTIL(world, 1000, open == 0);
    stop_applying(world, leader);
    for (size_t i = 0; i < TARGET_INFLIGHT_ENTRIES; i++) {
        propose_command(world, &submitted[i], &sold_out, 1, 1000);
        world_go(world, 10);
    }
    propose_cart(world, &calls[0], LEDGER_RESERVE, "first", 1);
    world_go(world, 1600);
    submitted[0].proposal.cancelled = true;
    propose_cart(world, &calls[1], second, "second", 2);
    world->nodes[leader].pool_is_shut = false;
    WORLD_UNTIL(world, 300, calls[0].is_applied && calls[1].is_applied);
    assert_int_equal(proposer_timeouts(core_of(world, leader)->proposer), 1);
    assert_int_equal(calls[0].verdict, LEDGER_OK);
    assert_int_equal(calls[1].verdict, LEDGER_OK);
    int64_t units = reserved_units(world);
    world_free(world);
    return units;
}

static void a_short_queue_keeps_the_order_of_two_edits(void **state)
{
    (void)state;
    assert_int_equal(reserved_after_a_pause(LEDGER_RESERVE), 2);
}

static void a_short_queue_keeps_a_deduct_behind_its_reserve(void **state)
{
    (void)state;
    assert_int_equal(reserved_after_a_pause(LEDGER_DEDUCT), 0);
}

/* ---- elections ---- */

/* Crashes the leader once the backlogs are old enough to count. Returns its successor. */
static uint64_t fail_over(struct world *world, uint64_t leader, uint64_t election_timeouts)
{
    uint64_t timeout_ms = core_of(world, leader)->config.election_timeout_ms;
    uint64_t a = (leader % 3) + 1;
    uint64_t b = (a % 3) + 1;
    world_go(world, 1200);
    world_crash(world, leader, SIM_LOSE_NONE);
    world->is_cut[a] = world->is_cut[b] = false;
    WORLD_UNTIL(world, (election_timeouts * timeout_ms) + 20,
                core_leads(core_of(world, a)) || core_leads(core_of(world, b)));
    assert_int_equal(replica_condition(core_of(world, a)->replica), PEER_FIT);
    assert_int_equal(replica_condition(core_of(world, b)->replica), PEER_FIT);
    return core_leads(core_of(world, a)) ? a : b;
}

/* Either follower is the slow one in turn, so one of the runs gives it the shorter timeout. */
static void check_most_advanced_wins(bool both_have_backlog)
{
    for (uint64_t offset = 0; offset < 2; offset++) {
        struct world *world = start_cluster();
        uint64_t leader = world_leader(world);
        uint64_t slow = ((leader + offset) % 3) + 1;
        uint64_t fast = 6 - leader - slow;
        stop_applying(world, slow);
        world_write(world, 5);
        if (both_have_backlog) {
            stop_applying(world, fast);
        }
        world_write(world, 5);
        assert_int_equal(fail_over(world, leader, 2), fast);
        world_free(world);
    }
}

static void a_follower_with_a_backlog_votes_for_the_current_one(void **state)
{
    (void)state;
    check_most_advanced_wins(false);
}

static void the_shorter_of_two_backlogs_wins(void **state)
{
    (void)state;
    check_most_advanced_wins(true);
}

static uint64_t end_of_failover_ms(bool has_backlogs)
{
    struct world *world = start_cluster();
    uint64_t leader = world_leader(world);
    for (uint64_t offset = 0; offset < 2 && has_backlogs; offset++) {
        stop_applying(world, ((leader + offset) % 3) + 1);
    }
    world_write(world, 5);
    fail_over(world, leader, 2);
    uint64_t now_ms = world->now_ms;
    world_free(world);
    return now_ms;
}

static void an_import_that_delays_all_followers_does_not_delay_the_election(void **state)
{
    (void)state;
    assert_int_equal(end_of_failover_ms(true), end_of_failover_ms(false));
}

static void a_follower_with_a_backlog_wins_if_it_has_the_only_complete_log(void **state)
{
    (void)state;
    struct world *world = start_cluster();
    uint64_t leader = world_leader(world);
    uint64_t slow = (leader % 3) + 1;
    stop_applying(world, slow);
    world_write(world, 5);
    world->is_cut[6 - leader - slow] = true;
    world_write(world, 1);
    assert_int_equal(fail_over(world, leader, 2), slow);
    world_free(world);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_release_that_overtakes_its_reserve_leaves_no_hold),
        cmocka_unit_test(a_cancelled_call_leaves_the_queue_while_it_is_skipped),
        cmocka_unit_test(a_skipped_call_is_retried_after_a_leadership_transfer),
        cmocka_unit_test(a_short_queue_keeps_the_order_of_two_edits),
        cmocka_unit_test(a_short_queue_keeps_a_deduct_behind_its_reserve),
        cmocka_unit_test(a_follower_with_a_backlog_votes_for_the_current_one),
        cmocka_unit_test(the_shorter_of_two_backlogs_wins),
        cmocka_unit_test(an_import_that_delays_all_followers_does_not_delay_the_election),
        cmocka_unit_test(a_follower_with_a_backlog_wins_if_it_has_the_only_complete_log),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
