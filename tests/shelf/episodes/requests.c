/*
 * requests.c - builds the requests of episodes. See episodes.h.
 */
#include <assert.h>

#include "episodes/episodes.h"

enum ledger_condition condition_of(enum pile pile)
{
    static const enum ledger_condition conditions[PILES + 1] = {
        LEDGER_SELLABLE, LEDGER_DAMAGED, LEDGER_INSPECTION, LEDGER_CONDITION_UNSPECIFIED};
    return conditions[pile];
}

void add_line(struct request *request, const struct shelf *shelf, int64_t units)
{
    assert(request->command.line_count < MAX_LINES);
    request->lines[request->command.line_count++] =
        (struct ledger_line){shelf->sku, shelf->warehouse, units};
}

void state_marks(struct ledger_command *command, const int64_t units[PILES])
{
    command->has_damaged = command->has_inspection = true;
    command->damaged = units[DAMAGED];
    command->inspection = units[INSPECTION];
}

struct request level_request(enum ledger_command_kind kind, const struct shelf *shelf,
                             int64_t quantity)
{
    return (struct request){.command = {.kind = kind,
                                        .sku = shelf->sku,
                                        .warehouse = shelf->warehouse,
                                        .quantity = quantity,
                                        .reason = BYTES_LITERAL("STORY")},
                            .site = shelf};
}

struct request mark_request(const struct shelf *shelf, enum pile from, enum pile to, int64_t units)
{
    struct request request = level_request(LEDGER_MARK_STOCK, shelf, units);
    request.command.from_condition = condition_of(from);
    request.command.condition = condition_of(to);
    request.command.discard = to == PILES;
    return request;
}

static struct request document_request(enum ledger_command_kind kind, const struct episode *episode,
                                       int64_t units)
{
    struct request request = {.command.kind = kind, .site = episode->shelf};
    if (units != 0) {
        add_line(&request, episode->shelf, units);
    }
    return request;
}

struct request order_request(enum ledger_command_kind kind, const struct episode *episode,
                             int64_t units)
{
    struct request request = document_request(kind, episode, units);
    request.command.order_id =
        bytes_of_string(episode->uses_second_id ? episode->second_id : episode->id);
    return request;
}

void let_ledger_choose_warehouse(struct episode *order, struct request *request)
{
    request->site = NULL;
    request->lines[0].warehouse = 0;
    request->command.sources = (struct ledger_sources){2, {1, 2}};
    request->command.split = chance(order, 50);
    request->command.split_lines = chance(order, 50);
}

struct request transfer_request(enum ledger_command_kind kind, const struct episode *episode,
                                int64_t units)
{
    struct request request = document_request(kind, episode, units);
    if (kind != LEDGER_TRANSFER) {
        request.command.transfer_id = bytes_of_string(episode->id);
    }
    if (episode->is_from_outside) {
        request.lines[0].warehouse = 0;
    }
    return request;
}

struct request count_request(enum ledger_command_kind kind, const struct episode *episode,
                             int64_t units)
{
    struct request request = document_request(kind, episode, 0);
    request.command.count_id = bytes_of_string(episode->id);
    request.command.warehouse = kind == LEDGER_OPEN_COUNT ? episode->shelf->warehouse : 0;
    if (units >= 0) {
        add_line(&request, episode->shelf, units);
        request.lines[0].warehouse = 0;
    }
    return request;
}

struct request approval_request(const struct request *pending, uint64_t adjustment)
{
    return (struct request){.command = {.kind = LEDGER_APPROVE_ADJUSTMENT,
                                        .adjustment = adjustment,
                                        .actor = BYTES_LITERAL("manager")},
                            .site = pending->site};
}

void send_or_fail(struct shop *shop, struct request request)
{
    enum ledger_verdict verdict = shop_send(shop, &request).verdict;
    if (verdict != LEDGER_OK) {
        story_fail(shop->story, "%s was refused with %s",
                   ledger_command_row(request.command.kind)->name, ledger_verdict_name(verdict));
    }
}

bool ask(struct shop *shop, struct request request)
{
    return shop_send(shop, &request).verdict == LEDGER_OK;
}
