/*
 * table_service.h - the RPC method with which the web console uploads a table, such as a
 * spreadsheet, and gets its parsed rows back. The method is private to the console and is in no
 * .proto file.
 *
 * The request is a client stream. Its messages are plain bytes, which together are the input of
 * `holdfast --read-table` (cluster/table_reader/table_reader.h). The reply is that program's
 * output. The node passes the input and the output on without parsing them. It does not read or
 * change the ledger.
 *
 * The caller's role and the number of uploads are checked before any of the file is received.
 */
#ifndef NODE_TABLES_TABLE_SERVICE_H
#define NODE_TABLES_TABLE_SERVICE_H

#include "rpc/server.h"

#define TABLE_UPLOADS 2 /* maximum number of concurrent uploads */

/* Set `loop`, and zero the rest. */
struct table_service {
    uv_loop_t *loop;
    struct upload *uploads[TABLE_UPLOADS]; /* NULL if a slot is free */
};

void table_service_begin(void *context, struct rpc_call *call, struct bytes message);
/* Ends the uploads that take too long to arrive. Call it periodically. */
void table_service_upkeep(struct table_service *service);

#endif
