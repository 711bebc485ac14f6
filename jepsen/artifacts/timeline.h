/*
 * timeline.h - renders a history as a self-contained HTML page.
 *
 * Each concurrent process has a column, and each operation is a box that extends from its
 * invocation down to its completion. Faults appear on the left. The checkers' findings are listed
 * at the top, with links to the operations involved.
 *
 * To limit its size, the page shows only the first operations of the run and the operations around
 * each finding and each fault. It marks where operations are omitted.
 */
#ifndef JEPSEN_TIMELINE_H
#define JEPSEN_TIMELINE_H

#include "check.h"

#define TIMELINE_FIRST  1000 /* number of operations shown from the start of the run */
#define TIMELINE_AROUND 40   /* operations shown before and after each finding or fault */
#define TIMELINE_MAX    8000 /* maximum number of operations shown in total */

void timeline_write(struct buffer *out, const struct history *history,
                    const struct analysis *analysis, const char *title);

#endif
