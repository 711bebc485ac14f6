/*
 * import_holds.c - imports open holds. Each becomes an order with the same id and expiry time. With
 * --confirm, a paid order is reserved and confirmed by one command, so that an interrupted import
 * never leaves it as a hold that expires.
 *
 * Orders that already exist are handled first (known_holds.c). Concurrent runs of the same import
 * have the same result as a single run. They send the same request ids, and the ledger remembers
 * the request that created an order for as long as it keeps the order.
 *
 * The exit status is 1 if an order lacks stock or already exists with different lines. It is 2 if
 * the file is invalid, and 3 or 4 if the cluster does not answer.
 *
 * run->live lists the unexpired orders that may still need a command. An `item` is an index into
 * that list.
 */
#include "commands/import/import_holds.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/amount.h"
#include "base/limits.h"
#include "cli/hint.h"
#include "commands/import/import_send.h"
#include "commands/orders/hold_terms.h"
#include "output/readable.h"
#include "output/summary.h"
#include "output/table.h"

/* ---- messages ---- */

static double units_of(const struct hold_list *list, const struct held_order *order)
{
    double units = 0;
    for (size_t i = 0; i < order->line_count; i++) {
        units += (double)list->lines[order->first_line + i].quantity;
    }
    return units;
}

static void add_to_tally(struct order_tally *tally, const struct hold_list *list,
                         const struct held_order *order)
{
    tally->orders++;
    tally->units += units_of(list, order);
}

void count_unchanged(struct holds_import *run, size_t item)
{
    add_to_tally(&run->unchanged, &run->list, live_order(run, item));
}

void refuse_hold(struct holds_import *run, size_t item, const char *format, ...)
{
    struct buffer id = {0};
    struct error rest;
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(rest.text, sizeof rest.text, format, arguments);
    va_end(arguments);
    append_name(&id, bytes_of_string(live_order_id(run, item)));
    import_add_error(run->import, &run->refused, live_order(run, item)->line, "order %.*s: %s",
                     (int)id.len, (const char *)id.data, rest.text);
    run->list.orders[run->live[item]].doubt = DOUBT_NONE;
    run->refused_units += units_of(&run->list, live_order(run, item));
    buffer_free(&id);
}

void refuse_hold_line(struct holds_import *run, size_t item, const hf_line *line, bool has_stock,
                      int64_t available)
{
    struct buffer name = {0};
    append_name(&name, bytes_of_string(line->sku));
    if (line->warehouse != 1) {
        buffer_printf(&name, " in warehouse %" PRIu32, line->warehouse);
    }
    buffer_append(&name, "", 1);
    bool is_paid = run->import->confirm && live_order(run, item)->is_confirmed;
    if (has_stock) {
        refuse_hold(run, item, "%" PRId64 " of %s requested, but %" PRId64 " available; %s",
                    line->quantity, (const char *)name.data, available,
                    is_paid ? "if the order is oversold, hold all its lines with holdfast order "
                              "reserve --confirm --force"
                            : "add stock or release other orders");
    } else {
        refuse_hold(run, item, "%s has no stock level or is retired; import the stock list first%s",
                    (const char *)name.data,
                    is_paid ? ", or leave the SKU out with --skip-rows if it has no stock" : "");
    }
    buffer_free(&name);
}

void count_hold(struct holds_import *run, size_t item, int64_t expires_at_ms)
{
    const struct held_order *order = live_order(run, item);
    add_to_tally(order->is_confirmed ? &run->confirmed : &run->held, &run->list, order);
    run->not_yet_paid += order->is_not_yet_paid ? 1 : 0;
    if (order->is_confirmed || expires_at_ms == HF_NEVER_EXPIRES_MS) {
        return;
    }
    if (expires_at_ms == 0) {
        expires_at_ms = held_order_end_ms(order, run->import->now_ms);
    }
    if (run->expiring.count == 0 || expires_at_ms < run->expiring.first_ms) {
        run->expiring.first_ms = expires_at_ms;
    }
    if (expires_at_ms > run->expiring.last_ms) {
        run->expiring.last_ms = expires_at_ms;
    }
    run->expiring.count++;
}

static void report_expiry(const struct holds_import *run)
{
    char count[READABLE_BYTES];
    char first[READABLE_BYTES];
    char last[READABLE_BYTES];
    if (run->expiring.count == 0) {
        return;
    }
    readable_time(run->expiring.first_ms, first);
    bool is_range = strcmp(first, readable_time(run->expiring.last_ms, last)) != 0;
    const char *advice = run->import->confirm || run->list.exported != NULL
                             ? "confirm each order when it is paid"
                             : "import paid orders with --confirm (see " PAID_ORDERS_GUIDE ")";
    cli_note(run->import->cli, "%s %s %s expire %s %s%s%s, which puts the units back on sale; %s",
             readable_number((int64_t)run->expiring.count, count),
             readable_plural(run->expiring.count, "hold", "holds"),
             run->import->dry_run ? "would" : "will", is_range ? "between" : "at", first,
             is_range ? " and " : "", is_range ? last : "", advice);
}

#define UNSHIPPED_ADVICE                                                                           \
    "if on_hand includes the units of paid, unshipped orders, import those orders with --confirm " \
    "(see " PAID_ORDERS_GUIDE ")"

/* Warns about skipped rows that may be paid but not shipped. */
static void warn_about_skipped(const struct holds_import *run)
{
    char count[READABLE_BYTES];
    noted_rows_report(&run->list.paid, run->import, "skipped, because of --skip-paid");
    /* In an export, and with --confirm, a paid order is confirmed and never skipped. */
    if (run->expired.orders > 0 && run->list.exported == NULL && !run->import->confirm) {
        cli_note(run->import->cli, "%s: warning: skipped %s expired %s; " UNSHIPPED_ADVICE,
                 run->import->name, readable_number((int64_t)run->expired.orders, count),
                 readable_plural(run->expired.orders, "order", "orders"));
    }
}

static void warn_about_doubt(const struct holds_import *run, uint32_t number)
{
    const struct held_order *order = &run->list.orders[number];
    const char *id = id_table_text(&run->list.ids, number);
    const char *reason = "its payment has expired; if it is abandoned, run";
    const char *operands[] = {id, NULL, NULL};
    char line[sizeof "SKU=QTY@4294967295"];
    struct buffer name = {0};
    if (order->doubt == DOUBT_REMOVED_LINE) {
        uint32_t warehouse = run->list.lines[order->first_line].warehouse;
        (void)snprintf(line, sizeof line, "SKU=QTY@%" PRIu32, warehouse); /* always fits */
        operands[1] = warehouse != 1 ? line : "SKU=QTY";
        reason = "it is paid but has an outstanding balance, so the file may list a removed line; "
                 "if Shopify shows one, run";
    }
    append_name(&name, bytes_of_string(id));
    cli_note(run->import->cli, "%s: line %" PRIu64 ": warning: order %.*s: %s: %s",
             run->import->name, order->line, (int)name.len, (const char *)name.data, reason,
             hint_command("order release", operands, NULL));
    buffer_free(&name);
}

/* Names each confirmed order that may hold units that will never ship. That includes unchanged
 * orders, because the run that confirmed them may have been interrupted. */
static void warn_about_doubts(const struct holds_import *run)
{
    for (uint32_t i = 0; i < run->list.ids.count; i++) {
        if (run->list.orders[i].doubt != DOUBT_NONE) {
            warn_about_doubt(run, i);
        }
    }
}

/* ---- sending ---- */

/* Returns the hash for the order's request id. It covers the order as the file describes it, but
 * not the remaining duration, which differs between runs. */
static struct hash128 order_hash(const struct hold_list *list, const struct held_order *order,
                                 const char *id)
{
    struct buffer text = {0};
    const char *kind = "";
    if (order->is_confirmed) {
        kind = " confirmed";
    } else if (order->allows_backorder) {
        kind = " waits";
    }
    buffer_printf(&text, "%" PRId64 " %" PRId64 "%s", order->end_ms, order->ttl_ms, kind);
    for (size_t i = 0; i < order->line_count; i++) {
        const hf_line *line = &list->lines[order->first_line + i];
        buffer_printf(&text, "\n%" PRId64 " %" PRIu32 " %s", line->quantity, line->warehouse,
                      line->sku);
    }
    hold_terms_describe(order->terms, &text);
    struct hash128 content_hash = hash128_of_pair(bytes_of_string(id), buffer_bytes(&text));
    buffer_free(&text);
    return content_hash;
}

hf_request hold_request(const struct holds_import *run, size_t item, bool allows_backorder)
{
    const struct held_order *order = live_order(run, item);
    hf_request request = HF_REQUEST(HF_RESERVE);
    int64_t now_ms = clock_wall_ms();
    int64_t left_ms = held_order_end_ms(order, now_ms) - now_ms;
    if (!allows_backorder && left_ms > run->longest_ttl_ms) {
        left_ms = run->longest_ttl_ms; /* the maximum for an order without backorders */
    }
    if (left_ms <= 0) {
        left_ms = 1; /* the hold expired during the import */
    }
    request.allow_backorder = allows_backorder;
    request.confirm = order->is_confirmed;
    request.command.order_id = live_order_id(run, item);
    request.command.lines = run->list.lines + order->first_line;
    request.command.line_count = order->line_count;
    request.command.ttl_ms = order->is_confirmed ? 0 : left_ms;
    request.command.reason = IMPORT_REASON;
    hold_terms_apply(order->terms, &request);
    return request;
}

/* Builds the Reserve for one order, and returns the hash for its request id. */
static struct hash128 make_reserve(void *user, struct attempt attempt, hf_request *request)
{
    struct holds_import *run = user;
    const struct held_order *order = live_order(run, attempt.item);
    *request = hold_request(run, attempt.item, order->allows_backorder);
    return order_hash(&run->list, order, request->command.order_id);
}

static void record_refusal(struct holds_import *run, size_t item, const hf_result *result)
{
    switch (result->verdict) {
    case HF_SKU_NOT_FOUND:
    case HF_INSUFFICIENT_STOCK:
        if (result->failed_line_count > 0) {
            const hf_failed_line *failed = &result->failed_lines[0];
            const hf_line line = {failed->sku, failed->warehouse, failed->requested};
            refuse_hold_line(run, item, &line, failed->reason != HF_SKU_NOT_FOUND,
                             failed->available);
            return;
        }
        break;
    case HF_ORDER_CONFLICT:
        refuse_hold(run, item, "already exists with different lines and was not changed");
        return;
    case HF_ORDER_DEDUCTED:
    case HF_ORDER_RELEASED:
    case HF_ORDER_EXPIRED:
    case HF_ORDER_RETURNED:
        refuse_hold(run, item, "already exists and is %s",
                    hf_order_state_name(result->order_state));
        return;
    default:
        break;
    }
    refuse_hold(run, item, "%s: %s", hf_verdict_name(result->verdict), result->message);
}

/* Records the result of a Reserve. Returns false to have the order sent again under a new request
 * id. */
static bool handle_result(void *user, struct attempt attempt, const hf_result *result)
{
    struct holds_import *run = user;
    if (is_replayed_refusal(attempt, result)) {
        return false;
    }
    bool is_blocked = result->verdict == HF_INSUFFICIENT_STOCK ||
                      result->verdict == HF_SKU_NOT_FOUND ||
                      result->verdict == HF_WAREHOUSE_DISABLED;
    /* If the file is an export, restore_holds.c retries the order with the stock level's
     * restrictions lifted, so this refusal is not final. */
    if (is_blocked && run->list.exported != NULL) {
        run->list.orders[run->live[attempt.item]].needs_restoring = true;
    } else if (result->verdict != HF_OK) {
        record_refusal(run, attempt.item, result);
    } else if (result->replayed && result->attempts == 1) {
        /* The first attempt was already a replay, so an earlier run created the order. */
        count_unchanged(run, attempt.item);
    } else {
        count_hold(run, attempt.item, result->expires_at_ms);
    }
    return true;
}

/* Reads the settings that limit the duration of a hold, and stores the reply's log index in
 * *log_index. This is the import's first call, so it also reports an unreachable cluster. Returns
 * false after reporting a failure. */
static bool read_limits(struct holds_import *run, uint64_t *log_index)
{
    struct cli *cli = run->import->cli;
    hf_settings *settings;
    cli_call_begin(cli);
    hf_verdict verdict = cli_call_end(cli, hf_get_settings(cli->client, NULL, &settings));
    for (size_t i = 0; verdict == HF_OK && i < settings->count; i++) {
        if (strcmp(settings->items[i].name, "longest_ttl") == 0) {
            run->longest_ttl_ms = settings->items[i].value;
        } else if (strcmp(settings->items[i].name, "longest_hold") == 0) {
            run->longest_hold_ms = settings->items[i].value;
        }
    }
    *log_index = settings->log_index;
    bool is_answered = verdict >= 0;
    if (!is_answered) {
        cli_fail_call(cli, verdict, settings->message, NULL);
    }
    hf_free(settings);
    return is_answered;
}

/* Checks that no hold exceeds the maximum duration, before anything is changed. Returns false after
 * reporting a failure. */
static bool check_expiry_times(struct holds_import *run, uint64_t *log_index)
{
    struct line_errors bad = {0};
    char longest[READABLE_BYTES];
    if (!read_limits(run, log_index)) {
        return false;
    }
    for (size_t i = 0; i < run->live_count; i++) {
        const struct held_order *order = live_order(run, i);
        int64_t now_ms = run->import->now_ms;
        int64_t longest_ms =
            order->may_have_backordered ? run->longest_hold_ms : run->longest_ttl_ms;
        if (held_order_end_ms(order, now_ms) - now_ms > longest_ms) {
            amount_print((uint64_t)longest_ms, amount_ms, longest, sizeof longest);
            import_add_error(run->import, &bad, order->line,
                             "the hold would last longer than the maximum of %s (the setting %s); "
                             "use an earlier expiry",
                             longest, order->may_have_backordered ? "longest_hold" : "longest_ttl");
        }
    }
    bool good = bad.count == 0;
    if (!good) {
        import_refuse_file(run->import, &bad);
    }
    line_errors_free(&bad);
    return good;
}

/* Moves the orders that restore_holds.c will send to the end of `live`. Returns the number of
 * orders that remain at the front. */
static size_t partition_for_restore(struct holds_import *run)
{
    size_t plain = 0;
    for (size_t i = 0; i < run->live_count; i++) {
        uint32_t order = run->live[i];
        if (!run->list.orders[order].needs_restoring) {
            run->live[i] = run->live[plain];
            run->live[plain++] = order;
        }
    }
    return plain;
}

static bool send_orders(struct holds_import *run)
{
    const struct sending sending = {
        .cli = run->import->cli,
        .count = partition_for_restore(run),
        .what = readable_plural(run->live_count, "order", "orders"),
        .user = run,
        .make = make_reserve,
        .handle_result = handle_result,
    };
    return (sending.count == 0 || sending_run(&sending)) && restore_holds(run);
}

/* ---- the import ---- */

/* Fills `live` with the orders that have not expired, and reports the expired ones as skipped. */
static void skip_expired(struct holds_import *run)
{
    const struct import *import = run->import;
    struct line_errors expired_orders = {0};
    run->live = memory_alloc((run->list.ids.count + 1) * sizeof *run->live);
    for (uint32_t i = 0; i < run->list.ids.count; i++) {
        const struct held_order *order = &run->list.orders[i];
        int64_t end_ms = held_order_end_ms(order, import->now_ms);
        if (end_ms > import->now_ms) {
            run->live[run->live_count++] = i;
            continue;
        }
        char time[READABLE_BYTES];
        struct buffer id = {0};
        add_to_tally(&run->expired, &run->list, order);
        append_name(&id, bytes_of_string(id_table_text(&run->list.ids, i)));
        import_add_error(import, &expired_orders, order->line,
                         "order %.*s skipped: its hold expired at %s%s", (int)id.len,
                         (const char *)id.data, readable_time(end_ms, time),
                         order->is_assumed ? "; for longer holds, use --ttl" : "");
        buffer_free(&id);
    }
    line_errors_print(import->cli, &expired_orders);
    line_errors_free(&expired_orders);
}

/* Moves the confirmed orders to the front, so that a cart does not take the last unit from a paid
 * order. They keep their sequence, which is also that of their backorders. */
static void put_confirmed_first(struct holds_import *run)
{
    uint32_t *holds = memory_alloc((run->live_count + 1) * sizeof *holds);
    size_t hold_count = 0;
    size_t confirmed_count = 0;
    for (size_t i = 0; i < run->live_count; i++) {
        if (live_order(run, i)->is_confirmed) {
            run->live[confirmed_count++] = run->live[i];
        } else {
            holds[hold_count++] = run->live[i];
        }
    }
    memcpy(run->live + confirmed_count, holds, hold_count * sizeof *holds);
    free(holds);
}

/* Every order and every unit of the file is in one of the five groups. */
static void print_confirm_summary(const struct holds_import *run, double seconds)
{
    const struct hold_list *list = &run->list;
    const struct statistic statistics[] = {
        {"orders", (double)(list->ids.count + list->skipped_orders), 0},
        {"confirmed", (double)run->confirmed.orders, 0},
        {"confirmed_units", run->confirmed.units, 0},
        {"not_yet_paid", (double)run->not_yet_paid, 0},
        {"held", (double)run->held.orders, 0},
        {"held_units", run->held.units, 0},
        {"unchanged", (double)run->unchanged.orders, 0},
        {"unchanged_units", run->unchanged.units, 0},
        {"skipped", (double)(list->skipped_orders + run->expired.orders), 0},
        {"skipped_units", list->skipped_units + run->expired.units, 0},
        {"left_out", (double)list->left_out, 0},
        {"refused", (double)run->refused.count, 0},
        {"refused_units", run->refused_units, 0},
        {"seconds", seconds, 3},
    };
    size_t count = sizeof statistics / sizeof *statistics;
    summary_print(run->import->cli, statistics, run->import->dry_run ? count - 1 : count);
}

static void print_summary(const struct holds_import *run, double seconds)
{
    if (run->import->confirm) {
        print_confirm_summary(run, seconds);
        return;
    }
    const struct statistic statistics[] = {
        {"lines", (double)run->list.row_count, 0},
        {"orders", (double)run->list.ids.count, 0},
        {"held", (double)(run->held.orders + run->confirmed.orders), 0},
        {"unchanged", (double)run->unchanged.orders, 0},
        {"ended", (double)run->expired.orders, 0},
        {"refused", (double)run->refused.count, 0},
        {"left_out", (double)run->list.left_out, 0},
        {"seconds", seconds, 3},
    };
    size_t count = sizeof statistics / sizeof *statistics;
    /* A dry run omits the last entry, the duration. */
    summary_print(run->import->cli, statistics, run->import->dry_run ? count - 1 : count);
}

void import_holds(const struct import *import, struct table_file *file)
{
    /* The units of a refused paid order stay on sale, so the user needs to see each one. */
    struct holds_import run = {.import = import, .refused.prints_all = import->confirm};
    struct line_errors bad = {0};
    if (!hold_list_read(&run.list, import, file, &bad)) {
        import_refuse_file(import, &bad);
        line_errors_free(&bad);
        return;
    }
    locations_report(import->locations);
    uint64_t start_ns = clock_now_ns();
    uint64_t log_index;
    skip_expired(&run);
    if (import->confirm) {
        put_confirmed_first(&run);
    }
    warn_about_skipped(&run);
    if (check_expiry_times(&run, &log_index) && handle_existing_holds(&run, log_index) &&
        (import->dry_run ? predict_holds(&run) : send_orders(&run))) {
        warn_about_doubts(&run);
        print_summary(&run, (double)(clock_now_ns() - start_ns) / 1e9);
    }
    report_expiry(&run);
    import_report_refused(import, &run.refused);
    line_errors_free(&run.refused);
    free(run.live);
    hold_list_free(&run.list);
}
