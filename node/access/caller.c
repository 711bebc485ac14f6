/*
 * caller.c - a caller's grants. The list is short, so it is searched linearly. Most callers have a
 * grant for all stock levels, which makes the search unnecessary.
 *
 * A grant gives the caller a role, which may be limited to a SKU prefix, a warehouse or a sales
 * channel. A "need" is a permission that a call requires. enum access_need names both the needs and
 * the roles. The fields `needs` and `unscoped_needs` are bit sets of the permissions that have been
 * granted.
 */
#include "caller.h"

#include <assert.h>
#include <stdlib.h>

#define BIT(need) (1u << (need))

struct caller *caller_new(struct bytes name)
{
    struct caller *caller = memory_zalloc(sizeof *caller);
    caller->references = 1;
    memcpy(caller->name, name.data, name.len < LIMIT_ID_BYTES ? name.len : LIMIT_ID_BYTES);
    return caller;
}

static unsigned reading_needs(void)
{
    return BIT(NEED_READ) | BIT(NEED_ANY) | BIT(NEED_STATUS) | BIT(NEED_AVAILABILITY);
}

/* Returns the bit set of the needs that a role satisfies. */
static unsigned needs_satisfied_by(enum access_need role)
{
    unsigned reading = reading_needs();
    switch (role) {
    case NEED_AVAILABILITY:
        return BIT(NEED_AVAILABILITY);
    case NEED_BACKUP:
        return BIT(NEED_BACKUP) | BIT(NEED_STATUS);
    case NEED_READ:
        return reading | BIT(NEED_UPLOAD);
    case NEED_RECORD:
        return reading | BIT(NEED_SELL) | BIT(NEED_RECORD);
    case NEED_STOCK:
        return reading | BIT(NEED_STOCK) | BIT(NEED_RECORD) | BIT(NEED_UPLOAD);
    case NEED_ADMIN:
        return reading | BIT(NEED_SELL) | BIT(NEED_RECORD) | BIT(NEED_STOCK) | BIT(NEED_ADMIN) |
               BIT(NEED_BACKUP) | BIT(NEED_UPLOAD);
    default:
        return reading | BIT(role);
    }
}

static struct caller_channel channel_of(struct bytes name)
{
    struct caller_channel channel = {.len = (uint8_t)name.len};
    assert(name.len <= sizeof channel.name);
    if (name.len != 0) {
        memcpy(channel.name, name.data, name.len);
    }
    return channel;
}

/* Adds a grant to the caller. A grant that is limited to a channel is normally not in effect. It
 * takes effect only in the copy of the caller that caller_in_channel makes for that channel. A
 * grant that is not in effect allows only reading, if its role includes that. */
static void add_grant(struct caller *caller, enum access_need role, struct bytes sku_prefix,
                      uint32_t warehouse, struct bytes channel, bool is_in_effect)
{
    bool is_unscoped = sku_prefix.len == 0 && warehouse == 0;
    if ((role == NEED_ADMIN || role == NEED_BACKUP) && (!is_unscoped || channel.len != 0)) {
        return; /* these roles apply to the whole cluster and cannot be scoped */
    }
    unsigned outside_channel = role == NEED_AVAILABILITY ? 0 : reading_needs();
    struct caller_grant grant = {
        .needs = is_in_effect ? needs_satisfied_by(role) : outside_channel,
        .prefix = caller->sku_prefixes.len,
        .prefix_len = sku_prefix.len,
        .warehouse = warehouse,
        .role = role,
        .channel = channel_of(channel),
    };
    buffer_append_bytes(&caller->sku_prefixes, sku_prefix);
    caller->grants =
        memory_realloc(caller->grants, (caller->grant_count + 1) * sizeof *caller->grants);
    caller->grants[caller->grant_count++] = grant;
    caller->needs |= needs_satisfied_by(role);
    caller->unscoped_needs |= is_unscoped ? grant.needs : 0;
    caller->sells_in_channel |= channel.len != 0 && role != NEED_AVAILABILITY;
}

void caller_deny(struct caller *caller, enum access_need need)
{
    caller->needs &= ~BIT(need);
    caller->unscoped_needs &= ~BIT(need);
    for (size_t i = 0; i < caller->grant_count; i++) {
        caller->grants[i].needs &= ~BIT(need);
    }
}

void caller_grant_in_channel(struct caller *caller, enum access_need role, struct bytes sku_prefix,
                             uint32_t warehouse, struct bytes channel)
{
    add_grant(caller, role, sku_prefix, warehouse, channel, channel.len == 0);
}

void caller_grant(struct caller *caller, enum access_need role, struct bytes sku_prefix,
                  uint32_t warehouse)
{
    caller_grant_in_channel(caller, role, sku_prefix, warehouse, bytes_of(NULL, 0));
}

void caller_release(void *context)
{
    struct caller *caller = context;
    if (caller == NULL) {
        return;
    }
    assert(caller->references > 0);
    if (--caller->references == 0) {
        buffer_free(&caller->sku_prefixes);
        free(caller->grants);
        free(caller);
    }
}

struct bytes caller_grant_prefix(const struct caller *caller, const struct caller_grant *grant)
{
    return bytes_of(caller->sku_prefixes.data + grant->prefix, grant->prefix_len);
}

static bool needs_channel_for(const struct caller_grant *grant, enum access_need need)
{
    return (needs_satisfied_by(grant->role) & ~grant->needs & BIT(need)) != 0;
}

struct bytes caller_first_channel(const struct caller *caller, enum access_need need)
{
    for (size_t i = 0; i < caller->grant_count; i++) {
        if (needs_channel_for(&caller->grants[i], need)) {
            return caller_channel_name(&caller->grants[i].channel);
        }
    }
    return bytes_of(NULL, 0);
}

static bool has_channel(const struct caller *caller, enum access_need need, struct bytes channel)
{
    for (size_t i = 0; i < caller->grant_count; i++) {
        if (needs_channel_for(&caller->grants[i], need) &&
            bytes_equal(caller_channel_name(&caller->grants[i].channel), channel)) {
            return true;
        }
    }
    return false;
}

struct caller *caller_in_channel(const struct caller *caller, enum access_need need,
                                 struct bytes channel, bool is_backdated)
{
    if (channel.len == 0 || !has_channel(caller, need, channel)) {
        return NULL;
    }
    struct caller *copy = caller_new(bytes_of_string(caller->name));
    copy->channel = channel_of(channel);
    for (size_t i = 0; i < caller->grant_count; i++) {
        const struct caller_grant *grant = &caller->grants[i];
        struct bytes prefix = caller_grant_prefix(caller, grant);
        struct bytes granted = caller_channel_name(&grant->channel);
        bool may_backdate = grant->role == NEED_RECORD ||
                            caller_may_touch(caller, NEED_RECORD, prefix, grant->warehouse);
        bool is_in_effect =
            granted.len == 0 || (bytes_equal(granted, channel) && (may_backdate || !is_backdated));
        add_grant(copy, grant->role, prefix, grant->warehouse, granted, is_in_effect);
    }
    return copy;
}

bool caller_may_touch(const struct caller *caller, enum access_need need, struct bytes sku,
                      uint32_t warehouse)
{
    if (caller_may_all(caller, need)) {
        return true;
    }
    for (size_t i = 0; i < caller->grant_count; i++) {
        const struct caller_grant *grant = &caller->grants[i];
        if ((grant->needs & BIT(need)) != 0 &&
            (grant->warehouse == 0 || grant->warehouse == warehouse) &&
            bytes_begin_with(sku, caller_grant_prefix(caller, grant))) {
            return true;
        }
    }
    return false;
}

/* Two SKU prefixes have SKUs in common if one begins with the other. */
bool caller_may_touch_some(const struct caller *caller, enum access_need need, struct bytes prefix,
                           uint32_t warehouse)
{
    for (size_t i = 0; i < caller->grant_count; i++) {
        const struct caller_grant *grant = &caller->grants[i];
        struct bytes granted = caller_grant_prefix(caller, grant);
        if ((grant->needs & BIT(need)) != 0 &&
            (grant->warehouse == 0 || warehouse == 0 || grant->warehouse == warehouse) &&
            (bytes_begin_with(prefix, granted) || bytes_begin_with(granted, prefix))) {
            return true;
        }
    }
    return false;
}

bool caller_may_touch_anywhere(const struct caller *caller, enum access_need need, struct bytes sku)
{
    for (size_t i = 0; i < caller->grant_count; i++) {
        const struct caller_grant *grant = &caller->grants[i];
        if ((grant->needs & BIT(need)) != 0 &&
            bytes_begin_with(sku, caller_grant_prefix(caller, grant))) {
            return true;
        }
    }
    return false;
}

bool caller_covers(const struct caller *caller, enum access_need need, const struct caller *other,
                   enum access_need other_need)
{
    if (caller->channel.len != 0 &&
        !bytes_equal(caller_channel_name(&caller->channel), caller_channel_name(&other->channel))) {
        return false;
    }
    for (size_t i = 0; i < other->grant_count; i++) {
        const struct caller_grant *grant = &other->grants[i];
        if ((grant->needs & BIT(other_need)) != 0 &&
            !caller_may_touch(caller, need, caller_grant_prefix(other, grant), grant->warehouse)) {
            return false;
        }
    }
    return true;
}

void caller_narrow(const struct caller *caller, enum access_need need, struct bytes *prefix,
                   uint32_t *warehouse)
{
    /* Find the longest SKU prefix that all relevant grants share, and whether they all name the
     * same warehouse. */
    const struct caller_grant *first = NULL;
    struct bytes common = {NULL, 0};
    bool has_one_warehouse = true;
    for (size_t i = 0; i < caller->grant_count; i++) {
        const struct caller_grant *grant = &caller->grants[i];
        if ((grant->needs & BIT(need)) == 0) {
            continue;
        }
        if (first == NULL) {
            first = grant;
            common = caller_grant_prefix(caller, grant);
        }
        has_one_warehouse &= grant->warehouse == first->warehouse;
        while (!bytes_begin_with(caller_grant_prefix(caller, grant), common)) {
            common.len--;
        }
    }
    /* Use the shared prefix only if it is at least as narrow as the requested one. */
    if (bytes_begin_with(common, *prefix)) {
        *prefix = common;
    }
    if (first != NULL && has_one_warehouse && *warehouse == 0) {
        *warehouse = first->warehouse;
    }
}

void caller_describe(const struct caller *caller, struct buffer *out)
{
    for (size_t i = 0; i < caller->grant_count; i++) {
        const struct caller_grant *grant = &caller->grants[i];
        struct bytes prefix = caller_grant_prefix(caller, grant);
        buffer_printf(out, "%s%s", i > 0 ? ", " : "", access_need_name(grant->role));
        if (grant->channel.len > 0) {
            buffer_printf(out, " for channel '%.*s'", (int)grant->channel.len,
                          (const char *)grant->channel.name);
        }
        if (prefix.len > 0) {
            buffer_printf(out, " for SKU prefix '%.*s'", bytes_shown_len(prefix, 40),
                          (const char *)prefix.data);
        }
        if (grant->warehouse != 0) {
            buffer_printf(out, " in warehouse %u", grant->warehouse);
        }
    }
    if (caller->grant_count == 0) {
        buffer_printf(out, "nothing");
    }
}
