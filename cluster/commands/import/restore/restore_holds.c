/*
 * restore_holds.c - restores the exported orders that a plain Reserve cannot recreate (see
 * restore.h).
 *
 * The held units of all orders are reserved first, so that no backorder takes them. Then the
 * backordered units are added in queue order. They are added one line at a time, because the lines
 * of one order may have different queue positions.
 *
 * Each step is a Reserve that replaces the order's lines with their cumulative quantities. A step
 * is therefore safe to repeat.
 */
#include <stdlib.h>

#include "commands/import/import_holds.h"
#include "commands/import/restore.h"

#define HELD_UNITS_STEP SIZE_MAX

struct step {
    size_t item; /* identifies the order: an index into holds_import.live */
    size_t line; /* the index of the line whose backordered units are added, or HELD_UNITS_STEP */
};

static int compare_numbers(uint64_t a, uint64_t b)
{
    return (a > b) - (a < b);
}

/* Sorts the steps for held units before the steps for backorders. Steps for held units are
 * sorted by item, and steps for backorders by queue position. */
static int compare_steps(const void *a, const void *b, void *user)
{
    const struct holds_import *run = user;
    const struct step *left = a;
    const struct step *right = b;
    if (left->line == HELD_UNITS_STEP && right->line == HELD_UNITS_STEP) {
        return compare_numbers(left->item, right->item);
    }
    if (left->line == HELD_UNITS_STEP || right->line == HELD_UNITS_STEP) {
        return left->line == HELD_UNITS_STEP ? -1 : 1;
    }
    const struct exported_line *one = &run->list.exported[left->line];
    const struct exported_line *other = &run->list.exported[right->line];
    int order = compare_numbers(one->queue_index, other->queue_index);
    if (order == 0) {
        order = compare_numbers(one->queue_sub, other->queue_sub);
    }
    return order != 0 ? order : compare_numbers(left->line, right->line);
}

/* Returns the remaining steps in the order in which they must run. The caller frees the array. */
static struct step *list_steps(struct holds_import *run, size_t *count)
{
    struct buffer steps = {0};
    for (size_t item = 0; item < run->live_count; item++) {
        const struct held_order *order = live_order(run, item);
        if (!order->needs_restoring) {
            continue;
        }
        bool needs_held_units = false;
        for (size_t at = order->first_line; at < order->first_line + order->line_count; at++) {
            const struct exported_line *line = &run->list.exported[at];
            int64_t quantity = run->list.lines[at].quantity;
            needs_held_units = needs_held_units || line->restored < quantity - line->backordered;
            if (line->backordered > 0 && line->restored < quantity) {
                buffer_append(&steps, &(struct step){item, at}, sizeof(struct step));
            }
        }
        if (needs_held_units) {
            buffer_append(&steps, &(struct step){item, HELD_UNITS_STEP}, sizeof(struct step));
        }
    }
    *count = steps.len / sizeof(struct step);
    if (*count > 0) {
        qsort_r(steps.data, *count, sizeof(struct step), compare_steps, run);
    }
    return (struct step *)(void *)steps.data;
}

/* Adds the step's Reserve to the batch. Returns its lines, which the caller frees after sending. */
static hf_line *add_step(struct holds_import *run, struct restoration *restoration,
                         struct step step)
{
    const struct held_order *order = live_order(run, step.item);
    hf_line *lines = memory_alloc(order->line_count * sizeof *lines);
    hf_request reserve = hold_request(run, step.item, step.line != HELD_UNITS_STEP);
    reserve.set_lines = true;
    reserve.command.lines = lines;
    reserve.command.line_count = 0;
    for (size_t at = order->first_line; at < order->first_line + order->line_count; at++) {
        struct exported_line *line = &run->list.exported[at];
        hf_line wanted = run->list.lines[at];
        int64_t held = wanted.quantity - line->backordered;
        struct restore_need need = {.overcommitted = line->overcommitted};
        need.held = step.line == HELD_UNITS_STEP && line->planned < held ? held - line->planned : 0;
        need.backordered = at == step.line ? line->backordered : 0;
        if (need.held + need.backordered > 0) {
            restoration_need(restoration, wanted.sku, wanted.warehouse, need);
        }
        line->planned += need.held + need.backordered;
        wanted.quantity = line->planned;
        if (wanted.quantity > 0) {
            lines[reserve.command.line_count++] = wanted;
        }
    }
    restoration_add(restoration, &reserve);
    return lines;
}

/* Updates the lines after a batch. A line's `restored` is the quantity that is already in the
 * ledger, and `planned` also includes the batch. If the batch was applied, `restored` advances to
 * `planned`. Otherwise `planned` is reset. */
static void update_restored(struct holds_import *run, const struct step *steps, size_t count,
                            bool is_applied)
{
    for (size_t i = 0; i < count; i++) {
        const struct held_order *order = live_order(run, steps[i].item);
        for (size_t at = order->first_line; at < order->first_line + order->line_count; at++) {
            struct exported_line *line = &run->list.exported[at];
            if (is_applied) {
                line->restored = line->planned;
            } else {
                line->planned = line->restored;
            }
        }
    }
}

/* Sends the steps as one batch. If the ledger refuses it, bisects the batch to find the refused
 * order. Returns false after reporting a failed call. */
static bool send_steps(struct holds_import *run, const struct step *steps, size_t count)
{
    struct restoration restoration = {0};
    struct error why;
    hf_line *lines[RESTORE_BATCH_ITEMS];
    size_t added = 0;
    for (size_t i = 0; i < count; i++) {
        if (live_order(run, steps[i].item)->needs_restoring) {
            lines[added++] = add_step(run, &restoration, steps[i]);
        }
    }
    hf_verdict verdict = added > 0 ? restoration_send(&restoration, run->import->cli, &why) : HF_OK;
    while (added > 0) {
        free(lines[--added]);
    }
    update_restored(run, steps, count, verdict == HF_OK);
    /* A verdict below HF_OK is a failed call, and one above it is a refusal. */
    if (verdict <= HF_OK) {
        return verdict == HF_OK;
    }
    if (count > 1) {
        return send_steps(run, steps, count / 2) &&
               send_steps(run, steps + count / 2, count - count / 2);
    }
    refuse_hold(run, steps[0].item, "%s", why.text);
    run->list.orders[run->live[steps[0].item]].needs_restoring = false;
    return true;
}

/* Returns the index after the last step of the batch that starts at `first`. */
static size_t batch_end(const struct holds_import *run, const struct step *steps, size_t first,
                        size_t count)
{
    size_t lines = live_order(run, steps[first].item)->line_count;
    size_t end = first + 1;
    for (; end < count && end - first < RESTORE_BATCH_ITEMS; end++) {
        lines += live_order(run, steps[end].item)->line_count;
        if (lines > RESTORE_BATCH_LINES) {
            break;
        }
    }
    return end;
}

bool restore_holds(struct holds_import *run)
{
    size_t count;
    struct step *steps = list_steps(run, &count);
    bool good = true;
    size_t first = 0;
    while (good && first < count) {
        size_t end = batch_end(run, steps, first, count);
        progress_show(first, count, "holds and backorders");
        good = send_steps(run, steps + first, end - first);
        first = end;
    }
    progress_clear();
    for (size_t item = 0; item < run->live_count; item++) {
        /* send_steps has cleared this flag for each refused order. */
        if (live_order(run, item)->needs_restoring) {
            count_hold(run, item, 0);
        }
    }
    free(steps);
    return good;
}
