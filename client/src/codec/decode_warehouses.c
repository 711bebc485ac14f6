/*
 * decode_warehouses.c - replies that tell of warehouses: see decode.h.
 */
#include "decode.h"
#include "decode_parts.h"
#include "holdfast/v1/ledger.pb-c.h"

static void fill_warehouse(void *item, struct arena *arena, const void *message)
{
    const Holdfast__V1__Warehouse *warehouse = message;
    *(hf_warehouse *)item = (hf_warehouse){
        .warehouse = warehouse->warehouse,
        .name = decode_text(arena, warehouse->name),
        .address = decode_text(arena, warehouse->address),
        .contact = decode_text(arena, warehouse->contact),
        .kind = decode_text(arena, warehouse->kind),
        .enabled = warehouse->enabled,
        .created_at_ms = decode_timestamp_ms(warehouse->created_at),
        .updated_at_ms = decode_timestamp_ms(warehouse->updated_at),
        .last_index = warehouse->last_index,
    };
}

static hf_verdict decode_one(void *list, struct bytes reply, uint32_t attempts, struct error *error)
{
    static const struct list_reply KIND = {&holdfast__v1__get_warehouse_response__descriptor,
                                           "warehouse", sizeof(hf_warehouse), fill_warehouse};
    return decode_list(&KIND, list, reply, attempts, error);
}

static hf_verdict decode_page(void *list, struct bytes reply, uint32_t attempts,
                              struct error *error)
{
    static const struct list_reply KIND = {&holdfast__v1__list_warehouses_response__descriptor,
                                           "warehouses", sizeof(hf_warehouse), fill_warehouse};
    return decode_list(&KIND, list, reply, attempts, error);
}

const struct reply_shape REPLY_WAREHOUSE = {sizeof(hf_warehouse_list), true, decode_one,
                                            decode_fail_list, .says_resent = false};
const struct reply_shape REPLY_WAREHOUSE_PAGE = {sizeof(hf_warehouse_list), true, decode_page,
                                                 decode_fail_list, .says_resent = false};
