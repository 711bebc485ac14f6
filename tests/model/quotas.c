/*
 * quotas.c - quotas protect units of a stock level for a sales channel.
 *
 * All quotas are in one unsorted array. A share is computed whenever it is needed, from the quotas
 * that are served earlier. A stock level's `available` counts the quotas that were active when they
 * were last evaluated, whereas an order is always checked against the current time.
 */
#include "state.h"

static bool is_of_level(const struct model_quota *quota, struct bytes sku, uint32_t warehouse)
{
    return quota->warehouse == warehouse && bytes_equal(quota->sku, sku);
}

static struct model_quota *find(const struct model *model, struct bytes sku, uint32_t warehouse,
                                struct bytes channel)
{
    for (uint32_t i = 0; i < model->quotas.count; i++) {
        struct model_quota *quota = &model->quotas.items[i];
        if (is_of_level(quota, sku, warehouse) && bytes_equal(quota->channel, channel)) {
            return quota;
        }
    }
    return NULL;
}

static bool is_active(const struct model_quota *quota, int64_t time_ms)
{
    return time_ms >= quota->starts_ms && (quota->ends_ms == 0 || time_ms < quota->ends_ms);
}

static int64_t remaining(const struct model_quota *quota, int64_t time_ms)
{
    return is_active(quota, time_ms) ? greater(quota->quantity - quota->used, 0) : 0;
}

static bool is_same_id(struct row_link a, struct row_link b)
{
    return a.index == b.index && a.sub == b.sub;
}

/* ---- shares ---- */

bool quotas_is_served_before(const struct model_quota *a, const struct model_quota *b)
{
    if (a->priority != b->priority) {
        return a->priority > b->priority;
    }
    return a->id.index != b->id.index ? a->id.index < b->id.index : a->id.sub < b->id.sub;
}

int64_t quotas_share(const struct model *model, const struct model_quota *quota, int64_t units)
{
    for (uint32_t i = 0; i < model->quotas.count; i++) {
        const struct model_quota *other = &model->quotas.items[i];
        if (is_of_level(other, quota->sku, quota->warehouse) &&
            quotas_is_served_before(other, quota)) {
            units -= remaining(other, model->time_ms);
        }
    }
    return lesser(greater(units, 0), remaining(quota, model->time_ms));
}

int64_t quotas_available(const struct model *model, const struct stock *stock, struct bytes channel,
                         int64_t units)
{
    const struct model_quota *own = find(model, stock->sku, stock->warehouse, channel);
    bool has_quota = own != NULL && is_active(own, model->time_ms);
    if (has_quota && own->cap) {
        return quotas_share(model, own, units);
    }
    int64_t available = units;
    for (uint32_t i = 0; i < model->quotas.count; i++) {
        const struct model_quota *other = &model->quotas.items[i];
        bool may_take =
            has_quota && (other == own || (own->borrow && other->priority < own->priority));
        if (is_of_level(other, stock->sku, stock->warehouse) && !may_take) {
            available -= quotas_share(model, other, units);
        }
    }
    return available;
}

int64_t quotas_cap(const struct model *model, const struct want *want, int64_t held)
{
    const struct model_quota *quota = find(model, want->sku, want->warehouse, model->terms.channel);
    if (quota == NULL || !quota->cap || !is_active(quota, model->time_ms)) {
        return INT64_MAX;
    }
    const struct order_record *replaced = state_order_now(state_order(model, model->replaced));
    if (replaced != NULL && bytes_equal(replaced->terms.channel, quota->channel)) {
        held += places_freed(model, want->sku, want->warehouse).held;
    }
    return held + remaining(quota, model->time_ms);
}

/* ---- the stock level's record ---- */

void quotas_summarize(const struct model *model, const struct stock *stock,
                      struct stock_record *record)
{
    record->quota_count = 0;
    record->quota_remaining = 0;
    for (uint32_t i = 0; i < model->quotas.count; i++) {
        const struct model_quota *quota = &model->quotas.items[i];
        if (is_of_level(quota, stock->sku, stock->warehouse)) {
            record->quota_count++;
            record->quota_remaining =
                within_limit(record->quota_remaining + remaining(quota, quota->evaluated_ms));
        }
    }
}

static void evaluate(struct model *model, struct bytes sku, uint32_t warehouse)
{
    for (uint32_t i = 0; i < model->quotas.count; i++) {
        if (is_of_level(&model->quotas.items[i], sku, warehouse)) {
            model->quotas.items[i].evaluated_ms = model->time_ms;
        }
    }
}

/* `command` is NULL for a start or end. */
static void write_row(struct model *model, struct stock *stock,
                      const struct ledger_command *command)
{
    uint32_t position = stock->changes.count;
    evaluate(model, stock->sku, stock->warehouse);
    state_write_row(model, stock->sku, stock->warehouse, HISTORY_QUOTA, (struct moved){0},
                    (struct bytes){0}, command);
    if (command != NULL && command->channel.len != 0) {
        stock->changes.items[position].row.channel = state_text(model, command->channel);
        stock->changes.items[position].row.requested = command->quantity;
    }
}

/* ---- orders ---- */

void quotas_count(struct model *model, struct bytes channel, struct order_line *line,
                  int64_t change, bool stays_used)
{
    struct model_quota *quota = find(model, line->sku, line->warehouse, channel);
    if (quota == NULL || !is_same_id(quota->id, line->draw.quota)) {
        line->draw = (struct quota_draw){0};
    }
    if (quota == NULL) {
        return;
    }
    int64_t taken = is_active(quota, model->time_ms) ? change : 0;
    int64_t counted = change > 0 ? taken : -lesser(-change, line->draw.units);
    if (counted == 0) {
        return;
    }
    line->draw.units += counted;
    line->draw.quota = line->draw.units > 0 ? quota->id : (struct row_link){0};
    if (stays_used) {
        quota->not_restocked -= counted;
        return;
    }
    model->has_saturated |= quota->used + counted > LIMIT_QUANTITY;
    quota->used = greater(within_limit(quota->used + counted), 0);
    evaluate(model, line->sku, line->warehouse);
}

/* ---- PutQuota and RemoveQuota ---- */

static enum ledger_verdict put(struct model *model, const struct ledger_command *command,
                               struct stock *stock)
{
    const struct stock_record *now = state_stock_now(stock);
    struct model_quota *old = find(model, stock->sku, stock->warehouse, command->channel);
    if (command->ends_at_ms != 0 && command->ends_at_ms <= model->time_ms) {
        return LEDGER_TIME_OUT_OF_RANGE;
    }
    if (now->backorder_limit > 0 || now->backordered > 0 ||
        (old == NULL && now->quota_count == LIMIT_QUOTAS)) {
        return LEDGER_LIMIT_EXCEEDED;
    }
    struct model_quota quota = {.sku = stock->sku,
                                .warehouse = stock->warehouse,
                                .channel = state_text(model, command->channel),
                                .id = observations_here(model),
                                .quantity = command->quantity,
                                .priority = command->priority,
                                .starts_ms = command->starts_at_ms,
                                .ends_ms = command->ends_at_ms,
                                .cap = command->cap,
                                .borrow = command->borrow};
    if (old == NULL) {
        old = array_add(&model->quotas);
    } else if (is_active(old, model->time_ms) && is_active(&quota, model->time_ms)) {
        quota.id = old->id;
        quota.used = old->used;
        quota.not_restocked = old->not_restocked;
    }
    *old = quota;
    write_row(model, stock, command);
    return LEDGER_OK;
}

void quotas_judge(struct model *model, const struct ledger_command *command,
                  struct ledger_result *result)
{
    struct stock *stock = state_stock(model, command->sku, ledger_warehouse(command->warehouse));
    if (stock == NULL) {
        result->verdict = LEDGER_SKU_NOT_FOUND;
        return;
    }
    result->verdict = command->kind == LEDGER_PUT_QUOTA ? put(model, command, stock) : LEDGER_OK;
    struct model_quota *quota = find(model, stock->sku, stock->warehouse, command->channel);
    if (command->kind == LEDGER_REMOVE_QUOTA && quota != NULL) {
        *quota = model->quotas.items[--model->quotas.count];
        result->existed = true;
        write_row(model, stock, command);
    }
    if (result->verdict == LEDGER_OK) {
        rules_show_stock(model, command, result);
    }
}

/* ---- starts and ends ---- */

/* Returns how far ledger time has moved beyond a start or end since the quota was evaluated, in
 * either direction, or -1 if it has not crossed that time. */
static int64_t overdue_ms(const struct model *model, const struct model_quota *quota,
                          int64_t boundary_ms)
{
    bool was_reached = quota->evaluated_ms >= boundary_ms;
    if (was_reached == (model->time_ms >= boundary_ms)) {
        return -1;
    }
    return was_reached ? boundary_ms - model->time_ms : model->time_ms - boundary_ms;
}

/* Returns the most overdue quota, or NULL. Those that a rewind has made overdue come last. */
static const struct model_quota *most_overdue(const struct model *model)
{
    const struct model_quota *first = NULL;
    int64_t first_rank = -1;
    for (uint32_t i = 0; i < model->quotas.count; i++) {
        const struct model_quota *quota = &model->quotas.items[i];
        int64_t rank = greater(overdue_ms(model, quota, quota->starts_ms),
                               overdue_ms(model, quota, quota->ends_ms));
        if (rank < 0) {
            continue;
        }
        rank += quota->evaluated_ms < model->time_ms ? LIMIT_TIME_MS : 0;
        if (first == NULL || rank > first_rank ||
            (rank == first_rank &&
             state_compare_keys(quota->sku, quota->warehouse, first->sku, first->warehouse) < 0)) {
            first = quota;
            first_rank = rank;
        }
    }
    return first;
}

void quotas_sweep(struct model *model)
{
    for (int i = 0; i < LIMIT_SWEPT_QUOTA_LEVELS; i++) {
        const struct model_quota *quota = most_overdue(model);
        if (quota == NULL) {
            return;
        }
        write_row(model, state_stock(model, quota->sku, quota->warehouse), NULL);
    }
}

int64_t quotas_next_due_ms(const struct model *model)
{
    int64_t next_ms = most_overdue(model) != NULL ? model->time_ms : INT64_MAX;
    for (uint32_t i = 0; i < model->quotas.count; i++) {
        const struct model_quota *quota = &model->quotas.items[i];
        if (quota->starts_ms > model->time_ms) {
            next_ms = lesser(next_ms, quota->starts_ms);
        }
        if (quota->ends_ms > model->time_ms) {
            next_ms = lesser(next_ms, quota->ends_ms);
        }
    }
    return next_ms;
}
