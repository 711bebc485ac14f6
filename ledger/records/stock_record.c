/*
 * stock_record.c - encodes and decodes stock records (record.c has the general rules).
 *
 *   format 1  on_hand, reserved, low_stock_threshold i64, version u64, created, updated i64,
 *             last_index u64
 *   format 2  format 1, then safety_stock, incoming i64, flags u8 (1: retired), then:
 *               if flag 4 is set         counted i64, counted_version u64
 *               if flag 2 is set         backorder_limit, backordered i64
 *               if backordered is not 0  waits_index u64, waits_sub u32
 *   format 3  format 2, then the members in STOCK_NUMBERS (encoded as in sparse.h)
 *   format 4  the earlier format that holds the other members u8, plus 128 if there is an
 *             extension; the fields of that format; `allowance_numbers`; and the extension of
 *             `observed` (stock_parts.h), if any
 *
 * A request record stores a stock level in one of the first three formats, because replies show
 * nothing of format 4.
 */
#include "stock_record.h"

#include "record_parts.h"
#include "sparse.h"
#include "stock_parts.h"

/* The members that format 3 adds, each with its maximum. The order is part of the format, so only
 * append. */
#define STOCK_NUMBERS(X)                                                                           \
    X(confirmed, LIMIT_QUANTITY)                                                                   \
    X(damaged, LIMIT_QUANTITY)                                                                     \
    X(inspection, LIMIT_QUANTITY)                                                                  \
    X(observed.time_ms, LIMIT_TIME_MS)                                                             \
    X(observed.newest_ms, LIMIT_TIME_MS)                                                           \
    X(observed.basis_ms, LIMIT_TIME_MS)                                                            \
    X(observed.net_of, NET_OF_ALL)                                                                 \
    X(observed.import, INT64_MAX)                                                                  \
    X(observed.shortfall, LIMIT_QUANTITY)                                                          \
    X(observed.shortfall_ms, LIMIT_TIME_MS)                                                        \
    X(last_dated.index, INT64_MAX)                                                                 \
    X(last_dated.sub, UINT32_MAX)                                                                  \
    X(policy_import[POLICY_LOW_STOCK], INT64_MAX)                                                  \
    X(policy_import[POLICY_SAFETY_STOCK], INT64_MAX)                                               \
    X(policy_import[POLICY_BACKORDER_LIMIT], INT64_MAX)

static const struct sparse_number numbers[] = {
#define X(member, maximum) {offsetof(struct stock_record, member), 0, maximum},
    STOCK_NUMBERS(X)
#undef X
};

static const struct sparse_number allowance_numbers[] = {
    {offsetof(struct stock_allowance, observed), 0, LIMIT_QUANTITY},
    {offsetof(struct stock_allowance, unexplained), -LIMIT_QUANTITY, LIMIT_QUANTITY},
    {offsetof(struct stock_allowance, used), 0, LIMIT_QUANTITY},
    {offsetof(struct stock_allowance, unexplained_ms), 0, LIMIT_TIME_MS},
};

enum { STOCK_FORMAT_SIGNED = 4, STOCK_HAS_EXTENSION = 128 };

/* The flags of format 2. */
enum { STOCK_RETIRED = 1, STOCK_BACKORDERS = 2, STOCK_COUNTED = 4 };

static bool has_backorders(const struct stock_record *stock)
{
    return (stock->backorder_limit | stock->backordered) != 0;
}

uint8_t stock_fields_format(const struct stock_record *stock)
{
#define X(member, maximum) | stock->member
    if ((0 STOCK_NUMBERS(X)) != 0) {
        return STOCK_FORMAT_OBSERVATIONS;
    }
#undef X
    bool fits_format_1 = stock->safety_stock == 0 && stock->incoming == 0 && !stock->retired &&
                         stock->counted_version == 0 && !has_backorders(stock);
    return fits_format_1 ? 1 : STOCK_FORMAT;
}

static void write_format2_fields(struct buffer *out, const struct stock_record *stock)
{
    write_i64(out, stock->safety_stock);
    write_i64(out, stock->incoming);
    write_u8(out, (uint8_t)((stock->retired ? STOCK_RETIRED : 0) |
                            (has_backorders(stock) ? STOCK_BACKORDERS : 0) |
                            (stock->counted_version != 0 ? STOCK_COUNTED : 0)));
    if (stock->counted_version != 0) {
        write_i64(out, stock->counted_ms);
        write_u64(out, stock->counted_version);
    }
    if (has_backorders(stock)) {
        write_i64(out, stock->backorder_limit);
        write_i64(out, stock->backordered);
    }
    if (stock->backordered != 0) {
        write_u64(out, stock->waits_index);
        write_u32(out, stock->waits_sub);
    }
}

void stock_fields_write(struct buffer *out, uint8_t format, const struct stock_record *stock)
{
    write_i64(out, stock->on_hand);
    write_i64(out, stock->reserved);
    write_i64(out, stock->low_stock_threshold);
    write_u64(out, stock->version);
    write_i64(out, stock->created_ms);
    write_i64(out, stock->updated_ms);
    write_u64(out, stock->last_index);
    if (format >= STOCK_FORMAT) {
        write_format2_fields(out, stock);
    }
    if (format == STOCK_FORMAT_OBSERVATIONS) {
        sparse_write(out, stock, numbers, SPARSE_COUNT(numbers));
    }
}

void stock_fields_read(struct reader *in, uint8_t format, struct stock_record *stock)
{
    *stock = (struct stock_record){0};
    stock->on_hand = read_quantity(in);
    stock->reserved = read_quantity(in);
    stock->low_stock_threshold = read_quantity(in);
    stock->version = read_u64(in);
    stock->created_ms = read_time(in);
    stock->updated_ms = read_time(in);
    stock->last_index = read_u64(in);
    if (format >= STOCK_FORMAT) {
        stock->safety_stock = read_quantity(in);
        stock->incoming = read_quantity(in);
        unsigned flags = read_enum(in, 0, STOCK_RETIRED | STOCK_BACKORDERS | STOCK_COUNTED);
        stock->retired = (flags & STOCK_RETIRED) != 0;
        if ((flags & STOCK_COUNTED) != 0) {
            stock->counted_ms = read_time(in);
            stock->counted_version = read_u64(in);
            in->failed = in->failed || stock->counted_version == 0;
        }
        if ((flags & STOCK_BACKORDERS) != 0) {
            stock->backorder_limit = read_quantity(in);
            stock->backordered = read_quantity(in);
            in->failed = in->failed || !has_backorders(stock);
        }
        if (stock->backordered != 0) {
            stock->waits_index = read_u64(in);
            stock->waits_sub = read_u32(in);
        }
    }
    if (format == STOCK_FORMAT_OBSERVATIONS) {
        sparse_read(in, stock, numbers, SPARSE_COUNT(numbers));
        in->failed =
            in->failed || stock_fields_format(stock) != format || stock_sellable(stock) < 0;
    }
}

void stock_record_encode(struct buffer *out, const struct stock_record *stock)
{
    const struct stock_allowance *allowance = &stock->allowance;
    uint8_t format = stock_fields_format(stock);
    bool has_extension = observed_has_extension(&stock->observed);
    if (!has_extension && (allowance->observed | allowance->unexplained | allowance->used) == 0) {
        write_u8(out, format);
        stock_fields_write(out, format, stock);
        return;
    }
    write_u8(out, STOCK_FORMAT_SIGNED);
    write_u8(out, has_extension ? format | STOCK_HAS_EXTENSION : format);
    stock_fields_write(out, format, stock);
    sparse_write(out, allowance, allowance_numbers, SPARSE_COUNT(allowance_numbers));
    if (has_extension) {
        observed_extension_write(out, &stock->observed);
    }
}

static void read_signed_format(struct reader *in, struct stock_record *stock)
{
    const struct stock_allowance *allowance = &stock->allowance;
    uint8_t parts = read_u8(in);
    uint8_t format = parts & (STOCK_HAS_EXTENSION - 1);
    in->failed = in->failed || format == 0 || format > STOCK_FORMAT_OBSERVATIONS;
    stock_fields_read(in, format, stock);
    sparse_read(in, &stock->allowance, allowance_numbers, SPARSE_COUNT(allowance_numbers));
    if ((parts & STOCK_HAS_EXTENSION) != 0) {
        observed_extension_read(in, &stock->observed);
        in->failed = in->failed || !observed_has_extension(&stock->observed);
    } else {
        in->failed =
            in->failed || (allowance->observed | allowance->unexplained | allowance->used) == 0;
    }
}

bool stock_record_decode(struct bytes value, struct stock_record *stock, struct error *error)
{
    struct reader in = reader_of(value);
    uint8_t format = read_format_up_to(&in, "stock", STOCK_FORMAT_SIGNED, error);
    if (format == 0) {
        return false;
    }
    if (format == STOCK_FORMAT_SIGNED) {
        read_signed_format(&in, stock);
    } else {
        stock_fields_read(&in, format, stock);
    }
    return read_end(&in, "stock", error);
}
