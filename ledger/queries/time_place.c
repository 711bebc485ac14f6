/*
 * time_place.c - maps a time to a log index by binary search.
 *
 * Each probe reads the first history row at or after the middle index. If there is no such row
 * below the upper bound, the bound drops to the middle. Otherwise the row's time decides which half
 * to keep. About 30 probes suffice for a billion entries, and another search for the same time
 * starts from the bounds that this one found.
 *
 * A search fails only on a storage error.
 */
#include "history.h"

struct time_place ledger_time_place(const struct ledger *ledger, int64_t time_ms)
{
    /* Skip the purged part of the history if the time is later than that part. */
    const struct trimmed_record *gone = &ledger->trimmed;
    return (struct time_place){.time_ms = time_ms,
                               .before = time_ms > gone->last_ms ? gone->last.index : 0,
                               .from = ledger->clock.last_index + 1};
}

struct probe {
    struct ledger *ledger;
    struct bytes sku; /* empty to probe all stock levels */
    uint32_t warehouse;
    bool found;
    uint64_t index;
    int64_t time_ms;
    struct error *error;
    bool failed;
};

static bool take_row(void *context, struct bytes key, struct bytes value)
{
    struct probe *probe = context;
    struct stock_key level;
    uint32_t sub;
    struct history_record row;
    probe->found = true;
    probe->failed = !ledger_key_read_history(key, &level, &probe->index, &sub) ||
                    !stored_history_decode(&probe->ledger->times, value, &row, probe->error);
    probe->time_ms = probe->failed ? 0 : row.time_ms;
    return false;
}

static bool take_change(void *context, struct bytes sku, uint32_t warehouse,
                        const struct history_record *row)
{
    struct probe *probe = context;
    (void)sku;
    (void)warehouse;
    probe->found = true;
    probe->index = row->index;
    probe->time_ms = row->time_ms;
    return false;
}

/* Finds the first row at or after index `from`. The row may be at or after `to`, so the caller must
 * check its index. Returns false on error. */
static bool run_probe(struct probe *probe, uint64_t from, uint64_t to)
{
    struct ledger *ledger = probe->ledger;
    probe->found = false;
    if (probe->sku.len == 0) {
        struct ledger_position at = {from, 0};
        return ledger_list_changes(ledger, &at, take_change, probe, probe->error);
    }
    struct ledger_key first;
    ledger_key_history(&first, STOCK_KEY_OF(probe), from, 0);
    struct ledger_key end;
    ledger_key_history(&end, STOCK_KEY_OF(probe), to, 0);
    return ledger->store.ops->scan(ledger->store.store, LEDGER_KIND_HISTORY,
                                   ledger_key_bytes(&first), ledger_key_bytes(&end), take_row,
                                   probe, probe->error) &&
           !probe->failed;
}

static bool narrow(struct probe *probe, struct time_place *place)
{
    uint64_t end = place->from; /* no matching row has an index in [end, place->from) */
    if (place->time_ms > probe->ledger->clock.time_ms) {
        place->before = place->from - 1; /* the time is in the future */
    }
    while (end - place->before > 1) {
        uint64_t middle = place->before + (end - place->before) / 2;
        if (!run_probe(probe, middle, end)) {
            return false;
        }
        if (!probe->found || probe->index >= end) {
            end = middle;
        } else if (probe->time_ms < place->time_ms) {
            place->before = probe->index;
        } else {
            place->from = probe->index;
            end = middle;
        }
    }
    return true;
}

bool ledger_place_in_stock(struct ledger *ledger, struct stock_key level, struct time_place *place,
                           struct error *error)
{
    struct probe probe = {
        .ledger = ledger, .sku = level.sku, .warehouse = level.warehouse, .error = error};
    return narrow(&probe, place);
}

bool ledger_place_in_changes(struct ledger *ledger, struct time_place *place, struct error *error)
{
    struct probe probe = {.ledger = ledger, .error = error};
    return narrow(&probe, place);
}
