/* cancellation.c - see cancellation.h. */
#include "cancellation.h"

#include <inttypes.h>

#include "cli/hint.h"
#include "cli/kept_text.h"
#include "cli/previous_release.h"
#include "output/json.h"
#include "output/readable.h"
#include "output/table.h"

/* A stock level that was set or counted higher after one of the order's sales. */
struct recount {
    const char *sku; /* a kept_text; nullptr if there is no such level */
    uint32_t warehouse;
    /* The order's first sale. The ledger moves this time to the first sale of each line. */
    int64_t sold_ms;
};

/* Follows the SKU. */
#define RECOUNT_FORMAT " in warehouse %" PRIu32 " was set or counted higher after the sale"

/* Returns the line's units after the earlier lines of the batch, or else as the ledger has them. */
static struct line_units units_of(const struct subject *subject, const hf_v1_order_line *line)
{
    const struct line_units stored = {line->sku, line->warehouse, line->open,
                                      line->deducted - line->returned};
    struct line_units units = stored;
    return subject_apply_earlier(subject, &units) ? units : stored;
}

/* Returns the time of the order's earliest sale, or INT64_MAX. With `stock`, only the sales from
 * that stock level count. */
static int64_t first_sale_ms(const hf_v1_list_history_response *history, const hf_v1_stock *stock)
{
    int64_t earliest_ms = INT64_MAX;
    for (size_t i = 0; i < history->count; i++) {
        const hf_v1_history_row *row = history->items[i];
        int64_t sold_ms = row->occurred_at_ms != 0 ? row->occurred_at_ms : row->time_ms;
        bool is_selected = stock == nullptr || (row->warehouse == stock->warehouse &&
                                                strcmp(row->sku, stock->sku) == 0);
        if (row->op == HF_OP_DEDUCT && is_selected && sold_ms < earliest_ms) {
            earliest_ms = sold_ms;
        }
    }
    return earliest_ms;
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
                         const hf_stock_key *keys, size_t count, struct recount *recount)
{
    struct cli *cli = subject->connection;
    hf_stock_list *list;
    hf_verdict verdict = CLI_CALL(cli, hf_get_stocks(cli->client, keys, count, NULL, &list));
    subject_accept(subject, verdict, list->message);
    bool is_raised = false;
    for (size_t i = 0; verdict >= 0 && !is_raised && i < list->count; i++) {
        const hf_v1_stock *stock =
            list->items[i].verdict == HF_OK ? hf_stock_message_at(list, i) : NULL;
        int64_t sold_ms = stock != NULL ? first_sale_ms(history, stock) : 0;
        if (stock == nullptr || sold_ms >= stock->observed_at_ms) {
            continue;
        }
        verdict = find_gain(subject, stock, sold_ms, &is_raised);
        if (is_raised) {
            *recount = (struct recount){kept_text(stock->sku), stock->warehouse,
                                        first_sale_ms(history, nullptr)};
        }
    }
    hf_free(list);
    return verdict < 0 || is_raised;
}

static struct recount find_recount(struct subject *subject, const hf_v1_order *order)
{
    struct recount recount = {};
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
        is_done = count > 0 && check_levels(subject, history, keys, count, &recount);
    }
    hf_free(history);
    return recount;
}

static void check_observations(struct subject *subject, const hf_v1_order *order)
{
    const struct recount recount = find_recount(subject, order);
    if (recount.sku != nullptr) {
        char time[READABLE_BYTES];
        subject_object(subject,
                       "%s" RECOUNT_FORMAT
                       ", so the units may be counted twice. If that quantity left "
                       "them out, add --yes. If it included them, give the time of the sale: "
                       "--occurred-at \"%s\"",
                       recount.sku, recount.warehouse, readable_time(recount.sold_ms, time));
    }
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

/* The time keeps its milliseconds, or it could fall before an observation that it follows. */
static const char *return_hint(const char *order_id, int64_t occurred_ms)
{
    char time[TIME_TEXT_BYTES];
    return occurred_ms == 0 ? hint_command("order return", HINT_OPERANDS(order_id), "--all")
                            : hint_command("order return", HINT_OPERANDS(order_id),
                                           "--all --occurred-at %s", time_text(occurred_ms, time));
}

void cancellation_append_advice(struct buffer *line, struct cli *cli, const hf_request *request,
                                const hf_result *refusal)
{
    const char *order_id = request->command.order_id;
    struct subject subject = subject_of(cli, request);
    const hf_v1_order *order = request->occurred_at_ms == 0 ? subject_order(&subject) : nullptr;
    const struct recount recount =
        order != nullptr ? find_recount(&subject, order) : (struct recount){};
    if (refusal->order_state == HF_STATE_ACTIVE) {
        buffer_printf(line, "; to cancel the rest, use holdfast order release");
    }
    if (recount.sku != nullptr) {
        buffer_printf(line, "; ");
        append_name(line, bytes_of_string(recount.sku));
        buffer_printf(
            line,
            RECOUNT_FORMAT
            ", so a return may count the units twice. If that quantity "
            "left them out, use holdfast order return --all. If it included them, run: %s",
            recount.warehouse, return_hint(order_id, recount.sold_ms));
    } else if (!subject.has_failed) {
        buffer_printf(line, "; if the units have come back, or never left, run: %s",
                      return_hint(order_id, request->occurred_at_ms));
    }
    subject_free(&subject);
}
