/* late_check.c - see late_check.h. */
#include "expiry/late_check.h"

#include "daemon/log.h"
#include "late_payment.h"

/* The pause after a check without a result doubles from the first value to the second. */
#define FIRST_PAUSE_MS   1000
#define LONGEST_PAUSE_MS 64000

static const hf_call_options call_options = {.timeout_ms = EXPIRY_LEDGER_TIMEOUT_MS};

enum step {
    STEP_DONE,
    STEP_FAILED,       /* no valid answer, or the cluster did not take a call */
    STEP_STILL_PAYING, /* the answer is "extend" */
    STEP_STILL_HELD,   /* the hold has not expired yet */
};

struct late_check {
    const struct expiry_worker *worker;
    const char *order_id;
    hf_order *order; /* as last read */
    struct error problem;
};

/* Returns false if the cluster did not answer. An order outside the token's scope is an answer. */
static bool read_order(struct late_check *check)
{
    hf_free(check->order);
    hf_verdict verdict =
        hf_get_order(check->worker->client, check->order_id, &call_options, &check->order);
    return verdict > 0 || verdict == HF_DENIED ||
           error_set(&check->problem, "cannot read the order: %s", check->order->message);
}

static bool ask(struct late_check *check, struct expiry_answer *answer)
{
    return expiry_ask(check->worker, check->order, true,
                      (int64_t)check->worker->options->timeout_ms, answer, &check->problem);
}

/* The second step, for an order that is no longer expired. `undo` is the command for the answer
 * "release". */
static enum step settle(struct late_check *check, hf_command_kind undo)
{
    hf_client *client = check->worker->client;
    struct expiry_answer answer;
    bool is_reacquired;
    hf_verdict verdict =
        late_payment_was_reacquired(client, &call_options, check->order, &is_reacquired);
    if (verdict < 0) {
        error_set(&check->problem, "cannot read the order's history: %s", hf_verdict_text(verdict));
        return STEP_FAILED;
    }
    if (!is_reacquired) {
        return STEP_DONE; /* an order that the shop has confirmed is never released here */
    }
    if (!ask(check, &answer)) {
        return STEP_FAILED;
    }
    if (answer.action != EXPIRY_DEDUCT && answer.action != EXPIRY_RELEASE) {
        return STEP_DONE;
    }
    hf_request request = HF_REQUEST(answer.action == EXPIRY_DEDUCT ? HF_DEDUCT : undo);
    request.command.order_id = check->order_id;
    request.command.reason = EXPIRY_REASON;
    hf_result *result;
    verdict = hf_call_request(client, &request, &call_options, &result);
    error_set(&check->problem, "%s: %s", hf_verdict_name(verdict), result->message);
    hf_free(result);
    if (verdict > 0 && verdict != HF_OK) {
        log_warning("late_check", LOG_TEXT("message", "the answer's action was refused"),
                    LOG_TEXT("order", check->order_id), LOG_TEXT("reason", check->problem.text));
    }
    return verdict > 0 ? STEP_DONE : STEP_FAILED;
}

static enum step check_expired(struct late_check *check)
{
    struct expiry_answer answer;
    if (!ask(check, &answer)) {
        return STEP_FAILED;
    }
    if (answer.action != EXPIRY_CONFIRM && answer.action != EXPIRY_DEDUCT) {
        return answer.action == EXPIRY_EXTEND ? STEP_STILL_PAYING : STEP_DONE;
    }
    hf_verdict verdict =
        late_payment_reacquire(check->worker->client, &call_options, check->order, &check->problem);
    if (verdict < 0 || !read_order(check)) {
        return STEP_FAILED;
    }
    if (late_payment_is_expired(check->order)) {
        late_payment_report_loss(check->order_id, check->problem.text);
        return STEP_DONE;
    }
    /* A payment event may deduct the units before the second answer, so Release would not do. */
    bool has_units = check->order->verdict == HF_OK && (check->order->state == HF_STATE_ACTIVE ||
                                                        check->order->state == HF_STATE_DEDUCTED);
    return has_units ? settle(check, HF_CANCEL) : STEP_DONE;
}

static enum step run(struct late_check *check)
{
    if (!read_order(check)) {
        return STEP_FAILED;
    }
    if (late_payment_is_expired(check->order)) {
        return check_expired(check);
    }
    if (check->order->verdict != HF_OK || check->order->state != HF_STATE_ACTIVE) {
        return STEP_DONE;
    }
    return check->order->expires_at_ms == HF_NEVER_EXPIRES_MS ? settle(check, HF_RELEASE)
                                                              : STEP_STILL_HELD;
}

static int64_t next_pause_ms(struct late_order *order)
{
    int64_t pause_ms = (int64_t)FIRST_PAUSE_MS << order->failures;
    order->failures += pause_ms < LONGEST_PAUSE_MS;
    return pause_ms;
}

int64_t late_check(const struct expiry_worker *worker, struct late_order *order, int64_t window_ms,
                   bool *is_abandoned)
{
    struct late_check check = {.worker = worker, .order_id = order->id};
    enum step step = run(&check);
    int64_t now_ms = expiry_now_ms();
    if (step == STEP_STILL_HELD) {
        order->expired_at_ms = check.order->expires_at_ms;
    }
    hf_free(check.order);

    int64_t end_ms = order->expired_at_ms + window_ms;
    bool has_failed = step == STEP_FAILED && !order_service_is_cancelled(worker->service);
    *is_abandoned = has_failed && now_ms >= end_ms;
    if (*is_abandoned) {
        log_error("late_check",
                  LOG_TEXT("message", "gave up on an expired hold. Check whether it was paid"),
                  LOG_TEXT("order", order->id), LOG_TEXT("reason", check.problem.text));
    } else if (has_failed && order->failures == 0) {
        log_warning("late_check", LOG_TEXT("message", "cannot check an expired hold; trying again"),
                    LOG_TEXT("order", order->id), LOG_TEXT("reason", check.problem.text));
    }
    if (step == STEP_DONE || now_ms >= end_ms) {
        return 0;
    }
    if (step == STEP_STILL_HELD) {
        return order->expired_at_ms;
    }
    /* After a payment event, "extend" means that the order service has yet to learn of it. */
    bool is_unpaid = step == STEP_STILL_PAYING && !order->has_payment;
    int64_t again_ms =
        now_ms + (is_unpaid ? (int64_t)worker->options->extension_ms : next_pause_ms(order));
    return again_ms < end_ms ? again_ms : end_ms;
}
