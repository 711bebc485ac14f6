/*
 * count_record.c - encodes and decodes stock counts and their lines. record.c has the general rules
 * and explains the notation. The fields are described in struct count_record and struct count_line.
 *
 *   count     warehouse u32, state u8, flags u8 (1: strict, 2: whole, 4: observes), opened i64,
 *             opened_index u64, opened_sub u32, closed, purge i64, lines, counted, posted u32,
 *             actor, reason, waiting_from, lines_from
 *
 *   line      state u8 (0: to be counted, 1: counted, 2: posted)
 *             if state is not 0: counted, expected i64, version u64, counted_ms i64, actor
 *   format 2  format 1, then from (index i64, sub u32), until i64. `expected` may be negative.
 *   format 3  format 2, then contributors
 *   format 4  a line that was counted by lot: format 3, then the list of lots. Both lists may
 *             be empty.
 */
#include "ledger/record.h"
#include "record_parts.h"
#include "records/stock_parts.h"

enum { COUNT_STRICT = 1, COUNT_WHOLE = 2, COUNT_OBSERVES = 4 };

void count_record_encode(struct buffer *out, const struct count_record *count)
{
    write_u8(out, RECORD_FORMAT);
    write_u32(out, count->warehouse);
    write_u8(out, (uint8_t)count->state);
    write_u8(out, (uint8_t)((count->strict ? COUNT_STRICT : 0) | (count->whole ? COUNT_WHOLE : 0) |
                            (count->observes ? COUNT_OBSERVES : 0)));
    write_i64(out, count->opened_ms);
    write_u64(out, count->opened_index);
    write_u32(out, count->opened_sub);
    write_i64(out, count->closed_ms);
    write_i64(out, count->purge_ms);
    write_u32(out, count->totals.lines);
    write_u32(out, count->totals.counted);
    write_u32(out, count->totals.posted);
    write_bytes16(out, count->actor);
    write_bytes16(out, count->reason);
    write_bytes16(out, count->waiting_from);
    write_bytes16(out, count->lines_from);
}

bool count_record_decode(struct bytes value, struct count_record *count, struct error *error)
{
    struct reader in = reader_of(value);
    *count = (struct count_record){0};
    if (!read_format(&in, "count", error)) {
        return false;
    }
    count->warehouse = read_u32(&in);
    count->state = (enum count_state)read_enum(&in, COUNT_OPEN, COUNT_CANCELLED);
    uint8_t flags = read_enum(&in, 0, COUNT_STRICT | COUNT_WHOLE | COUNT_OBSERVES);
    count->observes = (flags & COUNT_OBSERVES) != 0;
    count->strict = (flags & COUNT_STRICT) != 0;
    count->whole = (flags & COUNT_WHOLE) != 0;
    count->opened_ms = read_time(&in);
    count->opened_index = read_u64(&in);
    count->opened_sub = read_u32(&in);
    count->closed_ms = read_time(&in);
    count->purge_ms = read_time(&in);
    count->totals.lines = read_u32(&in);
    count->totals.counted = read_u32(&in);
    count->totals.posted = read_u32(&in);
    count->actor = read_bytes16(&in);
    count->reason = read_bytes16(&in);
    count->waiting_from = read_bytes16(&in);
    count->lines_from = read_bytes16(&in);
    in.failed = in.failed || count->warehouse == 0 || count->waiting_from.len > LIMIT_ID_BYTES ||
                count->lines_from.len > LIMIT_ID_BYTES ||
                count->totals.counted > count->totals.lines ||
                count->totals.posted > count->totals.counted;
    return read_end(&in, "count", error);
}

enum { LINE_TO_COUNT, LINE_COUNTED, LINE_POSTED };

#define OBSERVATION_FORMAT  2
#define CONTRIBUTORS_FORMAT 3
#define LOTS_FORMAT         4

static uint8_t line_format(const struct count_line *line)
{
    if (line->is_by_lot) {
        return LOTS_FORMAT;
    }
    if (line->contributors.len != 0) {
        return CONTRIBUTORS_FORMAT;
    }
    return line->from.index != 0 ? OBSERVATION_FORMAT : RECORD_FORMAT;
}

static struct bytes read_contributors(struct reader *in)
{
    struct bytes contributors = read_bytes16(in);
    struct reader names = reader_of(contributors);
    while (reader_left(&names) > 0 && !names.failed) {
        (void)read_bytes16(&names);
    }
    in->failed = in->failed || names.failed;
    return contributors;
}

void count_line_encode(struct buffer *out, const struct count_line *line)
{
    write_u8(out, line_format(line));
    write_u8(out, !line->is_counted ? LINE_TO_COUNT : line->is_posted ? LINE_POSTED : LINE_COUNTED);
    if (line->is_counted) {
        write_i64(out, line->counted);
        write_i64(out, line->expected);
        write_u64(out, line->version);
        write_i64(out, line->counted_ms);
        write_bytes16(out, line->actor);
    }
    if (line->from.index != 0) {
        write_row_link(out, line->from);
        write_i64(out, line->until_ms);
    }
    if (line_format(line) >= CONTRIBUTORS_FORMAT) {
        write_bytes16(out, line->contributors);
    }
    if (line->is_by_lot) {
        write_bytes16(out, line->lots);
    }
}

bool count_line_decode(struct bytes value, struct count_line *line, struct error *error)
{
    struct reader in = reader_of(value);
    *line = (struct count_line){0};
    uint8_t format = read_format_up_to(&in, "count line", LOTS_FORMAT, error);
    if (format == 0) {
        return false;
    }
    uint8_t state = read_enum(&in, LINE_TO_COUNT, LINE_POSTED);
    line->is_counted = state != LINE_TO_COUNT;
    line->is_posted = state == LINE_POSTED;
    if (line->is_counted) {
        line->counted = read_quantity(&in);
        line->expected = format >= OBSERVATION_FORMAT ? read_i64(&in) : read_quantity(&in);
        line->version = read_u64(&in);
        line->counted_ms = read_time(&in);
        line->actor = read_bytes16(&in);
    }
    if (format >= OBSERVATION_FORMAT) {
        line->from = read_row_link(&in);
        line->until_ms = read_time(&in);
        /* From format 2 on, `expected` may be negative or exceed LIMIT_QUANTITY, so it has its own
         * bound. */
        in.failed = in.failed || line->expected < -2 * LIMIT_EXPECTED ||
                    line->expected > 2 * LIMIT_EXPECTED;
    }
    if (format >= CONTRIBUTORS_FORMAT) {
        line->contributors = read_contributors(&in);
    }
    if (format == LOTS_FORMAT) {
        line->is_by_lot = true;
        line->lots = read_lot_list(&in);
    }
    in.failed = in.failed || line_format(line) != format;
    return read_end(&in, "count line", error);
}
