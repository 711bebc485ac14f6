/* comparison.c - see executor_parts.h. */
#include "executor_parts.h"

#include <stdlib.h>

#include "event_lines.h"
#include "expiry/late_payment.h"

/* A payment stops waiting for a line this long before the hold expires. */
#define EXPIRY_MARGIN_MS 10000

/* ---- the order, as the event will find it ---- */

static int compare_lines(const void *a, const void *b)
{
    return strcmp(((const hf_order_line *)a)->sku, ((const hf_order_line *)b)->sku);
}

/* Adds the lines of a hold or a sale. One that the order already has is a duplicate. */
static void add_lines(struct comparison *comparison, const hf_command *command)
{
    hf_order *order = &comparison->order;
    const bool is_sale = command->kind == HF_DEDUCT_NOW;
    size_t count = order->line_count;
    hf_order_line *lines = memory_zalloc((count + command->line_count) * sizeof *lines);
    for (size_t i = 0; i < count; i++) {
        lines[i] = order->lines[i];
    }
    for (size_t i = 0; i < command->line_count; i++) {
        const hf_line *line = &command->lines[i];
        const uint32_t warehouse = line->warehouse != 0 ? line->warehouse : 1;
        if (line->quantity <= LIMIT_QUANTITY && !order_has_line(order, line->sku, warehouse)) {
            lines[count++] = (hf_order_line){.sku = line->sku,
                                             .warehouse = warehouse,
                                             .reserved = line->quantity,
                                             .deducted = is_sale ? line->quantity : 0,
                                             .open = is_sale ? 0 : line->quantity};
        }
    }
    qsort(lines, count, sizeof *lines, compare_lines);
    free(comparison->lines);
    comparison->lines = lines;
    order->lines = lines;
    order->line_count = count;
    order->verdict = HF_OK;
    order->state = is_sale ? HF_STATE_DEDUCTED : HF_STATE_ACTIVE;
}

/* To read the order after those holds instead, each payment would need a batch of its own. */
void comparison_begin(const struct executor *executor, struct delivery *delivery)
{
    struct comparison *comparison = &delivery->comparison;
    const hf_order *order = &comparison->order;
    if (!delivery->has_lines) {
        return;
    }
    for (size_t i = 0; executor != NULL && i < executor->batch_size; i++) {
        const struct event *earlier = &executor->batch[i]->event;
        const hf_command *command = &earlier->request.command;
        if (event_action_creates_order(earlier->row->action) &&
            strcmp(earlier->subject, delivery->event.subject) == 0 &&
            (order->verdict == HF_ORDER_NOT_FOUND ||
             (order->state == HF_STATE_ACTIVE && command->add_lines))) {
            add_lines(comparison, command);
        }
    }
    comparison->listed = event_lines_for(&delivery->event, order);
}

/* ---- early events ---- */

static bool lacks_released_line(const hf_command *command, const hf_order *order)
{
    for (size_t i = 0; command->kind == HF_RELEASE && i < command->line_count; i++) {
        const hf_line *line = &command->lines[i];
        if (!order_has_line(order, line->sku, line->warehouse != 0 ? line->warehouse : 1)) {
            return true;
        }
    }
    return false;
}

static bool check_paid_lines(struct executor *executor, struct delivery *delivery, bool *is_early)
{
    const hf_order *order = &delivery->comparison.order;
    const struct listed_lines listed = delivery->comparison.listed;
    /* The expiry is 0 while the order's first hold is still in the batch. */
    delivery->hold_ends_unix_ms =
        order->expires_at_ms != 0 ? order->expires_at_ms - EXPIRY_MARGIN_MS : 0;
    bool ok = true;
    for (size_t i = 0; ok && !*is_early && i < listed.count; i++) {
        const char *sku = listed.items[i].sku;
        ok = order_has_line(order, sku, 0) || executor_find_sku(executor, sku, is_early);
    }
    *is_early = *is_early && !delivery_hold_is_ending(delivery);
    return ok;
}

bool comparison_check_early(struct executor *executor, struct delivery *delivery, bool *is_early)
{
    const hf_order *order = &delivery->comparison.order;
    const struct event *event = &delivery->event;
    delivery->hold_ends_unix_ms = 0;
    if (order->verdict != HF_OK || order->state != HF_STATE_ACTIVE) {
        *is_early = order->verdict == HF_ORDER_NOT_FOUND;
        return true;
    }
    *is_early = lacks_released_line(&event->request.command, order);
    return !event->row->wait_for_lines || check_paid_lines(executor, delivery, is_early);
}

/* ---- differences ---- */

void comparison_report(struct executor *executor, const struct event *event,
                       const hf_failed_line *first, const char *message)
{
    worker_count(executor->worker, (struct worker_counts){.mismatched = 1});
    listed_lines_report(event->row->name, event->subject, first, message);
}

struct line_differences comparison_omitted(const struct delivery *delivery)
{
    const struct comparison *comparison = &delivery->comparison;
    return comparison->listed.count > 0
               ? listed_lines_omitted(comparison->listed, &comparison->order, units_held_or_sold)
               : (struct line_differences){0};
}

/* Keeps only the SKUs that are stock levels, and so not postage. */
static bool report_missing(struct executor *executor, struct delivery *delivery)
{
    const hf_order *order = &delivery->comparison.order;
    struct line_differences *missing = &delivery->missing;
    *missing = listed_lines_missing(delivery->comparison.listed, order);
    const size_t count = missing->count;
    missing->count = 0;
    for (size_t i = 0; i < count; i++) {
        const hf_failed_line line = missing->lines[i];
        bool is_stocked = order_has_line(order, line.sku, 0);
        if (!is_stocked && !executor_find_sku(executor, line.sku, &is_stocked)) {
            return false;
        }
        if (is_stocked) {
            missing->lines[missing->count++] = line;
        }
    }
    if (missing->count > 0) {
        comparison_report(executor, &delivery->event, missing->lines,
                          "the payment lists units that the order does not have");
    }
    return true;
}

/* A release after the expiry changes nothing, so a reacquired order also gets units that the shop
 * has removed from it. A late check may have reacquired the order before the payment arrived. */
static bool report_reacquired(struct executor *executor, struct delivery *delivery,
                              bool *is_reported)
{
    const struct event *event = &delivery->event;
    if (delivery->stage != STAGE_REACQUIRED &&
        !late_orders_covers(executor->worker->late_orders, event->subject)) {
        return true;
    }
    struct line_differences omitted = comparison_omitted(delivery);
    bool ok = true;
    while (ok && omitted.count > 0 && delivery->comparison.read->verdict == HF_OK &&
           late_payment_was_reacquired(executor->worker->client, &executor_call_options,
                                       delivery->comparison.read, is_reported) < 0) {
        ok = executor_may_retry(executor, "cannot read the history of an order");
    }
    if (*is_reported) {
        comparison_report(executor, event, omitted.lines,
                          "the order was reacquired after its expiry, with units that the payment "
                          "does not list. Release or return those that were not paid");
    }
    free(omitted.lines);
    return ok;
}

static void report_unlisted_sale(struct executor *executor, const struct delivery *delivery)
{
    const struct comparison *comparison = &delivery->comparison;
    struct line_differences omitted =
        listed_lines_omitted(comparison->listed, &comparison->order, units_held);
    if (omitted.count > 0 &&
        listed_lines_overlap(comparison->listed, &comparison->order, units_ordered)) {
        comparison_report(executor, &delivery->event, omitted.lines,
                          "the event lists only a part of the order, but the action deduct has "
                          "sold all of it. If the event is a parcel, map it to the action ship");
    }
    free(omitted.lines);
}

bool comparison_report_payment(struct executor *executor, struct delivery *delivery)
{
    const struct comparison *comparison = &delivery->comparison;
    const struct event *event = &delivery->event;
    if (!delivery->has_lines) {
        return true;
    }
    if (comparison->read == NULL || comparison->order.verdict == HF_ORDER_NOT_FOUND) {
        hf_order *order = executor_read_order(executor, event->subject);
        if (order == NULL) {
            return false;
        }
        delivery_set_order(delivery, order);
        comparison_begin(NULL, delivery);
    }
    bool is_reported = false;
    if (comparison->order.verdict != HF_OK) {
        return true;
    }
    if (!report_reacquired(executor, delivery, &is_reported)) {
        return false;
    }
    if (!event->row->wait_for_lines) {
        return true;
    }
    if (!is_reported && event->request.command.kind == HF_DEDUCT) {
        report_unlisted_sale(executor, delivery);
    }
    return report_missing(executor, delivery);
}
