/* cancellation.c - see cancellation.h. */
#include "cancellation.h"

#include <inttypes.h>

#include "cli/hint.h"
#include "cli/previous_release.h"
#include "output/readable.h"

/* Returns the line's units after the earlier lines of the batch, or else as the ledger has them. */
static struct line_units units_of(const struct subject *subject, const hf_v1_order_line *line)
{
    const struct line_units stored = {line->sku, line->warehouse, line->open,
                                      line->deducted - line->returned};
    struct line_units units = stored;
    return subject_apply_earlier(subject, &units) ? units : stored;
}

/* Returns the time of the order's earliest sale from the stock level if that was before the level's
 * newest observation, or 0. */
static int64_t sold_before_observation(const hf_v1_list_history_response *history,
                                       const hf_v1_stock *stock)
{
    int64_t earliest_ms = stock->observed_at_ms;
    for (size_t i = 0; i < history->count; i++) {
        const hf_v1_history_row *row = history->items[i];
        int64_t sold_ms = row->occurred_at_ms != 0 ? row->occurred_at_ms : row->time_ms;
        if (row->op == HF_OP_DEDUCT && row->warehouse == stock->warehouse &&
            strcmp(row->sku, stock->sku) == 0 && sold_ms < earliest_ms) {
            earliest_ms = sold_ms;
        }
    }
    return earliest_ms < stock->observed_at_ms ? earliest_ms : 0;
}

/* Sets *is_raised if the corrections since since_ms add up to a gain. Otherwise no observation has
 * put the sold units back, as with a feed that agrees with the ledger. */
static hf_verdict find_gain(struct subject *subject, const hf_v1_stock *stock, int64_t since_ms,
                            bool *is_raised)
{
    struct cli *cli = subject->connection;
    const hf_v1_sum_history_request filter = {.size = sizeof filter,
                                              .sku = stock->sku,
                                              .warehouse = stock->warehouse,
                                              .since_ms = since_ms};
    hf_v1_sum_history_response *sums;
    hf_verdict verdict = CLI_CALL(cli, hf_v1_sum_history(cli->client, &filter, NULL, &sums));
    bool has_sums = subject_accept(subject, verdict, sums->message) && sums->count > 0;
    int64_t gain = 0;
    for (size_t i = 0; has_sums && i < sums->items[0]->kinds_count; i++) {
        const hf_v1_kind_sum *sum = sums->items[0]->kinds[i];
        if (sum->op == HF_OP_SET || sum->op == HF_OP_COUNT || sum->op == HF_OP_CORRECTION) {
            gain += sum->on_hand_change;
        }
    }
    *is_raised = gain > 0;
    hf_free(sums);
    return verdict;
}

/* Returns true if there is no need to look at more stock levels. */
static bool check_levels(struct subject *subject, const hf_v1_list_history_response *history,
                         const hf_stock_key *keys, size_t count)
{
    struct cli *cli = subject->connection;
    hf_stock_list *list;
    hf_verdict verdict = CLI_CALL(cli, hf_get_stocks(cli->client, keys, count, NULL, &list));
    subject_accept(subject, verdict, list->message);
    bool is_raised = false;
    for (size_t i = 0; verdict >= 0 && !is_raised && i < list->count; i++) {
        const hf_v1_stock *stock =
            list->items[i].verdict == HF_OK ? hf_stock_message_at(list, i) : NULL;
        int64_t sold_ms = stock != NULL ? sold_before_observation(history, stock) : 0;
        if (sold_ms == 0) {
            continue;
        }
        verdict = find_gain(subject, stock, sold_ms, &is_raised);
        if (is_raised) {
            char time[READABLE_BYTES];
            subject_object(subject,
                           "%s in warehouse %" PRIu32 " was set or counted higher after the sale, "
                           "so the units may be counted twice. If that quantity left them out, add "
                           "--yes. If it included them, give the time of the sale: --occurred-at "
                           "\"%s\"",
                           stock->sku, stock->warehouse, readable_time(sold_ms, time));
        }
    }
    hf_free(list);
    return verdict < 0 || is_raised;
}

static void check_observations(struct subject *subject, const hf_v1_order *order)
{
    struct cli *cli = subject->connection;
    const hf_v1_list_history_request filter = {.size = sizeof filter,
                                               .order_id = order->order_id,
                                               .page_size = LIMIT_PAGE_ROWS,
                                               .newest_first = true};
    hf_v1_list_history_response *history;
    hf_verdict verdict = CLI_CALL(cli, hf_v1_list_history(cli->client, &filter, NULL, &history));
    bool is_done = !subject_accept(subject, verdict, history->message);
    for (size_t next = 0; !is_done && next < order->lines_count;) {
        hf_stock_key keys[LIMIT_PAGE_ROWS];
        size_t count = 0;
        for (; next < order->lines_count && count < LIMIT_PAGE_ROWS; next++) {
            const hf_v1_order_line *line = order->lines[next];
            if (units_of(subject, line).sold > 0) {
                keys[count++] = (hf_stock_key){line->sku, line->warehouse};
            }
        }
        is_done = count > 0 && check_levels(subject, history, keys, count);
    }
    hf_free(history);
}

void check_cancellation(struct subject *subject)
{
    const hf_request *request = subject->request;
    const hf_v1_order *order = request->command.kind == HF_CANCEL ? subject_order(subject) : NULL;
    bool has_sold = false;
    bool has_open = false;
    for (size_t i = 0; order != NULL && i < order->lines_count; i++) {
        const struct line_units units = units_of(subject, order->lines[i]);
        has_sold = has_sold || units.sold > 0;
        has_open = has_open || units.open > 0;
    }
    if (!has_sold ||
        (order->confirmed_at_ms != 0 && !ledger_has_previous_rules(subject->connection))) {
        return; /* nothing goes back on sale, or the ledger refuses that itself */
    }
    if (has_open && order->confirmed_at_ms != 0) {
        /* From the required version on, the ledger itself refuses this cancellation. */
        subject_require_version(subject);
        return;
    }
    if (request->occurred_at_ms == 0) {
        check_observations(subject, order);
    }
    if (has_open) {
        subject_object(subject,
                       "order %s is partly shipped, and the shipped units would go back on sale. "
                       "If they have come back, add --yes. To cancel only the rest, run: %s",
                       order->order_id,
                       hint_command("order release", HINT_OPERANDS(order->order_id), NULL));
    }
}
