/* version_refusal.h - refuses a request that the cluster's ledger version is too old for. */
#ifndef NODE_VERSION_REFUSAL_H
#define NODE_VERSION_REFUSAL_H

#include "base/error.h"
#include "base/phrases.h"
#include "base/released.h"

/* Returns false. The advice names a version above the previous release's only if the request needs
 * it, because that raise ends the rollback. */
static inline bool version_refuse(struct error *error, const char *request, unsigned since,
                                  unsigned version)
{
    return error_refuse(error, ERROR_PRECONDITION,
                        "this %s " PHRASE_NEEDS_LEDGER_VERSION
                        " %u, but the cluster is at version %u. A new cluster raises its version "
                        "soon after it starts. Otherwise upgrade all nodes, then run: holdfast "
                        "cluster upgrade --to %u",
                        request, since, version,
                        since > RELEASED_LEDGER_VERSION ? since : RELEASED_LEDGER_VERSION);
}

#endif
