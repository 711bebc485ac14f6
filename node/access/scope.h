/*
 * scope.h - checks a request against the caller's scope, that is, the SKUs and warehouses that its
 * grants cover. A "need" is a required permission (needs.h), and a "document" is an order,
 * transfer, count or import.
 *
 * Each function sets `error` unless its result is SCOPE_WITHIN. The functions use only a ledger,
 * and do not depend on a running node.
 */
#ifndef NODE_ACCESS_SCOPE_H
#define NODE_ACCESS_SCOPE_H

#include <protobuf-c/protobuf-c.h>

#include "caller.h"
#include "claims.h"
#include "ledger/ledger.h"

enum scope_answer {
    SCOPE_WITHIN,
    SCOPE_OUTSIDE,
    SCOPE_UNAVAILABLE, /* the check is impossible right now, and a retry can succeed */
};

/* The cached result of a successful check of a document. The caller has each permission in `needs`
 * for all of the document's stock levels. */
struct known_document {
    enum claim_subject subject; /* the kind of document */
    uint32_t needs;             /* one bit for each enum access_need */
    size_t id_len;
    uint8_t id[LIMIT_ID_BYTES];
};

/* The state that the commands of one call share. */
struct scope_call {
    const struct caller *caller;
    struct ledger *ledger; /* NULL if the ledger cannot be read right now */
    unsigned ledger_version;
    struct claims claims;     /* may stay zeroed if no other commands are in flight */
    uint32_t records_read;    /* at most LIMIT_SCOPE_RECORDS */
    uint32_t known_warehouse; /* the last warehouse that was found to exist, or 0 */
    uint64_t known_import;    /* a hash of the last import that the caller may add to, or 0 */
    struct known_document known_document; /* the last order or count that was accepted */
};

/* Checks access to a SKU or a SKU prefix, as caller_may_touch does. */
enum scope_answer scope_stock(const struct caller *caller, enum access_need need, struct bytes sku,
                              uint32_t warehouse, struct error *error);
/* These three functions check nothing. Each sets `error` and returns the matching answer.
 * scope_refuse_unknown gives the same message for a missing document and a forbidden one, so
 * that the caller cannot learn whether the document exists. */
enum scope_answer scope_unavailable(struct error *error);
enum scope_answer scope_refuse_unknown(const char *what, struct bytes id, struct error *error);
enum scope_answer scope_refuse_large_batch(struct error *error);

/* Charges the cost of decoding `lines` lines to call->records_read, and refuses the call if that
 * exceeds the limit. The functions below that load a document call this themselves. */
enum scope_answer scope_charge_lines(struct scope_call *call, uint32_t lines, struct error *error);

/* These functions return true if the caller may read the whole document. */
bool scope_shows_order(const struct caller *caller, const struct order_record *order);
bool scope_shows_transfer(const struct caller *caller, const struct transfer_record *transfer);

/* Checks access to every line of an order. A missing order is refused if `must_exist` is set, and
 * is SCOPE_WITHIN otherwise. */
enum scope_answer scope_order(struct scope_call *call, enum access_need need, struct bytes order_id,
                              bool must_exist, struct error *error);
/* Checks access to the warehouses that `command` changes in a transfer. For a receipt or a supplier
 * delivery, that is the destination warehouse. For other commands, it is the source warehouses. For
 * a read, `command` is NULL, and access to either the source or the destination is enough. */
enum scope_answer scope_transfer(struct scope_call *call, enum access_need need,
                                 struct bytes transfer_id, bool closed,
                                 const struct ledger_command *command, struct error *error);
/* Refuses a ShipTransfer whose id belongs to a transfer in transit that the caller could not have
 * shipped. */
enum scope_answer scope_transfer_id(struct scope_call *call, enum access_need need,
                                    const struct ledger_command *command, struct error *error);
/* Checks access to `sku` in the warehouse of a count. If `sku` is empty, checks all SKUs that the
 * count covers. A missing count is refused if `must_exist` is set. */
enum scope_answer scope_count(struct scope_call *call, enum access_need need, struct bytes count_id,
                              struct bytes sku, bool must_exist, struct error *error);
/* Sets *is_within if the caller has access to every SKU of a partial count. Returns false on a
 * storage error. */
[[nodiscard]] bool scope_counted_skus(const struct caller *caller, enum access_need need,
                                      struct ledger *ledger, const struct count_record *count,
                                      bool *is_within, struct error *error);

/* ---- scope_reads.c ---- */

/* Checks a read. Even if a request for a list passes, the rows outside the caller's scope must be
 * filtered from the reply (query_state.scoped_caller). */
enum scope_answer scope_read(const struct caller *caller, struct ledger *ledger,
                             const ProtobufCMessageDescriptor *type, const void *request,
                             struct error *error);

/* ---- scope_commands.c ---- */

/* Authorizes a command whose method requires `need`. If the command has `force`, also checks that
 * the caller may use that flag. For a backdated order command, a return or a Cancel, records in
 * command->lacks_stock_role whether the command is outside the scope of the caller's `stock`
 * role. */
enum scope_answer scope_authorize(struct scope_call *call, enum access_need need,
                                  struct ledger_command *command, struct error *error);
/* Like scope_authorize, for a single command with no others in flight. Leaves the command as is. */
enum scope_answer scope_command(const struct caller *caller, enum access_need need,
                                struct ledger *ledger, const struct ledger_command *command,
                                struct error *error);

/* ---- scope_channels.c ---- */

/* Activates the caller's grants for the sales channel of an order command. Sets *in_channel to a
 * version of the caller in which those grants are in effect (caller_in_channel). Sets *in_channel
 * to NULL if no such grant applies, or if none is needed.
 *
 * The grants do not apply if the command replaces an order outside the channel. *replaces_foreign
 * reports that case. */
enum scope_answer scope_enter_channel(struct scope_call *call, enum access_need need,
                                      const struct ledger_command *command,
                                      struct caller **in_channel, bool *replaces_foreign,
                                      struct error *error);

/* ---- scope_warehouses.c ---- */

/* Keeps an order command from creating a warehouse without permission. Such a command can create a
 * stock level, which also creates the warehouse if it is new. The check passes if the warehouse
 * already exists, or if the caller has the role `stock` for this stock level. */
enum scope_answer scope_existing_warehouse(struct scope_call *call, struct bytes sku,
                                           uint32_t warehouse, struct error *error);

#endif
