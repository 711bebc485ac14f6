/*
 * digest_audit.h - checks that the records of the state still add up to its stored digest.
 *
 * Checksums cannot reveal a record that is missing or out of date, because the files are intact.
 * Neither can the comparison of digests between nodes (digests.h), until a command changes that
 * record. A "mismatch" is damage (damage.h), and is repaired like any other.
 *
 * A background audit reads a frozen view in the thread pool, at a pace that its owner sets. It
 * gives way to a verification, to a state that is being fetched, and to a low disk.
 */
#ifndef NODE_CORE_DIGEST_AUDIT_H
#define NODE_CORE_DIGEST_AUDIT_H

#include <stdatomic.h>

#include "core/pool_work.h"
#include "ledger/ledger.h"

struct core;

struct digest_audit {
    struct pool_work work; /* must be the first member */
    /* Set by the owner. `pace` runs in the pool after `bytes` of records have been read. It may
     * block, but not once is_cancelled is set. `ended` runs on the event loop. */
    void (*pace)(struct digest_audit *audit, size_t bytes);
    void (*ended)(struct digest_audit *audit);

    struct core *core;
    void *view;
    atomic_bool is_cancelled;
    uint64_t applied_index;
    bool ok; /* all records were read; otherwise see `error` */
    struct error error;
    struct ledger_audit result;
};

/* Part of struct core; zero-initialized. */
struct digest_audits {
    struct digest_audit *running; /* or NULL */
    /* A peer has found a mismatch in a copy of this state. Cleared when an audit starts. */
    bool is_requested;
    uint64_t completed;   /* counted since the process started, including verifications */
    int64_t completed_ms; /* Unix time of the last one, or 0 */
};

/* Starts a background audit. Returns false if it cannot run now; `ended` is then not called. */
bool digest_audit_start(struct digest_audit *audit, struct core *core);
/* Makes the running audit, if there is one, end soon. */
void digest_audit_cancel(struct core *core);
/* Cancels the running audit if it has to give way. Called by core_upkeep. */
void digest_audit_upkeep(struct core *core);
/* Counts a complete audit of the current state, and records a mismatch as damage. */
void digest_audit_conclude(struct core *core, const struct ledger_audit *result);

static inline bool digest_audit_matches(const struct ledger_audit *result)
{
    return hash128_equal(result->stored_digest, result->recomputed_digest);
}

#endif
