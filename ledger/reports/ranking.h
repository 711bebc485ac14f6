/*
 * ranking.h - keeps the first rows of an order, from any number of rows in bounded memory.
 */
#ifndef LEDGER_REPORTS_RANKING_H
#define LEDGER_REPORTS_RANKING_H

#include "ledger/report.h"

/* Set `size`, and `after` to continue an earlier page; the rest starts as 0. */
struct ranking {
    uint32_t size;
    const struct report_key *after;
    uint64_t offered; /* rows after `after` */
    struct report_rows rows;
    bool is_full; /* rows.items[size - 1] is the last row that can still be kept */
};

void ranking_offer(struct ranking *ranking, double rank, struct bytes id, uint32_t warehouse,
                   const struct report_figures *figures);
/* Returns the first `size` rows in order. The caller frees their array. */
struct report_rows ranking_finish(struct ranking *ranking);

#endif
