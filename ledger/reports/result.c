/*
 * result.c - divides the rows of a computed report into pages. A cursor (page token) records where
 * the next page starts. A result can be cached, so that later pages need no new scan of the ledger.
 */
#include "reports/result.h"

#include <math.h>
#include <stdlib.h>

#include "base/codec.h"

/* The first byte of a report's cursor. */
enum { REPORT_CURSOR = 'r' };
enum { LOW_STOCK_ROWS = 20 };

/*
 * Returns true if the report dates each change by the time when it occurred. Otherwise the report
 * uses the time when the change was booked in the ledger.
 */
static bool is_by_occurred(const struct report_request *request)
{
    return request->by_occurred || request->kind == REPORT_REORDER ||
           request->kind == REPORT_ACCURACY;
}

static uint32_t page_rows(const struct report_request *request)
{
    return request->max_rows != 0 ? request->max_rows : DEFAULT_PAGE_ROWS;
}

/*
 * Encodes in one byte what determines the order of the rows: the report's kind, the sort direction,
 * and is_by_occurred.
 */
static uint8_t sort_code(const struct report_request *request)
{
    return (uint8_t)(128 * is_by_occurred(request) + 2 * (int)request->kind + request->ascending);
}

static void write_real(struct buffer *out, double value)
{
    uint64_t bits;
    memcpy(&bits, &value, sizeof bits);
    write_u64(out, bits);
}

/* Encodes the request's "selection": the fields, other than the period, that determine the rows. A
 * cached result is reused only for an equal selection. The warehouse and the SKU prefix must be
 * included, because otherwise a user could receive cached rows that the user may not read. */
static void write_selection(struct buffer *out, const struct report_request *request)
{
    write_u8(out, sort_code(request));
    write_u32(out, request->warehouse);
    write_bytes16(out, request->sku_prefix);
    write_u8(out, (uint8_t)request->abc_class);
    write_i64(out, request->lead_time_ms);
    write_real(out, request->service_level);
    write_u8(out, request->keep_safety_stock);
}

/* ---- cursors ---- */

static void write_cursor(struct buffer *out, const struct report_result *result,
                         const struct report_request *request, const struct report_key *last)
{
    write_u8(out, REPORT_CURSOR);
    write_u8(out, sort_code(request));
    write_i64(out, result->summary.since_ms);
    write_i64(out, result->summary.until_ms);
    write_real(out, last->rank);
    write_u32(out, last->warehouse);
    write_bytes16(out, report_key_id(last));
    if (is_by_occurred(request)) {
        write_i64(out, result->booked_until_ms);
    }
    if (result->is_named_in_cursors) {
        write_u64(out, result->summary.log_index);
    }
}

bool report_cursor_read(const struct report_request *request, struct report_cursor *cursor)
{
    struct report_key *after = &cursor->after;
    struct reader in = reader_of(request->cursor);
    bool matches_request = read_u8(&in) == REPORT_CURSOR && read_u8(&in) == sort_code(request);
    cursor->since_ms = read_i64(&in);
    cursor->until_ms = read_i64(&in);
    uint64_t rank_bits = read_u64(&in);
    memcpy(&after->rank, &rank_bits, sizeof rank_bits);
    after->warehouse = read_u32(&in);
    struct bytes id = read_bytes16(&in);
    cursor->booked_until_ms = is_by_occurred(request) ? read_i64(&in) : 0;
    cursor->log_index = reader_left(&in) > 0 ? read_u64(&in) : UINT64_MAX;
    if (!matches_request || !reader_finished(&in) || id.len == 0 || id.len > LIMIT_ID_BYTES ||
        !isfinite(after->rank) || cursor->since_ms < 0 || cursor->until_ms > LIMIT_DUE_MS) {
        return false;
    }
    after->id_len = (uint8_t)id.len;
    memcpy(after->id, id.data, id.len);
    return true;
}

/* ---- pages ---- */

/* Finds the position of the page's first row. Returns false if the result does not include it. */
static bool find_page(const struct report_result *result, const struct report_request *request,
                      uint32_t *first)
{
    struct report_cursor cursor = {0};
    return (request->cursor.len == 0 || report_cursor_read(request, &cursor)) &&
           ranking_seek(&result->rows, &cursor.after, first);
}

static bool has_same_selection(const struct report_result *result,
                               const struct report_request *request)
{
    struct buffer selection = {0};
    write_selection(&selection, request);
    bool is_same = bytes_equal(buffer_bytes(&selection), buffer_bytes(&result->selection));
    buffer_free(&selection);
    return is_same;
}

/*
 * Returns true if the result covers the period that the request asks for. If the request has a
 * cursor, the result must also have been computed at the log index in that cursor.
 */
static bool has_same_times(const struct report_result *result, const struct report_request *request)
{
    const struct report *summary = &result->summary;
    struct report_cursor cursor;
    if (request->cursor.len == 0) {
        return request->since_ms == result->requested_since_ms &&
               request->until_ms == result->requested_until_ms;
    }
    return report_cursor_read(request, &cursor) && cursor.log_index == summary->log_index &&
           cursor.since_ms == summary->since_ms && cursor.until_ms == summary->until_ms &&
           cursor.booked_until_ms == result->booked_until_ms;
}

bool report_result_has_page(const struct report_result *result,
                            const struct report_request *request)
{
    uint32_t first;
    return result->warehouse == request->warehouse && has_same_times(result, request) &&
           has_same_selection(result, request) && find_page(result, request, &first) &&
           (!result->rows.is_truncated || result->rows.count - first >= page_rows(request));
}

static void *copy_of(const void *items, size_t bytes)
{
    return bytes > 0 ? memcpy(memory_alloc(bytes), items, bytes) : NULL;
}

void report_result_page(const struct report_result *result, const struct report_request *request,
                        struct report *report)
{
    uint32_t first = 0;
    bool is_found = find_page(result, request, &first);
    assert(is_found);
    (void)is_found;
    *report = result->summary;
    report->days = copy_of(report->days, report->day_count * sizeof *report->days);
    report->low_stock = ranking_rows(&result->low_stock, 0, LOW_STOCK_ROWS);
    struct report_warehouses *warehouses = &report->warehouses;
    warehouses->count = request->cursor.len == 0 ? warehouses->count : 0;
    warehouses->items = copy_of(warehouses->items, warehouses->count * sizeof *warehouses->items);
    struct report_rows *page = &report->page;
    *page = ranking_rows(&result->rows, first, page_rows(request));
    for (uint32_t i = 0; i < page->count && result->abc.is_classified; i++) {
        struct report_row *row = &page->items[i];
        row->abc_class = abc_class_of(&result->abc, report_net_sold(&row->figures));
    }
    if (result->rows.is_truncated || first + page->count < result->rows.count) {
        assert(page->count > 0);
        write_cursor(&report->next_cursor, result, request, &page->items[page->count - 1].key);
    }
}

/* ---- the result ---- */

struct report_result *report_result_new(const struct report_request *request)
{
    struct report_result *result = memory_alloc(sizeof *result);
    *result = (struct report_result){
        .requested_since_ms = request->since_ms,
        .requested_until_ms = request->until_ms,
        .summary = {.log_index = request->log_index, .by_occurred = is_by_occurred(request)},
        .rows.min_rows = page_rows(request),
        .low_stock.min_rows = LOW_STOCK_ROWS,
        .warehouse = request->warehouse,
    };
    write_selection(&result->selection, request);
    return result;
}

uint64_t report_result_log_index(const struct report_result *result)
{
    return result->summary.log_index;
}

size_t report_result_bytes(const struct report_result *result)
{
    return sizeof *result + result->selection.capacity + ranking_bytes(&result->rows) +
           result->summary.day_count * sizeof(struct report_day) +
           ranking_bytes(&result->low_stock) +
           result->summary.warehouses.count * sizeof(struct report_warehouse);
}

void report_result_free(struct report_result *result)
{
    if (result != NULL) {
        buffer_free(&result->selection);
        report_free(&result->summary);
        ranking_clear(&result->rows);
        ranking_clear(&result->low_stock);
        buffer_free(&result->abc.sales);
        free(result);
    }
}
