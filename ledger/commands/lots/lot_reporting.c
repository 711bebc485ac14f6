/* lot_reporting.c - see lot_reporting.h. */
#include "commands/lots/lot_reporting.h"

#include "commands/lots/level_lots.h"
#include "numbers.h"
#include "records/lot_facts.h"

/* Moves the list into the record cache. */
static struct bytes finish_list(struct ledger *ledger, struct buffer *facts)
{
    const struct bytes list = facts->len != 0 && ledger_has(ledger, FEATURE_REPORT_TIMES)
                                  ? record_cache_copy(&ledger->cache, buffer_bytes(facts))
                                  : (struct bytes){};
    buffer_free(facts);
    return list;
}

/* Writes the part of a blocked time that follows time_ms, if any. until_ms is 0 if it has no end.
 */
static void write_blocked_time(struct buffer *out, struct lot_fact fact, int64_t time_ms,
                               int64_t since_ms, int64_t until_ms)
{
    if (until_ms == 0 || until_ms > time_ms) {
        fact.since_ms = larger(since_ms - time_ms, 0);
        fact.until_ms = until_ms != 0 ? until_ms - time_ms : 0;
        lot_fact_write(out, &fact);
    }
}

static void write_blocked_times(struct buffer *out, const struct ledger *ledger,
                                const struct stock_record *stock, const struct level_lot *lot,
                                const struct lot_units *change, int64_t time_ms)
{
    const struct lot_record *record = &lot->record;
    const struct lot_fact fact = {.kind = LOT_FACT_BLOCKED,
                                  .lot = lot_fact_tag(change->lot),
                                  .quantity = change->quantity,
                                  .marked = change->marked,
                                  .stated_ms = larger(lot->balance.stated_ms - time_ms + 1, 0),
                                  .is_uncertain = lot_has_unsettled_marks(&lot->balance) ||
                                                  lot->balance.has_guessed_marks != 0 ||
                                                  time_ms < record->forgotten_until_ms};
    if (record->earlier_recalled_ms != 0) {
        write_blocked_time(out, fact, time_ms, record->earlier_recalled_ms,
                           record->earlier_unblocked_ms);
    }
    if (record->recalled_ms != 0) {
        write_blocked_time(out, fact, time_ms, record->recalled_ms, record->unblocked_ms);
    }
    if (lot_shipping_ends_ms(record, stock) <= ledger_now_ms(ledger)) {
        write_blocked_time(out, fact, time_ms, lot_shipping_ends_ms(record, stock), 0);
    }
}

struct bytes ledger_list_moved_lot_facts(struct ledger *ledger, const struct posting *posting,
                                         const struct movement_plan *plan)
{
    struct level_lots *lots = ledger_load_lots(ledger, posting->stock);
    int64_t time_ms = plan->movement.time_ms;
    struct buffer facts = {};
    struct lot_units change;
    for (struct reader in = reader_of(posting->lots); lot_units_next(&in, &change);) {
        const struct level_lot *lot = level_lots_get(ledger, lots, change.lot);
        int64_t missing = lot->balance.deficit - lot->balance.quantity;
        int64_t deficit = larger(missing, 0) - larger(missing + change.quantity, 0);
        if (plan->effect.is_included) {
            write_blocked_times(&facts, ledger, &posting->stock->record, lot, &change, time_ms);
        }
        if (plan->effect.is_included ? deficit > 0 && time_ms > lot->balance.stated_ms
                                     : deficit != 0) {
            lot_fact_write(&facts, &(struct lot_fact){.kind = LOT_FACT_DEFICIT,
                                                      .lot = lot_fact_tag(change.lot),
                                                      .quantity = deficit});
        }
    }
    if (plan->guesses_total) {
        lot_fact_write(&facts, &(struct lot_fact){.kind = LOT_FACT_GUESSED_TOTAL});
    }
    return finish_list(ledger, &facts);
}

struct bytes ledger_list_observed_lot_facts(struct ledger *ledger, struct stock_slot *level,
                                            const struct observation *observation)
{
    struct buffer facts = {};
    if ((observation->net_of & NET_OF_OMITTED_LOTS) != 0) {
        const struct level_lots *lots = ledger_load_lots(ledger, level);
        struct lot_units listed;
        for (struct reader in = reader_of(observation->lots); lot_units_next(&in, &listed);) {
            const struct level_lot *lot = lots->first;
            while (lot != nullptr && !bytes_equal(lot->balance.lot, listed.lot)) {
                lot = lot->next;
            }
            if (lot != nullptr && lot_was_blocked_since(ledger, lots, lot, observation->time_ms)) {
                lot_fact_write(&facts, &(struct lot_fact){.kind = LOT_FACT_LISTED,
                                                          .lot = lot_fact_tag(listed.lot)});
            }
        }
    }
    return finish_list(ledger, &facts);
}
