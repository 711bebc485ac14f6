/*
 * history_walk.h - reads the history of many stock levels in key order.
 *
 * A stock level's record shows whether its rows are needed. The rows of a batch of levels are then
 * read in one scan, because a seek for each level costs more than its rows, and grows with the
 * number of files.
 */
#ifndef LEDGER_QUERIES_HISTORY_WALK_H
#define LEDGER_QUERIES_HISTORY_WALK_H

#include "queries/level_walk.h"

enum { HISTORY_WALK_BATCH = 128 };

struct walked_level {
    struct ledger_key cursor;    /* level_walk.list_type in place of the kind, then the stock key */
    struct stock_key key;        /* points into `cursor` */
    struct ledger_position from; /* of the first row that is needed */
    bool needs_rows;
    uint64_t levels_read; /* history_walk.levels_read, up to this level */
};

enum level_need { LEVEL_OMITTED, LEVEL_WITHOUT_ROWS, LEVEL_WITH_ROWS };
enum walk_step { WALK_NEXT_ROW, WALK_NEXT_LEVEL, WALK_STOP, WALK_FAIL };

/* None of these functions may call the store. */
struct history_visitor {
    /* Unless the level is omitted, it becomes history_walk.batch[history_walk.count]. */
    enum level_need (*select)(void *context, const struct stock_record *stock);
    /* Takes a level's rows, oldest first. Sets the walk's error before it returns WALK_FAIL. */
    enum walk_step (*row)(void *context, const struct walked_level *level,
                          struct ledger_position at, struct bytes value);
    /* Follows a level's rows. Returns false to stop the walk. May be NULL. */
    bool (*end_level)(void *context, const struct walked_level *level);
};

struct history_walk {
    struct level_walk levels; /* of LEDGER_KIND_STOCK */
    uint64_t after_index;     /* only later rows are visited */
    uint64_t max_work;        /* no level begins once this many levels and rows have been read */
    /* Once history has been purged, gives each level its own scan, which starts after the level's
     * tombstones. A walk on the event loop needs this, because max_work cannot count them. */
    bool avoids_tombstones;
    const struct history_visitor *visitor;
    void *context;
    struct buffer *next_cursor; /* receives a level's cursor if a work limit ends the walk */

    /* The rest starts at zero. */
    struct walked_level batch[HISTORY_WALK_BATCH];
    uint32_t count;
    uint64_t levels_read;
    uint64_t rows_read;
    /* private */
    uint32_t at;      /* the level whose history is being read */
    uint32_t skipped; /* consecutive rows that were not needed */
    bool is_stopped;
    bool failed;
};

/* Visits the levels after walk->levels.last. Both functions return false if the store or the
 * visitor fails, or if the yield hook cancels the read. */
bool history_walk_run(struct history_walk *walk);
/* Visits only this level. */
bool history_walk_one(struct history_walk *walk, struct stock_key level,
                      const struct stock_record *stock);
/* Makes history_walk_run begin with the rows of `level` that follow `last`. Refuses a level that
 * the walk's filters exclude. */
bool history_walk_resume_within(struct history_walk *walk, struct stock_key level,
                                struct ledger_position last);

#endif
