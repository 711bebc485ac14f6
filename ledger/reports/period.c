/* period.c - see period.h. */
#include "reports/period.h"

#include <math.h>

#include "base/codec.h"

/* The first byte of a report's cursor. */
enum { REPORT_CURSOR = 'r' };
enum { DEFAULT_DAYS = 30, DEFAULT_REORDER_WEEKS = 26 };

void report_cursor_write(struct buffer *out, const struct report_request *request,
                         const struct report_cursor *cursor)
{
    uint64_t rank_bits;
    memcpy(&rank_bits, &cursor->after.rank, sizeof rank_bits);
    write_u8(out, REPORT_CURSOR);
    write_u8(out, report_sort_code(request));
    write_i64(out, cursor->since_ms);
    write_i64(out, cursor->until_ms);
    write_u64(out, rank_bits);
    write_u32(out, cursor->after.warehouse);
    write_bytes16(out, report_key_id(&cursor->after));
    if (report_is_by_occurred(request)) {
        write_i64(out, cursor->booked_until_ms);
    }
    if (request->cut_off_ms != 0) {
        write_i64(out, request->cut_off_ms);
        write_u8(out, cursor->has_cut_off_passed);
    }
    if (cursor->log_index != UINT64_MAX) {
        write_u64(out, cursor->log_index);
    }
}

bool report_cursor_read(const struct report_request *request, struct report_cursor *cursor)
{
    struct report_key *after = &cursor->after;
    struct reader in = reader_of(request->cursor);
    bool matches_request =
        read_u8(&in) == REPORT_CURSOR && read_u8(&in) == report_sort_code(request);
    cursor->since_ms = read_i64(&in);
    cursor->until_ms = read_i64(&in);
    uint64_t rank_bits = read_u64(&in);
    memcpy(&after->rank, &rank_bits, sizeof rank_bits);
    after->warehouse = read_u32(&in);
    struct bytes id = read_bytes16(&in);
    cursor->booked_until_ms = report_is_by_occurred(request) ? read_i64(&in) : 0;
    if (request->cut_off_ms != 0) {
        matches_request = read_i64(&in) == request->cut_off_ms && matches_request;
        cursor->has_cut_off_passed = read_u8(&in) != 0;
    }
    cursor->log_index = reader_left(&in) > 0 ? read_u64(&in) : UINT64_MAX;
    if (!matches_request || !reader_finished(&in) || id.len == 0 || id.len > LIMIT_ID_BYTES ||
        !isfinite(after->rank) || cursor->since_ms < 0 || cursor->until_ms > LIMIT_DUE_MS) {
        return false;
    }
    after->id_len = (uint8_t)id.len;
    memcpy(after->id, id.data, id.len);
    return true;
}

static struct report_cursor first_cursor(const struct report_request *request)
{
    int64_t default_period_ms = request->kind == REPORT_REORDER
                                    ? DEFAULT_REORDER_WEEKS * REPORT_WEEK_MS
                                    : DEFAULT_DAYS * SETTING_DAY_MS;
    bool ends_now = request->until_ms == 0 || request->until_ms > request->now_ms;
    struct report_cursor cursor = {
        .log_index = request->log_index != 0 ? request->log_index : UINT64_MAX,
        .since_ms = request->since_ms,
        /* until_ms is exclusive, so a period that includes now_ms ends at now_ms + 1. */
        .until_ms = ends_now ? request->now_ms + 1 : request->until_ms,
        .booked_until_ms = report_is_by_occurred(request) ? request->now_ms + 1 : 0,
    };
    if (cursor.since_ms == 0 && cursor.until_ms > default_period_ms) {
        cursor.since_ms = cursor.until_ms - default_period_ms;
    }
    cursor.has_cut_off_passed = request->state_ms >= report_final_ms(request, &cursor);
    return cursor;
}

bool report_resolve_period(const struct report_request *request, struct report_cursor *cursor,
                           struct error *error)
{
    *cursor = first_cursor(request);
    if (request->cursor.len > 0 && !report_cursor_read(request, cursor)) {
        return error_refuse(
            error, ERROR_ARGUMENT,
            "invalid page token for this report; omit it to start from the first page");
    }
    if (cursor->since_ms >= cursor->until_ms) {
        return error_refuse(error, ERROR_ARGUMENT,
                            "the period is empty: since must be earlier than until, and than now");
    }
    return cursor->until_ms - cursor->since_ms <= LIMIT_REPORT_DAYS * SETTING_DAY_MS ||
           error_refuse(error, ERROR_ARGUMENT,
                        "the period is longer than %d days; choose a later start",
                        LIMIT_REPORT_DAYS);
}
