/*
 * result.c - divides the rows of a computed report into pages. A cursor (page token) records where
 * the next page starts. A result can be cached, so that later pages need no new scan of the ledger.
 */
#include "reports/result.h"

#include <stdlib.h>

#include "base/codec.h"
#include "reports/period.h"

enum { LOW_STOCK_ROWS = 20 };

/* Encodes the request's "selection": the fields, other than the period, that determine the rows. A
 * cached result is reused only for an equal selection. The warehouse and the SKU prefix must be
 * included, because otherwise a user could receive cached rows that the user may not read. */
static void write_selection(struct buffer *out, const struct report_request *request)
{
    write_u8(out, report_sort_code(request));
    write_u32(out, request->warehouse);
    write_bytes16(out, request->sku_prefix);
    write_u8(out, (uint8_t)request->abc_class);
    write_i64(out, request->lead_time_ms);
    buffer_append(out, &request->service_level, sizeof request->service_level);
    write_u8(out, request->keep_safety_stock);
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
           (!result->rows.is_truncated || result->rows.count - first >= report_page_rows(request));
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
    *page = ranking_rows(&result->rows, first, report_page_rows(request));
    for (uint32_t i = 0; i < page->count && result->abc.is_classified; i++) {
        struct report_row *row = &page->items[i];
        row->abc_class = abc_class_of(&result->abc, report_net_sold(&row->figures));
    }
    if (result->rows.is_truncated || first + page->count < result->rows.count) {
        assert(page->count > 0);
        const struct report_cursor cursor = {
            .log_index = result->is_named_in_cursors ? report->log_index : UINT64_MAX,
            .since_ms = report->since_ms,
            .until_ms = report->until_ms,
            .booked_until_ms = result->booked_until_ms,
            .after = page->items[page->count - 1].key};
        report_cursor_write(&report->next_cursor, request, &cursor);
    }
}

/* ---- the result ---- */

struct report_result *report_result_new(const struct report_request *request)
{
    struct report_result *result = memory_alloc(sizeof *result);
    *result = (struct report_result){
        .requested_since_ms = request->since_ms,
        .requested_until_ms = request->until_ms,
        .summary = {.log_index = request->log_index, .by_occurred = report_is_by_occurred(request)},
        .rows.min_rows = report_page_rows(request),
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
