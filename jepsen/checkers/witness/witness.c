/*
 * witness.c - checks linearizability by using the order of the log as a witness.
 *
 * Every response reports a log position, which is packed into a "key" (see log_order.h). The
 * checker does not have to trust those positions. If their order respects real time, and a simple
 * model that follows that order reproduces every response, then the history is linearizable. The
 * check has three stages:
 *
 * 1. Real time. If an operation returned before a command was invoked, the command must have a
 *    larger key. A linearizable read must have a key that is at least as large. No two commands may
 *    have the same key.
 * 2. Orders and transfers (witness_groups.c, witness_orders.c). The commands and reads of each
 *    order are replayed in key order against the order model. This yields the order's effects on
 *    stock levels. A command that names two orders is replayed for both.
 * 3. Stock levels (witness_stocks.c). The effects on each stock level are replayed in key order and
 *    compared with the "facts" about it. Facts come from reads, from failed lines, and from granted
 *    lines, which imply that there was enough stock.
 *
 * Orders interact only through stock levels, and stock levels only through orders. Each can
 * therefore be replayed separately, and the total cost is about that of a sort.
 *
 * Some changes have no key. A command with an unknown outcome may take effect at any position after
 * the operations that had completed when it was invoked, or never. The same is true of an earlier
 * attempt of a retried command, and of an expiry once it is due. The replay positions these changes
 * in two steps:
 * - Stage 2 narrows each one to an interval. For example, a Reserve must precede the first read
 *   that shows its order, and follow the last response that does not.
 * - Stage 3 applies each effect as late as the responses allow. Delaying an effect is harmless as
 *   long as no response has observed it. If several sets of effects explain a response, all of them
 *   are kept until later responses decide.
 *
 * The history is invalid only if no explanation remains. The number of explanations is limited, so
 * a replay that fails after dropping some gives the verdict unknown.
 *
 * If a stock level's history rows were read, the positions in those rows are tried first (see
 * witness_rows.c). The rows are only hints, and never make a history invalid.
 *
 * Stock levels with backorders or counts are left to check_record.c, because their changes depend
 * on more than one order. Their orders are still replayed in stage 2.
 *
 * This checker can miss two kinds of violation:
 * - The lines of a command with an unknown outcome are positioned independently for each stock
 *   level. The checker therefore does not notice if only some of the lines are applied for a while.
 *   It does notice if the command is still partially applied at the end.
 * - If an order has several possible pasts, stage 3 treats each of their effects as optional, and
 *   does not require that exactly one past occurred. The exception is a Deduct with `reacquire`
 *   (see witness_orders.c).
 *
 * The linearizable, conservation and rows checkers examine the same behaviour by other methods.
 */
#include "witness.h"

#include <stdlib.h>

/* ---- lists ---- */

static void *grow_list(void *items, uint32_t count, uint32_t *capacity, size_t size)
{
    if (count == *capacity) {
        *capacity = *capacity < 256 ? 256 : *capacity + *capacity / 2;
        items = memory_realloc(items, *capacity * size);
    }
    return items;
}

void witness_add_effect(struct witness *witness, struct witness_effect effect)
{
    witness->effects.items = grow_list(witness->effects.items, witness->effects.count,
                                       &witness->effects.capacity, sizeof effect);
    witness->effects.items[witness->effects.count++] = effect;
    if (effect.from != effect.until) {
        witness->undecided++;
    }
}

void witness_add_fact(struct witness *witness, struct witness_fact fact)
{
    witness->facts.items = grow_list(witness->facts.items, witness->facts.count,
                                     &witness->facts.capacity, sizeof fact);
    witness->facts.items[witness->facts.count++] = fact;
}

/* ---- stage 1: real time ---- */

static bool must_respect_real_time(const struct operation *operation)
{
    return has_key(operation) && !operation->stale;
}

/* Returns an operation that has this key and completed before `event`, or NAME_NONE. */
static uint32_t operation_with_key(const struct witness *witness, uint32_t event, uint64_t key)
{
    const struct history *history = witness->history;
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct operation *operation = &history->operations.items[i];
        if (operation->completed < event && has_key(operation) && key_of(operation) == key) {
            return i;
        }
    }
    return NAME_NONE;
}

static void check_invocation(struct witness *witness, uint32_t at)
{
    const struct operation *operation = &witness->history->operations.items[at];
    uint64_t reached = witness->floors[at];
    if (!must_respect_real_time(operation)) {
        return;
    }
    /* `reached` is the largest key that any response had reported when this operation was invoked,
     * or 0 if there was no response yet. A read may have that same key, but a command must have a
     * larger one. */
    bool is_too_early = operation_is_command(operation)
                            ? key_of(operation) <= reached && reached != 0
                            : key_of(operation) < reached;
    if (is_too_early) {
        check_invalid(witness->check,
                      CHECK_NAMES(at, operation_with_key(witness, operation->invoked, reached)),
                      operation_is_command(operation)
                          ? "a command is ordered in the log before an operation that completed "
                            "before the command was invoked"
                          : "a linearizable read misses an operation that completed before the "
                            "read was invoked");
    }
}

/* Visits the events in real-time order, and checks each invocation. Whenever a response has the
 * largest key so far, appends the key to witness->reached and its time to witness->times_ns. */
static void walk_real_time(struct witness *witness)
{
    const struct history *history = witness->history;
    uint64_t reached = 0;
    for (uint32_t event = 0; event < history->events; event++) {
        uint32_t at = history->event_operations.items[event];
        if (at == NAME_NONE) {
            continue;
        }
        const struct operation *operation = &history->operations.items[at];
        if (operation->invoked == event) {
            check_invocation(witness, at);
            continue;
        }
        if (has_key(operation) && key_of(operation) > reached) {
            reached = key_of(operation);
            witness->times_ns[witness->reached_count] = operation->completed_ns;
            witness->reached[witness->reached_count++] = reached;
        }
    }
}

uint64_t witness_key_at_time(const struct witness *witness, int64_t time_ns)
{
    uint32_t low = 0;
    uint32_t high = witness->reached_count;
    if (time_ns > witness->history->end_ns) {
        return KEY_NEVER;
    }
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (witness->times_ns[middle] < time_ns) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low > 0 ? witness->reached[low - 1] : 0;
}

/* Computes a lower bound on the log timestamp of each command. Timestamps never decrease along the
 * log, and no command enters the log before it is invoked. */
static void bound_timestamps(struct witness *witness, const uint32_t *sorted, uint32_t count)
{
    const struct history *history = witness->history;
    int64_t latest_ns = 0;
    for (uint32_t i = 0; i < history->operations.count; i++) {
        witness->stamps_ns[i] = history->operations.items[i].invoked_ns;
    }
    for (uint32_t i = 0; i < count; i++) {
        const struct operation *operation = &history->operations.items[sorted[i]];
        if (operation_is_command(operation)) {
            if (operation->invoked_ns > latest_ns) {
                latest_ns = operation->invoked_ns;
            }
            witness->stamps_ns[sorted[i]] = latest_ns;
        }
    }
}

/* Checks that no two commands have the same log position. */
static void check_unique_positions(struct witness *witness, const uint32_t *sorted, uint32_t count)
{
    const struct operation *operations = witness->history->operations.items;
    for (uint32_t i = 1; i < count; i++) {
        if (operation_is_command(&operations[sorted[i]]) &&
            key_of(&operations[sorted[i]]) == key_of(&operations[sorted[i - 1]])) {
            check_invalid(witness->check, CHECK_NAMES(sorted[i - 1], sorted[i]),
                          "two commands have the same log position");
        }
    }
}

/* ---- facts from responses ---- */

void witness_add_failed_line(struct witness *witness, uint32_t at,
                             const struct history_failed_line *line, int64_t held)
{
    uint64_t key = key_of(&witness->history->operations.items[at]);
    if (line->reason == HF_INSUFFICIENT_STOCK) {
        witness_add_fact(witness, (struct witness_fact){key, line->available - held, line->stock,
                                                        at, FACT_AVAILABLE});
    } else if (line->reason == HF_SKU_NOT_FOUND) {
        witness_add_fact(witness, (struct witness_fact){key, 0, line->stock, at, FACT_MISSING});
    } else if (line->reason == HF_WAREHOUSE_DISABLED) {
        witness_add_fact(witness, (struct witness_fact){key, 0, line->stock, at, FACT_DISABLED});
    }
}

/* Records the facts from a CheckStock: each failed line reports why it failed, and every other
 * line had enough stock. */
static void add_check_stock(struct witness *witness, uint32_t at)
{
    const struct history *history = witness->history;
    const struct operation *operation = &history->operations.items[at];
    for (uint32_t i = 0; i < operation->answered_count; i++) {
        witness_add_failed_line(witness, at, &history->failed.items[operation->answered + i], 0);
    }
    for (uint32_t i = 0; i < operation->asked_count; i++) {
        const struct history_line *line = &history->lines.items[operation->asked + i];
        if (!operation_failed_on(history, operation, line->stock)) {
            witness_add_fact(witness, (struct witness_fact){key_of(operation), line->quantity,
                                                            line->stock, at, FACT_NEED});
        }
    }
    if (operation->verdict != HF_OK && operation->answered_count == 0) {
        check_invalid(witness->check, CHECK_NAMES(at), "not available, but no line gives a reason");
    }
}

static void add_reads(struct witness *witness, const uint32_t *sorted, uint32_t count)
{
    const struct history *history = witness->history;
    for (uint32_t i = 0; i < count; i++) {
        const struct operation *operation = &history->operations.items[sorted[i]];
        if (operation->function == FUNCTION_CHECK_STOCK) {
            add_check_stock(witness, sorted[i]);
        }
        if (operation->function != FUNCTION_READ_STOCK) {
            continue;
        }
        for (uint32_t k = 0; k < operation->answered_count; k++) {
            uint32_t seen = operation->answered + k;
            witness_add_fact(witness, (struct witness_fact){key_of(operation), seen,
                                                            history->stocks.items[seen].stock,
                                                            sorted[i], FACT_SEEN});
        }
    }
}

/* Returns whether every log index fits in a key. If one does not, the verdict is unknown. */
static bool keys_fit(struct witness *witness)
{
    const struct history *history = witness->history;
    for (uint32_t i = 0; i < history->operations.count; i++) {
        if (history->operations.items[i].log_index >= LOG_INDEX_MAX) {
            check_unknown(witness->check, CHECK_NAMES(i), "a log index of more than 32 bits");
            return false;
        }
    }
    return true;
}

void check_witness(struct check *check, const struct history *history,
                   const struct check_options *options)
{
    uint32_t count;
    /* The size of the arrays below, which is never zero. */
    uint32_t operations = history->operations.count + 1;
    struct witness witness = {.check = check, .history = history, .options = options};
    if (history->operations.count == 0 || !keys_fit(&witness)) {
        return;
    }
    check_mark_examined(check);
    witness.stocks = stock_table(history);
    witness.floors = log_floors(history);
    witness.times_ns = memory_alloc(operations * sizeof *witness.times_ns);
    witness.reached = memory_alloc(operations * sizeof *witness.reached);
    walk_real_time(&witness);
    uint32_t *sorted = log_order(history, &count);
    check_unique_positions(&witness, sorted, count);
    witness.stamps_ns = memory_alloc(operations * sizeof *witness.stamps_ns);
    bound_timestamps(&witness, sorted, count);
    witness.uncheckable = memory_zalloc(operations * sizeof *witness.uncheckable);
    witness_batches(&witness, sorted, count);
    witness_groups(&witness, sorted, count);
    witness_requests(&witness, sorted, count);
    add_reads(&witness, sorted, count);
    witness_stocks(&witness);
    check_add_fact(check, "replayed", count);
    check_add_fact(check, "effects", witness.effects.count);
    check_add_fact(check, "undecided", (int64_t)witness.undecided);
    free(sorted);
    free(witness.uncheckable);
    free(witness.stocks);
    free(witness.floors);
    free(witness.stamps_ns);
    free(witness.times_ns);
    free(witness.reached);
    free(witness.effects.items);
    free(witness.facts.items);
}
