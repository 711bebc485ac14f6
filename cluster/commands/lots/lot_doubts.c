/*
 * lot_doubts.c - see lot_doubts.h.
 */
#include "lot_doubts.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/limits.h"
#include "base/shell.h"
#include "cli/hint.h"
#include "cli/pages.h"
#include "files/id_table.h"

/* The reason by which the history shows that marks are only a precaution. */
#define CHECK_REASON "RECALL_CHECK"

/* A pass over the history of one stock level. */
struct doubts {
    struct cli *cli;
    const char *sku;
    uint32_t warehouse;
    const char *lot;
    bool lists_orders;
    bool is_purged;   /* `quantity` is unknown */
    int64_t quantity; /* of the lot */
    int64_t assumed;  /* units that left by assumption since a count last corrected the lot */
    int64_t marked;   /* with CHECK_REASON, and not yet lifted */
    int64_t covered;  /* the part of `marked` whose trace id does not name another lot */
    int64_t sellable;
};

static int64_t within(int64_t value, int64_t maximum)
{
    value = value < maximum ? value : maximum;
    return value > 0 ? value : 0;
}

static void warn_if_failed(struct cli *cli, hf_verdict verdict)
{
    if (verdict < 0) {
        cli_note(cli, "warning: cannot check the assumed lots (%s); run holdfast lot trace later",
                 hf_verdict_name(verdict));
    }
}

static bool accept_page(struct cli *cli, struct pages *pages, hf_verdict verdict, void *page)
{
    warn_if_failed(cli, verdict);
    return pages_accept(pages, verdict, page);
}

static void add_lot_change(struct doubts *doubts, const hf_v1_history_row *row,
                           const hf_v1_lot_units *units)
{
    bool amends_shipment = row->op == HF_OP_TRANSFER_OUT && units->quantity > 0;
    doubts->quantity += units->quantity;
    if (row->op == HF_OP_COUNT) {
        doubts->assumed = 0;
    } else if ((units->assumed && units->quantity < 0) || amends_shipment) {
        doubts->assumed = within(doubts->assumed - units->quantity, LIMIT_QUANTITY);
    }
}

static void add_row(struct doubts *doubts, const hf_v1_history_row *row)
{
    bool was_present = doubts->quantity > 0 || doubts->assumed > 0 || doubts->is_purged;
    int64_t without_lot = -row->on_hand_change;
    for (size_t i = 0; i < row->lots_count && row->op != HF_OP_BLOCKED_SALE; i++) {
        without_lot += row->lots[i]->quantity;
        if (strcmp(row->lots[i]->lot, doubts->lot) == 0) {
            add_lot_change(doubts, row, row->lots[i]);
        }
    }
    if (doubts->lists_orders && row->op == HF_OP_DEDUCT && without_lot > 0 && was_present) {
        cli_note(doubts->cli,
                 "possible: order %s took %" PRId64 " without a lot in warehouse %" PRIu32,
                 row->order_id, without_lot, doubts->warehouse);
    }
    int64_t marks = strcmp(row->reason, CHECK_REASON) == 0 ? row->inspection_change : 0;
    bool is_for_lot = row->trace_id[0] == '\0' || strcmp(row->trace_id, doubts->lot) == 0;
    doubts->marked = within(doubts->marked + marks, row->inspection_after);
    doubts->covered = within(doubts->covered + (is_for_lot ? marks : 0), doubts->marked);
    doubts->sellable =
        row->on_hand_after - row->damaged_after - row->inspection_after - row->blocked_after;
}

static void read_history(struct doubts *doubts, int64_t since_ms)
{
    struct cli *cli = doubts->cli;
    for (struct pages pages = pages_of(NULL, NULL); pages_next(&pages);) {
        const hf_v1_list_history_request query = {.size = sizeof query,
                                                  .sku = doubts->sku,
                                                  .warehouse = doubts->warehouse,
                                                  .since_ms = since_ms,
                                                  .page_size = LIMIT_PAGE_ROWS,
                                                  .page_token = pages.token};
        hf_v1_list_history_response *page;
        hf_verdict verdict =
            CLI_CALL(cli, hf_v1_list_history(cli->client, &query, &cli->reading.options, &page));
        size_t count = accept_page(cli, &pages, verdict, page) ? page->count : 0;
        for (size_t i = 0; i < count; i++) {
            add_row(doubts, page->items[i]);
        }
    }
}

/* --force lets the marks take held units, and name no lot. */
static void note_mark_command(const struct doubts *doubts, int64_t units, const char *conditions)
{
    char quantity[24];
    bool has_lot = doubts->lot[0] != '\0';
    snprintf(quantity, sizeof quantity, "%" PRId64, units);
    cli_note(doubts->cli, "  %s",
             hint_command("stock mark", HINT_OPERANDS(doubts->sku, quantity),
                          "--warehouse %" PRIu32 " %s --reason " CHECK_REASON " --force%s%s",
                          doubts->warehouse, conditions, has_lot ? " --trace-id=" : "",
                          has_lot ? shell_word(doubts->lot).text : ""));
}

static void note_level(struct doubts *doubts, int64_t since_ms)
{
    read_history(doubts, since_ms);
    int64_t units = within(doubts->assumed - doubts->covered, doubts->sellable);
    if (units > 0) {
        cli_note(doubts->cli,
                 "warning: in warehouse %" PRIu32 ", lot %s left by assumption, so up to %" PRId64
                 " of the sellable units may be of that lot. In a recall, keep them off sale until "
                 "you have counted by lot:",
                 doubts->warehouse, doubts->lot, units);
        note_mark_command(doubts, units, "--as inspection");
    }
}

void note_lot_doubts(struct cli *cli, hf_v1_trace_lot_request trace, bool lists_orders)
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
                struct doubts doubts = {.cli = cli,
                                        .sku = trace.sku,
                                        .warehouse = warehouse,
                                        .lot = trace.lot,
                                        .lists_orders = lists_orders,
                                        .is_purged = page->incomplete_until_ms != 0};
                note_level(&doubts, doubts.is_purged ? 0 : page->items[i]->time_ms);
            }
        }
    }
}

static void note_units_without_lot(struct cli *cli, const hf_v1_stock *stock)
{
    int64_t units = stock->has_lots ? stock->unassigned : stock->on_hand;
    if (units > 0) {
        cli_note(cli,
                 "warning: in warehouse %" PRIu32 ", no recall or date blocks the %" PRId64
                 " of %s without a lot. Count them by lot",
                 stock->warehouse, units, stock->sku);
    }
}

void note_levels_without_lot(struct cli *cli, const char *sku)
{
    for (struct pages pages = pages_of(NULL, NULL); pages_next(&pages);) {
        const hf_v1_list_stock_request query = {.size = sizeof query,
                                                .sku_prefix = sku,
                                                .page_size = LIMIT_PAGE_ROWS,
                                                .page_token = pages.token};
        hf_v1_list_stock_response *page;
        hf_verdict verdict = CLI_CALL(cli, hf_v1_list_stock(cli->client, &query, NULL, &page));
        size_t count = accept_page(cli, &pages, verdict, page) ? page->count : 0;
        for (size_t i = 0; i < count; i++) {
            if (strcmp(page->items[i]->sku, sku) == 0) {
                note_units_without_lot(cli, page->items[i]);
            }
        }
    }
}

static void note_marks_of(struct cli *cli, const char *sku, const char *count_id)
{
    struct doubts doubts = {.cli = cli, .sku = sku, .lot = ""};
    hf_count_list *count;
    hf_verdict verdict = CLI_CALL(cli, hf_get_count(cli->client, count_id, NULL, &count));
    warn_if_failed(cli, verdict);
    if (verdict == HF_OK) {
        doubts.warehouse = count->items[0].warehouse;
        read_history(&doubts, 0);
    }
    hf_free(count);
    if (doubts.marked > 0) {
        cli_note(cli,
                 "%s was marked for inspection in a recall, and is now counted by lot. To lift the "
                 "marks:",
                 sku);
        note_mark_command(&doubts, doubts.marked, "--from inspection --as sellable");
    }
}

static void list_recalled_skus(struct cli *cli, struct id_table *skus)
{
    for (struct pages pages = pages_of(NULL, NULL); pages_next(&pages);) {
        const hf_v1_list_lots_request query = {.size = sizeof query,
                                               .recalled_only = true,
                                               .page_size = LIMIT_PAGE_ROWS,
                                               .page_token = pages.token};
        hf_v1_list_lots_response *page;
        hf_verdict verdict = CLI_CALL(cli, hf_v1_list_lots(cli->client, &query, NULL, &page));
        size_t count = accept_page(cli, &pages, verdict, page) ? page->count : 0;
        for (size_t i = 0; i < count; i++) {
            id_table_add(skus, bytes_of_string(page->items[i]->sku));
        }
    }
}

void note_marks_to_lift(struct cli *cli, const char *count_id)
{
    struct id_table recalled = {0};
    bool has_listed = false;
    uint32_t number;
    for (struct pages pages = pages_of(NULL, NULL); pages_next(&pages);) {
        const hf_v1_list_count_lines_request query = {.size = sizeof query,
                                                      .count_id = count_id,
                                                      .page_size = LIMIT_PAGE_ROWS,
                                                      .page_token = pages.token};
        hf_v1_list_count_lines_response *page;
        hf_verdict verdict =
            CLI_CALL(cli, hf_v1_list_count_lines(cli->client, &query, NULL, &page));
        size_t count = accept_page(cli, &pages, verdict, page) ? page->count : 0;
        for (size_t i = 0; i < count; i++) {
            const hf_v1_counted_line *line = page->items[i];
            if (line->by_lot && !has_listed) {
                list_recalled_skus(cli, &recalled);
                has_listed = true;
            }
            if (line->by_lot && line->posted &&
                id_table_find(&recalled, bytes_of_string(line->sku), &number)) {
                note_marks_of(cli, line->sku, count_id);
            }
        }
    }
    id_table_free(&recalled);
}
