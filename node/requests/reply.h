/*
 * reply.h - converts the ledger's structs to protobuf messages for clients.
 *
 * Ownership: the messages are allocated in the caller's arena, which is reused from reply to reply.
 * Threads: one thread at a time for each arena.
 */
#ifndef NODE_REPLY_H
#define NODE_REPLY_H

#include "base/bytes.h"
#include "decode_arena.h"
#include "holdfast/v1/ledger.pb-c.h"
#include "ledger/ledger.h"

/* Serializes `message` directly onto the end of `out`. */
void reply_pack(struct buffer *out, const ProtobufCMessage *message);
/* Appends `message` as a length-delimited field of an enclosing message. List replies are built row
 * by row in this way. */
void reply_pack_field(struct buffer *out, unsigned field_number, const ProtobufCMessage *message);

/* Each of the following functions builds a protobuf message in `arena`. */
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
/* Builds a SKU's totals, with one StockPlace for each warehouse that has the SKU. The verdict is
 * SKU_NOT_FOUND if no warehouse has it. */
Holdfast__V1__StockSum *reply_stock_sum(struct arena *arena, struct bytes sku,
                                        const struct ledger_stock_sum *sum);
Holdfast__V1__Order *reply_order(struct arena *arena, struct bytes order_id,
                                 const struct order_record *order);
Holdfast__V1__HistoryRow *reply_history(struct arena *arena, const struct history_record *row);
/* Like reply_history, but also sets the SKU and the warehouse. */
Holdfast__V1__HistoryRow *reply_change(struct arena *arena, struct bytes sku, uint32_t warehouse,
                                       const struct history_record *row);
/* An immediate Transfer moves units between two warehouses, but each of its history rows names only
 * one of them. reply_lacks_other_end returns true for such a row, and reply_add_other_end looks up
 * the other warehouse and adds it. The lookup must not be made from a callback while the ledger is
 * iterating over records. */
bool reply_lacks_other_end(const Holdfast__V1__HistoryRow *row);
[[nodiscard]] bool reply_add_other_end(struct ledger *ledger, struct bytes sku, uint32_t warehouse,
                                       Holdfast__V1__HistoryRow *row, struct error *error);
Holdfast__V1__StockMovements *reply_sums(struct arena *arena, struct bytes sku, uint32_t warehouse,
                                         const struct ledger_kind_sum kinds[HISTORY_KINDS]);
Holdfast__V1__PastStock *reply_past_stock(struct arena *arena, struct bytes sku, uint32_t warehouse,
                                          const struct ledger_past_stock *stock);
/* The next three functions build Watch events. The caller sets each event's position. */
Holdfast__V1__WatchEvent *reply_event(struct arena *arena, struct bytes sku, uint32_t warehouse,
                                      const struct history_record *row);
/* Builds the SOLD_OUT or BACK_IN_STOCK event for a row whose crossed_zero flag is set. */
Holdfast__V1__WatchEvent *reply_crossing(struct arena *arena, struct bytes sku, uint32_t warehouse,
                                         const struct history_record *row);
Holdfast__V1__WatchEvent *reply_expiring(struct arena *arena, struct bytes order_id,
                                         const struct order_record *order);
Holdfast__V1__Line **reply_lines(struct arena *arena, const struct ledger_line *lines,
                                 uint32_t count);
Holdfast__V1__FailedLine **
reply_failed_lines(struct arena *arena, const struct ledger_failed_line *lines, uint32_t count);

/* Builds the items of a list of lots (ledger/lot.h), and sets *count to their number. */
Holdfast__V1__LotUnits **reply_lots(struct arena *arena, struct bytes list, size_t *count);

#endif
