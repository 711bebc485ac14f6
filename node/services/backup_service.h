/*
 * backup_service.h - what a node keeps of the backup that a client copies from it, besides the
 * files (core/backups.h): the part that waits until it may leave.
 */
#ifndef NODE_BACKUP_SERVICE_H
#define NODE_BACKUP_SERVICE_H

#include <uv.h>

struct node;
struct backup_part;

struct backup_service {
    uv_timer_t timer;
    struct backup_part *waiting; /* NULL: none */
};

void backup_service_open(struct node *node);
/* Ends what waits; `closed` when the loop has nothing of it any more. */
void backup_service_close(struct node *node, uv_close_cb closed);

#endif
