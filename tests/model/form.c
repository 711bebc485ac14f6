/*
 * form.c - what can be said of a command without looking at anything else: is it well-formed, and
 * which lines does it mean, once a warehouse that is not named is 1 and duplicate lines are summed.
 */
#include <stdlib.h>

#include "base/limits.h"
#include "lots.h"
#include "state.h"

static bool good_text(struct bytes text)
{
    return text.len <= LIMIT_TEXT_BYTES &&
           (text.len == 0 || memchr(text.data, 0, text.len) == NULL) && bytes_is_utf8(text);
}

static bool good_id(struct bytes id)
{
    return id.len > 0 && id.len <= LIMIT_ID_BYTES && good_text(id);
}

bool form_lines_are_good(const struct ledger_command *command)
{
    if (command->line_count > LIMIT_LINES) {
        return false;
    }
    for (uint32_t i = 0; i < command->line_count; i++) {
        const struct ledger_line *line = &command->lines[i];
        int64_t least = ledger_is_on_count(command->kind) ? 0 : 1;
        if (!good_id(line->sku) || line->quantity < least || line->quantity > LIMIT_QUANTITY) {
            return false;
        }
    }
    return true;
}

/* Where the lines may come from, and whose place they take. */
static bool good_places(const struct ledger_command *command)
{
    return (command->replaces.len == 0 ||
            (good_id(command->replaces) && !bytes_equal(command->replaces, command->order_id))) &&
           command->sources.count <= 16 &&
           command->sources.count * command->line_count <= LIMIT_LINES &&
           (ledger_command_has_sources(command) || !(command->split || command->split_lines));
}

/* Each by itself, but for what they have in common: who they are. */
static bool good_members(const struct ledger_command *batch)
{
    struct ledger_entry_reader reader = ledger_batch_open(&batch->commands);
    struct ledger_command_lines room = {0};
    struct ledger_command command;
    struct error damage = {0};
    uint64_t lines = 0;
    bool good = batch->commands.count > 0 && batch->commands.count <= 10000;
    while (good && ledger_entry_next(&reader, &command, &room, &damage)) {
        good = command.kind != LEDGER_BATCH && command.kind < LEDGER_REGISTER_NODE &&
               command.kind != LEDGER_APPROVE_ADJUSTMENT &&
               command.kind != LEDGER_REJECT_ADJUSTMENT && command.request_id.len == 0 &&
               command.requested_at_ms == 0 && !command.resent && !command.dry_run &&
               command.fill == LEDGER_FILL_ALL;
        command.request_id = batch->request_id;
        good = good && form_is_good(&command);
        lines += command.line_count > 0 ? command.line_count : 1;
    }
    ledger_command_lines_free(&room);
    return good && damage.text[0] == '\0' && lines <= LIMIT_LINES;
}

bool form_is_good(const struct ledger_command *command)
{
    if ((command->request_id.len != 0 && !good_id(command->request_id)) ||
        !good_text(command->actor) || !good_text(command->reason) || !good_text(command->remark) ||
        !good_text(command->trace_id) || command->requested_at_ms < 0 ||
        command->requested_at_ms > LIMIT_TIME_MS || !conditions_form_is_good(command)) {
        return false;
    }
    if (!observations_form_is_good(command) || !allocation_form_is_good(command) ||
        !lots_form_is_good(command)) {
        return false;
    }
    switch (command->kind) {
    case LEDGER_COMPLETE_IMPORT:
        return command->request_id.len > 0 && good_id(command->import_id) &&
               command->as_of_ms != 0 && good_text(command->sku_prefix);
    case LEDGER_UNDO_IMPORT:
        return command->request_id.len > 0 && good_id(command->import_id) &&
               good_text(command->sku) &&
               (command->dry_run || (command->sku.len == 0 && command->warehouse == 0));
    case LEDGER_SET_STOCK:
        return command->request_id.len > 0 && good_id(command->sku);
    case LEDGER_ADJUST_STOCK:
        return command->request_id.len > 0 && good_id(command->sku) && command->quantity != 0 &&
               command->quantity >= -LIMIT_QUANTITY && command->quantity <= LIMIT_QUANTITY &&
               command->reason.len > 0;
    case LEDGER_SET_POLICY:
    case LEDGER_RETIRE_SKU:
    case LEDGER_MARK_STOCK:
    case LEDGER_PUT_WAREHOUSE:
    case LEDGER_TRANSFER:
    case LEDGER_SHIP_TRANSFER:
    case LEDGER_RECEIVE_TRANSFER:
    case LEDGER_CANCEL_TRANSFER:
    case LEDGER_OPEN_COUNT:
    case LEDGER_SUBMIT_COUNT:
    case LEDGER_POST_COUNT:
    case LEDGER_CANCEL_COUNT:
        return command->request_id.len > 0 && stocks_form_is_good(command);
    case LEDGER_APPROVE_ADJUSTMENT:
    case LEDGER_REJECT_ADJUSTMENT:
        return command->request_id.len > 0 && command->actor.len > 0 && command->adjustment != 0;
    case LEDGER_PUT_QUOTA:
    case LEDGER_REMOVE_QUOTA:
    case LEDGER_PUT_POOL:
    case LEDGER_REMOVE_POOL:
    case LEDGER_PUT_LOT:
    case LEDGER_BLOCK_LOT:
    case LEDGER_UNBLOCK_LOT:
        return command->request_id.len > 0;
    case LEDGER_PUT_ITEM:
        return command->request_id.len > 0 && items_form_is_good(command);
    case LEDGER_SET_USER:
    case LEDGER_REMOVE_USER:
    case LEDGER_ADD_TOKEN:
    case LEDGER_REMOVE_TOKEN:
        return command->request_id.len > 0 && users_form_is_good(command);
    case LEDGER_CHANGE_SETTINGS:
        return command->request_id.len > 0 && settings_form_is_good(command);
    case LEDGER_RESERVE:
        return good_id(command->order_id) && command->line_count > 0 &&
               form_lines_are_good(command) && (!command->has_ttl || command->ttl_ms >= 1) &&
               good_places(command) && (command->confirm || !command->force) &&
               (command->mode != LEDGER_RESERVE_SET_LINES || command->request_id.len > 0);
    case LEDGER_DEDUCT_NOW:
        return good_id(command->order_id) && command->line_count > 0 &&
               form_lines_are_good(command) && good_places(command);
    case LEDGER_CONFIRM:
        return good_id(command->order_id) && (!command->reacquire || command->request_id.len > 0);
    case LEDGER_CANCEL:
        return command->request_id.len > 0 && good_id(command->order_id);
    case LEDGER_EXTEND:
        return command->request_id.len > 0 && good_id(command->order_id) && command->has_ttl &&
               command->ttl_ms >= 1;
    case LEDGER_DEDUCT:
    case LEDGER_RELEASE:
        return good_id(command->order_id) && form_lines_are_good(command) &&
               (command->line_count == 0 || command->request_id.len > 0);
    case LEDGER_RETURN_ORDER:
        return command->request_id.len > 0 && good_id(command->order_id) &&
               form_lines_are_good(command) &&
               (command->hold_again.len == 0 ? !command->confirm && !command->force
                                             : good_id(command->hold_again));
    case LEDGER_BATCH:
        return command->request_id.len > 0 && good_members(command);
    case LEDGER_REGISTER_NODE:
        return command->node_id != 0 && command->incarnation != 0;
    case LEDGER_RAISE_VERSION:
        return command->version != 0;
    }
    return false;
}

/* Commands whose repetition only a request id tells: the others go by the order's state. */
bool form_needs_request_id(const struct ledger_command *command)
{
    return stocks_has(command->kind) || users_have(command->kind) ||
           allocation_has(command->kind) || lots_have(command->kind) ||
           command->kind == LEDGER_PUT_ITEM || command->kind == LEDGER_BATCH ||
           command->kind == LEDGER_APPROVE_ADJUSTMENT ||
           command->kind == LEDGER_REJECT_ADJUSTMENT || command->kind == LEDGER_CHANGE_SETTINGS ||
           command->kind == LEDGER_SET_STOCK || command->kind == LEDGER_ADJUST_STOCK ||
           command->kind == LEDGER_RETURN_ORDER || command->kind == LEDGER_CANCEL ||
           command->kind == LEDGER_EXTEND || command->kind == LEDGER_UNDO_IMPORT ||
           command->kind == LEDGER_COMPLETE_IMPORT ||
           (command->kind == LEDGER_CONFIRM && command->reacquire) ||
           (command->kind == LEDGER_RESERVE && command->mode == LEDGER_RESERVE_SET_LINES) ||
           ((command->kind == LEDGER_DEDUCT || command->kind == LEDGER_RELEASE) &&
            command->line_count > 0);
}

/* ---- lines ---- */

static int by_key(const void *left, const void *right)
{
    const struct want *a = left;
    const struct want *b = right;
    int order = state_compare_keys(a->sku, a->warehouse, b->sku, b->warehouse);
    return order != 0 ? order : (a->first > b->first) - (a->first < b->first);
}

static int by_appearance(const void *left, const void *right)
{
    const struct want *a = left;
    const struct want *b = right;
    return (a->first > b->first) - (a->first < b->first);
}

void wants_take(struct wants *wants, const struct ledger_line *lines, uint32_t count)
{
    wants->items = memory_realloc(wants->items, (count + 1) * sizeof *wants->items);
    for (uint32_t i = 0; i < count; i++) {
        wants->items[i] =
            (struct want){lines[i].sku, ledger_warehouse(lines[i].warehouse), lines[i].quantity, i};
    }
    qsort(wants->items, count, sizeof *wants->items, by_key);
    wants->count = 0;
    wants->overflow = false;
    for (uint32_t i = 0; i < count; i++) {
        const struct want *item = &wants->items[i];
        struct want *last = wants->count != 0 ? &wants->items[wants->count - 1] : NULL;
        if (last == NULL ||
            state_compare_keys(last->sku, last->warehouse, item->sku, item->warehouse) != 0) {
            wants->items[wants->count++] = *item;
        } else if (item->quantity > LIMIT_QUANTITY - last->quantity) {
            wants->overflow = true;
        } else {
            last->quantity += item->quantity;
        }
    }
}

bool wants_fit_together(const struct wants *wants)
{
    int64_t total = 0;
    for (uint32_t i = 0; i < wants->count; i++) {
        if (wants->items[i].quantity > LIMIT_QUANTITY - total) {
            return false;
        }
        total += wants->items[i].quantity;
    }
    return true;
}

void wants_free(struct wants *wants)
{
    free(wants->items);
    *wants = (struct wants){0};
}

void wants_sort_by_key(struct wants *wants)
{
    qsort(wants->items, wants->count, sizeof *wants->items, by_key);
}

void wants_sort_by_appearance(struct wants *wants)
{
    qsort(wants->items, wants->count, sizeof *wants->items, by_appearance);
}
