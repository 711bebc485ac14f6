/* sibling_check.c - see sibling_check.h. */
#include "sibling_check.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "core/membership/members.h"
#include "daemon/log.h"
#include "holdfast/v1/cluster.pb-c.h"
#include "rpc/client.h"
#include "tls/secret.h"

/* A checking node's refusals have this metadata, with the value "CLUSTER.PREDECESSOR". */
#define METADATA_CHECKING "holdfast-checking"
/* Those refusals and the status of a recovered cluster list the ids of its ancestors. */
#define METADATA_ANCESTORS "holdfast-ancestors"
/* That status also has the time of the recovery, and lists the members that have never connected.
 */
#define METADATA_RECOVERED "holdfast-recovered-ms"
#define METADATA_UNJOINED  "holdfast-unjoined"
/* Any node's status lists the successor whose fence an operator has lifted. */
#define METADATA_LIFTED "holdfast-lifted"
#define ITEM_FORMAT     "[%" PRIu64 "]"
#define TIMEOUT_MS      5000
#define INTERVAL_MS     250

/* ---- answers ---- */

static uint64_t parse_id(const char *text)
{
    return strtoull(text, NULL, 16);
}

static bool lists(const struct rpc_outcome *outcome, const char *name, uint64_t id)
{
    const char *list = rpc_outcome_metadata(outcome, name);
    char item[sizeof "[18446744073709551615]"];
    snprintf(item, sizeof item, ITEM_FORMAT, id);
    return list != nullptr && strstr(list, item) != nullptr;
}

static bool has_ancestor(const struct sibling_check_config *own, uint64_t cluster_id)
{
    bool is_found = cluster_id == own->predecessor_id;
    for (size_t i = 0; i < own->ancestry.count; i++) {
        is_found |= cluster_id == own->ancestry.cluster_ids[i];
    }
    return is_found;
}

/* Restores of an archive descend from each other if the archiver has seen the first. A drill may
 * run beside its predecessor. */
static bool is_sibling(const struct sibling_check_config *own, uint64_t cluster_id,
                       uint64_t predecessor_id, const struct rpc_outcome *outcome)
{
    if (predecessor_id == 0 || cluster_id == own->cluster_id) {
        return false;
    }
    if (cluster_id == own->predecessor_id) {
        return own->is_replacement;
    }
    bool is_related = has_ancestor(own, cluster_id) || has_ancestor(own, predecessor_id) ||
                      predecessor_id == own->cluster_id ||
                      lists(outcome, METADATA_ANCESTORS, own->cluster_id) ||
                      lists(outcome, METADATA_ANCESTORS, own->predecessor_id);
    for (size_t i = 0; i < own->ancestry.count; i++) {
        is_related |= lists(outcome, METADATA_ANCESTORS, own->ancestry.cluster_ids[i]);
    }
    return is_related;
}

/* Returns true if the answering node will dial this node and fence itself, as after a repeated
 * restore. A standby that has never connected does not count: the operator may have added this
 * machine before emptying its directory. */
static bool will_be_fenced(const struct sibling_check_config *own,
                           const Holdfast__V1__StatusResponse *sibling,
                           const struct rpc_outcome *outcome)
{
    const char *recovered = rpc_outcome_metadata(outcome, METADATA_RECOVERED);
    int64_t recovered_ms = recovered != NULL ? strtoll(recovered, NULL, 10) : 0;
    bool is_later = has_ancestor(own, parse_id(sibling->cluster_id)) ||
                    (recovered_ms > 0 && own->ancestry.recovered_ms > recovered_ms &&
                     !lists(outcome, METADATA_ANCESTORS, own->cluster_id));
    bool is_dialed = false;
    for (size_t i = 0; i < sibling->n_members; i++) {
        const Holdfast__V1__Member *member = sibling->members[i];
        is_dialed |= !lists(outcome, METADATA_UNJOINED, member->node_id) &&
                     member->node_id != sibling->node_id &&
                     strcmp(member->peer_address, own->peer_address) == 0;
    }
    return is_dialed && own->is_replacement && is_later;
}

static void read_status(struct sibling_probe *probe, const struct rpc_outcome *outcome)
{
    const struct sibling_check_config *own = &probe->owner->config;
    Holdfast__V1__StatusResponse *status =
        holdfast__v1__status_response__unpack(NULL, outcome->body.len, outcome->body.data);
    if (status == NULL) {
        error_set(&probe->problem, "its status is malformed");
        return;
    }
    uint64_t cluster_id = parse_id(status->cluster_id);
    /* A node whose fence was lifted never accepts the same successor again. */
    bool competes =
        lists(outcome, METADATA_LIFTED, own->cluster_id) ||
        (is_sibling(own, cluster_id, parse_id(status->predecessor_cluster_id), outcome) &&
         !will_be_fenced(own, status, outcome));
    if (competes && !status->fenced && status->removed_index == 0) {
        probe->sibling_id = cluster_id;
    }
    holdfast__v1__status_response__free_unpacked(status, NULL);
}

static void read_checking(struct sibling_probe *probe, const char *ids,
                          const struct rpc_outcome *outcome)
{
    const char *dot = strchr(ids, '.');
    if (dot != NULL &&
        is_sibling(&probe->owner->config, parse_id(ids), parse_id(dot + 1), outcome)) {
        probe->sibling_id = parse_id(ids);
        probe->is_checking = true;
    }
}

static void on_outcome(void *context, const struct rpc_outcome *outcome)
{
    struct sibling_probe *probe = context;
    const char *checking = rpc_outcome_metadata(outcome, METADATA_CHECKING);
    probe->is_pending = false;
    probe->has_ended = true;
    probe->sibling_id = 0;
    probe->is_checking = false;
    probe->problem = (struct error){0};
    if (outcome->status == RPC_OK) {
        read_status(probe, outcome);
    } else if (checking != NULL) {
        read_checking(probe, checking, outcome);
    } else if (!outcome->answered || outcome->status != RPC_UNAVAILABLE) {
        /* An empty node, and one that has yielded, answer UNAVAILABLE. */
        error_set(&probe->problem, "%s", outcome->message);
    }
}

/* ---- calls ---- */

static void ask_if_due(struct sibling_probe *probe)
{
    const struct sibling_check_config *config = &probe->owner->config;
    uv_update_time(config->loop); /* the start may have taken longer than the timeout */
    uint64_t now_ms = uv_now(config->loop);
    if (probe->is_pending || (probe->has_ended && now_ms - probe->asked_ms < INTERVAL_MS)) {
        return;
    }
    struct bytes token =
        config->callers != NULL ? callers_admin_token(config->callers) : (struct bytes){0};
    struct buffer bearer = {0};
    buffer_append_bytes(&bearer, BYTES_LITERAL("Bearer "));
    buffer_append_bytes(&bearer, token);
    buffer_append(&bearer, "", 1);
    const struct rpc_metadata authorization = {"authorization", (const char *)bearer.data};
    probe->is_pending = true;
    probe->asked_ms = now_ms;
    rpc_client_call(probe->client, "/holdfast.v1.Cluster/Status", (struct bytes){0},
                    now_ms + TIMEOUT_MS, &authorization, token.len > 0 ? 1 : 0, on_outcome, probe);
    secret_free(&bearer);
}

static void on_client_closed(void *context)
{
    struct sibling_check *check = context;
    if (--check->open_clients == 0 && check->closed != NULL) {
        check->closed(check->closed_context);
    }
}

static void stop_asking(struct sibling_check *check)
{
    for (size_t i = 0; i < LIMIT_NODES; i++) {
        if (check->probes[i].client != NULL) {
            rpc_client_close(check->probes[i].client, on_client_closed, check);
            check->probes[i].client = NULL;
        }
    }
}

bool sibling_check_start(struct sibling_check *check, const struct sibling_check_config *config,
                         struct error *error)
{
    if (config->predecessor_id == 0 || config->options->join_count == 0) {
        return true;
    }
    *check = (struct sibling_check){.state = SIBLING_CHECK_CHECKING, .config = *config};
    error_set(&check->refusal, "this node is starting, and is checking that no other recovery of "
                               "its ledger is running; nothing was executed, try again");
    for (size_t i = 0; i < config->options->join_count; i++) {
        const struct rpc_client_config client = {.address = config->options->join_addresses[i],
                                                 .tls = config->tls,
                                                 .connect_timeout_ms = TIMEOUT_MS};
        check->probes[i] = (struct sibling_probe){
            .owner = check,
            .address = client.address,
            .client = rpc_client_open(config->loop, &client, error),
        };
        if (check->probes[i].client == NULL) {
            return error_wrap(error, "--join");
        }
        check->open_clients++;
    }
    return true;
}

void sibling_check_close(struct sibling_check *check, void (*closed)(void *context), void *context)
{
    stop_asking(check);
    check->closed = closed;
    check->closed_context = context;
    if (check->open_clients == 0) {
        closed(context);
    }
}

/* ---- the decision ---- */

/* Returns the probe of the sibling that takes precedence over this node, or NULL. */
static const struct sibling_probe *find_winner(const struct sibling_check *check)
{
    const struct sibling_probe *winner = NULL;
    for (size_t i = 0; i < check->config.options->join_count; i++) {
        const struct sibling_probe *probe = &check->probes[i];
        if (probe->sibling_id != 0 && !probe->is_checking) {
            return probe;
        }
        uint64_t lowest_id = winner != NULL ? winner->sibling_id : check->config.cluster_id;
        if (probe->sibling_id != 0 && probe->sibling_id < lowest_id) {
            winner = probe;
        }
    }
    return winner;
}

static void yield_to(struct sibling_check *check, const struct sibling_probe *winner)
{
    check->state = SIBLING_CHECK_YIELDED;
    check->yielded_to_id = winner->sibling_id;
    error_set(&check->refusal,
              "this node does not serve, because cluster %016" PRIx64 " at %s is a copy of "
              "the same ledger, and both would sell the same units. To join it, stop this node, "
              "empty its data directory, start it, and run `holdfast cluster add ID PEER_ADDRESS "
              "--node %s` with an unused id. To serve from this directory instead, stop that "
              "cluster's nodes, and restart this node",
              winner->sibling_id, winner->address, check->config.options->advertise_client);
    log_error("yielded", LOG_TEXT("message", check->refusal.text));
}

static bool has_all_results(const struct sibling_check *check)
{
    bool has_all = true;
    for (size_t i = 0; i < check->config.options->join_count; i++) {
        has_all &= check->probes[i].has_ended && !check->probes[i].is_checking;
    }
    return has_all;
}

static void pass(struct sibling_check *check)
{
    for (size_t i = 0; i < check->config.options->join_count; i++) {
        const struct sibling_probe *probe = &check->probes[i];
        if (probe->problem.text[0] != '\0') {
            log_warning("join-unchecked", LOG_TEXT("address", probe->address),
                        LOG_TEXT("reason", probe->problem.text),
                        LOG_TEXT("message", "cannot check that no other recovery of this ledger is "
                                            "running at this address; make sure that none is"));
        }
    }
    check->state = SIBLING_CHECK_PASSED;
    stop_asking(check);
}

void sibling_check_upkeep(struct sibling_check *check)
{
    if (check->probes[0].client == NULL) {
        return;
    }
    const struct sibling_probe *winner = find_winner(check);
    if (winner != NULL && winner->sibling_id != check->yielded_to_id) {
        yield_to(check, winner);
    }
    /* A checking winner may still yield, so the refusal is final only once a sibling serves. */
    if (winner != NULL && !winner->is_checking) {
        stop_asking(check);
    } else if (check->state == SIBLING_CHECK_CHECKING && has_all_results(check)) {
        pass(check);
    } else {
        for (size_t i = 0; i < check->config.options->join_count; i++) {
            ask_if_due(&check->probes[i]);
        }
    }
}

/* ---- what other nodes see ---- */

static void set_list(struct rpc_call *call, const char *name, const uint64_t *ids, size_t count)
{
    struct buffer list = {};
    for (size_t i = 0; i < count; i++) {
        buffer_printf(&list, ITEM_FORMAT, ids[i]);
    }
    if (count > 0) {
        buffer_append(&list, "", 1);
        rpc_call_set_metadata(call, name, (const char *)list.data);
    }
    buffer_free(&list);
}

void sibling_check_describe(struct rpc_call *status_call, const struct core *core,
                            const struct fence *fence)
{
    set_list(status_call, METADATA_LIFTED, &fence->successor_id, fence->is_lifted ? 1 : 0);
    const struct ancestry ancestry = ancestry_of(core);
    if (ancestry.count == 0) {
        return;
    }
    set_list(status_call, METADATA_ANCESTORS, ancestry.cluster_ids, ancestry.count);
    char time[sizeof "-9223372036854775808"];
    snprintf(time, sizeof time, "%" PRId64, ancestry.recovered_ms);
    rpc_call_set_metadata(status_call, METADATA_RECOVERED, time);

    struct replica_member members[LIMIT_NODES];
    size_t count = replica_members(core_replica(core), members, LIMIT_NODES);
    uint64_t unjoined[LIMIT_NODES];
    size_t unjoined_count = 0;
    for (size_t i = 0; i < count; i++) {
        if (!core_has_joined(core, members[i].id)) {
            unjoined[unjoined_count++] = members[i].id;
        }
    }
    set_list(status_call, METADATA_UNJOINED, unjoined, unjoined_count);
}

bool sibling_check_admits(const struct sibling_check *check, struct rpc_call *call,
                          const struct rpc_request_target *target, struct rpc_denial *denial)
{
    if (check->state == SIBLING_CHECK_PASSED || target->method == SIZE_MAX) {
        return true;
    }
    if (check->state == SIBLING_CHECK_CHECKING) {
        char ids[sizeof "0123456789abcdef.0123456789abcdef"];
        snprintf(ids, sizeof ids, "%016" PRIx64 ".%016" PRIx64, check->config.cluster_id,
                 check->config.predecessor_id);
        rpc_call_set_metadata(call, METADATA_CHECKING, ids);
        set_list(call, METADATA_ANCESTORS, check->config.ancestry.cluster_ids,
                 check->config.ancestry.count);
    }
    denial->status = RPC_UNAVAILABLE;
    denial->why = check->refusal;
    return false;
}
