/*
 * users.h - loading users.
 */
#ifndef LEDGER_COMMANDS_ADMIN_USERS_H
#define LEDGER_COMMANDS_ADMIN_USERS_H

#include "state.h"

/* Reads ledger->users from the store. */
bool ledger_load_users(struct ledger *ledger, struct error *error);
/* The slot is reused by the next call. */
struct user_slot *ledger_load_user(struct ledger *ledger, struct bytes name);

#endif
