/*
 * state_audit.h - reads the whole state and checks every invariant of the ledger
 * (ledger_audit_run).
 *
 * An audit runs in the thread pool on a frozen view, so the event loop keeps running. Audits are
 * expensive, so only one runs at a time.
 *
 * An audit can request a log index, so that the results of several nodes are comparable. Its view
 * is then opened right after that entry is applied. An idle leader writes empty entries to reach
 * the index.
 *
 * Every started audit ends with exactly one call of `ended`. If the audit succeeds and at_index was
 * set, its view was at exactly that index.
 */
#ifndef NODE_CORE_STATE_AUDIT_H
#define NODE_CORE_STATE_AUDIT_H

#include "ledger/ledger.h"
#include "pool_work.h"

struct core;

enum audit_refusal {
    AUDIT_BUSY = 1,     /* another audit is active, or the state is about to be replaced */
    AUDIT_INDEX_PASSED, /* the state is already past the requested index */
    AUDIT_ABORTED,      /* timed out waiting for the index, cancelled, or the node is stopping */
    AUDIT_FAILED,       /* the state cannot be read, or the pool refused the job */
};

struct audit {
    struct pool_work work;
    struct core *core;
    void *view;
    uint64_t at_index;      /* log index to audit, set by the caller; 0 for the current state */
    size_t level_set_bytes; /* set by the caller; see struct ledger_audit_options */
    bool ok;                /* if false, `why` and `error` describe the failure */
    enum audit_refusal why;
    struct error error;
    uint64_t applied_index;
    struct ledger_audit result;
    _Atomic uint64_t records_checked;
    void (*ended)(struct audit *audit); /* called on the event loop; frees the audit */
    unsigned upkeeps;                   /* calls of audit_upkeep spent waiting for at_index */
};

/* Starts an audit. The caller sets `ended`, `at_index` and `level_set_bytes`, and this function
 * initializes the rest. Returns false and sets `why` and `error` if the audit cannot start; `ended`
 * is then not called. */
[[nodiscard]] bool audit_start(struct audit *audit, struct core *core, enum audit_refusal *why,
                               struct error *error);
bool audit_is_waiting(const struct audit *audit);
/* Ends the audit now if it is still waiting for its index. A running audit is not affected. */
void audit_cancel(struct audit *audit);
/* Stops auditing for shutdown. A waiting audit ends now, a running one ends soon without a result,
 * and new ones are refused. */
void audits_stop(struct core *core);
/* May be called from any thread. */
bool audits_are_stopped(const struct core *core);

/* ---- for the core ---- */

/* Reports that `index` was just applied, and starts the audit that is waiting for it, if any. */
void audit_applied(struct core *core, uint64_t index);
/* Fails the waiting audit if a snapshot has skipped its index, or if it has timed out. */
void audit_upkeep(struct core *core);
/* Returns true if an idle leader should write an empty entry to reach the waiting audit's index. */
bool audit_wants_entry(const struct core *core, uint64_t last_index);
/* Fails the waiting audit, if there is one, and cancels a background audit (digest_audit.h). */
void audit_abandon(struct core *core);

#endif
