/*
 * check_set.c - checks holds as a grow-only set, like Jepsen's set-full checker.
 *
 * Each stock level (one SKU in one warehouse) has its own set. The elements are the orders that
 * were granted a hold on that stock level. A "read" of the set is a linearizable ReadHistory, which
 * lists the stock level's changes. In contrast, struct history is the test's record of all
 * operations.
 *
 * An element is "known" once its Reserve has been acknowledged or a completed read has contained
 * it. Every read that is invoked after that must contain it. Elements are classified as follows:
 *
 *   stable      contained in every read after it became known
 *   stale       missing from a read after it became known, but present in the final reads
 *   lost        known, but missing from the final reads
 *   never read  no read was invoked after it became known
 *   doubled     contained twice in one read
 *   unexpected  contained in a read, although it was certainly never reserved
 *
 * Lost, stale, doubled and unexpected elements make the check fail.
 */
#include <stdlib.h>

#include "linearizability/order_table.h"

/* `reserve`, `first_missed`, `last_missed` and `seen` are indexes into history->operations. */
struct element {
    uint32_t order;
    uint32_t reserve;      /* the acknowledged Reserve, or NAME_NONE */
    uint32_t known_at;     /* event number at which it became known */
    uint32_t first_missed; /* first read that should have contained it but did not */
    uint32_t last_missed;  /* last such read */
    uint32_t seen;         /* last read that contained it */
    bool was_checked;      /* a read was invoked after it became known */
};

struct set {
    struct check *check;
    const struct history *history;
    struct order_facts *orders;
    uint32_t *history_reads; /* history reads of the current stock level, in invocation order */
    uint32_t history_read_count;
    struct element *elements;
    uint32_t element_count;
    uint32_t element_capacity;
    uint32_t *element_numbers; /* order -> its index in `elements` + 1, or 0 */
    uint32_t *last_seen_in;    /* order -> 1 + the last read that contained it */
    bool *may_be_held_again;   /* indexed by order */
    int64_t stable;
    int64_t lost;
    int64_t stale;
    int64_t never_read;
};

static const struct operation *operation_at(const struct set *set, uint32_t at)
{
    return &set->history->operations.items[at];
}

static struct element *element_of(struct set *set, uint32_t order)
{
    if (set->element_numbers[order] == 0) {
        if (set->element_count == set->element_capacity) {
            set->element_capacity = set->element_capacity * 2 + 64;
            set->elements =
                memory_realloc(set->elements, set->element_capacity * sizeof *set->elements);
        }
        set->elements[set->element_count] = (struct element){.order = order,
                                                             .reserve = NAME_NONE,
                                                             .known_at = HISTORY_NEVER,
                                                             .first_missed = NAME_NONE,
                                                             .last_missed = NAME_NONE,
                                                             .seen = NAME_NONE};
        set->element_numbers[order] = ++set->element_count;
    }
    return &set->elements[set->element_numbers[order] - 1];
}

/* Adds an element for each acknowledged hold on the stock level. */
static void add_holds(struct set *set, uint32_t stock)
{
    for (uint32_t i = 0; i < set->history->operations.count; i++) {
        const struct operation *operation = operation_at(set, i);
        /* True if the ledger chose the warehouses, but its choice was not recorded. */
        bool source_unknown = operation_is_sourced(operation) && !operation->placed;
        if (operation->function == FUNCTION_RESERVE && operation->outcome == OUTCOME_OK &&
            !source_unknown && units_requested_by(set->history, i, stock) > 0) {
            struct element *element = element_of(set, operation->order);
            if (operation->completed < element->known_at) {
                element->known_at = operation->completed;
                element->reserve = i;
            }
        }
    }
}

/* Marks the elements that the read contains, and reports doubled and unexpected ones. */
static void mark_elements(struct set *set, uint32_t read_index)
{
    const struct operation *read = operation_at(set, read_index);
    for (uint32_t i = 0; i < read->answered_count; i++) {
        const struct history_row *row = &set->history->rows.items[read->answered + i];
        if ((row->op != HF_OP_RESERVE && row->op != HF_OP_BACKORDER) || row->order == NAME_NONE) {
            continue;
        }
        const struct order_facts *facts = &set->orders[row->order];
        /* An order may appear twice in one read only if it was edited, has backorders, or had a
         * release undone (see find_late_shipments). */
        if (set->last_seen_in[row->order] == read_index + 1 && !facts->edited &&
            !facts->may_backorder && !set->may_be_held_again[row->order]) {
            check_invalid(set->check, CHECK_NAMES(read_index, set->orders[row->order].reserve),
                          "a hold appears twice");
        }
        set->last_seen_in[row->order] = read_index + 1;
        struct element *element = element_of(set, row->order);
        if (!set->orders[row->order].possible && element->seen == NAME_NONE) {
            check_invalid(set->check, CHECK_NAMES(read_index, set->orders[row->order].reserve),
                          "a hold exists that was never granted");
        }
        element->seen = read_index;
    }
}

/* Records which elements are missing from the read although they were known when it was invoked. */
static void record_missing(struct set *set, uint32_t read_index)
{
    const struct operation *read = operation_at(set, read_index);
    for (uint32_t i = 0; i < set->element_count; i++) {
        struct element *element = &set->elements[i];
        bool seen = set->last_seen_in[element->order] == read_index + 1;
        if (element->known_at < read->invoked) {
            element->was_checked = true;
            if (!seen) {
                if (element->first_missed == NAME_NONE) {
                    element->first_missed = read_index;
                }
                element->last_missed = read_index;
            }
        }
        if (seen && read->completed < element->known_at) {
            element->known_at = read->completed;
        }
    }
}

static void classify_elements(struct set *set)
{
    for (uint32_t i = 0; i < set->element_count; i++) {
        const struct element *element = &set->elements[i];
        uint32_t first_missed = element->first_missed;
        if (!element->was_checked) {
            set->never_read++;
        } else if (first_missed == NAME_NONE) {
            set->stable++;
        } else if (element->seen == NAME_NONE ||
                   operation_at(set, element->seen)->invoked <
                       operation_at(set, element->last_missed)->invoked) {
            set->lost++; /* no read contained it after the last read that missed it */
            check_invalid(set->check, CHECK_NAMES(element->reserve, first_missed),
                          "a hold is lost");
        } else {
            set->stale++;
            check_invalid(set->check, CHECK_NAMES(element->reserve, first_missed, element->seen),
                          "a linearizable read is stale: it lacks a hold that was known");
        }
    }
}

static void check_stock(struct set *set, uint32_t stock)
{
    add_holds(set, stock);
    for (uint32_t i = 0; i < set->history_read_count; i++) {
        mark_elements(set, set->history_reads[i]);
        record_missing(set, set->history_reads[i]);
    }
    classify_elements(set);
    for (uint32_t i = 0; i < set->element_count; i++) {
        set->element_numbers[set->elements[i].order] = 0;
    }
    set->element_count = 0;
}

static void find_history_reads(struct set *set, uint32_t stock)
{
    set->history_read_count = 0;
    for (uint32_t i = 0; i < set->history->operations.count; i++) {
        const struct operation *operation = operation_at(set, i);
        if (operation->function == FUNCTION_READ_HISTORY && operation->verdict == HF_OK &&
            !operation->stale && operation_stock(set->history, operation) == stock) {
            set->history_reads[set->history_read_count++] = i;
        }
    }
}

static bool has_history_read(const struct set *set)
{
    for (uint32_t i = 0; i < set->history->operations.count; i++) {
        const struct operation *operation = operation_at(set, i);
        if (operation->function == FUNCTION_READ_HISTORY && operation->verdict == HF_OK) {
            return true;
        }
    }
    return false;
}

/* Finds the orders that may legitimately be held twice. A forced Deduct can be backdated to before
 * the order was released. The ledger then undoes the release by holding the units again. Returns an
 * array indexed by order, which the caller frees. */
static bool *find_late_shipments(const struct history *history)
{
    bool *orders = memory_zalloc((history->texts.count + 1u) * sizeof *orders);
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct operation *command = &history->operations.items[i];
        if (command->function == FUNCTION_DEDUCT && command->force && command->has_time) {
            orders[command->order] = true;
        }
    }
    return orders;
}

void check_set(struct check *check, const struct history *history,
               const struct check_options *options)
{
    size_t text_count = history->texts.count + 1u;
    struct set set = {.check = check,
                      .history = history,
                      .may_be_held_again = find_late_shipments(history),
                      .orders = order_table(history, options),
                      .history_reads =
                          memory_alloc((history->operations.count + 1u) * sizeof(uint32_t)),
                      .element_numbers = memory_zalloc(text_count * sizeof(uint32_t)),
                      .last_seen_in = memory_zalloc(text_count * sizeof(uint32_t))};
    if (has_history_read(&set)) {
        for (uint32_t stock = 0; stock < history_stock_count(history); stock++) {
            find_history_reads(&set, stock);
            if (set.history_read_count > 0) {
                check_mark_examined(check);
                check_stock(&set, stock);
            }
        }
    }
    check_add_fact(check, "stable", set.stable);
    check_add_fact(check, "lost", set.lost);
    check_add_fact(check, "stale", set.stale);
    check_add_fact(check, "never-read", set.never_read);
    free(set.orders);
    free(set.history_reads);
    free(set.elements);
    free(set.element_numbers);
    free(set.last_seen_in);
    free(set.may_be_held_again);
}
