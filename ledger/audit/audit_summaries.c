/*
 * audit_summaries.c - audits the purge summaries.
 *
 * Purging a record must subtract its hash from the ledger's digest. From ledger version 4 on, that
 * hash comes from a stored summary, so the record is not read. A change-feed record has the summary
 * of its history rows. An order's summary is in its purge row, which is the index row that
 * schedules the order's deletion. A wrong summary would corrupt the digest, but not until its
 * records are purged.
 *
 * The audit compares two totals: that of the hashes stored in the summaries, and that of the hashes
 * computed from the history rows and orders themselves. It keeps only their difference, which must
 * end at 0. This avoids looking up the records of each summary.
 */
#include "audit_run.h"

#include "queries/changes.h"
#include "records/purge_row.h"
#include "records/store_access.h"

static bool has_summaries(const struct audit_run *run)
{
    return version_has(run->clock.ledger_version, FEATURE_PURGE_SUMMARIES);
}

static struct hash128 current_record_hash(const struct audit_run *run, struct bytes value)
{
    return hash128_of_pair(buffer_bytes(&run->full_key), value);
}

/* ---- history ---- */

void audit_change_summary(struct audit_run *run, struct bytes record)
{
    struct audit_summaries *sums = &run->summaries;
    struct change_reader reader = change_reader_of(record);
    struct change change;
    struct ledger_position first = {0};
    while (ledger_read_change(&reader, &change)) {
        if (first.index == 0) {
            first = change.at;
        }
    }
    if (!reader.has_summary) {
        return;
    }
    if (!has_summaries(run) || reader.summary.last_ms < sums->last_ms ||
        reader.summary.last_ms > run->clock.time_ms) {
        audit_violation(run, "a summary in the change feed has an impossible time or version");
    }
    /* Index 0 means that this is the first summary. Each later one extends the range of
     * summarized rows. */
    if (sums->rows_from.index == 0) {
        sums->rows_from = first;
    }
    sums->rows_end = reader.next;
    sums->last_ms = reader.summary.last_ms;
    sums->rows = hash128_add(sums->rows, reader.summary.rows_hash);
}

void audit_summarized_row(struct audit_run *run, struct ledger_position at, struct bytes value)
{
    struct audit_summaries *sums = &run->summaries;
    if (!ledger_position_is_before(at, sums->rows_from) &&
        ledger_position_is_before(at, sums->rows_end)) {
        sums->rows = hash128_subtract(sums->rows, current_record_hash(run, value));
    }
}

/* ---- orders ---- */

static struct hash128 summary_hash(struct bytes row_key, struct order_summary summary)
{
    const uint64_t parts[] = {summary.hash.low, summary.hash.high, summary.bytes};
    return hash128_of_pair(row_key, bytes_of(parts, sizeof parts));
}

void audit_closed_order(struct audit_run *run, const struct ledger_key *row, struct bytes value)
{
    if (has_summaries(run)) {
        const struct order_summary summary = {current_record_hash(run, value), (uint32_t)value.len};
        run->summaries.orders = hash128_add(run->summaries.orders,
                                            summary_hash(bytes_of(row->data, row->len), summary));
    }
}

bool audit_is_order_summary(const struct audit_run *run, struct bytes row_key, struct bytes value)
{
    int64_t when_ms;
    enum ledger_kind kind;
    struct bytes id;
    struct order_summary summary;
    return has_summaries(run) && order_summary_decode(value, &summary) &&
           row_key.data[0] == LEDGER_KIND_PURGE &&
           ledger_key_read_purge(bytes_of(row_key.data + 1, row_key.len - 1), &when_ms, &kind,
                                 &id) &&
           kind == LEDGER_KIND_ORDER;
}

/* Subtracts the summary in an order's purge row from summaries.orders. If the summary is correct,
 * this cancels what audit_closed_order added for the order. A purge row from before ledger version
 * 4 has no summary, so one is computed from the order itself. */
bool audit_order_summary(struct audit_run *run, struct bytes key, struct bytes value,
                         struct error *error)
{
    int64_t when_ms;
    enum ledger_kind kind;
    struct bytes id;
    struct order_summary summary;
    if (!has_summaries(run) || !ledger_key_read_purge(key, &when_ms, &kind, &id) ||
        kind != LEDGER_KIND_ORDER) {
        return true;
    }
    if (!order_summary_decode(value, &summary)) {
        struct ledger_key order;
        enum store_result result = run->store.ops->get(run->store.store, kind, id, &value, error);
        if (result != STORE_FOUND) {
            /* A missing order is reported later, when the purge rows are counted. */
            return result != STORE_ERROR;
        }
        summary.hash = ledger_record_hash(ledger_key_order(&order, id), value);
        summary.bytes = (uint32_t)value.len;
    }
    run->summaries.orders = hash128_subtract(run->summaries.orders,
                                             summary_hash(buffer_bytes(&run->full_key), summary));
    return true;
}

void audit_summary_sums(struct audit_run *run)
{
    if (!hash128_equal(run->summaries.rows, (struct hash128){0})) {
        audit_violation(run, "the summaries in the change feed do not match the history");
    }
    if (!hash128_equal(run->summaries.orders, (struct hash128){0})) {
        audit_violation(run, "the summaries in the purge rows do not match the orders");
    }
}
