/*
 * lot_calendar.c - dates, recalls and policies, and the sweep that brings them to the stock levels.
 */
#include "lots.h"

/* A task with one of the first two times covers all stock levels from its own on. */
enum { REST_OF_SKU, REST_OF_ALL, FIRST_TIME_MS };

enum { LEVEL_WORK = 4 };

static int compare_levels(struct level a, struct level b)
{
    return state_compare_keys(a.sku, a.warehouse, b.sku, b.warehouse);
}

/* ---- the schedule ---- */

/* Removes the level's task of this kind. All real times are of one kind. */
static void cancel(struct model *model, struct level level, int64_t time_ms)
{
    for (uint32_t i = 0; i < model->lot_tasks.count; i++) {
        struct lot_task *task = &model->lot_tasks.items[i];
        if (lesser(task->time_ms, FIRST_TIME_MS) == lesser(time_ms, FIRST_TIME_MS) &&
            compare_levels(LEVEL_OF(task), level) == 0) {
            *task = model->lot_tasks.items[--model->lot_tasks.count];
            return;
        }
    }
}

static void schedule(struct model *model, struct level level, int64_t time_ms)
{
    cancel(model, level, time_ms);
    if (time_ms != INT64_MAX) {
        *array_add(&model->lot_tasks) =
            (struct lot_task){time_ms, state_text(model, level.sku), level.warehouse};
    }
}

static struct lot_task first_task(const struct model *model)
{
    struct lot_task first = {.time_ms = INT64_MAX};
    for (uint32_t i = 0; i < model->lot_tasks.count; i++) {
        const struct lot_task *task = &model->lot_tasks.items[i];
        if (task->time_ms < first.time_ms ||
            (task->time_ms == first.time_ms &&
             compare_levels(LEVEL_OF(task), LEVEL_OF(&first)) < 0)) {
            first = *task;
        }
    }
    return first;
}

int64_t lots_next_due_ms(const struct model *model)
{
    return greater(first_task(model).time_ms, model->time_ms);
}

bool model_has_lots_to_sweep(const struct model *model)
{
    return first_task(model).time_ms <= model->time_ms;
}

void lots_settle(struct model *model, struct level level)
{
    struct shelf shelf = lots_load(model, level, NO_LOTS);
    int64_t next_ms = INT64_MAX;
    for (uint32_t i = 0; i < shelf.lots.count; i++) {
        const struct lot *lot = &shelf.lots.items[i];
        int64_t blocked_ms = lot->record.expires_ms - shelf.stock.min_shelf_life_ms;
        int64_t short_dated_ms = blocked_ms - shelf.stock.shipping_window_ms;
        if (lot->balance.quantity > 0 && lot->record.expires != 0 &&
            !lots_is_blocked(&shelf, lot)) {
            next_ms =
                lesser(next_ms, short_dated_ms > model->time_ms ? short_dated_ms : blocked_ms);
        }
    }
    if (shelf.lots.count > LIMIT_LEVEL_LOTS) {
        lots_refuse(model, level, LEDGER_LIMIT_EXCEEDED);
    }
    schedule(model, level, next_ms);
    lots_free(&shelf);
}

/* ---- the sweep ---- */

static void write_lot_row(struct model *model, struct level level,
                          const struct ledger_command *command)
{
    struct moved by = {0};
    if (model_version(model) >= 6 && command != NULL && lots_have(command->kind)) {
        lots_append(model, &by.lots, (struct lot_units){.lot = command->lot});
    }
    state_write_row(model, level.sku, level.warehouse, HISTORY_LOT, by, (struct bytes){0}, command);
}

void lots_refresh(struct model *model, struct level level, const struct ledger_command *command)
{
    const struct stock_record stored = state_record(model, level.sku, level.warehouse);
    struct stock_record current = stored;
    lots_sum(model, level, model->time_ms, &current);
    if (current.blocked != stored.blocked || current.short_dated != stored.short_dated) {
        write_lot_row(model, level, command);
    }
    lots_settle(model, level);
}

/* Returns the work that it takes. */
static uint32_t visit(struct model *model, struct level level, const struct ledger_command *command)
{
    struct shelf shelf = lots_load(model, level, NO_LOTS);
    uint32_t work = LEVEL_WORK + shelf.lots.count;
    lots_free(&shelf);
    lots_refresh(model, level, command);
    return work;
}

/* Advances *level to the next one that has lots with units or pins. */
static bool next_level(const struct model *model, struct level *level)
{
    const struct level previous = *level;
    bool found = false;
    for (uint32_t i = 0; i < model->stocked_lots.count; i++) {
        const struct stocked_lot *lot = &model->stocked_lots.items[i];
        if (lot->balance.quantity + lot->balance.pinned != 0 &&
            compare_levels(LEVEL_OF(lot), previous) > 0 &&
            (!found || compare_levels(LEVEL_OF(lot), *level) < 0)) {
            *level = LEVEL_OF(lot);
            found = true;
        }
    }
    return found;
}

static void visit_range(struct model *model, struct lot_task task,
                        const struct ledger_command *command, uint32_t *work)
{
    struct level level = {task.sku, task.warehouse - 1};
    ++*work;
    while (next_level(model, &level) &&
           (task.time_ms == REST_OF_ALL || bytes_equal(level.sku, task.sku))) {
        if (*work >= LIMIT_LOT_SWEEP_LINES) {
            schedule(model, level, task.time_ms);
            return;
        }
        *work += visit(model, level, command);
    }
}

void lots_refresh_later(struct model *model, struct bytes sku)
{
    if (sku.len != 0 || next_level(model, &(struct level){sku, 0})) {
        schedule(model, (struct level){sku, 1}, sku.len != 0 ? REST_OF_SKU : REST_OF_ALL);
    }
}

void lots_sweep(struct model *model)
{
    uint32_t work = 0;
    while (work < LIMIT_LOT_SWEEP_LINES && model_has_lots_to_sweep(model)) {
        const struct lot_task task = first_task(model);
        cancel(model, LEVEL_OF(&task), task.time_ms);
        if (task.time_ms < FIRST_TIME_MS) {
            visit_range(model, task, NULL, &work);
        } else {
            work += visit(model, LEVEL_OF(&task), NULL);
        }
    }
}

/* ---- commands ---- */

/* Advances *level to the same SKU in the next warehouse that has it. */
static bool next_warehouse(const struct model *model, struct level *level)
{
    uint32_t previous = level->warehouse;
    for (uint32_t i = 0; i < model->stocks.count; i++) {
        const struct stock *stock = &model->stocks.items[i];
        if (bytes_equal(stock->sku, level->sku) && stock->warehouse > previous &&
            (level->warehouse == previous || stock->warehouse < level->warehouse)) {
            level->warehouse = stock->warehouse;
        }
    }
    return level->warehouse != previous;
}

static int64_t in_transit(const struct model *model, struct bytes sku)
{
    int64_t units = 0;
    for (struct level level = {sku, 0}; next_warehouse(model, &level);) {
        units += state_record(model, sku, level.warehouse).incoming;
    }
    return lesser(units, LIMIT_QUANTITY);
}

/* Includes the marked units. */
static int64_t units_in_blocked_lots(const struct model *model, struct level level)
{
    struct shelf shelf = lots_load(model, level, NO_LOTS);
    int64_t units = 0;
    for (uint32_t i = 0; i < shelf.lots.count; i++) {
        const struct lot *lot = &shelf.lots.items[i];
        units += lots_is_blocked(&shelf, lot) ? lot->balance.quantity : 0;
    }
    lots_free(&shelf);
    return units;
}

static void ask_second_person(struct model *model, const struct ledger_command *command,
                              struct level level, int64_t on_hand)
{
    if (limits_need_approval(model) && command->approved_by.len == 0) {
        int64_t shown = on_hand + in_transit(model, level.sku);
        limits_exceed(model, (struct ledger_failed_line){level.sku, level.warehouse, shown, 0,
                                                         LEDGER_LIMIT_EXCEEDED});
    }
}

static int64_t end_of_life(struct lot_record lot)
{
    return lot.expires_ms != 0 ? lot.expires_ms : INT64_MAX;
}

/* Asks for approval if needed, and writes a row unless there is one since first_row. */
static void account_for_change(struct model *model, const struct ledger_command *command,
                               struct lot_record before, uint32_t first_row)
{
    struct bytes named = NO_LOTS;
    lots_append(model, &named, (struct lot_units){.lot = command->lot});
    bool relaxes =
        command->kind == LEDGER_UNBLOCK_LOT ||
        end_of_life(lots_find(model, command->sku, command->lot)->record) > end_of_life(before);
    if (relaxes && !next_warehouse(model, &(struct level){command->sku, 0})) {
        ask_second_person(model, command, (struct level){command->sku, 1}, 0);
    }
    for (struct level level = {command->sku, 0}; next_warehouse(model, &level);) {
        struct shelf shelf = lots_load(model, level, named);
        const struct lot *lot = lots_on(&shelf, command->lot);
        if (relaxes) {
            ask_second_person(model, command, level, lot->balance.quantity);
        }
        if (model->sub == first_row && shelf.stock.has_lots != 0) {
            write_lot_row(model, level, command);
        }
        lots_free(&shelf);
    }
}

void lots_judge(struct model *model, const struct ledger_command *command,
                struct ledger_result *result)
{
    struct known_lot *lot = lots_find(model, command->sku, command->lot);
    uint32_t work = 0;
    result->existed = lot != NULL;
    if (lot == NULL && command->kind != LEDGER_PUT_LOT) {
        result->verdict = LEDGER_LOT_NOT_FOUND;
        return;
    }
    const struct lot_record before =
        lot != NULL ? lot->record : (struct lot_record){.is_provisional = 1};
    bool confirms_name =
        model_version(model) >= 6 && command->kind == LEDGER_PUT_LOT && before.is_provisional != 0;
    if (confirms_name && !bytes_equal(bytes_trim(command->lot), command->lot)) {
        result->verdict = LEDGER_LOT_CONFLICT;
        return;
    }
    if (command->kind == LEDGER_UNBLOCK_LOT && command->approved_by.len != 0 &&
        command->asked_ms < before.recalled_ms) {
        result->verdict = LEDGER_COUNT_STALE;
        return;
    }
    result->verdict = LEDGER_OK;
    if (lot == NULL) {
        lot = array_add(&model->lots);
        lot->sku = state_text(model, command->sku);
        lot->id = state_text(model, command->lot);
    }
    struct lot_record *record = &lot->record;
    record->is_provisional &= !confirms_name;
    bool is_recalled = record->recalled_ms != 0 && record->unblocked_ms == 0;
    if (command->kind == LEDGER_BLOCK_LOT && !is_recalled) {
        record->forgotten_until_ms = record->earlier_unblocked_ms;
        record->earlier_recalled_ms = record->recalled_ms;
        record->earlier_unblocked_ms = record->unblocked_ms;
        record->recalled_ms = model->time_ms;
        record->unblocked_ms = 0;
    } else if (command->kind == LEDGER_UNBLOCK_LOT && is_recalled) {
        record->unblocked_ms = model->time_ms;
    } else if (command->kind != LEDGER_PUT_LOT) {
        return;
    } else if (command->has_expires) {
        lots_set_date(record, lots_read_date(command->expires), command->expires_at_ms);
        record->is_provisional = 0;
    }
    if (result->existed) {
        uint32_t first_row = model->sub;
        visit_range(model, (struct lot_task){REST_OF_SKU, command->sku, 1}, command, &work);
        if (model_version(model) >= 6) {
            account_for_change(model, command, before, first_row);
        }
    }
}

void lots_set_policies(struct model *model, const struct ledger_command *command)
{
    const struct level level = level_of_command(command);
    struct stock_record now = state_record(model, level.sku, level.warehouse);
    const bool is_named[] = {command->has_min_shelf_life, command->has_shipping_window,
                             command->has_lots_required};
    const int64_t wanted[] = {command->min_shelf_life_ms, command->shipping_window_ms,
                              command->lots_required};
    int64_t *const policies[] = {&now.min_shelf_life_ms, &now.shipping_window_ms,
                                 &now.lots_required};
    const int64_t old_shelf_life_ms = now.min_shelf_life_ms;
    bool changes = false;
    for (size_t i = 0; i < sizeof wanted / sizeof wanted[0]; i++) {
        if (is_named[i] && *policies[i] != wanted[i]) {
            *policies[i] = wanted[i];
            changes = true;
        }
    }
    if (changes) {
        int64_t blocked = units_in_blocked_lots(model, level);
        now.has_lots = 1;
        state_note_quietly(model, state_stock(model, level.sku, level.warehouse), &now);
        write_lot_row(model, level, command);
        if (model_version(model) >= 6 && now.min_shelf_life_ms < old_shelf_life_ms) {
            ask_second_person(model, command, level, blocked - units_in_blocked_lots(model, level));
        }
    }
}
