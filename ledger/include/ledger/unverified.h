/*
 * unverified.h - lists the stock levels whose lots may differ from the shelf.
 * docs/internals/lots.md has the rule. It is computed for each read, and nothing is stored.
 */
#ifndef LEDGER_UNVERIFIED_H
#define LEDGER_UNVERIFIED_H

#include "ledger/lot_queries.h"

/* Maximum history rows that are read for one stock level, and maximum lots of one SKU whose dates
 * are read. Beyond either, the answer is the one that sends someone to the shelf. */
enum { LIMIT_VERIFIED_ROWS = 10000, LIMIT_CHECKED_DATES = 100000 };

enum unverified_reason {
    UNVERIFIED_NO,
    UNVERIFIED_UNASSIGNED, /* `unassigned` is not 0 */
    UNVERIFIED_UNSCANNED,  /* units moved with an assumed lot, or with none */
    UNVERIFIED_NO_HISTORY, /* the history is purged, or too long to read */
};

struct unverified_filter {
    struct lot_filter levels; /* `lot` is ignored */
    /* Selects the levels with sellable units in which a date of the SKU has passed since they were
     * last counted by lot or empty. An earlier date suffices if blocked units were assumed to
     * leave since. */
    bool is_date_check;
    int64_t now_ms; /* the ledger's time is used if that is later */
};

struct unverified_level {
    struct stock_key key;
    const struct stock_record *stock; /* with the totals of its lots as of now */
    enum unverified_reason reason;
    /* In a date check: the latest printed date that has passed, or whose minimum shelf life has.
     * 0 if the SKU has too many lots to tell. */
    int64_t expires;
};

/* Lists by SKU and then by warehouse, with the cursors of lot_queries.h. */
typedef bool (*ledger_unverified_visit)(void *context, const struct unverified_level *level,
                                        struct bytes cursor);
[[nodiscard]] bool ledger_list_unverified(struct ledger *ledger,
                                          const struct unverified_filter *filter,
                                          struct bytes cursor, ledger_unverified_visit visit,
                                          void *context, struct buffer *next_cursor,
                                          struct error *error);

#endif
