/* port_probes.c - see port_probes.h. */
#include "port_probes.h"

#include <inttypes.h>
#include <stdio.h>

#include "daemon/log.h"
#include "grpc/health/v1/health.pb-c.h"
#include "requests/cluster_guard.h"
#include "rpc/client.h"

#define INTERVAL_MS 250
/* The next durations are counted in stall timeouts. A probe that is late counts as failed, but it
 * may finish, so that a busy node need not accept a new connection. */
#define CONNECT_TIMEOUTS  2
#define DEADLINE_TIMEOUTS 3
#define BROKEN_TIMEOUTS   2 /* a shorter problem, as during a restart, is not reported */

static uint64_t timeout_ms(const struct port_probes *probes)
{
    return replica_stall_timeout_ms(core_replica(probes->peers->core));
}

static void on_client_closed(void *context)
{
    struct port_probes *probes = context;
    if (--probes->open_clients == 0 && probes->closed != NULL) {
        probes->closed(probes->closed_context);
    }
}

static void close_probe(struct port_probe *probe)
{
    if (probe->client != NULL) {
        rpc_client_close(probe->client, on_client_closed, probe->owner);
    }
    *probe = (struct port_probe){0};
}

/* Leaves the slot free if the address is invalid. */
static void open_probe(struct port_probes *probes, struct port_probe *probe, uint64_t id,
                       const char *address)
{
    const struct rpc_client_config config = {
        .address = address,
        .tls = probes->peers->certificates->client,
        .connect_timeout_ms = CONNECT_TIMEOUTS * timeout_ms(probes),
        .keepalive_ms = timeout_ms(probes),
    };
    struct error error;
    struct rpc_client *client = rpc_client_open(probes->loop, &config, &error);
    if (client != NULL) {
        *probe = (struct port_probe){
            .owner = probes, .client = client, .id = id, .worked_ms = uv_now(probes->loop)};
        snprintf(probe->address, sizeof probe->address, "%s", address);
        probes->open_clients++;
    }
}

static bool is_serving(struct bytes reply)
{
    Grpc__Health__V1__HealthCheckResponse *response =
        grpc__health__v1__health_check_response__unpack(NULL, reply.len, reply.data);
    if (response == NULL) {
        return false;
    }
    bool serving =
        response->status == GRPC__HEALTH__V1__HEALTH_CHECK_RESPONSE__SERVING_STATUS__SERVING;
    grpc__health__v1__health_check_response__free_unpacked(response, NULL);
    return serving;
}

static void on_outcome(void *context, const struct rpc_outcome *outcome)
{
    struct port_probe *probe = context;
    /* UNAVAILABLE comes from another node at that address, or from one that is closing its port. */
    bool is_reached = outcome->answered && outcome->status != RPC_UNAVAILABLE;
    probe->is_pending = false;
    probe->result = is_reached ? REACHABLE : UNREACHABLE;
    probe->serving_term =
        outcome->status == RPC_OK && is_serving(outcome->body) ? probe->asked_term : 0;
    if (is_reached) {
        probe->worked_ms = uv_now(probe->owner->loop);
    } else {
        error_set(&probe->problem, "%s", outcome->message);
    }
}

static void ask_if_due(struct port_probe *probe, uint64_t now_ms)
{
    const struct peers *peers = probe->owner->peers;
    uint64_t term = core_leader_id(peers->core) == probe->id ? core_term(peers->core) : 0;
    if (probe->is_pending ||
        (now_ms - probe->asked_ms < INTERVAL_MS && term == probe->asked_term)) {
        return;
    }
    char identity[GUARD_IDENTITY_BYTES];
    cluster_guard_format_identity(identity, core_cluster_id(peers->core),
                                  transport_incarnation(peers->transport, probe->id));
    const struct rpc_metadata metadata[] = {{RPC_EXPECT, identity},
                                            {"holdfast-health-service", "commands"}};
    probe->is_pending = true;
    probe->asked_ms = now_ms;
    probe->asked_term = term;
    rpc_client_call(probe->client, "/grpc.health.v1.Health/Check", (struct bytes){0},
                    now_ms + DEADLINE_TIMEOUTS * timeout_ms(probe->owner), metadata,
                    sizeof metadata / sizeof *metadata, on_outcome, probe);
}

static void check_timeouts(struct port_probe *probe, uint64_t now_ms)
{
    uint64_t timeout = timeout_ms(probe->owner);
    if (probe->is_pending && now_ms - probe->asked_ms >= timeout && probe->result != UNREACHABLE) {
        probe->result = UNREACHABLE;
        probe->serving_term = 0;
        error_set(&probe->problem, "%s: no answer in time", probe->address);
    }
    bool is_broken =
        probe->result == UNREACHABLE && now_ms - probe->worked_ms >= BROKEN_TIMEOUTS * timeout;
    if (is_broken && !probe->is_broken) {
        log_warning("client-port-unreachable", LOG_NUMBER("peer", probe->id),
                    LOG_TEXT("reason", probe->problem.text));
    } else if (!is_broken && probe->is_broken) {
        log_info("client-port-reachable", LOG_NUMBER("peer", probe->id));
    }
    probe->is_broken = is_broken;
}

/* Returns the address to probe, or NULL if the member is not probed. */
static const char *address_of(const struct peers *peers, const struct replica_member *member)
{
    bool is_wanted = member->role == REPLICA_VOTER || member->id == core_leader_id(peers->core);
    return is_wanted && transport_is_connected(peers->transport, member->id)
               ? transport_client_address(peers->transport, member->id)
               : NULL;
}

/* An open connection outlives a bad certificate or a new firewall rule. It therefore says nothing
 * about a new leader, to which the forwarder must connect, or once the forwarder has failed to. */
static bool must_reconnect(struct port_probes *probes, const struct port_probe *probe)
{
    const struct core *core = probes->peers->core;
    uint64_t failures = forwarder_connect_failures(probes->peers->forwarder);
    if (probe->id != core_leader_id(core) || probe->result != REACHABLE) {
        return false;
    }
    bool has_failed = failures != probes->seen_connect_failures;
    probes->seen_connect_failures = failures;
    return has_failed || probe->asked_term != core_term(core);
}

void port_probes_upkeep(struct port_probes *probes)
{
    struct core *core = probes->peers->core;
    struct replica_member members[LIMIT_NODES];
    size_t count = replica_members(core_replica(core), members, LIMIT_NODES);
    uint64_t now_ms = uv_now(probes->loop);
    struct peer_probes *results = fitness_probes(core);
    results->count = 0;
    /* Slot i belongs to member i. A membership change may therefore restart some probes. */
    for (size_t i = 0; i < LIMIT_NODES; i++) {
        struct port_probe *probe = &probes->items[i];
        const char *address = i < count ? address_of(probes->peers, &members[i]) : NULL;
        if (address == NULL || probe->id != members[i].id || strcmp(probe->address, address) != 0 ||
            must_reconnect(probes, probe)) {
            close_probe(probe);
        }
        if (address != NULL && probe->client == NULL) {
            open_probe(probes, probe, members[i].id, address);
        }
        if (probe->client == NULL) {
            continue;
        }
        ask_if_due(probe, now_ms);
        check_timeouts(probe, now_ms);
        if (probe->result != REACHABILITY_UNKNOWN) {
            results->ids[results->count] = probe->id;
            results->is_reached[results->count++] = probe->result == REACHABLE;
        }
    }
}

bool port_probes_leader_serves(const struct port_probes *probes)
{
    const struct core *core = probes->peers->core;
    for (size_t i = 0; i < LIMIT_NODES; i++) {
        const struct port_probe *probe = &probes->items[i];
        if (probe->client != NULL && probe->id == core_leader_id(core)) {
            return probe->serving_term == core_term(core);
        }
    }
    return false;
}

size_t port_probes_describe(const struct port_probes *probes, struct error *message)
{
    struct buffer text = {0};
    size_t count = 0;
    for (size_t i = 0; i < LIMIT_NODES; i++) {
        const struct port_probe *probe = &probes->items[i];
        if (probe->is_broken) {
            buffer_printf(&text, "%s node %" PRIu64 " (%s)", count++ > 0 ? " or" : "", probe->id,
                          probe->problem.text);
        }
    }
    if (count > 0) {
        error_set(message, "cannot reach the client port of%.*s", (int)text.len,
                  (const char *)text.data);
    }
    buffer_free(&text);
    return count;
}

void port_probes_close(struct port_probes *probes, void (*closed)(void *context), void *context)
{
    probes->closed = closed;
    probes->closed_context = context;
    probes->open_clients++;
    for (size_t i = 0; i < LIMIT_NODES; i++) {
        close_probe(&probes->items[i]);
    }
    on_client_closed(probes);
}
