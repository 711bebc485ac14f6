/*
 * level_notes.h - formats the messages that an import prints about a stock level. They are used for
 * all stock lists, whether or not a list says when its quantities were valid.
 *
 * A "prediction" is the expected result of importing a row. A "mark" records that a unit is damaged
 * or in inspection.
 */
#ifndef CLUSTER_LEVEL_NOTES_H
#define CLUSTER_LEVEL_NOTES_H

#include "commands/import/rules/predict_level.h"
#include "stock_list.h"

/* Identifies the row that a message is about, and the list that collects the message. */
struct noted_level {
    const struct import *import;
    const struct stock_list *list;
    size_t row;
    struct line_errors *notes;
};

/* Adds a note for a row that is predicted to succeed and to change the stock level. */
void note_predicted_change(struct noted_level level, const hf_v1_stock *stock,
                           const struct level_prediction *prediction);
/* Adds a note for a row whose predicted verdict is HF_LIMIT_EXCEEDED or HF_AWAITS_APPROVAL. */
void note_predicted_limit(struct noted_level level, const struct ledger_rules *rules,
                          const struct level_prediction *prediction);
/* Adds a note for a row whose command the ledger refused. */
void note_refusal(struct noted_level level, const hf_result *result);
/* Adds a note that an earlier import has used the row's request id for another quantity. That can
 * happen because request ids ignore the size of a clamped row. */
void note_used_id(struct noted_level level);
/* Adds to the total of units that lost their damaged or inspection mark. The total saturates at
 * LIMIT_QUANTITY. */
static inline void add_removed_marks(int64_t *total, int64_t units)
{
    *total = units < LIMIT_QUANTITY - *total ? *total + units : LIMIT_QUANTITY;
}
/* Adds a note that the row removed the damaged or inspection marks of `units` units. Does
 * nothing if `units` is 0. */
void note_removed_marks(struct noted_level level, int64_t units);
/* Prints a warning if the import removed marks. `advice` ends the message. */
void warn_of_removed_marks(const struct import *import, int64_t units, const char *advice);

/* Checks for lots that the stock level has but the file omits. If such a lot is blocked from sale,
 * sets the row's omits_blocked_lots. If the file seems to misspell the lot's name, sets the row's
 * is_refused and adds an error message. */
void check_omitted_lots(struct noted_level level, const struct lot_prediction *lots);
/* Warns that the blocked lots that the file omits have kept their units. Call it after the row is
 * applied. Does nothing unless the row's omits_blocked_lots is set. */
void note_kept_lots(struct noted_level level, const hf_v1_command_result *result);
/* Adds a note if the level's lots do not add up to on_hand, or if blocked units went on sale. */
void note_doubtful_lots(struct noted_level level, const hf_v1_command_result *result);

#endif
