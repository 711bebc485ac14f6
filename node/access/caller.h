/*
 * caller.h - an authenticated caller, which has a name and a list of grants. A grant gives a role
 * for all stock levels, or only for a SKU prefix or a warehouse.
 *
 * A "need" (enum access_need) is a permission that a call requires, such as NEED_SELL. A role
 * satisfies one or more needs.
 *
 * A grant can also be limited to a sales channel. Such a grant normally allows at most reading. For
 * a call about that channel, caller_in_channel makes a copy of the caller in which the grant has
 * its full role.
 *
 * A caller is built once, and is then immutable and shared by all its calls.
 * Ownership: reference-counted. Threads: any thread may read a caller, but only the event loop
 * counts references.
 */
#ifndef NODE_ACCESS_CALLER_H
#define NODE_ACCESS_CALLER_H

#include "base/bytes.h"
#include "base/limits.h"
#include "needs.h"

struct caller_channel {
    uint8_t len; /* 0 means no channel */
    uint8_t name[LIMIT_CHANNEL_BYTES];
};

static inline struct bytes caller_channel_name(const struct caller_channel *channel)
{
    return bytes_of(channel->name, channel->len);
}

struct caller_grant {
    unsigned needs; /* bit set of the access_need values that the grant satisfies */
    size_t prefix;  /* offset of the SKU prefix in the caller's `sku_prefixes` */
    size_t prefix_len;
    uint32_t warehouse; /* 0 means all warehouses */
    enum access_need role;
    struct caller_channel channel;
};

struct caller {
    unsigned references;
    /* The value of change_counter (callers.c) when this caller was looked up. The counter increases
     * when a user or a credential file changes, which makes the cached lookup outdated. */
    uint64_t changes;
    int64_t expires_s; /* Unix time at which the cached lookup expires; 0 counts as expired */
    char name[LIMIT_ID_BYTES + 1];
    unsigned needs;          /* bit set of the needs satisfied for at least some stock levels */
    unsigned unscoped_needs; /* bit set of the needs satisfied for all stock levels */
    struct caller_grant *grants;
    size_t grant_count;
    struct buffer sku_prefixes;
    bool sells_in_channel;         /* a `sell` or `record` grant is limited to a channel */
    struct caller_channel channel; /* set only by caller_in_channel */
};

/* Creates a caller with one reference and no grants. A name that is too long is truncated. */
struct caller *caller_new(struct bytes name);
/* Adds a grant. `role` is the role's main permission. For example, NEED_SELL stands for the role
 * `sell`, although that role also allows reading. An admin or backup grant is ignored if it has a
 * SKU prefix or a warehouse. */
void caller_grant(struct caller *caller, enum access_need role, struct bytes sku_prefix,
                  uint32_t warehouse);
/* Like caller_grant, but limits the grant to the orders of `channel`. An empty `channel` means
 * no such limit. */
void caller_grant_in_channel(struct caller *caller, enum access_need role, struct bytes sku_prefix,
                             uint32_t warehouse, struct bytes channel);
/* Removes one permission from the grants that have been added so far. */
void caller_deny(struct caller *caller, enum access_need need);

/* Returns a new caller, with one reference, in which the grants for `channel` are in effect.
 * Returns NULL unless one of those grants needs the channel to satisfy `need`.
 *
 * If `is_backdated` is set, a `sell` grant for the channel takes effect only if the caller also has
 * the role `record` or `stock`. The reason is that a backdated sale and its return can create units
 * that are available to all channels. */
struct caller *caller_in_channel(const struct caller *caller, enum access_need need,
                                 struct bytes channel, bool is_backdated);
/* Returns the first channel for which caller_in_channel succeeds, or an empty name. */
struct bytes caller_first_channel(const struct caller *caller, enum access_need need);

static inline struct caller *caller_retain(struct caller *caller)
{
    caller->references++;
    return caller;
}

void caller_release(void *caller); /* drops a reference; accepts NULL */

/* Returns true if the caller has the permission for at least some stock levels or channels. */
static inline bool caller_may(const struct caller *caller, enum access_need need)
{
    return (caller->needs & 1u << need) != 0;
}

/* Returns true if the caller has the permission for all stock levels. */
static inline bool caller_may_all(const struct caller *caller, enum access_need need)
{
    return (caller->unscoped_needs & 1u << need) != 0;
}

/* Returns true if the caller has the permission for all SKUs that begin with `sku` in `warehouse`.
 * An empty `sku` means all SKUs, and warehouse 0 means all warehouses. */
bool caller_may_touch(const struct caller *caller, enum access_need need, struct bytes sku,
                      uint32_t warehouse);

/* Returns true if the caller has the permission for at least one SKU that begins with `prefix`
 * in `warehouse`. Warehouse 0 means any warehouse. */
bool caller_may_touch_some(const struct caller *caller, enum access_need need, struct bytes prefix,
                           uint32_t warehouse);
/* Returns true if the caller has the permission for the SKU in at least one warehouse. */
bool caller_may_touch_anywhere(const struct caller *caller, enum access_need need,
                               struct bytes sku);
/* Returns true if `caller` has `need` for every stock level for which `other` has `other_need`.
 * If `caller` was made by caller_in_channel, `other` must also have been made for the same
 * channel. */
bool caller_covers(const struct caller *caller, enum access_need need, const struct caller *other,
                   enum access_need other_need);
/* Narrows a list's filter (SKU prefix and warehouse) to what the caller's grants can cover, so that
 * the list scans less. No permitted stock level is excluded. *prefix may afterwards point into the
 * caller. */
void caller_narrow(const struct caller *caller, enum access_need need, struct bytes *prefix,
                   uint32_t *warehouse);

struct bytes caller_grant_prefix(const struct caller *caller, const struct caller_grant *grant);

/* Appends a description of the grants, such as "sell for SKU prefix 'A', read". */
void caller_describe(const struct caller *caller, struct buffer *out);

#endif
