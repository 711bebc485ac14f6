/*
 * connection.c - sends commands to the shop's ledger, and reads its stock levels.
 */
#include <stdio.h>
#include <stdlib.h>

#include "episodes/episodes.h"
#include "ledger/lot_queries.h"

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

static bool copy_lots(void *context, const struct lot_stock *stock, struct bytes cursor)
{
    struct booked_lots *booked = context;
    (void)cursor;
    for (uint32_t i = 0; i < stock->count; i++) {
        const struct lot_balance *balance = &stock->lots[i].balance;
        uint32_t lot = lot_number(balance->lot);
        booked->quantity.units[lot] = balance->quantity;
        booked->pinned.units[lot] = balance->pinned;
        booked->marked.units[lot] = balance->marked;
    }
    return true;
}

struct booked_lots shop_lots(struct shop *shop, const struct shelf *shelf)
{
    const struct lot_filter filter = {.sku = shelf->sku, .warehouse = shelf->warehouse};
    struct booked_lots booked = {0};
    struct buffer cursor = {0};
    struct error error;
    if (!ledger_list_lot_stock(shop->ledger, &filter, bytes_of(NULL, 0), copy_lots, &booked,
                               &cursor, &error)) {
        story_fail(shop->story, "listing lots failed: %s", error.text);
    }
    buffer_free(&cursor);
    booked.quantity.units[UNLABELED] =
        shop_stock_level(shop, shelf).on_hand - parcel_total(booked.quantity);
    return booked;
}

bool shops_have_same_lots(struct shop *a, struct shop *b, uint32_t shelf)
{
    const struct parcel first = shop_lots(a, &a->shelves[shelf]).quantity;
    const struct parcel second = shop_lots(b, &b->shelves[shelf]).quantity;
    return memcmp(&first, &second, sizeof first) == 0;
}

struct order_line shop_order_line(struct shop *shop, const struct episode *order)
{
    struct order_record record;
    struct error error;
    bool found = false;
    if (!ledger_get_order(shop->ledger, bytes_of_string(order->id), &record, &found, &error)) {
        story_fail(shop->story, "reading an order failed: %s", error.text);
    }
    return found && record.line_count != 0 ? record.lines[0] : (struct order_line){0};
}

void shop_read_changes(struct shop *shop, struct ledger_position *position,
                       ledger_change_visit visit, void *context)
{
    struct ledger_position start;
    struct error error;
    do {
        start = *position;
        if (!ledger_list_changes(shop->ledger, position, visit, context, &error)) {
            story_fail(shop->story, "reading the change feed failed: %s", error.text);
        }
    } while (ledger_position_is_before(start, *position));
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
    command->lasting_id &= version >= LEDGER_VERSION_LASTING_IDS;
}

/* ---- sending ---- */

struct receiver {
    struct shop *shop;
    struct reply reply;
};

static void receive_lots(struct shop *shop, const struct ledger_result *result, struct reply *reply)
{
    struct lot_units item;
    for (struct reader in = reader_of(result->lots); lot_units_next(&in, &item);) {
        const struct shelf *shelf = shop_find_shelf(shop, item.sku, (uint32_t)item.warehouse);
        reply->taken[shelf_index(shop, shelf)].units[lot_number(item.lot)] -= item.quantity;
    }
    const char *message = result->message != NULL ? result->message : "";
    reply->asks_for_lot_count = strstr(message, "did not change their lot") != NULL;
    reply->doubts_sale = strstr(message, "went back to their lot") != NULL;
    reply->would_unblock = strstr(message, "to the warehouse that sold them") != NULL;
}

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
                            .has_removed_marks = result->removed_marks != 0,
                            .adjustment = result->adjustment,
                            .expires_ms = result->expires_at_ms};
    receive_lots(receiver->shop, result, reply);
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

/* An observation does not say which lots have the marks that it states or removes. */
static void note_unknown_marks(struct shop *shop, const struct request *request,
                               const struct reply *reply)
{
    for (struct shelf *shelf = shop->shelves; shelf < shelves_end(shop); shelf++) {
        const struct stock_observed observed = shop_stock_level(shop, shelf).observed;
        for (size_t i = 0; i < STOCK_MARK_COUNT; i++) {
            shelf->has_unknown_marks |= (reply->has_removed_marks && shelf == request->site) ||
                                        (shelf->first_marked_ms != 0 &&
                                         observed.marks[i].stated_ms >= shelf->first_marked_ms);
        }
    }
}

struct reply shop_send(struct shop *shop, struct request *request)
{
    add_metadata(shop, &request->command);
    struct ledger_command command = request->command;
    struct buffer lists = {0};
    struct buffer lots = {0};
    char request_id[24];
    if (request->number == 0) {
        request->number = shop->log_index + 1;
    }
    snprintf(request_id, sizeof request_id, "r%" PRIu64, request->number);
    attach_lists(request, &command, &lists);
    encode_lots(shop, request, &lots);
    command.lots = buffer_bytes(&lots);
    if (command.kind < LEDGER_FIRST_INTERNAL_KIND) {
        command.request_id = bytes_of_string(request_id);
        command.actor = command.actor.len != 0 ? command.actor : BYTES_LITERAL("clerk");
    }
    command.lacks_stock_role |= command.order_id.len != 0 && shop->plan.tills_lack_stock_role;
    command.lasting_id = command.kind == LEDGER_RETURN_ORDER;
    leave_out_later_fields(&command, shop->story->ledger_version);
    check_form(shop, &command);

    struct reply reply = {0};
    if (shop->hooks.before == NULL || shop->hooks.before(shop, request, &command)) {
        reply = apply(shop, &command);
    }
    if (shop_has_trait(shop, TRUE_LOTS)) {
        note_unknown_marks(shop, request, &reply);
    }
    count_command(shop->story->totals, &command, &reply);
    script_add(shop, &command, &reply);
    buffer_free(&lists);
    buffer_free(&lots);
    if (shop->hooks.after != NULL) {
        shop->hooks.after(shop, request, &reply);
    }
    return reply;
}

void shop_tick(struct shop *shop)
{
    send_or_fail(shop, (struct request){.command = {.kind = LEDGER_PUT_WAREHOUSE, .warehouse = 1}});
}
