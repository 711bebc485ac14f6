/*
 * import_record.c - encodes and decodes the records of imports (record.c has the general rules).
 *
 *   import    flags u8 (1: undone, 2: the undo is done, 4: purging, 8: the undo is approved),
 *             purge i64, restored, skipped u64, next.
 *             If flag 8 is set, approved_undo_index u64 follows.
 *             If flag 16 is set, the losses follow: units, on_hand i64, is_reported u8.
 *   format 2  format 1, then largest_change i64, largest_level
 *
 *   level     `numbers` as sparse numbers (sparse.h)
 *   format 2  format 1, then the extension of `before` (stock_parts.h).
 *             If IMPORTED_REPLACED_RECORD is set, replaced.from (index i64, sub u32) and
 *             replaced.before follow.
 *
 *   cutoffs   for each: as_of, booked i64, sku_prefix, import_id
 *
 * The three record types above are:
 * - import: the state of one import, including the progress of its undo or purge.
 * - level: what an import did to one stock level, and the state before it.
 * - cutoffs: the imports that listed a warehouse's stock completely (commands/stock/cutoffs.h).
 *
 * The text after a type's name describes its format 1. A field without a type of its own has the
 * type of the next field ("restored" is a u64), except for keys, ids and prefixes. Those are byte
 * strings with a u16 length.
 */
#include "key.h"
#include "ledger/record.h"
#include "record_parts.h"
#include "sparse.h"
#include "stock_parts.h"

enum {
    IMPORT_UNDONE = 1,
    IMPORT_DONE = 2,
    IMPORT_PURGING = 4,
    IMPORT_UNDO_APPROVED = 8,
    IMPORT_HAS_LOSSES = 16,
    IMPORT_FLAGS = 31
};

#define EXTENDED_FORMAT 2

void import_record_encode(struct buffer *out, const struct import_record *import)
{
    write_u8(out, import->largest_change != 0 ? EXTENDED_FORMAT : RECORD_FORMAT);
    write_u8(out, (uint8_t)((import->approved_undo_index != 0 ? IMPORT_UNDO_APPROVED : 0) |
                            (import->losses.units != 0 ? IMPORT_HAS_LOSSES : 0) |
                            (import->is_undone ? IMPORT_UNDONE : 0) |
                            (import->undo.done ? IMPORT_DONE : 0) |
                            (import->is_purging ? IMPORT_PURGING : 0)));
    write_i64(out, import->purge_ms);
    write_u64(out, import->undo.restored);
    write_u64(out, import->undo.skipped);
    write_bytes16(out, import->next);
    if (import->approved_undo_index != 0) {
        write_u64(out, import->approved_undo_index);
    }
    if (import->losses.units != 0) {
        write_i64(out, import->losses.units);
        write_i64(out, import->losses.on_hand);
        write_u8(out, import->losses.is_reported);
    }
    if (import->largest_change != 0) {
        write_i64(out, import->largest_change);
        write_bytes16(out, import->largest_level);
    }
}

bool import_record_decode(struct bytes value, struct import_record *import, struct error *error)
{
    struct reader in = reader_of(value);
    *import = (struct import_record){0};
    uint8_t format = read_format_up_to(&in, "import", EXTENDED_FORMAT, error);
    if (format == 0) {
        return false;
    }
    uint8_t flags = read_enum(&in, 0, IMPORT_FLAGS);
    import->is_undone = (flags & IMPORT_UNDONE) != 0;
    import->undo.done = (flags & IMPORT_DONE) != 0;
    import->is_purging = (flags & IMPORT_PURGING) != 0;
    import->purge_ms = read_time(&in);
    import->undo.restored = read_u64(&in);
    import->undo.skipped = read_u64(&in);
    import->next = read_bytes16(&in);
    in.failed = in.failed || import->next.len >= sizeof((struct ledger_key *)0)->data;
    if ((flags & IMPORT_UNDO_APPROVED) != 0) {
        import->approved_undo_index = read_u64(&in);
        in.failed = in.failed || import->approved_undo_index == 0;
    }
    if ((flags & IMPORT_HAS_LOSSES) != 0) {
        struct import_losses *losses = &import->losses;
        losses->units = read_i64(&in);
        losses->on_hand = read_i64(&in);
        losses->is_reported = read_enum(&in, 0, 1) != 0;
        in.failed = in.failed || losses->units <= 0 || losses->units > losses->on_hand ||
                    losses->on_hand > LIMIT_QUANTITY;
    }
    if (format == EXTENDED_FORMAT) {
        struct stock_key level;
        import->largest_change = read_i64(&in);
        import->largest_level = read_bytes16(&in);
        in.failed = in.failed || import->largest_change == 0 ||
                    import->largest_change < -LIMIT_QUANTITY ||
                    import->largest_change > LIMIT_QUANTITY ||
                    !ledger_key_read_stock(import->largest_level, &level);
    }
    return read_end(&in, "import", error);
}

#define NUMBER(member, maximum) {offsetof(struct imported_level, member), 0, maximum}

/* The order is part of the format: append only. */
static const struct sparse_number numbers[] = {
    NUMBER(flags, 2 * IMPORTED_CONFIRMED - 1), /* the maximum has all flags set */
    NUMBER(as_of_ms, LIMIT_TIME_MS),
    {offsetof(struct imported_level, quantity), -LIMIT_QUANTITY, LIMIT_QUANTITY},
    NUMBER(from.index, INT64_MAX),
    NUMBER(from.sub, UINT32_MAX),
    NUMBER(before.time_ms, LIMIT_TIME_MS),
    NUMBER(before.newest_ms, LIMIT_TIME_MS),
    NUMBER(before.basis_ms, LIMIT_TIME_MS),
    NUMBER(before.net_of, NET_OF_ALL),
    NUMBER(before.import, INT64_MAX),
    NUMBER(before.shortfall, LIMIT_QUANTITY),
    NUMBER(before.shortfall_ms, LIMIT_TIME_MS),
    NUMBER(policies[POLICY_LOW_STOCK], LIMIT_QUANTITY),
    NUMBER(policies[POLICY_SAFETY_STOCK], LIMIT_QUANTITY),
    NUMBER(policies[POLICY_BACKORDER_LIMIT], LIMIT_QUANTITY),
    NUMBER(policy_import[POLICY_LOW_STOCK], INT64_MAX),
    NUMBER(policy_import[POLICY_SAFETY_STOCK], INT64_MAX),
    NUMBER(policy_import[POLICY_BACKORDER_LIMIT], INT64_MAX),
    NUMBER(observed_ms, LIMIT_TIME_MS),
};

void imported_level_encode(struct buffer *out, const struct imported_level *level)
{
    bool has_replaced = (level->flags & IMPORTED_REPLACED_RECORD) != 0;
    bool is_extended = has_replaced || observed_has_extension(&level->before);
    write_u8(out, is_extended ? EXTENDED_FORMAT : RECORD_FORMAT);
    sparse_write(out, level, numbers, SPARSE_COUNT(numbers));
    if (is_extended) {
        observed_extension_write(out, &level->before);
    }
    if (has_replaced) {
        write_row_link(out, level->replaced.from);
        observed_write(out, &level->replaced.before);
    }
}

bool imported_level_decode(struct bytes value, struct imported_level *level, struct error *error)
{
    struct reader in = reader_of(value);
    *level = (struct imported_level){0};
    uint8_t format = read_format_up_to(&in, "imported level", EXTENDED_FORMAT, error);
    if (format == 0) {
        return false;
    }
    sparse_read(&in, level, numbers, SPARSE_COUNT(numbers));
    bool has_replaced = (level->flags & IMPORTED_REPLACED_RECORD) != 0;
    if (format == EXTENDED_FORMAT) {
        observed_extension_read(&in, &level->before);
    }
    if (has_replaced) {
        level->replaced.from = read_row_link(&in);
        observed_read(&in, &level->replaced.before);
    }
    bool is_extended = has_replaced || observed_has_extension(&level->before);
    /* The format must be the one that the encoder would choose. */
    in.failed = in.failed || is_extended != (format == EXTENDED_FORMAT);
    return read_end(&in, "imported level", error);
}

void cutoffs_record_encode(struct buffer *out, const struct cutoff *cutoffs, uint32_t count)
{
    write_u8(out, RECORD_FORMAT);
    for (uint32_t i = 0; i < count; i++) {
        write_i64(out, cutoffs[i].as_of_ms);
        write_i64(out, cutoffs[i].booked_ms);
        write_bytes16(out, cutoffs[i].sku_prefix);
        write_bytes16(out, cutoffs[i].import_id);
    }
}

uint32_t cutoffs_record_decode(struct bytes value, struct cutoff cutoffs[LIMIT_CUTOFFS],
                               struct error *error)
{
    struct reader in = reader_of(value);
    uint32_t count = 0;
    if (!read_format(&in, "cutoff", error)) {
        return 0;
    }
    do {
        struct cutoff *cutoff = &cutoffs[count++];
        cutoff->as_of_ms = read_within(&in, LIMIT_TIME_MS);
        cutoff->booked_ms = read_time(&in);
        cutoff->sku_prefix = read_bytes16(&in);
        cutoff->import_id = read_bytes16(&in);
        in.failed =
            in.failed || cutoff->import_id.len == 0 || cutoff->import_id.len > LIMIT_ID_BYTES;
    } while (!in.failed && reader_left(&in) > 0 && count < LIMIT_CUTOFFS);
    return read_end(&in, "cutoff", error) ? count : 0;
}
