/*
 * booked_lots.c - see booked_lots.h.
 */
#include "booked_lots.h"

#include <holdfast/messages.h>
#include <inttypes.h>

#include "base/limits.h"
#include "cli/hint.h"
#include "cli/pages.h"

/* Returns false to end the list. */
typedef bool (*lot_note)(struct cli *cli, const hf_v1_lot_stock *row, bool is_first);

/* Visits the rows that have units. Returns HF_OK, or the verdict of the read that failed. */
static hf_verdict note_lots(struct cli *cli, hf_v1_list_lot_stock_request query, lot_note note)
{
    hf_verdict verdict = HF_OK;
    bool is_first = true;
    query.page_size = LIMIT_PAGE_ROWS;
    for (struct pages pages = pages_of(NULL, NULL); pages_next(&pages);) {
        hf_v1_list_lot_stock_response *page;
        query.page_token = pages.token;
        verdict =
            CLI_CALL(cli, hf_v1_list_lot_stock(cli->client, &query, &cli->reading.options, &page));
        size_t count = pages_accept(&pages, verdict, page) ? page->count : 0;
        for (size_t i = 0; i < count; i++) {
            if (page->items[i]->quantity <= 0) {
                continue;
            }
            if (!note(cli, page->items[i], is_first)) {
                pages.more = false;
                break;
            }
            is_first = false;
        }
    }
    return verdict;
}

static bool note_warehouse(struct cli *cli, const hf_v1_lot_stock *row, bool is_first)
{
    if (is_first) {
        cli_note(cli, "these warehouses have lot %s of %s on their books%s:", row->lot, row->sku,
                 row->recalled ? ". Take it off their shelves" : "");
    }
    cli_note(cli, "  warehouse %" PRIu32 ": %" PRId64 " on hand", row->warehouse, row->quantity);
    return true;
}

void note_warehouses_with_lot(struct cli *cli, const char *sku, const char *lot, uint32_t warehouse)
{
    const hf_v1_list_lot_stock_request query = {
        .size = sizeof query, .sku = sku, .lot = lot, .warehouse = warehouse};
    hf_verdict verdict = note_lots(cli, query, note_warehouse);
    if (verdict != HF_OK) {
        cli_note(cli, "warning: cannot tell which warehouses have this lot (%s); run: %s",
                 hf_verdict_name(verdict), hint_command("lot list", HINT_OPERANDS(sku, lot), NULL));
    }
}

static bool note_expired(struct cli *cli, const hf_v1_lot_stock *row, bool)
{
    cli_note(cli,
             "warning: the date check leaves out expired lots that are on the books, such as %s of "
             "%s in warehouse %" PRIu32 "; to list them, replace --date-check with --within 0d",
             row->lot, row->sku, row->warehouse);
    return false;
}

void note_expired_lots(struct cli *cli, const char *sku_prefix, uint32_t warehouse)
{
    const hf_v1_list_lot_stock_request query = {.size = sizeof query,
                                                .sku_prefix = sku_prefix,
                                                .warehouse = warehouse,
                                                .expires_before_ms = clock_wall_ms()};
    hf_verdict verdict = note_lots(cli, query, note_expired);
    if (verdict != HF_OK) {
        cli_note(cli,
                 "warning: cannot tell whether expired lots are on the books (%s); to list them, "
                 "replace --date-check with --within 0d",
                 hf_verdict_name(verdict));
    }
}
