/* shelf_service.h - the handlers and helpers that the source files of shelf.Inventory share. */
#ifndef GATEWAY_SERVICES_SHELF_SERVICE_H
#define GATEWAY_SERVICES_SHELF_SERVICE_H

#include "proto/shelf_service.pb-c.h"
#include "shop_values.h"

struct shelf_stock {
    Shelf__Stock stock;
    Google__Protobuf__Timestamp created_at;
    Google__Protobuf__Timestamp updated_at;
};

void shelf_fill_stock(struct job *job, const hf_stock *from, struct shelf_stock *out);
void shelf_reply_stock(struct job *job, const hf_stock *stock);

/* shelf_orders.c */
void shelf_reserve(struct job *job, const void *input);
void shelf_release(struct job *job, const void *input);
void shelf_deduct(struct job *job, const void *input);
void shelf_mark_paid(struct job *job, const void *input);
void shelf_cleanup_expired(struct job *job, const void *input);

/* shelf_lists.c */
void shelf_list(struct job *job, const void *input);
void shelf_list_low(struct job *job, const void *input);
void shelf_list_logs(struct job *job, const void *input);

#endif
