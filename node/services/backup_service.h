/*
 * backup_service.h - the RPC handlers through which a client copies a backup from this node. The
 * backup's files are managed by core/snapshot/backups.h.
 */
#ifndef NODE_BACKUP_SERVICE_H
#define NODE_BACKUP_SERVICE_H

#include "requests/requests.h"
#include "token_bucket.h"

struct backup_service {
    struct requests *requests;
    struct token_bucket *bucket; /* rate limit, shared with snapshot transfers to peers */
    uv_timer_t timer;
    /* The ReadBackup calls in progress, oldest first. Only the first one is being read, or is
     * waiting for the rate limit. */
    struct backup_part *parts[LIMIT_CHECKPOINT_WINDOW];
    size_t part_count;
    int64_t finished_ms; /* Unix time of the last complete backup; 0 if none */
    struct hash128 finished_id;
    int64_t verified_ms; /* finished_ms of the last backup that passed verification */
};

void backup_service_begin(void *context, struct rpc_call *call, struct bytes message);
void backup_service_read(void *context, struct rpc_call *call, struct bytes message);
void backup_service_finish(void *context, struct rpc_call *call, struct bytes message);
/* Fails the ReadBackup calls in progress, except one whose part is being read. The service's owner
 * initializes and closes the timer. */
void backup_service_abandon(struct backup_service *service);

#endif
