/*
 * stock_parts.h - the encodings of struct stock_observed and struct departure, each of which is a
 * part of several record types. Both are stored as lists of integers that omit zeros (sparse.h).
 */
#ifndef LEDGER_STOCK_PARTS_H
#define LEDGER_STOCK_PARTS_H

#include "base/codec.h"
#include "ledger/record.h"

/* The members of struct stock_observed that exist in ledger version 4. The order of the members
 * is part of the format, so only append to this list and to the next one. */
#define OBSERVED_NUMBERS(X)                                                                        \
    X(time_ms, 0, LIMIT_TIME_MS)                                                                   \
    X(newest_ms, 0, LIMIT_TIME_MS)                                                                 \
    X(basis_ms, 0, LIMIT_TIME_MS)                                                                  \
    X(net_of, 0, NET_OF_ALL)                                                                       \
    X(import, 0, INT64_MAX) X(shortfall, 0, LIMIT_QUANTITY) X(shortfall_ms, 0, LIMIT_TIME_MS)

/* The "extension": the members from ledger version 5 on. As above, each entry is X(member,
 * minimum, maximum). */
#define OBSERVED_EXTENSION_NUMBERS(X)                                                              \
    X(orders_until_ms, 0, LIMIT_TIME_MS)                                                           \
    X(stale_ms, 0, LIMIT_TIME_MS)                                                                  \
    X(skipped_ms, 0, LIMIT_TIME_MS)                                                                \
    X(assumed_ms, 0, LIMIT_TIME_MS)                                                                \
    X(restorable_marks, 0, LIMIT_QUANTITY)                                                         \
    STOCK_MARKS(OBSERVED_MARK_NUMBERS, X)                                                          \
    X(lots_ms, 0, LIMIT_TIME_MS)                                                                   \
    X(lots_counted_ms, 0, LIMIT_TIME_MS)                                                           \
    X(lossy_lot_observations, 0, LIMIT_EXPECTED)                                                   \
    X(lots_booked_ms, 0, LIMIT_TIME_MS)                                                            \
    X(shortfall_offset_ms, 0, LIMIT_TIME_MS)                                                       \
    X(unnamed_units, 0, LIMIT_QUANTITY)                                                            \
    X(omitted_units, 0, LIMIT_QUANTITY)                                                            \
    X(overlap_units, 0, LIMIT_QUANTITY)                                                            \
    X(min_shelf_life_ms, 0, LIMIT_SHELF_LIFE_MS) X(last_count_ms, 0, LIMIT_TIME_MS)
#define OBSERVED_MARK_NUMBERS(name, X)                                                             \
    X(marks[STOCK_MARK_##name].hidden, -LIMIT_QUANTITY, LIMIT_QUANTITY)                            \
    X(marks[STOCK_MARK_##name].assumed, -LIMIT_QUANTITY, LIMIT_QUANTITY)                           \
    X(marks[STOCK_MARK_##name].stated_ms, 0, LIMIT_TIME_MS)

/* Returns true if any member of the extension is nonzero. The macro ORs them all together. */
static inline bool observed_has_extension(const struct stock_observed *observed)
{
#define X(member, minimum, maximum) | observed->member
    return (0 OBSERVED_EXTENSION_NUMBERS(X)) != 0;
#undef X
}

void observed_extension_write(struct buffer *out, const struct stock_observed *observed);
void observed_extension_read(struct reader *in, struct stock_observed *observed);
/* These two functions write and read all members, including the extension. */
void observed_write(struct buffer *out, const struct stock_observed *observed);
void observed_read(struct reader *in, struct stock_observed *observed);

void departure_write(struct buffer *out, const struct departure *departure);
struct departure departure_read(struct reader *in);

/* Reads and validates a list of lots (ledger/lot.h) that write_bytes16 wrote. */
struct bytes read_lot_list(struct reader *in);

#endif
