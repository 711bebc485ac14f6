/*
 * decode_adjustments.c - the reply that tells what awaits approval: see decode.h.
 */
#include "decode.h"
#include "decode_parts.h"
#include "holdfast/v1/ledger.pb-c.h"

static void fill_adjustment(void *item, struct arena *arena, const void *message)
{
    const Holdfast__V1__WaitingAdjustment *adjustment = message;
    *(hf_adjustment *)item = (hf_adjustment){
        .adjustment = adjustment->adjustment,
        .sku = decode_text(arena, adjustment->sku),
        .warehouse = adjustment->warehouse,
        .set = adjustment->set,
        .change = adjustment->change,
        .on_hand = adjustment->on_hand,
        .actor = decode_text(arena, adjustment->actor),
        .reason = decode_text(arena, adjustment->reason),
        .remark = decode_text(arena, adjustment->remark),
        .asked_at_ms = decode_timestamp_ms(adjustment->asked_at),
        .ends_at_ms = decode_timestamp_ms(adjustment->ends_at),
        .request_id = decode_text(arena, adjustment->request_id),
        .force = adjustment->force,
    };
}

static hf_verdict decode_page(void *list, struct bytes reply, uint32_t attempts,
                              struct error *error)
{
    static const struct list_reply KIND = {
        &holdfast__v1__list_waiting_adjustments_response__descriptor, "adjustments",
        sizeof(hf_adjustment), fill_adjustment};
    return decode_list(&KIND, list, reply, attempts, error);
}

const struct reply_shape REPLY_ADJUSTMENT_PAGE = {sizeof(hf_adjustment_list), true, decode_page,
                                                  decode_fail_list, .says_resent = false};
