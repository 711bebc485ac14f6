/* sent_range.c - chooses the entries that an append carries. See sent_range.h. */
#include "sent_range.h"

#include <assert.h>

#include "base/planted.h"

enum sent_range_choice sent_range_choose(const struct sent_range *range, uint64_t term,
                                         uint64_t prev_index, uint64_t match_index,
                                         uint64_t echoed_ms)
{
    if (range->term != term || prev_index < range->prev_index) {
        /* libraft may still be searching for the last common entry. Entry 1 never differs. */
        return prev_index > match_index && prev_index > 1 ? SEND_FEW : SEND_ALL;
    }
    if (prev_index == range->last_index) {
        return SEND_ALL;
    }
    if (prev_index > range->last_index) {
        /* The follower would reject entries after a gap. */
        return prev_index > match_index ? SEND_NONE : SEND_ALL;
    }
    /* On a fast link, a rejection and the probe after it echo the range's own millisecond. */
    bool is_lost = range->is_rejected && range->rejected_ms >= range->sent_ms;
    bool is_in_transit =
        (echoed_ms <= range->sent_ms && !is_lost) || PLANTED(LOST_FRAME_NOT_REPEATED);
    if (!is_in_transit || PLANTED(REPEATED_IN_TRANSIT)) {
        return SEND_ALL;
    }
    return range->is_cut_short || range->is_rejected ? SEND_NONE : SEND_NEW;
}

void sent_range_record(struct sent_range *range, struct sent_range sent)
{
    assert(sent.term != 0 && sent.prev_index < sent.last_index);
    if (range->term == sent.term && range->last_index == sent.prev_index) {
        sent.prev_index = range->prev_index;
    }
    *range = sent;
}
