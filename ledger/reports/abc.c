/*
 * abc.c - ABC classification. A SKU is in class A if the SKUs that outsold it account for less than
 * 80 % of all sales. It is in class B if they account for less than 95 %, and otherwise in class C.
 */
#include "reports/abc.h"

#include <assert.h>
#include <stdlib.h>

static const double percent_before_next_class[REPORT_CLASSES - 1] = {80, 95};

void abc_add(struct abc *abc, struct report_scan *scan, int64_t net_sold)
{
    abc->skus++;
    if (net_sold > 0 && !scan->failed &&
        report_scan_reserve(scan, sizeof net_sold, "SKUs with sales")) {
        abc->selling_skus++;
        buffer_append(&abc->sales, &net_sold, sizeof net_sold);
    }
}

static int compare_descending(const void *a, const void *b)
{
    int64_t first = *(const int64_t *)a;
    int64_t second = *(const int64_t *)b;
    return (first < second) - (first > second);
}

void abc_classify(struct abc *abc, struct report_class classes[REPORT_CLASSES])
{
    int64_t *sales = (void *)abc->sales.data;
    size_t count = (size_t)abc->selling_skus;
    double total = 0;
    if (count > 0) {
        qsort(sales, count, sizeof *sales, compare_descending);
    }
    for (size_t i = 0; i < count; i++) {
        total += (double)sales[i];
    }
    /* Find the lowest sales in class A (k = 0) and in class B (k = 1). Start at the best seller,
     * and add up the sales in `before`. The class ends once that sum reaches the class's
     * percentage of the total. */
    for (int k = 0; k < REPORT_CLASSES - 1; k++) {
        double before = 0;
        abc->minimum[k] = INT64_MAX;
        for (size_t i = 0; i < count && 100 * before < percent_before_next_class[k] * total; i++) {
            abc->minimum[k] = sales[i];
            before += (double)sales[i];
        }
    }
    abc->is_classified = true;
    /* SKUs without net sales are in class C. */
    classes[REPORT_CLASSES - 1].skus = abc->skus - abc->selling_skus;
    for (size_t i = 0; i < count; i++) {
        struct report_class *sum = &classes[abc_class_of(abc, sales[i]) - 'A'];
        sum->skus++;
        report_add(&sum->net_sold, sales[i]);
    }
    buffer_free(&abc->sales);
}

char abc_class_of(const struct abc *abc, int64_t net_sold)
{
    assert(abc->is_classified);
    if (net_sold >= abc->minimum[0]) {
        return 'A';
    }
    if (net_sold >= abc->minimum[1]) {
        return 'B';
    }
    return 'C';
}
