/*
 * feed.h - the state of a feed, which import_feed.c applies and predict_feed.c predicts.
 */
#ifndef CLUSTER_FEED_H
#define CLUSTER_FEED_H

#include "import_id.h"
#include "level_notes.h"

enum feed_outcome {
    FEED_PENDING, /* the row's SetStock has no result yet */
    FEED_CREATED,
    FEED_CHANGED,
    FEED_ZEROED,
    FEED_UNCHANGED,
    FEED_STALE,
    FEED_UNDETERMINED, /* only in a dry run */
    FEED_REFUSED,
    FEED_OUTCOMES
};

struct feed {
    const struct import *import;
    struct stock_list *list;
    struct ledger_rules rules;
    char id[IMPORT_ID_BYTES];
    enum feed_outcome *outcomes; /* one for each row */
    size_t first_unsent;         /* the first row of the current sending */
    int64_t removed_marks;
    struct line_errors refused;
    struct line_errors notes;
};

#define FEED_NOTE(feed, line_errors, row, ...)                                                     \
    stock_list_add_error((feed)->list, (feed)->import, &(feed)->line_errors, (row), __VA_ARGS__)
#define FEED_LEVEL(feed, line_errors, row)                                                         \
    ((struct noted_level){(feed)->import, (feed)->list, (row), &(feed)->line_errors})

/* Returns the outcome of a row that changes its stock level. The rows of missing levels have no
 * line. */
static inline enum feed_outcome feed_change_of(const struct stock_row *row, bool changes_on_hand)
{
    return row->line == 0 && changes_on_hand ? FEED_ZEROED : FEED_CHANGED;
}

/* Sets the outcome of every row without changing the ledger. Returns false after reporting a failed
 * call. */
bool predict_feed(struct feed *feed);

#endif
