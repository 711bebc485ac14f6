/*
 * allocation_book.h - who has which units, according to the story.
 *
 * The book follows the commands that the ledger has accepted. It has no counters: what a quota has
 * used, or a customer has bought, is summed from the orders whenever it is needed. Of the ledger's
 * stock levels it takes only the sellable units and the policies, which other properties check.
 */
#ifndef TESTS_SHELF_PROPERTIES_ALLOCATION_BOOK_H
#define TESTS_SHELF_PROPERTIES_ALLOCATION_BOOK_H

#include "episodes/episodes.h"

enum { MAX_ORDERS = 2 * MAX_EPISODES };

struct booked_line {
    int64_t open;
    int64_t sold;  /* and not returned */
    int64_t lost;  /* when the hold ended; a late payment can reacquire them */
    int64_t drawn; /* the open and sold units that were taken during `campaign` */
    uint64_t campaign;
};

struct booked_order {
    struct bytes id; /* points into an episode */
    uint32_t channel;
    struct purchase_limit limits[MAX_REQUEST_LIMITS]; /* for one SKU, and for all */
    int64_t expires_ms;
    struct booked_line lines[MAX_SHELVES];
};

struct booked_quota {
    uint64_t campaign; /* the log index at which it began; 0 if the channel has no quota */
    int64_t quantity;
    int64_t not_restocked; /* drawn units that came back, but not for sale on this shelf */
    int64_t priority;
    int64_t starts_ms;
    int64_t ends_ms; /* INT64_MAX if it never ends */
    bool cap;
    bool borrow;
};

struct book {
    const struct shop *shop;
    struct stock_record levels[MAX_SHELVES];
    struct booked_quota quotas[MAX_SHELVES][CHANNELS];
    struct ledger_sources pools[POOLS];     /* empty if removed */
    struct bytes positions[WAREHOUSES + 1]; /* by warehouse number */
    bool is_disabled[WAREHOUSES + 1];
    uint32_t order_count;
    struct booked_order orders[MAX_ORDERS];
};

/* The units of one shelf. The arrays are indexed by channel. */
struct division {
    int64_t open;
    int64_t without_quotas;
    int64_t kept[CHANNELS]; /* open or sold */
    int64_t used[CHANNELS];
    int64_t shares[CHANNELS];    /* the share of NO_CHANNEL is the public units */
    int64_t available[CHANNELS]; /* to a new order; 0 if the warehouse is disabled */
};

/* Reads the stock levels, and expires the holds that are due. */
void book_refresh(struct book *book, struct shop *shop);
/* Enters a request that the ledger has accepted, and has not replayed. */
void book_enter(struct book *book, const struct request *request, const struct reply *reply);

/* Returns NULL if there is no such order. */
struct booked_order *book_order(struct book *book, struct bytes id);
/* Returns the order as it would be with the request's channel and limits. */
struct booked_order book_terms(struct book *book, const struct request *request);
/* Returns whether a return or Cancel puts the shelf's sold units back on sale there. */
bool book_restocks(const struct ledger_command *command, const struct shelf *shelf);
bool book_is_active(const struct book *book, const struct booked_quota *quota);
struct division book_divide(const struct book *book, size_t shelf);
/* Returns whether the limit exists, has not ended, and covers the shelf. */
bool book_limit_applies(const struct book *book, const struct purchase_limit *limit, size_t shelf);
/* Returns the units that count against the limit. */
int64_t book_purchased(const struct book *book, const struct purchase_limit *limit);
/* Returns the warehouses of the command's pool or sources, in the order in which to try them. */
struct ledger_sources book_sources(const struct book *book, const struct ledger_command *command);

#endif
