/*
 * registrations.h - tracks the incarnations that are registered in the log but not yet applied to
 * the state.
 *
 * An incarnation is a number that identifies a node's data directory. A registration is a command
 * that binds an incarnation to a node id.
 *
 * The state lags behind the log after a crash, and until a leader announces the commit index. A
 * node must know who may vote even then. Otherwise it could accept messages from a member that has
 * lost its directory, and the two could elect a leader that lacks acknowledged entries (rule 0 in
 * docs/internals/replication.md).
 *
 * It is safe to trust a registration that never commits. At worst, a peer is refused until that
 * entry is overwritten.
 *
 * A registration is tracked from the time its entry is queued for writing, at least until the entry
 * is overwritten or applied.
 *
 * All functions run on the event loop. The size of the log bounds the list. A leader proposes one
 * registration for each node id. It proposes another only if the first was not executed.
 */
#ifndef NODE_REGISTRATIONS_H
#define NODE_REGISTRATIONS_H

#include "base/limits.h"
#include "ledger/command.h"

struct registration {
    uint64_t node_id;
    uint64_t incarnation;
    uint64_t index; /* index of the log entry with the registration */
};

/* A zero-initialized list is empty. */
struct registrations {
    struct registration *items;
    size_t count;
    size_t capacity;
    struct ledger_command_lines lines; /* buffer for decoding */
};
/* Frees the memory, and leaves an empty list. */
void registrations_free(struct registrations *registrations);

/* Records the registrations in a command entry. Call it in log order. An entry that cannot be
 * decoded is skipped; if it is ever committed, applying it stops the node. */
void registrations_note(struct registrations *registrations, uint64_t index, struct bytes entry);
/* Discards the registrations at `index` and later, because their entries were overwritten. */
void registrations_truncate(struct registrations *registrations, uint64_t index);
/* Returns the incarnation from the node's first registration after `applied_index`, or 0 if there
 * is none. */
uint64_t registrations_find(const struct registrations *registrations, uint64_t node_id,
                            uint64_t applied_index);

#endif
