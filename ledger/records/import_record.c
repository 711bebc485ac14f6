/*
 * import_record.c - encodes and decodes the records of imports (record.c has the general rules).
 *
 *   import  flags u8 (1: undone, 2: the undo is done, 4: purging), purge i64,
 *           restored, skipped u64, next
 *
 *   level   `numbers` as sparse numbers (sparse.h)
 */
#include "key.h"
#include "ledger/record.h"
#include "record_parts.h"
#include "sparse.h"

enum { IMPORT_UNDONE = 1, IMPORT_DONE = 2, IMPORT_PURGING = 4, IMPORT_FLAGS = 7 };

void import_record_encode(struct buffer *out, const struct import_record *import)
{
    write_u8(out, RECORD_FORMAT);
    write_u8(out, (uint8_t)((import->is_undone ? IMPORT_UNDONE : 0) |
                            (import->undo.done ? IMPORT_DONE : 0) |
                            (import->is_purging ? IMPORT_PURGING : 0)));
    write_i64(out, import->purge_ms);
    write_u64(out, import->undo.restored);
    write_u64(out, import->undo.skipped);
    write_bytes16(out, import->next);
}

bool import_record_decode(struct bytes value, struct import_record *import, struct error *error)
{
    struct reader in = reader_of(value);
    *import = (struct import_record){0};
    if (!read_format(&in, "import", error)) {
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
    return read_end(&in, "import", error);
}

#define NUMBER(member, maximum) {offsetof(struct imported_level, member), 0, maximum}

/* The order is part of the format: append only. */
static const struct sparse_number numbers[] = {
    NUMBER(flags, (IMPORTED_POLICY << STOCK_POLICIES) - 1),
    NUMBER(as_of_ms, LIMIT_TIME_MS),
    NUMBER(quantity, LIMIT_QUANTITY),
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
};

void imported_level_encode(struct buffer *out, const struct imported_level *level)
{
    write_u8(out, RECORD_FORMAT);
    sparse_write(out, level, numbers, SPARSE_COUNT(numbers));
}

bool imported_level_decode(struct bytes value, struct imported_level *level, struct error *error)
{
    struct reader in = reader_of(value);
    *level = (struct imported_level){0};
    if (!read_format(&in, "imported level", error)) {
        return false;
    }
    sparse_read(&in, level, numbers, SPARSE_COUNT(numbers));
    return read_end(&in, "imported level", error);
}
