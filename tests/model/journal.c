/*
 * journal.c - see journal.h.
 */
#include "journal.h"

#include <stdlib.h>

static struct saved_record *saved;
static const struct store_ops *memory_ops;

static void save(void *store, enum ledger_kind kind, struct bytes key)
{
    struct saved_record *record = memory_zalloc(sizeof *record);
    struct bytes value;
    record->kind = kind;
    buffer_append_bytes(&record->key, key);
    record->existed = memory_store_peek(store, kind, key, &value);
    if (record->existed) {
        buffer_append_bytes(&record->value, value);
    }
    record->earlier = saved;
    saved = record;
}

static bool save_and_put(void *store, enum ledger_kind kind, struct bytes key, struct bytes value,
                         struct error *error)
{
    save(store, kind, key);
    return memory_ops->put(store, kind, key, value, error);
}

static bool save_and_remove(void *store, enum ledger_kind kind, struct bytes key,
                            struct error *error)
{
    save(store, kind, key);
    return memory_ops->remove(store, kind, key, error);
}

void journal_end(struct memory_store *store, bool keep)
{
    while (saved != NULL) {
        struct saved_record *record = saved;
        struct bytes value = buffer_bytes(&record->value);
        if (!keep) {
            memory_store_set(store, record->kind, buffer_bytes(&record->key),
                             record->existed ? &value : NULL);
        }
        saved = record->earlier;
        buffer_free(&record->key);
        buffer_free(&record->value);
        free(record);
    }
}

const struct saved_record *journal_newest(void)
{
    return saved;
}

struct ledger *journal_open_ledger(struct memory_store *store, const struct sequence *sequence)
{
    static struct store_ops ops;
    struct ledger_store journaled = memory_store_interface(store);
    struct error error;
    memory_ops = journaled.ops;
    ops = *memory_ops;
    ops.put = save_and_put;
    ops.remove = save_and_remove;
    journaled.ops = &ops;
    struct ledger *ledger = ledger_open_knowing(journaled, SEQUENCE_VERSION_KNOWN, &error);
    if (ledger != NULL && sequence->entry_lines != 0) {
        ledger_bound_entries(ledger, sequence->entry_lines);
    }
    return ledger;
}
