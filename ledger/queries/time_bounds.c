/*
 * time_bounds.c - maps a time to a log index by binary search.
 *
 * The search narrows a struct time_bounds. Log entries up to the index `before` are earlier than
 * the time. Entries at or above the index `from` are not earlier.
 *
 * Each probe reads the first history row at or after the middle index. If there is no such row
 * below the upper bound, the bound drops to the middle. Otherwise the row's time decides which half
 * to keep. About 30 probes suffice for a billion entries, and another search for the same time
 * starts from the bounds that this one found.
 *
 * A search fails only on a storage error or a damaged row.
 */
#include "history.h"

struct time_bounds ledger_time_bounds(const struct ledger *ledger, int64_t time_ms)
{
    /* If time_ms is later than the last purged history row, start the search at that row. */
    const struct history_progress *purged = &ledger->history_progress;
    return (struct time_bounds){.time_ms = time_ms,
                                .before = time_ms > purged->last_ms ? purged->last.index : 0,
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

static bool on_history_row(void *context, struct bytes key, struct bytes value)
{
    struct probe *probe = context;
    struct stock_key level;
    uint32_t sub;
    struct history_record row;
    probe->found = true;
    if (!ledger_key_read_history(key, &level, &probe->index, &sub)) {
        probe->failed = true;
        return ledger_contradiction(probe->error, "invalid history key");
    }
    probe->failed = !stored_history_decode(&probe->ledger->times, value, &row, probe->error);
    probe->time_ms = probe->failed ? 0 : row.time_ms;
    return false;
}

static bool on_change(void *context, struct bytes, uint32_t, const struct history_record *row)
{
    struct probe *probe = context;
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
        return ledger_list_changes(ledger, &at, on_change, probe, probe->error);
    }
    struct ledger_key first;
    ledger_history_start(ledger, &first, STOCK_KEY_OF(probe), from, 0);
    struct ledger_key end;
    ledger_key_history(&end, STOCK_KEY_OF(probe), to, 0);
    return ledger->store.ops->scan(ledger->store.store, LEDGER_KIND_HISTORY,
                                   ledger_key_bytes(&first), ledger_key_bytes(&end), on_history_row,
                                   probe, probe->error) &&
           !probe->failed;
}

/* Narrows the bounds until no matching row lies between them. A row matches if it belongs to the
 * probe's stock level, or if the probe names none.
 *
 * If a probe finds no matching row in a range, the times of that range's entries remain unknown.
 * bounds->from must then stay unchanged, because searches in other stock levels reuse the bounds.
 * Only the local limit `end` is lowered, so that this search does not probe the range again. */
static bool narrow(struct probe *probe, struct time_bounds *bounds)
{
    uint64_t end = bounds->from; /* no matching row has an index in [end, bounds->from) */
    if (bounds->time_ms > probe->ledger->clock.time_ms) {
        bounds->before = bounds->from - 1; /* the time is in the future */
    }
    while (end - bounds->before > 1) {
        uint64_t middle = bounds->before + (end - bounds->before) / 2;
        if (!run_probe(probe, middle, end)) {
            return false;
        }
        if (!probe->found || probe->index >= end) {
            end = middle;
        } else if (probe->time_ms < bounds->time_ms) {
            bounds->before = probe->index;
        } else {
            bounds->from = probe->index;
            end = middle;
        }
    }
    return true;
}

bool ledger_narrow_by_stock(struct ledger *ledger, struct stock_key level,
                            struct time_bounds *bounds, struct error *error)
{
    struct probe probe = {
        .ledger = ledger, .sku = level.sku, .warehouse = level.warehouse, .error = error};
    return narrow(&probe, bounds);
}

bool ledger_narrow_by_changes(struct ledger *ledger, struct time_bounds *bounds,
                              struct error *error)
{
    struct probe probe = {.ledger = ledger, .error = error};
    return narrow(&probe, bounds);
}
