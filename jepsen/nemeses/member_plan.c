/*
 * member_plan.c - adds and removes nodes with these calls:
 *
 *   join    nodes_add, hf_add_server, nodes_start, hf_promote_server
 *   leave   hf_remove_server (after hf_transfer_leadership for the leader), nodes_wipe
 *
 * The membership calls are idempotent: they return HF_OK if the change has already been made. An
 * interrupted step can therefore simply be retried.
 *
 * The run ends with an error if a disk or process cannot be created. It also ends if a cluster
 * without faults does not complete the plan within MEMBER_PLAN_FINISH_MS. That case points to a bug
 * in Holdfast, not in the testbed.
 */
#include "member_plan.h"

#include <assert.h>
#include <poll.h>
#include <stdio.h>

#include "clock.h"

#define CALL_TIMEOUT_MS      1000
#define RETRY_DELAY_MS       50
#define RUN_AFTER_REMOVAL_MS 2000
#define RUN_AS_STANDBY_MS    2000

bool member_plan_has_hosts(struct nemesis_context *context, uint32_t joins, struct buffer *value)
{
    bool has_hosts = nodes_last(context->nodes) + joins <= nodes_max_id(context->nodes);
    if (!has_hosts) {
        buffer_printf(value, "{:left-out \"there is no host for another node\"}");
    }
    return has_hosts;
}

static void add_step(struct member_plan *plan, bool joins, uint32_t id)
{
    assert(plan->count < MEMBER_PLAN_STEPS);
    plan->steps[plan->count].joins = joins;
    plan->steps[plan->count++].id = id;
}

void member_plan_join(struct member_plan *plan)
{
    add_step(plan, true, 0);
}

void member_plan_leave(struct member_plan *plan, uint32_t id)
{
    add_step(plan, false, id);
}

/* Returns true if the cluster accepted the call. Otherwise saves the error message in the plan.
 * Frees `answer`. */
static bool was_accepted(struct member_plan *plan, hf_verdict verdict, hf_membership *answer)
{
    if (verdict != HF_OK) {
        snprintf(plan->refusal, sizeof plan->refusal, "%s", answer->message);
    }
    hf_free(answer);
    return verdict == HF_OK;
}

static const hf_call_options call_options = {.timeout_ms = CALL_TIMEOUT_MS};

/* Attempts a join, and sets *done if it is complete. If *id is 0, first creates the node and
 * stores its id. Returns false only on a testbed error. If the cluster refuses a call, returns
 * true without setting *done, and the next attempt continues from there. */
static bool try_join(struct nemesis_context *context, struct member_plan *plan, uint32_t *id,
                     bool *done, struct error *error)
{
    hf_membership *answer;
    if (*id == 0) {
        *id = nodes_add(context->nodes, error);
        if (*id == 0) {
            return false;
        }
    }
    hf_client *client = nodes_operator(context->nodes, error);
    if (client == NULL) {
        return false;
    }
    if (nodes_joining(context->nodes) != *id) {
        hf_verdict verdict = hf_add_server(client, *id, nodes_peer_address(context->nodes, *id),
                                           &call_options, &answer);
        if (!was_accepted(plan, verdict, answer)) {
            return true;
        }
        /* Another nemesis may already have started the node. */
        if (nodes_state(context->nodes, *id) == NODE_DOWN &&
            !nodes_start(context->nodes, *id, error)) {
            return false;
        }
        nodes_set_joining(context->nodes, *id);
    }
    if (plan->promote_at_ms == 0) {
        if (nodes_applied_index(context->nodes, *id) == 0) {
            snprintf(plan->refusal, sizeof plan->refusal, "it has applied no log entry");
            return true;
        }
        plan->promote_at_ms = clock_now_ms() + RUN_AS_STANDBY_MS;
    }
    if (clock_now_ms() < plan->promote_at_ms) {
        return true;
    }
    hf_verdict verdict = hf_promote_server(client, *id, &call_options, &answer);
    *done = was_accepted(plan, verdict, answer);
    return true;
}

/* Attempts a removal. The result and *done are as in try_join. */
static bool try_leave(struct nemesis_context *context, struct member_plan *plan, uint32_t id,
                      bool *done, struct error *error)
{
    if (plan->wipe_at_ms == 0) {
        hf_membership *answer;
        hf_client *client = nodes_operator(context->nodes, error);
        if (client == NULL) {
            return false;
        }
        hf_verdict verdict = hf_remove_server(client, id, &call_options, &answer);
        if (!was_accepted(plan, verdict, answer)) {
            if (nodes_leader(context->nodes) == id) {
                /* The leader cannot be removed, so transfer leadership before the next attempt. */
                (void)!hf_transfer_leadership(client, 0, &call_options, NULL);
            }
            return true;
        }
        plan->wipe_at_ms = clock_now_ms() + RUN_AFTER_REMOVAL_MS;
    }
    if (nodes_state(context->nodes, id) == NODE_RUNNING && clock_now_ms() < plan->wipe_at_ms) {
        return true;
    }
    *done = true;
    return nodes_state(context->nodes, id) == NODE_GONE || nodes_wipe(context->nodes, id, error);
}

bool member_plan_advance(struct nemesis_context *context, struct member_plan *plan, uint32_t until,
                         uint32_t timeout_ms, struct error *error)
{
    int64_t deadline_ms = clock_now_ms() + timeout_ms;
    assert(until <= plan->count);
    while (plan->done < until) {
        bool done = false;
        uint32_t *id = &plan->steps[plan->done].id;
        bool ok = plan->steps[plan->done].joins ? try_join(context, plan, id, &done, error)
                                                : try_leave(context, plan, *id, &done, error);
        if (!ok) {
            return false;
        }
        if (done) {
            plan->done++;
            nodes_set_joining(context->nodes, 0);
            plan->promote_at_ms = 0;
            plan->wipe_at_ms = 0;
            continue;
        }
        if (clock_now_ms() + RETRY_DELAY_MS >= deadline_ms) {
            return true;
        }
        (void)poll(NULL, 0, RETRY_DELAY_MS);
    }
    return true;
}

bool member_plan_finish(struct nemesis_context *context, struct member_plan *plan,
                        struct error *error)
{
    return member_plan_advance(context, plan, plan->count, MEMBER_PLAN_FINISH_MS, error) &&
           (plan->done == plan->count ||
            error_set(
                error,
                "node %u could not %s the cluster within %d s, although no fault was active: %s",
                plan->steps[plan->done].id, plan->steps[plan->done].joins ? "join" : "leave",
                MEMBER_PLAN_FINISH_MS / 1000, plan->refusal));
}

void member_plan_write(struct buffer *out, const struct nemesis_context *context,
                       const struct member_plan *plan)
{
    struct host_list left = {.count = 0};
    struct host_list joined = {.count = 0};
    for (uint32_t i = 0; i < plan->done; i++) {
        struct host_list *ids = plan->steps[i].joins ? &joined : &left;
        ids->ids[ids->count++] = plan->steps[i].id;
    }
    buffer_printf(out, "{:left ");
    nemesis_write_hosts(out, context, &left);
    buffer_printf(out, " :joined ");
    nemesis_write_hosts(out, context, &joined);
    buffer_printf(out, " :open %u}", plan->count - plan->done);
}
