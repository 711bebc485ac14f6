/*
 * audit_imports.c - audits imports. An import has one record of its own, followed by a "level
 * record" for each stock level that it set. All of their keys contain the import's tag, a number
 * that identifies the import.
 *
 * Each import must have its purge row, the index entry that schedules its deletion. Each level
 * record must belong to an existing import and an existing stock level.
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

/* Checks an import's own record or a level record. The import's own record sorts first, so
 * run->import_tag tells check_level which import the following level records must belong to. */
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
    return audit_due_row(run, &row, "the purge row", BYTES_LITERAL("an import"), error);
}

/* Checks a warehouse's list of cutoffs. A cutoff records that an import was declared complete
 * (CompleteImport). That import may have been purged since, so the only check is that the list
 * decodes. cutoffs_record_decode returns the number of cutoffs, or 0 on failure. */
bool audit_cutoffs(struct audit_run *run, struct bytes key, struct bytes value, struct error *)
{
    struct cutoff cutoffs[LIMIT_CUTOFFS];
    struct error why;
    uint32_t warehouse;
    if (!ledger_key_read_warehouse(key, &warehouse)) {
        audit_violation(run, "invalid cutoff key (%zu bytes)", key.len);
    } else if (cutoffs_record_decode(value, cutoffs, &why) == 0) {
        audit_violation(run, "complete feeds of warehouse %" PRIu32 ": %s", warehouse, why.text);
    }
    return true;
}
