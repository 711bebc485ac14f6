/* warehouse_totals.c - see warehouse_totals.h. */
#include "reports/warehouse_totals.h"

struct report_figures *warehouse_totals_of(struct report_warehouses *table, uint32_t warehouse)
{
    uint32_t at = 0;
    for (uint32_t end = table->count; at < end;) {
        uint32_t middle = at + (end - at) / 2;
        if (table->items[middle].warehouse == warehouse) {
            return &table->items[middle].totals;
        }
        if (table->items[middle].warehouse < warehouse) {
            at = middle + 1;
        } else {
            end = middle;
        }
    }
    if (at == LIMIT_REPORT_ROWS) {
        return NULL;
    }
    if (table->count < LIMIT_REPORT_ROWS) {
        table->count++;
        table->items = memory_realloc(table->items, table->count * sizeof *table->items);
    }
    memmove(table->items + at + 1, table->items + at,
            (table->count - 1 - at) * sizeof *table->items);
    table->items[at] = (struct report_warehouse){.warehouse = warehouse};
    return &table->items[at].totals;
}
