/*
 * unverified.c - see unverified.h.
 */
#include "unverified.h"

#include <inttypes.h>
#include <stdio.h>
#include <sys/param.h>

#include "base/limits.h"
#include "cli/hint.h"
#include "cli/pages.h"

hf_verdict visit_unverified(struct cli *cli, hf_v1_list_unverified_stock_request query,
                            void (*visit)(void *context, const hf_v1_unverified_stock *level),
                            void *context)
{
    hf_verdict verdict = HF_OK;
    query.page_size = LIMIT_PAGE_ROWS;
    for (struct pages pages = pages_of(NULL, NULL); pages_next(&pages);) {
        hf_v1_list_unverified_stock_response *page;
        query.page_token = pages.token;
        verdict = CLI_CALL(
            cli, hf_v1_list_unverified_stock(cli->client, &query, &cli->reading.options, &page));
        size_t count = pages_accept(&pages, verdict, page) ? page->count : 0;
        for (size_t i = 0; i < count; i++) {
            visit(context, page->items[i]);
        }
    }
    if (verdict != HF_OK) {
        cli_note(cli, "warning: cannot tell which stock levels are unverified (%s); %s",
                 hf_verdict_name(verdict),
                 query.date_check ? "run holdfast report expiring --date-check later"
                                  : "run holdfast lot list --unverified later");
    }
    return verdict;
}

const char *unverified_reason_text(const hf_v1_unverified_stock *level)
{
    switch (level->reason) {
    case HF_V1_UNVERIFIED_STOCK_REASON_UNASSIGNED:
        return level->unassigned > 0 ? "some units have no lot"
                                     : "the lots add up to more than is on hand";
    case HF_V1_UNVERIFIED_STOCK_REASON_UNSCANNED:
        return "units moved without a scan of their lot";
    case HF_V1_UNVERIFIED_STOCK_REASON_NO_HISTORY:
        return "the history is purged or too long to check";
    default:
        return "the lots may differ from the shelf";
    }
}

struct recall {
    struct cli *cli;
    bool has_heading;
};

static void note_level(void *context, const hf_v1_unverified_stock *level)
{
    struct recall *recall = context;
    char units[24];
    if (level->sellable == 0) {
        return;
    }
    if (!recall->has_heading) {
        cli_note(recall->cli,
                 "warning: these stock levels of %s are unverified, so their sellable units may "
                 "include this lot. In a recall, quarantine them until you have counted by lot:",
                 level->sku);
        recall->has_heading = true;
    }
    snprintf(units, sizeof units, "%" PRId64, level->sellable);
    cli_note(recall->cli, "warehouse %" PRIu32 " has %s sellable, and %s:", level->warehouse, units,
             unverified_reason_text(level));
    /* --force lets the marks take held units, and name no lot. */
    cli_note(recall->cli, "  %s",
             hint_command("stock mark", HINT_OPERANDS(level->sku, units),
                          "--warehouse %" PRIu32 " --as inspection --reason " QUARANTINE_REASON
                          " --force",
                          level->warehouse));
}

void note_unverified_in_recall(struct cli *cli, const char *sku, uint32_t warehouse)
{
    const hf_v1_list_unverified_stock_request query = {
        .size = sizeof query, .sku = sku, .warehouse = warehouse};
    (void)visit_unverified(cli, query, note_level, &(struct recall){.cli = cli});
}

/* Adds the stock levels that have sellable units to a buffer of hf_stock_key without SKUs. */
static void add_sellable(void *keys, const hf_v1_unverified_stock *level)
{
    if (level->sellable > 0) {
        buffer_append(keys, &(hf_stock_key){.warehouse = level->warehouse}, sizeof(hf_stock_key));
    }
}

/* Also warns about a stock level whose minimum shelf life cannot be read. */
static void note_dates(struct cli *cli, const hf_stock_key *keys, size_t count, int64_t expires_ms)
{
    hf_stock_list *levels = nullptr;
    bool is_read = expires_ms != 0 && CLI_CALL(cli, hf_get_stocks(cli->client, keys, count, nullptr,
                                                                  &levels)) == HF_OK;
    for (size_t i = 0; i < count; i++) {
        if (!is_read || levels->items[i].verdict != HF_OK ||
            expires_ms - hf_stock_message_at(levels, i)->min_shelf_life_ms <= clock_wall_ms()) {
            cli_note(
                cli,
                "warning: %s is unverified in warehouse %" PRIu32 ", so units that are now too "
                "old may stay on sale. Count it by lot, even if the date check does not list it",
                keys[i].sku, keys[i].warehouse);
        }
    }
    hf_free(levels);
}

void note_unverified_after_date_change(struct cli *cli, const char *sku, uint32_t warehouse,
                                       int64_t expires_ms)
{
    const hf_v1_list_unverified_stock_request query = {
        .size = sizeof query, .sku = sku, .warehouse = warehouse};
    struct buffer found = {};
    (void)visit_unverified(cli, query, add_sellable, &found);
    hf_stock_key *keys = (void *)found.data;
    size_t count = found.len / sizeof *keys;
    for (size_t i = 0; i < count; i++) {
        keys[i].sku = sku;
    }
    for (size_t first = 0; first < count; first += LIMIT_QUERY_ITEMS) {
        note_dates(cli, keys + first, MIN(count - first, LIMIT_QUERY_ITEMS), expires_ms);
    }
    buffer_free(&found);
}
