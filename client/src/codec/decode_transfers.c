/*
 * decode_transfers.c - replies that tell of transfers on their way: see decode.h.
 */
#include "decode.h"
#include "decode_parts.h"
#include "holdfast/v1/ledger.pb-c.h"

static void fill_transfer(void *item, struct arena *arena, const void *message)
{
    const Holdfast__V1__TransferOnItsWay *transfer = message;
    hf_line *lines = arena_zalloc_array(arena, transfer->n_lines, sizeof(*lines));
    for (size_t i = 0; i < transfer->n_lines; i++) {
        const Holdfast__V1__Line *line = transfer->lines[i];
        lines[i] = (hf_line){decode_text(arena, line->sku), line->warehouse, line->quantity};
    }
    *(hf_transfer *)item = (hf_transfer){
        .transfer_id = decode_text(arena, transfer->transfer_id),
        .to_warehouse = transfer->to_warehouse,
        .from_outside = transfer->from_outside,
        .created_at_ms = decode_timestamp_ms(transfer->created_at),
        .expected_at_ms = decode_timestamp_ms(transfer->expected_at),
        .actor = decode_text(arena, transfer->actor),
        .reason = decode_text(arena, transfer->reason),
        .line_count = transfer->line_count,
        .lines = transfer->n_lines > 0 ? lines : NULL,
    };
}

static hf_verdict decode_one(void *list, struct bytes reply, uint32_t attempts, struct error *error)
{
    static const struct list_reply KIND = {&holdfast__v1__get_transfer_response__descriptor,
                                           "transfer", sizeof(hf_transfer), fill_transfer};
    return decode_list(&KIND, list, reply, attempts, error);
}

static hf_verdict decode_page(void *list, struct bytes reply, uint32_t attempts,
                              struct error *error)
{
    static const struct list_reply KIND = {&holdfast__v1__list_transfers_response__descriptor,
                                           "transfers", sizeof(hf_transfer), fill_transfer};
    return decode_list(&KIND, list, reply, attempts, error);
}

const struct reply_shape REPLY_TRANSFER = {sizeof(hf_transfer_list), true, decode_one,
                                           decode_fail_list, .says_resent = false};
const struct reply_shape REPLY_TRANSFER_PAGE = {sizeof(hf_transfer_list), true, decode_page,
                                                decode_fail_list, .says_resent = false};
