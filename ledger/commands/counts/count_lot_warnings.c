/*
 * count_lot_warnings.c - see count_lot_warnings.h.
 */
#include "commands/counts/count_lot_warnings.h"

#include "commands/lots/level_lots.h"
#include "commands/lots/lot_list.h"
#include "commands/lots/named_lots.h"
#include "numbers.h"

static void note_line(struct lot_warning *warning, const struct stock_slot *level,
                      const struct level_lot *lot)
{
    if (warning->lines++ == 0) {
        warning->sku = level->key.sku;
        warning->lot = lot->balance.lot;
    }
}

void count_warn_of_undated_lot(struct ledger *ledger, struct stock_slot *level,
                               const struct count_line *line, struct lot_warning *warning)
{
    const struct level_lot *undated = NULL;
    bool expects_date = level->record.has_lots != 0 && level->record.in_lots == 0;
    struct lot_list counted;
    lot_list_decode(&counted, line->lots);
    for (const struct level_lot *lot = ledger_load_lots(ledger, level)->first; lot != NULL;
         lot = lot->next) {
        const struct lot_units *found = lot_list_find(&counted, lot->balance.lot);
        if (lot->record.expires != 0) {
            expects_date = true;
        } else if (lot->balance.quantity == 0 && found != NULL && found->quantity > 0) {
            undated = lot;
        }
    }
    if (expects_date && undated != NULL) {
        note_line(warning, level, undated);
    }
}

void count_warn_of_omitted_lot(struct ledger *ledger, struct stock_slot *level,
                               const struct count_line *line, struct lot_warning *warning)
{
    const struct stock_record *stock = &level->record;
    const struct level_lots *lots = ledger_load_lots(ledger, level);
    const struct level_lot *omitted = NULL;
    int64_t unassigned = line->counted;
    /* The units that have left since the time of counting are no surplus. */
    int64_t surplus = -larger(line->expected - stock->on_hand, 0);
    struct lot_list counted;
    lot_list_decode(&counted, line->lots);
    for (const struct level_lot *lot = lots->first; lot != NULL; lot = lot->next) {
        const struct lot_units *found = lot_list_find(&counted, lot->balance.lot);
        int64_t units = found != NULL ? found->quantity : 0;
        unassigned -= units;
        if (!lot_is_blocked(ledger, lots, lot)) {
            surplus += larger(units - lot->balance.quantity, 0);
        } else if (found == NULL && lot->balance.quantity > 0) {
            omitted = lot;
        }
    }
    surplus += larger(unassigned - larger(stock->on_hand - stock->in_lots, 0), 0);
    if (omitted != NULL && surplus > 0 && ledger_has(ledger, FEATURE_SAFE_LOTS)) {
        note_line(warning, level, omitted);
    }
}

static void append_other_lines(struct buffer *text, const struct lot_warning *warning)
{
    if (warning->lines > 1) {
        buffer_printf(text, " (%" PRIu32 " lines are like this)", warning->lines);
    }
}

void count_append_undated_warning(struct buffer *text, const struct lot_warning *warning)
{
    if (warning->lines != 0) {
        buffer_printf(text, "; warning: " LOT_FORMAT " has no expiry date, so it never expires",
                      LOT_ARGUMENTS(warning->sku, warning->lot));
        append_other_lines(text, warning);
        buffer_printf(text, ". Check its name, or give it a date with holdfast lot put");
    }
}

void count_append_omitted_warning(struct buffer *text, const struct lot_warning *warning)
{
    if (warning->lines != 0) {
        buffer_printf(text,
                      "; warning: the count cannot be posted while it omits the blocked " LOT_FORMAT
                      " and finds more other units",
                      LOT_ARGUMENTS(warning->sku, warning->lot));
        append_other_lines(text, warning);
        buffer_printf(text, ". Submit that lot too, with 0 units if it is gone");
    }
}
