/*
 * witness_facts.c - what the answers to an order's commands tell of stocks: what a refusal found
 * there, and that a source which was passed over did not have enough.
 */
#include "linearizability/order_worlds.h"

bool orders_is_on_stock(int verdict)
{
    return verdict == HF_INSUFFICIENT_STOCK || verdict == HF_SKU_NOT_FOUND ||
           verdict == HF_WAREHOUSE_DISABLED;
}

/* Units of the stock that the order holds. False: the worlds differ in that. */
static bool held_units(const struct orders *orders, uint32_t stock, int64_t *held)
{
    *held = order_holds(&orders->worlds[0].order, stock);
    for (uint32_t i = 1; i < orders->count; i++) {
        if (order_holds(&orders->worlds[i].order, stock) != *held) {
            return false;
        }
    }
    return true;
}

/* Does the command count as there for it what the order at hand holds? An edit does of its own
 * order, and whoever replaces one. Of a command that does neither, its own order has nothing to
 * say. */
static bool counts_held(const struct orders *orders, const struct operation *command)
{
    return command->set_lines || orders_name_beside(orders, command);
}

static void add_need(struct orders *orders, uint32_t at, const struct history_line *line)
{
    const struct operation *command = &orders->history->operations.items[at];
    int64_t held = 0;
    if ((!counts_held(orders, command) || held_units(orders, line->stock, &held)) &&
        line->quantity > held) {
        witness_add_fact(orders->witness,
                         (struct witness_fact){key_of(command), line->quantity - held, line->stock,
                                               at, FACT_NEED});
    }
}

static void add_refusal(struct orders *orders, uint32_t at)
{
    const struct history *history = orders->history;
    const struct operation *command = &history->operations.items[at];
    enum event_function function = (enum event_function)command->function;
    int64_t held = 0;
    for (uint32_t i = 0; i < command->answered_count; i++) {
        const struct history_failed_line *line = &history->failed.items[command->answered + i];
        if (!counts_held(orders, command) || held_units(orders, line->stock, &held)) {
            witness_add_failed_line(orders->witness, at, line, held);
        }
    }
    bool asks = function_makes_order(function) || function == FUNCTION_TRANSFER ||
                function == FUNCTION_SHIP_TRANSFER;
    bool tells_all = asks && !command->add_lines && !command->split && command->answered_count > 0;
    for (uint32_t i = 0; tells_all && i < command->asked_count; i++) {
        const struct history_line *line = &history->lines.items[command->asked + i];
        if (!operation_failed_on(history, command, line->stock)) {
            add_need(orders, at, line);
        }
    }
}

/* Two orders have a say in what is there for it: neither alone tells. */
static bool is_of_two(const struct orders *orders, const struct operation *command)
{
    return command->other != NAME_NONE &&
           (command->set_lines || !orders_name_beside(orders, command));
}

/* ---- sources ---- */

/* Which of the command's sources the line came from. */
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

/* Sources are asked in their order. One that was passed over may have had this line, and lacked
 * another; not if there is no other, nor if the lines come from several sources: then each is from
 * the first that has it. */
static void add_choice(struct orders *orders, uint32_t at)
{
    const struct history *history = orders->history;
    const struct operation *command = &history->operations.items[at];
    bool one_by_one = command->asked_count == 1;
    for (uint32_t i = 1; i < command->asked_count; i++) {
        one_by_one |= source_of(history, command, i) != source_of(history, command, 0);
    }
    for (uint32_t i = 0; one_by_one && i < command->asked_count; i++) {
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
    if (command->replayed || is_of_two(orders, command) || orders->witness->entangled[at]) {
        return;
    }
    if (orders_is_on_stock(command->verdict)) {
        add_refusal(orders, at);
    } else if (command->verdict == HF_OK && command->placed && !command->set_lines &&
               !command->add_lines && command->other == NAME_NONE) {
        add_choice(orders, at);
    }
}
