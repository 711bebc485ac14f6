/*
 * timeline_record.c - loads and stores the two metadata records that describe a timeline. A
 * timeline is the history of one cluster. A restore or a forced recovery starts a new timeline, and
 * the earlier ones become its ancestors (ledger/timeline.h). The records are:
 *
 *   timeline  id u64, predecessor id u64, branch index u64, start index u64
 *   ancestry  timeline id u64, purpose u8, ancestor count u8, then for each ancestor: id u64,
 *             known_index u64, left_ms i64
 *
 * Older releases do not know the ancestry record. When such a release starts a timeline, it writes
 * only the timeline record. The outdated ancestry record can be recognized by its timeline id.
 */
#include "ledger/timeline.h"
#include "records/record_parts.h"

#define TIMELINE_KEY "timeline"
#define ANCESTRY_KEY "ancestry"

/* Appends an ancestor, or drops it if the list is full. Ancestors are added newest first, so the
 * oldest ones are dropped. */
static void add_ancestor(struct ledger_timeline *timeline, struct ledger_ancestor ancestor)
{
    if (timeline->ancestor_count < TIMELINE_ANCESTORS) {
        timeline->ancestors[timeline->ancestor_count++] = ancestor;
    }
}

/* Loads the purpose and the ancestors. The ancestry record may be missing, or belong to an earlier
 * timeline. In both cases, the direct predecessor is taken from the timeline record. */
static bool load_ancestry(struct ledger_store store, struct ledger_timeline *timeline,
                          struct error *error)
{
    const struct ledger_ancestor predecessor = {timeline->predecessor_id, timeline->branch_index,
                                                0};
    struct bytes value;
    enum store_result result =
        store.ops->get(store.store, LEDGER_KIND_META, BYTES_LITERAL(ANCESTRY_KEY), &value, error);
    if (result != STORE_FOUND) {
        add_ancestor(timeline, predecessor);
        return result == STORE_ABSENT;
    }
    struct reader in = reader_of(value);
    if (!read_format(&in, ANCESTRY_KEY, error)) {
        return false;
    }
    bool is_current = read_u64(&in) == timeline->id;
    uint8_t purpose = read_u8(&in);
    in.failed = in.failed || purpose > TIMELINE_READ_ONLY;
    if (is_current) {
        timeline->purpose = (enum timeline_purpose)purpose;
    } else {
        add_ancestor(timeline, predecessor);
    }
    for (unsigned count = read_u8(&in); count > 0; count--) {
        struct ledger_ancestor ancestor = {.id = read_u64(&in)};
        ancestor.known_index = read_u64(&in);
        ancestor.left_ms = read_i64(&in);
        add_ancestor(timeline, ancestor);
    }
    return read_end(&in, ANCESTRY_KEY, error);
}

static bool store_ancestry(struct ledger_store store, const struct ledger_timeline *timeline,
                           struct error *error)
{
    struct buffer value = {0};
    write_u8(&value, RECORD_FORMAT);
    write_u64(&value, timeline->id);
    write_u8(&value, (uint8_t)timeline->purpose);
    write_u8(&value, (uint8_t)timeline->ancestor_count);
    for (uint32_t i = 0; i < timeline->ancestor_count; i++) {
        write_u64(&value, timeline->ancestors[i].id);
        write_u64(&value, timeline->ancestors[i].known_index);
        write_i64(&value, timeline->ancestors[i].left_ms);
    }
    bool stored = store.ops->put(store.store, LEDGER_KIND_META, BYTES_LITERAL(ANCESTRY_KEY),
                                 buffer_bytes(&value), error);
    buffer_free(&value);
    return stored;
}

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
    return read_end(&in, TIMELINE_KEY, error) && load_ancestry(store, timeline, error);
}

bool ledger_timeline_inherit(struct ledger_store store, struct ledger_ancestor predecessor,
                             struct ledger_timeline *timeline, struct error *error)
{
    struct ledger_timeline previous;
    if (!ledger_timeline_load(store, &previous, error)) {
        return false;
    }
    timeline->ancestor_count = 0;
    add_ancestor(timeline, predecessor);
    for (uint32_t i = 0; i < previous.ancestor_count; i++) {
        add_ancestor(timeline, previous.ancestors[i]);
    }
    return true;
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
    return stored && store_ancestry(store, timeline, error);
}
