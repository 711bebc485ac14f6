/*
 * restored_users.h - lists the users of a restored ledger for the operator to review. A restore
 * undoes all changes made after the restore point, so removed users and revoked tokens can come
 * back.
 */
#ifndef NODE_RESTORED_USERS_H
#define NODE_RESTORED_USERS_H

#include "ledger/ledger.h"

struct restored_users {
    struct buffer lines; /* one line of text per user, with its roles and token ids */
    uint64_t user_count;
    uint64_t token_count;
};

/* Fills `users`, which must be zero-initialized. The caller must free `lines`, even after a
 * failure. */
[[nodiscard]] bool restored_users_list(struct ledger *ledger, struct restored_users *users,
                                       struct error *error);

#endif
