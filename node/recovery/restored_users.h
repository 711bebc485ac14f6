/*
 * restored_users.h - lists who can use a restored ledger. A user who was removed after the restore
 * point is back, and a token that was revoked after it is valid again.
 */
#ifndef NODE_RESTORED_USERS_H
#define NODE_RESTORED_USERS_H

#include "ledger/ledger.h"

struct restored_users {
    struct buffer lines; /* one for each user: its roles and the ids of its tokens */
    uint64_t user_count;
    uint64_t token_count;
};

/* Fills a zero-initialized struct. The caller frees `lines`, also after a failure. */
bool restored_users_list(struct ledger *ledger, struct restored_users *users, struct error *error);

#endif
