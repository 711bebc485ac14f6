/*
 * scope_warehouses.c - keeps order commands from creating warehouses.
 *
 * Two order commands create a stock level if it is missing: a return with a destination, and a
 * forced sale. With a wrong warehouse number, they would book units in a warehouse where nobody
 * looks for them.
 *
 * There is no complete list of warehouses, because registration is optional and stock levels are
 * not indexed by warehouse. A warehouse is taken to exist in any of these cases:
 * - It is the default warehouse.
 * - One of the caller's grants names it.
 * - It is registered.
 * - A scan finds a stock level in it before the call has read LIMIT_SCOPE_RECORDS records.
 */
#include "scope.h"

struct search {
    struct scope_call *call;
    uint32_t warehouse;
    bool found;
};

static bool visit_stock(void *context, struct bytes, uint32_t, const struct stock_record *,
                        struct bytes)
{
    struct search *search = context;
    search->found = true;
    return false;
}

static bool scan_warehouse(struct search *search, struct error *error)
{
    const struct ledger_level_filter filter = {.warehouse = search->warehouse};
    uint32_t budget = (uint32_t)(LIMIT_SCOPE_RECORDS - search->call->records_read);
    struct buffer rest = {0};
    bool ok = ledger_find_stock(search->call->ledger, filter, bytes_of(NULL, 0), &budget,
                                visit_stock, search, &rest, error);
    search->call->records_read = LIMIT_SCOPE_RECORDS - budget;
    buffer_free(&rest);
    return ok;
}

static bool is_granted(const struct caller *caller, uint32_t warehouse)
{
    for (size_t i = 0; i < caller->grant_count; i++) {
        if (caller->grants[i].warehouse == warehouse) {
            return true;
        }
    }
    return false;
}

/* Sets search->found if the warehouse exists. Tries the SKU's own stock level, then the warehouse
 * record, and then a scan of the stock levels while the call may still read records. Returns false
 * on a storage error. */
static bool find_warehouse(struct search *search, struct bytes sku)
{
    struct ledger *ledger = search->call->ledger;
    struct warehouse_record record;
    struct stock_record stock;
    struct error why;
    if (!ledger_get_stock(ledger, sku, search->warehouse, &stock, &search->found, &why)) {
        return false;
    }
    if (!search->found &&
        !ledger_get_warehouse(ledger, search->warehouse, &record, &search->found, &why)) {
        return false;
    }
    /* The scan runs only if the warehouse has not been found and the call may still read
     * records. */
    return search->found || search->call->records_read >= LIMIT_SCOPE_RECORDS ||
           scan_warehouse(search, &why);
}

enum scope_answer scope_existing_warehouse(struct scope_call *call, struct bytes sku,
                                           uint32_t warehouse, struct error *error)
{
    struct search search = {.call = call, .warehouse = warehouse};
    /* ledger_warehouse(0) is the default warehouse, which always exists. */
    if (warehouse == ledger_warehouse(0) || warehouse == call->known_warehouse ||
        is_granted(call->caller, warehouse) ||
        caller_may_touch(call->caller, NEED_STOCK, sku, warehouse)) {
        return SCOPE_WITHIN;
    }
    if (call->ledger == NULL || !find_warehouse(&search, sku)) {
        return scope_unavailable(error);
    }
    if (!search.found) {
        error_set(
            error,
            "warehouse %u is unknown, and creating a warehouse requires the role stock. Check "
            "the number, or have the warehouse registered with `holdfast warehouse put %u`",
            warehouse, warehouse);
        return SCOPE_OUTSIDE;
    }
    call->known_warehouse = warehouse;
    return SCOPE_WITHIN;
}
