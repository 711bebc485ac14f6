/* state.c - the functions on struct ledger that every layer may call; see state.h. */
#include "state.h"

bool ledger_take_error(struct ledger *ledger, struct error *error)
{
    if (!ledger_failed(ledger)) {
        return true;
    }
    *error = ledger->error;
    ledger->error = (struct error){0};
    return false;
}

void ledger_touch(struct ledger *ledger, uint32_t lines)
{
    ledger->touched += lines;
    if (ledger->max_touched != 0 && ledger->touched > ledger->max_touched &&
        !ledger_failed(ledger)) {
        ledger->gave_up = true;
        error_set(&ledger->error, "the entry affects too many lines to be applied on this thread");
    }
}

unsigned ledger_version(const struct ledger *ledger)
{
    return ledger->clock.ledger_version != 0 ? ledger->clock.ledger_version : LEDGER_VERSION_FIRST;
}

void ledger_history_start(const struct ledger *ledger, struct ledger_key *key,
                          struct stock_key level, uint64_t index, uint32_t sub)
{
    const struct ledger_position purged = ledger->history_progress.last;
    if (ledger_position_is_before(purged, (struct ledger_position){index, sub})) {
        ledger_key_history(key, level, index, sub);
    } else {
        ledger_key_history(key, level, purged.index, purged.sub + 1);
    }
}
