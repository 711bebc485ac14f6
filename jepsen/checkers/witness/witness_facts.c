/*
 * witness_facts.c - derives facts about stock levels from the responses to an order's commands.
 *
 * A refusal reports how many units were available. A choice of source warehouse implies that the
 * skipped sources did not have enough.
 *
 * `at` is a command's index in history->operations. command->asked is the index of the first line
 * of its request, and command->answered is the index of the first item of its response.
 * command->places is the number of source warehouses that the command lists.
 */
#include "linearizability/order_worlds.h"

bool orders_is_stock_refusal(int verdict)
{
    return verdict == HF_INSUFFICIENT_STOCK || verdict == HF_SKU_NOT_FOUND ||
           verdict == HF_WAREHOUSE_DISABLED;
}

/* Stores in `held` how many units of this stock level the order holds. The checker may know several
 * possible states of the order (orders->worlds). Returns false if they disagree on the number. */
static bool held_units(const struct orders *orders, uint32_t stock, int64_t *held)
{
    *held = order_held_units(&orders->worlds[0].order, stock);
    for (uint32_t i = 1; i < orders->count; i++) {
        if (order_held_units(&orders->worlds[i].order, stock) != *held) {
            return false;
        }
    }
    return true;
}

/* Returns whether the command can reuse the units that the current order holds. This is true if it
 * edits the order or replaces it. */
static bool reuses_held_units(const struct orders *orders, const struct operation *command)
{
    return command->set_lines || orders_is_second_order(orders, command);
}

/* Records that enough units were available for the line (FACT_NEED). Held units that the command
 * reuses are subtracted: a line of 5 that reuses 2 shows only that 3 were available. Records
 * nothing if the number of reused units is uncertain, or if they cover the whole line. */
static void add_enough_stock_fact(struct orders *orders, uint32_t at,
                                  const struct history_line *line)
{
    const struct operation *command = &orders->history->operations.items[at];
    int64_t held = 0;
    if ((!reuses_held_units(orders, command) || held_units(orders, line->stock, &held)) &&
        line->quantity > held) {
        witness_add_fact(orders->witness,
                         (struct witness_fact){key_of(command), line->quantity - held, line->stock,
                                               at, FACT_NEED});
    }
}

/* Records the facts that follow from a refusal for lack of stock. Each failed line reports its
 * available units. If the response lists every line that failed, the other lines had enough. */
static void add_refusal_facts(struct orders *orders, uint32_t at)
{
    const struct history *history = orders->history;
    const struct operation *command = &history->operations.items[at];
    enum event_function function = (enum event_function)command->function;
    int64_t held = 0;
    for (uint32_t i = 0; i < command->answered_count; i++) {
        const struct history_failed_line *line = &history->failed.items[command->answered + i];
        if (!reuses_held_units(orders, command) || held_units(orders, line->stock, &held)) {
            witness_add_failed_line(orders->witness, at, line, held);
        }
    }
    bool needs_stock = function_makes_order(function) || function == FUNCTION_TRANSFER ||
                       function == FUNCTION_SHIP_TRANSFER;
    /* Whether the lines that the response does not list are known to have had enough. */
    bool reports_all =
        needs_stock && !command->add_lines && !command->split && command->answered_count > 0;
    for (uint32_t i = 0; reports_all && i < command->asked_count; i++) {
        const struct history_line *line = &history->lines.items[command->asked + i];
        if (!operation_failed_on(history, command, line->stock)) {
            add_enough_stock_fact(orders, at, line);
        }
    }
}

/* Returns whether the command's available units depend on an order other than the one being
 * checked. If so, no facts can be derived from the checked order alone. */
static bool depends_on_other_order(const struct orders *orders, const struct operation *command)
{
    return command->other != NAME_NONE &&
           (command->set_lines || !orders_is_second_order(orders, command));
}

/* ---- source warehouses ---- */

/* Returns the position, in the command's list of sources, of the warehouse that supplied the
 * line. */
static uint32_t source_of(const struct history *history, const struct operation *command,
                          uint32_t line)
{
    uint32_t source = 0;
    while (source < command->places && operation_stock_at(history, command, source, line) !=
                                           history->lines.items[command->asked + line].stock) {
        source++;
    }
    return source;
}

/* Records that the sources listed before the chosen one did not have enough units for a line.
 *
 * That conclusion is valid only if each line came from the first source that could supply it. This
 * is known if the command has a single line, or if its lines came from several sources. If several
 * lines all came from one source, nothing is recorded. An earlier source may then have been skipped
 * for lacking just one line, and the response does not show which. */
static void add_skipped_source_facts(struct orders *orders, uint32_t at)
{
    const struct history *history = orders->history;
    const struct operation *command = &history->operations.items[at];
    bool chosen_per_line = command->asked_count == 1;
    for (uint32_t i = 1; i < command->asked_count; i++) {
        chosen_per_line |= source_of(history, command, i) != source_of(history, command, 0);
    }
    for (uint32_t i = 0; chosen_per_line && i < command->asked_count; i++) {
        const struct history_line *line = &history->lines.items[command->asked + i];
        for (uint32_t source = 0; source < source_of(history, command, i); source++) {
            uint32_t stock = operation_stock_at(history, command, source, i);
            witness_add_fact(orders->witness, (struct witness_fact){key_of(command), line->quantity,
                                                                    stock, at, FACT_LESS});
        }
    }
}

void orders_add_facts(struct orders *orders, uint32_t at)
{
    const struct operation *command = &orders->history->operations.items[at];
    if (command->replayed || depends_on_other_order(orders, command) ||
        orders->witness->uncheckable[at]) {
        return;
    }
    if (orders_is_stock_refusal(command->verdict)) {
        add_refusal_facts(orders, at);
    } else if (command->verdict == HF_OK && command->placed && !command->set_lines &&
               !command->add_lines && command->other == NAME_NONE) {
        add_skipped_source_facts(orders, at);
    }
}
