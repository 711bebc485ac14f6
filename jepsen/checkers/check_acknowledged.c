/*
 * check_acknowledged.c - checks that no acknowledged command is lost or executed twice, and that no
 * command reported as not executed took effect.
 *
 * This checker uses only orders and real time, not log positions. A linearizable read of an order
 * must reflect every command that was acknowledged before the read was invoked. A closed order
 * never reopens, so it is enough to compare each read with the first acknowledgement of each kind
 * of command.
 */
#include <stdlib.h>

#include "linearizability/order_rules.h"
#include "linearizability/order_table.h"

struct acknowledged {
    struct check *check;
    const struct history *history;
    struct order_facts *orders;
};

static const struct operation *operation_at(const struct acknowledged *acknowledged, uint32_t at)
{
    return &acknowledged->history->operations.items[at];
}

/* Returns whether the operation `at`, which may be NAME_NONE, completed before the read was
 * invoked. */
static bool returned_before(const struct acknowledged *acknowledged, uint32_t at,
                            const struct operation *read)
{
    return at != NAME_NONE && operation_at(acknowledged, at)->completed < read->invoked;
}

/* Returns whether the read shows exactly the lines and quantities of the Reserve `granted`. */
static bool has_lines(const struct acknowledged *acknowledged, const struct operation *read,
                      uint32_t granted)
{
    const struct history *history = acknowledged->history;
    for (uint32_t i = 0; i < read->answered_count; i++) {
        const struct history_order_line *line = &history->order_lines.items[read->answered + i];
        if (units_requested_by(history, granted, line->stock) != line->reserved) {
            return false;
        }
    }
    const struct operation *reserve = operation_at(acknowledged, granted);
    for (uint32_t i = 0; i < reserve->asked_count; i++) {
        bool found = false;
        for (uint32_t k = 0; k < read->answered_count; k++) {
            found |= history->order_lines.items[read->answered + k].stock ==
                     history->lines.items[reserve->asked + i].stock;
        }
        if (!found) {
            return false;
        }
    }
    return true;
}

/* Checks a read of an order against the commands that were acknowledged before it. An order is
 * `partial` if its quantities may have changed since its Reserve. Two checks are skipped for a
 * partial order: that the lines match the Reserve, and that a Release closed the order. */
static void check_read(struct acknowledged *acknowledged, uint32_t at)
{
    struct check *check = acknowledged->check;
    const struct operation *read = operation_at(acknowledged, at);
    const struct order_facts *facts = &acknowledged->orders[read->order];
    bool found = read->verdict == HF_OK;
    if (!found && returned_before(acknowledged, facts->granted, read)) {
        check_invalid(check, CHECK_NAMES(facts->granted, at), "an acknowledged hold is lost");
    } else if (found && returned_before(acknowledged, facts->granted, read) && !facts->partial &&
               !has_lines(acknowledged, read, facts->granted)) {
        check_invalid(check, CHECK_NAMES(facts->granted, at),
                      "an acknowledged hold has lines that differ from those reserved");
    }
    if (returned_before(acknowledged, facts->deducted, read) && read->state != HF_STATE_DEDUCTED &&
        read->state != HF_STATE_RETURNED) {
        check_invalid(check, CHECK_NAMES(facts->deducted, at), "an acknowledged deduct is lost");
    }
    if (returned_before(acknowledged, facts->released, read) && read->state != HF_STATE_RELEASED &&
        read->state != HF_STATE_EXPIRED && !facts->partial) {
        check_invalid(check, CHECK_NAMES(facts->released, at), "an acknowledged release is lost");
    }
    /* A cancelled order must be in one of these states. The exception is `paid_late`: a Deduct with
     * `reacquire` may have sold the order after it was cancelled. */
    bool is_cancelled = read->state == HF_STATE_RELEASED || read->state == HF_STATE_EXPIRED ||
                        read->state == HF_STATE_RETURNED;
    if (returned_before(acknowledged, facts->cancelled, read) && !is_cancelled &&
        (read->state != HF_STATE_DEDUCTED || !facts->paid_late)) {
        check_invalid(check, CHECK_NAMES(facts->cancelled, at), "an acknowledged cancel is lost");
    }
    if (found && read->answered_count > 0 && !facts->possible) {
        check_invalid(check, CHECK_NAMES(facts->reserve, at),
                      facts->reserve == NAME_NONE
                          ? "an order exists that no client reserved"
                          : "an order exists whose Reserve was definitely not executed");
    }
}

/* ---- duplicate execution ---- */

/* Returns whether this call executed the command, as opposed to getting a replayed response. */
static bool was_executed(const struct operation *operation)
{
    return operation_is_command(operation) && operation->outcome == OUTCOME_OK &&
           !operation->replayed;
}

/* A command is a duplicate if it is executed twice under the same id. Most order commands are
 * identified by their order id. A Reserve and a Deduct of one order are not duplicates, so each
 * kind of command from FUNCTION_RESERVE to FUNCTION_DEDUCT_NOW has its own namespace of ids. All
 * commands that are identified by request id share one more namespace, BY_REQUEST_ID. */
#define NAMESPACES (FUNCTION_DEDUCT_NOW - FUNCTION_RESERVE + 2u)
/* The + 2 above is 1 for the inclusive range of functions, and 1 for BY_REQUEST_ID. */
#define BY_REQUEST_ID (NAMESPACES - 1)

/* Reports each command that was executed again under an order id or request id that is already used
 * in its namespace. */
static void check_duplicates(struct acknowledged *acknowledged)
{
    const struct history *history = acknowledged->history;
    size_t texts = history->texts.count + 1u;
    /* For each namespace and id: the first command that was executed. 0xff bytes make NAME_NONE. */
    uint32_t *first_executions = memory_alloc(texts * NAMESPACES * sizeof *first_executions);
    memset(first_executions, 0xff, texts * NAMESPACES * sizeof *first_executions);
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct operation *operation = operation_at(acknowledged, i);
        bool by_request = command_needs_request(operation);
        uint32_t name = by_request ? operation->request : operation->order;
        uint32_t namespace_index =
            by_request ? BY_REQUEST_ID : operation->function - (uint32_t)FUNCTION_RESERVE;
        /* Skip an order command if a second execution under the same order id can be legitimate.
         * That is so if the command adds lines or may extend the hold, or if the order is
         * `partial`. A Reserve may extend the hold if it has a TTL (`number`) or replaces an order
         * (`other`). */
        bool may_extend_hold = operation->function == FUNCTION_RESERVE &&
                               (operation->number != 0 || operation->other != NAME_NONE);
        if (!was_executed(operation) || name == NAME_NONE ||
            (!by_request && (operation->add_lines || may_extend_hold ||
                             acknowledged->orders[operation->order].partial))) {
            continue;
        }
        uint32_t *first = &first_executions[(size_t)namespace_index * texts + name];
        if (*first == NAME_NONE) {
            *first = i;
        } else {
            check_invalid(acknowledged->check, CHECK_NAMES(*first, i),
                          "executed twice: neither response is marked as a replay");
        }
    }
    free(first_executions);
}

void check_acknowledged(struct check *check, const struct history *history,
                        const struct check_options *options)
{
    struct acknowledged acknowledged = {check, history, order_table(history, options)};
    bool *read = memory_zalloc((history->texts.count + 1u) * sizeof *read);
    int64_t never_read = 0;
    int64_t acknowledged_orders = 0;
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct operation *operation = operation_at(&acknowledged, i);
        if (operation->function == FUNCTION_READ_ORDER && operation->outcome == OUTCOME_OK &&
            !operation->stale) {
            read[operation->order] = true;
            check_mark_examined(check);
            check_read(&acknowledged, i);
        }
    }
    for (uint32_t i = 0; i < history->texts.count; i++) {
        if (acknowledged.orders[i].granted == NAME_NONE) {
            continue;
        }
        acknowledged_orders++;
        if (!read[i]) {
            never_read++;
        }
    }
    if (acknowledged_orders > 0) {
        check_mark_examined(check);
    }
    check_duplicates(&acknowledged);
    check_add_fact(check, "orders-acknowledged", acknowledged_orders);
    check_add_fact(check, "orders-never-read", never_read);
    free(read);
    free(acknowledged.orders);
}
