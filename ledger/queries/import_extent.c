/*
 * import_extent.c - finds everything that an import affects, so that a node can authorize undoing
 * the import or adding to it. An import is a group of stock updates that can be undone together.
 *
 * Each affected SKU and warehouse is passed to the caller's test->accept. They come from the
 * import's stock levels, its pending adjustments, and its cutoffs. A cutoff declares that the
 * import is a complete list of a warehouse's stock, or of the SKUs there that have a given prefix
 * (commands/stock/cutoffs.h).
 */
#include "commands/stock/imports.h"
#include "ledger/extent.h"
#include "records/store_access.h"

struct extent {
    struct ledger *ledger;
    struct ledger_import_test *test;
    struct bytes import_id;
    bool is_empty;
    bool is_sample; /* stop after testing the import's first stock level */
    struct cutoff cutoffs[LIMIT_CUTOFFS];
};

/* Counts one record against the read limit. Returns false, and fails the test, if no more records
 * may be read. */
static bool charge_record(struct extent *extent)
{
    struct ledger_import_test *test = extent->test;
    if (test->records_left == 0) {
        test->is_accepted = false;
    } else {
        test->records_left--;
    }
    return test->is_accepted;
}

static bool test_level(struct extent *extent, struct bytes sku, uint32_t warehouse)
{
    struct ledger_import_test *test = extent->test;
    extent->is_empty = false;
    test->is_accepted = test->is_accepted && test->accept(test->context, sku, warehouse);
    return test->is_accepted;
}

static bool visit_imported(void *context, struct bytes key, struct bytes)
{
    struct extent *extent = context;
    struct stock_key level;
    int64_t tag;
    if (!ledger_key_read_imported(key, &tag, &level)) {
        ledger_inconsistent(extent->ledger, "an import has an invalid key");
        return false;
    }
    return charge_record(extent) && test_level(extent, level.sku, level.warehouse) &&
           !extent->is_sample;
}

static bool test_adjustment(struct extent *extent, struct bytes value)
{
    struct adjustment_record record;
    if (!charge_record(extent) ||
        !stored_adjustment_decode(&extent->ledger->times, value, &record, &extent->ledger->error)) {
        return false;
    }
    /* Undoing the import would withdraw its pending SetStock commands. Other adjustments do not
     * matter. */
    bool would_be_withdrawn = record.is_set && bytes_equal(record.import_id, extent->import_id);
    return !would_be_withdrawn || test_level(extent, record.sku, record.warehouse);
}

/* Collects an adjustment's number from the PENDING index. Scanning this index is cheaper than
 * scanning the adjustment records, which also include superseded adjustments. Every adjustment of
 * an import is in the index. */
static bool collect_adjustment_number(void *context, struct bytes key, struct bytes)
{
    uint64_t number = 0;
    (void)ledger_key_read_pending(key, &number);
    write_u64(context, number);
    return true;
}

static void test_adjustments(struct extent *extent)
{
    const struct bytes none = {NULL, 0};
    struct buffer numbers = {0};
    ledger_scan(extent->ledger, LEDGER_KIND_PENDING, none, none, collect_adjustment_number,
                &numbers);
    struct reader in = reader_of(buffer_bytes(&numbers));
    struct ledger_key key;
    struct bytes value;
    while (reader_left(&in) > 0) {
        if (!ledger_get(extent->ledger, ledger_key_adjustment(&key, read_u64(&in)), &value)) {
            ledger_inconsistent(extent->ledger, "a pending adjustment is missing");
            break;
        }
        if (!test_adjustment(extent, value)) {
            break;
        }
    }
    buffer_free(&numbers);
}

static bool visit_cutoffs(void *context, struct bytes key, struct bytes value)
{
    struct extent *extent = context;
    uint32_t warehouse;
    if (!ledger_key_read_warehouse(key, &warehouse)) {
        ledger_inconsistent(extent->ledger, "a cutoff has an invalid key");
        return false;
    }
    uint32_t count = cutoffs_record_decode(value, extent->cutoffs, &extent->ledger->error);
    for (uint32_t i = 0; i < count; i++) {
        if (bytes_equal(extent->cutoffs[i].import_id, extent->import_id)) {
            test_level(extent, extent->cutoffs[i].sku_prefix, warehouse);
        }
    }
    return charge_record(extent);
}

/* Passes everything that the import affects to test->accept. `tag` is the hash of the import's id,
 * and begins the keys of the import's records. */
static void test_extent(struct extent *extent, int64_t tag)
{
    const struct bytes none = {NULL, 0};
    struct ledger_key first;
    struct ledger_key end;
    ledger_key_imported_bound(&first, tag, false);
    ledger_key_imported_bound(&end, tag, true);
    extent->is_empty = true;
    ledger_scan(extent->ledger, LEDGER_KIND_IMPORT, ledger_key_bytes(&first),
                ledger_key_bytes(&end), visit_imported, extent);
    if (extent->is_empty || !extent->is_sample) {
        test_adjustments(extent);
        ledger_scan(extent->ledger, LEDGER_KIND_CUTOFF, none, none, visit_cutoffs, extent);
    }
}

bool ledger_test_import(struct ledger *ledger, struct bytes import_id,
                        struct ledger_import_test *test, struct error *error)
{
    struct extent extent = {.ledger = ledger, .test = test, .import_id = import_id};
    struct import_slot import;
    ledger_load_import(ledger, import_tag(import_id), &import);
    test->is_accepted = true;
    test_extent(&extent, import.tag);
    if (extent.is_empty && !import.record.is_undone) {
        test->is_accepted = false;
    }
    return ledger_take_error(ledger, error);
}

bool ledger_sample_import(struct ledger *ledger, struct bytes import_id,
                          struct ledger_import_test *test, struct error *error)
{
    struct extent extent = {
        .ledger = ledger, .test = test, .import_id = import_id, .is_sample = true};
    struct import_slot import;
    ledger_load_import(ledger, import_tag(import_id), &import);
    test->is_accepted = true;
    if (import.found) {
        test_extent(&extent, import.tag);
    }
    return ledger_take_error(ledger, error);
}
