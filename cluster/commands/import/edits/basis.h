/*
 * basis.h - keeps an edit from overwriting what changes between its merge and its command.
 *
 * The basis is the stock level as edits_merge read it. The row's commands expect its last_index, so
 * the ledger refuses them after any change. If that change does not concern the edit, as with a
 * hold, the command is sent again with the new index. console/imports/basis.js does the same.
 */
#ifndef CLUSTER_BASIS_H
#define CLUSTER_BASIS_H

#include <holdfast/messages.h>

#include "commands/import/stock_list.h"

struct basis;

void basis_record(struct stock_list *list, const struct stock_row *row, const hf_v1_stock *stock);

/* Returns NULL if the row's command of this kind, SetStock or SetPolicy, has no basis. */
struct basis *basis_find(const struct stock_list *list, const struct stock_row *row,
                         hf_command_kind kind);

void basis_expect(const struct basis *basis, hf_request *request);

/* Prepares to send a refused command again, if the values that it replaces are still the same in
 * refusal->stock. Returns false if they are not, or if the stock level has changed too often. */
bool basis_renew(struct basis *basis, const struct stock_list *list, const struct stock_row *row,
                 hf_command_kind kind, const hf_v1_command_result *refusal);

#endif
