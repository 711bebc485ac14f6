/* stock_rules.c - the model of one stock level (see stock_rules.h). */
#include "stock_rules.h"

#include "base/limits.h"

bool stock_is_sound(const struct stock_state *stock)
{
    return stock->incoming >= 0 && stock->on_hand >= 0 && stock->reserved >= 0 &&
           stock->reserved <= stock->on_hand && stock->on_hand <= LIMIT_QUANTITY;
}

bool stock_matches_response(const struct stock_state *stock, const struct history_stock *seen)
{
    if (!seen->found) {
        return !stock->found;
    }
    return stock->found && stock->on_hand == seen->on_hand && stock->reserved == seen->reserved &&
           stock->version == seen->version && stock->incoming == seen->incoming &&
           stock->safety_stock == seen->safety_stock && stock->retired == seen->retired;
}

bool stock_states_equal(const struct stock_state *a, const struct stock_state *b)
{
    return a->found == b->found && a->on_hand == b->on_hand && a->reserved == b->reserved &&
           a->version == b->version && a->incoming == b->incoming &&
           a->safety_stock == b->safety_stock && a->retired == b->retired &&
           a->disabled == b->disabled;
}

static int set(struct stock_state *stock, int64_t quantity)
{
    if (quantity < stock->reserved) {
        return HF_BELOW_RESERVED;
    }
    if (!stock->found || quantity != stock->on_hand) {
        stock->version++;
    }
    stock->found = true;
    stock->retired = false; /* the workloads set a retired stock level only with `reactivate` */
    stock->on_hand = quantity;
    return HF_OK;
}

static int adjust(struct stock_state *stock, int64_t change)
{
    if (change > LIMIT_QUANTITY - stock->on_hand) {
        return HF_OVERFLOW;
    }
    if (change < -stock_unreserved(stock)) {
        return HF_INSUFFICIENT_STOCK;
    }
    stock->on_hand += change;
    stock->version++;
    return HF_OK;
}

int stock_run(struct stock_state *stock, const struct history *history,
              const struct operation *command)
{
    bool sets = command->function == FUNCTION_SET_STOCK;
    if (command->function == FUNCTION_PUT_WAREHOUSE) {
        stock->disabled = command->disabled;
        return HF_OK;
    }
    if (!sets && !stock->found) {
        return HF_SKU_NOT_FOUND;
    }
    if (command->function == FUNCTION_SET_POLICY) {
        stock->safety_stock = operation_quantity(history, command);
        return HF_OK;
    }
    if (command->function == FUNCTION_RETIRE_SKU) {
        stock->retired = true;
        return HF_OK;
    }
    /* `number` is the expected version. A SetStock that expects version 0 requires that the
     * stock level does not exist yet. */
    if (command->has_expected_version && (uint64_t)command->number != stock->version) {
        return sets && command->number == 0 ? HF_ALREADY_EXISTS : HF_VERSION_MISMATCH;
    }
    return sets ? set(stock, operation_quantity(history, command))
                : adjust(stock, operation_quantity(history, command));
}
