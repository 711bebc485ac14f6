/*
 * needs.h - the permission ("need") that each method requires. A node does not start if one of its
 * methods is missing from the table.
 */
#ifndef NODE_ACCESS_NEEDS_H
#define NODE_ACCESS_NEEDS_H

/* The path of the method through which the console uploads a file (tables/table_service.h). */
#define READ_TABLE_PATH "/holdfast.console.Tables/ReadTable"

enum access_need {
    NEED_UNSPECIFIED,  /* the method is not in the table */
    NEED_READ,         /* read stock levels, orders and cluster information */
    NEED_SELL,         /* reserve, deduct and release */
    NEED_STOCK,        /* set, count and move stock */
    NEED_ADMIN,        /* manage settings, users and the cluster */
    NEED_ANY,          /* Execute: each command is checked separately */
    NEED_BACKUP,       /* take backups and read the log */
    NEED_STATUS,       /* list the members */
    NEED_RECORD,       /* set `force` on an order command */
    NEED_AVAILABILITY, /* GetAvailability and Identify */
    NEED_UPLOAD,       /* have a file parsed for the console: an import, or the costs of a report */
    NEED_COUNT
};

/* Returns the need of the method with this path, such as "/holdfast.v1.Ledger/Reserve". */
enum access_need access_need_of(const char *path);
/* Returns true if calls of the method go into the audit log, as admin actions or backups. */
bool access_is_audited(const char *path);
/* Returns the name of a role that satisfies the need, such as "sell". */
const char *access_need_name(enum access_need need);

#endif
