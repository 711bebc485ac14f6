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
 *   format 4  a u8 with an embedded format (1 to 3) in its low three bits and flags in the
 *             others, then the fields of the embedded format, then:
 *               if flag 8 is set    allowance.unexplained_since_ms i64
 *               if flag 16 is set   allowance.observed i64
 *               if flag 32 is set   allowance.unexplained, allowance.unexplained_ms i64
 *               if flag 64 is set   allowance.used i64
 *               if flag 128 is set  the extension of `observed` (stock_parts.h)
 *             `allowance` (struct stock_allowance) uses fixed-width numbers for speed. It is set in
 *             nearly every stock level, and is decoded for every order.
 *
 * A request record stores a stock level in one of the first three formats, because replies do not
 * show the members that format 4 adds.
 */
#include "stock_record.h"

#include "record_parts.h"
#include "sparse.h"
#include "stock_parts.h"

/* The members that format 3 adds, each with its maximum. The order is part of the format, so append
 * new members after LOT_NUMBERS. */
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
    X(policy_import[POLICY_BACKORDER_LIMIT], INT64_MAX)                                            \
    X(quota_count, LIMIT_QUOTAS)                                                                   \
    X(quota_remaining, LIMIT_QUANTITY)                                                             \
    X(has_lots, 1)

/* These follow STOCK_NUMBERS in the same table. They are 0 unless has_lots is set. */
#define LOT_NUMBERS(X)                                                                             \
    X(in_lots, LIMIT_QUANTITY)                                                                     \
    X(blocked, LIMIT_QUANTITY)                                                                     \
    X(short_dated, LIMIT_QUANTITY)                                                                 \
    X(min_shelf_life_ms, LIMIT_SHELF_LIFE_MS)                                                      \
    X(shipping_window_ms, LIMIT_SHELF_LIFE_MS)                                                     \
    X(lots_required, 1)

static const struct sparse_number numbers[] = {
#define X(member, maximum) {offsetof(struct stock_record, member), 0, maximum},
    STOCK_NUMBERS(X) LOT_NUMBERS(X)
#undef X
};

/* Format 4. "Signed" refers to FEATURE_SIGNED_STOCK (versions.h), which lets stock go below
 * zero. */
enum { STOCK_FORMAT_SIGNED = 4 };

/* The flags of format 4. */
enum {
    STOCK_SINCE = 8,
    STOCK_OBSERVED = 16,
    STOCK_UNEXPLAINED = 32,
    STOCK_USED = 64,
    STOCK_EXTENSION = 128,
    EMBEDDED_FORMAT_MASK = STOCK_SINCE - 1, /* the mask of the format number */
};

/* The flags of format 2. */
enum { STOCK_RETIRED = 1, STOCK_BACKORDERS = 2, STOCK_COUNTED = 4 };

static bool has_backorders(const struct stock_record *stock)
{
    return (stock->backorder_limit | stock->backordered) != 0;
}

uint8_t stock_fields_format(const struct stock_record *stock)
{
/* Format 3 is needed if any of its members is nonzero. The macro ORs them all together. */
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
    const int64_t values[] = {
        stock->on_hand,    stock->reserved,   stock->low_stock_threshold, (int64_t)stock->version,
        stock->created_ms, stock->updated_ms, (int64_t)stock->last_index};
    write_i64_array(out, values, sizeof values / sizeof *values);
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
            in->failed || stock_fields_format(stock) != format || STOCK_SELLABLE(stock) < 0;
    }
}

static unsigned signed_format_flags(const struct stock_record *stock)
{
    return (stock->allowance.unexplained_since_ms != 0 ? STOCK_SINCE : 0) |
           (stock->allowance.observed != 0 ? STOCK_OBSERVED : 0) |
           (stock->allowance.unexplained != 0 ? STOCK_UNEXPLAINED : 0) |
           (stock->allowance.used != 0 ? STOCK_USED : 0) |
           (observed_has_extension(&stock->observed) ? STOCK_EXTENSION : 0);
}

void stock_record_encode(struct buffer *out, const struct stock_record *stock)
{
    const struct stock_allowance *allowance = &stock->allowance;
    uint8_t format = stock_fields_format(stock);
    unsigned flags = signed_format_flags(stock);
    if (flags != 0) {
        buffer_append(out, (uint8_t[]){STOCK_FORMAT_SIGNED, (uint8_t)(format | flags)}, 2);
    } else {
        write_u8(out, format);
    }
    stock_fields_write(out, format, stock);
    if ((flags & STOCK_SINCE) != 0) {
        write_i64(out, allowance->unexplained_since_ms);
    }
    if ((flags & STOCK_OBSERVED) != 0) {
        write_i64(out, allowance->observed);
    }
    if ((flags & STOCK_UNEXPLAINED) != 0) {
        write_i64_array(out, (int64_t[]){allowance->unexplained, allowance->unexplained_ms}, 2);
    }
    if ((flags & STOCK_USED) != 0) {
        write_i64(out, allowance->used);
    }
    if ((flags & STOCK_EXTENSION) != 0) {
        observed_extension_write(out, &stock->observed);
    }
}

static bool is_positive_quantity(int64_t units)
{
    return units > 0 && units <= LIMIT_QUANTITY;
}

static void read_signed_format(struct reader *in, struct stock_record *stock)
{
    struct stock_allowance *allowance = &stock->allowance;
    /* The low three bits of this byte are the embedded format (1 to 3). The other bits are
     * flags. */
    unsigned flags = read_u8(in);
    uint8_t format = flags & EMBEDDED_FORMAT_MASK;
    flags -= format;
    stock_fields_read(in, format, stock);
    /* The encoder uses format 4 only if there is a flag, and sets a flag only for a nonzero
     * value. Anything else is invalid. */
    bool is_valid = format != 0 && format <= STOCK_FORMAT_OBSERVATIONS && flags != 0;
    if ((flags & STOCK_SINCE) != 0) {
        allowance->unexplained_since_ms = read_time(in);
        is_valid &= allowance->unexplained_since_ms != 0;
    }
    if ((flags & STOCK_OBSERVED) != 0) {
        allowance->observed = read_i64(in);
        is_valid &= is_positive_quantity(allowance->observed);
    }
    if ((flags & STOCK_UNEXPLAINED) != 0) {
        int64_t units = allowance->unexplained = read_i64(in);
        is_valid &= units != 0 && units >= -LIMIT_QUANTITY && units <= LIMIT_QUANTITY;
        allowance->unexplained_ms = read_time(in);
    }
    if ((flags & STOCK_USED) != 0) {
        allowance->used = read_i64(in);
        is_valid &= is_positive_quantity(allowance->used);
    }
    if ((flags & STOCK_EXTENSION) != 0) {
        observed_extension_read(in, &stock->observed);
        is_valid &= observed_has_extension(&stock->observed);
    }
    in->failed |= !is_valid;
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
