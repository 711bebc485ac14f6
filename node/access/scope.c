/*
 * scope.c - checks access to a stock level, or to the stock levels in an order, a transfer or a
 * count (a stocktake). Orders, transfers and counts are called "documents". A "need" is a required
 * permission.
 *
 * Records are read from this node's current state. If a read fails, the result is
 * SCOPE_UNAVAILABLE, and handling the failure is left to the other readers of the state.
 */
#include "scope.h"

#include <stdio.h>
#include <string.h>

/* Decoding this many lines of one record costs about as much as reading another record. */
enum { LINES_PER_RECORD = 16 };

static enum scope_answer refuse(const struct caller *caller, enum access_need need,
                                const char *what, struct error *error)
{
    struct buffer grants_text = {0};
    caller_describe(caller, &grants_text);
    error_set(error, "%s requires the role %s, but '%.100s' has: %.*s", what,
              need == NEED_RECORD ? "record or stock" : access_need_name(need), caller->name,
              bytes_shown_len(buffer_bytes(&grants_text), 200), (const char *)grants_text.data);
    buffer_free(&grants_text);
    return SCOPE_OUTSIDE;
}

enum scope_answer scope_stock(const struct caller *caller, enum access_need need, struct bytes sku,
                              uint32_t warehouse, struct error *error)
{
    char what[200];
    char where[40] = "";
    if (caller_may_touch(caller, need, sku, warehouse)) {
        return SCOPE_WITHIN;
    }
    if (warehouse != 0) {
        snprintf(where, sizeof where, " in warehouse %u", warehouse);
    }
    if (sku.len == 0) {
        snprintf(what, sizeof what, "access to all SKUs%s", where);
    } else {
        snprintf(what, sizeof what, "'%.*s'%s", bytes_shown_len(sku, 100), (const char *)sku.data,
                 warehouse != 0 ? where : " in every warehouse");
    }
    return refuse(caller, need, what, error);
}

enum scope_answer scope_unavailable(struct error *error)
{
    error_set(error, "this node cannot check the command's permissions right now; nothing was "
                     "executed, try again");
    return SCOPE_UNAVAILABLE;
}

enum scope_answer scope_refuse_unknown(const char *what, struct bytes id, struct error *error)
{
    error_set(error,
              "%s '%.*s' does not exist or has lines that you are not allowed to access. If your "
              "role is limited to some SKUs or warehouses, specify the lines",
              what, bytes_shown_len(id, 100), (const char *)id.data);
    return SCOPE_OUTSIDE;
}

enum scope_answer scope_refuse_large_batch(struct error *error)
{
    error_set(error, "the batch refers to too many lines of orders, transfers or counts to check "
                     "them against your scope; nothing was executed, send smaller batches");
    return SCOPE_OUTSIDE;
}

/* Counts `records` against the number of records that the checks of one call may read. Refuses the
 * call if that limit is exceeded. */
static enum scope_answer charge_records(struct scope_call *call, uint32_t records,
                                        struct error *error)
{
    if (records > LIMIT_SCOPE_RECORDS - call->records_read) {
        call->records_read = LIMIT_SCOPE_RECORDS;
        return scope_refuse_large_batch(error);
    }
    call->records_read += records;
    return SCOPE_WITHIN;
}

enum scope_answer scope_charge_lines(struct scope_call *call, uint32_t lines, struct error *error)
{
    return charge_records(call, lines / LINES_PER_RECORD, error);
}

/* Returns the bit set of the needs that this call has already verified for the document. The call
 * caches only the last document that passed a check, so the result is 0 for any other document.
 * Caching is safe because the ledger does not change between the checks of one call. */
static uint32_t verified_needs(const struct scope_call *call, enum claim_subject subject,
                               struct bytes id)
{
    const struct known_document *known = &call->known_document;
    bool is_same = known->subject == subject && bytes_equal(id, bytes_of(known->id, known->id_len));
    return is_same ? known->needs : 0;
}

static bool is_verified(const struct scope_call *call, enum claim_subject subject, struct bytes id,
                        enum access_need need)
{
    return (verified_needs(call, subject, id) & (1U << need)) != 0;
}

static void remember_verified(struct scope_call *call, enum claim_subject subject, struct bytes id,
                              enum access_need need)
{
    struct known_document *known = &call->known_document;
    if (id.len <= sizeof known->id) {
        known->needs = verified_needs(call, subject, id) | (1U << need);
        known->subject = subject;
        known->id_len = id.len;
        memcpy(known->id, id.data, id.len);
    }
}

static bool may_touch_order(const struct caller *caller, enum access_need need,
                            const struct order_record *order)
{
    for (uint32_t i = 0; i < order->line_count; i++) {
        if (!caller_may_touch(caller, need, order->lines[i].sku, order->lines[i].warehouse)) {
            return false;
        }
    }
    return true;
}

bool scope_shows_order(const struct caller *caller, const struct order_record *order)
{
    /* An order without lines is a tombstone. It has no stock levels, so it belongs to no scope. */
    return order->line_count > 0 && may_touch_order(caller, NEED_READ, order);
}

enum scope_answer scope_order(struct scope_call *call, enum access_need need, struct bytes order_id,
                              bool must_exist, struct error *error)
{
    struct order_record order;
    struct error why;
    bool found;
    if (is_verified(call, CLAIM_ORDER, order_id, need)) {
        return SCOPE_WITHIN;
    }
    if (call->ledger == NULL || !ledger_get_order(call->ledger, order_id, &order, &found, &why)) {
        return scope_unavailable(error);
    }
    if (!found) {
        return must_exist ? scope_refuse_unknown("order", order_id, error) : SCOPE_WITHIN;
    }
    if (scope_charge_lines(call, order.line_count, error) != SCOPE_WITHIN) {
        return SCOPE_OUTSIDE;
    }
    if (!may_touch_order(call->caller, need, &order)) {
        return scope_refuse_unknown("order", order_id, error);
    }
    remember_verified(call, CLAIM_ORDER, order_id, need);
    return SCOPE_WITHIN;
}

/* Returns true if the caller has access to every line at the relevant end of the transfer:
 * - For a receipt or a delivery from outside, the destination.
 * - For any other command, the source.
 * - For a read (`command` is NULL), either end.
 * A receipt that lists lines is checked only for those lines. */
static bool may_touch_transfer(const struct caller *caller, enum access_need need,
                               const struct transfer_record *transfer,
                               const struct ledger_command *command)
{
    bool is_receipt = command != NULL && command->kind == LEDGER_RECEIVE_TRANSFER;
    bool has_explicit_lines = is_receipt && command->line_count > 0;
    bool by_destination = is_receipt || command == NULL || transfer->from_outside;
    bool by_source = !is_receipt && !transfer->from_outside;
    uint32_t line_count = has_explicit_lines ? command->line_count : transfer->line_count;
    for (uint32_t i = 0; i < line_count; i++) {
        struct bytes sku = has_explicit_lines ? command->lines[i].sku : transfer->lines[i].sku;
        if (!(by_destination && caller_may_touch(caller, need, sku, transfer->to_warehouse)) &&
            !(by_source && caller_may_touch(caller, need, sku, transfer->lines[i].warehouse))) {
            return false;
        }
    }
    return true;
}

bool scope_shows_transfer(const struct caller *caller, const struct transfer_record *transfer)
{
    return may_touch_transfer(caller, NEED_READ, transfer, NULL);
}

enum scope_answer scope_transfer(struct scope_call *call, enum access_need need,
                                 struct bytes transfer_id, bool closed,
                                 const struct ledger_command *command, struct error *error)
{
    struct ledger *ledger = call->ledger;
    struct transfer_record transfer;
    struct error why;
    bool found;
    if (ledger == NULL ||
        !ledger_get_transfer(ledger, transfer_id, closed, &transfer, &found, &why)) {
        return scope_unavailable(error);
    }
    /* Look among the closed transfers too. The command may be a retry of the one that closed the
     * transfer. */
    if (!found && command != NULL &&
        !ledger_get_transfer(ledger, transfer_id, true, &transfer, &found, &why)) {
        return scope_unavailable(error);
    }
    if (found && scope_charge_lines(call, transfer.line_count, error) != SCOPE_WITHIN) {
        return SCOPE_OUTSIDE;
    }
    /* A missing transfer is allowed for a read (`command` is NULL), and refused for a command. */
    bool is_within =
        found ? may_touch_transfer(call->caller, need, &transfer, command) : command == NULL;
    return is_within ? SCOPE_WITHIN : scope_refuse_unknown("transfer", transfer_id, error);
}

enum scope_answer scope_transfer_id(struct scope_call *call, enum access_need need,
                                    const struct ledger_command *command, struct error *error)
{
    struct bytes id = command->transfer_id;
    struct transfer_record transfer;
    struct error why;
    bool found;
    if (!ledger_get_transfer(call->ledger, id, false, &transfer, &found, &why)) {
        return scope_unavailable(error);
    }
    if (found && !may_touch_transfer(call->caller, need, &transfer, command)) {
        error_set(error,
                  "transfer '%.*s' is already in transit, and has stock levels that you are not "
                  "allowed to change. Use another transfer id",
                  bytes_shown_len(id, 100), (const char *)id.data);
        return SCOPE_OUTSIDE;
    }
    return found ? scope_charge_lines(call, transfer.line_count, error) : SCOPE_WITHIN;
}

struct count_scope {
    const struct caller *caller;
    enum access_need need;
    uint32_t warehouse;
};

static bool may_access_counted_sku(void *context, struct bytes sku)
{
    const struct count_scope *count_scope = context;
    return caller_may_touch(count_scope->caller, count_scope->need, sku, count_scope->warehouse);
}

bool scope_counted_skus(const struct caller *caller, enum access_need need, struct ledger *ledger,
                        const struct count_record *count, bool *is_within, struct error *error)
{
    struct count_scope count_scope = {caller, need, count->warehouse};
    return ledger_count_all_skus_match(ledger, count, may_access_counted_sku, &count_scope,
                                       is_within, error);
}

/* Checks every SKU of a partial count. */
static enum scope_answer check_counted_skus(struct scope_call *call, enum access_need need,
                                            struct bytes count_id, const struct count_record *count,
                                            struct error *error)
{
    struct error why;
    bool is_within;
    if (is_verified(call, CLAIM_COUNT, count_id, need)) {
        return SCOPE_WITHIN;
    }
    /* The scan ends after LIMIT_LINES records. */
    uint32_t records =
        count->totals.lines < LIMIT_LINES ? (uint32_t)count->totals.lines : LIMIT_LINES;
    if (charge_records(call, records, error) != SCOPE_WITHIN) {
        return SCOPE_OUTSIDE;
    }
    if (!scope_counted_skus(call->caller, need, call->ledger, count, &is_within, &why)) {
        return scope_unavailable(error);
    }
    if (!is_within) {
        return scope_refuse_unknown("count", count_id, error);
    }
    remember_verified(call, CLAIM_COUNT, count_id, need);
    return SCOPE_WITHIN;
}

enum scope_answer scope_count(struct scope_call *call, enum access_need need, struct bytes count_id,
                              struct bytes sku, bool must_exist, struct error *error)
{
    struct count_record count;
    struct error why;
    bool found;
    if (call->ledger == NULL || !ledger_get_count(call->ledger, count_id, &count, &found, &why)) {
        return scope_unavailable(error);
    }
    bool is_within =
        found ? caller_may_touch(call->caller, need, sku, count.warehouse) : !must_exist;
    /* A caller without access to the whole warehouse may still have access to every SKU of a
     * partial count. */
    if (found && !is_within && sku.len == 0 && !count.whole) {
        return check_counted_skus(call, need, count_id, &count, error);
    }
    return is_within ? SCOPE_WITHIN : scope_refuse_unknown("count", count_id, error);
}
