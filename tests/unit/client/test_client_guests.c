/*
 * test_client_guests.c - a program that calls for others: what each call says of whom it is for,
 * and that nobody's goes under another's name.
 */
#include "client_fixture.h"

#include <pthread.h>
#include <stdio.h>
#include <string.h>

static hf_client *open_for(hf_client *client, const char *token, const char *address)
{
    hf_guest guest = HF_GUEST;
    guest.token = token;
    guest.address = address;
    hf_client *made = hf_client_for(client, &guest);
    if (made == NULL) {
        fail_msg("%s", hf_last_error());
    }
    return made;
}

static void each_call_says_for_whom_it_is(void **state)
{
    struct client_fixture *fixture = *state;
    static const char *const shown[][2] = {
        {"Bearer own", ""}, {"Bearer alice", "10.0.0.9"}, {"", "-"}, {"Bearer own", ""}};
    assert_int_equal(hf_client_set_token(fixture->client, "own"), HF_OK);
    hf_client *alice = open_for(fixture->client, "alice", "10.0.0.9");
    hf_client *nobody = open_for(fixture->client, NULL, NULL);
    hf_client *clients[] = {fixture->client, alice, nobody, fixture->client};
    for (size_t i = 0; i < sizeof clients / sizeof clients[0]; i++) {
        assert_int_equal(hf_deduct(clients[i], "order", NULL), HF_OK);
        assert_int_equal(hf_get_stock(clients[i], "sku", 1, NULL, NULL), HF_OK);
        for (size_t k = 2 * i; k < 2 * i + 2; k++) {
            const struct fake_request *request = fake_cluster_request(fixture->nodes, k);
            assert_string_equal(request->authorization, shown[i][0]);
            assert_string_equal(request->guest, shown[i][1]);
        }
    }
    hf_client_close(alice);
    hf_client_close(nobody);
}

/* ---- many at once ---- */

#define CALLS 400
#define RUN   7 /* so many of one guest come one after the other */

struct answers {
    pthread_mutex_t lock;
    pthread_cond_t changed;
    int count;
};

static void on_results(void *user, hf_results *results)
{
    struct answers *answers = user;
    pthread_mutex_lock(&answers->lock);
    answers->count += results->verdict == HF_OK;
    pthread_cond_signal(&answers->changed);
    pthread_mutex_unlock(&answers->lock);
    hf_free(results);
}

static void await(struct answers *answers, int count)
{
    pthread_mutex_lock(&answers->lock);
    while (answers->count < count) {
        pthread_cond_wait(&answers->changed, &answers->lock);
    }
    pthread_mutex_unlock(&answers->lock);
}

/* A request is judged by the one token that it shows. */
static void no_request_has_commands_of_two_guests(void **state)
{
    struct client_fixture *fixture = *state;
    static struct answers answers = {PTHREAD_MUTEX_INITIALIZER, PTHREAD_COND_INITIALIZER, 0};
    static const char *const names[] = {"alice", "bob", "carol"};
    hf_client *clients[3];
    for (size_t i = 0; i < 3; i++) {
        clients[i] = open_for(fixture->client, names[i], NULL);
    }
    fake_cluster_pause(fixture->nodes);
    for (int i = 0; i < CALLS; i++) {
        char order[40];
        int who = i / RUN % 3;
        snprintf(order, sizeof order, "of-%s-%d", names[who], i);
        const hf_command command = {.kind = HF_DEDUCT, .order_id = order};
        assert_int_equal(hf_submit(clients[who], &command, 1, NULL, on_results, &answers), 0);
    }
    fake_cluster_resume(fixture->nodes);
    for (size_t i = 0; i < 3; i++) {
        hf_client_close(clients[i]); /* what is under way goes on */
    }
    await(&answers, CALLS);
    assert_int_equal(fake_cluster_commands(fixture->nodes), CALLS);
    assert_in_range(fake_cluster_count(fixture->nodes), 1, CALLS - 1); /* some went together */
    for (size_t i = 0; i < fake_cluster_count(fixture->nodes); i++) {
        const struct fake_request *request = fake_cluster_request(fixture->nodes, i);
        for (size_t k = 0; k < 3; k++) {
            char mark[40];
            snprintf(mark, sizeof mark, "of-%s-", names[k]);
            bool is_there =
                memmem(request->message.data, request->message.len, mark, strlen(mark)) != NULL;
            assert_int_equal(is_there, strcmp(request->authorization + 7, names[k]) == 0);
        }
    }
}

/* ---- what is refused ---- */

static void a_guest_hears_what_the_node_says(void **state)
{
    struct client_fixture *fixture = *state;
    static const struct {
        enum rpc_status status;
        hf_verdict guests;
    } cases[] = {{RPC_UNAUTHENTICATED, HF_UNAUTHENTICATED}, {RPC_PERMISSION_DENIED, HF_DENIED}};
    hf_client *guest = open_for(fixture->client, "alice", NULL);
    for (size_t i = 0; i < 2; i++) {
        char words[80];
        hf_result *result;
        snprintf(words, sizeof words, "the script says %s", rpc_status_name(cases[i].status));
        fake_cluster_always(fixture->nodes, 0,
                            (struct fake_step){.what = FAKE_FAIL, .status = cases[i].status});
        assert_int_equal(hf_deduct(guest, "order", &result), cases[i].guests);
        assert_string_equal(result->message, words);
        hf_free(result);
        assert_int_equal(hf_deduct(fixture->client, "order", NULL), HF_DENIED); /* as ever */
    }
    hf_client_close(guest);
}

static void wrong_guests_are_refused_with_a_reason(void **state)
{
    struct client_fixture *fixture = *state;
    static const struct {
        hf_guest guest;
        const char *words;
    } cases[] = {
        {{sizeof(hf_guest), "a b", NULL}, "the token has invalid characters"},
        {{sizeof(hf_guest), "", NULL}, "the token has 0 characters"},
        {{sizeof(hf_guest), NULL, "a b"}, "guest.address"},
        {{1, NULL, NULL}, "initialize it with HF_GUEST"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        assert_null(hf_client_for(fixture->client, &cases[i].guest));
        assert_non_null(strstr(hf_last_error(), cases[i].words));
    }
    assert_null(hf_client_for(fixture->client, NULL));
    assert_null(hf_client_for(NULL, &cases[0].guest));
    hf_client *guest = open_for(fixture->client, "alice", NULL);
    assert_int_equal(hf_client_set_token(guest, "bob"), HF_INVALID_ARGUMENT);
    hf_client_close(guest);
}

/* ---- who is it? ---- */

struct told {
    struct answers answers;
    hf_verdict verdict;
    char user[40];
};

static void on_identity(void *user, hf_identity *identity)
{
    struct told *told = user;
    pthread_mutex_lock(&told->answers.lock);
    told->verdict = identity->verdict;
    snprintf(told->user, sizeof told->user, "%s", identity->user);
    told->answers.count++;
    pthread_cond_signal(&told->answers.changed);
    pthread_mutex_unlock(&told->answers.lock);
    hf_free(identity);
}

static void a_program_may_ask_who_it_is(void **state)
{
    struct client_fixture *fixture = *state;
    struct told told = {{PTHREAD_MUTEX_INITIALIZER, PTHREAD_COND_INITIALIZER, 0}, HF_OK, ""};
    assert_int_equal(hf_submit_identify(fixture->client, NULL, on_identity, &told), 0);
    await(&told.answers, 1);
    assert_int_equal(told.verdict, HF_OK);
    assert_string_equal(told.user, "zoë");
    fake_cluster_always(fixture->nodes, 0,
                        (struct fake_step){.what = FAKE_FAIL, .status = RPC_UNAUTHENTICATED});
    assert_int_equal(hf_submit_identify(fixture->client, NULL, on_identity, &told), 0);
    await(&told.answers, 2);
    assert_int_equal(told.verdict, HF_UNAUTHENTICATED);
    assert_string_equal(told.user, "");
    assert_int_equal(hf_submit_identify(fixture->client, NULL, NULL, NULL), HF_INVALID_ARGUMENT);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(each_call_says_for_whom_it_is),    TEST(no_request_has_commands_of_two_guests),
        TEST(a_guest_hears_what_the_node_says), TEST(wrong_guests_are_refused_with_a_reason),
        TEST(a_program_may_ask_who_it_is),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
