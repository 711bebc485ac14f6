/*
 * shop.c - the shop's clock and jobs, and its connection to a ledger in the same process.
 */
#include "shop.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

void shop_schedule(struct shop *shop, int64_t after_ms, struct job job)
{
    job.due_ms = shop->now_ms + after_ms;
    struct job **place = &shop->jobs;
    while (*place != NULL && (*place)->due_ms <= job.due_ms) {
        place = &(*place)->next;
    }
    job.next = *place;
    *place = memory_copy(&job, sizeof job);
}

void shop_run_until(struct shop *shop, int64_t until_ms)
{
    while (shop->jobs != NULL && (shop->jobs->due_ms <= until_ms || /* or overdue: */
                                  shop->jobs->due_ms <= shop->now_ms)) {
        struct job *job = shop->jobs;
        shop->jobs = job->next;
        shop->now_ms = job->due_ms > shop->now_ms ? job->due_ms : shop->now_ms + 1;
        job->run(shop, job);
        free(job);
    }
    shop->now_ms = until_ms != INT64_MAX && until_ms > shop->now_ms ? until_ms : shop->now_ms + 1;
}

int64_t shop_delay(struct shop *shop)
{
    if (shop_chance(shop, 30)) {
        return 0;
    }
    return shop_draw(shop, 0, shop_chance(shop, 5) ? 6 * shop->delay_ms : shop->delay_ms);
}

struct bytes shop_new_id(struct shop *shop)
{
    char text[24];
    snprintf(text, sizeof text, "%" PRIu64, ++shop->last_id);
    return command_pool_text(shop->pool, bytes_of_string(text));
}

void shop_note(struct shop *shop, struct shelf *shelf, const char *format, ...)
{
    char text[256];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    buffer_printf(&shelf->diary, "%" PRId64 " %s\n", shop->now_ms, text);
}

static void stop(const struct error *error)
{
    fprintf(stderr, "shelf-model: the ledger failed: %s\n", error->text);
    abort();
}

struct stock_record shop_stock_level(struct shop *shop, const struct shelf *shelf)
{
    struct stock_record stock = {0};
    struct error error;
    bool found;
    if (!ledger_get_stock(shop->ledger, shelf->sku, shelf->warehouse, &stock, &found, &error)) {
        stop(&error);
    }
    return stock;
}

static int64_t marked_units(struct shop *shop, const struct shelf *shelf)
{
    struct stock_record stock = shop_stock_level(shop, shelf);
    return stock.damaged + stock.inspection;
}

static void keep_reply(void *context, uint32_t position, const struct ledger_result *result)
{
    (void)position;
    *(struct reply *)context = (struct reply){result->verdict, result->adjustment};
}

static void note_reply(struct shop *shop, struct shelf *shelf, const struct ledger_command *command,
                       struct reply reply)
{
    struct stock_record stock = shop_stock_level(shop, shelf);
    shop_note(shop, shelf,
              "    %s%s%s%s %" PRId64 " of %" PRId64 ": %s, on hand %" PRId64 ", confirmed %" PRId64
              ", unsellable %" PRId64,
              ledger_command_row(command->kind)->name, command->resent ? " (again)" : "",
              command->net_of_confirmed ? " (net of confirmed)" : "",
              command->net_of_unsellable ? " (net of unsellable)" : "",
              command->line_count != 0 ? command->lines[0].quantity : command->quantity,
              command->as_of_ms + command->occurred_at_ms + command->counted_at_ms,
              ledger_verdict_name(reply.verdict), stock.on_hand, stock.confirmed,
              stock.damaged + stock.inspection);
}

struct reply shop_send(struct shop *shop, struct shelf *shelf, struct ledger_command *command)
{
    struct ledger_entry_header header = {.format = LEDGER_ENTRY_FORMAT,
                                         .ledger_version = LEDGER_VERSION_FIRST,
                                         .time_ms = shop->now_ms};
    struct buffer entry = {0};
    struct reply reply = {0};
    struct error error;
    int64_t marked = shelf != NULL ? marked_units(shop, shelf) : 0;
    if (command->request_id.len == 0 && command->kind < LEDGER_FIRST_INTERNAL_KIND) {
        command->request_id = shop_new_id(shop);
    }
    ledger_entry_begin(&entry, &header);
    ledger_command_encode(&entry, command);
    ledger_entry_finish(&entry, 1);
    if (!ledger_command_check(command, NULL, &error) ||
        !ledger_apply(shop->ledger, ++shop->log_index, buffer_bytes(&entry), keep_reply, &reply,
                      &error)) {
        stop(&error);
    }
    buffer_free(&entry);
    if (shelf != NULL) {
        note_reply(shop, shelf, command, reply);
    }
    /* While a delivery is unreported or refused, a corrected level can be lower than its marks. The
     * ledger then drops marks, which counts as a refusal. */
    if (shelf != NULL && command->kind != LEDGER_MARK_STOCK && marked_units(shop, shelf) < marked) {
        shelf->marks_unknown = true;
        shop->totals->refused++;
    }
    return reply;
}
