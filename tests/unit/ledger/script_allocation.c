/*
 * script_allocation.c - see script_allocation.h.
 */
#include "script_allocation.h"

#include <inttypes.h>
#include <stdio.h>

#include "ledger/allocation.h"

static void add_limit(const struct words *words, char *text, struct script_command *into)
{
    struct buffer list = {.data = into->list,
                          .len = into->command.purchase_limits.len,
                          .capacity = sizeof into->list};
    struct purchase_limit limit = {.key = bytes_of_string(strsep(&text, ":"))};
    limit.maximum = words_number(words, strsep(&text, ":"));
    limit.until_ms = FIXTURE_START_MS + words_duration_ms(words, strsep(&text, ":"));
    if (text != NULL) {
        limit.sku = bytes_of_string(text);
    }
    purchase_limit_write(&list, &limit);
    into->command.purchase_limits = buffer_bytes(&list);
}

static bool read_text_option(const char *word, const char *name, struct bytes *text)
{
    const char *value = words_option(word, name);
    if (value != NULL) {
        *text = bytes_of_string(value);
    }
    return value != NULL;
}

static bool read_quota_option(const struct fixture *fixture, const struct words *words,
                              const char *word, struct ledger_command *command)
{
    const char *priority = words_option(word, "priority=");
    const char *starts = words_option(word, "starts=");
    const char *ends = words_option(word, "ends=");
    if (priority != NULL) {
        command->priority = words_number(words, priority);
    } else if (starts != NULL) {
        command->starts_at_ms = fixture->time_ms + words_duration_ms(words, starts);
    } else if (ends != NULL) {
        command->ends_at_ms = fixture->time_ms + words_duration_ms(words, ends);
    } else if (strcmp(word, "cap") == 0) {
        command->cap = true;
    } else if (strcmp(word, "borrow") == 0) {
        command->borrow = true;
    } else {
        return false;
    }
    return true;
}

bool script_read_allocation_option(const struct fixture *fixture, const struct words *words,
                                   const char *word, struct script_command *into)
{
    struct ledger_command *command = &into->command;
    const char *limit = words_option(word, "limit=");
    if (limit != NULL) {
        add_limit(words, (char *)limit, into);
    } else if (strcmp(word, "fill=lines") == 0) {
        command->fill = LEDGER_FILL_LINES;
    } else if (strcmp(word, "fill=units") == 0) {
        command->fill = LEDGER_FILL_UNITS;
    } else if (read_text_option(word, "position=", &command->position)) {
        command->has_position = true;
    } else {
        return read_text_option(word, "channel=", &command->channel) ||
               read_text_option(word, "pool=", &command->pool) ||
               read_text_option(word, "near=", &command->near) ||
               read_text_option(word, "metadata=", &command->metadata) ||
               read_quota_option(fixture, words, word, command);
    }
    return true;
}

static void read_warehouses(const struct words *words, char *text, struct script_command *into)
{
    struct buffer list = {.data = into->list, .capacity = sizeof into->list};
    while (text != NULL) {
        write_u32(&list, (uint32_t)words_number(words, strsep(&text, ",")));
    }
    into->command.warehouses = buffer_bytes(&list);
}

bool script_read_allocation_command(const struct words *words, char *const *operands, size_t count,
                                    struct script_command *into)
{
    struct ledger_command *command = &into->command;
    switch (command->kind) {
    case LEDGER_PUT_QUOTA:
        assert_int_equal(count, 2);
        command->sku = words_sku(words, operands[0], &command->warehouse);
        command->quantity = words_number(words, operands[1]);
        return true;
    case LEDGER_REMOVE_QUOTA:
        assert_int_equal(count, 1);
        command->sku = words_sku(words, operands[0], &command->warehouse);
        return true;
    case LEDGER_PUT_POOL:
        assert_int_equal(count, 2);
        command->pool = bytes_of_string(operands[0]);
        read_warehouses(words, operands[1], into);
        return true;
    case LEDGER_REMOVE_POOL:
        assert_int_equal(count, 1);
        command->pool = bytes_of_string(operands[0]);
        return true;
    default:
        return false;
    }
}

struct quota_answer {
    uint32_t warehouse;
    int64_t now_ms;
    struct buffer text;
};

static bool add_quotas(void *context, struct stock_key level, const struct stock_record *stock,
                       const struct quota_table *table, struct bytes cursor)
{
    struct quota_answer *answer = context;
    const struct quota_shares divided =
        quota_table_divide(table, stock_available_without_quotas(stock), answer->now_ms);
    (void)cursor;
    if (level.warehouse != answer->warehouse) {
        return true;
    }
    buffer_printf(&answer->text, "public=%" PRId64, stock_available(stock));
    for (uint32_t i = 0; i < table->count; i++) {
        const struct quota *quota = &table->quotas[i];
        buffer_printf(&answer->text,
                      " %.*s:%" PRId64 "/%" PRId64 ",share=%" PRId64 ",available=%" PRId64,
                      (int)quota->channel_len, (const char *)quota->channel, quota->used,
                      quota->quantity, divided.shares[i], divided.available[i]);
    }
    return true;
}

void script_ask_quotas(struct fixture *fixture, struct words *words, struct text *answer)
{
    struct quota_answer found = {.now_ms = ledger_time_ms(fixture->ledger)};
    struct error error;
    struct bytes sku = words_sku(words, words_next(words), &found.warehouse);
    found.warehouse = ledger_warehouse(found.warehouse);
    assert_true(ledger_list_quotas(fixture->ledger, sku, TEXT(""), add_quotas, &found, &error));
    if (found.text.len == 0) {
        buffer_printf(&found.text, "none");
    }
    answer->len = (size_t)snprintf(answer->data, sizeof answer->data, "%.*s", (int)found.text.len,
                                   (const char *)found.text.data);
    buffer_free(&found.text);
}
