/*
 * allocation_form.c - validates and compares the fields for quotas, purchase limits, partial
 * orders, pools and metadata, without looking at any state.
 */
#include "state.h"

bool allocation_has(enum ledger_command_kind kind)
{
    return kind == LEDGER_PUT_QUOTA || kind == LEDGER_REMOVE_QUOTA || kind == LEDGER_PUT_POOL ||
           kind == LEDGER_REMOVE_POOL;
}

static bool grants_channel(const struct ledger_command *command)
{
    struct ledger_grant each[LIMIT_GRANTS];
    bool found = false;
    if (command->kind == LEDGER_SET_USER && ledger_grants_read(&command->grants, each)) {
        for (uint32_t i = 0; i < command->grants.count; i++) {
            found |= each[i].channel.len != 0;
        }
    }
    return found;
}

bool allocation_is_used(const struct ledger_command *command)
{
    return allocation_has(command->kind) || grants_channel(command) || command->channel.len != 0 ||
           command->purchase_limits.len != 0 || command->fill != LEDGER_FILL_ALL ||
           command->pool.len != 0 || command->near.len != 0 || command->has_position ||
           command->metadata.len != 0 || command->has_unusual_units || command->has_unusual_percent;
}

static bool is_text(struct bytes text, size_t longest)
{
    return text.len == 0 ||
           (text.len <= longest && memchr(text.data, 0, text.len) == NULL && bytes_is_utf8(text));
}

static bool is_within(int64_t value, int64_t minimum, int64_t maximum)
{
    return value >= minimum && value <= maximum;
}

static bool are_valid_limits(struct bytes encoded)
{
    if (encoded.len == 0) {
        return true;
    }
    const struct limit_list list = terms_read_limits(encoded);
    for (uint32_t i = 0; i < list.count; i++) {
        const struct purchase_limit *limit = &list.items[i];
        if (limit->key.len == 0 || !is_text(limit->key, LIMIT_PURCHASE_KEY_BYTES) ||
            !is_text(limit->sku, LIMIT_ID_BYTES) || !is_within(limit->maximum, 1, LIMIT_QUANTITY) ||
            !is_within(limit->until_ms, 1, LIMIT_TIME_MS)) {
            return false;
        }
    }
    return list.is_complete && terms_are_few_enough(&list);
}

static bool is_valid_order(const struct ledger_command *command)
{
    bool has_pool = command->pool.len != 0;
    bool is_partial = command->fill != LEDGER_FILL_ALL;
    if ((has_pool || is_partial) && command->request_id.len == 0) {
        return false;
    }
    if (is_partial && (command->allow_backorder || command->force ||
                       command->mode != LEDGER_RESERVE_WHOLE || command->occurred_at_ms != 0)) {
        return false;
    }
    if (command->near.len != 0 &&
        !(pools_is_position(command->near) && ledger_command_has_sources(command))) {
        return false;
    }
    return !(has_pool && command->sources.count != 0) && are_valid_limits(command->purchase_limits);
}

static bool is_valid_quota(const struct ledger_command *command)
{
    return command->sku.len != 0 && is_text(command->sku, LIMIT_ID_BYTES) &&
           command->channel.len != 0 && is_within(command->quantity, 0, LIMIT_QUANTITY) &&
           is_within(command->priority, 0, LIMIT_QUANTITY) &&
           is_within(command->starts_at_ms, 0, LIMIT_TIME_MS) &&
           (command->ends_at_ms == 0 ||
            is_within(command->ends_at_ms, command->starts_at_ms + 1, LIMIT_TIME_MS)) &&
           !(command->cap && command->borrow);
}

bool allocation_form_is_good(const struct ledger_command *command)
{
    struct pool_record pool;
    if (!is_text(command->metadata, LIMIT_TEXT_BYTES) || !is_text(command->pool, LIMIT_ID_BYTES) ||
        !is_text(command->channel, LIMIT_CHANNEL_BYTES)) {
        return false;
    }
    switch (command->kind) {
    case LEDGER_PUT_QUOTA:
    case LEDGER_REMOVE_QUOTA:
        return is_valid_quota(command);
    case LEDGER_PUT_POOL:
        return command->pool.len != 0 && pools_read_warehouses(command->warehouses, &pool);
    case LEDGER_REMOVE_POOL:
        return command->pool.len != 0;
    case LEDGER_PUT_WAREHOUSE:
        return command->position.len == 0 || pools_is_position(command->position);
    case LEDGER_RESERVE:
    case LEDGER_DEDUCT_NOW:
        return is_valid_order(command);
    default:
        return true;
    }
}

void allocation_keep_texts(struct model *model, struct ledger_command *command)
{
    struct bytes *const texts[] = {&command->channel, &command->purchase_limits,
                                   &command->pool,    &command->warehouses,
                                   &command->near,    &command->position};
    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
        *texts[i] = state_text(model, *texts[i]);
    }
}

/* Metadata does not distinguish two requests. */
bool allocation_same(const struct ledger_command *a, const struct ledger_command *b)
{
    if (allocation_has(a->kind) &&
        (!bytes_equal(a->sku, b->sku) || a->quantity != b->quantity ||
         ledger_warehouse(a->warehouse) != ledger_warehouse(b->warehouse))) {
        return false;
    }
    return bytes_equal(a->channel, b->channel) && a->priority == b->priority &&
           a->starts_at_ms == b->starts_at_ms && a->ends_at_ms == b->ends_at_ms &&
           a->cap == b->cap && a->borrow == b->borrow && a->fill == b->fill &&
           bytes_equal(a->purchase_limits, b->purchase_limits) && bytes_equal(a->pool, b->pool) &&
           bytes_equal(a->warehouses, b->warehouses) && bytes_equal(a->near, b->near) &&
           a->has_position == b->has_position && bytes_equal(a->position, b->position);
}
