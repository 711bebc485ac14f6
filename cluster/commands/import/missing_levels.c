/*
 * missing_levels.c - implements --zero-missing: finds the stock levels that a full feed omits.
 *
 * A missing level that is already 0 gets a row too, so that an older feed cannot raise it later.
 * Such a level does not count towards the share that needs --force.
 */
#include <inttypes.h>

#include "base/quantities.h"
#include "cli/pages.h"
#include "output/readable.h"
#include "stock_list.h"

/* --force is required if more than LARGE_PERCENT of the stock levels are missing, because the file
 * may be truncated. As an exception, up to FEW_LEVELS may be missing, provided that they are at
 * most half of all levels. */
#define LARGE_PERCENT 20
#define FEW_LEVELS    10

struct search {
    const struct import *import;
    struct stock_list *list;
    struct id_table warehouses; /* the feed's warehouses, as keys with an empty SKU */
    uint64_t stocked;           /* the number of levels with units in those warehouses */
    uint64_t missing;           /* stocked levels whose SKU is not in the file */
    uint64_t kept;              /* stocked levels without a row, but whose SKU is in the file */
    struct error first_kept;
};

static bool has_units(const struct import *import, const hf_v1_stock *stock)
{
    return stock->on_hand > (import->net_of_confirmed ? stock->confirmed : 0) +
                                (import->net_of_unsellable ? STOCK_UNSELLABLE(stock) : 0);
}

static void visit(struct search *search, const hf_v1_stock *stock)
{
    struct stock_list *list = search->list;
    struct bytes sku = bytes_of_string(stock->sku);
    uint32_t found;
    if (!stock_keys_find(&search->warehouses, "", stock->warehouse, &found)) {
        return;
    }
    bool is_stocked = has_units(search->import, stock);
    if (is_stocked) {
        search->stocked++;
    }
    if (!id_table_find(&list->skus, sku, &found)) {
        const struct stock_row row = {
            .version = -1, .policy = IMPORT_POLICY_NONE, .as_of_ms = search->import->as_of_ms};
        stock_list_add(list, sku, stock->warehouse, &row);
        if (is_stocked) {
            search->missing++;
        }
    } else if (is_stocked && !stock_keys_find(&list->keys, stock->sku, stock->warehouse, &found)) {
        if (search->kept == 0) {
            error_set(&search->first_kept, "%s in warehouse %" PRIu32, stock->sku,
                      stock->warehouse);
        }
        search->kept++;
    }
}

static bool visit_all(struct search *search)
{
    struct cli *cli = search->import->cli;
    struct pages pages = pages_of(cli, NULL);
    bool is_read = false;
    hf_stock_filter filter = HF_STOCK_FILTER;
    if (search->warehouses.count == 1) { /* no need to read the other warehouses */
        filter.warehouse = stock_keys_at(&search->warehouses, 0).warehouse;
    }
    while (pages_next(&pages)) {
        hf_stock_list *page;
        hf_verdict verdict = CLI_CALL(
            cli, hf_find_stock(cli->client, &filter, LIMIT_PAGE_ROWS, pages.token, NULL, &page));
        is_read = pages_accept(&pages, verdict, page);
        for (size_t i = 0; is_read && i < page->count; i++) {
            visit(search, hf_stock_message_at(page, i));
        }
    }
    return is_read;
}

static bool check_missing_share(const struct search *search)
{
    char missing[READABLE_BYTES];
    char stocked[READABLE_BYTES];
    bool is_large =
        search->missing * 2 > search->stocked ||
        (search->missing > FEW_LEVELS && search->missing * 100 > search->stocked * LARGE_PERCENT);
    return !is_large || search->import->force ||
           cli_fail(search->import->cli, EXIT_CODE_REFUSED,
                    "--zero-missing would empty %s of the %s stock levels that have units; check "
                    "that the file is complete, then add --force; nothing was changed",
                    readable_number((int64_t)search->missing, missing),
                    readable_number((int64_t)search->stocked, stocked));
}

bool missing_levels_add(const struct import *import, struct stock_list *list)
{
    struct search search = {.import = import, .list = list};
    char kept[READABLE_BYTES];
    for (size_t row = 0; row < stock_list_count(list); row++) {
        stock_keys_add(&search.warehouses, BYTES_LITERAL(""), stock_list_key(list, row).warehouse);
    }
    bool good = visit_all(&search) && check_missing_share(&search);
    if (good && search.kept > 0) {
        cli_note(import->cli,
                 "--zero-missing keeps %s %s, such as %s: the SKU is in the file, but has no "
                 "quantity for that warehouse",
                 readable_number((int64_t)search.kept, kept),
                 readable_plural(search.kept, "stock level", "stock levels"),
                 search.first_kept.text);
    }
    id_table_free(&search.warehouses);
    return good;
}
