/*
 * backup_service.h - what a node keeps of the backup that a client copies from it, besides the
 * files (core/backups.h): the part that waits until it may leave.
 */
#ifndef NODE_BACKUP_SERVICE_H
#define NODE_BACKUP_SERVICE_H

#include "requests/requests.h"
#include "token_bucket.h"

struct backup_service {
    struct requests *requests;
    struct token_bucket *bucket; /* shared with the snapshots for other nodes */
    uv_timer_t timer;
    struct backup_part *waiting; /* NULL: none */
    int64_t finished_ms;         /* Unix time of the last complete backup; 0: none */
};

void backup_service_begin(void *context, struct rpc_call *call, struct bytes message);
void backup_service_read(void *context, struct rpc_call *call, struct bytes message);
void backup_service_finish(void *context, struct rpc_call *call, struct bytes message);
/* Fails the part that waits. The owner initializes and closes the timer. */
void backup_service_abandon(struct backup_service *service);

#endif
