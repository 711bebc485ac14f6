/*
 * restore_conditions.c - applies the damaged, inspection, retired and shortfall columns of a stock
 * list. The commands that set these quantities add to the current values, so these columns apply
 * only to stock levels that the import created.
 */
#include <holdfast/messages.h>

#include "commands/import/import_send.h"
#include "commands/import/stock_list.h"

enum step { STEP_DAMAGED, STEP_INSPECTION, STEP_RETIRE, STEP_SHORTFALL };

static const char *const step_results[] = {[STEP_DAMAGED] = "marked",
                                           [STEP_INSPECTION] = "marked",
                                           [STEP_RETIRE] = "retired",
                                           [STEP_SHORTFALL] = "given its shortfall"};

struct pass {
    const struct import *import;
    const struct stock_list *list;
    struct line_errors *refused;
    enum step step;
    struct buffer rows; /* the size_t indexes of the rows that this step applies to */
};

static size_t row_of(const struct pass *pass, struct attempt attempt)
{
    return ((const size_t *)(const void *)pass->rows.data)[attempt.item];
}

/* Returns the row's quantity for this step. For STEP_RETIRE, returns 1 if the row is retired. */
static int64_t amount_of(const struct stock_row *row, enum step step)
{
    if (step == STEP_RETIRE) {
        return row->retired ? 1 : 0;
    }
    if (step == STEP_SHORTFALL) {
        return row->exported_shortfall;
    }
    return step == STEP_DAMAGED ? row->damaged : row->inspection;
}

static struct hash128 make(void *user, struct attempt attempt, hf_request *request)
{
    const struct pass *pass = user;
    size_t row = row_of(pass, attempt);
    hf_stock_key key = stock_list_key(pass->list, row);
    int64_t amount = amount_of(stock_list_row(pass->list, row), pass->step);
    request->command = (hf_command){
        .kind = HF_RETIRE_SKU, .sku = key.sku, .warehouse = key.warehouse, .reason = IMPORT_REASON};
    if (pass->step == STEP_SHORTFALL) {
        request->command.kind = HF_ADJUST_STOCK;
        request->command.quantity = -amount;
        request->force = true;
    } else if (pass->step != STEP_RETIRE) {
        request->command.kind = HF_MARK_STOCK;
        request->command.quantity = amount;
        request->condition =
            pass->step == STEP_DAMAGED ? HF_V1_CONDITION_DAMAGED : HF_V1_CONDITION_INSPECTION;
    }

    const uint64_t content_hash[] = {pass->list->content.low, pass->list->content.high,
                                     request->command.kind, pass->step};
    return hash128_of_pair(bytes_of(content_hash, sizeof content_hash),
                           bytes_of_string(stock_list_key_text(pass->list, row)));
}

static bool handle_result(void *user, struct attempt attempt, const hf_result *result)
{
    struct pass *pass = user;
    if (is_replayed_refusal(attempt, result)) {
        return false;
    }
    if (result->verdict != HF_OK) {
        import_add_error(
            pass->import, pass->refused, stock_list_row(pass->list, row_of(pass, attempt))->line,
            "the stock level was created, but not %s: %s: %s", step_results[pass->step],
            hf_verdict_name(result->verdict), result->message);
    }
    return true;
}

bool restore_conditions(const struct import *import, const struct stock_list *list, bool can_force,
                        struct line_errors *refused)
{
    struct pass pass = {.import = import, .list = list, .refused = refused};
    bool good = true;
    bool has_unapplied[STEP_SHORTFALL + 1] = {false};
    for (pass.step = STEP_DAMAGED; good && pass.step <= STEP_SHORTFALL; pass.step++) {
        bool is_supported = can_force || pass.step != STEP_SHORTFALL;
        buffer_clear(&pass.rows);
        for (size_t row = 0; row < stock_list_count(list); row++) {
            bool has_amount = amount_of(stock_list_row(list, row), pass.step) > 0;
            if (has_amount && stock_list_row(list, row)->is_created && is_supported) {
                buffer_append(&pass.rows, &row, sizeof row);
            } else if (has_amount) {
                has_unapplied[pass.step] = true;
            }
        }
        const struct sending sending = {.cli = import->cli,
                                        .count = pass.rows.len / sizeof(size_t),
                                        .what = "stock levels to mark, retire or adjust",
                                        .user = &pass,
                                        .make = make,
                                        .handle_result = handle_result};
        good = sending.count == 0 || sending_run(&sending);
    }
    if (has_unapplied[STEP_DAMAGED] || has_unapplied[STEP_INSPECTION]) {
        cli_note(import->cli,
                 "%s: damaged and inspection were not applied to stock levels that already "
                 "existed; to change them, use holdfast stock mark",
                 import->name);
    }
    if (has_unapplied[STEP_SHORTFALL]) {
        cli_note(import->cli, "%s: shortfall was not applied%s", import->name,
                 can_force ? " to stock levels that already existed; to book one, use holdfast "
                             "stock adjust --force"
                           : ", because that requires ledger version 5");
    }
    buffer_free(&pass.rows);
    return good;
}
