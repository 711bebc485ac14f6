/*
 * connection.c - sends commands to the shop's ledger, and reads its stock levels.
 */
#include <stdio.h>
#include <stdlib.h>

#include "shop.h"

/* A fault of the model, which must not pass for a violation. */
static void stop(const struct shop *shop, const struct error *error)
{
    fprintf(stderr, "shelf-model: seed %" PRIu64 ": %s\n", shop->story->seed, error->text);
    abort();
}

struct stock_record shop_stock_level(struct shop *shop, const struct shelf *shelf)
{
    struct stock_record stock = {0};
    struct error error;
    bool found = false;
    if (!ledger_get_stock(shop->ledger, shelf->sku, shelf->warehouse, &stock, &found, &error)) {
        story_fail(shop->story, "reading a stock level failed: %s", error.text);
    }
    return found ? stock : (struct stock_record){0};
}

struct quota_search {
    const struct shelf *shelf;
    struct quota_table table;
};

static bool find_quotas(void *context, struct stock_key level, const struct stock_record *stock,
                        const struct quota_table *table, struct bytes cursor)
{
    struct quota_search *search = context;
    (void)stock;
    (void)cursor;
    if (shelf_is_level(search->shelf, level.sku, level.warehouse)) {
        search->table = *table;
    }
    return true;
}

struct quota_table shop_quotas(struct shop *shop, const struct shelf *shelf)
{
    struct quota_search search = {.shelf = shelf};
    struct error error;
    if (!ledger_list_quotas(shop->ledger, shelf->sku, bytes_of(NULL, 0), find_quotas, &search,
                            &error)) {
        story_fail(shop->story, "listing quotas failed: %s", error.text);
    }
    return search.table;
}

/* ---- earlier ledger versions ---- */

static void clear_field(struct ledger_command *command, const struct ledger_field *field)
{
    char *base = (char *)command;
    if (field->has_offset != 0) {
        memset(base + field->has_offset, 0, sizeof(bool));
    } else if (field->type == FIELD_FLAG) {
        memset(base + field->offset, 0, sizeof(bool));
    } else if (field->type == FIELD_TIME) {
        memset(base + field->offset, 0, sizeof(int64_t));
    } else if (field->type == FIELD_ID) {
        memset(base + field->offset, 0, sizeof(struct bytes));
    }
}

static void leave_out_later_fields(struct ledger_command *command, unsigned version)
{
    const struct ledger_command_row *row = ledger_command_row(command->kind);
    for (size_t i = 0; i < LEDGER_ROW_VERSIONS; i++) {
        ledger_field_set later = row->versions[i].since > version ? row->versions[i].fields : 0;
        for (; later != 0; later &= later - 1) {
            clear_field(command, &ledger_fields[ledger_first_field(later)]);
        }
    }
    command->lacks_stock_role &= version >= LEDGER_VERSION_SIGNED_STOCK;
}

/* ---- sending ---- */

struct receiver {
    struct shop *shop;
    struct reply reply;
};

static void receive(void *context, uint32_t position, const struct ledger_result *result)
{
    struct receiver *receiver = context;
    struct reply *reply = &receiver->reply;
    (void)position;
    if (result->verdict == LEDGER_BATCH_REFUSED) {
        return;
    }
    *reply = (struct reply){.verdict = result->verdict,
                            .replayed = result->replayed,
                            .adjustment = result->adjustment,
                            .expires_ms = result->expires_at_ms};
    for (uint32_t at = 0; at < receiver->shop->shelf_count; at++) {
        const struct shelf *shelf = &receiver->shop->shelves[at];
        for (uint32_t i = 0; i < result->placed_line_count; i++) {
            const struct ledger_line *line = &result->placed_lines[i];
            reply->placed[at] +=
                shelf_is_level(shelf, line->sku, line->warehouse) ? line->quantity : 0;
        }
        for (uint32_t i = 0; i < result->failed_line_count; i++) {
            const struct ledger_failed_line *line = &result->failed_lines[i];
            bool *flags =
                line->reason == LEDGER_INSUFFICIENT_STOCK ? reply->is_short : reply->is_stale;
            if (shelf_is_level(shelf, line->sku, line->warehouse)) {
                flags[at] = true;
                reply->is_limited[at] |= line->reason == LEDGER_LIMIT_EXCEEDED;
            }
        }
    }
}

static struct reply apply(struct shop *shop, const struct ledger_command *command)
{
    const struct ledger_entry_header header = {.format = LEDGER_ENTRY_FORMAT,
                                               .ledger_version = LEDGER_VERSION_FIRST,
                                               .time_ms = shop->now_ms};
    struct receiver receiver = {.shop = shop};
    struct buffer entry = {0};
    struct error error;
    ledger_entry_begin(&entry, &header);
    ledger_command_encode(&entry, command);
    ledger_entry_finish(&entry, 1);
    if (!ledger_apply(shop->ledger, ++shop->log_index, buffer_bytes(&entry), receive, &receiver,
                      &error)) {
        story_fail(shop->story, "the ledger failed: %s", error.text);
    }
    buffer_free(&entry);
    return receiver.reply;
}

static void check_form(const struct shop *shop, const struct ledger_command *command)
{
    struct ledger_command_form form;
    struct error error;
    if (!ledger_command_check(command, &form, &error)) {
        stop(shop, &error);
    }
    if (form.since > shop->story->ledger_version) {
        error_set(&error, "%s needs ledger version %u", ledger_command_row(command->kind)->name,
                  form.since);
        stop(shop, &error);
    }
}

static void count_command(struct totals *totals, const struct ledger_command *command,
                          const struct reply *reply)
{
    totals->commands++;
    if (reply->verdict == LEDGER_OK && command->kind < LEDGER_FIRST_INTERNAL_KIND) {
        totals->has_command[command->kind] = true;
        totals->fields[command->kind] |= ledger_command_fields(command, LEDGER_ALL_FIELDS);
    }
}

/* The text depends on the log index, so a retry often has other metadata than its original. */
static void add_metadata(const struct shop *shop, struct ledger_command *command)
{
    static const char *const texts[] = {"", "{\"till\":7}", "{\"batch\":\"b-1\"}"};
    if (shop_has_trait(shop, ALLOCATION) &&
        (ledger_command_row(command->kind)->fields & LEDGER_FIELD_SET(metadata)) != 0) {
        command->metadata =
            bytes_of_string(texts[shop->log_index % (sizeof texts / sizeof texts[0])]);
    }
}

/* Points the command to the request's lists, some of which it encodes into `encoded`. */
static void attach_lists(const struct request *request, struct ledger_command *command,
                         struct buffer *encoded)
{
    command->lines = request->lines;
    if (command->kind == LEDGER_PUT_POOL) {
        for (uint32_t i = 0; i < request->members.count; i++) {
            write_u32(encoded, request->members.warehouses[i]);
        }
        command->warehouses = buffer_bytes(encoded);
    } else {
        for (uint32_t i = 0; i < request->limit_count; i++) {
            purchase_limit_write(encoded, &request->limits[i]);
        }
        command->purchase_limits = buffer_bytes(encoded);
    }
}

struct reply shop_send(struct shop *shop, struct request *request)
{
    add_metadata(shop, &request->command);
    struct ledger_command command = request->command;
    struct buffer lists = {0};
    char request_id[24];
    if (request->number == 0) {
        request->number = shop->log_index + 1;
    }
    snprintf(request_id, sizeof request_id, "r%" PRIu64, request->number);
    attach_lists(request, &command, &lists);
    if (command.kind < LEDGER_FIRST_INTERNAL_KIND) {
        command.request_id = bytes_of_string(request_id);
        command.actor = command.actor.len != 0 ? command.actor : BYTES_LITERAL("clerk");
    }
    command.lacks_stock_role |= command.order_id.len != 0 && shop->plan.tills_lack_stock_role;
    leave_out_later_fields(&command, shop->story->ledger_version);
    check_form(shop, &command);

    struct reply reply = {0};
    if (shop->hooks.before == NULL || shop->hooks.before(shop, request, &command)) {
        reply = apply(shop, &command);
    }
    count_command(shop->story->totals, &command, &reply);
    script_add(shop, &command, &reply);
    buffer_free(&lists);
    if (shop->hooks.after != NULL) {
        shop->hooks.after(shop, request, &reply);
    }
    return reply;
}
