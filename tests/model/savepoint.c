/*
 * savepoint.c - takes back a refused batch, a dry run, or a command that exceeds a limit. Stock
 * levels, orders and replies keep a list of their changes (model->deeds). The rest is copied.
 */
#include <assert.h>
#include <stdlib.h>

#include "state.h"

struct savepoint {
    struct model was; /* its arrays are valid only if savepoint_set copies them */
    struct shipments shipments;
    struct countings countings;
};

#define COPY(array)                                                                                \
    was->array.items =                                                                             \
        memory_copy(model->array.items, model->array.count * sizeof *was->array.items);            \
    was->array.capacity = model->array.count;

#define RESTORE(array)                                                                             \
    free(model->array.items);                                                                      \
    model->array = was->array;

#define DROP(array) free(was->array.items);

#define COPIED_ARRAYS(X)                                                                           \
    X(warehouses)                                                                                  \
    X(users)                                                                                       \
    X(imports)                                                                                     \
    X(imported)                                                                                    \
    X(cutoffs) X(adjustments) X(quotas) X(counters) X(pools) X(lots) X(stocked_lots) X(lot_tasks)

struct savepoint *savepoint_set(struct model *model)
{
    struct savepoint *savepoint = memory_alloc(sizeof *savepoint);
    struct model *was = &savepoint->was;
    assert(!model->has_savepoint);
    *savepoint = (struct savepoint){*model, shipments_copy(model), counts_copy(model)};
    COPIED_ARRAYS(COPY)
    model->deeds.count = 0;
    model->has_savepoint = true;
    return savepoint;
}

static void take_back(struct model *model, struct savepoint *savepoint)
{
    const struct model *was = &savepoint->was;
    state_undo(model);
    shipments_put_back(model, &savepoint->shipments);
    counts_put_back(model, &savepoint->countings);
    COPIED_ARRAYS(RESTORE)
    model->items.count = was->items.count;
    model->last_adjustment = was->last_adjustment;
    model->users_changed = was->users_changed;
    model->settings = was->settings;
    model->eras_of_requests.count = was->eras_of_requests.count;
    model->switches.count = was->switches.count;
    model->ordered.count = was->ordered.count;
    model->pages.count = was->pages.count;
    model->paged = was->paged;
    model->sub = was->sub;
    model->no_expiry_before_hold_ms = was->no_expiry_before_hold_ms;
    model->no_trimming_before_ms = was->no_trimming_before_ms;
}

void savepoint_end(struct model *model, struct savepoint *savepoint, bool is_taken_back)
{
    const struct model *was = &savepoint->was;
    model->has_savepoint = false;
    if (is_taken_back) {
        take_back(model, savepoint);
    } else {
        shipments_forget(&savepoint->shipments);
        counts_forget(&savepoint->countings);
        COPIED_ARRAYS(DROP)
    }
    free(savepoint);
}
