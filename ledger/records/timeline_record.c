/*
 * timeline_record.c - see ledger/timeline.h.
 *
 *   timeline  id u64, predecessor id u64, branch index u64, start index u64
 */
#include "ledger/timeline.h"
#include "records/record_parts.h"

#define TIMELINE_KEY "timeline"

bool ledger_timeline_load(struct ledger_store store, struct ledger_timeline *timeline,
                          struct error *error)
{
    struct bytes value;
    *timeline = (struct ledger_timeline){0};
    enum store_result result =
        store.ops->get(store.store, LEDGER_KIND_META, BYTES_LITERAL(TIMELINE_KEY), &value, error);
    if (result != STORE_FOUND) {
        return result == STORE_ABSENT;
    }
    struct reader in = reader_of(value);
    if (!read_format(&in, TIMELINE_KEY, error)) {
        return false;
    }
    timeline->id = read_u64(&in);
    timeline->predecessor_id = read_u64(&in);
    timeline->branch_index = read_u64(&in);
    timeline->start_index = read_u64(&in);
    return read_end(&in, TIMELINE_KEY, error);
}

bool ledger_timeline_store(struct ledger_store store, const struct ledger_timeline *timeline,
                           struct error *error)
{
    struct buffer value = {0};
    write_u8(&value, RECORD_FORMAT);
    write_u64(&value, timeline->id);
    write_u64(&value, timeline->predecessor_id);
    write_u64(&value, timeline->branch_index);
    write_u64(&value, timeline->start_index);
    bool stored = store.ops->put(store.store, LEDGER_KIND_META, BYTES_LITERAL(TIMELINE_KEY),
                                 buffer_bytes(&value), error);
    buffer_free(&value);
    return stored;
}
