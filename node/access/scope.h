/*
 * scope.h - whether a caller may touch what is named, and the words if not. Private to access/.
 */
#ifndef NODE_ACCESS_SCOPE_H
#define NODE_ACCESS_SCOPE_H

#include <protobuf-c/protobuf-c.h>

#include "caller.h"
#include "ledger/ledger.h"

/* Why something is refused that has nothing to do with who calls: the ledger can't be asked. */
enum scope_answer {
    SCOPE_WITHIN,
    SCOPE_OUTSIDE,
    SCOPE_UNKNOWN_YET, /* what the command means can't be looked up just now */
};

/* A SKU, or all that begin so: see caller_may_touch. */
enum scope_answer scope_stock(const struct caller *caller, enum access_need need, struct bytes sku,
                              uint32_t warehouse, struct error *error);
/* All that an order has lines of. One that is not there is SCOPE_WITHIN, unless it must be: a
 * command on one that comes in this moment must not go round the question. */
enum scope_answer scope_order(const struct caller *caller, enum access_need need,
                              struct ledger *ledger, struct bytes order_id, bool must_be,
                              struct error *error);
/* The end of a transfer that `command` changes: the destination for a receipt, otherwise the
 * sources. A read, for which `command` is NULL, needs either end. */
enum scope_answer scope_transfer(const struct caller *caller, enum access_need need,
                                 struct ledger *ledger, struct bytes transfer_id, bool closed,
                                 const struct ledger_command *command, struct error *error);
/* This SKU in a count's warehouse; without a SKU, all that the count covers. */
enum scope_answer scope_count(const struct caller *caller, enum access_need need,
                              struct ledger *ledger, struct bytes count_id, struct bytes sku,
                              bool must_be, struct error *error);

/* ---- scope_reads.c ---- */

enum scope_answer scope_read(const struct caller *caller, struct ledger *ledger,
                             const ProtobufCMessageDescriptor *type, const void *request,
                             struct error *error);

/* ---- scope_commands.c ---- */

/* The ledger NULL: it is busy. */
enum scope_answer scope_command(const struct caller *caller, enum access_need need,
                                struct ledger *ledger, const struct ledger_command *command,
                                struct error *error);

#endif
