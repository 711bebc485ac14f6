/* order_table.c - summarizes each order in one pass over the history (see order_table.h). */
#include "order_table.h"

#include "order_rules.h"

/* Keeps in *first the index of the operation that completed first. `at` is the index of a new
 * candidate. *first is NAME_NONE until there is one. */
static void keep_first_completed(const struct history *history, uint32_t at, uint32_t *first)
{
    const struct operation *operations = history->operations.items;
    if (*first == NAME_NONE || operations[at].completed < operations[*first].completed) {
        *first = at;
    }
}

/* Returns whether the hold can have expired before the history ended. */
static bool may_expire(const struct history *history, const struct operation *reserve,
                       const struct check_options *options)
{
    /* In a Reserve, `number` is the TTL, or 0 for the default. */
    int64_t ttl_ms = reserve->number != 0 ? reserve->number : options->default_ttl_ms;
    return reserve->invoked_ns + (ttl_ms - options->expiry_slack_ms) * INT64_C(1000000) <=
           history->end_ns;
}

static void summarize_command(struct order_facts *facts, const struct history *history, uint32_t at,
                              const struct check_options *options)
{
    const struct operation *command = &history->operations.items[at];
    enum event_function function = (enum event_function)command->function;
    bool reserve = function_makes_order(function);
    bool succeeded = command->outcome == OUTCOME_OK;
    if (command->outcome == OUTCOME_FAILED) {
        if (reserve && facts->reserve == NAME_NONE) {
            facts->reserve = at;
        }
        return;
    }
    if (function == FUNCTION_EXTEND) {
        return; /* an Extend changes neither the state nor the lines */
    }
    bool indeterminate = command->outcome == OUTCOME_UNKNOWN || command->attempts > 1;
    uint32_t last = indeterminate ? HISTORY_NEVER : command->completed;
    if (last > facts->last) {
        facts->last = last;
    }
    facts->uncertain |= indeterminate;
    facts->returns |= function == FUNCTION_RETURN_ORDER || function == FUNCTION_CANCEL;
    facts->edited |= command->set_lines;
    facts->paid_late |= command->reacquire;
    facts->may_backorder |= command->allow_backorder;
    /* An order is `partial` if its first Reserve does not determine its quantities. The three
     * statements below cover these causes:
     * - returns, edits, late payments and backorders;
     * - source warehouses that the ledger chose but did not report;
     * - a Reserve that adds lines, or another command that has lines or is `final`. */
    facts->partial |= facts->returns || facts->edited || facts->paid_late || facts->may_backorder;
    facts->partial |= operation_is_sourced(command) && !command->placed && succeeded;
    facts->partial |= reserve ? command->add_lines : command->asked_count > 0 || command->final;
    if (reserve) {
        if (facts->reserve == NAME_NONE) {
            facts->reserve = at;
        }
        facts->possible |= indeterminate || succeeded;
        facts->uncertain |= function == FUNCTION_RESERVE && may_expire(history, command, options);
        if (succeeded && !command->replayed) {
            /* If an earlier Reserve was granted too, this one has changed the existing order. In
             * an order without edits, that change is taken to be an extension of the hold, which
             * makes the order uncertain. */
            facts->uncertain |= facts->granted != NAME_NONE && !facts->edited;
            keep_first_completed(history, at, &facts->granted);
        }
    }
    /* A Deduct or Release without lines (asked_count == 0) applies to the whole order. */
    if (succeeded && (function == FUNCTION_DEDUCT_NOW ||
                      (function == FUNCTION_DEDUCT && command->asked_count == 0))) {
        keep_first_completed(history, at, &facts->deducted);
    } else if (succeeded && function == FUNCTION_RELEASE && command->asked_count == 0 &&
               command->existed) {
        keep_first_completed(history, at, &facts->released);
    } else if (succeeded && function == FUNCTION_CANCEL) {
        keep_first_completed(history, at, &facts->cancelled);
    }
}

/* Updates the facts of the second order that a command names. That is either the order that the
 * command replaces, or the new order in which a return holds the returned units. */
static void summarize_second_order(struct order_facts *facts, const struct history *history,
                                   uint32_t at)
{
    const struct operation *command = &history->operations.items[at];
    if (command->outcome == OUTCOME_FAILED) {
        return;
    }
    facts->uncertain = facts->partial = true;
    facts->last = HISTORY_NEVER;
    if (command->function == FUNCTION_RETURN_ORDER) {
        if (facts->reserve == NAME_NONE) {
            facts->reserve = at;
        }
        facts->possible = true;
    }
}

struct order_facts *order_table(const struct history *history, const struct check_options *options)
{
    struct order_facts *table = memory_zalloc((history->texts.count + 1u) * sizeof *table);
    for (uint32_t i = 0; i < history->texts.count; i++) {
        table[i].reserve = table[i].granted = table[i].deducted = table[i].released =
            table[i].cancelled = NAME_NONE;
    }
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct operation *operation = &history->operations.items[i];
        if (function_is_order_command((enum event_function)operation->function)) {
            summarize_command(&table[operation->order], history, i, options);
        }
        if (operation->other != NAME_NONE) {
            summarize_second_order(&table[operation->other], history, i);
        }
        if ((function_is_transfer((enum event_function)operation->function) ||
             function_is_count((enum event_function)operation->function)) &&
            operation->order != NAME_NONE) {
            table[operation->order].uncertain |= operation_is_indeterminate(operation);
        }
    }
    return table;
}

int64_t units_requested_by(const struct history *history, uint32_t reserve, uint32_t stock)
{
    const struct operation *operation = &history->operations.items[reserve];
    int64_t units = 0;
    for (uint32_t i = 0; i < operation->asked_count; i++) {
        const struct history_line *line = &history->lines.items[operation->asked + i];
        units += line->stock == stock ? line->quantity : 0;
    }
    return units;
}
