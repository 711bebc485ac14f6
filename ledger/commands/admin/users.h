/*
 * users.h - loading users, and adjusting the expiry of tokens when ledger time jumps or is set
 * back.
 */
#ifndef LEDGER_COMMANDS_ADMIN_USERS_H
#define LEDGER_COMMANDS_ADMIN_USERS_H

#include "state.h"

/* Reads ledger->state.users from the store. */
[[nodiscard]] bool ledger_load_users(struct ledger *ledger, struct error *error);
/* Makes nodes refresh their cached token expiry times, after ledger time was set back. */
void ledger_invalidate_token_times(struct ledger *ledger);
/* Called after ledger time has jumped forward by jump_ms. Adds jump_ms to the expiry time of each
 * token that was valid before the jump. */
void ledger_extend_tokens(struct ledger *ledger, int64_t jump_ms);
/* Loads a user, and returns the user's slot in the record cache. */
struct user_slot *ledger_load_user(struct ledger *ledger, struct bytes name);

#endif
