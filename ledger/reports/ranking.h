/*
 * ranking.h - sorts the rows of a report in bounded memory. If they do not all fit, it keeps those
 * that sort first.
 *
 * Rows are sorted by their report_key: by descending rank, then by id and warehouse. A key with an
 * empty id stands for the start of the report, before every row.
 */
#ifndef LEDGER_REPORTS_RANKING_H
#define LEDGER_REPORTS_RANKING_H

#include "ledger/report.h"

/* To initialize, set the first three members and zero the others. */
struct ranking {
    uint32_t min_rows; /* this many rows are kept even if they exceed max_bytes */
    size_t max_bytes;
    struct report_key after; /* rows up to this key are ignored */

    uint32_t count;
    bool is_truncated; /* the rows after `last` were dropped */
    struct report_key last;
    struct buffer packed;             /* the rows, in the order in which they were offered */
    size_t newest_at;                 /* where the last row in `packed` begins */
    bool is_shuffled;                 /* `packed` is not in order of id and warehouse */
    const struct packed_row **sorted; /* set by ranking_finish */
};

/* Adds a row, unless its key is outside the range that the ranking keeps. `figures` has the row's
 * metrics. */
void ranking_offer(struct ranking *ranking, double rank, struct bytes id, uint32_t warehouse,
                   const struct report_figures *figures);
/* Drops the rows for which `keep` returns false. Call it before ranking_finish. */
typedef bool ranking_test(const void *context, const struct report_figures *figures);
void ranking_filter(struct ranking *ranking, ranking_test *keep, const void *context);
/* Sorts the rows. Call it after the last ranking_offer. */
void ranking_finish(struct ranking *ranking);

/* Finds the position of the first row after `key`. Returns false if the key precedes
 * ranking->after, because the rows between the two were ignored. */
bool ranking_seek(const struct ranking *ranking, const struct report_key *key, uint32_t *position);
/* Returns up to `count` rows, starting at position `first`. The caller frees their array. */
struct report_rows ranking_rows(const struct ranking *ranking, uint32_t first, uint32_t count);
size_t ranking_bytes(const struct ranking *ranking);
/* Frees the rows. The ranking can then be filled again. */
void ranking_clear(struct ranking *ranking);

#endif
