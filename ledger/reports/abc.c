/*
 * abc.c - ABC classification. A SKU is in class A if the SKUs that outsold it account for less than
 * 80 % of all sales. It is in class B if they account for less than 95 %, and otherwise in class C.
 */
#include "reports/abc.h"

#include <assert.h>
#include <stdckdint.h>
#include <stdlib.h>

static const double percent_before_next_class[REPORT_CLASSES - 1] = {80, 95};

enum { MIN_UNMERGED_BYTES = 1024 };

struct sales_bucket {
    int64_t net_sold; /* the net sales that each SKU in this bucket had */
    uint64_t skus;
};

static int compare_descending(const void *a, const void *b)
{
    int64_t first = ((const struct sales_bucket *)a)->net_sold;
    int64_t second = ((const struct sales_bucket *)b)->net_sold;
    return (first < second) - (first > second);
}

/* Sorts the buckets, merges those with equal sales, and returns how many remain. */
static uint32_t merge_buckets(struct abc *abc)
{
    struct sales_bucket *sales = (void *)abc->sales.data;
    size_t count = abc->sales.len / sizeof *sales;
    uint32_t kept = 0;
    if (count > 0) {
        qsort(sales, count, sizeof *sales, compare_descending);
    }
    for (size_t i = 0; i < count; i++) {
        if (kept > 0 && sales[kept - 1].net_sold == sales[i].net_sold) {
            sales[kept - 1].skus += sales[i].skus;
        } else {
            sales[kept++] = sales[i];
        }
    }
    abc->sales.len = kept * sizeof *sales;
    abc->merged_bytes = abc->sales.len;
    return kept;
}

void abc_add(struct abc *abc, struct report_scan *scan, int64_t net_sold)
{
    abc->skus++;
    if (net_sold <= 0 || scan->failed) {
        return;
    }
    const struct sales_bucket bucket = {net_sold, 1};
    abc->selling_skus++;
    buffer_append(&abc->sales, &bucket, sizeof bucket);
    /* To bound memory, merge the buckets whenever the array has doubled since the last merge. The
     * scan fails if too many buckets remain. */
    if (abc->sales.len >= 2 * abc->merged_bytes + MIN_UNMERGED_BYTES) {
        report_scan_limit(scan, merge_buckets(abc), "different sales totals");
    }
}

void abc_classify(struct abc *abc, struct report_class classes[REPORT_CLASSES])
{
    size_t count = merge_buckets(abc);
    const struct sales_bucket *sales = (void *)abc->sales.data;
    double total = 0;
    for (size_t i = 0; i < count; i++) {
        total += (double)sales[i].net_sold * (double)sales[i].skus;
    }
    /* Find the lowest sales in class A (k = 0) and in class B (k = 1). Start at the best seller,
     * and keep a running sum of the sales. The class ends once that sum reaches the class's
     * percentage of the total. */
    for (int k = 0; k < REPORT_CLASSES - 1; k++) {
        double cumulative_sales = 0;
        abc->minimum[k] = INT64_MAX;
        for (size_t i = 0;
             i < count && 100 * cumulative_sales < percent_before_next_class[k] * total; i++) {
            abc->minimum[k] = sales[i].net_sold;
            cumulative_sales += (double)sales[i].net_sold * (double)sales[i].skus;
        }
    }
    abc->is_classified = true;
    /* SKUs without net sales are in class C. */
    classes[REPORT_CLASSES - 1].skus = abc->skus - abc->selling_skus;
    for (size_t i = 0; i < count; i++) {
        struct report_class *sum = &classes[abc_class_of(abc, sales[i].net_sold) - 'A'];
        int64_t units;
        bool overflows = ckd_mul(&units, sales[i].net_sold, sales[i].skus);
        sum->skus += sales[i].skus;
        report_add(&sum->net_sold, overflows ? INT64_MAX : units);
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
