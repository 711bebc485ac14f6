/* created_levels.c - see created_levels.h. */
#include "created_levels.h"

#include <stdlib.h>

#include "base/limits.h"

struct emptied {
    const hf_v1_line *line;
    int64_t created_at_ms;
};

static int compare_by_creation(const void *left, const void *right)
{
    const struct emptied *a = left;
    const struct emptied *b = right;
    return (a->created_at_ms > b->created_at_ms) - (a->created_at_ms < b->created_at_ms);
}

/* Appends a struct emptied for each of these corrections that leaves no units. */
static hf_verdict find_emptied(const struct undo_report *report, const hf_v1_line *const *lines,
                               size_t count, struct buffer *found)
{
    struct cli *cli = report->cli;
    hf_stock_key *keys = memory_alloc(count * sizeof *keys);
    hf_stock_list *levels;
    for (size_t i = 0; i < count; i++) {
        keys[i] = (hf_stock_key){.sku = lines[i]->sku, .warehouse = lines[i]->warehouse};
    }
    hf_verdict verdict = CLI_CALL(cli, hf_get_stocks(cli->client, keys, count, NULL, &levels));
    for (size_t i = 0; verdict == HF_OK && i < count; i++) {
        const hf_stock *stock = &levels->items[i].stock;
        if (levels->items[i].verdict == HF_OK &&
            stock->on_hand + (report->is_dry_run ? lines[i]->quantity : 0) <= 0) {
            buffer_append(found, &(struct emptied){lines[i], stock->created_at_ms},
                          sizeof(struct emptied));
        }
    }
    hf_free(levels);
    free(keys);
    return verdict;
}

static hf_verdict read_origin(const struct undo_report *report, const struct emptied *level,
                              bool *is_imported)
{
    struct cli *cli = report->cli;
    const hf_v1_list_history_request first = {.size = sizeof first,
                                              .sku = level->line->sku,
                                              .warehouse = level->line->warehouse,
                                              .page_size = 1};
    hf_v1_list_history_response *page;
    hf_verdict verdict = CLI_CALL(cli, hf_v1_list_history(cli->client, &first, NULL, &page));
    *is_imported = verdict == HF_OK && page->count > 0 &&
                   page->items[0]->time_ms == level->created_at_ms &&
                   strcmp(page->items[0]->import_id, report->import_id) == 0;
    hf_free(page);
    return verdict;
}

void created_levels_count(struct undo_report *report, const hf_v1_command_result *page)
{
    struct buffer found = {0};
    hf_verdict verdict = HF_OK;
    for (size_t at = 0; verdict == HF_OK && at < page->corrected_lines_count;
         at += LIMIT_QUERY_ITEMS) {
        size_t left = page->corrected_lines_count - at;
        verdict = find_emptied(report, page->corrected_lines + at,
                               left < LIMIT_QUERY_ITEMS ? left : LIMIT_QUERY_ITEMS, &found);
    }
    struct emptied *levels = (void *)found.data;
    size_t count = found.len / sizeof *levels;
    if (count > 0) {
        qsort(levels, count, sizeof *levels, compare_by_creation);
    }
    /* Those that the import created are the newest, so a binary search finds the first of them.
     * Usually it created all or none, so the search begins with the two ends. */
    size_t low = 0;
    for (size_t high = count; verdict == HF_OK && low < high;) {
        size_t middle = low == 0 ? 0 : high == count ? count - 1 : low + (high - low) / 2;
        bool is_imported;
        verdict = read_origin(report, &levels[middle], &is_imported);
        high = is_imported ? middle : high;
        low = is_imported ? low : middle + 1;
    }
    if (verdict == HF_OK) {
        report->emptied += count - low;
    } else {
        cli_note(report->cli,
                 "warning: cannot tell which stock levels the import created (%s); they remain",
                 hf_verdict_name(verdict));
    }
    buffer_free(&found);
}
