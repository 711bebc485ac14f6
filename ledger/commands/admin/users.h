/*
 * users.h - loading users.
 */
#ifndef LEDGER_COMMANDS_ADMIN_USERS_H
#define LEDGER_COMMANDS_ADMIN_USERS_H

#include "state.h"

/* Reads ledger->state.users from the store. */
bool ledger_load_users(struct ledger *ledger, struct error *error);
/* Ledger time was set back, so what nodes have cached about the expiry of tokens is outdated. */
void ledger_note_token_times(struct ledger *ledger);
/* Ledger time has just jumped. Extends the tokens that were valid before by as much. */
void ledger_extend_tokens(struct ledger *ledger, int64_t jump_ms);
/* Returns the slot in the record cache. */
struct user_slot *ledger_load_user(struct ledger *ledger, struct bytes name);

#endif
