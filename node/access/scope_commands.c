/*
 * scope_commands.c - checks a command against the caller's scope.
 *
 * A command that lists lines needs access to those lines only. A command without lines needs access
 * to all stock levels of the order, transfer or count that it refers to.
 *
 * For each command, `scope` in proto/methods.toml names the function in this file that checks it.
 * scope_command builds the table.
 */
#include "scope.h"

#include "method_list.h"

struct scope_check {
    const struct caller *caller;
    enum access_need need;
    struct ledger *ledger;
    const struct ledger_command *command;
    struct error *error;
};

static enum scope_answer check_stock(const struct scope_check *scope_check, struct bytes sku,
                                     uint32_t warehouse)
{
    return scope_stock(scope_check->caller, scope_check->need, sku, warehouse, scope_check->error);
}

/* Checks one line. If the line has no warehouse and the command lists sources, the ledger may
 * choose any of the sources, so all of them are checked. */
static enum scope_answer check_line(const struct scope_check *scope_check,
                                    const struct ledger_line *line)
{
    const struct ledger_sources *sources = &scope_check->command->sources;
    enum scope_answer answer = SCOPE_WITHIN;
    if (line->warehouse != 0 || sources->count == 0) {
        return check_stock(scope_check, line->sku, ledger_warehouse(line->warehouse));
    }
    for (uint32_t i = 0; i < sources->count && answer == SCOPE_WITHIN; i++) {
        answer = check_stock(scope_check, line->sku, ledger_warehouse(sources->warehouses[i]));
    }
    return answer;
}

static enum scope_answer check_lines(const struct scope_check *scope_check)
{
    const struct ledger_command *command = scope_check->command;
    enum scope_answer answer = SCOPE_WITHIN;
    for (uint32_t i = 0; i < command->line_count && answer == SCOPE_WITHIN; i++) {
        answer = check_line(scope_check, &command->lines[i]);
    }
    return answer;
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

/* Checks the warehouse to which a return or a receipt is redirected, if any. */
static enum scope_answer check_destination(const struct scope_check *scope_check)
{
    const struct ledger_command *command = scope_check->command;
    return command->has_destination
               ? check_skus_in_warehouse(scope_check, ledger_warehouse(command->destination))
               : SCOPE_WITHIN;
}

static enum scope_answer check_order(const struct scope_check *scope_check, struct bytes order_id,
                                     bool must_exist)
{
    return scope_order(scope_check->caller, scope_check->need, scope_check->ledger, order_id,
                       must_exist, scope_check->error);
}

/* Checks a command that creates an order or changes an existing one. Access to the whole order is
 * required if the command also affects lines that it does not list. That is the case for SET_LINES,
 * which replaces them, for a TTL, which extends their hold, and for `confirm`, which confirms
 * them. */
static enum scope_answer authorize_new_order(const struct scope_check *scope_check)
{
    const struct ledger_command *command = scope_check->command;
    bool needs_whole_order = command->mode == LEDGER_RESERVE_SET_LINES || command->confirm ||
                             (command->mode == LEDGER_RESERVE_ADD_LINES &&
                              (command->has_ttl || command->replaces.len > 0));
    enum scope_answer answer = check_lines(scope_check);
    if (answer == SCOPE_WITHIN && command->replaces.len > 0) {
        answer = check_order(scope_check, command->replaces, true);
    }
    return answer == SCOPE_WITHIN && needs_whole_order
               ? check_order(scope_check, command->order_id, false)
               : answer;
}

static enum scope_answer authorize_order(const struct scope_check *scope_check)
{
    const struct ledger_command *command = scope_check->command;
    enum scope_answer answer = check_lines(scope_check);
    bool needs_whole_order = command->line_count == 0 || command->final;
    if (answer == SCOPE_WITHIN && needs_whole_order) {
        answer = check_order(scope_check, command->order_id, true);
    }
    return answer == SCOPE_WITHIN ? check_destination(scope_check) : answer;
}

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

/* Checks the command's SKUs in the count's warehouse. The lines have no warehouse of their own. */
static enum scope_answer authorize_count(const struct scope_check *scope_check)
{
    const struct ledger_command *command = scope_check->command;
    /* A command without lines is checked once with an empty SKU, which means the whole count. */
    uint32_t i = 0;
    enum scope_answer answer;
    do {
        struct bytes sku = command->line_count > 0 ? command->lines[i].sku : bytes_of(NULL, 0);
        answer = scope_count(scope_check->caller, scope_check->need, scope_check->ledger,
                             command->count_id, sku, true, scope_check->error);
    } while (answer == SCOPE_WITHIN && ++i < command->line_count);
    return answer;
}

static enum scope_answer authorize_stock(const struct scope_check *scope_check)
{
    return check_stock(scope_check, scope_check->command->sku,
                       ledger_warehouse(scope_check->command->warehouse));
}

static enum scope_answer authorize_transfer(const struct scope_check *scope_check)
{
    enum scope_answer answer = scope_transfer(
        scope_check->caller, scope_check->need, scope_check->ledger,
        scope_check->command->transfer_id, false, scope_check->command, scope_check->error);
    return answer == SCOPE_WITHIN ? check_destination(scope_check) : answer;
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

enum scope_answer scope_command(const struct caller *caller, enum access_need need,
                                struct ledger *ledger, const struct ledger_command *command,
                                struct error *error)
{
    static enum scope_answer (*const rules[LEDGER_FIRST_INTERNAL_KIND])(
        const struct scope_check *) = {
#define X(NAME, scope) [LEDGER_##NAME] = authorize_##scope,
        COMMAND_SCOPES(X)
#undef X
    };
    const struct scope_check scope_check = {caller, need, ledger, command, error};
    bool has_rule = command->kind < LEDGER_FIRST_INTERNAL_KIND && rules[command->kind] != NULL;
    return has_rule ? rules[command->kind](&scope_check) : authorize_all(&scope_check);
}
