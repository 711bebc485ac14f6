/*
 * audit_imports.c - audits imports. Each import must have its purge row. Each level record must
 * belong to an existing import and an existing stock level.
 */
#include <inttypes.h>

#include "audit_run.h"

static void check_level(struct audit_run *run, struct bytes key, struct bytes value)
{
    struct imported_level imported;
    struct error why;
    struct stock_key level;
    int64_t tag;
    if (!ledger_key_read_imported(key, &tag, &level)) {
        audit_violation(run, "invalid import key (%zu bytes)", key.len);
    } else if (!imported_level_decode(value, &imported, &why)) {
        audit_violation(run, "import %" PRIx64 ": %s", (uint64_t)tag, why.text);
    } else if (tag != run->import_tag ||
               !audit_refer_to_level(run, level, (struct level_units){0})) {
        audit_violation(run,
                        "import %" PRIx64 " of " STOCK_KEY_FORMAT
                        ": the import or the stock level is missing",
                        (uint64_t)tag, STOCK_KEY_ARGUMENTS(level));
    }
}

/* An import's own record comes before those of its levels. */
bool audit_import(struct audit_run *run, struct bytes key, struct bytes value, struct error *error)
{
    struct import_record import;
    struct ledger_key row;
    struct error why;
    int64_t tag;
    if (!ledger_key_read_import(key, &tag)) {
        check_level(run, key, value);
        return true;
    }
    run->import_tag = tag;
    if (!import_record_decode(value, &import, &why)) {
        audit_violation(run, "import %" PRIx64 ": %s", (uint64_t)tag, why.text);
        return true;
    }
    run->records_to_purge++;
    ledger_key_purge(&row, import.purge_ms, LEDGER_KIND_IMPORT, key);
    return audit_due_row(run, &row, "the purge row of", BYTES_LITERAL("an import"), error);
}

/* A cutoff may outlive its import, so only the record itself is checked. */
bool audit_cutoffs(struct audit_run *run, struct bytes key, struct bytes value, struct error *error)
{
    struct cutoff cutoffs[LIMIT_CUTOFFS];
    struct error why;
    uint32_t warehouse;
    (void)error;
    if (!ledger_key_read_warehouse(key, &warehouse)) {
        audit_violation(run, "invalid cutoff key (%zu bytes)", key.len);
    } else if (cutoffs_record_decode(value, cutoffs, &why) == 0) {
        audit_violation(run, "complete feeds of warehouse %" PRIu32 ": %s", warehouse, why.text);
    }
    return true;
}
