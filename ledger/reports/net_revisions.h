/*
 * net_revisions.h - dates the effect of a late movement on observations that left units out.
 *
 * The ledger adds the marked, blocked or confirmed units to a net figure. A late movement of such
 * units revises that sum for each net figure that included it, but the ledger books only the
 * revision of the newest one, as a part of the offset. Reports date the offset at the first
 * observation that included the movement. The steps here, which sum to 0, give each observation its
 * own revision.
 *
 * For example, 2 of 10 units are damaged on Monday. A feed reports 8 sellable units on Tuesday, and
 * a count finds 10 on Wednesday. When the damage is reported on Thursday, it changes no quantity,
 * but Tuesday's figure now stands for 10 units. The steps are +2 on Tuesday and -2 on Wednesday.
 *
 * While a report is missing, the added units may include some that the ledger only assumed
 * (net_terms.assumed_units). The late movement takes their place in each figure that has them.
 */
#ifndef LEDGER_REPORTS_NET_REVISIONS_H
#define LEDGER_REPORTS_NET_REVISIONS_H

#include "reports/observation_times.h"

/* Receives the step of the observation at position `at`, unless it is 0. */
typedef void revision_visit(void *context, uint32_t at, int64_t units);

/* Visits the steps of a movement whose row has details.basis_ms. Adds the observations that the row
 * names to `times`, and those without a row to `rowless` too, unless that is NULL. Returns false if
 * the steps depend on a guess: on unknown terms, or on an uncertain balance of a blocked lot. */
[[nodiscard]] bool net_revisions_visit(struct observation_times *times,
                                       struct observation_times *rowless,
                                       const struct history_record *row, revision_visit *visit,
                                       void *context);

#endif
