/*
 * pools.c - pools, and the order in which an order tries its warehouses.
 *
 * The ledger compares distances in fixed point. The model uses the haversine formula in floating
 * point, so the two agree only if distances are equal or differ by more than a metre.
 */
#include <math.h>
#include <stdlib.h>

#include "state.h"

/* ---- positions ---- */

/* Reads degrees that are followed by the character `next`, and returns them in radians. */
static bool read_angle(const char **text, char next, double maximum, double *radians)
{
    const char *const digits = "0123456789";
    const char *start = *text + (**text == '-');
    const char *end = start + strspn(start, digits);
    if (end == start) {
        return false;
    }
    if (*end == '.') {
        end += 1 + strspn(end + 1, digits);
    }
    double degrees = strtod(*text, NULL);
    *radians = degrees * M_PI / 180;
    *text = end + 1;
    return *end == next && fabs(degrees) <= maximum;
}

struct place {
    double latitude;
    double longitude;
};

static bool read_place(struct bytes text, struct place *place)
{
    char copy[LIMIT_TEXT_BYTES + 1] = {0};
    const char *at = copy;
    if (text.len == 0 || text.len > LIMIT_TEXT_BYTES || memchr(text.data, 0, text.len) != NULL) {
        return false;
    }
    memcpy(copy, text.data, text.len);
    if (!read_angle(&at, ',', 90, &place->latitude)) {
        return false;
    }
    at += *at == ' ';
    return read_angle(&at, '\0', 180, &place->longitude);
}

bool pools_is_position(struct bytes text)
{
    struct place place;
    return read_place(text, &place);
}

/* Returns the haversine of the angle between the two, which grows with their distance. */
static double distance(const struct model *model, struct place from, uint32_t number)
{
    const struct warehouse *warehouse = stocks_warehouse(model, number);
    struct place to;
    if (warehouse == NULL || !read_place(warehouse->record.position, &to)) {
        return INFINITY;
    }
    double north = sin((to.latitude - from.latitude) / 2);
    double east = sin((to.longitude - from.longitude) / 2);
    return (north * north) + (cos(from.latitude) * cos(to.latitude) * east * east);
}

/* Warehouses at the same distance keep their order. */
static void sort_by_distance(const struct model *model, struct place from,
                             struct pool_record *sources)
{
    const struct pool_record listed = *sources;
    double distances[LIMIT_POOL_WAREHOUSES];
    for (uint32_t i = 0; i < listed.count; i++) {
        distances[i] = distance(model, from, listed.warehouses[i]);
    }
    for (uint32_t i = 0; i < listed.count; i++) {
        uint32_t rank = 0;
        for (uint32_t k = 0; k < listed.count; k++) {
            rank += k < i ? distances[k] <= distances[i] : distances[k] < distances[i];
        }
        sources->warehouses[rank] = listed.warehouses[i];
    }
}

/* ---- pools ---- */

bool pools_read_warehouses(struct bytes list, struct pool_record *pool)
{
    struct reader in = reader_of(list);
    pool->count = 0;
    while (reader_left(&in) >= sizeof(uint32_t) && pool->count < LIMIT_POOL_WAREHOUSES) {
        uint32_t warehouse = ledger_warehouse(read_u32(&in));
        for (uint32_t i = 0; i < pool->count; i++) {
            if (pool->warehouses[i] == warehouse) {
                return false;
            }
        }
        pool->warehouses[pool->count++] = warehouse;
    }
    return pool->count > 0 && reader_left(&in) == 0;
}

static struct pool *find(const struct model *model, struct bytes name)
{
    for (uint32_t i = 0; i < model->pools.count; i++) {
        if (bytes_equal(model->pools.items[i].name, name)) {
            return &model->pools.items[i];
        }
    }
    return NULL;
}

void pools_judge(struct model *model, const struct ledger_command *command,
                 struct ledger_result *result)
{
    struct pool *pool = find(model, command->pool);
    result->verdict = LEDGER_OK;
    result->existed = pool != NULL && command->kind == LEDGER_REMOVE_POOL;
    if (pool != NULL) {
        *pool = model->pools.items[--model->pools.count];
    }
    if (command->kind == LEDGER_PUT_POOL) {
        const struct pool added = {state_text(model, command->pool),
                                   state_text(model, command->warehouses)};
        *array_add(&model->pools) = added;
    }
}

enum ledger_verdict pools_find_sources(struct model *model, const struct ledger_command *command)
{
    struct pool_record *sources = &model->sources;
    struct place near;
    sources->count = command->sources.count;
    for (uint32_t i = 0; i < sources->count; i++) {
        sources->warehouses[i] = ledger_warehouse(command->sources.warehouses[i]);
    }
    if (command->pool.len != 0) {
        const struct pool *pool = find(model, command->pool);
        if (pool == NULL) {
            return LEDGER_WAREHOUSE_NOT_FOUND;
        }
        (void)pools_read_warehouses(pool->warehouses, sources);
        if (sources->count * command->line_count > LIMIT_POOL_LOOKUPS) {
            return LEDGER_LIMIT_EXCEEDED;
        }
    }
    if (read_place(command->near, &near)) {
        model->worked_lines += sources->count;
        sort_by_distance(model, near, sources);
    }
    return LEDGER_OK;
}
