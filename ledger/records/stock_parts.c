/*
 * stock_parts.c - encodes and decodes the parts that several record types share. See stock_parts.h.
 *
 * struct stock_observed describes the latest reports of a stock level's quantity, such as physical
 * counts. Its "extension" consists of the members that ledger version 5 added. struct departure
 * describes when the units of an order line or transfer line left their stock level.
 *
 * Each table below lists members of a struct as {offset, minimum, maximum} (sparse.h).
 */
#include "stock_parts.h"

#include "ledger/lot.h"
#include "sparse.h"

#define X(member, minimum, maximum) {offsetof(struct stock_observed, member), minimum, maximum},
static const struct sparse_number observed_numbers[] = {OBSERVED_NUMBERS(X)};
static const struct sparse_number extension_numbers[] = {OBSERVED_EXTENSION_NUMBERS(X)};
#undef X

void observed_extension_write(struct buffer *out, const struct stock_observed *observed)
{
    sparse_write(out, observed, extension_numbers, SPARSE_COUNT(extension_numbers));
}

void observed_extension_read(struct reader *in, struct stock_observed *observed)
{
    sparse_read(in, observed, extension_numbers, SPARSE_COUNT(extension_numbers));
}

void observed_write(struct buffer *out, const struct stock_observed *observed)
{
    sparse_write(out, observed, observed_numbers, SPARSE_COUNT(observed_numbers));
    observed_extension_write(out, observed);
}

void observed_read(struct reader *in, struct stock_observed *observed)
{
    sparse_read(in, observed, observed_numbers, SPARSE_COUNT(observed_numbers));
    observed_extension_read(in, observed);
}

static const struct sparse_number departure_numbers[] = {
    {offsetof(struct departure, first_ms), 0, LIMIT_DUE_MS},
    {offsetof(struct departure, last_ms), 0, LIMIT_DUE_MS},
    {offsetof(struct departure, unmatched), 0, LIMIT_QUANTITY},
    {offsetof(struct departure, owed), 0, LIMIT_QUANTITY},
    {offsetof(struct departure, owed_ms), 0, LIMIT_DUE_MS},
    {offsetof(struct departure, owed_last), 0, LIMIT_QUANTITY},
    {offsetof(struct departure, marked), 0, LIMIT_QUANTITY},
    {offsetof(struct departure, has_unlisted_lots), 0, 1},
};

void departure_write(struct buffer *out, const struct departure *departure)
{
    sparse_write(out, departure, departure_numbers, SPARSE_COUNT(departure_numbers));
}

struct departure departure_read(struct reader *in)
{
    struct departure departure = {0};
    sparse_read(in, &departure, departure_numbers, SPARSE_COUNT(departure_numbers));
    in->failed =
        in->failed || departure.owed > departure.unmatched || departure.owed_last > departure.owed;
    return departure;
}

struct bytes read_lot_list(struct reader *in)
{
    struct bytes list = read_bytes16(in);
    in->failed = in->failed || !lot_list_is_valid(list);
    return list;
}
