/*
 * change_batch.c - see change_batch.h. A batch spans many CHANGES records, because starting a scan
 * costs far more than skipping the few changes of one record.
 */
#include "queries/change_batch.h"

#include <inttypes.h>

#include "base/codec.h"

/* A batch ends with the record in which it reaches either number. */
enum { BATCH_SELECTED = MIN_CHANGES_PER_RECORD, BATCH_SKIPPED = 4096 };

struct selection {
    struct change_batch *batch;
    uint32_t count;
    bool is_full;
    bool failed;
    struct error *error;
};

static void select_change(struct selection *selection, const struct change *change)
{
    struct buffer *out = &selection->batch->selected;
    write_u64(out, change->at.index);
    write_u32(out, change->at.sub);
    write_bytes16(out, change->level.sku);
    write_u32(out, change->level.warehouse);
    selection->count++;
}

bool change_batch_next(struct change_batch *batch, struct change *change)
{
    struct reader *in = &batch->unread;
    if (reader_left(in) == 0) {
        return false;
    }
    change->at.index = read_u64(in);
    change->at.sub = read_u32(in);
    change->level.sku = read_bytes16(in);
    change->level.warehouse = read_u32(in);
    return true;
}

/* Examines a record's changes, which are in log order, and moves batch->at past them. */
static void select_from(struct selection *selection, const struct change *changes, uint32_t count)
{
    struct change_batch *batch = selection->batch;
    for (uint32_t i = 0; i < count; i++) {
        const struct change *change = &changes[batch->newest_first ? count - 1 - i : i];
        selection->is_full = i == count - 1 && (selection->count + 1 >= BATCH_SELECTED ||
                                                batch->skipped >= BATCH_SKIPPED);
        if (selection->is_full || batch->warehouse == 0 ||
            batch->warehouse == change->level.warehouse) {
            select_change(selection, change);
        } else {
            batch->skipped++;
        }
        batch->at = change->at;
        batch->at.sub += batch->newest_first ? 0 : 1;
    }
}

static bool visit_record(void *context, struct bytes, struct bytes value)
{
    struct selection *selection = context;
    struct change_batch *batch = selection->batch;
    struct change_reader reader = change_reader_of(value);
    struct change changes[LIMIT_CHANGES_PER_RECORD + 1];
    uint32_t count = 0;
    while (count <= LIMIT_CHANGES_PER_RECORD && ledger_read_change(&reader, &changes[count])) {
        if (ledger_position_is_before(changes[count].at, batch->at) == batch->newest_first) {
            count++;
        }
    }
    if (!reader_finished(&reader.in)) {
        selection->failed = true;
        return ledger_contradiction(
            selection->error, "the changes near index %" PRIu64 " are damaged", batch->at.index);
    }
    batch->records++;
    select_from(selection, changes, count);
    return !selection->is_full;
}

static bool visit_one_record(void *context, struct bytes key, struct bytes value)
{
    visit_record(context, key, value);
    return false;
}

/* A record's key is the position of its last change. Both directions therefore begin with a
 * forward scan, which finds the record that contains batch->at. */
static bool select_changes(struct ledger *ledger, struct selection *selection)
{
    const struct bytes none = {NULL, 0};
    const struct ledger_store *store = &ledger->store;
    const struct change_batch *batch = selection->batch;
    const struct ledger_position oldest = ledger_oldest_change(ledger);
    const struct ledger_position at =
        ledger_position_is_before(oldest, batch->at) ? batch->at : oldest;
    struct ledger_key start;
    ledger_key_changes(&start, at.index, at.sub);
    if (!store->ops->scan(store->store, LEDGER_KIND_CHANGES, ledger_key_bytes(&start), none,
                          batch->newest_first ? visit_one_record : visit_record, selection,
                          selection->error)) {
        return false;
    }
    /* The newest changes are not in a record yet. */
    if (selection->failed || selection->is_full ||
        !visit_record(selection, none, buffer_bytes(&ledger->changes)) || !batch->newest_first) {
        return true;
    }
    struct ledger_key first;
    ledger_key_changes(&first, oldest.index, oldest.sub);
    return store->ops->scan_back(store->store, LEDGER_KIND_CHANGES, ledger_key_bytes(&first),
                                 ledger_key_bytes(&start), visit_record, selection,
                                 selection->error);
}

bool change_batch_read(struct ledger *ledger, struct change_batch *batch, struct error *error)
{
    struct selection selection = {.batch = batch, .error = error};
    buffer_clear(&batch->selected);
    batch->records = 0;
    batch->skipped = 0;
    bool ok = select_changes(ledger, &selection) && !selection.failed;
    batch->unread = reader_of(buffer_bytes(&batch->selected));
    return ok;
}
