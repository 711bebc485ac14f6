/* cut_off.h - the option --cut-off, and the remark that says whether a report is final. */
#ifndef CLUSTER_CUT_OFF_H
#define CLUSTER_CUT_OFF_H

#include "report_pages.h"

#define REPORT_CUT_OFF_OPTION                                                                      \
    DURATION_OPTION("cut-off", &report_options.request.cut_off_ms, 1,                              \
                    LIMIT_REPORT_DAYS *INT64_C(86400000),                                          \
                    "With --by occurred: count a change at most this long before it was booked, "  \
                    "so that a period becomes final, such as 5d",                                  \
                    .needs_unit = true)

/* What keeps figures from being final. */
struct finality {
    int64_t final_ms; /* when the cut-off passes; 0 if it has passed */
    uint64_t provisional_levels;
    bool lacks_transit;
};

/* Returns false after reporting a usage error. */
[[nodiscard]] bool cut_off_check(struct cli *cli);
/* Without a cut-off, nothing is final. */
bool cut_off_is_final(struct finality finality);
/* Prints the cut-off, and whether the report is final. Prints nothing without a cut-off. */
void cut_off_print(struct report_output *output, struct finality finality);

#endif
