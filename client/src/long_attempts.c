/* long_attempts.c - gives up long attempts whose node is silent. See long_attempts.h. */
#include "long_attempts.h"

#include <assert.h>
#include <stdlib.h>

#include "codec/method.h"

#define SCAN_INTERVAL_MS 25

struct long_attempt {
    TAILQ_ENTRY(long_attempt) link;
    struct long_attempts *attempts;
    struct rpc_request *request;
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

/* An earlier leader may be a follower by now, without having answered a command as one. */
static void set_leader(struct long_attempts *attempts, size_t index, uint64_t since_ms)
{
    for (size_t i = 0; i < attempts->hints->connections->endpoints.count; i++) {
        if (endpoint_at(attempts, i)->role == ENDPOINT_LEADS) {
            endpoint_at(attempts, i)->role = ENDPOINT_ROLE_UNKNOWN;
        }
    }
    endpoint_at(attempts, index)->role = ENDPOINT_LEADS;
    endpoint_at(attempts, index)->leads_since_ms = since_ms;
}

void long_attempts_learn(struct long_attempts *attempts, size_t index, uint64_t began_ms,
                         const struct rpc_outcome *outcome)
{
    struct endpoint *entry = endpoint_at(attempts, index);
    if (rpc_outcome_metadata(outcome, RPC_LEADER) != NULL) {
        entry->role = ENDPOINT_FORWARDS;
    } else if (outcome->status == RPC_OK) {
        if (entry->role != ENDPOINT_LEADS) {
            set_leader(attempts, index, began_ms);
        }
        entry->answered_ms = now_ms(attempts);
    }
}

static bool has_led_since(const struct endpoint *entry, uint64_t since_ms)
{
    return entry->role == ENDPOINT_LEADS && entry->leads_since_ms <= since_ms;
}

bool long_attempts_is_responsive(const struct long_attempts *attempts, size_t index,
                                 uint64_t began_ms, uint32_t timeout_ms)
{
    const struct endpoint *entry = endpoint_at(attempts, index);
    return has_led_since(entry, began_ms) && now_ms(attempts) < entry->answered_ms + timeout_ms;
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
    if (!has_led_since(entry, attempt->began_ms) || entry->is_checking) {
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
    struct endpoint *entry = endpoint_at(attempt->attempts, attempt->endpoint);
    if (has_led_since(entry, attempt->began_ms)) {
        entry->role = ENDPOINT_ROLE_UNKNOWN; /* a silent leader is likely to be replaced */
    }
    rpc_client_expire(attempt->request);
}

static void scan(uv_timer_t *timer)
{
    struct long_attempts *attempts = timer->data;
    struct long_attempt *next;
    for (struct long_attempt *at = TAILQ_FIRST(&attempts->in_flight); at != NULL; at = next) {
        next = TAILQ_NEXT(at, link); /* ending an attempt removes no other one */
        if (has_been_silent(at, at->timeout_ms)) {
            give_up(at);
        } else if (has_been_silent(at, at->timeout_ms / 2)) {
            check_health(at);
        }
    }
    if (TAILQ_EMPTY(&attempts->in_flight)) {
        uv_timer_stop(timer);
    }
}

/* ---- attempts ---- */

bool long_attempts_suit(const struct long_attempts *attempts, size_t index)
{
    return !attempts->hints->are_ignored && endpoint_at(attempts, index)->role != ENDPOINT_FORWARDS;
}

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
    attempts->hints = hints;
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
