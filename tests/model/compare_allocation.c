/*
 * compare_allocation.c - compares the ledger's quotas and pools with the model's, and recomputes
 * the model's used units and counters from its orders.
 */
#include <inttypes.h>
#include <stdlib.h>

#include "state.h"

static bool same(const char *what, int64_t expected, int64_t actual, struct error *error)
{
    return expected == actual ||
           error_set(error, "%s: %" PRId64 " is expected, not %" PRId64, what, expected, actual);
}

/* ---- quotas ---- */

struct quota_walk {
    const struct model *model;
    uint32_t count;
    bool is_same;
    struct error *error;
};

/* Returns the stock level's quota that is served after `position` others, or NULL. */
static const struct model_quota *quota_at(const struct model *model, const struct stock *stock,
                                          uint32_t position)
{
    const struct model_quota *quotas[LIMIT_QUOTAS];
    uint32_t count = 0;
    for (uint32_t i = 0; i < model->quotas.count; i++) {
        const struct model_quota *quota = &model->quotas.items[i];
        if (state_stock(model, quota->sku, quota->warehouse) == stock) {
            quotas[count++] = quota;
        }
    }
    for (uint32_t i = 0; i < count; i++) {
        uint32_t earlier = 0;
        for (uint32_t k = 0; k < count; k++) {
            earlier += quotas_is_served_before(quotas[k], quotas[i]);
        }
        if (earlier == position) {
            return quotas[i];
        }
    }
    return NULL;
}

static bool same_quota(const struct model_quota *a, const struct quota *b, struct error *error)
{
    return same("id", a->id.index, b->id.index, error) &&
           same("sub", a->id.sub, b->id.sub, error) &&
           same("quantity", a->quantity, b->quantity, error) &&
           same("used", a->used, b->used, error) &&
           same("priority", a->priority, b->priority, error) &&
           same("starts_ms", a->starts_ms, b->starts_ms, error) &&
           same("ends_ms", a->ends_ms, b->ends_ms, error) && same("cap", a->cap, b->cap, error) &&
           same("borrow", a->borrow, b->borrow, error);
}

static bool same_table(const struct model *model, const struct stock *stock,
                       const struct quota_table *table, struct error *error)
{
    int64_t units = stock_available_without_quotas(state_stock_now(stock));
    const struct quota_shares divided = quota_table_divide(table, units, model->time_ms);
    for (uint32_t i = 0; i < table->count; i++) {
        const struct model_quota *quota = quota_at(model, stock, i);
        if (quota == NULL || !bytes_equal(quota->channel, quota_channel(&table->quotas[i]))) {
            return error_set(error, "quota %" PRIu32 " has an unexpected channel", i);
        }
        if (!same_quota(quota, &table->quotas[i], error) ||
            !same("share", quotas_share(model, quota, units), divided.shares[i], error) ||
            !same("available", quotas_available(model, stock, quota->channel, units),
                  divided.available[i], error)) {
            return error_wrap(error, "quota %" PRIu32, i);
        }
    }
    return true;
}

static bool walk_quotas(void *context, struct stock_key level, const struct stock_record *record,
                        const struct quota_table *table, struct bytes cursor)
{
    struct quota_walk *walk = context;
    const struct stock *stock = state_stock(walk->model, level.sku, level.warehouse);
    (void)cursor;
    walk->count += table->count;
    walk->is_same = (same("found", stock != NULL, true, walk->error) &&
                     model_stock_record_equal(state_stock_now(stock), record, walk->error) &&
                     same_table(walk->model, stock, table, walk->error)) ||
                    error_wrap(walk->error, "quotas of %.*s@%" PRIu32, (int)level.sku.len,
                               (const char *)level.sku.data, level.warehouse);
    return walk->is_same;
}

/* ---- pools ---- */

static bool compare_pool(const struct pool *pool, struct ledger *ledger, struct error *error)
{
    struct pool_record expected;
    struct pool_record actual;
    bool found;
    (void)pools_read_warehouses(pool->warehouses, &expected);
    bool is_same = ledger_get_pool(ledger, pool->name, &actual, &found, error) &&
                   same("found", true, found, error) &&
                   same("warehouses", expected.count, actual.count, error);
    for (uint32_t i = 0; is_same && i < expected.count; i++) {
        is_same = same("warehouse", expected.warehouses[i], actual.warehouses[i], error);
    }
    return is_same ||
           error_wrap(error, "pool %.*s", (int)pool->name.len, (const char *)pool->name.data);
}

bool compare_allocation(const struct model *model, struct ledger *ledger, struct error *error)
{
    struct quota_walk walk = {.model = model, .is_same = true, .error = error};
    bool is_same = ledger_list_quotas(ledger, bytes_of(NULL, 0), bytes_of(NULL, 0), walk_quotas,
                                      &walk, error) &&
                   walk.is_same && same("quotas", model->quotas.count, walk.count, error);
    for (uint32_t i = 0; is_same && i < model->pools.count; i++) {
        is_same = compare_pool(&model->pools.items[i], ledger, error);
    }
    return is_same;
}

/* ---- sums over all orders ---- */

/* Returns true if this is the final state of an order: the current one, or the purged one. An id
 * can be used again after a purge. */
static bool is_final(const struct order *order, uint32_t version)
{
    return version + 1 == order->versions.count || !order->versions.items[version].present;
}

struct sums {
    int64_t *used;    /* for each quota */
    int64_t *counted; /* for each counter */
};

static void add_order(const struct model *model, const struct order_record *order, struct sums sums)
{
    const struct limit_list limits = terms_read_limits(order->terms.limits);
    for (uint32_t i = 0; i < order->line_count; i++) {
        const struct order_line *line = &order->lines[i];
        for (uint32_t k = 0; line->draw.units != 0 && k < model->quotas.count; k++) {
            const struct row_link id = model->quotas.items[k].id;
            if (id.index == line->draw.quota.index && id.sub == line->draw.quota.sub) {
                sums.used[k] += line->draw.units;
            }
        }
        for (uint32_t k = 0; limits.count != 0 && k < model->counters.count; k++) {
            const struct counter *counter = &model->counters.items[k];
            const struct purchase_limit limit = {.key = counter->key,
                                                 .until_ms = counter->until_ms};
            if (counter->until_ms > model->time_ms && terms_count_in(&limits, line->sku, &limit)) {
                sums.counted[k] += rules_had_of(line);
            }
        }
    }
}

static void add_orders(const struct model *model, struct sums sums)
{
    for (uint32_t i = 0; i < model->orders.count; i++) {
        const struct order *order = &model->orders.items[i];
        for (uint32_t k = 0; k < order->versions.count; k++) {
            if (is_final(order, k)) {
                add_order(model, &order->versions.items[k].record, sums);
            }
        }
    }
}

bool allocation_check_sums(const struct model *model, struct error *error)
{
    if (model->has_saturated || model->quotas.count + model->counters.count == 0) {
        return true;
    }
    const struct sums sums = {memory_zalloc((model->quotas.count + 1) * sizeof *sums.used),
                              memory_zalloc((model->counters.count + 1) * sizeof *sums.counted)};
    bool is_same = true;
    add_orders(model, sums);
    for (uint32_t i = 0; is_same && i < model->quotas.count; i++) {
        const struct model_quota *quota = &model->quotas.items[i];
        is_same =
            same("used units of a quota", sums.used[i] + quota->not_restocked, quota->used, error);
    }
    /* A counter misses the changes that were made while a wrong clock had ended its limit. */
    for (uint32_t i = 0; is_same && model->rewound_ms == 0 && i < model->counters.count; i++) {
        const struct counter *counter = &model->counters.items[i];
        is_same = counter->until_ms <= model->time_ms ||
                  same("units of a purchase limit", sums.counted[i], counter->record.units, error);
    }
    free(sums.used);
    free(sums.counted);
    return is_same;
}

void model_list_counters(const struct model *model, model_counter_visit visit, void *context)
{
    for (uint32_t i = 0; i < model->counters.count; i++) {
        visit(context, model->counters.items[i].id, &model->counters.items[i].record);
    }
}
