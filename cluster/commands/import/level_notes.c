/*
 * level_notes.c - formats the notes that an import prints about a stock level (one SKU in one
 * warehouse).
 *
 * A "prediction" is the expected effect of a row that has not been applied. A "mark" records that a
 * unit is damaged or in inspection. "Unassigned" units belong to no lot.
 */
#include "level_notes.h"

#include <inttypes.h>

#include "base/phrases.h"
#include "output/readable.h"

#define NOTE(level, ...)                                                                           \
    stock_list_add_error((level).list, (level).import, (level).notes, (level).row, __VA_ARGS__)

static void append_difference(struct buffer *text, const char *name, int64_t before, int64_t after)
{
    if (before != after) {
        buffer_printf(text, "; %s would change from %" PRId64 " to %" PRId64, name, before, after);
    }
}

static void append_lots(struct buffer *text, const hf_v1_stock *stock,
                        const struct level_prediction *prediction)
{
    const struct lot_prediction *lots = prediction->lots;
    if (lots->changed_lots > 0) {
        buffer_printf(text, "; %s", lots->change);
    }
    if (lots->changed_lots > 1) {
        buffer_printf(text, ", and %zu more %s too", lots->changed_lots - 1,
                      readable_plural(lots->changed_lots - 1, "lot", "lots"));
    }
    if (lots->kept > 0) {
        buffer_printf(text, "; omitted blocked lots would keep %" PRId64, lots->kept);
    }
    if (!lots->is_by_lot && stock->has_lots) {
        append_difference(text, "unassigned", stock->unassigned,
                          stock->unassigned + prediction->on_hand - stock->on_hand);
    }
}

void note_predicted_change(struct noted_level level, const hf_v1_stock *stock,
                           const struct level_prediction *prediction)
{
    struct buffer text = {0};
    buffer_printf(&text, "has %" PRId64 " on hand", stock->on_hand);
    if (prediction->on_hand != stock->on_hand) {
        buffer_printf(&text, ", and would be set to %" PRId64, prediction->on_hand);
    }
    append_difference(&text, "shortfall", stock->shortfall, prediction->shortfall);
    append_difference(&text, "damaged", stock->damaged, prediction->damaged);
    append_difference(&text, "inspection", stock->inspection, prediction->inspection);
    append_difference(&text, "blocked", stock->blocked, prediction->blocked);
    append_lots(&text, stock, prediction);
    NOTE(level, "%.*s", (int)text.len, (const char *)text.data);
    buffer_free(&text);
}

/* Explains why a row would be refused or would wait for approval. */
void note_predicted_limit(struct noted_level level, const struct ledger_rules *rules,
                          const struct level_prediction *prediction)
{
    if (prediction->verdict == HF_LOT_CONFLICT) {
        NOTE(level, "would be refused: LOT_CONFLICT: %s", prediction->lots->conflict);
        return;
    }
    NOTE(level,
         "would %s: the change of %+" PRId64 " exceeds the setting largest_adjustment (%" PRId64
         ")",
         prediction->verdict == HF_AWAITS_APPROVAL ? "wait for approval"
                                                   : "be refused: LIMIT_EXCEEDED",
         prediction->size, rules->largest_adjustment);
}

void note_used_id(struct noted_level level)
{
    NOTE(level,
         "adds up to %" PRId64 ", but an earlier import of these rows sent another total "
         "(IDEMPOTENCY_MISMATCH): its negative rows differed, or were read as 0; check the stock "
         "level, and correct it with holdfast stock adjust",
         stock_list_row(level.list, level.row)->on_hand);
}

void note_refusal(struct noted_level level, const hf_result *result)
{
    if (result->verdict == HF_IDEMPOTENCY_MISMATCH &&
        stock_list_row(level.list, level.row)->clamped_units > 0) {
        note_used_id(level);
    } else if (result->verdict == HF_IDEMPOTENCY_MISMATCH &&
               stock_list_row(level.list, level.row)->is_merged) {
        NOTE(level, "has changed since an earlier import of this file sent its edit; export it "
                    "again, and repeat the edit if it is still needed");
    } else {
        NOTE(level, "was refused: %s: %s", hf_verdict_name(result->verdict), result->message);
    }
}

void check_omitted_lots(struct noted_level level, const struct lot_prediction *lots)
{
    if (lots->omits_blocked_lots) {
        stock_list_row(level.list, level.row)->omits_blocked_lots = true;
    }
    if (lots->misspelled[0] != '\0') {
        stock_list_row(level.list, level.row)->is_refused = true;
        NOTE(level,
             "has lot %s, but the file has %s instead; correct the name, which a spreadsheet may "
             "have changed. If they are different lots, create the new one with lot put, and list "
             "both",
             lots->resembled, lots->misspelled);
    }
}

void note_kept_lots(struct noted_level level, const hf_v1_command_result *result)
{
    if (result->replayed || !stock_list_row(level.list, level.row)->omits_blocked_lots) {
        return;
    }
    uint32_t group = stock_list_row(level.list, level.row)->lots;
    NOTE(level, "has blocked lots that the file omits, and they have kept their units; %s",
         lot_rows_totals(&level.list->lots, group).unassigned > 0
             ? "the units without a lot were read as including them. To be exact, list those lots, "
               "with 0 units if they are gone"
             : "if they are gone, list them with 0 units");
}

void note_doubtful_lots(struct noted_level level, const hf_v1_command_result *result)
{
    const hf_v1_stock *stock = result->stock;
    /* Only the ledger's message shows these doubts. */
    if (strstr(result->message, PHRASE_BECOME_SELLABLE) != NULL ||
        strstr(result->message, PHRASE_REPORTED_AS_SOLD) != NULL ||
        strstr(result->message, PHRASE_UNDER_ANOTHER_NAME) != NULL ||
        (level.list->lots.columns.is_by_lot &&
         strstr(result->message, PHRASE_NOT_BLOCKED) != NULL)) {
        NOTE(level, "was set, but %s", result->message);
    }
    if (stock != NULL && stock->has_lots && stock->unassigned > 0 &&
        !level.list->lots.columns.is_by_lot) {
        NOTE(level,
             "has %" PRId64 " without a lot, which no recall or date blocks; count it by lot",
             stock->unassigned);
    }
    if (stock != NULL && stock->unassigned < 0) {
        NOTE(level, "has %" PRId64 " on hand, but %" PRId64 " in lots; count it by lot",
             stock->on_hand, stock->on_hand - stock->unassigned);
    }
}

void note_removed_marks(struct noted_level level, int64_t units)
{
    if (units > 0) {
        NOTE(level, "has fewer units than were damaged or in inspection, so %" PRId64 " %s removed",
             units, readable_plural((uint64_t)units, "mark was", "marks were"));
    }
}

void warn_of_removed_marks(const struct import *import, int64_t units, const char *advice)
{
    char count[READABLE_BYTES];
    if (units > 0) {
        stdout_flush();
        cli_note(import->cli,
                 "warning: %s lacks %s %s marked as damaged or in inspection, so the marks %s "
                 "removed; %s",
                 import->name, readable_number(units, count),
                 readable_plural((uint64_t)units, "unit", "units"),
                 import->dry_run ? "would be" : "were", advice);
    }
}
