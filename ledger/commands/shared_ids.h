/*
 * shared_ids.h - request ids that several authenticated users use for different commands.
 *
 * The first request under an id is stored under the id itself. A different command of another user
 * is a further request, and has two records of the kind REQUEST:
 *
 *     0xff hash(id) 'u' owner     its result; found by that user, whatever the command
 *     0xff hash(id) 'f' fields    an alias with the owner; found by the command, whoever sends it
 *
 * Hashes are written in hexadecimal, because the id in a purge row has no NUL. Ids are UTF-8, so
 * none begins with 0xff. The alias has no purge row: it is removed together with the result. Both
 * may outlive the first request.
 */
#ifndef LEDGER_SHARED_IDS_H
#define LEDGER_SHARED_IDS_H

#include "ledger/record.h"
#include "state.h"

/* Returns the owner that a user's requests have in their records; never 0. */
uint64_t shared_id_owner(struct bytes user);

void shared_id_result_key(struct ledger_key *key, struct bytes request_id, uint64_t owner);

/* The functions below take a key without its kind. */
bool shared_id_is_result(struct bytes key);
bool shared_id_is_alias(struct bytes key);
/* Makes the key of a result's alias, or of an alias's result, from a key and its record. */
void shared_id_other_key(struct ledger_key *other, struct bytes key,
                         const struct request_record *record);

/* Makes the key of the request that asked for a pending adjustment: its user's further request if
 * that is the one, else the first request under the id. Returns false if the store fails. */
bool shared_id_find_adjustment(struct ledger_store store, uint64_t number,
                               const struct adjustment_record *adjustment, struct ledger_key *key,
                               struct error *error);

/* Finds out, once, whether the state has further requests. Call before an entry changes anything.
 * A ledger that has none is spared their look-ups. */
void ledger_look_for_shared_ids(struct ledger *ledger);
/* Loads the further request that has these fields, or else the one of this owner (0: none). Returns
 * whether there is one. */
bool ledger_load_shared_request(struct ledger *ledger, struct bytes request_id,
                                struct hash128 fields, uint64_t owner,
                                struct request_record *record);
/* Adds or removes the alias of the result that has this key. Both use ledger->value. */
void ledger_put_alias(struct ledger *ledger, struct bytes key, const struct request_record *result);
void ledger_remove_alias(struct ledger *ledger, struct bytes key,
                         const struct request_record *result);

#endif
