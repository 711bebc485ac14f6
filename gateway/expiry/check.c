/*
 * check.c - asks the order service what to do with a hold that is about to expire, and applies the
 * answer. See check.h.
 *
 * A check sends the order service a question, which describes the order (messages.h). The answer is
 * valid only for the order as described. The order is therefore read again before each command, and
 * the answer is discarded if the order has changed. If the hold is still due, a later scan asks
 * again. The order can still be confirmed between that read and the command, so a Release is sent
 * with the flag unless_confirmed. The other commands do no harm to a confirmed order.
 *
 * If no answer can be applied, the gateway extends the hold automatically, up to
 * --expiry-check-extensions times per order. That limit must apply across restarts and gateways, so
 * the extensions are counted in the ledger, through their request ids. Extension number N of an
 * order always has the same request id. If the ledger replays a stored result for that id, number N
 * is used up. Each extension is sent as an atomic batch, because the ledger stores the result of
 * every batch.
 */
#include "expiry/check.h"

#include <inttypes.h>
#include <stdio.h>
#include <time.h>

#include "base/hash.h"
#include "daemon/log.h"
#include "expiry/answers.h"
#include "expiry/late_payment.h"
#include "order_scope.h"

static const hf_call_options call_options = {.timeout_ms = EXPIRY_LEDGER_TIMEOUT_MS};

/* The command and the outcome for each action. */
static const struct {
    hf_command_kind kind;
    enum expiry_outcome outcome;
} actions[EXPIRY_ACTION_COUNT] = {
    [EXPIRY_CONFIRM] = {HF_CONFIRM, OUTCOME_CONFIRMED},
    [EXPIRY_DEDUCT] = {HF_DEDUCT, OUTCOME_DEDUCTED},
    [EXPIRY_EXTEND] = {HF_EXTEND, OUTCOME_EXTENDED},
    [EXPIRY_RELEASE] = {HF_RELEASE, OUTCOME_RELEASED},
};

struct check {
    const struct expiry_worker *worker;
    const hf_order *order; /* the order as it was read when the check began */
    struct error problem;  /* why no answer was applied */
    struct expiry_findings findings;
};

int64_t expiry_now_ms(void)
{
    struct timespec now = {0};
    (void)clock_gettime(CLOCK_REALTIME, &now); /* cannot fail */
    return (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static bool is_temporary(hf_verdict verdict)
{
    return verdict == HF_UNREACHABLE || verdict == HF_OUTCOME_UNKNOWN || verdict == HF_OVERLOADED;
}

/* ---- reading the order ---- */

static bool is_same_hold(const hf_order *a, const hf_order *b)
{
    bool is_same = a->state == b->state && a->created_at_ms == b->created_at_ms &&
                   a->expires_at_ms == b->expires_at_ms && a->line_count == b->line_count;
    for (size_t i = 0; is_same && i < a->line_count; i++) {
        is_same = strcmp(a->lines[i].sku, b->lines[i].sku) == 0 &&
                  a->lines[i].warehouse == b->lines[i].warehouse &&
                  a->lines[i].reserved == b->lines[i].reserved &&
                  a->lines[i].open == b->lines[i].open;
    }
    return is_same;
}

/* Returns the outcome of a check that cannot continue with the order that it has just read. */
static enum expiry_outcome outcome_of_read(const hf_order *order)
{
    if (is_temporary(order->verdict)) {
        return OUTCOME_INTERRUPTED;
    }
    bool has_expired = order->verdict == HF_OK && late_payment_has_expired_units(order);
    return has_expired ? OUTCOME_MISSED : OUTCOME_CHANGED;
}

/* Reads the order again. Returns true if it has not changed since the check began. Otherwise sets
 * *outcome. */
static bool verify_unchanged(const struct check *check, enum expiry_outcome *outcome)
{
    hf_order *now = NULL;
    hf_verdict verdict =
        hf_get_order(check->worker->client, check->order->order_id, &call_options, &now);
    bool is_unchanged = verdict == HF_OK && is_same_hold(check->order, now);
    if (!is_unchanged) {
        *outcome = outcome_of_read(now);
    }
    hf_free(now);
    return is_unchanged;
}

/* ---- automatic extensions ---- */

/* Sends automatic extension `number`. The caller frees the results. */
static hf_results *send_extension(const struct check *check, uint64_t number)
{
    const hf_order *order = check->order;
    char created[32];
    char request_id[80];
    /* The creation time distinguishes orders that reuse an id. */
    snprintf(created, sizeof created, "%" PRId64, order->created_at_ms);
    struct hash128 hash =
        hash128_of_pair(bytes_of_string(order->order_id), bytes_of_string(created));
    snprintf(request_id, sizeof request_id, "expiry-check-%016" PRIx64 "%016" PRIx64 "-%" PRIu64,
             hash.high, hash.low, number);

    hf_request request = HF_REQUEST(HF_EXTEND);
    request.command.order_id = order->order_id;
    request.command.ttl_ms = (int64_t)check->worker->options->extension_ms;
    hf_results *results = NULL;
    hf_verdict verdict = hf_execute_atomic(check->worker->client, &request, 1, request_id,
                                           HF_UNDATED, &call_options, &results);
    (void)verdict; /* it is also in the results */
    return results;
}

/* Extends the hold automatically. Tries the extension numbers in ascending order, until one is not
 * used up.
 *
 * Another gateway may have just used a number to extend the same hold. In that case
 * verify_unchanged sees the new expiry time and ends the loop, so the hold is not extended twice.
 */
static enum expiry_outcome extend_automatically(struct check *check)
{
    enum expiry_outcome outcome = OUTCOME_GIVEN_UP;
    uint64_t limit = check->worker->options->extensions;
    for (uint64_t number = 1; verify_unchanged(check, &outcome) && number <= limit; number++) {
        hf_results *results = send_extension(check, number);
        hf_verdict verdict = results->verdict;
        bool is_used_up = verdict == HF_IDEMPOTENCY_MISMATCH ||
                          (results->count > 0 && results->items[0].replayed);
        hf_free(results);
        if (is_temporary(verdict)) {
            return OUTCOME_INTERRUPTED;
        }
        if (!is_used_up && verdict == HF_OK) {
            return OUTCOME_AUTO_EXTENDED;
        }
        if (!is_used_up) {
            error_wrap(&check->problem, "Extend was refused with %s", hf_verdict_name(verdict));
            return verify_unchanged(check, &outcome) ? OUTCOME_GIVEN_UP : outcome;
        }
    }
    return outcome;
}

/* ---- the question and its answer ---- */

bool expiry_ask(struct order_service_connection *connection, const hf_order *order, bool is_late,
                int64_t timeout_ms, struct expiry_answer *answer, struct error *error)
{
    struct buffer question = {0};
    struct buffer body = {0};
    expiry_question_write(&question, order, is_late);
    bool ok = order_service_ask(connection, buffer_bytes(&question), timeout_ms, &body, error) &&
              expiry_answer_parse(buffer_bytes(&body), order->order_id, answer, error);
    buffer_free(&question);
    buffer_free(&body);
    return ok;
}

static bool ask(struct check *check, struct expiry_answer *answer)
{
    const struct expiry_worker *worker = check->worker;
    int64_t timeout_ms = expiry_time_to_ask_ms(worker->schedule, check->order, expiry_now_ms());
    if (timeout_ms <= 0) {
        return error_set(&check->problem, "no time was left to ask the order service");
    }
    if (timeout_ms > (int64_t)worker->options->timeout_ms) {
        timeout_ms = (int64_t)worker->options->timeout_ms;
    }
    return expiry_ask(worker->connection, check->order, false, timeout_ms, answer, &check->problem);
}

/* Returns the TTL for an "extend" answer. `requested_ms` is 0 if the answer has no TTL. Holds are
 * checked up to options->ahead_ms before they expire. A requested TTL is raised to at least twice
 * that time, because a shorter hold would be due for another check almost immediately. */
static int64_t extension_ttl_ms(const struct expiry_options *options, int64_t requested_ms)
{
    int64_t shortest_ms = 2 * (int64_t)options->ahead_ms;
    if (requested_ms == 0) {
        return (int64_t)options->extension_ms;
    }
    return requested_ms > shortest_ms ? requested_ms : shortest_ms;
}

/* Declines an order that has expired during its question, because its late check may have begun. */
static hf_verdict decline_if_same_hold(struct check *check)
{
    hf_client *client = check->worker->client;
    hf_order *now;
    hf_verdict verdict = hf_get_order(client, check->order->order_id, &call_options, &now);
    error_set(&check->problem, "%s", now->message);
    if (late_payment_is_expired(now) && now->expires_at_ms == check->order->expires_at_ms) {
        verdict = late_payment_decline(client, &call_options, now, &check->problem);
    }
    hf_free(now);
    return verdict;
}

/* Records the answer, so that no late check asks about this hold. */
static enum expiry_outcome leave_to_expire(struct check *check)
{
    hf_verdict verdict =
        answers_record(check->worker->client, &call_options, check->order, &check->problem);
    if (verdict > 0 && verdict != HF_OK) {
        verdict = decline_if_same_hold(check);
    }
    /* A user who may read the order but not change it cannot reacquire it either. */
    bool lacks_role = verdict == HF_DENIED &&
                      order_try_reading(check->worker->client, &call_options, PROBE_ORDER) > 0;
    check->findings.is_unrecorded = verdict < 0 && !lacks_role;
    return is_temporary(verdict) ? OUTCOME_INTERRUPTED : OUTCOME_LEFT_TO_EXPIRE;
}

static enum expiry_outcome apply(struct check *check, const struct expiry_answer *answer)
{
    check->findings.is_paid = answer->action == EXPIRY_CONFIRM || answer->action == EXPIRY_DEDUCT;
    if (answer->action == EXPIRY_EXPIRE) {
        return leave_to_expire(check);
    }
    enum expiry_outcome outcome = OUTCOME_CHANGED;
    if (!verify_unchanged(check, &outcome)) {
        return outcome;
    }
    hf_request request = HF_REQUEST(actions[answer->action].kind);
    request.command.order_id = check->order->order_id;
    request.command.reason = EXPIRY_REASON;
    request.unless_confirmed = answer->action == EXPIRY_RELEASE;
    if (answer->action == EXPIRY_EXTEND) {
        request.command.ttl_ms = extension_ttl_ms(check->worker->options, answer->ttl_ms);
    }
    hf_result *result = NULL;
    hf_verdict verdict = hf_call_request(check->worker->client, &request, &call_options, &result);
    /* This text is logged only if the command did not succeed. */
    error_set(&check->problem, "the answer's action was refused with %s: %s",
              hf_verdict_name(verdict), result->message);
    hf_free(result);
    if (verdict == HF_OK) {
        return actions[answer->action].outcome;
    }
    /* A read-only ledger refuses the release. The hold of a cancelled order must not be extended.
     */
    if (verdict == HF_REFUSED && request.unless_confirmed) {
        return leave_to_expire(check);
    }
    return is_temporary(verdict) ? OUTCOME_INTERRUPTED : extend_automatically(check);
}

static enum expiry_outcome check_due_hold(struct check *check)
{
    struct expiry_answer answer = {0};
    if (ask(check, &answer)) {
        return apply(check, &answer);
    }
    /* A question that the gateway itself has cancelled must not use up an extension. */
    return order_service_is_cancelled(check->worker->service) ? OUTCOME_INTERRUPTED
                                                              : extend_automatically(check);
}

static void log_outcome(const char *order_id, enum expiry_outcome outcome, const char *reason)
{
    static const char *const warnings[OUTCOME_COUNT] = {
        [OUTCOME_AUTO_EXTENDED] = "extended the hold automatically",
        [OUTCOME_GIVEN_UP] = "the hold will expire, because it cannot be extended again",
        [OUTCOME_MISSED] = "the hold expired before its check had finished",
    };
    if (warnings[outcome] != NULL) {
        log_warning("expiry_check", LOG_TEXT("message", warnings[outcome]),
                    LOG_TEXT("order", order_id), LOG_TEXT("reason", reason));
    }
}

enum expiry_outcome expiry_check(const struct expiry_worker *worker, const char *order_id,
                                 int64_t expires_at_ms, struct expiry_findings *findings)
{
    hf_order *order = NULL;
    hf_verdict verdict = hf_get_order(worker->client, order_id, &call_options, &order);
    struct check check = {.worker = worker, .order = order};
    enum expiry_outcome outcome = outcome_of_read(order);
    /* Check the hold only if it is still as the scanner listed it. A change before this point
     * counts as skipped, because no check has begun. */
    if (verdict == HF_OK && order->state == HF_STATE_ACTIVE &&
        order->expires_at_ms == expires_at_ms) {
        outcome = check_due_hold(&check);
    } else if (outcome == OUTCOME_CHANGED) {
        outcome = OUTCOME_SKIPPED;
    }
    log_outcome(order_id, outcome, check.problem.text);
    *findings = check.findings;
    hf_free(order);
    return outcome;
}
