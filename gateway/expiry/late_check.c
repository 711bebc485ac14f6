/* late_check.c - see late_check.h. */
#include "expiry/late_check.h"

#include <sys/param.h>

#include "daemon/log.h"
#include "expiry/answers.h"
#include "expiry/deadline.h"
#include "expiry/late_payment.h"
#include "order_scope.h"

/* The pause after a check without a result doubles from the first value to the second. */
#define FIRST_PAUSE_MS   1000
#define LONGEST_PAUSE_MS 64000

#define LONGEST_CALL_QUESTION_MS 2000

enum step {
    STEP_DONE,
    STEP_FAILED,       /* no valid answer, or the cluster did not take a call */
    STEP_STILL_PAYING, /* the answer is "extend" */
    STEP_STILL_HELD,   /* the hold has not expired yet */
};

struct late_check {
    const struct expiry_worker *worker;
    const char *order_id;
    bool has_payment;
    enum late_stage stage;
    int64_t answered_expiry_ms;
    hf_order *order; /* as last read */
    struct error problem;
    struct call_check *call; /* NULL unless a payment call runs the check */
    /* A call keeps its connection, so that other calls cannot crowd out its second question. */
    struct order_service_connection *borrowed;
    hf_call_options options;
};

static uint32_t call_step_ms(const struct call_check *call)
{
    return (expiry_time_left_ms(call->deadline_ms) + 3) / 4;
}

static const hf_call_options *ledger_options(struct late_check *check)
{
    check->options.timeout_ms =
        check->call != NULL ? call_step_ms(check->call) : EXPIRY_LEDGER_TIMEOUT_MS;
    return &check->options;
}

/* Returns false if the cluster did not answer. An order outside the token's scope is an answer. */
static bool read_order(struct late_check *check)
{
    hf_free(check->order);
    hf_client *client = check->worker->client;
    const hf_call_options options = *ledger_options(check);
    hf_verdict verdict = hf_get_order(client, check->order_id, &options, &check->order);
    return verdict > 0 ||
           (verdict == HF_DENIED &&
            order_is_out_of_scope(client, ledger_options(check), check->order_id)) ||
           error_set(&check->problem, "cannot read the order: %s", check->order->message);
}

static bool ask(struct late_check *check, struct expiry_answer *answer)
{
    const struct expiry_worker *worker = check->worker;
    const int64_t timeout_ms = (int64_t)worker->options->timeout_ms;
    if (check->call == NULL) {
        return expiry_ask(worker->connection, check->order, true, timeout_ms, answer,
                          &check->problem);
    }
    int64_t left_ms = call_step_ms(check->call);
    left_ms = MIN(left_ms, LONGEST_CALL_QUESTION_MS);
    if (check->borrowed == NULL) {
        check->borrowed = order_service_borrow(worker->service, check->call->waited_ms, &left_ms);
    }
    if (check->borrowed == NULL) {
        error_set(&check->problem, "too many payment calls are waiting for the order service");
        return false;
    }
    return expiry_ask(check->borrowed, check->order, true, MIN(left_ms, timeout_ms), answer,
                      &check->problem);
}

static bool means_paid(enum expiry_action action)
{
    return action == EXPIRY_CONFIRM || action == EXPIRY_DEDUCT;
}

static enum step fail_history(struct late_check *check, hf_verdict verdict)
{
    error_set(&check->problem, "cannot read the order's history: %s", hf_verdict_text(verdict));
    return STEP_FAILED;
}

/* Deducts or releases the held units, if any. Returns false if the call should be repeated. */
static bool end_hold(struct late_check *check, hf_command_kind kind)
{
    if (check->order->state != HF_STATE_ACTIVE) {
        return true;
    }
    hf_request request = HF_REQUEST(kind);
    request.command.order_id = check->order_id;
    request.command.reason = EXPIRY_REASON;
    hf_result *result;
    hf_verdict verdict =
        hf_call_request(check->worker->client, &request, ledger_options(check), &result);
    error_set(&check->problem, "%s: %s", hf_verdict_name(verdict), result->message);
    hf_free(result);
    if (verdict > 0 && verdict != HF_OK) {
        log_warning("late_check", LOG_TEXT("message", "the answer's action was refused"),
                    LOG_TEXT("order", check->order_id), LOG_TEXT("reason", check->problem.text));
    }
    return verdict > 0;
}

static bool has_units(const hf_order *order)
{
    return order->verdict == HF_OK &&
           (order->state == HF_STATE_ACTIVE || order->state == HF_STATE_DEDUCTED);
}

/* Releases the reacquired units of a cancelled order, and reports those that it keeps. */
static enum step give_back(struct late_check *check)
{
    if (check->call != NULL) {
        check->call->is_cancelled = true;
    }
    if (!end_hold(check, HF_RELEASE) || !read_order(check)) {
        return STEP_FAILED;
    }
    if (!has_units(check->order)) {
        return STEP_DONE;
    }
    bool is_sold;
    hf_verdict verdict =
        late_payment_was_sold(check->worker->client, ledger_options(check), check->order, &is_sold);
    if (verdict < 0) {
        return fail_history(check, verdict);
    }
    if (is_sold || check->order->state == HF_STATE_ACTIVE) {
        late_payment_report_cancelled_sale(check->order_id);
    }
    return STEP_DONE;
}

/* The second step, for an order that is no longer expired. */
static enum step settle(struct late_check *check)
{
    if (!has_units(check->order)) {
        return STEP_DONE;
    }
    bool is_reacquired;
    hf_verdict verdict = late_payment_was_reacquired(check->worker->client, ledger_options(check),
                                                     check->order, &is_reacquired);
    if (verdict < 0) {
        return fail_history(check, verdict);
    }
    if (!is_reacquired) {
        return STEP_DONE; /* an order that the shop has confirmed is never released here */
    }
    struct expiry_answer answer;
    if (!ask(check, &answer)) {
        return STEP_FAILED;
    }
    if (answer.action == EXPIRY_RELEASE) {
        return give_back(check);
    }
    return answer.action != EXPIRY_DEDUCT || end_hold(check, HF_DEDUCT) ? STEP_DONE : STEP_FAILED;
}

static void report_refused_payment(const struct late_check *check, enum expiry_action action)
{
    if (action == EXPIRY_RELEASE) {
        log_warning("cancelled order paid", LOG_TEXT("order", check->order_id),
                    LOG_TEXT("message", "the order service answers release, so the payment event "
                                        "takes no units"));
    } else {
        late_payment_report_loss(
            check->order_id, "a payment event has arrived, but the order service answers expire");
    }
}

/* Makes sure that no later start or gap sells the order, or asks about it. */
static enum step record_answer(struct late_check *check)
{
    hf_client *client = check->worker->client;
    check->stage = LATE_RECORD;
    bool ok =
        late_payment_decline(client, ledger_options(check), check->order, &check->problem) > 0 &&
        answers_record(client, ledger_options(check), check->order, &check->problem) > 0;
    return ok ? STEP_DONE : STEP_FAILED;
}

/* Returns true, and sets *step, if the check must end because the shop has sold what it wanted. */
static bool stops_at_late_sale(struct late_check *check, enum step *step)
{
    if (check->has_payment) {
        return false;
    }
    bool is_sold;
    hf_verdict verdict = late_payment_was_sold_late(check->worker->client, ledger_options(check),
                                                    check->order, &is_sold);
    *step = verdict < 0 ? fail_history(check, verdict) : STEP_DONE;
    return verdict < 0 || is_sold;
}

static enum step reacquire(struct late_check *check)
{
    enum step step;
    if (!read_order(check)) { /* the shop may have changed it during the question */
        return STEP_FAILED;
    }
    if (!late_payment_is_expired(check->order)) {
        return settle(check);
    }
    if (stops_at_late_sale(check, &step)) {
        return step;
    }
    hf_verdict verdict = late_payment_reacquire(check->worker->client, ledger_options(check),
                                                check->order, check->has_payment, &check->problem);
    if (verdict < 0 || !read_order(check)) {
        return STEP_FAILED;
    }
    if (!late_payment_is_expired(check->order)) {
        return settle(check);
    }
    if (verdict == HF_REQUEST_EXPIRED) {
        late_payment_report_declined(check->order_id);
        return record_answer(check);
    }
    late_payment_report_loss(check->order_id, check->problem.text);
    /* Without a record, each retry of the call would ask and report again. */
    return check->call != NULL ? record_answer(check) : STEP_DONE;
}

static enum step ask_and_apply(struct late_check *check)
{
    struct expiry_answer answer;
    if (!ask(check, &answer)) {
        return STEP_FAILED;
    }
    if (answer.action == EXPIRY_EXTEND) {
        return STEP_STILL_PAYING;
    }
    bool is_paid = means_paid(answer.action);
    if (check->stage == LATE_LOOK_UP) {
        /* The gateway's user may read the order but not change it. Only a paid one is a problem. */
        return is_paid ? STEP_FAILED : STEP_DONE;
    }
    if (is_paid) {
        return reacquire(check);
    }
    enum step step = record_answer(check);
    if (step == STEP_DONE && check->has_payment) {
        report_refused_payment(check, answer.action);
    }
    return step;
}

static bool has_unrecorded_answer(const struct late_check *check)
{
    return check->stage == LATE_LOOK_UP && check->answered_expiry_ms == check->order->expires_at_ms;
}

static enum step check_expired(struct late_check *check)
{
    if (has_unrecorded_answer(check)) {
        /* The order is not declined, because another gateway may have got a paid answer since. */
        hf_verdict verdict = answers_record(check->worker->client, ledger_options(check),
                                            check->order, &check->problem);
        return verdict > 0 ? STEP_DONE : STEP_FAILED;
    }
    if (check->stage == LATE_RECORD) {
        return record_answer(check);
    }
    if (check->stage == LATE_LOOK_UP) {
        bool is_answered;
        hf_verdict verdict = answers_look_up(check->worker->client, ledger_options(check),
                                             check->order, &is_answered, &check->problem);
        if (is_answered) {
            return STEP_DONE;
        }
        if (verdict > 0) {
            check->stage = LATE_ASK;
        } else if (verdict != HF_DENIED) {
            return STEP_FAILED;
        }
    }
    enum step step;
    return stops_at_late_sale(check, &step) ? step : ask_and_apply(check);
}

static enum step run(struct late_check *check)
{
    if (!read_order(check)) {
        return STEP_FAILED;
    }
    const hf_order *order = check->order;
    if (late_payment_is_expired(order)) {
        return check_expired(check);
    }
    bool is_held = order->verdict == HF_OK && order->state == HF_STATE_ACTIVE &&
                   order->expires_at_ms != HF_NEVER_EXPIRES_MS;
    return is_held ? STEP_STILL_HELD : settle(check);
}

/* For a check that has failed until the end of its window. A read-only ledger refuses lookups and
 * records, which is no reason to report an unpaid order. May ask the order service. */
static bool proves_unpaid(struct late_check *check)
{
    if (check->has_payment || check->stage == LATE_ASK || !late_payment_is_expired(check->order)) {
        return false;
    }
    struct expiry_answer answer;
    return check->stage == LATE_RECORD || has_unrecorded_answer(check) ||
           (ask(check, &answer) && !means_paid(answer.action));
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
    struct late_check check = {.worker = worker,
                               .order_id = order->id,
                               .has_payment = order->has_payment,
                               .stage = order->has_payment ? LATE_ASK : order->stage,
                               .answered_expiry_ms = order->answered_expiry_ms};
    enum step step = run(&check);
    order->stage = check.stage;
    int64_t now_ms = expiry_now_ms();
    if (step == STEP_STILL_HELD) {
        order->expired_at_ms = check.order->expires_at_ms;
    }
    int64_t end_ms = order->expired_at_ms + window_ms;
    if (step == STEP_FAILED && now_ms >= end_ms && proves_unpaid(&check)) {
        step = STEP_DONE;
    }
    if (step != STEP_DONE && now_ms >= end_ms && order->has_payment &&
        (!has_units(check.order) || late_payment_is_expired(check.order))) {
        late_payment_report_loss(order->id, "the late check had no result within the window");
    }
    hf_free(check.order);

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

static enum step run_in_call(struct late_check *check)
{
    if (!read_order(check)) {
        return STEP_FAILED;
    }
    if (!late_payment_is_expired(check->order)) {
        return STEP_DONE;
    }
    int64_t window_ms = (int64_t)check->worker->options->window_ms;
    if (!late_payment_limit_window(check->worker->client, ledger_options(check), &window_ms,
                                   &check->problem)) {
        return STEP_FAILED;
    }
    if (expiry_now_ms() >= check->order->expires_at_ms + window_ms) {
        return STEP_DONE;
    }
    check->call->expired_at_ms = check->order->expires_at_ms;
    for (size_t i = 0; i < check->order->line_count; i++) {
        check->call->expired_units += check->order->lines[i].expired;
    }
    return check_expired(check);
}

bool late_check_in_call(const struct expiry_worker *worker, struct call_check *call)
{
    struct late_check check = {
        .worker = worker, .order_id = call->order_id, .stage = LATE_LOOK_UP, .call = call};
    enum step step = run_in_call(&check);
    if (check.borrowed != NULL) {
        order_service_give_back(check.borrowed);
    }
    hf_free(check.order);
    if (step == STEP_FAILED) {
        log_warning("late_check",
                    LOG_TEXT("message", "cannot finish the check during the payment call"),
                    LOG_TEXT("order", call->order_id), LOG_TEXT("reason", check.problem.text));
    }
    return step == STEP_DONE;
}
