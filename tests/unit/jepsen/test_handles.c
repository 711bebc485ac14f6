/* test_handles.c - which clients share a handle, and how their traffic is counted. */
#include "../../lib/cmocka_test.h"

#include <stdlib.h>
#include <string.h>

#include "../client/fake_cluster.h"
#include "handles.h"

#define PATIENT_MS 120000
#define CALLS      20

struct fixture {
    struct fake_cluster *nodes;
    struct handles *handles;
    struct handle_options options;
};

static int setup(void **state)
{
    struct fixture *fixture = memory_zalloc(sizeof *fixture);
    fixture->nodes = fake_cluster_open();
    fixture->handles = handles_open();
    fixture->options = (struct handle_options){.endpoints = fake_cluster_address(fixture->nodes, 0),
                                               .timeout_ms = PATIENT_MS,
                                               .ignores_hints = true};
    *state = fixture;
    return 0;
}

static int teardown(void **state)
{
    struct fixture *fixture = *state;
    handles_close(fixture->handles);
    fake_cluster_close(fixture->nodes);
    free(fixture);
    return 0;
}

static hf_client *take(const struct fixture *fixture, const struct handle_options *options,
                       const hf_client *replaced)
{
    struct error error;
    hf_client *library = handles_take(fixture->handles, options, replaced, &error);
    assert_non_null(library);
    return library;
}

static void only_equal_options_share_a_handle(void **state)
{
    const struct fixture *fixture = *state;
    const struct handle_options base = fixture->options;
    struct handle_options others[] = {base, base, base, base, base};
    others[0].host = 2;
    others[1].endpoints = fake_cluster_address(fixture->nodes, 1);
    others[2].resends = true;
    others[3].ignores_hints = false;
    others[4].timeout_ms = 1;
    hf_client *first = take(fixture, &base, NULL);
    for (size_t i = 0; i < sizeof others / sizeof *others; i++) {
        hf_client *other = take(fixture, &others[i], NULL);
        assert_ptr_not_equal(other, first);
        handles_release(fixture->handles, other);
    }
    assert_ptr_equal(take(fixture, &base, NULL), first);
    handles_release(fixture->handles, first);
    assert_int_equal(hf_deduct(first, "o", NULL), HF_OK);
    handles_release(fixture->handles, first);
}

static void clients_that_replace_a_handle_share_the_new_one(void **state)
{
    const struct fixture *fixture = *state;
    hf_client *old = take(fixture, &fixture->options, NULL);
    hf_client *newer = take(fixture, &fixture->options, old);
    assert_ptr_not_equal(newer, old);
    assert_ptr_equal(take(fixture, &fixture->options, old), newer);
    handles_release(fixture->handles, old);
    handles_release(fixture->handles, newer);
    handles_release(fixture->handles, newer);
}

static void only_relayed_verdicts_count_as_forwarded(void **state)
{
    const struct fixture *fixture = *state;
    const char *leader = fake_cluster_address(fixture->nodes, 1);
    hf_client *library = take(fixture, &fixture->options, NULL);
    fake_cluster_next(fixture->nodes, 0,
                      (struct fake_step){FAKE_FAIL, .status = RPC_UNAVAILABLE, .leader = leader});
    assert_int_equal(hf_deduct(library, "direct", NULL), HF_OK);
    fake_cluster_always(fixture->nodes, 0, (struct fake_step){FAKE_ANSWER, .leader = leader});
    assert_int_equal(hf_deduct(library, "forwarded", NULL), HF_OK);
    assert_int_equal(hf_deduct(library, "forwarded", NULL), HF_OK);
    assert_true(hf_get_stock(library, "A", 1, NULL, NULL) > 0);
    assert_int_equal(handles_traffic(fixture->handles).answered, 3);
    handles_release(fixture->handles, library);
    struct client_traffic traffic = handles_traffic(fixture->handles);
    assert_int_equal(traffic.answered, 3);
    assert_int_equal(traffic.forwarded, 2);
    assert_int_equal(traffic.batches, 0);
}

static void free_results(void *user, hf_results *results)
{
    (void)user;
    hf_free(results);
}

static void batches_are_counted_as_the_node_receives_them(void **state)
{
    const struct fixture *fixture = *state;
    const hf_command deduct = {.kind = HF_DEDUCT, .order_id = "o"};
    hf_client *library = take(fixture, &fixture->options, NULL);
    fake_cluster_pause(fixture->nodes);
    for (int i = 0; i < CALLS; i++) {
        assert_int_equal(hf_submit(library, &deduct, 1, NULL, free_results, NULL), 0);
    }
    fake_cluster_resume(fixture->nodes);
    fake_cluster_wait_commands(fixture->nodes, CALLS);
    uint64_t received = 0;
    for (size_t i = 0; i < fake_cluster_count(fixture->nodes); i++) {
        received += strstr(fake_cluster_request(fixture->nodes, i)->path, "/Execute") != NULL;
    }
    assert_true(received > 0);
    assert_int_equal(handles_traffic(fixture->handles).batches, received);
    handles_release(fixture->handles, library);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(only_equal_options_share_a_handle),
        TEST(clients_that_replace_a_handle_share_the_new_one),
        TEST(only_relayed_verdicts_count_as_forwarded),
        TEST(batches_are_counted_as_the_node_receives_them),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
