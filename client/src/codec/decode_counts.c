/*
 * decode_counts.c - replies that tell of stocktakings: see decode.h.
 */
#include "decode.h"
#include "decode_parts.h"
#include "holdfast/v1/ledger.pb-c.h"

hf_count_totals decode_count_totals(const Holdfast__V1__CountTotals *totals)
{
    return totals == NULL ? (hf_count_totals){0}
                          : (hf_count_totals){.lines = totals->lines,
                                              .counted = totals->counted,
                                              .posted = totals->posted};
}

static void fill_count(void *item, struct arena *arena, const void *message)
{
    const Holdfast__V1__Count *count = message;
    *(hf_count *)item = (hf_count){
        .count_id = decode_text(arena, count->count_id),
        .warehouse = count->warehouse,
        .state = (hf_count_state)count->state,
        .strict = count->strict,
        .whole = count->whole,
        .opened_at_ms = decode_timestamp_ms(count->opened_at),
        .closed_at_ms = decode_timestamp_ms(count->closed_at),
        .actor = decode_text(arena, count->actor),
        .reason = decode_text(arena, count->reason),
        .totals = decode_count_totals(count->totals),
    };
}

static void fill_line(void *item, struct arena *arena, const void *message)
{
    const Holdfast__V1__CountedLine *line = message;
    *(hf_counted_line *)item = (hf_counted_line){
        .sku = decode_text(arena, line->sku),
        .expected = line->expected,
        .counted = line->counted,
        .difference = line->difference,
        .counted_at_ms = decode_timestamp_ms(line->counted_at),
        .actor = decode_text(arena, line->actor),
        .posted = line->posted,
        .stale = line->stale,
        .on_hand = line->on_hand,
        .reserved = line->reserved,
    };
}

static hf_verdict decode_one(void *list, struct bytes reply, uint32_t attempts, struct error *error)
{
    static const struct list_reply KIND = {&holdfast__v1__get_count_response__descriptor, "count",
                                           sizeof(hf_count), fill_count};
    return decode_list(&KIND, list, reply, attempts, error);
}

static hf_verdict decode_page(void *list, struct bytes reply, uint32_t attempts,
                              struct error *error)
{
    static const struct list_reply KIND = {&holdfast__v1__list_counts_response__descriptor,
                                           "counts", sizeof(hf_count), fill_count};
    return decode_list(&KIND, list, reply, attempts, error);
}

static hf_verdict decode_lines(void *list, struct bytes reply, uint32_t attempts,
                               struct error *error)
{
    static const struct list_reply KIND = {&holdfast__v1__list_count_lines_response__descriptor,
                                           "lines", sizeof(hf_counted_line), fill_line};
    return decode_list(&KIND, list, reply, attempts, error);
}

const struct reply_shape REPLY_COUNT = {sizeof(hf_count_list), true, decode_one, decode_fail_list,
                                        .says_resent = false};
const struct reply_shape REPLY_COUNT_PAGE = {sizeof(hf_count_list), true, decode_page,
                                             decode_fail_list, .says_resent = false};
const struct reply_shape REPLY_COUNT_LINES = {sizeof(hf_counted_list), true, decode_lines,
                                              decode_fail_list, .says_resent = false};
