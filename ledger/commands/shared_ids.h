/*
 * shared_ids.h - handles collisions, in which several authenticated users choose the same request
 * id (idempotency key) for different commands.
 *
 * The first request with an id is stored under the id itself. A different command that another user
 * sends with the same id is a "secondary request". It has two records of the kind REQUEST:
 *
 *     0xff hash(id) 'u' owner     the result, looked up by user
 *     0xff hash(id) 'f' fields    an alias that names the owner, looked up by the command's fields
 *
 * `owner` is a hash of the user's name, and `fields` is a hash of the command's fields. These keys
 * cannot collide with a request id, because ids are UTF-8 and so never begin with 0xff.
 *
 * The result has a purge row, an index entry that schedules its deletion. That row's key contains
 * the result's key as an id, and an id must not contain NUL. The hashes are therefore written in
 * hexadecimal. The alias has no purge row, and is removed together with the result. Both records
 * may outlive the first request.
 */
#ifndef LEDGER_SHARED_IDS_H
#define LEDGER_SHARED_IDS_H

#include "ledger/record.h"
#include "state.h"

/* Returns the hash that identifies a user as the owner of a request record. It is never 0. */
uint64_t shared_id_owner(struct bytes user);

void shared_id_result_key(struct ledger_key *key, struct bytes request_id, uint64_t owner);

/* The functions below take a key without its kind prefix. */
bool shared_id_is_result(struct bytes key);
bool shared_id_is_alias(struct bytes key);
/* Given the key and record of a result, builds the key of its alias, and vice versa. */
void shared_id_other_key(struct ledger_key *other, struct bytes key,
                         const struct request_record *record);

/* Builds the key of the request that created a pending adjustment. If the user has a secondary
 * request that refers to the adjustment, that request's key is used. Otherwise the key is that of
 * the first request with the id. Returns false on a storage error. */
[[nodiscard]] bool shared_id_find_adjustment(struct ledger_store store, uint64_t number,
                                             const struct adjustment_record *adjustment,
                                             struct ledger_key *key, struct error *error);

/* Checks whether the store contains any secondary requests, so that a ledger without them can skip
 * the lookups. Only the first call scans. Call it before an entry changes anything. */
void ledger_look_for_shared_ids(struct ledger *ledger);
/* Loads the secondary request that has these fields or, failing that, the one that belongs to
 * `owner` (0 for no owner). Returns false if there is none. */
bool ledger_load_shared_request(struct ledger *ledger, struct bytes request_id,
                                struct hash128 fields, uint64_t owner,
                                struct request_record *record);
/* Adds or removes the alias of the result that has this key. Both functions overwrite the scratch
 * buffer ledger->value. */
void ledger_put_alias(struct ledger *ledger, struct bytes key, const struct request_record *result);
void ledger_remove_alias(struct ledger *ledger, struct bytes key,
                         const struct request_record *result);

#endif
