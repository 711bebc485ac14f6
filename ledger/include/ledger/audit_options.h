/* audit_options.h - runs the audit of ledger.h with a memory limit, progress and cancellation. */
#ifndef LEDGER_AUDIT_OPTIONS_H
#define LEDGER_AUDIT_OPTIONS_H

#include "ledger/ledger.h"

struct ledger_audit_options {
    /* The memory limit for the audit's cache of which stock levels exist, at 10 bytes per level. If
     * a record refers to a level that did not fit in the cache, the audit reads the store
     * instead. */
    size_t level_set_bytes;
    const atomic_bool *stop;           /* cancels the audit when set; may be NULL */
    _Atomic uint64_t *records_checked; /* incremented as the audit proceeds; may be NULL */
    /* Only recomputes the digest, in a single sequential read with little memory. Of the result,
     * only the two digests are meaningful. */
    bool is_digest_only;
    /* Called after each page of records, with its size. May block, and may be NULL. */
    void (*pace)(void *context, size_t bytes);
    void *context;
};

[[nodiscard]] bool ledger_audit_run_with(struct ledger_store store,
                                         const struct ledger_audit_options *options,
                                         struct ledger_audit *audit, struct error *error);

#endif
