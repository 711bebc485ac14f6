/* long_attempts.c - gives up long attempts whose node is silent. See long_attempts.h. */
#include "long_attempts.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "codec/method.h"

#define SCAN_INTERVAL_MS 25

struct long_attempt {
    TAILQ_ENTRY(long_attempt) link;
    struct long_attempts *attempts;
    struct rpc_request *request;
    const struct call *first;
    size_t count;
    size_t endpoint;
    uint64_t began_ms;
    uint32_t timeout_ms;
    rpc_callback done;
    void *context;
};

struct health_check {
    struct long_attempts *attempts;
    size_t endpoint;
};

static struct endpoint *endpoint_at(const struct long_attempts *attempts, size_t index)
{
    return &attempts->hints->connections->endpoints.items[index];
}

static uint64_t now_ms(const struct long_attempts *attempts)
{
    return uv_now(attempts->hints->connections->loop);
}

/* ---- silence ---- */

static void join_epoch(const struct long_attempts *attempts, struct endpoint *entry,
                       uint64_t since_ms)
{
    if (entry->epoch != attempts->epoch) {
        entry->epoch = attempts->epoch;
        entry->epoch_since_ms = since_ms;
    }
}

void long_attempts_learn(struct long_attempts *attempts, size_t index, uint64_t began_ms,
                         const struct rpc_outcome *outcome)
{
    struct endpoint *entry = endpoint_at(attempts, index);
    const char *hint = rpc_outcome_metadata(outcome, RPC_LEADER);
    if (hint != NULL) {
        entry->is_leader = false;
    }
    if (outcome->status != RPC_OK) {
        return;
    }
    const char *leader = hint != NULL ? hint : entry->address;
    if (strcmp(leader, attempts->leader) != 0) {
        snprintf(attempts->leader, sizeof attempts->leader, "%s", leader);
        attempts->epoch++;
    }
    join_epoch(attempts, entry, began_ms);
    entry->answered_ms = now_ms(attempts);
    /* After a hint, the first calls to the leader wait behind those that were forwarded. */
    size_t leader_index = endpoints_lookup(&attempts->hints->connections->endpoints, leader);
    if (leader_index != ENDPOINT_NONE) {
        join_epoch(attempts, endpoint_at(attempts, leader_index), now_ms(attempts));
        endpoint_at(attempts, leader_index)->is_leader = true;
    }
}

static bool has_kept_leader(const struct long_attempts *attempts, size_t index, uint64_t since_ms)
{
    const struct endpoint *entry = endpoint_at(attempts, index);
    return entry->epoch == attempts->epoch && entry->epoch_since_ms <= since_ms;
}

bool long_attempts_is_responsive(const struct long_attempts *attempts, size_t index,
                                 uint64_t began_ms, uint32_t timeout_ms)
{
    return has_kept_leader(attempts, index, began_ms) &&
           now_ms(attempts) < endpoint_at(attempts, index)->answered_ms + timeout_ms;
}

static void on_health(void *context, const struct rpc_outcome *outcome)
{
    struct health_check *check = context;
    struct endpoint *entry = endpoint_at(check->attempts, check->endpoint);
    if (outcome->status == RPC_OK && bytes_begin_with(outcome->body, HEALTH_SERVING)) {
        entry->answered_ms = now_ms(check->attempts);
    }
    entry->is_checking = false;
    endpoints_end(&check->attempts->hints->connections->endpoints, check->endpoint);
    free(check);
}

/* Unlike an HTTP/2 PING, a health check is not answered by a proxy in front of the node. */
static void check_health(const struct long_attempt *attempt)
{
    struct long_attempts *attempts = attempt->attempts;
    struct endpoint *entry = endpoint_at(attempts, attempt->endpoint);
    if (!entry->is_leader || entry->is_checking ||
        !has_kept_leader(attempts, attempt->endpoint, attempt->began_ms)) {
        return;
    }
    struct rpc_metadata metadata[HINTS_METADATA];
    size_t count = hints_metadata(attempts->hints, attempt->endpoint, metadata);
    struct health_check *check = memory_alloc(sizeof *check);
    *check = (struct health_check){attempts, attempt->endpoint};
    entry->is_checking = true;
    endpoints_begin(&attempts->hints->connections->endpoints, attempt->endpoint, now_ms(attempts));
    rpc_client_call(entry->connection, HEALTH_CHECK, bytes_of(NULL, 0),
                    now_ms(attempts) + attempt->timeout_ms, metadata, count, on_health, check);
}

static bool has_been_silent(const struct long_attempt *attempt, uint32_t duration_ms)
{
    return now_ms(attempt->attempts) >= attempt->began_ms + duration_ms &&
           !long_attempts_is_responsive(attempt->attempts, attempt->endpoint, attempt->began_ms,
                                        duration_ms);
}

static void give_up(const struct long_attempt *attempt)
{
    if (has_kept_leader(attempt->attempts, attempt->endpoint, attempt->began_ms)) {
        /* A silent leader is likely to be replaced. */
        endpoint_at(attempt->attempts, attempt->endpoint)->epoch = 0;
    }
    rpc_client_expire(attempt->request);
}

static bool is_abandoned(const struct long_attempt *attempt)
{
    const struct call *call = attempt->first;
    for (size_t i = 0; i < attempt->count; i++, call = call->next) {
        if (!call_is_abandoned(call)) {
            return false;
        }
    }
    return true;
}

static void scan(uv_timer_t *timer)
{
    struct long_attempts *attempts = timer->data;
    struct long_attempt *next;
    for (struct long_attempt *at = TAILQ_FIRST(&attempts->in_flight); at != NULL; at = next) {
        next = TAILQ_NEXT(at, link); /* ending an attempt removes no other one */
        if (has_been_silent(at, at->timeout_ms)) {
            give_up(at);
        } else if (is_abandoned(at)) {
            rpc_client_expire(at->request);
        } else if (has_been_silent(at, at->timeout_ms / 2)) {
            check_health(at);
        }
    }
    if (TAILQ_EMPTY(&attempts->in_flight)) {
        uv_timer_stop(timer);
    }
}

/* ---- attempts ---- */

static void on_done(void *context, const struct rpc_outcome *outcome)
{
    struct long_attempt *attempt = context;
    TAILQ_REMOVE(&attempt->attempts->in_flight, attempt, link);
    attempt->done(attempt->context, outcome);
    free(attempt);
}

void long_attempts_send(struct long_attempts *attempts, const struct attempt_request *request,
                        const struct rpc_metadata *metadata, size_t metadata_count)
{
    struct long_attempt *attempt = memory_alloc(sizeof *attempt);
    *attempt = (struct long_attempt){
        .attempts = attempts,
        .first = request->first,
        .count = request->count,
        .endpoint = request->endpoint,
        .began_ms = now_ms(attempts),
        .timeout_ms = request->timeout_ms,
        .done = request->done,
        .context = request->context,
    };
    TAILQ_INSERT_TAIL(&attempts->in_flight, attempt, link);
    attempt->request = rpc_client_call(endpoint_at(attempts, request->endpoint)->connection,
                                       request->path, request->message, request->deadline_ms,
                                       metadata, metadata_count, on_done, attempt);
    if (!uv_is_active((uv_handle_t *)&attempts->timer)) {
        int rc = uv_timer_start(&attempts->timer, scan, SCAN_INTERVAL_MS, SCAN_INTERVAL_MS);
        assert(rc == 0);
    }
}

void long_attempts_open(struct long_attempts *attempts, struct hints *hints)
{
    *attempts = (struct long_attempts){.hints = hints, .epoch = 1};
    TAILQ_INIT(&attempts->in_flight);
    int rc = uv_timer_init(hints->connections->loop, &attempts->timer);
    assert(rc == 0);
    attempts->timer.data = attempts;
}

void long_attempts_close(struct long_attempts *attempts)
{
    assert(TAILQ_EMPTY(&attempts->in_flight));
    uv_close((uv_handle_t *)&attempts->timer, NULL);
}
