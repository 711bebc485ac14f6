/*
 * stored_times.h - the codecs of records that contain ledger times. All rules and queries use
 * ledger time, the replicated clock, which can be set back. Records on disk hold "stored time",
 * which never decreases (time_record.h). The codecs convert between the two.
 *
 * These times are not converted:
 * - purge_ms, which is in retention time
 * - times that only a client defines, such as a transfer's expected_ms
 * - order_record.changed and order_record.expires_hold_ms
 * - the informational times of warehouses, items, nodes and settings
 */
#ifndef LEDGER_RECORDS_STORED_TIMES_H
#define LEDGER_RECORDS_STORED_TIMES_H

#include "ledger/lot.h"
#include "ledger/record.h"
#include "ledger/user.h"
#include "records/time_record.h"

[[nodiscard]] bool stored_stock_decode(const struct time_record *times, struct bytes value,
                                       struct stock_record *record, struct error *error);
void stored_stock_encode(const struct time_record *times, struct buffer *out,
                         const struct stock_record *record);
[[nodiscard]] bool stored_history_decode(const struct time_record *times, struct bytes value,
                                         struct history_record *record, struct error *error);
/* See history_record_decode_numbers. */
[[nodiscard]] bool stored_history_decode_numbers(const struct time_record *times,
                                                 struct bytes value, struct history_record *record,
                                                 struct error *error);
void stored_history_encode(const struct time_record *times, struct buffer *out,
                           const struct history_record *record);
[[nodiscard]] bool stored_order_decode(const struct time_record *times, struct bytes value,
                                       struct order_record *record, struct order_lines *line_buffer,
                                       struct error *error);
void stored_order_encode(const struct time_record *times, struct buffer *out,
                         const struct order_record *record);
[[nodiscard]] bool stored_request_decode(const struct time_record *times, struct bytes value,
                                         struct request_record *record,
                                         struct failed_lines *line_buffer, struct error *error);
void stored_request_encode(const struct time_record *times, struct buffer *out,
                           const struct request_record *record);
[[nodiscard]] bool stored_transfer_decode(const struct time_record *times, struct bytes value,
                                          struct transfer_record *record,
                                          struct transfer_lines *line_buffer, struct error *error);
void stored_transfer_encode(const struct time_record *times, struct buffer *out,
                            const struct transfer_record *record);
[[nodiscard]] bool stored_count_decode(const struct time_record *times, struct bytes value,
                                       struct count_record *record, struct error *error);
void stored_count_encode(const struct time_record *times, struct buffer *out,
                         const struct count_record *record);
[[nodiscard]] bool stored_count_line_decode(const struct time_record *times, struct bytes value,
                                            struct count_line *record, struct error *error);
void stored_count_line_encode(const struct time_record *times, struct buffer *out,
                              const struct count_line *record);
[[nodiscard]] bool stored_adjustment_decode(const struct time_record *times, struct bytes value,
                                            struct adjustment_record *record, struct error *error);
void stored_adjustment_encode(const struct time_record *times, struct buffer *out,
                              const struct adjustment_record *record);
[[nodiscard]] bool stored_imported_decode(const struct time_record *times, struct bytes value,
                                          struct imported_level *record, struct error *error);
void stored_imported_encode(const struct time_record *times, struct buffer *out,
                            const struct imported_level *record);
[[nodiscard]] bool stored_user_decode(const struct time_record *times, struct bytes value,
                                      struct user_record *record, struct error *error);
void stored_user_encode(const struct time_record *times, struct buffer *out,
                        const struct user_record *record);

[[nodiscard]] bool stored_lot_decode(const struct time_record *times, struct bytes value,
                                     struct lot_record *record, struct error *error);
void stored_lot_encode(const struct time_record *times, struct buffer *out,
                       const struct lot_record *record);

#endif
