/*
 * command_time.c - parses --occurred-at and --as-of. See command_time.h.
 *
 * An observation is a quantity that was set or counted at a known time. It already includes all
 * movements of units up to that time, and later movements are applied on top of it. If the user
 * gives a date without a time of day, the order of a movement and an observation on that day is
 * unknown. This file then chooses the time that cannot oversell:
 * - Units that leave are dated at the end of the day, so they are subtracted from that day's
 *   observations.
 * - Units that arrive are dated at the start of the day, so they are not added to that day's
 *   observations.
 * - An observation is dated at the start of the day, so that day's sales are subtracted from it.
 *
 * If no time is safe, the command is refused.
 */
#include "command_time.h"

#include <inttypes.h>
#include <stdlib.h>

#include "moment.h"
#include "output/readable.h"
#include "output/table.h"

struct day {
    int64_t start_ms;
    int64_t end_ms; /* its last millisecond, which may be in the future */
};

/* Connects to the cluster, and returns the `cli` that holds the connection. A line of a batch has
 * no connection of its own, so it gets the `cli` of the batch subcommand. Returns NULL after
 * reporting an error. */
static struct cli *connect_for_lookup(struct cli *cli)
{
    struct cli *owner = cli->collector != NULL ? cli->collector->cli : cli;
    if (!cli_connect(owner)) {
        cli->exit_code = owner->exit_code;
        return NULL;
    }
    return owner;
}

/* ---- --occurred-at ---- */

bool command_has_occurred_at(hf_command_kind kind)
{
    return kind == HF_ADJUST_STOCK || kind == HF_MARK_STOCK || kind == HF_DEDUCT ||
           kind == HF_DEDUCT_NOW || kind == HF_RELEASE || kind == HF_RETURN_ORDER ||
           kind == HF_CANCEL || kind == HF_TRANSFER || kind == HF_SHIP_TRANSFER ||
           kind == HF_RECEIVE_TRANSFER || kind == HF_CANCEL_TRANSFER;
}

static bool takes_units_away(const hf_request *movement)
{
    switch ((int)movement->command.kind) {
    case HF_ADJUST_STOCK:
        return movement->command.quantity < 0;
    case HF_MARK_STOCK:
        return movement->condition != HF_V1_CONDITION_SELLABLE;
    case HF_SHIP_TRANSFER:
        return !movement->from_outside;
    case HF_DEDUCT:
    case HF_DEDUCT_NOW:
    case HF_TRANSFER:
        return true;
    default:
        return false;
    }
}

static bool refuse_observed_destination(struct cli *cli, const hf_v1_stock *stock)
{
    char time[READABLE_BYTES];
    struct buffer sku = {0};
    append_name(&sku, bytes_of_string(stock->sku));
    cli_fail(cli, EXIT_CODE_USAGE,
             "--occurred-at needs a time of day, because %.*s in warehouse %" PRIu32
             " was set or counted at %s, and that quantity may already include the units",
             (int)sku.len, (const char *)sku.data, stock->warehouse,
             readable_time(stock->observed_at_ms, time));
    buffer_free(&sku);
    return false;
}

/* Refuses an immediate transfer if the stock at its destination was set or counted on `day`. The
 * transfer has a single time for its source and its destination. The end of the day is chosen,
 * which is safe for the source. But at the destination, the units would then be added to an
 * observation that may already include them. */
static bool check_destinations(struct cli *cli, const hf_request *transfer, struct day day)
{
    const hf_command *command = &transfer->command;
    struct cli *owner = connect_for_lookup(cli);
    if (owner == NULL) {
        return false;
    }
    hf_stock_key *keys = memory_alloc(command->line_count * sizeof *keys);
    for (size_t i = 0; i < command->line_count; i++) {
        keys[i] = (hf_stock_key){command->lines[i].sku, transfer->to_warehouse};
    }
    hf_stock_list *list;
    hf_verdict verdict =
        CLI_CALL(owner, hf_get_stocks(owner->client, keys, command->line_count, NULL, &list));
    bool is_safe = verdict >= 0;
    if (verdict < 0) {
        cli_fail_call(cli, verdict, list->message, NULL);
    }
    for (size_t i = 0; is_safe && i < list->count; i++) {
        const hf_v1_stock *stock =
            list->items[i].verdict == HF_OK ? hf_stock_message_at(list, i) : NULL;
        if (stock != NULL && stock->observed_at_ms >= day.start_ms &&
            stock->observed_at_ms < day.end_ms) {
            is_safe = refuse_observed_destination(cli, stock);
        }
    }
    hf_free(list);
    free(keys);
    return is_safe;
}

bool parse_occurred_at(struct cli *cli, const char *text, hf_request *movement)
{
    struct day day;
    bool removes_units = takes_units_away(movement);
    if (!parse_time_argument(cli, "--occurred-at", text,
                             removes_units ? MOMENT_DEPARTURE : MOMENT_PAST,
                             &movement->occurred_at_ms)) {
        return false;
    }
    if (text == NULL || !moment_parse_day(text, clock_wall_ms(), &day.start_ms, &day.end_ms)) {
        return true;
    }
    hf_command_kind kind = movement->command.kind;
    /* The values up to SELLABLE are "unset" and SELLABLE itself. Both mean sellable units. */
    bool arrives_sellable =
        kind == HF_TRANSFER && movement->from_condition <= HF_V1_CONDITION_SELLABLE;
    if (arrives_sellable && !check_destinations(cli, movement, day)) {
        return false;
    }
    moment_report_date(cli, "--occurred-at", text, movement->occurred_at_ms);
    /* For units that leave today, the chosen time is now. But this machine's clock may be slow, and
     * would then date the movement before the newest observation. Send 0 instead, which makes the
     * ledger use its own clock. A MarkStock with --force keeps its time, because omitting the time
     * changes that command's meaning. */
    bool is_now = removes_units && movement->occurred_at_ms < day.end_ms;
    if (is_now && !(kind == HF_MARK_STOCK && movement->force)) {
        movement->occurred_at_ms = 0;
    }
    return true;
}

/* ---- --as-of ---- */

static bool has_arrivals(const hf_v1_stock_movements *movements)
{
    for (size_t i = 0; i < movements->kinds_count; i++) {
        const hf_v1_kind_sum *kind = movements->kinds[i];
        bool can_add =
            kind->op == HF_OP_ADJUST || kind->op == HF_OP_RETURN || kind->op == HF_OP_TRANSFER_IN;
        /* `units` sums the absolute changes, and on_hand_change the signed ones. If every change
         * was a removal, on_hand_change equals -units. A greater value means an arrival. */
        if (can_add && kind->on_hand_change > -kind->units) {
            return true;
        }
    }
    return false;
}

/* Refuses a SetStock if units arrived on `day`. Its quantity would be dated at the start of the
 * day, so the ledger would add the day's arrivals to it. But the quantity may already include
 * them. */
static bool check_no_arrivals(struct cli *cli, const hf_command *command, struct day day)
{
    struct cli *owner = connect_for_lookup(cli);
    if (owner == NULL) {
        return false;
    }
    const hf_v1_sum_history_request filter = {.size = sizeof filter,
                                              .sku = command->sku,
                                              .warehouse = command->warehouse,
                                              .since_ms = day.start_ms,
                                              /* until_ms is exclusive. */
                                              .until_ms = day.end_ms + 1};
    hf_v1_sum_history_response *sums;
    hf_verdict verdict = CLI_CALL(owner, hf_v1_sum_history(owner->client, &filter, NULL, &sums));
    bool is_safe = verdict >= 0;
    if (verdict < 0) {
        cli_fail_call(cli, verdict, sums->message, NULL);
    } else if (verdict == HF_OK && sums->count > 0 && has_arrivals(sums->items[0])) {
        char start[READABLE_BYTES];
        is_safe = cli_fail(cli, EXIT_CODE_USAGE,
                           "--as-of needs a time of day, because units arrived on that day, and "
                           "the quantity may already include them. For the start of the day, use "
                           "--as-of \"%s\"",
                           readable_time(day.start_ms, start));
    }
    hf_free(sums);
    return is_safe;
}

bool parse_as_of(struct cli *cli, const char *text, hf_request *set_stock)
{
    struct day day;
    if (!parse_time_argument(cli, "--as-of", text, MOMENT_PAST, &set_stock->as_of_ms)) {
        return false;
    }
    if (text == NULL || !moment_parse_day(text, clock_wall_ms(), &day.start_ms, &day.end_ms)) {
        return true;
    }
    if (!check_no_arrivals(cli, &set_stock->command, day)) {
        return false;
    }
    moment_report_date(cli, "--as-of", text, set_stock->as_of_ms);
    return true;
}

void moment_report_date(const struct cli *cli, const char *option, const char *text,
                        int64_t time_ms)
{
    char time[READABLE_BYTES];
    int64_t start_ms;
    int64_t end_ms;
    if (text == NULL || !moment_parse_day(text, clock_wall_ms(), &start_ms, &end_ms)) {
        return;
    }
    const char *choice = "now";
    if (time_ms == start_ms) {
        choice = "the start of that day";
    } else if (time_ms == end_ms) {
        choice = "the end of that day";
    }
    cli_note(cli, "%s %s has no time of day, and was read as %s (%s)", option, text, choice,
             readable_time(time_ms, time));
}
