/*
 * reply.h - from the ledger's structs to the protobuf bytes that clients get.
 *
 * Ownership: scratch memory is the replier's own, reused from reply to reply. Threads: one at a
 * time.
 */
#ifndef NODE_REPLY_H
#define NODE_REPLY_H

#include "base/bytes.h"
#include "decode_arena.h"
#include "holdfast/v1/ledger.pb-c.h"
#include "ledger/ledger.h"

/* Appends a packed message; its size is known first, so that it is packed in place. */
void reply_pack(struct buffer *out, const ProtobufCMessage *message);
/* A packed message as a length-delimited field of another one: how lists are built row by row. */
void reply_pack_field(struct buffer *out, unsigned field_number, const ProtobufCMessage *message);

/* Fill protobuf structs whose parts live in the arena. `ledger` gives the credits that turn hold
 * time into ledger time. */
Holdfast__V1__TransferOnItsWay *reply_transfer(struct arena *arena, struct bytes id,
                                               const struct transfer_record *transfer,
                                               bool with_lines);
Holdfast__V1__Count *reply_count(struct arena *arena, struct bytes id,
                                 const struct count_record *count);
Holdfast__V1__CountedLine *reply_counted(struct arena *arena, const struct ledger_counted *counted);
Holdfast__V1__WaitingAdjustment *reply_adjustment(struct arena *arena, uint64_t number,
                                                  const struct adjustment_record *adjustment);
Holdfast__V1__Warehouse *reply_warehouse(struct arena *arena, uint32_t number,
                                         const struct warehouse_record *warehouse);
Holdfast__V1__User *reply_user(struct arena *arena, const struct user_record *user);
Holdfast__V1__Stock *reply_stock(struct arena *arena, struct bytes sku, uint32_t warehouse,
                                 const struct stock_record *stock);
/* With a place for each warehouse; a SKU that has none is not found. */
Holdfast__V1__StockSum *reply_stock_sum(struct arena *arena, struct bytes sku,
                                        const struct ledger_stock_sum *sum);
Holdfast__V1__Order *reply_order(struct arena *arena, struct bytes order_id,
                                 const struct order_record *order);
Holdfast__V1__HistoryRow *reply_history(struct arena *arena, const struct history_record *row);
/* The same, and whose it is. */
Holdfast__V1__HistoryRow *reply_change(struct arena *arena, struct bytes sku, uint32_t warehouse,
                                       const struct history_record *row);
/* Is it of an immediate Transfer? Then its record does not tell the warehouse at the other end,
 * which the second one adds. Not while the ledger visits records. */
bool reply_lacks_other_end(const Holdfast__V1__HistoryRow *row);
bool reply_add_other_end(struct ledger *ledger, struct bytes sku, uint32_t warehouse,
                         Holdfast__V1__HistoryRow *row, struct error *error);
Holdfast__V1__StockMovements *reply_sums(struct arena *arena, struct bytes sku, uint32_t warehouse,
                                         const struct ledger_kind_sum kinds[HISTORY_KINDS]);
Holdfast__V1__PastStock *reply_past_stock(struct arena *arena, struct bytes sku, uint32_t warehouse,
                                          const struct ledger_past_stock *stock);
/* The events of a Watch, without their positions. */
Holdfast__V1__WatchEvent *reply_event(struct arena *arena, struct bytes sku, uint32_t warehouse,
                                      const struct history_record *row);
/* SOLD_OUT or BACK_IN_STOCK, for a row that has crossed_zero. */
Holdfast__V1__WatchEvent *reply_crossing(struct arena *arena, struct bytes sku, uint32_t warehouse,
                                         const struct history_record *row);
Holdfast__V1__WatchEvent *reply_expiring(struct arena *arena, struct bytes order_id,
                                         const struct order_record *order);
Holdfast__V1__Line **reply_lines(struct arena *arena, const struct ledger_line *lines,
                                 uint32_t count);
Holdfast__V1__FailedLine **
reply_failed_lines(struct arena *arena, const struct ledger_failed_line *lines, uint32_t count);

#endif
