/*
 * time_record.c - encodes and decodes the time record, and converts times (see time_record.h). The
 * record lists the forward jumps and the rewinds of the ledger's clock. Other records hold "stored
 * time", which never decreases. Applying all rewinds to a stored time gives ledger time.
 *
 * The encoding is:
 *
 *   time  uncounted, delayed, delayed_at, delayed_from, born, oldest_request, accepted_lead i64
 *         jump count u8, then for each jump: from i64, to i64, confirmed u8
 *         rewind count u8, then for each rewind: pivot, gap_end, by, to i64
 */
#include "records/time_record.h"

#include "records/record_parts.h"

void time_record_encode(struct buffer *out, const struct time_record *record)
{
    write_u8(out, RECORD_FORMAT);
    write_i64(out, record->uncounted_ms);
    write_i64(out, record->delayed_ms);
    write_i64(out, record->delayed_at_ms);
    write_i64(out, record->delayed_from_ms);
    write_i64(out, record->born_ms);
    write_i64(out, record->oldest_request_ms);
    write_i64(out, record->accepted_lead_ms);
    write_u8(out, (uint8_t)record->jump_count);
    for (uint32_t i = 0; i < record->jump_count; i++) {
        write_i64(out, record->jumps[i].from_ms);
        write_i64(out, record->jumps[i].to_ms);
        write_u8(out, record->jumps[i].is_confirmed);
    }
    write_u8(out, (uint8_t)record->rewind_count);
    for (uint32_t i = 0; i < record->rewind_count; i++) {
        write_i64(out, record->rewinds[i].pivot_ms);
        write_i64(out, record->rewinds[i].gap_end_ms);
        write_i64(out, record->rewinds[i].by_ms);
        write_i64(out, record->rewinds[i].to_ms);
    }
}

static void read_jumps(struct reader *in, struct time_record *record)
{
    int64_t last_ms = 0;
    record->jump_count = read_enum(in, 0, LIMIT_TIME_JUMPS);
    for (uint32_t i = 0; i < record->jump_count; i++) {
        struct time_jump *jump = &record->jumps[i];
        jump->from_ms = read_within(in, LIMIT_TIME_MS);
        jump->to_ms = read_within(in, LIMIT_TIME_MS);
        jump->is_confirmed = read_flag(in);
        in->failed = in->failed || jump->from_ms < last_ms || jump->to_ms < jump->from_ms;
        last_ms = jump->to_ms;
    }
}

static void read_rewinds(struct reader *in, struct time_record *record)
{
    record->rewind_count = read_enum(in, 0, LIMIT_TIME_REWINDS);
    for (uint32_t i = 0; i < record->rewind_count; i++) {
        struct time_rewind *rewind = &record->rewinds[i];
        rewind->pivot_ms = read_within(in, LIMIT_TIME_MS);
        rewind->gap_end_ms = read_within(in, LIMIT_TIME_MS);
        rewind->by_ms = read_within(in, LIMIT_TIME_MS - record->rewound_ms);
        rewind->to_ms = read_within(in, LIMIT_TIME_MS);
        record->rewound_ms += rewind->by_ms;
        in->failed = in->failed || rewind->pivot_ms <= NEVER_OBSERVED_MS ||
                     rewind->pivot_ms > rewind->gap_end_ms || rewind->gap_end_ms > rewind->to_ms ||
                     rewind->by_ms == 0;
    }
}

bool time_record_decode(struct bytes value, struct time_record *record, struct error *error)
{
    struct reader in = reader_of(value);
    *record = (struct time_record){0};
    if (!read_format(&in, "time", error)) {
        return false;
    }
    record->uncounted_ms = read_within(&in, LIMIT_TIME_MS);
    record->delayed_ms = read_within(&in, LIMIT_TIME_MS);
    record->delayed_at_ms = read_within(&in, LIMIT_TIME_MS);
    record->delayed_from_ms = read_within(&in, LIMIT_TIME_MS);
    record->born_ms = read_within(&in, LIMIT_TIME_MS);
    record->oldest_request_ms = read_time(&in);
    record->accepted_lead_ms = read_within(&in, LIMIT_TIME_MS);
    read_jumps(&in, record);
    read_rewinds(&in, record);
    return read_end(&in, "time", error);
}

int64_t time_after_rewind(const struct time_rewind *rewind, int64_t time_ms)
{
    /* A rewind corrects a clock that had run ahead (see struct time_rewind). Times before
     * gap_end_ms were correct, and stay unchanged. Later times are set back by by_ms, but never to
     * before pivot_ms. */
    if (time_ms < rewind->gap_end_ms) {
        return time_ms;
    }
    return time_ms - rewind->by_ms > rewind->pivot_ms ? time_ms - rewind->by_ms : rewind->pivot_ms;
}

int64_t time_from_stored(const struct time_record *record, int64_t stored_ms)
{
    for (uint32_t i = 0; i < record->rewind_count; i++) {
        stored_ms = time_after_rewind(&record->rewinds[i], stored_ms);
    }
    return stored_ms;
}

/* The inverse of time_from_stored: undoes the rewinds, newest first. A rewind's by_ms is added
 * only if time_after_rewind would subtract it again. For that, the time must be at or after
 * pivot_ms, and the sum must be at or after gap_end_ms. The additions never raise a time above
 * LIMIT_TIME_MS. */
int64_t time_to_stored(const struct time_record *record, int64_t time_ms)
{
    int64_t max_ms = time_ms > LIMIT_TIME_MS ? time_ms : LIMIT_TIME_MS;
    for (uint32_t i = record->rewind_count; i-- > 0;) {
        const struct time_rewind *rewind = &record->rewinds[i];
        if (time_ms >= rewind->pivot_ms && time_ms + rewind->by_ms >= rewind->gap_end_ms) {
            time_ms += rewind->by_ms;
        }
    }
    return time_ms < max_ms ? time_ms : max_ms;
}
