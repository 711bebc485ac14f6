/*
 * tabulate_lots.h - formats lots (production batches of a SKU) for the terminal. Lots appear in
 * command results, orders, transfers, physical counts and history rows.
 */
#ifndef CLUSTER_TABULATE_LOTS_H
#define CLUSTER_TABULATE_LOTS_H

#include <holdfast/messages.h>

#include "table.h"

/* Each of these prints a table, or nothing if there are no lots. */
void print_result_lots(const hf_v1_command_result *result);
void print_order_lots(const hf_v1_order *order);
void print_transfer_lots(const hf_v1_transfer_on_its_way *transfer);

/* Each of these appends notes about lots to `out`, which holds the text of one table cell. Notes
 * are separated by ", ". */
void append_stock_lots(struct buffer *out, const hf_v1_stock *stock);
void append_history_lots(struct buffer *out, const hf_v1_history_row *row);
void append_counted_lots(struct buffer *out, const hf_v1_counted_line *line);
void append_waiting_lots(struct buffer *out, const hf_v1_waiting_adjustment *adjustment);
void append_lot_policy(struct buffer *out, const hf_v1_stock *stock);

/* Describes the state of a lot for a table. */
const char *lot_state_text(const hf_v1_lot_stock *row, int64_t now_ms);

#endif
