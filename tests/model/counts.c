/*
 * counts.c - stocktaking. What a stock had when it was counted is looked up among all that it ever
 * was; how many lines wait is counted anew each time.
 */
#include <stdlib.h>

#include "base/codec.h"
#include "base/limits.h"
#include "lots.h"
#include "state.h"

/* ---- all counts ---- */

static struct counting *find(const struct model *model, struct bytes id)
{
    for (uint32_t i = 0; i < model->countings.count; i++) {
        if (bytes_equal(model->countings.items[i].id, id)) {
            return &model->countings.items[i];
        }
    }
    return NULL;
}

void counts_forget(struct countings *copy)
{
    for (uint32_t i = 0; i < copy->count; i++) {
        free(copy->items[i].lines.items);
    }
    free(copy->items);
}

struct countings counts_copy(const struct model *model)
{
    struct countings copy = {0};
    for (uint32_t i = 0; i < model->countings.count; i++) {
        const struct counting *from = &model->countings.items[i];
        struct counting *to = array_add(&copy);
        *to = *from;
        to->lines.items =
            memory_copy(from->lines.items, from->lines.count * sizeof *from->lines.items);
        to->lines.capacity = from->lines.count;
    }
    return copy;
}

void counts_put_back(struct model *model, struct countings *copy)
{
    counts_forget(&model->countings);
    model->countings = *copy;
}

void counts_remove(struct model *model, struct bytes id)
{
    struct counting *counting = find(model, id);
    free(counting->lines.items);
    *counting = model->countings.items[--model->countings.count];
}

struct count_totals counts_totals(const struct counting *counting)
{
    struct count_totals totals = {.lines = counting->lines.count};
    for (uint32_t i = 0; i < counting->lines.count; i++) {
        totals.counted += counting->lines.items[i].line.is_counted;
        totals.posted += counting->lines.items[i].line.is_posted;
    }
    return totals;
}

void counts_show(const struct model *model, const struct ledger_command *command,
                 struct ledger_result *result)
{
    const struct counting *counting = find(model, command->count_id);
    result->has_count = counting != NULL;
    if (counting != NULL) {
        result->count = counts_totals(counting);
    }
}

/* ---- lines ---- */

static struct counted_sku *line_of(const struct counting *counting, struct bytes sku)
{
    for (uint32_t i = 0; i < counting->lines.count; i++) {
        if (bytes_equal(counting->lines.items[i].sku, sku)) {
            return &counting->lines.items[i];
        }
    }
    return NULL;
}

/* They are the count's warehouse's, and have a stock there; else the result tells. */
static bool place_wants(struct model *model, uint32_t warehouse, struct ledger_result *result)
{
    wants_sort_by_appearance(&model->wants);
    model->worked_lines += model->wants.count;
    for (uint32_t i = 0; i < model->wants.count; i++) {
        struct want *want = &model->wants.items[i];
        want->warehouse = warehouse;
        if (result != NULL && state_stock(model, want->sku, warehouse) == NULL) {
            rules_fail_line(model, result, want, 0, LEDGER_SKU_NOT_FOUND);
        }
    }
    return model->failed.count == 0;
}

/* By SKU. */
static struct counted_sku *add_line(struct model *model, struct counting *counting,
                                    struct bytes sku)
{
    uint32_t at = counting->lines.count;
    struct bytes kept = state_text(model, sku);
    array_add(&counting->lines);
    for (; at > 0 && bytes_compare(counting->lines.items[at - 1].sku, kept) > 0; at--) {
        counting->lines.items[at] = counting->lines.items[at - 1];
    }
    counting->lines.items[at] = (struct counted_sku){.sku = kept};
    return &counting->lines.items[at];
}

static void open_count(struct model *model, const struct ledger_command *command,
                       struct ledger_result *result)
{
    uint32_t warehouse = ledger_warehouse(command->warehouse);
    if (!place_wants(model, warehouse, result)) {
        return;
    }
    struct counting *counting = array_add(&model->countings);
    counting->id = state_text(model, command->count_id);
    counting->record = (struct count_record){
        .warehouse = warehouse,
        .state = COUNT_OPEN,
        .strict = command->strict,
        .whole = command->line_count == 0,
        .observes = model_version(model) >= 4,
        .opened_ms = model->time_ms,
        .opened_index = model->last_index,
        .purge_ms = model->retention_ms + LEDGER_COUNT_RETENTION_MS,
        .actor = state_text(model, command->actor),
        .reason = state_text(model, command->reason),
    };
    if (counting->record.purge_ms < model->no_trimming_before_ms) {
        model->no_trimming_before_ms = counting->record.purge_ms;
    }
    for (uint32_t i = 0; i < model->wants.count; i++) {
        add_line(model, counting, model->wants.items[i].sku);
    }
    result->verdict = LEDGER_OK;
}

/* ---- what was counted ---- */

static int64_t on_hand_at(const struct stock *stock, int64_t moment_ms)
{
    int64_t on_hand = 0;
    for (uint32_t i = 0; i < stock->changes.count; i++) {
        const struct history_record *row = &stock->changes.items[i].row;
        if (row->op != 0 && row->time_ms <= moment_ms) {
            on_hand = row->on_hand_after;
        }
    }
    return on_hand;
}

bool counts_review(const struct model *model, const struct counting *counting, struct bytes sku,
                   struct count_line *line, uint32_t *work)
{
    const struct stock *stock = state_stock(model, sku, counting->record.warehouse);
    const struct stock_record *now = state_stock_now(stock);
    bool is_overtaken = line->version < now->counted_version;
    if (counting->record.observes) {
        bool is_tie =
            line->counted_ms == stock_observed_ms(now) && line->counted_ms == now->counted_ms;
        is_overtaken = is_tie ? is_overtaken : line->counted_ms < stock_observed_ms(now);
    }
    if (is_overtaken || line->version == 0 ||
        (counting->record.strict && line->version != now->version)) {
        return false;
    }
    if (!counting->record.observes) {
        return true;
    }
    if (!observations_look_back(stock, line->from, work)) {
        return false;
    }
    line->expected = observations_expected(stock, line->counted_ms, line->from, 0);
    for (uint32_t i = 0; i < counting->lines.count; i++) {
        const struct counted_sku *known = &counting->lines.items[i];
        line->expected -= bytes_equal(known->sku, sku) ? known->blurred : 0;
    }
    return !observations_late_between(stock, line->from, line->counted_ms, line->until_ms);
}

/* Nobody who has added to a line may approve it, so their names are kept. False: too many. */
static bool keep_contributors(struct model *model, const struct count_line *other,
                              struct count_line *line)
{
    struct buffer names = {0};
    uint32_t people = 1;
    bool is_known = bytes_equal(other->actor, line->actor);
    for (struct reader in = reader_of(other->contributors); reader_left(&in) > 0; people++) {
        struct bytes name = read_bytes16(&in);
        is_known = is_known || bytes_equal(name, other->actor);
        write_bytes16(&names, name);
    }
    if (!is_known) {
        write_bytes16(&names, other->actor);
    }
    line->contributors = state_text(model, buffer_bytes(&names));
    buffer_free(&names);
    return is_known || people < LIMIT_COUNT_CONTRIBUTORS;
}

/* From version 4 on. `other` is the shelf that it is added to, or NULL. False: it is refused. */
static bool observe_want(struct model *model, const struct counting *counting,
                         const struct want *want, const struct count_line *other,
                         struct count_line *line)
{
    const struct stock *stock = state_stock(model, want->sku, want->warehouse);
    line->version = state_stock_now(stock)->version;
    line->from = observations_here(model);
    line->until_ms = line->counted_ms;
    if (other != NULL) {
        struct count_line reviewed = *other;
        bool is_first = other->counted_ms <= line->counted_ms;
        line->counted += other->counted;
        line->counted_ms = is_first ? other->counted_ms : line->counted_ms;
        line->until_ms = other->until_ms > line->until_ms ? other->until_ms : line->until_ms;
        if (!observations_still_between(model, stock, is_first ? other->from : line->from,
                                        line->counted_ms, line->until_ms)) {
            return false;
        }
        line->version *= counts_review(model, counting, want->sku, &reviewed, &model->worked_lines);
    }
    line->expected = observations_expected(stock, line->counted_ms, line->from, 0);
    line->version *= !counting->record.strict || line->expected == state_stock_now(stock)->on_hand;
    return observations_know_since(model, stock, line->counted_ms) &&
           (other == NULL || model_version(model) < 5 || keep_contributors(model, other, line));
}

static const struct count_line *other_shelf(const struct ledger_command *command,
                                            const struct counted_sku *known)
{
    return command->add && known != NULL && known->line.is_counted ? &known->line : NULL;
}

/* Before version 5, a time within the minute before the opening counted as the opening. */
static int64_t earliest_moment(const struct model *model, const struct counting *counting)
{
    return counting->record.observes && model_version(model) >= 5 ? 0 : counting->record.opened_ms;
}

static struct count_line count_want(const struct model *model, const struct counting *counting,
                                    const struct ledger_command *command, const struct want *want)
{
    const struct stock *stock = state_stock(model, want->sku, want->warehouse);
    const struct stock_record *now = state_stock_now(stock);
    bool is_past = command->counted_at_ms != 0 && command->counted_at_ms < model->time_ms;
    int64_t moment_ms = is_past ? command->counted_at_ms : model->time_ms;
    moment_ms = greater(moment_ms, earliest_moment(model, counting));
    struct count_line line = {
        .is_counted = true,
        .counted = want->quantity,
        .counted_ms = moment_ms,
        .expected = on_hand_at(stock, moment_ms),
        .version = now->version,
        .actor = command->actor,
    };
    if (now->counted_ms > moment_ms || (counting->record.strict && line.expected != now->on_hand)) {
        line.version = 0;
    }
    return line;
}

static void submit(struct model *model, const struct ledger_command *command,
                   struct counting *counting, struct ledger_result *result)
{
    if (command->counted_at_ms != 0 &&
        (command->counted_at_ms + 60000 < counting->record.opened_ms ||
         command->counted_at_ms >
             model->time_ms + (counting->record.observes ? 10000 : LEDGER_REQUEST_MARGIN_MS))) {
        result->verdict = LEDGER_COUNT_STALE;
        return;
    }
    int64_t seen_ms = greater(command->counted_at_ms, earliest_moment(model, counting));
    if (command->counted_at_ms != 0 && seen_ms < model->gone_until_ms) {
        result->verdict = LEDGER_COUNT_STALE; /* nobody knows any more what was there */
        return;
    }
    place_wants(model, counting->record.warehouse, NULL);
    if (command->counted_at_ms != 0 && seen_ms < model->time_ms && !counting->record.observes) {
        model->worked_lines += 50; /* the past has to be looked up */
    }
    for (uint32_t i = 0; i < model->wants.count; i++) {
        const struct want *want = &model->wants.items[i];
        const struct counted_sku *known = line_of(counting, want->sku);
        int64_t room = LIMIT_QUANTITY - (known != NULL && command->add ? known->line.counted : 0);
        if (state_stock(model, want->sku, want->warehouse) == NULL) {
            rules_fail_line(model, result, want, 0, LEDGER_SKU_NOT_FOUND);
        } else if (want->quantity > room) {
            rules_fail_line(model, result, want, room, LEDGER_OVERFLOW);
        } else if (counting->record.observes) {
            struct count_line line = count_want(model, counting, command, want);
            if (!observe_want(model, counting, want, other_shelf(command, known), &line)) {
                rules_fail_line(
                    model, result, want,
                    state_stock_now(state_stock(model, want->sku, want->warehouse))->on_hand,
                    LEDGER_COUNT_STALE);
            }
        }
    }
    wants_sort_by_key(&model->wants);
    for (uint32_t i = 0; model->failed.count == 0 && i < model->wants.count; i++) {
        const struct want *want = &model->wants.items[i];
        struct count_line line = count_want(model, counting, command, want);
        struct counted_sku *known = line_of(counting, want->sku);
        line.actor = state_text(model, line.actor);
        known = known != NULL ? known : add_line(model, counting, want->sku);
        if (counting->record.observes) {
            observe_want(model, counting, want, other_shelf(command, known), &line);
        } else if (other_shelf(command, known) != NULL) {
            line.counted += known->line.counted;
            line.expected = known->line.is_posted ? known->line.counted : known->line.expected;
            line.version = known->line.is_posted ? line.version : known->line.version;
            line.counted_ms = known->line.is_posted ? line.counted_ms : known->line.counted_ms;
        }
        lots_submit(model, command, want, other_shelf(command, known), &line);
        known->line = line;
        known->blurred = 0;
    }
    result->verdict = model->failed.count == 0 ? LEDGER_OK : result->verdict;
}

/* ---- and is posted ---- */

/* Without lines, all that wait. */
static void want_waiting(struct model *model, const struct counting *counting)
{
    struct wants *wants = &model->wants;
    wants->items = memory_realloc(wants->items, (counting->lines.count + 1) * sizeof *wants->items);
    wants->count = 0;
    for (uint32_t i = 0; i < counting->lines.count && wants->count < LIMIT_LINES; i++) {
        const struct counted_sku *line = &counting->lines.items[i];
        if (line->line.is_counted && !line->line.is_posted) {
            wants->items[wants->count] = (struct want){line->sku, 0, 0, wants->count};
            wants->count++;
        }
    }
    model->worked_lines += counting->lines.count - wants->count; /* all were looked at */
}

static int64_t on_hand_after(const struct count_line *line, const struct stock_record *now)
{
    int64_t difference = line->counted - line->expected;
    return now->on_hand + difference < 0 ? 0 : now->on_hand + difference;
}

static bool is_other_person(const struct model *model, const struct ledger_command *command,
                            struct bytes actor)
{
    return command->actor.len != 0 && actor.len != 0 &&
           !adjustments_same_person(model, command, actor);
}

/* Who would post it has counted it, and what it changes needs a second person. */
static bool is_alone(const struct model *model, const struct ledger_command *command,
                     const struct count_line *line, const struct stock_record *now,
                     int64_t largest_lot_change)
{
    int64_t shortfall = model_version(model) >= 5 ? now->observed.shortfall : 0;
    bool are_two = is_other_person(model, command, line->actor);
    for (struct reader in = reader_of(line->contributors); reader_left(&in) > 0;) {
        are_two &= is_other_person(model, command, read_bytes16(&in));
    }
    return model->settings.larger_adjustments_wait != 0 && !are_two &&
           adjustments_is_too_large(
               model,
               farther_from_zero(line->counted - line->expected + shortfall, largest_lot_change));
}

static struct sighting sighting_of(const struct model *model, const struct counting *counting,
                                   const struct count_line *line, const struct stock_record *now)
{
    if (!counting->record.observes) {
        return (struct sighting){.time_ms = model->time_ms,
                                 .from = observations_here(model),
                                 .found = on_hand_after(line, now),
                                 .difference = on_hand_after(line, now) - now->on_hand};
    }
    return (struct sighting){.time_ms = line->counted_ms,
                             .from = line->from,
                             .found = line->counted,
                             .is_by_lot =
                                 line->lots.len != 0 || (line->is_by_lot && now->has_lots != 0),
                             .lots = line->lots,
                             .difference = line->counted - line->expected};
}

static enum ledger_verdict judge_sighting(struct model *model, const struct ledger_command *command,
                                          const struct counting *counting,
                                          const struct count_line *line, const struct stock *stock)
{
    const struct stock_record *now = state_stock_now(stock);
    struct sighting sighting = sighting_of(model, counting, line, now);
    if (sightings_splits_returns(model, stock, &sighting) ||
        !lots_measure(model, command, LEVEL_OF(stock), &sighting)) {
        return LEDGER_COUNT_STALE;
    }
    return is_alone(model, command, line, now, sighting.largest_lot_change) ? LEDGER_NOT_APPROVED
                                                                            : LEDGER_OK;
}

static void judge_posting(struct model *model, const struct ledger_command *command,
                          const struct counting *counting, struct ledger_result *result)
{
    for (uint32_t i = 0; i < model->wants.count; i++) {
        struct want *want = &model->wants.items[i];
        const struct counted_sku *line = line_of(counting, want->sku);
        const struct stock *stock = state_stock(model, want->sku, want->warehouse);
        const struct stock_record none = {0};
        const struct stock_record *now = stock != NULL ? state_stock_now(stock) : &none;
        want->quantity = line != NULL ? line->line.counted : 0;
        struct count_line counted = line != NULL ? line->line : (struct count_line){0};
        if (!counted.is_counted) {
            rules_fail_line(model, result, want, now->on_hand, LEDGER_SKU_NOT_FOUND);
        } else if (counted.is_posted) {
            continue;
        } else if (!counts_review(model, counting, want->sku, &counted, &model->worked_lines)) {
            rules_fail_line(model, result, want, now->on_hand, LEDGER_COUNT_STALE);
        } else if (on_hand_after(&counted, now) > LIMIT_QUANTITY ||
                   counted.expected - counted.counted > LIMIT_QUANTITY) {
            rules_fail_line(model, result, want, now->on_hand, LEDGER_OVERFLOW);
        } else {
            enum ledger_verdict reason = judge_sighting(model, command, counting, &counted, stock);
            if (reason != LEDGER_OK) {
                rules_fail_line(model, result, want, now->on_hand, reason);
            }
        }
    }
}

static void post_want(struct model *model, const struct ledger_command *command,
                      const struct counting *counting, const struct want *want,
                      struct count_line *line, struct ledger_result *result)
{
    const struct stock *stock = state_stock(model, want->sku, want->warehouse);
    const struct stock_record *now = state_stock_now(stock);
    if (counting->record.observes) {
        counts_review(model, counting, want->sku, line, &model->worked_lines);
    }
    struct sighting sighting = sighting_of(model, counting, line, now);
    lots_measure(model, command, LEVEL_OF(want), &sighting);
    if (model_version(model) >= 5) {
        result->removed_marks = within_limit(result->removed_marks +
                                             sightings_post_count(model, command, want, &sighting));
    } else {
        observations_book(model, want->sku, want->warehouse, &sighting, command);
    }
    line->is_posted = true;
    line->version = counting->record.observes ? state_stock_now(stock)->version : line->version;
}

/* An undo is to name the stock levels whose lines its import may have made stale. */
static void note_stale_lines(struct model *model, const struct counting *counting)
{
    for (uint32_t i = 0; i < model->failed.count; i++) {
        const struct ledger_failed_line *line = &model->failed.items[i];
        if (line->reason == LEDGER_COUNT_STALE &&
            state_record(model, line->sku, line->warehouse).observed.import != 0) {
            sightings_note_stale(model, line->sku, line->warehouse,
                                 line_of(counting, line->sku)->line.counted_ms);
        }
    }
}

static void post(struct model *model, const struct ledger_command *command,
                 struct counting *counting, struct ledger_result *result)
{
    if (command->line_count == 0) {
        want_waiting(model, counting);
    }
    place_wants(model, counting->record.warehouse, NULL);
    judge_posting(model, command, counting, result);
    if (result->verdict == LEDGER_COUNT_STALE) {
        note_stale_lines(model, counting);
    }
    if (model->failed.count != 0) {
        return;
    }
    result->verdict = LEDGER_OK;
    wants_sort_by_key(&model->wants);
    for (uint32_t i = 0; i < model->wants.count; i++) {
        struct counted_sku *line = line_of(counting, model->wants.items[i].sku);
        if (!line->line.is_posted) {
            post_want(model, command, counting, &model->wants.items[i], &line->line, result);
        }
    }
    for (uint32_t i = 0; i < model->wants.count; i++) {
        struct want want = model->wants.items[i];
        const struct stock_record *now =
            state_stock_now(state_stock(model, want.sku, want.warehouse));
        if (conditions_sellable(now) < now->reserved) {
            want.quantity = now->reserved;
            rules_fail_line(model, result, &want, conditions_sellable(now),
                            LEDGER_INSUFFICIENT_STOCK);
        }
    }
    result->verdict = LEDGER_OK;
    struct count_totals totals = counts_totals(counting);
    if (command->line_count == 0 && totals.counted != 0 && totals.counted == totals.posted) {
        counting->record.state = COUNT_POSTED;
        counting->record.closed_ms = model->time_ms;
    }
}

void counts_judge(struct model *model, const struct ledger_command *command,
                  struct ledger_result *result)
{
    struct counting *counting = find(model, command->count_id);
    if (command->kind == LEDGER_OPEN_COUNT) {
        if (counting != NULL) {
            result->verdict = LEDGER_ALREADY_EXISTS;
        } else {
            open_count(model, command, result);
        }
    } else if (counting == NULL || counting->record.state != COUNT_OPEN) {
        result->verdict = LEDGER_COUNT_CLOSED;
    } else if (command->kind == LEDGER_SUBMIT_COUNT) {
        submit(model, command, counting, result);
    } else if (command->kind == LEDGER_POST_COUNT) {
        post(model, command, counting, result);
    } else {
        counting->record.state = COUNT_CANCELLED;
        counting->record.closed_ms = model->time_ms;
        result->verdict = LEDGER_OK;
    }
    counts_show(model, command, result);
}
