/*
 * table_service.h - the method through which the console has a file read. It is private to the
 * console and is in no .proto file.
 *
 * The request is a client stream. Its messages are plain bytes, which together are the input of
 * `holdfast --read-table` (cluster/table_reader/table_reader.h). The reply is that program's
 * output. The node looks into neither, and the ledger is neither read nor changed.
 *
 * The caller's role and the number of uploads are checked before any of the file is received.
 */
#ifndef NODE_TABLES_TABLE_SERVICE_H
#define NODE_TABLES_TABLE_SERVICE_H

#include "rpc/server.h"

#define TABLE_UPLOADS 2 /* at the same time */

/* Set `loop`, and zero the rest. */
struct table_service {
    uv_loop_t *loop;
    struct upload *uploads[TABLE_UPLOADS]; /* NULL if a slot is free */
};

void table_service_begin(void *context, struct rpc_call *call, struct bytes message);
/* Ends the uploads that take too long to arrive. Call it periodically. */
void table_service_upkeep(struct table_service *service);

#endif
