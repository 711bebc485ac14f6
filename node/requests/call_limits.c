/*
 * call_limits.c - limits each caller's rate of calls and number of concurrent calls.
 *
 * Each caller has an account, which holds a token bucket and an in-flight count for each of its
 * limits. The accounts are kept in a set-associative table, keyed by a hash of the user name or
 * address. A new caller evicts the least recently used account of its set that has no calls in
 * flight.
 *
 * Errors from reading a user's limits are handled by node_check_state_read.
 */
#include "call_limits.h"

#include <inttypes.h>
#include <stdlib.h>

#include "access/callers.h"
#include "base/hash.h"
#include "core/waiting.h"
#include "fatal.h"
#include "peers.h"
#include "services/service.h"
#include "token_bucket.h"

/* The table has one slot for each possible connection. A slot takes about 400 bytes, but occupies
 * physical memory only once it is used. */
#define SETS 512
#define WAYS 8

/* The cost of one call in tokens. The token bucket was designed to count bytes, and its minimum
 * rate is 1,024 tokens per second. With this cost, that minimum is one call per second. */
#define TOKENS_PER_CALL 1024u
static_assert((uint64_t)LIMIT_CALL_RATE * TOKENS_PER_CALL <= 1u << 30,
              "a bucket holds the largest burst");

#define ALL_METHODS SIZE_MAX

struct limit {
    size_t method; /* index in the service's method table, or ALL_METHODS */
    uint32_t per_second;
    struct token_bucket bucket;
    uint32_t at_once; /* maximum calls in flight; 0 means unlimited */
    uint32_t in_flight;
};

struct account {
    struct hash128 key;
    bool is_used;
    bool has_loaded_limits;         /* true once a user's limits have been loaded from the ledger */
    uint64_t users_changed_at_load; /* facts.users_changed at the time of that load */
    uint64_t last_ms;
    uint32_t calls; /* number of calls in flight */
    uint32_t count; /* number of entries in `limits` */
    struct limit limits[LIMIT_CALL_LIMITS];
};

struct call_limits {
    const struct peers *peers;
    const struct service *service;
    uv_loop_t *loop;
    struct ledger_limit per_address; /* the limit per address; all zero if there is none */
    size_t methods[LEDGER_FIRST_INTERNAL_KIND]; /* method index for each command kind */
    struct account accounts[SETS][WAYS];
};

/* ---- identifying the caller ---- */

/* Returns the authenticated user, or NULL if the caller is anonymous or access control is off. */
static const struct caller *user_of(const struct rpc_call *call)
{
    const struct caller *caller = rpc_call_caller(call);
    bool is_user =
        caller != NULL && caller->name[0] != '\0' && strcmp(caller->name, ANONYMOUS_NAME) != 0;
    return is_user ? caller : NULL;
}

/*
 * Returns the original client's address if another node forwarded the call, and otherwise NULL.
 *
 * The metadata is trusted only if it comes from a node, because a client could forge it to be
 * counted as another caller. A node is recognized by its certificate. If TLS is not required, a
 * caller also counts as a node if its host has a connection to this node's peer port.
 */
static const char *forwarded_for(const struct peers *peers, const struct rpc_call *call)
{
    const char *client = rpc_call_metadata(call, METADATA_FORWARDED);
    bool is_from_node =
        client != NULL &&
        (rpc_call_is_from_node(call) ||
         (peers->options->tls != TLS_STEP_REQUIRE &&
          transport_has_incoming_from_host(peers->transport, rpc_call_origin(call))));
    return is_from_node ? client : NULL;
}

uint32_t call_queue_key(const struct peers *peers, const struct rpc_call *call)
{
    const struct caller *user = user_of(call);
    const char *client = forwarded_for(peers, call);
    struct bytes who;
    if (user != NULL) {
        who = bytes_of_string(user->name);
    } else if (client != NULL) {
        who = bytes_of_string(client);
    } else {
        who = bytes_of_string(rpc_call_origin(call));
    }
    /* The key selects a queue (core/waiting.h). Key 0 is reserved for the cluster's own commands,
     * so the keys of clients start at 1. */
    return (uint32_t)(1 + hash128_of(who).low % (WAITING_LANES - 1));
}

/* ---- accounts ---- */

/* Finds or creates an account. `kind` is 'u' if `who` is a user name, and 'a' if it is an address.
 * Returns NULL if every slot of the set belongs to a caller with calls in flight. */
static struct account *find_account(struct call_limits *limits, char kind, const char *who,
                                    uint64_t now_ms)
{
    struct hash128 key = hash128_of(bytes_of_string(who));
    /* Mix in the kind, so that a user and an address with the same text get different accounts. */
    key.high ^= (uint64_t)kind;
    struct account *set = limits->accounts[key.low % SETS];
    struct account *victim = NULL;
    for (size_t i = 0; i < WAYS; i++) {
        struct account *at = &set[i];
        if (at->is_used && at->key.low == key.low && at->key.high == key.high) {
            at->last_ms = now_ms;
            return at;
        }
        if (at->calls == 0 && (victim == NULL || at->last_ms < victim->last_ms)) {
            victim = at;
        }
    }
    if (victim != NULL) {
        *victim = (struct account){.key = key, .is_used = true, .last_ms = now_ms};
    }
    return victim;
}

/* Returns the index of the method with this name, or ALL_METHODS if the name is empty or unknown.
 */
static size_t method_by_name(const struct call_limits *limits, struct bytes name)
{
    const struct service *service = limits->service;
    if (name.len == 0) {
        return ALL_METHODS;
    }
    for (size_t i = 0; i < service->method_count; i++) {
        const char *own = strrchr(service->info[i].path, '/') + 1;
        if (bytes_equal(name, bytes_of_string(own))) {
            return i;
        }
    }
    return ALL_METHODS;
}

/* Builds a limit from its definition. `before` is the account with its old limits. If an old limit
 * covered the same method, the new limit inherits its calls in flight and its used tokens. */
static struct limit make_limit(const struct call_limits *limits, const struct account *before,
                               const struct ledger_limit *from)
{
    uint32_t burst = from->burst != 0 ? from->burst : from->per_second;
    struct limit limit = {
        .method = method_by_name(limits, from->method),
        .per_second = from->per_second,
        .bucket = token_bucket_of((uint64_t)from->per_second * TOKENS_PER_CALL,
                                  (uint64_t)burst * TOKENS_PER_CALL),
        .at_once = from->at_once,
    };
    for (uint32_t i = 0; i < before->count; i++) {
        if (before->limits[i].method == limit.method) {
            limit.in_flight = before->limits[i].in_flight;
            limit.bucket.full_ns = before->limits[i].bucket.full_ns;
        }
    }
    return limit;
}

static void set_limits(const struct call_limits *limits, struct account *account,
                       const struct ledger_limit *from, uint32_t count)
{
    const struct account before = *account;
    account->count = count;
    for (uint32_t i = 0; i < count; i++) {
        account->limits[i] = make_limit(limits, &before, &from[i]);
    }
}

/* Reloads a user's limits from the ledger if any user has changed. The previous limits stay in
 * effect while the ledger cannot be read. */
static void load_limits(const struct call_limits *limits, struct account *account, const char *name)
{
    const struct applier *applier = core_applier(limits->peers->core);
    struct ledger_limit own[LIMIT_CALL_LIMITS] = {0};
    struct user_record user;
    struct error error = {.text = "cannot decode a user's limits"};
    bool found;
    if (account->has_loaded_limits &&
        account->users_changed_at_load == applier->facts.users_changed) {
        return;
    }
    struct ledger *ledger = node_readable_ledger(limits->peers->core);
    if (ledger == NULL) {
        return;
    }
    bool is_read = ledger_get_user(ledger, bytes_of_string(name), &user, &found, &error) &&
                   (!found || ledger_limits_read(&user.limits, own));
    if (!node_check_state_read(limits->peers->core, is_read, &error)) {
        return;
    }
    account->has_loaded_limits = true;
    account->users_changed_at_load = applier->facts.users_changed;
    set_limits(limits, account, own, found ? user.limits.count : 0);
}

/* Returns the account that the call is charged to, or NULL if there is none:
 * - An administrator, or a user who has limits, is charged to that user's account.
 * - Any other caller is charged to the account of its address, if the options set a limit by
 *   address. A forwarded call is never charged by address. */
static struct account *account_of(struct call_limits *limits, const struct rpc_call *call)
{
    const struct caller *user = user_of(call);
    uint64_t now_ms = uv_now(limits->loop);
    struct account *account = NULL;
    if (user != NULL) {
        account = find_account(limits, 'u', user->name, now_ms);
        if (account != NULL) {
            load_limits(limits, account, user->name);
        }
        if ((account != NULL && account->count > 0) || caller_may_all(user, NEED_ADMIN)) {
            return account;
        }
    }
    const struct ledger_limit *address_limit = &limits->per_address;
    if ((address_limit->per_second == 0 && address_limit->at_once == 0) ||
        forwarded_for(limits->peers, call) != NULL) {
        return NULL;
    }
    account = find_account(limits, 'a', rpc_call_origin(call), now_ms);
    if (account != NULL && account->count == 0) {
        set_limits(limits, account, address_limit, 1);
    }
    return account;
}

/* ---- calls ---- */

static const char *name_of_method(const struct call_limits *limits, size_t method)
{
    return method == ALL_METHODS ? "" : strrchr(limits->service->info[method].path, '/') + 1;
}

static bool refuse(const struct call_limits *limits, const struct limit *limit,
                   bool is_concurrency_limit, struct error *error)
{
    const char *name = name_of_method(limits, limit->method);
    const char *verb = is_concurrency_limit ? "have" : "send";
    uint32_t maximum = is_concurrency_limit ? limit->at_once : limit->per_second;
    const char *space = name[0] != '\0' ? " " : "";
    const char *unit = is_concurrency_limit ? "in flight" : "per second";
    return error_set(error,
                     "limit reached: this caller may %s %" PRIu32
                     " %s%scalls %s; nothing was executed, try again later",
                     verb, maximum, name, space, unit);
}

static bool applies_to(const struct limit *limit, size_t method)
{
    return limit->method == ALL_METHODS || limit->method == method;
}

static uint64_t now_ns(void)
{
    return uv_hrtime();
}

/* Returns the milliseconds until the rate limit allows another call, or 0 if it does now. */
static uint64_t rate_wait_ms(const struct limit *limit)
{
    uint64_t wait_ns = limit->per_second != 0 ? token_bucket_wait_ns(&limit->bucket, now_ns()) : 0;
    return (wait_ns + 999999) / 1000000;
}

/* Returns true if the account's limits allow another call of `method`. Otherwise *wait_ms is the
 * delay before a retry, or 0 if the delay is unknown. */
static bool is_within_limits(const struct call_limits *limits, const struct account *account,
                             size_t method, uint64_t *wait_ms, struct error *error)
{
    *wait_ms = 0;
    for (uint32_t i = 0; i < account->count; i++) {
        const struct limit *limit = &account->limits[i];
        if (!applies_to(limit, method)) {
            continue;
        }
        if (limit->at_once != 0 && limit->in_flight >= limit->at_once) {
            return refuse(limits, limit, true, error);
        }
        *wait_ms = rate_wait_ms(limit);
        if (*wait_ms > 0) {
            return refuse(limits, limit, false, error);
        }
    }
    return true;
}

bool call_limits_begin_call(struct call_limits *limits, struct rpc_call *call, size_t method,
                            struct rpc_denial *denial)
{
    const struct service_method *info = &limits->service->info[method];
    /* Only methods of the Ledger service are limited. may_defer_authorization serves to recognize
     * them, because exactly those methods have the flag. */
    struct account *account = info->may_defer_authorization ? account_of(limits, call) : NULL;
    if (account == NULL || account->count == 0) {
        return true;
    }
    uint64_t wait_ms;
    /* This header tells the client that it is subject to call limits, so that the client does
     * not combine its reads into batches. */
    rpc_call_set_metadata(call, RPC_LIMITED_MARK, "1");
    if (!is_within_limits(limits, account, method, &wait_ms, &denial->why)) {
        denial->status = RPC_RESOURCE_EXHAUSTED;
        rpc_call_set_retry_delay(call, wait_ms);
        return false;
    }
    for (uint32_t i = 0; i < account->count; i++) {
        struct limit *limit = &account->limits[i];
        if (applies_to(limit, method)) {
            token_bucket_take(&limit->bucket, now_ns(), TOKENS_PER_CALL);
            limit->in_flight++;
        }
    }
    account->calls++;
    rpc_call_set_account(call, account);
    return true;
}

/* Records that a call has ended. `in_flight` may already be 0, because a limit that was added after
 * the call began has not counted the call. */
void call_limits_end_call(void *context, size_t method)
{
    struct account *account = context;
    account->calls--;
    for (uint32_t i = 0; i < account->count; i++) {
        struct limit *limit = &account->limits[i];
        if (applies_to(limit, method) && limit->in_flight > 0) {
            limit->in_flight--;
        }
    }
}

void call_limits_charge_lookups(const struct rpc_call *call, uint32_t lookups)
{
    struct account *account = rpc_call_account(call);
    if (account == NULL || lookups <= LIMIT_LOOKUPS_PER_CALL) {
        return;
    }
    size_t extra_calls = (lookups - 1) / LIMIT_LOOKUPS_PER_CALL;
    for (uint32_t i = 0; i < account->count; i++) {
        struct limit *limit = &account->limits[i];
        if (applies_to(limit, rpc_call_method(call))) {
            token_bucket_take(&limit->bucket, now_ns(), extra_calls * TOKENS_PER_CALL);
        }
    }
}

/* ---- Execute ---- */

/* An Execute call carries a batch of commands. For rate limits, each command counts as one call of
 * the corresponding method. */
struct call_batch call_batch_of(const struct call_limits *limits, const struct rpc_call *call)
{
    return (struct call_batch){.limits = limits, .account = rpc_call_account(call)};
}

bool call_batch_count(void *context, enum ledger_command_kind kind, struct error *error)
{
    struct call_batch *batch = context;
    const struct account *account = batch->account;
    if (account == NULL) {
        return true;
    }
    for (uint32_t i = 0; i < account->count; i++) {
        const struct limit *limit = &account->limits[i];
        if (!applies_to(limit, batch->limits->methods[kind]) || limit->per_second == 0) {
            continue;
        }
        /* Check each per-method limit once, at the first command that it covers. The limit on all
         * methods was already checked for the Execute call itself. */
        bool is_first = batch->counts[i]++ == 0;
        batch->wait_ms = is_first && limit->method != ALL_METHODS ? rate_wait_ms(limit) : 0;
        if (batch->wait_ms > 0) {
            return refuse(batch->limits, limit, false, error);
        }
    }
    return true;
}

void call_batch_charge(const struct call_batch *batch)
{
    struct account *account = batch->account;
    if (account == NULL) {
        return;
    }
    for (uint32_t i = 0; i < account->count; i++) {
        struct limit *limit = &account->limits[i];
        size_t calls = batch->counts[i];
        if (limit->method == ALL_METHODS && calls > 0) {
            calls--; /* the Execute call itself has already been charged */
        }
        token_bucket_take(&limit->bucket, now_ns(), calls * TOKENS_PER_CALL);
    }
}

/* ---- creation ---- */

struct call_limits *call_limits_new(const struct peers *peers, const struct service *service,
                                    uv_loop_t *loop)
{
    const struct node_options *options = peers->options;
    if (!options->access && options->call_rate == 0 && options->calls_at_once == 0) {
        return NULL;
    }
    struct call_limits *limits = memory_zalloc(sizeof *limits);
    limits->peers = peers;
    limits->service = service;
    limits->loop = loop;
    limits->per_address.per_second = (uint32_t)options->call_rate;
    limits->per_address.at_once = (uint32_t)options->calls_at_once;
    for (size_t i = 0; i < service->method_count; i++) {
        if (service->info[i].command != 0) {
            limits->methods[service->info[i].command] = i;
        }
    }
    return limits;
}

void call_limits_free(struct call_limits *limits)
{
    free(limits);
}
