/*
 * requests.c - exactly once by request id, for the commands that nothing else tells from their
 * repetition: the same id with the same fields gets the first answer again, refusals too; with
 * other fields a refusal of its own. A record lives as long as a setting says, in ledger time;
 * what is too old, or too far ahead, to be told by a record for sure is never taken as new. A
 * command that its order tells has a record only if it was refused and had been sent before, or if
 * it is a Reserve that was granted on an order that another one had made.
 *
 * Several requests may have one id, if they differ and are of different authenticated users.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/hash.h"
#include "base/limits.h"
#include "lots.h"
#include "state.h"

bool requests_in_time(const struct model *model, const struct ledger_command *command)
{
    return command->requested_at_ms == 0 || times_request_is_new(model, command->requested_at_ms);
}

static bool same_lines(const struct want *lines, uint32_t count, const struct wants *wants)
{
    if (count != wants->count) {
        return false;
    }
    for (uint32_t i = 0; i < wants->count; i++) {
        const struct want *a = &lines[i];
        const struct want *b = &wants->items[i];
        if (state_compare_keys(a->sku, a->warehouse, b->sku, b->warehouse) != 0 ||
            a->quantity != b->quantity) {
            return false;
        }
    }
    return true;
}

static bool same_sources(const struct ledger_sources *a, const struct ledger_sources *b)
{
    for (uint32_t i = 0; i < a->count && i < b->count; i++) {
        if (ledger_warehouse(a->warehouses[i]) != ledger_warehouse(b->warehouses[i])) {
            return false;
        }
    }
    return a->count == b->count;
}

/* The lines that the ledger is to find a place for. */
static void take_unplaced(struct wants *wants, const struct ledger_command *command)
{
    struct ledger_line *lines = memory_alloc((command->line_count + 1) * sizeof *lines);
    uint32_t count = 0;
    for (uint32_t i = 0; i < command->line_count && ledger_command_has_sources(command); i++) {
        if (command->lines[i].warehouse == 0) {
            lines[count++] = command->lines[i];
        }
    }
    wants_take(wants, lines, count);
    free(lines);
}

static bool same_unplaced(const struct wish *asked, const struct ledger_command *command)
{
    struct wants wants = {0};
    take_unplaced(&wants, command);
    bool same = same_lines(asked->unplaced, asked->unplaced_count, &wants);
    wants_free(&wants);
    return same;
}

static bool same_members(const struct wish *asked, const struct ledger_commands *commands)
{
    struct ledger_entry_reader reader = ledger_batch_open(commands);
    struct ledger_command_lines room = {0};
    struct ledger_command command;
    struct wants wants = {0};
    struct error damage;
    bool same = asked->member_count == commands->count;
    for (uint32_t i = 0; same && ledger_entry_next(&reader, &command, &room, &damage); i++) {
        wants_take(&wants, command.lines, command.line_count);
        same = requests_same(asked->members[i], &command, &wants);
    }
    ledger_command_lines_free(&room);
    wants_free(&wants);
    return same;
}

/* Who asks, remarks, times and trace ids don't count, nor how long a hold is to last, but where
 * that is all that is asked. */
bool requests_same(const struct wish *asked, const struct ledger_command *command,
                   const struct wants *wants)
{
    if (asked->kind == LEDGER_BATCH && command->kind == LEDGER_BATCH) {
        return same_members(asked, &command->commands);
    }
    if (asked->kind != command->kind || !bytes_equal(asked->reason, command->reason) ||
        !conditions_same(&asked->stocks, command)) {
        return false;
    }
    if (!observations_same(&asked->stocks, command) || !allocation_same(&asked->stocks, command) ||
        !lots_same(&asked->stocks, command)) {
        return false;
    }
    if (command->kind == LEDGER_SET_STOCK || command->kind == LEDGER_ADJUST_STOCK) {
        return bytes_equal(asked->sku, command->sku) &&
               asked->warehouse == ledger_warehouse(command->warehouse) &&
               asked->quantity == command->quantity && asked->stocks.force == command->force &&
               asked->has_expected_version == command->has_expected_version &&
               (!command->has_expected_version ||
                asked->expected_version == command->expected_version);
    }
    if (command->kind == LEDGER_APPROVE_ADJUSTMENT || command->kind == LEDGER_REJECT_ADJUSTMENT) {
        return asked->stocks.adjustment == command->adjustment;
    }
    if (command->kind == LEDGER_CHANGE_SETTINGS) {
        return settings_same(&asked->stocks, command);
    }
    if (command->kind == LEDGER_PUT_ITEM) {
        return items_same(&asked->stocks, command);
    }
    if (users_have(command->kind)) {
        return users_same(&asked->stocks, command);
    }
    if (stocks_has(command->kind)) {
        return stocks_same(&asked->stocks, command) &&
               same_lines(asked->lines, asked->line_count, wants);
    }
    return bytes_equal(asked->order_id, command->order_id) &&
           bytes_equal(asked->hold_again, command->hold_again) && asked->final == command->final &&
           asked->reacquire == command->reacquire && asked->mode == command->mode &&
           (command->kind != LEDGER_EXTEND || asked->ttl_ms == command->ttl_ms) &&
           bytes_equal(asked->replaces, command->replaces) && asked->split == command->split &&
           asked->allow_backorder == command->allow_backorder &&
           asked->confirm == command->confirm && asked->split_lines == command->split_lines &&
           same_sources(&asked->sources, &command->sources) &&
           same_lines(asked->lines, asked->line_count, wants) && same_unplaced(asked, command);
}

static bool is_of_sender(const struct wish *asked, const struct ledger_command *command)
{
    return asked->authenticated && command->authenticated &&
           bytes_equal(asked->actor, command->actor);
}

/* The request that the command repeats; else one that keeps it from using the id; else NULL. */
static const struct request *find_request(struct model *model, const struct ledger_command *command)
{
    const struct request *first = state_request(model, command->request_id);
    const struct request *in_the_way = NULL;
    if (first != NULL && requests_same(first->asked, command, &model->wants)) {
        return first;
    }
    if (first != NULL && (!first->asked->authenticated || !command->authenticated ||
                          is_of_sender(first->asked, command))) {
        in_the_way = first;
    }
    for (uint32_t i = 0; model->further_requests > 0 && i < model->requests.count; i++) {
        const struct request *request = &model->requests.items[i];
        if (!request->is_further || !bytes_equal(request->asked->request_id, command->request_id)) {
            continue;
        }
        if (requests_same(request->asked, command, &model->wants)) {
            return request;
        }
        in_the_way = is_of_sender(request->asked, command) ? request : in_the_way;
    }
    return in_the_way;
}

bool requests_answer(struct model *model, const struct ledger_command *command,
                     struct ledger_result *result)
{
    const struct request *request = find_request(model, command);
    if (request == NULL) {
        return false;
    }
    if (!requests_same(request->asked, command, &model->wants)) {
        result->verdict = LEDGER_IDEMPOTENCY_MISMATCH;
        return true;
    }
    const struct request_record *reply = &request->reply;
    result->verdict = reply->verdict;
    result->replayed = true;
    result->order_state = reply->order_state;
    result->existed = reply->existed;
    result->has_stock = reply->has_stock;
    if (reply->has_stock) {
        result->stock_sku = request->asked->sku;
        result->stock_warehouse = request->asked->warehouse;
        result->stock = reply->stock;
    }
    result->failed_lines = reply->failed_lines;
    result->failed_line_count = reply->failed_line_count;
    result->refused = reply->refused;
    result->adjustment = reply->adjustment;
    if (ledger_is_on_count(command->kind)) {
        counts_show(model, command, result); /* the same */
    }
    imports_show(model, command, result);
    bool holds = command->kind == LEDGER_RESERVE || command->kind == LEDGER_DEDUCT_NOW ||
                 command->kind == LEDGER_EXTEND || command->kind == LEDGER_CONFIRM;
    if (holds && reply->verdict == LEDGER_OK) {
        const struct order_record *now = state_order_now(state_order(model, command->order_id));
        model->worked_lines += now != NULL ? now->line_count : 0;
        rules_show_hold(model, command, result); /* what has become of it since */
    }
    return true;
}

/* Of a command that names no lines, and was refused, the first one is kept. */
static void keep_failed_lines(struct model *model, struct request *request)
{
    const struct wish *asked = request->asked;
    if (asked->kind == LEDGER_BATCH && request->reply.refused != 0) {
        asked = asked->members[request->reply.refused - 1];
    }
    bool is_one = asked->line_count == 0 && request->reply.verdict != LEDGER_OK;
    uint32_t most = is_one ? 1 : LIMIT_STORED_FAILED_LINES;
    uint32_t count = model->failed.count < most ? model->failed.count : most;
    request->failed_lines = memory_alloc((count + 1) * sizeof *request->failed_lines);
    for (uint32_t i = 0; i < count; i++) {
        request->failed_lines[i] = model->failed.items[i];
        request->failed_lines[i].sku = state_text(model, model->failed.items[i].sku);
    }
    request->reply.failed_lines = request->failed_lines;
    request->reply.failed_line_count = count;
}

static void note_members(struct model *model, struct wish *asked,
                         const struct ledger_commands *commands)
{
    struct ledger_entry_reader reader = ledger_batch_open(commands);
    struct ledger_command_lines room = {0};
    struct ledger_command command;
    struct error damage;
    asked->members = memory_alloc((commands->count + 1) * sizeof *asked->members);
    while (ledger_entry_next(&reader, &command, &room, &damage)) {
        wants_take(&model->wants, command.lines, command.line_count);
        asked->members[asked->member_count++] = requests_note(model, &command);
    }
    ledger_command_lines_free(&room);
}

struct wish *requests_note(struct model *model, const struct ledger_command *command)
{
    struct wish *asked = memory_zalloc(sizeof *asked);
    asked->request_id = state_text(model, command->request_id);
    asked->actor = state_text(model, command->actor);
    asked->authenticated = command->authenticated;
    asked->kind = command->kind;
    asked->sku = state_text(model, command->sku);
    asked->warehouse = ledger_warehouse(command->warehouse);
    asked->quantity = command->quantity;
    asked->has_expected_version = command->has_expected_version;
    asked->expected_version = command->expected_version;
    asked->order_id = state_text(model, command->order_id);
    asked->hold_again = state_text(model, command->hold_again);
    asked->reason = state_text(model, command->reason);
    asked->final = command->final;
    asked->reacquire = command->reacquire;
    asked->mode = command->mode;
    asked->ttl_ms = command->ttl_ms;
    asked->replaces = state_text(model, command->replaces);
    asked->sources = command->sources;
    asked->split = command->split;
    asked->split_lines = command->split_lines;
    asked->confirm = command->confirm;
    asked->allow_backorder = command->allow_backorder;
    wants_sort_by_key(&model->wants);
    asked->lines = memory_alloc((model->wants.count + 1) * sizeof *asked->lines);
    for (uint32_t i = 0; i < model->wants.count; i++) {
        asked->lines[i] = model->wants.items[i];
        asked->lines[i].sku = state_text(model, model->wants.items[i].sku);
    }
    asked->line_count = model->wants.count;
    struct wants unplaced = {0};
    take_unplaced(&unplaced, command);
    asked->unplaced = unplaced.items;
    asked->unplaced_count = unplaced.count;
    for (uint32_t i = 0; i < unplaced.count; i++) {
        unplaced.items[i].sku = state_text(model, unplaced.items[i].sku);
    }
    if (command->kind == LEDGER_BATCH) {
        note_members(model, asked, &command->commands);
    }
    asked->stocks = stocks_note(model, command);
    return asked;
}

void requests_free(struct wish *asked)
{
    for (uint32_t i = 0; i < asked->member_count; i++) {
        requests_free(asked->members[i]);
    }
    free(asked->members);
    free(asked->lines);
    free(asked->unplaced);
    free(asked);
}

/* The key of a further request matters here only because records are trimmed in its order. */
static struct request *add_request(struct model *model, struct bytes request_id, uint64_t owner)
{
    char key[64];
    if (state_request(model, request_id) == NULL) {
        return state_add_request(model, request_id);
    }
    struct hash128 hash = hash128_of(request_id);
    snprintf(key, sizeof key, "\xff%016" PRIx64 "%016" PRIx64 "u%016" PRIx64, hash.high, hash.low,
             owner);
    struct request *request = state_add_request(model, bytes_of_string(key));
    request->is_further = true;
    model->further_requests++;
    return request;
}

void requests_remember(struct model *model, const struct ledger_command *command,
                       const struct ledger_result *result)
{
    uint64_t owner = command->authenticated ? hash128_of(command->actor).low | 1 : 0;
    struct request *request = add_request(model, command->request_id, owner);
    request->asked = requests_note(model, command);
    /* It is told, too, what has become of what waits for a week. */
    int64_t waits_ms = result->verdict == LEDGER_AWAITS_APPROVAL ? INT64_C(7) * 86400000 : 0;
    bool is_refused = result->verdict != LEDGER_OK && result->verdict != LEDGER_AWAITS_APPROVAL;
    int64_t longer_ms = command->lasting_id && !is_refused
                            ? model->settings.order_retention - model->settings.request_retention
                            : 0;
    request->reply = (struct request_record){
        .purge_ms = times_request_purge_ms(model, command) + waits_ms + longer_ms,
        .owner = owner,
        .adjustment = result->adjustment,
        .verdict = result->verdict,
        .order_state = result->order_state,
        .existed = result->existed,
        .has_stock = result->has_stock && command->kind != LEDGER_APPROVE_ADJUSTMENT,
        .stock = result->stock,
        .refused = result->refused,
    };
    keep_failed_lines(model, request);
    if (request->reply.purge_ms < model->no_trimming_before_ms) {
        model->no_trimming_before_ms = request->reply.purge_ms;
    }
}
