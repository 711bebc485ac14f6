/*
 * feed.h - the state of the import of a feed. A feed is a stock list that states when its
 * quantities were observed. import_feed.c applies a feed, and predict_feed.c does the dry run.
 */
#ifndef CLUSTER_FEED_H
#define CLUSTER_FEED_H

#include "import_id.h"
#include "level_notes.h"

/* Packed into one byte, because there is one for each row. */
enum __attribute__((packed)) feed_outcome {
    FEED_PENDING, /* the row's SetStock has no result yet */
    FEED_CREATED,
    FEED_CHANGED,
    FEED_ZEROED,
    FEED_UNCHANGED,
    /* The row was skipped, because the ledger has a quantity that was observed later. */
    FEED_STALE,
    FEED_UNDETERMINED, /* a dry run cannot predict the outcome */
    FEED_REFUSED,      /* the row was refused, or its change awaits approval */
    FEED_OUTCOMES
};

struct feed {
    const struct import *import;
    struct stock_list *list;
    struct ledger_rules rules;
    char id[IMPORT_ID_BYTES];
    enum feed_outcome *outcomes; /* one for each row */
    size_t first_unsent;         /* the first row that send_rows has not finished */
    /* The number of units that no longer count as damaged or in inspection because of the feed. */
    int64_t removed_marks;
    uint64_t awaiting_approval; /* the part of `refused` that is pending approval */
    struct line_errors refused;
    struct line_errors notes;
    uint64_t listed_index; /* from missing_levels_add */
};

static inline bool feed_row_is_pending(const void *feed, size_t row)
{
    return ((const struct feed *)feed)->outcomes[row] == FEED_PENDING;
}

/* In both macros, `line_errors` names a member of struct feed: `refused` or `notes`. FEED_NOTE adds
 * a message about a row to that member. FEED_LEVEL builds the argument for the functions of
 * level_notes.h. */
#define FEED_NOTE(feed, line_errors, row, ...)                                                     \
    stock_list_add_error((feed)->list, (feed)->import, &(feed)->line_errors, (row), __VA_ARGS__)
#define FEED_LEVEL(feed, line_errors, row)                                                         \
    ((struct noted_level){(feed)->import, (feed)->list, (row), &(feed)->line_errors})

/*
 * Returns the outcome of a row that changes its stock level. A row with the line number 0 is not
 * from the file. It stands for a stock level that the feed omits, and sets that level's quantity to
 * 0 (missing_levels.h).
 */
static inline enum feed_outcome feed_change_of(const struct stock_row *row, bool changes_on_hand)
{
    return row->line == 0 && changes_on_hand ? FEED_ZEROED : FEED_CHANGED;
}

/* Sets the outcome of every row without changing the ledger. Returns false after reporting a failed
 * call. */
bool predict_feed(struct feed *feed);

#endif
