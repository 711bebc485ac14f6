/*
 * inventory_service.h - the handlers of inventory.InventoryService, grouped by source file. The
 * method table is in inventory_service.c, and the .proto file documents each method.
 */
#ifndef GATEWAY_SERVICES_INVENTORY_SERVICE_H
#define GATEWAY_SERVICES_INVENTORY_SERVICE_H

#include "job.h"
#include "proto/inventory_service.pb-c.h"

typedef void inventory_method(struct job *job, const void *input);

/* inventory_stocks.c: reading stock levels */
inventory_method inventory_get_inventory, inventory_batch_get_inventory;
inventory_method inventory_inv_detail, inventory_batch_inv_detail;
inventory_method inventory_get_stock;

/* inventory_changes.c: setting and adjusting stock levels */
inventory_method inventory_set_inventory, inventory_add_inventory, inventory_reduce_inventory;
inventory_method inventory_set_inv, inventory_add_stock, inventory_adjust_stock;
inventory_method inventory_set_stock, inventory_decrement_stock;

/* inventory_orders.c: locking stock for an order, then selling or releasing it */
inventory_method inventory_lock_inventory, inventory_unlock_inventory;
inventory_method inventory_confirm_inventory_reduce, inventory_mark_paid;
inventory_method inventory_lock, inventory_sell, inventory_reback;
inventory_method inventory_lock_stock, inventory_lock_order;
inventory_method inventory_get_reservation_status;

/* inventory_warehouses.c */
inventory_method inventory_create_warehouse, inventory_update_warehouse;
inventory_method inventory_get_warehouse_list;

/* inventory_history.c */
inventory_method inventory_get_inventory_history;

/* ---- shared helpers ---- */

/* Replies with an InventoryResponse. */
void inventory_reply_stock(struct job *job, const hf_stock *stock);
/* Replies with a StockResponse. */
void inventory_reply_count(struct job *job, const hf_stock *stock);

/* Builds the stock key for a goods id and a warehouse id. Fails the job and returns false if the
 * warehouse id is negative. */
bool inventory_make_stock_key(struct job *job, int32_t id, int32_t warehouse, hf_stock_key *key);

#endif
