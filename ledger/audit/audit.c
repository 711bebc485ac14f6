/*
 * audit.c - reads every record of a store and checks every invariant listed in ledger.h. The audit
 * trusts neither keys, nor stored totals, nor the ledger's own code.
 *
 * Each kind of record is read in key order. Stock levels and history rows have the same key order,
 * so they are read side by side. Replaying a level's rows from zero must give its current
 * quantities. If older rows were purged, the replay starts at the first remaining row. The change
 * feed must list the same rows, which is checked by comparing hash sums of their keys.
 *
 * audit_balances.c compares orders and transfers with their stock levels. It also checks the expiry
 * and purge rows, which are the index rows that schedule a record's expiry or deletion.
 *
 * Stray index rows are detected by counting: if every record has its index row, and there are as
 * many rows as records, then no row is stray. The state digest, which is the sum of the records'
 * hashes, is recomputed and compared with the stored one.
 *
 * Every violation is counted, and the first hundred get a message. The audit itself fails only if
 * the store fails or the audit is cancelled.
 */
#include "audit_run.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/codec.h"
#include "ledger/item.h"
#include "records/store_access.h"

/* Records are copied a page at a time and checked afterwards. The checks read from the store, which
 * a scan's callback must not do. */
enum { PAGE_RECORDS = 4096, PAGE_BYTES = 1 << 20 };
enum { DEFAULT_LEVEL_SET_BYTES = 32 << 20 };

void audit_violation(struct audit_run *run, const char *format, ...)
{
    struct ledger_audit *audit = run->audit;
    size_t max_messages = sizeof audit->violations / sizeof audit->violations[0];
    if (audit->violation_count < max_messages) {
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
    struct buffer records; /* alternating keys and values */
    uint32_t count;
    bool full; /* the scan stopped at a page limit, so more records follow */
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

struct cursor {
    enum ledger_kind kind;
    struct page page;
    struct reader rest; /* the unread part of the page */
    struct buffer next_key;
    struct bytes end_key; /* exclusive; empty for no upper bound */
    bool has_record;
    struct bytes key;
    struct bytes value;
};

/* The empty page is marked as full, so that the first `advance` reads a page. */
static struct cursor cursor_init(enum ledger_kind kind)
{
    return (struct cursor){.kind = kind, .page.full = true};
}

static void cursor_free(struct cursor *cursor)
{
    buffer_free(&cursor->page.records);
    buffer_free(&cursor->next_key);
}

/* Reads the page of records that follows the cursor's current key, or the first page. */
static bool read_page(struct audit_run *run, struct cursor *cursor, struct error *error)
{
    if (run->options->stop != NULL && atomic_load(run->options->stop)) {
        return error_set(error, "the audit was cancelled");
    }
    if (cursor->has_record) {
        buffer_clear(&cursor->next_key);
        buffer_append_bytes(&cursor->next_key, cursor->key);
        write_u8(&cursor->next_key, 0); /* the smallest key after this one */
    }
    buffer_clear(&cursor->page.records);
    cursor->page.count = 0;
    cursor->page.full = false;
    bool ok = run->store.ops->scan(run->store.store, cursor->kind, buffer_bytes(&cursor->next_key),
                                   cursor->end_key, page_visit, &cursor->page, error);
    cursor->rest = reader_of(buffer_bytes(&cursor->page.records));
    if (ok && run->options->pace != NULL) {
        run->options->pace(run->options->context, cursor->page.records.len);
    }
    return ok;
}

/* Moves to the first record, or to the next one. */
static bool advance(struct audit_run *run, struct cursor *cursor, struct error *error)
{
    if (cursor->page.count == 0 && cursor->page.full && !read_page(run, cursor, error)) {
        return false;
    }
    cursor->has_record = cursor->page.count > 0;
    if (cursor->has_record) {
        cursor->page.count--;
        cursor->key = read_bytes32(&cursor->rest);
        cursor->value = read_bytes32(&cursor->rest);
    }
    return true;
}

static bool check_and_advance(struct audit_run *run, struct cursor *cursor, audit_record *check,
                              struct error *error)
{
    add_to_digest(run, cursor->kind, cursor->key, cursor->value);
    if (run->options->records_checked != NULL) {
        atomic_fetch_add_explicit(run->options->records_checked, 1, memory_order_relaxed);
    }
    /* The check of the metadata reads the stored digest. */
    bool is_checked = !run->options->is_digest_only || cursor->kind == LEDGER_KIND_META;
    return (!is_checked || check(run, cursor->key, cursor->value, error)) &&
           !run->has_lookup_failed && advance(run, cursor, error);
}

bool audit_range(struct audit_run *run, const struct ledger_key *from, const struct ledger_key *to,
                 store_visit visit, void *context, struct error *error)
{
    struct cursor cursor = cursor_init(ledger_key_kind(from));
    buffer_append_bytes(&cursor.next_key, ledger_key_bytes(from));
    cursor.end_key = ledger_key_bytes(to);
    bool ok = advance(run, &cursor, error);
    while (ok && cursor.has_record && visit(context, cursor.key, cursor.value)) {
        ok = advance(run, &cursor, error);
    }
    cursor_free(&cursor);
    return ok;
}

static bool check_kind(struct audit_run *run, enum ledger_kind kind, audit_record *check,
                       struct error *error)
{
    struct cursor cursor = cursor_init(kind);
    bool ok = advance(run, &cursor, error);
    while (ok && cursor.has_record) {
        ok = check_and_advance(run, &cursor, check, error);
    }
    cursor_free(&cursor);
    return ok;
}

/* Counts the stock levels, to size the set of their keys. */
static bool count_stock_levels(struct audit_run *run, struct error *error)
{
    struct cursor cursor = cursor_init(LEDGER_KIND_STOCK);
    uint64_t count = 0;
    bool ok = advance(run, &cursor, error);
    while (ok && cursor.has_record) {
        count++;
        ok = advance(run, &cursor, error);
    }
    audit_level_set_init(&run->level_set, count, run->options->level_set_bytes);
    cursor_free(&cursor);
    return ok;
}

/* Checks stock levels and history rows in merged key order. A stock level's key is a prefix of its
 * rows' keys, so it sorts just before them. */
static bool check_stocks_and_history(struct audit_run *run, struct error *error)
{
    struct cursor stocks = cursor_init(LEDGER_KIND_STOCK);
    struct cursor history = cursor_init(LEDGER_KIND_HISTORY);
    bool ok = advance(run, &stocks, error) && advance(run, &history, error);
    while (ok && (stocks.has_record || history.has_record)) {
        bool is_stock_next = stocks.has_record &&
                             (!history.has_record || bytes_compare(stocks.key, history.key) < 0);
        ok = is_stock_next ? check_and_advance(run, &stocks, audit_stock, error)
                           : check_and_advance(run, &history, audit_history, error);
    }
    audit_end_stock(run);
    cursor_free(&stocks);
    cursor_free(&history);
    return ok;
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
    } else if (!bytes_equal(value, bytes_of(ledger_row_mark, sizeof ledger_row_mark)) &&
               !audit_is_order_summary(run, bytes_of(row->data, row->len), value)) {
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

/* ---- other records ---- */

static bool check_node(struct audit_run *run, struct bytes key, struct bytes value, struct error *)
{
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
    if (run->has_clock && !version_has(run->clock.ledger_version, FEATURE_WAREHOUSES)) {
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
    bool ok = true;
    for (size_t i = 0; ok && i < terms.count; i++) {
        ok = audit_row(run, item_index_key(&row, &terms.items[i], key), "an item index row", key,
                       error);
    }
    return ok;
}

/* Checks a row of the item search index. The row's key is a search term and a SKU. The item with
 * that SKU must exist, and its name or barcode must yield that term. */
static bool check_item_row(struct audit_run *run, struct bytes key, struct bytes,
                           struct error *error)
{
    struct error why;
    struct item_term term;
    struct bytes sku;
    struct item_record item;
    struct item_terms terms;
    struct bytes item_value;
    enum store_result result = STORE_ABSENT;
    if (item_index_key_read(key, &term, &sku)) {
        result = run->store.ops->get(run->store.store, LEDGER_KIND_ITEM, sku, &item_value, error);
    }
    terms.count = 0;
    if (result == STORE_FOUND && item_record_decode(item_value, &item, &why)) {
        item_terms_of(&item, &terms);
    }
    if (result != STORE_ERROR && (terms.count == 0 || !item_terms_have(&terms, &term))) {
        audit_violation(run, "an item index row matches no item");
    }
    return result != STORE_ERROR;
}

static bool count_disabled(struct audit_run *run, struct bytes, struct bytes, struct error *)
{
    run->disabled_rows++;
    return true;
}

static bool count_expiry(struct audit_run *run, struct bytes, struct bytes value, struct error *)
{
    audit_due_row_found(run, value);
    run->expiry_rows++;
    return true;
}

static bool count_purge(struct audit_run *run, struct bytes key, struct bytes value,
                        struct error *error)
{
    audit_due_row_found(run, value);
    run->purge_rows++;
    return audit_order_summary(run, key, value, error);
}

static void check_sums(struct audit_run *run)
{
    const struct ledger_audit *audit = run->audit;
    audit_balances(run);
    audit_user_sums(run);
    audit_lot_sums(run);
    audit_quota_sums(run);
    audit_summary_sums(run);
    if (run->expiry_rows != run->records_to_expire) {
        audit_violation(run, "%" PRIu64 " expiry rows for %" PRIu64 " orders with open lines",
                        run->expiry_rows, run->records_to_expire);
    }
    if (run->disabled_rows != run->disabled_warehouses) {
        audit_violation(run, "%" PRIu64 " disabled markers for %" PRIu64 " disabled warehouses",
                        run->disabled_rows, run->disabled_warehouses);
    }
    if (run->count_lines_found != run->count_lines_expected) {
        audit_violation(run, "found %" PRIu64 " count lines, expected %" PRIu64,
                        run->count_lines_found, run->count_lines_expected);
    }
    if (run->adjustments_found != run->adjustments.waiting) {
        audit_violation(run, "found %" PRIu64 " pending adjustments, expected %" PRIu32,
                        run->adjustments_found, run->adjustments.waiting);
    }
    if (run->pending_rows != run->adjustments_indexed) {
        audit_violation(run, "%" PRIu64 " index rows for %" PRIu64 " pending adjustments",
                        run->pending_rows, run->adjustments_indexed);
    }
    if (run->backorder_records != run->expected_backorder_records) {
        audit_violation(
            run, "%" PRIu64 " backorder records for %" PRIu64 " backordered lines and stock levels",
            run->backorder_records, run->expected_backorder_records);
    }
    if (run->purge_rows != run->records_to_purge) {
        audit_violation(run,
                        "%" PRIu64 " purge rows for %" PRIu64 " records with a retention period",
                        run->purge_rows, run->records_to_purge);
    }
    if (!hash128_equal(run->feed_keys_hash, run->history_keys_hash)) {
        audit_violation(run, "the change feed index does not match the history");
    }
    if (run->transfers_hash != run->arrivals_hash) {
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

/* The order matters. For example, the metadata and the change feed are read before the history
 * that is compared with them, and stock levels before the records that refer to them. */
static bool check_records(struct audit_run *run, struct error *error)
{
    return check_kind(run, LEDGER_KIND_META, audit_meta, error) &&
           (run->options->is_digest_only || count_stock_levels(run, error)) &&
           check_kind(run, LEDGER_KIND_CHANGES, audit_changes, error) &&
           check_stocks_and_history(run, error) &&
           check_kind(run, LEDGER_KIND_ORDER, audit_order, error) &&
           check_kind(run, LEDGER_KIND_REQUEST, audit_request, error) &&
           check_kind(run, LEDGER_KIND_NODE, check_node, error) &&
           check_kind(run, LEDGER_KIND_TRANSFER, audit_transfer, error) &&
           check_kind(run, LEDGER_KIND_CLOSED_TRANSFER, audit_closed_transfer, error) &&
           check_kind(run, LEDGER_KIND_ARRIVALS, audit_arrivals, error) &&
           check_kind(run, LEDGER_KIND_COUNT, audit_count, error) &&
           check_kind(run, LEDGER_KIND_ADJUSTMENT, audit_adjustment, error) &&
           check_kind(run, LEDGER_KIND_PENDING, audit_pending, error) &&
           check_kind(run, LEDGER_KIND_IMPORT, audit_import, error) &&
           check_kind(run, LEDGER_KIND_CUTOFF, audit_cutoffs, error) &&
           check_kind(run, LEDGER_KIND_BACKORDER, audit_backorder, error) &&
           check_kind(run, LEDGER_KIND_TO_COVER, audit_backorder, error) &&
           check_kind(run, LEDGER_KIND_QUOTAS, audit_quotas, error) &&
           check_kind(run, LEDGER_KIND_QUOTA_DUE, audit_quota_due, error) &&
           check_kind(run, LEDGER_KIND_PURCHASE_COUNTER, audit_purchase_counter, error) &&
           check_kind(run, LEDGER_KIND_LOT, audit_lot, error) &&
           check_kind(run, LEDGER_KIND_LOT_TABLE, audit_lot_table, error) &&
           check_kind(run, LEDGER_KIND_EMPTY_LOT, audit_empty_lot, error) &&
           check_kind(run, LEDGER_KIND_LOT_DUE, audit_lot_due, error) &&
           check_kind(run, LEDGER_KIND_POOL, audit_pool, error) &&
           check_kind(run, LEDGER_KIND_ITEM, check_item, error) &&
           check_kind(run, LEDGER_KIND_ITEM_INDEX, check_item_row, error) &&
           check_kind(run, LEDGER_KIND_USER, audit_user, error) &&
           check_kind(run, LEDGER_KIND_TOKEN, audit_token, error) &&
           check_kind(run, LEDGER_KIND_WAREHOUSE, check_warehouse, error) &&
           check_kind(run, LEDGER_KIND_DISABLED, count_disabled, error) &&
           check_kind(run, LEDGER_KIND_EXPIRY, count_expiry, error) &&
           check_kind(run, LEDGER_KIND_PURGE, count_purge, error);
}

/* Runs one pass of the audit. audit_balances.c spreads the records over hash buckets, such that
 * each bucket sums to 0 if its records are consistent. A bucket with any other sum is a "suspect".
 * On entry, `suspects` flags the buckets that this pass must examine record by record. On return,
 * it flags the buckets for the next pass. */
static bool run_once(struct ledger_store store, const struct ledger_audit_options *options,
                     bool suspects[AUDIT_BUCKETS], bool *has_suspects, struct ledger_audit *audit,
                     struct error *error)
{
    struct audit_run run = {.store = store,
                            .audit = audit,
                            .options = options,
                            .error = error,
                            .balances = memory_zalloc(AUDIT_BUCKETS * sizeof *run.balances),
                            .suspects = suspects,
                            .feed_start = {UINT64_MAX, UINT32_MAX},
                            .purged_until_ms = -1};
    *audit = (struct ledger_audit){0};
    bool ok = check_records(&run, error);
    bool has_sums = ok && !options->is_digest_only;
    if (has_sums) {
        check_sums(&run);
    }
    *has_suspects = has_sums && audit_select_suspects(&run, suspects);
    free(run.balances);
    free(run.level_set.slots);
    free(run.levels);
    buffer_free(&run.keys);
    buffer_free(&run.current_level_key);
    buffer_free(&run.full_key);
    order_lines_free(&run.order_lines);
    failed_lines_free(&run.failed_lines);
    transfer_lines_free(&run.transfer_lines);
    return ok;
}

bool ledger_audit_run(struct ledger_store store, struct ledger_audit *audit, struct error *error)
{
    return ledger_audit_run_until(store, NULL, audit, error);
}

bool ledger_audit_run_until(struct ledger_store store, const atomic_bool *stop,
                            struct ledger_audit *audit, struct error *error)
{
    const struct ledger_audit_options options = {.level_set_bytes = DEFAULT_LEVEL_SET_BYTES,
                                                 .stop = stop};
    return ledger_audit_run_with(store, &options, audit, error);
}

bool ledger_audit_run_with(struct ledger_store store, const struct ledger_audit_options *options,
                           struct ledger_audit *audit, struct error *error)
{
    bool suspects[AUDIT_BUCKETS] = {false};
    bool has_suspects;
    return run_once(store, options, suspects, &has_suspects, audit, error) &&
           (!has_suspects || run_once(store, options, suspects, &has_suspects, audit, error));
}
