/*
 * terms.c - an order's channel and purchase limits, and partial orders.
 *
 * The counters are running sums, because they outlive purged orders. invariants.c adds them up
 * again from every order that ever existed.
 */
#include <endian.h>
#include <stdlib.h>

#include "state.h"

#define DAY_MS INT64_C(86400000)

/* ---- lists of limits ---- */

struct limit_list terms_read_limits(struct bytes encoded)
{
    struct limit_list list = {0};
    struct reader in = reader_of(encoded);
    while (list.count < LIMIT_LIST_CAPACITY && purchase_limit_next(&in, &list.items[list.count])) {
        list.count++;
    }
    list.is_complete = !in.failed && reader_left(&in) == 0;
    return list;
}

static bool applies_to(const struct purchase_limit *limit, struct bytes sku)
{
    return limit->sku.len == 0 || bytes_equal(limit->sku, sku);
}

static bool has_same_counter(const struct purchase_limit *a, const struct purchase_limit *b)
{
    return a->until_ms == b->until_ms && bytes_equal(a->key, b->key);
}

bool terms_are_few_enough(const struct limit_list *list)
{
    for (uint32_t i = 0; i < list->count; i++) {
        uint32_t applying = 0;
        for (uint32_t k = 0; k < list->count; k++) {
            applying += applies_to(&list->items[k], list->items[i].sku);
        }
        if (applying > LIMIT_PURCHASE_LIMITS_PER_SKU) {
            return false;
        }
    }
    return list->count <= LIMIT_PURCHASE_LIMITS;
}

bool terms_count_in(const struct limit_list *list, struct bytes sku,
                    const struct purchase_limit *counter)
{
    for (uint32_t i = 0; i < list->count; i++) {
        if (applies_to(&list->items[i], sku) && has_same_counter(&list->items[i], counter)) {
            return true;
        }
    }
    return false;
}

static bool is_restated(const struct purchase_limit *limit, const struct limit_list *newer)
{
    for (uint32_t i = 0; i < newer->count; i++) {
        if (has_same_counter(&newer->items[i], limit) &&
            bytes_equal(newer->items[i].sku, limit->sku)) {
            return true;
        }
    }
    return false;
}

/* The newer limits follow the older ones, and replace those that they restate. Ended limits are
 * dropped if there are two lists. */
static struct bytes merge(struct model *model, struct bytes older, struct bytes newer)
{
    if (older.len == 0 || newer.len == 0) {
        return older.len != 0 ? older : state_text(model, newer);
    }
    const struct limit_list lists[] = {terms_read_limits(older), terms_read_limits(newer)};
    struct buffer merged = {0};
    for (int which = 0; which < 2; which++) {
        for (uint32_t i = 0; i < lists[which].count; i++) {
            const struct purchase_limit *limit = &lists[which].items[i];
            if (limit->until_ms > model->time_ms &&
                (which == 1 || !is_restated(limit, &lists[1]))) {
                purchase_limit_write(&merged, limit);
            }
        }
    }
    struct bytes kept = state_text(model, buffer_bytes(&merged));
    buffer_free(&merged);
    return kept;
}

/* ---- the terms of the command's order ---- */

static const struct order_record *order_now(const struct model *model, struct bytes id)
{
    return state_order_now(state_order(model, id));
}

void terms_keep(struct model *model, const struct ledger_command *command)
{
    const struct order_record *order = order_now(model, command->order_id);
    model->terms = order != NULL ? order->terms : (struct order_terms){0};
}

static bool has_wrong_end(const struct model *model, const struct ledger_command *command)
{
    const struct limit_list named = terms_read_limits(command->purchase_limits);
    for (uint32_t i = 0; i < named.count; i++) {
        int64_t left_ms = named.items[i].until_ms - model->time_ms;
        if ((left_ms <= 0 && !command->force && model_version(model) < 6) ||
            left_ms > DAY_MS * 366 * 10) {
            return true;
        }
    }
    return false;
}

/* From version 6 on, a request's ended limits are ignored. */
static struct bytes named_limits(struct model *model, const struct ledger_command *command)
{
    const struct limit_list named = terms_read_limits(command->purchase_limits);
    struct buffer list = {0};
    for (uint32_t i = 0; i < named.count; i++) {
        if (named.items[i].until_ms > model->time_ms || model_version(model) < 6) {
            purchase_limit_write(&list, &named.items[i]);
        }
    }
    struct bytes kept = state_text(model, buffer_bytes(&list));
    buffer_free(&list);
    return kept;
}

struct bytes terms_ended_limits(struct model *model, const struct ledger_command *command)
{
    const struct limit_list named = terms_read_limits(command->purchase_limits);
    struct buffer list = {0};
    for (uint32_t i = 0; i < named.count; i++) {
        bool covers = false;
        for (uint32_t k = 0; k < command->line_count; k++) {
            covers |= applies_to(&named.items[i], command->lines[k].sku);
        }
        if (covers && named.items[i].until_ms <= model->time_ms) {
            purchase_limit_write(&list, &named.items[i]);
        }
    }
    struct bytes kept = state_text(model, buffer_bytes(&list));
    buffer_free(&list);
    return kept;
}

bool terms_resolve(struct model *model, const struct ledger_command *command,
                   struct ledger_result *result)
{
    const struct order_record *replaced = order_now(model, command->replaces);
    const struct order_terms inherited =
        replaced != NULL ? replaced->terms : (struct order_terms){0};
    const struct bytes demanded[] = {state_text(model, command->channel), inherited.channel};
    struct order_terms *terms = &model->terms;
    bool is_new = order_now(model, command->order_id) == NULL;
    terms_keep(model, command);
    for (int i = 0; i < 2; i++) {
        if (is_new && terms->channel.len == 0) {
            terms->channel = demanded[i];
        }
        if (demanded[i].len != 0 && !bytes_equal(demanded[i], terms->channel)) {
            result->verdict = LEDGER_ORDER_CONFLICT;
            return false;
        }
    }
    terms->limits = merge(model, inherited.limits, terms->limits);
    terms->limits = merge(model, terms->limits, named_limits(model, command));
    if (terms->limits.len == 0 && command->purchase_limits.len == 0) {
        return true;
    }
    const struct limit_list merged = terms_read_limits(terms->limits);
    if (!terms_are_few_enough(&merged)) {
        result->verdict = LEDGER_LIMIT_EXCEEDED;
        return false;
    }
    if (has_wrong_end(model, command)) {
        result->verdict = LEDGER_TIME_OUT_OF_RANGE;
        return false;
    }
    return true;
}

bool terms_change(const struct model *model, const struct order_record *order)
{
    return !bytes_equal(model->terms.limits, order->terms.limits);
}

/* ---- counters ---- */

static struct bytes counter_id(struct model *model, const struct purchase_limit *limit)
{
    struct buffer id = {0};
    const uint64_t until = htobe64((uint64_t)limit->until_ms);
    buffer_append(&id, &until, sizeof until);
    buffer_append_bytes(&id, limit->key);
    struct bytes kept = state_text(model, buffer_bytes(&id));
    buffer_free(&id);
    return kept;
}

/* Returns NULL if nothing was counted yet. A command's first use of a counter is work. */
static struct counter *find_counter(struct model *model, const struct purchase_limit *limit)
{
    struct bytes id = counter_id(model, limit);
    bool was_used = false;
    for (uint32_t i = 0; i < model->used_counters.count; i++) {
        was_used |= bytes_equal(model->used_counters.items[i], id);
    }
    if (!was_used) {
        *array_add(&model->used_counters) = id;
        model->worked_lines++;
    }
    for (uint32_t i = 0; i < model->counters.count; i++) {
        if (bytes_equal(model->counters.items[i].id, id)) {
            return &model->counters.items[i];
        }
    }
    return NULL;
}

static int64_t counted_units(struct model *model, const struct purchase_limit *limit)
{
    const struct counter *counter = find_counter(model, limit);
    return counter != NULL ? counter->record.units : 0;
}

static int64_t add_units(int64_t units, int64_t change)
{
    return greater(within_limit(units + change), 0);
}

static void schedule_purge(struct model *model, struct counter *counter)
{
    counter->record.purge_ms = model->retention_ms + (counter->until_ms - model->time_ms);
    model->no_trimming_before_ms = lesser(model->no_trimming_before_ms, counter->record.purge_ms);
}

static void add_to_counter(struct model *model, const struct purchase_limit *limit, int64_t change)
{
    struct counter *counter = find_counter(model, limit);
    if (counter == NULL) {
        counter = array_add(&model->counters);
        counter->id = counter_id(model, limit);
        counter->key = state_text(model, limit->key);
        counter->until_ms = limit->until_ms;
        schedule_purge(model, counter);
    }
    model->has_saturated |= counter->record.units + change > LIMIT_QUANTITY;
    counter->record.units = add_units(counter->record.units, change);
}

/* Counts the units once in each counter that `limits` has for the SKU, and `counted` has not. */
static void count_units(struct model *model, struct bytes limits, struct bytes counted,
                        struct bytes sku, int64_t change)
{
    const struct limit_list list = terms_read_limits(limits);
    struct limit_list done = terms_read_limits(counted);
    for (uint32_t i = 0; i < list.count; i++) {
        const struct purchase_limit *limit = &list.items[i];
        if (limit->until_ms <= model->time_ms || !applies_to(limit, sku)) {
            continue;
        }
        (void)find_counter(model, limit);
        if (!terms_count_in(&done, sku, limit)) {
            add_to_counter(model, limit, change);
            done.items[done.count++] = *limit;
        }
    }
}

void terms_count(struct model *model, const struct order_record *order, struct order_line *line,
                 int64_t change)
{
    if (change != 0 && order->terms.channel.len != 0) {
        quotas_count(model, order->terms.channel, line, change, false);
    }
    if (change != 0 && order->terms.limits.len != 0) {
        count_units(model, order->terms.limits, (struct bytes){0}, line->sku, change);
    }
}

void terms_count_return(struct model *model, const struct ledger_command *command,
                        const struct order_record *order, struct order_line *line, int64_t units)
{
    bool stays_used = conditions_destination(command, line->warehouse) != line->warehouse ||
                      command->condition == LEDGER_DAMAGED ||
                      command->condition == LEDGER_INSPECTION || command->discard;
    if (order->terms.channel.len != 0) {
        quotas_count(model, order->terms.channel, line, -units, stays_used);
    }
    count_units(model, order->terms.limits, (struct bytes){0}, line->sku, -units);
}

void terms_apply(struct model *model, const struct ledger_command *command)
{
    const struct order_record *old = order_now(model, command->order_id);
    if (!terms_change(model, old)) {
        return;
    }
    struct order_record *order =
        &state_change_order(model, command->order_id, old->line_count)->record;
    for (uint32_t i = 0; i < order->line_count; i++) {
        if (rules_had_of(&order->lines[i]) > 0) {
            count_units(model, model->terms.limits, order->terms.limits, order->lines[i].sku,
                        rules_had_of(&order->lines[i]));
        }
    }
    order->terms = model->terms;
}

void terms_purge_counter(struct model *model, struct bytes id)
{
    struct counter *counter = model->counters.items;
    while (!bytes_equal(counter->id, id)) {
        counter++;
    }
    if (counter->until_ms > model->time_ms) { /* ledger time was set back */
        schedule_purge(model, counter);
    } else {
        *counter = model->counters.items[--model->counters.count];
    }
}

/* ---- checks ---- */

static int64_t open_units(const struct order_line *line)
{
    return waiting_part(line).held + waiting_part(line).waiting;
}

/* Returns what the limit's counter will be after the command, without the lines that it adds. */
static int64_t units_without_wants(struct model *model, const struct ledger_command *command,
                                   const struct limit_list *limits,
                                   const struct purchase_limit *limit)
{
    const struct order_record *replaced = order_now(model, command->replaces);
    const struct order_record *order = order_now(model, command->order_id);
    int64_t units = counted_units(model, limit);
    if (replaced != NULL) {
        const struct limit_list its = terms_read_limits(replaced->terms.limits);
        for (uint32_t i = 0; i < replaced->line_count; i++) {
            if (terms_count_in(&its, replaced->lines[i].sku, limit)) {
                units = add_units(units, -open_units(&replaced->lines[i]));
            }
        }
    }
    if (order == NULL) {
        return units;
    }
    const struct limit_list earlier = terms_read_limits(order->terms.limits);
    for (uint32_t i = 0; i < order->line_count; i++) {
        const struct order_line *line = &order->lines[i];
        int64_t edited = command->mode == LEDGER_RESERVE_SET_LINES ? open_units(line) : 0;
        if (terms_count_in(&earlier, line->sku, limit)) {
            units = add_units(units, -rules_had_of(line));
        }
        if (terms_count_in(limits, line->sku, limit)) {
            units = add_units(units, rules_had_of(line) - edited);
        }
    }
    return units;
}

/* A counter that already exceeds the maximum may stay where it is. */
static int64_t ceiling_of(struct model *model, const struct purchase_limit *limit)
{
    return greater(limit->maximum, counted_units(model, limit));
}

bool terms_refuse_old_units(struct model *model, const struct ledger_command *command,
                            struct ledger_result *result)
{
    if (command->force || !terms_change(model, order_now(model, command->order_id))) {
        return false;
    }
    const struct limit_list limits = terms_read_limits(model->terms.limits);
    bool is_refused = false;
    for (uint32_t i = 0; i < limits.count; i++) {
        const struct purchase_limit *limit = &limits.items[i];
        if (limit->until_ms > model->time_ms &&
            units_without_wants(model, command, &limits, limit) > ceiling_of(model, limit)) {
            result->verdict = LEDGER_LIMIT_EXCEEDED;
            is_refused = true;
        }
    }
    return is_refused;
}

static const struct ledger_failed_line *failure_of(const struct model *model,
                                                   const struct want *want)
{
    for (uint32_t i = 0; i < model->failed.count; i++) {
        const struct ledger_failed_line *line = &model->failed.items[i];
        if (line->warehouse == want->warehouse && bytes_equal(line->sku, want->sku)) {
            return line;
        }
    }
    return NULL;
}

/* Returns true if a part of a divided line is missing, so that FILL_LINES drops all its parts. */
static bool is_incomplete(const struct model *model, const struct ledger_command *command,
                          struct bytes sku)
{
    if (command->fill != LEDGER_FILL_LINES || !command->split_lines) {
        return false;
    }
    for (uint32_t i = 0; i < model->failed.count; i++) {
        if (bytes_equal(model->failed.items[i].sku, sku)) {
            return true;
        }
    }
    return false;
}

/* Puts the failed lines into the order of the request again. The first gives the verdict. */
static void sort_failures(struct model *model, struct ledger_result *result)
{
    struct ledger_failed_line *sorted = memory_alloc((model->failed.count + 1) * sizeof *sorted);
    uint32_t count = 0;
    wants_sort_by_appearance(&model->wants);
    for (uint32_t i = 0; i < model->wants.count; i++) {
        const struct ledger_failed_line *line = failure_of(model, &model->wants.items[i]);
        if (line != NULL) {
            sorted[count++] = *line;
        }
    }
    if (count > 0) {
        memcpy(model->failed.items, sorted, count * sizeof *sorted);
        result->verdict = sorted[0].reason;
    }
    free(sorted);
}

/* units[i] is the planned value of the counter of limits->items[i]. */
static void check_line(struct model *model, const struct ledger_command *command,
                       const struct limit_list *limits, int64_t *units, const struct want *want)
{
    int64_t allowance = INT64_MAX;
    for (uint32_t i = 0; i < limits->count; i++) {
        const struct purchase_limit *limit = &limits->items[i];
        if (limit->until_ms > model->time_ms && applies_to(limit, want->sku)) {
            allowance = lesser(allowance, greater(ceiling_of(model, limit) - units[i], 0));
        }
    }
    int64_t granted = want->quantity;
    if (want->quantity > allowance) {
        *array_add(&model->failed) = (struct ledger_failed_line){
            want->sku, want->warehouse, want->quantity, allowance, LEDGER_LIMIT_EXCEEDED};
        granted = command->fill == LEDGER_FILL_UNITS ? allowance : 0;
    }
    for (uint32_t i = 0; i < limits->count; i++) {
        if (terms_count_in(limits, want->sku, &limits->items[i])) {
            units[i] = add_units(units[i], granted);
        }
    }
}

/* A refused line is offered only what the limits still allow, and that offer counts against them.
 */
static void limit_offer(struct model *model, const struct limit_list *limits, int64_t *units,
                        struct ledger_failed_line *line)
{
    for (uint32_t i = 0; i < limits->count; i++) {
        const struct purchase_limit *limit = &limits->items[i];
        if (limit->until_ms > model->time_ms && applies_to(limit, line->sku) &&
            line->available > greater(ceiling_of(model, limit) - units[i], 0)) {
            line->available = greater(ceiling_of(model, limit) - units[i], 0);
            line->reason = LEDGER_LIMIT_EXCEEDED;
        }
    }
    for (uint32_t i = 0; i < limits->count; i++) {
        if (terms_count_in(limits, line->sku, &limits->items[i])) {
            units[i] = add_units(units[i], line->available);
        }
    }
}

static void limit_offers(struct model *model, const struct limit_list *limits, int64_t *units)
{
    for (uint32_t i = 0; i < model->wants.count; i++) {
        const struct ledger_failed_line *line = failure_of(model, &model->wants.items[i]);
        if (line != NULL &&
            (line->reason == LEDGER_INSUFFICIENT_STOCK || line->reason == LEDGER_LIMIT_EXCEEDED)) {
            limit_offer(model, limits, units, &model->failed.items[line - model->failed.items]);
        }
    }
}

void terms_check_limits(struct model *model, const struct ledger_command *command,
                        struct ledger_result *result)
{
    if (command->force || model->terms.limits.len == 0) {
        return;
    }
    const struct limit_list limits = terms_read_limits(model->terms.limits);
    int64_t units[LIMIT_LIST_CAPACITY] = {0};
    for (uint32_t i = 0; i < limits.count; i++) {
        if (limits.items[i].until_ms > model->time_ms) {
            units[i] = units_without_wants(model, command, &limits, &limits.items[i]);
        }
    }
    wants_sort_by_key(&model->wants);
    int64_t before_sku[LIMIT_LIST_CAPACITY];
    for (uint32_t i = 0; i < model->wants.count; i++) {
        const struct want *want = &model->wants.items[i];
        if (i == 0 || !bytes_equal(want[-1].sku, want->sku)) {
            memcpy(before_sku, units, sizeof units);
        }
        if (failure_of(model, want) == NULL) {
            check_line(model, command, &limits, units, want);
        }
        bool is_last = i + 1 == model->wants.count || !bytes_equal(want[1].sku, want->sku);
        if (is_last && is_incomplete(model, command, want->sku)) {
            memcpy(units, before_sku, sizeof units);
        }
    }
    if (model_version(model) >= 6 && command->fill != LEDGER_FILL_UNITS) {
        limit_offers(model, &limits, units);
    }
    sort_failures(model, result);
}

/* ---- partial orders ---- */

void terms_reduce_to_allowances(struct model *model, const struct ledger_command *command,
                                struct ledger_line *lines)
{
    const struct limit_list limits = terms_read_limits(model->terms.limits);
    for (uint32_t i = 0; i < command->line_count; i++) {
        int64_t allowed = lines[i].quantity;
        for (uint32_t k = 0; k < limits.count; k++) {
            const struct purchase_limit *limit = &limits.items[k];
            if (limit->until_ms <= model->time_ms) {
                continue;
            }
            int64_t left =
                ceiling_of(model, limit) - units_without_wants(model, command, &limits, limit);
            allowed = applies_to(limit, lines[i].sku) ? lesser(allowed, left) : allowed;
        }
        lines[i].quantity = allowed > 0 ? allowed : lines[i].quantity;
    }
}

static int64_t granted_units(const struct model *model, const struct ledger_command *command,
                             const struct want *want)
{
    const struct ledger_failed_line *failure = failure_of(model, want);
    if (command->fill == LEDGER_FILL_UNITS) {
        return failure != NULL ? failure->available : want->quantity;
    }
    return failure != NULL || is_incomplete(model, command, want->sku) ? 0 : want->quantity;
}

bool terms_reduce(struct model *model, const struct ledger_command *command)
{
    struct wants *wants = &model->wants;
    if (command->fill == LEDGER_FILL_ALL || order_now(model, command->order_id) != NULL) {
        return false;
    }
    uint32_t kept = 0;
    for (uint32_t i = 0; i < wants->count; i++) {
        struct want want = wants->items[i];
        want.quantity = granted_units(model, command, &want);
        if (want.quantity > 0) {
            wants->items[kept++] = want;
        }
    }
    if (kept == 0) {
        return false;
    }
    wants->count = kept;
    model->failed.count = 0;
    return true;
}
