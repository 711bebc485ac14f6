/*
 * scope.h - checks a request against the SKUs and warehouses that the caller's grants cover. Unless
 * the result is SCOPE_WITHIN, each function sets `error`. Private to access/.
 */
#ifndef NODE_ACCESS_SCOPE_H
#define NODE_ACCESS_SCOPE_H

#include <protobuf-c/protobuf-c.h>

#include "caller.h"
#include "ledger/ledger.h"

enum scope_answer {
    SCOPE_WITHIN,
    SCOPE_OUTSIDE,
    SCOPE_UNAVAILABLE, /* the ledger cannot be read right now */
};

/* Checks access to a SKU or a SKU prefix, as caller_may_touch does. */
enum scope_answer scope_stock(const struct caller *caller, enum access_need need, struct bytes sku,
                              uint32_t warehouse, struct error *error);
/* Checks access to every line of an order. A missing order is refused if `must_exist` is set, and
 * is SCOPE_WITHIN otherwise. `must_exist` keeps a command from bypassing the check if the order is
 * created between the check and the command's execution. */
enum scope_answer scope_order(const struct caller *caller, enum access_need need,
                              struct ledger *ledger, struct bytes order_id, bool must_exist,
                              struct error *error);
/* Checks access to the warehouses that `command` changes in a transfer. For a receipt or a supplier
 * delivery, that is the destination warehouse. For other commands, it is the source warehouses. For
 * a read, `command` is NULL, and access to either the source or the destination is enough. */
enum scope_answer scope_transfer(const struct caller *caller, enum access_need need,
                                 struct ledger *ledger, struct bytes transfer_id, bool closed,
                                 const struct ledger_command *command, struct error *error);
/* Checks access to `sku` in the warehouse of a count. If `sku` is empty, checks all SKUs that the
 * count covers. A missing count is refused if `must_exist` is set. */
enum scope_answer scope_count(const struct caller *caller, enum access_need need,
                              struct ledger *ledger, struct bytes count_id, struct bytes sku,
                              bool must_exist, struct error *error);

/* ---- scope_reads.c ---- */

enum scope_answer scope_read(const struct caller *caller, struct ledger *ledger,
                             const ProtobufCMessageDescriptor *type, const void *request,
                             struct error *error);

/* ---- scope_commands.c ---- */

/* Checks a command against the caller's scope. `ledger` is NULL if the ledger cannot be read right
 * now. */
enum scope_answer scope_command(const struct caller *caller, enum access_need need,
                                struct ledger *ledger, const struct ledger_command *command,
                                struct error *error);

#endif
