/*
 * stand_in_client.c - libholdfast's calls on stocks and orders, over the ledger of
 * stand_in_ledger.h, so that the verbs can be tested without a cluster: what they print, what they
 * return, and what replay does with thousands of orders.
 *
 * Submissions are answered on a thread of its own, by default in the order in which they came, with
 * STAND_IN_SHUFFLE in a random one: no order is promised between calls in flight. With
 * STAND_IN_SLOW=MS a command that is waited for takes so long, and so does a node's look at its
 * state.
 *
 * It checks what the header asks of a caller, and aborts where that is broken.
 */
#include <assert.h>
#include <holdfast/holdfast.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "base/bytes.h"
#include "base/limits.h"
#include "stand_in.h"
#include "stand_in_ledger.h"

struct submission {
    hf_command
        *commands;      /* strings and lines are the caller's, who keeps them until the callback */
    hf_stock_key *keys; /* a read */
    size_t count;
    void *user;
    hf_results_callback on_results;
    hf_stock_callback on_stocks;
};

/* A power of two, as many as a client takes calls. */
#define QUEUE_LEN 16384

struct hf_client {
    pthread_mutex_t lock; /* of the ledger, too */
    pthread_cond_t changed;
    pthread_t thread;
    bool closing;
    int pausing;                         /* calls in stand_in_pause */
    struct submission *queue[QUEUE_LEN]; /* a ring */
    size_t queue_head;
    size_t queue_len;
    size_t under_way;
    size_t max_waiting;
    uint64_t random;
    struct stand_in_ledger ledger;
};

static __thread char last_error[256];

const char *hf_last_error(void)
{
    return last_error;
}

void hf_free(void *object)
{
    free(object);
}

/* What the caller must have kept: limits of one call. */
static void check_call(const hf_command *commands, size_t count)
{
    size_t lines = 0;
    assert(count >= 1 && count <= LIMIT_BATCH_COMMANDS);
    for (size_t i = 0; i < count; i++) {
        lines += commands[i].line_count;
    }
    assert(lines <= LIMIT_LINES);
    (void)lines;
}

static struct submission **queue_slot(hf_client *client, size_t position)
{
    return &client->queue[(client->queue_head + position) % QUEUE_LEN];
}

static struct submission *take_submission(hf_client *client)
{
    struct submission **first = queue_slot(client, 0);
    if (getenv("STAND_IN_SHUFFLE") != NULL) {
        client->random = client->random * UINT64_C(6364136223846793005) + 1442695040888963407u;
        struct submission **drawn = queue_slot(client, (client->random >> 33) % client->queue_len);
        struct submission *swapped = *first;
        *first = *drawn;
        *drawn = swapped;
    }
    struct submission *taken = *first;
    client->queue_head++;
    client->queue_len--;
    return taken;
}

static void *serve(void *argument)
{
    hf_client *client = argument;
    pthread_mutex_lock(&client->lock);
    while (!client->closing || client->queue_len > 0) {
        if (client->queue_len == 0) {
            pthread_cond_wait(&client->changed, &client->lock);
            continue;
        }
        struct submission *call = take_submission(client);
        hf_results *results =
            call->commands != NULL
                ? stand_in_answer_all(&client->ledger, call->commands, call->count)
                : NULL;
        hf_stock_list *list = call->keys != NULL
                                  ? stand_in_read_stocks(&client->ledger, call->keys, call->count)
                                  : NULL;
        client->under_way--;
        pthread_mutex_unlock(&client->lock);
        if (results != NULL) {
            call->on_results(call->user, results);
        } else {
            call->on_stocks(call->user, list);
        }
        free(call->commands);
        free(call->keys);
        free(call);
        pthread_mutex_lock(&client->lock);
    }
    pthread_mutex_unlock(&client->lock);
    return NULL;
}

void hf_options_init(hf_options *options)
{
    *options = (hf_options){.timeout_ms = 10000, .max_waiting = 16384};
}

hf_client *hf_client_open_tls(const hf_options *options, const hf_tls *tls)
{
    (void)tls;
    if (strchr(options->endpoints, ':') == NULL) {
        snprintf(last_error, sizeof last_error, "endpoint \"%s\" has no port", options->endpoints);
        return NULL;
    }
    hf_client *client = memory_zalloc(sizeof *client);
    client->max_waiting = options->max_waiting;
    assert(client->max_waiting <= QUEUE_LEN);
    stand_in_ledger_open(&client->ledger);
    pthread_mutex_init(&client->lock, NULL);
    pthread_cond_init(&client->changed, NULL);
    pthread_create(&client->thread, NULL, serve, client);
    return client;
}

hf_verdict hf_client_set_token(hf_client *client, const char *token)
{
    (void)client;
    (void)token;
    return HF_OK;
}

void hf_client_set_leader_hints(hf_client *client, bool follow)
{
    (void)client;
    (void)follow;
}

void hf_client_close(hf_client *client)
{
    if (client == NULL) {
        return;
    }
    pthread_mutex_lock(&client->lock);
    client->closing = true;
    pthread_cond_broadcast(&client->changed);
    while (client->pausing > 0) {
        pthread_cond_wait(&client->changed, &client->lock);
    }
    pthread_mutex_unlock(&client->lock);
    pthread_join(client->thread, NULL);
    stand_in_ledger_close(&client->ledger);
    pthread_mutex_destroy(&client->lock);
    pthread_cond_destroy(&client->changed);
    free(client);
}

static int enqueue(hf_client *client, struct submission *call)
{
    pthread_mutex_lock(&client->lock);
    bool full = client->under_way == client->max_waiting;
    if (!full) {
        *queue_slot(client, client->queue_len++) = call;
        client->under_way++;
        pthread_cond_signal(&client->changed);
    }
    pthread_mutex_unlock(&client->lock);
    return full ? HF_OVERLOADED : 0;
}

int hf_submit(hf_client *client, const hf_command *commands, size_t count,
              const hf_call_options *options, hf_results_callback callback, void *user)
{
    (void)options;
    check_call(commands, count);
    struct submission *call = memory_zalloc(sizeof *call);
    call->commands = memory_copy(commands, count * sizeof *commands);
    call->count = count;
    call->on_results = callback;
    call->user = user;
    return enqueue(client, call);
}

int hf_submit_requests(hf_client *client, const hf_request *requests, size_t count,
                       const hf_call_options *options, hf_results_callback callback, void *user)
{
    hf_command *commands = memory_alloc(count * sizeof *commands);
    for (size_t i = 0; i < count; i++) {
        commands[i] = requests[i].command;
    }
    int rc = hf_submit(client, commands, count, options, callback, user);
    free(commands);
    return rc;
}

int hf_submit_get_stocks(hf_client *client, const hf_stock_key *keys, size_t count,
                         const hf_call_options *options, hf_stock_callback callback, void *user)
{
    (void)options;
    struct submission *call = memory_zalloc(sizeof *call);
    call->keys = memory_copy(keys, count * sizeof *keys);
    call->count = count;
    call->on_stocks = callback;
    call->user = user;
    return enqueue(client, call);
}

hf_verdict hf_execute(hf_client *client, const hf_command *commands, size_t count,
                      const hf_call_options *options, hf_results **out)
{
    (void)options;
    check_call(commands, count);
    pthread_mutex_lock(&client->lock);
    *out = stand_in_answer_all(&client->ledger, commands, count);
    pthread_mutex_unlock(&client->lock);
    return (*out)->verdict;
}

bool stand_in_pause(hf_client *client)
{
    const struct timespec pause = {.tv_nsec = 10000000};
    const char *slow = getenv("STAND_IN_SLOW");
    bool open = true;
    pthread_mutex_lock(&client->lock);
    client->pausing++;
    for (int ms = slow != NULL ? atoi(slow) : 0; ms > 0 && open; ms -= 10) {
        pthread_mutex_unlock(&client->lock);
        nanosleep(&pause, NULL);
        pthread_mutex_lock(&client->lock);
        open = !client->closing;
    }
    client->pausing--;
    pthread_cond_broadcast(&client->changed);
    pthread_mutex_unlock(&client->lock);
    return open;
}

/* The call was under way: nobody knows. */
static hf_verdict close_call(hf_result *result)
{
    result->verdict = HF_CLOSED;
    result->may_have_executed = true;
    result->message = "the client was closed";
    result->request_id = "made-by-the-library";
    return HF_CLOSED;
}

/* One after the other: it can undo nothing. */
hf_verdict hf_execute_atomic(hf_client *client, const hf_request *requests, size_t count,
                             const char *request_id, int64_t requested_at_ms,
                             const hf_call_options *options, hf_results **out)
{
    (void)request_id;
    (void)requested_at_ms;
    hf_command *commands = memory_alloc(count * sizeof *commands);
    for (size_t i = 0; i < count; i++) {
        commands[i] = requests[i].command;
    }
    hf_verdict verdict = hf_execute(client, commands, count, options, out);
    free(commands);
    return verdict;
}

hf_verdict hf_call_request(hf_client *client, const hf_request *request,
                           const hf_call_options *options, hf_result **out)
{
    const hf_command *command = &request->command;
    (void)options;
    static const hf_failed_line failed = {"a\"b\n", 1, 5, 2, HF_INSUFFICIENT_STOCK};
    *out = memory_zalloc(sizeof **out);
    if (!stand_in_pause(client)) {
        return close_call(*out);
    }
    pthread_mutex_lock(&client->lock);
    stand_in_answer(&client->ledger, command, *out);
    pthread_mutex_unlock(&client->lock);
    (*out)->may_have_executed = (*out)->verdict == HF_OUTCOME_UNKNOWN;
    if ((*out)->verdict == HF_INSUFFICIENT_STOCK && command->kind == HF_RESERVE) {
        (*out)->failed_lines = &failed;
        (*out)->failed_line_count = 1;
    }
    return (*out)->verdict;
}

/* Placing lines is the ledger's: here every warehouse has everything. */
const hf_line *hf_backordered_lines(const hf_result *result, size_t *count)
{
    (void)result;
    *count = 0;
    return NULL;
}

/* Nobody has to wait, but where a fault says so. */
uint64_t hf_result_adjustment(const hf_result *result)
{
    return result->verdict == HF_AWAITS_APPROVAL ? 17 : 0;
}

uint64_t hf_result_adjustment_at(const hf_results *results, size_t at)
{
    return hf_result_adjustment(&results->items[at]);
}

const hf_line *hf_placed_lines(const hf_result *result, size_t *count)
{
    (void)result;
    *count = 0;
    return NULL;
}

const hf_line *hf_placed_lines_at(const hf_results *results, size_t at, size_t *count)
{
    (void)results;
    (void)at;
    *count = 0;
    return NULL;
}

const hf_line *hf_backordered_lines_at(const hf_results *results, size_t at, size_t *count)
{
    return hf_placed_lines_at(results, at, count);
}

hf_verdict hf_get_stocks(hf_client *client, const hf_stock_key *keys, size_t count,
                         const hf_call_options *options, hf_stock_list **out)
{
    pthread_mutex_lock(&client->lock);
    *out = stand_in_read_stocks(&client->ledger, keys, count);
    pthread_mutex_unlock(&client->lock);
    (*out)->age_ms = stand_in_age_ms(options);
    (*out)->log_index = stand_in_index(options);
    return HF_OK;
}

hf_verdict hf_get_stock(hf_client *client, const char *sku, uint32_t warehouse,
                        const hf_call_options *options, hf_stock_list **out)
{
    const hf_stock_key key = {sku, warehouse};
    hf_verdict verdict = hf_get_stocks(client, &key, 1, options, out);
    return verdict == HF_OK ? (*out)->items[0].verdict : verdict;
}

hf_verdict hf_list_stock(hf_client *client, uint32_t page_size, const char *page_token,
                         const hf_call_options *options, hf_stock_list **out)
{
    static char token[32];
    uint32_t first = page_token != NULL ? (uint32_t)atoi(page_token) : 0;
    /* A page is no older than the one before. */
    assert(first == 0 || !stand_in_is_stale(options) || options->min_log_index >= STALE_INDEX);
    uint32_t left = client->ledger.skus.count - first;
    uint32_t count = left < page_size ? left : page_size;
    hf_stock_key *keys = memory_alloc(count * sizeof *keys);
    for (uint32_t i = 0; i < count; i++) {
        keys[i].sku = id_table_text(&client->ledger.skus, first + i);
    }
    *out = stand_in_read_stocks(&client->ledger, keys, count);
    snprintf(token, sizeof token, "%u", first + count);
    (*out)->next_page_token = count < left ? token : "";
    (*out)->age_ms = stand_in_age_ms(options);
    (*out)->log_index = stand_in_index(options);
    free(keys);
    return HF_OK;
}

/* All of them: it knows no filter. */
hf_verdict hf_find_stock(hf_client *client, const hf_stock_filter *filter, uint32_t page_size,
                         const char *page_token, const hf_call_options *options,
                         hf_stock_list **out)
{
    (void)filter;
    return hf_list_stock(client, page_size, page_token, options, out);
}

hf_verdict hf_list_all_stock(hf_client *client, uint32_t page_size, const char *page_token,
                             const hf_call_options *options, hf_stock_list **out)
{
    return hf_list_stock(client, page_size, page_token, options, out);
}

hf_verdict hf_get_order(hf_client *client, const char *order_id, const hf_call_options *options,
                        hf_order **out)
{
    pthread_mutex_lock(&client->lock);
    hf_order_state state = stand_in_order_state(&client->ledger, order_id);
    pthread_mutex_unlock(&client->lock);
    *out = memory_zalloc(sizeof **out);
    (*out)->age_ms = stand_in_age_ms(options);
    (*out)->log_index = stand_in_index(options);
    (*out)->verdict = state != HF_STATE_NONE ? HF_OK : HF_ORDER_NOT_FOUND;
    (*out)->message = state != HF_STATE_NONE ? "done" : "no such order";
    (*out)->state = state;
    return (*out)->verdict;
}
