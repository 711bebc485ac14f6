/*
 * inventory_service.c - the method table of inventory.InventoryService. In this API, an order locks
 * stock, which is later sold or released.
 */
#include "inventory_service.h"
#include "services.h"

static const struct service_method methods[] = {
    {.name = "GetInventory",
     .handler = inventory_get_inventory,
     .reads = true,
     .may_be_stale = true},
    {.name = "BatchGetInventory",
     .handler = inventory_batch_get_inventory,
     .reads = true,
     .may_be_stale = true},
    {.name = "SetInventory", .handler = inventory_set_inventory},
    {.name = "AddInventory", .handler = inventory_add_inventory},
    {.name = "ReduceInventory", .handler = inventory_reduce_inventory},
    {.name = "LockInventory", .handler = inventory_lock_inventory},
    {.name = "UnlockInventory", .handler = inventory_unlock_inventory},
    {.name = "ConfirmInventoryReduce", .handler = inventory_confirm_inventory_reduce},
    {.name = "MarkPaid", .handler = inventory_mark_paid},
    {.name = "GetInventoryHistory",
     .handler = inventory_get_inventory_history,
     .is_blocking = true,
     .reads = true},

    {.name = "SetInv", .handler = inventory_set_inv, .not_null = "num"},
    {.name = "InvDetail", .handler = inventory_inv_detail, .reads = true, .may_be_stale = true},
    {.name = "BatchInvDetail",
     .handler = inventory_batch_inv_detail,
     .reads = true,
     .may_be_stale = true},
    {.name = "AddStock", .handler = inventory_add_stock},
    {.name = "AdjustStock", .handler = inventory_adjust_stock},
    {.name = "Lock", .handler = inventory_lock},
    {.name = "Sell", .handler = inventory_sell},
    {.name = "Reback", .handler = inventory_reback},
    {.name = "GetReservationStatus",
     .handler = inventory_get_reservation_status,
     .is_blocking = true,
     .reads = true},
    {.name = "CreateWarehouse", .handler = inventory_create_warehouse, .is_blocking = true},
    {.name = "UpdateWarehouse",
     .handler = inventory_update_warehouse,
     .is_blocking = true,
     .not_null = "status"},
    {.name = "GetWarehouseList",
     .handler = inventory_get_warehouse_list,
     .is_blocking = true,
     .reads = true},

    {.name = "SetStock", .handler = inventory_set_stock},
    {.name = "GetStock", .handler = inventory_get_stock, .reads = true, .may_be_stale = true},
    {.name = "DecrementStock", .handler = inventory_decrement_stock},
    {.name = "LockStock", .handler = inventory_lock_stock},
    {.name = "LockOrder", .handler = inventory_lock_order},
};

static const struct rpc_route routes[] = {
    {"POST", "/api/v1/inventory/lock", "/inventory.InventoryService/LockOrder"},
};

const struct service inventory_service = {
    .descriptor = &inventory__inventory_service__descriptor,
    .methods = methods,
    .method_count = sizeof methods / sizeof *methods,
    .routes = routes,
    .route_count = sizeof routes / sizeof *routes,
};
