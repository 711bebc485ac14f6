/* Which commands share a request, and in which order they reach the node. */
#include "client_fixture.h"

#include <stdio.h>

#include "background.h"
#include "client/private.h"
#include "dispatch.h"

static uv_sem_t ended;
static size_t submitted;
static uv_barrier_t barrier;

static void wait_twice(struct task *task)
{
    (void)task;
    uv_barrier_wait(&barrier);
    uv_barrier_wait(&barrier);
}

/* Blocks the client's thread, so that it receives all calls up to `expect` at once. */
static void block(hf_client *client)
{
    static struct task task = {.run = wait_twice};
    assert_true(background_send(client->background, &task));
    uv_barrier_wait(&barrier);
}

static void on_results(void *user, hf_results *results)
{
    (void)user;
    assert_int_equal(results->verdict, HF_OK);
    hf_free(results);
    uv_sem_post(&ended);
}

/* The name becomes the request id, by which `expect` identifies the command. */
static void submit_request(hf_client *client, const char *name, hf_request request,
                           uint32_t timeout_ms)
{
    static const hf_line line = {.sku = "sku", .quantity = 1};
    if (request.command.kind == HF_RESERVE || request.command.kind == HF_DEDUCT_NOW) {
        request.command.lines = &line;
        request.command.line_count = 1;
    }
    char id[16];
    snprintf(id, sizeof id, "<<%s>>", name);
    request.command.request_id = id;
    const hf_call_options options = {.timeout_ms = timeout_ms};
    assert_int_equal(hf_submit_requests(client, &request, 1, &options, on_results, NULL), 0);
    submitted++;
}

static hf_request request_of(hf_command_kind kind, const char *order_id, const char *replaces,
                             bool force)
{
    hf_request request = HF_REQUEST(kind);
    request.command.order_id = order_id;
    request.replaces = replaces;
    request.force = force;
    return request;
}

static void submit(hf_client *client, const char *name, hf_command_kind kind, const char *order_id)
{
    submit_request(client, name, request_of(kind, order_id, NULL, false), 0);
}

static void deduct_within(hf_client *client, const char *name, uint32_t timeout_ms)
{
    submit_request(client, name, request_of(HF_DEDUCT, name, NULL, false), timeout_ms);
}

/* `expected` lists the names in each request that the node has received, such as "ab c". */
static void expect(struct client_fixture *fixture, const char *expected)
{
    uv_barrier_wait(&barrier);
    for (; submitted > 0; submitted--) {
        uv_sem_wait(&ended);
    }
    struct buffer found = {0};
    for (size_t i = 0; i < fake_cluster_count(fixture->nodes); i++) {
        const struct buffer *message = &fake_cluster_request(fixture->nodes, i)->message;
        buffer_append(&found, " ", i > 0);
        for (size_t at = 0; at + 5 <= message->len; at++) {
            const uint8_t *text = message->data + at;
            if (memcmp(text, "<<", 2) == 0 && memcmp(text + 3, ">>", 2) == 0) {
                buffer_append(&found, text + 2, 1);
            }
        }
    }
    buffer_append(&found, "", 1);
    assert_string_equal((const char *)found.data, expected);
    buffer_free(&found);
}

/* ---- timeouts ---- */

static void timeouts_within_an_eighth_share_a_batch(void **state)
{
    struct client_fixture *fixture = *state;
    block(fixture->client);
    deduct_within(fixture->client, "a", 150000);
    deduct_within(fixture->client, "b", 160000);
    deduct_within(fixture->client, "x", 139000); /* close to the first, but not to the second */
    deduct_within(fixture->client, "c", 140000);
    deduct_within(fixture->client, "y", 161000);
    expect(fixture, "x y abc");
}

static void calls_that_must_not_be_retried_need_identical_timeouts(void **state)
{
    struct client_fixture *fixture = *state;
    hf_options options;
    hf_options_init(&options);
    options.endpoints = fake_cluster_address(fixture->nodes, 0);
    options.no_resend = true;
    hf_client_close(fixture->client);
    fixture->client = hf_client_open(&options);
    block(fixture->client);
    deduct_within(fixture->client, "a", 160000);
    deduct_within(fixture->client, "x", 159996);
    deduct_within(fixture->client, "b", 160000);
    expect(fixture, "x ab");
}

/* ---- delegated callers ---- */

static void deduct_for(hf_client *client, const char *name, const char *token, const char *address)
{
    hf_guest guest = HF_GUEST;
    guest.token = token;
    guest.address = address;
    hf_client *delegated = hf_client_for(client, &guest);
    assert_non_null(delegated);
    submit(delegated, name, HF_DEDUCT, name);
    hf_client_close(delegated);
}

static void delegated_callers_share_a_batch_only_with_the_same_token_and_address(void **state)
{
    struct client_fixture *fixture = *state;
    block(fixture->client);
    deduct_for(fixture->client, "a", "alice", "10.0.0.1");
    deduct_for(fixture->client, "v", "alice", "10.0.0.2");
    deduct_for(fixture->client, "w", "alicf", "10.0.0.1");
    deduct_for(fixture->client, "x", "alice2", "10.0.0.1");
    deduct_for(fixture->client, "y", NULL, "10.0.0.1");
    submit(fixture->client, "z", HF_DEDUCT, "z");
    deduct_for(fixture->client, "b", "alice", "10.0.0.1");
    expect(fixture, "v w x y z ab");
    assert_string_equal(fake_cluster_request(fixture->nodes, 5)->authorization, "Bearer alice");
    assert_string_equal(fake_cluster_request(fixture->nodes, 5)->guest, "10.0.0.1");
}

static void an_anonymous_caller_does_not_join_the_clients_own_batch(void **state)
{
    struct client_fixture *fixture = *state;
    block(fixture->client);
    submit(fixture->client, "a", HF_DEDUCT, "a");
    deduct_for(fixture->client, "x", NULL, NULL);
    submit(fixture->client, "b", HF_DEDUCT, "b");
    expect(fixture, "x ab");
}

/* ---- reservations ---- */

static void submit_sale(hf_client *client)
{
    block(client);
    submit(client, "a", HF_RESERVE, "1");
    submit(client, "b", HF_DEDUCT, "2");
    submit(client, "c", HF_DEDUCT_NOW, "3");
    submit_request(client, "d", request_of(HF_DEDUCT_NOW, "4", NULL, true), 0);
    submit(client, "e", HF_RELEASE, "5");
    submit(client, "f", HF_RESERVE, "5");
}

static void a_batch_keeps_its_order_by_default(void **state)
{
    struct client_fixture *fixture = *state;
    submit_sale(fixture->client);
    expect(fixture, "abcdef");
}

static void separated_reservations_follow_the_other_commands(void **state)
{
    struct client_fixture *fixture = *state;
    client_separate_reservations(fixture->client);
    submit_sale(fixture->client);
    expect(fixture, "bde acf");
}

static void a_command_does_not_overtake_a_reservation_of_its_order(void **state)
{
    struct client_fixture *fixture = *state;
    hf_client *client = fixture->client;
    client_separate_reservations(client);
    block(client);
    submit_request(client, "a", request_of(HF_RESERVE, "order", "cart", false), 0);
    submit(client, "b", HF_DEDUCT, "order");
    submit(client, "c", HF_RELEASE, "cart");
    submit(client, "x", HF_DEDUCT, "other");
    submit_request(client, "d", request_of(HF_DEDUCT_NOW, "sale", "order", true), 0);
    submit(client, "e", HF_CANCEL, "sale");
    expect(fixture, "x abcde");
}

/* A part that stayed counted as in flight would delay all later calls. */
static void split_batches_leave_nothing_in_flight(void **state)
{
    struct client_fixture *fixture = *state;
    client_separate_reservations(fixture->client);
    submit_sale(fixture->client);
    expect(fixture, "bde acf");
    block(fixture->client);
    submit(fixture->client, "g", HF_RESERVE, "6");
    submit(fixture->client, "h", HF_DEDUCT, "7");
    expect(fixture, "bde acf h g");
    const struct dispatch *dispatch = background_dispatch(fixture->client->background);
    assert_int_equal(dispatch->gathers[GATHERED_COMMANDS].in_flight, 0);
}

int main(void)
{
    if (uv_sem_init(&ended, 0) != 0 || uv_barrier_init(&barrier, 2) != 0) {
        return 1;
    }
    const struct CMUnitTest tests[] = {
        TEST(timeouts_within_an_eighth_share_a_batch),
        TEST(calls_that_must_not_be_retried_need_identical_timeouts),
        TEST(delegated_callers_share_a_batch_only_with_the_same_token_and_address),
        TEST(an_anonymous_caller_does_not_join_the_clients_own_batch),
        TEST(a_batch_keeps_its_order_by_default),
        TEST(separated_reservations_follow_the_other_commands),
        TEST(a_command_does_not_overtake_a_reservation_of_its_order),
        TEST(split_batches_leave_nothing_in_flight),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
