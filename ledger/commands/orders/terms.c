/*
 * terms.c - determines an order's channel and purchase limits, and checks its lines against those
 * limits. See terms.h.
 *
 * The sales channel and the purchase limits together are the order's "terms". A purchase limit has
 * a counter of the units bought. A check first computes the values that the counters would have
 * after the command. These values are called the plan (purchase_limits.h).
 *
 * An order's "open" units are those that are held or backordered. Its "kept" units are the open
 * ones plus those that were sold and not returned.
 */
#include "commands/orders/terms.h"

#include <stdio.h>

#include "base/phrases.h"
#include "commands/allocation/purchase_limits.h"

/* Refuses a change of channel. `which` is the subject of the error message, such as "the order",
 * and `channel` is that order's channel. */
static enum ledger_verdict refuse_channel(const struct order_context *context, const char *which,
                                          struct bytes channel)
{
    struct ledger *ledger = context->ledger;
    if (channel.len == 0) {
        snprintf(ledger->message, sizeof ledger->message,
                 "%s has no" PHRASE_CHANNEL
                 ", and cannot get one; create a new order that replaces it",
                 which);
    } else {
        snprintf(
            ledger->message, sizeof ledger->message,
            "%s belongs to" PHRASE_CHANNEL
            " '%.*s', and its units cannot move to another; use that channel, or release the order",
            which, (int)channel.len, (const char *)channel.data);
    }
    context->result->message = ledger->message;
    return LEDGER_ORDER_CONFLICT;
}

/* Sets the channel of a new order, and refuses a command that would move units to another channel.
 * `inherited` is the channel of the replaced order. If that order has no channel, its units belong
 * to no channel's quota, and an order of any channel can replace it. */
static enum ledger_verdict resolve_channel(struct order_context *context, struct bytes inherited)
{
    struct bytes *channel = &context->terms.channel;
    struct bytes named = context->command->channel;
    if (!context->order->found) {
        *channel = named.len != 0 ? named : inherited;
    }
    if (named.len != 0 && !bytes_equal(named, *channel)) {
        return refuse_channel(context, "the order", *channel);
    }
    if (inherited.len != 0 && !bytes_equal(inherited, *channel)) {
        return refuse_channel(context, "the order to be replaced", inherited);
    }
    return LEDGER_OK;
}

/* Refuses a purchase limit whose end time is too far ahead. Older ledger versions also refuse one
 * that has ended, unless the command is forced. */
static enum ledger_verdict check_limit_ends(const struct order_context *context)
{
    int64_t now_ms = ledger_now_ms(context->ledger);
    struct reader list = reader_of(context->command->purchase_limits);
    struct purchase_limit limit;
    while (purchase_limit_next(&list, &limit)) {
        if (limit.until_ms <= now_ms && !context->command->force &&
            !ledger_has(context->ledger, FEATURE_ENDED_LIMITS_IGNORED)) {
            context->result->message = "`until` of a purchase limit is in the past; check the time "
                                       "zone, or omit a limit that has ended";
            return LEDGER_TIME_OUT_OF_RANGE;
        }
        if (limit.until_ms - now_ms > LIMIT_PURCHASE_LIMIT_YEARS * SETTING_YEAR_MS) {
            context->result->message = "`until` of a purchase limit is more than 10 years ahead";
            return LEDGER_TIME_OUT_OF_RANGE;
        }
    }
    return LEDGER_OK;
}

static_assert(LIMIT_PURCHASE_LIMIT_YEARS == 10, "the message above names this limit");

static enum ledger_verdict resolve_limits(struct order_context *context, struct bytes inherited)
{
    struct ledger *ledger = context->ledger;
    struct bytes *limits = &context->terms.limits;
    struct bytes named = context->command->purchase_limits;
    struct error why;
    if (ledger_has(ledger, FEATURE_ENDED_LIMITS_IGNORED)) {
        named = ledger_current_purchase_limits(ledger, named);
    }
    *limits = ledger_merge_purchase_limits(ledger, inherited, *limits);
    *limits = ledger_merge_purchase_limits(ledger, *limits, named);
    if (!purchase_limits_check(*limits, &why)) {
        snprintf(ledger->message, sizeof ledger->message,
                 "%.200s, counting those that the order has or inherits; repeat their keys and end "
                 "times, or use a new order",
                 why.text);
        context->result->message = ledger->message;
        return LEDGER_LIMIT_EXCEEDED;
    }
    return check_limit_ends(context);
}

enum ledger_verdict ledger_merge_terms(struct order_context *context)
{
    const struct order_terms inherited =
        context->replaced != NULL ? context->replaced->record.terms : (struct order_terms){0};
    enum ledger_verdict verdict = resolve_channel(context, inherited.channel);
    return verdict == LEDGER_OK ? resolve_limits(context, inherited.limits) : verdict;
}

/* Adds to the plan the changes that do not come from the command's lines:
 * - The open units of the replaced order are released.
 * - The order's existing units move from its old limits to its new limits. In an edit, only the
 *   sold units move, because the command's lines replace the open units. */
static void plan_existing_units(const struct order_context *context, bool is_edit)
{
    struct ledger *ledger = context->ledger;
    const struct order_record *order = &context->order->record;
    const struct order_slot *replaced = context->replaced;
    for (uint32_t i = 0; replaced != NULL && i < replaced->record.line_count; i++) {
        const struct order_line *line = &replaced->lines[i];
        ledger_plan_purchase(ledger, replaced->record.terms.limits, line->sku,
                             -order_line_open(line));
    }
    for (uint32_t i = 0; i < order->line_count; i++) {
        const struct order_line *line = &order->lines[i];
        int64_t kept = order_line_kept(line);
        ledger_plan_purchase(ledger, order->terms.limits, line->sku, -kept);
        ledger_plan_purchase(ledger, context->terms.limits, line->sku,
                             is_edit ? kept - order_line_open(line) : kept);
    }
}

static void refuse_beyond(const struct order_context *context, struct summed_line *line,
                          int64_t allowance)
{
    line->reason = LEDGER_LIMIT_EXCEEDED;
    line->available = allowance;
    context->result->message =
        "a line exceeds a purchase limit; its \"available\" is the remaining allowance";
}

/* Checks one line against the purchase limits. Adds the granted units to the planned values of the
 * counters (purchase_limits.h), and returns the number of granted units. */
static int64_t plan_line(const struct order_context *context, struct summed_line *line)
{
    if (line->reason != LEDGER_VERDICT_UNSPECIFIED) {
        return 0;
    }
    int64_t granted = line->quantity;
    int64_t allowance =
        ledger_purchase_allowance(context->ledger, context->terms.limits, line->sku);
    if (line->quantity > allowance) {
        refuse_beyond(context, line, allowance);
        granted = context->command->fill == LEDGER_FILL_UNITS ? allowance : 0;
    }
    ledger_plan_purchase(context->ledger, context->terms.limits, line->sku, granted);
    return granted;
}

/* Divides the allowance that the accepted lines have left among the refused ones. The order then
 * fits its limits if each refused line is reduced to its `available`. */
static void limit_refused_lines(const struct order_context *context)
{
    for (uint32_t i = 0; i < context->lines->count; i++) {
        struct summed_line *line = &context->lines->items[i];
        if (line->reason != LEDGER_INSUFFICIENT_STOCK && line->reason != LEDGER_LIMIT_EXCEEDED) {
            continue;
        }
        int64_t allowance =
            ledger_purchase_allowance(context->ledger, context->terms.limits, line->sku);
        if (line->available > allowance) {
            refuse_beyond(context, line, allowance);
        }
        ledger_plan_purchase(context->ledger, context->terms.limits, line->sku, line->available);
    }
}

enum ledger_verdict ledger_check_added_limits(const struct order_context *context, bool is_edit)
{
    if (!ledger_changes_limits(context) || context->command->force) {
        return LEDGER_OK;
    }
    ledger_begin_purchase_check(context->ledger, context->terms.limits);
    plan_existing_units(context, is_edit);
    if (ledger_purchase_plan_fits(context->ledger, context->terms.limits)) {
        return LEDGER_OK;
    }
    context->result->message = "the order already has more units than a purchase limit that this "
                               "request adds allows; reduce them with SET_LINES";
    return LEDGER_LIMIT_EXCEEDED;
}

void ledger_check_purchase_limits(const struct order_context *context, bool is_edit)
{
    struct ledger *ledger = context->ledger;
    const struct ledger_command *command = context->command;
    struct line_set *lines = context->lines;
    struct bytes limits = context->terms.limits;
    if (limits.len == 0 || command->force) {
        return;
    }
    ledger_begin_purchase_check(ledger, limits);
    plan_existing_units(context, is_edit);
    for (uint32_t i = 0; i < lines->count;) {
        int64_t granted = 0;
        bool is_complete = true;
        do {
            granted += plan_line(context, &lines->items[i]);
            is_complete = is_complete && lines->items[i].reason == LEDGER_VERDICT_UNSPECIFIED;
            i++;
        } while (i < lines->count && !line_set_begins_sku(lines, i));
        /* If a line was divided among warehouses and one part is refused, fill.c drops all of its
         * parts. Subtract the granted parts from the planned counters, so that other SKUs can use
         * that allowance. */
        if (!is_complete && command->fill == LEDGER_FILL_LINES && command->split_lines) {
            ledger_plan_purchase(ledger, limits, lines->items[i - 1].sku, -granted);
        }
    }
    /* With FILL_UNITS, the caller reduces the refused lines and checks them again. */
    if (command->fill != LEDGER_FILL_UNITS && ledger_has(ledger, FEATURE_REFUSALS_WITHIN_LIMITS)) {
        limit_refused_lines(context);
    }
}

void ledger_reduce_to_allowances(const struct order_context *context, struct ledger_line *lines,
                                 uint32_t count)
{
    struct bytes limits = context->terms.limits;
    if (limits.len == 0) {
        return;
    }
    ledger_begin_purchase_check(context->ledger, limits);
    plan_existing_units(context, false);
    for (uint32_t i = 0; i < count; i++) {
        int64_t allowance = ledger_purchase_allowance(context->ledger, limits, lines[i].sku);
        if (allowance > 0) {
            lines[i].quantity = smaller(lines[i].quantity, allowance);
        }
    }
}

int64_t ledger_new_order_allowance(const struct order_context *context, struct bytes sku)
{
    ledger_begin_purchase_check(context->ledger, context->terms.limits);
    plan_existing_units(context, false);
    return ledger_purchase_allowance(context->ledger, context->terms.limits, sku);
}

void ledger_apply_terms(const struct order_context *context)
{
    struct order_record *order = &context->order->record;
    for (uint32_t i = 0; i < order->line_count && ledger_changes_limits(context); i++) {
        const struct order_line *line = &order->lines[i];
        if (order_line_kept(line) != 0) {
            ledger_count_purchase(context->ledger, context->terms.limits, order->terms.limits,
                                  line->sku, order_line_kept(line));
        }
    }
    order->terms = context->terms;
}
