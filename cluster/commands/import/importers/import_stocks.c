/*
 * import_stocks.c - imports a stock list. If the list states when its quantities were observed, it
 * is a feed, and is passed on to import_feed.
 *
 * Each row is normally first sent as a SetStock that may only create the stock level. Importing the
 * same file again therefore does not reset a level that has changed since. If the level exists and
 * --overwrite is given, a second SetStock overwrites it. A row may also have a policy: a low-stock
 * threshold, safety stock or backorder limit. A SetPolicy then follows in a later call.
 *
 * The ledger answers a repeated request id with the stored result, which is called a replay. A
 * stock level's version is a change counter, and is unrelated to the ledger version.
 *
 * The exit status is 1 if a stock level already exists with other values, has changed since the
 * export, or has more units reserved than the row's quantity. It is 2 if the file is invalid, and 3
 * or 4 if the cluster does not answer.
 */
#include <inttypes.h>
#include <stdlib.h>

#include "base/limits.h"
#include "cli/checks/new_levels.h"
#include "commands/import/edits/basis.h"
#include "commands/import/edits/compare_ledger.h"
#include "commands/import/edits/edits.h"
#include "commands/import/import_id.h"
#include "commands/import/import_send.h"
#include "commands/import/level_notes.h"
#include "commands/import/lots/lot_records.h"
#include "commands/import/predict/predict_lots.h"
#include "output/readable.h"

/* The result of a row's SetStock. OUTCOME_PENDING means that none has been recorded. */
enum __attribute__((packed)) outcome {
    OUTCOME_PENDING,
    OUTCOME_CREATED,
    OUTCOME_CHANGED,
    OUTCOME_UNCHANGED,
    OUTCOME_REFUSED /* only for an export's row, whose edited policy is still sent */
};

struct stocks_import {
    const struct import *import;
    struct stock_list list;
    /* For each row, the outcome of its SetStock. It is stored only if a SetPolicy must follow. */
    enum outcome *outcomes;
    bool *was_applied; /* one for each row; true if an earlier run of this import applied it */
    char id[IMPORT_ID_BYTES];
    bool was_empty;            /* true if the ledger had no stock levels at the start */
    struct ledger_rules rules; /* the settings are read only for a dry run */
    int64_t removed_marks;     /* units that are no longer marked as damaged or inspection */
    struct new_levels new_levels;
    uint64_t created;
    uint64_t changed;
    uint64_t unchanged;
    uint64_t awaiting_approval; /* the part of `refused` that is pending approval */
    struct line_errors refused;
    /* Notes on predicted changes, and on changes since an earlier run. */
    struct line_errors changes;
};

/* ---- messages ---- */

#define NOTE(run, notes, row, ...)                                                                 \
    stock_list_add_error(&(run)->list, (run)->import, (notes), (row), __VA_ARGS__)

#define LEVEL(run, notes, row) ((struct noted_level){(run)->import, &(run)->list, (row), (notes)})

/* Returns true if the row has a negative number of unassigned units, which are the units that
 * belong to no lot. */
static bool has_negative_unassigned(const struct stocks_import *run, size_t row)
{
    return lot_rows_totals(&run->list.lots, stock_list_row(&run->list, row)->lots).unassigned < 0;
}

static void refuse_existing(struct stocks_import *run, size_t row, const hf_stock *stock)
{
    if (has_negative_unassigned(run, row)) {
        NOTE(run, &run->refused, row,
             "already exists, and cannot be given negative unassigned units; correct its lots, and "
             "set the row without a lot to 0 or more");
        return;
    }
    if (stock->on_hand == stock_list_row(&run->list, row)->on_hand) {
        NOTE(run, &run->refused, row,
             "already has other lots or dates; to set the lots, use --overwrite");
        return;
    }
    NOTE(run, &run->refused, row,
         "already has %" PRId64 " on hand; to set it to %" PRId64 ", use --overwrite",
         stock->on_hand, stock_list_row(&run->list, row)->on_hand);
}

static void refuse_below_reserved(struct stocks_import *run, size_t row, const hf_stock *stock)
{
    int64_t on_hand = stock_list_row(&run->list, row)->on_hand;
    NOTE(run, &run->refused, row,
         "has %" PRId64 " %s reserved, more than %s%" PRId64
         "; release or deduct orders, or use a higher quantity",
         stock->reserved, readable_plural((uint64_t)stock->reserved, "unit", "units"),
         stock->reserved > on_hand ? "" : "the sellable part of ", on_hand);
}

static void refuse_version_mismatch(struct stocks_import *run, size_t row, const hf_stock *stock)
{
    if (stock == NULL) {
        NOTE(run, &run->refused, row,
             "has a version, but no such stock level exists; check that a spreadsheet has not "
             "changed the SKU. To create it, leave its version empty or use --ignore version");
    } else if (stock_list_row(&run->list, row)->is_merged) {
        edits_note_changed_quantity(LEVEL(run, &run->refused, row), stock->on_hand);
    } else {
        NOTE(run, &run->refused, row,
             "has changed since the export and now has %" PRId64 " on hand; to set it to %" PRId64
             ", leave its version empty",
             stock->on_hand, stock_list_row(&run->list, row)->on_hand);
    }
}

/* Adds a message that compares the stock level's policy with the one in the file. */
static void note_policy(struct stocks_import *run, struct line_errors *notes, size_t row,
                        struct import_policy present, bool refuses)
{
    struct import_policy wanted = stock_list_row(&run->list, row)->policy;
    struct buffer current_text = {0};
    struct buffer wanted_text = {0};
    import_policy_append(&current_text, wanted, present);
    import_policy_append(&wanted_text, wanted, wanted);
    NOTE(run, notes, row,
         refuses ? "already has %.*s; to set %.*s, use --overwrite"
                 : "has %.*s, and would have %.*s",
         (int)current_text.len, (const char *)current_text.data, (int)wanted_text.len,
         (const char *)wanted_text.data);
    buffer_free(&current_text);
    buffer_free(&wanted_text);
}

static void refuse_retired(struct stocks_import *run, size_t row)
{
    NOTE(run, &run->refused, row, "%s",
         stock_list_row(&run->list, row)->retired
             ? "is retired in the file, but not in the ledger; use holdfast stock retire"
             : "is retired; to sell it again, use holdfast stock set --reactivate");
}

static void refuse_used_id(struct stocks_import *run, size_t row)
{
    stock_list_row(&run->list, row)->has_used_id = true;
    note_used_id(LEVEL(run, &run->refused, row));
}

/* ---- sending ---- */

/* Returns true if the row may overwrite an existing stock level. Even with --overwrite, two kinds
 * of row may not:
 * - A retired row, because its units would go on sale if the level is active.
 * - A row with negative unassigned units, which the import can restore only in a new level. */
static bool overwrites(const struct stocks_import *run, size_t item)
{
    return run->import->overwrite && !stock_list_row(&run->list, item)->retired &&
           !has_negative_unassigned(run, item);
}

/* Returns true if the row's SetStock would put a retired stock level on sale. */
static bool reactivates(const struct stocks_import *run, size_t item)
{
    return stock_list_row(&run->list, item)->reactivates || run->import->has_previous_rules;
}

/* Returns true if the row must not create its stock level. With --overwrite, a row that has a
 * version refers to an existing level. This rule does not apply to an empty ledger, so that an
 * export can be loaded there. */
static bool must_exist(const struct stocks_import *run, size_t item)
{
    return overwrites(run, item) && stock_list_row(&run->list, item)->version > 0 &&
           !run->was_empty;
}

/* Returns true if this attempt may only create the stock level. If the row may not overwrite, or is
 * a seed, that is true of every attempt. Otherwise it is true only of the first attempt, and only
 * if must_exist is false. */
static bool is_create_only(const struct stocks_import *run, struct attempt attempt)
{
    return !overwrites(run, attempt.item) || stock_list_row(&run->list, attempt.item)->is_seed ||
           (attempt.try == 1 && !must_exist(run, attempt.item));
}

static hf_command_kind next_command(const struct stocks_import *run, size_t item)
{
    return run->outcomes[item] == OUTCOME_PENDING ? HF_SET_STOCK : HF_SET_POLICY;
}

/* Returns NULL if the row's next command has no precondition on the last index. */
static struct basis *basis_of(const struct stocks_import *run, size_t item)
{
    return run->list.bases.len > 0
               ? basis_find(&run->list, stock_list_row(&run->list, item), next_command(run, item))
               : NULL;
}

static struct hash128 make_policy(const struct stocks_import *run, struct attempt attempt,
                                  hf_request *request)
{
    struct import_policy policy = stock_list_row(&run->list, attempt.item)->policy;
    hf_stock_key key = stock_list_key(&run->list, attempt.item);
    request->command = (hf_command){
        .kind = HF_SET_POLICY, .sku = key.sku, .warehouse = key.warehouse, .reason = IMPORT_REASON};
    import_policy_fill(policy, request);
    const uint64_t list[] = {run->list.content.low, run->list.content.high,
                             (uint64_t)policy.low_stock_threshold, (uint64_t)policy.safety_stock,
                             (uint64_t)policy.backorder_limit};
    const char *text = stock_list_key_text(&run->list, attempt.item);
    return hash128_of_pair(bytes_of(list, sizeof list), bytes_of_string(text));
}

/* Builds the row's next command, SetStock or SetPolicy. Returns the hash from which its request id
 * is derived. */
static struct hash128 make_row_command(void *user, struct attempt attempt, hf_request *request)
{
    struct stocks_import *run = user;
    const struct basis *basis = basis_of(run, attempt.item);
    if (basis != NULL) {
        basis_expect(basis, request);
    }
    if (next_command(run, attempt.item) == HF_SET_POLICY) {
        return make_policy(run, attempt, request);
    }
    return stock_list_make_set(&run->list, attempt.item, is_create_only(run, attempt), attempt.lots,
                               request);
}

static bool is_skipped(void *user, size_t item)
{
    const struct stocks_import *run = user;
    const struct stock_row *row = stock_list_row(&run->list, item);
    return stock_row_is_settled(row) || row->has_used_id;
}

static enum outcome outcome_of(const hf_result *result)
{
    const hf_stock *stock = result->stock;
    /* The row counts as unchanged in two cases:
     * - The result is a replay although the library sent the command only once. This means that an
     *   earlier run applied the command.
     * - The command changed nothing. The level's last_index is then lower than the command's log
     *   index. */
    bool applied_earlier = result->replayed && result->attempts == 1;
    bool is_unmodified =
        !result->replayed && stock != NULL && stock->last_index != result->log_index;
    if (applied_earlier || is_unmodified) {
        return OUTCOME_UNCHANGED;
    }
    /* A version above 1 shows that the level existed. Reactivating a retired level does not raise
     * its version, so also check whether the level was updated after its creation. */
    bool existed_before =
        stock != NULL && (stock->version > 1 || stock->created_at_ms != stock->updated_at_ms);
    return existed_before ? OUTCOME_CHANGED : OUTCOME_CREATED;
}

static void count_outcome(struct stocks_import *run, size_t item, enum outcome outcome)
{
    if (stock_list_row(&run->list, item)->has_listed_edit) {
        return; /* it counts as refused */
    }
    if (outcome == OUTCOME_CREATED) {
        run->created++;
        new_levels_add(&run->new_levels, stock_list_key(&run->list, item).warehouse);
    } else if (outcome == OUTCOME_CHANGED) {
        run->changed++;
    } else if (outcome == OUTCOME_UNCHANGED) {
        run->unchanged++;
    }
}

static bool handle_policy_result(struct stocks_import *run, struct attempt attempt,
                                 const hf_result *result)
{
    enum outcome outcome = run->outcomes[attempt.item];
    if (is_replayed_refusal(attempt, result)) {
        return false;
    }
    if (result->verdict != HF_OK) {
        note_refusal(LEVEL(run, &run->refused, attempt.item), result);
    } else if (outcome == OUTCOME_UNCHANGED && outcome_of(result) != OUTCOME_UNCHANGED) {
        count_outcome(run, attempt.item, OUTCOME_CHANGED);
    } else {
        count_outcome(run, attempt.item, outcome);
    }
    return true;
}

/* Handles a row whose stock level has the file's quantity. Returns false if the row's policy must
 * be sent next. The decision ignores the level's current policy on purpose. A repeated import must
 * send the same commands as the first run, even if someone has changed the policy in between. */
static bool finish_stock(struct stocks_import *run, struct attempt attempt, enum outcome outcome)
{
    struct import_policy policy = stock_list_row(&run->list, attempt.item)->policy;
    /* A new stock level starts with a policy of zeros, so zeros need not be sent for it. */
    bool sends_policy = is_create_only(run, attempt) ? import_policy_is_nonzero(policy)
                                                     : import_policy_is_specified(policy);
    if (sends_policy) {
        run->outcomes[attempt.item] = outcome;
    } else {
        count_outcome(run, attempt.item, outcome);
    }
    return !sends_policy;
}

/* Handles a stock level that existed before the import and has the file's quantity. Refuses the row
 * if its policy or retirement differs. */
static void check_existing(struct stocks_import *run, size_t item, const hf_stock *stock,
                           const hf_stock_details *details)
{
    struct import_policy present = import_policy_of(stock, details);
    if (details->retired != stock_list_row(&run->list, item)->retired) {
        refuse_retired(run, item);
    } else if (import_policy_is_met(stock_list_row(&run->list, item)->policy, present)) {
        run->unchanged++;
    } else {
        note_policy(run, &run->refused, item, present, true);
    }
}

static void note_retirement(struct stocks_import *run, size_t item, enum outcome outcome)
{
    NOTE(run, &run->changes, item, "%s; to sell it, use holdfast stock set --reactivate",
         outcome == OUTCOME_CREATED ? "is created as retired, as in its other warehouses"
                                    : "stays retired");
}

/* Handles a successful SetStock. Returns false if the row's policy must be sent next. */
static bool handle_applied(struct stocks_import *run, struct attempt attempt,
                           const hf_result *result)
{
    struct stock_row *row = stock_list_row(&run->list, attempt.item);
    enum outcome outcome = outcome_of(result);
    row->is_created = is_create_only(run, attempt);
    run->was_applied[attempt.item] = result->replayed && result->attempts == 1;
    /* The level was below zero (a shortfall), which on_hand shows as 0. Overwriting the shortfall
     * is a change, even if on_hand is still 0. */
    if (!result->replayed && row->shortfall > 0) {
        outcome = OUTCOME_CHANGED;
    }
    bool is_retired = result->stock != nullptr && hf_result_details(result)->retired;
    if (is_retired && !row->retired && !run->was_applied[attempt.item]) {
        note_retirement(run, attempt.item, outcome);
    }
    if (attempt.reply != NULL && attempt.reply->revived) {
        NOTE(run, &run->changes, attempt.item, "was retired, and is on sale again");
    }
    if (attempt.reply != NULL) {
        add_removed_marks(&run->removed_marks, attempt.reply->removed_marks);
        note_removed_marks(LEVEL(run, &run->changes, attempt.item), attempt.reply->removed_marks);
        note_doubtful_lots(LEVEL(run, &run->changes, attempt.item), attempt.reply);
        note_kept_lots(LEVEL(run, &run->changes, attempt.item), attempt.reply);
    }
    return finish_stock(run, attempt, outcome);
}

static bool has_row_quantities(const struct stock_row *row, const hf_stock *stock)
{
    return stock != NULL && stock->on_hand == row->on_hand && !row->has_other_lots;
}

/* Handles a row whose SetStock was not applied. Returns false if its policy must be sent next. */
static bool finish_unapplied(struct stocks_import *run, size_t item)
{
    run->outcomes[item] = OUTCOME_REFUSED;
    return !stock_row_has_edited_policy(stock_list_row(&run->list, item));
}

/* Handles a command whose stock level has changed since its basis. Returns like handle_result. */
static bool handle_changed_basis(struct stocks_import *run, struct attempt attempt,
                                 struct basis *basis)
{
    const struct stock_row *row = stock_list_row(&run->list, attempt.item);
    hf_command_kind kind = next_command(run, attempt.item);
    if (attempt.reply->stock != NULL && basis_renew(basis, &run->list, row, kind, attempt.reply)) {
        return false;
    }
    edits_note_concurrent_change(LEVEL(run, &run->refused, attempt.item));
    return kind == HF_SET_POLICY || finish_unapplied(run, attempt.item);
}

/* Returns true if the row is finished, or false if another command must be sent for it. */
static bool handle_result(void *user, struct attempt attempt, const hf_result *result)
{
    struct stocks_import *run = user;
    const hf_stock *stock = result->stock;
    const struct stock_row *row = stock_list_row(&run->list, attempt.item);
    bool equal = has_row_quantities(row, stock);
    struct basis *basis =
        result->verdict == HF_VERSION_MISMATCH ? basis_of(run, attempt.item) : NULL;
    if (basis != NULL) {
        return !is_replayed_refusal(attempt, result) && handle_changed_basis(run, attempt, basis);
    }
    if (next_command(run, attempt.item) == HF_SET_POLICY) {
        return handle_policy_result(run, attempt, result);
    }
    if (result->verdict == HF_OK) {
        return handle_applied(run, attempt, result);
    }
    if (result->verdict == HF_AWAITS_APPROVAL) { /* a retry would request approval again */
        run->awaiting_approval++;
        NOTE(run, &run->refused, attempt.item, "is pending approval: %s", result->message);
        return finish_unapplied(run, attempt.item);
    }
    if (result->verdict == HF_ALREADY_EXISTS && overwrites(run, attempt.item) && attempt.try == 1 &&
        !row->is_seed) {
        /* Overwrite even if the quantity is equal, so that the ledger records the row as
         * applied. */
        return false;
    }
    /* The level has changed since the export, but already has the file's quantity. The row is
     * not refused. */
    if (equal && result->verdict == HF_VERSION_MISMATCH &&
        !(hf_result_details(result)->retired && reactivates(run, attempt.item))) {
        return finish_stock(run, attempt, OUTCOME_UNCHANGED);
    }
    if (equal && result->verdict == HF_ALREADY_EXISTS) {
        check_existing(run, attempt.item, stock, hf_result_details(result));
    } else if (is_replayed_refusal(attempt, result)) {
        return false;
    } else if (result->verdict == HF_ALREADY_EXISTS && row->is_seed) {
        edits_note_concurrent_change(LEVEL(run, &run->refused, attempt.item));
    } else if (result->verdict == HF_ALREADY_EXISTS && !overwrites(run, attempt.item) &&
               stock != NULL) {
        refuse_existing(run, attempt.item, stock);
    } else if (result->verdict == HF_BELOW_RESERVED && stock != NULL) {
        refuse_below_reserved(run, attempt.item, stock);
    } else if (result->verdict == HF_VERSION_MISMATCH || result->verdict == HF_ALREADY_EXISTS ||
               (result->verdict == HF_SKU_NOT_FOUND && must_exist(run, attempt.item))) {
        refuse_version_mismatch(run, attempt.item, stock);
    } else {
        note_refusal(LEVEL(run, &run->refused, attempt.item), result);
    }
    return finish_unapplied(run, attempt.item);
}

/* ---- dry run ---- */

static void predict_change(struct stocks_import *run, size_t item, const hf_v1_stock *stock,
                           const struct level_prediction *level)
{
    const struct import_policy present = {stock->low_stock_threshold, stock->safety_stock,
                                          stock->backorder_limit};
    bool is_met = import_policy_is_met(stock_list_row(&run->list, item)->policy, present);
    bool sets_retired = stock->retired && !stock_list_row(&run->list, item)->lacks_quantity;
    bool revives = sets_retired && reactivates(run, item);
    count_outcome(run, item,
                  level->changes || revives || !is_met ? OUTCOME_CHANGED : OUTCOME_UNCHANGED);
    add_removed_marks(&run->removed_marks, level->removed_marks);
    if (revives) {
        NOTE(run, &run->changes, item, "is retired, and would be reactivated");
    } else if (sets_retired) {
        note_retirement(run, item, OUTCOME_CHANGED);
    }
    if (level->changes) {
        note_predicted_change(LEVEL(run, &run->changes, item), stock, level);
    }
    if (!is_met) {
        note_policy(run, &run->changes, item, present, false);
    }
}

static struct level_prediction predict_set_stock(const struct stocks_import *run, size_t item,
                                                 const hf_v1_stock *stock,
                                                 const struct lot_prediction *lots)
{
    const struct stock_row *row = stock_list_row(&run->list, item);
    const struct observed_level observed = {
        .quantity = row->on_hand,
        .damaged = row->states_damaged ? row->damaged : MARK_NOT_STATED,
        .inspection = row->states_inspection ? row->inspection : MARK_NOT_STATED,
        .lots = lots};
    return predict_level(&run->rules, stock, &observed);
}

static void predict_new_level(struct stocks_import *run, size_t item,
                              const struct lot_prediction *lots)
{
    const struct level_prediction level = predict_set_stock(run, item, &(hf_v1_stock){0}, lots);
    if (must_exist(run, item)) {
        refuse_version_mismatch(run, item, NULL);
    } else if (level.verdict != HF_OK) {
        run->awaiting_approval += level.verdict == HF_AWAITS_APPROVAL;
        note_predicted_limit(LEVEL(run, &run->refused, item), &run->rules, &level);
    } else {
        count_outcome(run, item, OUTCOME_CREATED);
    }
}

/* `at` is the position of the row's stock level in `levels`. */
static void predict_row(struct stocks_import *run, size_t item, const hf_stock_list *levels,
                        size_t at, const struct lot_prediction *lots)
{
    if (levels->items[at].verdict != HF_OK) {
        predict_new_level(run, item, lots);
        return;
    }
    const struct stock_row *row = stock_list_row(&run->list, item);
    const hf_stock *stock = &levels->items[at].stock;
    const hf_v1_stock *message = hf_stock_message_at(levels, at);
    struct level_prediction level = predict_set_stock(run, item, message, lots);
    bool equal = has_row_quantities(row, stock);
    bool has_other_version = row->version >= 0 && stock->version != (uint64_t)row->version;
    if (row->lacks_quantity) {
        predict_change(run, item, message, &(struct level_prediction){.changes = false});
    } else if (equal && !overwrites(run, item)) {
        check_existing(run, item, stock, hf_stock_list_details(levels, at));
    } else if (!overwrites(run, item)) {
        refuse_existing(run, item, stock);
    } else if (has_other_version && (!equal || (message->retired && reactivates(run, item)))) {
        refuse_version_mismatch(run, item, stock);
    } else if (has_other_version) {
        /* The ledger would refuse the SetStock, but the policy would still be sent. */
        predict_change(run, item, message, &(struct level_prediction){.changes = false});
    } else if (level.verdict == HF_BELOW_RESERVED) {
        refuse_below_reserved(run, item, stock);
    } else if (level.verdict != HF_OK) {
        run->awaiting_approval += level.verdict == HF_AWAITS_APPROVAL;
        note_predicted_limit(LEVEL(run, &run->refused, item), &run->rules, &level);
    } else {
        predict_change(run, item, message, &level);
    }
}

/* For a row that an earlier run applied, adds a note if the stock level no longer matches the
 * row. */
static void note_applied(struct stocks_import *run, size_t item, const hf_stock *stock)
{
    if (stock->on_hand != stock_list_row(&run->list, item)->on_hand) {
        NOTE(run, &run->changes, item,
             "was applied earlier from the same file, and now has %" PRId64
             " on hand; to set it to %" PRId64
             " again, use --as-of, or --overwrite with a new --request-id",
             stock->on_hand, stock_list_row(&run->list, item)->on_hand);
    } else if (stock_list_row(&run->list, item)->has_other_lots) {
        NOTE(run, &run->changes, item,
             "was applied earlier from the same file, and now has other lots; to set them again, "
             "use --as-of, or --overwrite with a new --request-id");
    }
}

static bool note_all_applied(void *user, size_t first, const hf_stock_list *levels)
{
    struct stocks_import *run = user;
    for (size_t i = 0; i < levels->count; i++) {
        if (run->was_applied[first + i] && levels->items[i].verdict == HF_OK) {
            note_applied(run, first + i, &levels->items[i].stock);
        }
    }
    return true;
}

/* A probe asks the ledger for the stored result of a command, without executing the command. A dry
 * run probes the rows that differ from the ledger, to find out which of them an earlier run has
 * applied. */
struct probe {
    struct stocks_import *run;
    size_t *rows;
};

static struct hash128 make_probe(void *user, struct attempt attempt, hf_request *request)
{
    const struct probe *probe = user;
    attempt.item = probe->rows[attempt.item];
    return make_row_command(probe->run, attempt, request);
}

static bool handle_probe_result(void *user, struct attempt attempt, const hf_result *result)
{
    const struct probe *probe = user;
    probe->run->was_applied[probe->rows[attempt.item]] =
        result->verdict == HF_OK && result->replayed;
    const struct stock_row *row = stock_list_row(&probe->run->list, probe->rows[attempt.item]);
    if (result->verdict == HF_IDEMPOTENCY_MISMATCH && row->clamped_units > 0) {
        refuse_used_id(probe->run, probe->rows[attempt.item]);
    }
    /* Follow the same sequence of request ids as a real import, which does not retry a command that
     * is pending approval. */
    return result->verdict == HF_AWAITS_APPROVAL || !is_replayed_refusal(attempt, result);
}

static bool probe_differences(struct stocks_import *run, size_t first, const hf_stock_list *levels)
{
    struct probe probe = {run, memory_alloc(levels->count * sizeof *probe.rows)};
    struct sending sending = {.cli = run->import->cli,
                              .what = "differences",
                              .import_id = run->id,
                              .is_probe = true,
                              .is_optional = true,
                              .user = &probe,
                              .make = make_probe,
                              .handle_result = handle_probe_result};
    for (size_t i = 0; i < levels->count; i++) {
        const struct stock_row *row = stock_list_row(&run->list, first + i);
        const hf_stock *stock = &levels->items[i].stock;
        const hf_stock_details *details = hf_stock_list_details(levels, i);
        if (levels->items[i].verdict == HF_OK && !is_skipped(run, first + i) &&
            !row->lacks_quantity &&
            (!has_row_quantities(row, stock) || details->retired || row->clamped_units > 0 ||
             hf_stock_message_at(levels, i)->shortfall > 0 ||
             !import_policy_is_met(row->policy, import_policy_of(stock, details)))) {
            probe.rows[sending.count++] = first + i;
        }
    }
    bool good = sending.count == 0 || sending_run(&sending);
    free(probe.rows);
    return good;
}

static bool has_quantity_to_send(const void *list, size_t number)
{
    const struct stock_row *row = stock_list_row(list, number);
    return !row->lacks_quantity && !row->is_refused;
}

/* Compares the lots of each row with those in the ledger, and flags the rows whose lots differ or
 * seem misspelled. Returns an array with one prediction per row, which the caller frees. Returns
 * NULL after reporting a failed call. */
static struct lot_prediction *compare_lots(struct stocks_import *run, size_t first,
                                           const hf_stock_list *levels)
{
    struct lot_prediction *lots =
        predict_lots(run->import, &run->list, first, levels, has_quantity_to_send, &run->list);
    for (size_t i = 0; lots != nullptr && i < levels->count; i++) {
        check_omitted_lots(LEVEL(run, &run->refused, first + i), &lots[i]);
        if (lots[i].differs) {
            stock_list_row(&run->list, first + i)->has_other_lots = true;
        }
    }
    return lots;
}

static bool find_other_lots(void *user, size_t first, const hf_stock_list *levels)
{
    struct lot_prediction *lots = compare_lots(user, first, levels);
    bool good = lots != NULL;
    free(lots);
    return good;
}

static bool predict_batch(void *user, size_t first, const hf_stock_list *levels)
{
    struct stocks_import *run = user;
    struct lot_prediction *lots = compare_lots(run, first, levels);
    bool good = lots != NULL && probe_differences(run, first, levels);
    for (size_t i = 0; good && i < levels->count; i++) {
        if (is_skipped(run, first + i)) {
            continue;
        }
        if (run->was_applied[first + i]) {
            run->unchanged++;
        } else {
            predict_row(run, first + i, levels, i, &lots[i]);
        }
    }
    free(lots);
    return good && note_all_applied(run, first, levels);
}

/* Settles the quantity of each row of an export in which it was not edited, or is refused. */
static void skip_unedited_quantities(struct stocks_import *run)
{
    for (size_t i = 0; run->list.exported.len > 0 && i < stock_list_count(&run->list); i++) {
        const struct stock_row *row = stock_list_row(&run->list, i);
        if (row->lacks_quantity && stock_row_is_settled(row)) {
            count_outcome(run, i, OUTCOME_UNCHANGED);
        } else if (row->lacks_quantity) {
            run->outcomes[i] = OUTCOME_UNCHANGED;
        }
    }
}

/* Sent with its version, such a row would overwrite a stock level that is created meanwhile. */
static void refuse_missing_levels(struct stocks_import *run)
{
    for (size_t i = 0; run->list.exported.len > 0 && i < stock_list_count(&run->list); i++) {
        struct stock_row *row = stock_list_row(&run->list, i);
        if (row->is_seed && !row->is_created && !row->is_refused && must_exist(run, i)) {
            row->is_refused = true;
            refuse_version_mismatch(run, i, NULL);
        }
    }
}

static bool inspect_ledger(struct stocks_import *run)
{
    struct cli *cli = run->import->cli;
    if (stock_list_count(&run->list) == 0) {
        return true;
    }
    if (!ledger_is_empty(cli, false, &run->was_empty)) {
        return false;
    }
    import_id_make(run->import, run->list.content, run->id);
    refuse_missing_levels(run);
    return !run->import->dry_run || ledger_rules_read_settings(&run->rules, cli);
}

static bool send_rows(struct stocks_import *run)
{
    size_t count = stock_list_count(&run->list);
    /* A SetStock can clear damaged units, inspection units or a shortfall, but only if it
     * overwrites an existing stock level. */
    bool has_side_effects = run->import->overwrite && !run->was_empty;
    const struct sending sending = {
        .cli = run->import->cli,
        .count = count,
        .what = readable_plural(count, "stock level", "stock levels"),
        .import_id = run->id,
        .needs_replies = run->import->overwrite || run->list.bases.len > 0,
        .user = run,
        .is_skipped = is_skipped,
        .make = make_row_command,
        .handle_result = handle_result,
    };
    if (has_side_effects && !stock_list_read_shortfalls(&run->list, sending.cli, 0, count)) {
        return false;
    }
    if (run->list.lots.columns.is_by_lot &&
        !stock_list_look_up(&run->list, sending.cli, NULL, find_other_lots, run)) {
        return false;
    }
    return count == 0 ||
           (sending_run(&sending) &&
            restore_conditions(run->import, &run->list, run->id, &run->refused) &&
            stock_list_look_up(&run->list, sending.cli, run->was_applied, note_all_applied, run));
}

/* ---- the import ---- */

static void print_summary(const struct stocks_import *run, double seconds)
{
    const char *id = stock_list_count(&run->list) > 0 ? run->id : NULL;
    const struct statistic statistics[] = {
        {"lines", (double)stock_list_count(&run->list), 0},
        {"created", (double)run->created, 0},
        {"changed", (double)run->changed, 0},
        {"unchanged", (double)run->unchanged, 0},
        {"refused", import_refused_figure(run->import, run->refused.count, run->awaiting_approval),
         0},
        {"left_out", (double)run->list.left_out, 0},
    };
    import_print_summary(
        run->import, statistics, sizeof statistics / sizeof *statistics,
        (struct import_totals){run->removed_marks, seconds, id, run->awaiting_approval});
}

void import_stocks(const struct import *import, struct table_file *file)
{
    struct stocks_import run = {.import = import,
                                .new_levels.are_registered = import->locations->created.is_allowed};
    struct line_errors bad = {0};
    if (!stock_list_read(&run.list, import, file, &bad)) {
        import_refuse_file(import, &bad);
        line_errors_free(&bad);
        return;
    }
    if (!compare_ledger(import, &run.list, &run.refused) ||
        !new_warehouses_create(&import->locations->created, import->cli, import->dry_run)) {
        line_errors_free(&run.refused);
        stock_list_free(&run.list);
        return;
    }
    if (run.list.is_feed) {
        import_feed(import, &run.list, &run.refused);
        stock_list_free(&run.list);
        return;
    }
    run.was_applied = memory_zalloc((stock_list_count(&run.list) + 1) * sizeof *run.was_applied);
    uint64_t start_ns = clock_now_ns();
    run.outcomes = memory_zalloc((stock_list_count(&run.list) + 1) * sizeof *run.outcomes);
    skip_unedited_quantities(&run);
    if (inspect_ledger(&run) && import_lot_records(import, &run.list) &&
        (import->dry_run ? stock_list_look_up(&run.list, import->cli, NULL, predict_batch, &run)
                         : send_rows(&run))) {
        print_summary(&run, (double)(clock_now_ns() - start_ns) / 1e9);
        import_stock_items(import, &run.list.items);
    }
    new_levels_report(&run.new_levels, import->cli);
    line_errors_print(import->cli, &run.changes);
    warn_of_removed_marks(import, run.removed_marks,
                          "if these units still exist, correct the quantity and mark them again");
    import_report_unapplied(import, &run.refused, run.awaiting_approval);
    line_errors_free(&run.changes);
    line_errors_free(&run.refused);
    free(run.outcomes);
    free(run.was_applied);
    stock_list_free(&run.list);
}
