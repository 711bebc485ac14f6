/*
 * counted_marks.c - see counted_marks.h.
 */
#include "counted_marks.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/limits.h"
#include "cli/hint.h"
#include "cli/pages.h"
#include "unverified.h"

static int64_t within(int64_t value, int64_t maximum)
{
    value = value < maximum ? value : maximum;
    return value > 0 ? value : 0;
}

static bool is_read(struct cli *cli, hf_verdict verdict)
{
    if (verdict < 0) {
        cli_note(cli,
                 "warning: cannot check for damaged or inspection units (%s); see holdfast stock "
                 "list",
                 hf_verdict_name(verdict));
    }
    return verdict == HF_OK;
}

static bool accept_page(struct cli *cli, struct pages *pages, hf_verdict verdict, void *page)
{
    (void)is_read(cli, verdict);
    return pages_accept(pages, verdict, page);
}

/* Returns the units that were marked with QUARANTINE_REASON, and not yet released. */
static int64_t quarantined_units(struct cli *cli, const hf_v1_stock *stock)
{
    int64_t units = 0;
    for (struct pages pages = pages_of(NULL, NULL); pages_next(&pages);) {
        const hf_v1_list_history_request query = {.size = sizeof query,
                                                  .sku = stock->sku,
                                                  .warehouse = stock->warehouse,
                                                  .page_size = LIMIT_PAGE_ROWS,
                                                  .page_token = pages.token};
        hf_v1_list_history_response *page;
        hf_verdict verdict = CLI_CALL(cli, hf_v1_list_history(cli->client, &query, NULL, &page));
        size_t count = accept_page(cli, &pages, verdict, page) ? page->count : 0;
        for (size_t i = 0; i < count; i++) {
            const hf_v1_history_row *row = page->items[i];
            units += strcmp(row->reason, QUARANTINE_REASON) == 0 ? row->inspection_change : 0;
            units = within(units, row->inspection_after);
        }
    }
    return units;
}

static int64_t marks_without_lot(struct cli *cli, const hf_v1_stock *stock)
{
    const hf_v1_list_lot_stock_request query = {
        .size = sizeof query, .sku = stock->sku, .warehouse = stock->warehouse};
    hf_v1_list_lot_stock_response *page; /* a stock level is never split */
    int64_t units = stock->damaged + stock->inspection;
    hf_verdict verdict = CLI_CALL(cli, hf_v1_list_lot_stock(cli->client, &query, NULL, &page));
    size_t count = is_read(cli, verdict) ? page->count : 0;
    for (size_t i = 0; i < count; i++) {
        units -= page->items[i]->marked;
    }
    hf_free(page);
    return units;
}

/* --force lets the command name no lot. */
static void note_command(struct cli *cli, const hf_v1_stock *stock, int64_t units,
                         const char *condition, const char *reason)
{
    char quantity[24];
    snprintf(quantity, sizeof quantity, "%" PRId64, units);
    if (units > 0) {
        cli_note(cli, "  %s",
                 hint_command("stock mark", HINT_OPERANDS(stock->sku, quantity),
                              "--warehouse %" PRIu32 " --from %s --as sellable --reason %s --force",
                              stock->warehouse, condition, reason));
    }
}

static void note_level(struct cli *cli, const hf_v1_stock *stock)
{
    int64_t units = marks_without_lot(cli, stock);
    int64_t quarantined = units > 0 && stock->inspection > 0 ? quarantined_units(cli, stock) : 0;
    if (quarantined > 0 && may_be_unverified(cli, stock->sku, stock->warehouse)) {
        cli_note(cli,
                 "warning: keep the quarantine of %s, because it may still have recalled units "
                 "under another lot or none. Count it again, and give the lot of every unit",
                 stock->sku);
    } else if (quarantined > 0) {
        cli_note(cli,
                 "%s was marked for inspection in a recall, and is now counted by lot. To lift the "
                 "marks:",
                 stock->sku);
        note_command(cli, stock, quarantined, "inspection", QUARANTINE_REASON);
    }
    units -= quarantined;
    if (units > 0) {
        int64_t damaged = within(units, stock->damaged);
        cli_note(cli,
                 "warning: %" PRId64 " of %s %s still marked as damaged or in inspection, without "
                 "a lot. If the count found no such units, clear the marks:",
                 units, stock->sku, units == 1 ? "is" : "are");
        note_command(cli, stock, damaged, "damaged", "COUNT");
        note_command(cli, stock, units - damaged, "inspection", "COUNT");
    }
}

static uint32_t warehouse_of(struct cli *cli, const char *count_id)
{
    hf_count_list *count;
    hf_verdict verdict = CLI_CALL(cli, hf_get_count(cli->client, count_id, NULL, &count));
    uint32_t warehouse = is_read(cli, verdict) ? count->items[0].warehouse : 0;
    hf_free(count);
    return warehouse;
}

static void note_lines(struct cli *cli, const char *count_id,
                       const hf_v1_list_count_lines_response *page)
{
    hf_stock_key keys[LIMIT_PAGE_ROWS];
    hf_v1_batch_get_stock_request query = {.size = sizeof query, .keys = keys};
    for (size_t i = 0; i < page->count && i < LIMIT_PAGE_ROWS; i++) {
        if (page->items[i]->by_lot && page->items[i]->posted) {
            keys[query.keys_count++].sku = page->items[i]->sku;
        }
    }
    uint32_t warehouse = query.keys_count > 0 ? warehouse_of(cli, count_id) : 0;
    if (warehouse == 0) {
        return;
    }
    for (size_t i = 0; i < query.keys_count; i++) {
        keys[i].warehouse = warehouse;
    }
    hf_v1_batch_get_stock_response *levels;
    hf_verdict verdict = CLI_CALL(cli, hf_v1_batch_get_stock(cli->client, &query, NULL, &levels));
    size_t count = is_read(cli, verdict) ? levels->stocks_count : 0;
    for (size_t i = 0; i < count; i++) {
        const hf_v1_stock *stock = levels->stocks[i]->stock;
        if (stock != NULL && stock->has_lots && stock->damaged + stock->inspection > 0) {
            note_level(cli, stock);
        }
    }
    hf_free(levels);
}

void note_counted_marks(struct cli *cli, const char *count_id)
{
    for (struct pages pages = pages_of(NULL, NULL); pages_next(&pages);) {
        const hf_v1_list_count_lines_request query = {.size = sizeof query,
                                                      .count_id = count_id,
                                                      .page_size = LIMIT_PAGE_ROWS,
                                                      .page_token = pages.token};
        hf_v1_list_count_lines_response *page;
        hf_verdict verdict =
            CLI_CALL(cli, hf_v1_list_count_lines(cli->client, &query, NULL, &page));
        if (accept_page(cli, &pages, verdict, page)) {
            note_lines(cli, count_id, page);
        }
    }
}
