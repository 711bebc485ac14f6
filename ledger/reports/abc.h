/*
 * abc.h - divides SKUs into the classes A, B and C by their net sales.
 */
#ifndef LEDGER_REPORTS_ABC_H
#define LEDGER_REPORTS_ABC_H

#include "reports/scan.h"

/* Zero-initialize before use. */
struct abc {
    uint64_t skus;
    uint64_t selling_skus;
    struct buffer sales; /* a histogram of the net sales, until abc_classify */
    size_t merged_bytes; /* the size of `sales` when its equal values were last merged */
    bool is_classified;
    int64_t minimum[REPORT_CLASSES - 1]; /* the lowest net sales in class A, and in class B */
};

/* Adds one SKU's net sales. Fails the scan if there are more than REPORT_MAX_RECORDS distinct
 * values. */
void abc_add(struct abc *abc, struct report_scan *scan, int64_t net_sold);
/* Computes the class boundaries and totals, after the last abc_add. */
void abc_classify(struct abc *abc, struct report_class classes[REPORT_CLASSES]);
char abc_class_of(const struct abc *abc, int64_t net_sold);

#endif
