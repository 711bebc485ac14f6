/*
 * event_seeds.c - files of rows and messages as shops have them.
 */
#include "seeds.h"

static void write_event(const char *file, const char *body)
{
    struct buffer input = {0};
    buffer_append(&input, file, strlen(file) + 1);
    buffer_append_bytes(&input, bytes_of_string(body));
    write_seed(buffer_bytes(&input));
    buffer_free(&input);
}

void write_seeds(void)
{
    write_seed(
        BYTES_LITERAL("{\"event\": \"OrderCreated\", \"data\": {\"order_id\": 17, \"items\": "
                      "[{\"sku_id\": 1, \"quantity\": 2}, {\"sku\": \"MUG\", \"num\": "
                      "\"3\", \"warehouse_id\": 2}]}}"));
    write_seed(BYTES_LITERAL("{\"type\": \"inventory_lock\", \"id\": \"a-1\", \"orderSn\": "
                             "\"\\u8ba2\", \"goods_id\": 5, \"count\": 1}"));
    write_seed(BYTES_LITERAL("{\"eventName\":\"order-closed\",\"payload\":{\"OrderNo\":\"x\"}}"));
    write_event("OrderPaid = deduct key=order.paid order=reference\n",
                "{\"reference\": \"order-17\"}");
    write_event("# the shop's\nordercreated: hold queue=locks lines=rows sku=article quantity=n "
                "warehouse=site id=nonce\r\nexport order_timeout=ignore\n",
                "{\"event\": \"ORDER_CREATED\", \"order_id\": \"1\", \"rows\": [{\"article\": "
                "\"MUG\", \"n\": 1, \"site\": 3}], \"nonce\": 9}");
    write_event("order.paid = set net-of=confirmed\n",
                "{\"sku\": \"MUG\", \"qty\": 0, \"as_of\": \"2026-11-20T11:05:00+01:00\"}");
    write_event("order.paid = mark as=discard time=at\n",
                "{\"sku\": 1, \"qty\": 1, \"from_condition\": \"damaged\", \"at\": 1795169100}");
    write_event("order.paid = return\n", "{\"order_id\": 1, \"sku\": 1, \"qty\": 1, \"condition\": "
                                         "\"damaged\", \"destination\": 2}");
    write_event("order.paid = 'sell' # at once\n",
                "{\"order_id\": 1, \"sku\": \"MUG\", \"qty\": 1}");
}
