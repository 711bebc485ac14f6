/*
 * journal.h - remembers what a memory store held before its latest changes, so that a test can
 * inspect or drop them. There is one journal in a process.
 */
#ifndef TESTS_MODEL_JOURNAL_H
#define TESTS_MODEL_JOURNAL_H

#include "ledger/ledger.h"
#include "memory_store.h"
#include "sequence.h"

struct saved_record {
    enum ledger_kind kind;
    struct buffer key;
    struct buffer value;
    bool existed;
    struct saved_record *earlier;
};

/* Opens a ledger for the sequence, whose writes go to the journal too. Returns NULL on failure. */
struct ledger *journal_open_ledger(struct memory_store *store, const struct sequence *sequence);
const struct saved_record *journal_newest(void);
/* Empties the journal, and keeps the changes or drops them. */
void journal_end(struct memory_store *store, bool keep);

#endif
