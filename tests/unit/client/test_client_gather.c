/*
 * test_client_gather.c - commands and reads that leave together, and what becomes of each.
 */
#include "client_fixture.h"

#include <pthread.h>
#include <stdio.h>
#include <string.h>

#include "holdfast/v1/ledger.pb-c.h"

#define CALLS 500

/* What came back for each call, and how many have come. */
struct answers {
    pthread_mutex_t lock;
    pthread_cond_t changed;
    int count;
    struct answer {
        struct answers *answers;
        char order_id[32];
        char request_id[32];
        hf_result result; /* its strings are gone */
        char message[64];
        char told_id[64];
    } items[CALLS];
};

static void on_results(void *user, hf_results *results)
{
    struct answer *answer = user;
    struct answers *answers = answer->answers;
    pthread_mutex_lock(&answers->lock);
    assert_int_equal(results->count, 1);
    answer->result = results->items[0];
    snprintf(answer->message, sizeof answer->message, "%s", results->items[0].message);
    snprintf(answer->told_id, sizeof answer->told_id, "%s", results->items[0].request_id);
    answers->count++;
    pthread_cond_signal(&answers->changed);
    pthread_mutex_unlock(&answers->lock);
    hf_free(results);
}

/* Each call deducts an order of its own. */
static void submit_all(struct client_fixture *fixture, struct answers *answers)
{
    *answers =
        (struct answers){.lock = PTHREAD_MUTEX_INITIALIZER, .changed = PTHREAD_COND_INITIALIZER};
    fake_cluster_pause(fixture->nodes);
    for (int i = 0; i < CALLS; i++) {
        struct answer *answer = &answers->items[i];
        answer->answers = answers;
        snprintf(answer->order_id, sizeof answer->order_id, "order-%d", i);
        snprintf(answer->request_id, sizeof answer->request_id, "request-%d", i);
        const hf_command command = {
            .kind = HF_DEDUCT, .order_id = answer->order_id, .request_id = answer->request_id};
        assert_int_equal(hf_submit(fixture->client, &command, 1, NULL, on_results, answer), 0);
    }
    fake_cluster_resume(fixture->nodes);
}

static void await_all(struct answers *answers)
{
    pthread_mutex_lock(&answers->lock);
    while (answers->count < CALLS) {
        pthread_cond_wait(&answers->changed, &answers->lock);
    }
    pthread_mutex_unlock(&answers->lock);
    for (int i = 0; i < CALLS; i++) {
        const struct answer *answer = &answers->items[i];
        assert_int_equal(answer->result.verdict, HF_OK);
        assert_string_equal(answer->message, answer->order_id);
        assert_string_equal(answer->told_id, answer->request_id);
    }
}

static void what_waits_goes_together(void **state)
{
    struct client_fixture *fixture = *state;
    static struct answers answers;
    submit_all(fixture, &answers);
    await_all(&answers);
    assert_int_equal(fake_cluster_commands(fixture->nodes), CALLS);
    assert_in_range(fake_cluster_count(fixture->nodes), 1, CALLS / 2);
}

/* Nobody suffers for another call's mistake. */
static void what_is_refused_together_goes_alone(void **state)
{
    struct client_fixture *fixture = *state;
    static struct answers answers;
    fake_cluster_always(fixture->nodes, 0, (struct fake_step){.what = FAKE_SINGLES});
    submit_all(fixture, &answers);
    await_all(&answers);
    assert_in_range(fake_cluster_count(fixture->nodes), CALLS + 1, 2 * CALLS);
}

/* An answer that is none, too: each may have been executed, and says so when it goes again. */
static void what_is_in_doubt_together_goes_again(void **state)
{
    struct client_fixture *fixture = *state;
    static struct answers answers;
    fake_cluster_next(fixture->nodes, 0, (struct fake_step){.what = FAKE_GARBAGE});
    fake_cluster_next(fixture->nodes, 0,
                      (struct fake_step){.what = FAKE_FAIL, .status = RPC_UNKNOWN});
    submit_all(fixture, &answers);
    await_all(&answers);
    /* The second failure may hit the retry of the first, so a call takes up to three attempts. */
    size_t attempts = 0;
    for (int i = 0; i < CALLS; i++) {
        assert_in_range(answers.items[i].result.attempts, 1, 3);
        attempts += answers.items[i].result.attempts;
    }
    assert_true(attempts >= CALLS + 2);
    assert_int_equal(fake_cluster_commands(fixture->nodes), attempts);
}

/* The first never waits, and who waits for its answer does not wait for others. */
static void one_after_the_other_goes_alone(void **state)
{
    struct client_fixture *fixture = *state;
    for (int i = 0; i < 20; i++) {
        assert_int_equal(hf_deduct(fixture->client, "o", NULL), HF_OK);
    }
    assert_int_equal(fake_cluster_count(fixture->nodes), 20);
    for (size_t i = 0; i < 20; i++) {
        assert_string_equal(fake_cluster_request(fixture->nodes, i)->path,
                            "/holdfast.v1.Ledger/Deduct");
    }
}

/* Nodes that do not answer keep nobody from being sent. */
static void nobody_waits_for_ever(void **state)
{
    struct client_fixture *fixture = *state;
    static struct answers answers;
    hf_options options;
    hf_options_init(&options);
    options.endpoints = fake_cluster_address(fixture->nodes, 0);
    options.timeout_ms = PATIENT_MS;
    options.attempt_timeout_ms = 2500; /* ends the attempts that get no answer */
    hf_client_close(fixture->client);
    fixture->client = hf_client_open(&options);
    assert_non_null(fixture->client);
    fake_cluster_next(fixture->nodes, 0, (struct fake_step){.what = FAKE_HOLD});
    fake_cluster_next(fixture->nodes, 0, (struct fake_step){.what = FAKE_HOLD});
    fake_cluster_next(fixture->nodes, 0, (struct fake_step){.what = FAKE_HOLD});
    submit_all(fixture, &answers);
    await_all(&answers);
}

/* ---- reads of one stock ---- */

/* The nodes tell a stock's warehouse as its version. */
static void on_stock(void *user, hf_stock_list *list)
{
    struct answer *answer = user;
    struct answers *answers = answer->answers;
    pthread_mutex_lock(&answers->lock);
    assert_int_equal(list->verdict, HF_OK);
    assert_int_equal(list->items[0].stock.version, answer - answers->items + 1);
    assert_true(list->log_index > 0);
    answers->count++;
    pthread_cond_signal(&answers->changed);
    pthread_mutex_unlock(&answers->lock);
    hf_free(list);
}

/* Returns how many of the requests so far were a BatchGetStock. */
static size_t read_all(struct client_fixture *fixture, const hf_call_options *options)
{
    static struct answers answers;
    answers =
        (struct answers){.lock = PTHREAD_MUTEX_INITIALIZER, .changed = PTHREAD_COND_INITIALIZER};
    fake_cluster_pause(fixture->nodes);
    for (uint32_t i = 0; i < CALLS; i++) {
        const hf_stock_key key = {"sku", i + 1};
        answers.items[i].answers = &answers;
        assert_int_equal(
            hf_submit_get_stocks(fixture->client, &key, 1, options, on_stock, &answers.items[i]),
            0);
    }
    fake_cluster_resume(fixture->nodes);
    pthread_mutex_lock(&answers.lock);
    while (answers.count < CALLS) {
        pthread_cond_wait(&answers.changed, &answers.lock);
    }
    pthread_mutex_unlock(&answers.lock);
    size_t batches = 0;
    for (size_t i = 0; i < fake_cluster_count(fixture->nodes); i++) {
        batches += strstr(fake_cluster_request(fixture->nodes, i)->path, "BatchGetStock") != NULL;
    }
    return batches;
}

static void hear_of_limits(struct client_fixture *fixture, bool is_limited)
{
    fake_cluster_always(fixture->nodes, 0,
                        (struct fake_step){.what = FAKE_ANSWER, .is_limited = is_limited});
    assert_int_equal(hf_deduct(fixture->client, "o", NULL), HF_OK);
}

static void reads_that_wait_go_together(void **state)
{
    hear_of_limits(*state, false);
    assert_true(read_all(*state, NULL) > 0);
}

static void reads_that_are_refused_together_go_alone(void **state)
{
    struct client_fixture *fixture = *state;
    hear_of_limits(fixture, false);
    fake_cluster_always(fixture->nodes, 0, (struct fake_step){.what = FAKE_SINGLES});
    size_t batches = read_all(fixture, NULL);
    assert_true(batches > 0);
    assert_int_equal(fake_cluster_count(fixture->nodes), 1 + CALLS + batches);
}

static void reads_of_another_freshness_go_alone(void **state)
{
    hear_of_limits(*state, false);
    assert_int_equal(read_all(*state, &(hf_call_options){.min_log_index = 1}), 0);
    assert_int_equal(read_all(*state, &(hf_call_options){.consistency = HF_STALE}), 0);
}

/* A node would count them as one call, and as one of another method. */
static void reads_of_a_limited_caller_go_alone(void **state)
{
    struct client_fixture *fixture = *state;
    fake_cluster_always(fixture->nodes, 0,
                        (struct fake_step){.what = FAKE_ANSWER, .is_limited = true});
    assert_int_equal(read_all(fixture, NULL), 0); /* the very first ones, too */
    hear_of_limits(fixture, false);
    hear_of_limits(fixture, true);
    assert_int_equal(read_all(fixture, NULL), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(what_waits_goes_together),
        TEST(what_is_refused_together_goes_alone),
        TEST(what_is_in_doubt_together_goes_again),
        TEST(one_after_the_other_goes_alone),
        TEST(nobody_waits_for_ever),
        TEST(reads_that_wait_go_together),
        TEST(reads_that_are_refused_together_go_alone),
        TEST(reads_of_another_freshness_go_alone),
        TEST(reads_of_a_limited_caller_go_alone),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
