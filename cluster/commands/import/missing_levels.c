/*
 * missing_levels.c - implements --zero-missing and --complete. Both apply to a feed, which is an
 * imported stock list with observation times. A stock level is "missing" if the ledger has it but
 * the feed omits it. This file adds a row with quantity 0 to the feed for each missing level.
 *
 * A missing level that is already 0 gets a row too, because the row's time keeps an older feed from
 * raising the level later. Only levels that have units count toward the thresholds for --force.
 */
#include "missing_levels.h"

#include <inttypes.h>

#include "base/quantities.h"
#include "cli/ordered_send.h"
#include "cli/pages.h"
#include "commands/import/rules/predict_level.h"
#include "output/readable.h"

/* If many stock levels are missing, the file may be truncated. --force is therefore required in
 * either of these cases:
 * - More than half of the levels are missing.
 * - More than LARGE_PERCENT percent of the levels, and more than FEW_LEVELS, are missing. */
#define LARGE_PERCENT 20
#define FEW_LEVELS    10

enum { HISTORY_PAGE_ROWS = 500, SPARE_HISTORY_PAGES = 4 };

struct search {
    const struct import *import;
    struct stock_list *list;
    struct id_table warehouses; /* the feed's warehouses, as keys with an empty SKU */
    uint64_t listed_index;      /* the log index of the first page */
    uint64_t stocked;           /* the number of levels with units in those warehouses */
    uint64_t missing;           /* stocked levels that the file omits */
    uint64_t kept;              /* stocked levels that the file names without a quantity */
    struct error first_kept;    /* not an error: text that names the first `kept` level */
};

static struct search begin_search(const struct import *import, struct stock_list *list)
{
    struct search search = {.import = import, .list = list};
    for (size_t row = 0; row < stock_list_count(list); row++) {
        hf_stock_key key = stock_list_key(list, row);
        if (bytes_begin_with(bytes_of_string(key.sku), bytes_of_string(import->sku_prefix))) {
            stock_keys_add(&search.warehouses, BYTES_LITERAL(""), key.warehouse);
        }
    }
    return search;
}

static uint32_t warehouse_at(const struct search *search, uint32_t number)
{
    return stock_keys_at(&search->warehouses, number).warehouse;
}

/* ---- one stock level ---- */

/* Returns the row that the feed would have for a stock level without any units. */
static struct stock_row empty_row(const struct search *search)
{
    return (struct stock_row){
        .version = -1,
        .policy = IMPORT_POLICY_NONE,
        .as_of_ms = search->import->as_of_ms,
        .damaged = search->list->states_damaged ? 0 : MARK_NOT_STATED,
        .inspection = search->list->states_inspection ? 0 : MARK_NOT_STATED,
    };
}

/* Returns true if a row with quantity 0 would lower the stock level. Such a row leaves these units
 * in place:
 * - Confirmed or unsellable units, if --net-of says that the feed's quantities exclude them.
 * - The units of blocked lots, if the feed lists its stock by lot. */
static bool has_units(const struct search *search, const hf_v1_stock *stock)
{
    const struct net_figure *net = &search->import->net;
    int64_t unstated_unsellable = (search->list->states_damaged ? 0 : stock->damaged) +
                                  (search->list->states_inspection ? 0 : stock->inspection);
    bool keeps_blocked = net->unsellable || search->list->lots.columns.is_by_lot;
    return stock->on_hand - (keeps_blocked ? stock->blocked : 0) >
           (net->confirmed ? stock->confirmed : 0) + (net->unsellable ? unstated_unsellable : 0);
}

/* Counts one of the ledger's stock levels, and adds a row for it if it is missing from the feed. */
static void visit(struct search *search, const hf_v1_stock *stock)
{
    struct stock_list *list = search->list;
    struct bytes sku = bytes_of_string(stock->sku);
    uint32_t found;
    if (!stock_keys_find(&search->warehouses, "", stock->warehouse, &found)) {
        return;
    }
    uint64_t stocked = has_units(search, stock) ? 1 : 0;
    search->stocked += stocked;
    if (stock_list_find(list, stock->sku, stock->warehouse) != NULL) {
        return;
    }
    if (stock_list_covers_sku(list, stock->sku) ||
        stock_keys_find(&list->skipped, stock->sku, stock->warehouse, &found)) {
        if (search->kept == 0) {
            error_set(&search->first_kept, "%s in warehouse %" PRIu32, stock->sku,
                      stock->warehouse);
        }
        search->kept += stocked;
    } else {
        const struct stock_row row = empty_row(search);
        stock_list_add(list, sku, stock->warehouse, &row);
        search->missing += stocked;
    }
}

/* ---- all stock levels ---- */

/* Visits the stock levels of one warehouse, or of all if `warehouse` is 0. Reports a failed
 * call. HF_DENIED for all warehouses is not reported, because the caller then visits them one by
 * one. */
static hf_verdict visit_warehouse(struct search *search, uint32_t warehouse)
{
    struct cli *cli = search->import->cli;
    struct pages pages = pages_of(NULL, NULL);
    hf_verdict verdict = HF_OK;
    hf_stock_filter filter = HF_STOCK_FILTER;
    filter.sku_prefix = search->import->sku_prefix;
    filter.warehouse = warehouse;
    filter.retired_too = search->import->complete;
    while (pages_next(&pages)) {
        hf_stock_list *page;
        verdict = CLI_CALL(
            cli, hf_find_stock(cli->client, &filter, LIMIT_PAGE_ROWS, pages.token, NULL, &page));
        if (pages_accept(&pages, verdict, page)) {
            if (search->listed_index == 0) {
                search->listed_index = page->log_index;
            }
            for (size_t i = 0; i < page->count; i++) {
                visit(search, hf_stock_message_at(page, i));
            }
        } else if (verdict != HF_DENIED || warehouse != 0) {
            cli_fail_call(cli, verdict, page->message, NULL);
        }
    }
    return verdict;
}

/* Stock levels are stored in the order of their SKUs, so one pass over all warehouses is cheaper
 * than a pass for each. */
static bool visit_all(struct search *search)
{
    /* Try a single pass first. The loop below visits each warehouse separately if that pass is
     * denied, or if there is only one warehouse. */
    hf_verdict verdict = search->warehouses.count > 1 ? visit_warehouse(search, 0) : HF_DENIED;
    if (verdict != HF_DENIED) {
        return verdict == HF_OK;
    }
    for (uint32_t i = 0; i < search->warehouses.count; i++) {
        if (visit_warehouse(search, warehouse_at(search, i)) != HF_OK) {
            return false;
        }
    }
    return true;
}

/* ---- safeguards ---- */

static bool check_prefix(const struct search *search)
{
    const struct import *import = search->import;
    return search->warehouses.count > 0 || stock_list_count(search->list) == 0 ||
           cli_fail(import->cli, EXIT_CODE_USAGE,
                    "no SKU in %s begins with \"%s\"; check --sku-prefix; nothing was changed",
                    import->name, import->sku_prefix);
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
                    "%s would empty %s of the %s stock levels that have units; check "
                    "that the file is complete, then add --force; nothing was changed",
                    import_zeroing_option(search->import),
                    readable_number((int64_t)search->missing, missing),
                    readable_number((int64_t)search->stocked, stocked));
}

bool missing_levels_add(const struct import *import, struct stock_list *list,
                        uint64_t *listed_index)
{
    struct search search = begin_search(import, list);
    char kept[READABLE_BYTES];
    bool good = check_prefix(&search) && visit_all(&search) && check_missing_share(&search);
    *listed_index = search.listed_index;
    if (good && search.kept > 0) {
        cli_note(import->cli,
                 "%s keeps %s %s, such as %s: the SKU is in the file, but has no "
                 "quantity for that warehouse",
                 import_zeroing_option(import), readable_number((int64_t)search.kept, kept),
                 readable_plural(search.kept, "stock level", "stock levels"),
                 search.first_kept.text);
    }
    id_table_free(&search.warehouses);
    return good;
}

/* ---- CompleteImport ---- */

struct declaration {
    const struct search *search;
    const char *import_id;
};

static bool handle_declared(void *user, size_t item, const hf_result *result)
{
    const struct declaration *declaration = user;
    struct cli *cli = declaration->search->import->cli;
    hf_verdict verdict = result->verdict;
    if (verdict != HF_OK) {
        cli_note(cli, "the import id is %s", declaration->import_id);
        cli_fail(cli, exit_code_of(verdict),
                 "the rows of the file were sent, but --complete failed in warehouse %" PRIu32
                 ": %s: %s; %s",
                 warehouse_at(declaration->search, (uint32_t)item), hf_verdict_name(verdict),
                 result->message,
                 verdict == HF_DENIED ? "if your role has a SKU prefix, pass it as --sku-prefix"
                                      : "run the same command again to resume");
    }
    return verdict == HF_OK;
}

/* Sends a CompleteImport for each warehouse. Repeating that command is harmless, so its request
 * id need not be the same in every run. */
static bool declare_complete(const struct search *search, const char *import_id)
{
    const struct import *import = search->import;
    struct buffer requests = {};
    for (uint32_t i = 0; i < search->warehouses.count; i++) {
        hf_request complete = HF_REQUEST(HF_COMPLETE_IMPORT);
        complete.import_id = import_id;
        complete.command.warehouse = warehouse_at(search, i);
        complete.command.reason = IMPORT_REASON;
        complete.sku_prefix = import->sku_prefix;
        complete.as_of_ms = import->as_of_ms;
        buffer_append(&requests, &complete, sizeof complete);
    }
    bool good = send_in_order(import->cli, &requests, handle_declared,
                              &(struct declaration){search, import_id});
    buffer_free(&requests);
    return good;
}

/* Returns true if the history proves that the feed has a row for every stock level that was
 * created after listed_index, since a creation writes a history row. For one warehouse of many,
 * that is much cheaper than another listing. A failed call proves nothing. */
static bool has_all_new_levels(const struct search *search, uint64_t listed_index)
{
    struct cli *cli = search->import->cli;
    const struct bytes prefix = bytes_of_string(search->import->sku_prefix);
    size_t pages_left = stock_list_count(search->list) / HISTORY_PAGE_ROWS + SPARE_HISTORY_PAGES;
    struct pages pages = pages_of(NULL, NULL);
    bool is_proven = false;
    bool has_unknown = false;
    hf_history_filter filter = HF_HISTORY_FILTER;
    filter.warehouse = warehouse_at(search, 0);
    filter.newest_first = true;
    while (pages_next(&pages)) {
        hf_history *page;
        hf_verdict verdict = CLI_CALL(cli, hf_find_history(cli->client, &filter, HISTORY_PAGE_ROWS,
                                                           pages.token, NULL, &page));
        size_t count = pages_accept(&pages, verdict, page) ? page->count : 0;
        for (size_t i = 0; i < count && !is_proven && !has_unknown; i++) {
            const char *sku = page->stocks[i].sku;
            is_proven = page->rows[i].log_index <= listed_index;
            has_unknown = bytes_begin_with(bytes_of_string(sku), prefix) &&
                          stock_list_find(search->list, sku, filter.warehouse) == NULL;
        }
        pages_left--;
        pages.more = pages.more && !is_proven && !has_unknown && pages_left > 0;
    }
    return is_proven;
}

bool missing_levels_complete(const struct import *import, struct stock_list *list,
                             const char *import_id, uint64_t listed_index)
{
    struct search search = begin_search(import, list);
    bool good = declare_complete(&search, import_id);
    if (good && !(search.warehouses.count == 1 && has_all_new_levels(&search, listed_index))) {
        good = visit_all(&search);
    }
    id_table_free(&search.warehouses);
    return good;
}
