/*
 * scope_commands.c - checks a command against the caller's scope, which is the set of SKUs and
 * warehouses for which the caller has a role. `need` is the role that the command requires.
 *
 * A command that lists lines needs access to those lines only. A command without lines needs access
 * to all stock levels of the order, transfer or count (stocktake) that it refers to.
 *
 * For each command, `scope` in proto/methods.toml names the function in this file that checks it.
 * apply_rule calls that function.
 *
 * Orders, transfers, counts and imports are called documents. A document can gain stock levels
 * between the check and the execution of a command. To prevent that, commands take claims on
 * documents (claims.h), and a command whose claim conflicts with another is refused.
 */
#include "base/planted.h"
#include "scope.h"

#include <inttypes.h>

#include "base/hash.h"
#include "ledger/extent.h"
#include "method_list.h"

struct scope_check {
    struct scope_call *call;
    enum access_need need;
    const struct ledger_command *command;
    struct error *error;
};

typedef enum scope_answer (*command_check)(const struct scope_check *scope_check);

static enum scope_answer apply_rule(const struct scope_check *scope_check);

static struct scope_check with_need(const struct scope_check *scope_check, enum access_need need)
{
    struct scope_check changed = *scope_check;
    changed.need = need;
    return changed;
}

/* Returns true if the check was refused and the call has used up LIMIT_SCOPE_RECORDS. The cause
 * may then be the size of the call rather than the scope of the caller. */
static bool is_over_limit(const struct scope_check *scope_check, enum scope_answer answer)
{
    return answer == SCOPE_OUTSIDE && scope_check->call->records_read == LIMIT_SCOPE_RECORDS;
}

static bool adds_to_import(const struct ledger_command *command)
{
    return command->import_id.len != 0 && command->kind != LEDGER_UNDO_IMPORT;
}

/* ---- claims on documents (claims.h) ---- */

static enum scope_answer claim(const struct scope_check *scope_check, enum claim_mode mode,
                               enum claim_subject subject, struct bytes id)
{
    switch (claims_add(&scope_check->call->claims, mode, subject, id, scope_check->need)) {
    case CLAIM_GRANTED:
        break;
    case CLAIM_CONFLICTS:
        error_set(
            scope_check->error,
            "another command for '%.*s' is in flight, and permissions cannot be checked until "
            "it ends; nothing was executed, try again",
            bytes_shown_len(id, 100), (const char *)id.data);
        return SCOPE_UNAVAILABLE;
    case CLAIM_CONFLICTS_IN_CALL:
        error_set(
            scope_check->error,
            "an earlier command of the batch may add lines to '%.*s' that you are not allowed "
            "to access; send this command separately",
            bytes_shown_len(id, 100), (const char *)id.data);
        return SCOPE_OUTSIDE;
    }
    return SCOPE_WITHIN;
}

/* If `answer` is SCOPE_WITHIN, claims the document, so that no other command can add stock levels
 * outside the caller's scope before this command is executed. Otherwise returns `answer`
 * unchanged. */
static enum scope_answer rely_on(const struct scope_check *scope_check, enum scope_answer answer,
                                 enum claim_subject subject, struct bytes id)
{
    return answer == SCOPE_WITHIN ? claim(scope_check, CLAIM_RELIES, subject, id) : answer;
}

/* Claims the creation of an order or a count. If the document already exists, the command
 * creates nothing, so a caller with a limited scope takes no claim. A claim would let that
 * caller delay the commands of the document's owner. */
static enum scope_answer claim_creation(const struct scope_check *scope_check,
                                        enum claim_subject subject, struct bytes id)
{
    struct scope_call *call = scope_check->call;
    struct order_record order = {0};
    struct count_record count;
    struct error why;
    bool found = false;
    if (call->ledger != NULL && !caller_may_all(call->caller, scope_check->need) &&
        !(subject == CLAIM_NEW_ORDER ? ledger_get_order(call->ledger, id, &order, &found, &why)
                                     : ledger_get_count(call->ledger, id, &count, &found, &why))) {
        return scope_unavailable(scope_check->error);
    }
    return found ? scope_charge_lines(call, order.line_count, scope_check->error)
                 : claim(scope_check, CLAIM_EXTENDS, subject, id);
}

/* Claims the transfer id of a ShipTransfer. Unlike in claim_creation, the claim is needed even
 * if the transfer exists, because a command in flight may close the transfer and free the id. If
 * the existing transfer is outside the caller's scope, the ShipTransfer is refused before it
 * takes a claim. Otherwise the caller could delay the commands of the transfer's owner. */
static enum scope_answer claim_shipment(const struct scope_check *scope_check)
{
    struct scope_call *call = scope_check->call;
    const struct ledger_command *command = scope_check->command;
    enum scope_answer answer =
        call->ledger == NULL || caller_may_all(call->caller, scope_check->need)
            ? SCOPE_WITHIN
            : scope_transfer_id(call, scope_check->need, command, scope_check->error);
    return answer == SCOPE_WITHIN
               ? claim(scope_check, CLAIM_EXTENDS, CLAIM_TRANSFER, command->transfer_id)
               : answer;
}

/* Claims the document to which the command can add stock levels, if there is one. */
static enum scope_answer claim_extension(const struct scope_check *scope_check)
{
    const struct ledger_command *command = scope_check->command;
    switch (command->kind) {
    case LEDGER_RESERVE:
        return command->mode == LEDGER_RESERVE_WHOLE
                   ? claim_creation(scope_check, CLAIM_NEW_ORDER, command->order_id)
                   : claim(scope_check, CLAIM_EXTENDS, CLAIM_ORDER, command->order_id);
    case LEDGER_DEDUCT_NOW:
        return claim_creation(scope_check, CLAIM_NEW_ORDER, command->order_id);
    case LEDGER_RETURN_ORDER:
        return command->hold_again.len == 0
                   ? SCOPE_WITHIN
                   : claim_creation(scope_check, CLAIM_NEW_ORDER, command->hold_again);
    case LEDGER_SHIP_TRANSFER:
        return claim_shipment(scope_check);
    case LEDGER_OPEN_COUNT:
        return claim_creation(scope_check, CLAIM_NEW_COUNT, command->count_id);
    case LEDGER_SUBMIT_COUNT:
        return claim(scope_check, CLAIM_EXTENDS, CLAIM_COUNT, command->count_id);
    default:
        return adds_to_import(command)
                   ? claim(scope_check, CLAIM_EXTENDS, CLAIM_IMPORT, command->import_id)
                   : SCOPE_WITHIN;
    }
}

/* ---- stock levels ---- */

typedef enum scope_answer (*level_check)(const struct scope_check *scope_check, struct bytes sku,
                                         uint32_t warehouse);

static enum scope_answer check_stock(const struct scope_check *scope_check, struct bytes sku,
                                     uint32_t warehouse)
{
    return scope_stock(scope_check->call->caller, scope_check->need, sku, warehouse,
                       scope_check->error);
}

static enum scope_answer check_warehouse_exists(const struct scope_check *scope_check,
                                                struct bytes sku, uint32_t warehouse)
{
    if (warehouse == 0) {
        /* Warehouse 0 stands for a pool. The pool's warehouses need no check, because a user
         * with the role `stock` chose them. */
        return SCOPE_WITHIN;
    }
    return scope_existing_warehouse(scope_check->call, sku, warehouse, scope_check->error);
}

/* Checks one line. If the line has no warehouse and the command lists sources, the ledger may
 * choose any of the sources, so all of them are checked. A pool can gain any warehouse before the
 * command is executed, so it is checked as warehouse 0, which means all warehouses. */
static enum scope_answer check_line(const struct scope_check *scope_check,
                                    const struct ledger_line *line, level_check check)
{
    const struct ledger_sources *sources = &scope_check->command->sources;
    enum scope_answer answer = SCOPE_WITHIN;
    if (line->warehouse == 0 && scope_check->command->pool.len != 0) {
        return check(scope_check, line->sku, 0);
    }
    if (line->warehouse != 0 || sources->count == 0) {
        return check(scope_check, line->sku, ledger_warehouse(line->warehouse));
    }
    for (uint32_t i = 0; i < sources->count && answer == SCOPE_WITHIN; i++) {
        answer = check(scope_check, line->sku, ledger_warehouse(sources->warehouses[i]));
    }
    return answer;
}

static enum scope_answer check_each_line(const struct scope_check *scope_check, level_check check)
{
    const struct ledger_command *command = scope_check->command;
    enum scope_answer answer = SCOPE_WITHIN;
    for (uint32_t i = 0; i < command->line_count && answer == SCOPE_WITHIN; i++) {
        answer = check_line(scope_check, &command->lines[i], check);
    }
    return answer;
}

static enum scope_answer check_lines(const struct scope_check *scope_check)
{
    return check_each_line(scope_check, check_stock);
}

/* Checks the SKUs of the command's lines in `warehouse`. If there are no lines, checks the whole
 * warehouse. */
static enum scope_answer check_skus_in_warehouse(const struct scope_check *scope_check,
                                                 uint32_t warehouse)
{
    const struct ledger_command *command = scope_check->command;
    enum scope_answer answer = command->line_count == 0
                                   ? check_stock(scope_check, bytes_of(NULL, 0), warehouse)
                                   : SCOPE_WITHIN;
    for (uint32_t i = 0; i < command->line_count && answer == SCOPE_WITHIN; i++) {
        answer = check_stock(scope_check, command->lines[i].sku, warehouse);
    }
    return answer;
}

/* ---- orders ---- */

static enum scope_answer check_order(const struct scope_check *scope_check, struct bytes order_id,
                                     bool must_exist)
{
    struct scope_call *call = scope_check->call;
    if (caller_may_all(call->caller, scope_check->need)) {
        return SCOPE_WITHIN;
    }
    enum scope_answer answer =
        scope_order(call, scope_check->need, order_id, must_exist, scope_check->error);
    answer = rely_on(scope_check, answer, CLAIM_ORDER, order_id);
    /* If the order need not exist, also keep a caller from another scope from creating it first. */
    return must_exist ? answer : rely_on(scope_check, answer, CLAIM_NEW_ORDER, order_id);
}

/* Checks a command that creates an order or changes an existing one. An edit also needs access to
 * all lines that the order already has. Otherwise it could add a line that the order's owner may
 * not access, which would lock the owner out. A command with `confirm` or purchase limits needs the
 * same access, because these options apply to the existing lines too. */
static enum scope_answer authorize_new_order(const struct scope_check *scope_check)
{
    const struct ledger_command *command = scope_check->command;
    enum scope_answer answer = check_lines(scope_check);
    if (answer == SCOPE_WITHIN && command->replaces.len > 0) {
        answer = check_order(scope_check, command->replaces, true);
    }
    bool is_edit = command->mode != LEDGER_RESERVE_WHOLE && !PLANTED(EDIT_LOCKS_OWNER);
    bool affects_all_lines = is_edit || command->confirm || command->purchase_limits.len != 0;
    return answer == SCOPE_WITHIN && affects_all_lines
               ? check_order(scope_check, command->order_id, false)
               : answer;
}

/* Checks the listed lines, and the whole order if the command affects its other lines too. */
static enum scope_answer check_affected_lines(const struct scope_check *scope_check)
{
    const struct ledger_command *command = scope_check->command;
    enum scope_answer answer = check_lines(scope_check);
    return answer == SCOPE_WITHIN && (command->line_count == 0 || command->final)
               ? check_order(scope_check, command->order_id, true)
               : answer;
}

/* Checks that the caller has access to the returned SKUs in the warehouse that receives them. */
static enum scope_answer check_returned_skus(const struct scope_check *scope_check)
{
    const struct ledger_command *command = scope_check->command;
    struct scope_call *call = scope_check->call;
    uint32_t destination = ledger_warehouse(command->destination);
    struct order_record order;
    struct error why;
    bool found;
    if (command->line_count > 0 ||
        caller_may_touch(call->caller, scope_check->need, bytes_of(NULL, 0), destination)) {
        return check_skus_in_warehouse(scope_check, destination);
    }
    if (call->ledger == NULL ||
        !ledger_get_order(call->ledger, command->order_id, &order, &found, &why)) {
        return scope_unavailable(scope_check->error);
    }
    enum scope_answer answer =
        found ? scope_charge_lines(call, order.line_count, scope_check->error)
              : scope_refuse_unknown("order", command->order_id, scope_check->error);
    for (uint32_t i = 0; i < order.line_count && answer == SCOPE_WITHIN; i++) {
        answer = check_stock(scope_check, order.lines[i].sku, destination);
    }
    return rely_on(scope_check, answer, CLAIM_ORDER, command->order_id);
}

/* Checks a command on an existing order. A return to another warehouse changes stock only there, so
 * read access is enough for the order's own lines. */
static enum scope_answer authorize_order(const struct scope_check *scope_check)
{
    if (!scope_check->command->has_destination) {
        return check_affected_lines(scope_check);
    }
    const struct scope_check reading = with_need(scope_check, NEED_READ);
    enum scope_answer answer = check_affected_lines(&reading);
    return answer == SCOPE_WITHIN ? check_returned_skus(scope_check) : answer;
}

/* `force` skips the test for sufficient stock, and requires the role `record`. Checks that the
 * caller has that role for the affected stock levels. Lines that the command only releases are not
 * checked. */
static enum scope_answer authorize_force(const struct scope_check *scope_check)
{
    const struct ledger_command *command = scope_check->command;
    const struct scope_check forcing = with_need(scope_check, NEED_RECORD);
    enum scope_answer answer;
    /* The first branch always refuses, because the caller has NEED_RECORD for no stock level. It
     * runs a check only to build the error message. */
    if (!caller_may(scope_check->call->caller, NEED_RECORD)) {
        answer = command->line_count > 0 ? check_lines(&forcing)
                                         : check_stock(&forcing, bytes_of(NULL, 0), 0);
    } else if (command->line_count == 0) {
        answer = check_order(&forcing, command->order_id, true);
    } else {
        answer = check_lines(&forcing);
    }
    if (answer == SCOPE_WITHIN && command->kind == LEDGER_RESERVE) {
        answer = check_order(&forcing, command->order_id, false); /* force confirms all lines */
    }
    if (answer == SCOPE_OUTSIDE) {
        error_wrap(scope_check->error, "cannot use force");
    }
    return answer;
}

/* Checks the warehouses in which an order command can create stock levels. */
static enum scope_answer check_new_levels(const struct scope_check *scope_check)
{
    const struct ledger_command *command = scope_check->command;
    if (command->has_destination) {
        struct bytes sku = command->line_count > 0 ? command->lines[0].sku : bytes_of(NULL, 0);
        return check_warehouse_exists(scope_check, sku, ledger_warehouse(command->destination));
    }
    bool is_new_order = command->kind == LEDGER_RESERVE || command->kind == LEDGER_DEDUCT_NOW;
    return command->force && is_new_order ? check_each_line(scope_check, check_warehouse_exists)
                                          : SCOPE_WITHIN;
}

/* Sets command->lacks_stock_role, by repeating the command's scope check with the role `stock`.
 * Only order commands need the flag, because the others require that role anyway.
 *
 * A backdated command, a return or a Cancel can move units without a matching change of on_hand.
 * For example, a sale subtracts nothing if a stocktake already reflects it. The ledger limits such
 * "unmatched" units if the flag is set. */
static enum scope_answer set_lacks_stock_role(const struct scope_check *scope_check,
                                              struct ledger_command *command)
{
    const struct scope_call *call = scope_check->call;
    bool may_be_limited = command->occurred_at_ms != 0 || command->kind == LEDGER_RETURN_ORDER ||
                          command->kind == LEDGER_CANCEL;
    if (!may_be_limited || call->ledger_version < LEDGER_VERSION_SIGNED_STOCK) {
        return SCOPE_WITHIN;
    }
    struct error why;
    const struct scope_check as_stock = {scope_check->call, NEED_STOCK, command, &why};
    enum scope_answer answer =
        caller_may(call->caller, NEED_STOCK) ? apply_rule(&as_stock) : SCOPE_OUTSIDE;
    /* For a return with a destination, authorize_order required only read access to the order's
     * lines. Unmatched units are booked there too, so check those lines for the role `stock`. */
    if (answer == SCOPE_WITHIN && command->has_destination) {
        answer = check_affected_lines(&as_stock);
    }
    if (is_over_limit(scope_check, answer)) {
        return scope_refuse_large_batch(scope_check->error);
    }
    if (answer == SCOPE_UNAVAILABLE) {
        *scope_check->error = why;
        return answer;
    }
    command->lacks_stock_role = answer == SCOPE_OUTSIDE;
    return SCOPE_WITHIN;
}

/* ---- transfers and counts ---- */

static enum scope_answer authorize_new_transfer(const struct scope_check *scope_check)
{
    const struct ledger_command *command = scope_check->command;
    enum scope_answer answer = command->from_outside ? SCOPE_WITHIN : check_lines(scope_check);
    return answer == SCOPE_WITHIN
               ? check_skus_in_warehouse(scope_check, ledger_warehouse(command->to_warehouse))
               : answer;
}

/* Checks only the source, or the destination for a supplier delivery. Shipped goods are not in the
 * destination warehouse until its own staff receives them. */
static enum scope_answer authorize_shipment(const struct scope_check *scope_check)
{
    return scope_check->command->from_outside ? authorize_new_transfer(scope_check)
                                              : check_lines(scope_check);
}

/* Checks a command that may add SKUs to a count of part of a warehouse. Adding a SKU requires
 * access to all SKUs that the count already lists. Otherwise a caller could add a SKU outside the
 * scope of the count's owner, who could then neither post nor cancel the count. */
static enum scope_answer check_added_skus(const struct scope_check *scope_check)
{
    const struct ledger_command *command = scope_check->command;
    struct scope_call *call = scope_check->call;
    struct count_record count;
    struct error why;
    bool found;
    if (!ledger_get_count(call->ledger, command->count_id, &count, &found, &why)) {
        return scope_unavailable(scope_check->error);
    }
    if (count.whole ||
        caller_may_touch(call->caller, scope_check->need, bytes_of(NULL, 0), count.warehouse)) {
        return SCOPE_WITHIN;
    }
    struct bytes sku = {NULL, 0};
    bool is_listed = true;
    for (uint32_t i = 0; i < command->line_count && is_listed; i++) {
        sku = command->lines[i].sku;
        if (!ledger_count_lists_sku(call->ledger, &count, sku, &is_listed, &why)) {
            return scope_unavailable(scope_check->error);
        }
    }
    if (is_listed) {
        return SCOPE_WITHIN;
    }
    enum scope_answer answer = scope_count(call, scope_check->need, command->count_id,
                                           bytes_of(NULL, 0), true, scope_check->error);
    if (answer == SCOPE_OUTSIDE && !is_over_limit(scope_check, answer)) {
        error_set(scope_check->error,
                  "count '%.*s' does not list '%.*s', and adding a SKU requires access to all SKUs "
                  "of the count. Open another count for it",
                  bytes_shown_len(command->count_id, 100), (const char *)command->count_id.data,
                  bytes_shown_len(sku, 100), (const char *)sku.data);
    }
    return rely_on(scope_check, answer, CLAIM_COUNT, command->count_id);
}

/* Checks the command's SKUs in the count's warehouse. The lines have no warehouse of their own. */
static enum scope_answer authorize_count(const struct scope_check *scope_check)
{
    const struct ledger_command *command = scope_check->command;
    /* A command without lines is checked once with an empty SKU, which means the whole count. */
    uint32_t i = 0;
    enum scope_answer answer;
    do {
        struct bytes sku = command->line_count > 0 ? command->lines[i].sku : bytes_of(NULL, 0);
        answer = scope_count(scope_check->call, scope_check->need, command->count_id, sku, true,
                             scope_check->error);
    } while (answer == SCOPE_WITHIN && ++i < command->line_count);
    if (answer == SCOPE_WITHIN && command->kind == LEDGER_SUBMIT_COUNT) {
        answer = check_added_skus(scope_check);
    }
    answer = rely_on(scope_check, answer, CLAIM_NEW_COUNT, command->count_id);
    return command->line_count > 0 ? answer
                                   : rely_on(scope_check, answer, CLAIM_COUNT, command->count_id);
}

static enum scope_answer authorize_transfer(const struct scope_check *scope_check)
{
    const struct ledger_command *command = scope_check->command;
    struct scope_call *call = scope_check->call;
    enum scope_answer answer = scope_transfer(call, scope_check->need, command->transfer_id, false,
                                              command, scope_check->error);
    if (answer == SCOPE_WITHIN && command->has_destination) {
        answer = check_skus_in_warehouse(scope_check, ledger_warehouse(command->destination));
    }
    return rely_on(scope_check, answer, CLAIM_TRANSFER, command->transfer_id);
}

/* ---- imports and approvals ---- */

static enum scope_answer authorize_cutoff(const struct scope_check *scope_check)
{
    return check_stock(scope_check, scope_check->command->sku_prefix,
                       ledger_warehouse(scope_check->command->warehouse));
}

static bool may_touch_level(void *context, struct bytes sku, uint32_t warehouse)
{
    const struct scope_check *scope_check = context;
    return caller_may_touch(scope_check->call->caller, scope_check->need, sku, warehouse);
}

typedef bool (*import_query)(struct ledger *ledger, struct bytes import_id,
                             struct ledger_import_test *test, struct error *error);

/* Tests the command's import against the caller's scope. Returns false if it cannot be read. */
static bool test_import(const struct scope_check *scope_check, import_query query,
                        bool *is_accepted)
{
    struct scope_call *call = scope_check->call;
    struct scope_check context = *scope_check;
    struct ledger_import_test test = {.accept = may_touch_level,
                                      .context = &context,
                                      .records_left = LIMIT_SCOPE_RECORDS - call->records_read};
    struct error why;
    if (call->ledger == NULL || !query(call->ledger, context.command->import_id, &test, &why)) {
        return false;
    }
    call->records_read = LIMIT_SCOPE_RECORDS - test.records_left;
    *is_accepted = test.is_accepted;
    return true;
}

/* Checks a command that adds to an import. The caller must have access to the import's existing
 * stock levels. Otherwise the caller could add a level outside the scope of the import's owner, who
 * could then no longer undo the import. An import can have millions of stock levels, so only the
 * first one is checked, and only once in a call. */
static enum scope_answer check_extended_import(const struct scope_check *scope_check)
{
    struct scope_call *call = scope_check->call;
    struct bytes id = scope_check->command->import_id;
    if (caller_may_all(call->caller, scope_check->need)) {
        return SCOPE_WITHIN;
    }
    uint64_t hash = hash128_of(id).low | 1; /* never 0, which means "no import" */
    bool is_accepted;
    if (hash == call->known_import) {
        return SCOPE_WITHIN;
    }
    if (!test_import(scope_check, ledger_sample_import, &is_accepted)) {
        return scope_unavailable(scope_check->error);
    }
    if (!is_accepted) {
        error_set(scope_check->error, "import '%.*s' %s", bytes_shown_len(id, 100),
                  (const char *)id.data,
                  call->records_read == LIMIT_SCOPE_RECORDS
                      ? "cannot be checked against your scope in so large a batch. Send this "
                        "command separately"
                      : "has stock levels that you are not allowed to change. Use another "
                        "import_id; with holdfast import, pass a new --request-id");
        return SCOPE_OUTSIDE;
    }
    enum scope_answer answer = rely_on(scope_check, SCOPE_WITHIN, CLAIM_IMPORT, id);
    call->known_import = answer == SCOPE_WITHIN ? hash : 0;
    return answer;
}

/* Checks a command that undoes an import. The caller needs access to all stock levels of the
 * import. */
static enum scope_answer authorize_import(const struct scope_check *scope_check)
{
    struct bytes id = scope_check->command->import_id;
    bool is_accepted;
    if (!test_import(scope_check, ledger_test_import, &is_accepted)) {
        return scope_unavailable(scope_check->error);
    }
    if (!is_accepted) {
        error_set(
            scope_check->error,
            "import '%.*s' %s. A user who has the role stock without a scope can undo any "
            "import",
            bytes_shown_len(id, 100), (const char *)id.data,
            scope_check->call->records_read == LIMIT_SCOPE_RECORDS
                ? "is too large to check against your scope"
                : "has nothing to undo, or has stock levels that you are not allowed to change");
        return SCOPE_OUTSIDE;
    }
    return rely_on(scope_check, SCOPE_WITHIN, CLAIM_IMPORT, id);
}

/* Decodes the command of a pending adjustment, and runs `check` on that command. */
static enum scope_answer check_pending_command(const struct scope_check *scope_check,
                                               struct adjustment_record adjustment,
                                               command_check check)
{
    struct buffer encoded = {0};
    struct ledger_command_lines lines = {0};
    struct ledger_command waiting;
    struct scope_check inner = *scope_check;
    struct error why;
    /* Copy the encoded command. `check` may read other records, which invalidates the bytes that
     * `adjustment` points to. */
    buffer_append_bytes(&encoded, adjustment.command);
    adjustment.command = buffer_bytes(&encoded);
    inner.command = &waiting;
    enum scope_answer answer = ledger_waiting_command(&adjustment, &waiting, &lines, &why)
                                   ? scope_charge_lines(inner.call, waiting.line_count, inner.error)
                                   : scope_unavailable(scope_check->error);
    answer = answer == SCOPE_WITHIN ? check(&inner) : answer;
    ledger_command_lines_free(&lines);
    buffer_free(&encoded);
    return answer;
}

/* To approve or reject an adjustment, the caller must be allowed to send its command. */
static enum scope_answer authorize_adjustment(const struct scope_check *scope_check)
{
    struct ledger *ledger = scope_check->call->ledger;
    uint64_t number = scope_check->command->adjustment;
    struct adjustment_record adjustment;
    struct error why;
    bool found;
    bool has_ended;
    if (ledger == NULL ||
        !ledger_get_adjustment(ledger, number, &adjustment, &found, &has_ended, &why)) {
        return scope_unavailable(scope_check->error);
    }
    if (has_ended) {
        return SCOPE_WITHIN; /* the command can change nothing, but it may be a retry */
    }
    enum scope_answer answer =
        found ? check_pending_command(scope_check, adjustment, apply_rule) : SCOPE_OUTSIDE;
    if (answer == SCOPE_OUTSIDE && !is_over_limit(scope_check, answer)) {
        error_set(scope_check->error,
                  "adjustment %" PRIu64 " does not exist, or its command affects stock levels that "
                  "you are not allowed to change. It needs a user who could send that command",
                  number);
    }
    return answer;
}

/* An approval executes the adjustment's command, so it takes that command's claim. */
static enum scope_answer claim_approval(const struct scope_check *scope_check)
{
    struct ledger *ledger = scope_check->call->ledger;
    struct adjustment_record adjustment;
    struct error why;
    bool found;
    bool has_ended;
    if (ledger == NULL || !ledger_get_adjustment(ledger, scope_check->command->adjustment,
                                                 &adjustment, &found, &has_ended, &why)) {
        return scope_unavailable(scope_check->error);
    }
    return found ? check_pending_command(scope_check, adjustment, claim_extension) : SCOPE_WITHIN;
}

/* ---- other commands ---- */

static enum scope_answer authorize_stock(const struct scope_check *scope_check)
{
    return check_stock(scope_check, scope_check->command->sku,
                       ledger_warehouse(scope_check->command->warehouse));
}

static enum scope_answer authorize_warehouse(const struct scope_check *scope_check)
{
    return check_skus_in_warehouse(scope_check, ledger_warehouse(scope_check->command->warehouse));
}

/* An item is shared by all warehouses, so changing it requires access to the SKU in all of them. */
static enum scope_answer authorize_item(const struct scope_check *scope_check)
{
    return check_stock(scope_check, scope_check->command->sku, 0);
}

static enum scope_answer authorize_all(const struct scope_check *scope_check)
{
    return check_stock(scope_check, bytes_of(NULL, 0), 0);
}

/* ---- all commands ---- */

static enum scope_answer apply_rule(const struct scope_check *scope_check)
{
    static enum scope_answer (*const rules[LEDGER_FIRST_INTERNAL_KIND])(
        const struct scope_check *) = {
#define X(NAME, scope) [LEDGER_##NAME] = authorize_##scope,
        COMMAND_SCOPES(X)
#undef X
    };
    enum ledger_command_kind kind = scope_check->command->kind;
    if (caller_may_all(scope_check->call->caller, scope_check->need)) {
        return SCOPE_WITHIN;
    }
    bool has_rule = kind < LEDGER_FIRST_INTERNAL_KIND && rules[kind] != NULL;
    return has_rule ? rules[kind](scope_check) : authorize_all(scope_check);
}

static enum scope_answer authorize(struct scope_call *call, enum access_need need,
                                   struct ledger_command *command, struct error *error)
{
    const struct scope_check scope_check = {call, need, command, error};
    enum scope_answer answer = apply_rule(&scope_check);
    if (answer == SCOPE_WITHIN && command->order_id.len != 0) {
        answer = command->force ? authorize_force(&scope_check) : SCOPE_WITHIN;
        answer = answer == SCOPE_WITHIN ? check_new_levels(&scope_check) : answer;
        answer = answer == SCOPE_WITHIN ? set_lacks_stock_role(&scope_check, command) : answer;
    }
    if (answer == SCOPE_WITHIN && adds_to_import(command)) {
        answer = check_extended_import(&scope_check);
    }
    if (answer == SCOPE_WITHIN && command->kind == LEDGER_APPROVE_ADJUSTMENT) {
        answer = claim_approval(&scope_check);
    }
    return answer == SCOPE_WITHIN ? claim_extension(&scope_check) : answer;
}

/* Keeps commands in flight from creating the order in another channel. Two claims are needed,
 * because an edit (CLAIM_ORDER) can also create the order. */
static enum scope_answer rely_on_channel(const struct scope_check *scope_check,
                                         enum scope_answer answer, struct bytes order_id)
{
    if (order_id.len == 0) {
        return answer;
    }
    answer = rely_on(scope_check, answer, CLAIM_NEW_ORDER, order_id);
    return rely_on(scope_check, answer, CLAIM_ORDER, order_id);
}

/* Authorizes a command with the caller's roles for the order's sales channel. `in_channel` has
 * those roles, and temporarily replaces call->caller. The two callers have different permissions,
 * so the cached result in known_document is cleared before and after. */
static enum scope_answer authorize_in_channel(struct scope_call *call, struct caller *in_channel,
                                              enum access_need need, struct ledger_command *command,
                                              struct error *error)
{
    const struct scope_check scope_check = {call, need, command, error};
    const struct caller *caller = call->caller;
    struct caller *claimant = call->claims.caller;
    call->caller = in_channel;
    call->claims.caller = in_channel;
    call->known_document.needs = 0;

    enum scope_answer answer = authorize(call, need, command, error);
    answer = rely_on_channel(&scope_check, answer, command->order_id);
    answer = rely_on_channel(&scope_check, answer, command->replaces);

    call->caller = caller;
    call->claims.caller = claimant;
    call->known_document.needs = 0;
    return answer;
}

static void append_hint(struct error *error, const char *hint)
{
    const struct error why = *error;
    error_set(error, "%.360s. %.140s", why.text, hint);
}

enum scope_answer scope_authorize(struct scope_call *call, enum access_need need,
                                  struct ledger_command *command, struct error *error)
{
    if (!call->caller->sells_in_channel || command->order_id.len == 0) {
        return authorize(call, need, command, error);
    }
    struct caller *in_channel;
    bool replaces_foreign;
    enum scope_answer answer =
        scope_enter_channel(call, need, command, &in_channel, &replaces_foreign, error);
    if (answer != SCOPE_WITHIN) {
        return answer;
    }
    if (in_channel != NULL) {
        answer = authorize_in_channel(call, in_channel, need, command, error);
        caller_release(in_channel);
        if (answer == SCOPE_OUTSIDE && command->occurred_at_ms != 0) {
            append_hint(error, "`sell` for a channel does not cover a command with occurred_at; "
                               "that needs `record` for the channel, or a role without a channel");
        }
        return answer;
    }
    answer = authorize(call, need, command, error);
    if (answer == SCOPE_OUTSIDE && replaces_foreign) {
        append_hint(error, "The order in `replaces` belongs to another channel or to none, and a "
                           "role for a channel covers only that channel's orders");
    } else if (answer == SCOPE_OUTSIDE) {
        append_hint(error, "A role for a channel covers only that channel's orders, and a new "
                           "order must set `channel`");
    }
    return answer;
}

enum scope_answer scope_command(const struct caller *caller, enum access_need need,
                                struct ledger *ledger, const struct ledger_command *command,
                                struct error *error)
{
    struct scope_call call = {.caller = caller, .ledger = ledger};
    struct ledger_command copy = *command;
    return scope_authorize(&call, need, &copy, error);
}
