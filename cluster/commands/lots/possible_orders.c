/*
 * possible_orders.c - see possible_orders.h.
 */
#include "possible_orders.h"

#include <inttypes.h>
#include <string.h>
#include <sys/param.h>

#include "base/limits.h"
#include "cli/level_reads.h"
#include "cli/pages.h"

/* A pass over the history of one stock level. */
struct pass {
    struct cli *cli;
    const char *lot;
    int64_t since_ms;
    bool is_purged;   /* `quantity` is unknown */
    int64_t quantity; /* of the lot */
    int64_t assumed;  /* units that left by assumption since a count last corrected the lot */
};

static void warn_if_failed(struct cli *cli, hf_verdict verdict)
{
    if (verdict < 0) {
        cli_note(cli, "warning: cannot list the possible orders (%s); try again later",
                 hf_verdict_name(verdict));
    }
}

static void add_lot_change(struct pass *pass, const hf_v1_history_row *row,
                           const hf_v1_lot_units *units)
{
    bool amends_shipment = row->op == HF_OP_TRANSFER_OUT && units->quantity > 0;
    pass->quantity += units->quantity;
    if (row->op == HF_OP_COUNT) {
        pass->assumed = 0;
    } else if ((units->assumed && units->quantity < 0) || amends_shipment) {
        int64_t assumed = pass->assumed - units->quantity;
        assumed = assumed < LIMIT_QUANTITY ? assumed : LIMIT_QUANTITY;
        pass->assumed = assumed > 0 ? assumed : 0;
    }
}

static void add_row(void *passes, uint32_t level, const hf_v1_history_row *row)
{
    struct pass *pass = (struct pass *)passes + level;
    if (row->time_ms < pass->since_ms) {
        return;
    }
    bool was_present = pass->quantity > 0 || pass->assumed > 0 || pass->is_purged;
    int64_t without_lot = -row->on_hand_change;
    for (size_t i = 0; i < row->lots_count && row->op != HF_OP_BLOCKED_SALE; i++) {
        without_lot += row->lots[i]->quantity;
        if (strcmp(row->lots[i]->lot, pass->lot) == 0) {
            add_lot_change(pass, row, row->lots[i]);
        }
    }
    if (row->op == HF_OP_DEDUCT && without_lot > 0 && was_present) {
        cli_note(pass->cli,
                 "possible: order %s took %" PRId64 " without a lot in warehouse %" PRIu32,
                 row->order_id, without_lot, row->warehouse);
    }
}

void note_possible_orders(struct cli *cli, hf_v1_trace_lot_request trace)
{
    struct level_read read = {.cli = cli, .options = &cli->reading.options};
    struct buffer passes = {};
    int64_t since_ms = INT64_MAX;
    trace.page_size = LIMIT_PAGE_ROWS;
    for (struct pages pages = pages_of(NULL, NULL); pages_next(&pages);) {
        hf_v1_trace_lot_response *page;
        trace.page_token = pages.token;
        hf_verdict verdict =
            CLI_CALL(cli, hf_v1_trace_lot(cli->client, &trace, &cli->reading.options, &page));
        warn_if_failed(cli, verdict);
        size_t count = pages_accept(&pages, verdict, page) ? page->count : 0;
        for (size_t i = 0; i < count; i++) {
            const hf_v1_history_row *row = page->items[i];
            uint32_t previous_count = read.levels.count;
            if (stock_keys_add(&read.levels, bytes_of_string(trace.sku), row->warehouse) ==
                previous_count) {
                bool is_purged = page->incomplete_until_ms != 0;
                const struct pass pass = {.cli = cli,
                                          .lot = trace.lot,
                                          .since_ms = is_purged ? 0 : row->time_ms,
                                          .is_purged = is_purged};
                buffer_append(&passes, &pass, sizeof pass);
                since_ms = MIN(since_ms, pass.since_ms);
            }
        }
    }
    warn_if_failed(cli, level_read_history(&read, since_ms, 0, add_row, passes.data));
    buffer_free(&passes);
    level_read_free(&read);
}
