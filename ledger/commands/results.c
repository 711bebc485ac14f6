/*
 * results.c - collects copies of command results in four growable arrays. The arrays can move when
 * they grow, so the pointers in the results are valid only after results_settle.
 */
#include "ledger/results.h"

#include <stdlib.h>
#include <string.h>

#include "base/limits.h"

/* results_clear frees the arrays if one has more items than this, so that the memory for one very
 * large log entry does not stay allocated. */
#define MAX_RETAINED_ITEMS 4096

void results_free(struct results *results)
{
    free(results->items);
    free(results->lines);
    free(results->order_lines);
    buffer_free(&results->texts);
    *results = (struct results){0};
}

void results_clear(struct results *results)
{
    if (results->count > MAX_RETAINED_ITEMS || results->line_count > MAX_RETAINED_ITEMS ||
        results->order_line_count > MAX_RETAINED_ITEMS) {
        results_free(results);
    }
    results->count = 0;
    results->line_count = 0;
    results->order_line_count = 0;
    buffer_clear(&results->texts);
}

static void *grow(void *items, size_t *capacity, size_t count, size_t item_bytes)
{
    if (count <= *capacity) {
        return items;
    }
    while (*capacity < count) {
        *capacity = *capacity * 2 + 64;
    }
    return memory_realloc(items, *capacity * item_bytes);
}

/* Returns how many failed lines of a result to copy. At ledger version 1 a log entry can have any
 * number of failed lines. If the entry's total would exceed LIMIT_ENTRY_FAILED_LINES, only the
 * command's first failed line is kept. */
static uint32_t lines_to_keep(const struct results *results, const struct ledger_result *result)
{
    bool is_full = results->line_count + result->failed_line_count > LIMIT_ENTRY_FAILED_LINES;
    return is_full && result->failed_line_count > 0 ? 1 : result->failed_line_count;
}

/* Appends copies of a result's placed or backordered lines. */
static void add_order_lines(struct results *results, const struct ledger_line *lines,
                            uint32_t line_count)
{
    size_t count = results->order_line_count + line_count;
    results->order_lines = grow(results->order_lines, &results->order_line_capacity, count,
                                sizeof *results->order_lines);
    for (uint32_t i = 0; i < line_count; i++) {
        results->order_lines[results->order_line_count++] = lines[i];
        buffer_append_bytes(&results->texts, lines[i].sku);
    }
}

void results_add(void *context, uint32_t, const struct ledger_result *result)
{
    struct results *results = context;
    uint32_t lines = lines_to_keep(results, result);
    results->items =
        grow(results->items, &results->capacity, results->count + 1, sizeof *results->items);
    results->lines = grow(results->lines, &results->line_capacity, results->line_count + lines,
                          sizeof *results->lines);
    struct ledger_result *item = &results->items[results->count++];
    *item = *result;
    item->failed_line_count = lines;
    if (result->message != NULL) {
        buffer_append(&results->texts, result->message, strlen(result->message) + 1);
    }
    buffer_append_bytes(&results->texts, result->stock_sku);
    if (result->lots.len != 0) {
        buffer_append_bytes(&results->texts, result->lots);
    }
    if (result->ended_limits.len != 0) {
        buffer_append_bytes(&results->texts, result->ended_limits);
    }
    if (result->setting_changes.len != 0) {
        buffer_append_bytes(&results->texts, result->setting_changes);
    }
    for (uint32_t i = 0; i < lines; i++) {
        results->lines[results->line_count++] = result->failed_lines[i];
        buffer_append_bytes(&results->texts, result->failed_lines[i].sku);
    }
    if (result->placed_line_count > 0) {
        add_order_lines(results, result->placed_lines, result->placed_line_count);
    }
    if (result->backordered_line_count > 0) {
        add_order_lines(results, result->backordered_lines, result->backordered_line_count);
    }
}

/* Points the SKUs of `count` lines at their copies in *text, and advances *text. Returns the line
 * after the last one. */
static struct ledger_line *relink_order_lines(struct ledger_line *line, uint32_t count,
                                              const uint8_t **text)
{
    for (uint32_t i = 0; i < count; i++, line++) {
        line->sku.data = *text;
        *text += line->sku.len;
    }
    return line;
}

void results_settle(struct results *results)
{
    /* Walk the copied texts in exactly the order in which results_add appended them. */
    const uint8_t *text = results->texts.data;
    struct ledger_failed_line *line = results->lines;
    struct ledger_line *order_line = results->order_lines;
    for (size_t i = 0; i < results->count; i++) {
        struct ledger_result *item = &results->items[i];
        if (item->message != NULL) {
            item->message = (const char *)text;
            text += strlen(item->message) + 1;
        }
        item->stock_sku.data = text;
        text += item->stock_sku.len;
        item->lots.data = text;
        text += item->lots.len;
        item->ended_limits.data = text;
        text += item->ended_limits.len;
        item->setting_changes.data = text;
        text += item->setting_changes.len;
        item->failed_lines = line;
        for (uint32_t k = 0; k < item->failed_line_count; k++, line++) {
            line->sku.data = text;
            text += line->sku.len;
        }
        item->placed_lines = order_line;
        order_line = relink_order_lines(order_line, item->placed_line_count, &text);
        item->backordered_lines = order_line;
        order_line = relink_order_lines(order_line, item->backordered_line_count, &text);
    }
}
