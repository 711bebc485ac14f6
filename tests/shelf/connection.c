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

static bool is_level_of(const struct shelf *shelf, struct bytes sku, uint32_t warehouse)
{
    return bytes_equal(shelf->sku, sku) && shelf->warehouse == warehouse;
}

static void receive(void *context, uint32_t position, const struct ledger_result *result)
{
    struct receiver *receiver = context;
    struct reply *reply = &receiver->reply;
    (void)position;
    if (result->verdict == LEDGER_BATCH_REFUSED) {
        return;
    }
    *reply = (struct reply){
        .verdict = result->verdict, .replayed = result->replayed, .adjustment = result->adjustment};
    for (uint32_t at = 0; at < receiver->shop->shelf_count; at++) {
        const struct shelf *shelf = &receiver->shop->shelves[at];
        for (uint32_t i = 0; i < result->placed_line_count; i++) {
            const struct ledger_line *line = &result->placed_lines[i];
            reply->placed[at] +=
                is_level_of(shelf, line->sku, line->warehouse) ? line->quantity : 0;
        }
        for (uint32_t i = 0; i < result->failed_line_count; i++) {
            const struct ledger_failed_line *line = &result->failed_lines[i];
            bool *flags =
                line->reason == LEDGER_INSUFFICIENT_STOCK ? reply->is_short : reply->is_stale;
            flags[at] |= is_level_of(shelf, line->sku, line->warehouse);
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

struct reply shop_send(struct shop *shop, struct request *request)
{
    struct ledger_command command = request->command;
    char request_id[24];
    if (request->number == 0) {
        request->number = shop->log_index + 1;
    }
    snprintf(request_id, sizeof request_id, "r%" PRIu64, request->number);
    command.lines = request->lines;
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
    if (shop->hooks.after != NULL) {
        shop->hooks.after(shop, request, &reply);
    }
    return reply;
}
