/*
 * check_set.c - checks holds as a grow-only set, like Jepsen's set-full checker.
 *
 * Each order that was granted a hold on a stock level is an element. Each linearizable read of the
 * stock level's history is a read of the set.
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
 * Lost, stale, doubled and unexpected elements make the history invalid.
 */
#include <stdlib.h>

#include "linearizability/order_table.h"

struct element {
    uint32_t order;
    uint32_t reserve;     /* the acknowledged Reserve, or NAME_NONE */
    uint32_t known;       /* event number at which it became known */
    uint32_t missed;      /* first read that should have contained it but did not */
    uint32_t last_missed; /* last such read */
    uint32_t shown;       /* last read that contained it */
    bool asked;           /* a read was invoked after it became known */
};

struct set {
    struct check *check;
    const struct history *history;
    struct order_facts *orders;
    uint32_t *readings; /* history reads of the current stock level, in invocation order */
    uint32_t reading_count;
    struct element *elements;
    uint32_t element_count;
    uint32_t element_capacity;
    uint32_t *places; /* order -> its index in `elements` + 1, or 0 */
    uint32_t *marks;  /* order -> 1 + the last read that contained it */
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
    if (set->places[order] == 0) {
        if (set->element_count == set->element_capacity) {
            set->element_capacity = set->element_capacity * 2 + 64;
            set->elements =
                memory_realloc(set->elements, set->element_capacity * sizeof *set->elements);
        }
        set->elements[set->element_count] = (struct element){
            order, NAME_NONE, HISTORY_NEVER, NAME_NONE, NAME_NONE, NAME_NONE, false};
        set->places[order] = ++set->element_count;
    }
    return &set->elements[set->places[order] - 1];
}

/* Adds an element for each acknowledged hold on the stock level. */
static void take_holds(struct set *set, uint32_t stock)
{
    for (uint32_t i = 0; i < set->history->operations.count; i++) {
        const struct operation *operation = operation_at(set, i);
        bool somewhere = operation_is_sourced(operation) && !operation->placed;
        if (operation->function == FUNCTION_RESERVE && operation->outcome == OUTCOME_OK &&
            !somewhere && reserve_units(set->history, i, stock) > 0) {
            struct element *element = element_of(set, operation->order);
            if (operation->completed < element->known) {
                element->known = operation->completed;
                element->reserve = i;
            }
        }
    }
}

/* Marks the elements that the read contains, and reports doubled and unexpected ones. */
static void take_rows(struct set *set, uint32_t reading)
{
    const struct operation *read = operation_at(set, reading);
    for (uint32_t i = 0; i < read->answered_count; i++) {
        const struct history_row *row = &set->history->rows.items[read->answered + i];
        if ((row->op != HF_OP_RESERVE && row->op != HF_OP_BACKORDER) || row->order == NAME_NONE) {
            continue;
        }
        const struct order_facts *facts = &set->orders[row->order];
        if (set->marks[row->order] == reading + 1 && !facts->edited && !facts->waits) {
            check_invalid(set->check, CHECK_NAMES(reading, set->orders[row->order].reserve),
                          "a hold is there twice");
        }
        set->marks[row->order] = reading + 1;
        struct element *element = element_of(set, row->order);
        if (!set->orders[row->order].possible && element->shown == NAME_NONE) {
            check_invalid(set->check, CHECK_NAMES(reading, set->orders[row->order].reserve),
                          "a hold is there that nobody was granted");
        }
        element->shown = reading;
    }
}

/* Records which elements are missing from the read although they were known when it was invoked. */
static void compare(struct set *set, uint32_t reading)
{
    const struct operation *read = operation_at(set, reading);
    for (uint32_t i = 0; i < set->element_count; i++) {
        struct element *element = &set->elements[i];
        bool shown = set->marks[element->order] == reading + 1;
        if (element->known < read->invoked) {
            element->asked = true;
            if (!shown) {
                element->missed = element->missed == NAME_NONE ? reading : element->missed;
                element->last_missed = reading;
            }
        }
        if (shown && read->completed < element->known) {
            element->known = read->completed;
        }
    }
}

static void classify_elements(struct set *set)
{
    for (uint32_t i = 0; i < set->element_count; i++) {
        const struct element *element = &set->elements[i];
        uint32_t missed = element->missed;
        if (!element->asked) {
            set->never_read++;
        } else if (missed == NAME_NONE) {
            set->stable++;
        } else if (element->shown == NAME_NONE ||
                   operation_at(set, element->shown)->invoked <
                       operation_at(set, element->last_missed)->invoked) {
            set->lost++;
            check_invalid(set->check, CHECK_NAMES(element->reserve, missed), "a hold is lost");
        } else {
            set->stale++;
            check_invalid(set->check, CHECK_NAMES(element->reserve, missed, element->shown),
                          "a linearizable reading is stale: it lacks a hold that was known");
        }
    }
}

static void check_stock(struct set *set, uint32_t stock)
{
    take_holds(set, stock);
    for (uint32_t i = 0; i < set->reading_count; i++) {
        take_rows(set, set->readings[i]);
        compare(set, set->readings[i]);
    }
    classify_elements(set);
    for (uint32_t i = 0; i < set->element_count; i++) {
        set->places[set->elements[i].order] = 0;
    }
    set->element_count = 0;
}

static void find_readings(struct set *set, uint32_t stock)
{
    set->reading_count = 0;
    for (uint32_t i = 0; i < set->history->operations.count; i++) {
        const struct operation *operation = operation_at(set, i);
        if (operation->function == FUNCTION_READ_HISTORY && operation->verdict == HF_OK &&
            !operation->stale && operation_stock(set->history, operation) == stock) {
            set->readings[set->reading_count++] = i;
        }
    }
}

void check_set(struct check *check, const struct history *history,
               const struct check_options *options)
{
    size_t texts = history->texts.count + 1u;
    struct set set = {.check = check,
                      .history = history,
                      .orders = order_table(history, options),
                      .readings = memory_alloc((history->operations.count + 1u) * sizeof(uint32_t)),
                      .places = memory_zalloc(texts * sizeof(uint32_t)),
                      .marks = memory_zalloc(texts * sizeof(uint32_t))};
    bool any = false;
    for (uint32_t i = 0; i < history->operations.count && !any; i++) {
        any = operation_at(&set, i)->function == FUNCTION_READ_HISTORY &&
              operation_at(&set, i)->verdict == HF_OK;
    }
    for (uint32_t stock = 0; any && stock < history_stock_count(history); stock++) {
        find_readings(&set, stock);
        if (set.reading_count > 0) {
            check_mark_examined(check);
            check_stock(&set, stock);
        }
    }
    check_add_fact(check, "stable", set.stable);
    check_add_fact(check, "lost", set.lost);
    check_add_fact(check, "stale", set.stale);
    check_add_fact(check, "never-read", set.never_read);
    free(set.orders);
    free(set.readings);
    free(set.elements);
    free(set.places);
    free(set.marks);
}
