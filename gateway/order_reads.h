/* order_reads.h - blocking reads about orders that libholdfast has no single call for. */
#ifndef GATEWAY_ORDER_READS_H
#define GATEWAY_ORDER_READS_H

#include <holdfast/holdfast.h>

/* Reads the orders concurrently. orders[i] is as from hf_get_order, or NULL if the read was not
 * sent. */
void orders_read_all(hf_client *client, const hf_call_options *options, const char *const *ids,
                     size_t count, hf_order **orders);

/* Sets *is_found if the order's history has a change with this request id. It has none of a command
 * that needs no id. The verdict is negative if the history cannot be read. */
hf_verdict order_find_change(hf_client *client, const hf_call_options *options,
                             const char *order_id, const char *request_id, bool *is_found);

#endif
