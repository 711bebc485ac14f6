/*
 * replay_plan.c - groups the rows of an order file into invoices, in linear time. Each invoice gets
 * one order line per SKU.
 *
 * A stable counting sort groups the rows by invoice. The quantities of each invoice are then summed
 * per SKU, using a table that maps each SKU to its line in the current invoice.
 */
#include "replay_plan.h"

#include <inttypes.h>
#include <stdlib.h>

#include "base/limits.h"

/* `rows` holds the row indexes, sorted by invoice. ends[i] is the position in `rows` after the last
 * row of invoice i. */
struct grouping {
    uint32_t *rows;
    size_t *ends;
};

static struct grouping group_by_invoice(const struct orders *orders)
{
    struct grouping grouping = {
        .rows = memory_alloc(orders->row_count * sizeof *grouping.rows),
        .ends = memory_zalloc(orders->invoices.count * sizeof *grouping.ends),
    };
    /* `ends` is reused in three steps. First it counts the rows of each invoice. */
    for (size_t i = 0; i < orders->row_count; i++) {
        grouping.ends[orders->rows[i].invoice]++;
    }
    /* Then each count is replaced with the position at which the invoice's rows start. */
    size_t start = 0;
    for (uint32_t i = 0; i < orders->invoices.count; i++) {
        size_t count = grouping.ends[i];
        grouping.ends[i] = start;
        start += count;
    }
    /* Finally each row is placed at its invoice's position, which then advances. That leaves
     * ends[i] at the end of invoice i. */
    for (size_t i = 0; i < orders->row_count; i++) {
        grouping.rows[grouping.ends[orders->rows[i].invoice]++] = (uint32_t)i;
    }
    return grouping;
}

/* The line of a SKU in the current invoice. The entry is valid only if invoice_stamp matches that
 * invoice, so the table never needs clearing. */
struct sku_slot {
    uint32_t invoice_stamp; /* invoice number + 1, so that a zeroed slot matches no invoice */
    size_t line;
};

static bool add_row(struct replay_plan *plan, const struct orders *orders,
                    struct plan_invoice *invoice, struct sku_slot *slot, uint32_t sku,
                    int64_t quantity, struct error *error)
{
    if (slot->invoice_stamp != invoice->invoice + 1) {
        *slot = (struct sku_slot){invoice->invoice + 1, plan->line_count};
        plan->lines[plan->line_count++] = (struct plan_line){.sku = sku};
        invoice->line_count++;
    }
    struct plan_line *line = &plan->lines[slot->line];
    line->quantity += quantity; /* cannot overflow, as both terms are below 2^53 */
    if (line->quantity > LIMIT_QUANTITY) {
        return error_set(error, "invoice %.100s: the total quantity of %.100s exceeds 2^53-1",
                         id_table_text(&orders->invoices, invoice->invoice),
                         id_table_text(&orders->skus, sku));
    }
    return true;
}

static bool has_positive_quantity(const struct orders *orders, const uint32_t *rows,
                                  size_t row_count)
{
    for (size_t i = 0; i < row_count; i++) {
        if (orders->rows[rows[i]].quantity > 0) {
            return true;
        }
    }
    return false;
}

static bool plan_invoice(struct replay_plan *plan, const struct orders *orders, uint32_t number,
                         const uint32_t *rows, size_t row_count, struct sku_slot *slots,
                         struct error *error)
{
    /* An invoice whose id begins with C (for cancellation) is a return. If the id begins with a
     * lowercase c, the invoice is a return only if it has no positive quantity. */
    char first = *id_table_text(&orders->invoices, number);
    struct plan_invoice invoice = {
        .invoice = number,
        .is_return =
            first == 'C' || (first == 'c' && !has_positive_quantity(orders, rows, row_count)),
        .first_line = plan->line_count,
    };
    for (size_t i = 0; i < row_count; i++) {
        const struct order_row *row = &orders->rows[rows[i]];
        int64_t quantity = invoice.is_return ? -row->quantity : row->quantity;
        if (quantity > 0 &&
            !add_row(plan, orders, &invoice, &slots[row->sku], row->sku, quantity, error)) {
            return false;
        }
    }
    if (invoice.line_count == 0) {
        plan->skipped_count++;
        /* The quantities of a return are normally negative. This one has only positive quantities,
         * so it may be an order whose id happens to begin with C. Count it for a warning. */
        if (invoice.is_return && has_positive_quantity(orders, rows, row_count)) {
            if (plan->suspect_return_count == 0) {
                plan->first_suspect_return = number;
            }
            plan->suspect_return_count++;
        }
        return true;
    }
    if (!invoice.is_return && invoice.line_count > LIMIT_LINES) {
        return error_set(error, "invoice %.100s has %" PRIu32 " SKUs; the maximum per order is %d",
                         id_table_text(&orders->invoices, number), invoice.line_count, LIMIT_LINES);
    }
    plan->invoices[plan->invoice_count++] = invoice;
    return true;
}

bool replay_plan_make(struct replay_plan *plan, const struct orders *orders, struct error *error)
{
    *plan = (struct replay_plan){
        .invoices = memory_alloc(orders->invoices.count * sizeof *plan->invoices),
        .lines = memory_alloc(orders->row_count * sizeof *plan->lines),
    };
    struct grouping grouping = group_by_invoice(orders);
    struct sku_slot *slots = memory_zalloc(orders->skus.count * sizeof *slots);
    bool ok = true;
    size_t start = 0;
    for (uint32_t i = 0; ok && i < orders->invoices.count; i++) {
        ok = plan_invoice(plan, orders, i, grouping.rows + start, grouping.ends[i] - start, slots,
                          error);
        start = grouping.ends[i];
    }
    free(slots);
    free(grouping.rows);
    free(grouping.ends);
    if (!ok) {
        replay_plan_free(plan);
    }
    return ok;
}

void replay_plan_free(struct replay_plan *plan)
{
    free(plan->invoices);
    free(plan->lines);
    *plan = (struct replay_plan){0};
}
