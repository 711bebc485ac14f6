/*
 * known_holds.c - finds the orders of an import that already exist in the ledger, and decides what
 * to do with each. An import and its dry run both start with this step, so they agree.
 *
 * An order that an earlier import created is left unchanged, even if it has since been deducted or
 * released. The one exception is that its hold is extended if the file has a later expiry time,
 * or confirms the order.
 *
 * An `item` identifies one order of the file. It is an index into run->live, the list of the file's
 * unexpired orders.
 */
#include <holdfast/messages.h>
#include <stdlib.h>
#include <string.h>

#include "commands/orders/hold_terms.h"
#include "commands/orders/order_search.h"
#include "import_holds.h"

/* Expiry times that differ by at most this much count as equal, to allow for clock skew and the
 * latency of the command. */
#define EXPIRY_TOLERANCE_MS INT64_C(60000)

/* How the ledger's order compares with the file's order of the same id. */
enum comparison {
    EXISTING_NONE,
    EXISTING_SAME,
    EXISTING_NEEDS_EXTENSION,
    /* An interrupted import created only part of the order. */
    EXISTING_PARTIAL,
    /* The lines differ. */
    EXISTING_OTHER_LINES,
    /* The channel or the purchase limits differ. */
    EXISTING_OTHER_TERMS,
    EXISTING_CLOSED,
    /* The order was confirmed, and some of its units have been released since. */
    EXISTING_RELEASED_SINCE,
    /* The file does not say which units remain to be shipped. */
    EXISTING_UNKNOWN_REMAINDER
};

struct existing {
    enum comparison comparison;
    hf_order_state state;
    bool has_freed_units;
    bool can_reacquire;
};

struct search {
    const struct holds_import *run;
    struct existing *existing; /* one for each item */
};

/* Returns true if the order originally reserved the file's lines. Later deductions and releases are
 * ignored. */
static bool has_same_lines(const struct holds_import *run, size_t item, const hf_v1_order *order)
{
    const struct held_order *held = live_order(run, item);
    const hf_line *lines = run->list.lines + held->first_line;
    bool same = order->lines_count == held->line_count;
    for (size_t i = 0; same && i < order->lines_count; i++) {
        same = strcmp(order->lines[i]->sku, lines[i].sku) == 0 &&
               order->lines[i]->warehouse == lines[i].warehouse &&
               order->lines[i]->reserved == lines[i].quantity;
    }
    return same;
}

/* Returns true if the units that the order still holds are exactly the file's lines. */
static bool has_same_open_lines(const struct holds_import *run, size_t item,
                                const hf_v1_order *order)
{
    const struct held_order *held = live_order(run, item);
    const hf_line *lines = run->list.lines + held->first_line;
    size_t found = 0;
    for (size_t i = 0; i < order->lines_count; i++) {
        const hf_v1_order_line *line = order->lines[i];
        if (line->open == 0) {
            continue;
        }
        if (found == held->line_count || strcmp(line->sku, lines[found].sku) != 0 ||
            line->warehouse != lines[found].warehouse || line->open != lines[found].quantity) {
            return false;
        }
        found++;
    }
    return found == held->line_count;
}

/* Returns true if the order has a line, of any quantity, for each of the file's lines. */
static bool has_every_line(const struct holds_import *run, size_t item, const hf_v1_order *order)
{
    const struct held_order *held = live_order(run, item);
    const hf_line *lines = run->list.lines + held->first_line;
    size_t found = 0;
    for (size_t i = 0; i < order->lines_count && found < held->line_count; i++) {
        if (strcmp(order->lines[i]->sku, lines[found].sku) == 0 &&
            order->lines[i]->warehouse == lines[found].warehouse) {
            found++; /* both lists are sorted */
        }
    }
    return found == held->line_count;
}

/* Returns true if the file would extend the order's hold. That happens if the file confirms the
 * order, or gives a later expiry time that the ledger allows. A duration that is counted from
 * the time of the import, such as --ttl, never extends a hold. */
static bool would_extend_hold(const struct holds_import *run, const struct held_order *held,
                              const hf_v1_order *order)
{
    int64_t now_ms = run->import->now_ms;
    if (held->is_confirmed) {
        return order->confirmed_at_ms == 0;
    }
    bool is_allowed = held->allows_backorder || held->end_ms - now_ms <= run->longest_ttl_ms;
    return is_allowed && held->end_ms > order->expires_at_ms + EXPIRY_TOLERANCE_MS;
}

/*
 * Returns true if an interrupted import created the order without some of its backordered units.
 * For each line, stores in exported_line.restored how many units the ledger already has.
 */
static bool is_partly_imported(const struct holds_import *run, size_t item,
                               const hf_v1_order *order)
{
    const struct held_order *held = live_order(run, item);
    size_t found = 0;
    if (run->list.exported == NULL || !held->allows_backorder) {
        return false;
    }
    /*
     * Walk through the file's lines and the order's lines together. Both lists are sorted, and
     * `found` is the number of the order's lines matched so far. Each line must still be fully
     * open, and have either all of its units or all but the backordered ones.
     */
    for (size_t at = held->first_line; at < held->first_line + held->line_count; at++) {
        const hf_line *wanted = &run->list.lines[at];
        const hf_v1_order_line *line = found < order->lines_count ? order->lines[found] : NULL;
        struct exported_line *exported = &run->list.exported[at];
        bool line_exists = line != NULL && line->warehouse == wanted->warehouse &&
                           strcmp(line->sku, wanted->sku) == 0;
        if (line_exists) {
            found++;
        }
        exported->restored = line_exists ? line->open : 0;
        exported->planned = exported->restored;
        if ((line_exists && line->open != line->reserved) ||
            (exported->restored != wanted->quantity &&
             exported->restored != wanted->quantity - exported->backordered)) {
            return false;
        }
    }
    return found == order->lines_count;
}

static bool has_freed_units(const hf_v1_order *order)
{
    bool has_freed = false;
    for (size_t i = 0; i < order->lines_count; i++) {
        has_freed = has_freed || order->lines[i]->released + order->lines[i]->expired > 0;
    }
    return has_freed;
}

/* Returns true if the order's hold has ended and can be taken again. A deducted order does not show
 * whether its released units can, so only its expired units count. */
static bool can_reacquire(const hf_v1_order *order)
{
    bool has_units = false;
    for (size_t i = 0; i < order->lines_count; i++) {
        has_units = has_units || order->state == HF_STATE_RELEASED || order->lines[i]->expired > 0;
    }
    return has_units && order->state != HF_STATE_RETURNED && order->replaced_by[0] == '\0';
}

/* Classifies an order that --confirm is to confirm. Once confirmed or shipped, it needs nothing
 * more, whether an import or a shop created it. */
static enum comparison compare_paid_order(const struct holds_import *run, size_t item,
                                          const hf_v1_order *order, bool is_imported)
{
    bool is_confirmed = order->confirmed_at_ms != 0;
    bool has_freed = has_freed_units(order);
    if (live_order(run, item)->unknown_remainder != NULL) {
        /* The refusal asks the user to enter the remainder. An imported order predates it. */
        bool is_entered = is_confirmed && !is_imported && has_every_line(run, item, order);
        return is_entered ? EXISTING_SAME : EXISTING_UNKNOWN_REMAINDER;
    }
    if (is_confirmed && has_same_open_lines(run, item, order)) {
        return EXISTING_SAME; /* a newer file omits the units that have shipped */
    }
    bool is_active = order->state == HF_STATE_ACTIVE;
    if (!is_active && !is_confirmed && (has_freed || !is_imported)) {
        return EXISTING_CLOSED;
    }
    if (!has_same_lines(run, item, order) || (has_freed && !is_confirmed)) {
        return EXISTING_OTHER_LINES;
    }
    if (has_freed) {
        return EXISTING_RELEASED_SINCE;
    }
    return is_active && !is_confirmed ? EXISTING_NEEDS_EXTENSION : EXISTING_SAME;
}

static bool is_paid_order(const struct holds_import *run, size_t item)
{
    return run->import->confirm && live_order(run, item)->is_confirmed;
}

static void classify_order(void *user, size_t item, const hf_v1_order *order)
{
    struct search *search = user;
    const struct holds_import *run = search->run;
    struct existing *existing = &search->existing[item];
    bool extends_hold = would_extend_hold(run, live_order(run, item), order);
    bool is_imported = strcmp(order->reason, IMPORT_REASON) == 0;
    existing->state = order->state;
    if (is_paid_order(run, item)) {
        existing->has_freed_units = has_freed_units(order);
        existing->can_reacquire = can_reacquire(order);
        existing->comparison = compare_paid_order(run, item, order, is_imported);
        return;
    }
    /* An order that is no longer active is refused if no import created it, or if the file would
     * extend its hold. */
    if (order->state != HF_STATE_ACTIVE && (extends_hold || !is_imported)) {
        existing->comparison = EXISTING_CLOSED;
    } else if (!hold_terms_match(live_order(run, item)->terms, order)) {
        existing->comparison = EXISTING_OTHER_TERMS;
    } else if (!has_same_lines(run, item, order)) {
        existing->comparison = EXISTING_OTHER_LINES;
    } else if (extends_hold) {
        existing->comparison = EXISTING_NEEDS_EXTENSION;
    } else {
        existing->comparison = EXISTING_SAME;
    }
    if (existing->comparison == EXISTING_OTHER_LINES && is_imported &&
        is_partly_imported(run, item, order)) {
        existing->comparison = EXISTING_PARTIAL;
    }
}

static const char *id_of(const void *user, size_t item)
{
    const struct search *search = user;
    return live_order_id(search->run, item);
}

static void refuse_unknown_remainder(struct holds_import *run, size_t item, bool exists)
{
    const char *reason = live_order(run, item)->unknown_remainder;
    if (exists) {
        refuse_hold(run, item,
                    "%s, and the order already exists; check with holdfast order get that it is "
                    "confirmed and has all its unshipped lines",
                    reason);
    } else {
        refuse_hold(run, item,
                    "%s, and the file does not say which units remain, so none of its lines is "
                    "held; hold all its unshipped lines with holdfast order reserve --confirm",
                    reason);
    }
}

static void refuse_closed(struct holds_import *run, size_t item, const struct existing *existing)
{
    const char *advice =
        existing->can_reacquire
            ? "; if it is still to be shipped, use holdfast order confirm --reacquire"
            : "";
    if (is_paid_order(run, item) && existing->state == HF_STATE_DEDUCTED) {
        refuse_hold(run, item, "is already deducted%s and was not changed%s",
                    existing->has_freed_units ? " in part" : "", advice);
    } else {
        refuse_hold(run, item, "already exists and is %s%s", hf_order_state_name(existing->state),
                    advice);
    }
}

/* Returns true if the order still has to be sent. Otherwise records the order's outcome (unchanged,
 * held or refused) and returns false. */
static bool triage_order(struct holds_import *run, size_t item, const struct existing *existing)
{
    bool is_paid = is_paid_order(run, item);
    switch (existing->comparison) {
    case EXISTING_UNKNOWN_REMAINDER:
        refuse_unknown_remainder(run, item, true);
        return false;
    case EXISTING_NONE:
    case EXISTING_PARTIAL:
        if (live_order(run, item)->unknown_remainder != NULL) {
            refuse_unknown_remainder(run, item, false);
            return false;
        }
        run->list.orders[run->live[item]].needs_restoring =
            run->list.exported != NULL && live_order(run, item)->allows_backorder;
        return true;
    case EXISTING_SAME:
    case EXISTING_RELEASED_SINCE:
        if (existing->comparison == EXISTING_RELEASED_SINCE || existing->state != HF_STATE_ACTIVE) {
            run->list.orders[run->live[item]].doubt = DOUBT_NONE;
        }
        count_unchanged(run, item);
        return false;
    case EXISTING_NEEDS_EXTENSION:
        if (run->import->dry_run) {
            count_hold(run, item, 0); /* extending a hold needs no stock */
        }
        return !run->import->dry_run;
    case EXISTING_OTHER_LINES:
        refuse_hold(run, item, "already exists with different lines and was not changed%s",
                    is_paid ? "; if it is the same order and the file is right, correct it with "
                              "holdfast order reserve --set-lines --confirm"
                            : "");
        return false;
    case EXISTING_OTHER_TERMS:
        refuse_hold(
            run, item,
            "already exists with a different channel or purchase limits, and was not changed");
        return false;
    case EXISTING_CLOSED:
        refuse_closed(run, item, existing);
        return false;
    }
    return true;
}

bool handle_existing_holds(struct holds_import *run, uint64_t log_index)
{
    struct search found = {run, memory_zalloc((run->live_count + 1) * sizeof *found.existing)};
    const struct order_search search = {.cli = run->import->cli,
                                        .count = run->live_count,
                                        .log_index = log_index,
                                        .user = &found,
                                        .id = id_of,
                                        .on_found = classify_order};
    bool answered = run->live_count == 0 || order_search_run(&search);
    size_t kept = 0;
    struct noted_rows released = {0};
    for (size_t i = 0; answered && i < run->live_count; i++) {
        if (found.existing[i].comparison == EXISTING_RELEASED_SINCE) {
            noted_rows_add_line(&released, live_order(run, i)->line);
        }
        if (triage_order(run, i, &found.existing[i])) {
            run->live[kept++] = run->live[i];
        }
    }
    if (answered) {
        run->live_count = kept;
    }
    noted_rows_report(&released, run->import,
                      "warning: units of the order were released after it was confirmed, and are "
                      "not held again");
    free(found.existing);
    return answered;
}
