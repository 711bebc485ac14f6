/*
 * replay_prepare.c - the first stage of a replay. It checks which of the file's stock levels and
 * orders already exist, and then sets the stock of each SKU.
 *
 * The check reads the stock levels first, and then the orders at the same or a later log index. It
 * finishes before anything is changed.
 *
 * If the cluster does not answer, the exit code is 3 or 4. The exit code is 1 if a stock level
 * cannot be set. That happens if, after the check, another client creates the stock level or
 * reserves more of its units.
 */
#include <stdlib.h>

#include "cli/previous_release.h"
#include "commands/orders/order_search.h"
#include "output/readable.h"
#include "replay.h"

/* The number of stock levels that one call reads or sets. */
#define STOCKS_PER_CALL 1000

static void add_found_id(struct replay_found *found, const char *id)
{
    if (found->count < REPLAY_MAX_LISTED_IDS) {
        found->names[found->count] = id;
    }
    found->count++;
}

/* ---- finding existing stock levels ---- */

static uint32_t batch_size_at(const struct replay *replay, uint32_t first)
{
    uint32_t left = replay->orders.skus.count - first;
    return left < STOCKS_PER_CALL ? left : STOCKS_PER_CALL;
}

static void note_stocks(const struct replay *replay, uint32_t first, const hf_stock_list *list,
                        struct replay_existing *existing)
{
    for (uint32_t i = 0; i < list->count; i++) {
        const char *sku = id_table_text(&replay->orders.skus, first + i);
        if (list->items[i].verdict != HF_OK) {
            continue;
        }
        add_found_id(&existing->stocks, sku);
        if (list->items[i].stock.reserved > replay->stock && existing->held_sku == NULL) {
            existing->held_sku = sku;
            existing->held = list->items[i].stock.reserved;
        }
    }
}

/* Finds the existing stock levels. Stores the log index of the last reply in *log_index. */
static bool look_for_stocks(const struct replay *replay, struct replay_existing *existing,
                            uint64_t *log_index)
{
    uint32_t total = replay->orders.skus.count;
    hf_stock_key *keys = memory_zalloc(STOCKS_PER_CALL * sizeof *keys);
    hf_verdict verdict = HF_OK;
    for (uint32_t first = 0; verdict == HF_OK && first < total; first += STOCKS_PER_CALL) {
        uint32_t count = batch_size_at(replay, first);
        for (uint32_t i = 0; i < count; i++) {
            keys[i].sku = id_table_text(&replay->orders.skus, first + i);
        }
        hf_stock_list *list;
        progress_show(first, total,
                      readable_plural(total, "stock level checked", "stock levels checked"));
        verdict =
            CLI_CALL(replay->cli, hf_get_stocks(replay->cli->client, keys, count, NULL, &list));
        if (verdict == HF_OK) {
            note_stocks(replay, first, list, existing);
            *log_index = list->log_index;
        } else {
            progress_clear();
            cli_fail_call(replay->cli, verdict, list->message, NULL);
        }
        hf_free(list);
    }
    free(keys);
    return verdict == HF_OK;
}

/* ---- finding existing orders ---- */

struct invoices {
    const struct replay *replay;
    bool *exist; /* indexed like plan.invoices */
};

/* Returns the order id of an invoice, or NULL for a return, which creates no order. */
static const char *id_of_order(const void *user, size_t invoice)
{
    const struct invoices *invoices = user;
    bool is_return = invoices->replay->plan.invoices[invoice].is_return;
    return is_return ? NULL : replay_invoice_id(invoices->replay, invoice);
}

static void note_order(void *user, size_t invoice, const hf_v1_order *)
{
    struct invoices *invoices = user;
    invoices->exist[invoice] = true;
}

static bool look_for_orders(const struct replay *replay, uint64_t log_index,
                            struct replay_found *found)
{
    size_t count = replay->plan.invoice_count;
    struct invoices invoices = {replay, memory_zalloc(count + 1)};
    const struct order_search search = {.cli = replay->cli,
                                        .count = count,
                                        .log_index = log_index,
                                        .user = &invoices,
                                        .id = id_of_order,
                                        .on_found = note_order};
    bool answered = order_search_run(&search);
    for (size_t i = 0; i < count; i++) {
        if (invoices.exist[i]) {
            add_found_id(found, replay_invoice_id(replay, i));
        }
    }
    free(invoices.exist);
    return answered;
}

bool replay_find_existing(const struct replay *replay, struct replay_existing *existing)
{
    uint64_t log_index = 0;
    *existing = (struct replay_existing){0};
    return look_for_stocks(replay, existing, &log_index) &&
           look_for_orders(replay, log_index, &existing->orders);
}

/* ---- setting the stock ---- */

static void report_set_failure(struct cli *cli, const char *sku, const hf_result *result)
{
    if (result->verdict < 0) {
        cli_fail_call(cli, result->verdict, result->message, result);
    } else if (result->verdict == HF_ALREADY_EXISTS) {
        cli_fail(cli, EXIT_CODE_REFUSED,
                 "cannot set the stock of %s: another client created it during this replay", sku);
    } else {
        cli_fail(cli, EXIT_CODE_REFUSED, "cannot set the stock of %s: %s: %s", sku,
                 hf_verdict_name(result->verdict), result->message);
    }
}

static bool set_stock_batch(const struct replay *replay, uint32_t first)
{
    uint32_t count = batch_size_at(replay, first);
    hf_request *requests = memory_alloc(count * sizeof *requests);
    for (uint32_t i = 0; i < count; i++) {
        requests[i] = (hf_request)HF_REQUEST(HF_SET_STOCK);
        requests[i].command.sku = id_table_text(&replay->orders.skus, first + i);
        requests[i].command.quantity = replay->stock;
        /* The expected version is 0, which requires that the stock level does not exist yet. */
        requests[i].command.has_expected_version = !replay->overwrite;
        requests[i].reactivate = true;
        request_drop_new_flags(replay->cli, &requests[i]);
    }
    hf_results *results;
    hf_verdict verdict = hf_execute_requests(replay->cli->client, requests, count, NULL, &results);
    /* If the call did not succeed, report the first command that has the call's verdict. */
    for (uint32_t i = 0; verdict != HF_OK && i < results->count; i++) {
        if (results->items[i].verdict == verdict) {
            progress_clear();
            report_set_failure(replay->cli, requests[i].command.sku, &results->items[i]);
            break;
        }
    }
    hf_free(results);
    free(requests);
    return verdict == HF_OK;
}

bool replay_set_stocks(const struct replay *replay)
{
    uint32_t total = replay->orders.skus.count;
    for (uint32_t first = 0; first < total; first += STOCKS_PER_CALL) {
        progress_show(first, total, readable_plural(total, "stock level set", "stock levels set"));
        if (!set_stock_batch(replay, first)) {
            return false;
        }
    }
    return true;
}
