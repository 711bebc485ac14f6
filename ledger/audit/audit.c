/*
 * audit.c - proof: reads every record of a store and checks every invariant that ledger.h names,
 * trusting nothing - neither keys nor sums nor the ledger's own code paths.
 *
 * How: stocks first, into an array sorted as their keys are. Orders add their open units to it.
 * History comes in the same order as stocks, each stock's rows oldest first, and must lead from
 * nothing to what the stock is now; where the first rows have ended by age, from wherever the first
 * one begins that is left. The log's order of changes must name the same rows: keys are
 * summed up on both sides, from the first that is named. Rows of expiry and purge are counted and
 * looked up from the records' side: if every record has its row and there are as many rows as
 * records, there is no other row. The digest is summed over everything that was read.
 *
 * Every violation is counted, the first hundred are put into words. What can fail: only the store.
 */
#include "audit_run.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/codec.h"
#include "ledger/item.h"
#include "records/store_access.h"

/* Records are handled a page at a time, since a visitor must not call the store. */
enum { PAGE_RECORDS = 256, PAGE_BYTES = 1 << 20 };

void audit_violation(struct audit_run *run, const char *format, ...)
{
    struct ledger_audit *audit = run->audit;
    size_t places = sizeof audit->violations / sizeof audit->violations[0];
    if (audit->violation_count < places) {
        char *text = audit->violations[audit->violation_count];
        va_list arguments;
        va_start(arguments, format);
        vsnprintf(text, sizeof audit->violations[0], format, arguments);
        va_end(arguments);
    }
    audit->violation_count++;
}

/* ---- paging ---- */

struct page {
    struct buffer records; /* key, value, key, value */
    uint32_t count;
    bool full;
};

static bool page_visit(void *context, struct bytes key, struct bytes value)
{
    struct page *page = context;
    if (page->count == PAGE_RECORDS || page->records.len >= PAGE_BYTES) {
        page->full = true;
        return false;
    }
    write_bytes32(&page->records, key);
    write_bytes32(&page->records, value);
    page->count++;
    return true;
}

static void add_to_digest(struct audit_run *run, enum ledger_kind kind, struct bytes key,
                          struct bytes value)
{
    if (kind == LEDGER_KIND_META && !ledger_meta_in_digest(key)) {
        return;
    }
    struct buffer *full = &run->full_key;
    buffer_clear(full);
    write_u8(full, (uint8_t)kind);
    buffer_append_bytes(full, key);
    run->audit->recomputed_digest =
        hash128_add(run->audit->recomputed_digest, hash128_of_pair(buffer_bytes(full), value));
}

static bool check_page(struct audit_run *run, enum ledger_kind kind, const struct page *page,
                       audit_record *check, struct buffer *next_key, struct error *error)
{
    struct reader in = reader_of(buffer_bytes(&page->records));
    for (uint32_t i = 0; i < page->count; i++) {
        struct bytes key = read_bytes32(&in);
        struct bytes value = read_bytes32(&in);
        add_to_digest(run, kind, key, value);
        if (!check(run, key, value, error)) {
            return false;
        }
        if (i + 1 == page->count) {
            buffer_clear(next_key);
            buffer_append_bytes(next_key, key);
            write_u8(next_key, 0); /* the least key after this one */
        }
    }
    return true;
}

static bool check_kind(struct audit_run *run, enum ledger_kind kind, audit_record *check,
                       struct error *error)
{
    struct page page = {0};
    struct buffer next_key = {0};
    bool read;
    do {
        if (run->stop != NULL && atomic_load(run->stop)) {
            read = error_set(error, "the audit was cancelled");
            break;
        }
        buffer_clear(&page.records);
        page.count = 0;
        page.full = false;
        read = run->store.ops->scan(run->store.store, kind, buffer_bytes(&next_key),
                                    bytes_of(NULL, 0), page_visit, &page, error) &&
               check_page(run, kind, &page, check, &next_key, error);
    } while (read && page.full);
    buffer_free(&page.records);
    buffer_free(&next_key);
    return read;
}

bool audit_row(struct audit_run *run, const struct ledger_key *row, const char *what,
               struct bytes id, struct error *error)
{
    struct bytes value;
    enum store_result result = run->store.ops->get(run->store.store, ledger_key_kind(row),
                                                   ledger_key_bytes(row), &value, error);
    if (result == STORE_ERROR) {
        return false;
    }
    if (result == STORE_ABSENT) {
        audit_violation(run, "%s of %.*s is missing", what, (int)id.len, (const char *)id.data);
    } else if (!bytes_equal(value, bytes_of(ledger_row_mark, sizeof ledger_row_mark))) {
        audit_violation(run, "%s of %.*s has an invalid value", what, (int)id.len,
                        (const char *)id.data);
    }
    return true;
}

bool audit_is_id(struct bytes id)
{
    struct error why;
    return ledger_id_check("id", id, &why);
}

/* ---- the rest ---- */

static bool check_node(struct audit_run *run, struct bytes key, struct bytes value,
                       struct error *error)
{
    (void)error;
    struct error why;
    struct node_record node;
    if (key.len != 8 || !node_record_decode(value, &node, &why)) {
        audit_violation(run, "cannot decode a node record");
    }
    return true;
}

static bool check_warehouse(struct audit_run *run, struct bytes key, struct bytes value,
                            struct error *error)
{
    struct error why;
    struct warehouse_record warehouse;
    uint32_t number;
    if (!ledger_key_read_warehouse(key, &number)) {
        audit_violation(run, "invalid warehouse key (%zu bytes)", key.len);
        return true;
    }
    if (!warehouse_record_decode(value, &warehouse, &why)) {
        audit_violation(run, "warehouse %" PRIu32 ": %s", number, why.text);
        return true;
    }
    if (run->has_clock && run->clock.ledger_version < 2) {
        audit_violation(
            run, "warehouse %" PRIu32 ": ledger version 1 does not support warehouse records",
            number);
    }
    if (warehouse.enabled) {
        return true;
    }
    char id[24];
    int length = snprintf(id, sizeof id, "warehouse %" PRIu32, number);
    struct ledger_key row;
    ledger_key_warehouse(&row, LEDGER_KIND_DISABLED, number);
    run->disabled_warehouses++;
    return audit_row(run, &row, "the disabled marker", bytes_of(id, (size_t)length), error);
}

static bool check_item(struct audit_run *run, struct bytes key, struct bytes value,
                       struct error *error)
{
    struct error why;
    struct item_record item;
    struct item_terms terms;
    struct ledger_key row;
    if (!audit_is_id(key) || !item_record_decode(value, &item, &why)) {
        audit_violation(run, "an item has an invalid key or record");
        return true;
    }
    item_terms_of(&item, &terms);
    bool read = true;
    for (size_t i = 0; read && i < terms.count; i++) {
        read = audit_row(run, item_index_key(&row, &terms.items[i], key), "an item index row", key,
                         error);
    }
    return read;
}

static bool check_item_row(struct audit_run *run, struct bytes key, struct bytes value,
                           struct error *error)
{
    struct error why;
    struct item_term term;
    struct bytes sku;
    struct item_record item;
    struct item_terms terms;
    enum store_result result =
        item_index_key_read(key, &term, &sku)
            ? run->store.ops->get(run->store.store, LEDGER_KIND_ITEM, sku, &value, error)
            : STORE_ABSENT;
    terms.count = 0;
    if (result == STORE_FOUND && item_record_decode(value, &item, &why)) {
        item_terms_of(&item, &terms);
    }
    if (result != STORE_ERROR && (terms.count == 0 || !item_terms_have(&terms, &term))) {
        audit_violation(run, "an item index row matches no item");
    }
    return result != STORE_ERROR;
}

static bool count_disabled(struct audit_run *run, struct bytes key, struct bytes value,
                           struct error *error)
{
    (void)key;
    (void)value;
    (void)error;
    run->rows_of_disabled++;
    return true;
}

static bool count_expiry(struct audit_run *run, struct bytes key, struct bytes value,
                         struct error *error)
{
    (void)key;
    (void)value;
    (void)error;
    run->rows_of_expiry++;
    return true;
}

static bool count_purge(struct audit_run *run, struct bytes key, struct bytes value,
                        struct error *error)
{
    (void)key;
    (void)value;
    (void)error;
    run->rows_of_purge++;
    return true;
}

static void check_sums(struct audit_run *run)
{
    const struct ledger_audit *audit = run->audit;
    audit_totals(run);
    audit_user_sums(run);
    if (run->rows_of_expiry != run->records_to_expire) {
        audit_violation(run, "%" PRIu64 " expiry rows for %" PRIu64 " orders with open lines",
                        run->rows_of_expiry, run->records_to_expire);
    }
    if (run->rows_of_disabled != run->disabled_warehouses) {
        audit_violation(run, "%" PRIu64 " disabled markers for %" PRIu64 " disabled warehouses",
                        run->rows_of_disabled, run->disabled_warehouses);
    }
    if (run->count_lines != run->lines_of_counts) {
        audit_violation(run, "found %" PRIu64 " count lines, expected %" PRIu64, run->count_lines,
                        run->lines_of_counts);
    }
    if (run->adjustments_found != run->adjustments.waiting) {
        audit_violation(run, "found %" PRIu64 " pending adjustments, expected %" PRIu32,
                        run->adjustments_found, run->adjustments.waiting);
    }
    if (run->rows_of_pending != run->adjustments_indexed) {
        audit_violation(run, "%" PRIu64 " index rows for %" PRIu64 " pending adjustments",
                        run->rows_of_pending, run->adjustments_indexed);
    }
    if (run->backorder_records != run->waiting_lines) {
        audit_violation(
            run, "%" PRIu64 " backorder records for %" PRIu64 " backordered lines and stock levels",
            run->backorder_records, run->waiting_lines);
    }
    if (run->rows_of_purge != run->records_to_purge) {
        audit_violation(run,
                        "%" PRIu64 " purge rows for %" PRIu64 " records with a retention period",
                        run->rows_of_purge, run->records_to_purge);
    }
    if (!hash128_equal(run->rows_named, run->rows_found)) {
        audit_violation(run, "the change feed index does not match the history");
    }
    if (run->units_shipped != run->units_expected) {
        audit_violation(run,
                        "expected arrivals do not match the quantities or times of the transfers");
    }
    if (run->has_clock != run->has_digest) {
        audit_violation(run, "only one of the clock and digest records exists");
    }
    if (!hash128_equal(audit->stored_digest, audit->recomputed_digest)) {
        audit_violation(run, "the stored digest does not match the records");
    }
}

bool ledger_audit_run(struct ledger_store store, struct ledger_audit *audit, struct error *error)
{
    return ledger_audit_run_until(store, NULL, audit, error);
}

bool ledger_audit_run_until(struct ledger_store store, const atomic_bool *stop,
                            struct ledger_audit *audit, struct error *error)
{
    struct audit_run run = {.store = store,
                            .audit = audit,
                            .stop = stop,
                            .named_from = {UINT64_MAX, UINT32_MAX},
                            .cut_ms = -1};
    *audit = (struct ledger_audit){0};
    bool read = check_kind(&run, LEDGER_KIND_META, audit_meta, error) &&
                check_kind(&run, LEDGER_KIND_STOCK, audit_stock, error) &&
                check_kind(&run, LEDGER_KIND_ORDER, audit_order, error) &&
                check_kind(&run, LEDGER_KIND_CHANGES, audit_changes, error) &&
                check_kind(&run, LEDGER_KIND_HISTORY, audit_history, error) &&
                check_kind(&run, LEDGER_KIND_REQUEST, audit_request, error) &&
                check_kind(&run, LEDGER_KIND_NODE, check_node, error) &&
                check_kind(&run, LEDGER_KIND_TRANSFER, audit_transfer, error) &&
                check_kind(&run, LEDGER_KIND_CLOSED_TRANSFER, audit_closed_transfer, error) &&
                check_kind(&run, LEDGER_KIND_ARRIVALS, audit_arrivals, error) &&
                check_kind(&run, LEDGER_KIND_COUNT, audit_count, error) &&
                check_kind(&run, LEDGER_KIND_ADJUSTMENT, audit_adjustment, error) &&
                check_kind(&run, LEDGER_KIND_PENDING, audit_pending, error) &&
                check_kind(&run, LEDGER_KIND_IMPORT, audit_import, error) &&
                check_kind(&run, LEDGER_KIND_BACKORDER, audit_backorder, error) &&
                check_kind(&run, LEDGER_KIND_TO_COVER, audit_backorder, error) &&
                check_kind(&run, LEDGER_KIND_ITEM, check_item, error) &&
                check_kind(&run, LEDGER_KIND_ITEM_INDEX, check_item_row, error) &&
                check_kind(&run, LEDGER_KIND_USER, audit_user, error) &&
                check_kind(&run, LEDGER_KIND_TOKEN, audit_token, error) &&
                check_kind(&run, LEDGER_KIND_WAREHOUSE, check_warehouse, error) &&
                check_kind(&run, LEDGER_KIND_DISABLED, count_disabled, error) &&
                check_kind(&run, LEDGER_KIND_EXPIRY, count_expiry, error) &&
                check_kind(&run, LEDGER_KIND_PURGE, count_purge, error);
    if (read) {
        check_sums(&run);
    }
    free(run.totals);
    buffer_free(&run.keys);
    buffer_free(&run.full_key);
    order_lines_free(&run.order_lines);
    failed_lines_free(&run.failed_lines);
    transfer_lines_free(&run.transfer_lines);
    return read;
}
