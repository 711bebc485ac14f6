/*
 * restore.c - imports commands, such as exported holds, that the ledger's current restrictions
 * would refuse. It wraps them in an atomic batch that first lifts the restrictions and finally
 * reinstates them. See restore.h.
 *
 * A "need" is the number of units that the commands hold and backorder in one stock level. A level
 * is "overcommitted" if more units are held than are sellable.
 */
#include "restore.h"

#include <holdfast/messages.h>
#include <inttypes.h>
#include <stdlib.h>

#include "base/quantities.h"
#include "cli/pages.h"
#include "cli/previous_release.h"
#include "commands/import/import.h"
#include "files/stock_keys.h"

/* The commands that run before (`setup`) and after (`cleanup`) the caller's commands. */
struct wrapping {
    struct buffer setup;
    struct buffer cleanup;
};

static struct restore_need *needs_of(const struct restoration *restoration)
{
    return (struct restore_need *)(void *)restoration->needs.data;
}

void restoration_need(struct restoration *restoration, const char *sku, uint32_t warehouse,
                      struct restore_need need)
{
    uint32_t previous_count = restoration->keys.count;
    uint32_t number = stock_keys_add(&restoration->keys, bytes_of_string(sku), warehouse);
    if (number == previous_count) {
        buffer_append(&restoration->needs, &need, sizeof need);
        return;
    }
    struct restore_need *sum = &needs_of(restoration)[number];
    /* Stop adding above the limit to avoid overflow. The ledger refuses such a sum. */
    if (sum->held <= LIMIT_QUANTITY) {
        sum->held += need.held;
    }
    if (sum->backordered <= LIMIT_QUANTITY) {
        sum->backordered += need.backordered;
    }
}

void restoration_add(struct restoration *restoration, const hf_request *command)
{
    buffer_append(&restoration->requests, command, sizeof *command);
}

/* Appends a command and returns it. The pointer is valid until the next command is added. */
static hf_request *append_command(struct buffer *commands, hf_command_kind kind, const char *sku,
                                  uint32_t warehouse)
{
    const hf_request command = {
        .size = sizeof command,
        .command = {.kind = kind, .sku = sku, .warehouse = warehouse, .reason = IMPORT_REASON}};
    buffer_append(commands, &command, sizeof command);
    return (hf_request *)(void *)(commands->data + commands->len) - 1;
}

/* Returns how many units to add to on_hand temporarily, so that the ledger accepts the holds. If
 * the holds would overcommit the level by more than need.overcommitted, returns 0, and the ledger
 * will refuse them. */
static int64_t temporary_units(const hf_v1_stock *stock, struct restore_need need)
{
    /* `sellable` is negative if the units in blocked lots exceed on_hand. The temporary units
     * belong to no lot, so they are not blocked. */
    int64_t sellable = STOCK_SELLABLE(stock) - stock->blocked;
    int64_t overcommitted_after = stock->reserved + need.held - (sellable > 0 ? sellable : 0);
    int64_t extra_units = stock->reserved + need.held - sellable + stock->short_dated +
                          stock->safety_stock + stock->backordered;
    if (need.held <= 0 || overcommitted_after > need.overcommitted) {
        return 0;
    }
    return extra_units > 0 && extra_units <= LIMIT_QUANTITY - stock->on_hand ? extra_units : 0;
}

/* Preserves the level's shortfall, the amount by which its stock is below zero. The SetStock
 * commands of wrap_level clear the shortfall, so this adds a cleanup command that books it again.
 */
static void keep_shortfall(struct wrapping *wrapping, const hf_v1_stock *stock)
{
    if (stock->shortfall != 0 && stock->on_hand == 0) {
        hf_request *adjust =
            append_command(&wrapping->cleanup, HF_ADJUST_STOCK, stock->sku, stock->warehouse);
        adjust->command.quantity = -stock->shortfall;
        adjust->force = true;
    }
}

/* Adds the commands that lift and reinstate the restrictions of one stock level. */
static void wrap_level(struct wrapping *wrapping, const hf_v1_stock *stock,
                       struct restore_need need)
{
    int64_t extra_units = temporary_units(stock, need);
    /* Overcommitted units count against the backorder limit too. */
    int64_t limit = stock->backordered + stock->overcommitted + need.backordered;
    if (extra_units > 0 || stock->retired) {
        hf_request *set =
            append_command(&wrapping->setup, HF_SET_STOCK, stock->sku, stock->warehouse);
        set->command.quantity = stock->on_hand + extra_units;
        set->command.has_expected_version = true;
        set->command.expected_version = stock->version;
        set->reactivate = stock->retired;
        set->force = true;
    }
    if (extra_units > 0) {
        hf_request *set =
            append_command(&wrapping->cleanup, HF_SET_STOCK, stock->sku, stock->warehouse);
        set->command.quantity = stock->on_hand;
        set->force = true;
    }
    if (extra_units > 0 || stock->retired) {
        keep_shortfall(wrapping, stock);
    }
    if (need.backordered > 0 && limit > stock->backorder_limit && limit <= LIMIT_QUANTITY) {
        hf_request *policy =
            append_command(&wrapping->setup, HF_SET_POLICY, stock->sku, stock->warehouse);
        policy->has_backorder_limit = true;
        policy->backorder_limit = limit;
        policy = append_command(&wrapping->cleanup, HF_SET_POLICY, stock->sku, stock->warehouse);
        policy->has_backorder_limit = true;
        policy->backorder_limit = stock->backorder_limit;
    }
    if (stock->retired) {
        append_command(&wrapping->cleanup, HF_RETIRE_SKU, stock->sku, stock->warehouse);
    }
}

static bool needs_units_in(const struct restoration *restoration, uint32_t warehouse)
{
    for (uint32_t i = 0; i < restoration->keys.count; i++) {
        struct restore_need need = needs_of(restoration)[i];
        if (need.held + need.backordered > 0 &&
            stock_keys_at(&restoration->keys, i).warehouse == warehouse) {
            return true;
        }
    }
    return false;
}

/* Adds the commands that temporarily enable each disabled warehouse in which units are needed. */
static hf_verdict wrap_warehouses(struct wrapping *wrapping, const struct restoration *restoration,
                                  struct cli *cli)
{
    struct pages pages = pages_of(cli, NULL);
    hf_verdict verdict = HF_OK;
    while (pages_next(&pages)) {
        hf_warehouse_list *page;
        verdict = CLI_CALL(
            cli, hf_list_warehouses(cli->client, LIMIT_PAGE_ROWS, pages.token, NULL, &page));
        bool is_read = pages_accept(&pages, verdict, page);
        for (size_t i = 0; is_read && i < page->count; i++) {
            uint32_t warehouse = page->items[i].warehouse;
            if (!page->items[i].enabled && needs_units_in(restoration, warehouse)) {
                hf_request *enable =
                    append_command(&wrapping->setup, HF_PUT_WAREHOUSE, NULL, warehouse);
                enable->has_enabled = true;
                enable->enabled = true;
                hf_request *disable =
                    append_command(&wrapping->cleanup, HF_PUT_WAREHOUSE, NULL, warehouse);
                disable->has_enabled = true;
                disable->enabled = false;
            }
        }
    }
    return verdict;
}

/* Describes the refusal of a batch. The command that caused it has the same verdict as the
 * batch. */
static void explain_refusal(const hf_results *results, struct error *why)
{
    const hf_result *result = results->items;
    while (result->verdict != results->verdict) {
        result++;
    }
    error_set(why, "%s: %s", hf_verdict_name(result->verdict), result->message);
    if (result->failed_line_count == 0) {
        return;
    }
    const hf_failed_line *line = &result->failed_lines[0];
    if (line->reason == HF_SKU_NOT_FOUND) {
        error_set(why,
                  "%.255s has no stock level in warehouse %" PRIu32 "; import the stock list first",
                  line->sku, line->warehouse);
    } else if (line->reason == HF_INSUFFICIENT_STOCK) {
        error_set(why,
                  "%" PRId64 " of %.255s in warehouse %" PRIu32 " requested, but %" PRId64
                  " available; add stock or release other orders",
                  line->requested, line->sku, line->warehouse, line->available);
    }
}

static bool is_divisible_denial(const struct restoration *restoration, hf_verdict verdict)
{
    return restoration->is_divisible && verdict == HF_DENIED;
}

static hf_verdict execute(const struct restoration *restoration, struct cli *cli,
                          struct buffer *commands, struct error *why)
{
    hf_request *requests = (hf_request *)(void *)commands->data;
    size_t count = commands->len / sizeof *requests;
    for (size_t i = 0; i < count; i++) {
        request_drop_new_flags(cli, &requests[i]);
    }
    hf_results *results;
    hf_verdict verdict =
        CLI_CALL(cli, hf_execute_atomic(cli->client, requests, count, NULL, 0, NULL, &results));
    if (verdict == HF_INVALID_ARGUMENT) { /* the batch exceeds a size limit */
        error_set(why, "%s", results->count > 0 ? results->items[0].message : hf_last_error());
        verdict = HF_LIMIT_EXCEEDED;
    } else if (is_divisible_denial(restoration, verdict)) {
        verdict = HF_BATCH_REFUSED;
    } else if (verdict < 0) {
        cli_fail(cli, exit_code_of(verdict), "%s; run the same command again to resume",
                 results->count > 0 ? results->items[0].message : hf_last_error());
    } else if (verdict != HF_OK) {
        explain_refusal(results, why);
    }
    hf_free(results);
    return verdict;
}

static hf_verdict wrap_and_execute(const struct restoration *restoration, struct cli *cli,
                                   const hf_stock_list *levels, struct error *why)
{
    for (size_t i = 0; restoration->is_divisible && levels != NULL && i < levels->count; i++) {
        if (levels->items[i].verdict == HF_OK && hf_stock_message_at(levels, i)->retired) {
            error_set(why, "the batch needs a retired stock level");
            return HF_BATCH_REFUSED;
        }
    }
    struct wrapping wrapping = {0};
    hf_verdict verdict = wrap_warehouses(&wrapping, restoration, cli);
    for (size_t i = 0; levels != NULL && i < levels->count; i++) {
        if (levels->items[i].verdict == HF_OK) {
            wrap_level(&wrapping, hf_stock_message_at(levels, i), needs_of(restoration)[i]);
        }
    }
    /* Complete the batch in `setup`: the caller's commands follow, and then the cleanup. */
    buffer_append_bytes(&wrapping.setup, buffer_bytes(&restoration->requests));
    buffer_append_bytes(&wrapping.setup, buffer_bytes(&wrapping.cleanup));
    if (verdict == HF_OK) {
        verdict = execute(restoration, cli, &wrapping.setup, why);
    }
    buffer_free(&wrapping.setup);
    buffer_free(&wrapping.cleanup);
    return verdict;
}

hf_verdict restoration_send(struct restoration *restoration, struct cli *cli, struct error *why)
{
    uint32_t count = restoration->keys.count;
    hf_stock_key *keys = memory_alloc((count + 1) * sizeof *keys);
    hf_stock_list *levels = NULL;
    for (uint32_t i = 0; i < count; i++) {
        keys[i] = stock_keys_at(&restoration->keys, i);
    }
    hf_verdict verdict =
        count == 0 ? HF_OK : CLI_CALL(cli, hf_get_stocks(cli->client, keys, count, NULL, &levels));
    if (verdict == HF_OK) {
        verdict = wrap_and_execute(restoration, cli, levels, why);
    } else if (is_divisible_denial(restoration, verdict)) {
        verdict = HF_BATCH_REFUSED;
    } else {
        cli_fail_call(cli, verdict, levels->message, NULL);
    }
    hf_free(levels);
    free(keys);
    id_table_free(&restoration->keys);
    buffer_free(&restoration->needs);
    buffer_free(&restoration->requests);
    *restoration = (struct restoration){0};
    return verdict;
}
