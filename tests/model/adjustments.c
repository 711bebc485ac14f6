/*
 * adjustments.c - what changes a stock by more than one person may is refused, or waits until
 * another one agrees.
 */
#include <stdlib.h>

#include "base/limits.h"
#include "state.h"

static const int64_t week_ms = INT64_C(7) * 86400000;

bool adjustments_is_too_large(const struct model *model, int64_t change)
{
    int64_t units = change < 0 ? -change : change;
    return model->settings.largest_adjustment > 0 && units > model->settings.largest_adjustment;
}

static struct adjustment_record *find(struct model *model, uint64_t number)
{
    for (uint32_t i = 0; i < model->adjustments.count; i++) {
        if (model->adjustments.items[i].number == number) {
            return &model->adjustments.items[i].record;
        }
    }
    return NULL;
}

enum ledger_verdict adjustments_wait(struct model *model, const struct ledger_command *command,
                                     int64_t change)
{
    uint32_t warehouse = ledger_warehouse(command->warehouse);
    const struct stock *stock = state_stock(model, command->sku, warehouse);
    bool can_wait = !model->in_batch && command->actor.len != 0 && model->adjustments.count < 1000;
    if (!can_wait) {
        return LEDGER_LIMIT_EXCEEDED;
    }
    *array_add(&model->adjustments) = (struct adjustment){
        .number = ++model->last_adjustment,
        .record = {.is_set = command->kind == LEDGER_SET_STOCK,
                   .force = command->force,
                   .sku = state_text(model, command->sku),
                   .warehouse = warehouse,
                   .change = change,
                   .on_hand = stock != NULL ? state_stock_now(stock)->on_hand : 0,
                   .version = stock != NULL ? state_stock_now(stock)->version : 0,
                   .asked_ms = model->time_ms,
                   .purge_ms = model->time_ms + week_ms,
                   .request_id = state_text(model, command->request_id),
                   .actor = state_text(model, command->actor),
                   .reason = state_text(model, command->reason),
                   .remark = state_text(model, command->remark),
                   .trace_id = state_text(model, command->trace_id)},
    };
    if (model->time_ms + week_ms < model->no_trimming_before_ms) {
        model->no_trimming_before_ms = model->time_ms + week_ms;
    }
    return LEDGER_AWAITS_APPROVAL;
}

/* It waits no more, and who asks again hears why. */
static void forget(struct model *model, uint64_t number, struct request_record answer)
{
    struct adjustment *waiting = model->adjustments.items;
    while (waiting->number != number) {
        waiting++;
    }
    struct request *request = model->requests.items;
    while (request->reply.adjustment != number ||
           !bytes_equal(request->asked->request_id, waiting->record.request_id) ||
           request->reply.verdict != LEDGER_AWAITS_APPROVAL) {
        request++;
    }
    struct request_record *reply = &request->reply;
    reply->verdict = answer.verdict;
    reply->rejected_by = state_text(model, answer.rejected_by);
    reply->rejected_why = state_text(model, answer.rejected_why);
    if (answer.has_stock) {
        reply->has_stock = true;
        reply->stock = answer.stock;
    }
    uint32_t behind = model->adjustments.count - 1 - (uint32_t)(waiting - model->adjustments.items);
    memmove(waiting, waiting + 1, behind * sizeof *waiting);
    model->adjustments.count--;
}

void adjustments_end(struct model *model, uint64_t number)
{
    forget(model, number, (struct request_record){.verdict = LEDGER_NOT_APPROVED});
}

/* What would have been set is still so much more or less than what is there. */
static enum ledger_verdict set_later(struct model *model, const struct adjustment_record *record,
                                     struct ledger_command *asked)
{
    const struct stock *stock = state_stock(model, record->sku, record->warehouse);
    const struct stock_record none = {0};
    const struct stock_record *now = stock != NULL ? state_stock_now(stock) : &none;
    bool is_new_since = record->version == 0 && stock != NULL;
    if (is_new_since || now->counted_version > record->version) {
        return LEDGER_COUNT_STALE;
    }
    asked->quantity = now->on_hand + record->change < 0 ? 0 : now->on_hand + record->change;
    return asked->quantity > LIMIT_QUANTITY ? LEDGER_OVERFLOW : LEDGER_OK;
}

static void approve(struct model *model, const struct ledger_command *command,
                    const struct adjustment_record *record, struct ledger_result *result)
{
    struct ledger_command asked = {
        .kind = record->is_set ? LEDGER_SET_STOCK : LEDGER_ADJUST_STOCK,
        .request_id = record->request_id,
        .actor = record->actor,
        .reason = record->reason,
        .remark = record->remark,
        .trace_id = record->trace_id,
        .sku = record->sku,
        .warehouse = record->warehouse,
        .quantity = record->change,
        .force = record->force,
        .approved_by = command->actor,
    };
    result->verdict = record->is_set ? set_later(model, record, &asked) : LEDGER_OK;
    if (result->verdict == LEDGER_OK) {
        rules_stock(model, &asked, result);
    } else {
        rules_show_stock(model, &asked, result);
    }
}

/* Who has turned down whose change, for the stock's history if it has one. */
static void tell_rejected(struct model *model, const struct ledger_command *command,
                          const struct adjustment_record *record)
{
    const struct stock *stock = state_stock(model, record->sku, record->warehouse);
    if (stock != NULL) {
        state_change_stock(model, record->sku, record->warehouse, HISTORY_REJECTED, 0, 0,
                           (struct bytes){0}, command);
        struct history_record *row = &stock->changes.items[stock->changes.count - 1].row;
        row->requested = record->change;
        row->asked_by = record->actor;
    }
}

void adjustments_judge(struct model *model, const struct ledger_command *command,
                       struct ledger_result *result)
{
    const struct adjustment_record *record = find(model, command->adjustment);
    if (record == NULL) {
        result->verdict = LEDGER_ADJUSTMENT_NOT_FOUND;
    } else if (command->kind == LEDGER_REJECT_ADJUSTMENT) {
        result->verdict = LEDGER_OK;
        tell_rejected(model, command, record);
        forget(model, command->adjustment,
               (struct request_record){.verdict = LEDGER_NOT_APPROVED,
                                       .rejected_by = command->actor,
                                       .rejected_why = command->reason});
    } else if (bytes_equal(command->actor, record->actor)) {
        result->verdict = LEDGER_NOT_APPROVED;
    } else {
        approve(model, command, record, result);
        if (result->verdict == LEDGER_OK) {
            forget(model, command->adjustment,
                   (struct request_record){
                       .verdict = LEDGER_OK, .has_stock = true, .stock = result->stock});
        }
    }
}

/* ---- against the ledger ---- */

struct adjustment_walk {
    const struct model *model;
    uint32_t next;
    struct error *error;
    bool same;
};

static bool walk_adjustment(void *context, uint64_t number, const struct adjustment_record *record,
                            struct bytes cursor)
{
    struct adjustment_walk *walk = context;
    struct buffer expected = {0};
    struct buffer actual = {0};
    (void)cursor;
    adjustment_record_encode(&actual, record);
    if (walk->next < walk->model->adjustments.count &&
        walk->model->adjustments.items[walk->next].number == number) {
        adjustment_record_encode(&expected, &walk->model->adjustments.items[walk->next].record);
    }
    walk->next++;
    walk->same = bytes_equal(buffer_bytes(&expected), buffer_bytes(&actual)) ||
                 error_set(walk->error, "adjustment %d is another one", (int)number);
    buffer_free(&expected);
    buffer_free(&actual);
    return walk->same;
}

bool adjustments_compare(const struct model *model, struct ledger *ledger, struct error *error)
{
    struct adjustment_walk walk = {.model = model, .error = error, .same = true};
    return ledger_list_adjustments(ledger, bytes_of(NULL, 0), walk_adjustment, &walk, error) &&
           walk.same &&
           (walk.next == model->adjustments.count ||
            error_set(error, "%d adjustments are expected to wait, not %d",
                      (int)model->adjustments.count, (int)walk.next));
}
