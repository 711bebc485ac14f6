/*
 * query_parts.h - the functions that implement the read-only RPC methods listed in
 * proto/methods.toml. Private to query/.
 */
#ifndef NODE_QUERY_PARTS_H
#define NODE_QUERY_PARTS_H

#include "holdfast/v1/ledger.pb-c.h"
#include "method_list.h"
#include "query.h"

/* The protobuf field number of the repeated field that holds the rows of a response. It is 1,
 * except in the responses that begin with a verdict. */
#define ROWS_FIELD               1
#define ROWS_AFTER_VERDICT_FIELD 2

struct query_run {
    struct arena *arena; /* memory for the response */
    struct ledger *ledger;
    uint64_t applied_index;
    int64_t now_ms;                         /* ledger time */
    Google__Protobuf__Duration *age;        /* age of the state to report; NULL to omit it */
    const struct ledger_yield_hook *breaks; /* throttles a slow read; NULL for other reads */
    const struct caller *scoped_caller;     /* limits the rows; NULL if all are visible */
    const struct page_keys *page_keys;      /* may be NULL */
    struct report_source *report;           /* may be NULL */
    uint32_t *lookups;                      /* see struct query_state */
    struct hot_skus *hot_reads;             /* see struct query_state */
    struct buffer *response;
    struct error *error;
};

/* Returns true if the caller may read this stock level, so that a list may include it. An empty
 * `sku` means the whole warehouse. */
static inline bool query_shows(const struct query_run *run, struct bytes sku, uint32_t warehouse)
{
    return run->scoped_caller == NULL ||
           caller_may_touch(run->scoped_caller, NEED_READ, sku, warehouse);
}

/* Narrows a list's filter to the caller's scope. Its rows must still pass query_shows. */
static inline struct ledger_level_filter query_levels(const struct query_run *run,
                                                      const char *sku_prefix, uint32_t warehouse)
{
    struct ledger_level_filter filter = {bytes_of_string(sku_prefix), warehouse};
    if (run->scoped_caller != NULL) {
        caller_narrow(run->scoped_caller, NEED_READ, &filter.sku_prefix, &filter.warehouse);
    }
    return filter;
}

static inline void query_count_read(const struct query_run *run, const char *sku)
{
    if (run->hot_reads != NULL) {
        hot_skus_add(run->hot_reads, bytes_of_string(sku));
    }
}

/* Each of these functions answers a validated request. If one fails with ERROR_ARGUMENT, the
 * request is refused. Any other error is a storage error. */
#define X(Name, name, ...) bool query_run_##name(struct query_run *run, const void *decoded);
QUERIES(X)
#undef X

/* The rule for one field of a request, from the method table. */
struct query_field {
    const char *name; /* NULL ends a list */
    bool required;
    unsigned since; /* the minimum ledger version for using the field */
};

/* Validates the required fields, ids, timestamps and paging fields of any request. */
[[nodiscard]] bool query_check_fields(const ProtobufCMessage *request,
                                      const struct query_field *rules, struct error *error);
/* Returns the minimum ledger version for the fields that are set in this request. */
unsigned query_fields_since(const ProtobufCMessage *request, const struct query_field *rules);

/* These functions do the validation that is specific to a method. For example, they check repeated
 * fields, and fields that depend on each other. */
#define X(name) bool query_check_##name(const void *decoded, struct error *error);
CHECKED_QUERIES(X)
#undef X

/* Validates a CheckStock's purchase limits, and appends them to `out` in the ledger's encoding. */
[[nodiscard]] bool query_encode_limits(const Holdfast__V1__CheckStockRequest *request,
                                       struct buffer *out, struct error *error);
/* Refuses an availability read that exceeds LIMIT_AVAILABILITY_LOOKUPS. */
[[nodiscard]] bool query_check_lookups(size_t skus, size_t warehouses, struct error *error);

/* Refuses a read that needs the history up to until_ms, which was purged. Returns false. */
bool query_refuse_purged(const struct query_run *run, int64_t until_ms);
/* Returns `time` in milliseconds, or 0 if it is NULL. query_check must have validated it. */
int64_t query_time_ms(const Google__Protobuf__Timestamp *time);

#endif
