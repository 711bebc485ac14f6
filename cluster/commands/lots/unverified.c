/*
 * unverified.c - see unverified.h.
 */
#include "unverified.h"

#include <inttypes.h>
#include <stdio.h>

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

static void mark_found(void *context, const hf_v1_unverified_stock *)
{
    *(bool *)context = true;
}

bool may_be_unverified(struct cli *cli, const char *sku, uint32_t warehouse)
{
    const hf_v1_list_unverified_stock_request query = {
        .size = sizeof query, .sku = sku, .warehouse = warehouse};
    bool is_found = false;
    return visit_unverified(cli, query, mark_found, &is_found) != HF_OK || is_found;
}

struct date_change {
    struct cli *cli;
    int64_t expires_ms; /* 0 if a minimum shelf life has changed */
};

/* Returns true if the minimum shelf life cannot be read. */
static bool is_too_old(struct cli *cli, const hf_v1_unverified_stock *level, int64_t expires_ms)
{
    const hf_stock_key key = {.sku = level->sku, .warehouse = level->warehouse};
    const hf_v1_batch_get_stock_request query = {
        .size = sizeof query, .keys = &key, .keys_count = 1};
    hf_v1_batch_get_stock_response *levels;
    hf_verdict verdict = CLI_CALL(cli, hf_v1_batch_get_stock(cli->client, &query, NULL, &levels));
    const hf_v1_stock *stock =
        verdict == HF_OK && levels->stocks_count == 1 ? levels->stocks[0]->stock : NULL;
    bool is_old = stock == NULL || expires_ms - stock->min_shelf_life_ms <= clock_wall_ms();
    hf_free(levels);
    return is_old;
}

static void note_dates(void *context, const hf_v1_unverified_stock *level)
{
    const struct date_change *change = context;
    if (level->sellable > 0 &&
        (change->expires_ms == 0 || is_too_old(change->cli, level, change->expires_ms))) {
        cli_note(change->cli,
                 "warning: %s is unverified in warehouse %" PRIu32 ", so units that are now too "
                 "old may stay on sale. Count it by lot, even if the date check does not list it",
                 level->sku, level->warehouse);
    }
}

void note_unverified_after_date_change(struct cli *cli, const char *sku, uint32_t warehouse,
                                       int64_t expires_ms)
{
    const hf_v1_list_unverified_stock_request query = {
        .size = sizeof query, .sku = sku, .warehouse = warehouse};
    (void)visit_unverified(cli, query, note_dates, &(struct date_change){cli, expires_ms});
}
