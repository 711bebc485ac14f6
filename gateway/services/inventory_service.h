/*
 * inventory_service.h - the methods of inventory.InventoryService, by what they do. Their table
 * stands in inventory_service.c, what each means in the .proto file.
 */
#ifndef GATEWAY_SERVICES_INVENTORY_SERVICE_H
#define GATEWAY_SERVICES_INVENTORY_SERVICE_H

#include "job.h"
#include "proto/inventory_service.pb-c.h"

typedef void inventory_method(struct job *job, const void *input);

/* inventory_stocks.c: how much is there */
inventory_method inventory_get_inventory, inventory_batch_get_inventory;
inventory_method inventory_inv_detail, inventory_batch_inv_detail;
inventory_method inventory_get_stock;

/* inventory_changes.c: other numbers, without an order */
inventory_method inventory_set_inventory, inventory_add_inventory, inventory_reduce_inventory;
inventory_method inventory_set_inv, inventory_add_stock, inventory_adjust_stock;
inventory_method inventory_set_stock, inventory_decrement_stock;

/* inventory_orders.c: locked, then sold or given back */
inventory_method inventory_lock_inventory, inventory_unlock_inventory;
inventory_method inventory_confirm_inventory_reduce, inventory_mark_paid;
inventory_method inventory_lock, inventory_sell, inventory_reback;
inventory_method inventory_lock_stock;
inventory_method inventory_get_reservation_status;

/* inventory_warehouses.c */
inventory_method inventory_create_warehouse, inventory_update_warehouse;
inventory_method inventory_get_warehouse_list;

/* inventory_history.c */
inventory_method inventory_get_inventory_history;

/* ---- what they share ---- */

void inventory_reply_stock(struct job *job, const hf_stock *stock); /* InventoryResponse */
void inventory_reply_count(struct job *job, const hf_stock *stock); /* StockResponse */

/* False, and the job is answered: no warehouse can have this number. */
bool inventory_find_goods(struct job *job, int32_t id, int32_t warehouse, hf_stock_key *key);

#endif
