/*
 * quota_commands.c - PutQuota and RemoveQuota. Neither moves units or revokes a hold.
 *
 * A quota sets units of a stock level aside for one sales channel. PutQuota replaces the channel's
 * quota. If the old and the new quota are both active now, the new one inherits the id and the
 * count of used units. Otherwise the new quota gets a new id, and starts with 0 used units. If an
 * order later gives back units that it took from the old quota, those units are not credited to the
 * new one.
 *
 * A stock level cannot have both quotas and backorders, because filling a backorder would take
 * units that a quota has set aside. PutQuota refuses a stock level that has backorders. policy.c
 * and undo_import.c keep a stock level that has quotas from getting backorders.
 */
#include <assert.h>
#include <stdio.h>

#include "commands/allocation/quotas.h"
#include "commands/command.h"
#include "commands/stock/past.h"
#include "commands/stock/posting.h"

static void remove_quota(struct quota_table *table, struct quota *quota)
{
    const struct quota *end = table->quotas + table->count;
    memmove(quota, quota + 1, (size_t)(end - quota - 1) * sizeof *quota);
    table->count--;
}

static bool is_served_before(const struct quota *a, const struct quota *b)
{
    return a->priority != b->priority ? a->priority > b->priority : row_is_before(a->id, b->id);
}

static void insert_quota(struct quota_table *table, const struct quota *quota)
{
    uint32_t at = table->count++;
    assert(table->count <= LIMIT_QUOTAS);
    for (; at > 0 && is_served_before(quota, &table->quotas[at - 1]); at--) {
        table->quotas[at] = table->quotas[at - 1];
    }
    table->quotas[at] = *quota;
}

static enum ledger_verdict check_put(struct ledger *ledger, const struct ledger_command *command,
                                     const struct stock_slot *level, struct ledger_result *result)
{
    if (!level->found) {
        return LEDGER_SKU_NOT_FOUND;
    }
    if (command->ends_at_ms != 0 && command->ends_at_ms <= ledger_now_ms(ledger)) {
        result->message = "ends_at is in the past; check the time zone, or remove the quota";
        return LEDGER_TIME_OUT_OF_RANGE;
    }
    if (level->record.backorder_limit != 0 || level->record.backordered != 0) {
        result->message = "a stock level with backorders cannot have quotas; set backorder_limit "
                          "to 0, and wait until its backorders are covered";
        return LEDGER_LIMIT_EXCEEDED;
    }
    struct quota_table *table = &ledger_load_quotas(ledger, level->key)->table;
    if (table->count == LIMIT_QUOTAS && quota_table_find(table, command->channel) == NULL) {
        snprintf(ledger->message, sizeof ledger->message,
                 "the stock level already has %d quotas; remove one, such as one that has ended",
                 LIMIT_QUOTAS);
        result->message = ledger->message;
        return LEDGER_LIMIT_EXCEEDED;
    }
    return LEDGER_OK;
}

static void put(struct ledger *ledger, const struct ledger_command *command,
                struct stock_slot *level)
{
    struct quota_slot *quotas = ledger_load_quotas(ledger, level->key);
    struct quota *old = quota_table_find(&quotas->table, command->channel);
    struct quota quota = {.id = ledger_next_row(ledger),
                          .channel_len = (uint8_t)command->channel.len,
                          .quantity = command->quantity,
                          .priority = command->priority,
                          .starts_ms = command->starts_at_ms,
                          .ends_ms = command->ends_at_ms,
                          .cap = command->cap,
                          .borrow = command->borrow};
    assert(command->channel.len <= sizeof quota.channel);
    memcpy(quota.channel, command->channel.data, command->channel.len);
    if (old != NULL) {
        int64_t now_ms = ledger_now_ms(ledger);
        if (quota_is_active(old, now_ms) && quota_is_active(&quota, now_ms)) {
            quota.id = old->id;
            quota.used = old->used;
        }
        remove_quota(&quotas->table, old);
    }
    insert_quota(&quotas->table, &quota);
    ledger_save_quotas(ledger, quotas, level);
    ledger_record_quota(ledger, level, command);
}

void ledger_execute_put_quota(struct ledger *ledger, const struct ledger_command *command,
                              struct ledger_result *result)
{
    struct stock_slot *level = ledger_load_stock(ledger, command_stock_key(command));
    result->verdict = check_put(ledger, command, level, result);
    if (ledger_should_apply(ledger, result)) {
        put(ledger, command, level);
        ledger_result_stock(result, command, level);
    }
}

/* Succeeds even if the quota does not exist. result->existed reports whether it did. */
void ledger_execute_remove_quota(struct ledger *ledger, const struct ledger_command *command,
                                 struct ledger_result *result)
{
    struct stock_slot *level = ledger_load_stock(ledger, command_stock_key(command));
    result->verdict = level->found ? LEDGER_OK : LEDGER_SKU_NOT_FOUND;
    if (!ledger_should_apply(ledger, result)) {
        return;
    }
    struct quota_slot *quotas = ledger_load_quotas(ledger, level->key);
    struct quota *quota = quota_table_find(&quotas->table, command->channel);
    result->existed = quota != NULL;
    if (quota != NULL) {
        remove_quota(&quotas->table, quota);
        ledger_save_quotas(ledger, quotas, level);
        ledger_record_quota(ledger, level, command);
    }
    ledger_result_stock(result, command, level);
}
