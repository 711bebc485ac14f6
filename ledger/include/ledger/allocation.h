/*
 * allocation.h - the records that decide who gets the stock: quotas, purchase limits and pools. All
 * exist from ledger version 5 on. commands/allocation/ has their rules.
 *
 * Ownership: a decoded record points into the bytes that it was decoded from, except for a quota
 * table, which has its own copy of the channels.
 */
#ifndef LEDGER_ALLOCATION_H
#define LEDGER_ALLOCATION_H

#include "base/codec.h"
#include "ledger/ledger.h"

/* ---- quotas ---- */

/* A number of units of one stock level that are set aside for one sales channel. */
struct quota {
    /* The position of the history row that created the quota. It distinguishes this quota from an
     * earlier quota of the same channel. */
    struct row_link id;
    uint8_t channel_len;
    uint8_t channel[LIMIT_CHANNEL_BYTES];
    int64_t quantity;
    int64_t used; /* units that the channel's orders have taken */
    int64_t priority;
    int64_t starts_ms; /* 0: from the beginning */
    int64_t ends_ms;   /* 0: never */
    bool cap;          /* the channel may take only its own share (see struct quota_shares) */
    bool borrow;       /* the channel may also take the shares of quotas with a lower priority */
};

/* The quotas of one stock level, in the order in which they receive units: by descending priority,
 * and then oldest first. */
struct quota_table {
    /* The time at which the quotas were last evaluated. stock_record.quota_remaining counts the
     * quotas that were active at this time. */
    int64_t evaluated_ms;
    uint32_t count;
    struct quota quotas[LIMIT_QUOTAS];
};

static inline struct bytes quota_channel(const struct quota *quota)
{
    return bytes_of(quota->channel, quota->channel_len);
}

static inline bool quota_is_active(const struct quota *quota, int64_t time_ms)
{
    return quota->starts_ms <= time_ms && (quota->ends_ms == 0 || time_ms < quota->ends_ms);
}

/* Returns the units that the quota's channel has yet to take. An inactive quota has none. */
static inline int64_t quota_remaining(const struct quota *quota, int64_t time_ms)
{
    bool has_units = quota_is_active(quota, time_ms) && quota->used < quota->quantity;
    return has_units ? quota->quantity - quota->used : 0;
}

/* Returns the sum of quota_remaining at evaluated_ms, but at most LIMIT_QUANTITY. */
int64_t quota_table_remaining(const struct quota_table *table);
/* Returns the first time after evaluated_ms at which a quota starts or ends, or 0 if there is
 * none. */
int64_t quota_table_next_change_ms(const struct quota_table *table);
/* Returns the last time up to evaluated_ms at which a quota started or ended, or 0 if there is
 * none. */
int64_t quota_table_last_change_ms(const struct quota_table *table);

/* The division of a stock level's units at one point in time: a share for each quota, and the
 * public units, which belong to no quota. The units to divide are those that would be available
 * without quotas. */
struct quota_shares {
    int64_t shares[LIMIT_QUOTAS];    /* in the order of the table */
    int64_t available[LIMIT_QUOTAS]; /* the units that each quota's channel can order */
    int64_t public_units;
};
struct quota_shares quota_table_divide(const struct quota_table *table, int64_t units,
                                       int64_t time_ms);

void quota_table_encode(struct buffer *out, const struct quota_table *table);
[[nodiscard]] bool quota_table_decode(struct bytes value, struct quota_table *table,
                                      struct error *error);

/* Lists the stock levels that have quotas, like ledger_list_stock. `sku` is empty for all SKUs. */
typedef bool (*ledger_quota_visit)(void *context, struct stock_key level,
                                   const struct stock_record *stock,
                                   const struct quota_table *table, struct bytes cursor);
[[nodiscard]] bool ledger_list_quotas(struct ledger *ledger, struct bytes sku, struct bytes cursor,
                                      ledger_quota_visit visit, void *context, struct error *error);

/* ---- purchase limits ---- */

/* A purchase limit caps the units that all orders with the same key and end time may hold or buy.
 * The key identifies the buyer, for example.
 *
 * Commands and orders store their purchase limits as bytes. purchase_limit_write appends one limit
 * to those bytes. */
struct purchase_limit {
    struct bytes key;
    struct bytes sku; /* empty if all lines of the order count */
    int64_t maximum;
    int64_t until_ms;
};

/* The limit must have passed purchase_limit_check. */
void purchase_limit_write(struct buffer *out, const struct purchase_limit *limit);
/* Reads the next limit of a list. Returns false at its end, or if the list is damaged. */
bool purchase_limit_next(struct reader *list, struct purchase_limit *limit);
/* These two functions set an error that names the invalid field. */
[[nodiscard]] bool purchase_limit_check(const struct purchase_limit *limit, struct error *error);
[[nodiscard]] bool purchase_limits_check(struct bytes list, struct error *error);

/* The units that count against all purchase limits with one key and end time. */
struct purchase_counter {
    int64_t units;
    /* When the counter is purged, on the clock that measures retention periods ("retention time" in
     * records/time_record.h). */
    int64_t purge_ms;
};

void purchase_counter_encode(struct buffer *out, const struct purchase_counter *counter);
[[nodiscard]] bool purchase_counter_decode(struct bytes value, struct purchase_counter *counter,
                                           struct error *error);

/* ---- pools ---- */

/* A pool is a named list of warehouses that can supply an order. */
struct pool_record {
    uint32_t count;
    uint32_t warehouses[LIMIT_POOL_WAREHOUSES]; /* in order of preference */
};

/* Reads and validates a list of warehouses in the format of PutPool, which is one u32 for each
 * warehouse. */
[[nodiscard]] bool pool_from_list(struct bytes list, struct pool_record *pool, struct error *error);
[[nodiscard]] bool pool_record_decode(struct bytes value, struct pool_record *pool,
                                      struct error *error);

[[nodiscard]] bool ledger_get_pool(struct ledger *ledger, struct bytes name,
                                   struct pool_record *pool, bool *found, struct error *error);
/* Pools are listed by name. */
typedef bool (*ledger_pool_visit)(void *context, struct bytes name, const struct pool_record *pool,
                                  struct bytes cursor);
[[nodiscard]] bool ledger_list_pools(struct ledger *ledger, struct bytes cursor,
                                     ledger_pool_visit visit, void *context, struct error *error);

/* Like ledger_sum_stock, but only for the warehouses of `pool`, or for all if that is NULL. */
[[nodiscard]] bool ledger_sum_pool_stock(struct ledger *ledger, struct bytes sku,
                                         const struct pool_record *pool,
                                         const struct ledger_promise_time *by,
                                         uint32_t *records_left, struct ledger_stock_sum *sum,
                                         struct error *error);

/* ---- availability ---- */

/* The state that the SKUs of one availability read share. */
struct availability_query {
    const struct pool_record *warehouses; /* without duplicates */
    struct bytes channel;                 /* empty for orders without a channel */
    uint32_t lots_read;                   /* starts at 0 */
    struct bytes upcoming_sku;            /* a valid SKU to prefetch for a later call, or empty */
    /* If not NULL, receives how many more units of the SKU an order could backorder. */
    int64_t *backorderable;
};

/* Sets *units to what a new order with FILL_UNITS would get of a valid SKU, without purchase
 * limits. *is_known is false if the SKU is missing or retired in all of the warehouses. Fails with
 * ERROR_ARGUMENT if the query exceeds LIMIT_AVAILABILITY_LOTS. */
[[nodiscard]] bool ledger_get_availability(struct ledger *ledger, struct availability_query *query,
                                           struct bytes sku, int64_t *units, bool *is_known,
                                           struct error *error);

/* ---- validation ---- */

/* Validates the allocation fields of a command. A CheckStock request is passed in as the equivalent
 * Reserve. The error names the invalid field. */
[[nodiscard]] bool ledger_allocation_check(const struct ledger_command *command,
                                           struct error *error);

#endif
