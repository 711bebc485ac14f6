/*
 * derived_id.h - the request ids that the gateway derives from a hash, and that a node recognizes
 * in a return (node/requests/return_ids.h).
 *
 * Released gateways send these ids, and the ledger stores them, so none of this may change.
 */
#ifndef BASE_DERIVED_ID_H
#define BASE_DERIVED_ID_H

#include "base/hash.h"

/* An opaque id is one of these prefixes and a hash. */
#define DERIVED_ID_LONG_EVENT "event:"    /* replaces an event's id that is too long */
#define DERIVED_ID_WAITED     "waited:"   /* an event that has waited for its order */
#define DERIVED_ID_LATE       "late:"     /* an event whose order was reacquired */
#define DERIVED_ID_ROLLBACK   "rollback-" /* a line of RollbackStock */
#define DERIVED_ID_REBACK     (DERIVED_ID_REBACK_OPERATION "-")

/* The id of a call begins with its operation (gateway/job.h). */
#define DERIVED_ID_REBACK_OPERATION "reback"

constexpr size_t DERIVED_ID_DIGITS = 32;

struct derived_id_digits {
    char text[DERIVED_ID_DIGITS + 1];
};

struct derived_id_digits derived_id_digits(struct hash128 hash);
bool derived_id_is_opaque(const char *id);

/* Add a line or a named lot to the hash of a command's content, in any order. */
struct hash128 derived_id_add_line(struct hash128 hash, struct bytes sku, uint32_t warehouse,
                                   int64_t quantity);
struct hash128 derived_id_add_lot(struct hash128 hash, struct bytes lot, struct bytes sku,
                                  uint32_t warehouse, int64_t quantity);

#endif
