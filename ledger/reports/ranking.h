/* ranking.h - selects the highest-ranked rows from any number of rows, in bounded memory. */
#ifndef LEDGER_REPORTS_RANKING_H
#define LEDGER_REPORTS_RANKING_H

#include "ledger/report.h"

/* To initialize, set `size` and zero the other members. Set `after` too to continue from an earlier
 * page. */
struct ranking {
    uint32_t size;
    const struct report_key *after;
    uint64_t offered; /* the number of offered rows that sort after `after` */
    struct report_rows rows;
    bool is_full; /* if true, rows that sort after rows.items[size - 1] are dropped */
};

void ranking_offer(struct ranking *ranking, double rank, struct bytes id, uint32_t warehouse,
                   const struct report_figures *figures);
/* Returns the first `size` rows in order. The caller frees their array. */
struct report_rows ranking_finish(struct ranking *ranking);

#endif
