/*
 * pools.c - PutPool and RemovePool, and finding the warehouses that may fill an order. A pool is a
 * named list of warehouses. See pools.h.
 */
#include "commands/allocation/pools.h"

#include <inttypes.h>
#include <stdio.h>

#include "commands/allocation/position.h"
#include "commands/command.h"
#include "records/record_parts.h"
#include "records/store_access.h"

void ledger_execute_put_pool(struct ledger *ledger, const struct ledger_command *command,
                             struct ledger_result *result)
{
    struct ledger_key key;
    struct buffer *value = ledger_encode_buffer(ledger);
    write_u8(value, RECORD_FORMAT);
    buffer_append_bytes(value, command->warehouses);
    ledger_overwrite(ledger, ledger_key_of(&key, LEDGER_KIND_POOL, command->pool),
                     buffer_bytes(value));
    result->verdict = LEDGER_OK;
}

/* Succeeds even if the pool does not exist. result->existed reports whether it did. */
void ledger_execute_remove_pool(struct ledger *ledger, const struct ledger_command *command,
                                struct ledger_result *result)
{
    struct ledger_key key;
    struct bytes value;
    result->existed =
        ledger_get(ledger, ledger_key_of(&key, LEDGER_KIND_POOL, command->pool), &value);
    if (result->existed) {
        ledger_remove(ledger, &key, ledger_record_hash(&key, value));
    }
    result->verdict = LEDGER_OK;
}

/* Returns INT64_MAX for a warehouse without a geographic position, so that it sorts last. */
static int64_t distance_to(struct ledger *ledger, uint32_t warehouse, struct position from)
{
    struct warehouse_record record;
    struct position position;
    struct ledger_key key;
    struct bytes value;
    bool has_position =
        ledger_get(ledger, ledger_key_warehouse(&key, LEDGER_KIND_WAREHOUSE, warehouse), &value) &&
        warehouse_record_decode(value, &record, &ledger->error) &&
        position_parse(record.position, &position);
    return has_position ? position_distance(from, position) : INT64_MAX;
}

/* An insertion sort, so that warehouses at the same distance keep their order. */
static void sort_by_distance(struct ledger *ledger, struct pool_record *sources,
                             struct position from)
{
    int64_t distances[LIMIT_POOL_WAREHOUSES];
    ledger_touch(ledger, sources->count);
    for (uint32_t i = 0; i < sources->count; i++) {
        uint32_t warehouse = sources->warehouses[i];
        int64_t distance = distance_to(ledger, warehouse, from);
        uint32_t at = i;
        for (; at > 0 && distances[at - 1] > distance; at--) {
            distances[at] = distances[at - 1];
            sources->warehouses[at] = sources->warehouses[at - 1];
        }
        distances[at] = distance;
        sources->warehouses[at] = warehouse;
    }
}

static enum ledger_verdict load_pool(struct ledger *ledger, const struct ledger_command *command,
                                     struct pool_record *pool, struct ledger_result *result)
{
    struct ledger_key key;
    struct bytes value;
    if (!ledger_get(ledger, ledger_key_of(&key, LEDGER_KIND_POOL, command->pool), &value) ||
        !pool_record_decode(value, pool, &ledger->error)) {
        snprintf(ledger->message, sizeof ledger->message,
                 "pool '%.*s' does not exist; check the name, or create the pool",
                 (int)command->pool.len, (const char *)command->pool.data);
        result->message = ledger->message;
        return LEDGER_WAREHOUSE_NOT_FOUND;
    }
    if (pool->count * command->line_count > LIMIT_POOL_LOOKUPS) {
        snprintf(ledger->message, sizeof ledger->message,
                 "too many combinations of %" PRIu32 " lines and the pool's %" PRIu32
                 " warehouses (maximum: %d); add the lines in several commands",
                 command->line_count, pool->count, LIMIT_POOL_LOOKUPS);
        result->message = ledger->message;
        return LEDGER_LIMIT_EXCEEDED;
    }
    return LEDGER_OK;
}

enum ledger_verdict ledger_find_sources(struct ledger *ledger, const struct ledger_command *command,
                                        struct pool_record *sources, struct ledger_result *result)
{
    struct position from;
    sources->count = command->sources.count;
    for (uint32_t i = 0; i < sources->count; i++) {
        sources->warehouses[i] = ledger_warehouse(command->sources.warehouses[i]);
    }
    enum ledger_verdict verdict =
        command->pool.len != 0 ? load_pool(ledger, command, sources, result) : LEDGER_OK;
    if (verdict == LEDGER_OK && position_parse(command->near, &from)) {
        sort_by_distance(ledger, sources, from);
    }
    return verdict;
}
