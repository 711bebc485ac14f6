/*
 * Hellos: who belongs together, and what the others are told.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <string.h>

#include "hello.h"

static const struct hello ours = {
    .protocol_version = 1, .cluster_id = 0xc1, .node_id = 1, .incarnation = 11};

static struct hello friend(void)
{
    return (struct hello){.protocol_version = 1,
                          .cluster_id = 0xc1,
                          .node_id = 2,
                          .to_node_id = 1,
                          .incarnation = 22,
                          .client_address = "stock-2:8000"};
}

static void refused(const struct hello *hello, const char *says)
{
    struct error why = {0};
    assert_false(hello_check(&ours, hello, &why));
    if (strstr(why.text, says) == NULL) {
        fail_msg("\"%s\" does not say \"%s\"", why.text, says);
    }
}

static void a_member_is_accepted(void **state)
{
    (void)state;
    struct error why;
    struct hello hello = friend();
    assert_true(hello_check(&ours, &hello, &why));
    hello.client_address[0] = '\0';
    assert_true(hello_check(&ours, &hello, &why));
}

static void each_difference_is_named(void **state)
{
    (void)state;
    struct hello hello = friend();
    hello.protocol_version = 2;
    refused(&hello, "node 2 uses peer protocol 2, but node 1 uses 1");
    hello = friend();
    hello.cluster_id = 0xc2;
    refused(&hello,
            "node 2 belongs to cluster 00000000000000c2, node 1 to cluster 00000000000000c1: check "
            "--initial-cluster or --cluster-id");
    hello = friend();
    hello.node_id = 1;
    refused(&hello, "the same id");
    hello = friend();
    hello.to_node_id = 3;
    refused(&hello, "node 2 dialed node 3 but reached node 1");
    hello = friend();
    strcpy(hello.client_address, "stock-2");
    refused(&hello, "invalid client address");
}

/* A release that speaks another protocol may mean other things by the other fields. */
static void the_protocol_is_looked_at_first(void **state)
{
    (void)state;
    struct hello hello = {.protocol_version = 9, .client_address = "?"};
    refused(&hello, "protocol 9");
}

static void older_is_what_the_same_session_said_before(void **state)
{
    (void)state;
    struct hello hello = friend();
    hello.session = 5;
    hello.connection = 7;
    assert_true(hello_is_older(&hello, 5, 8));
    assert_true(hello_is_older(&hello, 5, 7)); /* a copy of it */
    assert_false(hello_is_older(&hello, 5, 6));
    assert_false(hello_is_older(&hello, 4, 8));
}

/* 0xa was recovered as 0xb, which was recovered as 0xb2. Later, the same happened with 0xc. */
static const struct hello original = {.cluster_id = 0xa};
static const struct hello earlier = {
    .cluster_id = 0xb2, .predecessor_id = 0xb, .ancestry = {200, 2, {0xb, 0xa}}};
static const struct hello later = {
    .cluster_id = 0xc2, .predecessor_id = 0xc, .ancestry = {400, 2, {0xc, 0xa}}};

static void any_common_ancestor_relates_two_clusters(void **state)
{
    (void)state;
    const struct hello without_list = {.cluster_id = 0xb, .predecessor_id = 0xa};
    const struct hello unrelated = {.cluster_id = 0xe, .ancestry = {300, 1, {0xd}}};
    assert_true(hello_is_related(&later, &earlier));
    assert_true(hello_is_related(&later, &original));
    assert_true(hello_is_related(&later, &without_list));
    assert_false(hello_is_related(&later, &later));
    assert_false(hello_is_related(&later, &unrelated));
    assert_false(hello_is_related(&original, &ours));
    assert_true(hello_is_successor(&later, &original));
    assert_false(hello_is_successor(&later, &earlier));
}

static void only_two_different_times_order_recoveries(void **state)
{
    (void)state;
    assert_true(hello_is_recovered_later(&earlier, &later));
    assert_false(hello_is_recovered_later(&later, &earlier));
    const int64_t times[] = {0, later.ancestry.recovered_ms};
    for (size_t i = 0; i < sizeof times / sizeof *times; i++) {
        struct hello other = earlier;
        other.ancestry.recovered_ms = times[i];
        assert_false(hello_is_recovered_later(&other, &later));
        assert_false(hello_is_recovered_later(&later, &other));
    }
}

static void an_ancestor_is_never_later(void **state)
{
    (void)state;
    const struct hello with_slow_clock = {.cluster_id = 0xd, .ancestry = {100, 2, {0xa, 0xb2}}};
    assert_false(hello_is_recovered_later(&with_slow_clock, &earlier));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_member_is_accepted),
        cmocka_unit_test(each_difference_is_named),
        cmocka_unit_test(the_protocol_is_looked_at_first),
        cmocka_unit_test(older_is_what_the_same_session_said_before),
        cmocka_unit_test(any_common_ancestor_relates_two_clusters),
        cmocka_unit_test(only_two_different_times_order_recoveries),
        cmocka_unit_test(an_ancestor_is_never_later),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
