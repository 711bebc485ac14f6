/*
 * entry.h - a reference-counted log entry. The log writer, the network and the state machine share
 * its data instead of copying it.
 *
 * Threads: the reference count is atomic. An entry is immutable once it has an index.
 */
#ifndef RAFT_ENTRY_H
#define RAFT_ENTRY_H

#include "base/bytes.h"

enum entry_type {
    ENTRY_COMMAND = 1, /* a ledger entry, opaque to Raft */
    ENTRY_BARRIER = 2, /* libraft's own no-op, with nothing to apply */
    ENTRY_CHANGE = 3,  /* a cluster configuration, in libraft's encoding */
};

struct entry {
    uint64_t index; /* 0 until the entry is submitted */
    uint64_t term;
    enum entry_type type;
    struct bytes data;
};

/* Creates an entry with one reference. entry_new_take takes ownership of the buffer's memory and
 * leaves the buffer empty. entry_new_copy copies the data. */
struct entry *entry_new_take(enum entry_type type, struct buffer *data);
struct entry *entry_new_copy(uint64_t index, uint64_t term, enum entry_type type,
                             struct bytes data);
struct entry *entry_reference(struct entry *entry);
void entry_release(struct entry *entry); /* accepts NULL */

#endif
