/*
 * checker.c - asks the shop's order service about each hold before it expires. See checker.h.
 *
 * The gateway keeps no queue of holds. A scanner thread lists them from the ledger in order of
 * expiry. It hands each hold that is due for a check to a worker thread, and waits if all workers
 * are busy. Once a scan has waited for SCAN_INTERVAL_MS in total, it starts again from the first
 * hold, so the most urgent holds always come first.
 *
 * Late checks come second. The scanner searches the history only after a complete scan, and at most
 * half of the workers run late checks.
 */
#include "expiry/checker.h"

#include <jansson.h>
#include <stdlib.h>

#include "daemon/log.h"
#include "expiry/catch_up.h"
#include "expiry/check.h"
#include "expiry/late_check.h"

#define SCAN_INTERVAL_MS 1000
#define SCAN_PAGE_SIZE   1000
/* Maximum number of orders in expiry_checker.checked. Above this limit, finished checks are not
 * remembered, so a hold may be checked again. */
#define MAX_CHECKED 200000
/* The value in expiry_checker.checked for an order whose check has not finished. */
#define IN_PROGRESS 0

static const char *const outcome_names[OUTCOME_SKIPPED] = {
    [OUTCOME_CONFIRMED] = "confirmed",
    [OUTCOME_DEDUCTED] = "deducted",
    [OUTCOME_EXTENDED] = "extended",
    [OUTCOME_RELEASED] = "released",
    [OUTCOME_LEFT_TO_EXPIRE] = "left_to_expire",
    [OUTCOME_AUTO_EXTENDED] = "auto_extended",
    [OUTCOME_GIVEN_UP] = "given_up",
    [OUTCOME_CHANGED] = "changed",
    [OUTCOME_MISSED] = "missed",
    [OUTCOME_INTERRUPTED] = "interrupted",
};

struct due_hold {
    char *order_id;
    int64_t expires_at_ms;
};

struct expiry_checker {
    struct expiry_checker_config config;
    struct expiry_schedule schedule;
    struct catch_up catch_up; /* for the scanner only */
    _Atomic bool has_search_failed;
    _Atomic int64_t window_ms;
    _Atomic bool is_behind; /* a copy of catch_up_is_behind */
    uv_thread_t scanner;
    uv_async_t done; /* signaled when the scanner has joined all workers */
    uv_mutex_t lock; /* protects all following members */
    uv_cond_t wake_scanner;
    uv_cond_t wake_worker;
    bool is_stopping;
    struct due_hold offered; /* waits for a worker; order_id is NULL if there is none */
    /* Maps an order id to IN_PROGRESS while its hold is being checked. If the check leaves the hold
     * to expire, the value becomes the hold's expiry time. The scanner then skips that hold, unless
     * its expiry time changes. */
    json_t *checked;
    bool has_scan_failed;
    uint64_t outcomes[OUTCOME_COUNT];
    uint64_t late_workers; /* the number of late checks in progress */
    uint64_t abandoned;    /* late checks that had no result within the window */
};

static uint64_t monotonic_ms(void)
{
    return uv_hrtime() / 1000000;
}

static void start_thread(uv_thread_t *thread, uv_thread_cb run, struct expiry_checker *checker)
{
    if (uv_thread_create(thread, run, checker) != 0) {
        log_fatal("start", "cannot start a thread for the expiry check");
    }
}

/* ---- the checked holds; the caller holds the lock ---- */

static void remember(struct expiry_checker *checker, const char *order_id, int64_t value)
{
    if (json_object_set_new_nocheck(checker->checked, order_id, json_integer(value)) != 0) {
        log_fatal("expiry_check", "out of memory");
    }
}

static bool is_checked(const struct expiry_checker *checker, const hf_order *order)
{
    const json_t *value = json_object_get(checker->checked, order->order_id);
    return value != NULL && (json_integer_value(value) == IN_PROGRESS ||
                             json_integer_value(value) == order->expires_at_ms);
}

/* Removes the holds whose expiry is long past. */
static void purge_checked(struct expiry_checker *checker)
{
    int64_t before_ms = expiry_now_ms() - checker->schedule.ahead_ms;
    const char *order_id;
    json_t *value;
    void *next;
    json_object_foreach_safe(checker->checked, next, order_id, value)
    {
        if (json_integer_value(value) != IN_PROGRESS && json_integer_value(value) < before_ms) {
            json_object_del(checker->checked, order_id);
        }
    }
}

/* ---- workers ---- */

enum work { WORK_NONE, WORK_HOLD, WORK_LATE_ORDER };

/* Waits for a hold or a late order. Returns WORK_NONE if the checker is stopping. */
static enum work take_work(struct expiry_checker *checker, struct due_hold *hold,
                           struct late_order *late)
{
    const uint64_t max_late_workers = (checker->config.options->concurrency + 1) / 2;
    enum work work = WORK_NONE;
    uv_mutex_lock(&checker->lock);
    while (!checker->is_stopping && work == WORK_NONE) {
        if (checker->offered.order_id != NULL) {
            *hold = checker->offered;
            checker->offered.order_id = NULL;
            uv_cond_signal(&checker->wake_scanner);
            work = WORK_HOLD;
        } else if (checker->late_workers < max_late_workers &&
                   late_orders_take(checker->config.late_orders, late)) {
            checker->late_workers++;
            work = WORK_LATE_ORDER;
        } else {
            uv_cond_wait(&checker->wake_worker, &checker->lock);
        }
    }
    uv_mutex_unlock(&checker->lock);
    return work;
}

static void check_late_order(struct expiry_checker *checker, const struct expiry_worker *worker,
                             struct late_order *late)
{
    bool is_abandoned;
    int64_t again_ms = late_check(worker, late, checker->window_ms, &is_abandoned);
    uv_mutex_lock(&checker->lock);
    checker->late_workers--;
    checker->abandoned += is_abandoned;
    late_orders_finish(checker->config.late_orders, late, again_ms);
    uv_mutex_unlock(&checker->lock);
}

static void check_hold(struct expiry_checker *checker, const struct expiry_worker *worker,
                       struct due_hold *hold)
{
    struct expiry_findings findings;
    enum expiry_outcome outcome =
        expiry_check(worker, hold->order_id, hold->expires_at_ms, &findings);
    bool will_expire = outcome == OUTCOME_LEFT_TO_EXPIRE || outcome == OUTCOME_GIVEN_UP;
    bool is_unanswered =
        outcome == OUTCOME_GIVEN_UP || outcome == OUTCOME_MISSED || outcome == OUTCOME_INTERRUPTED;
    struct late_orders *late_orders = checker->config.late_orders;
    if ((is_unanswered || findings.is_unrecorded) &&
        late_orders_covers(late_orders, hold->order_id)) {
        late_orders_add(late_orders, hold->order_id, hold->expires_at_ms, findings,
                        expiry_now_ms());
    }
    uv_mutex_lock(&checker->lock);
    checker->outcomes[outcome]++;
    if (will_expire && json_object_size(checker->checked) <= MAX_CHECKED) {
        remember(checker, hold->order_id, hold->expires_at_ms);
    } else {
        json_object_del(checker->checked, hold->order_id);
    }
    uv_mutex_unlock(&checker->lock);
    free(hold->order_id);
}

static void run_worker(void *context)
{
    struct expiry_checker *checker = context;
    const struct expiry_worker worker = {
        .options = checker->config.options,
        .schedule = &checker->schedule,
        .client = checker->config.client,
        .service = checker->config.service,
        .connection = order_service_connection_new(checker->config.service),
    };
    struct due_hold hold;
    struct late_order late;
    for (enum work work; (work = take_work(checker, &hold, &late)) != WORK_NONE;) {
        if (work == WORK_HOLD) {
            check_hold(checker, &worker, &hold);
        } else {
            check_late_order(checker, &worker, &late);
        }
    }
    order_service_connection_free(worker.connection);
}

/* ---- the scanner ---- */

/* Offers the hold to the workers, unless its check is in progress or has finished. Returns the time
 * spent waiting for a worker to take the previous offer. */
static uint64_t offer_hold(struct expiry_checker *checker, const hf_order *order)
{
    uint64_t begun_ms = monotonic_ms();
    uv_mutex_lock(&checker->lock);
    bool is_new = !is_checked(checker, order);
    while (is_new && !checker->is_stopping && checker->offered.order_id != NULL) {
        uv_cond_wait(&checker->wake_scanner, &checker->lock);
    }
    if (is_new && !checker->is_stopping) {
        remember(checker, order->order_id, IN_PROGRESS);
        checker->offered = (struct due_hold){memory_strdup(order->order_id), order->expires_at_ms};
        uv_cond_signal(&checker->wake_worker);
    }
    uv_mutex_unlock(&checker->lock);
    return is_new ? monotonic_ms() - begun_ms : 0;
}

static bool should_check(const struct expiry_checker *checker, const hf_order *order)
{
    struct bytes prefix = bytes_of_string(checker->config.options->prefix);
    return bytes_begin_with(bytes_of_string(order->order_id), prefix) &&
           expiry_is_due(&checker->schedule, order, expiry_now_ms());
}

/* Records whether the holds could be listed, and logs when listing starts to fail or recovers. */
static void report_listing(struct expiry_checker *checker, const hf_order_list *page)
{
    bool has_failed = page->verdict != HF_OK;
    uv_mutex_lock(&checker->lock);
    bool had_failed = checker->has_scan_failed;
    checker->has_scan_failed = has_failed;
    uv_mutex_unlock(&checker->lock);
    if (has_failed && !had_failed) {
        log_warning("expiry_scan",
                    LOG_TEXT("message", "cannot list the holds, so they are not checked"),
                    LOG_TEXT("reason", page->message));
    } else if (!has_failed && had_failed) {
        log_info("expiry_scan", LOG_TEXT("message", "checking holds again"));
    }
}

/* Returns true if every hold that is due was offered. */
static bool scan(struct expiry_checker *checker)
{
    const int64_t began_ms = expiry_now_ms();
    uint64_t log_index = 0;
    const hf_call_options options = {.timeout_ms = EXPIRY_LEDGER_TIMEOUT_MS};
    hf_order_filter filter = HF_ORDER_FILTER;
    filter.state = HF_STATE_ACTIVE;
    filter.expires_before_ms = began_ms + checker->schedule.ahead_ms;
    hf_order_list *page = NULL;
    uint64_t waited_ms = 0;
    bool has_more = true;
    while (has_more && waited_ms < SCAN_INTERVAL_MS &&
           !order_service_is_cancelled(checker->config.service)) {
        hf_order_list *previous = page;
        const char *token = previous != NULL ? previous->next_page_token : NULL;
        hf_verdict verdict =
            hf_list_orders(checker->config.client, &filter, SCAN_PAGE_SIZE, token, &options, &page);
        hf_free(previous);
        report_listing(checker, page);
        log_index = log_index != 0 ? log_index : page->log_index;
        has_more = verdict == HF_OK && page->next_page_token[0] != '\0';
        for (size_t i = 0; i < page->count && waited_ms < SCAN_INTERVAL_MS; i++) {
            if (should_check(checker, &page->items[i])) {
                waited_ms += offer_hold(checker, &page->items[i]);
            }
        }
    }
    bool is_complete = !has_more && page->verdict == HF_OK && waited_ms < SCAN_INTERVAL_MS;
    hf_free(page);
    if (is_complete) {
        catch_up_record_scan(&checker->catch_up, began_ms, expiry_now_ms(), log_index);
    }
    return is_complete;
}

/* Searches the history for expired holds: at least one page, and more until the next scan is
 * due. */
static void search_history(struct expiry_checker *checker, uint64_t due_ms)
{
    struct catch_up *catch_up = &checker->catch_up;
    struct error error;
    enum catch_up_step step;
    if (late_orders_take_overflow(checker->config.late_orders)) {
        catch_up_reset(catch_up);
    }
    checker->is_behind = catch_up_is_behind(catch_up);
    do {
        step = catch_up_continue(catch_up, &error);
    } while (step == CATCH_UP_MORE && monotonic_ms() < due_ms &&
             !order_service_is_cancelled(checker->config.service));
    if (step == CATCH_UP_FAILED && !checker->has_search_failed) {
        log_warning("expiry_scan",
                    LOG_TEXT("message", "cannot search the history for expired holds"),
                    LOG_TEXT("reason", error.text));
    }
    checker->has_search_failed = step == CATCH_UP_FAILED;
    checker->is_behind = catch_up_is_behind(catch_up);
    if (catch_up->window_ms != 0) {
        checker->window_ms = catch_up->window_ms;
    }
}

/* Sleeps until the next scan is due. Returns false if the checker is stopping. */
static bool wait_for_scan(struct expiry_checker *checker, uint64_t due_ms)
{
    uv_mutex_lock(&checker->lock);
    purge_checked(checker);
    if (late_orders_advance(checker->config.late_orders, expiry_now_ms())) {
        uv_cond_broadcast(&checker->wake_worker);
    }
    for (uint64_t now = monotonic_ms(); !checker->is_stopping && now < due_ms;
         now = monotonic_ms()) {
        (void)uv_cond_timedwait(&checker->wake_scanner, &checker->lock, (due_ms - now) * 1000000);
    }
    bool is_running = !checker->is_stopping;
    uv_mutex_unlock(&checker->lock);
    return is_running;
}

static void run_scanner(void *context)
{
    struct expiry_checker *checker = context;
    size_t worker_count = checker->config.options->concurrency;
    uv_thread_t *workers = memory_zalloc(worker_count * sizeof *workers);
    for (size_t i = 0; i < worker_count; i++) {
        start_thread(&workers[i], run_worker, checker);
    }
    uint64_t due_ms = 0;
    while (wait_for_scan(checker, due_ms)) {
        due_ms = monotonic_ms() + SCAN_INTERVAL_MS;
        order_service_refresh_token(checker->config.service, monotonic_ms());
        if (scan(checker)) {
            search_history(checker, due_ms);
        }
    }
    for (size_t i = 0; i < worker_count; i++) {
        uv_thread_join(&workers[i]);
    }
    free(workers);
    uv_async_send(&checker->done);
}

/* ---- functions for the event loop ---- */

static void on_closed(uv_handle_t *done)
{
    struct expiry_checker *checker = done->data;
    struct expiry_checker_config config = checker->config;
    free(checker->offered.order_id);
    json_decref(checker->checked);
    catch_up_free(&checker->catch_up);
    uv_cond_destroy(&checker->wake_worker);
    uv_cond_destroy(&checker->wake_scanner);
    uv_mutex_destroy(&checker->lock);
    free(checker);
    config.stopped(config.context);
}

static void on_done(uv_async_t *done)
{
    struct expiry_checker *checker = done->data;
    uv_thread_join(&checker->scanner);
    uv_close((uv_handle_t *)done, on_closed);
}

struct expiry_checker *expiry_checker_start(const struct expiry_checker_config *config)
{
    struct expiry_checker *checker = memory_zalloc(sizeof *checker);
    checker->config = *config;
    checker->schedule.ahead_ms = (int64_t)config->options->ahead_ms;
    checker->schedule.seed = uv_hrtime();
    checker->checked = memory_require(json_object(), 1);
    checker->catch_up = (struct catch_up){
        .options = config->options, .client = config->client, .orders = config->late_orders};
    checker->window_ms = (int64_t)config->options->window_ms;
    checker->is_behind = catch_up_is_behind(&checker->catch_up);
    checker->done.data = checker;
    if (uv_mutex_init(&checker->lock) != 0 || uv_cond_init(&checker->wake_scanner) != 0 ||
        uv_cond_init(&checker->wake_worker) != 0 ||
        uv_async_init(config->loop, &checker->done, on_done) != 0) {
        log_fatal("start", "cannot initialize the expiry check");
    }
    if (config->options->token_file != NULL && !order_service_url_has_tls(config->options->url)) {
        log_warning("options", LOG_TEXT("message", "the order service's token is sent unencrypted. "
                                                   "Use https:// in --expiry-check-url"));
    }
    start_thread(&checker->scanner, run_scanner, checker);
    return checker;
}

void expiry_checker_write_metrics(struct expiry_checker *checker, struct metrics_text *text)
{
    uv_mutex_lock(&checker->lock);
    metric_gauge(
        text, "holdfast_gateway_expiry_scan_failing",
        "1 if this gateway cannot list the holds that are about to expire or have expired.",
        checker->has_scan_failed || checker->has_search_failed);
    /* Read in this order, so that the sum is not 0 while the search fills the queue. */
    bool is_behind = checker->is_behind;
    metric_gauge(text, "holdfast_gateway_expiry_pending_late_checks",
                 "Holds that await a late check, plus 1 while the history is searched for more.",
                 late_orders_count(checker->config.late_orders) + is_behind);
    metric_counter(text, "holdfast_gateway_expiry_abandoned_late_checks_total",
                   "Expired holds about which the order service did not answer within the window.",
                   checker->abandoned);
    metric_begin(text, METRIC_COUNTER, "holdfast_gateway_expiry_checks_total",
                 "Checks of holds that were about to expire, by outcome.");
    for (size_t i = 0; i < OUTCOME_SKIPPED; i++) {
        metric_label(text, "outcome", outcome_names[i]);
        metric_number(text, checker->outcomes[i]);
    }
    uv_mutex_unlock(&checker->lock);
}

void expiry_checker_stop(struct expiry_checker *checker)
{
    order_service_cancel(checker->config.service);
    uv_mutex_lock(&checker->lock);
    checker->is_stopping = true;
    uv_cond_signal(&checker->wake_scanner);
    uv_cond_broadcast(&checker->wake_worker);
    uv_mutex_unlock(&checker->lock);
}
