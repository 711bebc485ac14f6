/*
 * test_targets.c - which nodes and links a nemesis affects. The linker's --wrap replaces the
 * testbed with the tables in this file.
 */
#include "../../lib/cmocka_test.h"

#include <string.h>

#include "fake.h"
#include "nemesis.h"

#define SEEDS        200
#define MAX_NODES    7
#define CLIENT_HOSTS 4
#define HOSTS        (MAX_NODES + CLIENT_HOSTS)

static struct testbed {
    uint32_t node_count;
    uint32_t leader;
    bool is_leader_paused;
    struct network_fault faults[HOSTS + 1][HOSTS + 1];
    uint16_t muted_ports[HOSTS + 1][HOSTS + 1];
    uint16_t only_ports[HOSTS + 1];
} testbed, at_pause, at_resume;

FAKE(uint32_t, nodes_last, const struct nodes *nodes)
{
    (void)nodes;
    return testbed.node_count;
}

FAKE(uint32_t, nodes_leader, struct nodes *nodes)
{
    (void)nodes;
    return testbed.leader;
}

FAKE(enum node_process_state, nodes_state, struct nodes *nodes, uint32_t id)
{
    (void)nodes;
    return id == testbed.leader && testbed.is_leader_paused ? NODE_PAUSED : NODE_RUNNING;
}

FAKE(bool, nodes_pause, struct nodes *nodes, uint32_t id, struct error *error)
{
    (void)nodes;
    (void)error;
    assert_int_equal(id, testbed.leader);
    at_pause = testbed;
    testbed.is_leader_paused = true;
    return true;
}

FAKE(bool, nodes_resume, struct nodes *nodes, uint32_t id, struct error *error)
{
    (void)nodes;
    (void)error;
    assert_int_equal(id, testbed.leader);
    at_resume = testbed;
    testbed.is_leader_paused = false;
    return true;
}

FAKE(struct network_counts, network_count, struct network *network)
{
    (void)network;
    return (struct network_counts){0};
}

FAKE(struct network_fault, network_fault_of, struct network *network, uint32_t from, uint32_t to)
{
    (void)network;
    return testbed.faults[from][to];
}

FAKE(void, network_set_fault, struct network *network, uint32_t from, uint32_t to,
     struct network_fault fault)
{
    (void)network;
    testbed.faults[from][to] = fault;
}

FAKE(void, network_mute_port, struct network *network, uint32_t from, uint32_t to, uint16_t port)
{
    (void)network;
    testbed.muted_ports[from][to] = port;
}

FAKE(void, network_allow_only_port, struct network *network, uint32_t host, uint16_t port)
{
    (void)network;
    testbed.only_ports[host] = port;
}

/* Starts and stops the nemesis on a new testbed. Returns the testbed as it was in between. */
static struct testbed inject(const char *name, uint32_t node_count, bool is_opening, uint32_t seed)
{
    const struct nemesis *const *nemesis = nemeses;
    while (strcmp((*nemesis)->name, name) != 0) {
        nemesis++;
    }
    struct nemesis_context context = {.first_client_host = MAX_NODES + 1,
                                      .client_host_count = CLIENT_HOSTS,
                                      .random = {seed},
                                      .is_opening = is_opening};
    struct buffer value = {0};
    struct error error;
    void *state;
    testbed = (struct testbed){.node_count = node_count, .leader = 1 + seed % node_count};
    assert_true((*nemesis)->start(&context, &state, &value, &error));
    struct testbed during = testbed;
    assert_true((*nemesis)->stop(&context, state, &value, &error));
    buffer_free(&value);
    return during;
}

/* Returns the number of nodes that the leader reaches, including itself. */
static uint32_t leader_side(const struct testbed *during)
{
    uint32_t count = 0;
    for (uint32_t id = 1; id <= during->node_count; id++) {
        count += !during->faults[during->leader][id].cut;
    }
    return count;
}

static void the_opening_leaves_the_leader_in_the_largest_minority(void **state)
{
    static const uint32_t sides[MAX_NODES + 1] = {[2] = 1, [3] = 1, [4] = 1,
                                                  [5] = 2, [6] = 2, [7] = 3};
    (void)state;
    for (uint32_t nodes = 2; nodes <= MAX_NODES; nodes++) {
        for (uint32_t seed = 0; seed < SEEDS; seed++) {
            struct testbed during = inject("partition-leader", nodes, true, seed);
            assert_int_equal(leader_side(&during), sides[nodes]);
        }
    }
}

static void a_later_partition_may_leave_the_leader_alone(void **state)
{
    uint32_t alone = 0;
    (void)state;
    for (uint32_t seed = 0; seed < SEEDS; seed++) {
        struct testbed during = inject("partition-leader", 5, false, seed);
        assert_in_range(leader_side(&during), 1, 2);
        alone += leader_side(&during) == 1;
    }
    assert_in_range(alone, SEEDS / 3, 2 * SEEDS / 3);
}

/* Returns the number of peers to which the leader's packets take at least this long. */
static uint32_t slow_peers(const struct testbed *during, uint32_t delay_ms)
{
    uint32_t count = 0;
    for (uint32_t id = 1; id <= during->node_count; id++) {
        count += during->faults[during->leader][id].delay_ms >= delay_ms;
    }
    return count;
}

static void the_opening_slows_one_follower_by_more_than_a_heartbeat(void **state)
{
    (void)state;
    for (uint32_t seed = 0; seed < SEEDS; seed++) {
        struct testbed during = inject("links-slow", 5, true, seed);
        assert_int_equal(slow_peers(&during, 1), 1);
        assert_int_equal(slow_peers(&during, 150), 1);
        assert_int_equal(slow_peers(&testbed, 1), 0);
    }
}

static void later_slow_links_take_both_forms(void **state)
{
    uint32_t one = 0;
    uint32_t all = 0;
    (void)state;
    for (uint32_t seed = 0; seed < SEEDS; seed++) {
        struct testbed during = inject("links-slow", 5, false, seed);
        one += slow_peers(&during, 1) == 1;
        all += slow_peers(&during, 1) == 4;
    }
    assert_true(one > SEEDS / 4);
    assert_true(all > SEEDS / 4);
}

static void a_paused_leader_first_loses_its_replies_to_followers_only(void **state)
{
    (void)state;
    uint32_t leader = inject("pause-leader", 5, true, 2).leader;
    for (uint32_t host = 1; host <= HOSTS; host++) {
        uint16_t port = host <= 5 ? NODES_CLIENT_PORT : 0;
        assert_int_equal(at_pause.muted_ports[leader][host], port);
        assert_int_equal(at_resume.muted_ports[leader][host], port);
        assert_int_equal(testbed.muted_ports[leader][host], 0);
    }
    assert_int_equal(at_pause.only_ports[leader], 0);
    assert_int_equal(at_resume.only_ports[leader], NODES_CLIENT_PORT);
    assert_int_equal(testbed.only_ports[leader], 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_opening_leaves_the_leader_in_the_largest_minority),
        cmocka_unit_test(a_later_partition_may_leave_the_leader_alone),
        cmocka_unit_test(the_opening_slows_one_follower_by_more_than_a_heartbeat),
        cmocka_unit_test(later_slow_links_take_both_forms),
        cmocka_unit_test(a_paused_leader_first_loses_its_replies_to_followers_only),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
