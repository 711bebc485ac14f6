/*
 * possible_orders.c - see possible_orders.h.
 */
#include "possible_orders.h"

#include <inttypes.h>
#include <string.h>

#include "base/limits.h"
#include "cli/pages.h"

/* A pass over the history of one stock level. */
struct pass {
    struct cli *cli;
    const char *sku;
    uint32_t warehouse;
    const char *lot;
    bool is_purged;   /* `quantity` is unknown */
    int64_t quantity; /* of the lot */
    int64_t assumed;  /* units that left by assumption since a count last corrected the lot */
};

static bool accept_page(struct cli *cli, struct pages *pages, hf_verdict verdict, void *page)
{
    if (verdict < 0) {
        cli_note(cli, "warning: cannot list the possible orders (%s); try again later",
                 hf_verdict_name(verdict));
    }
    return pages_accept(pages, verdict, page);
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

static void add_row(struct pass *pass, const hf_v1_history_row *row)
{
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
                 row->order_id, without_lot, pass->warehouse);
    }
}

static void read_history(struct pass *pass, int64_t since_ms)
{
    struct cli *cli = pass->cli;
    for (struct pages pages = pages_of(NULL, NULL); pages_next(&pages);) {
        const hf_v1_list_history_request query = {.size = sizeof query,
                                                  .sku = pass->sku,
                                                  .warehouse = pass->warehouse,
                                                  .since_ms = since_ms,
                                                  .page_size = LIMIT_PAGE_ROWS,
                                                  .page_token = pages.token};
        hf_v1_list_history_response *page;
        hf_verdict verdict =
            CLI_CALL(cli, hf_v1_list_history(cli->client, &query, &cli->reading.options, &page));
        size_t count = accept_page(cli, &pages, verdict, page) ? page->count : 0;
        for (size_t i = 0; i < count; i++) {
            add_row(pass, page->items[i]);
        }
    }
}

void note_possible_orders(struct cli *cli, hf_v1_trace_lot_request trace)
{
    uint32_t warehouse = 0;
    trace.page_size = LIMIT_PAGE_ROWS;
    for (struct pages pages = pages_of(NULL, NULL); pages_next(&pages);) {
        hf_v1_trace_lot_response *page;
        trace.page_token = pages.token;
        hf_verdict verdict =
            CLI_CALL(cli, hf_v1_trace_lot(cli->client, &trace, &cli->reading.options, &page));
        size_t count = accept_page(cli, &pages, verdict, page) ? page->count : 0;
        for (size_t i = 0; i < count; i++) {
            if (page->items[i]->warehouse != warehouse) { /* the rows are sorted by it */
                warehouse = page->items[i]->warehouse;
                struct pass pass = {.cli = cli,
                                    .sku = trace.sku,
                                    .warehouse = warehouse,
                                    .lot = trace.lot,
                                    .is_purged = page->incomplete_until_ms != 0};
                read_history(&pass, pass.is_purged ? 0 : page->items[i]->time_ms);
            }
        }
    }
}
