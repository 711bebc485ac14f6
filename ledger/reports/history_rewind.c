/* history_rewind.c - see history_rewind.h. */
#include "reports/history_rewind.h"

#include "state.h"

struct rewind {
    struct report_scan *scan;
    int64_t before_ms;
    uint64_t index; /* of the previous row that was visited */
    struct history_start found;
};

static bool visit_row(void *context, struct bytes key, struct bytes value)
{
    struct rewind *rewind = context;
    struct report_scan *scan = rewind->scan;
    struct history_record row;
    struct stock_key level;
    if (!report_scan_step(scan) ||
        !report_scan_check(
            scan, stored_history_decode_numbers(&scan->ledger->times, value, &row, scan->error))) {
        return false;
    }
    if (!ledger_key_read_history(key, &level, &row.index, &row.sub)) {
        return report_scan_check(scan, ledger_contradiction(scan->error, "invalid history key"));
    }
    bool ends_entry = row.index != rewind->index;
    rewind->index = row.index;
    if (ends_entry && row.on_hand_after > 0 && row.time_ms < rewind->before_ms) {
        rewind->found = (struct history_start){row.index + 1, row.time_ms + 1};
    }
    return rewind->found.index == 0;
}

struct history_start report_rewind_history(struct report_scan *scan, struct stock_key level,
                                           struct history_start before)
{
    const struct ledger_store *store = &scan->ledger->store;
    struct rewind rewind = {.scan = scan, .before_ms = before.time_ms};
    struct ledger_key from;
    struct ledger_key to;
    ledger_history_start(scan->ledger, &from, level, 0, 0);
    ledger_history_start(scan->ledger, &to, level, before.index, 0);
    report_scan_check(scan, store->ops->scan_back(store->store, LEDGER_KIND_HISTORY,
                                                  ledger_key_bytes(&from), ledger_key_bytes(&to),
                                                  visit_row, &rewind, scan->error));
    return rewind.found;
}
