/*
 * needs.h - what a caller must be allowed for each method: one row a method, and no node starts
 * with a method that has none.
 */
#ifndef NODE_ACCESS_NEEDS_H
#define NODE_ACCESS_NEEDS_H

#include <stdbool.h>

enum access_need {
    NEED_UNSAID, /* there is no row */
    NEED_READ,   /* look at stocks, orders and the cluster */
    NEED_SELL,   /* reserve, deduct, release */
    NEED_STOCK,  /* set, count and move stocks */
    NEED_ADMIN,  /* settings, users, the cluster */
    NEED_ANY,    /* Execute: what each of its commands needs */
    NEED_BACKUP, /* take backups and read the log */
    NEED_STATUS, /* see the members: every role may */
    NEED_COUNT
};

/* By the method's path: "/holdfast.v1.Ledger/Reserve". */
enum access_need access_need_of(const char *path);
/* Is a call of it an act of an admin, or a backup, to be told in the audit log? */
bool access_is_act(const char *path);
/* "sell", as a role is called that has it. */
const char *access_need_name(enum access_need need);

#endif
