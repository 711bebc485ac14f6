/* basis.c - see basis.h. */
#include "basis.h"

/* Well below SENDING_TRIES_MAX, so that a later run has request ids left. */
#define RENEWALS_MAX 20

struct basis {
    uint64_t last_index;
    uint64_t version;
    int64_t observed_at_ms;
    int64_t shortfall;
    int64_t damaged;
    int64_t inspection;
    struct import_policy policy;
    bool retired;
    unsigned renewals;
};

void basis_record(struct stock_list *list, const struct stock_row *row, const hf_v1_stock *stock)
{
    const struct basis basis = {
        .last_index = stock->last_index,
        .version = stock->version,
        .observed_at_ms = stock->observed_at_ms,
        .shortfall = stock->shortfall,
        .damaged = stock->damaged,
        .inspection = stock->inspection,
        .policy = {stock->low_stock_threshold, stock->safety_stock, stock->backorder_limit},
        .retired = stock->retired,
    };
    buffer_append(&list->bases, &basis, sizeof basis);
    stock_list_exported(list, row)->basis = (uint32_t)(list->bases.len / sizeof basis);
}

struct basis *basis_find(const struct stock_list *list, const struct stock_row *row,
                         hf_command_kind kind)
{
    const struct exported_level *exported = stock_list_exported(list, row);
    if (exported == NULL || exported->basis == 0) {
        return NULL;
    }
    struct basis *basis = (struct basis *)(void *)list->bases.data + (exported->basis - 1);
    /* An outdated quantity is sent with its exported version, only to learn of a replay. */
    return kind == HF_SET_POLICY || (uint64_t)row->version == basis->version ? basis : NULL;
}

void basis_expect(const struct basis *basis, hf_request *request)
{
    request->has_expected_last_index = true;
    request->expected_last_index = basis->last_index;
}

static bool has_same_quantities(const struct basis *basis, const struct stock_row *row,
                                bool is_by_lot, const hf_v1_stock *stock)
{
    /* A count can move units between lots without changing the version. */
    return stock->version == basis->version && stock->shortfall == basis->shortfall &&
           stock->retired == basis->retired &&
           (!is_by_lot || stock->observed_at_ms == basis->observed_at_ms) &&
           (!row->states_damaged || stock->damaged == basis->damaged) &&
           (!row->states_inspection || stock->inspection == basis->inspection);
}

static bool has_same_policies(const struct basis *basis, struct import_policy edited,
                              const hf_v1_stock *stock)
{
#define IS_SAME(name) (edited.name < 0 || stock->name == basis->policy.name)
    return IS_SAME(low_stock_threshold) && IS_SAME(safety_stock) && IS_SAME(backorder_limit);
#undef IS_SAME
}

bool basis_renew(struct basis *basis, const struct stock_list *list, const struct stock_row *row,
                 hf_command_kind kind, const hf_v1_command_result *refusal)
{
    const hf_v1_stock *stock = refusal->stock;
    bool is_same = kind == HF_SET_POLICY
                       ? has_same_policies(basis, row->policy, stock)
                       : has_same_quantities(basis, row, list->lots.columns.is_by_lot, stock);
    if (!is_same || basis->renewals == RENEWALS_MAX) {
        return false;
    }
    basis->renewals++;
    /* Later commands of the refusal's log entry would change the stock level under the same index.
     * In that case the outdated index is sent again, and the next refusal serves as a read. */
    if (!refusal->replayed && stock->last_index < refusal->log_index) {
        basis->last_index = stock->last_index;
    }
    return true;
}
