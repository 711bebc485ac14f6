/*
 * adjustments.c - what changes a stock by more than one person may is refused, or waits until
 * another one agrees.
 */
#include <ctype.h>
#include <stdlib.h>

#include "base/limits.h"
#include "lots.h"
#include "state.h"

static const int64_t week_ms = INT64_C(7) * 86400000;

bool adjustments_is_too_large(const struct model *model, int64_t change)
{
    int64_t units = change < 0 ? -change : change;
    return model->settings.largest_adjustment > 0 && units > model->settings.largest_adjustment;
}

/* The generator's names are ASCII; the unit tests have others. */
static void write_name(struct buffer *out, struct bytes name)
{
    while (name.len > 0 && name.data[name.len - 1] == ' ') {
        name.len--;
    }
    for (size_t i = 0; i < name.len; i++) {
        if (out->len > 0 || name.data[i] != ' ') {
            buffer_printf(out, "%c", tolower(name.data[i]));
        }
    }
}

bool adjustments_same_person(const struct model *model, const struct ledger_command *command,
                             struct bytes actor)
{
    struct buffer a = {0};
    struct buffer b = {0};
    write_name(&a, command->actor);
    write_name(&b, actor);
    bool is_exact = command->authenticated || model_version(model) < 4;
    bool same = is_exact ? bytes_equal(command->actor, actor)
                         : bytes_equal(buffer_bytes(&a), buffer_bytes(&b));
    buffer_free(&a);
    buffer_free(&b);
    return same;
}

static uint32_t count_pending(const struct model *model)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < model->adjustments.count; i++) {
        count += !model->adjustments.items[i].record.is_superseded;
    }
    return count;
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

uint64_t model_pending_adjustment(const struct model *model, uint32_t newer_ones)
{
    for (uint32_t i = model->adjustments.count; i > 0; i--) {
        const struct adjustment *adjustment = &model->adjustments.items[i - 1];
        if (!adjustment->record.is_superseded && newer_ones-- == 0) {
            return adjustment->number;
        }
    }
    return 0;
}

static int64_t time_of(const struct adjustment_record *record)
{
    return record->given_ms == 0 || record->given_ms > record->asked_ms ? record->asked_ms
                                                                        : record->given_ms;
}

/* Is it pending, for this stock level, and of version 4 or later? To look at such a one is work. */
static bool looks_at(struct model *model, const struct adjustment_record *record, struct bytes sku,
                     uint32_t warehouse)
{
    bool is_listed = record->from.index != 0 && !record->is_superseded &&
                     record->warehouse == warehouse && bytes_equal(record->sku, sku);
    model->worked_lines += is_listed;
    return is_listed;
}

int64_t adjustments_newest_observation(struct model *model, struct bytes sku, uint32_t warehouse)
{
    int64_t newest_ms = 0;
    for (uint32_t i = 0; i < model->adjustments.count; i++) {
        const struct adjustment_record *record = &model->adjustments.items[i].record;
        if (looks_at(model, record, sku, warehouse) && record->is_set) {
            newest_ms = greater(newest_ms, time_of(record));
        }
    }
    return newest_ms;
}

static void supersede(struct model *model, struct adjustment *adjustment, struct bytes actor);

static void replace_observations(struct model *model, const struct ledger_command *command,
                                 uint32_t warehouse)
{
    for (uint32_t i = 0; i < model->adjustments.count; i++) {
        struct adjustment *adjustment = &model->adjustments.items[i];
        if (looks_at(model, &adjustment->record, command->sku, warehouse) &&
            adjustment->record.is_set) {
            sightings_note_stale(model, command->sku, warehouse, time_of(&adjustment->record));
            supersede(model, adjustment, command->actor);
        }
    }
}

/* From version 5 on, the whole command is kept. */
static struct bytes kept_command(struct model *model, const struct ledger_command *command)
{
    struct buffer encoded = {0};
    if (model_version(model) >= 5) {
        ledger_command_encode(&encoded, command);
    }
    struct bytes kept = state_text(model, buffer_bytes(&encoded));
    buffer_free(&encoded);
    return kept;
}

static void add_pending(struct model *model, const struct ledger_command *command, struct bytes sku,
                        uint32_t warehouse, int64_t change)
{
    const struct stock_record now = state_record(model, sku, warehouse);
    bool revives = command->reactivate && (state_stock(model, sku, warehouse) != nullptr
                                               ? now.retired
                                               : state_is_retired_everywhere(model, sku));
    *array_add(&model->adjustments) = (struct adjustment){
        .number = ++model->last_adjustment,
        .record = {.is_set = command->kind == LEDGER_SET_STOCK,
                   .force = command->force,
                   .sku = state_text(model, sku),
                   .warehouse = warehouse,
                   .change = within_limit(change),
                   .on_hand = now.on_hand,
                   .version = now.version,
                   .asked_ms = model->time_ms,
                   .purge_ms = model->retention_ms + week_ms,
                   .request_id = state_text(model, command->request_id),
                   .actor = state_text(model, command->actor),
                   .reason = state_text(model, command->reason),
                   .remark = state_text(model, command->remark),
                   .trace_id = state_text(model, command->trace_id),
                   .command = kept_command(model, command),
                   .keeps_retirement =
                       model_version(model) >= 8 && command->kind == LEDGER_SET_STOCK && !revives},
    };
    if (model_version(model) >= 4) {
        struct adjustment_record *record = find(model, model->last_adjustment);
        record->from = observations_here(model);
        record->given_ms = command->as_of_ms + command->occurred_at_ms; /* it has only one */
        record->orders_until_ms = command->orders_until_ms;
        record->quantity = record->is_set ? greater(command->quantity, 0) : 0;
        record->net_of = observations_net_of(command);
        record->import_id = state_text(model, command->import_id);
    }
    if (model->retention_ms + week_ms < model->no_trimming_before_ms) {
        model->no_trimming_before_ms = model->retention_ms + week_ms;
    }
}

enum ledger_verdict adjustments_wait(struct model *model, const struct ledger_command *command,
                                     struct bytes sku, uint32_t warehouse, int64_t change)
{
    bool replaces = model_version(model) >= 5 && command->kind == LEDGER_SET_STOCK;
    int64_t pending_ms = replaces ? adjustments_newest_observation(model, sku, warehouse) : 0;
    if (model->in_batch || command->actor.len == 0) {
        return LEDGER_LIMIT_EXCEEDED;
    }
    if (pending_ms > model->time_ms || (command->as_of_ms != 0 && pending_ms > command->as_of_ms)) {
        return LEDGER_COUNT_STALE;
    }
    if ((pending_ms == 0 && count_pending(model) >= 1000) ||
        kept_command(model, command).len > LIMIT_WAITING_COMMAND_BYTES) {
        return LEDGER_LIMIT_EXCEEDED;
    }
    if (replaces) {
        replace_observations(model, command, warehouse);
        imports_note_pending(model, command);
    }
    add_pending(model, command, sku, warehouse, change);
    return LEDGER_AWAITS_APPROVAL;
}

static struct request *request_of(struct model *model, uint64_t number, struct bytes request_id)
{
    struct request *request = model->requests.items;
    while (request->reply.adjustment != number ||
           !bytes_equal(request->asked->request_id, request_id) ||
           request->reply.verdict != LEDGER_AWAITS_APPROVAL) {
        request++;
    }
    return request;
}

/* Gives the request that asked for it its final verdict. */
static struct request_record *decide(struct model *model, const struct adjustment *adjustment,
                                     enum ledger_verdict verdict)
{
    struct request *request = request_of(model, adjustment->number, adjustment->record.request_id);
    if (model->has_savepoint) {
        *array_add(&model->deeds) =
            (struct deed){DEED_REPLY, (uint32_t)(request - model->requests.items), 0};
    }
    request->reply.verdict = verdict;
    return &request->reply;
}

/* It waits no more, and who asks again hears why. */
static void forget(struct model *model, uint64_t number, struct request_record answer)
{
    struct adjustment *waiting = model->adjustments.items;
    while (waiting->number != number) {
        waiting++;
    }
    if (!waiting->record.is_superseded) {
        struct request_record *reply = decide(model, waiting, answer.verdict);
        reply->rejected_by = state_text(model, answer.rejected_by);
        reply->rejected_why = state_text(model, answer.rejected_why);
        if (answer.has_stock) {
            reply->has_stock = true;
            reply->stock = answer.stock;
        }
    }
    uint32_t behind = model->adjustments.count - 1 - (uint32_t)(waiting - model->adjustments.items);
    memmove(waiting, waiting + 1, behind * sizeof *waiting);
    model->adjustments.count--;
}

void adjustments_end(struct model *model, uint64_t number)
{
    forget(model, number, (struct request_record){.verdict = LEDGER_NOT_APPROVED});
}

/* What it found then, held against what is now known of that time. Before version 4: what would
 * have been set is still so much more or less than what is there. */
static enum ledger_verdict set_later(struct model *model, const struct adjustment_record *record,
                                     struct sighting *sighting)
{
    const struct stock *stock = state_stock(model, record->sku, record->warehouse);
    const struct stock_record none = {0};
    const struct stock_record *now = stock != NULL ? state_stock_now(stock) : &none;
    if (record->from.index != 0 && model_version(model) >= 5) { /* it is measured again */
        *sighting = (struct sighting){.time_ms = time_of(record),
                                      .is_approved = true,
                                      .approved_change = record->change,
                                      .from = record->from};
        return LEDGER_OK;
    }
    if (record->from.index != 0) {
        sighting->time_ms = time_of(record);
        sighting->difference =
            record->quantity -
            observations_expected(stock, sighting->time_ms, record->from, record->net_of);
        return observations_look_back(stock, record->from, &model->worked_lines)
                   ? LEDGER_OK
                   : LEDGER_TIME_OUT_OF_RANGE;
    }
    bool is_new_since = record->version == 0 && stock != NULL;
    sighting->time_ms = model->time_ms;
    sighting->from = observations_here(model);
    sighting->has_difference = true;
    sighting->difference = now->on_hand + record->change < 0 ? -now->on_hand : record->change;
    return is_new_since || now->counted_version > record->version ? LEDGER_COUNT_STALE : LEDGER_OK;
}

/* Its lines are in `room`. */
static struct ledger_command asked_command(const struct adjustment_record *record,
                                           struct ledger_command_lines *room)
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
        .quantity = record->is_set ? record->quantity : record->change,
        .force = record->force,
        .net_of_confirmed = record->net_of % 2 == 1,
        .net_of_unsellable = record->net_of >= 2,
        .import_id = record->import_id,
    };
    struct error damage;
    if (record->command.len != 0 &&
        !ledger_command_decode(record->command, &asked, room, &damage)) {
        abort(); /* the model has encoded it */
    }
    return asked;
}

/* From version 7 on, an approval does not undo a retirement that came after the request. */
static bool undoes_retirement(struct model *model, uint64_t number,
                              const struct adjustment_record *record, bool wants_sale)
{
    const struct request_record *reply = &request_of(model, number, record->request_id)->reply;
    if (state_stock(model, record->sku, record->warehouse) == nullptr) {
        return wants_sale && record->keeps_retirement &&
               state_is_retired_everywhere(model, record->sku);
    }
    return model_version(model) >= 7 && wants_sale &&
           state_record(model, record->sku, record->warehouse).retired &&
           !(reply->has_stock && reply->stock.retired);
}

static void approve(struct model *model, const struct ledger_command *command,
                    const struct adjustment_record record, struct ledger_result *result)
{
    struct ledger_command_lines room = {0};
    struct ledger_command asked = asked_command(&record, &room);
    struct sighting sighting = {0};
    asked.approved_by = command->actor;
    asked.asked_ms = record.asked_ms;
    asked.has_expected_version = false;
    asked.has_expected_last_index = false;
    if (record.from.index != 0) {
        bool moves = !record.is_set && asked.kind != LEDGER_UNDO_IMPORT;
        asked.adjustment = command->adjustment;
        asked.as_of_ms = record.is_set ? record.given_ms : 0;
        asked.orders_until_ms = record.orders_until_ms;
        asked.pending_since_ms = moves ? time_of(&record) : 0;
        bool keeps_time = asked.pending_since_ms != record.asked_ms ||
                          (asked.kind == LEDGER_MARK_STOCK && record.given_ms != 0);
        asked.occurred_at_ms = keeps_time ? asked.pending_since_ms : 0;
    }
    bool wants_sale = asked.reactivate;
    if (record.is_set && !record.keeps_retirement) { /* it has the flag, or predates version 8 */
        wants_sale = wants_sale || record.given_ms == 0 || record.import_id.len == 0 ||
                     state_stock(model, record.sku, record.warehouse) == nullptr;
        asked.reactivate = wants_sale && model_version(model) >= 8;
    }
    struct import *import = imports_find(model, imports_tag(&asked));
    if (asked.kind == LEDGER_UNDO_IMPORT && import != NULL) {
        import->approved_undo_index = (uint64_t)record.from.index;
    }
    const struct ledger_command *sent = model->sent;
    model->sent = &asked;
    model->is_forced = asked.force;
    wants_take(&model->wants, asked.lines, asked.line_count);
    if (!record.is_set) {
        judge_by_kind(model, &asked, result);
    } else if (undoes_retirement(model, command->adjustment, &record, wants_sale)) {
        result->verdict = LEDGER_COUNT_STALE;
        rules_show_stock(model, &asked, result);
    } else if ((result->verdict = set_later(model, &record, &sighting)) == LEDGER_OK) {
        rules_approved(model, &asked, &sighting, result);
    } else {
        rules_show_stock(model, &asked, result);
    }
    model->sent = sent;
    ledger_command_lines_free(&room);
}

/* Who has turned down whose change, for the stock's history if it has one. */
static void tell_rejected(struct model *model, const struct ledger_command *command,
                          const struct adjustment_record *record)
{
    const struct stock *stock = state_stock(model, record->sku, record->warehouse);
    if (stock != NULL) {
        /* It raises no alarm, even between two rows of another command. */
        state_write_row(model, record->sku, record->warehouse, HISTORY_REJECTED,
                        (struct moved){.more_follows = true}, (struct bytes){0}, command);
        struct history_record *row = &stock->changes.items[stock->changes.count - 1].row;
        row->requested = record->change;
        row->asked_by = record->actor;
    }
}

static void supersede(struct model *model, struct adjustment *adjustment, struct bytes actor)
{
    const struct ledger_command observer = {.actor = actor, .reason = BYTES_LITERAL("COUNT_STALE")};
    tell_rejected(model, &observer, &adjustment->record);
    decide(model, adjustment, LEDGER_COUNT_STALE);
    adjustment->record.is_superseded = true;
}

/* What changes more than a quantity stays pending, unless it may not have happened yet. */
static bool outlasts_observations(const struct adjustment_record *record)
{
    struct ledger_command_lines room = {0};
    const struct ledger_command asked = asked_command(record, &room);
    enum ledger_command_kind kind = asked.kind;
    ledger_command_lines_free(&room);
    return kind == LEDGER_MARK_STOCK
               ? record->given_ms != 0
               : kind != LEDGER_SET_STOCK && (kind != LEDGER_ADJUST_STOCK || asked.lots.len != 0);
}

void adjustments_supersede(struct model *model, struct bytes sku, uint32_t warehouse,
                           int64_t time_ms, bool only_feed_rows,
                           const struct ledger_command *command)
{
    for (uint32_t i = 0; i < model->adjustments.count; i++) {
        struct adjustment *adjustment = &model->adjustments.items[i];
        const struct adjustment_record *record = &adjustment->record;
        bool wins_tie = command->adjustment != 0 && adjustment->number >= command->adjustment;
        bool is_feed_row = record->given_ms != 0 && record->import_id.len != 0;
        if (looks_at(model, record, sku, warehouse) && time_of(record) + wins_tie <= time_ms &&
            (is_feed_row || !only_feed_rows) && !outlasts_observations(record)) {
            if (state_record(model, sku, warehouse).observed.import != 0) {
                sightings_note_stale(model, sku, warehouse, time_of(record));
            }
            supersede(model, adjustment, command->actor);
        }
    }
}

static bool is_of_import(const struct adjustment_record *record, struct bytes import_id)
{
    return record->is_set && !record->is_superseded && bytes_equal(record->import_id, import_id);
}

/* The import's first pending observation, by stock level and then by number. */
static const struct adjustment *first_of_import(const struct model *model, struct bytes import_id)
{
    const struct adjustment *first = NULL;
    for (uint32_t i = 0; i < model->adjustments.count; i++) {
        const struct adjustment_record *record = &model->adjustments.items[i].record;
        if (is_of_import(record, import_id) &&
            (first == NULL || state_compare_keys(record->sku, record->warehouse, first->record.sku,
                                                 first->record.warehouse) < 0)) {
            first = &model->adjustments.items[i];
        }
    }
    return first;
}

bool adjustments_has_import(struct model *model, struct bytes import_id)
{
    for (uint32_t i = 0; i < model->adjustments.count; i++) {
        const struct adjustment_record *record = &model->adjustments.items[i].record;
        looks_at(model, record, record->sku, record->warehouse);
    }
    return first_of_import(model, import_id) != NULL;
}

void adjustments_withdraw(struct model *model, struct bytes import_id)
{
    const struct ledger_command undo = {.reason = BYTES_LITERAL("IMPORT_UNDONE"),
                                        .import_id = import_id};
    if (!adjustments_has_import(model, import_id)) {
        return;
    }
    for (const struct adjustment *next; (next = first_of_import(model, import_id)) != NULL;) {
        tell_rejected(model, &undo, &next->record);
        forget(model, next->number, (struct request_record){.verdict = LEDGER_IMPORT_UNDONE});
    }
}

void adjustments_judge(struct model *model, const struct ledger_command *command,
                       struct ledger_result *result)
{
    const struct adjustment_record *record = find(model, command->adjustment);
    if (record == NULL) {
        result->verdict = LEDGER_ADJUSTMENT_NOT_FOUND;
    } else if (record->is_superseded) {
        const struct ledger_command level = {.sku = record->sku, .warehouse = record->warehouse};
        result->verdict = LEDGER_COUNT_STALE;
        if (command->kind == LEDGER_APPROVE_ADJUSTMENT) {
            rules_show_stock(model, &level, result);
        }
    } else if (command->kind == LEDGER_REJECT_ADJUSTMENT) {
        result->verdict = LEDGER_OK;
        tell_rejected(model, command, record);
        forget(model, command->adjustment,
               (struct request_record){.verdict = LEDGER_NOT_APPROVED,
                                       .rejected_by = command->actor,
                                       .rejected_why = command->reason});
    } else if (adjustments_same_person(model, command, record->actor)) {
        result->verdict = LEDGER_NOT_APPROVED;
    } else {
        approve(model, command, *record, result);
        lots_end_command(model, result);
        if (result->verdict == LEDGER_OK && !lots_is_refused(model)) {
            forget(model, command->adjustment,
                   (struct request_record){.verdict = LEDGER_OK,
                                           .has_stock = result->has_stock,
                                           .stock = result->stock});
        }
    }
}

/* ---- against the ledger ---- */

struct adjustment_walk {
    const struct model *model;
    uint32_t next;
    uint32_t listed;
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
    while (walk->next < walk->model->adjustments.count &&
           walk->model->adjustments.items[walk->next].record.is_superseded) {
        walk->next++;
    }
    walk->listed++;
    adjustment_record_encode(&actual, record);
    if (walk->next < walk->model->adjustments.count &&
        walk->model->adjustments.items[walk->next].number == number) {
        struct adjustment_record shown = walk->model->adjustments.items[walk->next].record;
        shown.purge_ms += walk->model->time_ms - walk->model->retention_ms;
        adjustment_record_encode(&expected, &shown);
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
           (walk.listed == count_pending(model) ||
            error_set(error, "%d adjustments are expected to wait, not %d",
                      (int)count_pending(model), (int)walk.listed));
}
